//! Gives a reused reply new ids. A provider never repeats one, and frameworks merge the messages that share an id.
//!
//! `call_abc` becomes `call_abcReuse17` in the answer to call 17. A request that quotes it is read with `call_abc`, so it
//! still shows which recorded reply it continues.

use serde_json::Value;

use super::body::REPLY_KEYS;

/// The keys of the ids of a reply, of its items and of its tool calls, and those that refer to them.
const ID_KEYS: [&str; 10] = [
    "id",
    "responseId",
    "response_id",
    "interaction_id",
    "item_id",
    "call_id",
    "tool_call_id",
    "tool_use_id",
    "tool_id",
    "approval_request_id",
];
/// The ids under these keys are arguments that the model wrote, or name something that outlives the reply.
const FOREIGN_KEYS: [&str; 9] =
    ["input", "args", "arguments", "result", "results", "citations", "annotations", "container", "conversation"];
const MARKER: &str = "Reuse";

/// Replaces the ids in an event of the answer to the call with this number.
pub(super) fn renew(value: &mut Value, call: usize) {
    match value {
        Value::Array(items) => {
            for item in items {
                renew(item, call);
            }
        }
        Value::Object(fields) => {
            for (key, field) in fields {
                match field {
                    Value::String(id) if !id.is_empty() && ID_KEYS.contains(&key.as_str()) => {
                        *id = format!("{id}{MARKER}{call}");
                    }
                    _ if FOREIGN_KEYS.contains(&key.as_str()) => {}
                    _ => renew(field, call),
                }
            }
        }
        _ => {}
    }
}

/// Gives the ids in a request their recorded form.
pub(super) fn restore(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(restore),
        Value::Object(fields) => {
            for (key, field) in fields {
                if let Value::String(id) = field
                    && (key == "id" || key.ends_with("_id"))
                    && let Some(recorded) =
                        id.trim_end_matches(|letter: char| letter.is_ascii_digit()).strip_suffix(MARKER)
                {
                    *id = recorded.to_owned();
                }
                restore(field);
            }
        }
        _ => {}
    }
}

/// Returns the id of the whole reply, if this event states it.
pub(super) fn reply_id(event: &Value) -> Option<&str> {
    REPLY_KEYS.iter().find_map(|key| event[key]["id"].as_str()).or_else(|| event["id"].as_str())
}
