//! A learned policy: the recorded calls of a few agents and what those agents observed, used to simulate larger teams.
//!
//! A [`Trajectory`] contains the calls of one recorded agent in order. Each [`RecordedCall`] holds what the agent
//! observed on the board, and the tasks that it then wrote, claimed and finished. Tasks are identified by class
//! ([`TaskClass`]), not by name. A recorded call therefore fits other boards, and teams with smaller shares of work.

use std::collections::BTreeMap;

use crate::engine::digest::mix_key;
use crate::team::{CallModel, Habits, ReplyHabits};
use crate::workload::{ArtifactId, TaskGraph};

/// Number of classes of tasks that are not done.
pub const TASK_CLASSES: usize = 6;

/// The factor on the weight of a trajectory that was recorded on the same files in another order. The exact value
/// matters little: predictions of single agents are about as accurate with 0.3 as with 1.
const REORDERED_WEIGHT: f64 = 0.4;

/// The class of a task that is not done, from one agent's point of view. A task is begun if the agent has written its
/// files. The variant's number is the index into the arrays of a [`RecordedCall`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[repr(usize)]
pub enum TaskClass {
    /// The task can be claimed, and is not begun.
    Ready,
    /// The task can be claimed, and is begun.
    ReadyBegun,
    /// The task has an open dependency, and is not begun.
    Waiting,
    /// The task has an open dependency, and is begun.
    WaitingBegun,
    /// The agent has claimed the task or believes so, and the task is not begun.
    Held,
    /// The agent has claimed the task or believes so, and the task is begun.
    HeldBegun,
}

impl TaskClass {
    /// Returns the class of a task that is not done.
    pub fn of(is_held: bool, is_ready: bool, is_begun: bool) -> TaskClass {
        if is_held {
            if is_begun { TaskClass::HeldBegun } else { TaskClass::Held }
        } else if is_ready {
            if is_begun { TaskClass::ReadyBegun } else { TaskClass::Ready }
        } else if is_begun {
            TaskClass::WaitingBegun
        } else {
            TaskClass::Waiting
        }
    }
}

/// Observation of an agent at its decision.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Observation {
    /// Number of tasks of each class; tasks of others are left out if tasks are assigned before the start.
    pub tasks: [u16; TASK_CLASSES],
    /// Number of all tasks, including done ones. Only the agent's tasks count if tasks are assigned before the start.
    pub total: u16,
    /// Number of done tasks that the agent has written itself.
    pub done_begun: u16,
    /// Number of tasks that the agent has finished itself.
    pub finished: u16,
    /// Number of the agent's calls since the last one that changed something.
    pub idle: u16,
    /// True if this is the agent's first call.
    pub is_first: bool,
}

/// One call: its observation, its effects and its cost.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct RecordedCall {
    /// Observation of the agent.
    pub observation: Observation,
    /// Number of tasks of each class whose files the call wrote.
    pub writes: [u16; TASK_CLASSES],
    /// Number of done tasks whose files the call wrote again.
    pub rewrites: u16,
    /// Number of written files that belong to no task.
    pub other_files: u16,
    /// A bit mask of the written files that belong to no task and that other agents write too. The policy numbers these
    /// files from 0, and [`LearnedPolicy::common_files`] returns how many there are.
    pub common_files: u16,
    /// Number of file writes. A file that is written twice counts twice.
    pub files: u16,
    /// Number of tasks of each class that the call claimed. Claims on waiting tasks were refused.
    pub claims: [u16; TASK_CLASSES],
    /// Number of tasks of each class that the call completed.
    pub completes: [u16; TASK_CLASSES],
    /// True if the call finished every task that it claimed. A simulated call that follows this one then also finishes
    /// all its claims, even if more of them are granted than in the recording.
    pub finishes_claims: bool,
    /// True if the reply was truncated at the output limit and had no effect.
    pub is_truncated: bool,
    /// Seconds from the call to the answer.
    pub latency_s: f64,
    /// Logarithm of the latency over the median latency of such calls of this agent.
    pub log_residual: f64,
    /// Seconds of the tests that the call ran.
    pub tests_s: f64,
    /// Number of test runs in the call.
    pub tests: u16,
    /// True if one of the test runs failed.
    pub has_failed: bool,
    /// Output tokens.
    pub output_tokens: f64,
}

