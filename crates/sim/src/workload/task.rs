//! Tasks: the nodes of a task graph. An artifact is something that tasks read or write, such as a file.

use crate::engine::{Time, id};

id! {
    /// Index of a task in its graph: by priority, then in list order.
    TaskId
}
id! {
    /// Index of an artifact in its graph.
    ArtifactId
}

/// Recorded cost of a task.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub struct RecordedCost {
    /// Time of the calls and tools that worked on it.
    pub time: Time,
    /// Input tokens of these calls.
    pub input_tokens: u32,
    /// Output tokens of these calls.
    pub output_tokens: u32,
}

/// Specification of a task, which refers to everything by name.
#[derive(Clone, Debug, PartialEq)]
pub struct TaskSpec {
    /// Name, unique in the graph. It keys the random draws of the task.
    pub id: String,
    /// Output tokens of useful work, above 0.
    pub size: f64,
    /// Names of the tasks that must be done before it.
    pub depends_on: Vec<String>,
    /// Name of the task whose completion reveals this task, or `None` if this task is known from the start. The named
    /// task also counts as a dependency.
    pub discovered_by: Option<String>,
    /// Names of further dependencies, which stay unknown until an agent first tries this task.
    pub found_late: Vec<String>,
    /// Number of tasks that this task would discover, but that are left out because the run has too many tasks.
    pub refused: u32,
    /// Artifacts it reads.
    pub reads: Vec<String>,
    /// Artifacts it writes; if empty, one artifact with the name of the task.
    pub writes: Vec<String>,
    /// The skill it needs, if any.
    pub skill: Option<String>,
    /// Lower is more urgent; ties are in the order of the workload.
    pub priority: i64,
    /// Time before which the task is invisible and cannot start. It is ignored for a discovered task, which appears as
    /// soon as it is discovered.
    pub release: Time,
    /// Recorded cost, if it comes from a recorded run.
    pub recorded: Option<RecordedCost>,
}

impl TaskSpec {
    /// Specifies a task with a name and a size in output tokens.
    pub fn new(id: impl Into<String>, size: f64) -> TaskSpec {
        TaskSpec {
            id: id.into(),
            size,
            depends_on: Vec::new(),
            discovered_by: None,
            found_late: Vec::new(),
            refused: 0,
            reads: Vec::new(),
            writes: Vec::new(),
            skill: None,
            priority: 0,
            release: Time::ZERO,
            recorded: None,
        }
    }

    /// Returns the names of all tasks that must be done before it.
    pub(super) fn needs(&self) -> impl Iterator<Item = &String> {
        self.depends_on.iter().chain(&self.discovered_by).chain(&self.found_late)
    }

    /// Adds dependencies, by name.
    pub fn after<S: Into<String>>(mut self, dependencies: impl IntoIterator<Item = S>) -> TaskSpec {
        self.depends_on.extend(dependencies.into_iter().map(Into::into));
        self
    }
}

/// A task of a [`TaskGraph`](crate::workload::TaskGraph), with resolved names.
#[derive(Clone, Debug, PartialEq)]
pub struct Task {
    /// Name.
    pub id: String,
    /// Key of its random draws: the hash of its name.
    pub key: u64,
    /// Output tokens of useful work.
    pub size: f64,
    /// The task's dependencies, each once and in listed order. The dependencies in `found_late` come last.
    pub depends_on: Vec<TaskId>,
    /// The task that reveals this one when it completes, or `None` if this one is known from the start.
    pub discovered_by: Option<TaskId>,
    /// Dependencies that stay unknown until an agent first tries this task.
    pub found_late: Vec<TaskId>,
    /// Number of tasks that this task would discover, but that are left out because the run has too many tasks.
    pub refused: u32,
    /// Tasks that depend on it, ascending.
    pub dependents: Vec<TaskId>,
    /// Artifacts it reads, ascending.
    pub reads: Vec<ArtifactId>,
    /// Artifacts it writes, ascending, at least one.
    pub writes: Vec<ArtifactId>,
    /// The artifacts of `writes` in the order in which the spec lists them. Empty if `writes` already has that order.
    pub listed: Vec<ArtifactId>,
    /// The skill it needs, as an index into the skills of the graph.
    pub skill: Option<u32>,
    /// Lower is more urgent.
    pub priority: i64,
    /// Time before which it cannot start.
    pub release: Time,
    /// Recorded cost, if it comes from a recorded run.
    pub recorded: Option<RecordedCost>,
}

impl Task {
    /// Returns true if the task takes part in changes to the graph during a run: the task is discovered, or has a
    /// dependency that is found late, or would discover tasks beyond the run's limit.
    pub fn unfolds(&self) -> bool {
        self.discovered_by.is_some() || !self.found_late.is_empty() || self.refused > 0
    }

    /// Returns the artifacts that the task writes, in the order in which its spec lists them.
    pub fn writes_as_listed(&self) -> &[ArtifactId] {
        if self.listed.is_empty() { &self.writes } else { &self.listed }
    }
}
