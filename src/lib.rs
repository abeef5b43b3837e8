//! A deterministic simulator for teams of LLM agents: how many should work on a job, organised how, and at what cost.
//!
//! | task | start with | example |
//! |---|---|---|
//! | get the advice on a trace, a scenario, a plan or a pilot | [`Job`], [`Answer`] | `examples/advise.rs` |
//! | forecast a plan file | [`Plan`], [`Forecast`] | `examples/forecast.rs` |
//! | run or sweep a scenario | [`ScenarioFile`], [`simulate`], [`Sweep`] | `examples/sweep.rs` |
//! | write and check a protocol | [`Protocol`], [`Registry`], [`explore`] | `examples/token_ring.rs` |
//!
//! ```
//! use brooks::{ScenarioFile, Sweep, no_files};
//!
//! let scenario = ScenarioFile::open("hello", &no_files())?.with_axis("agents", "1,4")?;
//! for row in Sweep::new(&scenario, 20).run(&|_| ())?.rows {
//!     let time = row.metric("makespan_s").expect("the runs complete");
//!     println!("{} agents, {}: {:.0} s", row.agents, row.architecture, time.mean);
//! }
//! # Ok::<(), brooks::Problems>(())
//! ```
//!
//! Without its default features the library does no I/O, starts no threads and reads no clock.
//!
//! The internal modules are public and stay compatible, but are hidden from these pages. To see them, run
//! `RUSTDOCFLAGS='--cfg brooks_internals' cargo doc --open`.

// Tests may hold results against the standard library's own functions.
#![cfg_attr(test, allow(clippy::disallowed_methods))]
#![cfg_attr(not(feature = "cli"), allow(dead_code, unused_imports, reason = "some items serve only the command line"))]

#[cfg(feature = "cli")]
#[allow(missing_docs, reason = "the help texts document the arguments")]
#[expect(clippy::disallowed_methods, clippy::disallowed_types, reason = "this layer touches the world")]
#[expect(clippy::doc_markdown, reason = "help texts are for the terminal, not for Markdown")]
#[expect(clippy::unnecessary_wraps, reason = "every command has the same form")]
#[cfg_attr(not(brooks_internals), doc(hidden))]
pub mod cli;
#[cfg_attr(not(brooks_internals), doc(hidden))]
pub mod commands;
mod compat;
#[cfg_attr(not(brooks_internals), doc(hidden))]
pub mod report;

/// The work: tasks, their graph, its measures, and generators.
#[cfg_attr(not(brooks_internals), doc(hidden))]
pub mod workload {
    pub use brooks_formats::plan::paper_file::{self, PaperFile, PaperFileError};
    pub use brooks_sim::workload::*;
}

use brooks_sim::spec;
#[cfg_attr(not(brooks_internals), doc(hidden))]
pub use {
    brooks_base::{engine, problem},
    brooks_formats::{plan, table, trace},
    brooks_laws::scaling,
    brooks_sim::{architecture, record, simulation, team},
    brooks_study::{corpus, experiment, prediction, scenario},
};

#[doc(inline)]
pub use crate::{
    architecture::{AgentContext, AgentEvent, Hosted, Parameters, Protocol, ProtocolResult, Registry},
    commands::{Answer, Job},
    engine::{MODEL_VERSION, Time, VERSION},
    experiment::assumptions::{Assumption, AssumptionEffect, MovedFigure},
    experiment::{LoggedRun, PointResult, Sweep, SweepResult, advice::AdviceGoal},
    plan::{Plan, PlanFormat, PlanTask, ReadOptions},
    prediction::forecast::{Forecast, Outlook, TeamForecast},
    problem::{Note, NoteLevel, Problem, Problems},
    record::{Ending, Metrics},
    report::{forecast::headline, narrate::narrate, sweep_answer::SweepAnswer},
    scaling::{Interval, Summary},
    scenario::library::{Files, no_files},
    scenario::{PlanSettings, ScenarioFile},
    simulation::explorer::{Exploration, ExplorationBounds, Violation, explore},
    simulation::{Scenario, simulate},
    team::AgentId,
    workload::TaskId,
};

/// The README example of commit 3cb26da must keep compiling.
///
/// ```
#[doc = include_str!("../tests/releases/3cb26da/readme.rs")]
/// ```
#[cfg(doctest)]
struct ReleasedExample;
