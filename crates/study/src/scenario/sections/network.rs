//! The sections `network` and `knowledge`: their keys and their readers.

use crate::engine::Time;
use crate::problem::plural;
use crate::problem::quantity::Unit;
use crate::scenario::key::{Expects, MAX_AGENTS, Section, key, needed, section};
use crate::scenario::resolver::{Resolver, duration};
use crate::scenario::syntax::node::{Node, NodeKind};
use crate::team::{BoardPlacement, Delivery, Knowledge, LinkCut, MessageOrder, Network, Partition, Topology};

const AGENT: Expects = Expects::Count(0, MAX_AGENTS);
const AGENTS_OF_GROUP: Expects = Expects::ListOf(&AGENT);

/// Network between the agents.
pub(in crate::scenario) static NETWORK: Section = section(
    "Network between the agents.",
    &[
        key("topology", TOPOLOGY, "mesh", "Links between the agents."),
        key("delay", Expects::Dist(Unit::Seconds), "0s", "Time that a message takes over one link."),
        key("loss", Expects::Probability, "0", "Probability that a transmission is lost."),
        key("duplicate", Expects::Probability, "0", "Probability that a message arrives a second time."),
        key("reorder", Expects::Probability, "0", "Probability that a message takes a second delay."),
        key("delivery", DELIVERY, "at_least_once", "Guarantee of delivery."),
        key("order", ORDER, "fifo", "Order in which messages arrive."),
        key("partitions", Expects::ListOf(&Expects::Section(&PARTITION)), "[]", "Times without a link between groups."),
        key("cuts", Expects::ListOf(&Expects::Section(&CUT)), "[]", "Times without a link between two agents."),
        key("board", BOARD, "everywhere", "Where the task board is, and who can use it during a partition."),
        key("relays", Expects::Bool, "true", "With true, agents pass messages on between those without a link."),
        key("resend", Expects::Duration, "2s", "Time after which a message without a receipt is sent again."),
    ],
);

const TOPOLOGY: Expects = Expects::Either(&[
    Expects::OneOf(&[
        ("mesh", "every agent with every other"),
        ("star", "agent 0 with every other"),
        ("ring", "every agent with the next"),
        ("tree", "every agent with two below it"),
        ("hybrid", "star and ring together"),
    ]),
    Expects::Section(&TOPOLOGY_WITH),
]);

static TOPOLOGY_WITH: Section = Section {
    about: "Topology with parameters.",
    keys: &[
        key("tree", Expects::Section(&TREE), "", "Every agent with those below it."),
        key("small_world", Expects::Section(&SMALL_WORLD), "", "Ring of neighbours with a few far links."),
        key("random", Expects::Section(&RANDOM), "", "Every pair with the same probability."),
        key("links", Expects::ListOf(&Expects::ListOf(&AGENT)), "", "Pairs of agents, counted from 0."),
    ],
    exactly_one: &["tree", "small_world", "random", "links"],
};

static TREE: Section =
    section("Tree of agents.", &[key("branching", Expects::Count(1, MAX_AGENTS), "2", "Number of agents below one.")]);

static SMALL_WORLD: Section = section(
    "Small world of Watts and Strogatz (1998).",
    &[
        key("neighbours", Expects::Count(1, MAX_AGENTS), "2", "Links to each side."),
        key("rewire", Expects::Probability, "0.1", "Probability that a link leads to a random agent."),
    ],
);

static RANDOM: Section = section(
    "Random graph.",
    &[key("probability", Expects::Probability, "0.5", "Probability of a link between two agents.")],
);

const DELIVERY: Expects = Expects::OneOf(&[
    ("at_most_once", "sent once: a message may be lost"),
    ("at_least_once", "sent again until a receipt arrives: a message may arrive several times"),
    ("exactly_once", "the same, and the recipient drops repetitions"),
]);

const ORDER: Expects = Expects::OneOf(&[
    ("none", "as the network delivers them"),
    ("fifo", "messages from one agent to another in the order in which they were sent"),
    ("causal", "a message after all those that its sender knew of"),
    ("total", "all messages in one order at all recipients, set by a sequencer"),
]);

const BOARD: Expects = Expects::Either(&[
    Expects::OneOf(&[
        ("everywhere", "every agent reaches it at once, even during a partition"),
        ("quorum", "replicated: a change needs a majority of the agents, so a minority stops"),
        ("available", "replicated: each side of a partition goes on alone, and work is duplicated"),
    ]),
    Expects::Section(&BOARD_WITH),
]);

static BOARD_WITH: Section = section(
    "Board on one side of the network.",
    &[needed("with", AGENT, "Agent whose machine holds the board, counted from 0.")],
);

static CUT: Section = section(
    "Time during which no message passes between two agents.",
    &[
        needed("between", AGENTS_OF_GROUP, "The two agents, counted from 0."),
        needed("from", Expects::Duration, "Start."),
        key("to", Expects::Duration, "(never)", "End."),
    ],
);

