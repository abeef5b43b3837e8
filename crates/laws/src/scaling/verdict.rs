//! Verdict: the scaling law that a measured curve follows, or the reason why it follows none.
//!
//! A curve has a *scaling regime* if larger teams are faster and one law describes by how much. USL is the Universal
//! Scalability Law, also called Gunther's law.
//!
//! `judge`, `judge_known` and `judge_means` differ only in what is known about the noise of the points: nothing, their
//! half-widths, or the scatter of repeated runs. All three call `decide`.

use std::fmt;

use crate::engine::number;
use crate::scaling::fit::{FTest, PureError};
use crate::scaling::tails::t_quantile;
use crate::scaling::{Fit, Interval, Point, fit, law};

/// Verdict on a curve.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Verdict {
    /// A scaling regime, described by this law.
    Regime {
        /// Name of the law.
        law: &'static str,
    },
    /// No law describes the curve.
    NoRegime(NoRegime),
}

/// Reasons for no scaling regime.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum NoRegime {
    /// Fewer than three team sizes were measured. So few points cannot tell laws apart.
    TooFewSizes {
        /// Number of different team sizes.
        sizes: usize,
    },
    /// No team is more than 5 % faster than the smallest, or only by noise that the best fitted curve ignores.
    Flat {
        /// Gain of the fastest team over the smallest, as a fraction.
        gain: f64,
    },
    /// Like `Flat`, but the largest team is more than 5 % slower than the smallest.
    Falling {
        /// Gain of the largest team over the smallest, as a fraction; negative.
        gain: f64,
    },
    /// A team is significantly more than 5 % slower than the smallest. This contradicts every law that fits better
    /// than a constant, because each of these laws rises at that team size.
    Dip {
        /// Team size.
        n: f64,
        /// Gain over the smallest team, as a fraction; negative.
        gain: f64,
    },
    /// The curve rises by more than its noise, but so few team sizes do not determine a law.
    Undecided {
        /// Number of different team sizes.
        sizes: usize,
    },
    /// The curve rises by more than its noise, and no law passes near its points.
    Irregular {
        /// The least p-value of any law against a constant. It is set to 0, which is not the result of a test, if a
        /// law beat the constant but was withdrawn because it misses the points.
        p_value: f64,
    },
    /// No law is significantly better than a constant.
    Scatter {
        /// The least p-value of any law against a constant, at least 0.05.
        p_value: f64,
    },
}

/// With fewer team sizes, no law is considered.
const FEWEST_SIZES: usize = 3;
/// Number of team sizes that determines a law with two parameters, with points to spare.
const ENOUGH_SIZES: usize = 5;
/// The least relative difference between two team sizes that counts.
const LEAST_GAIN: f64 = 0.05;
/// The significance level of all tests.
const SIGNIFICANCE: f64 = 0.05;
/// The relative half-width that is assumed without repetitions. The difference between two sizes then has a half-width
/// of sqrt(2) times this value, about 5 %.
const ASSUMED_NOISE: f64 = 0.035;

/// Judges `points` by the laws fitted to them.
///
/// A law is a candidate if the F test prefers it to a constant at the 5 % level. This test needs the constant to be a
/// special case of the law, as it is of Amdahl's, Gustafson's and Gunther's laws. Linear scaling cannot be constant. It
/// is a candidate if its residuals are smaller than a constant's, and Gustafson's law passes the test in its place.
///
/// If one candidate is a special case of another, a nested F test decides whether the additional parameter is needed.
/// Amdahl's law is a special case of the USL, and linear scaling of every other law. Otherwise the least `AICc` wins.
///
/// The caller should leave out laws that cannot apply, such as Gustafson's for work of fixed size.
pub fn judge(points: &[Point], fits: &[Fit]) -> Verdict {
    decide(points, PureError::default(), fits, &[])
}

/// Judges means of repeated measurements, whose scatter `pure` determines their intervals.
pub fn judge_means(points: &[Point], pure: PureError, fits: &[Fit]) -> Verdict {
    if pure.df == 0 {
        return judge(points, fits);
    }
    decide(points, pure, fits, &intervals(points, pure))
}

