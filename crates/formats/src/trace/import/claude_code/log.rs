//! Sorts the lines of a session by agent, and builds the trace from them.
//!
//! A sidechain is a chain of lines that Claude Code marks with `isSidechain`: the conversation of a subagent. All other
//! lines are main lines. A *team* is the feature of Claude Code in which several sessions work together under a lead.

use compact_str::CompactString;
use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use crate::engine::Time;
use crate::problem::plural;
use crate::table::json::text;
use crate::table::name_words::is_listed;
use crate::table::timestamp;
use crate::table::{ImportContext, SourceFile};
use crate::team::AgentId;
use crate::trace::builder::Builder;
use crate::trace::import::claude_code::agent::{SessionFacts, StepBuilder};
use crate::trace::import::claude_code::json::Json;
use crate::trace::import::claude_code::line::{self, AgentTotals, Event, EventKind, PromptSource, SharedTask};
use crate::trace::import::drift::Drift;
use crate::trace::import::session::{self, Ids, Member, identifier};
use crate::trace::model::{Quality, Trace, TraceStep};

/// Name of the agent that the person talks to.
const MAIN: &str = "main";
/// Name of the agent that leads a team.
const LEAD: &str = "team-lead";
/// Prefix of the names `branch-1`, `branch-2` and so on, for the agents of forked sessions.
const BRANCH: &str = "branch-";
/// Prefix of the ids of subagents that compact the context.
const COMPACTION_PREFIX: &str = "acompact";

/// Types of lines, and subtypes of system lines, that say nothing about calls, tools or waits.
const IRRELEVANT: &str = "progress attachment file-history-snapshot queue-operation last-prompt summary mode \
    permission-mode agent-name agent-color agent-setting ai-title custom-title tag pr-link frame-link bridge-session \
    worktree-state relocated started result atis-latch attribution-snapshot content-replacement system turn_duration \
    stop_hook_summary local_command informational away_summary bridge_status microcompact_boundary session_start";

/// Lines of a session, reduced to events of agents.
#[derive(Default)]
pub(super) struct Session {
    agents: BTreeMap<String, AgentLog>,
    /// Fingerprints of the ids of lines read so far: several files can contain the same line.
    seen_lines: BTreeSet<u64>,
    /// Agent of each message. An agent that inherits the context of another repeats its messages.
    message_owners: BTreeMap<String, String>,
    /// The sidechain of each line that has no agent id, by the line's `uuid`.
    sidechain_of_line: BTreeMap<String, String>,
    /// Number of sidechains, which get numbers in place of names.
    sidechain_count: usize,
    /// Agent that owns the main lines of the current file.
    main_line_owner: Option<String>,
    /// Time of the main agent's last event in the earlier files.
    main_agent_end: Time,
    /// Number of forked sessions that got an agent of their own.
    branch_count: usize,
    /// Name of the team of agents.
    team: Option<String>,
    /// Number of lines that repeat those of other files.
    repeated_lines: usize,
    /// Task list that the agents share.
    shared_tasks: BTreeMap<String, SharedTask>,
    /// Totals of each subagent, as reported by the result of the tool that started it.
    subagent_totals: BTreeMap<String, AgentTotals>,
    versions: BTreeSet<String>,
    has_calls: bool,
    /// Ids of the replies in fast mode.
    fast_replies: BTreeSet<String>,
    lacks_zone: bool,
    pub(super) drift: Drift,
}

/// Events of an agent.
#[derive(Default)]
struct AgentLog {
    events: Vec<Event>,
    /// Id of the tool use that started the agent.
    started_by: Option<String>,
    /// The type of a subagent, if the log or its `.meta.json` file states one.
    kind: Option<String>,
    /// True if the agent wrote the main lines of a file. In a team, this tells members from subagents.
    owns_main_lines: bool,
}

impl Session {
    /// Begins the next file.
    pub(super) fn begin_file(&mut self) {
        self.main_line_owner = None;
        let main = self.agents.get(MAIN).into_iter().flat_map(|log| &log.events);
        self.main_agent_end = main.map(|event| event.at).max().unwrap_or(Time::ZERO);
    }

