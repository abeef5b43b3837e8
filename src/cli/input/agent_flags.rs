//! The flags for the main numbers of the agents and their provider, such as `--latency` and `--model`.
//!
//! Each flag is a short form of `--set`, or of `--axis` if it has several values. It is expanded before the command
//! runs, so it works wherever those options do.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use clap::error::ErrorKind;
use clap::{Arg, ArgAction, ArgMatches, Command};
use serde_json::Value;

use crate::cli::input::flag_tips::{has_option, with_tip};
use crate::cli::input::{later_settings, profile_flag, typed_values};
use crate::cli::terminal::console::{Failure, shell_word};
use crate::commands::agent_flag::{AgentFlag, FlagSetting, edits_rate_limit};
use crate::commands::{scenario_key, typed_counts};
use crate::experiment::scenario_notes::NO_EFFECT;
use crate::problem::{Note, Problem, Problems, one_line, quantity};
use crate::scenario::{Axis, ScenarioFile, given_by};

/// This key rescales whatever `--latency` says.
const MEAN_LATENCY: &str = "team.profile.latency.mean";

/// The settings that the user's flags stand for, for messages that should name the flags.
static TYPED: OnceLock<Vec<FlagSetting>> = OnceLock::new();

const LATENCY_DOES_NOT_APPLY: &str = "--latency: this job takes its times from its steps, its plan or its recording, \
    or from a profile of coding or learned agents. \
    To scale them, use --set roles.ROLE.time_factor=2 for a workflow, or --set workload.scale=2 for a plan";

const SPREAD_DOES_NOT_APPLY: &str = "--spread: this job takes its times from its tokens, its plan or its \
    recording, or from a profile of coding or learned agents. \
    For times from tokens, add --latency TIME, or use --set variation.call=0.5";

const PRICE_FILE: &str = "prices.file";
const SET: &str = "set";
const AXIS: &str = "axis";
const FORECAST: &str = "forecast";
/// `plan` simulates no calls, so it has no flags for their cost and their provider.
const FLAGS_OF_PLAN: [AgentFlag; 4] =
    [AgentFlag::Latency, AgentFlag::Spread, AgentFlag::ErrorRate, AgentFlag::ConflictProbability];

/// Adds the flags to every command that has `--set`, unless it has its own flag of that name.
pub(in crate::cli) fn declare(mut command: Command) -> Command {
    if has_option(&command, SET) {
        let flags: &[AgentFlag] = if command.get_name() == "plan" { &FLAGS_OF_PLAN } else { &AgentFlag::ALL };
        for &flag in flags {
            if !has_option(&command, flag.name()) {
                let argument = argument(flag, &command);
                command = command.arg(argument);
            }
        }
    }
    command.mut_subcommands(declare)
}

fn argument(flag: AgentFlag, command: &Command) -> Arg {
    let (value_name, help, list_examples) = match flag {
        AgentFlag::Latency => {
            ("TIME", "Time of a task: 30s or 'lognormal(median=30s, p95=90s)'", Some("10s,30s or '10s..60s by 10s'"))
        }
        AgentFlag::Spread => (
            "SHARE",
            "How much the times of tasks vary, as standard deviation / mean: 50% suits real calls",
            Some("0,50%"),
        ),
        AgentFlag::ErrorRate => {
            ("PROBABILITY", "Probability that an attempt at a task is wrong: 0.1", Some("0,0.1 or '0..0.3 by 0.1'"))
        }
        AgentFlag::ConflictProbability => (
            "PROBABILITY",
            "Probability that a task conflicts with each one that was accepted while it ran: 0.05",
            Some("0,0.05 or '0..0.2 by 0.05'"),
        ),
        AgentFlag::Model => {
            ("NAME", "Model whose prices replace all stated or recorded ones; task times and errors stay", None)
        }
        AgentFlag::InputTokens => ("N", "Tokens in the prompt of each call: 6k", Some("2k,6k")),
        AgentFlag::OutputTokens => ("N", "Tokens that an agent writes for one task: 800", Some("200,800")),
        AgentFlag::RateLimit => (
            "LIMITS",
            "Limits for the whole team: 50 for requests a minute, or requests=50,tokens=450k; input=N and output=N \
             count tokens apart; also 5/s, 20/h, tokens=2M/day and concurrent=8",
            Some("none,50,500"),
        ),
    };
    let help = match list_examples {
        Some(lists) if has_option(command, AXIS) => format!("{help}; a list or range, such as {lists}, makes an axis"),
        _ => help.to_owned(),
    };

    // An answer may suggest a higher limit, which must work when it is added to the command.
    let action = if flag == AgentFlag::RateLimit { ArgAction::Append } else { ArgAction::Set };
    Arg::new(flag.path())
        .long(flag.name())
        .action(action)
        .value_name(value_name)
        .help(help)
        .help_heading("Agent model")
        .hide(command.get_name() == FORECAST)
}

