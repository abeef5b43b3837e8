//! Adaptive runs: teams that have clearly lost stop early, and the others keep running until the advice is settled.
//!
//! A race only decides how often each team runs; `sweep` and `optimal` do the runs. After each round of runs, the race
//! compares the results, drops the clear losers, and asks for more runs of the remaining teams. A team is eligible if
//! nearly all of its runs complete.

use crate::experiment::advice::rule::{AdviceGoal, INDIFFERENCE};
use crate::experiment::advice::ties::{Contender, TeamDecision};
use crate::experiment::batches::AdviceMetric::{Cost, Quality, Time};

/// Runs are added in multiples of this, so that all batches have the same size.
const RUNS_STEP: u64 = 10;
/// If any team is unreliable, advice needs this many runs to be settled, to show whether the others are reliable.
const RELIABILITY_RUNS: u64 = 100;
/// The noise of a figure can be estimated only from at least this many runs.
const MIN_RUNS_FOR_NOISE: u64 = 2;

/// The race between the teams that are simulated under the same conditions.
pub(crate) struct TeamRace {
    goal: AdviceGoal,
    /// For each team, the index of the team that it lost to, or `None` while it is in the race. A team that was dropped
    /// for being ineligible lost to no other team, so its entry is its own index.
    lost_to: Vec<Option<usize>>,
    /// Replications of the teams that have not stopped.
    runs: u64,
    max_runs: u64,
    /// True if teams are compared with wider confidence intervals than usual. That is the normal case, because every
    /// look at the results is another chance to be misled.
    is_strict: bool,
}

impl TeamRace {
    /// Creates a race in which every team already has `initial_runs` replications, and no team gets more than
    /// `max_runs`.
    pub(crate) fn new(teams: usize, goal: AdviceGoal, initial_runs: u64, max_runs: u64) -> TeamRace {
        TeamRace { goal, lost_to: vec![None; teams], runs: initial_runs, max_runs, is_strict: true }
    }

    /// Compares the teams with the usual intervals. This suits work that grows with the team, whose runs take long and
    /// vary little.
    pub(crate) fn lenient(self) -> TeamRace {
        TeamRace { is_strict: false, ..self }
    }

    pub(crate) fn is_dropped(&self, team: usize) -> bool {
        self.lost_to[team].is_some()
    }

    /// Takes the results so far, and returns the number of replications that the remaining teams must reach next.
    /// Returns `None` when the race is over.
    pub(crate) fn next(&mut self, teams: &[Contender]) -> Option<u64> {
        if self.readmit(teams) {
            // The readmitted teams must first catch up with the others.
            return Some(self.runs);
        }

        let teams = self.prepare_contenders(teams);
        let decision = TeamDecision::new(&teams, &self.goal)?;
        if self.is_over(&teams, &decision) {
            return None;
        }
        self.drop_losers(&teams, decision.choice.team);

        // Each round of the race raises the number of runs by 50 %, rounded up to whole batches.
        self.runs = (self.runs + self.runs.div_ceil(2)).next_multiple_of(RUNS_STEP).min(self.max_runs);
        Some(self.runs)
    }

    /// Copies the teams, and records in each copy whether the team was dropped and how strictly it is compared.
    fn prepare_contenders(&self, teams: &[Contender]) -> Vec<Contender> {
        let mut contenders = Vec::new();
        for (index, contender) in teams.iter().enumerate() {
            let batches = contender.batches.map(|batches| batches.dropped(self.is_dropped(index)));
            contenders.push(Contender::new(contender.team, batches).strict(self.is_strict));
        }
        contenders
    }

    /// Returns true if the runs are used up, or if the advice is settled on enough runs.
    fn is_over(&self, teams: &[Contender], decision: &TeamDecision) -> bool {
        if self.runs >= self.max_runs {
            return true;
        }

        let has_unreliable_team = teams.iter().any(|contender| !contender.team.is_eligible);
        let min_runs = if has_unreliable_team {
            RELIABILITY_RUNS
        } else if self.is_strict {
            RUNS_STEP
        } else {
            MIN_RUNS_FOR_NOISE
        };
        decision.is_settled && self.runs >= min_runs
    }

    /// Drops each team that is ineligible or is beaten by a remaining team. The `advised` team is never dropped.
    fn drop_losers(&mut self, teams: &[Contender], advised: usize) {
        for (index, contender) in teams.iter().enumerate() {
            if index == advised || self.is_dropped(index) {
                continue;
            }
            let mut rivals = (0..teams.len()).filter(|&rival| rival != index && !self.is_dropped(rival));
            let winner = rivals.find(|&rival| self.beats(&teams[rival], contender));
            self.lost_to[index] = if contender.team.is_eligible { winner } else { Some(index) };
        }
    }

    /// Returns true if `loser` can be dropped because of `winner`. The loser must have no chance of being advised, nor
    /// of being the fastest team, because the fastest team determines how slow the advised one may be.
    fn beats(&self, winner: &Contender, loser: &Contender) -> bool {
        if self.runs < MIN_RUNS_FOR_NOISE || !winner.team.is_eligible {
            return false;
        }
        if loser.is_surely_worse(winner, Quality, INDIFFERENCE) {
            return true;
        }

        let is_as_good = !winner.may_be_worse(loser, Quality, INDIFFERENCE);
        let is_too_slow = loser.is_surely_worse(winner, Time, self.goal.time_tolerance.max(INDIFFERENCE));
        let is_wasteful =
            loser.is_surely_worse(winner, Cost, INDIFFERENCE) && !winner.may_be_worse(loser, Time, INDIFFERENCE);
        is_as_good && (is_too_slow || is_wasteful)
    }

    /// Takes back each eligible team that lost to a team which has since turned out to be unreliable. Returns true if
    /// any team was taken back.
    fn readmit(&mut self, teams: &[Contender]) -> bool {
        let mut has_readmitted = false;
        for (contender, lost_to) in teams.iter().zip(&mut self.lost_to) {
            let Some(winner) = *lost_to else { continue };
            if contender.team.is_eligible && !teams[winner].team.is_eligible {
                *lost_to = None;
                has_readmitted = true;
            }
        }
        has_readmitted
    }
}
