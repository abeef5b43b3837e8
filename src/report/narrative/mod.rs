//! Narrates a run event by event. The lessons build on these narratives.

pub(super) mod agent_activity;
pub(super) mod agent_status;
pub(crate) mod lesson;
pub(super) mod message_lines;
pub mod narrate;
pub(super) mod phrases;
mod request_lines;
pub(super) mod split_view;
pub(crate) mod steps;
pub(crate) mod transcript;