/// Returns the intervals of the means by ascending team size. Without repetitions, `ASSUMED_NOISE` sets their width.
pub fn intervals(points: &[Point], pure: PureError) -> Vec<(f64, Interval)> {
    if pure.df == 0 {
        return sorted_intervals(points, points.iter().map(|point| ASSUMED_NOISE * point.x));
    }
    let t = t_quantile(0.975, pure.df as f64);
    let variance = pure.squares / pure.df as f64;
    sorted_intervals(points, points.iter().map(|point| t * (variance / point.weight).sqrt()))
}

/// Returns each team size with the interval of its throughput, by ascending team size.
fn sorted_intervals(points: &[Point], half_widths: impl Iterator<Item = f64>) -> Vec<(f64, Interval)> {
    let mut intervals: Vec<(f64, Interval)> = points
        .iter()
        .zip(half_widths)
        .map(|(point, half_width)| (point.n, Interval { estimate: point.x, half_width }))
        .collect();
    intervals.sort_by(|(a, _), (b, _)| a.total_cmp(b));
    intervals
}

/// Returns the verdict on the points. `intervals` is empty if the noise of the points is unknown.
pub(super) fn decide(points: &[Point], pure: PureError, fits: &[Fit], intervals: &[(f64, Interval)]) -> Verdict {
    let means = means_by_size(points);
    if means.len() < FEWEST_SIZES {
        return Verdict::NoRegime(NoRegime::TooFewSizes { sizes: means.len() });
    }
    let smallest = &means[0];
    let largest = &means[means.len() - 1];

    let gain_over_smallest = |team: &SizeMean| team.throughput / smallest.throughput - 1.0;
    let best_gain = means.iter().map(gain_over_smallest).fold(f64::NEG_INFINITY, f64::max);
    let last_gain = gain_over_smallest(largest);
    let has_measured_gain = best_gain > LEAST_GAIN;
    if !has_measured_gain {
        return flat_or_falling(best_gain, last_gain);
    }

    let fit = match select_fit(points, pure, fits, intervals, &means) {
        Ok(fit) => fit,
        Err(reason) => return Verdict::NoRegime(reason),
    };

    // Noise alone may raise a point above the first, so the fitted curve must rise too.
    let fastest_size = fastest_fitted_size(fit, smallest.n, largest.n);
    if fitted_gain(fit, smallest.n, fastest_size) > LEAST_GAIN {
        Verdict::Regime { law: fit.law.name }
    } else if has_clear_gain(intervals) {
        // The law beat a constant, but misses the team that gains.
        Verdict::NoRegime(explain_missing_law(intervals, means.len(), 0.0))
    } else {
        flat_or_falling(best_gain, last_gain)
    }
}

/// Returns true if some team is more than [`LEAST_GAIN`] faster than the smallest, even allowing for noise.
fn has_clear_gain(intervals: &[(f64, Interval)]) -> bool {
    let Some((_, smallest)) = intervals.first() else { return false };
    intervals.iter().any(|(_, team)| team.low() > (1.0 + LEAST_GAIN) * smallest.high())
}

/// Returns the best fit that beats a constant and that no team contradicts, or else the reason why there is none.
fn select_fit<'f>(
    points: &[Point],
    pure: PureError,
    fits: &'f [Fit],
    intervals: &[(f64, Interval)],
    means: &[SizeMean],
) -> Result<&'f Fit, NoRegime> {
    let largest_size = means[means.len() - 1].n;
    let mut least_p_value = 1.0_f64;
    let mut winner: Option<&Fit> = None;
    let mut dip: Option<NoRegime> = None;
    for fit in fits {
        let p_value = p_value_against_constant(points, pure, fit);
        least_p_value = least_p_value.min(p_value);
        if p_value >= SIGNIFICANCE {
            continue;
        }
        if let Some(found) = find_contradicting_dip(fit, intervals, largest_size) {
            dip = Some(found);
        } else if winner.is_none_or(|winner| is_better(fit, winner)) {
            winner = Some(fit);
        }
    }

    if let Some(fit) = winner {
        Ok(fit)
    } else if let Some(dip) = dip {
        Err(dip)
    } else if !fits.is_empty() && fits.iter().all(|fit| fit.points <= fit.estimates().len()) {
        // A law with as many parameters as there are measurements cannot be tested, however well it fits.
        Err(NoRegime::Undecided { sizes: means.len() })
    } else {
        Err(explain_missing_law(intervals, means.len(), least_p_value))
    }
}

