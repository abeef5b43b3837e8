//! Importer for the sessions of Gemini CLI: one JSON document, or JSON lines since version 0.30.
//!
//! Each message from the model holds the token counts of its call, and lists the tools that it requested with the time
//! at which each one ended.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use crate::engine::Time;
use crate::table::json::{at, list, text, tokens};
use crate::table::{Head, ImportContext, SourceFile};
use crate::team::AgentId;
use crate::trace::formats::GEMINI_CLI;
use crate::trace::import::chat::{ChatCall, ChatRun, ChatTool, no_time, note_missing, time};
use crate::trace::import::copies::counted_once;
use crate::trace::import::importer::{self, families, mark};
use crate::trace::import::reported_usage::{ReportedUsage, sum};
use crate::trace::import::session::folder;
use crate::trace::import::spans::KeyShape;
use crate::trace::import::spans::position::values;
use crate::trace::model::{Quality, Trace, Usage};

pub(super) fn sniff(head: &Head<'_>) -> Option<&'static str> {
    KeyShape::new(head.start).has_all(&["sessionId", "projectHash"]).then_some("a session with a projectHash")
}

/// Returns the marks by which related files are grouped: hashes of the session id and, for a subagent, of its parent's
/// id.
pub(super) fn marks(head: &Head<'_>) -> Vec<u64> {
    let mut marks = Vec::new();
    if let Some(id) = importer::values(head.start, "sessionId").next() {
        marks.push(mark("session", id));
    }
    let is_subagent = importer::values(head.start, "kind").next() == Some("subagent");
    if is_subagent {
        marks.push(mark("session", parent_id(head.path)));
    }
    marks
}

/// Returns the session that a subagent's file belongs to, which is the name of its folder.
fn parent_id(path: &str) -> &str {
    folder(path).rsplit(['/', '\\']).next().unwrap_or_default()
}

/// Returns the folder that holds the subagents of a session.
pub(super) fn subagent_folder(head: &Head<'_>) -> Option<String> {
    let id = importer::values(head.start, "sessionId").next()?;
    let is_plain_name = id.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte));
    if !is_plain_name {
        return None;
    }
    let folder_with_separator = head.path.trim_end_matches(|c| c != '/' && c != '\\');
    Some(format!("{folder_with_separator}{id}"))
}

/// The messages of a session, from all files with its id.
struct GeminiSession<'a> {
    file: &'a SourceFile,
    id: Option<String>,
    /// Messages with their line numbers.
    messages: Vec<(usize, Value)>,
    /// The position in `messages` of each message id.
    index_of: BTreeMap<String, usize>,
}

