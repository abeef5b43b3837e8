//! Measurements against the advice of a sweep.

use std::fs;

use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::{Ran, brooks};

/// One, two, four and eight agents take exactly 240, 120, 60 and 30 seconds.
const JOB: &str = "name: job
workload: { tasks: 24, size: 400 tokens }
team: { profile: { latency: 10s } }
architecture: preassigned
prices: { input: 3, output: 15 }
sweep: { agents: [1, 2, 4, 8] }
replications: 2
";
const SLOWER: &str = "agents,seconds\n1,238\n1,242\n2,470\n2,490\n4,950\n4,970\n";

fn sweep(table: &str, options: &str) -> (Ran, TempDir) {
    let folder = TempDir::new().unwrap();
    fs::write(folder.path().join("job.yaml"), JOB).unwrap();
    fs::write(folder.path().join("runs.csv"), table).unwrap();
    (brooks(&format!("sweep job.yaml --measured runs.csv {options}")).within(&folder).run(), folder)
}

fn advice(table: &str) -> Value {
    sweep(table, "--format json").0.json()["measured"]["advice"][0].take()
}

#[test]
fn advice_is_rescaled_by_geometric_mean_of_measured_ratios() {
    let document = sweep("agents,seconds,cost\n1,240,1\n2,240,1\n4,240,1\n", "--format json").0.json();
    let advised = &document["measured"]["advice"][0];
    let number = |value: &Value| (value.as_f64().unwrap() * 1e6).round() / 1e6;

    // The ratios are 1, 2 and 4.
    let time = &advised["scaled_time_s"];
    assert_eq!([&time["factor"], &time["value"]].map(number).to_vec(), [2.0, 60.0]);
    assert!(time["range"].is_null(), "{time}");
    let cost = number(&document["rows"][3]["cost.mean"]) * number(&advised["scaled_cost"]["factor"]);
    assert!((number(&advised["scaled_cost"]["value"]) / cost - 1.0).abs() < 1e-3);
}

#[test]
fn sweep_warns_when_larger_teams_were_measured_as_slower() {
    let found = &advice(SLOWER)["contradiction"];
    assert_eq!((&found["kind"], &found["row"], &found["rival_row"]), (&"slower".into(), &2.into(), &0.into()));
}

#[test]
fn sweep_warns_when_a_measured_team_fails_or_gains_nothing() {
    assert_eq!(advice("agents,seconds\n4,59\n4,61\n8,58\n8,60\n")["contradiction"]["kind"], "no_faster");
    assert_eq!(advice("agents,seconds,failed\n8,30,0\n8,900,1\n8,900,1\n8,900,1\n")["contradiction"]["kind"], "fails");
}

#[test]
fn matching_or_noisy_measurements_do_not_contradict_advice() {
    for table in [
        "agents,seconds\n1,720\n2,360\n4,180\n8,90\n",
        "agents,seconds\n4,20\n4,100\n8,10\n8,150\n",
        // The large team had the long task as well.
        "task,agents,seconds\na,4,60\na,4,62\na,8,30\na,8,31\nb,8,900\nb,8,910\nb,1,7000\nb,1,7100\n",
    ] {
        let advised = advice(table);
        assert!(advised["row"] == 3 && advised["contradiction"].is_null(), "{table}: {advised}");
    }
}

#[test]
fn sweep_prints_conflict_with_measurements_first() {
    let first = sweep(SLOWER, "--format json").0.json()["answer"]["headline"][0].take();
    let first = first.as_str().unwrap();
    assert!(first.contains("contradict") && first.contains("16m 00s"), "{first}");

    let (ran, folder) = sweep(SLOWER, "-o out --html page.html");
    let stored = brooks("report out").within(&folder).run().done();
    for screen in [ran.done(), stored] {
        assert!(screen.replace('\n', " ").starts_with(first), "{screen}");
    }
    assert!(fs::read_to_string(folder.path().join("page.html")).unwrap().contains(first));
}

#[test]
fn sweep_table_shows_measured_times_even_when_all_equal() {
    let screen = sweep("agents,seconds\n1,77\n2,77\n4,77\n8,77\n", "-t 1").0.done();
    let rows = screen.lines().filter(|line| line.trim_start().starts_with(['1', '2', '4', '8']));
    assert_eq!(rows.filter(|row| row.starts_with(' ') && row.contains("1m 17s")).count(), 4, "{screen}");
}

