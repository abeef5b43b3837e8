//! `brooks rehearse`: runs a program at several sizes, and answers its model calls from a file of replies.
//!
//! The hooks of `brooks record` send each call to the server in `stand_in`, and record it as usual. The result is a
//! series, which is printed as `brooks sweep` prints it.

mod distrust;
mod http;
mod process;
mod stand_in;

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::io::BufReader;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Arc, Mutex};

use self::distrust::Distrust;
use self::process::Process;
use self::stand_in::{Replies, StandIn};
use crate::cli::args::{PageArgs, PriceArgs, file_of};
use crate::cli::atomic_file;
use crate::cli::input::prices::Billing;
use crate::cli::input::regular_file;
use crate::cli::recordings::record::hook_folder::HookFolder;
use crate::cli::recordings::record::launch::{self, RunClock, Sizes};
use crate::cli::recordings::record::output::{self, shown};
use crate::cli::recordings::record::replies::KEY_VARIABLES;
use crate::cli::recordings::record::summary;
use crate::cli::scaling::sweep::series::{self, SeriesFiles};
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::cli::terminal::interrupt;
use crate::cli::terminal::progress::Progress;
use crate::experiment::scenario_notes::NO_EFFECT;
use crate::problem::{Note, first_few, one_line, plural};
use crate::report::render::number;
use crate::scenario::MinuteLimits;
use crate::trace::recorder::RecordedProgram;
use crate::trace::rehearsal::{ReplyFile, ReplyFileError, TypedLimits};

const DUMMY_KEY: &str = "brooks-rehearsal";
/// Clients read these in either case.
const PROXY_VARIABLES: [&str; 3] = ["http_proxy", "https_proxy", "all_proxy"];
const MAX_NAMED_HOSTS: usize = 3;
/// Replies are late if they take this share longer than planned, and this many seconds longer on average.
const LATE_SHARE: f64 = 0.15;
const LATE_SECONDS: f64 = 0.1;

#[derive(Debug, clap::Args)]
#[command(override_usage = "brooks rehearse FILE -n SIZES [OPTIONS] -- COMMAND...", after_help = EXAMPLE)]
pub(in crate::cli) struct RehearseCommand {
    /// The replies that `brooks record --replies` has kept
    #[arg(value_name = "FILE")]
    replies: PathBuf,
    /// Run the command once for each size, such as 2,4,8
    #[arg(short = 'n', long = "agents", value_name = "SIZES")]
    sizes: Sizes,
    /// File for the calls; only an earlier recording is replaced
    #[arg(short, long, value_name = "FILE", default_value = "rehearsal.jsonl")]
    output: PathBuf,
    /// Run this shell command before each size, for example to clear a cache
    #[arg(long, value_name = "COMMAND")]
    prepare: Option<String>,
    /// Replace the provider's stated limits: 50 for requests a minute, requests=50,tokens=450k, or none
    #[arg(long, value_name = "LIMITS", value_parser = parse_limits)]
    rate_limit: Option<TypedLimits>,
    /// Let the program's tools connect to other machines
    #[arg(long)]
    allow_network: bool,
    /// Print only what the screen shows, with --format csv or json
    #[arg(long)]
    brief: bool,
    #[command(flatten)]
    page: PageArgs,
    /// Write a chart of the time and the cost at each size
    #[arg(long, value_name = "FILE.svg", value_parser = file_of(&["svg"]))]
    svg: Option<PathBuf>,
    #[command(flatten)]
    prices: PriceArgs,
    /// The command that starts the program, with its arguments
    #[arg(required = true, last = true, value_name = "COMMAND")]
    words: Vec<OsString>,
}

