//! The *shape* of a request: everything but the prompt that changes the structure, the length or the price of a reply.
//!
//! Files of replies store these hashes, so the outline of a setting must never change.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use super::hash::digest;
use super::mismatch::Difference;

/// These only hold further settings. All keys in this file are in snake case, and camel case is converted.
const CONTAINERS: [&str; 7] =
    ["generation_config", "options", "stream_options", "text", "output_config", "config", "inference_config"];
const TOOL_KEYS: [&str; 3] = ["tools", "functions", "mcp_servers"];
const SCHEMA_KEYS: [&str; 7] = [
    "response_format",
    "format",
    "output_format",
    "response_schema",
    "response_json_schema",
    "guided_json",
    "structured_outputs",
];
const SETTINGS: &[&str] = &[
    "agent",
    "agent_config",
    "anthropic_beta",
    "audio",
    "background",
    "best_of",
    "candidate_count",
    "chat_template_kwargs",
    "context_management",
    "dimensions",
    "echo",
    "effort",
    "embedding_types",
    "enable_search",
    "enable_thinking",
    "encoding_format",
    "fallbacks",
    "function_call",
    "guided_choice",
    "guided_regex",
    "image_config",
    "include",
    "include_reasoning",
    "include_usage",
    "inference_geo",
    "logprobs",
    "max_tool_calls",
    "media_resolution",
    "modalities",
    "models",
    "moderation",
    "n",
    "output_dimension",
    "output_dimensionality",
    "output_dtype",
    "parallel_tool_calls",
    "plugins",
    "prompt_cache_options",
    "prompt_cache_retention",
    "prompt_logprobs",
    "provider",
    "reasoning",
    "reasoning_effort",
    "reasoning_format",
    "response_logprobs",
    "response_mime_type",
    "response_modalities",
    "search_parameters",
    "service_tier",
    "speech_config",
    "speed",
    "stop",
    "stop_sequences",
    "stream",
    "think",
    "thinking",
    "thinking_budget",
    "thinking_config",
    "thinking_level",
    "thinking_summaries",
    "tool_choice",
    "tool_config",
    "top_logprobs",
    "verbosity",
    "web_search_options",
];
/// Of these, only the presence counts, because the value is an id or a text.
const SWITCHES: [&str; 3] = ["cached_content", "compaction", "prediction"];
/// For any other setting, `false` is the same as leaving it out.
const TRUE_BY_DEFAULT: [&str; 3] = ["think", "enable_thinking", "parallel_tool_calls"];
/// These name agents or tools, which are often numbered.
const NUMBERED: [&str; 5] = ["tool_choice", "tool_config", "function_call", "stop", "stop_sequences"];
const CAPS: [&str; 4] = ["max_tokens", "max_completion_tokens", "max_output_tokens", "num_predict"];
/// Within a tool or a format, these hold a JSON schema.
const INNER_SCHEMA_KEYS: [&str; 4] = ["parameters", "parameters_json_schema", "input_schema", "schema"];
/// A key with one of these endings holds prose, a credential, an address or an id.
const IGNORED_ENDINGS: [&str; 14] = [
    "description",
    "title",
    "examples",
    "cache_control",
    "authorization",
    "auth",
    "auth_config",
    "token",
    "key",
    "secret",
    "headers",
    "url",
    "_ids",
    "container",
];
/// The names of the two parts that have a [`Difference`] of their own.
const TOOLS: &str = "tools";
const SCHEMA: &str = "schema";

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize)]
pub(super) struct Shape {
    endpoint: String,
    model: String,
    tool_count: usize,
    /// A salted hash of the tools, of the schema, and of each setting.
    settings: BTreeMap<String, String>,
}

impl Shape {
    pub(super) fn new(salt: &str, endpoint: &str, model: &str, body: &Value) -> Shape {
        let mut outlines: BTreeMap<String, String> = BTreeMap::new();
        let has_names = forced_tool(body).is_none();
        for (key, value) in settings(body) {
            let (name, text) = match key.as_str() {
                key if TOOL_KEYS.contains(&key) => (TOOLS, masked(&outline(value, has_names))),
                key if SCHEMA_KEYS.contains(&key) => (SCHEMA, schema_outline(value)),
                key if SWITCHES.contains(&key) && !value.is_null() => (key, "set".to_owned()),
                key if TRUE_BY_DEFAULT.contains(&key) && value == false => (key, "false".to_owned()),
                key if NUMBERED.contains(&key) => (key, masked(&outline(value, has_names))),
                key if SETTINGS.contains(&key) => (key, outline(value, true)),
                _ => continue,
            };
            outlines.entry(name.to_owned()).or_default().push_str(&text);
        }

        // A program may move its breakpoints from turn to turn.
        let caches = objects(body).into_iter().filter_map(|fields| fields.get("cache_control"));
        let caches: BTreeSet<String> = caches.map(|cache| outline(cache, false)).collect();
        outlines.insert("cache_control".to_owned(), caches.into_iter().collect());

        outlines.retain(|_, text| !text.is_empty());
        let hashes = outlines.into_iter().map(|(name, text)| (name, format!("{:016x}", digest(&[salt, &text]))));
        Shape {
            endpoint: endpoint.to_owned(),
            model: model.to_owned(),
            tool_count: tool_names(body).len(),
            settings: hashes.collect(),
        }
    }

