//! Scales, linear and logarithmic, and the round values at which they are labelled.

use std::iter::successors;

use crate::engine::math;
use crate::report::render::number;

/// The maximum number of steps on an axis.
pub(crate) const MOST_STEPS: f64 = 6.0;
/// Scales are logarithmic if the largest size is more than this multiple of the smallest.
const LOG_RATIO: f64 = 64.0;
/// A linear y axis ends at this multiple of the highest value.
const HEADROOM: f64 = 1.08;
/// A logarithmic y axis extends beyond its values by this factor at both ends.
const LOG_HEADROOM: f64 = 1.2;
/// A logarithmic y axis spans at least this factor, so that it has several ticks and does not magnify noise.
const MIN_LOG_SPAN: f64 = 8.0;
/// A logarithmic axis that spans more than this factor has ticks only at powers of ten.
const MAX_FINE_LOG_SPAN: f64 = 1_000.0;
/// Longer labels are written in scientific notation.
const MAX_LABEL_LENGTH: usize = 9;
/// Up to this many chosen values are all labelled.
const MAX_CHOSEN_TICKS: usize = 12;
/// Round times in seconds: steps of a linear axis.
const TIMES: [f64; 20] = [
    1.0, 2.0, 5.0, 10.0, 20.0, 30.0, 60.0, 120.0, 300.0, 600.0, 1_200.0, 1_800.0, 3_600.0, 7_200.0, 18_000.0, 36_000.0,
    86_400.0, 172_800.0, 432_000.0, 864_000.0,
];
/// Round times in seconds: labels of a logarithmic axis with a wide range.
const LOG_TIMES: [f64; 14] =
    [0.1, 0.3, 1.0, 3.0, 10.0, 30.0, 60.0, 180.0, 600.0, 1_800.0, 3_600.0, 10_800.0, 36_000.0, 86_400.0];

/// An axis of a chart.
pub(crate) struct ChartAxis {
    pub(crate) title: String,
    /// Format of a value.
    pub(crate) shown: fn(f64) -> String,
    /// Kind of values.
    pub(crate) unit: AxisUnit,
    /// True if the values were chosen rather than measured, such as team sizes. Ticks are then put at the values.
    pub(crate) is_chosen: bool,
    /// A fixed range. If `None`, the range follows from the values.
    pub(crate) range: Option<AxisRange>,
}

/// Kind of values on an axis; determines the round steps.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum AxisUnit {
    /// Any number.
    Number,
    /// A whole number.
    Whole,
    /// A time in seconds.
    Time,
    /// A share, whose axis is never logarithmic.
    Share,
}

/// The values that an axis covers.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct AxisRange {
    /// The lowest value.
    pub(crate) low: f64,
    /// The highest value.
    pub(crate) high: f64,
    /// True if equal distances are equal ratios.
    pub(crate) is_log: bool,
}

impl AxisRange {
    /// Returns a range that covers both. It is logarithmic only if both are.
    pub(crate) fn union(self, other: AxisRange) -> AxisRange {
        AxisRange { low: self.low.min(other.low), high: self.high.max(other.high), is_log: self.is_log && other.is_log }
    }

    /// Returns the place of a value in the range, from 0 to 1. Values outside the range are clamped to its ends.
    pub(crate) fn share(self, value: f64) -> f64 {
        // The lower limit keeps the logarithm finite for zero and negative values.
        let transform = |value: f64| if self.is_log { math::ln(value.max(1e-300)) } else { value };
        let share = (transform(value) - transform(self.low)) / (transform(self.high) - transform(self.low));
        share.clamp(0.0, 1.0)
    }
}

/// Returns true if a chart over these sizes has logarithmic scales. Every chart and the explorer follow this rule.
pub(crate) fn is_logarithmic(smallest: f64, largest: f64) -> bool {
    smallest > 0.0 && largest > LOG_RATIO * smallest
}

/// Returns the words that follow the title of an axis with this range.
pub(crate) fn scale_note(range: AxisRange) -> &'static str {
    if range.is_log { " (log scale)" } else { "" }
}

/// Maps values to pixels.
#[derive(Clone, Copy)]
pub(crate) struct AxisScale {
    /// The values.
    pub(crate) range: AxisRange,
    /// Pixel of the least value.
    pub(crate) from: f64,
    /// Pixel of the greatest value.
    pub(crate) to: f64,
}

