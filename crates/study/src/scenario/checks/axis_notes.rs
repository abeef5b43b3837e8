//! Notes on axes and settings that do something other than what they seem to say.

use std::collections::BTreeSet;

use crate::engine::Time;
use crate::problem::Note;
use crate::scenario::axes::Axis;
use crate::scenario::axis_values;
use crate::scenario::checks::unused_keys::is_given;
use crate::scenario::default_profile::TEAM_PROFILE;
use crate::scenario::file::ScenarioFile;
use crate::scenario::keys::distribution_at;
use crate::scenario::syntax::distribution::{self, Written};
use crate::scenario::syntax::node::Node;
use crate::scenario::syntax::path::canonical;
use crate::scenario::syntax::step_paths;
use crate::team::Latency;

const LATENCY: &str = "team.profile.latency";
const IDLE_TIME: &str = "team.profile.latency.idle";
/// The paths at which the distribution of task times can be given.
const LATENCIES: [&str; 2] = [LATENCY, "team.profile.latency.task"];

impl ScenarioFile {
    /// Returns notes on the axes: a range that stops short of its end, repeated values, and distributions that lose
    /// their spread.
    #[doc(hidden)]
    pub fn axis_notes(&self) -> Vec<Note> {
        let written = self.root().key("sweep").map_or(&[][..], Node::entries);
        let mut notes = Vec::new();
        for (axis, (_, node)) in self.axes().iter().zip(written) {
            notes.extend(match node.text() {
                Some(range) => note_on_short_range(axis, range),
                None => note_on_repeated_value(axis),
            });
            if distribution_at(&axis.path).is_some()
                && let Some(constant) = axis.values.iter().find(|value| is_plain_value(&axis.path, value))
            {
                notes.extend(self.lost_spread(&axis.path, constant));
            }

            let is_from_command_line = node.line == 0;
            if is_from_command_line && axis.path == LATENCY && axis.values.iter().all(is_single_latency) {
                notes.extend(self.discarded_latency_parts());
            }
        }
        notes
    }

    /// Returns a note for each of these settings that replaces a distribution by a constant, or a latency of several
    /// parts by a single value.
    #[doc(hidden)]
    pub fn setting_notes(&self, settings: &[(&str, &str)]) -> Vec<Note> {
        // The other settings apply on top of a profile that is set, as by `--profile`.
        let profile = settings.iter().rfind(|(path, _)| canonical(&self.full_path(path.trim())) == TEAM_PROFILE);
        let with_profile =
            profile.and_then(|(_, name)| self.with(&[(TEAM_PROFILE.to_owned(), (*name).to_owned())]).ok());
        with_profile.as_ref().unwrap_or(self).notes_on_replaced_values(settings)
    }

    fn notes_on_replaced_values(&self, settings: &[(&str, &str)]) -> Vec<Note> {
        let settings: Vec<(String, Node)> = settings
            .iter()
            .map(|(path, text)| (canonical(&self.full_path(path.trim())), Node::from(text.trim())))
            .collect();
        let has_spread = |path: &str| settings.iter().any(|(other, _)| *other == spread_of(path));
        let constants = settings.iter().filter(|(path, value)| is_plain_value(path, value) && !has_spread(path));
        let mut notes: Vec<Note> = constants.filter_map(|(path, value)| self.lost_spread(path, value)).collect();

        let replaces_latency = settings.iter().any(|(path, value)| path == LATENCY && is_single_latency(value));
        let sets_idle_time = settings.iter().any(|(path, _)| path == IDLE_TIME);
        if replaces_latency && !sets_idle_time {
            notes.extend(self.discarded_latency_parts());
        }
        notes
    }

    /// Returns a note if the team's latency, which may come from a base profile, has parts that a single value discards.
    fn discarded_latency_parts(&self) -> Option<Note> {
        let scenario = self.scenario().ok()?;
        let remark = match &scenario.team.last()?.profile.latency {
            Latency::PerTask { task, idle } if idle != task => format!(
                "a single value also replaces latency.idle, the {} that a lead's call takes; --latency or latency.task \
                 sets only the time of a task",
                Time::from_secs(idle.mean())
            ),
            Latency::Tokens { .. } => {
                "a single value replaces ttft and tokens_per_second, so longer replies no longer take longer".to_owned()
            }
            Latency::PerTask { .. } | Latency::Recorded => return None,
        };
        Some(Note::about("discarded", LATENCY, remark))
    }

    /// Returns a note if the constant `value` replaces a random distribution at `path`, and the file states no `cv` for
    /// it.
    fn lost_spread(&self, path: &str, value: &Node) -> Option<Note> {
        let is_task_time = LATENCIES.contains(&path);
        let is_random = if is_task_time { self.has_random_task_times()? } else { self.is_random_at(path)? };
        if !is_random || is_given(self.root(), &spread_of(path)) {
            return None;
        }

        let (what, key) = if is_task_time { ("task times lose", "latency") } else { ("the values lose", path) };
        let remark = format!(
            "{value} is a constant, so {what} their spread; {key}.mean={value} keeps it, and constant({value}) \
             confirms that you want none"
        );
        Some(Note::about("lost-spread", path, remark))
    }

    /// Returns whether the task times of the team's last agent vary; `None` if the agent has no time per task.
    fn has_random_task_times(&self) -> Option<bool> {
        let scenario = self.scenario().ok()?;
        let Latency::PerTask { task, .. } = &scenario.team.last()?.profile.latency else { return None };
        Some(!task.is_constant())
    }

    /// Returns whether the distribution at `path` is anything but a constant; `None` if the file states none.
    fn is_random_at(&self, path: &str) -> Option<bool> {
        let given = distribution::read(step_paths::value_at(self.root(), path)?, distribution_at(path)?).ok()?;
        let is_constant = matches!(given, Written::Here(dist) if dist.is_constant());
        Some(!is_constant)
    }
}

/// Returns true for a duration or a distribution, as opposed to a map of parts.
fn is_single_latency(value: &Node) -> bool {
    value.text().is_some_and(|text| text != "recorded" && !text.starts_with('{'))
}

/// Returns the path of the coefficient of variation for the distribution at `path`.
fn spread_of(path: &str) -> String {
    format!("{}.cv", path.trim_end_matches(".task"))
}

/// Returns true for a bare quantity where a distribution may stand. Zero switches a delay off, so no spread is
/// expected.
fn is_plain_value(path: &str, value: &Node) -> bool {
    distribution_at(path).is_some_and(|unit| unit.read(&value.to_string()).is_ok_and(|amount| amount > 0.0))
}

fn note_on_short_range(axis: &Axis, range: &str) -> Option<Note> {
    let step = axis_values::missing_step(range)?;
    let last = axis.values.last()?;
    let text = format!("{}: {range} goes in steps of 1, so it ends at {last}; write '{range} by {step}'", axis.label);
    Some(Note::warning("axis", text).with_key(&axis.path))
}

fn note_on_repeated_value(axis: &Axis) -> Option<Note> {
    let mut seen = BTreeSet::new();
    let value = axis.values.iter().find(|value| !seen.insert(value.to_string()))?;
    let text = format!(
        "{}: {value} is listed more than once; it has a row each time, but counts once in the advice",
        axis.label
    );
    Some(Note::new("axis", text).with_key(&axis.path))
}
