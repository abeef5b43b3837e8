//! Adaptive runs: teams that are clearly out stop, and the others run on until the advice is settled.
//!
//! A race only decides who runs how often; `sweep` and `optimal` do the runs. Its decisions depend on the results alone.

use crate::experiment::advice::rule::{AdviceGoal, INDIFFERENCE};
use crate::experiment::advice::ties::{Contender, TeamDecision};
use crate::experiment::batches::BatchMeans;
use crate::experiment::batches::WeighedFigure::{Cost, Quality, Time};

/// Runs are added in multiples of this, so that all batches have the same size.
const STEP: u64 = 10;
/// Runs that show whether a team completes reliably, where others do not.
const RELIABILITY_RUNS: u64 = 100;

/// The teams under one combination of conditions.
pub(crate) struct TeamRace {
    goal: AdviceGoal,
    /// For each team that has stopped, the team that it lost to; an ineligible team names itself.
    lost_to: Vec<Option<usize>>,
    /// Replications of the teams that have not stopped.
    runs: u64,
    most: u64,
}

impl TeamRace {
    /// Starts after the `first` replications of all teams, and ends after `most` at the latest.
    pub(crate) fn new(teams: usize, goal: AdviceGoal, first: u64, most: u64) -> TeamRace {
        TeamRace { goal, lost_to: vec![None; teams], runs: first, most }
    }

    pub(crate) fn is_dropped(&self, team: usize) -> bool {
        self.lost_to[team].is_some()
    }

    /// Takes the results so far. Returns the replications that all teams which are not dropped need next; none at the end.
    pub(crate) fn next(&mut self, teams: &[Contender]) -> Option<u64> {
        if self.readmit(teams) {
            return Some(self.runs);
        }
        // Every look at the results is another chance to be misled, hence the wider intervals. Scaled work does without:
        // its runs are long and even, and a wrong choice loses a few percent at most.
        let is_strict = self.goal.time_tolerance > 0.0;
        let marked = |(index, own): (usize, &Contender)| {
            let mark = |batches: BatchMeans| batches.dropped(self.is_dropped(index));
            Contender::new(own.team, own.batches.map(mark)).strict(is_strict)
        };
        let teams: Vec<Contender> = teams.iter().enumerate().map(marked).collect();
        let decision = TeamDecision::new(&teams, &self.goal)?;
        let least = if is_strict { STEP } else { 2 };
        let may_fail = self.runs < RELIABILITY_RUNS && teams.iter().any(|own| !own.team.is_eligible);
        if self.runs >= self.most || decision.is_settled && !may_fail && self.runs >= least {
            return None;
        }
        for index in 0..teams.len() {
            if index != decision.choice.team && !self.is_dropped(index) {
                let beats = |&other: &usize| !self.is_dropped(other) && self.beats(&teams[other], &teams[index]);
                let winner = (0..teams.len()).filter(|&other| other != index).find(beats);
                self.lost_to[index] = if teams[index].team.is_eligible { winner } else { Some(index) };
            }
        }
        self.runs = (self.runs + self.runs.div_ceil(2)).next_multiple_of(STEP).min(self.most);
        Some(self.runs)
    }

    /// Returns true if `loser` can neither be advised nor set the limit on time while `winner` is there.
    fn beats(&self, winner: &Contender, loser: &Contender) -> bool {
        let is_too_slow = || loser.is_surely_worse(winner, Time, self.goal.time_tolerance.max(INDIFFERENCE));
        let is_wasteful =
            || loser.is_surely_worse(winner, Cost, INDIFFERENCE) && !winner.may_be_worse(loser, Time, INDIFFERENCE);
        let is_as_good = || !winner.may_be_worse(loser, Quality, INDIFFERENCE);
        self.runs > 1
            && winner.team.is_eligible
            && (loser.is_surely_worse(winner, Quality, INDIFFERENCE)
                || is_as_good() && (is_too_slow() || is_wasteful()))
    }

    /// Takes back the teams that lost to one which has since turned out to be unreliable. Returns true if there are any.
    fn readmit(&mut self, teams: &[Contender]) -> bool {
        let mut has_readmitted = false;
        for (own, lost_to) in teams.iter().zip(&mut self.lost_to) {
            has_readmitted |=
                lost_to.take_if(|winner| own.team.is_eligible && !teams[*winner].team.is_eligible).is_some();
        }
        has_readmitted
    }
}
