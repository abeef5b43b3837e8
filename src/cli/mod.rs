//! The command line, with the commands grouped as in the help. This is layer 12 of the library, and the only layer
//! that uses files, the environment, the clock and the terminal.

mod accepted;
pub mod args;
mod atomic_file;
mod bindings;
mod choosing;
mod command_line;
mod exit_code;
mod help;
mod input;
mod pages;
mod planning;
mod recordings;
mod regressions;
mod scaling;
mod short_help;
mod stored;
mod teaching;
mod terminal;
mod threads;

use std::process::ExitCode;

use clap::{ArgMatches, FromArgMatches};

use crate::cli::choosing::{compare, diff, optimal};
use crate::cli::command_line::{AnyCommand, CommandLine};
use crate::cli::input::agent_flags;
use crate::cli::planning::{forecast, plan};
use crate::cli::recordings::{analyze, calibrate, import, record, rehearse, replay, validate};
use crate::cli::regressions::{baseline, check};
use crate::cli::scaling::{fit, infer_p, merge, new, report, sweep};
use crate::cli::teaching::{anomalies, explain, explore, lesson, list, run};
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::cli::terminal::{arguments, console, interrupt};
use crate::problem::Note;

pub use bindings::recorded_runs;
#[doc(hidden)]
pub use bindings::{mapped_runs, replayed};
pub use planning::forecast::forecast_with;

/// Parses the command line, runs the command and returns the exit code.
pub fn main() -> ExitCode {
    ExitCode::from(execute())
}

/// Runs the command with these arguments, program name first, and returns the exit code. This is for launchers whose
/// process has other arguments, such as the `brooks` script of the Python package.
///
/// # Panics
///
/// Panics if this process has already run a command.
pub fn main_with(arguments: Vec<std::ffi::OsString>) -> u8 {
    assert!(arguments::set(arguments), "a process can run only one brooks command");
    execute()
}

fn execute() -> u8 {
    #[cfg(target_os = "linux")]
    interrupt::respect_nohup();

    let (cli, matches, notes) = match parse() {
        Ok(parsed) => parsed,
        Err(error) => {
            return match console::usage(&error) {
                Ok(()) if error.use_stderr() => exit_code::USAGE,
                Ok(()) => exit_code::SUCCESS,
                Err(failure) => exit_code::from_failure(&failure),
            };
        }
    };

    let console = Console::new(&cli.global);
    console.tell_later(notes);
    let result = match &cli.command {
        None => {
            print_choices(&console, &matches);
            Ok(())
        }
        // It has the exit code of the recorded program, and must start before the threads do.
        Some(AnyCommand::Record(args)) => return record::record(&console, args),
        Some(command) => {
            threads::on_threads(threads::requested(&matches), || dispatch_with_status(&console, command, &matches))
                .map_err(|failure| accepted::explain(agent_flags::blame(failure), &matches))
        }
    };

    // Notes on a scenario would only distract from an error in it.
    let is_input_error = matches!(result, Err(Failure::Problems(_) | Failure::Usage(_) | Failure::Refused(_)));
    if !is_input_error {
        console.print_waiting_notes();
    }
    match result.and_then(|()| console.check_stdout()) {
        Ok(()) => exit_code::SUCCESS,
        Err(failure) => {
            accepted::note_unapplied_settings(&console, &failure, &matches);
            console.error(&failure);
            exit_code::from_failure(&failure)
        }
    }
}

/// Runs a command, and shows that it is working.
fn dispatch_with_status(console: &Console, command: &AnyCommand, matches: &ArgMatches) -> CommandResult {
    let may_prompt = matches!(command, AnyCommand::Lesson(_)) || arguments::all().any(|word| word == "--step");
    if may_prompt || !console.progress {
        return dispatch(console, command, matches);
    }
    let reads_stdin = arguments::all().any(|word| word == "-" || word.to_string_lossy().ends_with("=-"));
    console.status_line.show_during(reads_stdin, || dispatch(console, command, matches))
}

