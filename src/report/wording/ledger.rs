//! The ledger of a recording, as a line and as JSON. `replay`, `sweep` and `check` all show it this way.

use serde_json::{Value, json};

use crate::engine::Time;
use crate::problem::plural;
use crate::report::json_seconds;
use crate::report::render::number;
use crate::trace::ledger::{Ledger, Removal, RemovedGroup, Stamps};

/// Says what became of each row, unless all is as a reader would expect. For example:
///
/// ```text
/// 130 rows: 100 calls billed ($0.41; 8 failed, 2 untimed), 24 merged (stream frames), 6 left out (damaged)
/// ```
pub(crate) fn line(ledger: &Ledger) -> Option<String> {
    if !ledger.is_notable() {
        return None;
    }

    let mut parts = vec![describe_billed(ledger)];
    let other_steps = ledger.billed_rows.saturating_sub(ledger.calls);
    if other_steps > 0 {
        parts.push(plural(other_steps, "other step"));
    }
    parts.extend(describe_removed(&groups(ledger, Removal::is_merge), "merged"));
    parts.extend(describe_removed(&groups(ledger, is_left_out), "left out"));
    let rows = format!("{}: {}", plural(ledger.rows(), "row"), parts.join(", "));
    match ledger.unanswered_calls {
        0 => Some(rows),
        calls => Some(format!("{rows}; other counts omit the {} without a reply", plural(calls, "call"))),
    }
}

fn is_left_out(reason: Removal) -> bool {
    !reason.is_merge()
}

fn groups(ledger: &Ledger, has_reason: fn(Removal) -> bool) -> Vec<&RemovedGroup> {
    ledger.removed.groups().iter().filter(|group| has_reason(group.reason)).collect()
}

fn describe_billed(ledger: &Ledger) -> String {
    let mut flaws = Vec::new();
    for (calls, flaw) in [(ledger.failed_calls, "failed"), (ledger.untimed_calls, "untimed")] {
        if calls > 0 {
            flaws.push(format!("{} {flaw}", number::count(calls as u64)));
        }
    }

    let mut details: Vec<String> = ledger.cost().map(number::money).into_iter().collect();
    if !flaws.is_empty() {
        details.push(flaws.join(", "));
    }
    let calls = plural(ledger.calls, "call");
    if details.is_empty() { format!("{calls} billed") } else { format!("{calls} billed ({})", details.join("; ")) }
}

fn describe_removed(groups: &[&RemovedGroup], treatment: &str) -> Option<String> {
    let reasons = match groups {
        [] => return None,
        [only] => label(only.reason).to_owned(),
        _ => {
            let counted =
                |group: &&RemovedGroup| format!("{}: {}", label(group.reason), number::count(group.rows as u64));
            groups.iter().map(counted).collect::<Vec<_>>().join(", ")
        }
    };
    let rows = groups.iter().map(|group| group.rows).fold(0, usize::saturating_add);
    Some(format!("{} {treatment} ({reasons})", number::count(rows as u64)))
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
            "rows": ledger.billed_rows, "calls": ledger.calls, "failed_calls": ledger.failed_calls,
            "untimed_calls": ledger.untimed_calls, "input_tokens": ledger.input_tokens,
            "output_tokens": ledger.output_tokens, "cost": ledger.cost(),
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
