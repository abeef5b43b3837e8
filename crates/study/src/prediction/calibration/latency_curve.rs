//! Latency curve: latency of a call as a function of the files that it writes.
//!
//! A call that writes takes `base + files * seconds per file`. Each language model has one base for tasks that agents
//! claim, and one for tasks that are dealt (assigned before the start). Each kind of work has its own seconds per file.
//! The variation is proportional to the latency, so the fit uses iteratively reweighted least squares, with each call
//! weighted by the inverse square of its fitted value. Calls that write nothing have a separate mean.
//!
//! If the recordings reveal the time to the first token, that time is the base for dealt tasks. In a large team, each
//! agent is dealt few tasks, so its calls write far fewer files than the recorded calls. A fitted base would be too
//! high for such calls, because the recorded calls with one or two files are corrections, which take long.

use std::collections::BTreeMap;

use crate::prediction::calibration::{Demonstration, first_token};
use crate::scaling::stats::{self, upper_median};
use crate::scenario::learned_profile::run_effect::SHORTEST_S;
use crate::team::{CallModel, RecordedCall};

/// Fewest calls for a fit.
const MIN_CALLS: usize = 8;
/// Iterations of the reweighted least squares; far more than needed for convergence.
const ITERATIONS: usize = 60;

/// Latency curves of one model.
pub(super) struct Curves {
    /// Seconds of a call that writes nothing.
    pub(super) idle_s: f64,
    claimed: LatencyCurve,
    dealt: LatencyCurve,
}

struct LatencyCurve {
    base_s: f64,
    /// Seconds per file for each kind of work, which is identified by `WorkKey::files`.
    per_file: BTreeMap<u64, f64>,
    /// Seconds per file of any other work.
    default_per_file_s: f64,
}

/// A recorded call that writes files.
struct WritingCall {
    /// The kind of work.
    work: u64,
    files: f64,
    latency_s: f64,
}

/// A latency of `base_s + files * per_file_s`.
#[derive(Clone, Copy)]
struct Line {
    base_s: f64,
    per_file_s: f64,
}

impl Curves {
    /// Fits the curves to all calls of one model.
    pub(super) fn fit(demonstrations: &[&Demonstration]) -> Curves {
        let calls = demonstrations.iter().flat_map(|demonstration| demonstration.calls());
        let initial = initial_estimate(calls);
        let first_token_s = first_token::seconds(demonstrations).map(|seconds| seconds.max(SHORTEST_S));

        let curve = |is_dealt: bool| {
            let mut calls = Vec::new();
            for demonstration in demonstrations.iter().filter(|demonstration| demonstration.is_dealt == is_dealt) {
                let writing = demonstration.calls().filter(|call| call.files > 0 && !call.is_truncated);
                calls.extend(writing.map(|call| WritingCall {
                    work: demonstration.work.files,
                    files: f64::from(call.files),
                    latency_s: call.latency_s,
                }));
            }
            let fixed_base_s = if is_dealt { first_token_s } else { None };
            LatencyCurve::fit(&calls, fixed_base_s, initial)
        };
        Curves { idle_s: initial.base_s, claimed: curve(false), dealt: curve(true) }
    }

    /// Returns the base seconds of a call that writes, and the seconds per file, for one kind of work.
    pub(super) fn of_work(&self, work: u64, is_dealt: bool) -> (f64, f64) {
        let curve = if is_dealt { &self.dealt } else { &self.claimed };
        (curve.base_s, curve.per_file_s(work))
    }

    /// Returns the fitted seconds of a call that writes so many files.
    pub(super) fn typical_s(&self, work: u64, is_dealt: bool, files: f64) -> f64 {
        let (base_s, per_file_s) = self.of_work(work, is_dealt);
        if files > 0.0 { base_s + per_file_s * files } else { self.idle_s }
    }
}

/// Fits one line to the calls of all kinds of work. Returns a call model in which only the three latency parameters are
/// set. The fit has no weights, because the line must hold for the few long replies that decide the time of a run.
pub(super) fn pooled(demonstrations: &[&Demonstration]) -> CallModel {
    let calls = demonstrations.iter().flat_map(|demonstration| demonstration.calls());
    let initial = initial_estimate(calls.clone());
    let writing = calls.filter(|call| call.files > 0 && !call.is_truncated);
    let points: Vec<_> = writing.map(|call| (f64::from(call.files), call.latency_s)).collect();
    let Line { base_s, per_file_s } = rising_line(&points).unwrap_or(initial);
    CallModel { idle_s: initial.base_s, base_s, per_file_s, ..CallModel::default() }
}

/// Fits a line through the mean of pairs of files and seconds. The base is kept positive, and the slope is never
/// negative. Returns `None` if the points are too few or all have the same number of files.
fn rising_line(points: &[(f64, f64)]) -> Option<Line> {
    let mean_x = stats::mean(points.iter().map(|&(x, _)| x))?;
    let mean_y = stats::mean(points.iter().map(|&(_, y)| y))?;
    let squares: f64 = points.iter().map(|(x, _)| (x - mean_x) * (x - mean_x)).sum();
    if points.len() < MIN_CALLS || squares <= 0.0 {
        return None;
    }

    let products: f64 = points.iter().map(|(x, y)| (x - mean_x) * (y - mean_y)).sum();
    let slope = (products / squares).max(0.0);
    let base_s = (mean_y - slope * mean_x).max(SHORTEST_S);
    // If the base was raised to its floor, the slope must change for the line to pass through the mean.
    Some(Line { base_s, per_file_s: ((mean_y - base_s) / mean_x).max(0.0) })
}

