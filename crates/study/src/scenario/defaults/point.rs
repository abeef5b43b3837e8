//! Finds the defaults that one point of a scenario relies on.
//!
//! A point is one combination of values on the axes of a sweep. It relies on a default from the `DEFAULTS` table if
//! the default can affect its team, and neither the scenario nor the point sets the key.

use crate::engine::number;
use crate::scenario::default_profile::{TEAM_PROFILE, is_implied, team_profile};
use crate::scenario::defaults::plan::TASK_TIME;
use crate::scenario::defaults::table::{AssumedDefault, CLAIMS, DEFAULTS, OtherValue, Point};
use crate::scenario::file::ScenarioFile;
use crate::scenario::profile_chain::ProfileChain;
use crate::scenario::sections::organisation;
use crate::scenario::sections::provider::keeping_retry_after;
use crate::scenario::syntax::node::{Node, NodeKind};
use crate::scenario::syntax::path::{base_of_point, canonical, order_outer_first, put};
use crate::spec::Spec;
use crate::team::Latency;

const TASK_SIZE: &str = "workload.size";
/// The key of a profile that takes the place of `tokens.verbosity`.
const TASK_OUTPUT: &str = "tokens.output";

/// A short call takes this many seconds, unless a task is itself too short to hold the following number of them.
const SHORT_CALL_S: f64 = 2.0;
const MIN_SHORT_CALLS_PER_TASK: f64 = 4.0;

/// A default that a point leaves unset.
pub(crate) struct UnsetDefault {
    /// The paths at which the value can be set: a single path, or one for each profile or list entry that lacks it.
    pub(crate) paths: Vec<String>,
    /// What the default assumes, in words.
    pub(crate) assumes: String,
    /// The value to compare the default with: the neutral value, or else the most plausible other one.
    pub(crate) other: Node,
    /// A setting that keeps another default as it is, which the other value would change.
    pub(crate) companion: Option<(&'static str, Node)>,
    /// True if the default can affect the results even if tokens are free. False if it only scales the token counts.
    pub(crate) counts_without_prices: bool,
    /// True if the other value is of interest only where it lowers the cost.
    pub(crate) must_save: bool,
    /// True if the default decides how architectures rank.
    pub(crate) decides_order: bool,
}

impl UnsetDefault {
    /// Returns the path that stands for all: that of the team's profile, if it is among them.
    pub(crate) fn key(&self) -> &str {
        self.paths.iter().find(|path| path.starts_with(TEAM_PROFILE)).unwrap_or(&self.paths[0])
    }

    /// Returns all settings that try the other value.
    pub(crate) fn settings(&self) -> Vec<(&str, &Node)> {
        let mut settings: Vec<_> = self.paths.iter().map(|path| (path.as_str(), &self.other)).collect();
        settings.extend(self.companion.as_ref().map(|(path, value)| (*path, value)));
        settings
    }
}

impl ScenarioFile {
    /// Returns true if the tokens that a task writes at a point are left to their default.
    pub(crate) fn assumes_task_size(&self, point: &[(&str, &Node)], spec: &Spec<'_>) -> bool {
        let has_rival_architectures = false;
        self.unset_defaults(point, spec, has_rival_architectures).iter().any(|default| default.key() == TASK_SIZE)
    }

    /// Returns the defaults that may affect a point, whose resolved form is `spec`. `has_rival_architectures` is true
    /// if a sweep ranks the point's architecture against others.
    pub(crate) fn unset_defaults(
        &self,
        point: &[(&str, &Node)],
        spec: &Spec<'_>,
        has_rival_architectures: bool,
    ) -> Vec<UnsetDefault> {
        let mut given = document_at(self.root(), point);
        // What a pilot measured is not left to a default.
        if let Some(Ok(completed)) = self.pilot().map(|pilot| pilot.completed(&given)) {
            given = completed;
        }
        // The point has been resolved, so the settings of its architecture can be added without an error.
        let Ok(organised) = organisation::organised(self.name(), &given) else { return Vec::new() };
        // An axis that names an architecture hides the parameters that the scenario states for it.
        let has_rival_architectures = has_rival_architectures && self.root().get(CLAIMS).is_none();
        let team = Point { spec, root: &organised, has_rival_architectures };
        let places = Places { given: &given, organised: &organised, profiles: self.profiles_in_use(&given, spec) };

        let mut found = Vec::new();
        if spec.has_tool_loops() {
            found.extend(self.guessed_task_seconds(&given).map(guessed_task_time));
        }
        for row in DEFAULTS.iter().filter(|row| (row.applies)(&team)) {
            for mut paths in places.unset_paths(row) {
                // A key that the point sets is not left to its default.
                paths.retain(|path| point.iter().all(|(swept, _)| canonical(swept) != *path));
                if paths.is_empty() {
                    continue;
                }

                let Some(other) = other_value(row, &given, spec) else { continue };
                found.push(UnsetDefault {
                    paths,
                    assumes: row.assumes.to_owned(),
                    other,
                    companion: keeping_retry_after(row.key, &spec.rules.provider),
                    counts_without_prices: row.counts_without_prices,
                    must_save: row.must_save,
                    decides_order: row.decides_order,
                });
            }
        }
        found
    }

