//! The sections `rate_limits`, `api_errors` and `retry`, which describe the provider of the models.

use std::collections::BTreeSet;

use crate::engine::{Dist, Time};
use crate::problem::quantity::Unit;
use crate::problem::suggest::suggestion;
use crate::problem::{Problems, one_line};
use crate::scenario::key::{Expects, Section, key, needed, section};
use crate::scenario::resolver::{Resolver, ScenarioDocument, duration};
use crate::scenario::sections::stated_limits::{
    ANY, StatedLimit, allowances, is_amount_key, named_model, stated_limits,
};
use crate::scenario::syntax::backoff;
use crate::scenario::syntax::node::{Node, NodeKind, quoted};
use crate::scenario::workflow::RecordedRuns;
use crate::team::model_name;
use crate::team::provider::CountedTokens;
use crate::team::{Agent, ApiErrors, CountedUse, Jitter, Outage, Provider, RateLimit, RetryPolicy};
use crate::workload::TaskGraph;

/// The keys that state a client's own pauses. With one of them, it ignores `Retry-After` by default.
pub(crate) const PAUSE_KEYS: [&str; 2] = ["retry.backoff", "retry.jitter"];
pub(crate) const RETRY_AFTER_KEY: &str = "retry.retry_after";

/// Most attempts of a call.
const MAX_ATTEMPTS: u64 = 1_000;

pub(in crate::scenario) const RATE_LIMITS: Expects =
    Expects::ListOf(&Expects::Either(&[Expects::Section(&RATE), Expects::Section(&QUOTA)]));

static RATE: Section = section(
    "Rate limits of the provider: a token bucket for those per minute, and a window for those per hour or day.",
    &[
        key("requests_per_minute", Expects::Count(1, u64::MAX), "(no limit)", "Calls a minute."),
        key(
            "tokens_per_minute",
            Expects::Tokens,
            "(no limit)",
            "Input and output tokens per minute, counted together.",
        ),
        key(
            "input_tokens_per_minute",
            Expects::Tokens,
            "(no limit)",
            "Input tokens per minute, including cache writes.",
        ),
        key("output_tokens_per_minute", Expects::Tokens, "(no limit)", "Output tokens per minute."),
        key("requests_per_hour", Expects::Count(1, u64::MAX), "(no limit)", "Calls in a window of an hour."),
        key("tokens_per_hour", Expects::Tokens, "(no limit)", "Input and output tokens in a window of an hour."),
        key("requests_per_day", Expects::Count(1, u64::MAX), "(no limit)", "Calls in a window of a day."),
        key("tokens_per_day", Expects::Tokens, "(no limit)", "Input and output tokens in a window of a day."),
        key("counts_cached", Expects::Bool, "false", COUNTS_CACHED_PER_MINUTE),
        key("counts_max_tokens", Expects::Bool, "false", COUNTS_MAX_TOKENS),
        key("burst", Expects::Count(1, u64::MAX), "(those of a minute)", "Calls that may come at once."),
        key("model", Expects::Text, MODEL_DEFAULT, MODEL_ABOUT),
        key("scope", SCOPE, "team", "Calls that share the limit."),
        key("when_limited", WHEN_LIMITED, "error", WHEN_OVER_RATE),
    ],
);

static QUOTA: Section = section(
    "Quota of a window, such as a five-hour limit. A window begins with the first call after the last one.",
    &[
        key("requests", Expects::Count(1, u64::MAX), "(no limit)", "Calls of a window."),
        key("tokens", Expects::Tokens, "(no limit)", "Tokens of a window, counted as those a minute."),
        needed("every", Expects::Duration, "Length of a window."),
        key("counts_cached", Expects::Bool, "false", COUNTS_CACHED),
        key("model", Expects::Text, MODEL_DEFAULT, MODEL_ABOUT),
        key("scope", SCOPE, "team", "Calls that share the quota."),
        key("when_limited", WHEN_LIMITED, "wait", "Reaction to a call over the quota."),
    ],
);

