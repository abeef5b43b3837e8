//! `brooks forecast`, and the picture of the task graph.

use std::fmt::Write as _;
use std::fs;
use std::process::Command;

use brooks::internal::experiment::advice::{AdviceGoal, Candidate, choose};
use brooks::internal::report::wording::advice::reason;
use serde_json::Value;

use crate::support::binary::brooks;
use crate::support::files::project;

const APART: &str = "id,time,files\na,20m,a.rs\nb,20m,b.rs\nc,20m,c.rs\nd,20m,d.rs\n";

fn forecast(plan: &str, options: &str) -> Value {
    brooks(&format!("forecast - -r 20 --format json {options}")).stdin(plan.as_bytes()).run().json()
}

fn mean(team: &Value, figure: &str) -> f64 {
    team[figure]["mean"].as_f64().expect("a number")
}

fn advised(forecast: &Value) -> &Value {
    let is_advised = |team: &&Value| ["agents", "architecture"].iter().all(|key| team[key] == forecast["advice"][key]);
    forecast["teams"].as_array().expect("teams").iter().find(is_advised).expect("the advised team")
}

#[test]
fn forecast_advises_team_only_for_independent_tasks() {
    let apart = forecast(APART, "");
    let alone = &apart["teams"][0];
    assert!((mean(alone, "time_s") / 4800.0 - 1.0).abs() < 0.15, "{alone}");
    assert!(mean(advised(&apart), "time_s") < 0.5 * mean(alone, "time_s"));
    assert!(["p10", "p50", "p80", "p90"].map(|key| alone["cost"][key].as_f64().expect("a cost")).is_sorted());
    assert_eq!(forecast("id,time,files\na,1m,x.py\nb,1m,x.py\nc,1m,x.py\n", "")["advice"]["agents"], 1);
    assert_eq!(forecast("- [ ] the only task", "")["advice"]["agents"], 1);
}

#[test]
fn forecast_advises_peers_architecture_only_on_request() {
    // A slow start makes worktrees lose to peers, and a slow lead the other setups.
    let scenario = "workload: {time: 20m, tasks: [{id: a}, {id: b}]}\nteam: {profile: coding-agent}\nteamwork: {dispatch: 1h, spawn: 1h}\n";
    let found = forecast(scenario, "");
    assert_eq!(found["teams"][1]["architecture"], "peers");
    assert_eq!(found["advice"]["architecture"], "solo");
    assert_eq!(forecast(&format!("{scenario}architecture: peers"), "")["advice"]["architecture"], "peers");
}

#[test]
fn forecast_advice_respects_deadline_budget_and_value_of_time() {
    let thrifty = forecast(APART, "--deadline 10h");
    let hurried = forecast(APART, "--value-of-time 1000usd/h");
    assert!(mean(advised(&thrifty), "time_s") > mean(advised(&hurried), "time_s"));
    assert_eq!(thrifty["meets_deadline"], true);
}

#[test]
fn forecast_exits_with_1_after_its_answer_if_no_team_meets_the_limits() {
    for (limit, key) in [("--deadline 1m", "meets_deadline"), ("--budget 0.1usd", "meets_budget")] {
        let folder = project(&[("p.csv", APART)]);

        let ran = brooks(&format!("forecast p.csv -r 10 --format json --save s.yaml {limit}")).within(&folder).run();

        assert_eq!(ran.json_with_code(1)[key], false);
        assert!(folder.path().join("s.yaml").exists());
    }
}

#[test]
fn task_time_flag_applies_to_unsized_tasks() {
    let time = |option| mean(&forecast("id,time\na,\nb,\n", option)["teams"][0], "time_s");
    assert!((time("--task-time 20m") / time("--task-time 10m") - 2.0).abs() < 0.05);
}

