//! Reads a table of measurements for a check. Unlike a fit, a check needs the failed runs, the units, and enough labels
//! to find each curve again in a later table.

use std::collections::BTreeMap;

use crate::problem::Note;
use crate::scaling::MeasurementKind;
use crate::scaling::proportion::MAJORITY;
use crate::table::benchmarks::jmh::JmhColumns;
use crate::table::benchmarks::{google, hyperfine, pytest};
use crate::table::column_identity::{is_same_measure, setting_key};
use crate::table::column_name::{ColumnName, Measure};
use crate::table::format::{self, TableFormat};
use crate::table::measurement_columns::{Columns, labels, setups};
use crate::table::measurement_plan::Suggestion;
use crate::table::measurements::arrangement::{ArrangedTable, ColumnScope};
use crate::table::measurements::curves::curve_label;
use crate::table::measurements::model::{CurveContext, MeasuredRow, Unread};
use crate::table::measurements::reader::{CurveReader, MEASURE_CELLS, SIZE_CELLS};
use crate::table::measurements::rows::ValidRow;
use crate::table::measurements::stated_unit;
use crate::table::run_endings::{EXIT_CODES, failed_runs};
use crate::table::source::{ImportContext, SourceFile};
use crate::table::survey::{Survey, plain};

/// All runs of a table.
pub struct RunTable {
    /// The column of sizes.
    pub x: String,
    /// The column of measurements.
    pub y: String,
    /// The columns that identify curves.
    pub by: Vec<String>,
    pub curves: Vec<CurveRuns>,
    /// True if `y` counts tokens, messages or cost.
    pub is_amount: bool,
    /// True if the kinds follow from a tool's version or mode. Otherwise a change of the values can change them.
    pub states_kinds: bool,
    /// True if `y` is the rate of one thread, which other versions of the tool give for all threads together.
    pub is_rate_per_thread: bool,
    pub notes: Vec<Note>,
}

/// The runs of one setup.
pub struct CurveRuns {
    /// Empty if no column identifies curves.
    pub name: String,
    /// The settings that all rows share, by their [`setting_key`].
    pub labels: BTreeMap<String, String>,
    pub kind: MeasurementKind,
    /// The unit of a time, or the period of a rate, if the table states it.
    pub seconds_per_unit: Option<f64>,
    /// The number of jobs that run side by side at every size. A rate covers all of them, and a time covers one.
    pub concurrent_jobs: f64,
    pub finished: Vec<MeasuredRow>,
    /// The size of each run that is marked as failed, or has a word such as `timeout` in place of its result.
    pub failed: Vec<f64>,
    /// The other rows in which most requests failed.
    pub mostly_failed: Vec<MeasuredRow>,
    pub context: CurveContext,
}

impl CurveRuns {
    /// Returns the curve's name in a table that is grouped `by` these columns, or `None` if it lacks their labels.
    pub fn name_by(&self, by: &[String]) -> Option<String> {
        let values = by.iter().map(|title| self.labels.get(&setting_key(title)).map(String::as_str));
        Some(curve_label(by, &values.collect::<Option<Vec<_>>>()?))
    }
}

/// Where the titles in the options come from.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Titles {
    /// The user has chosen them for this table.
    Given,
    /// They belong to an earlier table, and may be spelled differently in this one.
    Recorded,
}

/// Returns true for an export of hyperfine or pytest-benchmark.
pub fn is_benchmark_export(file: &SourceFile) -> bool {
    if hyperfine::is_markdown(file) || hyperfine::runs(file).is_some() || pytest::runs(file).is_some() {
        return true;
    }
    format::names(file, &mut ImportContext::default()).is_some_and(|titles| hyperfine::mean_column(&titles).is_some())
}

/// Returns true if the titles suggest that each row is a call: they name its tokens, its model, or what it belongs to.
pub fn has_columns_of_calls(file: &SourceFile) -> bool {
    let titles = format::names(file, &mut ImportContext::default()).unwrap_or_default();
    let names: Vec<ColumnName> = titles.iter().map(|title| ColumnName::new(title)).collect();
    // The results of a load test name their model too.
    let has_rate = names.iter().any(|name| name.measure() == Some(Measure::Rate));
    names.iter().any(|name| {
        let is_id = name.has("id") && !name.has("run commit build model");
        let names_step = name.is_one_member() || name.has("role step span tool parent");
        name.is_amount() || is_id || names_step || (name.has("model") && !has_rate)
    })
}

