//! Orders of tasks against scheduling theory: Graham's bounds, his anomalies, longest first, HEFT, guided self-scheduling.

use brooks::internal::engine::Dist;
use brooks::internal::record::{Log, Metrics};
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::no_files;
use brooks::internal::simulation::{Scenario, Simulator};
use brooks::internal::team::{BatchSize, Batching, Profile};
use brooks::internal::workload::{TaskGraph, TaskOrder, TaskSpec};
use proptest::prelude::*;

use crate::simulation::exhaustive::graphs;
use crate::support::scenarios::scenario;
use crate::support::worlds::{self, ASYNC, Variant, a_token_a_second};

/// Makespan of a list schedule: a free agent takes the first ready task of the list. A task takes as long as its size.
fn list_schedule(specs: &[TaskSpec], agents: usize) -> f64 {
    let variant = Variant::called("self_claim at_decision");
    let mean = specs.iter().map(|task| task.size).sum::<f64>() / specs.len() as f64;
    let profile = Profile::with_latency("steady", Dist::Constant(mean));
    worlds::metrics(&worlds::scenario(specs, agents, &profile, &variant, ASYNC), 0).makespan.as_secs()
}

/// All orders of so many things.
fn permutations(of: usize) -> Vec<Vec<usize>> {
    if of == 0 {
        return vec![Vec::new()];
    }
    let insert = |order: Vec<usize>| {
        (0..of).map(move |at| [&order[..at], &[of - 1], &order[at..]].concat()).collect::<Vec<Vec<usize>>>()
    };
    permutations(of - 1).into_iter().flat_map(insert).collect()
}

/// Shortest makespan of any schedule. If the tasks of an optimal one are appended in the order of their starts, each to the
/// agent that is free first, none starts later; so the best of all orders is optimal.
fn optimum(specs: &[TaskSpec], agents: usize, orders: &[Vec<usize>]) -> f64 {
    let graph = TaskGraph::new(specs).expect("a graph");
    let makespan = |order: &Vec<usize>| {
        let mut free = vec![0.0_f64; agents];
        let mut ends = vec![f64::INFINITY; specs.len()];
        for &index in order {
            let task = &graph.tasks()[index];
            let ready = task.depends_on.iter().map(|on| ends[on.index()]).fold(0.0, f64::max);
            let first = free.iter_mut().min_by(|a, b| a.total_cmp(b)).expect("an agent");
            *first = first.max(ready) + task.size;
            ends[index] = *first;
        }
        ends.into_iter().fold(0.0, f64::max)
    };
    // An order that is not topological takes for ever.
    orders.iter().map(makespan).fold(f64::INFINITY, f64::min)
}

/// R. L. Graham, 1969: no list takes longer than 2 - 1/n times the optimum. Every graph, every list.
#[test]
fn list_schedules_stay_within_graham_bound() {
    let tasks = if worlds::is_slow() { 5 } else { 4 };
    let orders = permutations(tasks);
    let mut worst = 1.0_f64;
    for specs in graphs(tasks) {
        for agents in 2..=3 {
            let best = optimum(&specs, agents, &orders);
            for order in &orders {
                let list: Vec<TaskSpec> = order.iter().map(|&index| specs[index].clone()).collect();
                let ratio = list_schedule(&list, agents) / best;
                assert!(
                    (1.0 - 1e-6..=2.0 - 1.0 / agents as f64 + 1e-6).contains(&ratio),
                    "{ratio} on {agents}: {list:?}"
                );
                worst = worst.max(ratio);
            }
        }
    }
    assert!(worst > 1.2, "lists differ: {worst}");
}

fn independent(sizes: &[f64]) -> Vec<TaskSpec> {
    sizes.iter().enumerate().map(|(task, &size)| TaskSpec::new(format!("task-{task}"), size)).collect()
}

fn arranged(specs: &[TaskSpec], order: TaskOrder) -> Vec<TaskSpec> {
    order.arrange(TaskGraph::new(specs).expect("a graph"), |task| task.size).to_specs()
}

/// The bounds are reached: n(n - 1) tasks of 1 before one of n; and for longest first two of each size from 2n - 1 down to
/// n + 1 and three of n.
#[test]
fn worst_case_schedules_reach_graham_bounds() {
    for agents in 2..=5_usize {
        let n = agents as f64;
        let mut sizes = vec![1.0; agents * (agents - 1)];
        sizes.push(n);
        let specs = independent(&sizes);
        let listed = list_schedule(&specs, agents);
        let longest = arranged(&specs, TaskOrder::LongestFirst);
        assert!((listed / n - (2.0 - 1.0 / n)).abs() < 1e-6, "{listed} on {agents}");
        assert!((list_schedule(&longest, agents) - n).abs() < 1e-6, "longest first is optimal here");
        let mut sizes: Vec<f64> = (agents + 1..2 * agents).flat_map(|size| [size as f64; 2]).collect();
        sizes.extend([n; 3]);
        let longest = list_schedule(&arranged(&independent(&sizes), TaskOrder::LongestFirst), agents);
        assert!((longest / (3.0 * n) - (4.0 / 3.0 - 1.0 / (3.0 * n))).abs() < 1e-6, "{longest} on {agents}");
    }
}