/// Returns the settings that the flags among `given` stand for in `command`, or the reason why one does not apply.
fn flag_settings(command: &Command, given: &ArgMatches) -> Result<Vec<FlagSetting>, String> {
    let mut all = Vec::new();
    for flag in AgentFlag::ALL {
        let Ok(Some(values)) = given.try_get_many::<String>(flag.path()) else { continue };
        let name = flag.name();
        if command.get_name() == FORECAST {
            let reason = match flag {
                AgentFlag::ConflictProbability => {
                    "the conflicts of coding agents follow from their files; see --shared-files"
                }
                _ => "a coding agent makes many calls for a task; use --task-time",
            };
            return Err(format!("--{name} does not apply to a forecast: {reason}"));
        }

        for value in values {
            let settings = flag.settings(value).map_err(|why| format!("--{name}: {}", one_line(&why)))?;
            if settings.iter().any(FlagSetting::is_axis) && !has_option(command, AXIS) {
                return Err(takes_one_value(name, value));
            }
            all.extend(settings);
        }
    }
    Ok(all)
}

/// Returns the error for a list or a range in a command that takes one value.
pub(super) fn takes_one_value(flag: &str, value: &str) -> String {
    let hint = typed_counts::one_number_hint(flag, value);
    format!("--{flag} takes one value here; brooks sweep takes a list or a range{hint}")
}

/// Removes the settings that a repeated flag replaces, and returns a note for each one whose value changes.
fn remove_replaced(settings: &mut Vec<FlagSetting>) -> Vec<Note> {
    let mut notes = Vec::new();
    for later in std::mem::take(settings) {
        for earlier in settings.extract_if(.., |earlier| later.replaces(earlier)) {
            if earlier.path == later.path && earlier.value != later.value {
                let flag = format!("--{}", later.flag.name());
                let text = format!("{flag} {} overrides {flag} {}", later.typed, earlier.typed);
                notes.push(Note::new(NO_EFFECT, one_line(&text)).with_key(flag));
            }
        }
        settings.push(later);
    }
    notes
}

/// Returns the settings that must precede the user's own, so that those apply on top of them.
fn base_settings(command: &Command, given: &ArgMatches) -> Result<Vec<String>, String> {
    let mut settings = Vec::new();
    // A command with axes expands `--profile` itself.
    if has_option(command, "serial")
        && !has_option(command, AXIS)
        && let Ok(Some(profile)) = given.try_get_one::<String>("profile")
    {
        if profile_flag::is_list(profile) {
            return Err("--profile takes one value here; brooks sweep takes a list".to_owned());
        }
        let inputs = command.get_positionals().filter_map(|input| given.get_raw(input.get_id().as_str()));
        let inputs: Vec<&Path> = inputs.flatten().map(Path::new).collect();
        settings.push(profile_flag::setting(profile, &inputs)?);
    }

    // The model is looked up in the same table as the recorded models that it replaces.
    if let Ok(Some(_)) = given.try_get_one::<String>(AgentFlag::Model.path())
        && let Ok(Some(table)) = given.try_get_one::<PathBuf>("prices")
    {
        settings.push(format!("{PRICE_FILE}={}", Value::from(table.to_string_lossy())));
    }
    Ok(settings)
}

/// Parses a command line, program name first, and expands the flags. Also returns notes on the typed values.
pub(in crate::cli) fn parse(
    mut definition: Command,
    mut words: Vec<OsString>,
) -> Result<(ArgMatches, Vec<Note>), clap::Error> {
    let parsed = definition.try_get_matches_from_mut(&words);
    let command = chosen_command(&definition, &words);
    let matches = parsed.map_err(|error| with_tip(error, &definition, command, &words))?;

    let given = innermost(&matches);
    let base = base_settings(command, given).map_err(invalid_value)?;
    let mut flags = flag_settings(command, given).map_err(invalid_value)?;
    let replacements = later_settings::replacements(&matches);
    let notes = [typed_values::notes(given), remove_replaced(&mut flags), replacements.notes].concat();
    if base.is_empty() && flags.is_empty() && replacements.options.is_empty() {
        return Ok((matches, notes));
    }

    let start_of_options = words.iter().position(|word| word == command.get_name()).map_or(1, |index| index + 1);
    words.splice(start_of_options..start_of_options, base.iter().map(|setting| format!("--{SET}={setting}").into()));

    let end_of_options = words.iter().position(|word| word == "--").unwrap_or(words.len());
    words.splice(end_of_options..end_of_options, later_limits(given));
    for setting in flags.iter().rev() {
        words.insert(end_of_options, format!("--{}={}", option_of(setting), assignment(setting)).into());
    }
    TYPED.get_or_init(|| flags);
    words.splice(end_of_options..end_of_options, replacements.options.into_iter().map(OsString::from));
    Ok((with_last_value_winning(definition).try_get_matches_from(words)?, notes))
}

