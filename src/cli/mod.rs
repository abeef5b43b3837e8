//! L12: the command line, with one file per subcommand. Only this layer uses files, environment, clock and terminal.

mod analyze;
mod anomalies;
pub mod args;
mod arguments;
mod atomic_file;
mod baseline;
mod calibrate;
mod calibrate_summary;
mod check;
mod command_line;
mod compare;
mod console;
mod diagram;
mod diff;
mod exit_code;
mod explain;
mod explore;
mod fit;
mod forecast;
mod git_history;
mod help;
mod idle_settings;
mod import;
mod infer_p;
mod input;
mod interrupt;
mod lesson;
mod list;
mod merge;
mod new;
mod optimal;
mod pages;
mod plan;
mod prices;
mod progress;
mod recording;
mod regular_file;
mod replay;
mod report;
mod run;
mod safe_output;
mod step;
mod sweep;
mod threads;
mod tour;
mod trace_format;
mod traces;
mod validate;
mod what_if;

use std::process::ExitCode;

use clap::{ArgMatches, FromArgMatches};

use crate::cli::args::Command;
use crate::cli::command_line::{AnyCommand, CommandLine, added};
use crate::cli::console::{CommandResult, Console};

pub use forecast::forecast_with;

#[doc(hidden)]
pub use crate::compat::paths::cli::*;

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
    let matches = command_line::definition().try_get_matches_from(arguments::all());
    let (cli, matches) = match matches.and_then(|matches| Ok((CommandLine::from_arg_matches(&matches)?, matches))) {
        Ok(parsed) => parsed,
        Err(error) => {
            return match console::usage(&error) {
                Ok(()) if error.use_stderr() => exit_code::USAGE,
                Ok(()) => exit_code::SUCCESS,
                Err(failure) => exit_code::from_failure(&failure),
            };
        }
    };
    let mut console = Console::new(&cli.global);
    console.plan = command_line::plan_options(&matches);
    let result = match &cli.command {
        None => tour::tour(&console),
        Some(AnyCommand::Forecast(args)) => forecast::forecast(&console, args),
        Some(AnyCommand::Released(command)) => dispatch(&console, command, &matches),
    };
    match result.and_then(|()| console.check_stdout()) {
        Ok(()) => exit_code::SUCCESS,
        Err(failure) => {
            console.error(&failure);
            exit_code::from_failure(&failure)
        }
    }
}

fn dispatch(console: &Console, command: &Command, matches: &ArgMatches) -> CommandResult {
    match command {
        Command::Run(args) => run::run(console, args, &added(matches)),
        Command::Sweep(args) => sweep::sweep(console, args),
        Command::Merge(args) => merge::merge(console, args),
        Command::Report(args) => report::report(console, args),
        Command::Compare(args) => compare::compare(console, args),
        Command::Diff(args) => diff::diff(console, args),
        Command::Optimal(args) => optimal::optimal(console, args),
        Command::Plan(args) => plan::plan(console, args, &added(matches)),
        Command::Explore(args) => explore::explore(console, args, &added(matches)),
        Command::Import(args) => import::import(console, args),
        Command::Replay(args) => replay::replay(console, args, &added(matches)),
        Command::Analyze(args) => analyze::analyze(console, args),
        Command::Anomalies(args) => anomalies::anomalies(console, args),
        Command::Validate(args) => validate::validate(console, args),
        Command::Calibrate(args) => calibrate::calibrate(console, args, matches),
        Command::Fit(args) => fit::fit(console, args),
        Command::InferP(args) => infer_p::infer_p(console, args),
        Command::Check(args) => check::check(console, args),
        Command::Baseline { command } => baseline::baseline(console, command),
        Command::Lesson(args) => lesson::lesson(console, args, &added(matches)),
        Command::List { table } => list::list(console, *table),
        Command::Explain { word } => explain::explain(console, &word.join(" ")),
        Command::Schema => pages::schema(console),
        Command::New { path, from } => new::new(console, path, from),
        Command::Completions { shell } => pages::completions(console, *shell),
        Command::Man { output } => pages::man(console, output),
    }
}
