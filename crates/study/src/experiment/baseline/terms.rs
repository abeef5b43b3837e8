//! The terms under which a baseline was recorded: tolerances, assertions, and the values that the command line
//! replaced.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::experiment::baseline::contract::Claim;
use crate::experiment::baseline::named_files::NamedFiles;
use crate::experiment::baseline::outcome::{DEFAULT_TOLERANCE, Held};
use crate::scenario::{Baseline, Node, NodeKind, ScenarioFile, TEAM_SIZE, to_yaml};

/// What a check demands besides the curve.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct ContractTerms {
    /// The values of `check.tolerance`.
    pub tolerances: BTreeMap<String, f64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    max_replications: Option<u64>,
    /// The entries of `assert`, as YAML.
    assertions: Vec<String>,
    /// The value of `baseline` as YAML, if an assertion is about the speedup.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reference: Option<String>,
    /// The values that the scenario takes from profile files, by their paths.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) profile_files: BTreeMap<String, String>,
    /// The file's values that `-a`, `-n` or `--set` overrode, by path. A value is null if the file lacks that path.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) overridden: BTreeMap<String, Option<String>>,
    /// The fingerprint of the sweep as the file states it, without `-a`, `-n` and `--set`. The fingerprint also covers
    /// the files that the scenario names.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) written: Option<String>,
    #[serde(skip_serializing_if = "NamedFiles::is_empty")]
    pub files: NamedFiles,
}

/// A difference between the recorded terms and the present ones. Assertions are given as YAML.
#[derive(Clone, Debug, PartialEq)]
pub enum TermChange {
    Tolerance {
        metric: String,
        before: Option<f64>,
        now: Option<f64>,
    },
    MaxReplications {
        before: Option<u64>,
        now: Option<u64>,
    },
    AssertionRemoved(String),
    AssertionWeakened {
        before: String,
        now: String,
    },
    /// An assertion is new, or has become stricter.
    AssertionAdded(String),
    /// The asserted speedups are measured against another team.
    Reference {
        before: String,
        now: String,
    },
    /// The recording is read by a mapping with other parts.
    Mapping {
        removed: Vec<String>,
        added: Vec<String>,
    },
    /// The edit of a file that applies to both of two recordings, such as their prices.
    File(String),
}

impl TermChange {
    /// Returns true if a result of the scenario can pass that would have failed before.
    pub fn is_looser(&self, file: &ScenarioFile) -> bool {
        match self {
            TermChange::Tolerance { metric, before, now } if is_compared_only_with_tolerance(metric, file) => {
                now.unwrap_or(f64::INFINITY) > before.unwrap_or(f64::INFINITY)
            }
            TermChange::Tolerance { before, now, .. } => {
                now.unwrap_or(DEFAULT_TOLERANCE) > before.unwrap_or(DEFAULT_TOLERANCE)
            }
            TermChange::AssertionRemoved(_)
            | TermChange::AssertionWeakened { .. }
            | TermChange::Reference { .. }
            | TermChange::Mapping { .. }
            | TermChange::File(_) => true,
            TermChange::MaxReplications { .. } | TermChange::AssertionAdded(_) => false,
        }
    }

    /// Returns the recorded assertion that the present ones no longer imply.
    pub fn lost_assertion(&self) -> Option<Claim> {
        match self {
            TermChange::AssertionRemoved(before) | TermChange::AssertionWeakened { before, .. } => {
                parse_assertion(before)
            }
            _ => None,
        }
    }
}

impl ContractTerms {
    /// Returns the terms of a scenario. `written` is the same scenario without the options of the command line.
    pub(super) fn new(file: &ScenarioFile, written: &ScenarioFile) -> ContractTerms {
        let assertions = stated_assertions(file, written);
        let needs_reference = assertions.iter().any(|(_, assertion)| assertion.is_about_speedup());

        ContractTerms {
            tolerances: file.tolerances().map(|(metric, tolerance)| (metric.to_owned(), tolerance)).collect(),
            max_replications: file.max_replications(),
            assertions: assertions.into_iter().map(|(text, _)| text).collect(),
            reference: needs_reference.then(|| reference_of(file)),
            ..ContractTerms::default()
        }
    }

    /// Returns what differs in the terms of `now`.
    pub(super) fn changes(&self, now: &ContractTerms) -> Vec<TermChange> {
        let mut changes = Vec::new();

        for metric in self.tolerances.keys().chain(now.tolerances.keys()).collect::<BTreeSet<_>>() {
            let [before, now] = [self, now].map(|terms| terms.tolerances.get(metric).copied());
            if before != now {
                changes.push(TermChange::Tolerance { metric: metric.clone(), before, now });
            }
        }
        if self.max_replications != now.max_replications {
            changes.push(TermChange::MaxReplications { before: self.max_replications, now: now.max_replications });
        }

        if let (Some(before), Some(now)) = (&self.reference, &now.reference)
            && before != now
        {
            changes.push(TermChange::Reference { before: before.clone(), now: now.clone() });
        }

        changes.extend(self.changed_assertions(now));
        if let Some([removed, added]) = self.files.mapping_edit(&now.files) {
            changes.push(TermChange::Mapping { removed, added });
        }
        changes
    }

