//! The same usage, failures and figures come out of every format that can hold them.

use brooks::internal::trace::TraceStep;
use brooks::internal::trace::read::{Memory, runs_of_scenario};
use serde_json::{Value, json};

use crate::support::binary::brooks;
use crate::support::files::{file, project, root};
use crate::support::json::{assert_near, lines, number};

const CLAUDE: &str = "claude-sonnet-5";
const START: f64 = 1.8e9;
/// Fresh input, cache reads, and writes for five minutes and for an hour.
const INPUT: [u64; 4] = [5000, 2000, 400, 600];

fn anthropic_usage() -> Value {
    json!({
        "input_tokens": 5000, "output_tokens": 50, "cache_read_input_tokens": 2000, "cache_creation_input_tokens": 1000,
        "cache_creation": { "ephemeral_5m_input_tokens": 400, "ephemeral_1h_input_tokens": 600 },
    })
}

fn langchain_usage() -> Value {
    let details = json!({
        "cache_read": 2000, "cache_creation": 0, "ephemeral_5m_input_tokens": 400, "ephemeral_1h_input_tokens": 600,
    });
    json!({ "input_tokens": 8000, "output_tokens": 50, "total_tokens": 8050, "input_token_details": details })
}

fn span(trace: &str, name: &str, start: f64, attributes: &Value) -> Value {
    json!({
        "name": name, "context": { "trace_id": trace, "span_id": name }, "parent_id": null,
        "start_time": START + start, "end_time": START + 3.0, "attributes": attributes,
    })
}

/// Returns the input of each call, divided like [`INPUT`].
fn inputs(rows: &[Value]) -> Vec<[u64; 4]> {
    let files = [file("log.jsonl", lines(rows))];
    let runs = runs_of_scenario(&Memory::new(&files), "log.jsonl", None).expect("a recording");
    let calls = runs.traces.iter().flat_map(|trace| &trace.steps).filter_map(TraceStep::tokens);
    calls.map(|call| [call.fresh_input, call.cache_read, call.cache_write, call.cache_write_1h]).collect()
}

fn sample(name: &str) -> String {
    std::fs::read_to_string(root().join("tests/acceptance/recordings/inputs/bills").join(name)).expect("a sample")
}

#[test]
fn usage_is_the_same_in_rows_spans_and_exports() {
    for (key, usage) in [("usage", anthropic_usage()), ("usage_metadata", langchain_usage())] {
        let reply = json!({ "model": CLAUDE, key: usage });
        for is_team in [false, true] {
            let rows = [0, 1, 2].map(|index| {
                let start = START + 10.0 * f64::from(index);
                let mut row = json!({ "start": start, "duration_s": 3, "a": { "b": { "response": reply } } });
                if is_team {
                    row["worker"] = format!("w{}", index % 2).into();
                    row["task"] = format!("t{index}").into();
                }
                row
            });
            assert_eq!(inputs(&rows), [INPUT; 3], "{}", rows[0]);
        }

        let attributes = json!({ "openinference.span.kind": "LLM", "output.value": reply.to_string() });
        let run =
            json!({ "id": "a", "run_type": "llm", "start_time": START, "end_time": START + 3.0, "outputs": reply });
        for record in [span("t", "chat", 0.0, &attributes), run] {
            assert_eq!(inputs(&[record]), [INPUT], "{key}");
        }
    }
}

#[test]
fn each_row_follows_its_own_provider() {
    let openai =
        json!({ "prompt_tokens": 900, "completion_tokens": 5, "prompt_tokens_details": { "cached_tokens": 800 } });
    let rows = [
        json!({ "start": START, "duration_s": 3, "model": CLAUDE, "usage": anthropic_usage() }),
        json!({ "start": START + 4.0, "duration_s": 3, "model": "gpt-6-sol", "usage": openai }),
    ];
    assert_eq!(inputs(&rows), [INPUT, [100, 800, 0, 0]]);
}

