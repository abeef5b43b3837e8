//! `check` and `fit FOLDER` give the verdict and the advice of the sweep.

use serde_json::Value;
use tempfile::TempDir;

use super::check_edited_sweeps::{recorded, write};
use crate::support::binary::run_outside_ci as run;
use crate::support::text::flat;

/// The laws do not count the lead, so sigma is the serial share of 0.1.
const LED: &str = "
name: job
workload: { amdahl: { tasks: 40, parallel_fraction: 0.9, free: after } }
team: { profile: { latency: { task: 10s, idle: 0s } } }
architecture: lead_dynamic
replications: 10
sweep: { agents: [1, 2, 3, 4, 7, 13] }";

/// Returns the estimate of a rule of a check, as `recorded` or `now`.
fn estimate(check: &Value, name: &str, side: &str) -> f64 {
    let rule = check["rules"].as_array().unwrap().iter().find(|rule| rule["rule"] == name);
    let text = rule.and_then(|rule| rule[side].as_str()).unwrap_or_else(|| panic!("no rule {name}: {check}"));
    text.split(' ').next().unwrap().parse().unwrap()
}

#[test]
fn check_has_the_parameters_advice_and_loss_of_the_sweep_before_and_after_an_edit() {
    let folder = recorded(LED);
    let before = run(&folder, "sweep job.yaml -t 1 --format json").json();
    write(&folder, &format!("{LED}\nservers: [{{ slots: 3 }}]"));
    let now = run(&folder, "sweep job.yaml -t 1 --format json").json();

    let check = run(&folder, "check -t 1 --format json").json_with_code(1);

    let best = &check["scenarios"][0]["best_teams"][0];
    for (sweep, side, team) in [(&before, "recorded", "before"), (&now, "now", "now")] {
        for name in ["sigma", "kappa"] {
            let of_sweep = sweep["laws"][0][name].as_f64().unwrap();
            assert!((estimate(&check, name, side) - of_sweep).abs() < 1e-4, "{name} {side}: {check}");
        }
        assert_eq!(best[team]["agents"], sweep["advice"][0]["agents"]);
    }
    assert!((estimate(&check, "sigma", "recorded") - 0.1).abs() < 1e-4, "{check}");
    assert_eq!([&best["before"]["agents"], &best["now"]["agents"]], [13, 4]);
    assert_eq!([&best["loss"], &now["laws"][0]["loss"]], ["model_server", "model_server"]);
}

#[test]
fn recorded_working_times_keep_a_kappa_that_an_edit_has_removed() {
    let debate = "
name: job
workload: { amdahl: { tasks: 48, parallel_fraction: 1, size: 1 tokens } }
team:
  profile: { latency: { task: 10s, idle: 0s }, input_tokens_per_second: 100, tokens: { system: 0, per_message: 96 } }
architecture: { debate: { rounds: 1 } }
diagnosis: { runs: 0 }
sweep: { agents: [1, 2, 4, 8, 16] }";
    let folder = recorded(debate);
    write(&folder, &debate.replace("per_message: 96", "per_message: 0"));

    let check = run(&folder, "check -t 1 --format json").json_with_code(1);
    let review = run(&folder, "baseline review --format json").json();

    for report in [check, review] {
        assert!((estimate(&report, "kappa", "recorded") - 0.002).abs() < 1e-4, "{report}");
        assert!(estimate(&report, "kappa", "now") < 1e-9, "{report}");
    }
}

#[test]
fn check_names_the_move_of_a_workflows_concurrency() {
    let workflow = "
name: job
workload: { workflow: [{ role: reader, time: 10s, items: 8 }] }
sweep: { agents: [1, 2, 4, 8] }";
    let folder = recorded(workflow);
    write(&folder, &workflow.replace("items: 8", "items: 2"));

    let check = run(&folder, "check -t 1 --format json").json_with_code(1);

    let best = &check["scenarios"][0]["best_teams"][0];
    assert_eq!([&best["before"]["agents"], &best["now"]["agents"]], [8, 2]);
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn fit_repeats_the_verdict_of_a_folder_and_calls_its_own_serial_share_fitted() {
    let folder = TempDir::new().unwrap();
    let job = "
workload: { amdahl: { tasks: 50, parallel_fraction: 0.96, free: after } }
team: { profile: { latency: { task: 10s, idle: 0s } } }
servers: [{ contention: 0.05 }]
replications: 2
sweep: { agents: [1, 2, 4, 8, 16] }";
    write(&folder, job);
    let sweep = run(&folder, "sweep job.yaml -t 1 -o out --format json").json();

    let judgement = &run(&folder, "fit out --format json").json()["judgement"];
    assert_eq!(judgement["advice"], sweep["advice"]);
    for key in ["follows", "fitted_law", "sigma", "kappa", "share_of_law", "loss"] {
        assert_eq!(judgement["laws"][0][key], sweep["laws"][0][key], "{key}");
    }
    let screen = flat(&run(&folder, "fit out").done());
    assert!(screen.starts_with("Use 16 agents") && !screen.contains("fitted serial share"), "{screen}");

    // The server adds 5 % of the parallel 96 % to the serial 4 %.
    for table in ["out -v", "out --law amdahl", "out/points.csv", "out/sweep.csv"] {
        let text = flat(&run(&folder, &format!("fit {table}")).done());
        assert!(text.contains("fitted serial share is 8.8 %") && text.contains("4 % of the job itself"), "{text}");
    }
}

#[test]
fn law_with_as_many_parameters_as_sizes_is_undecided() {
    let folder = TempDir::new().unwrap();
    std::fs::write(folder.path().join("three.csv"), "threads,ops_per_s\n1,100\n2,185\n4,310\n").unwrap();

    let text = run(&folder, "fit three.csv --law usl").done();

    assert!(text.contains("too few sizes"), "{text}");
}
