//! Rows of a sweep in columns: merge, pickling, and the Arrow interface.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{BufWriter, Write as _};
use std::path::PathBuf;
use std::sync::Arc;

use arrow_array::ffi_stream::FFI_ArrowArrayStream;
use arrow_array::{ArrayRef, Float64Array, Int64Array, RecordBatch, RecordBatchIterator, StringArray};
use arrow_schema::{ArrowError, DataType, Field, Schema};
use brooks::internal::commands::NoteScope;
use brooks::internal::engine::Digest;
use brooks::internal::experiment::advice::{Focus, TeamLimits};
use brooks::internal::experiment::sweep::fingerprint::fingerprint;
use brooks::internal::experiment::sweep::table_reader;
use brooks::internal::experiment::{PointResult, Sweep, SweepResult};
use brooks::internal::report::sweeps::parquet::{self, GROUP};
use brooks::internal::report::sweeps::rows::{
    Series, Values, clear_unknown_costs, csv_head, csv_rows, is_decided_column, series,
};
use brooks::internal::report::{PointTable, VERSION, overload_note};
use pyo3::exceptions::{PyKeyError, PyOSError, PyValueError};
use pyo3::prelude::*;
use pyo3::types::{PyCapsule, PyTuple};

use crate::{sweep, work};

/// Maximum number of missing points that the error of [`merge`] lists.
const MAX_LISTED_POINTS: usize = 20;

/// Identity of a sweep: parts of the same plan can be merged.
#[derive(Clone, PartialEq, FromPyObject, IntoPyObject)]
#[pyo3(from_item_all)]
pub(crate) struct Plan {
    /// Hash, as in the plan.json of `brooks sweep`.
    hash: String,
    version: String,
    scenario: String,
    axes: Vec<String>,
    points: usize,
    reps: u64,
    seed: u64,
    /// Metadata of Parquet files.
    about: Vec<(String, String)>,
    /// True if the work grows with the team. Pickles of earlier versions lack this and the next field.
    #[pyo3(default)]
    scaled: bool,
    /// The [`Focus`] of the sweep, as text.
    #[pyo3(default)]
    focus: String,
}

impl Plan {
    /// Creates the plan of a checked sweep and the files that it names.
    pub(crate) fn new(sweep: &Sweep<'_>, job: &brooks::Job, files: Vec<(String, String)>) -> Plan {
        let head = sweep.head();
        let hash = fingerprint(sweep, &files);
        let about = parquet::about(&head, Some(&hash));
        let SweepResult { scenario, axes, seed, scaled, .. } = head;
        let points = sweep.points();
        let reps = sweep.replications();
        let mut focus = sweep.focus();
        focus.limits = job.limits();
        let focus = focus.to_text();
        Plan { hash, version: VERSION.to_owned(), scenario, axes, points, reps, seed, about, scaled, focus }
    }

    /// Describes how another plan differs from this one. Returns `None` if they are equal.
    fn differs(&self, other: &Plan) -> Option<String> {
        let fields = [
            ("version", &self.version, &other.version),
            ("scenario", &self.scenario, &other.scenario),
            ("seed", &self.seed.to_string(), &other.seed.to_string()),
            ("replications", &self.reps.to_string(), &other.reps.to_string()),
            ("points", &self.points.to_string(), &other.points.to_string()),
            ("axes", &self.axes.join(", "), &other.axes.join(", ")),
        ];

        let differences = fields.iter().filter(|(_, own, others)| own != others);
        let differences: Vec<String> =
            differences.map(|(what, own, others)| format!("{what} {others} there, {own} here")).collect();
        match (differences.is_empty(), self.hash == other.hash) {
            (false, _) => Some(differences.join("; ")),
            (true, true) => None,
            (true, false) => Some("values on the axes, a setting or a file that the scenario names".to_owned()),
        }
    }
}

/// Pickled column: name, and values of one of three types.
#[derive(Clone, FromPyObject, IntoPyObject)]
#[pyo3(from_item_all)]
struct Column {
    name: String,
    text: Option<Vec<String>>,
    whole: Option<Vec<i64>>,
    real: Option<Vec<Option<f64>>>,
}

