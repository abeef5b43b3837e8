//! Recommends one team among those that were simulated.
//!
//! [`choose`] is the only function that chooses; it weighs time, cost and quality. Teams, pools, workflows, slots and
//! `optimal` prepare its candidates and its goal. `policy.rs` decides when the simulation must not advise.

mod focus;
mod groups;
mod limits;
mod outcome;
mod policy;
mod race;
mod rule;
mod rule_inputs;
mod ties;

pub(crate) use focus::Correction;
pub use focus::Focus;
pub use groups::{SweepAdvice, group_rows, is_choice};
pub use limits::TeamLimits;
pub use outcome::TeamOutcome;
pub use policy::{Contest, Mismatch, Policy, RealRun, RunEvidence, Subject, TimeMetric};
pub(crate) use race::TeamRace;
pub(crate) use rule::Priority;
pub(crate) use rule::outlasts_drop;
pub use rule::{AdviceGoal, COMPLETING, Candidate, INDIFFERENCE, TeamChoice, choose, is_reliable};
pub use rule::{FastestAmong, QUALITY_TOLERANCE};
pub(crate) use rule_inputs::{Criterion, RuleInputs, RuleMetrics};
pub use ties::ties_in_time;
pub(crate) use ties::{ADVANTAGE_SLACK, Contender, TeamDecision};
