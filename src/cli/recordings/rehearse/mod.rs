//! `brooks rehearse`: runs a program at several sizes and settings, and answers its model calls from a file of replies.
//!
//! `crate::runner` makes the runs. The result is a series, which is printed as `brooks sweep` prints it.
//!
//! | job | module |
//! |---|---|
//! | which runs to make | `grid` |
//! | show their progress, and collect their results | `listener`, `output` |
//! | say why a run has no result | `distrust`, `no_reply`, `steering` |
//! | word the other remarks | `clock`, `remarks` |
//! | search for weaknesses instead, with `--faults` | `faults` |

mod clock;
mod distrust;
mod faults;
mod grid;
mod listener;
mod no_reply;
mod output;
mod remarks;
mod steering;

use std::ffi::OsString;
use std::io::BufReader;
use std::num::NonZero;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::Instant;

use serde_json::json;

use self::clock::ClockChoice;
use self::faults::{FaultArgs, FaultSearch};
use self::grid::GridArgs;
use self::listener::Listener;
use self::output::Output;
use crate::cli::args::{Format, PageArgs, PriceArgs, file_of, threads};
use crate::cli::input::prices::Billing;
use crate::cli::input::regular_file;
use crate::cli::recordings::record::launching::CATALOGUE;
use crate::cli::recordings::record::output::{shown, what_is_kept};
use crate::cli::scaling::sweep::series::{self, SeriesFiles};
use crate::cli::terminal::console::{CommandResult, Console, Failure, command};
use crate::cli::terminal::interrupt;
use crate::commands::SeriesOptions;
use crate::experiment::scenario_notes::NO_EFFECT;
use crate::launch::LaunchError;
use crate::prediction::series::SeriesCurves;
use crate::problem::Note;
use crate::replies::{ReplyFile, ReplyFileError};
use crate::report::sweeps::measured_series::{MissingRun, missing};
use crate::runner::{CopyPlan, Rehearsal, Routes, Settings};
use crate::stand_in::Replies;

#[derive(Debug, clap::Args)]
#[command(override_usage = "brooks rehearse FILE [-n SIZES] [OPTIONS] -- COMMAND...", after_help = EXAMPLE)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag of its own")]
pub(in crate::cli) struct RehearseCommand {
    /// The replies that `brooks record --replies` has kept
    #[arg(value_name = "FILE")]
    replies: PathBuf,
    /// File for the calls; only an earlier rehearsal is replaced
    #[arg(short, long, value_name = "FILE", default_value = "rehearsal.jsonl")]
    output: PathBuf,
    /// Run this shell command before each run, for example to clear a cache
    #[arg(long, value_name = "COMMAND")]
    prepare: Option<String>,
    /// Choose a team that finishes within this time: 45s, 19m. Exits with 1 if none does
    #[arg(long, value_name = "TIME")]
    deadline: Option<String>,
    /// Choose a team whose run costs at most this: 0.10usd or 200ktokens. Exits with 1 if none does
    #[arg(long, value_name = "COST")]
    budget: Option<String>,
    /// Price the same tokens for another model; the replies and their times stay
    #[arg(long, value_name = "NAME")]
    model: Option<String>,
    /// Whether the program's clock jumps over its waits
    #[arg(long, value_enum, default_value_t = ClockChoice::Auto)]
    clock: ClockChoice,
    /// Let the program's tools connect to other machines, except model providers
    #[arg(long)]
    allow_network: bool,
    /// Run in the working folder itself, instead of a fresh copy for each run
    #[arg(long)]
    in_place: bool,
    /// Let the program change this real file or folder; repeatable
    #[arg(long, value_name = "PATH")]
    allow_write: Vec<PathBuf>,
    /// Most runs at once; only exact runs share the cores [default: all cores, or 1 with -v]
    #[arg(short, long, value_parser = threads)]
    threads: Option<usize>,
    /// Make every run twice, and name the first call that differs. Exits with 1 if one does
    #[arg(long)]
    verify: bool,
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
    #[command(flatten)]
    grid: GridArgs,
    #[command(flatten)]
    faults: FaultArgs,
}

