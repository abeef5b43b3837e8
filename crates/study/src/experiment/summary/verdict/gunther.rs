//! Gunther's law on one curve. A *prediction* is fitted to the smaller teams and tested on the larger ones. The *fit*
//! uses all teams: it gives the parameters, and is never called a prediction.
//!
//! The law counts workers, so all leads are left out. Its kappa is 0 unless the curve has evidence of one.

use crate::engine::ROUNDING_ERROR;
use crate::experiment::summary::law_test::{HOLDS_WITHIN, LawOutcome, LawTest};
use crate::experiment::summary::points::PointStore;
use crate::experiment::summary::verdict::JudgedTeam;
use crate::experiment::summary::verdict::coherency::{allows_kappa, is_seen_to_fall, may_hide_kappa};
use crate::experiment::sweep::law_fits::{TimeScatter, sample_of};
use crate::scaling::shapes::trend::DECLINE;
use crate::scaling::{Estimate, Fit, Point, PureError, Ranged, fit, law, usl};
use crate::scenario::Leads;

/// The law has three parameters, so a prediction needs this many smaller teams.
const FEWEST_SIZES_TO_PREDICT: usize = 3;
/// A fit needs one more team, or it would pass through every speedup.
const FEWEST_SIZES_TO_FIT: usize = FEWEST_SIZES_TO_PREDICT + 1;
/// A parameter counts as zero if it accounts for less than this share of the largest team's time.
const NEGLIGIBLE_SHARE: f64 = 0.005;

/// Gunther's law with its parameters.
#[derive(Clone, Copy)]
pub struct GuntherLaw {
    /// The speedup of one worker.
    pub lambda: f64,
    /// The coefficient of contention.
    pub sigma: f64,
    /// The coefficient of coherency, the cost of keeping pairs of workers in step.
    pub kappa: f64,
    leads: Leads,
}

impl GuntherLaw {
    /// Returns `None` for a team without a worker.
    pub fn speedup(&self, agents: f64) -> Option<f64> {
        let workers = self.leads.workers_at(agents);
        (workers >= 1.0).then(|| self.speedup_of_workers(workers))
    }

    /// Returns the smallest team that has a worker, which is where the law starts.
    pub fn smallest_team(&self) -> u32 {
        self.leads.smallest_team(1)
    }

    fn speedup_of_workers(&self, workers: f64) -> f64 {
        usl::throughput(self.lambda, self.sigma, self.kappa, workers)
    }

    /// Returns true if the law is clearly below its maximum at this many workers.
    fn has_fallen_at(&self, workers: f64) -> bool {
        usl::peak(self.sigma, self.kappa).is_some_and(|peak| {
            let highest = self.speedup_of_workers(peak.clamp(1.0, workers));
            self.speedup_of_workers(workers) < (1.0 - DECLINE) * highest
        })
    }

    fn test(&self, teams: &[JudgedTeam]) -> Option<LawTest> {
        LawTest::new(teams.iter().map(|team| (team.agents, team.speedup, self.speedup_of_workers(team.workers.into()))))
    }
}

/// The law as least squares give it, with the 95 % intervals of the parameters that are not at a bound.
#[derive(Clone, Copy)]
struct LeastSquares {
    law: GuntherLaw,
    sigma_interval: Option<(f64, f64)>,
    kappa_interval: Option<(f64, f64)>,
    statistics: FitStatistics,
}

/// What least squares say about a fit besides its parameters. The arrays hold lambda, sigma and kappa.
#[derive(Clone, Copy)]
pub struct FitStatistics {
    pub standard_errors: [Option<f64>; 3],
    pub is_at_bound: [bool; 3],
    pub lambda_interval: Option<(f64, f64)>,
    pub rss: f64,
    pub df: usize,
    pub aicc: Option<f64>,
}

impl FitStatistics {
    /// A fit without a kappa has it at its bound of 0.
    fn new(fitted: &Fit) -> FitStatistics {
        let estimates: [Option<&Estimate>; 3] = std::array::from_fn(|index| fitted.estimates().get(index));
        FitStatistics {
            standard_errors: estimates.map(|estimate| estimate?.se),
            is_at_bound: estimates.map(|estimate| estimate.is_none_or(|estimate| estimate.at_bound)),
            lambda_interval: fitted.intervals()[0],
            rss: fitted.rss,
            df: fitted.df,
            aicc: fitted.aicc,
        }
    }
}

