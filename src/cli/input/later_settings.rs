//! Lets a `--set` replace a single `--agents` or `--architecture` that was typed before it.
//!
//! These flags otherwise apply after all settings. But an answer may suggest `--set architecture=self_claim`, and that
//! must work when it is added to a command that has `-a preassigned`. A list in a flag still beats a single value.

use clap::ArgMatches;

use crate::experiment::scenario_notes::NO_EFFECT;
use crate::problem::{Note, one_line};
use crate::scenario::{ScenarioFile, has_several_values};

/// The names of the flags, which are also the names of the keys that they set.
const FLAGS: [&str; 2] = ["agents", "architecture"];
/// The value of `--architecture` that stands for a list.
const ALL: &str = "all";

/// What takes the place of the flags that a later setting overrides.
pub(super) struct Replacements {
    /// The options to add to the command line.
    pub(super) options: Vec<String>,
    /// A note for each replaced flag.
    pub(super) notes: Vec<Note>,
}

pub(super) fn replacements(matches: &ArgMatches) -> Replacements {
    if let Some((_, inner)) = matches.subcommand() {
        return replacements(inner);
    }

    let mut options = Vec::new();
    let mut notes = Vec::new();
    for flag in FLAGS {
        let Ok(Some(old)) = matches.try_get_one::<String>(flag) else { continue };
        let Some((path, new)) = setting_after(matches, flag) else { continue };
        // A setting may also give parameters to the architecture that the flag names.
        if has_several_values(old) || old == ALL || chooses(path, new, old) {
            continue;
        }

        options.push(format!("--{flag}={new}"));
        let text = format!("--set {path}={new} overrides --{flag} {old}");
        notes.push(Note::new(NO_EFFECT, one_line(&text)).with_key(format!("--{flag}")));
    }
    Replacements { options, notes }
}

/// Returns true if the `value` of a setting is this `name`, with or without parameters.
fn chooses(path: &str, value: &str, name: &str) -> bool {
    let Ok((_, node)) = ScenarioFile::setting(path, value) else { return false };
    value == name || node.text() == Some(name) || node.key(name).is_some()
}

/// Returns the path and the value of the last `--set` that follows a flag and has its key.
fn setting_after<'a>(matches: &'a ArgMatches, flag: &str) -> Option<(&'a str, &'a str)> {
    let settings = matches.try_get_many::<String>("set").ok()??;
    let flag_index = matches.index_of(flag)?;

    let mut last = None;
    for (setting, index) in settings.zip(matches.indices_of("set")?) {
        if let Some((path, value)) = setting.split_once('=')
            && index > flag_index
            && path.trim().trim_start_matches("team.") == flag
        {
            last = Some((path, value));
        }
    }
    last
}
