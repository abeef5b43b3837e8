//! `brooks forecast` with finished tasks, review, tests and quotas, and the schedule that it hands over.

use std::fmt::Write as _;
use std::fs;

use serde_json::Value;

use crate::support::binary::brooks;
use crate::support::files::project;
use crate::support::numbers::assert_near;

const APART: &str = "id,time,files\na,20m,a.rs\nb,20m,b.rs\nc,20m,c.rs\nd,20m,d.rs\n";
/// Tasks take exactly their stated time, and starting an agent is free.
const EXACT: &str = "--set workload.uncertainty.job=0 --set workload.uncertainty.task=0 --set teamwork.dispatch=0s \
    --set teamwork.join=0";

fn forecast(files: &[(&str, &str)], arguments: &str) -> Value {
    brooks(&format!("forecast {arguments} --format json")).within(project(files).path()).run().json()
}

fn median(team: &Value) -> f64 {
    team["time_s"]["p50"].as_f64().expect("a time")
}

fn minutes_in_worktrees(forecast: &Value, agents: u32) -> f64 {
    let mut teams = forecast["teams"].as_array().expect("teams").iter();
    let team = teams.find(|team| team["agents"] == agents && (agents == 1 || team["architecture"] == "worktrees"));
    median(team.expect("the team")) / 60.0
}

#[track_caller]
fn assert_says(forecast: &Value, key: &str, text: &str) {
    assert!(forecast[key].to_string().contains(text), "{}", forecast[key]);
}

#[test]
fn forecast_uses_the_default_task_time_when_the_plan_gives_none() {
    let found = forecast(&[("p.csv", "id\na\nb\nc\nd\ne\n")], "p.csv --max-agents 1 -r 1000");
    assert_near(median(&found["teams"][0]), 5.0 * 390.0, 0.06);
}

#[test]
fn forecast_derives_task_time_from_latest_history_rows() {
    let mut history = "id,time,finished\n".to_owned();
    for day in 1..=20 {
        let _ = writeln!(history, "new{day},30 min,2026-11-{day:02}\nold{day},1 min,2026-01-{day:02}");
    }
    let files = [("p.csv", "id\na\nb\n"), ("h.csv", &history), ("bad.csv", "id,time\nx,soon\n")];
    let found = forecast(&files, "p.csv --history h.csv --max-agents 1 -r 1000");
    // 390 s * (1800 / 390)^(20 / 23)
    assert_near(median(&found["teams"][0]), 2.0 * 1474.5, 0.06);
    assert_says(&found, "assumptions", "30 min on average, 4.6 times the default");
    let folder = project(&files);
    brooks("forecast p.csv --history bad.csv").within(&folder).run().fails(2, "bad.csv:2");
    brooks("forecast p.csv --history p.csv").within(&folder).run().fails(2, "no task has a time");
}

#[test]
fn forecast_derives_task_time_from_gsd_summaries() {
    let plan = "---\nphase: 01\n---\n";
    let files = [
        ("01/01-01-PLAN.md", plan),
        ("01/01-01-SUMMARY.md", "---\nmetrics:\n  duration: ~10 minutes\n---\n"),
        ("01/01-02-PLAN.md", plan),
        ("01/01-02-SUMMARY.md", "# Summary\n- **Duration:** 30 min\n"),
        ("01/01-03-PLAN.md", plan),
    ];
    let found = forecast(&files, "01 --max-agents 1 -r 10");
    assert_says(&found, "assumptions", "2 finished tasks (GSD summaries): 20 min on average");
    assert_says(&found, "verdict", "for the 1 task left");
    assert_says(&forecast(&files, "01 --all --max-agents 1 -r 10"), "assumptions", "as in public projects");
}

#[test]
fn forecast_derives_task_time_from_beads_timestamps_excluding_breaks() {
    let issues = r#"{"id":"a","issue_type":"task","status":"closed","started_at":"2026-11-01T09:20:00Z","closed_at":"2026-11-01T10:00:00Z"}
{"id":"b","issue_type":"task","status":"closed","closed_at":"2026-11-01T10:20:00Z"}
{"id":"c","issue_type":"task","status":"closed","closed_at":"2026-11-01T10:20:00Z"}
{"id":"d","issue_type":"task","status":"closed","closed_at":"2026-11-02T10:00:00Z"}
{"id":"e","issue_type":"task","status":"open"}"#;
    let found = forecast(&[("issues.jsonl", issues)], "issues.jsonl --max-agents 1 -r 10");
    assert_says(&found, "assumptions", "3 finished tasks (Beads timestamps): 20 min on average");
}

