//! Draws what one reply writes, claims and completes.
//!
//! An agent's habits are probabilities, such as how often it leaves a claim unfinished or runs the tests. A claim that
//! the agent forgets is orphaned on the board until the agent recalls it. A reply holds a limited number of files, so a
//! task "fits" only while there is room for its files.

use crate::engine::{IdSet, Purpose, Stream, Time};
use crate::simulation::api::{AttemptId, Context, Intent, PlannedTask};
use crate::simulation::mechanisms::learned::habits::agent::{Draw, HabitAgent, Style};
use crate::simulation::mechanisms::learned::memory::Memory;
use crate::simulation::mechanisms::learned::plan::PlannedCall;
use crate::team::{AgentId, Board, Habits, Status};
use crate::workload::TaskId;

const WRITE: Intent = Intent { writes: true, claims: false, completes: false };
const CLAIM: Intent = Intent { writes: false, claims: true, completes: false };
const COMPLETE: Intent = Intent { writes: false, claims: false, completes: true };

/// Plans the tasks of an attempt and returns the rest of the plan, or `None` if the agent waits instead. This leaves
/// the agent unchanged, because a lock may still refuse the attempt. `planned` is scratch space.
pub(crate) fn plan_reply(
    cx: &mut Context<'_>,
    id: AttemptId,
    agent: &HabitAgent,
    memory: &Memory,
    planned: &mut IdSet<TaskId>,
) -> Option<PlannedCall> {
    let mut tasks = std::mem::take(&mut cx.world.attempts[id].tasks);
    planned.clear();
    let mut reply = Reply {
        cx,
        board: &cx.world.team.board,
        agent: cx.world.attempts[id].agent,
        habits: &agent.habits,
        draws: cx.attempt_draws(Purpose::Choice, id),
        memory,
        tasks: &mut tasks,
        planned,
        call: PlannedCall::default(),
    };

    if agent.style == Style::Micro {
        reply.take_small_step();
    } else {
        reply.work_and_fix(agent);
    }
    reply.run_tests();

    // An agent without tasks is still called in each round, and while it may recall a forgotten claim.
    let makes_call = !reply.tasks.is_empty() || cx.model.has_rounds() || reply.may_yet_recall();
    let call = reply.call;
    cx.world.attempts[id].tasks = tasks;
    makes_call.then_some(call)
}

/// A reply that is being planned.
struct Reply<'r, 'c> {
    cx: &'r Context<'c>,
    board: &'r Board,
    agent: AgentId,
    habits: &'r Habits,
    draws: Stream,
    memory: &'r Memory,
    tasks: &'r mut Vec<PlannedTask>,
    /// The same tasks, as a set.
    planned: &'r mut IdSet<TaskId>,
    call: PlannedCall,
}

impl Reply<'_, '_> {
    /// Finishes held tasks and takes new ones. After a failure the agent may also, or only, fix its files.
    fn work_and_fix(&mut self, agent: &HabitAgent) {
        let fixes = agent.has_failed && Draw::Fixes.happens(self.draws, self.habits.reply.fixes);
        let only_fixes = fixes && Draw::FixOnly.happens(self.draws, self.habits.reply.fix_only);
        if !only_fixes {
            self.finish_held_tasks();
            self.take_new_tasks(agent.style);
        }
        if fixes {
            self.fix_files();
        }
    }

    /// Plans a reply in the `Micro` style: writes or completes a task that the agent seems to hold, or else claims one.
    fn take_small_step(&mut self) {
        if self.may_yet_recall() && Draw::Recalls.happens(self.draws, self.habits.reply.recall) {
            return self.finish_held_tasks();
        }

        let held = TaskId::all(self.board.len()).find(|&task| self.seems_held(task));
        if let Some(task) = held {
            let is_begun = self.memory.begun.contains(task);
            let intent = if is_begun { Intent { writes: self.needs_writing(task), ..COMPLETE } } else { WRITE };
            self.add(task, intent);
        } else if let Some(task) = self.first_ready() {
            self.add(task, CLAIM);
        }
    }

    /// Returns true if the agent believes that it holds a task. It cannot see the holder, so it may have lost the
    /// claim.
    fn seems_held(&self, task: TaskId) -> bool {
        let Status::Claimed(owner) = self.board.status(task) else { return false };
        let assumes_claim_succeeded = self.memory.asked.contains(task) && !self.memory.begun.contains(task);
        (owner == self.agent || assumes_claim_succeeded) && self.is_shown(task)
    }

    /// Completes the claims of earlier replies, and the forgotten ones if the agent remembers them.
    fn finish_held_tasks(&mut self) {
        let recalls = Draw::Recalls.happens(self.draws, self.habits.reply.recall);
        for &task in self.cx.graph().topological() {
            let status = self.board.status(task);
            let is_recalled = recalls && status == Status::Orphaned(self.agent);
            if (is_recalled || status == Status::Claimed(self.agent)) && self.is_shown(task) {
                self.add(task, Intent { writes: self.needs_writing(task), claims: is_recalled, completes: true });
            }
        }
    }