/// clap would turn `{n}` into a line break. An empty style prevents that, and is not shown.
const EXAMPLE: &str = "\
Example:
  brooks record --replies team.replies -- python team.py 4
  brooks rehearse team.replies -n 2,4,8 -- python team.py {n\x1b[0m}

The program really runs, in real time, and its tools act. -v shows its output.
Its model calls are redirected, and other connections beyond this machine are
refused. This cannot stop curl, other languages or python -I. A gateway on this
machine, or --allow-network, lets through unrecorded calls, such as for images.";

fn parse_limits(text: &str) -> Result<TypedLimits, String> {
    let mut limits = TypedLimits::default();
    if text == "none" {
        return Ok(limits);
    }
    for (key, value, typed) in text.parse::<MinuteLimits>()?.settings() {
        let key = if key == MinuteLimits::CONCURRENT { "concurrent" } else { key };
        limits.set(key, &value).ok_or_else(|| format!("a rehearsal cannot enforce {typed}"))?;
    }
    Ok(limits)
}

pub(in crate::cli) fn rehearse(console: &Console, args: &RehearseCommand) -> CommandResult {
    args.sizes.check_placeholder(&args.words)?;
    let replies = Arc::new(open_replies(&args.replies)?);
    atomic_file::refuse_input(&args.output)?;
    output::check(&args.output)?;
    // A bad file of prices should not be found only after the runs.
    Billing::new(&args.prices)?;

    interrupt::listen();
    console.status(
        "The program really runs: its tools act, and its files and caches get replies that may belong to other prompts.",
    );
    let progress = Progress::by_sizes(console, args.sizes.0.len());
    let rehearsal = Rehearsal { console, args, replies, progress };
    let mut runs = Vec::new();
    let mut failures = Vec::new();
    for (done, &size) in args.sizes.0.iter().enumerate() {
        rehearsal.progress.start_size(done, size);
        match rehearsal.run(size)? {
            Outcome::Finished(calls) => {
                runs.push(*calls);
                output::save(&args.output, &runs)?;
            }
            Outcome::Distrusted(reason) => failures.push(reason.describe(size, &rehearsal.replies.index)),
            Outcome::Interrupted => {
                rehearsal.progress.finish();
                failures
                    .push(format!("Interrupted at size {size}. {}", output::what_is_kept(&args.output, runs.len())));
                return Err(Failure::Interrupted(failures.join("\n")));
            }
        }
    }
    rehearsal.progress.finish();

    if runs.is_empty() {
        failures.push(output::what_is_kept(&args.output, 0));
    } else {
        drop(runs);
        print_series(console, args)?;
    }
    if failures.is_empty() { Ok(()) } else { Err(Failure::Finding(failures.join("\n"))) }
}

fn print_series(console: &Console, args: &RehearseCommand) -> CommandResult {
    if args.brief {
        console.make_brief();
        if console.is_prose() {
            console.tell_later([Note::new(NO_EFFECT, "--brief has no effect without --format csv or --format json")]);
        }
    }
    let files = SeriesFiles { page: args.page.html.as_deref(), figure: args.svg.as_deref(), folder: None };
    series::print(console, &args.output, &args.prices, files)?;
    console.status(&format!("The calls are in {}.", shown(&args.output)));
    Ok(())
}

fn open_replies(path: &Path) -> Result<Replies, Failure> {
    let io_failure = |error| Failure::Io { path: path.to_owned(), error };
    // The bodies are read again later.
    if !path.metadata().map_err(io_failure)?.is_file() {
        return Err(Failure::Usage(format!("{}: the replies must be in a regular file", shown(path))));
    }

    let file = regular_file::open(path).map_err(io_failure)?;
    match ReplyFile::read(&mut BufReader::new(&file)) {
        Ok(index) => Ok(Replies { index, file: Mutex::new(file) }),
        Err(ReplyFileError::Io(error)) => Err(io_failure(error)),
        Err(error) => Err(Failure::Usage(format!(
            "{}: {error}. To record the replies: brooks record --replies FILE -- COMMAND",
            shown(path)
        ))),
    }
}

enum Outcome {
    Finished(Box<RecordedProgram>),
    Distrusted(Distrust),
    Interrupted,
}

struct Rehearsal<'a> {
    console: &'a Console,
    args: &'a RehearseCommand,
    replies: Arc<Replies>,
    progress: Progress,
}

