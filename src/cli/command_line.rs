//! The commands. One with options beyond its released type in [`args`] declares them in its own file.

use std::path::PathBuf;

use clap::{CommandFactory, Parser, Subcommand};

use crate::cli::args::{self, Global};
use crate::cli::forecast::ForecastArgs;
use crate::cli::{compare, diff, explore, help, lesson, optimal, plan, replay, run, sweep};

/// Simulates teams of LLM agents: which team size and architecture, at what cost in time and tokens
#[derive(Debug, Parser)]
#[command(name = "brooks", version, max_term_width = 100, disable_help_subcommand = true)]
pub(super) struct CommandLine {
    #[command(flatten)]
    pub(super) global: Global,
    #[command(subcommand)]
    pub(super) command: Option<AnyCommand>,
}

#[derive(Debug, Subcommand)]
pub(super) enum AnyCommand {
    /// Forecast the time and cost of a plan, and recommend a team size and architecture
    Forecast(ForecastArgs),
    /// Simulate one run and show its metrics, where the time went, and the bottleneck
    Run(run::RunCommand),
    /// Simulate each team size and architecture many times to get the scaling curve
    Sweep(sweep::SweepCommand),
    /// Merge the shards of a sweep into one result
    Merge(args::MergeArgs),
    /// Write the results of a sweep as an HTML page with a summary, charts and all points
    Report(args::ReportArgs),
    /// Compare architectures or settings, using the same random numbers for each
    Compare(compare::CompareCommand),
    /// Explain why one team is slower than another by comparing where their time goes
    Diff(diff::DiffCommand),
    /// Find the best team for time, cost or quality, and show what each extra agent adds
    Optimal(optimal::OptimalCommand),
    /// Analyze the task graph without simulating: work, span, width and maximum speedup
    Plan(plan::PlanCommand),
    /// Try every order of events in a small scenario to find deadlocks and lost updates
    Explore(explore::ExploreCommand),
    /// Convert recorded runs (Claude Code, OpenTelemetry, Langfuse, tables) to the brooks trace format
    Import(args::ImportArgs),
    /// Replay a recorded run exactly, or predict how another team would do the same work
    Replay(replay::ReplayCommand),
    /// Analyze recorded runs: metrics by group, with significance tests
    Analyze(args::AnalyzeArgs),
    /// Find lost updates, stale reads, deadlocks and more in recorded or simulated runs
    Anomalies(args::AnomaliesArgs),
    /// Compare simulated with recorded teams: prediction error, noise floor, scaling laws
    Validate(args::ValidateArgs),
    /// Learn a profile from recorded runs, to predict other teams
    Calibrate(args::CalibrateArgs),
    /// Fit scaling laws (Amdahl, Gustafson, USL) to measurements: parameters, intervals, tests
    Fit(args::FitArgs),
    /// Compute the serial fraction from two times (Karp-Flatt)
    InferP(args::InferPArgs),
    /// Check results against saved baselines and the scenario's assertions, for CI
    Check(args::CheckArgs),
    /// Record, review or accept the baselines of `check`
    Baseline {
        #[command(subcommand)]
        command: args::BaselineCommand,
    },
    /// List architectures, scenarios, profiles, metrics, importers, laws or anomalies
    List {
        /// Table to print
        #[arg(value_enum)]
        table: args::Listed,
    },
    /// Take a short lesson on agent teams: guess the answer, then see it simulated
    Lesson(lesson::LessonCommand),
    /// Explain a term, a metric, a scenario key or an error code
    Explain {
        /// Term to explain [default: list all terms]
        word: Vec<String>,
    },
    /// Print the JSON Schema of scenario files, for editors
    Schema,
    /// Write a commented scenario to start from
    New {
        /// Scenario file to write; `-` for stdout
        path: PathBuf,
        /// Built-in scenario to copy, or `tasks` for a task list for coding agents
        #[arg(long, default_value = "tasks")]
        from: String,
    },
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
    help::grouped(CommandLine::command())
}