#[test]
fn task_time_flag_overrides_estimates_in_beads_plan() {
    let plan = r#"{"id":"a","issue_type":"task","estimated_minutes":100}"#;
    let time = |option| mean(&forecast(plan, option)["teams"][0], "time_s");
    assert!(time("--estimates agent") > 5.0 * time("--task-time 10m"));
    assert!((time("--estimates agent --task-time 10m") - time("--task-time 10m")).abs() < 1e-9);
}

#[test]
fn forecast_counts_subagents_without_the_lead() {
    let text =
        brooks("forecast - -r 10 --max-agents 3 --set architecture=subagents").stdin(APART.as_bytes()).run().done();
    assert!(text.contains("Use a lead with 2 subagents") && text.contains("A lead counts as an agent."), "{text}");
}

#[test]
#[ignore = "needs BROOKS_DATA"]
fn forecast_derives_task_size_from_session_logs() {
    let logs = crate::data("teams/cooperbench/solo");
    let found = brooks("forecast - --sessions . -r 2000 --max-agents 1 --format json")
        .within(logs)
        .stdin(b"id\na\n")
        .run()
        .json();
    // The logs average 169.5 s and 19.6 calls.
    for (figure, recorded) in [("time_s", 169.5), ("calls", 19.6)] {
        assert!((mean(&found["teams"][0], figure) / recorded - 1.0).abs() < 0.1, "{found}");
    }
}

#[test]
fn forecast_blames_the_rate_limit_only_if_cached_tokens_count_towards_it() {
    let plan = APART.replace("20m", "4m");
    let finding = |limit| forecast(&plan, &format!("--max-agents 3 --rate-limit {limit}"))["findings"][0].to_string();
    assert!(finding("input=300k,cached").contains("the rate limit"));
    assert!(!finding("input=300k").contains("the rate limit"));
    brooks("forecast --rate-limit requests=5,cached").run().fails(2, "cached needs a limit on tokens or input");
}

