//! Sessions of Google's Agent Development Kit: a document with events of agents. An event with the role `model` ends a
//! model call, and one with a function response ends a tool.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::engine::Time;
use crate::table::json::{at, list, text, tokens};
use crate::table::{Head, ImportContext, SourceFile};
use crate::trace::formats::ADK;
use crate::trace::import::chat::{ChatCall, ChatRun, ChatTool, no_time, time};
use crate::trace::import::reported_usage::{ReportedUsage, sum};
use crate::trace::import::spans::KeyShape;
use crate::trace::import::spans::position::values;
use crate::trace::model::{Quality, Trace, Usage};

pub(super) fn sniff(head: &Head<'_>) -> Option<&'static str> {
    let shape = KeyShape::new(head.start);
    let is_event = shape.has_inner("author") && (shape.has_inner("invocation_id") || shape.has_inner("invocationId"));
    (shape.has("events") && is_event).then_some("events with author and invocation, as in ADK")
}

pub(super) fn read(files: &[SourceFile], context: &mut ImportContext) -> Vec<Trace> {
    files.iter().filter_map(|file| read_session(file, context)).collect()
}

/// Returns the value of a key that a file may spell either in snake case or in camel case.
fn at_snake_or_camel<'a>(value: &'a Value, snake: &str, camel: &str) -> Option<&'a Value> {
    at(value, snake).or_else(|| at(value, camel))
}

fn read_session(file: &SourceFile, context: &mut ImportContext) -> Option<Trace> {
    // A session is one JSON document. If the file has several, the last one is read.
    let mut document = Value::Null;
    values(file, context, |_, value, _| document = value);
    let mut run = ChatRun::new(ADK.name, "ADK", text(&document, "id"), file);
    let events = list(&document, "events");
    // Times at which tools were requested, by their name or id.
    let mut request_times: BTreeMap<String, Time> = BTreeMap::new();
    let mut previous_end: Option<Time> = None;
    for (index, event) in events.iter().enumerate() {
        let Some(now) = time(event, "timestamp") else {
            no_time(file, 0, &format!("events[{index}].timestamp"), context);
            continue;
        };

        let author = text(event, "author").unwrap_or("agent");
        let parts = list(event, "content.parts");
        let responses: Vec<&Value> =
            parts.iter().filter_map(|part| at_snake_or_camel(part, "function_response", "functionResponse")).collect();
        // A partial event is a piece of a stream. The event that completes the stream repeats its content.
        let is_partial = at(event, "partial") == Some(&Value::Bool(true));

        if !responses.is_empty() {
            add_tools(&mut run, author, &responses, &request_times, now);
        } else if author == "user" {
            let words: String = parts.iter().filter_map(|part| text(part, "text")).collect();
            add_prompt(&mut run, now, &words);
        } else if !is_partial && !parts.is_empty() {
            let agent = run.agent(author);
            run.call(agent, now, &model_call(event, previous_end));
            for request in parts.iter().filter_map(|part| at_snake_or_camel(part, "function_call", "functionCall")) {
                request_times.insert(tool_key(request), now);
            }
        }

        if !is_partial {
            previous_end = Some(now);
        }
    }
    run.finish(file, Quality::Recorded, context)
}

/// Adds a tool step for each function response. A tool runs from its request until `now`.
fn add_tools(run: &mut ChatRun, author: &str, responses: &[&Value], request_times: &BTreeMap<String, Time>, now: Time) {
    let agent = run.agent(author);
    for &response in responses {
        let start = request_times.get(&tool_key(response)).copied().unwrap_or(now);
        let name = text(response, "name").unwrap_or("unknown");
        run.tool(agent, (start, now), &ChatTool { id: text(response, "id"), name, ..ChatTool::default() });
    }
}

/// Describes the model call that an event ends.
fn model_call(event: &Value, start: Option<Time>) -> ChatCall<'_> {
    let model = at_snake_or_camel(event, "model_version", "modelVersion").and_then(Value::as_str);
    ChatCall { id: text(event, "id"), model, usage: usage(event), start, ..ChatCall::default() }
}

/// Returns the text that pairs a function call with its response: the id, or else the name.
fn tool_key(call: &Value) -> String {
    text(call, "id").or_else(|| text(call, "name")).unwrap_or_default().to_owned()
}

/// Adds a person's prompt. All agents wait for the prompt together, but the wait is recorded only for the agent whose
/// step ended last.
fn add_prompt(run: &mut ChatRun, now: Time, words: &str) {
    let last = run.builder.steps().iter().max_by_key(|step| step.end).map(|step| step.agent);
    // Before the first step, no agent has been waiting.
    let Some(agent) = last else { return };
    run.prompt(agent, now, words);
}

fn usage(event: &Value) -> Usage {
    let Some(metadata) = at_snake_or_camel(event, "usage_metadata", "usageMetadata") else { return Usage::default() };
    let count = |snake: &str, camel: &str| tokens(metadata, snake).or_else(|| tokens(metadata, camel));
    let usage = Usage {
        input: sum(
            count("prompt_token_count", "promptTokenCount"),
            count("tool_use_prompt_token_count", "toolUsePromptTokenCount"),
        ),
        output: count("candidates_token_count", "candidatesTokenCount"),
        cache_read: count("cached_content_token_count", "cachedContentTokenCount"),
        cache_write: None,
    };

    let reasoning = count("thoughts_token_count", "thoughtsTokenCount");
    let total = count("total_token_count", "totalTokenCount");
    ReportedUsage { usage, reasoning, total, excludes_cache: false, excludes_reasoning: true }.normalize()
}
