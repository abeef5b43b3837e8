//! Collects the runs of all files, together with their notes and problems.
//!
//! Three checks need more than one run, and so happen here: calls that a run has copied from an earlier run are
//! removed, a run that occurs twice is noted, and so is a request that continues in another file.

use std::collections::BTreeSet;

use crate::engine::Time;
use crate::problem::{Note, Problems, plural};
use crate::trace::import::copies::SeenCalls;
use crate::trace::ledger::{ReadSummary, Removal, RemovedRows};
use crate::trace::model::Trace;
use crate::trace::read::discover::TraceInputs;
use crate::trace::read::error::{ReadError, Refusal};
use crate::trace::read::import::Imported;
use crate::trace::read::split_requests::SplitRequests;
use crate::trace::workflow::is_of_application;

/// The code given to every warning that is read from the header of a trace, because a header stores no codes.
pub const STORED_WARNING: &str = "trace-warning";
/// The code of the warning about what `--skip-bad` has skipped.
pub const DAMAGED_ROWS: &str = "damaged-rows";
/// The code of the note on output tokens that an importer has estimated.
pub const ESTIMATED_OUTPUT: &str = "estimated-output";
/// The warning about skipped rows lists the problems in at most this many lines, which are then joined.
const MAX_PROBLEM_LINES: usize = 3;

/// Report of the files that were read.
#[derive(Default)]
pub struct ImportOutcome {
    /// Problems of the runs that were skipped.
    pub skipped: Problems,
    /// Number of runs, files or lines with problems.
    pub bad: usize,
    /// Format of each file, and the evidence for it.
    pub formats: Vec<String>,
    /// Notes of the importers, and the warnings that the traces store.
    pub notes: Vec<Note>,
    /// The draft of a mapping for the first file whose calls lack their times, tokens or model.
    pub draft: Option<String>,
    /// The removed rows that no trace lists, because no valid run came after them.
    pub removed: RemovedRows,
    pub summary: ReadSummary,
}

/// The properties by which a run that occurs twice is recognized.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct RunIdentity {
    name: String,
    step_count: usize,
    end: Time,
}

/// Receives the runs in order, and passes on the valid ones.
pub struct Collector {
    /// The paths that the user gave.
    name: String,
    /// True if runs with problems are skipped, and false if they are an error.
    skips_bad: bool,
    /// The calls of the runs so far, to recognize calls that a later run has copied.
    history: SeenCalls,
    outcome: ImportOutcome,
    /// The runs so far, to find duplicates.
    seen: BTreeSet<RunIdentity>,
    split_requests: SplitRequests,
    /// The number of rows that were skipped as invalid.
    damaged_rows: usize,
    /// True if a refused file has valid runs beside its invalid rows.
    has_skippable_rows: bool,
}

impl Collector {
    pub fn new(inputs: &TraceInputs, skips_bad: bool) -> Collector {
        let outcome =
            ImportOutcome { formats: inputs.formats.clone(), notes: inputs.notes.clone(), ..ImportOutcome::default() };
        Collector {
            name: inputs.name.clone(),
            skips_bad,
            history: SeenCalls::default(),
            outcome,
            seen: BTreeSet::new(),
            split_requests: SplitRequests::default(),
            damaged_rows: 0,
            has_skippable_rows: false,
        }
    }

    /// Returns the valid runs of files that were imported together, without the calls that earlier runs contain.
    pub fn admit_imported(&mut self, Imported { traces, context, removed, tables, draft }: Imported) -> Vec<Trace> {
        self.outcome.notes.extend(context.note_values("import"));

        let has_problems = !context.problems.is_empty();
        self.outcome.bad += context.problem_count();
        if has_problems && !self.skips_bad {
            let are_in_rows = context.problems.list().iter().all(|problem| problem.line > 0);
            self.has_skippable_rows |= are_in_rows && !traces.is_empty();
            self.outcome.skipped.append(context.problems.with_details(draft.unwrap_or_default()));
            return Vec::new();
        }
        self.outcome.skipped.append(context.problems);
        if self.outcome.draft.is_none() {
            self.outcome.draft = draft;
        }

        self.outcome.summary.tables.extend(tables);
        self.damaged_rows += removed.count(Removal::Damaged);
        self.outcome.removed.add_all(&removed);

        let mut admitted = Vec::new();
        for imported in traces {
            match imported {
                Ok(trace) => admitted.extend(self.without_copies(trace).map(|trace| self.register(trace))),
                Err(problems) => self.skip(problems),
            }
        }
        self.outcome.removed.move_to(&mut admitted);
        for trace in &admitted {
            self.split_requests.add(trace);
            self.outcome.summary.add(trace);
        }
        admitted
    }