/// Shortest makespan of independent tasks.
fn optimal_partition(sizes: &[f64], loads: &mut [f64]) -> f64 {
    let Some((&size, rest)) = sizes.split_first() else { return loads.iter().copied().fold(0.0, f64::max) };
    let mut best = f64::INFINITY;
    for agent in 0..loads.len() {
        loads[agent] += size;
        best = best.min(optimal_partition(rest, loads));
        loads[agent] -= size;
    }
    best
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(if worlds::is_slow() { 2_000 } else { 100 }))]

    /// Longest first takes at most 4/3 - 1/(3n) times the optimum of independent tasks.
    #[test]
    fn longest_first_stays_within_four_thirds_bound(sizes in proptest::collection::vec(1..30_u32, 1..8), agents in 2..4_usize) {
        let sizes: Vec<f64> = sizes.into_iter().map(f64::from).collect();
        let best = optimal_partition(&sizes, &mut vec![0.0; agents]);
        let longest = list_schedule(&arranged(&independent(&sizes), TaskOrder::LongestFirst), agents);
        let bound = 4.0 / 3.0 - 1.0 / (3.0 * agents as f64);
        prop_assert!(longest >= best - 1e-5 && longest <= bound * best + 1e-5, "{longest}, optimum {best}");
    }
}

/// Graham's example: more agents, shorter tasks, fewer dependencies or another list, and the work takes longer. The first
/// task is a thousandth longer: agents that are free at the same moment decide one after another.
#[test]
fn list_scheduling_reproduces_graham_anomalies() {
    let sizes = [3.001, 2.0, 2.0, 2.0, 4.0, 4.0, 4.0, 4.0, 9.0];
    let specs = |less: f64, edges: &[(usize, usize)]| -> Vec<TaskSpec> {
        let task = |number: usize| {
            let needs = edges.iter().filter(|edge| edge.1 == number).map(|edge| format!("T{}", edge.0));
            TaskSpec::new(format!("T{number}"), sizes[number - 1] - less).after(needs)
        };
        (1..=9).map(task).collect()
    };
    let edges = [(1, 9), (4, 5), (4, 6), (4, 7), (4, 8)];
    let usual = specs(0.0, &edges);
    let other: Vec<TaskSpec> = [1, 2, 4, 5, 6, 3, 9, 7, 8].map(|number: usize| usual[number - 1].clone()).to_vec();
    let times = [
        list_schedule(&usual, 3),
        list_schedule(&usual, 4),
        list_schedule(&specs(1.0, &edges), 3),
        list_schedule(&specs(0.0, &[(1, 9), (4, 7), (4, 8)]), 3),
        list_schedule(&other, 3),
        list_schedule(&arranged(&usual, TaskOrder::CriticalPathFirst), 3),
        list_schedule(&arranged(&usual, TaskOrder::CriticalPathFirst), 4),
    ];
    assert_eq!(times.map(|seconds| seconds.round() as u32), [12, 15, 13, 16, 14, 12, 12]);
}

fn mean_time(scenario: &Scenario, replications: u64) -> f64 {
    let times = (0..replications).map(|replication| worlds::metrics(scenario, replication).makespan.as_secs());
    times.sum::<f64>() / replications as f64
}

/// An order moves tasks, and nothing else: each has its own draws.
#[test]
fn task_order_changes_makespan_but_not_random_draws() {
    let world = |order: &str| {
        scenario(&format!(
            "workload: {{ random: {{ tasks: 40, edge_probability: 0.08, size: \"exponential(mean=100)\" }} }}\n\
             team: {{ agents: 4, profile: {{ latency: \"lognormal(mean=20s, cv=0.5)\" }} }}\n\
             architecture: {{ self_claim: {{ claims: at_decision }} }}\norder: {order}"
        ))
    };
    let worlds = ["list", "longest_first", "critical_path_first"].map(world);
    for replication in [0, 3] {
        let steps = worlds.each_ref().map(|world| {
            let world = world.of_replication(replication);
            let mut log = Log::default();
            Simulator::new(&world).run(&*world.architecture, replication, &mut log);
            let name = |task| world.graph[task].id.clone();
            let mut steps: Vec<_> = log.steps().map(|step| (step.task.map(name), step.latency)).collect();
            steps.sort();
            steps
        });
        assert!(steps[0] == steps[1] && steps[0] == steps[2]);
    }
    // All tasks have the same expected size, so that longest first is the list. Edges are drawn for each replication.
    assert_eq!(worlds[0].graph, worlds[1].graph);
    let [list, _, critical] = worlds.each_ref().map(|world| mean_time(world, 60));
    assert!(critical < 0.98 * list, "{critical} s by critical path, {list} s by the list");
}

