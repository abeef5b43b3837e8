//! What narration and pictures need to know about a log whose agents are the roles or the requests of a workflow.

use crate::engine::Time;
use crate::workload::TaskId;

/// What an agent of the log stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LaneSubject {
    /// A role of the only request.
    Role,
    /// One of many requests.
    Request,
}

/// How a request ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestEnding {
    Answered,
    /// Answered, but a loop reached its cap.
    Capped,
    Failed,
}

/// What a task of the workflow's graph means to a reader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TaskMeaning {
    /// A call, a tool or program code.
    Step,
    /// A call or a tool that first has to wait for a slot of its server or tool.
    QueuedStep,
    /// A join of branches, or the end of a request that never ended.
    Bookkeeping,
    /// The end of a request, with the time since the request arrived.
    End(RequestEnding, Time),
}

/// The meaning of the agents and tasks in the log of a workflow.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WorkflowLanes {
    pub subject: LaneSubject,
    /// The number of roles or requests. Each has several lanes if its steps overlap.
    pub subjects: usize,
    pub has_failed_request: bool,
    /// The quality of the run, as the bits of an `f64`. A float itself would keep logs from implementing `Eq`.
    pub(super) quality_bits: u64,
    /// By the index of the task.
    pub(super) tasks: Vec<TaskMeaning>,
}

impl WorkflowLanes {
    /// Returns the quality of the run. The entries on the lanes do not determine it, because they omit skipped steps.
    pub fn quality(&self) -> f64 {
        f64::from_bits(self.quality_bits)
    }

    pub fn meaning(&self, task: TaskId) -> TaskMeaning {
        self.tasks.get(task.index()).copied().unwrap_or(TaskMeaning::Step)
    }
}