const COUNTS_CACHED: &str = "With true, input that is read from the prompt cache counts too, as at OpenAI.";
const COUNTS_CACHED_PER_MINUTE: &str = "With true, input that is read from the prompt cache counts too. That is the \
    default if the limit, or else the scenario or its recording, names only OpenAI or Gemini models.";
const WHEN_OVER_RATE: &str = "Reaction to a call over the limit. Calls wait for a limit per hour or day, unless this is \
    error in an item without a limit per minute.";
const COUNTS_MAX_TOKENS: &str = "With true, a recorded call counts as at least its max_tokens, as at OpenAI.";
const MODEL_DEFAULT: &str = "any";
const MODEL_ABOUT: &str = "Profile whose calls are counted, a model of a recorded workflow, or any.";

const SCOPE: Expects =
    Expects::OneOf(&[("team", "those of the whole team: one account"), ("agent", "those of each agent")]);

const WHEN_LIMITED: Expects = Expects::OneOf(&[
    ("error", "the provider refuses the call (429), and the client retries"),
    ("wait", "the client holds the call back until it passes, in order of arrival"),
]);

/// Failures of calls.
pub(in crate::scenario) static API_ERRORS: Section = section(
    "Failures of calls to the provider.",
    &[
        key("rate", Expects::Probability, "0", "Probability that a call fails at once."),
        key("timeout_rate", Expects::Probability, "0", "Probability that a call is never answered."),
        key("timeout", Expects::Duration, "60s", "Time after which a call without an answer is abandoned."),
        key("outage", Expects::Section(&OUTAGE), "(none)", "Times at which every call of the team fails."),
        key("model", Expects::Text, MODEL_DEFAULT, "Profile whose calls can fail, a model of a workflow, or any."),
    ],
);

static OUTAGE: Section = section(
    "Times at which every call of the team fails, also those under way at its start.",
    &[
        needed("every", Expects::Dist(Unit::Seconds), "Time from the end of an outage, or the start, to the next one."),
        needed("lasts", Expects::Dist(Unit::Seconds), "Length of an outage."),
    ],
);

/// Retries of failed calls.
pub(in crate::scenario) static RETRY: Section = section(
    "Retries of failed calls.",
    &[
        key("attempts", Expects::Count(1, MAX_ATTEMPTS), "3", "Attempts of a call, the first included."),
        key("backoff", Expects::Backoff, "exponential(1s, 60s)", "Pause before each retry."),
        key("jitter", JITTER, "full", "Random part of the pause."),
        key("retry_after", Expects::Bool, "(true, unless backoff or jitter is given)", RETRY_AFTER),
        key("budget", Expects::Proportion, "1", "Most retries in proportion to the calls; no limit at 1."),
    ],
);

const RETRY_AFTER: &str = "With true, a refused call pauses until the rate limit would admit it, as the header \
    Retry-After says. The back-off applies if that is more than two minutes away.";

const JITTER: Expects = Expects::OneOf(&[
    ("full", "a uniform draw between 0 and the back-off"),
    ("equal", "half of the back-off is drawn"),
    ("none", "none: calls that failed together come back together"),
]);

/// Shortest mean time between two outages, seconds.
const SHORTEST_GAP: f64 = 1.0;
/// Default of `api_errors.timeout`.
const DEFAULT_TIMEOUT: Time = Time::from_us(60_000_000);