    /// Takes the first ready task or, unless the style is one task at a time, as many tasks as fit.
    fn take_new_tasks(&mut self, style: Style) {
        let Some(first_task) = self.first_ready() else { return };
        let is_assigned = self.cx.model.assigns_tasks();
        let completes = is_assigned || !Draw::Unfinished.happens(self.draws, self.habits.reply.unfinished);
        // One draw decides both whether the claims stay unfinished and whether they are forgotten. A scenario can then
        // switch off the unfinished claims that are remembered, without changing which claims are forgotten.
        let p_forgotten = self.habits.reply.unfinished * self.habits.forgets(self.worker_count());
        self.call.forgets = !completes && Draw::Unfinished.happens(self.draws, p_forgotten);

        if style == Style::One {
            self.take(first_task, completes);
            return;
        }

        let looks_ahead = Draw::Ahead.happens(self.draws, self.habits.reply.ahead);
        for &task in self.cx.graph().topological() {
            if !self.is_open(task) {
                continue;
            }
            let may_take_early = || if is_assigned { self.waits_only_for_reply(task) } else { looks_ahead };
            let is_wanted = self.board.is_startable(task) || may_take_early();
            if !is_wanted {
                continue;
            }
            let fits = self.take(task, completes);
            if !fits {
                break;
            }
        }
    }

    /// Rewrites a share of the agent's files. All agents go through them in one order, so their fixes collide.
    fn fix_files(&mut self) {
        let share = self.habits.reply.fix_share * self.memory.begun.len() as f64;
        // Adding a uniform number before truncating rounds the share up or down at random.
        let count = (share + Draw::FixedFiles.uniform(self.draws)) as usize;
        for task in self.memory.begun.iter().take(count.max(1)) {
            if self.is_shown(task) && !self.rewrite(task) {
                break;
            }
        }
    }

    /// Draws whether a reply that writes files also runs the tests, and whether the tests fail.
    fn run_tests(&mut self) {
        if self.call.files > 0.0 && Draw::Tested.happens(self.draws, self.habits.reply.tested) {
            self.call.is_tested = true;
            self.call.tests = Time::from_secs(self.habits.reply.test_s);
            self.call.has_failed = Draw::TestFails.happens(self.draws, self.habits.reply.test_fails);
        }
    }

    /// Claims a task and writes it if necessary. Returns false if it does not fit.
    fn take(&mut self, task: TaskId, completes: bool) -> bool {
        self.add(task, Intent { writes: self.needs_writing(task), claims: true, completes })
    }

    /// Writes a task again, which the reply may also claim or complete. Returns false if it does not fit.
    fn rewrite(&mut self, task: TaskId) -> bool {
        if !self.planned.contains(task) {
            return self.add(task, WRITE);
        }
        let Some(index) = self.tasks.iter().position(|planned| planned.task == task && !planned.intent.writes) else {
            // The reply writes the task already.
            return true;
        };
        let fits = self.reserve_files(task);
        self.tasks[index].intent.writes = fits;
        fits
    }

    /// Adds a task. Returns false if it does not fit.
    fn add(&mut self, task: TaskId, intent: Intent) -> bool {
        if intent.writes && !self.reserve_files(task) {
            return false;
        }
        self.planned.insert(task);
        self.tasks.push(PlannedTask { task, intent, ..PlannedTask::default() });
        true
    }

    /// Counts the files of a task, unless they exceed the limit of a reply. The first task always fits.
    fn reserve_files(&mut self, task: TaskId) -> bool {
        let graph = self.cx.graph();
        let mut files = graph[task].size / graph.reference_size();
        // In a team with assigned tasks, writing a task that is not ready yet takes extra helper files.
        let is_ahead_of_team =
            self.cx.model.assigns_tasks() && self.worker_count() > 1 && !self.board.is_startable(task);
        if is_ahead_of_team {
            files += self.habits.reply.helpers;
        }

        let is_first_write = self.call.files <= 0.0;
        let fits = is_first_write || self.call.files + files <= self.habits.files_per_reply();
        if fits {
            self.call.files += files;
        }
        fits
    }

    fn worker_count(&self) -> usize {
        let agents = self.cx.model.agents();
        if self.cx.world.team.lead.is_some() { agents - 1 } else { agents }
    }

    fn first_ready(&self) -> Option<TaskId> {
        TaskId::all(self.board.len()).find(|&task| self.board.is_startable(task) && self.is_open(task))
    }

    /// Returns true if the agent may take a task, now or when its dependencies are done.
    fn is_open(&self, task: TaskId) -> bool {
        let status = self.board.status(task);
        let is_free = status == Status::Pending && !self.cx.model.assigns_tasks();
        (is_free || status == Status::Assigned(self.agent)) && self.is_shown(task)
    }

    /// Returns true if the agent sees a task on the board and has the skill for it.
    fn is_shown(&self, task: TaskId) -> bool {
        self.board.is_visible(task) && !self.board.is_barred(task) && self.cx.world.team.able.contains(self.agent, task)
    }

    /// Returns true if a task waits only for tasks of this reply.
    fn waits_only_for_reply(&self, task: TaskId) -> bool {
        let inputs = self.cx.graph()[task].depends_on.iter();
        inputs.filter(|&&input| self.planned.contains(input)).count() == self.board.waits_for(task) as usize
    }

    /// Returns true if the agent has not written a task yet, or if its work on the task was rejected or reopened.
    fn needs_writing(&self, task: TaskId) -> bool {
        !self.memory.begun.contains(task) || self.memory.rejected.contains(task) || self.memory.finished.contains(task)
    }

    /// Returns true if the agent has forgotten a claim and can still remember it.
    fn may_yet_recall(&self) -> bool {
        self.habits.reply.recall > 0.0
            && self.memory.asked.iter().any(|task| self.board.status(task) == Status::Orphaned(self.agent))
    }
}
