//! The entries that make up the record of a run. Each entry is a small value that describes one event.
//!
//! Agents work in steps. A step starts when an agent decides what to do, and usually contains one call to a model. The
//! step ends with the commit, when the model's reply takes effect. The board is the shared list of tasks and their
//! states. An agent claims a task on the board to reserve it. An artifact is a task output, such as a file.

use crate::engine::Time;
use crate::record::incident::Incident;
use crate::team::AgentId;
use crate::workload::{ArtifactId, TaskId};

/// Purpose of a step.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum StepKind {
    /// Working on tasks.
    Work,
    /// Handing out tasks.
    Assign,
    /// Looking at the board and the mail.
    Monitor,
    /// Reading and writing messages of a protocol: a question, a vote, a debate.
    Discuss,
    /// Verifying the output of a task.
    Review,
    /// Giving an additional answer to another agent's task, so that the answers can be put to a vote.
    Answer,
    /// Merging a branch.
    Merge,
    /// A call with nothing to do. In a round, even the agents without work are called.
    #[default]
    Idle,
    /// A tool call, as opposed to a model call. Only in recorded runs: a simulated call includes its tools.
    Tool,
    /// A wait that was recorded as a step: for a person, for another agent, for a lock.
    Wait,
}

impl StepKind {
    /// Returns true for a call that leaves the board unchanged, because it only handles messages or is idle.
    pub(crate) fn only_talks(self) -> bool {
        matches!(self, StepKind::Discuss | StepKind::Idle)
    }

    /// Returns true if a model was called.
    pub fn is_call(self) -> bool {
        !matches!(self, StepKind::Tool | StepKind::Wait)
    }
}

/// The start of a step: an agent has decided what to do.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Start {
    /// The agent.
    pub agent: AgentId,
    /// The purpose.
    pub kind: StepKind,
    /// The first task that the agent works on.
    pub task: Option<TaskId>,
    /// For a review or an additional answer, the other agent's task that the step is about.
    pub about: Option<TaskId>,
    /// The time.
    pub at: Time,
}

/// A step that has ended, with its times and tokens.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Step {
    /// The agent.
    pub agent: AgentId,
    /// The purpose.
    pub kind: StepKind,
    /// The first task that the agent worked on.
    pub task: Option<TaskId>,
    /// Number of tasks that the agent worked on.
    pub tasks: u32,
    /// The number of the step's round, from 1; 0 in a run without rounds.
    pub round: u32,
    /// Time of the decision.
    pub start: Time,
    /// When the agent last read the artifacts of its tasks. This is `start`, unless the agent read them again for a
    /// repair, a rebase or a write under a lock.
    pub read: Time,
    /// Time of the commit.
    pub end: Time,
    /// The duration of the model call and the agent's own tools, including failed requests and excluding waits.
    pub latency: Time,
    /// Time within the step spent waiting, for example for resources and locks.
    pub waited: Time,
    /// Time within the step spent being served by shared resources.
    pub service: Time,
    /// What the busy time was spent on. The busy time is `end - start - waited - service`.
    pub spent: TimeSplit,
    /// Input tokens, cached ones included.
    pub input_tokens: u32,
    /// Input tokens read from the cache.
    pub cached_tokens: u32,
    /// Output tokens.
    pub output_tokens: u32,
    /// True for a step that the end of the run has cut off: its busy time is lost, and its tokens so far are billed.
    pub is_cut: bool,
}

/// Busy time, split by outcome. Together with waiting and service, it makes up all of a team's time.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct TimeSplit {
    /// Attempts that got their task done.
    pub work: Time,
    /// Handing out, monitoring, idle calls.
    pub coordination: Time,
    /// Lost and blocked claims, crashes, calls that changed nothing, steps still under way at the end.
    pub lost: Time,
    /// Attempts that had to be made again: wrong, in conflict, or wrongly reported as done.
    pub rework: Time,
}

impl TimeSplit {
    /// Returns the sum of all parts.
    pub fn total(&self) -> Time {
        self.work + self.coordination + self.lost + self.rework
    }
}

/// Something happened to a task.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TaskEvent {
    /// The task.
    pub task: TaskId,
    /// The agent.
    pub agent: AgentId,
    /// The time.
    pub at: Time,
    /// The kind of event.
    pub kind: TaskEventKind,
}

/// Events of a task.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TaskEventKind {
    /// The task has arrived during the run and is now visible to the team. The event's `agent` is meaningless.
    Released {
        /// When the task arrived. This can be before the event: a team in rounds sees new tasks only when a round ends.
        arrival: Time,
    },
    /// The task was assigned to the agent.
    Assigned,
    /// The agent claimed the task.
    Claimed,
    /// The agent's claim failed, because another agent held the task or had completed it.
    LostClaim,
    /// The agent's claim failed, because a dependency of the task was not done.
    BlockedClaim,
    /// A later write has replaced the task's completed work. If the loss is noticed, the task is reopened by the audit,
    /// which checks the completed tasks before the run may end.
    Overwritten {
        /// True if the task's output had counted as correct.
        right: bool,
        /// True if the team noticed the loss.
        noticed: bool,
    },
    /// Overwritten work is back: a later write contains it.
    Restored {
        /// True if the task's output counts as correct again.
        right: bool,
    },
    /// The accepted attempt is in conflict with the work of others, which nobody noticed.
    ConflictMissed,
    /// The task is done, or reported as done.
    Completed {
        /// True if the task's output is correct.
        right: bool,
    },
    /// The attempt was wrong, and a test or a reviewer noticed.
    Rejected,
    /// The attempt was rejected, because it conflicts with changes that other agents made in the meantime.
    Conflicted,
    /// The agent abandoned the task without releasing its claim, so the task still looks taken.
    Orphaned,
    /// The claim on an orphaned task was removed, so the task is available again.
    Reclaimed,
    /// A completed task has to be done again, for example because it was reported done too early or was overwritten.
    Reopened {
        /// The time that had been counted as work on the task, and now counts as rework.
        spent: Time,
        /// True if the task's output had counted as correct.
        right: bool,
    },
}

