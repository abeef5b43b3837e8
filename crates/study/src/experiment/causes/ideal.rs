//! Computes the ideal speedup: what the task graph alone allows a team with equal agents, mean task times and no
//! overhead. It shows how much of a team's shortfall from a scaling law is due to the tasks themselves.

use crate::architecture::Hierarchical;
use crate::experiment::causes::schedule::{TaskOrder, can_be_loosened, makespan};
use crate::experiment::causes::switches::{Cause, without};
use crate::experiment::causes::trial::Trial;

/// A team without overheads may miss the ideal schedule by this factor, because it takes the tasks in another order.
const TASK_ORDER_SLACK: f64 = 1.1;
/// A smaller difference between two speedups is a rounding error.
const NEGLIGIBLE_GAP: f64 = 1e-6;
/// A speedup exceeds the law's if it is more than this multiple of it.
const ABOVE_LAW: f64 = 1.001;
/// A speedup reaches the law's if it is more than this share of it.
const NEAR_LAW: f64 = 0.999;
/// With this many agents no task waits for one, so a schedule is as long as its critical path.
const UNLIMITED_AGENTS: usize = usize::MAX;

/// Explains the gap between the speedup that a scaling law has `predicted` and the `measured` speedup of `team`, which
/// must have all causes of loss switched off. Returns the part of the gap that each property of the task graph accounts
/// for. Losses that an ideal schedule would avoid are left out. Random work is drawn `draws` times.
pub(super) fn graph_parts(team: &Trial, draws: u64, predicted: f64, measured: f64) -> Vec<(Cause, f64)> {
    if (predicted - measured).abs() < NEGLIGIBLE_GAP {
        return Vec::new();
    }

    let ideal = ideal_with_all_workers(team, draws);
    let gap = Gap { team, draws, predicted, measured, ideal };
    if gap.size() < 0.0 { gap.explain_surplus() } else { gap.explain_shortfall() }
}

/// The difference between a law and the speedup of a team without overheads.
struct Gap<'a> {
    team: &'a Trial,
    /// How often random work is drawn.
    draws: u64,
    /// The speedup according to the law.
    predicted: f64,
    /// The speedup in the simulation.
    measured: f64,
    /// The speedup of an ideal schedule.
    ideal: f64,
}

impl Gap<'_> {
    /// Returns the gap, which is negative if the team beats the law.
    fn size(&self) -> f64 {
        self.predicted - self.measured
    }

    /// Explains a speedup above the law. If the scenario states a parallel fraction, the law assumes that nothing runs
    /// beside the serial part, but other tasks may do so.
    fn explain_surplus(&self) -> Vec<(Cause, f64)> {
        let can_overlap = self.team.scenario.parallel_fraction.is_some() && self.ideal > ABOVE_LAW * self.predicted;
        if !can_overlap {
            return Vec::new();
        }

        // The overlap explains no more than an ideal schedule gains. Both values are negative, so `max` picks the
        // smaller gain.
        let ideal_gap = self.predicted - TASK_ORDER_SLACK * self.ideal;
        vec![(Cause::beside_serial(), self.size().max(ideal_gap))]
    }

    /// Divides a shortfall from the law between the group leads, who take no tasks, and the task graph.
    fn explain_shortfall(&self) -> Vec<(Cause, f64)> {
        let scenario = &self.team.scenario;
        let mut parts = Vec::new();
        let mut remainder = self.size();
        let mut reachable = self.ideal;
        if scenario.architecture_name == "hierarchical" {
            reachable = ideal_speedup(self.team, self.draws, Hierarchical::group_leads(scenario.team.len()));
            let by_leads = (self.ideal - reachable).min(remainder).max(0.0);
            parts.push((Cause::group_leads(), by_leads));
            remainder -= by_leads;
        }

        // The graph normally gets the whole remainder. In these two cases something else must be losing time as well,
        // so the graph gets at most the ideal schedule's own shortfall.
        let misses_ideal_schedule = TASK_ORDER_SLACK * self.measured < reachable;
        let ideal_reaches_law = self.ideal > NEAR_LAW * self.predicted;
        let by_graph = if misses_ideal_schedule || ideal_reaches_law {
            (self.predicted - self.ideal).min(remainder).max(0.0)
        } else {
            remainder
        };
        if by_graph <= NEGLIGIBLE_GAP {
            return parts;
        }

        if let Some(arrivals) = self.limiting_arrivals() {
            parts.push((arrivals, by_graph));
        } else {
            let graph = GraphGap { team: self.team, draws: self.draws, predicted: self.predicted, ideal: self.ideal };
            parts.extend(graph.divide(by_graph));
        }
        parts
    }

    /// Returns the cause `arrivals` if late tasks hold back even an ideal schedule.
    fn limiting_arrivals(&self) -> Option<Cause> {
        let arrivals = active_cause(self.team, "arrivals")?;
        let speedup = ideal_with_all_workers(&without(self.team, [&arrivals]), self.draws);
        (speedup > TASK_ORDER_SLACK * self.ideal).then_some(arrivals)
    }
}

/// The difference between a law and the ideal schedule of a task graph.
pub(super) struct GraphGap<'a> {
    /// A team without overheads.
    pub(super) team: &'a Trial,
    /// How often random work is drawn.
    pub(super) draws: u64,
    /// The speedup according to the law.
    pub(super) predicted: f64,
    /// The speedup of an ideal schedule.
    pub(super) ideal: f64,
}

