//! The arguments that several commands share, and those of the commands that read a few plain options.

mod common;
mod sweep;
mod traces;
mod typed_change;

pub(crate) use common::{Color, Format, Global, PageArgs, PriceArgs, ScenarioArgs};
pub(crate) use sweep::*;
pub use traces::*;
pub(crate) use typed_change::{Origin, TypedChange};

use std::path::PathBuf;

use clap::{Args, ValueEnum};

pub(super) use common::{DecimalChoice, TypedCount, file_of, runs, threads};
pub(super) use typed_change::ChangeParser;

/// System that runs the tasks of a job script.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Engine {
    /// Slurm job array (sbatch)
    Slurm,
    /// Kubernetes Indexed Job
    K8s,
    #[value(help = "HyperQueue task array")]
    Hq,
    /// GNU Parallel, local or over ssh
    Parallel,
    /// Matrix jobs of a GitHub workflow
    GithubMatrix,
}

/// Format of the table of single runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum PerRun {
    Parquet,
    Csv,
    Jsonl,
}

impl PerRun {
    /// Returns the name, which is also the file extension.
    pub(crate) fn name(self) -> &'static str {
        match self {
            PerRun::Parquet => "parquet",
            PerRun::Csv => "csv",
            PerRun::Jsonl => "jsonl",
        }
    }

    /// Returns the format with this name.
    pub(crate) fn from_name(name: &str) -> Option<PerRun> {
        [PerRun::Parquet, PerRun::Csv, PerRun::Jsonl].into_iter().find(|format| format.name() == name)
    }
}

#[derive(Debug, Args)]
pub(crate) struct MergeArgs {
    /// Give the folders of its shards, or folders that contain them
    #[arg(required = true, value_name = "DIR")]
    pub folders: Vec<PathBuf>,
    /// Folder for brief.csv, points.csv, sweep.csv, sweep.parquet, verdicts.csv, laws.csv, stacks.csv, curve.svg and report.html
    #[arg(short, long, value_name = "DIR")]
    pub output: PathBuf,
    /// Exit with code 1 if a run did not complete
    #[arg(long)]
    pub require_complete: bool,
}

#[derive(Debug, Args)]
pub(crate) struct ReportArgs {
    /// If the sweep is unfinished, the page shows the finished points and the exit code is 3
    #[arg(value_name = "DIR")]
    pub folder: PathBuf,
    /// HTML page to write, or `-` for stdout [default: DIR/report.html]
    #[arg(short, long, value_name = "FILE.html")]
    pub output: Option<PathBuf>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Listed {
    Architectures,
    Mechanisms,
    Scenarios,
    Published,
    Profiles,
    Metrics,
    Importers,
    Laws,
    Anomalies,
}

#[derive(Debug, Args)]
pub(crate) struct FitArgs {
    /// `-` reads stdin
    #[arg(value_name = "TABLE")]
    pub table: PathBuf,
    /// Column of team sizes [default: whole numbers named with a word such as agents, threads, users or concurrency]
    #[arg(long, value_name = "COLUMN")]
    pub x: Option<String>,
    /// Column of measurements, or several separated by commas for a curve each. Tokens and messages are fitted to a power
    /// [default: a rate, else a time, a speedup or a latency]
    #[arg(long, value_name = "COLUMN")]
    pub y: Option<String>,
    /// Kind of the measurements [default: inferred from the column name]
    #[arg(long, value_enum)]
    pub kind: Option<FitKind>,
    /// Laws to fit, separated by commas (see `brooks list laws`). With all, Gustafson is compared only for throughput,
    /// where the work may grow with the team; named laws are always compared
    #[arg(long, value_name = "LAW,..", default_value = "all", value_delimiter = ',')]
    pub law: Vec<String>,
    /// Columns that tell curves apart, separated by commas; none pools all rows [default: those that separate rows of the
    /// same size]
    #[arg(long, value_name = "COLUMN,..", value_delimiter = ',')]
    pub by: Vec<String>,
    /// Column of weights (inverse variances) [default: weight, if it exists]
    #[arg(long, value_name = "COLUMN")]
    pub weight: Option<String>,
    /// Error model: the same standard deviation everywhere, or one proportional to the measurement [default: estimated
    /// from repetitions; without repetitions share for times, same for rates]
    #[arg(long, value_enum)]
    pub error: Option<FitErrorChoice>,
    /// Decimal separator of the numbers in a table [default: inferred]
    #[arg(long, value_enum)]
    pub decimal: Option<DecimalChoice>,
    /// Exclude outliers from the fit
    #[arg(long)]
    pub robust: bool,
    /// Team sizes to predict, measured or not: 64,128. A curve that follows no law needs --law
    #[arg(long, value_name = "N,..", value_delimiter = ',', value_parser = team_size)]
    pub predict: Vec<f64>,
    /// Write a chart of measurements and fitted laws
    #[arg(long, value_name = "FILE.svg", value_parser = file_of(&["svg"]))]
    pub svg: Option<PathBuf>,
    #[command(flatten)]
    pub page: PageArgs,
    /// Bootstrap resamples for the interval of the peak
    #[arg(long, default_value_t = crate::experiment::measured_curves::RESAMPLES, value_parser = TypedCount(clap::value_parser!(u32).range(0..=1_000_000)))]
    pub resamples: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum FitKind {
    /// Time for a fixed amount of work
    Time,
    /// Work per unit of time
    Throughput,
    /// Throughput relative to one agent
    Speedup,
    /// Response time of each of n concurrent requests
    Response,
}

impl FitKind {
    pub(in crate::cli) fn measurement_kind(self) -> crate::scaling::MeasurementKind {
        use crate::scaling::MeasurementKind;
        match self {
            FitKind::Time => MeasurementKind::Time,
            FitKind::Throughput => MeasurementKind::Throughput,
            FitKind::Speedup => MeasurementKind::Speedup,
            FitKind::Response => MeasurementKind::Response,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum FitErrorChoice {
    /// Same standard deviation at every team size
    Same,
    /// Standard deviation proportional to the measurement
    Share,
}

fn team_size(text: &str) -> Result<f64, String> {
    let size = text.trim().parse().ok().filter(|size| (1.0..=1e9).contains(size));
    size.ok_or_else(|| "expected a team size from 1 to 1e9".to_owned())
}

#[derive(Debug, Args)]
pub(crate) struct InferPArgs {
    /// Time of one agent: 45m, 1h05m, 90s
    #[arg(long, value_name = "TIME")]
    pub t1: String,
    /// Time of the team for the same work
    #[arg(long, value_name = "TIME")]
    pub tn: String,
    /// Number of agents in the team, at least 2
    #[arg(short, long)]
    pub n: u64,
}
