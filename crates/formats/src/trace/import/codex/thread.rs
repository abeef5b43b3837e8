//! Threads: the records of one rollout file, and the steps made from them.
//!
//! A thread that is forked from another one begins with a copy of that thread's records, its *history*. The history is
//! dropped, so that every call counts once.

use compact_str::CompactString;
use std::cmp::Reverse;
use std::collections::BTreeSet;

use serde_json::Value;

use crate::engine::Time;
use crate::table::json::{at, lines, text};
use crate::table::timestamp;
use crate::table::{ImportContext, SourceFile};
use crate::team::AgentId;
use crate::trace::builder::Builder;
use crate::trace::import::codex::agent::StepBuilder;
use crate::trace::import::codex::record::{self, Mark, RecordKind, TokenCounts};
use crate::trace::import::drift::Drift;
use crate::trace::import::session::{Ids, identifier, stem};
use crate::trace::model::TraceStep;

/// Records count as written at once if they lie within this time of the first record of the file.
const MAX_HISTORY_WRITE_TIME: Time = Time::from_us(1_000_000);

/// Types of lines that say nothing about calls, tools or waits.
const IRRELEVANT: &str = "world_state inter_agent_communication inter_agent_communication_metadata";

/// The records of one agent. They come from one file, unless `merge` has added other files of the same thread.
#[derive(Default)]
pub(super) struct Thread {
    pub(super) path: String,
    pub(super) id: String,
    pub(super) parent: Option<String>,
    pub(super) forked_from: Option<String>,
    pub(super) role: Option<String>,
    /// Name that the program gives to a subagent.
    pub(super) nickname: Option<String>,
    pub(super) version: String,
    pub(super) lacks_zone: bool,
    /// True once the first `session_meta` record has been read.
    has_meta: bool,
    /// True if the rollout begins with the records of another thread.
    pub(super) has_history: bool,
    records: Vec<ThreadRecord>,
    /// True if the records that were dropped left the priority tier switched on.
    first_tier: String,
    /// Calls from `token_usage_record` lines. Most of these calls are also in `records`, from `token_count` events.
    usage_records: Vec<ThreadRecord>,
    drift: Drift,
}

struct ThreadRecord {
    at: Time,
    kind: RecordKind,
}

impl ThreadRecord {
    /// Returns the token counts if the record is a call.
    fn usage(&self) -> Option<TokenCounts> {
        match &self.kind {
            RecordKind::Call(tokens, _) => Some(tokens.last),
            _ => None,
        }
    }
}

/// The steps of a thread, and the facts that were collected while building them.
pub(super) struct ThreadResult {
    pub(super) number: AgentId,
    pub(super) name: String,
    pub(super) steps: Vec<TraceStep>,
    pub(super) is_done: bool,
    /// Ids of subagent threads, with the steps that started them.
    pub(super) spawns: Vec<(String, CompactString)>,
    pub(super) models: BTreeSet<String>,
    pub(super) compactions: u64,
    /// Fingerprints of the prompts.
    pub(super) prompts: Vec<u64>,
}

impl Thread {
    pub(super) fn read(file: &SourceFile, context: &mut ImportContext) -> Thread {
        let id = stem(&file.path).to_owned();
        let mut thread = Thread { path: file.path.clone(), id, ..Thread::default() };
        lines(file, context, |number, line, context| thread.add_line(file, number, &line, context));
        thread.drift.report(&file.path, context);

        // Add the calls that appear only in `token_usage_record` lines.
        let known_usages: BTreeSet<_> = thread.records.iter().map(ThreadRecord::usage).collect();
        thread.records.extend(thread.usage_records.drain(..).filter(|record| !known_usages.contains(&record.usage())));
        thread.records.sort_by_key(|record| record.at);
        thread
    }

    fn add_line(&mut self, file: &SourceFile, number: usize, line: &Value, context: &mut ImportContext) {
        let line_type = text(line, "type").unwrap_or_default();
        let Some(payload) = at(line, "payload") else { return self.drift.skip(line_type, line, IRRELEVANT) };
        let kind = match line_type {
            "session_meta" => return self.read_meta(payload),
            "turn_context" => {
                text(payload, "model").and_then(identifier).map(|model| RecordKind::Model(model.to_owned()))
            }
            "response_item" => record::parse_response_item(payload, number, &mut self.drift),
            "event_msg" => record::parse_event(payload, &mut self.drift),
            "compacted" => Some(RecordKind::Compacted),
            "token_usage_record" => record::call_tokens(payload, "usage", "thread_token_usage")
                .map(|tokens| RecordKind::Call(tokens, Vec::new())),
            _ => return self.drift.skip(line_type, line, IRRELEVANT),
        };
        let Some(kind) = kind else { return };

        let Some(instant) = text(line, "timestamp").and_then(timestamp::parse) else {
            context.bad(&file.path, number, "timestamp", "the time is missing or unreadable", "an RFC 3339 time");
            return;
        };
        self.lacks_zone |= !instant.has_zone;
        let records = if line_type == "token_usage_record" { &mut self.usage_records } else { &mut self.records };
        records.push(ThreadRecord { at: instant.at, kind });
    }

