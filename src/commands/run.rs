//! One run with its log and its report.

use crate::experiment::{LoggedRun, solo_baseline};
use crate::problem::Problems;
use crate::record::{Ending, Log, Stats};
use crate::report::DiagnosedRun;
use crate::report::runs::run::RunReport;
use crate::report::runs::witness;
use crate::scenario::ScenarioFile;
use crate::simulation::{Scenario, Simulator};

/// What `brooks run` knows about a run.
pub struct RunAnswer<'a> {
    file: &'a ScenarioFile,
    pub(crate) scenario: Scenario,
    pub(crate) logged: LoggedRun,
    pub(crate) report: RunReport,
}

impl<'a> RunAnswer<'a> {
    /// Simulates one replication of the team that `file` describes, and its baseline. `command` repeats it.
    ///
    /// # Errors
    ///
    /// If the scenario is invalid.
    pub fn new(file: &'a ScenarioFile, replication: u64, command: String) -> Result<RunAnswer<'a>, Problems> {
        let scenario = file.scenario()?.of_replication(replication).into_owned();
        let (mut stats, mut log) = (Stats::new(scenario.team_prices()), Log::default());
        Simulator::new(&scenario).run(&*scenario.architecture, replication, &mut (&mut stats, &mut log));
        let logged = LoggedRun::new(&scenario, log);
        let alone = solo_baseline::metrics(file, &scenario, replication);
        let mut report = RunReport::new(file, &scenario, stats.metrics(), alone, command);
        report.point = solo_baseline::point_of_run(file, &report.run);
        if report.run.ending != Ending::Completed {
            report.witness = Some(witness::cause(&logged.facts, &logged.log, report.run.ending));
        }
        Ok(RunAnswer { file, scenario, logged, report })
    }

    /// Returns the scenario of this replication, and everything that happened in it.
    pub fn logged(&self) -> (&Scenario, &LoggedRun) {
        (&self.scenario, &self.logged)
    }

    /// Returns the figures of the run and of its baseline.
    pub fn report(&self) -> &RunReport {
        &self.report
    }

    /// Returns the report together with what holds the team back, which takes further runs.
    pub fn diagnosed(&self) -> DiagnosedRun<'_> {
        DiagnosedRun::new(&self.report, self.file)
    }
}
