//! A board that is a node of the network: on one agent's machine, or replicated with a quorum.
//!
//! Every attempt that changes the board waits for a message from it before the call, and sends one to commit. An agent
//! that cannot reach the board starts nothing and commits nothing. The board stays consistent, and that agent stops.

use crate::simulation::api::Model;
use crate::simulation::mechanisms::coordination::transport::Transport;
use crate::spec::BoardPlacement;
use crate::team::AgentId;

/// For each agent, whom it has to reach to use the board. Empty if the board is everywhere.
#[derive(Clone, Debug, Default)]
pub(super) struct Contacts(Vec<Option<AgentId>>);

impl Contacts {
    /// Works out the contacts in the network as it is now.
    pub(super) fn new(model: &Model<'_>, transport: &Transport) -> Contacts {
        let agents = || AgentId::all(model.agents());
        let hops = |from, to| transport.routes.hops(from, to).filter(|_| !transport.separates(from, to));
        // The farthest member of the nearest majority answers last.
        let last_of_quorum = |agent| {
            let mut reachable: Vec<_> = agents().filter_map(|other| Some((hops(agent, other)?, other))).collect();
            reachable.sort_unstable();
            reachable.get(model.agents() / 2).map(|&(_, other)| other)
        };
        Contacts(match model.rules().network.board {
            BoardPlacement::With(host) if model.agents() > 1 => {
                let host = AgentId::new(host);
                agents().map(|agent| hops(agent, host).map(|_| host)).collect()
            }
            BoardPlacement::Quorum => agents().map(last_of_quorum).collect(),
            _ => Vec::new(),
        })
    }

    /// Returns a member's contact: itself if it needs nobody, and `None` if it cannot use the board.
    pub(super) fn of(&self, member: AgentId) -> Option<AgentId> {
        self.0.get(member.index()).copied().unwrap_or(Some(member))
    }
}
