//! Paths that name a step of a handwritten workflow by its role, such as `writer.time`.
//!
//! The full form is `workload.workflow.writer.time`. It stands for the key `time` of every step with the role `writer`.
//! To set a value, it is translated to paths by position, such as `workload.workflow[2].time`.
//!
//! An entry of a workflow is a step or a group of entries. The keys `probability`, `items`, `repeats` and `returns`
//! belong to the innermost entry that has them: the step itself, or a group around it.

use crate::problem::suggest::suggestion;
use crate::scenario::keys::{GROUPS, expected_at};
use crate::scenario::syntax::node::{Node, quoted};

const WORKFLOW: &str = "workload.workflow";
/// Prefixes that may precede the role.
const PREFIXES: [&str; 6] = ["workload.workflow.", "workflow.", "steps.", "roles.", "tools.", ""];
/// The keys that a step may get from a group around it.
const INHERITED: [&str; 4] = ["probability", "items", "repeats", "returns"];
/// The keys of an entry that do not apply to its fallback.
const INSIDE_FALLBACK: [&str; 2] = ["repeats", "returns"];

/// Returns the name of a role or tool as it can be written in a path such as `roles.NAME.time_factor`.
pub(crate) fn role_key(role: &str) -> String {
    let key = role.replace(|c: char| !c.is_alphanumeric() && c != '-', "_");
    if key.is_empty() { "_".to_owned() } else { key }
}

/// A step or a group, and its path by positions.
#[derive(Clone)]
struct Located<'a> {
    path: String,
    node: &'a Node,
    /// True for an alternative of a `one_of` group, which has a probability even if it states none.
    is_route: bool,
    /// True while the fallback of this entry is visited.
    is_in_fallback: bool,
}

impl<'a> Located<'a> {
    fn new(path: String, node: &'a Node, is_route: bool) -> Located<'a> {
        Located { path, node, is_route, is_in_fallback: false }
    }

    fn has_key(&self, key: &str) -> bool {
        let applies = !(self.is_in_fallback && INSIDE_FALLBACK.contains(&key));
        applies && (self.node.key(key).is_some() || (key == "probability" && self.is_route))
    }
}

/// Calls `visit` for every step in a list. `visit` gets the step's role and the entries that lead to the step: the
/// enclosing groups, outermost first, and then the step itself.
fn walk<'a>(list: &Located<'a>, enclosing: &mut Vec<Located<'a>>, visit: &mut dyn FnMut(&str, &[Located<'a>])) {
    for (index, node) in list.node.items().iter().enumerate() {
        let path = format!("{}[{index}]", list.path);
        enclosing.push(Located::new(path.clone(), node, list.is_route));
        if let Some(role) = node.key("role").and_then(Node::text) {
            visit(role, enclosing);
        }
        for kind in GROUPS {
            if let Some(node) = node.key(kind) {
                walk(&Located::new(format!("{path}.{kind}"), node, kind == "one_of"), enclosing, visit);
            }
        }
        if let (Some(fallback), Some(entry)) = (node.key("fallback"), enclosing.last_mut()) {
            entry.is_in_fallback = true;
            walk(&Located::new(format!("{path}.fallback"), fallback, false), enclosing, visit);
        }
        enclosing.pop();
    }
}

