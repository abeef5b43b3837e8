//! The result of a study of causes.

use crate::experiment::causes::switches::Cause;
use crate::experiment::causes::trial::{PairedEffect, RemedyGoal, Trial, TrialRun};
use crate::problem::Note;
use crate::scenario::NamedStep;

/// The smallest gain that is worth reporting.
pub const NOTABLE: f64 = 0.05;
/// If less than this share of the runs finishes, causes are ranked by completion instead of time.
const RELIABLE_SHARE: f64 = 0.9;
/// The smallest saving of cost that is worth reporting.
pub const NOTABLE_SAVING: f64 = 2.0 * NOTABLE;
/// A smaller effect counts as no change.
pub const NO_CHANGE: f64 = 0.015;

/// What holds one team back, and what helps.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about the study")]
pub struct Diagnosis {
    /// The runs of the team as it is; 0 if it is too large to be studied.
    pub runs: usize,
    pub completed: usize,
    /// True if the runs take so long to simulate that only the shared limits were switched off.
    pub is_partial: bool,
    /// True if several runs fail, and none of them finishes when any single cause is switched off.
    pub fails_regardless: bool,
    /// The failed runs were repeated with this cause switched off, and all of them then finished.
    pub likely_failure: Option<Cause>,
    /// The mean time of the runs that finish.
    pub seconds: f64,
    /// Without prices, the cost is the number of tokens.
    pub has_prices: bool,
    /// If tasks or requests arrive during the run, the time is their response time.
    pub has_arrivals: bool,
    /// The causes with a measurable effect, the largest first.
    pub findings: Vec<CauseFinding>,
    /// The two largest causes, if they hide each other.
    pub joint: Option<JointCause>,
    /// For a workflow, the effect of halving the time of each role and tool, the largest first.
    pub roles: Vec<(NamedStep, PairedEffect)>,
    /// The task that is worth dividing into two halves that run at the same time.
    pub split: Option<(String, PairedEffect)>,
    /// Set if the team cannot keep up with its stream, or if a stated count hides a slower steady state.
    pub stream: Option<Note>,
    /// Set if the team cannot keep up: `Ok` with a team size that does, or else `Err` with the largest size tried.
    pub enough_agents: Option<Result<u32, u32>>,
}

/// A cause, and the effect of switching it off.
#[derive(Clone, Debug)]
pub struct CauseFinding {
    pub cause: Cause,
    pub effect: PairedEffect,
    /// At most one for each goal.
    pub remedies: Vec<Remedy>,
    /// The team's runs without the cause, from the first replication on. The speedup without the cause reuses them.
    pub(super) runs: Vec<TrialRun>,
}

/// Two causes that hide each other, and the effect of switching both off.
#[derive(Clone, Debug)]
pub struct JointCause {
    pub causes: [Cause; 2],
    pub effect: PairedEffect,
}

/// A change that was simulated and helped.
#[derive(Clone, Debug)]
pub struct Remedy {
    pub goal: RemedyGoal,
    /// Values of `--set`.
    pub set: Vec<String>,
    /// The words of a command that apply these settings.
    pub arguments: Vec<String>,
    pub effect: PairedEffect,
}

impl Diagnosis {
    pub(super) fn new(team: &Trial) -> Diagnosis {
        Diagnosis {
            runs: 0,
            completed: 0,
            is_partial: false,
            fails_regardless: false,
            likely_failure: None,
            seconds: 0.0,
            has_prices: team.has_prices(),
            has_arrivals: team.has_arrivals,
            findings: Vec::new(),
            joint: None,
            roles: Vec::new(),
            split: None,
            stream: None,
            enough_agents: None,
        }
    }

    /// Returns true if the study would have found this cause.
    pub fn has_measured(&self, cause: &Cause) -> bool {
        !self.is_partial || cause.is_shared_limit()
    }

    /// Returns what the causes are ranked by.
    pub fn goal(&self) -> RemedyGoal {
        if (self.completed as f64) < RELIABLE_SHARE * self.runs as f64 {
            RemedyGoal::Completion
        } else {
            RemedyGoal::Time
        }
    }

    /// Returns the causes that matter for [`Diagnosis::goal`], the largest first, with their indices.
    pub fn main_causes(&self) -> impl Iterator<Item = (usize, &CauseFinding)> {
        // The two causes of a joint cause come first, and count even if neither has a notable effect alone.
        let joint_count = if self.joint.is_some() { 2 } else { 0 };
        let findings = self.findings.iter().enumerate();
        findings.filter(move |(index, finding)| *index < joint_count || finding.effect.improves(self.goal(), NOTABLE))
    }

    /// Returns the largest cause of cost or of lost quality, if it is notable, with its index. An inherent cause, which
    /// an agent has even when working alone, is returned only if no other cause is notable.
    pub fn largest(&self, goal: RemedyGoal) -> Option<(usize, &CauseFinding)> {
        let least = if goal == RemedyGoal::Cost { NOTABLE_SAVING } else { NOTABLE };
        let notable = self.findings.iter().enumerate().filter(|(_, finding)| finding.effect.improves(goal, least));
        notable.min_by(|(_, a), (_, b)| {
            let inherent_last = a.cause.is_inherent().cmp(&b.cause.is_inherent());
            inherent_last.then(b.effect.on(goal).estimate.total_cmp(&a.effect.on(goal).estimate))
        })
    }
}
