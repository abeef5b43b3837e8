//! The short table of a sweep, `points.csv`: a row for each point, with its axes as numbers and the main figures.

use std::borrow::Cow;

use crate::experiment::SweepResult;
use crate::experiment::advice::{Focus, TimeMetric};
use crate::experiment::requests::{LOAD_COLUMNS, RequestMetric};
use crate::experiment::result::{axis_name, is_agents};
use crate::problem::quantity::Unit;
use crate::report::sweeps::appended_columns::{APPENDED_COLUMNS, InPoints};
use crate::report::sweeps::rows::{Series, Values, load_columns};
use crate::report::sweeps::series::{ADVISED_COLUMN, ON_TIME_COLUMN};
use crate::scenario::keys::{Expects, expected_at};

/// The most columns before those of requests.
const MAX_COLUMNS: usize = 26;
/// At most this many axes get a separate column. Any others share the column [`OTHER_AXES`].
const MAX_AXES: usize = 16;
const OTHER_AXES: &str = "other_axes";
/// The text of an axis value that is not set.
const NO_VALUE: &str = "none";

/// The column for the load of a team that cannot keep up with a stream of arriving tasks. The full table lacks it.
const OVERLOAD: &str = "overload";

/// The columns after the axes, as (name here, name in the full table). With many axes, the last ones are left out.
const FIGURES: [(&str, &str); 21] = [
    ("architecture", "architecture"),
    ("agents", "agents"),
    (ADVISED_COLUMN, ADVISED_COLUMN),
    ("time_s", "makespan_s.mean"),
    ("speedup", "speedup.mean"),
    ("cost", "cost.mean"),
    ("runs", "runs"),
    ("completed", "completed"),
    ("quality", "quality.mean"),
    (OVERLOAD, OVERLOAD),
    ("response_s", "response_s.mean"),
    ("speedup_low", "speedup.ci95_low"),
    ("speedup_high", "speedup.ci95_high"),
    ("time_low_s", "makespan_s.ci95_low"),
    ("time_high_s", "makespan_s.ci95_high"),
    ("amdahl_bound", "amdahl_bound"),
    ("gustafson", "gustafson"),
    ("input_tokens", "input_tokens.mean"),
    ("output_tokens", "output_tokens.mean"),
    ("calls", "llm_calls.mean"),
    ("conflicts", "conflicts.mean"),
];

/// The layout of the short table of a sweep.
pub struct PointTable {
    axes: Vec<AxisColumn>,
    /// True for a workflow or a stream.
    has_requests: bool,
}

struct AxisColumn {
    /// The name of the axis in the full table.
    path: String,
    name: String,
    /// `None` if the values are names.
    unit: Option<Unit>,
}

impl PointTable {
    /// Chooses the columns for a sweep over `axes`. `full` has the columns of the full table, for all rows or the first
    /// ones.
    pub fn new(axes: &[String], full: &[Series]) -> PointTable {
        let mut columns: Vec<AxisColumn> = Vec::new();
        for (index, path) in axes.iter().enumerate() {
            // These two axes have their columns among the `FIGURES`.
            if is_agents(path) || path == "architecture" {
                continue;
            }
            let unit = unit_of(path, texts(full, path));
            let short = column_name(axis_name(axes, index), unit);
            let is_taken =
                FIGURES.iter().any(|(name, _)| *name == short) || columns.iter().any(|column| column.name == short);
            let name = if is_taken { column_name(path, unit) } else { short };
            columns.push(AxisColumn { path: path.clone(), name, unit });
        }

        let mean_times = reals(full, &format!("{}.mean", RequestMetric::Mean.name()));
        PointTable { axes: columns, has_requests: mean_times.iter().flatten().any(|seconds| *seconds > 0.0) }
    }

    /// Returns the short table of some rows of the full one.
    pub fn select(&self, full: &[Series]) -> Vec<Series> {
        let (separate, others) = self.axes.split_at(self.axes.len().min(MAX_AXES));
        let mut columns: Vec<Series> = separate.iter().map(|axis| axis.series(texts(full, &axis.path))).collect();
        if let Some(first) = others.first() {
            let cells = (0..texts(full, &first.path).len()).map(|row| joined_settings(others, full, row)).collect();
            columns.push(Series { name: OTHER_AXES.to_owned(), values: Values::Text(cells) });
        }

        for (name, source) in FIGURES {
            let Some(series) = full.iter().find(|series| series.name == source) else { continue };
            let values = match &series.values {
                // The full table has a cost of 0 where there are no prices. The short table leaves such cells empty.
                Values::Real(costs) if name == "cost" => {
                    Values::Real(costs.iter().map(|cost| cost.filter(|cost| *cost > 0.0)).collect())
                }
                values => values.clone(),
            };
            columns.push(Series { name: name.to_owned(), values });
        }

        columns.truncate(MAX_COLUMNS);
        columns.extend(full.iter().find(|series| series.name == ON_TIME_COLUMN).cloned());
        if self.has_requests {
            columns.extend(request_columns(full));
        }

        for entry in APPENDED_COLUMNS {
            if entry.in_points == InPoints::Always || (entry.in_points == InPoints::WithRequests && self.has_requests) {
                columns.extend(full.iter().find(|series| series.name == entry.name).cloned());
            }
        }
        columns
    }