impl GraphGap<'_> {
    /// Returns the cause with the largest part of the gap.
    pub(super) fn largest_cause(&self) -> Cause {
        let parts = self.divide(self.predicted - self.ideal);
        parts.into_iter().max_by(|(_, a), (_, b)| a.total_cmp(b)).map_or_else(Cause::whole_tasks, |(cause, _)| cause)
    }

    /// Divides a team's `loss` between the dependencies and the division of the work into tasks. The loss can differ a
    /// little from the gap, because the team takes its tasks in another order than the ideal schedule.
    fn divide(&self, loss: f64) -> Vec<(Cause, f64)> {
        let by_dependencies = self.lost_to_dependencies();
        if by_dependencies <= NEGLIGIBLE_GAP {
            return self.name_division(loss);
        }

        // A better order than that of the ideal schedule packs the tasks better, but cannot shorten a chain.
        let gap = self.predicted - self.ideal;
        let by_division = (gap.min(loss) - by_dependencies).max(0.0);
        let mut parts = self.name_division(by_division);
        parts.extend(Cause::named("dependencies").map(|cause| (cause, loss - by_division)));
        parts
    }

    /// Returns the part of the gap that is due to dependencies which the law does not count. They cost what loosening
    /// them would gain, and everything above the bound of a chain of tasks.
    fn lost_to_dependencies(&self) -> f64 {
        let scenario = &self.team.scenario;
        let gap = self.predicted - self.ideal;
        if gap <= NEGLIGIBLE_GAP || (scenario.graphs.is_none() && !can_be_loosened(&scenario.graph)) {
            return 0.0;
        }

        let schedules = [
            (TaskOrder::Loosened, self.team.workers().len()),
            (TaskOrder::Stated, UNLIMITED_AGENTS),
            (TaskOrder::Loosened, UNLIMITED_AGENTS),
        ];
        let [loosened, path_bound, loosened_path_bound] = speedups(self.team, self.draws, schedules);

        // If loosening hardly shortens the critical path, then long tasks set its length, and not a chain.
        let is_chain = loosened_path_bound > TASK_ORDER_SLACK * path_bound + NEGLIGIBLE_GAP;
        let bound = if is_chain { self.predicted.min(path_bound) } else { self.predicted };
        let by_division = (bound - self.ideal.max(loosened)).max(0.0);
        gap - by_division
    }

    /// Attributes a `loss` from the division of the work to too few tasks, to tasks that divide unevenly, or to both.
    fn name_division(&self, loss: f64) -> Vec<(Cause, f64)> {
        let Some(too_few_tasks) = active_cause(self.team, "too_few_tasks") else {
            return vec![(Cause::whole_tasks(), loss)];
        };

        let tasks = self.team.scenario.graph.tasks();
        if tasks.iter().all(|task| task.depends_on.is_empty()) {
            // With n independent tasks of equal size, the speedup would be n. Any shortfall from n is due to unequal
            // sizes.
            let by_sizes = (self.predicted.min(tasks.len() as f64) - self.ideal).min(loss);
            if by_sizes > NEGLIGIBLE_GAP {
                return vec![(Cause::whole_tasks(), by_sizes), (too_few_tasks, loss - by_sizes)];
            }
        }
        vec![(too_few_tasks, loss)]
    }
}

/// Returns the cause with this key if its switch changes `team`.
fn active_cause(team: &Trial, key: &str) -> Option<Cause> {
    Cause::active_among(team, |cause| cause.kind.key == key).pop()
}

fn ideal_with_all_workers(team: &Trial, draws: u64) -> f64 {
    ideal_speedup(team, draws, 0)
}

/// Returns the speedup of a greedy schedule in which `idle_workers` of the workers take no tasks. Random work is drawn
/// `draws` times.
pub(super) fn ideal_speedup(team: &Trial, draws: u64, idle_workers: usize) -> f64 {
    let [speedup] = speedups(team, draws, [(TaskOrder::Stated, team.workers().len() - idle_workers)]);
    speedup
}

/// Returns the speedups of several greedy schedules, each given by an order and a number of agents.
fn speedups<const N: usize>(team: &Trial, draws: u64, schedules: [(TaskOrder, usize); N]) -> [f64; N] {
    let source = team.scenario.graphs.as_ref();
    let workers = team.workers();
    let mut redrawn_team = team.clone();
    let mut solo_seconds = 0.0;
    let mut team_seconds = [0.0; N];

    let replications = if source.is_some() { draws } else { 1 };
    for replication in 0..replications {
        if let Some(source) = source {
            source.redraw(team.scenario.seed, replication, &mut redrawn_team.scenario.graph);
        }
        let graph = &redrawn_team.scenario.graph;
        let mut seconds = redrawn_team.task_seconds(workers.start);
        // A learned policy has no expected times, so the sizes stand in.
        let is_learned = team.scenario.team[workers.start].profile.learned_policy.is_some();
        let has_usable_times = seconds.iter().sum::<f64>().is_normal();
        if is_learned || !has_usable_times {
            seconds = graph.tasks().iter().map(|task| task.size).collect();
        }

        solo_seconds += makespan(graph, &seconds, TaskOrder::Stated, 1).as_secs();
        for (total, (order, agents)) in team_seconds.iter_mut().zip(schedules) {
            *total += makespan(graph, &seconds, order, agents).as_secs();
        }
    }
    team_seconds.map(|seconds| solo_seconds / seconds)
}
