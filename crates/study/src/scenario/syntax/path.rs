//! Sets values in a scenario document by their paths, such as `team.agents`. Sweeps and the command line use this to
//! change one setting and leave all others as they were.

use crate::problem::quantity::Unit;
use crate::scenario::default_profile::team_profile;
use crate::scenario::keys::{Expects, Key, SCENARIO, distribution_at};
use crate::scenario::syntax::node::{Node, NodeKind, is_within};
use crate::scenario::{syntax::distribution, syntax::serial_share, syntax::step_paths, syntax::typed_numbers};

/// Path of the team size.
pub const TEAM_SIZE: &str = "team.agents";
/// The sweep axis that varies the base profile of the team. Reports recommend one best team for each value of this
/// axis. In contrast, the values of the axis `team.profile` compete for a single recommendation.
pub const MODEL_AXIS: &str = "team.model";
/// Path of the architecture.
pub(in crate::scenario) const ARCHITECTURE: &str = "architecture";

const RATE_LIMITS: &str = "rate_limits";
/// The start of the path of a key in the first rate limit.
const FIRST_LIMIT: &str = "rate_limits[0].";

/// Keys, each with the keys of its section that mean nothing without it and are removed together with it.
const COMPANIONS: [(&str, &[&str]); 4] = [
    ("checkpoint", &["checkpoint_cost"]),
    ("detector", &["reassign", "failover"]),
    ("requests_per_minute", &["burst"]),
    ("timeout_rate", &["timeout"]),
];

/// The keys of a workflow's entry that `none` removes.
const OPTIONAL_ENTRY_KEYS: [&str; 4] = ["timeout", "hedge", "fallback", "returns"];

/// Returns the full path of a shorthand: `agents` is `team.agents`, `profile.latency` is `team.profile.latency`.
pub(in crate::scenario) fn canonical(path: &str) -> String {
    if path == MODEL_AXIS {
        return "team.profile.base".to_owned();
    }
    let first = path.split(['.', '[']).next().unwrap_or_default();
    if matches!(first, "agents" | "profile" | "members") { format!("team.{path}") } else { path.to_owned() }
}

/// Sets a value. A missing profile is first set to its default, so that only this value changes. `none` removes
/// a key that is off when it is left out.
pub(in crate::scenario) fn put(root: &mut Node, path: &str, mut value: Node) -> Result<(), (String, String)> {
    // A path that names a workflow step by its role stands for one path for each step with that role.
    if let Some(paths) = step_paths::by_position(root, path) {
        let paths = paths?;
        return paths.iter().try_for_each(|path| put(root, path, value.clone()));
    }
    spell_out_repeats(root, path)?;

    if is_none(&value) && switch_off(root, path, &value) {
        return Ok(());
    }

    if path.starts_with(FIRST_LIMIT)
        && root.key(RATE_LIMITS).is_some_and(|limits| limits.kind == NodeKind::List(Vec::new()))
    {
        root.remove("", &|key| key == RATE_LIMITS);
    }

    typed_numbers::convert_at(&mut value, &SCENARIO, path);
    // A latency has real keys `mean` and `cv`, which also apply to the latency of a base profile. For any other
    // distribution, `KEY.mean` and `KEY.cv` rewrite the distribution itself.
    if let Some((key, part)) = reshaped_key(path)
        && !key.ends_with("latency")
        && let Some(unit) = distribution_at(key)
    {
        let reshaped = reshaped_distribution(root, key, unit, part, &value).map_err(|why| (key.to_owned(), why))?;
        return root.set(key, reshaped);
    }

    add_missing_profile(root, path)?;
    split_single_latency(root, path)?;
    if path == serial_share::SERIAL {
        serial_share::remove_long_form(root);
    }
    root.set(path, value)?;
    if is_within(serial_share::SERIAL, path) {
        serial_share::expand_key(root);
    }
    Ok(())
}

/// Orders settings so that one that replaces a section comes before those inside that section, which it would erase.
pub(in crate::scenario) fn order_outer_first(settings: &mut [(String, &Node)]) {
    let paths: Vec<String> = settings.iter().map(|(path, _)| path.clone()).collect();
    settings.sort_by_key(|(path, _)| paths.iter().filter(|outer| *outer != path && is_within(path, outer)).count());
}

