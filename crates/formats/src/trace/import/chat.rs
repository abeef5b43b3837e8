//! Common parts of the importers of chat logs, in which each agent works one step at a time.
//!
//! An importer feeds prompts, model calls and tool calls to a [`ChatRun`]. Such logs often record only when a step
//! ended, so the run keeps a clock for each agent, from which the agent's next step starts.

use std::collections::{BTreeMap, BTreeSet};

use compact_str::CompactString;
use serde_json::Value;

use crate::engine::Time;
use crate::problem::plural;
use crate::table::json::{number, text};
use crate::table::timestamp::epoch_unit;
use crate::table::{ImportContext, SourceFile, timestamp};
use crate::team::AgentId;
use crate::trace::builder::Builder;
use crate::trace::import::drift::Drift;
use crate::trace::import::session::{self, Ids, failed_call, path};
use crate::trace::import::{naming, order};
use crate::trace::model::{Class, FileUse, Operation, Quality, Trace, TraceStep, Usage};

/// A trace under construction.
pub(super) struct ChatRun {
    pub(super) builder: Builder,
    /// Records of unknown kinds, which may show that the log format has changed.
    pub(super) drift: Drift,
    ids: Ids,
    /// The tool call that started each subagent.
    spawns: BTreeMap<AgentId, CompactString>,
    /// The clock of each agent: the time from which its next step starts.
    clocks: BTreeMap<AgentId, Time>,
    /// Fingerprints of the prompts of a person.
    prompts: Vec<u64>,
    models: BTreeSet<String>,
    call_count: usize,
}

/// Facts about a model call.
#[derive(Default)]
pub(super) struct ChatCall<'a> {
    pub(super) id: Option<&'a str>,
    pub(super) model: Option<&'a str>,
    pub(super) usage: Usage,
    /// The reason why the model stopped.
    pub(super) finish: Option<&'a str>,
    /// Time from the start of the call to the first part of its answer.
    pub(super) first_chunk: Option<Time>,
    /// Start of the call. If `None`, the call starts at the time of the agent's clock.
    pub(super) start: Option<Time>,
    /// True if the answer was lost to an error.
    pub(super) is_lost: bool,
    /// True if the answer has neither text nor tool calls. If it has no output tokens either, the time of the call
    /// counts as waiting.
    pub(super) is_empty: bool,
    /// Number of input tokens that were written to the one-hour cache.
    pub(super) cache_write_1h: u32,
    /// Number of output tokens that are reasoning.
    pub(super) reasoning: u32,
}

/// Facts about a tool call.
#[derive(Default)]
pub(super) struct ChatTool<'a> {
    pub(super) id: Option<&'a str>,
    pub(super) name: &'a str,
    pub(super) error: Option<&'a str>,
    /// Path of the file that the tool reads.
    pub(super) reads: Option<&'a str>,
    /// Path of the file that the tool writes.
    pub(super) writes: Option<&'a str>,
    /// True if the tool asks a person.
    pub(super) is_question: bool,
}

impl ChatRun {
    /// Begins the trace of a file. The trace is named after the session, or else after the file.
    pub(super) fn new(format: &str, producer: &str, session: Option<&str>, file: &SourceFile) -> ChatRun {
        let name = session.map_or_else(|| naming::stem(&file.path), naming::name);
        ChatRun {
            builder: Builder::new(&name, format, producer.trim()),
            drift: Drift::default(),
            ids: Ids::default(),
            spawns: BTreeMap::new(),
            clocks: BTreeMap::new(),
            prompts: Vec::new(),
            models: BTreeSet::new(),
            call_count: 0,
        }
    }

    pub(super) fn agent(&mut self, name: &str) -> AgentId {
        self.builder.agent(&naming::name(name))
    }

    /// Returns the agent's clock, which is the time until which its activity is known. This is usually the end of its
    /// latest step or the time of its latest prompt.
    pub(super) fn until(&self, agent: AgentId) -> Option<Time> {
        self.clocks.get(&agent).copied()
    }

    /// Records that the agent goes on working from `at`. This sets its clock, even to an earlier time.
    pub(super) fn goes_on(&mut self, agent: AgentId, at: Time) {
        self.clocks.insert(agent, at);
    }

