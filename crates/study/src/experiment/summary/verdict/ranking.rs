//! The ranking of the causes that hold back a curve.

use crate::experiment::causes::{Cause, CauseFinding, Diagnosis, NOTABLE, PairedEffect, RemedyGoal};
use crate::experiment::summary::verdict::team::JudgedTeam;
use crate::scaling::Interval;

/// What holds back one team of a curve: the largest team that finishes, or the advised one.
#[derive(Clone)]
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
    pub(in crate::experiment::summary) fn new(team: &JudgedTeam, diagnosis: Diagnosis) -> CauseRanking {
        CauseRanking::of_row(team.point, team.agents, diagnosis)
    }

    pub(crate) fn of_row(row: usize, agents: u32, diagnosis: Diagnosis) -> CauseRanking {
        let joint = if diagnosis.goal() == RemedyGoal::Time { diagnosis.joint.as_ref() } else { None };
        let is_joint = |finding: &CauseFinding| joint.is_some_and(|joint| joint.causes.contains(&finding.cause));

        let mut causes = diagnosis.findings.clone();
        causes.retain(|finding| is_joint(finding) || finding.effect.improves(RemedyGoal::Time, NOTABLE));
        causes.sort_by(|a, b| {
            let larger_saving_first = b.effect.time.estimate.total_cmp(&a.effect.time.estimate);
            is_joint(b).cmp(&is_joint(a)).then(larger_saving_first)
        });

        let together = joint.map(|joint| joint.effect);
        CauseRanking { row, agents, causes, together, diagnosis }
    }

    /// Keeps only the cause that best explains why the team takes `slowdown` times as long as `before`. Returns `None`
    /// unless the share of some cause has grown notably, and by more than chance.
    ///
    /// One cause can inflate another, as conflicts do to variable task times. The one to blame is that without which
    /// both versions would take most nearly the same time.
    pub(crate) fn grown_since(mut self, before: &CauseRanking, slowdown: f64) -> Option<CauseRanking> {
        if before.diagnosis.is_partial {
            self.causes.retain(|finding| before.diagnosis.has_measured(&finding.cause));
            self.together = None;
        }

        // Neither of two causes that hide each other saves much alone, so they are judged together.
        if let Some(together) = self.together {
            let pair = &self.causes[..self.causes.len().min(2)];
            let alone = pair.iter().map(|finding| before.saving_of(&finding.cause));
            let former = alone.chain(before.together.map(|effect| effect.time));
            if has_grown(former.max_by(|a, b| a.estimate.total_cmp(&b.estimate))?, together.time) {
                self.causes.truncate(2);
                return Some(self);
            }
            self.together = None;
        }

        let mut suspects = Vec::new();
        for finding in &self.causes {
            let former = before.saving_of(&finding.cause);
            if has_grown(former, finding.effect.time) {
                let unexplained = slowdown * (1.0 - finding.effect.time.estimate) - (1.0 - former.estimate);
                suspects.push((finding, unexplained.abs()));
            }
        }
        let (finding, _) = suspects.into_iter().min_by(|(_, a), (_, b)| a.total_cmp(b))?;
        self.causes = vec![finding.clone()];
        Some(self)
    }

    /// Returns the share of the time that removing a cause would save. A cause that was not found saves nothing.
    fn saving_of(&self, cause: &Cause) -> Interval {
        let finding = self.diagnosis.findings.iter().find(|finding| finding.cause == *cause);
        finding.map_or(Interval { estimate: 0.0, half_width: 0.0 }, |finding| finding.effect.time)
    }
}

/// Returns true if the rise of a saved share is notable and exceeds its margin of error.
fn has_grown(before: Interval, now: Interval) -> bool {
    let rise = now.estimate - before.estimate;
    let margin = (before.half_width * before.half_width + now.half_width * now.half_width).sqrt();
    rise >= NOTABLE && rise > margin
}
