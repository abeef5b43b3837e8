//! The trace-event format of Chrome and Perfetto: a thread for each agent, a bar for each step, a mark for each failure
//! and each incident, arrows for messages, and a thread for the rounds. One event per line makes traces comparable as
//! text.
//!
//! In an event, `ph` is the type (`X` a bar, `i` a mark, `M` metadata), and `ts` and `dur` are in microseconds. `pid`
//! and `tid` are the process and the thread, and `s` is the scope of a mark (`t` its thread, `p` the whole process).

use serde_json::{Map, Value, json};

use crate::engine::Time;
use crate::record::{
    ClassTimes, Entry, Log, Round, Service, Step, StepKind, TaskEvent, TaskEventKind, Wait, WaitCause, step_outcomes,
};
use crate::trace::RunFacts;
use crate::trace::export::chrome_events::{ChromeEvents, TEAM};
use crate::trace::export::chrome_tracks::separate_overlaps;
use crate::trace::run_classes;
use crate::trace::run_times::cause_name;

/// The first bytes of every file, by which brooks recognizes its own export.
pub(in crate::trace) const OPENING: &str = "{\"displayTimeUnit\":\"ms\",\"otherData\":";
/// What to do instead of reading such a file.
pub const NOT_READ: &str = "this is a trace for Perfetto or Chrome, which brooks writes but does not read; write the run \
                            with --trace-out NAME.steps.jsonl instead";

/// Id of the thread of the rounds. The threads of the agents follow from 1.
const ROUNDS: u32 = 0;

/// Returns true if brooks has written the file that starts with `head`.
pub fn is_own(head: &str) -> bool {
    head.starts_with(OPENING) && head.contains("\"producer\":\"brooks")
}

/// Formats a run as JSON for `chrome://tracing` or Perfetto. Equal logs give equal bytes.
pub fn write(run: &RunFacts, log: &Log) -> String {
    let mut events = thread_metadata(run);
    let mut event_writer = ChromeEvents::new(run, log);
    events.extend(event_writer.harness_thread_metadata());

    // The outcomes of tasks are logged before their step, so they are collected until the step follows.
    let mut outcomes: Vec<&'static str> = Vec::new();
    // For each step, how its time divides into classes such as work and rework.
    let mut class_times = step_outcomes(log).into_iter().map(|outcome| outcome.times);
    for entry in &log.entries {
        match entry {
            Entry::Task(event) => {
                if let TaskEventKind::Completed { .. } = event.kind {
                    outcomes.push("done");
                } else if let Some(failure) = failure_name(event.kind) {
                    outcomes.push(failure);
                    events.push(failure_mark(run, event, failure));
                }
            }
            Entry::Step(step) => {
                events.push(step_bar(run, step, &outcomes, class_times.next().unwrap_or_default()));
                outcomes.clear();
            }
            Entry::Round(round) => events.push(round_bar(round)),
            Entry::End(ending, at) => events.push(json!({
                "name": ending.name(), "ph": "i", "s": "p", "ts": at.as_us(), "pid": TEAM, "tid": ROUNDS
            })),
            // Events between two replies are not outcomes of the next reply.
            Entry::Start(_) => outcomes.clear(),
            Entry::Wait(wait) => events.push(wait_bar(run, wait)),
            Entry::Service(service) => {
                let unique_id = events.len();
                events.extend(service_bars(run, service, unique_id));
            }
            Entry::Incident(incident) => events.push(event_writer.incident(incident)),
            // If the log has the details of a message's delivery, `flight_events` draws the message below.
            Entry::Message(_) if log.has_details_of(entry) && event_writer.draws_arrows() => {}
            Entry::Message(message) => events.extend(event_writer.message(message)),
            Entry::Write(_) | Entry::Test(_) | Entry::Input(..) => {}
        }
    }
    events.extend(event_writer.flight_events(log));
    separate_overlaps(&mut events);
    format_document(run, &event_writer, &events)
}

/// Wraps the events, one per line, in the outer JSON object with the metadata of the run.
fn format_document(run: &RunFacts, event_writer: &ChromeEvents<'_>, events: &[Value]) -> String {
    let mut metadata = Map::new();
    metadata.insert("producer".to_owned(), concat!("brooks ", env!("CARGO_PKG_VERSION")).into());
    metadata.insert("architecture".to_owned(), run.architecture.as_str().into());
    metadata.extend(event_writer.missing_arrows_note());
    metadata.extend(run.labels.iter().map(|(name, value)| (name.clone(), Value::from(value.as_str()))));

    let mut text = String::from(OPENING);
    text.push_str(&Value::from(metadata).to_string());
    text.push_str(",\"traceEvents\":[\n");
    let lines: Vec<String> = events.iter().map(Value::to_string).collect();
    text.push_str(&lines.join(",\n"));
    text.push_str("\n]}\n");
    text
}

