//! The figures of a series at each of its sizes, and the kind of work that they show.

use std::collections::BTreeSet;

use crate::engine::Time;
use crate::engine::math::pow;
use crate::experiment::program_steps::{ProgramSteps, StepGrowth};
use crate::problem::{Note, Problem, Problems, one_line};
use crate::scenario::PriceFile;
use crate::trace::Trace;
use crate::trace::series::{
    Axes, ClockKind, Launch, MinuteDemand, ReplyCounts, RunTotals, RunsAtSize, Series, is_notable_outside,
    noise_outside_calls,
};

/// The work grows if the calls rise by at least this factor, which is the cube root of one doubling.
const MIN_GROWTH: f64 = 1.26;
/// The calls must also rise at least with this power of the size.
const MIN_GROWTH_EXPONENT: f64 = 1.0 / 3.0;
/// Runs whose numbers of calls differ by less than this factor may have done the same work.
const SIMILAR_CALLS: f64 = 1.25;
/// The runs of a series follow each other on one machine, so their time outside the calls has only this share of the
/// noise that a check allows.
const SHARE_OF_NOISE: f64 = 0.5;
/// A size with failed attempts has lost calls if it made less than this share of the most successful calls.
const MIN_SHARE_OF_CALLS: f64 = 0.95;
/// A busy machine has distorted a size if its runs waited for a core for this long, and for this share of their time.
const BUSY_SECONDS: f64 = 3.0;
const BUSY_SHARE: f64 = 0.25;
/// The status of a call that a rate limit has refused.
const RATE_LIMITED: &str = "429";
/// The position of the output tokens in `Bill::parts`.
const OUTPUT_PART: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WorkKind {
    /// Every size does the same job.
    Fixed,
    /// Each agent adds calls.
    Grows,
}

/// The means of one size. Tokens and costs are `None` if a call lacks its tokens or its price.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct SizeFigures {
    /// From the start of the first call to the end of the last.
    pub span_seconds: f64,
    /// Before the first call and after the last.
    pub outside_seconds: f64,
    /// The successful calls.
    pub calls: f64,
    pub input_tokens: Option<f64>,
    pub output_tokens: Option<f64>,
    pub cost: Option<f64>,
}

impl SizeFigures {
    /// Returns the time of the whole run.
    pub fn seconds(&self) -> f64 {
        self.span_seconds + self.outside_seconds
    }

    pub fn tokens(&self) -> Option<f64> {
        Some(self.input_tokens? + self.output_tokens?)
    }
}

#[derive(Clone, Debug)]
pub struct MeasuredSize {
    pub size: u32,
    pub figures: SizeFigures,
    pub runs: Vec<RunTotals>,
    /// The sum over all runs; zero unless they were rehearsed.
    pub replies: ReplyCounts,
    pub steps: ProgramSteps,
    /// The costs of the cheapest and of the most expensive run.
    pub cost_range: Option<(f64, f64)>,
    /// The clock of all runs; `None` if they differ in it.
    pub clock: Option<ClockKind>,
    /// True if all runs are exact rehearsals, whose span does not depend on the machine.
    pub is_exact: bool,
    /// The mean time that rehearsed runs have waited for a core, which is part of their time unless they are exact.
    pub queued_seconds: f64,
    /// True if a rehearsed program has given up a call that the rate limit refused.
    has_abandoned_calls: bool,
    /// The part of the mean cost that output tokens caused.
    pub(super) output_cost: f64,
    /// The most input tokens of any call.
    largest_input: u32,
    /// That of the first run.
    launch: Launch,
}

