//! Restores the version of a scenario that a baseline was recorded with.
//!
//! A baseline usually holds a handwritten workflow as YAML. Otherwise it holds only the values by their paths,
//! in which a named item of a list has no position. Tasks are then put in their recorded order, and other items in their
//! present order. That is a guess, so the caller must verify that the result reproduces the recorded runs.

use std::collections::BTreeMap;

use crate::experiment::baseline::details::{
    Values, changed_paths, document_of, leaves_of, parse_yaml, roles_in, stored_text, values_of,
};
use crate::experiment::baseline::grid::Grid;
use crate::experiment::baseline::profile_files::with_recorded_profiles;
use crate::experiment::baseline::recorded::RecordedBaseline;
use crate::problem::quantity::duration;
use crate::scenario::{Node, NodeKey, NodeKind, ScenarioFile, is_within};

/// The most places that are tried for the steps that have been removed or renamed.
const MOST_PLACES: usize = 50;

/// Returns the scenario of a baseline with its points, or `None` if it cannot be restored. `file` is the present version.
pub(crate) fn restore(stored: &RecordedBaseline, file: &ScenarioFile) -> Option<(ScenarioFile, Grid)> {
    let open = |mut root: Node| {
        root.set("seed", Node::new(NodeKind::Int(stored.seed.into()))).ok()?;
        let earlier = stored.with_recorded_sizes(&file.with_root(root).ok()?);
        let grid = Grid::new(&earlier).ok()?;
        (grid.identity().work == stored.identity.work).then_some((earlier, grid))
    };
    if let Some(yaml) = &stored.details.workflow {
        return open(parse_yaml(yaml)?);
    }

    let tree = PathTree::of(&stored.details.values, file)?;
    if file.workflow().is_none() {
        return open(document_of_tasks(&tree, stored, file)?);
    }
    let roles = file.root().get("workload.workflow").map_or_default(roles_in);
    let places = if tree.has_label_outside(&roles) { roles.len().min(MOST_PLACES) } else { 0 };
    (0..=places).find_map(|place| open(tree.to_node(&roles, place)))
}

/// Returns the recorded document of a job of tasks.
fn document_of_tasks(tree: &PathTree, stored: &RecordedBaseline, file: &ScenarioFile) -> Option<Node> {
    let present = document_of(file);
    let mut names = stored.details.tasks.clone();
    names.extend(names_in(&present));
    let mut root = tree.to_node(&names, names.len());

    // Paths lose the order of a map and cannot express every key, so a section without edits is copied instead.
    let values = values_of(file);
    let edited = changed_paths(&stored.details.values, &values);
    for (key, section) in present.entries() {
        let has_other_tasks = key.name == "workload" && stored.details.tasks != file.task_names();
        if !has_other_tasks && !edited.iter().any(|path| is_within(path, &key.name)) {
            root.set(&key.name, section.clone()).ok()?;
        }
    }
    Some(root)
}

/// Lists the names of the members, servers and other items under a node, in the order of the file.
fn names_in(node: &Node) -> Vec<String> {
    let own = ["name", "role"].iter().find_map(|key| node.key(key)).map(Node::to_string);
    let inner = node.items().iter().chain(node.entries().iter().map(|(_, value)| value));
    own.into_iter().chain(inner.flat_map(names_in)).collect()
}

/// Like [`restore`], and also undoes the edits of the profile files that the scenario names, as far as it can.
pub(crate) fn restore_with_profiles(stored: &RecordedBaseline, file: &ScenarioFile) -> Option<(ScenarioFile, Grid)> {
    let (earlier, _) = restore(stored, file)?;
    let earlier = with_recorded_profiles(&earlier, &stored.details)?;
    let grid = Grid::new(&earlier).ok()?;
    Some((earlier, grid))
}

/// Returns true if two scenarios differ at most in the order of keys, the units of durations, and keys without effect.
pub(super) fn have_same_settings(one: &ScenarioFile, other: &ScenarioFile) -> bool {
    is_same(&document_of(one), &document_of(other))
}

fn is_same(one: &Node, other: &Node) -> bool {
    match (&one.kind, &other.kind) {
        (NodeKind::Map(entries), NodeKind::Map(others)) => {
            entries.len() == others.len()
                && entries.iter().all(|(key, value)| other.key(&key.name).is_some_and(|found| is_same(value, found)))
        }
        (NodeKind::List(items), NodeKind::List(others)) => {
            items.len() == others.len() && items.iter().zip(others).all(|(item, found)| is_same(item, found))
        }
        _ => {
            let [one, other] = [one, other].map(Node::to_string);
            one == other || duration(&one).is_ok_and(|seconds| duration(&other).ok() == Some(seconds))
        }
    }
}

