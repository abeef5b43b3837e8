//! The sentences of a forecast.
//!
//! A plan often leaves open which tasks depend on which. A "reading" is a rule that settles this, and the findings
//! mention what another reading would change.

use std::collections::BTreeMap;

use crate::plan::{Reading, RepoHistory};
use crate::prediction::forecast::{COST_RATIOS, Forecast, ScheduledTask, TeamForecast};
use crate::problem::{one_line, plural};
use crate::report::forecast::bottleneck;
use crate::report::render::chart::svg::cut;
use crate::report::render::number;
use crate::report::wording::team_names;
use crate::scenario::SharedFiles;
use crate::workload::contention::contested;

/// A team that exceeds the budget by at most this share is mentioned, provided that it saves enough time.
const NEAR_MISS_EXCESS: f64 = 0.1;
/// Such a team must save more than this share of the advised team's time.
const NEAR_MISS_SAVING: f64 = 0.2;
/// The maximum number of tasks that are named as starting together.
const MAX_SIDE_BY_SIDE: usize = 4;
/// The tasks to start with get their titles only if there are at most this many. The titles share [`TITLE_COLUMNS`].
const MAX_TITLED: usize = 3;
const TITLE_COLUMNS: usize = 54;
/// A task's id is cut to this many columns.
const ID_COLUMNS: usize = 24;
/// The maximum number of likely conflicts that are named from the plan.
const MAX_PLANNED_FILES: usize = 2;
/// The maximum number of likely conflicts that are named from the repository's history.
const MAX_HOT_FILES: usize = 3;

/// Formats a time no more precisely than a forecast knows it.
pub(super) fn rough_time(seconds: f64) -> String {
    match (seconds / 60.0).round() as u64 {
        0..=1 => format!("{} s", number::plain(if seconds < 10.0 { seconds } else { seconds.round() })),
        2..=9 => {
            let tenths_of_minute = (seconds / 6.0).round();
            format!("{} min", number::plain(tenths_of_minute / 10.0))
        }
        minutes @ 10..=59 => format!("{minutes} min"),
        minutes @ 60..=1439 => format!("{}h {:02}m", minutes / 60, minutes % 60),
        _ => format!("{:.0} h", seconds / 3600.0),
    }
}

/// Formats a cost: in whole dollars if it rounds to $10 or more, and with cents from $0.10.
pub(super) fn rough_money(dollars: f64) -> String {
    match dollars {
        9.995.. => format!("${}", number::count(dollars.round() as u64)),
        0.1.. => format!("${dollars:.2}"),
        _ => number::money(dollars),
    }
}

/// Names a team as the table does.
pub(super) fn label(team: &TeamForecast) -> String {
    team_names::in_short(team.agents, if team.agents == 1 { "" } else { &team.architecture })
}

/// Names a team in a sentence.
fn team_phrase(team: &TeamForecast) -> String {
    match team.architecture.as_str() {
        "worktrees" => format!("{} agents in separate worktrees", team.agents),
        "peers" => format!("{} agents that coordinate as peers", team.agents),
        "subagents" => format!("a lead with {}", plural(team.workers, "subagent")),
        "teammates" => format!("a lead with {}", plural(team.workers, "teammate")),
        _ => label(team),
    }
}

/// Formats the medians of a team, such as `about 25 min and $3.10`.
fn time_and_cost(team: &TeamForecast) -> String {
    let cost = team.cost.map(|cost| format!(" and {}", rough_money(cost.p50)));
    let time_kind = if team.response_s.is_some() { " response time" } else { "" };
    format!("about {}{time_kind}{}", rough_time(team.judged().p50), cost.unwrap_or_default())
}

/// Names the limits that no team meets, such as "the deadline".
pub(crate) fn missed_limits(forecast: &Forecast) -> Option<&'static str> {
    match (forecast.choice.misses_deadline, forecast.choice.misses_budget) {
        (false, false) => None,
        (true, false) if forecast.goal.budget.is_none() => Some("the deadline"),
        (true, _) => Some("both the deadline and the budget"),
        (false, true) => Some("the budget"),
    }
}

/// Returns the advice and its range, a sentence each:
///
/// ```text
/// Use a lead with 3 subagents: about 25 min and $3.10 (median).
/// 8 in 10 such jobs take 18 min to 40 min and cost $2.20 to $4.50.
/// ```
pub(super) fn advice(forecast: &Forecast) -> Vec<String> {
    let team = forecast.advice();
    let remaining_note = match forecast.scenario().plan() {
        Some(plan) if plan.finished() > 0 => format!(" for the {} left", plural(plan.tasks().len(), "task")),
        _ => String::new(),
    };
    let opening = match missed_limits(forecast) {
        Some(limits) => format!("No team meets {limits}. The closest is"),
        None => "Use".to_owned(),
    };
    let recommendation = format!("{opening} {}: {} (median){remaining_note}.", team_phrase(team), time_and_cost(team));

    let time = team.judged();
    let verb = if team.response_s.is_some() { "have a response time of" } else { "take" };
    let cost = match team.cost {
        Some(cost) => format!(" and cost {} to {}", rough_money(cost.p10), rough_money(cost.p90)),
        None => "; the cost is unknown".to_owned(),
    };
    let range = format!("8 in 10 such jobs {verb} {} to {}{cost}.", rough_time(time.p10), rough_time(time.p90));
    vec![recommendation, range]
}