impl MeasuredSize {
    fn new(at_size: &RunsAtSize, prices: &PriceFile) -> MeasuredSize {
        let runs: Vec<RunTotals> = at_size.runs.iter().map(RunTotals::new).collect();
        let count = runs.len() as f64;
        let (costs, output_costs): (Vec<Option<f64>>, Vec<f64>) =
            at_size.runs.iter().map(|run| cost_and_output_cost(run, prices)).unzip();

        let input_tokens: Option<u64> = runs.iter().map(|run| run.input_tokens).sum();
        let output_tokens: Option<u64> = runs.iter().map(|run| run.output_tokens).sum();
        // A bill leaves out the calls without tokens, so it would be too low.
        let cost: Option<f64> = input_tokens.and(output_tokens).and(costs.iter().copied().sum());
        let figures = SizeFigures {
            span_seconds: runs.iter().map(|run| run.span_seconds).sum::<f64>() / count,
            outside_seconds: runs.iter().map(|run| run.outside_seconds).sum::<f64>() / count,
            calls: runs.iter().map(|run| run.calls as f64).sum::<f64>() / count,
            input_tokens: input_tokens.map(|tokens| tokens as f64 / count),
            output_tokens: output_tokens.map(|tokens| tokens as f64 / count),
            cost: cost.map(|cost| cost / count),
        };
        let output_cost = output_costs.iter().sum::<f64>() / count;
        let launch = at_size.runs[0].header.launch();
        let clock = clock_of(&at_size.runs[0]);
        let calls = at_size.runs.iter().flat_map(|run| &run.steps);
        let launches = at_size.runs.iter().map(|run| run.header.launch());
        let waits = launches.flat_map(|launch| [launch.queued(), launch.queued_outside_calls()]);
        MeasuredSize {
            size: at_size.size,
            figures,
            runs,
            replies: at_size.replies(),
            steps: ProgramSteps::new(&at_size.runs, prices),
            cost_range: cost.map(|_| range(costs.iter().flatten().copied())),
            clock: at_size.runs.iter().all(|run| clock_of(run) == clock).then_some(clock),
            is_exact: at_size.runs.iter().all(|run| run.header.launch().is_exact),
            queued_seconds: waits.flatten().map(Time::as_secs).sum::<f64>() / count,
            has_abandoned_calls: launch.rehearsed.is_some() && at_size.runs.iter().any(has_abandoned_call),
            output_cost,
            largest_input: calls.filter_map(|call| call.usage.input).max().unwrap_or(0),
            launch,
        }
    }

    /// Returns the recorded size whose replies a rehearsal has used for this one, if it is known.
    pub fn recorded_size(&self) -> Option<u32> {
        self.launch.recorded_size
    }

    /// Returns true for a rehearsed size that holds only if its agents answer as the recorded ones did.
    pub fn assumes_recorded_answers(&self) -> bool {
        self.recorded_size() != Some(self.size) && self.replies.exact < self.replies.total()
    }

    pub(super) fn was_held_up(&self) -> bool {
        self.queued_seconds > BUSY_SECONDS.max(BUSY_SHARE * self.figures.seconds())
    }

    /// Returns the requests and the tokens of the busiest minute of any run.
    pub fn demand(&self) -> MinuteDemand {
        self.runs.iter().fold(self.runs[0].demand, |demand, run| demand.covering(run.demand))
    }

    /// Returns the time within which this share of the runs have finished.
    pub fn seconds_within(&self, share: f64) -> f64 {
        let mut times: Vec<f64> = self.runs.iter().map(RunTotals::seconds).collect();
        times.sort_by(f64::total_cmp);
        let rank = (share * times.len() as f64).ceil() as usize;
        times[rank.clamp(1, times.len()) - 1]
    }

    /// Returns the largest number of calls that ran at once in any run.
    pub fn peak_concurrency(&self) -> u32 {
        self.runs.iter().map(|run| run.peak_concurrency).max().unwrap_or(0)
    }

    /// Returns the mean number of failed attempts in a run.
    pub fn failed_calls(&self) -> f64 {
        self.runs.iter().map(|run| run.failed_calls as f64).sum::<f64>() / self.runs.len() as f64
    }

    /// Returns the times of the fastest and of the slowest run.
    pub fn time_range(&self) -> (f64, f64) {
        range(self.runs.iter().map(RunTotals::seconds))
    }

    pub(super) fn mean_call_seconds(&self) -> f64 {
        let seconds: f64 = self.runs.iter().map(|run| run.call_seconds).sum();
        seconds / self.runs.iter().map(|run| run.calls as f64).sum::<f64>()
    }
}

/// Returns the lowest and the highest of some amounts.
fn range(amounts: impl Iterator<Item = f64> + Clone) -> (f64, f64) {
    (amounts.clone().fold(f64::INFINITY, f64::min), amounts.fold(0.0, f64::max))
}

fn clock_of(run: &Trace) -> ClockKind {
    run.header.launch().clock.unwrap_or(ClockKind::Real)
}

/// Returns true if a task ends with a call that the rate limit refused. A retry would belong to the same task.
fn has_abandoned_call(run: &Trace) -> bool {
    let mut seen = BTreeSet::new();
    let mut last_calls = run.steps.iter().rev().filter(|step| seen.insert(step.task));
    last_calls.any(|step| step.more().error.is_some_and(|error| run.name(error) == RATE_LIMITED))
}

