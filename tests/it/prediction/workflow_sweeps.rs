//! Sweeps of workflows: recorded and listed ones, changes to them, load, and doubt.

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::binary::{Ran, brooks};
use crate::support::json::{doubt, text_of};
use crate::support::text::flat;

/// A role, and the start and end of its call in seconds.
type Call = (&'static str, f64, f64);

/// A plan, four items on two slots, and a summary. Each call follows 0.1 s of program time.
const MAP_REDUCE: [Call; 6] = [
    ("planner", 0.1, 1.0),
    ("worker", 1.1, 3.0),
    ("worker", 1.1, 4.0),
    ("worker", 3.1, 5.0),
    ("worker", 4.1, 6.0),
    ("writer", 6.1, 7.0),
];

/// Returns one request as a line of OTLP. Every call costs $0.0045 at the list prices of its model.
fn request(trace: u32, calls: &[Call], has_failed: bool) -> String {
    let span = |id: u32, parent: u32, (start, end): (f64, f64), attributes: Value| {
        let time = |seconds: f64| {
            ((1_800_000_000 + 100 * u64::from(trace)) * 1_000_000_000 + (seconds * 1e9) as u64).to_string()
        };
        let attributes = attributes.as_object().into_iter().flatten().map(|(key, value)| {
            json!({ "key": key, "value": { if value.is_string() { "stringValue" } else { "intValue" }: value } })
        });
        let id_of = |id: u32| if id == 0 { String::new() } else { format!("{trace:08x}{id:08x}") };
        json!({
            "traceId": format!("{trace:032x}"), "spanId": id_of(id), "parentSpanId": id_of(parent), "name": "span",
            "startTimeUnixNano": time(start), "endTimeUnixNano": time(end), "attributes": attributes.collect::<Value>(),
            "status": { "code": if has_failed && parent == 0 { 2 } else { 1 } },
        })
    };
    let mut spans = vec![span(1, 0, (0.0, calls.iter().map(|call| call.2).fold(0.0, f64::max)), json!({}))];
    for (id, &(role, start, end)) in (2..).step_by(2).zip(calls) {
        let agent = json!({ "gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": role });
        let call = json!({
            "gen_ai.operation.name": "chat", "gen_ai.request.model": "claude-sonnet-4-5",
            "gen_ai.usage.input_tokens": 1000, "gen_ai.usage.output_tokens": 100,
        });
        spans.extend([span(id, 1, (start, end), agent), span(id + 1, id, (start, end), call)]);
    }
    json!({ "resourceSpans": [{ "scopeSpans": [{ "spans": spans }] }] }).to_string() + "\n"
}

fn recording(lines: &str) -> TempDir {
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join("t.jsonl"), lines).expect("writable");
    folder
}

fn run(folder: &TempDir, line: &str) -> Ran {
    brooks(line).within(folder).run()
}

/// Sweeps a scenario whose workflow has these steps.
fn listed(steps: &str, workload: &str, rest: &str) -> Value {
    let scenario = format!("workload: {{ workflow: [{steps}], {workload} }}\n{rest}");
    brooks("sweep - --format json").stdin(scenario.as_bytes()).run().json()
}

#[track_caller]
fn assert_means(sweep: &Value, metric: &str, expected: &[f64]) {
    let rows = sweep["rows"].as_array().expect("rows");
    let found: Vec<f64> = rows.iter().map(|row| row[format!("{metric}.mean")].as_f64().expect("a mean")).collect();
    let is_near = |(found, expected): (&f64, &f64)| (found - expected).abs() <= 1e-4 * expected;
    assert!(found.len() == expected.len() && found.iter().zip(expected).all(is_near), "{metric}: {found:?}");
}

