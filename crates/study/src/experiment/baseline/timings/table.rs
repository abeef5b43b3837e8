//! The runs of a table of timings, as a baseline stores them.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::engine::math;
use crate::scaling::{MeasurementKind, Welford};
use crate::table::measurements::MeasuredRow;
use crate::table::measurements::runs::{CurveRuns, RunTable};

/// Fewer runs of each size are never advised, because they give only a rough estimate of the noise.
pub const FEWEST_TIMED_RUNS: u64 = 3;
/// More runs of each size are never advised. Only a tolerance of nearly 0 reaches this limit.
const MOST_RUNS: f64 = 1e6;
/// An unchanged curve passes 19 times in 20 if the limit is this many standard errors away: 1.645 for the upper end of
/// the 90 % interval, and as many again for the estimate itself.
const ERRORS_PER_LIMIT: f64 = 3.3;
/// The logarithm of the loss that a pass must rule out by default, which is half of the speedup.
pub(super) const HALVED: f64 = std::f64::consts::LN_2;

/// The columns from which a table of timings was read.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TimingColumns {
    /// The column of sizes.
    pub x: String,
    /// The column of measurements.
    pub y: String,
    /// The columns that identify curves.
    pub by: Vec<String>,
    /// The length of one unit of the measurements in seconds, if they are times and the table states their unit.
    pub seconds_per_unit: Option<f64>,
}

/// The finished runs of a table, and the number of the others. A row of means counts as one run.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct TimingTable {
    pub columns: TimingColumns,
    pub failed_runs: usize,
    /// The curves, sorted by name.
    pub curves: Vec<TimedCurve>,
}

/// The runs of one setup.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TimedCurve {
    /// Empty if no column identifies curves.
    pub name: String,
    #[serde(with = "StoredKind")]
    pub kind: MeasurementKind,
    /// The sizes in ascending order.
    pub sizes: Vec<TimedSize>,
    /// The settings that all rows share. A baseline may lack this field and the following ones.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub labels: Option<BTreeMap<String, String>>,
    /// The unit of a time, or the period of a rate, if the table states it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seconds_per_unit: Option<f64>,
    /// The size of each failed run, in ascending order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub failed_at: Vec<f64>,
}

/// The measurements at one size.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TimedSize {
    pub size: f64,
    pub runs: Vec<f64>,
}

/// The stored form of a [`MeasurementKind`].
#[derive(Serialize, Deserialize)]
#[serde(remote = "MeasurementKind", rename_all = "snake_case")]
enum StoredKind {
    Time,
    Throughput,
    Speedup,
    Response,
}

impl TimingTable {
    pub fn new(table: &RunTable) -> TimingTable {
        let mut curves: Vec<TimedCurve> = table.curves.iter().map(TimedCurve::new).collect();
        let failed_runs = curves.iter().map(|curve| curve.failed_at.len()).sum();
        curves.retain(|curve| !curve.sizes.is_empty());
        curves.sort_by(|a, b| a.name.cmp(&b.name));

        let first_unit = curves.first().and_then(|curve| curve.seconds_per_unit);
        let has_one_unit = curves.iter().all(|curve| curve.is_time() && curve.seconds_per_unit == first_unit);
        let columns = TimingColumns {
            x: table.x.clone(),
            y: table.y.clone(),
            by: table.by.clone(),
            seconds_per_unit: if has_one_unit { first_unit } else { None },
        };
        TimingTable { columns, failed_runs, curves }
    }

    /// Returns false if a stored table has values that no reader gives.
    pub(in crate::experiment::baseline) fn is_valid(&self) -> bool {
        let are_curves_valid =
            self.curves.iter().all(|curve| !curve.sizes.is_empty() && curve.sizes.is_sorted_by(|a, b| a.size < b.size));
        let are_runs_valid = self
            .sizes()
            .all(|timed| timed.size >= 1.0 && !timed.runs.is_empty() && timed.runs.iter().all(|value| *value > 0.0));
        let are_units_valid = self.curves.iter().all(|curve| curve.seconds_per_unit.is_none_or(|unit| unit > 0.0));
        !self.curves.is_empty() && are_units_valid && are_curves_valid && are_runs_valid
    }

    /// Returns the sizes of all curves.
    pub fn sizes(&self) -> impl Iterator<Item = &TimedSize> {
        self.curves.iter().flat_map(|curve| &curve.sizes)
    }

    pub fn finished_runs(&self) -> usize {
        self.curves.iter().map(TimedCurve::finished_runs).sum()
    }

    /// Returns the number of runs at the size that has the fewest.
    pub fn fewest_runs(&self) -> u64 {
        self.sizes().map(|timed| timed.runs.len() as u64).min().unwrap_or(0)
    }

