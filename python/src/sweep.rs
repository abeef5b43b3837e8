//! A checked sweep and its shards, as `brooks sweep` runs them.

use brooks::Job;
use brooks::internal::experiment::sweep::ReplicationCount;
use brooks::internal::experiment::sweep::design::Design;
use brooks::internal::experiment::{self, SweepResult};
use brooks::internal::problem::Problems;
use brooks::internal::scaling::Precision;
use brooks::internal::scaling::precision::{LEAST, share};
use brooks::internal::scenario::Node;
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::types::PyTuple;

use crate::scenario::Scenario;
use crate::table::{Plan, Table};
use crate::work;

/// Sweep of a scenario, made by `brooks.prepare`.
#[pyclass(frozen, module = "brooks._brooks")]
pub(crate) struct Sweep {
    scenario: Py<Scenario>,
    /// `None` to use the replications of the scenario.
    replications: Option<ReplicationCount>,
    /// Options of the constructor, for pickling.
    options: Options,
    /// Points of a design; `None` for all combinations.
    chosen: Option<Vec<Vec<Node>>>,
}

/// Replications, precision, maximum replications, design, and independent random numbers.
type Options = (Option<u64>, Option<String>, u64, String, bool);

impl Sweep {
    pub(crate) fn job(&self) -> &Job {
        self.scenario.get().job()
    }

    pub(crate) fn sweep(&self) -> experiment::Sweep<'_> {
        let (_, _, max_reps, _, is_independent) = self.options;
        let sweep = self.job().plan(self.replications, max_reps);
        let sweep = if is_independent { sweep.independent() } else { sweep };
        match &self.chosen {
            Some(points) => sweep.of_points(points.clone()),
            None => sweep,
        }
    }
}

#[pymethods]
impl Sweep {
    #[new]
    fn new(
        scenario: Py<Scenario>,
        reps: Option<u64>,
        precision: Option<String>,
        max_reps: u64,
        design: String,
        independent: bool,
    ) -> PyResult<Sweep> {
        let invalid = |why: String| Err(PyValueError::new_err(why));
        let file = scenario.get().file();
        let replications = match (reps, &precision) {
            (Some(0), _) => return invalid("reps=0: expected at least 1".to_owned()),
            (Some(_), Some(_)) => return invalid("reps and precision: expected one of them".to_owned()),
            (None, Some(_)) if max_reps < LEAST => {
                return invalid(format!("max_reps={max_reps}: expected at least {LEAST}"));
            }
            (None, Some(text)) => {
                let relative = share(text).map_err(|why| PyValueError::new_err(format!("precision: {why}")))?;
                Some(ReplicationCount::Precise(Precision { most: max_reps, ..Precision::to(relative) }))
            }
            (reps, None) => reps.map(ReplicationCount::Fixed),
        };

        let chosen = Design::parse(&design)
            .and_then(|design| design.points(file.axes(), file.seed()))
            .map_err(|why: String| PyValueError::new_err(format!("design={why}")))?;
        Ok(Sweep { scenario, replications, options: (reps, precision, max_reps, design, independent), chosen })
    }

    /// Number of points.
    #[getter]
    fn points(&self) -> usize {
        self.sweep().points()
    }

    /// Replications per point; the maximum if precision decides or a large batch stops early.
    #[getter]
    fn reps(&self) -> u64 {
        self.sweep().replications()
    }

    /// Number of runs including baselines; the maximum if precision decides or a large batch stops early. Raises `ScenarioError`.
    fn runs(&self, py: Python<'_>) -> PyResult<u64> {
        let scenario = self.scenario.get();
        let runs = work::run(py, scenario.threads(0), None, |_| self.sweep().runs())?;
        runs.map_err(|problems| scenario.problem(py, &problems))
    }

    /// Runs the points of shard `(i, n)`, with `i` from 0, or all points, on `threads` threads (0: one per core).
    fn run(
        slf: &Bound<'_, Self>,
        shard: Option<(u32, u32)>,
        threads: usize,
        progress: Option<Py<PyAny>>,
    ) -> PyResult<Table> {
        if let Some((index, count)) = shard.filter(|(index, count)| index >= count) {
            let message = format!("shard=({index}, {count}): expected a number from 0 to {}", count.max(1) - 1);
            return Err(PyValueError::new_err(message));
        }

        let py = slf.py();
        let this = slf.get();
        let scenario = this.scenario.get();
        // A table must be picklable, and a protocol class may not be. Only the first shard needs to carry the sweep.
        let keeps_sweep = scenario.protocols().classes.is_empty() && shard.is_none_or(|(index, _)| index == 0);
        let source = keeps_sweep.then(|| slf.clone().unbind());

        let table = work::run(py, scenario.threads(threads), progress.as_ref(), |control| -> Result<Table, Problems> {
            let sweep = this.sweep();
            sweep.check()?;
            this.job().check_limits(&sweep)?;
            let mut shard_points: Box<dyn Iterator<Item = usize>> = match shard {
                None | Some((_, 1)) => Box::new(0..sweep.points()),
                Some((index, count)) => Box::new(sweep.shard(index, count)),
            };

            let mut numbers = Vec::new();
            let mut rows = Vec::new();
            sweep.stream(&mut *shard_points, control, &mut |block| {
                for point in block {
                    numbers.push(point.number);
                    rows.push(point.row);
                }
            })?;
            let result = SweepResult { rows, ..sweep.head() };
            let plan = Plan::new(&sweep, this.job(), scenario.files());
            if numbers.len() < sweep.points() {
                return Ok(Table::new(&result, &numbers, plan, source));
            }
            Ok(Table::of_answer(&this.job().answer(&sweep, result)?, plan, source))
        });

        scenario.protocols().raise_failure(py)?;
        table?.map_err(|problems| scenario.problem(py, &problems))
    }

    fn __repr__(&self) -> String {
        format!("<brooks.Sweep {}: {} points>", self.scenario.get().file().name(), self.points())
    }

    fn __reduce__<'py>(slf: &Bound<'py, Self>) -> PyResult<(Bound<'py, PyAny>, Bound<'py, PyTuple>)> {
        let py = slf.py();
        let this = slf.get();
        let (reps, precision, most, design, independent) = this.options.clone();
        let arguments = (this.scenario.clone_ref(py), reps, precision, most, design, independent).into_pyobject(py)?;
        Ok((slf.get_type().into_any(), arguments))
    }
}
