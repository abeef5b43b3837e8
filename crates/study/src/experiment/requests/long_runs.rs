//! The long runs that measure requests in the steady state: their budget, and how many are made.

use std::ops::Range;

use crate::engine::{Digest, Samplers};
use crate::experiment::Replications;
use crate::experiment::replication::runner;
use crate::experiment::requests::histogram::BATCHES;
use crate::record::Ending;
use crate::simulation::Scenario;

/// The number of long runs that a point gets first. Each is one batch of the interval of a percentile.
pub const FIRST_LONG_RUNS: u64 = BATCHES as u64;
/// The number of runs doubles, but by no more than this many steps at a time, so that it does not overshoot far.
const MAX_ADDED_STEPS: f64 = 5e5;
const MAX_STEPS_PER_POINT: f64 = 4e6;
const MAX_STEPS_PER_SWEEP: f64 = 2e7;

/// What the long runs of one point may take, and whom they report to.
#[derive(Clone, Copy)]
pub(crate) struct LongRunBudget<'a> {
    pub(crate) steps: f64,
    /// Receives the number of runs that have just finished.
    pub(crate) done: &'a (dyn Fn(u64) + Sync),
    /// Returns true to stop. The runs must then be discarded.
    pub(crate) stop: &'a (dyn Fn() -> bool + Sync),
}

impl LongRunBudget<'_> {
    /// Returns the budget of one of the `points` of a sweep.
    pub(crate) fn for_one_of(points: usize) -> LongRunBudget<'static> {
        LongRunBudget::of_steps(MAX_STEPS_PER_POINT.min(MAX_STEPS_PER_SWEEP / points.max(1) as f64))
    }

    pub(crate) fn of_steps(steps: f64) -> LongRunBudget<'static> {
        LongRunBudget { steps, done: &|_| (), stop: &|| false }
    }

    /// Makes some runs of a scenario on all threads. Their figures do not depend on how they are divided.
    pub(crate) fn run(self, scenario: &Scenario, replications: Range<u64>) -> Replications {
        let Range { start, end } = replications;
        let piece_size = (end - start).div_ceil(runner::threads() as u64).clamp(1, runner::PIECE);
        let starts: Vec<u64> = (start..end).step_by(piece_size as usize).collect();

        let samplers = Samplers::default();
        let pieces = runner::map(&starts, |&first| {
            let piece = first..(first + piece_size).min(end);
            let report = &mut |_: &_, _: &_| (self.done)(1);
            Replications::run_piece(scenario, piece, &samplers, Digest::default(), report, self.stop).into_dense()
        });

        let mut whole = Replications::default();
        for piece in pieces {
            whole.append(piece);
        }
        whole
    }

    /// Returns the most runs of this many steps. The first runs are always allowed.
    pub(crate) fn most_runs(self, steps_per_run: f64) -> u64 {
        let affordable_runs = (self.steps / steps_per_run) as u64;
        (affordable_runs - affordable_runs % FIRST_LONG_RUNS).max(FIRST_LONG_RUNS)
    }

    /// Makes the first long runs, and doubles their number until `is_enough` holds or the budget is spent. A run has
    /// about `steps_per_run` steps.
    pub(crate) fn run_until(
        self,
        scenario: &Scenario,
        steps_per_run: f64,
        is_enough: &dyn Fn(&Replications) -> bool,
    ) -> Replications {
        self.add_runs_until(scenario, self.run(scenario, 0..FIRST_LONG_RUNS), steps_per_run, is_enough)
    }

    /// Like [`LongRunBudget::run_until`], if the first `runs` have been made.
    pub(super) fn add_runs_until(
        self,
        scenario: &Scenario,
        mut runs: Replications,
        steps_per_run: f64,
        is_enough: &dyn Fn(&Replications) -> bool,
    ) -> Replications {
        let most_runs = self.most_runs(steps_per_run);
        let most_added = LongRunBudget::of_steps(MAX_ADDED_STEPS).most_runs(steps_per_run);
        loop {
            let made = runs.endings.len() as u64;
            if made >= most_runs || runs.count(Ending::Completed) == 0 || (self.stop)() || is_enough(&runs) {
                return runs;
            }
            runs.append(self.run(scenario, made..most_runs.min(made + made.min(most_added))));
        }
    }
}

/// Makes the figures of a scenario leave out the first tenth of its requests.
pub(crate) fn with_warm_up(mut scenario: Scenario) -> Scenario {
    scenario.mechanisms.has_warm_up = true;
    scenario
}
