//! Decides which teams tie with the advised one, and whether more runs could change the advice.
//!
//! The runs of each team are split into batches, and the scatter of the batch means measures the noise. All teams run
//! on the same random numbers, so their batch means can be compared in pairs. Advice is settled when the noise leaves
//! no room for a clearly better team.

use crate::experiment::PointResult;
use crate::experiment::advice::policy::TimeMetric;
use crate::experiment::advice::rule::{
    AdviceGoal, COMPLETING, Candidate, INDIFFERENCE, TeamChoice, choose, of_good_quality, outlasts_drop,
};
use crate::experiment::batches::AdviceMetric::{Cost, Quality, Time};
use crate::experiment::batches::{AdviceMetric, BatchMeans, BatchSums};

/// The uncertainty that settled advice allows around the goal's time tolerance. With a tolerance of 10 %, a team that
/// is 7 % to 13 % slower than the fastest one may count as either fast enough or too slow.
/// Without this margin, a team near the border would need endless runs.
const TIME_SLACK: f64 = 0.03;
/// Advice counts as settled even if another team may be this much faster, cheaper or better in quality.
pub(crate) const ADVANTAGE_SLACK: f64 = 0.05;
/// Advice counts as settled even if a team that it reports as a tie may be this much slower or more expensive.
const TIE_SLACK: f64 = 0.10;

/// The direction in which the margin of error is applied when a team is compared with another.
#[derive(Clone, Copy)]
enum ErrorMargin {
    /// The team is taken to be as bad as the noise allows.
    AgainstTeam,
    /// The team is taken to be as good as the noise allows.
    ForTeam,
}

/// A team, and the noise of its figures if that is known.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Contender {
    pub(crate) team: Candidate,
    pub(crate) batches: Option<BatchMeans>,
    /// True if the team is judged by 99 % intervals instead of 95 % intervals.
    is_strict: bool,
}

impl Contender {
    pub(crate) fn new(team: Candidate, batches: Option<BatchMeans>) -> Contender {
        Contender { team, batches, is_strict: false }
    }

    /// Returns this team, to be judged by 99 % intervals if `is_strict`, and by 95 % intervals otherwise.
    pub(super) fn strict(self, is_strict: bool) -> Contender {
        Contender { is_strict, ..self }
    }

    pub(crate) fn from_sums(agents: u32, sums: &BatchSums) -> Contender {
        let [time, cost, quality] = sums.means();
        let quality_margin = sums.quality_margin();
        let is_eligible = sums.completing() >= COMPLETING;
        // The sums keep no percentiles, so the mean time stands in for the 90th percentile.
        let team = Candidate { quality, quality_margin, is_eligible, ..Candidate::new(agents, time, time, cost) };
        Contender::new(team, Some(sums.batch_means()))
    }

    /// Converts a team whose work grows with its size, given its `rate` of work. Its time and its cost become those of
    /// one unit of work.
    pub(crate) fn by_rate(self, rate: f64) -> Contender {
        let work = rate * self.team.time;
        let team = Candidate::new(self.team.agents, rate.recip(), rate.recip(), self.team.cost / work);
        Contender { team: Candidate { is_eligible: self.team.is_eligible, ..team }, ..self }
    }

    /// Returns true if adaptive runs stopped simulating this team early.
    pub(crate) fn is_dropped(&self) -> bool {
        self.batches.is_some_and(|batches| batches.is_dropped)
    }

    /// Returns true if this team is worse than `other` by more than `tolerance`, after the margin of error has been
    /// applied in `direction`. `tolerance` is relative for time and cost, and absolute for quality.
    fn is_worse(&self, other: &Contender, metric: AdviceMetric, tolerance: f64, direction: ErrorMargin) -> bool {
        let margin = match (self.batches, other.batches) {
            (Some(ours), Some(theirs)) => ours.margin(&theirs, metric, self.is_strict),
            _ => 0.0,
        };

        let (noise_offset, noise_factor) = match direction {
            ErrorMargin::AgainstTeam => (margin, 1.0 + margin),
            ErrorMargin::ForTeam => (-margin, (1.0 + margin).recip()),
        };
        match metric {
            Time => self.team.time * noise_factor > other.team.time * (1.0 + tolerance),
            Cost => self.team.cost * noise_factor > other.team.cost * (1.0 + tolerance),
            Quality => other.team.quality - self.team.quality + noise_offset > tolerance,
        }
    }

    pub(super) fn is_surely_worse(&self, other: &Contender, metric: AdviceMetric, tolerance: f64) -> bool {
        self.is_worse(other, metric, tolerance, ErrorMargin::ForTeam)
    }

