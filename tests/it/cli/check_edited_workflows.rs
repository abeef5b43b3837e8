//! `check` and `compare` on edits of a handwritten workflow.

use brooks::internal::experiment::baseline::file;
use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::{Ran, run_outside_ci};
use crate::support::json::{assert_near, number};
use crate::support::text::flat;

const FAST: &str = r#"{ role: faq, probability: 0.7, time: "exponential(mean=2s)", input: 500 }"#;
const SLOW: &str = r#"{ role: expert, probability: 0.3, time: "exponential(mean=60s)", input: 5000 }"#;
const LOOP: &str =
    r#"{ repeats: { probability: 0.5, most: 9 }, steps: [{ role: edit, time: "exponential(mean=3s)", input: 9 }] }"#;
const ANSWER: &str = "{ role: answer, time: 10s, input: 1000 }";
const LOG: &str = "{ role: log, time: 5ms }";

fn scenario(steps: &[&str], more: &str) -> String {
    let steps = steps.join(", ");
    format!(
        "name: job\nprices: {{ input: 1, output: 1 }}\ndiagnosis: {{ runs: 0 }}\nworkload:\n  history: none\n  workflow: [{steps}]\n{more}"
    )
}

fn router(routes: [&str; 2]) -> String {
    format!("{{ one_of: [{}] }}", routes.join(", "))
}

struct Job(TempDir);

impl Job {
    fn recorded(text: &str) -> Job {
        let job = Job(TempDir::new().unwrap());
        job.write("job.yaml", text);
        job.write("before.yaml", &text.replace("name: job", "name: before"));
        job.run("baseline record job.yaml -r 20").exits(0);
        job
    }

    fn write(&self, name: &str, text: &str) {
        std::fs::write(self.0.path().join(name), text).unwrap();
    }

    fn run(&self, line: &str) -> Ran {
        run_outside_ci(&self.0, line)
    }

    fn check(&self, text: &str, code: i32) -> Value {
        self.write("job.yaml", text);
        self.run("check job.yaml --format json").json_with_code(code)
    }

    /// Removes the stored workflow from the baseline, which leaves what brooks 0.8.0 recorded.
    fn forget_workflow(&self) {
        let bytes = std::fs::read(self.0.path().join("baselines/job.json")).unwrap();
        let mut stored = file::read("job.json", &bytes, "").unwrap();
        assert!(stored.details.workflow.take().is_some());
        self.write("baselines/job.json", &file::write(&stored));
    }
}

fn metric<'a>(answer: &'a Value, name: &str) -> &'a Value {
    answer["points"][0]["metrics"].as_array().unwrap().iter().find(|metric| metric["metric"] == name).unwrap()
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn inserting_a_step_and_reordering_routes_keep_all_other_draws() {
    // Errors and their retries make every figure sampled.
    let errors = "api_errors: { rate: 0.2 }\nretry: { attempts: 9 }\n";
    let job = Job::recorded(&scenario(&[&router([FAST, SLOW]), LOOP], errors));
    let answer = job.check(&scenario(&[LOG, LOOP, &router([SLOW, FAST])], errors), 0);

    assert_eq!(answer["points"][0]["verdict"], "equivalent");
    let time = metric(&answer, "makespan_s");
    assert!((number(&time["now"]) - number(&time["recorded"]) - 0.005).abs() < 1e-6, "{time}");
    assert_eq!(answer["scenarios"][0]["edits"], serde_json::json!(["workload.workflow: step log added"]));

    let compared = job.run("compare before.yaml job.yaml -r 50 --format json").json();
    assert!(number(&compared["rows"][1]["time_difference_s.half_width"]) < 1e-6, "{compared}");
}

#[test]
fn a_new_step_that_no_recorded_run_takes_fails_by_its_exact_effect() {
    let job = Job::recorded(&scenario(&[ANSWER], ""));
    let edited = scenario(&[ANSWER, "{ role: approve, probability: 0.0001, time: 50000s }"], "");
    let answer = job.check(&edited, 1);
    assert_near(&metric(&answer, "makespan_s")["difference_percent"], 50.0, 1e-6);

    let review = job.run("baseline review").done();
    assert!(review.contains("worse") && !review.contains("identical"), "{review}");
}

#[test]
fn a_wider_spread_fails_by_its_p95_without_a_load() {
    let job = Job::recorded(&scenario(&[ANSWER], ""));
    let answer = job.check(&scenario(&[&ANSWER.replace("10s", "\"exponential(mean=10s)\"")], ""), 1);
    assert_eq!(metric(&answer, "makespan_s")["verdict"], "equivalent");
    // The p95 of an exponential distribution is ln 20 times its mean.
    let p95 = metric(&answer, "request_p95_s");
    assert!((number(&p95["now"]) - 29.96).abs() < 2.5 && p95["verdict"] == "worse", "{p95}");
}

#[test]
fn an_edited_step_with_too_few_draws_is_named_and_does_not_pass() {
    let load = "  requests: { count: 10, interarrival: 20s, slots: 1 }\n";
    let job = Job::recorded(&scenario(&[ANSWER], load));
    job.write("job.yaml", &scenario(&[ANSWER, "{ role: approve, probability: 0.000001, time: 5000000s }"], load));
    let text = flat(&job.run("check job.yaml --max-reps 50").exits(4).stdout);
    assert!(text.contains("unlikely to take the step approve"), "{text}");
}

