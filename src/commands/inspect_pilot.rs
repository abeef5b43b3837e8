//! Reads logs of the Inspect evaluation framework as a *pilot*: a table of repeated answers to the same questions. Each
//! epoch of a log answers every question once.

use crate::architecture::Registry;
use crate::problem::Problems;
use crate::scenario::ScenarioFile;
use crate::scenario::library::Files;
use crate::scenario::pilot::Pilot;
use crate::table::{ImportContext, SourceFile};
use crate::trace::import::inspect::answers::LogAnswers;

/// The graded answers of the Inspect logs that have been read so far.
#[derive(Default)]
pub(crate) struct InspectAnswers {
    context: ImportContext,
    logs: Vec<LogAnswers>,
}

impl InspectAnswers {
    pub(crate) fn add(&mut self, log: &SourceFile) {
        self.logs.push(LogAnswers::read(log, &mut self.context));
    }

    /// Returns `None` unless some log has several epochs.
    pub(crate) fn into_pilot(mut self, name: &str, files: &Files) -> Result<Option<ScenarioFile>, Problems> {
        if !self.logs.iter().any(|log| log.has_epochs) {
            return Ok(None);
        }
        let answers = LogAnswers::join(&self.logs, &mut self.context);
        let pilot = Pilot::new(name, &answers, self.context)?;
        ScenarioFile::of_pilot(pilot, files, Registry::default()).map(Some)
    }
}

/// Opens an Inspect log with several epochs as a pilot, and returns `None` for any other file.
/// `files` reads the files that later settings name.
///
/// # Errors
///
/// If the log is damaged, or has graded answers to fewer than two samples.
pub fn open_inspect_pilot(name: &str, bytes: Vec<u8>, files: &Files) -> Result<Option<ScenarioFile>, Problems> {
    let mut answers = InspectAnswers::default();
    answers.add(&SourceFile { path: name.to_owned(), bytes });
    answers.into_pilot(name, files)
}
