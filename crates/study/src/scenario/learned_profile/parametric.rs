//! Parametric profiles, which describe a model by a few work styles instead of recorded calls.
//!
//! A trajectory is the sequence of calls of one agent in one run. A parametric profile contains no recorded calls, so
//! it can be published. It has the parameters of work styles instead, from which this module builds typical
//! trajectories. Agents then follow these as they would follow recorded trajectories.
//!
//! The task board is the list of tasks that an agent sees. Each call carries an observation, which counts the tasks on
//! the board before the call. A task is ready if it can be claimed, waiting if it has an open dependency, held if the
//! agent has claimed it, and begun if the agent has written it.
//!
//! There are three styles, which differ more between runs than within a run (arXiv 2603.12229):
//!
//! - **batch**: one call does all available tasks, or as many as fit.
//! - **one**: each call does one task.
//! - **micro**: a task is claimed in one call, written in the next, and completed in a third.

use crate::engine::math;
use crate::team::{CallModel, LearnedPolicy, Observation, RecordedCall, TaskClass, Trajectory, WorkKey};

/// A run effect makes all calls of a run slower or faster. These five values, in standard deviations, stand for all
/// runs. They are the standard normal quantiles 0.1, 0.3, 0.5, 0.7 and 0.9.
const RUN_EFFECTS: [f64; 5] = [-1.282, -0.524, 0.0, 0.524, 1.282];

/// Work style of a group of similar runs.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct WorkStyle {
    /// Index of the call model that the runs share.
    pub call_model: u32,
    /// Kind of style.
    pub kind: StyleKind,
    /// Number of runs.
    pub runs: u32,
    /// The number of tasks that a call completes, among the calls that complete at least one.
    pub tasks_a_call: f64,
    /// The share of the waiting tasks that a call writes together with the ready tasks.
    pub looks_ahead: f64,
    /// The share of calls that change nothing.
    pub idle: f64,
    /// The mean number of test runs in a call that writes files.
    pub tested: f64,
    /// Seconds of a test run.
    pub test_s: f64,
    /// The mean number of times that a file is written again after its first version.
    pub rework: f64,
    /// How much runs differ in speed: the standard deviation of the logarithm of a run's latency factor.
    pub spread: f64,
}

/// Kind of work style.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum StyleKind {
    /// Many tasks in one call.
    Batch,
    /// One task a call.
    One,
    /// One task in three calls.
    Micro,
}

impl StyleKind {
    /// Returns the name in files.
    pub fn name(self) -> &'static str {
        match self {
            StyleKind::Batch => "batch",
            StyleKind::One => "one",
            StyleKind::Micro => "micro",
        }
    }
}

/// The workload that a call model was fitted on.
#[derive(Clone, Copy)]
pub(super) struct FittedWorkload {
    /// The digest of the workload's files.
    pub(super) files: u64,
    /// True if the tasks were assigned in advance.
    pub(super) is_dealt: bool,
}

/// Stands for the digest of a dependency graph that is not known.
const UNKNOWN_SHAPE: u64 = 0;

/// Replaces the trajectories of a policy by typical ones: one for each style and each of five run effects. `workloads`
/// has one entry for each call model.
pub(super) fn build_trajectories(
    learned_policy: &mut LearnedPolicy,
    workloads: &[FittedWorkload],
    styles: &[WorkStyle],
) {
    learned_policy.trajectories.clear();
    learned_policy.recorded_calls.clear();

    for style in styles {
        let index = style.call_model as usize;
        let Some(call_model) = learned_policy.call_models.get(index).copied() else { continue };
        let Some(&workload) = workloads.get(index) else { continue };
        for run_effect in RUN_EFFECTS {
            let first = learned_policy.recorded_calls.len() as u32;
            let latency_factor = math::exp(style.spread * run_effect);
            learned_policy.recorded_calls.extend(typical_calls(style, &call_model, latency_factor));

            let run = learned_policy.trajectories.len() as u32;
            learned_policy.trajectories.push(Trajectory {
                first,
                calls: learned_policy.recorded_calls.len() as u32 - first,
                weight: f64::from(style.runs),
                ..empty_trajectory(run, style.call_model, workload)
            });
        }
    }

    // Only a trajectory links a call model to its workload, so a call model without a style gets an empty one.
    for (call_model, &workload) in (0..).zip(workloads) {
        let has_trajectory = learned_policy.trajectories.iter().any(|trajectory| trajectory.call_model == call_model);
        if !has_trajectory {
            let run = learned_policy.trajectories.len() as u32;
            learned_policy.trajectories.push(empty_trajectory(run, call_model, workload));
        }
    }
}

