//! The notes on a log that is small, mixed or incomplete.

use std::collections::BTreeMap;

use crate::engine::number;
use crate::prediction::calibration::calls::attempts::{Attempt, durations};
use crate::prediction::calibration::calls::log::Calls;
use crate::problem::{Note, first_few, one_line, plural};
use crate::scaling::stats::mean;

/// Fewer calls than this say little about the spread of times or the share of failures.
const FEW_CALLS: usize = 30;
/// Failed calls are much shorter than the others if they take less than this share of their mean time.
const SHORT_FAILURE_SHARE: f64 = 0.5;
/// The mean of fewer failed calls than this is often low by chance, so it must be below [`VERY_SHORT_FAILURE_SHARE`].
const FEW_FAILURES: usize = 5;
const VERY_SHORT_FAILURE_SHARE: f64 = 0.2;
/// The most models that a message lists.
const MOST_NAMED_MODELS: usize = 5;

/// Lists models with their numbers of calls, the most frequent first.
pub(super) fn describe_models<'a>(models: impl IntoIterator<Item = (&'a &'a str, &'a Calls)>) -> String {
    let mut models: Vec<(&str, usize)> = models.into_iter().map(|(name, calls)| (*name, calls.count())).collect();
    models.sort_by(|(_, one), (_, other)| other.cmp(one));

    let described = models.iter().map(|&(name, count)| {
        let calls = plural(count, "call");
        if name.is_empty() { format!("{calls} without a model") } else { format!("{calls} of {}", one_line(name)) }
    });
    first_few(described, MOST_NAMED_MODELS).join(", ")
}

/// Returns the warning on a small sample. `noun` is what an attempt is: a call or a request.
pub(super) fn on_small_sample(timed: usize, noun: &str) -> Option<Note> {
    if timed >= FEW_CALLS {
        return None;
    }
    let text = format!(
        "the times come from only {}; with fewer than {FEW_CALLS}, slow {noun}s and failures are easily missed",
        plural(timed, noun)
    );
    Some(Note::warning("few-calls", text))
}

/// Returns the warning on failures that are much shorter than the other attempts, as refusals are.
pub(super) fn on_short_failures(attempts: &[Attempt], noun: &str) -> Option<Note> {
    let failed_seconds = durations(attempts, true);
    let short_share = if failed_seconds.len() < FEW_FAILURES { VERY_SHORT_FAILURE_SHARE } else { SHORT_FAILURE_SHARE };
    let failed = mean(failed_seconds)?;
    let answered = mean(durations(attempts, false))?;
    if failed >= short_share * answered {
        return None;
    }

    let text = format!(
        "failed {noun}s are much shorter than the others ({} against {} on average), and the profile mixes both \
         times. If a rate limit refused them, more agents will fail more often; describe it with rate_limits",
        number::seconds(failed),
        number::seconds(answered)
    );
    Some(Note::warning("short-failures", text))
}

/// Returns the note on the attempts without a duration, if there are any.
pub(super) fn on_untimed(untimed: usize, noun: &str) -> Option<Note> {
    let text = format!("the times leave out {} without a duration", plural(untimed, noun));
    (untimed > 0).then(|| Note::new("untimed-calls", text))
}

/// Returns notes on the tokens and prices that the log lacks. `calls` is the sum over `models`.
pub(super) fn on_missing_amounts(calls: &Calls, models: &BTreeMap<&str, Calls>) -> Vec<Note> {
    let mut notes = Vec::new();
    let answered_calls = calls.answered();
    let lacks_tokens = calls.input.counted_calls == 0 && calls.output.counted_calls == 0;
    if lacks_tokens {
        notes.push(Note::new(
            "missing-tokens",
            "the log has no input or output tokens, so the profile has neither tokens nor prices",
        ));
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
        let text = format!(
            "no price is known for {}; to get costs, add prices: {{ input: X, output: Y }} to the profile, in dollars \
             per million tokens",
            describe_models(models.iter().filter(|(_, calls)| calls.unpriced > 0))
        );
        notes.push(Note::new("prices", text));
    }
    notes
}

pub(super) fn on_mixed_models(models: &BTreeMap<&str, Calls>) -> Note {
    let text = format!("the profile mixes several models: {}; --model NAME selects one", describe_models(models));
    Note::warning("mixed-models", text).with_key("--model")
}
