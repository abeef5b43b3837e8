//! Compares the time of a recording with its baseline. A much longer time is reported whatever the verdict is.

use crate::experiment::baseline::back_to_back::BackToBack;
use crate::experiment::baseline::details::InputDetails;
use crate::experiment::baseline::outcome::FAILING_SLOWDOWN;
use crate::experiment::baseline::recorded::{RecordedBaseline, RecordedPoint};
use crate::experiment::baseline::timings::TimingTolerances;
use crate::scaling::stats::mean;
use crate::scenario::TEAM_SIZE;
use crate::trace::workflow::RequestRecord;

/// A recording is much longer if its time has grown by more than this factor.
const MUCH_LONGER: f64 = 1.25;

/// What has been timed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TimedPart {
    WholeRun,
    MeanRun,
    MeanRequest,
}

/// The time of a recording, before and now.
#[derive(Clone, Copy, Debug)]
pub struct TimeChange {
    pub seconds: [f64; 2],
    pub part: TimedPart,
    /// True if the baseline holds no recorded time, so that the earlier time is a simulated one.
    pub is_simulated: bool,
}

impl TimeChange {
    /// Measures a recording as its baseline was measured. Returns `None` if either has no time.
    pub fn find(stored: &RecordedBaseline, now: &InputDetails) -> Option<TimeChange> {
        let old = &stored.details;
        let seconds_now = now.recorded_s?;
        let mean_now = now.several_runs.map_or(seconds_now, |runs| runs.mean_s);
        let Some(seconds_before) = old.recorded_s else {
            return TimeChange::from_requests(old, now).or_else(|| TimeChange::from_points(stored, now, mean_now));
        };

        // Requests that no longer overlap are still measured by their span.
        let span_now = now.several_runs.map_or(Some(seconds_now), |runs| runs.span_s);
        let whole = span_now.map(|span| TimeChange::recorded([seconds_before, span], TimedPart::WholeRun));
        let part = if old.requests.is_empty() { TimedPart::MeanRun } else { TimedPart::MeanRequest };
        let mean_before = old.several_runs.map_or(seconds_before, |runs| runs.mean_s);
        let each = TimeChange::recorded([mean_before, mean_now], part);

        if old.run.is_some() && old.several_runs.is_none() {
            return whole.or(Some(each));
        }
        match whole {
            // If requests arrive at a fixed rate, they can become much slower within the same span.
            Some(whole) if old.several_runs.is_some_and(|runs| runs.overlap) => {
                Some(if each.is_much_longer() && !whole.is_much_longer() { each } else { whole })
            }
            _ => Some(each),
        }
    }

    pub fn is_much_longer(&self) -> bool {
        let [before, now] = self.seconds;
        now > MUCH_LONGER * before
    }

    fn recorded(seconds: [f64; 2], part: TimedPart) -> TimeChange {
        TimeChange { seconds, part, is_simulated: false }
    }

    fn from_requests(old: &InputDetails, now: &InputDetails) -> Option<TimeChange> {
        let [before, after] = [old, now].map(|details| mean(details.requests.iter().map(RequestRecord::seconds)));
        let is_one_job = old.requests.len() == 1 && now.run.is_some();
        let part = if is_one_job { TimedPart::WholeRun } else { TimedPart::MeanRequest };
        Some(TimeChange::recorded([before?, after.or(now.recorded_s)?], part))
    }

    /// Takes the earlier time from the simulation of the recorded team. If the baseline lacks that size, the next
    /// smaller team stands in, which is usually slower and so raises no false alarm.
    fn from_points(stored: &RecordedBaseline, now: &InputDetails, seconds_now: f64) -> Option<TimeChange> {
        let size: u32 = stored.details.value(TEAM_SIZE).or(now.value(TEAM_SIZE))?.parse().ok()?;
        let points = &stored.points;
        let nearest = points.iter().map(|point| point.agents).filter(|agents| *agents <= size).max()?;
        let times = points.iter().filter(|point| point.agents == nearest).filter_map(RecordedPoint::makespan);
        let before = times.filter(|time| time.n > 0).map(|time| time.mean).reduce(f64::max)?;

        let part = if now.several_runs.is_some() { TimedPart::MeanRun } else { TimedPart::WholeRun };
        Some(TimeChange { seconds: [before, seconds_now], part, is_simulated: true })
    }
}

/// A recording that took much longer because fewer requests ran at a time. Each pair is `[before, now]`.
#[derive(Clone, Copy, Debug)]
pub struct LostConcurrency {
    pub seconds: [f64; 2],
    pub concurrency: [f64; 2],
}

impl BackToBack {
    /// Returns the loss since the baseline, unless more requests or slower ones explain the longer time.
    pub fn loss_since(&self, baseline: &InputDetails, tolerances: &TimingTolerances) -> Option<LostConcurrency> {
        let recorded = baseline.several_runs?;
        let span = recorded.span_s?;
        let work = recorded.mean_s * baseline.requests.len() as f64;

        let allowed_slowdown = FAILING_SLOWDOWN.max(1.0 + tolerances.time.unwrap_or(0.0));
        let least_concurrency = (1.0 - tolerances.of_speedup()) * work / span;
        let is_lost = self.span > allowed_slowdown * span && self.work / self.span_without_tail < least_concurrency;
        is_lost.then_some(LostConcurrency {
            seconds: [span, self.span],
            concurrency: [work / span, self.work / self.span],
        })
    }
}