/// Returns the remarks that follow the advice. They cover the bottleneck, the tasks to start with, quotas, escalations,
/// costs, likely merge conflicts, and the advice under other assumptions.
pub fn findings(forecast: &Forecast) -> Vec<String> {
    let mut lines: Vec<String> = bottleneck::lines(forecast);
    lines.push(format!("Start with: {}.", starting_tasks(forecast)));
    lines.extend(describe_quota(forecast));
    lines.extend(escalations(forecast));
    lines.extend(near_budget(forecast));
    lines.extend(team_cost(forecast));
    let files = likely_conflicts(forecast);
    if !files.is_empty() {
        lines.push(format!("Likely merge conflicts: {}.", files.join(", ")));
    }
    lines.extend(advice_under_other_assumptions(forecast));
    lines
}

/// Returns a sentence for each other assumption that was forecast: another reading of the plan, and another overlap of
/// the edits to shared files.
fn advice_under_other_assumptions(forecast: &Forecast) -> Vec<String> {
    let mut lines = Vec::from_iter(other_reading(forecast));
    for (shared_files, team) in &forecast.by_coupling {
        let verb = if *shared_files == SharedFiles::SameLines { "edit" } else { "do not edit" };
        let name = shared_files.name();
        let answer = time_and_cost(team);
        lines.push(format!(
            "If tasks {verb} the same lines (--shared-files {name}), use {}: {answer}.",
            team_phrase(team)
        ));
    }
    lines
}

/// Returns the advice under the plan's other reading, and the words or the tasks by which the user can judge it.
fn other_reading(forecast: &Forecast) -> Option<String> {
    let plan = forecast.scenario().plan()?;
    let reading = plan.alternative()?.reading();
    let condition = format!("If {} (--reading {})", reading.rule(), reading.name());
    // The forecast of a scenario that names a plan tries no other reading.
    let was_tried = forecast.is_of_plan() && forecast.teams().len() > 1;
    let advice = match forecast.alternative() {
        Some((_, team)) => format!("use {}: {}", team_phrase(team), time_and_cost(team)),
        None if was_tried && plan.is_order_assumed => "the same team is advised".to_owned(),
        None => return None,
    };

    let grounds = match &plan.parallel_hint {
        Some(hint) => format!(" Line {} speaks of parallel work: \"{}\".", hint.line, hint.words),
        None if reading == Reading::Lanes => side_by_side(forecast).unwrap_or_default(),
        None if reading == Reading::Sections => " Check that they need nothing from each other.".to_owned(),
        None => String::new(),
    };
    Some(format!("{condition}, {advice}.{grounds}"))
}

/// Names the largest group of tasks that the other reading starts together, so that the user can judge it.
fn side_by_side(forecast: &Forecast) -> Option<String> {
    // Tasks with the same dependencies become ready at the same time.
    let mut groups: BTreeMap<&[usize], Vec<String>> = BTreeMap::new();
    for task in forecast.scenario().plan()?.alternative()?.tasks() {
        groups.entry(&task.depends_on).or_default().push(cut(&task.id, ID_COLUMNS));
    }

    // `max_by_key` returns the last of equally large groups, so reversing selects the first.
    let group = groups.into_values().rev().max_by_key(Vec::len).filter(|group| group.len() > 1)?;
    let more = if group.len() > MAX_SIDE_BY_SIDE {
        format!(" and {} more", group.len() - MAX_SIDE_BY_SIDE)
    } else {
        String::new()
    };
    Some(format!(" Tasks {}{more} would start together.", group[..group.len().min(MAX_SIDE_BY_SIDE)].join(", ")))
}

/// Reports whether the job fits into the quotas, and when it uses one up. Returns `None` without quotas.
fn describe_quota(forecast: &Forecast) -> Option<String> {
    let stalls = forecast.stalls?;
    let (Some(first_stall), Some(waiting)) = (stalls.first_s, stalls.waiting_s) else {
        return Some("Quota: the job fits.".to_owned());
    };

    let fits = if stalls.are_rare() { "usually fits" } else { "does not fit" };
    // Some jobs do use up the quota, so the percentage must not round to 0.
    let share = (stalls.share * 100.0).round().max(1.0);
    let first_stall = rough_time(first_stall);
    let waiting = rough_time(waiting);
    Some(format!(
        "Quota: the job {fits}. {share} % of jobs use it up, first after about {first_stall}, and wait {waiting} in total."
    ))
}