    pub(super) fn differences_from(&self, recorded: &Shape) -> Vec<Difference> {
        let mut differences = Vec::new();
        if self.endpoint != recorded.endpoint {
            // The settings of another API cannot be compared.
            return vec![Difference::Endpoint { recorded: recorded.endpoint.clone() }];
        }
        if self.model != recorded.model {
            differences.push(Difference::Model { recorded: Some(recorded.model.clone()) });
        }

        let names: BTreeSet<&String> = self.settings.keys().chain(recorded.settings.keys()).collect();
        for name in names.into_iter().filter(|&name| self.settings.get(name) != recorded.settings.get(name)) {
            differences.push(match name.as_str() {
                TOOLS if self.tool_count != recorded.tool_count => {
                    Difference::ToolCount { recorded: recorded.tool_count, now: self.tool_count }
                }
                TOOLS => Difference::Tools,
                SCHEMA => Difference::Schema,
                _ => Difference::Setting(name.clone()),
            });
        }
        differences
    }
}

/// Returns the most tokens that a reply may have. It is not a part of the shape, because it matters only once a reply
/// reaches it.
pub(super) fn cap(body: &Value) -> Option<u32> {
    let caps = settings(body).into_iter().filter(|(key, _)| CAPS.contains(&key.as_str()));
    caps.filter_map(|(_, cap)| u32::try_from(cap.as_u64()?).ok()).min()
}

/// Returns the definitions of the tools and of the reply's schema.
pub(super) fn definitions(body: &Value) -> Vec<&Value> {
    let is_definition = |key: &str| TOOL_KEYS.contains(&key) || SCHEMA_KEYS.contains(&key);
    settings(body).into_iter().filter(|(key, _)| is_definition(key)).map(|(_, value)| value).collect()
}

/// Returns the name of each tool, or the type of one that the provider has built in.
pub(super) fn tool_names(body: &Value) -> Vec<&str> {
    let mut names = Vec::new();
    for tool in TOOL_KEYS.iter().filter_map(|&key| body[key].as_array()).flatten() {
        // Gemini lists its functions within one tool.
        let declarations = tool["functionDeclarations"].as_array().or(tool["function_declarations"].as_array());
        for tool in declarations.map_or(std::slice::from_ref(tool), Vec::as_slice) {
            let name = [&tool["name"], &tool["function"]["name"], &tool["type"]].into_iter().find_map(Value::as_str);
            names.push(name.unwrap_or_default());
        }
    }
    names
}

/// Returns the name of the request's only tool, if the request forces a call of it by that name.
pub(super) fn forced_tool(body: &Value) -> Option<&str> {
    let [tool] = tool_names(body)[..] else { return None };
    let choices = [&body["tool_choice"], &body["tool_choice"]["function"], &body["function_call"]];
    choices.iter().any(|choice| choice["name"] == tool).then_some(tool)
}

/// Returns the keys of a request and of its containers.
fn settings(body: &Value) -> Vec<(String, &Value)> {
    let mut found = Vec::new();
    for (key, value) in body.as_object().into_iter().flatten() {
        let key = snake_case(key);
        if CONTAINERS.contains(&key.as_str()) {
            found.extend(settings(value));
        } else {
            found.push((key, value));
        }
    }
    found
}

fn snake_case(key: &str) -> String {
    let mut converted = String::with_capacity(key.len());
    for letter in key.chars() {
        if letter.is_ascii_uppercase() {
            converted.push('_');
        }
        converted.push(letter.to_ascii_lowercase());
    }
    converted
}

/// Replaces each number by `#`.
pub(super) fn masked(text: &str) -> String {
    let mut masked = String::with_capacity(text.len());
    for letter in text.chars() {
        if !letter.is_ascii_digit() {
            masked.push(letter);
        } else if !masked.ends_with('#') {
            masked.push('#');
        }
    }
    masked
}

/// Returns all objects in a value, at any depth.
pub(super) fn objects(value: &Value) -> Vec<&Map<String, Value>> {
    let mut found = Vec::new();
    let mut pending = vec![value];
    while let Some(value) = pending.pop() {
        match value {
            Value::Array(items) => pending.extend(items),
            Value::Object(fields) => {
                found.push(fields);
                pending.extend(fields.values());
            }
            _ => {}
        }
    }
    found
}

/// The name of a schema is that of a class, which no reply contains.
fn schema_outline(format: &Value) -> String {
    let is_bare_schema = format.get("properties").or(format.get("items")).is_some();
    if is_bare_schema { fields(format) } else { outline(format, false) }
}

/// Returns the values of a setting as text, in which the order of a list does not matter. It is empty for a default.
fn outline(value: &Value, has_names: bool) -> String {
    let mut parts = Vec::new();
    match value {
        Value::Null | Value::Bool(false) => return String::new(),
        Value::Array(items) if items.is_empty() => return String::new(),
        Value::Array(items) => parts.extend(items.iter().map(|item| outline(item, has_names))),
        Value::Object(settings) => {
            for (key, inner) in settings {
                let key = snake_case(key);
                if IGNORED_ENDINGS.iter().any(|ending| key.ends_with(ending)) || (key == "name" && !has_names) {
                    continue;
                }
                let text =
                    if INNER_SCHEMA_KEYS.contains(&key.as_str()) { fields(inner) } else { outline(inner, has_names) };
                if !text.is_empty() {
                    parts.push(format!("{key}={text}"));
                }
            }
        }
        _ => return value.to_string(),
    }
    parts.sort_by_cached_key(|part| (masked(part), part.clone()));
    format!("({})", parts.join(","))
}

/// Returns the names and the types of a schema's fields, at any depth.
fn fields(schema: &Value) -> String {
    let properties = objects(schema).into_iter().filter_map(|object| object.get("properties")?.as_object());
    let described = properties.flatten().map(|(name, rule)| format!("{}:{}", masked(name), rule["type"]));
    let mut described: Vec<String> = described.collect();
    described.sort();
    format!("{}({})", schema["type"], described.join(","))
}