/// An agent's reply wrote an artifact.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Write {
    /// The artifact.
    pub artifact: ArtifactId,
    /// The agent.
    pub agent: AgentId,
    /// Time of the decision of the step that wrote it.
    pub start: Time,
    /// Time of the commit.
    pub at: Time,
    /// The round, from 1; 0 without rounds.
    pub round: u32,
}

/// Tests were run on what an agent's reply had changed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TestRun {
    /// The agent whose reply was tested.
    pub agent: AgentId,
    /// Start time.
    pub start: Time,
    /// End time.
    pub end: Time,
    /// True if something was found wrong.
    pub has_failed: bool,
}

/// The reason why an agent waits.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WaitCause {
    /// Tasks are left, but their dependencies are not done.
    Dependencies,
    /// A ready task waits for the lead to assign it.
    Lead,
    /// The artifacts of every ready task are locked.
    Lock,
    /// The agent is in the queue of a shared resource. The number is the resource's index in the scenario.
    Queue(u32),
    /// The agent waits for the slowest member of the round.
    Barrier,
    /// The agent waits for a message.
    Messages,
    /// The agent is held back by a rate limit, a pause before a retry, or an open circuit breaker.
    Backoff,
    /// The agent waits until a quota resets. The time budget counts this as a back-off.
    Quota,
    /// The agent itself is offline after a crash.
    Down,
    /// Nothing is left that the agent could do.
    Nothing,
}

impl WaitCause {
    /// Returns true for the causes that the time budget counts as `backoff`.
    #[inline]
    pub fn is_backoff(self) -> bool {
        matches!(self, WaitCause::Backoff | WaitCause::Quota)
    }

    /// The agent waits for a free slot on a model server, or is delayed by other calls on that server. The index is
    /// reserved: no shared resource has it.
    #[doc(hidden)]
    pub const MODEL_SERVER: WaitCause = WaitCause::Queue(255);
    /// The agent waits for a free slot of a workflow's tool. The index is reserved: no shared resource has it.
    #[doc(hidden)]
    pub const TOOL_SLOT: WaitCause = WaitCause::Queue(254);
    /// A ready step of a workflow waits for a worker, or for its turn within its request. Only a log that has been
    /// rearranged by request has such waits.
    #[doc(hidden)]
    pub const FREE_SLOT: WaitCause = WaitCause::Queue(253);
}

/// An agent has waited, for one cause. Intervals of one agent do not overlap.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Wait {
    /// The agent.
    pub agent: AgentId,
    /// The cause.
    pub cause: WaitCause,
    /// Start time.
    pub start: Time,
    /// End time, later than `start`.
    pub end: Time,
}

/// An interval in which a shared resource, such as a test runner, processed an agent's reply.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Service {
    /// The agent whose reply it was.
    pub agent: AgentId,
    /// Index of the resource in the scenario.
    pub resource: u32,
    /// Start time.
    pub start: Time,
    /// End time.
    pub end: Time,
    /// True if the agent had to wait for the service to end; false if the agent went on with other work.
    pub is_held: bool,
}

/// Token counts for parts of a call's input, other than the prompt and the board. This entry comes just before the
/// call's [`Step`], and is left out if all counts are zero.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct InputParts {
    /// Tokens of the outputs of dependencies that the agent reads for the first time.
    pub reading: u32,
    /// Tokens of the briefing that an agent gets when it joins the team.
    pub briefing: u32,
    /// Tokens of messages.
    pub messages: u32,
    /// Tokens of the agent's earlier context, which is sent again.
    pub history: u32,
    /// Input tokens that are written to the prompt cache.
    pub cache_write: u32,
}

/// A message was sent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Message {
    /// The sender.
    pub from: AgentId,
    /// The recipient; `None` means everybody else.
    pub to: Option<AgentId>,
    /// The number of agents to which it was delivered.
    pub deliveries: u32,
    /// The time.
    pub at: Time,
}

/// A round has ended: everybody has reached the barrier.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Round {
    /// Its number, from 1.
    pub number: u32,
    /// Start time.
    pub start: Time,
    /// Time of the last commit.
    pub end: Time,
}

/// The reason why a run ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Ending {
    /// All tasks are done.
    #[default]
    Completed,
    /// Nobody can act, and nothing will happen by itself.
    Stalled,
    /// A limit, such as on rounds, time or tokens, stopped the run before all tasks were done.
    OutOfTime,
}

impl Ending {
    /// Returns the name that output files use.
    pub fn name(self) -> &'static str {
        match self {
            Ending::Completed => "completed",
            Ending::Stalled => "stalled",
            Ending::OutOfTime => "out_of_time",
        }
    }
}

/// An entry of any kind, for observers that store a whole run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Entry {
    /// A step began.
    Start(Start),
    /// A task changed.
    Task(TaskEvent),
    /// An artifact was written.
    Write(Write),
    /// Tests were run.
    Test(TestRun),
    /// A message was sent.
    Message(Message),
    /// Something else of note happened, such as a lost message or a retry.
    Incident(Incident),
    /// An agent has waited.
    Wait(Wait),
    /// A shared resource processed a reply.
    Service(Service),
    /// Parts of the input of an agent's call.
    Input(AgentId, InputParts),
    /// A step ended.
    Step(Step),
    /// A round ended.
    Round(Round),
    /// The run ended, at this time.
    End(Ending, Time),
}
