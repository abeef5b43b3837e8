//! Steps whose time another step could hide: the call of a remote agent, and bars that overlap in a viewer.

use serde_json::Value;

use crate::support::binary::brooks;
use crate::support::files::{project, root};

#[test]
fn remote_agent_call_lasts_as_long_as_its_span() {
    let spans =
        std::fs::read_to_string(root().join("tests/acceptance/recordings/inputs/workers/remote-agent.jsonl")).unwrap();
    let folder = project(&[("spans.jsonl", &spans)]);
    let sweep = brooks("sweep spans.jsonl --format json").within(&folder).run().json();

    let steps = sweep["steps"].as_array().unwrap();
    let remote = steps.iter().find(|step| step["name"] == "b" && step["kind"] == "role").unwrap();
    assert!((remote["time_s"].as_f64().unwrap() - 0.303).abs() < 0.001, "{remote}");
}

#[test]
fn overlapping_bars_get_their_own_perfetto_track() {
    let log =
        "start,end,model,input_tokens,output_tokens\n0.001,4.002,m,10,5\n2.003,6.004,m,11,5\n5.005,7.006,m,12,5\n";
    let folder = project(&[("log.csv", log)]);
    brooks("replay log.csv --trace-out run.trace.json").within(&folder).run().done();
    let trace: Value = serde_json::from_slice(&std::fs::read(folder.path().join("run.trace.json")).unwrap()).unwrap();

    let events = trace["traceEvents"].as_array().unwrap();
    let threads: Vec<u64> =
        events.iter().filter(|event| event["cat"] == "work").filter_map(|bar| bar["tid"].as_u64()).collect();
    assert_eq!(threads, [1, 2, 1]);
    assert!(events.iter().any(|event| event["tid"] == 2 && event["args"]["name"] == "llm (2)"));
}
