//! Estimates how one measured curve differs from its recorded version.

use super::table::{Scatter, TimedCurve, TimedSize, positions_of};
use crate::engine::math;
use crate::experiment::baseline::difference::{Difference, DifferenceMethod};
use crate::experiment::baseline::outcome::CheckVerdict;
use crate::scaling::MeasurementKind;

/// A reason why a curve does not simply pass, the gravest first. A number is an index into the compared sizes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum TimingFinding {
    /// The trend is clearly worse than the tolerance allows.
    WorseScaling,
    /// One size has clearly lost more of its speedup than the tolerance allows.
    WorseAt(usize),
    /// The level is clearly worse than a tolerance of the time allows.
    Slower,
    BetterScaling,
    BetterAt(usize),
    Faster,
    /// A recorded size has no finished run.
    MissingRuns,
    /// Every size takes over twice as long, and no tolerance of the time says whether that is acceptable.
    MuchSlower,
    UnknownNoise,
    /// One size stands out, and without repeats that may be a straggler.
    UnrepeatedAt(usize),
    /// The interval of the trend allows the loss that a pass must rule out.
    OpenTrend,
    /// A measured speedup has halved, but that may be noise.
    HalvedAt(usize),
    /// The interval of the level allows more than the tolerance of the time.
    OpenTime,
}

impl TimingFinding {
    pub fn verdict(self) -> CheckVerdict {
        match self {
            TimingFinding::WorseScaling | TimingFinding::WorseAt(_) | TimingFinding::Slower => CheckVerdict::Worse,
            TimingFinding::BetterScaling | TimingFinding::BetterAt(_) | TimingFinding::Faster => CheckVerdict::Better,
            _ => CheckVerdict::Inconclusive,
        }
    }

    /// Returns the index of the size that the finding singles out.
    pub fn single_size(self) -> Option<usize> {
        match self {
            TimingFinding::WorseAt(index) | TimingFinding::BetterAt(index) | TimingFinding::HalvedAt(index) => {
                Some(index)
            }
            _ => None,
        }
    }

    /// Returns true if the finding is about the time of all sizes, and not about the scaling.
    pub fn is_about_time(self) -> bool {
        matches!(self, TimingFinding::Slower | TimingFinding::Faster | TimingFinding::OpenTime)
    }
}

/// A clear change of the time that every size shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EverySize {
    Faster,
    Slower,
}

/// A size that both tables have. Each array holds the recorded value and the present one.
#[derive(Clone, Debug)]
pub struct ComparedSize {
    pub size: f64,
    pub runs: [usize; 2],
    /// The geometric means of the measurements.
    pub means: [f64; 2],
    /// The speedups over the smallest compared size.
    pub speedups: [f64; 2],
    /// How much this size has slowed down, as a logarithm.
    pub slowdown: Difference,
    /// How much more this size has slowed down than the smallest, as a logarithm. `None` for the smallest size.
    pub loss: Option<Difference>,
}

/// The comparison of one curve. Each difference is a logarithm, and is positive if the present runs are slower. Its
/// interval is infinite if the noise is unknown.
#[derive(Clone, Debug)]
pub struct CurveTimings {
    pub name: String,
    /// The kind of measurement in the baseline.
    pub kind: MeasurementKind,
    /// The unit of a time, or the period of a rate, if the baseline has it.
    pub seconds_per_unit: Option<f64>,
    pub sizes: Vec<ComparedSize>,
    /// The recorded sizes that have no finished run now.
    pub missing_sizes: Vec<f64>,
    pub noise: Option<f64>,
    /// True if the noise comes from repeated runs, and not from the scatter around the line.
    pub has_repeats: bool,
    pub every_size: Option<EverySize>,
    /// `None` unless two or more sizes are compared.
    pub trend: Option<Difference>,
    /// `None` if no size is compared, and for a table of speedups, which has no times.
    pub level: Option<Difference>,
    /// The findings, the gravest first.
    pub findings: Vec<TimingFinding>,
}

