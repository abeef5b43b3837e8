//! Small protocols for the lessons. Each has a switch that breaks it, so comparisons of architectures leave them out.

mod causal_chat;
mod leased_store;
mod shown;
mod split_vote;

pub(super) use causal_chat::causal_chat;
pub(super) use leased_store::leased_store;
pub(super) use split_vote::split_vote;
