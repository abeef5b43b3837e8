//! Inference of dependencies from times. An agent works sequentially: it calls a model, runs the tools that the model
//! requested, and calls the model again with their results.

use std::collections::BTreeMap;

use crate::engine::Time;
use crate::team::AgentId;
use crate::trace::model::TraceStep;

/// Steps of an agent in progress, and results not used so far.
#[derive(Default)]
struct AgentProgress {
    /// The steps in progress, keyed by their end and their index. The value is true for a model call.
    running: BTreeMap<(Time, usize), bool>,
    /// Latest call that has ended.
    latest_call: Option<usize>,
    /// Tools and waits that have ended, with results that no call has used so far.
    results: Vec<usize>,
}

impl AgentProgress {
    /// Retires the running steps that have ended by `now`.
    fn advance_to(&mut self, now: Time) {
        while let Some((&(end, index), &is_call)) = self.running.first_key_value()
            && end <= now
        {
            self.running.pop_first();
            if is_call {
                self.latest_call = Some(index);
            } else {
                self.results.push(index);
            }
        }
    }

    /// Returns the indices of the steps that a new step follows. A model call uses up the waiting results.
    fn take_predecessors(&mut self, is_call: bool) -> Vec<usize> {
        if is_call && !self.results.is_empty() {
            std::mem::take(&mut self.results)
        } else {
            self.latest_call.into_iter().collect()
        }
    }
}

/// Fills in `after`. A model call follows the tools of its agent that have ended since the last call, or else that
/// call. All other steps follow the latest call of the agent that has ended. Containers stay unchanged.
pub(crate) fn link(steps: &mut [TraceStep]) {
    let mut order: Vec<usize> = (0..steps.len()).collect();
    order.sort_by_key(|&index| steps.get(index).map(|step| (step.start, step.end, index)));

    let mut agents: BTreeMap<AgentId, AgentProgress> = BTreeMap::new();
    for index in order {
        let Some(step) = steps.get(index).filter(|step| !step.operation.is_container()) else { continue };
        let start = step.start;
        let end = step.end;
        let is_call = step.is_call();
        let agent = agents.entry(step.agent).or_default();

        agent.advance_to(start);
        let predecessors = agent.take_predecessors(is_call);
        agent.running.insert((end, index), is_call);

        let ids =
            predecessors.into_iter().filter_map(|earlier| steps.get(earlier)).map(|step| step.id.clone()).collect();
        if let Some(step) = steps.get_mut(index) {
            step.after = ids;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::trace::model::Operation;

    #[test]
    fn a_model_call_is_linked_to_the_tool_calls_that_finished_before_it() {
        let step = |id: &str, agent, start, end, operation| TraceStep {
            id: id.into(),
            operation,
            agent: AgentId::new(agent),
            start: Time::from_us(start),
            end: Time::from_us(end),
            ..TraceStep::default()
        };
        let mut steps = vec![
            step("ask", 0, 0, 10, Operation::Chat),
            step("long", 0, 10, 90, Operation::ExecuteTool),
            step("other", 1, 12, 14, Operation::Chat),
            step("short", 0, 10, 20, Operation::ExecuteTool),
            step("again", 0, 30, 40, Operation::Chat),
            step("more", 0, 40, 50, Operation::Chat),
            step("last", 0, 95, 99, Operation::Chat),
        ];
        link(&mut steps);
        let after: Vec<String> = steps.iter().map(|step| step.after.join("+")).collect();
        assert_eq!(after, ["", "ask", "", "ask", "short", "again", "long"]);
    }
}
