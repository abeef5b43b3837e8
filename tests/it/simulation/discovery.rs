//! Dynamic work: tasks that are discovered, selected, split and repeated, and dependencies that are found late.

use std::collections::BTreeSet;
use std::sync::Arc;

use brooks::internal::engine::{Dist, Sampler, Time};
use brooks::internal::experiment::baseline::Grid;
use brooks::internal::record::{Ending, Entry, IncidentKind, Log, Metrics, TaskEventKind};
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::no_files;
use brooks::internal::simulation::{Scenario, Simulator};
use brooks::internal::team::Knowledge;
use brooks::internal::workload::{
    BaseWork, CompiledGenerator, Discovery, Generator, ListedTask, PotentialWork, Repetition, TaskGraph, TaskSpec,
    Unfolding,
};

use crate::support::scenarios::parse;
use crate::support::worlds::{ASYNC, PACINGS, ROUNDS, is_slow, metrics, variants};

/// One agent writes a token a second, and nothing else takes time.
const STEADY: &str = "{ latency: { ttft: 0s, tokens_per_second: 1 } }";

fn scenario(workload: &str, agents: u32, more: &str) -> Scenario {
    let text = format!("workload: {{ {workload} }}\nteam: {{ agents: {agents}, profile: {STEADY} }}\n{more}");
    parse(&text).scenario().unwrap_or_else(|problems| panic!("{text}\n{problems}"))
}

fn refused(workload: &str, more: &str) -> String {
    let text = format!("workload: {{ {workload} }}\n{more}");
    match ScenarioFile::parse("f.yaml", text.as_bytes(), &no_files()) {
        Ok(_) => panic!("{text} is valid"),
        Err(problems) => problems.to_string(),
    }
}

fn names(graph: &TaskGraph) -> Vec<&str> {
    graph.tasks().iter().map(|task| task.id.as_str()).collect()
}

fn run(scenario: &Scenario, replication: u64) -> Log {
    let scenario = scenario.of_replication(replication);
    let mut log = Log::default();
    Simulator::new(&scenario).run(&*scenario.architecture, replication, &mut log);
    log
}

/// Mean number of tasks over these replications, and its standard error.
fn tasks(base: BaseWork, discovery: Option<Discovery>, replications: u64) -> (f64, f64) {
    let work = Unfolding::new(base, discovery, usize::MAX);
    let counts: Vec<f64> = (0..replications).map(|replication| work.draw(42, replication).len() as f64).collect();
    let n = counts.len() as f64;
    let mean = counts.iter().sum::<f64>() / n;
    let variance = counts.iter().map(|count| (count - mean).powi(2)).sum::<f64>() / (n - 1.0);
    (mean, (variance / n).sqrt())
}

/// The mean is `expected` within three standard errors, and that of a parameter that is 5 % greater is not.
#[track_caller]
fn assert_mean((mean, error): (f64, f64), expected: f64, (greater, its_error): (f64, f64)) {
    assert!(error <= 0.003 * expected, "{error} is more than 0.3 % of {expected}");
    assert!((mean - expected).abs() <= 3.0 * error, "{mean} +- {error}, expected {expected}");
    assert!((greater - expected).abs() > 3.0 * its_error, "5 % more: {greater} +- {its_error}, expected {expected}");
}

/// Children are binomial (c, p), so that a task has the sum of (cp)^i descendants over d generations, itself included.
#[test]
fn mean_number_of_discovered_tasks_matches_a_branching_process() {
    let replications = if is_slow() { 1_000 } else { 50 };
    let size = Dist::Constant(100.0);
    let of = |probability, replications| {
        let chain = CompiledGenerator::new(Generator::Chain { tasks: 2_000, size: size.clone() });
        let discovery = Discovery { probability, children: 2, depth: 3, size: size.clone(), late_edges: 0.0 };
        tasks(BaseWork::Generated(chain), Some(discovery), replications)
    };
    let expected = 2_000.0 * (1.0 + 0.6 + 0.36 + 0.216);
    assert_mean(of(0.3, replications), expected, of(0.3 * 1.05, replications / 5));
}

