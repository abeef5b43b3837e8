//! Lets the curves of a panel set its scale, and keeps them from hiding each other.

use super::axis::{AxisRange, ChartAxis};
use super::line::{ChartLine, ChartMark, Stroke};
use super::panel::{ChartPanel, logarithmic_x_range};
use crate::problem::listed;
use crate::report::render::number;

/// A law may stretch a linear axis to this multiple of the highest point of a curve.
const MAX_LAW_STRETCH: f64 = 2.0;
/// The axis of a curve at its limit is extended by this factor, so that the law is seen to rise above the limit.
const ROOM_ABOVE_LIMIT: f64 = 1.25;
/// Curves share a line if they are nowhere further apart than this share of the axis.
const SAME_LINE_SHARE: f64 = 0.01;
/// Curves whose values differ by more than this share keep their own lines, however tall the axis is.
const SAME_VALUE_SHARE: f64 = 0.03;
/// If times differ by more than this factor, a linear axis squeezes the large teams together.
const MAX_LINEAR_TIME_RATIO: f64 = 4.0;
/// A shared line names at most this many curves.
const MAX_NAMED_CURVES: usize = 3;

/// Returns the range of a y axis for curves with these `values`, and for the `guides` that do not flatten them. On a
/// logarithmic axis, no guide does.
pub(crate) fn range_with_guides(axis: &ChartAxis, values: &[f64], guides: &[&ChartLine], is_x_log: bool) -> AxisRange {
    let lowest = values.iter().copied().fold(f64::INFINITY, f64::min);
    let highest = values.iter().copied().fold(0.0, f64::max);
    let peaks = guides.iter().map(|guide| guide.highest());
    let near_peaks = peaks.filter(|&peak| is_x_log || peak <= MAX_LAW_STRETCH * highest);
    axis.vertical_range(lowest, near_peaks.fold(highest, f64::max), is_x_log)
}

/// Gives the panels one y axis that suits their curves. Laws that would flatten the curves leave the plot, and curves that
/// would hide each other are joined.
pub(crate) fn fit_to_curves(panels: &mut [ChartPanel]) {
    let Some(range) = panels.iter().map(ChartPanel::range_for_curves).reduce(AxisRange::union) else { return };
    for panel in panels {
        panel.y.range = Some(range);
        panel.end_distant_laws(range.high);
        panel.join_coinciding_curves(range);
    }
}

/// Returns false if some panel would be flattened by one linear y axis for all.
pub(crate) fn can_share_y_axis(panels: &[ChartPanel]) -> bool {
    /// Each panel must fill at least this share of the axis.
    const MIN_FILLED_SHARE: f64 = 0.125;
    /// Several bands need more height than a curve, and so does a curve whose law has been cut off to enlarge it.
    const MIN_SHARE_FOR_BANDS: f64 = 0.5;

    let ranges: Vec<AxisRange> = panels.iter().map(ChartPanel::range_for_curves).collect();
    let highest = ranges.iter().map(|range| range.high).fold(0.0, f64::max);
    panels.iter().zip(&ranges).all(|(panel, range)| {
        let share =
            if panel.bands.len() > 1 || panel.has_only_distant_laws() { MIN_SHARE_FOR_BANDS } else { MIN_FILLED_SHARE };
        range.is_log || range.high >= share * highest
    })
}

/// Makes both axes logarithmic if the times of the panels differ so much that the short ones would lie on the x axis.
pub(crate) fn spread_short_times(panels: &mut [ChartPanel]) {
    let extremes = |value: fn(&ChartMark) -> f64| {
        let values = panels.iter().flat_map(ChartPanel::marks).map(value);
        values.fold((f64::INFINITY, 0.0_f64), |(lowest, highest), value| (lowest.min(value), highest.max(value)))
    };
    let (shortest, longest) = extremes(|mark| mark.y);
    let (smallest, largest) = extremes(|mark| mark.x);
    if shortest > 0.0 && longest > MAX_LINEAR_TIME_RATIO * shortest {
        for panel in panels {
            panel.x.range = Some(logarithmic_x_range(smallest, largest));
        }
    }
}

/// Like `spread_short_times`, for a single panel whose x axis may show costs. Costs stay linear.
pub(crate) fn spread_times(panel: &mut ChartPanel) {
    let shortest = panel.marks().map(|mark| mark.y).fold(f64::INFINITY, f64::min);
    let longest = panel.marks().map(|mark| mark.y).fold(0.0, f64::max);
    if panel.x.is_chosen {
        spread_short_times(std::slice::from_mut(panel));
    } else if shortest > 0.0 && longest > MAX_LINEAR_TIME_RATIO * shortest {
        panel.y.range = Some(panel.y.with_tick_below(panel.y.vertical_range(shortest, longest, true), shortest));
    }
}

