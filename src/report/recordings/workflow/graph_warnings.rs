//! The assumptions that brooks made when it read a recording as a graph of steps, in words and as JSON.
//!
//! A recording shows when steps ran, but not which steps depend on each other. If a role runs several times in
//! sequence, brooks may *guess* that these runs are independent and could run side by side.

use serde_json::{Value, json};

use crate::prediction::what_if::WorkflowSweep;
use crate::problem::{one_line, plural};
use crate::report::render::number;

/// The maximum number of roles that the "if" clause names.
const MAX_ROLES: usize = 4;

/// Returns the "if" clause that opens advice which rests on a guess, such as "If the 8 calls of worker do not depend on
/// each other". The clause names the guess with the most calls, or the first such guess in a tie.
pub(super) fn independence_clause(answer: &WorkflowSweep) -> Option<String> {
    let guesses = &answer.graph_warnings.guesses;
    let main = guesses.iter().rev().max_by_key(|guess| guess.calls)?;
    let roles: Vec<_> = main.roles.iter().take(MAX_ROLES).map(|role| one_line(role)).collect();
    let what = match &roles[..] {
        [role] if main.calls == main.items => format!("{} calls of {role}", main.calls),
        [role] => format!("{} runs of {role}", main.items),
        _ => format!("{} runs of {}", main.items, roles.join(" → ")),
    };
    let others = if guesses.len() > 1 { ", nor other repeated calls" } else { "" };
    Some(format!("If the {what} do not depend on each other{others}"))
}

/// Returns a warning if nothing but their times suggests which calls waited for which.
pub(super) fn guessed_order_sentence(answer: &WorkflowSweep) -> Option<String> {
    let sentence = "The log does not say which call waited for which, so that order is a guess. If the calls can run in \
                    any order, save their timings for a sweep: brooks calibrate LOG -o profile.yaml";
    answer.ledger.as_ref()?.has_guessed_order().then(|| sentence.to_owned())
}

/// Returns warnings on recorded waits, which every row repeats although another concurrency may not have them.
pub(super) fn wait_warnings(answer: &WorkflowSweep) -> Vec<String> {
    let late = answer.graph_warnings.late_starts.as_ref().map(|(seconds, role)| {
        let unit = if answer.pool().is_some() { "worker" } else { "slot" };
        format!(
            "Branches such as {} started late although a {unit} was free, and the recording does not show what they \
             waited for. Times at a lower concurrency may be up to {} too long.",
            one_line(role),
            number::seconds(*seconds)
        )
    });

    let scope = if answer.pool().is_some() {
        "of the workers' time, at any size"
    } else {
        "a request, which is repeated at any concurrency"
    };
    let retries = answer.graph_warnings.retries.map(|(attempts, seconds)| {
        format!(
            "{} failed. With the pauses before retrying they take {} {scope}; \
             --set tools.retries.time_factor=0 leaves it out.",
            plural(number::count(attempts as u64), "recorded call"),
            number::seconds(seconds)
        )
    });
    late.into_iter().chain(retries).collect()
}

pub(super) fn extend_json(document: &mut Value, answer: &WorkflowSweep) {
    let guesses = answer.graph_warnings.guesses.iter();
    let guesses = guesses.map(|guess| json!({ "roles": guess.roles, "items": guess.items, "calls": guess.calls }));
    document["answer"]["assumes_independent"] = guesses.collect();
}
