//! Records of a rollout, which is Codex's log of one thread, reduced to what the importer uses.

use serde_json::Value;

use crate::engine::Time;
use crate::table::json::{at, list, number, text, tokens};
use crate::trace::import::codex::tool::{self, ToolArguments, ToolOutput};
use crate::trace::import::drift::Drift;
use crate::trace::import::session::{fingerprint, identifier, path, runs_tests};
use crate::trace::quota_sample::QuotaSample;

/// Response items, events and completed items that repeat other records or say nothing about calls, tools or waits.
const IRRELEVANT: &str = "additional_tools ghost_snapshot compaction compaction_summary context_compaction context_compacted \
    agent_reasoning_raw_content collab_agent_interaction_end collab_close_end collab_resume_end collab_waiting_end \
    dynamic_tool_call_request dynamic_tool_call_response entered_review_mode exited_review_mode guardian_assessment \
    image_generation_end item_started exec_command_begin patch_apply_begin thread_goal_updated thread_name_updated \
    thread_rolled_back undo_completed view_image_tool_call web_search_end HookPrompt Plan \
    CollabAgentToolCall WebSearch ImageView ImageGeneration Extension EnteredReviewMode ExitedReviewMode ContextCompaction";

/// Kind of a record.
pub(super) enum RecordKind {
    /// Input that the next call answers.
    Input,
    /// A prompt of a user, with its fingerprint.
    Prompt(u64),
    /// A piece of the model's answer, such as a message or reasoning.
    Part,
    /// The model of the following calls.
    Model(String),
    /// A change of settings. The value is the service tier of the following calls.
    Tier(String),
    /// The token counts of a finished model call, and the state of the subscription's rate limits after the call. The
    /// times of the samples are filled in when the call becomes a step.
    Call(CallTokens, Vec<QuotaSample>),
    /// The model requests a tool.
    ToolCall { id: String, name: String, arguments: Box<ToolArguments> },
    /// The result of the tool call `id` is passed to the model.
    ToolOutput { id: String, output: Box<ToolOutput> },
    /// An event reports the outcome of a tool. Unlike `ToolOutput`, this is not input to the model.
    ToolEnd(Box<ToolEnd>),
    /// The tool call `id` started a subagent, which runs in `thread`.
    Subagent { id: String, thread: String },
    /// The agent begins to work on a prompt.
    TurnBegins,
    /// The agent stops working on a prompt.
    TurnEnds {
        is_aborted: bool,
        /// Time from the start of the turn to the first token.
        first_token: Option<Time>,
    },
    /// A failed model call, with the kind of error.
    Failed(String),
    /// The context was compacted.
    Compacted,
}

/// The outcome of a command, a patch or an MCP call.
pub(super) struct ToolEnd {
    pub(super) id: String,
    pub(super) exit: Option<i64>,
    pub(super) took: Option<Time>,
    pub(super) reads: Vec<String>,
    pub(super) writes: Vec<String>,
    pub(super) runs_tests: bool,
}

/// The token counts that a record reports for a model call.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct CallTokens {
    /// The tokens of the call itself, which Codex logs as `last_token_usage`.
    pub(super) last: TokenCounts,
    /// The tokens of the thread so far. They only serve to tell apart calls with equal counts.
    total: TokenCounts,
}

/// Numbers of tokens by kind. A count that the log lacks is 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct TokenCounts {
    pub(super) input: u32,
    pub(super) cache_read: u32,
    pub(super) cache_write: u32,
    pub(super) output: u32,
    pub(super) reasoning: u32,
}

/// Identity of a record, by which it is recognized when a continuation of the thread repeats it. This is unrelated to
/// the hashes, also called marks, by which importers group files.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Mark {
    Call(CallTokens),
    Tool(String),
}

impl RecordKind {
    /// Returns the identity of a model call or a tool call. Other records have none.
    pub(super) fn mark(&self) -> Option<Mark> {
        match self {
            RecordKind::Call(tokens, _) => Some(Mark::Call(tokens.clone())),
            RecordKind::ToolCall { id, .. } => Some(Mark::Tool(id.clone())),
            _ => None,
        }
    }
}

