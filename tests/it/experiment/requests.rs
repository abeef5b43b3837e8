//! The figures of a request: pooled percentiles, exact means, the load on each resource, and the number of runs.

use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::{Ran, brooks};
use crate::support::json::number;
use crate::support::text::flat;

/// 4 % of the requests take 1,202 s and the others 2 s. A run of 20 requests often has a p95 of 1,202 s.
const RARE_WAIT: &str = r"
workload:
  workflow:
    - { role: answer, time: 2s, input: 900, output: 100 }
    - { role: approve, probability: 0.04, time: 20m }
  requests: { count: 20, interarrival: exponential(mean=1m) }
prices: { input: 3, output: 15 }
diagnosis: { runs: 0 }
";

/// An M/M/1 queue with a utilisation of 0.5, whose times are exponential with a mean of 2 s.
const QUEUE: &str = r"
workload:
  workflow: [{ role: answer, time: exponential(mean=1s), output: 1 }]
  requests: { count: 400, interarrival: exponential(mean=2s), slots: 1 }
diagnosis: { runs: 0 }
";

/// The same queue as a stream of tasks.
const STREAM: &str = r"
workload: { stream: { tasks: 400, interarrival: exponential(mean=2s) } }
team: { agents: 1, profile: { latency: exponential(mean=1s) } }
replications: 20
diagnosis: { runs: 0 }
";

/// Has every kind of entry.
const TREE: &str = r"
workload:
  items: 3
  speakers: 2
  workflow:
    - { role: plan, time: 1s, input: 300, output: 200 }
    - { role: fetch, per: item, time: 1s }
    - { role: merge, time: 2s, input: 100, output: 400, probability: 0.7 }
    - { role: speak, per: speaker, time: 1s, input: 100, output: 150 }
    - repeats: { probability: 0.5, most: 3 }
      parallel:
        - { role: search, time: 2s, returns: 700, probability: 0.5, items: 2 }
        - one_of:
            - { role: short, probability: 0.6, time: 1s, input: 200, output: 50 }
            - { role: sum, time: 3s, input: 200, output: 90, compacts: true, probability: 0.4, repeats: 2 }
    - { role: reply, time: 1s, input: 100, output: 100 }
prices: { input: 3, output: 15 }
roles: { sum: { time_factor: 2, prices: { input: 10 } } }
diagnosis: { runs: 0 }
";

fn ask(scenario: &str, line: &str) -> Ran {
    brooks(line).stdin(scenario.as_bytes()).run()
}

fn rows(scenario: &str, options: &str) -> Vec<Value> {
    let answer = ask(scenario, format!("sweep - --format json {options}").trim_end()).json();
    answer["rows"].as_array().expect("rows").clone()
}

/// Returns the low end, the value and the high end of a figure.
fn estimate(row: &Value, name: &str) -> [f64; 3] {
    ["ci95_low", "mean", "ci95_high"].map(|part| number(&row[format!("{name}.{part}")]))
}

fn assert_exact(row: &Value, name: &str, expected: f64) {
    let found = estimate(row, name);
    assert!(found.iter().all(|value| (value - expected).abs() < 1e-9 * expected), "{name}: {found:?}");
}

#[test]
fn percentiles_are_pooled_while_the_spread_describes_runs() {
    let row = &rows(RARE_WAIT, "-r 400")[0];
    assert_exact(row, "request_p95_s", 2.0);
    assert_exact(row, "request_p99_s", 1202.0);
    assert_eq!(row["request_p95_s.p90"], 1202.0);
}

#[test]
fn means_follow_from_the_probabilities() {
    let row = &rows(RARE_WAIT, "-r 2")[0];
    let expected = [("mean_s", 50.0), ("cost", 0.0042), ("calls", 1.0), ("tokens", 1000.0), ("success", 1.0)];
    for (name, value) in expected {
        assert_exact(row, &format!("request_{name}"), value);
    }
}

#[test]
#[ignore = "left to CI: a large sample"]
fn exact_means_agree_with_simulated_runs_under_every_history() {
    let pairs = [
        ("request_mean_s", "makespan_s"),
        ("request_cost", "cost"),
        ("request_calls", "llm_calls"),
        ("request_success", "all_right"),
    ];
    for row in rows(TREE, "-r 3000 --axis workload.history=previous,all,none") {
        for (exact, sampled) in pairs {
            let [low, mean, high] = estimate(&row, sampled);
            let [exact_low, value, exact_high] = estimate(&row, exact);
            assert!(exact_high <= exact_low, "{exact} is sampled");
            assert!((value - mean).abs() < high - low, "{exact}: {value} versus {low} to {high}");
        }
    }
}

