//! Adds runs to the teams that are still in question under a deadline.
//!
//! A share of runs on time takes more runs to estimate than a mean, but most teams are clearly late or clearly on time
//! after the pilot. Each look at a team is another chance to pass it by luck, so the advised team must also pass on the
//! full number of runs. If even those leave a better team undecided, a small job gets many more.
//! A large job gets only as many further runs as fit into a number of events, and may stay undecided.

use crate::engine::math;
use crate::experiment::advice::{ADVANTAGE_SLACK, COMPLETING, Candidate, choose, is_reliable};
use crate::experiment::optimal::{
    CandidateTeam, ELIGIBLE, LEAST_PILOT, Objective, OptimalQuestion, OptimalResult, Runs, Shortfall, TeamRunner,
    TeamStanding, indices_where, judge_limits, may_be_late, set_standings,
};
use crate::scaling::Proportion;

/// The runs that a team normally gets to show that it is on time.
const FULL_RUNS: u64 = 1000;
/// The numbers of runs after which an undecided team is judged again. The first two matter only after a pilot that
/// has ended early.
const STAGES: [u64; 4] = [20, LEAST_PILOT, 300, FULL_RUNS];
/// The runs beyond the pilot may take this many events, which is several seconds. The undecided teams share them, and
/// the advised team gets as many again.
const FURTHER_EVENTS: u64 = 20_000_000;
/// The pilot of a team that is on time often enough ends by mistake with at most this probability.
const WRONGLY_LATE: f64 = 0.001;
/// Fewer runs would give the figures of a late team no useful interval.
const FEWEST_LATE_RUNS: u64 = 3;
/// A close deadline gets up to this many runs. They tell a share of 95.5 % from one of 95 %.
const CLOSE_RUNS: u64 = 10_000;
/// The runs of one team under a close deadline may take this many events, which is about a second.
const CLOSE_EVENTS: u64 = 2_000_000;
/// Many sizes can be equally close, so only this many teams get those runs at a time.
const MOST_CLOSE_TEAMS: usize = 8;

