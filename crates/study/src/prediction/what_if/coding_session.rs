//! Converts the recorded session of a coding agent into a scenario of tool-loop tasks, so that other teams have the
//! same overheads as in a forecast. Each segment of the recorded work becomes a task, and the agent's profile is chosen
//! to use the recorded time and tokens.
//!
//! The size of the agent's context is modelled as a sawtooth. It grows by the same number of tokens with every call,
//! until a compaction takes it back to its initial size. One such period of growth is called a cycle.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::engine::Samplers;
use crate::experiment::Replications;
use crate::prediction::calibration::tool_loop::LoggedSession;
use crate::prediction::what_if::recorded_scenario::{AttachedFile, build_scenario, mean};
use crate::problem::Problems;
use crate::scenario::{Node, ScenarioFile, TEAM_SIZE};
use crate::team::tool_loop::{LoopContext, ToolLoop};
use crate::trace::{RecordedWork, TokenUsage, Trace, TraceStep};

/// The budget, as tasks times runs, of the trial that matches the sizes of calls to the recording.
const TASK_RUNS: usize = 1_000;
/// The fewest runs of that trial.
const FEWEST_TRIAL_RUNS: usize = 8;
/// The most runs of that trial.
const MOST_TRIAL_RUNS: usize = 200;

/// A task or a call counts as taking at least this many seconds.
const SHORTEST_SECONDS: f64 = 0.001;

/// A session with fewer calls is repeated as it is, since one call more or less would change its cost entirely.
const MIN_VARIED_CALLS: usize = 4;

/// A cycle of the context is assumed to last at least this many calls.
const MIN_CALLS_PER_CYCLE: f64 = 20.0;

/// Factors on the recorded tokens. They make up for the difference between a trial simulation and the recording.
#[derive(Clone, Copy)]
struct TokenFactors {
    input: f64,
    output: f64,
}

/// The model calls of a recorded session, with their tokens.
pub(super) struct CodingSession<'a> {
    trace: &'a Trace,
    calls: Vec<(&'a TraceStep, TokenUsage)>,
}

