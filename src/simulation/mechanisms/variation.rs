//! Random effects on latency: factors of mean 1 for a run, an agent, a round and a single call.

use crate::engine::{IdVec, Purpose, Sampler, Samplers};
use crate::simulation::context::Context;
use crate::simulation::event::AttemptId;
use crate::simulation::model::Model;
use crate::team::AgentId;

const RUN_ENTITY: u64 = 0;
const AGENT_ENTITY: u64 = 1 << 40;
const ROUND_ENTITY: u64 = 2 << 40;
const CALL_EFFECT: u64 = 2;

#[derive(Clone, Debug)]
pub(crate) struct LatencyVariation {
    /// The product of the run's and the agent's factor.
    of_agent: IdVec<AgentId, f64>,
    /// By profile.
    of_round: Vec<f64>,
}

impl LatencyVariation {
    pub(crate) fn new(model: &Model<'_>, _: &Samplers) -> Option<Self> {
        let is_used = model.profiles().iter().any(|profile| profile.effects.any);
        is_used.then(|| LatencyVariation {
            of_agent: IdVec::new(model.agents()),
            of_round: vec![1.0; model.profiles().len()],
        })
    }

    pub(crate) fn reset(&mut self, cx: &mut Context<'_>) {
        for agent in cx.agents() {
            let effects = &cx.model.profile(agent).effects;
            self.of_agent[agent] = factor(cx, effects.run.as_ref(), RUN_ENTITY)
                * factor(cx, effects.agent.as_ref(), AGENT_ENTITY + u64::from(agent));
        }
    }

    pub(crate) fn on_round(&mut self, cx: &Context<'_>) {
        for (profile, effect) in cx.model.profiles().iter().zip(&mut self.of_round) {
            *effect = factor(cx, profile.effects.round.as_ref(), ROUND_ENTITY + u64::from(cx.world.round));
        }
    }

    #[inline]
    pub(crate) fn factor(&self, cx: &Context<'_>, id: AttemptId) -> f64 {
        let attempt = &cx.world.attempts[id];
        let own = cx.model.profile(attempt.agent).effects.call.as_ref().map_or(1.0, |sampler| {
            let draws = if attempt.tasks.is_empty() {
                cx.attempt_draws(Purpose::Idle, id)
            } else {
                cx.task_draws(Purpose::Latency, attempt.task, 0, attempt.ordinal)
            };
            sampler.at(draws.nth(CALL_EFFECT))
        });
        self.of_agent[attempt.agent] * self.of_round[cx.model.profile_index(attempt.agent)] * own
    }
}

fn factor(cx: &Context<'_>, effect: Option<&Sampler>, entity: u64) -> f64 {
    effect.map_or(1.0, |sampler| sampler.at(cx.world.keys.stream(Purpose::RandomEffect, entity).nth(0)))
}
