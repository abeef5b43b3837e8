//! Estimates how many runs would show that a team meets the deadline and the budget.

use crate::experiment::optimal::{CandidateTeam, Objective, OptimalQuestion};
use crate::scaling::Interval;

/// The estimated number of runs is multiplied by this factor, in case the true margin to a limit is only half the
/// estimated margin. An interval of half the width takes four times as many runs.
const SAFETY_FACTOR: f64 = 4.0;
/// A suggested number of replications is at least this multiple of the runs so far.
const MIN_RUN_GROWTH: f64 = 2.0;
/// A suggested number of replications is at most this multiple of the runs so far, before rounding.
const MAX_RUN_GROWTH: f64 = 10.0;

impl CandidateTeam {
    /// Estimates the replications that this team needs; `None` if its estimates are outside the limits.
    pub fn runs_needed(&self, question: &OptimalQuestion) -> Option<f64> {
        let runs = self.runs.len() as f64;

        let for_deadline = match self.on_time {
            // Whatever its estimate, such a team has not had the runs that would rule it out.
            Some(share) if self.runs.is_cut_short && share.high >= question.on_time => {
                share.trials_above(question.on_time).unwrap_or(runs)
            }
            Some(share) => share.trials_above(question.on_time)?,
            None => 0.0,
        };
        let for_budget = match question.budget {
            Some(budget) => runs_needed_for_budget(self, budget)?,
            None => 0.0,
        };

        let needed = SAFETY_FACTOR * for_deadline.max(for_budget);
        Some(needed.clamp(MIN_RUN_GROWTH * runs, MAX_RUN_GROWTH * runs))
    }
}

/// Estimates the replications after which the whole interval of a team's cost lies below `budget`. Returns `None`
/// unless the mean cost is below the budget.
fn runs_needed_for_budget(team: &CandidateTeam, budget: f64) -> Option<f64> {
    let Interval { estimate, half_width } = team.runs.summary(Objective::Cost)?.interval();
    if estimate < budget {
        // The width of an interval shrinks with the square root of the number of runs.
        let ratio = half_width / (budget - estimate);
        Some(team.runs.len() as f64 * ratio * ratio)
    } else {
        None
    }
}
