//! Decides what a measured scaling curve does, and which law describes it. `sweep`, `fit` and `check` all use this.
//!
//! The result is a `Judgement`, which is found in three steps:
//!
//! 1. Statistical tests (`ShapeContest`) find the *trend*: the curve rises, reaches a plateau, or peaks.
//! 2. The laws that suit the trend are fitted. The *verdict* names the best law, or says why there is none.
//! 3. The law is withdrawn unless it passes near the measurements. The *shape* (`CurveShape`) classifies the curve
//!    whether or not a law remains.
//!
//! Some teams have a lead, who does no tasks. For such teams the laws are also fitted to the number of workers.
//! Gunther's law is the Universal Scalability Law, `usl`.

use crate::scaling::law::SATURATION;
use crate::scaling::shapes::closeness::is_close_at_every_size;
use crate::scaling::shapes::contest::ShapeContest;
use crate::scaling::shapes::trend::Trend;
use crate::scaling::verdict::{decide, intervals};
use crate::scaling::{Fit, Interval, NoRegime, Point, PureError, Sample, Verdict, fit, law};

/// The tolerated distance between a law and a measurement, as a share of the highest measurement.
///
/// A law is *close* if it is within this distance, or within the noise, at every size. A law that is not close may
/// still be reported if it is within this distance on average.
pub const MISFIT: f64 = 0.05;
/// A rise counts as a step only if it is this many times as steep as an earlier stall.
const STEP_FACTOR: f64 = 3.0;
/// The number of parameters of Gunther's law.
const USL_PARAMETERS: usize = 3;
/// Fewest sizes from which a limit is extrapolated.
const LEAST_SIZES_FOR_LIMIT: usize = 5;
/// The verdict if the best law is withdrawn because it does not describe the measurements.
pub(crate) const LAW_MISSES_POINTS: Verdict = Verdict::NoRegime(NoRegime::Irregular { p_value: 0.0 });

/// What is known about a curve besides its measurements.
#[derive(Clone, Copy, Debug, Default)]
pub struct CurveKind {
    /// True if the work may grow with the team, so that Gustafson's law can apply.
    pub may_grow: bool,
    /// True if one member of every team of two or more does no tasks.
    pub has_lead: bool,
}

/// What a curve looks like: the law that fits it closely, or the reason why none does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum CurveShape {
    /// Amdahl's law, which includes a straight line for fixed work.
    Amdahl,
    /// A straight line for work that grows.
    Gustafson,
    /// A measured peak that Gunther's law fits.
    Gunther,
    /// A measured peak of another form.
    OtherPeak,
    /// The throughput rises and then stays level.
    Plateau,
    /// The throughput stalls and then rises again.
    Steps,
    /// The throughput rises, but the curve bends downwards: the largest team gains less than the best law predicts.
    Bends,
    /// The throughput rises, but the law that fits best misses it in another way.
    Irregular,
    /// No team is clearly faster than the smallest.
    NoGain,
    /// Too few team sizes were measured to determine a law.
    TooFewSizes,
}

/// The measured trend of a curve, and the law that describes it.
#[derive(Clone, Debug)]
pub struct Judgement {
    /// The name of the law, or the reason why there is none.
    pub verdict: Verdict,
    /// `None` if there are fewer than three sizes, or no team is clearly faster than the smallest.
    pub trend: Option<Trend>,
    /// What the curve looks like.
    pub shape: CurveShape,
    /// The law of the verdict.
    pub fit: Option<Fit>,
    /// True if the law is a function of the number of workers, without the lead.
    pub counts_workers: bool,
    /// True if the law has small relative errors, and passes every size within its interval or within [`MISFIT`].
    pub is_close: bool,
    /// The largest distance of the law from a measurement, as a share of the highest measurement.
    pub misfit: f64,
    /// The first team size that is clearly slower than both the previous size and some larger size.
    pub dip: Option<f64>,
    /// True if no law is named because the largest size is superlinear.
    pub is_superlinear: bool,
    /// The number of measured team sizes.
    size_count: usize,
    /// The largest measured team size.
    largest_size: f64,
    /// The highest measured throughput.
    highest_throughput: f64,
}

