//! Learns a simple profile from a log of model calls. Each call counts as one attempt at a task. In the log of an
//! application with tools, each request does.
//!
//! All means include the failed attempts, because the simulator gives a failed attempt the same time and tokens as any
//! other. A simulated task, with its retries, then takes as long and costs as much as an answered one did in the log.

mod attempts;
mod log;
mod notes;
mod pool;
mod prices;
mod profile_text;
mod rates;
mod times;

use std::collections::{BTreeMap, BTreeSet};

pub use log::CallLog;
pub use pool::ProfiledPool;
pub use prices::{CallPrices, PriceSource};

use crate::prediction::calibration::calls::attempts::{Attempt, Timeline};
use crate::prediction::calibration::calls::log::Calls;
use crate::prediction::calibration::calls::prices::listed_name;
use crate::problem::{Note, plural};
use crate::scaling::stats::{mean, quantile};
use crate::scenario::{AgentRates, LoggedLoad, is_hosted};

/// The numbers of a simple profile, and what they were learned from.
pub struct CallProfile {
    /// The number of calls, including the failed ones.
    pub calls: usize,
    pub failed_calls: usize,
    /// The number of attempts at a task. They are the calls, or the requests if a task is a request.
    pub attempts: usize,
    pub failed_attempts: usize,
    /// The model of the calls, if the log names exactly one.
    pub model: Option<String>,
    /// The distribution of the times, as a scenario writes it. With a server, they are the times of a call alone.
    pub latency: String,
    pub mean_seconds: f64,
    pub p95_seconds: f64,
    /// The mean time as it was logged, including any waiting for a server.
    pub recorded_mean_seconds: f64,
    /// The mean input tokens of an attempt, if the log has any.
    pub input_tokens: Option<f64>,
    /// The mean output tokens of an attempt, if the log has any.
    pub output_tokens: Option<f64>,
    /// The share of the input that was read from a prompt cache.
    pub cached_share: f64,
    pub prices: Option<CallPrices>,
    pub log: LoggedLoad,
    pub pool: Option<ProfiledPool>,
    /// Set if the profile was learned from recordings of attempts.
    pub rates: Option<AgentRates>,
    pub notes: Vec<Note>,
}

/// What to learn from a [`CallLog`].
#[derive(Clone, Copy)]
pub struct CallOptions<'a> {
    /// Selects the calls of this model, or the requests that call it.
    pub model: Option<&'a str>,
    /// False if no column names the requests, so that a run is a whole file, or a part between long pauses.
    pub identifies_requests: bool,
    /// True if a task is one call, even in an application with tools.
    pub wants_single_calls: bool,
}

/// Why a log gives no profile.
#[derive(Debug, thiserror::Error)]
pub enum UnusableCalls {
    #[error("no call has a duration")]
    NoDurations,
    /// Holds what a task is: a call or a request.
    #[error("every {0} failed, so no task would ever be done")]
    AllFailed(&'static str),
    /// Holds the models that the log does name, with their calls.
    #[error("no call is of this model; the log has {0}")]
    UnknownModel(String),
}

/// The part of a log that a profile is learned from.
#[derive(Default)]
struct Selection<'a> {
    /// The calls, by the name that the log gives their model.
    by_model: BTreeMap<&'a str, Calls>,
    /// The requests that made these calls. It is empty unless a task is a request.
    requests: Vec<Attempt>,
}

