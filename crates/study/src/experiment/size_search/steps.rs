//! Compares the teams that a search has tried, and finds the gaps that could hide a better one.

use std::collections::BTreeSet;

use crate::engine::SECONDS_PER_HOUR;
use crate::experiment::advice::{AdviceGoal, Candidate, INDIFFERENCE, choose, outlasts_drop};
use crate::experiment::causes::NOTABLE;
use crate::experiment::size_rules::has_levelled_off;

/// Under a value of time, nearly every gap might hide a slightly better team, so a gap must promise to save this share.
const LEAST_PROMISE: f64 = 0.01;
/// From this size on, neighbouring teams differ so little that a curve is smooth, and halving a gap takes six tries or
/// more.
const SMOOTH_FROM_AGENTS: u32 = 64;
/// Interpolation closes a gap in a smooth curve within about three tries. If more teams than this have been tried near
/// a gap, the curve has steps, and halving is faster.
const MOST_TEAMS_FOR_INTERPOLATION: usize = 5;

/// A team that the search has tried.
#[derive(Clone, Copy)]
pub(crate) struct TriedSize {
    /// The index of the team's curve. The teams of a curve differ only in size.
    pub(crate) curve: usize,
    pub(crate) team: Candidate,
    /// True if adaptive runs have ruled the team out. Its figures still show what its neighbours can achieve.
    pub(crate) is_dropped: bool,
}

impl TriedSize {
    /// Describes a team that the scenario refuses, or whose runs all fail.
    pub(crate) fn failed(curve: usize, agents: u32) -> TriedSize {
        let endless = Candidate::new(agents, f64::INFINITY, f64::INFINITY, f64::INFINITY);
        TriedSize { curve, team: Candidate { quality: 0.0, is_eligible: false, ..endless }, is_dropped: false }
    }
}

/// The tried teams that compete under one condition.
pub(crate) struct TriedTeams {
    /// The teams by size, and then by curve.
    pub(super) teams: Vec<TriedSize>,
    pub(super) goal: AdviceGoal,
}

impl TriedTeams {
    pub(crate) fn new(mut teams: Vec<TriedSize>, goal: AdviceGoal) -> TriedTeams {
        teams.sort_by_key(|tried| (tried.team.agents, tried.curve));
        TriedTeams { teams, goal }
    }

    pub(crate) fn advised(&self) -> Option<&TriedSize> {
        Some(&self.teams[choose(&self.candidates(), &self.goal)?.team])
    }

    /// Returns the teams of at most this size.
    pub(super) fn up_to(&self, size: u32) -> TriedTeams {
        let teams = self.teams.iter().filter(|tried| tried.team.agents <= size);
        TriedTeams { teams: teams.copied().collect(), goal: self.goal }
    }

    pub(super) fn team(&self, curve: usize, size: u32) -> Option<&Candidate> {
        self.teams_of(curve).find(|team| team.agents == size)
    }

    /// Returns true if a team is notably better than the one of about half its size.
    pub(super) fn has_gained_by_doubling(&self, largest: &TriedSize) -> bool {
        let half = self.teams_of(largest.curve).rfind(|team| 2 * team.agents <= largest.team.agents);
        half.is_some_and(|half| !has_levelled_off(self.price(half), self.price(&largest.team)))
    }

    /// Returns a team's time, or under a value of time its cost with the time priced in.
    fn price(&self, team: &Candidate) -> f64 {
        self.goal.value_of_hour.map_or(team.time, |value| team.cost + value * team.time / SECONDS_PER_HOUR)
    }

    /// Returns false if the imagined team of a gap saves too little under a value of time. The gap below the `advised`
    /// team always counts, because a smaller team may be just as good.
    fn is_promising(&self, best_case: &Candidate, gap_end: &Candidate, advised: Option<&Candidate>) -> bool {
        let Some(advised) = advised else { return true };
        self.goal.value_of_hour.is_none()
            || gap_end.agents == advised.agents
            || self.price(best_case) < (1.0 - LEAST_PROMISE) * self.price(advised)
    }

    /// Returns the fastest of the largest teams, if it is about as fast as any team.
    pub(crate) fn largest_if_fast(&self) -> Option<&TriedSize> {
        let largest = self.teams.last()?.team.agents;
        let rivals = self.teams.iter().filter(|tried| tried.team.agents == largest && tried.team.is_eligible);
        let leader = fastest_among(rivals)?;

        // A faster team than `fastest` has been ruled out by its quality.
        let fastest = self.fastest()?.team.time;
        let is_as_fast = (leader.team.time - fastest).abs() <= INDIFFERENCE * fastest;
        is_as_fast.then_some(leader)
    }

