//! The arguments of `brooks optimal`, and which of them each kind of search uses.

use std::path::PathBuf;

use crate::cli::args::{PageArgs, PriceArgs, ScenarioArgs, TypedCount, file_of, runs, threads};
use crate::cli::input::InputFlags;
use crate::cli::input::job_flags::JobFlags;
use crate::scaling::precision::share;
use crate::scenario::ArrivalKind;

#[derive(Clone, Debug, clap::Args)]
pub(in crate::cli) struct OptimalArgs {
    #[command(flatten)]
    pub(in crate::cli) scenario: ScenarioArgs,
    /// What to optimize
    #[arg(long, value_enum, default_value_t = Goal::Time)]
    pub(super) objective: Goal,
    /// Maximum team size; all sizes from 1 are candidates [default: the axis of the scenario, or 8]
    #[arg(long, value_name = "N", conflicts_with = "agents")]
    #[arg(value_parser = TypedCount(clap::value_parser!(u32).range(1..=100_000)))]
    pub(super) max_agents: Option<u32>,
    /// Architectures, separated by commas; `all` means the four general ones [default: those that the scenario sweeps,
    /// or every built-in protocol]
    #[arg(short, long, value_delimiter = ',', alias = "architecture")]
    pub(super) architectures: Vec<String>,
    /// Settings to compare instead of architectures: consistency=lock,consistency=optimistic. Use + to combine several
    /// settings on one side
    #[arg(long, value_name = "A,B", conflicts_with = "architectures")]
    pub(super) between: Option<String>,
    /// Try every mix of agents with these two profiles: strong,quick
    #[arg(long, value_name = "PROFILE,PROFILE", conflicts_with = "between")]
    pub(super) mix: Option<String>,
    /// Maximum time of a run, which for a stream includes all arrivals: 45s, 19m
    #[arg(long, value_name = "TIME")]
    pub(super) deadline: Option<String>,
    /// Minimum fraction of runs within the deadline, or of tasks within --response-time
    #[arg(long, value_name = "FRACTION", default_value = "95%", value_parser = share)]
    pub(super) on_time: f64,
    /// Maximum mean cost of a run: 0.50usd, or without prices 200ktokens
    #[arg(long, value_name = "COST")]
    pub(super) budget: Option<String>,
    /// Value of an hour: an agent pays off if the time it saves is worth more than its cost
    #[arg(long, value_name = "$/h")]
    pub(super) value_of_time: Option<String>,
    /// Minimum probability that the choice is right
    #[arg(long, value_name = "FRACTION", default_value = "95%", value_parser = share)]
    pub(super) confidence: f64,
    /// Treat teams within this fraction of the best as equally good
    #[arg(long, value_name = "FRACTION", default_value = "2%", value_parser = share)]
    pub(super) indifference: f64,
    /// Initial runs per team [default: the number in the scenario, at least 100; fewer for
    /// a large batch and for clear losers in a large search, and up to 1,000 near a deadline]
    #[arg(short, long, value_parser = runs(0))]
    pub(super) reps: Option<u64>,
    /// Maximum runs of a team
    #[arg(long, default_value_t = 100_000, value_parser = TypedCount(clap::value_parser!(u64)))]
    pub(super) max_reps: u64,
    /// Number of threads [default: all cores]
    #[arg(short, long, value_parser = threads)]
    pub(super) threads: Option<usize>,
    /// Write a chart of time against cost: all teams and the Pareto front
    #[arg(long, value_name = "FILE.svg", value_parser = file_of(&["svg"]))]
    pub(super) svg: Option<PathBuf>,
    #[command(flatten)]
    pub(super) page: PageArgs,
    /// Maximum time from the arrival of a request, or of a stream's task, to its answer, for the share --on-time of them
    #[arg(long, value_name = "TIME", conflicts_with_all = ["deadline", "value_of_time"])]
    pub(super) response_time: Option<String>,
    #[command(flatten)]
    pub(super) input_flags: InputFlags,
    #[command(flatten)]
    pub(super) prices: PriceArgs,
    #[command(flatten)]
    pub(super) job_flags: JobFlags,
}

/// Objective of `optimal`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum Goal {
    /// Least mean time
    Time,
    /// Least mean cost; tokens without prices
    Cost,
    /// Greatest mean quality: the fraction of right results
    Quality,
    /// Most requests a minute that a workflow carries; --deadline limits its p95
    Load,
}

/// Returns the first given flag that applies only to choosing a team, and so has no effect on `--objective load`.
pub(super) fn unused_by_load_search(args: &OptimalArgs) -> Option<&'static str> {
    let flags = [
        (args.max_agents.is_some(), "--max-agents"),
        (!args.architectures.is_empty(), "--architectures"),
        (args.between.is_some(), "--between"),
        (args.mix.is_some(), "--mix"),
        (args.budget.is_some(), "--budget"),
        (args.value_of_time.is_some(), "--value-of-time"),
        (args.reps.is_some(), "--reps"),
        (args.svg.is_some(), "--svg"),
        (is_changed(args.on_time, 0.95), "--on-time"),
        (is_changed(args.confidence, 0.95), "--confidence"),
        (is_changed(args.indifference, 0.02), "--indifference"),
    ];
    flags.into_iter().find_map(|(is_given, flag)| is_given.then_some(flag))
}

/// Returns the first given flag that has no effect on the search for the fewest workers or agents that answer in time.
pub(super) fn unused_by_response_search(args: &OptimalArgs, kind: ArrivalKind) -> Option<&'static str> {
    let flags = [
        (kind == ArrivalKind::Load && args.max_agents.is_some(), "--max-agents"),
        (!matches!(args.objective, Goal::Time), "--objective"),
        (args.mix.is_some(), "--mix"),
        (args.budget.is_some(), "--budget"),
        (args.reps.is_some(), "--reps"),
        (args.svg.is_some(), "--svg"),
        (is_changed(args.confidence, 0.95), "--confidence"),
        (is_changed(args.indifference, 0.02), "--indifference"),
    ];
    flags.into_iter().find_map(|(is_given, flag)| is_given.then_some(flag))
}

/// Returns true if an option differs from its default.
fn is_changed(value: f64, default: f64) -> bool {
    (value - default).abs() > 1e-9
}
