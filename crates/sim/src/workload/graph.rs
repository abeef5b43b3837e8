//! The graph of tasks and their dependencies. Building a graph checks that names are unique and known, and that there
//! is no cycle. Every error names the tasks that cause it.

pub(super) mod builder;

use std::cmp::Reverse;
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};
use std::ops::Index;
use std::sync::Arc;

use thiserror::Error;

use crate::engine::cycles::first_cycle;
use crate::engine::{Time, key_of};
use crate::workload::script::Script;
use crate::workload::{ArtifactId, Task, TaskId, TaskSpec};

/// Tasks and their dependencies. Tasks are sorted by priority, with ties in list order, and a [`TaskId`] is an index
/// into the sorted list.
#[derive(Clone, Debug, PartialEq)]
pub struct TaskGraph {
    /// Shared by the graphs of a workflow that differ only in slots or prices.
    tasks: Arc<Vec<Task>>,
    /// Shared by the graphs of all replications.
    artifacts: Arc<Vec<String>>,
    skills: Vec<String>,
    topological: Vec<TaskId>,
    reference_size: f64,
    script: Option<Box<Script>>,
}

/// Reason why a list of tasks is not a task graph. `task` and `other` are indices of the given list.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum GraphError {
    /// The list is empty.
    #[error("there are no tasks")]
    Empty,
    /// Two tasks have the same name.
    #[error("tasks[{other}] and tasks[{task}] have the same id \"{id}\"")]
    DuplicateId {
        /// Index of the later task.
        task: usize,
        /// Index of the earlier task.
        other: usize,
        /// Their name.
        id: String,
    },
    /// A dependency names no task.
    #[error("task \"{id}\" depends on \"{dependency}\", which is not a task")]
    UnknownDependency {
        /// Index of the task.
        task: usize,
        /// Index among the dependencies of the task.
        index: usize,
        /// Name of the task.
        id: String,
        /// The unknown name.
        dependency: String,
    },
    /// The dependencies have a cycle.
    #[error("dependency cycle: {}", cycle.join(" -> "))]
    Cycle {
        /// Index of the first task of the cycle.
        task: usize,
        /// Names along the cycle; the first is also the last. An arrow means "depends on".
        cycle: Vec<String>,
    },
}

impl TaskGraph {
    /// Builds the graph.
    ///
    /// # Errors
    ///
    /// All duplicate names and unknown dependencies, up to 100; if there are none, one cycle.
    pub fn new(specs: &[TaskSpec]) -> Result<TaskGraph, Vec<GraphError>> {
        if specs.is_empty() {
            return Err(vec![GraphError::Empty]);
        }
        let spec_index_by_name = resolve_names(specs)?;

        // Tasks are numbered by priority. `spec_index_by_id` and `id_by_spec_index` are inverse permutations.
        let mut spec_index_by_id: Vec<usize> = (0..specs.len()).collect();
        spec_index_by_id.sort_by_key(|&index| specs[index].priority);
        let id_by_spec_index = invert_numbering(&spec_index_by_id);
        let id_of = |name: &String| id_by_spec_index[spec_index_by_name[name.as_str()]];

        let mut artifacts = Names::default();
        let mut skills = Names::default();
        let mut tasks: Vec<Task> = Vec::with_capacity(specs.len());
        for &index in &spec_index_by_id {
            tasks.push(build_task(&specs[index], id_of, &mut artifacts, &mut skills));
        }
        fill_in_dependents(&mut tasks);

        let topological = match topological_order(&tasks) {
            Ok(topological) => topological,
            Err(cycle) => {
                let first_index = spec_index_by_id[cycle[0].index()];
                let names = cycle.iter().map(|&id| tasks[id.index()].id.clone()).collect();
                return Err(vec![GraphError::Cycle { task: first_index, cycle: names }]);
            }
        };

        let reference_size = tasks.iter().map(|task| task.size).sum::<f64>() / tasks.len() as f64;
        Ok(TaskGraph {
            tasks: Arc::new(tasks),
            artifacts: Arc::new(artifacts.list.into_iter().map(str::to_owned).collect()),
            skills: skills.list.into_iter().map(str::to_owned).collect(),
            topological,
            reference_size,
            script: None,
        })
    }

    /// Returns the steps of the workflow, if this is the graph of one.
    #[doc(hidden)]
    pub fn script(&self) -> Option<&Script> {
        self.script.as_deref()
    }

    /// Returns the size, in output tokens, of a task that takes exactly the time per task that a profile gives.
    /// Other tasks take time in proportion. It is the expected size of a generator, or the mean of the listed sizes.
    pub fn reference_size(&self) -> f64 {
        self.reference_size
    }

