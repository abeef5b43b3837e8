//! Completes the short paths that people type in a sweep or on the command line.
//!
//! ```text
//! error_rate        team.profile.error_rate         the end of a key's path
//! servers.0.slots   servers[0].slots                a list position after a dot
//! writer.time       workload.workflow.writer.time   a workflow step, named by its role
//! ```

use crate::problem::{Problem, Problems};
use crate::scenario::keys::{self, SCENARIO, distribution_at, expected_at};
use crate::scenario::resolver::file_at;
use crate::scenario::sections::stated_limits::is_amount_key;
use crate::scenario::syntax::node::{Node, NodeKind};
use crate::scenario::syntax::path::{canonical, reshaped_key};
use crate::scenario::syntax::step_paths;

/// Most keys that an error lists.
const MAX_LISTED_KEYS: usize = 6;

/// This short path matches a key of `consistency.worktree`, but people who type it usually mean `CONFLICT_PROBABILITY`.
const CONFLICT: &str = "conflict";
const CONFLICT_PROBABILITY: &str = "team.profile.conflict_probability";

/// Each of these is also the name of a rare key without its last letter, such as `variation.agent`.
const COMMON_PLURALS: [&str; 5] = ["agents", "tasks", "runs", "rounds", "calls"];

/// Completes a path. A path that is already complete, or for which no completion is found, stays as it is.
///
/// If several keys have this ending, the one whose section exists in `root` is taken, or else the one that `root` sets.
///
/// # Errors
///
/// The path is ambiguous. `line` is where it stands in `file`, or 0 for the command line.
pub(in crate::scenario) fn completed(root: &Node, path: &str, file: &str, line: u32) -> Result<String, Problems> {
    if line == 0
        && let Some(common) = COMMON_PLURALS.iter().find(|common| common.strip_suffix('s') == Some(path))
    {
        let others = keys_ending_in(root, path).join(" or ");
        let message = format!("did you mean \"{common}\"? If not, write {others}");
        return Err(Problems::one(Problem::new("path", file_at(file, line), line, path, message, "")));
    }
    complete_key(root, path, file, line)
}

fn complete_key(root: &Node, path: &str, file: &str, line: u32) -> Result<String, Problems> {
    let full = canonical(path);

    // A role may share its name with a section, as in `requests.count`. The role wins if a step has such a key, or if
    // the path matches nothing else.
    if let Some(step_path) = step_paths::completed(root, &full)
        && (expected_at(&step_path).is_some() || keys_ending_in(root, path).is_empty())
    {
        return Ok(step_path);
    }

    let first_part = full.split(['.', '[']).next().unwrap_or_default();
    let starts_at_top_level = SCENARIO.find(first_part).is_some();
    if starts_at_top_level {
        return Ok(with_brackets(root, path));
    }
    if path == "runs" && root.get("diagnosis.runs").is_none() {
        // As in a scenario file, `runs` is short for `replications`, unless the scenario sets `diagnosis.runs`.
        return Ok("replications".to_owned());
    }

    let candidates = keys_ending_in(root, path);
    if candidates.is_empty() {
        return complete_unmatched(root, path, file, line);
    }

    complete_from_candidates(root, path, &candidates, file, line)
}

/// Returns the one full path among `candidates` that the short `path` means, or an error if it is ambiguous.
fn complete_from_candidates(
    root: &Node,
    path: &str,
    candidates: &[String],
    file: &str,
    line: u32,
) -> Result<String, Problems> {
    let error = |message: &str, expected: &str| {
        Problems::one(Problem::new("path", file_at(file, line), line, path, message, expected))
    };
    if path == CONFLICT && candidates.iter().all(|key| root.get(key).is_none()) {
        return Err(error("is ambiguous", &format!("one of {CONFLICT_PROBABILITY}, {}", candidates.join(", "))));
    }
    match choose_candidate(root, candidates) {
        // On the command line, `model` means what `--model` does, unless it can select a model of a learned profile.
        Some("team.profile.model") if path == "model" && line == 0 && !may_be_learned(root) => {
            Ok("prices.model".to_owned())
        }
        Some(key) => Ok(key.to_owned()),
        None => Err(error("several keys have this name", &list_candidates(root, candidates))),
    }
}

