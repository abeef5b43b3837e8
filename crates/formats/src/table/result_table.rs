//! Reads all columns of a table of experimental results. Every column comes with its texts, its numbers in standard
//! units, and a hint at its meaning. The caller then matches the columns to its own settings and results.
//!
//! The table is read by the code of `brooks fit`, which chooses the sizes and the measure, divides the rows into curves
//! and judges their work. This module adds the columns that a fit does not use, and the units.

use crate::problem::{Note, Problems, TimeUnit};
use crate::scaling::MeasurementKind;
use crate::table::cells::CellValue;
use crate::table::column_name::Measure;
use crate::table::commas::{Commas, DecimalMark, is_grouped};
use crate::table::measurement_columns::{Columns, size_candidates};
use crate::table::measurement_plan::{ColumnPlan, Suggestion};
use crate::table::measurements::arrangement::{ArrangedTable, ColumnScope};
use crate::table::measurements::{CurveContext, MeasuredTable, MeasuredWork, ValidRow, read_curves};
use crate::table::name_words::words;
use crate::table::source::{ImportContext, SourceFile};
use crate::table::survey::{Survey, plain};
use crate::table::wanted_titles::SECTION;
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
pub struct ResultTable {
    pub columns: Vec<ResultColumn>,
    /// The line of each row in the file.
    pub lines: Vec<u32>,
    /// Notes for the user on how the file was read.
    pub notes: Vec<Note>,
    /// The titles of two columns that are equally likely to be the team size. The first has the better hint.
    pub tied_sizes: Option<[String; 2]>,
    /// The curves of `brooks fit`. There are none if it finds no time, rate or speedup.
    pub curves: Vec<CurveContext>,
}

/// One column, with an entry for each row.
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
    /// True if the numbers are a constant multiple of the team size.
    pub follows_size: bool,
    /// If `brooks fit` separates its curves by this column, the label of each row.
    pub curve_labels: Option<Vec<String>>,
    /// For each row, whether its number is in seconds already, whatever the title says.
    is_in_seconds: Vec<bool>,
}

