//! A checked scenario with its changes.

use std::path::PathBuf;
use std::sync::Arc;

use brooks::internal::commands::{
    Changes, ComparedJob, DefaultTeams, NoteScope, RunAnswer, compare_designs, with_agent_flag,
};
use brooks::internal::problem::{Note, Problem, Problems};
use brooks::internal::scenario::ScenarioFile;
use brooks::{EqualTasks, Job, Registry};
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyTuple};

use crate::errors::{InputKind, raise};
use crate::protocol::Protocols;
use crate::shelf::{Kept, Shelf};
use crate::{notes, work};

/// A change as (kind, path, value). The kinds "set" and "axis" take a value as on the command line. For the kind
/// "measured", the other two fields are the name and the text of a table. For "flag", they are the name and the value
/// of a flag such as `--latency`.
type Step = (String, String, String);

/// Checked scenario, made by `brooks.load`.
#[pyclass(frozen, module = "brooks._brooks")]
pub(crate) struct Scenario {
    job: Job,
    /// Built-in name, path, or `<text>` or `<dict>` for a scenario without a file.
    source: String,
    shelf: Arc<Shelf>,
    /// Whether errors have line numbers. A scenario from a dict has none.
    lines: bool,
    steps: Vec<Step>,
    protocols: Arc<Protocols>,
    /// Notes on the recording that the scenario was made from.
    notes: Vec<Note>,
    /// True if the source is a recording, rather than a scenario.
    is_recording: bool,
}

impl Scenario {
    pub(crate) fn file(&self) -> &ScenarioFile {
        self.job.scenario()
    }

    pub(crate) fn job(&self) -> &Job {
        &self.job
    }

    pub(crate) fn protocols(&self) -> &Protocols {
        &self.protocols
    }

    /// Returns the number of threads to use, which is 1 if there are Python protocols. Their handlers take turns
    /// anyway, and a single thread makes the first error reproducible.
    pub(crate) fn threads(&self, wanted: usize) -> usize {
        if self.protocols.classes.is_empty() { wanted } else { 1 }
    }

    fn from_shelf(
        py: Python<'_>,
        source: String,
        shelf: Arc<Shelf>,
        lines: bool,
        steps: Vec<Step>,
        classes: Vec<Py<PyAny>>,
    ) -> PyResult<Scenario> {
        let protocols = Protocols::new(classes);
        let registry = protocols.registry(py)?;

        let open = || -> Result<(Job, Vec<Note>, bool), Problems> {
            if let Some(teams) = teams_of_equal_tasks(&source) {
                return Ok((equal_tasks(teams, &steps, &shelf, registry)?, Vec::new(), false));
            }

            let recording = shelf.recording()?;
            let is_recording = recording.is_some();
            let (job, mut notes): (Job, Vec<Note>) = match recording {
                Some((runs, import_notes)) => (Job::from_recording(&source, runs, shelf.files())?, import_notes),
                None if shelf.columns.is_some() => {
                    let message = "columns= applies only to a recording; a scenario has the key workload.columns";
                    return Err(Problems::one(Problem::new("combination", &source, 0, "", message, "")));
                }
                None => (ScenarioFile::open_with(&source, &shelf.files(), registry)?.into(), Vec::new()),
            };

            // The runs store their warnings, so a warning can be in both lists.
            let new_notes: Vec<Note> =
                job.notes_on(NoteScope::Recording).into_iter().filter(|note| !notes.contains(note)).collect();
            notes.extend(new_notes);
            Ok((changed(&job.with_notes(notes.clone()), &steps)?, notes, is_recording))
        };

        let (job, notes, is_recording) =
            py.detach(open).map_err(|problems| raise(py, &problems, InputKind::Scenario { lines }))?;
        Ok(Scenario { job, source, shelf, lines, steps, protocols, notes, is_recording })
    }

    /// Returns the files named so far, with the SHA-256 of their contents.
    pub(crate) fn files(&self) -> Vec<(String, String)> {
        self.shelf.named()
    }

    pub(crate) fn problem(&self, py: Python<'_>, problems: &Problems) -> PyErr {
        raise(py, problems, InputKind::Scenario { lines: self.lines })
    }
}

/// Returns the default teams if `source` stands for a job from keywords. The names are those in `brooks/_job.py`.
fn teams_of_equal_tasks(source: &str) -> Option<DefaultTeams> {
    match source {
        "<tasks>" => Some(DefaultTeams::Curve),
        "<tasks, one team>" => Some(DefaultTeams::One),
        _ => None,
    }
}

/// Builds the job that the flags among the steps describe, with all other steps.
fn equal_tasks(teams: DefaultTeams, steps: &[Step], shelf: &Arc<Shelf>, registry: Registry) -> Result<Job, Problems> {
    let tasks = EqualTasks::from_flags(&flags(steps))?.with(&key_changes(steps));
    with_measurements(tasks.build(teams, &shelf.files(), registry)?, steps)
}

