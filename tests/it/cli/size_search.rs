//! The search for the best team size, from flags, files, folders, baselines and Rust.

use brooks::{Changes, EqualTasks};
use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::{brooks, done, fails, run_outside_ci};

/// After 10 serial tasks, 40 agents need one round. From 20 agents on they need two, and 12 is within 10 % of 11.
const STAIRCASE: &str = "--tasks 50 --serial 20% --latency 20s --set diagnosis.runs=0";
const WITHOUT_SIZES: &str = "
workload: { tasks: 60 }
servers: [{ slots: 6 }]
team: { profile: { latency: 10s } }
diagnosis: { runs: 0 }
";

fn json(line: &str) -> Value {
    brooks(&format!("{line} --format json")).run().json()
}

fn sizes(rows: &Value) -> Vec<u64> {
    rows.as_array().unwrap().iter().map(|row| row["agents"].as_u64().unwrap()).collect()
}

fn edit(folder: &TempDir, name: &str, from: &str, to: &str) {
    let path = folder.path().join(name);
    let text = std::fs::read_to_string(&path).unwrap();
    assert!(text.contains(from), "{text}");
    std::fs::write(path, text.replace(from, to)).unwrap();
}

#[test]
fn searched_team_is_a_row_with_the_runs_of_a_stated_one() {
    let job = format!("sweep {STAIRCASE} --error-rate 0.05 -r 10");
    let searched = json(&job);
    let listed: Vec<String> = sizes(&searched["rows"]).iter().map(u64::to_string).collect();
    let stated = json(&format!("{job} -n {}", listed.join(",")));
    assert_ne!(sizes(&searched["searched"]), [] as [u64; 0]);
    for key in ["chosen", "advice"] {
        assert_eq!(searched[key], stated[key], "{key}");
    }

    let chosen = &searched["chosen"][0];
    let every_size = json(&format!("{job} -n 1..40"));
    for key in ["agents", "time_s", "demand"] {
        assert_eq!(chosen[key], every_size["chosen"][0][key], "{key}");
    }
}

#[test]
fn every_key_and_table_has_the_team_of_the_screen() {
    let folder = tempfile::tempdir().unwrap();
    for (limit, team) in [("", vec![20]), ("--deadline 5m", vec![8]), ("--deadline 1m", vec![])] {
        let line = format!("sweep {STAIRCASE} -r 3 {limit}");
        let ran = run_outside_ci(&folder, &format!("{line} -o out --format json")).exits(team.is_empty().into());
        let answer: Value = serde_json::from_str(&ran.stdout).unwrap();
        for teams in [&answer["chosen"], &answer["advice"], &answer["answer"]["advised"]] {
            assert_eq!(sizes(teams), team, "{limit}");
        }
        for chosen in answer["chosen"].as_array().unwrap() {
            let row = &answer["rows"][chosen["row"].as_u64().unwrap() as usize];
            assert_eq!((&row["agents"], &row["advised"]), (&chosen["agents"], &Value::Bool(true)), "{limit}");
            assert_eq!(answer["summary"]["headline"][0].as_str().map(|line| line.starts_with("Use ")), Some(true));
        }

        let printed = run_outside_ci(&folder, &format!("{line} --format csv")).stdout;
        let stored = ["sweep.csv", "points.csv", "brief.csv"]
            .map(|name| std::fs::read_to_string(folder.path().join("out").join(name)).unwrap());
        for table in stored.iter().chain([&printed]) {
            assert!(table.starts_with("architecture,agents,advised,"), "{table}");
            let rows = table.lines().map(|line| line.split(',').collect::<Vec<_>>());
            let advised: Vec<u64> = rows.filter(|row| row[2] == "true").map(|row| row[1].parse().unwrap()).collect();
            assert_eq!(advised, team, "{limit}");
            assert_eq!(table.lines().count(), 1 + sizes(&answer["rows"]).len(), "{limit}");
        }
    }
}

