//! Conversion of a simulated run into a [`Trace`], the format into which recorded runs are also imported.
//!
//! Facts that only a simulation has, such as the time that a step waited, go into extra keys that start with `x.`.

use serde_json::{Map, Value};

use crate::engine::{Digest, Time};
use crate::record::{
    Ending, Entry, Facts, IncidentKind, Log, Step, StepKind, TaskEvent, TaskEventKind, TimeSplit, step_outcomes,
};
use crate::simulation::{Pacing, Scenario};
use crate::team::Prices;
use crate::trace::call_totals::API_ERROR;
use crate::trace::leads;
use crate::trace::model::{
    self, Class, Extra, Header, Operation, Outcome, Quality, RELEASE_US, TaskNote, TaskNoteKind, Trace, TraceAgent,
    TraceSource, TraceTask, Usage,
};
use crate::trace::native::VERSION;
use crate::trace::run_classes::{self, CLASSES_US};
use crate::trace::run_events::RunEvents;
use crate::trace::run_files;
use crate::trace::run_steps::{self, RunStep};
use crate::trace::run_times::{self, RunTimes};
use crate::trace::stated::StatedUsage;
use crate::trace::vocabulary::CALL_KINDS;
use crate::workload::{Script, ScriptStep};

/// The `error.type` of a simulated failed call. OpenTelemetry uses this value if the kind of error is unknown.
const UNKNOWN_ERROR: &str = "_OTHER";
/// Step key of what a call costs on top of its agent's prices, because its prompt is long.
const SURCHARGE: &str = "x.surcharge";
const TOOL_LOOP_WARNING: &str = "a simulated coding agent's calls for one task are one step, and count as one call";

/// Facts about a simulated run that its log does not contain.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RunFacts {
    /// Name of the trace, different for different runs.
    pub trace: String,
    /// Coordination architecture.
    pub architecture: String,
    /// True if the agents work in rounds, so that all of them wait at a barrier after each round.
    pub barrier: bool,
    /// Labels that distinguish the trace from similar ones, in the order of writing.
    pub labels: Vec<(String, String)>,
    /// The names and descriptions of the agents, tasks and artifacts to which the log refers by number.
    pub facts: Facts,
}

impl RunFacts {
    /// Collects the facts of a simulated run.
    ///
    /// The name ends with a fingerprint of the run's content, because other settings can change the run even if
    /// scenario, team and seed are the same.
    pub fn of(scenario: &Scenario, replication: u64, log: &Log) -> RunFacts {
        let Scenario { name, architecture_name, seed, .. } = scenario;
        let graph = &scenario.of_replication(replication).graph;
        let facts = scenario.facts(graph);
        let agents = log.agents();
        // The upper half of the fingerprint gives eight hexadecimal digits.
        let digest = fingerprint(&facts, log).value() >> 32;
        let labels = [
            ("scenario", scenario.name.clone()),
            ("seed", scenario.seed.to_string()),
            ("replication", replication.to_string()),
        ];

        RunFacts {
            trace: format!("{name}-{architecture_name}-n{agents}-seed{seed}-r{replication}-{digest:08x}"),
            architecture: scenario.architecture_name.clone(),
            barrier: matches!(scenario.pacing, Pacing::Rounds { .. }),
            labels: labels.map(|(name, value)| (name.to_owned(), value)).to_vec(),
            facts,
        }
    }
}

/// Fingerprint of a run: its tasks, its steps, their writes and task events.
fn fingerprint(facts: &Facts, log: &Log) -> Digest {
    let mut digest = Digest::default();
    for task in &facts.tasks {
        digest.add_text(&task.name);
        digest.add(task.weight.to_bits());
        digest.add(task.depends_on.len() as u64);
        for &dependency in &task.depends_on {
            digest.add(dependency.into());
        }
    }

    for entry in &log.entries {
        match entry {
            Entry::Step(step) => digest.add_all([
                step.agent.into(),
                step.tasks.into(),
                step.start.as_us(),
                step.end.as_us(),
                step.input_tokens.into(),
                step.cached_tokens.into(),
                step.output_tokens.into(),
            ]),
            Entry::Task(event) => {
                digest.add_all([event.agent.into(), event.task.into(), event.at.as_us()]);
                digest.add_text(note_kind(event.kind).name());
            }
            Entry::Write(write) => digest.add_text(facts.artifact(write.artifact)),
            _ => {}
        }
    }
    digest
}