#[test]
fn concurrency_changes_the_time_but_not_the_calls_or_the_cost() {
    let folder = recording(&request(1, &MAP_REDUCE, false));
    let sweep = run(&folder, "sweep t.jsonl --format json").json();
    assert_means(&sweep, "makespan_s", &[11.0, 7.0, 5.0]);
    assert_means(&sweep, "llm_calls", &[6.0; 3]);
    assert_means(&sweep, "cost", &[0.027; 3]);
    assert_eq!((&sweep["unreliable"], &sweep["rows"][2]["order_unknown"]), (&json!(false), &json!(false)));
    let text = run(&folder, "sweep t.jsonl").done();
    assert!(text.starts_with("Use a concurrency of 4: 5.0 s versus 7.0 s as recorded, at the same cost"), "{text}");
    assert!(!text.contains("board") && !text.contains("worktree"), "{text}");
}

#[test]
fn role_settings_affect_only_that_role() {
    let folder = recording(&request(1, &MAP_REDUCE, false));
    let sweep = run(&folder, "sweep t.jsonl -n 4 --axis roles.worker.time_factor=0,2 --format json").json();
    assert_means(&sweep, "makespan_s", &[2.1, 7.9]);
    let sweep = run(&folder, "sweep t.jsonl -n 4 --axis roles.worker.prices.input=0,1 --format json").json();
    // The price of the worker's output stays.
    assert_means(&sweep, "cost", &[0.015, 0.019]);
    run(&folder, "sweep t.jsonl --set roles.wroker.time_factor=2").fails(2, "one of planner, worker, writer");
    run(&folder, "sweep t.jsonl --set workload.speakers=3").fails(2, "no group chat");
    run(&folder, "sweep hello --set roles.worker.time_factor=2").fails(2, "only to a workflow");
}

#[test]
fn sweep_reports_time_range_for_sequential_recording() {
    let calls = [("a", 0.0, 1.0), ("worker", 1.0, 3.0), ("worker", 3.0, 5.0), ("b", 5.0, 6.0)];
    let folder = recording(&request(1, &calls, false));
    let rows = &run(&folder, "sweep t.jsonl -n 1,4 --format json").json()["rows"];
    assert_eq!((&rows[0]["order_unknown"], &rows[1]["order_unknown"]), (&json!(false), &json!(true)));
    assert_eq!(
        ["independent", "mean", "as_recorded"].map(|part| rows[1][format!("makespan_s.{part}")].as_f64()),
        [2.0, 4.0, 6.0].map(Some)
    );
    assert!(run(&folder, "sweep t.jsonl").done().contains("two slots"));
}

#[test]
fn sweep_gives_a_time_range_when_the_recorded_program_may_not_keep_up_with_more_items() {
    let folder = recording(&request(1, &MAP_REDUCE, false));
    let rows = &run(&folder, "sweep t.jsonl -n 2,40 --set workload.items=40 -r 4 --format json").json()["rows"];
    assert_eq!([&rows[0]["order_unknown"], &rows[1]["order_unknown"]], [false, true]);
    let [mean, high] = ["mean", "as_recorded"].map(|part| rows[1][format!("makespan_s.{part}")].as_f64().expect(part));
    // The gap of 0.1 s before a call counts twice for each of 36 added calls, at 20 times the recorded concurrency.
    assert!((high - mean - 2.0 * 0.1 * 36.0 * 0.95).abs() < 1e-3, "{mean} {high}");
    let text = run(&folder, "sweep t.jsonl -n 40 --set workload.items=40 -r 4").done();
    assert!(text.contains("whether the program keeps up"), "{text}");
    // The same program with calls of minutes leaves no doubt.
    let slow = "sweep t.jsonl -n 40 --set workload.items=40 --set roles.worker.time_factor=60 -r 4 --format json";
    assert_eq!(run(&folder, slow).json()["rows"][0]["order_unknown"], false);
}

#[test]
fn sweep_does_not_advise_a_concurrency_that_is_slower_than_the_recorded_one() {
    let calls = [("worker", 0.0, 1.0), ("worker", 0.0, 1.0), ("writer", 1.0, 20.0)];
    let text = run(&recording(&request(1, &calls, false)), "sweep t.jsonl").done();
    assert!(text.starts_with("Use a concurrency of 2, the recorded one: 20.0 s"), "{text}");
    let scenario =
        b"workload: { workflow: [{ role: a, per: item, time: 1s, output: 1 }, { role: b, time: 18s }], items: 2 }";
    let text = brooks("sweep - -n 1,2").stdin(scenario).run().done();
    assert!(text.starts_with("Use a concurrency of 1") && text.contains("2 would save only another 5 %"), "{text}");
}

