//! Network between the agents, as a scenario describes it.

use crate::engine::{Dist, Time};

/// The network between the agents. The default is perfect: every message reaches its recipients without delay.
#[derive(Clone, Debug, PartialEq)]
pub struct Network {
    /// Links between the agents.
    pub topology: Topology,
    /// Seconds that a message takes over one link.
    pub delay: Dist,
    /// Probability that a transmission is lost.
    pub loss: f64,
    /// Probability that a message arrives a second time.
    pub duplicate: f64,
    /// Probability that a message is delayed twice, so that later messages can overtake it.
    pub reorder: f64,
    /// Guarantee of delivery.
    pub delivery: Delivery,
    /// Order in which messages arrive.
    pub order: MessageOrder,
    /// Times at which groups of agents can't reach each other.
    pub partitions: Vec<Partition>,
    /// True if agents forward messages between agents that have no direct link.
    pub relays: bool,
    /// Time after which a message without a receipt is sent again.
    pub resend: Time,
    /// Times at which the link between two agents is down.
    #[doc(hidden)]
    pub cuts: Vec<LinkCut>,
    /// Where the task board is in the network.
    #[doc(hidden)]
    pub board: BoardPlacement,
}

impl Default for Network {
    fn default() -> Network {
        Network {
            topology: Topology::Mesh,
            delay: Dist::Constant(0.0),
            loss: 0.0,
            duplicate: 0.0,
            reorder: 0.0,
            delivery: Delivery::AtLeastOnce,
            order: MessageOrder::Fifo,
            partitions: Vec::new(),
            relays: true,
            resend: Time::from_us(2_000_000),
            cuts: Vec::new(),
            board: BoardPlacement::Everywhere,
        }
    }
}

impl Network {
    /// Returns true if the network is as good as the default one: every message arrives without delay.
    ///
    /// A network with a total order never counts as perfect. Its messages pass through a sequencer, which changes the
    /// outcome: a lying agent can no longer send different values to different recipients.
    pub fn is_perfect(&self) -> bool {
        self.has_perfect_links() && !self.is_disrupted()
    }

    /// Returns true if every message arrives without delay, except during a partition or a cut.
    pub(crate) fn has_perfect_links(&self) -> bool {
        self.order != MessageOrder::Total
            && self.topology == Topology::Mesh
            && self.relays
            && self.delay == Dist::Constant(0.0)
            && [self.loss, self.duplicate, self.reorder].iter().all(|&rate| rate == 0.0)
    }

    /// Returns true if the network has a partition or a cut link at some time.
    pub fn is_disrupted(&self) -> bool {
        !self.partitions.is_empty() || !self.cuts.is_empty()
    }

    /// Returns true if any setting other than the placement of the board differs from the default.
    pub fn is_described(&self) -> bool {
        *self != Network { board: self.board, ..Network::default() }
    }
}

/// Links between the agents.
#[derive(Clone, Debug, PartialEq)]
pub enum Topology {
    /// Every agent is linked to every other agent.
    Mesh,
    /// Agent 0 is linked to every other agent.
    Star,
    /// Every agent is linked to the next agent, and the last agent to the first.
    Ring,
    /// Agent `i` is linked to its children, the agents from `branching * i + 1` to `branching * i + branching`.
    Tree {
        /// Number of children of each agent.
        branching: u32,
    },
    /// Agent 0 is linked to every other agent, and those other agents form a ring.
    Hybrid,
    /// A ring in which each agent is linked to its nearest neighbours. Some of these links are redirected to a random
    /// agent (Watts and Strogatz 1998).
    SmallWorld {
        /// Number of neighbours on each side of an agent.
        neighbours: u32,
        /// Probability that a link leads to a random agent.
        rewire: f64,
    },
    /// Each pair of agents is linked at random.
    Random {
        /// Probability of a link.
        probability: f64,
    },
    /// Only the listed pairs of agents are linked. Agents are counted from 0.
    Explicit(Vec<(u32, u32)>),
}

/// Guarantee of delivery.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum Delivery {
    /// A message is sent once: it may be lost.
    AtMostOnce,
    /// A message is sent again until a receipt arrives: it may arrive several times.
    #[default]
    AtLeastOnce,
    /// A message is sent again until a receipt arrives, and the recipient drops duplicates.
    ExactlyOnce,
}

/// Order in which messages arrive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum MessageOrder {
    /// Messages arrive in any order.
    None,
    /// Messages from one agent to another arrive in the order in which they were sent.
    #[default]
    Fifo,
    /// A message arrives after all messages that its sender knew of.
    Causal,
    /// All recipients get the messages in the same order, which a central sequencer sets.
    Total,
}

/// A period during which groups of agents can't reach each other. The agents that are in no listed group together form
/// one more group.
#[derive(Clone, Debug, PartialEq)]
pub struct Partition {
    /// The time at which the partition begins.
    pub from: Time,
    /// The time at which the partition ends; [`Time::MAX`] if it never ends.
    pub to: Time,
    /// Groups of agents, counted from 0.
    pub groups: Vec<Vec<u32>>,
}

/// A period during which the link between two agents is down, in both directions. Nobody relays around it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LinkCut {
    /// The two agents, counted from 0.
    pub between: [u32; 2],
    /// The time at which the link goes down.
    pub from: Time,
    /// The time at which the link is back; [`Time::MAX`] if it never is.
    pub to: Time,
}

/// Where the task board is in the network.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum BoardPlacement {
    /// Every agent reaches the board at once, even during a partition.
    #[default]
    Everywhere,
    /// The board is on the machine of the agent with this index.
    With(u32),
    /// Every agent has a replica, and a change needs a majority of them.
    Quorum,
    /// Every agent has a replica, and each side of a partition goes on with its own.
    Available,
}
