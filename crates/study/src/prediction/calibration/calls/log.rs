//! Collects the times, failures and tokens of the model calls and the requests in a recording.

use std::collections::{BTreeMap, BTreeSet};

use crate::engine::Time;
use crate::prediction::calibration::calls::attempts::{Attempt, tokens_of};
use crate::prediction::calibration::calls::pool::PoolAttempts;
use crate::scenario::PriceFile;
use crate::table::timestamp;
use crate::team::prices::ModelPrices;
use crate::trace::call_totals::API_ERROR;
use crate::trace::pool::{PoolLog, PoolStage};
use crate::trace::read::{RunCounts, RunKind, lacks_durations};
use crate::trace::workflow::RequestRecord;
use crate::trace::{Bill, Operation, Quality, StatedRest, TokenUsage, Trace, TraceStep};

/// The model calls of any number of recorded runs. It does not matter which agent made a call.
#[derive(Default)]
pub struct CallLog {
    /// The runs, by the models that they call, so that the requests that use a model can be selected whole.
    pub(super) by_models: BTreeMap<BTreeSet<String>, Runs>,
    pub(super) tool_runs: usize,
    pub(super) run_counts: RunCounts,
    /// The runs whose times count from their own start. They are placed one after another, from the time zero.
    pub(super) undated_runs: usize,
    undated_end: Time,
    pub(super) pool: Option<PoolAttempts>,
}

/// The runs that call one set of models.
#[derive(Default)]
pub(super) struct Runs {
    /// The calls that name no model are under the empty name.
    pub(super) by_model: BTreeMap<String, Calls>,
    /// The runs that are requests of an application.
    pub(super) requests: Vec<Attempt>,
}

/// Some calls, with the sums of their tokens and costs.
#[derive(Default)]
pub(super) struct Calls {
    /// All calls, including the failed ones.
    pub(super) attempts: Vec<Attempt>,
    pub(super) input: TokenTally,
    pub(super) output: TokenTally,
    pub(super) usage: TokenUsage,
    /// The prices at which further calls are billed.
    list_prices: Option<&'static ModelPrices>,
    /// The cost and the tokens of the calls that have a list price.
    pub(super) bill: Bill,
    pub(super) priced_usage: TokenUsage,
    /// The cost that the log states for the calls that have tokens, but no list price.
    pub(super) stated_cost: f64,
    /// The number of answered calls that have tokens, but neither a list price nor a stated cost.
    pub(super) unpriced: usize,
}

/// The input tokens, or the output tokens, of some calls.
#[derive(Default)]
pub(super) struct TokenTally {
    /// The number of answered calls that state these tokens.
    pub(super) counted_calls: usize,
    /// The tokens of those calls.
    answered: u64,
    /// The tokens of failed calls, and of side calls.
    other: u64,
}

impl CallLog {
    /// Returns the calls of a worker pool. If its refusals show a rate limit, they are left out.
    pub fn from_pool(pool_log: &PoolLog) -> CallLog {
        let pool = &pool_log.pool;
        let mut trace = pool_log.trace().clone();
        let stages = if pool.explains_refusals() { pool.stages_without_refusals() } else { pool.stages.clone() };
        let mut log = CallLog { pool: Some(PoolAttempts::new(&trace, pool, &stages)), ..CallLog::default() };

        let kept: BTreeSet<usize> = stages.iter().flat_map(PoolStage::calls).map(|call| call.step).collect();
        trace.steps = kept.into_iter().map(|index| std::mem::take(&mut trace.steps[index])).collect();
        log.add(&trace);
        log
    }

