//! `brooks sweep` with a deadline or a budget.

use brooks::{Changes, EqualTasks};
use serde_json::Value;

use crate::support::binary::{brooks, done, fails, run_outside_ci};

/// n agents take 60 / n rounds of 10 s, rounded up.
const JOB: &str = "--tasks 60 --latency 10s --set diagnosis.runs=0";

fn json(line: &str) -> Value {
    brooks(&format!("{line} --format json")).run().json()
}

#[test]
fn chosen_team_is_that_of_optimal_and_the_rows_stay() {
    let job = "--tasks 12 --latency 10s --error-rate 0.1 --conflict-probability 0.1 --set diagnosis.runs=0";
    let plain = json(&format!("sweep {job} -r 5"));
    for limit in ["--deadline 75s", "--budget 1.6ktokens", "--deadline 75s -n 1,2,4,8"] {
        let answer = json(&format!("sweep {job} -r 5 {limit}"));
        let selection = json(&format!("optimal {job} {limit}"));
        assert_eq!(answer["answer"]["chosen"][0]["agents"], selection["advised"]["agents"], "{limit}");
        assert!(selection["advised"]["agents"].is_u64(), "{limit}");
        if !limit.contains("-n") {
            assert_eq!((&answer["rows"], &answer["laws"]), (&plain["rows"], &plain["laws"]), "{limit}");
        }
    }
}

#[test]
fn rust_job_keeps_its_deadline_under_changes() {
    let job = EqualTasks::new(60).latency("10s").deadline("2m").job().unwrap();
    assert_eq!(job.sweep().unwrap().chosen()[0].agents, 5);

    let slower = job.with(&Changes::default().set("latency", "20s")).unwrap();
    assert_eq!(slower.sweep().unwrap().chosen()[0].agents, 10);
    assert!(job.with_deadline("5s").unwrap().sweep().unwrap().chosen().is_empty());
    assert!(EqualTasks::new(60).budget("2usd").job().is_err());
}

#[test]
fn each_condition_gets_its_team_and_any_miss_fails() {
    let line = "sweep --tasks 60 --latency 10s,20s,3m --deadline 2m --set diagnosis.runs=0";
    let screen = brooks(line).run().exits(1).stdout;
    assert!(screen.starts_with("Use 5 to 10 agents") && screen.contains("No team was shown to meet"), "{screen}");
}

#[test]
fn every_format_has_the_exit_code() {
    for format in ["csv", "json", "markdown"] {
        brooks(&format!("sweep {JOB} --deadline 5s --format {format}")).run().exits(1);
        brooks(&format!("sweep {JOB} --deadline 2m --format {format}")).run().exits(0);
    }
}

#[test]
fn folders_and_shards_keep_the_deadline() {
    let folder = tempfile::tempdir().unwrap();
    for shard in ["1/2", "2/2"] {
        run_outside_ci(&folder, &format!("sweep {JOB} --deadline 2m -o parts --shard {shard}")).done();
    }
    assert!(run_outside_ci(&folder, "merge parts -o whole").done().starts_with("Use 5 agents"));
    assert!(run_outside_ci(&folder, "report whole").done().starts_with("Use 5 agents"));
    run_outside_ci(&folder, &format!("sweep {JOB} --deadline 3m -o whole --resume")).exits(2);
}

#[test]
fn hints_offer_only_options_of_sweep() {
    let screen = brooks(&format!("sweep {JOB} -n 1,2 --deadline 2m")).run().exits(1).stdout;
    assert!(screen.contains("try -n 5,") && !screen.contains("--max-agents"), "{screen}");
    assert!(done(&format!("sweep {JOB} -n 8 --deadline 2m")).starts_with("Use 8 agents"));
}

#[test]
fn sweep_that_cannot_choose_refuses_the_limit() {
    fails(&format!("sweep {JOB} --deadline soon"), 2, "expected a value such as 45s");
    fails(&format!("sweep {JOB} --budget 2usd"), 2, "no prices");
    fails(&format!("sweep {JOB} --deadline 2m --independent"), 2, "--independent");
    fails(&format!("sweep {JOB} --deadline 2m --axis scaling=fixed,scaled"), 2, "grows with the team");
    fails(&format!("sweep {JOB} --deadline 2m --axis seed=1..17"), 2, "17 curves");
}