    /// Returns the path and the layers of each profile that an agent of the team has.
    fn profiles_in_use(&self, root: &Node, spec: &Spec<'_>) -> Vec<(String, ProfileChain)> {
        let mut profiles = Vec::new();
        let mut agents_with_own_profile = 0;
        for (index, member) in root.get("team.members").map_or(&[][..], Node::items).iter().enumerate() {
            if let Some(profile) = member.key("profile") {
                profiles.push((format!("team.members[{index}].profile"), ProfileChain::new(profile, self.files())));
                agents_with_own_profile += member.key("count").and_then(Node::whole).unwrap_or(1);
            }
        }

        let uses_team_profile = spec.team.len() as i128 > agents_with_own_profile;
        if uses_team_profile {
            let chain = ProfileChain::new(&team_profile(root), self.files());
            profiles.push((TEAM_PROFILE.to_owned(), chain));
        }
        profiles
    }
}

/// Describes the time that a plan's tasks get by default, and proposes half of that time for comparison. The time
/// depends on the plan, so it has no row in the table.
fn guessed_task_time(seconds: f64) -> UnsetDefault {
    UnsetDefault {
        paths: vec![TASK_TIME.to_owned()],
        assumes: format!("a task without an estimate takes about {:.0} min on average", (seconds / 60.0).max(1.0)),
        other: Node::new(NodeKind::Text(format!("{:.0}s", seconds / 2.0))),
        companion: None,
        counts_without_prices: true,
        must_save: false,
        decides_order: false,
    }
}

/// Returns the value to try in place of the row's default.
fn other_value(row: &AssumedDefault, root: &Node, spec: &Spec<'_>) -> Option<Node> {
    match row.other {
        OtherValue::Written(text) if row.key == TEAM_PROFILE => {
            let (_, other) = ScenarioFile::setting(row.key, text).ok()?;
            with_own_keys(other, &team_profile(root))
        }
        OtherValue::Written(text) => ScenarioFile::setting(row.key, text).ok().map(|(_, value)| value),
        OtherValue::OfInputPrice(factor) => {
            // Rounded, so that a tenth of 3 reads 0.3.
            let price = (factor * root.get("prices.input")?.number()? * 1e6).round() / 1e6;
            Some(Node::new(NodeKind::Float(price)))
        }
        OtherValue::ShortCall => {
            let Latency::PerTask { task, .. } = &spec.team[0].profile.latency else { return None };
            let seconds = (task.mean() / MIN_SHORT_CALLS_PER_TASK).min(SHORT_CALL_S);
            Some(Node::new(NodeKind::Text(format!("{}s", number::plain(seconds)))))
        }
        OtherValue::OutputsOfDependencies => {
            // With a history of this length, a call costs about as much as one that has to be sent those outputs.
            let tasks = spec.graph.tasks();
            let dependencies = tasks.iter().flat_map(|task| &task.depends_on);
            let size: f64 = dependencies.map(|dependency| tasks[dependency.index()].size).sum();
            let tokens = spec.team[0].profile.tokens.verbosity * size / (tasks.len() - 1) as f64;
            Some(Node::from(tokens.ceil() as u32))
        }
    }
}

/// Returns the profile `other` with the keys that the user has set on top of the default `profile`.
fn with_own_keys(other: Node, profile: &Node) -> Option<Node> {
    let mut settings = Vec::new();
    for (key, value) in profile.entries().iter().filter(|(key, _)| key.name != "base") {
        let path = format!("{TEAM_PROFILE}.{}", key.name);
        // A key such as `latency.mean` changes only one part of the latency.
        if key.name == "latency" && value.key("tokens_per_second").is_none() && !value.entries().is_empty() {
            settings.extend(value.entries().iter().map(|(part, value)| (format!("{path}.{}", part.name), value)));
        } else {
            settings.push((path, value));
        }
    }

    let mut document = Node::new(NodeKind::Null);
    document.set(TEAM_PROFILE, other).ok()?;
    for (path, value) in settings {
        put(&mut document, &path, value.clone()).ok()?;
    }
    document.get(TEAM_PROFILE).cloned()
}

/// Returns the document with the settings of a point.
fn document_at(root: &Node, point: &[(&str, &Node)]) -> Node {
    let with_workload = true;
    let mut document = base_of_point(root, with_workload);
    let mut settings: Vec<_> = point.iter().map(|&(path, value)| (canonical(path), value)).collect();
    order_outer_first(&mut settings);
    for (path, value) in settings {
        // Setting a part of a latency also writes its other parts, which would then look as if the user had set them.
        let is_part_of_latency = path.contains(".latency.") && document.get("team.profile.latency").is_some();
        if !is_part_of_latency {
            // The point has been resolved, so its paths are valid.
            let _ = put(&mut document, &path, value.clone());
        }
    }
    document
}

/// The parts of a document in which a default can be set.
struct Places<'a> {
    /// The document as the user wrote it, with the values of the point.
    given: &'a Node,
    /// The document with the settings that its architecture brings.
    organised: &'a Node,
    /// The path and the layers of each profile that an agent has.
    profiles: Vec<(String, ProfileChain)>,
}

