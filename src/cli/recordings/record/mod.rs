//! `brooks record`: runs a program with hooks in its HTTP libraries, and writes its model calls to a file.
//!
//! The hooks for Python and Node are in `hooks`. `trace::recorder` turns their events into the file. `brooks rehearse`
//! shares the hooks, and the modules that are visible to it.

mod child;
pub(super) mod hook_folder;
pub(super) mod launch;
pub(super) mod local_server;
pub(super) mod output;
pub(super) mod replies;
pub(super) mod summary;

use std::ffi::OsString;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use self::child::Launcher;
use self::hook_folder::{HookFolder, random_name};
use self::launch::{RunClock, Sizes};
use self::output::shown;
use self::replies::{KEY_VARIABLES, ReplyReceiver};
use crate::cli::exit_code;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::trace::recorder::{RecordedProgram, RecordedTotals};
use crate::trace::rehearsal::{Exchange, ReplyCollector};

/// The exit codes with which a shell reports a command that it cannot run, or cannot find.
const CANNOT_RUN: u8 = 126;
const NOT_FOUND: u8 = 127;

#[derive(Debug, clap::Args)]
#[command(override_usage = "brooks record [-n SIZES] [-o FILE] [--replies FILE] -- COMMAND...", after_help = EXAMPLE)]
pub(in crate::cli) struct RecordCommand {
    /// Run the command once for each size, such as 2,4; see the example
    #[arg(short = 'n', long = "agents", value_name = "SIZES")]
    sizes: Option<Sizes>,
    /// File to write; only an earlier recording is replaced
    #[arg(short, long, value_name = "FILE", default_value = "run.jsonl")]
    output: PathBuf,
    /// Also keep the model's replies in this file, as text, for `brooks rehearse`
    #[arg(long, value_name = "FILE")]
    replies: Option<PathBuf>,
    /// The command that starts the program, with its arguments
    #[arg(required = true, trailing_var_arg = true, value_name = "COMMAND")]
    words: Vec<OsString>,
}

/// clap would turn `{n}` into a line break. An empty style prevents that, and is not shown.
const EXAMPLE: &str = "\
Examples:
  brooks record -- python job.py
  brooks record -n 2,4 -- python team.py {n\x1b[0m}
  brooks sweep run.jsonl

The recording holds times, tokens and model names, but no prompt, reply or key.";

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
    if let Some(sizes) = &args.sizes {
        sizes.check_placeholder(&args.words)?;
    }
    output::check(&args.output)?;
    if let Some(path) = &args.replies {
        output::check_replies(path, &args.output)?;
    }

    let mut recording = Recording {
        console,
        args,
        launcher: Launcher::start(),
        runs: Vec::new(),
        replies: args.replies.as_ref().map(|_| ReplyCollector::new(random_name() + &random_name())),
        program_code,
    };
    let result = match args.sizes.as_ref().map(|sizes| sizes.0.as_slice()) {
        None => recording.record_alone(None),
        Some(&[size]) => recording.record_alone(Some(size)),
        Some(sizes) => recording.record_series(sizes),
    };
    let finished = recording.finish(result.is_ok());
    result.and(finished)
}

/// One run of the command.
struct Run {
    calls: RecordedProgram,
    exchanges: Vec<Exchange>,
    /// True if the program failed or was interrupted.
    is_cut: bool,
}

struct Recording<'a> {
    console: &'a Console,
    args: &'a RecordCommand,
    launcher: Launcher,
    /// The runs that go to the output.
    runs: Vec<RecordedProgram>,
    replies: Option<ReplyCollector>,
    /// The exit code of the latest run.
    program_code: &'a mut i32,
}

