//! The part of a verdict that needs further runs: the largest loss, and the causes of Gunther's parameters.

use crate::experiment::causes::{Cause, Diagnosis, KnownTeam, Subject, parameter_causes};
use crate::experiment::summary::points::{AxisRole, PointStore};
use crate::experiment::summary::verdict::{JudgedTeam, LawVerdict, VerdictCauses};

/// At most this many other rows are searched for the team without its largest loss.
const MOST_NEIGHBOURS: usize = 32;

/// What Gunther's sigma is due to.
#[derive(Clone)]
#[doc(hidden)]
pub enum SigmaCause {
    /// The serial share is at least half of sigma.
    SerialShare,
    Removable(Cause),
}

impl LawVerdict {
    /// Finds the causes, on the first call only. `runs`, this curve's share of the sweep's runs, limits the effort.
    /// `diagnosed` is a row of the sweep with its diagnosis.
    pub(in crate::experiment::summary) fn study(
        &self,
        store: &PointStore,
        runs: u64,
        diagnosed: Option<(usize, &Diagnosis)>,
    ) {
        self.causes.get_or_init(|| {
            if !self.has_known_noise {
                return VerdictCauses::default();
            }
            let [sigma, kappa] = self.find_parameter_causes(store, runs).unwrap_or_default();
            VerdictCauses { loss: self.find_loss(store, runs, diagnosed), sigma, kappa }
        });
    }

    pub fn loss(&self) -> Option<&(Cause, f64)> {
        self.causes()?.loss.as_ref()
    }

    pub fn sigma_cause(&self) -> Option<SigmaCause> {
        let sigma = self.shown_fit().filter(|fit| fit.sigma.is_positive)?.law.sigma;
        if !self.is_scaled && self.serial_share.is_some_and(|share| 2.0 * share >= sigma) {
            return Some(SigmaCause::SerialShare);
        }
        self.causes()?.sigma.clone().map(SigmaCause::Removable)
    }

    fn find_loss(&self, store: &PointStore, runs: u64, diagnosed: Option<(usize, &Diagnosis)>) -> Option<(Cause, f64)> {
        let mut teams = vec![*self.largest()?];
        teams.extend(neighbours(store, teams[0].point));
        let diagnosis = diagnosed.filter(|(row, _)| *row == teams[0].point).map(|(_, diagnosis)| diagnosis);
        study_teams(store, &teams, runs, |known| known[0].largest_loss(&known[1..], diagnosis))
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

/// Returns the teams that differ from a point in one setting other than the size, the architecture and the scaling.
fn neighbours(store: &PointStore, point: usize) -> Vec<JudgedTeam> {
    let settings = store.varying(&[AxisRole::Choice, AxisRole::Condition]);
    let is_neighbour = |&other: &usize| {
        let mut differing = (0..store.axes.len()).filter(|&axis| store.level(other, axis) != store.level(point, axis));
        differing.next().is_some_and(|axis| settings.contains(&axis)) && differing.next().is_none()
    };
    let points = (0..store.points.len()).filter(is_neighbour);
    points.filter_map(|other| JudgedTeam::new(store, other)).take(MOST_NEIGHBOURS).collect()
}

fn study_teams<R>(
    store: &PointStore,
    teams: &[JudgedTeam],
    runs: u64,
    study: impl FnOnce(&[KnownTeam<'_>]) -> Option<R>,
) -> Option<R> {
    let labels: Vec<Vec<String>> = teams.iter().map(|team| store.labels(team.point)).collect();
    store.source.study_teams((&store.paths, &labels), runs, |subjects: &[Subject<'_>]| {
        let known = subjects.iter().zip(teams).map(|(&subject, team)| KnownTeam {
            team: subject,
            speedup: team.speedup,
            runs: store.points[team.point].runs.into(),
        });
        study(&known.collect::<Vec<_>>())
    })
}
