//! Lists the numbers that a scenario assumes about its agents and their surroundings: rates, times, sizes and limits.
//! Each number can be scaled, to test whether a conclusion depends on it.
//!
//! A point is one combination of the values of a sweep.

use crate::problem::quantity;
use crate::scenario::default_profile::{TEAM_PROFILE, team_profile};
use crate::scenario::file::ScenarioFile;
use crate::scenario::keys::{Expects, expected_at, is_descriptive};
use crate::scenario::syntax::node::{Node, NodeKind, is_within};
use crate::scenario::syntax::path::canonical;
use crate::scenario::syntax::read::read;

/// Further top-level sections without assumptions, besides the descriptive ones. They say what to compute and how to
/// price it, not how the agents behave.
const SKIPPED_SECTIONS: &[&str] =
    &["architecture", "limits", "prices", "baseline", "sweep", "replications", "seed", "measured"];
/// Keys that are skipped at any depth. They hold the structure of the job or the team, names, prices, or values that
/// were learned from recordings.
const SKIPPED_KEYS: &[&str] = &[
    "agents",
    "count",
    "tasks",
    "parallel_fraction",
    "stages",
    "width",
    "layers",
    "depth",
    "branching",
    "workflow",
    "pace",
    "of",
    "quorum",
    "topology",
    "partitions",
    "cuts",
    "crashes",
    "board",
    "behaviour",
    "prices",
    "name",
    "about",
    "origin",
    "model",
];
/// The longest chain of named profiles that is followed, where each profile names the next as its `base`.
const MAX_PROFILE_DEPTH: usize = 8;
/// An arbitrary factor, used to test whether scaling changes a value.
const TRIAL_FACTOR: f64 = 2.0;

/// A number that the scenario states.
pub(crate) struct Assumption {
    /// The path, as `--set` takes it.
    pub(crate) path: String,
    /// The value as the scenario or its profile gives it.
    pub(crate) stated: Node,
}

impl Assumption {
    /// Returns the value multiplied by `factor`, with counts rounded up. Returns `None` if the value cannot be scaled
    /// or stays the same. The result may be outside the range that the scenario allows.
    pub(crate) fn times(&self, factor: f64) -> Option<Node> {
        let kind = match self.stated.number() {
            Some(value) => {
                let is_count = takes_counts(expected_at(&self.path)?);
                let scaled = if is_count { (value * factor).ceil() } else { value * factor };
                if scaled.fract() == 0.0 { NodeKind::Int(scaled as i128) } else { NodeKind::Float(scaled) }
            }
            None => NodeKind::Text(scaled_text(self.stated.text()?, factor)?),
        };
        let scaled = Node::new(kind);
        let is_changed = scaled.to_string() != self.stated.to_string();
        is_changed.then_some(scaled)
    }
}

/// Returns the assumptions of a point, including the numbers in the profiles that it names. Assumptions at, above or
/// below one of the `varied` paths are left out.
pub(crate) fn assumptions(file: &ScenarioFile, point: &[(&str, &Node)], varied: &[&str]) -> Vec<Assumption> {
    let mut collector = Collector { file, all: Vec::new() };

    // The first value found for a path wins, so the point's values are added before the file's.
    for (path, value) in point {
        collector.add_root(&canonical(path), value);
    }
    for (key, value) in file.root().entries() {
        collector.add_root(&key.name, value);
    }
    collector.add_root(TEAM_PROFILE, &team_profile(file.root()));

    collector.all.retain(|assumption| {
        let is_varied = varied.iter().any(|path| overlap(&canonical(path), &assumption.path));
        !is_varied && assumption.times(TRIAL_FACTOR).is_some()
    });
    collector.all
}

/// Walks a scenario and collects its scalar values, whether they are numbers or not.
struct Collector<'a> {
    file: &'a ScenarioFile,
    all: Vec<Assumption>,
}

