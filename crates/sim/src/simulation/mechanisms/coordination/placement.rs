//! A board that is a node of the network: on one agent's machine, or replicated with a quorum.
//!
//! Every attempt that changes the board waits for a message from the board before its call, and sends a message to the
//! board to commit. An agent that cannot reach the board starts nothing and commits nothing, so the board stays
//! consistent at the price of availability.

use crate::simulation::api::Model;
use crate::simulation::mechanisms::coordination::transport::Transport;
use crate::team::{AgentId, BoardPlacement};

/// For each agent, the agent that it has to reach to use the board. Empty if the board is everywhere.
#[derive(Clone, Debug, Default)]
pub(super) struct Contacts(Vec<Option<AgentId>>);

impl Contacts {
    /// Works out the contacts in the network as it is now.
    pub(super) fn new(model: &Model<'_>, transport: &Transport) -> Contacts {
        let agents = AgentId::all(model.agents());
        Contacts(match model.rules().network.board {
            BoardPlacement::With(host) if model.agents() > 1 => {
                let host = AgentId::new(host);
                agents.map(|agent| hops_now(transport, agent, host).map(|_| host)).collect()
            }
            BoardPlacement::Quorum => agents.map(|agent| last_of_quorum(model, transport, agent)).collect(),
            _ => Vec::new(),
        })
    }

    /// Returns a member's contact: itself if it needs nobody, and `None` if it cannot use the board.
    pub(super) fn of(&self, member: AgentId) -> Option<AgentId> {
        self.0.get(member.index()).copied().unwrap_or(Some(member))
    }
}

/// Returns the number of links between two agents, or `None` if they cannot reach each other now.
fn hops_now(transport: &Transport, from: AgentId, to: AgentId) -> Option<u32> {
    if transport.separates(from, to) { None } else { transport.routes.hops(from, to) }
}

/// Returns the farthest member of the majority nearest to an agent, which is the member that answers last.
fn last_of_quorum(model: &Model<'_>, transport: &Transport, agent: AgentId) -> Option<AgentId> {
    let mut reachable: Vec<_> =
        AgentId::all(model.agents()).filter_map(|other| Some((hops_now(transport, agent, other)?, other))).collect();
    reachable.sort_unstable();
    // The list includes the agent itself. With 5 agents, the member at index 2 completes a majority of 3.
    reachable.get(model.agents() / 2).map(|&(_, other)| other)
}