impl CallLog {
    /// Learns a profile.
    ///
    /// # Errors
    ///
    /// If no selected call has a duration, or none was answered.
    pub fn learn(&self, options: CallOptions<'_>) -> Result<CallProfile, UnusableCalls> {
        let is_application = options.identifies_requests && self.run_counts.are_all_requests();
        let is_per_request = is_application && self.tool_runs > 0 && !options.wants_single_calls;
        let Selection { by_model, requests } = self.select(options.model, is_per_request);
        if by_model.is_empty() && options.model.is_some() {
            return Err(UnusableCalls::UnknownModel(notes::describe_models(&self.select(None, false).by_model)));
        }

        let mut calls = Calls::default();
        for calls_of_model in by_model.values() {
            calls.add(calls_of_model);
        }
        let mut attempts = match &self.pool {
            Some(pool) => pool.calls.clone(),
            None if is_per_request => requests,
            None => calls.attempts.clone(),
        };
        let recorded_seconds = attempts.iter().filter_map(|attempt| attempt.seconds);
        let mut recorded_mean_seconds =
            mean(recorded_seconds).filter(|mean| *mean > 0.0).ok_or(UnusableCalls::NoDurations)?;
        if attempts.iter().all(|attempt| attempt.has_failed) {
            return Err(UnusableCalls::AllFailed(if is_per_request { "request" } else { "call" }));
        }

        let models: BTreeSet<&str> =
            by_model.keys().copied().filter(|name| !name.is_empty()).map(listed_name).collect();
        let only_model = if models.len() == 1 { models.iter().next().copied() } else { None };
        let calls_per_task = is_per_request.then(|| calls.count() as f64 / attempts.len() as f64);
        let mut log = LoggedLoad { calls_per_task, ..LoggedLoad::default() };
        let mut short_failures =
            notes::on_short_failures(if is_per_request { &attempts } else { &calls.attempts }, log.noun());

        // Requests that each count from their own start may have overlapped in any way.
        let has_one_clock = self.undated_runs <= 1 || !options.identifies_requests;
        if has_one_clock {
            let timeline = Timeline::new(&attempts);
            log.concurrency = timeline.concurrency();
            if short_failures.is_some() {
                log.best_minute = timeline.best_minute();
            }
            let may_share_server = !is_per_request && models.len() <= 1 && !only_model.is_some_and(is_hosted);
            if may_share_server && let Some(server) = timeline.server() {
                timeline.remove_waiting(server, &mut attempts);
                log.server = Some(server);
            }
        }

        let pool = self.adapt_to_pool(options, &mut attempts, &mut log);
        if pool.is_some() && (log.rate_limit.is_some() || log.calls_per_task.is_some()) {
            short_failures = None;
            log.best_minute = None;
            recorded_mean_seconds *= log.calls_per_task.unwrap_or(1.0);
        }

        let mut seconds: Vec<f64> = attempts.iter().filter_map(|attempt| attempt.seconds).collect();
        seconds.sort_by(f64::total_cmp);
        let mean_seconds = mean(seconds.iter().copied()).ok_or(UnusableCalls::NoDurations)?;

        let mut notes = Vec::from_iter(notes::on_small_sample(seconds.len(), log.noun()));
        notes.extend(short_failures);
        if models.len() > 1 && log.calls_per_task.is_none() {
            notes.push(notes::on_mixed_models(&by_model));
        }
        notes.extend(self.left_out_notes(&calls, is_per_request));
        notes.extend(notes::on_untimed(attempts.len() - seconds.len(), log.noun()));
        notes.extend(notes::on_missing_amounts(&calls, &by_model));

        let refusals = pool.map_or(0, |pool| pool.refusals);
        let profile = CallProfile {
            calls: calls.count() + refusals,
            failed_calls: calls.count() - calls.answered() + refusals,
            attempts: attempts.len(),
            failed_attempts: attempts.iter().filter(|attempt| attempt.has_failed).count(),
            model: only_model.map(str::to_owned),
            latency: times::distribution(&seconds, mean_seconds),
            mean_seconds,
            p95_seconds: quantile(&seconds, times::P95),
            recorded_mean_seconds,
            input_tokens: calls.total_tokens(&calls.input).map(|total| total / attempts.len() as f64),
            output_tokens: calls.total_tokens(&calls.output).map(|total| total / attempts.len() as f64),
            cached_share: calls.usage.cache_read as f64 / calls.usage.input().max(1) as f64,
            prices: prices::of_calls(&calls, only_model),
            log,
            pool,
            rates: None,
            notes,
        };
        Ok(profile.with_pool_checked())
    }

