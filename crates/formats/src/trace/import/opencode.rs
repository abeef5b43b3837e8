//! Importer for the exported sessions of opencode: one JSON document with a list of messages, each with its parts.
//!
//! A message from the model is one call, and its parts include the tools that it requested. Version 1 has the fields of
//! a message under `info`; version 2 has them at the top level, partly renamed.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use crate::engine::Time;
use crate::table::json::{at, list, text, tokens};
use crate::table::{Head, ImportContext, SourceFile};
use crate::team::AgentId;
use crate::trace::formats::OPENCODE;
use crate::trace::import::chat::{ChatCall, ChatRun, ChatTool, no_time, note_missing, time};
use crate::trace::import::copies::{count_once, counted_once};
use crate::trace::import::importer::{families, first_number, mark, values};
use crate::trace::import::reported_usage::ReportedUsage;
use crate::trace::import::session::Ids;
use crate::trace::import::spans::KeyShape;
use crate::trace::import::spans::position as positions;
use crate::trace::model::{Quality, Trace, Usage};

/// The first version of opencode whose count of output tokens excludes reasoning: 1.4.
const SEPARATE_REASONING_SINCE: &[u32] = &[1, 4];
pub(super) fn sniff(head: &Head<'_>) -> Option<&'static str> {
    let shape = KeyShape::new(head.start);
    let is_session = shape.has("info") && (shape.has_inner("projectID") || shape.has_inner("directory"));
    is_session.then_some("a session with its project, as exported by opencode")
}

/// Returns the hashes by which related files are grouped: the ids of the session and of its parent, and the time of the
/// first message, which a fork keeps.
pub(super) fn marks(head: &Head<'_>) -> Vec<u64> {
    const MESSAGES: &[u8] = b"\"messages\"";
    let messages_at = head.start.windows(MESSAGES.len()).position(|window| window == MESSAGES);
    let (info, messages) = head.start.split_at(messages_at.unwrap_or(head.start.len()));

    let ids = ["id", "parentID"].into_iter().filter_map(|key| values(info, key).next());
    let first_message_time = first_number(messages, "created");
    ids.chain(first_message_time).map(|value| mark("session", value)).collect()
}

/// An exported session, and the file that it was read from.
struct Export<'a> {
    file: &'a SourceFile,
    session: Value,
}

/// Reads one export per session. An export holds the whole session, so a later one replaces an earlier one.
fn latest_exports<'a>(files: &'a [SourceFile], context: &mut ImportContext) -> Vec<Export<'a>> {
    let mut exports: Vec<Export<'a>> = Vec::new();
    for file in files {
        let mut session = Value::Null;
        positions::values(file, context, |_, value, _| session = value);

        let id = text(&session, "info.id");
        let known = exports.iter_mut().find(|known| id.is_some() && text(&known.session, "info.id") == id);
        let Some(known) = known else {
            exports.push(Export { file, session });
            continue;
        };

        let (old_messages, old_update) = progress(&known.session);
        let (new_messages, new_update) = progress(&session);
        context.tell(counted_once(&file.path, old_messages.min(new_messages), "message"));
        if (new_messages, new_update) > (old_messages, old_update) {
            *known = Export { file, session };
        }
    }
    exports
}

/// Returns the number of messages and the time of the last update, which order the exports of a session.
fn progress(export: &Value) -> (usize, Option<Time>) {
    (list(export, "messages").len(), time(export, "info.time.updated"))
}

pub(super) fn read(files: &[SourceFile], context: &mut ImportContext) -> Vec<Trace> {
    let exports = latest_exports(files, context);

    // A family is a main session, followed by the sessions of its subagents.
    let mut runs = Vec::new();
    for indices in families(&parent_indices(&exports)) {
        let family: Vec<&Export<'_>> = indices.into_iter().map(|index| &exports[index]).collect();
        if let Some(trace) = build_trace(&family, context)
            && let Some(main) = family.first()
        {
            runs.push((trace, forked_at(&main.session)));
        }
    }
    count_once(runs, context)
}

