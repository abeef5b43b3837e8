//! The ledger of a recording, as a line and as JSON. `replay`, `sweep` and `check` all show it this way.

use serde_json::{Value, json};

use crate::engine::Time;
use crate::problem::{listed, one_line, plural};
use crate::report::document::Detail;
use crate::report::json_seconds;
use crate::report::render::number;
use crate::trace::ledger::{Ledger, Removal, RemovedGroup, Stamps};

/// What a command says about a log without requests, in place of a workflow.
pub(crate) const WITHOUT_REQUESTS: [&str; 2] = [
    "Nothing in this log ties its calls into requests, so it shows no workflow; if a column does, use --columns run=NAME.",
    "If the calls are independent, learn a profile for a sweep with: brooks calibrate LOG -o profile.yaml",
];

/// Says what became of each row, unless all is as a reader would expect, or the command has already said it.
///
/// ```text
/// Read 130 rows as 92 calls and 8 failed calls, in 20 requests. 30 rows were merged (stream frames).
/// ```
pub(crate) fn line(ledger: &Ledger, detail: Detail) -> Option<String> {
    if !ledger.is_notable() || detail.follows_import {
        return None;
    }
    let is_table = false;
    Some([vec![describe_steps(ledger, is_table, None)], describe_other_rows(ledger)].concat().join(" "))
}

/// Counts the calls and the other steps. Only tables and spans have rows: the log of an agent has several lines for
/// one step.
pub(crate) fn describe_steps(ledger: &Ledger, is_table: bool, name: Option<&str>) -> String {
    let mut steps = vec![counted(ledger.totals.calls, "call")];
    if ledger.totals.failed_calls > 0 {
        steps.push(counted(ledger.totals.failed_calls, "failed call"));
    }
    if ledger.billed_rows > ledger.calls {
        steps.push(counted(ledger.billed_rows - ledger.calls, "other step"));
    }

    let has_rows = is_table || ledger.requests > 0;
    let rows = if has_rows { format!("{} as ", counted(ledger.rows(), "row")) } else { String::new() };
    let runs = if let Some(slots) = ledger.pool_slots {
        format!("in a pool of {slots}")
    } else if ledger.lacks_requests() {
        "which the log does not group into requests".to_owned()
    } else {
        format!("in {}", counted(ledger.runs, if ledger.requests == ledger.runs { "request" } else { "run" }))
    };
    let name = name.map_or_default(|name| format!(" ({})", one_line(name)));
    format!("Read {rows}{}, {runs}{name}.", listed(&steps))
}

/// Returns sentences on the rows that are merged or left out.
pub(crate) fn describe_other_rows(ledger: &Ledger) -> Vec<String> {
    let mut sentences = Vec::new();
    sentences.extend(describe_removed(&groups(ledger, Removal::is_merge), "merged"));
    sentences.extend(describe_removed(&groups(ledger, is_left_out), "left out"));
    sentences
}

/// Returns a phrase such as `1,200 calls`.
pub(crate) fn counted(count: usize, noun: &str) -> String {
    plural(number::count(count as u64), noun)
}

fn is_left_out(reason: Removal) -> bool {
    !reason.is_merge()
}

fn groups(ledger: &Ledger, has_reason: fn(Removal) -> bool) -> Vec<&RemovedGroup> {
    ledger.removed.groups().iter().filter(|group| has_reason(group.reason)).collect()
}

fn describe_removed(groups: &[&RemovedGroup], treatment: &str) -> Option<String> {
    let reasons = match groups {
        [] => return None,
        [only] => label(only.reason).to_owned(),
        _ => {
            let with_count =
                |group: &&RemovedGroup| format!("{}: {}", label(group.reason), number::count(group.rows as u64));
            groups.iter().map(with_count).collect::<Vec<_>>().join(", ")
        }
    };
    let rows = groups.iter().map(|group| group.rows).fold(0, usize::saturating_add);
    let verb = if rows == 1 { "was" } else { "were" };
    Some(format!("{} {verb} {treatment} ({reasons}).", counted(rows, "row")))
}

fn label(reason: Removal) -> &'static str {
    match reason {
        Removal::Duplicate => "duplicates",
        Removal::StreamFrame => "stream frames",
        Removal::Pair => "starts of steps",
        Removal::Wrapper => "wrappers",
        Removal::Damaged => "damaged",
        Removal::Unfinished => "unfinished",
        Removal::Filtered => "filtered",
        Removal::CacheHit => "cache hits",
        Removal::NotACall => "other events",
        Removal::OtherRun => "other runs",
    }
}

pub(crate) fn to_json(ledger: &Ledger) -> Value {
    let list =
        |has_reason: fn(Removal) -> bool| groups(ledger, has_reason).into_iter().map(group_json).collect::<Value>();
    // An exact log has no resolution, even if its stamps may be starts or ends.
    let stamps = ledger.stamps.filter(|stamps| stamps.resolution() > Time::ZERO);
    json!({
        "rows": ledger.rows(),
        "billed": {
            "rows": ledger.billed_rows, "calls": ledger.calls, "failed_calls": ledger.totals.failed_calls,
            "untimed_calls": ledger.untimed_calls, "input_tokens": ledger.totals.input_tokens,
            "output_tokens": ledger.totals.output_tokens, "cost": ledger.cost(),
        },
        "merged": list(Removal::is_merge),
        "left_out": list(is_left_out),
        "stamps": {
            "resolution_s": stamps.map(Stamps::resolution).map(json_seconds),
            "duration_resolution_s": stamps.map(Stamps::duration_resolution).map(json_seconds),
            "moved_calls": stamps.map_or(0, |stamps| stamps.moved_calls),
        },
    })
}

fn group_json(group: &RemovedGroup) -> Value {
    let first = if group.line == 0 { group.file.clone() } else { format!("{}:{}", group.file, group.line) };
    json!({ "reason": group.reason, "rows": group.rows, "first": first })
}
