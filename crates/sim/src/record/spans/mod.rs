//! The class of each span of a run: useful, one of four kinds of waste, service, coordination or waiting.
//!
//! Timelines, the playground and exported traces all take their classes from here. The parts of the
//! [`TimeBudget`](crate::record::TimeBudget), which sweeps add up without a log, are sums of these classes. The
//! exception is a recording that names no tasks: its duplicates are inferred here, and its budget has them as rework.

mod class;
mod lanes;
mod outcomes;

pub use class::{ClassTimes, SpanClass};
pub use lanes::{RunLanes, RunSpan};
pub use outcomes::{ConflictEffect, StepOutcome, step_outcomes};
