//! Page of `brooks run`, under its released path.

use crate::report::answer_page::AnswerPage;
use crate::report::document::{Detail, Report};
use crate::report::runs::run::RunReport;

/// Returns the page of a run with its timeline, an SVG.
pub fn page(report: &RunReport, timeline: String) -> AnswerPage {
    report.document(Detail::PAGE).illustrated(&[("Timeline".to_owned(), timeline)]).into_outline()
}
