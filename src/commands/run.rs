//! Simulates one run for `brooks run`, and builds its log and its report.

use std::borrow::Cow;
use std::sync::OnceLock;

use crate::architecture::TeachingProtocol;
use crate::commands::answer::Answer;
use crate::commands::caveats::Caveats;
use crate::commands::job::Job;
use crate::commands::run_setting;
use crate::experiment::advice::{Focus, TimeMetric};
use crate::experiment::causes::Subject;
use crate::experiment::{Laws, LoggedRun, doubts, solo_baseline};
use crate::prediction::what_if::WorkflowSweep;
use crate::problem::{Note, Problems};
use crate::record::{Ending, LaneSubject, Log, RunLanes, Stats, step_outcomes};
use crate::report::DiagnosedRun;
use crate::report::answer::{Audience, RunAdvice};
use crate::report::diagrams::text_timeline;
use crate::report::diagrams::timeline::{Heading, Timeline};
use crate::report::faults::stall;
use crate::report::render::lane_chart::LaneChart;
use crate::report::runs::run::RunReport;
use crate::report::runs::witness;
use crate::report::wording::terms::Terms;
use crate::scenario::ScenarioFile;
use crate::simulation::{Scenario, Simulator};

/// What `brooks run` knows about a run.
pub struct RunAnswer<'a> {
    file: &'a ScenarioFile,
    pub(crate) scenario: Scenario,
    pub(crate) logged: LoggedRun,
    replication: u64,
    is_pool: bool,
    /// The run of a workflow by role or by request, once it has been asked for.
    drawn: OnceLock<LoggedRun>,
    pub(crate) report: RunReport,
    /// True if a narrative takes the place of the lanes.
    pub(crate) is_narrated: bool,
    /// The user's title for the timeline.
    pub(crate) title: Option<String>,
}

impl<'a> RunAnswer<'a> {
    /// Simulates one replication of the team that `file` describes, and its baseline. `command` is the command line
    /// that the report quotes for repeating the run.
    ///
    /// # Errors
    ///
    /// If the scenario is invalid, or describes a pilot.
    pub fn new(file: &'a ScenarioFile, replication: u64, command: String) -> Result<RunAnswer<'a>, Problems> {
        let job = Job::from(file.clone());
        job.refuse_pilot("run")?;

        let scenario = file.scenario()?.of_replication(replication).into_owned();
        let mut stats = Stats::new(scenario.team_prices());
        let mut log = Log::default();
        Simulator::new(&scenario).run(&*scenario.architecture, replication, &mut (&mut stats, &mut log));
        let mut logged = LoggedRun::new(&scenario, log);
        let is_pool = job.subject.is_workflow() && Terms::of(&Focus::new(file, None)).is_pool;
        if is_pool {
            for (index, worker) in logged.facts.agents.iter_mut().enumerate() {
                worker.name = format!("worker {}", index + 1);
            }
        } else if job.subject.is_workflow() {
            logged.name_agents_as_slots();
        }

        let baseline_metrics = solo_baseline::metrics(file, &scenario, replication);
        let mut report = RunReport::new(file, &scenario, &stats.metrics(), baseline_metrics.as_ref(), command);
        report.point = solo_baseline::point_of_run(file, &report.run);
        if report.run.ending != Ending::Completed {
            // The `witness` of a report explains why its run did not complete.
            report.witness = Some(witness::cause(&logged.facts, &logged.log, report.run.ending));
        }

        let is_stall = report.run.ending == Ending::Stalled && logged.log.protocol_violation().is_none();
        if is_stall {
            explain_protocol_stall(&mut report, file, &scenario, replication)?;
        }

        Ok(RunAnswer {
            file,
            scenario,
            logged,
            replication,
            is_pool,
            drawn: OnceLock::new(),
            report,
            is_narrated: false,
            title: None,
        })
    }

    /// Takes Amdahl's p from the task list, as a sweep does, if `job` is that of a real run in rounds.
    pub fn use_task_list_of(&mut self, job: &Job) {
        if let Some(fraction) = job.session().and_then(|session| session.listed_parallel_fraction(self.file)) {
            self.report.work.parallel_fraction = fraction;
            if let Some(point) = &mut self.report.point {
                point.laws.amdahl = Laws::new(&self.report.work, point.agents).amdahl;
            }
        }
    }

    /// Returns the scenario of this replication, and everything that happened in it.
    pub fn logged(&self) -> (&Scenario, &LoggedRun) {
        (&self.scenario, &self.logged)
    }

    /// Returns the run as it is narrated, drawn and exported.
    pub fn drawn(&self) -> &LoggedRun {
        // By role, a pool would have a lane for each waiting task instead of each worker.
        if self.file.workflow().is_none() || self.is_pool {
            return &self.logged;
        }
        self.drawn.get_or_init(|| self.logged.clone().for_drawing(&self.scenario, self.replication))
    }

    /// Returns a note if the run is that of an atomic commit that was aborted. Its figures alone would read like those
    /// of a success.
    pub fn abort_note(&self) -> Option<Note> {
        let is_aborted = self.report.run.ending == Ending::Completed && self.logged.log.has_discarded_change();
        let text = "the commit was aborted and nothing was merged; the tasks of this run rolled the changes back";
        is_aborted.then(|| Note::new("aborted", text))
    }

    /// Returns the figures of the run and of its baseline.
    pub fn report(&self) -> &RunReport {
        &self.report
    }

    /// Returns the report together with a diagnosis of the team's bottleneck. The diagnosis takes further runs.
    pub fn diagnosed(&self) -> DiagnosedRun<'_> {
        let diagnosis = Subject::of(self.file, &[]).diagnose();
        let mut diagnosed = DiagnosedRun::of(&self.report, diagnosis, Focus::new(self.file, None).time());
        diagnosed.setting = run_setting::describe(self.file, &self.scenario, &self.report);
        diagnosed.chart = self.lane_chart();
        diagnosed
    }

