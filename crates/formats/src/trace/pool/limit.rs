//! Finds a provider's limits in the log of a pool: a rate, a cap on concurrent calls, or retries that the client hid.
//!
//! A limit refuses a call because many calls were admitted just before it. Random failures do not depend on that.

use super::prompts::joint_deviations;
use super::slots::SLOT_SLACK;
use crate::scaling::stats::{mean, squared_deviations};

const MINUTE_SECONDS: f64 = 60.0;
/// Fewer refusals than this are not tested.
const FEWEST_REFUSALS: usize = 10;
/// A pool that has reached a limit per minute meets it again within this time. An outage does not come back.
const LONGEST_LULL_SECONDS: f64 = 75.0;
/// Refusals must follow more admitted calls than the other calls do, by this many standard errors.
const LEAST_EVIDENCE: f64 = 3.5;
/// A bucket refills evenly if no gap between admitted calls takes this share of the time with refusals.
const LONGEST_GAP_SHARE: f64 = 0.25;
/// Under a cap, at least this share of the refusals meets the peak of admitted calls.
const SHARE_AT_CAP: f64 = 0.9;
/// A slowdown is judged from at least this many opening calls and later calls.
const FEWEST_OPENING_CALLS: usize = 8;
const FEWEST_LATER_CALLS: usize = 20;
/// Later calls that take this many times as long as expected may include retries.
const NOTABLE_SLOWDOWN: f64 = 1.5;

/// A token bucket that admits as many calls as the provider did.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FittedLimit {
    pub per_minute: u64,
    pub burst: u64,
}

impl FittedLimit {
    /// Fits a limit to the sorted starts of the calls, in seconds. Returns `None` without evidence of one.
    pub(super) fn fit(admitted: &[f64], refused: &[f64], slots: usize) -> Option<FittedLimit> {
        let (&[first, .., last], &[.., last_refusal]) = (admitted, refused) else { return None };
        let span = last - first;
        let window = MINUTE_SECONDS.min(last_refusal - first);
        if refused.len() < FEWEST_REFUSALS || span <= 0.0 || window <= 0.0 {
            return None;
        }
        let longest_lull = refused.windows(2).map(|pair| pair[1] - pair[0]).fold(last - last_refusal, f64::max);
        if longest_lull >= LONGEST_LULL_SECONDS || !follow_busy_periods(admitted, refused, span) {
            return None;
        }

        // The first calls drain a full bucket, so the last minute shows best how fast it refills.
        let late_rate = count_before(admitted, last_refusal, window) / window;
        let overall_rate = admitted.len().saturating_sub(slots) as f64 / span;
        Some(FittedLimit::admitting(admitted.len(), span, late_rate.min(overall_rate)))
    }

    /// Measures the rate while the bucket was empty. Returns `None` if that lasted a minute, so that `fit` has already
    /// left out the opening burst, or if calls were not admitted throughout.
    pub(super) fn between_refusals(admitted: &[f64], refused: &[f64]) -> Option<FittedLimit> {
        let &[first, .., last] = refused else { return None };
        let between = &admitted[count_until(admitted, first)..count_until(admitted, last)];
        let longest_gap =
            [&[first], between, &[last]].concat().windows(2).map(|pair| pair[1] - pair[0]).fold(0.0, f64::max);

        let seconds = last - first;
        if seconds >= MINUTE_SECONDS || longest_gap >= LONGEST_GAP_SHARE * seconds {
            return None;
        }
        Some(FittedLimit::admitting(
            admitted.len(),
            admitted.last()? - admitted.first()?,
            between.len() as f64 / seconds,
        ))
    }

    /// Returns the bucket with this rate that admits `calls` in `seconds`.
    fn admitting(calls: usize, seconds: f64, per_second: f64) -> FittedLimit {
        let per_minute = (MINUTE_SECONDS * per_second).floor().max(1.0);
        let burst = (calls as f64 - per_minute * seconds / MINUTE_SECONDS).round().max(1.0);
        FittedLimit { per_minute: per_minute as u64, burst: burst as u64 }
    }