#[test]
fn sweep_confirms_scaling_law_only_if_measurements_agree() {
    let kinds = |table: &str| -> Vec<Value> {
        let findings = sweep(table, "--format json").0.json()["answer"]["findings"].take();
        findings.as_array().unwrap().iter().map(|finding| finding["kind"].clone()).collect()
    };
    let [agreeing, slower] = ["agents,seconds\n1,720\n2,360\n4,180\n", SLOWER].map(kinds);

    assert!(agreeing[0] == "measured" && agreeing.contains(&"law_holds".into()), "{agreeing:?}");
    assert!(slower[0] == "measured" && !slower.contains(&"law_holds".into()), "{slower:?}");
}

#[test]
fn sweep_prints_no_estimate_of_a_time_that_was_measured() {
    let screen = sweep("agents,seconds\n1,240\n8,120\n", "-t 1").0.done().replace('\n', " ");
    assert!(screen.contains("As measured, the advised team takes 2m 00s."), "{screen}");
    assert!(!screen.contains("Scaled to"), "{screen}");
}

#[test]
fn advice_rescaling_ignores_points_with_a_failed_suite() {
    let table = "suite,agents,seconds,passed\neasy,1,120,1\nhard,1,360,1\neasy,8,15,1\nhard,8,5,0\n";
    let factor = advice(table)["scaled_time_s"]["factor"].as_f64().unwrap();
    assert!((factor - 1.0).abs() < 1e-6, "{factor}");

    let screen = sweep(table, "-t 1").0.done().replace('\n', " ");
    assert!(screen.contains("at 1 point, all runs of some suite failed"), "{screen}");
    assert!(screen.contains("in the 50 % of runs that finished"), "{screen}");
}

/// Returns the advised size, after checking that all parts of the JSON and the screen agree on it.
fn advised_size(table: &str) -> Option<u64> {
    let document = sweep(table, "--format json").0.json();
    let advised = &document["answer"]["advised"][0];
    assert_eq!(advised["agents"], document["advice"][0]["agents"]);
    assert_eq!(advised["row"], document["measured"]["advice"][0]["advised_row"]);

    let screen = sweep(table, "-t 1").0.done();
    let orders: Vec<&str> = screen.lines().filter(|line| line.starts_with("Use ")).collect();
    let marked = screen.lines().filter(|line| line.contains(" *") && !line.contains("advised"));
    let marked: Vec<u64> = marked.filter_map(|line| line.split_whitespace().next()?.parse().ok()).collect();
    let size = advised["agents"].as_u64();
    assert_eq!(marked, Vec::from_iter(size), "{screen}");
    assert_eq!(orders.len(), marked.len(), "{screen}");
    assert!(size.is_none_or(|size| orders[0].starts_with(&format!("Use {size} agent"))), "{screen}");
    size
}

#[test]
fn sweep_advises_best_measured_team_when_simulation_is_contradicted() {
    assert_eq!(advised_size(SLOWER), Some(1));
    assert_eq!(advised_size("agents,seconds\n1,240\n2,105\n4,100\n8,200\n"), Some(2));
    assert_eq!(advised_size("agents,seconds\n1,720\n2,360\n4,180\n8,90\n"), Some(8));
}

#[test]
fn sweep_never_advises_team_that_failed_in_measurements() {
    let failing = "8,30,success\n8,5,cancelled\n8,5,cancelled\n8,5,timed_out\n";
    for column in ["conclusion", "how"] {
        assert_eq!(advised_size(&format!("agents,seconds,{column}\n2,120,success\n4,60,success\n{failing}")), Some(4));
    }
    assert_eq!(advised_size(&format!("agents,seconds,status\n{failing}")), None);
}

#[test]
fn advice_for_each_axis_value_follows_the_measurements_at_that_value() {
    let table = "tasks,agents,seconds\n24,2,100\n24,8,400\n48,2,240\n48,8,60\n";
    let document = sweep(table, "--axis workload.amdahl.tasks=24,48 --format json").0.json();
    let advised = document["answer"]["advised"].as_array().unwrap();
    assert_eq!(advised.iter().map(|it| it["agents"].as_u64().unwrap()).collect::<Vec<_>>(), [2, 8]);
}

