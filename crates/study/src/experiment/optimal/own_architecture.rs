//! Prefers the scenario's own architecture in a tie, because a change that gains nothing is not worth advising.

use crate::experiment::advice::{Candidate, INDIFFERENCE, TeamDecision};
use crate::experiment::optimal::OptimalResult;

impl OptimalResult {
    /// Returns the team that differs from `chosen` only by having the scenario's architecture, if it is about as good.
    pub(super) fn own_team_like(&self, chosen: usize) -> Option<usize> {
        let rival = &self.teams[chosen];
        if rival.runs.has_own_architecture {
            return None;
        }
        let index = self
            .teams
            .iter()
            .position(|team| team.runs.has_own_architecture && team.agents == rival.agents && team.mix == rival.mix)?;

        let own = self.candidate(index)?;
        let rival = self.candidate(chosen)?;
        let margin = self.question.indifference_zone.min(INDIFFERENCE);
        let is_as_good = own.time <= (1.0 + margin) * rival.time
            && own.cost <= (1.0 + margin) * rival.cost
            && own.quality >= (1.0 - margin) * rival.quality;
        (own.is_eligible && is_as_good).then_some(index)
    }

    /// Returns the decision for the scenario's own architecture, if that ties with the chosen team.
    pub(super) fn decide_tie(&self, decision: &TeamDecision) -> Option<TeamDecision> {
        let chosen = decision.choice.team;
        let own = self.own_team_like(chosen)?;
        let place = decision.ties.iter().position(|&tie| tie == own)?;

        // The advice promises a team that is nearly the fastest, and a tie must not stretch that limit.
        let time_limit = (1.0 + self.goal().time_tolerance) * self.candidate(decision.choice.fastest)?.time;
        if self.candidate(chosen)?.time <= time_limit && self.candidate(own)?.time > time_limit {
            return None;
        }

        let mut decision = decision.clone();
        decision.choice.team = own;
        decision.choice.wins_by_size |= self.candidate(own)?.cost > self.candidate(chosen)?.cost;
        if self.candidate(own)?.time <= self.candidate(decision.choice.fastest)?.time {
            decision.choice.fastest = own;
        }
        decision.ties[place] = chosen;
        decision.ties.sort_unstable();
        Some(decision)
    }

    fn candidate(&self, index: usize) -> Option<Candidate> {
        Some(self.contender(&self.teams[index])?.team)
    }
}
