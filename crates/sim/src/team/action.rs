//! The actions that a protocol can choose for an agent, and the options with which a protocol configures the simulator.

use crate::workload::TaskId;

/// Next action of an agent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Action {
    /// Work on this task. The same call takes as many further tasks as the agent's batching allows: the agent's own
    /// tasks if it owns this one, and unowned tasks otherwise.
    Work(TaskId),
    /// Take over a task that its owner has not begun, and work on it.
    Take(TaskId),
    /// Hand out tasks; the assignment is decided now and takes effect when the call returns.
    Assign(AssignmentRule),
    /// Look at the board and read the mail, and change nothing.
    Monitor,
    /// Do nothing until the given event happens.
    Wait(WaitFor),
}

/// The event that an idle agent waits for. After the event, the agent decides again, and may choose to keep waiting.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WaitFor {
    /// A task can be started: its last dependency is done, or it went back to the pool, or was assigned.
    Ready,
    /// A message came in.
    Message,
    /// Anything changed, for example because a call ended and its results were applied.
    Change,
}

/// A rule that decides which agent gets which task.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AssignmentRule {
    /// Like `RoundRobin`, but a task with dependencies goes to the owner of its last dependency, unless another
    /// dependent has already gone there. A chain of tasks thus stays with one agent.
    ChainAffine,
    /// The agents take turns to get the next task in topological order.
    RoundRobin,
    /// The agents take turns to get a whole stage. A stage holds all tasks at one depth of the graph.
    ByStage,
    /// Longest processing time first: the longest remaining task goes to the agent with the least work so far.
    Lpt,
    /// Heterogeneous earliest finish time: each task goes to the worker that would finish it first. The tasks with the
    /// longest path to the end of the graph are assigned first.
    Heft,
    /// Each free worker gets one ready task.
    ToFree,
    /// Like `ToFree`, but only one task is assigned at a time.
    OneToFree,
    /// The harness, which is the program that runs the agents, assigns each task when the task arrives.
    OnArrival(ArrivalRule),
}

/// Rule by which the harness gives an arriving task to an agent. An agent's open tasks include the task that it is
/// working on. If several agents are equally good, they take turns.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ArrivalRule {
    /// An agent chosen uniformly at random.
    Random,
    /// One agent after another.
    RoundRobin,
    /// The agent with the fewest open tasks.
    ShortestQueue,
    /// Two agents are chosen at random, and the agent with fewer open tasks gets the task.
    TwoChoices,
    /// The agent that is expected to finish the task first, after all its other tasks.
    LeastWork,
}

impl ArrivalRule {
    /// Returns true if the rule draws random numbers.
    pub fn is_random(self) -> bool {
        matches!(self, ArrivalRule::Random | ArrivalRule::TwoChoices)
    }
}

/// Time at which a claim is granted.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Claims {
    /// When the call has ended and its results are applied. Two agents can work on one task, and only one gets it.
    #[default]
    AtCommit,
    /// When the agent chooses the task, before the call. No other agent can then choose the same task.
    AtDecision,
}

/// Recipients of the report that work is done.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Reports {
    /// Nobody: the board shows it.
    #[default]
    Nobody,
    /// The lead: one delivery per message.
    Lead,
    /// Everybody else: n - 1 deliveries per message.
    Team,
}
