//! The physical network: who reaches whom at what time, and how long a transmission takes. It has no state.
//!
//! ```text
//! arrival = departure + delay of each link + time until a transmission succeeds
//! ```

use crate::engine::rng::Bernoulli;
use crate::engine::{Dist, Sampler, Samplers, Stream, Time};
use crate::simulation::api::Model;
use crate::team::topology::Links;
use crate::team::{AgentId, Delivery};

// Indices into the random draws of a message.
const DUPLICATE: u64 = 0;
const REORDER: u64 = 1;
const SECOND_DELAY: u64 = 2;
const RECEIPT: u64 = 3;
/// The index of the first draw for the transmissions over links.
const FIRST_LINK_DRAW: u64 = 8;
/// Each transmission has one draw for its delay, followed by one for its loss.
const DRAWS_PER_TRANSMISSION: u64 = 2;
/// A sender gives up after this many lost transmissions.
const MAX_TRANSMISSIONS: u64 = 1_000;

/// A partition or a cut link that lasts from `from` until `to`, compiled for one team.
#[derive(Debug)]
struct CompiledDisruption {
    from: Time,
    to: Time,
    damage: Damage,
}

#[derive(Debug)]
enum Damage {
    /// The team is split, and only these links remain.
    Partition(Links),
    /// The link between these two agents is cut.
    Cut([AgentId; 2]),
}

impl CompiledDisruption {
    /// Compiles the partitions, and then the cut links. A team of one agent has no link to cut.
    fn all(model: &Model<'_>) -> Vec<CompiledDisruption> {
        let network = &model.rules().network;
        let mut disruptions = Vec::new();
        for partition in &network.partitions {
            let links = Links::within(&network.topology, model.agents(), model.scenario().seed, &partition.groups);
            let damage = Damage::Partition(links);
            disruptions.push(CompiledDisruption { from: partition.from, to: partition.to, damage });
        }

        if model.agents() > 1 {
            for cut in &network.cuts {
                let damage = Damage::Cut(cut.between.map(AgentId::new));
                disruptions.push(CompiledDisruption { from: cut.from, to: cut.to, damage });
            }
        }
        disruptions
    }

    fn separates(&self, one: AgentId, other: AgentId) -> bool {
        if one == other {
            return false;
        }
        match &self.damage {
            // A length of 0 means that there is no route.
            Damage::Partition(links) => links.length(one, other) == 0,
            Damage::Cut(ends) => ends.contains(&one) && ends.contains(&other),
        }
    }
}

#[derive(Debug)]
pub(super) struct Routes {
    links: Links,
    /// True if a message may cross several links.
    relays: bool,
    disruptions: Vec<CompiledDisruption>,
    /// Microseconds over one link.
    delay: Sampler,
    loss: Bernoulli,
    duplicate: Bernoulli,
    reorder: Bernoulli,
    /// The time after which a lost message is sent again.
    resend: Time,
    /// Set if the fate of a message depends on its draws.
    pub(super) is_random: bool,
    /// Before this time every message arrives at once.
    pub(super) perfect_until: Time,
}

impl Routes {
    pub(super) fn new(model: &Model<'_>, samplers: &Samplers) -> Routes {
        let network = &model.rules().network;
        let seed = model.scenario().seed;
        let agents = model.agents();
        let has_faults = network.loss > 0.0 || network.duplicate > 0.0 || network.reorder > 0.0;
        let disruptions = CompiledDisruption::all(model);
        let first_disruption = disruptions.iter().map(|disruption| disruption.from).min().unwrap_or(Time::MAX);

        Routes {
            perfect_until: if network.has_perfect_links() { first_disruption } else { Time::ZERO },
            links: Links::new(&network.topology, agents, seed),
            relays: network.relays,
            disruptions,
            delay: samplers.get(&network.delay.scaled(1e6)),
            loss: Bernoulli::new(network.loss),
            duplicate: Bernoulli::new(network.duplicate),
            reorder: Bernoulli::new(network.reorder),
            resend: network.resend,
            is_random: has_faults || !matches!(network.delay, Dist::Constant(_)),
        }
    }

