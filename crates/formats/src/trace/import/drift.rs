//! Counts records of unknown kinds, so that a change in a log format does not go unnoticed.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::problem::plural;
use crate::table::ImportContext;
use crate::table::name_words::is_listed;
use crate::trace::import::naming;

/// A note names at most this many kinds.
const MAX_NAMED: usize = 5;

/// The records of one log that its importer does not know.
#[derive(Default)]
pub(super) struct Drift {
    counts: BTreeMap<String, usize>,
    /// True if one of the records may hold calls, tools or prompts.
    may_matter: bool,
}

impl Drift {
    /// Counts a record that the importer has no use for, unless its kind is in the space-separated list `irrelevant`.
    pub(super) fn skip(&mut self, kind: &str, record: &Value, irrelevant: &str) {
        if is_listed(kind, irrelevant) {
            return;
        }
        let kind = if kind.is_empty() { "(no type)".to_owned() } else { naming::id(kind) };
        *self.counts.entry(kind).or_default() += 1;
        self.may_matter = self.may_matter || looks_like_work(record);
    }

    /// Adds a note with the counts, or a warning if a record may hold calls, tools or prompts.
    pub(super) fn report(&self, file: &str, context: &mut ImportContext) {
        if self.counts.is_empty() {
            return;
        }

        let mut kinds: Vec<String> =
            self.counts.iter().take(MAX_NAMED).map(|(kind, count)| format!("{kind} ({count})")).collect();
        if self.counts.len() > MAX_NAMED {
            kinds.push(format!("and {} more", self.counts.len() - MAX_NAMED));
        }

        let records = plural(self.counts.values().sum::<usize>(), "record");
        let note = format!("{file}: ignored {records} of unknown kind: {}", kinds.join(", "));
        if self.may_matter {
            let doubt = "the log format may have changed, so calls, tokens or times may be missing";
            context.warn("unknown-records", format!("{note}; {doubt}"));
        } else {
            context.remark("unknown-records", note);
        }
    }
}

/// Returns true if a record has a key that is typical of usage, a message or a tool call.
fn looks_like_work(record: &Value) -> bool {
    match record {
        Value::Object(map) => map.iter().any(|(key, value)| is_key_of_work(key) || looks_like_work(value)),
        Value::Array(list) => list.iter().any(looks_like_work),
        _ => false,
    }
}

fn is_key_of_work(key: &str) -> bool {
    const PARTS: &[&str] = &["token", "usage", "tool", "call", "duration"];
    let key = key.to_ascii_lowercase();
    PARTS.iter().any(|part| key.contains(part)) || is_listed(&key, "message role content command changes")
}