#[test]
fn errors_make_the_figures_sampled() {
    let row = &rows(RARE_WAIT, "-r 100 --set api_errors.rate=0.5 --set retry.attempts=1")[0];
    let [low, _, high] = estimate(row, "request_success");
    assert!(low < 0.52 && 0.48 < high && high - low > 0.02 && high - low < 0.1, "{low} to {high}");
}

#[test]
fn an_error_rate_in_the_file_changes_the_default_profile() {
    let in_file = rows(&format!("{TREE}team: {{ profile: {{ error_rate: 0.1 }} }}"), "-r 50");
    assert_eq!(in_file, rows(TREE, "-r 50 --set team.profile.error_rate=0.1"));
}

#[test]
fn a_workflow_and_a_stream_match_the_theory_of_a_queue() {
    let theory = [("mean", 2.0), ("p50", 2.0 * 2_f64.ln()), ("p95", 2.0 * 20_f64.ln()), ("p99", 2.0 * 100_f64.ln())];
    for scenario in [QUEUE, STREAM] {
        let row = &rows(scenario, "")[0];
        for (name, expected) in theory {
            let [low, value, high] = estimate(row, &format!("request_{name}_s"));
            assert!((value - expected).abs() < high - low && high - low < 0.5 * expected, "{name}: {low} to {high}");
        }
        assert!((number(&row["utilisation"]) - 0.5).abs() < 1e-9, "{}", row["utilisation"]);
        assert!((number(&row["sustained_requests_per_minute"]) - 60.0).abs() < 1e-6);
    }
}

#[test]
#[ignore = "left to CI: a large sample"]
fn slow_intervals_of_a_percentile_in_a_queue_cover_the_truth() {
    let truth = 2.0 * 20_f64.ln();
    let covers = |seed: &u32| {
        let [low, _, high] = estimate(&rows(QUEUE, &format!("-r 5 --seed {seed}"))[0], "request_p95_s");
        (low..=high).contains(&truth)
    };
    // Fewer than 16 of 20 happens once in 400 times if the coverage is 95 %.
    assert!((1..=20).filter(covers).count() >= 16);
}

#[test]
fn overload_does_not_depend_on_the_seed() {
    for seed in 1..=3 {
        let options = format!("-r 2 --seed {seed} --set approve.slots=1 --axis requests.interarrival.mean=40s,50s");
        let rows = rows(RARE_WAIT, &options);
        for (row, utilisation) in rows.iter().zip([1.2, 0.96]) {
            assert!((number(&row["utilisation"]) - utilisation).abs() < 1e-9, "{}", row["utilisation"]);
            assert_eq!(row["overloaded"], utilisation > 1.0);
        }
    }
}