/// Returns the relative gain of the fitted curve from one team size to another.
fn fitted_gain(fit: &Fit, from: f64, to: f64) -> f64 {
    fit.speedup(to) / fit.speedup(from) - 1.0
}

/// Returns the reason why no law does better than a constant. The intervals show whether the curve rises at all.
fn explain_missing_law(intervals: &[(f64, Interval)], sizes: usize, p_value: f64) -> NoRegime {
    let rises = match intervals.first() {
        Some((_, smallest)) => intervals.iter().any(|(_, team)| team.low() > smallest.high()),
        None => false,
    };
    if !rises {
        NoRegime::Scatter { p_value }
    } else if sizes < ENOUGH_SIZES {
        NoRegime::Undecided { sizes }
    } else {
        NoRegime::Irregular { p_value }
    }
}

/// Returns the team size from `smallest` to `largest` at which the fitted curve is highest.
fn fastest_fitted_size(fit: &Fit, smallest: f64, largest: f64) -> f64 {
    fit.peak().map_or(largest, |peak| peak.n.clamp(smallest, largest))
}

/// Returns the slowest team that contradicts a fitted curve. Such a team is on the rising part of the curve, but is
/// clearly slower than the smallest team. Smaller deviations do not count, because with enough runs no law is exact.
fn find_contradicting_dip(fit: &Fit, intervals: &[(f64, Interval)], largest_size: f64) -> Option<NoRegime> {
    let &(smallest_size, smallest) = intervals.first()?;
    let fastest_size = fastest_fitted_size(fit, smallest_size, largest_size);
    // A curve that hardly rises has no rising part to contradict.
    if fitted_gain(fit, smallest_size, fastest_size) <= LEAST_GAIN {
        return None;
    }

    let is_on_rise = |n: f64| n > smallest_size && n <= fastest_size;
    let slow_limit = (1.0 - LEAST_GAIN) * smallest.low();
    let dips = intervals.iter().filter(|(n, team)| is_on_rise(*n) && team.high() < slow_limit);
    let (n, team) = dips.min_by(|(_, a), (_, b)| a.estimate.total_cmp(&b.estimate))?;
    Some(NoRegime::Dip { n: *n, gain: team.estimate / smallest.estimate - 1.0 })
}

/// Returns the verdict on a curve that does not rise, from the gains of the fastest and the largest team.
fn flat_or_falling(best_gain: f64, last_gain: f64) -> Verdict {
    if last_gain < -LEAST_GAIN {
        Verdict::NoRegime(NoRegime::Falling { gain: last_gain })
    } else {
        Verdict::NoRegime(NoRegime::Flat { gain: best_gain })
    }
}

/// Returns true if `fit` describes the same points better than `other`.
fn is_better(fit: &Fit, other: &Fit) -> bool {
    if is_special_case(other, fit) {
        needs(other, fit).is_some_and(|test| test.p < SIGNIFICANCE)
    } else if is_special_case(fit, other) {
        needs(fit, other).is_none_or(|test| test.p >= SIGNIFICANCE)
    } else {
        rank(fit) < rank(other)
    }
}

/// Returns true if the law of `simple` is a special case of the law of `general`.
fn is_special_case(simple: &Fit, general: &Fit) -> bool {
    match simple.law.name {
        "amdahl" => matches!(general.law.name, "usl" | "saturation"),
        "linear" => general.law.name != "linear",
        _ => false,
    }
}

