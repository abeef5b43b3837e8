//! The files that a baseline's input read: prices, observed values, tasks, and the mapping of a recording.
//!
//! A baseline stores a fingerprint of each file, so that a check can name an edit. The recording itself is left out,
//! because a new one is what a check judges. Profile files are stored value by value; see `profile_files`.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::engine::Digest;
use crate::problem::one_line;
use crate::trace::read::{Source, columns};

type Fingerprints = BTreeMap<String, String>;

/// The fingerprints of the files of an input.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct NamedFiles {
    /// The files that the simulated scenario reads, by their names.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    read: Fingerprints,
    /// The files and the prices of models that only the written scenario reads, because `--set` replaces them.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) overridden: Fingerprints,
    /// The parts of the mapping, sorted. `None` if there is no recording.
    #[serde(skip_serializing_if = "Option::is_none")]
    mapping: Option<Vec<String>>,
}

impl NamedFiles {
    /// Adds a file that was read.
    pub fn add(&mut self, name: &str, bytes: &[u8]) {
        self.read.insert(name.to_owned(), fingerprint(bytes));
    }

    /// Stores the mapping of a recording. `value` is that of `--columns`, and may name a file in `source`.
    pub fn set_mapping(&mut self, source: &dyn Source, value: Option<&str>) {
        let parts = value.and_then(|value| columns(source, value).ok()).unwrap_or_default();
        let mut parts: Vec<String> = parts.iter().map(|(field, column)| format!("{field}={column}")).collect();
        parts.sort_by(Ord::cmp);
        self.mapping = Some(parts);
    }

    /// Returns the names of everything that is stored.
    pub fn names(&self) -> Vec<String> {
        let mut names: Vec<String> = self.read.keys().chain(self.overridden.keys()).cloned().collect();
        if self.mapping.as_ref().is_some_and(|parts| !parts.is_empty()) {
            names.push("the mapping".to_owned());
        }
        names
    }

    pub(super) fn is_empty(&self) -> bool {
        self.read.is_empty() && self.overridden.is_empty() && self.mapping.is_none()
    }

    /// Describes the edits of the files that are read both here and `now`.
    pub(super) fn edits(&self, now: &NamedFiles) -> Vec<String> {
        describe_edits(&self.read, &now.read)
    }

    /// Describes the edits that have no effect, because `--set` replaces what was edited.
    pub(super) fn overridden_edits(&self, now: &NamedFiles) -> Vec<String> {
        describe_edits(&self.overridden, &now.overridden)
    }

    /// Returns the parts that the mapping has lost and those that it has gained; `None` if it is the same or unknown.
    pub(super) fn mapping_edit(&self, now: &NamedFiles) -> Option<[Vec<String>; 2]> {
        let old = self.mapping.as_ref()?;
        let new = now.mapping.as_ref()?;
        (old != new).then(|| [missing_from(new, old), missing_from(old, new)])
    }
}

/// Returns a fingerprint that ignores line endings, blank lines and comment lines.
pub(super) fn fingerprint(bytes: &[u8]) -> String {
    let mut digest = Digest::default();
    for line in String::from_utf8_lossy(bytes).lines() {
        let content = line.trim();
        if !content.is_empty() && !content.starts_with('#') {
            digest.add_text(line.trim_end());
        }
    }
    digest.to_string()
}

fn describe_edits(old: &Fingerprints, new: &Fingerprints) -> Vec<String> {
    let edited = old.iter().filter(|(name, recorded)| new.get(*name).is_some_and(|present| present != *recorded));
    edited.map(|(name, _)| format!("{} was edited", one_line(name))).collect()
}

/// Returns the `parts` that `others` lacks.
fn missing_from(others: &[String], parts: &[String]) -> Vec<String> {
    parts.iter().filter(|part| !others.contains(part)).cloned().collect()
}
