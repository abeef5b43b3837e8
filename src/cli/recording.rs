//! A recorded run in the place of a scenario, as in `brooks sweep session.jsonl`.

use crate::cli::args::{PriceArgs, TraceArgs};
use crate::cli::console::{Console, Failure};
use crate::cli::prices::Billing;
use crate::cli::traces;
use crate::prediction::what_if::{self, RunPicker};
use crate::report::recordings::reproduction::reproduction_line;
use crate::scenario::library::Files;

/// The scenario of a recorded run, with what the user should know about it.
pub(super) struct Recording {
    pub(super) scenario: what_if::Recording,
    import_notes: Vec<String>,
    billing: Billing,
}

impl Recording {
    pub(super) fn read(args: &TraceArgs, prices: &PriceArgs, files: Files) -> Result<Recording, Failure> {
        let mut runs = RunPicker::default();
        let intake = traces::each(&Console::silent(), args, |trace| {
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
