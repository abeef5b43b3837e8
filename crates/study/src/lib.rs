//! Scenario files and the experiments that brooks runs on them: sweeps, causes, baselines and predictions.
//!
//! Start with [`scenario::ScenarioFile`], which turns YAML into runs, and then [`experiment::Sweep`].
//!
//! ```
//! use brooks_study::scenario::{ScenarioFile, library};
//!
//! let hello = ScenarioFile::open("hello", &library::no_files())?.scenario()?;
//! let metrics = brooks_sim::simulation::simulate(&hello, 0);
//! let json = serde_json::to_value(metrics).expect("plain data");
//! assert_eq!(json["ending"], "completed");
//! assert_eq!(json["makespan"], metrics.makespan.as_us());
//! # Ok::<(), brooks_base::problem::Problems>(())
//! ```
//!
//! This crate is a part of `brooks`. Only the items that `brooks` documents are promised to stay compatible.

#![allow(missing_docs, clippy::missing_errors_doc, reason = "CI requires docs for the items that `brooks` exports")]
#![cfg_attr(test, allow(clippy::disallowed_methods, reason = "tests compare with the standard library"))]
#![cfg_attr(not(feature = "cli"), allow(dead_code, unused_imports, reason = "some items serve only the command line"))]

pub mod corpus;
pub mod experiment;
pub mod prediction;
pub mod scenario;

use brooks_base::{engine, problem, secrets};
use brooks_formats::{plan, table, trace};
use brooks_laws::scaling;
use brooks_sim::{architecture, record, simulation, spec, team, workload};