/// Reports how many tasks the advised team escalates on average, if any.
fn escalations(forecast: &Forecast) -> Option<String> {
    let mean = forecast.advice().escalated_tasks;
    let tasks = forecast.schedule().graph.len();
    (mean > 0.0).then(|| format!("Escalated: {} of {} on average.", number::mean_count(mean), plural(tasks, "task")))
}

/// A team that is much faster than the advised team, but just over the budget.
struct NearMiss<'a> {
    team: &'a TeamForecast,
    /// The dollars by which the mean cost exceeds the budget.
    excess: f64,
}

fn near_misses(forecast: &Forecast, budget: f64) -> Vec<NearMiss<'_>> {
    let advised_time = forecast.advice().judged().mean;
    let mut misses = Vec::new();
    for team in forecast.teams().iter().filter(|team| team.is_eligible()) {
        let Some(cost) = team.cost else { continue };
        let excess = cost.mean - budget;
        let is_much_faster = team.judged().mean < (1.0 - NEAR_MISS_SAVING) * advised_time;
        let is_just_over_budget = excess > 0.0 && excess <= NEAR_MISS_EXCESS * budget;
        if is_much_faster && is_just_over_budget {
            misses.push(NearMiss { team, excess });
        }
    }
    misses
}

/// Names a much faster team that only just misses the budget.
fn near_budget(forecast: &Forecast) -> Option<String> {
    let mut misses = near_misses(forecast, forecast.goal.budget?);

    // Of the teams that are about as fast as the fastest, take the cheapest.
    let fastest_time = misses.iter().map(|miss| miss.team.judged().mean).fold(f64::INFINITY, f64::min);
    misses.retain(|miss| miss.team.judged().mean <= fastest_time * (1.0 + forecast.goal.time_tolerance));
    let NearMiss { team, excess } = misses.into_iter().min_by(|one, other| one.excess.total_cmp(&other.excess))?;

    let time = rough_time(team.judged().p50);
    // Show at least one cent.
    let excess = rough_money(excess.max(0.01));
    Some(format!("Near miss: {} would take about {time}, at a mean cost {excess} over the budget.", team_phrase(team)))
}

/// Compares the advised team's cost with one agent's, and adds how far recorded teams were from their forecast.
fn team_cost(forecast: &Forecast) -> Option<String> {
    let team = forecast.advice();
    if team.agents <= 1 {
        return None;
    }
    let cost = team.cost?;
    let solo_cost = forecast.teams()[0].cost?;
    // The remark is only for agents that work in tool loops.
    let simulated_scenario = forecast.scenario().scenario().ok()?;
    let has_tool_loops = simulated_scenario.mechanisms.agent_model.tool_loops().is_some();
    if !has_tool_loops {
        return None;
    }

    let (low, high) = COST_RATIOS;
    let percent = (100.0 * (cost.mean / solo_cost.mean - 1.0)).round();
    let extra = match percent {
        1.0.. => format!("{percent} % more than"),
        ..=-1.0 => format!("{} % less than", -percent),
        _ => "the same as".to_owned(),
    };
    let range = format!("{} to {}", rough_money(low * cost.p50), rough_money(high * cost.p50));
    Some(format!(
        "Team cost: on average {extra} one agent. Real teams cost {low} to {high} times the median ({range})."
    ))
}

/// Lists the tasks to start with. If most ids are numbered, a few tasks also get their titles.
fn starting_tasks(forecast: &Forecast) -> String {
    let graph = &forecast.schedule().graph;
    let titles = &forecast.schedule().titles;
    let first_tasks: Vec<&ScheduledTask> = forecast.handover.first_tasks().collect();
    let numbered_count = graph.tasks().iter().filter(|task| task.id.contains(|c: char| c.is_ascii_digit())).count();
    // An id such as `T3` says nothing about its task.
    let are_most_ids_numbered = numbered_count * 2 > graph.len();
    let needs_titles = are_most_ids_numbered && first_tasks.len() <= MAX_TITLED;

    let names = first_tasks.iter().map(|task| match titles.get(task.id.index()) {
        Some(title) if needs_titles && !title.is_empty() => {
            format!("{} ({})", task.task, cut(title, TITLE_COLUMNS / first_tasks.len()))
        }
        _ => task.task.clone(),
    });
    names.collect::<Vec<_>>().join(", ")
}

/// Names the files that parallel tasks share, then those that the repository changes most often.
fn likely_conflicts(forecast: &Forecast) -> Vec<String> {
    let graph = &forecast.schedule().graph;
    let planned = contested(graph)
        .into_iter()
        .map(|file| format!("{} ({} tasks)", graph.artifacts()[file.artifact.index()], file.writers));
    let recorded = forecast.history.iter().flat_map(RepoHistory::hot_files);
    let recorded = recorded.map(|(file, share)| format!("{} ({} of commits)", one_line(file), number::percent(share)));
    planned.take(MAX_PLANNED_FILES).chain(recorded.take(MAX_HOT_FILES)).collect()
}
