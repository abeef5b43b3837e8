//! The division of tasks in teaching protocols whose first agent only coordinates.

use crate::team::AgentId;
use crate::workload::TaskId;

/// Deals the tasks to the workers in turn, starting with the last agent. An agent that is alone gets them all.
pub(super) fn worker_of(task: TaskId, agents: u32) -> AgentId {
    let workers = (agents - 1).max(1);
    AgentId::new(agents - 1 - task.get() % workers)
}
