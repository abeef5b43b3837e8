//! Stretches a job over the windows of a subscription.
//!
//! The team is taken to spend at an even rate, and to stop as a whole while a window is empty. For example, two hours of
//! work that cost $25 under `5h=10usd` stall after 48 minutes, and end after 10 hours and 24 minutes.

use serde::Serialize;

use crate::scaling::stats::quantile;
use crate::scenario::Quota;

/// Less than this many seconds of work are rounding errors.
const EPSILON: f64 = 1e-6;
/// A job that spans more windows than this is extrapolated.
const MAX_WINDOWS: usize = 10_000;

/// One job under quotas.
#[derive(Clone, Copy, Debug)]
pub(super) struct StretchedJob {
    /// The time from start to end.
    pub(super) seconds: f64,
    waiting: f64,
    first_stall: Option<f64>,
}

impl StretchedJob {
    /// Runs `work` seconds that cost `rate` dollars each.
    pub(super) fn new(quotas: &[Quota], work: f64, rate: f64) -> StretchedJob {
        // For each window, the seconds of work that it still allows, and its end.
        let open = |quota: &Quota| (quota.dollars * (1.0 - quota.used) / rate, quota.resets);
        let mut windows: Vec<(f64, f64)> = quotas.iter().filter(|_| rate > 0.0).map(open).collect();
        let (mut job, mut left) = (StretchedJob { seconds: work, waiting: 0.0, first_stall: None }, work);
        let mut now = 0.0;
        for _ in 0..MAX_WINDOWS {
            if left <= EPSILON {
                break;
            }
            let resume = windows.iter().filter(|(room, _)| *room <= EPSILON).map(|&(_, end)| end).fold(now, f64::max);
            if resume > now {
                job.first_stall.get_or_insert(now);
                job.waiting += resume - now;
                now = resume;
            }
            for (window, quota) in windows.iter_mut().zip(quotas).filter(|((_, end), _)| *end <= now + EPSILON) {
                *window = (quota.dollars / rate, now + quota.seconds);
            }
            let step = windows.iter().map(|&(room, end)| room.min(end - now)).fold(left, f64::min).max(EPSILON);
            for (room, _) in &mut windows {
                *room -= step;
            }
            (now, left) = (now + step, left - step);
        }
        if left > EPSILON {
            job.waiting *= work / (work - left);
        }
        job.seconds += job.waiting;
        job
    }
}

/// How quotas hold up a team.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub(crate) struct Stalls {
    /// The share of jobs that stall.
    pub(crate) share: f64,
    /// The median time of the first stall, among those jobs.
    pub(crate) first_s: Option<f64>,
    /// The median of their total wait.
    pub(crate) waiting_s: Option<f64>,
}

impl Stalls {
    pub(super) fn new(jobs: &[StretchedJob]) -> Stalls {
        let stalled = || jobs.iter().filter_map(|job| Some((job.first_stall?, job.waiting)));
        let median = |mut values: Vec<f64>| {
            values.sort_by(f64::total_cmp);
            (!values.is_empty()).then(|| quantile(&values, 0.5))
        };
        Stalls {
            share: stalled().count() as f64 / jobs.len() as f64,
            first_s: median(stalled().map(|(first, _)| first).collect()),
            waiting_s: median(stalled().map(|(_, waiting)| waiting).collect()),
        }
    }
}
