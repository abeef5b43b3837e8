//! Lets Rust programs and language bindings open files in the same way as the command line does.

use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::cli::args::{PriceArgs, TraceArgs};
use crate::cli::input::prices::Billing;
use crate::cli::input::{self, Input, InputKind, InputOptions};
use crate::cli::input::{regular_file, traces};
use crate::cli::recordings::replay::series::keep_shown_run;
use crate::cli::terminal::console::{Console, Failure};
use crate::commands::Job;
use crate::prediction::what_if::{Purpose, RecordingKind};
use crate::problem::{Note, Problems};
use crate::report::document::Report;
use crate::report::recordings::replay::ReplayReport;
use crate::report::with_header;
use crate::trace::read::{DAMAGED_ROWS, ImportCaller, lacks_durations, missing_durations};
use crate::trace::{Trace, native, replay};

/// Runs in the native format, and the notes of their importers.
type ImportedRuns = (Vec<u8>, Vec<Note>);

/// Imports a file or folder if `brooks sweep` would take it as a recording, and otherwise returns `None`. `columns` has
/// the value of `--columns`. If the importer guessed the columns, the last note is a draft of that mapping.
///
/// # Errors
///
/// If it is a recording that cannot be read, or a table that may be one.
pub fn mapped_runs(name: &str, columns: Option<&str>) -> Result<Option<ImportedRuns>, Problems> {
    let is_recording = || match InputKind::of(name) {
        InputKind::Scenario | InputKind::Plan => false,
        _ => columns.is_some() || input::is_recording(name) || input::may_be_calls(name),
    };
    regular_file::scoped(|| {
        if !is_recording() {
            return Ok(None);
        }

        let columns = columns.map(str::to_owned);
        let args = TraceArgs { traces: vec![PathBuf::from(name)], columns, ..TraceArgs::default() };
        let mut runs = String::new();
        let mut has_durations = false;
        let outcome = traces::each(&Console::silent(), &args, |trace| {
            runs += &native::write(&trace);
            has_durations |= !lacks_durations(&trace);
            Ok(())
        });
        let outcome =
            outcome.map_err(|failure| ImportCaller::Python.hint_problems(failure.into_problems(name).grouped()))?;

        // Runs without durations would be refused later anyway. Refusing them here lets the error include the draft.
        if !has_durations && let Some(draft) = outcome.draft {
            return Err(ImportCaller::Python.hint_problems(missing_durations(name)).with_details(draft));
        }
        let mut notes: Vec<Note> = outcome.notes.into_iter().map(|note| ImportCaller::Python.hint_note(note)).collect();
        if let Some(draft) = outcome.draft {
            notes.push(Note::new("mapping-draft", draft));
        }
        Ok(Some((runs.into_bytes(), notes)))
    })
}

/// Returns the JSON document of `brooks replay` for one file or folder, with the printed answer under `text`, and with
/// the notes and the draft of a mapping under `warnings`.
///
/// # Errors
///
/// All problems of the recording, the mapping and the prices.
pub fn replayed(args: &TraceArgs, prices: Option<PathBuf>, command: &str) -> Result<Value, Problems> {
    let name = args.traces.first().map_or_default(|path| path.display().to_string());
    regular_file::scoped(|| replay_to_json(args, prices, command))
        .map_err(|failure| ImportCaller::Python.hint_problems(failure.into_problems(&name).grouped()))
}

/// Replays the recordings and builds the document that `replayed` returns.
fn replay_to_json(args: &TraceArgs, prices: Option<PathBuf>, command: &str) -> Result<Value, Failure> {
    let mut billing = Billing::new(&PriceArgs { prices })?;
    let mut report = ReplayReport::default();
    let mut table = Vec::new();
    let mut outcome = traces::each(&Console::silent(), args, |trace| {
        let may_be_pool = !table.is_empty() || (report.is_empty() && trace.header.may_begin_pool());
        if may_be_pool {
            table.push(trace);
        } else {
            add_replay(&mut report, &trace, &mut billing);
        }
        Ok(())
    })?;
    let shown_run = keep_shown_run(args, &mut table)?;
    for trace in &table {
        add_replay(&mut report, trace, &mut billing);
    }
    if let Some(log) = RecordingKind::of(&table, Purpose::Description).pool() {
        report.set_pool(&log.pool);
        log.revise_notes(&mut outcome.notes);
    }
    report.ledger.removed.add_all(&outcome.removed);
    report.bill_check = billing.check();
    report.rank_roles();

    let mut warnings: Vec<String> = shown_run.iter().map(|note| note.text().to_owned()).collect();
    for note in outcome.notes.iter().filter(|note| note.is_warning() && note.code() != DAMAGED_ROWS) {
        warnings.push(ImportCaller::Python.hint_note(note.clone()).text().to_owned());
    }
    if outcome.bad > 0 {
        warnings.push(format!("skipped as invalid:\n{}", outcome.skipped.grouped()));
    }
    warnings.extend(billing.caveats().iter().map(Note::line));
    if let Some(draft) = outcome.draft {
        warnings.push(draft);
    }

    let mut document = with_header(None, command, report.json());
    document["warnings"] = warnings.into();
    document["notes"] = outcome.notes.iter().map(Note::to_json).collect();
    document["text"] = report.to_text(false, command).into();
    Ok(document)
}

fn add_replay(report: &mut ReplayReport, trace: &Trace, billing: &mut Billing) {
    report.add(trace, replay::replay(trace, &mut ()), billing.bill(trace));
    report.itemize(trace, &billing.table);
}

impl Job {
    /// Opens whatever `brooks sweep` opens: a built-in scenario, or a file or folder on the disk. The files that a
    /// scenario names are relative to it. It needs the feature `cli`.
    ///
    /// # Errors
    ///
    /// All problems of the input.
    pub fn open_path(path: impl AsRef<Path>) -> Result<Job, Problems> {
        let name = path.as_ref().to_string_lossy();
        let mut options = InputOptions::default();
        options.asked.takes_series = true;
        let input = regular_file::scoped(|| Input::open(&name, options));
        input.map(Input::into_job).map_err(|failure| failure.into_problems(&name))
    }
}