/// A point as (x, y), in the units of the axes.
pub(crate) type Point = (f64, f64);

/// The scales of a panel.
pub(super) struct PlotArea {
    pub(super) x: AxisScale,
    pub(super) y: AxisScale,
}

impl PlotArea {
    pub(super) fn moved_right(&self, pixels: f64) -> PlotArea {
        PlotArea { x: AxisScale { from: self.x.from + pixels, to: self.x.to + pixels, ..self.x }, y: self.y }
    }

    /// Returns the SVG path data of an area, given its cross-sections from left to right as (x, upper y, lower y).
    pub(super) fn area(&self, sections: &[(f64, f64, f64)]) -> String {
        let upper = sections.iter().map(|&(x, upper, _)| (x, upper));
        let lower = sections.iter().rev().map(|&(x, _, lower)| (x, lower));
        self.path(upper.chain(lower)) + "z"
    }

    /// Converts a point from the units of the axes to pixels.
    pub(super) fn at(&self, (x, y): Point) -> (f64, f64) {
        (self.x.at(x), self.y.at(y))
    }

    /// Returns the SVG path data of a line through the points.
    pub(super) fn path(&self, points: impl Iterator<Item = Point>) -> String {
        let places: Vec<String> = points.map(|point| self.at(point)).map(|(x, y)| format!("{x:.1} {y:.1}")).collect();
        format!("M{}", places.join("L"))
    }
}

impl Default for ChartAxis {
    fn default() -> ChartAxis {
        ChartAxis::new("", number::plain)
    }
}

impl ChartAxis {
    /// An axis of measured numbers.
    pub(crate) fn new(title: impl Into<String>, shown: fn(f64) -> String) -> ChartAxis {
        ChartAxis { title: title.into(), shown, unit: AxisUnit::Number, is_chosen: false, range: None }
    }

    /// An axis of times in seconds.
    pub(crate) fn time(title: impl Into<String>) -> ChartAxis {
        ChartAxis { unit: AxisUnit::Time, ..ChartAxis::new(title, number::seconds) }
    }

    /// An axis of speedups.
    pub(crate) fn speedup(title: impl Into<String>) -> ChartAxis {
        ChartAxis::new(title, |speedup| number::plain(speedup) + "x")
    }

    /// An axis of numbers of tokens. Round values have no decimals, so that `8 k` matches `10 k`.
    pub(crate) fn tokens(title: impl Into<String>) -> ChartAxis {
        ChartAxis::new(title, |tokens| match tokens {
            1e6.. => number::plain(tokens / 1e6) + " M",
            1e3.. => number::plain(tokens / 1e3) + " k",
            _ => number::plain(tokens),
        })
    }

    /// An axis of shares, in percent.
    pub(crate) fn share(title: impl Into<String>) -> ChartAxis {
        ChartAxis { unit: AxisUnit::Share, ..ChartAxis::new(title, number::percent_of) }
    }

    /// An axis of amounts of money. A whole number of cents has two decimals, so that `$0.05` matches `$0.10`.
    pub(crate) fn money(title: impl Into<String>) -> ChartAxis {
        ChartAxis::new(title, |amount| {
            let cents = 100.0 * amount;
            let is_a_few_cents = (0.5..9.5).contains(&cents) && (cents - cents.round()).abs() < 1e-9;
            if is_a_few_cents { format!("${amount:.2}") } else { number::money(amount) }
        })
    }

    /// An axis of chosen values.
    pub(crate) fn chosen(title: impl Into<String>, unit: AxisUnit) -> ChartAxis {
        ChartAxis { unit, is_chosen: true, ..ChartAxis::new(title, number::plain) }
    }

    /// Fixes the range of the axis.
    pub(crate) fn within(self, range: AxisRange) -> ChartAxis {
        ChartAxis { range: Some(range), ..self }
    }

    /// Returns the range of a y axis that shows the values from `lowest` to `highest`. It starts at zero, unless the x
    /// axis is logarithmic: a logarithmic x axis alone would make diminishing returns look accelerating.
    pub(crate) fn vertical_range(&self, lowest: f64, highest: f64, is_x_log: bool) -> AxisRange {
        if is_x_log && lowest > 0.0 && lowest <= highest && self.unit != AxisUnit::Share {
            let high = LOG_HEADROOM * highest;
            return AxisRange { low: (lowest / LOG_HEADROOM).min(high / MIN_LOG_SPAN), high, is_log: true };
        }
        AxisRange { low: 0.0, high: HEADROOM * if highest > 0.0 { highest } else { 1.0 }, is_log: false }
    }

