//! Fits of a law to measurements: estimates with intervals, and properties of the fitted curve.

use thiserror::Error;

use crate::engine::math;
use crate::scaling::regression::least_squares::{Minimum, minimise};
use crate::scaling::tails::{f_upper, t_quantile};
use crate::scaling::usl::best_neighbour;
use crate::scaling::{Interval, Law, Shape};

pub use crate::scaling::Point;

/// Pure error: the scatter of repeated measurements at the same team sizes, which no curve can explain.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct PureError {
    /// Weighted sum of the squared distances to the mean at their team size.
    pub squares: f64,
    /// Number of measurements beyond the first of each team size.
    pub df: usize,
}

/// A law fitted to points.
#[derive(Clone, Debug)]
pub struct Fit {
    /// The law.
    pub law: &'static Law,
    /// Number of measurements. A point that is the mean of several repetitions counts once for each repetition.
    pub points: usize,
    /// Weighted sum of squared residuals of all measurements.
    pub rss: f64,
    /// Degrees of freedom: measurements minus the parameters that are not at a bound.
    pub df: usize,
    /// Lack-of-fit test, which compares the curve's distance from the means with their scatter; `None` without
    /// repetitions.
    pub lack_of_fit: Option<FTest>,
    /// The residual variance for standard errors, and its degrees of freedom; `None` if there are no degrees of
    /// freedom.
    pub(crate) error: Option<(f64, usize)>,
    /// Sum of squares below which residuals count as rounding errors.
    pub(crate) rounding: f64,
    /// Akaike's criterion with the correction for small samples; less is better. See [`aicc`].
    pub aicc: Option<f64>,
    /// The throughput of one agent (lambda), then the parameters of the law's shape, including those at a bound.
    estimates: [Estimate; 3],
}

/// An F test.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct FTest {
    /// The ratio of mean squares.
    pub f: f64,
    /// Degrees of freedom of the numerator.
    pub df1: usize,
    /// Degrees of freedom of the denominator.
    pub df2: usize,
    /// P-value: the probability of such a ratio or a greater one by chance.
    pub p: f64,
}

impl FTest {
    /// Creates the test from the sums of squares of the numerator and the denominator. Their degrees of freedom must
    /// be above 0.
    pub fn new(numerator_squares: f64, df1: usize, denominator_squares: f64, df2: usize) -> FTest {
        let f = (numerator_squares.max(0.0) / df1 as f64) / (denominator_squares / df2 as f64);
        FTest { f, df1, df2, p: f_upper(f, df1 as f64, df2 as f64) }
    }
}

/// A fitted parameter.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Estimate {
    /// Name.
    pub name: &'static str,
    /// Value.
    pub value: f64,
    /// True if the best value lies beyond a bound, so that the parameter was set to the bound and dropped from the fit.
    pub at_bound: bool,
    /// Standard error. `None` at a bound, where the estimate is not even approximately normal, and without degrees of
    /// freedom.
    pub se: Option<f64>,
    /// Half-width of the 95 % interval: t(0.975, df) standard errors. `None` whenever `se` is.
    pub half_width: Option<f64>,
}

impl Estimate {
    /// Returns the 95 % Wald interval, which may reach beyond the bounds of the parameter.
    pub fn interval(&self) -> Option<Interval> {
        self.half_width.map(|half_width| Interval { estimate: self.value, half_width })
    }
}

/// Maximum of a fitted curve.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Peak {
    /// Team size (a real number) of the maximum.
    pub n: f64,
    /// The best whole team size: the floor or ceiling of `n`, whichever is faster.
    pub agents: u64,
    /// Throughput of a team of size `agents`.
    pub throughput: f64,
}

/// Reasons for which a law cannot be fitted.
#[derive(Clone, Debug, PartialEq, Error)]
pub enum FitError {
    /// More parameters than team sizes: infinitely many curves pass through the points.
    #[error("{law} has {parameters} parameters and needs as many different team sizes; there are {sizes}")]
    TooFewSizes {
        /// Name of the law.
        law: &'static str,
        /// Number of its parameters.
        parameters: usize,
        /// Number of different team sizes.
        sizes: usize,
    },
    /// A point is not a valid measurement, or is so extreme that its square could overflow or underflow.
    #[error(
        "points[{index}] is n = {}, x = {}, weight = {}; expected n from 1 to 1e9, \
         x from 1e-50 to 1e50 or 0, weight from 1e-50 to 1e50",
        point.n, point.x, point.weight
    )]
    BadPoint {
        /// Index among the points.
        index: usize,
        /// The point.
        point: Point,
    },
    /// All throughputs are zero, so there is no rate.
    #[error("every throughput is 0")]
    AllZero,
}