fn cost_and_output_cost(run: &Trace, prices: &PriceFile) -> (Option<f64>, f64) {
    let bill = prices.bill(run);
    (prices.stated_costs(run, &mut run.steps.iter()).total_with(Some(&bill)), bill.parts[OUTPUT_PART])
}

/// The figures of one curve of a series, without its calls.
#[derive(Clone, Debug)]
pub struct MeasuredSeries {
    /// The name of the recording.
    pub name: String,
    pub axes: Axes,
    sizes: Vec<MeasuredSize>,
    pub is_rehearsed: bool,
}

impl MeasuredSeries {
    /// # Errors
    ///
    /// If the calls of a run took no time.
    pub fn new(name: &str, series: &Series, prices: &PriceFile) -> Result<MeasuredSeries, Problems> {
        let sizes: Vec<MeasuredSize> = series.sizes().iter().map(|runs| MeasuredSize::new(runs, prices)).collect();
        if let Some(untimed) = sizes.iter().find(|size| size.runs.iter().any(|run| run.call_seconds <= 0.0)) {
            let message = format!("the calls at size {} took no time", untimed.size);
            return Err(Problems::one(Problem::new("series", name, 0, "", message, "calls with durations")));
        }
        Ok(MeasuredSeries {
            name: name.to_owned(),
            axes: series.axes.clone(),
            sizes,
            is_rehearsed: series.is_rehearsed(),
        })
    }

    /// Returns the sizes in ascending order. There is at least one.
    pub fn sizes(&self) -> &[MeasuredSize] {
        &self.sizes
    }

    pub fn smallest(&self) -> &MeasuredSize {
        &self.sizes[0]
    }

    pub fn fastest_step(&self) -> Option<StepGrowth> {
        let ends = [self.smallest(), self.largest()];
        StepGrowth::fastest(ends.map(|end| end.size), ends.map(|end| &end.steps))
    }

    pub fn largest(&self) -> &MeasuredSize {
        &self.sizes[self.sizes.len() - 1]
    }

    pub(super) fn two_largest(&self) -> Option<(&MeasuredSize, &MeasuredSize)> {
        let [.., second, largest] = &self.sizes[..] else { return None };
        Some((second, largest))
    }

    /// Returns the shortest and the longest time outside the calls. All sizes share the shortest.
    pub fn outside_range(&self) -> (f64, f64) {
        range(self.sizes.iter().map(|size| size.figures.outside_seconds))
    }

    pub fn has_notable_time_outside_calls(&self) -> bool {
        self.sizes.iter().any(|size| is_notable_outside(size.figures.outside_seconds, size.figures.span_seconds))
    }

    /// Returns the time by which sizes are compared: the span of the calls, and the time outside them that clearly
    /// exceeds what all sizes share.
    pub(super) fn compared_seconds(&self, figures: &SizeFigures) -> f64 {
        let (shared, _) = self.outside_range();
        figures.span_seconds + clear_rise(shared, figures.outside_seconds)
    }

    /// Estimates the time outside the calls at a size that was not measured. It follows a straight line between two
    /// measured sizes, and beyond the largest only if it has clearly risen.
    pub(super) fn estimate_outside_seconds(&self, size: u32) -> f64 {
        let neighbours = self.sizes.windows(2).find(|pair| size < pair[1].size).map(|pair| (&pair[0], &pair[1]));
        let Some((small, large)) = neighbours.or(self.two_largest()).filter(|(small, _)| small.size < size) else {
            return self.smallest().figures.outside_seconds;
        };

        let from = small.figures.outside_seconds;
        let to = large.figures.outside_seconds;
        // Extending the line multiplies its noise, so this takes stronger evidence than the advice does.
        let is_followed = size < large.size || to - from > noise_outside_calls(from);
        let rise = if is_followed { to - from } else { 0.0 };
        to + rise * (f64::from(size) - f64::from(large.size)) / f64::from(large.size - small.size)
    }

    pub fn work(&self) -> WorkKind {
        let growth = self.largest().figures.calls / self.smallest().figures.calls;
        if self.is_growth(growth) && !self.splits_batches() { WorkKind::Grows } else { WorkKind::Fixed }
    }

    fn is_growth(&self, factor: f64) -> bool {
        let size_ratio = f64::from(self.largest().size) / f64::from(self.smallest().size);
        factor >= MIN_GROWTH && factor >= pow(size_ratio, MIN_GROWTH_EXPONENT)
    }

