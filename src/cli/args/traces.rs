//! Arguments of commands that read recorded runs.

use std::path::PathBuf;

use clap::{Args, ValueEnum};

use crate::cli::args::common::{DecimalChoice, PageArgs, PriceArgs, TypedCount, runs, threads};
use crate::cli::args::typed_change::{ChangeParser, TypedChange};

/// Recorded runs.
#[derive(Clone, Debug, Default, Args)]
pub struct TraceArgs {
    /// Give files or folders
    #[arg(required = true, value_name = "TRACE")]
    pub traces: Vec<PathBuf>,
    /// Format of the files (see `brooks list importers`) [default: detected]
    #[arg(long, value_name = "FORMAT")]
    pub from: Option<String>,
    /// Skip invalid runs and report how many were skipped
    #[arg(long)]
    pub skip_bad: bool,
    /// Where a log has its fields, or a file that says so: start=ts,input_tokens=usage.in (docs/how-to/calls.md)
    #[arg(long, value_name = "FIELD=COLUMN,..")]
    pub columns: Option<String>,
    /// Decimal separator of the numbers in a table [default: inferred]
    #[arg(long, value_enum)]
    pub decimal: Option<DecimalChoice>,
    // This is not an option. `import` sets it to its output path, so that the path is not read as a recording.
    /// Output of the command, which is no input
    #[arg(skip)]
    pub output: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub(crate) struct ImportArgs {
    /// Format of the files (see `brooks list importers`), or auto to detect it
    #[arg(value_name = "FORMAT")]
    pub from: String,
    /// Give files or folders
    #[arg(required = true, value_name = "PATH")]
    pub paths: Vec<PathBuf>,
    /// Output: one .steps.jsonl or .steps.jsonl.zst file for all runs, or a folder with one file per run
    #[arg(short, long, value_name = "F.steps.jsonl")]
    pub output: Option<PathBuf>,
    /// Skip invalid runs and report how many were skipped
    #[arg(long)]
    pub skip_bad: bool,
    /// Where a log has its fields, or a file that says so: start=ts,input_tokens=usage.in (docs/how-to/calls.md)
    #[arg(long, value_name = "FIELD=COLUMN,..")]
    pub columns: Option<String>,
    /// Decimal separator of the numbers in a table [default: inferred]
    #[arg(long, value_enum)]
    pub decimal: Option<DecimalChoice>,
}

impl ImportArgs {
    /// Converts these arguments to `TraceArgs`, the form in which the other commands name their recordings.
    pub(crate) fn trace_args(&self) -> TraceArgs {
        TraceArgs {
            traces: self.paths.clone(),
            from: Some(self.from.clone()),
            skip_bad: self.skip_bad,
            columns: self.columns.clone(),
            decimal: self.decimal,
            output: self.output.clone(),
        }
    }
}

#[derive(Debug, Args)]
pub(crate) struct AnalyzeArgs {
    #[command(flatten)]
    pub traces: TraceArgs,
    #[command(flatten)]
    pub prices: PriceArgs,
    /// Labels that define the groups, separated by commas [default: those that differ between runs]
    #[arg(long, value_delimiter = ',')]
    pub by: Vec<String>,
    /// Baseline of speedups: self (one agent, all else equal), solo (the fastest kind of single agent), or labels:
    /// n=1,mode=alone
    #[arg(long, default_value = "self")]
    pub baseline: String,
    #[command(flatten)]
    pub page: PageArgs,
    /// Print the tables and statistics of a published study, using its definitions
    #[arg(long = "as", value_name = "PRESET")]
    pub preset: Option<StudyPreset>,
}

/// Study with built-in definitions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum StudyPreset {
    /// "Language Model Teams as Distributed Systems" (arXiv 2603.12229)
    Paper,
}