fn call_id(payload: &Value) -> Option<String> {
    text(payload, "call_id").and_then(identifier).map(str::to_owned)
}

/// Parses the payload of a `response_item` line: an item of the conversation with the model.
pub(super) fn parse_response_item(payload: &Value, line_number: usize, drift: &mut Drift) -> Option<RecordKind> {
    let kind = text(payload, "type")?;
    match kind {
        "message" if text(payload, "role") != Some("assistant") => Some(RecordKind::Input),
        // A message from another agent.
        "agent_message" => Some(RecordKind::Input),
        "message" | "reasoning" | "web_search_call" | "image_generation_call" => Some(RecordKind::Part),
        "function_call" | "custom_tool_call" | "local_shell_call" | "tool_search_call" => {
            let name = text(payload, "name").and_then(identifier).unwrap_or(kind.trim_end_matches("_call")).to_owned();
            let id = call_id(payload).unwrap_or_else(|| format!("line-{line_number}"));
            Some(RecordKind::ToolCall { id, name, arguments: Box::new(tool::arguments(payload)) })
        }
        "function_call_output" | "custom_tool_call_output" | "local_shell_call_output" | "tool_search_output" => {
            Some(RecordKind::ToolOutput { id: call_id(payload)?, output: Box::new(tool::output(payload)) })
        }
        _ => skip(kind, payload, drift),
    }
}

/// Parses the payload of an `event_msg` line: an event of the Codex program.
pub(super) fn parse_event(payload: &Value, drift: &mut Drift) -> Option<RecordKind> {
    match text(payload, "type")? {
        "token_count" => {
            let tokens = call_tokens(payload, "info.last_token_usage", "info.total_token_usage")?;
            Some(RecordKind::Call(tokens, quota_samples(payload)))
        }
        "item_completed" => parse_completed_item(at(payload, "item")?, drift),
        "user_message" => Some(RecordKind::Prompt(fingerprint(text(payload, "message").unwrap_or_default()))),
        "agent_reasoning" | "agent_message" => Some(RecordKind::Part),
        "task_started" | "turn_started" => Some(RecordKind::TurnBegins),
        "thread_settings_applied" => {
            // The event lists all settings, so a missing tier means the default tier.
            Some(RecordKind::Tier(text(payload, "thread_settings.service_tier").unwrap_or_default().to_owned()))
        }
        "turn_aborted" => Some(RecordKind::TurnEnds { is_aborted: true, first_token: None }),
        "task_complete" | "turn_complete" => {
            let first_token_ms = number(payload, "time_to_first_token_ms");
            Some(RecordKind::TurnEnds {
                is_aborted: false,
                first_token: first_token_ms.map(|millis| Time::from_us_f64(millis * 1000.0)),
            })
        }
        "error" | "stream_error" => {
            let kind = at(payload, "codex_error_info").and_then(error_kind).and_then(identifier);
            Some(RecordKind::Failed(kind.unwrap_or("api_error").to_owned()))
        }
        "exec_command_end" | "mcp_tool_call_end" | "patch_apply_end" => {
            Some(parse_tool_end(call_id(payload)?, payload))
        }
        "sub_agent_activity" => parse_subagent_start(text(payload, "event_id")?, payload),
        "collab_agent_spawn_end" => {
            let thread = text(payload, "new_thread_id").and_then(identifier)?.to_owned();
            Some(RecordKind::Subagent { id: call_id(payload)?, thread })
        }
        kind => skip(kind, payload, drift),
    }
}

/// Parses the item of an `item_completed` event, which replaces the separate events since Codex 0.148.
fn parse_completed_item(item: &Value, drift: &mut Drift) -> Option<RecordKind> {
    let id = text(item, "id").and_then(identifier).unwrap_or("item");
    match text(item, "type").unwrap_or_default() {
        "UserMessage" => {
            let prompt: String = list(item, "content").iter().filter_map(|part| text(part, "text")).collect();
            Some(RecordKind::Prompt(fingerprint(&prompt)))
        }
        "AgentMessage" | "Reasoning" => Some(RecordKind::Part),
        "CommandExecution" | "FileChange" | "McpToolCall" | "DynamicToolCall" => {
            Some(parse_tool_end(id.to_owned(), item))
        }
        "CollabAgentToolCall" if text(item, "tool") == Some("spawn_agent") => {
            let thread = list(item, "receiver_thread_ids").first()?.as_str()?.to_owned();
            Some(RecordKind::Subagent { id: id.to_owned(), thread })
        }
        "SubAgentActivity" => parse_subagent_start(id, item),
        kind => skip(kind, item, drift),
    }
}

