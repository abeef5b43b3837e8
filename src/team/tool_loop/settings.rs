//! Everything that a scenario says about agents that loop.

use std::sync::Arc;

use crate::team::tool_loop::agent::ToolLoop;
use crate::team::tool_loop::effort::Efforts;
use crate::team::tool_loop::teamwork::{Setup, Teamwork};

/// The agents, the task sizes and the overheads of a team whose agents all loop.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct LoopSettings {
    /// By agent, at least one. The last also describes all further agents.
    pub(crate) agents: Vec<Arc<ToolLoop>>,
    pub(crate) efforts: Arc<Efforts>,
    /// `None`: the setup follows from whether the protocol has a lead.
    pub(crate) setup: Option<Setup>,
    pub(crate) teamwork: Teamwork,
}

impl LoopSettings {
    pub(crate) fn agent(&self, index: usize) -> &ToolLoop {
        &self.agents[index.min(self.agents.len() - 1)]
    }
}
