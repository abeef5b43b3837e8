//! Builds the graph of a workflow step by step. Steps refer to each other by index, and the builder reuses the memory
//! of an earlier graph.

use std::fmt::Write;
use std::sync::Arc;

use crate::engine::{Time, key_of};
use crate::workload::control::{PromptPrefix, Scope, ScriptPolicy, StepControl};
use crate::workload::graph::TaskGraph;
use crate::workload::script::{Script, ScriptOrigin, ScriptRequest, ScriptSlots, ScriptStep};
use crate::workload::{ArtifactId, RecordedCost, Task, TaskId};

/// Appends steps that depend only on earlier ones, so no name is looked up and no cycle can arise.
pub struct ScriptBuilder {
    /// The tasks from index `steps.len()` on are left over from the earlier graph.
    tasks: Vec<Task>,
    artifacts: Vec<String>,
    steps: Vec<ScriptStep>,
    /// The script without its steps.
    script: Script,
    /// When the current request arrives.
    request_arrival: Time,
    /// The index of the current request's first task.
    request_first_task: u32,
}

impl ScriptBuilder {
    /// Starts a graph. `spare` only lends its memory.
    pub fn new(models: Arc<[String]>, spare: Option<TaskGraph>) -> ScriptBuilder {
        let (tasks, names, script) = spare.map_or_default(|graph| (graph.tasks, graph.artifacts, graph.script));
        let tasks = Arc::into_inner(tasks).unwrap_or_default();
        let artifacts = Arc::into_inner(names).unwrap_or_default();

        let Script { steps, mut requests, mut controls, .. } = script.map_or_default(|script| *script);
        let mut steps = Arc::into_inner(steps).unwrap_or_default();
        steps.clear();
        requests.clear();
        controls.clear();
        let script = Script { requests, models, controls, ..Script::default() };
        ScriptBuilder { tasks, artifacts, steps, script, request_arrival: Time::ZERO, request_first_task: 0 }
    }

    /// Makes room for `factor` times the steps so far.
    pub fn reserve_times(&mut self, factor: usize) {
        let steps = factor * self.steps.len();
        self.tasks.reserve_exact(steps.saturating_sub(self.tasks.len()));
        self.artifacts.reserve_exact(steps.saturating_sub(self.artifacts.len()));
        self.steps.reserve_exact(steps.saturating_sub(self.steps.len()));
    }

    /// Sets the capacity that the requests share.
    pub fn set_slots(&mut self, slots: ScriptSlots) {
        self.script.slots = slots;
    }

    pub fn set_origin(&mut self, origin: ScriptOrigin) {
        self.script.origin = origin;
    }

    pub fn set_policy(&mut self, policy: Option<Arc<ScriptPolicy>>) {
        self.script.policy = policy;
    }

    /// Adds a control for each task of the current request, and the request's scopes and prefixes. Their indices count
    /// from the start of the request.
    pub fn add_controls(&mut self, controls: &[StepControl], scopes: &[Scope], prefixes: &[PromptPrefix]) {
        let earlier_tasks = self.request_first_task;
        let earlier_scopes = self.script.scopes.len() as u32;
        let earlier_prefixes = self.script.prefixes.len() as u32;
        self.script.controls.extend(controls.iter().map(|control| control.shifted(earlier_scopes, earlier_prefixes)));
        let shifted = prefixes.iter().map(|prefix| PromptPrefix { entry: prefix.entry + earlier_prefixes, ..*prefix });
        self.script.prefixes.extend(shifted);
        self.script.scopes.extend(scopes.iter().map(|scope| scope.shifted(earlier_tasks, earlier_scopes)));
    }

    /// Returns the index of a model.
    pub fn model(&self, name: &str) -> Option<u32> {
        let index = self.script.models.binary_search_by(|model| model.as_str().cmp(name)).ok()?;
        Some(index as u32)
    }

    /// Sets the arrival of the request whose steps follow.
    pub fn begin_request(&mut self, arrival: Time) {
        self.request_arrival = arrival;
        self.request_first_task = self.steps.len() as u32;
    }

