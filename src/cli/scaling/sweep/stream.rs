//! Runs a sweep on several threads, with a progress bar and support for interruption. Finished points are passed on in
//! *blocks*, so that they can be saved or printed while the sweep runs.

use std::path::Path;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use crate::cli::args::Format;
use crate::cli::input::Input;
use crate::cli::scaling::sweep::args::SweepArgs;
use crate::cli::stored::totals::{HELD, SHOWN};
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::cli::terminal::interrupt;
use crate::cli::terminal::long_wait::Shortcuts;
use crate::cli::terminal::progress::Progress;
use crate::commands::Job;
use crate::commands::equal_tasks::PARALLEL_KEY;
use crate::experiment::Sweep;
use crate::experiment::causes::Subject;
use crate::experiment::requests::open_ended_kind;
use crate::experiment::sweep::{Control, Finished, SweepEffort, Watch};
use crate::problem::quantity::duration;
use crate::report::render::shell::shell_words;
use crate::scenario::Node;

/// The time that a block should take, as a fraction of the time between two saves.
const BLOCK_SHARE_OF_INTERVAL: f64 = 0.5;
/// The speed is measured once the sweep has run for this many seconds.
const WARM_UP_SECONDS: f64 = 0.01;
/// The runs per second that are assumed until then.
const ASSUMED_RATE: f64 = 1e4;
/// The smallest budget of runs for a block, for each thread.
const MIN_BLOCK_RUNS_PER_THREAD: f64 = 512.0;
/// The runs of each point that are offered to shorten a long sweep.
const FEW_RUNS: u64 = 10;
/// The seconds between two saves that are assumed if `--save-every` is not a valid duration.
const FALLBACK_INTERVAL_SECONDS: f64 = 1.0;
/// A lower bound on the elapsed seconds, which prevents a division by zero.
const MIN_ELAPSED_SECONDS: f64 = 1e-9;

/// The work of the analysis after the rows, relative to the work of the rows: the studies of causes and defaults, and the
/// search between the sizes. These are typical shares in sweeps of large batches.
const STUDIES_SHARE: f64 = 0.4;
const SEARCH_SHARE: f64 = 0.5;
/// With serial tasks and no rate limit, a curve levels off slowly, so its search tries about ten further teams.
const LONG_SEARCH_SHARE: f64 = 2.5;
/// The most points of a sweep whose sizes are searched: 16 curves of seven sizes.
const MOST_POINTS_WITH_LONG_ANALYSIS: usize = 112;

/// A sweep that is ready to run, with its input and options.
#[derive(Clone, Copy)]
pub(super) struct PlannedSweep<'a> {
    pub(super) console: &'a Console,
    pub(super) args: &'a SweepArgs,
    pub(super) input: &'a Input,
    /// The input with the user's changes. It plans the sweep, and turns the rows into an answer.
    pub(super) job: &'a Job,
    pub(super) sweep: &'a Sweep<'a>,
    /// The file of `--svg`.
    pub(super) figure: Option<&'a Path>,
}