/// Rows of a sweep, made by `brooks.sweep`.
#[pyclass(frozen, module = "brooks._brooks")]
pub(crate) struct Table {
    columns: Vec<Series>,
    /// Point number of each row; `None` for a team that the search for the best size has added.
    numbers: Vec<Option<usize>>,
    plan: Plan,
    /// The sweep of the rows. Pickles of earlier versions lack it, as do later shards and sweeps of Python protocols.
    source: Option<Py<sweep::Sweep>>,
}

impl Table {
    /// Creates the table of some planned points.
    pub(crate) fn new(result: &SweepResult, numbers: &[usize], plan: Plan, source: Option<Py<sweep::Sweep>>) -> Table {
        let numbers = numbers.iter().copied().map(Some).collect();
        let mut table = Table { columns: series(result), numbers, plan, source };
        let focus = table.focus();
        clear_unknown_costs(&mut table.columns, result, &focus);
        table
    }

    /// Creates the table of a whole sweep, which has the rows of its answer.
    pub(crate) fn of_answer(answer: &brooks::Answer<'_>, plan: Plan, source: Option<Py<sweep::Sweep>>) -> Table {
        let searched = answer.searched_rows().unwrap_or_default();
        let mut planned = 0..;
        let numbers = (0..answer.rows().len()).map(|row| if searched.contains(&row) { None } else { planned.next() });
        Table { columns: answer.columns(), numbers: numbers.collect(), plan, source }
    }

    /// Restores the cells of the `planned` rows. They were read back for the answer, which can change a last digit.
    fn with_cells_of(mut self, planned: &Table) -> Table {
        let mut rows = Vec::new();
        for (row, &number) in self.numbers.iter().enumerate() {
            rows.push(number.map_or((row, 0, row), |number| (row, 1, number)));
        }
        for column in &mut self.columns {
            if let Some(original) = planned.columns.iter().find(|original| original.name == column.name) {
                column.values = gather(&column.values, &[&column.values, &original.values], &rows);
            }
        }
        self
    }

    fn is_complete(&self) -> bool {
        self.numbers.iter().flatten().count() == self.plan.points
    }

    fn focus(&self) -> Focus {
        match self.source.as_ref().map(Py::get) {
            Some(source) => {
                let mut focus = source.sweep().focus();
                focus.limits = source.job().limits();
                focus
            }
            None => Focus::from_text(&self.plan.focus).unwrap_or_default(),
        }
    }

