//! The arguments of `brooks replay`.

use std::path::PathBuf;

use crate::cli::args::{ChangeParser, PageArgs, PriceArgs, TraceArgs, TypedChange, file_of};

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct ReplayArgs {
    #[command(flatten)]
    pub(super) traces: TraceArgs,
    #[command(flatten)]
    pub(super) prices: PriceArgs,
    /// Predict how a team of this size would do the recorded work: 4, 1..8, 1,2,4
    #[arg(short = 'n', long)]
    pub(in crate::cli) agents: Option<String>,
    /// Predict how one or more other architectures would do the recorded work
    #[arg(short, long, alias = "architectures")]
    pub(in crate::cli) architecture: Option<String>,
    /// Write a timeline chart of the replayed run with one row per agent
    #[arg(long, value_name = "FILE.svg", value_parser = file_of(&["svg"]))]
    pub(super) timeline: Option<PathBuf>,
    #[command(flatten)]
    pub(super) page: PageArgs,
    /// Write the replayed run as a trace: .steps.jsonl (brooks), .trace.json (Chrome, Perfetto) or .otlp.jsonl
    /// (OpenTelemetry)
    #[arg(long, value_name = "FILE")]
    pub(super) trace_out: Option<PathBuf>,
    /// Predict the recorded work with a scenario key changed, repeatable: --set team.profile.error_rate=0.2
    #[arg(long = "set", value_name = "PATH=VALUE", value_parser = ChangeParser::SET)]
    pub(in crate::cli) set: Vec<TypedChange>,
    /// Predict the recorded work for several values of a key, repeatable: --axis team.profile.error_rate=0,0.1,0.2
    #[arg(long, value_name = "PATH=VALUES", value_parser = ChangeParser::AXIS)]
    pub(in crate::cli) axis: Vec<TypedChange>,
    /// Write the recorded work as a scenario for sweep, run, compare or check, instead of replaying it
    #[arg(long, value_name = "FILE.yaml", conflicts_with_all = ["timeline", "trace_out", "html"])]
    pub(super) save: Option<PathBuf>,
}