/// Makes the names of tasks text again. A stored value has lost its quotes, so the name "1" reads as a number.
fn restore_quotes(names: &mut Node) {
    match &mut names.kind {
        NodeKind::List(items) => items.iter_mut().for_each(restore_quotes),
        name => *name = NodeKind::Text(name.to_string()),
    }
}

/// The stored values, arranged by the parts of their paths. Only one of the fields of a node is filled.
#[derive(Default)]
struct PathTree {
    value: Option<Node>,
    entries: BTreeMap<String, PathTree>,
    /// The items of a list by their labels. A label is a name, or else the item's index.
    items: BTreeMap<String, PathTree>,
}

impl PathTree {
    fn of(values: &Values, file: &ScenarioFile) -> Option<PathTree> {
        // A long value was stored as its fingerprint, and is known only if the present scenario still has it.
        let by_path: BTreeMap<String, &Node> = leaves_of(file).into_iter().collect();
        let by_text: BTreeMap<String, &Node> = by_path.values().map(|&node| (stored_text(node), node)).collect();

        let mut root = PathTree::default();
        for (path, text) in values {
            let mut value = match by_path.get(path) {
                Some(&unchanged) if stored_text(unchanged) == *text => unchanged.clone(),
                _ => by_text.get(text).map_or_else(|| parse_yaml(text), |&node| Some(node.clone()))?,
            };
            if matches!(path.rsplit_once("]."), Some((_, "id" | "depends_on"))) {
                restore_quotes(&mut value);
            }
            root.at(path)?.value = Some(value);
        }
        Some(root)
    }

    /// Returns the node at a path such as `workload.workflow[0].steps[plan].time`, after creating it if necessary.
    fn at(&mut self, path: &str) -> Option<&mut PathTree> {
        if path.is_empty() {
            return Some(self);
        }
        if let Some(rest) = path.strip_prefix('[') {
            let (label, rest) = rest.split_once(']')?;
            return self.items.entry(label.to_owned()).or_default().at(rest);
        }
        // The name of an axis is itself a path.
        if let Some(axis) = path.strip_prefix("sweep.") {
            return Some(
                self.entries.entry("sweep".to_owned()).or_default().entries.entry(axis.to_owned()).or_default(),
            );
        }

        let path = path.strip_prefix('.').unwrap_or(path);
        let (key, rest) = path.split_at(path.find(['.', '[']).unwrap_or(path.len()));
        self.entries.entry(key.to_owned()).or_default().at(rest)
    }

    /// Returns true if an item of a list has a name that is not among `roles`.
    fn has_label_outside(&self, roles: &[String]) -> bool {
        self.items.keys().any(|label| label.parse::<usize>().is_err() && !roles.contains(label))
            || self.entries.values().chain(self.items.values()).any(|inner| inner.has_label_outside(roles))
    }

    /// Builds the document. Named items follow the order of `roles`, and unknown names come before the role at `place`.
    fn to_node(&self, roles: &[String], place: usize) -> Node {
        if let Some(value) = &self.value {
            return value.clone();
        }
        if self.items.is_empty() {
            let key = |name: &String| NodeKey { name: name.clone(), line: 0, column: 0 };
            let entries = self.entries.iter().map(|(name, inner)| (key(name), inner.to_node(roles, place)));
            return Node::new(NodeKind::Map(entries.collect()));
        }

        let mut named = Vec::new();
        let mut numbered = BTreeMap::new();
        for (label, item) in &self.items {
            let node = item.to_node(roles, place);
            // A task may have a number as its id.
            if let Ok(index) = label.parse::<usize>()
                && node.key("id").is_none()
            {
                numbered.insert(index, node);
            } else {
                let position = roles.iter().position(|role| role == label);
                named.push(((position.unwrap_or(place), position.is_some()), node));
            }
        }

        named.sort_by_key(|(rank, _)| *rank);
        let mut items: Vec<Node> = named.into_iter().map(|(_, node)| node).collect();
        for (index, node) in numbered {
            items.insert(index.min(items.len()), node);
        }
        Node::new(NodeKind::List(items))
    }
}
