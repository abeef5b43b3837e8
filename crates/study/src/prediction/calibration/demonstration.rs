//! Demonstrations: what every agent of a recorded run saw and did, call by call. A profile learns to imitate them.
//!
//! The task board is reconstructed in the order in which the calls arrived. A recording may say that a task was
//! claimed, finished or refused without naming the task. The task is then guessed: see `GuessRank`.
//!
//! Tasks are dealt if the architecture assigns them to agents; otherwise agents claim them from the board. An agent has
//! begun a task once it has written one of the task's files.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use thiserror::Error;

use crate::architecture;
use crate::engine::key_of;
use crate::prediction::calibration::RunMetadata;
use crate::prediction::calibration::harness_limits::HarnessLimits;
use crate::prediction::calibration::task_files::{declares_files, files_of, key_of_files, name_of};
use crate::team::{AgentId, Observation, RecordedCall, TASK_CLASSES, TaskClass, WorkKey, file_keys};
use crate::trace::{TaskNoteKind, Trace, TraceStep, TraceSummary, TraceTask, TraceTest};
use crate::workload::{TaskGraph, TaskId, TaskSpec};

/// A reply without a result counts as truncated if it reaches this share of the output limit. The share is below 1
/// because the tokens of single calls are often estimated from their time.
const TRUNCATED_FROM: f64 = 0.75;

/// Longest gap between the end of a test and a reply that was held up by it.
const HELD_UP_WITHIN_S: f64 = 0.05;

/// The exit codes that count as a failed test, as in the importer `llm_teams`.
const FAILED_TEST_CODES: RangeInclusive<i64> = 1..=3;

/// Demonstration of one recorded run.
#[derive(Clone, Debug, PartialEq, Default)]
pub struct Demonstration {
    /// Name of the trace.
    pub trace: String,
    /// The model.
    pub model: Option<String>,
    /// Number of agents.
    pub agents: u32,
    /// True if tasks were assigned before the start.
    pub is_dealt: bool,
    /// Fingerprint of the run's tasks and of the files that they write.
    pub work: WorkKey,
    /// Keys of the names of the files that the tasks write: see [`file_keys`].
    pub names: Vec<u32>,
    /// True if the run completed.
    pub completed: bool,
    /// Number of rounds; 0 without rounds.
    pub rounds: u32,
    /// Calls of each agent.
    pub trajectories: Vec<Vec<RecordedCall>>,
    /// By agent and call, one key for the set of files that the call wrote; 0 if it wrote none.
    pub wrote: Vec<Vec<u64>>,
    /// By agent and call, the keys of the written files that belong to no task. Empty if tasks do not declare their
    /// files.
    pub others: Vec<Vec<Vec<u64>>>,
    /// Input tokens of the run, if known.
    pub input_tokens: Option<f64>,
    /// Date, number of tasks and context of the run.
    pub metadata: RunMetadata,
    /// Limits of the harness that recorded the run.
    pub limits: HarnessLimits,
}

/// The reason why a run cannot be learned from. Each message follows a count of runs: "3 runs have no model call".
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
pub enum UnusableRun {
    /// The recording lists no tasks.
    #[error("do not list their tasks")]
    NoTasks,
    /// The tasks do not form a graph.
    #[error("have tasks that depend on each other in a cycle")]
    NoGraph,
    /// The recording has no model call.
    #[error("have no model call")]
    NoCalls,
    /// No claim and no completion is recorded.
    #[error("do not record the outcome of their tasks")]
    NoOutcomes,
}

/// Returns the tasks of a recorded run as a graph, with the files that each writes.
///
/// # Errors
///
/// If there are no tasks, or they depend on each other in a cycle.
pub fn graph_of(trace: &Trace) -> Result<TaskGraph, UnusableRun> {
    if trace.header.tasks.is_empty() {
        return Err(UnusableRun::NoTasks);
    }
    let specs: Vec<TaskSpec> = trace.header.tasks.iter().map(task_spec).collect();
    TaskGraph::new(&specs).map_err(|_| UnusableRun::NoGraph)
}

