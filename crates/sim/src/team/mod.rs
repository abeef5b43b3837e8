//! Who does the work and all they share: agents and their profiles, the board, the workspace, mail, resources,
//! and the view of it all that an agent decides from.

pub mod action;
pub mod agent;
mod agent_model;
pub mod agreement;
pub mod board;
mod call_model;
pub mod consistency;
mod draw;
pub mod envelope;
mod expected_times;
pub mod failure;
mod habits;
mod hard_tasks;
mod history;
pub mod knowledge;
pub mod learned_policy;
pub mod local_state;
pub mod mail;
pub mod mechanisms;
pub mod message;
pub mod network;
pub mod outbox;
pub mod prices;
pub mod profile;
pub(crate) mod protocol_memory;
pub mod provider;
pub mod quality;
mod replica_log;
mod request_pool;
pub mod resource;
pub(crate) mod retry;
mod servers;
pub mod task_entry;
pub mod tool_loop;
pub mod topology;
pub mod view;

pub use crate::calls::model_name;
pub use action::{Action, ArrivalRule, AssignmentRule, Claims, Reports, WaitFor};
pub use agent::{Agent, AgentId, Role, common_files};
pub use agent_model::AgentModel;
pub use agreement::{Agreement, CorrelatedBy, Difficulty, ErrorCorrelation, VoteRule};
pub use board::{Board, TaskCell};
pub use call_model::{CallModel, ContextWindow};
pub use consistency::{Consistency, LockHeld, LockOrder, Locking, MergeConflict, WhenLocked};
pub use draw::RandomDraw;
pub use envelope::{Accuracy, Envelope, Learned};
pub(crate) use expected_times::ExpectedTimes;
pub use failure::{FailureHandling, ScriptedCrash};
pub use habits::{Habits, ReplyHabits};
pub use hard_tasks::HardTaskSpec;
pub use history::History;
pub use history::Operation;
pub use knowledge::Knowledge;
pub use learned_policy::{
    LearnedPolicy, Observation, RecordedCall, TASK_CLASSES, TaskClass, Trajectory, WorkKey, file_keys,
};
pub use local_state::LocalState;
pub use mail::Mail;
pub use mechanisms::Mechanisms;
pub use message::{ProtocolMessage, RunBy, Topic};
pub use network::{BoardPlacement, Delivery, LinkCut, MessageOrder, Network, Partition, Topology};
pub use outbox::{Outbox, ProtocolCommand, ProtocolEvent};
pub use prices::{BilledTokens, Prices, TeamPrices};
pub use profile::{BatchSize, Batching, Fallibility, Latency, Profile, ReadingSpeed, SpreadOf, Tokens, Variation};
pub use provider::{
    Allowed, ApiErrors, Backoff, CountedUse, Jitter, LimitScope, Outage, Provider, QuotaSpec, RateLimit, Renewal,
    RetryPolicy, WhenLimited,
};
pub use quality::{QualityControl, Verification, VerifiedAt, Verifier};
pub use replica_log::{ReplicaEntry, ReplicaLog};
pub use request_pool::RequestPool;
pub use resource::{Blocks, MERGE_QUEUE, Resource};
pub use servers::ServerSpec;
pub use task_entry::{ClaimOutcome, Status};
pub(crate) use view::SharedState;
pub use view::{TaskList, View};