static PARTITION: Section = section(
    "Time during which groups of agents can't reach each other.",
    &[
        needed("from", Expects::Duration, "Start."),
        key("to", Expects::Duration, "(never)", "End."),
        needed(
            "groups",
            Expects::ListOf(&AGENTS_OF_GROUP),
            "Groups of agents, counted from 0; all others form a group of their own.",
        ),
    ],
);

/// Knowledge of the board on which agents decide.
pub(in crate::scenario) const KNOWLEDGE: Expects = Expects::Either(&[
    Expects::OneOf(&[
        ("shared", "every agent reads the true board at each decision"),
        ("round", "all agents of a round decide on the board at its start"),
        ("messages_only", "an agent learns what it did itself and what messages name"),
    ]),
    Expects::Section(&KNOWLEDGE_WITH),
]);

static KNOWLEDGE_WITH: Section = Section {
    about: "Knowledge with parameters.",
    keys: &[
        key("stale", Expects::Section(&STALE), "", "Copies of the board that are renewed at intervals."),
        key("gossip", Expects::Section(&GOSSIP), "", "Copies of the board that neighbours exchange."),
    ],
    exactly_one: &["stale", "gossip"],
};

static STALE: Section = section(
    "Copies of the board that are renewed at intervals.",
    &[needed("refresh", Expects::Duration, "Shortest time between two renewals of a copy.")],
);

static GOSSIP: Section = section(
    "Copies of the board that neighbours exchange.",
    &[needed("every", Expects::Duration, "Time between two exchanges of an agent.")],
);

impl Resolver<'_> {
    pub(in crate::scenario) fn network(&mut self) -> Network {
        let perfect_network = Network::default();
        let Some(node) = self.root.key("network") else { return perfect_network };
        let partitions = items_under(node, "partitions").iter().enumerate();
        let partitions = partitions.map(|(index, node)| self.partition(index, node)).collect();
        let cuts = self.cuts();

        Network {
            topology: node.key("topology").map_or(Topology::Mesh, |node| self.checked_topology(node)),
            delay: match node.key("delay") {
                Some(delay) => self.dist(delay, Unit::Seconds, "network.delay"),
                None => perfect_network.delay,
            },
            loss: number_or(node, "loss", 0.0),
            duplicate: number_or(node, "duplicate", 0.0),
            reorder: number_or(node, "reorder", 0.0),
            delivery: match node.key("delivery").and_then(Node::text) {
                Some("at_most_once") => Delivery::AtMostOnce,
                Some("exactly_once") => Delivery::ExactlyOnce,
                _ => Delivery::AtLeastOnce,
            },
            order: match node.key("order").and_then(Node::text) {
                Some("none") => MessageOrder::None,
                Some("causal") => MessageOrder::Causal,
                Some("total") => MessageOrder::Total,
                _ => MessageOrder::Fifo,
            },
            relays: node.key("relays").is_none_or(|node| node.kind == NodeKind::Bool(true)),
            resend: node.key("resend").and_then(duration).unwrap_or(perfect_network.resend),
            partitions,
            cuts,
            board: self.board(),
        }
    }

    /// Reads the topology, and reports each explicit link that does not join two different agents.
    fn checked_topology(&mut self, node: &Node) -> Topology {
        for (index, link) in items_under(node, "links").iter().enumerate() {
            let path = format!("network.topology.links[{index}]");
            let ends = agent_indices(link.items());
            let [one, other] = ends[..] else {
                let message = plural(ends.len(), "agent");
                self.report("out-of-range", link.line, &path, message, "the two agents of a link, such as [0, 1]");
                continue;
            };
            if one == other {
                let message = format!("agent {one} is linked to itself");
                self.report("out-of-range", link.line, &path, message, "two agents, such as [0, 1]");
            }
        }
        topology(node)
    }

    /// Reads the item at `index` of `network.partitions`.
    fn partition(&mut self, index: usize, node: &Node) -> Partition {
        let (from, to) = interval(node);
        let groups: Vec<Vec<u32>> =
            items_under(node, "groups").iter().map(|group| agent_indices(group.items())).collect();

        let path = format!("network.partitions[{index}]");
        if let Some(agent) = first_repeated(&groups.concat()) {
            let message = format!("agent {agent} is named twice");
            let expected = "each agent in one group at most";
            self.report("out-of-range", node.line, &format!("{path}.groups"), message, expected);
        }

        if to <= from {
            let message = format!("the partition ends at {to}, and starts at {from}");
            self.report("out-of-range", node.line, &format!("{path}.to"), message, "a later time than \"from\"");
        }
        if groups.iter().all(Vec::is_empty) {
            let message = "the partition names no agent".to_owned();
            self.report("out-of-range", node.line, &format!("{path}.groups"), message, "groups such as [[0, 1], [2]]");
        }

        Partition { from, to, groups }
    }

    /// Resolves `network.cuts`.
    fn cuts(&mut self) -> Vec<LinkCut> {
        let mut cuts = Vec::new();
        for (index, node) in self.root.get("network.cuts").map_or(&[][..], Node::items).iter().enumerate() {
            let path = |key: &str| format!("network.cuts[{index}].{key}");
            let (from, to) = interval(node);
            if to <= from {
                let message = format!("the cut ends at {to}, and starts at {from}");
                self.report("out-of-range", node.line, &path("to"), message, "a later time than \"from\"");
            }

            let ends = agent_indices(items_under(node, "between"));
            match ends[..] {
                [one, other] if one != other => cuts.push(LinkCut { between: [one, other], from, to }),
                _ => {
                    let message = format!("{ends:?} is not a link");
                    let expected = "two agents, such as [0, 1]";
                    self.report("out-of-range", node.line, &path("between"), message, expected);
                }
            }
        }
        cuts
    }

    /// Resolves `network.board`.
    fn board(&mut self) -> BoardPlacement {
        match self.root.get("network.board").and_then(Node::text) {
            Some("quorum") => BoardPlacement::Quorum,
            Some("available") => {
                if let Some(node) = self.root.key("knowledge").filter(|node| node.text() != Some("shared")) {
                    let message = "with \"board: available\" agents decide on the replica of their side".to_owned();
                    self.report("combination", node.line, "knowledge", message, "shared, or another network.board");
                }
                BoardPlacement::Available
            }
            _ => {
                let host = self.root.get("network.board.with").and_then(Node::integer);
                host.map_or(BoardPlacement::Everywhere, BoardPlacement::With)
            }
        }
    }

    pub(in crate::scenario) fn knowledge(&mut self) -> Knowledge {
        let Some(node) = self.root.key("knowledge") else { return Knowledge::Shared };
        let knowledge = read_knowledge(node);
        let has_rounds = self.root.key("pacing").is_some_and(|pacing| pacing.text() != Some("async"));

        if knowledge == Knowledge::Round && !has_rounds {
            let message = "\"knowledge\" is round, but \"pacing\" is async: there are no rounds".to_owned();
            self.report("combination", node.line, "knowledge", message, "pacing: rounds, or another knowledge");
        }
        if knowledge == (Knowledge::Gossip { every: Time::ZERO }) {
            let message = "agents would exchange their boards without a pause".to_owned();
            self.report("out-of-range", node.line, "knowledge.gossip.every", message, "a duration above 0s");
        }
        knowledge
    }
}