    /// Adds the facts from a subagent's `.meta.json` file.
    pub(super) fn describe_agent(&mut self, agent: &str, metadata: &Value) {
        let Some(log) = self.agents.get_mut(agent) else { return };
        let identifier_at = |key: &str| text(metadata, key).and_then(identifier).map(str::to_owned);
        log.kind = log.kind.take().or_else(|| identifier_at("agentType"));
        let keys = ["toolUseId", "toolUseID", "tool_use_id", "parentToolUseID"];
        log.started_by = log.started_by.take().or_else(|| keys.into_iter().find_map(identifier_at));
    }

    /// Adds a line of a file. `file_agent` is the subagent to which the file belongs, if any.
    pub(super) fn add_line(
        &mut self,
        file: &SourceFile,
        file_agent: Option<&str>,
        line_number: usize,
        line: Json<'_>,
        context: &mut ImportContext,
    ) {
        self.record_version(line);

        // A progress record wraps a line of a subagent.
        let (inner, progress_agent) = match line.text("type") {
            Some("progress") if line.text("data.type") == Some("agent_progress") => {
                let Some(inner) = line.at("data.message") else { return };
                (inner, Some(self.agent_of_progress(line)))
            }
            Some("user" | "assistant" | "system") => (line, None),
            kind => {
                self.skip(kind.unwrap_or_default(), line);
                return;
            }
        };
        let Some(event_kind) = self.parse_event(inner, line_number) else { return };

        let time_text = inner.text("timestamp").or_else(|| line.text("timestamp"));
        let Some(instant) = time_text.and_then(timestamp::parse) else {
            context.bad(&file.path, line_number, "timestamp", "the time is missing or unreadable", "an RFC 3339 time");
            return;
        };

        let is_new = self.mark_as_seen(inner);
        if !is_new {
            // A subagent's lines are routinely in both its own file and progress records. Only other repeats show a
            // resumed or forked session.
            let is_from_subagent = file_agent.is_some() || progress_agent.is_some();
            if !is_from_subagent {
                self.repeated_lines += 1;
            }
            return;
        }

        self.lacks_zone |= !instant.has_zone;
        let agent = progress_agent.unwrap_or_else(|| self.agent_of(line, file_agent, instant.at));
        self.add_event(agent, inner, Event { at: instant.at, kind: event_kind });
    }

    /// Remembers the version of Claude Code that wrote a line.
    fn record_version(&mut self, line: Json<'_>) {
        let Some(version) = line.text("version").and_then(identifier) else { return };
        if version.starts_with(|c: char| c.is_ascii_digit()) && !self.versions.contains(version) {
            self.versions.insert(version.to_owned());
        }
    }

    /// Returns the event that a line describes, if there is one.
    fn parse_event(&mut self, line: Json<'_>, line_number: usize) -> Option<EventKind> {
        match line.text("type")? {
            "assistant" => line::parse_assistant(line, line_number),
            "user" => Some(line::parse_user(line)),
            "system" => {
                let event = line::parse_system(line);
                if event.is_none() {
                    self.skip(line.text("subtype").unwrap_or("system"), line);
                }
                event
            }
            _ => None,
        }
    }

    /// Remembers the ids of a line. Returns true if no earlier line had one of them.
    fn mark_as_seen(&mut self, line: Json<'_>) -> bool {
        // A forked session gives new ids to the lines that it repeats, and keeps the original ids in `forkedFrom`.
        let ids = ["forkedFrom.messageUuid", "uuid"].map(|key| line.text(key).map(session::fingerprint));
        let is_repeated = ids.iter().flatten().any(|id| self.seen_lines.contains(id));
        self.seen_lines.extend(ids.into_iter().flatten());
        !is_repeated
    }

    /// Skips a line. An unknown kind of line is recorded, because it may show that the format has changed.
    fn skip(&mut self, kind: &str, line: Json<'_>) {
        // Irrelevant lines are frequent and can be long, so only unknown ones are copied.
        if !is_listed(kind, IRRELEVANT) {
            self.drift.skip(kind, &serde_json::to_value(line.0).unwrap_or_default(), "");
        }
    }