fn task_spec(task: &TraceTask) -> TaskSpec {
    let files = task.extra.get("x.writes").and_then(serde_json::Value::as_array);
    let files = files.into_iter().flatten().filter_map(serde_json::Value::as_str).map(ToOwned::to_owned);
    let size = task.weight.filter(|weight| *weight > 0.0).unwrap_or(1.0);
    TaskSpec { writes: files.collect(), ..TaskSpec::new(task.id.clone(), size).after(task.depends_on.iter().cloned()) }
}

/// Reconstructed state of a task.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum TaskState {
    Open,
    Claimed(AgentId),
    Done,
}

/// A test run in the recording.
struct TestRun {
    agent: AgentId,
    round: u32,
    test: TraceTest,
}

/// What an agent saw before a call.
struct BoardView {
    observation: Observation,
    /// The class of each task; `None` if the task is done or belongs to another agent.
    classes: Vec<Option<TaskClass>>,
}

/// Orders the candidates for an event that names no task. The likeliest task sorts first: a task whose files the call
/// wrote, then a task that the agent has begun, then any other. Equal ranks are taken in the order of the task list.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct GuessRank {
    is_not_written_now: bool,
    is_not_begun: bool,
}

impl GuessRank {
    fn new(task: usize, written_now: &[usize], is_begun: bool) -> GuessRank {
        GuessRank { is_not_written_now: !written_now.contains(&task), is_not_begun: !is_begun }
    }
}

/// The board as reconstructed so far.
struct BoardReconstruction<'t> {
    trace: &'t Trace,
    graph: &'t TaskGraph,
    /// Task of each file name.
    files: BTreeMap<String, TaskId>,
    tests: Vec<TestRun>,
    is_dealt: bool,
    /// Initial assignee of each task, if known.
    dealt_to: Vec<Option<AgentId>>,
    state: Vec<TaskState>,
    agents: Vec<AgentHistory>,
}

/// Past actions of an agent, by task and by call.
#[derive(Clone, Default)]
struct AgentHistory {
    /// By task, whether the agent has written one of its files.
    begun: Vec<bool>,
    /// By task, whether the agent has tried to claim it, even if an open dependency blocked the claim.
    tried_to_claim: Vec<bool>,
    /// By task, whether the agent has finished it.
    finished: Vec<bool>,
    /// The number of calls in a row, up to the latest call, that wrote, claimed and finished nothing.
    idle: u16,
    calls: Vec<RecordedCall>,
    /// By call, a hash of the set of files that the call wrote.
    file_set_keys: Vec<u64>,
    /// By call, the hashes of the written files that belong to no task.
    other_file_keys: Vec<Vec<u64>>,
}

impl Demonstration {
    /// Reconstructs the demonstration of a recorded run.
    ///
    /// # Errors
    ///
    /// The reason why the run cannot be learned from.
    pub fn from_trace(trace: &Trace) -> Result<Demonstration, UnusableRun> {
        let graph = graph_of(trace)?;
        let steps = calls_in_order(trace)?;
        let mut board = BoardReconstruction::new(trace, &graph, &steps);
        let output = OutputTokens::new(trace, &steps);

        // All calls of a round see the same board. Without rounds (round 0), each call forms a batch by itself.
        for batch in steps.chunk_by(|step, next| step.round > 0 && next.round == step.round) {
            let views: Vec<BoardView> = batch.iter().map(|step| board.observe(step)).collect();
            for (step, view) in batch.iter().zip(views) {
                board.apply_call(step, view.observation, &view.classes, output.of_call(step));
            }
        }

        let is_done = board.state.iter().all(|state| *state == TaskState::Done);
        let outcome = trace.header.outcome.as_ref().and_then(|outcome| outcome.success);
        let first_called_model = || steps.iter().find_map(|step| Some(trace.name(step.model?).to_owned()));
        let model = trace.label("model").or_else(first_called_model);
        let is_dealt = board.is_dealt;
        let mut agents = board.agents;
        agents.retain(|agent| !agent.calls.is_empty());
        // If tasks do not declare their files, an unmatched file may still belong to a task.
        let others = if declares_files(trace) {
            agents.iter().map(|agent| agent.other_file_keys.clone()).collect()
        } else {
            Vec::new()
        };
        let input_tokens = TraceSummary::of(trace).input_tokens;

        Ok(Demonstration {
            trace: trace.header.trace.clone(),
            model,
            agents: trace.header.agents.len().max(1) as u32,
            is_dealt,
            work: WorkKey::of(&graph),
            names: file_keys(&graph),
            completed: outcome.unwrap_or(is_done),
            rounds: if trace.header.barrier { steps.iter().map(|step| step.round).max().unwrap_or(0) } else { 0 },
            wrote: agents.iter().map(|agent| agent.file_set_keys.clone()).collect(),
            others,
            trajectories: agents.into_iter().map(|agent| agent.calls).collect(),
            input_tokens: (input_tokens > 0).then_some(input_tokens as f64),
            metadata: RunMetadata::new(trace, &graph),
            limits: HarnessLimits::of(trace),
        })
    }

