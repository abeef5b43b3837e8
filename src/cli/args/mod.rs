//! The command line.

mod check;
mod commands;
mod common;
mod diff;
mod explore;
mod sweep;
mod traces;

pub use check::*;
pub use common::{Color, Format, Global, PageArgs, PriceArgs, ScenarioArgs};
pub use diff::*;
pub use explore::*;
pub use sweep::*;
pub use traces::*;

use std::path::PathBuf;

use clap::{Args, Parser, ValueEnum};

use crate::cli::args;
pub(super) use commands::with_released_commands;
pub(super) use common::DecimalChoice;
pub(super) use common::file_of;
use common::{TypedCount, runs, threads};

/// Simulates teams of LLM agents: which team size and architecture, at what cost in time and tokens
#[derive(Debug, Parser)]
#[command(name = "brooks", version, max_term_width = 100, disable_help_subcommand = true)]
pub struct Cli {
    #[command(flatten)]
    pub global: Global,
    #[command(subcommand)]
    pub command: Option<Command>,
}

// Frozen, and kept for programs that use it. The commands of the binary are in `command_line`.
with_released_commands! {
    pub enum Command {}
    RunArgs, SweepArgs, CompareArgs, DiffArgs, OptimalArgs, PlanArgs, ExploreArgs, ReplayArgs, LessonArgs,
    CheckArgs, BaselineCommand
}

#[derive(Debug, Args)]
pub struct RunArgs {
    #[command(flatten)]
    pub scenario: ScenarioArgs,
    /// Architecture [default: the one in the scenario]
    #[arg(short, long, alias = "architectures")]
    pub architecture: Option<String>,
    /// Number of the run, counting from 0; each one uses different random numbers
    #[arg(long, default_value_t = 0)]
    pub replication: u64,
    /// Print the events of the run in order, one per line
    #[arg(long)]
    pub narrate: bool,
    /// Step forwards and backwards through the run. Commands such as `n n w 2` can be piped in; if stdin is empty, all
    /// steps are listed
    #[arg(long, conflicts_with_all = ["narrate", "timeline", "html", "trace_out", "require_complete"])]
    pub step: bool,
    /// Write a timeline chart with one row per agent
    #[arg(long, value_name = "FILE.svg", value_parser = file_of(&["svg"]))]
    pub timeline: Option<PathBuf>,
    #[command(flatten)]
    pub page: PageArgs,
    /// Write the run as a trace: .steps.jsonl (brooks), .trace.json (Chrome, Perfetto) or .otlp.jsonl (OpenTelemetry)
    #[arg(long, value_name = "FILE")]
    pub trace_out: Option<PathBuf>,
    /// Exit with code 1 if the run does not complete
    #[arg(long)]
    pub require_complete: bool,
}