#[test]
fn forecast_computes_cost_only_when_prices_are_known() {
    let folder = project(&[("p.csv", APART), ("prices.yaml", "models:\n  m: { input: 0, output: 1000 }\n")]);
    let priced = brooks("forecast p.csv -r 10 --prices prices.yaml --format json").within(&folder).run().json();
    let alone = &priced["teams"][0];
    assert!((mean(alone, "cost") - mean(alone, "output_tokens") / 1000.0).abs() < 1e-6);
    let unknown = forecast(APART, "--model nobody");
    assert!(unknown["teams"][0]["cost"].is_null() && unknown["assumptions"].to_string().contains("cost unknown"));
    brooks("forecast p.csv --model nobody --budget 5").within(&folder).run().fails(2, "needs prices");
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn saved_scenario_reproduces_forecast() {
    let folder = project(&[("p.csv", APART)]);
    let json = |line: &str| brooks(&format!("{line} --format json")).within(&folder).run().json();
    let first = json("forecast p.csv -r 20 --seed 7 --save s.yaml");
    assert_eq!(first["teams"], json("forecast s.yaml --threads 1")["teams"]);
    let sweep = json("sweep s.yaml");
    for team in [&first["teams"][0], advised(&first)] {
        let is_close =
            |value: &Value, figure| value.as_f64().is_some_and(|value| (value - mean(team, figure)).abs() < 1e-6);
        let is_same = |row: &Value| is_close(&row["makespan_s.mean"], "time_s") && is_close(&row["cost.mean"], "cost");
        assert!(sweep["rows"].as_array().expect("rows").iter().any(is_same), "{team}");
    }
    assert_eq!(sweep["advice"][0]["agents"], first["advice"]["agents"]);
    brooks("forecast s.yaml --task-time 1m").within(&folder).run().fails(2, "--task-time applies to a plan");
}

#[test]
fn sweep_and_forecast_of_a_plan_label_their_figures() {
    let folder = project(&[("p.csv", "id,time\na,5m\n")]);
    for (line, label) in [("sweep p.csv -n 1,2 -r 2", "(mean)"), ("forecast p.csv --max-agents 1 -r 10", "(median)")] {
        let text = brooks(line).within(&folder).run().done();
        assert!(text.lines().next().is_some_and(|advice| advice.contains(label)), "{text}");
    }
}

#[test]
fn forecast_mentions_another_reading_of_the_plan_that_would_change_its_advice() {
    let found = forecast("- [ ] Fix x.rs\n- [ ] Fix y.rs\n- [ ] Fix z.rs\n", "--task-time 30m");
    assert_eq!(found["advice"]["agents"], 1);
    assert_eq!(found["alternative"]["reading"], "lanes");
    assert!(found["alternative"]["team"]["agents"].as_u64() >= Some(3));
}

#[test]
fn forecast_finds_the_only_unfinished_plan_of_a_project() {
    let folder = project(&[
        ("specs/1/tasks.md", "- [x] T1 a"),
        ("specs/2/tasks.md", "- [ ] T1 a"),
        (".git/x", ""),
        ("src/x", ""),
    ]);
    brooks("forecast -r 10").within(folder.path().join("src")).run().fails(0, "reading ../specs/2/tasks.md");
    brooks("forecast --all").within(&folder).run().fails(2, "2 plans found").fails(2, "specs/1/tasks.md: 1 task");
    brooks("forecast").within(project(&[(".git/x", "")]).path()).run().fails(2, "no plan found");
}

#[test]
fn forecast_expects_more_calls_for_frequently_changed_file() {
    let pair_calls = |file: fn(u32) -> String| {
        let mut stream = String::new();
        for n in 10..40 {
            let header = "commit refs/heads/main\ncommitter t <t@example.com> 0 +0000\ndata 0";
            let _ = writeln!(stream, "{header}\nM 644 inline {}\ndata 2\n{n}", file(n));
        }
        let folder = project(&[("stream", &stream), ("p.csv", "id,time\na,5m\nb,5m\n")]);
        for args in [&["init", "-q", "-b", "main"][..], &["fast-import", "--quiet"]] {
            let input = fs::File::open(folder.path().join("stream")).expect("a file");
            let status =
                Command::new("git").args(args).env_remove("GIT_DIR").current_dir(&folder).stdin(input).status();
            assert!(status.expect("git runs").success());
        }
        let found = brooks("forecast p.csv -r 20 --repo . --format json").within(&folder).run().json();
        assert!(found["assumptions"].to_string().contains("from 30 commits"), "{}", found["assumptions"]);
        (mean(&found["teams"][2], "calls"), found["findings"].to_string())
    };
    let hot = pair_calls(|_| "hot file.rs".to_owned());
    let cold = pair_calls(|n| format!("{n}.rs"));
    assert!(hot.0 > 1.1 * cold.0, "{hot:?} {cold:?}");
    assert!(hot.1.contains("hot file.rs (100 % of commits)") && !cold.1.contains("Likely merge conflicts"));
}

#[test]
fn plan_and_forecast_html_show_critical_path_with_escaped_names() {
    let plan = r#"[{"id":"<script>: #","title":"\u001b[2J\n</svg>","time":"9m"}, {"id":"short","time":"1m"},
        {"id":"null","after":["<script>: #","short"],"time":"1m"}]"#;
    let folder = project(&[("p.json", plan)]);
    for command in ["plan", "forecast -r 10"] {
        assert!(!brooks(&format!("{command} p.json --html p.html")).within(&folder).run().done().contains('\u{1b}'));
        let page = fs::read_to_string(folder.path().join("p.html")).expect("a page");
        let critical =
            page.rsplit("<g class=\"s1\">").next().and_then(|rest| rest.split("</svg>").next()).expect("a graph");
        assert!(critical.contains("&lt;script&gt;: #") && critical.contains(">null<") && !critical.contains("short"));
        let (_, body) = page.split_once("<body>").expect("a body");
        assert!(!body.contains("<script") && body.contains(">short<"));
    }
}

