//! Each call counts once, and each request is one run.

use brooks::internal::trace::{Operation, Trace};
use serde_json::{Value, json};

use super::{agent, call, read, span, totals, warnings, with};

fn root(path: &str, times: (f64, f64)) -> Value {
    span(path, "job", times, json!({}))
}

/// Returns the same call as [`call`], as `OpenInference` records it.
fn twin(path: &str, times: (f64, f64)) -> Value {
    let attributes = json!({
        "openinference.span.kind": "LLM", "llm.model_name": "gpt-4.1-2025-04-14",
        "llm.token_count.prompt": 1000, "llm.token_count.completion": 100,
    });
    span(path, "ChatOpenAI", times, attributes)
}

fn node(path: &str, step: u32, times: (f64, f64)) -> Value {
    span(path, "work", times, json!({ "langgraph_node": "work", "langgraph_step": step, "thread_id": "7" }))
}

fn tools(trace: &Trace) -> Vec<&str> {
    let steps = trace.steps.iter().filter(|step| step.operation == Operation::ExecuteTool);
    steps.map(|step| trace.name(step.more().tool.expect("a name"))).collect()
}

#[test]
fn import_merges_doubly_instrumented_calls_but_not_parallel_calls() {
    let own = [root("t/r", (0.0, 2.0)), call("t/r/a", (0.0, 2.0)), call("t/r/b", (0.0, 2.0))];
    for [c, d] in [["t/r/c", "t/r/d"], ["u/c", "v/d"]] {
        let traces = read(&[&own[..], &[twin(c, (0.004, 1.998)), twin(d, (0.004, 1.998))]].concat());
        assert_eq!((totals(&traces), warnings(&traces)), (vec![(2, 2000, 2000)], String::new()));
    }
    let other = with(twin("t/r/c", (0.004, 1.998)), "llm.token_count.completion", 99);
    assert_eq!(totals(&read(&[&own[..], &[other]].concat())), [(3, 3000, 2000)]);
}

#[test]
fn import_merges_duplicate_spans_without_tokens_only_if_two_libraries_named_them() {
    let calls = |[outer, inner]: [&str; 2]| {
        let bare = |path, name, times| span(path, name, times, json!({ "openinference.span.kind": "LLM" }));
        totals(&read(&[
            root("t/r", (0.0, 2.0)),
            bare("t/r/a", outer, (0.0, 2.0)),
            bare("t/r/b", inner, (0.002, 1.998)),
        ]))[0]
            .0
    };
    assert_eq!([["ChatOpenAI", "ChatCompletion"], ["ChatOpenAI"; 2], ["poem", "ChatOpenAI"]].map(calls), [1, 2, 2]);
}

#[test]
fn agent_span_usage_counts_as_call_only_without_child_calls() {
    let lead = with(agent("t/r", "lead", (0.0, 2.0)), "gen_ai.usage.input_tokens", 3000);
    assert_eq!(totals(&read(&[lead.clone(), call("t/r/a", (0.0, 2.0))])), [(1, 1000, 2000)]);
    let delegated = [lead, agent("t/r/s", "helper", (0.0, 2.0)), call("t/s/a", (0.0, 2.0))];
    assert_eq!(totals(&read(&delegated))[0].1, 3000);
}

#[test]
fn import_attaches_orphan_calls_to_a_trace_only_if_exactly_one_encloses_them() {
    let mut spans = vec![root("t/r", (0.0, 4.0)), call("u/a", (0.0, 2.0)), call("v/b", (2.0, 4.0))];
    assert!(warnings(&read(&spans)).contains("while other traces are open"), "the process is not known");
    spans = spans.into_iter().map(|span| with(span, "service.name", "app")).collect();
    let traces = read(&spans);
    assert_eq!((totals(&traces), warnings(&traces)), (vec![(2, 2000, 4000)], String::new()));
    spans.push(with(root("w/r", (0.0, 5.0)), "service.name", "app"));
    let traces = read(&spans);
    assert!(traces.len() == 2 && warnings(&traces).contains("while other traces are open"));
    assert!(warnings(&read(&spans[1..3])).contains("count as separate runs"));
}