    /// Adds an event to an agent's log, unless the event repeats a message of another agent.
    fn add_event(&mut self, agent: String, line: Json<'_>, event: Event) {
        match &event.kind {
            EventKind::Reply(reply) => {
                let owner = self.message_owners.entry(reply.message.clone()).or_insert_with(|| agent.clone());
                if *owner != agent {
                    return;
                }
                self.has_calls = true;
                if reply.is_fast {
                    self.fast_replies.insert(reply.message.clone());
                }
                for update in reply.tools.iter().filter_map(|tool| tool.task_update.as_ref()) {
                    self.update_shared_task(update, &agent);
                }
            }
            EventKind::Results(results) => {
                for result in results {
                    if let (Some(tool_use_id), Some(subagent)) = (&result.id, &result.agent) {
                        self.agents.entry(subagent.clone()).or_default().started_by = Some(tool_use_id.clone());
                        self.subagent_totals.insert(subagent.clone(), result.totals);
                    }
                }
            }
            _ => {}
        }

        let owns_main_lines = self.main_line_owner.as_ref() == Some(&agent);
        let log = self.agents.entry(agent).or_default();
        log.owns_main_lines |= owns_main_lines;
        if log.kind.is_none() {
            log.kind = line.text("attributionAgent").and_then(identifier).map(str::to_owned);
        }
        log.events.push(event);
    }

    /// Applies a change that `agent` made to the shared task list.
    fn update_shared_task(&mut self, update: &SharedTask, agent: &str) {
        let task = self.shared_tasks.entry(update.id.clone()).or_default();
        if update.owner.is_some() {
            task.owner.clone_from(&update.owner);
        } else if update.status.as_deref() == Some("in_progress") {
            // An agent that starts a task without naming an owner takes the task itself.
            task.owner = Some(agent.to_owned());
        }
        if update.status.is_some() {
            task.status.clone_from(&update.status);
        }
    }

    /// Returns the subagent that a progress record reports on, and remembers the tool use that started it.
    fn agent_of_progress(&mut self, line: Json<'_>) -> String {
        let tool = line.text("parentToolUseID").and_then(identifier);
        let name = line.text("data.agentId").and_then(identifier).or(tool).unwrap_or("subagent").to_owned();
        let log = self.agents.entry(name.clone()).or_default();
        log.started_by = log.started_by.take().or_else(|| tool.map(str::to_owned));
        name
    }

    /// Returns the agent of a line: the agent that the line names, or else the file's agent. Otherwise it is the main
    /// agent, or the agent of the line's sidechain.
    fn agent_of(&mut self, line: Json<'_>, file_agent: Option<&str>, at: Time) -> String {
        if let Some(name) = line.text("agentId").and_then(identifier).or(file_agent) {
            return name.to_owned();
        }
        if line.flag("isSidechain") != Some(true) {
            return self.main_agent(line, at);
        }

        let name = line.text("parentUuid").and_then(|parent| self.sidechain_of_line.get(parent)).cloned();
        let name = name.unwrap_or_else(|| {
            self.sidechain_count += 1;
            format!("sidechain-{}", self.sidechain_count)
        });
        if let Some(uuid) = line.text("uuid") {
            self.sidechain_of_line.insert(uuid.to_owned(), name.clone());
        }
        name
    }

    /// Returns the agent of a main line: a member of a team, or else the main agent. A session that forks from another
    /// one while that is still running gets a separate agent.
    fn main_agent(&mut self, line: Json<'_>, at: Time) -> String {
        if let Some(team) = line.text("teamName").and_then(identifier) {
            self.team = Some(team.to_owned());
            let member = line.text("agentName").and_then(identifier).unwrap_or(LEAD);
            let owner = if member == LEAD { MAIN } else { member };
            self.main_line_owner = Some(owner.to_owned());
        }
        let overlaps_earlier_file = at < self.main_agent_end;
        if self.main_line_owner.is_none() && overlaps_earlier_file {
            self.branch_count += 1;
            self.main_line_owner = Some(format!("{BRANCH}{}", self.branch_count));
        }
        self.main_line_owner.get_or_insert_with(|| MAIN.to_owned()).clone()
    }

