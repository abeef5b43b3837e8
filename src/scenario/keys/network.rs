//! Keys of the network between the agents, and of their knowledge of the board.

use crate::problem::quantity::Unit;
use crate::scenario::keys::key::{Expects, MAX_AGENTS, Section, key, needed, section};

const AGENT: Expects = Expects::Count(0, MAX_AGENTS);
const AGENTS_OF_GROUP: Expects = Expects::ListOf(&AGENT);

/// Network between the agents.
pub(super) static NETWORK: Section = section(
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
pub(super) const KNOWLEDGE: Expects = Expects::Either(&[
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