/// Applies the steps to a job.
fn changed(job: &Job, steps: &[Step]) -> Result<Job, Problems> {
    let mut changes = key_changes(steps);
    let (limits, agent_flags): (Vec<_>, Vec<_>) =
        flags(steps).into_iter().partition(|(name, _)| matches!(*name, "deadline" | "budget"));
    for (name, value) in agent_flags {
        changes = with_agent_flag(changes, name, value)?;
    }

    // The unit of a budget depends on the prices, so the limits come last.
    let mut job = job.with(&changes)?;
    for (name, value) in limits {
        job = if name == "deadline" { job.with_deadline(value)? } else { job.with_budget(value)? };
    }
    with_measurements(job, steps)
}

fn flags(steps: &[Step]) -> Vec<(&str, &str)> {
    steps.iter().filter(|(kind, ..)| kind == "flag").map(|(_, name, value)| (name.as_str(), value.as_str())).collect()
}

fn key_changes(steps: &[Step]) -> Changes {
    steps.iter().fold(Changes::default(), |changes, (kind, path, text)| match kind.as_str() {
        "set" => changes.choose(path, text),
        "axis" => changes.axis(path, text),
        _ => changes,
    })
}

/// Adds the last table of measurements among the steps.
fn with_measurements(job: Job, steps: &[Step]) -> Result<Job, Problems> {
    match steps.iter().rfind(|(kind, ..)| kind == "measured") {
        Some((_, name, text)) => job.with_measurements(name, text.clone().into_bytes()),
        None => Ok(job),
    }
}

/// Compares designs, each with its label; returns the JSON document of `brooks compare A B` with the printed text.
#[pyfunction]
pub(crate) fn compare(
    py: Python<'_>,
    designs: Vec<(String, Py<Scenario>)>,
    reps: Option<u64>,
    threads: usize,
    command: &str,
) -> PyResult<String> {
    let scenarios: Vec<&Scenario> = designs.iter().map(|(_, scenario)| scenario.get()).collect();
    let Some(first) = scenarios.first() else { return Err(PyValueError::new_err("designs: expected at least two")) };

    let mut jobs = Vec::new();
    for ((label, _), scenario) in designs.iter().zip(&scenarios) {
        let is_changed = scenario.steps.iter().any(|(_, path, _)| path != "seed");
        jobs.push(ComparedJob {
            label: label.clone(),
            job: &scenario.job,
            is_recording: scenario.is_recording,
            is_changed,
        });
    }

    let threads = scenarios.iter().fold(threads, |threads, scenario| scenario.threads(threads));
    let document = work::run(py, threads, None, |_| compare_designs(&jobs, reps, command));
    for scenario in &scenarios {
        scenario.protocols.raise_failure(py)?;
    }
    Ok(document?.map_err(|problems| first.problem(py, &problems))?.to_string())
}

#[pymethods]
impl Scenario {
    /// Opens a built-in scenario, a path, or the entry of `kept` with this name; `folder` contains its files.
    #[staticmethod]
    #[pyo3(signature = (source, folder, kept, lines, steps, protocols = Vec::new(), columns = None))]
    #[expect(clippy::too_many_arguments, reason = "the arguments of a pickle")]
    fn open(
        py: Python<'_>,
        source: String,
        folder: Option<PathBuf>,
        kept: Kept,
        lines: bool,
        steps: Vec<Step>,
        protocols: Vec<Py<PyAny>>,
        columns: Option<String>,
    ) -> PyResult<Scenario> {
        let shelf = Shelf::new(&source, folder, columns, kept);
        Scenario::from_shelf(py, source, shelf, lines, steps, protocols)
    }

    /// Returns a copy that also knows these protocol classes.
    fn with_protocols(&self, py: Python<'_>, mut protocols: Vec<Py<PyAny>>) -> PyResult<Scenario> {
        protocols.retain(|class| !self.protocols.classes.iter().any(|known| known.is(class)));
        protocols.extend(self.protocols.classes.iter().map(|class| class.clone_ref(py)));
        Scenario::from_shelf(py, self.source.clone(), self.shelf.clone(), self.lines, self.steps.clone(), protocols)
    }

    /// Returns a copy with more changes.
    fn changed(&self, py: Python<'_>, steps: Vec<Step>) -> PyResult<Scenario> {
        let job = py.detach(|| changed(&self.job, &steps)).map_err(|problems| self.problem(py, &problems))?;
        let steps = self.steps.iter().cloned().chain(steps).collect();
        Ok(Scenario {
            job,
            source: self.source.clone(),
            shelf: self.shelf.clone(),
            lines: self.lines,
            steps,
            protocols: self.protocols.clone(),
            notes: self.notes.clone(),
            is_recording: self.is_recording,
        })
    }