    /// Returns the curve and the size to try in the first gap that could change the advice.
    pub(crate) fn next_team(&self) -> Option<(usize, u32)> {
        let candidates = self.candidates();
        let advised = choose(&candidates, &self.goal).map(|choice| choice.team);
        let peak = self.peak();

        let last_curve = self.teams.iter().map(|tried| tried.curve).max()?;
        for curve in 0..=last_curve {
            let teams: Vec<&Candidate> = self.teams_of(curve).collect();
            for (low, high) in teams.iter().zip(teams.iter().skip(1)) {
                if high.agents - low.agents < 2 {
                    continue;
                }

                let best_case = best_case_between(low, high);
                let with_best_case = [&candidates[..], &[best_case]].concat();
                let changes_advice = choose(&with_best_case, &self.goal).map(|choice| choice.team) != advised
                    && self.is_promising(&best_case, high, advised.map(|index| &candidates[index]));
                let is_beside_peak = peak == Some((curve, low.agents)) || peak == Some((curve, high.agents));
                if changes_advice || is_beside_peak {
                    let estimate = self.estimate_smallest_fast_size(curve, low, high);
                    return Some((curve, estimate.unwrap_or(low.agents.midpoint(high.agents))));
                }
            }
        }
        None
    }

    /// Estimates the size within a gap at which a team becomes fast enough to be advised. Returns `None` if the gap
    /// should be halved instead.
    fn estimate_smallest_fast_size(&self, curve: usize, low: &Candidate, high: &Candidate) -> Option<u32> {
        if low.agents < SMOOTH_FROM_AGENTS || self.goal.has_deadline() || self.goal.value_of_hour.is_some() {
            return None;
        }
        let nearby = self.teams_of(curve).filter(|team| high.agents < 2 * team.agents && team.agents < 2 * low.agents);
        if nearby.count() > MOST_TEAMS_FOR_INTERPOLATION {
            return None;
        }

        let time_limit = (1.0 + self.goal.time_tolerance) * self.fastest()?.team.time;
        let crosses_limit = low.time.is_finite() && low.time > time_limit && high.time <= time_limit;
        if !crosses_limit || !high.is_eligible {
            return None;
        }

        // By Amdahl's law, the time is linear in the reciprocal of the size.
        let share = (low.time - time_limit) / (low.time - high.time);
        let reciprocal = (1.0 - share) / f64::from(low.agents) + share / f64::from(high.agents);
        let size = reciprocal.recip().ceil() as u32;
        Some(size.clamp(low.agents + 1, high.agents - 1))
    }

    /// Adds the advised size to the `sizes` of a table. If those rows alone would lead to other advice, it also adds the
    /// sizes that the advice rests on.
    pub(crate) fn add_deciding_sizes(&self, sizes: &mut BTreeSet<u32>) {
        let Some(advised) = self.advised() else { return };
        sizes.insert(advised.team.agents);

        let fastest = self.fastest().unwrap_or(advised);
        let time_limit = (1.0 + self.goal.time_tolerance) * fastest.team.time;
        let mut by_cost: Vec<&TriedSize> = self.teams.iter().collect();
        by_cost.sort_by(|a, b| {
            let fast_ones_first = (a.team.time > time_limit).cmp(&(b.team.time > time_limit));
            fast_ones_first.then(a.team.cost.total_cmp(&b.team.cost))
        });

        for witness in std::iter::once(fastest).chain(by_cost) {
            let shown = self.teams.iter().filter(|tried| sizes.contains(&tried.team.agents));
            let table = TriedTeams { teams: shown.copied().collect(), goal: self.goal };
            if table.advised().is_some_and(|other| other.curve == advised.curve && other.team == advised.team) {
                // A headline must not call the advised team the fastest if the search has found a faster one.
                let seems_fastest = table.fastest().is_some_and(|other| other.team == advised.team);
                if !seems_fastest || fastest.team.time >= advised.team.time {
                    return;
                }
            }
            sizes.insert(witness.team.agents);
        }
    }

    fn candidates(&self) -> Vec<Candidate> {
        let remaining = self.teams.iter().filter(|tried| tried.team.is_eligible && !tried.is_dropped);
        let mut candidates = Vec::new();
        for TriedSize { team, is_dropped, .. } in &self.teams {
            let is_out = *is_dropped && !outlasts_drop(team, remaining.clone().map(|tried| &tried.team));
            candidates.push(Candidate { is_eligible: team.is_eligible && !is_out, ..*team });
        }
        candidates
    }

