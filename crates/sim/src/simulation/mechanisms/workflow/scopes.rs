//! Races and fallbacks: decides for each task that becomes ready whether it runs, waits or is skipped.
//!
//! `workload/control.rs` defines scopes. Tasks that only mark a point in the workflow, and the tasks of a stopped
//! scope, are closed at once and without an agent. A *lane* is the right to run one step. A step stays hidden from the
//! agents until it has a lane, and keeps the lane until it is done.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use crate::record::{Incident, IncidentKind, TaskEventKind};
use crate::simulation::api::{Context, Event, KernelEffect};
use crate::team::{AgentId, Status};
use crate::workload::{Script, StepAction, TaskId};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Stage {
    /// The task waits for other tasks.
    #[default]
    Blocked,
    /// The task waits for a lane, or for the delay of a hedge.
    Hidden,
    InLane,
    /// An agent has done the task.
    Done,
    /// The task was completed without an agent.
    Closed,
}

#[derive(Clone, Debug, Default)]
struct ScopeState {
    is_stopped: bool,
    /// The number of the scope's lanes that are taken.
    busy: u32,
    /// The tasks that wait for one of its lanes. The earliest in the graph goes first, as it does without scopes.
    queue: BinaryHeap<Reverse<u32>>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Scopes {
    /// The number of lanes of a request or a racer.
    concurrency: u32,
    states: Vec<ScopeState>,
    stages: Vec<Stage>,
    /// For each request, true if a loop in a fallback has reached its cap.
    cut_off: Vec<bool>,
    /// The completed tasks whose dependents have not been looked at.
    completed: Vec<TaskId>,
    /// The scopes that may have both a free lane and a waiting task.
    to_admit: Vec<usize>,
    /// The agent whose step has ended last. The record attributes the consequences to it.
    agent: AgentId,
}

/// Returns a scope and the other alternatives of its race or fallback.
fn alternatives(script: &Script, scope: usize) -> impl Iterator<Item = usize> {
    let first = script.scopes[scope].first as usize;
    std::iter::successors(Some(first), |&member| script.scopes[member].next.map(|next| next as usize))
}

fn scope_of(script: &Script, task: TaskId) -> usize {
    script.controls[task.index()].scope as usize
}

fn lanes_of(script: &Script, task: TaskId) -> usize {
    script.scopes[scope_of(script, task)].lanes as usize
}

impl Scopes {
    pub(super) fn new(concurrency: u32) -> Scopes {
        Scopes { concurrency, ..Scopes::default() }
    }

    pub(super) fn reset(&mut self, script: &Script) {
        self.states.resize_with(script.scopes.len(), ScopeState::default);
        for scope in &mut self.states {
            scope.is_stopped = false;
            scope.busy = 0;
            scope.queue.clear();
        }
        self.stages.clear();
        self.stages.resize(script.steps.len(), Stage::Blocked);
        self.cut_off.clear();
        self.cut_off.resize(script.requests.len(), false);
    }

    /// Returns true if a task belongs to a scope that has failed, has lost its race, or is not needed.
    pub(super) fn is_stopped(&self, script: &Script, task: TaskId) -> bool {
        self.states[scope_of(script, task)].is_stopped
    }

    pub(super) fn was_closed(&self, task: TaskId) -> bool {
        self.stages[task.index()] == Stage::Closed
    }

    pub(super) fn is_cut_off(&self, request: usize) -> bool {
        self.cut_off[request]
    }

    /// Handles the end of an attempt on a task. `has_failed` is true if the step has run out of retries.
    pub(super) fn on_finish(
        &mut self,
        cx: &mut Context<'_>,
        script: &Script,
        task: TaskId,
        agent: AgentId,
        has_failed: bool,
    ) {
        self.agent = agent;
        if cx.world.team.board.status(task) == Status::Done {
            self.complete(script, task, Stage::Done);
        } else if self.is_stopped(script, task) {
            self.close(cx, script, task);
        } else if has_failed {
            self.fail(cx, script, scope_of(script, task));
        }
        self.settle(cx, script);
    }

    /// Starts the copy of a hedged step, unless its race is over.
    pub(super) fn on_hedge(&mut self, cx: &mut Context<'_>, script: &Script, task: TaskId) {
        if self.stages[task.index()] == Stage::Hidden {
            self.enqueue(script, task);
            self.settle(cx, script);
        }
    }

    /// Reports the start of an attempt if it is the first on the copy of a hedged step.
    pub(super) fn report_hedge(cx: &mut Context<'_>, script: &Script, task: TaskId, agent: AgentId, ordinal: u32) {
        if ordinal == 0 && script.controls[task.index()].hedge_delay.is_some() {
            cx.emit_incident(IncidentKind::Hedge, agent, Some(task));
        }
    }

    /// Works through all consequences of the completed tasks. Lanes are given out last, when all candidates are known.
    fn settle(&mut self, cx: &mut Context<'_>, script: &Script) {
        loop {
            if let Some(task) = self.completed.pop() {
                for &dependent in &cx.graph()[task].dependents {
                    if self.stages[dependent.index()] == Stage::Blocked && cx.world.team.board.is_startable(dependent) {
                        self.on_ready(cx, script, dependent);
                    }
                }
            } else if let Some(lanes) = self.to_admit.pop() {
                self.admit_next(cx, script, lanes);
            } else {
                return;
            }
        }
    }

