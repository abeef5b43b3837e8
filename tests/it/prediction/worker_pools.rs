//! The log of a worker pool predicts its other sizes.

use std::fmt::Write as _;

use brooks::internal::commands::Changes;
use brooks::{Job, no_files};
use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::brooks;
use crate::support::files::{project, root};
use crate::support::json::{assert_near, column};
use crate::support::notes::Notes;

const HEADER: &str = "start,duration,worker,task,model,input_tokens,output_tokens,status";
const EPOCH: f64 = 1_790_000_000.0;

/// Returns the log of 40 tasks on 4 workers. A call takes 2 s on average, and its worker then pauses for 0.25 s, except
/// after its last call. So one worker needs 89 s.
fn pool_log(header: &str, origin: f64) -> String {
    let mut text = format!("{header}\n");
    let mut free_at = [0.0, 0.003, 0.007, 0.011].map(|delay| origin + delay);
    for task in 0..40 {
        let worker = (0..4).min_by(|&a, &b| free_at[a].total_cmp(&free_at[b])).unwrap();
        let seconds = [1.213, 2.787, 1.631, 2.369, 2.0][task % 5];
        let start = free_at[worker];
        free_at[worker] += seconds + 0.25;
        let cells = header.split(',').map(|name| match name {
            "start" => format!("{start:.3}"),
            "timestamp" | "time" => format!("{:.3}", start + seconds),
            "duration" | "duration_s" => seconds.to_string(),
            "worker" => format!("worker-{worker}"),
            "model" => "gpt-4o-mini".to_owned(),
            "input_tokens" | "output_tokens" => (100 + task).to_string(),
            "status" => "200".to_owned(),
            "step" => ["draft", "review"][task % 2].to_owned(),
            _ => format!("doc-{task}"),
        });
        writeln!(text, "{}", cells.collect::<Vec<_>>().join(",")).unwrap();
    }
    text
}

fn folder_with(log: &str) -> TempDir {
    project(&[("log.csv", log)])
}

fn recorded(name: &str) -> String {
    std::fs::read_to_string(root().join("tests/accuracy/workers/recorded").join(name)).unwrap()
}

fn json(folder: &TempDir, line: &str) -> Value {
    brooks(&format!("{line} --format json")).within(folder).run().json()
}

fn times(folder: &TempDir, line: &str) -> Vec<f64> {
    column(&json(folder, line), "makespan_s.mean")
}

#[test]
fn pool_is_recognised_under_any_header_and_clock() {
    let starts = ["start,duration_s,worker,task", "start,duration_s,task_id", "start,duration_s,task"];
    let ends = ["timestamp,duration_s,worker,task", "timestamp,duration_s,task_id"];
    let items = ["start,duration_s,file", "timestamp,duration_s,worker,item_id", "time,duration_s,doc_id,step"];
    for columns in starts.into_iter().chain(ends).chain(items) {
        for origin in [EPOCH, 0.0] {
            let folder = folder_with(&pool_log(&format!("{columns},model,input_tokens,output_tokens"), origin));
            let sweep = json(&folder, "sweep log.csv -n 1");
            assert_eq!(sweep["recorded"]["pool"]["workers"], 4, "{columns} from {origin}");
            assert_near(&sweep["rows"][0]["makespan_s.mean"], 89.0, 0.001);
        }
    }
}

#[test]
fn items_of_a_log_that_is_no_pool_stay_unused() {
    let mut log = "start,duration_s,doc_id,model,input_tokens,output_tokens\n".to_owned();
    for call in 0..30 {
        writeln!(log, "{},2.5,doc-{call},gpt-4o-mini,100,10", 30 * call).unwrap();
    }
    let folder = folder_with(&log);
    assert!(brooks("replay log.csv").within(&folder).run().stderr.contains("doc_id."));
}

#[test]
fn saved_and_imported_pools_give_the_same_times() {
    let folder = folder_with(&recorded("rpm_hit-8.csv"));
    brooks("replay log.csv --save job.yaml").within(&folder).run().done();
    brooks("import auto log.csv -o log.steps.jsonl").within(&folder).run().done();

    let direct = times(&folder, "sweep log.csv -n 1,16");
    for command in ["sweep job.yaml", "sweep log.steps.jsonl", "replay log.csv"] {
        assert_eq!(times(&folder, &format!("{command} -n 1,16")), direct, "{command}");
    }
}

#[test]
fn refusals_suggest_a_limit_in_any_wording() {
    let folder = folder_with(&recorded("rpm_hit-8.csv").replace(",429\n", ",429 Too Many Requests\n"));
    let sweep = json(&folder, "sweep log.csv -n 32");
    assert_eq!(sweep["recorded"]["pool"]["rate_limit"]["requests_per_minute"], 100);

    // The real pool of 32 took 206 s.
    let limited = column(&sweep, "makespan_s.mean")[0];
    assert!((185.0..230.0).contains(&limited), "{limited}");
    assert!(times(&folder, "sweep log.csv -n 32 --set rate_limits=[]")[0] < 25.0);
}

