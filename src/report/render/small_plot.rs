//! A chart in eight lines of a terminal, with its legend beside it.

use std::fmt::Write as _;

use unicode_width::UnicodeWidthStr;

use crate::report::render::canvas::{Canvas, MARKS};
use crate::report::render::chart::Chart;
use crate::report::render::chart::axis::{AxisRange, AxisScale};
use crate::report::render::chart::svg::cut;

const ADVISED: char = '★';
const ROWS: usize = 7;
const COLUMNS: usize = 42;
/// Columns of the longest name in the legend.
const LONGEST: usize = 44;

/// Plots the series of a chart; none if there are too many, or if all values read the same.
pub(in crate::report) fn to_text(chart: &Chart) -> Option<String> {
    let marks = || chart.series.iter().flat_map(|series| &series.marks);
    let (low, high) = (marks().map(|mark| mark.y).reduce(f64::min)?, marks().map(|mark| mark.y).reduce(f64::max)?);
    let mut xs: Vec<f64> = marks().map(|mark| mark.x).collect();
    xs.sort_by(f64::total_cmp);
    xs.dedup();
    let [first, _, .., last] = xs[..] else { return None };
    if chart.series.len() > MARKS.len() || chart.y.label(low) == chart.y.label(high) {
        return None;
    }
    let range = AxisRange { low: first, high: last, is_log: first > 0.0 && last >= 12.0 * first };
    let x = AxisScale { range, from: 0.0, to: COLUMNS as f64 };
    let y = AxisScale { range: AxisRange { low, high, is_log: false }, from: (ROWS - 1) as f64, to: 0.0 };
    // Marks that fall on one cell stand side by side.
    let room = chart.series.len();
    let mut canvas = Canvas::new(ROWS, COLUMNS + room);
    for (index, series) in chart.series.iter().enumerate() {
        for mark in &series.marks {
            let (row, column) = (y.at(mark.y).round() as usize, x.at(mark.x).round() as usize);
            match canvas.free_column(row, column, room) {
                free if mark.is_advised => canvas.put(row, free.unwrap_or(column), ADVISED, Some(index)),
                Some(free) => canvas.put(row, free, MARKS[index], Some(index)),
                None => {}
            }
        }
    }
    let named = chart.series.iter().zip(MARKS).filter(|(series, _)| !series.name.is_empty());
    let advised = marks().any(|mark| mark.is_advised).then(|| format!("{ADVISED} advised"));
    let mut legend = named.map(|(series, symbol)| format!("{symbol} {}", cut(&series.name, LONGEST))).chain(advised);
    let mut labels = vec![String::new(); ROWS];
    (labels[0], labels[ROWS / 2], labels[ROWS - 1]) = (chart.y.label(high), chart.y.title.clone(), chart.y.label(low));
    let margin = 2 + labels.iter().map(|label| label.width()).max()?;
    let mut text = String::new();
    for (row, label) in labels.iter().enumerate() {
        let line = format!("{label:>margin$} │ {}  {}", canvas.line(row, false), legend.next().unwrap_or_default());
        let _ = writeln!(text, "{}", line.trim_end());
    }
    let mut axis = "─".to_owned();
    for tick in chart.x.ticks(&xs, range) {
        let gap = (1 + x.at(tick).round() as usize).saturating_sub(axis.width());
        if gap > 0 || axis.width() == 1 {
            axis.extend(["─".repeat(gap), chart.x.label(tick)]);
        }
    }
    let _ = writeln!(text, "{:margin$} └{axis:─<COLUMNS$} {}", "", chart.x.title);
    Some(text)
}
