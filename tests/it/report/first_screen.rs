//! What the first screen says about whole tasks, refusals, defaults and votes, and the size that `fit` leads with.

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::binary::brooks;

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
    let text = screen("sweep --tasks 100 --latency 10s --rate-limit 15 -n 1,2,4,8 -r 3");

    assert!(text.starts_with("Use 4 agents") && text.contains("call every 4 s or use 2 agents."), "{text}");
}

#[test]
fn second_line_names_the_team_that_another_default_would_choose() {
    let job = "sweep --tasks 24 --latency 10s --spread 0 --conflict-probability 0.1 -n 1,4,24 -r 20";
    let sweep = document(job);

    let line = sweep["headline"][1].as_str().expect("a second line");
    assert!(
        line.starts_with("That assumes that agents notice every conflict. Otherwise, use 1 agent: 4m 00s"),
        "{line}"
    );
    let assumed = sweep["assumed"].as_array().expect("assumptions");
    let detection = assumed.iter().find(|entry| entry["key"] == "team.profile.detection").expect("the default");
    assert_eq!(detection["other_team"], json!({ "row": 0, "agents": 1, "time_s": 240.0 }));

    assert!(screen(&format!("{job} --set detection=0")).starts_with("Use 1 agent"));
    assert_eq!(screen(job).matches("detection=0").count(), 1, "the table does not repeat the second line");
}

#[test]
fn second_line_does_not_offer_unnoticed_errors_as_a_remedy() {
    let text = screen("sweep --tasks 50 --serial 10% --latency 20s --spread 0 --error-rate 0.1 -n 1,24,45");

    assert!(text.starts_with("Use 24 agents") && text.contains("use about 45 agents and expect 1"), "{text}");
}

#[test]
fn default_that_keeps_the_team_gets_no_second_line() {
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