/// Another iteration follows with probability p, up to m: a truncated geometric number, (1 - p^m) / (1 - p) on average.
#[test]
fn mean_number_of_task_repetitions_matches_a_truncated_geometric_distribution() {
    let replications = if is_slow() { 1_000 } else { 50 };
    let of = |probability, replications| {
        let fix = |n: u32| ListedTask {
            repeats: Some(Repetition { probability, most: 5 }),
            ..ListedTask::new(TaskSpec::new(format!("fix-{n}"), 1.0), Sampler::new(&Dist::Constant(1.0)))
        };
        let fixes: Vec<ListedTask> = (0..1_000).map(fix).collect();
        tasks(BaseWork::Listed(PotentialWork::new(&fixes).expect("a graph")), None, replications)
    };
    let expected = 1_000.0 * (1.0 - 0.4_f64.powi(5)) / 0.6;
    assert_mean(of(0.4, replications), expected, of(0.4 * 1.05, replications / 5));
}

#[test]
fn dependent_task_waits_for_last_loop_iteration() {
    let work = "tasks: [{ id: fix, repeats: { probability: 0.7, most: 3 } }, { id: ship, depends_on: [fix] }]";
    let mut lengths = BTreeSet::new();
    for replication in 0..50 {
        let drawn = scenario(work, 1, "").of_replication(replication).into_owned();
        let graph = &drawn.graph;
        let last = ["fix", "fix#2", "fix#3"][graph.len() - 2];
        let ship = graph.tasks().iter().find(|task| task.id == "ship").expect("always there");
        assert_eq!(ship.depends_on.iter().map(|&on| graph[on].id.as_str()).collect::<Vec<_>>(), [last]);
        lengths.insert(graph.len());
    }
    assert_eq!(lengths.len(), 3);
}

#[test]
fn one_of_key_drops_unchosen_branches_and_their_dependents() {
    let work = "tasks: [{ id: look, one_of: [patch, rewrite, revert] }, { id: patch }, { id: rewrite }, { id: revert },
      { id: port, depends_on: [rewrite] }, { id: docs, depends_on: [port] }, { id: test, depends_on: [patch, docs, revert] }]";
    let scenario = scenario(work, 2, "");
    let mut taken = [0; 3];
    for replication in 0..300 {
        let drawn = scenario.of_replication(replication);
        let names = names(&drawn.graph);
        let graph = &drawn.graph;
        let (which, expected): (_, &[&str]) = match names[1] {
            "patch" => (0, &["look", "patch", "test"]),
            "rewrite" => (1, &["look", "rewrite", "port", "docs", "test"]),
            _ => (2, &["look", "revert", "test"]),
        };
        assert_eq!(names, expected);
        taken[which] += 1;
        // The test waits for the branch that is taken, and for the decision on the others.
        let test = &graph.tasks()[names.len() - 1];
        let needs: BTreeSet<&str> = test.depends_on.iter().map(|&on| graph[on].id.as_str()).collect();
        assert!(needs.contains(names[names.len() - 2]) && needs.len() <= 2, "{needs:?}");
    }
    assert!(taken.iter().all(|&times| (75..=125).contains(&times)), "{taken:?}");
}

#[test]
fn discovery_with_probability_zero_or_one_matches_static_graph() {
    let profile = "{ latency: { task: \"lognormal(mean=30s, cv=0.8)\", idle: 3s }, error_rate: 0.2 }";
    let found = |p: &str| {
        format!(
            "{{ id: a }}, {{ id: b, depends_on: [a] }}, {{ id: c }}, {{ id: d, depends_on: [b, c] }},
             {{ id: x, discovered_by: a{p} }}, {{ id: y, discovered_by: x{p} }}, {{ id: z, discovered_by: c{p} }}"
        )
    };
    let with = "{ id: a }, { id: b, depends_on: [a] }, { id: c }, { id: d, depends_on: [b, c] },
        { id: x, depends_on: [a] }, { id: y, depends_on: [x] }, { id: z, depends_on: [c] }";
    let without = "{ id: a }, { id: b, depends_on: [a] }, { id: c }, { id: d, depends_on: [b, c] }";
    let figures = |list: &str, agents: u32, architecture: &str, replication| {
        let text = format!(
            "workload: {{ tasks: [{list}] }}\nteam: {{ agents: {agents}, profile: {profile} }}\narchitecture: {architecture}"
        );
        let Metrics { makespan, llm_calls, quality, ending, .. } =
            metrics(&parse(&text).scenario().expect("valid"), replication);
        (makespan, llm_calls, quality.to_bits(), ending)
    };
    for architecture in ["self_claim", "{ self_claim: { claims: at_commit } }", "lead_dynamic", "solo"] {
        for (agents, replication) in [(1, 0), (1, 1), (2, 2), (3, 3), (5, 4), (2, 5), (3, 6)] {
            let of = |list: &str| figures(list, agents, architecture, replication);
            assert_eq!(of(&found("")), of(with), "{architecture}, n = {agents}");
            assert_eq!(of(&found(", probability: 0")), of(without), "{architecture}, n = {agents}");
        }
    }
}