impl Collector<'_> {
    /// Collects the scalar values at or below `path`, which is not inside a named profile.
    fn add_root(&mut self, path: &str, value: &Node) {
        self.add(path, value, 0);
    }

    /// Collects the scalar values at or below `path`. `profile_depth` counts the named profiles that were followed to
    /// get here.
    fn add(&mut self, path: &str, value: &Node, profile_depth: usize) {
        let key = path.rsplit('.').next();
        if is_descriptive(path) || is_listed(SKIPPED_SECTIONS, path.split('.').next()) || is_listed(SKIPPED_KEYS, key) {
            return;
        }
        // These numbers describe the log behind a profile, and do not change any run.
        if path.ends_with(".profile.log") {
            return;
        }

        match &value.kind {
            NodeKind::Map(entries) => {
                // A map's own keys are added before its `base`, so that they hide the inherited values.
                for (key, inner) in entries.iter().filter(|(key, _)| key.name != "base") {
                    self.add(&format!("{path}.{}", key.name), inner, profile_depth);
                }
                if let Some(base) = value.key("base") {
                    self.add(path, base, profile_depth);
                }
            }
            NodeKind::List(items) => {
                // Only the maps in a list are searched, such as the members of a team.
                for (index, item) in items.iter().enumerate() {
                    if !item.entries().is_empty() {
                        self.add(&format!("{path}[{index}]"), item, profile_depth);
                    }
                }
            }
            NodeKind::Text(name) if key == Some("profile") => {
                // A learned policy replaces the other parameters of its profile.
                let profile = self.read_profile(name).filter(|profile| profile.key("behaviour").is_none());
                if profile_depth < MAX_PROFILE_DEPTH
                    && let Some(profile) = profile
                {
                    self.add(path, &profile, profile_depth + 1);
                }
            }
            _ => {
                let is_hidden = self.all.iter().any(|earlier| overlap(&earlier.path, path));
                if !is_hidden {
                    self.all.push(Assumption { path: path.to_owned(), stated: value.clone() });
                }
            }
        }
    }

    fn read_profile(&self, name: &str) -> Option<Node> {
        match self.file.built_ins().profile(name) {
            Some(text) => read(name, text.as_bytes()).ok(),
            None => read(name, &self.file.files()(name).ok()?).ok(),
        }
    }
}

/// Returns true if the paths are equal or one contains the other, as `team.profile` contains `team.profile.latency`.
pub(crate) fn overlap(one: &str, other: &str) -> bool {
    is_within(one, other) || is_within(other, one)
}

fn is_listed(list: &[&str], name: Option<&str>) -> bool {
    name.is_some_and(|name| list.contains(&name))
}

fn takes_counts(expects: &Expects) -> bool {
    match expects {
        Expects::Count(..) | Expects::Tokens => true,
        Expects::Either(options) => options.iter().any(takes_counts),
        _ => false,
    }
}

/// Scales a quantity or a distribution. With a factor of 2, `4m` becomes `8m`, and `lognormal(mean=4s,cv=0.5)` becomes
/// `lognormal(mean=8s,cv=0.5)`.
fn scaled_text(text: &str, factor: f64) -> Option<String> {
    let Some((family, parameters)) = text.trim().strip_suffix(')').and_then(|call| call.split_once('(')) else {
        return scaled_quantity(text, factor);
    };

    let parameters: Option<Vec<String>> = parameters.split(',').map(|text| scaled_parameter(text, factor)).collect();
    Some(format!("{family}({})", parameters?.join(",")))
}

/// Scales a number with or without a unit. Any other form of duration is converted to seconds.
fn scaled_quantity(text: &str, factor: f64) -> Option<String> {
    if let Some((value, unit)) = Node::from(text.trim()).quantity() {
        return Some(format!("{}{unit}", value * factor));
    }
    if let Ok(value) = text.trim().parse::<f64>() {
        return Some((value * factor).to_string());
    }
    let seconds = quantity::duration(text).ok()?;
    Some(format!("{}s", seconds * factor))
}

/// Scales one parameter of a distribution. A named parameter stays as it is, unless it gives a size of the values.
fn scaled_parameter(text: &str, factor: f64) -> Option<String> {
    match text.split_once('=') {
        Some((name, value)) if ["mean", "median", "p95", "scale"].contains(&name.trim()) => {
            Some(format!("{name}={}", scaled_text(value, factor)?))
        }
        Some(_) => Some(text.to_owned()),
        None => {
            // The parameter is a single value, or a range such as `1s..3s`.
            let ends: Option<Vec<String>> = text.split("..").map(|end| scaled_text(end, factor)).collect();
            Some(ends?.join(".."))
        }
    }
}
