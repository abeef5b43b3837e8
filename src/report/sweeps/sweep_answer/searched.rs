//! The headline where a search departs from the usual rule: more agents keep helping, or a deadline or a budget decides.

use crate::experiment::advice::{Subject, TimeMetric};
use crate::experiment::causes::{NOTABLE, RemedyGoal};
use crate::experiment::optimal::LargerTeams;
use crate::experiment::size_search::{LimitedContest, OpenContest};
use crate::problem::plural;
use crate::report::listed;
use crate::report::render::number;
use crate::report::selection::optimal_answer::{AskedBy, OptimalWords};
use crate::report::sweeps::sweep_answer::size_reasons::is_plain_advice;
use crate::report::sweeps::sweep_answer::view::SweepView;
use crate::report::wording::outcome::between;
use crate::report::wording::trade_off::TradeOffWords;
use crate::report::wording::{causes, conditions};
use crate::scenario::{PriceFile, ScenarioFile};

/// A sentence names at most this many conditions.
const MOST_NAMED: usize = 2;
/// A sentence gives the costs of at most this many conditions.
const MOST_COSTS: usize = 4;

pub(super) fn open_contests<'a>(view: &'a SweepView<'_>) -> &'a [OpenContest] {
    &view.findings.search.open
}

pub(super) fn limited_contests<'a>(view: &'a SweepView<'_>) -> &'a [LimitedContest] {
    &view.findings.search.limited
}

pub(super) fn trade_off_words<'a>(view: &SweepView<'_>, open: &'a OpenContest) -> TradeOffWords<'a> {
    let mut axes = view.axes_without_size();
    axes.retain(|axis| view.advice.choices.contains(axis));
    let kind = if axes.is_empty() { String::new() } else { view.label(open.row, &axes) };
    TradeOffWords::of_agents(&open.trade_off, &kind, !view.has_guessed_cost())
}

pub(super) fn selection_words<'a>(view: &SweepView<'_>, contest: &'a LimitedContest) -> OptimalWords<'a> {
    let result = &contest.selection.result;
    OptimalWords {
        result,
        larger_teams: contest.selection.larger_teams,
        asked_by: AskedBy::Sweep,
        is_searched: contest.is_searched,
        quotes_spending: result.question.budget.is_some() || !(view.hides_tokens || view.has_guessed_cost()),
        omits_architecture: result.question.variants.len() == 1,
    }
}

/// Says that no team of these `rows` meets the limits, which team comes closest, and what holds the largest one back.
pub(super) fn without_team(view: &SweepView<'_>, rows: &[usize], words: OptimalWords<'_>) -> Vec<String> {
    let is_cause_unnamed = matches!(words.larger_teams, Some(LargerTeams::NoMoreTasks | LargerTeams::LevelledOff));
    let diagnosis = view.findings.diagnosis().filter(|(row, _)| is_cause_unnamed && rows.contains(row));
    let bottleneck = diagnosis.and_then(|(_, diagnosis)| diagnosis.largest(RemedyGoal::Time));
    let Some((_, finding)) = bottleneck.filter(|(_, finding)| !finding.cause.is_about_tasks()) else {
        return words.answer().into_lines();
    };

    let mut lines = OptimalWords { larger_teams: None, ..words }.answer().into_lines();
    lines.push(format!("Larger teams are unlikely to help. The bottleneck is {}.", causes::name(&finding.cause)));
    lines
}

/// Names the smaller team that is on time if the stated times of the tasks are exact.
pub(super) fn exact_times_line(contest: &LimitedContest) -> Option<String> {
    let team = plural(contest.size_with_exact_times?, "agent");
    Some(format!("That assumes that the stated times vary by 50 %. If they are exact, use {team} (--spread 0)."))
}

/// Returns "With profile big, 64 take 2m 05s for $6.40.", if an open curve has won against exactly one other.
pub(super) fn only_rival(view: &SweepView<'_>, open: &OpenContest) -> Option<String> {
    let agents = open.trade_off.largest().row.agents;
    let mut axes = view.axes_without_size();
    axes.retain(|axis| view.advice.choices.contains(axis));
    let is_rival =
        |row: usize| view.sweep.rows[row].agents == agents && view.label(row, &axes) != view.label(open.row, &axes);
    let rivals: Vec<usize> = open.rows.iter().copied().filter(|&row| is_rival(row)).collect();
    let [rival] = rivals[..] else { return None };

    let team = view.advice.outcomes[rival]?;
    let cost = team.cost.filter(|_| !view.has_guessed_cost()).map(|cost| format!(" for {}", number::money(cost.mean)));
    let time = number::seconds(team.time.mean);
    Some(format!("With {}, {agents} take {time}{}.", view.label(rival, &axes), cost.unwrap_or_default()))
}