impl LeastSquares {
    fn with_kappa(points: &[Point], scatter: PureError, leads: Leads) -> Option<LeastSquares> {
        let fitted = fit_law("usl", points, scatter)?;
        let [sigma, kappa] = fitted.shape();
        let intervals = fitted.intervals();
        Some(LeastSquares {
            law: GuntherLaw { lambda: fitted.lambda(), sigma, kappa, leads },
            sigma_interval: intervals[1],
            kappa_interval: intervals[2],
            statistics: FitStatistics::new(&fitted),
        })
    }

    /// With a kappa of 0, the law is Amdahl's, and sigma is one minus the parallel fraction.
    fn without_kappa(points: &[Point], scatter: PureError, leads: Leads) -> Option<LeastSquares> {
        let fitted = fit_law("amdahl", points, scatter)?;
        let [parallel_fraction, _] = fitted.shape();
        Some(LeastSquares {
            law: GuntherLaw { lambda: fitted.lambda(), sigma: 1.0 - parallel_fraction, kappa: 0.0, leads },
            sigma_interval: fitted.intervals()[1].map(|(low, high)| (1.0 - high, 1.0 - low)),
            kappa_interval: Some((0.0, 0.0)),
            statistics: FitStatistics::new(&fitted),
        })
    }
}

fn fit_law(name: &str, points: &[Point], scatter: PureError) -> Option<Fit> {
    fit::fit_means(law(name)?, points, scatter).ok()
}

/// Returns the teams without one that consists of its lead alone.
fn with_workers(teams: &[JudgedTeam]) -> &[JudgedTeam] {
    &teams[teams.partition_point(|team| team.workers == 0)..]
}

/// Counts the different numbers of workers. In a hierarchy, a further agent may become the lead of a new group.
fn count_sizes(teams: &[JudgedTeam]) -> usize {
    teams.chunk_by(|a, b| a.workers == b.workers).count()
}

/// Gunther's law as fitted to the teams up to half the largest size.
#[derive(Clone, Copy)]
pub struct GuntherPrediction {
    pub law: GuntherLaw,
    /// The smallest team to which the law was fitted.
    pub from: u32,
    /// The largest team to which the law was fitted.
    pub up_to: u32,
    /// How well the law predicts the larger teams.
    pub test: LawTest,
    /// The largest absolute error of a guess that needs no law: that the larger teams are as fast as `up_to` agents.
    pub guess_error: f64,
}

impl GuntherPrediction {
    pub(super) fn new(store: &PointStore, teams: &[JudgedTeam], leads: Leads) -> Option<GuntherPrediction> {
        let teams = with_workers(teams);
        let largest = teams.last()?;
        let (smaller, larger) = teams.split_at(teams.partition_point(|team| team.agents <= largest.agents / 2));
        if count_sizes(smaller) < FEWEST_SIZES_TO_PREDICT {
            return None;
        }

        let points: Vec<Point> =
            smaller.iter().map(|team| Point::new(team.workers.into(), team.speedup.estimate)).collect();
        let mut law = LeastSquares::with_kappa(&points, PureError::default(), leads)?.law;
        // A kappa that only bends the curve improves the prediction, but a fall needs evidence.
        if law.has_fallen_at(largest.workers.into()) && !allows_kappa(store, smaller) {
            law = LeastSquares::without_kappa(&points, PureError::default(), leads)?.law;
        }

        let last_fitted = smaller.last()?;
        let guess = LawTest::new(larger.iter().map(|team| (team.agents, team.speedup, last_fitted.speedup.estimate)))?;
        Some(GuntherPrediction {
            law,
            from: smaller[0].agents,
            up_to: last_fitted.agents,
            test: law.test(larger)?,
            guess_error: guess.error().abs(),
        })
    }

    /// Returns the predicted speedup of a team; `None` for a size to which the law was fitted.
    pub fn speedup(&self, agents: u32) -> Option<f64> {
        if agents > self.up_to { self.law.speedup(agents.into()) } else { None }
    }
}

/// Sigma or kappa.
#[derive(Clone, Copy)]
pub struct GuntherParameter {
    pub value: Ranged,
    /// True if the interval excludes 0, and the parameter has a visible effect.
    pub is_positive: bool,
    /// True if the estimate has no visible effect.
    pub is_negligible: bool,
}

impl GuntherParameter {
    /// `weight` is the share of the largest team's time that one unit of the parameter accounts for. The fit gives no
    /// `interval` for a parameter at its bound, which is then as uncertain as that time is by `noise`.
    fn new(estimate: f64, interval: Option<(f64, f64)>, weight: f64, noise: f64) -> GuntherParameter {
        let (low, high) = interval.unwrap_or(((estimate - noise / weight).max(0.0), estimate + noise / weight));
        let is_negligible = estimate * weight < NEGLIGIBLE_SHARE;
        GuntherParameter {
            value: Ranged { estimate, low, high },
            is_positive: low > 0.0 && !is_negligible,
            is_negligible,
        }
    }
}

