//! What follows from the runs of a search: the comparisons with the best team, the front, the steps and the advice.

use crate::engine::SECONDS_PER_HOUR;
use crate::experiment::advice::{
    AdviceGoal, COMPLETING, Candidate, Contender, Priority, TeamChoice, TeamDecision, TeamOutcome, TimeMetric, choose,
};
use crate::experiment::optimal::runs::{Objective, Runs};
use crate::experiment::optimal::steps::{self, SizedRuns, stops};
use crate::experiment::optimal::{CandidateTeam, ELIGIBLE, OptimalResult, TeamStanding, front, indices_where};
use crate::scaling::kim_nelson::End;
use crate::scaling::{Interval, Variances};

/// A team may exceed a budget in this share of its runs without a remark, as it may miss a deadline.
const RARELY_OVER_BUDGET: f64 = 0.05;

impl OptimalResult {
    /// Returns the share of the advised team's completed runs that cost more than the budget, which limits only the mean.
    /// Returns `None` if that share is at most 5 %.
    pub fn frequent_share_over_budget(&self) -> Option<f64> {
        let (_, team) = self.advised()?;
        let runs = &self.original(team).runs;
        let within = runs.within(Objective::Cost, self.question.budget?);
        let share = (runs.completed() - within) as f64 / runs.completed().max(1) as f64;
        (share > RARELY_OVER_BUDGET).then_some(share)
    }

    /// Undoes `compare_with_best`, so that the best team can be selected again.
    pub(super) fn clear_comparison(&mut self) {
        self.noise = Variances::default();
        for team in &mut self.teams {
            team.worse_by = None;
            if matches!(team.standing, TeamStanding::Best | TeamStanding::Alike) {
                team.standing = ELIGIBLE;
            }
        }
    }

    /// Sets how much worse each team is than the best, and marks the eligible teams that are about as good as `Alike`.
    pub(super) fn compare_with_best(&mut self) {
        let Some(best) = self.best else { return };
        let objective = self.question.objective;
        let indifference_zone = self.indifference_zone;
        let best_runs = self.teams[best].runs.clone();

        for (index, team) in self.teams.iter_mut().enumerate() {
            if index == best {
                team.standing = TeamStanding::Best;
                continue;
            }
            if matches!(team.standing, TeamStanding::Twin(_) | TeamStanding::Incomplete) {
                continue;
            }

            let difference = team.runs.beyond(&best_runs, objective);
            team.worse_by =
                difference.map(|interval| Interval { estimate: objective.loss(interval.estimate), ..interval });
            self.noise = self.noise + team.runs.noise(&best_runs, objective);

            let may_be_as_good = team.worse_by.is_none_or(|interval| interval.low() <= indifference_zone);
            if team.standing == ELIGIBLE && may_be_as_good {
                team.standing = TeamStanding::Alike;
            }
        }
    }

    /// Marks the teams on the Pareto front of time, cost and quality.
    pub(super) fn set_front(&mut self) {
        let comparable = indices_where(&self.teams, |team| {
            !matches!(team.standing, TeamStanding::Twin(_) | TeamStanding::Incomplete)
        });

        // Use only the pilot, which all teams have, so that no team is measured more precisely than another.
        let pilot = self.question.pilot as usize;
        let runs: Vec<Runs> = comparable.iter().map(|&index| self.teams[index].runs.first(pilot)).collect();
        for (index, on_front) in comparable.into_iter().zip(front::front(&runs.iter().collect::<Vec<_>>())) {
            self.teams[index].on_front = on_front;
        }
    }

    /// Computes what each step to the next team size gains and costs, under the best team's architecture.
    pub(super) fn set_steps(&mut self) {
        // Mixes of one size differ in more than their number of agents.
        let best = self.best.and_then(|best| self.teams.get(best)).filter(|best| best.mix.is_none());
        let Some(best) = best else { return };

        let same_architecture = self.teams.iter().filter(|team| team.architecture == best.architecture);
        let completing = same_architecture.filter(|team| team.runs.completing() >= COMPLETING);
        let mut by_size: Vec<SizedRuns<'_>> =
            completing.map(|team| SizedRuns { agents: team.agents, runs: &team.runs }).collect();
        by_size.sort_by_key(|team| team.agents);

        let rule = self.question.pays;
        let size_steps = steps::steps_between(&by_size, rule);
        self.later = stops(&size_steps).and_then(|stop| steps::best_step_beyond(&by_size, stop, rule));
        self.steps = size_steps;
    }

    /// Returns the advised team with its index.
    pub fn advised(&self) -> Option<(usize, &CandidateTeam)> {
        let best = self.team(self.best?)?;
        let tolerance = self.question.indifference_zone;
        let index = match self.question.objective {
            Objective::Cost => self.choose_by(Priority::Cost(tolerance), best)?,
            Objective::Quality => self.choose_by(Priority::Quality(tolerance), best)?,
            _ => self.rule_choice().map(|choice| choice.team).or(self.best)?,
        };
        Some((index, &self.teams[index]))
    }

