//! Causes by experiment: what holds a team back, and what helps.
//!
//! Where agents sit idle is not why: a crash shows up as the others waiting for dependencies. So, like a causal profiler
//! (Curtsinger and Berger, "Coz", SOSP 2015), a study removes one thing at a time and repeats the same runs.

mod contrast;
mod diagnosis;
mod remedies;
mod source;
mod study;
mod switches;
mod trial;
mod work;

pub(crate) use diagnosis::{CauseFinding, Diagnosis, NOTABLE, Remedy};
pub(crate) use source::SweepSource;
pub(crate) use study::Subject;
pub(crate) use switches::Cause;
pub(crate) use trial::{PairedEffect, RemedyGoal};
