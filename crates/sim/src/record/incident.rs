//! Incidents: notable events in a distributed team, such as a lost message, a retry or an election. Changes to the
//! state of a task are not incidents; they are recorded as a `TaskEvent`.
//!
//! The table [`ALL_INCIDENTS`] holds the name, narration and definition of each kind of incident. Output tables have a
//! column for each kind in [`INCIDENTS`].

use crate::engine::Time;
use crate::team::AgentId;
use crate::workload::TaskId;

/// One occurrence of an incident.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Incident {
    /// Kind of event.
    pub kind: IncidentKind,
    /// The agent concerned. For the harness, the program that runs the team, this is the id after the last agent.
    pub agent: AgentId,
    /// Time.
    pub at: Time,
    /// The task that it concerns, if any.
    pub task: Option<TaskId>,
    /// Another agent that takes part, if there is one.
    pub other: Option<AgentId>,
    /// A value whose meaning depends on the kind, such as a lead's term, an attempt's number or an age in milliseconds.
    /// It is 0 if the kind needs no value.
    pub number: u32,
}

impl Incident {
    /// Returns an incident without a task, another agent or a number.
    pub fn new(kind: IncidentKind, agent: AgentId, at: Time) -> Incident {
        Incident { kind, agent, at, task: None, other: None, number: 0 }
    }

    /// Returns the incident with the task that it concerns.
    pub(crate) fn about(self, task: Option<TaskId>) -> Incident {
        Incident { task, ..self }
    }
}

/// Kinds of incidents.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum IncidentKind {
    /// A message is lost on its way.
    MessageLost,
    /// A message arrives a second time.
    MessageRepeated,
    /// A message is held at its recipient until earlier messages have arrived.
    MessageHeld,
    /// The failure detector correctly suspects that an agent has crashed.
    Suspicion,
    /// The failure detector suspects that an agent has crashed, but the agent is alive.
    FalseSuspicion,
    /// An agent that was suspected of having crashed is heard from again.
    Rehabilitation,
    /// A task is taken away from an agent that is suspected of having crashed.
    Reassignment,
    /// An agent replaces a lead that is suspected of having crashed.
    Failover,
    /// A free agent begins a second attempt on a late task.
    Hedge,
    /// A step crashes after writing an artifact, and before completing its task.
    OrphanedWrite,
    /// A circuit breaker keeps an agent from work.
    OpenBreaker,
    /// An agent is started twice for one step.
    DuplicateSpawn,
    /// An idle agent takes over another agent's task (work stealing).
    Theft,
    /// The provider refuses a call that exceeds a rate limit.
    CallRefused,
    /// A call fails: an error, a time-out or an outage.
    CallFailed,
    /// A call is sent again.
    CallRetried,
    /// The provider has an outage. Only the first call that the outage affects reports it.
    Outage,
    /// A call has failed and will not be retried, because its attempts or the retry budget are used up.
    RetriesExhausted,
    /// Completing a task reveals a new task.
    TaskDiscovered,
    /// An attempt on a task reveals a dependency that was unknown.
    DependencyFound,
    /// Newly discovered tasks are dropped, because the limit on the number of tasks is reached.
    TasksRefused,
    /// An agent adapts its work to changes of others.
    ///
    /// For coding agents, the number of the incident counts the merge conflicts.
    Repaired,
    /// A step waits for a lock in a cycle of waiting steps.
    Deadlocked,
    /// The lease of a step has expired.
    LeaseExpired,
    /// An agent reads an artifact, and its replica lacks an update.
    UpdateUnseen,
    /// All replicas contain all updates.
    ReplicasAgree,
    /// The output of a task is wrong at the end, by an error of its author.
    ErrorMade,
    /// The output of a task is wrong at the end, because it depends on a wrong output.
    ErrorInherited,
    /// A call is stopped, because the vote on its task has ended without the call's answer.
    AnswerStopped,
    /// A vote on the answers to a task ends without a result.
    VoteUndecided,
    /// A member of a consensus protocol decides on a value.
    Decided,
    /// A member becomes the lead of a term.
    Elected,
    /// A faulty agent fails to send a message.
    MessageOmitted,
    /// A faulty agent sends different values to different recipients.
    MessageFalsified,
    /// A task leaves the ordinary agents for the first time.
    Escalation,
    /// The step that ends next used the stronger agent profile, and is charged at that profile's prices.
    StrongerStep,
    /// The step that ends next was done by a person, and made no call.
    PersonStep,
    /// A call is the first to find a quota used up. The number of the incident is the seconds until the quota resets.
    QuotaStall,
    /// The timeout of a workflow's step cuts an attempt off. It is also counted as a failed call.
    StepTimedOut,
    /// A running step is cancelled, because its race is lost or another step of its scope has failed.
    StepCancelled,
    /// A loop inside a race or a fallback reaches its cap.
    LoopCapped,
    /// A request with races or fallbacks has no alternative left. The task is any of the request's.
    RequestFailed,
    /// An entry of a workflow has failed, and its fallback takes over. It is also counted as a failover.
    FallbackStarted,
    /// A worker aborts its part of an atomic commit. Its tasks then roll its change back.
    ChangeDiscarded,
    /// A recorded call fails, as it did in the recording. It is also counted as a failed call.
    FailureRepeated,
}

