//! The first lines of the answer to a sweep.

use crate::engine::OrderBy;
use crate::experiment::advice::{AdviceGoal, TeamChoice};
use crate::problem::plural;
use crate::report::render::number;
use crate::report::sweeps::sweep_answer::view::SweepView;
use crate::report::wording::advice::{nothing_completed, reason_with_rival};
use crate::report::{listed, wording::conditions, wording::outcome, wording::streams};

/// Speedup below which the headline warns against every team.
const CLEARLY_SLOWER: f64 = 0.95;
/// Most conditions with a line of their own.
const MOST_CONDITIONS: usize = 4;
/// Most teams that are named in a tie.
const MOST_TIES: usize = 3;

pub(super) fn lines(view: &SweepView<'_>) -> Vec<String> {
    let groups = &view.advice.groups;
    let mut lines = match &groups[..] {
        [] => vec!["The sweep has no finished point.".to_owned()],
        _ if view.findings.summary.ranks_by_rate() && !view.advised_rows().is_empty() => by_rate(view),
        [(rows, choice)] => for_group(view, rows, *choice),
        _ if groups.iter().all(|(rows, _)| rows.len() == 1) => effect(view),
        _ => by_condition(view),
    };
    let open = view.advice.decisions.iter().flatten().filter(|decision| !decision.is_settled).count();
    let choices =
        if groups.len() == 1 { "this choice".to_owned() } else { format!("{open} of {} choices", groups.len()) };
    lines.extend((open > 0).then(|| outcome::unsettled(&choices, view.is_adaptive)));
    lines.extend(outcome::correction_note(view.advice.outcomes.iter().flatten()));
    lines
}

/// Returns the advice under each condition on work that grows with the team.
fn by_rate(view: &SweepView<'_>) -> Vec<String> {
    let (advised, mut lines) = (&view.findings.decision.advised, Vec::new());
    for index in advised.iter().map(|advice| advice.row) {
        let (row, settings) = (&view.sweep.rows[index], view.settings(index, &view.advice.conditions));
        let opening = settings.strip_prefix(", ").map_or("Use".to_owned(), |settings| format!("With {settings}, use"));
        let baseline = if row.over_one_agent { "one agent" } else { "the baseline" };
        let speedup = row.speedup.filter(|_| row.agents > 1);
        let rate = speedup.map_or(String::new(), |it| format!(": {:.1} times as much as {baseline}", it.estimate));
        let largest = view.findings.summary.largest_team == Some(row.agents);
        let limit = if largest { " It is the largest team tried." } else { "" };
        lines.push(format!("{opening} {} for the most work per hour{rate}.{limit}", plural(row.agents, "agent")));
    }
    if advised.iter().any(|advice| !advice.is_settled) {
        lines.push(outcome::unsettled("the size", view.is_adaptive));
    }
    lines
}

