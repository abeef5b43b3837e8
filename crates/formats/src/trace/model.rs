//! Data model of a recorded or simulated run: a header and steps.
//!
//! Most types have a field `extra` for *additional keys*, which are the keys of the native format that have no field of
//! their own. These are the extensions of brooks, whose names begin with `x.`, and any keys that brooks does not know.

use compact_str::CompactString;
use serde_json::{Map, Value};

pub use crate::calls::Usage;
use crate::engine::Time;
use crate::team::AgentId;
pub use crate::trace::names::{Extra, Name, Names};
pub use crate::trace::vocabulary::{Class, Operation, Quality, TaskNoteKind};
use crate::workload::TaskId;

/// A run, with interned names.
#[derive(Clone, Debug, Default)]
pub struct Trace {
    /// Facts about the whole run.
    pub header: Header,
    /// Steps, sorted by start, then by end, `landing_order` and id.
    pub steps: Vec<TraceStep>,
    /// Paths, models, tools and other names.
    pub names: Names,
}

/// Facts about a whole run.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Header {
    /// Version of the format: major, minor.
    pub version: (u32, u32),
    /// Name of the run.
    pub trace: String,
    /// Source of the trace.
    pub source: TraceSource,
    /// The instant from which all times count: an RFC 3339 time stamp, or the word `start` for the start of the run.
    pub origin: String,
    /// Agents, indexed by `AgentId`.
    pub agents: Vec<TraceAgent>,
    /// Tasks, indexed by `TaskId`.
    pub tasks: Vec<TraceTask>,
    /// Coordination architecture, if known.
    pub architecture: Option<String>,
    /// True if steps are in rounds, each with a barrier at its end.
    pub barrier: bool,
    /// Recorded limits on the run.
    pub limits: Map<String, Value>,
    /// Outcome, if known.
    pub outcome: Option<Outcome>,
    /// Totals that the source contains, or that were counted from it. A replay is checked against them.
    pub totals: Map<String, Value>,
    /// Labels that distinguish the run from others, such as its model or the size of its team.
    pub labels: Map<String, Value>,
    /// Names of fields, each with the origin of its values: recorded, inferred, estimated or absent.
    pub quality: Vec<(String, Quality)>,
    /// Additional keys.
    pub extra: Extra,
}

/// Source of a trace.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct TraceSource {
    /// Format of the source; `simulation` for a run of brooks.
    pub format: String,
    /// Program that recorded the run.
    pub producer: String,
    /// Source files: path and SHA-256.
    pub files: Vec<(String, String)>,
    /// Importer with its version.
    pub importer: String,
    /// Additional keys.
    pub extra: Extra,
}

/// An agent of a trace.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct TraceAgent {
    /// Name, unique in the trace.
    pub name: String,
    /// Role, such as `lead`, `worker` or `subagent`.
    pub role: Option<String>,
    /// Id of the step that started the agent.
    pub spawned_by: Option<String>,
    /// Model of the agent, if known.
    pub model: Option<String>,
    /// Additional keys.
    pub extra: Extra,
}

/// A task of a trace.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct TraceTask {
    /// Id, unique in the trace.
    pub id: String,
    /// Title. Importers leave it out for privacy.
    pub title: Option<String>,
    /// Ids of the tasks that this task depends on.
    pub depends_on: Vec<String>,
    /// Weight in the total work.
    pub weight: Option<f64>,
    /// Additional keys.
    pub extra: Extra,
}

/// Additional key that holds the arrival time of a task in microseconds, if it arrived after a simulated run began.
pub const RELEASE_US: &str = "x.release_us";

/// Additional key that holds [`TraceStep::commit_delay`] in microseconds, for a step without task events.
pub(crate) const COMMIT_DELAY_US: &str = "x.commit_delay_us";
/// The operation of a simulated step whose task a person did, without a model call.
pub(crate) const PERSON_TASK: &str = "x.person_task";

impl TraceTask {
    /// Returns the time at which the task arrived, or zero if no later arrival is recorded.
    pub fn release(&self) -> Time {
        self.extra.get(RELEASE_US).and_then(Value::as_u64).map_or(Time::ZERO, Time::from_us)
    }
}

/// Outcome of a recorded run.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Outcome {
    /// Success, as defined by the source.
    pub success: Option<bool>,
    /// Score, as defined by the source.
    pub score: Option<f64>,
    /// Reason for the end.
    pub reason: Option<String>,
    /// Additional keys.
    pub extra: Extra,
}