    /// Extends a logarithmic range of times down to a round time, so that the `shortest` one lies between two ticks.
    pub(super) fn with_tick_below(&self, range: AxisRange, shortest: f64) -> AxisRange {
        match TIMES.into_iter().rfind(|&tick| tick <= shortest) {
            Some(tick) if range.is_log && self.unit == AxisUnit::Time => {
                AxisRange { low: range.low.min(tick), ..range }
            }
            _ => range,
        }
    }

    /// Extends a logarithmic range of plain numbers up to a round value, if the `highest` one lies far above the ticks.
    pub(super) fn with_tick_above(&self, range: AxisRange, highest: f64) -> AxisRange {
        /// A value is easy to read up to this multiple of the last tick.
        const MAX_OVERHANG: f64 = 1.4;

        let has_near_tick = self.round_ticks(range).last().is_some_and(|&tick| MAX_OVERHANG * tick >= highest);
        match round_values().find(|&tick| tick >= highest) {
            Some(tick) if range.is_log && self.unit == AxisUnit::Number && !has_near_tick => {
                AxisRange { high: range.high.max(tick), ..range }
            }
            _ => range,
        }
    }

    /// Returns the ticks of a y axis with their labels.
    pub(crate) fn labelled_ticks(&self, range: AxisRange) -> Vec<(f64, String)> {
        let ticks = self.round_ticks(range);
        let labelled = ticks.iter().map(|&tick| {
            let label = match (self.unit, &ticks[..]) {
                _ if tick == 0.0 => "0".to_owned(),
                (AxisUnit::Time, [first, second, ..]) if !range.is_log => time_label(tick, second - first),
                (AxisUnit::Time, _) => time_label(tick, tick),
                _ => self.label(tick),
            };
            (tick, label)
        });
        labelled.collect()
    }

    /// Label of a value, in scientific notation where it would be long.
    pub(crate) fn label(&self, value: f64) -> String {
        let text = (self.shown)(value);
        if text.chars().count() <= MAX_LABEL_LENGTH { text } else { format!("{value:.1e}") }
    }

    /// Returns the values to label. A few chosen `values`, which must be ascending, are labelled directly. Otherwise
    /// the ticks are round numbers.
    pub(crate) fn ticks(&self, values: &[f64], range: AxisRange) -> Vec<f64> {
        if self.is_chosen { self.chosen_ticks(values, range) } else { self.round_ticks(range) }
    }

    /// Returns round values within `range`, for an axis of measurements.
    fn round_ticks(&self, range: AxisRange) -> Vec<f64> {
        if !range.is_log {
            return self.steps(range.low, range.high, MOST_STEPS + 1.0);
        }

        let is_inside = |tick: &f64| (range.low..=range.high).contains(tick);
        if self.unit != AxisUnit::Time || LOG_TIMES.into_iter().filter(is_inside).count() < 2 {
            // Every third round value is a power of ten.
            let stride = if range.high > MAX_FINE_LOG_SPAN * range.low { 3 } else { 1 };
            let ticks: Vec<f64> = round_values().step_by(stride).filter(is_inside).collect();
            return ticks.iter().copied().step_by(ticks.len().div_ceil(MAX_CHOSEN_TICKS).max(1)).collect();
        }

        // `LOG_TIMES` are further apart than `TIMES`, and also cover fractions of a second.
        let times: Vec<f64> = TIMES.into_iter().filter(is_inside).collect();
        let needs_log_times = times.len() > MOST_STEPS as usize || range.low < 1.0;
        if needs_log_times { LOG_TIMES.into_iter().filter(is_inside).collect() } else { times }
    }

    /// Returns the ticks for ascending `values` that were chosen, such as team sizes.
    fn chosen_ticks(&self, values: &[f64], range: AxisRange) -> Vec<f64> {
        if values.len() <= MAX_CHOSEN_TICKS {
            return values.to_vec();
        }

        let lowest = values[0];
        let highest = values[values.len() - 1];
        if range.is_log {
            let doublings = successors(Some(lowest), |tick| Some(2.0 * tick));
            return doublings.take_while(|tick| *tick < highest).chain([highest]).collect();
        }

        // Both ends are labelled even if they are not round.
        let mut ticks = vec![lowest];
        ticks.extend(
            self.steps(lowest, highest, MOST_STEPS).into_iter().filter(|&tick| lowest < tick && tick < highest),
        );
        ticks.push(highest);
        ticks
    }

