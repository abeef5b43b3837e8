//! The reports of `check`: their order, their size, and scenarios that cannot be checked.

use std::fs;

use tempfile::TempDir;

use super::check_contract::JOB;
use super::check_edited_sweeps::{recorded, write};
use crate::support::binary::run_outside_ci as run;

const GITHUB_COMMENT: usize = 65_536;

fn read(folder: &TempDir, name: &str) -> String {
    fs::read_to_string(folder.path().join(name)).unwrap()
}

#[test]
fn typo_in_one_scenario_does_not_hide_other_regressions() {
    let folder = recorded(JOB);
    let other = JOB.replace("name: job", "name: other");
    fs::write(folder.path().join("other.yaml"), &other).unwrap();
    run(&folder, "baseline record other.yaml").done();
    write(&folder, &JOB.replace("latency", "latncy"));
    fs::write(folder.path().join("other.yaml"), other.replace("30s", "40s")).unwrap();

    let ran = run(&folder, "check --junit j.xml --markdown m.md --github").exits(2);
    assert!(ran.stdout.starts_with("fail: other") && ran.stderr.contains("latncy"), "{}{}", ran.stdout, ran.stderr);
    assert!(ran.stdout.contains("::error file=job.yaml") && ran.stdout.contains("::error file=other.yaml"));
    let xml = read(&folder, "j.xml");
    assert_eq!([xml.matches("<error").count(), xml.matches("<failure").count()], [1, 4]);
    let summary = read(&folder, "m.md");
    assert!(summary.contains("latncy") && summary.contains("fail: other"), "{summary}");

    // A program that reads only the verdict must not see a pass.
    fs::write(folder.path().join("other.yaml"), other).unwrap();
    let json: serde_json::Value = serde_json::from_str(&run(&folder, "check --format json").exits(2).stdout).unwrap();
    assert_eq!([&json["verdict"], &json["errors"][0]["file"]], ["inconclusive", "job.yaml"]);
    assert!(run(&folder, "check other.yaml baselines/none.json").exits(3).stdout.starts_with("pass: other"));
}

#[test]
#[ignore = "left to CI: needs a very large input"]
fn slow_the_summary_of_checking_a_large_sweep_fits_in_a_github_comment() {
    let prompts: Vec<String> = (1..=120).map(|step| (step * 100).to_string()).collect();
    let axes = format!("sweep: {{ profile.tokens.system: [{}],", prompts.join(", "));
    let scenario = JOB.replace("tasks: 16", "tasks: 4").replace("sweep: {", &axes);
    let folder = recorded(&scenario);
    write(&folder, &scenario.replace("30s", "40s").replace("tasks: 4", "tasks: 5"));
    run(&folder, "check --markdown m.md -t 1").exits(1);

    let summary = read(&folder, "m.md");
    assert!(summary.len() < GITHUB_COMMENT, "{}", summary.len());
    assert!(summary.lines().nth(2).unwrap().contains("team.profile.latency 30s -> 40s"), "{summary}");
    assert!(summary.contains("of 480 points worse") && summary.contains("Not shown"), "{summary}");
    assert_eq!(summary.matches("<details>").count(), summary.matches("</details>").count());
    let open = summary.split("<details>").next().unwrap();
    assert_eq!(open.matches("| verdict").count(), 1, "{open}");
}

#[test]
fn check_summary_with_long_names_fits_a_github_comment() {
    let names: Vec<String> = (0..12).map(|index| format!("a{index}{}", "x".repeat(4_000))).collect();
    let scenario = JOB.replace("sweep: {", &format!("sweep: {{ team.profile.name: [{}],", names.join(", ")));
    let folder = recorded(&scenario);
    write(&folder, &scenario.replace("30s", "40s"));
    let summary = run(&folder, "check --format markdown -t 1").exits(1).stdout;
    assert!(summary.len() < GITHUB_COMMENT && summary.contains("fail: job"), "{}", summary.len());
    assert!(summary.matches("```").count().is_multiple_of(2) && summary.contains("baseline accept"));
}

#[test]
fn check_quotes_the_first_cause_in_the_ranking_of_the_sweep() {
    let before = JOB.replace("tasks: 16", "tasks: 21").replace("30s", "\"lognormal(mean=30s, cv=0.6)\"");
    let folder = recorded(&before);
    for limit in
        ["resources: { slots: { capacity: 3 } }", "rate_limits: [{ requests_per_minute: 5, when_limited: wait }]"]
    {
        write(&folder, &format!("{before}{limit}"));
        let output = run(&folder, "check -t 1").exits(1).stdout;
        let sweep = run(&folder, "sweep job.yaml -t 1 -r 10 --format json").json();

        let saved = sweep["laws"][0]["causes"][0]["time_saved"].as_f64().unwrap();
        let sentence = format!("8 agents would take {:.0} % less time", 100.0 * saved);
        assert!(output.contains(&sentence), "{sentence}: {output}");
    }
}

#[test]
fn junit_has_only_characters_that_xml_allows() {
    let folder = TempDir::new().unwrap();
    write(&folder, &JOB.replace("name: job", r#"name: "a\uFFFF\uFFFE\e[31m\U0001F600b""#));
    run(&folder, "baseline record job.yaml -o b.json").done();
    run(&folder, "check b.json --junit j.xml").done();
    let xml = read(&folder, "j.xml");
    assert!(!xml.contains(['\u{ffff}', '\u{fffe}', '\x1b']) && xml.contains("\u{1f600}b"), "{xml}");
}
