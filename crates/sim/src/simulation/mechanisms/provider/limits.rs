//! Limits on requests, and the calls that queue for them.
//!
//! A call is charged to all limits of a set at the moment it passes them. Until then it queues at one limit after
//! another, and keeps its place in the earlier queues. Limits that apply to fewer calls come first. So an agent that
//! has used up its own quota holds up nobody else, and a wait for a slot holds up only the calls that need one.

use std::collections::VecDeque;
use std::ops::ControlFlow::{Break, Continue};

use crate::engine::{IdVec, Purpose, Time};
use crate::record::WaitCause;
use crate::simulation::api::{AttemptId, Context, Gate, Hold, Model};
use crate::simulation::mechanisms::pool::{Pool, SHARE};
use crate::simulation::mechanisms::provider::allowance::Allowance;
use crate::team::provider::{CountedTokens, LimitedModels};
use crate::team::{AgentId, CountedUse, LimitScope, RateLimit, WhenLimited};

/// One request to the provider.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct Request {
    pub(super) id: AttemptId,
    pub(super) agent: AgentId,
    /// The input tokens, including the `cached` ones.
    pub(super) input: u32,
    pub(super) cached: u32,
    pub(super) output: u32,
    /// Zero until the provider has accepted the request.
    pub(super) duration: Time,
}

/// One limit, and the calls that queue for it.
#[derive(Clone, Debug)]
struct Limiter {
    allowance: Allowance,
    /// Which tokens count towards the limit, or `None` if it does not count tokens.
    tokens: Option<CountedTokens>,
    /// The calls of a workflow that the limiter counts, or `None` if it counts all.
    models: Option<LimitedModels>,
    /// The index of the scenario's rate limit, and the index of the allowance within that limit. `None` for slots.
    origin: Option<(usize, usize)>,
    queue: VecDeque<AttemptId>,
}

impl Limiter {
    fn new(allowance: Allowance) -> Limiter {
        Limiter { allowance, tokens: None, models: None, origin: None, queue: VecDeque::new() }
    }

    /// Returns how much of the allowance a request needs, or `None` if the limit does not apply to the request. The
    /// unit is requests, tokens, or for slots microseconds.
    #[inline(always)]
    fn demand(&self, cx: &Context<'_>, request: &Request) -> Option<u64> {
        let Allowance::Slots(Pool { key, share, .. }) = self.allowance else {
            return self.rate_demand(cx, request);
        };

        // Only a random share of the calls may need a slot. The draw is keyed by the attempt, so it never changes.
        std::hint::cold_path();
        let draws = || cx.world.keys.stream_nth(Purpose::Service, key, cx.world.attempts[request.id].entity + 1);
        let needs_slot = share.is_certain() || share.sample_at(draws(), SHARE);
        needs_slot.then_some(request.duration.as_us())
    }

    /// Returns the requests or tokens that a rate limit counts for a request, or `None` if the limit does not apply.
    #[inline(always)]
    fn rate_demand(&self, cx: &Context<'_>, request: &Request) -> Option<u64> {
        let used = self.tokens.map_or(1, |tokens| tokens.count(request.input, request.cached, request.output));
        let Some(script) = cx.graph().script() else { return Some(used) };

        // In a workflow, a limit may apply to some models only, and a step may reserve more tokens than it uses.
        let step = cx.world.attempts[request.id].work().map(|task| &script.steps[task.index()]);
        let applies = self.models.as_ref().is_none_or(|models| step.is_some_and(|step| models.include(step)));
        if !applies {
            return None;
        }
        match (self.tokens, step) {
            (Some(tokens), Some(step)) => Some(used.max(tokens.reserved(step.max_tokens))),
            _ => Some(used),
        }
    }

    /// Returns why a call waits at this limiter. A call behind a waiting call has the same cause as the first in line.
    #[inline]
    fn wait_cause(&self, cx: &Context<'_>, id: AttemptId) -> WaitCause {
        if let Some(&first) = self.queue.front()
            && first != id
            && let Some(wait) = cx.world.attempts[first].waits.last()
        {
            return wait.cause;
        }
        match &self.allowance {
            Allowance::Slots(pool) => WaitCause::Queue(pool.index),
            _ => WaitCause::Backoff,
        }
    }

    /// Takes a call out of the queue. If the call was the first in line, the next call wakes up.
    #[inline]
    fn remove_from_queue(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        if self.queue.pop_front_if(|first| *first == id).is_some() {
            self.wake_first(cx);
        } else {
            self.queue.retain(|&other| other != id);
        }
    }

