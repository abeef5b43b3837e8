//! Detection of failures, and the reactions to them, as a scenario describes them.
//!
//! Nobody sees a failure directly. A detector suspects an agent that has been silent for too long, rightly or wrongly.

use crate::engine::Time;
use crate::team::RunBy;

/// Rules for failures. The default detects none: the work of a crashed agent waits for its return.
#[derive(Clone, Copy, Debug, PartialEq, Default)]
pub struct FailureHandling {
    /// Detector of silent agents.
    pub detector: Option<FailureDetector>,
    /// True if the tasks of a suspected agent are taken from it and given to others.
    pub reassign: bool,
    /// True if another agent takes over from a suspected lead.
    pub failover: bool,
    /// A free agent makes a second attempt on a task whose step takes longer than this multiple of its expected time.
    pub hedge: Option<f64>,
    /// Time between two checkpoints of a step. A later attempt continues from the last one.
    pub checkpoint: Option<Time>,
    /// Time that it takes to write a checkpoint.
    pub checkpoint_cost: Time,
    /// Pause of an agent that fails again and again.
    pub breaker: Option<CircuitBreaker>,
}

/// Detector with heartbeats (Chandra and Toueg 1996).
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct FailureDetector {
    /// Time between two signs of life.
    pub heartbeat: Time,
    /// Silence after which an agent is suspected.
    pub timeout: Time,
    /// Sender of the heartbeats: the process of an agent, or the agent itself, which is silent during a call.
    pub run_by: RunBy,
}

/// Circuit breaker.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct CircuitBreaker {
    /// Failures in a row that open it.
    pub failures: u32,
    /// Time for which the agent gets no work.
    pub pause: Time,
}

/// A crash at a fixed time.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct ScriptedCrash {
    pub agent: u32,
    pub at: Time,
    /// How long the agent stays offline. With `None`, the recovery time of the agent's profile applies.
    pub recovery: Option<Time>,
}
