//! The graph of a recorded workflow, as `replay` shows it.
//!
//! tests/workflows has runs of real frameworks against a mock model, without the text of their messages.

use std::path::Path;

use serde_json::{Value, json};

use super::{Spans, replayed};
use crate::support::binary::brooks;

/// Returns a map-reduce with three workers on two slots, each of which needs 100 ms before its call. The program spends
/// 2 s before it starts them, and 500 ms at the end.
fn map_reduce() -> Spans {
    let mut spans = Spans::new(7000);
    spans.call(1, "planner", (0, 1000), 200);
    for times in [(3100, 4000), (3100, 4500), (4100, 5500)] {
        spans.call(1, "worker", times, 300);
    }
    spans.call(1, "synth", (5500, 6500), 500);
    spans
}

#[test]
fn framework_traces_give_same_graph_before_and_after_import() {
    let folder = tempfile::tempdir().unwrap();
    for (name, outline, concurrency) in [
        ("pydantic-ai-delegation", "planner → [8 × worker] → planner", 2),
        ("adk-tools", "planner → [8 × (worker → tool → worker)] → synth", 8),
        ("agent-framework-graph", "planner → [4 × extract] → [4 × draft]", 4),
        ("agent-framework-chat", "member 4 times", 1),
        ("openllmetry-pipeline", "[4 × (extract → draft → check)]", 1),
    ] {
        let file = format!("{name}.otlp.jsonl.gz");
        let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/workflows").join(&file);
        std::fs::copy(source, folder.path().join(&file)).unwrap();
        let run = |line: String| brooks(line.as_str()).within(&folder).run();
        let workflow = |file: &str| run(format!("replay {file} --format json")).json()["runs"][0]["workflow"].take();
        let direct = workflow(&file);
        let graph = &direct["graph"];
        assert_eq!((&graph["outline"], &graph["concurrency"]), (&json!(outline), &json!(concurrency)), "{name}");
        assert_eq!(graph["order_inferred"], false, "{name}");
        run(format!("import auto {file} -o {name}.steps.jsonl")).done();
        assert_eq!(workflow(&format!("{name}.steps.jsonl")), direct, "{name}");
    }
}

#[test]
fn gaps_between_workflow_steps_exclude_slot_waits_and_overlapping_time() {
    let graph = map_reduce().graph();
    assert_eq!(graph["outline"], "planner → [3 × worker] → synth");
    assert_eq!([&graph["concurrency"], &graph["max_concurrency"], &graph["items"]], [2, 3, 3]);
    let tasks = graph["tasks"].as_array().unwrap();
    let gaps =
        |task: &Value| task["steps"].as_array().unwrap().iter().map(|step| step["gap_s"].clone()).collect::<Value>();
    assert_eq!(tasks.iter().map(gaps).collect::<Value>(), json!([[0, 2], [0.1], [0.1], [0.1], [0]]));
    let after = tasks.iter().map(|task| task["after"].clone()).collect::<Value>();
    assert_eq!(after, json!([[], [0], [0], [0], [1, 2, 3]]));
    assert_eq!([&graph["tail_s"], &graph["recorded_s"]], [0.5, 7.0]);
}

#[test]
fn workflow_graph_treats_independent_calls_of_one_role_as_parallel() {
    let outline = |calls: &[(&str, u64)]| Spans::in_sequence(calls).graph()["outline"].take();
    assert_eq!(outline(&[("w1", 300), ("w2", 900), ("w3", 400), ("sum", 500)]), "[3 × w] → sum");
    assert_eq!(outline(&[("a", 300), ("b", 300), ("a", 300), ("b", 300)]), "[2 × (a → b)]");
    assert_eq!(outline(&[("a", 300), ("b", 400), ("a", 500), ("b", 600)]), "(a → b) 2 times");
    // A debate: the second round reads the three replies of the first.
    assert_eq!(outline(&[("m", 200), ("m", 200), ("m", 200), ("m", 500), ("m", 500), ("m", 500)]), "[3 × m] 2 times");
    let rounds = [("w", 200), ("w", 200), ("lead", 300), ("w", 200), ("w", 200), ("lead", 300)];
    assert_eq!(outline(&rounds), "([2 × w] → lead) 2 times");
    assert_eq!(Spans::in_sequence(&rounds).graph()["order_inferred"], true);
}

