//! The answer to a sweep of a recording or a workflow. `sweep` and `replay` both print it.

use crate::cli::console::CommandResult;
use crate::cli::threads::on_threads;
use crate::experiment::{Sweep, SweepResult};
use crate::prediction::what_if::{RecordedSession, WorkflowAnswer};
use crate::report::document::Report;
use crate::report::recordings::what_if::{SessionReport, WhatIfReport};
use crate::report::recordings::workflow::WorkflowReport;
use crate::scenario::ScenarioFile;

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
        let focus = sweep.focus();
        if let Some(answer) = on_threads(None, || WorkflowAnswer::new(file, sweep, result))?? {
            return show(&WorkflowReport { answer: &answer, focus: &focus, command });
        }
        let Some(RecordedSession { trace, what_if, reproduction }) = session else { return Ok(()) };
        let answer = what_if.answer(file, sweep, result.clone())?;
        let teams = WhatIfReport { trace, what_if, answer: &answer };
        show(&SessionReport { teams, reproduction: *reproduction, focus, command })
    }
}