impl TeamRunner<'_> {
    /// Brings the undecided teams up to the full number of runs, either in stages or at once.
    pub(super) fn run_undecided_teams(&self, question: &OptimalQuestion, teams: &mut [CandidateTeam], in_stages: bool) {
        let stages: &[u64] = if in_stages { &STAGES } else { &[FULL_RUNS] };
        let mut events_left = FURTHER_EVENTS;
        for &runs in stages {
            let runs = runs.min(question.most);
            let mut undecided = indices_where(teams, |team| is_undecided(question, team) && !team.runs.is_cut_short);
            if in_stages && runs > question.pilot {
                undecided = self.affordable_teams(undecided, runs, &mut events_left, teams);
            }
            self.run_up_to(&undecided, runs, teams);
            set_standings(question, teams);
        }
    }

    /// Returns those of the teams at `indices` that can reach this many `runs`, and marks the others as cut short.
    fn affordable_teams(
        &self,
        mut indices: Vec<usize>,
        runs: u64,
        events_left: &mut u64,
        teams: &mut [CandidateTeam],
    ) -> Vec<usize> {
        // A twin is judged by its original, so it comes last.
        indices.sort_by_key(|&index| matches!(teams[index].standing, TeamStanding::Twin(_)));
        indices.retain(|&index| {
            let events = runs.saturating_sub(teams[index].runs.len() as u64) * self.events_per_run(index);
            let is_affordable = events <= *events_left;
            if is_affordable {
                *events_left -= events;
            }
            teams[index].runs.is_cut_short = !is_affordable;
            is_affordable
        });
        indices
    }

    /// Returns the most runs that a team's pilot may have for now. If all its runs have been late, and the whole pilot
    /// would be expensive, a few more are enough to rule it out.
    pub(super) fn pilot_limit(&self, question: &OptimalQuestion, index: usize, runs: &Runs) -> u64 {
        let (true, Some(deadline)) = (self.drops_late_teams, question.deadline) else { return u64::MAX };
        // The first run shows whether the team is expensive.
        if runs.is_empty() {
            return 1;
        }
        let is_expensive = question.pilot * self.events_per_run(index) > FURTHER_EVENTS;
        if !is_expensive || runs.within(Objective::Time, deadline) > 0 {
            return u64::MAX;
        }
        let late_runs = math::ln(WRONGLY_LATE) / math::ln_1p(-question.on_time);
        (late_runs.ceil() as u64).max(FEWEST_LATE_RUNS)
    }

    /// Returns the full number of runs, or as many as the teams at `indices` can all get.
    fn affordable_runs(&self, indices: &[usize], question: &OptimalQuestion) -> u64 {
        let events: u64 = indices.iter().map(|&index| self.events_per_run(index)).sum();
        (question.pilot + FURTHER_EVENTS / events.max(1)).min(FULL_RUNS).min(question.most)
    }

    fn events_per_run(&self, index: usize) -> u64 {
        let sample = &self.advice_samples[index];
        (sample.events() / sample.endings.len().max(1) as u64).max(1)
    }

    /// Confirms the advised team, and then decides the teams that would replace it if they were shown to be on time.
    pub(super) fn settle_deadline(&mut self, result: &mut OptimalResult, has_long_runs: bool) {
        self.confirm_advice(result, has_long_runs);
        for _ in 0..MOST_CLOSE_TEAMS {
            let Some(index) = self.most_promising_close_team(result) else { return };
            self.run_up_to(&[index], self.close_runs(index, &result.question), &mut result.teams);
            let standing = judge_limits(&result.question, &mut result.teams[index]);
            result.teams[index].standing = standing;
            copy_limits_to_twins(&mut result.teams, index);
            if standing == ELIGIBLE {
                self.select_best(result);
                self.confirm_advice(result, has_long_runs);
            }
        }
    }

    /// Returns the runs that the team at `index` gets if it is close to the deadline.
    fn close_runs(&self, index: usize, question: &OptimalQuestion) -> u64 {
        let sample = &self.advice_samples[index];
        let affordable = CLOSE_EVENTS * sample.endings.len() as u64 / sample.events().max(1);
        affordable.min(CLOSE_RUNS).min(question.most)
    }

    /// Of the undecided teams that can get more runs and would then be advised, returns the one most often on time.
    fn most_promising_close_team(&self, result: &OptimalResult) -> Option<usize> {
        let close_teams = result.teams.iter().enumerate().filter(|&(index, team)| {
            team.standing == TeamStanding::Late
                && result.shortfall(team) == Some(Shortfall::CloseToDeadline)
                && (team.runs.len() as u64) < self.close_runs(index, &result.question)
                && would_be_advised(result, team)
        });
        let shares = close_teams.filter_map(|(index, team)| Some((index, team.on_time?.estimate())));
        // Unlike `max_by`, a reversed `min_by` picks the smallest of equally good teams.
        shares.min_by(|(_, one), (_, other)| other.total_cmp(one)).map(|(index, _)| index)
    }

    /// Adds runs until the advised team meets the limits on the full number of runs, or no team is left.
    fn confirm_advice(&mut self, result: &mut OptimalResult, has_long_runs: bool) {
        // The figures of long runs do not come from the pilot.
        let mut can_refine_figures = !has_long_runs;
        loop {
            if can_refine_figures && needs_better_figures(result) {
                can_refine_figures = false;
                // All rivals get the same runs, so that their figures still compare in pairs.
                let eligible = indices_where(&result.teams, |team| result.shortfall(team).is_none());
                let shared_runs = self.affordable_runs(&eligible, &result.question);
                for index in eligible {
                    let runs_so_far = result.teams[index].runs.advice_run_count() as u64;
                    let wanted = if result.teams[index].runs.has_stopped_early() { LEAST_PILOT } else { shared_runs };
                    self.run_for_advice(&[index], runs_so_far..wanted.min(shared_runs), &mut result.teams);
                }
            }

            let Some((advised, _)) = result.advised() else { return };
            let index = match result.teams[advised].standing {
                TeamStanding::Twin(original) => original,
                _ => advised,
            };
            let team = &result.teams[index];
            let OptimalQuestion { deadline, on_time, .. } = result.question;
            let has_clear_lead = deadline.is_some_and(|seconds| team.runs.share_on_time_by_lead(seconds) >= on_time);
            let confirming_runs = self.affordable_runs(&[index], &result.question);
            if has_clear_lead || team.on_time.is_none_or(|share| share.of >= confirming_runs) {
                return;
            }

            self.run_up_to(&[index], confirming_runs, &mut result.teams);
            let standing = judge_limits(&result.question, &mut result.teams[index]);
            copy_limits_to_twins(&mut result.teams, index);
            if standing != ELIGIBLE {
                result.teams[index].standing = standing;
                self.select_best(result);
            }
        }
    }

    fn run_up_to(&self, indices: &[usize], runs: u64, teams: &mut [CandidateTeam]) {
        if let Some(fewest) = indices.iter().map(|&index| teams[index].runs.len() as u64).min() {
            self.run(indices, fewest..runs, teams);
        }
    }
}