/// Row of the table of incidents.
pub struct IncidentRow {
    /// Kind.
    pub kind: IncidentKind,
    /// Name in files and tables.
    pub name: &'static str,
    /// The narration, a sentence that follows the agent's name. `{task}`, `{other}` and `{number}` are placeholders,
    /// and so is `{seconds}`, which shows the number as a duration.
    pub story: &'static str,
    /// The definition that the help shows.
    pub about: &'static str,
}

/// The kinds of incidents that have a column in output tables. The later kinds appear in narratives and traces.
pub static INCIDENTS: &[IncidentRow] = ALL_INCIDENTS.split_at(TABULATED_KINDS).0;

const TABULATED_KINDS: usize = IncidentKind::Escalation as usize;
const KINDS: usize = ALL_INCIDENTS.len();

/// All kinds of incidents, in the order of [`IncidentKind`].
pub const ALL_INCIDENTS: &[IncidentRow] = &[
    IncidentRow {
        kind: IncidentKind::MessageLost,
        name: "messages_lost",
        story: "never gets a message of {other}: it is lost",
        about: "messages that never arrived at a recipient",
    },
    IncidentRow {
        kind: IncidentKind::MessageRepeated,
        name: "messages_repeated",
        story: "gets a message of {other} again",
        about: "messages that arrived at a recipient once more",
    },
    IncidentRow {
        kind: IncidentKind::MessageHeld,
        name: "messages_held",
        story: "will get the next message of {other} only after its earlier ones",
        about: "messages that waited at their recipient for earlier ones, for the sake of order",
    },
    IncidentRow {
        kind: IncidentKind::Suspicion,
        name: "suspicions",
        story: "suspects {other}, of which nothing was heard",
        about: "crashed agents that a detector suspected",
    },
    IncidentRow {
        kind: IncidentKind::FalseSuspicion,
        name: "false_suspicions",
        story: "suspects {other}, which is only silent",
        about: "working agents that a detector suspected",
    },
    IncidentRow {
        kind: IncidentKind::Rehabilitation,
        name: "rehabilitations",
        story: "hears {other} again",
        about: "suspected agents that were heard again",
    },
    IncidentRow {
        kind: IncidentKind::Reassignment,
        name: "reassignments",
        story: "takes {task} away from {other}",
        about: "tasks that were taken from suspected agents",
    },
    IncidentRow {
        kind: IncidentKind::Failover,
        name: "failovers",
        story: "takes the lead from {other} (term {number})",
        about: "leads that were replaced, or fallbacks that ran in a workflow",
    },
    IncidentRow {
        kind: IncidentKind::Hedge,
        name: "second_attempts",
        story: "makes a second attempt on {task}, which takes long",
        about: "second attempts on tasks that took long",
    },
    IncidentRow {
        kind: IncidentKind::OrphanedWrite,
        name: "orphaned_writes",
        story: "leaves a write for {task} behind",
        about: "writes of crashed steps that no completion followed",
    },
    IncidentRow {
        kind: IncidentKind::OpenBreaker,
        name: "breaker_openings",
        story: "gets no work for a while, after too many failures",
        about: "times that a circuit breaker kept an agent from work",
    },
    IncidentRow {
        kind: IncidentKind::DuplicateSpawn,
        name: "duplicate_spawns",
        story: "is started twice for {task}",
        about: "steps that were started twice",
    },
    IncidentRow {
        kind: IncidentKind::Theft,
        name: "stolen_tasks",
        story: "takes {task} over from {other}",
        about: "tasks that an idle agent took over from another",
    },
    IncidentRow {
        kind: IncidentKind::CallRefused,
        name: "calls_refused",
        story: "is refused by the provider: over the rate limit (attempt {number})",
        about: "calls that the provider refused, as they exceeded a rate limit (429)",
    },
    IncidentRow {
        kind: IncidentKind::CallFailed,
        name: "calls_failed",
        story: "gets no answer from the provider (attempt {number})",
        about: "calls that failed by an error, a time-out or an outage of the provider",
    },
    IncidentRow {
        kind: IncidentKind::CallRetried,
        name: "calls_retried",
        story: "sends its call again (attempt {number})",
        about: "calls that were sent again after a failure",
    },
    IncidentRow {
        kind: IncidentKind::Outage,
        name: "outages",
        story: "is the first to meet an outage of the provider",
        about: "outages of the provider that a call has met",
    },
    IncidentRow {
        kind: IncidentKind::RetriesExhausted,
        name: "retries_exhausted",
        story: "gives up its call after attempt {number}",
        about: "calls that failed for the last time: no attempt was left, or the retry budget was empty",
    },
    IncidentRow {
        kind: IncidentKind::TaskDiscovered,
        name: "tasks_discovered",
        story: "discovers {task}",
        about: "tasks that became known when another one was completed",
    },
    IncidentRow {
        kind: IncidentKind::DependencyFound,
        name: "dependencies_found",
        story: "finds that {task} depends on more than was known",
        about: "dependencies that were found only when the task was tried",
    },
    IncidentRow {
        kind: IncidentKind::TasksRefused,
        name: "discoveries_refused",
        story: "finds more work behind {task}, and the limit on tasks refuses it ({number})",
        about: "completed tasks whose discoveries were refused in whole or in part by the limit on tasks",
    },
    IncidentRow {
        kind: IncidentKind::Repaired,
        name: "repairs",
        story: "repairs {task}: others have changed what it was based on",
        about: "attempts that were adapted to changes of others instead of being made again: repairs under advisory, rebases under worktree, merges of coding agents that conflict",
    },
    IncidentRow {
        kind: IncidentKind::Deadlocked,
        name: "deadlocked_steps",
        story: "is in a deadlock: {task} waits for a lock of {other}",
        about: "steps that waited for each other's locks in a cycle",
    },
    IncidentRow {
        kind: IncidentKind::LeaseExpired,
        name: "expired_leases",
        story: "loses its lease on {task}: a late write will be rejected",
        about: "leases that expired before their step was done",
    },
    IncidentRow {
        kind: IncidentKind::UpdateUnseen,
        name: "unseen_updates",
        story: "reads without the update of {task}, which is {number} ms old",
        about: "updates that an agent's replica lacked when it read the artifact",
    },
    IncidentRow {
        kind: IncidentKind::ReplicasAgree,
        name: "agreements_of_replicas",
        story: "has its update everywhere {number} ms after it: all replicas agree",
        about: "number of replica convergences",
    },
    IncidentRow {
        kind: IncidentKind::ErrorMade,
        name: "errors_made",
        story: "has left an error in {task}",
        about: "outputs that are wrong at the end by an error of their author",
    },
    IncidentRow {
        kind: IncidentKind::ErrorInherited,
        name: "errors_inherited",
        story: "has built {task} on a wrong output",
        about: "outputs that are wrong at the end only because of others that they depend on",
    },
    IncidentRow {
        kind: IncidentKind::AnswerStopped,
        name: "answers_stopped",
        story: "is stopped: its answer on {task} is no longer needed",
        about: "calls that were stopped, as a vote had ended without their answers",
    },
    IncidentRow {
        kind: IncidentKind::VoteUndecided,
        name: "votes_undecided",
        story: "gives the last answer to {task}, and there is no agreement",
        about: "votes without a result, after which the task is answered again",
    },
    IncidentRow {
        kind: IncidentKind::Decided,
        name: "decisions",
        story: "decides on value {number}",
        about: "members that decided on a value in an agreement",
    },
    IncidentRow {
        kind: IncidentKind::Elected,
        name: "elections",
        story: "becomes the lead of term {number}",
        about: "members that were elected, or declared themselves the lead",
    },
    IncidentRow {
        kind: IncidentKind::MessageOmitted,
        name: "messages_omitted",
        story: "omits to send a message",
        about: "messages that their sender never sent (omission)",
    },
    IncidentRow {
        kind: IncidentKind::MessageFalsified,
        name: "messages_falsified",
        story: "lies to {other} about its value",
        about: "messages whose value differed between recipients (equivocation)",
    },
    IncidentRow {
        kind: IncidentKind::Escalation,
        name: "escalation",
        story: "escalates {task} after too many failed attempts",
        about: "tasks that went to a stronger profile or to a person",
    },
    IncidentRow {
        kind: IncidentKind::StrongerStep,
        name: "stronger_step",
        story: "has used the stronger profile for {task}",
        about: "steps that used the stronger profile",
    },
    IncidentRow {
        kind: IncidentKind::PersonStep,
        name: "person_step",
        story: "had {task} done by a person",
        about: "times that a person did an escalated task",
    },
    IncidentRow {
        kind: IncidentKind::QuotaStall,
        name: "quota_stall",
        story: "finds the quota used up; it resets in {seconds}",
        about: "times that a quota was used up",
    },
    IncidentRow {
        kind: IncidentKind::StepTimedOut,
        name: "step_timed_out",
        story: "stops {task} at its timeout",
        about: "attempts that reached the timeout of their step",
    },
    IncidentRow {
        kind: IncidentKind::StepCancelled,
        name: "step_cancelled",
        story: "cancels {task}, which is no longer needed",
        about: "running steps that were cancelled",
    },
    IncidentRow {
        kind: IncidentKind::LoopCapped,
        name: "loop_capped",
        story: "reaches the cap of a loop",
        about: "loops in a race or a fallback that reached their cap",
    },
    IncidentRow {
        kind: IncidentKind::RequestFailed,
        name: "request_failed",
        story: "has no retry or alternative left",
        about: "requests that had no alternative left",
    },
    IncidentRow {
        kind: IncidentKind::FallbackStarted,
        name: "fallback_started",
        story: "hands over to its fallback",
        about: "fallbacks that ran",
    },
    IncidentRow {
        kind: IncidentKind::ChangeDiscarded,
        name: "change_discarded",
        story: "discards its change",
        about: "changes that were discarded in an atomic commit",
    },
    IncidentRow {
        kind: IncidentKind::FailureRepeated,
        name: "failure_repeated",
        story: "fails on {task}, as in the recording",
        about: "calls that failed in the recording, and so fail in every run",
    },
];

