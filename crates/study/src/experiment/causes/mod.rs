//! Causes by experiment: what holds a team back, and what helps.
//!
//! The place where agents wait does not show why they wait: a crash appears as the others waiting for dependencies. So,
//! like a causal profiler (Curtsinger and Berger, "Coz", SOSP 2015), a study removes one thing at a time and repeats
//! the same runs.

mod agent_outline;
mod capacity;
mod contrast;
mod decline;
mod diagnosis;
mod edits;
mod failures;
mod ideal;
mod limit_outline;
mod limit_use;
mod remedies;
mod removal;
mod robustness;
mod schedule;
mod source;
mod stack;
mod stream;
mod study;
mod subject;
mod switches;
mod team_gap;
mod team_outline;
mod trial;
mod tuned;
mod whole_tasks;
mod work;

pub use agent_outline::AgentOutline;
pub(crate) use capacity::{Capacity, Usage};
pub(crate) use decline::DeclineBudget;
pub use decline::DeclineCauses;
pub use diagnosis::{CauseFinding, Diagnosis, NO_CHANGE, NOTABLE, NOTABLE_SAVING, Remedy};
pub use failures::{RunFailure, StoppingLimit};
pub(crate) use limit_outline::common_limits;
pub use limit_outline::{LimitAmount, LimitOutline};
pub use limit_use::QuotaEnd;
pub(crate) use removal::{KnownTeam, parameter_causes};
pub(crate) use robustness::robustness;
pub use robustness::{CLEAR_LOSS, ComparedTime, Robustness, WeakPoint};
pub use source::SweepSource;
pub use stack::{CauseEffect, SpeedupStack, StackPoint, StackSize, speedup_stack};
pub use stream::size_that_keeps_up;
pub use subject::{JobOutline, Subject};
pub use switches::Cause;
pub use team_gap::{GapCause, GapPart, TeamGap};
pub use trial::{PairedEffect, RemedyGoal};
pub(crate) use trial::{Trial, TrialRun};
pub(crate) use whole_tasks::WholeTasks;
