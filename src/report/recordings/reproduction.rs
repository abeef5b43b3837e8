//! How closely the simulation of a recorded team repeats its recording.

use crate::prediction::what_if::{RecordedSession, Reproduction};
use crate::problem::{Note, plural};
use crate::report::render::number;
use crate::report::wording::advice;

/// Compares a recording with a simulation of the recorded team.
fn reproduction_line(session: &RecordedSession, reproduction: &Reproduction) -> String {
    let (recorded_seconds, simulated_seconds) = reproduction.seconds;
    let (recorded_cost, simulated_cost) = reproduction.cost.unzip();
    let warning = if reproduction.is_close() {
        ""
    } else if session.real_run.is_some() {
        // A sweep scales such a run to the recording, and may show no simulated figure at all.
        ". That is more than 10 % off, so treat simulated results as rough"
    } else if reproduction.misses() {
        ". That is more than a third off, so the results are unreliable"
    } else {
        ". That is more than 10 % off, so treat the results as rough"
    };
    format!(
        "the recorded work took {}; simulated with {}, it takes {}{warning}",
        time_and_cost(recorded_seconds, recorded_cost),
        plural(reproduction.agents, "agent"),
        time_and_cost(simulated_seconds, simulated_cost),
    )
}

fn time_and_cost(seconds: f64, cost: Option<f64>) -> String {
    number::seconds(seconds) + &cost.map_or(String::new(), |cost| format!(" and {}", number::money(cost)))
}

/// Returns the sentence that takes the place of the advice if the simulation misses the recorded time. `team` holds the
/// words before the recorded size, such as "a concurrency of".
pub(super) fn unreliable(reproduction: &Reproduction, team: &str) -> String {
    advice::unreproduced(&reproduction.as_mismatch(), team)
}

/// The code of [`reproduction_note`].
pub(crate) const REPRODUCTION: &str = "reproduction";

/// Returns the note on how closely the recorded team is simulated. It is a warning unless the two are close.
pub(crate) fn reproduction_note(session: &RecordedSession, reproduction: &Reproduction) -> Note {
    let line = reproduction_line(session, reproduction);
    if session.trace.has_workflow_lanes() {
        let cause = "this run of a simulated workflow is read as a team whose agents are its lanes, so other sizes \
                     mislead; sweep the workflow's scenario instead";
        return Note::warning(REPRODUCTION, format!("{cause} ({line})"));
    }
    if reproduction.is_close() {
        Note::new(REPRODUCTION, format!("as a check, {line}"))
    } else {
        Note::warning(REPRODUCTION, line)
    }
}