impl LatencyCurve {
    /// Fits a curve to the calls, starting from `initial`. With `fixed_base_s`, only the seconds per file are fitted.
    fn fit(calls: &[WritingCall], fixed_base_s: Option<f64>, initial: Line) -> LatencyCurve {
        let mut curve = LatencyCurve {
            base_s: fixed_base_s.unwrap_or(initial.base_s),
            per_file: calls.iter().map(|call| (call.work, initial.per_file_s)).collect(),
            default_per_file_s: initial.per_file_s,
        };
        if calls.len() >= MIN_CALLS {
            for _ in 0..ITERATIONS {
                let fitted_base_s = curve.iterate(calls);
                curve.base_s = fixed_base_s.unwrap_or(fitted_base_s);
            }
        }
        curve
    }

    fn per_file_s(&self, work: u64) -> f64 {
        self.per_file.get(&work).copied().unwrap_or(self.default_per_file_s)
    }

    /// Does one step of the fit: updates the seconds per file, given the current base. Returns the base that best fits
    /// the seconds per file from before the update. The caller decides whether to adopt that base.
    fn iterate(&mut self, calls: &[WritingCall]) -> f64 {
        let mut slope_sums_by_work: BTreeMap<u64, (f64, f64)> = BTreeMap::new();
        let mut weighted_bases = 0.0;
        let mut weights = 0.0;
        for &WritingCall { work, files, latency_s } in calls {
            let per_file_s = self.per_file_s(work);
            let typical_s = self.base_s + per_file_s * files;
            let weight = 1.0 / (typical_s * typical_s);

            let (products, squares) = slope_sums_by_work.entry(work).or_default();
            *products += weight * files * (latency_s - self.base_s);
            *squares += weight * files * files;
            weighted_bases += weight * (latency_s - per_file_s * files);
            weights += weight;
        }

        for (work, (products, squares)) in slope_sums_by_work {
            self.per_file.insert(work, (products / squares).max(0.0));
        }
        (weighted_bases / weights).max(SHORTEST_S)
    }
}

/// Returns a rough line: the time of a call that writes nothing, and the mean further time per file. Truncated replies
/// are ignored.
fn initial_estimate<'h>(calls: impl Iterator<Item = &'h RecordedCall>) -> Line {
    let untruncated: Vec<&RecordedCall> = calls.filter(|call| !call.is_truncated).collect();
    let base_s = estimate_idle_s(&untruncated);

    let mut further_s = 0.0;
    let mut files = 0.0;
    for call in untruncated.iter().filter(|call| call.files > 0) {
        further_s += (call.latency_s - base_s).max(0.0);
        files += f64::from(call.files);
    }
    Line { base_s: base_s.max(SHORTEST_S), per_file_s: if files > 0.0 { further_s / files } else { 0.0 } }
}

/// Returns the mean seconds of the calls that write nothing, but no more than a typical call on one file takes.
fn estimate_idle_s(calls: &[&RecordedCall]) -> f64 {
    // The fallback assumes that the base takes as long as one file.
    let mut equal_shares: Vec<f64> = calls.iter().map(|call| call.latency_s / (1.0 + f64::from(call.files))).collect();
    let fallback_s = upper_median(&mut equal_shares).unwrap_or(1.0);

    let latencies_with = |files: u16| calls.iter().filter(move |call| call.files == files).map(|call| call.latency_s);
    let idle_calls = latencies_with(0).count();
    if idle_calls == 0 {
        return fallback_s;
    }
    let mean_s = latencies_with(0).sum::<f64>() / idle_calls as f64;
    let one_file_s = upper_median(&mut latencies_with(1).collect::<Vec<_>>()).unwrap_or(fallback_s);
    mean_s.min(one_file_s)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fit_recovers_the_curve_behind_the_calls() {
        let calls = |noise: f64| -> Vec<WritingCall> {
            let of_work = |work: u64, per_file_s: f64| {
                (1..=12).map(move |files: u32| {
                    let sign = if files.is_multiple_of(2) { 1.0 } else { -1.0 };
                    let latency_s = (4.0 + per_file_s * f64::from(files)) * (1.0 + sign * noise);
                    WritingCall { work, files: f64::from(files), latency_s }
                })
            };
            of_work(1, 2.0).chain(of_work(2, 0.5)).collect()
        };
        let initial = |base_s: f64| Line { base_s, per_file_s: 1.0 };
        let curve = LatencyCurve::fit(&calls(0.0), None, initial(1.0));
        assert!((curve.base_s - 4.0).abs() < 0.01, "{}", curve.base_s);
        assert!((curve.per_file[&1] - 2.0).abs() < 0.01 && (curve.per_file[&2] - 0.5).abs() < 0.01);
        let curve = LatencyCurve::fit(&calls(0.1), None, initial(1.0));
        assert!((curve.base_s / 4.0 - 1.0).abs() < 0.15, "{}", curve.base_s);
        // A given base is kept, and the seconds per file are fitted to it.
        let curve = LatencyCurve::fit(&calls(0.0), Some(1.0), initial(9.0));
        assert!((curve.base_s - 1.0).abs() < 1e-12 && curve.per_file[&1] > 2.1, "{:?}", curve.per_file);
        assert!((LatencyCurve::fit(&calls(0.0)[..7], None, initial(1.5)).base_s - 1.5).abs() < 1e-12);
        assert!((LatencyCurve::fit(&[], None, initial(1.5)).base_s - 1.5).abs() < 1e-12);
    }
}
