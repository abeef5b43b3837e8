//! Estimates the habits of one model by counting its recorded replies. A habit that had no occasion to show is 0.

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

    // Agents that take three calls for a task neither fix, forget nor batch.
    let others: Vec<&Demonstration> = runs.iter().copied().filter(|run| !styles::is_micro(run)).collect();
    habits.micro = 1.0 - others.len() as f64 / runs.len().max(1) as f64;
    fixing::count_fixes(&mut habits, &others);
    claims::count(&mut habits, &others);
    styles::count(&mut habits, &others);

    for (_, value) in habits.values_mut() {
        *value = (*value * 1e3).round() / 1e3;
    }
    habits
}