impl PlannedSweep<'_> {
    /// Runs the points in `numbers`, of which there are `points`, and passes finished blocks to `sink`. Returns false
    /// if it was interrupted.
    ///
    /// # Errors
    ///
    /// The first error of `sink`, which ends the run, or an invalid point.
    pub(super) fn stream(
        &self,
        numbers: &mut (dyn Iterator<Item = usize> + Send),
        points: usize,
        sink: &mut (dyn FnMut(Vec<Finished>) -> CommandResult + Send),
    ) -> Result<bool, Failure> {
        interrupt::listen();
        // Report invalid points before the bar appears.
        self.sweep.check()?;
        let has_total = self.has_predictable_runs();
        let progress = if has_total { Progress::by_events(self.console) } else { Progress::open_ended(self.console) };
        self.console
            .status_line
            .offer(Shortcuts { fewer_runs: self.fewer_runs(), waiting_client: self.waiting_client() });

        let interval = duration(&self.args.save_every).unwrap_or(FALLBACK_INTERVAL_SECONDS);
        let runs_done = AtomicU64::new(0);
        let effort = SweepEffort::default();
        let analysis_share = self.analysis_share();
        let on_progress = |runs: u64| {
            runs_done.fetch_add(runs, Ordering::Relaxed);
            if has_total {
                let expected = effort.expected().map(|events| (events as f64 * (1.0 + analysis_share)) as u64);
                progress.add_with_events(runs, effort.spent(), expected);
            } else {
                progress.add(runs);
            }
        };
        let budget = || block_budget(runs_done.load(Ordering::Relaxed), progress.elapsed().as_secs_f64(), interval);

        let mut sink_error = None;
        let mut points_done = 0;
        let sink_has_failed = AtomicBool::new(false);
        let stop = || interrupt::is_requested() || sink_has_failed.load(Ordering::Relaxed);
        let control =
            Control { done: &on_progress, stop: &stop, budget: &budget, keep_runs: self.args.per_run.is_some() };
        let watch = Watch { points, effort: &effort, keeps_finished_points: self.args.output.is_some() };
        let is_complete = self.sweep.stream_watched(numbers, &control, Some(watch), &mut |block| {
            points_done += block.len();
            progress.points(points_done, points);
            if let Err(failure) = sink(block) {
                sink_has_failed.store(true, Ordering::Relaxed);
                sink_error = Some(failure);
            }
        })?;

        let elapsed_s = progress.finish().as_secs_f64();
        let runs = runs_done.load(Ordering::Relaxed);
        let runs_per_second = runs as f64 / elapsed_s.max(MIN_ELAPSED_SECONDS);
        self.console.verbose(&format!("{runs} runs in {elapsed_s:.2} s, {runs_per_second:.0} per second"));
        match sink_error {
            Some(failure) => Err(failure),
            None => Ok(is_complete),
        }
    }

    /// Returns true if CSV is printed as the rows finish or are stored, and not by the answer.
    pub(super) fn streams_csv(&self) -> bool {
        // Other inputs, such as workflows, print a CSV table of their own, which is built from all rows at the end.
        // With `-o`, or with too many points to keep, they print the plain rows too.
        let most_held = if self.job.has_plain_rows() { HELD } else { SHOWN };
        let is_streamed = self.args.output.is_some() || self.sweep.points() > most_held;
        self.console.format == Format::Csv && is_streamed && !self.console.is_brief()
    }

    /// Estimates the simulations that follow the rows, relative to the work of the rows.
    fn analysis_share(&self) -> f64 {
        // Only a few teams are studied, which is little beside a sweep with many curves.
        if self.args.shard.is_some() || self.sweep.points() > MOST_POINTS_WITH_LONG_ANALYSIS {
            return 0.0;
        }

        let file = self.job.scenario();
        if !(file.has_auto_sizes() || file.omits_sizes()) {
            return STUDIES_SHARE;
        }
        let has_serial_tasks = file.root().get(PARALLEL_KEY).and_then(Node::number).is_some_and(|share| share < 1.0);
        STUDIES_SHARE + if has_serial_tasks && !self.has_rate_limits() { LONG_SEARCH_SHARE } else { SEARCH_SHARE }
    }

    fn has_rate_limits(&self) -> bool {
        let file = self.job.scenario();
        file.root().key("rate_limits").is_some() || file.axes().iter().any(|axis| axis.path.starts_with("rate_limits"))
    }

    /// Returns true if the number of runs is known in advance, or follows from the first few.
    fn has_predictable_runs(&self) -> bool {
        let has_long_runs = open_ended_kind(self.job.scenario()).is_some();
        self.args.precision.is_none() && !self.sweep.is_adaptive() && !has_long_runs
    }

    /// Returns the option that lowers the number of runs, unless the sweep already has few, or may stop after few.
    fn fewer_runs(&self) -> Option<&'static str> {
        let has_many_runs = self.has_predictable_runs() && self.sweep.replications() > FEW_RUNS;
        (has_many_runs && !self.sweep.may_stop_early()).then_some("-r 10")
    }

    /// Returns the options that make calls wait at the rate limits of the last point.
    fn waiting_client(&self) -> Option<String> {
        let file = self.job.scenario();
        // Building a point takes time if the job is large.
        if !self.has_rate_limits() {
            return None;
        }

        let point = self.sweep.point(self.sweep.points().checked_sub(1)?);
        Some(shell_words(&Subject::of(file, &point).waiting_client()?))
    }
}

/// Returns the number of runs for the next block, so that the block takes a fixed share of the `interval` between
/// saves.
fn block_budget(runs_done: u64, seconds: f64, interval: f64) -> u64 {
    let rate = if seconds > WARM_UP_SECONDS { runs_done as f64 / seconds } else { ASSUMED_RATE };
    let min_runs = MIN_BLOCK_RUNS_PER_THREAD * rayon::current_num_threads() as f64;
    (rate * interval * BLOCK_SHARE_OF_INTERVAL).max(min_runs) as u64
}
