//! Scaling curves in characters, for a terminal: one mark per measured team size, and dots for Amdahl's or Gustafson's
//! law.

use std::fmt::Write as _;

use unicode_width::UnicodeWidthStr;

use crate::experiment::sweep::law_fits::predicted_speedup;
use crate::experiment::{Curve, SweepResult};
use crate::problem::one_line;
use crate::report::render::canvas::{COLORS, Canvas, MARKS, painted};
use crate::report::wording::advice::baseline_in_words;

/// Rows of the drawing.
const HEIGHT: usize = 14;
/// The maximum number of columns between the smallest and the largest team size.
const MAX_WIDTH: usize = 64;
const LEGEND_ENTRIES_PER_LINE: usize = 4;
/// Columns for the labels of the y axis, including the axis itself.
const Y_AXIS_WIDTH: usize = 8;
/// The maximum number of columns between two consecutive team sizes.
const MAX_COLUMNS_PER_SIZE: usize = 8;
/// The y axis of a sweep ends at this multiple of the highest speedup.
const SWEEP_HEADROOM: f64 = 1.25;
/// If the x axis spans many more team sizes than this, only about this many are tried as labels.
const LABEL_CANDIDATES: u32 = 4096;

/// Plots speedup over team size; empty with fewer than two sizes. Colours are ANSI codes, if `color`.
pub(crate) fn to_text(sweep: &SweepResult, color: bool) -> String {
    let curves = sweep.curves();
    let sizes = curves.iter().flat_map(|curve| curve.rows.iter().map(|row| row.agents));
    let (Some(smallest), Some(largest)) = (sizes.clone().min(), sizes.max()) else { return String::new() };
    if smallest == largest {
        return String::new();
    }

    let speedups = curves.iter().flat_map(|curve| curve.rows.iter().filter_map(|row| row.speedup));
    // The scale fits the measurements, so the dots of a law may fall outside the picture.
    let top = speedups.map(|speedup| speedup.estimate).fold(1.0, f64::max) * SWEEP_HEADROOM;
    let mut plot = SpeedupPlot::new(smallest, largest, top);

    let is_scaled = false;
    for curve in &curves {
        for row in curve.rows.iter().filter(|row| row.over_one_agent) {
            plot.mark(row.agents, predicted_speedup(row, is_scaled), '·', None);
        }
    }
    for (index, curve) in curves.iter().enumerate() {
        let (mark, color_index) = curve_style(index);
        for row in &curve.rows {
            if let Some(speedup) = row.speedup {
                plot.mark(row.agents, speedup.estimate, mark, Some(color_index));
            }
        }
    }

    let title = format!("speedup over {}", baseline_in_words(&sweep.baseline));
    format!("{}{}", plot.to_text(&title, "agents", color), legend(sweep, &curves, color))
}

/// Returns the mark and the index of the colour for the curve at `index`. Marks and colours repeat if they run out.
fn curve_style(index: usize) -> (char, usize) {
    (MARKS[index % MARKS.len()], index % COLORS.len())
}