/// Fits `law` to `points` by weighted least squares within the law's bounds.
///
/// Repeated measurements at one team size may be given one by one or as their mean with a weight.
///
/// # Errors
///
/// Fails for a point out of range (also one with an infinite weight, like that of a mean without scatter), if all
/// throughputs are zero, and for fewer team sizes than parameters.
pub fn fit(law: &'static Law, points: &[Point]) -> Result<Fit, FitError> {
    fit_means(law, points, PureError::default())
}

/// Significance level of the lack-of-fit test.
const LACK_OF_FIT_LEVEL: f64 = 0.05;

/// Fits `law` to means of repeated measurements. `pure` is the scatter of the measurements around those means.
///
/// The scatter around the means adds its degrees of freedom to those of the curve. With significant lack of fit (5 %
/// level) only the residuals of the means determine the error of the curve.
///
/// # Errors
///
/// Fails like [`fit`].
pub fn fit_means(law: &'static Law, points: &[Point], pure: PureError) -> Result<Fit, FitError> {
    let parameters = law.curve.shape();
    check_points(law.name, points, 1 + parameters.len())?;

    let minimum = minimise(law.curve, points);
    let free_parameters = minimum.dropped.iter().filter(|&&dropped| !dropped).count();
    let rounding = rounding_squares(points);

    // `minimum.rss` and `means_df` describe the distances of the means from the curve. `rss` and `df` add the scatter
    // around the means.
    let means_df = points.len() - free_parameters;
    let measurements = points.len() + pure.df;
    let rss = minimum.rss + pure.squares;
    let df = measurements - free_parameters;

    let can_test_fit = means_df > 0 && pure.df > 0 && pure.squares > rounding;
    let lack_of_fit = can_test_fit.then(|| FTest::new(minimum.rss, means_df, pure.squares, pure.df));
    let error = if lack_of_fit.is_some_and(|test| test.p < LACK_OF_FIT_LEVEL) {
        Some((minimum.rss / means_df as f64, means_df))
    } else if df > 0 {
        Some((rss / df as f64, df))
    } else {
        None
    };

    let estimates = build_estimates(law, &minimum, error);
    let aicc = corrected_akaike(measurements, rss.max(rounding), 1 + parameters.len());
    Ok(Fit { law, points: measurements, rss, df, lack_of_fit, error, rounding, aicc, estimates })
}

/// Returns the parameters at a minimum with their standard errors. `error` is the residual variance with its degrees
/// of freedom. A parameter that the law does not have gets an empty name.
fn build_estimates(law: &Law, minimum: &Minimum, error: Option<(f64, usize)>) -> [Estimate; 3] {
    let shape_name = |index: usize| law.curve.shape().get(index).map_or("", |parameter| parameter.name);
    let names = ["lambda", shape_name(0), shape_name(1)];
    let mut estimates = std::array::from_fn(|index| Estimate {
        name: names[index],
        value: minimum.theta[index],
        at_bound: minimum.dropped[index],
        se: None,
        half_width: None,
    });

    let Some((variance, df)) = error else { return estimates };
    let t = t_quantile(0.975, df as f64);
    for (estimate, unscaled_variance) in estimates.iter_mut().zip(minimum.unscaled_variance) {
        if !estimate.at_bound {
            let se = (variance * unscaled_variance).sqrt();
            estimate.se = Some(se);
            estimate.half_width = Some(t * se);
        }
    }
    estimates
}

impl Fit {
    /// Returns lambda, then the parameters of the law's shape.
    pub fn estimates(&self) -> &[Estimate] {
        &self.estimates[..=self.law.curve.shape().len()]
    }

    /// Returns the 95 % Wald intervals of the parameters, cut at their bounds.
    pub fn intervals(&self) -> Vec<Option<(f64, f64)>> {
        let mut bounds = vec![(0.0, f64::INFINITY)]; // For lambda.
        bounds.extend(self.law.curve.shape().iter().map(|parameter| (parameter.low, parameter.high)));

        let mut intervals = Vec::new();
        for (estimate, (low, high)) in self.estimates().iter().zip(bounds) {
            intervals.push(estimate.interval().map(|wald| (wald.low().max(low), wald.high().min(high))));
        }
        intervals
    }

