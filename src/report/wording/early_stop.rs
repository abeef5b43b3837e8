//! Says that the points of a large batch have stopped early.

use crate::experiment::replication::early_stop::PRECISION;
use crate::experiment::summary::SweepSummary;

/// Says why some rows have few runs, and how to get them all. The sentence must follow one about the runs.
pub(in crate::report) fn describe_early_stop(summary: &SweepSummary) -> Option<String> {
    let most_runs = summary.runs_without_early_stop()?;
    let percent = 100.0 * PRECISION;
    Some(format!("They stopped once time and cost were known within {percent:.0} %; -r {most_runs} runs all."))
}
