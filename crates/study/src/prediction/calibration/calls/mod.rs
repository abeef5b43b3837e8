//! Learns a simple profile from a log of model calls, in which each call counts as one attempt at a task.
//!
//! All means include the failed calls, because the simulator gives a failed attempt the same time and tokens as any
//! other. A simulated task, with its retries, then takes as long and costs as much as an answered call did in the log.

mod log;
mod profile_text;
mod times;

pub use log::CallLog;

use crate::engine::{OrderBy, SortedSet, number};
use crate::prediction::calibration::calls::log::Calls;
use crate::problem::{Note, first_few, one_line, plural};
use crate::scaling::stats::{mean, quantile};
use crate::scenario::PriceFile;
use crate::team::prices::{BilledTokens, Prices};

/// Fewer calls than this say little about the spread of times or the share of failures.
const FEW_CALLS: usize = 30;
/// Failed calls are much shorter than the others if they take less than this share of their mean time.
const SHORT_FAILURE_SHARE: f64 = 0.5;
/// The mean of fewer failed calls than this is often low by chance, so it must be below [`VERY_SHORT_FAILURE_SHARE`].
const FEW_FAILURES: usize = 5;
const VERY_SHORT_FAILURE_SHARE: f64 = 0.2;
/// A profile names its model, instead of stating prices, if the list prices give the log's bill to within this share.
const PRICE_TOLERANCE: f64 = 0.01;
const TOKENS_PER_PRICE: f64 = 1e6;
/// The most models that a message lists.
const MOST_NAMED_MODELS: usize = 5;

/// The numbers of a simple profile, and what they were learned from.
#[doc(hidden)]
pub struct CallProfile {
    /// The number of calls, including the failed ones.
    pub calls: usize,
    pub failed_calls: usize,
    /// The model of the calls, if the log names exactly one.
    pub model: Option<String>,
    /// The distribution of the times, as a scenario writes it.
    pub latency: String,
    pub mean_seconds: f64,
    pub p95_seconds: f64,
    /// The mean input tokens of a call, if the log has any.
    pub input_tokens: Option<f64>,
    /// The mean output tokens of a call, if the log has any.
    pub output_tokens: Option<f64>,
    /// The share of the input that was read from a prompt cache.
    pub cached_share: f64,
    pub prices: Option<CallPrices>,
    pub notes: Vec<Note>,
}

/// The prices in a [`CallProfile`].
#[doc(hidden)]
pub struct CallPrices {
    pub per_million: Prices,
    /// The entry of the built-in table that has these prices. `None` if they are means over differently priced calls.
    pub listed_as: Option<String>,
}

/// Why a log gives no profile.
#[derive(Debug, thiserror::Error)]
#[doc(hidden)]
pub enum UnusableCalls {
    #[error("no call has a duration")]
    NoDurations,
    #[error("every call failed, so no task would ever be done")]
    AllFailed,
    /// Holds the models that the log does name, with their calls.
    #[error("no call is of this model; the log has {0}")]
    UnknownModel(String),
}

