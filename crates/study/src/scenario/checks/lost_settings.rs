//! Finds out what has become of a typed setting: whether another value wins over it, or whether it only repeats the
//! scenario's value.

use crate::problem::quantity::{self, Unit};
use crate::problem::{Note, listed};
use crate::scenario::default_profile::{TEAM_PROFILE, team_profile};
use crate::scenario::file::ScenarioFile;
use crate::scenario::profile_chain::ProfileChain;
use crate::scenario::syntax::distribution::{self, Written};
use crate::scenario::syntax::node::{Node, is_within};
use crate::scenario::syntax::path::{canonical, is_none, key_at};

/// The code of a note on a typed setting that loses, wholly or in part, to another key of the scenario.
pub const OVERRIDDEN: &str = "overridden";

const TASK_TIME: &str = "team.profile.latency.task";
const MEAN_TIME: &str = "team.profile.latency.mean";
const TIME_SPREAD: &str = "team.profile.latency.cv";
/// Two means that differ by less than this share differ only by rounding.
const ROUNDING: f64 = 1e-9;

/// The keys of a profile that only describe it.
const LABELS: [&str; 3] = ["name", "about", "origin"];
/// The keys of a profile that matter only to an agent that works on tasks.
const TASK_KEYS: [&str; 7] =
    ["error_rate", "detection", "conflict_probability", "conflict_cost", "latency.task", "latency.mean", "latency.cv"];

impl ScenarioFile {
    /// Returns the full path of a key, with the prefix `team.` where it may be left out.
    pub(crate) fn canonical_path(&self, path: &str) -> String {
        canonical(&self.full_path(path))
    }

    /// Returns the paths and values of the typed settings and the typed axes.
    fn typed_values(&self) -> Vec<(&str, &Node)> {
        let written = self.root().key("sweep").map_or(&[][..], Node::entries);
        let mut values = Vec::new();
        for (axis, (_, node)) in self.axes().iter().zip(written) {
            // A value from the command line has no line.
            if node.line == 0 {
                values.extend(axis.values.first().map(|value| (axis.path.as_str(), value)));
            }
        }
        for setting in self.typed_settings() {
            if values.iter().all(|(path, _)| *path != setting.path) {
                values.push((&setting.path, &setting.value));
            }
        }
        values
    }

    /// Returns a note for each typed key of the team's profile that some of the `members` ignore, because they have
    /// profiles of their own. `is_lead_working` is true if a member with the role of the lead works on tasks.
    pub(crate) fn own_profile_notes(&self, members: &[Node], is_lead_working: bool) -> Vec<Note> {
        let typed = self.typed_values();
        let mut notes = Vec::new();
        for (path, _) in typed.iter().filter(|(path, _)| is_within(path, TEAM_PROFILE)) {
            let key = &path[TEAM_PROFILE.len()..];
            let name = key.trim_start_matches('.');
            if LABELS.contains(&name) {
                continue;
            }

            let mut ignoring = Vec::new();
            for (index, member) in members.iter().enumerate().filter(|(_, member)| member.key("profile").is_some()) {
                let is_lead = member.key("role").and_then(Node::text) == Some("lead");
                let is_concerned = !is_lead || is_lead_working || !TASK_KEYS.contains(&name);
                let own_key = format!("team.members[{index}].profile{key}");
                if is_concerned && typed.iter().all(|(other, _)| *other != own_key) {
                    ignoring.push(format!("team.members[{index}]"));
                }
            }

            let reason = match ignoring.len() {
                0 => continue,
                1 => "which has its own profile",
                _ => "which have their own profiles",
            };
            notes.push(Note::about(OVERRIDDEN, path, format!("ignored for {}, {reason}", listed(&ignoring))));
        }
        notes
    }

    /// Returns a note if the profile's `mean` or `cv` changes a typed time of a task.
    pub(crate) fn reshaped_time_note(&self) -> Option<Note> {
        let typed = self.typed_values();
        let (_, time) = typed.iter().find(|(path, _)| *path == TASK_TIME)?;
        let Written::Here(dist) = distribution::read(time, Unit::Seconds).ok()? else { return None };

        // A user who types or sweeps the mean or the spread gives the distribution only for its shape.
        let is_chosen =
            |key: &str| typed.iter().any(|(path, _)| *path == key) || self.axes().iter().any(|axis| axis.path == key);
        let other_mean = self
            .root()
            .get(MEAN_TIME)
            .filter(|mean| mean.seconds().is_some_and(|seconds| (seconds - dist.mean()).abs() > ROUNDING * seconds));

        let remark = if let Some(mean) = other_mean
            && (dist.is_constant() || !is_chosen(MEAN_TIME))
        {
            format!("{time} is scaled to {MEAN_TIME} ({mean}); set that instead")
        } else if !dist.is_constant() && !is_chosen(TIME_SPREAD) {
            let spread = self.root().get(TIME_SPREAD)?;
            format!("{time} gets its spread from {TIME_SPREAD} ({spread}); set that instead")
        } else {
            return None;
        };
        Some(Note::about(OVERRIDDEN, TASK_TIME, remark))
    }

    /// Returns true if the key at the full `path` already has this value: from the file, its profile, or the default.
    pub(crate) fn has_value(&self, path: &str, value: &Node) -> bool {
        if let Some(stated) = self.value_at(path) {
            return is_same_value(stated, value);
        }

        if let Some(key) = path.strip_prefix(TEAM_PROFILE).and_then(|rest| rest.strip_prefix('.')) {
            let chain = ProfileChain::new(&team_profile(self.root()), self.files());
            // A single latency is the time of a task, and of an idle call.
            let is_part_of_latency = ["latency.task", "latency.idle"].contains(&key);
            let single_latency = chain.get("latency").filter(|latency| is_part_of_latency && latency.text().is_some());
            if let Some(stated) = single_latency.or_else(|| chain.get(key)) {
                return is_same_value(stated, value);
            }
        }

        let default = key_at(path).and_then(|key| key.default);
        is_none(value) || default.is_some_and(|default| is_same_value(&Node::from(default), value))
    }
}

/// Returns true for two spellings of one value, such as `10%` and `0.1`, or `60s` and `1m`.
pub(crate) fn is_same_value(one: &Node, other: &Node) -> bool {
    type Reader = fn(&str) -> Result<f64, String>;

    let [one, other] = [one, other].map(Node::to_string);
    let readers: [Reader; 3] = [quantity::ratio, quantity::duration, quantity::size];
    one == other || readers.iter().any(|read| read(&one).is_ok() && read(&one) == read(&other))
}