impl Judgement {
    /// Judges a curve from the weighted mean throughputs of `sample` and the scatter of its repetitions.
    pub fn new(sample: &Sample, kind: CurveKind) -> Judgement {
        let team_sizes = MeasuredSizes::new(sample.points.clone(), sample.pure);
        let contest = if kind.has_lead {
            ShapeContest::of_points(&by_workers(&sample.points), sample)
        } else {
            ShapeContest::new(sample)
        };
        let trend = contest.trend(&team_sizes.intervals);
        let favoured = favoured_law(trend, &contest, &team_sizes);

        let team_judgement = team_sizes.judge(trend, favoured, kind);
        if matches!(team_judgement.trend, Some(Trend::Rising { .. })) {
            // With a lead, `contest` counts only the workers, but the whole team must be superlinear too.
            if contest.ends_superlinear() && ShapeContest::new(sample).ends_superlinear() {
                return Judgement { is_superlinear: true, ..team_judgement.without_law(CurveShape::Irregular) };
            }
            // The curve is straight except for the largest size, which falls clearly short of the line.
            if contest.breaks_off() {
                return team_judgement.without_law(CurveShape::Bends);
            }
        }

        // With a lead, prefer a law of the number of workers. A curve without a trend has no law either way.
        if kind.has_lead && team_judgement.trend.is_some() {
            let worker_counts = MeasuredSizes::new(by_workers(&sample.points), sample.pure);
            let worker_judgement = worker_counts.judge(trend, favoured, kind);
            if worker_judgement.fit.is_some() {
                return Judgement { counts_workers: true, ..worker_judgement };
            }
        }
        team_judgement
    }

    /// Withdraws the law of a judgement, and replaces the shape.
    fn without_law(self, shape: CurveShape) -> Judgement {
        Judgement { verdict: LAW_MISSES_POINTS, shape, fit: None, is_close: false, misfit: 0.0, ..self }
    }

    /// Returns the name of the law that describes the curve.
    pub fn law(&self) -> Option<&'static str> {
        self.fit.as_ref().map(|fit| fit.law.name)
    }

    /// Returns the limit under Amdahl's law if the data determine it: the law fits at least five sizes closely, and the
    /// largest team reaches half of the limit. The result is never below a measurement.
    ///
    /// A lead's load changes with the team size, so a law that counts only workers has no such limit.
    pub fn limit(&self) -> Option<f64> {
        let is_determined = self.is_close && !self.counts_workers && self.size_count >= LEAST_SIZES_FOR_LIMIT;
        if !is_determined {
            return None;
        }

        let fit = self.fit.as_ref().filter(|fit| fit.law.name == "amdahl")?;
        let limit = fit.limit()?;
        let reaches_half = 2.0 * fit.throughput(self.largest_size) >= limit;
        reaches_half.then(|| limit.max(self.highest_throughput))
    }
}

/// Returns the name of the law that the tests point to; `None` leaves the choice among the rising laws.
fn favoured_law(trend: Trend, contest: &ShapeContest, sizes: &MeasuredSizes) -> Option<&'static str> {
    match trend {
        Trend::Plateau { .. } if contest.has_ceiling() => Some(SATURATION.name),
        Trend::Rising { .. } if contest.is_linear() => Some("linear"),
        _ => trend.law(&sizes.intervals),
    }
}

/// Converts the sizes of teams with a lead to numbers of workers. A single agent has no lead, so its point is dropped.
pub fn by_workers(points: &[Point]) -> Vec<Point> {
    points.iter().filter(|point| point.n >= 2.0).map(|point| Point { n: point.n - 1.0, ..*point }).collect()
}

/// How far a law is from the measured throughput at one team size.
struct Deviation {
    /// The absolute difference between the fitted and the measured throughput.
    distance: f64,
    /// The half-width of the measurement's 95 % interval.
    noise: f64,
}

/// Mean throughputs by ascending team size.
struct MeasuredSizes {
    points: Vec<Point>,
    /// The scatter of the repetitions around the means.
    pure: PureError,
    /// Each team size with the 95 % interval of its throughput.
    intervals: Vec<(f64, Interval)>,
    /// The highest throughput.
    highest_throughput: f64,
}

impl MeasuredSizes {
    fn new(points: Vec<Point>, pure: PureError) -> MeasuredSizes {
        let highest_throughput = points.iter().map(|point| point.x).fold(0.0, f64::max);
        MeasuredSizes { intervals: intervals(&points, pure), points, pure, highest_throughput }
    }

    /// Chooses the law and the shape. `favoured` is the law that the tests of the trend point to, if any.
    fn judge(&self, trend: Trend, favoured: Option<&str>, kind: CurveKind) -> Judgement {
        let fits = self.fit_candidates(favoured, kind);
        let verdict = decide(&self.points, self.pure, &fits, &self.cautious_intervals());
        if let Some(shape) = shape_without_trend(verdict) {
            return self.base_judgement(verdict, None, shape);
        }

        let Some(fit) = self.best_fit(verdict, favoured, fits) else {
            let shape = self.shape_without_close_law(trend, verdict, None);
            return self.base_judgement(verdict, Some(trend), shape);
        };
        self.judge_fit(fit, trend, verdict, kind)
    }

