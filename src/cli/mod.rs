//! The command line, with the commands grouped as in the help. This is layer 12 of the library, and the only layer
//! that uses files, the environment, the clock and the terminal.

mod accepted;
pub(crate) mod args;
mod atomic_file;
mod bindings;
mod choosing;
mod claim;
mod command_line;
mod exit_code;
mod help;
mod input;
mod pages;
mod parsing;
mod planning;
mod recordings;
mod regressions;
mod scaling;
mod secrets;
mod short_help;
mod stored;
mod teaching;
mod terminal;
mod threads;

use std::process::ExitCode;

use clap::ArgMatches;

use crate::cli::choosing::{compare, diff, optimal};
use crate::cli::command_line::Command;
use crate::cli::input::agent_flags;
use crate::cli::parsing::Parsed;
use crate::cli::planning::{forecast, plan};
use crate::cli::recordings::{analyze, calibrate, import, record, rehearse, replay, validate};
use crate::cli::regressions::{baseline, check};
use crate::cli::scaling::{fit, infer_p, merge, new, report, sweep};
use crate::cli::teaching::{anomalies, explain, explore, lesson, list, run};
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::cli::terminal::{arguments, console};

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
    terminal::interrupt::respect_nohup();

    let Parsed { cli, matches, changes, notes } = match parse() {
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
            console.print(&help::short());
            Ok(())
        }
        // It has the exit code of the recorded program, and must start before the threads do.
        Some(Command::Record(args)) => return record::record(&console, args),
        Some(command) => {
            threads::on_threads(threads::requested(&matches), || dispatch_with_status(&console, command, &matches))
                .map_err(|failure| accepted::explain(agent_flags::blame(failure, &changes), &matches))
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
            if changes.iter().any(|change| !change.is_axis) {
                accepted::note_unapplied_settings(&console, &failure, &matches);
            }
            console.error(&failure);
            exit_code::from_failure(&failure)
        }
    }
}

/// Runs a command, and shows that it is working.
fn dispatch_with_status(console: &Console, command: &Command, matches: &ArgMatches) -> CommandResult {
    let may_prompt = matches!(command, Command::Lesson(_)) || arguments::all().any(|word| word == "--step");
    if may_prompt || !console.progress {
        return dispatch(console, command, matches);
    }
    let reads_stdin = arguments::all().any(|word| word == "-" || word.to_string_lossy().ends_with("=-"));
    console.status_line.show_during(reads_stdin, || dispatch(console, command, matches))
}

fn parse() -> Result<Parsed, clap::Error> {
    let mut definition = command_line::definition();
    if !arguments::all().any(|word| word == "--help") {
        definition = short_help::apply(definition.override_help(help::short()));
    }
    parsing::parse(definition, &arguments::all().collect::<Vec<_>>())
}

/// Runs a command of a lesson, program name first, and returns what it prints.
fn output_of(words: &[&str]) -> Result<String, Failure> {
    let words: Vec<_> = words.iter().map(Into::into).collect();
    let Parsed { cli, matches, .. } =
        parsing::parse(command_line::definition(), &words).map_err(|error| Failure::Usage(error.to_string()))?;

    let console = Console::capturing(&cli.global);
    match cli.command.map_or(Ok(()), |command| dispatch(&console, &command, &matches)) {
        // A lesson's broken protocols are meant to have findings.
        Ok(()) | Err(Failure::Finding(_)) => Ok(console.into_captured()),
        Err(failure) => Err(failure),
    }
}

fn dispatch(console: &Console, command: &Command, matches: &ArgMatches) -> CommandResult {
    match command {
        Command::Forecast(args) => forecast::forecast(console, args),
        Command::Run(args) => run::run(console, args),
        Command::Sweep(args) => sweep::sweep(console, args),
        Command::Merge(args) => merge::merge(console, args),
        Command::Report(args) => report::report(console, args),
        Command::Compare(args) => compare::compare(console, args),
        Command::Diff(args) => diff::diff(console, args),
        Command::Optimal(args) => optimal::optimal(console, args),
        Command::Plan(args) => plan::plan(console, args),
        Command::Explore(args) => explore::explore(console, args),
        Command::Import(args) => import::import(console, args),
        Command::Record(_) => unreachable!("`execute` runs it, and no lesson does"),
        Command::Rehearse(args) => rehearse::rehearse(console, args),
        Command::Replay(args) => replay::replay(console, args),
        Command::Analyze(args) => analyze::analyze(console, args),
        Command::Anomalies(args) => anomalies::anomalies(console, args),
        Command::Validate(args) => validate::validate(console, args),
        Command::Calibrate(args) => calibrate::calibrate(console, args, matches),
        Command::Fit(args) => fit::fit(console, args),
        Command::InferP(args) => infer_p::infer_p(console, args),
        Command::Check(args) => check::check(console, args),
        Command::Baseline { command } => baseline::baseline(console, command),
        Command::Lesson(args) => lesson::lesson(console, args, output_of),
        Command::List { table: Some(table) } => list::list(console, *table),
        Command::List { table: None } => {
            list::tables(console);
            Ok(())
        }
        Command::Explain { word } => explain::explain(console, &word.join(" ")),
        Command::Schema => pages::schema(console),
        Command::New(args) => new::new(console, args),
        Command::Completions { shell } => pages::completions(console, *shell),
        Command::Man { output } => pages::man(console, output),
    }
}
