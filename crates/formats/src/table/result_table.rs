//! Reads all columns of a table of experimental results. Every column comes with its texts, its numbers in standard
//! units, and a hint at its meaning. The caller then matches the columns to its own settings and results.
//!
//! The table is arranged as for `brooks fit`, and the same code chooses its sizes and times and judges its work.

use crate::problem::{Note, Problems, TimeUnit};
use crate::scaling::MeasurementKind;
use crate::table::cells::CellValue;
use crate::table::column_name::Measure;
use crate::table::commas::{Commas, has_same_ratios_in_both_readings, is_grouped};
use crate::table::curve_checks::{CurveTitles, Work, is_result_or_resource};
use crate::table::measurement_columns::{Columns, Curves, measure_of, size_candidates};
use crate::table::measurement_plan::{ColumnPlan, Suggestion};
use crate::table::measurements::arrangement::{ArrangedTable, ColumnScope};
use crate::table::name_words::words;
use crate::table::source::{ImportContext, SourceFile};
use crate::table::survey::{Classes, Survey, plain};
use crate::table::{unit_column, units};

/// The hint of the column that `brooks fit` takes for the team size. All other sizes rank behind it.
const FITTED_SIZE: ColumnHint = ColumnHint::Size(0);
/// The hint of the column that `brooks fit` takes for the time. No name gives this rank, because times are not rates.
const FITTED_TIME: ColumnHint = ColumnHint::Time([0; 3]);

/// A suffix of a column name that scales the numbers in the column, as `_k` does in `tokens_k`.
struct Multiplier {
    /// The suffix applies only to names that contain this word.
    quantity: &'static str,
    suffix: &'static str,
    factor: f64,
}

const MULTIPLIERS: [Multiplier; 5] = [
    Multiplier { quantity: "cost", suffix: "_cents", factor: 0.01 },
    Multiplier { quantity: "token", suffix: "_k", factor: 1e3 },
    Multiplier { quantity: "token", suffix: "_thousands", factor: 1e3 },
    Multiplier { quantity: "token", suffix: "_m", factor: 1e6 },
    Multiplier { quantity: "token", suffix: "_millions", factor: 1e6 },
];

/// A table in which each row holds the results of one run, or the means of several runs.
#[doc(hidden)]
pub struct ResultTable {
    pub columns: Vec<ResultColumn>,
    /// The line of each row in the file.
    pub lines: Vec<u32>,
    /// Notes for the user on how the file was read.
    pub notes: Vec<Note>,
    /// The titles of two columns that are equally likely to be the team size. The first has the better hint.
    pub tied_sizes: Option<[String; 2]>,
    survey: Survey,
    /// The text that may say whether the table is one of weak scaling.
    caption: String,
    /// The label of the curve that `brooks fit` puts each row on.
    curve_labels: Vec<String>,
}

/// What a table shows about the work behind its times. Each text gives the evidence, for the user.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub enum MeasuredWork {
    /// Nothing tells, so the times suit a fixed job as well as a growing one.
    Unstated,
    /// The time clearly falls, so the job is the same at all sizes.
    Fixed(String),
    /// The work grows in proportion to the team.
    Scaled(String),
    /// The times belong to different jobs, or to a test of fixed length.
    Incomparable(String),
}

/// One column, with an entry for each row.
#[doc(hidden)]
#[expect(clippy::struct_excessive_bools, reason = "each is an independent fact about the column")]
pub struct ResultColumn {
    pub title: String,
    /// The words of the title in lower case, joined by `_`.
    pub name: String,
    pub hint: ColumnHint,
    /// The text of each cell, or `None` for a missing value.
    pub texts: Vec<Option<String>>,
    /// Times are in seconds, percentages are fractions, and outcomes in words are 1 for a success and 0 for a failure.
    pub numbers: Vec<Option<f64>>,
    pub is_numeric: bool,
    /// True if the commas are ambiguous, so that `1,250` could mean either 1.25 or 1250.
    pub has_unclear_commas: bool,
    /// True for the rate of the whole team's work, if that is what `brooks fit` would fit.
    pub is_throughput: bool,
    /// True if the numbers are a constant multiple of the team size.
    pub follows_size: bool,
    /// The position of the column in the table.
    index: usize,
}