#[test]
fn laws_are_tested_on_the_searched_rows_in_every_format() {
    let answer = json(&format!("sweep {STAIRCASE} -r 2"));
    assert!(sizes(&answer["rows"]).contains(&20));

    let job = EqualTasks::new(50).serial(0.2).latency("20s").job().unwrap();
    let in_rust = job.sweep().unwrap();
    assert_eq!(in_rust.laws()[0].rows, (0..in_rust.rows().len()).collect::<Vec<_>>());

    let brief = json(&format!("sweep {STAIRCASE} -r 2 --brief"));
    let amdahl = brief["verdicts"].as_array().unwrap().iter().find(|verdict| verdict["law"] == "amdahl").unwrap();
    assert_eq!(answer["laws"][0]["amdahl"], amdahl["verdict"]);
}

#[test]
fn rust_answer_has_the_chosen_team_among_its_rows() {
    let job = EqualTasks::new(50).serial(0.2).latency("20s").job().unwrap();
    let answer = job.sweep().unwrap();
    let chosen = &answer.chosen()[0];
    assert_eq!((chosen.agents, chosen.row, answer.advised_size()), (20, Some(5), Some(20)));
    assert!(answer.headline()[0].starts_with("Use 20 agents"));

    let wider = job.with(&Changes::default().set("workload.amdahl.tasks", "60")).unwrap();
    // The grid stays that of the first job, and the search goes beyond it.
    let wider = wider.sweep().unwrap();
    let largest: Vec<u32> = wider.rows().iter().map(|row| row.agents).filter(|&size| size > 32).collect();
    assert_eq!(largest, [40, 48]);
}

#[test]
fn folder_keeps_the_searched_teams() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("job.yaml"), WITHOUT_SIZES).unwrap();
    for (job, output, size) in [(STAIRCASE, "flags", 20), ("job.yaml", "file", 6), ("--tasks 8", "grid", 8)] {
        run_outside_ci(&folder, &format!("sweep {job} -r 3 -o {output}")).done();
        let report = run_outside_ci(&folder, &format!("report {output}")).done();
        assert!(report.starts_with(&format!("Use {size} agents")), "{report}");
    }

    // The stored row is read, and not simulated again.
    let stored = run_outside_ci(&folder, "report flags --format json").json();
    assert_eq!(stored["chosen"][0]["time_s"]["mean"], 240.0);
    edit(&folder, "flags/searched.csv", ",true,240,", ",true,239,");
    let edited = run_outside_ci(&folder, "report flags --format json").json();
    assert_eq!(edited["chosen"][0]["time_s"]["mean"], 239.0);

    std::fs::remove_file(folder.path().join("flags/searched.csv")).unwrap();
    assert!(run_outside_ci(&folder, "report flags").done().starts_with("Use 20 agents"));
}

#[test]
fn failed_check_names_the_teams_that_sweeps_choose() {
    let folder = tempfile::tempdir().unwrap();
    run_outside_ci(&folder, &format!("new job.yaml {STAIRCASE}")).done();
    run_outside_ci(&folder, "baseline record job.yaml").done();

    edit(&folder, "job.yaml", "tasks: 50", "tasks: 60");
    let check = run_outside_ci(&folder, "check").exits(1).stdout;
    assert!(check.contains("from 20 agents to 24, and the time from 4m 00s to 4m 40s"), "{check}");

    run_outside_ci(&folder, "baseline accept baselines/job.json").done();
    edit(&folder, "job.yaml", "20s", "30s");
    let check = run_outside_ci(&folder, "check").exits(1).stdout;
    assert!(check.contains("still has 24 agents, and the time went from 4m 40s to 7m 00s"), "{check}");
}

#[test]
fn optimal_gives_every_format_the_same_team() {
    let job = "optimal --tasks 300 --latency 20s --deadline 65s --set diagnosis.runs=0";
    assert!(done(job).starts_with("Use 100 agents"));

    let answer = json(job);
    assert_eq!(answer["advised"]["agents"], 100);
    let listed = sizes(&answer["teams"]);
    assert!((1..=64).chain([99, 100, 128]).all(|size| listed.contains(&size)), "{listed:?}");
}

#[test]
fn small_hierarchy_is_not_said_to_have_levelled_off() {
    let job = "optimal --tasks 60 --latency 30s -a hierarchical --deadline 10m --set diagnosis.runs=0";
    let capped = brooks(&format!("{job} --max-agents 6")).run().exits(1).stdout;
    assert!(capped.contains("try --max-agents"), "{capped}");
    assert!(done(job).starts_with("Use 7 agents"));
}

