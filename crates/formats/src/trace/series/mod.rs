//! A *series* is a recording of one program at several stated sizes. `brooks record -n` and `brooks rehearse` write it.
//! A rehearsal may vary other axes too, and then has a curve for each combination of their values.
//!
//! The importer makes a trace of each run, and keeps the stated size and axes in its header. [`Series::curves`] groups
//! those traces.

mod axes;
mod launch;
mod steps;
mod totals;

pub use crate::calls::{Axes, ClockKind, StepChange};
pub use launch::{Launch, ProgramEnding, ReplyCounts};
pub use steps::ProgramStep;
pub(in crate::trace) use steps::StoredStep;
pub use totals::{MinuteDemand, RunTotals, is_notable_outside, noise_outside_calls, stretch};

use std::collections::BTreeMap;

use crate::problem::{Problem, Problems, one_line};
use crate::trace::model::Trace;

/// The runs of one curve, by size.
#[derive(Clone, Debug)]
pub struct Series {
    pub axes: Axes,
    sizes: Vec<RunsAtSize>,
}

/// The runs at one size, in the order of the recording. There is at least one, and each has a successful call.
#[derive(Clone, Debug)]
pub struct RunsAtSize {
    pub size: u32,
    pub runs: Vec<Trace>,
}

impl Series {
    /// Returns true if the runs state at least two sizes, or if a run with a size was rehearsed. Any other recording
    /// of a program is read as a pool.
    pub fn is_series<'a>(runs: impl IntoIterator<Item = &'a Trace>) -> bool {
        let mut first_size = None;
        runs.into_iter().any(|run| {
            let launch = run.header.launch();
            launch.size.is_some_and(|size| launch.rehearsed.is_some() || *first_size.get_or_insert(size) != size)
        })
    }

    /// Groups runs by their axes, in the order of the recording, and then by their stated sizes. `name` is the recording's name in errors.
    ///
    /// # Errors
    ///
    /// If there is no run, if a run has no size or no successful call, or if only some runs were rehearsed.
    pub fn curves(name: &str, runs: Vec<Trace>) -> Result<Vec<Series>, Problems> {
        check_same_source(name, &runs)?;
        check_all_calls_seen(name, &runs)?;
        if runs.is_empty() {
            return Err(error(name, "there is no run".to_owned(), "a file of `brooks record -n SIZES`"));
        }

        let mut positions: BTreeMap<Axes, usize> = BTreeMap::new();
        let mut curves: Vec<(Axes, Vec<Trace>)> = Vec::new();
        for run in runs {
            let axes = run.header.axes();
            let position = *positions.entry(axes.clone()).or_insert(curves.len());
            if position == curves.len() {
                curves.push((axes, Vec::new()));
            }
            curves[position].1.push(run);
        }
        curves.into_iter().map(|(axes, runs)| Series::new(name, axes, runs)).collect()
    }

    fn new(name: &str, axes: Axes, runs: Vec<Trace>) -> Result<Series, Problems> {
        let mut by_size: BTreeMap<u32, Vec<Trace>> = BTreeMap::new();
        for run in runs {
            let Some(size) = run.header.launch().size else {
                let message = format!("the run {} states no size, but others do", one_line(&run.header.trace));
                return Err(error(name, message, "a size for every run; `brooks record -n SIZES` states them"));
            };
            if RunTotals::new(&run).calls == 0 {
                let message = format!("the run at size {size} has no successful call");
                return Err(error(name, message, "at least one reply in every run; record that size again"));
            }
            by_size.entry(size).or_default().push(run);
        }
        Ok(Series { axes, sizes: by_size.into_iter().map(|(size, runs)| RunsAtSize { size, runs }).collect() })
    }

    /// Returns the same runs with the name of another model on every call, except the embeddings.
    #[must_use]
    pub fn with_model(&self, model: &str) -> Series {
        let mut series = self.clone();
        for run in series.sizes.iter_mut().flat_map(|size| &mut size.runs) {
            let name = run.names.add(model);
            for step in run.steps.iter_mut().filter(|step| !step.is_embedding_call()) {
                step.model = Some(name);
            }
        }
        series
    }

    /// Returns the sizes in ascending order. There is at least one.
    pub fn sizes(&self) -> &[RunsAtSize] {
        &self.sizes
    }

    pub fn largest(&self) -> &RunsAtSize {
        &self.sizes[self.sizes.len() - 1]
    }

    /// Returns the most typical run of the largest size.
    pub fn typical_run(&self) -> &Trace {
        let runs = &self.largest().runs;
        &runs[RunTotals::most_typical(runs).unwrap_or_default()]
    }

    /// Returns all runs, from the smallest size to the largest.
    pub fn runs(&self) -> impl Iterator<Item = &Trace> {
        self.sizes.iter().flat_map(|size| &size.runs)
    }

    /// Returns true if the replies came from a file. That holds for all runs or for none.
    pub fn is_rehearsed(&self) -> bool {
        self.runs().any(is_rehearsed)
    }
}

impl RunsAtSize {
    /// Returns how the replies of all these runs were chosen. The counts are zero for real runs.
    pub fn replies(&self) -> ReplyCounts {
        let mut counts = ReplyCounts::default();
        for run in &self.runs {
            counts.add(run.header.launch().rehearsed.unwrap_or_default());
        }
        counts
    }
}

fn is_rehearsed(run: &Trace) -> bool {
    run.header.launch().rehearsed.is_some()
}

/// Refuses a mix of rehearsed and real runs.
///
/// # Errors
///
/// If only some of the runs were rehearsed.
pub fn check_same_source(name: &str, runs: &[Trace]) -> Result<(), Problems> {
    let rehearsed = runs.iter().filter(|run| is_rehearsed(run)).count();
    if rehearsed == 0 || rehearsed == runs.len() {
        return Ok(());
    }
    let message = format!("this is a mix of rehearsed and real runs ({rehearsed} and {})", runs.len() - rehearsed);
    Err(error(name, message, "runs of one kind, because a rehearsal only approximates a real run"))
}

/// Refuses runs that lack some of the program's calls, because any advice from them would be wrong.
///
/// # Errors
///
/// If the program called a model through a client that cannot be recorded.
pub fn check_all_calls_seen(name: &str, runs: &[Trace]) -> Result<(), Problems> {
    if !runs.iter().any(|run| run.header.launch().has_unseen_calls) {
        return Ok(());
    }
    let message = "this recording lacks the calls of a client that brooks cannot record; its rows name that client under \
                   `unseen`";
    Err(error(name, message.to_owned(), "a recording with all calls, or a log of calls that the program writes itself"))
}

fn error(name: &str, message: String, expected: &str) -> Problems {
    Problems::one(Problem::new("series", name, 0, "", message, expected))
}