    /// Reads a `session_meta` record. The first describes this thread; later ones describe the threads that it
    /// continues.
    fn read_meta(&mut self, payload: &Value) {
        let name = |path: &str| text(payload, path).and_then(identifier).map(str::to_owned);
        if self.has_meta {
            self.has_history |= name("id").is_some_and(|id| id != self.id);
            return;
        }

        self.has_meta = true;
        if let Some(id) = name("id") {
            self.id = id;
        }
        self.version = name("cli_version").unwrap_or_default();
        let spawn = "source.subagent.thread_spawn";
        self.parent = name(&format!("{spawn}.parent_thread_id")).or_else(|| name("parent_thread_id"));
        self.forked_from = name("forked_from_id");
        self.has_history = self.forked_from.is_some();
        self.role = name("agent_role").or_else(|| name(&format!("{spawn}.agent_role")));
        self.nickname = name("agent_nickname").or_else(|| name(&format!("{spawn}.agent_nickname")));
    }

    /// Returns the identities of the records that a continuation of this thread would repeat.
    pub(super) fn marks(&self) -> BTreeSet<Mark> {
        self.records.iter().filter_map(|record| record.kind.mark()).collect()
    }

    /// Removes the copied history, and returns the number of its records. Codex writes the history all at once, before
    /// the thread's own first turn.
    pub(super) fn drop_history(&mut self) -> usize {
        if !self.has_history {
            return 0;
        }

        // The history can contain turns of its own, so the thread's first turn is the last candidate.
        let history_length = (0..self.records.len()).rfind(|&index| self.may_begin_first_turn(index)).unwrap_or(0);
        self.drop_first(history_length);
        history_length
    }

    /// Returns true if a record begins a turn, and all records before it were written at once.
    fn may_begin_first_turn(&self, index: usize) -> bool {
        if !matches!(self.records[index].kind, RecordKind::TurnBegins) {
            return false;
        }
        let Some(previous) = self.records[..index].last() else { return true };
        previous.at <= self.records[0].at + MAX_HISTORY_WRITE_TIME
    }

    /// Removes the first `count` records, but remembers the service tier that they left in force.
    fn drop_first(&mut self, count: usize) {
        for record in self.records.drain(..count) {
            if let RecordKind::Tier(tier) = record.kind {
                self.first_tier = tier;
            }
        }
    }

    /// Removes all records up to and including the last one whose identity is in `known`.
    pub(super) fn drop_repeated(&mut self, known: &BTreeSet<Mark>) {
        let last_known =
            self.records.iter().rposition(|record| record.kind.mark().is_some_and(|mark| known.contains(&mark)));
        if let Some(last) = last_known {
            self.drop_first(last + 1);
        }
    }

    /// Returns the key that orders the files of one thread: the earliest first, and then the longest.
    fn merge_order(&self) -> (Option<Time>, Reverse<usize>) {
        (self.records.first().map(|first| first.at), Reverse(self.records.len()))
    }

    /// Merges another file of the same thread, such as an archived copy. Returns the number of repeated records.
    pub(super) fn merge(&mut self, mut other: Thread) -> usize {
        if other.merge_order() < self.merge_order() {
            std::mem::swap(self, &mut other);
        }

        let count_before = other.records.len();
        other.drop_repeated(&self.marks());
        // Only records that continue this file are new.
        if let Some(last) = self.records.last() {
            other.records.retain(|record| record.at > last.at);
        }
        let repeated = count_before - other.records.len();
        self.records.append(&mut other.records);
        repeated
    }

    /// Converts the records into the steps of the agent with this number and name.
    pub(super) fn build_steps(
        &mut self,
        builder: &mut Builder,
        ids: &mut Ids,
        number: AgentId,
        name: &str,
    ) -> ThreadResult {
        let mut step_builder = StepBuilder::new(builder, ids, number, self.parent.is_none());
        step_builder.tier.clone_from(&self.first_tier);
        for record in std::mem::take(&mut self.records) {
            step_builder.add_record(record.at, record.kind);
        }
        step_builder.finish();

        let StepBuilder { is_done, steps, spawns, models, compactions, prompts, .. } = step_builder;
        ThreadResult { number, name: name.to_owned(), steps, is_done, spawns, models, compactions, prompts }
    }
}