/// Returns "The job costs $0.45 with model A and $9.00 with model B.", if the cost depends on a few conditions, and not
/// on the size.
pub(super) fn cost_of_each_condition(view: &SweepView<'_>) -> Option<String> {
    let contests = open_contests(view);
    let varies_with_size = contests.iter().any(|open| open.trade_off.has_different_costs());
    if contests.len() > MOST_COSTS || varies_with_size || view.has_guessed_cost() {
        return None;
    }

    let costs: Vec<f64> = contests.iter().map(|open| open.trade_off.largest().cost()).collect::<Option<_>>()?;
    let lowest = costs.iter().copied().fold(f64::INFINITY, f64::min);
    if costs.iter().all(|&cost| cost <= (1.0 + NOTABLE) * lowest) {
        return None;
    }
    let each = contests.iter().zip(costs).map(|(open, cost)| cost_with_conditions(view, open.row, cost));
    Some(format!("The job costs {}.", listed(&each.collect::<Vec<_>>())))
}

/// Returns "$0.45 with model haiku (claude-haiku-4-5)". An alias is followed by the model that it stands for.
pub(super) fn cost_with_conditions(view: &SweepView<'_>, row: usize, cost: f64) -> String {
    let axis = view.sweep.axes.iter().position(|axis| axis == "prices.model");
    let alias = axis.map(|axis| view.sweep.rows[row].axes[axis].as_str()).filter(|model| PriceFile::is_alias(model));
    let model = alias.and_then(|alias| view.findings.focus.source.scenario()?.built_ins().prices().find(alias));
    let full_name = model.map_or_default(|model| format!(" ({})", model.name));
    format!("{} {}{full_name}", number::money(cost), conditions_of(view, &[row]))
}

/// Says that more agents keep helping under every condition, with the range of the times at each size.
pub(super) fn all_open(view: &SweepView<'_>) -> Option<String> {
    let contests = open_contests(view);
    let mut sizes = Vec::new();
    for size in contests.first()?.trade_off.teams.iter().map(|team| team.row.agents) {
        let teams = contests.iter().filter_map(|open| open.trade_off.teams.iter().find(|team| team.row.agents == size));
        let times: Vec<f64> = teams.map(|team| team.seconds).collect();
        if times.len() == contests.len() {
            let shortest = times.iter().copied().fold(f64::INFINITY, f64::min);
            let longest = times.iter().copied().fold(0.0, f64::max);
            sizes.push(format!("{size} take {}", between(shortest, longest, number::seconds)));
        }
    }
    let figures = if sizes.is_empty() { String::new() } else { format!(": {}", listed(&sizes)) };
    Some(format!("More agents keep helping under every condition{figures}."))
}

/// Returns "with 10 % serial work", or "under 5 of 9 conditions", for the conditions of these rows.
pub(super) fn conditions_of(view: &SweepView<'_>, rows: &[usize]) -> String {
    if rows.len() > MOST_NAMED {
        let conditions = view.advice.groups.iter().filter(|(rows, _)| !view.findings.summary.is_scaled(rows[0]));
        return format!("under {} of {}", rows.len(), plural(conditions.count(), "condition"));
    }
    let summary = &view.findings.summary;
    let phrases: Vec<String> = rows.iter().map(|&row| conditions::phrase(&summary.conditions(row))).collect();
    format!("with {}", phrases.join(" or with "))
}

/// Warns that a better team may lie between the sizes, if the user left them to a search that did not take place.
pub(super) fn skipped_search(view: &SweepView<'_>) -> Option<&'static str> {
    let focus = &view.findings.focus;
    let is_job = focus.subject == Subject::Teams && focus.time() == TimeMetric::Makespan;
    let is_skipped = !focus.has_open_sizes && focus.source.scenario().is_some_and(ScenarioFile::has_auto_sizes);
    let summary = &view.findings.summary;
    // The grid first skips a size at 4 agents.
    let has_gaps = summary.largest_team.is_some_and(|largest| largest > 3);
    if !is_job || !is_skipped || !has_gaps || summary.is_sampled || !is_plain_advice(view) {
        return None;
    }
    match view.advised_rows().into_iter().filter(|&row| !summary.is_scaled(row)).count() {
        0 => None,
        1 => Some("It is the best of the sizes in the table; others were not searched."),
        _ => Some("These are the best of the sizes in the table; others were not searched."),
    }
}