impl Rehearsal<'_> {
    fn run(&self, size: u32) -> Result<Outcome, Failure> {
        if let Some(line) = &self.args.prepare {
            let (code, process) = self.run_to_end(process::in_shell(&launch::with_size(line, size)), &|| false)?;
            let last_lines = process.into_last_lines();
            if let Some(code) = code.filter(|&code| code != 0) {
                return Ok(Outcome::Distrusted(Distrust::PreparationFailed { code, last_lines }));
            }
        }
        if interrupt::is_requested() {
            return Ok(Outcome::Interrupted);
        }

        let folder = HookFolder::create()?;
        let stand_in = StandIn::start(&self.replies, size, self.args.rate_limit.clone())
            .map_err(|error| Failure::Io { path: "127.0.0.1".into(), error })?;
        let mut command = launch::command_at(&self.args.words, Some(size));
        folder.add_hooks_to(&mut command)?;
        self.isolate(&mut command, &stand_in);

        let clock = RunClock::start();
        let (code, process) = self.run_to_end(command, &|| {
            self.progress.count_calls(size, stand_in.answered());
            stand_in.fault().is_some()
        })?;
        let mut label = clock.stop(Some(size));
        label.recorded_peak = self.replies.index.peak_of_other_sizes(size);
        let last_lines = process.into_last_lines();

        let mut calls = folder.read()?;
        calls.label = Some(label);
        for note in
            summary::notes_on_hooks(&calls.hooks).into_iter().chain(note_on_refusals(size, &calls.hooks.refused))
        {
            self.console.tell(note);
        }

        let seconds = [stand_in.planned_seconds(), calls.rehearsed_seconds()];
        if let Some(note) = note_on_late_replies(size, stand_in.answered(), seconds) {
            self.console.tell(note);
        }

        let distrust = match (code, stand_in.fault()) {
            (_, Some(fault)) => Some(Distrust::Stopped(fault)),
            (None, None) => return Ok(Outcome::Interrupted),
            (Some(0), None) => Distrust::of_calls(&calls, stand_in.answered(), &self.replies.index, size),
            (Some(code), None) => {
                Some(Distrust::ProgramFailed { code, last_lines, rate_limited: calls.rate_limited() })
            }
        };
        Ok(distrust.map_or_else(|| Outcome::Finished(Box::new(calls)), Outcome::Distrusted))
    }

    /// Returns the exit code, unless the command was stopped by `must_stop` or by Ctrl-C.
    fn run_to_end(
        &self,
        command: Command,
        must_stop: &dyn Fn() -> bool,
    ) -> Result<(Option<i32>, Process<'_>), Failure> {
        let program = PathBuf::from(command.get_program());
        let mut process =
            Process::start(self.console, command).map_err(|error| launch::cannot_start(&program, &error))?;
        let code = process.wait(&|| must_stop() || interrupt::is_requested());
        Ok((code.map_err(|error| Failure::Io { path: program, error })?, process))
    }

    /// Tells the hooks where the stand-in is, and takes the keys and the proxies away.
    fn isolate(&self, command: &mut Command, stand_in: &StandIn) {
        command.env("BROOKS_STAND_IN", stand_in.server.variable());
        if !self.args.allow_network {
            command.env("BROOKS_OFFLINE", "1");
        }

        // A program may choose its provider by the keys that it finds.
        for name in KEY_VARIABLES {
            if self.replies.index.had_variable(name) {
                command.env(name, DUMMY_KEY);
            } else {
                command.env_remove(name);
            }
        }
        for (name, _) in std::env::vars_os() {
            if PROXY_VARIABLES.iter().any(|proxy| name.eq_ignore_ascii_case(proxy)) {
                command.env_remove(name);
            }
        }
    }
}

/// Compares the summed times of the calls with those that the stand-in had planned.
fn note_on_late_replies(size: u32, calls: usize, [planned, measured]: [f64; 2]) -> Option<Note> {
    let delay = measured - planned;
    if calls == 0 || delay <= (LATE_SHARE * planned).max(LATE_SECONDS * calls as f64) {
        return None;
    }
    let [planned, measured] = [planned, measured].map(|seconds| number::seconds(seconds / calls as f64));
    let text = format!(
        "at size {size}, a call took {measured} instead of the recorded {planned}. The machine may have been busy, so \
         that this size seems too slow"
    );
    Some(Note::warning("rehearsal", text))
}

fn note_on_refusals(size: u32, refused: &BTreeMap<String, usize>) -> Option<Note> {
    if refused.is_empty() {
        return None;
    }
    let connections = plural(refused.values().sum::<usize>(), "connection");
    let hosts = first_few(refused.keys().map(|host| one_line(host).into_owned()), MAX_NAMED_HOSTS).join(", ");
    let text = format!(
        "at size {size}, refused {connections} to {hosts}. If the program's tools need the network, add --allow-network"
    );
    Some(Note::warning("rehearsal", text))
}

#[cfg(test)]
mod tests {
    use super::note_on_late_replies;

    #[test]
    fn replies_are_late_only_beyond_both_limits() {
        for (seconds, is_late) in [([10.0, 12.0], true), ([10.0, 11.2], false), ([1.0, 1.9], false)] {
            assert_eq!(note_on_late_replies(8, 10, seconds).is_some(), is_late, "{seconds:?}");
        }
    }
}
