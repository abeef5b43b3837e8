//! Finds how many replications it takes to estimate the mean makespan of some scenarios to a required precision.

use crate::experiment::replication::runner;
use crate::scaling::stats::t95;
use crate::scaling::{Precision, Welford};
use crate::simulation::Scenario;

/// Simulates the scenarios until the mean makespan of each has this precision, and returns the number of replications
/// that this took. `done` receives the number of runs of each finished piece of work.
pub fn replications(scenarios: &[&Scenario], precision: &Precision, done: &(dyn Fn(u64) + Sync)) -> u64 {
    let mut makespans: Vec<Welford> = vec![Welford::default(); scenarios.len()];
    let mut runs_so_far = 0;
    loop {
        let Some(runs_wanted) = total_runs_wanted(&makespans, runs_so_far, precision) else { return runs_so_far };
        let samples = runner::more(scenarios, runs_so_far..runs_wanted, done);
        for (makespan, sample) in makespans.iter_mut().zip(samples) {
            for value in sample.completed_makespans() {
                makespan.push(value);
            }
        }
        runs_so_far = runs_wanted;
    }
}

/// Returns the total number of replications to reach next, or `None` if no scenario needs more.
fn total_runs_wanted(makespans: &[Welford], runs_so_far: u64, precision: &Precision) -> Option<u64> {
    let wanted_by_scenario = makespans.iter().filter_map(|makespan| {
        // A scenario that has run but has never completed has no makespan to estimate.
        if runs_so_far > 0 && makespan.n() == 0 {
            return None;
        }
        let half_width = makespan.half_width(t95(makespan.n()));
        precision.next(runs_so_far, makespan.n() as u64, makespan.mean(), half_width)
    });
    wanted_by_scenario.max()
}