impl CallLog {
    /// Learns a profile from all calls, or only from those of `model`.
    ///
    /// # Errors
    ///
    /// If no such call has a duration, or none was answered.
    pub fn learn(&self, model: Option<&str>) -> Result<CallProfile, UnusableCalls> {
        let selected = self.select(model);
        if selected.is_empty() && model.is_some() {
            return Err(UnusableCalls::UnknownModel(describe_models(&self.select(None))));
        }

        let mut calls = Calls::default();
        for (_, calls_of_model) in &selected {
            calls.add(calls_of_model);
        }
        let mut seconds = [&calls.answered_seconds[..], &calls.failed_seconds[..]].concat();
        seconds.sort_by(f64::total_cmp);
        let Some(mean_seconds) = mean(seconds.iter().copied()).filter(|mean| *mean > 0.0) else {
            return Err(UnusableCalls::NoDurations);
        };
        if calls.failed == calls.count {
            return Err(UnusableCalls::AllFailed);
        }

        let named_models = selected.iter().map(|(name, _)| *name).filter(|name| !name.is_empty());
        let models: SortedSet<&str> = named_models.map(listed_name).collect();
        let only_model = if models.len() == 1 { models.iter().next().copied() } else { None };

        let mut notes = sample_warnings(&calls);
        if models.len() > 1 {
            let models = describe_models(&selected);
            let text = format!("the profile mixes several models: {models}; --model NAME selects one");
            notes.push(Note::warning("mixed-models", text).with_key("--model"));
        }
        notes.extend(self.left_out_notes(&calls));
        notes.extend(missing_value_notes(&calls, &selected));

        Ok(CallProfile {
            calls: calls.count,
            failed_calls: calls.failed,
            model: only_model.map(str::to_owned),
            latency: times::distribution(&seconds, mean_seconds),
            mean_seconds,
            p95_seconds: quantile(&seconds, times::P95),
            input_tokens: calls.mean_tokens(&calls.input),
            output_tokens: calls.mean_tokens(&calls.output),
            cached_share: calls.usage.cache_read as f64 / calls.usage.input().max(1) as f64,
            prices: prices(&calls, only_model),
            notes,
        })
    }

    /// Returns the calls of `model`, or of all models, by the name that the log gives them. A name that the log does
    /// not have selects the names with the same entry in the price table, such as those with a date.
    fn select(&self, model: Option<&str>) -> Vec<(&str, &Calls)> {
        let mut selected: Vec<(&str, &Calls)> =
            self.by_model.iter().map(|(name, calls)| (name.as_str(), calls)).collect();
        let Some(wanted) = model else { return selected };

        if self.by_model.contains_key(wanted) {
            selected.retain(|(name, _)| *name == wanted);
        } else {
            selected.retain(|(name, _)| listed_name(name) == listed_name(wanted));
        }
        selected
    }

    /// Returns notes on the parts of the log that are not among the `used` calls.
    fn left_out_notes(&self, used: &Calls) -> Vec<Note> {
        let mut notes = Vec::new();
        let other_calls = self.calls() - used.count;
        if other_calls > 0 {
            let text = format!("--model leaves out {}", plural(other_calls, "other call"));
            notes.push(Note::new("calls-left-out", text).with_key("--model"));
        }
        if self.tool_runs > 0 {
            let text = format!("a task is one call, so the profile leaves out {}", plural(self.tool_runs, "tool run"));
            notes.push(Note::new("tools-left-out", text));
        }
        notes
    }
}

impl CallProfile {
    /// Returns the share of the calls that failed.
    pub fn error_rate(&self) -> f64 {
        self.failed_calls as f64 / self.calls as f64
    }
}

/// Returns the name of a model in the built-in price table, or else the name as it is.
fn listed_name(model: &str) -> &str {
    PriceFile::built_in().find(model).map_or(model, |found| found.name)
}

/// Lists models with their numbers of calls, the most frequent first.
fn describe_models(models: &[(&str, &Calls)]) -> String {
    let mut models = models.to_vec();
    models.order_by(|(_, one), (_, other)| other.count.cmp(&one.count));

    let described = models.iter().map(|(name, calls)| {
        let calls = plural(calls.count, "call");
        if name.is_empty() { format!("{calls} without a model") } else { format!("{calls} of {}", one_line(name)) }
    });
    first_few(described, MOST_NAMED_MODELS).join(", ")
}

