//! Released functions that render a report. Each is a thin wrapper around the document that the commands print.

#![allow(deprecated, reason = "these wrappers call each other")]

use serde_json::Value;

use crate::experiment::SweepResult;
use crate::experiment::measured_curves::TableLayout;
use crate::report::analyze::AnalyzeReport;
use crate::report::answer_page::AnswerPage;
use crate::report::document::{Detail, Report};
use crate::report::laws::fit::{self, FitReport, PrintedFit};
use crate::report::render::table::Table;
use crate::report::replay::ReplayReport;
use crate::report::sweep_answer::SweepAnswer;
use crate::report::sweep_page::{Layout, SweepReport};
use crate::report::sweeps::sweep;
use crate::report::what_if::WhatIfReport;
use crate::report::wording::terms::Terms;

/// The largest number of rows in a short table.
const MOST_SHOWN: usize = 40;

/// The chart of a sweep's speedups.
pub mod curve {
    use crate::experiment::SweepResult;
    use crate::report::sweep_answer::SweepAnswer;

    /// Returns an SVG of the speedups beside Amdahl's or Gustafson's law, or else the main chart of the sweep. Returns
    /// `None` if there is nothing to compare.
    #[deprecated(note = "use `SweepAnswer::chart`")]
    pub fn to_svg(sweep: &SweepResult) -> Option<String> {
        SweepAnswer::without_diagnosis(sweep).speedup_chart()
    }
}

/// The page of `brooks run`.
pub mod run_page {
    use crate::report::answer_page::AnswerPage;
    use crate::report::document::Detail;
    use crate::report::run::RunReport;

    /// Returns the page of a run with its timeline, an SVG.
    #[deprecated(note = "use `brooks run --html`")]
    pub fn page(report: &RunReport, timeline: String) -> AnswerPage {
        report.document(Detail::PAGE).illustrated(&[("Timeline".to_owned(), timeline)]).into_outline()
    }
}

/// Returns text for a terminal: the advice, then verdict and table of every curve, and the command. Colours are
/// optional; tables are at most `width` wide.
#[deprecated(note = "use `Answer::to_text`")]
pub fn to_text(result: &SweepResult, command: &str, color: bool, width: usize) -> String {
    let detail = Detail::terminal(width).verbose(true);
    sweep::document(&SweepAnswer::without_diagnosis(result), command, detail).to_text(color, width)
}

/// Returns Markdown.
#[deprecated(note = "use `Answer::to_markdown`")]
pub fn to_markdown(result: &SweepResult, command: &str) -> String {
    sweep::document(&SweepAnswer::without_diagnosis(result), command, Detail::MARKDOWN.verbose(true)).to_markdown()
}

impl SweepReport<'_> {
    /// Returns a summary: the advice, the verdicts on the curves, the endings of runs, and missing points.
    #[deprecated(note = "use `Answer::headline`")]
    pub fn verdict(&self) -> Vec<String> {
        self.verdict_of(&SweepAnswer::without_diagnosis(self.sweep))
    }

    /// Builds a table with the best team under each combination of the other settings.
    #[deprecated(note = "use `SweepAnswer::table`")]
    pub fn table(&self) -> Table {
        self.table_of(&SweepAnswer::without_diagnosis(self.sweep))
    }

    /// Builds [`Self::table`] for a terminal; `None` if it has one row, nothing to compare, or too many rows.
    #[deprecated(note = "use `SweepAnswer::table`")]
    pub fn short_table(&self) -> Option<Table> {
        let table = self.table();
        let is_short = (2..=MOST_SHOWN).contains(&table.rows().len());
        (is_short && !Layout::of(self.sweep).is_scattered()).then_some(table)
    }

    /// Returns the document for programs.
    #[deprecated(note = "use `Answer::to_json`")]
    pub fn to_json(&self) -> Value {
        let answer = SweepAnswer::without_diagnosis(self.sweep);
        self.json_of(&answer, &self.verdict_of(&answer))
    }

    /// Returns the page.
    #[deprecated(note = "use `Answer::to_html`")]
    pub fn to_html(&self) -> String {
        self.page_of(&SweepAnswer::without_diagnosis(self.sweep), &[]).to_html()
    }
}

impl WhatIfReport<'_> {
    /// Returns text for a terminal.
    #[deprecated(note = "use `Answer::to_text`")]
    pub fn to_text(&self, command: &str, color: bool) -> String {
        self.unchecked(command).document(Detail::terminal(usize::MAX)).to_text(color, usize::MAX)
    }

    /// Returns Markdown for a page of documentation or a comment.
    #[deprecated(note = "use `Answer::to_markdown`")]
    pub fn to_markdown(&self, command: &str) -> String {
        self.unchecked(command).document(Detail::MARKDOWN).to_markdown()
    }

    /// Returns the page of the prediction.
    #[deprecated(note = "use `Answer::to_html`")]
    pub fn page(&self, command: &str) -> AnswerPage {
        self.unchecked(command).document(Detail::PAGE).into_outline()
    }
}

impl AnalyzeReport {
    /// Returns the page of the groups.
    #[deprecated(note = "use `brooks analyze --html`")]
    pub fn page(&self, footer: String) -> AnswerPage {
        AnswerPage { footer, ..self.page_in(Terms::default()).into_outline() }
    }
}

impl ReplayReport {
    /// Returns the page of the replayed runs, with the timeline of a single one.
    #[deprecated(note = "use `brooks replay --html`")]
    pub fn page(&self, timeline: Option<String>, command: &str) -> AnswerPage {
        self.to_page(timeline, command).into_outline()
    }
}

impl FitReport {
    /// Returns the page of all curves with their picture, an SVG.
    #[deprecated(note = "use `brooks fit --html`")]
    pub fn page(&self, title: &str, picture: Option<String>, footer: String) -> AnswerPage {
        let page = fit::page(&PrintedFit { fit: self, layout: &TableLayout::default() }, title, picture);
        AnswerPage { footer, ..page.into_outline() }
    }
}
