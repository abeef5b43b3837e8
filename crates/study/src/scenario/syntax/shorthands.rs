//! Rewrites shorthands in their full form, such as `team.size` as `team.agents`. A shorthand is a form that people
//! write without reading the reference, and that can mean only one thing.
//!
//! If the full form is there too, nothing is rewritten, and the checker reports the shorthand.

use crate::scenario::syntax::node::{Node, NodeKind};
use crate::scenario::syntax::serial_share::{PARALLEL, SERIAL, complement};

/// Alternative paths of a single value, each with the path that it sets.
const ALIASES: [(&str, &str); 11] = [
    ("description", "about"),
    ("runs", "replications"),
    ("sweep.runs", "replications"),
    ("sweep.replications", "replications"),
    ("team.size", "team.agents"),
    ("team.architecture", "architecture"),
    ("team.latency", "team.profile.latency"),
    ("team.error_rate", "team.profile.error_rate"),
    ("team.conflict_probability", "team.profile.conflict_probability"),
    ("workload.amdahl.time", "workload.time"),
    ("workload.amdahl.serial_fraction", PARALLEL),
];

/// Returns a document without its shorthands.
pub(in crate::scenario) fn expanded(mut root: Node) -> Node {
    expand_task_count(&mut root);

    for (from, to) in ALIASES {
        relocate(&mut root, from, to);
    }

    if let Some(axis) = child(&mut root, "sweep").and_then(|sweep| child(sweep, "architecture")) {
        name_as_list(axis);
    }
    if let Some(Node { kind: NodeKind::List(tasks), .. }) =
        child(&mut root, "workload").and_then(|workload| child(workload, "tasks"))
    {
        tasks.iter_mut().filter_map(|task| child(task, "depends_on")).for_each(name_as_list);
    }
    if let Some(Node { kind: NodeKind::List(assertions), .. }) = child(&mut root, "assert") {
        assertions.iter_mut().filter_map(|assertion| child(assertion, "follows")).for_each(expand_follows);
    }
    root
}

/// Rewrites `follows: amdahl` and `follows: [amdahl, limit]` as a map with the list `one_of`.
fn expand_follows(follows: &mut Node) {
    if follows.text().is_some() || matches!(follows.kind, NodeKind::List(_)) {
        let laws = follows.clone();
        follows.kind = NodeKind::Map(Vec::new());
        let set = follows.set("one_of", laws);
        debug_assert!(set.is_ok(), "the node is a map");
    }
    if let Some(laws) = child(follows, "one_of") {
        name_as_list(laws);
    }
}

/// Rewrites `workload.tasks: 20` as an Amdahl workload of 20 tasks. All are parallel unless a fraction is stated.
fn expand_task_count(root: &mut Node) {
    let Some(count) = root.get("workload.tasks").filter(|tasks| tasks.whole().is_some()).cloned() else { return };
    if root.get("workload.amdahl").is_some() {
        return;
    }

    relocate(root, "workload.tasks", "workload.amdahl.tasks");
    let has_fraction = relocate(root, "workload.parallel_fraction", PARALLEL).is_some()
        || relocate(root, "workload.serial_fraction", PARALLEL).is_some();
    let has_serial_share = relocate(root, "workload.serial", SERIAL).is_some();
    if !has_fraction && !has_serial_share {
        let set = root.set(PARALLEL, Node { kind: NodeKind::Int(1), ..count });
        debug_assert!(set.is_ok(), "the workload is a map");
    }
}

/// Moves a single value to a key that is not set. Returns `None` if the value stays where it is. A serial fraction is
/// turned into the parallel fraction on the way.
fn relocate(root: &mut Node, from: &str, to: &str) -> Option<()> {
    let (section, name) = from.rsplit_once('.').unwrap_or(("", from));
    let siblings = if section.is_empty() { root.entries() } else { root.get(section)?.entries() };
    let is_unique = siblings.iter().filter(|(key, _)| key.name == name).count() == 1;

    let value = root.get(from)?;
    // In the section `sweep`, a text is a range of values.
    let is_single_text = value.text().is_some() && section != "sweep";
    let is_single = value.number().is_some() || is_single_text;
    if !is_single || !is_unique || root.get(to).is_some() {
        return None;
    }

    let value = if name == "serial_fraction" { complement(value)? } else { value.clone() };

    if let Some((parent, _)) = to.rsplit_once('.')
        && root.get(parent).is_none()
    {
        root.set(parent, Node { kind: NodeKind::Map(Vec::new()), ..value }).ok()?;
    }
    root.set(to, value).ok()?;
    root.remove(section, &|key| key == name);
    Some(())
}

fn child<'a>(map: &'a mut Node, name: &str) -> Option<&'a mut Node> {
    let NodeKind::Map(entries) = &mut map.kind else { return None };
    entries.iter_mut().find(|(key, _)| key.name == name).map(|(_, node)| node)
}

/// Turns a single name into a list of that name.
fn name_as_list(node: &mut Node) {
    if node.text().is_some_and(|name| !name.contains(',')) {
        node.kind = NodeKind::List(vec![node.clone()]);
    }
}
