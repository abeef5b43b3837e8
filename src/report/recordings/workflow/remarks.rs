//! Sentences that qualify the advice. Each subject has one function in [`REMARKS`].

use crate::prediction::what_if::WorkflowAnswer;
use crate::report::recordings::workflow::remark::Remark;
use crate::report::recordings::workflow::{doubt, load, paths, reading, recovery, servers, slots, steps};

const REMARKS: &[fn(&WorkflowAnswer) -> Vec<Remark>] = &[
    servers::remarks,
    steps::remarks,
    doubt::remarks,
    reading::remarks,
    slots::remarks,
    recovery::remarks,
    paths::remarks,
    higher_concurrency,
    load::remarks,
    quality,
];

pub(super) fn all(answer: &WorkflowAnswer) -> impl Iterator<Item = Remark> {
    REMARKS.iter().flat_map(move |remarks_on_subject| remarks_on_subject(answer))
}

/// Suggests a higher concurrency if the advised one is the highest that was tried.
fn higher_concurrency(answer: &WorkflowAnswer) -> Vec<Remark> {
    let rows = &answer.result.rows;
    let widest = answer.widest;
    let highest = rows.iter().map(|row| row.agents).max().unwrap_or(1);
    let is_highest_advised = answer.advised().any(|row| rows[row].agents == highest);
    let has_several_concurrencies = answer.curves.first().is_some_and(|(curve, _)| curve.len() > 1);
    let has_more_parallel_steps = widest > highest as usize;
    if !(is_highest_advised && has_several_concurrencies && has_more_parallel_steps) {
        return Vec::new();
    }
    vec![Remark::Caveat(format!(
        "No higher concurrency was tried, but up to {widest} steps can run at once; try -n {highest},{widest}."
    ))]
}

/// Warns if a change may affect the quality of the answers.
fn quality(answer: &WorkflowAnswer) -> Vec<Remark> {
    if !answer.affects_quality {
        return Vec::new();
    }
    let text = "The quality of the answers is not predicted; test it before you change a model or a loop.";
    vec![Remark::Caveat(text.to_owned())]
}
