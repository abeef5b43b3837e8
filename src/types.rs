//! The types that the items of the crate root take and return, and the types that those name in turn.
//!
//! Most programs never have to name them. They are collected here so that every type in a signature has a page.

// Jobs, answers and their tables.
#[doc(inline)]
pub use crate::{
    commands::{Changes, ChosenTeam, CurveLaws, FollowedLaw},
    experiment::advice::Focus,
    report::render::table::{Align, Cell, Column, Table, Tint},
};

// Scenario files and the settings of a run.
#[doc(inline)]
pub use crate::{
    scenario::{Axis, Baseline, Node, NodeKey, NodeKind, SharedFiles},
    simulation::{DependencyCheck, Limits, Pacing},
    team::Mechanisms,
};

// Tasks and their graph.
#[doc(inline)]
pub use crate::{
    simulation::GraphSource,
    workload::{ArtifactId, GraphError, RecordedCost, Task, TaskGraph, TaskSpec},
};

// Agents and their profiles.
#[doc(inline)]
pub use crate::team::{
    Agent, BatchSize, Batching, Fallibility, History, Latency, Profile, ReadingSpeed, Role, SpreadOf, Tokens, Variation,
};

// Behaviour that is learned from recordings.
#[doc(inline)]
pub use crate::team::{
    Accuracy, CallModel, ContextWindow, Envelope, Learned, LearnedPolicy, Observation, RecordedCall, Trajectory,
    WorkKey,
};

// Architectures and protocols.
#[doc(inline)]
pub use crate::{
    internal::architecture::{AgentRandom, Architecture, ProtocolSpec},
    team::{
        Action, ArrivalRule, AssignmentRule, Claims, Knowledge, LocalState, Outbox, ProtocolCommand, ProtocolEvent,
        ProtocolMessage, Reports, RunBy, Status, TaskList, Topic, View, WaitFor,
    },
};

// The network.
#[doc(inline)]
pub use crate::team::{Delivery, MessageOrder, Network, Partition, Topology};

// Shared files, locks and resources.
#[doc(inline)]
pub use crate::team::{Blocks, Consistency, LockHeld, LockOrder, Locking, MergeConflict, Resource, WhenLocked};

// Quality, reviews and votes.
#[doc(inline)]
pub use crate::team::{
    Agreement, CorrelatedBy, Difficulty, ErrorCorrelation, QualityControl, Verification, VerifiedAt, Verifier, VoteRule,
};

// Failures and retries.
#[doc(inline)]
pub use crate::{
    team::failure::{CircuitBreaker, FailureDetector},
    team::{ApiErrors, Backoff, FailureHandling, Jitter, Outage, RetryPolicy},
};

// Providers and their limits.
#[doc(inline)]
pub use crate::{
    scenario::{MinuteLimits, Quota},
    team::{Allowed, CountedUse, LimitScope, Provider, RateLimit, Renewal, WhenLimited},
};

// Prices.
#[doc(inline)]
pub use crate::{
    scenario::{PriceFile, PriceMatch},
    team::prices::ModelPrices,
    team::{BilledTokens, Prices, TeamPrices},
};

// Random numbers and digests.
#[doc(inline)]
pub use crate::engine::{Digest, Dist, Sampler, Samplers, Stream};

// The record of a run.
#[doc(inline)]
pub use crate::record::{
    AgentFacts, AgentStatus, Entry, Facts, Incident, IncidentCounts, IncidentKind, IncidentRow, InputParts, Log,
    Message, MessageStage, NetworkOutage, Observer, Round, Service, Start, StatusChange, Step, StepKind, TaskEvent,
    TaskEventKind, TaskFacts, TestRun, TimeBudget, TimeSplit, Transmission, Wait, WaitCause, WaitingByCause, Write,
};

// Sweeps and their results.
#[doc(inline)]
pub use crate::{
    experiment::incident_sums::IncidentSums,
    experiment::sweep::accumulator::{PointAccumulator, Reference},
    experiment::sweep::{Control, Finished, ReplicationCount},
    experiment::{Curve, Laws, Replications, Spend, TimeShares, WorkBounds},
};

// Scaling laws and statistics.
#[doc(inline)]
pub use crate::{
    scaling::recalibration::TeamGroup,
    scaling::{Estimate, FTest, FitError, Law, Parameter, Peak, Precision, Ranged, ScalingLaw, Shape, Welford},
};

// Plans and forecasts.
#[doc(inline)]
pub use crate::{
    plan::{FinishedTasks, PlanEstimates, PlanTag, ReadFile, Reading, RepoHistory},
    prediction::forecast::TaskSchedule,
};

// Recordings of real runs.
#[doc(inline)]
pub use crate::{
    trace::model::More,
    trace::{
        AgentActivity, Bill, Class, Extra, FileUse, Header, Leadership, Name, Names, Operation, Outcome, Quality,
        RunFacts, TaskNote, TaskNoteKind, TokenUsage, Trace, TraceAgent, TraceSource, TraceStep, TraceTask, TraceTest,
        Usage,
    },
};

// Model checking.
#[doc(inline)]
pub use crate::simulation::explorer::{
    Bound, Choice, Disturbance, FaultBudget, GuidedRun, NextEvent, Property, ReplyContent, Situation, UncoveredKey,
    Unexplorable,
};
