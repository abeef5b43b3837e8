//! The lines of a narrative that follows the requests of a workflow, in which nobody claims or commits tasks.

use crate::engine::Time;
use crate::record::{
    Ending, Entry, Facts, LaneSubject, RequestEnding, TaskEvent, TaskEventKind, TaskMeaning, WorkflowLanes,
};
use crate::team::AgentId;

/// The narration of an entry.
pub(super) enum RequestLine {
    /// What a role or a request does.
    Action(Time, AgentId, String),
    /// A line about the run as a whole.
    Ending(Time, &'static str),
    Silent,
}

/// Returns the narration of an entry, or `None` if the entry is narrated as in a team's run.
pub(super) fn request_line(facts: &Facts, lanes: &WorkflowLanes, entry: &Entry) -> Option<RequestLine> {
    match *entry {
        Entry::Start(start) => {
            let task = start.task?;
            let verb = match lanes.meaning(task) {
                TaskMeaning::Step => "starts",
                TaskMeaning::QueuedStep => "queues for",
                TaskMeaning::Bookkeeping | TaskMeaning::End(..) => return Some(RequestLine::Silent),
            };
            Some(RequestLine::Action(start.at, start.agent, format!("{verb} \"{}\"", facts.task(task))))
        }
        Entry::Task(event) => match event.kind {
            TaskEventKind::Claimed => Some(RequestLine::Silent),
            TaskEventKind::Completed { right } => Some(completion(facts, lanes, &event, right)),
            _ => None,
        },
        // The outcome of a step, or the incident that ended it, already has a line.
        Entry::Step(step) if !step.is_cut => Some(RequestLine::Silent),
        Entry::End(ending, at) => Some(RequestLine::Ending(at, last_words(lanes, ending)?)),
        _ => None,
    }
}

fn completion(facts: &Facts, lanes: &WorkflowLanes, event: &TaskEvent, is_right: bool) -> RequestLine {
    let phrase = match lanes.meaning(event.task) {
        TaskMeaning::Step | TaskMeaning::QueuedStep if is_right => format!("finishes \"{}\"", facts.task(event.task)),
        TaskMeaning::Step | TaskMeaning::QueuedStep => {
            format!("finishes \"{}\" with a wrong result", facts.task(event.task))
        }
        TaskMeaning::End(ending, time) if lanes.subject == LaneSubject::Request => match ending {
            RequestEnding::Answered => format!("is answered after {time}"),
            RequestEnding::Capped => format!("is answered after {time}, but a loop reached its cap"),
            RequestEnding::Failed => format!("has failed after {time}"),
        },
        TaskMeaning::End(RequestEnding::Capped, _) => return RequestLine::Ending(event.at, "a loop reached its cap"),
        TaskMeaning::End(..) | TaskMeaning::Bookkeeping => return RequestLine::Silent,
    };
    RequestLine::Action(event.at, event.agent, phrase)
}

fn last_words(lanes: &WorkflowLanes, ending: Ending) -> Option<&'static str> {
    match (lanes.subject, ending) {
        (LaneSubject::Role, _) if lanes.has_failed_request => Some("the request has failed"),
        (LaneSubject::Role, Ending::Completed) => Some("the request is answered"),
        (LaneSubject::Request, Ending::Completed) => Some("all requests have ended"),
        _ => None,
    }
}
