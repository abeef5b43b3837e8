//! Jobs whose best size lies beyond the grid, and jobs that have none.

use brooks::EqualTasks;
use serde_json::Value;

use crate::support::binary::{brooks, done, run_outside_ci};

/// Nothing limits this job, so n agents take 300 / n rounds, rounded up.
const BATCH: &str = "--tasks 300 --latency 20s --set diagnosis.runs=0";
const TRADE_OFF: &str = "More agents keep helping: 4 take 25m 00s, 16 take 6m 20s, and 64 take 1m 40s.";

fn json(line: &str) -> Value {
    brooks(&format!("{line} --format json")).run().json()
}

#[test]
fn both_commands_give_the_same_trade_off_and_star_no_team() {
    for command in ["sweep", "optimal"] {
        let screen = done(&format!("{command} {BATCH}"));
        assert!(screen.starts_with(TRADE_OFF), "{screen}");
        assert!(!screen.contains(" *") && !screen.contains("Larger teams may"), "{screen}");
    }
}

#[test]
fn programs_get_no_team_either() {
    let job = EqualTasks::new(300).latency("20s").job().unwrap();
    let answer = job.sweep().unwrap();
    assert_eq!((answer.chosen().len(), answer.advised_size()), (0, None));

    let sweep = json(&format!("sweep {BATCH}"));
    assert_eq!((&sweep["advice"][0]["agents"], &sweep["advice"][0]["open"]), (&Value::Null, &true.into()));
    let selection = json(&format!("optimal {BATCH}"));
    assert_eq!((&selection["advised"], &selection["open"]), (&Value::Null, &true.into()));
    for teams in
        [&sweep["chosen"], &sweep["answer"]["advised"], &sweep["summary"]["fixed"]["best"], &selection["chosen"]]
    {
        assert_eq!(teams.as_array().unwrap().len(), 0, "{teams}");
    }
}

#[test]
fn figures_ring_no_team() {
    let folder = tempfile::tempdir().unwrap();
    run_outside_ci(&folder, &format!("sweep {BATCH} -r 2 -o kept")).done();
    run_outside_ci(&folder, &format!("optimal {BATCH} --svg front.svg")).done();
    for name in ["kept/curve.svg", "front.svg"] {
        let picture = std::fs::read_to_string(folder.path().join(name)).unwrap();
        assert!(picture.contains("More agents keep helping") && !picture.contains("ring marks"), "{name}");
    }
    assert!(run_outside_ci(&folder, "report kept").done().starts_with(TRADE_OFF));
}

#[test]
fn stated_sizes_and_a_lead_beside_64_workers_are_not_open() {
    for flags in
        [&format!("{BATCH} -n 4,16,64,128"), "--tasks 64 --latency 20s -a lead_dynamic --set latency.idle=0.1s"]
    {
        let answer = json(&format!("sweep {flags} -r 2"));
        assert_eq!(answer["advice"][0]["open"], false, "{flags}");
    }
}

#[test]
fn each_condition_is_open_or_has_its_size() {
    // 90 serial tasks leave 210, and the fastest team needs 91 rounds. 21 agents are the fewest that need at most 100.
    let line = format!("sweep {BATCH} --serial 0,30% -r 2");
    let answer = json(&line);
    assert_eq!(answer["chosen"].as_array().unwrap().len(), 1);
    let teams: Vec<_> =
        answer["advice"].as_array().unwrap().iter().map(|team| (&team["agents"], &team["open"])).collect();
    assert_eq!(teams, [(&Value::Null, &true.into()), (&21.into(), &false.into())]);

    let screen = done(&line);
    assert!(screen.starts_with("Use 21 agents with") && screen.contains("+ more agents keep helping"), "{screen}");
}

#[test]
fn server_sets_the_size_unless_it_is_out_of_reach() {
    let job = "sweep --tasks 2400 --latency 20s -r 2 --set diagnosis.runs=0";
    assert!(done(&format!("{job} --set servers[0].slots=200")).starts_with("Use 185 agents"));

    let screen = done(&format!("{job} --set servers[0].slots=1200"));
    assert!(screen.starts_with("More agents") && screen.contains("1,200 agents"), "{screen}");
}

