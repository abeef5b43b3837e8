//! Cuts, truncates or empties a recorded reply. The keys in its events show which API it belongs to.

use serde_json::{Value, json};

use crate::replies::body::edit_events;
use crate::replies::pace::{Piece, event_ends};

/// The keys of a reply's text, and of a tool's arguments as text.
const TEXT_KEYS: [&str; 6] = ["content", "text", "delta", "response", "arguments", "partial_json"];
/// The keys of a tool's arguments as an object.
const ARGUMENT_KEYS: [&str; 3] = ["input", "args", "arguments"];
/// Reasoning, and lists of tokens.
const SKIPPED_KEYS: [&str; 2] = ["summary", "logprobs"];
/// The last event of a stream of the Responses API, and its replacement.
const COMPLETED: &str = "response.completed";
const INCOMPLETE: &str = "response.incomplete";

/// The words with which each API says why a reply has ended early.
struct StopReasons {
    chat: &'static str,
    responses: &'static str,
    anthropic: &'static str,
    google: &'static str,
    ollama: &'static str,
}

const TOO_LONG: StopReasons = StopReasons {
    chat: "length",
    responses: "max_output_tokens",
    anthropic: "max_tokens",
    google: "MAX_TOKENS",
    ollama: "length",
};
/// Ollama has no filter.
const FILTERED: StopReasons = StopReasons {
    chat: "content_filter",
    responses: "content_filter",
    anthropic: "refusal",
    google: "SAFETY",
    ollama: "stop",
};

/// Returns what the model has written, including the arguments of tools.
pub(super) fn text(pieces: &[Piece]) -> String {
    new_text(&pieces.iter().map(|piece| piece.text.as_str()).collect::<String>())
}

/// Returns the events of a stream up to half of its text. The last piece of text is never among them.
pub(super) fn first_half(pieces: &[Piece]) -> Vec<Piece> {
    let mut events = events(pieces, true);
    let lengths: Vec<usize> = events.iter().map(|event| new_text(&event.text).len()).collect();
    let half = lengths.iter().sum::<usize>() / 2;

    let mut sent = 0;
    let middle = lengths.iter().position(|length| {
        sent += length;
        sent > half
    });
    let middle = middle.unwrap_or(events.len() / 2);
    events.truncate(middle + 1);
    // The stream ends when this event would have come.
    if let Some(last) = events.last_mut() {
        last.text.clear();
    }
    joined(events)
}

pub(super) fn truncated(pieces: &[Piece], is_stream: bool) -> Vec<Piece> {
    let half = text(pieces).chars().count() / 2;
    let mut allowance = half;
    rewritten(events(pieces, is_stream), &mut |event| {
        if repeats_text(event) {
            shorten(event, &mut half.clone());
        } else {
            shorten(event, &mut allowance);
        }
        set_stop_reason(event, &TOO_LONG);
        true
    })
}

pub(super) fn emptied(pieces: &[Piece], is_stream: bool) -> Vec<Piece> {
    rewritten(events(pieces, is_stream), &mut |event| {
        set_stop_reason(event, &FILTERED);
        remove_output(event);
        !is_only_output(event)
    })
}

/// Returns a piece for each event. A reply that is not streamed is one event.
fn events(pieces: &[Piece], is_stream: bool) -> Vec<Piece> {
    if !is_stream {
        let at_s = pieces.last().map_or(0.0, |piece| piece.at_s);
        return vec![Piece { at_s, text: pieces.iter().map(|piece| piece.text.as_str()).collect() }];
    }

    let mut events = Vec::new();
    for piece in pieces {
        let mut start = 0;
        for end in event_ends(&piece.text) {
            events.push(Piece { at_s: piece.at_s, text: piece.text[start..end].to_owned() });
            start = end;
        }
    }
    events
}

/// Joins the events of one instant.
fn joined(events: Vec<Piece>) -> Vec<Piece> {
    let mut pieces: Vec<Piece> = Vec::new();
    for event in events {
        match pieces.last_mut() {
            Some(last) if last.at_s >= event.at_s => last.text.push_str(&event.text),
            _ => pieces.push(event),
        }
    }
    pieces
}

/// Edits each event, and leaves it out if `edit` returns false.
fn rewritten(mut events: Vec<Piece>, edit: &mut dyn FnMut(&mut Value) -> bool) -> Vec<Piece> {
    for event in &mut events {
        let mut is_kept = true;
        let mut is_renamed = false;
        let text = edit_events(&event.text, &mut |value| {
            is_renamed = value["type"] == COMPLETED;
            // Gemini may send a list of events as one document, which stays if its last event does.
            is_kept = edit(value);
        });
        event.text = match (is_kept, is_renamed) {
            (false, _) => String::new(),
            // A server-sent event also has its name on a line of its own.
            (true, true) => text.replacen(COMPLETED, INCOMPLETE, 1),
            (true, false) => text,
        };
    }
    joined(events)
}

fn event_name(event: &Value) -> &str {
    event["type"].as_str().or(event["event_type"].as_str()).unwrap_or_default()
}

/// Streams of the Responses API and of Gemini's interactions send text in deltas, and repeat it in other events.
fn repeats_text(event: &Value) -> bool {
    let name = event_name(event);
    name.rsplit_once('.').is_some_and(|(subject, action)| action != "delta" || subject.contains("reasoning"))
}

