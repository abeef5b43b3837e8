//! Spans of tracing tools, and trajectories.

use serde_json::{Value, json};

use super::{agents, counts, file, lines, only, read};
use brooks::internal::trace::TraceSummary;

/// A span as Python's console exporter writes it.
fn span(id: u32, parent: u32, name: &str, (from, to): (u32, u32), attributes: &Value) -> Value {
    let parent = (parent > 0).then(|| format!("0x{parent:016x}"));
    json!({
        "name": name, "context": {"trace_id": "0xabababababababababababababababab", "span_id": format!("0x{id:016x}")},
        "parent_id": parent, "start_time": format!("2026-05-01T10:00:{from:02}Z"),
        "end_time": format!("2026-05-01T10:00:{to:02}Z"), "attributes": attributes,
    })
}

fn chat(id: u32, parent: u32, times: (u32, u32)) -> Value {
    let usage =
        json!({"gen_ai.operation.name": "chat", "gen_ai.usage.input_tokens": 10, "gen_ai.usage.output_tokens": 1});
    span(id, parent, "chat m", times, &usage)
}

fn agent(id: u32, parent: u32, name: &str, times: (u32, u32)) -> Value {
    let about = json!({"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": name});
    span(id, parent, &format!("invoke_agent {name}"), times, &about)
}

