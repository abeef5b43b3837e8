//! Bootstrap interval of the peak of a curve.
//!
//! The measurements are resampled many times, and the law is fitted to each resample. The interval spans the middle
//! 95 % of the team sizes at which these fitted curves peak.
//!
//! B. Efron and R. J. Tibshirani, "An Introduction to the Bootstrap", Chapman and Hall 1993. Draws are keyed by seed,
//! resample and team size, so the same data and seed give the same interval everywhere.

use crate::engine::math::exp;
use crate::engine::{Keys, Purpose, key_of};
use crate::scaling::regression::least_squares::{information, minimise_near, solve};
use crate::scaling::sample::SizeGroup;
use crate::scaling::shapes::contest::ShapeContest;
use crate::scaling::stats;
use crate::scaling::tails::{normal_upper, t_quantile};
use crate::scaling::{Fit, Point, Sample};

/// Resampling method.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Resampling {
    /// Draws from the repetitions at every team size, with replacement.
    Replications,
    /// Draws means from normal distributions with the standard errors of the repetitions. Used if repetitions are few,
    /// or if only their mean and deviation are known.
    Normal,
    /// Draws from the residuals around the fitted curve. Used if nothing was repeated.
    Residuals,
}

impl Resampling {
    /// Name in files.
    pub fn name(self) -> &'static str {
        match self {
            Resampling::Replications => "replications",
            Resampling::Normal => "normal",
            Resampling::Residuals => "residuals",
        }
    }
}

/// A 95 % interval of the team size with the greatest throughput.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct PeakInterval {
    /// Lower end, at least 1.
    pub low: f64,
    /// Upper end; infinite if too many resamples have no peak (one in forty, or fewer for small samples).
    pub high: f64,
    /// Resampling method.
    pub method: Resampling,
    /// Number of resamples.
    pub resamples: u32,
}

/// Repetitions are resampled only if every team size has at least this many.
const ENOUGH_RUNS: usize = 5;
/// The greatest throughput of a resample, which is also the greatest that a fit accepts.
const MAX_THROUGHPUT: f64 = 1e50;

/// Returns the 95 % interval of the peak of `fit`; `None` if the fit has no degrees of freedom left or `resamples` is
/// 0.
pub fn peak(fit: &Fit, sample: &Sample, seed: u64, resamples: u32) -> Option<PeakInterval> {
    let (_variance, df) = fit.error?;
    let method = if sample.groups.iter().all(|group| group.values.len() >= ENOUGH_RUNS) {
        Resampling::Replications
    } else if sample.is_repeated() {
        Resampling::Normal
    } else {
        Resampling::Residuals
    };

    let resampler = Resampler::new(fit, sample, method);
    let mut peaks: Vec<f64> =
        (0..resamples).map(|resample| resampler.resampled_peak(&Keys::new(seed, u64::from(resample)))).collect();
    peaks.sort_by(f64::total_cmp);

    // With few degrees of freedom the percentiles move outwards, as t is wider than the normal distribution. T. C.
    // Hesterberg, "What Teachers Should Know About the Bootstrap", The American Statistician 69(4), 2015, section 4.
    let tail = normal_upper(t_quantile(0.975, df as f64));
    let mut low = nearest_rank(&peaks, tail)?;
    let mut high = nearest_rank(&peaks, 1.0 - tail)?;

    // A handful of residuals has no tails, and cannot show whether errors grow with the value. The interval is
    // therefore widened to cover the interval that relative errors would give.
    if method == Resampling::Residuals
        && let Some([relative_low, relative_high]) = peak_interval_for_relative_errors(fit, sample)
    {
        low = low.min(relative_low.max(1.0));
        high = high.max(relative_high);
    }
    Some(PeakInterval { low, high, method, resamples })
}

/// Returns the quantile of sorted values by nearest rank, because interpolation towards infinity is not possible.
fn nearest_rank(sorted: &[f64], share: f64) -> Option<f64> {
    let rank = share * sorted.len().saturating_sub(1) as f64;
    sorted.get(rank.round() as usize).copied()
}