    /// All calls, agent by agent.
    pub(super) fn calls(&self) -> impl Iterator<Item = &RecordedCall> + Clone {
        self.trajectories.iter().flatten()
    }
}

/// Returns the model calls in order of arrival.
fn calls_in_order(trace: &Trace) -> Result<Vec<&TraceStep>, UnusableRun> {
    let mut steps: Vec<&TraceStep> = trace.steps.iter().filter(|step| step.is_call()).collect();
    if steps.is_empty() {
        return Err(UnusableRun::NoCalls);
    }
    if steps.iter().all(|step| step.events.is_empty()) {
        return Err(UnusableRun::NoOutcomes);
    }
    steps.sort_by_key(|step| (step.round, step.end, step.processed_at()));
    Ok(steps)
}

/// True if the architecture assigns tasks, so that agents work on their own tasks only.
fn is_dealt(trace: &Trace) -> bool {
    let entry = trace.header.architecture.as_deref().and_then(architecture::find);
    entry.is_some_and(|entry| {
        let spec = entry.default_spec();
        spec.assigned.is_some() || spec.has_lead
    })
}

/// Supplies the output tokens of calls. A call that records none gets a share of the run's tokens by its duration.
struct OutputTokens {
    per_second: f64,
}

impl OutputTokens {
    fn new(trace: &Trace, steps: &[&TraceStep]) -> OutputTokens {
        let seconds: f64 = steps.iter().map(|step| latency(step)).sum();
        let total = TraceSummary::of(trace).output_tokens as f64;
        OutputTokens { per_second: if seconds > 0.0 { total / seconds } else { 0.0 } }
    }

    fn of_call(&self, step: &TraceStep) -> f64 {
        step.usage.output.map_or(self.per_second * latency(step), f64::from)
    }
}

fn latency(step: &TraceStep) -> f64 {
    let precise = step.more().extra.get("x.latency_s").and_then(serde_json::Value::as_f64);
    precise.filter(|seconds| *seconds >= 0.0).unwrap_or_else(|| (step.end - step.start).as_secs())
}

impl<'t> BoardReconstruction<'t> {
    /// The board before the first call.
    fn new(trace: &'t Trace, graph: &'t TaskGraph, steps: &[&TraceStep]) -> BoardReconstruction<'t> {
        let agents = trace.header.agents.len().max(1);
        let unset = vec![false; graph.len()];
        let blank = AgentHistory {
            begun: unset.clone(),
            tried_to_claim: unset.clone(),
            finished: unset,
            ..AgentHistory::default()
        };
        let mut tests = Vec::new();
        for step in steps {
            for test in &step.more().tests {
                tests.push(TestRun { agent: step.agent, round: step.round, test: test.clone() });
            }
        }

        let mut board = BoardReconstruction {
            trace,
            graph,
            files: files_of(graph, trace, steps),
            tests,
            is_dealt: is_dealt(trace),
            // A single agent has all tasks.
            dealt_to: vec![(agents == 1).then_some(AgentId::new(0)); graph.len()],
            state: vec![TaskState::Open; graph.len()],
            agents: vec![blank; agents],
        };

