//! What the first screen says about whole tasks, refusals, defaults and votes, and the size that `fit` leads with.

use std::fmt::Write as _;

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::binary::{brooks, done};
use crate::support::text::flat;

/// Returns the screen of a command, with its wrapped lines joined.
fn screen(command: &str) -> String {
    brooks(command).run().done().split_whitespace().collect::<Vec<_>>().join(" ")
}

fn document(command: &str) -> Value {
    serde_json::from_str(&brooks(&format!("{command} --format json")).run().done()).expect("JSON")
}

fn fit(table: &str, options: &str) -> String {
    brooks(&format!("fit - {options}")).stdin(table.as_bytes()).run().done()
}

fn fitted(table: &str) -> Value {
    serde_json::from_str(&fit(table, "--format json")).expect("JSON")
}

#[test]
fn amdahls_law_allows_for_whole_tasks_in_every_format() {
    // One task is serial. Four agents need two rounds for the other five, so they reach 2.0x and not the law's 2.7x.
    let command = "sweep --tasks 6 --serial 16.67% --latency 10s -n 1,2,4,5 -r 2";
    let folder = TempDir::new().expect("a folder");
    let text = brooks(&format!("{command} -o out")).within(&folder).run().done();
    assert!(
        text.contains("Holds. Every team is within 1 % of the law, allowing for whole tasks. Its limit is 6.0x."),
        "{text}"
    );

    let sweep = document(command);
    assert_eq!(sweep["laws"][0]["amdahl"], "holds");
    assert!((sweep["laws"][0]["amdahl_limit"].as_f64().expect("a limit") - 6.0).abs() < 1e-9);
    assert_eq!(sweep["summary"]["fixed"]["laws"][0]["prediction"]["holds"], 1);
    for name in ["out/laws.csv", "out/verdicts.csv"] {
        let file = std::fs::read_to_string(folder.path().join(name)).expect("a file");
        assert!(file.contains(",holds,") && !file.contains(",misses,"), "{file}");
    }
    assert!(brooks("fit out").within(&folder).run().done().contains("Holds. Every team is within 1 %"));
}

#[test]
fn whole_tasks_excuse_neither_conflicts_nor_too_few_tasks() {
    for options in ["-n 1,2,4,5 --conflict-probability 0.5", "-n 1,2,5,10"] {
        let sweep = document(&format!("sweep --tasks 5 --latency 10s --set diagnosis.runs=0 {options}"));
        assert_eq!(sweep["laws"][0]["amdahl"], "misses", "{options}");
    }
}

#[test]
fn gunthers_law_is_tested_on_searched_sizes_too() {
    let sweep = document("sweep --tasks 60 --serial 10% --latency 30s --spread 30% -r 20");
    let fitted_up_to = sweep["laws"][0]["gunther_fitted_up_to"].as_u64().expect("a size");
    let rows = sweep["rows"].as_array().expect("rows");

    // The planned sizes are the powers of 2, and 54.
    let larger: Vec<&Value> = rows.iter().filter(|row| row["agents"].as_u64() > Some(fitted_up_to)).collect();
    assert!(larger.iter().any(|row| row["agents"] != 32 && row["agents"] != 54), "{larger:?}");
    assert!(larger.iter().all(|row| row["gunther_predicted"].is_number()));
}

#[test]
fn frequent_refusals_come_with_the_pace_that_avoids_them() {
    // 20,000 tokens a minute allow a call of 8,000 every 24 s.
    let job = "sweep --tasks 40 --latency 15s --input-tokens 8000 --output-tokens 500 -n 1,2,4 -r 3";
    let text = screen(&format!("{job} --rate-limit input=20k"));
    assert!(text.contains("The limit refuses 1 agent about 3"), "{text}");
    assert!(text.contains(" times in 40 calls. To avoid that, call every 24 s."), "{text}");

    for options in ["--rate-limit input=900k", "--rate-limit input=20k --set rate_limits.when_limited=wait"] {
        assert!(!screen(&format!("{job} {options}")).contains("refuses"), "{options}");
    }
}