#[derive(Clone, Debug, Args)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag of its own")]
pub struct SweepArgs {
    #[command(flatten)]
    pub scenario: ScenarioArgs,
    /// Architectures, instead of those of the scenario: preassigned,self_claim. `all` means these two, lead_dynamic and
    /// hierarchical
    #[arg(short, long, alias = "architectures")]
    pub architecture: Option<String>,
    /// Folder for brief.csv, points.csv, sweep.csv, sweep.parquet, verdicts.csv, laws.csv, stacks.csv, curve.svg and report.html; progress is also saved there
    #[arg(short, long, value_name = "DIR")]
    pub output: Option<PathBuf>,
    #[command(flatten)]
    pub page: PageArgs,
    /// Runs per point [default: the number in the scenario, or 100; fewer for a large batch]
    #[arg(short, long, value_parser = runs(0))]
    pub reps: Option<u64>,
    /// Add runs until every mean time is this precise (95% confidence), such as 2%
    #[arg(long, value_name = "FRACTION", conflicts_with_all = ["reps", "dry_run"], group = "until", value_parser = share)]
    pub precision: Option<f64>,
    /// Maximum runs with --precision or --adaptive
    #[arg(long, default_value_t = 100_000, requires = "until", value_parser = TypedCount(clap::value_parser!(u64)))]
    pub max_reps: u64,
    /// Points to run: grid (every combination), lhs:K (a Latin hypercube of K points) or sobol:K (a scrambled Sobol
    /// sequence). lhs and sobol sample between the minimum and maximum of each axis
    #[arg(long, value_name = "grid|lhs:K|sobol:K", default_value = "grid")]
    pub design: String,
    #[command(flatten)]
    pub questions: Questions,
    /// Use different random numbers for each point instead of the same ones for all
    #[arg(long)]
    pub independent: bool,
    /// Number of threads [default: all cores]
    #[arg(short, long, value_parser = threads)]
    pub threads: Option<usize>,
    /// Resume the sweep in the folder: finished points are not run again
    #[arg(long, requires = "output")]
    pub resume: bool,
    /// Interval between saves of finished points
    #[arg(long, value_name = "TIME", default_value = "1s")]
    pub save_every: String,
    /// Run only shard I of N, counting from 1. `auto` reads I and N from the environment (Slurm, Kubernetes, CI and
    /// others); `auto/N` reads only I
    #[arg(long, value_name = "I/N|auto|auto/N", requires = "output", conflicts_with = "html")]
    pub shard: Option<String>,
    /// Print a job script that runs the sweep in shards
    #[arg(long, alias = "plan", value_enum, value_name = "ENGINE", conflicts_with = "html")]
    pub job_script: Option<Engine>,
    /// Number of shards with --job-script
    #[arg(long, value_name = "N", default_value_t = 8, value_parser = clap::value_parser!(u32).range(1..=10_000))]
    pub shards: u32,
    /// Also write every single run: runs.parquet, runs.csv or runs.jsonl
    #[arg(long, value_enum, value_name = "FORMAT", requires = "output", num_args = 0..=1, default_missing_value = "parquet")]
    pub per_run: Option<PerRun>,
    /// Print axes and number of runs, without running
    #[arg(long, conflicts_with = "html")]
    pub dry_run: bool,
    /// Rerun every point with a different number of threads and check that the results match
    #[arg(long)]
    pub verify: bool,
    /// Exit with code 1 if a run does not complete
    #[arg(long)]
    pub require_complete: bool,
}

/// System that runs the tasks of a job script.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Engine {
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
pub enum PerRun {
    Parquet,
    Csv,
    Jsonl,
}

impl PerRun {
    /// Returns the name, which is also the file extension.
    pub fn name(self) -> &'static str {
        match self {
            PerRun::Parquet => "parquet",
            PerRun::Csv => "csv",
            PerRun::Jsonl => "jsonl",
        }
    }

    /// Returns the format with this name.
    pub fn from_name(name: &str) -> Option<PerRun> {
        [PerRun::Parquet, PerRun::Csv, PerRun::Jsonl].into_iter().find(|format| format.name() == name)
    }
}

#[derive(Debug, Args)]
pub struct LessonArgs {
    /// Name of a lesson [default: list them]
    pub name: Option<String>,
    /// List the lessons
    #[arg(long)]
    pub list: bool,
}