#[test]
fn forecast_with_review_and_ci_matches_pipeline_formula() {
    let run = |options: &str| forecast(&[("p.csv", APART)], &format!("p.csv -r 10 --max-agents 4 {EXACT} {options}"));
    // n tasks of length t, each served for s by one server: n t + s if the agent is slower, and t + n s otherwise.
    for (options, alone, team, bottleneck) in [
        ("--review 5m", 85.0, 40.0, "Bottleneck: review"),
        ("--review 40m", 180.0, 180.0, "Bottleneck with more agents (4): review"),
        ("--review 40m --reviewers 2", 120.0, 100.0, "resources.review.capacity=4"),
        ("--review 5m --ci 30m", 145.0, 145.0, "Bottleneck with more agents (4): tests"),
    ] {
        let found = run(options);
        assert_near(minutes_in_worktrees(&found, 1), alone, 0.02);
        assert_near(minutes_in_worktrees(&found, 4), team, 0.02);
        assert_says(&found, "findings", bottleneck);
    }
}

#[test]
fn quota_delay_matches_closed_form() {
    // Only output has a price, so the agent spends at an even rate and refills its cache for free.
    let prices = "--set prices.input=0 --set prices.cache_write=0 --set prices.cached_input=0 \
        --set team.profile.tool_loop.compact_at=9000k";
    let run =
        |quota: &str| forecast(&[("p.csv", APART)], &format!("p.csv -r 10 --max-agents 1 {EXACT} {prices} {quota}"));
    let free = run("");
    let cost = free["teams"][0]["cost"]["p50"].as_f64().expect("a cost");
    // Each window pays for 32 of the 80 minutes.
    let window = format!("--quota 5h={}usd", 0.4 * cost);
    let found = run(&window);
    assert_near(minutes_in_worktrees(&found, 1), 600.0 + 16.0, 0.01);
    assert_near(found["stalls"]["first_s"].as_f64().expect("a stall"), 32.0 * 60.0, 0.03);
    assert_near(found["stalls"]["waiting_s"].as_f64().expect("a stall"), 536.0 * 60.0, 0.01);
    assert_near(found["schedule"][3]["end_s"].as_f64().expect("an end"), 616.0 * 60.0, 0.01);
    assert_says(&found, "findings", "Bottleneck: the quota");
    assert_near(minutes_in_worktrees(&run(&format!("{window},used=25%,resets=1h")), 1), 360.0 + 24.0, 0.01);
    let week = format!("{window} --quota 7d={}usd", 0.9 * cost);
    assert_near(minutes_in_worktrees(&run(&week), 1), 7.0 * 1440.0 + 8.0, 0.001);
    assert_eq!(run("--quota 5h=5000usd")["teams"], free["teams"]);
    brooks("forecast --quota 5h=40usd,resets=6h").run().fails(2, "resets within 5h");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn forecast_with_limits_names_its_assumptions() {
    let limits = "--quota 5h=20usd --review 1m --ci 1m --error-rate 10% --rate-limit rpm=500 --budget 30usd";
    for options in ["", limits] {
        let text = brooks(&format!("forecast scenarios/plans/web-shop.md -r 10 {options}")).run().done();
        assert!(text.contains("Assumed: 12 open tasks"), "{text}");
    }
}

#[test]
#[ignore = "left to CI: needs a very large input"]
fn forecast_refuses_to_save_scenario_above_size_limit() {
    let name = "x".repeat(200);
    let files = |task: usize| (0..110).map(|file| format!("{name}/{task}/{file}.rs")).collect::<Vec<_>>().join(" ");
    let plan = (0..190).fold("id,files\n".to_owned(), |plan, task| plan + &format!("t{task},{}\n", files(task)));
    let folder = project(&[("p.csv", &plan)]);
    brooks("forecast p.csv -r 10 --max-agents 1 --save s.yaml").within(&folder).run().fails(2, "not written");
    assert!(!folder.path().join("s.yaml").exists());
}

#[test]
fn replay_bills_fast_mode_with_factor_from_price_table() {
    let log = r#"{"type":"user","sessionId":"s","uuid":"u","timestamp":"2026-11-01T10:00:00Z","message":{"role":"user","content":"go"}}
{"type":"assistant","sessionId":"s","uuid":"a","parentUuid":"u","timestamp":"2026-11-01T10:00:09Z","message":{"id":"r","role":"assistant","model":"m","stop_reason":"end_turn","content":[{"type":"text","text":"done"}],"usage":{"input_tokens":1000,"output_tokens":1000,"speed":"fast"}}}
"#;
    for (factor, cost) in [("", 2.0), (", fast: 3", 6.0)] {
        let prices = format!("models: {{m: {{input: 1000, output: 1000{factor}}}}}");
        let folder = project(&[("s.jsonl", log), ("m.yaml", &prices)]);
        let replay = brooks("replay s.jsonl --prices m.yaml --format json").within(&folder).run().json();
        assert_near(replay["runs"][0]["cost"].as_f64().expect("a cost"), cost, 1e-9);
    }
}

#[test]
fn forecast_includes_time_to_redo_wrong_attempts() {
    let found = forecast(&[("p.csv", APART)], &format!("p.csv -r 400 --max-agents 1 {EXACT} --error-rate 20%"));
    assert_near(found["teams"][0]["time_s"]["mean"].as_f64().expect("a time"), 4800.0 / 0.8, 0.05);
}

#[test]
fn forecast_saves_review_and_quota_limits_in_scenario() {
    let folder = project(&[("p.csv", APART)]);
    let json = |line: &str| brooks(&format!("forecast {line} --format json")).within(&folder).run().json();
    let first = json(
        "p.csv -r 10 --review 5m --ci 1m --quota 5h=9usd,used=10%,resets=1h --error-rate 0.1 --set workload.scale=2 --set agents=3 --save s.yaml",
    );
    let again = json("s.yaml");
    assert_eq!((&first["teams"], &first["schedule"]), (&again["teams"], &again["schedule"]));
}

#[test]
fn forecast_names_the_start_up_time_that_keeps_short_tasks_with_one_agent() {
    let found = forecast(&[("p.csv", &APART.replace("20m", "1m"))], "p.csv -r 20 --set architecture=worktrees");
    assert_says(&found, "assumed", "teamwork.dispatch");
}

#[test]
fn forecast_schedule_starts_with_longest_dependency_chain() {
    let tasks = "[{id: a, time: 10m, writes: [x.rs]}, {id: b, time: 10m, writes: [x.rs, b.rs]}, \
        {id: base, time: 20m, writes: [base.rs]}, {id: top, time: 20m, writes: [top.rs], depends_on: [base]}]";
    let scenario = format!("workload: {{tasks: {tasks}}}\nteam: {{profile: coding-agent}}\nsweep: {{agents: [1, 2]}}");
    let folder = project(&[("s.yaml", &scenario)]);
    let found = brooks("forecast s.yaml -r 20 --schedule out.md --format json").within(&folder).run().json();
    let schedule = found["schedule"].as_array().expect("a schedule");
    let at = |id: &str, key: &str| schedule.iter().find(|row| row["task"] == id).and_then(|row| row[key].as_f64());
    assert_eq!((schedule.len(), &schedule[0]["task"]), (4, &found["start_with"][0]));
    assert_eq!(schedule[0]["task"], "base");
    assert!(at("top", "start_s") >= at("base", "end_s") && at("base", "end_s") >= Some(1200.0), "{schedule:?}");
    let text = fs::read_to_string(folder.path().join("out.md")).expect("a schedule");
    assert!(text.contains("- `x.rs`: a, b") && text.contains("top.rs"), "{text}");
}

#[test]
fn forecast_suggests_shared_files_flag_when_it_matters() {
    let plan = "id,time,files\na,20m,app.ts a.ts\nb,20m,app.ts b.ts\nc,20m,app.ts c.ts\nd,20m,app.ts d.ts\n";
    let run = |option: &str| forecast(&[("p.csv", plan)], &format!("p.csv -r 10 {option}"));
    assert_says(&run(""), "findings", "--shared-files same-lines");
    let [same, separate] = ["same-lines", "separate"].map(|how| run(&format!("--shared-files {how}")));
    assert!(minutes_in_worktrees(&same, 4) > 1.5 * minutes_in_worktrees(&separate, 4));
}

#[test]
fn forecast_mentions_a_faster_team_that_is_just_over_the_budget() {
    let run =
        |option: &str| forecast(&[("p.csv", APART)], &format!("p.csv -r 10 --set architecture=teammates {option}"));
    let teams = run("")["teams"].as_array().expect("teams").clone();
    let cheapest = teams.iter().filter_map(|team| team["cost"]["mean"].as_f64()).fold(f64::INFINITY, f64::min);
    assert_says(&run(&format!("--budget {}", cheapest + 0.001)), "findings", "over the budget");
}

#[test]
fn forecast_resolves_short_model_name_to_latest_model() {
    let prices = "models: {claude-opus-4-10: {input: 1, output: 1}, claude-opus-4-9-20260101: {input: 2, output: 2}}";
    let files = [("p.csv", "id\na\n"), ("m.yaml", prices)];
    let found = forecast(&files, "p.csv -r 10 --max-agents 1 --model opus --prices m.yaml");
    assert_says(&found, "assumptions", "claude-opus-4-10 at your prices");
}

#[test]
fn forecast_prices_a_named_model_with_the_cache_lifetime_of_the_profile() {
    let cost = |lifetime: &str| {
        let scenario = format!(
            "workload: {{tasks: [{{id: a, time: 5m}}]}}\nteam: {{profile: coding-agent}}\nsweep: {{agents: [1]}}\n\
             prices: {{model: claude-sonnet-5{lifetime}}}"
        );
        forecast(&[("s.yaml", &scenario)], "s.yaml -r 10")["teams"][0]["cost"].clone()
    };
    assert_eq!(cost(""), cost(", cache_lifetime: 1h"));
    assert_ne!(cost(""), cost(", cache_lifetime: 5m"));
}

#[test]
fn forecast_verdict_quotes_the_figures_behind_its_advice() {
    let folder = project(&[("p.csv", APART)]);
    let run = |option: &str, code: i32| {
        let line = format!("forecast p.csv -r 10 --max-agents 2 --format json {option}");
        brooks(&line).within(&folder).run().json_with_code(code)
    };
    assert_says(&run("", 0), "verdict", "With a mean of ");
    assert_says(&run("--deadline 1m", 1), "verdict", "(p90 ");
    let teams = run("", 0)["teams"].as_array().expect("teams").clone();
    let cheapest = teams.iter().filter_map(|team| team["cost"]["mean"].as_f64()).fold(f64::INFINITY, f64::min);
    let missed = run(&format!("--budget {}", cheapest - 0.5), 1);
    let mean =
        teams.iter().find(|team| ["agents", "architecture"].iter().all(|&key| team[key] == missed["advice"][key]));
    let mean = mean.and_then(|team| team["cost"]["mean"].as_f64()).expect("a cost");
    assert_says(&missed, "verdict", &format!("this one is the cheapest (mean cost ${mean:.2})"));
}

#[test]
fn forecast_opens_with_a_limit_that_no_team_meets() {
    let folder = project(&[("p.csv", APART)]);
    let first_line = |option: &str, code: i32| {
        let line = format!("forecast p.csv -r 10 --max-agents 2 --format json {option}");
        let document = brooks(&line).within(&folder).run().json_with_code(code);
        document["verdict"][0].as_str().expect("a verdict").to_owned()
    };

    assert!(first_line("--deadline 100h", 0).starts_with("Use "));
    assert!(first_line("--deadline 1m", 1).starts_with("No team meets the deadline. The closest is "));
    assert!(first_line("--budget 0.01usd", 1).starts_with("No team meets the budget. The closest is "));
}

#[test]
fn forecast_for_a_chain_of_tasks_shows_the_means_of_all_teams() {
    let files = [("p.csv", "id,time,depends_on\na,10m,\nb,10m,a\n")];
    let arguments = "p.csv -r 10 --max-agents 3 --quota 7d=900usd";
    let text = brooks(&format!("forecast {arguments}")).within(project(&files).path()).run().done();
    assert!(text.contains("Start with: a") && text.contains("resets only after a full window"), "{text}");

    for team in forecast(&files, arguments)["teams"].as_array().expect("teams") {
        let minutes = (team["time_s"]["mean"].as_f64().expect("a time") / 60.0).round();
        let size = format!("{} ", team["agents"]);
        let row = text.lines().find(|line| line.trim_start().starts_with(&size)).expect("a row");
        assert!(row.contains(&format!("{minutes} min")), "{team}\n{text}");
    }
}
