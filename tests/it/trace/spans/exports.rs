//! Exports of applications: incomplete ones, their own bills, calls with two records, and advice that would be false.

use serde_json::{Value, json};

use super::{agent, call, lines, read, read_text, span, totals, warnings, with};
use crate::support::binary::{Ran, brooks};

fn run(command: &str, text: &str) -> Ran {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("t.jsonl"), text).unwrap();
    brooks(format!("{command} t.jsonl").as_str()).within(&folder).run()
}

/// Returns the cost in millionths of a dollar.
fn cost(records: &[Value]) -> u64 {
    (run("replay --format json", &lines(records)).json()["summary"]["cost"].as_f64().unwrap() * 1e6).round() as u64
}

/// Returns a row of a table with the tokens of [`call`], which cost $0.0028.
fn row(key: &str, value: impl Into<Value>) -> Value {
    let mut row = json!({ "start": 0, "end": 2, "model": "gpt-4.1", "prompt_tokens": 1000, "completion_tokens": 100 });
    row[key] = value.into();
    row
}

#[test]
fn incomplete_recording_error_names_missing_instrumentation() {
    let console = "listening\n{\n  traceId: 'a1',\n  duration: 20.5,\n  attributes: {},\n}\n";
    for command in ["sweep", "replay"] {
        run(command, "").fails(2, "set_tracer_provider");
        run(command, console).fails(2, "recorder.mjs");
        run(command, &lines(&[span("t/r", "request", (0.0, 5.0), json!({}))])).fails(2, "1 root span");
    }
    let tools = [agent("t/r", "finder", (0.0, 5.0)), span("t/r/a", "execute_tool search", (1.0, 2.0), json!({}))];
    for spans in [&tools[..], &tools[..1]] {
        assert!(warnings(&read(spans)).contains("OpenAIInstrumentor"));
        for command in ["sweep", "run", "optimal"] {
            run(command, &lines(spans)).fails(2, "OpenAIInstrumentor");
        }
    }
}

#[test]
fn import_warns_that_requests_may_be_split_across_traces_when_agent_order_repeats() {
    let warns = |agents: &str, pause: f64| {
        let mut spans = Vec::new();
        for (number, name) in (0..).zip(agents.split(' ')) {
            let start = f64::from(number) * (2.0 + pause);
            spans.push(agent(&format!("t{number}/r"), name, (start, start + 2.0)));
            spans.push(call(&format!("t{number}/r/a"), (start, start + 2.0)));
        }
        warnings(&read(&spans)).contains("recorder.request()")
    };
    assert!(warns("plan write plan write", 0.005));
    assert!(warns("route faq route order route order route faq", 0.005));
    assert!(warns("plan find find find plan find find", 0.005));
    assert!(warns("plan write plan write", 0.2));
    assert!(!warns("plan write plan write", 3.0));
    assert!(!warns("plan find write", 0.005));
    assert!(!warns("faq faq faq order faq faq order faq", 0.005));
}

#[test]
fn import_attaches_remote_agent_only_to_unambiguous_caller() {
    let caller = |trace: &str| {
        let spans = [
            span(&format!("{trace}/r"), "ask", (0.0, 6.0), json!({})),
            call(&format!("{trace}/r/a"), (0.0, 1.0)),
            span(&format!("{trace}/r/b"), "delegate", (1.0, 6.0), json!({})),
            span(&format!("{trace}/b/c"), "POST", (1.0, 6.0), json!({})),
        ];
        spans.map(|span| with(span, "service.name", "app")).to_vec()
    };
    let guest = |trace: &str, root: &str, service: &str| {
        let spans =
            [span(&format!("{trace}/s"), root, (1.1, 5.9), json!({})), call(&format!("{trace}/s/g"), (1.1, 5.9))];
        spans.map(|span| with(span, "service.name", service)).to_vec()
    };
    let remote = |trace| guest(trace, "serve", "booking");
    assert_eq!(totals(&read(&[caller("t"), remote("u")].concat())), [(2, 2000, 5900)]);
    assert_eq!(read(&[caller("t"), remote("u"), remote("v")].concat()).len(), 2);
    let ambiguous = read(&[caller("t"), caller("v"), remote("u")].concat());
    assert!(ambiguous.len() == 3 && warnings(&ambiguous).contains("trace context"));
    for concurrent in [guest("u", "serve", "app"), guest("u", "ask", "replica")] {
        let traces = read(&[caller("t"), concurrent].concat());
        assert_eq!((traces.len(), warnings(&traces)), (2, String::new()));
    }
}

#[test]
fn cached_tokens_are_found_in_nested_objects_and_strings() {
    let usage = json!({ "usage": { "prompt_tokens_details": { "cached_tokens": 800 } } });
    for value in [usage.clone(), usage.to_string().into(), usage.to_string().replace('"', "'").into()] {
        for key in ["metadata", "response"] {
            assert_eq!(cost(&[with(call("t/a", (0.0, 2.0)), key, value.clone())]), 1600, "{key} {value}");
            assert_eq!(cost(&[row(key, value.clone())]), 1600, "{key} {value}");
        }
    }
    let written = read(&[with(call("t/a", (0.0, 2.0)), "ai.usage.inputTokenDetails.cacheWriteTokens", 300)]);
    assert_eq!(written[0].steps[0].usage.cache_write, Some(300));
}

