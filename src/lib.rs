//! A deterministic simulator for teams of LLM agents. It answers how many agents should work on a job, how they should
//! be organised, and what that will cost.
//!
//! This job has 200 tasks of 30 seconds, a tenth of which must run first, one after another:
//!
//! ```
//! let tasks = brooks::EqualTasks::new(200).serial(0.1);
//! let job = tasks.latency("30s").error_rate(0.1).conflict_probability(0.02).job()?;
//! let answer = job.sweep()?;
//! println!("{}", answer.headline()[0]);
//! for row in answer.rows() {
//!     println!("team of {}: {:.1}x", row.agents, row.speedup.map_or(f64::NAN, |speedup| speedup.estimate));
//! }
//! let laws = &answer.laws()[0];
//! println!("follows {:?}\nσ: {:.3?}\nκ: {:.5?}", laws.follows, laws.sigma, laws.kappa);
//! # assert_eq!(answer.chosen()[0].agents, 44);
//! # Ok::<(), brooks::Problems>(())
//! ```
//!
//! brooks simulates the job many times for each team size, advises 44 agents, and compares the curve with the scaling
//! laws of Amdahl, Gustafson and Gunther. No model is called, and the same job and seed give the same numbers on every
//! platform. For any other kind of work, describe the tasks and the agents in a *scenario*.
//!
//! | to | start with | longer example |
//! |---|---|---|
//! | get advice on a job of equal tasks | [`EqualTasks`] | `examples/sweep.rs` |
//! | [run a scenario](#run-a-scenario) | [`ScenarioFile`], [`simulate`] | |
//! | [sweep the team size](#sweep-the-team-size) | [`Sweep`] | |
//! | [get advice](#get-advice) on a scenario, a recording or a plan | [`Job`], [`Answer`] | `examples/advise.rs` |
//! | [fit a law](#fit-a-scaling-law) to your own measurements | [`fit_law`], [`Fit`] | |
//! | [write a protocol](#write-a-protocol) and check it | [`Protocol`], [`explore`] | `examples/token_ring.rs` |
//! | forecast a plan for coding agents | [`Plan`], [`Forecast`] | `examples/forecast.rs` |
//!
//! # Run a scenario
//!
//! A scenario is a YAML document. This one has 20 tasks of 30 seconds each, and four agents. Four of the tasks form a
//! chain, and the other 16 can start only after it.
//!
//! [`ScenarioFile`] holds the checked document, and [`Scenario`] is the form that the simulator runs. A scenario can
//! name other files, such as a profile or a recording. brooks reads them through a function that you supply, or
//! [`no_files`] if there are none.
//!
//! ```
//! use brooks::{ScenarioFile, no_files, simulate};
//!
//! let yaml = "
//! workload:
//!   amdahl: { tasks: 20, parallel_fraction: 0.8, free: after }
//! team:
//!   agents: 4
//!   profile: { latency: { task: 30s } }
//! ";
//! let file = ScenarioFile::parse("job.yaml", yaml.as_bytes(), &no_files())?;
//!
//! // The second argument numbers the run. Each run has its own random draws.
//! let metrics = simulate(&file.scenario()?, 0);
//!
//! // The chain takes 120 s, and then each agent does four tasks in another 120 s.
//! assert_eq!(metrics.makespan.as_secs(), 240.0);
//! # Ok::<(), brooks::Problems>(())
//! ```
//!
//! A mistake in the document gives [`Problems`], which lists every mistake with its file, its line and what was
//! expected.
//!
//! # Sweep the team size
//!
//! An *axis* lists the values to try for one key. A [`Sweep`] simulates every combination of its axes, and returns one
//! [`PointResult`] for each. All combinations use the same random draws, so a few runs are enough to compare them.
//!
//! `hello` is a built-in scenario. `brooks list scenarios` shows the others.
//!
//! ```
//! use brooks::{ScenarioFile, Sweep, no_files};
//!
//! let file = ScenarioFile::open("hello", &no_files())?.with_axis("agents", "1,2,4")?;
//!
//! // The closure is told about progress, which this example ignores.
//! let runs = 20;
//! let result = Sweep::new(&file, runs).run(&|_| ())?;
//!
//! for row in &result.rows {
//!     let time = row.metric("makespan_s").expect("the runs finish");
//!     let speedup = row.speedup.expect("one agent finishes too");
//!     println!("{} agents, {}: {:.0} s, {:.1}x", row.agents, row.architecture, time.mean, speedup.estimate);
//! }
//! # Ok::<(), brooks::Problems>(())
//! ```
//!
//! # Get advice
//!
//! A [`Job`] does what the command `brooks sweep` does. It opens a scenario, a recording or a plan, sweeps it, and
//! picks a team. The [`Answer`] can be rendered as text, Markdown, HTML, JSON or CSV.
//!
//! ```
//! use brooks::{Changes, Job, no_files};
//!
//! let changes = Changes::default().set("error_rate", "0.1").axis("agents", "1,2,4,8");
//! let job = Job::open("hello", &no_files())?.with(&changes)?;
//! let answer = job.sweep()?;
//!
//! assert!(answer.chosen()[0].agents > 1);
//! println!("{}", answer.to_text());
//!
//! // The library prints nothing, so show the notes to your users.
//! for note in answer.notes() {
//!     eprintln!("{}", note.text());
//! }
//! # Ok::<(), brooks::Problems>(())
//! ```
//!
//! # Fit a scaling law
//!
//! The laws also work without the simulator. Gunther's universal scalability law, `usl`, describes a team whose
//! throughput rises to a peak and then falls, because the agents spend more and more time on each other.
//!
//! ```
//! use brooks::{Point, fit_law, law};
//!
//! // Each point is a team size and its measured throughput.
//! let points = [
//!     Point::new(1.0, 20.0),
//!     Point::new(4.0, 78.0),
//!     Point::new(8.0, 130.0),
//!     Point::new(12.0, 170.0),
//!     Point::new(16.0, 190.0),
//!     Point::new(20.0, 200.0),
//! ];
//! let usl = law("usl").expect("the law is built in");
//! let fit = fit_law(usl, &points)?;
//!
//! let peak = fit.peak().expect("this curve has a peak");
//! assert_eq!(peak.agents, 24);
//! # Ok::<(), brooks::types::FitError>(())
//! ```
//!
//! # Write a protocol
//!
//! An *architecture* decides which agent does which task. To add your own, implement [`Protocol`]: a state machine that
//! every agent runs, and that reacts to messages, timers and finished tasks.
//!
//! The same code can then be simulated or model-checked. [`explore`] tries every order in which the messages of a small
//! team can arrive, and returns the shortest run that breaks an invariant or stalls.
//!
//! ```
//! use brooks::{
//!     AgentContext, AgentEvent, AgentId, ExplorationBounds, Hosted, Protocol, ProtocolResult, Registry, ScenarioFile,
//!     TaskId, explore, no_files, simulate,
//! };
//!
//! /// Agent 0 deals the tasks to all agents in turn.
//! struct Dealer;
//!
//! impl Protocol for Dealer {
//!     type State = ();
//!     type Message = TaskId;
//!
//!     fn start(&self, cx: &mut AgentContext<'_, TaskId>) -> ProtocolResult {
//!         if cx.me().get() == 0 {
//!             for (turn, &task) in (0..).zip(cx.tasks()) {
//!                 let worker = AgentId::new(turn % cx.agents());
//!                 cx.send(worker, task);
//!             }
//!         }
//!         Ok(())
//!     }
//!
//!     fn on(&self, _: &mut (), event: AgentEvent<TaskId>, cx: &mut AgentContext<'_, TaskId>) -> ProtocolResult {
//!         if let AgentEvent::Message(_sender, task) = event {
//!             cx.work(task);
//!         }
//!         Ok(())
//!     }
//! }
//!
//! let mut registry = Registry::default();
//! registry.register("dealer", |_parameters| Ok(Hosted::new(Dealer)))?;
//!
//! // This scenario has three agents, three tasks, and a network that reorders messages.
//! let file = ScenarioFile::open_with("lessons/network", &no_files(), registry)?;
//! let scenario = file.with(&[("architecture".into(), "dealer".into())])?.scenario()?;
//! assert_eq!(simulate(&scenario, 0).attempts, 3);
//!
//! let search = explore(&scenario, &ExplorationBounds::of(&scenario), &mut |_| ())?;
//! assert_eq!(search.violation, None);
//! # Ok::<(), Box<dyn std::error::Error + Send + Sync>>(())
//! ```
//!
//! # Features
//!
//! The default feature `cli` builds the command, and includes `parallel` (threads), `recordings` (archives and
//! spreadsheets) and `parquet`. Without any feature, the library does no I/O, starts no threads and reads no clock.
//!
//! # Compatibility
//!
//! The items on this page and in [`types`] keep working in later versions, unless the changelog names a change and the
//! step to take. That does not cover items that these pages hide, nor direct use of the crates named `brooks-*`.

