//! Applies the advice rule to the rows of a sweep.
//!
//! An axis of a sweep is either a choice, such as the architecture, or a condition of the job, such as an error rate.
//! Rows with equal conditions form a group, and one team is advised for each group.

use std::collections::BTreeMap;

use crate::experiment::advice::focus::Focus;
use crate::experiment::advice::outcome::TeamOutcome;
use crate::experiment::advice::rule::{AdviceGoal, Candidate, INDIFFERENCE, TeamChoice, choose};
use crate::experiment::advice::rule_inputs::{COUNTS, Criterion, RuleInputs};
use crate::experiment::advice::ties::{Contender, TeamDecision};
use crate::experiment::causes::Subject;
use crate::experiment::result::{SweepResult, is_agents};

/// Keys that a user chooses, besides the team size and `CHOSEN_SECTIONS`. Any other axis is a condition of the job.
const CHOICES: [&str; 15] = [
    "agreement",
    "agreement.of",
    "agreement.vote",
    "consistency",
    "consistency.lock.acquire",
    "consistency.lock.held",
    "consistency.worktree.resolve",
    "dependency_check",
    "knowledge",
    "network.topology",
    "order",
    "team.members",
    "team.profile",
    "team.profile.base",
    "verification.by",
];
/// Sections in which every key is a choice.
const CHOSEN_SECTIONS: [&str; 4] = ["architecture", "failure", "pacing", "retry"];

/// The outcome of every point of a sweep, and the advice under each of its conditions.
pub struct SweepAdvice {
    /// The metric in question: a value of the scenario key `metric`, or `speedup`.
    pub metric: String,
    /// The outcome of each row; `None` where no run completed.
    pub outcomes: Vec<Option<TeamOutcome>>,
    /// Indices of the axes with several values that a user can choose from.
    pub choices: Vec<usize>,
    /// Indices of the other axes with several values.
    pub conditions: Vec<usize>,
    /// For each group, the indices of its rows and the choice among them.
    pub groups: Vec<(Vec<usize>, Option<TeamChoice>)>,
    /// For each entry of `groups`, the teams that tie with the advised one, and whether more runs could change the
    /// advice.
    pub decisions: Vec<Option<TeamDecision>>,
    /// The advised rows that have too few runs to show that they finish reliably.
    pub unproven: Vec<usize>,
    /// The input of the rule for each row; `None` where the row lacks the figures that the rule needs.
    contenders: Vec<Option<Contender>>,
}

impl SweepAdvice {
    pub(crate) fn new(sweep: &SweepResult, focus: &Focus) -> SweepAdvice {
        let is_scaled = sweep.rows.iter().all(|row| sweep.is_scaled(row));
        let (choices, conditions) = split_axes(sweep, is_scaled);

        let outcomes: Vec<_> = sweep.rows.iter().map(|row| TeamOutcome::from_point(row, focus)).collect();
        let inputs = rule_inputs(sweep, &outcomes, focus);
        let criterion = Criterion::new(&inputs.iter().flatten(), focus, is_scaled);

        let mut contenders: Vec<Option<Contender>> =
            inputs.iter().map(|point| criterion.contender(point.as_ref()?)).collect();
        for (contender, row) in contenders.iter_mut().zip(&sweep.rows) {
            if focus.ruled_out_rows.contains(&row.axes) {
                *contender = None;
            }
        }
        if is_scaled {
            // Where the work grows with the team, adaptive runs rank the teams by their rate of work, not by this rule.
            // The batch means from that ranking, and its marks on the teams that stopped early, do not apply here.
            for contender in contenders.iter_mut().flatten() {
                contender.batches = None;
            }
        }

        let mut groups = Vec::new();
        let mut decisions = Vec::new();
        let mut unproven = Vec::new();
        for rows in group_rows(sweep, &conditions) {
            let mut decision = decide(&rows, &contenders);
            // A team without alternatives is advised however reliable it is.
            let has_alternatives = rows.len() > 1;
            if let Some(decision) = &mut decision
                && has_alternatives
                && may_be_unreliable(sweep, decision.choice.team, focus)
            {
                decision.is_settled = false;
                unproven.push(decision.choice.team);
            }
            groups.push((rows, decision.as_ref().map(|decision| decision.choice)));
            decisions.push(decision);
        }

        SweepAdvice { metric: criterion.metric, outcomes, choices, conditions, groups, decisions, unproven, contenders }
    }

    /// Returns the decision of the group that consists of exactly these rows, or `None` if there is no such group.
    pub fn decision(&self, rows: &[usize]) -> Option<&TeamDecision> {
        // Groups are in the order of their first rows.
        let first_row = rows.iter().min()?;
        let group = self.groups.binary_search_by_key(first_row, |(members, _)| members[0]).ok()?;
        let (members, _) = &self.groups[group];
        let is_same = members.len() == rows.len() && rows.iter().all(|row| members.binary_search(row).is_ok());
        if is_same { self.decisions[group].as_ref() } else { None }
    }

    /// Returns the input of the rule for a row, if it has the figures.
    pub(crate) fn contender(&self, row: usize) -> Option<Contender> {
        self.contenders[row]
    }

    /// True if the rule minimises the metric in question instead of the cost.
    pub fn minimises_metric(&self) -> bool {
        self.metric == "tokens" || COUNTS.contains(&self.metric.as_str())
    }

