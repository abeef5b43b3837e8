//! The sentences that precede, replace or follow the advice on the concurrency.

use crate::prediction::what_if::WorkflowSweep;
use crate::report::recordings::workflow::{
    alternative, doubt, graph_warnings, load, paths, recovery, servers, slots, steps,
};

const UNKNOWN_QUALITY: &str =
    "The quality of the answers is not predicted; test it before you change a model or a loop.";

/// Returns the sentences that come before the advice, because no concurrency makes up for what they report.
pub(super) fn alarms(answer: &WorkflowSweep) -> Vec<String> {
    let mut alarms = Vec::from_iter(servers::describe_missing_load(answer));
    if load::are_all_beyond_capacity(answer) {
        alarms.extend(load::describe_overload(answer));
    }
    if answer.mostly_fails() {
        alarms.extend(load::describe_failures(answer));
    }
    alarms
}

/// Returns the sentence that takes the place of the advice, if there is one.
pub(super) fn replacement_advice(answer: &WorkflowSweep) -> Option<String> {
    let sharing = if answer.depends_on_unknown_sharing() { servers::unknown_sharing_sentence(answer) } else { None };
    alternative::both_answers(answer)
        .or(sharing)
        .or_else(|| slots::advice(answer))
        .or_else(|| recovery::describe_choice(answer))
        .or_else(|| paths::describe_means(answer))
}

/// Returns the sentences that follow the advice.
pub(super) fn caveats(answer: &WorkflowSweep) -> Vec<String> {
    let mut caveats = Vec::from_iter(graph_warnings::guessed_order_sentence(answer));
    if !answer.depends_on_unknown_sharing() {
        caveats.extend(servers::unknown_sharing_sentence(answer));
    }
    caveats.extend(servers::describe_slowdowns(answer));
    caveats.extend(steps::remarks(answer));
    caveats.extend(doubt::speed_sentence(answer));
    caveats.extend(doubt::unknown_order_sentence(answer));
    caveats.extend(doubt::stamps_sentence(answer));
    caveats.extend(graph_warnings::wait_warnings(answer));
    caveats.extend(recovery::describe_diversion(answer));
    caveats.extend(paths::describe_capped_loops(answer));
    caveats.extend(paths::describe_rare_step(answer).or_else(|| paths::describe_noise(answer)));
    caveats.extend(higher_concurrency(answer));

    if !load::are_all_beyond_capacity(answer) {
        caveats.extend(load::describe_overload(answer));
    }
    caveats.extend(load::steady_state_warning(answer).map(|warning| warning.text().to_owned()));
    if !answer.mostly_fails() {
        caveats.extend(load::describe_failures(answer));
    }
    caveats.extend(answer.rows.iter().find_map(|row| load::max_tokens_warning(&row.limits())));
    if answer.affects_quality {
        caveats.push(UNKNOWN_QUALITY.to_owned());
    }
    caveats
}

/// Suggests a higher concurrency if the advised one is the highest that was tried.
fn higher_concurrency(answer: &WorkflowSweep) -> Option<String> {
    let rows = &answer.result.rows;
    let widest = answer.widest;
    let highest = rows.iter().map(|row| row.agents).max().unwrap_or(1);
    let is_highest_advised = answer.advised().any(|row| rows[row].agents == highest);
    let has_several_concurrencies = answer.curves.first().is_some_and(|(curve, _)| curve.len() > 1);
    let has_more_parallel_steps = widest > highest as usize && answer.hidden_limit.is_none();
    if answer.trade_off().is_some() {
        return None;
    }
    (is_highest_advised && has_several_concurrencies && has_more_parallel_steps).then(|| {
        if answer.pool().is_some() {
            let larger = widest.min(2 * highest as usize);
            return format!(
                "No larger pool was tried, but up to {widest} tasks can run at once; try -n {highest},{larger}."
            );
        }
        format!("No higher concurrency was tried, but up to {widest} steps can run at once; try -n {highest},{widest}.")
    })
}
