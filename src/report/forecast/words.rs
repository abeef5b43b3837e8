//! The sentences of a forecast.

use crate::plan::RepoHistory;
use crate::prediction::forecast::{Forecast, TeamForecast};
use crate::problem::{one_line, plural};
use crate::report::advice::reason_with_rival;
use crate::report::render::chart::svg::cut;
use crate::report::render::number;
use crate::workload::TaskId;
use crate::workload::contention::contested;

/// The share of the time from which an effect is worth a sentence.
const NOTABLE: f64 = 0.05;

/// Formats a time no more precisely than a forecast knows it.
pub(super) fn rough_time(seconds: f64) -> String {
    match (seconds / 60.0).round() as u64 {
        0..=1 => format!("{} s", number::plain(if seconds < 10.0 { seconds } else { seconds.round() })),
        2..=9 => format!("{} min", number::plain((seconds / 6.0).round() / 10.0)),
        minutes @ 10..=59 => format!("{minutes} min"),
        minutes @ 60..=1439 => format!("{}h {:02}m", minutes / 60, minutes % 60),
        _ => format!("{:.0} h", seconds / 3600.0),
    }
}

pub(super) fn rough_money(dollars: f64) -> String {
    match dollars {
        9.995.. => format!("${}", number::count(dollars.round() as u64)),
        0.1.. => format!("${dollars:.2}"),
        _ => number::money(dollars),
    }
}

/// Names a team in a table.
pub(super) fn label(team: &TeamForecast) -> String {
    match team.architecture.as_str() {
        "solo" => "1 agent".to_owned(),
        "subagents" => format!("lead + {}", plural(team.workers, "subagent")),
        "teammates" => format!("lead + {}", plural(team.workers, "teammate")),
        other => format!("{}, {other}", plural(team.agents, "agent")),
    }
}

/// Names a team in a sentence.
fn phrase(team: &TeamForecast) -> String {
    match team.architecture.as_str() {
        "worktrees" => format!("{} agents in separate worktrees", team.agents),
        "peers" => format!("{} agents that coordinate as peers", team.agents),
        _ => label(team).replace("lead +", "a lead with"),
    }
}

fn time_and_cost(team: &TeamForecast) -> String {
    let cost = team.cost.map(|cost| format!(" and {}", rough_money(cost.mean)));
    format!("about {}{}", rough_time(team.time_s.mean), cost.unwrap_or_default())
}

/// Returns the advice, its range and the rule that chose it, a sentence each.
pub fn headline(forecast: &Forecast) -> Vec<String> {
    let team = forecast.advice();
    let cost = team.cost.map_or("; the cost is unknown".to_owned(), |cost| {
        format!(" and cost {} to {}", rough_money(cost.p10), rough_money(cost.p90))
    });
    let reason = reason_with_rival(&forecast.goal, &forecast.choice, &|index| {
        let rival = &forecast.teams()[index];
        format!("{}: {}", label(rival), time_and_cost(rival))
    });
    vec![
        format!("Use {}: {}.", phrase(team), time_and_cost(team)),
        format!("8 in 10 such jobs take {} to {}{cost}.", rough_time(team.time_s.p10), rough_time(team.time_s.p90)),
        if team.cost.is_some() { reason } else { in_tokens(&reason) },
    ]
}

/// Rewords a reason for teams that have no price and were compared by tokens.
fn in_tokens(reason: &str) -> String {
    reason
        .replace("cheapest team", "team with the fewest tokens")
        .replace("same cost", "same token use")
        .replace("is clearly cheaper", "uses clearly fewer tokens")
}

/// Returns what limits the job, where to start, which files may collide, and what another reading would change.
pub fn findings(forecast: &Forecast) -> Vec<String> {
    let mut lines = vec![format!("Bottleneck: {}", bottleneck(forecast)), format!("Start with: {}.", start(forecast))];
    let files = collisions(forecast);
    if !files.is_empty() {
        lines.push(format!("Likely to collide: {}.", files.join(", ")));
    }
    if let Some((reading, team)) = forecast.alternative() {
        let (rule, name) = (reading.rule(), reading.name());
        lines.push(format!("If {rule} (--reading {name}), use {}: {}.", phrase(team), time_and_cost(team)));
    }
    lines
}