#[test]
fn skipped_search_keeps_the_grid_and_says_so() {
    for flags in ["--independent", "--axis seed=1..17"] {
        let answer = json(&format!("sweep {STAIRCASE} -r 2 {flags}"));
        assert_eq!(sizes(&answer["searched"]), [0; 0], "{flags}");
        assert_eq!(answer["answer"]["chosen"], answer["answer"]["advised"]);
        assert!(answer["answer"]["headline"].to_string().contains("of the sizes in the table"), "{flags}");
    }
}

#[test]
fn fixed_job_is_searched_beside_a_growing_one() {
    let answer = json(&format!("sweep {STAIRCASE} -r 2 --axis scaling=fixed,scaled"));
    let chosen = answer["answer"]["chosen"].as_array().unwrap();
    let fixed = chosen.iter().find(|team| team["axes"]["scaling"] == "fixed").unwrap();
    assert_eq!(fixed["agents"], 20);
    assert_eq!(sizes(&answer["searched"]), [20]);
}

#[test]
fn only_the_size_can_be_auto() {
    fails("sweep hello --set sweep.seed=auto", 2, "only the team size can be auto");
}

#[test]
fn optimal_warns_of_used_up_retries() {
    let screen = done(
        "optimal --tasks 25 --latency 2s --rate-limit 4 -n 1 --set retry.retry_after=false --set diagnosis.runs=0",
    );
    assert!(screen.contains("use up their retries") && screen.contains("when_limited=wait"), "{screen}");
}

#[test]
fn limit_that_only_searched_teams_reach_is_not_called_idle() {
    for (limit, is_idle) in [(100, false), (50_000, true)] {
        let folder = tempfile::tempdir().unwrap();
        run_outside_ci(&folder, &format!("new job.yaml --tasks 150 --latency 20s --rate-limit {limit}")).done();
        let notes = run_outside_ci(&folder, "sweep job.yaml -r 2 --set diagnosis.runs=0").exits(0).stderr;
        assert_eq!(notes.contains("the same without it"), is_idle, "{notes}");
    }
}

#[test]
fn each_condition_has_the_searched_sizes_of_its_own_sweep() {
    let job = "sweep --tasks 60 --latency 5s --set diagnosis.runs=0 -r 10";
    let together = json(&format!("{job} --serial 10%,30%"));
    let searched = together["searched"].as_array().unwrap();

    for (serial, parallel, expected) in [("10%", "0.9", vec![]), ("30%", "0.7", vec![21])] {
        let on_curve = searched.iter().filter(|row| row["workload.amdahl.parallel_fraction"] == parallel);
        assert_eq!(sizes(&on_curve.cloned().collect()), expected, "{serial}");

        let alone = json(&format!("{job} --serial {serial}"));
        assert_eq!(alone["searched"].as_array().map_or(0, Vec::len), expected.len(), "{serial}");
    }
}

#[test]
fn advised_team_never_stands_as_worse() {
    // 18 agents need nine rounds, and 54 agents seven, but a deadline asks for the smallest team that is on time.
    let line = "optimal --tasks 60 --serial 10% --latency 30s -n 2,18,54 --deadline 5m --set diagnosis.runs=0";
    let selection = brooks(&format!("{line} --format json")).run().json();
    let row = selection["chosen"][0]["row"].as_u64().unwrap() as usize;

    for team in [&selection["advised"], &selection["teams"][row]] {
        assert_eq!((&team["agents"], &team["standing"]), (&18.into(), &"advised".into()));
    }
    assert!(!done(&format!("{line} --format csv")).contains(",worse,"));
}

#[test]
fn table_of_optimal_has_every_listed_size() {
    let screen = done("optimal --tasks 60 --serial 10% --latency 30s -n 2,3,5,7,11,20,40 --set diagnosis.runs=0");
    let sizes: Vec<u32> =
        screen.lines().filter_map(|line| line.strip_prefix("  ")?.split_whitespace().next()?.parse().ok()).collect();
    assert_eq!(sizes, [2, 3, 5, 7, 11, 20, 40], "{screen}");
}
