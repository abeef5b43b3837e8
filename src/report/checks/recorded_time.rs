//! Words the time of a recording beside that of its baseline.

use crate::experiment::baseline::{CheckVerdict, LostConcurrency, PointOutcome, TimeChange, TimedPart};
use crate::problem::plural;
use crate::report::render::number;

/// Formats `the run takes 30.5 s instead of 15.6 s`.
pub(crate) fn describe(time: TimeChange) -> String {
    let [before, now] = time.seconds.map(number::seconds);
    let subject = match time.part {
        TimedPart::WholeRun => "the run",
        TimedPart::MeanRun => "the average run",
        TimedPart::MeanRequest => "the average request",
    };
    let origin = if time.is_simulated { "the simulated " } else { "" };
    format!("{subject} takes {now} instead of {origin}{before}")
}

pub(super) fn describe_loss(loss: LostConcurrency) -> String {
    let [before, now] = loss.concurrency.map(|requests| number::fixed(requests, 1));
    format!(
        "{now} requests ran at a time instead of {before}; they started as others ended, as if waiting for their turn"
    )
}

/// Sums up the points of a much longer recording. The simulation may omit what made it longer, so no point is called
/// identical or better.
pub(super) fn with_points(time: TimeChange, points: &[PointOutcome]) -> String {
    let time = describe(time);
    let gravest = points.iter().map(|point| point.verdict).max();
    let word = match gravest {
        Some(CheckVerdict::Worse) => "worse",
        Some(CheckVerdict::Better) => "changed",
        Some(CheckVerdict::Inconclusive) => "inconclusive",
        _ => return format!("{time}, although the simulation shows no regression"),
    };
    let count = points.iter().filter(|point| Some(point.verdict) == gravest).count();
    format!("{time}; {count} of {} {word}", plural(points.len(), "simulated point"))
}
