//! The discrete-event simulator of brooks: one run of a team of agents on a graph of tasks.
//!
//! Start with [`simulation::simulate`]; the event loop is in `simulation/run.rs`. `architecture/self_claim.rs` is a
//! short protocol. This crate reads no file and writes no report.
//!
//! This crate is a part of `brooks`. Only the items that `brooks` documents are promised to stay compatible.

#![allow(missing_docs, clippy::missing_errors_doc, reason = "CI requires docs for the items that `brooks` exports")]
#![cfg_attr(test, allow(clippy::disallowed_methods, reason = "tests compare with the standard library"))]

pub mod architecture;
pub mod record;
pub mod simulation;
pub mod spec;
pub mod team;
pub mod workload;

use brooks_base::{calls, engine, problem};
use brooks_laws::scaling;
