//! Published figures of teams that exchange results: calls, messages and turns, an orchestrator, work stealing.

use std::collections::BTreeSet;

use brooks::internal::engine::{Dist, Time};
use brooks::internal::experiment::Sweep;
use brooks::internal::record::{Log, Metrics, Stats};
use brooks::internal::scenario::library::no_files;
use brooks::internal::scenario::{Node, ScenarioFile};
use brooks::internal::simulation::{Scenario, Simulator};
use brooks::internal::team::{AgentId, Profile};
use brooks::internal::workload::{TaskId, TaskSpec};

use crate::oracles::error_propagation::{last_is_right, share_right};
use crate::oracles::order_statistics::{expected_max, expected_quorum};
use crate::scenario::published::Preset;
use crate::simulation::quality;
use crate::support::numbers::mean;
use crate::support::worlds::{self, ASYNC, Variant};

/// Team whose members iterate in rounds: the complexity table of arXiv 2512.08296.
#[derive(Clone, Copy)]
struct Exchange {
    members: usize,
    iterations: usize,
    rounds: usize,
    /// True if a lead combines the results of each round; else that happens once, at the end.
    has_lead: bool,
    /// Exchanges among peers, at most one a round, and the results of others that each is about.
    peers: usize,
    heard: usize,
}

impl Exchange {
    fn tasks(self) -> Vec<TaskSpec> {
        let task = |id: String, skill: String, after: &[String]| {
            let spec = TaskSpec::new(id, 100.0).after(after.iter().cloned());
            TaskSpec { skill: Some(skill), ..spec }
        };
        let member = |number: usize| format!("member-{number}");
        let mut tasks = Vec::new();
        let mut before = Vec::new();
        for round in 1..=self.rounds {
            let mut results: Vec<String> = Vec::new();
            for number in 1..=self.members {
                let mut after: Vec<String> = before.clone();
                for iteration in 1..=self.iterations {
                    let id = format!("step-{round}-{number}-{iteration}");
                    tasks.push(task(id.clone(), member(number), &after));
                    after = vec![id];
                }
                results.extend(after);
            }
            if !self.has_lead {
                before = results;
                continue;
            }
            tasks.push(task(format!("lead-{round}"), "lead".to_owned(), &results));
            before = vec![format!("lead-{round}")];
            if round <= self.peers {
                let heard: Vec<String> =
                    (0..self.heard).map(|other| results[(round + other) % self.members].clone()).collect();
                tasks.push(task(format!("peer-{round}"), member((round - 1) % self.members + 1), &heard));
                before.push(format!("peer-{round}"));
            }
        }
        if !self.has_lead {
            tasks.push(task("lead".to_owned(), "lead".to_owned(), &before));
        }
        tasks
    }

    fn scenario(self) -> Scenario {
        let profile = Profile::with_latency("steady", Dist::Constant(10.0));
        let variant = Variant::called("preassigned");
        let mut world = worlds::scenario(&self.tasks(), self.members + 1, &profile, &variant, ASYNC);
        for (place, agent) in world.team.iter_mut().enumerate() {
            agent.skills =
                vec![if place == self.members { "lead".to_owned() } else { format!("member-{}", place + 1) }];
        }
        world
    }

    /// Calls, messages, and calls in sequence, by the table.
    fn expected(self) -> [usize; 3] {
        let Exchange { members: n, iterations: k, rounds: r, peers: p, heard: m, has_lead } = self;
        if has_lead { [r * n * k + r + p, r * n + p * m, r * (k + 1)] } else { [r * n * k + 1, r * n, r * k + 1] }
    }
}

