//! Copies a scenario with other values or axes, as `--set` gives them.

use super::{ScenarioFile, repricing};
use crate::problem::{Problem, Problems};
use crate::scenario::checks::hints;
use crate::scenario::keys::{Expects, expected_at};
use crate::scenario::syntax::node::{Node, NodeKey, NodeKind};
use crate::scenario::syntax::path::{TEAM_SIZE, canonical};
use crate::scenario::syntax::{commas, read, short_paths};
use crate::scenario::{axis_values, model_axis};

impl ScenarioFile {
    /// Returns a copy with other values: paths and values as in `--set`, such as `team.agents` and `8`. A section is set
    /// before the keys inside it, in whichever order they are given.
    ///
    /// # Errors
    ///
    /// All errors of the paths, of the values, and of the resulting scenario.
    pub fn with(&self, settings: &[(String, String)]) -> Result<ScenarioFile, Problems> {
        let (file, _) = self.with_fitting(self.read_settings(settings)?, &[])?;
        Ok(file)
    }

    /// Completes a path such as `error_rate`. An unknown or ambiguous one stays as it is.
    #[doc(hidden)]
    pub fn full_path(&self, path: &str) -> String {
        short_paths::completed(&self.root, path, &self.file, 0).unwrap_or_else(|_| path.to_owned())
    }

    /// Parses a setting of the command line: its full path and its value.
    ///
    /// # Errors
    ///
    /// Reports a value that is not valid YAML.
    pub fn setting(path: &str, text: &str) -> Result<(String, Node), Problems> {
        Ok((canonical(path), read_argument(path, text)?))
    }

    /// Returns a copy whose sweep has these values on the axis `path`: a range such as `1..8`, or a list such as
    /// `preassigned,self_claim`.
    ///
    /// # Errors
    ///
    /// As for [`ScenarioFile::with`].
    pub fn with_axis(&self, path: &str, values: &str) -> Result<ScenarioFile, Problems> {
        let path = &short_paths::completed(&self.root, path, &self.file, 0)?;
        let errors = match self.with_values(path, values) {
            Ok(scenario) => return Ok(scenario),
            Err(errors) => errors,
        };

        // The user may have put brackets around the values. For a key that takes a list, they belong to the value.
        let inside_brackets = values.trim().strip_prefix('[').and_then(|rest| rest.strip_suffix(']'));
        if let Some(inside_brackets) = inside_brackets
            && !matches!(expected_at(&canonical(path)), Some(Expects::ListOf(_)))
        {
            return self.with_values(path, inside_brackets);
        }

        // If the values look like a misspelled range, suggest the right spelling.
        let Some(range) = hints::range(values) else { return Err(errors) };
        let message = format!("{values} is not a range; write '{range}'");
        Err(Problems::one(Problem::new("sweep", "--set", 0, path, message, "")))
    }

    /// Returns a copy with the axis `path`, where `values` is a range or a list without brackets.
    fn with_values(&self, path: &str, values: &str) -> Result<ScenarioFile, Problems> {
        let is_auto = values == axis_values::AUTO && canonical(path) == TEAM_SIZE;
        let axis = if is_auto || axis_values::is_range(values) {
            Node::from(values)
        } else {
            axis_values::with_whole_ranges(
                read_argument(path, &commas::as_list(values))?,
                expected_at(&canonical(path)),
            )
        };
        self.with_axis_node(path, &axis)
    }

    /// Returns a copy in which an existing axis has these `values`. The axis keeps its place in the file.
    pub(super) fn with_listed_axis(&self, path: &str, values: Vec<Node>) -> Result<ScenarioFile, Problems> {
        let axes = self.root.key("sweep").map_or(&[][..], Node::entries);
        let Some((key, written)) = axes.iter().find(|(key, _)| canonical(&key.name) == path) else {
            return Ok(self.clone());
        };
        self.with_axis_node(&key.name, &Node { kind: NodeKind::List(values), ..*written })
    }

    /// Returns a copy in which `axis`, a range or a list, is added or replaces the axis `path`.
    fn with_axis_node(&self, path: &str, axis: &Node) -> Result<ScenarioFile, Problems> {
        let mut root = self.root.clone();
        model_axis::remove_if_overriding(&self.file, &mut root, path);
        if canonical(path) == "prices.model" {
            repricing::replace_stated_prices(&mut root, axis);
        }
        // A validated document is always a map.
        let NodeKind::Map(entries) = &mut root.kind else { return Ok(self.clone()) };
        if !entries.iter().any(|(key, _)| key.name == "sweep") {
            let key = NodeKey { name: "sweep".to_owned(), line: 0, column: 0 };
            entries.push((key, Node::new(NodeKind::Map(Vec::new()))));
        }

        for (_, sweep) in entries.iter_mut().filter(|(key, _)| key.name == "sweep") {
            set_axis(sweep, path, axis.clone());
        }
        self.with_root(root)
    }
}

/// Replaces the values of the axis `path` in the `sweep` section, or adds the axis.
fn set_axis(sweep: &mut Node, path: &str, values: Node) {
    let NodeKind::Map(axes) = &mut sweep.kind else { return };
    match axes.iter_mut().find(|(key, _)| canonical(&key.name) == canonical(path)) {
        Some((_, old_values)) => *old_values = values,
        None => axes.push((NodeKey { name: path.to_owned(), line: 0, column: 0 }, values)),
    }
}

/// Parses the value that the command line gives for `path`. It has no position in a file.
fn read_argument(path: &str, text: &str) -> Result<Node, Problems> {
    let mut value = read::read("--set", text.as_bytes()).map_err(|mut errors| {
        errors.relocate(path);
        errors
    })?;
    value.clear_position();
    Ok(value)
}