        if board.is_dealt && agents > 1 {
            board.infer_assignees(steps);
        }
        board
    }

    /// Assigns each task to the agent that names it or writes its files first.
    fn infer_assignees(&mut self, steps: &[&TraceStep]) {
        for step in steps {
            let named = step.events.iter().filter(|note| note.event != TaskNoteKind::Lost).filter_map(|note| note.task);
            let file_names = step.writes.iter().map(|file| name_of(self.trace.name(file.path)));
            let written = file_names.filter_map(|name| self.files.get(name).copied());
            for task in named.chain(written) {
                if let Some(assignee) = self.dealt_to.get_mut(task.index()) {
                    assignee.get_or_insert(step.agent);
                }
            }
        }
    }

    fn is_ready(&self, task: usize) -> bool {
        self.graph.tasks()[task].depends_on.iter().all(|&on| self.state[on.index()] == TaskState::Done)
    }

    /// Returns true if the task is assigned to `agent`, or if its assignee is unknown.
    fn may_be_dealt_to(&self, task: usize, agent: AgentId) -> bool {
        self.dealt_to[task].is_none_or(|assignee| assignee == agent)
    }

    /// Returns the expected seconds between the arrival of a reply and the moment when the recorder processed it. A
    /// reply waits while another agent's test runs. It may have arrived at any time during the test, so it waits half
    /// as long.
    fn held_up_s(&self, step: &TraceStep) -> f64 {
        let runs_of_others = self.tests.iter().filter(|run| run.agent != step.agent && run.round == step.round);
        let mut tests = runs_of_others.map(|run| &run.test);
        let test = tests.find(|test| test.end <= step.end && (step.end - test.end).as_secs() < HELD_UP_WITHIN_S);
        test.map_or(0.0, |test| 0.5 * (test.end - test.start).as_secs())
    }

    /// Returns what the agent of a step sees on the board.
    fn observe(&self, step: &TraceStep) -> BoardView {
        let mut classes = vec![None; self.graph.len()];
        let Some(history) = self.agents.get(step.agent.index()) else {
            return BoardView { observation: Observation::default(), classes };
        };
        let finished = history.finished.iter().filter(|finished| **finished).count() as u16;
        let is_first = history.calls.is_empty();
        let mut observation = Observation { is_first, idle: history.idle, finished, ..Observation::default() };

        for (task, task_class) in classes.iter_mut().enumerate() {
            if self.is_dealt && !self.may_be_dealt_to(task, step.agent) {
                continue;
            }
            observation.total += 1;

            let is_begun = history.begun[task];
            let is_held = match self.state[task] {
                TaskState::Done => {
                    observation.done_begun += u16::from(is_begun);
                    continue;
                }
                TaskState::Open => false,
                // An agent that has tried to claim a task believes that it holds the task.
                TaskState::Claimed(owner) if owner == step.agent || history.tried_to_claim[task] => true,
                TaskState::Claimed(_) => continue,
            };
            let class = TaskClass::of(is_held, self.is_ready(task), is_begun);
            observation.tasks[class as usize] += 1;
            *task_class = Some(class);
        }
        BoardView { observation, classes }
    }

    /// Records a call and applies its effects to the board.
    fn apply_call(
        &mut self,
        step: &TraceStep,
        observation: Observation,
        classes: &[Option<TaskClass>],
        output_tokens: f64,
    ) {
        let agent = step.agent.index();
        if agent >= self.agents.len() {
            return;
        }

        let mut call = self.timed_call(step, observation, output_tokens);
        let (written, other_files) = self.written_tasks(step);
        call.other_files = other_files.len() as u16;
        self.count_writes(&written, classes, &mut call);

        let claimed = self.claimed_tasks(step, &written);
        for &task in &claimed {
            count_class(&mut call.claims, classes[task]);
        }
        self.record_refused_claims(step, &written, classes, &mut call);

        let history = &mut self.agents[agent];
        for &task in &claimed {
            self.state[task] = TaskState::Claimed(step.agent);
            history.tried_to_claim[task] = true;
        }
        for &task in &written {
            history.begun[task] = true;
        }

        let finished = self.finished_tasks(step, &written);
        for &task in &finished {
            count_class(&mut call.completes, classes[task]);
            self.state[task] = TaskState::Done;
            self.agents[agent].finished[task] = true;
        }

        call.finishes_claims = !claimed.is_empty() && claimed.iter().all(|task| finished.contains(task));
        let is_at_limit = self.is_near_output_limit(output_tokens);
        call.is_truncated = is_at_limit && claimed.is_empty() && finished.is_empty();

        self.record_call(step, call, &other_files);
    }

    /// Counts the tasks whose files a call wrote, by how its agent saw each task before the call.
    fn count_writes(&self, written: &[usize], classes: &[Option<TaskClass>], call: &mut RecordedCall) {
        for &task in written {
            match (classes[task], self.state[task]) {
                (Some(class), _) => call.writes[class as usize] += 1,
                (None, TaskState::Done) => call.rewrites += 1,
                // The task belongs to another agent.
                (None, _) => call.other_files += 1,
            }
        }
    }

    /// Returns true if the harness limits the output of a reply, and `output_tokens` come close to that limit.
    fn is_near_output_limit(&self, output_tokens: f64) -> bool {
        let limit = self.trace.header.output_limit_tokens();
        limit.is_some_and(|limit| output_tokens >= TRUNCATED_FROM * f64::from(limit))
    }

    /// Appends a call to the history of its agent. `other_files` are the written files that belong to no task.
    fn record_call(&mut self, step: &TraceStep, call: RecordedCall, other_files: &[&str]) {
        let file_names = step.writes.iter().map(|file| name_of(self.trace.name(file.path)));
        let history = &mut self.agents[step.agent.index()];
        let did_nothing = call.is_idle() && call.other_files == 0;
        history.idle = if did_nothing { history.idle.saturating_add(1) } else { 0 };
        history.calls.push(call);
        history.other_file_keys.push(other_files.iter().map(|name| key_of(name)).collect());
        history.file_set_keys.push(key_of_files(file_names.collect()));
    }

    /// Returns a call with its duration, tokens and tests, but no effects. Seconds are rounded as in a profile file.
    fn timed_call(&self, step: &TraceStep, observation: Observation, output_tokens: f64) -> RecordedCall {
        let tests = &step.more().tests;
        let latency_s = (latency(step) - self.held_up_s(step)).max(0.0);
        let tests_s: f64 = tests.iter().map(|test| (test.end - test.start).as_secs()).sum();
        RecordedCall {
            observation,
            files: step.writes.len().min(usize::from(u16::MAX)) as u16,
            latency_s: (latency_s * 1e3).round() / 1e3,
            output_tokens: output_tokens.round(),
            tests: tests.len().min(usize::from(u16::MAX)) as u16,
            // The sum of no tests is -0.0; adding 0.0 removes the sign.
            tests_s: (tests_s * 1e3).round() / 1e3 + 0.0,
            has_failed: tests.iter().any(|test| FAILED_TEST_CODES.contains(&test.returncode)),
            ..RecordedCall::default()
        }
    }

    /// Returns the tasks whose files a step wrote, and the names of the other files.
    fn written_tasks(&self, step: &TraceStep) -> (Vec<usize>, Vec<&'t str>) {
        let mut written: Vec<usize> = Vec::new();
        let mut others: Vec<&str> = Vec::new();
        for file in step.writes.iter().filter(|file| file.ok != Some(false)) {
            let name = name_of(self.trace.name(file.path));
            match self.files.get(name) {
                Some(&task) if !written.contains(&task.index()) => written.push(task.index()),
                None if !others.contains(&name) => others.push(name),
                _ => {}
            }
        }
        (written, others)
    }

    /// Returns the tasks that a step was granted.
    fn claimed_tasks(&self, step: &TraceStep, written: &[usize]) -> Vec<usize> {
        let (named, unnamed) = noted_tasks(step, TaskNoteKind::Claim, self.graph.len());
        let begun = &self.agents[step.agent.index()].begun;
        let mut candidates: Vec<usize> = (0..self.graph.len())
            .filter(|&task| self.state[task] == TaskState::Open && self.is_ready(task) && !named.contains(&task))
            .filter(|&task| !self.is_dealt || self.may_be_dealt_to(task, step.agent))
            .collect();
        candidates.sort_by_key(|&task| (GuessRank::new(task, written, begun[task]), task));

        let guessed = candidates.into_iter().take(unnamed);
        named.into_iter().chain(guessed).collect()
    }

    /// Adds the claims that were refused because of an open dependency to `call`, and to the history of its agent.
    fn record_refused_claims(
        &mut self,
        step: &TraceStep,
        written: &[usize],
        classes: &[Option<TaskClass>],
        call: &mut RecordedCall,
    ) {
        let (named, unnamed) = noted_tasks(step, TaskNoteKind::Blocked, self.graph.len());
        let is_waiting = |task: &usize| matches!(classes[*task], Some(TaskClass::Waiting | TaskClass::WaitingBegun));
        let is_begun = |task: usize| classes[task] == Some(TaskClass::WaitingBegun);
        let mut candidates: Vec<usize> =
            (0..self.graph.len()).filter(|task| is_waiting(task) && !named.contains(task)).collect();
        candidates.sort_by_key(|&task| (GuessRank::new(task, written, is_begun(task)), task));

        let guessed = candidates.into_iter().take(unnamed);
        for task in named.into_iter().filter(is_waiting).chain(guessed) {
            count_class(&mut call.claims, classes[task]);
            self.agents[step.agent.index()].tried_to_claim[task] = true;
        }
    }

    /// Returns the tasks that the agent of a step finished in that step.
    fn finished_tasks(&self, step: &TraceStep, written: &[usize]) -> Vec<usize> {
        let (named, unnamed) = noted_tasks(step, TaskNoteKind::Complete, self.graph.len());
        let begun = &self.agents[step.agent.index()].begun;
        let mut candidates: Vec<usize> =
            (0..self.graph.len()).filter(|&task| self.belongs_to(task, step.agent) && !named.contains(&task)).collect();
        // Within a rank, a claimed task is likelier than an open one.
        let is_open = |task: usize| self.state[task] == TaskState::Open;
        candidates.sort_by_key(|&task| (GuessRank::new(task, written, begun[task]), is_open(task), task));

        let guessed = candidates.into_iter().take(unnamed);
        named.into_iter().filter(|&task| self.state[task] != TaskState::Done).chain(guessed).collect()
    }

    /// Returns true if `agent` has claimed the task, or if the task is open and may have been assigned to `agent`.
    fn belongs_to(&self, task: usize, agent: AgentId) -> bool {
        match self.state[task] {
            TaskState::Claimed(owner) => owner == agent,
            TaskState::Open => self.is_dealt && self.may_be_dealt_to(task, agent),
            TaskState::Done => false,
        }
    }
}

/// Returns the distinct tasks that a step's notes of this kind name, and the number of such notes that name no known
/// task.
fn noted_tasks(step: &TraceStep, kind: TaskNoteKind, tasks: usize) -> (Vec<usize>, usize) {
    let mut named: Vec<usize> = Vec::new();
    let mut unnamed = 0;
    let is_by_agent = |agent: Option<AgentId>| agent.is_none_or(|agent| agent == step.agent);
    for note in step.events.iter().filter(|note| note.event == kind && is_by_agent(note.agent)) {
        match note.task {
            Some(task) if task.index() < tasks => {
                if !named.contains(&task.index()) {
                    named.push(task.index());
                }
            }
            _ => unnamed += 1,
        }
    }
    (named, unnamed)
}

fn count_class(counts: &mut [u16; TASK_CLASSES], class: Option<TaskClass>) {
    if let Some(class) = class {
        counts[class as usize] = counts[class as usize].saturating_add(1);
    }
}
