//! Wasted work in the output of `run` and `compare`.

use tempfile::TempDir;

use crate::support::binary::brooks;

/// Two agents edit one file at once. The edit of 10 s lands first, and that of 15 s replaces it.
const NOTES: &str = "
name: notes
workload:
  tasks:
    - { id: opening, size: 100 tokens, writes: [notes.md] }
    - { id: closing, size: 150 tokens, writes: [notes.md] }
team: { agents: 2, profile: { latency: { ttft: 0s, tokens_per_second: 10 } } }
";

fn written(line: &str, file: &str) -> String {
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join("notes.yaml"), NOTES).expect("the scenario");
    brooks(&format!("{line} {file}")).within(&folder).run().done();
    std::fs::read_to_string(folder.path().join(file)).expect("the output")
}

#[test]
fn run_classifies_each_kind_of_wasted_time() {
    for (settings, expected) in [
        ("", [("useful_s", 25.0), ("overwritten_s", 10.0)]),
        ("--set consistency=optimistic", [("useful_s", 25.0), ("overwritten_s", 15.0)]),
        ("--set consistency=lock", [("useful_s", 25.0), ("overwritten_s", 0.0)]),
        ("--set architecture.self_claim.claims=at_commit", [("useful_s", 25.0), ("duplicated_s", 25.0)]),
        ("-n 1 --set limits.time=14s", [("useful_s", 10.0), ("interrupted_s", 4.0)]),
    ] {
        let run = brooks(&format!("run - --format json {settings}")).stdin(NOTES.as_bytes()).run().json();
        for (class, seconds) in expected {
            assert_eq!(run["time_classes"][class].as_f64(), Some(seconds), "{settings}: {}", run["time_classes"]);
        }
    }
}

#[test]
fn time_spent_on_rejected_or_prematurely_finished_tasks_counts_as_wrong_work() {
    for fault in ["error_rate", "premature_completion"] {
        let line = format!("run amdahl -n 1 --set team.profile.{fault}=0.4 --format json");
        let run = brooks(&line).run().json();

        let wrong = run["time_classes"]["wrong_s"].as_f64();
        assert!(wrong > Some(0.0), "{fault}");
        assert_eq!(wrong, run["time_budget"]["rework_s"].as_f64(), "{fault}");
    }
}

#[test]
fn commands_warn_that_resimulating_a_recording_may_show_different_waste() {
    const WARNING: &str = "a new simulation of the recording";
    const COLLISIONS: &str = "
workload: { tasks: [{ id: a }, { id: b }] }
team: { agents: 3, profile: { latency: 10s } }
architecture: { self_claim: { claims: at_commit, pick: first } }
pacing: { rounds: { idle_calls: false } }
";
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join("job.yaml"), COLLISIONS).expect("the scenario");
    let notes = |line: &str| brooks(line).within(&folder).run().json()["notes"].to_string();

    assert!(!notes("run job.yaml --trace-out job.steps.jsonl --format json").contains(WARNING));
    assert!(notes("run job.steps.jsonl --format json").contains(WARNING));

    let read = |name: &str| std::fs::read_to_string(folder.path().join(name)).expect("the picture");
    brooks("run job.steps.jsonl --timeline run.svg").within(&folder).run().done();
    assert!(read("run.svg").contains("(new simulation)"));

    for teams in ["job.steps.jsonl job.yaml", "job.steps.jsonl -a self_claim,preassigned -n 3"] {
        assert!(notes(&format!("compare {teams} -r 2 --timeline race.svg --format json")).contains(WARNING), "{teams}");
        assert!(!notes(&format!("compare {teams} -r 2 --format json")).contains(WARNING), "{teams}");
    }
    assert!(read("race.svg").contains("(new simulation)"));

    let replayed = brooks("replay job.steps.jsonl").within(&folder).run().done();
    assert!(replayed.contains("67 %   on duplicated work"), "{replayed}");
}

#[test]
fn timeline_hatches_the_attempt_that_was_overwritten() {
    let svg = written("run notes.yaml --timeline", "t.svg");

    let bar = svg.lines().find(|line| line.contains("opening: 0 s to 10.0 s (wasted: overwritten)")).expect("a bar");
    assert!(bar.contains("fill=\"url(#"), "{bar}");
    assert!(svg.contains("<title>opening: 15.0 s to 25.0 s</title>"), "the second attempt is useful");
}

