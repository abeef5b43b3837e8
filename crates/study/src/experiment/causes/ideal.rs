//! The speedup that the task graph alone allows a team: equal agents, mean task times, and no overhead.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use crate::engine::Time;
use crate::experiment::causes::trial::Trial;
use crate::workload::TaskGraph;

/// Returns the speedup of a greedy schedule, over so many `draws` if the work is random. So many of the workers are `idle`.
pub(super) fn ideal_speedup(team: &Trial, draws: u64, idle: usize) -> f64 {
    let (source, workers) = (team.scenario.graphs.as_ref(), team.workers());
    let (mut drawn, mut alone, mut together) = (team.clone(), 0.0, 0.0);
    for replication in 0..source.map_or(1, |_| draws) {
        if let Some(source) = source {
            source.redraw(team.scenario.seed, replication, &mut drawn.scenario.graph);
        }
        let (graph, mut seconds) = (&drawn.scenario.graph, drawn.task_seconds(workers.start));
        // A learned policy has no expected times, so the sizes stand in.
        if team.scenario.team[workers.start].profile.learned_policy.is_some()
            || !seconds.iter().sum::<f64>().is_normal()
        {
            seconds = graph.tasks().iter().map(|task| task.size).collect();
        }
        alone += makespan(graph, &seconds, 1).as_secs();
        together += makespan(graph, &seconds, workers.len() - idle).as_secs();
    }
    alone / together
}

/// Returns the time in which `free` agents finish if each takes the first task that is ready.
fn makespan(graph: &TaskGraph, seconds: &[f64], mut free: usize) -> Time {
    let tasks = graph.tasks();
    // A task waits for its dependencies and for its own arrival.
    let mut waits: Vec<usize> = tasks.iter().map(|task| task.depends_on.len() + 1).collect();
    let mut events: BinaryHeap<Reverse<(Time, bool, usize)>> =
        tasks.iter().enumerate().map(|(index, task)| Reverse((task.release, false, index))).collect();
    let (mut ready, mut end) = (BinaryHeap::new(), Time::ZERO);
    while let Some(Reverse((now, is_done, task))) = events.pop() {
        (end, free) = (now, free + usize::from(is_done));
        let dependents = tasks[task].dependents.iter().map(|next| next.index()).filter(|_| is_done);
        for next in dependents.chain((!is_done).then_some(task)) {
            waits[next] -= 1;
            if waits[next] == 0 {
                ready.push(Reverse(next));
            }
        }
        while free > 0
            && events.peek().is_none_or(|event| event.0.0 > now)
            && let Some(Reverse(next)) = ready.pop()
        {
            free -= 1;
            events.push(Reverse((now + Time::from_secs(seconds[next]), true, next)));
        }
    }
    end
}