#[test]
fn example_and_template_forecasts_advise_without_notes() {
    let folder = project(&[("shop.md", include_str!("../../../scenarios/plans/web-shop.md"))]);
    brooks("new 2027.yaml").within(&folder).run().done();
    let template = fs::read_to_string(folder.path().join("2027.yaml")).expect("a file");
    brooks("run -").stdin(template.replace("\n# r", "\nr").as_bytes()).run().done();
    for plan in ["shop.md", "2027.yaml"] {
        let ran = brooks(&format!("forecast {plan} -r 10")).within(&folder).run().exits(0);
        assert!(ran.stdout.starts_with("Use ") && ran.stderr.is_empty(), "{ran:?}");
    }
}

#[test]
fn forecast_refuses_to_overwrite_its_input_files() {
    let files = [("p.yaml", "- id: a\n"), ("prices.yaml", "models: {m: {input: 5, output: 25}}")];
    let folder = project(&files);
    let run =
        |options: &str| brooks(&format!("forecast p.yaml -r 10 --prices prices.yaml {options}")).within(&folder).run();
    for (name, text) in files {
        run(&format!("--save ./{name}")).fails(2, "would overwrite");
        assert_eq!(fs::read_to_string(folder.path().join(name)).expect("the input"), text);
    }
    run("--save new.yaml --deadline 1h").fails(0, "are not saved");
}

#[test]
fn forecast_reports_gaps_in_a_price_table_and_keeps_its_tiers() {
    let prices = "models: {m: {input: 5, output: 25, tiers: [{above: 200000, input: 10, output: 50}]}}";
    let folder = project(&[("p.csv", "id\na\n"), ("prices.yaml", prices)]);
    let text = brooks("forecast p.csv -r 10 --prices prices.yaml --save s.yaml").within(&folder).run().done();
    assert!(text.contains("no cache price"), "{text}");
    let scenario = fs::read_to_string(folder.path().join("s.yaml")).unwrap();
    assert!(scenario.contains("tiers: [{ above: 200000, input: 10,"), "{scenario}");
    assert!(forecast("id\na\n", "--model unknown --deadline 9h")["verdict"].to_string().contains("fewest tokens"));
}

#[test]
fn forecast_prints_architecture_names_without_parameters() {
    let text = brooks("forecast hello -r 10").run().done();
    assert!(text.contains("self_claim") && !text.contains('{'), "{text}");
}

#[test]
fn advice_does_not_call_a_costlier_team_the_cheapest() {
    let teams = [(1, 105.0, 10.1), (2, 104.0, 10.0), (3, 100.0, 12.0)]
        .map(|(agents, time, cost)| Candidate::new(agents, time, time, cost));
    let mut goal = AdviceGoal::default();
    assert!(reason(&goal, &choose(&teams, &goal).expect("a choice")).contains("smallest team"));
    goal.budget = Some(1.0);
    assert_eq!(choose(&teams, &goal).expect("a choice").team, 1);
}

#[test]
#[ignore = "needs BROOKS_DATA"]
fn forecast_skips_malformed_session_log() {
    let folder = project(&[("p.csv", "id\na\n"), ("bad.steps.jsonl", "{\"type\": \n")]);
    let logs = crate::data("teams/cooperbench/solo");
    let words = ["forecast", "p.csv", "-r", "10", "--sessions", "bad.steps.jsonl", logs.to_str().expect("UTF-8")];
    brooks(&words).within(&folder).run().fails(0, "bad.steps.jsonl");
}

#[test]
#[ignore = "needs BROOKS_DATA"]
fn replay_advises_one_agent_if_teams_save_little() {
    let logs = crate::data("teams/claude_subagents/project-0");
    for sizes in ["1,2", "4 -a peers"] {
        let text = brooks(&format!("replay s044.jsonl.gz -n {sizes}")).within(&logs).run().done();
        assert!(text.starts_with("Use 1 agent") && !text.contains("Fastest with 4"), "{text}");
    }
}
