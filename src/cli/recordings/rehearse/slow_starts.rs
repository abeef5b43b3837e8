//! Makes a run again if its start-up or exit was slower than that of the other runs.
//!
//! The first run on a fresh machine compiles bytecode and fills the disk cache, which can take seconds, and any run
//! may meet a busy machine. That time is not a property of the team size, but would change the advice or fail a check.

use super::combination::Combination;
use super::output::Output;
use super::run::{Outcome, Rehearsal};
use crate::cli::terminal::console::Failure;
use crate::problem::Note;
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

    fn is_slower_than(&self, seconds: f64) -> bool {
        self.outside_seconds > seconds + SLOWER_SECONDS + SLOWER_SHARE * seconds
    }

    /// Returns a warning if waiting for a core explains why the run is slow. The program's own processes may have
    /// caused that wait, so it stays a part of the time.
    fn warning_on_queueing(&self, fastest: f64) -> Option<Note> {
        let text = format!(
            "{} waited {} for a core outside its calls, which counts in its time and in the advice. If other work \
             kept this machine busy, rehearse again",
            self.combination,
            number::seconds(self.queued_seconds)
        );
        (!self.is_slower_than(fastest + self.queued_seconds)).then(|| Note::warning("rehearsal", text))
    }
}

/// Repeats each slow run until it is no longer slow, and puts the faster repeats in the output. `runs` is in the order of
/// the output.
///
/// It stops at the first repeat that is not faster, because the program then really needs that time. Returns the outcome
/// of that repeat, if it did not finish.
pub(super) fn repeat<'a>(
    rehearsal: &Rehearsal<'_>,
    runs: Vec<FinishedRun<'a>>,
    output: &mut Output<'_>,
) -> Result<Option<(&'a Combination, Outcome)>, Failure> {
    let fastest = runs.iter().map(|run| run.outside_seconds).fold(f64::INFINITY, f64::min);
    for (index, mut run) in runs.into_iter().enumerate() {
        let combination = run.combination;
        while run.is_slower_than(fastest) {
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
                if let Some(warning) = run.warning_on_queueing(fastest) {
                    rehearsal.console.tell(warning);
                }
                return Ok(None);
            }
            output.replace(index, &calls)?;
            run = repeat;
        }
    }
    Ok(None)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::replies::RunConditions;
    use crate::trace::series::Axes;

    #[test]
    fn warns_only_if_waiting_for_a_core_explains_the_slow_start() {
        let conditions = RunConditions::as_recorded(8);
        let combination = Combination { conditions, arguments: Axes::default(), axes: Axes::default(), repeat: 0 };
        let run =
            |queued_seconds| FinishedRun { combination: &combination, calls: 1, outside_seconds: 6.0, queued_seconds };

        let warning = run(3.5).warning_on_queueing(2.0).expect("a warning").to_string();
        assert!(warning.contains("size 8 waited 3.5 s for a core"), "{warning}");
        assert!(run(0.5).warning_on_queueing(2.0).is_none());
    }
}