/// What the name of a column suggests about its content.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[doc(hidden)]
pub enum ColumnHint {
    /// A team size. The number ranks several such columns, and the lowest rank is the likeliest.
    Size(u8),
    /// A duration. The array is a sort key among several such columns, and the lowest key is the likeliest.
    Time([u8; 3]),
    /// Whether a run succeeded, or how many runs did.
    Outcome,
    /// The number or the date of a run.
    Repetition,
    /// Any other measured result, such as a cost or a rate.
    OtherFigure,
    /// The unit of the measurements in each row, such as `ms`.
    Unit,
    /// The name suggests nothing.
    Unknown,
}

impl ResultTable {
    /// Reads a table in any format that the command `brooks fit` accepts.
    pub fn read(file: &SourceFile) -> Result<ResultTable, Problems> {
        let mut context = ImportContext::default();
        let table = ResultTable::read_and_report(file, &mut context);
        context.problems.set_code("table");
        match table {
            Some(table) if context.problems.is_empty() => Ok(table),
            _ => Err(context.problems.sorted()),
        }
    }

    fn read_and_report(file: &SourceFile, context: &mut ImportContext) -> Option<ResultTable> {
        let mut wanted = Columns::default();
        let mut table = ArrangedTable::read(file, &mut wanted, ColumnScope::All, context)?;
        // Stacking keeps only one figure, so it is for tables whose titles name setups instead of figures.
        if !table.survey.columns.iter().any(|column| column.name.is_figure()) {
            table.stack_if_wide(&mut wanted, context);
        }

        let survey = &table.survey;
        let mut columns = Vec::new();
        for (index, notation) in infer_notations(survey).into_iter().enumerate() {
            columns.push(read_column(survey, index, notation));
        }

        // A table that cannot be fitted, such as one with a single size, can still be compared with a sweep.
        let mut curve_labels = vec![String::new(); survey.table.rows()];
        if let Some(plan) = table.plan(&wanted, &mut ImportContext::default(), &mut Suggestion::new()) {
            adopt_choices(&plan, &mut columns);
            for (row, label) in curve_labels.iter_mut().enumerate() {
                *label = plan.by.iter().map(|(_, labels)| labels[row].as_str()).collect::<Vec<_>>().join(", ");
            }
        }
        convert_to_standard_units(&mut columns);

        let sizes = size_candidates(survey, &[]);
        let tied_sizes = match sizes.columns[..] {
            [first, second, ..] if sizes.is_tied && wanted.x.is_none() => {
                Some([first, second].map(|index| columns[index].title.clone()))
            }
            _ => None,
        };

        Some(ResultTable {
            tied_sizes,
            columns,
            lines: survey.table.positions.clone(),
            notes: context.note_values("measured"),
            caption: table.preamble.scaling().to_owned(),
            curve_labels,
            survey: table.survey,
        })
    }

    /// Divides some rows into the curves of `brooks fit`, and judges the work behind the times of each. Only the
    /// `unknown` columns may hold the amount of work.
    pub fn work_by_curve(
        &self,
        rows: &[usize],
        [size, time]: [&ResultColumn; 2],
        unknown: &[&ResultColumn],
    ) -> Vec<(Vec<usize>, MeasuredWork)> {
        let is_known = |index: &usize| unknown.iter().all(|column| column.index != *index);
        let known: Vec<usize> = (0..self.columns.len()).filter(is_known).collect();

        let mut judged = Vec::new();
        for positions in Classes::new(rows.iter().map(|&row| &self.curve_labels[row])).rows() {
            let curve: Vec<usize> = positions.into_iter().map(|position| rows[position]).collect();
            let curves = Curves { survey: &self.survey, x: size.index, rows: vec![curve.clone()] };
            let work = self.work_of_curve(&curves, time, &known);
            judged.push((curve, work));
        }
        judged
    }

    /// Judges the work of the only curve in `curves`.
    fn work_of_curve(&self, curves: &Curves<'_>, time: &ResultColumn, known: &[usize]) -> MeasuredWork {
        let rows = &curves.rows[0];
        let size_title = &self.columns[curves.x].title;
        let titles = CurveTitles { caption: &self.caption, label: &self.curve_labels[rows[0]] };
        match curves.work_without(rows, time.index, titles, known) {
            Work::Fixed if curves.falls(rows, time.index) => {
                MeasuredWork::Fixed(format!("{} falls with {size_title}", time.title))
            }
            Work::Fixed => MeasuredWork::Unstated,
            Work::Proportional(why) => MeasuredWork::Scaled(why),
            Work::Disproportionate(why) => MeasuredWork::Incomparable(format!("{why}, but not in proportion")),
            Work::FixedDuration => {
                MeasuredWork::Incomparable(format!("{} hardly changes, like the set length of a test", time.title))
            }
            Work::Unknown => match curves.proportional_column(rows, time.index) {
                Some(column) if !is_result_or_resource(&column.name) => {
                    MeasuredWork::Scaled(format!("{} grows in proportion to {size_title}", column.title))
                }
                _ => MeasuredWork::Unstated,
            },
        }
    }
}