/// The change at one size.
struct Slowdown {
    /// The logarithm of the factor by which the time has grown.
    value: f64,
    /// The variance of a single run, divided by the variance of `value`.
    weight: f64,
}

impl Slowdown {
    fn new(kind: MeasurementKind, [before, now]: [&TimedSize; 2]) -> Slowdown {
        let rise = now.logarithms().mean() - before.logarithms().mean();
        let is_time = matches!(kind, MeasurementKind::Time | MeasurementKind::Response);
        let weight = 1.0 / (1.0 / before.runs.len() as f64 + 1.0 / now.runs.len() as f64);
        Slowdown { value: if is_time { rise } else { -rise }, weight }
    }
}

/// A line through the slowdowns over the positions of their sizes, fitted by weighted least squares.
struct Line {
    /// The rise from the smallest size to the largest.
    rise: f64,
    /// The variance of a single run, divided by the variance of `rise`.
    weight: f64,
    residuals: Scatter,
}

impl Line {
    fn fit(positions: &[f64], slowdowns: &[Slowdown]) -> Line {
        let centre = weighted_mean(positions.iter().copied(), slowdowns);
        let level = weighted_mean(slowdowns.iter().map(|slowdown| slowdown.value), slowdowns);

        let mut weight = 0.0;
        let mut products = 0.0;
        for (position, slowdown) in positions.iter().zip(slowdowns) {
            let offset = position - centre;
            weight += slowdown.weight * offset * offset;
            products += slowdown.weight * offset * (slowdown.value - level);
        }
        let rise = products / weight;

        let mut squares = 0.0;
        for (position, slowdown) in positions.iter().zip(slowdowns) {
            let residual = slowdown.value - level - rise * (position - centre);
            squares += slowdown.weight * residual * residual;
        }
        Line { rise, weight, residuals: Scatter { squares, df: slowdowns.len() - 2 } }
    }
}

/// Averages `values` with the weights of the `slowdowns`.
fn weighted_mean(values: impl Iterator<Item = f64>, slowdowns: &[Slowdown]) -> f64 {
    let sum: f64 = values.zip(slowdowns).map(|(value, slowdown)| value * slowdown.weight).sum();
    sum / total_weight(slowdowns)
}

fn total_weight(slowdowns: &[Slowdown]) -> f64 {
    slowdowns.iter().map(|slowdown| slowdown.weight).sum()
}

/// Gives an estimate its interval. `weight` is the variance of a single run, divided by the variance of the estimate.
fn with_interval(estimate: f64, weight: f64, scatter: Scatter) -> Difference {
    match scatter.deviation() {
        Some(noise) => Difference::new(estimate, noise * noise / weight, scatter.df as f64, DifferenceMethod::Unpaired),
        None => Difference::new(estimate, f64::INFINITY, 1.0, DifferenceMethod::Unpaired),
    }
}

impl CurveTimings {
    /// Estimates the differences, and leaves the findings empty. `now` is `None` if the present table lacks the curve.
    pub(super) fn new(before: &TimedCurve, now: Option<&TimedCurve>) -> CurveTimings {
        let kind = before.kind;
        let mut pairs = Vec::new();
        let mut missing_sizes = Vec::new();
        for recorded in &before.sizes {
            match now.and_then(|curve| curve.at(recorded.size)) {
                Some(present) => pairs.push([recorded, present]),
                None => missing_sizes.push(recorded.size),
            }
        }

        let slowdowns: Vec<Slowdown> = pairs.iter().map(|pair| Slowdown::new(kind, *pair)).collect();
        let sizes: Vec<f64> = pairs.iter().map(|[recorded, _]| recorded.size).collect();
        let line = positions_of(&sizes).map(|positions| Line::fit(&positions, &slowdowns));

        // With few repeats, the scatter around the line is the better estimate of the noise.
        let repeats = Scatter::of_repeats(pairs.iter().flatten().copied());
        let scatter = match &line {
            Some(line) if repeats.df < line.residuals.df => line.residuals,
            _ => repeats,
        };

        let has_level = !pairs.is_empty() && kind != MeasurementKind::Speedup;
        let level = has_level.then(|| {
            let mean = weighted_mean(slowdowns.iter().map(|slowdown| slowdown.value), &slowdowns);
            with_interval(mean, total_weight(&slowdowns), scatter)
        });
        CurveTimings {
            name: before.name.clone(),
            kind,
            seconds_per_unit: before.seconds_per_unit,
            sizes: compare_sizes(kind, &pairs, &slowdowns, scatter),
            missing_sizes,
            noise: scatter.deviation(),
            has_repeats: repeats.df > 0 && repeats.df == scatter.df,
            every_size: None,
            trend: line.map(|line| with_interval(line.rise, line.weight, scatter)),
            level,
            findings: Vec::new(),
        }
    }

