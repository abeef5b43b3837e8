//! Reads the table of measurements that the key `measured` names.
//!
//! The measurements of the paper arXiv 2603.12229 are built in. This module also lists how a scenario differs from
//! that paper's experiment.

use crate::problem::{Note, Problem, Problems, one_line};
use crate::scenario::file::ScenarioFile;
use crate::scenario::keys::is_descriptive;
use crate::scenario::library::{PAPER, no_files};
use crate::scenario::syntax::node::Node;
use crate::table::commas::DecimalMark;

const KEY: &str = "measured";

/// Keys in which a scenario may differ from the paper's experiment, besides the descriptive ones. Each either does not
/// affect the runs, or is a column of the table of measurements.
const NOT_COMPARED: [&str; 8] = [
    "architecture",
    "measured",
    "prices",
    "replications",
    "seed",
    "sweep",
    "team.agents",
    "workload.amdahl.parallel_fraction",
];

fn is_compared(path: &str) -> bool {
    !is_descriptive(path) && !NOT_COMPARED.contains(&path)
}

impl ScenarioFile {
    /// Returns the name of the table of measurements.
    #[doc(hidden)]
    pub fn measured_name(&self) -> Option<&str> {
        self.root().key(KEY).and_then(Node::text).filter(|name| *name != "none")
    }

    /// Returns true if the scenario has measurements other than the paper's.
    pub(crate) fn has_own_measurements(&self) -> bool {
        self.measured_name().is_some_and(|name| name != PAPER)
    }

    /// Returns a warning for a `command` that does not use the scenario's measurements, if it has any of the user's.
    #[doc(hidden)]
    pub fn unused_measurements(&self, command: &str) -> Option<Note> {
        let name = one_line(self.measured_name().filter(|name| *name != PAPER)?);
        let text = format!(
            "{command} uses only the simulation and ignores the measurements in {name}; brooks sweep tests its advice \
             against them"
        );
        Some(Note::warning("measured", text).with_key(KEY))
    }

    /// Returns a copy whose measurements are this table, wherever it came from.
    #[doc(hidden)]
    pub fn with_measurements(&self, name: &str, table: Vec<u8>) -> Result<ScenarioFile, Problems> {
        let mut root = self.root().clone();
        let set = root.set(KEY, Node::from(name));
        debug_assert!(set.is_ok(), "a scenario is a map");
        self.with_file(name, table).with_root(root)
    }

    /// Returns a copy whose table of measurements has this decimal separator.
    #[doc(hidden)]
    #[must_use]
    pub fn with_measured_decimal(mut self, decimal: Option<DecimalMark>) -> ScenarioFile {
        self.measured_decimal = decimal;
        self
    }

    /// Reads the table of this name.
    pub(crate) fn measured_table(&self, name: &str) -> Result<Vec<u8>, Problems> {
        if name == PAPER {
            return Ok(brooks_scenarios::PAPER_RUNS.into());
        }
        self.files()(name).map_err(|why| {
            let message = format!("can't be read: {why}");
            Problems::one(Problem::new("missing-file", name, 0, KEY, message, "a table of measurements"))
        })
    }

    /// Returns the paths of the settings that differ from the paper's experiment.
    pub(crate) fn changes_to_paper(&self) -> Vec<String> {
        let Ok(paper) = ScenarioFile::open(PAPER, &no_files()) else { return Vec::new() };

        let mut paths = Vec::new();
        add_differences("", Some(self.root()), Some(paper.root()), &mut paths);
        for axis in self.axes() {
            let is_changed = if axis.path == "architecture" {
                axis.values.iter().any(|value| has_other_parameters(value, &paper))
            } else {
                // An axis with a single value is a fixed setting.
                axis.values.len() == 1 && is_compared(&axis.path)
            };
            if is_changed && !paths.contains(&axis.path) {
                paths.push(axis.path.clone());
            }
        }

        // The choice of a profile is not reported as a change. Changes to single keys of the profile are.
        paths.retain(|path| path != "team.profile" && path != "team.profile.base");
        paths
    }
}

/// Returns true if `architecture` is one of the paper's architectures, but with other parameters. The table of
/// measurements cannot show this, because it names an architecture without parameters.
fn has_other_parameters(architecture: &Node, paper: &ScenarioFile) -> bool {
    // The text contains the name of the architecture, both with and without parameters.
    let text = architecture.to_string();
    let is_studied_in_paper = text.contains("self_claim") || text.contains("preassigned");
    let mut paper_values = paper.axes().iter().flat_map(|axis| &axis.values);
    is_studied_in_paper && !paper_values.any(|value| value.to_string() == text)
}

/// Adds the innermost paths at which two documents differ.
fn add_differences(path: &str, one: Option<&Node>, other: Option<&Node>, paths: &mut Vec<String>) {
    if !is_compared(path) || one.map(Node::to_string) == other.map(Node::to_string) {
        return;
    }

    let entries = one.into_iter().chain(other).flat_map(Node::entries);
    let mut names: Vec<&str> = entries.map(|(key, _)| key.name.as_str()).collect();
    names.sort_unstable();
    names.dedup();
    if names.is_empty() {
        paths.push(path.to_owned());
    }

    for name in names {
        let inner = if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") };
        add_differences(&inner, one.and_then(|node| node.key(name)), other.and_then(|node| node.key(name)), paths);
    }
}