/// Calls, messages, and calls in sequence of a run. A message is the result of a member that others read: all together in a
/// round, or one peer in an exchange.
fn counted(scenario: &Scenario) -> [usize; 3] {
    let mut log = Log::default();
    let mut stats = Stats::default();
    Simulator::new(scenario).run(&*scenario.architecture, 0, &mut (&mut log, &mut stats));
    let graph = &scenario.graph;
    let mut agent_of = vec![AgentId::new(0); graph.len()];
    let work: Vec<(AgentId, TaskId)> = log.steps().filter_map(|step| Some((step.agent, step.task?))).collect();
    for &(agent, task) in &work {
        agent_of[task.index()] = agent;
    }
    let mut messages = BTreeSet::new();
    for &(agent, task) in &work {
        let reader = &graph[task].id;
        for &on in &graph[task].depends_on {
            if agent_of[on.index()] != agent && graph[on].id.starts_with("step-") {
                messages.insert((on, if reader.starts_with("peer-") { reader.as_str() } else { "all" }));
            }
        }
    }
    let metrics = stats.metrics();
    [metrics.llm_calls as usize, messages.len(), (metrics.makespan.as_secs() / 10.0).round() as usize]
}

/// The counts are exact; the measured turns are within 15 %.
#[test]
fn kim_presets_match_published_call_counts() {
    let team = Exchange { members: 3, iterations: 3, rounds: 1, has_lead: false, peers: 0, heard: 0 };
    for (name, expected, turns) in [
        ("kim-single", [7, 0, 7], 7.2),
        ("kim-independent", team.expected(), 11.4),
        ("kim-decentralized", Exchange { rounds: 3, ..team }.expected(), 26.1),
        ("kim-centralized", Exchange { rounds: 3, has_lead: true, ..team }.expected(), 27.7),
        ("kim-hybrid", Exchange { rounds: 4, has_lead: true, peers: 4, heard: 2, ..team }.expected(), 44.3),
    ] {
        let preset = Preset::read(name);
        let [calls, messages, depth] = counted(&preset.scenario());
        assert_eq!([calls, messages, depth], expected, "{name}");
        assert!((calls as f64 / turns - 1.0).abs() < 0.15, "{name}: {calls} calls, {turns} turns were measured");
        preset.assert_reached(&format!("{calls} calls, {messages} messages, {depth} calls in sequence."));
    }
}

/// With d = r and p > 0 the order of the calls is a theorem.
#[test]
fn call_count_rises_with_richer_communication() {
    for (members, iterations, rounds) in [(2, 1, 2), (3, 3, 3), (3, 3, 5), (4, 2, 3)] {
        let alone = Exchange { members, iterations, rounds: 1, has_lead: false, peers: 0, heard: 0 };
        let debate = Exchange { rounds, ..alone };
        let led = Exchange { has_lead: true, ..debate };
        let hybrid = Exchange { peers: rounds - 1, heard: members - 1, ..led };
        let calls = [alone, debate, led, hybrid].map(|team| {
            let counted = counted(&team.scenario());
            assert_eq!(counted, team.expected(), "{members} members, {iterations} iterations, {rounds} rounds");
            counted[0]
        });
        assert!(calls.is_sorted_by(|less, more| less < more), "{calls:?}");
    }
}

/// Exponent and factor of a power of n + .5, by least squares of the logarithms.
fn power(turns: &[(f64, f64)]) -> (f64, f64) {
    let logs: Vec<(f64, f64)> = turns.iter().map(|(n, turns)| ((n + 0.5).ln(), turns.ln())).collect();
    let count = logs.len() as f64;
    let x = logs.iter().map(|it| it.0).sum::<f64>() / count;
    let y = logs.iter().map(|it| it.1).sum::<f64>() / count;
    let slope = logs.iter().map(|it| (it.0 - x) * (it.1 - y)).sum::<f64>()
        / logs.iter().map(|it| (it.0 - x) * (it.0 - x)).sum::<f64>();
    (slope, (y - slope * x).exp())
}

/// Answers to each peer grow with the square of the team. A debate of fixed rounds, which the simulator runs, is linear.
#[test]
fn replying_to_each_peer_makes_calls_grow_superlinearly() {
    let pairs: Vec<(f64, f64)> = (1..=8).map(f64::from).map(|n| (n, n * (5.5 + 1.17 * (n - 1.0)))).collect();
    let (exponent, factor) = power(&pairs);
    assert!((exponent - 1.724).abs() < 0.1 && (factor - 2.72).abs() < 0.1, "{factor} (n + .5)^{exponent}");
    let debate = |agents: usize| {
        let specs: Vec<TaskSpec> = (0..6 * agents).map(|task| TaskSpec::new(format!("task-{task}"), 100.0)).collect();
        let profile = Profile::with_latency("steady", Dist::Constant(10.0));
        let world = worlds::scenario(&specs, agents, &profile, &Variant::called("debate 3 agents"), ASYNC);
        (agents as f64, f64::from(worlds::metrics(&world, 0).llm_calls))
    };
    let (exponent, _) = power(&(2..=8).map(debate).collect::<Vec<_>>());
    assert!(exponent < 1.3, "{exponent}");
}

