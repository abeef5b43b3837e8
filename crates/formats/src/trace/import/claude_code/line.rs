//! Lines of a session, reduced to agent, time and kind of event. Message texts are left out.

use serde_json::Value;

use crate::engine::Time;
use crate::trace::import::claude_code::json::Json;
use crate::trace::import::reported_usage::sum;
use crate::trace::import::session::{fingerprint, identifier, path, runs_tests};
use crate::trace::model::Usage;

/// The categories in which Anthropic bills a refusal even if it comes before any output.
const BILLED_REFUSALS: [&str; 3] = ["bio", "frontier_llm", "reasoning_extraction"];

/// An event of an agent.
pub(super) struct Event {
    pub(super) at: Time,
    pub(super) kind: EventKind,
}

/// Kind of an event.
pub(super) enum EventKind {
    /// Input other than results of tools.
    Prompt { by: PromptSource, fingerprint: u64 },
    /// Results of tools.
    Results(Vec<ToolResult>),
    /// Blocks of an answer. All lines with one message id make a model call.
    Reply(Box<Reply>),
    /// A failed call, with the delay before the next attempt; `None` after the last attempt.
    Failure { kind: String, retry: Option<Time> },
    /// A compaction of the context, with its duration.
    Compacted { took: Time },
}

/// Source of a prompt.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum PromptSource {
    /// Typed by a person.
    Person,
    /// A person interrupted the agent.
    Interrupt,
    /// Inserted by the program.
    Program,
}

/// The content blocks of an answer, reduced to their lengths and the tools that they request.
#[derive(Default)]
pub(super) struct Reply {
    /// Id of the message, which all lines of one answer share.
    pub(super) message: String,
    pub(super) model: Option<String>,
    pub(super) usage: Usage,
    /// Number of input tokens that were written to the one-hour cache.
    pub(super) cache_write_1h: u32,
    /// True in fast mode, which has higher prices.
    pub(super) is_fast: bool,
    /// Model calls that the provider made within this response. Empty if there was just one ordinary call.
    pub(super) iterations: Vec<Iteration>,
    /// Models that declined the request for a reason that is always billed, before another one took over.
    pub(super) billed_refusals: Vec<String>,
    /// The reason why the model stopped, if the line states one.
    pub(super) stop: Option<String>,
    /// Number of characters of visible text.
    pub(super) text_chars: u64,
    /// Number of characters of reasoning.
    pub(super) thinking_chars: u64,
    /// Number of characters in the arguments of tools, as compact JSON.
    pub(super) argument_chars: u64,
    /// Number of tools that run at the provider, within the call.
    pub(super) server_tools: u64,
    pub(super) tools: Vec<ToolUse>,
}

/// One of the model calls that the provider made for a single response: an entry of `usage.iterations`.
pub(super) struct Iteration {
    pub(super) model: Option<String>,
    pub(super) usage: Usage,
    pub(super) cache_write_1h: u32,
    /// True if the call compacted the context or consulted an advisor model. The usage of the response leaves such
    /// calls out.
    pub(super) is_additional: bool,
    /// True if its model took over after another had declined.
    pub(super) is_fallback: bool,
}

/// A tool use that an answer requests.
pub(super) struct ToolUse {
    pub(super) id: String,
    pub(super) name: String,
    /// The files that the tool reads. Here and in `writes`, a file is a path and its number of characters, if known.
    pub(super) reads: Vec<(String, Option<u64>)>,
    pub(super) writes: Vec<(String, Option<u64>)>,
    pub(super) runs_tests: bool,
    /// Fingerprint of the prompt, if the tool starts an agent.
    pub(super) subagent_prompt: Option<u64>,
    /// Agent or shell in the background whose output the tool waits for.
    pub(super) awaits: Option<String>,
    /// Recipients, if the tool sends a message: a list of names, in which null means everybody.
    pub(super) sent_to: Option<Value>,
    /// Entry of the shared task list, if the tool changes one.
    pub(super) task_update: Option<SharedTask>,
}

/// Entry of the task list that the agents of a session share. A field is `None` if an update does not change it.
#[derive(Clone, Default)]
pub(super) struct SharedTask {
    pub(super) id: String,
    pub(super) status: Option<String>,
    pub(super) owner: Option<String>,
}