#[test]
fn random_refusals_suggest_no_limit() {
    let folder = folder_with(&recorded("retry-4.csv").replace(",500\n", ",429\n"));
    let pool = &json(&folder, "sweep log.csv -n 4")["recorded"]["pool"];
    assert!(pool["refusals"].as_u64().unwrap() >= 10);
    assert_eq!(pool["rate_limit"], Value::Null);
}

#[test]
fn stated_limit_replaces_the_limit_of_a_profile() {
    let profile = "latency: { task: 1s }\nrate_limit: { requests_per_minute: 6, burst: 1 }\n";
    let folder = project(&[("mine.yaml", profile)]);
    for (setting, seconds) in [("seed=1", 91.0), ("rate_limits=[]", 1.0), ("requests_per_minute=5", 61.0)] {
        let sweep = json(&folder, &format!("sweep --tasks 10 --profile mine.yaml -n 10 -r 2 --set {setting}"));
        assert_near(&sweep["rows"][0]["makespan_s.mean"], seconds, 0.001);
    }
}

#[test]
fn profile_keeps_the_serial_share_and_the_time_of_its_log() {
    let report = json(&folder_with(&recorded("plan-8.csv")), "calibrate log.csv -o mine.yaml");
    let simulated = report["pool"]["simulated_s"].as_f64().unwrap();
    assert!((35.0..40.0).contains(&simulated), "the log took 37.2 s, the profile {simulated}");
    assert!(report["next"].as_str().unwrap().contains("--serial"));
}

#[test]
fn rows_keep_the_columns_of_a_team_and_mark_larger_pools() {
    let folder = folder_with(&pool_log(HEADER, EPOCH));
    let [pool, team] = ["", "--columns as=team"].map(|option| {
        let csv = brooks(&format!("sweep log.csv -n 4 -r 2 --format csv {option}")).within(&folder).run().done();
        csv.lines().next().unwrap().to_owned()
    });
    assert!(team.split(',').all(|column| pool.split(',').any(|own| own == column)) && pool != team, "{pool}");

    let rows = &json(&folder, "sweep log.csv -n 4,5")["rows"];
    assert!(rows[0]["makespan_s.ci95_low"].is_number());
    assert_eq!(rows[0]["extrapolated"], false);
    assert_eq!(rows[1]["extrapolated"], true);
}

#[test]
fn load_and_other_profiles_use_the_imported_reading() {
    let team = folder_with(&pool_log(HEADER, EPOCH));
    let sweep = json(&team, "sweep log.csv -n 2 -r 2 --set team.profile=strong");
    Notes::from_json(&sweep).assert_has("not-as-pool", &["team.profile"]);

    let requests = folder_with(&pool_log("start,duration_s,task_id,model,input_tokens,output_tokens", EPOCH));
    let sweep = json(&requests, "sweep log.csv -r 2 --set workload.requests.count=5");
    assert_eq!(sweep["recorded"]["runs"], 40);
    Notes::from_json(&sweep).assert_has("not-as-pool", &["load"]);
}

#[test]
fn job_keeps_earlier_changes_when_it_leaves_the_pool() {
    let job = Job::from_recording("log.csv", pool_log(HEADER, EPOCH).into_bytes(), no_files()).unwrap();
    let job = job.with(&Changes::default().set("seed", "7")).unwrap();
    assert!(job.scenario().has_recorded_steps());

    let job = job.with(&Changes::default().set("team.profile", "strong")).unwrap();
    assert!(!job.scenario().has_recorded_steps());
    assert_eq!(job.scenario().seed(), 7);
}

#[test]
fn request_ids_stay_requests_with_a_hint() {
    let folder = folder_with(&pool_log("start,duration_s,request_id,model,input_tokens,output_tokens", EPOCH));
    let screen = brooks("sweep log.csv").within(&folder).run().done();
    assert!(screen.contains("as=pool"), "{screen}");
    assert_eq!(json(&folder, "sweep log.csv -n 1 --columns task=request_id")["recorded"]["agents"], 4);
}

#[test]
fn baseline_of_a_pool_keeps_the_name_of_its_team() {
    let folder = folder_with(&pool_log(HEADER, EPOCH));
    brooks("baseline record log.csv -n 1,4").within(&folder).run().done();
    assert!(folder.path().join("baselines/what-if-log.json").is_file());
    brooks("check log.csv").within(&folder).run().done();
}

#[test]
fn comparison_and_search_mark_sizes_beyond_the_log() {
    let folder = folder_with(&pool_log(HEADER, EPOCH));
    for command in ["compare log.csv", "optimal log.csv --deadline 15s"] {
        let screen = brooks(command).within(&folder).run().done();
        assert!(screen.contains("beyond the log"), "{screen}");
    }
}
