//! The names of the teams, curves and conditions that findings are about.

use crate::experiment::summary::SweepSummary;
use crate::report::listed;
use crate::report::wording::conditions;
use crate::report::wording::terms::Terms;

/// The context that is needed to describe the findings of one sweep.
#[derive(Clone, Copy)]
pub(crate) struct FindingWords<'a> {
    pub(crate) summary: &'a SweepSummary,
    pub(crate) terms: Terms,
    /// The row that the answer has advised, if there is only one.
    pub(crate) advised: Option<usize>,
}

impl FindingWords<'_> {
    /// Returns `8 agents`, or `a concurrency of 8`.
    pub(super) fn size(&self, row: usize) -> String {
        self.terms.in_words(self.summary.agents(row), "")
    }

    /// Names a point by its size and by the settings that set it apart from other points, as the words after "with".
    pub(crate) fn point(&self, row: usize) -> String {
        let settings = self.summary.curve_settings(row);
        // The concurrency of a workflow is named only if it varies, or if nothing else does.
        let has_one_concurrency = self.terms.is_workflow && self.summary.largest_team.is_none();
        let mut parts = if has_one_concurrency && !settings.is_empty() { Vec::new() } else { vec![self.size(row)] };
        parts.extend(settings.chunks(1).map(conditions::phrase));
        if self.summary.parts.len() > 1 && self.summary.is_scaled(row) {
            parts.push("scaled work".to_owned());
        }
        listed(&parts)
    }

    /// Names a kind of team: `self_claim`, or `self_claim with pacing=rounds`.
    pub(super) fn kind(&self, row: usize) -> String {
        let kind = self.summary.kind(row);
        if kind.settings.is_empty() {
            kind.architecture
        } else if kind.architecture.is_empty() {
            listed(&conditions::choices(&kind.settings))
        } else {
            format!("{} with {}", kind.architecture, listed(&conditions::choices(&kind.settings)))
        }
    }

    /// Returns true for a single agent without settings, whose kind needs no name.
    fn is_alone(&self, row: usize) -> bool {
        self.summary.agents(row) == 1 && self.summary.kind(row).settings.is_empty()
    }

    /// Names a team that competes with the `advised` team: by its size, and by its kind if the kinds differ.
    pub(super) fn rival(&self, row: usize, advised: usize) -> String {
        let is_same_kind = self.kind(row) == self.kind(advised);
        if is_same_kind || self.is_alone(row) {
            self.size(row)
        } else {
            format!("{} with {}", self.size(row), self.kind(row))
        }
    }

    /// Names the `advised` team after its [`rival`](Self::rival), by what sets it apart: `4`, `self_claim`, or
    /// `4 with self_claim`.
    pub(super) fn outdone(&self, advised: usize, rival: usize) -> String {
        let agents = self.summary.agents(advised);
        let kind = self.kind(advised);

        if kind == self.kind(rival) || self.is_alone(advised) || self.is_alone(rival) {
            agents.to_string()
        } else if agents == self.summary.agents(rival) {
            kind
        } else {
            format!("{agents} with {kind}")
        }
    }
}

/// Starts a sentence with a clause that applies under some settings: `With 30s tasks, they reach 2.0x`.
pub(crate) fn under(settings: &[String], clause: &str) -> String {
    if settings.is_empty() {
        conditions::capitalised(clause)
    } else {
        format!("With {}, {clause}", conditions::phrase(settings))
    }
}
