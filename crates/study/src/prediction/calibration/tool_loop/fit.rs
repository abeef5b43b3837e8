//! Estimates the parameters of a tool loop by matching the means of the logs. A tool loop models a coding agent that
//! alternates model calls and tools while its context grows, until a compaction shortens the context.
//!
//! Real contexts grow fastest at the start, and subagents start new ones, so the mean difference between calls predicts
//! input poorly. Instead, a search finds the growth and the rate of cache misses at which the simulated input and cache
//! reads per call equal the recorded ones.

use crate::engine::{Dist, ROUNDING_ERROR, math};
use crate::prediction::calibration::tool_loop::session::{InputMeans, LoggedSession, TaskMeans, total};
use crate::scaling::stats;
use crate::team::tool_loop::{LoopContext, LoopUsage, ToolLoop, lognormal_factor};
use crate::trace::TokenUsage;

/// With fewer logs than this, the fitted agent is pooled (blended) with the built-in one.
pub(super) const ENOUGH_LOGS: usize = 5;
/// Assumed share of the variance of log task size that the tasks of one job have in common. Logs do not name their job.
const JOB_SHARE: f64 = 1.0 / 3.0;
/// The simulated context grows at a steady rate, which can make the input cost more than in the logs. The fit tolerates
/// an excess of this share of the recorded cost.
const INPUT_COST_SLACK: f64 = 0.07;
/// Typical price of a cache read over that of a one-hour cache write.
const READ_TO_WRITE_PRICE: f64 = 0.05;
/// The compaction threshold is at least this multiple of the typical context, and of the context after a compaction.
const COMPACTION_HEADROOM: f64 = 1.25;
/// If no log has a compaction, the threshold is at least this multiple of the largest context.
const UNSEEN_COMPACTION_HEADROOM: f64 = 1.1;
/// The context may not grow so fast that fewer calls than this lie between two compactions.
const MIN_CALLS_PER_COMPACTION: f64 = 4.0;
/// The quantile of the logs' largest contexts that the compaction threshold must reach.
const PEAK_CONTEXT_QUANTILE: f64 = 0.9;
/// Every call produces at least this many output tokens.
const MIN_OUTPUT_TOKENS: f64 = 1.0;
/// At most this share of the recorded time of a call is deducted for simulated compactions.
const MAX_COMPACTION_TIME_SHARE: f64 = 0.5;
/// `solve` first looks for a bracket: an interval in which its function reaches the target. The first bracket ends at
/// the largest allowed argument divided by this number.
const FIRST_BRACKET_DIVISOR: f64 = 1024.0;
/// The end of each further bracket is larger by this factor.
const BRACKET_GROWTH: f64 = 1.1;
/// The number of times that a bisection halves its interval.
const BISECTION_STEPS: u32 = 16;
/// The grid of task sizes runs from 4 standard deviations below the median to 4.5 above it, in steps of a tenth.
const GRID_TENTHS: std::ops::RangeInclusive<i32> = -40..=45;
/// The most calls of a task on that grid.
const MAX_CALLS: f64 = 1e5;

/// Fits an agent to at least one session. Parameters that the logs do not show come from `prior`.
pub(super) fn fit(sessions: &[LoggedSession], recorded: &TaskMeans, prior: &ToolLoop) -> ToolLoop {
    let call_counts: Vec<Weighted> =
        sessions.iter().map(|session| Weighted { value: f64::from(session.calls), weight: 1.0 }).collect();
    let sigma = lognormal_sigma(&call_counts);
    let mean_calls = fit_mean_calls(recorded.calls, sigma);
    // The variance of the task size is split into a part that a job's tasks share, and a part for each task.
    let mut agent = ToolLoop {
        calls: lognormal(mean_calls, sigma * (1.0 - JOB_SHARE).sqrt()),
        job_spread: sigma * JOB_SHARE.sqrt(),
        pace_spread: fit_pace_spread(sessions),
        ..prior.clone()
    };

    let sizes = TaskSizes::new(mean_calls, sigma);
    if let Some(input) = recorded.input {
        let mean_context = input.all / recorded.calls;
        fit_first_call(&mut agent, sessions, mean_context);
        fit_compaction(&mut agent, sessions, mean_context);
        fit_input(&mut agent, &sizes, input, recorded.calls);
    }
    fit_output_and_times(&mut agent, sessions, &sizes, recorded);
    agent
}

/// Returns the mean of the lognormal distribution with which simulated tasks make `recorded_calls` calls on average.
///
/// The simulator makes at least one call, which raises the average if many tasks are very short. The result is
/// therefore never above `recorded_calls`.
fn fit_mean_calls(recorded_calls: f64, sigma: f64) -> f64 {
    let simulated_calls = |mean| TaskSizes::new(mean, sigma).mean();
    let largest_mean = recorded_calls;
    solve(&simulated_calls, recorded_calls, largest_mean).max(1.0)
}

