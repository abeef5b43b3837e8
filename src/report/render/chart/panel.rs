//! One panel of a chart: its lines and bands, and the ranges of its axes. Values are in the units of the axes.

use super::axis::{AxisRange, AxisUnit, ChartAxis, is_logarithmic};
use super::line::{ChartLine, ChartMark, Stroke};

/// A logarithmic x axis extends beyond its values by this factor at both ends.
const LOG_MARGIN_FACTOR: f64 = 1.15;
/// Wide intervals extend the y axis by at most this factor, so that they do not flatten the curves.
const MAX_WHISKER_REACH: f64 = 1.3;
/// The interval of a circled mark is part of the answer, so it is shown up to this multiple of the mark's value.
const MAX_RINGED_REACH: f64 = 8.0;
/// A mark with a label needs room above it, up to this multiple of its value.
const LABEL_REACH: f64 = 1.08;
/// A shaded range gets at least this share of the spread of the values, which leaves room for its label.
const MIN_SHADED_SHARE: f64 = 0.2;
/// A limit extends the y axis up to this multiple of the highest value. A higher one would flatten the curves.
pub(crate) const MAX_LIMIT_STRETCH: f64 = 3.0;

/// One plot. Its y axis includes every line, unless it has a fixed range.
#[derive(Default)]
pub(crate) struct ChartPanel {
    pub(crate) title: String,
    pub(crate) subtitle: String,
    pub(crate) x: ChartAxis,
    pub(crate) y: ChartAxis,
    pub(crate) bands: Vec<ChartBand>,
    pub(crate) lines: Vec<ChartLine>,
    pub(crate) shaded: Option<ShadedRange>,
}

/// An area of lost speedup between two lines.
pub(crate) struct ChartBand {
    pub(crate) label: String,
    /// The rank of its cause, which selects a shade of amber. `None` is grey.
    pub(crate) rank: Option<usize>,
    /// The cross-sections of the band from left to right, as (x, upper y, lower y).
    pub(crate) edges: Vec<(f64, f64, f64)>,
}

/// One end of the x axis that is ruled out, such as the sizes that are overloaded or the costs above a budget.
pub(crate) struct ShadedRange {
    pub(crate) label: String,
    pub(crate) edge: f64,
    pub(crate) is_at_left: bool,
    /// The values in the range that were tried. They get ticks.
    pub(crate) values: Vec<f64>,
}

impl ShadedRange {
    pub(crate) fn contains(&self, x: f64) -> bool {
        if self.is_at_left { x < self.edge } else { x > self.edge }
    }
}

impl ChartPanel {
    pub(crate) fn marks(&self) -> impl Iterator<Item = &ChartMark> + Clone {
        self.lines.iter().flat_map(ChartLine::drawn_marks)
    }

    /// Draws a limit such as the deadline, if there is one, across the lines so far. A limit far above them is named
    /// in the subtitle instead.
    pub(crate) fn add_limit(&mut self, name: &str, limit: Option<f64>) {
        let Some(limit) = limit else { return };
        let Some(left) = self.marks().map(|mark| mark.x).reduce(f64::min) else { return };
        let right = self.marks().map(|mark| mark.x).fold(left, f64::max);
        let highest = self.marks().map(|mark| mark.y).fold(0.0, f64::max);

        let value = (self.y.shown)(limit);
        if limit > MAX_LIMIT_STRETCH * highest {
            let separator = if self.subtitle.is_empty() { "" } else { "; " };
            self.subtitle = format!("{}{separator}far below the {name} of {value}", self.subtitle);
            return;
        }

        // At a single size, the line still needs a length.
        let overhang = if right > left { 0.0 } else { linear_margin(left, right) };
        let points = vec![(left - overhang, limit), (right + overhang, limit)];
        self.lines.push(ChartLine::new(format!("{name} {value}"), Stroke::Limit, points));
    }

    /// Returns true if some interval is long enough to be drawn.
    pub(crate) fn has_whiskers(&self) -> bool {
        let range = self.y_range();
        self.marks().any(|mark| mark.whisker(range).is_some())
    }

    /// Returns true if the shading around some line is clearly wider than the line.
    pub(crate) fn has_visible_ribbon(&self) -> bool {
        const MIN_SHARE_OF_AXIS: f64 = 0.015;

        let range = self.y_range();
        let mut sections = self.lines.iter().flat_map(|line| &line.ribbon);
        sections.any(|&(_, upper, lower)| range.share(upper) - range.share(lower) >= MIN_SHARE_OF_AXIS)
    }

    /// Returns true if the labels of another panel also explain all lines of this one.
    pub(super) fn can_use_labels_of(&self, other: &ChartPanel) -> bool {
        let is_explained = |line: &ChartLine| {
            other.lines.iter().any(|known| {
                // A law has another value in each panel, but the same stroke.
                let has_same_meaning = known.label == line.label || line.stroke == Stroke::Dashed;
                known.stroke == line.stroke && known.colour == line.colour && has_same_meaning
            })
        };
        self.bands.is_empty() && self.y.title == other.y.title && self.lines.iter().all(is_explained)
    }

