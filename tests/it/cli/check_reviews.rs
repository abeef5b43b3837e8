//! What a reviewer reads after an edit: the lines below the verdict, the table along the swept axis, the annotation, and
//! the parts of the sweep that were not checked.

use std::fs;

use tempfile::TempDir;

use super::check_edited_sweeps::{recorded, write};
use crate::support::binary::run_outside_ci as run;
use crate::support::files::project;
use crate::support::json::assert_near;

const JOB: &str = "\
name: job
workload: { amdahl: { tasks: 16, parallel_fraction: 1 } }
team: { profile: { latency: 20s } }
replications: 10
diagnosis: { runs: 0 }
sweep: { agents: [1, 2, 4, 8] }
";
const CAP: &str = "resources: { api: { capacity: 2 } }\n";

/// A request arrives every 2 s, so 5 workers are busy 90 % of the time.
const POOL: &str = "\
name: job
workload:
  workflow:
    - { role: answer, time: 9s }
  requests: { count: 20, interarrival: 2s, slots: 12 }
sweep: { requests.slots: [5, 8, 12] }
";

/// Checks an edit that fails. Returns the screen with the annotations, and the summary.
fn failed_check(before: &str, now: &str) -> (String, String) {
    let folder = recorded(before);
    write(&folder, now);
    let screen = run(&folder, "check -t 1 --github --markdown m.md").exits(1).stdout;
    (screen, fs::read_to_string(folder.path().join("m.md")).unwrap())
}

fn annotations(screen: &str) -> Vec<&str> {
    screen.lines().filter(|line| line.starts_with("::")).collect()
}

/// Returns the first cell of each row of the summary's first table, with its title.
fn first_column(summary: &str) -> Vec<&str> {
    let rows = summary.lines().skip_while(|line| !line.starts_with('|')).take_while(|line| line.starts_with('|'));
    rows.map(|row| row.split('|').nth(1).unwrap().trim()).filter(|cell| !cell.starts_with("--")).collect()
}

#[test]
fn failed_check_gives_the_advice_and_the_shape_in_one_annotation_on_the_edited_line() {
    let (screen, summary) = failed_check(JOB, &format!("{JOB}{CAP}"));

    // 16 tasks of 20 s take 2 rounds with 8 agents, and 8 rounds under the cap.
    let lines: Vec<&str> = screen.lines().map(str::trim).collect();
    assert!(lines[1].ends_with("resources.api.capacity (not set) -> 2"), "{screen}");
    assert_eq!(lines[2], "the best team went from 8 agents to 2, and the time from 40.0 s to 2m 40s");
    assert!(lines[3].contains("levels off at size 2") && lines[3].ends_with("(8 agents: 8.0x -> 2.0x)"), "{screen}");
    assert!(!screen.contains("makespan") && !summary.contains("makespan"), "{screen}{summary}");

    let [annotation] = annotations(&screen)[..] else { panic!("{screen}") };
    assert!(annotation.starts_with("::error file=job.yaml,line=7,"), "{annotation}");
    assert!(annotation.contains(lines[2]) && annotation.contains("resources.api.capacity"), "{annotation}");
}

