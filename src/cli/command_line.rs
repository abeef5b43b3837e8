//! The complete command line. The types in [`args`](crate::cli::args) are released API and cannot grow, so new
//! commands and options are added here.

use clap::{ArgMatches, Args, CommandFactory, FromArgMatches, Parser, Subcommand};

use crate::cli::args::{Command, Global};
use crate::cli::help;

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
    #[command(flatten)]
    Released(Command),
}

/// Returns the definition of all commands and options, for parsing, help, completions and man pages.
pub(super) fn definition() -> clap::Command {
    help::grouped(CommandLine::command()).mut_subcommands(|command| match command.get_name() {
        _ => command,
    })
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
