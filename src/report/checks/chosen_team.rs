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
        let caveat = now.cut_off_at.map(|size| format!("; more than {size} may be faster")).unwrap_or_default();

        if !before.is_same_team(now) {
            let effect = figures.map(|(name, values)| format!(", and the {name} {values}")).unwrap_or_default();
            lines.push(format!("the best team{scope} went {}{effect}{caveat}", old_and_new(before, now)));
        } else if figures.is_some() || recorded.len() == 1 {
            let effect = figures.map(|(name, values)| format!(", and the {name} went {values}")).unwrap_or_default();
            lines.push(format!("the best team{scope} still has {}{effect}{caveat}", plural(now.agents, "agent")));
        }
    }
    lines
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