impl Trace {
    /// Converts a simulated run.
    pub fn of_run(run: &RunFacts, log: &Log) -> Trace {
        let mut trace = Trace { header: header(run, log), ..Trace::default() };
        let (run_steps, leftovers) = run_steps::gather(&run.facts, log);

        // Times and events that belong to no step go into the header.
        let mut header_times: Vec<RunTimes> = Vec::new();
        let mut header_events = RunEvents::default();
        for leftover in leftovers {
            header_times.push(leftover.times);
            header_events.append(leftover.happened);
        }

        trace.header.extra = run_times::header(&run.facts, &header_times);
        trace.header.extra.set("x.model_version", crate::engine::MODEL_VERSION);
        if let Some(lanes) = log.workflow_lanes() {
            trace.header.extra.set(run_times::WORKFLOW_LANES, true);
            if lanes.quality() < 1.0 {
                trace.header.extra.set(run_times::WORKFLOW_QUALITY, lanes.quality());
            }
        }
        header_events.write((&run.facts, log.agents()), None, &mut trace.header.extra);
        if let Some(periods) = leads::of_run(&run.facts, log) {
            trace.header.extra.set(leads::LEADS, periods);
        }

        for ((run_step, outcome), surcharge) in run_steps.iter().zip(step_outcomes(log)).zip(surcharges(log)) {
            let mut step = run_step.to_step(run, &mut trace);
            if let Some(cost) = surcharge {
                step.more_mut().extra.set(SURCHARGE, cost);
            }
            step.more_mut().extra.set(CLASSES_US, run_classes::to_json(outcome.times));
            trace.steps.push(step);
        }

        record_commit_order(&mut trace.steps);
        trace.sort();

        add_totals(&mut trace, log);
        trace.warn_of_saturated_tokens();
        trace
    }

    /// Warns the readers of a run of coding agents that its steps are not single calls.
    #[doc(hidden)]
    pub fn warn_of_tool_loops(&mut self) {
        self.header.add_warning(TOOL_LOOP_WARNING);
    }

    /// Returns true for a simulated run of coding agents. Stored traces have no other mark of that than their warning.
    pub(super) fn has_tool_loops(&self) -> bool {
        self.header.warnings().any(|warning| warning == TOOL_LOOP_WARNING)
    }

    /// Turns the steps that repeat the failed calls of a recording into failed calls again. The log of a run of
    /// `scenario` does not tell them from tools.
    #[doc(hidden)]
    pub fn restore_failed_calls(&mut self, scenario: &Scenario) {
        let Some(script) = scenario.graph.script() else { return };
        for step in &mut self.steps {
            // A step of a request that has already failed is skipped. It has neither time nor tokens.
            let is_skipped = step.start == step.end && step.usage.input == Some(0);
            let is_failed_call = script_step_of(script, step).is_some_and(|scripted| scripted.is_failed_call);
            if is_failed_call && !is_skipped {
                step.operation = Operation::of(API_ERROR, &mut self.names);
                step.class = Some(Class::Wait);
                step.more_mut().error = Some(self.names.add(UNKNOWN_ERROR));
            }
        }
    }

    /// States the cost of each call in a run of `scenario`, whose calls have prices but may name no model.
    #[doc(hidden)]
    pub fn state_costs(&mut self, scenario: &Scenario) {
        let team_prices = scenario.team_prices();
        for call in self.steps.iter_mut().filter(|step| step.is_call() || step.is_failed_attempt()) {
            let prices = if let Some(script) = scenario.graph.script() {
                let Some(step) = script_step_of(script, call) else { continue };
                let [input, cache_write, cached_input, output] = step.prices;
                Prices { input, cache_write, cached_input, output }
            } else {
                *team_prices.of(call.agent.index())
            };
            let surcharge = call.more().extra.get(SURCHARGE).and_then(Value::as_f64).unwrap_or(0.0);
            let cost = call.tokens().map(|tokens| prices.cost(tokens.billed()) + surcharge);
            StatedUsage { cost, total: None, reasoning: None }.store_in_call(call);
        }
    }
}

