//! The columns that describe requests: their times, cost and success, and the load on the tightest resource. Streams
//! and workflows share them. Each task of a stream is a request.
//!
//! The times of an overloaded point depend on the length of its runs, so they are never shown.

use crate::experiment::PointResult;
use crate::experiment::requests::{LOAD_COLUMNS, Load, RequestMetric};
use crate::problem::{Note, plural};
use crate::report::render::number;
use crate::report::render::table::Cell;
use crate::report::sweeps::point_grid::ColumnRole::{Kept, Main, Spare};
use crate::report::sweeps::point_grid::{GridColumn, SpareColumn};
use crate::report::sweeps::rows::{Series, Values};

/// The columns of times, each with its figure, its key and its title.
const TIMES: [(RequestMetric, &str, &str); 4] = [
    (RequestMetric::Mean, "mean", "mean"),
    (RequestMetric::P50, "p50", "p50"),
    (RequestMetric::P95, "p95", "p95"),
    (RequestMetric::P99, "p99", "p99"),
];

/// The requests of one point.
pub(crate) struct RequestRow {
    /// The mean, the median, and the 95th and 99th percentile. A time is `None` if it is unknown.
    pub(crate) times: [Option<f64>; TIMES.len()],
    /// The figure among `times` by which the point is judged.
    pub(crate) judged: RequestMetric,
    /// `None` if nothing has a price.
    pub(crate) cost: Option<f64>,
    /// True if some calls lack their tokens, so that the true cost may be higher.
    pub(crate) is_cost_lower_bound: bool,
    pub(crate) tokens: Option<f64>,
    pub(crate) success: Option<f64>,
    /// The requests that arrive per minute, if they arrive over time.
    pub(crate) rate: Option<f64>,
    pub(crate) load: Option<Load>,
    /// The tightest resource with its size, such as `8 workers` or `the rate limit`.
    pub(crate) resource: String,
    /// The same resource without its size, such as `pool of workers`. `None` for a stream, whose team is measured whole.
    pub(crate) resource_kind: Option<String>,
    pub(crate) is_overloaded: bool,
    /// True if the requests beyond the capacity fail instead of waiting.
    pub(crate) sheds_load: bool,
}

impl RequestRow {
    /// Returns the times, the tokens and the success of a point, without a cost or a load.
    pub(crate) fn new(point: &PointResult, judged: RequestMetric) -> RequestRow {
        let value = |metric| point.request_metric(metric).map(|estimate| estimate.value);
        RequestRow {
            times: TIMES.map(|(metric, ..)| value(metric)),
            judged,
            cost: None,
            is_cost_lower_bound: false,
            tokens: value(RequestMetric::Tokens),
            success: value(RequestMetric::Success),
            rate: None,
            load: None,
            resource: String::new(),
            resource_kind: None,
            is_overloaded: false,
            sheds_load: false,
        }
    }

    /// Returns true if requests arrive faster than the tightest resource serves them.
    pub(crate) fn exceeds_capacity(&self) -> bool {
        self.load.is_some_and(|load| load.is_overloaded)
    }

    /// Hides a figure of an overloaded point.
    pub(super) fn if_stable(&self, figure: Option<f64>) -> Option<f64> {
        if self.is_overloaded { None } else { figure }
    }

    fn time_cell(&self, metric: RequestMetric) -> Cell {
        if self.is_overloaded { Cell::default() } else { Cell::shown(self.times[metric as usize], number::seconds) }
    }

    fn judged_cell(&self) -> Cell {
        if self.is_overloaded { Cell::text("overloaded") } else { self.time_cell(self.judged) }
    }
}

/// Formats a rate, rounded to one decimal if it is at least 1.
pub(crate) fn rate_number(rate: f64) -> String {
    if rate < 1.0 { number::plain(rate) } else { number::plain((rate * 10.0).round() / 10.0) }
}

/// Returns a text such as `30 requests a minute`. `noun` is the singular.
pub(crate) fn per_minute(rate: f64, noun: &str) -> String {
    format!("{} a minute", plural(rate_number(rate), noun))
}