/// Returns the advice on rows that share their conditions.
pub(super) fn for_group(view: &SweepView<'_>, rows: &[usize], choice: Option<TeamChoice>) -> Vec<String> {
    let Some((choice, team)) = choice.and_then(|choice| Some((choice, view.advice.outcomes[choice.team]?))) else {
        return unreliable(view, rows);
    };
    let summary = format!("{}: about {} on average.", view.team_in_words(choice.team), figures(view, choice.team));
    if rows.len() == 1 {
        return vec![summary, outcome::range(&team)];
    }
    let summary = format!("{}{}.", summary.trim_end_matches('.'), ties(view, &view.ties(rows)));
    let mut lines = vec![format!("Use {summary}"), outcome::range(&team)];
    let other = |row: usize| format!("{}: {}", view.team(row), figures(view, row));
    lines.push(if view.advice.minimises_metric() && choice.lower_quality.is_none() {
        let tolerance = number::percent_of(AdviceGoal::default().time_tolerance);
        format!("It has the lowest {} of the teams within {tolerance} of the fastest.", view.title)
    } else {
        reason_with_rival(&AdviceGoal::default(), &choice, &other)
    });
    if matches!(view.advice.metric.as_str(), "quality" | "all_right") {
        lines.extend(highest_quality(view, rows, choice.team));
    }
    let row = &view.sweep.rows[choice.team];
    let sizes = || rows.iter().map(|&row| view.sweep.rows[row].agents);
    if sizes().max() == Some(row.agents) && sizes().min() < Some(row.agents) {
        lines[2] = format!("{} The largest team tried was {}.", lines[2], row.agents);
    } else if row.agents > 2 && sizes().min() == Some(row.agents) && sizes().max() > Some(row.agents) {
        lines[2] = format!("{} The smallest team tried was {}.", lines[2], row.agents);
    }
    let has_teams_only = rows.iter().all(|&row| view.sweep.rows[row].agents > 1);
    let speedup = row.speedup.filter(|_| row.over_one_agent && has_teams_only);
    match speedup.map(|speedup| speedup.high() / team.correction.unwrap_or(1.0)) {
        Some(..CLEARLY_SLOWER) => {
            lines[0] = format!("One agent is faster than the best team tried. That team is {summary}");
        }
        Some(..=1.0) => lines.push("One agent alone is as fast.".to_owned()),
        _ => {}
    }
    lines
}

/// Returns a clause on the rows that tie with the advised one; empty without any.
fn ties(view: &SweepView<'_>, tied: &[usize]) -> String {
    let size = format!("{}, ", plural(view.sweep.rows[tied.first().copied().unwrap_or(0)].agents, "agent"));
    let name = |&row: &usize| view.team(row).trim_start_matches(&size).to_owned();
    let mut names: Vec<String> = tied.iter().take(MOST_TIES).map(name).collect();
    names.extend((tied.len() > MOST_TIES).then(|| format!("{} more", tied.len() - MOST_TIES)));
    if tied.is_empty() { String::new() } else { format!("; it ties with {}", listed(&names)) }
}

/// Names the reliable point with the highest quality, if that reads higher than the advised one's.
fn highest_quality(view: &SweepView<'_>, rows: &[usize], advised: usize) -> Option<String> {
    let reliable = rows.iter().filter(|&&row| view.advice.outcomes[row].is_some_and(|team| team.is_eligible));
    let (row, best) =
        reliable.filter_map(|&row| Some((row, view.value(row)?.estimate))).max_by(|a, b| a.1.total_cmp(&b.1))?;
    let best = (view.show)(best);
    (best != (view.show)(view.value(advised)?.estimate))
        .then(|| format!("The highest {}, {best} with {}, is not clearly better.", view.title, view.team(row)))
}

/// Returns time and cost of a row, and the metric in question.
fn figures(view: &SweepView<'_>, row: usize) -> String {
    let Some(team) = &view.advice.outcomes[row] else { return "no run completed".to_owned() };
    let text = outcome::figures(team);
    let is_missing = view.has_extra_metric() || view.advice.metric == "quality" && !text.contains("quality");
    match view.value(row).filter(|_| is_missing) {
        Some(value) => format!("{text}, {} {}", view.title, (view.show)(value.estimate)),
        None => text,
    }
}

fn unreliable(view: &SweepView<'_>, rows: &[usize]) -> Vec<String> {
    let all = &view.sweep.rows;
    let loads = rows.iter().filter_map(|&row| Some((view.findings.focus.overload(&all[row])?, row)));
    if let Some((load, row)) = loads.min_by(|a, b| a.0.total_cmp(&b.0)) {
        let team = view.team_in_words(row);
        return vec![if rows.len() == 1 {
            format!("{team} cannot keep up with the arrivals.")
        } else {
            format!("No team keeps up with the arrivals, so none is advised. The closest has {}.", streams::load(load))
        }];
    }
    let share = |row: usize| all[row].completed as f64 / all[row].runs.max(1) as f64;
    let best = rows.iter().copied().filter(|&row| share(row) > 0.0).min_by(|a, b| share(*b).total_cmp(&share(*a)));
    let Some(best) = best else {
        return vec![nothing_completed(&rows.iter().map(|&row| &all[row]).collect::<Vec<_>>())];
    };
    let (team, completed) = (view.team_in_words(best), number::percent(share(best)));
    let figures = view.advice.outcomes[best].as_ref().map(outcome::figures).unwrap_or_default();
    let line = format!("{team}: only {completed} of the runs complete, in about {figures}.");
    if rows.len() == 1 {
        return vec![line];
    }
    vec!["No team completes 99 % of its runs, so none is advised.".to_owned(), format!("The most reliable is {line}")]
}

