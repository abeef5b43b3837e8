//! Judges whether the only stamp of each step is its start or its end.
//!
//! Under the right reading, a step starts when another step ends, or together with the steps of its fan-out, and
//! different roles rarely overlap. Each start is charged the logarithm of its distance from such a moment. That needs no
//! knowledge of the logger's delays, and a real pause costs about the same under both readings.

use super::evidence::{are_measured, precision};
use super::step::{WrittenRequest, WrittenStep};
use crate::engine::{Time, math};
use crate::trace::ledger::JITTER;

/// In a log without request ids, a pause longer than this ends a request.
pub(in crate::trace::import) const LONGEST_PAUSE: Time = Time::from_us(600_000_000);
/// The charge for a start in the middle of another step, and the weight of an overlap between two roles.
const OVERLAP_CHARGE: f64 = 0.5;
/// By chance, the charges of the two readings differ by about this much for each start.
const SPREAD_PER_START: f64 = 1.2;
/// The same for coarse stamps, whose wide margin makes all charges smaller.
const COARSE_SPREAD_PER_START: f64 = 0.6;
/// A difference of this share of the decisive one is still the best guide that coarse stamps give.
const LEANING_SHARE: f64 = 1.0 / 3.0;
/// Fewer starts than this are no guide at all.
const MIN_LEANING_STARTS: f64 = 3.0;
/// The reading matters if it changes the time of a request by more than this share.
const NOTICEABLE_SHARE: f64 = 0.05;

/// What the times say about the stamps.
pub(in crate::trace::import) struct SideFinding {
    /// Above 1 if the stamps clearly fit better as ends, and below -1 if they clearly fit better as starts.
    pub(in crate::trace::import) evidence: f64,
    /// For coarse stamps with weaker evidence, true if it points to ends.
    pub(in crate::trace::import) leaning: Option<bool>,
    /// The total time of the requests if the stamps are starts, and if they are ends.
    pub(in crate::trace::import) seconds: [f64; 2],
    /// The time by which the other reading may change a request. It is zero if an exact log hardly depends on it.
    pub(in crate::trace::import) doubt: Time,
}

/// Compares the two readings of the same requests.
pub(in crate::trace::import) fn judge_side(as_starts: &[WrittenRequest], as_ends: &[WrittenRequest]) -> SideFinding {
    let stamps = precision(as_starts);
    // Round stamps beside round durations may be exact.
    let is_coarse =
        stamps.is_coarse() && (stamps.duration_resolution() < stamps.resolution() || are_measured(as_starts, stamps));
    let margin = if is_coarse { stamps.margin() } else { JITTER };
    let starts = Misfit::measure(as_starts, margin);
    let ends = Misfit::measure(as_ends, margin);

    let spread = if is_coarse { COARSE_SPREAD_PER_START } else { SPREAD_PER_START };
    let evidence = (starts.charge - ends.charge) / (1.0 + spread * starts.charged_starts.sqrt());
    let is_leaning = is_coarse && starts.charged_starts >= MIN_LEANING_STARTS && evidence.abs() > LEANING_SHARE;

    let difference = (starts.seconds - ends.seconds).abs().max((starts.waits - ends.waits).abs());
    let is_noticeable = difference > NOTICEABLE_SHARE * starts.seconds.min(ends.seconds);
    let doubt = if is_noticeable || is_coarse { difference / starts.requests.max(1.0) } else { 0.0 };
    let seconds = [starts.seconds, ends.seconds];
    SideFinding { evidence, leaning: is_leaning.then_some(evidence > 0.0), seconds, doubt: Time::from_secs(doubt) }
}

/// How badly one reading fits a log, and the times that it gives.
#[derive(Default)]
struct Misfit {
    charge: f64,
    charged_starts: f64,
    requests: f64,
    /// The sum of the times of all requests.
    seconds: f64,
    /// The seconds for which steps seem to wait for something that is not recorded.
    waits: f64,
}

impl Misfit {
    fn measure(requests: &[WrittenRequest], margin: Time) -> Misfit {
        let mut misfit = Misfit::default();
        for request in requests {
            let mut steps: Vec<&WrittenStep> = request.steps.iter().collect();
            steps.sort_by_key(|step| step.start);
            misfit.add(&steps, margin);
        }
        misfit
    }

    /// Adds steps that are sorted by start.
    fn add(&mut self, steps: &[&WrittenStep], margin: Time) {
        let Some((&first, later)) = steps.split_first() else { return };
        let mut ends: Vec<Time> = steps.iter().map(|step| step.end).collect();
        ends.sort_unstable();

        let mut last_to_end = first;
        // The first start of the latest steps that started together.
        let mut release = first.start;
        self.requests += 1.0;
        self.seconds += (first.end - first.start).as_secs();

        for &step in later {
            if step.start - last_to_end.end > LONGEST_PAUSE {
                self.requests += 1.0;
                self.seconds += (step.end - step.start).as_secs();
                release = step.start;
            } else {
                let from_end = distance_to_other_end(step, &ends);
                let from_release = step.start - release;
                if from_end <= from_release || from_release > margin {
                    release = step.start;
                }
                self.add_start(step, last_to_end, from_end.min(from_release), margin);
            }
            if step.end > last_to_end.end {
                last_to_end = step;
            }
        }
    }

    /// Charges a step that starts at `distance` from the nearest moment that would explain its start.
    fn add_start(&mut self, step: &WrittenStep, last_to_end: &WrittenStep, distance: Time, margin: Time) {
        let charge = |time: Time| math::ln_1p(time.as_secs() / margin.as_secs());
        let overlap = last_to_end.end.min(step.end) - step.start;

        self.charged_starts += 1.0;
        self.seconds += (step.end - last_to_end.end).as_secs();
        self.charge += charge(distance);
        if distance > margin {
            self.waits += distance.as_secs();
        }
        if overlap > margin && distance > margin {
            self.charge += OVERLAP_CHARGE;
        }
        if overlap > margin && step.role != last_to_end.role {
            self.charge += OVERLAP_CHARGE * charge(overlap);
        }
    }
}

/// Returns the time between the start of a step and the nearest of the sorted `ends`, other than the step's own.
fn distance_to_other_end(step: &WrittenStep, ends: &[Time]) -> Time {
    let (earlier, later) = ends.split_at(ends.partition_point(|&end| end < step.start));
    let since = earlier.last().map(|&end| step.start - end);
    let until = later.first().filter(|&&end| end < step.end).map(|&end| end - step.start);
    since.into_iter().chain(until).min().unwrap_or(LONGEST_PAUSE)
}
