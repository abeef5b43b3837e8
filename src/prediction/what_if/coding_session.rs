//! The session of a coding agent as tool-loop tasks, so that other teams pay the same overheads as in a forecast.

use serde_json::{Value, json};

use crate::team::tool_loop::{Context, ToolLoop};
use crate::trace::{Activity, RecordedWork, Tokens, Trace, TraceStep};

/// The calls of a session.
pub(super) struct CodingSession<'a> {
    trace: &'a Trace,
    calls: Vec<(&'a TraceStep, Tokens)>,
}

impl<'a> CodingSession<'a> {
    /// Returns `None` unless the trace records tool use and calls with input tokens, without rounds.
    pub(super) fn of(trace: &'a Trace) -> Option<CodingSession<'a>> {
        let calls = trace.steps.iter().filter(|step| is_call(step)).filter_map(|step| Some((step, step.tokens()?)));
        let calls: Vec<_> = calls.filter(|(_, tokens)| tokens.input() > 0).collect();
        let uses_tools = trace.steps.iter().any(|step| step.activity(&trace.names) == Activity::Tool);
        let is_free = !trace.header.barrier && trace.header.source.format != "simulation";
        (is_free && uses_tools && !calls.is_empty()).then_some(CodingSession { trace, calls })
    }

    /// Returns the `workload` of a scenario: each segment with its recorded time, calls and files.
    pub(super) fn workload(&self, work: &RecordedWork, task_spread: f64) -> Value {
        let tasks = work.tasks.iter().zip(&work.steps).map(|(task, steps)| {
            let calls = steps.iter().filter(|&&(index, _)| is_call(&self.trace.steps[index])).count();
            let seconds = task.recorded.map_or(0.0, |recorded| recorded.time.as_secs()).max(0.001);
            json!({
                "id": task.id, "time": format!("{seconds:.3}s"), "calls": calls.max(1),
                "depends_on": task.depends_on, "writes": task.writes,
            })
        });
        json!({ "tasks": tasks.collect::<Vec<_>>(), "uncertainty": { "job": 0, "task": task_spread } })
    }

    /// Returns a profile with which one agent in one context uses the recorded tokens.
    pub(super) fn profile(&self) -> Value {
        let (count, first, total) = (self.calls.len() as f64, self.calls[0].1, total_tokens(self.trace));
        let input = total.input() as f64;
        let largest = self.calls.iter().map(|(_, tokens)| tokens.input()).max().unwrap_or(0) as f64;
        let mut agent = ToolLoop { context: (first.input() as f64).min(input / count), ..ToolLoop::default() };
        agent.first_cached = first.cache_read as f64 / first.input() as f64;
        agent.compact_at = agent.compact_at.max(largest + 1.0).max(2.0 * input / count);
        let run = |agent: &ToolLoop| agent.run(self.calls.len() as u32, &mut Context::default());
        // Without compactions this growth gives the recorded input; the limit above leaves room for it.
        agent.growth = 2.0 * (input / count - agent.context) / (count - 1.0).max(1.0);
        let from_start = agent.context * agent.first_cached;
        let hits = (total.cache_read as f64 - from_start) / (run(&agent).cached - from_start).max(1.0);
        let seconds = self.calls.iter().map(|(step, _)| (step.end - step.start).as_secs()).sum::<f64>() / count;
        let output = total.output as f64 / count;
        let tool_loop = json!({
            "context": agent.context, "growth": agent.growth, "first_cached": agent.first_cached,
            "compact_at": 2.0 * agent.compact_at, "keep_context": 2.0 * agent.compact_at,
            "cache_miss": (1.0 - hits).clamp(0.0, 1.0),
            "uncached": total.fresh_input as f64 / (input - total.cache_read as f64).max(1.0),
            "output": output, "call_time": "0s", "tokens_per_second": output.max(1.0) / seconds.max(0.001),
        });
        json!({ "name": "recorded", "tool_loop": tool_loop })
    }
}

pub(super) fn total_tokens(trace: &Trace) -> Tokens {
    let mut total = Tokens::default();
    trace.steps.iter().filter_map(TraceStep::tokens).for_each(|tokens| total += tokens);
    total
}

fn is_call(step: &TraceStep) -> bool {
    step.is_call() && !step.is_side_call()
}
