//! Many requests of an application as one graph, and the selection of one of them.

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::binary::brooks;

/// Returns the spans of a request. Each word of `steps` is a call of one second, `name()` is a tool, `3*name` are calls
/// side by side, and a final `!` fails the request.
fn request(id: &str, steps: &str) -> String {
    let mut spans: Vec<Value> = Vec::new();
    let mut add = |is_root: bool, (start, end): (usize, usize), attributes: Value| {
        let nanos = |seconds: usize| format!("{}000000000", 1_800_000_000 + seconds);
        let (own, parent) = if is_root { (1, 0) } else { (spans.len() + 2, 1) };
        spans.push(json!({
            "traceId": id, "spanId": format!("{own:016x}"), "parentSpanId": format!("{parent:016x}"), "name": "span",
            "startTimeUnixNano": nanos(start), "endTimeUnixNano": nanos(end), "attributes": attributes,
        }));
    };
    let words: Vec<&str> = steps.split(' ').filter(|word| *word != "!").collect();
    for (at, word) in words.iter().enumerate() {
        let (width, name) = word.split_once('*').map_or((1, *word), |(width, name)| (width.parse().unwrap(), name));
        let attributes = match name.strip_suffix("()") {
            Some(tool) => json!({ "gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": tool }),
            // The input grows by each reply, as in a conversation.
            None => json!({
                "gen_ai.operation.name": "chat", "gen_ai.agent.name": name, "gen_ai.request.model": "gpt-4o",
                "gen_ai.usage.input_tokens": 1000 + 100 * at, "gen_ai.usage.output_tokens": 100,
            }),
        };
        (0..width).for_each(|_| add(false, (at, at + 1), attributes.clone()));
    }
    add(true, (0, words.len()), if steps.ends_with('!') { json!({ "error.type": "Timeout" }) } else { json!({}) });
    json!({ "resourceSpans": [{ "scopeSpans": [{ "spans": spans }] }] }).to_string()
}

/// Writes requests with the ids `ab01`, `ab02`, .. to spans.jsonl.
fn recording(requests: &[&str]) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    let lines: Vec<_> = (1..).zip(requests).map(|(number, steps)| request(&format!("ab{number:02}"), steps)).collect();
    std::fs::write(folder.path().join("spans.jsonl"), lines.join("\n")).unwrap();
    folder
}

/// Returns the lines of the graph, without their indentation.
fn graph(requests: &[&str]) -> Vec<String> {
    let folder = recording(requests);
    let text = brooks("replay spans.jsonl").within(&folder).run().done();
    let (_, rest) = text.split_once(" requests:").unwrap();
    let lines = rest.lines().map(str::trim).filter(|line| !line.is_empty());
    lines.take_while(|line| !line.starts_with("The slowest") && !line.starts_with("Parts")).map(str::to_owned).collect()
}

const DESK: [&str; 5] = [
    "router planner 2*worker writer critic tagger",
    "router planner 5*worker writer critic writer critic writer critic tagger",
    "router planner worker writer critic tagger",
    "router search() answer tagger",
    "router search() !",
];

#[test]
fn workflow_graph_merges_branches_loops_and_fan_outs() {
    let research = "60 %  planner → [1–5 × worker] → (writer → critic) 1–3 times";
    assert_eq!(graph(&DESK), ["router", research, "40 %  search → answer", "tagger"]);
}

#[test]
fn graph_shows_share_of_optional_steps() {
    assert_eq!(graph(&["a b c d", "a d", "a d", "a b d"]), ["a → {50 % b → {50 % c}} → d"]);
}

#[test]
fn role_that_runs_before_and_after_a_fan_out_is_not_drawn_as_a_loop() {
    assert_eq!(graph(&["lead 2*worker lead", "lead 3*worker lead"]), ["lead → [2–3 × worker] → lead"]);
}

#[test]
fn workflow_graph_keeps_branches_with_shared_tool_separate() {
    let requests = ["boss a find() a boss b find() b boss", "boss b find() b boss b find() b boss"];
    assert_eq!(graph(&requests), ["(boss → {50 % b → find → b | 17 % a → find → a}) 3 times"]);
}

#[test]
fn workflow_graph_shows_opposite_step_orders_as_separate_branches() {
    assert_eq!(graph(&["a b", "a b", "a b", "b a"]), ["75 %  a → b", "25 %  b → a"]);
}

#[test]
fn workflow_graph_summarises_excess_branches() {
    let requests: Vec<String> = ('a'..='t').map(|name| format!("router {name}x")).collect();
    let lines = graph(&requests.iter().map(String::as_str).collect::<Vec<_>>());
    assert_eq!((lines.len(), lines.last().unwrap().as_str()), (13, "45 %  9 more branches"));
}

#[test]
fn html_pages_show_workflow_graph_and_slowest_request() {
    let folder = recording(&DESK.map(|steps| steps.replace("tagger", "<b>tagger")).each_ref().map(String::as_str));
    for command in ["replay", "sweep"] {
        brooks(&format!("{command} spans.jsonl --html page.html")).within(&folder).run().done();
        let page = std::fs::read_to_string(folder.path().join("page.html")).unwrap();
        // The router reads 1,000 tokens at $2.50 a million, and writes 100 at $10.
        let graph = ["60 %", "1–5 side by side", "1–3 times", "1.0 s · $0.0035", "1 failure here"];
        for part in graph.into_iter().chain(["p50 6.0 s", "took 10.0 s"]) {
            assert!(page.contains(part), "{command}: {part}");
        }
        assert!(page.contains("&lt;b&gt;tagger") && !page.contains("<b>tagger"), "{command}");
    }
}

#[test]
fn request_can_be_selected_by_number_id_or_slowest() {
    let folder = recording(&DESK);
    let run = |wanted: &str| brooks(&format!("replay spans.jsonl#{wanted} --format json")).within(&folder).run();
    for (wanted, id) in [("3", "ab03"), ("ab04", "ab04"), ("slowest", "ab02")] {
        let runs = run(wanted).json()["runs"].take();
        assert_eq!((runs.as_array().unwrap().len(), &runs[0]["trace"]), (1, &json!(id)));
    }
    let refuse = |wanted: &str| brooks(&format!("replay spans.jsonl#{wanted}")).within(&folder).run();
    refuse("ab0").fails(2, "5 runs whose id starts with ab0");
    refuse("fastest").fails(2, "expected a number from 1 to 5, the id of a run, or slowest");
    let swept = brooks("sweep spans.jsonl#slowest -n 1 --format json").within(&folder).run().json();
    assert_eq!(swept["rows"][0]["makespan_s.mean"], 14.0);
}
