//! The rows of one curve of a series, with the advised size and the reasons to distrust them.

use std::sync::Arc;

use crate::experiment::advice::AdviceGoal;
use crate::prediction::series::choice::{PUNCTUAL_SHARE, SeriesLimits, SizeChoice};
use crate::prediction::series::estimate::{self, CallShape};
use crate::prediction::series::laws::SeriesLaws;
use crate::prediction::series::measured::{MeasuredSeries, MeasuredSize, SizeFigures, WorkKind, have_similar_calls};
use crate::problem::Problems;

/// Simulates the largest run as a pool, and returns the span of its calls in seconds at each of these sizes.
pub type PoolTimes<'a> = &'a dyn Fn(&[u32]) -> Result<Vec<Option<f64>>, Problems>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RowSource {
    Recorded,
    Rehearsed,
    Estimated,
}

#[derive(Clone, Debug)]
pub struct SeriesRow {
    pub size: u32,
    pub source: RowSource,
    pub figures: SizeFigures,
    /// `None` for an estimate.
    pub measured: Option<MeasuredSize>,
}

impl SeriesRow {
    /// Returns true if too many runs take longer than the deadline.
    pub fn is_late(&self, limits: SeriesLimits) -> bool {
        let seconds = self.measured.as_ref().map_or(self.figures.seconds(), |size| size.seconds_within(PUNCTUAL_SHARE));
        limits.deadline.is_some_and(|deadline| seconds > deadline)
    }

    pub fn is_over_budget(&self, limits: SeriesLimits) -> bool {
        limits.budget.is_some_and(|budget| budget.spending(&self.figures).is_some_and(|spent| spent > budget.amount()))
    }
}

/// A reason to distrust the figures of a series.
#[derive(Clone, Debug, PartialEq)]
pub enum SeriesDoubt {
    /// The two largest sizes of a rehearsal did the same work, and the model's replies may set the size.
    ModelDecidesSize,
    /// The work seems fixed, but the sizes are less than a doubling apart.
    CloseSizes,
    /// These sizes have lost calls to failures, so their times are too short.
    LostCalls(Vec<u32>),
    /// These sizes waited for a core for much of their time, one of them for `seconds`.
    BusyMachine { sizes: Vec<u32>, seconds: f64 },
    /// The work does not grow with the size, but its successful calls range from `fewest` to `most`.
    UnequalWork { fewest: f64, most: f64 },
}

pub struct SeriesSweep {
    pub series: Arc<MeasuredSeries>,
    /// The measured and the estimated sizes, in ascending order.
    pub rows: Vec<SeriesRow>,
    pub choice: SizeChoice,
    /// How much slower than the fastest size the advised one may be.
    pub time_tolerance: f64,
    pub laws: SeriesLaws,
    pub doubts: Vec<SeriesDoubt>,
    /// The sizes that were asked for, but have no estimate.
    pub unestimated: Vec<u32>,
}

impl SeriesSweep {
    /// Builds the rows of the measured sizes, and estimates any others among the `asked` sizes.
    pub(super) fn new(
        series: Arc<MeasuredSeries>,
        asked: &[u32],
        limits: SeriesLimits,
        pool_times: PoolTimes<'_>,
    ) -> Result<SeriesSweep, Problems> {
        let source = if series.is_rehearsed { RowSource::Rehearsed } else { RowSource::Recorded };
        let mut rows = Vec::new();
        for size in series.sizes() {
            rows.push(SeriesRow { size: size.size, source, figures: size.figures, measured: Some(size.clone()) });
        }

        let mut missing: Vec<u32> = asked.to_vec();
        missing.retain(|size| rows.iter().all(|row| row.size != *size));
        missing.sort_unstable();
        missing.dedup();
        let estimates = match series.work() {
            _ if missing.is_empty() || series.may_repeat_recorded_team() => vec![None; missing.len()],
            WorkKind::Grows => missing.iter().map(|&size| estimate::growing_work(&series, size)).collect(),
            // The simulated pool is that of one curve, and knows nothing of its axes or of smaller batches.
            WorkKind::Fixed if !series.axes.is_empty() || series.splits_batches() => vec![None; missing.len()],
            WorkKind::Fixed => predict_as_pool(&series, &missing, pool_times)?,
        };
        let mut unestimated = Vec::new();
        for (size, estimate) in missing.into_iter().zip(estimates) {
            match estimate {
                Some(figures) => rows.push(SeriesRow { size, source: RowSource::Estimated, figures, measured: None }),
                None => unestimated.push(size),
            }
        }
        rows.sort_by_key(|row| row.size);

        Ok(SeriesSweep {
            rows,
            choice: SizeChoice::new(&series, limits),
            time_tolerance: AdviceGoal::default().time_tolerance,
            laws: SeriesLaws::new(&series),
            doubts: find_doubts(&series),
            unestimated,
            series,
        })
    }