impl RunTable {
    /// Reads a table, even if all its runs have failed.
    ///
    /// # Errors
    ///
    /// All problems of the table, and the options that would solve them.
    pub fn read(file: &SourceFile, wanted: &Columns, titles: Titles) -> Result<RunTable, Unread> {
        let mut import = ImportContext::default();
        let mut suggestion = Suggestion::new();
        let table = RunTable::read_and_report(file, wanted, titles, &mut import, &mut suggestion);
        Unread::unless_clean(table, import.problems, suggestion)
    }

    fn read_and_report(
        file: &SourceFile,
        given: &Columns,
        titles: Titles,
        import: &mut ImportContext,
        suggestion: &mut Suggestion,
    ) -> Option<RunTable> {
        let mut wanted = given.clone();
        let mut table = ArrangedTable::read(file, &mut wanted, ColumnScope::Checked, import)?;
        if titles == Titles::Recorded {
            follow_renamed_columns(&table.survey, &mut wanted);
        }
        table.stack_if_wide(&mut wanted, import);
        let plan = table.plan(&wanted, import, suggestion)?;
        if import.problems.list().len() != table.invalid_rows {
            return None;
        }

        let survey = &table.survey;
        let reader = CurveReader::new(&table.file, &plan, &wanted, table.preamble.scaling(), import)?;
        let by: Vec<String> = plan.by.iter().map(|(column, _)| survey.columns[*column].title.clone()).collect();
        let pooled: Vec<String> = plan.pooled.iter().map(|column| survey.columns[*column].title.clone()).collect();
        if plan.is_split {
            reader.note_split(&by, import);
        }
        if let Some(doubt) = reader.pooling_doubt(&by, &pooled) {
            import.warn("fit", doubt);
        }

        let parsed = ParsedRuns::new(&table, &reader, import);
        let user_named_both = given.x.is_some() && given.y.is_some();
        let mut curves: Vec<CurveRuns> =
            plan.curves.rows.iter().map(|rows| parsed.curve(rows, &by, user_named_both, import)).collect();
        curves.retain(|curve| curve.finished.len() + curve.failed.len() + curve.mostly_failed.len() > 0);
        if curves.is_empty() && import.problems.is_empty() {
            import.bad(&file.path, 0, "", "the table has no measurements", "a row for each team size");
        }

        // The CSV of Google Benchmark does not show its version.
        let is_google_json = google::is_result(survey) && TableFormat::infer(&file.bytes) == TableFormat::Json;
        let tool_sets_kind = JmhColumns::find(survey).is_some() || (is_google_json && wanted.kind.is_some());
        Some(RunTable {
            x: reader.x.to_owned(),
            y: reader.y.to_owned(),
            by,
            curves,
            is_amount: !plan.amounts.is_empty(),
            states_kinds: given.kind.is_none() && tool_sets_kind,
            is_rate_per_thread: google::is_rate_per_thread(file, reader.x, reader.y),
            notes: import.note_values("general"),
        })
    }
}

/// Replaces each title that the table no longer has by its new spelling.
fn follow_renamed_columns(survey: &Survey, wanted: &mut Columns) {
    for title in wanted.x.iter_mut().chain(&mut wanted.by) {
        if survey.find(title).is_none()
            && let Some(column) = survey.columns.iter().find(|column| setting_key(&column.title) == setting_key(title))
        {
            title.clone_from(&column.title);
        }
    }
    if let Some(title) = &mut wanted.y
        && survey.find(title).is_none()
        && let Some(column) =
            survey.columns.iter().find(|column| column.is_numeric && is_same_measure(&column.title, title))
    {
        title.clone_from(&column.title);
    }
}

/// What each row of a table says about its run.
struct ParsedRuns<'a> {
    table: &'a ArrangedTable<'a>,
    reader: &'a CurveReader<'a>,
    valid_rows: Vec<Option<ValidRow>>,
    has_failed: Vec<bool>,
    failed_request_shares: Vec<Option<f64>>,
    /// The key of each column that may be a setting, with its label in each row.
    settings: Vec<(String, Vec<String>)>,
}