/// Returns the kind of an error, which is a string or the first key of an object.
fn error_kind(info: &Value) -> Option<&str> {
    info.as_str().or_else(|| info.as_object()?.keys().next().map(String::as_str))
}

/// Counts a record in `drift` unless its kind is known to be irrelevant. Always returns `None`.
fn skip(kind: &str, record: &Value, drift: &mut Drift) -> Option<RecordKind> {
    drift.skip(kind, record, IRRELEVANT);
    None
}

fn parse_subagent_start(id: &str, activity: &Value) -> Option<RecordKind> {
    if text(activity, "kind") != Some("started") {
        return None;
    }
    let thread = text(activity, "agent_thread_id")?;
    Some(RecordKind::Subagent { id: id.to_owned(), thread: thread.to_owned() })
}

/// Returns the exit code of a tool. If the record has none, success counts as 0 and failure as 1.
fn exit_code(record: &Value) -> Option<i64> {
    if let Some(code) = number(record, "exit_code") {
        return Some(code as i64);
    }
    let has_failed = match at(record, "success").and_then(Value::as_bool) {
        Some(succeeded) => !succeeded,
        None => matches!(text(record, "status")?, "failed" | "declined"),
    };
    Some(i64::from(has_failed))
}

fn parse_tool_end(id: String, record: &Value) -> RecordKind {
    let changes = at(record, "changes").and_then(Value::as_object).into_iter().flatten();
    RecordKind::ToolEnd(Box::new(ToolEnd {
        id,
        exit: exit_code(record),
        took: tool::duration(record),
        reads: tool::read_by(record),
        writes: changes.filter_map(|(file, _)| path(file)).map(str::to_owned).collect(),
        runs_tests: tool::command(record).is_some_and(|command| runs_tests(&command)),
    }))
}

/// Returns how much of the subscription's general rate limit is used. There is one `QuotaSample`, a snapshot of the
/// usage, for each time window.
fn quota_samples(payload: &Value) -> Vec<QuotaSample> {
    let Some(limits) = at(payload, "rate_limits") else { return Vec::new() };
    if text(limits, "limit_id").is_some_and(|id| id != "codex") {
        return Vec::new();
    }
    ["primary", "secondary"].into_iter().filter_map(|slot| quota_sample(limits, slot)).collect()
}

/// Parses one window. Early versions write `primary_used_percent` for `primary.used_percent`.
fn quota_sample(limits: &Value, slot: &str) -> Option<QuotaSample> {
    let field = |name: &str| match limits.get(slot) {
        Some(window) => number(window, name),
        None => number(limits, &format!("{slot}_{name}")),
    };
    let minutes = field("window_minutes").filter(|&minutes| minutes > 0.0)?;
    Some(QuotaSample { at: 0.0, minutes, used_percent: field("used_percent")?, resets_at: field("resets_at") })
}

/// Returns the token counts of the object at `usage_path`.
fn token_counts(payload: &Value, usage_path: &str) -> TokenCounts {
    let count = |key: &str| tokens(payload, &format!("{usage_path}.{key}")).unwrap_or(0);
    TokenCounts {
        input: count("input_tokens"),
        cache_read: count("cached_input_tokens"),
        cache_write: count("cache_write_input_tokens"),
        output: count("output_tokens"),
        reasoning: count("reasoning_output_tokens"),
    }
}

/// Returns the token counts of a call and of its thread. Returns `None` if the call has neither input nor output, as in
/// a record that only reports rate limits or a compacted context.
pub(super) fn call_tokens(payload: &Value, last_path: &str, total_path: &str) -> Option<CallTokens> {
    let last = token_counts(payload, last_path);
    if last.input == 0 && last.output == 0 {
        return None;
    }
    Some(CallTokens { last, total: token_counts(payload, total_path) })
}
