//! Collects the values that a scenario takes from profile files, under the paths that they would have in the scenario
//! itself. For example, the key `latency` of the file that `team.profile` names becomes `team.profile.latency`.

use crate::experiment::baseline::details::{
    InputDetails, Values, add_leaves, changed_paths, leaves_of, stored_text, values_of,
};
use crate::scenario::{Node, ScenarioFile, is_within};

/// The keys of a profile that are not parameters.
const METADATA_KEYS: [&str; 5] = ["name", "about", "origin", "base", "log"];
/// The key that holds hundreds of learned numbers. They count as one value.
const LEARNED: &str = "behaviour";

/// Returns the values in profile files that take effect, leaving out those that the scenario or an earlier file
/// replaces.
pub(super) fn values_in_profile_files(file: &ScenarioFile) -> Values {
    nodes_in_profile_files(file).into_iter().map(|(path, node)| (path, stored_text(&node))).collect()
}

/// Like [`values_in_profile_files`], but returns the nodes instead of their text.
pub(super) fn nodes_in_profile_files(file: &ScenarioFile) -> Vec<(String, Node)> {
    let profiles = used_profile_files(file);
    profiles.into_iter().flat_map(|profile| profile.values).collect()
}

/// A profile file that a scenario uses.
struct ProfileFile {
    /// The name by which the scenario or another profile refers to the file.
    name: String,
    /// The path in the scenario of the profile that the file is a part of.
    profile_path: String,
    is_learned: bool,
    /// The values that take effect, by their paths.
    values: Vec<(String, Node)>,
}

fn used_profile_files(file: &ScenarioFile) -> Vec<ProfileFile> {
    let stated = leaves_of(file);
    let mut profiles: Vec<ProfileFile> = Vec::new();

    for (path, node) in &stated {
        let Some(profile_path) = profile_named_at(path) else { continue };
        let other_stated_paths: Vec<&String> =
            stated.iter().map(|(other, _)| other).filter(|other| *other != path).collect();

        let mut name = node.text().unwrap_or_default().to_owned();
        for document in file.profile_files(node) {
            let mut values = Vec::new();
            for (parameter_path, value) in parameters(profile_path, &document) {
                let overlaps = |known: &String| is_within(known, &parameter_path) || is_within(&parameter_path, known);
                let is_replaced = other_stated_paths.iter().copied().any(overlaps)
                    || profiles.iter().flat_map(|profile| &profile.values).map(|(path, _)| path).any(overlaps);
                if !is_replaced {
                    values.push((parameter_path, value.clone()));
                }
            }

            let is_learned = document.key("origin").and_then(Node::text).is_some_and(|text| text.contains("calibrate"));
            profiles.push(ProfileFile {
                name: name.clone(),
                profile_path: profile_path.to_owned(),
                is_learned,
                values,
            });
            // The next document is this one's base, which may be written out in the same file.
            if let Some(base) = document.key("base").and_then(Node::text) {
                base.clone_into(&mut name);
            }
        }
    }
    profiles
}

/// A profile file whose values differ from those in a baseline.
pub struct EditedProfile {
    /// The name of the file, relative to the folder of the scenario.
    pub name: String,
    /// The first line with an edited value; `None` if values were only removed.
    pub line: Option<u32>,
    /// True if `brooks calibrate` has written the file.
    pub is_learned: bool,
}

impl InputDetails {
    /// Returns the profile files of `file` whose values differ from the recorded ones.
    pub fn edited_profiles(&self, file: &ScenarioFile) -> Vec<EditedProfile> {
        let Some(terms) = &self.contract else { return Vec::new() };
        let stated = values_of(file);
        let in_files = values_in_profile_files(file);
        // A value that has moved into the scenario, or out of it, is an edit of the scenario.
        let mut edited = changed_paths(&terms.profile_files, &in_files);
        edited.retain(|path| {
            let mut in_scenario = self.values.keys().chain(stated.keys());
            !in_scenario
                .any(|other| profile_named_at(other).is_none() && (is_within(other, path) || is_within(path, other)))
        });

        let mut profiles: Vec<EditedProfile> = Vec::new();
        let mut seen_profile_paths = Vec::new();
        for ProfileFile { name, profile_path, is_learned, values } in used_profile_files(file) {
            let line = values.iter().filter(|(path, _)| edited.contains(&path)).map(|(_, node)| node.line).min();
            // A removed value has left no trace, so it is put down to the first file of its profile.
            let has_lost_value = !seen_profile_paths.contains(&profile_path)
                && edited.iter().any(|path| is_within(path, &profile_path) && !in_files.contains_key(*path));
            seen_profile_paths.push(profile_path);

            if (line.is_some() || has_lost_value) && profiles.iter().all(|known| known.name != name) {
                profiles.push(EditedProfile { name, line, is_learned });
            }
        }
        profiles
    }
}

/// Returns `earlier` with the recorded values of its profile files, where those files have been edited since.
pub(super) fn with_recorded_profiles(earlier: &ScenarioFile, details: &InputDetails) -> Option<ScenarioFile> {
    let present = values_in_profile_files(earlier);
    let recorded = details.contract.iter().flat_map(|terms| &terms.profile_files);
    let edited = recorded.filter(|(path, value)| present.get(*path) != Some(*value));
    let settings: Vec<(String, String)> = edited.map(|(path, value)| (path.clone(), value.clone())).collect();
    earlier.with(&settings).ok()
}

/// If the value at `path` names a profile or a profile's base, returns the path of that profile.
fn profile_named_at(path: &str) -> Option<&str> {
    let profile = path.strip_suffix(".base").unwrap_or(path);
    let (_, key) = profile.rsplit_once('.')?;
    matches!(key, "profile" | "pace").then_some(profile)
}

/// Returns the parameters of a profile file, with their paths below `profile_path`.
fn parameters<'a>(profile_path: &str, profile_file: &'a Node) -> Vec<(String, &'a Node)> {
    let mut leaves = Vec::new();
    for (key, node) in profile_file.entries() {
        let path = format!("{profile_path}.{}", key.name);
        if key.name == LEARNED {
            leaves.push((path, node));
        } else if !METADATA_KEYS.contains(&key.name.as_str()) {
            add_leaves(path, node, &mut leaves);
        }
    }
    leaves
}
