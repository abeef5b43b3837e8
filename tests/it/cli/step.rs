//! `brooks run --step`: commands from a pipe, and all steps without any.

use crate::support::binary::brooks;

const RUN: &str = "run forgotten-claim --step --seed 5";

fn stepped(commands: &str) -> String {
    brooks(RUN).stdin(commands.as_bytes()).run().done()
}

#[test]
fn step_mode_without_commands_lists_all_steps() {
    let list = stepped("");
    let story = brooks("run forgotten-claim --narrate --seed 5").run().done();
    let lines: Vec<&str> = story.lines().take_while(|line| !line.starts_with("In this run")).collect();
    assert!(lines.len() > 10, "{story}");
    for line in lines {
        assert!(list.contains(line), "{line}\n{list}");
    }
    assert!(list.lines().all(|line| line.chars().count() <= 110), "{list}");
}

#[test]
fn step_mode_navigates_forwards_and_backwards() {
    let fourth = stepped("g 4");
    assert!(fourth.starts_with("step 4 of 13\n") && fourth.contains("forgotten      1  parse (agent 1)"), "{fourth}");
    for way in ["n n n n", "g 5 b", "g 25s q n", "n\nn\nn\nn\n"] {
        assert!(stepped(way).ends_with(&fourth), "{way}");
    }
}

#[test]
fn last_step_counts_every_call_of_a_tool_loop() {
    let run = "run hello --set team.profile=coding-agent";
    let json = brooks(&format!("{run} --format json")).run().exits(0).stdout;
    let document: serde_json::Value = serde_json::from_str(&json).expect("JSON");
    let calls = document["metrics"]["llm_calls"].as_u64().expect("a number of calls");

    let last_step = brooks(&format!("{run} --step")).stdin(b"g 9999").run().exits(0).stdout;
    assert!(last_step.contains(&format!("  {calls} calls, ")), "{calls}\n{last_step}");
}

#[test]
fn step_mode_explains_why_agent_waits() {
    let why = stepped("g 4 w 2");
    assert!(why.contains("agent 2 waits for dependencies from 24.7 s to 5m 47s, for 5m 22s\n"), "{why}");
    assert!(why.contains("\"check\" needs \"parse\", which agent 1 has forgotten\n"), "{why}");
    assert!(why.ends_with("5m 47s  agent 1  commits \"parse\": done\n"), "{why}");
}

#[test]
fn step_mode_rejects_bad_commands_and_json_format() {
    let unknown = brooks(RUN).stdin(b"n jump").run().exits(2);
    assert!(unknown.stderr.contains("jump: unknown command"), "{}", unknown.stderr);
    assert!(brooks(RUN).stdin(b"g soon").run().exits(2).stderr.contains("expected the number of a step"));
    assert!(brooks("run forgotten-claim --step --format json").run().exits(2).stderr.contains("--trace-out"));
}