/// Handles the value `none` at `path`. Returns false if `none` must be set like any other value.
fn switch_off(root: &mut Node, path: &str, value: &Node) -> bool {
    if let Some((entry_path, name)) = path.rsplit_once('.')
        && entry_path.starts_with("workload.workflow[")
        && OPTIONAL_ENTRY_KEYS.contains(&name)
        && let Some(mut entry) = root.get(entry_path).cloned()
    {
        entry.remove("", &|key| key == name);
        return root.set(entry_path, entry).is_ok();
    }

    let is_in_profile = path.contains("profile.");
    if !is_in_profile && key_at(path).is_some_and(is_off_by_default) {
        remove_with_companions(root, path);
        return true;
    }

    // Lifting a limit of a scenario that has no rate limits must not create one.
    let is_unlimited = root.key(RATE_LIMITS).is_none_or(|limits| limits.kind == NodeKind::List(Vec::new()));
    if !path.starts_with(FIRST_LIMIT) || !is_unlimited {
        return false;
    }
    if is_limit_per_minute(path) && may_have_logged_limits(root) {
        remove_logged_limits(root, value);
    }
    true
}

pub(in crate::scenario) fn is_limit_per_minute(path: &str) -> bool {
    path.starts_with(FIRST_LIMIT) && path.ends_with("_per_minute")
}

/// States that there are no rate limits. Any stated limit replaces those of a log, so the value `none` must do so too.
pub(in crate::scenario) fn remove_logged_limits(root: &mut Node, none: &Node) {
    // This fails only if the document is not a map, which is reported when it is checked.
    let _ = root.set(RATE_LIMITS, Node { kind: NodeKind::List(Vec::new()), ..*none });
}

/// Returns true if the work is a recording, or the agents have a profile that may have been learned from one.
fn may_have_logged_limits(root: &Node) -> bool {
    let is_recorded = root.get("workload.workflow").is_some_and(|workflow| workflow.text().is_some());
    let mut profile_names = ["team.profile", "team.profile.base"].into_iter().filter_map(|path| root.get(path)?.text());
    is_recorded || profile_names.any(|name| name.contains(['.', '/'])) || root.get("team.profile.rate_limit").is_some()
}

/// Returns the distribution at `key` after its `part`, which is `mean` or `cv`, is set to `value`.
fn reshaped_distribution(root: &Node, key: &str, unit: Unit, part: &str, value: &Node) -> Result<Node, String> {
    let Some(current) = root.get(key) else {
        let example = unit.example();
        return Err(format!("is not set, so it has no {part}; set it too, such as to exponential(mean={example})"));
    };
    let text = distribution::reshaped(current, unit, part, value)?;
    Ok(Node { kind: NodeKind::Text(text), ..*value })
}

/// Removes the key at `path`, and the keys of its section that mean nothing without it.
fn remove_with_companions(root: &mut Node, path: &str) {
    let (section, name) = path.rsplit_once('.').unwrap_or(("", path));
    let companions = COMPANIONS.iter().find(|(key, _)| *key == name).map_or(&[][..], |(_, keys)| keys);
    root.remove(section, &|key| key == name || companions.contains(&key));
}

/// Creates the profile that `path` leads into, if the document lacks it. The new profile is a copy of the team's
/// profile, or else the default profile.
fn add_missing_profile(root: &mut Node, path: &str) -> Result<(), (String, String)> {
    let Some(start) = path.find("profile.") else { return Ok(()) };
    let profile_path = &path[..start + "profile".len()];
    if path.starts_with("sweep.") || root.get(profile_path).is_some() {
        return Ok(());
    }

    let profile = team_profile(root).into_owned();
    root.set(profile_path, profile)
}

