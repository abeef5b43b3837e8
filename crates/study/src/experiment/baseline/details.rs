//! The details of a baseline: the scenario's settings, the names of listed tasks, and the requests of a recorded
//! application.
//!
//! Settings are stored as a flat map from paths to values, such as `team.agents` to `4`. When a check fails, comparing
//! this map with the present one tells the user which settings have changed.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;

use crate::engine::Digest;
use crate::experiment::baseline::chosen::StoredChoice;
use crate::experiment::baseline::recorded_time::SeveralRuns;
use crate::experiment::baseline::run::{RunRecord, SeriesRecord};
use crate::experiment::baseline::terms::{ContractTerms, TermChange};
use crate::experiment::baseline::timings::TimingTable;
use crate::problem::one_line;
use crate::scenario::keys::is_descriptive;
use crate::scenario::{Node, NodeKind, ScenarioFile, UsedBuiltIns, to_yaml};
use crate::trace::workflow::RequestRecord;

/// Descriptive keys that stored baselines hold among their values and in their fingerprints.
const STORED_DESCRIPTIVE_KEYS: [&str; 3] = ["metric", "diagnosis", "adaptive"];
/// Settings that a baseline records apart from its values, or not at all.
const NOT_VALUES: [&str; 3] = ["measured", "seed", "replications"];
/// Further settings that are left out of the fingerprint of a recorded application, because they follow from the
/// recording.
const IGNORED_FOR_RECORDINGS: [&str; 4] = ["sweep", "team.agents", "workload.trace", "workload.workflow"];
/// A longer value is stored as a fingerprint, which starts with [`FINGERPRINT_PREFIX`].
const MAX_VALUE_LENGTH: usize = 60;
const FINGERPRINT_PREFIX: char = '#';
pub(super) const NOT_SET: &str = "(not set)";
/// A longer list or map counts as one value.
const MAX_ITEMS: usize = 50;

/// Values as text, by their paths.
pub(super) type Values = BTreeMap<String, String>;

/// What a baseline holds of its input. A check collects the same of the present input, and compares the two. A stored
/// baseline may lack any part; see `migration`.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct InputDetails {
    /// The names of the listed tasks, in the order of the scenario.
    pub tasks: Vec<String>,
    /// Fingerprint of the scenario's settings, apart from the recording.
    pub settings: String,
    pub requests: Vec<RequestRecord>,
    /// The tasks of a recorded pool or team.
    pub run: Option<RunRecord>,
    /// The SHA-256 hash of the files of the recording.
    pub recording_hash: Option<String>,
    /// The time that the recording took.
    pub recorded_s: Option<f64>,
    pub several_runs: Option<SeveralRuns>,
    /// The scenario's values by their paths, to name a change.
    pub values: BTreeMap<String, String>,
    /// The teams that a sweep chooses, if the sizes are `auto`.
    pub chosen: Vec<StoredChoice>,
    /// The file of `--prices`.
    pub prices: Option<String>,
    /// The options with which the recording was read, such as `--columns`, and their values.
    pub import: BTreeMap<String, String>,
    /// The scenario that a failed check ran, if it is not the source of the baseline.
    pub checked: Option<String>,
    /// The scenario's tolerances and assertions.
    pub contract: Option<ContractTerms>,
    /// The built-in profiles and prices that the scenario resolved.
    pub built_in: UsedBuiltIns,
    /// The settings of a handwritten workflow as YAML, so that a check can simulate that version.
    pub workflow: Option<String>,
    /// The runs of a table of timings. Such a baseline has no points.
    pub timings: Option<TimingTable>,
    /// The runs of a program at several sizes. Such a baseline has no points either.
    pub series: Option<SeriesRecord>,
}

/// What a baseline was recorded from, which decides how it is checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BaselineKind {
    /// A simulated sweep, whose points are compared.
    Sweep,
    /// A handwritten workflow. After an edit, both of its versions are simulated.
    Workflow,
    /// The recorded requests of an application, which are compared step by step.
    Requests,
    /// A table of measured timings. Nothing is simulated.
    Timings,
    /// The recorded or rehearsed runs of a program, which are compared size by size. Nothing is simulated.
    Series,
}

