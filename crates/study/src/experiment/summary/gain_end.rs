//! What keeps teams that are larger than the advised one from being much faster.

use crate::engine::ROUNDING_ERROR;
use crate::experiment::advice::{AdviceGoal, INDIFFERENCE};
use crate::experiment::causes::{Cause, DeclineCauses};
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::shown_losses::{ShownLosses, falls};
use crate::experiment::summary::verdict::{BoundKind, JudgedTeam, LawVerdict};
use crate::scenario::ScenarioFile;

/// A capacity ends the gain of a curve if the fastest team reaches this share of the speedup that it allows. With less,
/// other losses are about as much to blame.
pub(super) const NEAR_CAPACITY: f64 = 0.8;

/// The end of a curve's gain, at or just beyond its advised team.
pub struct GainEnd {
    /// The size of the advised team.
    pub agents: u32,
    /// True if a larger team is faster, though not by enough to be advised.
    pub has_small_gain: bool,
    /// True if the user has stated the sizes, and one in between may be much faster.
    pub has_untried_sizes: bool,
    pub reason: GainEndReason,
}

/// Why larger teams are not much faster.
pub enum GainEndReason {
    /// They are slower.
    Decline(DeclineCauses),
    /// One cause, or two that hide each other.
    Causes(Vec<Cause>),
}

/// What a report says about the lost time of a curve.
pub enum CurveBottleneck {
    GainEnd(GainEnd),
    Losses(Box<ShownLosses>),
}

impl SweepSummary {
    /// Returns the bottleneck of a curve that is described by itself. If one team is advised on it, that is either the
    /// end of the gain or that team's own losses. `has_finding_on_fall` is true if a finding would explain a decline, so
    /// that the bottleneck need not.
    pub fn bottleneck(&self, curve: &LawVerdict, has_finding_on_fall: bool) -> Option<CurveBottleneck> {
        if let Some(end) = self.gain_end(curve) {
            let is_explained = has_finding_on_fall && matches!(end.reason, GainEndReason::Decline(_));
            // A single agent has no ranking of its own.
            if !is_explained || end.agents == 1 {
                return Some(CurveBottleneck::GainEnd(end));
            }
        }

        let losses = match self.advised_team_on(curve) {
            Some(team) if self.advised().len() == 1 => self.losses_of(curve, team.point),
            _ => self.main_losses(curve),
        };
        losses.map(|losses| CurveBottleneck::Losses(Box::new(losses)))
    }

    /// Returns what stops the gain at the advised team of a curve, if that is a shared capacity, if the curve falls, or
    /// if one agent is advised. Returns `None` if larger teams are much faster, as they may be under a deadline.
    pub fn gain_end(&self, curve: &LawVerdict) -> Option<GainEnd> {
        let advised = self.advised_team_on(curve)?;
        let larger: Vec<&JudgedTeam> = curve.teams.iter().filter(|team| team.agents > advised.agents).collect();
        let next = larger.first()?;

        let most_gain = 1.0 + AdviceGoal::default().time_tolerance + ROUNDING_ERROR;
        let gain = larger.iter().map(|team| team.speedup.estimate).fold(0.0, f64::max) / advised.speedup.estimate;
        if gain > most_gain || !curve.has_known_noise {
            return None;
        }

        let is_capped =
            curve.limit.as_ref().is_some_and(|limit| limit.speedup.estimate <= most_gain * advised.speedup.estimate);
        let is_searched = self.store.source.scenario().is_some_and(ScenarioFile::has_auto_sizes);
        Some(GainEnd {
            agents: advised.agents,
            has_small_gain: gain > 1.0 + INDIFFERENCE,
            has_untried_sizes: !is_searched && !is_capped && next.agents > advised.agents + 1,
            reason: self.reason_for_gain_end(curve, advised)?,
        })
    }

    /// Returns the advised team on the curve of a fixed job for agents.
    fn advised_team_on<'a>(&self, curve: &'a LawVerdict) -> Option<&'a JudgedTeam> {
        if self.is_workflow || curve.is_scaled {
            return None;
        }
        let advised = self.advised();
        curve.teams.iter().find(|team| advised.iter().any(|advice| advice.point == team.point))
    }

    fn reason_for_gain_end(&self, curve: &LawVerdict, advised: &JudgedTeam) -> Option<GainEndReason> {
        if let Some(decline) = self.declines.causes_at(curve.last_point())
            && !decline.causes.is_empty()
        {
            return Some(GainEndReason::Decline(decline.clone()));
        }
        if let Some(bound) = curve.ceiling_below_law()
            && let BoundKind::Capacity(cause) = &bound.kind
            && curve.best()?.speedup.estimate >= NEAR_CAPACITY * bound.speedup
        {
            return Some(GainEndReason::Causes(vec![cause.clone()]));
        }

        // Without such a limit, the largest team would be fast enough to change the advice.
        let tolerance = AdviceGoal::default().time_tolerance;
        let mut findings = curve.ranking()?.causes.iter();
        let limit =
            findings.find(|finding| finding.cause.is_shared_limit() && finding.effect.time.estimate > tolerance);
        if let Some(limit) = limit {
            return Some(GainEndReason::Causes(vec![limit.cause.clone()]));
        }

        // The serial work cannot make a larger team slower, so it does not explain a fall.
        let is_falling = falls(curve);
        let ranking = if is_falling { self.shown_losses(curve)?.ranking } else { curve.ranking()?.clone() };
        let count = if ranking.together.is_some() { 2 } else { 1 };
        let causes: Vec<Cause> = ranking.causes.into_iter().take(count).map(|finding| finding.cause).collect();

        let ends_gain = is_falling || advised.agents == 1 || causes.iter().any(Cause::is_shared_limit);
        (ends_gain && !causes.is_empty()).then_some(GainEndReason::Causes(causes))
    }
}
