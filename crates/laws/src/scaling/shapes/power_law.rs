//! Growth as a power of the team size: the least-squares line of ln(value) on ln(n).

use crate::engine::math::{exp, ln, pow};
use crate::scaling::resample::Ranged;
use crate::scaling::tails::{f_upper, t_quantile};

/// The significance level of the test for lack of fit.
const SIGNIFICANCE: f64 = 0.01;
/// A power is accepted despite that test if the logarithm of every mean is this near to it, which is about 10 %.
const LOG_TOLERANCE: f64 = 0.1;
/// A floor on a sum of squares that is used as a divisor, for values that fit exactly.
const MIN_SQUARES: f64 = 1e-18;

/// A power of the team size, fitted to measurements.
#[derive(Clone, Debug)]
pub struct PowerLaw {
    /// The exponent, with its 95 % interval.
    pub exponent: Ranged,
    /// The p-value of the test for lack of fit; `None` for three sizes without repeated runs.
    pub lack_of_fit: Option<f64>,
    /// Each team size with the geometric mean of its values, ascending.
    pub means: Vec<(f64, f64)>,
    /// The number of measurements.
    pub runs: usize,
    /// The mean of ln(n).
    mean_log_size: f64,
    /// The mean of ln(value).
    mean_log_value: f64,
    /// The sum of the squared deviations of ln(n).
    log_size_squares: f64,
    /// The standard deviation of the residuals times the quantile of t.
    margin: f64,
}

impl PowerLaw {
    /// Fits positive (team size, value) pairs. Returns `None` for fewer than three team sizes.
    pub fn fit(pairs: &[(f64, f64)]) -> Option<PowerLaw> {
        let mut sorted = pairs.to_vec();
        sorted.sort_by(|(n, _), (other_n, _)| n.total_cmp(other_n));
        let groups: Vec<&[(f64, f64)]> = sorted.chunk_by(|(n, _), (other_n, _)| n.total_cmp(other_n).is_eq()).collect();
        if groups.len() < 3 {
            return None;
        }

        // Ordinary least squares on the centred logarithms: x for the team size, and y for the value.
        let runs = sorted.len() as f64;
        let mean_log_size = sorted.iter().map(|&(n, _)| ln(n)).sum::<f64>() / runs;
        let mean_log_value = mean_log(&sorted);
        let points: Vec<(f64, f64)> =
            sorted.iter().map(|&(n, value)| (ln(n) - mean_log_size, ln(value) - mean_log_value)).collect();
        let log_size_squares: f64 = points.iter().map(|(x, _)| x * x).sum();
        let slope = points.iter().map(|(x, y)| x * y).sum::<f64>() / log_size_squares;

        let residuals: Vec<(f64, f64)> = points.iter().map(|&(x, y)| (x, y - slope * x)).collect();
        let squares: f64 = residuals.iter().map(|(_, error)| error * error).sum();
        let margin = t_quantile(0.975, runs - 2.0) * (squares / (runs - 2.0)).sqrt();
        let half_width = margin / log_size_squares.sqrt();

        let rival = RivalModel::new(&groups, &residuals, squares, log_size_squares);
        Some(PowerLaw {
            exponent: Ranged { estimate: slope, low: slope - half_width, high: slope + half_width },
            lack_of_fit: rival.test_against_line(squares, runs),
            means: groups.iter().copied().map(size_and_geometric_mean).collect(),
            runs: sorted.len(),
            mean_log_size,
            mean_log_value,
            log_size_squares,
            margin,
        })
    }

    /// Returns false if the values clearly follow no single power.
    pub fn fits(&self) -> bool {
        self.lack_of_fit.is_none_or(|p| p >= SIGNIFICANCE)
            || self.means.iter().all(|&(n, mean)| ln(mean / self.at(n).estimate).abs() <= LOG_TOLERANCE)
    }

