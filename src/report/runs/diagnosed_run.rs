//! The report of a run together with the diagnosis of its team.

use std::sync::OnceLock;

use serde_json::Value;

use crate::experiment::causes::{Diagnosis, Subject};
use crate::report::answer_page::AnswerPage;
use crate::report::document::{Detail, Document, Report};
use crate::report::render::table::TERMINAL_WIDTH;
use crate::report::runs::run::RunReport;
use crate::report::runs::run_page;
use crate::report::wording::causes;
use crate::scenario::ScenarioFile;

/// What `brooks run` prints: one run, and what holds its team back. The causes are simulated when they are first needed.
pub struct DiagnosedRun<'a> {
    report: &'a RunReport,
    file: &'a ScenarioFile,
    diagnosis: OnceLock<Option<Diagnosis>>,
}

impl<'a> DiagnosedRun<'a> {
    /// Wraps the report of a run of the team that `file` describes.
    pub fn new(report: &'a RunReport, file: &'a ScenarioFile) -> DiagnosedRun<'a> {
        DiagnosedRun { report, file, diagnosis: OnceLock::new() }
    }

    fn diagnosis(&self) -> Option<&Diagnosis> {
        self.diagnosis.get_or_init(|| Subject::of(self.file, &[]).diagnose()).as_ref()
    }

    /// Returns the bottleneck and the remedies that helped, a line each.
    pub fn causes(&self) -> Vec<String> {
        self.diagnosis().map(|diagnosis| causes::lines(diagnosis, "")).unwrap_or_default()
    }

    /// Returns text for a terminal.
    pub fn to_text(&self) -> String {
        self.document(Detail::terminal(TERMINAL_WIDTH)).to_text(false, TERMINAL_WIDTH)
    }

    /// Returns the JSON of the run, with the key `causes`.
    pub fn to_json(&self) -> Value {
        let mut json = self.report.to_json();
        json["causes"] = causes::to_json(self.diagnosis());
        json
    }

    /// Returns the page of the run with its timeline, an SVG.
    pub(crate) fn page(&self, timeline: String) -> AnswerPage {
        let mut page =
            AnswerPage { verdict: self.report.answer(self.causes()), ..run_page::page(self.report, timeline) };
        page.pictures.extend(self.diagnosis().and_then(causes::picture).map(|bars| (causes::HEADING.to_owned(), bars)));
        page
    }
}

impl Report for DiagnosedRun<'_> {
    fn document(&self, detail: Detail) -> Document {
        self.report.document_with(self.causes(), detail)
    }

    fn json(&self) -> Value {
        self.to_json()
    }

    fn csv(&self) -> String {
        self.report.to_csv()
    }
}