#[test]
fn gascity_hand_over_share_matches_published_range() {
    let preset = Preset::read("gascity");
    let runs: Vec<Metrics> = worlds::replicate(&preset.scenario(), 200).collect();
    let share = |run: &Metrics| run.budget.coordination.as_secs() / run.makespan.as_secs();
    let minutes = mean(&runs, |run| run.makespan.as_secs() / 60.0);
    assert!((minutes / 215.3 - 1.0).abs() < 0.02, "{minutes} min");
    assert!(runs.iter().all(|run| (0.08..=0.21).contains(&share(run))));
    let handing = 100.0 * mean(&runs, share);
    let items = 100.0 * 123.4 / minutes;
    preset.assert_reached(&format!(
        "{minutes:.1} min, {items:.0} % of them in the items and {handing:.1} % in hand-overs."
    ));
}

/// Seconds from the mean end of the agents to the last one, and the makespan.
fn straggler_gap(scenario: &Scenario) -> (f64, f64) {
    let mut log = Log::default();
    Simulator::new(scenario).run(&*scenario.architecture, 0, &mut log);
    let mut ends = vec![Time::ZERO; log.agents()];
    for step in log.steps() {
        let end = &mut ends[step.agent.index()];
        *end = step.end.max(*end);
    }
    let last = ends.iter().map(|end| end.as_secs()).fold(0.0, f64::max);
    (last - ends.iter().map(|end| end.as_secs()).sum::<f64>() / ends.len() as f64, last)
}

#[test]
fn work_stealing_repairs_unbalanced_assignment() {
    let preset = Preset::read("work-stealing");
    let of = |architecture: &str| {
        let settings = [("architecture".to_owned(), format!("{{ {architecture}: {{ deal: round_robin }} }}"))];
        let file = preset.file().with(&settings).unwrap_or_else(|problems| panic!("{problems}"));
        straggler_gap(&file.scenario().unwrap_or_else(|problems| panic!("{problems}")))
    };
    let [(dealt, slow), (stolen, fast)] = ["preassigned", "work_stealing"].map(of);
    assert!(stolen < dealt && fast < slow, "{dealt} {stolen}, {slow} {fast}");
    preset.assert_reached(&format!(
        "gap {stolen:.0} s with stealing and {dealt:.0} s without; time {fast:.0} s and {slow:.0} s."
    ));
}

/// A team of five of which one task in five is free gains little, and pays for all its members.
#[test]
fn teams_on_serial_work_multiply_tokens_far_more_than_speed() {
    let settings = [("sweep.agents".to_owned(), "[5]".to_owned())];
    let file = ScenarioFile::open("paper", &no_files()).and_then(|file| file.with(&settings));
    let file = file.unwrap_or_else(|problems| panic!("{problems}"));
    let result = Sweep::new(&file, 100).run(&|_| {}).unwrap_or_else(|problems| panic!("{problems}"));
    for row in result.rows.iter().filter(|row| row.axes.iter().any(|value| value == "0.2")) {
        let tokens = row.token_multiplier.expect("a baseline");
        let gain = row.speedup.expect("a baseline").estimate;
        let least = if row.architecture.starts_with("self_claim") { 2.5 } else { 1.5 };
        assert!(tokens > least * gain, "{}: {tokens} times the tokens for {gain} times the speed", row.architecture);
    }
}

/// Quality at each value of the only axis, with its standard error.
fn qualities(file: &ScenarioFile, runs: u64) -> Vec<(f64, f64)> {
    let axis = &file.axes()[0];
    let at = |value: &Node| file.at(&[(&axis.path, value)]).unwrap_or_else(|problems| panic!("{problems}"));
    axis.values.iter().map(|value| quality::mean(&at(value), runs, |run| run.quality)).collect()
}

