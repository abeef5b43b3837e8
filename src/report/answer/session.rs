//! The answer for a recorded session of an agent: how teams of other sizes would do the same work.

use std::sync::Arc;

use serde_json::Value;

use crate::experiment::anchor::Anchor;
use crate::prediction::what_if::{RecordedSession, Reproduction, WhatIfAnswer};
use crate::problem::Note;
use crate::report::answer::{Advice, Frame, TeamsAdvice};
use crate::report::document::{Detail, Document, Headline};
use crate::report::recordings::session::SessionReport;
use crate::report::recordings::what_if::WhatIfReport;
use crate::report::sweeps::rows;
use crate::report::sweeps::sweep_answer::SweepAnswer;

pub(crate) struct SessionAdvice<'a> {
    pub(crate) session: &'a RecordedSession,
    /// How closely the simulation reproduces the recorded team.
    pub(crate) reproduction: Option<Reproduction>,
    /// The real run that the rows are scaled to, if any.
    pub(crate) anchor: Option<Arc<Anchor>>,
    pub(crate) ranges: WhatIfAnswer,
    pub(crate) teams: TeamsAdvice,
}

impl SessionAdvice<'_> {
    fn report(&self) -> SessionReport<'_> {
        let RecordedSession { trace, what_if, ledger, .. } = self.session;
        SessionReport {
            teams: WhatIfReport { trace, what_if, answer: &self.ranges },
            reproduction: self.reproduction,
            anchor: self.anchor.as_deref(),
            ledger: Some(ledger),
            findings: self.teams.findings.clone(),
            command: &self.teams.command,
        }
    }
}

impl Advice for SessionAdvice<'_> {
    fn document(&self, detail: Detail) -> Document {
        self.report().document(detail)
    }

    fn json(&self, frame: &Frame) -> Value {
        self.report().json(frame)
    }

    fn csv(&self) -> String {
        rows::table_csv(&self.report().columns())
    }

    fn doubts(&self) -> Vec<Note> {
        self.report().doubts()
    }

    fn headline(&self) -> Headline {
        self.report().headline()
    }

    fn sweep(&self) -> Option<SweepAnswer<'_>> {
        Some(self.teams.answer().with_headline(self.headline()))
    }

    fn chart(&self) -> Option<String> {
        let is_repeated = self.anchor.as_ref().is_some_and(|anchor| anchor.run.is_repeated);
        if is_repeated {
            return None;
        }
        let is_file = true;
        self.report().panel_chart().map_or_else(|| self.teams.chart(), |chart| chart.to_svg(is_file))
    }
}