#[derive(Debug, Args)]
pub(crate) struct ValidateArgs {
    /// Give a calibrated profile first, then files or folders; the profile is optional with --holdout
    #[arg(required = true, value_name = "PROFILE.yaml TRACE")]
    pub inputs: Vec<PathBuf>,
    /// Hold out part of the recordings, calibrate on the rest, and predict the held-out part. Choose a label such as
    /// model, suite or p (each value in turn), n (the larger team sizes) or runs (every other run of a cell)
    #[arg(long, value_name = "PART")]
    pub holdout: Option<String>,
    /// Team sizes to score [default: all above 1]
    #[arg(short = 'n', long)]
    pub agents: Option<String>,
    /// With --holdout: team sizes to calibrate on [default: those of the profile, or 1]
    #[arg(long, value_name = "SIZES", requires = "holdout")]
    pub calibrate_on: Option<String>,
    /// With --holdout: do not correct simulated speedups by the recorded teams of other groups
    #[arg(long, requires = "holdout")]
    pub no_correction: bool,
    /// Labels that define the cells, besides architecture and team size [default: those that differ between runs]
    #[arg(long, value_delimiter = ',')]
    pub by: Vec<String>,
    /// Simulated runs per cell
    #[arg(short, long, default_value_t = 1000, value_parser = runs(0))]
    pub reps: u64,
    /// Minimum completed runs of a cell; cells with fewer count only for the completion rate
    #[arg(long, default_value_t = 2, value_name = "RUNS")]
    pub min_runs: usize,
    /// Random splits of a cell into halves for the noise floor
    #[arg(long, default_value_t = 200, value_parser = TypedCount(clap::value_parser!(u64).range(0..=100_000)))]
    pub splits: u64,
    /// Number of threads [default: all cores]
    #[arg(short, long, value_parser = threads)]
    pub threads: Option<usize>,
    /// Save the profile with its measured errors to this file (usually the input profile). Runs outside the calibrated
    /// range then report those errors
    #[arg(long, alias = "into", value_name = "PROFILE.yaml", conflicts_with = "holdout")]
    pub update_profile: Option<PathBuf>,
    #[command(flatten)]
    pub page: PageArgs,
    /// Format of the recordings (see `brooks list importers`) [default: detected]
    #[arg(long, value_name = "FORMAT")]
    pub from: Option<String>,
    /// Skip invalid runs and report how many were skipped
    #[arg(long)]
    pub skip_bad: bool,
    /// Where a log has its fields, or a file that says so: start=ts,input_tokens=usage.in (docs/how-to/calls.md)
    #[arg(long, value_name = "FIELD=COLUMN,..")]
    pub columns: Option<String>,
}

#[derive(Debug, Args)]
pub(crate) struct CalibrateArgs {
    #[command(flatten)]
    pub traces: TraceArgs,
    /// Profile file to write, for `sweep --profile`, or for `team: { profile: PROFILE.yaml }` in a scenario
    #[arg(short, long, value_name = "PROFILE.yaml")]
    pub output: PathBuf,
    /// How to model calls; if omitted, logs of coding agents give a tool loop, and applications with tools a task for
    /// each request
    #[arg(long, alias = "way", value_enum, default_value_t = CalibrateMethod::Resampled)]
    pub method: CalibrateMethod,
    /// Team sizes to learn from: 1 or 1..3
    #[arg(short = 'n', long, default_value = "1")]
    pub agents: String,
    /// Use only the runs or calls of this model
    #[arg(long)]
    pub model: Option<String>,
    /// Do not correct simulated speedups by the recorded teams of other groups
    #[arg(long)]
    pub no_correction: bool,
    /// Owner and license of the recordings, written to the profile
    #[arg(long, value_name = "TEXT")]
    pub source: Option<String>,
    /// Read a table of summary figures instead of recordings: a row for each agent, day or project, with the columns tasks,
    /// hours, and if known agents and failures
    #[arg(long, conflicts_with_all = ["method", "agents", "model", "no_correction", "from", "skip_bad", "columns", "decimal"])]
    pub summary: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum CalibrateMethod {
    /// Calls from fitted parameters (styles of work, latency, tokens); the profile contains no recorded call
    Parametric,
    /// Recorded calls, chosen by the observation of the agent; the profile contains them as an anonymous table
    Resampled,
    /// A coding agent with a growing context, even from the requests of an application
    ToolLoop,
}

#[derive(Debug, Args)]
pub(crate) struct AnomaliesArgs {
    /// Only recordings may be several; `-` reads stdin
    #[arg(required = true, value_name = "RUN")]
    pub runs: Vec<PathBuf>,
    /// Show the events of every occurrence, not just the most severe ones
    #[arg(long)]
    pub all: bool,
    /// Team size of the scenario
    #[arg(short = 'n', long)]
    pub agents: Option<String>,
    /// Architecture of the scenario
    #[arg(short, long, alias = "architectures")]
    pub architecture: Option<String>,
    /// Set a scenario key, repeatable: --set consistency=lock
    #[arg(long = "set", value_name = "PATH=VALUE", value_parser = ChangeParser::SET)]
    pub set: Vec<TypedChange>,
    /// Number of runs to simulate; the first is the one that `brooks run` shows
    #[arg(short, long, default_value_t = 1, value_parser = runs(1))]
    pub reps: u64,
    /// Format of the files (see `brooks list importers`) [default: detected]
    #[arg(long, value_name = "FORMAT")]
    pub from: Option<String>,
    /// Skip invalid runs and report how many were skipped
    #[arg(long)]
    pub skip_bad: bool,
    /// Where a log has its fields, or a file that says so: start=ts,input_tokens=usage.in (docs/how-to/calls.md)
    #[arg(long, value_name = "FIELD=COLUMN,..")]
    pub columns: Option<String>,
}