    /// Returns the multiples of a round step from `low` to `high`, at most `max_steps + 2` of them.
    pub(crate) fn steps(&self, low: f64, high: f64, max_steps: f64) -> Vec<f64> {
        let step = self.step(high - low, max_steps);
        let first = (low / step).ceil();
        let count = (high / step - first).floor().clamp(0.0, max_steps + 1.0) as u32;
        (0..=count).map(|index| (first + f64::from(index)) * step).collect()
    }

    /// Returns the smallest round step that covers `span` in at most `max_steps` steps.
    fn step(&self, span: f64, max_steps: f64) -> f64 {
        let fits = |step: &f64| span / step <= max_steps;
        if self.unit == AxisUnit::Time
            && span >= 1.0
            && let Some(step) = TIMES.into_iter().find(fits)
        {
            return step;
        }

        let min_step = if self.unit == AxisUnit::Whole { 1.0 } else { 0.0 };
        round_values().filter(|step| *step >= min_step).find(fits).unwrap_or(span)
    }
}

impl AxisScale {
    /// Returns the pixel of a value. Values outside the range are clamped to its ends.
    pub(crate) fn at(&self, value: f64) -> f64 {
        self.from + self.range.share(value) * (self.to - self.from)
    }
}

/// Labels a round time in the largest unit of which the `step` between ticks is a multiple: `90 s`, `2 min`, `5 h`.
fn time_label(seconds: f64, step: f64) -> String {
    let whole_unit = [(3_600.0, "h"), (60.0, "min")].into_iter().find(|(length, _)| (step / length).fract() == 0.0);
    let (length, unit) = whole_unit.unwrap_or((1.0, "s"));
    format!("{} {unit}", ChartAxis::default().label(seconds / length))
}

/// Returns 1, 2 and 5 times the powers of ten, ascending. Parsing them avoids rounding errors of products.
fn round_values() -> impl Iterator<Item = f64> {
    (-12..=18).flat_map(|power| [1, 2, 5].map(|digit| format!("{digit}e{power}").parse().unwrap_or(1.0)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn axis_ticks_fall_on_round_numbers() {
        let time = ChartAxis::time("");
        let plain = ChartAxis::new("", number::plain);
        assert_eq!(time.steps(0.0, 150.0, MOST_STEPS), [0.0, 30.0, 60.0, 90.0, 120.0, 150.0]);
        assert_eq!(plain.steps(0.0, 2.7, MOST_STEPS), [0.0, 0.5, 1.0, 1.5, 2.0, 2.5]);
        assert_eq!(plain.steps(-0.3, 1.1, MOST_STEPS), [0.0, 0.5, 1.0]);
        for (seconds, step) in
            [(0.005, 0.0005), (8.0, 1.0), (118.0, 20.0), (1_412.0, 300.0), (3e5, 36_000.0), (8e5, 86_400.0)]
        {
            assert!((time.step(seconds, 10.0) - step).abs() < 1e-12, "{seconds}");
        }
    }

    #[test]
    fn an_axis_labels_every_swept_value_only_when_there_are_few() {
        let axis = ChartAxis::chosen("agents", AxisUnit::Whole);
        let values: Vec<f64> = (1..=31).map(f64::from).collect();
        let range = |high, is_log| AxisRange { low: 1.0, high, is_log };
        assert_eq!(axis.ticks(&values[..4], range(4.0, false)), [1.0, 2.0, 3.0, 4.0]);
        assert_eq!(axis.ticks(&values, range(31.0, false)), [1.0, 5.0, 10.0, 15.0, 20.0, 25.0, 30.0, 31.0]);
        assert_eq!(axis.ticks(&[1.0; 13], range(64.0, true)), [1.0]);
        let time = ChartAxis::time("");
        let ticks = |low, high| time.ticks(&[], AxisRange { low, high, is_log: true });
        assert_eq!(ticks(2.0, 700.0), [3.0, 10.0, 30.0, 60.0, 180.0, 600.0]);
        assert_eq!(ticks(25.0, 150.0), [30.0, 60.0, 120.0]);
    }
}