/// Result of a tool use.
pub(super) struct ToolResult {
    pub(super) id: Option<String>,
    pub(super) is_error: Option<bool>,
    /// Exit code of a shell command.
    pub(super) exit: Option<i64>,
    /// True if a person refused to let the tool run.
    pub(super) is_rejected: bool,
    /// Agent that the tool started.
    pub(super) agent: Option<String>,
    /// Totals of that agent.
    pub(super) totals: AgentTotals,
}

/// Totals of a subagent, as its parent knows them; `None` if unknown.
#[derive(Clone, Copy, Default)]
pub(super) struct AgentTotals {
    pub(super) tokens: Option<f64>,
    pub(super) tools: Option<f64>,
}

/// Parses a line of an assistant: blocks of an answer, or a failed call. Returns `None` for synthetic messages.
pub(super) fn parse_assistant(line: Json<'_>, line_number: usize) -> Option<EventKind> {
    let message = line.at("message")?;
    let model = message.text("model");
    if line.flag("isApiErrorMessage") == Some(true) {
        return Some(EventKind::Failure { kind: error_kind(line), retry: None });
    }
    if model == Some("<synthetic>") {
        return None;
    }

    let uuid = line.text("uuid").and_then(identifier);
    let id = message.text("id").and_then(identifier).or(uuid);
    let mut reply = Reply {
        message: id.map_or_else(|| format!("call-{line_number}"), str::to_owned),
        model: model.and_then(identifier).map(str::to_owned),
        stop: identifier_at(message, "stop_reason"),
        ..Reply::default()
    };
    let line_id = uuid.map_or_else(|| format!("line-{line_number}"), str::to_owned);

    if let Some(counts) = message.at("usage") {
        (reply.usage, reply.cache_write_1h) = parse_usage(counts);
        reply.is_fast = counts.text("speed") == Some("fast");
        let has_several_iterations = counts.list("iterations").nth(1).is_some();
        if has_several_iterations || counts.list("iterations").any(is_additional) {
            reply.iterations = counts.list("iterations").map(parse_iteration).collect();
        }
    }

    // The content is either a plain string or a list of blocks.
    reply.text_chars = message.chars("content").unwrap_or(0);
    for block in message.list("content") {
        add_block(&mut reply, block, &line_id);
    }
    Some(EventKind::Reply(Box::new(reply)))
}

/// Adds a content block to a reply. `line_id` is used to make an id for a tool use that lacks one.
fn add_block(reply: &mut Reply, block: Json<'_>, line_id: &str) {
    match block.text("type") {
        Some("text") => reply.text_chars += block.chars("text").unwrap_or(0),
        Some("thinking") => reply.thinking_chars += block.chars("thinking").unwrap_or(0),
        Some("fallback") if block.text("trigger.category").is_some_and(|kind| BILLED_REFUSALS.contains(&kind)) => {
            reply.billed_refusals.extend(block.text("from.model").map(str::to_owned));
        }
        Some("server_tool_use") => {
            reply.server_tools += 1;
            reply.argument_chars += block.at("input").map_or(0, Json::compact_length);
        }
        Some("tool_use") => {
            reply.argument_chars += block.at("input").map_or(0, Json::compact_length);
            let number = reply.tools.len();
            reply.tools.push(parse_tool_use(block, &format!("{line_id}.{number}")));
        }
        _ => {}
    }
}

fn parse_tool_use(block: Json<'_>, default_id: &str) -> ToolUse {
    let id = block.text("id").and_then(identifier).unwrap_or(default_id).to_owned();
    let name = block.text("name").and_then(identifier).unwrap_or("unknown").to_owned();

    let in_background = block.flag("input.run_in_background") == Some(true);
    let mut tool = ToolUse {
        id,
        reads: Vec::from_iter(file_read(&name, block)),
        writes: Vec::from_iter(file_written(&name, block)),
        runs_tests: name == "Bash" && !in_background && block.text("input.command").is_some_and(runs_tests),
        name,
        subagent_prompt: None,
        awaits: None,
        sent_to: None,
        task_update: None,
    };
    match tool.name.as_str() {
        "Task" | "Agent" => tool.subagent_prompt = Some(fingerprint(block.text("input.prompt").unwrap_or_default())),
        "TaskOutput" => tool.awaits = identifier_at(block, "input.task_id"),
        "SendMessage" => tool.sent_to = Some(recipients(block)),
        "TaskUpdate" => tool.task_update = parse_task_update(block),
        _ => {}
    }
    tool
}

