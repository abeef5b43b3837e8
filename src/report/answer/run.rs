//! The answer of `brooks run`.

use serde_json::Value;

use crate::experiment::doubts::sentences;
use crate::problem::Note;
use crate::report::DiagnosedRun;
use crate::report::answer::{Advice, Audience, Frame, WorkflowView};
use crate::report::diagrams::timeline::Timeline;
use crate::report::document::{Detail, Document, Headline, Report, Role};
use crate::report::runs::run::RunReport;
use crate::report::sweeps::sweep_page::Provenance;

pub(crate) struct RunAdvice<'a> {
    pub(crate) report: &'a RunReport,
    pub(crate) diagnosed: DiagnosedRun<'a>,
    pub(crate) workflow: WorkflowView,
    /// The reasons to distrust the figures of a team of agents. The doubts about a workflow are in `workflow`.
    pub(crate) doubts: Vec<Note>,
    pub(crate) timeline: Option<Timeline>,
}

impl RunAdvice<'_> {
    /// Returns the metrics that are unknown because a model has no price. A zero would be mistaken for the real cost.
    fn unknown_metrics(&self) -> &'static [&'static str] {
        let Some(advice) = &self.workflow.advice else { return &[] };
        let has_unpriced_row = advice.report.answer.is_unpriced.contains(&true);
        if has_unpriced_row { &["cost", "request_cost"] } else { &[] }
    }
}

impl Advice for RunAdvice<'_> {
    fn document(&self, detail: Detail) -> Document {
        if let Some(workflow) = self.workflow.shown() {
            let mut document = workflow.document(detail);
            if let Some(chart) = self.diagnosed.chart.as_ref().filter(|chart| !chart.lanes.is_empty()) {
                let mut picture = Document::default();
                picture.gap().line("One simulated run:").lanes(chart.clone());
                document.insert_after_opening(picture);
            }
            return document;
        }
        let mut document = self.diagnosed.document(detail);
        document.paragraphs(sentences(&self.doubts));
        document
    }

    fn json(&self, _: &Frame) -> Value {
        let mut document = self.diagnosed.json();
        for &metric in self.unknown_metrics() {
            document["metrics"][metric] = Value::Null;
        }
        document
    }

    fn csv(&self) -> String {
        let mut table = self.report.table();
        for metric in self.unknown_metrics() {
            table.clear_column(metric);
        }
        table.to_csv()
    }

    fn doubts(&self) -> Vec<Note> {
        let mut doubts = self.workflow.doubts();
        doubts.extend_from_slice(&self.doubts);
        doubts
    }

    fn headline(&self) -> Headline {
        if let Some(workflow) = self.workflow.shown() {
            return workflow.headline();
        }
        Headline::new(self.diagnosed.opening()).with(Role::Warning, sentences(&self.doubts))
    }

    fn stream_warning(&self) -> Option<Note> {
        match &self.workflow.advice {
            Some(workflow) => workflow.stream_warning(),
            None => self.diagnosed.stream_warning(),
        }
    }

    fn notes(&self, audience: Audience) -> Vec<String> {
        let mut notes = self.workflow.notes(audience);
        let Some(workflow) = self.workflow.shown() else { return notes };

        // For a workflow, people see means over several runs, but the timeline and JSON show one run. Say so.
        // The workflow was simulated at one concurrency, so it has a single row.
        let row = &workflow.report.answer.result.rows[0];
        let runs = row.runs;
        let varies = row.makespan().is_none_or(|time| time.sd > 0.0);
        let is_fixed_pool = workflow.report.answer.pool().is_some() && !varies;
        if runs > 1 && !is_fixed_pool && audience == Audience::People {
            let ending = self.report.ending_in_words();
            let time = self.report.run.makespan;
            notes.push(match row.steadiness {
                Some(_) => format!("--timeline and JSON show a single short run: {ending} after {time}"),
                None => {
                    format!("these are means of {runs} runs; the run of --timeline and JSON: {ending} after {time}")
                }
            });
        }
        notes
    }

    fn chart(&self) -> Option<String> {
        self.timeline.as_ref().map(Timeline::to_svg)
    }

    fn page(&self, _: &Provenance, _: bool) -> Document {
        let timeline = self.timeline.as_ref().map_or_default(Timeline::to_html);
        let mut pictures = vec![("Timeline".to_owned(), timeline)];
        let mut page = if let Some(workflow) = self.workflow.shown() {
            workflow.document(Detail::PAGE)
        } else {
            pictures.extend(self.diagnosed.picture());
            self.diagnosed.document(Detail::PAGE)
        };
        page.extend_opening(&sentences(&self.doubts));
        page.illustrated(&pictures)
    }
}