/// Returns the surcharge on each step of a log. It is reported before the entries that end with the step.
fn surcharges(log: &Log) -> Vec<Option<f64>> {
    let mut of_steps = Vec::new();
    let mut pending = None;
    for (index, entry) in log.entries.iter().enumerate() {
        pending = pending.or(log.surcharge_at(index));
        if matches!(entry, Entry::Step(_)) {
            of_steps.push(pending.take());
        }
    }
    of_steps
}

/// Returns the step of a workflow that a simulated step ran. On the lane of a slot, a step that is not a call names its
/// task only in its completion.
fn script_step_of<'a>(script: &'a Script, step: &model::TraceStep) -> Option<&'a ScriptStep> {
    let completion = step.events.iter().find(|note| note.event == TaskNoteKind::Complete && note.agent.is_none());
    let task = step.task.or_else(|| completion?.task)?;
    script.steps.get(task.index())
}

/// Adds the totals of a run to the header of its trace.
fn add_totals(trace: &mut Trace, log: &Log) {
    trace.header.totals.extend(trace.counted());
    trace.header.totals.extend(entry_counts(log));
    // The recorded end of the run replaces the duration that follows from the steps.
    if let Some((_, at)) = log.entries.iter().find_map(ending) {
        trace.header.totals.insert("duration_us".to_owned(), at.as_us().into());
    }
}

/// Records the commit order of steps that end at the same time, if a replay would otherwise commit them in a different
/// order (by round, start and id). `steps` must be in commit order.
fn record_commit_order(steps: &mut [model::TraceStep]) {
    for tied in steps.chunk_by_mut(|a, b| a.end == b.end) {
        let is_in_replay_order = tied.is_sorted_by(|a, b| (a.round, a.start, &a.id) <= (b.round, b.start, &b.id));
        if !is_in_replay_order {
            for (order, step) in (1_u32..).zip(tied) {
                step.more_mut().extra.set("x.order", order);
            }
        }
    }
}

/// Counts entries of the log, for comparison with a replay.
fn entry_counts(log: &Log) -> Vec<(String, Value)> {
    let counts = [
        ("rounds", count_entries(log, |entry| matches!(entry, Entry::Round(_)))),
        ("tests", count_entries(log, |entry| matches!(entry, Entry::Test(_)))),
        ("writes", count_entries(log, |entry| matches!(entry, Entry::Write(_)))),
        ("claims", count_task_events(log, |kind| kind == TaskEventKind::Claimed)),
        ("blocked_claims", count_task_events(log, |kind| kind == TaskEventKind::BlockedClaim)),
        ("completions", count_task_events(log, |kind| matches!(kind, TaskEventKind::Completed { .. }))),
    ];
    counts.map(|(key, count)| (key.to_owned(), Value::from(count))).to_vec()
}

fn count_entries(log: &Log, accepts: impl Fn(&Entry) -> bool) -> usize {
    log.entries.iter().filter(|entry| accepts(entry)).count()
}

fn count_task_events(log: &Log, accepts: fn(TaskEventKind) -> bool) -> usize {
    count_entries(log, |entry| matches!(entry, Entry::Task(event) if accepts(event.kind)))
}

fn header(run: &RunFacts, log: &Log) -> Header {
    let facts = &run.facts;
    // A solo run uses only the first agent of the team.
    let agents = facts.agents.iter().take(log.agents()).map(|agent| TraceAgent {
        name: agent.name.clone(),
        role: Some(if agent.is_lead { "lead" } else { "worker" }.to_owned()),
        ..TraceAgent::default()
    });
    let tasks = facts.tasks.iter().map(|task| TraceTask {
        id: task.name.clone(),
        depends_on: task.depends_on.iter().map(|&on| facts.task(on).to_owned()).collect(),
        weight: Some(task.weight),
        extra: release_extra(task.release),
        ..TraceTask::default()
    });
    let outcome = log.entries.iter().find_map(ending).map(|(ending, _)| Outcome {
        success: Some(ending == Ending::Completed),
        reason: Some(ending.name().to_owned()),
        ..Outcome::default()
    });

    let recorded_fields = ["start_us", "end_us", "gen_ai.usage", "task.events", "files.write", "tests", "class"];
    Header {
        version: VERSION,
        trace: run.trace.clone(),
        source: TraceSource {
            format: "simulation".to_owned(),
            producer: concat!("brooks ", env!("CARGO_PKG_VERSION")).to_owned(),
            ..TraceSource::default()
        },
        origin: "start".to_owned(),
        agents: agents.collect(),
        tasks: tasks.collect(),
        architecture: Some(run.architecture.clone()),
        barrier: run.barrier,
        outcome,
        labels: run.labels.iter().map(|(name, value)| (name.clone(), Value::from(value.as_str()))).collect(),
        quality: recorded_fields.map(|field| (field.to_owned(), Quality::Recorded)).to_vec(),
        ..Header::default()
    }
}