/// Parses the arguments. `brooks list` and `brooks new` without an argument yield no command; the caller then prints
/// the choices.
fn parse() -> Result<(CommandLine, ArgMatches, Vec<Note>), clap::Error> {
    let mut definition = command_line::definition();
    if !arguments::all().any(|word| word == "--help") {
        definition = short_help::apply(definition.override_help(help::short()));
    }
    let (matches, notes) = agent_flags::parse(definition, arguments::all().collect())?;

    let lacks_choice = match matches.subcommand() {
        Some(("list", given)) => !given.contains_id("table"),
        Some(("new", given)) => !given.contains_id("path"),
        _ => false,
    };
    let cli = if lacks_choice {
        CommandLine { global: args::Global::from_arg_matches(&matches)?, command: None }
    } else {
        CommandLine::from_arg_matches(&matches)?
    };
    Ok((cli, matches, notes))
}

fn print_choices(console: &Console, matches: &ArgMatches) {
    match matches.subcommand_name() {
        Some("list") => list::tables(console),
        Some("new") => new::starters(console),
        _ => console.print(&help::short()),
    }
}

/// Runs a command of a lesson, program name first, and returns what it prints.
fn output_of(words: &[&str]) -> Result<String, Failure> {
    let invalid = |error: clap::Error| Failure::Usage(error.to_string());
    let (matches, _notes) =
        agent_flags::parse(command_line::definition(), words.iter().map(Into::into).collect()).map_err(invalid)?;
    let cli = CommandLine::from_arg_matches(&matches).map_err(invalid)?;

    let console = Console::capturing(&cli.global);
    match cli.command.map_or(Ok(()), |command| dispatch(&console, &command, &matches)) {
        // A lesson's broken protocols are meant to have findings.
        Ok(()) | Err(Failure::Finding(_)) => Ok(console.into_captured()),
        Err(failure) => Err(failure),
    }
}

fn dispatch(console: &Console, command: &AnyCommand, matches: &ArgMatches) -> CommandResult {
    match command {
        AnyCommand::Forecast(args) => forecast::forecast(console, args),
        AnyCommand::Run(args) => run::run(console, args),
        AnyCommand::Sweep(args) => sweep::sweep(console, args),
        AnyCommand::Merge(args) => merge::merge(console, args),
        AnyCommand::Report(args) => report::report(console, args),
        AnyCommand::Compare(args) => compare::compare(console, args),
        AnyCommand::Diff(args) => diff::diff(console, args),
        AnyCommand::Optimal(args) => optimal::optimal(console, args),
        AnyCommand::Plan(args) => plan::plan(console, args),
        AnyCommand::Explore(args) => explore::explore(console, args),
        AnyCommand::Import(args) => import::import(console, args),
        AnyCommand::Record(_) => unreachable!("`execute` runs it, and no lesson does"),
        AnyCommand::Rehearse(args) => rehearse::rehearse(console, args),
        AnyCommand::Replay(args) => replay::replay(console, args),
        AnyCommand::Analyze(args) => analyze::analyze(console, args),
        AnyCommand::Anomalies(args) => anomalies::anomalies(console, args),
        AnyCommand::Validate(args) => validate::validate(console, args),
        AnyCommand::Calibrate(args) => calibrate::calibrate(console, args, matches),
        AnyCommand::Fit(args) => fit::fit(console, args),
        AnyCommand::InferP(args) => infer_p::infer_p(console, args),
        AnyCommand::Check(args) => check::check(console, args),
        AnyCommand::Baseline { command } => baseline::baseline(console, command),
        AnyCommand::Lesson(args) => lesson::lesson(console, args, output_of),
        AnyCommand::List { table } => list::list(console, *table),
        AnyCommand::Explain { word } => explain::explain(console, &word.join(" ")),
        AnyCommand::Schema => pages::schema(console),
        AnyCommand::New { path, from } => new::new(console, path, from, matches),
        AnyCommand::Completions { shell } => pages::completions(console, *shell),
        AnyCommand::Man { output } => pages::man(console, output),
    }
}