impl RecordedCall {
    /// Returns true if the call changed nothing.
    pub fn is_idle(&self) -> bool {
        self.files == 0 && self.claims.iter().chain(&self.completes).all(|&count| count == 0)
    }
}

/// Recorded calls of one agent, in order.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Trajectory {
    /// Index of its first call in [`LearnedPolicy::recorded_calls`].
    pub first: u32,
    /// Number of calls.
    pub calls: u32,
    /// Index of its call model in [`LearnedPolicy::call_models`].
    pub call_model: u32,
    /// The work that the agent did.
    pub work: WorkKey,
    /// True if tasks were dealt: assigned before the start, so that the agent worked only on its own tasks.
    pub is_dealt: bool,
    /// Weight relative to the other trajectories.
    pub weight: f64,
    /// The recorded run, identified by the index of its first trajectory. The trajectories of a run are consecutive.
    pub run: u32,
    /// Number of agents in the recorded run.
    pub agents: u32,
    /// How much slower the calls of this run were than the calls of other runs on the same work, as the logarithm of a
    /// factor.
    pub run_effect: f64,
    /// True if the agent was alone and left tasks undone.
    pub left_some: bool,
}

/// Fingerprint of a piece of work: see [`WorkKey::of`].
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct WorkKey {
    /// A hash of the tasks and their dependencies.
    pub shape: u64,
    /// A hash of the files that the tasks write, in any order.
    pub files: u64,
}

/// Returns the hash of an artifact's name.
fn file_key(graph: &TaskGraph, artifact: ArtifactId) -> u64 {
    crate::engine::key_of(&graph.artifacts()[artifact.index()])
}

impl WorkKey {
    /// The key of a task graph: the same for the same tasks, whatever their sizes.
    pub fn of(graph: &TaskGraph) -> WorkKey {
        let mut shape = graph.len() as u64;
        let mut files: Vec<u64> = Vec::new();
        for task in graph.tasks() {
            shape = mix_key(shape, task.key);
            for &dependency in &task.depends_on {
                shape = mix_key(shape, u64::from(dependency) + 1);
            }
            files.extend(task.writes.iter().map(|&artifact| file_key(graph, artifact)));
        }

        files.sort_unstable();
        WorkKey { shape, files: files.into_iter().fold(0, mix_key) }
    }
}

/// The recorded calls of one kind of agent, grouped into trajectories.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct LearnedPolicy {
    /// All calls; those of a trajectory are consecutive and in order.
    pub recorded_calls: Vec<RecordedCall>,
    /// Recorded agents, each with its range of calls.
    pub trajectories: Vec<Trajectory>,
    /// Call models.
    pub call_models: Vec<CallModel>,
    /// Name of the language model of each call model, empty where it is not known.
    pub models: Vec<String>,
    /// For each call model, the sorted keys of the files of its work: see [`file_keys`].
    pub names: Vec<Vec<u32>>,
    /// Probability that an agent follows the trajectory that was drawn for its whole team. Otherwise the agent draws a
    /// similar trajectory for itself.
    pub shared: f64,
    /// The habits of the call models that have no trajectories, by the index of the call model.
    #[doc(hidden)]
    pub reply_habits: BTreeMap<usize, ReplyHabits>,
}

impl LearnedPolicy {
    /// Returns the policy of one model with these habits.
    #[doc(hidden)]
    pub fn of_habits(model: &str, habits: &Habits) -> LearnedPolicy {
        LearnedPolicy {
            call_models: vec![habits.call_model()],
            models: vec![model.to_owned()],
            names: vec![Vec::new()],
            reply_habits: BTreeMap::from([(0, habits.reply)]),
            ..LearnedPolicy::default()
        }
    }

    /// Returns the habits of each model. The iterator is empty if the policy only follows trajectories.
    #[doc(hidden)]
    pub fn habits(&self) -> impl Iterator<Item = Habits> {
        (0..self.call_models.len()).filter_map(|index| self.habits_at(index))
    }

    /// Returns the habits that belong to the call model with this index, if it has any.
    fn habits_at(&self, index: usize) -> Option<Habits> {
        Some(Habits { reply: *self.reply_habits.get(&index)?, call: *self.call_models.get(index)? })
    }

    pub(super) fn edit_habits(&mut self, edit: impl Fn(&mut Habits)) {
        for index in 0..self.call_models.len() {
            let Some(mut habits) = self.habits_at(index) else { continue };
            edit(&mut habits);
            self.call_models[index] = habits.call_model();
            self.reply_habits.insert(index, habits.reply);
        }
    }

