//! Words what a change has done to the team that a sweep chooses, if its sizes are searched.

use crate::experiment::baseline::StoredChoice;
use crate::problem::{one_line, plural};
use crate::report::render::number;

/// Returns a line for each condition under which the team or its figures have changed.
pub(super) fn lines(recorded: &[StoredChoice], present: &[StoredChoice]) -> Vec<String> {
    let mut lines = Vec::new();
    for before in recorded {
        let Some(now) = present.iter().find(|now| now.condition == before.condition) else { continue };
        let scope = if now.condition.is_empty() { String::new() } else { format!(" ({})", one_line(&now.condition)) };
        let figures = changed_figures(before, now);

        if now.cut_off_at.is_some() {
            lines.push(without_best_team(before, now, &scope));
        } else if before.cut_off_at.is_some() {
            let team = plural(now.agents, "agent");
            let time = number::seconds(now.time_s);
            lines.push(format!(
                "the best team{scope} now has {team} and takes {time}; before, more agents kept helping"
            ));
        } else if !before.is_same_team(now) {
            let effect = figures.map_or_default(|(name, values)| format!(", and the {name} {values}"));
            lines.push(format!("the best team{scope} went {}{effect}", old_and_new(before, now)));
        } else if figures.is_some() || recorded.len() == 1 {
            let effect = figures.map_or_default(|(name, values)| format!(", and the {name} went {values}"));
            lines.push(format!("the best team{scope} still has {}{effect}", plural(now.agents, "agent")));
        }
    }
    lines
}

/// Describes a condition under which more agents now keep helping.
fn without_best_team(before: &StoredChoice, now: &StoredChoice, scope: &str) -> String {
    if before.cut_off_at.is_none() {
        return format!("more agents now keep helping{scope}, whereas {} used to be enough", before.agents);
    }
    let figures = if before.is_same_team(now) { changed_figures(before, now) } else { None };
    match figures {
        Some((name, values)) => {
            format!("more agents still keep helping{scope}; with {}, the {name} went {values}", now.agents)
        }
        None => format!("more agents still keep helping{scope}; {} take {}", now.agents, number::seconds(now.time_s)),
    }
}

fn old_and_new(before: &StoredChoice, now: &StoredChoice) -> String {
    let former = plural(before.agents, "agent");
    if before.choices == now.choices || before.choices.is_empty() || now.choices.is_empty() {
        return format!("from {former} to {}", now.agents);
    }
    format!("from {former} ({}) to {} ({})", one_line(&before.choices), now.agents, one_line(&now.choices))
}

/// Returns `time` or else `cost` with its two values, unless they read alike.
fn changed_figures(before: &StoredChoice, now: &StoredChoice) -> Option<(&'static str, String)> {
    let mut figures = vec![("time", [before.time_s, now.time_s].map(number::seconds))];
    figures.extend(before.cost.zip(now.cost).map(|(old, new)| ("cost", [old, new].map(number::money))));
    let (name, [old, new]) = figures.into_iter().find(|(_, [old, new])| old != new)?;
    Some((name, format!("from {old} to {new}")))
}