    /// Checks the best law against the measurements, and withdraws the law if it misses them.
    ///
    /// Every reported law needs small relative errors. Its absolute errors must be small on average. If they are small
    /// at every size, the law is also close.
    fn judge_fit(&self, fit: Fit, trend: Trend, verdict: Verdict, kind: CurveKind) -> Judgement {
        let has_small_relative_errors = is_close_at_every_size(&fit, &self.points, self.pure);
        let is_close = has_small_relative_errors && self.has_small_absolute_errors(&fit);
        let shape = if is_close {
            shape_of_close_law(trend, &fit, kind)
        } else {
            self.shape_without_close_law(trend, verdict, Some(&fit))
        };

        let is_reportable = has_small_relative_errors && self.has_small_average_error(&fit);
        if !is_reportable {
            return self.base_judgement(LAW_MISSES_POINTS, Some(trend), shape);
        }

        let misfit =
            self.deviations(&fit).map(|deviation| deviation.distance / self.highest_throughput).fold(0.0, f64::max);
        let base = self.base_judgement(Verdict::Regime { law: fit.law.name }, Some(trend), shape);
        Judgement { fit: Some(fit), is_close, misfit, ..base }
    }

    /// Returns the fit of the verdict's law. If saturation is favoured, it takes precedence over any verdict but a dip.
    fn best_fit(&self, verdict: Verdict, favoured: Option<&str>, fits: Vec<Fit>) -> Option<Fit> {
        if matches!(verdict, Verdict::NoRegime(NoRegime::Dip { .. })) {
            return None;
        }
        if favoured == Some(SATURATION.name) {
            return fit::fit_means(&SATURATION, &self.points, self.pure).ok();
        }
        let Verdict::Regime { law } = verdict else { return None };
        fits.into_iter().find(|fit| fit.law.name == law)
    }

    /// Describes a curve that no law fits closely. `best` is the best law, if there is one.
    fn shape_without_close_law(&self, trend: Trend, verdict: Verdict, best: Option<&Fit>) -> CurveShape {
        match trend {
            Trend::Plateau { .. } => return CurveShape::Plateau,
            Trend::Peak { .. } => return CurveShape::OtherPeak,
            Trend::Rising { .. } => {}
        }

        if matches!(verdict, Verdict::NoRegime(NoRegime::Undecided { .. })) {
            CurveShape::TooFewSizes
        } else if self.first_dip().is_some() {
            CurveShape::Irregular
        } else if self.has_steps() {
            CurveShape::Steps
        } else if best.is_some_and(|fit| self.overshoots_largest_size(fit)) {
            CurveShape::Bends
        } else {
            CurveShape::Irregular
        }
    }

    /// Returns the intervals for the verdict. The noise of single measurements is only assumed, so without repetitions
    /// a rise or a dip has to be twice as large to count.
    fn cautious_intervals(&self) -> Vec<(f64, Interval)> {
        let has_repetitions = self.pure.df > 0;
        let factor = if has_repetitions { 1.0 } else { 2.0 };
        let widen = |interval: Interval| Interval { half_width: factor * interval.half_width, ..interval };
        self.intervals.iter().map(|&(n, interval)| (n, widen(interval))).collect()
    }

    /// Returns a judgement in which the fields that describe a fit are still empty.
    fn base_judgement(&self, verdict: Verdict, trend: Option<Trend>, shape: CurveShape) -> Judgement {
        let largest_size = self.intervals.last().map_or(0.0, |(n, _)| *n);
        Judgement {
            verdict,
            trend,
            shape,
            fit: None,
            counts_workers: false,
            is_close: false,
            misfit: 0.0,
            dip: self.first_dip(),
            is_superlinear: false,
            size_count: self.intervals.len(),
            largest_size,
            highest_throughput: self.highest_throughput,
        }
    }

    fn overshoots_largest_size(&self, fit: &Fit) -> bool {
        self.intervals.last().is_some_and(|(n, last)| fit.throughput(*n) > last.estimate)
    }

    /// Fits the laws that may describe the curve.
    fn fit_candidates(&self, favoured: Option<&str>, kind: CurveKind) -> Vec<Fit> {
        match favoured {
            Some("linear") => self.fit_laws(&["linear"]),
            // Only Gunther's law has a peak. Without more sizes than it has parameters, no law is a candidate.
            Some("usl") if self.points.len() > USL_PARAMETERS => self.fit_laws(&["usl"]),
            Some("usl") => Vec::new(),
            _ => {
                let names: &[&str] =
                    if kind.may_grow { &["linear", "amdahl", "gustafson"] } else { &["linear", "amdahl"] };
                let mut fits = self.fit_laws(names);
                // Among these laws, a fit without a limit is a straight line.
                fits.retain(|fit| fit.limit().is_some() || self.supports_line(fit));
                fits
            }
        }
    }

    /// Fits the laws with these names, and skips any law that cannot be fitted.
    fn fit_laws(&self, names: &[&str]) -> Vec<Fit> {
        names.iter().filter_map(|name| fit::fit_means(law(name)?, &self.points, self.pure).ok()).collect()
    }