/// Returns, for each export, the index of the export of its parent session, if that is present.
fn parent_indices(exports: &[Export<'_>]) -> Vec<Option<usize>> {
    let mut index_by_id: BTreeMap<&str, usize> = BTreeMap::new();
    for (index, export) in exports.iter().enumerate() {
        if let Some(id) = text(&export.session, "info.id") {
            index_by_id.insert(id, index);
        }
    }
    exports.iter().map(|export| index_by_id.get(text(&export.session, "info.parentID")?).copied()).collect()
}

/// Returns the time at which a session was forked, or `None` if it is not a fork. A fork is recognized by having been
/// created after its first message.
fn forked_at(session: &Value) -> Option<Time> {
    let first_message_time = time(info(list(session, "messages").first()?), "time.created")?;
    time(session, "info.time.created").filter(|created| *created > first_message_time)
}

/// Returns the trace of a session and its subagents, each of which is a separate session.
fn build_trace(family: &[&Export<'_>], context: &mut ImportContext) -> Option<Trace> {
    let Export { file, session: main } = family.first()?;
    let version = text(main, "info.version").unwrap_or_default();
    let mut run = ChatRun::new(OPENCODE.name, &format!("opencode {version}"), text(main, "info.id"), file);

    let mut names = Ids::default();
    // The session id and the agent of each export, the main session first.
    let mut members: Vec<(&str, AgentId)> = Vec::new();
    for Export { session, .. } in family {
        let name = if members.is_empty() { "main" } else { agent_name(session).unwrap_or("subagent") };
        members.push((text(session, "info.id").unwrap_or_default(), run.agent(&names.unique(name))));
    }

    let subagents = members[1..].iter().copied().collect();
    let mut reader = FamilyReader { run, subagents, missing: BTreeSet::new(), version: version_numbers(version) };
    for (export, &(_, agent)) in family.iter().zip(&members) {
        reader.add_session(export, agent, context);
    }

    note_missing(&mut reader.run, reader.missing.len(), context);
    reader.run.finish(file, Quality::Recorded, context)
}

/// Returns the leading numbers of a version: `[1, 4, 2]` for `1.4.2`.
fn version_numbers(version: &str) -> Vec<u32> {
    version.split('.').map_while(|part| part.parse().ok()).collect()
}

/// Returns the first agent or mode that an answer in the session names.
fn agent_name(session: &Value) -> Option<&str> {
    let mut answers = list(session, "messages").iter().filter(|message| role(message) == "assistant");
    answers.find_map(|message| first_text(info(message), "agent", "mode"))
}

/// Returns the object with the fields of a message: `info` in version 1, and the message itself in version 2.
fn info(message: &Value) -> &Value {
    message.get("info").unwrap_or(message)
}

fn role(message: &Value) -> &str {
    first_text(info(message), "role", "type").unwrap_or_default()
}

/// Returns the text at the first of two paths that has one. The versions of opencode name many fields differently.
fn first_text<'a>(value: &'a Value, one: &str, other: &str) -> Option<&'a str> {
    text(value, one).or_else(|| text(value, other))
}

/// A session and its subagents under construction.
struct FamilyReader<'a> {
    run: ChatRun,
    /// Subagents by session id.
    subagents: BTreeMap<&'a str, AgentId>,
    /// Sessions that were started but not exported.
    missing: BTreeSet<&'a str>,
    /// The parts of opencode's version number, such as `[1, 4, 2]`.
    version: Vec<u32>,
}

impl<'a> FamilyReader<'a> {
    /// Adds the messages of an exported session, and reports each message that has no time.
    fn add_session(&mut self, export: &'a Export<'_>, agent: AgentId, context: &mut ImportContext) {
        for (index, message) in list(&export.session, "messages").iter().enumerate() {
            if let Some(start) = time(info(message), "time.created") {
                self.add(agent, start, message);
            } else {
                let prefix = if message.get("info").is_some() { "info." } else { "" };
                no_time(export.file, 0, &format!("messages[{index}].{prefix}time.created"), context);
            }
        }
    }

