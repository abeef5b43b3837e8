//! The verdict on each curve of a sweep, against jobs whose speedups have a closed form.

use serde_json::Value;

use crate::support::binary::{brooks, done, screen, sweep_json};
use crate::support::text::flat;

/// Each further call slows all calls by a tenth, so n agents reach n / (1 + 0.1 (n - 1)), and never 10.
const CONTENDED: &str = "workload: {amdahl: {tasks: 192, parallel_fraction: 1}}\nteam: {profile: {latency: 10s}}
servers: [{contention: 0.1}]\nreplications: 2";
const CONFLICTS: &str = "workload: {amdahl: {tasks: 64, parallel_fraction: 1}}
team: {profile: {latency: 'lognormal(mean=120s, cv=0.3)'}}\nreplications: 12
sweep: {conflict_probability: [0, 0.2], agents: [1, 2, 4, 8, 16]}";

#[track_caller]
fn assert_near(found: &Value, expected: f64, share: f64) {
    let is_near = found.as_f64().is_some_and(|found| (found / expected - 1.0).abs() <= share);
    assert!(is_near, "{found} is not {expected}");
}

#[test]
fn all_to_all_messages_give_gunthers_parameters_with_their_causes() {
    let sweep = brooks("sweep gunther --format json").run().json();
    let curve = &sweep["laws"][0];

    assert_eq!((&curve["follows"], &curve["settled"]), (&"gunther".into(), &true.into()));
    assert_near(&curve["sigma"], 0.04, 0.01);
    assert_near(&curve["kappa"], 0.00375, 0.01);
    assert_near(&curve["peak"], 16.0, 0.01);
    assert_eq!(
        [&curve["sigma_cause"], &curve["kappa_cause"], &curve["loss"]],
        ["serial_share", "messages", "messages"]
    );
    // Without messages, 48 agents take 40 + 20 seconds.
    assert_near(&curve["speedup_without_loss"], 1000.0 / 60.0, 0.001);

    let rows = sweep["rows"].as_array().unwrap();
    let predicted: Vec<&Value> = rows.iter().filter(|row| !row["gunther_predicted"].is_null()).collect();
    assert_eq!([&predicted[0]["agents"], &predicted[1]["agents"]], [32, 48]);
    assert_near(&predicted[1]["gunther_predicted"], 1000.0 / (60.0 + 3.75 * 47.0), 0.001);
}

#[test]
fn screen_states_the_share_of_the_law_and_the_peak() {
    let text = flat(&done("sweep gunther"));

    let share = "48 agents reach 4.2x of the law's 16.7x (25 %). Its limit is 25.0x.";
    for part in [share, "predicts 32 and 48 within 1 %", "16 agents were fastest"] {
        assert!(text.contains(part), "{part}: {text}");
    }
}

#[test]
fn growing_job_of_equal_tasks_reaches_gustafsons_law_and_shows_no_gunther() {
    let job = "workload: {amdahl: {tasks: 10, parallel_fraction: 0.8, free: after}}\nscaling: scaled
team: {profile: {latency: 10s}}\nreplications: 2";

    let text = screen(job, "-n 1,2,4,8");

    assert!(text.contains("Gustafson's law Holds. Every team is within 1 %") && !text.contains("Gunther"), "{text}");
}

#[test]
fn a_limit_comes_from_the_bound_and_is_shown_once_a_team_reaches_half() {
    let curve = &sweep_json(CONTENDED, "-n 1,2,4,8")["laws"][0];
    assert_near(&curve["limit"], 10.0, 0.001);
    assert_near(&curve["ceiling"], 8.0 / 1.7, 0.001);
    assert_eq!([&curve["limit_by"], &curve["sigma_cause"]], ["model_server", "model_server"]);
    assert!(curve["peak"].is_null(), "{curve}");

    assert!(!screen(CONTENDED, "-n 1,2,4,8").contains("no team more than"));
    assert!(screen(CONTENDED, "-n 1,2,4,8,16").contains("no team more than 10.0x"));
}

#[test]
fn a_queue_and_a_rate_limit_set_the_limits_that_their_capacities_imply() {
    let job = "workload: {amdahl: {tasks: 96, parallel_fraction: 1}}\nteam: {profile: {latency: {task: 20s, idle: 0s}}}
replications: 2\nsweep: {agents: [1, 4, 16, 32]}";
    for (capacity, cause, limit) in [
        ("resources: {tests: {capacity: 2, service: 5s}}", "tests", 2.0 * 25.0 / 5.0),
        ("rate_limits: [{requests_per_minute: 15, burst: 2, when_limited: wait}]", "rate_limit", 1920.0 / 396.0),
    ] {
        let curve = &sweep_json(&format!("{job}\n{capacity}"), "")["laws"][0];

        assert_eq!([&curve["limit_by"], &curve["follows"]], [cause, "limit"]);
        assert_near(&curve["limit"], limit, 0.02);
    }
}

