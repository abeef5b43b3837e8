//! A recorded run in the place of a scenario, as in `brooks sweep session.jsonl`.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use crate::cli::args::{Color, Format, Global, PriceArgs, TraceArgs};
use crate::cli::console::{Console, Failure, shell_word};
use crate::cli::prices::Billing;
use crate::cli::traces::{self, Evidence};
use crate::engine::Time;
use crate::prediction::what_if::WhatIf;
use crate::problem::{one_line, plural};
use crate::report::what_if::reproduction_line;
use crate::scenario::library::{Files, find_scenario};
use crate::scenario::{Node, ScenarioFile, TEAM_SIZE};
use crate::trace::{Trace, work_of};

/// A sweep of a recording goes up to this team size, and includes the recorded one.
const LARGEST_TEAM: u32 = 8;
/// Files of a folder that are examined to see whether it holds recordings.
const MAX_EXAMINED: usize = 20;

/// The scenario of a recorded run, with what the user should know about it.
pub(super) struct Recording {
    pub(super) file: ScenarioFile,
    notes: Vec<String>,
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

/// Prints the notes on the recording of this argument, if it was opened as one.
pub(super) fn describe(console: &Console, argument: &str) {
    if let Some(recording) = OPENED.lock().unwrap_or_else(PoisonError::into_inner).get(argument) {
        recording.print_notes(console);
    }
}

impl Recording {
    pub(super) fn read(args: &TraceArgs, prices: &PriceArgs, files: Files) -> Result<Recording, Failure> {
        let mut billing = Billing::new(prices)?;
        let (mut notes, mut import_notes) = (Vec::new(), Vec::new());
        let trace = one_run(args, &mut notes, &mut import_notes)?;
        let (what_if, reproduction) = WhatIf::as_workload(&trace, billing.bill(&trace).as_ref())?;
        notes.extend(reproduction.as_ref().map(reproduction_line));
        notes.push(format!(
            "the recording has {}; dependencies that it does not show would make teams slower",
            plural(what_if.data.tasks, "task")
        ));
        let recorded = what_if.file.root().get(TEAM_SIZE).and_then(Node::whole).unwrap_or(1);
        let mut sizes: Vec<String> = (1..=LARGEST_TEAM).map(|size| size.to_string()).collect();
        sizes.extend((recorded > i128::from(LARGEST_TEAM)).then(|| recorded.to_string()));
        let file = what_if.file.with_more_files(files).with_axis("agents", &sizes.join(","))?;
        Ok(Recording { file, notes, import_notes, billing })
    }

    pub(super) fn print_notes(&self, console: &Console) {
        traces::print_notes(console, &self.import_notes);
        self.billing.print_notes(console);
        for note in &self.notes {
            console.note(note);
        }
    }
}

/// Reads the run whose number is given, or else the one with the most work.
fn one_run(args: &TraceArgs, notes: &mut Vec<String>, import_notes: &mut Vec<String>) -> Result<Trace, Failure> {
    let mut best: Option<(Time, usize, Trace)> = None;
    let mut count = 0;
    let intake = traces::each(&silent(), args, |trace| {
        count += 1;
        let work: Time = work_of(&trace).tasks.iter().filter_map(|task| task.recorded).map(|cost| cost.time).sum();
        if work > best.as_ref().map_or(Time::ZERO, |best| best.0) {
            best = Some((work, count, trace));
        }
        Ok(())
    })?;
    *import_notes = intake.notes;
    if intake.bad > 0 {
        notes.push(format!("skipped as invalid:\n{}", intake.skipped));
    }
    let name = args.traces.first().map(|path| path.display().to_string()).unwrap_or_default();
    let Some((_, number, trace)) = best else {
        return Err(Failure::Usage(format!(
            "{name}: no step has a recorded duration, so there is no work to simulate"
        )));
    };
    if count > 1 {
        let other = if args.traces.len() == 1 { shell_word(&format!("{name}#N")) } else { "one file".to_owned() };
        let run = one_line(&trace.header.trace);
        notes.push(format!(
            "using run {number} of {count}, the one with the most work ({run}); pass {other} for another"
        ));
    }
    Ok(trace)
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
