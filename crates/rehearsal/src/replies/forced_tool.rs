//! Frameworks ask for a structured reply by forcing a call of one tool, which they name after the user's class. Like
//! the name of a schema, that name is not a part of the step, so a recorded reply must take the request's.

use serde_json::Value;

use super::shape;

/// A call of a tool has one of these beside its name.
const ARGUMENT_KEYS: [&str; 3] = ["arguments", "input", "args"];

/// Gives each call of a tool in an event the name of the tool that the request forces, if it forces one.
pub(super) fn rename_calls(event: &mut Value, request: &Value) {
    if let Some(name) = shape::forced_tool(request) {
        rename(event, name);
    }
}

fn rename(value: &mut Value, name: &str) {
    match value {
        Value::Array(items) => {
            for item in items {
                rename(item, name);
            }
        }
        Value::Object(fields) => {
            let is_call = ARGUMENT_KEYS.iter().any(|&key| fields.contains_key(key));
            for (key, inner) in fields {
                if key == "name" && is_call && inner.as_str().is_some_and(|old| !old.is_empty()) {
                    *inner = name.into();
                } else if !ARGUMENT_KEYS.contains(&key.as_str()) {
                    rename(inner, name);
                }
            }
        }
        _ => {}
    }
}
