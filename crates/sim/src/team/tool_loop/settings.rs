//! The settings of coding agents, which loop between calls to a model and tools.

use std::sync::Arc;

use crate::team::tool_loop::agent::ToolLoop;
use crate::team::tool_loop::effort::{Effort, Efforts};
use crate::team::tool_loop::teamwork::{Setup, Teamwork};
use crate::workload::{Task, TaskGraph};

/// The agents, the task efforts and the overheads of a team of coding agents.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LoopSettings {
    /// The parameters of each agent. There is at least one entry, and the last one also covers all further agents.
    pub agents: Vec<Arc<ToolLoop>>,
    /// The time or the number of calls that each task takes.
    pub efforts: Arc<Efforts>,
    /// How the agents work together. With `None`, the setup follows from whether the protocol has a lead.
    pub setup: Option<Setup>,
    /// The overheads of working together.
    pub teamwork: Teamwork,
    /// The seconds per call that stated task times assume. An agent with slower calls takes longer in proportion.
    /// With `None`, the stated times hold for every agent.
    pub pace: Option<f64>,
}

impl LoopSettings {
    /// Returns the parameters of the agent with this index.
    #[inline]
    pub fn agent(&self, index: usize) -> &ToolLoop {
        &self.agents[index.min(self.agents.len() - 1)]
    }

    /// Returns the effort of a task for `agent`. A stated time is adjusted to the agent's speed if `pace` is set.
    pub fn effort(&self, task: &Task, graph: &TaskGraph, agent: &ToolLoop) -> Effort {
        let effort = self.efforts.of(task, graph);
        let slowdown = self.pace.map_or(1.0, |pace| agent.seconds_per_call() / pace);
        Effort { seconds: effort.seconds.map(|seconds| seconds * slowdown), ..effort }
    }
}
