//! The time and output of one call, as the agent's profile gives them.

use crate::engine::Purpose;
use crate::simulation::attempt::PlannedTask;
use crate::simulation::compiled_profile::CallTime;
use crate::simulation::context::Context;
use crate::simulation::event::AttemptId;
use crate::team::{AgentId, Reports};

const LATENCY: u64 = 0;
const TOOL: u64 = 1;

/// A call before reading, random effects and faults.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Size {
    pub(crate) call_us: f64,
    /// The agent's own tools, after the call.
    pub(crate) tool_us: f64,
    pub(crate) output_tokens: u32,
}

/// Sizes a call in which `agent` does the share `left` of some tasks and writes some messages. `ordinal` counts the
/// earlier starts on the first task.
///
/// Difficulty belongs to the task: all attempts share one draw, unless the profile draws per attempt.
#[inline(always)]
pub(crate) fn work(
    cx: &Context<'_>,
    agent: AgentId,
    tasks: &[PlannedTask],
    ordinal: u32,
    left: f64,
    messages: u32,
) -> Size {
    let (profile, graph) = (cx.model.profile(agent), cx.graph());
    let (first, rest) = (tasks[0].task, tasks[1..].iter().map(|planned| planned.task));
    let draws =
        |task, nth| cx.task_draws(Purpose::Latency, task, 0, if profile.is_drawn_per_attempt { nth } else { 0 });
    let own = draws(first, ordinal);
    // The overhead of the call is written once.
    let more = rest.clone().map(|task| profile.task_tokens[task].saturating_sub(profile.tokens.overhead));
    let mut output = more.fold(profile.task_tokens[first], u32::saturating_add);
    if left < 1.0 {
        output = (f64::from(output) * left).round() as u32;
    }
    let output_tokens = output.saturating_add(messages.saturating_mul(profile.tokens.per_message));
    let call_us = match &profile.latency {
        CallTime::PerTask { task: time, .. } => {
            let us = |task, nth| time.at(draws(task, nth).nth(LATENCY)) * (graph[task].size / graph.reference_size());
            rest.fold(time.at(own.nth(LATENCY)) * (graph[first].size / graph.reference_size()), |sum, task| {
                sum + us(task, cx.world.tasks[task].attempts)
            }) * left
        }
        CallTime::Tokens { ttft_us, us_per_token } => ttft_us + f64::from(output_tokens) * us_per_token,
        CallTime::Recorded { task_us } => {
            rest.fold(task_us[first.index()], |sum, task| sum + task_us[task.index()]) * left
        }
    };
    let tool_us = profile.tool.as_ref().map_or(0.0, |tool| tool.at(own.nth(TOOL)));
    Size { call_us, tool_us, output_tokens }
}

/// Sizes a call that only reads and writes messages.
pub(crate) fn talk(cx: &Context<'_>, id: AttemptId, messages: u32) -> Size {
    let profile = cx.model.profile(cx.world.attempts[id].agent);
    let output_tokens = profile.tokens.overhead.saturating_add(messages.saturating_mul(profile.tokens.per_message));
    let call_us = match &profile.latency {
        CallTime::PerTask { idle, .. } => idle.at(cx.attempt_draws(Purpose::Idle, id).nth(LATENCY)),
        CallTime::Tokens { ttft_us, us_per_token } => ttft_us + f64::from(output_tokens) * us_per_token,
        CallTime::Recorded { .. } => 0.0,
    };
    Size { call_us, tool_us: 0.0, output_tokens }
}

/// Returns true if an agent writes a report for each task.
#[inline]
pub(crate) fn reports(cx: &Context<'_>, agent: AgentId) -> bool {
    match cx.model.spec().reports {
        Reports::Nobody => false,
        Reports::Lead => cx.world.team.lead.is_some_and(|lead| lead != agent),
        Reports::Team => cx.model.agents() > 1,
    }
}
