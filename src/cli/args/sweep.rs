//! Arguments of `sweep` for sensitivity analysis and crossover search.

use clap::{Args, ValueEnum};

use crate::cli::args::common::TypedCount;
use crate::cli::args::typed_change::{ChangeParser, TypedChange};

// The options of `sweep` that add axes, measure the sensitivity to each axis, or search for a crossover.
#[derive(Clone, Debug, Args)]
pub(crate) struct Questions {
    /// Add or replace an axis, repeatable: error_rate=0,0.1,0.2 or 'latency.mean=10s..60s by 10s'; --design and
    /// --sensitivity need no step
    #[arg(long, value_name = "PATH=VALUES", value_parser = ChangeParser::AXIS)]
    pub axis: Vec<TypedChange>,
    /// Sensitivity of a metric to each axis: morris:R ranks axes by elementary effects on R trajectories, sobol:N
    /// estimates their fractions of the variance from N base points
    #[arg(long, value_name = "morris:R|sobol:N", group = "question", conflicts_with_all = PER_ROW_OPTIONS)]
    pub sensitivity: Option<String>,
    /// Metric of --sensitivity and --find (see `brooks list metrics`); --sensitivity also takes speedup
    #[arg(long, value_name = "METRIC", default_value = "makespan_s", requires = "question")]
    pub of: String,
    /// Also estimate the Sobol indices of pairs of axes
    #[arg(long, requires = "sensitivity")]
    pub pairs: bool,
    /// Search along an axis (--along) for a crossover of two architectures or settings (--between)
    #[arg(long, value_enum, groups = ["until", "question"], requires = "between", conflicts_with_all = PER_ROW_OPTIONS)]
    #[arg(conflicts_with_all = ["output", "axis", "reps", "dry_run", "architecture"])]
    pub find: Option<Find>,
    /// Two architectures, or two settings: self_claim,preassigned or consistency=lock,consistency=optimistic
    #[arg(long, value_name = "A,B", requires = "find")]
    pub between: Option<String>,
    /// Axis and its range: team.agents=1..64, team.profile.error_rate=0..0.5 [default: the team sizes of --agents or the
    /// scenario]
    #[arg(long, value_name = "PATH=LOW..HIGH", requires = "find")]
    pub along: Option<String>,
    /// Number of axis values of the initial scan
    #[arg(long, value_name = "N", default_value_t = 9, value_parser = clap::value_parser!(u32).range(2..=1000))]
    #[arg(requires = "find")]
    pub scan: u32,
    /// Bootstrap resamples for the intervals of --sensitivity
    #[arg(long, value_name = "N", default_value_t = 1000)]
    #[arg(value_parser = TypedCount(clap::value_parser!(u32).range(0..=1_000_000)))]
    #[arg(requires = "sensitivity")]
    pub resamples: u32,
}

/// Target of `--find`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Find {
    /// Axis value at which one architecture or setting overtakes another
    Crossover,
}

/// Options that need one row of results per point. They conflict with `--sensitivity` and `--find`.
const PER_ROW_OPTIONS: [&str; 7] = ["design", "resume", "shard", "job_script", "per_run", "verify", "independent"];