    /// Returns the rows in row groups, as in files.
    fn groups(&self) -> impl Iterator<Item = Vec<Series>> + '_ {
        (0..self.numbers.len()).step_by(GROUP).map(|first| {
            let rows = first..(first + GROUP).min(self.numbers.len());
            self.columns.iter().map(|series| series.of_rows(rows.clone())).collect()
        })
    }

    /// Reads the columns back into results.
    fn result(&self) -> Result<SweepResult, String> {
        let baseline = match self.columns.iter().find(|series| series.name == "baseline") {
            Some(Series { values: Values::Text(names), .. }) => names.first().cloned().unwrap_or_default(),
            _ => String::new(),
        };
        let mut sweep = SweepResult {
            scenario: self.plan.scenario.clone(),
            question: None,
            seed: self.plan.seed,
            axes: self.plan.axes.clone(),
            baseline,
            scaled: self.plan.scaled,
            width: None,
            rows: Vec::new(),
        };

        for group in self.groups() {
            let csv = csv_head(&group) + &csv_rows(&group);
            let rows = table_reader::read(&sweep, "table", csv.as_bytes(), GROUP);
            sweep.rows.extend(rows.map_err(|problems| problems.to_string())?);
        }
        Ok(sweep)
    }

    /// Returns the columns of `points.csv`.
    fn short_table(&self) -> Result<Vec<Series>, String> {
        PointTable::of(&self.plan.axes, &self.columns, &self.focus(), || self.result())
    }

    /// Returns the columns of the short table as lists, by name.
    fn short_columns<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, pyo3::types::PyDict>> {
        to_lists(py, work::run(py, 0, None, |_| self.short_table())?.map_err(PyValueError::new_err)?)
    }

    /// Returns the columns of `brief.csv`.
    fn brief_table(&self) -> Result<Vec<Series>, String> {
        // For a pilot, the advice is about votes.
        if let Some(source) = self.source.as_ref().map(Py::get)
            && let Some(votes) = source.job().answer_without_runs().map_err(|problems| problems.to_string())?
        {
            return Ok(votes.brief_columns());
        }
        Ok(self.answer()?.brief_columns())
    }

    /// Draws the main chart of the sweep as SVG. A shard has only parts of the curves, and so gets none.
    fn chart(&self) -> Result<Option<String>, String> {
        if !self.is_complete() {
            return Ok(None);
        }
        let answer = self.answer()?;
        Ok(answer.curves().map_or_else(|| answer.chart_of_rows(), |curves| curves.chart()))
    }

    /// Returns the answer to a table that has all rows of its sweep.
    fn answer(&self) -> Result<brooks::Answer<'_>, String> {
        if !self.is_complete() {
            return Err("this table has only some points of its sweep; merge all shards first".to_owned());
        }

        let mut planned = self.result()?;
        let mut searched: Vec<PointResult> = Vec::new();
        for (mut row, number) in std::mem::take(&mut planned.rows).into_iter().zip(&self.numbers) {
            if number.is_some() {
                planned.rows.push(row);
                continue;
            }
            // The search gives a sweep without axes one for the size.
            if row.axes.is_empty() {
                row.axes.push(row.agents.to_string());
            }
            searched.push(row);
        }
        // Parts that have just been merged, and pickles of earlier versions, have not been searched.
        let is_searched = self.focus().has_open_sizes && self.columns.iter().any(|series| series.name == "advised");
        let searched = is_searched.then_some(searched);

        let Some(source) = self.source.as_ref().map(Py::get) else {
            return Ok(brooks::Answer::from_stored(planned, searched, &self.focus(), ""));
        };
        let plan = source.sweep();
        let answer = source.job().answer_searched(&plan, SweepResult { rows: planned.rows, ..plan.head() }, searched);
        answer.map_err(|problems| problems.to_string())
    }

    /// Returns the summary of the rows as JSON text.
    fn summary_text(&self) -> Result<String, String> {
        if !self.is_complete() {
            let mut focus = Focus::from_text(&self.plan.focus).unwrap_or_default();
            focus.has_open_sizes = false;
            focus.limits = TeamLimits::default();
            return Ok(brooks::Answer::from_stored(self.result()?, None, &focus, "").summary_json().to_string());
        }

        let answer = self.answer()?;
        let Some(source) = self.source.as_ref().map(Py::get) else { return Ok(answer.summary_json().to_string()) };
        let mut summary = answer.summary_json();
        if let Some(measured) = answer.measured_json() {
            summary["measured"] = measured;
        }

        // For a pilot, the advice is not simply the fastest team.
        if let Some(votes) = source.job().answer_without_runs().map_err(|problems| problems.to_string())? {
            summary["headline"] = votes.headline().into();
            summary["advice"] = votes.to_json()["advice"].take();
            for key in ["conclusion", "fixed", "scaled"] {
                summary[key] = ().into();
            }
        }
        Ok(summary.to_string())
    }

    /// Returns the columns that a row has even in a part of its sweep.
    fn undecided_columns(&self) -> impl Iterator<Item = &Series> {
        self.columns.iter().filter(|series| !is_decided_column(&series.name))
    }

    /// Returns true if a row equals one of another table.
    fn row_equals(&self, row: usize, other: &Table, other_row: usize) -> bool {
        self.undecided_columns().zip(other.undecided_columns()).all(|(own, others)| {
            match (&own.values, &others.values) {
                (Values::Text(own), Values::Text(others)) => own.get(row) == others.get(other_row),
                (Values::Whole(own), Values::Whole(others)) => own.get(row) == others.get(other_row),
                (Values::Real(own), Values::Real(others)) => own.get(row) == others.get(other_row),
                _ => false,
            }
        })
    }

    fn batch(&self) -> Result<RecordBatch, ArrowError> {
        let digest = ("brooks.digest".to_owned(), self.digest());
        let about: BTreeMap<String, String> = self.plan.about.iter().cloned().chain([digest]).collect();
        let schema = Schema::new(self.columns.iter().map(to_arrow_field).collect::<Vec<_>>()).with_metadata(about);
        RecordBatch::try_new(Arc::new(schema), self.columns.iter().map(to_arrow_array).collect())
    }
}