/// Returns the extra key with a task's release time, if the task arrives after the start.
fn release_extra(at: Time) -> Extra {
    let mut extra = Extra::default();
    if at > Time::ZERO {
        extra.set(RELEASE_US, at.as_us());
    }
    extra
}

/// Returns how and when the run ended, if the entry records the end.
fn ending(entry: &Entry) -> Option<(Ending, Time)> {
    if let Entry::End(ending, at) = entry { Some((*ending, *at)) } else { None }
}

impl RunStep {
    /// Converts a simulated step. The names of its files are interned in `trace`.
    fn to_step(&self, run: &RunFacts, trace: &mut Trace) -> model::TraceStep {
        let step = &self.step;
        // The log entries of the agent since its previous step, other than task events and messages.
        let entries = &self.own;
        let cache_write_tokens = entries.times.parts.cache_write;
        let agents = trace.header.agents.len();
        let mut trace_step = model::TraceStep {
            id: self.id.as_str().into(),
            operation: self.operation(trace),
            agent: step.agent,
            start: step.start,
            end: step.end,
            round: step.round,
            after: self.after.iter().map(|id| id.as_str().into()).collect(),
            task: step.task,
            events: self.events.iter().map(|event| self.note(event)).collect(),
            usage: Usage {
                input: Some(step.input_tokens),
                output: Some(step.output_tokens),
                cache_read: (step.cached_tokens > 0).then_some(step.cached_tokens),
                cache_write: (cache_write_tokens > 0).then_some(cache_write_tokens),
            },
            class: Some(class(step)),
            ..model::TraceStep::default()
        };

        let (reads, writes) = run_files::files(&run.facts, (step, &self.events, &entries.writes), &mut trace.names);
        trace_step.writes = writes;
        let more = trace_step.more_mut();
        more.reads = reads;
        for test in &entries.tests {
            more.tests.push(model::TraceTest {
                returncode: i64::from(test.has_failed),
                start: test.start,
                end: test.end,
                extra: Extra::default(),
            });
        }

        more.extra = Extra::of(self.extra_keys(run));
        let run_events = &entries.happened;
        run_events.write((&run.facts, agents), Some(step.agent), &mut more.extra);
        trace_step
    }

    fn operation(&self, trace: &mut Trace) -> Operation {
        let mut incidents = self.own.happened.incidents.iter();
        if incidents.any(|incident| incident.kind == IncidentKind::PersonStep) {
            Operation::of(model::PERSON_TASK, &mut trace.names)
        } else if self.step.kind == StepKind::Tool {
            Operation::ExecuteTool
        } else {
            Operation::Chat
        }
    }

    /// Returns the step's extra keys, which start with `x.` and are specific to brooks.
    fn extra_keys(&self, run: &RunFacts) -> Map<String, Value> {
        let step = &self.step;
        let mut extra = Map::new();
        // The number of tasks is written only if `task` does not imply it.
        let implied_tasks = u32::from(step.task.is_some());
        if step.tasks != implied_tasks {
            extra.insert("x.tasks".to_owned(), step.tasks.into());
        }
        if step.waited > Time::ZERO {
            extra.insert("x.wait_us".to_owned(), step.waited.as_us().into());
        }
        if step.service > Time::ZERO {
            extra.insert(run_times::SERVICE_US.to_owned(), step.service.as_us().into());
        }
        // `read` is a point in time, which is written only if it lies after the start of the step.
        if step.read > step.start {
            extra.insert("x.read_us".to_owned(), step.read.as_us().into());
        }
        if step.is_cut {
            extra.insert("x.cut".to_owned(), true.into());
        }

        self.own.times.write(&run.facts, &mut extra);
        let implied_latency = step.end - step.start - step.waited - step.service;
        if step.latency != implied_latency {
            extra.insert("x.latency_us".to_owned(), step.latency.as_us().into());
        }
        if !self.sent.is_empty() {
            // Recipients; null is a broadcast.
            let to = self.sent.iter().map(|message| message.to.map_or(Value::Null, |to| run.facts.agent(to).into()));
            extra.insert("x.sent_to".to_owned(), to.collect());
        }

        extra.insert("x.spent_us".to_owned(), time_split_json(&step.spent));
        if let Some((name, _)) = CALL_KINDS.iter().find(|(_, kind)| *kind == step.kind) {
            extra.insert("x.kind".to_owned(), (*name).into());
        }
        extra
    }