/// Returns the lognormal sigma by which the seconds per call vary between sessions.
fn fit_pace_spread(sessions: &[LoggedSession]) -> f64 {
    let mut seconds_per_call = Vec::new();
    for session in sessions {
        let calls = f64::from(session.calls);
        seconds_per_call.push(Weighted { value: session.time.total() / calls, weight: calls });
    }
    lognormal_sigma(&seconds_per_call)
}

/// Sets the output and the times of a call. Simulated compactions also take time and produce output, so the calls get
/// the rest of the recorded amounts.
fn fit_output_and_times(agent: &mut ToolLoop, sessions: &[LoggedSession], sizes: &TaskSizes, recorded: &TaskMeans) {
    let compactions_only = ToolLoop { call_time: 0.0, tool_time: 0.0, output: 0.0, ..agent.clone() };
    if let Some(output) = recorded.output {
        let compaction_output = sizes.per_call(&compactions_only, |usage| usage.output);
        agent.output = (output / recorded.calls - compaction_output).max(MIN_OUTPUT_TOKENS);
    }

    let seconds = recorded.seconds / recorded.calls;
    let compaction_seconds = sizes.per_call(&compactions_only, |usage| usage.seconds);
    let least_seconds = seconds * (1.0 - MAX_COMPACTION_TIME_SHARE);
    fit_times(agent, sessions, (seconds - compaction_seconds).max(least_seconds));
}

/// Blends an agent that was fitted to too few logs with `prior`.
///
/// A log shows only one task size but many calls, so the weights differ. With 2 logs, the fitted task size has the
/// weight 2/5, because `ENOUGH_LOGS` is 5. The fitted figures of a call have the weight 2/3: `prior` counts as one log.
pub(super) fn pooled(fitted: &ToolLoop, logs: usize, prior: &ToolLoop) -> ToolLoop {
    let task_size_weight = logs as f64 / ENOUGH_LOGS as f64;
    // A single log says nothing about spread.
    let spread_weight = (logs - 1) as f64 / ENOUGH_LOGS as f64;
    let call_weight = logs as f64 / (logs + 1) as f64;
    let blend = |weight: f64, figure: fn(&ToolLoop) -> f64| weight * figure(fitted) + (1.0 - weight) * figure(prior);

    let output = blend(call_weight, |agent| agent.output);
    let context = blend(call_weight, |agent| agent.context);
    ToolLoop {
        calls: lognormal(blend(task_size_weight, |agent| agent.calls.mean()), blend(spread_weight, task_spread)),
        job_spread: blend(spread_weight, |agent| agent.job_spread),
        pace_spread: blend(spread_weight, |agent| agent.pace_spread),
        call_time: blend(call_weight, |agent| agent.call_time),
        tokens_per_second: output / blend(call_weight, |agent| agent.output / agent.tokens_per_second),
        tool_time: blend(call_weight, |agent| agent.tool_time),
        growth: blend(call_weight, |agent| agent.growth),
        compact_at: fitted.compact_at.max(COMPACTION_HEADROOM * context),
        output,
        context,
        // Caching and compaction depend on the provider and the harness, not on the sample.
        ..fitted.clone()
    }
}

/// Returns the sigma of the calls of a task within one job.
pub(super) fn task_spread(agent: &ToolLoop) -> f64 {
    if let Dist::Lognormal { sigma, .. } = agent.calls { sigma } else { 0.0 }
}

/// Sets the size and the cached share of the context that a task starts with.
fn fit_first_call(agent: &mut ToolLoop, sessions: &[LoggedSession], mean_context: f64) {
    let first_calls: Vec<TokenUsage> = sessions.iter().filter_map(|session| session.first).collect();
    if !first_calls.is_empty() {
        let input = first_calls.iter().map(|call| call.input()).sum::<u64>() as f64;
        agent.context = input / first_calls.len() as f64;
        agent.first_cached = first_calls.iter().map(|call| call.cache_read).sum::<u64>() as f64 / input;
    }
    // The context grows from its first size, so a first size above the mean could not reproduce the mean.
    agent.context = agent.context.min(mean_context);
}