/// Tests whether the points need the additional parameters of `general`, of which `simple` is a special case. For
/// example, Amdahl's law is the USL with kappa = 0. This is a nested F test; `None` without degrees of freedom.
pub fn needs(simple: &Fit, general: &Fit) -> Option<FTest> {
    let parameters = general.estimates().len();
    let simple_parameters = simple.estimates().len();
    if general.points <= parameters || parameters <= simple_parameters {
        return None;
    }
    let extra_parameters = parameters - simple_parameters;
    let residual_df = general.points - parameters;

    // If both laws fit exactly, the sums of squares are rounding errors, whose ratio must not look significant.
    let improvement = (simple.rss - general.rss).max(0.0);
    let explained_squares = if improvement > general.rounding { improvement } else { 0.0 };
    let residual_squares = general.rss.max(general.rounding);
    Some(FTest::new(explained_squares, extra_parameters, residual_squares, residual_df))
}

/// Points with more than linear scaling from the smallest team: because of a cache, a handicapped baseline, or noise.
pub fn superlinear(points: &[Point]) -> impl Iterator<Item = &Point> {
    let smallest = means_by_size(points).into_iter().next();
    points.iter().filter(move |point| {
        let Some(smallest) = &smallest else { return false };
        // Compares the throughputs per agent. An excess of less than one part in 10^9 is rounding.
        point.n > smallest.n && point.x * smallest.n > smallest.throughput * point.n * (1.0 + 1e-9)
    })
}

/// The p-value of the F test of a fitted law against a constant; 1 where there is no test.
fn p_value_against_constant(points: &[Point], pure: PureError, fit: &Fit) -> f64 {
    let parameters = fit.estimates().len();
    if fit.points <= parameters {
        return 1.0;
    }

    let mean = weighted_mean(points);
    let squares_of_means: f64 = points.iter().map(|point| point.weight * (point.x - mean) * (point.x - mean)).sum();
    // The residuals of a fit include the scatter of the repetitions, so the constant's residuals must include it too.
    let constant_rss = squares_of_means + pure.squares;
    let rss = fit.rss.max(fit.rounding);

    let is_line_through_origin = parameters < 2;
    if is_line_through_origin {
        // Such a line cannot be constant, so Gustafson's law, which has both as special cases, is tested instead.
        let beats_constant = rss < constant_rss;
        if !beats_constant {
            return 1.0;
        }
        let line = law("gustafson").and_then(|line| fit::fit_means(line, points, pure).ok());
        return line.map_or(1.0, |line| p_value_against_constant(points, pure, &line));
    }

    let explained_squares = constant_rss - rss;
    let extra_parameters = parameters - 1;
    let residual_df = fit.points - parameters;
    FTest::new(explained_squares, extra_parameters, rss, residual_df).p
}

/// Criterion for ranking, less is better: `AICc` where defined, then the number of parameters, then the residuals.
fn rank(fit: &Fit) -> (f64, usize, f64) {
    (fit.aicc.unwrap_or(f64::INFINITY), fit.estimates().len(), fit.rss.max(fit.rounding))
}

/// The weighted mean throughput at one team size.
struct SizeMean {
    n: f64,
    throughput: f64,
}

/// Returns the means by ascending team size.
fn means_by_size(points: &[Point]) -> Vec<SizeMean> {
    let mut sorted = points.to_vec();
    sorted.sort_by(|a, b| a.n.total_cmp(&b.n));
    let same_size = sorted.chunk_by(|a, b| a.n.total_cmp(&b.n).is_eq());
    same_size.map(|group| SizeMean { n: group[0].n, throughput: weighted_mean(group) }).collect()
}

fn weighted_mean(points: &[Point]) -> f64 {
    let weight: f64 = points.iter().map(|point| point.weight).sum();
    points.iter().map(|point| point.weight * point.x).sum::<f64>() / weight
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Verdict::Regime { law } => f.write_str(law),
            // The curve may scale without following a law.
            Verdict::NoRegime(reason @ (NoRegime::Dip { .. } | NoRegime::Irregular { .. })) => {
                write!(f, "follows no law: {reason}")
            }
            Verdict::NoRegime(reason @ (NoRegime::TooFewSizes { .. } | NoRegime::Undecided { .. })) => {
                write!(f, "too few team sizes for a law: {reason}")
            }
            Verdict::NoRegime(reason) => write!(f, "no scaling regime: {reason}"),
        }
    }
}