    /// Returns true if the chosen team is preferred to the fastest one because that costs more, and not only because it
    /// is larger.
    pub fn is_decided_by_cost(&self, choice: TeamChoice) -> bool {
        let teams = self.contenders[choice.team].zip(self.contenders[choice.fastest]);
        teams.is_some_and(|(chosen, fastest)| fastest.team.cost > (1.0 + INDIFFERENCE) * chosen.team.cost)
    }

    /// Returns true if lost calls have ruled out the team that would be advised in some group.
    pub(crate) fn avoids_lost_calls(&self) -> bool {
        self.teams_losing_calls().next().is_some()
    }

    /// Returns the rows that would be advised if a rate limit did not make their calls use up their retries.
    pub fn teams_losing_calls(&self) -> impl Iterator<Item = usize> {
        self.groups.iter().filter_map(|(_, choice)| choice.as_ref()?.losing_calls)
    }

    /// Returns the choice in the group that consists of exactly these rows.
    pub fn choice(&self, rows: &[usize]) -> Option<TeamChoice> {
        self.decision(rows).map(|decision| decision.choice)
    }

    /// Applies the rule to some rows of a check. An exact tie goes to the team that comes first in `rows`. Lost calls do
    /// not count, because a baseline does not record them.
    pub(crate) fn choose_in_order(&self, rows: &[usize]) -> Option<TeamChoice> {
        let (contender_rows, contenders) = select_contenders(rows, &self.contenders);
        let teams: Vec<Candidate> =
            contenders.iter().map(|contender| Candidate { loses_calls: false, ..contender.team }).collect();
        Some(choose(&teams, &AdviceGoal::default())?.reindexed(&contender_rows))
    }
}

/// Returns the figures of each row, or `None` for a row without an outcome.
fn rule_inputs(sweep: &SweepResult, outcomes: &[Option<TeamOutcome>], focus: &Focus) -> Vec<Option<RuleInputs>> {
    let mut inputs = Vec::new();
    for (row, outcome) in sweep.rows.iter().zip(outcomes) {
        inputs.push(outcome.as_ref().map(|outcome| RuleInputs::new(row, outcome, focus)));
    }
    inputs
}

/// Splits the axes that have several values into choices and conditions, and returns their indices in that order.
fn split_axes(sweep: &SweepResult, is_scaled: bool) -> (Vec<usize>, Vec<usize>) {
    let varies = |axis: &usize| sweep.rows.iter().any(|row| row.axes.get(*axis) != sweep.rows[0].axes.get(*axis));
    // Where the work grows with the team, each size does a different job, so the size is a condition.
    let is_chosen = |path: &str| is_choice(path) || (is_agents(path) && !is_scaled);
    (0..sweep.axes.len()).filter(varies).partition(|&axis| is_chosen(&sweep.axes[axis]))
}

/// Returns true if the row at `index` has too few runs to show that its team finishes reliably.
fn may_be_unreliable(sweep: &SweepResult, index: usize, focus: &Focus) -> bool {
    let row = &sweep.rows[index];
    // Only jobs without rare failures stop early.
    if focus.has_stopped_early(row) {
        return false;
    }

    let has_too_few_runs = |team: Subject<'_>| Some(team.may_fail_unseen(row.completed, row.runs));
    let runs_of_sweep = 0;
    // If the scenario is not available, there is no result, and the team is not doubted.
    focus.source.study((&sweep.axes, &row.axes), runs_of_sweep, has_too_few_runs).unwrap_or(false)
}

/// Applies the rule to those `rows` that have a contender. The indices in the result refer to the sweep's rows.
fn decide(rows: &[usize], contenders: &[Option<Contender>]) -> Option<TeamDecision> {
    let (contender_rows, teams) = select_contenders(rows, contenders);
    TeamDecision::new(&teams, &AdviceGoal::default()).map(|decision| decision.reindexed(&contender_rows))
}

/// Returns those `rows` that have a contender, and their contenders in the same order.
fn select_contenders(rows: &[usize], contenders: &[Option<Contender>]) -> (Vec<usize>, Vec<Contender>) {
    let mut selected_rows = Vec::new();
    let mut selected = Vec::new();
    for &row in rows {
        if let Some(contender) = contenders[row] {
            selected_rows.push(row);
            selected.push(contender);
        }
    }
    (selected_rows, selected)
}

/// Groups the indices of the rows that agree on `axes`, in order of first appearance.
pub fn group_rows(sweep: &SweepResult, axes: &[usize]) -> Vec<Vec<usize>> {
    let mut groups: Vec<Vec<usize>> = Vec::new();
    let mut group_of_values: BTreeMap<_, usize> = BTreeMap::new();
    for (index, row) in sweep.distinct_rows() {
        let values: Vec<_> = axes.iter().map(|&axis| row.axes.get(axis)).collect();
        if let Some(&group) = group_of_values.get(&values) {
            groups[group].push(index);
        } else {
            group_of_values.insert(values, groups.len());
            groups.push(vec![index]);
        }
    }
    groups
}

/// Returns true for a key that a user chooses, other than the team size.
pub fn is_choice(path: &str) -> bool {
    CHOICES.contains(&path) || path.split('.').next().is_some_and(|section| CHOSEN_SECTIONS.contains(&section))
}