/// Returns the trajectory of an agent that worked alone and made no calls.
fn empty_trajectory(run: u32, call_model: u32, FittedWorkload { files, is_dealt }: FittedWorkload) -> Trajectory {
    Trajectory {
        run,
        agents: 1,
        run_effect: 0.0,
        left_some: false,
        first: 0,
        calls: 0,
        call_model,
        work: WorkKey { shape: UNKNOWN_SHAPE, files },
        is_dealt,
        weight: 1.0,
    }
}

/// The number of tasks in the job that typical calls observe. A simulation scales observations to its own job.
const TASKS: u16 = 20;
/// The numbers of open tasks for which typical calls are built, from a full board to an almost finished one.
const OPEN_TASK_COUNTS: [u16; 4] = [TASKS, 10, 4, 1];
/// The maximum number of waiting tasks on these boards.
const MAX_WAITING: u16 = 10;

/// The open tasks that an agent sees on the task board.
#[derive(Clone, Copy)]
struct Board {
    /// Tasks that can be started.
    ready: u16,
    /// Tasks that wait for a dependency.
    waiting: u16,
}

/// Returns the calls of a style: calls for a range of boards, and one idle call. All latencies are multiplied by
/// `latency_factor`.
fn typical_calls(style: &WorkStyle, call_model: &CallModel, latency_factor: f64) -> Vec<RecordedCall> {
    let mut calls = Vec::new();
    // Each board occurs without and with tasks that wait for a dependency. At least one task is always ready.
    for open_tasks in OPEN_TASK_COUNTS {
        let most_waiting = open_tasks.saturating_sub(1).min(MAX_WAITING);
        for waiting in [0, most_waiting] {
            add_calls_for_board(&mut calls, style, Board { ready: open_tasks - waiting, waiting });
        }
    }

    // The idle call sees a job that is half finished.
    let open_tasks = TASKS / 2;
    let mut idle_call = RecordedCall { observation: observation_with(open_tasks), ..RecordedCall::default() };
    idle_call.observation.tasks[TaskClass::Ready as usize] = open_tasks;
    calls.push(idle_call);

    add_rework_and_tests(&mut calls, style);
    for (index, call) in calls.iter_mut().enumerate() {
        call.observation.is_first = index == 0;
        let uncapped_latency_s = call_model.typical_s(f64::from(call.files)) * latency_factor;
        call.latency_s = call_model.possible_s(uncapped_latency_s);
        call.output_tokens = call.latency_s * call_model.tokens_per_second;
    }
    calls
}

/// Adds the calls with which an agent of this style responds to a board.
fn add_calls_for_board(calls: &mut Vec<RecordedCall>, style: &WorkStyle, board: Board) {
    let batch_size = (style.tasks_a_call.round() as u16).clamp(1, TASKS);
    let taken = match style.kind {
        // A batch of at least half of all tasks is read as "take everything that is ready".
        StyleKind::Batch if batch_size >= TASKS / 2 => board.ready,
        StyleKind::Batch => batch_size.min(board.ready),
        StyleKind::One | StyleKind::Micro => 1,
    };
    let ahead = (style.looks_ahead * f64::from(board.waiting)).round() as u16;
    calls.push(call_on_new_tasks(style, board, taken, ahead));

    if board.waiting > 0 && ahead > 0 {
        calls.push(call_on_begun_tasks(board.waiting));
    }
    if style.kind == StyleKind::Micro {
        calls.push(call_writing_held_task(board));
        calls.push(call_completing_held_task(board));
    }
}

