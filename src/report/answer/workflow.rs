//! The answer for a workflow (an application that serves requests): how many of its steps to run at a time.

use std::sync::Arc;

use serde_json::Value;

use crate::experiment::advice::Contest;
use crate::experiment::doubts::sentences;
use crate::prediction::answer::Findings;
use crate::problem::Note;
use crate::report::answer::data::SweepDocument;
use crate::report::answer::{Advice, Audience, Explored, Frame};
use crate::report::document::{Detail, Document, Headline, Report, Role};
use crate::report::recordings::workflow::{CapacityReport, WorkflowReport};
use crate::report::sweeps::rows;
use crate::report::sweeps::sweep_answer::SweepAnswer;

pub(crate) struct WorkflowAdvice {
    pub(crate) report: WorkflowReport,
    pub(crate) findings: Arc<Findings>,
}

impl WorkflowAdvice {
    fn answer(&self) -> SweepAnswer<'_> {
        let workflow = &self.report.answer;
        let mut answer = SweepAnswer::of(&workflow.result, &self.findings).with_headline(self.headline());
        answer.advised_slots = workflow.slots.advice.iter().filter_map(|advice| advice.advised).collect();
        answer
    }
}

/// The part of the report of `compare`, `optimal` or `run` that applies only if the scenario is a workflow. For any
/// other scenario, it is empty.
#[derive(Default)]
pub(crate) struct WorkflowView {
    pub(crate) advice: Option<WorkflowAdvice>,
    /// True if `advice` replaces the command's own report. If false, `advice` only supplies caveats for that report.
    pub(crate) is_answer: bool,
    /// A comparison simulates several settings, and `advice` covers one. These are the doubts about the remaining ones.
    pub(crate) other_doubts: Vec<Note>,
}

impl WorkflowView {
    /// Returns the advice if it is shown in place of the command's own report.
    pub(crate) fn shown(&self) -> Option<&WorkflowAdvice> {
        if self.is_answer { self.advice.as_ref() } else { None }
    }

    /// Returns the clause that must precede the advice if brooks has guessed that some calls can run in parallel: `If
    /// the 8 calls of worker do not depend on each other`.
    pub(crate) fn condition(&self) -> Option<String> {
        self.advice.as_ref()?.report.condition()
    }

    pub(crate) fn doubts(&self) -> Vec<Note> {
        self.advice.iter().flat_map(Advice::doubts).chain(self.other_doubts.iter().cloned()).collect()
    }

    /// Adds the doubts about another setting, except for the kinds of doubt that are already listed. A doubt about an
    /// unknown speed is skipped only if its text is the same too, because it may concern a different model.
    pub(crate) fn add_doubts(&mut self, mut doubts: Vec<Note>) {
        let known = self.doubts();
        let repeats = |old: &Note, new: &Note| {
            let is_about_other_model = new.code() == "unknown_speed" && old.text() != new.text();
            old.code() == new.code() && !is_about_other_model
        };
        doubts.retain(|new| !known.iter().any(|old| repeats(old, new)));
        self.other_doubts.extend(doubts);
    }

    /// Returns the note that a program needs to interpret the command's JSON or CSV.
    pub(crate) fn notes(&self, audience: Audience) -> Vec<String> {
        let applies = self.advice.is_some() && audience != Audience::People;
        if applies { vec!["in a workflow, agents stands for the concurrency".to_owned()] } else { Vec::new() }
    }
}

impl Advice for WorkflowAdvice {
    fn document(&self, detail: Detail) -> Document {
        self.report.document(&self.answer(), detail)
    }

    fn json(&self, frame: &Frame) -> Value {
        let advice_text = |(rows, advised_row): &Contest| Some(self.report.advice(rows, *advised_row));
        let answer = &self.answer();
        let columns = &self.report.columns(answer);
        let is_unreliable = Some(self.report.answer.is_unreliable());
        let sweep = SweepDocument { answer, frame, columns, is_unreliable, command: &self.report.command };
        let mut document = sweep.to_json(&advice_text);
        self.report.extend_json(&mut document);
        document
    }

    fn csv(&self) -> String {
        rows::table_csv(&self.report.columns(&self.answer()))
    }

    fn doubts(&self) -> Vec<Note> {
        self.report.doubts()
    }

    fn headline(&self) -> Headline {
        self.report.headline()
    }

    fn sweep(&self) -> Option<SweepAnswer<'_>> {
        Some(self.answer())
    }

    fn explored(&self) -> Option<Explored<'_>> {
        Some(Explored::Workflow(&self.report, self.answer()))
    }

    fn stream_warning(&self) -> Option<Note> {
        self.report.steady_state_warning()
    }

    fn chart(&self) -> Option<String> {
        let is_file = true;
        self.report.panel_chart(&self.answer())?.to_svg(is_file)
    }
}

impl Advice for CapacityReport {
    fn document(&self, detail: Detail) -> Document {
        Report::document(self, detail)
    }

    fn json(&self, _: &Frame) -> Value {
        Report::json(self)
    }

    fn csv(&self) -> String {
        Report::csv(self)
    }

    fn doubts(&self) -> Vec<Note> {
        CapacityReport::doubts(self)
    }

    fn headline(&self) -> Headline {
        Headline::new(vec![self.verdict()]).with(Role::Warning, sentences(&CapacityReport::doubts(self)))
    }
}