    /// Converts a task event of this step. The agent and the time are written only if they differ from the step's agent
    /// and end.
    fn note(&self, event: &TaskEvent) -> TaskNote {
        let mut note = TaskNote::new(note_kind(event.kind), Some(event.task));
        note.agent = (event.agent != self.step.agent).then_some(event.agent);
        if event.at != self.step.end {
            note.extra.set("x.at_us", event.at.as_us());
        }

        match event.kind {
            TaskEventKind::Completed { right: false } => note.extra.set("x.right", false),
            TaskEventKind::Conflicted => note.extra.set("x.reason", "conflict"),
            TaskEventKind::Orphaned => note.extra.set("x.reason", "forgotten"),
            TaskEventKind::Reclaimed => note.extra.set("x.reason", "lease ran out"),
            TaskEventKind::ConflictMissed => note.extra.set("x.reason", "conflict missed"),
            TaskEventKind::Overwritten { right, noticed } => {
                note.extra.set("x.reason", "overwritten");
                note.extra.set("x.right", right);
                note.extra.set("x.noticed", noticed);
            }
            TaskEventKind::Restored { right } => {
                note.extra.set("x.reason", "restored");
                note.extra.set("x.right", right);
            }
            TaskEventKind::Reopened { spent, right } => {
                note.extra.set("x.spent_us", spent.as_us());
                note.extra.set("x.right", right);
            }
            _ => {}
        }
        note
    }
}

fn note_kind(kind: TaskEventKind) -> TaskNoteKind {
    match kind {
        TaskEventKind::Assigned => TaskNoteKind::Assign,
        TaskEventKind::Claimed => TaskNoteKind::Claim,
        TaskEventKind::LostClaim => TaskNoteKind::Lost,
        TaskEventKind::BlockedClaim => TaskNoteKind::Blocked,
        TaskEventKind::Completed { .. } | TaskEventKind::Restored { .. } => TaskNoteKind::Complete,
        TaskEventKind::Rejected
        | TaskEventKind::Conflicted
        | TaskEventKind::Orphaned
        | TaskEventKind::Overwritten { .. }
        | TaskEventKind::ConflictMissed => TaskNoteKind::Fail,
        TaskEventKind::Released { .. } | TaskEventKind::Reclaimed | TaskEventKind::Reopened { .. } => {
            TaskNoteKind::Reopen
        }
    }
}

/// Classifies a step. A work step counts as rework if rework took the largest part of its time, ignoring coordination.
fn class(step: &Step) -> Class {
    let spent = &step.spent;
    match step.kind {
        StepKind::Work if spent.rework > spent.work && spent.rework > spent.lost => Class::Rework,
        StepKind::Work => Class::Work,
        _ => Class::Coordinate,
    }
}

