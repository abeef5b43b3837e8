//! The verdict of the scaling laws on a curve, for programs.

use crate::experiment::summary::verdict::{Follows, LawVerdict};
use crate::scaling::Ranged;

/// How one curve of a sweep compares with the scaling laws. A curve is one kind of team at all its sizes.
///
/// The figures are those of `laws.csv`.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct CurveLaws {
    /// The indices of the curve's teams in [`Answer::rows`](crate::Answer::rows), smallest team first.
    pub rows: Vec<usize>,
    /// The law that predicts the speedups, if any does.
    pub follows: Option<FollowedLaw>,
    /// False if more runs could change `follows`.
    pub is_settled: bool,
    /// The share of the work that is serial, on which Amdahl's and Gustafson's laws rest.
    pub serial_share: Option<f64>,
    /// The contention σ of Gunther's law, fitted to all sizes. A fit needs four sizes whose runs finish.
    pub sigma: Option<Ranged>,
    /// The coherency cost κ of that fit. It is 0 unless the curve has evidence of one.
    pub kappa: Option<Ranged>,
    /// The largest relative error of that fit. If it is far from 0, then σ and κ do not describe the curve.
    pub fit_error: Option<f64>,
    /// The team size at which the fit peaks, if a larger team was seen to be slower.
    pub peak: Option<Ranged>,
}

/// What predicts the speedups of a curve. If several do, the verdict names the first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum FollowedLaw {
    /// Amdahl's law, for a fixed job.
    Amdahl,
    /// Gustafson's law, for a job that grows with the team.
    Gustafson,
    /// A hard limit that the largest team reaches, such as a rate limit or the critical path.
    Limit,
    /// Gunther's law, fitted to the smaller teams and tested on the larger ones.
    Gunther,
}

impl CurveLaws {
    pub(super) fn new(verdict: &LawVerdict) -> CurveLaws {
        let follows = match verdict.follows {
            Follows::Amdahl => Some(FollowedLaw::Amdahl),
            Follows::Gustafson => Some(FollowedLaw::Gustafson),
            Follows::Limit => Some(FollowedLaw::Limit),
            Follows::Gunther => Some(FollowedLaw::Gunther),
            Follows::None => None,
        };
        CurveLaws {
            rows: verdict.points.clone(),
            follows,
            is_settled: verdict.is_settled,
            serial_share: verdict.serial_share,
            sigma: verdict.fit.map(|fit| fit.sigma.value),
            kappa: verdict.fit.map(|fit| fit.kappa.value),
            fit_error: verdict.fit.map(|fit| fit.error),
            peak: verdict.fit.and_then(|fit| fit.peak),
        }
    }
}
