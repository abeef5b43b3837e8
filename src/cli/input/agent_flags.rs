//! The flags for the main numbers of the agents and their provider, such as `--latency` and `--model`.
//!
//! Each flag is a short form of `--set`, or of `--axis` if it has several values. `typed_order` turns it into a change,
//! so it works wherever those options do. This file declares the flags, and words their errors.

use clap::{Arg, ArgAction, Command};

use crate::cli::args::{Origin, TypedChange};
use crate::cli::input::flag_tips::has_option;
use crate::cli::terminal::console::{Failure, shell_word};
use crate::commands::agent_flag::AgentFlag;
use crate::commands::typed_counts;
use crate::problem::{Problem, Problems};
use crate::scenario::{Axis, ScenarioFile, given_by};

/// This key rescales whatever `--latency` says.
const MEAN_LATENCY: &str = "team.profile.latency.mean";

const LATENCY_DOES_NOT_APPLY: &str = "--latency: this job takes its times from its steps, its plan or its recording, \
    or from a profile of coding or learned agents. \
    To scale them, use --set roles.ROLE.time_factor=2 for a workflow, or --set workload.scale=2 for a plan";

const SPREAD_DOES_NOT_APPLY: &str = "--spread: this job takes its times from its tokens, its plan or its \
    recording, or from a profile of coding or learned agents. \
    For times from tokens, add --latency TIME, or use --set variation.call=0.5";

pub(super) const PRICE_FILE: &str = "prices.file";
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

    // An answer may suggest another value, which must work when it is added to the command.
    Arg::new(flag.path())
        .long(flag.name())
        .action(ArgAction::Append)
        .value_name(value_name)
        .help(help)
        .help_heading("Agent model")
        .hide(command.get_name() == FORECAST)
}

/// Refuses the flags that a command accepts only to say what to use instead.
pub(super) fn check_applies(flag: AgentFlag, command: &Command) -> Result<(), String> {
    if command.get_name() != FORECAST {
        return Ok(());
    }
    let reason = match flag {
        AgentFlag::ConflictProbability => "the conflicts of coding agents follow from their files; see --shared-files",
        _ => "a coding agent makes many calls for a task; use --task-time",
    };
    Err(format!("--{} does not apply to a forecast: {reason}", flag.name()))
}

/// Returns the error for a list or a range in a command that takes one value.
pub(super) fn takes_one_value(flag: &str, value: &str) -> String {
    let hint = typed_counts::one_number_hint(flag, value);
    format!("--{flag} takes one value here; brooks sweep takes a list or a range{hint}")
}

/// Returns the name that the user has typed after `--model`.
pub(in crate::cli) fn model(settings: &[TypedChange]) -> Option<&str> {
    settings.iter().find(|setting| setting.is_from(AgentFlag::Model)).map(|setting| setting.value.as_str())
}

/// Returns true if one of the `settings` belongs to `--model`: it names the model, or the table that lists it.
pub(in crate::cli) fn belongs_to_model(setting: &TypedChange, settings: &[TypedChange]) -> bool {
    model(settings).is_some() && [AgentFlag::Model.path(), PRICE_FILE].contains(&setting.path.as_str())
}

/// Returns true if one of the flags among the `changes` sets the key with this full path.
pub(in crate::cli) fn is_typed(changes: &[TypedChange], key: &str) -> bool {
    changes.iter().any(|change| matches!(change.origin, Origin::Agent(_)) && sets(change, key))
}

/// Returns true if `key` is the full path of a flag's change.
fn sets(change: &TypedChange, key: &str) -> bool {
    key.trim_start_matches("rate_limits[0].") == change.key()
}

/// Refuses times from `--latency` that the scenario's own mean would replace. A distribution still gives its shape.
/// `swept` are the axes of the file that the command sweeps.
pub(in crate::cli) fn check_not_overridden(
    changes: &[TypedChange],
    file: &ScenarioFile,
    swept: &[Axis],
) -> Result<(), Failure> {
    let Some(latency) = changes.iter().find(|change| change.is_from(AgentFlag::Latency)) else { return Ok(()) };
    let value = &latency.typed;
    let has_mean = file.value_at(MEAN_LATENCY).is_some() || swept.iter().any(|axis| axis.path == MEAN_LATENCY);
    if !has_mean || value.contains('(') {
        return Ok(());
    }

    let option = if latency.is_axis { AXIS } else { SET };
    let setting = shell_word(&format!("latency.mean={value}"));
    Err(Failure::Usage(format!("--latency: the scenario's latency.mean would override it; use --{option} {setting}")))
}

/// Attributes the errors in the keys of flags to those flags, since the user did not type `--set` or `--axis`.
pub(in crate::cli) fn blame(mut failure: Failure, changes: &[TypedChange]) -> Failure {
    for (index, change) in changes.iter().enumerate() {
        // A short path is the end of the flag's path.
        let is_overridden = changes[index + 1..].iter().any(|later| {
            !later.is_from_flag() && (later.is_axis || !change.is_axis) && change.key().ends_with(&later.path)
        });
        failure = match (failure, change.origin) {
            (Failure::Problems(problems), Origin::Agent(flag)) if !is_overridden => blame_flag(problems, flag, change),
            (failure, _) => failure,
        };
    }
    failure
}

fn blame_flag(mut problems: Problems, flag: AgentFlag, change: &TypedChange) -> Failure {
    let name = &change.option;
    // An error may also be reported at a section around the key, or where the value was copied to.
    let sections: &[&str] = match flag {
        AgentFlag::Latency | AgentFlag::Spread => &["team.profile.latency"],
        AgentFlag::Model => &["team.profile.prices.model"],
        _ => &[],
    };
    let in_first_limit = format!("rate_limits[0].{}", change.path);
    for key in [change.key(), &in_first_limit].iter().chain(sections) {
        problems = given_by(name, Some(key), problems);
    }
    if matches!(flag, AgentFlag::InputTokens | AgentFlag::OutputTokens) {
        problems.set_argument(name, |path| path == "team.profile.tokens");
    }

    let is_from_flag = |problem: &Problem| {
        problem.file == *name || (problem.file.trim_start_matches('-') == AXIS && sets(change, &problem.path))
    };
    let Some(problem) = problems.list().iter().find(|problem| is_from_flag(problem)) else {
        return Failure::Problems(problems);
    };
    if flag == AgentFlag::Latency && matches!(problem.code, "path" | "combination") {
        return Failure::Usage(LATENCY_DOES_NOT_APPLY.to_owned());
    }
    // The flag has checked its value, so a problem at its key means that the latency has no such key.
    let lacks_key = problem.path == change.path || matches!(problem.code, "path" | "combination" | "missing-key");
    if flag == AgentFlag::Spread && lacks_key {
        return Failure::Usage(SPREAD_DOES_NOT_APPLY.to_owned());
    }

    let mut renamed = Problems::default();
    for problem in problems.list() {
        let file = if is_from_flag(problem) { name.clone() } else { problem.file.clone() };
        renamed.push(Problem { file, ..problem.clone() });
    }
    Failure::Problems(renamed)
}
