//! Lets the curves of a panel set its scale, and keeps them from hiding each other.

use super::axis::AxisRange;
use super::figure::FigurePanel;
use super::line::{ChartMark, FigureLine, Stroke};
use crate::problem::listed;
use crate::report::render::number;

/// A law may stretch the axis to this multiple of the highest point of a curve.
const MAX_LAW_STRETCH: f64 = 2.0;
/// If a law leaves the plot, the axis ends at this multiple of the highest point that stays.
const HEADROOM: f64 = 1.2;
/// Curves share a line if they are nowhere further apart than this share of the axis.
const SAME_LINE_SHARE: f64 = 0.01;

impl FigurePanel {
    /// Ends the dashed lines that would flatten the curves, and joins the curves that would hide each other.
    pub(crate) fn fit_to_curves(&mut self) {
        // Bands reach up to the law, so they need all of it.
        if self.bands.is_empty() {
            self.end_distant_laws();
        }
        self.join_coinciding_curves();
    }

    fn end_distant_laws(&mut self) {
        let curves = self.lines.iter().filter(|line| !matches!(line.stroke, Stroke::Dashed | Stroke::Diamonds));
        let reach = MAX_LAW_STRETCH * curves.map(FigureLine::highest).fold(0.0, f64::max);
        let is_distant = |line: &FigureLine| line.stroke == Stroke::Dashed && line.highest() > reach;
        if reach <= 0.0 || !self.lines.iter().any(is_distant) {
            return;
        }

        let near_lines = self.lines.iter().filter(|line| !is_distant(line));
        let top = HEADROOM * near_lines.map(FigureLine::highest).fold(0.0, f64::max);
        self.y.range = Some(AxisRange { low: 0.0, high: top, is_log: false });

        // There is room for one label above the plot. It goes to the first line that leaves.
        let mut has_exit = false;
        self.lines.retain_mut(|line| {
            let Some(outside) = line.marks.iter().position(|mark| mark.y > top) else { return true };
            if has_exit || outside == 0 {
                return false;
            }
            has_exit = true;
            line.end_at(outside, top);
            true
        });
    }

    fn join_coinciding_curves(&mut self) {
        let tolerance = SAME_LINE_SHARE * self.y_range().high;
        let mut joined: Vec<(FigureLine, Vec<String>)> = Vec::new();
        for line in std::mem::take(&mut self.lines) {
            let Some((first, names)) = joined.iter_mut().find(|(first, _)| first.coincides_with(&line, tolerance))
            else {
                let name = line.label.clone();
                joined.push((line, vec![name]));
                continue;
            };
            for (mark, hidden) in first.marks.iter_mut().zip(&line.marks) {
                mark.is_ringed |= hidden.is_ringed;
            }
            first.curves.extend(line.curves);
            names.push(line.label);
        }
        self.lines = joined.into_iter().map(|(line, names)| FigureLine { label: listed(&names), ..line }).collect();
    }
}

impl FigureLine {
    fn highest(&self) -> f64 {
        self.drawn_marks().map(|mark| mark.y).fold(0.0, f64::max)
    }

    /// Ends the line at the height `top`, just before the mark with the index `outside`. Its label then says where the
    /// line would have ended.
    fn end_at(&mut self, outside: usize, top: f64) {
        let (x0, y0) = self.marks[outside - 1].point();
        let (x1, y1) = self.marks[outside].point();
        self.label = format!("{} at {}", self.label, number::plain(self.marks[self.marks.len() - 1].x));
        self.marks.truncate(outside);
        self.marks.push(ChartMark::at((x0 + (x1 - x0) * (top - y0) / (y1 - y0), top)));
        self.leaves_plot = true;
    }

    /// Returns true for two solid lines whose marks are at the same sizes, and about equally high.
    fn coincides_with(&self, other: &FigureLine, tolerance: f64) -> bool {
        let is_close = |(a, b): (&ChartMark, &ChartMark)| a.x.total_cmp(&b.x).is_eq() && (a.y - b.y).abs() <= tolerance;
        let are_solid = self.stroke == Stroke::Solid && other.stroke == Stroke::Solid;
        are_solid && self.marks.len() == other.marks.len() && self.marks.iter().zip(&other.marks).all(is_close)
    }
}
