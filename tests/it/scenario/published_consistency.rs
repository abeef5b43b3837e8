//! Figures of queueing theory and of publications on concurrent agents.

use brooks::internal::engine::Dist;
use brooks::internal::record::{Ending, Entry, Log, Metrics, TaskEventKind};
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::no_files;
use brooks::internal::simulation::Simulator;
use brooks::internal::team::{Consistency, LockHeld, Locking, Profile, WhenLocked};
use brooks::internal::workload::TaskSpec;

use crate::scenario::published::Preset;
use crate::support::worlds::{self, ASYNC, Variant};

/// Metrics of a preset with some values changed.
fn preset(name: &str, settings: &[(&str, &str)], replications: u64) -> Vec<Metrics> {
    let path = format!("{}/scenarios/published/{name}.yaml", env!("CARGO_MANIFEST_DIR"));
    let text = std::fs::read(&path).expect("a preset");
    let settings: Vec<_> = settings.iter().map(|&(path, value)| (path.to_owned(), value.to_owned())).collect();
    let file = ScenarioFile::parse(name, &text, &no_files()).and_then(|file| file.with(&settings));
    let scenario = file.and_then(|file| file.scenario()).unwrap_or_else(|problems| panic!("{name}: {problems}"));
    worlds::replicate(&scenario, replications).collect()
}

fn mean_makespan(runs: &[Metrics]) -> f64 {
    assert!(runs.iter().all(|run| run.ending == Ending::Completed));
    runs.iter().map(|run| run.makespan.as_secs()).sum::<f64>() / runs.len() as f64
}

/// `CoAgent`, arXiv 2606.15376: repairs are faster than serial work, locks are as fast, and doing it again is slower.
#[test]
fn coagent_preset_reproduces_the_published_speedups() {
    let figures = [("advisory", 1.43, 0.1), ("lock", 1.05, 0.05), ("optimistic", 0.93, 0.07)];
    let found = figures.map(|(policy, figure, slack)| {
        let time = |agents| mean_makespan(&preset("coagent", &[("consistency", policy), ("agents", agents)], 4_000));
        let speedup = time("1") / time("2");
        assert!((speedup - figure).abs() <= slack + 1e-9, "{policy}: {speedup}, published {figure}");
        format!("{speedup:.2}")
    });
    Preset::read("coagent").assert_reached(&found.join(" / "));
}

/// Cursor: 20 agents with a common lock are as fast as two or three.
#[test]
fn cursor_shared_lock_limits_speedup() {
    let time = |agents| mean_makespan(&preset("cursor", &[("agents", agents)], 10));
    let speedup = time("1") / time("20");
    assert!((2.0..=3.0).contains(&speedup), "{speedup}");
    Preset::read("cursor").assert_reached(&format!("{speedup:.2}"));
}

/// `DPBench`, arXiv 2602.13255.
#[test]
fn dpbench_deadlock_rates_match_published_figures() {
    for (name, figure, slack) in [("dpbench-three", 0.95, 0.1), ("dpbench-five", 0.25, 0.2)] {
        let runs = preset(name, &[], 1_000);
        let share = runs.iter().filter(|run| run.ending == Ending::Stalled).count() as f64 / runs.len() as f64;
        assert!((share - figure).abs() <= slack, "{name}: {share}, published {figure}");
        Preset::read(name).assert_reached(&format!("{share:.2}"));
    }
}

/// `AgenticFlict`, arXiv 2604.03551.
#[test]
fn agentic_flict_conflict_rate_matches_published_figure() {
    let runs = preset("agentic-flict", &[], if worlds::is_slow() { 200 } else { 20 });
    let sum = |of: fn(&Metrics) -> u32| runs.iter().map(|run| f64::from(of(run))).sum::<f64>();
    let share = sum(|run| run.conflicts) / sum(|run| run.attempts);
    assert!((share - 0.2767).abs() <= 0.02, "{share}");
    if !worlds::is_slow() {
        Preset::read("agentic-flict").assert_reached(&format!("{:.1} %", 100.0 * share));
    }
}

/// Throughput of a closed network with one queue, by exact mean value analysis.
fn throughput(customers: u32, think: f64, service: f64) -> f64 {
    let mut queue = 0.0;
    let mut throughput = 0.0;
    for customers in 1..=customers {
        let response = service * (1.0 + queue);
        throughput = f64::from(customers) / (think + response);
        queue = throughput * response;
    }
    throughput
}

/// Agents alternate between work of their own and work under one lock, both exponential, with a share s of it under the
/// lock: a closed network.
#[test]
fn throughput_under_one_lock_matches_mean_value_analysis() {
    let (agents, cycles, runs) = if worlds::is_slow() { (4, 400, 100) } else { (4, 150, 12) };
    for share in [0.2, 0.4] {
        let mut specs = Vec::new();
        for cycle in 0..cycles {
            for (part, size, file) in [("own", 1.0 - share, None), ("lock", share, Some("shared"))] {
                for agent in 0..agents {
                    let before = if part == "lock" {
                        vec![format!("own-{cycle}-{agent}")]
                    } else if cycle > 0 {
                        vec![format!("lock-{}-{agent}", cycle - 1)]
                    } else {
                        Vec::new()
                    };
                    let writes = file.map(str::to_owned).into_iter().collect();
                    let spec = TaskSpec::new(format!("{part}-{cycle}-{agent}"), 100.0 * size);
                    specs.push(TaskSpec { writes, ..spec.after(before) });
                }
            }
        }
        // A task of the mean size takes half a cycle.
        let profile = Profile::with_latency("memoryless", Dist::Exponential { mean: 0.5 });
        let variant = Variant::called("preassigned round_robin");
        let mut world = worlds::scenario(&specs, agents, &profile, &variant, ASYNC);
        world.consistency = Consistency::Lock(Locking { held: LockHeld::Call, when_locked: WhenLocked::Wait });
        let mut simulator = Simulator::new(&world);
        let rates: Vec<f64> = (0..runs)
            .map(|replication| {
                let mut log = Log::default();
                simulator.run(&*world.architecture, replication, &mut log);
                let done = log.entries.iter().filter_map(|entry| match entry {
                    Entry::Task(event) if matches!(event.kind, TaskEventKind::Completed { .. }) => {
                        Some(event.at.as_secs())
                    }
                    _ => None,
                });
                let done: Vec<f64> = done.collect();
                // Without the start and the end, when some agents are done.
                let from = done[done.len() - 1] * 0.1;
                let to = done[done.len() - 1] * 0.8;
                done.iter().filter(|at| (from..to).contains(*at)).count() as f64 / 2.0 / (to - from)
            })
            .collect();
        let mean = rates.iter().sum::<f64>() / rates.len() as f64;
        let squares: f64 = rates.iter().map(|rate| (rate - mean) * (rate - mean)).sum();
        let error = (squares / (rates.len() as f64 - 1.0) / rates.len() as f64).sqrt();
        let expected = throughput(agents as u32, 1.0 - share, share);
        assert!(
            (mean - expected).abs() <= (3.0 * error).max(0.01 * expected),
            "share {share}: {mean} +- {error}, expected {expected}"
        );
        let perturbed = throughput(agents as u32, 1.0 - share, 1.05 * share);
        assert!(!worlds::is_slow() || (mean - perturbed).abs() > 3.0 * error, "a lock held 5 % longer is seen");
    }
}