    /// Appends a step. Its name is the two parts of `name` followed by its number, as in `writer tool #12`.
    pub fn push(&mut self, name: [&str; 2], after: &[TaskId], cost: RecordedCost, step: ScriptStep) -> TaskId {
        let index = self.steps.len();
        let tasks = &mut self.tasks;
        let artifacts = &mut self.artifacts;
        let id = TaskId::at(index);
        if index == tasks.len() {
            tasks.push(blank_task());
        }
        if index == artifacts.len() {
            artifacts.push(String::new());
        }

        // The task that had this index in the earlier graph is overwritten. It often has the right name already.
        let (earlier_tasks, later_tasks) = tasks.split_at_mut(index);
        let task = &mut later_tasks[0];
        if !is_named(&task.id, name, index + 1) {
            write_step_name(&mut task.id, name, index + 1);
        }
        // Each step writes one artifact, which is named after the step.
        artifacts[index].clone_from(&task.id);
        task.writes.clear();
        task.writes.push(ArtifactId::at(index));

        task.dependents.clear();
        task.depends_on.clear();
        for &dependency in after {
            let its_dependents = &mut earlier_tasks[dependency.index()].dependents;
            // Skip a dependency that `after` lists twice.
            if its_dependents.last() != Some(&id) {
                its_dependents.push(id);
                task.depends_on.push(dependency);
            }
        }

        task.key = key_of(&task.id);
        task.size = f64::from(cost.output_tokens.max(1));
        task.release = self.request_arrival;
        task.recorded = Some(cost);
        clear_unused_fields(task);
        self.steps.push(ScriptStep { request: self.script.requests.len() as u32, ..step });
        id
    }

    /// Returns the key of the random draws of each call and tool so far. A key follows from the step's name and
    /// position, unless the caller changes it.
    pub fn keys_of_calls_and_tools(&mut self) -> impl Iterator<Item = &mut u64> {
        let steps = self.tasks.iter_mut().zip(&self.steps);
        steps.filter(|(_, step)| !step.is_program).map(|(task, _)| &mut task.key)
    }

    /// Ends the current request.
    pub fn end_request(&mut self) {
        let tasks = self.request_first_task..self.steps.len() as u32;
        self.script.requests.push(ScriptRequest { arrival: self.request_arrival, tasks });
    }

    /// Returns the graph, which must have a step.
    pub fn finish(self) -> TaskGraph {
        let ScriptBuilder { mut tasks, mut artifacts, steps, script, .. } = self;
        tasks.truncate(steps.len());
        artifacts.truncate(steps.len());
        TaskGraph {
            topological: TaskId::all(tasks.len()).collect(),
            reference_size: tasks.iter().map(|task| task.size).sum::<f64>() / tasks.len() as f64,
            tasks: Arc::new(tasks),
            artifacts: Arc::new(artifacts),
            skills: Vec::new(),
            script: Some(Box::new(Script { steps: Arc::new(steps), ..script })),
        }
    }
}

impl TaskGraph {
    /// Saves memory by sharing the tasks and the artifacts of `other`, if they equal this graph's.
    #[doc(hidden)]
    pub fn share_memory_with(&mut self, other: &TaskGraph) {
        if self.tasks == other.tasks {
            self.tasks = Arc::clone(&other.tasks);
        }
        if self.artifacts == other.artifacts {
            self.artifacts = Arc::clone(&other.artifacts);
        }
    }

    /// Returns the same workflow with another shared capacity. It must list the same tools.
    #[doc(hidden)]
    pub fn with_slots(&self, slots: ScriptSlots) -> TaskGraph {
        let mut graph = self.clone();
        if let Some(script) = &mut graph.script {
            script.slots = slots;
        }
        graph
    }
}

/// Returns true if `full_name` is the name that `write_step_name` would write.
#[inline]
fn is_named(full_name: &str, [prefix, suffix]: [&str; 2], number: usize) -> bool {
    let digits = full_name.strip_prefix(prefix).and_then(|rest| rest.strip_prefix(suffix)?.strip_prefix(" #"));
    digits.is_some_and(|digits| digits.parse() == Ok(number))
}

/// Resets the fields that no step uses. The spare graph may have been edited since it was built.
#[inline]
fn clear_unused_fields(task: &mut Task) {
    task.discovered_by = None;
    task.found_late.clear();
    task.refused = 0;
    task.reads.clear();
    task.listed.clear();
    task.skill = None;
    task.priority = 0;
}

/// Overwrites `buffer` with the name of a step, such as `writer tool #12`.
#[inline]
fn write_step_name(buffer: &mut String, [prefix, suffix]: [&str; 2], number: usize) {
    buffer.clear();
    buffer.reserve(prefix.len() + suffix.len() + " #100000".len());
    buffer.extend([prefix, suffix, " #"]);
    write!(buffer, "{number}").expect("a string accepts any text");
}

/// Returns a placeholder task that allocates nothing.
const fn blank_task() -> Task {
    Task {
        id: String::new(),
        key: 0,
        size: 0.0,
        depends_on: Vec::new(),
        discovered_by: None,
        found_late: Vec::new(),
        refused: 0,
        dependents: Vec::new(),
        reads: Vec::new(),
        writes: Vec::new(),
        listed: Vec::new(),
        skill: None,
        priority: 0,
        release: Time::ZERO,
        recorded: None,
    }
}