#[test]
fn longest_first_order_sorts_the_graph_only_if_sizes_are_fixed_across_replications() {
    let world = |draw: &str| {
        scenario(&format!(
            "workload: {{ amdahl: {{ tasks: 30, parallel_fraction: 1, size: \"exponential(mean=100)\" }}, draw: {draw} }}\n\
             team: {{ agents: 4 }}\norder: longest_first"
        ))
    };
    let is_sorted = |graph: &TaskGraph| graph.tasks().is_sorted_by(|a, b| a.size >= b.size);
    assert!(is_sorted(&world("once").graph) && !is_sorted(&world("per_replication").graph));
}

/// The fast agent takes 10 s a task, the slow one 20 s. Of four tasks the fast one gets three under HEFT.
#[test]
fn heft_accounts_for_unequal_speeds() {
    let time = |deal: &str| {
        let world = scenario(&format!(
            "workload: {{ amdahl: {{ tasks: 4, parallel_fraction: 1 }} }}\n\
             team: {{ members: [{{ profile: {{ latency: 10s }} }}, {{ profile: {{ latency: 20s }} }}] }}\n\
             architecture: {{ preassigned: {{ deal: {deal} }} }}"
        ));
        worlds::metrics(&world, 0).makespan.as_secs()
    };
    assert_eq!(["heft", "lpt", "round_robin"].map(|deal| time(deal).round() as u32), [30, 40, 40]);
}

/// Reading the output of another agent takes 30 s: HEFT leaves a chain with one agent, longest first balances sizes only.
#[test]
fn heft_keeps_a_chain_on_one_agent_when_reading_results_is_slow() {
    let reader = "{ latency: { task: 10s, idle: 10s }, input_tokens_per_second: 10, tokens: { system: 0 } }";
    let time = |deal: &str| {
        let world = scenario(&format!(
            "workload: {{ size: 300 tokens, tasks: [{{ id: a }}, {{ id: b, depends_on: [a] }}, {{ id: c, size: 150 tokens }}] }}\n\
             team: {{ agents: 2, profile: {reader} }}\narchitecture: {{ preassigned: {{ deal: {deal} }} }}"
        ));
        worlds::metrics(&world, 0).makespan.as_secs()
    };
    assert_eq!(["heft", "lpt"].map(|deal| time(deal).round() as u32), [24, 54]);
}

/// C. D. Polychronopoulos, D. J. Kuck, 1987: 100 iterations on 5 processors.
#[test]
fn guided_batching_claims_ever_smaller_batches() {
    let mut profile = a_token_a_second();
    profile.batching = Batching { unowned: BatchSize::Guided, ..Batching::default() };
    let variant = Variant::called("self_claim at_decision");
    let world = worlds::scenario(&independent(&[1.0; 100]), 5, &profile, &variant, ASYNC);
    let mut log = Log::default();
    Simulator::new(&world).run(&*world.architecture, 0, &mut log);
    let mut chunks: Vec<_> = log.steps().map(|step| (step.start, step.agent, step.tasks)).collect();
    chunks.sort_unstable();
    let mut chunks: Vec<u32> = chunks.into_iter().map(|(.., tasks)| tasks).collect();
    // Agents that are free at the same time decide in any order.
    chunks.sort_unstable_by(|a, b| b.cmp(a));
    assert_eq!(chunks, [20, 16, 13, 11, 8, 7, 5, 4, 4, 3, 2, 2, 1, 1, 1, 1, 1]);
    let calls = |unowned| {
        let mut world = world.clone();
        let profile = Profile { batching: Batching { unowned, ..Batching::default() }, ..profile.clone() };
        world.team = worlds::team(5, &profile);
        let Metrics { makespan, llm_calls, .. } = worlds::metrics(&world, 0);
        (makespan.as_secs().round() as u32, llm_calls)
    };
    assert_eq!([calls(BatchSize::Guided), calls(BatchSize::Fixed(1))], [(20, 17), (20, 100)]);
}

#[test]
fn rejects_unknown_task_order() {
    let text = "workload: { chain: { tasks: 3 } }\norder: fifo";
    let problems = ScenarioFile::parse("s.yaml", text.as_bytes(), &no_files()).err().expect("no such order");
    let expected =
        "s.yaml:2: order: \"fifo\" is not an allowed value; expected list, longest_first or critical_path_first";
    assert_eq!(problems.to_string().trim(), expected);
}
