//! The flags for the three main settings of the agent model, and the hint for a flag that is really a scenario key.
//!
//! Each flag is a short form of `--set`, or of `--axis` if it has several values. It is expanded before the command
//! runs, so it works wherever those options do.

use std::ffi::OsString;

use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{Arg, ArgMatches, Command};

use crate::cli::console::Failure;
use crate::engine::OrderBy;
use crate::problem::suggest::nearest;
use crate::scenario::{given_by, has_several_values, keys};

/// A flag that stands for a scenario key.
struct AgentFlag {
    name: &'static str,
    key: &'static str,
    value_name: &'static str,
    help: &'static str,
    /// An example with several values, for the commands that take axes.
    list: &'static str,
    /// Why `forecast` refuses the flag; `None` if it has a flag of that name itself.
    forecast_refusal: Option<&'static str>,
}

const FLAGS: [AgentFlag; 3] = [
    AgentFlag {
        name: "latency",
        key: "team.profile.latency.task",
        value_name: "TIME",
        help: "Time of a task: 30s or 'lognormal(mean=30s, cv=0.5)'",
        list: "10s,30s",
        forecast_refusal: Some("a coding agent makes many calls for a task; use --task-time"),
    },
    AgentFlag {
        name: "error-rate",
        key: "team.profile.error_rate",
        value_name: "PROBABILITY",
        help: "Probability that an attempt at a task is wrong: 0.1",
        list: "0,0.1,0.2",
        forecast_refusal: None,
    },
    AgentFlag {
        name: "conflict-probability",
        key: "team.profile.conflict_probability",
        value_name: "PROBABILITY",
        help: "Probability that a task conflicts with each one that was accepted while it ran: 0.05",
        list: "0,0.05,0.1",
        forecast_refusal: Some("the conflicts of coding agents follow from their files; see --shared-files"),
    },
];

const SET: &str = "set";
const AXIS: &str = "axis";
const FORECAST: &str = "forecast";
/// A shorter flag resembles too many keys to suggest one.
const SHORTEST_NAME: usize = 4;

/// Adds the flags to every command that has `--set`.
pub(super) fn declare(mut command: Command) -> Command {
    if has_option(&command, SET) {
        for flag in &FLAGS {
            if !has_option(&command, flag.name) {
                let argument = flag.argument(&command);
                command = command.arg(argument);
            }
        }
    }
    command.mut_subcommands(declare)
}

fn has_option(command: &Command, name: &str) -> bool {
    command.get_arguments().any(|argument| argument.get_long() == Some(name))
}

impl AgentFlag {
    fn argument(&self, command: &Command) -> Arg {
        let mut help = self.help.to_owned();
        if has_option(command, AXIS) {
            help = format!("{help}; a list or range, such as {}, makes an axis", self.list);
        }

        Arg::new(self.key)
            .long(self.name)
            .value_name(self.value_name)
            .help(help)
            .help_heading("Agent model")
            .hide(command.get_name() == FORECAST)
    }

    /// Returns the option that the flag stands for in `command`, or the reason why it does not apply.
    fn expand(&self, command: &Command, value: &str) -> Result<String, String> {
        let AgentFlag { name, key, .. } = self;
        if command.get_name() == FORECAST
            && let Some(reason) = self.forecast_refusal
        {
            return Err(format!("--{name} does not apply to a forecast: {reason}"));
        }

        if !has_several_values(value) {
            Ok(format!("--{SET}={key}={value}"))
        } else if has_option(command, AXIS) {
            Ok(format!("--{AXIS}={key}={value}"))
        } else {
            Err(format!("--{name} takes one value here; brooks sweep takes a list or a range"))
        }
    }
}

/// Returns the flags that were given, each with its value.
fn given(matches: &ArgMatches) -> Vec<(&'static AgentFlag, &str)> {
    if let Some((_, inner)) = matches.subcommand() {
        return given(inner);
    }

    let mut flags = Vec::new();
    for flag in &FLAGS {
        if let Ok(Some(value)) = matches.try_get_one::<String>(flag.key) {
            flags.push((flag, value.as_str()));
        }
    }
    flags
}

/// Parses a command line, program name first, and expands the flags.
pub(super) fn parse(mut definition: Command, mut words: Vec<OsString>) -> Result<ArgMatches, clap::Error> {
    let matches = match definition.try_get_matches_from_mut(&words) {
        Ok(matches) => matches,
        Err(error) => return Err(with_key_hint(error, chosen_command(&definition, &words))),
    };

    let flags = given(&matches);
    if flags.is_empty() {
        return Ok(matches);
    }

    let command = chosen_command(&definition, &words);
    let end_of_options = words.iter().position(|word| word == "--").unwrap_or(words.len());
    for (flag, value) in flags.into_iter().rev() {
        let option = flag.expand(command, value);
        let option = option.map_err(|reason| clap::Error::raw(ErrorKind::InvalidValue, reason + "\n"))?;
        words.insert(end_of_options, option.into());
    }
    definition.try_get_matches_from(words)
}

/// Returns the innermost command that the words name.
fn chosen_command<'a>(root: &'a Command, words: &[OsString]) -> &'a Command {
    words.iter().skip(1).fold(root, |command, word| command.find_subcommand(word).unwrap_or(command))
}

/// Attributes the errors in the flags' keys to the flags, since the user did not type `--set`.
pub(super) fn blame(failure: Failure, matches: &ArgMatches) -> Failure {
    let Failure::Problems(mut problems) = failure else { return failure };
    for (flag, _) in given(matches) {
        // An error in the time of a task may be reported at the whole latency.
        let key = flag.key.trim_end_matches(".task");
        problems = given_by(&format!("--{}", flag.name), Some(key), problems);
    }
    Failure::Problems(problems)
}

/// Points to `--set` if an unknown flag resembles a scenario key.
fn with_key_hint(mut error: clap::Error, command: &Command) -> clap::Error {
    if error.kind() != ErrorKind::UnknownArgument || !has_option(command, SET) {
        return error;
    }
    let Some(ContextValue::String(typed)) = error.get(ContextKind::InvalidArg) else { return error };
    let name = typed.trim_start_matches('-').split('=').next().unwrap_or_default();
    if name.len() < SHORTEST_NAME {
        return error;
    }

    // A misspelled or shortened flag keeps clap's suggestion of that flag.
    let options: Vec<&str> = command.get_arguments().filter_map(Arg::get_long).collect();
    if nearest(name, options.iter().copied()).is_some() || options.iter().any(|option| option.starts_with(name)) {
        return error;
    }
    let Some(key) = key_resembling(&name.replace('-', "_")) else { return error };

    let hint = format!("{key} is a scenario key; use --set {key}=VALUE");
    error.remove(ContextKind::SuggestedArg);
    error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![hint.into()]));
    error
}

/// Returns the shortest path of a key that has this name, starts with it, or nearly has it.
fn key_resembling(name: &str) -> Option<String> {
    let mut paths: Vec<String> = keys::all().into_iter().map(|(path, _)| path).collect();
    paths.retain(|path| !path.contains(['*', '[']));
    paths.order_by(|a, b| a.len().cmp(&b.len()));

    let names = || paths.iter().map(|path| last_part(path));
    let meant = names()
        .find(|key| *key == last_part(name))
        .or_else(|| names().find(|key| key.starts_with(name)))
        .or_else(|| nearest(name, names()))?;
    paths.iter().find(|path| last_part(path) == meant).cloned()
}

fn last_part(path: &str) -> &str {
    path.rsplit('.').next().unwrap_or(path)
}
