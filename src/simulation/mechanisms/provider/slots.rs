//! Limits on concurrent calls: the resources without a service time, which a call holds while it runs.
//!
//! Calls arrive in order of time, so each one knows on arrival when it gets its slot.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use crate::engine::rng::Bernoulli;
use crate::engine::{Keys, Purpose, Time, key_of};
use crate::record::WaitCause;
use crate::simulation::attempt::Attempt;
use crate::team::Resource;

/// The draw that decides whether a call uses a resource.
const SHARE: u64 = 1;

#[derive(Clone, Debug)]
struct Pool {
    /// The index among all resources of the scenario.
    resource: u32,
    key: u64,
    share: Bernoulli,
    capacity: usize,
    busy_until: BinaryHeap<Reverse<Time>>,
}

#[derive(Clone, Debug)]
pub(super) struct CallSlots(Vec<Pool>);

impl CallSlots {
    pub(super) fn new(resources: &[Resource]) -> CallSlots {
        let pools = (0..).zip(resources).filter(|(_, it)| it.service.is_none()).map(|(resource, it)| Pool {
            resource,
            key: key_of(&it.name),
            share: Bernoulli::new(it.share),
            capacity: it.capacity.max(1) as usize,
            busy_until: BinaryHeap::new(),
        });
        CallSlots(pools.collect())
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn reset(&mut self) {
        self.0.iter_mut().for_each(|pool| pool.busy_until.clear());
    }

    fn used_by(&mut self, keys: &Keys, entity: u64) -> impl Iterator<Item = &mut Pool> {
        let draw = move |pool: &Pool| keys.stream_nth(Purpose::Service, pool.key, entity + 1).nth(SHARE);
        self.0.iter_mut().filter(move |pool| pool.share.happens(draw(pool)))
    }

    /// Takes a slot in every pool that a call needs, and returns when it has them all. [`CallSlots::hold`] must follow.
    pub(super) fn take(&mut self, keys: &Keys, attempt: &mut Attempt, now: Time) -> Time {
        let mut begin = now;
        for pool in self.used_by(keys, attempt.entity) {
            while pool.busy_until.peek().is_some_and(|&Reverse(end)| end <= now) {
                pool.busy_until.pop();
            }
            if pool.busy_until.len() >= pool.capacity
                && let Some(Reverse(free)) = pool.busy_until.pop()
            {
                attempt.wait(WaitCause::Queue(pool.resource), begin, free);
                begin = begin.max(free);
            }
        }
        begin
    }

    /// Keeps the slots just taken until `end`.
    pub(super) fn hold(&mut self, keys: &Keys, attempt: &Attempt, end: Time) {
        self.used_by(keys, attempt.entity).for_each(|pool| pool.busy_until.push(Reverse(end)));
    }
}
