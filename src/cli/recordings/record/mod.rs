//! `brooks record`: runs a program with hooks in its HTTP libraries, and writes its model calls to a file.
//!
//! The hooks for Python and Node are in `hooks`. `trace::recorder` turns their events into the file.

mod child;
mod hook_folder;
mod output;
mod summary;

use std::ffi::OsString;
use std::io::{Error, ErrorKind};
use std::path::{Path, PathBuf};
use std::process::Command;

use self::hook_folder::HookFolder;
use crate::cli::exit_code;
use crate::cli::terminal::console::{CommandResult, Console, Failure};

/// The exit codes with which a shell reports a command that it cannot run, or cannot find.
const CANNOT_RUN: u8 = 126;
const NOT_FOUND: u8 = 127;

#[derive(Debug, clap::Args)]
#[command(override_usage = "brooks record [-o FILE] -- COMMAND...", after_help = EXAMPLE)]
pub(in crate::cli) struct RecordCommand {
    /// File to write; only an earlier recording is replaced
    #[arg(short, long, value_name = "FILE", default_value = "run.jsonl")]
    output: PathBuf,
    /// The command that starts the program, with its arguments
    #[arg(required = true, trailing_var_arg = true, value_name = "COMMAND")]
    words: Vec<OsString>,
}

const EXAMPLE: &str = "\
Example:
  brooks record -- python job.py
  brooks sweep run.jsonl

The file holds times, tokens and model names, but no prompt, reply or key.";

/// Records a program and returns its exit code. If the program succeeds but the recording fails, the exit code is that
/// of the failure.
///
/// Call this before any thread starts. Another thread could take a signal that is meant for the program.
pub(in crate::cli) fn record(console: &Console, args: &RecordCommand) -> u8 {
    let mut program_code = 0;
    let result = run_and_save(console, args, &mut program_code);
    if let Err(failure) = &result {
        console.error(failure);
    }

    match result {
        Err(failure) if program_code == 0 => exit_code::from_failure(&failure),
        // Only Windows has larger exit codes.
        _ => u8::try_from(program_code).unwrap_or_else(|_| std::process::exit(program_code)),
    }
}

fn run_and_save(console: &Console, args: &RecordCommand, program_code: &mut i32) -> CommandResult {
    output::check(&args.output)?;
    let folder = HookFolder::create()?;

    let program = Path::new(&args.words[0]);
    let mut command = Command::new(program);
    command.args(&args.words[1..]);
    folder.add_hooks_to(&mut command)?;
    match child::run(&mut command, folder.path()) {
        Ok(code) => *program_code = code,
        Err(error) => {
            let is_missing = error.kind() == ErrorKind::NotFound && !program.is_file();
            *program_code = i32::from(if is_missing { NOT_FOUND } else { CANNOT_RUN });
            return Err(cannot_start(program, &error));
        }
    }

    let recorded = folder.read()?;
    drop(folder);
    for note in summary::notes_on_hooks(&recorded.hooks) {
        console.tell(note);
    }
    if recorded.is_empty() {
        return Err(Failure::Usage(summary::nothing_recorded(&args.output, &recorded.hooks)));
    }

    output::save(&args.output, &recorded)?;
    let totals = recorded.totals();
    // The summary reads the file again, which should not add to the memory in use.
    drop(recorded);
    summary::print(console, &args.output, &totals);
    Ok(())
}

fn cannot_start(program: &Path, error: &Error) -> Failure {
    let reason = if program.is_file() {
        "cannot run this file; a script needs its interpreter, as in `brooks record -- python job.py`".to_owned()
    } else if error.kind() == ErrorKind::NotFound {
        "command not found".to_owned()
    } else {
        error.to_string()
    };
    Failure::Io { path: program.to_owned(), error: Error::other(reason) }
}
