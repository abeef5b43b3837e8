//! Decides whether the refusals in a log come from a rate limit, and fits a token bucket to them.
//!
//! A limit refuses a call because many calls were admitted just before it. Random failures do not depend on that.

use crate::scaling::stats::mean;

const MINUTE_SECONDS: f64 = 60.0;
/// Fewer refusals than this are not tested.
const FEWEST_REFUSALS: usize = 10;
/// A pool that has reached a limit per minute meets it again within this time. An outage does not come back.
const LONGEST_LULL_SECONDS: f64 = 75.0;
/// Refusals must follow more admitted calls than the other calls do, by this many standard errors.
const LEAST_EVIDENCE: f64 = 3.5;

/// A token bucket that admits as many calls as the provider did.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[doc(hidden)]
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
        let per_minute = (MINUTE_SECONDS * late_rate.min(overall_rate)).floor().max(1.0);
        let burst = (admitted.len() as f64 - per_minute * span / MINUTE_SECONDS).round().max(1.0);
        Some(FittedLimit { per_minute: per_minute as u64, burst: burst as u64 })
    }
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
