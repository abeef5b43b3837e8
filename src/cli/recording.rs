//! A recorded run in the place of a scenario, as in `brooks sweep session.jsonl`.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use crate::cli::args::{Color, Format, Global, PriceArgs, TraceArgs};
use crate::cli::console::{Console, Failure};
use crate::cli::prices::Billing;
use crate::cli::traces::{self, Evidence};
use crate::prediction::what_if::{self, RunPicker};
use crate::report::recordings::reproduction::reproduction_line;
use crate::scenario::library::{Files, find_scenario};

/// Files of a folder that are examined to see whether it holds recordings.
const MAX_EXAMINED: usize = 20;

/// The scenario of a recorded run, with what the user should know about it.
pub(super) struct Recording {
    pub(super) scenario: what_if::Recording,
    import_notes: Vec<String>,
    billing: Billing,
}

/// Recordings by their argument. A command may open its scenario several times, and importing is slow.
static OPENED: Mutex<BTreeMap<String, Arc<Recording>>> = Mutex::new(BTreeMap::new());

pub(super) fn evidence(argument: &str) -> Evidence {
    let (path, _) = traces::split(Path::new(argument));
    let is_document = path.extension().is_some_and(|own| ["yaml", "yml", "md"].iter().any(|known| own == *known));
    if is_document || find_scenario(argument).is_some() {
        return Evidence::None;
    }
    if path.is_dir() {
        let entries = std::fs::read_dir(&path).into_iter().flatten().flatten();
        let mut files: Vec<PathBuf> = entries.map(|entry| entry.path()).filter(|path| path.is_file()).collect();
        files.sort();
        let has_run = files.iter().take(MAX_EXAMINED).any(|file| traces::evidence_in(file) == Evidence::Certain);
        return if has_run { Evidence::Ambiguous } else { Evidence::None };
    }
    if path.is_file() { traces::evidence_in(&path) } else { Evidence::None }
}

/// Opens a recording at list prices. `files` reads the files that settings name.
pub(super) fn open(argument: &str, files: Files) -> Result<Arc<Recording>, Failure> {
    let mut opened = OPENED.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(known) = opened.get(argument) {
        return Ok(Arc::clone(known));
    }
    let args = TraceArgs { traces: vec![PathBuf::from(argument)], ..TraceArgs::default() };
    let recording = Arc::new(Recording::read(&args, &PriceArgs::default(), files)?);
    opened.insert(argument.to_owned(), Arc::clone(&recording));
    Ok(recording)
}

/// Returns the recording of this argument, if it was opened as one.
pub(super) fn opened(argument: &str) -> Option<Arc<Recording>> {
    OPENED.lock().unwrap_or_else(PoisonError::into_inner).get(argument).cloned()
}

/// Prints the notes on the recording of this argument, if it was opened as one.
pub(super) fn describe(console: &Console, argument: &str) {
    if let Some(recording) = opened(argument) {
        recording.print_notes(console);
    }
}

impl Recording {
    pub(super) fn read(args: &TraceArgs, prices: &PriceArgs, files: Files) -> Result<Recording, Failure> {
        let mut runs = RunPicker::default();
        let intake = traces::each(&silent(), args, |trace| {
            runs.add(trace);
            Ok(())
        })?;
        let name = args.traces.first().map(|path| path.display().to_string()).unwrap_or_default();
        let mut recording = Recording::of(&name, runs, prices, files)?;
        recording.import_notes = intake.notes;
        if intake.bad > 0 {
            recording.scenario.notes.push(format!("skipped as invalid:\n{}", intake.skipped));
        }
        Ok(recording)
    }

    pub(super) fn of(name: &str, runs: RunPicker, prices: &PriceArgs, files: Files) -> Result<Recording, Failure> {
        let mut billing = Billing::new(prices)?;
        for trace in runs.picked() {
            billing.bill(trace);
        }
        let mut scenario = runs.recording(name, prices.prices.is_some().then_some(&*billing.table))?;
        scenario.file = scenario.file.with_more_files(files);
        Ok(Recording { scenario, import_notes: Vec::new(), billing })
    }

    pub(super) fn print_notes(&self, console: &Console) {
        traces::print_notes(console, &self.import_notes);
        self.billing.print_notes(console);
        let reproduction = self.scenario.session.as_ref().and_then(|session| session.reproduction.as_ref());
        for note in self.scenario.notes.iter().chain(&reproduction.map(reproduction_line)) {
            console.note(note);
        }
    }
}

/// Returns a console that prints no notes, because those of a scenario are printed once, by [`describe`].
fn silent() -> Console {
    Console::new(&Global {
        format: Format::Table,
        seed: None,
        color: Color::Never,
        wide: false,
        quiet: true,
        verbose: false,
        no_progress: true,
    })
}
