//! Random numbers for handlers.

use crate::engine::Stream;
use crate::engine::rng::unit;
use crate::team::{AgentId, RandomDraw};

/// How close to 0 and 1 the explorer's fractions are.
const MARGIN: f64 = 1e-3;

/// An agent's source of random numbers. A run derives them from its seed; the explorer tries every outcome.
#[derive(Clone, Debug)]
pub struct AgentRandom {
    stream: Stream,
    agent: AgentId,
    /// The number of draws so far: in the whole run, or in this event of an explored run.
    pub(super) count: u32,
    /// The outcomes that the explorer has chosen for this event.
    chosen: Option<Vec<u32>>,
    /// The first draw beyond those. The handler's result is then discarded.
    pub(super) open: Option<RandomDraw>,
}

impl AgentRandom {
    pub(super) fn seeded(stream: Stream, agent: AgentId, count: u32) -> AgentRandom {
        AgentRandom { stream, agent, count, chosen: None, open: None }
    }

    pub(super) fn explored(agent: AgentId, chosen: Vec<u32>) -> AgentRandom {
        AgentRandom { chosen: Some(chosen), ..AgentRandom::seeded(Stream::default(), agent, 0) }
    }

    /// Returns a whole number from 0 to `bound - 1`, each equally likely.
    ///
    /// # Panics
    ///
    /// If `bound` is 0. Like any panic in a handler, this ends the run with a report.
    pub fn below(&mut self, bound: u32) -> u32 {
        assert!(bound > 0, "cannot draw a number below 0");
        if bound == 1 {
            return 0;
        }
        let (chosen, bits) = self.draw(Some(bound));
        chosen.unwrap_or((((bits >> 32) * u64::from(bound)) >> 32) as u32)
    }

    /// Returns one of `items`, or `None` if there are none.
    pub fn choose<'a, T>(&mut self, items: &'a [T]) -> Option<&'a T> {
        items.get(self.below(items.len().max(1) as u32) as usize)
    }

    /// Returns a number in [0, 1). The explorer tries only 0.001 and 0.999, which suits a timeout or a biased coin.
    pub fn fraction(&mut self) -> f64 {
        match self.draw(None) {
            (Some(0), _) => MARGIN,
            (Some(_), _) => 1.0 - MARGIN,
            (None, bits) => unit(bits),
        }
    }

    /// Returns the explorer's outcome, if it has chosen one, and random bits.
    fn draw(&mut self, bound: Option<u32>) -> (Option<u32>, u64) {
        let index = self.count;
        self.count = index.wrapping_add(1);
        let chosen = self.chosen.as_ref().map(|chosen| chosen.get(index as usize).copied());
        if chosen == Some(None) {
            self.open.get_or_insert(RandomDraw { bound, outcome: 0 });
        }
        (chosen.flatten(), self.stream.nth(u64::from(self.agent) << 32 | u64::from(index)))
    }
}
