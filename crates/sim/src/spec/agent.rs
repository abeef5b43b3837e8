//! How the agents of a team turn a task into calls.

use std::sync::Arc;

use crate::engine::Time;
use crate::team::settings::settings;
use crate::team::tool_loop::LoopSettings;

/// The model of the agents of a team.
#[derive(Clone, Debug, Default, PartialEq)]
#[doc(hidden)]
pub enum AgentModel {
    /// One call does a task, or a batch of tasks.
    #[default]
    Call,
    /// Coding agents: a task is a loop of calls and tool uses.
    ToolLoop(Arc<LoopSettings>),
    /// Agents whose profile has a learned policy follow its recorded calls. Any others make one call per task.
    Learned,
}

settings! {
    /// The keys of an agent's profile for which the released `Profile` has no field.
    #[derive(Clone, Copy, Default, PartialEq)]
    #[doc(hidden)]
    pub struct ProfileExtras {
        /// The shortest prompt that the agent's model caches. A tool loop and a workflow's step have their own.
        pub cache_min_tokens: u32,
        /// The time in which the agent resolves a detected conflict. With `None`, it repeats the whole task.
        pub conflict_cost: Option<Time>,
    }
}

impl AgentModel {
    pub fn tool_loops(&self) -> Option<&Arc<LoopSettings>> {
        match self {
            AgentModel::ToolLoop(settings) => Some(settings),
            AgentModel::Call | AgentModel::Learned => None,
        }
    }
}