/// Describes how the conditions move the metric, where there is nothing to choose.
fn effect(view: &SweepView<'_>) -> Vec<String> {
    let rows: Vec<usize> = (0..view.sweep.rows.len()).collect();
    let mut known: Vec<(usize, f64)> = rows.iter().filter_map(|&row| Some((row, view.value(row)?.estimate))).collect();
    known.order_by(|a, b| a.1.total_cmp(&b.1));
    let Some((&(low, least), &(high, most))) = known.first().zip(known.last()) else {
        return if view.advice.outcomes.iter().any(Option::is_some) {
            vec![format!("The {} is not known for any point.", view.title)]
        } else {
            unreliable(view, &rows)
        };
    };
    let (title, least, most) = (view.title, (view.show)(least), (view.show)(most));
    let at = |row: usize| view.label(row, &view.advice.conditions);
    vec![if least == most {
        format!("The {title} is {most} at every point with a completed run.")
    } else {
        format!("The {title} ranges from {least} ({}) to {most} ({}).", at(low), at(high))
    }]
}

/// Returns one line for all conditions, then the advice under each.
fn by_condition(view: &SweepView<'_>) -> Vec<String> {
    let (groups, advised) = (&view.advice.groups, view.advised_rows());
    if advised.is_empty() {
        return unreliable(view, &(0..view.sweep.rows.len()).collect::<Vec<_>>());
    }
    let conditions =
        listed(&view.advice.conditions.iter().map(|&axis| conditions::name(view.axis_name(axis))).collect::<Vec<_>>());
    // A team that is advised or tied everywhere: where teams tie, the choice among them is no effect of the conditions.
    let good = |(rows, choice): &(Vec<usize>, Option<TeamChoice>)| {
        [Vec::from_iter(choice.map(|own| own.team)), view.ties(rows)].concat()
    };
    let everywhere =
        |row: &usize| groups.iter().all(|group| good(group).iter().any(|&own| view.team(own) == view.team(*row)));
    let universal: Vec<usize> = good(&groups[0]).into_iter().filter(everywhere).collect();
    let mut lines = vec![if let Some((&first, tied)) = universal.split_first() {
        let every = if conditions.ends_with('s') { "every value of" } else { "every" };
        format!("Use {} for {every} {conditions} tried{}.", view.team_in_words(first), ties(view, tied))
    } else {
        format!("The best team depends on the {conditions}.")
    }];
    if groups.len() <= MOST_CONDITIONS {
        lines.extend(groups.iter().map(|(rows, choice)| {
            let has_overloads = rows.iter().any(|&row| view.findings.focus.overload(&view.sweep.rows[row]).is_some());
            let advice = choice.map_or(format!("no team {}", streams::requirement(has_overloads)), |choice| {
                format!(
                    "use {}: about {}{}",
                    view.team(choice.team),
                    figures(view, choice.team),
                    ties(view, &view.ties(rows))
                )
            });
            format!("With {}, {advice}.", view.label(rows[0], &view.advice.conditions))
        }));
    }
    let sizes = || view.sweep.rows.iter().map(|row| row.agents);
    let largest = sizes().max().filter(|&most| sizes().min() < Some(most));
    let reached = largest.filter(|&most| advised.iter().any(|&row| view.sweep.rows[row].agents == most));
    lines.extend(reached.map(|most| format!("The largest team tried was {most}.")));
    lines
}
