//! What the words of an unknown key say about its value.

use super::dialects::SpanField;
use crate::table::name_words::is_listed;
pub(in crate::trace::import) use crate::table::name_words::{has_any, words};

/// Words of keys that mention tokens but hold limits, prices, times or sums.
const NON_COUNT_WORDS: &str = "max min limit limits budget remaining window cost costs price usd per rate \
    ratio speed ms s sec seconds time latency duration first id ids chars avg mean cumulative running saved";

/// Returns the words of a key that counts tokens, from the first dotted part that mentions tokens or usage. For
/// `response.usage.input_tokens` they are `usage`, `input` and `tokens`. Returns `None` for any other key.
fn words_of_count(key: &str) -> Option<Vec<String>> {
    let parts: Vec<Vec<String>> = key.split('.').map(words).collect();
    let token_part = parts.iter().position(|part| has_any(part, "token tokens tok toks usage"))?;

    // In `prompt.tokens`, only the part before `tokens` tells which tokens they are.
    let is_lone_last_word = token_part + 1 == parts.len() && parts[token_part].len() == 1;
    let first_part = if is_lone_last_word { token_part.saturating_sub(1) } else { token_part };

    let words = parts[first_part..].concat();
    (!has_any(&words, NON_COUNT_WORDS)).then_some(words)
}

/// Returns true for a key that counts tokens of any kind.
pub(in crate::trace::import) fn counts_tokens(key: &str) -> bool {
    words_of_count(key).is_some_and(|words| has_any(&words, "token tokens tok toks"))
}

/// Returns true for a key that may count cached tokens, with or without that word.
pub(in crate::trace::import) fn counts_cached_tokens(key: &str) -> bool {
    let words = words(key);
    has_any(&words, "cache cached") && !has_any(&words, NON_COUNT_WORDS) && !has_any(&words, "ttl key size age pct")
}

/// Returns the field of tokens that a key names, such as the input for `llm_tokens_in`.
pub(in crate::trace::import) fn token_field(key: &str) -> Option<SpanField> {
    // These are the names that Ollama uses.
    match key.rsplit('.').next() {
        Some("prompt_eval_count") => return Some(SpanField::Input),
        Some("eval_count") => return Some(SpanField::Output),
        _ => {}
    }

    let words = words_of_count(key)?;
    let has = |list| has_any(&words, list);
    let is_input = has("in input prompt");
    let is_output = has("out output completion candidates generated response reply");
    // These words mark a subset of the tokens that no field stands for, as in `uncached_input_tokens` or
    // `image_tokens`.
    let is_other_category = has("no non miss uncached 5m 1h text image video prediction tool system embedding");

    if is_other_category {
        None
    } else if has("audio") {
        Some(if is_input { SpanField::AudioInput } else { SpanField::AudioOutput })
    } else if has("cache cached") {
        Some(if has("write writes written create created creation") {
            SpanField::CacheWrite
        } else {
            SpanField::CacheRead
        })
    } else if has("reasoning thinking thought thoughts") {
        Some(SpanField::Reasoning)
    } else if has("details") && !has("usage") {
        // A key such as `prompt_tokens_details.other` holds only a part of a count.
        None
    } else if is_input {
        Some(SpanField::Input)
    } else if is_output {
        Some(SpanField::Output)
    } else if has("total") {
        Some(SpanField::Total)
    } else {
        None
    }
}

/// Returns true for a key whose last part names a model, such as `acme.llm_model`.
pub(in crate::trace::import) fn names_model(key: &str) -> bool {
    const ALLOWED_WORDS: &str =
        "model name id llm ai gen used request requested response served actual resolved returned";

    let words = words_of_last_part(key);
    has_any(&words, "model") && words.iter().all(|word| is_listed(word, ALLOWED_WORDS))
}

/// Returns the words after the last dot of a key.
fn words_of_last_part(key: &str) -> Vec<String> {
    words(key.rsplit('.').next().unwrap_or(key))
}

/// Returns true for a key with the whole cost of a call in dollars, such as `spend` or `acme.cost_usd`.
pub(in crate::trace::import) fn names_cost(key: &str) -> bool {
    const COSTS: &str = "cost spend usd";
    const NEUTRAL_WORDS: &str = "total response call llm ai api estimated est calculated price in dollars";
    // These words mark a part of a call's cost, or a sum over many calls.
    const OTHER_COSTS: &str =
        "input output prompt completion cache tool user key team session budget cumulative totals";

    let key = key.strip_suffix(".total").unwrap_or(key);
    let last_words = words_of_last_part(key);
    let has_only_known_words = last_words.iter().all(|word| is_listed(word, COSTS) || is_listed(word, NEUTRAL_WORDS));
    has_any(&last_words, COSTS) && has_only_known_words && !has_any(&words(key), OTHER_COSTS)
}
