//! Keys of the mechanisms of a distributed team: network, knowledge and others, each with its file.

use crate::engine::Time;
use crate::problem::plural;
use crate::problem::quantity::{self, Unit};
use crate::scenario::node::{Node, NodeKind};
use crate::scenario::resolver::Resolver;
use crate::team::network::{BoardPlacement, LinkCut};
use crate::team::{Delivery, Knowledge, Mechanisms, MessageOrder, Network, Partition, Topology};

impl Resolver<'_> {
    /// Resolves the mechanisms of the document.
    pub(super) fn mechanisms(&mut self) -> Mechanisms {
        Mechanisms {
            network: self.network(),
            knowledge: self.knowledge(),
            failure: self.failure(),
            provider: self.provider(),
            quality: self.quality_control(),
            agreement: self.agreement(),
        }
    }

    fn network(&mut self) -> Network {
        let perfect = Network::default();
        let Some(node) = self.root.key("network") else { return perfect };
        let word = |key: &str| node.key(key).and_then(Node::text);
        let rate = |key: &str| node.key(key).and_then(Node::number).unwrap_or(0.0);
        let partitions = node.key("partitions").map_or(&[][..], Node::items);
        Network {
            topology: node.key("topology").map_or(Topology::Mesh, |node| self.topology(node)),
            delay: match node.key("delay") {
                Some(delay) => self.dist(delay, Unit::Seconds, "network.delay"),
                None => perfect.delay,
            },
            loss: rate("loss"),
            duplicate: rate("duplicate"),
            reorder: rate("reorder"),
            delivery: match word("delivery") {
                Some("at_most_once") => Delivery::AtMostOnce,
                Some("exactly_once") => Delivery::ExactlyOnce,
                _ => Delivery::AtLeastOnce,
            },
            order: match word("order") {
                Some("none") => MessageOrder::None,
                Some("causal") => MessageOrder::Causal,
                Some("total") => MessageOrder::Total,
                _ => MessageOrder::Fifo,
            },
            partitions: partitions.iter().enumerate().map(|(index, node)| self.partition(index, node)).collect(),
            relays: node.key("relays").is_none_or(|node| node.kind == NodeKind::Bool(true)),
            resend: node.key("resend").and_then(duration).unwrap_or(perfect.resend),
        }
    }

    fn topology(&mut self, node: &Node) -> Topology {
        let links = node.key("links").map_or(&[][..], Node::items).iter().enumerate();
        for (index, link) in links {
            let path = format!("network.topology.links[{index}]");
            let ends: Vec<u32> = link.items().iter().filter_map(number).collect();
            if ends.len() != 2 {
                let message = plural(ends.len(), "agent");
                self.report("out-of-range", link.line, &path, message, "the two agents of a link, such as [0, 1]");
            } else if ends[0] == ends[1] {
                let message = format!("agent {} is linked to itself", ends[0]);
                self.report("out-of-range", link.line, &path, message, "two agents, such as [0, 1]");
            }
        }
        topology(node)
    }

    fn partition(&mut self, index: usize, node: &Node) -> Partition {
        let (from, to) = interval(node);
        let groups = node.key("groups").map_or(&[][..], Node::items).iter();
        let groups: Vec<Vec<u32>> = groups.map(|group| group.items().iter().filter_map(number).collect()).collect();
        let partition = Partition { from, to, groups };
        let path = format!("network.partitions[{index}]");
        let named: Vec<u32> = partition.groups.concat();
        let is_repeated = |(index, agent): &(usize, &u32)| named[..*index].contains(agent);
        if let Some((_, agent)) = named.iter().enumerate().find(is_repeated) {
            let message = format!("agent {agent} is named twice");
            self.report(
                "out-of-range",
                node.line,
                &format!("{path}.groups"),
                message,
                "each agent in one group at most",
            );
        }
        if partition.to <= partition.from {
            let message = format!("the partition ends at {}, and starts at {}", partition.to, partition.from);
            self.report("out-of-range", node.line, &format!("{path}.to"), message, "a later time than \"from\"");
        }
        if partition.groups.iter().all(Vec::is_empty) {
            let message = "the partition names no agent".to_owned();
            self.report("out-of-range", node.line, &format!("{path}.groups"), message, "groups such as [[0, 1], [2]]");
        }
        partition
    }

    /// Resolves `network.cuts`.
    pub(super) fn cuts(&mut self) -> Vec<LinkCut> {
        let mut cuts = Vec::new();
        for (index, node) in self.root.get("network.cuts").map_or(&[][..], Node::items).iter().enumerate() {
            let path = |key: &str| format!("network.cuts[{index}].{key}");
            let (from, to) = interval(node);
            if to <= from {
                let message = format!("the cut ends at {to}, and starts at {from}");
                self.report("out-of-range", node.line, &path("to"), message, "a later time than \"from\"");
            }
            let ends: Vec<u32> = node.key("between").map_or(&[][..], Node::items).iter().filter_map(number).collect();
            match ends[..] {
                [one, other] if one != other => cuts.push(LinkCut { between: [one, other], from, to }),
                _ => {
                    let (message, expected) = (format!("{ends:?} is not a link"), "two agents, such as [0, 1]");
                    self.report("out-of-range", node.line, &path("between"), message, expected);
                }
            }
        }
        cuts
    }

    /// Resolves `network.board`.
    pub(super) fn board(&mut self) -> BoardPlacement {
        match self.root.get("network.board").and_then(Node::text) {
            Some("quorum") => BoardPlacement::Quorum,
            Some("available") => {
                if let Some(node) = self.root.key("knowledge").filter(|node| node.text() != Some("shared")) {
                    let message = "with \"board: available\" agents decide on the replica of their side".to_owned();
                    self.report("combination", node.line, "knowledge", message, "shared, or another network.board");
                }
                BoardPlacement::Available
            }
            _ => self
                .root
                .get("network.board.with")
                .and_then(number)
                .map_or(BoardPlacement::Everywhere, BoardPlacement::With),
        }
    }

    fn knowledge(&mut self) -> Knowledge {
        let Some(node) = self.root.key("knowledge") else { return Knowledge::Shared };
        let time = |path: &str| node.get(path).and_then(duration).unwrap_or_default();
        let knowledge = match node.text() {
            Some("round") => Knowledge::Round,
            Some("messages_only") => Knowledge::MessagesOnly,
            Some(_) => Knowledge::Shared,
            None if node.key("gossip").is_some() => Knowledge::Gossip { every: time("gossip.every") },
            // A copy that is renewed at once is the board.
            None if time("stale.refresh") == Time::ZERO => Knowledge::Shared,
            None => Knowledge::Stale { refresh: time("stale.refresh") },
        };
        if knowledge == Knowledge::Round && self.root.key("pacing").is_none_or(|node| node.text() == Some("async")) {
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

fn topology(node: &Node) -> Topology {
    let count = |path: &str, default: u32| node.get(path).and_then(Node::whole).map_or(default, |value| value as u32);
    let rate = |path: &str, default: f64| node.get(path).and_then(Node::number).unwrap_or(default);
    match node.text() {
        Some("star") => Topology::Star,
        Some("ring") => Topology::Ring,
        Some("tree") => Topology::Tree { branching: 2 },
        Some("hybrid") => Topology::Hybrid,
        Some(_) => Topology::Mesh,
        None if node.key("tree").is_some() => Topology::Tree { branching: count("tree.branching", 2) },
        None if node.key("small_world").is_some() => Topology::SmallWorld {
            neighbours: count("small_world.neighbours", 2),
            rewire: rate("small_world.rewire", 0.1),
        },
        None if node.key("random").is_some() => Topology::Random { probability: rate("random.probability", 0.5) },
        None => {
            let links = node.key("links").map_or(&[][..], Node::items);
            let ends = |link: &Node| Some((number(link.items().first()?)?, number(link.items().get(1)?)?));
            Topology::Explicit(links.iter().filter_map(ends).collect())
        }
    }
}

/// Returns the start and the end of a partition or a cut.
fn interval(node: &Node) -> (Time, Time) {
    let time = |key: &str| node.key(key).and_then(duration);
    (time("from").unwrap_or_default(), time("to").unwrap_or(Time::MAX))
}

/// Returns a duration.
pub(super) fn duration(node: &Node) -> Option<Time> {
    node.text().and_then(|text| quantity::duration(text).ok()).map(Time::from_secs)
}

fn number(node: &Node) -> Option<u32> {
    node.whole().and_then(|value| u32::try_from(value).ok())
}
