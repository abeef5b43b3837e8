//! Some logs have two records for one call: one when the request is sent, and one when the reply arrives. This module
//! tells the two apart by their names, and warns if a log seems to have such pairs that were not merged.

use std::collections::{BTreeMap, BTreeSet};

use super::spans::key_words::{has_any, words};
use crate::table::ImportContext;
use crate::trace::model::Trace;

/// Words that mark the record of a request, separated by spaces.
const SENDING_WORDS: &str =
    "send sent sending request req start started begin pending submitted outbound outgoing out pre before prompt";
/// Words that mark the record of a reply.
const REPLY_WORDS: &str = "reply response resp res receive received recv end ended finish finished complete \
    completed done success succeeded ok result inbound incoming in post after";
/// Words that may occur in the name of either record.
const NEUTRAL_WORDS: &str =
    "llm model chat completion generation inference api call on message ai gen openai anthropic event log";
/// Fewest different combinations of input and output tokens for a warning. With fewer, repeats can be a coincidence.
const MIN_DISTINCT_USAGES: usize = 3;

/// The moment of a call at which a record was written.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum CallPhase {
    Sending,
    Reply,
}

impl CallPhase {
    /// Returns the phase that a name such as `llm.request` or `response_received` stands for. The last word that marks
    /// a phase decides. A name with an unlisted word, such as `draft_reply`, names a role and has no phase.
    pub(super) fn of(name: &str) -> Option<CallPhase> {
        let mut phase = None;
        let words = words(&name.chars().map(full_width_to_ascii).collect::<String>());
        for word in &words {
            let word = std::slice::from_ref(word);
            if has_any(word, SENDING_WORDS) {
                phase = Some(CallPhase::Sending);
            } else if has_any(word, REPLY_WORDS) {
                phase = Some(CallPhase::Reply);
            } else if !has_any(word, NEUTRAL_WORDS) {
                return None;
            }
        }
        // A name such as `llm_call` marks the request.
        phase.or_else(|| has_any(&words, "call").then_some(CallPhase::Sending))
    }
}

/// Returns the ASCII form of a full-width letter.
fn full_width_to_ascii(letter: char) -> char {
    /// Distance in Unicode from an ASCII character to its full-width form.
    const FULL_WIDTH_OFFSET: u32 = 0xfee0;
    match letter {
        '\u{ff01}'..='\u{ff5e}' => char::from_u32(u32::from(letter) - FULL_WIDTH_OFFSET).unwrap_or(letter),
        _ => letter,
    }
}

/// Warns if, within each trace, every combination of input and output tokens occurs exactly twice.
pub(super) fn warn_of_pairs(file: &str, traces: &[Trace], context: &mut ImportContext) {
    let mut distinct = BTreeSet::new();
    for trace in traces {
        let mut counts: BTreeMap<(u32, u32), usize> = BTreeMap::new();
        for tokens in trace.steps.iter().filter_map(|step| step.usage.input.zip(step.usage.output)) {
            *counts.entry(tokens).or_default() += 1;
        }
        if counts.values().any(|&count| count != 2) {
            return;
        }
        distinct.extend(counts.keys().copied());
    }

    if distinct.len() >= MIN_DISTINCT_USAGES {
        context.warn(
            "repeated-tokens",
            format!(
                "{file}: the tokens of every call occur twice; if the log has two records for a call, calls and costs \
             are doubled"
            ),
        );
    }
}
