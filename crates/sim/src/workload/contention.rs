//! How many tasks can be in progress over time, and which artifacts parallel tasks may write at once.

use crate::workload::measure::MAX_EXACT_TASKS;
use crate::workload::{ArtifactId, Task, TaskGraph, TaskId};

/// Artifact that several tasks may write at the same time.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ContestedArtifact {
    /// The artifact.
    pub artifact: ArtifactId,
    /// Number of tasks that may write it at the same time as another one.
    pub writers: usize,
    /// Number of pairs of such tasks.
    pub pairs: usize,
    /// Output tokens of all these tasks but the largest: the most that is lost if the last write wins.
    pub tokens: f64,
}

/// Divides the span of the graph into `parts` equal parts, and returns the mean number of tasks in progress in each.
/// Every task starts as soon as its dependencies are done, so this is the number of agents that can be busy then.
pub fn in_progress(graph: &TaskGraph, weight: impl Fn(&Task) -> f64, parts: usize) -> Vec<f64> {
    let mut ends = vec![0.0; graph.len()];
    let mut times = Vec::with_capacity(graph.len());
    for &id in graph.topological() {
        let task = &graph[id];
        let start = task.depends_on.iter().map(|dependency| ends[dependency.index()]).fold(0.0, f64::max);
        ends[id.index()] = start + weight(task);
        times.push((start, ends[id.index()]));
    }

    let span = ends.iter().copied().fold(0.0, f64::max);
    let part_length = span / parts as f64;
    if span > 0.0 { (0..parts).map(|part| mean_in_progress(&times, part, part_length)).collect() } else { Vec::new() }
}

/// Returns the mean number of tasks in progress during one part. `times` has the start and end of each task.
fn mean_in_progress(times: &[(f64, f64)], part: usize, length: f64) -> f64 {
    let from = part as f64 * length;
    let to = (part + 1) as f64 * length;
    let overlaps = times.iter().map(|(start, end)| (end.min(to) - start.max(from)).max(0.0));
    overlaps.sum::<f64>() / length
}

/// Returns the contested artifacts, the one with the most tokens first. The list is empty for graphs with more than
/// [`MAX_EXACT_TASKS`] tasks.
pub fn contested(graph: &TaskGraph) -> Vec<ContestedArtifact> {
    if graph.len() > MAX_EXACT_TASKS {
        return Vec::new();
    }

    let mut writers: Vec<Vec<TaskId>> = vec![Vec::new(); graph.artifacts().len()];
    for id in TaskId::all(graph.len()) {
        for &artifact in &graph[id].writes {
            writers[artifact.index()].push(id);
        }
    }

    let mut found = Vec::new();
    for (index, artifact_writers) in writers.iter().enumerate() {
        if artifact_writers.len() > 1
            && let Some(contested) = contention(graph, ArtifactId::at(index), artifact_writers)
        {
            found.push(contested);
        }
    }
    found.sort_by(|a, b| b.tokens.total_cmp(&a.tokens).then(a.artifact.cmp(&b.artifact)));
    found
}

/// Returns how the `writers` of an artifact contend for it, or `None` if no two of them can run at the same time.
fn contention(graph: &TaskGraph, artifact: ArtifactId, writers: &[TaskId]) -> Option<ContestedArtifact> {
    let concurrent_counts = count_concurrent_writers(graph, writers);
    // Each pair is counted from both of its writers.
    let pairs = concurrent_counts.iter().sum::<usize>() / 2;
    if pairs == 0 {
        return None;
    }

    let mut contending_sizes = Vec::new();
    for (&writer, &count) in writers.iter().zip(&concurrent_counts) {
        if count > 0 {
            contending_sizes.push(graph[writer].size);
        }
    }
    let total_size: f64 = contending_sizes.iter().sum();
    let largest_size = contending_sizes.iter().copied().fold(0.0, f64::max);
    Some(ContestedArtifact { artifact, writers: contending_sizes.len(), pairs, tokens: total_size - largest_size })
}

/// Returns, for each of the `writers`, how many other writers can run at the same time. Two tasks can do so unless one
/// of them depends on the other, directly or not.
fn count_concurrent_writers(graph: &TaskGraph, writers: &[TaskId]) -> Vec<usize> {
    let mut counts = vec![writers.len() - 1; writers.len()];
    for (index, &writer) in writers.iter().enumerate() {
        let is_descendant = descendants(graph, writer);
        for (other_index, &other) in writers.iter().enumerate() {
            if is_descendant[other.index()] {
                debug_assert_ne!(other, writer, "a graph has no cycles");
                counts[index] -= 1;
                counts[other_index] -= 1;
            }
        }
    }
    counts
}

/// Returns, for each task of the graph, whether it depends on `task`, directly or not.
fn descendants(graph: &TaskGraph, task: TaskId) -> Vec<bool> {
    let mut reached = vec![false; graph.len()];
    let mut to_visit = vec![task];
    while let Some(id) = to_visit.pop() {
        for &next in &graph[id].dependents {
            if !reached[next.index()] {
                reached[next.index()] = true;
                to_visit.push(next);
            }
        }
    }
    reached
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workload::TaskSpec;

    fn task(id: &str, size: f64, dependencies: &[&str], writes: &[&str]) -> TaskSpec {
        TaskSpec {
            depends_on: dependencies.iter().map(|id| (*id).to_owned()).collect(),
            writes: writes.iter().map(|path| (*path).to_owned()).collect(),
            ..TaskSpec::new(id, size)
        }
    }

    /// `a`, then `b` and `c` at the same time, then `d`.
    fn diamond() -> TaskGraph {
        let specs = [
            task("a", 10.0, &[], &["x", "y"]),
            task("b", 20.0, &["a"], &["x"]),
            task("c", 10.0, &["a"], &["x"]),
            task("d", 10.0, &["b", "c"], &["x", "y"]),
        ];
        TaskGraph::new(&specs).expect("a graph")
    }

    #[test]
    fn the_two_middle_tasks_of_a_diamond_are_in_progress_together() {
        let busy = in_progress(&diamond(), |task| task.size, 4);
        assert!(busy.iter().zip([1.0, 2.0, 1.0, 1.0]).all(|(a, b)| (a - b).abs() < 1e-12), "{busy:?}");
    }

    #[test]
    fn a_file_is_contested_only_by_tasks_that_can_write_it_in_parallel() {
        let found = contested(&diamond());
        let x = found[0];
        assert_eq!((found.len(), x.artifact.index(), x.writers, x.pairs), (1, 0, 2, 1));
        assert!((x.tokens - 10.0).abs() < 1e-12);
    }
}