impl Resolver<'_> {
    /// Resolves the provider of the models.
    pub(in crate::scenario) fn provider(&mut self, recording: Option<&RecordedRuns>) -> Provider {
        let root = self.root;
        let errors = root.key("api_errors");
        let retry = root.key("retry");

        for (index, item) in root.key("rate_limits").map_or(&[][..], Node::items).iter().enumerate() {
            self.check_limit_keys(index, item);
        }
        let limits = stated_limits(root);
        Provider {
            limits: limits.iter().map(StatedLimit::to_rate_limit).collect(),
            counting: self.token_counting(&limits, recording),
            errors: errors.map_or_else(ApiErrors::default, |node| self.api_errors(node)),
            retry: retry.map_or_else(RetryPolicy::default, Self::retry),
            quotas: self.quotas(),
            failing_model: errors.and_then(named_model),
            obeys_retry_after: self.obeys_retry_after(),
        }
    }

    /// Returns true if the client obeys `Retry-After`. By default it does, unless the scenario states its pauses.
    fn obeys_retry_after(&self) -> bool {
        if self.root.get(RETRY_AFTER_KEY).is_some() {
            return self.root.key("retry").is_some_and(|retry| retry.is_on("retry_after"));
        }
        PAUSE_KEYS.iter().all(|key| self.root.get(key).is_none())
    }

    /// Reports `retry` in a scenario in which no call can fail, and settings of retries if there is only one attempt.
    pub(in crate::scenario) fn refuse_idle_retry(&mut self) {
        let root = self.root;
        let Some(retry) = root.key("retry") else { return };
        if root.key("rate_limits").is_none() && root.key("api_errors").is_none() {
            let message = "no call fails: neither \"api_errors\" nor \"rate_limits\" is given".to_owned();
            self.report("combination", retry.line, "retry", message, "one of them, or no retry");
        }

        let unused = ["backoff", "jitter", "budget"].into_iter().find_map(|key| Some((key, retry.key(key)?)));
        if let Some((key, unused)) = unused
            && retry.key("attempts").and_then(Node::whole) == Some(1)
        {
            let message = format!("\"{key}\" is that of retries, but \"attempts\" is 1: there are none");
            let expected = format!("attempts: 2 or more, or no {key}");
            self.report("combination", unused.line, &format!("retry.{key}"), message, &expected);
        }
    }

    /// Reports an item of `rate_limits` that limits nothing, and options that apply to none of its allowances.
    fn check_limit_keys(&mut self, index: usize, node: &Node) {
        // A limit that is lifted with `none` may keep its other keys.
        if node.entries().iter().any(|(key, value)| is_amount_key(&key.name) && value.text() == Some("none")) {
            return;
        }

        let is_recorded_workflow = self.root.get("workload.workflow").and_then(Node::text).is_some();
        let allowances = allowances(node);
        let counted_tokens = || allowances.iter().filter_map(|allowance| allowance.tokens);
        let limits_input = counted_tokens().any(|counted| counted.input);
        let limits_output = counted_tokens().any(|counted| counted.output);
        let mut report = |key: &str, code, message: &str, expected: &str| {
            let line = node.key(key).unwrap_or(node).line;
            self.report(code, line, &format!("rate_limits[{index}].{key}"), message.to_owned(), expected);
        };

        if node.is_on("counts_cached") && !limits_input {
            let message = "\"counts_cached\" applies to input tokens, but the limit counts none";
            report("counts_cached", "combination", message, "tokens_per_minute or input_tokens_per_minute");
        }
        if node.is_on("counts_max_tokens") && !(is_recorded_workflow && limits_output) {
            let message = "\"counts_max_tokens\" applies to the output of the calls of a recorded workflow";
            let expected = "a file of spans, and tokens_per_minute or output_tokens_per_minute";
            report("counts_max_tokens", "combination", message, expected);
        }

        let window = node.key("every").and_then(duration);
        if window == Some(Time::ZERO) {
            report("every", "out-of-range", "the window has no length", "a duration above 0s");
        }

        if allowances.is_empty() && window.is_some() {
            report("tokens", "missing-key", "the window counts nothing", "this, or requests");
        } else if allowances.is_empty() {
            let expected = "this, tokens_per_minute, input_tokens_per_minute or output_tokens_per_minute";
            report("requests_per_minute", "missing-key", "the limit counts nothing", expected);
        } else if node.key("requests_per_minute").is_none() && node.key("burst").is_some() {
            let message = "\"burst\" counts calls, but \"requests_per_minute\" is not given";
            report("burst", "combination", message, "requests_per_minute, or no burst");
        }
    }

    fn api_errors(&mut self, node: &Node) -> ApiErrors {
        let timeout = node.key("timeout");
        if let Some(timeout) = timeout
            && node.key("timeout_rate").is_none()
        {
            let message =
                "\"timeout\" applies to calls without an answer, but \"timeout_rate\" is not given".to_owned();
            self.report("combination", timeout.line, "api_errors.timeout", message, "timeout_rate, or no timeout");
        }

        let outage = node.key("outage").map(|outage| Outage {
            every: self.outage_time(outage, "every"),
            lasts: self.outage_time(outage, "lasts"),
        });
        if let Some(outage) = outage.as_ref().filter(|outage| outage.every.mean() < SHORTEST_GAP) {
            let message = format!("a mean of {} between two outages", Time::from_secs(outage.every.mean()));
            self.report("out-of-range", node.line, "api_errors.outage.every", message, "a mean of at least 1s");
        }

        let rate = node.key("rate").and_then(Node::number).unwrap_or(0.0);
        let timeout_rate = node.key("timeout_rate").and_then(Node::number).unwrap_or(0.0);
        // If no call times out, the timeout is set to zero, so that rates of 0 equal having no `api_errors`.
        let timeout =
            if timeout_rate > 0.0 { timeout.and_then(duration).unwrap_or(DEFAULT_TIMEOUT) } else { Time::ZERO };
        ApiErrors { rate, timeout_rate, timeout, outage }
    }

    fn outage_time(&mut self, outage: &Node, key: &str) -> Dist {
        let path = format!("api_errors.outage.{key}");
        outage.key(key).map_or(Dist::Constant(1.0), |node| self.dist(node, Unit::Seconds, &path))
    }

    fn retry(node: &Node) -> RetryPolicy {
        let default = RetryPolicy::default();
        let attempts = node.key("attempts").and_then(Node::whole);
        RetryPolicy {
            attempts: attempts.and_then(|value| u32::try_from(value).ok()).unwrap_or(default.attempts),
            backoff: node
                .key("backoff")
                .and_then(Node::text)
                .and_then(|text| backoff::read(text).ok())
                .unwrap_or(default.backoff),
            jitter: match node.key("jitter").and_then(Node::text) {
                Some("none") => Jitter::None,
                Some("equal") => Jitter::Equal,
                _ => Jitter::Full,
            },
            budget: node.key("budget").and_then(Node::number).unwrap_or(default.budget),
        }
    }
}