/// Returns the events that set the names and the order of the threads.
fn thread_metadata(run: &RunFacts) -> Vec<Value> {
    let mut events = vec![json!({
        "name": "process_name", "ph": "M", "pid": TEAM, "args": {"name": run.trace}
    })];
    let mut threads = Vec::new();
    if run.barrier {
        threads.push((ROUNDS, "rounds"));
    }
    for (index, agent) in run.facts.agents.iter().enumerate() {
        threads.push((index as u32 + 1, agent.name.as_str()));
    }

    for (thread, name) in threads {
        events.push(json!({
            "name": "thread_name", "ph": "M", "pid": TEAM, "tid": thread, "args": {"name": name}
        }));
        events.push(json!({
            "name": "thread_sort_index", "ph": "M", "pid": TEAM, "tid": thread, "args": {"sort_index": thread}
        }));
    }
    events
}

fn step_bar(run: &RunFacts, step: &Step, outcomes: &[&str], class_times: ClassTimes) -> Value {
    let activity = match step.kind {
        StepKind::Work => "work",
        StepKind::Assign => "hand out tasks",
        StepKind::Monitor => "look at the board",
        StepKind::Discuss => "discuss",
        StepKind::Review => "review",
        StepKind::Answer => "answer",
        StepKind::Merge => "merge",
        StepKind::Idle => "nothing to do",
        StepKind::Tool => "tool",
        StepKind::Wait => "wait",
    };

    let mut args = Map::new();
    let mut put = |key: &str, value: Value| args.insert(key.to_owned(), value);
    if let Some(task) = step.task {
        put("task", run.facts.task(task).into());
        put("tasks", step.tasks.into());
        put("outcome", if outcomes.is_empty() { "nothing".into() } else { outcomes.join(", ").into() });
    }
    if step.round > 0 {
        put("round", step.round.into());
    }
    put("input_tokens", step.input_tokens.into());
    put("output_tokens", step.output_tokens.into());
    if step.waited > Time::ZERO {
        put("wait_us", step.waited.as_us().into());
    }
    put("classes_us", run_classes::to_json(class_times));

    let name = step.task.map_or(activity, |task| run.facts.task(task));
    json!({
        "name": name, "cat": activity, "ph": "X", "ts": step.start.as_us(), "dur": (step.end - step.start).as_us(),
        "pid": TEAM, "tid": step.agent.get() + 1, "args": args
    })
}

fn round_bar(round: &Round) -> Value {
    json!({
        "name": format!("round {}", round.number), "cat": "round", "ph": "X", "ts": round.start.as_us(),
        "dur": (round.end - round.start).as_us(), "pid": TEAM, "tid": ROUNDS
    })
}

/// Bar of a wait, in the thread of its agent. A wait in a step lies inside the bar of the step.
fn wait_bar(run: &RunFacts, wait: &Wait) -> Value {
    let cause = cause_name(wait);
    let resource = if let WaitCause::Queue(resource) = wait.cause { run.facts.resource(resource) } else { None };
    let name = match resource {
        Some(resource) => format!("wait: {cause} {resource}"),
        None => format!("wait: {cause}"),
    };
    json!({
        "name": name, "cat": "wait",
        "ph": "X", "ts": wait.start.as_us(), "dur": (wait.end - wait.start).as_us(), "pid": TEAM,
        "tid": wait.agent.get() + 1
    })
}

/// Returns a bar for a service that blocks its step. Any other service gives two asynchronous events, which may overlap
/// steps.
fn service_bars(run: &RunFacts, service: &Service, id: usize) -> Vec<Value> {
    let name = run.facts.resource(service.resource).unwrap_or("service");
    let event = |phase: &str, at: Time| {
        json!({
            "name": name, "cat": "service", "ph": phase, "ts": at.as_us(), "pid": TEAM, "tid": service.agent.get() + 1
        })
    };
    if service.is_held {
        let mut held = event("X", service.start);
        held["dur"] = (service.end - service.start).as_us().into();
        return vec![held];
    }

    // `b` begins an asynchronous event and `e` ends it. The shared id pairs them.
    let mut begin = event("b", service.start);
    let mut end = event("e", service.end);
    begin["id"] = id.into();
    end["id"] = id.into();
    vec![begin, end]
}