#[test]
fn the_rarest_step_sets_the_runs_and_is_named_if_they_are_too_few() {
    // 200 draws at 4 % take 5,000 requests, in runs of 20.
    assert_eq!(rows(RARE_WAIT, "")[0]["runs"], 250);
    assert!(!ask(RARE_WAIT, "sweep -").done().contains("rough"));

    let screen = flat(&ask(RARE_WAIT, "sweep - -r 5").done());
    assert!(screen.contains("the step approve") && screen.contains("--reps 250"), "{screen}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn streams_and_workflows_share_a_table_without_times_of_overloaded_points() {
    for (scenario, axis) in [(QUEUE, "requests.interarrival.mean"), (STREAM, "interarrival.mean")] {
        let screen = ask(scenario, &format!("sweep - --axis {axis}=2s,0.8s")).done();
        let lines: Vec<String> = screen.lines().map(flat).collect();
        assert!(lines.iter().any(|line| line.ends_with("a minute mean p50 p95 p99 utilisation")), "{screen}");
        assert!(lines.iter().any(|line| line.trim() == "0.8s 75 overloaded ! 125 %"), "{screen}");
        assert!(flat(&screen).contains("can serve at most 60"), "{screen}");
    }
}

#[test]
fn streams_and_workflows_share_their_headline_and_the_warning_of_an_overload() {
    for (scenario, noun) in [(QUEUE, "request"), (STREAM, "task")] {
        let options = "-r 4 --set diagnosis.runs=0";
        let mean =
            ask(scenario, &format!("sweep - {options} --format json")).json()["rows"][0]["request_mean_s.mean"].take();
        let screen = flat(&ask(scenario, &format!("sweep - {options}")).done());
        let mean = mean.as_f64().expect("a time");
        assert!(screen.contains(&format!(": a mean response time of {mean:.1} s (p95: ")), "{screen}");

        let screen = flat(&ask(&scenario.replace("mean=2s", "mean=0.8s"), &format!("sweep - {options}")).done());
        let capacity = format!("at most 60 {noun}s a minute, but the load is 75, or 125 %");
        assert!(screen.starts_with("Overload: ") && screen.contains(&capacity), "{screen}");
        assert!(!screen.contains("p95"), "{screen}");
    }
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn files_and_compare_have_the_figures_of_json() {
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join("queue.yaml"), QUEUE).expect("a file");
    let run = |line: &str| brooks(line).within(&folder).run();
    let swept = run("sweep queue.yaml -o out --format json").json();
    let row = &swept["rows"][0];
    let compared = run("compare queue.yaml ./queue.yaml --format json").json()["rows"][0].take();
    assert_eq!(run("report out --format json").json()["verdict"][0], swept["advice"][0]["text"]);

    let points = std::fs::read_to_string(folder.path().join("out/points.csv")).expect("the table");
    let [names, cells]: [Vec<&str>; 2] =
        [0, 1].map(|line| points.lines().nth(line).expect("a line").split(',').collect());
    let cell = |name: &str| cells[names.iter().position(|column| *column == name).expect(name)].parse::<f64>().ok();
    for name in ["request_mean_s", "request_p50_s", "request_p95_s", "request_p99_s", "request_success"] {
        let expected = estimate(row, name);
        let in_points = ["_low", "", "_high"].map(|suffix| cell(&format!("{name}{suffix}")).expect("a number"));
        for found in [in_points, estimate(&compared, name)] {
            assert!(found.iter().zip(expected).all(|(a, b)| (a - b).abs() < 1e-9), "{name}: {found:?} {expected:?}");
        }
    }
    assert_eq!([cell("utilisation"), cell("overloaded")], [Some(0.5), Some(0.0)]);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn assertions_bound_the_figures_of_all_requests() {
    let cases = [
        (RARE_WAIT, "request_p99: { at_most: 30s }", 1),
        (RARE_WAIT, "request_p50: { at_most: 3s }", 0),
        (RARE_WAIT, "request_mean: { at_most: 50s }", 0),
        (RARE_WAIT, "request_cost: { at_most: 0.004 }", 1),
        (RARE_WAIT, "request_tokens: { at_most: 1000 }", 0),
        (TREE, "request_success: { at_least: 0.9 }", 1),
        (STREAM, "request_p95: { at_most: 4s }", 1),
        (&QUEUE.replace("mean=2s", "mean=0.9s"), "request_p95: { at_most: 1h }", 1),
    ];
    for (scenario, assertion, code) in cases {
        let folder = TempDir::new().expect("a folder");
        std::fs::write(folder.path().join("job.yaml"), format!("{scenario}assert: [{{ {assertion} }}]"))
            .expect("a file");
        brooks("check job.yaml").within(&folder).run().exits(code);
    }
}

#[test]
fn a_limit_that_only_a_longer_run_reaches_is_not_called_idle() {
    let scenario = format!("{QUEUE}rate_limits: [{{ requests_per_minute: 25 }}]");
    let ran = ask(&scenario, "sweep - -r 2 --set requests.count=10");

    assert!(ran.stdout.starts_with("Overload: the rate limit"), "{}", ran.stdout);
    assert!(!ran.stderr.contains("the same without it"), "{}", ran.stderr);
}

#[test]
fn a_point_that_shares_the_graph_of_its_file_has_the_runs_of_its_own_file() {
    let swept = rows(QUEUE, "-r 3 --axis requests.slots=1,2");
    let alone = rows(&QUEUE.replace("slots: 1", "slots: 2"), "-r 3");
    assert_eq!(swept[1]["request_mean_s.mean"], alone[0]["request_mean_s.mean"]);
    assert!(number(&swept[1]["request_mean_s.mean"]) < number(&swept[0]["request_mean_s.mean"]));
}

#[test]
fn an_overload_names_the_slots_that_keep_up() {
    // Two workers would be busy all the time.
    let screen = ask(&QUEUE.replace("mean=2s", "mean=0.5s"), "sweep - -r 2").done();
    assert!(flat(&screen).contains("needs at least 3 workers: --set workload.requests.slots=3."), "{screen}");
}