    fn on_ready(&mut self, cx: &mut Context<'_>, script: &Script, task: TaskId) {
        let request = script.steps[task.index()].request as usize;
        // An agent does the last task of every request, and that ends the request.
        if task.get() + 1 == script.requests[request].tasks.end {
            return;
        }
        if self.is_stopped(script, task) {
            return self.close(cx, script, task);
        }

        let control = &script.controls[task.index()];
        let scope = control.scope as usize;
        match control.action {
            StepAction::Run | StepAction::StartRace => {
                self.stages[task.index()] = Stage::Hidden;
                cx.world.team.board.bar(task);
                match control.hedge_delay {
                    Some(delay) => {
                        cx.schedule(cx.now() + delay, Event::Hedge(task));
                    }
                    None => self.enqueue(script, task),
                }
                return;
            }
            StepAction::Join => {}
            StepAction::Finish => {
                for other in alternatives(script, scope).filter(|&other| other != scope) {
                    self.stop(cx, script, other);
                }
            }
            StepAction::FailAtCap => {
                self.report(cx, IncidentKind::LoopCapped, task);
                self.fail(cx, script, scope);
            }
            StepAction::CutOff => {
                self.report(cx, IncidentKind::LoopCapped, task);
                self.cut_off[request] = true;
            }
        }
        self.close(cx, script, task);
    }

    fn enqueue(&mut self, script: &Script, task: TaskId) {
        let lanes = lanes_of(script, task);
        self.states[lanes].queue.push(Reverse(task.get()));
        self.to_admit.push(lanes);
    }

    /// Gives a lane of a scope to the first task in its queue, if a lane is free.
    fn admit_next(&mut self, cx: &mut Context<'_>, script: &Script, lanes: usize) {
        let state = &mut self.states[lanes];
        if state.busy >= self.concurrency {
            return;
        }
        let Some(Reverse(number)) = state.queue.pop() else { return };
        self.to_admit.push(lanes);

        let task = TaskId::new(number);
        // The task may have been closed while it was in the queue.
        if self.stages[task.index()] != Stage::Hidden {
            return;
        }
        if script.controls[task.index()].action == StepAction::StartRace {
            // The lane stays free for the first racer, which is the next task in the graph.
            return self.close(cx, script, task);
        }
        self.states[lanes].busy += 1;
        self.stages[task.index()] = Stage::InLane;
        cx.world.team.board.unbar(task);
        cx.world.signal_task(task);
    }

    /// Stops a scope that has failed, and then each scope around it that has no alternative left.
    fn fail(&mut self, cx: &mut Context<'_>, script: &Script, mut scope: usize) {
        loop {
            self.stop(cx, script, scope);
            let Some(parent) = script.scopes[scope].parent else { return };
            if let Some(other) = alternatives(script, scope).find(|&other| !self.states[other].is_stopped) {
                // Unlike a racer, a fallback comes after its entry and has the same lanes.
                if other > scope && script.scopes[other].lanes as usize != other {
                    let first_task = TaskId::new(script.scopes[other].tasks.start);
                    self.report(cx, IncidentKind::FallbackStarted, first_task);
                }
                return;
            }
            scope = parent as usize;
        }
    }

    /// Stops a scope and all scopes inside it. Their running steps are cancelled, except that a failed request lets
    /// its steps finish.
    fn stop(&mut self, cx: &mut Context<'_>, script: &Script, scope: usize) {
        if self.states[scope].is_stopped {
            return;
        }
        let is_request = script.scopes[scope].parent.is_none();
        for task in script.scopes[scope].tasks.clone().map(TaskId::new) {
            self.states[scope_of(script, task)].is_stopped = true;
            if !matches!(self.stages[task.index()], Stage::Hidden | Stage::InLane) {
                continue;
            }
            match cx.world.team.board.status(task) {
                Status::Claimed(agent) if !is_request => {
                    let running = cx.world.agents[agent].running;
                    if let Some(id) = running.filter(|&id| cx.world.attempts[id].task == task) {
                        cx.defer(KernelEffect::Cancel(id));
                    }
                }
                _ => self.close(cx, script, task),
            }
        }
    }

    /// Completes a task without an attempt, unless an agent has it.
    fn close(&mut self, cx: &mut Context<'_>, script: &Script, task: TaskId) {
        let board = &mut cx.world.team.board;
        if board.status(task) != Status::Pending {
            return;
        }
        let checks_dependencies = false;
        board.unbar(task);
        board.claim(task, self.agent, board.version(task), checks_dependencies);
        board.complete(task, self.agent);

        cx.world.wait_sets.signal_all();
        cx.world.tasks[task].is_right = true;
        cx.emit(task, self.agent, TaskEventKind::Completed { right: true });
        self.complete(script, task, Stage::Closed);
    }

    /// Frees the lane of a task that is done, and notes that its dependents may be ready.
    fn complete(&mut self, script: &Script, task: TaskId, stage: Stage) {
        if std::mem::replace(&mut self.stages[task.index()], stage) == Stage::InLane {
            let lanes = lanes_of(script, task);
            self.states[lanes].busy -= 1;
            self.to_admit.push(lanes);
        }
        self.completed.push(task);
    }

    fn report(&self, cx: &mut Context<'_>, kind: IncidentKind, task: TaskId) {
        cx.observer.incident(&Incident::new(kind, self.agent, cx.world.team.now).about(Some(task)));
    }
}
