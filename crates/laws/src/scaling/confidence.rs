//! Confidence intervals of the parameters of a fitted law, within their bounds.
//!
//! Far from every bound they are Wald intervals: the estimate plus and minus t(0.975, df) standard errors.
//!
//! If a Wald interval would leave the bounds, or a parameter is at its bound, the sum of squares is not even
//! approximately a parabola. Then all parameters of the law get profile likelihood intervals. One parameter is fixed to
//! a value, and the others are fitted again. The value is in the interval unless the sum of squares grows by more than
//! the *critical growth*. That limit is t^2 times the residual variance, and is adjusted near a bound (see
//! `near_bounds`). A profile interval ends at a bound if it reaches the bound.
//!
//! D. M. Bates and D. G. Watts, "Nonlinear Regression Analysis", Wiley 1988, chapter 6.

use crate::scaling::regression::least_squares::{Theta, information, minimise_with_fixed, solve};
use crate::scaling::regression::near_bounds::{Neighbourhood, Points};
use crate::scaling::tails::t_quantile;
use crate::scaling::{Estimate, Fit, Interval, Point};

/// The 95 % quantile of chi-square with one degree of freedom.
const CHI_SQUARE_95: f64 = 3.841_458_820_694_124;

/// A 95 % interval.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Confidence {
    /// Lower end.
    pub low: f64,
    /// Upper end; infinite where the points do not bound it.
    pub high: f64,
    /// Method.
    pub method: IntervalMethod,
}

/// Method of an interval.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IntervalMethod {
    /// Estimate plus and minus t standard errors.
    Wald,
    /// Profile likelihood, cut at the bounds.
    Profile,
}

impl IntervalMethod {
    /// Name in files.
    pub fn name(self) -> &'static str {
        match self {
            IntervalMethod::Wald => "wald",
            IntervalMethod::Profile => "profile",
        }
    }
}

/// Returns the intervals of a fit's parameters, in the order of [`Fit::estimates`]; `None` without degrees of freedom.
pub fn confidence(fit: &Fit, points: &[Point]) -> Vec<Option<Confidence>> {
    let Some((variance, df)) = fit.error else { return vec![None; fit.estimates().len()] };

    let mut bounds = vec![LAMBDA_BOUNDS];
    for parameter in fit.law.curve.shape() {
        bounds.push(Bounds { low: parameter.low, high: parameter.high });
    }

    let estimates = fit.estimates().iter().zip(&bounds);
    let wald: Vec<_> = estimates.map(|(estimate, &bounds)| wald_within(estimate, bounds)).collect();
    if wald.iter().all(Option::is_some) {
        return wald;
    }

    let profile = ProfileLikelihood {
        fit,
        points,
        variance: variance.max(0.0),
        t: t_quantile(0.975, df as f64),
        bounds: &bounds,
        normal_points: Points::new(),
    };
    (0..bounds.len()).map(|index| Some(profile.interval(index))).collect()
}

/// The range of values that a parameter may take.
#[derive(Clone, Copy, Default)]
struct Bounds {
    low: f64,
    high: f64,
}

/// The first parameter of every law is lambda, the throughput of one agent.
const LAMBDA_BOUNDS: Bounds = Bounds { low: 0.0, high: f64::INFINITY };

/// Returns the Wald interval of an estimate, if the interval is finite and within the bounds.
fn wald_within(estimate: &Estimate, bounds: Bounds) -> Option<Confidence> {
    let interval = estimate.interval()?;
    let low = interval.low();
    let high = interval.high();
    let is_within = low >= bounds.low && high <= bounds.high && high.is_finite();
    is_within.then_some(Confidence { low, high, method: IntervalMethod::Wald })
}

/// Returns the 95 % interval of the fitted throughput at `n`, by the delta method over the parameters that are not at a
/// bound. This is a confidence interval for the curve, not a prediction interval for a single measurement. `None`
/// without degrees of freedom.
pub fn of_curve(fit: &Fit, points: &[Point], n: f64) -> Option<Interval> {
    let (variance, df) = fit.error?;
    let theta = fit.theta();
    let [lambda, shape @ ..] = theta;
    let slope = fit.law.curve.slope(n, shape);
    let gradient = [fit.law.curve.speedup(n, shape), lambda * slope[0], lambda * slope[1]];

    // A parameter is left out if the law does not have it, or if it is at a bound.
    let dropped = std::array::from_fn(|index| fit.estimates().get(index).is_none_or(|estimate| estimate.at_bound));
    let solved = solve(&information(fit.law.curve, points, &theta), &gradient, dropped)?;
    let unscaled_variance: f64 = (0..3).map(|index| gradient[index] * solved[index]).sum();
    let half_width = t_quantile(0.975, df as f64) * (variance * unscaled_variance).sqrt();
    half_width.is_finite().then(|| Interval { estimate: fit.throughput(n), half_width })
}