/// Converts columns to lists, by name.
fn to_lists(py: Python<'_>, table: Vec<Series>) -> PyResult<Bound<'_, pyo3::types::PyDict>> {
    let columns = pyo3::types::PyDict::new(py);
    for Series { name, values } in table {
        match values {
            Values::Text(values) => columns.set_item(name, values)?,
            Values::Whole(values) => columns.set_item(name, values)?,
            Values::Real(values) => columns.set_item(name, values)?,
        }
    }
    Ok(columns)
}

fn to_arrow_field(series: &Series) -> Field {
    match series.values {
        Values::Text(_) => Field::new(&series.name, DataType::Utf8, false),
        Values::Whole(_) => Field::new(&series.name, DataType::Int64, false),
        Values::Real(_) => Field::new(&series.name, DataType::Float64, true),
    }
}

fn to_arrow_array(series: &Series) -> ArrayRef {
    match &series.values {
        Values::Text(values) => Arc::new(StringArray::from_iter_values(values)),
        Values::Whole(values) => Arc::new(Int64Array::from(values.clone())),
        Values::Real(values) => Arc::new(Float64Array::from(values.clone())),
    }
}

#[pymethods]
impl Table {
    /// Column names, as in `brooks sweep`.
    #[getter]
    fn columns(&self) -> Vec<&str> {
        self.columns.iter().map(|series| series.name.as_str()).collect()
    }

    /// Paths of the axes.
    #[getter]
    fn axes(&self) -> Vec<String> {
        self.plan.axes.clone()
    }

    /// Name of the scenario.
    #[getter]
    fn scenario(&self) -> &str {
        &self.plan.scenario
    }

    /// Random seed.
    #[getter]
    fn seed(&self) -> u64 {
        self.plan.seed
    }

    /// Replications per point.
    #[getter]
    fn reps(&self) -> u64 {
        self.plan.reps
    }

    /// Point number of each row; None for a team that the search for the best size has added.
    #[getter]
    fn numbers(&self) -> Vec<Option<usize>> {
        self.numbers.clone()
    }

    /// Number of points of the whole sweep.
    #[getter]
    fn points(&self) -> usize {
        self.plan.points
    }

    /// Hash of all rows in order: 16 hexadecimal digits, computed from the digests of the rows.
    #[getter]
    fn digest(&self) -> String {
        let mut whole = Digest::default();
        for series in self.columns.iter().filter(|series| series.name == "digest") {
            if let Values::Text(rows) = &series.values {
                for row in rows {
                    whole.add(u64::from_str_radix(row, 16).unwrap_or_default());
                }
            }
        }
        whole.to_string()
    }

    fn __len__(&self) -> usize {
        self.numbers.len()
    }

    /// Column by name, as a list; None for missing values.
    fn __getitem__<'py>(&self, py: Python<'py>, name: &str) -> PyResult<Bound<'py, PyAny>> {
        let series = self.columns.iter().find(|series| series.name == name);
        let series = series.ok_or_else(|| PyKeyError::new_err(name.to_owned()))?;
        match &series.values {
            Values::Text(values) => values.into_pyobject(py),
            Values::Whole(values) => values.into_pyobject(py),
            Values::Real(values) => values.into_pyobject(py),
        }
    }

    /// Rows as dicts.
    fn rows<'py>(&self, py: Python<'py>) -> PyResult<Vec<Bound<'py, pyo3::types::PyDict>>> {
        let rows: Vec<_> = self.numbers.iter().map(|_| pyo3::types::PyDict::new(py)).collect();
        for series in &self.columns {
            let name = pyo3::types::PyString::new(py, &series.name);
            for (index, row) in rows.iter().enumerate() {
                match &series.values {
                    Values::Text(values) => row.set_item(&name, values.get(index))?,
                    Values::Whole(values) => row.set_item(&name, values.get(index))?,
                    Values::Real(values) => row.set_item(&name, values.get(index).copied().flatten())?,
                }
            }
        }
        Ok(rows)
    }

    /// The best team by conditions and the test of each scaling law: `summary` of `brooks sweep --format json`.
    /// `findings` has what the runs support, each with its `kind`, `rows`, `value`, `ci95` and `text`.
    /// `speedup_stacks` divides the gap between a law and each team among its causes.
    /// For a pilot, `headline` and `advice` are those of `brooks.advise`.
    fn summary<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyAny>> {
        let text = work::run(py, 0, None, |_| self.summary_text())?.map_err(PyValueError::new_err)?;
        py.import("json")?.getattr("loads")?.call1((text,))
    }

    /// The team to use under each condition: `chosen` of `brooks sweep --format json`.
    ///
    /// There is no team if more agents keep helping, or if none meets the `deadline` and the `budget`.
    fn chosen<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyAny>> {
        let text = work::run(py, 0, None, |_| self.answer().map(|answer| answer.chosen_json().to_string()))?;
        py.import("json")?.getattr("loads")?.call1((text.map_err(PyValueError::new_err)?,))
    }

    /// Notes on the input and the scenario, as under `notes` of `brooks sweep --format json`. It is empty for a table
    /// without its sweep: a later shard, a pickle of an earlier version, or a sweep of Python protocols.
    #[getter]
    fn notes<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyAny>> {
        let of_sweep = |source: &sweep::Sweep| source.job().notes_on(NoteScope::Sweep(&source.sweep()));
        let mut found = work::run(py, 1, None, |_| self.source.as_ref().map(Py::get).map_or_default(of_sweep))?;
        found.extend(overload_note(&self.columns));
        crate::notes::to_dicts(py, &found)
    }

    /// Writes the same bytes as `sweep.csv` of `brooks sweep`.
    fn to_csv(&self, py: Python<'_>, path: PathBuf) -> PyResult<()> {
        let write = || {
            let mut file = BufWriter::new(File::create(&path)?);
            file.write_all(csv_head(&self.columns).as_bytes())?;
            for group in self.groups() {
                file.write_all(csv_rows(&group).as_bytes())?;
            }
            file.flush()
        };
        py.detach(write).map_err(|error| PyOSError::new_err(format!("{}: {error}", path.display())))
    }

    /// Writes the same bytes as `sweep.parquet` of `brooks sweep`.
    fn to_parquet(&self, py: Python<'_>, path: PathBuf) -> PyResult<()> {
        let write = || {
            let file = BufWriter::new(File::create(&path)?);
            let mut writer =
                parquet::Writer::new(file, &self.columns, &self.plan.about).map_err(std::io::Error::other)?;
            for group in self.groups() {
                writer.write(&group).map_err(std::io::Error::other)?;
            }
            writer.finish().map_err(std::io::Error::other)?.flush()
        };
        py.detach(write).map_err(|error| PyOSError::new_err(format!("{}: {error}", path.display())))
    }

    /// Converts to a `pandas.DataFrame`; missing values are NaN.
    fn to_pandas<'py>(slf: &Bound<'py, Self>) -> PyResult<Bound<'py, PyAny>> {
        let frames = slf.py().import("brooks._frames")?;
        frames.getattr("to_pandas")?.call1((slf,))
    }

    /// The short table, `points.csv` of `brooks sweep`, as a `pandas.DataFrame`. Numeric axes are numbers.
    fn to_points<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyAny>> {
        py.import("brooks._frames")?.getattr("data_frame")?.call1((self.short_columns(py)?,))
    }

    /// The teams on the screen of `brooks sweep`, which `--brief` prints, as a `pandas.DataFrame`.
    ///
    /// It has the columns of `to_points()`, with the figures of the screen, rounded to six digits.
    fn brief<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyAny>> {
        let table = work::run(py, 0, None, |_| self.brief_table())?.map_err(PyValueError::new_err)?;
        py.import("brooks._frames")?.getattr("data_frame")?.call1((to_lists(py, table)?,))
    }

    /// The short table and the chart of its curves, for a notebook.
    #[pyo3(name = "_repr_html_")]
    fn repr_html<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyAny>> {
        let chart = work::run(py, 0, None, |_| self.chart())?.map_err(PyValueError::new_err)?;
        py.import("brooks._notebook")?.getattr("table_html")?.call1((self.short_columns(py)?, chart))
    }

    /// Arrow `PyCapsule` interface: `pyarrow.table(t)`, `polars.DataFrame(t)`, and `FROM t` in `DuckDB`.
    #[pyo3(signature = (requested_schema=None))]
    fn __arrow_c_stream__<'py>(
        &self,
        py: Python<'py>,
        requested_schema: Option<Bound<'py, PyAny>>,
    ) -> PyResult<Bound<'py, PyCapsule>> {
        // The interface allows a schema other than the requested one.
        drop(requested_schema);
        let batch = self.batch().map_err(|error| PyValueError::new_err(error.to_string()))?;
        let schema = batch.schema();
        let stream = FFI_ArrowArrayStream::new(Box::new(RecordBatchIterator::new([Ok(batch)], schema)));
        PyCapsule::new_with_value(py, stream, c"arrow_array_stream")
    }

    fn __repr__(&self) -> String {
        let rows = self.numbers.len();
        let columns = self.columns.len();
        let points = self.plan.points;
        let part = if self.is_complete() { String::new() } else { format!(" of {points}") };
        format!("<brooks.Table {}: {rows}{part} rows, {columns} columns, digest {}>", self.plan.scenario, self.digest())
    }

    fn __reduce__<'py>(slf: &Bound<'py, Self>) -> PyResult<(Bound<'py, PyAny>, Bound<'py, PyTuple>)> {
        let py = slf.py();
        let this = slf.get();
        let columns: Vec<Column> = this.columns.iter().map(Column::from_series).collect();
        let arguments = (columns, this.numbers.clone(), this.plan.clone(), &this.source).into_pyobject(py)?;
        Ok((slf.get_type().getattr("_of")?, arguments))
    }

    /// Inverse of `__reduce__`.
    #[staticmethod]
    #[pyo3(name = "_of", signature = (columns, numbers, plan, source = None))]
    fn restore(
        columns: Vec<Column>,
        numbers: Vec<Option<usize>>,
        plan: Plan,
        source: Option<Py<sweep::Sweep>>,
    ) -> Table {
        Table { columns: columns.into_iter().map(Column::into_series).collect(), numbers, plan, source }
    }
}