impl<'a> CodingSession<'a> {
    /// Returns `None` unless the trace records tool use and calls with input tokens, without rounds.
    pub(super) fn of(trace: &'a Trace) -> Option<CodingSession<'a>> {
        let calls =
            trace.steps.iter().filter(|step| is_main_call(step)).filter_map(|step| Some((step, step.tokens()?)));
        let calls: Vec<_> = calls.filter(|(_, tokens)| tokens.input() > 0).collect();
        let has_rounds = trace.header.barrier;
        let is_simulated = trace.header.source.format == "simulation";
        if has_rounds || is_simulated || !LoggedSession::is_tool_loop(trace) || calls.is_empty() {
            return None;
        }
        Some(CodingSession { trace, calls })
    }

    /// Returns the scenario in which one agent takes the recorded time and tokens on average. `task_spread` is the log
    /// standard deviation of the size of a task.
    pub(super) fn scenario(
        &self,
        work: &RecordedWork,
        task_spread: f64,
        seed: Option<u64>,
    ) -> Result<ScenarioFile, Problems> {
        // The recorded subagents differ in length already. More variation would count the slowest of them twice.
        let is_fixed = self.calls.len() < MIN_VARIED_CALLS || is_delegated(self.trace, work);
        let workload = self.workload(work, if is_fixed { 0.0 } else { task_spread });
        let build = |factors, seed| {
            build_scenario(self.trace, &workload, &self.profile(factors), None, seed, AttachedFile::default())
        };

        let uncorrected = build(TokenFactors { input: 1.0, output: 1.0 }, None)?;
        let factors = self.measure_token_factors(&uncorrected, work.tasks.len())?;
        build(factors, seed)
    }

    /// Simulates one agent in the `uncorrected` scenario, and returns the ratios of recorded to simulated tokens.
    ///
    /// Every task makes at least one call, and input grows faster than the number of calls. Tasks whose size varies
    /// therefore use more tokens than the recorded tasks did.
    fn measure_token_factors(&self, uncorrected: &ScenarioFile, task_count: usize) -> Result<TokenFactors, Problems> {
        let one_agent = uncorrected.at(&[(TEAM_SIZE, &Node::from(1))])?;
        let trial_runs = (TASK_RUNS / task_count.max(1)).clamp(FEWEST_TRIAL_RUNS, MOST_TRIAL_RUNS) as u64;
        let trial = Replications::run(&one_agent, 0..trial_runs, &Samplers::default());

        let factor = |metric: &str, recorded: u64| match mean(&trial, metric) {
            Some(simulated) if simulated > 0.0 => recorded as f64 / simulated,
            _ => 1.0,
        };
        let total = total_tokens(self.trace);
        Ok(TokenFactors { input: factor("input_tokens", total.input()), output: factor("output_tokens", total.output) })
    }

    /// Returns the `workload` of a scenario: each segment with its recorded time, calls and files.
    fn workload(&self, work: &RecordedWork, task_spread: f64) -> Value {
        let tasks = work.tasks.iter().zip(&work.steps).map(|(task, steps)| {
            let calls = steps.iter().filter(|&&(index, _)| is_main_call(&self.trace.steps[index])).count();
            let seconds = task.recorded.map_or(0.0, |recorded| recorded.time.as_secs()).max(SHORTEST_SECONDS);
            json!({
                "id": task.id, "time": format!("{seconds:.3}s"), "calls": calls.max(1),
                "depends_on": task.depends_on, "writes": task.writes,
            })
        });
        json!({ "tasks": tasks.collect::<Vec<_>>(), "uncertainty": { "job": 0, "task": task_spread } })
    }

    /// Returns a profile with which one agent uses the recorded tokens, times a factor on input and one on output.
    fn profile(&self, factors: TokenFactors) -> Value {
        let calls = self.calls.len() as f64;
        let total = total_tokens(self.trace);
        let agent = self.context_model(total);

        let seconds_per_call =
            self.calls.iter().map(|(step, _)| (step.end - step.start).as_secs()).sum::<f64>() / calls;
        let output_per_call = factors.output * total.output as f64 / calls;
        let uncached_input = total.input() as f64 - total.cache_read as f64;
        let tokens_per_second = output_per_call.max(1.0) / seconds_per_call.max(SHORTEST_SECONDS);

        // The input factor scales the context, but the first call should keep its recorded number of uncached tokens.
        // The uncached share of that call is therefore divided by the factor.
        let first_uncached_share = (1.0 - agent.first_cached) / factors.input;
        let first_cached = (1.0 - first_uncached_share).max(0.0);

        let scaled = |tokens: f64| (tokens * factors.input * 100.0).round() / 100.0;
        // The extra token keeps `compact_at` above `compact_to` after rounding.
        let compact_at = scaled(agent.compact_at) + 1.0;
        // A context of this size would be cleared between tasks. It is compacted long before, so it is always kept.
        let keep_context = scaled(2.0 * agent.compact_at);

        let tool_loop = json!({
            "context": scaled(agent.context),
            "growth": scaled(agent.growth),
            "first_cached": rounded(first_cached),
            "compact_at": compact_at,
            "compact_to": scaled(agent.compact_to),
            "compact_output": 0,
            "keep_context": keep_context,
            "cache_miss": rounded(self.cache_miss_rate(&agent, total)),
            "uncached": rounded(total.fresh_input as f64 / uncached_input.max(1.0)),
            "output": rounded(output_per_call),
            "call_time": "0s",
            "tokens_per_second": rounded(tokens_per_second),
        });
        json!({ "name": "recorded", "tool_loop": tool_loop })
    }

    /// Returns the rate of cache misses at which `agent` reads the recorded share of its input from the cache.
    fn cache_miss_rate(&self, agent: &ToolLoop, total: TokenUsage) -> f64 {
        let cached_share = |cache_miss: f64| {
            let usage =
                ToolLoop { cache_miss, ..agent.clone() }.run(self.calls.len() as u32, &mut LoopContext::default());
            usage.cached / usage.input
        };

        // The cached share is linear in the share of cache misses, so interpolate between no misses and only misses.
        let without_misses = cached_share(0.0);
        let with_only_misses = cached_share(1.0);
        let recorded = total.cache_read as f64 / total.input() as f64;
        let rate = (without_misses - recorded) / (without_misses - with_only_misses).max(1e-9);
        rate.clamp(0.0, 1.0)
    }

    /// Returns the tokens by which the input grew from each call of an agent to its next, summed over all agents.
    fn total_context_growth(&self) -> u64 {
        let mut last_input_by_agent = BTreeMap::new();
        let mut growth = 0;
        for (step, tokens) in &self.calls {
            if let Some(previous) = last_input_by_agent.insert(step.agent, tokens.input()) {
                growth += tokens.input().saturating_sub(previous);
            }
        }
        growth
    }

    /// Returns a tool loop whose context has the recorded mean size, and needs at most the recorded uncached input. A
    /// session that was compacted or had subagents gets several cycles.
    fn context_model(&self, total: TokenUsage) -> ToolLoop {
        let calls = self.calls.len() as f64;
        let (_, first_call) = self.calls[0];
        let mean_context = total.input() as f64 / calls;
        let uncached_input = (total.input() - total.cache_read) as f64;

        let first_context = (first_call.input() as f64).min(mean_context);
        let first_cached_share = first_call.cache_read as f64 / first_call.input() as f64;
        let first_uncached = first_context * (1.0 - first_cached_share);

        // A context that grows steadily from 10 to 50 has the mean 30: it grows by twice the distance to its mean. New
        // tokens are never cached, so the uncached input limits the growth.
        let growth_for_mean = 2.0 * (mean_context - first_context);
        let cycle_growth = growth_for_mean.min(uncached_input - first_uncached).max(0.0);
        let cycles = self.count_cycles(cycle_growth, first_uncached, uncached_input);

        let context = mean_context - cycle_growth / 2.0;
        let growth = cycle_growth / (calls / cycles - 1.0).max(1.0);
        // This size lies between the context of a cycle's last call and the context that the next call would have.
        let cycle_limit = context + cycle_growth + growth / 2.0 + 1.0;

        let defaults = ToolLoop::default();
        // With a single cycle, the threshold is put well above the context, so that no compaction is added.
        let compact_at = if cycles > 1.0 { cycle_limit } else { defaults.compact_at.max(2.0 * cycle_limit) };
        let first_cached = (1.0 - first_uncached / context).clamp(0.0, 1.0);
        ToolLoop { context, growth, first_cached, compact_at, compact_to: context, ..defaults }
    }

    /// Returns the whole number of cycles that the recorded growth amounts to, as far as the session's `uncached_input`
    /// and its calls allow. Each cycle starts with `first_uncached` uncached tokens and adds `cycle_growth` tokens.
    fn count_cycles(&self, cycle_growth: f64, first_uncached: f64, uncached_input: f64) -> f64 {
        let cycles_by_growth = self.total_context_growth() as f64 / cycle_growth.max(1.0);
        let max_by_uncached_input = uncached_input / (first_uncached + cycle_growth).max(1.0);
        let max_by_calls = (self.calls.len() as f64 / MIN_CALLS_PER_CYCLE).floor().max(1.0);
        cycles_by_growth.min(max_by_uncached_input).floor().clamp(1.0, max_by_calls)
    }
}

/// Rounds to six decimal places.
fn rounded(value: f64) -> f64 {
    (value * 1e6).round() / 1e6
}

/// Returns true if subagents did most of the work.
pub(super) fn is_delegated(trace: &Trace, work: &RecordedWork) -> bool {
    // The seconds of the subagents minus those of the other agents.
    let mut surplus = 0.0;
    for &(step, seconds) in work.steps.iter().flatten() {
        let agent = trace.header.agents.get(trace.steps[step].agent.index());
        let is_subagent = agent.is_some_and(|agent| agent.spawned_by.is_some());
        surplus += if is_subagent { seconds } else { -seconds };
    }
    surplus > 0.0
}

pub(super) fn total_tokens(trace: &Trace) -> TokenUsage {
    let mut total = TokenUsage::default();
    for tokens in trace.steps.iter().filter_map(TraceStep::tokens) {
        total += tokens;
    }
    total
}

/// Returns true for a model call that is not a side call.
fn is_main_call(step: &TraceStep) -> bool {
    step.is_call() && !step.is_side_call()
}
