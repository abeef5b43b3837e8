//! Replays a recording exactly. Screens and pictures show a worker pool as one job, while JSON, CSV and exported traces
//! keep the runs that the log was imported as.

use std::path::Path;

use crate::cli::args::{DecimalChoice, TraceArgs};
use crate::cli::claim::traces::NewTraces;
use crate::cli::claim::{Output, claim};
use crate::cli::input::prices::Billing;
use crate::cli::input::traces;
use crate::cli::recordings::lone_durations;
use crate::cli::recordings::replay::args::ReplayArgs;
use crate::cli::recordings::replay::series;
use crate::cli::recordings::trace_format::TraceFormat;
use crate::cli::terminal::console::{CommandResult, Console, Failure, command, shell_word};
use crate::prediction::what_if::{Purpose, RecordingKind};
use crate::record::Log;
use crate::report::diagrams::timeline::{Heading, Timeline};
use crate::report::document::Document;
use crate::report::recordings::read_summary::ImportBlock;
use crate::report::recordings::replay::{ReplayReport, log_timeline};
use crate::report::wording::terms::Terms;
use crate::trace::Trace;
use crate::trace::pool::PoolLog;
use crate::trace::read::ImportOutcome;
use crate::trace::replay::{self, replay as replay_trace};

/// A replayed run with the log of its events, from which a timeline or an exported trace is made.
struct LoggedReplay {
    trace: Trace,
    log: Log,
}

/// Replays each recorded run exactly, prints the report, and writes the requested files.
pub(super) fn replay(console: &Console, args: &ReplayArgs) -> CommandResult {
    let export_format = args.trace_out.as_deref().map(TraceFormat::from_path).transpose()?;
    let Replayed { mut imported, pool, mut outcome } = replay_with_lone_durations(console, args)?;
    if let (Some(run), Some(path)) = (&imported.only_run, &args.trace_out) {
        let mut new = NewTraces::default();
        new.add(&run.trace);
        claim(path, Output::Trace(&new))?;
    }
    traces::print_outcome_of_replay(console, &mut outcome);

    // Ranking the roles of a workflow takes further simulations, so it is done only for output that people read.
    if pool.is_none() && (console.is_prose() || args.page.html.is_some()) {
        imported.report.rank_roles();
    }
    let shown = pool.as_ref().unwrap_or(&imported);
    shown.billing.print_notes(console);

    if let (Some(path), Some(run)) = (&args.timeline, &shown.only_run) {
        console.write(path, draw_timeline(run, Timeline::to_svg).as_bytes())?;
    }
    if let Some(path) = &args.page.html {
        let picture = shown.only_run.as_ref().map(|run| draw_timeline(run, Timeline::to_html));
        write_page(console, path, shown.report.to_page(picture, &command()), &outcome)?;
    }
    if let (Some(run), Some(path), Some(format)) = (&imported.only_run, &args.trace_out, &export_format) {
        console.write(path, format.write_recorded(&run.trace, &run.log).as_bytes())?;
    }

    console.emit_with_footer(if console.is_prose() { &shown.report } else { &imported.report }, None, None)
}

/// Writes a page that ends as the terminal begins: with the reading of the log, and the notes that add to it.
fn write_page(console: &Console, path: &Path, mut page: Document, outcome: &ImportOutcome) -> CommandResult {
    let reading = ImportBlock { summary: &outcome.summary, notes: &outcome.notes, name: None, mapping_hint: None };
    let mut notes = console.notes();
    notes.retain(|note| !reading.replaces(note));

    page.heading("How the log was read").verbatim(reading.text(console.verbose));
    console.write(path, page.notes(&notes).to_html().as_bytes())
}

struct Replayed {
    /// The runs as they were imported. They are left out if all output shows the pool.
    imported: BilledRuns,
    /// Set if the runs form a pool, and a screen or a picture is wanted.
    pool: Option<BilledRuns>,
    outcome: ImportOutcome,
}

/// Runs that have been replayed and billed.
struct BilledRuns {
    report: ReplayReport,
    billing: Billing,
    /// Set if there is exactly one run, and a requested file needs its events.
    only_run: Option<LoggedReplay>,
}

impl BilledRuns {
    fn of_pool(log: &PoolLog, args: &ReplayArgs) -> Result<BilledRuns, Failure> {
        let mut billing = Billing::new(&args.prices)?;
        let trace = log.by_slot();
        let replayed = replay_trace(&trace, &mut ());
        let mut report = ReplayReport::of_pool(&trace, &log.pool, replayed, billing.bill(&trace), sweep_command(args));
        report.itemize(&trace, &billing.table);
        // The timeline of a log is drawn from its steps, and needs no events.
        Ok(BilledRuns { report, billing, only_run: Some(LoggedReplay { trace, log: Log::default() }) })
    }

