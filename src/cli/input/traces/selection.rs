//! Selects one run of a file: by number (`FILE#3`), by id (`FILE#ID`), or as `FILE#slowest`.

use std::path::{Path, PathBuf};

use crate::cli::input::examples;
use crate::cli::terminal::console::Failure;
use crate::engine::Time;
use crate::problem::{one_line, plural};
use crate::trace::Trace;
use crate::trace::read::RunKind;
use crate::trace::workflow::{StepOrdering, Workflow};

const SLOWEST: &str = "slowest";
/// A number needs this many digits to be taken as the start of an id. A shorter one beyond the last run is a mistake.
const MIN_ID_DIGITS: usize = 6;

/// Splits an argument into the file and what follows its `#`, unless a file has that very name.
pub(in crate::cli) fn split(argument: &Path) -> (PathBuf, Option<String>) {
    match split_selection(argument) {
        Some((path, wanted)) => (path.to_owned(), Some(wanted.to_owned())),
        None => (argument.to_owned(), None),
    }
}

fn split_selection(argument: &Path) -> Option<(&Path, &str)> {
    let text = argument.to_str()?;
    if argument.exists() {
        return None;
    }

    // Both the file name and the id may contain a `#`, so try each one, starting from the end.
    let mut splits =
        text.rmatch_indices('#').map(|(position, _)| (Path::new(&text[..position]), &text[position + 1..]));
    let is_known_file = |path: &Path| path.exists() || examples::find(path).is_some();
    if let Some(split) = splits.clone().find(|(path, _)| is_known_file(path)) {
        return Some(split);
    }

    // If no such file exists, still split off an obvious selection.
    let (path, wanted) = splits.next()?;
    let is_obvious = wanted == SLOWEST || wanted.parse::<usize>().is_ok();
    is_obvious.then_some((path, wanted))
}

/// How a run matches a selection, the weakest way first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Match {
    StartOfId,
    Id,
    Number,
    /// An id such as `0007`, which is not meant as the number of a run.
    PaddedId,
    Slowest(Time),
}

/// Receives all runs of a file in order, and keeps the run that best matches the selection.
pub(super) struct RunSelection {
    /// The text after the `#`.
    wanted: String,
    /// The number of runs so far, which is also the number of the latest run.
    count: usize,
    best: Option<(Match, Trace)>,
    /// The numbers of the runs that tie for the best match, including the run in `best`.
    tied_runs: Vec<usize>,
}

impl RunSelection {
    pub(super) fn new(wanted: String) -> RunSelection {
        RunSelection { wanted, count: 0, best: None, tied_runs: Vec::new() }
    }

    pub(super) fn add(&mut self, trace: Trace) {
        self.count += 1;
        let Some(found) = self.match_latest_run(&trace) else { return };
        match &self.best {
            Some((best, _)) if *best > found => {}
            Some((best, _)) if *best == found => self.tied_runs.push(self.count),
            _ => {
                self.best = Some((found, trace));
                self.tied_runs = vec![self.count];
            }
        }
    }

    /// Returns how `trace`, which is run number `self.count`, matches the selection.
    fn match_latest_run(&self, trace: &Trace) -> Option<Match> {
        let wanted = self.wanted.as_str();
        if wanted == SLOWEST {
            return Some(Match::Slowest(duration(trace)));
        }

        let id = &trace.header.trace;
        let number = wanted.parse::<usize>().ok();
        let min_prefix_length = if number.is_some() { MIN_ID_DIGITS } else { 1 };
        if id == wanted && wanted.starts_with('0') {
            Some(Match::PaddedId)
        } else if number == Some(self.count) {
            Some(Match::Number)
        } else if id == wanted {
            Some(Match::Id)
        } else if wanted.len() >= min_prefix_length && id.starts_with(wanted) {
            Some(Match::StartOfId)
        } else {
            None
        }
    }

    /// Returns the selected run of the file `name`.
    pub(super) fn finish(self, name: &str) -> Result<Trace, Failure> {
        let wanted = one_line(&self.wanted);
        let count = self.count;
        let Some((_, trace)) = self.best else {
            return Err(Failure::Usage(format!(
                "{name} has no run {wanted}; expected a number from 1 to {count}, the id of a run, or {SLOWEST}"
            )));
        };

        // Of several equally slow runs, the first is taken. Any other tie is an error.
        if let [first, second, ..] = self.tied_runs[..]
            && wanted != SLOWEST
        {
            return Err(Failure::Usage(format!(
                "{name} has {} whose id starts with {wanted}; expected more of the id, or a number such as #{first} or #{second}",
                plural(self.tied_runs.len(), "run")
            )));
        }
        Ok(trace)
    }
}

/// Returns the duration of a run. For a workflow, it includes the spans around the steps.
fn duration(trace: &Trace) -> Time {
    if RunKind::of(trace) == RunKind::Request
        && let Some(workflow) = Workflow::of(trace, StepOrdering::Likely)
    {
        return workflow.recorded;
    }
    trace.steps.iter().map(|step| step.end).max().unwrap_or_default()
}