#[derive(Debug, Args)]
pub struct MergeArgs {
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
pub struct ReportArgs {
    /// If the sweep is unfinished, the page shows the finished points and the exit code is 3
    #[arg(value_name = "DIR")]
    pub folder: PathBuf,
    /// HTML page to write, or `-` for stdout [default: DIR/report.html]
    #[arg(short, long, value_name = "FILE.html")]
    pub output: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub struct CompareArgs {
    #[command(flatten)]
    pub scenario: ScenarioArgs,
    /// Architectures, separated by commas; `all` means the four general ones [default: those that the scenario sweeps if
    /// several, or every built-in protocol]
    #[arg(short, long, value_delimiter = ',', alias = "architecture")]
    pub architectures: Vec<String>,
    /// Settings to compare instead of architectures: consistency=lock,consistency=optimistic. Use + to combine several
    /// settings on one side
    #[arg(long, value_name = "A,B", conflicts_with = "architectures")]
    pub between: Option<String>,
    #[command(flatten)]
    pub page: PageArgs,
    /// Runs of each team [default: the number in the scenario]
    #[arg(short, long, value_parser = runs(0))]
    pub reps: Option<u64>,
    /// Add runs until every mean time is this precise (95% confidence), such as 2%
    #[arg(long, value_name = "FRACTION", conflicts_with = "reps", value_parser = share)]
    pub precision: Option<f64>,
    /// Maximum runs with --precision
    #[arg(long, default_value_t = 100_000, requires = "precision", value_parser = TypedCount(clap::value_parser!(u64)))]
    pub max_reps: u64,
    /// Number of threads [default: all cores]
    #[arg(short, long, value_parser = threads)]
    pub threads: Option<usize>,
}

#[derive(Clone, Debug, Args)]
pub struct OptimalArgs {
    #[command(flatten)]
    pub scenario: ScenarioArgs,
    /// What to optimize
    #[arg(long, value_enum, default_value_t = Goal::Time)]
    pub objective: Goal,
    /// Maximum team size; all sizes from 1 are candidates [default: the axis of the scenario, or 8]
    #[arg(long, value_name = "N", conflicts_with = "agents")]
    #[arg(value_parser = TypedCount(clap::value_parser!(u32).range(1..=100_000)))]
    pub max_agents: Option<u32>,
    /// Architectures, separated by commas; `all` means the four general ones [default: those that the scenario sweeps,
    /// or every built-in protocol]
    #[arg(short, long, value_delimiter = ',', alias = "architecture")]
    pub architectures: Vec<String>,
    /// Settings to compare instead of architectures: consistency=lock,consistency=optimistic. Use + to combine several
    /// settings on one side
    #[arg(long, value_name = "A,B", conflicts_with = "architectures")]
    pub between: Option<String>,
    /// Try every mix of agents with these two profiles: strong,quick
    #[arg(long, value_name = "PROFILE,PROFILE", conflicts_with = "between")]
    pub mix: Option<String>,
    /// Maximum time of a run, which for a stream includes all arrivals: 45s, 19m
    #[arg(long, value_name = "TIME")]
    pub deadline: Option<String>,
    /// Minimum fraction of runs within the deadline, or of tasks within --response-time
    #[arg(long, value_name = "FRACTION", default_value = "95%", value_parser = share)]
    pub on_time: f64,
    /// Maximum mean cost of a run: 0.50usd, or without prices 200ktokens
    #[arg(long, value_name = "COST")]
    pub budget: Option<String>,
    /// Value of an hour: an agent pays off if the time it saves is worth more than its cost
    #[arg(long, value_name = "$/h")]
    pub value_of_time: Option<String>,
    /// Minimum probability that the choice is right
    #[arg(long, value_name = "FRACTION", default_value = "95%", value_parser = share)]
    pub confidence: f64,
    /// Treat teams within this fraction of the best as equally good
    #[arg(long, value_name = "FRACTION", default_value = "2%", value_parser = share)]
    pub indifference: f64,
    /// Initial runs per team [default: the number in the scenario, at least 100; fewer for
    /// a large batch and for clear losers in a large search, and up to 1,000 near a deadline]
    #[arg(short, long, value_parser = runs(0))]
    pub reps: Option<u64>,
    /// Maximum runs of a team
    #[arg(long, default_value_t = 100_000, value_parser = TypedCount(clap::value_parser!(u64)))]
    pub max_reps: u64,
    /// Number of threads [default: all cores]
    #[arg(short, long, value_parser = threads)]
    pub threads: Option<usize>,
    /// Write a chart of time against cost: all teams and the Pareto front
    #[arg(long, value_name = "FILE.svg", value_parser = file_of(&["svg"]))]
    pub svg: Option<PathBuf>,
    #[command(flatten)]
    pub page: PageArgs,
}

/// Objective of `optimal`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Goal {
    /// Least mean time
    Time,
    /// Least mean cost; tokens without prices
    Cost,
    /// Greatest mean quality: the fraction of right results
    Quality,
}

#[derive(Debug, Args)]
pub struct PlanArgs {
    #[command(flatten)]
    pub scenario: ScenarioArgs,
    /// Exit with code 1 if tasks may overwrite each other's artifacts
    #[arg(long)]
    pub lint: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Listed {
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
pub struct FitArgs {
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
    #[arg(long, default_value_t = 2000, value_parser = TypedCount(clap::value_parser!(u32).range(0..=1_000_000)))]
    pub resamples: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum FitKind {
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
pub enum FitErrorChoice {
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
pub struct InferPArgs {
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

fn share(text: &str) -> Result<f64, String> {
    crate::scaling::precision::share(text)
}
