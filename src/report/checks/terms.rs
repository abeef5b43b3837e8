//! Describes how the setup of a check has changed since its baseline was recorded.
//!
//! The *terms* of a check are the settings that decide how strict it is: its tolerances, its assertions, its limit on
//! replications, and the reference for speedups. This file also words edits that a check does not see, and built-in
//! profiles and prices that have been replaced.

use crate::experiment::baseline::{MODEL, OverriddenEdits, RecordedBaseline, TermChange};
use crate::problem::one_line;
use crate::report::checks::scenario::tolerance;
use crate::report::listed;
use crate::scenario::UsedBuiltIns;

const NOT_SET: &str = "(default)";

/// Formats `check.tolerance.cost 2 % -> 5 %`, or what has happened to an assertion.
pub(crate) fn change(change: &TermChange) -> String {
    let text = match change {
        TermChange::Tolerance { metric, before, now } => format!("check.tolerance.{}", widening(metric, *before, *now)),
        TermChange::MaxReplications { before, now } => {
            let [before, now] = [before, now].map(|runs| runs.map_or(NOT_SET.to_owned(), |runs| runs.to_string()));
            format!("check.max_replications {before} -> {now}")
        }
        TermChange::AssertionRemoved(before) => format!("removed the assertion {before}"),
        TermChange::AssertionWeakened { before, now } => format!("weakened the assertion {before} to {now}"),
        TermChange::AssertionAdded(now) => format!("added the assertion {now}"),
        TermChange::Reference { before, now } => format!("changed the speedup's baseline from {before} to {now}"),
        TermChange::Mapping { removed, added } => {
            let [removed, added] =
                [removed, added].map(|parts| if parts.is_empty() { "(nothing)".to_owned() } else { parts.join(",") });
            format!("the mapping was edited: {removed} -> {added}")
        }
        TermChange::File(edit) => edit.clone(),
    };
    one_line(&text).into_owned()
}

/// Formats a change of a metric's tolerance, in either direction: `cost 2 % -> 5 %`.
pub(crate) fn widening(metric: &str, before: Option<f64>, now: Option<f64>) -> String {
    let [before, now] = [before, now].map(|share| share.map_or(NOT_SET.to_owned(), tolerance));
    format!("{metric} {before} -> {now}")
}

/// Describes the edits of a scenario that a check does not see. For example, an edit of the architecture has no effect
/// if the baseline was recorded with the option `-a`, which overrides it.
pub(crate) fn overridden_edits(edits: &OverriddenEdits) -> Vec<String> {
    if edits.is_in_named_file {
        return vec!["an edit of a file that the scenario names".to_owned()];
    }
    edits.settings.clone()
}

/// Describes the changes that a baseline cannot detect because it did not record the terms of the check.
pub(crate) fn unknown_terms(recorded: &RecordedBaseline) -> String {
    let mut text = format!(
        "this baseline of brooks {} cannot tell whether a tolerance was widened or an assertion removed",
        recorded.brooks
    );
    if recorded.source.has_overrides() {
        text = format!("{text}, and may miss an edit that is overridden by {}", listed(&recorded.source.options()));
    }
    text
}

/// Says that an older `model` recorded a baseline. `record` is the command that records it again.
pub(crate) fn older_model(model: u32, record: &str) -> String {
    format!(
        "the model changed from version {model} to {MODEL} since this baseline, so differences may come from brooks \
         itself. To record it again: {record}"
    )
}

/// Names the profiles and prices of stored results for which brooks has newer values: `the former profile gpt-5.2`.
pub(crate) fn outdated_built_ins(used: &UsedBuiltIns) -> Option<String> {
    let profiles = used.outdated_profiles();
    let prices = used.outdated_prices();

    let mut parts = Vec::new();
    if !profiles.is_empty() {
        let noun = if profiles.len() == 1 { "profile" } else { "profiles" };
        parts.push(format!("the former {noun} {}", listed(&profiles)));
    }
    if !prices.is_empty() {
        parts.push(format!("the former list prices of {}", listed(&prices)));
    }
    (!parts.is_empty()).then(|| one_line(&parts.join(", and ")).into_owned())
}
