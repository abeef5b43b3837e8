//! Estimates the figures of a size that was not measured, for work that grows with the size.
//!
//! docs/how-to/series.md gives the rules and their errors.

use crate::engine::math::{ln, pow};
use crate::prediction::series::measured::{MeasuredSeries, MeasuredSize, SizeFigures};

/// Growing work is estimated up to this multiple of the largest measured size.
pub const MAX_ESTIMATED_FACTOR: u32 = 4;
/// A total grows faster than the team if its share per agent rises by more than this factor.
const FASTER_THAN_LINEAR: f64 = 1.15;
/// A call for each pair of agents adds `n² / 2`. Calls with less than this multiple of `n²` follow a straight line.
const MIN_SQUARE_TERM: f64 = 1.0 / 3.0;
/// A third size confirms a straight line that misses its calls by less than this share.
const ON_LINE: f64 = 0.05;
/// Prompts that hold something of every agent grow at least with this power of the size.
const GROWING_PROMPTS: f64 = 0.6;

/// The curve of calls that rise faster than the team.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallShape {
    /// As in `2 n - 1`.
    Line,
    Parabola,
}

/// Returns the shape that the estimates assume, if only a third size could confirm it.
pub(super) fn guessed_shape(series: &MeasuredSeries) -> Option<CallShape> {
    let [small, large] = series.sizes() else { return None };
    Extrapolation { smaller: None, small, large, size: large.size.into() }.call_shape()
}

/// Returns `None` if the size is too large, or if only one size was measured.
pub(super) fn growing_work(series: &MeasuredSeries, size: u32) -> Option<SizeFigures> {
    let (second, largest) = series.two_largest()?;
    if size > largest.size.saturating_mul(MAX_ESTIMATED_FACTOR) {
        return None;
    }
    let outside_seconds = series.estimate_outside_seconds(size);
    if size > largest.size {
        let smaller = series.sizes().iter().rev().nth(2);
        let extrapolation = Extrapolation { smaller, small: second, large: largest, size: size.into() };
        return Some(extrapolation.figures(outside_seconds));
    }
    let neighbours = series.sizes().windows(2).find(|pair| size < pair[1].size)?;
    Some(along_power(&neighbours[0], &neighbours[1], size, outside_seconds))
}

/// Follows the power of the size that passes through two measured sizes, between them or below them.
fn along_power(small: &MeasuredSize, large: &MeasuredSize, size: u32, outside_seconds: f64) -> SizeFigures {
    let position = ln(f64::from(size) / f64::from(small.size)) / ln(f64::from(large.size) / f64::from(small.size));
    let at_size = |from: f64, to: f64| if from > 0.0 && to > 0.0 { from * pow(to / from, position) } else { from };
    let if_known = |from: Option<f64>, to: Option<f64>| Some(at_size(from?, to?));

    let from = small.figures;
    let to = large.figures;
    SizeFigures {
        span_seconds: at_size(from.span_seconds, to.span_seconds),
        outside_seconds,
        calls: at_size(from.calls, to.calls),
        input_tokens: if_known(from.input_tokens, to.input_tokens),
        output_tokens: if_known(from.output_tokens, to.output_tokens),
        cost: if_known(from.cost, to.cost),
    }
}

/// The two largest measured sizes, and a size above both.
struct Extrapolation<'a> {
    /// The third largest size.
    smaller: Option<&'a MeasuredSize>,
    small: &'a MeasuredSize,
    large: &'a MeasuredSize,
    size: f64,
}