/// Gunther's law as fitted to all teams.
#[derive(Clone, Copy)]
pub struct GuntherFit {
    pub law: GuntherLaw,
    pub sigma: GuntherParameter,
    /// Without evidence, kappa and its interval are 0. If a kappa may be hidden, the upper end is that of a free fit.
    pub kappa: GuntherParameter,
    /// The largest error of the fit. It is negative if a speedup is below the fitted one.
    pub error: f64,
    /// True if the fit is more than [`HOLDS_WITHIN`] off even allowing for the noise of the speedups.
    pub is_surely_off: bool,
    /// The team size at the maximum of the fit. It is set only if the fit is close, kappa is positive, and the largest
    /// team was seen to be slower than a smaller one.
    pub peak: Option<Ranged>,
    pub statistics: FitStatistics,
}

impl GuntherFit {
    pub(super) fn new(store: &PointStore, all_teams: &[JudgedTeam], leads: Leads) -> Option<GuntherFit> {
        let teams = with_workers(all_teams);
        if count_sizes(teams) < FEWEST_SIZES_TO_FIT {
            return None;
        }

        // Repeating an exact run adds no evidence about the parameters.
        let runs_vary = teams.iter().any(|team| store.points[team.point].scatter.variation > ROUNDING_ERROR);
        let exact = TimeScatter { variation: 0.0, runs: 1 };
        let scatter = |team: &JudgedTeam| if runs_vary { store.points[team.point].scatter } else { exact };
        let sample = sample_of(teams.iter().map(|team| (team.workers, team.speedup.estimate, scatter(team))));
        let free_fit = || GuntherFit::judge(LeastSquares::with_kappa(&sample.points, sample.pure, leads)?, teams);

        if !allows_kappa(store, teams) {
            let mut fit = GuntherFit::judge(LeastSquares::without_kappa(&sample.points, sample.pure, leads)?, teams)?;
            if may_hide_kappa(store, all_teams) {
                fit.kappa.value.high = free_fit()?.kappa.value.high;
            }
            return Some(fit);
        }

        let mut fit = free_fit()?;
        if fit.is_close() && fit.kappa.is_positive && is_seen_to_fall(store, teams) {
            let largest = f64::from(teams.last()?.agents);
            fit.peak = fit.maximum().filter(|peak| peak.estimate < largest);
        }
        Some(fit)
    }

    /// Compares a fitted law with the teams, and judges its parameters. It leaves the peak empty.
    fn judge(fitted: LeastSquares, teams: &[JudgedTeam]) -> Option<GuntherFit> {
        let law = fitted.law;
        let test = law.test(teams)?;
        let error = test.error();

        // The time of n workers is proportional to 1 + sigma (n - 1) + kappa n (n - 1).
        let largest = teams.last()?;
        let n = f64::from(largest.workers);
        let sigma_weight = (n - 1.0) * usl::speedup(law.sigma, law.kappa, n) / n;
        let misfit = if error.abs() > HOLDS_WITHIN { error.abs() } else { 0.0 };
        let noise = (largest.speedup.half_width / largest.speedup.estimate).max(misfit);

        let sigma = GuntherParameter::new(law.sigma, fitted.sigma_interval, sigma_weight, noise);
        let kappa = GuntherParameter::new(law.kappa, fitted.kappa_interval, n * sigma_weight, noise);
        let is_surely_off = test.outcome == LawOutcome::Misses;
        Some(GuntherFit { law, sigma, kappa, error, is_surely_off, peak: None, statistics: fitted.statistics })
    }

    pub fn is_close(&self) -> bool {
        self.error.abs() <= HOLDS_WITHIN
    }

    /// Returns the smallest team that has the best whole number of workers, if there is a `peak`.
    pub fn peak_agents(&self) -> Option<u32> {
        self.peak?;
        let workers = usl::peak_agents(self.law.sigma, self.law.kappa)?;
        Some(self.law.leads.smallest_team(workers as u32))
    }

    /// Returns the size at which the law is highest. Its interval takes both parameters at their ends.
    fn maximum(&self) -> Option<Ranged> {
        let (sigma, kappa) = (self.sigma.value, self.kappa.value);
        let agents = |sigma, kappa| Some(self.law.leads.team_at(usl::peak(sigma, kappa)?.max(1.0)));
        Some(Ranged {
            estimate: agents(sigma.estimate, kappa.estimate)?,
            low: agents(sigma.high, kappa.high)?,
            high: agents(sigma.low, kappa.low)?,
        })
    }
}
