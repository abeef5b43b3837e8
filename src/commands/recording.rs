//! A recording in the place of a scenario, for callers that hold its runs in memory.

use crate::commands::workflow::workflow_report;
use crate::experiment::{Sweep, SweepResult};
use crate::prediction::what_if::{self, RecordedSession, RunPicker};
use crate::problem::Problems;
use crate::report::answer_page::AnswerPage;
use crate::report::recordings::reproduction::reproduction_line;
use crate::report::recordings::what_if::{SessionReport, WhatIfReport};
use crate::scenario::ScenarioFile;
use crate::scenario::library::Files;
use crate::trace::{Trace, import};

fn recording(name: &str, traces: Vec<Trace>) -> Result<what_if::Recording, Problems> {
    let mut runs = RunPicker::default();
    for trace in traces {
        runs.add(trace);
    }
    runs.recording(name, None)
}

/// Returns the scenario that `brooks sweep` makes of a recording in any format that `brooks import` reads, and notes on
/// it. `files` reads the files that later settings name.
///
/// # Errors
///
/// If the file is invalid, or contains no work.
pub fn open_recording(name: &str, bytes: Vec<u8>, files: Files) -> Result<(ScenarioFile, Vec<String>), Problems> {
    let recording = recording(name, import::from_bytes(name, bytes)?)?;
    let file = recording.with_sizes()?.with_more_files(files);
    let reproduction = recording.session.as_ref().and_then(|session| session.reproduction.as_ref());
    Ok((file, recording.notes.iter().cloned().chain(reproduction.map(reproduction_line)).collect()))
}

/// What `brooks sweep` answers for a recording without further options.
pub struct RecordingAnswer {
    file: ScenarioFile,
    result: SweepResult,
    page: AnswerPage,
    advised_size: Option<u32>,
    notes: Vec<String>,
}

impl RecordingAnswer {
    /// Simulates the recorded work with other team sizes.
    ///
    /// # Errors
    ///
    /// If the runs contain no work.
    pub fn new(name: &str, traces: Vec<Trace>) -> Result<RecordingAnswer, Problems> {
        let recording = recording(name, traces)?;
        let file = recording.with_sizes()?;
        let sweep = Sweep::new(&file, file.replications()).with_ties();
        let result = sweep.run(&|_| ())?;
        let (page, advised_size) = if let Some(RecordedSession { trace, what_if, reproduction }) = &recording.session {
            let answer = what_if.answer(&file, &sweep, result.clone())?;
            let teams = WhatIfReport { trace, what_if, answer: &answer };
            let report = SessionReport { teams, reproduction: *reproduction, focus: sweep.focus(), command: "" };
            (report.page(), report.advised_size())
        } else {
            let report = workflow_report(&file, &sweep, &result, "")?.expect("any other recording is a workflow");
            let advised = report.answer.advised().next().filter(|_| !report.answer.is_unreliable());
            (report.page(), advised.map(|row| result.rows[row].agents))
        };
        Ok(RecordingAnswer { file: file.clone(), result, page, advised_size, notes: recording.notes })
    }

    /// Returns the scenario and the result of its sweep.
    pub fn sweep(&self) -> (&ScenarioFile, &SweepResult) {
        (&self.file, &self.result)
    }

    /// Returns the advice, its table and its assumptions.
    pub fn page(&self) -> &AnswerPage {
        &self.page
    }

    /// Returns the advised team size or concurrency, or `None` if the recording cannot tell.
    pub fn advised_size(&self) -> Option<u32> {
        self.advised_size
    }

    /// Returns the notes on runs that were left out.
    pub fn notes(&self) -> &[String] {
        &self.notes
    }
}
