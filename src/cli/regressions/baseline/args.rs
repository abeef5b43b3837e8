//! The arguments of `brooks baseline`.

use std::path::PathBuf;

use clap::Args;

use crate::cli::args::{PriceArgs, ScenarioArgs, TypedCount, threads};
use crate::cli::input::RecordingFlags;
use crate::cli::regressions::timings_input::TableFlags;

#[derive(Debug, Args)]
pub(in crate::cli) struct RecordArgs {
    #[command(flatten)]
    pub(in crate::cli) scenario: ScenarioArgs,
    /// Architectures, instead of those of the scenario: preassigned,self_claim
    #[arg(short, long, alias = "architectures")]
    pub(in crate::cli) architecture: Option<String>,
    /// Runs per point [default: the number in the scenario, within 10 to 200]
    #[arg(short, long, value_parser = TypedCount(clap::value_parser!(u64).range(2..=1_000_000)))]
    pub(super) reps: Option<u64>,
    /// Baseline file to write [default: baselines/NAME.json, with the name of the scenario]
    #[arg(short, long, value_name = "FILE.json")]
    pub(super) output: Option<PathBuf>,
    /// Replace the file even if it is the baseline of another scenario, or of a program that has now failed
    #[arg(long)]
    pub(super) replace: bool,
    /// Number of threads [default: all cores]
    #[arg(short, long, value_parser = threads)]
    pub(super) threads: Option<usize>,
    #[command(flatten)]
    pub(super) prices: PriceArgs,
    #[command(flatten)]
    pub(super) flags: RecordingFlags,
    #[command(flatten)]
    pub(super) table: TableFlags,
}

#[derive(Debug, Args)]
pub(in crate::cli) struct PendingArgs {
    /// Baseline files, or names of scenarios [default: every baseline in --baselines with a failed check]
    #[arg(value_name = "BASELINE|SCENARIO")]
    pub(super) targets: Vec<PathBuf>,
    /// Folder of the baselines
    #[arg(long, value_name = "DIR", default_value = "baselines")]
    pub(super) baselines: PathBuf,
}