    /// Adds the calls of a run.
    pub fn add(&mut self, trace: &Trace) {
        let kind = self.run_counts.add(trace);
        self.tool_runs += trace.steps.iter().filter(|step| step.operation == Operation::ExecuteTool).count();
        let is_unanswered =
            |step: &TraceStep| matches!(step.operation, Operation::Other(name) if trace.name(name) == API_ERROR);
        let steps = || trace.steps.iter().filter(|step| step.is_call() || is_unanswered(step));
        let models: BTreeSet<String> =
            steps().map(|step| trace.model_of(step).unwrap_or_default().to_owned()).collect();
        if models.is_empty() {
            return;
        }

        let origin = self.place(trace);
        let is_timed = !lacks_durations(trace);
        let runs = self.by_models.entry(models).or_default();
        for step in steps() {
            let model = trace.model_of(step).unwrap_or_default();
            let calls = runs.by_model.entry(model.to_owned()).or_insert_with(|| Calls::for_model(model));
            let has_failed = is_unanswered(step) || step.more().error.is_some();
            calls.add_tokens(trace, step, has_failed);
            if !step.is_side_call() {
                // A refusal may take no time at all, and may be the only call of its run.
                let has_duration = !step.is_untimed() && (is_timed || has_failed);
                calls.attempts.push(Attempt {
                    start: origin.map(|origin| origin + step.start),
                    seconds: has_duration.then(|| step.latency_s()),
                    has_failed,
                    tokens: tokens_of(step),
                });
            }
        }

        if kind == RunKind::Request && self.pool.is_none() {
            let request = RequestRecord::of(trace);
            let seconds = (is_timed || request.failed).then(|| request.seconds());
            runs.requests.push(Attempt { start: origin, seconds, has_failed: request.failed, tokens: None });
        }
    }

    /// Returns the time on the log's clock from which the steps of a run count, or `None` if they have no time stamps.
    fn place(&mut self, trace: &Trace) -> Option<Time> {
        if let Some(origin) = timestamp::parse(&trace.header.origin) {
            return Some(origin.at);
        }
        if trace.quality("start_us") == Some(Quality::Inferred) {
            return None;
        }

        let origin = self.undated_end;
        self.undated_end = origin + trace.steps.iter().map(|step| step.end).max().unwrap_or_default();
        self.undated_runs += 1;
        Some(origin)
    }

    /// Returns the number of calls, including the failed ones.
    pub fn calls(&self) -> usize {
        self.by_models.values().flat_map(|runs| runs.by_model.values()).map(Calls::count).sum()
    }
}

impl Calls {
    fn for_model(model: &str) -> Calls {
        Calls { list_prices: PriceFile::built_in().find(model).map(|found| found.prices), ..Calls::default() }
    }

    fn add_tokens(&mut self, trace: &Trace, call: &TraceStep, has_failed: bool) {
        let Some(usage) = call.tokens() else { return };
        let is_answer = !has_failed && !call.is_side_call();
        self.input.count(call.usage.input, is_answer);
        self.output.count(call.usage.output, is_answer);
        self.usage += usage;

        if self.list_prices.and_then(|prices| usage.prices(prices)).is_some() {
            self.bill.charge("", self.list_prices, usage);
            self.priced_usage += usage;
        } else if usage.input() + usage.output > 0 {
            let stated = StatedRest::from_steps(trace, &mut std::iter::once(call), &|_| None);
            self.stated_cost += stated.amount;
            self.unpriced += usize::from(is_answer && stated.calls == 0);
        }
    }

    pub(super) fn add(&mut self, other: &Calls) {
        self.attempts.extend(&other.attempts);
        self.input.add(&other.input);
        self.output.add(&other.output);
        self.usage += other.usage;
        self.bill.add(&other.bill);
        self.priced_usage += other.priced_usage;
        self.stated_cost += other.stated_cost;
        self.unpriced += other.unpriced;
    }

    /// Returns the number of calls, including the failed ones.
    pub(super) fn count(&self) -> usize {
        self.attempts.len()
    }

    pub(super) fn answered(&self) -> usize {
        self.attempts.iter().filter(|call| !call.has_failed).count()
    }

    /// Returns the sum of `tally` over all calls, or `None` if no answered call states these tokens. An answered call
    /// without a count is taken to be like the other answered calls, and a failed one to have used no tokens.
    pub(super) fn total_tokens(&self, tally: &TokenTally) -> Option<f64> {
        if tally.counted_calls == 0 {
            return None;
        }
        let per_answer = tally.answered as f64 / tally.counted_calls as f64;
        Some(per_answer * self.answered() as f64 + tally.other as f64)
    }
}

impl TokenTally {
    fn count(&mut self, tokens: Option<u32>, is_answer: bool) {
        let Some(tokens) = tokens else { return };
        if is_answer {
            self.counted_calls += 1;
            self.answered += u64::from(tokens);
        } else {
            self.other += u64::from(tokens);
        }
    }

    fn add(&mut self, other: &TokenTally) {
        self.counted_calls += other.counted_calls;
        self.answered += other.answered;
        self.other += other.other;
    }
}
