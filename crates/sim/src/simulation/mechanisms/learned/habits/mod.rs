//! Agents whose replies are drawn from [`Habits`](crate::team::Habits). docs/annex/learned-policies.md has the
//! rules.

mod agent;
mod claims;
mod reply;

pub(super) use agent::HabitAgent;
pub(super) use claims::{claim_at_decision, forget_claims, recall_claims};
pub(super) use reply::plan_reply;