    /// Returns true if there is no partition and no cut at any time.
    pub(super) fn is_intact(&self) -> bool {
        self.disruptions.is_empty()
    }

    pub(super) fn loses_everything(&self) -> bool {
        self.loss.is_certain()
    }

    /// Returns the next time at which a partition or a cut begins or ends.
    pub(super) fn next_change(&self, after: Time) -> Option<Time> {
        self.disruptions
            .iter()
            .flat_map(|disruption| [disruption.from, disruption.to])
            .filter(|&at| after < at && at < Time::MAX)
            .min()
    }

    /// Returns the number of links between two members, or `None` if the topology has no route.
    pub(super) fn hops(&self, from: AgentId, to: AgentId) -> Option<u32> {
        if from == to {
            return Some(0);
        }
        match self.links.length(from, to) {
            0 => None,
            1 => Some(1),
            hops => self.relays.then_some(hops),
        }
    }

    /// Returns the end of a disruption that separates two members at a given time.
    pub(super) fn separated_until(&self, one: AgentId, other: AgentId, at: Time) -> Option<Time> {
        self.disruptions
            .iter()
            .find(|disruption| disruption.from <= at && at < disruption.to && disruption.separates(one, other))
            .map(|disruption| disruption.to)
    }

    /// Returns when a message that crosses `hops` links arrives, or `None` if it never does.
    pub(super) fn arrival(
        &self,
        ends: [AgentId; 2],
        hops: u32,
        sent: Time,
        delivery: Delivery,
        draws: Stream,
    ) -> Option<Time> {
        let [from, to] = ends;
        let is_resent = delivery != Delivery::AtMostOnce;
        let travel = self.travel_time(hops, is_resent, draws)?;

        // A message needs its route when it leaves and when it arrives.
        let mut departure = sent;
        let blocked_until = |at| self.separated_until(from, to, at);
        while let Some(end) = blocked_until(departure).or_else(|| blocked_until(departure + travel)) {
            if !is_resent || end == Time::MAX {
                return None;
            }
            // The sender retries at fixed intervals, so the message leaves with the first retry after the disruption.
            let pause_us = self.resend.as_us().max(1);
            let retries = (end - departure).as_us().div_ceil(pause_us);
            departure += Time::from_us(retries.saturating_mul(pause_us));
        }
        Some(departure + travel)
    }

    /// Returns how long a message takes over `hops` links, including the waits to resend lost transmissions. Returns
    /// `None` if the message is lost for good.
    #[inline]
    fn travel_time(&self, hops: u32, is_resent: bool, draws: Stream) -> Option<Time> {
        let mut travel = Time::ZERO;
        let mut delay_draw = FIRST_LINK_DRAW;
        for _ in 0..hops {
            while self.loss.sample_at(draws, delay_draw + 1) {
                delay_draw += DRAWS_PER_TRANSMISSION;
                if !is_resent || delay_draw > DRAWS_PER_TRANSMISSION * MAX_TRANSMISSIONS {
                    return None;
                }
                travel += self.resend;
            }
            travel += Time::from_us_f64(self.delay.at(draws.nth(delay_draw)));
            delay_draw += DRAWS_PER_TRANSMISSION;
        }

        // A reordered message is delayed once more, so that later messages can overtake it.
        if self.reorder.sample_at(draws, REORDER) {
            travel += Time::from_us_f64(self.delay.at(draws.nth(SECOND_DELAY)));
        }
        Some(travel)
    }

    /// Returns true if a message arrives twice: it is duplicated on the way, or sent again because its receipt is lost.
    pub(super) fn repeats(&self, delivery: Delivery, draws: Stream) -> bool {
        let is_duplicated = self.duplicate.sample_at(draws, DUPLICATE);
        match delivery {
            Delivery::AtMostOnce => is_duplicated,
            Delivery::AtLeastOnce => is_duplicated || self.loss.sample_at(draws, RECEIPT),
            Delivery::ExactlyOnce => false,
        }
    }
}
