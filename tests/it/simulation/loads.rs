//! Many requests at once, and work that is redrawn in place.

use brooks::internal::engine::Samplers;
use brooks::internal::experiment::Replications;
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::no_files;
use brooks::internal::simulation::simulate;
use serde_json::Value;

use crate::support::binary::brooks;

const FAN_OUT: &str = "workload:
  workflow:
    - { role: planner, time: 2s, input: 100, output: 10 }
    - { role: worker, time: 3s, input: 100, output: 10, per: item }
  items: 10
diagnosis: { runs: 0 }
";

fn answer(scenario: &str, command: &str) -> Value {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("s.yaml"), scenario).unwrap();
    brooks(&format!("{command} --format json")).within(&folder).run().json()
}

#[test]
fn requests_never_wait_for_each_other_without_a_limit() {
    // 4,500 workers run at once.
    let answer = answer(FAN_OUT, "sweep s.yaml -n 10 -r 1 --set workload.requests.count=450");
    assert_eq!(answer["rows"][0]["request_p95_s.mean"], 5.0);
}

#[test]
fn concurrency_limit_applies_per_request() {
    let load = "--set workload.requests.count=30 --set workload.requests.interarrival=1s";
    let row = answer(FAN_OUT, &format!("sweep s.yaml -n 4 -r 1 {load}"))["rows"][0].take();
    // Three rounds of workers, and the last request arrives after 29 s.
    assert_eq!(["request_p95_s.mean", "makespan_s.mean"].map(|key| row[key].as_f64()), [Some(11.0), Some(40.0)]);
}

#[test]
fn reused_simulator_gives_same_runs_as_fresh_simulator() {
    let stream = "workload: { stream: { tasks: 70, interarrival: \"exponential(mean=10s)\" } }\nteam: { agents: 3 }\n";
    let load = "workload:
  workflow: [{ role: a, time: \"exponential(mean=2s)\", input: 10, per: item }, { role: b, time: 1s }]
  items: 3
  requests: { count: 20, interarrival: \"exponential(mean=1s)\" }
team: { agents: 2 }
";
    let streams = ["self_claim", "dispatcher", "preassigned"].map(|name| format!("{stream}architecture: {name}\n"));
    for text in streams.iter().map(String::as_str).chain([load]) {
        let scenario = ScenarioFile::parse("s.yaml", text.as_bytes(), &no_files()).unwrap().scenario().unwrap();
        let together = Replications::run(&scenario, 0..5, &Samplers::default());
        let alone: Vec<f64> = (0..5).map(|replication| simulate(&scenario, replication).makespan.as_secs()).collect();
        assert_eq!(together.all("makespan_s"), alone, "{text}");
        assert!(alone.windows(2).all(|pair| (pair[0] - pair[1]).abs() > 0.0), "{text}");
    }
}

#[test]
fn optimal_command_adds_replications_only_near_the_deadline() {
    let scenario = "workload:
  workflow: [{ role: worker, time: \"uniform(9s..11s)\", input: 10, per: item }]
  items: 2
replications: 100
diagnosis: { runs: 0 }
";
    let runs = |deadline: &str| -> Vec<u64> {
        let answer = answer(scenario, &format!("optimal s.yaml -n 1,2 --deadline {deadline}"));
        answer["teams"].as_array().unwrap().iter().map(|team| team["simulated_runs"].as_u64().unwrap()).collect()
    };
    assert_eq!(runs("15s"), [100, 100]);
    // One slot misses this deadline in 4.5 % of the runs. The best team comes first.
    assert_eq!(runs("21.4s"), [100, 1000]);
}