    /// Adds a prompt that a person typed. The time since the agent's last step becomes a wait for that person.
    pub(super) fn prompt(&mut self, agent: AgentId, at: Time, prompt_text: &str) {
        self.prompts.push(session::fingerprint(prompt_text));
        if let Some(since) = self.until(agent).filter(|since| *since < at) {
            let id = self.ids.numbered("wait");
            let mut step =
                TraceStep { id, operation: Operation::HumanWait, agent, start: since, end: at, ..TraceStep::default() };
            step.more_mut().est.push(self.builder.name("gen_ai.operation.name"));
            self.builder.push(step);
        }
        self.advance_to(agent, at);
    }

    /// Moves the agent's clock forward to `at`. A clock that is already later stays as it is.
    fn advance_to(&mut self, agent: AgentId, at: Time) {
        let clock = self.clocks.entry(agent).or_insert(at);
        *clock = at.max(*clock);
    }

    /// Returns a unique step id, based on the recorded id if there is one.
    fn step_id(&mut self, recorded: Option<&str>, kind: &'static str) -> CompactString {
        match recorded {
            Some(id) => self.ids.unique(&naming::id(id)),
            None => self.ids.numbered(kind),
        }
    }

    /// Adds a model call that ends at `end`.
    pub(super) fn call(&mut self, agent: AgentId, end: Time, call: &ChatCall<'_>) {
        self.call_count += 1;
        let start = call.start.or(self.until(agent)).unwrap_or(end).min(end);
        let id = self.step_id(call.id, "call");
        let mut step = TraceStep { id, agent, start, end, usage: call.usage, ..TraceStep::default() };

        if let Some(model) = call.model.map(naming::name) {
            step.model = Some(self.builder.name(&model));
            self.models.insert(model);
        }
        if call.is_lost {
            step.class = Some(Class::Wait);
            step.more_mut().error = Some(self.builder.name("api_error"));
        }
        if call.is_empty && call.usage.output.unwrap_or(0) == 0 {
            session::lose_empty(&mut self.builder, &mut step);
        }
        step.set_cache_write_1h(call.cache_write_1h);
        step.set_reasoning_tokens(call.reasoning);
        if let Some(finish) = call.finish {
            step.more_mut().finish_reasons.push(self.builder.name(&naming::error_type(finish)));
        }
        // A first chunk after the end of the call is impossible, so such a value is dropped.
        if let Some(delay) = call.first_chunk
            && delay <= end - start
        {
            step.more_mut().first_chunk = Some(delay);
        }

        self.builder.push(step);
        self.goes_on(agent, end);
    }

    /// Adds a tool call.
    pub(super) fn tool(&mut self, agent: AgentId, (start, end): (Time, Time), tool: &ChatTool<'_>) {
        let id = self.step_id(tool.id, "tool");
        let operation = if tool.is_question { Operation::HumanWait } else { Operation::ExecuteTool };
        let mut step = TraceStep { id, operation, agent, start: start.min(end), end, ..TraceStep::default() };

        if let Some(written) = self.file_use(tool.writes, tool) {
            step.writes.push(written);
        }
        if let Some(read) = self.file_use(tool.reads, tool) {
            step.more_mut().reads.push(read);
        }
        let more = step.more_mut();
        more.tool = Some(self.builder.name(&naming::name(tool.name)));
        more.error = tool.error.map(|error| self.builder.name(&naming::error_type(error)));

        self.builder.push(step);
        self.advance_to(agent, end);
    }

    /// Returns the record of a tool's access to the file `name`, if that is a valid path.
    fn file_use(&mut self, name: Option<&str>, tool: &ChatTool<'_>) -> Option<FileUse> {
        let name = self.builder.name(path(name?)?);
        Some(FileUse { ok: Some(tool.error.is_none()), ..FileUse::new(name) })
    }

    /// Records that the latest step started `subagent`, unless an earlier step already started that subagent.
    pub(super) fn spawned(&mut self, subagent: AgentId) {
        let Some(tool) = self.builder.steps().last() else { return };
        // An agent cannot have started itself.
        if tool.agent != subagent {
            self.spawns.entry(subagent).or_insert_with(|| tool.id.clone());
        }
    }

    /// Adds a context compaction.
    pub(super) fn compacted(&mut self, agent: AgentId, (start, end): (Time, Time)) {
        let step = session::compaction(&mut self.builder, &mut self.ids, agent, (start, end));
        self.builder.push(step);
        let total = self.builder.header().totals.entry("x.compactions").or_insert(Value::Null);
        *total = (total.as_u64().unwrap_or(0) + 1).into();
        self.advance_to(agent, end);
    }

