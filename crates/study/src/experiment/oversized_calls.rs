//! Detects calls that are larger than a whole rate limit. The simulator lets them pass, but a provider would not.

use crate::engine::{Samplers, Time};
use crate::record::{Observer, Step};
use crate::simulation::Simulator;
use crate::spec::{Limits, Spec};
use crate::team::provider::CountedTokens;
use crate::team::tool_loop::LoopContext;
use crate::team::{AgentId, CountedUse, RateLimit};
use crate::workload::{Script, ScriptStep};

/// The trial run that measures the sizes of calls is limited to this many calls.
const SAMPLED_CALLS: u64 = 2_000;

/// The tokens of one call of an agent. For a tool loop, they are the mean over its calls.
struct CallSize {
    agent: AgentId,
    input: u32,
    cached: u32,
    output: u32,
}

/// Collects the sizes of the calls in a run.
#[derive(Default)]
struct CallSizes {
    /// The number of calls in the next step, if that step is a tool loop.
    loop_calls: Option<u32>,
    sizes: Vec<CallSize>,
}

impl Observer for CallSizes {
    fn calls(&mut self, count: u32) {
        self.loop_calls = Some(count);
    }

    fn step(&mut self, step: &Step) {
        let calls = self.loop_calls.take().unwrap_or(1);
        // The bill of a call that failed or was repaired covers more than one request, so such a step is skipped.
        let wasted_time = step.spent.lost + step.spent.rework;
        if wasted_time == Time::ZERO {
            self.sizes.push(CallSize {
                agent: step.agent,
                input: step.input_tokens / calls,
                cached: step.cached_tokens / calls,
                output: step.output_tokens / calls,
            });
        }
    }
}

/// Returns a warning if a single call exceeds a limit on tokens. All calls of a workflow are checked. For other work,
/// only the calls early in the first replication are checked.
pub fn note(spec: &Spec<'_>) -> Option<String> {
    let mut trial_calls = None;
    for (limit_index, limit) in spec.rules.provider.limits.iter().enumerate() {
        for (allowance_index, allowed) in limit.allows.iter().enumerate() {
            if allowed.counts != CountedUse::Tokens {
                continue;
            }
            let counted = spec.rules.provider.counting.get(limit_index, allowance_index);

            // A workflow's script states the size of every call. Other work needs a trial run.
            let largest = if spec.graph.script().is_some() {
                largest_scripted_call(spec, limit, counted)
            } else {
                let calls = trial_calls.get_or_insert_with(|| trial_call_sizes(spec));
                largest_trial_call(spec, calls, limit, counted)
            };

            if let Some(largest) = largest
                && largest > allowed.amount
            {
                let most = allowed.amount;
                return Some(format!(
                    "a call of {largest} tokens passes a rate limit of {most}, though a provider may refuse it"
                ));
            }
        }
    }
    None
}

/// Returns the tokens of the largest call in a workflow's script that the limit applies to.
fn largest_scripted_call(spec: &Spec<'_>, limit: &RateLimit, counted: CountedTokens) -> Option<u64> {
    let script = spec.graph.script()?;
    let applies = calls_under(script, limit, &spec.team[0].profile.name);
    let calls = script.steps.iter().zip(spec.graph.tasks()).filter(|(step, _)| applies(step));
    let sizes = calls.map(|(step, task)| {
        let cost = task.recorded.unwrap_or_default();
        counted.count(cost.input_tokens, step.cache_read, cost.output_tokens).max(counted.reserved(step.max_tokens))
    });
    sizes.max()
}

/// Returns the tokens of the largest of these calls that the limit applies to.
fn largest_trial_call(spec: &Spec<'_>, calls: &[CallSize], limit: &RateLimit, counted: CountedTokens) -> Option<u64> {
    let covered = calls.iter().filter(|call| limit.covers(&spec.team[call.agent.index()].profile.name));
    covered.map(|call| counted.count(call.input, call.cached, call.output)).max()
}

/// Returns a test for the steps of a workflow that a limit counts. `profile` names the profile of the agents that run
/// the workflow.
pub(crate) fn calls_under(script: &Script, limit: &RateLimit, profile: &str) -> impl Fn(&ScriptStep) -> bool + use<> {
    // A limit that names models applies to the calls of those models. Any other limit applies to all calls or to none,
    // depending on the profile.
    let named_models = limit.models_in(script);
    let covers_profile = limit.covers(profile);
    move |step| step.is_call && named_models.as_ref().map_or(covers_profile, |models| models.include(step))
}

/// Simulates the start of the first replication and returns the sizes of its calls.
fn trial_call_sizes(spec: &Spec<'_>) -> Vec<CallSize> {
    let limits = Limits { calls: spec.limits.calls.min(SAMPLED_CALLS), ..spec.limits };
    let mut observer = CallSizes::default();
    Simulator::compile(Spec { limits, ..spec.clone() }, &Samplers::default()).run(spec.architecture, 0, &mut observer);
    let mut sizes = observer.sizes;

    if let Some(loops) = spec.rules.agent_model.tool_loops() {
        // The first call of a session has the most uncached input.
        for agent in AgentId::all(spec.team.len()) {
            let first = loops.agent(agent.index()).run(1, &mut LoopContext::default());
            let [input, cached, output] = [first.input, first.cached, first.output].map(|tokens| tokens.round() as u32);
            sizes.push(CallSize { agent, input, cached, output });
        }
    }
    sizes
}
