//! What it costs coding agents to work at the same time. docs/annex/coding-agents.md gives the source of each default.
//!
//! A task's write set is the set of files that the task changes. The overlap of two tasks measures how similar their
//! write sets are, from 0 for separate files to 1 for identical sets.

use crate::engine::math;
use crate::workload::{Task, TaskGraph};

/// How several agents work together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Setup {
    /// A script starts each agent in its own Git worktree.
    Worktrees,
    /// Agents without a lead send messages to each other.
    Peers,
    /// A lead spawns a fresh agent for each task and waits for all of them.
    Subagents,
    /// A lead directs agents that stay for the whole job.
    Teammates,
}

/// The overheads of a team, as extra model calls and extra seconds. All setups use the same values.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Teamwork {
    /// Calls to join a team, once for each agent.
    pub join: f64,
    /// Calls to talk about a concurrent task of another agent, at full overlap.
    pub talk: f64,
    /// Calls to integrate a concurrent task of another agent, as a share of that task's calls, at full overlap.
    pub integrate: f64,
    /// Calls to resolve one conflict.
    pub resolve: f64,
    /// Calls in which a lead studies and divides the job.
    pub plan: f64,
    /// Calls in which a teammate takes a task and reports on it.
    pub report: f64,
    /// True if workers integrate each other's tasks even under a lead.
    pub all_integrate: bool,
    /// Variation between runs of all the numbers of calls above, as the sigma of a lognormal factor.
    pub spread: f64,
    /// Seconds to start an agent in a worktree, including its first calls.
    pub dispatch: f64,
    /// Seconds that a lead needs to hand out the first task of a batch.
    pub spawn: f64,
    /// Seconds that a lead needs to hand out each further task of the batch.
    pub spawn_next: f64,
    /// Seconds for a lead to read the results of its subagents.
    pub synthesis: f64,
    /// The largest cached share of a subagent's first input. A subagent has a separate system prompt.
    pub subagent_cached: f64,
    /// The minimum share of the `talk` calls, which peers and teammates make even if their tasks do not overlap.
    pub chatter: f64,
    /// Conflict probability for each shared file.
    pub file_conflict: f64,
    /// Conflict probability of two tasks with identical write sets.
    pub coupled_conflict: f64,
    /// Conflict probability of two tasks if the write set of either is unknown.
    pub unknown_conflict: f64,
    /// Overlap of two tasks if the write set of either is unknown.
    pub unknown_overlap: f64,
}

impl Default for Teamwork {
    fn default() -> Teamwork {
        Teamwork {
            join: 1.1,
            talk: 8.9,
            integrate: 0.57,
            resolve: 3.7,
            plan: 25.0,
            report: 4.9,
            all_integrate: false,
            spread: 0.3,
            dispatch: 111.0,
            spawn: 11.0,
            spawn_next: 4.6,
            synthesis: 20.0,
            subagent_cached: 0.3,
            chatter: 0.16,
            file_conflict: 0.1,
            coupled_conflict: 0.75,
            unknown_conflict: 0.08,
            unknown_overlap: 0.05,
        }
    }
}

/// How two tasks interfere when they run at the same time.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Contact {
    /// From 0 for separate files to 1 for identical write sets.
    pub overlap: f64,
    /// Probability of a merge conflict.
    pub conflict: f64,
}

impl Teamwork {
    /// Returns how two tasks interfere, given the sizes of their write sets and the number of files in both sets.
    pub fn contact(&self, shared: usize, first_size: usize, second_size: usize) -> Contact {
        if shared == 0 {
            return Contact::default();
        }
        let union_size = first_size + second_size - shared;
        let jaccard = shared as f64 / union_size as f64;
        // Squared, so that two tasks which only share a manifest or a module list count as nearly independent.
        let overlap = jaccard * jaccard;

        // Each shared file conflicts independently. Overlap then raises the probability towards `coupled_conflict`.
        let any_file_conflicts = 1.0 - math::pow(1.0 - self.file_conflict, shared as f64);
        let added_by_overlap = overlap * (self.coupled_conflict - any_file_conflicts).max(0.0);
        Contact { overlap, conflict: any_file_conflicts + added_by_overlap }
    }

    /// Returns how two tasks of a graph interfere.
    pub(crate) fn between(&self, a: &Task, b: &Task, graph: &TaskGraph) -> Contact {
        let shared = a.writes.iter().filter(|file| b.writes.binary_search(file).is_ok()).count();
        if shared == 0 && (has_unknown_files(a, graph) || has_unknown_files(b, graph)) {
            return Contact { overlap: self.unknown_overlap, conflict: self.unknown_conflict };
        }
        self.contact(shared, a.writes.len(), b.writes.len())
    }
}

/// Returns true if a task lists no files. The graph gives such a task a single artifact that is named after the task.
#[inline]
fn has_unknown_files(task: &Task, graph: &TaskGraph) -> bool {
    matches!(task.writes[..], [only] if graph.artifacts()[only.index()] == task.id)
}
