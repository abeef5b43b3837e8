//! Learns a tool-loop profile from the logs of coding agents. See docs/annex/calibration.md.
//!
//! A tool loop is an agent that alternates model calls and tools while its context grows. The learned profile gets a
//! self-check: it is simulated, and must reproduce the means of the logs.

mod active_time;
mod fit;
mod profile_text;
mod quota_size;
mod self_check;
mod session;
mod shared_workers;

pub(crate) use self_check::CheckedMean;
pub use self_check::{TOLERANCE, TaskMetric};
pub use session::LoggedSession;

use crate::engine::{Time, number};
use crate::problem::{one_line, plural};
use crate::scenario::{PlanSettings, PriceFile};
use crate::team::Prices;
use crate::team::tool_loop::ToolLoop;
use crate::trace::{Bill, TokenUsage};
use quota_size::QuotaSize;
use session::{TaskMeans, total};

/// The fitted first context may exceed the recorded mean by this factor before a note warns of uneven growth.
const UNEVEN_GROWTH: f64 = 1.25;

/// The two lifetimes of a prompt cache, in seconds. The profile gets the one that most cache writes had.
const LONG_CACHE_LIFETIME_S: f64 = 3_600.0;
const SHORT_CACHE_LIFETIME_S: f64 = 300.0;

/// A profile learned from logs, with the result of its self-check.
#[derive(Clone, Debug)]
pub struct LoopCalibration {
    pub agent: ToolLoop,
    pub checks: Vec<CheckedMean>,
    /// Calls in all logs.
    pub calls: u64,
    sessions: usize,
    model: Option<String>,
    prices: Option<Prices>,
    /// The share of cache writes that have a lifetime of one hour.
    hour_share: f64,
    quotas: Vec<QuotaSize>,
    notes: Vec<String>,
}

/// Learns a profile in which a task is as large as one of these logs. Check [`LoopCalibration::passes`] before using
/// it.
///
/// # Errors
///
/// There is no session, or their figures are beyond the limits of a profile.
pub fn calibrate(sessions: &[LoggedSession], table: &PriceFile) -> Result<LoopCalibration, String> {
    if sessions.is_empty() {
        return Err("no log has a timed model call".to_owned());
    }
    let without_waits = session::without_shared_waits(sessions);
    // From here on, the sessions exclude the time in which they waited for each other's workers.
    let sessions = without_waits.as_ref().map_or(sessions, |(sessions, _)| sessions.as_slice());

    let prior = profile_text::built_in()?;
    let recorded = TaskMeans::of(sessions);
    let hour_writes = total(sessions, |session| session.tokens.cache_write_1h as f64);
    let writes = hour_writes + total(sessions, |session| session.tokens.cache_write as f64);
    let hour_share = hour_writes / writes.max(1.0);
    let mut agent = fit::fit(sessions, &recorded, &prior);
    if writes > 0.0 {
        agent.cache_lifetime = if hour_share > 0.5 { LONG_CACHE_LIFETIME_S } else { SHORT_CACHE_LIFETIME_S };
    }

    let model = session::main_model(sessions);
    let mut notes = assumption_notes(sessions, &recorded);
    if let Some((_, waited_s)) = &without_waits {
        notes.push(shared_waits_note(*waited_s));
    }
    if has_uneven_growth(&agent, sessions) {
        notes.push(
            "contexts grow unevenly in these logs: costs of much shorter or longer tasks are less certain".to_owned(),
        );
    }

    let listed = model.and_then(|model| table.of(model));
    let prices = listed.map(|listed| effective_prices(sessions, table, listed, &mut notes));
    if prices.is_none() {
        notes.push(missing_price_note(model));
    }
    let check_prices = prices.or_else(|| PriceFile::built_in().of(PriceFile::DEFAULT_MODEL)).unwrap_or_default();

    // Pooling moves the profile away from the logs on purpose, so the check comes first.
    let checks = self_check::run(&agent, &recorded, check_prices)?;
    if sessions.len() < fit::ENOUGH_LOGS {
        agent = fit::pooled(&agent, sessions.len(), &prior);
    }

    let quotas = QuotaSize::all(sessions, table);
    notes.extend(quotas.iter().map(|quota| quota.note()));
    let calls = sessions.iter().map(|session| u64::from(session.calls)).sum();
    let model = model.map(str::to_owned);
    Ok(LoopCalibration { agent, checks, calls, sessions: sessions.len(), model, prices, hour_share, quotas, notes })
}