/// Returns the setting that keeps a client obeying `Retry-After`, if a setting of `key` would otherwise end that.
pub(crate) fn keeping_retry_after(key: &str, provider: &Provider) -> Option<(&'static str, Node)> {
    let would_end = provider.obeys_retry_after && PAUSE_KEYS.contains(&key);
    would_end.then(|| (RETRY_AFTER_KEY, Node::new(NodeKind::Bool(true))))
}

/// Returns the fewest tokens that a call of an agent takes from an allowance that counts input. Returns `None` for an
/// agent with a learned policy, whose calls have recorded tokens.
fn least_tokens(agent: &Agent, graph: &TaskGraph, counted: CountedTokens) -> Option<u64> {
    let tokens = &agent.profile.tokens;
    let fixed_input = tokens.fixed_input(graph.len());
    // With a cache lifetime, a call may find all of its fixed input in the cache.
    let uncached_share = if tokens.cache_lifetime.is_some() { 0.0 } else { 1.0 - tokens.cached_share };
    let uncached_input = (f64::from(fixed_input) * uncached_share) as u64;
    let counted_input = if counted.cached { u64::from(fixed_input) } else { uncached_input };
    // Finding the shortest reply takes a look at every task.
    if !counted.output {
        return agent.profile.learned_policy.is_none().then_some(counted_input);
    }

    let uncached_input_and_output = agent.profile.least_tokens(graph)?;
    Some(counted_input + uncached_input_and_output.saturating_sub(uncached_input))
}