fn legend(sweep: &SweepResult, curves: &[Curve<'_>], color: bool) -> String {
    let mut text = String::new();
    for (index, curve) in curves.iter().enumerate() {
        let label = curve.name();
        let (symbol, color_index) = curve_style(index);
        let mark = painted(symbol, Some(color_index), color);
        let _ = write!(text, "  {mark} {}", one_line(label));
        if (index + 1) % LEGEND_ENTRIES_PER_LINE == 0 {
            text.push('\n');
        }
    }

    // Gustafson's law applies to rows whose work grows with the team, and Amdahl's law to the other rows.
    let has_law_dots =
        |is_scaled: bool| sweep.rows.iter().any(|row| row.over_one_agent && sweep.is_scaled(row) == is_scaled);
    let has_amdahl = has_law_dots(false);
    let has_gustafson = has_law_dots(true);
    text + if has_amdahl && has_gustafson {
        "  · Amdahl and Gustafson\n"
    } else if has_amdahl {
        "  · Amdahl\n"
    } else if has_gustafson {
        "  · Gustafson\n"
    } else {
        "\n"
    }
}

/// The round distances between two ticks of the y axis that a plot chooses from.
const STEPS: [f64; 12] = [0.25, 0.5, 1.0, 2.0, 5.0, 10.0, 20.0, 50.0, 100.0, 200.0, 500.0, 1000.0];
/// The maximum number of steps of the scale.
const MAX_TICKS: usize = 7;

/// A canvas with the speedup axis on its left and the axis of team sizes below it.
struct SpeedupPlot {
    /// The smallest team size.
    smallest: u32,
    largest: u32,
    /// The speedup at the upper edge.
    top: f64,
    width: usize,
    /// Columns between two team sizes.
    columns_per_size: usize,
    canvas: Canvas,
}

impl SpeedupPlot {
    fn new(smallest: u32, largest: u32, top: f64) -> SpeedupPlot {
        let size_span = (largest - smallest) as usize;
        let columns_per_size = (MAX_WIDTH / size_span.max(1)).clamp(1, MAX_COLUMNS_PER_SIZE);
        // The largest size also gets its columns, so that there is room for several marks side by side.
        let width = (size_span * columns_per_size).min(MAX_WIDTH) + columns_per_size;
        SpeedupPlot { smallest, largest, top, width, columns_per_size, canvas: Canvas::new(HEIGHT, width) }
    }

    fn column(&self, agents: u32) -> usize {
        let share = f64::from(agents - self.smallest) / f64::from(self.largest - self.smallest);
        (share * (self.width - self.columns_per_size) as f64).round() as usize
    }

    /// Returns the row of a speedup, counted from the top, or `None` outside the picture.
    fn row(&self, speedup: f64) -> Option<usize> {
        let height = (speedup / self.top * HEIGHT as f64).floor();
        (0.0..HEIGHT as f64).contains(&height).then(|| HEIGHT - 1 - height as usize)
    }

    /// Marks a point. A mark with a colour moves beside the mark of another curve if its cell is taken.
    fn mark(&mut self, agents: u32, speedup: f64, mark: char, color_index: Option<usize>) {
        let Some(row) = self.row(speedup) else { return };
        let column = self.column(agents);
        let free =
            if color_index.is_some() { self.canvas.free_column(row, column, self.columns_per_size) } else { None };
        self.canvas.put(row, free.unwrap_or(column), mark, color_index);
    }

    /// Returns the multiple of `step` that labels `row` on the y axis, if there is one.
    fn tick_in_row(&self, row: usize, step: f64) -> Option<f64> {
        let mut tick_values = (0..=MAX_TICKS).map(|index| index as f64 * step);
        tick_values.find(|&value| self.row(value) == Some(row))
    }

    fn to_text(&self, title: &str, unit: &str, color: bool) -> String {
        let mut text = format!("  {title}\n");
        let step = STEPS.into_iter().find(|step| self.top / step <= MAX_TICKS as f64).unwrap_or(self.top);
        for row in 0..HEIGHT {
            let axis = match self.tick_in_row(row, step) {
                Some(tick) => format!("{tick} ┤"),
                None => "│".to_owned(),
            };
            let padding = " ".repeat(Y_AXIS_WIDTH.saturating_sub(axis.width()));
            let line = self.canvas.line(row, color);
            text.push_str(format!("  {padding}{axis}{line}").trim_end());
            text.push('\n');
        }

        let rule = "─".repeat(self.width);
        let margin = " ".repeat(Y_AXIS_WIDTH + 1);
        let _ = writeln!(text, "{margin}└{rule}\n{margin} {} {unit}", self.size_labels());
        text
    }

    /// Returns the labels of the x axis: as many team sizes as fit.
    fn size_labels(&self) -> String {
        let mut text = String::new();
        // Very many sizes are thinned out before they are placed.
        let step = ((self.largest - self.smallest) / LABEL_CANDIDATES).max(1);
        for agents in (self.smallest..=self.largest).step_by(step as usize) {
            let label = agents.to_string();
            let start = self.column(agents);
            let min_gap = if text.is_empty() { 0 } else { 2 };
            if start >= text.len() + min_gap {
                text.push_str(&" ".repeat(start - text.len()));
                text.push_str(&label);
            }
        }
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::tests::sweep;

    #[test]
    fn plots_one_mark_per_team_size() {
        let expected = "  speedup over one agent, same architecture
         │
       2 ┤
         │        ●               ●
         │
     1.5 ┤        ○
         │
         │
       1 ┤●○
         │
         │
     0.5 ┤
         │
         │
       0 ┤
         └────────────────────────────────
          1       2       3       4 agents
  ● preassigned, kind a <b> & \"c\"  ○ self_claim, kind a <b> & \"c\"  · Amdahl
";
        assert_eq!(to_text(&sweep(), false), expected);
    }

    #[test]
    fn plot_is_empty_with_fewer_than_two_sizes() {
        let mut sweep = sweep();
        sweep.rows.retain(|row| row.agents == 2);
        assert_eq!(to_text(&sweep, false), "");
        sweep.rows.clear();
        assert_eq!(to_text(&sweep, true), "");
    }
}