    /// Adds notes on fast mode, repeated lines and missing transcripts.
    fn report_notes(&self, id: &str, context: &mut ImportContext) {
        if !self.fast_replies.is_empty() {
            context.tell(session::fast_mode_note(id, self.fast_replies.len()));
        }
        if self.repeated_lines > 0 {
            let lines = plural(self.repeated_lines, "line");
            context.remark(
                "copied-lines",
                format!("{id}: {lines} of resumed or forked sessions repeat earlier ones and count once"),
            );
        }
        self.report_missing_subagents(id, context);
    }

    /// Adds a note on the subagents that the log mentions but has no events of.
    fn report_missing_subagents(&self, id: &str, context: &mut ImportContext) {
        let mut missing = Vec::new();
        for (agent, totals) in &self.subagent_totals {
            if self.agents.get(agent).is_none_or(|log| log.events.is_empty()) {
                missing.push(*totals);
            }
        }
        if missing.is_empty() {
            return;
        }

        let tokens = sum_of_known(missing.iter().map(|totals| totals.tokens));
        let tools = sum_of_known(missing.iter().map(|totals| totals.tools));
        let mut amounts = Vec::new();
        for (total, unit) in [(tokens, "tokens"), (tools, "tool calls")] {
            if let Some(total) = total {
                amounts.push(format!("{total} {unit}"));
            }
        }
        let totals = if amounts.is_empty() { "unknown totals".to_owned() } else { amounts.join(" and ") };
        let agents = plural(missing.len(), "subagent");
        context.remark(
            "missing-subagent",
            format!("{id}: the transcript of {agents} is missing, with {totals} that are not counted here"),
        );
    }

    /// Returns the trace, or `None` without a model call.
    pub(super) fn finish(mut self, id: &str, context: &mut ImportContext) -> Option<Trace> {
        if !self.has_calls {
            return None;
        }
        self.report_notes(id, context);

        let versions = self.versions.iter().map(String::as_str).collect::<Vec<_>>().join("+");
        let mut builder = Builder::new(id, "claude-code", format!("Claude Code {versions}").trim());

        let agents = self.build_agents(&mut builder);
        add_totals(&mut builder, &agents);
        add_work_and_models(&mut builder, &agents);

        let spawns = SpawnIndex::new(&agents);
        let members = agents.into_iter().map(|agent| self.to_member(agent, &spawns));
        session::close(&mut builder, members.collect());
        self.describe_header(&mut builder, id, &versions);
        self.record_qualities(&mut builder);
        let times_count_from_1970 = true;
        Some(builder.finish(times_count_from_1970))
    }

    /// Describes an agent for the trace, with its role and the step that started it.
    fn to_member(&self, agent: AgentSteps, spawns: &SpawnIndex) -> Member {
        let spawn = if talks_to_person(&agent.name) { None } else { spawns.find(&agent) };
        Member {
            number: agent.number,
            task: format!("task-{}", agent.name),
            role: self.role(&agent.name, &agent.log).to_owned(),
            spawn: spawn.map(|spawn| (spawn.step.clone(), spawn.is_inferred)),
            kind: agent.log.kind,
            is_done: agent.is_done,
            steps: agent.steps,
        }
    }

    /// Converts the events of each agent that called a model into steps. The main agent comes first, and the others
    /// follow in the order of their first events.
    fn build_agents(&mut self, builder: &mut Builder) -> Vec<AgentSteps> {
        let agent_names: BTreeSet<String> = self.agents.keys().cloned().collect();
        let mut logs: Vec<(String, AgentLog)> = std::mem::take(&mut self.agents).into_iter().collect();
        for (_, log) in &mut logs {
            log.events.sort_by_key(|event| event.at);
        }
        logs.sort_by_key(|(name, log)| (name != MAIN, log.events.first().map(|event| event.at)));

        let mut ids = Ids::default();
        let mut agents = Vec::new();
        for (name, log) in logs {
            let calls_model =
                log.events.iter().any(|event| matches!(event.kind, EventKind::Reply(_) | EventKind::Failure { .. }));
            if calls_model {
                let number = builder.agent(self.display_name(&name));
                let step_builder = StepBuilder::new(builder, &mut ids, number, talks_to_person(&name), &agent_names);
                agents.push(AgentSteps::new(name, number, log, step_builder));
            }
        }
        agents
    }