impl fmt::Display for NoRegime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            NoRegime::TooFewSizes { sizes } => write!(f, "{sizes}; expected at least 3"),
            NoRegime::Undecided { sizes } => {
                write!(f, "teams differ, but {sizes} sizes do not single out a law; expected at least {ENOUGH_SIZES}")
            }
            NoRegime::Irregular { .. } => {
                f.write_str("teams differ by more than their noise, but no law passes near the measurements")
            }
            NoRegime::Flat { gain } => {
                write!(f, "flat, the fastest team is {} % faster than the smallest", number::fixed(100.0 * gain, 1))
            }
            NoRegime::Falling { gain } => {
                write!(f, "falling, the largest team takes {} than the smallest", describe_extra_time(*gain))
            }
            NoRegime::Dip { n, gain } => {
                write!(
                    f,
                    "the team of {n} takes {} than the smallest, where every law would rise",
                    describe_extra_time(*gain)
                )
            }
            NoRegime::Scatter { p_value } => {
                write!(f, "scatter, no law does better than a constant (p = {p_value:.2})")
            }
        }
    }
}

/// Expresses a loss of throughput as additional time: half the throughput takes 100 % longer.
fn describe_extra_time(gain: f64) -> String {
    if gain > -1.0 {
        format!("{} % longer", number::fixed(100.0 * (1.0 / (1.0 + gain) - 1.0), 1))
    } else {
        "infinitely longer".to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scaling::{MeasurementKind, Sample};

    fn points(throughputs: &[f64]) -> Vec<Point> {
        throughputs.iter().zip(1_u32..).map(|(&x, n)| Point::new(f64::from(n), x)).collect()
    }

    fn verdict(throughputs: &[f64]) -> Verdict {
        let points = points(throughputs);
        let laws = ["linear", "amdahl", "usl"].map(|name| law(name).expect("registered"));
        let fits: Vec<Fit> = laws.iter().filter_map(|law| fit::fit(law, &points).ok()).collect();
        judge(&points, &fits)
    }

    #[test]
    fn verdict_names_the_law_that_a_curve_follows() {
        assert_eq!(verdict(&[10.0, 18.2, 24.9, 30.8, 36.0, 39.9, 43.9]), Verdict::Regime { law: "amdahl" });
        assert_eq!(verdict(&[10.0, 17.0, 20.1, 20.0, 18.6, 17.1, 15.3, 14.1]), Verdict::Regime { law: "usl" });
        // Five points have no AICc for the USL; the test against a constant still decides.
        assert_eq!(verdict(&[10.0, 15.0, 15.0, 12.9, 10.9]), Verdict::Regime { law: "usl" });
        assert_eq!(verdict(&[10.0, 19.7, 30.4, 39.8, 50.3, 59.6, 70.1]), Verdict::Regime { law: "linear" });
        // An exact Amdahl curve is Amdahl's, though the USL fits it as well.
        let exact: Vec<f64> = (1..10).map(|n| crate::scaling::amdahl::speedup(0.9, f64::from(n))).collect();
        assert_eq!(verdict(&exact), Verdict::Regime { law: "amdahl" });
    }

    #[test]
    fn verdict_explains_why_no_scaling_law_applies() {
        let text = |throughputs: &[f64]| verdict(throughputs).to_string();
        assert_eq!(text(&[1.0, 2.0]), "too few team sizes for a law: 2; expected at least 3");
        assert_eq!(text(&[]), "too few team sizes for a law: 0; expected at least 3");
        assert_eq!(
            text(&[10.0, 10.2, 9.9, 10.1]),
            "no scaling regime: flat, the fastest team is 2.0 % faster than the smallest"
        );
        assert_eq!(
            text(&[10.0, 8.8, 8.0, 7.5, 6.9]),
            "no scaling regime: falling, the largest team takes 44.9 % longer than the smallest"
        );
        assert!(text(&[10.0, 14.0, 9.0, 15.0, 8.0, 14.0]).starts_with("no scaling regime: scatter"));
        assert!(text(&[0.0, 0.0, 0.0]).starts_with("no scaling regime: flat"));
    }

    /// Returns the verdict if every throughput has an interval of this half-width.
    fn verdict_known(throughputs: &[f64], half_width: f64) -> String {
        let points = points(throughputs);
        let fits: Vec<Fit> = ["amdahl", "usl"]
            .iter()
            .filter_map(|name| fit::fit(law(name).expect("registered"), &points).ok())
            .collect();
        let intervals = sorted_intervals(&points, points.iter().map(|_| half_width));
        decide(&points, PureError::default(), &fits, &intervals).to_string()
    }

    #[test]
    fn rise_beyond_the_noise_is_not_reported_as_scatter() {
        let few =
            "too few team sizes for a law: teams differ, but 3 sizes do not single out a law; expected at least 5";
        assert_eq!(verdict_known(&[1.0, 1.21, 1.21], 0.01), few);
        assert!(verdict_known(&[1.0, 1.21, 1.21], 0.3).starts_with("no scaling regime: scatter"));
        let irregular = verdict_known(&[10.0, 14.0, 9.8, 15.0, 9.7, 14.0], 0.01);
        assert!(irregular.starts_with("follows no law: teams differ by more than their noise"), "{irregular}");
    }

    #[test]
    fn no_law_is_accepted_if_two_agents_are_clearly_slower_than_one() {
        // A lead that only hands out work: two are slower than one, and then it rises as Amdahl's law does.
        let dips = [1.0, 0.85, 1.5, 1.95, 2.25, 2.5, 2.7, 2.85];
        assert_eq!(verdict(&dips), Verdict::Regime { law: "amdahl" }, "without intervals nothing speaks against it");
        let text = "follows no law: the team of 2 takes 17.6 % longer than the smallest, where every law would rise";
        assert_eq!(verdict_known(&dips, 0.01), text);
        assert_eq!(verdict_known(&dips, 0.04), text);
        assert_eq!(verdict_known(&dips, 0.06), "amdahl", "the interval of two agents reaches above one's");
        // A miss that leaves the team faster than one, and a loss within 5 %, contradict no law.
        assert_eq!(verdict_known(&[1.0, 1.02, 1.5, 1.95, 2.25, 2.5, 2.7, 2.85], 1e-6), "amdahl");
        assert_eq!(verdict_known(&[1.0, 0.96, 1.5, 1.95, 2.25, 2.5, 2.7, 2.85], 1e-6), "amdahl");
        // Beyond its peak the USL falls below one by itself.
        assert_eq!(verdict_known(&[1.0, 1.5, 1.5, 1.29, 1.09, 0.93, 0.8, 0.7], 1e-6), "usl");
    }

    #[test]
    fn a_dip_rules_out_the_laws_only_if_it_exceeds_the_measurement_noise() {
        let law_of = |spread: f64| {
            let means = [1.0, 0.8, 1.5, 1.95, 2.25, 2.5, 2.7, 2.85];
            let rows = means
                .iter()
                .zip(1_u32..)
                .flat_map(|(mean, n)| [-1.0, 0.0, 1.0].map(|off| (f64::from(n), mean * (1.0 + spread * off))));
            let sample = Sample::from_rows(MeasurementKind::Throughput, &rows.collect::<Vec<_>>());
            let fits: Vec<Fit> = ["amdahl", "usl"]
                .iter()
                .filter_map(|name| fit::fit_means(law(name).expect("registered"), &sample.points, sample.pure).ok())
                .collect();
            judge_means(&sample.points, sample.pure, &fits)
        };
        assert!(matches!(law_of(0.02), Verdict::NoRegime(NoRegime::Dip { .. })), "{}", law_of(0.02));
        assert_eq!(law_of(0.3), Verdict::Regime { law: "amdahl" });
    }

    #[test]
    fn superlinear_points_are_flagged() {
        let sizes = |throughputs: &[f64]| superlinear(&points(throughputs)).map(|point| point.n).collect::<Vec<f64>>();
        assert_eq!(sizes(&[10.0, 21.0, 29.0, 41.0]), [2.0, 4.0]);
        assert_eq!(sizes(&[10.0, 20.0, 30.0]), [] as [f64; 0]);
        assert_eq!(sizes(&[]), [] as [f64; 0]);
    }
}