impl RehearseCommand {
    fn series_options(&self) -> SeriesOptions {
        SeriesOptions { deadline: self.deadline.clone(), budget: self.budget.clone(), model: self.model.clone() }
    }

    /// Returns what the runs share. It also plans the copy of the working folder.
    fn settings(&self, console: &Console, replies: &Arc<Replies>) -> Result<Settings, Failure> {
        let routes = self.allow_network.then(Routes::from_environment).transpose();
        // The output of several programs at once would be unreadable.
        let cores = if console.verbose { 1 } else { std::thread::available_parallelism().map_or(1, NonZero::get) };
        Ok(Settings {
            routes: routes.map_err(|error| Failure::Usage(error.to_string()))?,
            copy_plan: plan_copy(console, self)?,
            words: self.words.clone(),
            program: self.grid.program(&self.words),
            has_sizes: self.grid.has_sizes(),
            prepare: self.prepare.clone(),
            replies: Arc::clone(replies),
            catalogue: CATALOGUE,
            jumps: self.clock.jumps(),
            threads: self.threads.unwrap_or(cores),
            verifies: self.verify,
            is_interrupted: interrupt::is_requested,
        })
    }
}

/// clap would turn `{n}` into a line break. An empty style prevents that, and is not shown.
const EXAMPLE: &str = "\
Examples:
  brooks record --replies team.replies -- python team.py 4
  brooks rehearse team.replies -n 2,4,8 -- python team.py {n\x1b[0m}
  brooks rehearse team.replies -n 1..32 --axis rounds=1,2,4 -- python team.py {n\x1b[0m} {rounds}
  brooks rehearse team.replies --faults all -- python team.py 4

The program really runs, and its tools act. -v shows its output. On Linux, its
clock skips the waits, and one seed gives one result.
It runs in a copy of the working folder, with dummy keys. Its model calls are
redirected, and other connections beyond this machine are refused.";

pub(in crate::cli) fn rehearse(console: &Console, args: &RehearseCommand) -> CommandResult {
    if let Some(selection) = args.faults.selection() {
        let replies = load_replies(console, &args.replies)?;
        let search = FaultSearch {
            selection,
            file: &replies.index,
            grid: &args.grid,
            words: &args.words,
            prepare: args.prepare.as_deref(),
            prices: &args.prices,
            page: args.page.html.as_deref(),
        };
        return search.run(console, &|| args.settings(console, &replies));
    }
    let mut output = Output::claim(&args.output)?;
    let result = rehearse_to(console, args, &mut output);
    if let Some(path) = output.moved_rehearsal() {
        console.status(&format!("The earlier rehearsal was moved to {}, so that no check reads it.", shown(path)));
    }
    result
}

fn rehearse_to(console: &Console, args: &RehearseCommand, output: &mut Output<'_>) -> CommandResult {
    let combinations = args.grid.combinations(&args.words, args.prepare.as_deref(), console.seed)?;
    let replies = load_replies(console, &args.replies)?;
    // Bad limits and prices should not be found only after the runs.
    args.series_options().limits()?;
    let prices = Billing::new(&args.prices)?.table;
    if let Some(model) = &args.model {
        SeriesCurves::check_model(model, &prices)?;
    }

    let started = Instant::now();
    let mut rehearsal = Rehearsal::new(args.settings(console, &replies)?);
    let mut listener = Listener::new(console, &replies.index, output, combinations.len());
    let result = interrupt::deferred(|| {
        let result = rehearsal.run_all(&combinations, &mut |event| listener.handle(event));
        listener.finish(&args.output, result)
    });

    let mut failures = result?;
    if output.runs.is_empty() {
        failures.push(what_is_kept(&args.output, 0));
        if console.format == Format::Json {
            console.print_document(None, &command(), json!({ "no_result": missing::to_json(&output.missing) }));
        }
        if let Some(path) = &args.page.html
            && !output.missing.is_empty()
        {
            console.write_html(path, missing::page(&output.missing))?;
        }
    } else {
        let printed = print_series(console, args, &output.missing);
        if args.verify && failures.is_empty() {
            console.status("Each run gave the same calls twice.");
        }
        console.status(&clock::describe_duration(started.elapsed().as_secs_f64(), output.runs.seconds()));
        match printed {
            Err(Failure::Finding(text) | Failure::Inconclusive(text)) if !failures.is_empty() => failures.push(text),
            result => result?,
        }
    }
    if failures.is_empty() { Ok(()) } else { Err(Failure::Finding(failures.join("\n"))) }
}

/// Says where the program will run, and plans its copy.
fn plan_copy(console: &Console, args: &RehearseCommand) -> Result<CopyPlan, Failure> {
    let mut allowed = Vec::new();
    for path in &args.allow_write {
        allowed.push(dunce::canonicalize(path).map_err(|error| {
            Failure::Usage(format!("--allow-write {}: {error}; name a file or a folder that exists", shown(path)))
        })?);
    }

    let plan = CopyPlan::for_current_folder(args.in_place, allowed);
    let plan = plan.map_err(|error| LaunchError::CannotCopy { path: ".".into(), error })?;
    console.status(if args.in_place {
        "The program really runs: its tools act, and its files and caches get replies that may belong to other prompts."
    } else {
        "The program really runs, and its tools act. Each run gets a fresh copy of this folder."
    });
    Ok(plan)
}

fn print_series(console: &Console, args: &RehearseCommand, missing: &[MissingRun]) -> CommandResult {
    if args.brief {
        console.make_brief();
        if console.is_prose() {
            console.tell_later([Note::new(NO_EFFECT, "--brief has no effect without --format csv or --format json")]);
        }
    }
    let files = SeriesFiles {
        page: args.page.html.as_deref(),
        figure: args.svg.as_deref(),
        folder: None,
        missing,
        lacks_sizes: !args.grid.has_sizes(),
    };
    let result = series::print(console, &args.output, &args.prices, args.series_options(), files);
    console.status(&format!("The calls are in {}.", shown(&args.output)));
    result
}

fn load_replies(console: &Console, path: &Path) -> Result<Arc<Replies>, Failure> {
    let replies = open_replies(path)?;
    if replies.index.reveals_prompts() {
        let text = format!(
            "{} has an older format, from which prompts can be read back, and whose results depend on their wording. \
             Record it again with --replies, and do not share the old file",
            shown(path)
        );
        console.tell(Note::new("rehearsal", text));
    }
    Ok(Arc::new(replies))
}

fn open_replies(path: &Path) -> Result<Replies, Failure> {
    let io_failure = |error| Failure::Io { path: path.to_owned(), error };
    // The bodies are read again later.
    if !path.metadata().map_err(io_failure)?.is_file() {
        return Err(Failure::Usage(format!("{}: the replies must be in a regular file", shown(path))));
    }

    let file = regular_file::open(path).map_err(io_failure)?;
    match ReplyFile::read(&mut BufReader::new(&file)) {
        Ok(index) => Ok(Replies { index, file: Mutex::new(file), read_usage: CATALOGUE.read_usage }),
        Err(ReplyFileError::Io(error)) => Err(io_failure(error)),
        Err(error @ (ReplyFileError::Conflict(_) | ReplyFileError::LfsPointer)) => {
            Err(Failure::Usage(format!("{}: {error}", shown(path))))
        }
        Err(error) => Err(Failure::Usage(format!(
            "{}: {error}. To record the replies: brooks record --replies FILE -- COMMAND",
            shown(path)
        ))),
    }
}