    /// Returns the gravest finding that counts.
    pub fn decisive_finding(&self, allows_better: bool) -> Option<TimingFinding> {
        self.findings.iter().copied().find(|finding| !allows_better || !self.is_improvement(*finding))
    }

    /// Returns true if `--allow-better` lets a finding pass. If all sizes agree, their times outweigh the speedup.
    fn is_improvement(&self, finding: TimingFinding) -> bool {
        match self.every_size {
            Some(EverySize::Faster) => finding != TimingFinding::MissingRuns,
            Some(EverySize::Slower) => false,
            None => finding.verdict() == CheckVerdict::Better,
        }
    }

    pub fn verdict(&self, allows_better: bool) -> CheckVerdict {
        match self.decisive_finding(allows_better).map_or(CheckVerdict::Equivalent, TimingFinding::verdict) {
            CheckVerdict::Better if self.every_size == Some(EverySize::Slower) => CheckVerdict::Worse,
            verdict => verdict,
        }
    }

    /// Returns true if the curve is undecided for lack of repeated runs.
    pub fn needs_repeats(&self) -> bool {
        self.findings.iter().any(|finding| matches!(finding, TimingFinding::UnrepeatedAt(_)))
    }

    /// Returns true if every size is faster, but the speedup is clearly lower or may be much lower.
    pub fn is_faster_with_less_speedup(&self) -> bool {
        let has_loss = self.findings.iter().any(|finding| {
            matches!(finding, TimingFinding::WorseScaling | TimingFinding::WorseAt(_) | TimingFinding::HalvedAt(_))
        });
        let has_lower_trend =
            self.trend.is_some_and(|trend| trend.low > 0.0) || self.findings.contains(&TimingFinding::OpenTrend);
        self.every_size == Some(EverySize::Faster) && (has_loss || has_lower_trend)
    }
}

fn compare_sizes(
    kind: MeasurementKind,
    pairs: &[[&TimedSize; 2]],
    slowdowns: &[Slowdown],
    scatter: Scatter,
) -> Vec<ComparedSize> {
    let mut sizes: Vec<ComparedSize> = Vec::new();
    for (pair, slowdown) in pairs.iter().zip(slowdowns) {
        let size = pair[0].size;
        let means = pair.map(|timed| math::exp(timed.logarithms().mean()));
        let runs = pair.map(|timed| timed.runs.len());
        let mut compared = ComparedSize {
            size,
            runs,
            means,
            speedups: [1.0; 2],
            slowdown: with_interval(slowdown.value, slowdown.weight, scatter),
            loss: None,
        };

        if let Some(smallest) = sizes.first() {
            compared.speedups =
                [0, 1].map(|side| kind.convert(size, means[side]) / kind.convert(smallest.size, smallest.means[side]));
            let weight = 1.0 / (1.0 / slowdown.weight + 1.0 / slowdowns[0].weight);
            compared.loss = Some(with_interval(slowdown.value - slowdowns[0].value, weight, scatter));
        }
        sizes.push(compared);
    }
    sizes
}
