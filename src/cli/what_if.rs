//! The answer to a sweep of a recording or a workflow, which the other commands print too.

use std::path::{Path, PathBuf};

use crate::cli::console::{CommandResult, Console, Failure, repeat};
use crate::cli::input::Input;
use crate::cli::sweep::PlanFile;
use crate::cli::threads::on_threads;
use crate::commands::workflow_report;
use crate::experiment::{Sweep, SweepResult};
use crate::plan::ReadOptions;
use crate::prediction::what_if::{RecordedSession, WorkflowAnswer};
use crate::report::document::Report;
use crate::report::recordings::what_if::{SessionReport, WhatIfReport};
use crate::report::recordings::workflow::WorkflowReport;
use crate::scenario::{Node, ScenarioFile, to_yaml};
use crate::trace::{import, native};

/// A sweep, and the session that its scenario was made from, if any.
#[derive(Clone, Copy)]
pub(super) struct WhatIfSweep<'a> {
    pub(super) file: &'a ScenarioFile,
    pub(super) sweep: &'a Sweep<'a>,
    pub(super) session: Option<&'a RecordedSession>,
    pub(super) command: &'a str,
}

impl WhatIfSweep<'_> {
    /// Returns false for an ordinary scenario.
    pub(super) fn applies(&self) -> bool {
        self.session.is_some() || self.file.workflow().is_some()
    }

    /// Passes the report on a result to `show`, unless the scenario is an ordinary one.
    pub(super) fn report(
        &self,
        result: &SweepResult,
        show: impl FnOnce(&dyn Report) -> CommandResult,
    ) -> CommandResult {
        let WhatIfSweep { file, sweep, session, command } = *self;
        if let Some(report) = on_threads(None, || workflow_report(file, sweep, result, command))?? {
            return show(&report);
        }
        let Some(RecordedSession { trace, what_if, reproduction }) = session else { return Ok(()) };
        let answer = what_if.answer(file, sweep, result.clone())?;
        let teams = WhatIfReport { trace, what_if, answer: &answer };
        show(&SessionReport { teams, reproduction: *reproduction, focus: sweep.focus(), command })
    }
}

/// Returns the answer of `sweep` for these concurrencies, if `file` is a workflow and `fit` can make it answer the
/// command's question. Wherever the command prints its own report, notes say what the recording cannot tell.
pub(super) fn workflow_at(
    console: &Console,
    file: &ScenarioFile,
    sizes: &[impl ToString],
    replications: u64,
    fit: &dyn Fn(&mut WorkflowAnswer) -> bool,
) -> Result<Option<WorkflowReport>, Failure> {
    if file.workflow().is_none() {
        return Ok(None);
    }
    let sizes: Vec<String> = sizes.iter().map(ToString::to_string).collect();
    let file = file.with(&[("sweep".to_owned(), format!("{{ agents: [{}] }}", sizes.join(", ")))])?;
    let sweep = Sweep::new(&file, replications);
    let report = on_threads(None, || workflow_report(&file, &sweep, &sweep.run(&|_| ())?, &repeat(file.seed())))??;
    let Some(mut report) = report else { return Ok(None) };
    let is_answer = fit(&mut report.answer);
    if !(is_answer && console.is_prose()) {
        console.note("in a workflow, agents stands for the concurrency");
        for doubt in report.doubts() {
            console.note(&doubt);
        }
    }
    Ok(is_answer.then_some(report))
}

/// Shows people the answer for a workflow, if there is one. Programs always get the command's `own` report.
pub(super) fn emit(
    console: &Console,
    workflow: Option<&WorkflowReport>,
    own: &dyn Report,
    page: Option<&Path>,
) -> CommandResult {
    let for_people = workflow.map_or(own, |report| report);
    console.emit(if console.is_prose() { for_people } else { own }, None)?;
    page.map_or(Ok(()), |path| console.write_page(path, for_people))
}

/// Returns the file that holds the workflow of the sweep with this fingerprint.
pub(super) fn stored_workflow(folder: &Path, plan: &str) -> PathBuf {
    folder.join(format!("workflow-{plan}.yaml"))
}

/// Opens the workflow that a sweep has stored in `folder`. Its answer takes a few more runs, so it needs this model.
pub(super) fn open_stored(folder: &Path, plan: &PlanFile) -> Result<Option<ScenarioFile>, Failure> {
    let path = stored_workflow(folder, &plan.plan);
    if !path.is_file() || plan.model_note().is_some() {
        return Ok(None);
    }
    Ok(Some(Input::open(&path.to_string_lossy(), ReadOptions::default())?.file))
}

/// Stores a workflow beside the rows of its sweep, so that `report` and `merge` can give the same answer.
pub(super) fn store_workflow(console: &Console, file: &ScenarioFile, path: &Path) -> CommandResult {
    const KEY: &str = "workload.workflow";
    let mut root = file.root().clone();
    if let Some(source) = file.root().get(KEY).and_then(Node::text) {
        // Spans can contain prompts, which the native format drops.
        let runs = import::from_bytes(source, (file.files())(source).map_err(Failure::Usage)?)?;
        let copy = path.with_extension("steps.jsonl");
        console.write(&copy, runs.iter().map(native::write).collect::<String>().as_bytes())?;
        root.set(KEY, Node::from(&*copy.file_name().unwrap_or_default().to_string_lossy())).expect("the key exists");
    }
    console.write(path, to_yaml(&root).as_bytes())
}