impl InputDetails {
    /// Returns the kind of the baseline. Its file does not name the kind, but has a section for each except a sweep.
    pub fn kind(&self) -> BaselineKind {
        if self.timings.is_some() {
            BaselineKind::Timings
        } else if self.series.is_some() {
            BaselineKind::Series
        } else if !self.requests.is_empty() {
            BaselineKind::Requests
        } else if self.workflow.is_some() {
            BaselineKind::Workflow
        } else {
            BaselineKind::Sweep
        }
    }

    /// Returns true if both have the same recording, byte for byte, and read it with the same options.
    pub(super) fn has_same_recording(&self, now: &InputDetails) -> bool {
        self.recording_hash.is_some()
            && self.recording_hash == now.recording_hash
            && self.import == now.import
            && self.prices == now.prices
    }

    /// Collects the details of a scenario. `requests` are the requests of its recording, if it has one.
    pub fn new(file: &ScenarioFile, requests: Vec<RequestRecord>) -> InputDetails {
        let settings = if requests.is_empty() { String::new() } else { fingerprint_settings(file).to_string() };
        let values = values_of(file);
        let workflow = file.is_handwritten_workflow().then(|| to_yaml(&document_of(file)));
        InputDetails { tasks: file.task_names(), settings, requests, values, workflow, ..InputDetails::default() }
    }

    /// Adds the tasks of the run that the scenario `file` simulates.
    pub fn set_run(&mut self, file: &ScenarioFile, run: RunRecord) {
        if self.settings.is_empty() {
            self.settings = fingerprint_settings(file).to_string();
        }
        self.run = Some(run);
    }

    /// Removes the list of tasks that brooks has derived from a log, because their ids may be confidential.
    pub fn forget_task_names(&mut self) {
        self.tasks.clear();
        self.values.retain(|path, _| !path.starts_with("workload.tasks"));
    }

    /// Returns the value at a path, unless it was not set or only its fingerprint was kept.
    pub fn value(&self, path: &str) -> Option<&str> {
        self.values.get(path).map(String::as_str).filter(|value| !value.starts_with(FINGERPRINT_PREFIX))
    }

    /// Returns the values of the scenario and, if the baseline holds them, those of its profile files.
    pub(super) fn all_values(&self) -> Values {
        let mut values = self.values.clone();
        if let Some(terms) = &self.contract {
            values.extend(terms.profile_files.clone());
        }
        values
    }

    /// Returns the changes to tolerances, assertions and the reading of a recording. The list is empty if the baseline
    /// is too old to hold them.
    pub fn term_changes(&self, now: &InputDetails) -> Vec<TermChange> {
        let (Some(recorded), Some(present)) = (&self.contract, &now.contract) else { return Vec::new() };
        let mut changes = recorded.changes(present);
        // For any other input, an edited file changes the simulation, and is among the changed settings.
        if self.kind() == BaselineKind::Requests || self.has_other_run(now) {
            changes.extend(recorded.files.edits(&present.files).into_iter().map(TermChange::File));
        }
        changes
    }

    /// Returns true if both have a run, and its tasks differ.
    pub fn has_other_run(&self, now: &InputDetails) -> bool {
        matches!((&self.run, &now.run), (Some(before), Some(now)) if !before.has_same_tasks(now))
    }

    /// Returns false if the stored workflow lists its roles in another order than `file`.
    pub(super) fn has_same_order(&self, file: &ScenarioFile) -> bool {
        self.roles_in_order().is_none_or(|roles| roles == roles_in(file.root()))
    }

    /// Returns the roles of the stored workflow, if there is one.
    pub(super) fn roles_in_order(&self) -> Option<Vec<String>> {
        Some(roles_in(&parse_yaml(self.workflow.as_ref()?)?))
    }
}

/// Returns true if a baseline stores the value of a top-level key.
fn is_stored(key: &str) -> bool {
    STORED_DESCRIPTIVE_KEYS.contains(&key) || !(is_descriptive(key) || NOT_VALUES.contains(&key))
}

/// Returns the values that affect the runs of a scenario, by their paths.
pub(super) fn values_of(file: &ScenarioFile) -> Values {
    leaves_of(file).into_iter().map(|(path, node)| (path, stored_text(node))).collect()
}

/// Like [`values_of`], but returns the nodes instead of their text.
pub(super) fn leaves_of(file: &ScenarioFile) -> Vec<(String, &Node)> {
    let mut leaves = Vec::new();
    for (key, node) in file.root().entries().iter().filter(|(key, _)| is_stored(&key.name)) {
        add_leaves(key.name.clone(), node, &mut leaves);
    }
    leaves
}

