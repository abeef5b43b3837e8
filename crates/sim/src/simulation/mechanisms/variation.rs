//! Random effects on latency: factors of mean 1 for a run, an agent, a round and a single call.

use std::sync::Arc;

use crate::engine::{Dist, IdVec, Purpose, Sampler, Samplers};
use crate::simulation::api::{AttemptId, Context, Model};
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
    /// By profile, for the run, the agent, the round and the call; `None` without variation.
    effects: Arc<[[Option<Sampler>; 4]]>,
}

impl LatencyVariation {
    pub(crate) fn new(model: &Model<'_>, samplers: &Samplers) -> Option<Self> {
        let lognormal = |sigma: f64| samplers.get(&Dist::Lognormal { mu: -0.5 * sigma * sigma, sigma });
        let sigmas = model.sources().map(|it| it.variation).map(|it| [it.run, it.agent, it.round, it.call]);
        let effects: Arc<[_]> = sigmas.map(|all| all.map(|sigma| (sigma > 0.0).then(|| lognormal(sigma)))).collect();
        let is_used = effects.iter().flatten().any(Option::is_some);
        is_used.then(|| Self { of_agent: IdVec::new(model.agents()), of_round: vec![1.0; effects.len()], effects })
    }

    pub(crate) fn reset(&mut self, cx: &mut Context<'_>) {
        for agent in cx.agents() {
            let [run, own, ..] = self.effects[cx.model.profile_index(agent)].each_ref().map(Option::as_ref);
            self.of_agent[agent] = factor(cx, run, RUN_ENTITY) * factor(cx, own, AGENT_ENTITY + u64::from(agent));
        }
    }

    pub(crate) fn on_round(&mut self, cx: &Context<'_>) {
        for ([_, _, round, _], effect) in self.effects.iter().zip(&mut self.of_round) {
            *effect = factor(cx, round.as_ref(), ROUND_ENTITY + u64::from(cx.world.round));
        }
    }

    #[inline]
    pub(crate) fn factor(&self, cx: &Context<'_>, id: AttemptId) -> f64 {
        let attempt = &cx.world.attempts[id];
        let [.., call] = &self.effects[cx.model.profile_index(attempt.agent)];
        let own = call.as_ref().map_or(1.0, |sampler| {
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
