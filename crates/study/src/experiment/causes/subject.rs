//! The team that a diagnosis examines, and the number of runs that the diagnosis can afford.
//!
//! A diagnosis simulates variants of the team, such as the team without conflicts. The cost of a run is counted in
//! simulated events. The budget is a fixed number of events or a share of the runs that the command has already
//! simulated, whichever allows more runs.

use crate::experiment::causes::limit_outline::{self, LimitOutline};
use crate::experiment::causes::switches::Cause;
use crate::experiment::causes::trial::{Trial, TrialRun};
use crate::experiment::sweep::baseline_settings;
use crate::experiment::work_bounds::{PLANNED as MAX_DRAWS, SerialShare};
use crate::scenario::{Node, ScenarioFile};

/// The usual number of runs of each variant, from which the causes are ranked and a remedy is chosen.
const SCREENING_RUNS: u64 = 8;
/// A tiny job gets more runs of each variant, until the runs add up to this many events.
const FEWEST_EVENTS: u64 = 256;
/// The most runs of each variant that a tiny job gets.
const MAX_SCREENING_RUNS: u64 = 4 * SCREENING_RUNS;
/// A confidence interval needs at least this many runs.
const MIN_RUNS_FOR_INTERVAL: u64 = 2;
/// The events that a diagnosis may simulate even if the command ran the team only once: about a tenth of a second.
const BASE_BUDGET_EVENTS: u64 = 600_000;
/// The diagnosis of one team may add one run for this many runs of the command.
const COMMAND_RUNS_PER_DIAGNOSIS_RUN: u64 = 32;
/// A study of several teams may add one run for this many runs of the command.
const COMMAND_RUNS_PER_SPARE_RUN: u64 = 16;
/// The events that may be spent on repeating the runs of a row, even after a small sweep.
const BASE_ROW_EVENTS: u64 = BASE_BUDGET_EVENTS / 2;

/// To find the mean size of a random job, task graphs are drawn until they have about this many tasks in all.
const DRAWN_TASKS: u64 = 20_000;

/// The team to diagnose.
#[derive(Clone, Copy)]
pub struct Subject<'a> {
    pub file: &'a ScenarioFile,
    /// The paths and values of the settings that select this team from the scenario's sweep.
    pub point: &'a [(&'a str, &'a Node)],
    /// Settings that the command has already compared, so that no remedy may change them.
    pub compared: &'a [&'a str],
    /// The number of runs that the command has simulated. The budget of the diagnosis grows with this number.
    pub runs: u64,
}

/// The facts about a job that a report states beside a diagnosis.
pub struct JobOutline {
    /// The mean number of tasks.
    pub tasks: f64,
    /// True if the number of tasks differs between runs.
    pub is_drawn: bool,
    /// True if tasks keep arriving, so that their number is only the length of a run.
    pub is_open_ended: bool,
    /// The share of the work that is serial.
    pub serial: f64,
    /// The capacities that the agents compete for.
    pub shared: Vec<Cause>,
    /// The provider's limits.
    pub limits: Vec<LimitOutline>,
}

