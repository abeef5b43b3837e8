//! Notes on options that lose to an axis over the same key.
//!
//! An axis beats a single value, and a later axis beats an earlier one. The lists of the agent flags, such as
//! `--latency`, count as the last axes, and those of all other flags as the first.

use crate::cli::input::agent_flags;
use crate::cli::scaling::sweep::args::SweepArgs;
use crate::commands::scenario_key;
use crate::experiment::scenario_notes::NO_EFFECT;
use crate::problem::{Note, one_line};
use crate::scenario::ScenarioFile;

/// An option as the user typed it, with the path that it sets.
pub(super) struct TypedOption {
    pub(super) text: String,
    pub(super) path: String,
}

impl TypedOption {
    pub(super) fn new(flag: &str, value: &str, path: &str) -> TypedOption {
        TypedOption { text: format!("{flag} {value}"), path: path.to_owned() }
    }

    /// Reads a value of `--set` or `--axis`, which one of the agent flags may stand for.
    fn from_setting(option: &str, setting: &str) -> TypedOption {
        let text = agent_flags::as_typed(setting).unwrap_or_else(|| format!("{option} {setting}"));
        let path = setting.split('=').next().unwrap_or_default().trim();
        TypedOption { text, path: scenario_key(path).to_owned() }
    }
}

/// Returns a note for each flag and each axis that a later axis replaces. `options` has the flags that `args` lacks.
pub(super) fn notes(file: &ScenarioFile, args: &SweepArgs, mut options: Vec<TypedOption>) -> Vec<Note> {
    // A `--set` that the user typed gets the note on settings that change no run.
    let from_flags = args.scenario.set.iter().filter(|setting| agent_flags::as_typed(setting).is_some());
    options.extend(from_flags.map(|setting| TypedOption::from_setting("--set", setting)));
    options.extend(args.architecture.iter().map(|value| TypedOption::new("--architecture", value, "architecture")));
    options.extend(args.scenario.agents.iter().map(|value| TypedOption::new("--agents", value, "agents")));
    let first_axis = options.len();
    options.extend(args.questions.axis.iter().map(|axis| TypedOption::from_setting("--axis", axis)));

    let mut notes = Vec::new();
    for (index, loser) in options.iter().enumerate() {
        let later_axes = &options[first_axis.max(index + 1)..];
        if let Some(winner) = later_axes.iter().rfind(|axis| is_same_key(file, &axis.path, &loser.path))
            && winner.text != loser.text
        {
            let text = format!("{} overrides {}", winner.text, loser.text);
            notes.push(Note::new(NO_EFFECT, one_line(&text)).with_key(file.full_path(&loser.path)));
        }
    }
    notes
}

/// Returns true if the command line has an axis over this path.
pub(super) fn has_axis(file: &ScenarioFile, args: &SweepArgs, path: &str) -> bool {
    args.questions.axis.iter().any(|axis| is_same_key(file, &TypedOption::from_setting("--axis", axis).path, path))
}

/// Returns true for two spellings of one key, such as `error_rate` and `team.profile.error_rate`.
fn is_same_key(file: &ScenarioFile, one: &str, other: &str) -> bool {
    let [one, other] = [one, other].map(|path| file.full_path(path));
    one.trim_start_matches("team.") == other.trim_start_matches("team.")
}