    /// Applies the rule for an objective other than time. A team's value of that objective is that of the `best` team plus
    /// their paired difference, which has less noise than its own mean.
    fn choose_by(&self, priority: Priority, best: &CandidateTeam) -> Option<usize> {
        let objective = self.question.objective;
        let best_value = best.runs.summary(objective)?.mean;

        let mut candidates = Vec::new();
        for team in &self.teams {
            // A twin is as good as the team that it equals.
            let original = self.original(team);
            let worse_by = match original.standing {
                TeamStanding::Best => Some(0.0),
                _ => original.worse_by.map(|difference| difference.estimate),
            };
            let time = team.runs.figure(Objective::Time).map_or(f64::INFINITY, |time| time.mean);

            let mut candidate = Candidate::new(team.agents, time, time, 0.0);
            candidate.is_eligible = self.is_eligible(team) && worse_by.is_some();
            if objective == Objective::Cost {
                candidate.cost = best_value + worse_by.unwrap_or_default();
            } else {
                candidate.quality = best_value - worse_by.unwrap_or_default();
            }
            candidates.push(candidate);
        }

        let chosen = choose(&candidates, &AdviceGoal::with_priority(priority))?.team;
        Some(self.own_team_like(chosen).unwrap_or(chosen))
    }

    /// Applies the advice rule that all commands share to the teams within the limits. Returns `None` if the objective
    /// is cost or quality alone.
    pub fn rule_choice(&self) -> Option<TeamChoice> {
        self.decision().map(|decision| decision.choice)
    }

    /// Returns the [choice](Self::rule_choice) together with the teams that tie with the chosen team.
    pub fn decision(&self) -> Option<TeamDecision> {
        if matches!(self.question.objective, Objective::Cost | Objective::Quality) {
            return None;
        }
        let (indices, teams) = self.contenders();
        let decision = TeamDecision::new(&teams, &self.goal())?.reindexed(&indices);
        Some(self.decide_tie(&decision).unwrap_or(decision))
    }

    /// Returns false if the limit on runs was reached before the advice was certain.
    pub fn is_settled(&self) -> bool {
        let has_run_out = self.selection.as_ref().is_some_and(|selection| selection.end == End::RanOut);
        // Only a search for the shortest time adds runs to close calls.
        let is_only_about_time = self.question.objective == Objective::Time && self.question.deadline.is_none();
        !has_run_out && (!is_only_about_time || self.decision().is_none_or(|decision| decision.is_settled))
    }

    /// Returns the goal of the advice rule. The standings already reflect the limits, at the confidence that was asked for.
    pub(super) fn goal(&self) -> AdviceGoal {
        let mut goal = AdviceGoal::among_punctual_teams(self.question.deadline.is_some());
        if self.question.objective == Objective::CostWithTime {
            goal.value_of_hour = Some(SECONDS_PER_HOUR * self.question.pays.second());
        }
        goal
    }

    /// Returns the indices of the eligible teams, and the same teams in the form that the advice rule takes.
    pub(super) fn contenders(&self) -> (Vec<usize>, Vec<Contender>) {
        self.teams.iter().enumerate().filter_map(|(index, team)| Some((index, self.contender(team)?))).unzip()
    }

    /// Returns a team in the form that the advice rule takes, or `None` if the team is not eligible.
    pub(super) fn contender(&self, team: &CandidateTeam) -> Option<Contender> {
        let mut candidate = self.outcome(team).filter(|outcome| outcome.is_eligible)?.candidate(self.has_prices);
        let sums = team.runs.batch_sums();
        // The standing may rest on fewer runs than the advice, so the share of completed runs is checked again.
        candidate.is_eligible = sums.completing() >= COMPLETING;
        let batch_means = sums.batch_means().dropped(team.runs.is_dropped);
        Some(Contender::new(candidate, Some(batch_means)))
    }

    /// Returns a team's figures over the runs behind the advice: the pilot, and more if the decision was close.
    pub fn outcome(&self, team: &CandidateTeam) -> Option<TeamOutcome> {
        let mut outcome = TeamOutcome::new(team.runs.row()?, team.runs.time, self.is_eligible(team))?;
        if team.runs.is_one_request {
            outcome.time = team.runs.figure(Objective::Time)?;
        }
        Some(outcome.corrected(team.runs.correction))
    }

    /// Returns true if a team is reliable and within the limits.
    fn is_eligible(&self, team: &CandidateTeam) -> bool {
        matches!(self.original(team).standing, TeamStanding::Best | TeamStanding::Alike | TeamStanding::Worse)
    }

    /// Returns the time by which the teams are judged.
    pub fn time(&self) -> TimeMetric {
        self.teams.first().map_or_default(|team| team.runs.time)
    }

    /// Returns the deadline if it limits the response time of each task, and not the time of a run.
    pub fn response_limit(&self) -> Option<f64> {
        if self.time() == TimeMetric::Response { self.question.deadline } else { None }
    }

    /// Returns the index of the team that has the size and the variant of `team`.
    pub fn index_of(&self, team: &CandidateTeam) -> Option<usize> {
        self.teams.iter().position(|other| other.agents == team.agents && other.organisation() == team.organisation())
    }

    /// Returns the team of an index.
    pub fn team(&self, index: usize) -> Option<&CandidateTeam> {
        self.teams.get(index)
    }

    /// Total number of runs.
    pub fn runs(&self) -> usize {
        self.teams.iter().map(|team| team.runs.len()).sum()
    }
}