    /// Adds a run. `is_drawn` is true if the pictures show these runs.
    fn add(&mut self, trace: Trace, args: &ReplayArgs, is_drawn: bool) -> CommandResult {
        let requires_single_run = args.trace_out.is_some() || (is_drawn && args.timeline.is_some());
        let is_first = self.report.is_empty();
        if requires_single_run && !is_first {
            return Err(Failure::Usage(
                "--timeline and --trace-out take one run; the files contain several, so pass FILE#N".to_owned(),
            ));
        }

        let wants_log = requires_single_run || (is_drawn && args.page.html.is_some());
        let mut log = if wants_log && is_first { Some(Log::default()) } else { None };
        let replayed = match &mut log {
            Some(log) => replay_trace(&trace, log),
            None => replay_trace(&trace, &mut ()),
        };
        self.report.add(&trace, replayed, self.billing.bill(&trace));
        self.report.itemize(&trace, &self.billing.table);

        // A second run resets this to `None`, because the HTML page shows a timeline only for a single run.
        self.only_run = log.map(|log| LoggedReplay { trace, log });
        Ok(())
    }
}

/// Returns the command that sweeps the recording, read and priced in the same way.
fn sweep_command(args: &ReplayArgs) -> String {
    let TraceArgs { traces, from, columns, decimal, skip_bad, .. } = &args.traces;
    let mut words = vec!["brooks sweep".to_owned()];
    words.extend(traces.iter().map(|path| shell_word(&path.to_string_lossy())));

    let decimal = decimal.map(|mark| if matches!(mark, DecimalChoice::Comma) { "comma" } else { "point" });
    let prices = args.prices.prices.as_ref().map(|path| path.to_string_lossy());
    let options = [
        ("--from", from.as_deref()),
        ("--columns", columns.as_deref()),
        ("--decimal", decimal),
        ("--prices", prices.as_deref()),
    ];
    for (option, value) in options {
        words.extend(value.map(|value| format!("{option} {}", shell_word(value))));
    }
    if *skip_bad {
        words.push("--skip-bad".to_owned());
    }
    words.join(" ")
}

/// Replays a recording, including a column of durations that the importers pass over for want of time stamps.
fn replay_with_lone_durations(console: &Console, args: &ReplayArgs) -> Result<Replayed, Failure> {
    let first_reading = replay_files(console, args, &args.traces);
    let files = match &first_reading {
        Ok(replayed) => lone_durations::with_lone_duration(&args.traces, &replayed.outcome),
        Err(_) => lone_durations::as_bare_log(&args.traces),
    };
    let second_reading = files.and_then(|files| replay_files(console, args, &files).ok());
    second_reading.map_or(first_reading, Ok)
}

fn replay_files(console: &Console, args: &ReplayArgs, files: &TraceArgs) -> Result<Replayed, Failure> {
    let mut imported =
        BilledRuns { report: ReplayReport::default(), billing: Billing::new(&args.prices)?, only_run: None };
    let is_for_people = console.is_prose() || args.page.html.is_some();
    imported.report.omits_lanes = !is_for_people;
    // An exported trace needs the checksums of its source files.
    let with_checksums = args.trace_out.is_some();

    // Runs are replayed as they arrive, unless they may belong to a pool.
    let mut table = Vec::new();
    let mut outcome = traces::read_for_replay(console, files, with_checksums, &mut |trace| {
        let may_be_pool = !table.is_empty() || (imported.report.is_empty() && trace.header.may_begin_pool());
        if !may_be_pool {
            return imported.add(trace, args, true);
        }
        table.push(trace);
        Ok(())
    })?;

    outcome.notes.extend(series::keep_shown_run(files, &mut table)?);
    let kind = RecordingKind::of(&table, Purpose::Description);
    kind.revise_summary(&mut outcome.summary);
    kind.revise_notes(&mut outcome.notes);
    let mut pool = None;
    if let Some(log) = kind.pool() {
        imported.report.set_pool(&log.pool);
        if console.is_prose() && args.trace_out.is_none() {
            table.clear();
        }
        if is_for_people || args.timeline.is_some() {
            pool = Some(BilledRuns::of_pool(log, args)?);
        }
    }
    drop(kind);

    for trace in table {
        imported.add(trace, args, pool.is_none())?;
    }
    for runs in pool.iter_mut().chain([&mut imported]) {
        runs.report.ledger.removed.add_all(&outcome.removed);
        runs.report.bill_check = runs.billing.check();
    }
    Ok(Replayed { imported, pool, outcome })
}

/// Draws the timeline of a run. `render` chooses between a file and a part of a page.
fn draw_timeline(LoggedReplay { trace, log }: &LoggedReplay, render: fn(&Timeline) -> String) -> String {
    let title = timeline_title(&trace.header.trace, trace.header.architecture.as_deref());
    // `log_timeline` declines simulated runs and runs in rounds. Those are drawn from the events of the replay.
    log_timeline(&title, trace).unwrap_or_else(|| {
        render(&Timeline::new(Heading::Subject(&title), &replay::facts(trace), log, Terms::default()))
    })
}

/// Returns the last part of the trace's name, followed by its architecture if that is known.
fn timeline_title(trace: &str, architecture: Option<&str>) -> String {
    let name = trace.rsplit('/').next().unwrap_or(trace);
    architecture.map_or_else(|| name.to_owned(), |architecture| format!("{name}: {architecture}"))
}
