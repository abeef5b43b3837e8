//! Estimates the *gaps*: the program's own time before a stage, and between the steps of a branch.
//!
//! A single gap is lost in the noise of the stamps, but the mean of many is not. So gaps are averaged with their sign
//! for each pair of roles.

use std::collections::BTreeMap;

use super::stages::{Branch, Stage};
use super::step::Step;
use crate::engine::Time;
use crate::trace::ledger::{JITTER, Stamps};

/// A mean gap that is within this many standard errors of zero counts as zero.
const SIGNIFICANT_ERRORS: f64 = 2.0;

/// The place of a gap in a request.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Place {
    /// After a failed call. A program backs off if there was no reply, and asks again at once after a bad reply.
    Retry {
        had_reply: bool,
    },
    BetweenRoles(u64, u64),
}

/// A gap as the written times give it. It may be negative.
#[derive(Clone, Copy)]
pub(super) struct WrittenGap {
    place: Place,
    seconds: f64,
    /// The further seconds by which it may be wrong, because it lies beside a call without a duration.
    doubt: f64,
}

impl WrittenGap {
    pub(super) fn between(earlier: Step<'_>, later: Step<'_>) -> WrittenGap {
        let place = if earlier.written.has_failed {
            Place::Retry { had_reply: earlier.written.tokens[1] > 0 }
        } else {
            Place::BetweenRoles(earlier.written.role, later.written.role)
        };
        WrittenGap { place, seconds: later.start - earlier.end, doubt: earlier.end_doubt() + later.start_doubt() }
    }

    /// Returns the gap from the last end of a stage to the mean start of the branches that open the next stage.
    pub(super) fn before_stage(earlier: &[Branch<'_>], stage: &[Branch<'_>], slots: usize, margin: f64) -> WrittenGap {
        let first = stage[0][0];
        let mut last = earlier[0][0];
        for &step in earlier.iter().flatten() {
            if step.end > last.end {
                last = step;
            }
        }

        // The starts of a fan-out scatter to both sides of its release.
        let starts = stage.iter().take(slots).map(|branch| branch[0].start);
        let opening = starts.filter(|&start| start <= first.start + 2.0 * margin);
        let release = opening.clone().sum::<f64>() / opening.count() as f64;

        let gap = WrittenGap::between(last, first);
        let latest_end = earlier.iter().flatten().map(|step| step.end + step.end_doubt()).fold(last.end, f64::max);
        WrittenGap { seconds: release - last.end, doubt: gap.doubt.max(latest_end - last.end), ..gap }
    }
}

/// The usual gap at each place.
pub(super) struct Gaps {
    usual: BTreeMap<Place, UsualGap>,
    margin: f64,
}

#[derive(Clone, Copy, Default)]
struct UsualGap {
    median: f64,
    /// The mean of the gaps near the median, or zero if that mean may be noise.
    seconds: f64,
}

impl Gaps {
    pub(super) fn new(requests: &[Vec<Stage<'_>>], slots: usize, stamps: Stamps) -> Gaps {
        let margin = stamps.margin().as_secs();
        let mut seconds_by_place: BTreeMap<Place, Vec<f64>> = BTreeMap::new();
        for stages in requests {
            let before_stages =
                stages.windows(2).map(|pair| WrittenGap::before_stage(&pair[0], &pair[1], slots, margin));
            let neighbours = stages.iter().flatten().flat_map(|branch| branch.windows(2));
            let in_branches = neighbours.map(|pair| WrittenGap::between(pair[0], pair[1]));
            for gap in before_stages.chain(in_branches).filter(|gap| gap.doubt <= 0.0) {
                seconds_by_place.entry(gap.place).or_default().push(gap.seconds);
            }
        }

        let usual = seconds_by_place.into_iter().map(|(place, seconds)| (place, UsualGap::new(seconds, stamps)));
        Gaps { usual: usual.collect(), margin }
    }

    /// Returns the usual gap of the place, unless the written gap differs from it by more than the stamps can explain.
    pub(super) fn estimate(&self, gap: WrittenGap) -> Time {
        let usual = self.usual.get(&gap.place).copied().unwrap_or_default();
        let is_usual = (gap.seconds - usual.median).abs() <= self.margin + gap.doubt;
        Time::from_secs(if is_usual { usual.seconds } else { gap.seconds.max(0.0) })
    }
}

impl UsualGap {
    fn new(mut seconds: Vec<f64>, stamps: Stamps) -> UsualGap {
        seconds.sort_unstable_by(f64::total_cmp);
        let median = seconds[(seconds.len() - 1) / 2];
        // A real pause, such as the wait for a person, must not count towards the mean.
        seconds.retain(|gap| (gap - median).abs() <= stamps.margin().as_secs());

        let count = seconds.len() as f64;
        let mean = seconds.iter().sum::<f64>() / count;
        let is_significant = mean > SIGNIFICANT_ERRORS * deviation_of_gap(stamps) / count.sqrt();
        UsualGap { median, seconds: if is_significant { mean } else { 0.0 } }
    }
}

/// Returns the standard deviation of a written gap. It has the uniform errors of two stamps and of one duration.
fn deviation_of_gap(stamps: Stamps) -> f64 {
    let stamp = stamps.uncertainty().as_secs();
    let duration = stamps.duration_resolution().as_secs();
    (stamp * stamp / 6.0 + duration * duration / 12.0).sqrt() + JITTER.as_secs() / 4.0
}