#[test]
fn refusals_name_the_largest_team_that_has_none() {
    // Two agents make 12 calls a minute.
    let text = screen("sweep --tasks 100 --latency 10s --rate-limit 15 -n 1,2,4,8 -r 3 --set retry.attempts=100");

    assert!(text.starts_with("Use 4 agents") && text.contains("call every 4 s or use 2 agents (8m 20s)."), "{text}");
}

#[test]
fn premise_names_the_team_that_another_default_would_choose() {
    let job = "sweep --tasks 24 --latency 10s --spread 0 --conflict-probability 0.1 -n 1,4,24 -r 20";
    let sweep = document(job);

    let line = sweep["headline"][2].as_str().expect("a line after the reason");
    assert!(
        line.starts_with("That assumes that agents notice every conflict. Otherwise, use 1 agent: about 4m 00s"),
        "{line}"
    );
    let assumed = sweep["assumed"].as_array().expect("assumptions");
    let detection = assumed.iter().find(|entry| entry["key"] == "team.profile.detection").expect("the default");
    assert_eq!(detection["other_team"], json!({ "row": 0, "agents": 1, "time_s": 240.0 }));

    assert!(screen(&format!("{job} --set detection=0")).starts_with("Use 1 agent"));
    assert_eq!(screen(job).matches("detection=0").count(), 1, "the table does not repeat the premise");
}

#[test]
fn premise_quotes_the_table_for_a_team_that_the_default_does_not_affect() {
    let job = "--tasks 60 --serial 10% --latency 30s --error-rate 0.1 --conflict-probability 0.05";
    let tokens = "--model claude-sonnet-5 --input-tokens 6000 --output-tokens 800";
    let sweep = document(&format!("sweep {job} {tokens} -a all"));

    let assumed = sweep["assumed"].as_array().expect("assumptions");
    let claims = assumed.iter().find(|entry| entry["key"].as_str().is_some_and(|key| key.ends_with("claims")));
    let team = &claims.expect("the default of self_claim")["other_team"];
    let row: usize = serde_json::from_value(team["row"].clone()).expect("a team of another architecture");
    assert_eq!(team["time_s"], sweep["rows"][row]["makespan_s.mean"]);
}

#[test]
fn premise_does_not_offer_unnoticed_errors_as_a_remedy() {
    let text = screen("sweep --tasks 50 --serial 10% --latency 20s --spread 0 --error-rate 0.1 -n 1,24,45");

    assert!(text.starts_with("Use 24 agents") && text.contains("use about 45 agents and expect 1"), "{text}");
}

#[test]
fn premise_does_not_blame_a_default_for_errors_that_the_advised_team_has_too() {
    let agents = "--latency 30s --error-rate 0.1 --conflict-probability 0.05 --set detection=0.8";
    let tokens = "--model claude-sonnet-5 --input-tokens 6000 --output-tokens 800";
    let text = screen(&format!("sweep --tasks 60 --serial 10% {agents} {tokens}"));

    assert!(text.contains("Otherwise, use about 2 agents: ") && !text.contains("% wrong"), "{text}");
}

#[test]
fn default_that_keeps_the_team_gets_no_premise() {
    let text = screen("sweep --tasks 40 --latency 10s --spread 0 --error-rate 0.2 -n 1,2,4 -r 20");

    assert!(!text.contains("That assumes") && text.contains("agents notice every error"), "{text}");
}

#[test]
fn sweep_of_votes_leaves_the_errors_to_the_vote() {
    let job = "sweep --tasks 40 --latency 10s --error-rate 0.2 -n 5 --axis agreement.of=1,5 -r 20";
    let quality = |sweep: &Value, row: usize| sweep["rows"][row]["quality.mean"].as_f64().expect("a quality");

    // A majority of five answers is wrong with probability 0.058.
    let sweep = document(job);
    assert!((quality(&sweep, 0) - 0.8).abs() < 0.05 && (quality(&sweep, 1) - 0.942).abs() < 0.03);
    assert_eq!(sweep["chosen"][0]["row"], 1);
    assert!(screen(job).contains("only the vote catches errors"));

    let stated = document(&format!("{job} --set detection=1"));
    assert_eq!(stated["chosen"][0]["row"], 0);
}

