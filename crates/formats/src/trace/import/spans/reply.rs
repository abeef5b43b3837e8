//! What a recorded reply says about its call: tokens, the model that answered, and whether it came from a cache.

use serde_json::{Map, Value};

use super::dialects::{REPLY_USAGE_TABLE, SpanField, folded};
use super::facts::SpanAttributes;
use crate::trace::import::usage_details::may_have_details;

/// Rank of a value from a reply, which loses to every attribute.
const RANK: u32 = 3000;

/// Adds the facts of a reply that the attributes lack. The reply can be JSON text.
pub(super) fn read(reply: &Value, facts: &mut SpanAttributes) {
    let has_tokens = facts.tokens(SpanField::Input).is_some_and(|tokens| tokens > 0);
    let lacks_cache = facts.get(SpanField::CacheRead).is_none();

    let adds_facts = reply.as_str().is_none_or(|text| may_add_facts(text, facts, has_tokens, lacks_cache));
    let parsed: Value;
    let reply = match reply.as_str() {
        Some(text) if adds_facts || may_have_details(text) || text.contains("\"msg_") => {
            parsed = serde_json::from_str(text).unwrap_or_default();
            &parsed
        }
        _ => reply,
    };

    if adds_facts {
        read_counts(reply, facts, has_tokens, lacks_cache);
    }
    visit_usage(reply, &mut |response, usage| read_details(response, usage, facts));
}

/// Reads the details of a usage object and the id of its response, unless the object belongs to an earlier call.
fn read_details(response: &JsonObject, usage: &JsonObject, facts: &mut SpanAttributes) {
    let output = usage.iter().find(|(key, _)| REPLY_USAGE_TABLE.field(key) == Some(SpanField::Output));
    let counts = output.and_then(|(_, count)| count.as_u64()).zip(facts.tokens(SpanField::Output));
    if counts.is_some_and(|(in_reply, in_span)| in_reply != u64::from(in_span)) {
        return;
    }

    for (key, value) in response.iter().filter(|(key, _)| is_usage_key(key) || *key == "service_tier") {
        facts.details.read(key, value);
    }
    // LangChain gives a message an id of its own, and keeps the provider's in the metadata.
    let ids = [response.get("id"), response.get("response_metadata").and_then(|metadata| metadata.get("id"))];
    if let Some(id) = ids.into_iter().flatten().find(|id| id.as_str().is_some_and(is_provider_id)) {
        facts.put(SpanField::IdInReply, RANK, id);
    }
}

fn is_provider_id(id: &str) -> bool {
    ["msg_", "chatcmpl-", "resp_"].iter().any(|prefix| id.starts_with(prefix))
}

fn is_usage_key(key: &str) -> bool {
    matches!(&*folded(key), "usage" | "tokenusage" | "usagemetadata")
}

fn read_counts(reply: &Value, facts: &mut SpanAttributes, has_tokens: bool, lacks_cache: bool) {
    let mut has_counted_input = has_tokens;
    visit_usage(reply, &mut |response, usage| {
        // LangChain marks a reply from its cache with a cost of zero.
        if usage.get("total_cost").and_then(Value::as_f64) == Some(0.0) {
            facts.put(SpanField::CacheHit, RANK, &Value::Bool(true));
        }
        if let Some(tier) = usage.get("service_tier").or(response.get("service_tier")) {
            facts.put(SpanField::Tier, RANK, tier);
        }
        if has_tokens && lacks_cache {
            add_cached_tokens(usage, facts);
        }

        // Only the first usage with input tokens is counted.
        if !has_counted_input && usage.keys().any(|key| REPLY_USAGE_TABLE.field(key) == Some(SpanField::Input)) {
            has_counted_input = true;
            replace_tokens(usage, response, facts);
        }
    });
}

/// Returns true if the text of a reply is worth parsing.
fn may_add_facts(text: &str, facts: &SpanAttributes, has_tokens: bool, lacks_cache: bool) -> bool {
    // `sage` matches both `usage` and `Usage`.
    let may_have_tokens = !has_tokens && text.contains("sage");
    let may_have_cached_tokens = lacks_cache && text.contains("cached_");
    let may_mark_cache_hit = text.contains("\"total_cost\"");
    // The tier that answered can differ from the tier that was requested.
    let may_have_tier = facts.get(SpanField::RequestedTier).is_some();
    may_have_tokens || may_have_cached_tokens || may_mark_cache_hit || may_have_tier
}

/// Takes the tokens from the usage of a reply, and the model from the `response` object that contains the usage.
fn replace_tokens(usage: &JsonObject, response: &JsonObject, facts: &mut SpanAttributes) {
    for field in [SpanField::Input, SpanField::Output, SpanField::Total] {
        facts.take(field);
    }
    offer_usage(usage, facts);

    // Anthropic counts cached tokens beside the input.
    if usage.contains_key("cache_read_input_tokens") && usage.contains_key("input_tokens") {
        facts.put(SpanField::Disjoint, RANK, &Value::Bool(true));
    }
    if let Some(model) = ["model_name", "model", "model_version"].iter().find_map(|key| response.get(*key)) {
        facts.put(SpanField::ResponseModel, RANK, model);
    }
}

fn offer_usage(usage: &JsonObject, facts: &mut SpanAttributes) {
    for (key, count) in usage {
        facts.offer(&REPLY_USAGE_TABLE, key, count);
    }
}

/// Adds the cached tokens that only the reply has, if the reply counts the same input as the attributes.
fn add_cached_tokens(usage: &JsonObject, facts: &mut SpanAttributes) {
    let mut reply_facts = SpanAttributes::default();
    offer_usage(usage, &mut reply_facts);

    // With Anthropic's key, the input leaves out the cached tokens, so they are not a part of it.
    let is_same_input = reply_facts.tokens(SpanField::Input) == facts.tokens(SpanField::Input)
        && !usage.contains_key("cache_read_input_tokens");
    if is_same_input && let Some(cached) = reply_facts.get(SpanField::CacheRead) {
        facts.put(SpanField::CacheRead, RANK, cached);
    }
}

type JsonObject = Map<String, Value>;

/// Calls `each(response, usage)` for every object `usage` that counts tokens. `response` is the object that contains
/// it.
fn visit_usage(value: &Value, each: &mut dyn FnMut(&JsonObject, &JsonObject)) {
    match value {
        Value::Array(list) => {
            for item in list {
                visit_usage(item, each);
            }
        }
        Value::Object(map) => {
            for (key, inner) in map {
                match inner.as_object() {
                    Some(usage) if is_usage_key(key) => {
                        each(map, usage);
                    }
                    _ => visit_usage(inner, each),
                }
            }
        }
        _ => {}
    }
}