/// An interval in which an agent does one thing, such as calling a model, running a tool or waiting.
#[derive(Clone, Debug, Default)]
pub struct TraceStep {
    /// Id, unique in the trace.
    pub id: CompactString,
    /// Operation: a model call, a tool call, a wait and so on.
    pub operation: Operation,
    /// Agent: an index of [`Header::agents`].
    pub agent: AgentId,
    /// Start.
    pub start: Time,
    /// End.
    pub end: Time,
    /// Round, from 1; 0 without rounds.
    pub round: u32,
    /// Ids of the steps that this step depends on.
    pub after: Vec<CompactString>,
    /// Task: an index of [`Header::tasks`].
    pub task: Option<TaskId>,
    /// Task events.
    pub events: Vec<TaskNote>,
    /// Model of a call.
    pub model: Option<Name>,
    /// Token counts.
    pub usage: Usage,
    /// Files written, in order.
    pub writes: Vec<FileUse>,
    /// The purpose of the step, such as work, coordination or rework, if it is recorded or inferred.
    pub class: Option<Class>,
    /// Rare fields; see [`TraceStep::more`].
    pub more: Option<Box<More>>,
}

/// Fields that few steps have, boxed to keep steps small.
#[derive(Clone, Debug, Default)]
pub struct More {
    /// Id of the step that contains this step, such as the tool call that started this step's agent.
    pub parent: Option<CompactString>,
    /// Time from the start to the first chunk of the answer.
    pub first_chunk: Option<Time>,
    /// Reasons for the end of the answer.
    pub finish_reasons: Vec<Name>,
    /// Error type of a failed step.
    pub error: Option<Name>,
    /// Name of the tool that the step ran.
    pub tool: Option<Name>,
    /// Files read, in order.
    pub reads: Vec<FileUse>,
    /// Test runs, in order.
    pub tests: Vec<TraceTest>,
    /// Names of the keys of this step whose values are estimated or inferred, and not recorded.
    pub est: Vec<Name>,
    /// Additional keys.
    pub extra: Extra,
}

/// A task event.
#[derive(Clone, Debug, PartialEq)]
pub struct TaskNote {
    /// Kind of event.
    pub event: TaskNoteKind,
    /// Task; `None` if missing in the source.
    pub task: Option<TaskId>,
    /// Agent, if it is not the agent of the step.
    pub agent: Option<AgentId>,
    /// Additional keys.
    pub extra: Extra,
}

/// A file that a step read or wrote.
#[derive(Clone, Debug, PartialEq)]
pub struct FileUse {
    /// Path of the file.
    pub path: Name,
    /// Number of characters.
    pub chars: Option<u32>,
    /// Success of the access, if known.
    pub ok: Option<bool>,
    /// Additional keys.
    pub extra: Extra,
}

/// A test run.
#[derive(Clone, Debug, PartialEq)]
pub struct TraceTest {
    /// Exit code; 0 is success.
    pub returncode: i64,
    /// Start.
    pub start: Time,
    /// End.
    pub end: Time,
    /// Additional keys.
    pub extra: Extra,
}

impl Trace {
    /// Returns the text of a name.
    pub fn name(&self, name: Name) -> &str {
        self.names.get(name)
    }

    /// Returns the value of one of the header's labels as text; `None` if the header lacks the label.
    pub fn label(&self, name: &str) -> Option<String> {
        let value = self.header.labels.get(name)?;
        Some(value.as_str().map_or_else(|| value.to_string(), str::to_owned))
    }

    /// Returns one of the header's totals, such as `llm_calls`; `None` if it is missing or not a number.
    pub fn total(&self, name: &str) -> Option<f64> {
        self.header.totals.get(name)?.as_f64()
    }

    /// Returns whether the values of a field are recorded, inferred, estimated or absent, if the header says so.
    pub fn quality(&self, field: &str) -> Option<Quality> {
        self.header.quality.iter().find(|(name, _)| name == field).map(|(_, quality)| *quality)
    }
}

impl Header {
    /// Key of the limit on the output tokens of a reply.
    pub const OUTPUT_LIMIT: &'static str = "x.output_limit_tokens";
    /// Key of the fingerprint of the prompts that a person wrote. Runs with different fingerprints did different work.
    pub const WORK: &'static str = "x.work";
    /// Key of the number of earlier messages in a prompt.
    pub const CONTEXT_WINDOW: &'static str = "x.context_window_messages";

    /// Returns the limit on the output tokens of a reply in the program that ran the agents; `None` if the recording
    /// does not state a limit.
    pub fn output_limit_tokens(&self) -> Option<u32> {
        self.extra_count(Header::OUTPUT_LIMIT)
    }

    /// Returns the number of earlier messages that were sent along with each call; `None` if the recording does not
    /// state that number.
    pub fn context_window_messages(&self) -> Option<u32> {
        self.extra_count(Header::CONTEXT_WINDOW)
    }

    fn extra_count(&self, key: &str) -> Option<u32> {
        u32::try_from(self.extra.get(key)?.as_u64()?).ok()
    }
}

impl TraceStep {
    /// Returns the rare fields, empty by default.
    pub fn more(&self) -> &More {
        static NOTHING: More = More {
            parent: None,
            first_chunk: None,
            finish_reasons: Vec::new(),
            error: None,
            tool: None,
            reads: Vec::new(),
            tests: Vec::new(),
            est: Vec::new(),
            extra: Extra::NONE,
        };
        self.more.as_deref().unwrap_or(&NOTHING)
    }