// Tests may compare results with the functions of the standard library.
#![cfg_attr(test, allow(clippy::disallowed_methods))]
#![cfg_attr(not(feature = "cli"), allow(dead_code, unused_imports, reason = "some items serve only the command line"))]

#[cfg(feature = "cli")]
#[allow(missing_docs, reason = "the help texts document the arguments")]
#[expect(clippy::disallowed_methods, clippy::disallowed_types, reason = "this layer touches the world")]
#[expect(clippy::doc_markdown, reason = "help texts are for the terminal, not for Markdown")]
#[expect(clippy::unnecessary_wraps, reason = "every command has the same form")]
mod cli;
// The examples of `Job` and `Changes` have taught the path `commands::Changes`.
#[doc(hidden)]
pub mod commands;
mod report;
pub mod types;

/// The trait for a new way to organise a team. The crate root has it too.
pub mod architecture {
    #[doc(no_inline)]
    pub use brooks_sim::architecture::Protocol;
    pub(crate) use brooks_sim::architecture::*;
}

/// What the command, the Python package, the playground and the tests need. It can change in any version.
#[doc(hidden)]
pub mod internal {
    pub use brooks_base::{calls, engine, problem, secrets};
    pub use brooks_formats::{plan, table, trace};
    pub use brooks_laws::scaling;
    #[cfg(feature = "cli")]
    pub use brooks_rehearsal::{recorder, replies};
    pub use brooks_sim::{architecture, record, simulation, team, workload};
    pub use brooks_study::{corpus, experiment, prediction, scenario};