    fn wake_first(&self, cx: &mut Context<'_>) {
        if let Some(&first) = self.queue.front() {
            cx.resume_at(first, cx.now());
        }
    }
}

/// The limiters that the calls of one agent have to pass.
#[derive(Clone, Debug, Default)]
struct AgentLimiters {
    /// Indices into `LimitSet::limiters`, in the order in which a call passes them.
    indices: Vec<usize>,
    /// The agent's current call is in line for the first `joined` of these limiters.
    joined: usize,
}

/// All limits of one kind: either those that the client waits for, or those that the provider enforces.
#[derive(Clone, Debug)]
pub(super) struct LimitSet {
    limiters: Vec<Limiter>,
    of_agent: IdVec<AgentId, AgentLimiters>,
}

/// Returns the limits on concurrent calls, which are the resources without a service time. Limits that can never hold
/// up a call are left out.
pub(super) fn slots(model: &Model<'_>) -> impl Iterator<Item = Pool> {
    // An agent makes one call at a time, so a limit with a slot for every agent never runs out.
    (0..)
        .zip(model.scenario().resources)
        .filter(|(_, resource)| resource.service.is_none() && (resource.capacity as usize) < model.agents())
        .map(|(index, resource)| Pool::new(index, resource))
}

impl LimitSet {
    /// Returns the limits that the client waits for, or those that the provider enforces with a 429.
    pub(super) fn new(model: &Model<'_>, kind: WhenLimited) -> Option<LimitSet> {
        let mut set = LimitSet { limiters: Vec::new(), of_agent: IdVec::new(model.agents()) };
        let is_per_agent = |limit: &RateLimit| limit.when_limited == kind && limit.scope == LimitScope::Agent;
        let is_shared = |limit: &RateLimit| limit.when_limited == kind && limit.scope != LimitScope::Agent;
        let has_slots = kind == WhenLimited::Wait;

        // Add the limits that apply to fewer calls first.
        set.add_rates(model, is_per_agent);
        set.add_slots(model, |pool| has_slots && !pool.share.is_certain());
        set.add_rates(model, |limit| is_shared(limit) && limit.model.is_some());
        set.add_slots(model, |pool| has_slots && pool.share.is_certain());
        set.add_rates(model, |limit| is_shared(limit) && limit.model.is_none());
        (!set.limiters.is_empty()).then_some(set)
    }

    fn add_slots(&mut self, model: &Model<'_>, is_wanted: impl Fn(&Pool) -> bool) {
        for pool in slots(model).filter(is_wanted) {
            self.add(AgentId::all(model.agents()), Limiter::new(Allowance::Slots(pool)));
        }
    }

    fn add_rates(&mut self, model: &Model<'_>, is_wanted: impl Fn(&RateLimit) -> bool) {
        for (index, limit) in model.rules().provider.limits.iter().enumerate() {
            if is_wanted(limit) {
                self.add_rate(model, index, limit);
            }
        }
    }

    /// Adds the limiters for each allowance of a rate limit. `index` is the position of the limit in the scenario.
    fn add_rate(&mut self, model: &Model<'_>, index: usize, limit: &RateLimit) {
        // If the limit picks the steps of a workflow by their model, then the calls of any agent may count.
        let models = model.graph().script().and_then(|script| limit.models_in(script));
        let is_counted =
            |&agent_index: &usize| models.is_some() || limit.covers(&model.team()[agent_index].profile.name);
        let agents: Vec<_> = (0..model.agents()).filter(is_counted).map(AgentId::at).collect();
        // A limit per agent gets one limiter for each agent. Otherwise all agents share one.
        let agents_per_limiter = if limit.scope == LimitScope::Agent { 1 } else { model.agents() };

        for (allowance_index, &allowed) in limit.allows.iter().enumerate() {
            let counted = model.rules().provider.counting.get(index, allowance_index);
            let tokens = (allowed.counts == CountedUse::Tokens).then_some(counted);
            let origin = Some((index, allowance_index));
            for group in agents.chunks(agents_per_limiter) {
                let limiter =
                    Limiter { tokens, models: models.clone(), origin, ..Limiter::new(Allowance::new(allowed)) };
                self.add(group.iter().copied(), limiter);
            }
        }
    }

    fn add(&mut self, agents: impl Iterator<Item = AgentId>, limiter: Limiter) {
        for agent in agents {
            self.of_agent[agent].indices.push(self.limiters.len());
        }
        self.limiters.push(limiter);
    }