    /// Returns the run in characters. A lesson's protocol and a workflow under load are not drawn this way.
    fn lane_chart(&self) -> Option<LaneChart> {
        let LoggedRun { facts, log, .. } = self.drawn();
        let has_many_requests = log.workflow_lanes().is_some_and(|lanes| lanes.subject == LaneSubject::Request);
        if has_many_requests || TeachingProtocol::named(&self.scenario.architecture_name).is_some() {
            return None;
        }

        // If no agent has the role of the lead, the first one leads.
        let mut facts = Cow::Borrowed(facts);
        if self.scenario.architecture.spec().has_lead && !facts.agents.iter().any(|agent| agent.is_lead) {
            facts.to_mut().agents.first_mut()?.is_lead = true;
        }

        let mut chart = text_timeline::chart(&facts, log, log.workflow_lanes().is_none())?;
        if self.is_pool && chart.lanes.len() > 1 {
            chart.caption = "Share of the workers' time:";
        }
        if self.is_narrated {
            chart.lanes.clear();
        }
        Some(chart)
    }

    /// Returns the document of `brooks run --format json`. Its key `assumed` is null, because this method makes no
    /// further runs to find out which default settings matter.
    ///
    /// # Errors
    ///
    /// If the further runs of a workflow are invalid.
    pub fn to_json(&self) -> Result<serde_json::Value, Problems> {
        self.to_json_with(Job::from(self.file.clone()).note_values())
    }

    /// Like [`RunAnswer::to_json`], with these notes on the input.
    ///
    /// # Errors
    ///
    /// As for [`RunAnswer::to_json`].
    pub fn to_json_with(&self, input_notes: Vec<Note>) -> Result<serde_json::Value, Problems> {
        let job = Job::from(self.file.clone());
        let has_timeline = false;
        let answer = job.run(self, &[Audience::Json], has_timeline)?;
        Ok(answer.with_caveats(Caveats::without_runs(self.file, input_notes)).to_json())
    }
}

/// If the stalled team follows a teaching protocol, explains the stall more precisely, in the protocol's own terms.
fn explain_protocol_stall(
    report: &mut RunReport,
    file: &ScenarioFile,
    scenario: &Scenario,
    replication: u64,
) -> Result<(), Problems> {
    if TeachingProtocol::named(&scenario.architecture_name).is_none() {
        return Ok(());
    }

    // Only an inspected run records what each agent waits for.
    let inspected = LoggedRun::inspect(&file.scenario()?, replication);
    if let Some(cause) = stall::protocol_cause(scenario, &inspected.facts, &inspected.log) {
        report.witness = Some(cause);
    }
    Ok(())
}