#[test]
fn unexplained_tokens_in_the_total_count_as_output_for_gemini_but_not_gpt() {
    let gpt = with(call("t/a", (0.0, 2.0)), "gen_ai.usage.total_tokens", 2100);
    let gemini = with(gpt.clone(), "gen_ai.request.model", "gemini-2.5-pro");
    assert_eq!(read(&[gemini])[0].steps[0].usage.output, Some(1100));
    let text = run("replay", &lines(&[gpt])).done();
    assert!(text.contains("2,100") && text.contains("1,100") && text.contains("$0.0028"), "{text}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn report_shows_the_logged_cost_when_it_differs_clearly_from_the_computed_cost() {
    for (stated, is_shown) in [(0.0016, true), (0.0027, false), (0.0, false)] {
        let root = span("t/r", "request", (0.0, 2.0), json!({ "llm.cost.total": stated }));
        let own = with(call("t/a", (0.0, 2.0)), "acme.cost_usd", stated);
        let input = with(call("t/a", (0.0, 2.0)), "gen_ai.usage.input_cost", 0.75 * stated);
        let parts = with(input, "gen_ai.usage.output_cost", 0.25 * stated);
        for records in [vec![row("spend", stated)], vec![own], vec![parts], vec![root, call("t/r/a", (0.0, 2.0))]] {
            for command in ["replay", "sweep"] {
                let text = run(command, &lines(&records)).done();
                assert_eq!((text.contains("states"), text.contains("$0.0016")), (is_shown, is_shown), "{text}");
            }
        }
    }
}

#[test]
fn cost_is_shown_as_a_lower_bound_when_token_counts_are_missing() {
    let uncounted = span("t/b", "chat gpt-4.1", (2.0, 4.0), json!({ "gen_ai.operation.name": "chat" }));
    let text = lines(&[call("t/a", (0.0, 2.0)), uncounted]);
    for command in ["replay", "sweep"] {
        assert!(run(command, &text).done().replace('\n', " ").contains("at least $0.0028"), "{command}");
    }
}

#[test]
fn request_and_response_records_form_one_call() {
    for (column, sent, reply) in [("event", "llm_request", "llm_response"), ("direction", "sent", "received")] {
        for [before, after] in [["", ""], ["", "2000"], ["2000", ""], ["2000", "2000"]] {
            let header = format!("run_id,timestamp,{column},model,input_tokens,output_tokens,latency_ms");
            let sending = format!("r,1800000000,{sent},gpt-4.1,1000,100,{before}");
            let answer = format!("r,1800000002,{reply},gpt-4.1,1000,100,{after}");
            for text in [format!("{header}\n{sending}\n{answer}\n"), format!("{header}\n{answer}\n{sending}\n")] {
                assert_eq!(totals(&read_text("t.csv", &text).0), [(1, 1000, 2000)], "{text}");
            }
        }
        let mut spans = [call("t/a", (0.0, 0.0)), call("t/b", (2.0, 2.0))];
        (spans[0]["name"], spans[1]["name"]) = (sent.into(), reply.into());
        assert_eq!(totals(&read(&spans)), [(1, 1000, 2000)]);
    }
}

#[test]
fn ignores_wrapper_span_with_duplicate_usage() {
    let spans = [call("t/r", (0.0, 2.0)), agent("t/r/a", "writer", (0.0, 2.0)), call("t/a/b", (0.0, 2.0))];
    assert_eq!(totals(&read(&spans)), [(1, 1000, 2000)]);
    for (parent, name, calls) in [("a", "draft", 1), ("", "openai.chat", 1), ("", "editor", 2)] {
        let text = format!(
            "id,parent,agent,start,end,model,input_tokens,output_tokens\na,,writer,0,3,gpt-4.1,1000,100\n\
             b,{parent},{name},0,2,gpt-4.1,1000,100\n"
        );
        assert_eq!(totals(&read_text("t.csv", &text).0)[0].0, calls, "{text}");
    }
    let pairs = [500, 500, 700, 700, 900, 900].map(|tokens| row("prompt_tokens", tokens));
    read_text("t.jsonl", &lines(&pairs)).1.assert_warns("repeated-tokens", &[]);
}

#[test]
fn unnamed_calls_are_a_loop_only_if_their_number_varies_between_requests() {
    for (counts, is_loop) in [([3, 3, 3], false), ([2, 4, 3], true)] {
        let mut spans = Vec::new();
        for (trace, count) in (0..).zip(counts) {
            let at = |step: i32| f64::from(100 * trace + step);
            spans.push(span(&format!("t{trace}/r"), "request", (at(0), at(count)), json!({})));
            for step in 0..count {
                let call = call(&format!("t{trace}/r/c{step}"), (at(step), at(step + 1)));
                spans.push(with(call, "gen_ai.usage.input_tokens", 1000 + 500 * step));
            }
        }
        assert_eq!(run("sweep -v", &lines(&spans)).done().contains("max_rounds"), is_loop);
    }
}

#[test]
fn one_stalled_call_does_not_skew_model_speed() {
    let mut spans = Vec::new();
    for trace in 0..5 {
        let start = f64::from(100 * trace);
        let end = start + if trace == 0 { 30.0 } else { 1.0 };
        spans.push(with(call(&format!("t{trace}/a"), (start, end)), "gen_ai.request.model", "gpt-4.1-mini"));
        spans.push(with(call(&format!("t{trace}/b"), (end, end + 2.0)), "gen_ai.agent.name", "writer"));
    }
    let sweep = run("sweep -n 1 --set roles.writer.model=gpt-4.1-mini --format json", &lines(&spans)).json();
    assert!((sweep["rows"][0]["makespan_s.p50"].as_f64().unwrap() - 2.0).abs() < 0.05);
}

#[test]
fn agent_named_after_its_model_takes_the_role_of_the_enclosing_agent() {
    let unnamed = json!({ "gen_ai.operation.name": "invoke_agent", "gen_ai.request.model": "gpt-4.1" });
    let times = (0.0, 2.0);
    let spans =
        [agent("t/r", "planner", times), span("t/r/a", "invoke_agent gpt-4.1", times, unnamed), call("t/a/b", times)];
    let replay = run("replay --format json", &lines(&spans)).json();
    assert_eq!(replay["runs"][0]["workflow"]["graph"]["outline"], "planner");
}

#[test]
fn import_does_not_count_a_request_end_event_as_part_of_a_call() {
    let text = "run_id,start,end,event,model,input_tokens,output_tokens\nr,0,2,llm_call,gpt-4.1,1000,100\nr,0,3,request_end,,1000,100\n";
    assert_eq!(totals(&read_text("t.csv", text).0), [(1, 1000, 2000)]);
}

#[test]
fn warns_of_calls_that_outlast_their_request() {
    let ending_at = |end: f64| {
        let request = span("t/r", "request", (0.0, end), json!({}));
        warnings(&read(&[request, call("t/r/a", (0.0, 2.0)), call("t/r/b", (2.0, 7.0))]))
    };
    assert!(ending_at(2.0).contains("up to 5.0 s"));
    assert_eq!(ending_at(6.9), "");
}

#[test]
fn notes_requests_that_fail_before_any_call() {
    let failing = |name: &str| {
        let failed = span("u/s", name, (10.0, 20.0), json!({ "error.type": "TimeoutError" }));
        let spans = [span("t/r", "request", (0.0, 2.0), json!({})), call("t/r/a", (0.0, 2.0)), failed];
        run("sweep -n 1", &lines(&spans)).stderr
    };
    assert!(failing("request").contains("1 request failed"));
    assert!(!failing("GET /health").contains("request failed"));
}

#[test]
fn sweep_keeps_the_event_loop_cycles_of_an_agent_sequential() {
    let spans = [
        agent("t/r", "boss", (0.0, 9.0)),
        span("t/r/c", "execute_event_loop_cycle", (0.0, 5.0), json!({})),
        call("t/c/a", (0.0, 1.0)),
        span("t/c/k", "execute_tool ask", (1.0, 5.0), json!({})),
        agent("t/k/e", "expert", (1.0, 5.0)),
        call("t/e/b", (1.0, 5.0)),
        span("t/r/d", "execute_event_loop_cycle", (5.0, 9.0), json!({})),
        call("t/d/f", (5.0, 9.0)),
    ];
    let sweep = run("sweep -n 4 --set workload.reading=independent --format json", &lines(&spans)).json();
    assert_eq!(sweep["rows"][0]["makespan_s.mean"].as_f64(), Some(9.0));
}

#[test]
fn tool_inside_a_streamed_call_is_not_model_time() {
    let spans = [
        agent("t/r", "finder", (0.0, 10.0)),
        call("t/r/a", (0.0, 7.0)),
        span("t/r/b", "execute_tool search", (2.0, 6.0), json!({})),
        call("t/r/c", (7.0, 10.0)),
    ];
    let result = run("replay --format json", &lines(&spans)).json();
    let request = &result["runs"][0];
    assert_eq!(request["wall_clock"]["model_s"].as_f64(), Some(6.0));
    assert_eq!(request["wall_clock"]["tools_s"].as_f64(), Some(4.0));
    assert_eq!(request["workflow"]["roles"][0]["call_s"].as_f64(), Some(6.0));
}

#[test]
fn role_cost_includes_failed_calls() {
    let attempt = |start: u32, output: u32| {
        json!({
            "request_id": "r", "agent": "writer", "start": start, "end": start + 2, "model": "gpt-4.1",
            "prompt_tokens": 1000, "completion_tokens": output, "success": output > 0,
        })
    };
    let result = run("replay --format json", &lines(&[attempt(0, 0), attempt(2, 100)])).json();
    let role = &result["runs"][0]["workflow"]["roles"][0];
    assert_eq!(role["calls"], 1);
    assert!((role["cost"].as_f64().unwrap() - 0.0048).abs() < 1e-9);
}
