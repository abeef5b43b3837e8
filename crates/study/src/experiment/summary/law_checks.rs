//! The verdict of each law on each curve, with one team that shows it.

use crate::experiment::causes::{Cause, StackSize};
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
    /// The prediction of Amdahl's or Gustafson's law if the tasks cannot be split.
    pub with_whole_tasks: Option<f64>,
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

    /// Returns the cause that `study_law_checks` gives for Amdahl's or Gustafson's law, if the studies so far have found
    /// it. This simulates nothing.
    pub fn known_cause_of_miss(&self, curve: &LawVerdict) -> Option<Cause> {
        let team = telling_team(curve)?;
        if curve.serial?.outcome == LawOutcome::Holds {
            return None;
        }
        if curve.above_law.is_some() {
            return self.reason_above_law(curve);
        }

        // The cause that the screen names comes first.
        if curve.largest()?.point == team.point
            && let Some(cause) = curve
                .explaining_capacity()
                .cloned()
                .or_else(|| self.largest_loss(curve))
                .or_else(|| reached_capacity(curve))
        {
            return Some(cause);
        }
        if let Some(stack) = self.highlights.stack_at(team.point) {
            return self.cause_of_gap(team, Some(stack));
        }
        let mut gaps = self.law_rows().map(|row| &row.largest().gap);
        gaps.find(|gap| gap.point == Some(team.point))?.largest_cause().cloned()
    }

    fn check_bound<'a>(&self, curve: &'a LawVerdict) -> LawCheck<'a> {
        let outcome = curve.serial.map(|test| test.outcome);
        let team = telling_team(curve);

        let falls_short = outcome.is_some_and(|outcome| outcome != LawOutcome::Holds) && curve.above_law.is_none();
        let may_simulate = self.verdicts.curves.len() <= MOST_STUDIED_CURVES && self.highlights.has_stacks;
        let mut cause = self.known_cause_of_miss(curve);
        if cause.is_none() && falls_short && may_simulate {
            cause = team.and_then(|team| self.cause_of_gap(team, self.highlights.stack_at(team.point)));
        }

        let law = if curve.is_scaled { Follows::Gustafson } else { Follows::Amdahl };
        LawCheck {
            curve,
            law: law.key(),
            outcome,
            team,
            predicted: team.and_then(|team| team.law),
            with_whole_tasks: team.and_then(|team| team.law_with_whole_tasks),
            cause,
        }
    }

    /// Reads the largest cause from the team's speedup `stack`, or else finds it by further simulations.
    fn cause_of_gap(&self, team: &JudgedTeam, stack: Option<&StackSize>) -> Option<Cause> {
        let gap = LawGap::new(&self.store, &[team.point])?;
        gap.study(stack);
        gap.largest_cause().cloned()
    }
}

/// Returns the largest team, unless only a smaller one shows why Amdahl's or Gustafson's law does not hold.
fn telling_team(curve: &LawVerdict) -> Option<&JudgedTeam> {
    match curve.serial {
        Some(test) if test.error().abs() > HOLDS_WITHIN && !curve.is_largest_short() => {
            curve.above_law.as_ref().or_else(|| curve.team(test.agents))
        }
        _ => curve.largest(),
    }
}

fn check_gunther(curve: &LawVerdict) -> LawCheck<'_> {
    let test = curve.prediction.map(|prediction| prediction.test);
    let miss = test.filter(|test| test.outcome != LawOutcome::Holds);
    let team = match miss {
        Some(test) => curve.team(test.agents),
        None => curve.largest(),
    };
    LawCheck {
        curve,
        law: Follows::Gunther.key(),
        outcome: test.map(|test| test.outcome),
        team,
        predicted: curve.prediction.zip(team).and_then(|(prediction, team)| prediction.speedup(team.agents)),
        with_whole_tasks: None,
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