fn bottleneck(forecast: &Forecast) -> String {
    let (team, schedule) = (forecast.advice(), forecast.schedule());
    let (measure, time) = (&schedule.measure, team.time_s.mean);
    if let Some(free) = forecast.unlimited.as_ref().filter(|free| free.time_s.mean < (1.0 - NOTABLE) * time) {
        return format!(
            "the rate limit. Without it, {} would take about {}.",
            phrase(free),
            rough_time(free.time_s.mean)
        );
    }
    if measure.width.value() == 1 {
        return if measure.tasks == 1 { "there is only one task." } else { "each task waits for the one before." }
            .to_owned();
    }
    // The chain binds if one more worker would have less to do than the chain is long.
    if measure.work / (team.workers + 1) as f64 > measure.span * (1.0 - NOTABLE) {
        let fastest = &forecast.teams()[forecast.choice.fastest];
        return if fastest.time_s.mean * (1.0 + forecast.goal.time_tolerance) < time {
            format!("the team size. The fastest team, {}, needs {}.", phrase(fastest), time_and_cost(fastest))
        } else if forecast.teams().iter().all(|other| other.workers <= team.workers) {
            "the team size. No larger team was tried (--max-agents).".to_owned()
        } else {
            "overhead. More agents would lose most of their gain to starting, waiting and merging.".to_owned()
        };
    }
    let mut path: Vec<String> = schedule.critical_path().into_iter().map(|id| cut(id, 24)).collect();
    let length = path.len();
    if length == 1 {
        return schedule
            .best_split()
            .filter(|&(_, saving)| saving > 0.0)
            .map_or("the task that turns out longest.".to_owned(), |_| format!("the longest task, \"{}\".", path[0]));
    } else if length > 4 {
        path.splice(2..length - 1, ["...".to_owned()]);
    }
    let split = schedule.best_split().filter(|&(_, saving)| saving >= NOTABLE * time && team.workers > 1);
    let split = split.map(|(task, saving)| {
        format!(" Splitting \"{}\" would save up to {}.", schedule.graph[task].id, rough_time(saving))
    });
    format!("a chain of {length} tasks ({}).{}", path.join(" -> "), split.unwrap_or_default())
}

fn start(forecast: &Forecast) -> String {
    let schedule = forecast.schedule();
    let mut ready = schedule.ready();
    ready.truncate(forecast.advice().workers);
    let is_numbered = |&task: &TaskId| schedule.graph[task].id.contains(|c: char| c.is_ascii_digit());
    let needs_titles = ready.len() <= 3
        && schedule.graph.topological().iter().filter(|task| is_numbered(task)).count() * 2 > schedule.graph.len();
    let name = |&task: &TaskId| {
        let (id, title) = (&schedule.graph[task].id, &schedule.titles[task.index()]);
        if title.is_empty() || !needs_titles { id.clone() } else { format!("{id} ({})", cut(title, 54 / ready.len())) }
    };
    ready.iter().map(name).collect::<Vec<_>>().join(", ")
}

/// Names the files that parallel tasks share, then those that the repository changes most often.
fn collisions(forecast: &Forecast) -> Vec<String> {
    let graph = &forecast.schedule().graph;
    let planned = contested(graph)
        .into_iter()
        .map(|file| format!("{} ({} tasks)", graph.artifacts()[file.artifact.index()], file.writers));
    let recorded = forecast.history.iter().flat_map(RepoHistory::hot_files);
    let recorded = recorded.map(|(file, share)| format!("{} ({} of commits)", one_line(file), number::percent(share)));
    planned.take(2).chain(recorded.take(3)).collect()
}
