//! Decides between `--agents` or `--architecture` and a `--set` or `--axis` of the same key: the later one wins.
//!
//! A command applies these flags after all settings and before all axes. But an answer may suggest
//! `--set architecture=self_claim`, and that must work when it is added to a command that has `-a preassigned`. A list
//! still beats a single value.

use clap::ArgMatches;

use crate::cli::args::TypedChange;
use crate::cli::input::overridden;
use crate::problem::Note;
use crate::scenario::{ScenarioFile, has_several_values};

/// The value of `--architecture` that stands for a list.
const ALL: &str = "all";

/// A change, and its position among the words of the command line.
pub(super) type PlacedChange = (usize, TypedChange);

/// Returns the value that the flag `name` ends up with, and removes the axes that it replaces. The flag has the name of
/// its key.
pub(super) fn settle(
    given: &ArgMatches,
    name: &str,
    changes: &mut Vec<PlacedChange>,
    notes: &mut Vec<Note>,
) -> Option<String> {
    let value = given.try_get_one::<String>(name).ok()??;
    let position = given.index_of(name)?;
    let flag = TypedChange::from_flag(&format!("--{name}"), value, name);

    if has_several_values(value) || value == ALL {
        let earlier_axes =
            changes.extract_if(.., |(index, change)| *index < position && change.is_axis && has_key(change, name));
        notes.extend(earlier_axes.map(|(_, axis)| overridden::note(&flag, &axis)));
        return Some(flag.value);
    }

    let later = changes.iter().rfind(|(index, change)| *index > position && !change.is_axis && has_key(change, name));
    match later {
        // A setting may also give parameters to the architecture that the flag names.
        Some((_, setting)) if !chooses(setting, value) => {
            notes.push(overridden::note(setting, &flag));
            Some(setting.value.clone())
        }
        _ => Some(flag.value),
    }
}

fn has_key(change: &TypedChange, name: &str) -> bool {
    change.path.trim_start_matches("team.") == name
}

/// Returns true if the value of a setting is this `name`, with or without parameters.
fn chooses(setting: &TypedChange, name: &str) -> bool {
    let Ok((_, node)) = ScenarioFile::setting(&setting.path, &setting.value) else { return false };
    setting.value == name || node.text() == Some(name) || node.key(name).is_some()
}