#[test]
fn fit_leads_with_the_smallest_size_on_a_plateau() {
    let table = "workers,seconds\n1,800\n2,402\n4,203\n8,101\n16,102\n32,100\n64,99.9\n128,100\n";

    let text = fit(table, "");
    assert!(text.starts_with("Use 8 workers: 101 seconds, 7.9 times as fast as one."), "{text}");
    assert!(!text.contains("is fastest"), "{text}");
    assert_eq!(fitted(table)["chosen"][0]["agents"], 8);
}

#[test]
fn fit_does_not_advise_a_lucky_size() {
    let table = "workers,seconds\n1,800\n2,402\n4,203\n8,101\n12,104\n16,99\n24,103\n32,89\n48,102\n64,100\n";

    let text = fit(table, "");
    assert!(text.starts_with("Use 8 workers") && text.contains("noise"), "{text}");
}

#[test]
fn fit_gives_a_size_for_each_curve() {
    let table = "model,workers,seconds\na,1,80\na,2,40\na,4,39\na,8,39\nb,1,80\nb,2,40\nb,4,20\nb,8,10\n";

    let text = fit(table, "");
    assert!(text.starts_with("Use 2 workers for a and 8 workers for b."), "{text}");
}

#[test]
fn fit_takes_neither_calls_nor_tokens_as_work() {
    for names in ["agents,calls", "workers,llm_calls", "agents,requests", "workers,api_requests", "agents,tokens"] {
        for [two, four, eight] in [[45, 100, 220], [40, 80, 160]] {
            let table = format!("{names},seconds\n1,20,100\n2,{two},105\n4,{four},115\n8,{eight},125\n");

            let fit = fitted(&table);
            assert!((fit["points"][3]["speedup"].as_f64().expect("a speedup") - 0.8).abs() < 1e-9, "{table}");
            assert_eq!(fit["chosen"][0]["agents"], 1, "{table}");
        }
    }
}

#[test]
fn fit_reads_the_same_runs_from_both_tables_of_a_sweep() {
    let folder = TempDir::new().expect("a folder");
    let job = "sweep --tasks 30 --serial 10% --latency 30s --error-rate 0.1 -n 1,2,4,8,16,27 -r 20";
    brooks(&format!("{job} --set diagnosis.runs=0 -o out")).within(&folder).run().done();

    let [short, whole] = ["points", "sweep"].map(|name| {
        let text = brooks(&format!("fit out/{name}.csv --format json")).within(&folder).run().done();
        serde_json::from_str::<Value>(&text).expect("JSON")
    });
    assert_eq!(short["measurements"], 120);
    assert_eq!(short["verdict"], whole["verdict"]);
    let lack_of_fit = |fit: &Value| fit["lack_of_fit"]["f"].as_f64().expect("a test");
    assert!((lack_of_fit(&short) / lack_of_fit(&whole) - 1.0).abs() < 1e-3);
}

#[test]
fn late_job_at_a_rate_limit_gets_the_rate_that_its_deadline_needs() {
    // 1,000 calls in 5 minutes are 200 a minute. Five agents already use the 100 that are allowed.
    let ran = brooks("sweep --tasks 1000 --latency 3s --rate-limit 100 --deadline 5m").run().exits(1);

    assert!(ran.stdout.contains("The deadline needs about 200 requests a minute."), "{}", ran.stdout);
    assert!(ran.stdout.contains("The closest team is 8 agents"), "{}", ran.stdout);
}

#[test]
fn budget_is_answered_first_if_every_team_costs_the_same() {
    let job =
        "sweep --tasks 300 --latency 10s --model claude-sonnet-4-5 --input-tokens 2000 --output-tokens 500 --budget";

    assert!(screen(&format!("{job} 5usd")).starts_with("Even 128 agents stay within the budget."));
    let over = brooks(&format!("{job} 3usd")).run().exits(1).stdout;
    assert!(over.contains("Every team costs $4.05 a run"), "{over}");
}

