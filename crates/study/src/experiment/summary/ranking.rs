//! Picks the best team among the points that share the same conditions, along with the teams that tie with it and an
//! alternative that costs much less.
//!
//! A point is one row of the sweep, given by its index. A point is reliable if the advice's `Criterion` finds its team
//! eligible. `TeamDecision` normally makes the choice, but a `Ruling` can override it.

use std::collections::BTreeSet;

use crate::experiment::advice::QUALITY_TOLERANCE;
use crate::experiment::advice::{AdviceGoal, Candidate, Contender, Criterion, TeamDecision, choose};
use crate::experiment::causes::{NOTABLE, Subject};
use crate::experiment::summary::points::PointStore;
pub use crate::experiment::summary::points::TeamKind;
use crate::scaling::stats;

/// A runner-up with at least this share of the leader's wins, effect or loss could come first under another seed.
const CLOSE_SECOND: f64 = 0.75;
/// Least saving of a team that counts as much cheaper.
pub(crate) const MUCH_CHEAPER: f64 = 0.25;

/// The figure that measures how well the advised team does, so that its results under different conditions can be
/// compared.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Yardstick {
    Speedup,
    Time,
    Quality,
}

/// A team with its mean time in seconds, and its mean cost in money or tokens.
#[derive(Clone)]
pub struct PricedTeam {
    pub agents: u32,
    pub kind: TeamKind,
    pub time: f64,
    pub cost: f64,
}

/// The advice under one combination of conditions. Teams are given by the indices of their points.
#[derive(Clone)]
pub struct ConditionAdvice {
    pub(crate) point: usize,
    /// The advised team's value of the yardstick.
    pub(super) value: f64,
    pub ties: Vec<usize>,
    /// False if further runs might change the advice.
    pub is_settled: bool,
    /// The cheapest point with one agent.
    pub(super) alone: Option<usize>,
    /// Of the teams that are much cheaper, the one with the least product of time and cost.
    pub(super) cheaper: Option<usize>,
    /// The fastest team. With scaled work, this is the team that does the most work per hour.
    pub(super) fastest: usize,
}

/// Advice that overrides the usual rule for choosing a team.
pub struct Ruling {
    /// The indices of the advised points.
    pub(crate) advised: BTreeSet<usize>,
    /// True if the ruling chooses a size for every combination of the other axes.
    pub(crate) is_on_size_only: bool,
    /// The points that measurements of real teams have shown to be bad advice, each with the point to advise instead.
    /// If there are any, `TeamDecision` decides everywhere else, and `advised` is not used.
    pub(crate) replaced: Vec<(usize, Option<usize>)>,
}

/// The point that is chosen from a group.
struct Winner {
    point: usize,
    fastest: usize,
    ties: Vec<usize>,
    is_settled: bool,
}

impl Winner {
    /// Creates a winner that a ruling or a measurement imposes.
    fn imposed(point: usize) -> Winner {
        Winner { point, fastest: point, ties: Vec::new(), is_settled: true }
    }
}

/// A team of a sampled sweep, pooled over its points.
struct PooledTeam {
    first_point: usize,
    agents: u32,
    /// The mean value of the yardstick.
    value: f64,
    /// `value`, converted so that more is better.
    merit: f64,
}

impl PooledTeam {
    /// The reciprocal of the merit stands in for the time. Costs are not pooled.
    fn candidate(&self) -> Candidate {
        let time = self.merit.max(f64::MIN_POSITIVE).recip();
        Candidate::new(self.agents, time, time, 0.0)
    }
}

/// Compares the points of a sweep.
pub(super) struct Ranking<'a> {
    pub(super) store: &'a PointStore,
    pub(super) criterion: &'a Criterion,
    pub(super) ruling: Option<&'a Ruling>,
    /// The points that measurements overrule, each with its replacement.
    pub(super) replaced: &'a [(usize, Option<usize>)],
    pub(super) yardstick: Yardstick,
    /// The axes that distinguish teams.
    pub(super) choices: Vec<usize>,
}