    /// Puts the steps of each subagent inside the tool call that started it.
    fn nest_subagents(&mut self) {
        for (agent, tool) in &self.spawns {
            if let Some(agent) = self.builder.header().agents.get_mut(agent.index()) {
                agent.role = Some("subagent".to_owned());
                agent.spawned_by = Some(tool.to_string());
            }
        }
        for step in self.builder.steps() {
            if let Some(tool) = self.spawns.get(&step.agent) {
                step.more_mut().parent = Some(tool.clone());
            }
        }
    }

    /// Adds a failed attempt to call a model, which ends at `end`.
    pub(super) fn failed(&mut self, agent: AgentId, end: Time, kind: &str) {
        let start = self.until(agent).unwrap_or(end).min(end);
        let kind = naming::error_type(kind);
        let step = failed_call(&mut self.builder, &mut self.ids, agent, (start, end), &kind);
        self.builder.push(step);
        self.goes_on(agent, end);
    }

    /// Returns the trace, or `None` without a model call. `end_quality` says how reliable the ends of steps are.
    pub(super) fn finish(
        mut self,
        file: &SourceFile,
        end_quality: Quality,
        context: &mut ImportContext,
    ) -> Option<Trace> {
        self.drift.report(&file.path, context);
        self.nest_subagents();
        if self.call_count == 0 {
            context.nothing_in(&file.path);
            return None;
        }

        order::link(self.builder.steps());
        self.record_qualities(end_quality);

        session::set_work(&mut self.builder, &self.prompts);
        self.builder.label("model", Vec::from_iter(self.models).join("+"));
        let has_wall_clock = end_quality != Quality::Absent;
        Some(self.builder.finish(has_wall_clock))
    }

    /// Records how reliable each field of the trace is. `end_quality` applies to the ends of steps.
    fn record_qualities(&mut self, end_quality: Quality) {
        let steps = self.builder.steps();
        let has_input = steps.iter().any(|step| step.usage.input.is_some());
        let has_output = steps.iter().any(|step| step.usage.output.is_some());
        let has_files = steps.iter().any(|step| !step.writes.is_empty() || !step.more().reads.is_empty());
        let has_class = steps.iter().any(|step| step.class.is_some());
        self.builder.qualities(&[
            // The greater quality is the worse one, so starts are at best inferred.
            ("start_us", end_quality.max(Quality::Inferred)),
            ("end_us", end_quality),
            ("gen_ai.agent.name", Quality::Recorded),
            ("gen_ai.usage.input_tokens", Quality::recorded_if(has_input)),
            ("gen_ai.usage.output_tokens", Quality::recorded_if(has_output)),
            ("files.read", Quality::recorded_if(has_files)),
            ("files.write", Quality::recorded_if(has_files)),
            ("after", Quality::Inferred),
            ("task.events", Quality::Absent),
            ("tests", Quality::Absent),
            ("class", if has_class { Quality::Inferred } else { Quality::Absent }),
        ]);
    }
}

/// Returns the time at a path: RFC 3339, or a number since 1970 in the unit that [`epoch_unit`] infers.
pub(super) fn time(value: &Value, path: &str) -> Option<Time> {
    if let Some(instant) = text(value, path).and_then(timestamp::parse) {
        return Some(instant.at);
    }
    let number = number(value, path).filter(|number| *number > 0.0)?;
    let us = epoch_unit(number).to_micros(number);
    (us <= timestamp::LATEST.as_us() as f64).then(|| Time::from_us_f64(us))
}

/// Reports a record without a time.
pub(super) fn no_time(file: &SourceFile, line: usize, path: &str, context: &mut ImportContext) {
    context.bad(
        &file.path,
        line,
        path,
        "the time is missing or unreadable",
        "an RFC 3339 time, or a number since 1970",
    );
}

/// Notes that a run started subagents whose logs were not found.
pub(super) fn note_missing(run: &mut ChatRun, subagents: usize, context: &mut ImportContext) {
    if subagents > 0 {
        let name = &run.builder.header().trace;
        let subagents = plural(subagents, "subagent");
        context.remark(
            "missing-subagent",
            format!("{name}: the session of {subagents} is missing, and its calls are not counted"),
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn reads_epoch_times_in_every_unit() {
        let expected = Time::from_us(1_772_000_018_000_000);
        for per_second in [1_u64, 1000, 1_000_000, 1_000_000_000] {
            let record = json!({ "at": 1_772_000_018 * per_second });
            assert_eq!(time(&record, "at"), Some(expected), "{record}");
        }
        assert_eq!(time(&json!({ "at": 1e300 }), "at"), None);
    }
}
