//! The main picture of a sweep's summary.
//!
//! A summary has one part for each kind of work: fixed work, and scaled work that grows with the team. A condition is
//! an axis that the user cannot choose. The *grid* of a part holds the advised team for each combination of values of
//! up to two conditions.

use crate::experiment::summary::best_teams::{GridCell, GridSide};
use crate::experiment::summary::{SweepSummary, WorkSummary};
use crate::report::render::chart::heat_map::{HeatCell, HeatMap};
use crate::report::sweeps::charts::law_panel_chart;
use crate::report::sweeps::sweep_summary::condition_panels::by_condition;
use crate::report::sweeps::sweep_summary::sentences::{metric_name, yardstick};
use crate::report::sweeps::sweep_summary::tables::filled_cells;
use crate::report::wording::conditions;

/// Draws the first picture that the sweep has data for: the chart of the laws, the speedups by condition, or the heat
/// map of the grid. `is_narrow` lays it out for a phone. If `is_file`, the SVG will stand alone, and includes a style
/// sheet.
pub(crate) fn main_picture(summary: &SweepSummary, is_narrow: bool, is_file: bool) -> Option<String> {
    let mut chart = law_panel_chart(summary, None);
    // The laws do not predict the response times of a stream.
    if !summary.is_stream {
        chart = chart.or_else(|| by_condition(summary));
    }

    match chart {
        Some(chart) => chart.draw(is_narrow, is_file),
        None => Some(value_map(summary.parts.first()?)?.to_svg(is_file)),
    }
}

/// Returns the title and the labels of one side of a heat map.
fn side_labels(side: &GridSide) -> (String, Vec<String>) {
    (conditions::name(&side.name), side.values.iter().map(|value| conditions::value(&side.name, value)).collect())
}

/// Builds the heat map of the quantity by which teams are ranked, such as the speedup; `None` without conditions.
fn value_map(part: &WorkSummary) -> Option<HeatMap> {
    let grid = &part.best.grid;
    let columns = side_labels(grid.columns.as_ref()?);
    let rows = match &grid.rows {
        Some(side) => side_labels(side),
        // With only one condition, the map has a single row without a label.
        None => (String::new(), vec![String::new()]),
    };

    let (name, show) = yardstick(part);
    let low = filled_cells(part).map(|cell| cell.value).reduce(f64::min)?;
    let high = filled_cells(part).map(|cell| cell.value).reduce(f64::max)?;
    let heat = |cell: &GridCell| HeatCell {
        text: show(cell.value),
        strength: if high > low { (cell.value - low) / (high - low) } else { 0.5 },
    };
    let cells = grid.cells.iter().map(|row| row.iter().map(|entry| entry.as_ref().map(heat)).collect()).collect();

    let name = metric_name(part, name);
    let title = if part.best.has_choice { format!("The advised team's {name}") } else { format!("Mean {name}") };
    Some(HeatMap { title, columns, rows, cells })
}