/// Returns the warnings on a sample that is small, or whose failed calls are unlike the others.
fn sample_warnings(calls: &Calls) -> Vec<Note> {
    let mut warnings = Vec::new();
    let timed_calls = calls.timed();
    if timed_calls < FEW_CALLS {
        let text = format!(
            "the times come from only {}; with fewer than {FEW_CALLS}, slow calls and failures are easily missed",
            plural(timed_calls, "call")
        );
        warnings.push(Note::warning("few-calls", text));
    }

    let is_few = calls.failed_seconds.len() < FEW_FAILURES;
    let short_share = if is_few { VERY_SHORT_FAILURE_SHARE } else { SHORT_FAILURE_SHARE };
    if let Some(failed) = mean(calls.failed_seconds.iter().copied())
        && let Some(answered) = mean(calls.answered_seconds.iter().copied())
        && failed < short_share * answered
    {
        let text = format!(
            "failed calls are much shorter than the others ({} against {} on average), and the profile mixes both \
             times. If a rate limit refused them, more agents will fail more often; describe it with rate_limits",
            number::seconds(failed),
            number::seconds(answered)
        );
        warnings.push(Note::warning("short-failures", text));
    }
    warnings
}

/// Returns notes on the times, tokens and prices that the log lacks.
fn missing_value_notes(calls: &Calls, models: &[(&str, &Calls)]) -> Vec<Note> {
    let mut notes = Vec::new();
    let untimed_calls = calls.count - calls.timed();
    if untimed_calls > 0 {
        let text = format!("the times leave out {} without a duration", plural(untimed_calls, "call"));
        notes.push(Note::new("untimed-calls", text));
    }

    let answered_calls = calls.count - calls.failed;
    let lacks_tokens = calls.input.counted_calls == 0 && calls.output.counted_calls == 0;
    if lacks_tokens {
        notes.push(Note::new("missing-tokens", "the log has no tokens, so the profile has neither tokens nor prices"));
        return notes;
    }
    for (kind, tally) in [("input", &calls.input), ("output", &calls.output)] {
        if tally.counted_calls == 0 {
            let text = format!("the log has no {kind} tokens, so a sweep uses the default, and its cost will be off");
            notes.push(Note::warning("missing-tokens", text));
        } else if tally.counted_calls < answered_calls {
            let uncounted = plural(answered_calls - tally.counted_calls, "answered call");
            let text = format!("the mean of the others stands in for {uncounted} without {kind} tokens");
            notes.push(Note::new("missing-tokens", text));
        }
    }

    if calls.unpriced > 0 {
        let unpriced: Vec<(&str, &Calls)> = models.iter().copied().filter(|(_, calls)| calls.unpriced > 0).collect();
        let text = format!(
            "no price is known for {}; to get costs, add prices: {{ input: X, output: Y }} to the profile, in dollars \
             per million tokens",
            describe_models(&unpriced)
        );
        notes.push(Note::new("prices", text));
    }
    notes
}

/// Returns the prices at which the calls cost what they did at list prices, or `None` if an answered call has no price.
fn prices(calls: &Calls, model: Option<&str>) -> Option<CallPrices> {
    if calls.unpriced > 0 || calls.bill.cost() <= 0.0 {
        return None;
    }

    // A simple profile writes nothing to a cache, so those tokens count as ordinary input.
    let tokens = BilledTokens { cache_write: 0, ..calls.priced_usage.billed() };
    if let Some(model) = model
        && let Some(listed) = PriceFile::built_in().of(model)
        && (listed.cost(tokens) / calls.bill.cost() - 1.0).abs() <= PRICE_TOLERANCE
    {
        return Some(CallPrices { per_million: listed, listed_as: Some(model.to_owned()) });
    }

    let [input_cost, write_cost, cached_cost, output_cost] = calls.bill.parts;
    let input = mean_price(input_cost + write_cost, tokens.input - tokens.cached_input);
    let per_million = Prices {
        input,
        cache_write: input,
        cached_input: if tokens.cached_input > 0 { mean_price(cached_cost, tokens.cached_input) } else { input },
        output: mean_price(output_cost, tokens.output),
    };
    Some(CallPrices { per_million, listed_as: None })
}

fn mean_price(cost: f64, tokens: u64) -> f64 {
    times::rounded(TOKENS_PER_PRICE * cost / tokens.max(1) as f64)
}
