//! Makes a run again if its start-up or exit was slower than that of the other runs.
//!
//! The first run on a fresh machine compiles bytecode and fills the disk cache, which can take seconds. That time is not
//! a property of its team size, and would fail the check of an unchanged program.

use super::combination::Combination;
use super::output::Output;
use super::run::{Outcome, Rehearsal};
use crate::cli::terminal::console::Failure;
use crate::report::render::number;
use crate::trace::recorder::RecordedProgram;

/// A time outside the calls is slower than another if it exceeds it by these seconds plus this share. That is less than
/// `check` allows, because the other runs may be a little slower than the baseline too.
const SLOWER_SECONDS: f64 = 0.5;
const SLOWER_SHARE: f64 = 0.25;

/// What is needed to compare a finished run with the others.
pub(super) struct FinishedRun<'a> {
    combination: &'a Combination,
    calls: usize,
    /// The time before the first call and after the last.
    outside_seconds: f64,
    /// The part of that time in which the program waited for a core.
    queued_seconds: f64,
}

impl<'a> FinishedRun<'a> {
    pub(super) fn new(combination: &'a Combination, run: &RecordedProgram) -> FinishedRun<'a> {
        let totals = run.totals();
        FinishedRun {
            combination,
            calls: totals.calls,
            outside_seconds: run.label.map_or(0.0, |label| (label.seconds - totals.seconds).max(0.0)),
            queued_seconds: run.label.and_then(|label| label.queued_outside_seconds).unwrap_or(0.0),
        }
    }

    /// Waits for a core do not count, because a busy machine would slow down a repeat as well.
    fn is_slower_than(&self, seconds: f64) -> bool {
        self.outside_seconds - self.queued_seconds > seconds + SLOWER_SECONDS + SLOWER_SHARE * seconds
    }
}

/// Repeats the slow runs, and replaces each in the output if its repeat is faster. `runs` is in the order of the output.
///
/// It stops at the first repeat that is not faster, because the program then really needs that time. Returns the outcome
/// of that repeat, if it did not finish.
pub(super) fn repeat<'a>(
    rehearsal: &Rehearsal<'_>,
    runs: &[FinishedRun<'a>],
    output: &mut Output<'_>,
) -> Result<Option<(&'a Combination, Outcome)>, Failure> {
    let fastest = runs.iter().map(|run| run.outside_seconds).fold(f64::INFINITY, f64::min);
    for (index, run) in runs.iter().enumerate().filter(|(_, run)| run.is_slower_than(fastest)) {
        let combination = run.combination;
        rehearsal.console.status(&format!(
            "Rehearsing {combination} again, because it spent {} outside its calls, and another run {}.",
            number::seconds(run.outside_seconds),
            number::seconds(fastest)
        ));
        let calls = match rehearsal.run(combination)? {
            Outcome::Finished(calls) => calls,
            outcome => return Ok(Some((combination, outcome))),
        };

        // A program that has cached its replies is faster too, but makes fewer calls.
        let repeat = FinishedRun::new(combination, &calls);
        if repeat.calls < run.calls || !run.is_slower_than(repeat.outside_seconds) {
            break;
        }
        output.replace(index, &calls)?;
    }
    Ok(None)
}