impl Column {
    fn from_series(series: &Series) -> Column {
        let mut column = Column { name: series.name.clone(), text: None, whole: None, real: None };
        match &series.values {
            Values::Text(values) => column.text = Some(values.clone()),
            Values::Whole(values) => column.whole = Some(values.clone()),
            Values::Real(values) => column.real = Some(values.clone()),
        }
        column
    }

    fn into_series(self) -> Series {
        let values = match (self.text, self.whole, self.real) {
            (Some(values), ..) => Values::Text(values),
            (_, Some(values), _) => Values::Whole(values),
            (.., values) => Values::Real(values.unwrap_or_default()),
        };
        Series { name: self.name, values }
    }
}

/// Merges the parts of one sweep, in the order of its points.
///
/// Raises `ValueError` for parts of different sweeps or versions, for a point that exists twice with different results,
/// and for missing points.
#[pyfunction]
pub(crate) fn merge(py: Python<'_>, parts: Vec<Bound<'_, Table>>) -> PyResult<Table> {
    let parts: Vec<&Table> = parts.iter().map(Bound::get).collect();
    let Some(first) = parts.first() else {
        return Err(PyValueError::new_err("nothing to merge; expected at least one part"));
    };

    for (index, part) in parts.iter().enumerate() {
        if let Some(differences) = first.plan.differs(&part.plan) {
            let message = format!("parts 0 and {index} belong to different sweeps: {differences}");
            return Err(PyValueError::new_err(message));
        }
    }

    // Rows in order of their points: (point, part, row of the part).
    let mut rows: Vec<(usize, usize, usize)> = Vec::new();
    for (part, table) in parts.iter().enumerate() {
        rows.extend(table.numbers.iter().enumerate().filter_map(|(row, number)| Some(((*number)?, part, row))));
    }
    rows.sort_unstable();
    for pair in rows.windows(2).filter(|pair| pair[0].0 == pair[1].0) {
        let (number, a, row_in_a) = pair[0];
        let (_, b, row_in_b) = pair[1];
        if !parts[a].row_equals(row_in_a, parts[b], row_in_b) {
            let message = format!("point {number} differs between part {a} and part {b}");
            return Err(PyValueError::new_err(message));
        }
    }
    rows.dedup_by_key(|row| row.0);

    let missing: Vec<usize> =
        (0..first.plan.points).filter(|number| rows.binary_search_by_key(number, |row| row.0).is_err()).collect();
    if !missing.is_empty() {
        let count = missing.len();
        let shown: Vec<String> = missing.iter().take(MAX_LISTED_POINTS).map(ToString::to_string).collect();
        let more =
            if count > MAX_LISTED_POINTS { format!(" and {} more", count - MAX_LISTED_POINTS) } else { String::new() };
        let points = first.plan.points;
        let shown = shown.join(", ");
        return Err(PyValueError::new_err(format!("{count} of {points} points are missing: {shown}{more}")));
    }

    // Only a complete part has the searched teams and the columns of the answer. They are computed again below.
    let row_columns: Vec<Vec<&Series>> = parts.iter().map(|part| part.undecided_columns().collect()).collect();
    let columns = row_columns[0].iter().enumerate().map(|(index, series)| {
        let parts: Vec<&Values> = row_columns.iter().map(|columns| &columns[index].values).collect();
        Series { name: series.name.clone(), values: gather(&series.values, &parts, &rows) }
    });
    let columns = columns.collect();
    let numbers = rows.iter().map(|row| Some(row.0)).collect();
    let table = Table {
        columns,
        numbers,
        plan: first.plan.clone(),
        source: parts.iter().find_map(|part| part.source.as_ref()).map(|source| source.clone_ref(py)),
    };
    // Parts that an earlier version has pickled keep the columns of that version.
    if table.plan.version != VERSION {
        return Ok(table);
    }
    let source = table.source.as_ref().map(|source| source.clone_ref(py));
    let decided =
        work::run(py, 0, None, |_| table.answer().map(|answer| Table::of_answer(&answer, table.plan.clone(), source)))?;
    Ok(decided.map_err(PyValueError::new_err)?.with_cells_of(&table))
}

/// Collects the values of a column from the part of each row.
fn gather(kind: &Values, parts: &[&Values], rows: &[(usize, usize, usize)]) -> Values {
    macro_rules! of {
        ($kind:path, $none:expr) => {
            $kind(
                rows.iter()
                    .map(|&(_, part, row)| if let $kind(values) = parts[part] { values[row].clone() } else { $none })
                    .collect(),
            )
        };
    }
    match kind {
        Values::Text(_) => of!(Values::Text, String::new()),
        Values::Whole(_) => of!(Values::Whole, 0),
        Values::Real(_) => of!(Values::Real, None),
    }
}
