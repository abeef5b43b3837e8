//! The arguments of `brooks sweep`.

use std::path::PathBuf;

use crate::cli::args::{
    Engine, PageArgs, PerRun, PriceArgs, Questions, ScenarioArgs, TypedCount, file_of, runs, threads,
};
use crate::cli::input::job_flags::JobFlags;
use crate::cli::input::{InputFlags, SweepOptions};
use crate::scaling::precision::share;

/// The options under which a sweep advises no team.
const WITHOUT_ANSWER: [&str; 4] = ["question", "shard", "job_script", "dry_run"];

#[derive(Clone, Debug, clap::Args)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag of its own")]
pub(in crate::cli) struct SweepArgs {
    #[command(flatten)]
    pub(in crate::cli) scenario: ScenarioArgs,
    /// Architectures, instead of those of the scenario: preassigned,self_claim. `all` means these two, lead_dynamic and
    /// hierarchical
    #[arg(short, long, alias = "architectures")]
    pub(in crate::cli) architecture: Option<String>,
    /// Folder for brief.csv, points.csv, sweep.csv, sweep.parquet, verdicts.csv, laws.csv, stacks.csv, curve.svg and report.html; progress is also saved there
    #[arg(short, long, value_name = "DIR")]
    pub(in crate::cli) output: Option<PathBuf>,
    #[command(flatten)]
    pub(in crate::cli) page: PageArgs,
    /// Runs per point [default: the number in the scenario, or 100; fewer for a large batch]
    #[arg(short, long, value_parser = runs(0))]
    pub(in crate::cli) reps: Option<u64>,
    /// Add runs until every mean time is this precise (95% confidence), such as 2%
    #[arg(long, value_name = "FRACTION", conflicts_with_all = ["reps", "dry_run"], group = "until", value_parser = share)]
    pub(in crate::cli) precision: Option<f64>,
    /// Maximum runs with --precision or --adaptive
    #[arg(long, default_value_t = 100_000, requires = "until", value_parser = TypedCount(clap::value_parser!(u64)))]
    pub(in crate::cli) max_reps: u64,
    /// Points to run: grid (every combination), lhs:K (a Latin hypercube of K points) or sobol:K (a scrambled Sobol
    /// sequence). lhs and sobol sample between the minimum and maximum of each axis
    #[arg(long, value_name = "grid|lhs:K|sobol:K", default_value = "grid")]
    pub(in crate::cli) design: String,
    #[command(flatten)]
    pub(in crate::cli) questions: Questions,
    /// Use different random numbers for each point instead of the same ones for all
    #[arg(long)]
    pub(in crate::cli) independent: bool,
    /// Number of threads [default: all cores]
    #[arg(short, long, value_parser = threads)]
    pub(in crate::cli) threads: Option<usize>,
    /// Resume the sweep in the folder: finished points are not run again
    #[arg(long, requires = "output")]
    pub(in crate::cli) resume: bool,
    /// Interval between saves of finished points
    #[arg(long, value_name = "TIME", default_value = "1s")]
    pub(in crate::cli) save_every: String,
    /// Run only shard I of N, counting from 1. `auto` reads I and N from the environment (Slurm, Kubernetes, CI and
    /// others); `auto/N` reads only I
    #[arg(long, value_name = "I/N|auto|auto/N", requires = "output", conflicts_with = "html")]
    pub(in crate::cli) shard: Option<String>,
    /// Print a job script that runs the sweep in shards
    #[arg(long, alias = "plan", value_enum, value_name = "ENGINE", conflicts_with = "html")]
    pub(in crate::cli) job_script: Option<Engine>,
    /// Number of shards with --job-script
    #[arg(long, value_name = "N", default_value_t = 8, value_parser = clap::value_parser!(u32).range(1..=10_000))]
    pub(in crate::cli) shards: u32,
    /// Also write every single run: runs.parquet, runs.csv or runs.jsonl
    #[arg(long, value_enum, value_name = "FORMAT", requires = "output", num_args = 0..=1, default_missing_value = "parquet")]
    pub(in crate::cli) per_run: Option<PerRun>,
    /// Print axes and number of runs, without running
    #[arg(long, conflicts_with = "html")]
    pub(in crate::cli) dry_run: bool,
    /// Rerun every point with a different number of threads and check that the results match
    #[arg(long)]
    pub(in crate::cli) verify: bool,
    /// Exit with code 1 if a run does not complete
    #[arg(long)]
    pub(in crate::cli) require_complete: bool,
    /// More files of `brooks record`: other sizes of the same program, or repeats
    #[arg(value_name = "MORE_RUNS")]
    pub(in crate::cli) others: Vec<PathBuf>,
    #[command(flatten)]
    pub(in crate::cli) job_flags: JobFlags,
    /// Add runs where the advice is close, until it is settled; --reps is then the number that every point starts with
    #[arg(long, group = "until", conflicts_with = "sensitivity")]
    pub(in crate::cli) adaptive: bool,
    /// Compare with a table of measurements, with a row for each run or each mean, or with recorded runs
    #[arg(long, value_name = "FILE", conflicts_with = "question")]
    pub(in crate::cli) measured: Option<String>,
    /// Choose the cheapest team that finishes within this time in 95% of the runs: 45s, 19m. Exits with 1 if none does
    #[arg(long, value_name = "TIME", conflicts_with = "question")]
    pub(in crate::cli) deadline: Option<String>,
    /// Choose among the teams whose mean cost of a run is at most this: 0.50usd, or without prices 200ktokens
    #[arg(long, value_name = "COST", conflicts_with = "question")]
    pub(in crate::cli) budget: Option<String>,
    /// Print only what the screen shows, with --format csv or json: a short table that marks the advised teams
    #[arg(long, conflicts_with_all = WITHOUT_ANSWER)]
    pub(in crate::cli) brief: bool,
    /// Write a chart of the speedups and the scaling laws
    #[arg(long, value_name = "FILE.svg", value_parser = file_of(&["svg"]), conflicts_with_all = WITHOUT_ANSWER)]
    pub(in crate::cli) svg: Option<PathBuf>,
    #[command(flatten)]
    pub(in crate::cli) input_flags: InputFlags,
    #[command(flatten)]
    pub(in crate::cli) prices: PriceArgs,
}

impl SweepArgs {
    /// Returns true if the command line names no scenario, so that flags must describe the job.
    pub(super) fn describes_job(&self) -> bool {
        self.scenario.scenario.is_empty()
    }

    pub(super) fn sweep_options(&self) -> SweepOptions<'_> {
        let asks_other_question = self.questions.find.is_some() || self.questions.sensitivity.is_some();
        let prints_answer = !(asks_other_question || self.dry_run || self.job_script.is_some() || self.shard.is_some());
        SweepOptions { architecture: self.architecture.as_deref(), questions: &self.questions, prints_answer }
    }
}
