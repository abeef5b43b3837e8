//! The main line of accepted work, and the branch of each attempt. As in git, a branch forks from the main line when
//! work starts, and may conflict with the tasks that are accepted before it is merged.

use crate::engine::{Purpose, Time};
use crate::simulation::api::{AuthoredTask, Model, World};
use crate::team::AgentId;
use crate::team::tool_loop::{TaskDraw, Teamwork};
use crate::workload::TaskId;

/// Accepted tasks and their authors, in order. Nothing else can conflict with a branch.
pub(super) type MainLine = Vec<AuthoredTask>;

/// Where a branch left the main line.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Fork {
    /// The length of the main line at the fork.
    pub(crate) merged: usize,
    pub(crate) at: Time,
}

/// The work of one attempt.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Branch {
    pub(super) draw: TaskDraw,
    /// The fork precedes the start of the attempt if the attempt resumes from a checkpoint.
    pub(super) fork: Fork,
    /// The length of the main line when the attempt started.
    started: usize,
    /// The length of the main line that the branch has been compared with.
    base: usize,
    /// The largest overlap with a task that was accepted ahead of the branch. At 0 there is nothing to reconcile.
    pub(super) diverged: f64,
}

impl Branch {
    pub(super) fn new(draw: TaskDraw, fork: Fork) -> Branch {
        Branch { draw, fork, started: fork.merged, base: fork.merged, diverged: 0.0 }
    }

    /// Continues the branch of an earlier attempt.
    pub(super) fn resume(&mut self, fork: Fork) {
        self.fork = fork;
        self.base = fork.merged;
    }

    /// Compares the branch with the work accepted since the last comparison, and returns the number of conflicts.
    pub(super) fn catch_up(
        &mut self,
        task: TaskId,
        author: AgentId,
        main: &MainLine,
        teamwork: &Teamwork,
        world: &World,
    ) -> u32 {
        let graph = &world.team.graph;
        let mut conflicts = 0;
        for (index, &(other, other_author)) in main.iter().enumerate().skip(self.base) {
            if !world.can_conflict((task, author), (other, other_author), index < self.started) {
                continue;
            }

            let contact = teamwork.between(&graph[task], &graph[other], graph);
            // Keyed by the pair, so two tasks conflict in every team that runs them at the same time, or in none.
            let mut draws = world.keys.stream(Purpose::Fault, graph[task].key ^ graph[other].key);
            if draws.uniform() < contact.conflict {
                conflicts += 1;
            }
            self.diverged = contact.overlap.max(self.diverged);
        }

        self.base = main.len();
        conflicts
    }
}

/// Returns the largest overlap of two tasks of the plan.
pub(super) fn largest_overlap(model: &Model<'_>, teamwork: &Teamwork) -> f64 {
    /// Each writer of a file is compared with this many later ones, which keeps the cost linear in the size of the
    /// plan.
    const WINDOW: usize = 64;

    let graph = model.graph();
    let overlap = |a: TaskId, b: TaskId| teamwork.between(&graph[a], &graph[b], graph).overlap;
    // A task that names no files overlaps with any other, and so with its neighbour.
    let neighbours = TaskId::all(graph.len()).zip(TaskId::all(graph.len()).skip(1));
    let mut largest = neighbours.map(|(a, b)| overlap(a, b)).fold(0.0, f64::max);

    for writers in model.writers() {
        for (index, &task) in writers.iter().enumerate() {
            if largest >= 1.0 {
                return largest;
            }
            let later = writers[index + 1..].iter().take(WINDOW);
            largest = later.map(|&other| overlap(task, other)).fold(largest, f64::max);
        }
    }
    largest
}
