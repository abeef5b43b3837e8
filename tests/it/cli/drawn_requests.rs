//! Timelines, narration and exported traces of workflows, which have a lane for each role or request.

use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::{Ran, brooks};
use crate::support::text::flat;

/// Two workers take 12 s for a request, and one arrives every 4 s. Request 3 therefore waits from 8 s to 12 s.
const DESK: &str = r"
workload:
  workflow:
    - { role: triage, time: 4s, input: 500, output: 50 }
    - { role: answer, time: 8s, input: 800, output: 300 }
  requests: { count: 6, interarrival: 4s, slots: 2 }
";

/// Two searches take both slots, so the lookup waits from 4 s to 12 s.
const FAN: &str = r"
workload:
  workflow:
    - { role: plan, time: 4s, input: 500, output: 50 }
    - parallel:
        - { role: search, time: 8s, input: 800, output: 300, items: 2 }
        - { role: lookup, time: 8s, input: 800, output: 300 }
    - { role: fetch, time: 2s, returns: 100 }
team: { agents: 2 }
";

struct Folder(TempDir);

impl Folder {
    fn new() -> Folder {
        let folder = TempDir::new().unwrap();
        for (name, text) in [("desk.yaml", DESK), ("fan.yaml", FAN)] {
            std::fs::write(folder.path().join(name), text).unwrap();
        }
        Folder(folder)
    }

    fn run(&self, line: &str) -> Ran {
        brooks(line).within(&self.0).run().exits(0)
    }

    fn read(&self, name: &str) -> String {
        std::fs::read_to_string(self.0.path().join(name)).unwrap()
    }
}

#[test]
fn a_load_has_a_lane_for_each_request_with_its_wait() {
    let folder = Folder::new();
    let story = flat(&folder.run("run desk.yaml --narrate --timeline t.svg").stdout);
    assert!(story.contains("12.0 s request 3 has waited 4.0 s for a free slot"), "{story}");
    assert!(story.contains("24.0 s request 3 is answered after 16.0 s"), "{story}");

    let svg = folder.read("t.svg");
    assert!(svg.contains("6 requests: done in 40.0 s"), "{svg}");
    assert!(svg.contains("<title>waiting for a free slot: 8.0 s to 12.0 s</title>"), "{svg}");
    for role in ["triage", "answer"] {
        assert_eq!(svg.matches(&format!("<title>{role} #")).count(), 6, "{role}");
    }
}

#[test]
fn a_wait_for_a_tool_is_narrated_when_it_ends() {
    let folder = Folder::new();
    let story = flat(&folder.run("run fan.yaml -n 3 --set fetch.items=2 --set tools.fetch.slots=1 --narrate").stdout);
    let (_, later) = story.split_once("12.0 s fetch (2) queues for").unwrap_or_else(|| panic!("{story}"));
    assert!(later.contains("14.0 s fetch (2) has waited 2.0 s for a slot of the tool"), "{story}");
}

#[test]
fn a_step_that_waits_for_another_of_its_role_shows_its_whole_wait() {
    let folder = Folder::new();
    // The third search and the lookup are ready after 4 s. The first two searches hold both slots until 12 s.
    let story = flat(&folder.run("run fan.yaml --set search.items=3 --narrate").stdout);
    assert!(story.contains("search (3) has waited 8.0 s for a free slot"), "{story}");
}

#[test]
fn a_single_request_has_lanes_for_its_roles() {
    let folder = Folder::new();
    let story = flat(&folder.run("run fan.yaml --narrate --trace-out t.steps.jsonl").stdout);
    assert!(story.contains("has waited 8.0 s for a free slot"), "{story}");
    assert!(story.contains("22.0 s the request is answered"), "{story}");

    let header: Value = serde_json::from_str(folder.read("t.steps.jsonl").lines().next().unwrap()).unwrap();
    let lanes: Vec<&Value> =
        header["agents"].as_array().unwrap().iter().map(|agent| &agent["gen_ai.agent.name"]).collect();
    assert_eq!(lanes, ["plan", "search", "search (2)", "lookup", "fetch"]);
}

#[test]
fn exported_traces_of_a_load_replay_with_every_call() {
    let folder = Folder::new();
    for trace in ["t.steps.jsonl", "t.otlp.jsonl"] {
        folder.run(&format!("run desk.yaml --trace-out {trace}"));
        let replay = flat(&folder.run(&format!("replay {trace}")).stdout);
        assert!(replay.contains("Calls 12,"), "{replay}");
        assert!(replay.contains("took 40.0 s"), "{replay}");
    }

    // A request does not wait before it arrives or after its answer.
    let replay = flat(&folder.run("replay t.steps.jsonl -v").stdout);
    assert!(!replay.contains("not recorded"), "{replay}");
    assert!(replay.contains("request 3 16.0 s 12.0 s (75 %) 4.0 s (25 %)"), "{replay}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn exported_traces_state_the_cost_of_each_call() {
    let folder = Folder::new();
    let scenario = "
workload:
  history: none
  workflow: [{ role: triage, time: 1s, input: 100000 }, { role: answer, time: 1s, output: 20000 }]
  requests: { count: 2, interarrival: 1s }
prices: { input: 3, output: 15 }
roles: { answer: { prices: { output: 50 } } }
";
    std::fs::write(folder.0.path().join("priced.yaml"), scenario).unwrap();
    for trace in ["t.steps.jsonl", "t.otlp.jsonl"] {
        folder.run(&format!("run priced.yaml --trace-out {trace}"));
        // Each of the two requests costs $0.30 + $1.00.
        let replay = folder.run(&format!("replay {trace}")).stdout;
        assert!(replay.contains("$2.60"), "{replay}");
    }
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn a_request_that_runs_out_of_retries_is_narrated_as_failed() {
    let folder = Folder::new();
    let failing = "--set api_errors.rate=1 --set retry.attempts=1 --narrate";
    let story = folder.run(&format!("run desk.yaml {failing}")).stdout;
    assert_eq!(story.matches("has failed after").count(), 6, "{story}");
    assert_eq!(story.matches("starts \"triage").count(), 6, "{story}");
    assert!(!story.contains("starts \"answer"), "{story}");
    assert!(folder.run(&format!("run fan.yaml {failing}")).stdout.contains("the request has failed"));
}

#[test]
fn the_picture_of_a_comparison_gives_the_time_of_a_whole_request() {
    let folder = Folder::new();
    // All six requests arrive at once, so the two workers have no arrival rate to keep up with.
    std::fs::write(folder.0.path().join("desk.yaml"), DESK.replace("interarrival: 4s, ", "")).unwrap();
    folder.run("compare desk.yaml fan.yaml -r 2 --timeline t.svg");
    let svg = folder.read("t.svg");
    // The requests wait 0, 0, 12, 12, 24 and 24 s.
    assert!(svg.contains("a request takes 24.0 s on average"), "{svg}");
    assert!(!svg.contains("agent"), "{svg}");
}
