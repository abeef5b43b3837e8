//! The verdict of each law on each curve, with one team that shows it.

use crate::experiment::causes::Cause;
use crate::experiment::replication::runner;
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::gap::LawGap;
use crate::experiment::summary::law_test::{HOLDS_WITHIN, LawOutcome};
use crate::experiment::summary::verdict::{BoundKind, Follows, JudgedTeam, LawVerdict};

/// A cause takes further runs, so a sweep with more curves has causes only for those that its report describes.
const MOST_STUDIED_CURVES: usize = 300;

/// One law on one curve.
pub struct LawCheck<'a> {
    pub curve: &'a LawVerdict,
    /// The key of the law.
    pub law: &'static str,
    /// `None` if the law could not be tested.
    pub outcome: Option<LawOutcome>,
    /// The largest team, unless only a smaller one shows why the law does not hold.
    pub team: Option<&'a JudgedTeam>,
    pub predicted: Option<f64>,
    /// The main reason why the team differs from the prediction, if it does and the reason is known.
    pub cause: Option<Cause>,
}

impl SweepSummary {
    /// Checks each fixed job against Amdahl's and Gunther's laws, and each growing job against Gustafson's. It runs
    /// further simulations for the causes that are not known yet.
    pub fn study_law_checks(&self) -> Vec<LawCheck<'_>> {
        let curves: Vec<&LawVerdict> = self.verdicts.curves.iter().collect();
        let mut checks = Vec::new();
        for check in runner::map(&curves, |&curve| self.check_bound(curve)) {
            let curve = check.curve;
            checks.push(check);
            if !curve.is_scaled {
                checks.push(check_gunther(curve));
            }
        }
        checks
    }

    /// Returns the path of each axis, with the values that some `rows` have on it.
    pub fn axis_values(&self, rows: &[usize]) -> Vec<(&str, Vec<&str>)> {
        let store = &self.store;
        let axes = store.paths.iter().enumerate();
        axes.map(|(axis, path)| (path.as_str(), rows.iter().map(|&row| store.label(row, axis)).collect())).collect()
    }

    fn check_bound<'a>(&self, curve: &'a LawVerdict) -> LawCheck<'a> {
        let outcome = curve.serial.map(|test| test.outcome);
        let is_largest_short = curve.share_of_law().is_some_and(|share| share < 1.0 - HOLDS_WITHIN);
        let team = match curve.serial {
            Some(test) if test.error().abs() > HOLDS_WITHIN && !is_largest_short => {
                curve.above_law.as_ref().or_else(|| curve.team(test.agents))
            }
            _ => curve.largest(),
        };
        let cause = match (outcome, team) {
            (Some(LawOutcome::Misses | LawOutcome::Undecided), Some(team)) => self.cause_of_gap(curve, team),
            _ => None,
        };

        let law = if curve.is_scaled { Follows::Gustafson } else { Follows::Amdahl };
        LawCheck { curve, law: law.key(), outcome, team, predicted: team.and_then(|team| team.law), cause }
    }

    fn cause_of_gap(&self, curve: &LawVerdict, team: &JudgedTeam) -> Option<Cause> {
        if curve.above_law.is_some() {
            return self.reason_above_law(curve);
        }

        // The cause that the screen names comes first.
        if curve.largest()?.point == team.point
            && let Some(cause) = self.largest_loss(curve).or_else(|| reached_capacity(curve))
        {
            return Some(cause);
        }

        let stack = self.highlights.stack_at(team.point);
        if stack.is_none() && (self.verdicts.curves.len() > MOST_STUDIED_CURVES || !self.highlights.has_stacks) {
            return None;
        }
        let gap = LawGap::new(&self.store, &[team.point])?;
        gap.study(stack);
        gap.largest_cause().cloned()
    }
}

fn check_gunther(curve: &LawVerdict) -> LawCheck<'_> {
    let test = curve.prediction.map(|prediction| prediction.test);
    let miss = test.filter(|test| test.outcome != LawOutcome::Holds);
    let team = match miss {
        Some(test) => curve.team(test.agents),
        None => curve.teams.iter().rfind(|team| !curve.searched_sizes.contains(&team.agents)),
    };
    LawCheck {
        curve,
        law: Follows::Gunther.key(),
        outcome: test.map(|test| test.outcome),
        team,
        predicted: curve.prediction.zip(team).and_then(|(prediction, team)| prediction.speedup(team.agents)),
        // The fit includes every gradual loss, so only a hard limit is known to explain a miss.
        cause: if miss.is_some() { reached_capacity(curve) } else { None },
    }
}

fn reached_capacity(curve: &LawVerdict) -> Option<Cause> {
    match &curve.limit.as_ref()?.kind {
        BoundKind::Capacity(cause) if curve.follows == Follows::Limit => Some(cause.clone()),
        _ => None,
    }
}
