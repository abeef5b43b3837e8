//! The answer to a sweep of a workflow.

use serde_json::Value;

use crate::experiment::{Sweep, SweepResult};
use crate::prediction::what_if::WorkflowAnswer;
use crate::problem::Problems;
use crate::report::answer_page::AnswerPage;
use crate::report::document::Report;
use crate::report::recordings::workflow::WorkflowReport;
use crate::scenario::ScenarioFile;

/// Returns the page and the JSON of `brooks sweep` if `file` is a workflow, and otherwise `None`.
///
/// `result` is that of `sweep`, a sweep of `file`. `command` repeats it.
///
/// # Errors
///
/// If a point of the sweep is invalid.
pub fn workflow_answer(
    file: &ScenarioFile,
    sweep: &Sweep<'_>,
    result: &SweepResult,
    command: &str,
) -> Result<Option<(AnswerPage, Value)>, Problems> {
    Ok(workflow_report(file, sweep, result, command)?.map(|report| (report.page(), report.json())))
}

pub(crate) fn workflow_report(
    file: &ScenarioFile,
    sweep: &Sweep<'_>,
    result: &SweepResult,
    command: &str,
) -> Result<Option<WorkflowReport>, Problems> {
    let answer = WorkflowAnswer::new(file, sweep, result)?;
    Ok(answer.map(|answer| WorkflowReport { answer, focus: sweep.focus(), command: command.to_owned() }))
}
