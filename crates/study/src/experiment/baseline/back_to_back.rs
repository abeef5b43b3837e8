//! Finds out whether the requests of a recording started as others ended.
//!
//! Such requests were waiting for their turn, so the program set their pace. If they arrived by themselves, a longer
//! recording only means less traffic.

use crate::engine::Time;

/// A start follows an end if it comes within this share of the mean time between starts, or of a request if that is
/// shorter. About as large a share of independent arrivals does so by chance.
const HANDOVER: f64 = 0.2;
/// The share of the starts that must follow an end.
const FOLLOWING_SHARE: f64 = 0.75;
/// Fewer starts could all follow an end by chance.
const FEWEST_STARTS: usize = 5;
/// A start may be logged this much earlier than the end that allowed it.
const ROUNDING: Time = Time::from_us(2_000);
const MICROSECONDS_PER_SECOND: u64 = 1_000_000;

/// The times of requests that started as others ended, in seconds.
#[derive(Clone, Copy, Debug)]
pub struct BackToBack {
    pub(super) span: f64,
    /// The span if the last request had taken the mean time. One slow reply at the end does not lengthen it.
    pub(super) span_without_tail: f64,
    /// The sum of the times of all requests.
    pub(super) work: f64,
}

impl BackToBack {
    /// Takes the start and the end of each request. Returns `None` if the requests may have arrived by themselves.
    pub(super) fn find(intervals: &[[Time; 2]]) -> Option<BackToBack> {
        let (mut starts, mut ends): (Vec<Time>, Vec<Time>) = intervals.iter().map(|&[start, end]| (start, end)).unzip();
        starts.sort_unstable();
        ends.sort_unstable();

        let count = intervals.len() as f64;
        let work: f64 = intervals.iter().map(|&[start, end]| (end - start).as_secs()).sum();
        let span = (*ends.last()? - starts[0]).as_secs();
        let until_last_start = (*starts.last()? - starts[0]).as_secs();
        let window = HANDOVER * until_last_start.min(work) / count;

        // On a clock of whole seconds, frequent requests meet by rounding. They count only if none overlap.
        let is_coarse = intervals.as_flattened().iter().all(|time| time.as_us() % MICROSECONDS_PER_SECOND == 0);
        let overlaps = starts[1..].iter().zip(&ends).any(|(start, end)| start < end);
        if is_coarse && overlaps && FOLLOWING_SHARE * span < count {
            return None;
        }

        // The first requests have no end before them.
        let rounding = ROUNDING.min(Time::from_secs(window));
        let mut delays = Vec::new();
        for start in starts {
            let earlier_ends = &ends[..ends.partition_point(|&end| end <= start + rounding)];
            delays.extend(earlier_ends.last().map(|&end| (start.max(end) - end).as_secs()));
        }
        let following = delays.iter().filter(|&&delay| delay < window).count();
        let is_back_to_back = following >= FEWEST_STARTS && following as f64 >= FOLLOWING_SHARE * delays.len() as f64;
        is_back_to_back.then_some(BackToBack { span, span_without_tail: until_last_start + work / count, work })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn duration(request: u64) -> Time {
        Time::from_us(600_000 + request * request * 7919 % 900_000)
    }

    #[test]
    fn requests_of_a_pool_are_back_to_back() {
        for workers in [1, 4, 16] {
            let mut free_at = vec![Time::ZERO; workers];
            let mut intervals = Vec::new();
            for request in 0..100 {
                free_at.sort_unstable();
                let start = free_at[0] + Time::from_us(3_000);
                free_at[0] = start + duration(request);
                intervals.push([start, free_at[0]]);
            }
            assert!(BackToBack::find(&intervals).is_some(), "{workers}");
        }
    }

    #[test]
    fn arrivals_are_not_back_to_back_at_any_rate() {
        for gap in [20_000, 250_000, 1_000_000, 5_000_000] {
            let starts = (0..200).map(|request| (request, Time::from_us(request * gap)));
            let intervals: Vec<_> = starts.map(|(request, start)| [start, start + duration(request)]).collect();
            assert!(BackToBack::find(&intervals).is_none(), "{gap}");
        }
    }
}