/// Adds rewritten files and test runs to the calls that write files.
fn add_rework_and_tests(calls: &mut [RecordedCall], style: &WorkStyle) {
    // Test runs are spread evenly: a call gets one whenever the accumulated share reaches a half.
    let mut tests_due = 0.0;
    for call in calls.iter_mut().filter(|call| call.files > 0) {
        call.files += (style.rework * f64::from(call.files)).round() as u16;

        tests_due += style.tested;
        if tests_due >= 0.5 {
            tests_due -= 1.0;
            call.tests = 1;
            call.tests_s = style.test_s;
        }
    }
}

/// Returns the observation with this number of open tasks; a single agent has completed all others.
fn observation_with(open_tasks: u16) -> Observation {
    Observation { total: TASKS, finished: TASKS.saturating_sub(open_tasks), ..Observation::default() }
}

/// Returns a call that takes tasks which nobody has begun: `taken` ready ones and `ahead` waiting ones.
fn call_on_new_tasks(style: &WorkStyle, Board { ready, waiting }: Board, taken: u16, ahead: u16) -> RecordedCall {
    let mut call = RecordedCall { observation: observation_with(ready + waiting), ..RecordedCall::default() };
    call.observation.tasks[TaskClass::Ready as usize] = ready;
    call.observation.tasks[TaskClass::Waiting as usize] = waiting;
    call.claims[TaskClass::Ready as usize] = taken;

    if style.kind != StyleKind::Micro {
        call.writes[TaskClass::Ready as usize] = taken;
        call.writes[TaskClass::Waiting as usize] = ahead;
        call.claims[TaskClass::Waiting as usize] = ahead;
        call.completes[TaskClass::Ready as usize] = taken;
        call.finishes_claims = true;
        call.files = taken + ahead;
    }
    call
}

/// Returns a call that claims and completes tasks that were written ahead.
fn call_on_begun_tasks(waiting: u16) -> RecordedCall {
    let mut call = RecordedCall { observation: observation_with(waiting), ..RecordedCall::default() };
    call.observation.tasks[TaskClass::ReadyBegun as usize] = 1;
    call.observation.tasks[TaskClass::WaitingBegun as usize] = waiting - 1;
    call.claims[TaskClass::ReadyBegun as usize] = 1;
    call.claims[TaskClass::WaitingBegun as usize] = waiting - 1;
    call.completes[TaskClass::ReadyBegun as usize] = 1;
    call.finishes_claims = true;
    call
}

/// Returns a call that writes the task which the agent has claimed.
fn call_writing_held_task(board: Board) -> RecordedCall {
    let mut call = call_observing_held_task(board, TaskClass::Held);
    call.writes[TaskClass::Held as usize] = 1;
    call.files = 1;
    call
}

/// Returns a call that completes the task which the agent has claimed and written.
fn call_completing_held_task(board: Board) -> RecordedCall {
    let mut call = call_observing_held_task(board, TaskClass::HeldBegun);
    call.completes[TaskClass::HeldBegun as usize] = 1;
    call
}

/// Returns a call without actions. It observes the board after one ready task has moved to `held_class`.
fn call_observing_held_task(Board { ready, waiting }: Board, held_class: TaskClass) -> RecordedCall {
    let mut call = RecordedCall { observation: observation_with(ready + waiting), ..RecordedCall::default() };
    call.observation.tasks[TaskClass::Ready as usize] = ready.saturating_sub(1);
    call.observation.tasks[TaskClass::Waiting as usize] = waiting;
    call.observation.tasks[held_class as usize] = 1;
    call
}
