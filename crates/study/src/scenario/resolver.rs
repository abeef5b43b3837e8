//! The state and the helpers that the readers of a scenario's sections share.
//!
//! To resolve a document is to turn its validated YAML into the types of the simulator. The readers are methods of
//! `Resolver`. A reader reports an invalid value and goes on with a placeholder, so that one pass finds many problems.

use std::sync::Arc;

use crate::engine::{Dist, Time};
use crate::problem::quantity::Unit;
use crate::problem::{Problem, Problems};
use crate::scenario::built_ins::BuiltIns;
use crate::scenario::keys::Section;
use crate::scenario::library::Files;
use crate::scenario::logged_load::LoggedLoad;
use crate::scenario::syntax::distribution::{self, Written};
use crate::scenario::syntax::node::{Node, quoted};
use crate::scenario::syntax::read::read_generated;
use crate::scenario::workflow::known_graph::KnownGraph;
use crate::scenario::workflow::runs::RecordedRuns;
use crate::team::tool_loop::ToolLoop;

/// Stands in for a distribution that cannot be read, after the problem has been reported.
const PLACEHOLDER_DIST: Dist = Dist::Constant(1.0);

/// A parsed scenario, together with the sources of the files, profiles and prices that it refers to.
#[derive(Clone, Copy)]
pub(super) struct ScenarioDocument<'a> {
    /// The name of the scenario's file, for error messages.
    pub(super) file: &'a str,
    pub(super) root: &'a Node,
    /// Reads a file that the scenario names.
    pub(super) files: &'a Files,
    /// The built-in profiles and prices.
    pub(super) built_ins: &'a BuiltIns,
}

impl ScenarioDocument<'_> {
    /// Returns a problem of the value at `path`, located where that value was given.
    pub(super) fn problem(self, code: &'static str, path: &str, message: impl Into<String>, expected: &str) -> Problem {
        // A value that the document lacks may come from an axis of its sweep.
        let axes = self.root.key("sweep").map_or(&[][..], Node::entries);
        let on_axis = || axes.iter().find(|(axis, _)| axis.name.starts_with(path)).map(|(axis, _)| axis.line);
        let line = self.root.get(path).map(|node| node.line).or_else(on_axis).unwrap_or(0);
        Problem::new(code, file_at(self.file, line), line, path, message, expected)
    }
}

/// Reads the sections of a document, and collects the problems that it finds.
pub(super) struct Resolver<'a> {
    /// The name of the file that is being read: the scenario, or a profile that the scenario refers to.
    pub(super) file: String,
    pub(super) root: &'a Node,
    pub(super) files: &'a Files,
    pub(super) built_ins: &'a BuiltIns,
    pub(super) problems: Problems,
    /// Collected while a profile is read: its keys that affect only a lead if the profile has a learned policy.
    pub(super) lead_only_keys: Vec<GivenKey>,
    /// Built up while a profile and its bases are read: the profile's tool loop.
    pub(super) tool_loop: Option<ToolLoop>,
    /// Likewise, the profile's key `prices` with its file and path.
    pub(super) profile_prices: Option<(String, String, Node)>,
    /// Likewise, the profile's `tokens.output`.
    pub(super) task_output: Option<f64>,
    /// True if the profile that is being read has the key `detection`.
    pub(super) states_detection: bool,
    /// Likewise, the profile's `server` and `log`.
    pub(super) logged_load: LoggedLoad,
    /// The server and the rate limit of `escalation.profile`, once that has been read.
    pub(super) stronger_log: LoggedLoad,
    /// The recorded runs of the scenario's workflow, if the caller has already read them.
    pub(super) runs: Option<&'a Arc<RecordedRuns>>,
    /// While a point of a sweep is resolved: the graph of the unchanged file.
    pub(super) file_graph: Option<KnownGraph<'a>>,
}

/// A key of a profile, and where it was written.
pub(super) struct GivenKey {
    pub(super) file: String,
    pub(super) line: u32,
    /// The path from the root of the file, such as `team.profile.tokens.system`.
    pub(super) path: String,
    /// The path within the profile, such as `tokens.system`.
    pub(super) key: &'static str,
}

impl<'a> Resolver<'a> {
    pub(super) fn new(ScenarioDocument { file, root, files, built_ins }: ScenarioDocument<'a>) -> Resolver<'a> {
        let file = file.to_owned();
        let problems = Problems::default();
        let lead_only_keys = Vec::new();
        Resolver {
            file,
            root,
            files,
            built_ins,
            problems,
            lead_only_keys,
            tool_loop: None,
            profile_prices: None,
            task_output: None,
            states_detection: false,
            logged_load: LoggedLoad::default(),
            stronger_log: LoggedLoad::default(),
            runs: None,
            file_graph: None,
        }
    }

    /// Reads a distribution, which is written out in `node` or names a file of observed values. If that fails, reports
    /// the problem at `path` and returns a placeholder.
    pub(super) fn dist(&mut self, node: &Node, unit: Unit, path: &str) -> Dist {
        let name = match distribution::read(node, unit) {
            Ok(Written::Here(dist)) => return dist,
            Ok(Written::File(name)) => name,
            Err(message) => {
                self.report("quantity", node.line, path, message, "");
                return PLACEHOLDER_DIST;
            }
        };

        let Some(bytes) = self.read_file(name, node.line, path) else { return PLACEHOLDER_DIST };
        distribution::observed(&bytes).unwrap_or_else(|why| {
            self.report("quantity", node.line, path, format!("{name}: {why}"), "plain numbers, one a line");
            PLACEHOLDER_DIST
        })
    }

    /// Reads the file `name`. A failure is reported at the `line` and `path` of the value that names the file.
    pub(super) fn read_file(&mut self, name: &str, line: u32, path: &str) -> Option<Vec<u8>> {
        match (self.files)(name) {
            Ok(bytes) => Some(bytes),
            Err(why) => {
                self.report("missing-file", line, path, format!("{} can't be read: {why}", quoted(name)), "");
                None
            }
        }
    }

    /// Records a problem in the file that is being read.
    pub(super) fn report(&mut self, code: &'static str, line: u32, path: &str, message: String, expected: &str) {
        self.problems.push(Problem::new(code, file_at(&self.file, line), line, path, message, expected));
    }
}

/// Returns the origin of a value: its file, or the command line if it has no line.
pub(super) fn file_at(file: &str, line: u32) -> &str {
    if line == 0 { "--set" } else { file }
}

/// Returns the name of a file without its folder, up to the first dot.
pub(super) fn stem(file: &str) -> &str {
    let name = file.rsplit(['/', '\\']).next().unwrap_or(file);
    name.split_once('.').map_or(name, |(stem, _)| stem)
}

/// Parses a duration such as `1h 30m`. Returns `None` if the node is not a duration.
pub(super) fn duration(node: &Node) -> Option<Time> {
    node.seconds().map(Time::from_secs)
}

/// Returns the value of the key `name` in the map `node`, or else the default that `section` documents for that key.
/// Returns `None` if there is no default, or if the default is a description in parentheses, such as "(none)".
pub(super) fn value_or_default(section: &Section, node: &Node, name: &str) -> Option<Node> {
    if let Some(value) = node.key(name) {
        return Some(value.clone());
    }

    let default = section.find(name)?.default?;
    let is_value = !default.is_empty() && !default.starts_with('(');
    if is_value { read_generated(name, default).ok() } else { None }
}