impl<'a> ParsedRuns<'a> {
    fn new(table: &'a ArrangedTable<'a>, reader: &'a CurveReader<'a>, import: &mut ImportContext) -> ParsedRuns<'a> {
        let survey = &table.survey;
        let plan = reader.plan;
        let mut has_failed = vec![false; survey.table.rows()];
        let mut failed_request_shares = vec![None; survey.table.rows()];
        if !table.is_sweep {
            has_failed = failed_runs(survey).unwrap_or(has_failed);
            failed_request_shares = plan.curves.failed_request_shares(plan.y);
        }

        let mut settings = Vec::new();
        for (index, column) in survey.columns.iter().enumerate() {
            let is_figure = column.name.is_figure() || EXIT_CODES.contains(&plain(&column.title).as_str());
            let is_result = index == plan.y || (!column.is_label() && (is_figure || index == plan.curves.x));
            if let Some((_, labels)) = plan.by.iter().find(|(dividing, _)| *dividing == index) {
                settings.push((setting_key(&column.title), labels.clone()));
            } else if !is_result && !column.name.is_repetition() {
                let labeller = if table.is_from_timer { labels } else { setups };
                settings.push((setting_key(&column.title), labeller(survey, index, plan.curves.x)));
            }
        }

        let valid_rows = reader.parse_rows(Some(&has_failed), import);
        ParsedRuns { table, reader, valid_rows, has_failed, failed_request_shares, settings }
    }

    fn curve(&self, rows: &[usize], by: &[String], user_named_both: bool, import: &mut ImportContext) -> CurveRuns {
        let plan = self.reader.plan;
        let survey = &self.table.survey;
        let first_row = rows[0];
        let values: Vec<&str> = plan.by.iter().map(|(_, labels)| labels[first_row].as_str()).collect();
        let shared =
            self.settings.iter().filter(|(_, labels)| rows.iter().all(|&row| labels[row] == labels[first_row]));
        let threads = JmhColumns::find(survey).and_then(|jmh| jmh.fixed_threads(survey, first_row, plan.curves.x));
        let failures = plan
            .curves
            .failing_sizes(rows, &|row| if self.has_failed[row] { None } else { self.failed_request_shares[row] });
        let mut curve = CurveRuns {
            name: curve_label(by, &values),
            labels: shared.map(|(key, labels)| (key.clone(), labels[first_row].clone())).collect(),
            kind: plan.kind,
            seconds_per_unit: None,
            concurrent_jobs: threads.unwrap_or(1.0).max(1.0),
            finished: Vec::new(),
            failed: Vec::new(),
            mostly_failed: Vec::new(),
            context: CurveContext { name: values.join(", "), failures, ..CurveContext::default() },
        };

        let mut finished_rows = Vec::new();
        for &row in rows {
            let Some(n) = self.reader.cells[SIZE_CELLS][row].number().filter(|size| *size >= 1.0) else { continue };
            let measured = self.valid_rows[row].as_ref().map(|valid| valid.row);
            if !self.has_failed[row] && self.failed_request_shares[row] > Some(MAJORITY) {
                let line = survey.table.positions[row] as usize;
                curve.mostly_failed.push(measured.unwrap_or(MeasuredRow { line, n, value: 0.0 }));
            } else if let Some(measured) = measured {
                curve.finished.push(measured);
                finished_rows.push(row);
            } else if self.has_failed[row] || !self.reader.cells[MEASURE_CELLS][row].is_nothing() {
                curve.failed.push(n);
            }
        }

        if let Some(&row) = finished_rows.first() {
            if !self.table.is_sweep {
                curve.kind = self.reader.examine_curve(
                    &finished_rows,
                    &self.valid_rows,
                    user_named_both,
                    &mut curve.context,
                    import,
                );
            }
            curve.seconds_per_unit = self.seconds_per_unit(curve.kind, row);
        }
        curve
    }

    fn seconds_per_unit(&self, kind: MeasurementKind, row: usize) -> Option<f64> {
        let survey = &self.table.survey;
        let y = self.reader.plan.y;
        match kind {
            MeasurementKind::Speedup => None,
            MeasurementKind::Throughput => stated_unit::of_rate(survey, y, row),
            _ if self.valid_rows[row].as_ref().is_some_and(|valid| valid.is_in_seconds) => Some(1.0),
            _ => stated_unit::of_time(survey, y, row, self.table.is_from_timer.then_some(1.0)),
        }
    }
}