    /// Returns the noise of the noisiest curve, or `None` if no size was repeated.
    pub fn noise(&self) -> Option<f64> {
        self.curves.iter().filter_map(TimedCurve::noise).reduce(f64::max)
    }

    /// Returns the runs of each size with which an unchanged system passes 19 checks in 20.
    pub fn runs_needed(&self) -> u64 {
        let by_curve = self.curves.iter().filter_map(|curve| {
            let sizes: Vec<f64> = curve.sizes.iter().map(|timed| timed.size).collect();
            Some(runs_to_rule_out(HALVED, curve.noise()?, spread_of(&sizes)?))
        });
        by_curve.max().unwrap_or(FEWEST_TIMED_RUNS)
    }
}

impl TimedCurve {
    pub(super) fn new(runs: &CurveRuns) -> TimedCurve {
        let mut failed_at = runs.failed.clone();
        failed_at.extend(runs.mostly_failed.iter().map(|row| row.n));
        failed_at.sort_by(f64::total_cmp);
        TimedCurve {
            name: runs.name.clone(),
            kind: runs.kind,
            sizes: by_size(&runs.finished),
            labels: Some(runs.labels.clone()),
            seconds_per_unit: runs.seconds_per_unit,
            failed_at,
        }
    }

    pub(super) fn is_time(&self) -> bool {
        matches!(self.kind, MeasurementKind::Time | MeasurementKind::Response)
    }

    pub(super) fn finished_runs(&self) -> usize {
        self.sizes.iter().map(|timed| timed.runs.len()).sum()
    }

    pub(super) fn at(&self, size: f64) -> Option<&TimedSize> {
        self.sizes.binary_search_by(|timed| timed.size.total_cmp(&size)).ok().map(|index| &self.sizes[index])
    }

    fn noise(&self) -> Option<f64> {
        Scatter::of_repeats(self.sizes.iter()).deviation()
    }
}

impl TimedSize {
    /// Returns the moments of the logarithms of the measurements.
    pub(super) fn logarithms(&self) -> Welford {
        self.runs.iter().map(|value| math::ln(*value)).collect()
    }
}

/// Groups rows by their size. The runs are sorted too, so that the order of the rows does not matter.
pub(super) fn by_size(rows: &[MeasuredRow]) -> Vec<TimedSize> {
    let mut rows = rows.to_vec();
    rows.sort_by(|a, b| a.n.total_cmp(&b.n).then(a.value.total_cmp(&b.value)));
    let groups = rows.chunk_by(|a, b| a.n.total_cmp(&b.n).is_eq());
    groups.map(|group| TimedSize { size: group[0].n, runs: group.iter().map(|row| row.value).collect() }).collect()
}

/// A sum of squared deviations, with its degrees of freedom.
#[derive(Clone, Copy, Default)]
pub(super) struct Scatter {
    pub(super) squares: f64,
    pub(super) df: usize,
}

impl Scatter {
    /// Pools the deviations of repeated runs from the mean of their size.
    pub(super) fn of_repeats<'a>(sizes: impl Iterator<Item = &'a TimedSize>) -> Scatter {
        let mut scatter = Scatter::default();
        for timed in sizes.filter(|timed| timed.runs.len() > 1) {
            let df = timed.runs.len() - 1;
            scatter.squares += timed.logarithms().variance() * df as f64;
            scatter.df += df;
        }
        scatter
    }

    pub(super) fn deviation(self) -> Option<f64> {
        (self.df > 0).then(|| (self.squares / self.df as f64).sqrt())
    }
}

/// Places ascending sizes on a logarithmic scale, from 0 for the smallest to 1 for the largest. Returns `None` for
/// fewer than two sizes.
pub(super) fn positions_of(sizes: &[f64]) -> Option<Vec<f64>> {
    let [smallest, .., largest] = *sizes else { return None };
    let range = math::ln(largest / smallest);
    Some(sizes.iter().map(|size| math::ln(size / smallest) / range).collect())
}

/// Returns the sum of the squared deviations of the sizes' positions, which sets the precision of a trend.
pub(super) fn spread_of(sizes: &[f64]) -> Option<f64> {
    let positions: Welford = positions_of(sizes)?.into_iter().collect();
    Some(positions.variance() * (sizes.len() - 1) as f64)
}

/// Returns the runs of each size, in both tables, that usually rule out a change of `limit` if nothing has changed.
/// With r runs, the estimate of the change has the variance 2 noise² / (r spread).
pub(super) fn runs_to_rule_out(limit: f64, noise: f64, spread: f64) -> u64 {
    let ratio = if noise > 0.0 { ERRORS_PER_LIMIT * noise / limit } else { 0.0 };
    let runs = (2.0 * ratio * ratio / spread).ceil().min(MOST_RUNS);
    (runs as u64).max(FEWEST_TIMED_RUNS)
}
