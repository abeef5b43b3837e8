//! Knowledge of the board on which agents decide, as a scenario describes it.

use crate::engine::Time;

/// Source of an agent's knowledge of the board. A claim is always settled on the true board.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum Knowledge {
    /// Every agent reads the true board at each decision.
    #[default]
    Shared,
    /// An agent reads a copy of the board that is renewed at most this often.
    Stale {
        /// Shortest time between two renewals.
        refresh: Time,
    },
    /// All agents of a round decide on the board at the start of the round.
    Round,
    /// An agent learns only what it did itself and what messages name.
    MessagesOnly,
    /// Agents exchange their copies of the board with random neighbours.
    Gossip {
        /// Time between two exchanges of an agent.
        every: Time,
    },
}
