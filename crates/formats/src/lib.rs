//! Readers and writers of the tables, plans and recorded runs that brooks takes as input.
//!
//! Start with [`table::DataTable`], [`plan::Plan`] or [`trace::Trace`]. Every format is read into one of these three.
//!
//! This crate is a part of `brooks`. Only the items that `brooks` documents are promised to stay compatible.

#![allow(missing_docs, clippy::missing_errors_doc, reason = "CI requires docs for the items that `brooks` exports")]
#![cfg_attr(test, allow(clippy::disallowed_methods, reason = "tests compare with the standard library"))]
#![cfg_attr(not(feature = "cli"), allow(dead_code, unused_imports, reason = "some items serve only the command line"))]

pub mod plan;
pub mod table;
pub mod trace;

use brooks_base::{calls, engine, problem};
use brooks_laws::scaling;
use brooks_sim::{record, simulation, team, workload};
