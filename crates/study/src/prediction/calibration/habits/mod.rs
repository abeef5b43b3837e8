//! Estimates the habits of one language model by counting what its recorded replies did. If the recordings contain no
//! situation in which a habit could appear, the habit is 0.

mod claims;
mod fixing;
mod styles;
mod tally;
mod timing;

use crate::prediction::calibration::Demonstration;
use crate::team::Habits;

pub(super) fn count(runs: &[&Demonstration]) -> Habits {
    let mut habits = Habits { call: timing::fit(runs), ..Habits::default() };
    fixing::count_tests(&mut habits, runs);

    // In the "micro" style, an agent uses separate calls to claim, write and complete each task. The habits of fixing,
    // forgetting and batching do not apply to that style, so they are learned from the other runs.
    let ordinary_runs: Vec<&Demonstration> = runs.iter().copied().filter(|run| !styles::is_micro(run)).collect();
    habits.reply.micro = 1.0 - ordinary_runs.len() as f64 / runs.len().max(1) as f64;
    fixing::count_fixes(&mut habits, &ordinary_runs);
    claims::count(&mut habits, &ordinary_runs);
    styles::count(&mut habits, &ordinary_runs);

    // Round to three decimals.
    for (_, value) in habits.values_mut() {
        *value = (*value * 1e3).round() / 1e3;
    }
    habits
}