    /// If this is the log of a pool, turns its calls into the attempts of the profile, and completes `log`.
    fn adapt_to_pool(
        &self,
        options: CallOptions<'_>,
        attempts: &mut Vec<Attempt>,
        log: &mut LoggedLoad,
    ) -> Option<ProfiledPool> {
        let pool = self.pool.as_ref()?;
        log.rate_limit = pool.limit;
        if let Some(cap) = pool.cap {
            log.server.get_or_insert_default().slots.get_or_insert(cap as u32);
        }
        log.concurrency = Some(pool.summary.workers as u32);

        // A server and a rate limit act on single calls.
        let is_per_task =
            pool.has_chains() && log.server.is_none() && pool.limit.is_none() && !options.wants_single_calls;
        let (adapted, serial_share) = pool.attempts(attempts, is_per_task);
        log.calls_per_task = is_per_task.then(|| attempts.len() as f64 / adapted.len() as f64);
        *attempts = adapted;
        Some(ProfiledPool { serial_share, ..pool.summary })
    }

    /// Returns true if `--model` would leave out none of the answered calls.
    pub fn is_all_of(&self, model: &str) -> bool {
        let answered = |model| self.select(model, false).by_model.values().map(Calls::answered).sum::<usize>();
        answered(Some(model)) == answered(None)
    }

    /// Selects the calls of `model`, or of all models. With `is_per_request`, it selects the whole requests that have
    /// such a call. A name that the log does not have stands for the names with the same entry in the price table, such
    /// as those with a date.
    fn select(&self, model: Option<&str>, is_per_request: bool) -> Selection<'_> {
        let is_exact = model.is_some_and(|model| self.by_models.keys().any(|models| models.contains(model)));
        let is_wanted = |name: &str| {
            model.is_none_or(|model| if is_exact { name == model } else { listed_name(name) == listed_name(model) })
        };

        let mut selection = Selection::default();
        for (models, runs) in &self.by_models {
            let takes_whole_runs = is_per_request && models.iter().any(|name| is_wanted(name));
            if takes_whole_runs {
                selection.requests.extend(&runs.requests);
            }
            for (name, calls) in &runs.by_model {
                if takes_whole_runs || is_wanted(name) {
                    selection.by_model.entry(name).or_default().add(calls);
                }
            }
        }
        selection
    }

    /// Returns notes on the parts of the log that are not among the `used` calls.
    fn left_out_notes(&self, used: &Calls, is_per_request: bool) -> Vec<Note> {
        let mut notes = Vec::new();
        let other_calls = self.calls() - used.count();
        if other_calls > 0 {
            let text = format!("--model leaves out {}", plural(other_calls, "other call"));
            notes.push(Note::new("calls-left-out", text).with_key("--model"));
        }
        if self.tool_runs > 0 && !is_per_request {
            let text = format!("a task is one call, so the profile leaves out {}", plural(self.tool_runs, "tool run"));
            notes.push(Note::new("tools-left-out", text));
        }
        notes
    }
}

impl CallProfile {
    /// Simulates the job of a pool's log with this profile, and warns if the times differ.
    fn with_pool_checked(mut self) -> CallProfile {
        if let Some(mut pool) = self.pool {
            pool.simulated_seconds =
                pool.simulate(self.to_yaml("learned", "a log"), self.attempts - self.failed_attempts);
            self.notes.extend(pool.warning());
            self.pool = Some(pool);
        }
        self
    }

    /// Returns the share of the attempts that failed.
    pub fn error_rate(&self) -> f64 {
        self.rates.as_ref().map_or(self.failed_attempts as f64 / self.attempts as f64, |rates| rates.error_rate.value)
    }
}
