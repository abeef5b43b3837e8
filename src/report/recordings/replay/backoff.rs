//! Finds the pauses that follow refused calls.

use std::collections::BTreeSet;

use crate::engine::Time;
use crate::trace::pool::is_refusal;
use crate::trace::{AgentActivity, AgentLifetime, Trace};

/// Completes "waiting".
pub(super) const AFTER_REFUSAL: &str = "after refused calls";

/// Takes the pauses after refusals out of the agents' spans, and returns them by agent.
pub(super) fn take_pauses(trace: &Trace, agents: &mut [AgentLifetime]) -> Vec<Vec<(Time, Time)>> {
    let refusals = trace.steps.iter().filter(|step| is_refusal(trace, step));
    let ends: BTreeSet<(usize, Time)> = refusals.map(|step| (step.agent.index(), step.end)).collect();

    let mut pauses = Vec::new();
    for (index, agent) in agents.iter_mut().enumerate() {
        let own = agent.spans.extract_if(.., |(start, _, activity)| {
            *activity == AgentActivity::Other && ends.contains(&(index, *start))
        });
        pauses.push(own.map(|(start, end, _)| (start, end)).collect());
    }
    pauses
}