/// Returns true if a team may be on time, and more runs could show that it meets a limit that now rules it out.
fn is_undecided(question: &OptimalQuestion, team: &CandidateTeam) -> bool {
    let completing = Proportion::new(team.runs.completed() as u64, team.runs.len() as u64);
    if completing.high < COMPLETING || team.on_time.is_some_and(|share| share.high < question.on_time) {
        return false;
    }

    let cost = team.runs.summary(Objective::Cost).map(|cost| cost.interval());
    let is_near_budget =
        question.budget.zip(cost).is_some_and(|(budget, cost)| cost.low() <= budget && budget < cost.high());
    may_be_late(question, team) || is_near_budget || completing.estimate() < COMPLETING
}

/// Returns true if the usual rule would prefer a team to the advised one, provided that it is on time.
fn would_be_advised(result: &OptimalResult, team: &CandidateTeam) -> bool {
    let Some((_, advised)) = result.advised() else { return true };
    let (Some(advised), Some(rival)) = (result.outcome(advised), result.outcome(team)) else { return false };
    let rival = Candidate { is_eligible: true, ..rival.candidate(result.has_prices) };
    let choice = choose(&[advised.candidate(result.has_prices), rival], &result.goal());
    choice.is_some_and(|choice| choice.team == 1)
}

/// Returns true if the pilot's figures are too noisy to choose among the teams that meet the limits.
fn needs_better_figures(result: &OptimalResult) -> bool {
    let Some((_, advised)) = result.advised() else { return false };
    let mut eligible = result.teams.iter().filter(|team| result.shortfall(team).is_none());
    eligible.any(|team| pilot_misses_limit(&result.question, team) || is_close_rival(&result.question, team, advised))
}

/// Returns true if the pilot alone would rule a team out.
fn pilot_misses_limit(question: &OptimalQuestion, team: &CandidateTeam) -> bool {
    let cost = team.runs.figure(Objective::Cost);
    let is_over_budget = question.budget.zip(cost).is_some_and(|(budget, cost)| cost.mean > budget);
    is_over_budget || !team.runs.row().is_some_and(is_reliable)
}

/// Returns true if the pilot leaves open whether `team` is much cheaper than the advised team, or of much higher quality.
fn is_close_rival(question: &OptimalQuestion, team: &CandidateTeam, advised: &CandidateTeam) -> bool {
    let cost = if question.objective == Objective::CostWithTime { Objective::CostWithTime } else { Objective::Cost };
    let cost_slack = advised.runs.figure(cost).map_or(0.0, |figure| ADVANTAGE_SLACK * figure.mean);

    let pilot = team.runs.first(question.pilot as usize);
    let saving = advised.runs.beyond(&pilot, cost);
    let quality_gain = pilot.beyond(&advised.runs, Objective::Quality);
    saving.is_some_and(|saving| saving.low() <= cost_slack && cost_slack < saving.high())
        || quality_gain.is_some_and(|gain| gain.high() > ADVANTAGE_SLACK)
}

fn copy_limits_to_twins(teams: &mut [CandidateTeam], original: usize) {
    let on_time = teams[original].on_time;
    let in_budget = teams[original].in_budget;
    for twin in teams.iter_mut().filter(|team| team.standing == TeamStanding::Twin(original)) {
        twin.on_time = on_time;
        twin.in_budget = in_budget;
    }
}