/// Returns the settings that affect the runs of a scenario.
pub(super) fn document_of(file: &ScenarioFile) -> Node {
    let entries = file.root().entries().iter().filter(|(key, _)| is_stored(&key.name));
    Node::new(NodeKind::Map(entries.cloned().collect()))
}

pub(super) fn parse_yaml(yaml: &str) -> Option<Node> {
    let (_, node) = ScenarioFile::setting("workload", yaml).ok()?;
    Some(node)
}

/// Lists the roles under a node in the order of the file.
pub(super) fn roles_in(node: &Node) -> Vec<String> {
    let inner = node.items().iter().chain(node.entries().iter().map(|(_, value)| value));
    node.key("role").map(Node::to_string).into_iter().chain(inner.flat_map(roles_in)).collect()
}

/// Returns a value as text, or its fingerprint if it is long.
pub(super) fn stored_text(node: &Node) -> String {
    let text = node.to_string();
    if text.len() <= MAX_VALUE_LENGTH {
        return text;
    }

    let mut digest = Digest::default();
    digest.add_text(&text);
    format!("{FINGERPRINT_PREFIX}{digest}")
}

/// Returns the paths whose values differ or are set on one side only, in alphabetical order.
pub(super) fn changed_paths<'a>(old: &'a Values, new: &'a Values) -> Vec<&'a String> {
    let paths: BTreeSet<&String> = old.keys().chain(new.keys()).collect();
    paths.into_iter().filter(|path| old.get(*path) != new.get(*path)).collect()
}

/// Formats `team.agents 4 -> 8`, or only the path if a value is too long to have been kept.
pub(super) fn describe_change(path: &str, old: Option<&String>, new: Option<&String>) -> String {
    if old.into_iter().chain(new).any(|value| value.starts_with(FINGERPRINT_PREFIX)) {
        return one_line(path).into_owned();
    }
    let [from, to] = [old, new].map(|value| value.map_or(NOT_SET, String::as_str));
    one_line(&format!("{path} {from} -> {to}")).into_owned()
}

/// Adds the leaf values under `node`. List items are identified by their names if they have any, so that inserting an
/// item does not change the paths of the others.
pub(super) fn add_leaves<'a>(path: String, node: &'a Node, leaves: &mut Vec<(String, &'a Node)>) {
    let entries = node.entries();
    let items = node.items();
    let is_short_map = (1..=MAX_ITEMS).contains(&entries.len());
    let is_short_list_of_maps = items.len() <= MAX_ITEMS && items.iter().any(|item| !item.entries().is_empty());

    if is_short_map {
        for (key, inner) in entries {
            add_leaves(format!("{path}.{}", key.name), inner, leaves);
        }
    } else if is_short_list_of_maps {
        let mut used_names = BTreeSet::new();
        for (index, item) in items.iter().enumerate() {
            let own_name = ["id", "name", "role"].iter().find_map(|key| item.key(key)).map(Node::to_string);
            // An item whose name is missing or already taken is identified by its index.
            let name = match own_name {
                Some(name) if !used_names.contains(&name) => {
                    used_names.insert(name.clone());
                    name
                }
                _ => index.to_string(),
            };
            add_leaves(format!("{path}[{name}]"), item, leaves);
        }
    } else {
        leaves.push((path, node));
    }
}

/// Returns a fingerprint of all stored settings except those in [`IGNORED_FOR_RECORDINGS`], independent of their order.
fn fingerprint_settings(file: &ScenarioFile) -> Digest {
    let is_relevant = |path: &str| !IGNORED_FOR_RECORDINGS.contains(&path);

    // Each setting becomes a text such as `team.profile=fast`. Only the two top levels are split into paths.
    let mut texts = Vec::new();
    for (key, node) in file.root().entries().iter().filter(|(key, _)| is_stored(&key.name) && is_relevant(&key.name)) {
        if node.entries().is_empty() {
            texts.push(format!("{}={node}", key.name));
        }
        for (inner_key, value) in node.entries() {
            let path = format!("{}.{}", key.name, inner_key.name);
            if is_relevant(&path) {
                texts.push(format!("{path}={value}"));
            }
        }
    }

    texts.sort_by(Ord::cmp);
    let mut digest = Digest::default();
    for text in &texts {
        digest.add_text(text);
    }
    digest
}
