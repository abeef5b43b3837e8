//! What the commands say about handwritten designs: advice on slots, and `compare` with several files.

use tempfile::TempDir;

use crate::support::binary::{Ran, brooks};
use crate::support::json::{doubt, number, text_of};
use crate::support::text::flat;

const POOL: &str = r#"
workload:
  workflow: [{ role: answer, time: "exponential(mean=10s)", output: 5 }, { role: approve, time: 1s }]
  requests: { count: 400, interarrival: exponential(mean=2s) }
replications: 3
diagnosis: { runs: 0 }
"#;

const SHORT: &str = r#"
workload:
  workflow: [{ role: write, time: "exponential(mean=20s)", input: 1000 }]
prices: { input: 1, output: 1 }
"#;

const CHECKED: &str = r#"
workload:
  workflow:
    - { role: check, time: 2s, input: 500, repeats: { probability: 0.5, most: 1 } }
    - { role: write, time: "exponential(mean=20s)", input: 1000 }
prices: { input: 1, output: 1 }
"#;

const CASCADE: &str = r"
workload:
  workflow: [{ role: small, time: 1s, input: 1060 }, { role: large, probability: 0.3, time: 4s }]
prices: { input: 10, output: 10 }
";

const LARGE: &str = r"
workload:
  workflow: [{ role: large, time: 4s, input: 1140 }]
prices: { input: 10, output: 10 }
";

fn run(line: &str) -> Ran {
    let folder = TempDir::new().unwrap();
    let files = [("pool", POOL), ("short", SHORT), ("checked", CHECKED), ("cascade", CASCADE), ("large", LARGE)];
    for (name, text) in files {
        std::fs::write(folder.path().join(format!("{name}.yaml")), text).unwrap();
    }
    brooks(line).within(&folder).run()
}

#[test]
fn sweeping_slot_counts_advises_a_pool_size_and_marks_overloaded_ones() {
    let answer = run("sweep pool.yaml --axis requests.slots=4,6,12,24 --format json").json();
    let slots = &answer["slots"];
    assert_eq!(slots["advice"][0]["advised_row"], 2);
    assert_eq!(slots["advice"][0]["is_enough"], true);

    let loads = slots["loads"].as_array().unwrap();
    assert_eq!(loads.iter().map(|load| load["overloaded"] == true).collect::<Vec<_>>(), [true, false, false, false]);
    assert!((number(&loads[2]["utilisation"]) - 5.5 / 12.0).abs() < 0.03, "{slots}");
}

#[test]
fn sweeping_slot_counts_says_when_even_the_best_count_is_too_small() {
    let answer = run("sweep pool.yaml --set approve.time=3.8s --axis approve.slots=1,2 --format json").json();
    assert_eq!(answer["slots"]["advice"][0]["advised_row"], 1);
    assert_eq!(answer["slots"]["advice"][0]["is_enough"], false);
}

#[test]
fn single_point_sweep_prints_overload_warning_first() {
    let line = "sweep pool.yaml --set approve.time=3s --set approve.slots=1";
    let answer = run(&format!("{line} --format json")).json();
    let overload = text_of(doubt(&answer, "overloaded_slots"));
    assert!(overload.contains("1 slot for approve") && overload.contains("20 requests"), "{overload}");

    let screen = flat(&run(line).done());
    assert!(screen.starts_with(overload) && screen.starts_with("Overload"), "{screen}");
    assert!(!run("sweep pool.yaml --set approve.slots=1").done().contains("Overload"));
}

#[test]
fn sweeping_slot_counts_marks_full_utilisation_as_overload_for_every_seed() {
    // A request holds a worker for 12 s, and one arrives every 2 s.
    for seed in 1..=4 {
        let line = format!("sweep pool.yaml --set approve.time=2s --axis requests.slots=6,7 -r 2 --seed {seed}");
        let answer = run(&format!("{line} --format json")).json();
        let loads = &answer["slots"]["loads"];
        assert_eq!([&loads[0]["overloaded"], &loads[1]["overloaded"]], [true, false], "{loads}");
    }
}

#[test]
fn compare_warns_of_each_kind_of_overload() {
    let screen = |setting: &str| run(&format!("compare pool.yaml ./pool.yaml -r 2 --set {setting}")).done();
    for setting in ["requests.slots=2", "servers[0].slots=2", "rate_limits[0].requests_per_minute=10"] {
        assert!(screen(setting).starts_with("pool.yaml is overloaded: it gets 30 requests a minute"), "{setting}");
    }
    assert!(!screen("requests.slots=8").contains("overloaded"));
}