#[test]
fn sweep_mentions_smaller_team_measured_as_equally_fast() {
    // Seven agents need 6 rounds for 42 tasks and six need 7, a gain that single runs cannot rule out.
    let table = "agents,seconds\n6,53.5\n7,53.3\n";
    let document = sweep(table, "--set workload.amdahl.tasks=42 -n 6,7 --format json").0.json();
    let advice = &document["measured"]["advice"][0];
    assert!(advice["advised_row"] == 1 && advice["as_fast_row"] == 0, "{advice}");
    assert!(document["answer"]["headline"].to_string().contains("hardly faster than 6 agents"));
}

#[test]
fn prediction_error_excludes_partially_measured_point() {
    let table = "task,agents,seconds\na,1,40\nb,1,440\na,2,20\nb,2,220\na,8,5\n";
    let measured = sweep(table, "--format json").0.json()["measured"].take();
    assert!(measured["figures"]["makespan_s"]["error"].as_f64().unwrap() < 1e-6);
    assert!((measured["advice"][0]["scaled_time_s"]["value"].as_f64().unwrap() - 30.0).abs() < 1e-6);

    let screen = sweep(table, "-t 1").0.done().replace('\n', " ");
    assert!(screen.contains("(part)") && screen.contains("for only part of the work"), "{screen}");
}

