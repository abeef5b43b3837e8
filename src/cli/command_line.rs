//! The commands. If a command has options beyond its released type in [`args`], its own file declares them.

use std::path::PathBuf;

use clap::{CommandFactory, Parser};

use crate::cli::args::{self, Global};
use crate::cli::choosing::{compare, diff, optimal};
use crate::cli::input::{agent_flags, job_flags};
use crate::cli::planning::forecast::ForecastArgs;
use crate::cli::planning::plan;
use crate::cli::recordings::{calibrate, record, rehearse, replay};
use crate::cli::regressions::{baseline, check};
use crate::cli::scaling::{new_job, sweep};
use crate::cli::teaching::{explore, lesson, run};
use crate::cli::{accepted, help};

/// Simulates teams of LLM agents: which team size and architecture, at what cost in time and tokens
#[derive(Debug, Parser)]
#[command(name = "brooks", version, max_term_width = 100, disable_help_subcommand = true)]
pub(super) struct CommandLine {
    #[command(flatten)]
    pub(super) global: Global,
    #[command(subcommand)]
    pub(super) command: Option<AnyCommand>,
}

args::with_released_commands! {
    pub(super) enum AnyCommand {
        /// Forecast the time and cost of a plan, and recommend a team size and architecture
        Forecast(ForecastArgs),
        /// Run an unchanged Python or Node program, and record its model calls
        Record(record::RecordCommand),
        /// Measure a program at several sizes without a model, using its recorded replies
        Rehearse(rehearse::RehearseCommand),
    }
    run::RunCommand, sweep::SweepCommand, compare::CompareCommand, diff::DiffCommand, optimal::OptimalCommand,
    plan::PlanCommand, explore::ExploreCommand, replay::ReplayCommand, lesson::LessonCommand,
    check::CheckCommand, baseline::BaselineAction
}

/// Returns the definition of all commands and options, for parsing, help, completions and man pages.
pub(super) fn definition() -> clap::Command {
    // The released types require these arguments. Without them, the commands list their choices.
    let root = CommandLine::command()
        .mut_subcommand("list", |list| list.mut_arg("table", |table| table.required(false)))
        .mut_subcommand("new", |new| new_job::declare(new.mut_arg("path", |path| path.required(false))))
        .mut_subcommand("calibrate", calibrate::method::declare);
    let root = job_flags::declare(root);
    help::grouped(agent_flags::declare(accepted::describe(root)).mut_subcommand("sweep", help::with_sweep_headings))
}
