//! The answer from the stored rows of a real run that predicts no other team size.

use serde_json::Value;

use crate::experiment::advice::RealRun;
use crate::problem::Note;
use crate::report::answer::{Advice, Frame, TeamsAdvice};
use crate::report::document::{Detail, Document, Headline};
use crate::report::recordings::real_run::UnpredictedReport;
use crate::report::sweeps::sweep_answer::SweepAnswer;

pub(crate) struct UnpredictedAdvice {
    pub(crate) teams: TeamsAdvice,
    pub(crate) run: RealRun,
}

impl UnpredictedAdvice {
    fn report(&self) -> UnpredictedReport<'_> {
        UnpredictedReport { answer: self.teams.answer(), run: self.run, anchor: None, command: &self.teams.command }
    }
}

impl Advice for UnpredictedAdvice {
    fn document(&self, detail: Detail) -> Document {
        self.report().document(detail)
    }

    fn json(&self, frame: &Frame) -> Value {
        self.teams.json(frame)
    }

    fn csv(&self) -> String {
        self.teams.csv()
    }

    fn doubts(&self) -> Vec<Note> {
        self.teams.doubts()
    }

    fn headline(&self) -> Headline {
        self.report().headline()
    }

    fn sweep(&self) -> Option<SweepAnswer<'_>> {
        Some(self.teams.answer().with_headline(self.headline()))
    }
}