#[test]
fn value_of_time_settles_a_size_beyond_the_grid() {
    let prices = "--model claude-sonnet-5 --input-tokens 1000 --output-tokens 100";
    let selection = json(&format!("optimal --tasks 150 --latency 20s {prices} --value-of-time 60usd/h"));
    assert_eq!((&selection["advised"]["agents"], &selection["open"]), (&150.into(), &false.into()));
}

#[test]
fn failed_check_names_no_best_team() {
    let folder = tempfile::tempdir().unwrap();
    run_outside_ci(&folder, &format!("new job.yaml {BATCH}")).done();
    run_outside_ci(&folder, "baseline record job.yaml").done();

    let path = folder.path().join("job.yaml");
    std::fs::write(&path, std::fs::read_to_string(&path).unwrap().replace("20s", "30s")).unwrap();
    let check = run_outside_ci(&folder, "check").exits(1).stdout;
    assert!(check.contains("from 1m 40s to 2m 30s") && !check.contains("best team"), "{check}");
}

#[test]
fn pool_that_still_gains_gets_a_trade_off_or_meets_a_deadline() {
    let folder = tempfile::tempdir().unwrap();
    let calls = (0..256).map(|call| format!("item-{call},{},10\n", 10 * (call / 4)));
    std::fs::write(folder.path().join("calls.csv"), "item,start,duration_s\n".to_owned() + &calls.collect::<String>())
        .unwrap();

    let screen = run_outside_ci(&folder, "sweep calls.csv").done();
    assert!(screen.contains("more workers keep helping: 4 take 10m 40s, 16 take 2m 40s"), "{screen}");
    assert!(run_outside_ci(&folder, "sweep calls.csv -n 4,64").done().contains("use 64 workers"));
    assert!(run_outside_ci(&folder, "sweep calls.csv --deadline 3m").done().contains("use 15 workers"));
    assert!(run_outside_ci(&folder, "sweep calls.csv --deadline 5s").exits(1).stdout.starts_with("No "));

    // 22 workers need 12 waves of 10 s, and 21 need 13.
    for command in ["sweep", "optimal"] {
        let screen = run_outside_ci(&folder, &format!("{command} calls.csv --deadline 125s")).done();
        assert!(screen.contains("use 22 workers") && !screen.contains("not tried"), "{screen}");
        let answer = run_outside_ci(&folder, &format!("{command} calls.csv --deadline 125s --format json")).json();
        assert_eq!(answer["chosen"][0]["agents"], 22, "{command}");
    }
    run_outside_ci(&folder, "sweep calls.csv --deadline 125s -o out").done();
    assert!(run_outside_ci(&folder, "report out").done().contains("use 22 workers"));
}

#[test]
fn pool_that_is_on_time_but_too_expensive_is_told_its_cost() {
    let folder = tempfile::tempdir().unwrap();
    for command in ["sweep", "optimal"] {
        let line = format!("{command} traces/run.jsonl --deadline 1m --budget 0.01usd");
        let screen = run_outside_ci(&folder, &line).exits(1).stdout.replace('\n', " ");
        assert!(screen.contains("Every team costs $0.15 a run"), "{screen}");
    }
}

#[test]
fn setting_of_the_model_sets_its_prices() {
    let cost = |flags: &str| {
        let answer = json(&format!("sweep --tasks 20 --input-tokens 4k --output-tokens 500 -n 2 -r 2 {flags}"));
        answer["rows"][0]["cost.mean"].as_f64().unwrap()
    };
    assert!((cost("--set model=gpt-4.1") - 20.0 * (4000.0 * 2.0 + 500.0 * 8.0) / 1e6).abs() < 1e-9);
}

#[test]
fn budget_that_all_teams_meet_leaves_the_job_open() {
    let answer = json("sweep --tasks 70 --latency 45s --budget 1Mtokens -r 2 --set diagnosis.runs=0");
    let advice = &answer["advice"][0];
    assert_eq!((&advice["agents"], &advice["open"]), (&Value::Null, &true.into()));

    let headline = answer["answer"]["headline"].to_string();
    assert!(
        headline.contains("Even 70 agents stay within the budget") && headline.contains("1.3 requests"),
        "{headline}"
    );
}
