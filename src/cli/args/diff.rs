//! Arguments of `brooks diff`.

use std::path::PathBuf;

use clap::Args;

use crate::cli::args::common::{PageArgs, TypedCount};

#[derive(Debug, Args)]
pub struct DiffArgs {
    /// Give two, or one with --between
    #[arg(required = true, num_args = 1..=2, value_name = "A B")]
    pub sides: Vec<PathBuf>,
    /// Two architectures or settings of the scenario: consistency=lock,consistency=optimistic
    #[arg(long, value_name = "A,B")]
    pub between: Option<String>,
    /// Team size of the scenarios
    #[arg(short = 'n', long)]
    pub agents: Option<String>,
    /// Set a scenario key, repeatable: --set team.profile.error_rate=0.2
    #[arg(long = "set", value_name = "PATH=VALUE")]
    pub set: Vec<String>,
    #[command(flatten)]
    pub page: PageArgs,
    /// Runs of a scenario [default: the number in the scenario]
    #[arg(short, long, value_parser = TypedCount(clap::value_parser!(u64).range(1..=1_000_000)))]
    pub reps: Option<u64>,
}