/// Returns the `--set` options that change a key of a limit after `--rate-limit`, as a pasted remedy does. They are
/// repeated after the flag's own settings, which would otherwise undo them.
fn later_limits(given: &ArgMatches) -> Vec<OsString> {
    let flag = AgentFlag::RateLimit.path();
    let (Ok(Some(_)), Ok(Some(settings))) = (given.try_get_one::<String>(flag), given.try_get_many::<String>(SET))
    else {
        return Vec::new();
    };

    let last_flag = given.indices_of(flag).and_then(Iterator::max);
    let mut options = Vec::new();
    for (setting, index) in settings.zip(given.indices_of(SET).into_iter().flatten()) {
        if edits_rate_limit(setting) && Some(index) > last_flag {
            options.push(format!("--{SET}={setting}").into());
        }
    }
    options
}

fn innermost(matches: &ArgMatches) -> &ArgMatches {
    matches.subcommand().map_or(matches, |(_, inner)| innermost(inner))
}

fn invalid_value(reason: String) -> clap::Error {
    clap::Error::raw(ErrorKind::InvalidValue, reason + "\n")
}

fn option_of(setting: &FlagSetting) -> &'static str {
    if setting.is_axis() { AXIS } else { SET }
}

fn assignment(setting: &FlagSetting) -> String {
    format!("{}={}", setting.path, setting.value)
}

/// Accepts a repeated option. The user's own repetitions have been refused by then.
fn with_last_value_winning(command: Command) -> Command {
    command.args_override_self(true).mut_subcommands(with_last_value_winning)
}

/// Returns the innermost command that the words name.
fn chosen_command<'a>(root: &'a Command, words: &[OsString]) -> &'a Command {
    words.iter().skip(1).fold(root, |command, word| command.find_subcommand(word).unwrap_or(command))
}

fn typed() -> &'static [FlagSetting] {
    TYPED.get().map_or(&[], Vec::as_slice)
}

/// Returns a value of `--set` or `--axis` as the user typed it, such as `--latency 60s`, if it came from a flag.
pub(in crate::cli) fn as_typed(setting: &str) -> Option<String> {
    let from_flag = typed().iter().find(|from_flag| assignment(from_flag) == setting)?;
    Some(format!("--{} {}", from_flag.flag.name(), from_flag.typed))
}

/// Returns true if a value of `--set` stands for `--rate-limit`.
pub(super) fn is_from_limit_flag(setting: &str) -> bool {
    typed().iter().any(|from_flag| from_flag.flag == AgentFlag::RateLimit && assignment(from_flag) == setting)
}

/// Returns true if the user has typed `--model`.
pub(in crate::cli) fn has_model() -> bool {
    model().is_some()
}

/// Returns the name that the user has typed after `--model`.
pub(in crate::cli) fn model() -> Option<&'static str> {
    typed().iter().find(|setting| setting.flag == AgentFlag::Model).map(|setting| setting.value.as_str())
}

/// Returns true if a value of `--set` stands for `--model`, or for the table in which that model is looked up.
pub(in crate::cli) fn is_from_model_flag(setting: &str) -> bool {
    let path = setting.split('=').next().unwrap_or_default();
    has_model() && [AgentFlag::Model.path(), PRICE_FILE].contains(&path)
}

/// Returns true if the user has set this key with one of the flags.
pub(in crate::cli) fn is_typed(key: &str) -> bool {
    typed().iter().any(|setting| sets(setting, key))
}

/// Returns `--model NAME` as the user typed it, if that replaces a price that the setting `key=value` states.
pub(in crate::cli) fn model_replacing(key: &str, value: &str) -> Option<String> {
    let model = typed().iter().find(|setting| setting.flag == AgentFlag::Model)?;
    let (_, value) = ScenarioFile::setting(key, value).ok()?;
    let is_replaced = match key.split('.').collect::<Vec<_>>()[..] {
        [.., "prices"] => value.entries().iter().any(|(inner, _)| is_price(&inner.name)),
        [.., "prices", name] => is_price(name),
        _ => false,
    };
    is_replaced.then(|| format!("--model {}", model.typed))
}

