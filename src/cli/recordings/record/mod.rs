//! `brooks record`: runs a program with hooks in its HTTP libraries, and writes its model calls to a file.
//!
//! `crate::launch` runs the program, and `crate::recorder` turns the events of its hooks into the file.

pub(super) mod launching;
pub(super) mod output;
mod reply_files;
pub(super) mod sizes;
mod steps;
pub(super) mod summary;
mod tools;

use std::ffi::OsString;
use std::io::{Error, ErrorKind};
use std::path::PathBuf;

use self::launching::CATALOGUE;
use self::output::{CALLS, OutputFile, shown};
use self::reply_files::ReplyFiles;
use self::sizes::Sizes;
use self::tools::ToolCounts;
use crate::cli::exit_code;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::launch::child::{self, Launcher};
use crate::launch::command::{RunClock, command_at, program_digest};
use crate::launch::{HookFolder, LaunchError, Received, ReplyReceiver};
use crate::recorder::{RecordedProgram, RecordedTotals, StepNames};

/// The exit codes with which a shell reports a command that it cannot run, or cannot find.
const CANNOT_RUN: u8 = 126;
const NOT_FOUND: u8 = 127;

#[derive(Debug, clap::Args)]
#[command(override_usage = "brooks record [-n SIZES] [-o FILE] [--replies FILE] -- COMMAND...", after_help = EXAMPLE)]
pub(in crate::cli) struct RecordCommand {
    /// Run the command once for each size, such as 2,4; see the example
    #[arg(short = 'n', long = "agents", value_name = "SIZES")]
    sizes: Option<Sizes>,
    /// File to write; an earlier recording is kept as FILE.1
    #[arg(short, long, value_name = "FILE", default_value = "run.jsonl")]
    output: PathBuf,
    /// Also keep the model's replies in this file, as text, for `brooks rehearse`
    #[arg(long, value_name = "FILE")]
    replies: Option<PathBuf>,
    /// Also keep the replies of this host, such as a search service; repeatable
    #[arg(long = "tool", value_name = "HOST", requires = "replies", value_parser = tools::parse_host)]
    tools: Vec<String>,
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

The recording holds times, tokens and the names of models and functions, but no
prompt, reply or key.";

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
    let file = OutputFile::new(args.output.clone(), &CALLS);
    file.check()?;
    let replies = args.replies.as_ref().map(|path| ReplyFiles::new(path, &args.output, &args.words)).transpose()?;

    let mut recording = Recording {
        console,
        args,
        launcher: Launcher::start(),
        runs: Vec::new(),
        step_names: StepNames::default(),
        file,
        replies,
        tool_counts: ToolCounts::new(&args.tools),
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
    /// True if the program failed or was interrupted.
    is_cut: bool,
    /// The result of saving the replies. After a failure, the calls must still be saved.
    saved_replies: CommandResult,
}

impl Run {
    /// Returns true if the hooks have written some of the calls, but not all.
    fn has_lost_calls(&self) -> bool {
        self.calls.hooks.loss.is_some() && !self.calls.is_empty()
    }
}

struct Recording<'a> {
    console: &'a Console,
    args: &'a RecordCommand,
    launcher: Launcher,
    /// The runs that go to the output.
    runs: Vec<RecordedProgram>,
    step_names: StepNames,
    file: OutputFile,
    replies: Option<ReplyFiles>,
    tool_counts: ToolCounts,
    /// The exit code of the latest run.
    program_code: &'a mut i32,
}

