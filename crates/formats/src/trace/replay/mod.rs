//! Replay of a recorded run by the engine. Its steps become events; the recorded barriers, blocking tests, gaps and
//! dependencies determine their times. Observers receive the same entries as from a simulated run.

mod counts;
mod effects;
mod free;
mod result;
mod rounds;
mod self_time;

pub use counts::{Counted, Counts};
pub use effects::event_kind;
pub(crate) use effects::spent;
pub use result::{AgentTime, Replay, RoundTime};
pub(crate) use self_time::self_times;

use crate::engine::Time;
use crate::problem::one_line;
use crate::record::{AgentFacts, Ending, Facts, IncidentKind, Metrics, Observer, Stats, TaskFacts, WorkflowTotals};
use crate::team::Prices;
use crate::trace::RunFacts;
use crate::trace::call_totals::CallTotals;
use crate::trace::model::{TaskNoteKind, Trace};
use crate::trace::run_events::PendingEvents;
use crate::trace::run_times::workflow_quality;
use crate::trace::workflow::time_around_steps;
use crate::workload::TaskId;

/// Replays a trace. The observer receives every entry.
///
/// ```
/// use brooks_sim::record::Log;
/// use brooks_formats::trace::{native, replay};
///
/// let text = include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/../../traces/self-claim.steps.jsonl"));
/// let trace = native::read("self-claim", text.as_bytes()).next().unwrap()?;
/// let mut log = Log::default();
/// let replay = replay::replay(&trace, &mut log);
/// assert_eq!(replay.recorded, Some(replay.replayed));
/// assert!(replay.counts_equal());
/// # Ok::<(), brooks_base::problem::Problems>(())
/// ```
pub fn replay<O: Observer>(trace: &Trace, observer: &mut O) -> Replay {
    let mut stats = Stats::new(Prices::default());
    let mut counts = Counts::default();
    let mut replay = Replay::default();

    {
        // A pair of observers is an observer too, so every entry reaches the statistics, the counts and the caller.
        let mut observers = (&mut (&mut stats, &mut counts), observer);
        observers.begin(trace.header.agents.len(), trace.header.tasks.len(), trace.names.len());
        let mut pending = PendingEvents::new(trace);
        effects::arrivals(trace, &mut observers);
        replay.replayed = if trace.header.barrier {
            rounds::replay(trace, &mut pending, &mut observers, &mut replay)
        } else {
            free::replay(trace, &mut pending, &mut observers, &mut replay)
        };
        pending.emit_before(Time::MAX, &mut observers);
        // A simulated run can outlast its steps, for example while its replicas converge.
        let end_of_waits = effects::emit_final_waits_and_services(trace, &mut observers);
        replay.replayed = replay.replayed.max(end_of_waits);
        if trace.has_workflow_lanes() {
            // The tasks are steps of requests, which the statistics must not take for the requests of a stream.
            let ((stats, _), _) = &mut observers;
            stats.workflow(&WorkflowTotals::default());
        }
        observers.end(ending(trace), replay.replayed);
    }

    replay.recorded = trace.total("duration_us").map(Time::from_us_f64);
    replay.metrics = stats.metrics();
    count_recorded_calls(trace, &mut replay.metrics);
    leave_out_skipped_steps(trace, &mut replay.metrics);
    if let Some(quality) = workflow_quality(&trace.header.extra) {
        replay.metrics.quality = quality;
    }
    replay.counted = counts.beside(trace, &replay.metrics);
    replay.fill_waiting_times(trace);

    // The outermost span of a request can begin before the first step, and end after the last step.
    let (before, after) = time_around_steps(trace);
    let outside = before + after;
    replay.replayed += outside;
    replay.recorded = replay.recorded.map(|steps| steps + outside);
    replay
}

/// Takes the calls and tokens from the trace, because no entry of a replay shows a recorded error or an embedding.
fn count_recorded_calls(trace: &Trace, metrics: &mut Metrics) {
    let totals = CallTotals::new(trace);
    metrics.llm_calls = totals.calls as u32;
    metrics.input_tokens = totals.input_tokens;
    let without_incident = (totals.failed_calls as u32).saturating_sub(metrics.failed_calls());
    metrics.incidents.add_many(IncidentKind::CallFailed, without_incident);
}

/// Takes the quality and the response time of a workflow's trace over the steps that have an answer. The others are
/// lost races, unused fallbacks, the joins between them, and the steps that a failed request did not finish.
fn leave_out_skipped_steps(trace: &Trace, metrics: &mut Metrics) {
    if !trace.has_workflow_lanes() || ending(trace) != Ending::Completed {
        return;
    }

    let tasks = &trace.header.tasks;
    let mut response_times = vec![None; tasks.len()];
    for step in &trace.steps {
        let completions = step.events.iter().filter(|note| note.event == TaskNoteKind::Complete);
        for index in completions.filter_map(|note| note.task).map(TaskId::index) {
            if let Some(task) = tasks.get(index) {
                response_times[index] = response_times[index].max(Some(step.end - task.release()));
            }
        }
    }

    let answered = response_times.iter().flatten().count();
    if answered == tasks.len() {
        return;
    }
    let total_seconds: f64 = response_times.iter().flatten().map(|time| time.as_secs()).sum();
    metrics.response_s = total_seconds / answered.max(1) as f64;
    if answered > 0 {
        metrics.quality /= answered as f64 / tasks.len() as f64;
    }
}

/// Returns the ending of the recorded run: completed, unless it has another outcome.
fn ending(trace: &Trace) -> Ending {
    let Some(outcome) = &trace.header.outcome else { return Ending::Completed };
    match outcome.reason.as_deref() {
        Some("stalled") => Ending::Stalled,
        Some("out_of_time") => Ending::OutOfTime,
        _ if outcome.success == Some(false) => Ending::OutOfTime,
        _ => Ending::Completed,
    }
}

/// Returns the facts that accompany the log of a replayed run: its name, architecture, labels, agents and tasks.
pub fn run_facts(trace: &Trace) -> RunFacts {
    let labels = trace.header.labels.keys().filter_map(|name| Some((name.clone(), trace.label(name)?)));
    RunFacts {
        trace: trace.header.trace.clone(),
        architecture: trace.header.architecture.clone().unwrap_or_default(),
        barrier: trace.header.barrier,
        labels: labels.collect(),
        facts: facts(trace),
    }
}

/// Returns the agents, tasks, artifacts and resources that the ids in a replayed log refer to.
pub fn facts(trace: &Trace) -> Facts {
    let task_id = |id: &String| trace.header.tasks.iter().position(|task| task.id == *id).map(TaskId::at);
    let agents =
        trace.header.agents.iter().map(|agent| AgentFacts::new(&agent.name, agent.role.as_deref() == Some("lead")));
    let tasks = trace.header.tasks.iter().map(|task| TaskFacts {
        name: one_line(&task.id).into_owned(),
        depends_on: task.depends_on.iter().filter_map(task_id).collect(),
        weight: task.weight.unwrap_or(1.0),
        release: task.release(),
        ..TaskFacts::default()
    });

    Facts {
        agents: agents.collect(),
        tasks: tasks.collect(),
        artifacts: trace.names.iter().map(|name| one_line(name).into_owned()).collect(),
        resources: trace.resources().iter().map(|name| one_line(name).into_owned()).collect(),
    }
}
