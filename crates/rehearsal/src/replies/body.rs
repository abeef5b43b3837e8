//! Edits the body of a reply, which is one JSON document, server-sent events, or JSON lines.

use serde_json::{Value, json};

use crate::trace::import::response_usage;
use crate::trace::model::Usage;

/// The keys under which an API repeats the request. Most belong to OpenAI's Responses API. Ollama's `context` and
/// vLLM's `prompt_` keys hold the tokens of the prompt.
const ECHOED_KEYS: [&str; 13] = [
    "instructions",
    "system_instruction",
    "input",
    "tools",
    "metadata",
    "prompt",
    "user",
    "safety_identifier",
    "prompt_cache_key",
    "context",
    "prompt_token_ids",
    "prompt_logprobs",
    "texts",
];
/// The places of the token counts in an event, as JSON pointers. Ollama has them at the top.
const USAGE_PLACES: [&str; 7] =
    ["/usage", "/message/usage", "/response/usage", "/interaction/usage", "/x_groq/usage", "/usageMetadata", ""];
/// The counts of the prompt that a total includes.
const PROMPT_COUNTS: [&str; 5] =
    ["prompt_tokens", "input_tokens", "total_input_tokens", "promptTokenCount", "prompt_eval_count"];
const CACHE_COUNTS: [&str; 12] = [
    "cached_tokens",
    "cache_write_tokens",
    "cache_read_input_tokens",
    "cache_creation_input_tokens",
    "ephemeral_5m_input_tokens",
    "ephemeral_1h_input_tokens",
    "ttl_30m_tokens",
    "ttl_12h_tokens",
    "total_cached_tokens",
    "cachedContentTokenCount",
    "prompt_cache_hit_tokens",
    "prompt_cache_miss_tokens",
];
const TOTAL_COUNTS: [&str; 2] = ["total_tokens", "totalTokenCount"];
/// A longer code of an error may be a message.
const MAX_CODE_BYTES: usize = 40;

/// Returns a body in which `edit` has changed each event. The text of an unchanged event stays as it is.
pub(super) fn edit_events(body: &str, edit: &mut dyn FnMut(&mut Value)) -> String {
    if let Some(edited) = edit_document(body, edit) {
        return edited;
    }

    let mut edited = String::with_capacity(body.len());
    for line in body.split_inclusive('\n') {
        let content = line.strip_prefix("data:").unwrap_or(line).trim();
        if !content.starts_with('{') {
            edited.push_str(line);
        } else if let Some(event) = edit_document(content, edit) {
            edited.push_str(&line.replacen(content, &event, 1));
        }
        // An event that was cut off is left out, because it cannot be searched for the request's text.
    }
    edited
}

fn edit_document(text: &str, edit: &mut dyn FnMut(&mut Value)) -> Option<String> {
    let original: Value = serde_json::from_str(text).ok()?;
    let mut edited = original.clone();
    match &mut edited {
        Value::Array(events) => events.iter_mut().for_each(edit),
        event => edit(event),
    }
    Some(if edited == original { text.to_owned() } else { edited.to_string() })
}

/// Returns a reply without what it repeats of its request, and its token counts.
pub(super) fn without_echo(body: &str) -> (String, Usage) {
    let mut usage = Usage::default();
    let body = edit_events(body, &mut |event| {
        blank_echo(event);
        for key in ["response", "interaction"] {
            if let Some(reply) = event.get_mut(key) {
                blank_echo(reply);
            }
        }
        add_usage(event, &mut usage);
    });
    (body, usage)
}

fn blank_echo(part: &mut Value) {
    for key in ECHOED_KEYS {
        if let Some(value) = part.get_mut(key) {
            // Strict clients need these two to keep their types.
            *value = match key {
                "tools" => json!([]),
                "metadata" => json!({}),
                _ => Value::Null,
            };
        }
    }
    if let Some(format) = part.pointer_mut("/text/format").filter(|format| format.get("schema").is_some()) {
        *format = json!({ "type": "json_schema", "name": "reply", "schema": {} });
    }
    if let Some(choice) = part.get_mut("tool_choice").filter(|choice| choice.is_object()) {
        *choice = json!("required");
    }
    if let Some(error) = part.get_mut("error").filter(|error| has_content(error)) {
        *error = without_message(error);
    }
    if part["type"] == "error" && part["message"].is_string() {
        part["message"] = without_message(part)["message"].take();
    }
}