#[test]
fn spans_with_one_response_id_are_one_call() {
    let reply = json!({ "llm_output": { "id": "msg_01", "model": CLAUDE, "usage": anthropic_usage() } });
    let framework = json!({ "openinference.span.kind": "LLM", "output.value": reply.to_string() });
    for (id, calls) in [("msg_01", 1), ("msg_02", 2)] {
        let client = json!({
            "gen_ai.operation.name": "chat", "gen_ai.request.model": CLAUDE, "gen_ai.response.id": id,
            "gen_ai.usage.input_tokens": 8000, "gen_ai.usage.output_tokens": 50,
        });
        let spans = [span("one", "ChatAnthropic", 0.0, &framework), span("two", "chat", 1.5, &client)];
        let found = inputs(&spans);
        assert_eq!((found.len(), found[0]), (calls, INPUT));
    }
}

#[test]
fn inspect_bills_the_tier_that_answered_or_else_the_one_in_its_header() {
    let answered = |tier| json!({ "response": { "service_tier": tier } });
    for (asked, call, cost) in [
        (None, answered("flex"), 0.0125),
        (Some("flex"), Value::Null, 0.0125),
        (Some("flex"), answered("default"), 0.025),
    ] {
        let event = json!({
            "event": "model", "model": "openai/gpt-6-sol", "timestamp": "2027-01-15T08:00:00Z", "working_time": 3,
            "output": { "usage": { "input_tokens": 10_000, "output_tokens": 500 } }, "call": call,
        });
        let eval = json!({
            "task_id": "t", "model": "openai/gpt-6-sol", "packages": { "inspect_ai": "0.3" },
            "model_args": { "service_tier": asked },
        });
        let log = json!({ "eval": eval, "samples": [{ "id": 1, "events": [event] }] });
        let folder = project(&[("log.json", &log.to_string())]);
        let replay = brooks("replay log.json --format json").within(&folder).run().json();
        assert_near(&replay["summary"]["cost"], cost, 1e-9);
    }
}

#[test]
fn codex_tier_without_a_price_is_named() {
    let settings = r#""thread_settings_applied", "thread_settings": {"service_tier": "ultrafast"}"#;
    let folder = project(&[("rollout.jsonl", &sample("rollout.jsonl").replace(r#""task_started""#, settings))]);
    let ran = brooks("replay rollout.jsonl").within(&folder).run().exits(0);
    assert!(ran.stderr.contains("no price for the ultrafast tier"), "{}", ran.stderr);
}

#[test]
fn one_run_has_the_same_figures_as_a_pool_as_attempts_and_as_a_native_trace() {
    let log = std::fs::read_to_string(root().join("traces/merges.csv")).expect("the example");
    let folder = project(&[("log.csv", &log), ("words.csv", &log.replace("conflict", "needs_rebase"))]);
    brooks("import auto log.csv -o log.steps.jsonl").within(&folder).run().exits(0);
    let inputs = [
        "log.csv --columns as=pool",
        "log.csv -o out",
        "log.steps.jsonl",
        "words.csv --columns status:conflict=needs_*",
    ];
    let [pool, attempts, native, renamed] = inputs.map(|input| {
        let line = format!("sweep {input} -n 8 -r 4 --set diagnosis.runs=0 --format json");
        brooks(line.as_str()).within(&folder).run().json()["rows"][0].take()
    });

    let table = std::fs::read_to_string(folder.path().join("out/sweep.csv")).expect("the table");
    let cells: Vec<Vec<&str>> = table.lines().map(|line| line.split(',').collect()).collect();
    for figure in ["makespan_s", "request_success", "request_mean_s", "request_p50_s", "request_p95_s", "request_calls"]
    {
        let key = format!("{figure}.mean");
        let value = number(&attempts[&key]);
        assert_eq!([&native[&key], &renamed[&key]], [&attempts[&key]; 2], "{key}");
        // The pool repeats the recorded attempts, and the other readings draw new ones.
        assert!((value / number(&pool[&key]) - 1.0).abs() < 0.25, "{key}: {value} and {}", pool[&key]);

        let column = cells[0].iter().position(|name| *name == key).expect("a column");
        assert_near(&attempts[&key], cells[1][column].parse().expect("a number"), 1e-6);
    }
}

#[test]
#[ignore = "left to CI: a large input"]
fn log_with_too_many_calls_is_pointed_to_calibrate() {
    let rows: Vec<String> = (0..100_001).map(|index| format!("{},1.5,m", 2 * index)).collect();
    let folder = project(&[("log.csv", &format!("start,duration_s,model\n{}\n", rows.join("\n")))]);
    brooks("sweep log.csv").within(&folder).run().fails(2, "brooks calibrate log.csv");
}
