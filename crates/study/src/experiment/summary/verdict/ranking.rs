//! The one ranking of the causes that hold back a curve.

use crate::engine::OrderBy;
use crate::experiment::causes::{CauseFinding, Diagnosis, NOTABLE, PairedEffect, RemedyGoal};
use crate::experiment::summary::verdict::team::JudgedTeam;

/// What holds back the largest team of a curve that finishes. Screens, figures, pages and `check` quote no other ranking.
#[derive(Clone)]
#[doc(hidden)]
pub struct CauseRanking {
    /// The row of the team.
    pub row: usize,
    pub agents: u32,
    /// The causes whose removal saves a notable share of the time, the largest first. It may be empty.
    pub causes: Vec<CauseFinding>,
    /// The effect of removing the first two causes at once. It is set if they hide each other, and they then come first
    /// even if neither saves much alone.
    pub together: Option<PairedEffect>,
    /// The study behind the ranking, which also has the small causes and those of cost.
    pub diagnosis: Diagnosis,
}

impl CauseRanking {
    pub(super) fn new(team: &JudgedTeam, diagnosis: Diagnosis) -> CauseRanking {
        let joint = if diagnosis.goal() == RemedyGoal::Time { diagnosis.joint.as_ref() } else { None };
        let is_joint = |finding: &CauseFinding| joint.is_some_and(|joint| joint.causes.contains(&finding.cause));

        let mut causes = diagnosis.findings.clone();
        causes.retain(|finding| is_joint(finding) || finding.effect.improves(RemedyGoal::Time, NOTABLE));
        causes.order_by(|a, b| {
            let larger_saving_first = b.effect.time.estimate.total_cmp(&a.effect.time.estimate);
            is_joint(b).cmp(&is_joint(a)).then(larger_saving_first)
        });

        let together = joint.map(|joint| joint.effect);
        CauseRanking { row: team.point, agents: team.agents, causes, together, diagnosis }
    }
}
