//! What a rehearsal reports to its caller. The caller puts it into words.

use super::combination::Combination;
use super::distrust::Distrust;
use super::proxy::Refusals;
use super::timekeeper::ClockRemark;
use crate::recorder::{Difference, HookReport, RecordedProgram};

pub enum Event<'a> {
    /// News of the run at this position, which is under way.
    Running(usize, &'a Combination, News),
    /// These come in the order of the combinations, whichever run has ended first.
    Finished(&'a Combination, Run),
    /// The virtual clock has proved wrong for this program. The finished runs are void, and all are made again.
    Restarted,
}

pub enum News {
    Started,
    /// The run has got this many replies so far.
    Answered(usize),
    /// A line of the program's output.
    Output(String),
    Clock(ClockRemark),
}

pub struct Run {
    pub outcome: Outcome,
    pub remarks: Vec<Remark>,
}

pub enum Outcome {
    Finished(Box<RecordedProgram>),
    Distrusted(Distrust),
    Interrupted,
}

impl Outcome {
    pub fn may_have_reached_provider(&self) -> bool {
        matches!(self, Outcome::Distrusted(reason) if reason.may_have_reached_provider())
    }
}

/// What else is worth knowing about a run.
pub enum Remark {
    Hooks(HookReport),
    /// The mean time of a call, and the one that the stand-in had planned.
    LateReplies {
        measured_s: f64,
        planned_s: f64,
    },
    /// If calls have escaped the hook, any of the hosts may be the model's.
    Refused {
        refusals: Refusals,
        has_escaped: bool,
    },
    /// The second run of a verification has given other calls, or no result.
    NotRepeated(Option<Difference>),
}
