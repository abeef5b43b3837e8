//! The short table of a sweep, `points.csv`: a row for each point, with its axes as numbers and the main figures.

use std::borrow::Cow;

use crate::experiment::SweepResult;
use crate::experiment::advice::{Focus, TimeMetric};
use crate::experiment::result::{axis_name, is_agents};
use crate::problem::quantity::Unit;
use crate::report::sweeps::rows::{Series, Values, move_to_end};
use crate::scenario::MODEL_AXIS;
use crate::scenario::keys::{Expects, expected_at};

const MAX_COLUMNS: usize = 25;
/// Most axes with a column of their own. Any others share the column [`OTHER_AXES`].
const MAX_AXES: usize = 16;
const OTHER_AXES: &str = "other_axes";

/// The load of a team that cannot keep up with its stream. The full table does not have this column.
const OVERLOAD: &str = "overload";

/// Columns after the axes, by their names here and in the full table. With many axes, the last ones are left out.
const FIGURES: [(&str, &str); 20] = [
    ("architecture", "architecture"),
    ("agents", "agents"),
    ("runs", "runs"),
    ("completed", "completed"),
    ("time_s", "makespan_s.mean"),
    ("speedup", "speedup.mean"),
    ("cost", "cost.mean"),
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
}

struct AxisColumn {
    /// Its name in the full table.
    path: String,
    name: String,
    /// `None` if the values are names.
    unit: Option<Unit>,
}

impl PointTable {
    /// Chooses the columns for a sweep over `axes`. `full` has the columns of the full table, for all rows or the first ones.
    pub fn new(axes: &[String], full: &[Series]) -> PointTable {
        let mut columns: Vec<AxisColumn> = Vec::new();
        for (index, path) in axes.iter().enumerate().filter(|(_, path)| !is_agents(path) && *path != "architecture") {
            let unit = unit_of(path, texts(full, path));
            let short = column_name(axis_name(axes, index), unit);
            let is_taken = FIGURES.iter().any(|(name, _)| *name == short) || columns.iter().any(|it| it.name == short);
            let name = if is_taken { column_name(path, unit) } else { short };
            columns.push(AxisColumn { path: path.clone(), name, unit });
        }
        PointTable { axes: columns }
    }

    /// Returns the short table of some rows of the full one.
    pub fn select(&self, full: &[Series]) -> Vec<Series> {
        let (own, others) = self.axes.split_at(self.axes.len().min(MAX_AXES));
        let mut columns: Vec<Series> = own.iter().map(|axis| axis.series(texts(full, &axis.path))).collect();
        if let Some(first) = others.first() {
            let cell = |row: usize| {
                let setting = |axis: &AxisColumn| format!("{}={}", axis.path, texts(full, &axis.path)[row]);
                others.iter().map(setting).collect::<Vec<_>>().join("; ")
            };
            let cells = (0..texts(full, &first.path).len()).map(cell).collect();
            columns.push(Series { name: OTHER_AXES.to_owned(), values: Values::Text(cells) });
        }
        for (name, source) in FIGURES {
            let series = full.iter().find(|series| series.name == source);
            let values = series.map(|series| match &series.values {
                // The full table has a cost of 0 where there are no prices.
                Values::Real(costs) if name == "cost" => {
                    Values::Real(costs.iter().map(|cost| cost.filter(|cost| *cost > 0.0)).collect())
                }
                values => values.clone(),
            });
            columns.extend(values.map(|values| Series { name: name.to_owned(), values }));
        }
        columns.truncate(MAX_COLUMNS);
        if let Some(models) = own.iter().find(|axis| axis.path == MODEL_AXIS) {
            move_to_end(&mut columns, &models.name);
        }
        columns
    }

    /// Returns the short table from the `full` one. Only for a stream, it calls `rows` for the same rows as results, and
    /// simulates which teams keep up.
    ///
    /// # Errors
    ///
    /// That of `rows`.
    pub fn of<E>(
        axes: &[String],
        full: &[Series],
        focus: &Focus,
        rows: impl FnOnce() -> Result<SweepResult, E>,
    ) -> Result<Vec<Series>, E> {
        let mut full = Cow::Borrowed(full);
        if focus.time() == TimeMetric::Response {
            let sweep = rows()?;
            full.to_mut().extend(PointTable::overloads(&sweep, &focus.with_overloads(&sweep)));
        }
        Ok(PointTable::new(axes, &full).select(&full))
    }

    /// Returns a column to add to the full table of a stream: empty for teams that `checked` does not know to fall behind.
    pub(crate) fn overloads(sweep: &SweepResult, checked: &Focus) -> Option<Series> {
        (checked.time() == TimeMetric::Response).then(|| {
            let load = |row| checked.overload(row).map(|load| (100.0 * load).round() / 100.0);
            Series { name: OVERLOAD.to_owned(), values: Values::Real(sweep.rows.iter().map(load).collect()) }
        })
    }
}

impl AxisColumn {
    /// `none` becomes an empty cell. A name among numbers, which the first rows did not show, stays as it is.
    fn series(&self, texts: &[String]) -> Series {
        let values = match self.unit {
            None => Values::Text(texts.to_vec()),
            Some(unit) if has_only_numbers(texts, unit) => {
                Values::Real(texts.iter().map(|it| number(it, unit)).collect())
            }
            Some(unit) => {
                let cell = |text: &String| number(text, unit).map_or_else(|| text.clone(), |value| value.to_string());
                Values::Text(texts.iter().map(cell).collect())
            }
        };
        Series { name: self.name.clone(), values }
    }
}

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
    texts.iter().all(|text| text == "none" || number(text, unit).is_some())
}

/// Returns the unit in which all values of an axis can be read.
fn unit_of(path: &str, texts: &[String]) -> Option<Unit> {
    let is_size = matches!(expected_at(path), Some(Expects::Tokens | Expects::Dist(Unit::Tokens)));
    let units: &[Unit] = if is_size { &[Unit::Tokens] } else { &[Unit::Count, Unit::Seconds, Unit::Tokens] };
    let has_value = texts.iter().any(|text| text != "none");
    units.iter().copied().find(|unit| has_value && has_only_numbers(texts, *unit))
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
