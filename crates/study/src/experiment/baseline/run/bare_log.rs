//! Decides whether a log without task ids is checked as one run.

use super::record::RunRecord;
use crate::engine::Time;
use crate::trace::Trace;
use crate::trace::model::Operation;

/// The calls of one worker may overlap by this time, because logged times are rounded.
const ROUNDING: Time = Time::from_us(20_000);

/// Returns true if a log without request ids can be checked as one job: it has many calls and no tools, and its agents,
/// if any, are workers rather than the roles of an application.
pub fn looks_like_one_job(trace: &Trace) -> bool {
    let has_tools = trace.steps.iter().any(|step| step.operation == Operation::ExecuteTool);
    if has_tools || trace.steps.len() < RunRecord::FEWEST_TASKS {
        return false;
    }
    let agents = trace.header.agents.len();
    if agents == 1 {
        return true;
    }

    // Each worker makes one call at a time, and at some moment all of them are busy.
    let mut busy_until = vec![Time::ZERO; agents];
    let mut were_all_busy = false;
    for step in &trace.steps {
        match busy_until.get_mut(step.agent.index()) {
            Some(end) if *end <= step.start + ROUNDING => *end = step.end,
            _ => return false,
        }
        were_all_busy = were_all_busy || busy_until.iter().all(|end| *end > step.start + ROUNDING);
    }
    were_all_busy
}

/// Returns true if a single request holds a whole batch: it has many calls, and it is not the loop of
/// one agent, in which calls and tools take turns.
pub fn holds_batch(trace: &Trace) -> bool {
    let calls: Vec<_> = trace.steps.iter().filter(|step| step.is_call()).collect();
    let has_tools = trace.steps.iter().any(|step| step.operation == Operation::ExecuteTool);
    let have_overlap = calls.windows(2).any(|pair| pair[1].start + ROUNDING < pair[0].end);
    calls.len() >= RunRecord::FEWEST_TASKS && (have_overlap || !has_tools)
}
