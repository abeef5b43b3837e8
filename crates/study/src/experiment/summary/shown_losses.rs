//! The part of a curve's ranking of causes that tells the reader something new.

use crate::experiment::causes::{Cause, Diagnosis, NOTABLE};
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::verdict::{BoundKind, CauseRanking, LawVerdict};

/// A cause sets an architecture apart only if it costs this many times the share that it costs the fastest one.
const DISTINCT_FACTOR: f64 = 2.0;

/// The causes that a report quotes for a curve.
pub struct ShownLosses {
    pub ranking: CauseRanking,
    /// True if the largest cause is left out, so that the others are not the bottleneck.
    pub omits_largest: bool,
}

impl ShownLosses {
    /// Returns the losses of a team outside a sweep. `is_serial_share_stated` leaves out the dependencies.
    pub fn of_team(diagnosis: &Diagnosis, agents: u32, is_serial_share_stated: bool) -> ShownLosses {
        ShownLosses::new(CauseRanking::of_row(0, agents, diagnosis.clone()), is_serial_share_stated)
    }

    fn new(mut ranking: CauseRanking, is_serial_share_stated: bool) -> ShownLosses {
        let joint_causes = if ranking.together.is_some() { 2 } else { 0 };
        let place = ranking.causes.iter().position(|finding| finding.cause.kind.key == "dependencies");
        let omitted = place.filter(|&place| is_serial_share_stated && place >= joint_causes);
        let Some(place) = omitted else { return ShownLosses { ranking, omits_largest: false } };
        ranking.causes.remove(place);

        // Splitting the work also splits the serial tasks, so that saving mostly repeats the serial share too.
        let split = ranking.causes.iter().position(|finding| finding.cause.kind.key == "too_few_tasks");
        let split = split.filter(|&split| split >= joint_causes);
        if let Some(split) = split {
            ranking.causes.remove(split);
        }
        ShownLosses { ranking, omits_largest: place == 0 || split == Some(0) }
    }
}

impl SweepSummary {
    /// Ranks the causes of a diagnosed row, if it is the only advised one of a fixed job.
    pub(crate) fn rank_advised_team(&self, row: usize, diagnosis: &Diagnosis) {
        let is_advised = matches!(self.advised()[..], [advice] if advice.point == row);
        if is_advised
            && !self.is_scaled(row)
            && diagnosis.runs > 0
            && !diagnosis.has_arrivals
            && let Some(team) = self.verdicts.of_row(row).and_then(|curve| curve.team(self.agents(row)))
        {
            self.advised_ranking.get_or_init(|| CauseRanking::new(team, diagnosis.clone()));
        }
    }

    /// Returns the ranking for a curve that is described by itself. This is the advised team's, unless the largest team
    /// shows what a shared capacity or a falling curve costs.
    pub fn main_ranking<'a>(&'a self, curve: &'a LawVerdict) -> Option<&'a CauseRanking> {
        let of_advised = self.advised_ranking.get().filter(|ranking| curve.points.contains(&ranking.row));
        if of_advised.is_none() || !curve.has_known_noise || is_at_capacity(curve) || falls(curve) {
            curve.ranking()
        } else {
            of_advised
        }
    }

    /// Returns the losses of the [main ranking](Self::main_ranking) of a curve.
    pub fn main_losses(&self, curve: &LawVerdict) -> Option<ShownLosses> {
        self.without_serial_share(curve, self.main_ranking(curve)?.clone())
    }

    /// Returns the losses of one row of a curve, if it is the advised or the largest team and has been studied.
    pub(super) fn losses_of(&self, curve: &LawVerdict, row: usize) -> Option<ShownLosses> {
        let rankings = [self.main_ranking(curve), self.advised_ranking.get()];
        let ranking = rankings.into_iter().flatten().find(|ranking| ranking.row == row && curve.has_known_noise)?;
        self.without_serial_share(curve, ranking.clone())
    }

    /// Returns the losses of a curve's largest team, at which several curves are compared.
    pub fn shown_losses(&self, curve: &LawVerdict) -> Option<ShownLosses> {
        self.without_serial_share(curve, curve.ranking()?.clone())
    }

    /// Returns the first of the [shown losses](Self::shown_losses) of a curve.
    pub(super) fn largest_loss(&self, curve: &LawVerdict) -> Option<Cause> {
        Some(self.shown_losses(curve)?.ranking.causes.into_iter().next()?.cause)
    }

    /// Leaves out the dependencies if those are only the serial share that the user stated. They stay if the law is no
    /// bound, or if they hide another cause.
    fn without_serial_share(&self, curve: &LawVerdict, ranking: CauseRanking) -> Option<ShownLosses> {
        let applies_law = curve.above_law.is_none() && curve.largest()?.law.is_some();
        let is_serial_share_stated = applies_law && self.job().is_some_and(|job| job.is_amdahl_workload);

        Some(ShownLosses::new(ranking, is_serial_share_stated))
    }

    /// Returns the first cause of a `curve` that the ranking of the `fastest` curve lacks.
    pub fn extra_delay(&self, curve: &LawVerdict, fastest: &LawVerdict) -> Option<Cause> {
        let reference = fastest.ranking()?;
        let causes = self.shown_losses(curve)?.ranking.causes;
        let extra = causes.into_iter().find(|finding| {
            let is_ranked = reference.causes.iter().any(|other| other.cause == finding.cause);
            // A cause may have missed the other ranking only narrowly.
            let is_similar = reference.diagnosis.findings.iter().any(|other| {
                other.cause == finding.cause
                    && DISTINCT_FACTOR * other.effect.time.estimate > finding.effect.time.estimate
            });
            !is_ranked && !is_similar && reference.diagnosis.has_measured(&finding.cause)
        });
        extra.map(|finding| finding.cause)
    }
}

/// Returns true if a capacity that the agents share holds back the largest team.
fn is_at_capacity(curve: &LawVerdict) -> bool {
    let sets_bound = curve.ceiling_below_law().is_some_and(|bound| matches!(bound.kind, BoundKind::Capacity(_)));
    let mut causes = curve.ranking().into_iter().flat_map(|ranking| &ranking.causes);
    sets_bound || causes.any(|finding| finding.cause.is_shared_limit())
}

/// Returns true if the largest team is slower than a smaller one.
pub(super) fn falls(curve: &LawVerdict) -> bool {
    let has_peak = curve.fit.is_some_and(|fit| fit.peak.is_some());
    let teams = curve.best().zip(curve.largest());
    has_peak || teams.is_some_and(|(best, largest)| best.speedup.estimate > (1.0 + NOTABLE) * largest.speedup.estimate)
}
