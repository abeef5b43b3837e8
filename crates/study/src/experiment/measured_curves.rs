//! Fits scaling laws to every curve of a table of measurements. A curve is a set of rows that differ only in team size.
//!
//! A wide table has several columns of measurements, which are called its sources. A robust fit leaves out the rows
//! that are far from their curve.

use crate::engine::number;
use crate::experiment::measured_size::AdvisedSize;
use crate::problem::{Note, Problem, Problems};
use crate::scaling::law::all_laws;
use crate::scaling::outliers::{Outlier, outliers};
use crate::scaling::study::{CurveFacts, StudyOptions};
use crate::scaling::{LAWS, Law, MeasurementKind, Sample, Study, law};
use crate::scenario::is_led;
use crate::table::SourceFile;
use crate::table::encoding::unmarked_file;
use crate::table::measurements::{Columns, CurveContext, MeasuredRow, MeasuredTable, Measurements};
use crate::trace::import::decompress;

/// Largest size of a table of measurements in bytes, packed or not.
pub const MAX_BYTES: usize = 256 << 20;
/// The most sizes of one curve. The time of a fit grows with their number, and is a few seconds at this limit.
const MAX_SIZES: usize = 5_000;

/// The fitted curves of a table.
pub struct MeasuredCurves {
    /// Column of team sizes.
    pub x: String,
    /// Column of measurements.
    pub y: String,
    /// Curves by label; the label of a single curve is empty.
    pub curves: Vec<(String, Study)>,
    /// Notes on the columns as they were read, and on the curves left out.
    pub notes: Vec<String>,
}

/// The fitted curves of a table, and how its rows were grouped into them.
pub struct FittedTable {
    pub measured: MeasuredCurves,
    pub layout: TableLayout,
}

/// How the rows of a table became curves.
#[derive(Default)]
pub struct TableLayout {
    /// The columns that identify curves.
    pub by: Vec<String>,
    /// One for each fitted curve.
    pub contexts: Vec<CurveContext>,
    /// The size to use on each fitted curve. The list is empty for the folder of a sweep, which has its own advice.
    pub advised: Vec<Option<AdvisedSize>>,
    /// The columns of a wide table, each of which gives curves of its own.
    pub sources: Vec<String>,
    /// The titles of the columns that were rearranged into the measurements; empty if one column was read as it is.
    pub stacked_columns: Vec<String>,
    /// The fit of all rows as one curve, if the table was split into several. For a wide table, this fit covers only
    /// the first column of measurements.
    pub pooled: Option<Study>,
    /// True if the user has named the laws. Named laws are used for predictions even if they fit the curve badly.
    pub has_named_laws: bool,
    /// The notes of the fitted curves, which hold only their texts.
    pub notes: Vec<Note>,
}

/// The maximum number of notes of one kind.
const MAX_NOTES: usize = 3;

/// Decompresses the table in a file's bytes, if it is packed.
///
/// # Errors
///
/// Returns a problem if the table is empty, larger than [`MAX_BYTES`] or damaged.
pub fn unpacked(name: String, bytes: Vec<u8>) -> Result<SourceFile, Problems> {
    let to_problems = |message: String| {
        let expected = "a table of measurements: CSV, JSON or Parquet".to_owned();
        table_problems(&name, vec![TableProblem { label: String::new(), message, expected }])
    };
    if bytes.len() > MAX_BYTES {
        return Err(to_problems("it is larger than 256 MiB".to_owned()));
    }
    let bytes = unmarked_file(decompress::decompress(&name, bytes, MAX_BYTES).map_err(to_problems)?);
    if bytes.trim_ascii().is_empty() {
        return Err(to_problems("there is nothing in it".to_owned()));
    }
    Ok(SourceFile { path: name, bytes })
}

/// Fits every curve of a table; curves that cannot be fitted are left out with a note. If `is_robust` is true, outlying
/// rows are left out too.
///
/// # Errors
///
/// Returns all problems of the table, or the reason of every curve if none can be fitted.
pub fn fit(
    file: &SourceFile,
    columns: &Columns,
    options: &StudyOptions,
    is_robust: bool,
) -> Result<MeasuredCurves, Problems> {
    let FittedTable { mut measured, layout } = fit_table(file, columns, options, is_robust)?;
    for context in layout.contexts {
        let why_sizes_are_incomparable = context.void;
        for warning in why_sizes_are_incomparable.into_iter().chain(context.doubts) {
            if !measured.notes.contains(&warning) {
                measured.notes.push(warning);
            }
        }
    }
    Ok(measured)
}

