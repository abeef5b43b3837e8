//! Keeps the runs of different programs or models apart, so that they are never averaged as repeats.

use std::collections::{BTreeMap, BTreeSet};

use crate::problem::Problems;
use crate::trace::Trace;
use crate::trace::series::{Axes, RunTotals, Series};

/// The axis that tells different programs apart. Its values are the names of their files.
const RECORDING_AXIS: &str = "recording";
/// Chance can change the calls of a run, but hardly by this factor at every size.
const OTHER_WORK: f64 = 2.0;

/// Groups the runs of a series into curves. If they come from different programs, each has its own curves, which
/// differ on the axis `recording`. `name` is the recording's name in errors.
///
/// # Errors
///
/// Those of [`Series::curves`].
pub fn curves_by_program(name: &str, mut runs: Vec<Trace>) -> Result<Vec<Series>, Problems> {
    let mut programs: Vec<Vec<Recording>> = Vec::new();
    for recording in recordings(&runs) {
        match programs.iter_mut().find(|program| program.iter().all(|other| !other.differs_from(&recording))) {
            Some(program) => program.push(recording),
            None => programs.push(vec![recording]),
        }
    }

    if programs.len() > 1 {
        for (index, program) in programs.iter().enumerate() {
            let file = &program[0].file;
            let shares_file = programs.iter().filter(|other| other[0].file == *file).count() > 1;
            let label = if shares_file { format!("{file} ({})", index + 1) } else { file.clone() };
            for &position in program.iter().flat_map(|recording| &recording.positions) {
                let header = &mut runs[position].header;
                header.set_axes(&header.axes().with(RECORDING_AXIS, &label));
            }
        }
    }
    Series::curves(name, runs)
}

/// Says why two runs cannot be repeats, if they differ in their commands or their models.
pub(super) fn describe_other_program(one: &Trace, other: &Trace) -> Option<&'static str> {
    if are_different_commands(one.header.launch().program, other.header.launch().program) {
        return Some("the runs were started by different commands");
    }
    (!are_nested(&models_of(one), &models_of(other))).then_some("the runs used different models")
}

/// The runs that one command has written to one file.
struct Recording {
    file: String,
    program: Option<u64>,
    /// The positions of its runs among all runs.
    positions: Vec<usize>,
    points: BTreeMap<(Axes, Option<u32>), Work>,
}

/// What the runs at one point did.
#[derive(Default)]
struct Work {
    models: BTreeSet<String>,
    calls: usize,
    runs: usize,
}

fn recordings(runs: &[Trace]) -> Vec<Recording> {
    let mut recordings: Vec<Recording> = Vec::new();
    for (position, run) in runs.iter().enumerate() {
        let file = run.header.series_file();
        let launch = run.header.launch();
        let point = (run.header.axes(), launch.size);
        let models = models_of(run);

        // Recordings may have been joined in one file.
        let continues = recordings.last().is_some_and(|last| {
            let has_other_models = last.points.get(&point).is_some_and(|work| !are_nested(&work.models, &models));
            last.file == file && last.program == launch.program && !has_other_models
        });
        if !continues {
            let program = launch.program;
            recordings.push(Recording {
                file: file.to_owned(),
                program,
                positions: Vec::new(),
                points: BTreeMap::new(),
            });
        }

        let last = recordings.len() - 1;
        recordings[last].positions.push(position);
        let work = recordings[last].points.entry(point).or_default();
        work.models.extend(models);
        work.calls += RunTotals::new(run).calls;
        work.runs += 1;
    }
    recordings
}

impl Recording {
    fn differs_from(&self, other: &Recording) -> bool {
        let shared: Vec<(&Work, &Work)> =
            self.points.iter().filter_map(|(point, work)| Some((work, other.points.get(point)?))).collect();
        let has_other_command = are_different_commands(self.program, other.program);
        if !shared.is_empty() {
            return has_other_command || shared.iter().all(|(one, other)| one.differs_from(other));
        }

        // Runs with other axes are on curves of their own anyway.
        let shares_curve = self.points.keys().any(|(axes, _)| other.points.keys().any(|(other, _)| axes == other));
        // The command of a single size may state that size in any way.
        let have_placeholders = self.points.len() > 1 && other.points.len() > 1;
        shares_curve && ((has_other_command && have_placeholders) || !are_nested(&self.models(), &other.models()))
    }

    fn models(&self) -> BTreeSet<String> {
        self.points.values().flat_map(|work| work.models.clone()).collect()
    }
}

impl Work {
    fn differs_from(&self, other: &Work) -> bool {
        let [calls, other_calls] = [self, other].map(|work| work.calls as f64 / work.runs as f64);
        self.models != other.models || calls.max(other_calls) >= OTHER_WORK * calls.min(other_calls)
    }
}

fn are_different_commands(one: Option<u64>, other: Option<u64>) -> bool {
    one.zip(other).is_some_and(|(one, other)| one != other)
}

/// Returns true if one set of models includes the other, as it does if only some runs have used a fallback.
fn are_nested(one: &BTreeSet<String>, other: &BTreeSet<String>) -> bool {
    one.is_subset(other) || other.is_subset(one)
}

fn models_of(run: &Trace) -> BTreeSet<String> {
    let answers = run.steps.iter().filter(|step| step.more().error.is_none() && !step.is_embedding_call());
    answers.filter_map(|step| run.model_of(step)).map(str::to_owned).collect()
}