/// Sets the context size at which a compaction starts and, if the logs contain compactions, their result, time and
/// output.
fn fit_compaction(agent: &mut ToolLoop, sessions: &[LoggedSession], mean_context: f64) {
    let peaks = sessions.iter().map(|session| session.largest_context as f64).collect();
    let compactions = sessions.iter().flat_map(|session| &session.compactions);
    let before: Vec<f64> = compactions.clone().map(|compaction| compaction.context_before as f64).collect();
    let after: Vec<f64> = compactions.map(|compaction| compaction.context_after as f64).collect();
    if before.is_empty() {
        let largest_peak = quantile_of(peaks, 1.0);
        agent.compact_at = agent.compact_at.max(UNSEEN_COMPACTION_HEADROOM * largest_peak);
    } else {
        let count = before.len() as f64;
        // A person may compact early, so the harness's threshold is also at least the peak context of most logs.
        agent.compact_at = quantile_of(before, 0.5).max(quantile_of(peaks, PEAK_CONTEXT_QUANTILE));
        agent.compact_to = quantile_of(after, 0.5);
        let timed = total(sessions, |session| f64::from(session.time.timed_compactions));
        agent.compact_time = total(sessions, |session| session.time.compaction) / timed.max(1.0);
        agent.compact_output = total(sessions, |session| session.compaction_output as f64) / count;
    }

    agent.compact_at = agent.compact_at.max(COMPACTION_HEADROOM * mean_context.max(agent.compact_to));
}

fn quantile_of(values: Vec<f64>, share: f64) -> f64 {
    stats::quantile_of(values, share).unwrap_or(0.0)
}

/// Returns the agent with a head start: its first call has `tokens` more input, all of it cached. The growth of the
/// context is then chosen to give a mean input of `input_per_call` tokens.
fn with_head_start(agent: &ToolLoop, sizes: &TaskSizes, input_per_call: f64, tokens: f64) -> ToolLoop {
    let context = agent.context + tokens;
    let first_cached = ((agent.first_cached * agent.context + tokens) / context).min(1.0);
    let shifted = ToolLoop { context, first_cached, cache_miss: 0.0, ..agent.clone() };

    // Faster growth would compact every few calls, which no longer describes an agent at work.
    let max_growth = (agent.compact_at - agent.compact_to) / MIN_CALLS_PER_COMPACTION;
    let input_at = |growth| sizes.per_call(&ToolLoop { growth, ..shifted.clone() }, |usage| usage.input);
    let growth = solve(&input_at, input_per_call, max_growth);
    ToolLoop { growth, ..shifted }
}

/// Sets the growth of the context and the cache misses so that the simulated input and cache reads match the recorded
/// ones.
fn fit_input(agent: &mut ToolLoop, sizes: &TaskSizes, recorded: InputMeans, calls: f64) {
    let input_per_call = recorded.all / calls;
    // The uncached tokens are counted per task.
    let uncached_tokens = recorded.all - recorded.cached;
    let simulate_uncached = |agent: &ToolLoop| calls * sizes.per_call(agent, |usage| usage.input - usage.cached);

    // If real contexts grow mostly at the start, steady growth needs a larger final context to reach the same mean
    // input, and so writes too much to the cache. A cached head start corrects that. But a head start also slows the
    // growth in long tasks, so the fit takes the smallest one that keeps the excess cost within `INPUT_COST_SLACK`.
    let cost_in_written_tokens = uncached_tokens + READ_TO_WRITE_PRICE * recorded.cached;
    let max_uncached = uncached_tokens + INPUT_COST_SLACK * cost_in_written_tokens;
    let fit_with_head_start = |tokens| with_head_start(agent, sizes, input_per_call, tokens);
    let mut fitted = fit_with_head_start(0.0);
    if simulate_uncached(&fitted) > max_uncached {
        let is_enough = |tokens| simulate_uncached(&fit_with_head_start(tokens)) <= max_uncached;
        let head_start = bisect(&is_enough, 0.0, input_per_call - agent.context);
        fitted = fit_with_head_start(head_start);
    }

    let uncached_at_miss_rate = |cache_miss| simulate_uncached(&ToolLoop { cache_miss, ..fitted.clone() });
    let cache_miss = solve(&uncached_at_miss_rate, uncached_tokens, 1.0);
    *agent = ToolLoop { cache_miss, ..fitted };
    // Of the input that is not read from the cache, this share is not written to the cache either.
    agent.uncached =
        if uncached_tokens > 0.0 { (1.0 - recorded.written / uncached_tokens).clamp(0.0, 1.0) } else { 0.0 };
}

/// Splits the mean `seconds` of a call into tools, generation, and the rest of the model's time.
fn fit_times(agent: &mut ToolLoop, sessions: &[LoggedSession], seconds: f64) {
    let model = total(sessions, |session| session.time.model);
    let tools = total(sessions, |session| session.time.tools);
    agent.tool_time = seconds * tools / (model + tools);
    let latency = seconds - agent.tool_time;

    let tokens_and_seconds: Vec<(f64, f64)> = sessions.iter().flat_map(|session| &session.latencies).copied().collect();
    let fitted_per_token = slope(&tokens_and_seconds).unwrap_or(1.0 / agent.tokens_per_second);
    // Generation cannot take longer than the whole call.
    let per_token = fitted_per_token.min(latency / agent.output);
    agent.tokens_per_second = 1.0 / per_token;
    agent.call_time = (latency - per_token * agent.output).max(0.0);
}