impl Recording<'_> {
    /// Records the only run, which is kept even if it is cut.
    fn record_alone(&mut self, size: Option<u32>) -> CommandResult {
        let run = self.run(size)?;
        if run.calls.is_empty() {
            return Err(Failure::Usage(summary::nothing_recorded(&self.args.output, &run.calls.hooks)));
        }
        if run.is_cut && size.is_some() {
            self.console.note("the run did not finish, so it is saved without its size and cannot be part of a series");
        }
        self.keep(run)
    }

    fn record_series(&mut self, sizes: &[u32]) -> CommandResult {
        for &size in sizes {
            if child::is_interrupted() {
                return Err(Failure::Interrupted(format!("Interrupted before size {size}. {}", self.what_is_kept())));
            }
            let run = self.run(Some(size))?;
            if run.is_cut {
                return Err(self.end_at_cut_run(size, run.calls)?);
            }
            if run.calls.is_empty() {
                let cause = summary::cause_of_no_calls(&run.calls.hooks);
                let kept = self.what_is_kept();
                return Err(Failure::Usage(format!("no model calls were recorded at size {size}. {kept}\n{cause}")));
            }
            summary::print_run(self.console, size, &run.calls.totals());
            self.keep(run)?;
        }
        Ok(())
    }

    /// Saves the calls of a cut run beside the series, and returns the failure to end with.
    fn end_at_cut_run(&self, size: u32, calls: RecordedProgram) -> Result<Failure, Failure> {
        let mut message = if child::is_interrupted() {
            format!("Interrupted at size {size}. {}", self.what_is_kept())
        } else {
            format!("The program failed at size {size}, with exit code {}. {}", self.program_code, self.what_is_kept())
        };
        if !calls.is_empty() {
            let path = output::cut_path(&self.args.output);
            output::save(&path, &[calls])?;
            message = format!("{message} The calls of the unfinished run are in {}.", shown(&path));
        }
        Ok(if child::is_interrupted() { Failure::Interrupted(message) } else { Failure::Finding(message) })
    }

    fn what_is_kept(&self) -> String {
        output::what_is_kept(&self.args.output, self.runs.len())
    }

    fn run(&mut self, size: Option<u32>) -> Result<Run, Failure> {
        let folder = HookFolder::create()?;
        let mut command = launch::command_at(&self.args.words, size);
        folder.add_hooks_to(&mut command)?;
        let receiver = self.replies.as_ref().map(|replies| ReplyReceiver::start(replies.salt(), &mut command));
        let receiver = receiver.transpose()?;

        let clock = RunClock::start();
        match self.launcher.run(&mut command, folder.path()) {
            Ok(code) => *self.program_code = code,
            Err(error) => {
                let program = Path::new(command.get_program());
                let is_missing = error.kind() == ErrorKind::NotFound && !program.is_file();
                *self.program_code = i32::from(if is_missing { NOT_FOUND } else { CANNOT_RUN });
                return Err(launch::cannot_start(program, &error));
            }
        }
        // A cut run gets no size, so that it never counts as a fast run.
        let is_cut = *self.program_code != 0 || child::is_interrupted();
        let label = clock.stop(if is_cut { None } else { size });

        let exchanges = receiver.map(ReplyReceiver::finish).unwrap_or_default();
        let mut calls = folder.read()?;
        calls.label = Some(label);
        for note in summary::notes_on_hooks(&calls.hooks) {
            self.console.tell(note);
        }
        Ok(Run { calls, exchanges, is_cut })
    }

    /// Saves the output after each run, because the next one may crash the machine.
    fn keep(&mut self, run: Run) -> CommandResult {
        if let Some(replies) = &mut self.replies {
            let totals = run.calls.totals();
            let received = run.exchanges.iter().filter(|exchange| exchange.is_success()).count();
            let missing = (totals.calls - totals.failed).saturating_sub(received);
            if missing > 0 {
                self.console.tell(summary::note_on_missing_replies(missing));
            }
            replies.add_run(run.calls.label.and_then(|label| label.size), &totals, run.exchanges);
        }
        self.runs.push(run.calls);
        output::save(&self.args.output, &self.runs).inspect_err(|_| self.runs.clear())
    }

    /// Prints the summary of the runs that were kept, and saves their replies.
    fn finish(self, is_complete: bool) -> CommandResult {
        let totals: Vec<RecordedTotals> = self.runs.iter().map(RecordedProgram::totals).collect();
        // The summary reads the file again, which should not add to the memory in use.
        drop(self.runs);
        if is_complete {
            summary::print(self.console, &self.args.output, totals);
        }

        let (Some(path), Some(replies)) = (&self.args.replies, self.replies) else { return Ok(()) };
        let file = replies.finish(&KEY_VARIABLES);
        if file.replies().is_empty() {
            return Err(Failure::Usage(format!("no reply could be kept. {}", output::what_is_kept(path, 0))));
        }
        output::save_replies(path, &file)?;
        summary::print_kept_replies(self.console, path, file.replies().len());
        Ok(())
    }
}