    /// Sets the reference size, in output tokens. It must be above 0.
    #[must_use]
    pub fn with_reference_size(mut self, size: f64) -> TaskGraph {
        self.reference_size = size;
        self
    }

    /// Returns the same tasks with other sizes. The reference size stays.
    #[must_use]
    pub fn with_sizes(&self, size: impl Fn(TaskId, &Task) -> f64) -> TaskGraph {
        let mut graph = self.clone();
        graph.set_sizes(size);
        graph
    }

    /// Returns the same tasks without dependencies, and all known from the start. The release times stay.
    #[doc(hidden)]
    pub fn without_dependencies(&self) -> TaskGraph {
        let mut graph = TaskGraph { topological: TaskId::all(self.len()).collect(), ..self.clone() };
        for task in Arc::make_mut(&mut graph.tasks) {
            task.depends_on = Vec::new();
            task.dependents = Vec::new();
            task.found_late = Vec::new();
            task.discovered_by = None;
        }
        graph
    }

    /// Sets the sizes of the tasks. The reference size stays.
    pub fn set_sizes(&mut self, size: impl Fn(TaskId, &Task) -> f64) {
        for (index, task) in Arc::make_mut(&mut self.tasks).iter_mut().enumerate() {
            task.size = size(TaskId::at(index), task);
        }
    }

    /// Sets the release times of the tasks, in the order of their ids.
    pub(super) fn set_releases(&mut self, mut release: impl FnMut(&Task) -> Time) {
        for task in Arc::make_mut(&mut self.tasks) {
            task.release = release(task);
        }
    }

    /// Returns true if the graphs differ at most in sizes and recorded costs: they have the same tasks with the same
    /// dependencies, artifacts, skills, priorities and releases.
    pub fn has_same_structure(&self, other: &TaskGraph) -> bool {
        self.has_same_shape(other) && self.tasks.iter().zip(other.tasks()).all(|(a, b)| a.release == b.release)
    }

    /// Like [`TaskGraph::has_same_structure`], but ignores the exact release times. It only compares whether each task
    /// is released at the start or later.
    pub(crate) fn has_same_shape(&self, other: &TaskGraph) -> bool {
        self.tasks.len() == other.tasks.len()
            && self.artifacts == other.artifacts
            && self.skills == other.skills
            && self.tasks.iter().zip(other.tasks()).all(|(a, b)| have_same_shape(a, b))
    }

    /// Tasks by [`TaskId`].
    pub fn tasks(&self) -> &[Task] {
        &self.tasks
    }

    /// Number of tasks; at least 1.
    #[expect(clippy::len_without_is_empty, reason = "a task graph has at least one task")]
    pub fn len(&self) -> usize {
        self.tasks.len()
    }

    /// Names of all artifacts that a task reads or writes.
    pub fn artifacts(&self) -> &[String] {
        &self.artifacts
    }

    /// Names of all skills that a task needs.
    pub fn skills(&self) -> &[String] {
        &self.skills
    }

    /// Topological order: every task after its dependencies, otherwise by [`TaskId`].
    pub fn topological(&self) -> &[TaskId] {
        &self.topological
    }

    /// Number of dependencies.
    pub fn edges(&self) -> usize {
        self.tasks.iter().map(|task| task.depends_on.len()).sum()
    }

    /// Returns a list of tasks that builds this graph.
    pub fn to_specs(&self) -> Vec<TaskSpec> {
        self.tasks.iter().map(|task| self.spec_of(task)).collect()
    }

    /// Turns a task back into a spec, which refers to tasks, artifacts and skills by name.
    fn spec_of(&self, task: &Task) -> TaskSpec {
        let known_at_start = task.depends_on.len() - task.found_late.len();
        TaskSpec {
            id: task.id.clone(),
            size: task.size,
            depends_on: self.task_names(&task.depends_on[..known_at_start]),
            discovered_by: task.discovered_by.map(|id| self[id].id.clone()),
            found_late: self.task_names(&task.found_late),
            refused: task.refused,
            reads: self.artifact_names(&task.reads),
            writes: self.artifact_names(task.writes_as_listed()),
            skill: task.skill.map(|skill| self.skills[skill as usize].clone()),
            priority: task.priority,
            release: task.release,
            recorded: task.recorded,
        }
    }

    fn task_names(&self, ids: &[TaskId]) -> Vec<String> {
        ids.iter().map(|&id| self[id].id.clone()).collect()
    }

    fn artifact_names(&self, ids: &[ArtifactId]) -> Vec<String> {
        ids.iter().map(|&id| self.artifacts[id.index()].clone()).collect()
    }
}