/// Returns the least-squares slope, or `None` if the x values hardly vary or the slope is not clearly positive.
fn slope(points: &[(f64, f64)]) -> Option<f64> {
    const MIN_SLOPE: f64 = 1e-6;
    /// The least sum of squared deviations of the x values.
    const MIN_SQUARES: f64 = 1.0;

    let mean_x = stats::mean(points.iter().map(|&(x, _)| x))?;
    let mut products = 0.0;
    let mut squares = 0.0;
    for (x, y) in points {
        products += (x - mean_x) * y;
        squares += (x - mean_x) * (x - mean_x);
    }
    let slope = products / squares;
    (squares >= MIN_SQUARES && slope > MIN_SLOPE).then_some(slope)
}

/// Returns the smallest argument up to `high` at which a mostly increasing function reaches `target`.
fn solve(function: &dyn Fn(f64) -> f64, target: f64, high: f64) -> f64 {
    let reaches = |x: f64| function(x) >= target * (1.0 - ROUNDING_ERROR);
    if reaches(0.0) {
        return 0.0;
    }

    // Compaction makes input a sawtooth in growth, so bracket the first crossing before bisecting.
    let mut low = 0.0;
    let mut candidate = high / FIRST_BRACKET_DIVISOR;
    while candidate < high && !reaches(candidate) {
        low = candidate;
        candidate = (candidate * BRACKET_GROWTH).min(high);
    }
    bisect(&reaches, low, candidate)
}

/// Returns the point between `low` and `high` from which a condition holds.
fn bisect(holds: &dyn Fn(f64) -> bool, mut low: f64, mut high: f64) -> f64 {
    for _ in 0..BISECTION_STEPS {
        let middle = low.midpoint(high);
        if holds(middle) { high = middle } else { low = middle }
    }
    high
}

/// Returns the lognormal distribution with this mean and sigma.
fn lognormal(mean: f64, sigma: f64) -> Dist {
    // A normal draw of 0 gives the ratio of the median to the mean.
    let median = mean * lognormal_factor(sigma, 0.0);
    Dist::lognormal_median_sigma(median, sigma)
}

struct Weighted {
    value: f64,
    weight: f64,
}

/// Returns the sigma of the lognormal with the mean and variance of the samples.
fn lognormal_sigma(samples: &[Weighted]) -> f64 {
    let total_weight: f64 = samples.iter().map(|sample| sample.weight).sum();
    let mean = samples.iter().map(|Weighted { value, weight }| value * weight).sum::<f64>() / total_weight;
    let squares: f64 = samples.iter().map(|Weighted { value, weight }| (value - mean) * (value - mean) * weight).sum();
    math::ln_1p(squares / total_weight / (mean * mean)).sqrt()
}

/// A lognormal distribution of the calls per task, as a grid. It gives expectations without random draws.
struct TaskSizes {
    grid: Vec<TaskSize>,
}

struct TaskSize {
    calls: u32,
    /// The probability of this size, up to a common factor.
    weight: f64,
}

impl TaskSizes {
    fn new(mean: f64, sigma: f64) -> TaskSizes {
        let mut grid = Vec::new();
        for tenths in GRID_TENTHS {
            let normal = f64::from(tenths) / 10.0;
            let calls = (mean * lognormal_factor(sigma, normal)).clamp(1.0, MAX_CALLS);
            let weight = math::exp(-normal * normal / 2.0);
            // A fractional number of calls is split between its two neighbours.
            grid.push(TaskSize { calls: calls as u32, weight: weight * (1.0 - calls.fract()) });
            grid.push(TaskSize { calls: calls as u32 + 1, weight: weight * calls.fract() });
        }
        TaskSizes { grid }
    }

    fn mean(&self) -> f64 {
        self.weighted_calls() / self.grid.iter().map(|size| size.weight).sum::<f64>()
    }

    fn weighted_calls(&self) -> f64 {
        self.grid.iter().map(|size| size.weight * f64::from(size.calls)).sum()
    }

    /// Returns the expected figure of a task, divided by its expected calls.
    fn per_call(&self, agent: &ToolLoop, figure: fn(&LoopUsage) -> f64) -> f64 {
        let usage = |size: &TaskSize| agent.run(size.calls, &mut LoopContext::default());
        let weighted_figure: f64 = self.grid.iter().map(|size| size.weight * figure(&usage(size))).sum();
        weighted_figure / self.weighted_calls()
    }
}
