//! Weighted least squares of X(n) = lambda S(n) within bounds, by the method of Levenberg and Marquardt.
//!
//! X is the throughput of n agents, lambda the throughput of one agent, and S the speedup that the law gives. All
//! arrays have three entries: lambda and at most two shape parameters. In formulas, J is the Jacobian of the curve, W
//! holds the weights of the points, and r the residuals.
//!
//! In each step, the parameters that are at a bound and would cross it are held in place (the active set). The other
//! parameters move, and are then clamped to their bounds.

use crate::scaling::{Point, ScalingLaw, Shape};

/// The parameters of a curve: lambda, then the shape parameters.
pub(crate) type Theta = [f64; 3];

/// A symmetric matrix over the parameters.
pub(crate) type Matrix = [[f64; 3]; 3];

/// Greatest number of steps: with large residuals the method takes many small steps along a valley.
const MAX_STEPS: usize = 1000;
/// Greatest number of trials of one step, each with more damping.
const MAX_TRIALS: usize = 40;
/// The damping of the first trial of a search.
const INITIAL_DAMPING: f64 = 1e-3;
/// Every trial multiplies the damping by this factor, whether or not the trial is accepted.
const DAMPING_GROWTH: f64 = 8.0;
/// An accepted step then divides the damping by this factor, so a success at the first trial divides it by 16 overall.
const DAMPING_DECAY: f64 = 128.0;
const MIN_DAMPING: f64 = 1e-12;
/// The relative growth of the sum of squares that counts as rounding. Near the minimum, all trials differ this little.
const ROUNDING_TOLERANCE: f64 = 1e-14;
/// A step is negligible if it changes no parameter by more than this fraction.
const STEP_TOLERANCE: f64 = 1e-10;
/// Changes of a shape parameter are measured relative to at least this value.
const MIN_SHAPE_SCALE: f64 = 1e-6;
/// A Cholesky pivot of at most this fraction of its diagonal entry counts as zero.
const PIVOT_TOLERANCE: f64 = 1e-15;

/// Minimum of the sum of squares.
pub(crate) struct Minimum {
    /// Parameters at the minimum.
    pub(crate) theta: Theta,
    /// True for each parameter that is absent or ended at a bound. Such a parameter is left out of the variances.
    pub(crate) dropped: [bool; 3],
    /// The weighted sum of squared residuals.
    pub(crate) rss: f64,
    /// Diagonal of the inverse of J'WJ over the kept parameters: their variances divided by the residual variance.
    pub(crate) unscaled_variance: Theta,
}

/// Returns the best minimum over all starting points of the law.
pub(crate) fn minimise(law: &dyn ScalingLaw, points: &[Point]) -> Minimum {
    let problem = LeastSquares::new(law, points);
    let mut best = ScoredParameters { theta: [0.0; 3], rss: f64::INFINITY };
    for shape in law.starts(largest_team(points)).into_iter().chain(law.start_from_points(points)) {
        let found = problem.descend(problem.with_best_lambda(shape));
        if found.rss < best.rss {
            best = found;
        }
    }

    let ScoredParameters { theta, rss } = best;
    let (normal, _) = problem.normal_equations(&theta);
    let dropped = problem.at_bounds(&theta);

    let mut unscaled_variance = [0.0; 3];
    for index in (0..3).filter(|&index| !dropped[index]) {
        let mut unit = [0.0; 3];
        unit[index] = 1.0;
        // A direction that the points do not determine has no solution: its variance is infinite.
        unscaled_variance[index] = solve(&normal, &unit, dropped).map_or(f64::INFINITY, |column| column[index]);
    }
    Minimum { theta, dropped, rss, unscaled_variance }
}

/// Returns the minimum with one parameter fixed to a value, searched for from `start`, and its sum of squares.
pub(crate) fn minimise_with_fixed(
    law: &dyn ScalingLaw,
    points: &[Point],
    (index, value): (usize, f64),
    mut start: Theta,
) -> (Theta, f64) {
    let mut problem = LeastSquares::new(law, points);
    problem.low[index] = value;
    problem.high[index] = value;
    start[index] = value;
    let ScoredParameters { theta, rss } = problem.descend(start);
    (theta, rss)
}

