//! Writes the note that warns of a vote which assumes independent errors.
//!
//! Real models tend to fail on the same tasks, so independence makes a vote look too good. The note reports what the
//! vote achieves when it is simulated again with a realistic correlation.

use crate::engine::{Samplers, number};
use crate::experiment::causes::Trial;
use crate::scaling::votes::shared_difficulty::TYPICAL_CORRELATION;
use crate::scenario::{Node, NodeKind, ScenarioFile};
use crate::simulation::Scenario;
use crate::spec::Spec;

/// The key that sets the correlation of errors.
const KEY: &str = "error_correlation";
/// The runs for the note have about this many tasks in all.
const TARGET_TASKS: usize = 10_000;
/// The runs have at most this many answers in all, unless a single run has more.
const MAX_ANSWERS: usize = 200_000;
const MAX_RUNS: usize = 1_000;
/// Runs are simulated in batches of this size, so that the simulation can stop early.
const BATCH: u64 = 10;
/// The simulation stops after this many unfinished runs, because a run that stalls takes long.
const ENOUGH_UNFINISHED: usize = 5;
/// The note mentions the number of calls if it grows by at least this factor.
const NOTABLY_MORE_CALLS: f64 = 1.15;
/// The note reports unfinished runs in place of the quality if more than one run in this many does not finish.
const RUNS_PER_TOLERATED_FAILURE: usize = 10;

/// Returns a note if one of these points votes on errors that are independent by default.
pub fn note(file: &ScenarioFile, points: &[Vec<(&str, &Node)>]) -> Option<String> {
    let states_correlation = file.root().key(KEY).is_some() || file.pilot().is_some();
    if states_correlation {
        return None;
    }

    let (point, scenario) = most_affected_point(file, points)?;

    let agreement = &scenario.mechanisms.agreement;
    let typical = Node::new(NodeKind::Float(TYPICAL_CORRELATION));
    let zero = Node::from(0);
    let mut settings = vec![(KEY, &typical)];
    let is_correlated_within_profiles = agreement.correlation.is_some();
    if is_correlated_within_profiles {
        // The typical correlation replaces the correlation within each profile.
        settings.push(("agreement.correlation.rho", &zero));
    }

    let (assumption, setting) = if is_correlated_within_profiles {
        (
            "different profiles make independent errors",
            format!("{KEY}: {TYPICAL_CORRELATION} in place of agreement.correlation"),
        )
    } else {
        ("errors are independent", format!("{KEY}: {TYPICAL_CORRELATION}"))
    };

    let runs = affordable_runs(&scenario);
    let independent = VoteTotals::simulate(&Trial::at(file, point, &[])?, runs);
    let correlated = VoteTotals::simulate(&Trial::at(file, point, &settings)?, runs);

    let outcome = correlated.describe(&independent, agreement.of);
    let place = describe_point(point, points);
    Some(format!(
        "the vote assumes that {assumption}, but real models fail on the same tasks. With a realistic {setting}, \
         {outcome}{place}. Set that key (0 for independence), or learn it from a pilot: brooks sweep answers.csv"
    ))
}

/// Returns the number of runs that are simulated for the note, with and again without the correlation.
fn affordable_runs(scenario: &Scenario) -> usize {
    let tasks_per_run = scenario.graph.len().max(1);
    let answers_per_task = scenario.mechanisms.agreement.of as usize;
    let total_tasks = TARGET_TASKS.min(MAX_ANSWERS / answers_per_task);
    (total_tasks / tasks_per_run).clamp(1, MAX_RUNS)
}

/// The paths and values of one point of a sweep.
type Point<'a> = [(&'a str, &'a Node)];

/// Among the points that assume independent errors, returns the one where that matters most, with its scenario.
fn most_affected_point<'p, 'a>(
    file: &ScenarioFile,
    points: &'p [Vec<(&'a str, &'a Node)>],
) -> Option<(&'p Point<'a>, Scenario)> {
    let without_correlation = points.iter().filter(|point| point.iter().all(|(path, _)| *path != KEY));
    let affected = without_correlation.filter_map(|point| {
        let scenario = file.at(point).ok()?;
        assumes_independence(&scenario).then_some((point.as_slice(), scenario))
    });
    affected.max_by_key(|(_, scenario)| importance(scenario))
}