/// The default seed of the bootstrap.
pub const SEED: u64 = 42;
/// The default number of its resamples.
pub const RESAMPLES: u32 = 2000;

/// Like [`fit`], and keeps the grouping and the warnings of each curve.
///
/// # Errors
///
/// As [`fit`].
pub fn fit_table(
    file: &SourceFile,
    columns: &Columns,
    options: &StudyOptions,
    is_robust: bool,
) -> Result<FittedTable, Problems> {
    let table = MeasuredTable::read(file, columns).map_err(|unread| unread.problems)?;

    // Amounts, such as tokens or cost, follow no scaling law. The module `growth` fits them.
    if let Some(amount) = table.amounts.first() {
        let message = format!("the kind of measurement can't be inferred from the name {amount}");
        let expected = "--kind time, throughput, speedup or response".to_owned();
        return Err(table_problems(&file.path, vec![TableProblem { label: String::new(), message, expected }]));
    }
    fit_read(&file.path, table, columns.power, options, is_robust)
}

/// Like [`fit_table`], for a table that has already been read from `path`. `power` says how the errors grow with the
/// throughput, if that is known: 0 for a constant error, and 1 for a constant relative error.
pub fn fit_read(
    path: &str,
    table: MeasuredTable,
    power: Option<f64>,
    options: &StudyOptions,
    is_robust: bool,
) -> Result<FittedTable, Problems> {
    let Measurements { x, y, kind, curves: samples, rows, .. } = table.measurements;
    if let Some((_, sample)) = samples.iter().find(|(_, sample)| sample.points.len() > MAX_SIZES) {
        let message = format!("{x} has {} different values", sample.points.len());
        let expected = format!("at most {MAX_SIZES} sizes. Round them; rows with the same size count as repetitions");
        return Err(Problems::one(Problem::new("table", path, 0, "", message, &expected)));
    }
    let has_several_curves = samples.len() > 1;
    let pooled_rows = rows_of_first_source(&samples, &table.contexts);

    let mut fitter =
        CurveFitter { size_column: &x, value_column: &y, power, options, is_robust, outlier_notes: Vec::new() };
    let mut problems = Vec::new();
    let mut curves = Vec::new();
    let mut contexts = Vec::new();
    let rows_and_contexts = rows.into_iter().zip(table.contexts);
    for ((label, sample), (curve_rows, context)) in samples.into_iter().zip(rows_and_contexts) {
        let sample = fitter.handle_outliers(sample, curve_rows);
        match fitter.fit_curve(&label, sample, &context) {
            Ok(study) => {
                // A table with one curve needs no label. A curve keeps its label if the others were left out.
                curves.push((if has_several_curves { label } else { String::new() }, study));
                contexts.push(context);
            }
            Err(problem) => problems.push(problem),
        }
    }

    if curves.is_empty() {
        return Err(table_problems(path, problems));
    }
    let left_out =
        problems.into_iter().map(|TableProblem { label, message, .. }| format!("{label} is left out: {message}"));
    let mut notes = table.notes;
    notes.extend(Note::from_texts("general", &capped_notes(fitter.outlier_notes, "rows are far from their curves")));
    for text in capped_notes(left_out.collect(), "curves are left out") {
        notes.push(Note::warning("rows-left-out", text));
    }

    let is_wide = !table.sources.is_empty();
    let is_pooled = (table.is_split || is_wide) && curves.len() > 1;
    let pooled = if is_pooled {
        let facts = CurveFacts { has_lead: false, has_stated_errors: power.is_some() };
        Study::with_facts(Sample::from_rows_with_power(kind, &pooled_rows, power), options, facts).ok()
    } else {
        None
    };
    let advised = curves.iter().zip(&contexts).map(|((_, study), context)| AdvisedSize::new(study, context)).collect();
    // If the user has named the laws, all of them are judged, whatever the trend of the curve.
    let has_named_laws = options.judge_all;
    Ok(FittedTable {
        measured: MeasuredCurves { x, y, curves, notes: notes.iter().map(|note| note.text().to_owned()).collect() },
        layout: TableLayout {
            by: table.by,
            contexts,
            advised,
            sources: table.sources,
            stacked_columns: table.stacked_columns,
            pooled,
            has_named_laws,
            notes,
        },
    })
}

