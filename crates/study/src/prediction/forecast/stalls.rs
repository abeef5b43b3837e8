//! How the quotas of a subscription hold up a team.

use serde::Serialize;

use crate::engine::{Digest, Samplers};
use crate::experiment::Replications;
use crate::record::Ending;
use crate::scaling::proportion::MAJORITY;
use crate::scaling::stats::quantile_of;
use crate::simulation::Scenario;

/// How often and how long a team stalls, which means that it waits for a used-up quota to reset.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Stalls {
    /// The share of the completed jobs that stall.
    pub share: f64,
    /// The median time of the first stall, among the jobs that stall.
    pub first_s: Option<f64>,
    /// The median total wait, among the jobs that stall.
    pub waiting_s: Option<f64>,
}

impl Stalls {
    /// Returns true if most jobs do not use up the quota.
    pub fn are_rare(&self) -> bool {
        self.share < MAJORITY
    }

    /// Simulates the jobs of one team.
    pub(super) fn new(scenario: &Scenario, replications: u64) -> Stalls {
        let mut first_stall_times = Vec::new();
        let mut waits = Vec::new();
        let runs = Replications::run_on(scenario, 0..replications, &Samplers::default(), Digest::default(), |run| {
            let waiting = run.quota_wait_s;
            if waiting > 0 && run.ending == Ending::Completed {
                first_stall_times.push(f64::from(run.first_stall_s));
                waits.push(f64::from(waiting));
            }
        });
        let share = waits.len() as f64 / runs.count(Ending::Completed).max(1) as f64;
        Stalls { share, first_s: quantile_of(first_stall_times, 0.5), waiting_s: quantile_of(waits, 0.5) }
    }
}