impl Recording<'_> {
    /// Records the only run, which is kept even if it is cut.
    fn record_alone(&mut self, size: Option<u32>) -> CommandResult {
        let run = self.run(size)?;
        if run.has_lost_calls() {
            return Err(self.end_at_incomplete_run(run)?);
        }
        if run.calls.is_empty() {
            run.saved_replies?;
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
            if run.has_lost_calls() {
                return Err(self.end_at_incomplete_run(run)?);
            }
            if run.is_cut {
                return Err(self.end_at_cut_run(size, run)?);
            }
            if run.calls.is_empty() {
                run.saved_replies?;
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
    fn end_at_cut_run(&self, size: u32, run: Run) -> Result<Failure, Failure> {
        let message = if child::is_interrupted() {
            format!("Interrupted at size {size}. {}", self.what_is_kept())
        } else {
            format!("The program failed at size {size}, with exit code {}. {}", self.program_code, self.what_is_kept())
        };
        let message = self.save_beside(run, message)?;
        Ok(if child::is_interrupted() { Failure::Interrupted(message) } else { Failure::Finding(message) })
    }

    /// Keeps a run that lacks calls out of the output, where it would pass for a cheap one.
    fn end_at_incomplete_run(&self, run: Run) -> Result<Failure, Failure> {
        let message = format!("some calls could not be recorded. {}", self.what_is_kept());
        self.save_beside(run, message).map(Failure::Usage)
    }

    /// Saves the calls of a run beside the output, and adds their place to the message.
    fn save_beside(&self, run: Run, mut message: String) -> Result<String, Failure> {
        let mut saved_calls = Ok(());
        if !run.calls.is_empty() {
            let mut file = OutputFile::new(output::cut_path(&self.args.output, &CALLS), &CALLS);
            saved_calls = file.save(&|out| run.calls.write(out));
            summary::print_earlier_files(self.console, &file);
            message = format!("{message} The calls of the unfinished run are in {}.", shown(&file.path));
        }
        both(saved_calls, run.saved_replies)?;
        Ok(message)
    }

    fn what_is_kept(&self) -> String {
        output::what_is_kept(&self.args.output, self.runs.len())
    }

    fn run(&mut self, size: Option<u32>) -> Result<Run, Failure> {
        let folder = HookFolder::create()?;
        let mut command = command_at(&self.args.words, size);
        folder.add_hooks_to(&mut command)?;
        let receiver = self
            .replies
            .as_ref()
            .map(|replies| ReplyReceiver::start(replies.salt(), &self.args.tools, CATALOGUE.read_usage, &mut command));
        let receiver = receiver.transpose()?;

        let clock = RunClock::start();
        match self.launcher.run(&mut command, folder.path()) {
            Ok(code) => *self.program_code = code,
            Err(error) => {
                let program = PathBuf::from(command.get_program());
                let is_missing = error.kind() == ErrorKind::NotFound && !program.is_file();
                *self.program_code = i32::from(if is_missing { NOT_FOUND } else { CANNOT_RUN });
                return Err(LaunchError::CannotStart { program, error }.into());
            }
        }
        // A cut run gets no size, so that it never counts as a fast run.
        let is_cut = *self.program_code != 0 || child::is_interrupted();
        let mut label = clock.stop(if is_cut { None } else { size });
        label.program = label.size.map(|size| program_digest(&self.args.words, size).value());
        label.exit_code = *self.program_code;
        label.is_interrupted = child::is_interrupted();

        let exchanges = receiver.map_or_default(ReplyReceiver::finish);
        let mut calls = match folder.read(CATALOGUE) {
            Ok(calls) => calls,
            Err(failure) => {
                let is_cut = true;
                self.save_replies(None, None, exchanges, is_cut)?;
                return Err(failure.into());
            }
        };
        calls.label = Some(label);
        calls.name_steps(&mut self.step_names);
        // Otherwise `check` would judge the earlier recording in place of this run.
        if (is_cut || calls.is_empty() || calls.hooks.loss.is_some())
            && let Err(error) = self.file.set_aside()
        {
            self.console.note(&format!("{} could not be moved aside: {error}", shown(&self.file.path)));
        }
        for note in summary::notes_on_hooks(&calls.hooks).into_iter().chain(summary::note_on_unseen(&calls.hooks)) {
            self.console.tell(note);
        }
        let saved_replies = self.save_replies(label.size, Some(&calls), exchanges, is_cut);
        Ok(Run { calls, is_cut, saved_replies })
    }

    fn save_replies(
        &mut self,
        size: Option<u32>,
        calls: Option<&RecordedProgram>,
        exchanges: Received,
        is_cut: bool,
    ) -> CommandResult {
        let Some(replies) = &mut self.replies else { return Ok(()) };
        let totals = calls.map_or_default(RecordedProgram::totals);
        let places = calls.map_or_default(RecordedProgram::places);
        self.tool_counts.add(&exchanges.tools);
        let received = exchanges.calls.iter().filter(|exchange| exchange.is_success()).count();
        let missing = (totals.calls - totals.failed).saturating_sub(received);
        if missing > 0 {
            self.console.tell(summary::note_on_missing_replies(missing));
        }
        replies.add_run(size, &totals, &places, exchanges, is_cut)
    }

    /// Saves the output after each run, because the next one may crash the machine.
    fn keep(&mut self, run: Run) -> CommandResult {
        self.runs.push(run.calls);
        let saved_calls = self.file.save(&|out| self.runs.iter().try_for_each(|calls| calls.write(out)));
        both(saved_calls, run.saved_replies)
    }

    /// Prints the summary of the runs that were kept, and says where all files are.
    fn finish(self, is_complete: bool) -> CommandResult {
        let totals: Vec<RecordedTotals> = self.runs.iter().map(RecordedProgram::totals).collect();
        // The summary reads the file again, which should not add to the memory in use.
        drop(self.runs);
        let run_count = totals.len();
        let has_answers = totals.iter().any(|run| run.failed < run.calls);
        let has_all_calls = totals.iter().all(|run| run.unseen.is_empty());
        if is_complete {
            summary::print(self.console, &self.args.output, totals.clone());
            self.tool_counts.print(self.console, &totals);
        }
        summary::print_earlier_files(self.console, &self.file);
        let result = self.replies.map_or(Ok(()), |replies| replies.finish(self.console, has_all_calls));
        if is_complete && has_answers && has_all_calls {
            summary::print_sweep_hint(self.console, &self.args.output, run_count);
        }
        result
    }
}

/// Joins the results of saving the calls and the replies, so that the error names every file that was rescued.
fn both(calls: CommandResult, replies: CommandResult) -> CommandResult {
    let second = match &replies {
        Err(Failure::Io { path, error }) => format!("{}: {error}", shown(path)),
        Err(Failure::Usage(message)) => message.clone(),
        _ => return calls.and(replies),
    };
    match calls {
        Err(Failure::Io { path, error }) => {
            Err(Failure::Io { path, error: Error::new(error.kind(), format!("{error}\n{second}")) })
        }
        Err(Failure::Usage(message)) => Err(Failure::Usage(format!("{message}\n{second}"))),
        calls => calls.and(replies),
    }
}