/// Returns the path of the file that a tool reads. The number of characters is never known.
fn file_read(tool_name: &str, block: Json<'_>) -> Option<(String, Option<u64>)> {
    if !matches!(tool_name, "Read" | "NotebookRead") {
        return None;
    }
    let file = file_path_at(block, "input.file_path").or_else(|| file_path_at(block, "input.notebook_path"))?;
    Some((file, None))
}

/// Returns the path of the file that a tool writes, and the number of characters written.
fn file_written(tool_name: &str, block: Json<'_>) -> Option<(String, Option<u64>)> {
    let (path_key, chars) = match tool_name {
        "Write" => ("input.file_path", block.chars("input.content")),
        "Edit" => ("input.file_path", block.chars("input.new_string")),
        "MultiEdit" => ("input.file_path", edited_chars(block)),
        "NotebookEdit" => ("input.notebook_path", block.chars("input.new_source")),
        _ => return None,
    };
    Some((file_path_at(block, path_key)?, chars))
}

/// Returns the text under a key, if it is a valid path of a file.
fn file_path_at(block: Json<'_>, key: &str) -> Option<String> {
    block.text(key).and_then(path).map(str::to_owned)
}

/// Counts the characters that the edits of a `MultiEdit` insert.
fn edited_chars(block: Json<'_>) -> Option<u64> {
    block.at("input.edits")?;
    Some(block.list("input.edits").filter_map(|edit| edit.chars("new_string")).sum())
}

/// Returns the text at a path, if it is a valid identifier.
fn identifier_at(json: Json<'_>, path: &str) -> Option<String> {
    json.text(path).and_then(identifier).map(str::to_owned)
}

fn parse_task_update(block: Json<'_>) -> Option<SharedTask> {
    Some(SharedTask {
        id: identifier_at(block, "input.taskId")?,
        status: identifier_at(block, "input.status"),
        owner: identifier_at(block, "input.owner"),
    })
}

/// Returns the recipients of a message between agents.
fn recipients(block: Json<'_>) -> Value {
    let is_broadcast = block.text("input.type") == Some("broadcast");
    let name = block.text("input.to").or_else(|| block.text("input.recipient")).and_then(identifier);
    let recipient = match name {
        Some(name) if !is_broadcast && name != "*" => Value::from(name),
        // Null stands for everybody.
        _ => Value::Null,
    };
    Value::from(vec![recipient])
}

/// Parses a line of a user: results of tools, or a prompt.
pub(super) fn parse_user(line: Json<'_>) -> EventKind {
    let results = line.list("message.content").filter(|block| block.text("type") == Some("tool_result"));
    let results: Vec<ToolResult> = results.map(|block| parse_tool_result(line, block)).collect();
    if !results.is_empty() {
        return EventKind::Results(results);
    }

    // The content is a string or a list of blocks.
    let content =
        line.text("message.content").or_else(|| line.list("message.content").find_map(|block| block.text("text")));
    let content = content.unwrap_or_default();
    EventKind::Prompt { by: prompt_source(line, content), fingerprint: fingerprint(content) }
}

fn prompt_source(line: Json<'_>, content: &str) -> PromptSource {
    /// Prefixes of messages that the program writes in the name of the user.
    const PROGRAM_PREFIXES: &[&str] = &[
        "<local-command-",
        "<bash-stdout",
        "<bash-stderr",
        "<task-notification",
        "<system-reminder",
        "<teammate-message",
        "<user-memory-input",
    ];

    let is_inserted = line.flag("isMeta") == Some(true) || line.flag("isCompactSummary") == Some(true);
    let is_sdk = line.text("entrypoint").is_some_and(|entry| entry.starts_with("sdk"));
    let has_other_origin = line.text("origin.kind").is_some_and(|kind| !matches!(kind, "human" | "user" | "cli"));
    let has_program_prefix = PROGRAM_PREFIXES.iter().any(|prefix| content.starts_with(prefix));

    if content.starts_with("[Request interrupted by user") {
        PromptSource::Interrupt
    } else if is_inserted || is_sdk || has_other_origin || has_program_prefix {
        PromptSource::Program
    } else {
        PromptSource::Person
    }
}

