//! Keeps the import settings of a table from one run to the next.
//!
//! An importer guesses from the times of the calls whether they form a pool, and whether a stamp marks a start or an
//! end. A regression changes those times, and must not change the guesses too.

use serde::{Deserialize, Serialize};

/// The fields of a mapping that may depend on the times of the calls.
const KEPT_FIELDS: [&str; 4] = ["start", "end", "task", "run"];

/// How a table was read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TableSettings {
    /// The mapping, in the syntax of `--columns`.
    pub columns: String,
    /// The value of `as=`.
    pub kind: String,
    /// True if rates were learned from the table's attempts.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_rates: bool,
}

impl TableSettings {
    /// Returns the mapping that reads a table as the baseline's was read, or `None` if the settings `now` already do.
    /// Other columns stay as they are now, because a column of errors may have been empty before.
    pub fn mapping_for(&self, now: &TableSettings) -> Option<String> {
        let kept = self.kept_parts();
        if self.kind == now.kind && self.has_rates == now.has_rates && kept == now.kept_parts() {
            return None;
        }

        let mut parts: Vec<&str> = now.columns.split(',').collect();
        parts.retain(|part| {
            let is_replaced = KEPT_FIELDS.contains(&field(part)) || field(part) == "as";
            !is_replaced && kept.iter().all(|other| column(other) != column(part))
        });
        parts.extend(kept);
        Some(format!("{},as={}", parts.join(","), self.kind))
    }

    fn kept_parts(&self) -> Vec<&str> {
        let mut parts: Vec<&str> = self.columns.split(',').filter(|part| KEPT_FIELDS.contains(&field(part))).collect();
        parts.sort_unstable();
        parts
    }
}

/// Returns `start` for `start:ms=sent`.
fn field(part: &str) -> &str {
    part.split([':', '=']).next().unwrap_or_default()
}

/// Returns `sent` for `start:ms=sent`.
fn column(part: &str) -> Option<&str> {
    part.split_once('=').map(|(_, column)| column)
}
