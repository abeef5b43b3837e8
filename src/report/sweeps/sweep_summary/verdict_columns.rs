//! The columns of `laws.csv` that hold the verdict on a curve.

use crate::experiment::causes::Cause;
use crate::experiment::summary::verdict::{LawVerdict, SigmaCause};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column};
use crate::report::wording::causes;
use Field::{Count, Number, Text};

/// The columns whose cells are `true` or `false`.
pub(super) const FLAGS: [&str; 2] = ["settled", "beats_law"];

/// How a column reads its value from a verdict.
#[derive(Clone, Copy)]
enum Field {
    Count(fn(&LawVerdict) -> Option<u32>),
    Number(fn(&LawVerdict) -> Option<f64>),
    Text(fn(&LawVerdict) -> Option<Cell>),
}

const FIELDS: [(&str, Field); 32] = [
    ("curve_id", Count(|curve| Some(curve.id as u32))),
    ("follows", Text(|curve| curve.largest().map(|_| Cell::text(curve.follows.key())))),
    ("settled", Text(|curve| Some(Cell::text(curve.is_settled.to_string())))),
    ("beats_law", Text(|curve| curve.serial.map(|_| Cell::text(curve.above_law.is_some().to_string())))),
    ("serial_share", Number(|curve| curve.serial_share)),
    ("largest_agents", Count(|curve| Some(curve.largest()?.agents))),
    ("largest_speedup", Number(|curve| Some(curve.largest()?.speedup.estimate))),
    ("best_agents", Count(|curve| Some(curve.best()?.agents))),
    ("best_speedup", Number(|curve| Some(curve.best()?.speedup.estimate))),
    ("last_doubling", Number(LawVerdict::last_doubling)),
    ("ceiling", Number(|curve| Some(curve.ceiling.as_ref()?.speedup))),
    ("ceiling_by", Text(|curve| Some(Cell::text(curve.ceiling.as_ref()?.kind.key())))),
    ("limit", Number(|curve| Some(curve.limit.as_ref()?.speedup.estimate))),
    ("limit_low", Number(|curve| Some(curve.limit.as_ref()?.speedup.low))),
    ("limit_high", Number(|curve| Some(curve.limit.as_ref()?.speedup.high))),
    ("limit_by", Text(|curve| Some(Cell::text(curve.limit.as_ref()?.kind.key())))),
    ("gunther_fitted_up_to", Count(|curve| Some(curve.prediction?.up_to))),
    ("gunther_fit_error", Number(|curve| Some(curve.fit?.error))),
    ("gunther_lambda", Number(|curve| Some(curve.fit?.law.lambda))),
    ("sigma_low", Number(|curve| Some(curve.fit?.sigma.value.low))),
    ("sigma_high", Number(|curve| Some(curve.fit?.sigma.value.high))),
    ("sigma_cause", Text(sigma_cause)),
    ("kappa_low", Number(|curve| Some(curve.fit?.kappa.value.low))),
    ("kappa_high", Number(|curve| Some(curve.fit?.kappa.value.high))),
    ("kappa_cause", Text(|curve| curve.causes()?.kappa.as_ref().map(cause_cell))),
    ("peak", Number(|curve| Some(curve.fit?.peak?.estimate))),
    ("peak_low", Number(|curve| Some(curve.fit?.peak?.low))),
    ("peak_high", Number(|curve| Some(curve.fit?.peak?.high))),
    ("loss", Text(|curve| curve.loss().map(cause_cell))),
    ("speedup_without_loss", Number(LawVerdict::speedup_without_loss)),
    ("share_of_law", Number(LawVerdict::share_of_law)),
    ("amdahl_limit", Number(LawVerdict::amdahl_limit)),
];

pub(super) fn columns() -> impl Iterator<Item = Column> {
    FIELDS.into_iter().map(|(key, field)| {
        let title = key.replace('_', " ");
        if matches!(field, Text(_)) { Column::text(key, &title) } else { Column::number(key, &title) }
    })
}

pub(super) fn cells(verdict: Option<&LawVerdict>) -> impl Iterator<Item = Cell> {
    FIELDS.into_iter().map(move |(_, field)| match field {
        Count(read) => Cell::optional(verdict.and_then(read), |count| Cell::count(count.into())),
        Number(read) => Cell::shown(verdict.and_then(read), number::significant),
        Text(read) => verdict.and_then(read).unwrap_or_else(Cell::none),
    })
}

/// Returns a cell that holds the key of a cause, and shows its name.
pub(super) fn cause_cell(cause: &Cause) -> Cell {
    Cell { shown: causes::name(cause), ..Cell::text(cause.kind.key) }
}

fn sigma_cause(verdict: &LawVerdict) -> Option<Cell> {
    Some(match verdict.sigma_cause()? {
        SigmaCause::SerialShare => Cell::text("serial_share"),
        SigmaCause::Removable(cause) => cause_cell(&cause),
    })
}