fn parse_tool_result(line: Json<'_>, block: Json<'_>) -> ToolResult {
    let content = block.text("content").or_else(|| block.list("content").find_map(|part| part.text("text")));
    let content = content.unwrap_or_default();
    let exit = content.strip_prefix("Exit code ").and_then(|rest| rest.split_whitespace().next());

    // A result without the id of its tool may name the line that requested the tool. `add_block` gives the id `UUID.0`
    // to the first tool of that line, if the tool has no id of its own.
    let id = identifier_at(block, "tool_use_id")
        .or_else(|| identifier_at(line, "sourceToolAssistantUUID").map(|uuid| format!("{uuid}.0")));
    let is_denied = line.text("toolDenialKind") == Some("user-rejected")
        || line.text("toolUseResult").is_some_and(|result| result.starts_with("User rejected tool use"))
        || content.starts_with("The user doesn't want to proceed with this tool use");

    ToolResult {
        id,
        is_error: block.flag("is_error"),
        exit: exit.and_then(|exit| exit.parse().ok()),
        is_rejected: is_denied,
        agent: identifier_at(line, "toolUseResult.agentId"),
        totals: AgentTotals {
            tokens: line.number("toolUseResult.totalTokens"),
            tools: line.number("toolUseResult.totalToolUseCount"),
        },
    }
}

/// Parses a line of the system: a failed call or a compaction. Returns `None` for all others.
pub(super) fn parse_system(line: Json<'_>) -> Option<EventKind> {
    let millis = |path: &str| line.number(path).map_or(Time::ZERO, |millis| Time::from_us_f64(millis * 1000.0));
    match line.text("subtype")? {
        "api_error" => Some(EventKind::Failure { kind: error_kind(line), retry: Some(millis("retryInMs")) }),
        "compact_boundary" => Some(EventKind::Compacted { took: millis("compactMetadata.durationMs") }),
        _ => None,
    }
}

/// Returns the kind of an API error: its type, else its status code.
fn error_kind(line: Json<'_>) -> String {
    let type_paths =
        ["error.error.error.type", "error.error.type", "error.type", "error.cause.code", "error", "errorDetails.code"];
    if let Some(kind) = type_paths.iter().find_map(|path| identifier_at(line, path)) {
        return kind;
    }
    // `tokens` reads a whole number, which here is an HTTP status.
    let status = ["error.status", "apiErrorStatus"].iter().find_map(|path| line.tokens(path));
    status.map_or_else(|| "api_error".to_owned(), |status| status.to_string())
}

/// Returns the tokens of a usage object, and how many of them were written to the one-hour cache.
fn parse_usage(counts: Json<'_>) -> (Usage, u32) {
    let written_for_hour = counts.tokens("cache_creation.ephemeral_1h_input_tokens");
    let written = counts
        .tokens("cache_creation_input_tokens")
        .or_else(|| sum(counts.tokens("cache_creation.ephemeral_5m_input_tokens"), written_for_hour));
    let input = counts.tokens("input_tokens");
    let read = counts.tokens("cache_read_input_tokens");
    let output = counts.tokens("output_tokens");
    (Usage::beside_cache(input, read, written, output), written_for_hour.unwrap_or(0))
}

fn parse_iteration(counts: Json<'_>) -> Iteration {
    let (usage, cache_write_1h) = parse_usage(counts);
    let model = identifier_at(counts, "model");
    let is_fallback = counts.text("type") == Some("fallback_message");
    Iteration { model, usage, cache_write_1h, is_additional: is_additional(counts), is_fallback }
}

fn is_additional(iteration: Json<'_>) -> bool {
    matches!(iteration.text("type"), Some("advisor_message" | "compaction"))
}