/// Returns the non-zero categories of the busy time of a step.
fn time_split_json(split: &TimeSplit) -> Value {
    let parts =
        [("work", split.work), ("coordination", split.coordination), ("lost", split.lost), ("rework", split.rework)];
    let parts = parts.into_iter().filter(|(_, time)| *time > Time::ZERO);
    parts.map(|(name, time)| (name.to_owned(), Value::from(time.as_us()))).collect::<Map<_, _>>().into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::fixture;
    use crate::team::AgentId;
    use crate::trace::native;
    use crate::workload::TaskId;

    #[test]
    fn run_is_written_in_the_native_format() {
        let trace = RunFacts {
            trace: "t".to_owned(),
            architecture: "self_claim".to_owned(),
            barrier: true,
            labels: vec![("seed".to_owned(), "42".to_owned())],
            facts: fixture::facts(),
        };

        let text = native::write(&Trace::of_run(&trace, &fixture::log()));
        let producer = concat!("brooks ", env!("CARGO_PKG_VERSION"));
        let lines: Vec<&str> = text.lines().collect();
        let header = format!(
            "{}{producer}{}",
            r#"{"record":"header","schema":"brooks.trace","version":"1.0","trace":"t","source":{"format":"simulation","producer":""#,
            r#""},"clock":{"origin":"start","unit":"us"},"agents":[{"gen_ai.agent.name":"ann","role":"worker"},{"gen_ai.agent.name":"bo & <co>","role":"worker"}],"tasks":[{"id":"parse","depends_on":[],"weight":100},{"id":"lint","depends_on":["parse"],"weight":100},{"id":"読む \"docs\"","depends_on":[],"weight":100}],"architecture":"self_claim","barrier":"round","outcome":{"success":false,"reason":"stalled"},"totals":{"duration_us":20000000,"llm_calls":6,"gen_ai.usage.input_tokens":12000,"gen_ai.usage.cache_read.input_tokens":3000,"gen_ai.usage.output_tokens":600,"rounds":3,"tests":1,"writes":5,"claims":3,"blocked_claims":0,"completions":2},"labels":{"seed":"42"},"quality":{"start_us":"recorded","end_us":"recorded","gen_ai.usage":"recorded","task.events":"recorded","files.write":"recorded","tests":"recorded","class":"recorded"},"x.waits":[{"cause":"barrier","start_us":17000000,"end_us":20000000,"agent":"bo & <co>"}],"x.model_version":17}"#
        );
        assert_eq!(lines[0], header);
        assert_eq!(
            lines[4],
            r#"{"record":"step","id":"r2.ann","after":["r1.ann"],"gen_ai.operation.name":"chat","gen_ai.agent.name":"ann","start_us":12400000,"end_us":16000000,"round":2,"task":"lint","task.events":[{"event":"claim","task":"lint"},{"event":"fail","task":"lint"}],"gen_ai.usage.input_tokens":2000,"gen_ai.usage.output_tokens":100,"gen_ai.usage.cache_read.input_tokens":500,"files.write":[{"path":"lint.rs","ok":true}],"tests":[{"returncode":1,"start_us":16000000,"end_us":16000000}],"class":"rework","x.wait_us":600000,"x.waits":[{"cause":"barrier","start_us":9000000,"end_us":12400000},{"cause":"queue","resource":0,"start_us":15400000,"end_us":16000000}],"x.spent_us":{"rework":3000000},"x.classes_us":{"wrong":3000000}}"#
        );
        let ids: Vec<String> = lines[1..].iter().map(|line| id_of(line)).collect();
        assert_eq!(ids, ["r1.ann", "r1.bo & <co>", "r2.bo & <co>", "r2.ann", "r3.bo & <co>", "r3.ann"]);
    }

    fn id_of(line: &str) -> String {
        let step: Value = serde_json::from_str(line).expect("a JSON object");
        step["id"].as_str().expect("every step has an id").to_owned()
    }

    #[test]
    fn task_events_are_written_with_the_step_they_belong_to() {
        // A claim granted at the decision belongs to the step it starts; an expired one to the step that committed
        // last.
        let trace = RunFacts { facts: fixture::facts(), ..RunFacts::default() };
        let mut log = fixture::log();

        let steps: Vec<Step> = log.steps().copied().collect();
        let event = |task, agent, at, kind| {
            Entry::Task(TaskEvent { task: TaskId::new(task), agent: AgentId::new(agent), at, kind })
        };
        let start = crate::record::Start {
            agent: steps[1].agent,
            kind: StepKind::Work,
            task: Some(TaskId::new(2)),
            about: None,
            at: steps[0].end,
        };
        let second = Step { start: start.at, ..steps[1] };
        log.entries = vec![
            Entry::Step(steps[0]),
            event(0, 0, start.at, TaskEventKind::Reclaimed),
            event(2, 1, start.at, TaskEventKind::Claimed),
            Entry::Start(start),
            event(1, 1, second.end, TaskEventKind::LostClaim),
            Entry::Step(second),
        ];

        let text = native::write(&Trace::of_run(&trace, &log));
        let events = |line: usize| text.lines().nth(line).map(|line| line.matches("\"event\":").count());
        assert_eq!((events(1), events(2)), (Some(1), Some(2)));
        assert!(text.contains(r#"{"event":"claim","task":"読む \"docs\"","x.at_us":9000000}"#), "{text}");
    }
}