    /// Returns the policy with this residual correlation in every call model.
    pub fn with_residual_correlation(mut self, common: f64) -> LearnedPolicy {
        for call_model in &mut self.call_models {
            call_model.common = common;
        }
        self
    }

    /// Number of files outside of any task that several agents may write: fixtures, packages, notes.
    pub fn common_files(&self) -> usize {
        let written_bits = self.recorded_calls.iter().fold(0, |bits, recorded_call| bits | recorded_call.common_files);
        // The count is the position of the highest bit that any call has set.
        written_bits.bit_width() as usize
    }

    /// Keeps only the trajectories of one language model. Keeps all if none is known to come from that model.
    pub fn only(mut self, model: &str) -> LearnedPolicy {
        // A policy of habits has no trajectories, so it is reduced to the habits of that model.
        let index = self.models.iter().position(|name| name == model);
        if let Some(habits) = index.and_then(|index| self.habits_at(index)) {
            return LearnedPolicy::of_habits(model, &habits);
        }

        let is_from_model =
            |trajectory: &Trajectory| self.models.get(trajectory.call_model as usize).is_some_and(|name| name == model);
        if self.trajectories.iter().any(is_from_model) {
            self.trajectories.retain(is_from_model);
        }
        self
    }

    /// Returns the trajectories that best fit some work, with weights. `names` are the keys of the work's files.
    ///
    /// The result is the first of these groups that is not empty:
    ///
    /// 1. trajectories on the same files,
    /// 2. trajectories on some of these files, weighted by the share in common,
    /// 3. trajectories on a graph of the same shape,
    /// 4. any trajectories with the same kind of assignment (`is_dealt`), which groups 1 to 3 also require,
    /// 5. all trajectories.
    ///
    /// In group 1, trajectories on the same files in another order have 0.4 times the weight. If a team with assigned
    /// tasks recorded them, they are left out of group 1, because the order determines the owner of the longest chain.
    pub fn fitting(&self, work: WorkKey, names: &[u32], is_dealt: bool) -> Vec<Trajectory> {
        let shared_files: Vec<f64> = self.names.iter().map(|recorded| share_in_common(recorded, names)).collect();

        // Returns the factor on a trajectory's weight, or `None` if the trajectory is not in the group.
        let weight_factor = |group: Fit, trajectory: &Trajectory| {
            if group != Fit::Any && trajectory.is_dealt != is_dealt {
                return None;
            }
            match group {
                Fit::SameFiles => same_files_factor(trajectory, work, names),
                Fit::SomeFiles => {
                    let share = *shared_files.get(trajectory.call_model as usize)?;
                    (share > 0.0).then_some(share)
                }
                Fit::SameShape => (trajectory.work.shape == work.shape).then_some(1.0),
                Fit::SameAssignment | Fit::Any => Some(1.0),
            }
        };

        for group in [Fit::SameFiles, Fit::SomeFiles, Fit::SameShape, Fit::SameAssignment, Fit::Any] {
            let mut members = Vec::new();
            for trajectory in self.trajectories.iter().filter(|trajectory| trajectory.calls > 0) {
                if let Some(factor) = weight_factor(group, trajectory) {
                    members.push(Trajectory { weight: trajectory.weight * factor, ..*trajectory });
                }
            }
            if !members.is_empty() {
                return members;
            }
        }
        Vec::new()
    }
}

/// The groups of [`LearnedPolicy::fitting`], from the best fit to the worst.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fit {
    SameFiles,
    SomeFiles,
    SameShape,
    SameAssignment,
    Any,
}

/// Returns the factor on the weight of a trajectory that was recorded on the files of `work`, or `None` for any other.
fn same_files_factor(trajectory: &Trajectory, work: WorkKey, names: &[u32]) -> Option<f64> {
    if trajectory.work == work {
        return Some(1.0);
    }
    // Unknown files do not count as the same files.
    let is_reordered = !names.is_empty() && trajectory.work.files == work.files;
    let order_matters = trajectory.is_dealt && trajectory.agents != 1;
    (is_reordered && !order_matters).then_some(REORDERED_WEIGHT)
}

