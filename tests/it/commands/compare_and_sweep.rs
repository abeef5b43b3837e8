//! On the same runs, `compare` has the figures, ties, advice and warnings of `sweep`.

use serde_json::{Value, json};

use crate::support::binary::{Ran, brooks};
use crate::support::files::project;

/// Both architectures need two rounds of equal tasks.
const EQUAL_TASKS: &str = "
workload: { amdahl: { tasks: 8, parallel_fraction: 1 } }
team: { agents: 4, profile: { latency: 10s } }
replications: 10
diagnosis: { runs: 0 }
";

/// A request holds a worker for 10 s and costs $0.003. One arrives every 4 s, so 2.5 workers are busy.
const POOL: &str = "
workload:
  workflow: [{ role: answer, time: 10s, input: 1000, output: 0 }]
  requests: { count: 20, interarrival: 4s, slots: 5 }
prices: { input: 3, output: 15 }
replications: 2
diagnosis: { runs: 0 }
";

/// An M/M/3 queue at 90 % load, whose steady response time is 100 s. Thirty tasks come nowhere near it.
const SHORT_STREAM: &str = "
workload: { stream: { tasks: 30, interarrival: exponential(mean=10s) }, size: 300 tokens }
team: { agents: 3, profile: { latency: exponential(mean=27s) } }
prices: { input: 3, output: 15 }
sweep: { agents: [3], architecture: [self_claim] }
replications: 10
";

fn ask(scenario: &str, line: &str) -> Ran {
    brooks(line).stdin(scenario.as_bytes()).run()
}

#[test]
fn compare_reports_the_ties_of_a_sweep() {
    let [swept, compared] = ["sweep", "compare"].map(|command| {
        let line = format!("{command} - -n 4 -a self_claim,preassigned --format json");
        ask(EQUAL_TASKS, &line).json()["answer"].take()
    });
    assert_eq!(swept["advised"][0]["tied_rows"].as_array().map(Vec::len), Some(1), "{swept}");
    assert_eq!(compared["advised"], swept["advised"]);
    assert_eq!(compared["headline"], swept["headline"]);
}

#[test]
fn compare_calls_no_team_slower_that_its_headline_calls_a_tie() {
    // Two rounds take 20 s, 20.2 s and 22 s. Only the second is within 2 % of the first.
    let folder = project(&[("a.yaml", "latency: 10s"), ("b.yaml", "latency: 10.1s"), ("c.yaml", "latency: 11s")]);
    let line = "compare --tasks 8 -n 4 -v --between profile=a.yaml,profile=b.yaml,profile=c.yaml";
    let screen = brooks(line).within(&folder).run().done();
    assert!(screen.contains("it ties with profile=b.yaml.\n"), "{screen}");
    assert!(screen.contains("it is not clearly faster than profile=b.yaml\n"), "{screen}");
}

#[test]
fn compare_advises_the_workers_that_a_sweep_advises() {
    let compare = "compare - --between requests.slots=2,requests.slots=8,requests.slots=3";
    let without_footer = |line: &str| ask(POOL, line).done().split("seed 1").next().unwrap().to_owned();
    let screen = without_footer(compare);
    assert!(screen.starts_with("Use 3 workers") && screen.contains("$0.003"), "{screen}");
    assert_eq!(screen, without_footer("sweep - -n 1 --axis workload.requests.slots=2,8,3"));

    let answer = ask(POOL, &format!("{compare} --format json")).json()["answer"].take();
    assert_eq!(answer["advised"][0]["architecture"], "requests.slots=3");
    assert_eq!(answer["overloaded"], json!([{ "row": 2, "load": 1.25 }]));
}

#[test]
fn compare_gives_the_figures_of_one_request_for_any_setting_under_load() {
    let line = "compare - --between roles.answer.time_factor=1,roles.answer.time_factor=0.5";
    let screen = ask(POOL, line).done();
    assert!(screen.starts_with("Use roles.answer.time_factor=0.5: a mean response time of 5.0 s"), "{screen}");

    let row = screen.lines().find(|line| line.starts_with("  ") && line.contains("time_factor=1 ")).unwrap();
    assert!(["10.0 s", " 50 %"].iter().all(|figure| row.contains(figure)), "{screen}");
    assert!(screen.contains("$0.003") && !screen.contains("waiting") && !screen.contains("$0.06"), "{screen}");
}

#[test]
fn compare_gives_the_exact_mean_of_a_request_without_load() {
    let chain = "
workload: { workflow: [{ role: plan, time: 2s }, { role: answer, time: exponential(mean=20s), output: 100 }] }
replications: 20
diagnosis: { runs: 0 }
";
    let screen = ask(chain, "compare - --between roles.answer.time_factor=1,roles.answer.time_factor=0.5").done();
    assert!(screen.starts_with("Use roles.answer.time_factor=0.5: 12.0 s"), "{screen}");
    assert!(screen.lines().any(|row| row.contains(" 22.0 s") && row.contains(" 10 s [")), "{screen}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_compare_gives_the_cost_of_one_task_and_warns_of_a_short_stream() {
    let swept = ask(SHORT_STREAM, "sweep - --format json").json();
    let warning = swept["answer"]["stream_warning"].as_str().expect("a warning");
    let headline = swept["answer"]["headline"][0].as_str().unwrap();
    let cost = headline.split(' ').find(|word| word.starts_with('$')).unwrap();

    let screen = ask(SHORT_STREAM, "compare - -a self_claim").done();
    assert!(screen.replace('\n', " ").contains(warning), "{screen}");
    assert!(screen.lines().any(|line| line.starts_with("  ") && line.contains(cost)), "{cost}: {screen}");

    let between = ask(SHORT_STREAM, "compare - --between error_rate=0,error_rate=0.01 --format json").json();
    assert_ne!(between["answer"]["stream_warning"], Value::Null);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_formats_for_programs_have_the_warning_of_a_short_stream() {
    for command in ["sweep", "compare", "optimal", "run"] {
        let stderr = ask(SHORT_STREAM, &format!("{command} - -a self_claim --format csv")).exits(0).stderr;
        assert_eq!(stderr.matches("warning: These times are for 30 tasks").count(), 1, "{command}: {stderr}");
    }
    assert!(ask(SHORT_STREAM, "optimal - --format json").json()["stream_warning"].is_string());
}