    #[cfg(feature = "cli")]
    pub mod cli {
        pub use crate::cli::args::TraceArgs;
        pub use crate::cli::{forecast_with, main, main_with, mapped_runs, replayed};
    }

    pub mod commands {
        pub use crate::commands::*;
    }

    pub mod report {
        pub use crate::report::*;
    }
}

use brooks_base::{calls, engine, problem, secrets};
use brooks_formats::{plan, table, trace};
use brooks_laws::scaling;
#[cfg(feature = "cli")]
use brooks_rehearsal::{clock, faults, launch, recorder, replies, runner, stand_in};
use brooks_sim::{record, simulation, spec, team, workload};
use brooks_study::{corpus, experiment, prediction, scenario};

#[doc(inline)]
pub use crate::{
    commands::{Answer, EqualTasks, Job},
    engine::{MODEL_VERSION, Time, VERSION},
    experiment::assumptions::{Assumption, AssumptionEffect, MovedFigure},
    experiment::{LoggedRun, PointResult, Sweep, SweepResult, advice::AdviceGoal},
    internal::architecture::{AgentContext, AgentEvent, Hosted, Parameters, Protocol, ProtocolResult, Registry},
    plan::{Plan, PlanFormat, PlanTask, ReadOptions},
    prediction::forecast::{Forecast, Outlook, TeamForecast},
    problem::{Note, NoteLevel, Problem, Problems},
    record::{Ending, Metrics},
    report::{forecast::headline, narrative::narrate::narrate, sweeps::sweep_answer::SweepAnswer},
    scaling::{Fit, Interval, Point, Summary, fit::fit as fit_law, law::law},
    scenario::library::{Files, no_files},
    scenario::{PlanSettings, ScenarioFile},
    simulation::explorer::{Exploration, ExplorationBounds, Violation, explore},
    simulation::{Scenario, simulate},
    team::AgentId,
    workload::TaskId,
};

// The types that the items above name directly.
#[doc(no_inline)]
pub use types::{
    Agent, AgentRandom, Architecture, Axis, Baseline, Bound, Changes, Choice, ChosenTeam, Consistency, Control, Curve,
    CurveLaws, DependencyCheck, Digest, Estimate, FTest, Facts, FaultBudget, Finished, FinishedTasks, FitError, Focus,
    GraphSource, GuidedRun, History, IncidentCounts, Law, Laws, Learned, Limits, Log, Mechanisms, MinuteLimits, Node,
    Pacing, Peak, PlanEstimates, PlanTag, PointAccumulator, PriceFile, Prices, Property, Quota, ReadFile, Reading,
    Reference, ReplicationCount, Replications, RepoHistory, Resource, Shape, SharedFiles, Situation, Spend, Table,
    TaskGraph, TaskSchedule, TeamPrices, TimeBudget, TimeShares, Unexplorable, WorkBounds,
};