#[test]
fn faulty_members_harm_linear_teams_most() {
    let preset = Preset::read("faulty-members");
    let found = qualities(&preset.file(), 1_000);
    for pair in found.windows(2) {
        assert!(pair[1].0 - pair[0].0 > 3.0 * (pair[0].1 + pair[1].1), "{found:?}");
    }
    let lost = |place: usize| format!("{:.2}", 1.0 - found[place].0);
    preset.assert_reached(&format!("{} hierarchical, {} flat, {} linear.", lost(2), lost(1), lost(0)));
}

#[test]
fn debate_quality_converges_to_fixed_point() {
    let preset = Preset::read("debate");
    let wrong = 0.1;
    let right = 0.3;
    let found = quality::mean(&preset.scenario(), 400, |run| run.quality);
    quality::assert_is("a debate", found, share_right(wrong, 1.0 - right / (1.0 - wrong), 200));
    assert!((last_is_right(wrong, 1.0 - right / (1.0 - wrong), 200) - right / (right + wrong)).abs() < 1e-9);
    preset.assert_reached(&format!("{:.2}", found.0));
}

/// The simulator waits for a quorum as long as these closed forms say (`quorum_wait_time_matches_order_statistic`).
#[test]
fn quorum_speedup_grows_with_latency_spread_and_team_size() {
    let gain = |sigma: f64, n: u32| {
        let times = Dist::Lognormal { mu: 0.0, sigma };
        expected_max(&times, n) / expected_quorum(&times, n / 2 + 1, n)
    };
    let by_spread = [0.25, 0.5, 1.0, 1.5].map(|sigma| gain(sigma, 5));
    let by_size = [3, 5, 9, 21].map(|n| gain(0.5, n));
    assert!(by_spread.is_sorted_by(|a, b| a < b) && by_size.is_sorted_by(|a, b| a < b), "{by_spread:?} {by_size:?}");
}

/// Sums over the three workloads of the paper, with profiles that were learned from its recorded runs.
#[test]
fn learned_profiles_reproduce_paper_orderings() {
    for profile in ["claude-sonnet-4.6", "gpt-5.2", "gemini-3-flash"] {
        let settings = [("team.profile", profile), ("sweep.agents", "[3]")];
        let settings = settings.map(|(path, value)| (path.to_owned(), value.to_owned()));
        let file = ScenarioFile::open("paper", &no_files()).and_then(|file| file.with(&settings));
        let file = file.unwrap_or_else(|problems| panic!("{problems}"));
        let result = Sweep::new(&file, 100).run(&|_| {}).unwrap_or_else(|problems| panic!("{problems}"));
        let assigned = || result.rows.iter().filter(|row| row.architecture == "preassigned");
        let tokens: f64 = assigned().filter_map(|row| row.token_multiplier).sum();
        let speedup: f64 = assigned().filter_map(|row| row.speedup).map(|speedup| speedup.estimate).sum();
        assert!(tokens > speedup, "{profile}: {tokens} times the tokens for {speedup} times the speed");
        let total = |architecture: &str, metric: &str| -> f64 {
            let rows = result.rows.iter().filter(|row| row.architecture.starts_with(architecture));
            rows.map(|row| row.metric(metric).expect("runs that completed").mean).sum()
        };
        for metric in [
            "makespan_s",
            "concurrent_writes",
            "rewrites_cross_agent",
            "deliveries",
            "llm_calls",
            "temporal_violations",
            "failed_tests",
        ] {
            let assigned = total("preassigned", metric);
            let claimed = total("self_claim", metric);
            assert!(assigned < claimed, "{profile}: {metric} is {assigned} assigned and {claimed} claimed");
        }
        for metric in ["straggler_gap_s", "barrier_waste"] {
            let assigned = total("preassigned", metric);
            let claimed = total("self_claim", metric);
            assert!(assigned > claimed, "{profile}: {metric} is {assigned} assigned and {claimed} claimed");
        }
    }
}