/// The search for the profile likelihood intervals of a fit.
///
/// A parameter is identified by its `index` in `Theta`: 0 is lambda, and 1 and 2 are the shape parameters.
struct ProfileLikelihood<'a> {
    fit: &'a Fit,
    points: &'a [Point],
    /// The residual variance of the fit.
    variance: f64,
    /// The 0.975 quantile of Student's t for the degrees of freedom of the fit.
    t: f64,
    /// The bounds of each parameter that the law has.
    bounds: &'a [Bounds],
    /// Quasi-random standard normal values, from which the critical growth is estimated.
    normal_points: Points,
}

/// The best fit with one parameter fixed.
struct Refit {
    theta: Theta,
    /// The weighted sum of squared residuals.
    rss: f64,
}

/// Greatest number of doublings of the outward step; a parameter that can grow so far has no upper end.
const MOST_DOUBLINGS: usize = 60;
/// Number of bisections of the last step, which give ten decimal digits.
const HALVINGS: usize = 34;
/// Number of nodes between which the critical growth is interpolated linearly.
const NODES: usize = 6;
/// The nodes span this multiple of the distance from the estimate to the interval's end for a critical growth of t^2.
/// The factor is above 1 because the critical growth can exceed t^2 near two bounds at once.
const OVERSHOOT: f64 = 1.2;
/// Without a standard error, the first step is this fraction of the natural scale of the parameter.
const FIRST_STEP_FRACTION: f64 = 0.01;
/// The direction of a search for the lower end of an interval.
const DOWNWARDS: f64 = -1.0;
/// The direction of a search for the upper end of an interval.
const UPWARDS: f64 = 1.0;