    /// Returns the parameter of that name.
    pub fn estimate(&self, name: &str) -> Option<&Estimate> {
        self.estimates().iter().find(|estimate| estimate.name == name)
    }

    /// Throughput of one agent on the fitted curve.
    pub fn lambda(&self) -> f64 {
        self.estimates[0].value
    }

    /// The shape of the fitted curve.
    pub fn shape(&self) -> Shape {
        [self.estimates[1].value, self.estimates[2].value]
    }

    /// Throughput of `n` agents on the fitted curve.
    pub fn throughput(&self, n: f64) -> f64 {
        self.lambda() * self.speedup(n)
    }

    /// Speedup of `n` agents on the fitted curve, over one agent on the same curve.
    pub fn speedup(&self, n: f64) -> f64 {
        self.law.curve.speedup(n, self.shape())
    }

    /// Returns lambda and the shape as the array that the least-squares search uses.
    pub(crate) fn theta(&self) -> [f64; 3] {
        std::array::from_fn(|index| self.estimates[index].value)
    }

    /// Maximum of the curve; `None` if the curve never falls.
    pub fn peak(&self) -> Option<Peak> {
        let n = self.law.curve.peak(self.shape())?;
        let agents = best_neighbour(n, |n| self.speedup(n));
        Some(Peak { n, agents: agents as u64, throughput: self.throughput(agents) })
    }

    /// Limit of the throughput of growing teams; `None` if the curve falls again or is unbounded.
    pub fn limit(&self) -> Option<f64> {
        self.law.curve.limit(self.shape()).map(|speedup| self.lambda() * speedup)
    }
}

/// Returns the corrected Akaike information criterion: N ln(RSS/N) + 2K + 2K(K + 1)/(N - K - 1). K is the number of the
/// law's parameters, including those at a bound, plus one for the residual variance. `None` unless N is above K + 1.
///
/// Constants that depend on the points alone are left out, so only differences over the same points are meaningful.
/// Residuals below one part in 10^9 count as rounding errors. If two laws fit exactly, the law with fewer parameters
/// therefore wins. N. Sugiura, Communications in Statistics A 7(1), 1978.
pub fn aicc(points: &[Point], rss: f64, parameters: usize) -> Option<f64> {
    corrected_akaike(points.len(), rss.max(rounding_squares(points)), parameters)
}

/// Evaluates the formula of `aicc` for this number of measurements.
fn corrected_akaike(measurements: usize, rss: f64, parameters: usize) -> Option<f64> {
    let n = measurements as f64;
    let k = (parameters + 1) as f64;
    (n > k + 1.0).then(|| n * math::ln(rss / n) + 2.0 * k + 2.0 * k * (k + 1.0) / (n - k - 1.0))
}

/// Returns the sum of squares that rounding errors explain: residuals of one part in 10^9 at every point.
fn rounding_squares(points: &[Point]) -> f64 {
    const SQUARED_RELATIVE_ERROR: f64 = 1e-18;
    SQUARED_RELATIVE_ERROR * points.iter().map(|point| point.weight * point.x * point.x).sum::<f64>()
}

/// Magnitudes that can be squared, multiplied and summed without overflow or underflow.
const MAGNITUDES: std::ops::RangeInclusive<f64> = 1e-50..=1e50;

/// Checks that the points are valid and have enough different team sizes.
fn check_points(law: &'static str, points: &[Point], parameters: usize) -> Result<(), FitError> {
    for (index, &point) in points.iter().enumerate() {
        let is_size_valid = (1.0..=1e9).contains(&point.n);
        let is_throughput_valid = point.x == 0.0 || MAGNITUDES.contains(&point.x);
        let is_weight_valid = MAGNITUDES.contains(&point.weight);
        if !(is_size_valid && is_throughput_valid && is_weight_valid) {
            return Err(FitError::BadPoint { index, point });
        }
    }

    // Three team sizes are enough for every law, so counting stops there.
    let mut seen = [0.0; 3];
    let mut sizes = 0;
    for point in points {
        if sizes < seen.len() && !seen[..sizes].contains(&point.n) {
            seen[sizes] = point.n;
            sizes += 1;
        }
    }
    if sizes < parameters {
        return Err(FitError::TooFewSizes { law, parameters, sizes });
    }

    if points.iter().all(|point| point.x == 0.0) { Err(FitError::AllZero) } else { Ok(()) }
}

#[cfg(test)]
mod tests;
