//! The part of a verdict that needs further runs: the ranking of causes, and the causes of Gunther's parameters.

use crate::experiment::causes::{Cause, Diagnosis, KnownTeam, Subject, parameter_causes};
use crate::experiment::summary::points::PointStore;
use crate::experiment::summary::verdict::{CauseRanking, JudgedTeam, LawVerdict, VerdictCauses};

/// What Gunther's sigma is due to.
#[derive(Clone)]
pub enum SigmaCause {
    /// The serial share is at least half of sigma.
    SerialShare,
    Removable(Cause),
}

impl LawVerdict {
    /// Ranks the causes, on the first call only. `runs`, the number of runs in the sweep, limits the effort.
    /// `diagnosed` is a row of the sweep with its diagnosis, which is reused if that row is the largest team.
    pub(in crate::experiment::summary) fn rank_causes(
        &self,
        store: &PointStore,
        runs: u64,
        diagnosed: Option<(usize, &Diagnosis)>,
    ) {
        let row_runs = self.largest().map_or(1, |team| store.points[team.point].runs.into());
        self.rank_causes_on(row_runs, store, runs, diagnosed);
    }

    /// Like `rank_causes`, but measures the main causes again on only `row_runs` runs of the row.
    pub(in crate::experiment::summary) fn rank_causes_on(
        &self,
        row_runs: u64,
        store: &PointStore,
        runs: u64,
        diagnosed: Option<(usize, &Diagnosis)>,
    ) {
        self.ranking.get_or_init(|| {
            let team = self.largest().filter(|_| self.has_known_noise)?;
            let diagnosis = match diagnosed {
                Some((row, known)) if row == team.point && known.runs > 0 && !known.has_arrivals => known.clone(),
                _ => study_teams(store, &[*team], runs, |known| known[0].team.find_causes(row_runs))?,
            };
            Some(CauseRanking::new(team, diagnosis))
        });
    }

    /// Finds what only files show, on the first call only. The causes must have been ranked. `runs`, this curve's share
    /// of the sweep's runs, limits the effort.
    pub(in crate::experiment::summary) fn study(&self, store: &PointStore, runs: u64) {
        self.causes.get_or_init(|| {
            if !self.has_known_noise {
                return VerdictCauses::default();
            }
            let [sigma, kappa] = self.find_parameter_causes(store, runs).unwrap_or_default();
            VerdictCauses { speedup_without_loss: self.find_speedup_without_loss(store, runs), sigma, kappa }
        });
    }

    /// Returns `None` if the curve has not been studied, or is too large for that.
    pub fn ranking(&self) -> Option<&CauseRanking> {
        self.ranking.get()?.as_ref()
    }

    /// Returns the first cause of the ranking.
    pub fn loss(&self) -> Option<&Cause> {
        Some(&self.ranking()?.causes.first()?.cause)
    }

    pub fn speedup_without_loss(&self) -> Option<f64> {
        self.causes()?.speedup_without_loss
    }

    pub fn sigma_cause(&self) -> Option<SigmaCause> {
        let sigma = self.shown_fit().filter(|fit| fit.sigma.is_positive)?.law.sigma;
        if !self.is_scaled && self.serial_share.is_some_and(|share| 2.0 * share >= sigma) {
            return Some(SigmaCause::SerialShare);
        }
        self.causes()?.sigma.clone().map(SigmaCause::Removable)
    }

    fn find_speedup_without_loss(&self, store: &PointStore, runs: u64) -> Option<f64> {
        let loss = self.ranking()?.causes.first()?;
        study_teams(store, &[*self.largest()?], runs, |known| known[0].speedup_without(loss))
    }

    fn find_parameter_causes(&self, store: &PointStore, runs: u64) -> Option<[Option<Cause>; 2]> {
        let fit = self.shown_fit()?;
        let is_sigma_unexplained = fit.sigma.is_positive && self.sigma_cause().is_none();
        if !is_sigma_unexplained && !fit.kappa.is_positive {
            return None;
        }

        // A fit has at least four teams with workers, so the middle one has several workers.
        let largest = *self.largest()?;
        let middle = self.teams[self.teams.len() / 2];
        let [sigma, kappa] =
            study_teams(store, &[middle, largest], runs, |known| parameter_causes(known[0], known[1]))?;
        Some([sigma, kappa.filter(|_| fit.kappa.is_positive)])
    }
}

fn study_teams<R>(
    store: &PointStore,
    teams: &[JudgedTeam],
    runs: u64,
    study: impl FnOnce(&[KnownTeam<'_>]) -> Option<R>,
) -> Option<R> {
    let labels: Vec<Vec<String>> = teams.iter().map(|team| store.labels(team.point)).collect();
    store.source.study_teams((&store.paths, &labels), runs, |subjects: &[Subject<'_>]| {
        let known = subjects
            .iter()
            .zip(teams)
            .map(|(&subject, team)| KnownTeam { team: subject, runs: store.points[team.point].runs.into() });
        study(&known.collect::<Vec<_>>())
    })
}