/// Calls `visit` for every step of the workflow in `root`, as `walk` does.
fn each_step<'a>(root: &'a Node, visit: &mut dyn FnMut(&str, &[Located<'a>])) {
    if let Some(node) = root.get(WORKFLOW) {
        walk(&Located::new(WORKFLOW.to_owned(), node, false), &mut Vec::new(), visit);
    }
}

/// Returns true for a step without input or output tokens.
fn is_tool(step: &Node) -> bool {
    ["input", "output"].iter().all(|key| step.key(key).is_none_or(|tokens| tokens.whole() == Some(0)))
}

/// Returns the full form of a path that names a step of `root` by its role, unless it is already the path of a key.
///
/// `writer.time` becomes `workload.workflow.writer.time`. A key that exists under `roles` or `tools` goes there:
/// `writer.time_factor` becomes `roles.writer.time_factor`.
pub(super) fn completed(root: &Node, path: &str) -> Option<String> {
    // In `workload.workflow[writer].time`, the role stands in place of the position.
    let dotted = path.replacen("workflow[", "workflow.", 1).replacen("].", ".", 1);
    let (prefix, name, rest) = PREFIXES.iter().find_map(|prefix| {
        let (name, rest) = dotted.strip_prefix(prefix)?.split_once('.')?;
        Some((*prefix, role_key(name), rest))
    })?;
    let is_position = name.parse::<usize>().is_ok();
    let is_ordinary_key = !prefix.starts_with("workload") && expected_at(path).is_some();
    if is_position || is_ordinary_key {
        return None;
    }

    let step = first_step_with_role(root, &name)?;
    let section = if is_tool(step) { "tools" } else { "roles" };
    let in_section = format!("{section}.{name}.{rest}");
    Some(if expected_at(&in_section).is_some() { in_section } else { format!("{WORKFLOW}.{name}.{rest}") })
}

/// Returns the first step whose role, as it is written in a path, is `name`.
fn first_step_with_role<'a>(root: &'a Node, name: &str) -> Option<&'a Node> {
    let mut found = None;
    each_step(root, &mut |role, entries| {
        if found.is_none() && role_key(role) == name {
            found = entries.last().map(|step| step.node);
        }
    });
    found
}

/// Returns the full form of a path such as `wirter.time`, in which an unknown name is followed by a key of a step.
/// Setting that full path then fails with an error about the role, which helps more than one about an unknown key.
pub(super) fn with_unknown_role(root: &Node, path: &str) -> Option<String> {
    if root.get(WORKFLOW)?.items().is_empty() {
        return None;
    }
    let full = format!("{WORKFLOW}.{}", path.strip_prefix("workflow.").unwrap_or(path));
    let names_key_of_step = by_position(root, &full).is_some() && expected_at(&full).is_some();
    names_key_of_step.then_some(full)
}

/// Returns the entry that owns `key`. `entries` holds the groups around a step, from the outermost, and then the step.
fn owner<'e, 'a>(entries: &'e [Located<'a>], key: &str) -> Option<&'e Located<'a>> {
    let nearest = if INHERITED.contains(&key) { entries.iter().rev().find(|entry| entry.has_key(key)) } else { None };
    nearest.or(entries.last())
}

/// Returns the path by position of the setting `rest` of one step. `key` is the first part of `rest`, and `entries`
/// holds the groups around the step, from the outermost, and then the step.
fn path_for_step(entries: &[Located<'_>], key: &str, rest: &str) -> Option<String> {
    let owner = owner(entries, key)?;
    // If the outermost entry has `per: item`, the number of items defaults to `workload.items`.
    let outermost = &entries[0];
    let is_per_item = outermost.node.key("per").and_then(Node::text) == Some("item");
    if rest == "items" && is_per_item && owner.node.key("items").is_none() {
        return Some("workload.items".to_owned());
    }
    Some(format!("{}.{rest}", owner.path))
}

/// Returns the paths by position that a full path by role refers to. Returns `None` for any other path.
///
/// # Errors
///
/// If no step has the role: the path of the list, and the reason.
pub(in crate::scenario) fn by_position(root: &Node, path: &str) -> Option<Result<Vec<String>, (String, String)>> {
    let (name, rest) = path.strip_prefix(WORKFLOW)?.strip_prefix('.')?.split_once('.')?;
    let key = rest.split('.').next().unwrap_or(rest);

    let mut paths = Vec::new();
    let mut roles = Vec::new();
    each_step(root, &mut |role, entries| {
        roles.push(role_key(role));
        if role_key(role) != name {
            return;
        }
        if let Some(path) = path_for_step(entries, key, rest) {
            paths.push(path);
        }
    });
    paths.dedup();

    if paths.is_empty() {
        let spelling_hint = suggestion(name, roles.iter().map(String::as_str));
        return Some(Err((
            WORKFLOW.to_owned(),
            format!("lists no step with the role {}{spelling_hint}", quoted(name)),
        )));
    }
    Some(Ok(paths))
}

/// Returns the value at a path, which may name a step by its role. Of several steps, it takes the first.
pub(in crate::scenario) fn value_at<'a>(root: &'a Node, path: &str) -> Option<&'a Node> {
    match by_position(root, path) {
        Some(paths) => root.get(paths.ok()?.first()?),
        None => root.get(path),
    }
}