/// Turns `latency: 4s` into the equivalent `latency: { task: 4s, idle: 4s }`, if `path` is a key inside that latency.
fn split_single_latency(root: &mut Node, path: &str) -> Result<(), (String, String)> {
    let Some((latency_path, "task" | "idle" | "per" | "mean" | "cv")) = path.rsplit_once('.') else { return Ok(()) };
    if !latency_path.ends_with("profile.latency") {
        return Ok(());
    }
    let Some(latency) = root.get(latency_path).cloned() else { return Ok(()) };
    match latency.text() {
        None => return Ok(()),
        Some("recorded") => {
            let why = "is recorded, so each step keeps its own time (in a workflow, set roles.ROLE.time_factor)";
            return Err((latency_path.to_owned(), why.to_owned()));
        }
        Some(_) => {}
    }

    root.set(latency_path, Node { kind: NodeKind::Map(Vec::new()), ..latency })?;
    root.set(&format!("{latency_path}.task"), latency.clone())?;
    root.set(&format!("{latency_path}.idle"), latency)
}

/// Turns `repeats: 3` into the equivalent `repeats: { probability: 1, most: 3 }`, if `path` is a key inside it.
fn spell_out_repeats(root: &mut Node, path: &str) -> Result<(), (String, String)> {
    let Some((repeats, _)) = path.rsplit_once('.').filter(|(above, _)| above.ends_with(".repeats")) else {
        return Ok(());
    };
    let Some(rounds) = root.get(repeats).filter(|node| node.whole().is_some()).cloned() else { return Ok(()) };
    root.set(repeats, Node { kind: NodeKind::Map(Vec::new()), ..rounds })?;
    root.set(&format!("{repeats}.probability"), Node { kind: NodeKind::Int(1), ..rounds })?;
    root.set(&format!("{repeats}.most"), rounds)
}

/// Splits a path that ends in `.mean` or `.cv`: `network.delay.cv` gives `network.delay` and `cv`. Such a path changes
/// the shape of whichever distribution the key holds.
pub(in crate::scenario) fn reshaped_key(path: &str) -> Option<(&str, &str)> {
    path.rsplit_once('.').filter(|(_, part)| matches!(*part, "mean" | "cv"))
}

pub(in crate::scenario) fn is_none(value: &Node) -> bool {
    value.text() == Some("none")
}

/// Returns the definition of the key at a path without list positions, such as `failure.detector`.
pub(in crate::scenario) fn key_at(path: &str) -> Option<&'static Key> {
    fn inside(expects: &'static Expects, name: &str) -> Option<&'static Key> {
        match expects {
            Expects::Section(section) if !section.exactly_one.contains(&name) => section.find(name),
            Expects::Either(options) => options.iter().find_map(|option| inside(option, name)),
            _ => None,
        }
    }

    let mut names = path.split('.');
    let first = SCENARIO.find(names.next()?)?;
    names.try_fold(first, |key, name| inside(&key.expects, name))
}

/// Returns true for an optional key that has no default value, and for which `none` is not a value of its own.
fn is_off_by_default(key: &Key) -> bool {
    fn takes_none(expects: &Expects) -> bool {
        match expects {
            Expects::Text | Expects::File | Expects::Recording => true,
            Expects::OneOf(words) => words.iter().any(|(word, _)| *word == "none"),
            Expects::Either(options) => options.iter().any(takes_none),
            _ => false,
        }
    }

    // A default in parentheses, such as "(none)", is a description and not a value.
    let has_no_value = |default: &str| matches!(default, "" | "[]") || default.starts_with('(');
    key.default.is_some_and(has_no_value) && !takes_none(&key.expects)
}

/// Returns the document without its sweep, to which the values of one point of the sweep can then be applied. Unless
/// `with_workload` is true, the workload, which may be long, is replaced by a single task.
pub(in crate::scenario) fn base_of_point(root: &Node, with_workload: bool) -> Node {
    let kept = |name: &str| name != "sweep" && (with_workload || name != "workload");
    let entries = root.entries().iter().filter(|(key, _)| kept(&key.name)).cloned().collect();
    let mut base = Node { kind: NodeKind::Map(entries), ..*root };
    if !with_workload {
        let set = base.set("workload.chain.tasks", Node::new(NodeKind::Int(1)));
        debug_assert!(set.is_ok(), "the document has no workload");
    }
    base
}