    /// Adds a message of any role that was created at `start`.
    fn add(&mut self, agent: AgentId, start: Time, message: &'a Value) {
        let parts = list(message, if message.get("info").is_some() { "parts" } else { "content" });
        let is_synthetic = !parts.is_empty() && parts.iter().all(|part| part["synthetic"] == true);
        let is_subagent = agent.index() > 0;
        let has_compaction_part = parts.iter().any(|part| part["type"] == "compaction");
        match role(message) {
            "assistant" => self.add_answer(agent, start, message, parts),
            kind if kind == "compaction" || has_compaction_part => {
                self.run.compacted(agent, (start, start));
                if at(message, "tokens").is_some() {
                    self.add_answer(agent, start, message, &[]);
                }
            }
            // No person typed this prompt, so the agent's clock advances without a wait for a person.
            "user" if is_subagent || is_synthetic => self.run.goes_on(agent, start),
            "user" => {
                let prompt_text: String = parts.iter().chain([message]).filter_map(|part| text(part, "text")).collect();
                self.run.prompt(agent, start, &prompt_text);
            }
            kind => {
                let irrelevant = "agent-switched model-switched location-switched synthetic system skill shell";
                self.run.drift.skip(kind, message, irrelevant);
            }
        }
    }

    /// Adds a call and its tools.
    fn add_answer(&mut self, agent: AgentId, start: Time, message: &Value, parts: &'a [Value]) {
        let fields = info(message);
        let tools = parts.iter().filter(|part| part["type"] == "tool");
        // The call ends with its stream. If that time is missing, the start of its last tool or the end of the message
        // stands in for it.
        let end = time(fields, "time.streamed")
            .or_else(|| tools.clone().filter_map(tool_start).max())
            .or_else(|| time(fields, "time.completed"))
            .unwrap_or(start)
            .max(start);

        let is_version_2 = message.get("info").is_none();
        let excludes_reasoning = is_version_2 || self.version.as_slice() >= SEPARATE_REASONING_SINCE;
        let usage = usage(fields, excludes_reasoning);
        let has_output = usage.output.is_some_and(|tokens| tokens > 0);
        if !has_output && let Some(error) = at(fields, "error") {
            return self.run.failed(agent, end, first_text(error, "name", "type").unwrap_or("api_error"));
        }

        let is_empty = parts.iter().all(|part| part["type"] != "tool" && text(part, "text").is_none_or(str::is_empty));
        let id = text(fields, "id");
        let model = first_text(fields, "modelID", "model.id");
        let finish = text(fields, "finish");
        let reasoning = tokens(fields, "tokens.reasoning").unwrap_or(0);
        self.run.call(
            agent,
            end,
            &ChatCall { id, model, usage, finish, start: Some(start), is_empty, reasoning, ..ChatCall::default() },
        );

        for tool in tools {
            self.add_tool(agent, tool, end);
        }
    }

    /// Adds a tool that the call ending at `call_end` requested, and the subagent that the tool started, if any.
    fn add_tool(&mut self, agent: AgentId, tool: &'a Value, call_end: Time) {
        let started = tool_start(tool).unwrap_or(call_end);
        let ended = time(tool, "state.time.end").or_else(|| time(tool, "time.completed")).unwrap_or(started);
        self.run.tool(agent, (started, ended.max(started)), &tool_facts(tool));

        let Some(session) = first_text(tool, "state.metadata.sessionId", "state.metadata.sessionID") else { return };
        if let Some(&subagent) = self.subagents.get(session) {
            self.run.spawned(subagent);
        } else {
            self.missing.insert(session);
        }
    }
}

fn tool_start(tool: &Value) -> Option<Time> {
    ["state.time.start", "time.ran", "time.created"].into_iter().find_map(|key| time(tool, key))
}

fn usage(fields: &Value, excludes_reasoning: bool) -> Usage {
    let count = |key: &str| tokens(fields, &format!("tokens.{key}"));
    let usage = Usage::beside_cache(count("input"), count("cache.read"), count("cache.write"), count("output"));
    let reasoning = count("reasoning");
    let total = count("total");
    // `beside_cache` has already added the cached tokens to the input.
    ReportedUsage { usage, reasoning, total, excludes_cache: false, excludes_reasoning }.normalize()
}

fn tool_facts(tool: &Value) -> ChatTool<'_> {
    let name = first_text(tool, "tool", "name").unwrap_or("unknown");
    let file = first_text(tool, "state.input.filePath", "state.input.path");
    ChatTool {
        id: first_text(tool, "callID", "id"),
        name,
        error: (text(tool, "state.status") == Some("error")).then_some("tool_error"),
        reads: if name == "read" { file } else { None },
        writes: if matches!(name, "write" | "edit" | "multiedit") { file } else { None },
        is_question: name == "question",
    }
}