impl ChartPanel {
    fn range_for_curves(&self) -> AxisRange {
        let whole = self.y_range();
        let (guides, curves): (Vec<&ChartLine>, Vec<&ChartLine>) =
            self.lines.iter().partition(|line| line.stroke.is_bound());
        let values: Vec<f64> = curves.into_iter().flat_map(ChartLine::drawn_marks).map(|mark| mark.y).collect();
        let near = if self.has_only_distant_laws() {
            let limits: Vec<&ChartLine> = guides.iter().copied().filter(|guide| !guide.is_distant).collect();
            let range = range_with_guides(&self.y, &values, &limits, whole.is_log);
            AxisRange { high: ROOM_ABOVE_LIMIT * range.high, ..range }
        } else {
            range_with_guides(&self.y, &values, &guides, whole.is_log)
        };

        // Bands reach up to the law, so they need all of it.
        let has_distant_law = self.bands.is_empty() && guides.iter().any(|guide| guide.highest() > near.high);
        let lowest = values.iter().copied().fold(f64::INFINITY, f64::min);
        let highest = values.iter().copied().fold(0.0, f64::max);
        let range = self.y.with_tick_below(if has_distant_law { near } else { whole }, lowest);
        self.y.with_tick_above(range, highest)
    }

    fn has_only_distant_laws(&self) -> bool {
        let mut laws = self.lines.iter().filter(|line| line.stroke == Stroke::Dashed).peekable();
        laws.peek().is_some() && laws.all(|law| law.is_distant)
    }

    fn end_distant_laws(&mut self, top: f64) {
        // There is room for one label above the plot. It goes to the first line that leaves.
        let mut has_exit = false;
        for line in self.lines.iter_mut().filter(|line| line.stroke.is_bound()) {
            line.end_at(top);
            if line.leaves_plot && std::mem::replace(&mut has_exit, true) {
                line.label.clear();
            }
        }
    }

    fn join_coinciding_curves(&mut self, range: AxisRange) {
        let mut joined: Vec<(ChartLine, Vec<String>)> = Vec::new();
        for line in std::mem::take(&mut self.lines) {
            let Some((first, names)) = joined.iter_mut().find(|(first, _)| first.coincides_with(&line, range)) else {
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
        self.lines = joined.into_iter().map(|(line, names)| ChartLine { label: joint_label(&names), ..line }).collect();
    }
}

fn joint_label(names: &[String]) -> String {
    match names {
        [first, others @ ..] if names.len() > MAX_NAMED_CURVES => format!("{first} and {} others", others.len()),
        _ => listed(names),
    }
}

impl ChartLine {
    fn highest(&self) -> f64 {
        self.drawn_marks().map(|mark| mark.y).fold(0.0, f64::max)
    }

    /// Ends the line where it rises above `top`, if it does. Its label then names the size at which it has its last
    /// value. A line that starts above `top` loses all its marks.
    pub(crate) fn end_at(&mut self, top: f64) {
        let Some(outside) = self.marks.iter().position(|mark| mark.y > top) else { return };
        let cut_off = self.marks.split_off(outside);
        let Some((x0, y0)) = self.marks.last().map(ChartMark::point) else { return };

        let (x1, y1) = cut_off[0].point();
        self.marks.push(ChartMark::at((x0 + (x1 - x0) * (top - y0) / (y1 - y0), top)));
        self.leaves_plot = true;
        if !self.label.is_empty() {
            self.label = format!("{} at {}", self.label, number::plain(cut_off[cut_off.len() - 1].x));
        }
    }

    /// Returns true for two solid lines whose marks are at the same sizes, and about equally high.
    fn coincides_with(&self, other: &ChartLine, range: AxisRange) -> bool {
        let is_close = |(a, b): (&ChartMark, &ChartMark)| {
            a.x.total_cmp(&b.x).is_eq()
                && (a.y - b.y).abs() <= SAME_VALUE_SHARE * a.y.abs().max(b.y.abs())
                && (range.share(a.y) - range.share(b.y)).abs() <= SAME_LINE_SHARE
        };
        let are_solid = self.stroke == Stroke::Solid && other.stroke == Stroke::Solid;
        are_solid && self.marks.len() == other.marks.len() && self.marks.iter().zip(&other.marks).all(is_close)
    }
}