fn failure_mark(run: &RunFacts, event: &TaskEvent, failure: &str) -> Value {
    json!({
        "name": failure, "cat": "trouble", "ph": "i", "s": "t", "ts": event.at.as_us(), "pid": TEAM,
        "tid": event.agent.get() + 1, "args": {"task": run.facts.task(event.task)}
    })
}

/// Returns the name of a failure; `None` for other events.
fn failure_name(kind: TaskEventKind) -> Option<&'static str> {
    match kind {
        TaskEventKind::LostClaim => Some("lost claim"),
        TaskEventKind::BlockedClaim => Some("blocked claim"),
        TaskEventKind::Rejected => Some("rejected"),
        TaskEventKind::Conflicted => Some("conflict"),
        TaskEventKind::Orphaned => Some("forgotten"),
        TaskEventKind::Reclaimed => Some("claim ran out"),
        TaskEventKind::Reopened { .. } => Some("reopened"),
        TaskEventKind::Overwritten { .. } => Some("overwritten"),
        TaskEventKind::Released { .. }
        | TaskEventKind::Assigned
        | TaskEventKind::Claimed
        | TaskEventKind::Completed { .. }
        | TaskEventKind::Restored { .. }
        | TaskEventKind::ConflictMissed => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::{Facts, fixture};
    use crate::team::AgentId;

    #[test]
    fn run_is_exported_as_threads_bars_and_marks() {
        let trace = RunFacts { trace: "t".to_owned(), barrier: true, facts: fixture::facts(), ..RunFacts::default() };
        let text = write(&trace, &fixture::log());
        let document: Value = serde_json::from_str(&text).expect("JSON");
        let events = document["traceEvents"].as_array().expect("a list");
        let count = |phase: &str| events.iter().filter(|event| event["ph"] == phase).count();
        // Three threads with name and place, and the process; six steps, four waits and three rounds; three marks and
        // the end.
        assert_eq!((count("M"), count("X"), count("i")), (7, 13, 4));
        assert!(
            text.contains(
                r#"{"name":"wait: barrier","cat":"wait","ph":"X","ts":9000000,"dur":3400000,"pid":1,"tid":1}"#
            )
        );
        assert!(text.contains(
            r#"{"name":"lost claim","cat":"trouble","ph":"i","s":"t","ts":12400000,"pid":1,"tid":2,"args":{"task":"parse"}}"#
        ));
        assert!(text.contains(
            r#"{"name":"parse","cat":"work","ph":"X","ts":0,"dur":12400000,"pid":1,"tid":2,"args":{"task":"parse","tasks":1,"outcome":"lost claim","round":1,"input_tokens":2000,"output_tokens":100,"classes_us":{"duplicated":12400000}}}"#
        ));
    }

    #[test]
    fn a_service_is_exported_as_a_bar_if_it_blocks_and_as_async_events_otherwise() {
        let facts = Facts { resources: vec!["tests".to_owned()], ..fixture::facts() };
        let trace = RunFacts { facts, ..RunFacts::default() };
        let us = Time::from_us;
        let service = |is_held| {
            Entry::Service(Service { agent: AgentId::new(0), resource: 0, start: us(3), end: us(8), is_held })
        };
        let wait = Wait { agent: AgentId::new(0), cause: WaitCause::Queue(0), start: us(1), end: us(3) };
        let mut log = Log::default();
        log.entries = vec![Entry::Wait(wait), service(true), service(false)];
        let text = write(&trace, &log);
        for expected in [
            r#"{"name":"wait: queue tests","cat":"wait","ph":"X","ts":1,"dur":2,"pid":1,"tid":1}"#,
            r#"{"name":"tests","cat":"service","ph":"X","ts":3,"pid":1,"tid":1,"dur":5}"#,
            r#"{"name":"tests","cat":"service","ph":"b","ts":3,"pid":1,"tid":1,"id":"#,
            r#"{"name":"tests","cat":"service","ph":"e","ts":8,"pid":1,"tid":1,"id":"#,
        ] {
            assert!(text.contains(expected), "{expected}: {text}");
        }
    }
}