    /// Returns the name of an agent in the trace.
    fn display_name<'a>(&self, name: &'a str) -> &'a str {
        if name == MAIN && self.team.is_some() { LEAD } else { name }
    }

    fn role(&self, name: &str, log: &AgentLog) -> &'static str {
        let is_team = self.team.is_some();
        if talks_to_person(name) {
            if is_team { "lead" } else { MAIN }
        } else if is_team && log.owns_main_lines {
            "member"
        } else if name.starts_with(COMPACTION_PREFIX) {
            "compaction"
        } else {
            "subagent"
        }
    }

    /// Adds the labels of the session and its shared task list to the header.
    fn describe_header(&self, builder: &mut Builder, id: &str, versions: &str) {
        builder.label("version", versions);
        builder.label("session", id);
        if let Some(team) = &self.team {
            builder.label("team", team.as_str());
        }
        if !self.shared_tasks.is_empty() {
            let tasks = self.shared_tasks.iter().map(|(id, task)| {
                let owner = task.owner.as_deref().map(|owner| self.display_name(owner));
                json!({"id": id, "status": task.status, "agent": owner})
            });
            builder.header().extra.set("x.task_list", tasks.collect::<Value>());
        }
    }

    /// Records how reliable each field of the trace is.
    fn record_qualities(&self, builder: &mut Builder) {
        let name_quality = if self.sidechain_count > 0 { Quality::Inferred } else { Quality::Recorded };
        let end_quality = if self.lacks_zone { Quality::Inferred } else { Quality::Recorded };
        let output_quality =
            if builder.steps().iter().any(has_estimated_output) { Quality::Estimated } else { Quality::Recorded };
        let lacks_input = builder.steps().iter().any(|step| step.is_call() && step.usage.input.is_none());
        let input_quality = if lacks_input { Quality::Absent } else { Quality::Recorded };
        builder.qualities(&[
            ("start_us", Quality::Inferred),
            ("end_us", end_quality),
            ("gen_ai.agent.name", name_quality),
            ("gen_ai.usage.input_tokens", input_quality),
            ("gen_ai.usage.output_tokens", output_quality),
            ("files.read", Quality::Recorded),
            ("files.write", Quality::Recorded),
            ("parent", Quality::Recorded),
            ("after", Quality::Inferred),
            ("task.events", Quality::Inferred),
            ("tests", Quality::Inferred),
        ]);
    }
}

/// Returns the sum of the known values, or `None` if no value is known.
fn sum_of_known(values: impl Iterator<Item = Option<f64>>) -> Option<f64> {
    let numbers: Vec<f64> = values.flatten().collect();
    (!numbers.is_empty()).then(|| numbers.into_iter().sum())
}

/// Returns true for a call without a stop reason, whose answer was therefore not recorded to its end. The output of a
/// side call is never estimated.
fn has_estimated_output(step: &TraceStep) -> bool {
    step.is_call() && !step.is_side_call() && step.more().finish_reasons.is_empty()
}

/// Identifies the work of the run by the prompts that a person typed, and labels the trace with the models used.
fn add_work_and_models(builder: &mut Builder, agents: &[AgentSteps]) {
    let main = agents.iter().find(|agent| agent.name == MAIN);
    session::set_work(builder, main.map_or(&[], |main| &main.typed_prompts));
    let models: BTreeSet<String> = agents.iter().flat_map(|agent| agent.facts.models.iter().cloned()).collect();
    builder.label("model", Vec::from_iter(models).join("+"));
}

/// Adds totals that cannot be computed from the steps.
fn add_totals(builder: &mut Builder, agents: &[AgentSteps]) {
    let sum = |count: fn(&SessionFacts) -> u64| agents.iter().map(|agent| count(&agent.facts)).sum::<u64>();
    let totals = &mut builder.header().totals;
    totals.insert("x.recorded_output_tokens".to_owned(), json!(sum(|facts| facts.recorded_output)));
    totals.insert("x.compactions".to_owned(), json!(sum(|facts| facts.compactions)));
    totals.insert("x.api_errors".to_owned(), json!(sum(|facts| facts.api_errors)));
}