/// Fits the curves of one table, and collects the notes on their outliers.
struct CurveFitter<'a> {
    size_column: &'a str,
    value_column: &'a str,
    power: Option<f64>,
    options: &'a StudyOptions,
    is_robust: bool,
    outlier_notes: Vec<String>,
}

impl CurveFitter<'_> {
    /// Adds a note on each outlier among a curve's `rows`. Returns the sample to fit, which lacks the outliers if the
    /// fit is robust.
    fn handle_outliers(&mut self, sample: Sample, rows: Vec<MeasuredRow>) -> Sample {
        let outlying_rows = outliers(sample.kind, &sizes_and_values(&rows));
        for outlier in &outlying_rows {
            let row = &rows[outlier.index];
            let note = outlier_note(row, outlier.expected, self.size_column, self.value_column, self.is_robust);
            self.outlier_notes.push(note);
        }
        if !self.is_robust || outlying_rows.is_empty() {
            return sample;
        }

        let kept_rows = without_outliers(rows, &outlying_rows);
        Sample::from_rows_with_power(sample.kind, &sizes_and_values(&kept_rows), self.power)
    }

    /// Fits the scaling laws to one curve.
    fn fit_curve(&self, label: &str, sample: Sample, context: &CurveContext) -> Result<Study, TableProblem> {
        check_team_sizes(label, &sample, context, self.size_column)?;

        // One of the parts of the label may name an architecture with a lead.
        let has_lead = label.split(", ").any(is_led);
        let facts = CurveFacts { has_lead, has_stated_errors: self.power.is_some() };
        let mut study = Study::with_facts(sample, self.options, facts).map_err(|error| TableProblem {
            label: label.to_owned(),
            message: error.to_string(),
            expected: String::new(),
        })?;

        scale_from_smallest_team(&mut study);
        Ok(study)
    }
}

/// If no law fits, the throughput of one agent can only be estimated from the smallest team.
pub(crate) fn scale_from_smallest_team(study: &mut Study) {
    if study.follows().is_none()
        && let Some(smallest_team) = study.sample.points.first()
    {
        study.one = smallest_team.x / smallest_team.n;
    }
}

/// Returns the team size and the value of each measurement in the table's first column of measurements.
fn rows_of_first_source(samples: &[(String, Sample)], contexts: &[CurveContext]) -> Vec<(f64, f64)> {
    let mut rows = Vec::new();
    for ((_, sample), context) in samples.iter().zip(contexts) {
        if context.source != 0 {
            continue;
        }
        for group in &sample.groups {
            // A table of means has no single runs.
            let values = if group.values.is_empty() { &[group.mean][..] } else { &group.values };
            rows.extend(values.iter().map(|value| (group.n, *value)));
        }
    }
    rows
}

/// Describes a row that is far from its `expected` value. `x` and `y` are the names of the columns.
fn outlier_note(row: &MeasuredRow, expected: f64, x: &str, y: &str, is_robust: bool) -> String {
    let MeasuredRow { line, n, value } = *row;
    let (ratio, side) = if value > expected { (value / expected, "above") } else { (expected / value, "below") };
    let fate = if is_robust { "left out" } else { "kept; --robust leaves it out" };
    format!("line {line} ({x} = {n}, {y} = {value}) is {ratio:.1} times {side} what the other rows suggest: {fate}")
}

fn without_outliers(rows: Vec<MeasuredRow>, outlying_rows: &[Outlier]) -> Vec<MeasuredRow> {
    let is_outlier = |index: usize| outlying_rows.iter().any(|outlier| outlier.index == index);
    rows.into_iter().enumerate().filter(|(index, _)| !is_outlier(*index)).map(|(_, row)| row).collect()
}