impl<'a> GeminiSession<'a> {
    fn read(file: &'a SourceFile, context: &mut ImportContext) -> GeminiSession<'a> {
        let mut session = GeminiSession { file, id: None, messages: Vec::new(), index_of: BTreeMap::new() };
        values(file, context, |line, record, _| session.add_record(line, record));
        session
    }

    /// Adds the messages of a record, which is a whole session, a checkpoint or a single message.
    fn add_record(&mut self, line: usize, mut record: Value) {
        if self.id.is_none() {
            self.id = text(&record, "sessionId").map(str::to_owned);
        }

        // A record with `$set` is a checkpoint, which lists the messages so far.
        let is_checkpoint = record.get("$set").is_some();
        let pointer = if is_checkpoint { "/$set/messages" } else { "/messages" };
        if let Some(Value::Array(messages)) = record.pointer_mut(pointer).map(Value::take) {
            for message in messages {
                // A checkpoint also holds summaries that nobody typed and no call produced, so only its calls are kept.
                let is_call = at(&message, "tokens").is_some();
                if is_call || !is_checkpoint {
                    self.add(line, message);
                }
            }
        } else if is_message(&record) {
            self.add(line, record);
        }
    }

    /// Adds a message, and returns true if its id was already known. Gemini CLI writes a message again when its tokens
    /// or tools are complete, so the more complete version is kept.
    fn add(&mut self, line: usize, message: Value) -> bool {
        if let Some(id) = text(&message, "id") {
            if let Some(&index) = self.index_of.get(id) {
                let (_, known_message) = &self.messages[index];
                if completeness(&message) >= completeness(known_message) {
                    self.messages[index] = (line, message);
                }
                return true;
            }
            self.index_of.insert(id.to_owned(), self.messages.len());
        }
        self.messages.push((line, message));
        false
    }

    /// Adds the messages from another file of this session, and returns how many of them were already known.
    fn merge(&mut self, other: GeminiSession<'_>) -> usize {
        let mut repeated = 0;
        for (line, message) in other.messages {
            let was_known = self.add(line, message);
            if was_known {
                repeated += 1;
            }
        }
        self.messages.sort_by_cached_key(|(_, message)| time(message, "timestamp"));
        repeated
    }

    /// Returns the ids of the subagents that the session's tools started.
    fn subagents(&self) -> impl Iterator<Item = &str> {
        self.messages
            .iter()
            .flat_map(|(_, message)| list(message, "toolCalls"))
            .filter_map(|tool| text(tool, "agentId"))
    }
}

/// Returns true unless a line is the session's header, a checkpoint or a rewind.
fn is_message(line: &Value) -> bool {
    line.get("type").is_some() || ["sessionId", "$set", "$rewindTo"].iter().all(|key| line.get(key).is_none())
}

/// Returns a key that is greater for the more complete version of a message.
fn completeness(message: &Value) -> (bool, usize) {
    (at(message, "tokens").is_some(), list(message, "toolCalls").len())
}

/// Returns the index of the session that started `child`.
fn parent_of(child: &GeminiSession<'_>, sessions: &[GeminiSession<'_>]) -> Option<usize> {
    let id = parent_id(&child.file.path);
    sessions.iter().position(|other| other.id != child.id && other.id.as_deref() == Some(id))
}

pub(super) fn read(files: &[SourceFile], context: &mut ImportContext) -> Vec<Trace> {
    let mut sessions: Vec<GeminiSession<'_>> = Vec::new();
    for file in files {
        let session = GeminiSession::read(file, context);
        let Some(known) = sessions.iter_mut().find(|known| known.id.is_some() && known.id == session.id) else {
            sessions.push(session);
            continue;
        };

        let repeated = known.merge(session);
        if repeated > 0 {
            context.tell(counted_once(&file.path, repeated, "message"));
        }
    }

    let parents: Vec<Option<usize>> = sessions.iter().map(|child| parent_of(child, &sessions)).collect();
    let mut traces = Vec::new();
    for indices in families(&parents) {
        let family: Vec<_> = indices.into_iter().map(|index| &sessions[index]).collect();
        traces.extend(build_trace(&family, context));
    }
    traces
}

