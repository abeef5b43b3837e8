//! Summarises one log for calibration. A log counts as one task, which includes the work of its subagents.

use std::collections::BTreeMap;

use crate::engine::Time;
use crate::prediction::calibration::tool_loop::active_time::{ActiveTime, Breaks};
use crate::prediction::calibration::tool_loop::shared_workers::{self, WorkerUse};
use crate::table::timestamp;
use crate::trace::{
    AgentActivity, Operation, Quality, QuotaSample, TokenUsage, Trace, TraceStep, records_coding_agent,
};

/// If a context of at least this many tokens halves, it counts as compacted, even if the log does not say so.
const LARGE_CONTEXT: u64 = 80_000;

/// Summary of one log of a coding agent. It holds counts, times and model names, and no content.
#[derive(Clone, Debug, Default)]
pub struct LoggedSession {
    /// Model calls of all agents.
    pub(super) calls: u32,
    pub(super) subagent_calls: u32,
    pub(super) time: ActiveTime,
    workers: WorkerUse,
    /// Output tokens and seconds of each call that has both.
    pub(super) latencies: Vec<(f64, f64)>,
    /// Usage of each billed step, by model.
    pub(super) billed: BTreeMap<String, Vec<TokenUsage>>,
    pub(super) tokens: TokenUsage,
    /// The calls that count against a subscription. Only some coding agents report how much of its quota is used.
    pub(super) metered: Vec<MeteredCall>,
    /// The tokens of the session's first call; `None` if no call records its input.
    pub(super) first: Option<TokenUsage>,
    pub(super) largest_context: u64,
    pub(super) compactions: Vec<Compaction>,
    /// The output tokens of all compactions.
    pub(super) compaction_output: u64,
    pub(super) has_estimated_output: bool,
}

/// A shortening of an agent's context, in tokens.
#[derive(Clone, Copy, Debug)]
pub(super) struct Compaction {
    pub(super) context_before: u64,
    pub(super) context_after: u64,
}

/// A call that counts against a subscription, with the quota samples that followed the call.
#[derive(Clone, Debug)]
pub(super) struct MeteredCall {
    /// Unix time of its end.
    pub(super) at: f64,
    pub(super) model: String,
    pub(super) tokens: TokenUsage,
    pub(super) samples: Vec<QuotaSample>,
}

/// An agent's conversation up to the current step.
#[derive(Clone, Copy, Default)]
struct Conversation<'a> {
    /// The input tokens of the latest call.
    context: u64,
    model: &'a str,
    /// True if the log shows a compaction since the latest call.
    was_compacted: bool,
}

impl LoggedSession {
    /// Returns true for a log of a coding agent, and for any other recording of calls and tools without a task list.
    pub fn is_tool_loop(trace: &Trace) -> bool {
        let uses_tools = || trace.steps.iter().any(|step| step.operation == Operation::ExecuteTool);
        is_coding_agent(trace) || (trace.header.tasks.is_empty() && uses_tools())
    }

    /// Summarises a log; `None` if it has no timed model call.
    pub fn of(trace: &Trace) -> Option<LoggedSession> {
        let has_estimated_output = trace.quality("gen_ai.usage.output_tokens") == Some(Quality::Estimated);
        let breaks = Breaks::new(trace);
        let origin = timestamp::parse(&trace.header.origin).map(|origin| origin.at);
        // Only calls that report the usage windows of a subscription need an absolute time.
        let metering_origin = if trace.header.source_format().reports_usage_windows { origin } else { None };

        let mut session = LoggedSession { has_estimated_output, ..LoggedSession::default() };
        // Measuring the time also records when the session used its workers.
        session.time = ActiveTime::measure(trace, &breaks, &mut session.workers);
        if is_coding_agent(trace) {
            // A coding agent is a process with workers of its own, so it never waits for another session's workers.
            session.workers = WorkerUse::default();
        } else {
            session.workers.origin = origin;
        }

        let mut conversations = vec![Conversation::default(); trace.header.agents.len()];
        for step in &trace.steps {
            let tokens = step.tokens().unwrap_or_default();
            let model = trace.model_of(step).unwrap_or_default();
            if tokens != TokenUsage::default() {
                session.add_billed_step(step, model, tokens, metering_origin);
            }

            let Some(conversation) = conversations.get_mut(step.agent.index()) else { continue };
            match step.activity(&trace.names) {
                AgentActivity::Compaction => {
                    conversation.was_compacted = true;
                    session.compaction_output += tokens.output;
                }
                AgentActivity::Model if !step.is_side_call() => {
                    session.add_call(trace, step, tokens, &breaks);
                    session.follow_context(conversation, model, tokens);
                }
                _ => {}
            }
        }
        (session.calls > 0 && session.time.model > 0.0).then_some(session)
    }

    /// Returns the model that processed the most tokens.
    pub fn model(&self) -> Option<&str> {
        main_model(std::slice::from_ref(self))
    }

    /// Adds the tokens of a step. The step also counts as metered if its absolute time is known, either from a sample
    /// of a usage window or from `origin`, the start of the log.
    fn add_billed_step(&mut self, step: &TraceStep, model: &str, tokens: TokenUsage, origin: Option<Time>) {
        self.tokens += tokens;
        self.billed.entry(model.to_owned()).or_default().push(tokens);

        let samples: Vec<QuotaSample> = step.quota_samples().collect();
        let step_end = origin.map(|origin| (origin + step.end).as_secs());
        if let Some(at) = samples.first().map(|sample| sample.at).or(step_end) {
            self.metered.push(MeteredCall { at, model: model.to_owned(), tokens, samples });
        }
    }