/// Keeps the first `MAX_NOTES` notes. If there are more, adds a total such as "in all, 5 curves are left out".
fn capped_notes(mut notes: Vec<String>, what: &str) -> Vec<String> {
    let total = notes.len();
    if total > MAX_NOTES {
        notes.truncate(MAX_NOTES);
        notes.push(format!("in all, {total} {what}"));
    }
    notes
}

/// Returns each row's team size and value.
fn sizes_and_values(rows: &[MeasuredRow]) -> Vec<(f64, f64)> {
    rows.iter().map(|row| (row.n, row.value)).collect()
}

/// If a table holds only the times of one agent and of one team size, returns the mean seconds of one agent, the mean
/// seconds of the team, and the team size.
pub fn two_times_in(measured: &Measurements) -> Option<(f64, f64, f64)> {
    if measured.kind != MeasurementKind::Time {
        return None;
    }
    let [(_, sample)] = measured.curves.as_slice() else { return None };
    let [smaller, team] = sample.groups.as_slice() else { return None };

    let is_one_agent = smaller.n.total_cmp(&1.0).is_eq();
    is_one_agent.then_some((smaller.mean, team.mean, team.n))
}

/// Returns a problem if a curve has only one or two team sizes. An example of its message is "agents has only 2 values,
/// 1 and 4, with a speedup of 2.50 between them". `x` is the name of the column of team sizes.
fn check_team_sizes(label: &str, sample: &Sample, context: &CurveContext, x: &str) -> Result<(), TableProblem> {
    let mut points = sample.points.clone();
    points.dedup_by(|a, b| a.n.total_cmp(&b.n).is_eq());

    let mut message = match points[..] {
        [only] => format!("every measurement is at {x} = {}", only.n),
        [small, large] => {
            let are_sizes_comparable = context.void.is_none();
            let gain = if are_sizes_comparable {
                let [small_throughput, large_throughput] = [small.x, large.x];
                format!(", with a speedup of {:.2} between them", large_throughput / small_throughput)
            } else {
                String::new()
            };
            format!("{x} has only 2 values, {} and {}{gain}", small.n, large.n)
        }
        _ => return Ok(()),
    };
    let failure_remarks = context
        .failures
        .iter()
        .map(|(n, share)| format!("; {} of the requests failed at {n}", number::percent(*share)));
    message.extend(failure_remarks);

    let mut expected = "at least 3 team sizes, better 6: such as 1, 2, 4, 8, 16, 32".to_owned();
    let has_one_agent_and_one_team = points.len() == 2 && points[0].n.total_cmp(&1.0).is_eq();
    if sample.kind == MeasurementKind::Time && has_one_agent_and_one_team {
        expected.push_str(". From two times alone: brooks infer-p");
    }
    Err(TableProblem { label: label.to_owned(), message, expected })
}

/// The reason why a table or one of its curves cannot be fitted.
pub(super) struct TableProblem {
    /// The label of the curve. Empty if the problem concerns the whole table.
    pub(super) label: String,
    pub(super) message: String,
    /// What the table should have contained.
    pub(super) expected: String,
}

/// Attributes the `problems` to the table in `file`.
pub(super) fn table_problems(file: &str, problems: Vec<TableProblem>) -> Problems {
    let mut all = Problems::default();
    for TableProblem { label, message, expected } in problems {
        all.push(Problem::new("table", file, 0, &label, message, &expected));
    }
    all
}

/// Returns the named laws without duplicates, in the order of the registry. The name `all` selects `LAWS`.
///
/// # Errors
///
/// Returns a message with the unknown name and the known ones.
pub fn laws(names: &[String]) -> Result<Vec<&'static Law>, String> {
    if names.iter().any(|name| name.trim() == "all") {
        return Ok(LAWS.iter().collect());
    }

    let named_laws = names.iter().map(|name| law_named(name)).collect::<Result<Vec<_>, _>>()?;
    // Each law is a static entry of the registry, so its address identifies it.
    Ok(all_laws().filter(|law| named_laws.iter().any(|named| std::ptr::eq(*named, *law))).collect())
}

fn law_named(name: &str) -> Result<&'static Law, String> {
    law(name.trim()).ok_or_else(|| {
        let known: Vec<&str> = all_laws().map(|law| law.name).collect();
        format!("{name}: there is no such law; there are all, {}", known.join(", "))
    })
}