/// Some servers send an empty `error` with a successful reply.
fn has_content(error: &Value) -> bool {
    match error {
        Value::Object(fields) => !fields.is_empty(),
        Value::Array(items) => !items.is_empty(),
        Value::String(text) => !text.is_empty(),
        _ => false,
    }
}

/// The counts in a stream are running totals, so the largest is kept.
fn add_usage(event: &Value, total: &mut Usage) {
    let places = USAGE_PLACES.iter().filter(|place| !place.is_empty() || event.get("eval_count").is_some());
    if let Some(counts) = places.filter_map(|place| event.pointer(place)).find(|counts| counts.is_object()) {
        let (usage, _) = response_usage(counts, event["model"].as_str().unwrap_or_default());
        total.input = total.input.max(usage.input);
        total.output = total.output.max(usage.output);
        total.cache_read = total.cache_read.max(usage.cache_read);
    }
}

/// Returns the body to keep for a reply with the status of an error.
pub(super) fn failure(body: &str) -> String {
    let reply: Value = serde_json::from_str(body).unwrap_or_default();
    json!({ "error": without_message(&reply["error"]) }).to_string()
}

/// Keeps only the codes of an error, because its message may quote the request or the key.
fn without_message(error: &Value) -> Value {
    let mut kept = json!({ "message": "This call failed when it was recorded." });
    for key in ["type", "code", "status"] {
        if error[key].is_number() || error[key].as_str().is_some_and(is_code) {
            kept[key] = error[key].clone();
        }
    }
    kept
}

fn is_code(text: &str) -> bool {
    text.len() <= MAX_CODE_BYTES && text.bytes().all(|byte| byte.is_ascii_alphabetic() || byte == b'_')
}

/// Multiplies the input tokens of a reply by `scale`, and repeats its embeddings until there are `batch`.
pub(super) fn fitted(body: &str, scale: f64, batch: usize) -> String {
    edit_events(body, &mut |event| {
        for place in USAGE_PLACES {
            if let Some(counts) = event.pointer_mut(place) {
                let has_details = !place.is_empty();
                scale_counts(counts, scale, has_details);
            }
        }
        repeat_embeddings(event, batch);
    })
}

fn scale_counts(counts: &mut Value, scale: f64, has_details: bool) {
    let Some(counts) = counts.as_object_mut() else { return };
    let mut added = 0.0;
    for (key, value) in counts.iter_mut() {
        let is_prompt = PROMPT_COUNTS.contains(&key.as_str());
        if let Some(count) = value.as_f64().filter(|_| is_prompt || CACHE_COUNTS.contains(&key.as_str())) {
            let scaled = (count * scale).round();
            *value = (scaled as u64).into();
            if is_prompt {
                added = scaled - count;
            }
        } else if has_details {
            scale_counts(value, scale, has_details);
        }
    }

    for key in TOTAL_COUNTS {
        if let Some(total) = counts.get(key).and_then(Value::as_f64) {
            counts.insert(key.to_owned(), ((total + added) as u64).into());
        }
    }
}

/// A program may cut its batches differently in each run.
fn repeat_embeddings(event: &mut Value, batch: usize) {
    let key = if event.pointer("/data/0/embedding").is_some() { "data" } else { "embeddings" };
    let Some(vectors) = event.get_mut(key).and_then(Value::as_array_mut) else { return };

    *vectors = vectors.iter().cycle().take(batch).cloned().collect();
    for (position, vector) in vectors.iter_mut().enumerate() {
        if let Some(index) = vector.get_mut("index") {
            *index = position.into();
        }
    }
}
