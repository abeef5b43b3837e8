//! Model calls that stay open while their tools run, and tools that only wait for a subagent.
//!
//! In some recordings, an agent starts a tool before its model call has ended. The call is then said to *pause*. As in
//! the workflow's graph, the time of the pause belongs to the tools and not to the model.

use std::borrow::Cow;
use std::collections::BTreeMap;

use crate::engine::Time;
use crate::trace::workflow::{StepOrdering, Workflow, delegating_tools, is_workflow};
use crate::trace::{Operation, Trace, TraceStep};

/// Returns the start and the length of the pause in each call that has one, by the index of the call's step.
pub(super) fn tool_pauses(trace: &Trace) -> BTreeMap<usize, (Time, Time)> {
    let tools = trace.steps.iter().filter(|step| step.operation == Operation::ExecuteTool);
    let mut starts: Vec<(usize, Time)> = tools.map(|tool| (tool.agent.index(), tool.start)).collect();
    starts.sort_unstable();

    let mut pauses = BTreeMap::new();
    if !is_workflow(trace) || trace.steps.iter().all(|step| first_tool_start(&starts, step).is_none()) {
        return pauses;
    }
    let Some(graph) = Workflow::of(trace, StepOrdering::Likely) else { return pauses };

    for step in graph.tasks.iter().flat_map(|task| task.steps.iter()).filter(|step| step.is_call) {
        let Some(call) = trace.steps.get(step.source) else { continue };
        let Some(start) = first_tool_start(&starts, call) else { continue };
        // The graph's time for the call excludes its tools, so the rest of the recorded time is the pause.
        if call.start + step.time < call.end {
            let length = call.end - call.start - step.time;
            pauses.insert(step.source, (start, length.min(call.end - start)));
        }
    }
    pauses
}

/// Returns the time at which the agent starts its first tool during `call`. `starts` has the agent and the start of
/// every tool, sorted.
fn first_tool_start(starts: &[(usize, Time)], call: &TraceStep) -> Option<Time> {
    let next = starts.partition_point(|&tool| tool < (call.agent.index(), call.start));
    let &(agent, start) = starts.get(next)?;
    (call.is_call() && agent == call.agent.index() && start < call.end).then_some(start)
}

/// Returns the trace with the pauses taken out of its calls, and with waits in place of the tools' time in subagents.
pub(super) fn with_true_activities(trace: &Trace) -> Cow<'_, Trace> {
    let mut corrected = Cow::Borrowed(trace);
    for (index, (start, length)) in tool_pauses(trace) {
        interrupt(corrected.to_mut(), index, start, start + length);
    }

    let has_tools = trace.steps.iter().any(|step| step.operation == Operation::ExecuteTool);
    if has_tools && trace.header.agents.len() > 1 && is_workflow(trace) {
        for (index, (start, end)) in delegating_tools(trace) {
            let tool = &trace.steps[index];
            let start = start.clamp(tool.start, tool.end);
            let end = end.clamp(start, tool.end);
            let wait = TraceStep { operation: Operation::AgentWait, start, end, ..tool.clone() };
            interrupt(corrected.to_mut(), index, start, end);
            corrected.to_mut().steps.push(wait);
        }
    }
    corrected
}

/// Splits a step into its part before `start` and its part after `end`.
fn interrupt(trace: &mut Trace, index: usize, start: Time, end: Time) {
    let rest = TraceStep { start: end, ..trace.steps[index].clone() };
    trace.steps[index].end = start;
    trace.steps.push(rest);
}