/// What the name of a column suggests about its content.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ColumnHint {
    /// A team size. The number ranks several such columns, and the lowest rank is the likeliest.
    Size(u8),
    /// A duration. The array is a sort key among several such columns, and the lowest key is the likeliest.
    Time([u8; 3]),
    /// The rate of the whole team's work, if that is what `brooks fit` fits.
    Throughput,
    /// A speedup, if that is what `brooks fit` fits.
    Speedup,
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
    /// Reads a table in any format that the command `brooks fit` accepts. `is_own_figure` recognises the names of
    /// columns that hold a figure of their own, so that `lost_s` and `work_s` are not read as the times of two setups.
    pub fn read(
        file: &SourceFile,
        decimal: Option<DecimalMark>,
        is_own_figure: fn(&str) -> bool,
    ) -> Result<ResultTable, Problems> {
        let mut context = ImportContext::default();
        let table = ResultTable::read_and_report(file, decimal, is_own_figure, &mut context);
        context.problems.set_code("table");
        match table {
            Some(table) if context.problems.is_empty() => Ok(table),
            _ => Err(context.problems.sorted()),
        }
    }

    fn read_and_report(
        file: &SourceFile,
        decimal: Option<DecimalMark>,
        is_own_figure: fn(&str) -> bool,
        context: &mut ImportContext,
    ) -> Option<ResultTable> {
        let mut wanted = Columns { decimal, ..Columns::default() };
        let mut table = ArrangedTable::read(file, &mut wanted, ColumnScope::All, context)?;
        table.stack_if_wide(&mut wanted, context);
        if table.sources.iter().any(|title| is_own_figure(&name_of(title))) {
            *context = ImportContext::default();
            wanted = Columns { decimal, ..Columns::default() };
            table = ArrangedTable::read(file, &mut wanted, ColumnScope::All, context)?;
        }

        let survey = &table.survey;
        let notations = infer_notations(survey, decimal);
        let mut columns = Vec::new();
        for (index, &notation) in notations.iter().enumerate() {
            columns.push(read_column(survey, index, notation));
        }

        // A table that cannot be fitted, such as one of completion rates, can still be compared with a sweep.
        let mut curves = Vec::new();
        if let Some(plan) = table.plan(&wanted, &mut ImportContext::default(), &mut Suggestion::new()) {
            adopt_plan(&plan, &mut columns);
            if notations[plan.y] == Commas::Decimal {
                wanted.decimal = Some(DecimalMark::Comma);
            }
            if plan.amounts.is_empty() {
                let (fitted, rows) = read_quietly(&table, &plan, &wanted, context)?;
                adopt_rows(&plan, &rows, &mut columns);
                curves = adopt_curves(&plan, fitted, &mut columns);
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

        let lines = survey.table.positions.clone();
        Some(ResultTable { columns, lines, notes: context.note_values("measured"), tied_sizes, curves })
    }
}

/// Reads the curves without the notes of `brooks fit`, which name its options. Invalid cells are not reported either,
/// because they may belong to failed runs.
fn read_quietly(
    table: &ArrangedTable<'_>,
    plan: &ColumnPlan<'_>,
    wanted: &Columns,
    context: &mut ImportContext,
) -> Option<(MeasuredTable, Vec<Option<ValidRow>>)> {
    let mut scratch_context = ImportContext::default();
    let user_named_both = false;
    let curves = read_curves(table, plan, wanted, user_named_both, &mut scratch_context);
    if curves.is_none() {
        context.problems = scratch_context.problems;
    }
    curves
}

/// Marks the column of sizes, the columns that follow the size, and those that separate the curves.
fn adopt_plan(plan: &ColumnPlan<'_>, columns: &mut [ResultColumn]) {
    let curves = &plan.curves;
    if curves.survey.columns[curves.x].name.size_rank().is_some() {
        columns[curves.x].hint = FITTED_SIZE;
    }

    for (index, labels) in &plan.by {
        let column = &mut columns[*index];
        column.curve_labels = Some(labels.clone());
        // Despite its title, a column `Run` with values such as `baseline` names setups.
        if column.hint == ColumnHint::Repetition && curves.survey.columns[*index].values.count > 1 {
            column.hint = ColumnHint::Unknown;
        }
    }

    let all_rows: Vec<usize> = (0..curves.survey.table.rows()).collect();
    for (index, column) in columns.iter_mut().enumerate() {
        column.follows_size = curves.is_multiple_of_size(&all_rows, index);
    }
}

/// Takes the size and the measurement of each row as `brooks fit` parsed them.
fn adopt_rows(plan: &ColumnPlan<'_>, rows: &[Option<ValidRow>], columns: &mut [ResultColumn]) {
    for (row, parsed) in rows.iter().enumerate() {
        let measure = &mut columns[plan.y];
        if let Some(valid) = parsed {
            measure.numbers[row] = Some(valid.row.value);
            measure.is_in_seconds[row] = valid.is_in_seconds;
            columns[plan.curves.x].numbers[row] = Some(valid.row.n);
        } else if is_duration(plan.kind) && measure.numbers[row] == Some(0.0) {
            // No run takes no time, so this marks a missing value.
            measure.numbers[row] = None;
            measure.texts[row] = None;
        }
    }
}

fn is_duration(kind: MeasurementKind) -> bool {
    matches!(kind, MeasurementKind::Time | MeasurementKind::Response)
}

/// Marks the column that `brooks fit` fits, and returns the curves with the work behind that column.
fn adopt_curves(plan: &ColumnPlan<'_>, fitted: MeasuredTable, columns: &mut [ResultColumn]) -> Vec<CurveContext> {
    let kind = fitted.measurements.kind;
    let y = fitted.measurements.y;
    let mut curves = fitted.contexts;
    for (curve, (_, sample)) in curves.iter_mut().zip(&fitted.measurements.curves) {
        if is_duration(sample.kind) != is_duration(kind) {
            curve.work = MeasuredWork::Incomparable(format!("{y} is a time in some rows and a rate in others"));
        } else if sample.kind == MeasurementKind::Response && curve.scaled.is_none() {
            curve.work = MeasuredWork::Scaled(format!("{y} is taken as the time of each request"));
        }
    }

    if kind == MeasurementKind::Speedup {
        columns[plan.y].hint = ColumnHint::Speedup;
    } else if is_duration(kind) {
        // A percentile of the requests is not their mean time.
        let [extreme_rank, ..] = plan.curves.survey.columns[plan.y].name.measure_rank();
        if extreme_rank == 0 || plan.kind == MeasurementKind::Time || kind == MeasurementKind::Time {
            columns[plan.y].hint = FITTED_TIME;
        }
    } else if let Some(times) = time_of_fixed_job(plan, columns) {
        // The times give the same speedups as the rates, and can also be compared in seconds.
        columns[times].hint = FITTED_TIME;
        for curve in &mut curves {
            curve.work = MeasuredWork::Fixed(format!("{y} times {} is the same at all sizes", columns[times].title));
        }
    } else {
        columns[plan.y].hint = ColumnHint::Throughput;
        // Only the ratios of throughputs are used, and `brooks fit` has found them to be clear.
        columns[plan.y].has_unclear_commas = false;
    }
    curves
}

/// Returns the column of times that, together with the fitted rates, shows the same work at all sizes.
fn time_of_fixed_job(plan: &ColumnPlan<'_>, columns: &[ResultColumn]) -> Option<usize> {
    let times = (0..columns.len()).filter(|&index| matches!(columns[index].hint, ColumnHint::Time(_)));
    times.filter(|&index| plan.curves.has_constant_product(plan.y, index)).min_by_key(|&index| columns[index].hint)
}

/// Converts the numbers of all columns by the units in their titles, in their cells, or in a column of units.
fn convert_to_standard_units(columns: &mut [ResultColumn]) {
    let unit_column = columns.iter().find(|column| column.hint == ColumnHint::Unit);
    let row_units: Vec<Option<String>> = unit_column.map_or_default(|column| column.texts.clone());
    let titles: Vec<String> = columns.iter().map(|column| column.title.clone()).collect();
    for column in columns.iter_mut().filter(|column| column.hint != ColumnHint::Unit) {
        column.convert_units(&titles, &row_units);
        column.apply_multiplier();
    }
}

/// Returns what the commas and points of each column mean. One column of numbers may settle that for the others.
fn infer_notations(survey: &Survey, decimal: Option<DecimalMark>) -> Vec<Commas> {
    let mut numeric_cells: Vec<Vec<CellValue>> = Vec::new();
    for (index, column) in survey.columns.iter().enumerate() {
        numeric_cells.push(if column.is_numeric { survey.bare_cells(index) } else { Vec::new() });
    }
    let columns: Vec<&[CellValue]> = numeric_cells.iter().map(Vec::as_slice).collect();
    let notations = Commas::infer_all(&columns, survey.table.separator, decimal);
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
    let texts: Vec<Option<String>> = survey.table.column(index).iter().map(cell_text).collect();
    // The survey has already converted times such as `3 ms` and `1:30`.
    let is_in_seconds =
        texts.iter().map(|text| text.as_deref().is_some_and(|text| ends_with_unit(text) || text.contains(':')));

    ResultColumn {
        title: surveyed.title.clone(),
        name: name_of(&surveyed.title),
        hint: infer_hint(survey, index),
        is_in_seconds: is_in_seconds.collect(),
        texts,
        numbers,
        is_numeric: !surveyed.is_label(),
        has_unclear_commas: notation.is_unclear() && !commas_are_thousands,
        follows_size: false,
        curve_labels: None,
    }
}

fn name_of(title: &str) -> String {
    words(&plain(title)).join("_")
}

fn infer_hint(survey: &Survey, index: usize) -> ColumnHint {
    let column = &survey.columns[index];
    let name = &column.name;
    // A count of successful tasks, calls or requests does not say whether the run as a whole succeeded.
    let counts_successful_runs = name.is_successes() && !name.has("task call request");
    // The reader of nested files adds this column, even if there is only one section.
    let is_only_section = column.title == SECTION && column.values.count == 1;
    if column.is_outcome() || counts_successful_runs {
        ColumnHint::Outcome
    } else if name.is_repetition() || is_only_section {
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
    /// Returns true for the column that the curves of the table measure.
    pub fn is_measure_of_curves(&self) -> bool {
        [FITTED_TIME, ColumnHint::Throughput, ColumnHint::Speedup].contains(&self.hint)
    }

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
            if is_percent || text.ends_with('%') {
                *number /= 100.0;
            } else if is_time && !self.is_in_seconds[row] {
                let row_scale = row_units.get(row).and_then(Option::as_deref).and_then(unit_column::seconds);
                *number *= title_scale.or(row_scale).unwrap_or(1.0);
            }
        }
    }
}