    pub fn row(&self, size: u32) -> Option<&SeriesRow> {
        self.rows.iter().find(|row| row.size == size)
    }

    pub fn advised_size(&self) -> Option<u32> {
        let SizeChoice::Advised { size, .. } = self.choice else { return None };
        Some(size)
    }

    /// Returns how many times as fast as the smallest measured size a row is. Growing work has no speedup.
    pub fn speedup(&self, row: &SeriesRow) -> Option<f64> {
        let is_comparable = self.series.work() == WorkKind::Fixed && self.rows.len() > 1;
        is_comparable.then(|| self.series.smallest().figures.seconds() / row.figures.seconds())
    }

    /// Returns the shape of the calls that the estimates of larger sizes assume, if a third size would decide it.
    pub fn guessed_shape(&self) -> Option<CallShape> {
        let has_larger_size = self.rows.iter().any(|row| row.size > self.series.largest().size);
        if has_larger_size && self.series.work() == WorkKind::Grows {
            estimate::guessed_shape(&self.series)
        } else {
            None
        }
    }

    pub fn has_estimates(&self) -> bool {
        self.rows.iter().any(|row| row.source == RowSource::Estimated)
    }
}

/// Predicts other sizes of fixed work. Each simulated time is scaled to the nearest measured size, and stays between
/// the times of its measured neighbours.
fn predict_as_pool(
    series: &MeasuredSeries,
    sizes: &[u32],
    pool_times: PoolTimes<'_>,
) -> Result<Vec<Option<SizeFigures>>, Problems> {
    let mut simulated_sizes: Vec<u32> = sizes.iter().flat_map(|&size| [size, nearest(series, size).size]).collect();
    simulated_sizes.sort_unstable();
    simulated_sizes.dedup();
    let times = pool_times(&simulated_sizes)?;
    let simulated = |size: u32| times[simulated_sizes.binary_search(&size).ok()?].filter(|seconds| *seconds > 0.0);

    let predictions = sizes.iter().map(|&size| {
        let anchor = nearest(series, size);
        let scaled = anchor.figures.span_seconds * simulated(size)? / simulated(anchor.size)?;
        let span_seconds = match series.sizes().windows(2).find(|pair| (pair[0].size..pair[1].size).contains(&size)) {
            Some([below, above]) => {
                let times = [below.figures.span_seconds, above.figures.span_seconds];
                scaled.clamp(times[0].min(times[1]), times[0].max(times[1]))
            }
            // Workers beyond a cap would only wait.
            _ if size > anchor.size && series.concurrency_cap().is_some() => anchor.figures.span_seconds,
            _ => scaled,
        };
        Some(SizeFigures { span_seconds, outside_seconds: series.estimate_outside_seconds(size), ..anchor.figures })
    });
    Ok(predictions.collect())
}

/// Returns the measured size that differs from `size` by the smallest factor.
fn nearest(series: &MeasuredSeries, size: u32) -> &MeasuredSize {
    let factor = |other: &MeasuredSize| f64::from(other.size.max(size)) / f64::from(other.size.min(size));
    series.sizes().iter().min_by(|a, b| factor(a).total_cmp(&factor(b))).unwrap_or(series.largest())
}

fn find_doubts(series: &MeasuredSeries) -> Vec<SeriesDoubt> {
    if series.may_repeat_recorded_team() {
        return vec![SeriesDoubt::ModelDecidesSize];
    }

    let mut doubts = Vec::new();
    let lossy_sizes = series.sizes_with_lost_calls();
    if series.work() == WorkKind::Fixed && series.sizes().len() > 1 {
        if !series.is_work_certain() {
            doubts.push(SeriesDoubt::CloseSizes);
        }
        let complete = series.sizes().iter().filter(|size| !lossy_sizes.contains(&size.size));
        let most = series.most_calls();
        let fewest = complete.map(|size| size.figures.calls).fold(most, f64::min);
        if !have_similar_calls(fewest, most) && !series.splits_batches() {
            doubts.push(SeriesDoubt::UnequalWork { fewest, most });
        }
    }
    if !lossy_sizes.is_empty() {
        doubts.push(SeriesDoubt::LostCalls(lossy_sizes));
    }

    let held_up = series.sizes().iter().filter(|size| size.was_held_up());
    if let Some(seconds) = held_up.clone().map(|size| size.queued_seconds).reduce(f64::max) {
        doubts.push(SeriesDoubt::BusyMachine { sizes: held_up.map(|size| size.size).collect(), seconds });
    }
    doubts
}
