//! Turns a recorded run into a scenario, so that it can take the place of one, as in `brooks sweep session.jsonl`.

use std::sync::Arc;

use crate::cli::args::{Format, PriceArgs, TraceArgs};
use crate::cli::input::prices::{self, Billing};
use crate::cli::input::traces;
use crate::cli::terminal::console::{Console, Failure};
use crate::commands::opener::{Asked, open_runs};
use crate::prediction::series::{RunSorter, SeriesCurves, SortedRuns};
use crate::prediction::what_if::{self, RunPicker};
use crate::problem::Note;
use crate::report::recordings::read_summary::ImportBlock;
use crate::report::recordings::reproduction::{REPRODUCTION, reproduction_note};
use crate::scenario::library::Files;
use crate::scenario::{PriceFile, ScenarioFile};
use crate::trace::Trace;
use crate::trace::ledger::ReadSummary;
use crate::trace::read::{ImportCaller, ImportOutcome};
use crate::trace::series::check_all_calls_seen;

/// The scenario of a recorded run, with what the user should know about it.
pub(in crate::cli) struct Recording {
    /// The scenario that was inferred from the recording, with the recorded session if there is one.
    pub(in crate::cli) scenario: what_if::Recording,
    /// Set for a series. The scenario is then that of its largest run.
    pub(in crate::cli) series: Option<Arc<SeriesCurves>>,
    import_notes: Vec<Note>,
    /// How the files were read. `None` if the caller has read them, and reports that itself.
    summary: Option<ReadSummary>,
    /// Where to give a mapping, if the command has no `--columns`.
    mapping_hint: Option<String>,
    /// A suggested value for `--columns`, if the importer found no tokens or no model in the calls.
    draft: Option<String>,
    billing: Billing,
}

impl Recording {
    pub(in crate::cli) fn read(
        args: &TraceArgs,
        prices: &PriceArgs,
        files: Files,
        asked: &Asked,
    ) -> Result<Recording, Failure> {
        let mut sorter = RunSorter::default();
        let mut has_run_stamps = false;
        let mut outcome = traces::each(&Console::silent(), args, |trace| {
            has_run_stamps |= trace.header.is_run_of_program() && trace.header.launch().before_calls().is_some();
            sorter.add(trace);
            Ok(())
        })?;

        let names: Vec<String> = args.traces.iter().map(|path| path.display().to_string()).collect();
        let table = prices::table(prices.prices.as_deref())?;
        let SortedRuns { picker, series, notes, mismatch } = sorter.finish(&names.join(", "), &table)?;
        // A folder may hold unrelated recordings, of which the largest is used.
        let is_one_program = names.len() > 1 || (has_run_stamps && !args.traces[0].is_dir());
        if let Some(problems) = mismatch
            && is_one_program
            && asked.takes_series
        {
            return Err(problems.into());
        }

        outcome.notes.extend(notes);
        if let Some(series) = &series
            && !asked.takes_series
        {
            outcome.notes.push(series.check_pool("this command")?);
        }
        Ok(Recording { series, ..Recording::from_import(args, prices, files, asked, picker, outcome)? })
    }

    pub(in crate::cli) fn prices(&self) -> &PriceFile {
        &self.billing.table
    }

    /// Returns how the importer read the files.
    pub(in crate::cli) fn summary(&self) -> Option<&ReadSummary> {
        self.summary.as_ref()
    }

    fn import_notes(&self) -> Vec<Note> {
        let mut notes = self.import_notes.clone();
        self.scenario.kind.revise_notes(&mut notes);
        notes
    }

    /// Returns the column of time stamps, if the recording is a table of calls in which no column names their requests.
    pub(in crate::cli) fn stamp_without_request_ids(&self) -> Option<&str> {
        let table = self.summary.as_ref()?.tables.iter().find(|table| table.lacks_request_ids)?;
        Some(table.stamp.as_str()).filter(|stamp| !stamp.is_empty())
    }

    /// Reads a recording into `runs`, and passes each of its runs to `visit` first.
    pub(in crate::cli) fn read_with(
        args: &TraceArgs,
        prices: &PriceArgs,
        files: Files,
        asked: &Asked,
        mut runs: RunPicker,
        visit: &mut dyn FnMut(&Trace),
    ) -> Result<Recording, Failure> {
        let outcome = traces::each(&Console::silent(), args, |trace| {
            check_all_calls_seen(&trace.header.trace, std::slice::from_ref(&trace))?;
            visit(&trace);
            runs.add(trace);
            Ok(())
        })?;
        Recording::from_import(args, prices, files, asked, runs, outcome)
    }

    fn from_import(
        args: &TraceArgs,
        prices: &PriceArgs,
        files: Files,
        asked: &Asked,
        mut runs: RunPicker,
        outcome: ImportOutcome,
    ) -> Result<Recording, Failure> {
        runs.add_removed(&outcome.removed);

        let name = args.traces.first().map_or_default(|path| path.display().to_string());
        let mut recording = Recording::of(&name, runs, prices, files, asked)
            .map_err(|failure| with_suggested_columns(failure, outcome.draft.as_ref()))?;

        recording.draft = outcome.draft;
        recording.import_notes = outcome.notes;
        recording.summary = Some(outcome.summary);
        Ok(recording)
    }