/// Describes the seconds that were left out because sessions waited for each other's workers.
fn shared_waits_note(waited_s: f64) -> String {
    format!(
        "left out {} of pauses that end when another request frees a worker; they are assumed to be waits",
        Time::from_secs(waited_s)
    )
}

/// Explains why the self-check uses default prices. `model` is the main model of the logs, if they name one.
fn missing_price_note(model: Option<&str>) -> String {
    let reason = match model {
        Some(model) => format!("no price for {}", one_line(model)),
        None => "the logs name no model".to_owned(),
    };
    format!("{reason}; the self-check uses the prices of {}", PriceFile::DEFAULT_MODEL)
}

/// Returns true if the fit had to make the first context much larger than the logs record it.
fn has_uneven_growth(agent: &ToolLoop, sessions: &[LoggedSession]) -> bool {
    let first_contexts: Vec<u64> = sessions.iter().filter_map(|session| session.first).map(TokenUsage::input).collect();
    let fitted_total = agent.context * first_contexts.len() as f64;
    let recorded_total = first_contexts.iter().sum::<u64>() as f64;
    fitted_total > UNEVEN_GROWTH * recorded_total
}

impl LoopCalibration {
    /// Changes `settings` so that a forecast uses this profile, and also the logs' prices unless a model is set.
    /// Returns a line for the forecast's list of assumptions, such as `speed and token use as recorded in 7 logs`.
    ///
    /// # Errors
    ///
    /// The profile failed its self-check.
    pub fn apply_to(&self, settings: &mut PlanSettings) -> Result<String, String> {
        let logs = plural(self.sessions(), "log");
        if !self.passes() {
            let failures = self.failures();
            return Err(format!(
                "the profile learned from {logs} does not reproduce them ({failures}); brooks calibrate shows the details, and --task-time works without logs"
            ));
        }

        settings.profile = Some(self.profile_yaml());
        if settings.model.is_none() {
            settings.model = self.model().map(str::to_owned);
            settings.recorded_prices = self.prices();
        }

        let pooled = if self.is_pooled() { ", pooled with the built-in agent" } else { "" };
        let options: Vec<String> = self.quotas.iter().filter_map(|quota| quota.option()).collect();
        let suggests_quotas = !options.is_empty() && settings.quotas.is_empty();
        let quotas =
            if suggests_quotas { format!("; for your subscription, add {}", options.join(" ")) } else { String::new() };
        Ok(format!("speed and token use as recorded in {logs}{pooled}{quotas}"))
    }

    /// Returns the profile as a YAML mapping in block style.
    pub fn profile_yaml(&self) -> String {
        profile_text::to_yaml(&self.agent)
    }

    /// Returns the model that processed the most tokens.
    pub fn model(&self) -> Option<&str> {
        self.model.as_deref()
    }

    /// Returns the number of logs.
    pub fn sessions(&self) -> usize {
        self.sessions
    }

    /// Returns true if there were so few logs that the built-in profile was blended in.
    pub fn is_pooled(&self) -> bool {
        self.sessions < fit::ENOUGH_LOGS
    }

    /// Returns true if a simulation reproduces the logs' mean time, calls, tokens and cost within 10 %.
    pub fn passes(&self) -> bool {
        self.checks.iter().all(CheckedMean::passes)
    }

    /// Lists the figures that fail the self-check, such as `cost +23 %`.
    pub fn failures(&self) -> String {
        let failed = self.checks.iter().filter(|check| !check.passes());
        let descriptions = failed.map(|check| {
            let (_, name) = check.metric.names();
            format!("{name} {}", number::signed_percent(check.error(), 0))
        });
        descriptions.collect::<Vec<_>>().join(", ")
    }

    /// Returns the mean prices of the logs' tokens over their models, cache lifetimes and long-context tiers; `None` if
    /// the main model has no price.
    pub fn prices(&self) -> Option<Prices> {
        self.prices
    }

    /// Returns the share of cache writes that have a lifetime of one hour.
    pub fn hour_share(&self) -> f64 {
        self.hour_share
    }

    /// Returns what was assumed, estimated or left out.
    pub fn notes(&self) -> &[String] {
        &self.notes
    }

    /// Returns the learned numbers by key, with times in seconds.
    pub fn parameters(&self) -> Vec<(&'static str, f64)> {
        let mut parameters = vec![
            ("mean_calls", profile_text::rounded(self.agent.calls.mean())),
            ("task_spread", profile_text::rounded(fit::task_spread(&self.agent))),
        ];
        for (key, value, _unit) in profile_text::parameters(&self.agent) {
            parameters.push((key, value));
        }
        parameters
    }
}

