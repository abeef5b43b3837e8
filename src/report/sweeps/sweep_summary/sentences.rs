//! The summary of a sweep in sentences, and the words that tables and pictures share with them.

use crate::experiment::summary::ranking::{TeamKind, Yardstick};
use crate::experiment::summary::{SweepSummary, WorkSummary};
use crate::problem::plural;
use crate::report::render::number;
use crate::report::sweeps::sweep_table::unfinished;
use crate::report::wording::conditions;
use crate::scaling::shapes::judgement::CurveShape;

/// Names a kind of team: `self_claim, consistency=lock`.
pub(super) fn kind_name(kind: &TeamKind) -> String {
    let architecture = if kind.architecture.is_empty() { "one agent" } else { &kind.architecture };
    conditions::choices(&kind.settings).iter().fold(architecture.to_owned(), |text, setting| text + ", " + setting)
}

/// Returns the format of a cost: money, or a number of tokens.
pub(super) fn cost_format(part: &WorkSummary) -> fn(f64) -> String {
    if part.best.has_prices { number::money } else { number::tokens }
}

/// Returns the name and the format of the figure by which conditions are compared.
pub(super) fn yardstick(part: &WorkSummary) -> (&'static str, fn(f64) -> String) {
    match part.best.yardstick {
        Yardstick::Speedup if part.is_scaled => ("scaled speedup", speedup),
        Yardstick::Speedup => ("speedup", speedup),
        Yardstick::Time => ("time", number::seconds),
        Yardstick::Quality => ("quality", number::quality),
    }
}

/// Returns the name of a figure of the advised teams. It says "simulated" if measurements chose some of them.
pub(super) fn metric_name(part: &WorkSummary, name: &str) -> String {
    if part.best.is_overruled { format!("simulated {name}") } else { name.to_owned() }
}

fn speedup(value: f64) -> String {
    number::speedup(value, 1)
}

pub(super) fn count(number: usize) -> String {
    number::count(number as u64)
}

/// Names the law that predicts from the serial share.
pub(in crate::report) fn serial_law(is_scaled: bool) -> &'static str {
    if is_scaled { "Gustafson" } else { "Amdahl" }
}

/// Names a shape without naming a law: a curve can have the form of a law that does not predict it.
pub(super) fn shape_name(shape: CurveShape) -> &'static str {
    match shape {
        CurveShape::Amdahl => "rising",
        CurveShape::Gustafson => "linear",
        CurveShape::Gunther => "peaked",
        CurveShape::OtherPeak => "other peak",
        CurveShape::Plateau => "plateau",
        CurveShape::Steps => "stepped",
        CurveShape::Bends => "flattening",
        CurveShape::Irregular => "irregular",
        CurveShape::NoGain => "no gain",
        CurveShape::TooFewSizes => "undecided",
    }
}

/// Counts points and runs, and the runs that did not complete.
pub(crate) fn scope(summary: &SweepSummary) -> String {
    let all = format!("{}, {}", plural(count(summary.points), "point"), plural(number::count(summary.runs), "run"));
    if summary.completed == summary.runs {
        return all + ".";
    }
    let spent = unfinished(summary.runs - summary.completed, summary.unfinished);
    format!("{all}; {} completed, and only these are counted{spent}.", number::count(summary.completed))
}
