//! Stores a copy of the scenario in the folder of a sweep, and opens it again. For some inputs, such as workflows,
//! `report` and `merge` need the scenario as well as the rows to give their answer.

use std::path::{Path, PathBuf};

use crate::cli::input::Input;
use crate::cli::stored::plan::PlanFile;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::commands::{Answer, Job};
use crate::engine::MODEL_VERSION;
use crate::experiment::{PointResult, SweepResult};
use crate::plan::ReadOptions;
use crate::report::checks::terms::outdated_built_ins;
use crate::scenario::{Node, ScenarioFile, UsedBuiltIns, to_yaml};
use crate::trace::native;

/// The oldest model version whose stored scenarios are opened. Older ones may not parse.
const OLDEST_READABLE_MODEL: u32 = 7;

fn path(folder: &Path, plan: &PlanFile) -> PathBuf {
    folder.join(format!("workflow-{}.yaml", plan.plan))
}

/// Returns the paths of the scenario and of its recording.
pub(super) fn files(folder: &Path, plan: &PlanFile) -> [PathBuf; 2] {
    let scenario = path(folder, plan);
    let recording = scenario.with_extension("steps.jsonl");
    [scenario, recording]
}

pub(in crate::cli) fn exists(folder: &Path, plan: &PlanFile) -> bool {
    path(folder, plan).is_file()
}

/// Opens the scenario that a sweep has stored in `folder`, if there is one.
pub(in crate::cli) fn open(folder: &Path, plan: &PlanFile, command: &str) -> Result<Option<Job>, Failure> {
    let path = path(folder, plan);
    if !path.is_file() || !(OLDEST_READABLE_MODEL..=MODEL_VERSION).contains(&plan.model_version) {
        return Ok(None);
    }

    let file = Input::open(&path.to_string_lossy(), ReadOptions::default())?.file;
    let Some(built_ins) = plan.built_ins() else { return Ok(None) };
    Ok(Some(Job::from(file.with_built_ins(&built_ins)?).repeated_by(command)))
}

/// Prints a note if the answer to a stored sweep is incomplete, because this version cannot repeat the sweep's runs. If
/// the runs can be repeated, prints a note on any outdated built-in values that they use, and on a newer model.
pub(in crate::cli) fn note_missing_runs(console: &Console, job: Option<&Job>, plan: &PlanFile) {
    // The scenario is stored either as a file of its own (`job`), or inside the plan.
    match job.map(Job::scenario).or(plan.focus.source.scenario()) {
        Some(file) => {
            note_outdated_built_ins(console, file);
            if plan.model_version != MODEL_VERSION {
                console.note(
                    "the table shows the stored results, but causes, suggestions and tests of the advice come from \
                     new runs, which may differ from them; run the sweep again to get both from one model",
                );
            }
        }
        None if plan.model_version != MODEL_VERSION => console.note(
            "causes, tests of the advice and checks for overload are left out: they need more runs of this scenario, \
             which this version cannot repeat; run the sweep again to get them",
        ),
        None => {}
    }
}

/// Prints a note if the scenario uses built-in profiles or prices for which brooks has newer values.
fn note_outdated_built_ins(console: &Console, file: &ScenarioFile) {
    if let Some(outdated) = outdated_built_ins(&UsedBuiltIns::new(file)) {
        console.note(&format!(
            "these results and their causes use {outdated}; brooks has newer values, which a new sweep uses"
        ));
    }
}

/// Answers from the planned rows of a stored sweep, and the teams that its search has added, if they were stored too.
/// `job` is the stored scenario, if there is one.
pub(in crate::cli) fn answer<'a>(
    job: Option<&'a Job>,
    plan: &PlanFile,
    result: SweepResult,
    searched: Option<Vec<PointResult>>,
    command: &str,
) -> Result<Answer<'a>, Failure> {
    let mut focus = plan.focus.clone();
    focus.has_open_sizes &= result.rows.len() == plan.points;
    match job {
        Some(job) => Ok(job.answer_stored(result, searched, &focus, plan.replications)?),
        None => Ok(Answer::from_stored(result, searched, &focus, command)),
    }
}

/// Stores a scenario beside the rows of its sweep, so that `report` and `merge` can give the same answer.
pub(in crate::cli) fn write(console: &Console, file: &ScenarioFile, folder: &Path, plan: &PlanFile) -> CommandResult {
    const KEY: &str = "workload.workflow";
    let [path, copy] = files(folder, plan);
    let mut root = file.root().clone();
    if let Some(runs) = file.recording() {
        // The recording is copied in the native format, because the original spans can contain prompts.
        console.write(&copy, runs.traces.iter().map(native::write).collect::<String>().as_bytes())?;

        // Point the stored scenario at the copy, which needs no column mapping.
        let copy_name = copy.file_name().unwrap_or_default().to_string_lossy();
        root.remove("workload", &|key| key == "columns");
        root.set(KEY, Node::from(&*copy_name)).expect("the key exists");
    }
    console.write(&path, to_yaml(&root).as_bytes())
}
