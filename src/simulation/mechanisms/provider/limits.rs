//! Rate limits and quotas: which requests they apply to, and what a request takes from them.

use crate::engine::Time;
use crate::simulation::mechanisms::provider::allowance::Allowance;
use crate::simulation::model::Model;
use crate::team::provider::CountedTokens;
use crate::team::{Agent, AgentId, CountedUse, LimitScope, WhenLimited};

/// One request to the provider.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Request {
    pub(super) agent: AgentId,
    /// Includes `cached`.
    pub(super) input: u32,
    pub(super) cached: u32,
    pub(super) output: u32,
}

#[derive(Clone, Debug)]
struct Limiter {
    /// `None` if it counts requests.
    tokens: Option<CountedTokens>,

    /// For each agent, the index of its allowance, or `None` if the limit is for another model.
    allowance_of: Vec<Option<usize>>,
    allowances: Vec<Allowance>,
}

impl Limiter {
    /// Returns the allowance that applies to a request, and how much of it the request needs.
    #[inline(always)]
    fn meter(&mut self, request: Request) -> Option<(&mut Allowance, u64)> {
        let need = self.tokens.map_or(1, |counted| {
            u64::from(counted.input) * u64::from(request.input.saturating_sub(request.cached))
                + u64::from(counted.cached) * u64::from(request.cached)
                + u64::from(counted.output) * u64::from(request.output)
        });
        Some((&mut self.allowances[self.allowance_of[request.agent.index()]?], need))
    }
}

/// All limits of a scenario. A request must pass each one that applies to its agent.
#[derive(Clone, Debug)]
pub(super) struct RateLimits {
    /// The limits that the client waits for, and those at which the provider answers with 429.
    awaited: Vec<Limiter>,
    enforced: Vec<Limiter>,
}

impl RateLimits {
    pub(super) fn new(model: &Model<'_>) -> RateLimits {
        let counting = &model.scenario().extensions().token_counting;
        let (mut awaited, mut enforced) = (Vec::new(), Vec::new());
        for (index, limit) in model.scenario().mechanisms.provider.limits.iter().enumerate() {
            let accounts = if limit.scope == LimitScope::Agent { model.agents() } else { 1 };
            let account = |(place, agent): (usize, &Agent)| {
                limit.model.as_ref().is_none_or(|name| *name == agent.profile.name).then_some(place % accounts)
            };
            let limiters = if limit.when_limited == WhenLimited::Wait { &mut awaited } else { &mut enforced };
            limiters.extend(limit.allows.iter().enumerate().map(|(place, &allowed)| Limiter {
                tokens: (allowed.counts == CountedUse::Tokens).then(|| counting.get(index, place)),

                allowance_of: model.team().iter().enumerate().map(account).collect(),
                allowances: vec![Allowance::new(allowed); accounts],
            }));
        }
        RateLimits { awaited, enforced }
    }

    pub(super) fn reset(&mut self) {
        self.awaited.iter_mut().chain(&mut self.enforced).flat_map(|it| &mut it.allowances).for_each(Allowance::clear);
    }

    /// Reserves a request at the limits that the client waits for, and returns when it may be sent.
    #[inline(always)]
    pub(super) fn reserve(&mut self, now: Time, request: Request) -> Time {
        let mut allowed = now;
        for limiter in &mut self.awaited {
            if let Some((allowance, need)) = limiter.meter(request) {
                allowed = allowed.max(allowance.take(now, need));
            }
        }
        allowed
    }

    /// Takes what a request needs beyond its reservation.
    pub(super) fn top_up(&mut self, now: Time, reserved: Request, request: Request) {
        for limiter in &mut self.awaited {
            let taken = limiter.meter(reserved).map_or(0, |(_, need)| need);
            if let Some((allowance, need)) = limiter.meter(request).filter(|(_, need)| *need > taken) {
                allowance.take(now, need - taken);
            }
        }
    }

    /// Charges a request to the limits that the provider enforces. Returns false, and charges none, if one refuses.
    #[inline(always)]
    pub(super) fn admit(&mut self, now: Time, request: Request) -> bool {
        for (passed, limiter) in self.enforced.iter_mut().enumerate() {
            let Some((allowance, need)) = limiter.meter(request) else { continue };
            if !allowance.admits(now, need) {
                give_back(self.enforced[..passed].iter_mut().chain(&mut self.awaited), now, request);
                return false;
            }
            allowance.charge(need);
        }
        true
    }

    /// Gives back the tokens of a request that failed before they were read. It still counts as a request.
    pub(super) fn refund(&mut self, now: Time, request: Request) {
        give_back(self.enforced.iter_mut().chain(&mut self.awaited).filter(|it| it.tokens.is_some()), now, request);
    }
}

#[cold]
fn give_back<'a>(limiters: impl Iterator<Item = &'a mut Limiter>, now: Time, request: Request) {
    limiters.filter_map(|it| it.meter(request)).for_each(|(allowance, need)| allowance.give_back(now, need));
}