    /// Returns the typical value at a team size, with its 95 % interval.
    pub fn at(&self, n: f64) -> Ranged {
        let x = ln(n) - self.mean_log_size;
        let y = self.mean_log_value + self.exponent.estimate * x;
        let half_width = self.margin * (1.0 / self.runs as f64 + x * x / self.log_size_squares).sqrt();
        Ranged { estimate: exp(y), low: exp(y - half_width), high: exp(y + half_width) }
    }

    /// Returns the factor by which the value grows when the team doubles.
    pub fn doubling(&self) -> f64 {
        pow(2.0, self.exponent.estimate)
    }

    /// Returns (smaller size, larger size, exponent between them) for each pair of neighbouring team sizes.
    pub fn steps(&self) -> Vec<(f64, f64, f64)> {
        let neighbours = self.means.iter().zip(self.means.iter().skip(1));
        neighbours.map(|(&(from, before), &(to, after))| (from, to, ln(after / before) / ln(to / from))).collect()
    }
}

/// A model of the logarithms that has more parameters than the straight line.
struct RivalModel {
    /// The sum of the squared residuals.
    squares: f64,
    parameters: f64,
}

impl RivalModel {
    /// Fits a free mean for each team size, or a parabola if no size has repeated runs.
    ///
    /// `groups` holds the (team size, value) pairs of each size, and `residuals` the line's (x, residual) pairs.
    fn new(groups: &[&[(f64, f64)]], residuals: &[(f64, f64)], line_squares: f64, log_size_squares: f64) -> RivalModel {
        let has_repetitions = residuals.len() > groups.len();
        if has_repetitions {
            let squares = groups.iter().copied().map(squares_around_mean_log).sum();
            RivalModel { squares, parameters: groups.len() as f64 }
        } else {
            RivalModel { squares: line_squares - explained_by_curvature(residuals, log_size_squares), parameters: 3.0 }
        }
    }

    /// Returns the p-value of the F test against the line; `None` if this model leaves no degree of freedom.
    fn test_against_line(&self, line_squares: f64, runs: f64) -> Option<f64> {
        let extra_parameters = self.parameters - 2.0;
        let residual_df = runs - self.parameters;
        let gain_per_parameter = (line_squares - self.squares).max(0.0) / extra_parameters;
        let residual_variance = self.squares.max(MIN_SQUARES) / residual_df;
        (residual_df > 0.0).then(|| f_upper(gain_per_parameter / residual_variance, extra_parameters, residual_df))
    }
}

/// Summarises the (team size, value) pairs of one team size.
fn size_and_geometric_mean(pairs: &[(f64, f64)]) -> (f64, f64) {
    let (n, _) = pairs[0];
    (n, exp(mean_log(pairs)))
}

/// Returns the mean logarithm of the values of (team size, value) pairs.
fn mean_log(pairs: &[(f64, f64)]) -> f64 {
    pairs.iter().map(|&(_, value)| ln(value)).sum::<f64>() / pairs.len() as f64
}

fn squares_around_mean_log(pairs: &[(f64, f64)]) -> f64 {
    let mean = mean_log(pairs);
    pairs.iter().map(|&(_, value)| (ln(value) - mean) * (ln(value) - mean)).sum()
}

/// Returns the sum of squares that a quadratic term removes from the (x, residual) pairs of a line. The x values are
/// centred, and `log_size_squares` is the sum of their squares.
fn explained_by_curvature(residuals: &[(f64, f64)], log_size_squares: f64) -> f64 {
    // `curvature` is x^2 minus its own regression line on x, so it can be fitted independently of the line.
    let slope_of_square = residuals.iter().map(|(x, _)| x * x * x).sum::<f64>() / log_size_squares;
    let mean_square = log_size_squares / residuals.len() as f64;
    let curvature = |x: f64| x * x - slope_of_square * x - mean_square;
    let cross_products: f64 = residuals.iter().map(|&(x, error)| curvature(x) * error).sum();
    let curvature_squares: f64 = residuals.iter().map(|&(x, _)| curvature(x) * curvature(x)).sum();
    cross_products * cross_products / curvature_squares
}