    /// Returns true if a straight line may be reported. Between the two largest sizes, the measurements must gain at
    /// least half as much as the line. A line through the origin must also fit closely, and the largest team must be
    /// the fastest.
    fn supports_line(&self, line: &Fit) -> bool {
        let [.., (previous_size, previous), (last_size, last)] = self.intervals[..] else {
            // A single size cannot contradict a line.
            return true;
        };
        let noise = (previous.half_width * previous.half_width + last.half_width * last.half_width).sqrt();
        let greatest_measured_gain = last.estimate - previous.estimate + noise;
        let line_gain = line.throughput(last_size) - line.throughput(previous_size);
        let keeps_rising = 2.0 * greatest_measured_gain >= line_gain;

        if line.law.name == "linear" {
            keeps_rising && last.estimate >= self.highest_throughput && self.has_small_absolute_errors(line)
        } else {
            keeps_rising
        }
    }

    /// Returns the greatest difference of throughputs that is tolerated regardless of the noise.
    fn tolerance(&self) -> f64 {
        MISFIT * self.highest_throughput
    }

    /// Returns the deviation of a law from each measurement.
    fn deviations(&self, fit: &Fit) -> impl Iterator<Item = Deviation> {
        self.intervals.iter().map(move |(n, measured)| Deviation {
            distance: (fit.throughput(*n) - measured.estimate).abs(),
            noise: measured.half_width,
        })
    }

    /// True if the law passes every size within the noise or within the tolerance.
    fn has_small_absolute_errors(&self, fit: &Fit) -> bool {
        self.deviations(fit).all(|Deviation { distance, noise }| distance <= noise.max(self.tolerance()))
    }

    /// True if the root mean square of the distances beyond the noise is within the tolerance.
    fn has_small_average_error(&self, fit: &Fit) -> bool {
        let excesses = self.deviations(fit).map(|Deviation { distance, noise }| (distance - noise).max(0.0));
        let mean_square = excesses.map(|excess| excess * excess).sum::<f64>() / self.intervals.len() as f64;
        mean_square.sqrt() <= self.tolerance()
    }

    /// Returns the first size that is clearly slower than both the previous size and some larger size.
    fn first_dip(&self) -> Option<f64> {
        for index in 1..self.intervals.len() {
            let (_, previous) = &self.intervals[index - 1];
            let (n, team) = &self.intervals[index];
            if !self.is_clearly_below(team, previous) {
                continue;
            }
            let recovers = self.intervals[index..].iter().any(|(_, later)| self.is_clearly_below(team, later));
            if recovers {
                return Some(*n);
            }
        }
        None
    }

    fn is_clearly_below(&self, team: &Interval, other: &Interval) -> bool {
        other.low() - team.high() > self.tolerance()
    }

    /// True if a notable rise follows a stall and is much steeper than the stall. In a stall, an added agent
    /// contributes less than half of the average throughput per agent.
    fn has_steps(&self) -> bool {
        let mut flattest_stall = f64::INFINITY;
        for ((from, before), (to, after)) in self.intervals.iter().zip(self.intervals.iter().skip(1)) {
            let rise = after.estimate - before.estimate;
            let slope = rise / (to - from);
            if rise > self.tolerance() && slope > STEP_FACTOR * flattest_stall {
                return true;
            }

            let throughput_per_agent = before.estimate / from;
            let doubled_slope = 2.0 * rise / (to - from);
            let is_stall = doubled_slope < throughput_per_agent;
            if is_stall {
                flattest_stall = flattest_stall.min(slope);
            }
        }
        false
    }
}

/// Returns the shape if the verdict leaves no trend to describe: there are too few sizes, or larger teams gain nothing.
fn shape_without_trend(verdict: Verdict) -> Option<CurveShape> {
    let Verdict::NoRegime(reason) = verdict else { return None };
    match reason {
        NoRegime::TooFewSizes { .. } => Some(CurveShape::TooFewSizes),
        NoRegime::Flat { .. } | NoRegime::Falling { .. } | NoRegime::Scatter { .. } => Some(CurveShape::NoGain),
        NoRegime::Dip { .. } | NoRegime::Undecided { .. } | NoRegime::Irregular { .. } => None,
    }
}

/// Describes a curve that a law fits closely.
fn shape_of_close_law(trend: Trend, fit: &Fit, kind: CurveKind) -> CurveShape {
    let is_line = matches!(fit.law.name, "gustafson" | "linear");
    match trend {
        Trend::Plateau { .. } => CurveShape::Plateau,
        Trend::Peak { .. } => CurveShape::Gunther,
        Trend::Rising { .. } if is_line && kind.may_grow => CurveShape::Gustafson,
        Trend::Rising { .. } => CurveShape::Amdahl,
    }
}