/// Returns the 95 % interval of the peak of the Universal Scalability Law (USL), assuming that errors are proportional
/// to the throughput. Uses the delta method on the logarithm of the peak. `None` for other laws.
fn peak_interval_for_relative_errors(fit: &Fit, sample: &Sample) -> Option<[f64; 2]> {
    // `ShapeContest` is used only for its points, which are weighted by their relative errors.
    let contest = ShapeContest::new(sample);
    let refit = crate::scaling::fit::fit(fit.law, contest.points()).ok()?;
    if refit.law.name != "usl" {
        return None;
    }
    let peak = refit.peak()?.n;
    let [sigma, kappa] = refit.shape();
    let (variance, df) = refit.error?;

    // The peak is sqrt((1 - sigma) / kappa). This is the gradient of its logarithm by lambda, sigma and kappa.
    let gradient = [0.0, -0.5 / (1.0 - sigma), -0.5 / kappa];
    let information_matrix = information(refit.law.curve, contest.points(), &refit.theta());
    let no_parameter_dropped = [false; 3];
    let solved = solve(&information_matrix, &gradient, no_parameter_dropped)?;
    let unscaled_variance: f64 = gradient.iter().zip(solved).map(|(a, b)| a * b).sum();

    let factor = exp(t_quantile(0.975, df as f64) * (variance * unscaled_variance).sqrt());
    factor.is_finite().then_some([peak / factor, peak * factor])
}

/// Draws resamples of a sample to which a law was fitted.
struct Resampler<'a> {
    sample: &'a Sample,
    fit: &'a Fit,
    method: Resampling,
    /// The weighted residuals of the fit, centred on 0 and widened to the size of the true errors.
    residuals: Vec<f64>,
}

impl<'a> Resampler<'a> {
    fn new(fit: &'a Fit, sample: &'a Sample, method: Resampling) -> Resampler<'a> {
        let fit_residuals: Vec<f64> =
            sample.points.iter().map(|point| (point.x - fit.throughput(point.n)) * point.weight.sqrt()).collect();
        let mean = stats::mean(fit_residuals.iter().copied()).unwrap_or(0.0);
        // The fit follows the points, so residuals are smaller than errors.
        let correction = (fit_residuals.len() as f64 / fit.df.max(1) as f64).sqrt();
        Resampler {
            sample,
            fit,
            method,
            residuals: fit_residuals.iter().map(|residual| (residual - mean) * correction).collect(),
        }
    }

    /// Fits the law to one resample, and returns the team size of the peak; infinite if the curve has no peak.
    fn resampled_peak(&self, keys: &Keys) -> f64 {
        let mut points = Vec::with_capacity(self.sample.points.len());
        for (index, (point, group)) in self.sample.points.iter().zip(&self.sample.groups).enumerate() {
            points.push(Point { x: self.draw_throughput(keys, index, point, group), ..*point });
        }

        let curve = self.fit.law.curve;
        let [_, shape @ ..] = minimise_near(curve, &points, self.fit.theta());
        curve.peak(shape).map_or(f64::INFINITY, |n| n.max(1.0))
    }

    /// Draws a new throughput for the point at `index`, whose measurements are in `group`.
    fn draw_throughput(&self, keys: &Keys, index: usize, point: &Point, group: &SizeGroup) -> f64 {
        let mut stream = keys.stream(Purpose::Choice, key_of("bootstrap").wrapping_add(index as u64));
        let throughput = match self.method {
            Resampling::Replications => {
                let runs = group.values.len();
                let drawn = (0..runs).map(|_| group.values[stream.below(runs as u32) as usize]);
                let mean = drawn.sum::<f64>() / runs as f64;
                // The variance of means of resamples is smaller than that of samples, by (n - 1)/n.
                let correction = (runs as f64 / (runs - 1).max(1) as f64).sqrt();
                self.sample.kind.convert(group.n, group.mean + (mean - group.mean) * correction)
            }
            Resampling::Normal => {
                // In a weighted sample a weight is the inverse of the variance of the mean.
                point.x + stream.normal() / point.weight.sqrt()
            }
            Resampling::Residuals => {
                let value = self.residuals[stream.below(self.residuals.len() as u32) as usize];
                self.fit.throughput(point.n) + value / point.weight.sqrt()
            }
        };

        // Noise may make a small mean negative, so the draw is clamped. A draw that is not finite is replaced by the
        // measured throughput.
        if throughput.is_finite() { throughput.clamp(0.0, MAX_THROUGHPUT) } else { point.x }
    }
}