#[test]
fn measured_table_accepts_annotated_sizes_and_header_units() {
    let plain = "agents,speedup,tokens,cost\n1,1,50000,0.5\n4,3,80000,0.75\n";
    let typed = "agents,Speed-up,Tokens (k),Cost (cents)\n1 — sequential,1,50,50\n4,3,80,75\n";
    let [plain, typed] = [plain, typed].map(|table| sweep(table, "--format json").0.json()["measured"].take());
    assert_eq!(typed["points"], 2);
    assert_eq!(typed["figures"], plain["figures"]);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn sweep_grid_marks_advice_that_comes_from_measurements() {
    let screen = |options: &str| brooks(&format!("sweep paper -r 10 -n 1,3,5 {options}")).run().done();
    for screen in [screen(""), screen("-v")] {
        // Claude's recorded teams of five are faster than one agent here, and its simulated ones are not.
        let row = screen.lines().find(|line| line.starts_with("  50 % ")).unwrap();
        let claude = row.split("  ").map(str::trim).filter(|cell| !cell.is_empty()).nth(1).unwrap();
        assert!(claude.starts_with('5') && claude.ends_with("(by measurement)"), "{screen}");
        assert!(screen.contains("simulated speedup") && screen.contains("In the simulation"), "{screen}");
    }
}

#[test]
fn sweep_notes_how_many_measured_runs_are_unresolved() {
    let rows = "4,60,true\n4,61,true\n8,30,true\n8,30,false\n8,31,false\n8,29,false\n";
    let notes =
        sweep(&format!("agents,seconds,resolved\n{rows}"), "--format json").0.json()["measured"]["notes"].take();
    assert!(notes.to_string().contains("resolved is false in 3 of 6 rows"), "{notes}");

    // The remedy that the note names.
    assert_eq!(advised_size(&format!("agents,seconds,success\n{rows}")), Some(4));
}

fn headline(table: &str, options: &str) -> String {
    sweep(table, &format!("--format json {options}")).0.json()["answer"]["headline"].to_string()
}

#[test]
fn measured_sizes_between_those_of_the_sweep_overrule_the_advice() {
    assert_eq!(advised_size("agents,seconds\n1,240\n3,270\n5,330\n6,370\n"), Some(1));
    assert_eq!(advised_size("agents,seconds\n1,240\n3,80\n6,40\n"), Some(8));
}

#[test]
fn best_measured_size_is_advised_even_if_the_sweep_lacks_it() {
    for (table, size) in [("agents,seconds\n1,240\n2,130\n6,45\n8,140\n", 6), ("agents,seconds\n8,30\n24,10\n", 24)] {
        let (ran, folder) = sweep(table, "-o out --html page.html --format json");
        let document = ran.json();
        let sizes = [
            &document["advice"][0]["agents"],
            &document["answer"]["advised"][0]["agents"],
            &document["measured"]["advice"][0]["advised_agents"],
        ];
        assert!(sizes.iter().all(|advised| **advised == size), "{sizes:?}");
        let row = &document["rows"][document["chosen"][0]["row"].as_u64().expect("a row") as usize];
        assert!(row["agents"] == size && row["advised"] == true, "{row}");
        assert_eq!(document["rows"].as_array().unwrap().len(), 5);
        assert_eq!(fs::read_to_string(folder.path().join("out/sweep.csv")).unwrap().lines().count(), 6);

        let order = format!("Use {size} agents");
        assert!(brooks("report out").within(&folder).run().done().contains(&order));
        assert!(fs::read_to_string(folder.path().join("page.html")).unwrap().contains(&order));
    }
}

#[test]
fn headline_names_a_team_that_was_left_out_only_if_it_could_change_the_advice() {
    let table = |seconds: u32| format!("architecture,agents,seconds\npreassigned,8,30\nself_claim,8,{seconds}\n");
    assert_eq!(advice(&table(12))["left_out"]["team"], "architecture self_claim");
    assert!(headline(&table(12), "").contains("self_claim"));
    assert!(advice(&table(50))["left_out"].is_null());
}

#[test]
fn measured_speedups_without_times_overrule_the_advice() {
    assert_eq!(advised_size("agents,speedup\n1,1\n2,1.9\n4,1.5\n8,0.9\n"), Some(2));
    assert_eq!(advised_size("agents,speedup\n1,1\n2,1.9\n4,3.7\n8,7\n"), Some(8));
}

#[test]
fn measured_work_per_hour_overrules_the_advice_on_a_growing_job() {
    let document = |table: &str| sweep(table, "--set scaling=scaled --format json").0.json();
    // Four agents do 4 x 240 / 300 = 3.2 times the work per hour of one, and eight only 1.6 times.
    let slowing = document("agents,seconds\n1,240\n2,250\n4,300\n8,1200\n");
    assert_eq!(slowing["answer"]["advised"][0]["agents"], 4);
    assert!((slowing["measured"]["advice"][0]["contradiction"]["slowdown"].as_f64().unwrap() - 2.0).abs() < 1e-9);
    assert!(slowing["answer"]["headline"].to_string().contains("3.2 times"));

    let steady = document("agents,seconds\n1,240\n2,250\n4,260\n8,300\n");
    assert_eq!(steady["answer"]["advised"][0]["agents"], 8);
}

#[test]
fn team_that_took_longer_is_called_slower() {
    let words = headline("agents,seconds\n1,240\n2,120\n4,125\n8,130\n", "");
    assert!(words.contains("slower than") && !words.contains("hardly"), "{words}");
}

#[test]
fn headline_says_that_the_nearest_measured_size_gained_nothing() {
    let words = headline("agents,seconds\n4,40\n4,80\n6,45\n6,85\n", "");
    assert!(words.contains("Use 8 agents") && words.contains("slower than 4 agents"), "{words}");
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn unmeasured_size_is_judged_by_its_measured_neighbours() {
    assert_eq!(advice("agents,seconds\n1,240\n4,60\n10,200\n")["advised_agents"], 4);
    // Eight agents would take about 30 s, going by four and twelve.
    assert_eq!(advice("agents,seconds\n4,50\n12,22\n")["advised_agents"], 12);
    // The time rises somewhere between four and 64 agents, and nothing says where.
    assert_eq!(advice("agents,seconds\n1,240\n4,60\n64,200\n")["advised_agents"], 4);
    assert_eq!(advice("agents,seconds\n1,690\n2,480\n6,282\n12,302\n")["advised_agents"], 6);
    assert_eq!(advice("agents,seconds\n12,20\n24,10\n")["advised_agents"], 24);
    assert!(headline("agents,seconds\n1,240\n4,60\n", "").contains("not measured"));

    // Four and nine agents take twice as long as simulated, so eight do too, whatever one agent takes.
    let scaled = advice("agents,seconds\n1,2400\n4,120\n9,60\n")["scaled_time_s"]["value"].as_f64().unwrap();
    assert!((scaled - 60.0).abs() < 1e-6, "{scaled}");
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn advised_team_is_within_the_tolerance_of_the_fastest_single_run() {
    // Each size is faster or slower than the one before by one of these factors, in every combination.
    let factors = [0.55, 0.85, 1.15];
    for steps in 0..9 {
        let times = [240.0, 200.0, 200.0 * factors[steps / 3], 200.0 * factors[steps / 3] * factors[steps % 3]];
        let fastest = times.into_iter().fold(f64::INFINITY, f64::min);
        let expected = [1, 4, 7, 8][times.iter().position(|time| *time <= 1.1 * fastest).unwrap()];
        let [one, four, seven, eight] = times;
        let table = format!("agents,seconds\n1,{one}\n4,{four}\n7,{seven}\n8,{eight}\n");
        assert_eq!(advice(&table)["advised_agents"], expected, "{table}");
    }
}

#[test]
fn smaller_size_outside_the_sweep_is_advised_if_it_was_as_fast() {
    // Eight and twelve agents need the same two turns for 16 tasks.
    let document = sweep("agents,seconds\n8,20\n12,20.5\n", "--set workload.amdahl.tasks=16 -n 4,12 --format json");
    assert_eq!(document.0.json()["measured"]["advice"][0]["advised_agents"], 8);
}

#[test]
fn rate_beside_a_time_decides_unless_the_work_is_constant() {
    // Each thread does 1,000 operations, so the time rises although four threads have the highest rate.
    let growing = "threads,seconds,ops/s\n1,10,100\n2,12.5,160\n4,16,250\n8,40,200\n";
    let measured = sweep(growing, "--format json").0.json()["measured"].take();
    assert!(measured["advice"][0]["advised_agents"] == 4 && measured["figures"]["makespan_s"].is_null());

    let fixed = "threads,seconds,ops/s\n1,240,10\n2,120,20\n4,60,40\n8,30,80\n";
    let chatty = "agents,seconds,tokens_per_second\n1,240,10\n2,120,30\n4,60,90\n8,30,70\n";
    for table in [fixed, chatty] {
        let measured = sweep(table, "--format json").0.json()["measured"].take();
        assert_eq!(measured["figures"]["makespan_s"]["error"], 0.0, "{table}");
    }
}

#[test]
fn headline_names_the_setup_that_the_advice_rests_on() {
    let table = "Run,threads,seconds\nSequential,1,20\nTiles,1,240\nTiles,2,120\nTiles,4,60\nTiles,8,30\n";
    let words = headline(table, "");
    assert!(words.contains("Run Tiles") && words.contains("Run Sequential"), "{words}");
}

#[test]
fn assumptions_about_the_measured_work_are_stated() {
    let notes = |table: &str, options: &str| {
        sweep(table, &format!("--format json {options}")).0.json()["measured"]["notes"].to_string()
    };
    assert!(notes(SLOWER, "").contains("does not fall"));
    assert!(notes(SLOWER, "--set scaling=scaled").contains("assumed to grow"));
    assert!(notes("threads,seconds,ops/s\n1,10,100\n2,12.5,160\n4,16,250\n", "").contains("may not hold"));
    assert!(headline("ranks,threads,seconds\n1,1,240\n2,1,120\n4,1,60\n1,2,130\n1,4,70\n", "").contains("assumes"));
}

#[test]
fn overruled_advice_gets_no_finding_on_its_sensitivity() {
    let folder = TempDir::new().unwrap();
    fs::write(folder.path().join("runs.csv"), "agents,seconds\n1,18\n2,19\n4,25\n8,48\n").unwrap();
    let screen = brooks("sweep hello -r 5 -a self_claim --measured runs.csv").within(&folder).run().done();
    assert!(screen.contains("Use 1 agent") && !screen.contains("Half the error rate"), "{screen}");
}

#[test]
fn rates_without_one_agent_are_compared_with_the_smallest_measured_team() {
    let words = headline("agents,throughput\n5,1.0\n10,2.0\n15,2.7\n20,3.5\n25+,4.0\n", "");
    assert!(words.contains("3.50 times as fast as 5 agents") && words.contains("agents 25+"), "{words}");
}

#[test]
fn advised_team_is_not_called_the_largest_if_a_larger_one_was_measured() {
    let words = headline("agents,seconds\n1,240\n2,240\n4,240\n8,240\n16,470\n", "--set scaling=scaled");
    assert!(words.contains("Use 8 agents") && !words.contains("largest team"), "{words}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn measured_throughputs_overrule_the_advice() {
    assert_eq!(advised_size("workers,throughput\n1,9300\n2,4100\n4,900\n8,68\n"), Some(1));
    assert_eq!(advised_size("workers,throughput\n1,100\n2,200\n4,390\n8,0\n"), Some(4));
    assert_eq!(advised_size("workers,throughput\n2,200\n4,390\n8,760\n"), Some(8));
    assert_eq!(advised_size("workers,throughput\n1,\"9,300\"\n2,\"4,100\"\n8,\"1,068\"\n"), Some(1));
}

#[test]
fn measured_work_grows_as_the_table_says() {
    let table = "agents,total_items,seconds\n1,100,240\n2,200,250\n8,800,320\n";
    let words = headline(table, "--set scaling=scaled --set parallel_fraction=0.75");
    assert!(words.contains("does 6.0 times"), "{words}");
}