impl Extrapolation<'_> {
    fn figures(&self, outside_seconds: f64) -> SizeFigures {
        let small = self.small.figures;
        let large = self.large.figures;
        let is_line = self.call_shape() == Some(CallShape::Line);
        // Input tokens stay on the line of the calls, unless each prompt grows with the team.
        let prompt_growth = pow(f64::from(self.large.size) / f64::from(self.small.size), GROWING_PROMPTS);
        let growth = |from: f64, to: f64| {
            let follows_calls = is_line && to > 0.0 && to / large.calls < prompt_growth * from / small.calls;
            if follows_calls { self.line(from, to) / to } else { self.growth(from, to) }
        };
        let call_growth = growth(small.calls, large.calls);
        let input_growth = small.input_tokens.zip(large.input_tokens).map(|(from, to)| growth(from, to));

        // Replies keep their length, so the output follows the calls.
        let output_cost = self.large.output_cost;
        let cost = large.cost.zip(input_growth);
        SizeFigures {
            span_seconds: self.span_seconds(call_growth),
            outside_seconds,
            calls: large.calls * call_growth,
            input_tokens: large.input_tokens.zip(input_growth).map(|(tokens, growth)| tokens * growth),
            output_tokens: large.output_tokens.map(|tokens| tokens * call_growth),
            cost: cost.map(|(cost, growth)| (cost - output_cost) * growth + output_cost * call_growth),
        }
    }

    /// Returns `None` unless the calls rise faster than the team.
    fn call_shape(&self) -> Option<CallShape> {
        let [small_size, large_size] = [self.small.size, self.large.size].map(f64::from);
        let [from, to] = [self.small.figures.calls, self.large.figures.calls];
        let on_line = |size: f64| from + (to - from) * (size - small_size) / (large_size - small_size);
        // Half a call allows for rounding.
        if on_line(0.0) > -0.5 {
            return None;
        }

        let is_line = match self.smaller {
            Some(third) => (on_line(third.size.into()) / third.figures.calls - 1.0).abs() < ON_LINE,
            None => -on_line(0.0) / (small_size * large_size) < MIN_SQUARE_TERM,
        };
        if is_line {
            return Some(CallShape::Line);
        }
        (to / large_size > FASTER_THAN_LINEAR * from / small_size).then_some(CallShape::Parabola)
    }

    fn span_seconds(&self, call_growth: f64) -> f64 {
        let seconds = self.large.figures.span_seconds;
        if self.large.peak_concurrency() <= self.small.peak_concurrency() {
            // The agents take turns, so the time follows the calls.
            return seconds * call_growth;
        }

        // Each doubling adds the same time, because the slowest of more agents is slower. The provider may have been
        // faster in one of the runs, so the smaller run is first brought to the speed of the larger one.
        let speed_ratio = self.large.mean_call_seconds() / self.small.mean_call_seconds();
        let step = (seconds - self.small.figures.span_seconds * speed_ratio).max(0.0);
        let large_size = f64::from(self.large.size);
        let by_doublings = seconds + step * ln(self.size / large_size) / ln(large_size / f64::from(self.small.size));

        // If each agent makes more calls in a row, they need at least their total time divided by their concurrency.
        let [small_peak, large_peak] = [self.small, self.large].map(|size| f64::from(size.peak_concurrency()));
        let peak = large_peak * self.growth(small_peak, large_peak).max(self.size / large_size);
        by_doublings.max(self.large.figures.calls * call_growth * self.large.mean_call_seconds() / peak)
    }

    /// Returns the factor by which a total grows from the larger measured size on. A total that grows faster than the
    /// team follows `a n + b n²`, and any other `a + b n`.
    fn growth(&self, at_small: f64, at_large: f64) -> f64 {
        if at_large <= 0.0 {
            return 1.0;
        }
        let small_share = at_small / f64::from(self.small.size);
        let large_share = at_large / f64::from(self.large.size);
        let total = if large_share > FASTER_THAN_LINEAR * small_share {
            self.size * self.line(small_share, large_share)
        } else {
            self.line(at_small, at_large).min(self.size * large_share)
        };
        total / at_large
    }

    /// Extends the straight line through two values. It never falls.
    fn line(&self, at_small: f64, at_large: f64) -> f64 {
        let slope = (at_large - at_small).max(0.0) / f64::from(self.large.size - self.small.size);
        at_large + slope * (self.size - f64::from(self.large.size))
    }
}