#[test]
fn refused_team_gets_one_remedy_for_the_burst() {
    let text = screen("sweep --tasks 100 --latency 10s --rate-limit 15 -n 1,2,4,8 -r 3 --set retry.attempts=100");

    assert_eq!(text.matches("rate_limits.burst=1").count(), 1, "{text}");
    assert!(text.find("The limit refuses").unwrap() < text.find("A client that keeps").unwrap(), "{text}");
}

#[test]
fn team_under_another_default_may_be_larger_than_the_table() {
    let limit = "--rate-limit tokens=400k --model claude-sonnet-4-5 --input-tokens 3000 --output-tokens 400";
    let text = screen(&format!("sweep --tasks 2000 --latency 8s {limit}"));

    assert!(text.contains("use 64 agents or more: at most"), "{text}");
}

#[test]
fn repriced_pool_is_compared_with_its_recorded_cost() {
    let mut log = "start,end,model,input_tokens,output_tokens\n".to_owned();
    for call in 0..200 {
        writeln!(log, "{},{},claude-haiku-4-5,1000,200", call / 4 * 3, call / 4 * 3 + 3).unwrap();
    }
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join("calls.csv"), log).expect("written");
    let text = brooks("sweep calls.csv --columns as=pool --model claude-sonnet-4-5").within(&folder).run().done();

    // A call costs $0.002 with Haiku, and three times as much with Sonnet.
    assert!(text.replace('\n', " ").contains("Each pool costs $1.20, versus $0.40 as recorded."), "{text}");
}

#[test]
fn fit_starts_with_the_prediction_that_was_asked_for() {
    // Amdahl's law with a serial share of 20 % gives 25 s for 16 workers.
    let text = fit("workers,time_s\n1,100\n2,60\n4,40\n8,30\n", "--predict 16");

    assert!(text.starts_with("Predicted for 16 workers: 25.0 s. That is beyond the data."), "{text}");
}

#[test]
fn a_size_that_avoids_refusals_is_offered_once_with_its_time() {
    // Four agents send exactly 60 calls of 4 s a minute.
    let text = screen("sweep --tasks 500 --latency 4s --rate-limit 60 -r 2 --set retry.attempts=1000");
    assert!(text.contains("or use 4 agents (8m 20s)."), "{text}");
    assert!(!text.contains("keeps to the limit's pace"), "{text}");
}

#[test]
fn models_lead_with_their_costs_if_more_agents_keep_helping() {
    let job = "sweep --tasks 1000 --latency 4s --input-tokens 2000 --output-tokens 500";
    let text = screen(&format!("{job} --model gpt-4o-mini,haiku"));
    // 2 million tokens at $0.15, and half a million at $0.60.
    assert!(text.starts_with("The job costs $0.60 with model gpt-4o-mini and $"), "{text}");
    assert!(text.contains(" with model haiku (claude-haiku-"), "{text}");
}

#[test]
fn an_open_curve_names_its_only_rival() {
    let scenario = "name: two
workload: { tasks: 640 }
sweep:
  agents: auto
  team.profile:
    - { name: small, latency: 3s, tokens: { system: 1000, output: 0 }, prices: { input: 1, output: 1 } }
    - { name: big, latency: 9s, tokens: { system: 1000, output: 0 }, prices: { input: 10, output: 1 } }
";
    let text = brooks("sweep -").stdin(scenario.as_bytes()).run().done();
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(text.contains("Each team costs $0.64. With profile big, 64 take 1m 30s for $6.40."), "{text}");
}

#[test]
fn gunthers_law_is_left_out_where_whole_tasks_explain_the_curve() {
    let text = screen("sweep --tasks 10 --latency 20s");
    assert!(text.contains("Amdahl's law Holds.") && !text.contains("Gunther"), "{text}");
}

#[test]
fn dropping_a_vote_is_never_said_to_raise_the_quality() {
    // Five votes are right in 94 % of the tasks, and one answer in 80 %.
    let text = screen("sweep --tasks 100 --error-rate 0.2 --set agreement.of=5 -n 8,16");
    let remedy = text.split("Try ").find(|rest| rest.starts_with("--set agreement.of=1")).unwrap_or_default();
    assert!(!remedy.split(". ").next().unwrap().contains("higher"), "{text}");
    assert!(!text.contains("--set agreement.of=1:"), "{text}");
}

