//! Importer for the tasks of Cline, a coding agent that runs in an editor. The file `ui_messages.json` lists the
//! messages that Cline's chat panel shows.
//!
//! A *request* is an `api_req_started` message. It stands for one model call and holds the token counts. The messages
//! after a request, up to the first tool or question, are the model's answer.

use serde_json::Value;

use crate::engine::Time;
use crate::table::commas::is_digits;
use crate::table::json::{text, tokens};
use crate::table::{Head, ImportContext, SourceFile};
use crate::team::AgentId;
use crate::trace::formats::CLINE;
use crate::trace::import::chat::{ChatCall, ChatRun, ChatTool, no_time, time};
use crate::trace::import::copies::count_once;
use crate::trace::import::importer::{first_number, mark};
use crate::trace::import::reported_usage::ReportedUsage;
use crate::trace::import::spans::KeyShape;
use crate::trace::import::spans::position::values;
use crate::trace::model::{Quality, Trace, Usage};

pub(super) fn sniff(head: &Head<'_>) -> Option<&'static str> {
    let shape = KeyShape::new(head.start);
    (shape.has_all(&["ts", "type"]) && shape.has_any(&["say", "ask"]))
        .then_some("messages of type say or ask, as in Cline")
}

/// Kinds of messages that say nothing about calls, tools or waits.
const IRRELEVANT: &str = "task_progress command_output checkpoint_created checkpoint_saved resume_task \
    resume_completed_task api_req_finished mcp_server_request_started mcp_server_response browser_action_launch \
    browser_action_result error diff_error info user_feedback_diff shell_integration_warning mistake_limit_reached";

/// Returns the mark by which copies of a task are grouped: a hash of the time of the first message.
pub(super) fn marks(head: &Head<'_>) -> Vec<u64> {
    first_number(head.start, "ts").map(|ts| mark("task", ts)).into_iter().collect()
}

pub(super) fn read(files: &[SourceFile], context: &mut ImportContext) -> Vec<Trace> {
    let traces = files.iter().filter_map(|file| read_task(file, context));
    // The logs do not record forks, so no run has a fork time.
    count_once(traces.map(|trace| (trace, None)).collect(), context)
}

/// A request whose answer is in progress.
#[derive(Clone, Copy)]
struct Request<'a> {
    message: &'a Value,
    /// Time of the latest part of the answer, or of the request itself if no part has arrived.
    end: Time,
}

fn read_task(file: &SourceFile, context: &mut ImportContext) -> Option<Trace> {
    // The file is normally one JSON array, but a sequence of single messages is accepted too.
    let mut messages = Vec::new();
    values(file, context, |_, value, _| match value {
        Value::Array(list) => messages.extend(list),
        other => messages.push(other),
    });

    let mut run = ChatRun::new(CLINE.name, "Cline", folder_name(&file.path), file);
    let agent = run.agent("main");
    let mut request: Option<Request<'_>> = None;
    for (index, message) in messages.iter().enumerate() {
        let Some(now) = time(message, "ts") else {
            no_time(file, 0, &format!("[{index}].ts"), context);
            continue;
        };

        let is_first = index == 0;
        let kind = match text(message, "say").or_else(|| text(message, "ask")).unwrap_or_default() {
            // Roo Code writes the task as plain text.
            "text" if is_first => "task",
            kind => kind,
        };
        match kind {
            "task" | "user_feedback" => {
                finish_request(&mut run, agent, request.take());
                run.prompt(agent, now, text(message, "text").unwrap_or_default());
            }
            "api_req_started" => {
                finish_request(&mut run, agent, request.take());
                request = Some(Request { message, end: now });
            }
            "text" | "reasoning" => extend_answer(request.as_mut(), now),
            "completion_result" | "followup" | "plan_mode_respond" => {
                extend_answer(request.as_mut(), now);
                finish_request(&mut run, agent, request.take());
            }
            "tool" | "command" | "use_mcp_server" | "browser_action" => {
                extend_answer(request.as_mut(), now);
                finish_request(&mut run, agent, request.take());
                // A tool lasts until the next message.
                let next_time = messages[index + 1..].iter().find_map(|next| time(next, "ts"));
                let end = next_time.unwrap_or(now).max(now);
                add_tool(&mut run, agent, (now, end), message, kind);
            }
            "error_retry" | "api_req_retried" | "api_req_failed" | "api_req_retry_delayed" => match request.take() {
                Some(failed) => add_failed_request(&mut run, agent, &failed, now),
                None => run.failed(agent, now, "api_error"),
            },
            "condense_context" => {
                finish_request(&mut run, agent, request.take());
                run.compacted(agent, (now, now));
            }
            _ => run.drift.skip(kind, &payload(message), IRRELEVANT),
        }
    }

    finish_request(&mut run, agent, request);
    run.finish(file, Quality::Inferred, context)
}