#[test]
fn assigns_calls_to_sibling_agent_spans() {
    let spans = [
        span(1, 0, "workflow.run", (0, 9), &json!({})),
        agent(2, 1, "Writer", (0, 4)),
        chat(3, 1, (0, 2)),
        span(
            4,
            1,
            "execute_tool look",
            (2, 3),
            &json!({"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "look"}),
        ),
        chat(5, 1, (3, 4)),
        agent(6, 1, "Critic", (4, 9)),
        chat(7, 1, (4, 9)),
    ];
    let pretty = spans.iter().map(|span| format!("{span:#}\n")).collect::<Vec<_>>().concat();
    for source in [lines("s.jsonl", &spans), file("s.json", pretty)] {
        let (trace, _) = only("observations", &[source]);
        assert_eq!((counts(&trace), agents(&trace)), ((3, 1, 30, 3), vec!["Writer", "Critic"]));
        let calls =
            |agent: usize| trace.steps.iter().filter(|step| step.is_call() && step.agent.index() == agent).count();
        assert_eq!([calls(0), calls(1)], [2, 1]);
    }
}

#[test]
fn import_prefers_the_openinference_span_kind_to_a_custom_span_type() {
    let own =
        |kind: &str| json!({"openinference.span.kind": kind, "llm.model_name": "m", "llm.token_count.prompt": 10});
    let mut spans = [span(1, 0, "x", (0, 1), &own("EMBEDDING")), span(2, 0, "y", (1, 2), &own("LLM"))];
    for span in &mut spans {
        span["span_type"] = json!("llm");
    }
    assert_eq!(counts(&only("observations", &[lines("s.jsonl", &spans)]).0).0, 1);
}

#[test]
fn graph_nodes_with_calls_become_agents() {
    let node = |id: u32, name: &str, times| {
        let mut node = span(id, 1, name, times, &json!({}));
        node["metadata"] = json!({"langgraph_node": name});
        node
    };
    let spans = [
        span(1, 0, "LangGraph", (0, 9), &json!({})),
        node(2, "planner", (0, 3)),
        chat(3, 2, (0, 3)),
        node(4, "tools", (3, 4)),
        node(5, "writer", (4, 9)),
        chat(6, 5, (4, 9)),
    ];
    // A node without calls is a tool of the graph itself.
    assert_eq!(agents(&only("observations", &[lines("s.jsonl", &spans)]).0), ["planner", "LangGraph", "writer"]);
    // One node that calls models is the graph's only agent.
    assert_eq!(agents(&only("observations", &[lines("s.jsonl", &spans[..4])]).0).len(), 1);
}

fn otlp(id: &str, parent: &str, from: u64, attributes: &[(&str, Value)]) -> Value {
    let attributes: Vec<Value> = attributes.iter().map(|(key, value)| json!({"key": key, "value": value})).collect();
    json!({
        "traceId": "cdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcd", "spanId": id, "parentSpanId": parent, "name": "x",
        "startTimeUnixNano": (1_780_000_000 + from) * 1_000_000_000, "endTimeUnixNano": (1_780_000_009 + from) * 1_000_000_000,
        "attributes": attributes,
    })
}

fn otlp_agent(id: &str, parent: &str, from: u64, name: &str, tokens: u32) -> Value {
    let words = |text: &str| json!({"stringValue": text});
    otlp(
        id,
        parent,
        from,
        &[
            ("gen_ai.operation.name", words("invoke_agent")),
            ("gen_ai.agent.name", words(name)),
            ("gen_ai.usage.input_tokens", json!({"intValue": tokens.to_string()})),
        ],
    )
}

#[test]
fn reads_resource_spans_without_enclosing_list() {
    let usage = [
        ("gen_ai.operation.name", json!({"stringValue": "chat"})),
        ("gen_ai.usage.input_tokens", json!({"intValue": 7})),
    ];
    let batch = |id: &str| json!({"resource": {}, "scopeSpans": [{"spans": [otlp(id, "", 0, &usage)]}]});
    let batches = [batch("0000000000000001"), batch("0000000000000002")];
    let whole = |batch: &Value| format!("{:#}", json!({"resourceSpans": [batch]}));
    for source in [
        lines("a.jsonl", &batches),
        file("b.json", format!("{:#}\n{:#}", batches[0], batches[1])),
        file("c.json", format!("{}\n{}", whole(&batches[0]), whole(&batches[1]))),
    ] {
        assert_eq!(counts(&only("otlp", &[source]).0).2, 14);
    }
    // The line of a damaged document is told.
    let (_, reading) = read("otlp", &[file("d.json", format!("{}\n{{\"resourceSpans\": [}}", whole(&batches[0])))]);
    let last = whole(&batches[0]).lines().count() + 1;
    assert!(reading.problems.to_string().starts_with(&format!("d.json:{last}: ")), "{}", reading.problems);
}

#[test]
fn uses_agent_token_totals_when_calls_have_none() {
    let document =
        |spans: &[Value]| file("a.json", json!({"resourceSpans": [{"scopeSpans": [{"spans": spans}]}]}).to_string());
    let inner = [
        otlp_agent("000000000000000b", "000000000000000a", 1, "b", 200),
        otlp_agent("000000000000000c", "000000000000000a", 2, "c", 50),
    ];
    let with = |outer: u32| [vec![otlp_agent("000000000000000a", "", 0, "a", outer)], inner.to_vec()].concat();
    let (trace, notes) = only("otlp", &[document(&with(300))]);
    assert_eq!((TraceSummary::of(&trace).input_tokens, agents(&trace).len()), (550, 3));
    notes.assert_has("tokens-by-agent", &["3 agents"]);
    // The sum of those inside is no further use.
    assert_eq!(TraceSummary::of(&only("otlp", &[document(&with(250))]).0).input_tokens, 250);
}

#[test]
fn out_of_order_trajectory_step_does_not_affect_others() {
    let step = |seconds: u32| {
        json!({
            "step_id": seconds, "source": "agent", "timestamp": format!("2026-05-01T10:00:{seconds:02}Z"),
            "metrics": {"prompt_tokens": 10, "completion_tokens": 1},
        })
    };
    for version in ["ATIF-v1.5", "1.6"] {
        // The late step is the second, or the first.
        for late in [1, 0] {
            let mut steps = [0, 10, 20, 30].map(step).to_vec();
            steps.insert(late, step(50));
            let document = json!({"schema_version": version, "agent": {"name": "a"}, "steps": steps});
            let source = file("t.json", document.to_string());
            let head = brooks::internal::table::Head { path: "t.json", start: &source.bytes, end: &[] };
            assert!(
                (brooks::internal::trace::import::find("atif").expect("it is there").sniff)(&head).is_some(),
                "{version}"
            );
            let (trace, notes) = only("atif", &[source]);
            assert_eq!((counts(&trace).0, TraceSummary::of(&trace).duration.as_secs()), (5, 30.0));
            let note = notes.assert_has("time-out-of-order", &[]);
            assert!(note.text().contains(&format!("steps[{late}]")), "{notes}");
        }
    }
}

#[test]
fn accepts_python_nan_and_infinity_in_json() {
    let event = json!({
        "event": "model", "timestamp": "2026-05-01T10:00:00Z", "completed": "2026-05-01T10:00:09Z", "model": "m",
        "output": {"usage": {"input_tokens": 10, "output_tokens": 1}},
    });
    let log =
        json!({"eval": {}, "samples": [{"id": "NaN", "scores": {"a": {"value": "@"}}, "events": [event]}]}).to_string();
    for number in ["NaN", "Infinity", "-Infinity"] {
        let (trace, _) = only("inspect", &[file("l.json", log.replace("\"@\"", number))]);
        assert_eq!((counts(&trace), agents(&trace)), ((1, 0, 10, 1), vec!["sample NaN"]), "{number}");
    }
    let spans = [chat(1, 0, (0, 1)), chat(2, 0, (1, 2))].map(|span| span.to_string().replace("\"links\"", "\"l\""));
    let text = spans.join("\n").replace("\"name\":\"chat m\"", "\"name\":\"chat m\",\"score\":NaN");
    assert_eq!(counts(&only("observations", &[file("s.jsonl", text)]).0).0, 2);
}

#[test]
fn summary_distinguishes_missing_token_counts_from_zero() {
    let mut spans = [chat(1, 0, (0, 1)), chat(2, 0, (1, 2)), chat(3, 0, (2, 3))];
    spans[1]["attributes"] = json!({"gen_ai.operation.name": "chat"});
    let summary = TraceSummary::of(&only("observations", &[lines("s.jsonl", &spans)]).0);
    assert_eq!((summary.llm_calls, summary.calls_with_input, summary.known_input()), (3, 2, Some(20)));
    let summary = TraceSummary::of(&only("observations", &[lines("s.jsonl", &spans[1..2])]).0);
    assert_eq!((summary.known_input(), summary.known_output()), (None, None), "absent is not 0");
}