    pub(super) fn at_logged_rate(calls: usize, seconds: f64, slots: usize) -> FittedLimit {
        let per_minute = (MINUTE_SECONDS * calls as f64 / seconds).round().max(1.0);
        FittedLimit { per_minute: per_minute as u64, burst: slots as u64 }
    }
}

/// Returns the peak of admitted calls, if nearly all refusals met it. All times are sorted.
pub(super) fn find_cap(starts: &[f64], ends: &[f64], refused: &[f64]) -> Option<usize> {
    if refused.len() < FEWEST_REFUSALS {
        return None;
    }
    let slack = SLOT_SLACK.as_secs();
    let running = |started_by, ended_by| count_until(starts, started_by).saturating_sub(count_until(ends, ended_by));
    let peak = starts.iter().map(|&start| running(start, start + slack)).max()?;
    let at_peak = refused.iter().filter(|&&time| running(time + slack, time - slack) >= peak).count();
    (peak > 0 && at_peak as f64 >= SHARE_AT_CAP * refused.len() as f64).then_some(peak)
}

/// Returns true if the later calls took much longer than the opening calls predict from the lengths of the replies.
pub(super) fn slows_down(replies: &[f64], seconds: &[f64], slots: usize) -> bool {
    let opening = FEWEST_OPENING_CALLS.max(slots);
    if seconds.len() < opening + FEWEST_LATER_CALLS {
        return false;
    }
    let (first_replies, later_replies) = replies.split_at(opening);
    let (first_seconds, later_seconds) = seconds.split_at(opening);
    let average = |values: &[f64]| mean(values.iter().copied()).unwrap_or(0.0);

    let variation = squared_deviations(first_replies);
    let per_token = if variation > 0.0 { joint_deviations(first_replies, first_seconds) / variation } else { 0.0 };
    let expected = average(first_seconds) + per_token.max(0.0) * (average(later_replies) - average(first_replies));
    expected > 0.0 && average(later_seconds) >= NOTABLE_SLOWDOWN * expected
}

fn count_until(sorted: &[f64], time: f64) -> usize {
    sorted.partition_point(|&other| other <= time)
}

/// Returns true if an error names the status 429, a rate limit or throttling.
pub(in crate::trace) fn names_refusal(error: &str) -> bool {
    let letters: String = error.to_lowercase().chars().filter(char::is_ascii_alphabetic).collect();
    let has_status = error.split(|character: char| !character.is_ascii_digit()).any(|number| number == "429");
    has_status || ["ratelimit", "throttl", "toomanyrequests"].iter().any(|word| letters.contains(word))
}

/// Tests two windows. A minute reveals a sliding window, and the time of two calls reveals an empty bucket.
fn follow_busy_periods(admitted: &[f64], refused: &[f64], span: f64) -> bool {
    let after_first_refusal = &admitted[admitted.partition_point(|&start| start <= refused[0])..];
    let two_calls = 2.0 * span / admitted.len() as f64;
    [(MINUTE_SECONDS, admitted), (two_calls, after_first_refusal)].into_iter().any(|(window, others)| {
        let [before_refusals, before_others] = [refused, others].map(|starts| counts_before(admitted, starts, window));
        standard_errors_apart(&before_refusals, &before_others).is_some_and(|evidence| evidence > LEAST_EVIDENCE)
    })
}

fn counts_before(admitted: &[f64], starts: &[f64], window: f64) -> Vec<f64> {
    starts.iter().map(|&start| count_before(admitted, start, window)).collect()
}

/// Counts the calls that were admitted in the `window` before `time`.
fn count_before(admitted: &[f64], time: f64, window: f64) -> f64 {
    (admitted.partition_point(|&start| start < time) - admitted.partition_point(|&start| start < time - window)) as f64
}

/// Returns by how many standard errors the mean of `one` exceeds the mean of `other`.
fn standard_errors_apart(one: &[f64], other: &[f64]) -> Option<f64> {
    let difference = mean(one.iter().copied())? - mean(other.iter().copied())?;
    let centre = mean(one.iter().chain(other).copied())?;
    let variance = mean(one.iter().chain(other).map(|count| (count - centre) * (count - centre)))?;
    let error = (variance * (1.0 / one.len() as f64 + 1.0 / other.len() as f64)).sqrt();
    (error > 0.0).then(|| difference / error)
}
