//! The chart of requests: their times over a swept value, such as the size of a pool, and where they overload it.
//! Streams and workflows share it.

use crate::experiment::PointResult;
use crate::experiment::requests::RequestMetric;
use crate::problem::plural;
use crate::report::render::chart::axis::{AxisUnit, ChartAxis};
use crate::report::render::chart::caption::{Caption, CaptionPriority};
use crate::report::render::chart::panel_chart::{ChartLine, ChartMark, ChartPanel, ShadedRange, Stroke};
use crate::report::render::chart::style::for_value;
use crate::report::render::number;
use crate::report::sweeps::charts::caption;
use crate::report::sweeps::request_table::RequestRow;
use crate::report::wording::outcome::between;

pub(in crate::report) struct LoadCurve<'a> {
    pub(in crate::report) label: String,
    pub(in crate::report) style: usize,
    /// Ascending in `x`.
    pub(in crate::report) points: Vec<LoadPoint<'a>>,
}

pub(in crate::report) struct LoadPoint<'a> {
    pub(in crate::report) x: f64,
    pub(in crate::report) row: &'a PointResult,
    pub(in crate::report) requests: &'a RequestRow,
    pub(in crate::report) is_advised: bool,
}

impl LoadPoint<'_> {
    /// Returns a time of the requests. That of an overloaded point depends on the length of its runs, so it has none.
    pub(in crate::report) fn seconds(&self, metric: RequestMetric) -> Option<f64> {
        self.requests.if_stable(self.requests.times[metric as usize])
    }

    fn is_unsettled(&self) -> bool {
        !self.requests.is_overloaded && self.row.steadiness.is_some_and(|found| !found.is_steady)
    }

    fn mark(&self, metric: RequestMetric) -> Option<ChartMark> {
        let interval = self.row.request_metric(metric).map(|estimate| (estimate.low, estimate.high));
        Some(ChartMark {
            interval: interval.filter(|(low, high)| (high - low).is_finite()),
            is_ringed: self.is_advised && metric == self.requests.judged,
            is_pale: self.is_unsettled(),
            ..ChartMark::at((self.x, self.seconds(metric)?))
        })
    }
}

impl LoadCurve<'_> {
    fn line(&self, label: &str, style: usize, metric: RequestMetric) -> ChartLine {
        let marks = self.points.iter().filter_map(|point| point.mark(metric));
        ChartLine::series(label, style, Stroke::Solid, marks.collect())
    }
}

pub(in crate::report) fn metric_name(metric: RequestMetric) -> &'static str {
    if metric == RequestMetric::P95 { "p95" } else { "mean" }
}

fn points<'a>(curves: &'a [LoadCurve<'a>]) -> impl Iterator<Item = &'a LoadPoint<'a>> + Clone {
    curves.iter().flat_map(|curve| &curve.points)
}

/// Draws the p95 and the mean of a single curve, or the judged time of several. Returns `None` if no point has a time.
/// The title of the panel gives the range of the times.
pub(in crate::report) fn panel(curves: &[LoadCurve<'_>], x: ChartAxis) -> Option<ChartPanel> {
    let judged = points(curves).next()?.requests.judged;
    let times = points(curves).filter_map(|point| point.seconds(judged));
    let range = between(times.clone().reduce(f64::min)?, times.reduce(f64::max)?, number::seconds);
    let name = format!("{} response time", metric_name(judged));

    let shaded = overloaded_range(curves, x.unit);
    let scope = if points(curves).any(|point| point.requests.is_overloaded) {
        " at the points that are not overloaded"
    } else {
        ""
    };
    let title = format!("The {name} is {range}{scope}");
    let mut panel = ChartPanel { title, x, y: ChartAxis::time(name), shaded, ..ChartPanel::default() };
    let [curve] = curves else {
        panel.lines = curves.iter().map(|curve| curve.line(&curve.label, curve.style, judged)).collect();
        return Some(panel);
    };

    panel.y = ChartAxis::time("response time");
    for (rank, metric) in [RequestMetric::P95, RequestMetric::Mean].into_iter().enumerate() {
        let mut line = curve.line(metric_name(metric), for_value(rank, 2), metric);
        for mark in line.marks.iter_mut().filter(|mark| mark.is_ringed) {
            mark.label = format!("use {}", panel.x.label(mark.x));
        }
        panel.lines.push(line);
    }
    Some(panel)
}

/// Returns the end of the axis at which every curve is overloaded, if there is one.
fn overloaded_range(curves: &[LoadCurve<'_>], unit: AxisUnit) -> Option<ShadedRange> {
    let (overloaded, stable): (Vec<_>, Vec<_>) = points(curves).partition(|point| point.requests.is_overloaded);
    let overloaded = overloaded.iter().map(|point| point.x);
    let below: Vec<f64> = overloaded.clone().filter(|&x| stable.iter().all(|point| x < point.x)).collect();
    let above: Vec<f64> = overloaded.filter(|&x| stable.iter().all(|point| x > point.x)).collect();

    // Nothing lies between two whole sizes, so the shade may reach halfway to the next.
    let reach = if unit == AxisUnit::Whole { 0.5 } else { 0.0 };
    let label = "overloaded".to_owned();
    if let Some(last) = below.iter().copied().reduce(f64::max) {
        return Some(ShadedRange { label, edge: last + reach, is_at_left: true, values: below });
    }
    let first = above.iter().copied().reduce(f64::min)?;
    Some(ShadedRange { label, edge: first - reach, is_at_left: false, values: above })
}

/// Returns the sentences of the caption on the runs, the intervals, and the points that are pale or left out.
pub(in crate::report) fn key(curves: &[LoadCurve<'_>], panel: &ChartPanel) -> Caption {
    let stable = points(curves).filter(|point| !point.requests.is_overloaded);
    let runs =
        plural(number::count(stable.clone().map(|point| point.row.runs as u64).min().unwrap_or(0)), "simulated run");
    let is_steady = stable.clone().any(|point| point.row.steadiness.is_some_and(|found| found.is_steady));

    // The steady state has long runs of its own, whose number is not kept.
    let source =
        if is_steady { "long simulated runs, in the steady state".to_owned() } else { format!("at least {runs}") };
    let mut key = Caption::default();
    key.add(CaptionPriority::Required, [format!("Times are from {source}.")]);
    if !is_steady && stable.clone().any(|point| point.requests.rate.is_some()) {
        key.add(
            CaptionPriority::Required,
            ["Each run starts with an empty queue, so the steady state may be slower.".to_owned()],
        );
    }
    key.add(CaptionPriority::Main, caption::intervals(std::slice::from_ref(panel)));
    if stable.clone().any(LoadPoint::is_unsettled) {
        key.add(CaptionPriority::Required, ["The times of pale points have not settled.".to_owned()]);
    }

    let shaded = panel.shaded.as_ref().map_or(0, |shaded| shaded.values.len());
    let left_out = points(curves).count() - stable.count();
    if left_out > 0 {
        key.add(CaptionPriority::Detail, ["Under overload, the queue grows without end.".to_owned()]);
    }
    if left_out > shaded {
        key.add(CaptionPriority::Required, [format!("Left out: {}.", plural(left_out, "overloaded point"))]);
    }
    key
}
