//! Sessions of pi, which `OpenClaw` also writes: JSON lines with messages. A message of the assistant has its start,
//! its duration and its tokens.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::engine::Time;
use crate::table::json::{at, lines, number, text, tokens};
use crate::table::{Head, ImportContext, SourceFile};
use crate::team::AgentId;
use crate::trace::formats::PI;
use crate::trace::import::chat::{ChatCall, ChatRun, ChatTool, no_time, time};
use crate::trace::import::copies::count_once;
use crate::trace::import::importer::{mark, values};
use crate::trace::import::spans::KeyShape;
use crate::trace::model::{Quality, Trace, Usage};

pub(super) fn sniff(head: &Head<'_>) -> Option<&'static str> {
    let shape = KeyShape::new(head.start);
    let is_header = shape.has_all(&["type", "id", "timestamp", "cwd"]) && !shape.has_any(&["sessionId", "payload"]);
    let is_message = shape.has_all(&["type", "id", "parentId", "timestamp", "message"]) && shape.has_inner("role");
    (is_header || is_message).then_some("entries with id and parentId, as in pi")
}

/// Types of entries and roles of messages that say nothing about calls, tools or waits.
const IRRELEVANT: &str = "session session_info model_change thinking_level_change label branch_summary custom \
    custom_message system bashExecution";

/// Returns the mark by which related files are grouped: a hash of the time of the first entry after the header, which
/// forks and copies keep.
pub(super) fn marks(head: &Head<'_>) -> Vec<u64> {
    values(head.start, "timestamp").nth(1).map(|at| mark("entry", at)).into_iter().collect()
}

pub(super) fn read(files: &[SourceFile], context: &mut ImportContext) -> Vec<Trace> {
    count_once(files.iter().filter_map(|file| read_session(file, context)).collect(), context)
}

/// Returns the trace of a session, and its creation time if it is a fork.
fn read_session(file: &SourceFile, context: &mut ImportContext) -> Option<(Trace, Option<Time>)> {
    let mut run = ChatRun::new(PI.name, "pi", None, file);
    let agent = run.agent("main");
    let mut reader = SessionReader { run, agent, tool_paths: BTreeMap::new(), last_call_end: None, forked_at: None };

    lines(file, context, |line, entry, context| {
        let is_message = text(&entry, "type") == Some("message");
        let message = if is_message { at(&entry, "message") } else { None };
        let Some(message) = message else {
            reader.add_other_entry(&entry);
            return;
        };

        match time(&entry, "timestamp").or_else(|| time(message, "timestamp")) {
            Some(now) => reader.add_message(&entry, message, now),
            None => no_time(file, line, "timestamp", context),
        }
    });

    let trace = reader.run.finish(file, Quality::Recorded, context)?;
    Some((trace, reader.forked_at))
}

/// The state of a session while its entries are read.
struct SessionReader {
    run: ChatRun,
    /// The only agent of the session.
    agent: AgentId,
    /// The path that each requested tool names, by the id of the tool.
    tool_paths: BTreeMap<String, String>,
    /// The end of the latest call, at which the tools that it requested start.
    last_call_end: Option<Time>,
    /// The time at which the session was created, if it is a fork.
    forked_at: Option<Time>,
}

impl SessionReader {
    /// Adds an entry without a message, such as the header of the session or a compaction.
    fn add_other_entry(&mut self, entry: &Value) {
        let kind = text(entry, "type").unwrap_or_default();
        let now = time(entry, "timestamp");

        if kind == "session"
            && let Some(id) = text(entry, "id")
        {
            self.run.builder.header().trace = crate::trace::import::naming::name(id);
            let is_fork = at(entry, "parentSession").is_some() || at(entry, "branchedFrom").is_some();
            self.forked_at = if is_fork { now } else { None };
        }

        if kind == "compaction"
            && let Some(now) = now
        {
            self.run.compacted(self.agent, (now, now));
        } else {
            self.run.drift.skip(kind, entry, IRRELEVANT);
        }
    }

    /// Adds the message of an entry that was written at `now`.
    fn add_message(&mut self, entry: &Value, message: &Value, now: Time) {
        match text(message, "role") {
            Some("user") => {
                let prompt = message.get("content").map_or_default(Value::to_string);
                self.run.prompt(self.agent, now, &prompt);
            }
            Some("assistant") => self.add_answer(entry, message, now),
            Some("toolResult") => {
                let start = self.last_call_end.unwrap_or(now);
                self.run.tool(self.agent, (start, now), &chat_tool(message, &self.tool_paths));
            }
            role => self.run.drift.skip(role.unwrap_or_default(), message, IRRELEVANT),
        }
    }

    /// Adds a message of the assistant as a call, or as a failure if it is an error that used no tokens.
    fn add_answer(&mut self, entry: &Value, message: &Value, end: Time) {
        remember_files(message, &mut self.tool_paths);
        self.last_call_end = Some(end);

        let usage = usage(message);
        let has_no_tokens = usage.input.unwrap_or(0) == 0 && usage.output.unwrap_or(0) == 0;
        if text(message, "stopReason") == Some("error") && has_no_tokens {
            self.run.failed(self.agent, end, "api_error");
        } else {
            self.run.call(self.agent, end, &chat_call(entry, message, usage, end));
        }
    }
}

/// Converts a message of the assistant that ended at `end`.
fn chat_call<'a>(entry: &'a Value, message: &'a Value, usage: Usage, end: Time) -> ChatCall<'a> {
    let start = time(message, "timestamp").filter(|start| *start < end);
    ChatCall {
        id: text(message, "responseId").or_else(|| text(entry, "id")),
        model: text(message, "model"),
        usage,
        finish: text(message, "stopReason"),
        first_chunk: millis(message, "ttft"),
        start: start.or_else(|| Some(end - millis(message, "duration")?)),
        is_lost: false,
        is_empty: message["content"].as_array().is_some_and(Vec::is_empty),
        cache_write_1h: tokens(message, "usage.cacheWrite1h").unwrap_or(0),
        ..ChatCall::default()
    }
}

fn millis(message: &Value, key: &str) -> Option<Time> {
    number(message, key).map(|millis| Time::from_us_f64(millis * 1000.0))
}

/// Converts the result of a tool. `files` has the path that each requested tool names, by the tool's id.
fn chat_tool<'a>(message: &'a Value, files: &'a BTreeMap<String, String>) -> ChatTool<'a> {
    let id = text(message, "toolCallId");
    let name = text(message, "toolName").unwrap_or("unknown");
    let path = id.and_then(|id| files.get(id)).map(String::as_str);
    ChatTool {
        id,
        name,
        error: (at(message, "isError") == Some(&Value::Bool(true))).then_some("tool_error"),
        reads: if name == "read" { path } else { None },
        writes: if matches!(name, "write" | "edit") { path } else { None },
        is_question: false,
    }
}

/// Remembers the files of the tools that a message requests.
fn remember_files(message: &Value, files: &mut BTreeMap<String, String>) {
    for part in at(message, "content").and_then(Value::as_array).into_iter().flatten() {
        if let (Some(id), Some(path)) = (text(part, "id"), text(part, "arguments.path")) {
            files.insert(id.to_owned(), path.to_owned());
        }
    }
}

fn usage(message: &Value) -> Usage {
    let count = |key: &str| tokens(message, &format!("usage.{key}"));
    Usage::beside_cache(count("input"), count("cacheRead"), count("cacheWrite"), count("output"))
}
