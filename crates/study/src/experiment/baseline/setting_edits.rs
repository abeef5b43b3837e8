//! Describes the edits of a scenario since its baseline.
//!
//! In a handwritten workflow, the path of a value contains the positions of the groups around it, so one inserted step changes the paths of many
//! values. Steps are therefore matched by their roles, and groups by the roles within them.

use std::collections::{BTreeMap, BTreeSet};

use crate::experiment::baseline::details::{
    InputDetails, NOT_SET, Values, changed_paths, describe_change, leaves_of, values_of,
};
use crate::problem::one_line;
use crate::scenario::{DEFAULT_PROFILE, ScenarioFile, TEAM_PROFILE, is_within};

const WORKFLOW: &str = "workload.workflow";

impl InputDetails {
    /// Describes each setting that differs in `now`: `team.agents 4 -> 8`.
    pub fn changed_settings(&self, now: &InputDetails) -> Vec<String> {
        if self.values.is_empty() {
            return Vec::new();
        }

        // Values from profile files are compared only if both baselines are new enough to hold them.
        let knows_files = self.contract.is_some() && now.contract.is_some();
        let [mut old, mut new] =
            [self, now].map(|details| if knows_files { details.all_values() } else { details.values.clone() });
        resolve_profiles([&mut old, &mut new]);
        let (step_paths, other_paths): (Vec<_>, Vec<_>) =
            changed_paths(&old, &new).into_iter().partition(|path| is_in_step(path));
        let mut edits: Vec<String> =
            other_paths.into_iter().map(|path| describe_change(path, old.get(path), new.get(path))).collect();

        let step_edits = describe_steps(&old, &new);
        let has_other_order = self.roles_in_order().zip(now.roles_in_order()).is_some_and(|(old, new)| old != new);
        if step_edits.is_empty() && (has_other_order || !step_paths.is_empty()) {
            edits.push(format!("{WORKFLOW}: the order of the steps changed"));
        }
        edits.extend(step_edits);

        if let (Some(recorded), Some(present)) = (&self.contract, &now.contract)
            && self.requests.is_empty()
        {
            edits.extend(recorded.files.edits(&present.files));
        }
        edits
    }

    /// Returns the [changed settings](Self::changed_settings) that are prices, and are set both before and now.
    pub fn changed_prices(&self, now: &InputDetails) -> Vec<String> {
        let mut changes = self.changed_settings(now);
        changes.retain(|change| change.starts_with("workload.prices.") && !change.contains(NOT_SET));
        changes
    }

    /// Returns the first line of `file` that has an edited setting. A removed setting counts for the section that held
    /// it. An edit of the sweep counts only if nothing else was edited, because it changes no result.
    pub fn first_edited_line(&self, file: &ScenarioFile) -> Option<u32> {
        if self.values.is_empty() {
            return None;
        }

        // Values from the command line have no line.
        let mut lines: Vec<(String, u32)> = leaves_of(file).into_iter().map(|(path, node)| (path, node.line)).collect();
        lines.retain(|(_, line)| *line > 0);

        let present = values_of(file);
        let edits = changed_paths(&self.values, &present).into_iter().filter_map(|path| {
            let is_removed = !present.contains_key(path);
            let line = if is_removed { line_of_section(path, &lines) } else { first_line_within(path, &lines) };
            Some((is_within(path, "sweep"), is_removed, line?))
        });
        edits.min().map(|(_, _, line)| line)
    }
}

/// Returns the first line of the innermost section around `path` that still has values. `lines` has the path and the
/// line of each value.
fn line_of_section(path: &str, lines: &[(String, u32)]) -> Option<u32> {
    path.rmatch_indices(['.', '[']).find_map(|(end, _)| first_line_within(&path[..end], lines))
}

fn first_line_within(section: &str, lines: &[(String, u32)]) -> Option<u32> {
    lines.iter().filter(|(path, _)| is_within(path, section)).map(|(_, line)| *line).min()
}

/// Writes out the profiles that two versions of a scenario imply, so that their difference shows a profile that an edit
/// has dropped. For example, adding `profile: { error_rate: 0.1 }` changes `team.profile.base` from `plain` to nothing.
fn resolve_profiles(mut versions: [&mut Values; 2]) {
    for values in &mut versions {
        if !has_section(values, TEAM_PROFILE) {
            values.insert(TEAM_PROFILE.to_owned(), DEFAULT_PROFILE.to_owned());
        }
    }

    // These profiles are a map in at least one version. In the other version, a name is short for `base: NAME`.
    let paths = versions.iter().flat_map(|values| values.keys()).filter(|path| !is_within(path, "sweep"));
    let maps: BTreeSet<String> =
        paths.filter_map(|path| Some(format!("{}.profile", path.split_once(".profile.")?.0))).collect();
    for profile in maps {
        for values in &mut versions {
            let member = profile.strip_suffix(".profile").filter(|owner| owner.starts_with("team.members["));
            let has_team_profile =
                member.is_some_and(|member| has_section(values, member)) && !has_section(values, &profile);

            let base = if has_team_profile { Some(TEAM_PROFILE.to_owned()) } else { values.remove(&profile) };
            if let Some(base) = base.filter(|base| base != "{}") {
                values.insert(format!("{profile}.base"), base);
            }
        }
    }
}

