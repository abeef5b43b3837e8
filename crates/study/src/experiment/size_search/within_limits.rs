//! Chooses the team of a sweep under a deadline or a budget, by asking the question that `optimal` would.

use crate::experiment::PointResult;
use crate::experiment::advice::{INDIFFERENCE, TeamLimits};
use crate::experiment::assumptions::{DeadlineWithSpread, SpreadQuestion};
use crate::experiment::optimal::{
    DeadlineOf, LEAST_PILOT, Objective, OptimalProgress, OptimalQuestion, OptimalResult, Pays, SearchedSelection,
    Shortfall, SweepRuns, optimal_with_rows, search,
};
use crate::experiment::variant::Variant;
use crate::scenario::ScenarioFile;

/// The defaults of `brooks optimal` for `--on-time`, `--confidence` and `--max-reps`.
const ON_TIME: f64 = 0.95;
const CONFIDENCE: f64 = 0.95;
const MOST_RUNS: u64 = 100_000;

/// The selection among the teams of one condition.
pub struct LimitedContest {
    /// The competing rows of the table.
    pub rows: Vec<usize>,
    pub selection: SearchedSelection,
    /// False if the sizes were stated.
    pub is_searched: bool,
    /// The smaller size that meets the deadline if the stated times of the tasks are exact.
    pub size_with_exact_times: Option<u32>,
}

/// How the team of a row stands against the deadline and the budget.
#[derive(Clone, Copy, Default)]
pub struct LimitStanding {
    /// The share of its runs that meet the deadline.
    pub on_time: Option<f64>,
    pub shortfall: Option<Shortfall>,
}

impl LimitStanding {
    /// Looks up the team of a `row` in a selection, given the index of its variant.
    pub fn new(selection: &OptimalResult, variant: usize, row: &PointResult) -> LimitStanding {
        let label = &selection.question.variants[variant].label;
        let team = selection.teams.iter().find(|team| team.agents == row.agents && team.architecture == *label);
        match team {
            Some(team) => LimitStanding {
                on_time: selection.original(team).on_time.map(|share| share.estimate()),
                shortfall: selection.shortfall(team),
            },
            None => LimitStanding::from_row(row, selection.question.deadline).unwrap_or_default(),
        }
    }

    /// Judges a team that the selection has skipped, if all runs of its row are on the same side of the deadline.
    fn from_row(row: &PointResult, deadline: Option<f64>) -> Option<LimitStanding> {
        let deadline = deadline?;
        let time = row.makespan()?;
        if time.min > deadline {
            return Some(LimitStanding { on_time: Some(0.0), shortfall: Some(Shortfall::Late) });
        }
        (time.max <= deadline && row.completed == row.runs)
            .then_some(LimitStanding { on_time: Some(1.0), shortfall: None })
    }
}

/// The selection under one condition, and the other sizes that its answer names.
pub(super) struct LimitedChoice {
    pub(super) selection: SearchedSelection,
    pub(super) size_with_exact_times: Option<u32>,
    pub(super) size_with_spread: Option<u32>,
}

impl LimitedChoice {
    /// Selects among the sizes of the `question`, or searches from them. Only the answer to a sweep with one condition
    /// has room for other sizes. Returns `None` if the scenario refuses all teams.
    pub(super) fn new(
        file: &ScenarioFile,
        question: &OptimalQuestion,
        is_searched: bool,
        is_only_condition: bool,
    ) -> Option<LimitedChoice> {
        let selection = select(file, question.clone(), is_searched)?;
        let mut choice = LimitedChoice { selection, size_with_exact_times: None, size_with_spread: None };
        if question.deadline.is_none() || !is_only_condition {
            return Some(choice);
        }

        if let Some(exact) = file.with_exact_stated_times() {
            let size = select(&exact, question.clone(), is_searched).and_then(|found| found.advised_team());
            let advised = choice.selection.advised_team().map_or(u32::MAX, |(_, size)| size);
            choice.size_with_exact_times = size.map(|(_, size)| size).filter(|&size| size < advised);
        } else if is_searched {
            choice.size_with_spread = size_with_spread(file, &choice.selection);
        }
        Some(choice)
    }

    /// Returns the sizes that the answer names.
    pub(super) fn named_sizes(&self) -> impl Iterator<Item = u32> {
        let result = &self.selection.result;
        let losing_calls = result.rule_choice().and_then(|choice| Some(result.teams[choice.losing_calls?].agents));
        [self.selection.quoted_size(), losing_calls, self.size_with_exact_times, self.size_with_spread]
            .into_iter()
            .flatten()
    }
}

/// Returns the larger size that the deadline needs if constant task times vary like those of real calls.
fn size_with_spread(file: &ScenarioFile, selection: &SearchedSelection) -> Option<u32> {
    let (variant, agents) = selection.advised_team()?;
    let (_, team) = selection.result.advised()?;
    let question = &selection.result.question;
    let seconds = team.runs.figure(Objective::Time)?.mean;

    let spread = SpreadQuestion::new(file, &question.variants[variant].at(&[]), agents, seconds);
    match spread.with_deadline(question.deadline, question.on_time).study()?.deadline? {
        DeadlineWithSpread::Needs { agents, .. } => Some(agents),
        DeadlineWithSpread::StillMet | DeadlineWithSpread::Missed => None,
    }
}

/// Returns the question of `brooks optimal` for these teams and `limits`. A sweep has given each team `sweep_runs` runs.
pub fn question_within(
    limits: TeamLimits,
    variants: Vec<Variant>,
    sizes: Vec<u32>,
    sweep_runs: u64,
) -> OptimalQuestion {
    let pilot = sweep_runs.max(LEAST_PILOT);
    OptimalQuestion {
        objective: Objective::Time,
        variants,
        sizes,
        indifference_zone: INDIFFERENCE,
        confidence: CONFIDENCE,
        deadline: limits.deadline,
        on_time: ON_TIME,
        budget: limits.budget,
        pays: Pays::Share(INDIFFERENCE),
        pilot,
        most: MOST_RUNS.max(2 * pilot),
    }
}

fn select(file: &ScenarioFile, question: OptimalQuestion, is_searched: bool) -> Option<SearchedSelection> {
    let progress = OptimalProgress { ahead: &|_| (), done: &|_| () };
    let runs = SweepRuns::Default(question.pilot);
    if is_searched {
        return search(file, question, progress, runs).ok();
    }

    let (result, _) = optimal_with_rows(file, question, DeadlineOf::Run, progress, runs).ok()?;
    Some(SearchedSelection { larger_teams: result.tested_larger_teams(file), result, team_of_sweep: None, open: None })
}
