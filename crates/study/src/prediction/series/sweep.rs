//! The rows of a series, with the advised size and the reasons to distrust them.

use std::sync::Arc;

use crate::experiment::advice::AdviceGoal;
use crate::prediction::series::estimate::{self, CallShape};
use crate::prediction::series::laws::SeriesLaws;
use crate::prediction::series::measured::{MeasuredSeries, MeasuredSize, SizeFigures, WorkKind, have_similar_calls};
use crate::problem::Problems;

/// A size with failed attempts has lost calls if it made less than this share of the most successful calls.
const MIN_SHARE_OF_CALLS: f64 = 0.95;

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

/// A reason to distrust the figures of a series.
#[derive(Clone, Debug, PartialEq)]
pub enum SeriesDoubt {
    /// The two largest sizes of a rehearsal did the same work, and the model's replies may set the size.
    ModelDecidesSize,
    /// The work seems fixed, but the sizes are less than a doubling apart.
    CloseSizes,
    /// These sizes of fixed work had failures and fewer successful calls, so their times are too short.
    LostCalls(Vec<u32>),
    /// The work does not grow with the size, but its successful calls range from `fewest` to `most`.
    UnequalWork { fewest: f64, most: f64 },
}

pub struct SeriesSweep {
    pub series: Arc<MeasuredSeries>,
    /// The measured and the estimated sizes, in ascending order.
    pub rows: Vec<SeriesRow>,
    /// The index of the advised row. Only fixed work at several sizes has one.
    pub advised: Option<usize>,
    /// The index of the fastest row that could be advised.
    pub fastest: Option<usize>,
    /// How much slower than the fastest size the advised one may be.
    pub time_tolerance: f64,
    pub laws: SeriesLaws,
    pub doubts: Vec<SeriesDoubt>,
    /// The sizes that were asked for, but have no estimate.
    pub unestimated: Vec<u32>,
}

impl SeriesSweep {
    /// Builds the rows of the measured sizes, and estimates any others among the `asked` sizes.
    ///
    /// # Errors
    ///
    /// The errors of `pool_times`.
    pub fn new(series: Arc<MeasuredSeries>, asked: &[u32], pool_times: PoolTimes<'_>) -> Result<SeriesSweep, Problems> {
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

        let mut sweep = SeriesSweep {
            rows,
            advised: None,
            fastest: None,
            time_tolerance: AdviceGoal::default().time_tolerance,
            laws: SeriesLaws::new(&series),
            doubts: find_doubts(&series),
            unestimated,
            series,
        };
        sweep.advise();
        Ok(sweep)
    }

    /// Chooses the smallest measured size that is nearly the fastest, apart from the time that all sizes share.
    fn advise(&mut self) {
        let series = &self.series;
        if series.work() == WorkKind::Grows || series.sizes().len() == 1 || series.may_repeat_recorded_team() {
            return;
        }

        let lossy_sizes = sizes_with_lost_calls(series);
        let candidates = self.rows.iter().enumerate();
        let mut candidates = candidates.filter(|(_, row)| row.measured.is_some() && !lossy_sizes.contains(&row.size));
        let seconds = |row: &SeriesRow| series.compared_seconds(&row.figures);
        let fastest = candidates.clone().min_by(|(_, a), (_, b)| seconds(a).total_cmp(&seconds(b)));
        let Some((fastest_index, fastest)) = fastest else { return };

        let longest_time = seconds(fastest) * (1.0 + self.time_tolerance);
        self.advised = candidates.find(|(_, row)| seconds(row) <= longest_time).map(|(index, _)| index);
        self.fastest = Some(fastest_index);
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

fn most_calls(series: &MeasuredSeries) -> f64 {
    series.sizes().iter().map(|size| size.figures.calls).fold(0.0, f64::max)
}

fn sizes_with_lost_calls(series: &MeasuredSeries) -> Vec<u32> {
    let enough_calls = MIN_SHARE_OF_CALLS * most_calls(series);
    let lossy = series.sizes().iter().filter(|size| size.failed_calls() > 0.0 && size.figures.calls < enough_calls);
    lossy.map(|size| size.size).collect()
}

fn find_doubts(series: &MeasuredSeries) -> Vec<SeriesDoubt> {
    if series.may_repeat_recorded_team() {
        return vec![SeriesDoubt::ModelDecidesSize];
    }
    let mut doubts = Vec::new();
    if series.work() == WorkKind::Grows || series.sizes().len() == 1 {
        return doubts;
    }

    if !series.is_work_certain() {
        doubts.push(SeriesDoubt::CloseSizes);
    }
    let lossy_sizes = sizes_with_lost_calls(series);
    let complete = series.sizes().iter().filter(|size| !lossy_sizes.contains(&size.size));
    let fewest = complete.map(|size| size.figures.calls).fold(f64::INFINITY, f64::min);
    let most = most_calls(series);
    if !have_similar_calls(fewest, most) {
        doubts.push(SeriesDoubt::UnequalWork { fewest, most });
    }
    if !lossy_sizes.is_empty() {
        doubts.push(SeriesDoubt::LostCalls(lossy_sizes));
    }
    doubts
}