/// Returns true if the team's profile has a learned behaviour, or refers to another profile, which may have one.
fn may_be_learned(root: &Node) -> bool {
    let Some(profile) = root.get("team.profile") else { return false };
    profile.text().is_some() || ["base", "behaviour", "model"].iter().any(|key| profile.key(key).is_some())
}

/// Completes a path that is not the end of any key's path in this scenario.
fn complete_unmatched(root: &Node, path: &str, file: &str, line: u32) -> Result<String, Problems> {
    // In `delay.mean`, the key is `delay`, and `mean` is a property of its distribution.
    if let Some((short_key, property)) = reshaped_key(path) {
        let key = complete_key(root, short_key, file, line)?;
        return Ok(if distribution_at(&key).is_some() { format!("{key}.{property}") } else { path.to_owned() });
    }

    // Setting a limit creates the first rate limit or server of a scenario that has none.
    if is_amount_key(path) || path == "slots" {
        let list = if path == "slots" { "servers" } else { "rate_limits" };
        let limit = format!("{list}[0].{path}");
        return Ok(if expected_at(&limit).is_some() { limit } else { path.to_owned() });
    }

    Ok(step_paths::with_unknown_role(root, path).unwrap_or_else(|| path.to_owned()))
}

/// Returns the only candidate, or else the only one whose section exists, or else the only one that `root` sets.
fn choose_candidate<'a>(root: &Node, candidates: &'a [String]) -> Option<&'a str> {
    only_match(candidates, |_| true)
        .or_else(|| only_match(candidates, |key| has_section(root, key)))
        .or_else(|| only_match(candidates, |key| root.get(key).is_some()))
}

/// Returns the key that passes the test, if exactly one does.
fn only_match(keys: &[String], test: impl Fn(&str) -> bool) -> Option<&str> {
    let matching: Vec<&str> = keys.iter().map(String::as_str).filter(|key| test(key)).collect();
    if let [only] = matching[..] { Some(only) } else { None }
}

/// Lists candidates for an error message: `one of a.time, b.time`. If the sections of some candidates exist, only these
/// candidates are listed.
fn list_candidates(root: &Node, candidates: &[String]) -> String {
    let mut keys: Vec<&str> = candidates.iter().map(String::as_str).collect();
    if keys.iter().any(|key| has_section(root, key)) {
        keys.retain(|key| has_section(root, key));
    }

    let ellipsis = if keys.len() > MAX_LISTED_KEYS { ", .." } else { "" };
    keys.truncate(MAX_LISTED_KEYS);
    format!("one of {}{ellipsis}", keys.join(", "))
}

/// Returns true if the section that contains `key` exists. Every scenario has a `team.profile`, at least by default.
fn has_section(root: &Node, key: &str) -> bool {
    key.rsplit_once('.').is_some_and(|(section, _)| section == "team.profile" || root.get(section).is_some())
}

/// Completes the paths of the axes of a document.
///
/// # Errors
///
/// An ambiguous path.
pub(in crate::scenario) fn complete_axes(file: &str, root: &mut Node) -> Result<(), Problems> {
    let Some(sweep) = root.key("sweep").filter(|sweep| !sweep.entries().is_empty()) else { return Ok(()) };
    let mut axes = sweep.entries().to_vec();
    for (key, _) in &mut axes {
        key.name = completed(root, &key.name, file, key.line)?;
    }
    let sweep = Node { kind: NodeKind::Map(axes), ..*sweep };
    let set = root.set("sweep", sweep);
    debug_assert!(set.is_ok(), "the document has this key");
    Ok(())
}

/// Writes list positions in brackets: `servers.0.slots` becomes `servers[0].slots`. The position may be left out if
/// the list has at most one element: `servers.slots` then becomes `servers[0].slots` as well. A number that is the name
/// of a resource or a role stays a name.
fn with_brackets(root: &Node, path: &str) -> String {
    let mut parts = path.split('.');
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |parent, part| append_part(root, &parent, part))
}

