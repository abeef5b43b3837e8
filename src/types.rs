//! The types that the items of the crate root take and return, and the types that those name in turn.
//!
//! Most programs never have to name them. They are collected here so that every type in a signature has a page.

#[doc(inline)]
pub use crate::architecture::{AgentRandom, Architecture, ProtocolSpec};
#[doc(inline)]
pub use crate::commands::{Changes, ChosenTeam, CurveLaws, FollowedLaw};
#[doc(inline)]
pub use crate::engine::{Digest, Dist, Sampler, Samplers, Stream};
#[doc(inline)]
pub use crate::experiment::advice::Focus;
#[doc(inline)]
pub use crate::experiment::incident_sums::IncidentSums;
#[doc(inline)]
pub use crate::experiment::sweep::accumulator::{PointAccumulator, Reference};
#[doc(inline)]
pub use crate::experiment::sweep::{Control, Finished, ReplicationCount};
#[doc(inline)]
pub use crate::experiment::{Curve, Laws, Replications, Spend, TimeShares, WorkBounds};
#[doc(inline)]
pub use crate::plan::{FinishedTasks, PlanEstimates, PlanTag, ReadFile, Reading, RepoHistory};
#[doc(inline)]
pub use crate::prediction::forecast::TaskSchedule;
#[doc(inline)]
pub use crate::record::{
    AgentFacts, AgentStatus, Entry, Facts, Incident, IncidentCounts, IncidentKind, IncidentRow, InputParts, Log,
    Message, MessageStage, NetworkOutage, Observer, Round, Service, Start, StatusChange, Step, StepKind, TaskEvent,
    TaskEventKind, TaskFacts, TestRun, TimeBudget, TimeSplit, Transmission, Wait, WaitCause, WaitingByCause, Write,
};
#[doc(inline)]
pub use crate::report::render::table::{Align, Cell, Column, Table, Tint};
#[doc(inline)]
pub use crate::scaling::recalibration::TeamGroup;
#[doc(inline)]
pub use crate::scaling::{
    Estimate, FTest, FitError, Law, Parameter, Peak, Precision, Ranged, ScalingLaw, Shape, Welford,
};
#[doc(inline)]
pub use crate::scenario::{
    Axis, Baseline, MinuteLimits, Node, NodeKey, NodeKind, PriceFile, PriceMatch, Quota, SharedFiles,
};
#[doc(inline)]
pub use crate::simulation::explorer::{
    Bound, Choice, Disturbance, FaultBudget, GuidedRun, NextEvent, Property, ReplyContent, Situation, UncoveredKey,
    Unexplorable,
};
#[doc(inline)]
pub use crate::simulation::{DependencyCheck, GraphSource, Limits, Pacing};
#[doc(inline)]
pub use crate::team::failure::{CircuitBreaker, FailureDetector};
#[doc(inline)]
pub use crate::team::prices::ModelPrices;
#[doc(inline)]
pub use crate::team::{
    Accuracy, Action, Agent, Agreement, Allowed, ApiErrors, ArrivalRule, AssignmentRule, Backoff, BatchSize, Batching,
    BilledTokens, Blocks, CallModel, Claims, Consistency, ContextWindow, CorrelatedBy, CountedUse, Delivery,
    Difficulty, Envelope, ErrorCorrelation, FailureHandling, Fallibility, History, Jitter, Knowledge, Latency, Learned,
    LearnedPolicy, LimitScope, LocalState, LockHeld, LockOrder, Locking, Mechanisms, MergeConflict, MessageOrder,
    Network, Observation, Outage, Outbox, Partition, Prices, Profile, ProtocolCommand, ProtocolEvent, ProtocolMessage,
    Provider, QualityControl, RateLimit, ReadingSpeed, RecordedCall, Renewal, Reports, Resource, RetryPolicy, Role,
    RunBy, SpreadOf, Status, TaskList, TeamPrices, Tokens, Topic, Topology, Trajectory, Variation, Verification,
    VerifiedAt, Verifier, View, VoteRule, WaitFor, WhenLimited, WhenLocked, WorkKey,
};
#[doc(inline)]
pub use crate::trace::model::More;
#[doc(inline)]
pub use crate::trace::{
    AgentActivity, Bill, Class, Extra, FileUse, Header, Leadership, Name, Names, Operation, Outcome, Quality, RunFacts,
    TaskNote, TaskNoteKind, TokenUsage, Trace, TraceAgent, TraceSource, TraceStep, TraceTask, TraceTest, Usage,
};
#[doc(inline)]
pub use crate::workload::{ArtifactId, GraphError, RecordedCost, Task, TaskGraph, TaskSpec};