    pub(super) fn may_be_worse(&self, other: &Contender, metric: AdviceMetric, tolerance: f64) -> bool {
        self.is_worse(other, metric, tolerance, ErrorMargin::AgainstTeam)
    }

    /// Returns true if this team has the size of `advised`, and is not shown to be slower or more expensive.
    fn ties_with(&self, advised: &Contender) -> bool {
        self.team.agents == advised.team.agents
            && [Time, Cost].into_iter().all(|figure| !self.is_surely_worse(advised, figure, INDIFFERENCE))
    }

    /// Returns true if more runs could show that this team is clearly better than `advised`, or is wrongly called a
    /// tie.
    fn may_change_advice(&self, advised: &Contender, fastest: &Contender, goal: &AdviceGoal) -> bool {
        // Even under a goal without a time tolerance, a small advantage in time does not unsettle the advice.
        let tolerated_slowness = (goal.time_tolerance + TIME_SLACK).max(ADVANTAGE_SLACK);
        let may_be_faster = advised.may_be_worse(self, Time, tolerated_slowness);
        let may_be_better = advised.may_be_worse(self, Quality, ADVANTAGE_SLACK);
        let may_be_cheaper = advised.may_be_worse(self, Cost, ADVANTAGE_SLACK);
        // A team near the time limit may be counted as too slow, so its lower cost does not matter.
        let is_too_slow = self.is_surely_worse(fastest, Time, goal.time_tolerance - TIME_SLACK);
        let is_doubtful_tie = self.ties_with(advised)
            && [Time, Cost].into_iter().any(|figure| self.may_be_worse(advised, figure, TIE_SLACK));
        may_be_faster || may_be_better || (may_be_cheaper && !is_too_slow) || is_doubtful_tie
    }
}

/// The advice among some teams, and how firm it is. Indices refer to the teams.
#[derive(Clone, Debug)]
pub struct TeamDecision {
    pub choice: TeamChoice,
    /// Other teams of the advised size that are not shown to be over 2 % slower or more expensive.
    pub ties: Vec<usize>,
    /// False if the noise leaves room for a clearly better team than the advised one or its ties.
    pub is_settled: bool,
}

impl TeamDecision {
    /// Applies the rule to the teams that were not dropped. Returns `None` if no team is eligible.
    pub(crate) fn new(teams: &[Contender], goal: &AdviceGoal) -> Option<TeamDecision> {
        // Dropped teams are normally out. But an unfinished sweep may lack the teams that they lost to, so they still
        // compete if no other eligible team is left.
        let remaining = teams.iter().filter(|contender| contender.team.is_eligible && !contender.is_dropped());
        let remaining: Vec<&Candidate> = remaining.map(|contender| &contender.team).collect();
        let mut candidates = Vec::new();
        for contender in teams {
            let is_out = contender.is_dropped()
                && !remaining.is_empty()
                && !outlasts_drop(&contender.team, remaining.iter().copied());
            candidates.push(Candidate { is_eligible: contender.team.is_eligible && !is_out, ..contender.team });
        }
        let choice = choose(&candidates, goal)?;
        let advised = &teams[choice.team];
        let fastest = &teams[choice.fastest];

        let mut rivals = of_good_quality(&candidates);
        // Without batch means a team's noise is unknown, so the team neither ties nor unsettles the advice.
        rivals.retain(|&rival| rival != choice.team && teams[rival].batches.is_some());
        if choice.losing_calls.is_some() {
            rivals.retain(|&rival| !teams[rival].team.loses_calls);
        }
        let is_settled = !rivals.iter().any(|&rival| teams[rival].may_change_advice(advised, fastest, goal));
        let ties = rivals.into_iter().filter(|&rival| teams[rival].ties_with(advised)).collect();
        Some(TeamDecision { choice, ties, is_settled })
    }

    /// Translates a decision within a subset of the teams. `indices` maps positions in the subset to indices of all
    /// teams.
    pub(crate) fn reindexed(self, indices: &[usize]) -> TeamDecision {
        let ties = self.ties.iter().map(|&team| indices[team]).collect();
        TeamDecision { choice: self.choice.reindexed(indices), ties, ..self }
    }
}

/// Returns true if `row` is fast enough to tie with `fastest`, whatever they cost. Returns `None` if either row lacks
/// that time or its batch means.
pub fn ties_in_time(row: &PointResult, fastest: &PointResult, time: TimeMetric) -> Option<bool> {
    let [team, fastest] = [row, fastest].map(|row| {
        let seconds = row.metric(time.name())?.mean;
        Some(Contender::new(Candidate::new(row.agents, seconds, seconds, 0.0), Some(row.batch_means?)))
    });
    Some(!team?.is_surely_worse(&fastest?, Time, INDIFFERENCE))
}