/// Appends one part to a path, as a position in a list or as a key.
fn append_part(root: &Node, parent: &str, part: &str) -> String {
    let element = format!("{parent}[{part}]");
    let is_position = part.parse::<usize>().is_ok() && expected_at(&canonical(&element)).is_some();
    let in_first_item = format!("{parent}[0].{part}");
    let has_at_most_one_item = root.get(&canonical(parent)).is_none_or(|list| list.items().len() < 2);

    if is_position {
        element
    } else if has_at_most_one_item && expected_at(&canonical(&in_first_item)).is_some() {
        in_first_item
    } else {
        format!("{parent}.{part}")
    }
}

/// Writes a path with a dot before each part: `a[0].b` becomes `.a.0.b`.
fn dotted(path: &str) -> String {
    format!(".{}", path.replace('[', ".").replace(']', ""))
}

/// Returns false for the keys that describe results and learned profiles, which repeat the names of settings.
fn is_setting(path: &str) -> bool {
    !["assert", "baseline.", "team.profile.behaviour."].iter().any(|prefix| path.starts_with(prefix))
}

/// Returns the full paths of all settings that end in `ending`. A key inside a list or a map of names yields one path
/// for each element that `root` has there.
fn keys_ending_in(root: &Node, ending: &str) -> Vec<String> {
    let name = ending.rsplit('.').next().unwrap_or_default();
    let dotted_ending = dotted(ending);
    let is_bare_name = !ending.contains(['.', '[']);

    let mut paths = Vec::new();
    for (pattern, key) in keys::all() {
        if key.name == name && is_setting(&pattern) {
            paths.extend(expand_wildcards(root, &pattern));
        }
    }

    paths.retain(|path| dotted(path).ends_with(&dotted_ending));
    if is_bare_name {
        paths.retain(|path| may_be_meant_by_last_part(root, path));
    }
    paths
}

/// Returns true if the last part of `path` alone may refer to this key. Two names have a usual meaning, which other
/// keys of that name must not make ambiguous.
fn may_be_meant_by_last_part(root: &Node, path: &str) -> bool {
    let name = path.rsplit_once('.').map(|(_, name)| name);
    let is_set = root.get(path).is_some();
    match name {
        // `slots` means the slots of a server, unless the scenario has no servers and sets other slots.
        Some("slots") if !path.starts_with("servers") => is_set && root.key("servers").is_none(),
        // Other sections have keys of these names, which are meant much more often.
        Some("contention" | "concurrency") if path.contains("profile.") => is_set && root.key("servers").is_none(),
        Some("rate_limit" | "requests_per_minute" | "burst") if path.contains("profile.rate_limit") => false,
        Some("requests") if path.starts_with("rate_limits") => is_set && root.get("workload.requests").is_none(),
        Some("output") if path.ends_with("profile.tokens.output") => false,
        // `items` means `workload.items`, unless an entry of the workflow sets its own.
        // The same goes for `timeout` and `hedge`, which other sections have too.
        Some("items" | "timeout" | "hedge") if path.starts_with("workload.workflow[") => is_set,
        // `cache_lifetime` means the workflow's if there are handwritten steps, and otherwise any other.
        Some("cache_lifetime") => {
            let has_steps = root.get("workload.workflow").is_some_and(|steps| !steps.items().is_empty());
            has_steps == path.starts_with("workload")
        }
        _ => true,
    }
}

/// Replaces each `[]` in a pattern by the positions of that list in `root`, and each `*` by the keys of that map.
/// With two servers, `servers[].slots` gives `servers[0].slots` and `servers[1].slots`.
fn expand_wildcards(root: &Node, pattern: &str) -> Vec<String> {
    let Some(wildcard) = ["[]", ".*"].iter().filter_map(|mark| pattern.find(mark)).min() else {
        return vec![pattern.to_owned()];
    };
    let parent = &pattern[..wildcard];
    // Both wildcards are two characters long.
    let rest = &pattern[wildcard + 2..];
    let Some(node) = root.get(parent) else { return Vec::new() };
    let paths: Vec<String> = if pattern[wildcard..].starts_with('[') {
        (0..node.items().len()).map(|index| format!("{parent}[{index}]{rest}")).collect()
    } else {
        // A name that looks like a wildcard would be expanded again below.
        let names = node.entries().iter().map(|(key, _)| &key.name).filter(|name| !name.contains(['*', '[']));
        names.map(|name| format!("{parent}.{name}{rest}")).collect()
    };
    paths.iter().flat_map(|path| expand_wildcards(root, path)).collect()
}
