//! Converts the events of one run of the `distributed-llm-teams` harness into a trace. `[paper]` marks a value from the
//! harness's paper, arXiv 2603.12229.
//!
//! The harness works in rounds, in which each agent replies at most once. Every reply becomes a step, and the events
//! that follow it, such as edits, claims and tests, are the actions of that step.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::json;

use crate::engine::Time;
use crate::table::timestamp::LATEST;
use crate::team::AgentId;
use crate::trace::builder::Builder;
use crate::trace::model::{
    Class, Extra, FileUse, Header, Name, Quality, TaskNote, TaskNoteKind, Trace, TraceStep, TraceTest,
};
use crate::workload::TaskSpec;

/// Limit on the output tokens of a reply. [paper] The harness caps replies at 4,096.
const OUTPUT_LIMIT_TOKENS: u32 = 4096;
/// Number of earlier messages in a prompt. [paper] The harness sends the last 20.
const CONTEXT_WINDOW_MESSAGES: u32 = 20;
/// How far the recorder's clock may be set back. After a larger jump, the times are meaningless.
const MAX_CLOCK_SETBACK: Time = Time::from_us(1_000_000);
/// The name that the harness gives to the agent that leads a team.
const LEAD_NAME: &str = "Lead";

/// An event, reduced to the fields that the importer uses.
#[derive(Clone, Debug, Default)]
pub(super) struct Event<'a> {
    pub(super) kind: &'a str,
    /// Seconds since 1970, if the event has a time.
    pub(super) at: Option<f64>,
    pub(super) round: u32,
    pub(super) agent: Option<&'a str>,
    pub(super) path: Option<&'a str>,
    pub(super) chars: Option<u32>,
    pub(super) task: Option<&'a str>,
    pub(super) returncode: Option<i64>,
    pub(super) seconds: Option<f64>,
    /// Agent to which a task was assigned.
    pub(super) assignee: Option<&'a str>,
    /// All agents, in the event that lists them.
    pub(super) agents: Vec<&'a str>,
}

impl Event<'_> {
    /// Returns a note on the event's task, and adds the task to the trace if it is new.
    fn note(&self, kind: TaskNoteKind, builder: &mut Builder) -> TaskNote {
        TaskNote::new(kind, self.task.map(|task| builder.task(task)))
    }
}

/// Returns the file name without folders: teams choose folders freely, and the name identifies the file.
pub(super) fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// Builder of the trace of a run, fed with one event after the other.
pub(super) struct Assembly<'a> {
    builder: Builder,
    /// Task of each file, by file name.
    task_by_file: BTreeMap<&'a str, &'a str>,
    round: u32,
    round_start: Option<Time>,
    /// Start of the round in seconds as recorded, which is finer than a microsecond.
    round_start_s: Option<f64>,
    /// Agents that have replied in this round.
    replied: BTreeSet<AgentId>,
    /// End of the turn of the lead, which goes first in a round.
    lead_until: Option<Time>,
    /// Step of the latest reply, to which the next events belong.
    step: Option<TraceStep>,
    /// Time of the first event.
    first_event_at: Option<Time>,
    /// Latest time of any event so far.
    latest_event_at: Time,
    counts: Counts,
}

/// Counts of events, which a replay must reproduce, and the history of files from which some counts are derived.
#[derive(Default)]
struct Counts {
    events: u64,
    rounds: u64,
    tests: u64,
    failed_tests: u64,
    edits: u64,
    claims: u64,
    blocked: u64,
    completions: u64,
    rewrites: u64,
    rewrites_cross_agent: u64,
    /// True if the latest reply has created a file.
    has_created_file: bool,
    /// The history of each file that was written, by path.
    files: BTreeMap<Name, FileHistory>,
    /// The writes to each file within each round, by round and path.
    writes: BTreeMap<(u32, Name), RoundWrites>,
}

/// When a file was created, and who wrote it last.
struct FileHistory {
    first_round: u32,
    latest_writer: AgentId,
}

/// The writes to one file within one round.
struct RoundWrites {
    first_writer: AgentId,
    has_several_writers: bool,
    edits: u32,
}