impl Index<TaskId> for TaskGraph {
    type Output = Task;
    fn index(&self, id: TaskId) -> &Task {
        &self.tasks[id.index()]
    }
}

/// Returns the id of each spec, given the index of the spec for each id.
fn invert_numbering(spec_index_by_id: &[usize]) -> Vec<TaskId> {
    let mut id_by_spec_index = vec![TaskId::default(); spec_index_by_id.len()];
    for (id, &index) in spec_index_by_id.iter().enumerate() {
        id_by_spec_index[index] = TaskId::at(id);
    }
    id_by_spec_index
}

/// Adds each task to the `dependents` of the tasks that it depends on.
fn fill_in_dependents(tasks: &mut [Task]) {
    for id in TaskId::all(tasks.len()) {
        for dependency in tasks[id.index()].depends_on.clone() {
            tasks[dependency.index()].dependents.push(id);
        }
    }
}

/// Turns a spec into a task whose `dependents` are still empty. `id_of` finds a task by its name, and `artifacts` and
/// `skills` number the other names.
fn build_task<'a>(
    spec: &'a TaskSpec,
    id_of: impl Fn(&String) -> TaskId + Copy,
    artifacts: &mut Names<'a>,
    skills: &mut Names<'a>,
) -> Task {
    let mut depends_on: Vec<TaskId> = Vec::with_capacity(spec.depends_on.len());
    let mut seen = BTreeSet::new();
    for dependency in spec.needs().map(id_of) {
        if seen.insert(dependency) {
            depends_on.push(dependency);
        }
    }
    // The dependencies that are found late come last in `depends_on`.
    let known_at_start: BTreeSet<TaskId> = spec.depends_on.iter().chain(&spec.discovered_by).map(id_of).collect();
    let found_late = depends_on[known_at_start.len()..].to_vec();

    // A task that lists no writes writes one artifact, which is named after the task.
    let written_names = if spec.writes.is_empty() { std::slice::from_ref(&spec.id) } else { &spec.writes };
    let reads = artifacts.sorted_ids(&spec.reads);
    let writes = artifacts.sorted_ids(written_names);
    let listed = artifacts.listed_ids_if_unsorted(written_names);

    Task {
        id: spec.id.clone(),
        key: key_of(&spec.id),
        size: spec.size,
        found_late,
        depends_on,
        discovered_by: spec.discovered_by.as_ref().map(id_of),
        refused: spec.refused,
        dependents: Vec::new(),
        reads,
        writes,
        listed,
        skill: spec.skill.as_deref().map(|skill| skills.id(skill)),
        priority: spec.priority,
        release: if spec.discovered_by.is_some() { Time::ZERO } else { spec.release },
        recorded: spec.recorded,
    }
}

/// Compares one task for [`TaskGraph::has_same_shape`].
#[inline]
fn have_same_shape(a: &Task, b: &Task) -> bool {
    a.key == b.key
        && a.skill == b.skill
        && a.priority == b.priority
        && (a.release > Time::ZERO) == (b.release > Time::ZERO)
        && a.recorded.is_some() == b.recorded.is_some()
        && a.depends_on == b.depends_on
        && a.reads == b.reads
        && a.writes_as_listed() == b.writes_as_listed()
        && a.discovered_by == b.discovered_by
        && a.found_late == b.found_late
        && a.refused == b.refused
}

/// Assigns numbers to names, in order of first mention.
#[derive(Default)]
struct Names<'a> {
    list: Vec<&'a str>,
    known: BTreeMap<&'a str, u32>,
}

impl<'a> Names<'a> {
    /// Returns the number of a name, and assigns the next number if the name is new.
    fn id(&mut self, name: &'a str) -> u32 {
        *self.known.entry(name).or_insert_with(|| {
            self.list.push(name);
            self.list.len() as u32 - 1
        })
    }

    /// Returns the numbers of the names in ascending order, each once.
    fn sorted_ids(&mut self, names: &'a [String]) -> Vec<ArtifactId> {
        let mut ids: Vec<ArtifactId> = names.iter().map(|name| ArtifactId::new(self.id(name))).collect();
        ids.sort_unstable();
        ids.dedup();
        ids
    }

    /// Returns the numbers in the order of the names, each once. Returns an empty list if that order is ascending,
    /// because `sorted_ids` then already gives it.
    fn listed_ids_if_unsorted(&mut self, names: &'a [String]) -> Vec<ArtifactId> {
        if names.len() < 2 {
            return Vec::new();
        }
        let mut ids: Vec<ArtifactId> = Vec::new();
        for name in names {
            let id = ArtifactId::new(self.id(name));
            if !ids.contains(&id) {
                ids.push(id);
            }
        }
        if ids.is_sorted() { Vec::new() } else { ids }
    }
}

