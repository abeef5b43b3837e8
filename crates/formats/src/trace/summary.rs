//! Summary of a trace, as printed by `brooks import`.

use crate::engine::Time;
use crate::trace::call_totals::CallTotals;
use crate::trace::model::{Operation, Trace};

/// Counts of a trace.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct TraceSummary {
    /// Number of model calls that did not fail.
    pub llm_calls: usize,
    /// Number of agents with steps.
    pub agents: usize,
    /// Number of tool calls.
    pub tool_calls: usize,
    /// Time from the first start to the last end.
    pub duration: Time,
    /// Input tokens, including cached ones and those of embeddings; the total of the header if calls have none.
    pub input_tokens: u64,
    /// Output tokens; the total of the header if calls have none.
    pub output_tokens: u64,
    /// Number of calls with input tokens.
    pub calls_with_input: usize,
    /// Number of calls with output tokens.
    pub calls_with_output: usize,
    /// Number of calls that were refused or failed, which do not count as model calls.
    pub failed_calls: usize,
    /// Maximum number of concurrent model calls. A call that ends when another one starts does not overlap it.
    pub max_concurrent_llm_calls: usize,
    /// Number of distinct files written.
    pub files_written: usize,
    /// Number of rounds; 0 without rounds.
    pub rounds: u32,
}

impl TraceSummary {
    /// Computes the summary of a trace.
    pub fn of(trace: &Trace) -> TraceSummary {
        let totals = CallTotals::new(trace);
        let calls = || trace.steps.iter().filter(|step| step.is_answered_call());
        let mut active = vec![false; trace.header.agents.len()];
        let mut written = vec![false; trace.names.len()];
        for step in &trace.steps {
            if let Some(active) = active.get_mut(step.agent.index()) {
                *active = true;
            }
            for file in &step.writes {
                if let Some(written) = written.get_mut(file.path.index()) {
                    *written = true;
                }
            }
        }

        let first_start = trace.steps.iter().map(|step| step.start).min().unwrap_or(Time::ZERO);
        let last_end = trace.steps.iter().map(|step| step.end).max().unwrap_or(Time::ZERO);
        TraceSummary {
            llm_calls: totals.calls,
            agents: count_true(&active),
            tool_calls: trace.steps.iter().filter(|step| step.operation == Operation::ExecuteTool).count(),
            duration: last_end - first_start,
            input_tokens: or_stated(totals.input_tokens, trace, "gen_ai.usage.input_tokens"),
            output_tokens: or_stated(totals.output_tokens, trace, "gen_ai.usage.output_tokens"),
            calls_with_input: calls().filter(|step| step.usage.input.is_some()).count(),
            calls_with_output: calls().filter(|step| step.usage.output.is_some()).count(),
            failed_calls: totals.failed_calls,
            max_concurrent_llm_calls: max_concurrent(calls().map(|step| (step.start, step.end))),
            files_written: count_true(&written),
            rounds: trace.steps.iter().map(|step| step.round).max().unwrap_or(0),
        }
    }
}

fn count_true(flags: &[bool]) -> usize {
    flags.iter().filter(|flag| **flag).count()
}

/// Returns a sum of tokens or, if it is zero, the header's total under `key`.
fn or_stated(sum: u64, trace: &Trace, key: &str) -> u64 {
    if sum > 0 { sum } else { trace.total(key).unwrap_or(0.0) as u64 }
}

impl TraceSummary {
    /// Returns the input tokens, or `None` if the recording has none.
    pub fn known_input(&self) -> Option<u64> {
        (self.calls_with_input > 0 || self.input_tokens > 0).then_some(self.input_tokens)
    }

    /// Returns the output tokens, or `None` if the recording has none.
    pub fn known_output(&self) -> Option<u64> {
        (self.calls_with_output > 0 || self.output_tokens > 0).then_some(self.output_tokens)
    }
}

/// Returns the maximum number of intervals that contain one instant; empty intervals contain none.
pub(super) fn max_concurrent(intervals: impl Iterator<Item = (Time, Time)>) -> usize {
    // At equal times ends precede starts.
    let mut edges: Vec<(Time, bool)> =
        intervals.filter(|(start, end)| start < end).flat_map(|(start, end)| [(start, true), (end, false)]).collect();
    edges.sort_unstable();

    let mut open = 0_usize;
    let mut max_open = 0;
    for (_, is_start) in edges {
        if is_start {
            open += 1;
            max_open = max_open.max(open);
        } else {
            open -= 1;
        }
    }
    max_open
}