fn has_section(values: &Values, section: &str) -> bool {
    values.keys().any(|path| is_within(path, section))
}

/// Returns true for the path of a value within a listed step or group.
fn is_in_step(path: &str) -> bool {
    path.strip_prefix(WORKFLOW).is_some_and(|rest| rest.starts_with('['))
}

/// A step, or a group that has settings of its own.
struct Part<'a> {
    path: &'a str,
    role: Option<&'a str>,
    /// The values apart from the role, by their paths within the part.
    settings: Values,
    /// The roles in the part, at any depth.
    roles: BTreeSet<&'a str>,
}

impl Part<'_> {
    /// Returns the kinds of the groups around the part, outermost first.
    fn nesting(&self) -> Vec<&str> {
        self.path.split("].").skip(1).filter_map(|level| level.split('[').next()).collect()
    }

    fn name(&self) -> String {
        match self.role {
            Some(role) => format!("step {role}"),
            None => format!("the group of {}", self.roles.iter().copied().collect::<Vec<_>>().join(", ")),
        }
    }
}

/// The tests for a matching part, from the surest to the least sure.
const MATCHES: [fn(&Part<'_>, &Part<'_>) -> bool; 5] = [
    |a, b| a.role == b.role && a.roles == b.roles && a.settings == b.settings,
    |a, b| a.role == b.role && a.roles == b.roles,
    |a, b| a.role == b.role && !a.roles.is_disjoint(&b.roles),
    // These two find a renamed step, and the group around it.
    |a, b| a.role.is_some() == b.role.is_some() && a.settings == b.settings,
    |a, b| a.role.is_none() && b.role.is_none() && a.path == b.path,
];

/// Describes how the steps in `new` differ from those in `old`.
fn describe_steps(old: &Values, new: &Values) -> Vec<String> {
    let mut unmatched = parts(old);
    let present = parts(new);
    let mut partners: Vec<Option<Part<'_>>> = present.iter().map(|_| None).collect();
    for is_match in MATCHES {
        for (part, partner) in present.iter().zip(&mut partners).filter(|(_, partner)| partner.is_none()) {
            *partner = unmatched.iter().position(|former| is_match(former, part)).map(|index| unmatched.remove(index));
        }
    }

    let mut edits = Vec::new();
    for (part, partner) in present.iter().zip(&partners) {
        match partner {
            Some(former) => edits.extend(differences(former, part)),
            None => edits.push(format!("{WORKFLOW}: {} added", part.name())),
        }
    }
    edits.extend(unmatched.iter().map(|part| format!("{WORKFLOW}: {} removed", part.name())));

    edits.iter().map(|edit| one_line(edit).into_owned()).collect()
}

fn differences(former: &Part<'_>, part: &Part<'_>) -> Vec<String> {
    let mut edits = Vec::new();
    if former.role != part.role {
        edits.push(format!("{WORKFLOW}: {} renamed to {}", former.name(), part.role.unwrap_or_default()));
    }
    if part.role.is_some() && former.nesting() != part.nesting() {
        edits.push(format!("{WORKFLOW}: {} moved to another group", part.name()));
    }
    for key in changed_paths(&former.settings, &part.settings) {
        edits.push(describe_change(&format!("{}.{key}", part.path), former.settings.get(key), part.settings.get(key)));
    }
    edits
}

fn parts(values: &Values) -> Vec<Part<'_>> {
    let mut by_path: BTreeMap<&str, Part<'_>> = BTreeMap::new();
    for (path, value) in values.iter().filter(|(path, _)| is_in_step(path)) {
        let Some(end) = path.rfind("].") else { continue };
        let key = &path[end + "].".len()..];
        let path = &path[..=end];
        let part =
            by_path.entry(path).or_insert(Part { path, role: None, settings: Values::new(), roles: BTreeSet::new() });
        if key == "role" {
            part.role = Some(value);
        } else {
            part.settings.insert(key.to_owned(), value.clone());
        }
    }

    let roles: Vec<(&str, &str)> = by_path.values().filter_map(|part| Some((part.path, part.role?))).collect();
    let mut parts: Vec<Part<'_>> = by_path.into_values().collect();
    for part in &mut parts {
        part.roles = roles.iter().filter(|(path, _)| is_within(path, part.path)).map(|&(_, role)| role).collect();
    }
    parts
}