/// Checks that the errors and each limit of the provider apply to some agent, and that a limit lets the smallest call
/// of those agents pass.
pub(in crate::scenario) fn check(
    provider: &Provider,
    team: &[Agent],
    graph: &TaskGraph,
    recording: Option<&RecordedRuns>,
    source: ScenarioDocument<'_>,
) -> Result<(), Problems> {
    if provider.limits.is_empty() && provider.failing_model.is_none() {
        return Ok(());
    }

    let models = workflow_models(graph, recording);
    let called_models = if graph.script().is_some() { Some(&models) } else { None };
    let mut problems = Problems::default();
    if let Some(name) = &provider.failing_model
        && !models.iter().any(|model| model_name::is_same(name, model))
        && team.iter().all(|agent| *agent.profile.name != **name)
    {
        let (message, expected) = describe_unknown_model(name, called_models, team, source.root);
        problems.push(source.problem("combination", "api_errors.model", message, &expected));
    }

    let stated_limits = stated_limits(source.root);
    for (index, limit) in provider.limits.iter().enumerate() {
        // A limit may name any model of a workflow. That includes a recorded model that is no longer called, because
        // the scenario gives its calls to another model.
        if limit.model.as_ref().is_some_and(|name| models.iter().any(|model| model_name::is_same(name, model))) {
            continue;
        }

        let stated = stated_limits.get(index);
        let item = stated.map_or(index, |stated| stated.index);
        let agents = limited_agents(limit, team);
        if let Some(model) = &limit.model
            && agents.is_empty()
            && item == index
        {
            let (message, expected) = describe_unknown_model(model, called_models, team, source.root);
            problems.push(source.problem("combination", &format!("rate_limits[{item}].model"), message, &expected));
        }

        for (allowance_index, allowed) in limit.allows.iter().enumerate() {
            let counted = provider.counting.get(index, allowance_index);
            // Output is metered while it is written, so a reply may be longer than a minute's allowance.
            if allowed.counts != CountedUse::Tokens || !counted.input {
                continue;
            }

            let smallest_calls = agents.iter().filter_map(|agent| least_tokens(agent, graph, counted));
            let Some(smallest_call) = smallest_calls.min() else { continue };
            if allowed.amount < smallest_call {
                let allowance = stated.and_then(|stated| stated.allowances.get(allowance_index));
                let path = format!("rate_limits[{item}].{}", allowance.map_or("tokens", |allowance| allowance.key));
                let message =
                    format!("{} tokens, but the smallest call takes {smallest_call}: none can pass", allowed.amount);
                problems.push(source.problem("out-of-range", &path, message, &format!("at least {smallest_call}")));
            }
        }
    }
    problems.or(())
}

/// Returns the models that a workflow calls, together with the models in its recorded runs.
fn workflow_models<'a>(graph: &'a TaskGraph, recording: Option<&'a RecordedRuns>) -> BTreeSet<&'a str> {
    let called = graph.script().into_iter().flat_map(|script| script.models.iter());
    let recorded = recording.into_iter().flat_map(RecordedRuns::all).flat_map(|run| &run.models);
    called.chain(recorded).map(String::as_str).collect()
}

/// Returns the agents whose calls a limit counts. Of consecutive agents with one profile, only the first is returned:
/// they have the same smallest call, and finding that call takes a pass over all tasks.
fn limited_agents<'a>(limit: &RateLimit, team: &'a [Agent]) -> Vec<&'a Agent> {
    let groups = team.chunk_by(|a, b| std::sync::Arc::ptr_eq(&a.profile, &b.profile));
    groups.filter_map(<[Agent]>::first).filter(|agent| limit.covers(&agent.profile.name)).collect()
}

/// Returns the message and the list of valid names for a limit whose `model` matches nothing. In a workflow the valid
/// names are `called_models`; otherwise they are the profiles of the team.
fn describe_unknown_model(
    model: &str,
    called_models: Option<&BTreeSet<&str>>,
    team: &[Agent],
    root: &Node,
) -> (String, String) {
    let mut names: Vec<&str> = match called_models {
        Some(models) => models.iter().copied().collect(),
        None => team.iter().map(|agent| &*agent.profile.name).collect(),
    };

    let message = if called_models.is_some() {
        format!("no call uses the model {}{}", quoted(model), suggestion(model, names.iter().copied()))
    } else {
        let mut message = format!("no agent has the profile \"{model}\"");
        if root.get("prices.model").and_then(Node::text) == Some(model) {
            message += " (prices.model only sets prices); leave this key out to cover all agents";
        }
        message
    };

    names.sort_unstable();
    names.dedup();
    names.insert(0, ANY);
    (message, one_line(&names.join(", ")).into())
}
