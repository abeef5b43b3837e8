//! The commands, and the definition of the whole command line.

use std::path::PathBuf;

use clap::{CommandFactory, Parser, Subcommand};

use crate::cli::args::{self, Global};
use crate::cli::choosing::compare_args::CompareArgs;
use crate::cli::choosing::diff;
use crate::cli::choosing::optimal_args::OptimalArgs;
use crate::cli::input::{agent_flags, job_flags};
use crate::cli::planning::forecast::ForecastArgs;
use crate::cli::planning::plan;
use crate::cli::recordings::replay::args::ReplayArgs;
use crate::cli::recordings::{record, rehearse};
use crate::cli::regressions::{baseline, check};
use crate::cli::scaling::new_job;
use crate::cli::scaling::sweep::args::SweepArgs;
use crate::cli::teaching::{explore, lesson, run};
use crate::cli::{accepted, help};

/// Simulates teams of LLM agents: which team size and architecture, at what cost in time and tokens
#[derive(Debug, Parser)]
#[command(name = "brooks", version, max_term_width = 100, disable_help_subcommand = true)]
pub(super) struct CommandLine {
    #[command(flatten)]
    pub(super) global: Global,
    #[command(subcommand)]
    pub(super) command: Option<Command>,
}

#[derive(Debug, Subcommand)]
pub(super) enum Command {
    /// Forecast the time and cost of a plan, and recommend a team size and architecture
    Forecast(ForecastArgs),
    /// Run an unchanged Python or Node program, and record its model calls
    Record(record::RecordCommand),
    /// Measure a program at several sizes without a model, using its recorded replies
    Rehearse(rehearse::RehearseCommand),
    /// Simulate one run and show its metrics, where the time went, and the bottleneck
    Run(run::RunArgs),
    /// Simulate each team size and architecture many times to get the scaling curve
    Sweep(SweepArgs),
    /// Merge the shards of a sweep into one result
    Merge(args::MergeArgs),
    /// Write the results of a sweep as an HTML page with a summary, charts and all points
    Report(args::ReportArgs),
    /// Compare architectures, settings or several scenarios, using the same random numbers for each
    Compare(CompareArgs),
    /// Explain why one team is slower than another by comparing where their time goes
    Diff(diff::DiffArgs),
    /// Find the best team for time, cost or quality, and show what each extra agent adds
    Optimal(OptimalArgs),
    /// Analyze the task graph without simulating: work, critical path and maximum speedup
    Plan(plan::PlanArgs),
    /// Try every order of events in a small scenario to find deadlocks and lost updates
    Explore(explore::ExploreArgs),
    /// Convert recorded runs (Claude Code, OpenTelemetry, Langfuse, tables) to the brooks trace format
    Import(args::ImportArgs),
    /// Replay a recorded run exactly, or predict how another team would do the same work
    Replay(ReplayArgs),
    /// Analyze recorded runs: metrics by group, with significance tests
    Analyze(args::AnalyzeArgs),
    /// Find lost updates, stale reads, deadlocks and more in recorded or simulated runs
    Anomalies(args::AnomaliesArgs),
    /// Compare simulated with recorded teams: prediction error, noise floor, scaling laws
    Validate(args::ValidateArgs),
    /// Learn a profile from a log of calls or from recorded runs, to predict other teams
    Calibrate(args::CalibrateArgs),
    /// Fit Amdahl's, Gustafson's and Gunther's law (USL) to measurements, with intervals
    Fit(args::FitArgs),
    /// Compute the serial fraction from two times (Karp-Flatt)
    InferP(args::InferPArgs),
    /// Check results against saved baselines and the scenario's assertions, for CI
    Check(check::CheckCommand),
    /// Record, review or accept the baselines of `check`
    Baseline {
        #[command(subcommand)]
        command: baseline::BaselineAction,
    },
    /// List architectures, scenarios, profiles, metrics, importers, laws or anomalies
    List {
        /// Table to print [default: list the tables]
        #[arg(value_enum)]
        table: Option<args::Listed>,
    },
    /// Take a short lesson on agent teams: guess the answer, then see it simulated
    Lesson(lesson::LessonArgs),
    /// Explain a term, a metric, a scenario key or an error code
    Explain {
        /// Term to explain [default: list all terms]
        word: Vec<String>,
    },
    /// Print the JSON Schema of scenario files, for editors
    Schema,
    /// Write a commented scenario to start from
    New(new_job::NewArgs),
    /// Print shell completions
    Completions {
        /// Shell
        shell: clap_complete::Shell,
    },
    /// Write man pages, one per command
    Man {
        /// Folder to write to
        #[arg(short, long, default_value = "man")]
        output: PathBuf,
    },
}

/// Returns the definition of all commands and options, for parsing, help, completions and man pages.
pub(super) fn definition() -> clap::Command {
    let root = job_flags::declare(CommandLine::command().mut_subcommand("new", new_job::declare));
    help::grouped(agent_flags::declare(accepted::describe(root)).mut_subcommand("sweep", help::with_sweep_headings))
}