/// Returns the trace of a session and its subagents.
fn build_trace(family: &[&GeminiSession<'_>], context: &mut ImportContext) -> Option<Trace> {
    let (main, children) = family.split_first()?;
    let mut run = ChatRun::new(GEMINI_CLI.name, "Gemini CLI", main.id.as_deref(), main.file);
    let main_agent = run.agent("main");
    let mut agents = vec![main_agent];
    let mut subagents: BTreeMap<&str, AgentId> = BTreeMap::new();
    for child in children {
        let name = child.id.as_deref().unwrap_or("subagent");
        let agent = run.agent(name);
        agents.push(agent);
        subagents.insert(name, agent);
    }

    for (session, &agent) in family.iter().zip(&agents) {
        add_messages(&mut run, session, agent, agent == main_agent, &subagents, context);
    }

    let started: BTreeSet<&str> = family.iter().flat_map(|session| session.subagents()).collect();
    let missing = started.iter().filter(|id| !subagents.contains_key(*id)).count();
    note_missing(&mut run, missing, context);
    run.finish(main.file, Quality::Recorded, context)
}

/// Adds the messages of a session as the steps of `agent`.
fn add_messages(
    run: &mut ChatRun,
    session: &GeminiSession<'_>,
    agent: AgentId,
    is_main: bool,
    subagents: &BTreeMap<&str, AgentId>,
    context: &mut ImportContext,
) {
    let log_records_models = session.messages.iter().any(|(_, message)| at(message, "model").is_some());
    for (line, message) in &session.messages {
        let kind = text(message, "type").unwrap_or_default();
        if !matches!(kind, "user" | "gemini" | "error") {
            run.drift.skip(kind, message, "info warning");
            continue;
        }
        let Some(end) = time(message, "timestamp") else {
            no_time(session.file, *line, "timestamp", context);
            continue;
        };

        match kind {
            "user" if is_main && !is_tool_result(message) => {
                let prompt = message.get("content").map_or_default(Value::to_string);
                run.prompt(agent, end, &prompt);
            }
            // Tool results and the prompts of subagents do not come from a person, so they only advance the clock.
            "user" => {
                let clock = run.until(agent).unwrap_or(end);
                run.goes_on(agent, end.max(clock));
            }
            "error" => run.failed(agent, end, "api_error"),
            _ => {
                // Gemini CLI itself writes some messages in the name of the model. They lack all signs of a call. In a
                // log that records no models, real answers may lack these signs too, so every message is kept.
                let has_sign_of_call = ["model", "tokens", "toolCalls"].iter().any(|key| at(message, key).is_some());
                if has_sign_of_call || !log_records_models {
                    add_answer(run, agent, message, end, subagents);
                }
            }
        }
    }
}

fn is_tool_result(message: &Value) -> bool {
    list(message, "content").iter().any(|part| at(part, "functionResponse").is_some())
        || at(message, "content.functionResponse").is_some()
}

fn usage(message: &Value) -> Usage {
    let count = |key: &str| tokens(message, &format!("tokens.{key}"));
    // Gemini counts the prompts of tool use separately, but they are input too.
    let input = count("input").and_then(|input| sum(Some(input), count("tool")));
    let usage = Usage { input, output: count("output"), cache_read: count("cached"), cache_write: None };
    let reasoning = count("thoughts");
    let total = count("total");
    ReportedUsage { usage, reasoning, total, excludes_cache: false, excludes_reasoning: true }.normalize()
}

/// Adds a call and its tools.
fn add_answer(run: &mut ChatRun, agent: AgentId, message: &Value, end: Time, subagents: &BTreeMap<&str, AgentId>) {
    let tools = list(message, "toolCalls");
    // The call ends when it requests its first tool.
    let previous_end = run.until(agent).unwrap_or(Time::ZERO);
    let requests = tools.iter().filter_map(|tool| request_time(text(tool, "id")?));
    let requested_at = requests.filter(|at| (previous_end..=end).contains(at)).min().unwrap_or(end);
    let is_empty = tools.is_empty() && text(message, "content") == Some("") && list(message, "thoughts").is_empty();
    let model = text(message, "model");
    let call = ChatCall { id: text(message, "id"), model, usage: usage(message), is_empty, ..ChatCall::default() };
    run.call(agent, requested_at, &call);

    for tool in tools {
        let name = text(tool, "name").unwrap_or("unknown");
        let file = text(tool, "args.file_path").or_else(|| text(tool, "args.absolute_path"));
        let error = match text(tool, "status") {
            Some("error") => Some("tool_error"),
            Some("cancelled") => Some("user_rejected"),
            _ => None,
        };
        let ended = time(tool, "timestamp").unwrap_or(end).max(requested_at);
        let facts = ChatTool {
            id: text(tool, "id"),
            name,
            error,
            reads: if name == "read_file" { file } else { None },
            writes: if matches!(name, "write_file" | "replace") { file } else { None },
            // A rejected tool spent its time waiting for a person, like a question.
            is_question: name == "ask_user" || error == Some("user_rejected"),
        };

        run.tool(agent, (requested_at, ended), &facts);
        if let Some(&subagent) = text(tool, "agentId").and_then(|id| subagents.get(id)) {
            run.spawned(subagent);
        }
    }
}

/// Returns the time at which a tool was requested, from its id: `read_file-1769753345082-d5a663`.
fn request_time(id: &str) -> Option<Time> {
    // Milliseconds since 1970 have 13 digits.
    let millis = id.split('-').find(|part| part.len() == 13)?.parse::<u64>().ok()?;
    Some(Time::from_us(millis * 1000))
}