    /// Name of the scenario.
    #[getter]
    fn name(&self) -> &str {
        self.file().name()
    }

    /// Built-in name, path, `<text>` or `<dict>`.
    #[getter]
    fn source(&self) -> &str {
        &self.source
    }

    /// The mapping with which the recording was read.
    #[getter]
    fn columns(&self) -> Option<&str> {
        self.shelf.columns.as_deref()
    }

    /// Changes to the scenario.
    #[getter]
    fn steps(&self) -> Vec<Step> {
        self.steps.clone()
    }

    /// Question that the scenario answers; empty if it has none.
    #[getter]
    fn question(&self) -> &str {
        self.file().question()
    }

    /// Random seed.
    #[getter]
    fn seed(&self) -> u64 {
        self.file().seed()
    }

    /// Default number of runs per point.
    #[getter]
    fn replications(&self) -> u64 {
        self.file().replications()
    }

    /// Axes of the sweep by path, with their values as text; the last axis varies fastest.
    #[getter]
    fn axes(&self) -> Vec<(String, Vec<String>)> {
        let values = |axis: &brooks::internal::scenario::Axis| axis.values.iter().map(ToString::to_string).collect();
        self.file().axes().iter().map(|axis| (axis.path.clone(), values(axis))).collect()
    }

    /// Lines on the recording that the scenario was made from.
    #[getter]
    fn notes(&self) -> Vec<String> {
        self.notes.iter().map(Note::line).collect()
    }

    /// Notes on axes that mislead, such as a range that stops short of its end.
    #[getter]
    fn axis_notes(&self) -> Vec<String> {
        self.file().axis_notes().iter().map(Note::line).collect()
    }

    /// Returns the notes that are known before a sweep, as dicts.
    fn early_notes<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyAny>> {
        // Some notes take a few runs, which a protocol in Python should not see.
        let is_hosted = !self.protocols.classes.is_empty();
        let notes = work::run(py, 1, None, |_| {
            self.job.notes_on(if is_hosted { NoteScope::Input } else { NoteScope::Settings })
        })?;
        notes::to_dicts(py, &notes)
    }

    /// Checks the table of measurements, and returns the notes on it. Raises `TableError`.
    fn check_measurements(&self, py: Python<'_>) -> PyResult<Vec<String>> {
        self.job.check_measurements().map_err(|problems| raise(py, &problems, InputKind::Table))
    }

    /// Simulates one run; returns the JSON document of `brooks run --format json`.
    fn run(&self, py: Python<'_>, replication: u64, command: String) -> PyResult<String> {
        let document = || -> Result<String, Problems> {
            let mut run = RunAnswer::new(self.file(), replication, command)?;
            run.use_task_list_of(&self.job);
            let mut notes = self.job.note_values();
            notes.extend(self.job.simulated_waste_note(&run));
            notes.extend(run.abort_note());
            Ok(run.to_json_with(notes)?.to_string())
        };
        let document = work::run(py, 1, None, |_| document());
        self.protocols.raise_failure(py)?;
        document?.map_err(|problems| self.problem(py, &problems))
    }

    /// Answers as `brooks sweep` does; returns its JSON document with the printed text under `text`.
    fn advise(&self, py: Python<'_>, threads: usize, command: &str) -> PyResult<String> {
        let job = self.job.clone().repeated_by(command);
        let document = || -> Result<String, Problems> {
            let answer = job.sweep()?;
            let mut document = answer.to_json();
            document["text"] = answer.to_text().into();
            Ok(document.to_string())
        };
        let document = work::run(py, self.threads(threads), None, |_| document());
        self.protocols.raise_failure(py)?;
        document?.map_err(|problems| self.problem(py, &problems))
    }

    fn __repr__(&self) -> String {
        format!("<brooks.Scenario {}: {} points>", self.file().name(), self.job.plan(None, 1).points())
    }

    /// Pickles by value, with all files read.
    fn __reduce__<'py>(slf: &Bound<'py, Self>) -> PyResult<(Bound<'py, PyAny>, Bound<'py, PyTuple>)> {
        let py = slf.py();
        let this = slf.get();
        let kept = pyo3::types::PyDict::new(py);
        for (name, bytes) in this.shelf.kept() {
            kept.set_item(name, PyBytes::new(py, &bytes))?;
        }

        let open = slf.get_type().getattr("open")?;
        let classes = &this.protocols.classes;
        let arguments = (&this.source, None::<PathBuf>, kept, this.lines, this.steps.clone(), classes, this.columns())
            .into_pyobject(py)?;
        Ok((open, arguments))
    }
}