impl IncidentKind {
    /// Returns the row of the kind.
    pub fn row(self) -> &'static IncidentRow {
        &ALL_INCIDENTS[self as usize]
    }

    /// Returns true if the incident is one failed call.
    #[doc(hidden)]
    pub fn is_failed_call(self) -> bool {
        use IncidentKind::{CallFailed, CallRefused, FailureRepeated, StepTimedOut};
        matches!(self, CallRefused | CallFailed | StepTimedOut | FailureRepeated)
    }

    /// Returns true if the agent's step ends here with a failed call, and so does not count in `llm_calls`.
    #[doc(hidden)]
    pub fn fails_step(self) -> bool {
        matches!(self, IncidentKind::RetriesExhausted | IncidentKind::StepTimedOut | IncidentKind::FailureRepeated)
    }
}

/// The number of incidents of each kind in a run. It is serialized as a `Vec`, because serde supports no array this
/// long.
#[derive(Clone, Copy, PartialEq, Eq, Debug, serde::Serialize, serde::Deserialize)]
#[serde(from = "Vec<u32>", into = "Vec<u32>")]
pub struct IncidentCounts([u32; KINDS]);

impl Default for IncidentCounts {
    fn default() -> IncidentCounts {
        IncidentCounts([0; KINDS])
    }
}

