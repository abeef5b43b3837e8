//! What a team loses and what would help.

use crate::experiment::causes::{Diagnosis, RemedyGoal};
use crate::experiment::summary::findings::{Claim, Finding, of_one_team};
use crate::experiment::summary::shown_losses::ShownLosses;
use crate::report::document::Detail;
use crate::report::runs::counts::LabelledLine;
use crate::report::wording::{causes, ranking};

pub(in crate::report) struct TeamLosses<'a> {
    pub(in crate::report) diagnosis: &'a Diagnosis,
    pub(in crate::report) agents: u32,
    pub(in crate::report) shows_spending: bool,
    /// True if the line on Amdahl's law already gives the loss to the dependencies.
    pub(in crate::report) quotes_serial_share: bool,
}

impl TeamLosses<'_> {
    fn findings(&self) -> Vec<Finding> {
        of_one_team(self.diagnosis, self.shows_spending)
    }

    pub(in crate::report) fn lines(&self, detail: Detail) -> Vec<LabelledLine> {
        let findings = self.findings();
        let has_cost_remedy =
            findings.iter().any(|finding| matches!(finding.claim, Claim::Remedy { goal: RemedyGoal::Cost, .. }));

        let mut lines = Vec::new();
        for finding in &findings {
            let Claim::Loss(loss) = &finding.claim else { continue };
            let label = match loss.goal {
                RemedyGoal::Time if !self.diagnosis.has_arrivals => {
                    lines.extend(self.lost_time());
                    continue;
                }
                RemedyGoal::Cost if detail.is_screen() && !has_cost_remedy => continue,
                RemedyGoal::Time | RemedyGoal::Completion => "Bottleneck",
                RemedyGoal::Cost => "Extra cost",
                RemedyGoal::Quality => "Lost quality",
            };
            lines.push((label, causes::loss_sentences(loss)));
        }
        lines.extend(causes::roles(self.diagnosis).map(|text| ("Roles", text)));
        lines
    }

    fn lost_time(&self) -> Option<LabelledLine> {
        let losses = ShownLosses::of_team(self.diagnosis, self.agents, self.quotes_serial_share);
        let label = if losses.omits_largest { "Other losses" } else { "Bottleneck" };
        let subject = if self.agents == 1 { "The agent" } else { "They" };
        Some((label, ranking::clause_about(subject, &losses.ranking)? + "."))
    }

    /// Returns a line for each change that helped in simulation.
    pub(in crate::report) fn remedies(&self) -> Vec<String> {
        let mut findings = self.findings();
        findings.retain(|finding| !matches!(finding.claim, Claim::Loss(_)));
        findings
            .iter()
            .map(|finding| causes::resizing(finding).unwrap_or_else(|| causes::text(finding, "", &causes::name)))
            .collect()
    }
}