#[test]
fn compare_command_reports_that_the_cheaper_design_has_a_higher_p95() {
    let screen = run("compare cascade.yaml large.yaml").done();
    assert!(screen.contains("cascade is cheaper: $0.011 on average, 7 % less than large."), "{screen}");
    assert!(screen.contains("cascade has a higher p95: 5.0 s, versus 4.0 s for large."), "{screen}");
}

#[test]
#[ignore = "left to CI: a large sample"]
fn sweep_with_random_paths_warns_of_imprecise_means() {
    // The mean of steps that overlap is sampled, while that of a chain is exact. Here most of the work is in the small
    // steps, so the exact work says little about the time.
    let overlapping = "workload: { workflow: [{ parallel: [\
        { role: small, items: 30, probability: 0.5, time: 1s, input: 1060 }, \
        { role: large, probability: 0.3, time: 4s }] }] }";
    let sweep = |runs: u32| brooks(&format!("sweep - -n 31 -r {runs}")).stdin(overlapping.as_bytes()).run().done();

    assert!(sweep(100).contains("With 100 runs, a mean time of"));
    assert!(!sweep(4000).contains("may be"));
    assert!(!run("sweep cascade.yaml -r 100").done().contains("may be"));
}

#[test]
fn optimal_command_finds_that_the_slots_of_a_tool_limit_the_request_rate() {
    let answer = run("optimal pool.yaml --objective load --deadline 1h --set approve.slots=1 --format json").json();
    assert_eq!(answer["capacity"]["limit"], "tool approve");
    assert!((number(&answer["capacity"]["requests_per_minute"]) - 60.0).abs() < 1.0);
}

#[test]
#[ignore = "left to CI: a large sample"]
fn compare_command_gives_a_step_the_same_random_draws_wherever_it_is_placed() {
    let answer = run("compare short.yaml checked.yaml --format json").json();
    let checked = &answer["rows"][1];
    assert!((number(&checked["time_difference_s.mean"]) - 2.0).abs() < 1e-6, "{checked}");
    assert!(number(&checked["time_difference_s.half_width"]) < 1e-6, "{checked}");
    assert!((number(&checked["success"]) - 0.5).abs() < 0.1, "{checked}");
    assert_eq!([&answer["fastest"], &answer["cheapest"]], ["short", "short"]);

    let alone = run("sweep short.yaml --format json").json();
    for (in_sweep, in_compare) in [("request_mean_s.mean", "time_s.mean"), ("request_p95_s.mean", "request_p95_s.mean")]
    {
        assert!((number(&alone["rows"][0][in_sweep]) - number(&answer["rows"][0][in_compare])).abs() < 1e-6);
    }
}

#[test]
fn compare_names_no_winner_among_equal_designs() {
    let answer = run("compare short.yaml ./short.yaml checked.yaml --format json").json();
    assert!(answer["fastest"].is_null(), "{answer}");
    run("compare short.yaml checked.yaml -a solo").fails(2, "--architectures applies to one scenario");
}

#[test]
fn compare_shows_measured_figures_for_recording() {
    let answer = brooks("compare traces/support.steps.jsonl.zst pipeline -r 4 --format json").run().json();
    let recorded = &answer["rows"][0];
    assert_eq!([&recorded["basis"], &answer["rows"][1]["basis"]], ["recorded", "simulated"]);
    assert!((number(&recorded["success"]) - 38.0 / 40.0).abs() < 1e-9, "{recorded}");
    assert!((number(&recorded["time_s.mean"]) - 13.1).abs() < 0.1, "{recorded}");
}

#[test]
fn settings_without_effect_get_a_note() {
    let notes = |settings: &str| run(&format!("sweep short.yaml -r 2 {settings}")).exits(0).stderr;
    // A sweep searches the concurrency, but a single run has none.
    assert!(!notes("--set write.items=3").contains("team.agents: not set"));
    assert!(run("run short.yaml --set write.items=3").exits(0).stderr.contains("team.agents: not set"));
    assert!(!notes("--set write.items=3 -n 1").contains("team.agents"));
    assert!(notes("--set write.repeats=3 --axis write.max_rounds=2,5").contains("already ends after 3 rounds"));
}

#[test]
fn explain_command_has_entries_for_common_workflow_patterns() {
    for term in ["supervisor", "swarm", "handoff", "router", "batch", "compaction", "human approval"] {
        assert!(brooks(&["explain", term]).run().done().contains("workflow"), "{term}");
    }
}