impl<'a> Assembly<'a> {
    pub(super) fn new(name: &str, graph: Option<&'a [TaskSpec]>) -> Assembly<'a> {
        let mut builder = Builder::new(name, "llm-teams", "distributed-llm-teams");
        builder.header().barrier = true;
        builder.header().extra.set(Header::OUTPUT_LIMIT, OUTPUT_LIMIT_TOKENS);
        builder.header().extra.set(Header::CONTEXT_WINDOW, CONTEXT_WINDOW_MESSAGES);

        let mut task_by_file = BTreeMap::new();
        for task in graph.unwrap_or_default() {
            let number = builder.task(&task.id).index();
            builder.header().tasks[number].depends_on.clone_from(&task.depends_on);
            let files: Vec<serde_json::Value> = task.writes.iter().map(|path| path.as_str().into()).collect();
            builder.header().tasks[number].extra.set("x.writes", files);
            for path in &task.writes {
                task_by_file.insert(file_name(path), task.id.as_str());
            }
        }

        Assembly {
            builder,
            task_by_file,
            round: 0,
            round_start: None,
            round_start_s: None,
            replied: BTreeSet::new(),
            lead_until: None,
            step: None,
            first_event_at: None,
            latest_event_at: Time::ZERO,
            counts: Counts::default(),
        }
    }

    pub(super) fn builder(&mut self) -> &mut Builder {
        &mut self.builder
    }

    /// Adds the next event. The error describes an event that cannot follow the earlier ones.
    pub(super) fn event(&mut self, event: &Event<'_>) -> Result<(), String> {
        self.counts.events += 1;
        let at = self.advance_clock(event)?;

        match event.kind {
            "initialize" => {
                for agent in &event.agents {
                    self.builder.agent(agent);
                }
            }
            "round_start" => self.start_round(event, at)?,
            "agent_reply" => self.add_reply(event, at)?,
            "run_start" | "run_end" | "lock_attempt" => {}
            _ => self.add_action(event, at)?,
        }
        Ok(())
    }

    /// Checks and returns the time of the event, if it has one, and extends the period of the run to that time.
    fn advance_clock(&mut self, event: &Event<'_>) -> Result<Option<Time>, String> {
        let Some(seconds) = event.at else { return Ok(None) };
        if !(0.0..=LATEST.as_secs()).contains(&seconds) {
            return Err(format!("ts {seconds} is not a time in seconds since 1970"));
        }

        let at = Time::from_secs(seconds);
        self.first_event_at.get_or_insert(at);
        if at + MAX_CLOCK_SETBACK < self.latest_event_at {
            return Err(format!("ts goes back by {}", self.latest_event_at - at));
        }
        self.latest_event_at = self.latest_event_at.max(at);
        Ok(Some(at))
    }

    /// Ends the current round and starts the next one.
    fn start_round(&mut self, event: &Event<'_>, at: Option<Time>) -> Result<(), String> {
        self.finish_step();
        if event.round != self.round + 1 {
            return Err(format!("round {} comes after round {}", event.round, self.round));
        }

        self.round = event.round;
        self.counts.rounds += 1;
        self.round_start = at;
        self.round_start_s = event.at;
        self.lead_until = None;
        self.replied.clear();
        Ok(())
    }

    /// Opens the step of a reply. The step starts with the round, or when the lead has finished its turn.
    fn add_reply(&mut self, event: &Event<'_>, at: Option<Time>) -> Result<(), String> {
        self.finish_step();
        let start = self.lead_until.or(self.round_start).ok_or("a reply before the first round_start")?;
        let agent = event.agent.ok_or("agent_reply without agent")?;
        let end = at.ok_or("agent_reply without ts")?.max(start);
        let agent_id = self.builder.agent(agent);
        if !self.replied.insert(agent_id) {
            return Err(format!("{agent:?} replies twice in round {}", self.round));
        }

        let mut step = TraceStep {
            id: format!("r{}.{agent}", self.round).into(),
            agent: agent_id,
            start,
            end,
            round: self.round,
            ..TraceStep::default()
        };

        // A latency is only recorded for a reply that started with the round, and did not wait for the lead.
        if self.lead_until.is_none()
            && let (Some(reply_s), Some(round_start_s)) = (event.at, self.round_start_s)
        {
            // Full precision keeps ties of latencies as recorded.
            step.more_mut().extra.set("x.latency_s", reply_s - round_start_s);
        }
        self.step = Some(step);
        Ok(())
    }

    /// Adds an action of the agent of the latest reply.
    fn add_action(&mut self, event: &Event<'_>, at: Option<Time>) -> Result<(), String> {
        let Some(step) = &mut self.step else {
            return Err(format!("{} before the first agent_reply of the round", event.kind));
        };

        match event.kind {
            "edit_file" => {
                let path = event.path.ok_or("edit_file without path")?;
                let name = self.builder.name(path);
                step.writes.push(FileUse { chars: event.chars, ok: Some(true), ..FileUse::new(name) });
                if step.task.is_none()
                    && let Some(task) = self.task_by_file.get(file_name(path))
                {
                    step.task = Some(self.builder.task(task));
                }
                self.counts.record_edit(name, self.round, step.agent);
            }
            "claim_task" => {
                step.events.push(event.note(TaskNoteKind::Claim, &mut self.builder));
                self.counts.claims += 1;
            }
            "claim_blocked" => {
                step.events.push(event.note(TaskNoteKind::Blocked, &mut self.builder));
                self.counts.blocked += 1;
            }
            "complete_task" => {
                step.events.push(event.note(TaskNoteKind::Complete, &mut self.builder));
                self.counts.completions += 1;
            }
            "assign_task" => {
                let mut note = event.note(TaskNoteKind::Assign, &mut self.builder);
                note.agent = event.assignee.map(|agent| self.builder.agent(agent));
                step.events.push(note);
            }
            "run_tests" => {
                let end = at.ok_or("run_tests without ts")?;
                let seconds = event.seconds.filter(|seconds| *seconds >= 0.0).ok_or("run_tests without seconds")?;
                let returncode = event.returncode.ok_or("run_tests without returncode")?;
                // The clock can be set back slightly between a reply and its tests.
                let start = (end - Time::from_secs(seconds)).max(step.end).min(end);
                step.more_mut().tests.push(TraceTest { returncode, start, end, extra: Extra::default() });
                self.counts.tests += 1;
                // In pytest, the exit codes 1 to 3 mean failed tests, an interruption and an internal error.
                if (1..=3).contains(&returncode) {
                    self.counts.failed_tests += 1;
                }
            }
            // Other actions have no effect in a replay.
            _ => {}
        }
        Ok(())
    }

    /// Completes the step of the latest reply.
    fn finish_step(&mut self) {
        let Some(mut step) = self.step.take() else { return };

        step.class = Some(classify_reply(&step, self.counts.has_created_file));
        self.counts.has_created_file = false;

        // The other agents start when the lead has finished, including its tests.
        if self.builder.header().agents.get(step.agent.index()).is_some_and(|agent| agent.name == LEAD_NAME) {
            let tests_end = step.more().tests.last().map_or(step.end, |test| test.end);
            self.lead_until = Some(tests_end.max(step.end));
        }
        self.builder.push(step);
    }

    /// Returns the trace. `wall_clock` is the recorded duration in seconds.
    pub(super) fn finish(mut self, wall_clock: Option<f64>) -> Trace {
        self.finish_step();
        let mut builder = self.builder;
        let first_event_at = self.first_event_at.unwrap_or(Time::ZERO);
        builder.began(first_event_at);

        let counts = &self.counts;
        let concurrent_writes = counts.writes.values().filter(|writes| writes.has_several_writers).count();
        let repeated_writes = counts.writes.values().filter(|writes| writes.edits > 1).count();
        let duration = wall_clock.map_or(self.latest_event_at - first_event_at, Time::from_secs);
        let totals = json!({
            "duration_us": duration.as_us(),
            "x.recorded_events": counts.events,
            "rounds": counts.rounds,
            "tests": counts.tests,
            "failed_tests": counts.failed_tests,
            "writes": counts.edits,
            "claims": counts.claims,
            "blocked_claims": counts.blocked,
            "completions": counts.completions,
            "rewrites_any": counts.rewrites,
            "rewrites_cross_agent": counts.rewrites_cross_agent,
            "concurrent_writes": concurrent_writes,
            "repeated_writes": repeated_writes,
        });
        if let serde_json::Value::Object(totals) = totals {
            let header = builder.header();
            for (key, value) in totals {
                header.totals.entry(key).or_insert(value);
            }
        }

        builder.qualities(&[
            ("start_us", Quality::Recorded),
            ("end_us", Quality::Recorded),
            ("gen_ai.agent.name", Quality::Recorded),
            ("gen_ai.usage.input_tokens", Quality::Absent),
            ("gen_ai.usage.output_tokens", Quality::Absent),
            ("task.events", Quality::Inferred),
            ("files.write", Quality::Inferred),
            ("tests", Quality::Recorded),
            ("after", Quality::Absent),
            ("class", Quality::Inferred),
        ]);
        let has_tasks = !builder.header().tasks.is_empty();
        builder.quality("task", if has_tasks { Quality::Inferred } else { Quality::Absent });
        let times_count_from_1970 = true;
        builder.finish(times_count_from_1970)
    }
}

/// Returns the class of a reply. Completing a task or creating a file is work, and only editing existing files is
/// rework. Otherwise, claiming or assigning a task is coordination, and any other reply is waiting.
fn classify_reply(step: &TraceStep, has_created_file: bool) -> Class {
    let completes = step.events.iter().any(|note| note.event == TaskNoteKind::Complete);
    let claims = step.events.iter().any(|note| matches!(note.event, TaskNoteKind::Claim | TaskNoteKind::Assign));
    if completes || has_created_file {
        Class::Work
    } else if !step.writes.is_empty() {
        Class::Rework
    } else if claims {
        Class::Coordinate
    } else {
        Class::Wait
    }
}

impl Counts {
    /// Counts an edit. An edit of a file that was created in an earlier round is also a rewrite.
    fn record_edit(&mut self, path: Name, round: u32, agent: AgentId) {
        self.edits += 1;
        match self.files.get_mut(&path) {
            None => {
                self.files.insert(path, FileHistory { first_round: round, latest_writer: agent });
                self.has_created_file = true;
            }
            Some(file) => {
                if round > file.first_round {
                    self.rewrites += 1;
                    if file.latest_writer != agent {
                        self.rewrites_cross_agent += 1;
                    }
                }
                file.latest_writer = agent;
            }
        }

        let no_writes = RoundWrites { first_writer: agent, has_several_writers: false, edits: 0 };
        let writes = self.writes.entry((round, path)).or_insert(no_writes);
        writes.has_several_writers |= writes.first_writer != agent;
        writes.edits += 1;
    }
}
