//! The complete command line. The types in [`args`](crate::cli::args) are released API and cannot grow, so new
//! commands and options are added here.

use clap::{ArgMatches, Args, CommandFactory, FromArgMatches, Parser, Subcommand};

use crate::cli::args::{Command, Global};
use crate::cli::diagram::DiagramOptions;
use crate::cli::explore::ExploreOptions;
use crate::cli::forecast::ForecastArgs;
use crate::cli::help;
use crate::cli::input::PlanFlags;
use crate::cli::lesson::LessonOptions;
use crate::cli::plan::PlanOptions;
use crate::cli::replay::ReplayOptions;
use crate::plan::ReadOptions;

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
    #[command(flatten)]
    Released(Command),
}

/// Returns the definition of all commands and options, for parsing, help, completions and man pages.
pub(super) fn definition() -> clap::Command {
    help::grouped(CommandLine::command()).mut_subcommands(with_plan_flags).mut_subcommands(|command| {
        match command.get_name() {
            "explore" => extend::<ExploreOptions>(command),
            "plan" => extend::<PlanOptions>(command),
            "run" => extend::<DiagramOptions>(command),
            "replay" => extend::<ReplayOptions>(command),
            "lesson" => extend::<LessonOptions>(command),
            _ => command,
        }
    })
}

/// Released commands that take `--all` and `--reading` for a plan.
const READ_PLANS: [&str; 5] = ["plan", "run", "sweep", "optimal", "compare"];

fn with_plan_flags(command: clap::Command) -> clap::Command {
    if READ_PLANS.contains(&command.get_name()) { extend::<PlanFlags>(command) } else { command }
}

/// Returns the values of `--all` and `--reading`, or the defaults for a command without them.
pub(super) fn plan_options(matches: &ArgMatches) -> ReadOptions {
    let has_flags = matches.subcommand_name().is_some_and(|name| READ_PLANS.contains(&name));
    if has_flags { added::<PlanFlags>(matches).options() } else { ReadOptions::default() }
}

/// Adds options to a released command, as in `"plan" => extend::<PlanOptions>(command)`.
fn extend<Options: Args>(command: clap::Command) -> clap::Command {
    // The doc comment of `Options` would replace the description of the command.
    let about = command.get_about().cloned().unwrap_or_default();
    Options::augment_args(command).about(about).long_about(None)
}

/// Returns the options that [`definition`] added to the command that was typed.
pub(super) fn added<Options: FromArgMatches>(matches: &ArgMatches) -> Options {
    let (_, own) = matches.subcommand().expect("a command was parsed");
    Options::from_arg_matches(own).expect("the definition includes these options")
}
