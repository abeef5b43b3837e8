//! Notes on a profile that is written as a map. It inherits nothing, and so loses keys that the user probably wants to
//! keep.

use crate::problem::Note;
use crate::scenario::default_profile::{DEFAULT_PROFILE, TEAM_PROFILE, team_profile};
use crate::scenario::syntax::node::Node;
use crate::scenario::syntax::path::canonical;

/// The keys that give a profile realistic times and costs.
const ESSENTIAL_KEYS: [&str; 4] = ["latency", "tokens", "prices", "tool_loop"];
/// A map with one of these keys is meant as a whole profile. `origin` says where the values of one come from.
const KEYS_OF_WHOLE_PROFILE: [&str; 7] = ["base", "latency", "tokens", "tool_loop", "habits", "behaviour", "origin"];

/// Returns notes on the profiles of the team, of its members and of an escalation that seem meant to extend another.
pub(in crate::scenario) fn notes(root: &Node) -> Vec<Note> {
    [note_on_team(root), note_on_members(root), note_on_escalation(root)].into_iter().flatten().collect()
}

/// Returns true for a map that gives an agent neither times nor tokens.
fn is_partial(profile: &Node) -> bool {
    !profile.entries().is_empty() && KEYS_OF_WHOLE_PROFILE.iter().all(|key| profile.key(key).is_none())
}

/// Returns the first partial profile that the points of a scenario have at `path`.
fn partial_profile_at<'a>(root: &'a Node, path: &str) -> Option<&'a Node> {
    let axes = root.key("sweep").map_or(&[][..], Node::entries);
    let axis_at = |path: &str| axes.iter().find(|(axis, _)| canonical(&axis.name) == path).map(|(_, values)| values);
    let completes_it = |axis: &str| {
        let key = axis.strip_prefix(path).and_then(|rest| rest.split('.').nth(1));
        key.is_some_and(|key| KEYS_OF_WHOLE_PROFILE.contains(&key))
    };
    if axes.iter().any(|(axis, _)| completes_it(&canonical(&axis.name))) {
        return None;
    }

    match axis_at(path) {
        Some(values) => values.items().iter().find(|profile| is_partial(profile)),
        None => root.get(path).filter(|profile| is_partial(profile)),
    }
}

fn note_on_team(root: &Node) -> Option<Note> {
    partial_profile_at(root, TEAM_PROFILE)?;
    let remark =
        format!("a map inherits nothing; add base: {DEFAULT_PROFILE} to keep the default agent's times and prompts");
    Some(Note::about("meaning", TEAM_PROFILE, remark))
}

/// Returns a note on the first member whose profile seems meant to extend the team's profile.
fn note_on_members(root: &Node) -> Option<Note> {
    let members = root.get("team.members")?.items();
    if root.get(TEAM_PROFILE).is_none() && !has_default_agents(root, members) {
        return None;
    }

    let team = team_profile(root);
    members.iter().enumerate().find_map(|(index, member)| {
        note_on_lost_keys(&format!("team.members[{index}].profile"), member.key("profile")?, &team)
    })
}

fn note_on_escalation(root: &Node) -> Option<Note> {
    const PATH: &str = "escalation.profile";

    let profile = partial_profile_at(root, PATH)?;
    // A workflow's team has recorded times, which an escalation cannot repeat.
    let of_team = if root.get("workload.workflow").is_some() {
        None
    } else {
        note_on_lost_keys(PATH, profile, &team_profile(root))
    };
    let remark = "a map inherits nothing, so its calls take 10 s; give it a latency or a base";
    Some(of_team.unwrap_or_else(|| Note::about("meaning", PATH, remark)))
}

fn note_on_lost_keys(path: &str, profile: &Node, team: &Node) -> Option<Note> {
    let advice = advise_on_lost_keys(profile, team)?;
    Some(Note::about("meaning", path, format!("it replaces the team's profile and inherits nothing; {advice}")))
}

/// Returns true if some agent has no profile of its own: a member without one, or an agent beyond the listed members.
fn has_default_agents(root: &Node, members: &[Node]) -> bool {
    let listed: i128 = members.iter().map(|member| member.key("count").and_then(Node::whole).unwrap_or(1)).sum();
    let has_unlisted_agents = root.get("team.agents").and_then(Node::whole).is_some_and(|agents| agents > listed);
    has_unlisted_agents || members.iter().any(|member| member.key("profile").is_none())
}

/// Returns advice on what to add to a `profile` to keep the essential keys of the `team` profile.
fn advise_on_lost_keys(profile: &Node, team: &Node) -> Option<String> {
    let has = |key: &str| profile.key(key).is_some();
    let names_a_profile = profile.text().is_some() || has("base");
    if names_a_profile {
        return None;
    }

    let is_complete = has("tool_loop") || (has("latency") && has("tokens"));
    // The team names a profile either directly or as its `base`.
    let team_profile_name = team.key("base").unwrap_or(team).text();
    if !is_complete && let Some(base) = team_profile_name {
        return Some(format!("add base: {base} to keep its latency and tokens"));
    }

    let mut needed = ESSENTIAL_KEYS.to_vec();
    // The rate at which errors are detected matters only to a member that makes errors.
    if has("error_rate") {
        needed.push("detection");
    }
    let lost: Vec<&str> = needed.into_iter().filter(|key| team.key(key).is_some() && !has(key)).collect();
    (!lost.is_empty()).then(|| format!("repeat {} there", lost.join(" and ")))
}