#[test]
fn annotation_points_at_an_inserted_step_or_the_section_of_a_removed_setting() {
    let workflow = "\
name: job
workload:
  workflow:
    - { role: plan, time: 5s }
    - role: write
      items: 2
      time: 5s
";
    let inserted = workflow.replace("    - role", "    - { role: search, time: 5s }\n    - role");
    let removed = workflow.replace("      items: 2\n", "");

    for edited in [inserted, removed] {
        let (screen, _) = failed_check(workflow, &edited);
        assert!(annotations(&screen)[0].contains(",line=5,"), "{screen}");
    }
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn edit_of_a_load_gives_the_capacity_and_lists_points_by_value() {
    let (screen, summary) = failed_check(POOL, &POOL.replace("9s", "13s"));

    // 5 workers serve 5 * 60 / 9 requests a minute before, and 5 * 60 / 13 now.
    assert!(screen.contains("capacity went from 33.3 to 23.1") && screen.contains("pool of workers"), "{screen}");
    let positions = ["\n  slots 5 ", "\n  slots 8 ", "\n  slots 12 "].map(|row| screen.find(row).unwrap());
    assert!(positions.is_sorted(), "{screen}");
    assert_eq!(first_column(&summary), ["slots", "5", "8", "12"]);
    assert!(summary.contains("keeps up | overloaded"), "{summary}");
}

#[test]
fn higher_load_is_not_worded_as_a_new_capacity() {
    let (screen, _) = failed_check(POOL, &POOL.replace("interarrival: 2s", "interarrival: 1.5s"));

    assert!(screen.contains("capacity is still 33.3") && screen.contains("load went from 30 to 40"), "{screen}");
}

#[test]
fn check_of_one_point_lists_its_figures_and_explains_a_failure_by_improvement() {
    let workflow = "name: job\nworkload: { workflow: [{ role: answer, time: 9s, input: 500, output: 100 }] }\n";

    let (screen, _) = failed_check(workflow, &workflow.replace("9s", "6s").replace("500", "400"));

    let annotation = annotations(&screen)[0];
    for part in ["time went from 9.0 s to 6.0 s", "input tokens from 500 to 400", "--allow-better"] {
        assert!(annotation.contains(part), "{part}: {annotation}");
    }
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn check_says_when_no_point_can_be_advised_any_more() {
    let (screen, summary) = failed_check(POOL, &POOL.replace("9s", "30s"));

    let advice = screen.lines().nth(2).unwrap();
    assert!(advice.contains("was 5 workers") && advice.contains("none"), "{screen}");
    assert!(summary.contains("x-axis \"slots\" [\"5\", \"8\", \"12\"]"), "{summary}");
}

#[test]
fn summary_has_one_table_along_an_axis_of_names() {
    let job = JOB.replace("agents: [1, 2, 4, 8]", "agents: [2], architecture: [preassigned, self_claim]");

    let (_, summary) = failed_check(&job, &job.replace("20s", "30s"));

    assert_eq!(first_column(&summary), ["architecture", "preassigned", "self_claim"]);
}

#[test]
fn record_and_check_name_the_sizes_that_the_baseline_lacks() {
    let folder = TempDir::new().unwrap();
    write(&folder, JOB);
    let record = run(&folder, "baseline record job.yaml -n 1,2").done();
    assert!(record.contains("too few for a curve") && record.contains("4 and 8 agents"), "{record}");
    assert_eq!(annotations(&run(&folder, "check --github").done()), [] as [&str; 0]);

    // The cap affects only the sizes that were not recorded.
    write(&folder, &format!("{JOB}{CAP}"));
    let screen = run(&folder, "check --github").done();
    let json = run(&folder, "check --format json").json();

    assert!(screen.lines().next().unwrap().contains("not checked: 4 and 8 agents"), "{screen}");
    assert!(annotations(&screen)[0].starts_with("::warning file=job.yaml,line=7,"), "{screen}");
    let skipped = json["scenarios"][0]["not_checked"].as_array().unwrap();
    assert_eq!(skipped.iter().map(|item| &item["name"]).collect::<Vec<_>>(), ["4 agents", "8 agents"]);

    assert!(!run(&folder, "baseline record job.yaml").done().contains("too few"));
    assert!(!run(&folder, "check").done().contains("not checked"));
}

#[test]
fn quality_and_tokens_of_a_loop_are_compared_exactly() {
    let before = "\
name: job
workload:
  workflow:
    - repeats: { probability: 0.3, most: 3 }
      steps: [{ role: draft, time: 10s, input: 900, output: 300 }]
check: { tolerance: { makespan_s: 0.3, cost: 0.3, request_p95_s: 0.6 } }
";
    let folder = recorded(before);
    write(&folder, &before.replace("probability: 0.3", "probability: 0.2"));

    let json = run(&folder, "check -t 1 --format json").json();

    // A request fails with the chance p^3, and has 1 + p + p^2 rounds. A later round also reads the last draft.
    let metrics = json["points"][0]["metrics"].as_array().unwrap();
    for (name, expected) in [
        ("quality", [0.973, 0.992]),
        ("input_tokens", [900.0 + 1200.0 * 0.39, 900.0 + 1200.0 * 0.24]),
        ("output_tokens", [300.0 * 1.39, 300.0 * 1.24]),
    ] {
        let metric = metrics.iter().find(|metric| metric["metric"] == name).unwrap();
        for (side, value) in ["recorded", "now"].into_iter().zip(expected) {
            assert!((metric[side].as_f64().unwrap() / value - 1.0).abs() < 1e-9, "{metric}");
        }
    }
}

const CLASHING: &str = "\
name: job
workload: { amdahl: { tasks: 40, parallel_fraction: 0.85 } }
team: { profile: { latency: 20s, conflict_probability: 0.01 } }
replications: 30
sweep: { agents: [1, 4, 16] }
";

#[test]
fn bottleneck_line_names_only_a_cause_that_the_edit_has_enlarged() {
    let (conflicts, _) = failed_check(CLASHING, &CLASHING.replace("0.01", "0.1"));
    let (slower, _) = failed_check(CLASHING, &CLASHING.replace("20s", "30s"));

    assert!(conflicts.contains("without conflicts") && !conflicts.contains("without dependencies"), "{conflicts}");
    assert!(!slower.contains("less time"), "{slower}");
}

#[test]
fn best_size_of_a_losing_curve_is_only_in_json() {
    let job = "\
name: job
workload: { tasks: 16 }
replications: 10
diagnosis: { runs: 0 }
team: { profile: { latency: { task: 20s, idle: 1s } } }
sweep: { agents: [1, 4, 16], architecture: [preassigned, { lead_dynamic: { per_call: one } }] }
";
    let folder = recorded(job);
    write(&folder, &job.replace("idle: 1s", "idle: 20s"));

    let screen = run(&folder, "check -t 1").exits(1).stdout;
    let json = run(&folder, "check -t 1 --format json").json_with_code(1);

    assert!(screen.contains("the best team still has 16 agents"), "{screen}");
    assert_eq!(
        json["scenarios"][0]["best_teams"][0]["now"]["architecture"].as_str().map(|name| &name[..4]),
        Some("lead")
    );
}

#[test]
fn named_profile_is_called_by_its_name() {
    let profiles = "team.profile: [{ name: junior, latency: 10s }, { name: senior, latency: 20s }], agents";
    let job = JOB.replace("agents", profiles);

    let (screen, summary) = failed_check(&job, &job.replace("10s", "30s"));

    assert!(screen.contains("(profile junior) to 8 (profile senior)"), "{screen}");
    assert!(!screen.contains("{name") && !summary.contains("{name"), "{screen}{summary}");
}

#[test]
fn edited_profile_is_annotated_in_its_own_file() {
    let job = JOB.replace("{ latency: 20s }", "writer.yaml");
    let profile = "name: writer\norigin: brooks calibrate calls.csv\nlatency: 20s\n";
    let folder = project(&[("job.yaml", &job), ("writer.yaml", profile)]);
    run(&folder, "baseline record job.yaml").done();
    fs::write(folder.path().join("writer.yaml"), profile.replace("20s", "30s")).unwrap();

    let screen = run(&folder, "check -t 1 --github").exits(1).stdout;

    let annotation = annotations(&screen)[0];
    assert!(annotation.starts_with("::error file=writer.yaml,line=3,") && annotation.contains("chance"), "{screen}");
}

#[test]
fn load_is_priced_per_request_on_the_screen_and_per_run_in_json() {
    let job =
        POOL.replace("9s", "9s, output: 1000").replace("[5, 8, 12]", "[3, 8]") + "prices: { input: 0, output: 20 }\n";
    let folder = recorded(&job);
    // Three workers were already too few.
    assert_eq!(annotations(&run(&folder, "check -t 1 --github").done()), [] as [&str; 0]);
    write(&folder, &job.replace("output: 20", "output: 30"));

    let screen = run(&folder, "check -t 1").exits(1).stdout;
    let json = run(&folder, "check -t 1 --format json").json_with_code(1);

    assert!(screen.contains("$0.020") && !screen.contains("$0.40"), "{screen}");
    let metrics = json["points"][0]["metrics"].as_array().unwrap();
    assert_near(&metrics.iter().find(|metric| metric["metric"] == "cost").unwrap()["recorded"], 0.4, 1e-6);
}

#[test]
fn moved_scenario_is_adopted_by_the_command_in_the_error() {
    let folder = recorded(JOB);
    fs::rename(folder.path().join("job.yaml"), folder.path().join("moved.yaml")).unwrap();

    let error = run(&folder, "check").exits(2).stderr;

    let (_, record) = error.trim_end().rsplit_once(": brooks ").unwrap();
    run(&folder, &record.replace("NEW_PATH", "moved.yaml")).done();
    assert!(run(&folder, "check").done().contains("identical"));
}

#[test]
fn chart_shows_a_slower_large_team_as_a_lower_speedup() {
    let (_, summary) = failed_check(JOB, &format!("{JOB}resources: {{ api: {{ capacity: 4 }} }}\n"));

    // As times, the change from 40 s to 80 s would fill an eighth of an axis that has to reach 320 s.
    for line in [" 1 --> 8\n", "line [1.00, 2.00, 4.00, 8.00]", "line [1.00, 2.00, 4.00, 4.00]"] {
        assert!(summary.contains(line), "{line}: {summary}");
    }
}
