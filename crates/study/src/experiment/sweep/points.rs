//! Helpers for the points of a sweep: the labels of their values, the key that identifies a point, and the baseline
//! that its speedup is measured against.

use crate::engine::rng;
use crate::experiment::result::is_agents;
use crate::scenario::{Baseline, Node, NodeKind, ScenarioFile};

/// Paths of the team size and of the architecture.
const AGENTS: &str = "team.agents";
const ARCHITECTURE: &str = "architecture";

/// Values of a point, one per axis.
pub(crate) type PointValues<'v> = Vec<(&'v str, &'v Node)>;

/// Label of a value: `preassigned`, or `self_claim (claims: at_decision)` for a name with parameters.
pub fn label(value: &Node) -> String {
    match value.entries() {
        // A map with one plain value, such as `{latency: 10s}`, is not a name with parameters.
        [(name, parameters)] if matches!(parameters.kind, NodeKind::Map(_) | NodeKind::Null) => {
            let parameters = parameters.entries().iter().map(|(key, value)| format!("{}: {value}", key.name));
            format!("{} ({})", name.name, parameters.collect::<Vec<_>>().join(", "))
        }
        _ => value.to_string(),
    }
}

/// Returns a point's values with `settings` added. A setting replaces the value of the same path.
pub(crate) fn with<'v>(point: &[(&'v str, &'v Node)], settings: &'v [(&'static str, Node)]) -> PointValues<'v> {
    let kept = point.iter().filter(|(path, _)| settings.iter().all(|(other, _)| other != path)).copied();
    kept.chain(settings.iter().map(|(path, value)| (*path, value))).collect()
}

/// Settings that turn a point into its baseline.
pub(crate) fn baseline_settings(baseline: &Baseline) -> Vec<(&'static str, Node)> {
    match baseline {
        Baseline::Own => vec![(AGENTS, Node::from(1u32))],
        Baseline::Solo => vec![(AGENTS, Node::from(1u32)), (ARCHITECTURE, Node::from("solo"))],
        Baseline::Point(settings) => settings.clone(),
    }
}

/// Name of a baseline in files.
pub fn name_of(baseline: &Baseline) -> &'static str {
    match baseline {
        Baseline::Own => "self",
        Baseline::Solo => "solo",
        Baseline::Point(_) => "point",
    }
}

/// Description of a baseline.
pub fn describe(baseline: &Baseline) -> String {
    match baseline {
        Baseline::Own => "self: one agent under the same architecture".to_owned(),
        Baseline::Solo => "solo: one agent alone".to_owned(),
        Baseline::Point(settings) => {
            let settings: Vec<String> = settings.iter().map(|(path, value)| format!("{path} = {value}")).collect();
            format!("the point {}", settings.join(", "))
        }
    }
}

/// Key of a point: equal values have equal keys.
pub(crate) fn key_of(values: &[(&str, &Node)]) -> String {
    let mut parts: Vec<String> =
        values.iter().map(|(path, value)| format!("{}={value}", if is_agents(path) { AGENTS } else { path })).collect();
    parts.sort();
    parts.join(";")
}

/// Shard of a point, from 0, from its key. The shard does not depend on the order of the points, and large teams
/// spread over all shards.
pub(crate) fn shard_of(key: &str, shards: u32) -> u32 {
    // Scales the 64-bit hash down to the range from 0 to below `shards`.
    ((u128::from(rng::key_of(key)) * u128::from(shards)) >> 64) as u32
}

/// Returns the paths and values of the point that has these `labels` on these `axes`.
pub fn settings_of(file: &ScenarioFile, axes: &[String], labels: &[String]) -> Option<Vec<(String, Node)>> {
    axes.iter().zip(labels).map(|(name, text)| setting_of(file, name, text)).collect()
}

/// Returns the path and the value that have the label `text` on the axis `name`.
fn setting_of(file: &ScenarioFile, name: &str, text: &str) -> Option<(String, Node)> {
    if let Some(axis) = file.axes().iter().find(|axis| axis.label == name)
        && let Some(value) = axis.values.iter().find(|value| label(value) == text)
    {
        return Some((axis.path.clone(), value.clone()));
    }
    // The architectures of a comparison are on no axis, and the label of one with parameters is not YAML.
    if name == "architecture"
        && let Some((architecture, parameters)) = text.strip_suffix(')').and_then(|text| text.split_once(" ("))
    {
        let setting = ScenarioFile::setting(name, &format!("{{{architecture}: {{{parameters}}}}}")).ok();
        return setting.filter(|(_, value)| label(value) == text);
    }
    // A sampled design has values between the listed ones.
    ScenarioFile::setting(name, text).ok()
}

#[cfg(test)]
mod tests {
    use super::shard_of;

    #[test]
    fn points_spread_evenly_over_shards() {
        let mut counts = [0_u32; 7];
        for agents in 1..=100 {
            for rate in 0..70 {
                counts[shard_of(&format!("team.agents={agents};team.profile.error_rate=0.{rate:02}"), 7) as usize] += 1;
            }
        }
        // 1,000 are expected in each; five standard deviations are 146.
        assert!(counts.iter().all(|count| (850..1150).contains(count)), "{counts:?}");
        assert_eq!(shard_of("anything", 1), 0);
    }
}