    /// Counts a model call, and records its latency unless a break interrupted the call.
    fn add_call(&mut self, trace: &Trace, step: &TraceStep, tokens: TokenUsage, breaks: &Breaks) {
        self.calls += 1;
        if trace.header.agents[step.agent.index()].spawned_by.is_some() {
            self.subagent_calls += 1;
        }
        if tokens.output > 0 && step.end > step.start && breaks.within(trace, step).is_none() {
            self.latencies.push((tokens.output as f64, (step.end - step.start).as_secs()));
        }
    }

    /// Updates a conversation with the context of a call. Records a compaction if the context has shrunk after a logged
    /// compaction, or if a large context has halved.
    fn follow_context<'a>(&mut self, conversation: &mut Conversation<'a>, model: &'a str, tokens: TokenUsage) {
        let before = conversation.context;
        let context = tokens.input();
        if context == 0 {
            return;
        }

        self.first.get_or_insert(tokens);
        self.largest_context = self.largest_context.max(context);
        let has_halved = model == conversation.model && before >= LARGE_CONTEXT && context < before / 2;
        let has_shrunk_by_compaction = conversation.was_compacted && context < before;
        if has_halved || has_shrunk_by_compaction {
            self.compactions.push(Compaction { context_before: before, context_after: context });
        }
        *conversation = Conversation { context, model, was_compacted: false };
    }
}

fn is_coding_agent(trace: &Trace) -> bool {
    records_coding_agent(&trace.header.source.format)
}

/// Returns the sessions without their waits for each other's workers, and the total wait; `None` if none waited.
pub(super) fn without_shared_waits(sessions: &[LoggedSession]) -> Option<(Vec<LoggedSession>, f64)> {
    let waits = shared_workers::waits(&sessions.iter().map(|session| &session.workers).collect::<Vec<_>>());
    let waited: f64 = waits.iter().sum();
    if waited <= 0.0 {
        return None;
    }

    let mut sessions = sessions.to_vec();
    for (session, seconds) in sessions.iter_mut().zip(waits) {
        session.time.tools = (session.time.tools - seconds).max(0.0);
    }
    Some((sessions, waited))
}

/// Returns the model that processed the most tokens in all sessions.
pub(super) fn main_model(sessions: &[LoggedSession]) -> Option<&str> {
    let mut totals: BTreeMap<&str, u64> = BTreeMap::new();
    for (model, calls) in sessions.iter().flat_map(|session| &session.billed).filter(|(model, _)| !model.is_empty()) {
        *totals.entry(model).or_default() += calls.iter().map(|call| call.input() + call.output).sum::<u64>();
    }
    totals.into_iter().max_by_key(|(_, tokens)| *tokens).map(|(model, _)| model)
}

/// Returns the sum of a metric over the sessions.
pub(super) fn total(sessions: &[LoggedSession], metric: fn(&LoggedSession) -> f64) -> f64 {
    sessions.iter().map(metric).sum()
}

/// Means of one task. Token counts are `None` if no log records them.
#[derive(Clone, Copy, Debug)]
pub(super) struct TaskMeans {
    pub(super) calls: f64,
    pub(super) seconds: f64,
    pub(super) input: Option<InputMeans>,
    pub(super) output: Option<f64>,
}

/// Input tokens of one task.
#[derive(Clone, Copy, Debug)]
pub(super) struct InputMeans {
    pub(super) all: f64,
    /// The tokens that were read from the cache.
    pub(super) cached: f64,
    /// The tokens that were written to the cache.
    pub(super) written: f64,
}

impl TaskMeans {
    /// Averages one or more sessions. A session without token counts is assumed to use as many tokens per call as the
    /// rest.
    pub(super) fn of(sessions: &[LoggedSession]) -> TaskMeans {
        let count = sessions.len() as f64;
        let calls = total(sessions, |session| f64::from(session.calls)) / count;
        let input =
            TokenSample::among(sessions, calls, |session| session.tokens.input() > 0).map(|sample| InputMeans {
                all: sample.per_task(sample.tokens.input()),
                cached: sample.per_task(sample.tokens.cache_read),
                written: sample.per_task(sample.tokens.cache_write + sample.tokens.cache_write_1h),
            });
        let output = TokenSample::among(sessions, calls, |session| session.tokens.output > 0)
            .map(|sample| sample.per_task(sample.tokens.output));
        TaskMeans { calls, seconds: total(sessions, |session| session.time.total()) / count, input, output }
    }
}

/// The summed tokens of the sessions that record a kind of token.
struct TokenSample {
    tokens: TokenUsage,
    /// The factor that scales the sum to one task.
    scale: f64,
}

impl TokenSample {
    /// Sums the tokens of the sessions that `has_tokens` selects. Returns `None` if those sessions have no calls.
    fn among(
        sessions: &[LoggedSession],
        calls_per_task: f64,
        has_tokens: fn(&LoggedSession) -> bool,
    ) -> Option<TokenSample> {
        let mut tokens = TokenUsage::default();
        let mut counted_calls = 0.0;
        for session in sessions.iter().filter(|session| has_tokens(session)) {
            tokens += session.tokens;
            counted_calls += f64::from(session.calls);
        }
        (counted_calls > 0.0).then(|| TokenSample { tokens, scale: calls_per_task / counted_calls })
    }

    /// Scales one of the summed counts to a single task.
    fn per_task(&self, summed_tokens: u64) -> f64 {
        summed_tokens as f64 * self.scale
    }
}
