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

/// How far the provider got with a request.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Reception {
    Refused,
    /// It counts as a request, but failed before its tokens were read.
    Accepted,
    Read,
}

#[derive(Clone, Debug)]
struct Limiter {
    /// `None` if it counts requests.
    tokens: Option<CountedTokens>,
    when_limited: WhenLimited,
    /// For each agent, the index of its allowance, or `None` if the limit is for another model.
    allowance_of: Vec<Option<usize>>,
    allowances: Vec<Allowance>,
}

impl Limiter {
    /// Returns the allowance that applies to a request, and how much of it the request needs.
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
pub(super) struct RateLimits(Vec<Limiter>);

impl RateLimits {
    pub(super) fn new(model: &Model<'_>) -> RateLimits {
        let counting = &model.scenario().extensions().token_counting;
        let mut limiters = Vec::new();
        for (index, limit) in model.scenario().mechanisms.provider.limits.iter().enumerate() {
            let accounts = if limit.scope == LimitScope::Agent { model.agents() } else { 1 };
            let account = |(place, agent): (usize, &Agent)| {
                limit.model.as_ref().is_none_or(|name| *name == agent.profile.name).then_some(place % accounts)
            };
            limiters.extend(limit.allows.iter().enumerate().map(|(place, &allowed)| Limiter {
                tokens: (allowed.counts == CountedUse::Tokens).then(|| counting.get(index, place)),
                when_limited: limit.when_limited,
                allowance_of: model.team().iter().enumerate().map(account).collect(),
                allowances: vec![Allowance::new(allowed); accounts],
            }));
        }
        RateLimits(limiters)
    }

    pub(super) fn reset(&mut self) {
        self.0.iter_mut().flat_map(|limiter| &mut limiter.allowances).for_each(Allowance::clear);
    }

    fn meters(&mut self, kind: WhenLimited, request: Request) -> impl Iterator<Item = (&mut Allowance, u64)> {
        self.0.iter_mut().filter(move |it| it.when_limited == kind).filter_map(move |it| it.meter(request))
    }

    /// Reserves a request at the limits that the client waits for, and returns when it may be sent.
    pub(super) fn reserve(&mut self, now: Time, request: Request) -> Time {
        self.meters(WhenLimited::Wait, request).map(|(allowance, need)| allowance.take(now, need)).fold(now, Time::max)
    }

    /// Takes what a request needs beyond its reservation.
    pub(super) fn top_up(&mut self, now: Time, reserved: Request, request: Request) {
        for limiter in self.0.iter_mut().filter(|limiter| limiter.when_limited == WhenLimited::Wait) {
            let taken = limiter.meter(reserved).map_or(0, |(_, need)| need);
            if let Some((allowance, need)) = limiter.meter(request).filter(|(_, need)| *need > taken) {
                allowance.take(now, need - taken);
            }
        }
    }

    /// Returns true unless the provider answers a request with 429.
    pub(super) fn admit(&mut self, now: Time, request: Request) -> bool {
        self.meters(WhenLimited::Error, request).all(|(allowance, need)| allowance.admits(now, need))
    }

    /// Charges what a request has used, and returns what was reserved for it in vain.
    pub(super) fn settle(&mut self, now: Time, request: Request, reception: Reception) {
        for limiter in &mut self.0 {
            let is_used = reception >= if limiter.tokens.is_some() { Reception::Read } else { Reception::Accepted };
            let is_reserved = limiter.when_limited == WhenLimited::Wait;
            let Some((allowance, need)) = limiter.meter(request) else { continue };
            if is_used && !is_reserved {
                allowance.take(now, need);
            } else if is_reserved && !is_used {
                allowance.give_back(now, need);
            }
        }
    }
}
