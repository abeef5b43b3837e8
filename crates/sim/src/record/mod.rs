//! Layer 3: the record of one run, simulated or real: its entries, their observers, and the figures computed from them.

mod bits;
pub mod budget;
mod by_request;
pub mod entry;
pub mod facts;
#[cfg(any(test, feature = "fixture"))]
pub mod fixture;
mod flight;
pub mod incident;
pub mod log;
pub mod metrics;
pub mod observer;
mod outage;
mod past_writes;
mod response_times;
mod sink;
pub mod snapshot;
mod spans;
pub mod stats;
mod status;
mod transmission;
mod workflow_lanes;
mod workflow_totals;

pub use bits::Bits;
pub use budget::{NAMED_QUEUES, TimeBudget, WaitingByCause};
pub use by_request::by_request;
pub use entry::{
    Ending, Entry, InputParts, Message, Round, Service, Start, Step, StepKind, TaskEvent, TaskEventKind, TestRun,
    TimeSplit, Wait, WaitCause, Write,
};
pub use facts::{AgentFacts, Facts, TaskFacts};
pub use flight::Flight;
pub(crate) use flight::described_label;
pub use flight::message_label;
pub use incident::{ALL_INCIDENTS, INCIDENTS, Incident, IncidentCounts, IncidentKind, IncidentRow};
pub use log::Log;
pub use metrics::MAKESPAN_KEY;
pub use metrics::{METRICS, Metric, Metrics};
pub use observer::Observer;
pub use outage::NetworkOutage;
pub(crate) use sink::Sink;
pub use snapshot::{AgentSnapshot, Snapshot, TaskSnapshot, TaskStage};
pub use spans::{ClassTimes, ConflictEffect, RunLanes, RunSpan, SpanClass, StepOutcome, step_outcomes};
pub use stats::Stats;
pub use status::{AgentStatus, StatusChange};
pub use transmission::{MessageStage, Transmission};
pub use workflow_lanes::{LaneSubject, RequestEnding, TaskMeaning, WorkflowLanes};
pub use workflow_totals::WorkflowTotals;