#[test]
fn import_joins_two_traces_only_if_the_second_resumes_the_same_graph() {
    let runs = |step| {
        let first = [root("t/r", (0.0, 2.0)), node("t/r/n", 1, (0.0, 2.0)), call("t/n/a", (0.0, 2.0))];
        let second = [root("u/r", (60.0, 62.0)), node("u/r/n", step, (60.0, 62.0)), call("u/n/a", (60.0, 62.0))];
        totals(&read(&[first, second].concat()))
    };
    assert_eq!(runs(2), [(2, 2000, 4000)]);
    assert_eq!([runs(1), runs(4)], [[(1, 1000, 2000); 2]; 2]);
}

#[test]
fn clock_skew_is_corrected_or_reported() {
    let spans = |service: &str| {
        let local = [root("t/r", (3.0, 7.0)), call("t/r/a", (3.0, 5.0)), root("t/r/c", (5.0, 7.0))];
        let remote = with(call("t/c/b", (2.0, 4.0)), "service.name", service);
        read(&[&local.map(|span| with(span, "service.name", "app"))[..], &[remote]].concat())
    };
    assert_eq!((totals(&spans("remote")), warnings(&spans("remote"))), (vec![(2, 2000, 4000)], String::new()));
    assert!(warnings(&spans("app")).contains("starts 3.0 s before its parent"));
}

#[test]
fn reply_from_a_client_side_cache_is_not_counted_as_a_call() {
    let spans = |fast| read(&[root("t/r", (0.0, 3.0)), call("t/r/a", (0.0, 2.0)), fast]);
    let fast = call("t/r/b", (2.0, 2.004));
    assert!(warnings(&spans(fast.clone())).contains("if a cache of the client answered"));
    let traces = spans(with(fast, "output.value", r#"{"usage_metadata": {"total_cost": 0}}"#));
    assert_eq!((totals(&traces), warnings(&traces)), (vec![(1, 1000, 2000)], String::new()));
}

#[test]
fn import_treats_retrievers_embeddings_and_empty_nodes_as_tools() {
    let of_kind = |path, name, times, kind: &str| span(path, name, times, json!({ "openinference.span.kind": kind }));
    let traces = read(&[
        root("t/r", (0.0, 6.0)),
        of_kind("t/r/s", "search", (0.0, 2.0), "RETRIEVER"),
        of_kind("t/s/q", "embed_query", (0.0, 1.0), "EMBEDDING"),
        with(of_kind("t/r/e", "index", (2.0, 3.0), "EMBEDDING"), "llm.token_count.prompt", 50_000),
        node("t/r/n", 1, (3.0, 4.0)),
        call("t/r/a", (4.0, 6.0)),
    ]);
    assert_eq!((tools(&traces[0]), totals(&traces)), (vec!["search", "index", "work"], vec![(1, 51_000, 6000)]));
    let embeddings: Vec<_> = traces[0].steps.iter().filter_map(|step| step.more().extra.get("x.embeddings")).collect();
    assert_eq!(embeddings, [&json!([["", 50_000]])]);
}

#[test]
fn unrecovered_agent_error_fails_the_run() {
    let failed = with(agent("t/r/g", "writer", (0.0, 2.0)), "error.type", "MaxTurnsExceeded");
    let mut spans = vec![root("t/r", (0.0, 4.0)), failed, call("t/g/a", (0.0, 1.9))];
    let success = |spans: &[Value]| read(spans)[0].header.outcome.as_ref().and_then(|outcome| outcome.success);
    assert_eq!(success(&spans), Some(false));
    spans.push(call("t/r/b", (2.0, 4.0)));
    assert_eq!(success(&spans), None);
}

#[test]
fn reply_that_is_fetched_again_or_cached_is_not_billed() {
    for (key, value) in [("gen_ai.operation.name", json!("fetch_response")), ("gen_ai.response.cached", json!(true))] {
        let again = with(call("t/r/b", (3.0, 3.1)), key, value);

        let traces = read(&[root("t/r", (0.0, 4.0)), call("t/r/a", (0.0, 2.0)), again]);

        let (calls, input_tokens, _) = totals(&traces)[0];
        assert_eq!((calls, input_tokens), (1, 1000), "{key}");
    }
}