    /// Returns true if a larger team sends the same tokens in more and smaller calls.
    pub fn splits_batches(&self) -> bool {
        let [small, large] = [self.smallest(), self.largest()];
        let Some((from, to)) = small.figures.tokens().zip(large.figures.tokens()) else { return false };
        let has_smaller_calls = f64::from(small.largest_input) >= MIN_GROWTH * f64::from(large.largest_input);
        let has_more_calls = large.figures.calls >= MIN_GROWTH * small.figures.calls;
        has_more_calls && has_smaller_calls && from > 0.0 && !self.is_growth(to / from)
    }

    pub(super) fn most_calls(&self) -> f64 {
        self.sizes.iter().map(|size| size.figures.calls).fold(0.0, f64::max)
    }

    /// Returns the sizes that may not have finished their job, and so look too fast and too cheap.
    pub(super) fn sizes_with_lost_calls(&self) -> Vec<u32> {
        let has_equal_calls = self.work() == WorkKind::Fixed && !self.splits_batches();
        let enough_calls = if has_equal_calls { MIN_SHARE_OF_CALLS * self.most_calls() } else { 0.0 };
        let lossy = self.sizes.iter().filter(|size| {
            size.has_abandoned_calls || (size.failed_calls() > 0.0 && size.figures.calls < enough_calls)
        });
        lossy.map(|size| size.size).collect()
    }

    /// Returns false if the work seems fixed, but the sizes are less than a doubling apart.
    pub fn is_work_certain(&self) -> bool {
        self.work() == WorkKind::Grows || self.largest().size / 2 >= self.smallest().size
    }

    /// Returns the peak of concurrent calls, if it is below the largest size and no higher than at the size before.
    /// Then something other than the size limits the calls, such as a lock.
    pub fn concurrency_cap(&self) -> Option<u32> {
        let (second, largest) = self.two_largest()?;
        let peak = largest.peak_concurrency();
        (peak <= second.peak_concurrency() && peak < largest.size).then_some(peak)
    }

    /// Returns true if a rehearsal may have shown the recorded team at every size, as it does if a planner's reply sets
    /// the size.
    pub fn may_repeat_recorded_team(&self) -> bool {
        let Some((second, largest)) = self.two_largest() else { return false };
        let is_exact = |size: &MeasuredSize| size.replies.exact == size.replies.total();
        let peak = largest.peak_concurrency();
        let has_same_peak = second.peak_concurrency() == peak && !(is_exact(second) && is_exact(largest));

        // A planner comes first, and its request changes with the size.
        let stays_as_recorded = largest.launch.starts_with_new_request
            && largest.launch.recorded_peak.is_some_and(|recorded| peak <= recorded && recorded < largest.size);
        let changes_only_plan = second.launch.starts_with_new_request
            && 2 * second.replies.exact > second.replies.total()
            && is_exact(largest);

        (has_same_peak || stays_as_recorded || changes_only_plan)
            && have_similar_calls(second.figures.calls, largest.figures.calls)
    }

    /// Refuses a curve that is not that of a pool, or else returns the note that its largest run is simulated.
    pub(super) fn check_pool(&self, cause: &str) -> Result<Note, Problems> {
        let cause = one_line(cause);
        let size = self.largest().size;
        let difference = match (self.work(), self.concurrency_cap()) {
            (WorkKind::Grows, _) => "its work grows with its size".to_owned(),
            _ if self.splits_batches() => "its calls get smaller with its size".to_owned(),
            (WorkKind::Fixed, Some(cap)) => format!("at size {size}, it never had more than {cap} calls at once"),
            (WorkKind::Fixed, None) => {
                let text = format!("{cause} needs a simulation, so only the run at size {size} is used, as a pool");
                return Ok(Note::new("series-as-pool", text));
            }
        };

        let message = format!("{cause} simulates a pool of workers, and this series is not one: {difference}");
        let expected = "`brooks sweep FILE`, which shows the measured sizes and takes -n, or FILE#N for a single run";
        Err(Problems::one(Problem::new("series", &self.name, 0, "", message, expected)))
    }
}

/// Returns the rise in a time outside the calls, or zero if it may be noise.
fn clear_rise(from: f64, to: f64) -> f64 {
    if to - from > SHARE_OF_NOISE * noise_outside_calls(from) { to - from } else { 0.0 }
}

pub(super) fn have_similar_calls(calls: f64, other: f64) -> bool {
    calls.max(other) < SIMILAR_CALLS * calls.min(other)
}
