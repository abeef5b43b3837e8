//! The arguments of `brooks compare`.

use crate::cli::args::{PageArgs, PriceArgs, ScenarioArgs, TypedCount, runs, threads};
use crate::cli::choosing::compare_timeline::TimelineOption;
use crate::cli::input::InputFlags;
use crate::cli::input::job_flags::JobFlags;
use crate::scaling::precision::share;

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct CompareArgs {
    #[command(flatten)]
    pub(in crate::cli) scenario: ScenarioArgs,
    /// Architectures, separated by commas; `all` means the four general ones [default: those that the scenario sweeps if
    /// several, or every built-in protocol]
    #[arg(short, long, value_delimiter = ',', alias = "architecture")]
    pub(super) architectures: Vec<String>,
    /// Settings to compare instead of architectures: consistency=lock,consistency=optimistic. Use + to combine several
    /// settings on one side
    #[arg(long, value_name = "A,B", conflicts_with = "architectures")]
    pub(super) between: Option<String>,
    #[command(flatten)]
    pub(super) page: PageArgs,
    /// Runs of each team [default: the number in the scenario]
    #[arg(short, long, value_parser = runs(0))]
    pub(super) reps: Option<u64>,
    /// Add runs until every mean time is this precise (95% confidence), such as 2%
    #[arg(long, value_name = "FRACTION", conflicts_with = "reps", value_parser = share)]
    pub(super) precision: Option<f64>,
    /// Maximum runs with --precision
    #[arg(long, default_value_t = 100_000, requires = "precision", value_parser = TypedCount(clap::value_parser!(u64)))]
    pub(super) max_reps: u64,
    /// Number of threads [default: all cores]
    #[arg(short, long, value_parser = threads)]
    pub(super) threads: Option<usize>,
    /// More scenario files or recordings, to compare with the first in one table
    #[arg(value_name = "OTHER")]
    pub(super) others: Vec<String>,
    #[command(flatten)]
    pub(super) job_flags: JobFlags,
    #[command(flatten)]
    pub(super) input_flags: InputFlags,
    #[command(flatten)]
    pub(super) prices: PriceArgs,
    #[command(flatten)]
    pub(super) timeline: TimelineOption,
}