    /// Chooses the layout and returns the columns of the short table, given all rows of the `full` table.
    ///
    /// For a stream of tasks, this also simulates which teams keep up. Only then is `rows` called; it must return the
    /// rows of `full` as a `SweepResult`.
    ///
    /// # Errors
    ///
    /// Returns the error of `rows`.
    pub fn of<E>(
        axes: &[String],
        full: &[Series],
        focus: &Focus,
        rows: impl FnOnce() -> Result<SweepResult, E>,
    ) -> Result<Vec<Series>, E> {
        let mut full = Cow::Borrowed(full);
        if focus.time() == TimeMetric::Response {
            let sweep = rows()?;
            let focus = focus.with_overloads(&sweep);
            let full = full.to_mut();
            full.retain(|series| !LOAD_COLUMNS.contains(&series.name.as_str()));
            full.extend(load_columns(&sweep.rows.iter().map(|row| focus.load(row)).collect::<Vec<_>>()));
            full.extend(PointTable::overloads(&sweep, &focus));
        }
        Ok(PointTable::new(axes, &full).select(&full))
    }

    /// Returns the overload column for the full table, or `None` unless the workload is a stream of tasks. A cell has
    /// the team's load, rounded to two decimals, if `focus` records that the team falls behind. Other cells are empty.
    pub(crate) fn overloads(sweep: &SweepResult, focus: &Focus) -> Option<Series> {
        if focus.time() != TimeMetric::Response {
            return None;
        }
        let loads = sweep.rows.iter().map(|row| focus.overload(row).map(|load| (100.0 * load).round() / 100.0));
        Some(Series { name: OVERLOAD.to_owned(), values: Values::Real(loads.collect()) })
    }
}

impl AxisColumn {
    /// Converts the values to numbers, and `none` to an empty cell. The unit was chosen from the first rows, so a later
    /// value may be a name; then the column stays text.
    fn series(&self, texts: &[String]) -> Series {
        let values = match self.unit {
            None => Values::Text(texts.to_vec()),
            Some(unit) if has_only_numbers(texts, unit) => {
                Values::Real(texts.iter().map(|text| number(text, unit)).collect())
            }
            Some(unit) => {
                let cell = |text: &String| number(text, unit).map_or_else(|| text.clone(), |value| value.to_string());
                Values::Text(texts.iter().map(cell).collect())
            }
        };
        Series { name: self.name.clone(), values }
    }
}

/// Returns each metric of a request with the ends of its interval.
fn request_columns(full: &[Series]) -> Vec<Series> {
    let mut columns = Vec::new();
    for metric in RequestMetric::ALL {
        let name = metric.name();
        let means = reals(full, &format!("{name}.mean"));
        for (suffix, part) in [("", "mean"), ("_low", "ci95_low"), ("_high", "ci95_high")] {
            let values = reals(full, &format!("{name}.{part}")).iter().zip(means).map(|(value, mean)| {
                let has_no_prices = metric == RequestMetric::Cost && mean.is_none_or(|cost| cost <= 0.0);
                if has_no_prices { None } else { *value }
            });
            columns.push(Series { name: format!("{name}{suffix}"), values: Values::Real(values.collect()) });
        }
    }
    columns
}

/// Returns the values of the numeric column `name`, or nothing if there is no such column.
fn reals<'a>(full: &'a [Series], name: &str) -> &'a [Option<f64>] {
    match full.iter().find(|series| series.name == name) {
        Some(Series { values: Values::Real(values), .. }) => values,
        _ => &[],
    }
}

/// Returns the values of one row on several axes, as `path=value; path=value`.
fn joined_settings(axes: &[AxisColumn], full: &[Series], row: usize) -> String {
    let settings: Vec<String> =
        axes.iter().map(|axis| format!("{}={}", axis.path, texts(full, &axis.path)[row])).collect();
    settings.join("; ")
}

/// Returns the values of the text column `name`, or nothing if there is no such column.
fn texts<'a>(full: &'a [Series], name: &str) -> &'a [String] {
    match full.iter().find(|series| series.name == name) {
        Some(Series { values: Values::Text(texts), .. }) => texts,
        _ => &[],
    }
}

fn number(text: &str, unit: Unit) -> Option<f64> {
    if unit == Unit::Count { text.parse().ok().filter(|value: &f64| value.is_finite()) } else { unit.read(text).ok() }
}

fn has_only_numbers(texts: &[String], unit: Unit) -> bool {
    texts.iter().all(|text| text == NO_VALUE || number(text, unit).is_some())
}

/// Returns the unit in which all values of an axis can be read. Returns `None` if some value is a name, or if
/// no value is set.
fn unit_of(path: &str, texts: &[String]) -> Option<Unit> {
    let expects_tokens = matches!(expected_at(path), Some(Expects::Tokens | Expects::Dist(Unit::Tokens)));
    let units: &[Unit] = if expects_tokens { &[Unit::Tokens] } else { &[Unit::Count, Unit::Seconds, Unit::Tokens] };
    if texts.iter().all(|text| text == NO_VALUE) {
        return None;
    }
    units.iter().copied().find(|unit| has_only_numbers(texts, *unit))
}

/// Returns `latency_mean_s` for `latency.mean` in seconds.
fn column_name(axis: &str, unit: Option<Unit>) -> String {
    let name = axis.replace(['.', '['], "_").replace(']', "");
    match unit {
        Some(Unit::Seconds) => name + "_s",
        Some(Unit::Tokens) if !name.contains("tokens") => name + "_tokens",
        _ => name,
    }
}
