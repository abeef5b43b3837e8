//! The answer to a sweep of teams of agents, as opposed to a workflow or a pilot.

use std::sync::Arc;

use serde_json::Value;

use crate::experiment::SweepResult;
use crate::experiment::advice::TimeMetric;
use crate::experiment::assumptions::Assumption;
use crate::prediction::answer::Findings;
use crate::problem::Note;
use crate::report::answer::data::SweepDocument;
use crate::report::answer::{Advice, Explored, Frame};
use crate::report::answer_page::AnswerPage;
use crate::report::document::{Detail, Document, Headline};
use crate::report::recordings::rates;
use crate::report::sweeps::charts::caption;
use crate::report::sweeps::rows::Series;
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::report::sweeps::{answer_rows, rows, sweep};

pub(crate) struct TeamsAdvice {
    pub(crate) result: SweepResult,
    pub(crate) findings: Arc<Findings>,
    pub(crate) command: String,
}

impl TeamsAdvice {
    pub(crate) fn answer(&self) -> SweepAnswer<'_> {
        SweepAnswer::of(&self.result, &self.findings)
    }

    fn columns(&self) -> Vec<Series> {
        let mut columns = answer_rows::columns(&self.answer());
        rates::data::complete_columns(&mut columns, &self.result, &self.findings);
        columns
    }

    /// Returns the JSON of an `answer` about these rows, which may have a headline of its own.
    pub(super) fn json_of(&self, answer: &SweepAnswer<'_>, frame: &Frame) -> Value {
        let recorded = self.findings.rates();
        let is_unreliable = recorded.map(|rates| rates.job.check.is_unreliable());
        let mut document =
            SweepDocument { answer, frame, columns: &self.columns(), is_unreliable, command: &self.command }.of_teams();
        if let Some(rates) = recorded {
            rates::data::add_recording(&mut document, rates);
        }
        document
    }
}

impl Advice for TeamsAdvice {
    fn document(&self, detail: Detail) -> Document {
        sweep::document(&self.answer(), &self.command, detail)
    }

    fn json(&self, frame: &Frame) -> Value {
        self.json_of(&self.answer(), frame)
    }

    fn csv(&self) -> String {
        rows::table_csv(&self.columns())
    }

    fn doubts(&self) -> Vec<Note> {
        self.findings.doubts.clone()
    }

    fn headline(&self) -> Headline {
        self.answer().lines()
    }

    fn sweep(&self) -> Option<SweepAnswer<'_>> {
        Some(self.answer())
    }

    fn outline(&self, is_narrow: bool, additions: &Headline) -> AnswerPage {
        let answer = self.answer();
        let chart = if is_narrow { answer.narrow_chart() } else { answer.chart() };
        AnswerPage {
            verdict: answer.lines().merged(additions).into_lines(),
            pictures: chart.map(|chart| (String::new(), chart)).into_iter().collect(),
            tables: vec![(String::new(), answer.table())],
            method: answer.all_notes(),
            ..AnswerPage::default()
        }
    }

    fn chart(&self) -> Option<String> {
        self.chart_with_defaults(&[])
    }

    /// Draws the chart of the scaling laws, if the answer has one. Otherwise it draws the speedup curves, or the
    /// answer's main chart where speedup curves would say little or be too many.
    fn chart_with_defaults(&self, defaults: &[Assumption]) -> Option<String> {
        let answer = self.answer();
        let result = &self.result;
        if let Some(mut figure) = answer.law_panel_chart() {
            caption::add_defaults(&mut figure.caption, defaults);
            return figure.to_svg(true);
        }

        // One team size gives no speedup curve, so the chart follows the axis that was swept.
        let has_one_size = result.rows.windows(2).all(|pair| pair[0].agents == pair[1].agents);
        // The speedup of a stream only shows the rate of its arrivals.
        let is_stream = self.findings.focus.time() == TimeMetric::Response;
        let prefers_main_chart = has_one_size || is_stream || answer.overview().is_some();
        if prefers_main_chart && let Some(chart) = answer.chart() {
            return Some(chart);
        }
        answer.speedup_chart()
    }

    fn explored(&self) -> Option<Explored<'_>> {
        Some(Explored::Teams(self.answer()))
    }
}