#[test]
#[ignore = "left to CI: a large sample"]
fn discovered_tasks_are_independent_of_protocol_team_and_pacing() {
    let work =
        "lattice: { tasks: 6, width: 2 }, discovery: { probability: 0.4, children: 2, depth: 2, late_edges: 0.5 }";
    let base = scenario(work, 1, "");
    let mut sizes = BTreeSet::new();
    for replication in 0..4 {
        let graph = base.of_replication(replication).graph.clone();
        sizes.insert(graph.len());
        for variant in variants() {
            for (agents, (_, pacing)) in [1, 2, 5].into_iter().flat_map(|agents| PACINGS.map(|pacing| (agents, pacing)))
            {
                let mut team = scenario(work, agents, "");
                (team.architecture, team.pacing) = (variant.make(), pacing);
                let log = run(&team, replication);
                let done: BTreeSet<usize> = log
                    .entries
                    .iter()
                    .filter_map(|entry| match entry {
                        Entry::Task(event) if matches!(event.kind, TaskEventKind::Completed { .. }) => {
                            Some(event.task.index())
                        }
                        _ => None,
                    })
                    .collect();
                assert_eq!(done.len(), graph.len(), "{}, n = {agents}, {pacing:?}", variant.name());
            }
        }
    }
    assert!(sizes.len() > 1, "replications differ: {sizes:?}");
}

fn count(log: &Log, kind: IncidentKind) -> usize {
    log.entries.iter().filter(|entry| matches!(entry, Entry::Incident(incident) if incident.kind == kind)).count()
}

#[test]
fn attempt_is_wasted_when_it_discovers_an_unfinished_dependency() {
    let of =
        |key: &str| scenario(&format!("tasks: [{{ id: a, size: 100 }}, {{ id: b, size: 10, {key}: [a] }}]"), 2, "");
    let late = of("found_late");
    let known = of("depends_on");
    let seconds = |scenario: &Scenario| {
        let Metrics { makespan, budget, temporal_violations, .. } = metrics(scenario, 0);
        (makespan.as_secs(), budget.lost.as_secs(), budget.waiting.as_secs(), temporal_violations)
    };
    assert_eq!(seconds(&late), (110.0, 10.0, 90.0 + 10.0, 1));
    assert_eq!(seconds(&known), (110.0, 0.0, 100.0 + 10.0, 0));
    assert_eq!(count(&run(&late, 0), IncidentKind::DependencyFound), 1);
    // Alone nothing is tried too early, and whoever checks no dependency finds none: the output is wrong.
    let alone = scenario("tasks: [{ id: a }, { id: b, found_late: [a] }]", 1, "");
    assert_eq!(metrics(&alone, 0).makespan.as_us(), 200_000_000);
    let unchecked = scenario("tasks: [{ id: a }, { id: b, size: 10, found_late: [a] }]", 2, "dependency_check: none");
    let run = metrics(&unchecked, 0);
    assert_eq!((run.makespan.as_secs(), run.quality), (100.0, 0.5));
}

#[test]
fn split_task_divides_size_among_parts() {
    let of = |agents, splits: &str| {
        let work = format!(
            "tasks: [{{ id: port, size: 120, splits: {splits} }}, {{ id: ship, size: 7, depends_on: [port] }}]"
        );
        let scenario = scenario(&work, agents, "");
        (names(&scenario.graph).join(" "), metrics(&scenario, 0).makespan.as_secs())
    };
    let parts = "port ship port.2 port.3 port.4".to_owned();
    assert_eq!(of(1, "{ into: 4 }"), (parts.clone(), 127.0));
    // The first part shows the others.
    assert_eq!(of(3, "{ into: 4 }"), (parts, 30.0 + 30.0 + 7.0));
    assert_eq!(of(3, "{ into: 4, probability: 0 }"), ("port ship".to_owned(), 127.0));
}

