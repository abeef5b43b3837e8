//! Masks the secrets that a model has repeated in its reply.
//!
//! A stream cuts a text into pieces, and so may cut a key. The pieces of one text have the same *place* in their events:
//! the same keys lead to them, and they belong to the same choice or block.

use std::collections::BTreeMap;

use serde_json::Value;

use super::body::edit_events;
use crate::secrets::Secrets;

/// These hold Base64, which can look like a key by chance, and which a client could not decode with a mask in it.
const BINARY_KEYS: [&str; 2] = ["embedding", "b64_json"];
/// These spell out the reply once more, as tokens or bytes.
const TOKEN_KEYS: [&str; 3] = ["logprobs", "logprobsResult", "token_ids"];
/// The keys that number the choices, blocks and tool calls, whose pieces may alternate in a stream.
const INDEX_KEYS: [&str; 3] = ["index", "output_index", "content_index"];

/// Returns the body without its secrets, or `None` if it has none.
pub(super) fn masked(body: &str, secrets: &Secrets) -> Option<String> {
    let mut texts: BTreeMap<String, String> = BTreeMap::new();
    let mut has_secret = false;
    edit_events(body, &mut |event| {
        for_each_string(event, "", &mut |place, piece| {
            has_secret |= secrets.blanked(piece).is_some();
            texts.entry(place.to_owned()).or_default().push_str(piece);
        });
    });
    if texts.is_empty() {
        return secrets.blanked(body);
    }

    // A blanked text has the length of the original, so it can be cut into the same pieces.
    let blanked: BTreeMap<String, String> =
        texts.into_iter().filter_map(|(place, text)| Some((place, secrets.blanked(&text)?))).collect();
    if !has_secret && blanked.is_empty() {
        return None;
    }
    let mut remaining: BTreeMap<&str, &str> = blanked.iter().map(|(place, text)| (&**place, &**text)).collect();
    Some(edit_events(body, &mut |event| {
        for_each_string(event, "", &mut |place, piece| {
            if let Some(text) = remaining.get_mut(place) {
                let (blanked_piece, rest) = text.split_at(piece.len());
                blanked_piece.clone_into(piece);
                *text = rest;
            }
            // In the joined text, the piece before may have hidden the start of a key.
            if let Some(blanked_piece) = secrets.blanked(piece) {
                *piece = blanked_piece;
            }
        });
        remove_tokens(event);
    }))
}

/// Visits each string with its place. The keys of objects are strings too, and all have the empty place.
fn for_each_string(value: &mut Value, place: &str, visit: &mut dyn FnMut(&str, &mut String)) {
    match value {
        Value::String(text) => visit(place, text),
        Value::Array(items) => {
            for item in items {
                for_each_string(item, place, visit);
            }
        }
        Value::Object(fields) => {
            let indices = INDEX_KEYS.map(|key| fields.get(key).and_then(Value::as_u64).unwrap_or(0));
            for (key, mut field) in std::mem::take(fields) {
                if !BINARY_KEYS.contains(&key.as_str()) {
                    for_each_string(&mut field, &format!("{place}{indices:?}{key}"), visit);
                }
                // The space keeps the keys apart in their joined text.
                let mut key = key + " ";
                visit("", &mut key);
                key.pop();
                fields.insert(key, field);
            }
        }
        _ => {}
    }
}

fn remove_tokens(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(remove_tokens),
        Value::Object(fields) => {
            for (key, field) in fields {
                if !TOKEN_KEYS.contains(&key.as_str()) {
                    remove_tokens(field);
                } else if let Value::Array(tokens) = field {
                    tokens.clear();
                } else {
                    *field = Value::Null;
                }
            }
        }
        _ => {}
    }
}