#[test]
fn an_edit_that_overloads_a_rate_limit_fails_although_its_burst_hides_that() {
    let load = "  requests: { count: 10, interarrival: 2s }\nrate_limits: [{ requests_per_minute: 40 }]\n";
    let job = Job::recorded(&scenario(&[ANSWER], load));
    job.write("job.yaml", &scenario(&[ANSWER], &load.replace("40", "25")));
    let text = flat(&job.run("check job.yaml").exits(1).stdout);
    assert!(text.contains("now overloaded: utilisation 75 % -> 120 %"), "{text}");
    assert!(!text.contains("request_p95_s"), "{text}");
}

#[test]
fn an_edit_under_load_is_judged_and_named_by_its_requests() {
    let load = "  requests: { count: 10, interarrival: 20s }\n";
    let job = Job::recorded(&scenario(&[ANSWER], load));
    let answer = job.check(&scenario(&[&ANSWER.replace("10s", "12s")], load), 1);

    let metrics = answer["points"][0]["metrics"].as_array().unwrap();
    assert!(metrics.iter().all(|metric| metric["metric"] != "makespan_s"), "{answer}");
    assert_near(&metric(&answer, "request_mean_s")["difference_percent"], 20.0, 1e-6);
    for text in [job.run("check job.yaml").exits(1).stdout, job.run("baseline review").done()] {
        assert!(text.contains("+20.0 %") && !text.contains("1 agent"), "{text}");
    }
}

#[test]
fn the_csv_of_compare_has_no_time_of_an_overloaded_design() {
    let load = "  requests: { count: 10, interarrival: 20s, slots: 1 }\n";
    let job = Job::recorded(&scenario(&[ANSWER], load));
    job.write("job.yaml", &scenario(&[ANSWER], &load.replace("20s", "5s")));

    let csv = job.run("compare before.yaml job.yaml -r 2 --format csv").done();
    let lines: Vec<Vec<&str>> = csv.lines().map(|line| line.split(',').collect()).collect();
    let column = |name: &str| {
        let index = lines[0].iter().position(|title| *title == name).unwrap();
        [lines[1][index], lines[2][index]]
    };
    for name in ["time_s.mean", "p95_s", "request_mean_s.mean", "request_p99_s.mean"] {
        assert_eq!(column(name), ["10", ""], "{name}");
    }
    assert_eq!(column("time_difference_s.mean"), ["0", ""]);
    assert_eq!(column("request_calls.mean"), ["1", "1"]);
    assert_eq!(column("overloaded"), ["0", "1"]);
}

#[test]
fn compare_between_settings_gives_an_overloaded_setting_no_time() {
    let job = Job::recorded(&scenario(&[ANSWER], "  requests: { count: 10, interarrival: 6s, slots: 2 }\n"));
    let text = job.run("compare job.yaml --between workload.requests.slots=1,workload.requests.slots=2 -r 2").done();
    let row = text.lines().find(|line| line.starts_with("  1 ")).unwrap();
    assert!(row.contains("overloaded") && text.starts_with("Use 2 workers"), "{text}");

    let text = job.run("compare job.yaml --between requests.interarrival=2s,requests.interarrival=6s -r 2").done();
    let row = text.lines().find(|line| line.starts_with("  ") && line.contains("=2s ")).unwrap();
    assert!(row.contains("overloaded") && !text.contains("slower by"), "{text}");
}

#[test]
fn only_an_unchanged_workflow_is_identical() {
    let rare = "{ role: note, probability: 0.0001, time: 60s }";
    let job = Job::recorded(&scenario(&[ANSWER, rare], ""));
    let reworded = scenario(&["{ input: 1000, role: answer, time: 10s }", &rare.replace("60s", "1m")], "");
    assert_eq!(job.check(&reworded, 0)["points"][0]["verdict"], "identical");
    let edited = scenario(&[ANSWER, &rare.replace("60s", "61s")], "");
    assert_eq!(job.check(&edited, 0)["points"][0]["verdict"], "equivalent");
}

#[test]
fn a_baseline_without_its_workflow_is_restored_from_its_values() {
    let routes = router([FAST, SLOW]);
    let job = Job::recorded(&scenario(&[ANSWER, LOG, &routes], ""));
    job.forget_workflow();

    let answer = job.check(&scenario(&[&routes, ANSWER], ""), 0);
    assert_eq!(answer["scenarios"][0]["edits"], serde_json::json!(["workload.workflow: step log removed"]));
    assert_eq!(metric(&answer, "request_p95_s")["verdict"], "equivalent");
}

#[test]
fn an_edit_that_the_recorded_runs_miss_is_inconclusive_if_the_recorded_version_is_lost() {
    let long = "{ role: wait, probability: 0.0001, time: \"lognormal(mean=1.000000000000000000000000000000000000000000s, cv=0.5)\" }";
    let job = Job::recorded(&scenario(&[ANSWER, long], ""));
    // Only the fingerprint of so long a value is stored.
    job.forget_workflow();
    job.write("job.yaml", &scenario(&[ANSWER, "{ role: wait, probability: 0.0001, time: 50000s }"], ""));
    let text = flat(&job.run("check job.yaml").exits(4).stdout);
    assert!(text.contains("the step wait") && text.contains("Record again"), "{text}");
}

#[test]
fn compare_does_not_rank_a_design_that_mostly_fails() {
    let job = Job::recorded(&scenario(&[ANSWER], ""));
    let failing = "api_errors: { rate: 0.8 }\nretry: { attempts: 1 }\n";
    job.write("job.yaml", &scenario(&[&ANSWER.replace("10s", "1s")], failing));

    let text = flat(&job.run("compare before.yaml job.yaml -r 200").done());
    assert!(text.starts_with("job succeeds in only"), "{text}");
    assert!(!text.contains("job is faster") && text.contains("leave out"), "{text}");
    assert_eq!(job.run("compare before.yaml job.yaml -r 200 --format json").json()["fastest"], Value::Null);
}