/// Names a point by the settings that differ between the `points`, such as ` (at team.agents=4)`. The number of votes
/// is left out, because the note states it already. Returns an empty text if nothing else differs.
fn describe_point(point: &Point<'_>, points: &[Vec<(&str, &Node)>]) -> String {
    let mut varied = Vec::new();
    for (path, value) in point {
        let differs = points.iter().flatten().any(|(key, other)| key == path && other.to_string() != value.to_string());
        if differs && *path != "agreement.of" {
            varied.push(format!("{path}={value}"));
        }
    }
    if varied.is_empty() { String::new() } else { format!(" (at {})", varied.join(", ")) }
}

/// Ranks a point by how much the assumption matters: by its votes, then by its highest error rate, then by its size.
fn importance(scenario: &Scenario) -> (u32, Option<u64>, usize) {
    // Floats cannot be sort keys, but the bits of non-negative floats have the same order as the floats.
    let error_rate = scenario.team.iter().map(|agent| agent.profile.fallibility.error_rate.to_bits()).max();
    (scenario.mechanisms.agreement.of, error_rate, scenario.team.len())
}

pub(super) fn assumes_independence(scenario: &Scenario) -> bool {
    let spec = Spec::of(scenario);
    let agreement = &spec.rules.agreement;
    let profiles = || spec.team.iter().map(|agent| &agent.profile);
    let can_err =
        profiles().any(|profile| profile.fallibility.error_rate > 0.0 && profile.fallibility.error_rate < 1.0);
    // `agreement.correlation` applies within each profile only.
    let is_mixed = spec.is_team() && profiles().any(|profile| *profile != spec.team[0].profile);
    agreement.of > 1 && can_err && (agreement.correlation.is_none() || is_mixed)
}

/// Counts of runs, and the sums of the quality and the calls over the completed runs.
#[derive(Default)]
struct VoteTotals {
    runs: usize,
    completed: usize,
    quality: f64,
    calls: f64,
}

impl VoteTotals {
    /// Simulates up to `runs` runs, and stops early if many do not finish.
    fn simulate(trial: &Trial, runs: usize) -> VoteTotals {
        let mut totals = VoteTotals::default();
        let samplers = Samplers::default();
        for batch_start in (0..runs as u64).step_by(BATCH as usize) {
            let batch = batch_start..(runs as u64).min(batch_start + BATCH);
            for run in trial.run(batch, &samplers) {
                totals.runs += 1;
                if run.is_complete {
                    totals.completed += 1;
                    totals.quality += run.quality;
                    totals.calls += run.calls();
                }
            }
            if totals.runs - totals.completed >= ENOUGH_UNFINISHED {
                break;
            }
        }
        totals
    }

    fn per_completed_run(&self, total: f64) -> f64 {
        total / self.completed as f64
    }

    /// Describes these runs, in comparison with the runs that have `independent` errors. An example is "5 answers to
    /// each task give a quality of about 82 %, with 1.3 times the calls".
    fn describe(&self, independent: &VoteTotals, votes: u32) -> String {
        let unfinished = self.runs - self.completed;
        if unfinished * RUNS_PER_TOLERATED_FAILURE > self.runs || self.completed == 0 {
            return format!("{unfinished} of {} runs with {votes} answers to each task do not finish", self.runs);
        }

        let calls = self.per_completed_run(self.calls) / independent.per_completed_run(independent.calls);
        let calls_remark =
            if calls >= NOTABLY_MORE_CALLS { format!(", with {calls:.1} times the calls") } else { String::new() };
        format!(
            "{votes} answers to each task give a quality of about {}{calls_remark}",
            number::percent(self.per_completed_run(self.quality))
        )
    }
}
