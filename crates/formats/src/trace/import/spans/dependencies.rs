//! Inference of dependencies between steps without links, for agents that work sequentially.

use std::collections::{BTreeMap, BTreeSet};

use compact_str::CompactString;

use crate::engine::Time;
use crate::team::AgentId;
use crate::trace::model::{Operation, TraceStep};

/// Fills in `after` for the calls and tools of agents whose calls do not overlap. A call follows the tools since the
/// previous call, or that call. A tool follows the latest call. Steps must be sorted. Returns true if any step changed.
pub(super) fn infer(steps: &mut [TraceStep]) -> bool {
    let mut agents: BTreeMap<AgentId, AgentProgress> = BTreeMap::new();
    let mut has_changed = false;
    for index in 0..steps.len() {
        let step = &steps[index];
        if !(step.is_call() || step.operation == Operation::ExecuteTool) {
            continue;
        }

        let agent = agents.entry(step.agent).or_default();
        let after = if step.is_call() { agent.add_call(steps, index) } else { agent.add_tool(steps, index) };

        // Recorded links are kept.
        if steps[index].after.is_empty() {
            has_changed |= !after.is_empty();
            steps[index].after = after;
        }
    }
    has_changed
}

/// Progress of an agent.
#[derive(Default)]
struct AgentProgress {
    /// Index of the latest call.
    latest_call: Option<usize>,
    /// Latest end of the agent's calls.
    busy_until: Time,
    /// Tools that no call follows so far, by end and index.
    tools: BTreeSet<(Time, usize)>,
}

impl AgentProgress {
    /// Records the call at `index`, and returns the ids of the steps that it follows.
    fn add_call(&mut self, steps: &[TraceStep], index: usize) -> Vec<CompactString> {
        let call = &steps[index];
        let tools = self.take_tools_ended_by(call.start);

        let mut after = Vec::new();
        if !self.overlaps_call(call) {
            after.extend(tools.iter().map(|&tool| steps[tool].id.clone()));
            if let Some(previous_call) = self.latest_call {
                // The previous call is implied if one of the tools follows it.
                let previous_id = &steps[previous_call].id;
                let is_implied = tools.iter().any(|&tool| steps[tool].after.contains(previous_id));
                if !is_implied {
                    after.push(previous_id.clone());
                }
            }
        }

        self.latest_call = Some(index);
        self.busy_until = call.end.max(self.busy_until);
        after
    }

    /// Records the tool at `index`, and returns the ids of the steps that it follows.
    fn add_tool(&mut self, steps: &[TraceStep], index: usize) -> Vec<CompactString> {
        let tool = &steps[index];
        self.tools.insert((tool.end, index));
        match self.latest_call {
            Some(call) if !self.overlaps_call(tool) => vec![steps[call].id.clone()],
            _ => Vec::new(),
        }
    }

    /// Returns true if a step starts during an earlier call. Such a step gets no dependencies, because that call could
    /// have used the same tools.
    fn overlaps_call(&self, step: &TraceStep) -> bool {
        step.start < self.busy_until
    }

    /// Removes and returns the tools that have ended by `start`.
    fn take_tools_ended_by(&mut self, start: Time) -> Vec<usize> {
        let mut ended = Vec::new();
        while let Some(&(end, tool)) = self.tools.first().filter(|(end, _)| *end <= start) {
            self.tools.remove(&(end, tool));
            ended.push(tool);
        }
        ended.sort_unstable();
        ended
    }
}
