//! The answer for a pilot (a table of repeated answers to the same questions): how many votes to use.

use serde_json::Value;

use crate::experiment::pilot::PilotSweep;
use crate::problem::Note;
use crate::report::answer::{Advice, Frame};
use crate::report::answer_page::AnswerPage;
use crate::report::document::{Detail, Document, Headline, Report};
use crate::report::pilot::PilotReport;
use crate::report::sweeps::rows::Series;
use crate::scenario::ScenarioFile;

pub(crate) struct VotesAdvice<'a> {
    pub(crate) sweep: PilotSweep<'a>,
    pub(crate) file: &'a ScenarioFile,
    pub(crate) command: &'a str,
}

impl VotesAdvice<'_> {
    fn report(&self) -> PilotReport<'_> {
        PilotReport { sweep: &self.sweep, name: self.file.name(), seed: self.file.seed(), command: self.command }
    }
}

impl Advice for VotesAdvice<'_> {
    fn document(&self, detail: Detail) -> Document {
        self.report().document(detail)
    }

    fn json(&self, _: &Frame) -> Value {
        self.report().json()
    }

    fn csv(&self) -> String {
        self.report().csv()
    }

    fn doubts(&self) -> Vec<Note> {
        self.report().doubts()
    }

    fn headline(&self) -> Headline {
        Headline::new(self.report().headline())
    }

    fn chosen_json(&self) -> Value {
        self.report().chosen_json()
    }

    fn seed(&self) -> Option<u64> {
        Some(self.file.seed())
    }

    fn brief_columns(&self) -> Vec<Series> {
        self.report().brief_columns()
    }

    fn advised_size(&self) -> Option<u32> {
        if let [rule] = self.sweep.question.rules[..] { Some(self.sweep.advised(rule).votes) } else { None }
    }

    fn outline(&self, _: bool, additions: &Headline) -> AnswerPage {
        let mut document = self.document(Detail::PAGE);
        document.extend_answer(additions);
        AnswerPage { title: "How many votes?".to_owned(), ..document.into_outline() }
    }

    fn chart(&self) -> Option<String> {
        Some(self.report().to_svg())
    }
}