#[test]
fn mostly_failing_requests_are_reported_before_the_advice() {
    let folder = recording(&request(1, &MAP_REDUCE, false));
    let text = run(&folder, "sweep t.jsonl --set api_errors.rate=0.3 --set retry.attempts=1 -r 50").done();
    assert!(text.lines().next().is_some_and(|line| line.contains("of the requests fail")), "{text}");
}

#[test]
fn other_commands_agree_with_workflow_sweep() {
    let folder = recording(&request(1, &MAP_REDUCE, false));
    let answer = |line: &str| run(&folder, line).done().split("seed 1").next().expect("an answer").to_owned();
    let sweep = answer("sweep t.jsonl -o swept");
    for line in ["compare t.jsonl", "optimal t.jsonl", "report swept"] {
        assert_eq!(answer(line), sweep, "{line}");
    }
    std::fs::write(folder.path().join("named.yaml"), "workload: { workflow: t.jsonl }").expect("writable");
    assert_eq!(answer("sweep named.yaml -n 1,4 -o named"), answer("report named"));
    let one_run = answer("run t.jsonl -n 4");
    let (opening, from_lanes) = one_run.split_once("One simulated run:").expect("lanes");
    let after_lanes = &from_lanes[from_lanes.find("Recorded:").expect("the recording")..];
    assert_eq!([opening, after_lanes].concat(), answer("sweep t.jsonl -n 4"));
    assert_eq!(run(&folder, "run t.jsonl --format json").json()["metrics"]["llm_calls"], 6);
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn merged_shards_match_unsharded_sweep() {
    let folder = recording(&request(1, &MAP_REDUCE, false));
    let answer = |line: &str| run(&folder, line).done().split("seed 1").next().expect("an answer").to_owned();
    let sweep = answer("sweep t.jsonl");
    for line in ["sweep t.jsonl --shard 1/2 -o a", "sweep t.jsonl --shard 2/2 -o b"] {
        run(&folder, line).done();
    }
    let by_shard = "merge a/shard-0001-of-0002 b/shard-0002-of-0002 -o other";
    for line in ["merge a b -o merged", "report merged", by_shard, "merge a b -o a"] {
        assert_eq!(answer(line), sweep, "{line}");
    }
    let json = |line: &str| run(&folder, &format!("{line} --format json")).json();
    assert_eq!(json("merge a b -o merged")["rows"], json("sweep t.jsonl")["rows"]);
}

#[test]
fn optimal_command_chooses_a_concurrency_within_the_limits() {
    let folder = recording(&request(1, &MAP_REDUCE, false));
    // One slot takes 11 s, two take 7 s, and four take 5 s.
    let text = run(&folder, "optimal t.jsonl --deadline 8s --objective cost -r 100").done();
    // Two and four cost the same, so the faster is advised.
    assert!(text.starts_with("Use a concurrency of 4: 5.0"), "{text}");
    assert!(text.contains("within a deadline of 8.0") && !text.contains("agents"), "{text}");
    let text = run(&folder, "optimal t.jsonl --budget 1usd").done();
    assert!(text.starts_with("Use a concurrency of 4") && text.contains("within a budget of $1.00 per run"), "{text}");
}

#[test]
fn optimal_command_suggests_higher_concurrencies_when_none_meets_the_deadline() {
    let scenario = "workload: { items: 12, workflow: [{ role: map, time: 10s, output: 100, per: item }] }";
    let ask = |options: &str, code| {
        brooks(&format!("optimal - {options}")).stdin(scenario.as_bytes()).run().exits(code).stdout
    };
    // Six to eleven slots take 20 s, and twelve take 10 s.
    assert!(ask("--deadline 15s", 1).contains("try -n 8,12."));
    assert!(ask("--deadline 15s -n 8,12", 0).starts_with("Use a concurrency of 12: 10.0 s"));
    assert!(!ask("--deadline 5s -n 8,12", 1).contains("try -n"));
}

#[test]
fn optimal_command_warns_when_it_is_unknown_whether_calls_can_overlap() {
    let calls = [("worker", 0.0, 2.0), ("worker", 2.0, 4.0), ("worker", 4.0, 6.0), ("worker", 6.0, 8.0)];
    let folder = recording(&request(1, &calls, false));
    let answer = run(&folder, "optimal t.jsonl -n 1,4 --budget 1usd --format json").json();
    let unknown_order = text_of(doubt(&answer, "unknown_order"));
    let said = |options: &str, code| {
        let ended = run(&folder, &format!("optimal t.jsonl -n 1,4 {options}")).exits(code);
        (flat(&ended.stdout).contains(unknown_order), flat(&ended.stderr).contains(unknown_order))
    };
    assert_eq!(said("--budget 1usd", 0), (true, false));
    assert_eq!(said("--budget 1usd --format json", 0), (true, false));
    assert_eq!(said("--budget 1usd --format csv", 0), (false, true));
    assert_eq!(said("--deadline 1s", 1), (true, false));
}

#[test]
fn workflow_sweep_counts_successful_and_failed_recorded_runs() {
    let short = [("planner", 0.0, 3.0)];
    let lines = [request(1, &MAP_REDUCE, false), request(2, &short, false), request(3, &short, true)];
    let folder = recording(&lines.concat());
    let sweep = run(&folder, "sweep t.jsonl -n 2 --format json").json();
    assert_means(&sweep, "makespan_s", &[5.0]);
    assert_eq!((&sweep["recorded"]["runs"], &sweep["recorded"]["failed_runs"]), (&json!(2), &json!(1)));
}

#[test]
fn replay_and_saved_scenario_match_direct_sweep() {
    let folder = recording(&request(1, &MAP_REDUCE, false));
    let direct = run(&folder, "sweep t.jsonl -n 1,4 --format json").json();
    run(&folder, "replay t.jsonl -n 1,4 --save saved.yaml").done();
    for line in ["replay t.jsonl -n 1,4 --format json", "sweep saved.yaml --format json"] {
        let other = run(&folder, line).json();
        assert_eq!((&other["rows"], &other["advice"]), (&direct["rows"], &direct["advice"]), "{line}");
    }
}

#[test]
fn check_command_fails_when_a_new_recording_is_slower() {
    let folder = recording(&request(1, &MAP_REDUCE, false));
    run(&folder, "baseline record t.jsonl").done();
    run(&folder, "check t.jsonl").done();
    let slower = MAP_REDUCE.map(|(role, start, end)| (role, 2.0 * start, 2.0 * end));
    std::fs::write(folder.path().join("t.jsonl"), request(1, &slower, false)).expect("writable");
    run(&folder, "check t.jsonl").exits(1);
}

#[test]
fn input_of_a_workflow_step_includes_the_outputs_of_earlier_steps() {
    let steps = "{ role: a, time: 1s, input: 10, output: 5 }, { role: t, per: item, time: 1s }, \
                 { role: b, per: item, time: 2s, input: 10, output: 7 }, { role: c, time: 1s, input: 10, output: 1 }";
    let sweep = listed(steps, "items: 4", "sweep: { agents: [1, 2, 4] }");
    assert_means(&sweep, "makespan_s", &[14.0, 8.0, 5.0]);
    assert_means(&sweep, "llm_calls", &[6.0; 3]);
    assert_means(&sweep, "input_tokens", &[10.0 + 4.0 * 15.0 + 38.0; 3]);
    let chat =
        listed("{ role: s, per: speaker, time: 1s, input: 10, output: 5 }", "speakers: 3", "team: { agents: 3 }");
    assert_means(&chat, "makespan_s", &[3.0]);
    assert_means(&chat, "input_tokens", &[45.0]);
}

#[test]
fn gustafson_check_reports_constant_time_as_items_grow() {
    let sweep = listed("{ role: a, per: item, time: 2s, output: 1 }", "items: 2", "sweep: { workload.items: [2, 8] }");
    assert_eq!(sweep["gustafson"], json!({ "items": [2, 8], "time_s": [2.0, 2.0] }));
}

#[test]
fn concurrency_limit_applies_per_request() {
    let workload = "items: 70, requests: { count: 5, interarrival: 1s }";
    let rest = "prices: { output: 1000 }\nreplications: 2\nsweep: { agents: [1, 7, 100] }";
    let sweep = listed("{ role: a, per: item, time: 1s, output: 10 }", workload, rest);
    assert_means(&sweep, "request_p50_s", &[70.0, 10.0, 1.0]);
    assert_means(&sweep, "request_p95_s", &[70.0, 10.0, 1.0]);
    assert_means(&sweep, "request_cost", &[0.7; 3]);
    assert_eq!(sweep["rows"][1]["agents"], 7);
}

#[test]
fn requests_over_a_rate_limit_wait_or_fail() {
    let steps = "{ role: a, time: 1s, output: 1 }, { role: t, time: 1s }, { role: b, time: 1s, output: 1 }";
    let load = |limit: &str| {
        let rest =
            format!("rate_limits: [{{ requests_per_minute: 6, {limit} }}]\nretry: {{ attempts: 1 }}\nreplications: 2");
        listed(steps, "requests: { count: 2, interarrival: 4s }", &rest)
    };
    // The four calls pass at 0, 10, 20 and 30 s.
    let waiting = load("burst: 1, when_limited: wait");
    assert_means(&waiting, "request_p50_s", &[11.0]);
    assert_means(&waiting, "request_p95_s", &[27.0]);
    assert_eq!(waiting["rows"][0]["sustained_requests_per_minute"], 3.0);
    let refused = load("burst: 2");
    assert_means(&refused, "failed_requests", &[1.0]);
    assert_means(&refused, "output_tokens", &[2.0]);
}

#[test]
fn single_request_that_runs_out_of_retries_does_not_complete() {
    let rest = "api_errors: { rate: 0.5 }\nretry: { attempts: 2 }\nreplications: 2000";
    let sweep = listed("{ role: a, time: 1s, output: 1 }", "", rest);
    let failed = sweep["rows"][0]["failed_share"].as_f64().expect("a share");
    assert!((failed - 0.25).abs() < 0.03, "{failed}");
}

#[test]
fn sweep_and_replay_agree_on_recorded_session() {
    let session = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/annex/session");
    let [sweep, replay] =
        ["sweep", "replay"].map(|name| brooks(&[name, session, "-n", "1,2", "--format", "json"]).run().json());
    for key in ["rows", "advice", "answer", "unreliable"] {
        assert_eq!(sweep[key], replay[key], "{key}");
    }
}

#[test]
fn sweep_withholds_advice_for_unreproduced_recording() {
    // The time at the test runner is not part of the extracted work.
    let scenario = b"workload: { amdahl: { tasks: 4, parallel_fraction: 1 } }\n\
        team: { agents: 2, profile: { latency: 8s } }\nresources: { tests: { service: 30s } }";
    let folder = TempDir::new().expect("a folder");
    brooks("run - --trace-out t.steps.jsonl").within(&folder).stdin(scenario).run().done();
    let text = run(&folder, "sweep t.steps.jsonl -n 1,2").done();
    assert!(text.starts_with("No advice") && text.contains("team of 2, as recorded"), "{text}");
    let sweep = run(&folder, "replay t.steps.jsonl -n 1,2 --format json").json();
    assert_eq!([&sweep["unreliable"], &sweep["rows"][0]["unreliable"], &sweep["advice"][0]["unreliable"]], [true; 3]);
}

#[test]
fn workflow_sweep_reports_overload_first() {
    let scenario =
        b"workload: { workflow: [{ role: a, time: 1s, output: 1 }], requests: { count: 9, interarrival: 1s } }\n\
        rate_limits: [{ requests_per_minute: 30, burst: 1, when_limited: wait }]\nreplications: 2";
    let text = brooks("sweep -").stdin(scenario).run().done();
    assert!(text.starts_with("Overload: the rate limit can serve at most 30 requests a minute"), "{text}");
}