    fn teams_of(&self, curve: usize) -> impl DoubleEndedIterator<Item = &Candidate> {
        self.teams.iter().filter(move |tried| tried.curve == curve).map(|tried| &tried.team)
    }

    pub(super) fn fastest(&self) -> Option<&TriedSize> {
        Some(&self.teams[choose(&self.candidates(), &self.goal)?.fastest])
    }

    /// Returns the curve and the size of the fastest team, if a still faster one may lie beside it and would matter.
    fn peak(&self) -> Option<(usize, u32)> {
        let (fastest, least_fall) = match (self.fastest(), self.goal.has_deadline()) {
            (Some(fastest), false) => (fastest, NOTABLE),
            // No team is on time yet, so even a small gain may decide.
            (None, true) => (fastest_among(self.teams.iter())?, 0.0),
            _ => return None,
        };
        let largest = self.teams_of(fastest.curve).next_back()?;
        (largest.time > (1.0 + least_fall) * fastest.team.time).then_some((fastest.curve, fastest.team.agents))
    }
}

fn fastest_among<'a>(teams: impl Iterator<Item = &'a TriedSize>) -> Option<&'a TriedSize> {
    teams.min_by(|a, b| a.team.time.total_cmp(&b.team.time))
}

/// Imagines the smallest team of a gap, with the better figures of both ends.
fn best_case_between(low: &Candidate, high: &Candidate) -> Candidate {
    let better_quality = if low.quality >= high.quality { low } else { high };
    Candidate {
        agents: low.agents + 1,
        time: low.time.min(high.time),
        time_p90: low.time_p90.min(high.time_p90),
        cost: low.cost.min(high.cost),
        quality: better_quality.quality,
        quality_margin: better_quality.quality_margin,
        is_eligible: low.is_eligible || high.is_eligible,
        loses_calls: low.loses_calls && high.loses_calls,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Refines the doublings up to 1,024 agents. Returns the advised size and the number of further tries.
    fn refine(time: impl Fn(u32) -> f64) -> (u32, usize) {
        let mut sizes: Vec<u32> = (0..=10).map(|power| 1 << power).collect();
        let doublings = sizes.len();
        loop {
            let teams = sizes.iter().map(|&size| Candidate::new(size, time(size), time(size), 1.0));
            let tried = teams.map(|team| TriedSize { curve: 0, team, is_dropped: false });
            let tried = TriedTeams::new(tried.collect(), AdviceGoal::default());
            match tried.next_team() {
                Some((_, size)) => sizes.push(size),
                None => return (tried.advised().unwrap().team.agents, sizes.len() - doublings),
            }
        }
    }

    #[test]
    fn search_finds_the_fastest_size_that_loses_no_calls() {
        // The time falls up to 12 agents, and calls are lost from 6 agents on.
        let tried_size = |size: u32| {
            let time = 600.0 / f64::from(size.min(12));
            let team = Candidate { loses_calls: size >= 6, ..Candidate::new(size, time, time, 1.0) };
            // Adaptive runs have dropped the slow teams.
            TriedSize { curve: 0, team, is_dropped: size <= 4 }
        };

        let mut teams = Vec::from([1, 2, 4, 8, 16, 32].map(tried_size));
        while let Some((_, size)) = TriedTeams::new(teams.clone(), AdviceGoal::default()).next_team() {
            teams.push(tried_size(size));
        }
        assert_eq!(TriedTeams::new(teams, AdviceGoal::default()).advised().unwrap().team.agents, 5);
    }

    #[test]
    fn gap_in_a_smooth_curve_closes_in_two_tries() {
        // 2 + 98 / n is at most 1.1 * (2 + 98 / 1024) from n = 321.03 on.
        assert_eq!(refine(|size| 2.0 + 98.0 / f64::from(size)), (322, 2));
    }

    #[test]
    fn curve_with_steps_gets_the_smallest_fast_team() {
        for tasks in (700..3000_u32).step_by(97) {
            let time = |size: u32| f64::from(30 + tasks.div_ceil(size));
            let smallest = (1..=1024).find(|&size| time(size) <= 1.1 * time(1024)).unwrap();

            let (advised, tries) = refine(time);
            assert_eq!(advised, smallest, "{tasks} tasks");
            assert!(tries <= 9 + MOST_TEAMS_FOR_INTERPOLATION, "{tries} tries for {tasks} tasks");
        }
    }
}
