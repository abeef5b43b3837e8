//! Two ways to write one scenario give the same figures, or a note names the difference.

use serde_json::Value;

use crate::support::binary::brooks;
use crate::support::files::project;
use crate::support::json::{column, note};
use crate::support::text::flat;

const TIMED: &str = "workload: { tasks: 12, time: 60s }\nteam: { agents: 4 }\nprices: { model: claude-sonnet-5 }\n";

fn sweep(scenario: &str, options: &str) -> Value {
    brooks(&format!("sweep - -t 1 --format json {options}")).stdin(scenario.as_bytes()).run().json()
}

fn keys_in(list: &Value) -> Vec<&str> {
    list.as_array().expect("a list").iter().filter_map(|item| item["key"].as_str()).collect()
}

#[test]
fn axis_over_a_section_keeps_the_settings_inside_it() {
    let times =
        |options: &str| column(&sweep(TIMED, &format!("-r 5 --set diagnosis.runs=0 {options}")), "makespan_s.mean");
    let expected = times("--set team.profile=quick --set error_rate=0.5");
    assert_ne!(expected, times("--set team.profile=quick"));
    for options in [
        "--axis team.profile=quick --axis error_rate=0.5",
        "--axis error_rate=0.5 --axis team.profile=quick",
        "--set error_rate=0.5 --axis team.profile=quick",
        "--error-rate 0.5 --axis team.profile=quick",
        "--error-rate 0.5 --set team.profile=quick",
    ] {
        assert_eq!(times(options), expected, "{options}");
    }
}

#[test]
fn default_profile_is_an_assumption_unless_the_user_names_it() {
    let is_assumed =
        |options: &str| keys_in(&sweep(TIMED, &format!("-r 20 {options}"))["assumed"]).contains(&"team.profile");
    assert!(is_assumed("") && is_assumed("--error-rate 0.1") && is_assumed("--set latency.cv=1"));
    assert!(!is_assumed("--set team.profile=plain --error-rate 0.1"));
}

#[test]
fn constant_latency_is_not_called_random() {
    let assumed = sweep("workload: { tasks: 12 }", "-n 4 -r 5 --latency 2s")["assumed"].to_string();
    assert!(assumed.contains("profile plain") && !assumed.contains("random"), "{assumed}");
}

#[test]
fn prices_in_the_profile_of_a_workflow_are_refused_with_their_proper_place() {
    let scenario = "workload: { workflow: [{ role: a, time: 2s, output: 9 }] }\n\
                    team: { profile: { prices: { input: 3, output: 15 } } }";
    let ran = brooks("run -").stdin(scenario.as_bytes()).run().exits(2);
    assert!(flat(&ran.stderr).contains("prices at the top of the scenario"), "{ran:?}");
}

#[test]
fn partial_profile_gets_a_note() {
    let notes = |rest: &str| sweep(&format!("workload: {{ tasks: 4 }}\n{rest}"), "-r 2 --set diagnosis.runs=0");
    note(&notes("team: { profile: { error_rate: 0.1 } }"), "team.profile");

    let failing = "team: { profile: { base: plain, error_rate: 0.5 } }";
    assert_eq!(keys_in(&notes(failing)["notes"]), [] as [&str; 0]);
    let escalating = notes(&format!("{failing}\nescalation: {{ after: 1, profile: {{ error_rate: 0 }} }}"));
    let remark = "escalation.profile: it replaces the team's profile and inherits nothing; add base: plain";
    assert!(escalating["notes"].to_string().contains(remark), "{}", escalating["notes"]);
}

#[test]
fn check_names_a_dropped_default_profile() {
    let scenario = |team: &str| format!("name: job\nworkload: {{ tasks: 4 }}\nreplications: 5\n{team}");
    let folder = project(&[
        ("before.yaml", &scenario("")),
        ("partial.yaml", &scenario("team: { profile: { error_rate: 0.02 } }")),
        ("based.yaml", &scenario("team: { profile: { base: plain, error_rate: 0.02 } }")),
    ]);
    brooks("baseline record before.yaml").within(&folder).run().exits(0);

    let screen = |name: &str| {
        let ran = brooks(&format!("check {name}")).within(&folder).run();
        flat(&(ran.stdout + &ran.stderr))
    };
    assert!(screen("partial.yaml").contains("team.profile.base plain -> (not set)"));
    assert!(!screen("based.yaml").contains("team.profile.base"));
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn descriptive_keys_do_not_change_the_kind_or_number_of_runs() {
    let workflow = "workload: { workflow: [{ role: a, time: 2s, output: 9 }] }";
    let pilot =
        |options: &str| brooks(&format!("sweep docs/annex/examples/answers.csv -n 1,3 --format json {options}"));
    let advice = pilot("").run().json()["advice"].clone();

    for setting in ["diagnosis.runs=0", "check.tolerance.cost=0.05", "adaptive=false", "about=x"] {
        assert_eq!(column(&sweep(workflow, &format!("--set {setting}")), "runs"), [1.0], "{setting}");
        assert_eq!(pilot(&format!("--set {setting}")).run().json()["advice"], advice, "{setting}");
    }
}

#[test]
fn resource_with_the_name_of_a_tool_gets_a_note() {
    let workflow = "workload: { workflow: [{ role: search, time: 2s }, { role: a, time: 2s, output: 9 }] }";
    let answer = sweep(workflow, "-r 1 --set resources.search.capacity=1");
    assert!(note(&answer, "resources.search").to_string().contains("tools.search.slots"));
}

#[test]
fn job_notes_a_latency_that_replaces_the_idle_time() {
    let job = brooks::Job::open("hello", &brooks::no_files()).expect("a built-in scenario");
    let changes = brooks::internal::commands::Changes::default().set("team.profile", "plain");
    let plain = job.with(&changes).expect("a valid profile");
    let changed =
        plain.with(&brooks::internal::commands::Changes::default().set("latency", "60s")).expect("a valid latency");
    assert!(changed.note_values().iter().any(|note| note.code() == "discarded"));
}