#[test]
fn a_plateau_is_not_explained_as_a_cost_of_coherency() {
    let job = "workload: {amdahl: {tasks: 32, parallel_fraction: 1}}\nteam: {profile: {latency: 10s}}
servers: [{slots: 4, contention: 0.2}]\nreplications: 2";

    let curve = &sweep_json(job, "-n 1,2,4,8,16")["laws"][0];

    assert_eq!(curve["follows"], "limit");
    assert!(curve["kappa_cause"].is_null(), "{curve}");
    assert!(!screen(job, "-n 1,2,4,8,16").contains('κ'));
}

#[test]
fn the_speedup_without_a_cause_is_the_row_that_lacks_it() {
    let sweep = sweep_json(CONFLICTS, "");
    let without_conflicts = &sweep["rows"][4]["speedup.mean"];
    assert_eq!(sweep["laws"][1]["loss"], "conflicts");
    assert_eq!(&sweep["laws"][1]["speedup_without_loss"], without_conflicts);

    // Without that row, the same runs are made again.
    let alone = sweep_json(CONFLICTS, "--axis conflict_probability=0.2");
    assert_near(&alone["laws"][0]["speedup_without_loss"], without_conflicts.as_f64().unwrap(), 1e-9);
}

#[test]
fn tasks_beside_the_serial_ones_lift_the_ceiling_above_amdahls_law() {
    let job =
        "workload: {amdahl: {tasks: 40, parallel_fraction: 0.8}}\nteam: {profile: {latency: 30s}}\nreplications: 2";
    let curve = &sweep_json(job, "-n 1,2,4,8")["laws"][0];

    assert_eq!((&curve["beats_law"], &curve["ceiling_by"]), (&true.into(), &"critical_path".into()));
    assert_near(&curve["limit"], 5.0, 1e-6);
    assert!(screen(job, "-n 1,2,4,8").contains("free=after"));
}

#[test]
fn merged_shards_have_the_curve_columns_of_the_whole_sweep() {
    let folder = tempfile::TempDir::new().unwrap();
    std::fs::write(folder.path().join("job.yaml"), CONTENDED).unwrap();
    for options in ["-o whole", "-o parts --shard 1/2", "-o parts --shard 2/2"] {
        brooks(&format!("sweep job.yaml -n 1,2,4,8,16 {options}")).within(&folder).run().done();
    }
    brooks("merge parts -o merged").within(&folder).run().done();

    for name in ["sweep.csv", "points.csv"] {
        let read = |sweep: &str| std::fs::read_to_string(folder.path().join(sweep).join(name)).unwrap();
        let whole = read("whole");
        assert!(whole.lines().next().unwrap().contains(",curve_id,ceiling,gunther_predicted,gunther_fitted"));
        assert_eq!(read("merged"), whole);
    }
}

#[test]
fn assertions_on_a_law_hold_or_fail_by_the_verdict() {
    let folder = tempfile::TempDir::new().unwrap();
    for (claim, code) in [
        ("follows: {one_of: [gunther]}", 0),
        ("follows: {one_of: [amdahl, limit]}", 1),
        ("sigma: {at_least: 0.09, at_most: 0.11}", 0),
        ("sigma: {at_most: 0.05}", 1),
        ("kappa: {at_least: 0.001}", 1),
    ] {
        let scenario = format!("{CONTENDED}\nsweep: {{agents: [1, 2, 4, 8, 16]}}\nassert: [{{{claim}}}]");
        std::fs::write(folder.path().join("job.yaml"), scenario).unwrap();

        let screen = brooks("check job.yaml").within(&folder).run().exits(code).stdout;
        // The parameter has three significant digits, like its bounds.
        assert!(!claim.starts_with("sigma") || screen.contains("0.100 ["), "{screen}");
    }
}

#[test]
fn a_kind_that_ties_only_at_its_best_size_is_called_slower_at_the_others() {
    let job = "workload: {amdahl: {tasks: 16, parallel_fraction: 1}}
team: {profile: {latency: 'lognormal(mean=30s, cv=1)'}}\nreplications: 100
sweep: {agents: [1, 2, 4, 16], pacing: [async, rounds]}";

    let text = screen(job, "");

    assert!(text.contains("At 2 to 4 agents, pacing=rounds takes"), "{text}");
}