impl From<Vec<u32>> for IncidentCounts {
    fn from(counts: Vec<u32>) -> IncidentCounts {
        let mut all = IncidentCounts::default();
        for (slot, count) in all.0.iter_mut().zip(counts) {
            *slot = count;
        }
        all
    }
}

impl From<IncidentCounts> for Vec<u32> {
    fn from(counts: IncidentCounts) -> Vec<u32> {
        counts.0.to_vec()
    }
}

impl IncidentCounts {
    /// Counts an incident.
    pub fn add(&mut self, kind: IncidentKind) {
        self.0[kind as usize] += 1;
    }

    /// Counts several incidents of one kind.
    #[doc(hidden)]
    pub fn add_many(&mut self, kind: IncidentKind, count: u32) {
        self.0[kind as usize] += count;
    }

    /// Returns the number of incidents of a kind.
    pub fn of(&self, kind: IncidentKind) -> u32 {
        self.0[kind as usize]
    }

    /// Returns the count of each kind that has a column in output tables, in the order of those columns.
    pub fn all(&self) -> &[u32] {
        &self.0[..TABULATED_KINDS]
    }

    /// Returns true if there was an incident of any kind in [`INCIDENTS`].
    #[doc(hidden)]
    pub fn has_any(&self) -> bool {
        // Combining the bits checks all counts without a branch.
        self.all().iter().fold(0, |bits, count| bits | count) != 0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn table_rows_are_in_the_order_of_the_kinds() {
        for (index, row) in ALL_INCIDENTS.iter().enumerate() {
            assert_eq!(row.kind as usize, index, "{}", row.name);
        }
    }
}
