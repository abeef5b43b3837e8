//! Assignment of tasks to agents. Each `AssignmentRule` is a deterministic function of the `View`, which is what the
//! assigning agent knows about the run.

use crate::architecture::heft::{self, Costs};
use crate::team::{AgentId, AssignmentRule, Status, View};
use crate::workload::TaskId;

/// Whether round-robin assignment keeps a chain of dependent tasks with one worker.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Chains {
    KeepTogether,
    Ignore,
}

/// Assigner of tasks. The fields are scratch buffers that are kept between calls to avoid allocations during a run.
#[derive(Clone, Debug, Default)]
pub struct Assigner {
    /// The result of the current call: each task with the worker that gets it.
    assigned: Vec<(TaskId, AgentId)>,
    /// The workers that may get tasks in the current call.
    workers: Vec<AgentId>,
    /// The assignments of the current call, by task.
    owner_of: Vec<Option<AgentId>>,
    /// For each task, whether one of its dependents has already gone to the same owner.
    is_chain_continued: Vec<bool>,
    /// The unowned tasks, longest first.
    order: Vec<TaskId>,
    /// The expected seconds of work of each worker.
    load: Vec<f64>,
    /// The stage of each task: its greatest distance from a task without dependencies.
    stages: Vec<usize>,
}

impl Assigner {
    /// Assigns the tasks that nobody owns. Only workers with the skill for it get a task; a task that no
    /// worker can do stays on the board.
    pub fn assign(&mut self, rule: AssignmentRule, view: &View<'_>) -> &[(TaskId, AgentId)] {
        self.assigned.clear();
        self.workers.clear();
        let needs_free_workers = matches!(rule, AssignmentRule::ToFree | AssignmentRule::OneToFree);
        // Without skills, a ready task passes over at most one worker, so only the first few workers can get a task.
        let most_workers = match rule {
            _ if !needs_free_workers || !view.graph().skills().is_empty() => usize::MAX,
            AssignmentRule::OneToFree => 2,
            _ => view.ready_for_anyone().len() as usize + 1,
        };
        let is_available = |&agent: &AgentId| (!needs_free_workers || view.is_free(agent)) && view.is_worker(agent);
        self.workers.extend(AgentId::all(view.agents() as usize).filter(is_available).take(most_workers));

        // The rules that go through the whole graph are `#[inline(never)]`, which keeps this function small.
        match rule {
            AssignmentRule::ChainAffine => self.assign_round_robin(view, Chains::KeepTogether),
            AssignmentRule::RoundRobin => self.assign_round_robin(view, Chains::Ignore),
            AssignmentRule::ByStage => self.assign_by_stage(view),
            AssignmentRule::Lpt => self.assign_longest_first(view),
            AssignmentRule::Heft => self.assign_by_earliest_finish(view),
            AssignmentRule::ToFree => self.assign_to_free_workers(view, usize::MAX),
            AssignmentRule::OneToFree => self.assign_to_free_workers(view, 1),
            // The harness assigns each task when it arrives.
            AssignmentRule::OnArrival(_) => {}
        }
        &self.assigned
    }

    /// Gives the tasks to the workers round-robin, in topological order.
    ///
    /// With `Chains::KeepTogether`, a task goes to the owner of its last dependency instead, unless another dependent
    /// has already gone there. A chain thus stays with one worker, and only its branches are assigned round-robin.
    #[inline(never)]
    fn assign_round_robin(&mut self, view: &View<'_>, chains: Chains) {
        self.owner_of.resize(view.graph().len(), None);
        self.is_chain_continued.clear();
        self.is_chain_continued.resize(view.graph().len(), false);

        let mut next_turn = 0;
        for task in view.unowned() {
            let chain_owner = if chains == Chains::KeepTogether { self.continue_chain(view, task) } else { None };
            let worker = if let Some(owner) = chain_owner {
                owner
            } else {
                let Some((turn, worker)) = first_able_worker(&self.workers, next_turn, view, task) else { continue };
                next_turn = turn + 1;
                worker
            };

            self.owner_of[task.index()] = Some(worker);
            self.assigned.push((task, worker));
        }

        // Reset `owner_of` for the next call.
        for &(task, _) in &self.assigned {
            self.owner_of[task.index()] = None;
        }
    }

    /// Returns the owner of the last dependency of `task`, and records that `task` continues that chain. Returns `None`
    /// if another task already continues the chain, or if the dependency has no owner that can take `task`.
    #[inline]
    fn continue_chain(&mut self, view: &View<'_>, task: TaskId) -> Option<AgentId> {
        let dependency = *view.graph()[task].depends_on.last()?;
        if self.is_chain_continued[dependency.index()] {
            return None;
        }

        let owner = self.owner_of[dependency.index()].or_else(|| owner_on_board(view, dependency))?;
        let can_take_task = view.is_worker(owner) && view.is_able(owner, task);
        if !can_take_task {
            return None;
        }

        self.is_chain_continued[dependency.index()] = true;
        Some(owner)
    }