impl<'a> Subject<'a> {
    /// A team that has been run once, and has been compared with no other.
    pub fn of(file: &'a ScenarioFile, point: &'a [(&'a str, &'a Node)]) -> Subject<'a> {
        Subject { file, point, compared: &[], runs: 1 }
    }

    /// Returns the team with further settings, or `None` if they make the scenario invalid. The `settings` override
    /// the settings of the point that have the same path.
    pub(crate) fn with(&self, settings: &[(&str, &Node)]) -> Option<Trial> {
        Trial::at(self.file, self.point, settings)
    }

    /// Returns the baseline that the team's speedup is measured against.
    pub(super) fn baseline(&self) -> Option<Trial> {
        let settings = baseline_settings(&self.file.baseline());
        let settings: Vec<_> = settings.iter().map(|(path, value)| (*path, value)).collect();
        let baseline = self.with(&settings)?;
        // The laws are about the time of the whole job, also if tasks arrive during it.
        Some(Trial { has_arrivals: false, baseline_member: Some(0), ..baseline })
    }

    /// Describes the team's job. Returns `None` if the scenario is invalid at this point.
    pub(crate) fn outline(&self) -> Option<JobOutline> {
        let team = self.with(&[])?;
        let shared = Cause::active_among(&team, Cause::is_shared_limit);
        let scenario = &team.scenario;

        let is_random_job = scenario.graphs.is_some();
        let wanted_draws = if is_random_job { DRAWN_TASKS / scenario.graph.len().max(1) as u64 } else { 1 };
        let draws = wanted_draws.clamp(1, MAX_DRAWS);
        let task_counts: Vec<usize> =
            (0..draws).map(|replication| scenario.of_replication(replication).graph.len()).collect();

        Some(JobOutline {
            tasks: task_counts.iter().sum::<usize>() as f64 / draws as f64,
            is_drawn: task_counts.iter().any(|count| *count != task_counts[0]),
            is_open_ended: team.has_arrivals
                && self.file.arrivals_at(self.point).is_some_and(|stated| !stated.has_count),
            serial: SerialShare::over(scenario, draws).value(),
            shared,
            limits: limit_outline::of_team(&team),
        })
    }

    /// Returns the number of runs that the scenario sets with `diagnosis.runs`. That number overrides the budget.
    pub(super) fn stated_runs(&self) -> Option<u64> {
        u64::try_from(self.file.root().get("diagnosis.runs")?.whole()?).ok()
    }

    /// Returns how often to run each of the `variants`, or `None` if the budget is too small for a confidence interval.
    /// Only half of the budget is used, unless an interval needs more. A stated number of runs is always granted.
    pub(super) fn affordable_runs(&self, events_per_run: u64, variants: u64) -> Option<u64> {
        if let Some(stated) = self.stated_runs() {
            return Some(stated);
        }

        let runs_per_variant = self.budget_in_runs(events_per_run, COMMAND_RUNS_PER_DIAGNOSIS_RUN) / variants;
        if runs_per_variant < MIN_RUNS_FOR_INTERVAL {
            return None;
        }
        let wanted_runs = (FEWEST_EVENTS / events_per_run.max(1)).clamp(SCREENING_RUNS, MAX_SCREENING_RUNS);
        Some((runs_per_variant / 2).clamp(MIN_RUNS_FOR_INTERVAL, wanted_runs))
    }

    /// Like `affordable_runs`, if one run of a variant costs as much as all the `probes`. Refusals lower the number of
    /// runs, but do not rule out a study, because the remedies for a rate limit matter most when it is tight.
    pub(super) fn affordable_runs_like(&self, probes: &[TrialRun], variants: u64) -> Option<u64> {
        let _ = self.affordable_runs(probes.iter().map(|run| run.events).sum(), variants)?;
        let effort = probes.iter().map(TrialRun::effort).sum();
        Some(self.affordable_runs(effort, variants).unwrap_or(MIN_RUNS_FOR_INTERVAL))
    }

    /// Returns the number of runs that a study of several teams may add to a sweep.
    pub(super) fn spare_runs(&self, events_per_run: u64) -> u64 {
        self.budget_in_runs(events_per_run, COMMAND_RUNS_PER_SPARE_RUN)
    }

    /// Returns the events that may be spent on repeating the runs of the team's row. After a large sweep, this is the
    /// least that the sweep can have cost. A stated number of runs lifts the limit.
    pub(super) fn row_budget(&self, team: &Trial) -> u64 {
        if self.stated_runs().is_some() {
            return u64::MAX;
        }
        BASE_ROW_EVENTS.max(self.runs * team.scenario.graph.len() as u64)
    }

    /// Returns the runs that fit into the base budget or into a share of the command's runs, whichever are more.
    fn budget_in_runs(&self, events_per_run: u64, command_runs_per_added_run: u64) -> u64 {
        (BASE_BUDGET_EVENTS / events_per_run.max(1)).max(self.runs / command_runs_per_added_run)
    }

    /// Returns true if `runs` runs fit into the budget, assuming only one event for each task and each agent. If the
    /// scenario states a number of runs, returns true unless that number is 0.
    pub(super) fn can_afford(&self, team: &Trial, runs: u64) -> bool {
        if let Some(stated) = self.stated_runs() {
            return stated > 0;
        }
        let fewest_events = (team.scenario.graph.len() + team.scenario.team.len()) as u64;
        self.spare_runs(fewest_events) >= runs
    }
}