/// Records that a part of the answer arrived, if a request is in progress.
fn extend_answer(request: Option<&mut Request<'_>>, now: Time) {
    if let Some(request) = request {
        request.end = now.max(request.end);
    }
}

/// Parses the `text` of a message, which holds JSON for requests and tools. Returns null for other text.
fn payload(message: &Value) -> Value {
    text(message, "text").and_then(|text| serde_json::from_str(text).ok()).unwrap_or_default()
}

/// Returns the payload of a request and its token counts.
fn parse_request(message: &Value) -> (Value, Usage) {
    let details = payload(message);
    let count = |key: &str| tokens(&details, key);
    let usage = Usage {
        input: count("tokensIn"),
        output: count("tokensOut"),
        cache_read: count("cacheReads"),
        cache_write: count("cacheWrites"),
    };

    // Roo Code's `tokensIn` includes the cached tokens, and Cline's does not. Only Roo Code writes `apiProtocol`.
    let excludes_cache = details.get("apiProtocol").is_none();
    (details, ReportedUsage { usage, excludes_cache, ..ReportedUsage::default() }.normalize())
}

/// Adds the model call of a request. A cancelled request without input tokens becomes a failed call.
fn finish_request(run: &mut ChatRun, agent: AgentId, request: Option<Request<'_>>) {
    let Some(Request { message, end }) = request else { return };
    let (details, usage) = parse_request(message);
    if usage.input.is_none() && details.get("cancelReason").is_some() {
        return run.failed(agent, end, text(&details, "cancelReason").unwrap_or("api_error"));
    }
    let model = text(message, "modelInfo.modelId");
    // Any part of an answer would have moved the end beyond the time of the request.
    let is_empty = time(message, "ts") == Some(end);
    run.call(agent, end, &ChatCall { model, usage, is_empty, ..ChatCall::default() });
}

/// Adds a request that failed. If it used input tokens, it remains a model call, whose answer is marked as lost.
fn add_failed_request(run: &mut ChatRun, agent: AgentId, request: &Request<'_>, now: Time) {
    let (_, usage) = parse_request(request.message);
    if usage.input.is_none_or(|tokens| tokens == 0) {
        return run.failed(agent, now, "api_error");
    }
    let model = text(request.message, "modelInfo.modelId");
    run.call(agent, now, &ChatCall { model, usage, is_lost: true, ..ChatCall::default() });
}

fn add_tool(run: &mut ChatRun, agent: AgentId, times: (Time, Time), message: &Value, kind: &str) {
    let details = payload(message);
    let name = text(&details, "tool").or_else(|| text(&details, "toolName")).unwrap_or(kind);
    let file = text(&details, "path");
    let facts = ChatTool {
        name,
        reads: if name == "readFile" { file } else { None },
        writes: if matches!(name, "editedExistingFile" | "newFileCreated" | "appliedDiff") { file } else { None },
        ..ChatTool::default()
    };
    run.tool(agent, times, &facts);
}

/// Returns the name of the folder of a task, which is its id, if the file has its usual name.
fn folder_name(path: &str) -> Option<&str> {
    let (folder, name) = path.rsplit_once(['/', '\\'])?;
    let id = folder.rsplit(['/', '\\']).next()?;
    (is_digits(id) && name.starts_with("ui_messages")).then_some(id)
}
