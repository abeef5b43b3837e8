//! Chooses the team of a sweep under a deadline or a budget, by asking the question that `optimal` would.

use crate::experiment::advice::{INDIFFERENCE, TeamLimits};
use crate::experiment::optimal::{
    DeadlineOf, LEAST_PILOT, Objective, OptimalProgress, OptimalQuestion, Pays, SearchedSelection, SweepRuns,
    optimal_with_rows, search,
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

/// Selects among the sizes of the `question`, or searches from them. Returns `None` if the scenario refuses all teams.
pub(super) fn select(file: &ScenarioFile, question: OptimalQuestion, is_searched: bool) -> Option<SearchedSelection> {
    let progress = OptimalProgress { ahead: &|_| (), done: &|_| () };
    let runs = SweepRuns::Default(question.pilot);
    if is_searched {
        return search(file, question, progress, runs).ok();
    }

    let (result, _) = optimal_with_rows(file, question, DeadlineOf::Run, progress, runs).ok()?;
    Some(SearchedSelection { larger_teams: result.larger_teams(Some(file)), result, team_of_sweep: None, open: None })
}