    /// Returns a run without the calls that earlier runs contain, or `None` if it consists only of such calls.
    fn without_copies(&mut self, trace: Trace) -> Option<Trace> {
        let step_count = trace.steps.len();
        let has_rows = is_of_application(&trace);
        let is_fork = false;
        let remainder = self.history.admit(trace, is_fork, &mut self.outcome.notes);
        if has_rows {
            let copies = step_count - remainder.as_ref().map_or(0, |trace| trace.steps.len());
            self.outcome.removed.add(Removal::Duplicate, copies, &self.name, 0);
        }
        remainder
    }

    /// Returns a run of a native file if it is valid, and adds its warnings or its problems to the report.
    pub fn admit(&mut self, trace: Result<Trace, Problems>) -> Option<Trace> {
        let problems = match trace {
            Ok(trace) => {
                let mut admitted = [self.register(trace)];
                self.outcome.removed.move_to(&mut admitted);
                let [trace] = admitted;
                self.outcome.summary.add(&trace);
                return Some(trace);
            }
            Err(problems) => problems,
        };

        // The steps of an invalid run are not known, so the run counts as one row.
        if let Some(first) = problems.list().first() {
            self.outcome.removed.add(Removal::Damaged, 1, &first.file, first.line as usize);
        }
        self.skip(problems);
        None
    }

    fn skip(&mut self, problems: Problems) {
        self.outcome.bad += 1;
        self.outcome.skipped.append(problems);
    }

    /// Adds the warnings of a valid run to the report.
    fn register(&mut self, trace: Trace) -> Trace {
        self.outcome.notes.extend(trace.header.warnings().map(|warning| Note::warning(STORED_WARNING, warning)));

        let end = trace.steps.iter().map(|step| step.end).max().unwrap_or_default();
        let name = &trace.header.trace;
        if !self.seen.insert(RunIdentity { name: name.clone(), step_count: trace.steps.len(), end }) {
            let note = format!("{name} occurs twice with the same steps and end time; both copies are counted");
            self.outcome.notes.push(Note::new("duplicate-run", note));
        }
        trace
    }

    /// Returns true if `--skip-bad` would let the reading go on without some rows.
    pub fn has_skippable_rows(&self) -> bool {
        self.has_skippable_rows
    }

    /// Returns the report, with each note once. It is an error if there is no run, or a problem that may not be
    /// skipped.
    pub fn finish(self) -> Result<ImportOutcome, ReadError> {
        let mut outcome = self.outcome;
        outcome.summary.finish(&outcome.removed);
        outcome.notes.extend(self.split_requests.warning());
        let estimated_calls = outcome.summary.estimated_output.calls;
        if estimated_calls > 0 {
            let calls = plural(estimated_calls, "call");
            let text = format!("the output tokens of {calls} are estimated, because the log has no final count");
            outcome.notes.push(Note::new(ESTIMATED_OUTPUT, text));
        }

        let mut known = BTreeSet::new();
        outcome.notes.retain(|note| known.insert(note.line()));

        // Skipping does not answer a question, whose options are in the details.
        let has_only_questions = self.seen.is_empty() && !outcome.skipped.details().is_empty();
        if !outcome.skipped.is_empty() && (!self.skips_bad || has_only_questions) {
            return Err(ReadError::Invalid(outcome.skipped));
        }
        if self.seen.is_empty() && outcome.skipped.is_empty() {
            return Err(ReadError::Refused(
                Refusal::new(self.name, "no recorded runs found").with_notes(&outcome.notes),
            ));
        }

        if !outcome.skipped.is_empty() {
            let rows = match self.damaged_rows {
                0 => String::new(),
                rows => format!(" ({})", plural(rows, "row")),
            };
            let problems = outcome.skipped.grouped().within_lines(MAX_PROBLEM_LINES).to_string().replace('\n', "; ");
            let text = format!("skipped as invalid{rows}, so counts and costs may be too low: {problems}");
            outcome.notes.push(Note::warning(DAMAGED_ROWS, text));
        }
        Ok(outcome)
    }
}
