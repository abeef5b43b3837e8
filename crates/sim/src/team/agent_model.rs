//! How the agents of a team turn a task into calls.

use std::sync::Arc;

use crate::team::tool_loop::LoopSettings;

/// The model of the agents of a team.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum AgentModel {
    /// One call does a task, or a batch of tasks. An agent whose profile has a learned policy follows that policy.
    #[default]
    Call,
    /// Coding agents: a task is a loop of calls and tool uses.
    ToolLoop(Arc<LoopSettings>),
}

impl AgentModel {
    pub fn tool_loops(&self) -> Option<&Arc<LoopSettings>> {
        match self {
            AgentModel::ToolLoop(settings) => Some(settings),
            AgentModel::Call => None,
        }
    }
}
