//! The labelled lines on one team of a search or a comparison: how close it comes to the law, and what it loses.

use crate::experiment::PointResult;
use crate::experiment::causes::Diagnosis;
use crate::report::document::{Detail, Document};
use crate::report::runs::law_line::LawLine;
use crate::report::runs::losses::TeamLosses;
use crate::report::runs::setting::RunSetting;

pub(super) struct TeamLines<'a> {
    pub(super) setting: &'a RunSetting,
    pub(super) agents: u32,
    /// The team's row with its speedup, if the laws apply to it.
    pub(super) point: Option<&'a PointResult>,
    pub(super) diagnosis: Option<&'a Diagnosis>,
}

impl TeamLines<'_> {
    /// Adds the lines below a `caption`, which may be empty, and then the remedies.
    pub(super) fn add_to(&self, document: &mut Document, caption: &str, detail: Detail) {
        let law = self.point.and_then(|point| LawLine::from_point(point, self.setting));
        let losses = self.diagnosis.map(|diagnosis| TeamLosses {
            diagnosis,
            agents: self.agents,
            shows_spending: !self.setting.assumes_tokens,
            quotes_serial_share: self.setting.states_serial_share && law.as_ref().is_some_and(|law| !law.is_exceeded()),
        });

        let mut lines = Vec::from_iter(law.map(|law| law.line()));
        lines.extend(losses.iter().flat_map(|losses| losses.lines(detail)));
        if !lines.is_empty() {
            document.paragraphs([caption]).labelled_lines(lines).gap();
        }
        document.lines(losses.iter().flat_map(TeamLosses::remedies)).end_section();
    }
}
