//! The readers of the sections that describe the team and its mechanisms.

pub(super) mod agreement;
pub(super) mod architecture;
pub(super) mod coding_team;
pub(super) mod consistency;
pub(super) mod counted_cache;
pub(super) mod failure;
pub(super) mod fitted_limits;
pub(super) mod hard_tasks;
pub(super) mod network;
pub(super) mod organisation;
pub(super) mod prices;
pub(super) mod profile;
pub(super) mod provider;
pub(super) mod quality;
pub(super) mod quotas;
pub(super) mod servers;
pub(super) mod stated_limits;
pub(super) mod team;
pub(super) mod tool_loop;
