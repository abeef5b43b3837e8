//! Finds the scenario keys that a short path can stand for, as in `--set`.
//!
//! `--set` completes a path by looking at a scenario. There is none here, so every key that the path could mean matches,
//! and any word can be the name of a role, a tool or a resource.

use crate::scenario::MODEL_AXIS;
use crate::scenario::keys::{self, Expects};

/// Names that `--set` accepts although they are not the end of the key's path.
const ALIASES: [(&str, &str); 2] = [("runs", "replications"), (MODEL_AXIS, "team.profile.base")];
/// The places where a whole profile can stand. Their keys are listed only under `team.profile`.
const OTHER_PROFILES: [&str; 3] = ["members.profile.", "escalation.profile.", "pace."];
const PROFILE: &str = "team.profile.";
/// The path of the steps of a workflow, as [`parts`] spells it.
const STEPS: [&str; 2] = ["workload", "workflow"];

/// Returns the full paths, as `keys::all` writes them, that `wanted` can stand for.
pub(super) fn matching(wanted: &str) -> Vec<String> {
    let all_keys = keys::all();
    let wanted = parts(&in_team_profile(wanted));
    let ending_in = |ending: &[String]| -> Vec<String> {
        all_keys.iter().filter(|(path, _)| ends_with(path, ending)).map(|(path, _)| path.clone()).collect()
    };

    let aliases = ALIASES.iter().filter(|(alias, _)| parts(alias) == wanted);
    let mut paths: Vec<String> = aliases.map(|(_, path)| (*path).to_owned()).collect();
    paths.extend(ending_in(&wanted));
    if !paths.is_empty() {
        return paths;
    }

    // In `delay.mean`, the key is `delay`, and `mean` is a property of its distribution.
    if let [key @ .., property] = &wanted[..]
        && ["mean", "cv"].contains(&property.as_str())
    {
        let mut paths = matching(&key.join("."));
        paths.retain(|path| all_keys.iter().any(|(other, key)| other == path && takes_distribution(&key.expects)));
        return paths;
    }

    // A workflow's step can be named by its role, as in `writer.time` and `workload.workflow.writer.time`.
    let after_steps = wanted.iter().position(|part| part == STEPS[1]).map_or(0, |index| index + 1);
    match &wanted[after_steps..] {
        [_role, step_key @ ..] if !step_key.is_empty() => ending_in(&[&STEPS.map(str::to_owned), step_key].concat()),
        _ => Vec::new(),
    }
}

/// Moves a path that leads into any profile to the team's profile.
fn in_team_profile(wanted: &str) -> String {
    let plain = parts(wanted).join(".");
    let inside = OTHER_PROFILES.iter().find_map(|place| Some(plain.split_once(place)?.1));
    inside.map_or_else(|| plain.clone(), |key| format!("{PROFILE}{key}"))
}

/// Splits a path into its names, without list positions, and regardless of case, hyphens and underscores.
fn parts(path: &str) -> Vec<String> {
    let names = path.split(['.', '[', ']']).filter(|name| !name.chars().all(|character| character.is_ascii_digit()));
    names.map(|name| name.to_lowercase().replace(['-', ' '], "_")).collect()
}

/// Returns true if `path` has this ending. A `*` in the path stands for any name.
fn ends_with(path: &str, ending: &[String]) -> bool {
    let path = parts(path);
    let Some(start) = path.len().checked_sub(ending.len()) else { return false };
    !ending.is_empty() && path[start..].iter().zip(ending).all(|(name, wanted)| name == "*" || name == wanted)
}

fn takes_distribution(expects: &Expects) -> bool {
    match expects {
        Expects::Dist(_) => true,
        Expects::Either(options) => options.iter().any(takes_distribution),
        _ => false,
    }
}