/// Returns the text in the events of a body, without repetitions. The pieces are parts of words.
fn new_text(body: &str) -> String {
    let mut text = String::new();
    edit_events(body, &mut |event| {
        if !repeats_text(event) {
            visit_texts("", event, &mut |part| match part {
                Value::String(piece) => text.push_str(piece),
                _ if part.as_object().is_some_and(serde_json::Map::is_empty) => {}
                _ => text.push_str(&part.to_string()),
            });
        }
    });
    text
}

/// Visits each piece of text, and each object of arguments.
fn visit_texts(key: &str, value: &mut Value, visit: &mut dyn FnMut(&mut Value)) {
    match value {
        Value::String(_) if TEXT_KEYS.contains(&key) => visit(value),
        Value::Object(_) if ARGUMENT_KEYS.contains(&key) => visit(value),
        Value::Object(fields) => {
            for (key, inner) in fields.iter_mut().filter(|(key, _)| !SKIPPED_KEYS.contains(&key.as_str())) {
                visit_texts(key, inner, visit);
            }
        }
        Value::Array(items) => {
            for item in items {
                visit_texts("", item, visit);
            }
        }
        _ => {}
    }
}

/// Keeps at most `allowance` characters, and subtracts them from it. An object of arguments is kept whole or emptied.
fn shorten(event: &mut Value, allowance: &mut usize) {
    visit_texts("", event, &mut |part| {
        let length = if let Value::String(text) = part {
            *text = text.chars().take(*allowance).collect();
            text.chars().count()
        } else {
            part.to_string().chars().count()
        };
        if length > *allowance {
            *part = json!({});
        }
        *allowance = allowance.saturating_sub(length);
    });
}

fn items<'a>(event: &'a mut Value, key: &str) -> impl Iterator<Item = &'a mut Value> {
    event.get_mut(key).and_then(Value::as_array_mut).into_iter().flatten()
}

/// Replaces a value, unless it is missing or null.
fn replace(part: &mut Value, pointer: &str, new: impl Into<Value>) {
    if let Some(old) = part.pointer_mut(pointer).filter(|old| !old.is_null()) {
        *old = new.into();
    }
}

fn remove(part: &mut Value, pointer: &str, key: &str) {
    if let Some(fields) = part.pointer_mut(pointer).and_then(Value::as_object_mut) {
        fields.remove(key);
    }
}

fn set_stop_reason(event: &mut Value, reasons: &StopReasons) {
    for choice in items(event, "choices") {
        replace(choice, "/finish_reason", reasons.chat);
    }
    for candidate in items(event, "candidates") {
        replace(candidate, "/finishReason", reasons.google);
    }
    replace(event, "/stop_reason", reasons.anthropic);
    replace(event, "/delta/stop_reason", reasons.anthropic);
    if event["done"] == true {
        event["done_reason"] = reasons.ollama.into();
    }

    match event_name(event) {
        COMPLETED => {
            event["type"] = INCOMPLETE.into();
            mark_incomplete(&mut event["response"], reasons);
        }
        "interaction.completed" => replace(event, "/interaction/status", "incomplete"),
        "" if event["output"].is_array() => mark_incomplete(event, reasons),
        "" if event["steps"].is_array() || event["outputs"].is_array() => event["status"] = "incomplete".into(),
        _ => {}
    }
}

fn mark_incomplete(response: &mut Value, reasons: &StopReasons) {
    let Some(fields) = response.as_object_mut() else { return };
    fields.insert("status".to_owned(), "incomplete".into());
    fields.insert("incomplete_details".to_owned(), json!({ "reason": reasons.responses }));
    if let Some(last) = items(response, "output").last() {
        replace(last, "/status", "incomplete");
    }
}

fn remove_output(event: &mut Value) {
    for choice in items(event, "choices") {
        replace(choice, "/text", "");
        replace(choice, "/message/content", Value::Null);
        remove(choice, "/delta", "content");
        for part in ["/message", "/delta"] {
            remove(choice, part, "tool_calls");
            remove(choice, part, "function_call");
        }
    }
    for candidate in items(event, "candidates") {
        remove(candidate, "", "content");
    }

    // The lists of Anthropic, of the Responses API, and of Gemini's interactions.
    for list in ["/content", "/output", "/response/output", "/steps", "/outputs", "/interaction/steps"] {
        replace(event, list, json!([]));
    }
    // Ollama.
    if event["response"].is_string() {
        event["response"] = "".into();
    }
    if event["message"]["content"].is_string() {
        event["message"]["content"] = "".into();
        remove(event, "/message", "tool_calls");
    }
}

/// Returns true for an event that a stream without output would not have.
fn is_only_output(event: &Value) -> bool {
    let name = event_name(event);
    if let Some(action) = name.strip_prefix("response.") {
        return !["created", "queued", "in_progress", "incomplete"].contains(&action);
    }
    let is_unfinished_candidate = event["candidates"].get(0).is_some_and(|first| first["finishReason"].is_null());
    is_unfinished_candidate || ["content_block_", "step.", "content."].iter().any(|start| name.starts_with(start))
}