#[test]
fn refused_and_repaired_attempts_are_not_called_overwritten() {
    for (policy, name) in [("optimistic", "refused for a conflict"), ("advisory", "repairing a conflict")] {
        let svg = written(&format!("run notes.yaml --set consistency={policy} --timeline"), "t.svg");
        let text = brooks(&format!("run - --set consistency={policy}")).stdin(NOTES.as_bytes()).run().done();

        for (shown, name) in [(svg, name), (text, "on conflicts")] {
            assert!(shown.contains(name) && !shown.contains("overwritten"), "{shown}");
        }
    }
}

#[test]
fn timeline_marks_work_that_was_overwritten_and_never_redone() {
    let svg = written("run notes.yaml --set team.profile.detection=0 --timeline", "t.svg");

    assert!(svg.contains("<title>opening: 0 s to 10.0 s (overwritten and not repeated)</title>"), "{svg}");
}

#[test]
fn timeline_without_waste_has_no_hatching() {
    let svg = written("run notes.yaml --set consistency=lock --timeline", "t.svg");

    assert!(!svg.contains("<pattern") && !svg.contains("wasted"), "{svg}");
}

#[test]
fn run_page_has_a_timeline_that_fits_a_phone() {
    let page = written("run notes.yaml --html", "page.html");

    let (_, narrow) = page.split_once("<div class=\"narrow\"><svg").expect("a narrow picture");
    let width = narrow.split("width=\"").nth(1).and_then(|rest| rest.split('"').next()?.parse::<u32>().ok());
    assert!(width.is_some_and(|width| width <= 360), "{width:?}");
    // A browser does not draw a pattern that is defined in the hidden picture.
    assert!(narrow.contains("<pattern id=\"n1\"") && narrow.contains("url(#n1)") && !narrow.contains("url(#w"));
}

#[test]
fn timelines_of_compared_teams_share_one_time_axis() {
    let svg = written("compare notes.yaml --between consistency=optimistic,consistency=crdt --timeline", "t.svg");

    assert!(svg.contains("consistency=optimistic") && svg.contains("consistency=crdt"), "{svg}");
    assert!(svg.contains("done in 30.0 s") && svg.contains("done in 15.0 s"), "{svg}");
    // The first attempt at each task takes equally long in both teams, so its bar is equally wide.
    let widths: Vec<&str> = svg
        .lines()
        .filter(|line| line.contains("<title>closing: 0 s to 15.0 s"))
        .filter_map(|line| line.rsplit("h-").next()?.split('z').next())
        .collect();
    assert!(widths.len() == 2 && widths[0] == widths[1], "{widths:?}");
}

#[test]
fn compare_command_draws_a_timeline_for_each_scenario_file() {
    let svg = written("compare notes.yaml lost-update -r 5 --timeline", "t.svg");

    assert!(svg.contains(">2 agents with notes<") && svg.contains(">2 agents with lost-update<"), "{svg}");
}

#[test]
fn readme_race_picture_is_current() {
    let drawn = written("compare paper -a preassigned,self_claim -r 60 --timeline", "race.svg");

    crate::support::golden::check("../../docs/how-to/pictures/race.svg", &drawn);
}

#[test]
fn compare_command_omits_time_shares_for_a_team_that_never_finishes() {
    let line = "compare - --between consistency=optimistic,consistency=crdt --set limits.time=20s -r 2 --wide";
    let text = brooks(line).stdin(NOTES.as_bytes()).run().done();

    let unfinished = text.lines().find(|row| row.contains("0/2")).expect("the row of the optimistic team");
    assert!(!unfinished.contains('%'), "{text}");
}

/// Two researchers work side by side. The first call of one fails after 20 s, and is repeated.
const RETRIED: &str = "\
request_id,agent,model,start,end,input_tokens,output_tokens,error
r1,planner,gpt-4.1,2026-03-01T10:00:00Z,2026-03-01T10:00:10Z,1000,500,
r1,web,gpt-4.1,2026-03-01T10:00:10Z,2026-03-01T10:00:30Z,1000,0,timeout
r1,papers,gpt-4.1,2026-03-01T10:00:10Z,2026-03-01T10:00:40Z,1000,1500,
r1,web,gpt-4.1,2026-03-01T10:00:30Z,2026-03-01T10:00:50Z,1000,1000,
r1,writer,gpt-4.1,2026-03-01T10:00:50Z,2026-03-01T10:01:00Z,3000,500,
";