#[test]
fn line_on_the_agents_has_the_failed_calls() {
    let text = screen("sweep --tasks 20 --latency 4s --set api_errors.rate=0.08 -n 1,2 -r 2");
    assert!(text.contains("Agents: 4s a task, 8 % failed calls."), "{text}");
}

#[test]
fn csv_of_a_fit_marks_the_size_to_use() {
    let csv = fit("agents,seconds\n1,600\n2,320\n4,180\n8,115\n16,95\n32,110\n", "--format csv");
    let advised: Vec<&str> = csv.lines().filter(|line| line.ends_with(",true")).collect();
    assert!(matches!(advised[..], [row] if row.starts_with("16,")), "{csv}");
}

#[test]
fn pool_with_more_tasks_than_its_log_says_how_many() {
    let folder = TempDir::new().unwrap();
    let mut log = "task,start,duration_s,input_tokens,output_tokens\n".to_owned();
    for task in 0..40 {
        writeln!(log, "t{task},{},5,1000,200", 1_700_000_000 + task / 4 * 5).unwrap();
    }
    let path = folder.path().join("log.csv");
    std::fs::write(&path, log).unwrap();

    let text = screen(&format!("sweep {} --columns as=pool --set workload.items=400 -n 20", path.display()));
    assert!(text.contains("1m 40s for 400 tasks versus 50.0 s as recorded"), "{text}");
    assert!(!text.contains("if the work stays the same"), "{text}");
}

#[test]
fn csv_of_a_fit_has_the_predictions() {
    // A tenth of 400 s is serial, so 16 agents take 40 + 360 / 16 s.
    let csv = fit("agents,seconds\n1,400\n2,220\n4,130\n8,85\n", "--predict 16 --format csv");
    let cells: Vec<&str> = csv.lines().last().unwrap().split(',').collect();
    assert_eq!(cells[..2], ["16", ""], "{csv}");
    assert!((cells[2].parse::<f64>().unwrap() - 62.5).abs() < 1e-6, "{csv}");
}

#[test]
fn comparison_says_that_its_team_is_refused_often() {
    let text = screen("compare --tasks 200 --latency 8s --rate-limit 60 -n 50 -a self_claim,preassigned -r 3");
    assert!(text.contains("The limit refuses 50 agents about "), "{text}");
}

#[test]
fn quality_just_below_99_percent_is_not_rounded_up() {
    // The majority of seven answers, of which 85 % are right, is right in 98.8 % of the tasks.
    let text = screen("sweep --tasks 1000 --error-rate 0.15 --axis agreement.of=1,7 -n 16 -r 10");
    assert!(text.contains("quality 98.8 %") || text.contains("quality 98.7 %"), "{text}");
}

#[test]
fn no_rate_limit_is_offered_for_a_deadline_that_no_limit_meets() {
    // Ten tasks in a row take 4m 00s, and half of all attempts fail.
    let job = "sweep --tasks 40 --serial 25% --latency 24s --error-rate 0.5 --deadline 5m -r 20 --set diagnosis.runs=0";

    let screen = brooks(&format!("{job} --rate-limit 4")).run().exits(1).stdout;

    assert!(screen.contains("without it either") && !screen.contains("deadline needs"), "{screen}");
}

#[test]
fn json_headline_has_the_opening_lines_of_the_screen() {
    for line in [
        "sweep --tasks 12 --serial 25% --latency 10s --axis scaling=fixed,scaled -n 1,2,4 -r 2",
        "optimal --tasks 40 --latency 5s --rate-limit 12 --set rate_limits.when_limited=wait -n 1,2",
    ] {
        let answer = brooks(&format!("{line} --format json")).run().json();
        let lines: Vec<&str> =
            answer["headline"].as_array().unwrap().iter().map(|line| line.as_str().unwrap()).collect();

        let screen = done(line);
        let (opening, _) = screen.split_once("\n\n").unwrap();
        assert_eq!(flat(opening), flat(&lines.join(" ")));
    }
}