/// Marks the columns of sizes and times that `brooks fit` chooses, and the columns that follow the size.
fn adopt_choices(plan: &ColumnPlan<'_>, columns: &mut [ResultColumn]) {
    let curves = &plan.curves;
    if curves.survey.columns[curves.x].name.size_rank().is_some() {
        columns[curves.x].hint = FITTED_SIZE;
    }

    let is_duration = matches!(plan.kind, MeasurementKind::Time | MeasurementKind::Response);
    let is_time_of_job = match measure_of(curves.survey, plan.y) {
        Some(Measure::Time) | None => true,
        // A latency or a part of the time stands for the job only if nothing else does, and it behaves like that.
        Some(_) => {
            let has_time = columns.iter().any(|column| matches!(column.hint, ColumnHint::Time(_)));
            !has_time && curves.rows.iter().any(|rows| curves.falls(rows, plan.y))
        }
    };
    if is_duration && is_time_of_job {
        columns[plan.y].hint = FITTED_TIME;
    }

    if measure_of(curves.survey, plan.y) == Some(Measure::Rate) {
        let rates = &mut columns[plan.y];
        rates.is_throughput = true;
        // Only the ratios of throughputs are used.
        rates.has_unclear_commas &= !has_same_ratios_in_both_readings(&curves.survey.bare_cells(plan.y));
    }

    let all_rows: Vec<usize> = (0..curves.survey.table.rows()).collect();
    for column in columns {
        column.follows_size = curves.is_multiple_of_size(&all_rows, column.index);
    }
}

/// Converts the numbers of all columns by the units in their titles, in their cells, or in a column of units.
fn convert_to_standard_units(columns: &mut [ResultColumn]) {
    let unit_column = columns.iter().find(|column| column.hint == ColumnHint::Unit);
    let row_units: Vec<Option<String>> = unit_column.map(|column| column.texts.clone()).unwrap_or_default();
    let titles: Vec<String> = columns.iter().map(|column| column.title.clone()).collect();
    for column in columns.iter_mut().filter(|column| column.hint != ColumnHint::Unit) {
        column.convert_units(&titles, &row_units);
        column.apply_multiplier();
    }
}

/// Returns what the commas and points of each column mean. One column of numbers may settle that for the others.
fn infer_notations(survey: &Survey) -> Vec<Commas> {
    let mut numeric_cells: Vec<Vec<CellValue>> = Vec::new();
    for (index, column) in survey.columns.iter().enumerate() {
        numeric_cells.push(if column.is_numeric { survey.bare_cells(index) } else { Vec::new() });
    }
    let columns: Vec<&[CellValue]> = numeric_cells.iter().map(Vec::as_slice).collect();
    let notations = Commas::infer_all(&columns, survey.table.separator, None);
    notations.into_iter().enumerate().map(|(index, notation)| survey.settle(notation, index)).collect()
}

/// Returns the text of a cell, unless the text marks a missing value, as `n/a` does. The word `none` is kept, because
/// it can be the value of a setting.
fn cell_text(cell: &CellValue) -> Option<String> {
    cell.text().filter(|text| text == "none" || !cell.is_word_for_nothing())
}

/// Returns the number in each row of a column. A column of outcomes gives the share of successes.
fn read_numbers(survey: &Survey, index: usize, notation: Commas) -> Vec<Option<f64>> {
    let surveyed = &survey.columns[index];
    if surveyed.is_outcome() {
        let failure_shares = (0..survey.table.rows()).map(|row| survey.outcome(row, index));
        return failure_shares.map(|share| share.map(|failed| 1.0 - failed)).collect();
    }
    if notation != Commas::Decimal {
        return surveyed.numbers.clone();
    }

    // The survey looked at this column alone and may have taken its commas for thousands, so parse the cells again.
    let mut numbers = Vec::new();
    for (cell, &surveyed_number) in survey.bare_cells(index).iter().zip(&surveyed.numbers) {
        numbers.push(notation.plain(cell).number().or(surveyed_number));
    }
    numbers
}

