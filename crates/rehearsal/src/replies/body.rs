//! Edits the body of a reply, which is one JSON document, server-sent events, or JSON lines.

use serde_json::{Value, json};

use super::errors;
use super::lenient::Document;
use crate::calls::{Usage, UsageReader};

/// The keys under which an API repeats the request. Most belong to OpenAI's Responses API. Ollama's `context` and
/// vLLM's `prompt_` keys hold the tokens of the prompt.
const ECHOED_KEYS: [&str; 17] = [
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
    "environment",
    "response_format",
    "labels",
    "webhook_config",
];
/// The keys under which an event of a stream holds the whole reply.
pub(super) const REPLY_KEYS: [&str; 2] = ["response", "interaction"];
/// The places of the token counts in an event, as JSON pointers. Ollama has them at the top.
pub(super) const USAGE_PLACES: [&str; 7] =
    ["/usage", "/message/usage", "/response/usage", "/interaction/usage", "/x_groq/usage", "/usageMetadata", ""];

/// Returns a body in which `edit` has changed each event. The text of an unchanged event stays as it is.
pub(super) fn edit_events(body: &str, edit: &mut dyn FnMut(&mut Value)) -> String {
    if let Some(edited) = edit_document(body, edit) {
        return edited;
    }

    let mut edited = String::with_capacity(body.len());
    let mut lines = body.split_inclusive('\n').peekable();
    while let Some(line) = lines.next() {
        let content = data(line);
        if !content.starts_with('{') {
            edited.push_str(line);
            continue;
        }

        let event = edit_document(content, edit).or_else(|| {
            // The data of a server-sent event may have several lines.
            let mut joined = content.to_owned();
            while let Some(more) = lines.next_if(|line| line.starts_with("data:")) {
                joined.push_str(data(more));
            }
            edit_document(&joined, edit)
        });
        // An event that was cut off is left out, because it cannot be searched for the request's text.
        if let Some(event) = event {
            edited.push_str(&line.replacen(content, &event, 1));
        }
    }
    edited
}

fn data(line: &str) -> &str {
    line.strip_prefix("data:").unwrap_or(line).trim()
}

/// Keeps the space around the document, with which some servers hold a connection open.
fn edit_document(text: &str, edit: &mut dyn FnMut(&mut Value)) -> Option<String> {
    let mut document = Document::parse(text.trim())?;
    let original = document.value.clone();
    match &mut document.value {
        Value::Array(events) => events.iter_mut().for_each(edit),
        event => edit(event),
    }
    Some(if document.value == original { text.to_owned() } else { text.replacen(text.trim(), &document.to_text(), 1) })
}

/// Returns a reply without what it repeats of its request, and its token counts.
pub(super) fn without_echo(body: &str, read_usage: UsageReader) -> (String, Usage) {
    let mut usage = Usage::default();
    let body = edit_events(body, &mut |event| {
        // The fields of an event such as `response.custom_tool_call_input.done` are the model's output.
        let is_named_event = event["type"].as_str().is_some_and(|name| name.contains('.'));
        if !is_named_event {
            blank_echo(event);
        }
        blank_found_tools(event);
        errors::blank_messages(event);
        for key in REPLY_KEYS {
            if let Some(reply) = event.get_mut(key) {
                blank_echo(reply);
                blank_found_tools(reply);
                errors::blank_messages(reply);
            }
        }
        add_usage(event, &mut usage, read_usage);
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
}

/// The items of a tool search repeat the definitions of the request's tools, with their addresses and credentials.
fn blank_found_tools(part: &mut Value) {
    let items = match part.get_mut("output") {
        Some(Value::Array(items)) => items.as_mut_slice(),
        _ => part.get_mut("item").map_or_default(std::slice::from_mut),
    };
    for item in
        items.iter_mut().filter(|item| item["type"] == "tool_search_output" || item["type"] == "additional_tools")
    {
        item["tools"] = json!([]);
    }
}

/// Removes the prompt that a completion repeats under `echo`, from the start of each text.
pub(super) fn without_prompt(body: &str, prompts: &[&str]) -> String {
    edit_events(body, &mut |event| {
        for choice in event.get_mut("choices").and_then(Value::as_array_mut).into_iter().flatten() {
            let text = choice["text"].as_str().unwrap_or_default();
            if let Some(own) = prompts.iter().find_map(|prompt| text.strip_prefix(prompt)) {
                choice["text"] = own.into();
                // These list the tokens of the prompt too.
                choice["logprobs"] = Value::Null;
            }
        }
    })
}

/// Returns the token counts of a reply.
pub(super) fn usage(body: &str, read_usage: UsageReader) -> Usage {
    let mut usage = Usage::default();
    edit_events(body, &mut |event| add_usage(event, &mut usage, read_usage));
    usage
}

/// Returns the first text that `find` finds in an event.
pub(super) fn first_of(body: &str, find: fn(&Value) -> Option<&str>) -> Option<String> {
    let mut documents = std::iter::once(body).chain(body.lines().map(data)).filter_map(Document::parse);
    documents.find_map(|document| find(&document.value).map(str::to_owned))
}

/// The counts in a stream are running totals, so the largest is kept.
fn add_usage(event: &Value, total: &mut Usage, read_usage: UsageReader) {
    let places = USAGE_PLACES.iter().filter(|place| !place.is_empty() || event.get("eval_count").is_some());
    if let Some(counts) = places.filter_map(|place| event.pointer(place)).find(|counts| counts.is_object()) {
        let (usage, _) = read_usage(counts, event["model"].as_str().unwrap_or_default());
        total.input = total.input.max(usage.input);
        total.output = total.output.max(usage.output);
        total.cache_read = total.cache_read.max(usage.cache_read);
        total.cache_write = total.cache_write.max(usage.cache_write);
    }
}

/// A program may cut its batches differently in each run.
pub(super) fn repeat_embeddings(event: &mut Value, batch: usize) {
    let key = if event.pointer("/data/0/embedding").is_some() { "data" } else { "embeddings" };
    let Some(vectors) = event.get_mut(key).and_then(Value::as_array_mut) else { return };

    *vectors = vectors.iter().cycle().take(batch).cloned().collect();
    for (position, vector) in vectors.iter_mut().enumerate() {
        if let Some(index) = vector.get_mut("index") {
            *index = position.into();
        }
    }
}
