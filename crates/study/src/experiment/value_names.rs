//! Short names for the values of an axis that are written as maps, such as profiles.
//!
//! Files identify a value by its whole label. Text for people calls a map by its `name`, or else by the keys in which it
//! differs from the other values of its axis.

use crate::scenario::{Node, ScenarioFile};

/// Returns a name for each of the distinct `labels` of an axis. A label that is not a map is its own name.
pub fn value_names(labels: &[impl AsRef<str>]) -> Vec<String> {
    let maps: Vec<Option<Node>> = labels.iter().map(|label| parse_map(label.as_ref())).collect();
    let all_settings: Vec<Vec<String>> = maps.iter().flatten().map(|map| settings("", map)).collect();

    let mut names = Vec::new();
    for (label, map) in labels.iter().zip(&maps) {
        let Some(map) = map else {
            names.push(label.as_ref().to_owned());
            continue;
        };

        if let Some(name) = stated_name(map) {
            let namesakes = maps.iter().flatten().filter(|other| stated_name(other) == Some(name)).count();
            if namesakes == 1 && labels.iter().all(|other| other.as_ref() != name) {
                names.push(name.to_owned());
                continue;
            }
        }

        let mut own = settings("", map);
        let is_common = |setting: &String| all_settings.iter().all(|other| other.contains(setting));
        // A map that only lacks some keys of the others keeps all of its own.
        if !own.iter().all(is_common) {
            own.retain(|setting| !is_common(setting));
        }
        names.push(format!("{{{}}}", own.join(", ")));
    }
    names
}

fn parse_map(label: &str) -> Option<Node> {
    if !label.starts_with('{') {
        return None;
    }
    let (_, map) = ScenarioFile::setting("value", label).ok()?;
    Some(map)
}

fn stated_name(map: &Node) -> Option<&str> {
    map.key("name")?.text()
}

/// Returns each value in a map as `path: value`.
fn settings(prefix: &str, map: &Node) -> Vec<String> {
    let mut all = Vec::new();
    for (key, value) in map.entries() {
        if value.entries().is_empty() {
            all.push(format!("{prefix}{}: {value}", key.name));
        } else {
            all.extend(settings(&format!("{prefix}{}.", key.name), value));
        }
    }
    all
}