    /// Bills the runs that `runs` has picked, and builds their scenario. `files` reads any further files that the
    /// scenario names.
    pub(in crate::cli) fn of(
        name: &str,
        runs: RunPicker,
        prices: &PriceArgs,
        files: Files,
        asked: &Asked,
    ) -> Result<Recording, Failure> {
        let mut billing = Billing::new(prices)?;
        // The bills themselves are not needed. Billing records the calls, from which the notes on prices are made.
        for trace in runs.picked() {
            billing.bill(trace);
        }
        let user_prices = if prices.prices.is_some() { Some(&*billing.table) } else { None };
        Ok(Recording {
            scenario: open_runs(name, runs, user_prices, Some(files), asked)?,
            series: None,
            import_notes: Vec::new(),
            summary: None,
            mapping_hint: None,
            draft: None,
            billing,
        })
    }

    /// Adapts the hints in the notes to a command that lacks the options of `brooks import`.
    pub(in crate::cli) fn with_import_hints(mut self) -> Recording {
        self.import_notes =
            self.import_notes.into_iter().map(|note| ImportCaller::WithoutOptions.hint_note(note)).collect();
        self.mapping_hint = Some(ImportCaller::WithoutOptions.hint("--columns"));
        self
    }

    /// Returns what [`print_notes`](Self::print_notes) prints, without the source of the prices and the draft.
    pub(in crate::cli) fn notes(&self) -> Vec<Note> {
        [self.import_notes(), self.billing.caveats(), self.scenario_notes(&self.scenario.file)].concat()
    }

    fn scenario_notes(&self, changed_scenario: &ScenarioFile) -> Vec<Note> {
        let mut notes = self.scenario.notes.clone();
        if let Some(session) = &self.scenario.session
            && let Some(reproduction) = session.reproduction_in(changed_scenario)
        {
            notes.push(reproduction_note(session, &reproduction));
        }
        notes
    }

    pub(in crate::cli) fn print_notes(&self, console: &Console) {
        self.print_import(console, None);
        self.print_scenario_notes(console, &self.scenario.file, false);
    }

    /// Prints how the files were read and billed. A command that may read several recordings gives a `name`.
    pub(in crate::cli) fn print_import(&self, console: &Console, name: Option<&str>) {
        self.print_import_with(console, name, &self.import_notes());
    }

    /// Like [`print_import`](Self::print_import), without the notes that the answer of a sweep would repeat.
    pub(in crate::cli) fn print_import_before_answer(&self, console: &Console) {
        let mut notes = self.import_notes();
        if let Some(summary) = &self.summary
            && self.scenario.session.is_none()
        {
            traces::withhold_notes_on_missing_ids(console, summary, &mut notes);
        }
        self.print_import_with(console, None, &notes);
    }

    /// Like [`print_import`](Self::print_import), without describing the pool of the largest run. The notes on the
    /// prices of the recorded models are left out if another model's have replaced them.
    pub(in crate::cli) fn print_import_of_series(&self, console: &Console, is_repriced: bool) {
        for note in &self.import_notes {
            console.tell(note.clone());
        }
        if !is_repriced {
            self.billing.print_notes(console);
        }
    }

    fn print_import_with(&self, console: &Console, name: Option<&str>, notes: &[Note]) {
        if let Some(mut summary) = self.summary.clone() {
            self.scenario.kind.revise_summary(&mut summary);
            let mapping_hint = self.mapping_hint.clone();
            traces::print_import(console, &ImportBlock { summary: &summary, notes, name, mapping_hint });
            if let Some(draft) = &self.draft {
                traces::print_draft(console, draft, &summary);
            }
        }
        self.billing.print_notes(console);
    }

    /// Prints the notes on the simulation of `changed_scenario`, which is the scenario with the user's changes. If a
    /// sweep only repeats a real run, its screen shows no simulation, and so omits how well that reproduces the run.
    pub(in crate::cli) fn print_scenario_notes(
        &self,
        console: &Console,
        changed_scenario: &ScenarioFile,
        is_sweep: bool,
    ) {
        let real_run = self.scenario.session.as_ref().and_then(|session| session.real_run_in(changed_scenario));
        let is_screen = console.format == Format::Table && !console.verbose;
        let hides_simulation = is_sweep && is_screen && real_run.is_some_and(|run| run.is_repeated);

        for note in self.scenario_notes(changed_scenario) {
            if hides_simulation && note.code() == REPRODUCTION {
                console.record([note]);
            } else {
                console.tell(note);
            }
        }
    }
}

/// Adds a suggested value for `--columns`, if there is one, to an error about the contents of a recording.
fn with_suggested_columns(failure: Failure, suggestion: Option<&String>) -> Failure {
    match (failure, suggestion) {
        (Failure::Problems(problems), Some(suggestion)) if problems.details().is_empty() => {
            problems.with_details(suggestion.clone()).into()
        }
        (failure, _) => failure,
    }
}