/// Returns the minimum near `start`, which is an earlier fit to similar points.
pub(crate) fn minimise_near(law: &dyn ScalingLaw, points: &[Point], start: Theta) -> Theta {
    let problem = LeastSquares::new(law, points);
    let warm = problem.descend(start);

    // A parameter may be stuck at a bound of the earlier fit, so search again from the law's second starting point.
    let [_, second_start, ..] = law.starts(largest_team(points));
    let cold = problem.descend(problem.with_best_lambda(second_start));
    if cold.rss < warm.rss { cold.theta } else { warm.theta }
}

/// Returns the information matrix J'WJ at `theta`, regardless of bounds. The covariance is its inverse times the
/// residual variance.
pub(crate) fn information(law: &dyn ScalingLaw, points: &[Point], theta: &Theta) -> Matrix {
    let (matrix, _) = LeastSquares::new(law, points).normal_equations(theta);
    matrix
}

fn largest_team(points: &[Point]) -> f64 {
    points.iter().map(|point| point.n).fold(1.0, f64::max)
}

/// Parameters with their weighted sum of squared residuals.
#[derive(Clone, Copy)]
struct ScoredParameters {
    theta: Theta,
    rss: f64,
}

/// The problem of fitting a law to points, with each parameter between `low` and `high`.
struct LeastSquares<'a> {
    law: &'a dyn ScalingLaw,
    points: &'a [Point],
    low: Theta,
    high: Theta,
}

impl<'a> LeastSquares<'a> {
    fn new(law: &'a dyn ScalingLaw, points: &'a [Point]) -> LeastSquares<'a> {
        // The bounds of an absent parameter fix it to 0.
        let mut low = [0.0; 3];
        let mut high = [f64::INFINITY, 0.0, 0.0];
        for (index, parameter) in law.shape().iter().enumerate() {
            low[index + 1] = parameter.low;
            high[index + 1] = parameter.high;
        }
        LeastSquares { law, points, low, high }
    }

    /// Completes a shape with the best lambda for it, which is a linear regression through the origin.
    fn with_best_lambda(&self, shape: Shape) -> Theta {
        let mut cross_products = 0.0;
        let mut squares = 0.0;
        for point in self.points {
            let speedup = self.law.speedup(point.n, shape);
            cross_products += point.weight * point.x * speedup;
            squares += point.weight * speedup * speedup;
        }
        [cross_products / squares, shape[0], shape[1]]
    }

    /// Takes steps from `start` until they become negligible or no step is accepted.
    fn descend(&self, start: Theta) -> ScoredParameters {
        let mut current = ScoredParameters { theta: start, rss: self.rss(&start) };
        let mut damping = INITIAL_DAMPING;
        for _ in 0..MAX_STEPS {
            let Some(next) = self.step(&current, &mut damping) else { break };
            let has_converged = is_negligible_step(&current.theta, &next.theta);
            current = next;
            if has_converged {
                break;
            }
            damping = (damping / DAMPING_DECAY).max(MIN_DAMPING);
        }
        current
    }

    /// Takes one step, raising the damping until the sum of squares does not grow. `None` if all trials fail.
    fn step(&self, from: &ScoredParameters, damping: &mut f64) -> Option<ScoredParameters> {
        let (normal, gradient) = self.normal_equations(&from.theta);
        let held = self.held_at_bounds(&from.theta, &gradient);
        for _ in 0..MAX_TRIALS {
            let mut damped = normal;
            for (index, row) in damped.iter_mut().enumerate() {
                row[index] *= 1.0 + *damping;
            }
            *damping *= DAMPING_GROWTH;

            let Some(step) = solve(&damped, &gradient, held) else { continue };
            let theta = self.add_within_bounds(&from.theta, &step);
            let rss = self.rss(&theta);
            if rss <= from.rss * (1.0 + ROUNDING_TOLERANCE) {
                return Some(ScoredParameters { theta, rss });
            }
        }
        None
    }

    /// Returns the weighted sum of squared residuals.
    fn rss(&self, theta: &Theta) -> f64 {
        let [lambda, shape @ ..] = *theta;
        let squares = self.points.iter().map(|point| {
            let residual = point.x - lambda * self.law.speedup(point.n, shape);
            point.weight * residual * residual
        });
        squares.sum()
    }

    /// Returns J'WJ and the gradient J'Wr, which points towards a smaller sum of squares.
    fn normal_equations(&self, theta: &Theta) -> (Matrix, Theta) {
        let [lambda, shape @ ..] = *theta;
        let mut normal = [[0.0; 3]; 3];
        let mut gradient = [0.0; 3];
        for point in self.points {
            let speedup = self.law.speedup(point.n, shape);
            let slope = self.law.slope(point.n, shape);
            let jacobian_row = [speedup, lambda * slope[0], lambda * slope[1]];
            let residual = point.x - lambda * speedup;
            for i in 0..3 {
                gradient[i] += point.weight * jacobian_row[i] * residual;
                for j in 0..3 {
                    normal[i][j] += point.weight * jacobian_row[i] * jacobian_row[j];
                }
            }
        }
        (normal, gradient)
    }

    /// Marks the parameters that are at a bound.
    fn at_bounds(&self, theta: &Theta) -> [bool; 3] {
        std::array::from_fn(|index| theta[index] <= self.low[index] || theta[index] >= self.high[index])
    }

    /// Marks the parameters that are at a bound and whose gradient does not point inwards.
    fn held_at_bounds(&self, theta: &Theta, gradient: &Theta) -> [bool; 3] {
        std::array::from_fn(|index| {
            let is_held_low = theta[index] <= self.low[index] && gradient[index] <= 0.0;
            let is_held_high = theta[index] >= self.high[index] && gradient[index] >= 0.0;
            is_held_low || is_held_high
        })
    }

    fn add_within_bounds(&self, theta: &Theta, step: &Theta) -> Theta {
        std::array::from_fn(|index| (theta[index] + step[index]).clamp(self.low[index], self.high[index]))
    }
}

