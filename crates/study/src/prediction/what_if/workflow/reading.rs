//! What the graph of a recording rests on, and where it may be wrong.

use crate::prediction::what_if::workflow::question::Question;
use crate::scenario::{Node, RecordedRuns};
use crate::trace::workflow::{GuessedFanOut, StepClass, Workflow};

/// A smaller share of the recorded time is not worth a warning.
const NOTABLE: f64 = 0.1;

/// The assumptions of a graph that a user has to know. Times are means over the requests.
#[derive(Default)]
#[doc(hidden)]
pub struct GraphReading {
    /// The fan-outs that are only a guess, in the run that has the most calls in one.
    pub guesses: Vec<GuessedFanOut>,
    /// Seconds that branches waited although they had a slot, and the role that waited longest.
    pub late_starts: Option<(f64, String)>,
    /// Failed attempts in all requests, and the seconds that they and the pauses after them take.
    pub retries: Option<(usize, f64)>,
}

impl GraphReading {
    pub(super) fn new(question: Question<'_>, runs: &RecordedRuns) -> GraphReading {
        let is_set = |path: &str| question.value(&question.sweep.point(0), path);
        let is_likely = is_set("workload.reading").and_then(Node::text).is_none_or(|reading| reading == "likely");
        let largest = |guesses: &Vec<GuessedFanOut>| guesses.iter().map(|guess| guess.calls).max();
        let guesses = runs.likely().filter(|_| is_likely).map(Workflow::guesses).max_by_key(largest);
        let notable = |seconds: &f64| *seconds > NOTABLE * runs.mean(|run| run.recorded.as_secs());
        let late = Some(runs.mean(|run| run.late_starts().map_or(0.0, |(time, _)| time.as_secs()))).filter(notable);
        let latest = runs.likely().filter_map(Workflow::late_starts).max().map(|(_, role)| role.to_owned());
        let retries = runs.likely().flat_map(Workflow::times).filter(|(kind, ..)| *kind == StepClass::Retries);
        let (attempts, seconds) =
            retries.fold((0, 0.0), |sum, (.., time, uses)| (sum.0 + uses, sum.1 + time.as_secs()));
        let seconds = Some(seconds / runs.likely().len() as f64).filter(notable);
        GraphReading {
            guesses: guesses.unwrap_or_default(),
            late_starts: late.zip(latest),
            retries: seconds.filter(|_| is_set("tools.retries.time_factor").is_none()).map(|it| (attempts, it)),
        }
    }
}