#[test]
fn timeline_shows_failed_workflow_call_as_waste_before_retry() {
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join("calls.csv"), RETRIED).expect("the log");

    brooks("run calls.csv -n 4 --timeline t.svg").within(&folder).run().done();
    let svg = std::fs::read_to_string(folder.path().join("t.svg")).expect("the picture");

    assert!(svg.contains("wasted: interrupted"), "{svg}");
    assert!(svg.contains("done in 1m 00s"), "{svg}");
}

#[test]
fn exported_run_of_a_recording_keeps_its_failed_call() {
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join("calls.csv"), RETRIED).expect("the log");
    let json = |line: &str| brooks(&format!("{line} --format json")).within(&folder).run().json();
    // 7,000 input tokens at $2 a million, including those of the failed call, and 3,500 output tokens at $8.
    let cost = 0.042;

    for (trace, flags) in [("t.steps.jsonl", ""), ("t.otlp.jsonl", ""), ("slots.steps.jsonl", "-a preassigned")] {
        let run = json(&format!("run calls.csv -n 4 {flags} --trace-out {trace}"));
        let analysis = json(&format!("analyze {trace}"));
        for (name, expected) in [("llm_calls", 4.0), ("input_tokens", 7000.0), ("lost_s", 20.0), ("cost", cost)] {
            let simulated = run["metrics"][name].as_f64().or(run["time_budget"][name].as_f64()).expect(name);
            let read = analysis["groups"][0][name]["mean"].as_f64().expect(name);
            assert!((simulated - expected).abs() < 1e-9, "{trace}: {name} is {simulated} in the run");
            assert!((read - expected).abs() < 1e-9, "{trace}: {name} is read as {read}");
        }

        let text = std::fs::read_to_string(folder.path().join(trace)).expect("the trace");
        assert_eq!(text.lines().filter(|line| line.contains("x.api_error")).count(), 1, "{trace}");
    }
}

#[test]
fn timeline_of_a_recording_tells_duplicates_from_fixes() {
    // Bo writes the same file as Ann at the same time. His second call rewrites it when nobody else does.
    const TRACE: &str = r#"{"record":"header","schema":"brooks.trace","version":"1.0","trace":"t","source":{"format":"test"},"barrier":"round","agents":[{"gen_ai.agent.name":"ann"},{"gen_ai.agent.name":"bo"}]}
{"record":"step","id":"a","gen_ai.operation.name":"chat","gen_ai.agent.name":"ann","start_us":0,"end_us":10000000,"round":1,"task.events":[{"event":"complete"}],"files.write":[{"path":"a.py"}],"class":"work"}
{"record":"step","id":"b","gen_ai.operation.name":"chat","gen_ai.agent.name":"bo","start_us":0,"end_us":12000000,"round":1,"files.write":[{"path":"a.py"}],"class":"rework"}
{"record":"step","id":"c","gen_ai.operation.name":"chat","gen_ai.agent.name":"bo","start_us":12000000,"end_us":20000000,"round":2,"files.write":[{"path":"a.py"}],"class":"rework"}
"#;
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join("t.steps.jsonl"), TRACE).expect("the trace");

    brooks("replay t.steps.jsonl --timeline t.svg").within(&folder).run().done();
    let svg = std::fs::read_to_string(folder.path().join("t.svg")).expect("the picture");

    assert!(svg.contains("0 s to 12.0 s (wasted: duplicated)"), "{svg}");
    assert!(svg.contains("12.0 s to 20.0 s (wasted: errors)"), "{svg}");
}

#[test]
fn race_picture_counts_calls_that_are_billed_twice() {
    let line =
        "compare notes.yaml --set consistency=crdt --between duplicate_spawn=0,duplicate_spawn=1 -r 2 --timeline";
    let svg = written(line, "race.svg");

    assert!(svg.contains("500 tokens · 0 % of its working time wasted · 2 calls billed twice (not drawn)"), "{svg}");
    assert_eq!(svg.matches("billed twice").count(), 1, "{svg}");
}
