//! The verdicts of many curves in a few groups: one for each kind of work and each bound that holds the teams back.

use std::cmp::Reverse;

use crate::experiment::summary::law_test::HOLDS_WITHIN;
use crate::experiment::summary::verdict::{BoundKind, Follows, GuntherPrediction, LawVerdict, Verdicts};
use crate::scaling::stats::quantile_of;

/// The curves that share their kind of work and the lowest bound on their largest team.
#[derive(Clone, Debug)]
pub struct LawGroup {
    pub is_scaled: bool,
    pub bound: BoundKind,
    pub curves: usize,
    /// The number of curves with a peak.
    pub falling: usize,
    /// The number of curves that follow Amdahl's or Gustafson's law.
    pub reaching_law: usize,
    /// The median speedup of each curve's largest team.
    pub speedup: f64,
    /// The median of [`LawVerdict::share_of_law`].
    pub share_of_law: Option<f64>,
    /// The median absolute error of Gunther's prediction; `None` for growing jobs, as are the fields below.
    pub gunther_error: Option<f64>,
    /// The median of [`GuntherPrediction::guess_error`].
    pub guess_error: Option<f64>,
    /// The largest team to which a prediction was fitted.
    pub gunther_up_to: Option<u32>,
}

impl LawGroup {
    fn new(is_scaled: bool, bound: BoundKind, curves: &[&LawVerdict]) -> LawGroup {
        let largest_teams = || curves.iter().filter_map(|curve| curve.largest());
        let predictions: Vec<GuntherPrediction> =
            if is_scaled { Vec::new() } else { curves.iter().filter_map(|curve| curve.prediction).collect() };
        let reaching = curves.iter().filter(|curve| matches!(curve.follows, Follows::Amdahl | Follows::Gustafson));

        LawGroup {
            is_scaled,
            bound,
            curves: curves.len(),
            falling: curves.iter().filter_map(|curve| curve.fit?.peak).count(),
            reaching_law: reaching.count(),
            speedup: median(largest_teams().map(|team| team.speedup.estimate)).unwrap_or_default(),
            share_of_law: median(curves.iter().filter_map(|curve| curve.share_of_law())),
            gunther_error: median(predictions.iter().map(|prediction| prediction.test.error().abs())),
            guess_error: median(predictions.iter().map(|prediction| prediction.guess_error)),
            gunther_up_to: predictions.iter().map(|prediction| prediction.up_to).max(),
        }
    }

    /// Returns true if Gunther's law typically predicts within [`HOLDS_WITHIN`], and better than the guess does.
    pub fn gunther_predicts(&self) -> Option<bool> {
        let error = self.gunther_error?;
        Some(error <= HOLDS_WITHIN && error < self.guess_error?)
    }
}

impl Verdicts {
    /// Groups the curves that have a bound. Fixed jobs come first, and within each kind of work the largest group.
    pub fn law_groups(&self) -> Vec<LawGroup> {
        let mut members: Vec<(bool, &BoundKind, Vec<&LawVerdict>)> = Vec::new();
        for curve in self.judged() {
            let Some(ceiling) = &curve.ceiling else { continue };
            let group = members
                .iter_mut()
                .find(|(is_scaled, bound, _)| *is_scaled == curve.is_scaled && bound.key() == ceiling.kind.key());
            match group {
                Some((_, _, curves)) => curves.push(curve),
                None => members.push((curve.is_scaled, &ceiling.kind, vec![curve])),
            }
        }

        members.sort_by_key(|(is_scaled, _, curves)| (*is_scaled, Reverse(curves.len())));
        members.into_iter().map(|(is_scaled, bound, curves)| LawGroup::new(is_scaled, bound.clone(), &curves)).collect()
    }
}

fn median(values: impl Iterator<Item = f64>) -> Option<f64> {
    quantile_of(values.collect(), 0.5)
}