    pub(super) fn reset(&mut self) {
        for agent_limiters in self.of_agent.iter_mut() {
            agent_limiters.joined = 0;
        }
        for limiter in &mut self.limiters {
            limiter.allowance.clear();
            limiter.queue.clear();
        }
    }

    /// Returns the first limit that holds a request back, as a position among the agent's limits, and the hold. A
    /// request behind another one in line is blocked. The first in line is held until the allowance suffices.
    #[inline(always)]
    pub(super) fn obstacle(&self, cx: &Context<'_>, request: &Request) -> Option<(usize, Hold)> {
        for (position, &index) in self.of_agent[request.agent].indices.iter().enumerate() {
            let limiter = &self.limiters[index];
            let Some(demand) = limiter.demand(cx, request) else { continue };
            if limiter.queue.front().is_some_and(|&first| first != request.id) {
                return Some((position, Hold::Blocked));
            } else if let Some(at) = limiter.allowance.blocks_until(cx.now(), demand) {
                return Some((position, Hold::Until(at)));
            }
        }
        None
    }

    /// Returns when all limits would admit a request if no other request came first, unless they admit it now.
    pub(super) fn blocks_until(&self, cx: &Context<'_>, request: &Request) -> Option<Time> {
        let limiters = self.of_agent[request.agent].indices.iter().map(|&index| &self.limiters[index]);
        limiters.filter_map(|limiter| limiter.allowance.blocks_until(cx.now(), limiter.demand(cx, request)?)).max()
    }

    /// Tells the observer which rate limit has stopped a request. `position` comes from [`LimitSet::obstacle`].
    #[cold]
    pub(super) fn report(&self, cx: &mut Context<'_>, agent: AgentId, position: usize) {
        if let Some((limit, allowance)) = self.limiters[self.of_agent[agent].indices[position]].origin {
            cx.observer.as_dyn().rate_limited(limit, allowance);
        }
    }

    /// Holds a request until it is first in line and all limits allow it.
    #[inline(always)]
    pub(super) fn await_turn(&mut self, cx: &mut Context<'_>, request: &Request, is_in_line: bool) -> Gate {
        let Some((position, hold)) = self.obstacle(cx, request) else {
            if is_in_line {
                self.leave_lines(cx, *request);
            }
            return Continue(());
        };

        // Only the first request in line is stopped by the limit itself.
        if matches!(hold, Hold::Until(_)) {
            self.report(cx, request.agent, position);
        }
        self.stand_in_line(cx, *request, position + 1);
        Break(hold)
    }

    /// Takes a request out of line for all of its limits.
    #[inline]
    pub(super) fn leave_lines(&mut self, cx: &mut Context<'_>, request: Request) {
        self.stand_in_line(cx, request, 0);
    }

    /// Puts a request in line for the first `count` of its limits, and takes it out of line for the others.
    #[cold]
    fn stand_in_line(&mut self, cx: &mut Context<'_>, request: Request, count: usize) {
        let AgentLimiters { indices, joined } = &mut self.of_agent[request.agent];
        let id = request.id;
        let mut cause = None;
        for (position, &index) in indices.iter().enumerate().take(count.max(*joined)) {
            let limiter = &mut self.limiters[index];
            if position >= count {
                limiter.remove_from_queue(cx, id);
                continue;
            }
            let is_new_line = position >= *joined;
            if is_new_line && limiter.demand(cx, &request).is_some() {
                limiter.queue.push_back(id);
            }
            cause = Some(limiter.wait_cause(cx, id));
        }

        *joined = count;
        cx.set_wait(id, cause);
    }

    /// Charges a request to every limit that applies to it.
    #[inline(always)]
    pub(super) fn charge(&mut self, cx: &Context<'_>, request: &Request) {
        for &index in &self.of_agent[request.agent].indices {
            let limiter = &mut self.limiters[index];
            if let Some(demand) = limiter.demand(cx, request) {
                limiter.allowance.charge(cx.now(), demand);
            }
        }
    }

    /// Frees the slots that a request would have held for its remaining `duration`.
    pub(super) fn release_slots(&mut self, cx: &mut Context<'_>, request: &Request) {
        for &index in &self.of_agent[request.agent].indices {
            let limiter = &mut self.limiters[index];
            let is_charged = limiter.demand(cx, request).is_some_and(|demand| demand > 0);
            if is_charged && let Allowance::Slots(pool) = &mut limiter.allowance {
                pool.release(cx.now() + request.duration);
                limiter.wake_first(cx);
            }
        }
    }
}