    /// Returns the rare fields mutably, and allocates them on first use.
    pub fn more_mut(&mut self) -> &mut More {
        self.more.get_or_insert_default()
    }

    /// Returns the position of this step, from 1, among the steps that end at the same time, in the order in which
    /// their results took effect. Returns 0 if that is not recorded, in which case the order in the file decides.
    pub fn landing_order(&self) -> u32 {
        let order = self.more().extra.get("x.order").and_then(serde_json::Value::as_u64);
        order.map_or(0, |order| u32::try_from(order).unwrap_or(u32::MAX))
    }

    /// Returns the time at which the reply was fully processed: the end of the step, or of its last test if later.
    #[doc(hidden)]
    pub fn processed_at(&self) -> Time {
        self.more().tests.last().map_or(self.end, |test| test.end.max(self.end))
    }

    /// Returns how long after its end the step was committed. The result of a simulated step may first have to pass a
    /// reviewer, a merge queue or a person.
    pub(crate) fn commit_delay(&self) -> Time {
        let outcomes = self.events.iter().filter(|note| note.agent.is_none() && note.task == self.task);
        let delay = outcomes.map(|note| self.delay_of(note)).max();
        delay.or_else(|| self.extra_time(COMMIT_DELAY_US)).unwrap_or(Time::ZERO).min(Time::LONGEST)
    }

    /// Returns how long after the end of the step one of its task events happened; zero for an earlier event.
    pub(crate) fn delay_of(&self, note: &TaskNote) -> Time {
        let at = note.extra.get("x.at_us").and_then(Value::as_u64).map_or(self.end, Time::from_us);
        at.min(Time::LONGEST) - self.end
    }

    /// Returns true for model calls. A call that the end of a simulated run has cut off does not count.
    pub fn is_call(&self) -> bool {
        matches!(self.operation, Operation::Chat | Operation::Plan) && !self.is_cut()
    }

    /// Returns true for an attempt at a call that failed without a reply. Its tokens are billed, if it has any.
    #[doc(hidden)]
    pub fn is_failed_attempt(&self) -> bool {
        matches!(self.operation, Operation::Other(_)) && self.more().error.is_some()
    }

    /// Returns the latency of a call in seconds. If none is recorded, it is the duration of the step without the time
    /// spent in queues and services.
    pub fn latency_s(&self) -> f64 {
        let recorded = self.more().extra.get("x.latency_s").and_then(Value::as_f64);
        if let Some(seconds) = recorded
            && seconds >= 0.0
        {
            return seconds;
        }

        if let Some(latency) = self.extra_time("x.latency_us") {
            return latency.as_secs();
        }
        let overhead = self.waited() + self.extra_time("x.service_us").unwrap_or(Time::ZERO);
        (self.end - self.start - overhead).as_secs()
    }

    /// Returns the value of an additional key that holds a time in microseconds.
    pub(super) fn extra_time(&self, key: &str) -> Option<Time> {
        self.more().extra.get(key).and_then(Value::as_u64).map(Time::from_us)
    }

    /// Returns the time of the step in queues and between attempts to call a model.
    pub fn waited(&self) -> Time {
        self.extra_time("x.wait_us").unwrap_or(Time::ZERO)
    }

    /// Returns the time at which a simulated step read its files again, for a repair, a rebase or a write under a lock.
    pub fn read_again(&self) -> Option<Time> {
        self.extra_time("x.read_us")
    }

    /// Returns true for steps that the end of a simulated run has cut off.
    pub fn is_cut(&self) -> bool {
        self.more().extra.get("x.cut") == Some(&serde_json::Value::Bool(true))
    }
}

impl More {
    /// Returns true if all fields are empty.
    pub(crate) fn is_nothing(&self) -> bool {
        self.parent.is_none()
            && self.first_chunk.is_none()
            && self.finish_reasons.is_empty()
            && self.error.is_none()
            && self.tool.is_none()
            && self.reads.is_empty()
            && self.tests.is_empty()
            && self.est.is_empty()
            && self.extra.is_empty()
    }
}

impl TaskNote {
    /// Creates an event that belongs to the same agent as its step.
    pub fn new(event: TaskNoteKind, task: Option<TaskId>) -> TaskNote {
        TaskNote { event, task, agent: None, extra: Extra::default() }
    }
}

impl FileUse {
    /// Additional key that marks the files of rejected work. A simulated step can attempt several tasks. If only some
    /// of the attempts are accepted, this key is false for the files of the rejected attempts.
    pub const ACCEPTED: &'static str = "x.accepted";

    /// Returns a file access with only a path.
    pub fn new(path: Name) -> FileUse {
        FileUse { path, chars: None, ok: None, extra: Extra::default() }
    }

    /// Returns false for a file of a rejected attempt, in a step that also has accepted attempts.
    pub fn is_accepted(&self) -> bool {
        self.extra.get(FileUse::ACCEPTED) != Some(&serde_json::Value::Bool(false))
    }
}