#[test]
fn workflow_graph_does_not_count_the_judge_as_a_speaker_in_a_chat() {
    let chat = Spans::in_sequence(&[("a", 300), ("b", 400), ("a", 500), ("b", 600), ("judge", 700)]).graph();
    assert_eq!((&chat["speakers"], &chat["items"]), (&json!(2), &Value::Null));
}

#[test]
fn two_waves_of_calls_form_one_parallel_stage_unless_the_input_grows() {
    let waves = |second_input: u64| {
        let mut spans = Spans::new(2000);
        for (times, input) in [((0, 1000), 300), ((1010, 2000), second_input)] {
            spans.call(1, "worker", times, input);
            spans.call(1, "worker", times, input);
        }
        spans.graph()["outline"].take()
    };
    assert_eq!(waves(300), "[4 × worker]");
    assert_eq!(waves(500), "[2 × worker] 2 times");
}

#[test]
fn workflow_graph_attaches_a_call_to_the_branch_that_ended_last() {
    let mut spans = Spans::new(3000);
    for (role, times) in [("draft", (0, 1000)), ("draft", (0, 1500)), ("check", (1000, 2500)), ("check", (1500, 3000))]
    {
        spans.call(1, role, times, 300);
    }
    assert_eq!(spans.graph()["outline"], "[2 × (draft → check)]");
}

#[test]
fn graph_keeps_final_step_inside_the_last_branch() {
    let mut spans = Spans::new(4000);
    for (role, times) in [("draft", (0, 1000)), ("draft", (0, 3000)), ("check", (1000, 2000)), ("check", (3000, 4000))]
    {
        spans.call(1, role, times, 300);
    }
    assert_eq!(spans.graph()["outline"], "[2 × (draft → check)]");
}

#[test]
fn graph_treats_roles_with_same_input_as_independent() {
    let outline = |input: u64| {
        let mut spans = Spans::new(2000);
        spans.call(1, "legal", (0, 1000), 300);
        spans.call(1, "market", (0, 1500), 302);
        spans.call(1, "risk", (1000, 2000), input);
        spans.graph()["outline"].take()
    };
    assert_eq!(outline(305), "[legal | market | risk]");
    assert_eq!(outline(400), "[market | legal → risk]");
}

#[test]
fn branch_frees_its_concurrency_slot_while_queued_between_calls() {
    let mut spans = Spans::new(4000);
    for start in [0, 0, 1000, 1000] {
        let item = spans.add(1, (0, start + 3000), &json!({}));
        spans.call(item, "draft", (start, start + 1000), 300);
        spans.call(item, "check", (start + 2000, start + 3000), 300);
    }
    let graph = spans.graph();
    assert_eq!((&graph["outline"], &graph["concurrency"]), (&json!("[4 × (draft → check)]"), &json!(2)));
    let tasks = graph["tasks"].as_array().unwrap();
    assert!(tasks.len() == 8 && tasks.iter().all(|task| task["steps"][0]["gap_s"] == 0), "{graph}");
}

#[test]
fn graph_prefers_langgraph_step_metadata_over_times_and_roles() {
    let mut spans = Spans::new(4000);
    for (index, (node, step)) in (0..).zip([("legal", 1), ("market", 1), ("retry", 2), ("retry", 3)]) {
        let metadata = json!({ "langgraph_node": node, "langgraph_step": step }).to_string();
        let times = (1000 * index, 1000 * (index + 1));
        let wrapper = spans.add(1, times, &json!({ "metadata": metadata }));
        spans.call(wrapper, "graph", times, 300);
    }
    assert_eq!(spans.graph()["outline"], "[legal | market] → retry 2 times");
}

#[test]
fn parallel_tools_do_not_raise_graph_concurrency() {
    let mut spans = Spans::in_sequence(&[("agent", 300)]);
    spans.tool("search", (1000, 1500));
    spans.tool("fetch", (1000, 1800));
    spans.call(1, "agent", (1800, 2500), 900);
    let graph = spans.graph();
    assert_eq!((&graph["outline"], &graph["concurrency"]), (&json!("agent → tool → agent"), &json!(1)));
    assert_eq!(graph["tasks"][0]["steps"][1]["time_s"], 0.8);
}

#[test]
fn import_tells_coding_agents_from_workflows_by_service_name_or_edit_tools() {
    let is_workflow = |service: &str, tool: &str| {
        let mut spans = map_reduce();
        spans.tool(tool, (6500, 6600));
        !replayed(&spans.text(service))["workflow"].is_null()
    };
    assert!(is_workflow("app", "search") && is_workflow("brooks-brothers", "search"));
    assert!(!is_workflow("app", "apply_patch") && !is_workflow("claude-code", "search"));
    assert!(!replayed(&map_reduce().text("claude-code"))["workflow"].is_null(), "calls alone show no coding");
}