/// Returns the mean price that the logs paid for each kind of token. A kind that the logs lack keeps its `listed`
/// price. Models whose price is guessed or unknown are reported in `notes`.
fn effective_prices(sessions: &[LoggedSession], table: &PriceFile, listed: Prices, notes: &mut Vec<String>) -> Prices {
    let mut bill = Bill::default();
    let mut priced_tokens = TokenUsage::default();
    for (model, calls) in sessions.iter().flat_map(|session| &session.billed) {
        let prices = table.find(model).map(|found| found.prices);
        if let Some(note) = table.prefix_note(model) {
            let note = one_line(&note).into_owned();
            if !notes.contains(&note) {
                notes.push(note);
            }
        }
        for &call in calls {
            bill.charge(model, prices, call);
            if prices.is_some() {
                priced_tokens += call;
            }
        }
    }

    if bill.unpriced > 0 {
        let calls = plural(bill.unpriced, "call");
        let models = bill.unknown_models();
        notes.push(format!("no price for {models}; the mean prices of the other models are assumed for {calls}"));
    }

    let [input, written, read, output] = bill.parts;
    Prices {
        input: mean_price(input, priced_tokens.fresh_input, listed.input),
        cache_write: mean_price(written, priced_tokens.cache_write + priced_tokens.cache_write_1h, listed.cache_write),
        cached_input: mean_price(read, priced_tokens.cache_read, listed.cached_input),
        output: mean_price(output, priced_tokens.output, listed.output),
    }
}

/// Returns the price per million tokens, or the `listed` price if there are no tokens.
fn mean_price(cost: f64, tokens: u64, listed: f64) -> f64 {
    if tokens > 0 { profile_text::rounded(cost * 1e6 / tokens as f64) } else { listed }
}

/// Describes the time that does not count as work, such as `left out: .. waiting for a person`. Returns `None` if each
/// kind of such time is under a second.
fn left_out_note(sessions: &[LoggedSession]) -> Option<String> {
    let kinds = [
        (total(sessions, |session| session.time.recorded_waits), "waiting for a person"),
        (total(sessions, |session| session.time.assumed_waits), "assumed to be permission prompts or pauses"),
        (total(sessions, |session| session.time.breaks), "in calls or tools that hung or were suspended"),
    ];
    let notable = kinds.iter().filter(|(seconds, _)| *seconds >= 1.0);
    let phrases: Vec<String> = notable.map(|(seconds, what)| format!("{} {what}", Time::from_secs(*seconds))).collect();
    (!phrases.is_empty()).then(|| format!("left out: {}", phrases.join(", and ")))
}

/// Returns notes on what the calibration assumed, estimated or left out.
fn assumption_notes(sessions: &[LoggedSession], recorded: &TaskMeans) -> Vec<String> {
    let count_logs = |has: fn(&&LoggedSession) -> bool| sessions.iter().filter(has).count();
    let mut notes = Vec::new();
    if sessions.len() < fit::ENOUGH_LOGS {
        let few = plural(sessions.len(), "log");
        let enough = fit::ENOUGH_LOGS;
        notes.push(format!("only {few}: pooled with the built-in profile ({enough} logs stand on their own)"));
    }

    if let Some(note) = left_out_note(sessions) {
        notes.push(note);
    }

    let delegated = total(sessions, |session| f64::from(session.subagent_calls)) as usize;
    if delegated > 0 {
        notes.push(format!("the work of subagents ({}) counts as if one agent had done it", plural(delegated, "call")));
    }
    let estimated = count_logs(|session| session.has_estimated_output);
    if estimated > 0 {
        notes.push(format!("output tokens are partly estimated in {}", plural(estimated, "log")));
    }

    let lacking = [
        ("input", count_logs(|session| session.tokens.input() == 0)),
        ("output", count_logs(|session| session.tokens.output == 0)),
    ];
    for (kind, count) in lacking.into_iter().filter(|(_, count)| *count > 0) {
        let source = if count == sessions.len() { "built-in profile" } else { "other logs" };
        notes.push(format!("no {kind} tokens in {}: assumed as in the {source}", plural(count, "log")));
    }
    if recorded.input.is_some() && count_logs(|session| !session.compactions.is_empty()) == 0 {
        notes.push("no log has a compaction: its size and time are assumed".to_owned());
    }
    notes
}
