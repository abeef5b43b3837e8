//! What a rehearsal reports to its caller. The caller puts it into words.

use std::collections::BTreeSet;
use std::path::PathBuf;

use super::combination::Combination;
use super::distrust::Distrust;
use super::observation::Observation;
use super::proxy::Refusals;
use super::timekeeper::ClockRemark;
use crate::recorder::{Difference, HookReport, RecordedProgram};

/// Replies are late if they take this share longer than planned, and this many seconds longer on average.
const LATE_SHARE: f64 = 0.15;
const LATE_SECONDS: f64 = 0.1;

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
    /// The run has ended, and an extra one at this size looks for signs that the replies steer the program.
    Probing(u32),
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
    /// The program could not write to these paths outside its copy, and has gone on.
    RefusedWrites(BTreeSet<PathBuf>),
    /// The second run of a verification has given other calls, or no result.
    NotRepeated(Option<Difference>),
    /// Each finished trial has one. Under a fault, a run that fails or stalls counts as finished.
    Observed(Box<Observation>),
}

/// Compares the summed times of the calls with those that the stand-in had planned.
pub(super) fn late_replies(calls: usize, planned: f64, measured: f64) -> Option<Remark> {
    let count = calls as f64;
    let is_late = calls > 0 && measured - planned > (LATE_SHARE * planned).max(LATE_SECONDS * count);
    is_late.then(|| Remark::LateReplies { measured_s: measured / count, planned_s: planned / count })
}

#[cfg(test)]
mod tests {
    use super::late_replies;

    #[test]
    fn replies_are_late_only_beyond_both_limits() {
        for (planned, measured, is_late) in [(10.0, 12.0, true), (10.0, 11.2, false), (1.0, 1.9, false)] {
            assert_eq!(late_replies(10, planned, measured).is_some(), is_late, "{planned} {measured}");
        }
    }
}