/// Returns sorted keys of the names of the files that tasks write. They measure the overlap of two workloads.
pub fn file_keys(graph: &TaskGraph) -> Vec<u32> {
    let written = graph.tasks().iter().flat_map(|task| &task.writes);
    let mut names: Vec<u32> = written.map(|&artifact| file_key(graph, artifact) as u32).collect();
    names.sort_unstable();
    names.dedup();
    names
}

/// Returns the size of the intersection of two sorted sets, divided by the size of the larger; 0 for empty sets.
fn share_in_common(left: &[u32], right: &[u32]) -> f64 {
    let in_both = left.iter().filter(|key| right.binary_search(key).is_ok()).count();
    let larger_size = left.len().max(right.len());
    in_both as f64 / larger_size.max(1) as f64
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workload::TaskSpec;

    /// Returns a trajectory of one call with weight 2.
    fn trajectory(call_model: u32, shape: u64, files: u64, agents: u32, is_dealt: bool) -> Trajectory {
        let work = WorkKey { shape, files };
        Trajectory { calls: 1, call_model, work, agents, is_dealt, weight: 2.0, ..Trajectory::default() }
    }

    fn weights(
        trajectories: Vec<Trajectory>,
        (shape, files): (u64, u64),
        names: &[u32],
        is_dealt: bool,
    ) -> Vec<(u32, f64)> {
        let learned_policy =
            LearnedPolicy { trajectories, names: vec![vec![1, 2, 3, 4], vec![3, 4, 5, 6]], ..LearnedPolicy::default() };
        let fitting = learned_policy.fitting(WorkKey { shape, files }, names, is_dealt);
        fitting.iter().map(|trajectory| (trajectory.call_model, trajectory.weight)).collect()
    }

    #[test]
    fn recorded_runs_with_reordered_tasks_get_less_weight_or_none() {
        let runs = |is_dealt| {
            vec![
                trajectory(0, 1, 7, 1, is_dealt),
                trajectory(0, 2, 7, 1, is_dealt),
                trajectory(0, 2, 7, 3, is_dealt),
                trajectory(1, 1, 8, 1, is_dealt),
                trajectory(0, 1, 7, 1, !is_dealt),
            ]
        };
        let claimed = weights(runs(false), (1, 7), &[1, 2, 3, 4], false);
        assert_eq!(claimed, [(0, 2.0), (0, 2.0 * REORDERED_WEIGHT), (0, 2.0 * REORDERED_WEIGHT)]);
        let dealt = weights(runs(true), (1, 7), &[1, 2, 3, 4], true);
        assert_eq!(dealt, [(0, 2.0), (0, 2.0 * REORDERED_WEIGHT)], "teams only of exactly these tasks");
        let unknown = weights(runs(false), (1, 7), &[], false);
        assert_eq!(unknown, [(0, 2.0)], "which files there are is not known, so they are not the same");
    }

    #[test]
    fn matching_recorded_runs_falls_back_to_shared_files_then_graph_shape_then_any_run() {
        let runs = || vec![trajectory(0, 1, 7, 1, false), trajectory(1, 2, 8, 1, false)];
        assert_eq!(weights(runs(), (9, 9), &[2, 3, 4, 5], false), [(0, 2.0 * 0.75), (1, 2.0 * 0.75)]);
        assert_eq!(weights(runs(), (9, 9), &[1, 2, 8, 9], false), [(0, 2.0 * 0.5)]);
        assert_eq!(weights(runs(), (2, 9), &[8, 9], false), [(1, 2.0)], "the same shape");
        assert_eq!(weights(runs(), (9, 9), &[], false), [(0, 2.0), (1, 2.0)], "any");
        assert_eq!(weights(runs(), (9, 9), &[], true), [(0, 2.0), (1, 2.0)], "any, if none was dealt");
    }

    fn keys(files: &[&str]) -> Vec<u32> {
        let task = TaskSpec { writes: files.iter().map(|&file| file.to_owned()).collect(), ..TaskSpec::new("t", 1.0) };
        file_keys(&TaskGraph::new(&[task]).expect("a task"))
    }

    #[test]
    fn file_keys_do_not_depend_on_the_order_of_files() {
        assert_eq!(keys(&["a.py", "b.py"]), keys(&["b.py", "a.py"]));
        assert_eq!(keys(&["a.py", "b.py"]).len(), 2);
        let share = share_in_common(&keys(&["a.py", "b.py"]), &keys(&["a.py", "c.py", "d.py", "e.py"]));
        assert!((share - 0.25).abs() < 1e-12);
    }
}