/// Says which one wins if a flag and one of the `settings` of `--set` give the key at `path` different values. The
/// settings include those that the flags stand for.
pub(super) fn conflict_with_flag(setting: &str, path: &str, settings: &[String]) -> Option<String> {
    let from_flag = typed().iter().find(|from_flag| !from_flag.is_axis() && sets(from_flag, path))?;
    let (_, value) = setting.split_once('=')?;
    let flag_setting = assignment(from_flag);
    let is_same_number = quantity::ratio(value).is_ok() && quantity::ratio(value) == quantity::ratio(&from_flag.value);
    if value == from_flag.value || is_same_number || from_flag.flag == AgentFlag::Model {
        return None;
    }

    let flag = as_typed(&flag_setting)?;
    let last = settings.iter().rfind(|other| *other == setting || **other == flag_setting)?;
    Some(if last == setting {
        format!("--set {setting} overrides {flag}")
    } else {
        format!("{flag} overrides --set {setting}")
    })
}

fn is_price(key: &str) -> bool {
    matches!(key, "model" | "input" | "cache_write" | "cached_input" | "output" | "cache_min_tokens")
}

/// Returns true if `key` is the full path of a setting.
fn sets(setting: &FlagSetting, key: &str) -> bool {
    key.trim_start_matches("rate_limits[0].") == scenario_key(setting.path)
}

/// Refuses times from `--latency` that the scenario's own mean would replace. A distribution still gives its shape.
/// `swept` are the axes of the file that the command sweeps.
pub(in crate::cli) fn check_not_overridden(file: &ScenarioFile, swept: &[Axis]) -> Result<(), Failure> {
    let Some(latency) = typed().iter().find(|setting| setting.flag == AgentFlag::Latency) else { return Ok(()) };
    let value = &latency.typed;
    let has_mean = file.value_at(MEAN_LATENCY).is_some() || swept.iter().any(|axis| axis.path == MEAN_LATENCY);
    if !has_mean || value.contains('(') {
        return Ok(());
    }

    let option = option_of(latency);
    let setting = shell_word(&format!("latency.mean={value}"));
    Err(Failure::Usage(format!("--latency: the scenario's latency.mean would override it; use --{option} {setting}")))
}

/// Attributes the errors in the flags' keys to the flags, since the user did not type `--set` or `--axis`.
pub(in crate::cli) fn blame(failure: Failure) -> Failure {
    let Failure::Problems(mut problems) = failure else { return failure };
    for setting in typed() {
        let name = format!("--{}", setting.flag.name());
        // An error may also be reported at a section around the key, or where the value was copied to.
        let sections: &[&str] = match setting.flag {
            AgentFlag::Latency | AgentFlag::Spread => &["team.profile.latency"],
            AgentFlag::Model => &["team.profile.prices.model"],
            _ => &[],
        };
        let in_first_limit = format!("rate_limits[0].{}", setting.path);
        for key in [scenario_key(setting.path), &in_first_limit].iter().chain(sections) {
            problems = given_by(&name, Some(key), problems);
        }

        if matches!(setting.flag, AgentFlag::InputTokens | AgentFlag::OutputTokens) {
            problems.set_argument(&name, |path| path == "team.profile.tokens");
        }

        let is_from_flag = |problem: &Problem| {
            problem.file == name || (problem.file.trim_start_matches('-') == AXIS && sets(setting, &problem.path))
        };
        if let Some(problem) = problems.list().iter().find(|problem| is_from_flag(problem)) {
            if setting.flag == AgentFlag::Latency && matches!(problem.code, "path" | "combination") {
                return Failure::Usage(LATENCY_DOES_NOT_APPLY.to_owned());
            }
            // The flag has checked its value, so a problem at its key means that the latency has no such key.
            let lacks_key =
                problem.path == setting.path || matches!(problem.code, "path" | "combination" | "missing-key");
            if setting.flag == AgentFlag::Spread && lacks_key {
                return Failure::Usage(SPREAD_DOES_NOT_APPLY.to_owned());
            }

            let mut renamed = Problems::default();
            for problem in problems.list() {
                let file = if is_from_flag(problem) { name.clone() } else { problem.file.clone() };
                renamed.push(Problem { file, ..problem.clone() });
            }
            problems = renamed;
        }
    }
    Failure::Problems(problems)
}