    /// Gives each task to the worker of its stage, or to the next worker that has the skill. A task's stage is its
    /// greatest distance from a task without dependencies.
    #[inline(never)]
    fn assign_by_stage(&mut self, view: &View<'_>) {
        let graph = view.graph();
        let stages = &mut self.stages;
        stages.clear();
        stages.resize(graph.len(), 0);

        for &task in graph.topological() {
            let mut stage = 0;
            for dependency in &graph[task].depends_on {
                stage = stage.max(stages[dependency.index()] + 1);
            }
            stages[task.index()] = stage;

            if view.is_unowned(task)
                && let Some((_, worker)) = first_able_worker(&self.workers, stage, view, task)
            {
                self.assigned.push((task, worker));
            }
        }
    }

    /// Takes the tasks by descending expected time (ties in list order), and gives each to the able worker with the
    /// least load so far. All times are estimated for the first worker.
    #[inline(never)]
    fn assign_longest_first(&mut self, view: &View<'_>) {
        let graph = view.graph();
        let workers = &self.workers;
        let Some(&first_worker) = workers.first() else { return };

        self.load.clear();
        self.load.resize(workers.len(), 0.0);
        self.order.clear();
        self.order.extend(TaskId::all(graph.len()).filter(|&task| view.is_unowned(task)));
        // Unstable sorting needs no memory, and list order as the last key makes it a total order.
        let seconds = |task| view.expected_seconds(first_worker, task);
        self.order.sort_unstable_by(|&a, &b| seconds(b).total_cmp(&seconds(a)).then(a.cmp(&b)));

        for &task in &self.order {
            let Some(index) = least_loaded_able_worker(workers, &self.load, view, task) else { continue };
            self.load[index] += seconds(task);
            self.assigned.push((task, workers[index]));
        }
    }

    /// Takes the tasks by upward rank, and gives each to the worker that is expected to finish it first.
    #[inline(never)]
    fn assign_by_earliest_finish(&mut self, view: &View<'_>) {
        let costs = ExpectedCosts { view, workers: &self.workers };
        let placements = heft::schedule(view.graph(), self.workers.len(), &costs);
        for (task, placement) in TaskId::all(placements.len()).zip(&placements) {
            if let Some(placement) = placement {
                self.assigned.push((task, self.workers[placement.agent]));
            }
        }
    }

    /// Gives each ready task, in list order, to the first free worker that can do it, up to `max_tasks` tasks. The
    /// worker whose attempt on the task was last rejected gets it only if no other worker can.
    #[inline]
    fn assign_to_free_workers(&mut self, view: &View<'_>, max_tasks: usize) {
        for task in view.ready_for_anyone().iter() {
            if self.assigned.len() == max_tasks || self.workers.is_empty() {
                break;
            }

            let rejected_worker = view.rejected(task);
            let is_able = |worker: &AgentId| view.is_able(*worker, task);
            let preferred = self.workers.iter().position(|worker| is_able(worker) && Some(*worker) != rejected_worker);
            if let Some(index) = preferred.or_else(|| self.workers.iter().position(is_able)) {
                self.assigned.push((task, self.workers.remove(index)));
            }
        }
    }
}

/// The expected costs of the unowned tasks, according to a view.
struct ExpectedCosts<'a> {
    view: &'a View<'a>,
    workers: &'a [AgentId],
}

impl Costs for ExpectedCosts<'_> {
    fn work(&self, agent: usize, task: TaskId) -> Option<f64> {
        let view = self.view;
        let agent = self.workers[agent];
        let may_get_task = view.is_unowned(task) && view.is_able(agent, task);
        may_get_task.then(|| view.expected_seconds(agent, task))
    }

    fn transfer(&self, agent: usize, from: TaskId, _to: TaskId) -> f64 {
        self.view.expected_reading(self.workers[agent], from)
    }

    fn release(&self, task: TaskId) -> f64 {
        // The subtraction saturates: a task that is already released gets 0.
        (self.view.graph()[task].release - self.view.now()).as_secs()
    }
}

/// Goes once around `workers`, starting at `first_turn`, and returns the turn and the first worker that can do `task`.
/// Turns wrap around: with three workers, turn 4 belongs to the worker at index 1.
#[inline]
fn first_able_worker(
    workers: &[AgentId],
    first_turn: usize,
    view: &View<'_>,
    task: TaskId,
) -> Option<(usize, AgentId)> {
    for turn in first_turn..first_turn + workers.len() {
        let worker = workers[turn % workers.len()];
        if view.is_able(worker, task) {
            return Some((turn, worker));
        }
    }
    None
}

/// Returns the index of the worker with the least `load` among those that can do `task`. Ties go to the lowest index.
#[inline]
fn least_loaded_able_worker(workers: &[AgentId], load: &[f64], view: &View<'_>, task: TaskId) -> Option<usize> {
    let able_indices = (0..workers.len()).filter(|&index| view.is_able(workers[index], task));
    able_indices.min_by(|&a, &b| load[a].total_cmp(&load[b]).then(a.cmp(&b)))
}

/// Returns the agent to which a task is assigned, or which has claimed it.
fn owner_on_board(view: &View<'_>, task: TaskId) -> Option<AgentId> {
    match view.status(task) {
        Status::Assigned(agent) | Status::Claimed(agent) => Some(agent),
        Status::Pending | Status::Orphaned(_) | Status::Done => None,
    }
}
