//! The metrics of each point: the columns of the screen's table, and those of them that the chart can show.

use crate::report::render::chart::axis::{AxisRange, ChartAxis};
use crate::report::render::chart::panel_chart::{ChartLine, MAX_LIMIT_STRETCH};
use crate::report::render::chart::scaling::range_with_guides;
use crate::report::render::number;
use crate::report::sweeps::point_grid::{ColumnRole, GridColumn, speedup_format};
use crate::report::sweeps::sweep_answer::chart::metric_axis;
use crate::report::sweeps::sweep_answer::view::SweepView;
use crate::report::wording::conditions::capitalised;

pub(super) const SPEEDUP: &str = "speedup";
pub(super) const TIME: &str = "time";
/// The keys under which the screen shows what a run spends.
pub(super) const SPENDING: [&str; 3] = ["cost", "tokens", "calls"];

/// A metric that the chart can show.
pub(super) struct Measure {
    pub(super) key: &'static str,
    pub(super) label: String,
    /// The index of its column.
    pub(super) column: usize,
    pub(super) axis: ChartAxis,
    /// The mean of each row.
    pub(super) means: Vec<Option<f64>>,
    /// The half-width of each row's interval, as a share of its mean.
    margins: Vec<Option<f64>>,
}

impl Measure {
    /// Returns `None` for a column that is not drawn.
    fn new(view: &SweepView<'_>, index: usize, column: &GridColumn) -> Option<Measure> {
        let axis = match column.key {
            TIME => ChartAxis::time(""),
            SPEEDUP => ChartAxis::speedup(""),
            "cost" => ChartAxis::money(""),
            "tokens" => ChartAxis::tokens(""),
            "calls" => ChartAxis::new("", number::plain),
            "quality" | "completed" => ChartAxis::share(""),
            "metric" => metric_axis(view),
            _ => return None,
        };

        let mut margins = Vec::new();
        for (row, outcome) in view.sweep.rows.iter().zip(&view.advice.outcomes) {
            let interval = match column.key {
                // The time of a workflow may be a percentile of its requests, which has no such interval.
                TIME if !view.terms().is_workflow => outcome.map(|team| team.time.interval()),
                SPEEDUP => row.speedup,
                _ => None,
            };
            // `is_normal` excludes margins that are zero, infinite or NaN.
            margins.push(interval.map(|mean| mean.half_width / mean.estimate).filter(|margin| margin.is_normal()));
        }

        let label = capitalised(if matches!(column.key, SPEEDUP | TIME) { column.key } else { &column.title });
        let means = column.cells.iter().map(|cell| cell.raw.parse().ok()).collect();
        Some(Measure { key: column.key, label, column: index, axis, means, margins })
    }

    /// Returns the ends of the 95 % interval of a row's mean.
    pub(super) fn interval(&self, row: usize) -> Option<[f64; 2]> {
        let mean = self.means[row]?;
        let half_width = mean * self.margins[row]?;
        Some([(mean - half_width).max(0.0), mean + half_width])
    }

    /// Returns the range of a chart that shows some rows beside the `guides` and a `limit`.
    pub(super) fn range(&self, rows: &[usize], guides: &[&ChartLine], limit: Option<f64>, is_x_log: bool) -> AxisRange {
        let mut values: Vec<f64> = rows.iter().filter_map(|&row| self.means[row]).collect();
        let highest = values.iter().copied().fold(0.0, f64::max);
        values.extend(limit.filter(|&limit| limit <= MAX_LIMIT_STRETCH * highest));
        range_with_guides(&self.axis, &values, guides, is_x_log)
    }
}

pub(super) struct PointColumns {
    /// The columns that have a value somewhere. The speedup comes last, next to the laws.
    pub(super) columns: Vec<GridColumn>,
    /// The speedup comes first.
    pub(super) measures: Vec<Measure>,
    pub(super) show_speedup: fn(f64) -> String,
}

impl PointColumns {
    pub(super) fn new(view: &SweepView<'_>, mut columns: Vec<GridColumn>) -> PointColumns {
        // The screen has one column of a law for all curves, whereas each curve here gets its own.
        columns.retain(|column| column.role != ColumnRole::Law && column.cells.iter().any(|cell| !cell.raw.is_empty()));
        columns.sort_by_key(|column| column.key == SPEEDUP);

        let mut measures: Vec<Measure> =
            columns.iter().enumerate().filter_map(|(index, column)| Measure::new(view, index, column)).collect();
        measures.sort_by_key(|measure| measure.key != SPEEDUP);

        let speedups = measures.iter().filter(|measure| measure.key == SPEEDUP).flat_map(|measure| &measure.means);
        let show_speedup = speedup_format(speedups.flatten().copied());
        PointColumns { columns, measures, show_speedup }
    }

    pub(super) fn measure(&self, key: &str) -> Option<&Measure> {
        self.measures.iter().find(|measure| measure.key == key)
    }

    /// Returns the text of a row in the column of a measure.
    pub(super) fn text(&self, measure: &Measure, row: usize) -> String {
        self.columns[measure.column].cells[row].shown.clone()
    }
}