impl ProfileLikelihood<'_> {
    /// Returns the interval of one parameter.
    fn interval(&self, index: usize) -> Confidence {
        Confidence {
            low: self.find_end(index, DOWNWARDS),
            high: self.find_end(index, UPWARDS),
            method: IntervalMethod::Profile,
        }
    }

    /// Returns the bounds of a parameter; both are 0 if the law does not have the parameter.
    fn bounds_of(&self, index: usize) -> Bounds {
        self.bounds.get(index).copied().unwrap_or_default()
    }

    /// Returns the end of a parameter's interval within its bounds. `direction` is `DOWNWARDS` or `UPWARDS`.
    fn find_end(&self, index: usize, direction: f64) -> f64 {
        // A first search with the constant critical growth t^2 shows roughly where the end lies.
        let rough_end = self.search_end(index, direction, &|_| self.t * self.t);
        let estimate = self.fit.theta()[index];
        let Bounds { low, high } = self.bounds_of(index);
        let last_node = (estimate + OVERSHOOT * (rough_end - estimate)).clamp(low, high);
        if !last_node.is_finite() {
            return rough_end;
        }

        // The true critical growth is expensive, so the second search interpolates it between a few nodes.
        let span = last_node - estimate;
        let growth_at_nodes: Vec<f64> = (0..NODES)
            .map(|node| self.critical_growth(index, estimate + span * node as f64 / (NODES - 1) as f64))
            .collect();
        self.search_end(index, direction, &|value| interpolate(&growth_at_nodes, (value - estimate) / span))
    }

    /// Returns the critical growth of the sum of squares, in variances, if a parameter is fixed to `value`.
    fn critical_growth(&self, index: usize, value: f64) -> f64 {
        let t_squared = self.t * self.t;
        let theta = self.refit(index, value, self.fit.theta()).theta;
        let is_present: [bool; 3] = std::array::from_fn(|i| i < self.bounds.len());
        let Some(covariance) = self.covariance_at(&theta, is_present) else { return t_squared };

        let low = std::array::from_fn(|i| self.bounds_of(i).low);
        let high = std::array::from_fn(|i| self.bounds_of(i).high);
        let neighbourhood = Neighbourhood { theta, covariance, is_present, low, high };
        match neighbourhood.critical_growth(index, &self.normal_points) {
            // The result assumes a known variance, so it is scaled from chi-square to Student's t.
            Some(growth) => t_squared * growth / CHI_SQUARE_95,
            None => t_squared,
        }
    }

    /// Returns the covariance of the estimates at `theta`; `None` if the information matrix is singular.
    fn covariance_at(&self, theta: &Theta, is_present: [bool; 3]) -> Option<[[f64; 3]; 3]> {
        // The covariance is the variance times the inverse of the information matrix, solved column by column.
        let information = information(self.fit.law.curve, self.points, theta);
        let is_absent = is_present.map(|is_present| !is_present);
        let mut covariance = [[0.0; 3]; 3];
        for column in (0..3).filter(|&column| is_present[column]) {
            let mut right_side = [0.0; 3];
            right_side[column] = self.variance;
            let solved = solve(&information, &right_side, is_absent)?;
            for (row, value) in covariance.iter_mut().zip(solved) {
                row[column] = value;
            }
        }
        Some(covariance)
    }

    /// Finds how far a parameter can move in one direction before the sum of squares grows by more than
    /// `allowed_growth(value)` variances.
    fn search_end(&self, index: usize, direction: f64, allowed_growth: &dyn Fn(f64) -> f64) -> f64 {
        let theta = self.fit.theta();
        let Bounds { low, high } = self.bounds_of(index);
        let bound = if direction < 0.0 { low } else { high };
        let least_rss = self.rss(&theta);
        let is_outside = |value: f64, refit: &Refit| refit.rss > least_rss + self.variance * allowed_growth(value);

        // Step outwards, doubling the step, until a value is outside the interval.
        let mut inside = theta[index];
        let mut theta_inside = theta;
        let mut step = self.first_step(index);
        let mut outside = None;

        for _ in 0..MOST_DOUBLINGS {
            if inside.total_cmp(&bound).is_eq() {
                return bound;
            }
            let next = (inside + direction * step).clamp(low, high);
            let refit = self.refit(index, next, theta_inside);
            if is_outside(next, &refit) {
                outside = Some(next);
                break;
            }
            inside = next;
            theta_inside = refit.theta;
            step *= 2.0;
        }
        let Some(mut outside) = outside else { return bound };

        // Bisect the last step.
        for _ in 0..HALVINGS {
            let middle = f64::midpoint(inside, outside);
            let refit = self.refit(index, middle, theta_inside);
            if is_outside(middle, &refit) {
                outside = middle;
            } else {
                inside = middle;
                theta_inside = refit.theta;
            }
        }
        inside
    }

    /// Fits the law with one parameter fixed to `value`. Searches from `start` and from the original fit, and returns
    /// the better result.
    fn refit(&self, index: usize, value: f64, start: Theta) -> Refit {
        let search_from = |start: Theta| {
            let (theta, rss) = minimise_with_fixed(self.fit.law.curve, self.points, (index, value), start);
            Refit { theta, rss }
        };
        let from_start = search_from(start);
        let from_original = search_from(self.fit.theta());
        if from_original.rss < from_start.rss { from_original } else { from_start }
    }

    /// Returns the weighted sum of squared residuals at `theta`.
    fn rss(&self, theta: &Theta) -> f64 {
        let [lambda, shape @ ..] = *theta;
        let squares = self.points.iter().map(|point| {
            let residual = point.x - lambda * self.fit.law.curve.speedup(point.n, shape);
            point.weight * residual * residual
        });
        squares.sum()
    }

    /// Returns the first outward step: the standard error if there is a usable one, or else a small step.
    fn first_step(&self, index: usize) -> f64 {
        let standard_error = self.fit.estimates().get(index).and_then(|estimate| estimate.se);
        if let Some(se) = standard_error
            && se > 0.0
            && se.is_finite()
        {
            return se;
        }

        // Each step is a hundredth of the natural scale of its parameter. In the Universal Scalability Law, the second
        // shape parameter multiplies roughly the square of the team size.
        let largest_team = self.points.iter().map(|point| point.n).fold(2.0, f64::max);
        match index {
            0 => FIRST_STEP_FRACTION * self.fit.lambda(),
            1 => FIRST_STEP_FRACTION,
            _ => FIRST_STEP_FRACTION / (largest_team * largest_team),
        }
    }
}

/// Interpolates linearly between [`NODES`] evenly spaced values. `fraction` is 0 at the first and 1 at the last.
fn interpolate(nodes: &[f64], fraction: f64) -> f64 {
    let position = (fraction * (NODES - 1) as f64).clamp(0.0, (NODES - 1) as f64);
    // `fraction` can be 0/0 if all nodes coincide.
    let below = (if position.is_nan() { 0 } else { position as usize }).min(NODES - 2);
    let weight = (position - below as f64).clamp(0.0, 1.0);
    nodes[below] + weight * (nodes[below + 1] - nodes[below])
}