impl Job {
    /// Returns a warning if this is a simulated run of a recording and it wastes time. The simulation is only checked
    /// against the length of the recording, so the simulated waste may be of another kind.
    #[doc(hidden)]
    pub fn simulated_waste_note(&self, run: &RunAnswer<'_>) -> Option<Note> {
        // The waste of a recording of attempts was learned from it.
        if !self.is_recording() || self.file.rates().is_some() {
            return None;
        }

        let steps = step_outcomes(&run.logged.log);
        let has_waste = steps.iter().any(|step| step.times.present().any(|(class, _)| class.is_waste()));
        if !has_waste {
            return None;
        }

        let text = "this is a new simulation of the recording, and its waste may differ in amount and kind; \
                    brooks replay shows what was recorded";
        Some(Note::warning("recording", text))
    }

    /// Returns the title of a picture. Pictures are shared without the notes, so the title itself marks a simulated
    /// recording.
    pub(crate) fn picture_title(&self, subject: &str) -> String {
        if self.is_recording() { format!("{subject} (new simulation)") } else { subject.to_owned() }
    }

    /// Builds the answer of `brooks run` from a finished `run` of this job. Makes further runs only for what the
    /// `audiences` will see, and draws a timeline if `has_timeline`.
    pub(crate) fn run<'a>(
        &'a self,
        run: &'a RunAnswer<'_>,
        audiences: &[Audience],
        has_timeline: bool,
    ) -> Result<Answer<'a>, Problems> {
        let file = &self.file;
        let report = &run.report;
        let focus = Focus::new(&self.file, None);
        let terms = Terms::of(&focus);

        let replaces_run_report = true;
        let workflow = self.workflow_view(self.workflow_of_run(report, terms)?, replaces_run_report, &focus);

        // For a workflow, people get the workflow's report instead of the run's.
        let shows_run_report = audiences.contains(&Audience::People) && workflow.shown().is_none();
        // Every format has the warning on a stream, which is part of the diagnosis.
        let is_stream = terms.time == TimeMetric::Response;
        let needs_diagnosis = shows_run_report || is_stream || audiences.contains(&Audience::Json);
        let diagnosis = if needs_diagnosis { Subject::of(file, &[]).diagnose() } else { None };

        let title = self.timeline_title(&run.scenario, terms);
        let custom_title = run.title.as_deref().map(|title| self.picture_title(title));
        let heading = custom_title.as_deref().map_or(Heading::Subject(&title), Heading::Custom);
        let timeline = has_timeline.then(|| Timeline::new(heading, &run.drawn().facts, &run.drawn().log, terms));

        let mut diagnosed = DiagnosedRun::of(report, diagnosis, terms.time);
        diagnosed.classes = Some(RunLanes::new(&run.logged.log).totals());
        if audiences.contains(&Audience::People) {
            diagnosed.chart = run.lane_chart();
        }
        if shows_run_report {
            diagnosed.setting = run_setting::describe(file, &run.scenario, report);
        }
        // The user did not write the scenario of a recording, and is told what was read instead.
        if self.is_recording() {
            diagnosed.setting.description.clear();
        }

        let doubts = self.doubts_about_run(&run.scenario);
        let advice = RunAdvice { report, diagnosed, workflow, doubts, timeline };
        Ok(Answer::new(advice, &self.command).with_caveats(Caveats::of_team(file)).with_rates_of(file))
    }

    /// Returns the answer about a workflow at the concurrency of this run, or `None` for any other input.
    fn workflow_of_run(&self, report: &RunReport, terms: Terms) -> Result<Option<WorkflowSweep>, Problems> {
        let replications = self.file.replications();
        let mut rows = Vec::new();
        if terms.is_workflow
            && let Some(row) = report.point.clone().or_else(|| solo_baseline::point(&self.file, replications))
        {
            rows.push(row);
        }
        self.workflow_from_rows(rows, None, replications)
    }

    fn timeline_title(&self, scenario: &Scenario, terms: Terms) -> String {
        let Scenario { name, architecture_name: architecture, .. } = scenario;
        let title = if terms.is_workflow { name.clone() } else { format!("{name}: {architecture}") };
        self.picture_title(&title)
    }

    /// Returns the reasons to distrust the figures of a run of `scenario`.
    fn doubts_about_run(&self, scenario: &Scenario) -> Vec<Note> {
        // A run is a single point: the scenario without further settings.
        let no_settings = |_| Some(Vec::new());
        let point_count = 1;
        let advised_point = None;
        let is_about_quality = false;
        let mut found = doubts::of_teams(&self.file, (point_count, &no_settings), advised_point, is_about_quality);
        found.extend(doubts::of_reproduction(self.subject));
        found.extend(doubts::of_real_run(self.subject));
        found.extend(doubts::of_task_order(self.subject, scenario.team.len() as u32));
        found
    }
}