/// Returns the arrival rate, and the columns of times. A time that reads like the judged one in every row is left out.
pub(crate) fn time_columns(rows: &[RequestRow]) -> Vec<GridColumn> {
    let has_p95 = rows.iter().any(|row| row.judged == RequestMetric::P95);
    let judged = if has_p95 { RequestMetric::P95 } else { RequestMetric::Mean };
    let differs = |metric: RequestMetric| {
        let mut known = rows.iter().filter(|row| !row.is_overloaded && row.times[metric as usize].is_some());
        known.any(|row| row.time_cell(metric).shown != row.judged_cell().shown)
    };
    let has_one_time = !has_p95 && !TIMES.into_iter().any(|(metric, ..)| differs(metric));

    let mut columns = vec![sparse_column(("rate", "a minute"), rows, |row| row.rate, rate_number)];
    for (metric, key, title) in TIMES {
        if metric == judged {
            let title = if has_one_time { "time" } else { title };
            columns.push(GridColumn::new("time", title, Main, rows.iter().map(RequestRow::judged_cell).collect()));
        } else if differs(metric) {
            let cells = rows.iter().map(|row| row.time_cell(metric)).collect();
            columns.push(GridColumn::new(key, title, Spare(SpareColumn::SecondTime), cells));
        }
    }
    columns
}

/// Returns the cost of a request, or its tokens if no row has a cost.
pub(crate) fn spending_column(rows: &[RequestRow]) -> GridColumn {
    if rows.iter().any(|row| row.cost.is_some()) {
        let costs = rows.iter().map(|row| row.if_stable(row.cost));
        return GridColumn::of(("cost", "cost"), Spare(SpareColumn::Cost), costs, number::money);
    }
    let tokens = rows.iter().map(|row| row.if_stable(row.tokens).filter(|&tokens| tokens > 0.0));
    GridColumn::of(("tokens", "tokens"), Spare(SpareColumn::Tokens), tokens, number::tokens)
}

/// Returns the share of successful requests unless all succeed, the utilisation, the capacity, and the
/// tightest resource if that varies.
pub(crate) fn load_columns(rows: &[RequestRow]) -> Vec<GridColumn> {
    let mut columns = Vec::new();
    if rows.iter().any(|row| row.success.is_some_and(|share| share < 1.0)) {
        let shares = rows.iter().map(|row| row.success);
        columns.push(GridColumn::of(("success", "success"), Kept, shares, number::percent));
    }

    columns.push(sparse_column(
        ("utilisation", "utilisation"),
        rows,
        |row| row.load?.utilisation,
        number::whole_percent,
    ));
    if common(rows, capacity_key).is_none() {
        let mut capacity =
            sparse_column(("sustained", "most a minute"), rows, |row| Some(row.load?.sustained), rate_number);
        // Where it is known, the utilisation tells the same in less room.
        if rows.iter().any(|row| row.rate.is_some()) {
            capacity.role = Spare(SpareColumn::Speedup);
        }
        columns.push(capacity);
    }
    if common(rows, |row| row.resource_kind.clone()).is_none() {
        let kinds = rows.iter().map(|row| row.resource_kind.clone().map_or_else(Cell::default, Cell::text));
        columns.push(GridColumn::new("resource", "tightest", Spare(SpareColumn::Cost), kinds.collect()));
    }
    columns
}

/// Builds a column that is blank where a row has no value.
fn sparse_column(
    (key, title): (&'static str, &str),
    rows: &[RequestRow],
    value: fn(&RequestRow) -> Option<f64>,
    show: fn(f64) -> String,
) -> GridColumn {
    let cells = rows.iter().map(|row| value(row).map_or_else(Cell::default, |value| Cell::number(value, show(value))));
    GridColumn::new(key, title, Kept, cells.collect())
}

/// Returns the value that all rows share, or `None` if a row lacks it or differs.
pub(super) fn common<T: PartialEq>(rows: &[RequestRow], value: impl Fn(&RequestRow) -> Option<T>) -> Option<T> {
    let first = value(rows.first()?)?;
    rows.iter().all(|row| value(row).as_ref() == Some(&first)).then_some(first)
}

/// Returns the tightest resource of a row, and its capacity as it is shown.
pub(super) fn capacity_key(row: &RequestRow) -> Option<(String, String)> {
    Some((row.resource.clone(), rate_number(row.load?.sustained)))
}

/// Returns a warning for programs that read these columns of a sweep, if any row is overloaded.
pub fn overload_note(columns: &[Series]) -> Option<Note> {
    let [.., name] = LOAD_COLUMNS;
    let Values::Whole(flags) = &columns.iter().find(|series| series.name == name)?.values else { return None };
    let overloaded = flags.iter().filter(|&&flag| flag > 0).count();
    let points = plural(flags.len(), "point");
    let text = format!(
        "overloaded at {overloaded} of {points} (see the column overloaded): requests arrive faster than they are \
         served, so the times depend on the number of requests"
    );
    (overloaded > 0).then(|| Note::warning("overloaded", text))
}