fn read_column(survey: &Survey, index: usize, notation: Commas) -> ResultColumn {
    let surveyed = &survey.columns[index];
    let numbers = read_numbers(survey, index, notation);

    // The survey reads `12,000` as thousands, which is certain for tokens.
    let commas_are_thousands = notation == Commas::Unclear && surveyed.name.has("token");
    let name = plain(&surveyed.title);

    ResultColumn {
        title: surveyed.title.clone(),
        name: words(&name).join("_"),
        hint: infer_hint(survey, index),
        texts: survey.table.column(index).iter().map(cell_text).collect(),
        numbers,
        is_numeric: !surveyed.is_label(),
        has_unclear_commas: notation.is_unclear() && !commas_are_thousands,
        is_throughput: false,
        follows_size: false,
        index,
    }
}

fn infer_hint(survey: &Survey, index: usize) -> ColumnHint {
    let column = &survey.columns[index];
    let name = &column.name;
    // A count of successful tasks, calls or requests does not say whether the run as a whole succeeded.
    let counts_successful_runs = name.is_successes() && !name.has("task call request");
    if column.is_outcome() || counts_successful_runs {
        ColumnHint::Outcome
    } else if name.is_repetition() {
        ColumnHint::Repetition
    } else if name.has("unit") && !column.is_numeric {
        ColumnHint::Unit
    } else if name.measure() == Some(Measure::Time) {
        ColumnHint::Time(name.measure_rank())
    } else if let Some(rank) = name.size_rank()
        && column.sizes().is_some()
    {
        ColumnHint::Size(rank + 1)
    } else if name.is_figure() {
        ColumnHint::OtherFigure
    } else {
        ColumnHint::Unknown
    }
}

/// Returns true if a text ends with a unit, as `12k` and `3 ms` do.
fn ends_with_unit(text: &str) -> bool {
    text.ends_with(char::is_alphabetic)
}

impl ResultColumn {
    /// Applies the multiplier of a title such as `Tokens (k)` to the cells that have no unit of their own, and removes
    /// the multiplier from the name.
    fn apply_multiplier(&mut self) {
        let applies = |multiplier: &&Multiplier| {
            self.name.contains(multiplier.quantity) && self.name.ends_with(multiplier.suffix)
        };
        let Some(multiplier) = MULTIPLIERS.iter().find(applies) else { return };

        // In a name such as `cost_per_token_m`, the suffix does not scale the numbers.
        let is_ratio = self.name.contains("per");
        let is_ambiguous = self.texts.iter().flatten().any(|text| is_grouped(text, ',') || is_grouped(text, '.'));
        if is_ratio || is_ambiguous {
            return;
        }

        self.name.truncate(self.name.len() - multiplier.suffix.len());
        for (number, text) in self.numbers.iter_mut().zip(&self.texts) {
            let (Some(number), Some(text)) = (number, text) else { continue };
            if !ends_with_unit(text) {
                *number *= multiplier.factor;
            }
        }
    }

    /// Converts times to seconds and percentages to fractions. A time without a unit takes the unit of the title, or
    /// else the row's entry in `row_units`.
    fn convert_units(&mut self, titles: &[String], row_units: &[Option<String>]) {
        let is_time = matches!(self.hint, ColumnHint::Time(_));
        let title_unit = units::stated_in(&words(&self.title));
        let means_minimum = title_unit == Some(TimeUnit::Minute) && units::is_minimum(&self.title, titles);
        let title_scale = if means_minimum { None } else { title_unit.map(TimeUnit::seconds) };
        let is_percent = self.title.contains('%') || self.name.ends_with("_pct") || self.name.ends_with("_percent");

        for (row, (number, text)) in self.numbers.iter_mut().zip(&self.texts).enumerate() {
            let (Some(number), Some(text)) = (number, text) else { continue };
            // The survey has already converted times such as `3 ms` and `1:30`.
            let is_in_seconds = ends_with_unit(text) || text.contains(':');
            if is_percent || text.ends_with('%') {
                *number /= 100.0;
            } else if is_time && !is_in_seconds {
                let row_scale = row_units.get(row).and_then(Option::as_deref).and_then(unit_column::seconds);
                *number *= title_scale.or(row_scale).unwrap_or(1.0);
            }
        }
    }
}
