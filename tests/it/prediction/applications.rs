//! Recordings of many requests: percentiles, the ranked list of changes, rate limits by model, and capacity.

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::binary::{Ran, brooks};
use crate::support::json::{assert_near, assert_shows, doubt, text_of};
use crate::support::text::flat;

/// A role, its model and the seconds of its call. A step without a model is a tool.
type Step = (&'static str, &'static str, u32);

const LARGE: &str = "gpt-4.1-2025-04-14";
const SMALL: &str = "gpt-4.1-mini";
const ROUTER: Step = ("router", SMALL, 1);
const WRITER: Step = ("writer", LARGE, 4);
const CRITIC: Step = ("critic", LARGE, 1);
/// 4 s.
const SHORT: [Step; 3] = [ROUTER, ("lookup", "", 2), ("answer", SMALL, 1)];
/// 16 s.
const LONG: [Step; 7] = [ROUTER, WRITER, CRITIC, WRITER, CRITIC, WRITER, CRITIC];

/// Returns the spans of a request whose steps run in sequence. A call reads 1,000 tokens and writes 100 a second.
fn request(trace: u32, steps: &[Step], status: &str) -> String {
    let span = |id: u32, parent: Option<u32>, name: &str, [start, end]: [u32; 2], attributes: Value| {
        let id_of = |id: u32| format!("0x{trace:08x}{id:08x}");
        let time = |second: u32| format!("2026-01-01T00:{trace:02}:{second:02}.000000Z");
        let span = json!({
            "name": name, "context": { "trace_id": format!("0x{trace:032x}"), "span_id": id_of(id) },
            "parent_id": parent.map(id_of), "start_time": time(start), "end_time": time(end),
            "status": { "status_code": if parent.is_none() { status } else { "OK" } }, "attributes": attributes,
        });
        format!("{span}\n")
    };
    let kind = |kind: &str| json!({ "openinference.span.kind": kind });
    let mut lines = String::new();
    let mut now = 0;
    for (id, &(role, model, seconds)) in (2..).step_by(2).zip(steps) {
        let during = [now, now + seconds];
        now += seconds;
        lines += &span(id, Some(1), role, during, kind(if model.is_empty() { "TOOL" } else { "AGENT" }));
        if !model.is_empty() {
            let call = json!({
                "openinference.span.kind": "LLM", "llm.model_name": model, "llm.token_count.prompt": 1000,
                "llm.token_count.completion": 100 * seconds,
                "llm.invocation_parameters": if role == "writer" { r#"{"max_tokens": 8000}"# } else { "{}" },
            });
            lines += &span(id + 1, Some(id), "ChatOpenAI", during, call);
        }
    }
    lines + &span(1, None, "desk", [0, now], kind("CHAIN"))
}

/// Records 16 short requests, 4 long ones, and 5 that failed after the router.
fn desk() -> TempDir {
    let folder = TempDir::new().expect("a folder");
    let spans = (1..=25).map(|trace| match trace {
        21.. => request(trace, &[ROUTER], "ERROR"),
        _ => request(trace, if trace % 5 == 0 { &LONG } else { &SHORT }, "OK"),
    });
    std::fs::write(folder.path().join("desk.jsonl"), spans.collect::<String>()).expect("writable");
    folder
}

fn run(folder: &TempDir, line: &str, settings: &[&str]) -> Ran {
    let words = line.split(' ').chain(settings.iter().flat_map(|setting| ["--set", setting]));
    brooks(&words.collect::<Vec<_>>()[..]).within(folder).run()
}

/// Returns a text without its line breaks.
fn prose(ran: Ran) -> String {
    flat(&ran.done())
}

#[test]
fn workflow_sweep_reports_request_percentiles_cost_and_failures() {
    let folder = desk();
    let sweep = run(&folder, "sweep desk.jsonl --format json", &[]).json();
    for (metric, expected) in [("makespan_s", 6.4), ("request_p50_s", 4.0), ("request_p95_s", 16.0)] {
        assert_near(&sweep["rows"][0][format!("{metric}.mean")], expected, 1e-9);
    }
    assert_near(&sweep["recorded"]["failed_share"], 0.2, 1e-9);
    let text = run(&folder, "sweep desk.jsonl", &[]).done();
    assert!(text.starts_with("Requests take 4.0 s (median) and 16.0 s (p95), and cost $0.0058 on average"), "{text}");
    assert!(text.contains("5 of 25 failed"), "{text}");
    assert!(["agent", "board", "self_claim", "makespan"].iter().all(|word| !text.contains(word)), "{text}");
    assert!(
        !sweep["baseline"].to_string().contains("agent")
            && !sweep["fits"][0]["verdict"]["reason"].to_string().contains("agent")
    );
    let text = prose(run(&folder, "sweep desk.jsonl -r 4", &[]));
    assert!(text.contains("Only the first 4 of them are simulated"), "{text}");
}

#[test]
fn repeating_the_requests_does_not_move_their_percentiles() {
    let folder = TempDir::new().expect("a folder");
    let spans: String = (1..=5).map(|trace| request(trace, &[("answer", SMALL, trace * trace)], "OK")).collect();
    std::fs::write(folder.path().join("five.jsonl"), spans).expect("writable");
    for runs in [5, 50, 53] {
        let row = &run(&folder, &format!("sweep five.jsonl -r {runs} --format json"), &[]).json()["rows"][0];
        assert_near(&row["request_p95_s.mean"], 16.0 + 0.8 * 9.0, 1e-9);
        assert_near(&row["request_p50_s.mean"], 9.0, 1e-9);
    }
}

#[test]
fn slow_a_sweep_attributes_tail_latency_to_the_steps_of_a_workflow() {
    let slow = &run(&desk(), "sweep desk.jsonl --format json", &[]).json()["slow_requests"];
    // Two of the four long requests are among the 18 others.
    assert_near(&slow["extra_s"], 16.0 - (2.0 * 16.0 + 16.0 * 4.0) / 18.0, 1e-9);
    assert_eq!((&slow["steps"][0]["name"], &slow["steps"][1]["name"]), (&json!("writer"), &json!("critic")));
    assert_near(&slow["steps"][0]["extra_s"], 12.0 - 2.0 * 12.0 / 18.0, 1e-9);
}

#[test]
fn sweep_compares_a_changed_workflow_with_its_recording() {
    let text = prose(run(&desk(), "sweep desk.jsonl", &["roles.critic.max_rounds=1"]));
    assert!(text.contains("6.0 s (p95) instead of 4.0 s and 16.0 s as recorded"), "{text}");
    assert!(text.contains("$0.0026 instead of $0.0058") && text.contains("quality of the answers is not"), "{text}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn rerunning_a_sweep_with_a_suggested_change_gives_the_predicted_figures() {
    let folder = desk();
    // Rounds whose inputs do not grow could also be independent items.
    let reading = "workload.reading=as_recorded";
    let sweep = run(&folder, "sweep desk.jsonl --format json", &[reading]).json();
    let changes = sweep["suggestions"]["changes"].as_array().expect("a list");
    let p95_with = |setting: &str| {
        let found = changes.iter().find(|change| change["arguments"] == format!("--set {setting}"));
        found.and_then(|change| change["request_p95_s"].as_f64())
    };
    assert_eq!(changes[0]["arguments"], "--set roles.critic.max_rounds=1");
    assert_eq!(["1", "2"].map(|most| p95_with(&format!("roles.critic.max_rounds={most}"))), [Some(6.0), Some(11.0)]);
    assert_eq!(p95_with("roles.writer.time_factor=0.5"), Some(10.0));
    // The tool helps only the short requests. The writer and the critic are one loop, and the large model gains nothing.
    assert_eq!(p95_with("tools.lookup.time_factor=0.5"), Some(16.0));
    assert!(p95_with("roles.writer.model=gpt-4.1-mini").is_some());
    assert_eq!(p95_with("roles.writer.max_rounds=1").or(p95_with(&format!("roles.router.model={LARGE}"))), None);
    for change in &changes[..4] {
        let line = format!("sweep desk.jsonl --format json {}", change["arguments"].as_str().expect("arguments"));
        let row = &run(&folder, &line, &[reading, "diagnosis.runs=0"]).json()["rows"][0];
        for figure in ["request_p95_s", "request_cost"] {
            assert_near(&change[figure], row[format!("{figure}.mean")].as_f64().expect("a mean"), 1e-3);
        }
    }
}

#[test]
fn sweep_does_not_suggest_a_loop_limit_that_would_skip_a_role() {
    let folder = TempDir::new().expect("a folder");
    let steps = [("lead", SMALL, 1), WRITER, ("lead", SMALL, 1), CRITIC, ("lead", SMALL, 1)];
    std::fs::write(folder.path().join("lead.jsonl"), request(1, &steps, "OK")).expect("writable");
    let changes = run(&folder, "sweep lead.jsonl --format json", &[]).json()["suggestions"]["changes"].to_string();
    assert!(changes.contains("roles.writer.time_factor") && !changes.contains("max_rounds"), "{changes}");
}

#[test]
fn model_rate_limit_ignores_calls_to_other_models() {
    let folder = desk();
    let limit =
        |model: &str| format!("rate_limits=[{{model: {model}, requests_per_minute: 6, burst: 1, when_limited: wait}}]");
    let row = &run(&folder, "sweep desk.jsonl -r 20 --format json", &[&limit("gpt-4.1")]).json()["rows"][0];
    // The six calls of a long request leave 10 s apart, the first after 1 s. Short requests have none.
    assert_near(&row["request_p95_s.mean"], 52.0, 1e-9);
    assert_near(&row["request_p50_s.mean"], 4.0, 1e-9);
    assert_near(&row["sustained_requests_per_minute"], 6.0 / 1.2, 1e-9);
    let moved = [&limit("gpt-4.1"), "roles.writer.model=gpt-4.1-mini", "roles.critic.model=gpt-4.1-mini"];
    let row = &run(&folder, "sweep desk.jsonl -r 20 --format json", &moved).json()["rows"][0];
    assert_eq!((&row["waiting_backoff_s.mean"], &row["sustained_requests_per_minute"]), (&json!(0), &Value::Null));
    run(&folder, "sweep desk.jsonl", &[&limit("gpt-4.1-mni")]).fails(2, "no call uses the model");
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn rate_limit_counts_recorded_max_tokens_only_when_configured() {
    let folder = desk();
    let limit = |more: &str| format!("rate_limits=[{{model: gpt-4.1, tokens_per_minute: 54600{more}}}]");
    let text = prose(run(&folder, "sweep desk.jsonl -r 20", &[&limit("")]));
    assert!(text.contains("then sustains only 10 requests a minute: add counts_max_tokens"), "{text}");
    let sweep = run(&folder, "sweep desk.jsonl -r 20 --format json", &[&limit(", counts_max_tokens: true")]).json();
    // One request in five has three calls of 8,000 tokens and three of 1,100.
    assert_near(&sweep["rows"][0]["sustained_requests_per_minute"], 10.0, 1e-9);
    assert!(!sweep["answer"]["headline"].to_string().contains("max_tokens"));
    let tight = "rate_limits=[{model: gpt-4.1, tokens_per_minute: 9000, counts_max_tokens: true, when_limited: wait}]";
    let sweep = run(&folder, "sweep desk.jsonl -r 20 --format json", &[tight]).json();
    // All calls need 27,300 tokens, of which 9,000 are there at 1 s. The rest come at 150 a second.
    assert_near(&sweep["rows"][0]["request_p95_s.mean"], 1.0 + (27_300.0 - 9_000.0) / 150.0 + 1.0, 1e-6);
    run(&folder, "sweep hello", &["rate_limits=[{tokens_per_minute: 90k, counts_max_tokens: true}]"])
        .fails(2, "recorded workflow");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn sweep_omits_advice_and_figures_for_overloaded_workflow() {
    let folder = desk();
    let settings = [
        "rate_limits=[{model: gpt-4.1, requests_per_minute: 6}]",
        "workload.requests={count: 100, interarrival: 1s}",
        "diagnosis.runs=0",
    ];
    let text = prose(run(&folder, "sweep desk.jsonl -r 2", &settings));
    assert!(text.starts_with("Overload: the request limit of gpt-4.1 can serve at most"), "{text}");
    assert!(text.contains("of the requests fail") && !text.contains("p95") && !text.contains('$'), "{text}");
    let sweep = run(&folder, "sweep desk.jsonl -r 2 --format json", &settings).json();
    assert_eq!((&sweep["rows"][0]["overloaded"], &sweep["answer"]["advised"]), (&json!(true), &json!([])));
}

/// Searches the capacity for requests of one call of a second, under a limit of one call a second.
fn single_calls(reaction: &str, options: &str) -> Ran {
    let scenario = format!(
        "workload: {{ workflow: [{{ role: a, time: 1s, output: 1 }}] }}\nretry: {{ attempts: 1 }}\n\
         rate_limits: [{{ requests_per_minute: 60, burst: 1, when_limited: {reaction} }}]"
    );
    brooks(format!("optimal - --objective load{options}").as_str()).stdin(scenario.as_bytes()).run()
}

#[test]
fn capacity_within_a_deadline_matches_a_queue_with_constant_service() {
    // In M/D/1, a share (1 - ρ) e^ρ waits at most one service time. That is 95 % at ρ = 0.287.
    let capacity = &single_calls("wait", " --deadline 2s --format json").json()["capacity"];
    assert_near(&capacity["requests_per_minute"], 0.287 * 60.0, 0.1);
    assert_eq!(capacity["limit"], "request limit");
}

#[test]
fn capacity_without_retries_matches_a_loss_system() {
    // A share ρ / (1 + ρ) is refused. Only some 40 failures decide, so the result is rough.
    let capacity = &single_calls("error", " --format json").json()["capacity"];
    assert_near(&capacity["requests_per_minute"], 60.0 / 99.0, 0.35);
}

#[test]
fn load_objective_reports_unreachable_deadline() {
    let text = single_calls("wait", " --deadline 0.5s --set workload.requests.count=100").exits(1).stdout;
    assert!(text.starts_with("No load is possible") && text.contains("over the deadline of 500 ms"), "{text}");
    run(&desk(), "optimal desk.jsonl --objective load", &[]).fails(2, "no rate limit");
    brooks("optimal hello --objective load").run().fails(2, "only a workflow");
}

#[test]
fn load_objective_reports_the_binding_rate_limit() {
    let limits = "rate_limits=[{model: gpt-4.1, requests_per_minute: 900, tokens_per_minute: 60000}, \
                  {model: gpt-4.1-mini, requests_per_minute: 900}]";
    let line = "optimal desk.jsonl --objective load --deadline 130s";
    let settings = [limits, "workload.requests.count=500"];
    let answer = run(&desk(), &format!("{line} --format json"), &settings).json();
    assert_eq!(answer["capacity"]["limit"], "token limit of gpt-4.1");
    let rate = answer["capacity"]["requests_per_minute"].as_f64().expect("a rate");
    let verdict =
        format!("Up to {rate} requests a minute with p95 under 130 s. The token limit of gpt-4.1 is the constraint.");
    assert_eq!(answer["verdict"][0], verdict);
    // The small model answers both calls of 16 requests, and one of the other 9.
    assert_near(&answer["limits"][2]["per_request"], 41.0 / 25.0, 0.04);
    let sustained = answer["limits"][1]["sustained_requests_per_minute"].as_f64().expect("a rate");
    assert!(rate < sustained && rate > 0.6 * sustained, "{rate} of {sustained}");
}

#[test]
fn optimal_command_finds_the_highest_load_that_meets_a_deadline_on_a_shared_resource() {
    // The same M/D/1 queue as above.
    let scenario = b"workload: { workflow: [{ role: a, time: 1s, output: 1 }], requests: { count: 2000 } }\n\
        resources: { model: { capacity: 1 } }";
    let capacity =
        &brooks("optimal - --objective load --deadline 2s --format json").stdin(scenario).run().json()["capacity"];
    assert_near(&capacity["requests_per_minute"], 0.287 * 60.0, 0.15);
    assert_eq!(capacity["limit"], "deadline");
}

#[test]
fn slow_capacity_does_not_rest_on_one_short_run_of_the_scenario() {
    // In M/M/1 with a mean time of 1 s, the p95 is ln 20 / (1 - ρ). That is 6 s at ρ = 0.5.
    let scenario = b"workload: { workflow: [{ role: a, time: 'exponential(mean=1s)', output: 1 }], \
        requests: { count: 20, interarrival: 5s, slots: 1 } }";
    let answer = brooks("optimal - --objective load --deadline 6s --format json").stdin(scenario).run().json();
    assert_near(&answer["capacity"]["requests_per_minute"], 30.0, 0.15);
    assert_eq!(answer["capacity"]["requests"], 4000);
    assert!(answer["verdict"].to_string().contains("Single runs"), "{answer}");
}

/// Records requests with these steps as `app.jsonl`.
fn recorded(requests: &[&[Step]]) -> TempDir {
    let folder = TempDir::new().expect("a folder");
    let spans: String = (1..).zip(requests).map(|(trace, steps)| request(trace, steps, "OK")).collect();
    std::fs::write(folder.path().join("app.jsonl"), spans).expect("writable");
    folder
}

fn offered(folder: &TempDir) -> String {
    run(folder, "sweep app.jsonl --format json", &["workload.reading=as_recorded"]).json()["suggestions"].to_string()
}

#[test]
fn tool_loop_still_ends_with_its_final_answer_when_its_rounds_are_capped() {
    let ask = ("clerk", LARGE, 1);
    let tool = ("ledger", "", 2);
    let folder = recorded(&[&[ask, tool, ask, tool, ask, tool, ("clerk", LARGE, 9)]]);
    let line = "sweep app.jsonl -n 1 --axis roles.clerk.max_rounds=1,2,3,4 --format json";
    let sweep = run(&folder, line, &["workload.reading=as_recorded"]).json();
    for (row, seconds) in [9.0, 12.0, 15.0, 18.0].into_iter().enumerate() {
        assert_near(&sweep["rows"][row]["makespan_s.mean"], seconds, 1e-9);
    }
    let changes = offered(&folder);
    assert!(changes.contains("max_rounds=2") && !changes.contains("max_rounds=1"), "{changes}");
}

#[test]
fn sweep_suggests_one_round_for_review_loop_starting_with_tool() {
    let tool = ("archive", "", 2);
    let changes = offered(&recorded(&[&[tool, WRITER, CRITIC, tool, WRITER, CRITIC]]));
    assert!(changes.contains("roles.critic.max_rounds=1"), "{changes}");
}

#[test]
fn sweep_reports_no_changed_setting_when_only_the_number_of_runs_differs() {
    for runs in [4, 7, 33] {
        let text = prose(run(&desk(), &format!("sweep desk.jsonl -n 1 -r {runs}"), &[]));
        assert!(!text.contains("instead of"), "{text}");
    }
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn every_command_warns_when_the_speed_of_a_model_was_not_recorded() {
    let folder = desk();
    for command in ["sweep", "run", "compare"] {
        let line = format!("{command} desk.jsonl");
        let answer = run(&folder, &format!("{line} --format json"), &["roles.writer.model=gpt-4o"]).json();
        let unknown_speed = doubt(&answer, "unknown_speed");
        assert!(text_of(unknown_speed).contains("speed of gpt-4o "), "{command}: {unknown_speed}");
        assert_shows(&prose(run(&folder, &line, &["roles.writer.model=gpt-4o"])), unknown_speed);
    }
    // The small model was recorded with replies as long as the critic's, a quarter of the writer's.
    let has_doubt = |setting| prose(run(&folder, "sweep desk.jsonl", &[setting])).contains("speed of");
    assert!(!has_doubt("roles.critic.model=gpt-4.1-mini") && has_doubt("roles.writer.model=gpt-4.1-mini"));
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_the_capacity_interval_narrows_when_recorded_requests_are_more_numerous_or_alike() {
    let width = |requests: &[&[Step]]| {
        let settings = ["rate_limits=[{tokens_per_minute: 100k}]", "workload.requests.count=400"];
        let answer = run(&recorded(requests), "optimal app.jsonl --objective load --format json", &settings).json();
        let [low, rate, high, more] = ["ci90_low", "requests_per_minute", "ci90_high", "more_requests"]
            .map(|key| answer["capacity"][key].as_f64().expect(key));
        assert!(low < rate && rate < high && answer["verdict"][1].to_string().contains("90 % interval"), "{answer}");
        (high / low, more)
    };
    let uneven: [&[Step]; 5] = [&SHORT, &LONG, &SHORT, &LONG[..3], &LONG[..5]];
    let few = width(&uneven.repeat(2));
    let many = width(&uneven.repeat(8));
    let even = width(&[&SHORT[..]; 10]);
    assert!(few.0 > 1.2 * many.0 && many.0 > 1.2 && few.1 > many.1, "{few:?} {many:?}");
    assert!(even.0 < 1.1 && even.1 < 1.0, "{even:?}");
}

#[test]
fn cost_objective_breaks_ties_by_speed() {
    let scenario = b"workload: { workflow: [{ role: a, time: 4s, output: 10, per: item }], items: 4 }";
    let answer = brooks("optimal - -n 1,2,4,8 --objective cost --format json").stdin(scenario).run().json();
    assert_eq!(answer["advised"]["agents"], 4, "{answer}");
}

#[test]
fn capping_the_rounds_of_a_review_loop_keeps_the_call_that_writes_the_answer() {
    let ask = ("clerk", LARGE, 1);
    let answer = ("clerk", LARGE, 9);
    let tool = ("ledger", "", 2);
    let checked = [ask, CRITIC, tool, ask, CRITIC, tool, answer, CRITIC];
    for (steps, limit, seconds) in [
        (&checked[..], "roles.clerk.max_rounds=2", 14.0),
        (&checked[..], "roles.critic.max_rounds=2", 14.0),
        (&[answer, CRITIC, ask, CRITIC, ask][..], "roles.clerk.max_rounds=1", 9.0),
    ] {
        let sweep =
            run(&recorded(&[steps]), "sweep app.jsonl -n 1 --format json", &["workload.reading=as_recorded", limit])
                .json();
        assert_near(&sweep["rows"][0]["makespan_s.mean"], seconds, 1e-9);
    }
}

#[test]
fn variants_and_stored_sweeps_warn_when_a_model_speed_was_not_recorded() {
    let folder = recorded(&[&[("writer", SMALL, 1), ("lookup", "", 2), WRITER]]);
    for line in [
        "compare app.jsonl --between roles.writer.time_factor=1,roles.writer.model=gpt-4o",
        r#"sweep app.jsonl --axis roles.writer={"model":"gpt-4o"}"#,
        // The role has used this model, but only for a short reply.
        "sweep app.jsonl --set roles.writer.model=gpt-4.1-mini -o out",
        "report out",
    ] {
        let answer = run(&folder, &format!("{line} --format json"), &[]).json();
        assert!(answer["doubts"].to_string().contains("unknown_speed"), "{line}");
    }
}

#[test]
fn variants_and_stored_sweeps_warn_that_reviewers_are_assumed_independent() {
    let folder = TempDir::new().expect("a folder");
    let scenario = "{ workload: { chain: { tasks: 2 } }, team: { agents: 6, profile: own.yaml }, replications: 2, \
                    diagnosis: { runs: 0 }, verification: { by: panel, members: 1, recall: 0.7 } }";
    for (name, text) in [("panel.yaml", scenario), ("own.yaml", "{ name: own, latency: 10s, error_rate: 0.3 }")] {
        std::fs::write(folder.path().join(name), text).expect("writable");
    }
    for line in [
        "compare panel.yaml --between verification.members=1,verification.members=3",
        "sweep panel.yaml --axis verification.members=1,3,5 --axis verification.recall=0.5,0.6,0.7,0.8 -n 6..10 -o out",
        "report out",
    ] {
        assert_eq!(prose(run(&folder, line, &[])).matches("independent reviewers").count(), 1, "{line}");
    }
}
