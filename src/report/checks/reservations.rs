//! Words the reservations of a check, as clauses of its verdict line.

use crate::experiment::baseline::judging::Reservation;
use crate::problem::{one_line, plural};
use crate::report::checks::metrics::{metric_name, shown};
use crate::report::checks::{recorded_time, terms};
use crate::report::render::number;
use crate::scenario::RareStep;

pub(super) fn describe(reservation: &Reservation) -> String {
    match reservation {
        Reservation::Overload { metric, values } => {
            let [before, now] = values.map(|value| shown(metric, value));
            format!("but under the simulated load, {} rises from {before} to {now}", metric_name(metric))
        }
        Reservation::RareStep(step) => format!("the runs {}", draws_of(step)),
        Reservation::RareRecordedStep(step) => format!("the recorded runs {}", draws_of(step)),
        Reservation::EditNeverReached => "the recorded runs never reach the edit".to_owned(),
        Reservation::NotOneRun => {
            "the tasks were not compared, because the new recording is not one timed run".to_owned()
        }
        Reservation::ScenarioChangedToo => {
            "the scenario changed too, and the logs do not show that effect; change one at a time".to_owned()
        }
        Reservation::LongerRun(time) => recorded_time::describe(*time),
        Reservation::UnrelatedAxis(axis) => format!("the new axis {axis} lacks the recorded value"),
        Reservation::UnmatchedPoints(count) => {
            format!("not compared: {} without a clear successor", plural(*count, "point"))
        }
        Reservation::NoComparedSize => "the sweep has none of the compared team sizes".to_owned(),
        Reservation::TooFewCompleted(places) => {
            format!("time and cost are not compared at {}, where too few runs complete", plural(places.len(), "point"))
        }
        Reservation::PricesGone => "cost is not compared, because the prices are gone".to_owned(),
        Reservation::OtherMapping(change) => {
            format!("the recordings may not be comparable, because {}", terms::change(change))
        }
        Reservation::UnexplainedGain => {
            "nothing got worse, and the difference may come from brooks's newer model".to_owned()
        }
    }
}

fn draws_of(step: &RareStep) -> String {
    let role = one_line(&step.role);
    if step.draws < 1.0 {
        return format!("are unlikely to take the step {role} even once");
    }
    format!("take the step {role} only about {} times", number::count(step.draws.round() as u64))
}