    pub(super) fn shaded_values(&self) -> &[f64] {
        self.shaded.as_ref().map_or(&[], |shaded| &shaded.values)
    }

    /// Returns the fixed range of the x axis, or else the range of the marks with a margin; `None` without marks.
    pub(super) fn x_range(&self) -> Option<AxisRange> {
        let values = self.marks().map(|mark| mark.x).chain(self.shaded_values().iter().copied());
        let lowest = values.clone().reduce(f64::min)?;
        let highest = values.reduce(f64::max)?;
        if self.x.range.is_some() {
            return self.x.range;
        }
        if is_logarithmic(lowest, highest) {
            return Some(logarithmic_x_range(lowest, highest));
        }

        let margin = linear_margin(lowest, highest);
        let mut range = AxisRange { low: lowest - margin, high: highest + margin, is_log: false };
        let room = MIN_SHADED_SHARE * (highest - lowest);
        match &self.shaded {
            Some(shaded) if shaded.is_at_left => range.low = range.low.min((shaded.edge - room).max(0.0)),
            Some(shaded) => range.high = range.high.max(shaded.edge + room),
            None => {}
        }
        Some(range)
    }

    /// Returns the fixed range of the y axis, or else a range that includes all lines and bands.
    pub(super) fn y_range(&self) -> AxisRange {
        if let Some(range) = self.y.range {
            return range;
        }

        let band_tops = self.bands.iter().flat_map(|band| &band.edges).map(|&(_, upper, _)| upper);
        let highest_value = self.marks().map(|mark| mark.y).chain(band_tops).fold(0.0, f64::max);

        let ribbon_tops = self.lines.iter().flat_map(|line| &line.ribbon).map(|&(_, upper, _)| upper);
        let mut highest_shown = ribbon_tops.fold(highest_value, f64::max).min(MAX_WHISKER_REACH * highest_value);
        for mark in self.marks() {
            if !mark.label.is_empty() {
                highest_shown = highest_shown.max(LABEL_REACH * mark.y);
            }
            let Some((_, high)) = mark.interval else { continue };
            let ringed_reach = if mark.is_ringed { MAX_RINGED_REACH * mark.y } else { 0.0 };
            highest_shown = highest_shown.max(high.min(ringed_reach.max(MAX_WHISKER_REACH * highest_value)));
        }

        let lowest = self.marks().map(|mark| mark.y).fold(f64::INFINITY, f64::min);
        let is_x_log = self.x.is_chosen && self.x_range().is_some_and(|range| range.is_log);
        self.y.vertical_range(lowest, highest_shown, is_x_log)
    }

    /// Returns the values that get a tick on the x axis, ascending.
    pub(super) fn x_ticks(&self, range: AxisRange) -> Vec<f64> {
        const MAX_STEPS: f64 = 7.0;

        let is_plain_linear_axis = !self.x.is_chosen && !range.is_log && self.x.unit == AxisUnit::Number;
        if is_plain_linear_axis {
            return self.x.steps(range.low, range.high, MAX_STEPS);
        }

        let is_computed = |line: &ChartLine| line.stroke.is_bound() || line.stroke == Stroke::Fitted;
        let measured = self.lines.iter().filter(|line| !is_computed(line));
        let mut values: Vec<f64> = measured.flat_map(ChartLine::drawn_marks).map(|mark| mark.x).collect();
        values.extend(self.shaded_values());
        values.sort_by(f64::total_cmp);
        values.dedup();
        self.x.ticks(&values, range)
    }
}

pub(super) fn logarithmic_x_range(lowest: f64, highest: f64) -> AxisRange {
    AxisRange { low: lowest / LOG_MARGIN_FACTOR, high: highest * LOG_MARGIN_FACTOR, is_log: true }
}

/// Returns the margin at both ends of a linear x axis. Values that lie close together get a margin in proportion to
/// their magnitude instead of their spread.
fn linear_margin(lowest: f64, highest: f64) -> f64 {
    /// Values lie close together if their spread is at most this share of the highest value.
    const SMALL_SPREAD: f64 = 0.05;
    const SHARE_OF_SPREAD: f64 = 0.04;
    const SHARE_OF_MAGNITUDE: f64 = 0.1;
    /// Keeps the range from being empty if all values are zero.
    const MIN_MAGNITUDE: f64 = 1e-9;

    let spread = highest - lowest;
    if spread > SMALL_SPREAD * highest {
        SHARE_OF_SPREAD * spread
    } else {
        SHARE_OF_MAGNITUDE * highest.max(MIN_MAGNITUDE)
    }
}
