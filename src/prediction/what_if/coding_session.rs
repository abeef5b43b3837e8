//! The session of a coding agent as tool-loop tasks, so that other teams pay the same overheads as in a forecast.

use serde_json::{Value, json};

use crate::prediction::calibration::tool_loop::LoggedSession;
use crate::team::tool_loop::{LoopContext, ToolLoop};
use crate::trace::{RecordedWork, TokenUsage, Trace, TraceStep};

/// The calls of a session.
pub(super) struct CodingSession<'a> {
    trace: &'a Trace,
    calls: Vec<(&'a TraceStep, TokenUsage)>,
}

impl<'a> CodingSession<'a> {
    /// Returns `None` unless the trace records tool use and calls with input tokens, without rounds.
    pub(super) fn of(trace: &'a Trace) -> Option<CodingSession<'a>> {
        let calls = trace.steps.iter().filter(|step| is_call(step)).filter_map(|step| Some((step, step.tokens()?)));
        let calls: Vec<_> = calls.filter(|(_, tokens)| tokens.input() > 0).collect();
        let is_free = !trace.header.barrier && trace.header.source.format != "simulation";
        (is_free && LoggedSession::is_tool_loop(trace) && !calls.is_empty()).then_some(CodingSession { trace, calls })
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
        let mut agent = ToolLoop { context: (first.input() as f64).min(input / count), ..ToolLoop::default() };
        agent.first_cached = first.cache_read as f64 / first.input() as f64;
        let (mean, sizes) = (input / count, self.calls.iter().map(|(_, tokens)| tokens.input() as f64));
        let added = sizes.clone().zip(sizes.skip(1)).map(|(before, after)| (after - before).max(0.0)).sum::<f64>();
        // The context rises from its first size to a peak, such that its mean is the recorded one. A session that was
        // compacted or had subagents does so several times. The recorded time and output include the compactions.
        let rise = 2.0 * (mean - agent.context);
        let cycles = (added / rise.max(1.0)).floor().clamp(1.0, (count / 20.0).floor().max(1.0));
        agent.growth = rise / (count / cycles - 1.0).max(1.0);
        let peak = agent.context + rise + agent.growth / 2.0 + 1.0;
        agent.compact_at = if cycles > 1.0 { peak } else { agent.compact_at.max(2.0 * peak) };
        agent.compact_to = agent.context;
        let cached = agent.run(self.calls.len() as u32, &mut LoopContext::default()).cached;
        let from_start = agent.context * agent.first_cached;
        let hits = (total.cache_read as f64 - from_start) / (cached - from_start).max(1.0);
        let seconds = self.calls.iter().map(|(step, _)| (step.end - step.start).as_secs()).sum::<f64>() / count;
        let output = total.output as f64 / count;
        let tool_loop = json!({
            "context": agent.context, "growth": agent.growth, "first_cached": agent.first_cached,
            "compact_at": agent.compact_at, "compact_to": agent.compact_to, "compact_output": 0,
            "keep_context": 2.0 * agent.compact_at,
            "cache_miss": (1.0 - hits).clamp(0.0, 1.0),
            "uncached": total.fresh_input as f64 / (input - total.cache_read as f64).max(1.0),
            "output": output, "call_time": "0s", "tokens_per_second": output.max(1.0) / seconds.max(0.001),
        });
        json!({ "name": "recorded", "tool_loop": tool_loop })
    }
}

pub(super) fn total_tokens(trace: &Trace) -> TokenUsage {
    let mut total = TokenUsage::default();
    trace.steps.iter().filter_map(TraceStep::tokens).for_each(|tokens| total += tokens);
    total
}

fn is_call(step: &TraceStep) -> bool {
    step.is_call() && !step.is_side_call()
}