impl Places<'_> {
    /// Returns the paths at which the row's key is unset, in groups. The paths of one group are changed together: all
    /// profiles form one group, as do all items of a list (`[]`), while each entry of a map (`*`) is a group by itself.
    fn unset_paths(&self, row: &AssumedDefault) -> Vec<Vec<String>> {
        if row.key == TEAM_PROFILE {
            // The team's profile does not matter if every agent has a profile of its own.
            let is_used = self.profiles.iter().any(|(path, _)| path == TEAM_PROFILE);
            let is_assumed = is_used && is_implied(&team_profile(self.given));
            return if is_assumed { vec![vec![TEAM_PROFILE.to_owned()]] } else { Vec::new() };
        }

        // These keys state what a task writes, and `calibrate` uses them for that.
        let states_output = |chain: &ProfileChain| chain.is_chosen("tokens.verbosity") || chain.is_chosen(TASK_OUTPUT);
        if row.key == TASK_SIZE && self.profiles.iter().all(|(_, chain)| states_output(chain)) {
            return Vec::new();
        }

        if let Some(key) = row.key.strip_prefix("team.profile.") {
            vec![self.unset_in_profiles(key)]
        } else if let Some((list, key)) = row.key.split_once("[].") {
            vec![self.unset_in_list(list, key)]
        } else if let Some((map, key)) = row.key.split_once(".*.") {
            self.unset_in_map(map, key).into_iter().map(|path| vec![path]).collect()
        } else if self.is_unset(row.key) {
            vec![vec![row.key.to_owned()]]
        } else {
            Vec::new()
        }
    }

    /// Returns the path of `key` in each profile that lacks it.
    fn unset_in_profiles(&self, key: &str) -> Vec<String> {
        let is_replaced = |chain: &ProfileChain| key == "tokens.verbosity" && chain.get(TASK_OUTPUT).is_some();
        let lacking = self.profiles.iter().filter(|(_, chain)| chain.get(key).is_none() && !is_replaced(chain));
        lacking.map(|(path, _)| format!("{path}.{key}")).collect()
    }

    /// Returns the path of `key` in each item of `list` that lacks it.
    fn unset_in_list(&self, list: &str, key: &str) -> Vec<String> {
        let items = self.given.get(list).map_or(&[][..], Node::items);
        let paths = (0..items.len()).map(|index| format!("{list}[{index}].{key}"));
        paths.filter(|path| self.is_unset(path)).collect()
    }

    /// Returns the path of `key` in each entry of `map` for which the user has not set it. This includes the entries
    /// that the architecture adds.
    fn unset_in_map(&self, map: &str, key: &str) -> Vec<String> {
        let entries = self.organised.get(map).map_or(&[][..], Node::entries);
        let paths = entries.iter().map(|(name, _)| format!("{map}.{}.{key}", name.name));
        paths.filter(|path| self.is_unset(path)).collect()
    }

    fn is_unset(&self, path: &str) -> bool {
        self.given.get(path).is_none()
    }
}