/// Reads the value of `knowledge`: a name, or a map from a name to its parameters.
fn read_knowledge(node: &Node) -> Knowledge {
    if let Some(name) = node.text() {
        return match name {
            "round" => Knowledge::Round,
            "messages_only" => Knowledge::MessagesOnly,
            _ => Knowledge::Shared,
        };
    }

    let time_at = |path: &str| node.get(path).and_then(duration).unwrap_or_default();
    if node.key("gossip").is_some() {
        return Knowledge::Gossip { every: time_at("gossip.every") };
    }
    // A copy that is refreshed without delay is never stale.
    let refresh = time_at("stale.refresh");
    if refresh == Time::ZERO { Knowledge::Shared } else { Knowledge::Stale { refresh } }
}

/// Reads the value of `network.topology`: a name, or a map from a name to its parameters.
fn topology(node: &Node) -> Topology {
    if let Some(name) = node.text() {
        return match name {
            "star" => Topology::Star,
            "ring" => Topology::Ring,
            "tree" => Topology::Tree { branching: 2 },
            "hybrid" => Topology::Hybrid,
            _ => Topology::Mesh,
        };
    }

    if node.key("tree").is_some() {
        Topology::Tree { branching: count_or(node, "tree.branching", 2) }
    } else if node.key("small_world").is_some() {
        Topology::SmallWorld {
            neighbours: count_or(node, "small_world.neighbours", 2),
            rewire: number_or(node, "small_world.rewire", 0.1),
        }
    } else if node.key("random").is_some() {
        Topology::Random { probability: number_or(node, "random.probability", 0.5) }
    } else {
        Topology::Explicit(items_under(node, "links").iter().filter_map(link_ends).collect())
    }
}

/// Returns the items of the list under `key`, or nothing if the key is absent.
fn items_under<'a>(node: &'a Node, key: &str) -> &'a [Node] {
    node.key(key).map_or(&[], Node::items)
}

/// Returns the first agent that occurs a second time in the list.
fn first_repeated(agents: &[u32]) -> Option<u32> {
    for (position, agent) in agents.iter().enumerate() {
        if agents[..position].contains(agent) {
            return Some(*agent);
        }
    }
    None
}

fn agent_indices(items: &[Node]) -> Vec<u32> {
    items.iter().filter_map(Node::integer).collect()
}

fn count_or(node: &Node, path: &str, default: u32) -> u32 {
    node.get(path).and_then(Node::whole).map_or(default, |value| value as u32)
}

fn number_or(node: &Node, path: &str, default: f64) -> f64 {
    node.get(path).and_then(Node::number).unwrap_or(default)
}

fn link_ends(link: &Node) -> Option<(u32, u32)> {
    let [from, to, ..] = link.items() else { return None };
    Some((from.integer()?, to.integer()?))
}

/// Returns the start and the end of a partition or a cut.
fn interval(node: &Node) -> (Time, Time) {
    let time = |key: &str| node.key(key).and_then(duration);
    (time("from").unwrap_or_default(), time("to").unwrap_or(Time::MAX))
}
