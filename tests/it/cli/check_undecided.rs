//! `check` after a change of the workload: renamed tasks keep their pairs, and undecided figures do not pass.

use std::fs;

use tempfile::TempDir;

use crate::support::binary::run_outside_ci as run;

/// Writes a scenario whose first task is `first`, with random sizes and latencies.
fn write(folder: &TempDir, first: &str, more: &str, seconds: u32) {
    let text = format!(
        "name: job\nworkload:\n  size: lognormal(mean=100 tokens, cv=0.5)\n  tasks: [{{ id: {first} }}, \
         {{ id: b, depends_on: [{first}], reads: [{first}] }}{more}]\n\
         team: {{ agents: 1, profile: {{ latency: \"lognormal(mean={seconds}s, cv=0.6)\" }} }}\nreplications: 20\n\
         check: {{ max_replications: 200 }}\n"
    );
    fs::write(folder.path().join("job.yaml"), text).unwrap();
}

fn recorded() -> TempDir {
    let folder = TempDir::new().unwrap();
    write(&folder, "a", "", 30);
    run(&folder, "baseline record job.yaml").done();
    folder
}

/// Makes the baseline look as brooks 0.4.0 wrote it.
pub(super) fn backdate(folder: &TempDir, name: &str) {
    let path = folder.path().join("baselines").join(name);
    let text = fs::read_to_string(&path).unwrap();
    let model = format!("\"model_version\": {}", brooks::internal::experiment::baseline::MODEL);
    let body = text.split("\"checksum\"").next().unwrap().replace(&model, "\"model_version\": 5");
    let body: String = body.split_inclusive('\n').filter(|line| !line.starts_with("\"tasks\"")).collect();
    let mut digest = brooks::internal::engine::Digest::default();
    digest.add_text(&body);
    fs::write(path, format!("{body}\"checksum\": \"{digest}\"\n}}\n")).unwrap();
}

#[test]
fn renamed_task_stays_paired_with_baseline() {
    let folder = recorded();
    write(&folder, "renamed", "", 30);
    run(&folder, "check --refuse-changes").exits(2);
    let text = run(&folder, "check").done();
    assert!(text.starts_with("pass: job: the only point is identical") && text.contains("a to renamed"), "{text}");
    write(&folder, "renamed", "", 33);
    let text = run(&folder, "check --despite-changes -v").exits(1).stdout;
    assert!(text.contains("+10.0 %        2 %    20  paired"), "{text}");
    run(&folder, "baseline accept").done();
    assert!(run(&folder, "check").done().contains("identical"));
}

#[test]
fn inconclusive_check_exits_with_4() {
    let folder = recorded();
    write(&folder, "renamed", ", { id: c, size: 1 }", 20);
    let text = run(&folder, "check --despite-changes --github").exits(4).stdout;
    assert!(text.contains("::warning") && text.contains("--max-reps 800"), "{text}");
}

#[test]
#[ignore = "left to CI: an older release"]
fn an_old_baseline_of_the_teams_scenario_is_checked_against_the_scenario_that_it_holds() {
    let folder = TempDir::new().unwrap();
    run(&folder, "baseline record teams-0.4 -n 2 --reps 2 -o baselines/teams.json").done();
    let path = folder.path().join("baselines/teams.json");
    fs::write(&path, fs::read_to_string(&path).unwrap().replace("\"teams-0.4\"", "\"teams\"")).unwrap();
    backdate(&folder, "teams.json");
    for line in ["check", "check teams"] {
        let text = run(&folder, line).done();
        assert!(text.starts_with("pass: teams-0.4: ") && text.contains("identical"), "{text}");
    }
    let text = run(&folder, "check").done();
    run(&folder, text.split("To record it again: brooks ").nth(1).unwrap().lines().next().unwrap()).done();
    assert!(!run(&folder, "check").done().contains("teams-0.4"));
}
