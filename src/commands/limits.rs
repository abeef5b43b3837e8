//! The deadline and the budget of a [`Job`], and which sweeps can choose a team within them.

use crate::commands::agent_flag::invalid;
use crate::commands::selection_end::SelectionEnd;
use crate::experiment::advice::{Focus, Subject, TeamLimits, TimeMetric};
use crate::experiment::optimal::{DeadlineOf, MOST_TEAMS, OptimalProgress, SweepRuns, is_stream, optimal_with_rows};
use crate::experiment::size_search::{LimitStanding, SearchOutcome, question_within};
use crate::experiment::sweep::{MOST_SEARCHED_CURVES, fixed_curves};
use crate::experiment::{Sweep, compare};
use crate::prediction::what_if::WorkflowSweep;
use crate::problem::Problems;
use crate::problem::quantity::{duration, money, size};
use crate::report::selection::concurrency;
use crate::report::wording::terms::Terms;
use crate::scenario::{ScenarioFile, TEAM_SIZE};

/// A deadline and a budget as the user wrote them. The unit of a budget depends on the prices, which may still change.
#[derive(Clone, Debug, Default)]
pub(super) struct TypedLimits {
    pub(super) deadline: Option<String>,
    pub(super) budget: Option<String>,
}

impl TypedLimits {
    pub(super) fn parse(&self, file: &ScenarioFile) -> Result<TeamLimits, Problems> {
        let mut limits = TeamLimits::default();
        if let Some(text) = &self.deadline {
            limits.deadline = Some(parse_deadline(text).map_err(|why| invalid("deadline", &why))?);
        }
        if let Some(text) = &self.budget {
            let sweeps_prices = file.axes().iter().any(|axis| axis.path.split('.').any(|key| key == "prices"));
            let has_prices = sweeps_prices || file.scenario()?.has_prices();
            limits.budget = Some(parse_budget(text, has_prices).map_err(|why| invalid("budget", &why))?);
        }
        Ok(limits)
    }
}

/// Parses a quantity with a unit, such as a time or an amount of money, or says why the text is invalid.
pub(crate) type Parser<'a> = &'a dyn Fn(&str) -> Result<f64, String>;

/// Parses a limit above 0. An error starts with the `text`.
pub(crate) fn parse_limit(text: &str, parse: Parser<'_>, example: &str) -> Result<f64, String> {
    let why = match parse(text) {
        Ok(value) if value > 0.0 => return Ok(value),
        Ok(_) => "not above 0".to_owned(),
        Err(why) => why,
    };
    Err(format!("{text}: {why}; expected a value such as {example}"))
}

pub(crate) fn parse_deadline(text: &str) -> Result<f64, String> {
    parse_limit(text, &duration, "45s or 19m")
}

/// Parses a budget, which is in dollars if the scenario has prices, and otherwise in tokens.
pub(crate) fn parse_budget(text: &str, has_prices: bool) -> Result<f64, String> {
    if has_prices {
        if text.contains("tok") {
            return Err(format!("{text}: this scenario has prices; expected dollars, such as 0.50usd"));
        }
        return parse_limit(text, &money, "0.50usd");
    }

    let is_dollars = text.contains('$') || text.to_ascii_lowercase().contains("usd");
    if is_dollars {
        return Err(format!(
            "{text}: this scenario has no prices; expected tokens, such as '200k tokens', or prices: --set prices.output=15"
        ));
    }
    parse_limit(text, &size, "'200k tokens'")
}

/// Fails if the `focus` has limits, and the sweep cannot choose a team within them.
pub(super) fn check(file: &ScenarioFile, sweep: &Sweep<'_>, focus: &Focus) -> Result<(), Problems> {
    if focus.limits.is_empty() {
        return Ok(());
    }
    let flag = if focus.limits.deadline.is_some() { "deadline" } else { "budget" };
    obstacle(file, sweep, focus).map_or(Ok(()), |why| Err(invalid(flag, &why)))
}

fn obstacle(file: &ScenarioFile, sweep: &Sweep<'_>, focus: &Focus) -> Option<String> {
    let curves = fixed_curves(file);
    let has_other_axes = file.axes().iter().any(|axis| axis.path != TEAM_SIZE);
    let mut scalings = file.axes().iter().filter(|axis| axis.path == "scaling").flat_map(|axis| &axis.values);
    let has_growing_job = curves == 0 || scalings.any(|value| value.text() == Some("scaled"));

    let why = if focus.subject == Subject::Votes {
        "a pilot has no teams to choose from".to_owned()
    } else if matches!(focus.subject, Subject::Session { .. }) {
        "a sweep does not take it for a recorded session; use brooks optimal".to_owned()
    } else if focus.time() != TimeMetric::Makespan || is_stream(file) {
        "a sweep does not take it for work that keeps arriving; use brooks optimal".to_owned()
    } else if has_growing_job {
        "the work grows with the team (scaling: scaled), so each size does another job".to_owned()
    } else if !sweep.has_paired_curves() || focus.measured.is_some() {
        "it does not go with --design, --independent or measurements".to_owned()
    } else if focus.subject.is_workflow() && has_other_axes {
        "a sweep of a workflow or a pool takes it only if the size is its only axis".to_owned()
    } else if curves > MOST_SEARCHED_CURVES {
        format!("the sweep has {curves} curves; expected at most {MOST_SEARCHED_CURVES}")
    } else if sweep.points() > MOST_TEAMS {
        format!("the sweep has {} points; expected at most {MOST_TEAMS}", sweep.points())
    } else {
        return None;
    };
    Some(why)
}

/// Advises the concurrency that `optimal` selects within the `limits`, and records in `search` how each row stands.
/// Returns how that ended, or `None` without limits.
pub(super) fn choose_concurrency(
    file: &ScenarioFile,
    workflow: &mut WorkflowSweep,
    limits: TeamLimits,
    search: &mut SearchOutcome,
) -> Result<Option<SelectionEnd>, Problems> {
    if limits.is_empty() {
        return Ok(None);
    }
    let rows = &workflow.result.rows;
    let mut sizes: Vec<u32> = rows.iter().map(|row| row.agents).collect();
    sizes.sort_unstable();
    sizes.dedup();
    let runs = rows.iter().map(|row| row.runs as u64).min().unwrap_or(1);

    let variants = compare::choose(file, &[file.scenario()?.architecture_name.as_str()]);
    let question = question_within(limits, variants, sizes, runs);
    let progress = OptimalProgress { ahead: &|_| (), done: &|_| () };
    let (result, _) = optimal_with_rows(file, question, DeadlineOf::Run, progress, SweepRuns::Default(runs))?;

    let only_variant = 0;
    search.standings = rows.iter().map(|row| LimitStanding::new(&result, only_variant, row)).collect();

    let terms = Terms::of_workflow(workflow);
    if let Some((_, team)) = result.advised() {
        workflow.impose(team.agents, concurrency::reason(&result, terms));
        return Ok(Some(SelectionEnd::Chosen));
    }
    let mut lines = concurrency::verdict(&result, None, None, terms);
    lines.extend(concurrency::higher_concurrency_hint(&result, workflow.widest, terms));
    workflow.refuse(lines.join(" "));
    Ok(Some(SelectionEnd::without_team(&result, lines.swap_remove(0))))
}