/// An agent whose events have been converted into steps.
struct AgentSteps {
    name: String,
    number: AgentId,
    /// The log of the agent, without its events.
    log: AgentLog,
    /// Time of the first event.
    start: Time,
    /// Fingerprint of the first prompt.
    first_prompt: Option<u64>,
    /// Fingerprints of the prompts that a person typed.
    typed_prompts: Vec<u64>,
    is_done: bool,
    steps: Vec<TraceStep>,
    facts: SessionFacts,
}

impl AgentSteps {
    fn new(name: String, number: AgentId, mut log: AgentLog, mut step_builder: StepBuilder<'_>) -> AgentSteps {
        let events = std::mem::take(&mut log.events);
        let start = events.first().map_or(Time::ZERO, |event| event.at);

        let mut first_prompt = None;
        let mut typed_prompts = Vec::new();
        for event in &events {
            let EventKind::Prompt { by, fingerprint } = event.kind else { continue };
            if first_prompt.is_none() && by != PromptSource::Interrupt {
                first_prompt = Some(fingerprint);
            }
            if by == PromptSource::Person {
                typed_prompts.push(fingerprint);
            }
        }

        step_builder.run(events);
        let StepBuilder { steps, is_done, facts, .. } = step_builder;
        AgentSteps { name, number, log, start, first_prompt, typed_prompts, is_done, steps, facts }
    }
}

/// Returns true for an agent that a person talks to.
fn talks_to_person(name: &str) -> bool {
    name == MAIN || name.starts_with(BRANCH)
}

/// The step that started an agent.
struct Spawn<'a> {
    step: &'a CompactString,
    /// False if the log names the step.
    is_inferred: bool,
}

/// A step that starts an agent. Such steps sort by their start.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct SpawningStep {
    start: Time,
    id: CompactString,
}

/// An index of tool calls, for finding the one that started an agent.
#[derive(Default)]
struct SpawnIndex {
    /// The step of every tool use, by the id of the use.
    step_of_tool_use: BTreeMap<String, CompactString>,
    /// The steps that start agents, by the fingerprint of their prompt.
    step_of_prompt: BTreeMap<u64, CompactString>,
    /// The end of each step that starts an agent.
    end_of_spawning_step: BTreeMap<SpawningStep, Time>,
}

impl SpawnIndex {
    fn new(agents: &[AgentSteps]) -> SpawnIndex {
        let mut index = SpawnIndex::default();
        for agent in agents {
            for (use_id, step) in &agent.facts.tools {
                index.step_of_tool_use.insert(use_id.clone(), step.id.clone());
            }
            for request in &agent.facts.spawn_requests {
                if let Some(step) = agent.facts.tools.get(&request.tool_use_id) {
                    index.step_of_prompt.insert(request.prompt, step.id.clone());
                    index
                        .end_of_spawning_step
                        .insert(SpawningStep { start: request.at, id: step.id.clone() }, step.end);
                }
            }
        }
        index
    }

    /// Returns the step that started an agent. The candidates are, in order:
    ///
    /// 1. the step that the log names;
    /// 2. the tool call whose prompt is the agent's first prompt;
    /// 3. the latest tool call that starts an agent, if it was still in progress when this agent started.
    fn find(&self, agent: &AgentSteps) -> Option<Spawn<'_>> {
        if let Some(step) = agent.log.started_by.as_ref().and_then(|id| self.step_of_tool_use.get(id)) {
            return Some(Spawn { step, is_inferred: false });
        }
        let by_prompt = agent.first_prompt.and_then(|prompt| self.step_of_prompt.get(&prompt));
        let step = by_prompt.or_else(|| self.step_in_progress(agent.start))?;
        Some(Spawn { step, is_inferred: true })
    }

    /// Finds the latest spawning step that had started by `time`. Returns its id, unless it had already ended.
    fn step_in_progress(&self, time: Time) -> Option<&CompactString> {
        // The empty id sorts first, so this key precedes exactly the steps that start after `time`.
        let first_later = SpawningStep { start: time + Time::from_us(1), id: CompactString::const_new("") };
        let (latest, &end) = self.end_of_spawning_step.range(..first_later).next_back()?;
        (end >= time).then_some(&latest.id)
    }
}