    /// Returns the recorded assertions that those of `now` still imply, with their YAML.
    pub fn kept_assertions(&self, now: &ContractTerms) -> Vec<(String, Claim)> {
        let present = now.assertions_without_yaml();
        let mut kept = self.parsed_assertions();
        kept.retain(|(_, assertion)| assertion.follows_from(&present));
        kept
    }

    /// Returns the assertions that `now` has removed, weakened or added.
    fn changed_assertions(&self, now: &ContractTerms) -> Vec<TermChange> {
        // The entries of `now` whose YAML is new. Each of them can replace one recorded assertion.
        let mut new_entries = now.parsed_assertions();
        new_entries.retain(|(text, _)| !self.assertions.contains(text));

        let mut changes = Vec::new();
        let present = now.assertions_without_yaml();
        for (before, assertion) in self.parsed_assertions() {
            if assertion.follows_from(&present) {
                continue;
            }
            if let Some(index) = new_entries.iter().position(|(_, new)| new.overlaps(&assertion)) {
                let (replacement, _) = new_entries.remove(index);
                changes.push(TermChange::AssertionWeakened { before, now: replacement });
            } else {
                changes.push(TermChange::AssertionRemoved(before));
            }
        }

        let recorded = self.assertions_without_yaml();
        for (text, assertion) in new_entries {
            if !assertion.follows_from(&recorded) {
                changes.push(TermChange::AssertionAdded(text));
            }
        }
        changes
    }

    fn assertions_without_yaml(&self) -> Vec<Claim> {
        self.parsed_assertions().into_iter().map(|(_, assertion)| assertion).collect()
    }

    fn parsed_assertions(&self) -> Vec<(String, Claim)> {
        self.assertions.iter().filter_map(|text| Some((text.clone(), parse_assertion(text)?))).collect()
    }
}

/// Returns the value of `baseline` as YAML that does not depend on the layout of the file.
fn reference_of(file: &ScenarioFile) -> String {
    match file.baseline() {
        Baseline::Own => "self".to_owned(),
        Baseline::Solo => "solo".to_owned(),
        Baseline::Point(settings) => {
            let mut entries = Vec::new();
            for (path, value) in settings {
                let key = if path == TEAM_SIZE { "agents" } else { path };
                entries.push(format!("{key}: {value}"));
            }
            format!("{{ {} }}", entries.join(", "))
        }
    }
}

/// Returns true if a figure is only compared where it has a tolerance.
fn is_compared_only_with_tolerance(metric: &str, file: &ScenarioFile) -> bool {
    // Recorded requests are compared by more figures than a curve is. Only `llm_calls` is treated as optional there.
    if file.has_recorded_steps() {
        return metric == "llm_calls";
    }

    let is_compared =
        |stated: &[(&str, f64)]| Held::with_tolerances(file, stated).iter().any(|held| held.metric == metric);
    is_compared(&[(metric, DEFAULT_TOLERANCE)]) && !is_compared(&[])
}

/// Returns the assertions of a scenario with their YAML, followed by those that `--set` has taken out of the `written`
/// one.
pub fn stated_assertions(file: &ScenarioFile, written: &ScenarioFile) -> Vec<(String, Claim)> {
    let effective = entries(file);
    let mut removed = entries(written);
    removed.retain(|entry| effective.iter().all(|known| known.yaml != entry.yaml));

    let numbered_entries = effective.into_iter().chain(removed).enumerate();
    numbered_entries
        .filter_map(|(index, entry)| Some((entry.yaml, Claim::read(index, entry.key, entry.value)?)))
        .collect()
}

/// One entry of a scenario's `assert` list.
struct AssertEntry<'a> {
    /// The key and the value as YAML.
    yaml: String,
    key: &'a str,
    value: &'a Node,
}

fn entries(file: &ScenarioFile) -> Vec<AssertEntry<'_>> {
    let items = file.root().key("assert").map_or(&[][..], Node::items);
    let mut entries = Vec::new();
    for (key, value) in items.iter().flat_map(Node::entries) {
        let single_entry = Node::new(NodeKind::Map(vec![(key.clone(), value.clone())]));
        let yaml = to_yaml(&single_entry).trim_end().to_owned();
        entries.push(AssertEntry { yaml, key: key.name.as_str(), value });
    }
    entries
}

fn parse_assertion(text: &str) -> Option<Claim> {
    let (_, entry) = ScenarioFile::setting("assert", text).ok()?;
    let (key, node) = entry.entries().first()?;
    Claim::read(0, &key.name, node)
}