#[test]
fn task_limit_refuses_discoveries_without_stopping_the_run() {
    let work = "chain: { tasks: 3 }, discovery: { probability: 1, children: 2, depth: 2 }";
    for (limits, tasks, refused) in [("", 21, 0), ("limits: { tasks: 21 }", 21, 0), ("limits: { tasks: 8 }", 8, 6)] {
        let scenario = scenario(work, 2, limits);
        let log = run(&scenario, 0);
        assert_eq!(scenario.graph.len(), tasks, "{limits}");
        assert_eq!(count(&log, IncidentKind::TaskDiscovered), tasks - 3, "{limits}");
        assert_eq!(count(&log, IncidentKind::TasksRefused), refused, "{limits}");
        assert!(
            log.entries.iter().any(|entry| matches!(entry, Entry::End(brooks::internal::record::Ending::Completed, _)))
        );
    }
}

#[test]
fn preassigned_architecture_assigns_discovered_task_to_discoverer() {
    let work = "tasks: [{ id: a }, { id: b }, { id: c }, { id: x, discovered_by: b }, { id: y, discovered_by: c }]";
    for architecture in ["preassigned", "preassigned_lead"] {
        let log = run(&scenario(work, 4, &format!("architecture: {architecture}")), 0);
        let by = |wanted: fn(TaskEventKind) -> bool, task: usize| {
            log.entries.iter().find_map(|entry| match entry {
                Entry::Task(event) if wanted(event.kind) && event.task.index() == task => Some(event.agent),
                _ => None,
            })
        };
        let completed = |kind| matches!(kind, TaskEventKind::Completed { .. });
        for (task, parent) in [(3, 1), (4, 2)] {
            assert!(by(completed, task).is_some());
            assert_eq!(by(completed, task), by(completed, parent), "{architecture}");
            assert_eq!(by(|kind| kind == TaskEventKind::Assigned, task), by(completed, parent), "{architecture}");
        }
    }
}

/// Agents that decide on copies of the board complete discovered work wherever they complete the same work known in advance.
#[test]
fn discoveries_reach_agents_with_copies_of_the_board() {
    let work =
        "lattice: { tasks: 5, width: 2 }, discovery: { probability: 0.5, children: 2, depth: 2, late_edges: 0.6 }";
    let second = Time::from_secs(1.0);
    let rules = [
        Knowledge::Stale { refresh: Time::from_secs(70.0) },
        Knowledge::Gossip { every: second },
        Knowledge::Round,
        Knowledge::MessagesOnly,
    ];
    let mut found = 0;
    for (knowledge, variant) in rules.iter().flat_map(|rule| variants().into_iter().map(move |variant| (rule, variant)))
    {
        for agents in [1, 3] {
            let mut team = scenario(work, agents, "limits: { calls: 2000 }").of_replication(3).into_owned();
            team.architecture = variant.make();
            team.mechanisms.knowledge = *knowledge;
            team.pacing = if *knowledge == Knowledge::Round { ROUNDS } else { ASYNC };
            let known = team.graph.to_specs().into_iter().map(|spec| {
                let depends_on = [&spec.depends_on[..], &spec.found_late[..]].concat();
                TaskSpec { depends_on, discovered_by: None, found_late: Vec::new(), ..spec }
            });
            let known = TaskGraph::new(&known.collect::<Vec<_>>()).expect("a graph").with_reference_size(100.0);
            let planned = Scenario { graph: Arc::new(known), ..team.clone() };
            let place = format!("{}, n = {agents}, {knowledge:?}", variant.name());
            if metrics(&planned, 3).ending == Ending::Completed {
                let mut log = Log::default();
                let ending = Simulator::new(&team).run(&*team.architecture, 3, &mut log);
                assert_eq!(ending, Ending::Completed, "{place}");
                found += count(&log, IncidentKind::DependencyFound);
            } else {
                assert_eq!(*knowledge, Knowledge::MessagesOnly, "{place}");
            }
        }
    }
    assert!(found > 0);
}

#[test]
fn discovery_probability_can_be_swept() {
    let file = parse(
        "workload: { chain: { tasks: 5 }, discovery: { probability: 0.1 } }
sweep: { workload.discovery.probability: [0, 1], limits.tasks: [7, 100] }",
    );
    let at = |p: u32, most: u32| {
        let p = brooks::internal::scenario::Node::from(p);
        let most = brooks::internal::scenario::Node::from(most);
        let point = file.at(&[("workload.discovery.probability", &p), ("limits.tasks", &most)]);
        point.unwrap_or_else(|problems| panic!("{problems}")).graph.len()
    };
    assert_eq!([at(0, 100), at(1, 100), at(1, 7)], [5, 10, 7]);
}

