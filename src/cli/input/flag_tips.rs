//! Tips for a flag that a command does not have.

use std::ffi::OsString;

use clap::Command;
use clap::error::{ContextKind, ContextValue, ErrorKind};

use crate::cli::terminal::console::shell_word;
use crate::scenario::keys;

/// The keys of a profile that only label it. Nobody who types `--model` or `--name` means them.
const PROFILE_LABELS: [&str; 4] = ["name", "about", "origin", "model"];
/// The commands that need a scenario file instead of `--tasks`, each with the commands that follow `brooks new`.
const FILE_COMMANDS: [(&str, &[&str]); 6] = [
    ("record", &["baseline record"]),
    ("check", &["baseline record", "check"]),
    ("anomalies", &["anomalies"]),
    ("explore", &["explore"]),
    ("plan", &["plan"]),
    ("forecast", &["forecast"]),
];

pub(super) fn has_option(command: &Command, name: &str) -> bool {
    command.get_arguments().any(|argument| argument.get_long() == Some(name))
}

/// Adds a tip to the error for an unknown flag of `command`, if it is clear what the user meant.
pub(in crate::cli) fn with_tip(
    mut error: clap::Error,
    root: &Command,
    command: &Command,
    words: &[OsString],
) -> clap::Error {
    if error.kind() != ErrorKind::UnknownArgument {
        return error;
    }
    if let Some(message) = advice_to_write_file(root, command, words) {
        return clap::Error::raw(ErrorKind::UnknownArgument, message);
    }

    let Some(ContextValue::String(typed)) = error.get(ContextKind::InvalidArg) else { return error };
    let name = typed.trim_start_matches('-').split('=').next().unwrap_or_default();
    if let Some(tip) = tip(name, command) {
        error.remove(ContextKind::SuggestedArg);
        error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![tip.into()]));
    }
    error
}

fn tip(flag: &str, command: &Command) -> Option<String> {
    let (meant, tip) = match flag {
        "runs" => ("reps", "the number of runs is set with --reps N"),
        "rpm" | "requests-per-minute" => ("rate-limit", "requests a minute are limited with --rate-limit N"),
        "tpm" | "tokens-per-minute" => ("rate-limit", "tokens a minute are limited with --rate-limit tokens=N"),
        "cv" | "stddev" | "variance" | "jitter" => ("spread", "task times vary with --spread 50%"),
        "tokens" => ("input-tokens", "the tokens of a task are set with --input-tokens N and --output-tokens N"),
        "scaled" | "growing" | "gustafson" if has_option(command, "set") => {
            let place = if has_option(command, "axis") { "" } else { "in brooks sweep, " };
            return Some(format!(
                "{place}--axis scaling=fixed,scaled adds a job that grows with the team (Gustafson's law)"
            ));
        }
        "value-of-time" | "on-time" | "objective" if command.get_name() == "sweep" => {
            return Some(format!("brooks optimal takes --{flag}, with the same scenario or --tasks"));
        }
        _ if has_option(command, "set") => {
            return profile_key(flag).map(|key| format!("{key} is a scenario key; use --set {key}=VALUE"));
        }
        _ => return None,
    };
    has_option(command, meant).then(|| tip.to_owned())
}

/// Returns the path of the key in `team.profile` that has exactly the name of a flag, and takes a single value.
fn profile_key(flag: &str) -> Option<String> {
    let name = flag.replace('-', "_");
    let path = format!("team.profile.{name}");
    let takes_value = !matches!(keys::expected_at(&path)?, keys::Expects::Section(_));
    (takes_value && !PROFILE_LABELS.contains(&name.as_str())).then_some(path)
}

/// Answers `--tasks` in a command that needs a file with the commands that write that file and use it.
fn advice_to_write_file(root: &Command, command: &Command, words: &[OsString]) -> Option<String> {
    let (_, next_commands) = FILE_COMMANDS.iter().find(|(name, _)| *name == command.get_name())?;
    let words: Vec<String> = words.iter().map(|word| word.to_string_lossy().into_owned()).collect();
    if !has_task_count(&words) {
        return None;
    }

    let mut lines = vec![
        "this command needs a scenario file instead of --tasks. Write the job to one first:".to_owned(),
        format!("brooks new job.yaml {}", job_options(root.find_subcommand("new")?, &words).join(" ")),
    ];
    lines.extend(next_commands.iter().map(|next| format!("brooks {next} job.yaml")));
    Some(lines.join("\n  ") + "\n")
}

/// Returns true if `--tasks` is followed by a number. `brooks plan` has its own `--tasks`, which takes no value.
fn has_task_count(words: &[String]) -> bool {
    let parts: Vec<&str> = words.iter().flat_map(|word| word.split('=')).collect();
    parts.windows(2).any(|pair| pair[0] == "--tasks" && pair[1].starts_with(|first: char| first.is_ascii_digit()))
}

/// Returns the options among `words` that `brooks new` writes to a file, with their values, quoted for a shell.
fn job_options(new: &Command, words: &[String]) -> Vec<String> {
    let mut names = vec!["--seed".to_owned()];
    for argument in new.get_arguments().filter(|argument| !argument.is_global_set()) {
        names.extend(argument.get_long().map(|long| format!("--{long}")));
        names.extend(argument.get_short().map(|short| format!("-{short}")));
    }

    let mut options = Vec::new();
    for (index, word) in words.iter().enumerate() {
        // The value may be attached, as in `--reps=5` and `-r5`.
        let name = if word.starts_with("--") { word.split('=').next() } else { word.get(..2) };
        let is_value = index > 0 && names.contains(&words[index - 1]);
        if is_value || names.iter().any(|known| Some(known.as_str()) == name) {
            options.push(shell_word(word));
        }
    }
    options
}