impl Ranking<'_> {
    /// Returns the figures with which a point competes. An ineligible point competes only under a ruling, or as the
    /// replacement for an overruled point.
    fn contender(&self, point: usize) -> Option<Contender> {
        let contender = self.criterion.contender(self.store.points[point].rule_inputs.as_ref()?)?;
        let is_replacement = self.replaced.iter().any(|(_, replacement)| *replacement == Some(point));
        let competes = contender.team.is_eligible || self.ruling.is_some() || is_replacement;
        competes.then_some(contender)
    }

    /// Like `contender`, but returns only the summary of the team, such as its mean time and quality.
    fn candidate(&self, point: usize) -> Option<Candidate> {
        self.contender(point).map(|contender| contender.team)
    }

    /// Returns a point's value of the yardstick, or `None` if the point does not compete.
    pub(super) fn value(&self, point: usize) -> Option<f64> {
        let team = self.candidate(point)?;
        match self.yardstick {
            Yardstick::Speedup => self.store.points[point].speedup.map(|speedup| speedup.estimate),
            Yardstick::Time => Some(team.time),
            Yardstick::Quality => Some(team.quality),
        }
    }

    /// Returns the mean time and cost of a point, or `None` if the point does not compete.
    pub(super) fn time_and_cost(&self, point: usize) -> Option<(f64, f64)> {
        let time = self.candidate(point)?.time;
        let rule_inputs = self.store.points[point].rule_inputs.as_ref()?;
        Some((time, self.criterion.spend(rule_inputs)))
    }

    pub(super) fn priced(&self, point: usize) -> Option<PricedTeam> {
        let (time, cost) = self.time_and_cost(point)?;
        Some(PricedTeam { agents: self.store.points[point].agents, kind: self.store.kind(point), time, cost })
    }

    /// Chooses the best team of a group. A ruling takes precedence. Otherwise `TeamDecision` decides, except in a
    /// sampled sweep, where only the means of the yardstick are compared.
    pub(super) fn best(&self, group: &[usize]) -> Option<ConditionAdvice> {
        let is_scaled = self.store.points[group[0]].is_scaled;
        if self.store.is_sampled && self.ruling.is_none() {
            let is_quality = self.yardstick == Yardstick::Quality && !is_scaled;
            let tolerance = if is_quality { QUALITY_TOLERANCE } else { AdviceGoal::default().time_tolerance };
            return self.best_of_samples(group, tolerance);
        }

        let rivals = group.iter().filter(|&&point| !self.store.points[point].is_ruled_out);
        let (points, teams): (Vec<usize>, Vec<Contender>) =
            rivals.filter_map(|&point| Some((point, self.ranked_contender(point, is_scaled)?))).unzip();
        let Winner { point, fastest, mut ties, is_settled } = self.choose_winner(&points, &teams)?;
        // One agent is the same team under every architecture.
        ties.retain(|&tie| self.store.kind(tie) != self.store.kind(point));

        let quality = self.candidate(point)?.quality;
        let (_, cost) = self.time_and_cost(point)?;
        Some(ConditionAdvice {
            point,
            value: self.value(point)?,
            ties,
            is_settled,
            alone: self.cheapest_single_agent(&points),
            cheaper: self.best_bargain(&points, cost, quality),
            fastest,
        })
    }

    /// Returns the figures by which a point is ranked. With scaled work, they are those of one unit of work.
    fn ranked_contender(&self, point: usize, is_scaled: bool) -> Option<Contender> {
        let contender = self.contender(point)?;
        if !is_scaled {
            return Some(contender);
        }
        let rate = self.merit(self.value(point)?);
        Some(contender.by_rate(rate))
    }

    /// Chooses one of `points`, whose figures are in `teams`. Returns `None` if no team can be advised.
    fn choose_winner(&self, points: &[usize], teams: &[Contender]) -> Option<Winner> {
        if let Some(ruling) = self.ruling {
            let advised = points.iter().find(|point| ruling.advised.contains(point))?;
            return Some(Winner::imposed(*advised));
        }

        let decision = TeamDecision::new(teams, &AdviceGoal::default())?.reindexed(points);
        let point = decision.choice.team;
        let is_settled = decision.is_settled && !self.may_fail_unseen(point);

        if let Some(&(_, replacement)) = self.replaced.iter().find(|(overruled, _)| *overruled == point) {
            // An overruled point without a replacement leaves nothing to advise.
            let replacement = replacement?;
            if points.contains(&replacement) {
                return Some(Winner::imposed(replacement));
            }
        }
        Some(Winner { point, fastest: decision.choice.fastest, ties: decision.ties, is_settled })
    }

    fn cheapest_single_agent(&self, points: &[usize]) -> Option<usize> {
        let singles = points.iter().filter(|&&point| self.store.points[point].agents == 1);
        let costs = singles.filter_map(|&point| self.time_and_cost(point).map(|(_, cost)| (point, cost)));
        point_with_least_score(costs)
    }

    /// Among the teams that are much cheaper than the advised one and about as good, returns the one with the least
    /// product of time and cost.
    fn best_bargain(&self, points: &[usize], advised_cost: f64, advised_quality: f64) -> Option<usize> {
        let bargains = points.iter().filter_map(|&point| {
            let (time, cost) = self.time_and_cost(point)?;
            let is_as_good = self.candidate(point)?.quality + QUALITY_TOLERANCE >= advised_quality;
            let is_much_cheaper = cost < (1.0 - MUCH_CHEAPER) * advised_cost;
            (is_much_cheaper && is_as_good).then_some((point, time * cost))
        });
        point_with_least_score(bargains)
    }

    /// Returns true if there are teams to choose from, and this team has too few runs to show that it rarely fails.
    fn may_fail_unseen(&self, point: usize) -> bool {
        let stored = &self.store.points[point];
        let may_fail = |team: Subject<'_>| Some(team.may_fail_unseen(stored.completed as usize, stored.runs as usize));
        !self.choices.is_empty() && self.store.inspect(point, may_fail).unwrap_or(false)
    }

    /// Converts a value of the yardstick so that more is better.
    fn merit(&self, value: f64) -> f64 {
        if self.yardstick == Yardstick::Time { value.recip() } else { value }
    }

    /// Returns the smallest team whose mean is within `tolerance` of the best. Sampled points are not paired, so the
    /// advice is settled only if there is nothing to choose.
    fn best_of_samples(&self, group: &[usize], tolerance: f64) -> Option<ConditionAdvice> {
        let groups = self.store.groups(group, &self.choices);
        let teams: Vec<PooledTeam> = groups.iter().filter_map(|points| self.pool(points)).collect();
        let candidates: Vec<Candidate> = teams.iter().map(PooledTeam::candidate).collect();

        let mut goal = AdviceGoal::default();
        goal.time_tolerance = tolerance;
        let choice = choose(&candidates, &goal)?;
        let winner = &teams[choice.team];
        Some(ConditionAdvice {
            point: winner.first_point,
            value: winner.value,
            ties: Vec::new(),
            is_settled: self.choices.is_empty(),
            alone: None,
            cheaper: None,
            fastest: teams[choice.fastest].first_point,
        })
    }

    /// Pools the points of one team. Returns `None` if none of them has a value of the yardstick.
    fn pool(&self, points: &[usize]) -> Option<PooledTeam> {
        let first_point = points[0];
        let value = stats::mean(points.iter().filter_map(|&point| self.value(point)))?;
        Some(PooledTeam { first_point, agents: self.store.points[first_point].agents, value, merit: self.merit(value) })
    }
}

fn point_with_least_score(scored: impl Iterator<Item = (usize, f64)>) -> Option<usize> {
    let (point, _) = scored.min_by(|(_, a), (_, b)| a.total_cmp(b))?;
    Some(point)
}

/// Returns true if the runner-up of a ranking is so close to the leader that chance may have decided their order.
pub fn is_close_second(runner_up: f64, leader: f64) -> bool {
    runner_up >= CLOSE_SECOND * leader
}

/// Returns true if a team with this speedup is notably slower than one agent.
pub fn loses_to_one_agent(speedup: f64) -> bool {
    speedup < 1.0 - NOTABLE
}