/// One draw of a replication does not show a probability; a baseline knows it all the same.
#[test]
fn changing_the_discovery_probability_changes_the_fingerprint_of_the_sweep_grid() {
    let identity = |p: &str| {
        let file =
            parse(&format!("workload: {{ tasks: [{{ id: a }}, {{ id: b, discovered_by: a, probability: {p} }}] }}"));
        (file.scenario().expect("valid").graph, Grid::new(&file).expect("a grid").identity())
    };
    let [(first, one), (second, other)] = [identity("0.001"), identity("0.002")];
    assert_eq!(first, second);
    assert_ne!(one, other);
}

#[test]
fn rejects_invalid_discovery_settings() {
    for (workload, more, expected) in [
        (
            "tasks: [{ id: a, probability: 0.5 }]",
            "",
            "workload.tasks[0].probability: \"probability\" is given without \"discovered_by\": nothing decides whether \
             the task exists; expected both keys, or neither",
        ),
        (
            "tasks: [{ id: a, repeats: { probability: 1 } }]",
            "",
            "workload.tasks[0].repeats.probability: after every iteration there is another one, and \"most\" is not \
             given: the loop never ends; expected a probability below 1, or most",
        ),
        (
            "tasks: [{ id: a, repeats: { probability: 0.1 }, splits: { into: 2 } }]",
            "",
            "workload.tasks[0].repeats: \"repeats\" is given with \"splits\"; expected one of both",
        ),
        (
            "tasks: [{ id: a }, { id: b, discovered_by: a, release: 3s }]",
            "",
            "workload.tasks[1].release: \"release\" is given with \"discovered_by\": a task becomes visible at its \
             discovery; expected one of both",
        ),
        (
            "tasks: [{ id: a, one_of: [b, c] }, { id: b }]",
            "",
            "workload.tasks[0].one_of[1]: task \"a\" names \"c\", which is not a task; expected the id of another task \
             that is free for it",
        ),
        (
            "tasks: [{ id: a, one_of: [c] }, { id: b, one_of: [c] }, { id: c }]",
            "",
            "workload.tasks[0].one_of[0]: \"c\" is in the \"one_of\" of several tasks; expected the id of another task \
             that is free for it",
        ),
        (
            "tasks: [{ id: a, discovered_by: b }, { id: b, discovered_by: a }]",
            "",
            "f.yaml:1: workload.tasks[0].discovered_by: dependency cycle: a -> b -> a",
        ),
        (
            "tasks: [{ id: a, found_late: [b] }, { id: b, found_late: [a] }]",
            "",
            "f.yaml:1: workload.tasks[0].found_late: dependency cycle: a -> b -> a",
        ),
        (
            "tasks: [{ id: a, one_of: [b], depends_on: [b] }, { id: b }]",
            "",
            "f.yaml:1: workload.tasks[0].depends_on: dependency cycle: a -> b -> a",
        ),
        (
            "tasks: [{ id: b }, { id: a, one_of: [b], depends_on: [c] }, { id: c, depends_on: [b] }]",
            "",
            "f.yaml:1: workload.tasks[1].one_of: dependency cycle: b -> a -> c -> b",
        ),
        ("tasks: [{ id: a, repeats: { probability: 0.5, most: 3 } }, { id: a#2 }]", "", "f.yaml:1: workload.tasks["),
        (
            "chain: { tasks: 3 }",
            "limits: { tasks: 9 }",
            "limits.tasks: \"tasks\" limits discoveries, but all tasks of \"workload\" are known from the start; expected \
             workload.discovery or tasks with discovered_by, or no limits.tasks",
        ),
        (
            "chain: { tasks: 100 }, discovery: { probability: 1, children: 9, depth: 9 }",
            "",
            "workload.discovery: about 43584805000 tasks would be discovered; expected at most 100000: a smaller \
             probability, depth or number of children",
        ),
        (
            "tasks: [{ id: a/1 }, { id: a }], discovery: { probability: 1 }",
            "",
            "workload.discovery: \"a/1\" could be the name of a discovered task; expected tasks without / in their names, \
             or no workload.discovery",
        ),
    ] {
        let found = refused(workload, more);
        assert!(found.contains(expected), "{workload}\n{found}\n{expected}");
    }
}
