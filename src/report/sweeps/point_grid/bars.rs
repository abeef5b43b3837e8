//! The bars that draw one curve beside its table on a terminal.

use std::ops::RangeInclusive;

use crate::report::document::Detail;
use crate::report::render::table::{Cell, Column, Table};

/// The cells that a bar may take. With less room than that, there are no bars.
const WIDTHS: RangeInclusive<usize> = 10..=24;
/// The spaces between a table and its bars.
const GAP: usize = 2;
/// The scale ends at this multiple of the highest speedup, so that a distant bound does not flatten the curve.
const HEADROOM: f64 = 2.0;

/// The speedup of one point, and the bound that a law sets for it.
#[derive(Clone, Copy)]
pub(crate) struct SpeedupBar {
    pub(crate) speedup: f64,
    pub(crate) bound: Option<f64>,
}

/// The bars of a curve.
pub(crate) struct CurveBars {
    /// The name of the law that sets the bounds.
    pub(crate) law: &'static str,
    /// One for each row of the sweep; `None` for a row without a speedup.
    pub(crate) bars: Vec<Option<SpeedupBar>>,
}

impl CurveBars {
    /// Draws the bars of some `rows` in at most `room` cells; `None` if that is too little.
    pub(super) fn draw(&self, rows: &[usize], room: usize) -> Option<Vec<String>> {
        let width = room.min(*WIDTHS.end());
        let bars = rows.iter().map(|&row| self.bars[row]);
        let highest = bars.clone().flatten().map(|bar| bar.speedup).reduce(f64::max)?;
        if !WIDTHS.contains(&width) {
            return None;
        }

        let highest_bound = bars.clone().flatten().filter_map(|bar| bar.bound).fold(highest, f64::max);
        let scale = highest_bound.min(HEADROOM * highest);
        Some(bars.map(|bar| bar.map_or_default(|bar| bar.draw(scale, width))).collect())
    }
}

/// Draws a bar for each number in the column `key`, if the table is for a terminal that has room for them.
pub(crate) fn with_bars(mut table: Table, key: &str, detail: Detail) -> Table {
    let column = table.columns().iter().position(|column| column.key == key);
    let Some(column) = column else { return table };
    if !detail.is_terminal() {
        return table;
    }

    let speedups = table.rows().iter().map(|row| row[column].raw.parse().ok());
    let bars = speedups.map(|speedup| Some(SpeedupBar { speedup: speedup?, bound: None })).collect();
    let rows: Vec<usize> = (0..table.rows().len()).collect();
    let room = detail.width.min(detail.columns).saturating_sub(table.width() + GAP);
    if let Some(bars) = (CurveBars { law: "", bars }).draw(&rows, room) {
        table.push_column(Column::text("bar", ""), bars.into_iter().map(Cell::text));
    }
    table
}

impl SpeedupBar {
    /// `scale` is the speedup that fills all `width` cells.
    fn draw(self, scale: f64, width: usize) -> String {
        let cells = |speedup: f64| (speedup / scale * width as f64).round() as usize;
        let filled = cells(self.speedup).max(1);
        let to_bound = self.bound.map_or(0, cells);

        let is_cut = to_bound > width;
        let light = if is_cut { width - 1 } else { to_bound }.saturating_sub(filled);
        format!("{}{}{}", "█".repeat(filled), "░".repeat(light), if is_cut { "…" } else { "" })
    }
}