/// Returns true if a step is negligible relative to the parameters. Shape parameters may be 0, so their scale has a
/// floor.
fn is_negligible_step(from: &Theta, to: &Theta) -> bool {
    let scale = [to[0], to[1].max(MIN_SHAPE_SCALE), to[2].max(MIN_SHAPE_SCALE)];
    (0..3).all(|index| (to[index] - from[index]).abs() <= STEP_TOLERANCE * scale[index])
}

/// Solves `matrix` x = `right` over the entries that are not dropped, by Cholesky; dropped entries are 0. `None` if the
/// matrix is not positive definite to working precision.
pub(crate) fn solve(matrix: &Matrix, right: &Theta, dropped: [bool; 3]) -> Option<Theta> {
    let mut lower = [[0.0; 3]; 3];
    let mut x = [0.0; 3];
    let kept = |index: &usize| !dropped[*index];

    // Factorise, and substitute forwards.
    for i in (0..3).filter(kept) {
        for j in (0..=i).filter(kept) {
            let known_terms: f64 = (0..j).map(|k| lower[i][k] * lower[j][k]).sum();
            let residual = matrix[i][j] - known_terms;
            if i != j {
                lower[i][j] = residual / lower[j][j];
            } else if residual > PIVOT_TOLERANCE * matrix[i][i] {
                lower[i][i] = residual.sqrt();
            } else {
                return None;
            }
        }
        let known_terms: f64 = (0..i).map(|k| lower[i][k] * x[k]).sum();
        x[i] = (right[i] - known_terms) / lower[i][i];
    }

    // Substitute backwards.
    for i in (0..3).rev().filter(kept) {
        let known_terms: f64 = (i + 1..3).map(|k| lower[k][i] * x[k]).sum();
        x[i] = (x[i] - known_terms) / lower[i][i];
    }
    Some(x)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn solver_sets_dropped_unknowns_to_zero_and_solves_for_the_rest() {
        let matrix = [[4.0, 2.0, 1.0], [2.0, 5.0, 3.0], [1.0, 3.0, 6.0]];
        let x = solve(&matrix, &[7.0, 10.0, 10.0], [false; 3]).expect("positive definite");
        assert!(x.iter().all(|value| (value - 1.0).abs() < 1e-14), "{x:?}");
        let x = solve(&matrix, &[5.0, 10.0, 7.0], [false, true, false]).expect("positive definite");
        assert!((x[0] - 1.0).abs() < 1e-14 && x[1] == 0.0 && (x[2] - 1.0).abs() < 1e-14, "{x:?}");
        assert_eq!(solve(&[[1.0; 3]; 3], &[1.0; 3], [false; 3]), None);
    }
}