/// Largest number of reported errors. It bounds memory.
const MAX_ERRORS: usize = 100;

/// Returns the index of each task by name.
fn resolve_names(specs: &[TaskSpec]) -> Result<BTreeMap<&str, usize>, Vec<GraphError>> {
    let mut errors = Vec::new();
    let mut indices = BTreeMap::new();
    for (index, spec) in specs.iter().enumerate() {
        match indices.entry(spec.id.as_str()) {
            Entry::Vacant(entry) => {
                entry.insert(index);
            }
            Entry::Occupied(entry) => {
                errors.push(GraphError::DuplicateId { task: index, other: *entry.get(), id: spec.id.clone() });
            }
        }
    }

    errors.truncate(MAX_ERRORS);

    for (task, spec) in specs.iter().enumerate() {
        for (index, dependency) in spec.needs().enumerate() {
            if errors.len() < MAX_ERRORS && !indices.contains_key(dependency.as_str()) {
                errors.push(GraphError::UnknownDependency {
                    task,
                    index,
                    id: spec.id.clone(),
                    dependency: dependency.clone(),
                });
            }
        }
    }
    if errors.is_empty() { Ok(indices) } else { Err(errors) }
}

/// Returns a topological order by Kahn's algorithm, smallest id first. The error is a cycle whose last task repeats its
/// first task.
fn topological_order(tasks: &[Task]) -> Result<Vec<TaskId>, Vec<TaskId>> {
    let mut open_dependencies: Vec<usize> = tasks.iter().map(|task| task.depends_on.len()).collect();
    let mut unblocked: BinaryHeap<Reverse<TaskId>> =
        TaskId::all(tasks.len()).filter(|id| open_dependencies[id.index()] == 0).map(Reverse).collect();
    let mut order = Vec::with_capacity(tasks.len());
    while let Some(Reverse(id)) = unblocked.pop() {
        order.push(id);
        for &dependent in &tasks[id.index()].dependents {
            open_dependencies[dependent.index()] -= 1;
            if open_dependencies[dependent.index()] == 0 {
                unblocked.push(Reverse(dependent));
            }
        }
    }

    if order.len() == tasks.len() {
        return Ok(order);
    }
    let cycle = first_cycle(tasks.len(), |task| tasks[task].depends_on.iter().map(|id| id.index())).unwrap_or_default();
    Err(cycle.iter().chain(cycle.first()).map(|&task| TaskId::new(task as u32)).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn task(id: &str, after: &[&str]) -> TaskSpec {
        TaskSpec::new(id, 100.0).after(after.iter().copied())
    }

    #[test]
    fn cycle_error_lists_the_tasks_of_the_cycle() {
        let specs =
            [task("start", &[]), task("a", &["start", "c"]), task("b", &["a"]), task("c", &["b"]), task("z", &["c"])];
        let errors = TaskGraph::new(&specs).expect_err("there is a cycle");
        assert_eq!(errors[0].to_string(), "dependency cycle: a -> c -> b -> a");
        assert!(matches!(errors[0], GraphError::Cycle { task: 1, .. }));
        let itself = TaskGraph::new(&[task("a", &["a"])]).expect_err("a cycle of one");
        assert_eq!(itself[0].to_string(), "dependency cycle: a -> a");
    }

    #[test]
    fn building_a_graph_reports_all_errors_at_once() {
        let specs = [task("a", &["x"]), task("a", &["y", "a"])];
        let errors: Vec<_> =
            TaskGraph::new(&specs).expect_err("three errors").iter().map(ToString::to_string).collect();
        assert_eq!(
            errors,
            [
                "tasks[0] and tasks[1] have the same id \"a\"",
                "task \"a\" depends on \"x\", which is not a task",
                "task \"a\" depends on \"y\", which is not a task",
            ]
        );
        assert_eq!(TaskGraph::new(&[]).expect_err("empty"), [GraphError::Empty]);
    }

    #[test]
    fn priority_comes_before_list_order() {
        let mut urgent = task("urgent", &["late"]);
        urgent.priority = -1;
        let graph = TaskGraph::new(&[task("late", &[]), task("later", &[]), urgent]).expect("valid");
        let names: Vec<_> = graph.tasks().iter().map(|t| t.id.as_str()).collect();
        assert_eq!(names, ["urgent", "late", "later"]);
        assert_eq!(graph.topological(), [1, 0, 2].map(TaskId::new));
        assert_eq!(graph.tasks()[1].dependents, [TaskId::new(0)]);
        assert_eq!(TaskGraph::new(&graph.to_specs()).expect("valid"), graph);
    }
}
