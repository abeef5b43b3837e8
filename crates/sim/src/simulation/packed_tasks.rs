//! The parts of the tasks that every commit reads, stored contiguously.
//!
//! A whole task is large and keeps its lists on the heap, so reading it misses the processor's cache in large jobs.

use crate::engine::IdVec;
use crate::workload::{ArtifactId, TaskGraph, TaskId};

/// Valid for all graphs of the same shape.
#[derive(Clone)]
pub(crate) struct PackedTasks {
    tasks: IdVec<TaskId, PackedTask>,
    writes: Vec<ArtifactId>,
}

#[derive(Clone, Copy)]
struct PackedTask {
    key: u64,
    writes_start: u32,
    writes_end: u32,
}

impl PackedTasks {
    pub(crate) fn new(graph: &TaskGraph) -> PackedTasks {
        let mut tasks = Vec::with_capacity(graph.len());
        let mut writes: Vec<ArtifactId> = Vec::with_capacity(graph.len());
        for task in graph.tasks() {
            let writes_start = writes.len() as u32;
            writes.extend_from_slice(&task.writes);
            tasks.push(PackedTask { key: task.key, writes_start, writes_end: writes.len() as u32 });
        }
        PackedTasks { tasks: tasks.into_iter().collect(), writes }
    }

    /// Returns the key of a task's random draws.
    #[inline(always)]
    pub(crate) fn key(&self, task: TaskId) -> u64 {
        self.tasks[task].key
    }

    /// Returns the artifacts that a task writes, ascending.
    #[inline(always)]
    pub(crate) fn writes(&self, task: TaskId) -> &[ArtifactId] {
        let PackedTask { writes_start, writes_end, .. } = self.tasks[task];
        &self.writes[writes_start as usize..writes_end as usize]
    }
}
