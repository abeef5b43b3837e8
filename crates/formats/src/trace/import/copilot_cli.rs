//! Importer for the session logs of Copilot CLI, which have one JSON event per line, each with a `type` and `data`.
//!
//! A model call runs from an `assistant.turn_start` event to the next `assistant.message`. A tool runs from
//! `tool.execution_start` to `tool.execution_complete`. The events of subagents are in the same file.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::engine::Time;
use crate::table::json::{at, lines, list, number, text, tokens};
use crate::table::{Head, ImportContext, SourceFile};
use crate::team::AgentId;
use crate::trace::formats::COPILOT_CLI;
use crate::trace::import::chat::{ChatCall, ChatRun, ChatTool, no_time, time};
use crate::trace::import::copies::count_once;
use crate::trace::import::importer::{mark, values};
use crate::trace::import::naming;
use crate::trace::import::session::Ids;
use crate::trace::import::spans::KeyShape;
use crate::trace::model::{Quality, Trace, Usage};

pub(super) fn sniff(head: &Head<'_>) -> Option<&'static str> {
    let shape = KeyShape::new(head.start);
    let is_event = shape.has_all(&["type", "data", "id", "timestamp"]);

    let first_line = head.start.split(|&byte| byte == b'\n').next().unwrap_or_default();
    let type_prefixes = [b"\"session.".as_slice(), b"\"assistant.", b"\"user.message", b"\"system.message"];
    let has_known_type = type_prefixes.iter().any(|prefix| memchr::memmem::find(first_line, prefix).is_some());
    (is_event && has_known_type).then_some("events of a session, as in Copilot CLI")
}

/// The main agent is added before all others.
const MAIN_AGENT_INDEX: usize = 0;
/// Events that repeat others or say nothing about calls, tools or waits.
const IRRELEVANT: &str = "abort assistant.reasoning assistant.turn_end hook.start hook.end session.info session.warning \
    session.auto_mode_resolved session.context_changed session.mode_changed session.plan_changed session.task_complete \
    session.truncation session.usage_checkpoint skill.invoked subagent.completed subagent.failed subagent.selected \
    system.message system.notification permission.requested permission.completed \
    session.permissions_changed tool.user_requested";

/// Returns a hash of the session id, so that copies of one session are read together.
pub(super) fn marks(head: &Head<'_>) -> Vec<u64> {
    values(head.start, "sessionId").take(1).map(|id| mark("session", id)).collect()
}

pub(super) fn read(files: &[SourceFile], context: &mut ImportContext) -> Vec<Trace> {
    // `count_once` takes each run with the time at which it was forked, which these logs do not record.
    let traces = files.iter().filter_map(|file| read_session(file, context));
    let runs = traces.map(|trace| (trace, None)).collect();
    count_once(runs, context)
}

/// State of a session.
struct CopilotSession {
    run: ChatRun,
    /// The selected model, for messages that do not name one.
    model: Option<String>,
    /// Tools in progress, by the id of their call.
    tools: BTreeMap<String, RunningTool>,
    /// Subagents by their id and by the id of the tool call that started them.
    subagents: BTreeMap<String, AgentId>,
    /// Agent names that are already taken.
    agent_names: Ids,
    compacting_since: Option<Time>,
}

struct RunningTool {
    agent: AgentId,
    name: String,
    start: Time,
    path: Option<String>,
}

fn read_session(file: &SourceFile, context: &mut ImportContext) -> Option<Trace> {
    let run = ChatRun::new(COPILOT_CLI.name, "Copilot CLI", None, file);
    let mut session = CopilotSession {
        run,
        model: None,
        tools: BTreeMap::new(),
        subagents: BTreeMap::new(),
        agent_names: Ids::default(),
        compacting_since: None,
    };
    session.run.agent(&session.agent_names.unique("main"));

    lines(file, context, |line, event, context| {
        let Some(now) = time(&event, "timestamp") else { return no_time(file, line, "timestamp", context) };
        session.add_event(now, &event, file, context);
    });
    session.run.finish(file, Quality::Recorded, context)
}

impl CopilotSession {
    fn add_event(&mut self, now: Time, event: &Value, file: &SourceFile, context: &mut ImportContext) {
        let kind = text(event, "type").unwrap_or_default();
        if kind == "subagent.started"
            && let Some(tool_call_id) = data_text(event, "toolCallId")
        {
            return self.start_subagent(now, event, tool_call_id);
        }

        let subagent_id = data_text(event, "parentToolCallId").or_else(|| text(event, "agentId"));
        let agent = match subagent_id {
            Some(id) => self.subagent(id, id),
            None => AgentId::at(MAIN_AGENT_INDEX),
        };
        match kind {
            "session.start" | "session.resume" => self.describe_session(event),
            "session.model_change" => self.model = data_text(event, "newModel").map(str::to_owned),
            "session.compaction_start" => self.compacting_since = Some(now),
            "session.compaction_complete" => {
                let start = self.compacting_since.take().unwrap_or(now);
                self.run.compacted(agent, (start, now));
            }
            // A subagent's prompt does not come from a person, so it only marks the start of the next call.
            "user.message" if subagent_id.is_some() => self.run.goes_on(agent, now),
            "user.message" => self.run.prompt(agent, now, data_text(event, "content").unwrap_or_default()),
            "assistant.turn_start" => self.run.goes_on(agent, now),
            "assistant.message" => self.add_call(agent, now, event),
            "session.error" | "assistant.error" => {
                self.run.failed(agent, now, data_text(event, "errorType").unwrap_or("api_error"));
            }
            "tool.execution_start" => self.start_tool(agent, now, event),
            "tool.execution_complete" => self.finish_tool(now, event),
            "session.shutdown" => note_session_tokens(event, file, context),
            _ => self.run.drift.skip(kind, event, IRRELEVANT),
        }
    }

    /// Adds a subagent. Later events may refer to it by its own id, or by the id of the tool call that started it.
    fn start_subagent(&mut self, now: Time, event: &Value, tool_call_id: &str) {
        let agent = self.subagent(tool_call_id, data_text(event, "agentName").unwrap_or(tool_call_id));
        if let Some(agent_id) = text(event, "agentId") {
            self.subagents.insert(agent_id.to_owned(), agent);
        }
        self.run.goes_on(agent, now);
    }

    /// Copies the id of the session and the version of the program into the header of the trace.
    fn describe_session(&mut self, event: &Value) {
        let header = self.run.builder.header();
        if let Some(id) = data_text(event, "sessionId") {
            header.trace = naming::name(id);
        }
        if let Some(version) = data_text(event, "copilotVersion") {
            let version = naming::id(version);
            header.source.producer = format!("Copilot CLI {version}");
        }
    }

    /// Adds the model call that ends with an `assistant.message`.
    fn add_call(&mut self, agent: AgentId, now: Time, event: &Value) {
        let usage = Usage {
            input: tokens(event, "data.inputTokens"),
            output: tokens(event, "data.outputTokens"),
            ..Usage::default()
        };
        let model = data_text(event, "model").or(self.model.as_deref());
        let is_empty = data_text(event, "content") == Some("") && list(event, "data.toolRequests").is_empty();
        let call = ChatCall { id: data_text(event, "messageId"), model, usage, is_empty, ..ChatCall::default() };
        self.run.call(agent, now, &call);
    }

    fn start_tool(&mut self, agent: AgentId, now: Time, event: &Value) {
        let path = data_text(event, "arguments.path").map(str::to_owned);
        let name = data_text(event, "toolName").unwrap_or("unknown").to_owned();
        let id = data_text(event, "toolCallId").unwrap_or_default().to_owned();
        self.tools.insert(id, RunningTool { agent, name, start: now, path });
    }

    /// Returns the subagent with this id. If it is new, it is added under `name`, which is made unique if necessary.
    fn subagent(&mut self, id: &str, name: &str) -> AgentId {
        *self.subagents.entry(id.to_owned()).or_insert_with(|| self.run.agent(&self.agent_names.unique(name)))
    }

    fn finish_tool(&mut self, now: Time, event: &Value) {
        let id = text(event, "data.toolCallId").unwrap_or_default();
        let Some(RunningTool { agent, name, start, path }) = self.tools.remove(id) else { return };

        let is_failed = at(event, "data.success") == Some(&Value::Bool(false));
        let is_edit = matches!(name.as_str(), "create" | "edit" | "str_replace_editor");
        let tool = ChatTool {
            id: Some(id),
            name: &name,
            error: is_failed.then_some("tool_error"),
            reads: if name == "view" { path.as_deref() } else { None },
            writes: if is_edit { path.as_deref() } else { None },
            is_question: name == "ask_user",
        };
        self.run.tool(agent, (start, now), &tool);
        if let Some(&subagent) = self.subagents.get(id) {
            self.run.spawned(subagent);
        }
    }
}

/// Returns the text under a key of an event's `data`.
fn data_text<'a>(event: &'a Value, key: &str) -> Option<&'a str> {
    text(event, &format!("data.{key}"))
}

/// Reports the session's total of input tokens, since the log does not record them for each call.
fn note_session_tokens(event: &Value, file: &SourceFile, context: &mut ImportContext) {
    let models = at(event, "data.modelMetrics").and_then(Value::as_object);
    let input: f64 = models.into_iter().flatten().filter_map(|(_, model)| number(model, "usage.inputTokens")).sum();
    if input > 0.0 {
        context.remark(
            "tokens-by-session",
            format!("{}: {input} input tokens in all, by the end of the session; none by call", file.path),
        );
    }
}
