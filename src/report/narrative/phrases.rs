//! Phrases for what an agent does or waits for, as parts of a sentence about that agent.

use crate::engine::Time;
use crate::record::{Facts, Log, Start, StepKind, Wait, WaitCause};
use crate::report::wording::time_uses::{awaited_slot, queue_name};

/// Returns the activity that begins with a step, after the name of its agent.
pub(in crate::report) fn activity(facts: &Facts, start: &Start) -> String {
    let of_task = |verb: &str, otherwise: &str| match start.task.or(start.about) {
        Some(task) => format!("{verb} \"{}\"", facts.task(task)),
        None => format!("{verb}{otherwise}"),
    };

    match start.kind {
        StepKind::Work => of_task("starts", ""),
        StepKind::Assign => "begins to hand out tasks".to_owned(),
        StepKind::Monitor => "looks at the board".to_owned(),
        StepKind::Discuss => "reads its messages".to_owned(),
        StepKind::Review => of_task("reviews", " the work"),
        StepKind::Answer => format!("{} as well", of_task("answers", " the task of another agent")),
        StepKind::Merge => of_task("merges", " a branch"),
        StepKind::Idle => "is called and has nothing to do".to_owned(),
        StepKind::Tool => "runs a tool".to_owned(),
        StepKind::Wait => "waits".to_owned(),
    }
}

/// Returns the cause of a wait, after the verb.
pub(in crate::report) fn cause_of_wait(facts: &Facts, wait: &Wait) -> String {
    if let Some(slot) = awaited_slot(wait.cause) {
        return slot.to_owned();
    }

    match wait.cause {
        WaitCause::Dependencies => "for dependencies".to_owned(),
        WaitCause::Lead => "for the lead".to_owned(),
        WaitCause::Lock => "for a lock".to_owned(),
        WaitCause::Queue(resource) => {
            facts.resource(resource).map_or("in a queue".to_owned(), |name| format!("in the {}", queue_name(name)))
        }
        WaitCause::Barrier => "for the end of the round".to_owned(),
        WaitCause::Messages => "for a message".to_owned(),
        WaitCause::Quota => "for the quota to reset".to_owned(),
        WaitCause::Backoff => "for a rate limit or a retry".to_owned(),
        WaitCause::Down => "after a crash".to_owned(),
        WaitCause::Nothing => "with nothing to do".to_owned(),
    }
}

/// Formats a time. In an untimed log, the microseconds are the number of the event.
pub(in crate::report) fn format_moment(log: &Log, at: Time) -> String {
    if log.is_untimed() { format!("event {}", at.as_us()) } else { at.to_string() }
}