#[test]
#[ignore = "left to CI: needs a very large input"]
fn graph_keeps_every_call_of_deeply_nested_spans() {
    let mut spans = Spans::new(1_000_000);
    let mut parent = 1;
    for index in 0..1000 {
        parent = spans.add(parent, (1000 * index, 1_000_000), &json!({}));
        spans.call(parent, "speaker", (1000 * index, 1000 * (index + 1)), 100 * (index + 1));
    }
    assert_eq!(spans.graph()["outline"], "speaker 1000 times");
}

#[test]
fn replay_accepts_a_trace_without_span_data_but_rejects_corrupt_span_data() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("spans.json"), map_reduce().text("app")).unwrap();
    brooks("import auto spans.json -o run.steps.jsonl").within(&folder).run().done();
    let native = std::fs::read_to_string(folder.path().join("run.steps.jsonl")).unwrap();
    let old = replayed(&native.replace("x.spans", "x.unknown"));
    assert_eq!(old["workflow"]["graph"]["outline"], "planner → [3 × worker] → synth");
    std::fs::write(folder.path().join("bad.steps.jsonl"), native.replace("{\"parent\":0", "{\"parent\":9")).unwrap();
    brooks("replay bad.steps.jsonl").within(&folder).run().fails(2, "x.spans");
}

#[test]
fn runs_that_end_in_an_error_are_not_completed() {
    let mut raised = map_reduce();
    let mut last_call = map_reduce();
    let mut retried = map_reduce();
    raised.0[0]["status"] = json!({ "code": 2 });
    last_call.0[5]["attributes"]["error.type"] = json!("RateLimitError");
    // A branch outlives the run.
    last_call.call(1, "worker", (5500, 8000), 300);
    retried.0[2]["attributes"]["error.type"] = json!("RateLimitError");
    let runs = [raised, last_call, retried, map_reduce()];
    let lines = runs.iter().enumerate().map(|(index, run)| run.text("app").replace("\"t\"", &format!("\"t{index}\"")));
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("spans.jsonl"), lines.collect::<Vec<_>>().join("\n")).unwrap();
    let analyzed = brooks("analyze spans.jsonl").within(&folder).run().done();
    assert!(analyzed.contains("4 recorded runs, 2 completed, 2 failed"), "{analyzed}");
    let replayed = brooks("replay spans.jsonl").within(&folder).run().done();
    assert!(replayed.contains("2 requests ended in an error"), "{replayed}");
}

#[test]
fn overlapping_spans_with_one_response_id_are_one_call() {
    let calls = |id: &str, second: (u64, u64)| {
        let mut spans = Spans::new(2000);
        for times in [(0, 1000), second] {
            spans.call(1, "agent", times, 300)["gen_ai.response.id"] = json!(id);
        }
        replayed(&spans.text("app"))["counts"]["llm_calls"]["recorded"].take()
    };
    assert_eq!(calls("chatcmpl-9xYz0123456789abcdef", (10, 990)), 1);
    assert_eq!(calls("chatcmpl-9xYz0123456789abcdef", (1000, 2000)), 2, "a cache repeats the id");
    assert_eq!(calls("mock", (10, 990)), 2, "a mock has one id for all calls");
}

#[test]
fn protobuf_error_suggests_json_setting() {
    let folder = tempfile::tempdir().unwrap();
    let request = b"\x0a\x19\x0a\x17\x0a\x15\x0a\x0cservice.name\x12\x05\x0a\x03app";
    std::fs::write(folder.path().join("spans.pb"), request).unwrap();
    brooks("replay spans.pb").within(&folder).run().fails(2, "format: json");
}

#[test]
fn html_page_escapes_role_names() {
    let folder = tempfile::tempdir().unwrap();
    let spans = Spans::in_sequence(&[("<b>lead</b>", 300), ("worker", 300), ("worker", 300)]);
    std::fs::write(folder.path().join("spans.json"), spans.text("app")).unwrap();
    let text = brooks("replay spans.json --html page.html").within(&folder).run().done();
    assert!(text.contains("Workflow: <b>lead</b> → [2 × worker]"), "{text}");
    let page = std::fs::read_to_string(folder.path().join("page.html")).unwrap();
    assert!(page.contains("2 side by side") && page.contains("&lt;b&gt;lead") && !page.contains("<b>lead"));
}
