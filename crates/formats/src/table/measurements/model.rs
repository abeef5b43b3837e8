//! The curves of a table, and what is known about them.

use crate::problem::{Note, Problems};
use crate::scaling::proportion::MAJORITY;
use crate::scaling::{MeasurementKind, Sample};
use crate::table::measurement_plan::Suggestion;

/// Curves of a table.
#[derive(Clone, Debug)]
pub struct Measurements {
    /// Column of team sizes.
    pub x: String,
    /// Column of measurements.
    pub y: String,
    /// Kind of the measurements.
    pub kind: MeasurementKind,
    /// Curves with their labels, in the order of their first rows.
    pub curves: Vec<(String, Sample)>,
    /// Single measurements of each curve; empty where a row is a mean or has a weight.
    pub rows: Vec<Vec<MeasuredRow>>,
    /// Notes for the user on the interpretation of the table.
    pub notes: Vec<String>,
}

/// A single measurement.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MeasuredRow {
    /// Line or number of the row in the file.
    pub line: usize,
    /// Team size.
    pub n: f64,
    /// Measured value.
    pub value: f64,
}

/// A table's measurements, and how they were read.
pub struct MeasuredTable {
    pub measurements: Measurements,
    /// The columns that identify curves.
    pub by: Vec<String>,
    /// True if the rows were split into curves without `--by`.
    pub is_split: bool,
    /// One for each curve.
    pub contexts: Vec<CurveContext>,
    /// Columns of tokens, messages or cost. They are fitted as a power of the team size instead of by a scaling law.
    pub amounts: Vec<String>,
    /// The titles of the measured columns of a wide table, each of which gives separate curves.
    pub sources: Vec<String>,
    /// The titles of all columns that were stacked, also if they are repetitions. Empty if the table is not wide.
    pub stacked_columns: Vec<String>,
    /// The notes of the `measurements`, which hold only their texts.
    pub notes: Vec<Note>,
}

/// Facts about a curve that come from the other columns of the table.
#[derive(Clone, Debug, Default)]
pub struct CurveContext {
    /// The values of the columns that identify the curve.
    pub name: String,
    /// If the work is assumed to grow with the team size, the reason for that assumption.
    pub scaled: Option<String>,
    /// Set if the runs did different amounts of work, and their times were converted to one amount.
    pub equal_work: Option<EqualWork>,
    /// Sizes at which many requests failed, with the share that did.
    pub failures: Vec<(f64, f64)>,
    /// The reason why a fit of this curve would mean nothing, for example because the sizes measure different jobs.
    pub void: Option<String>,
    /// The index of the curve's column in [`MeasuredTable::sources`].
    pub source: usize,
    /// Other reasons to doubt a fit.
    pub doubts: Vec<String>,
    /// What the table shows about the work behind the curve.
    pub work: MeasuredWork,
    /// True if the time never falls, and is taken as that of a fixed job only because nothing shows growing work.
    pub is_fixed_by_default: bool,
    /// True if every team has one more member than its size says: a lead, who does no tasks.
    pub omits_lead: bool,
    /// The share of the job itself that is serial, which the tables of a sweep state.
    pub serial_share: Option<f64>,
    /// The indices of the curve's rows in the arranged table, including those that are not fitted.
    pub rows: Vec<usize>,
}

/// The amount of work that the converted times of a curve stand for.
#[derive(Clone, Debug)]
pub struct EqualWork {
    /// The title of the column that counts the work.
    pub column: String,
    pub amount: f64,
}

impl CurveContext {
    /// Returns true if most requests failed at one of the sizes of `sample`, so that a fit to it means nothing.
    pub fn mostly_fails_in(&self, sample: &Sample) -> bool {
        let mut failing = self.failures.iter().filter(|(_, share)| *share > MAJORITY);
        failing.any(|(size, _)| sample.points.iter().any(|point| point.n.total_cmp(size).is_eq()))
    }
}

/// What a table shows about the work behind its times. Each text gives the evidence, for the user.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum MeasuredWork {
    /// Nothing tells, so the measurements suit a fixed job as well as a growing one.
    #[default]
    Unstated,
    /// The job is the same at all sizes.
    Fixed(String),
    /// The work grows in proportion to the team.
    Scaled(String),
    /// The times belong to different jobs, or to a test of fixed length.
    Incomparable(String),
}

/// The error for a table that could not be read: its problems, and the options that would help.
pub struct Unread {
    pub problems: Problems,
    pub suggestion: Suggestion,
}

impl Unread {
    /// Returns the table if it was read without problems, and otherwise the error.
    pub(super) fn unless_clean<T>(
        table: Option<T>,
        mut problems: Problems,
        suggestion: Suggestion,
    ) -> Result<T, Unread> {
        problems.set_code("table");
        match table {
            Some(table) if problems.is_empty() => Ok(table),
            _ => Err(Unread { problems: problems.sorted(), suggestion }),
        }
    }
}
