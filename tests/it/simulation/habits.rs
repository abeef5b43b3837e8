//! Agents whose replies are drawn from habits, and the counting of those habits.

use brooks::internal::prediction::calibration::{Options, calibrate};
use brooks::internal::record::{Ending, Log, Metrics};
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::learned_profile::SamplingMethod;
use brooks::internal::scenario::library::no_files;
use brooks::internal::simulation::{Scenario, Simulator, simulate};
use brooks::internal::trace::{RunFacts, Trace};

use crate::support::binary::{brooks, fails};

const CHAIN: &str = "workload.amdahl.parallel_fraction=0";
const ASSIGNED: &str = "architecture=preassigned";
const FAILING: &str = "tested: 1, test_fails: 1";

/// One agent on six tasks. A call takes 1 s without files, and else 2 s plus 3 s for each.
fn document(habits: &str) -> String {
    format!(
        "workload: {{ amdahl: {{ tasks: 6, parallel_fraction: 1 }} }}\n\
         team: {{ agents: 1, profile: {{ habits: {{ idle_s: 1, base_s: 2, per_file_s: 3, {habits} }} }} }}\n\
         architecture: {{ self_claim: {{ claims: at_commit }} }}\npacing: rounds\nlimits: {{ rounds: 200 }}"
    )
}

fn scenario(habits: &str, settings: &[&str]) -> Scenario {
    let settings = settings.iter().filter_map(|setting| setting.split_once('='));
    let settings: Vec<_> = settings.map(|(path, value)| (path.to_owned(), value.to_owned())).collect();
    let file = ScenarioFile::parse("habits.yaml", document(habits).as_bytes(), &no_files());
    file.and_then(|file| file.with(&settings)?.scenario()).unwrap_or_else(|problems| panic!("{problems}"))
}

fn completed(habits: &str, settings: &[&str]) -> Metrics {
    let run = simulate(&scenario(habits, settings), 0);
    assert_eq!(run.ending, Ending::Completed, "{habits} {settings:?}");
    run
}

fn seconds(habits: &str, settings: &[&str]) -> u64 {
    completed(habits, settings).makespan.as_secs().round() as u64
}

#[test]
fn agent_habits_determine_the_time_that_tasks_take() {
    assert_eq!(seconds("", &[]), 6 * 5);
    assert_eq!(seconds("micro: 1", &[]), 6 * (1 + 5 + 1));
    assert_eq!(seconds("batch_claiming: 1", &[]), 2 + 6 * 3);
    assert_eq!(seconds("batch_assigned: 1", &[ASSIGNED, CHAIN]), 2 + 6 * 3);
    assert_eq!(seconds("widens: 1", &[]), 5 + 2 + 5 * 3);
    assert_eq!(completed("batch_claiming: 1, ahead: 1", &[CHAIN]).temporal_violations, 5 + 4 + 3 + 2 + 1);
}

#[test]
fn reply_length_cap_splits_a_batch_into_several_calls() {
    assert_eq!(seconds("batch_claiming: 1, cap_s: 9", &[]), 3 * (2 + 2 * 3));
    assert_eq!(seconds("batch_claiming: 1, cap_s: 1", &[]), 6 * 5, "one file always fits");
}

#[test]
fn helper_files_are_written_only_with_several_agents() {
    let habits = "batch_assigned: 1, helpers: 2";
    assert_eq!(seconds(habits, &[ASSIGNED, CHAIN]), 20);
    assert_eq!(seconds(habits, &[ASSIGNED, CHAIN, "team.agents=2"]), 20 + 5 * 2 * 3);
}

#[test]
fn failed_tests_lead_to_rewrites() {
    let ignored = completed(FAILING, &[]);
    assert_eq!((ignored.failed_tests, ignored.rewrites_any), (6, 0));
    assert_eq!(completed(&format!("{FAILING}, fixes: 1"), &[]).rewrites_any, 5);
    assert_eq!(completed(&format!("{FAILING}, fixes: 1, fix_share: 1"), &[]).rewrites_any, 1 + 2 + 3 + 4 + 5);
}

#[test]
fn resource_named_tests_overrides_the_test_time_in_the_agent_profile() {
    assert_eq!(seconds("tested: 1, test_s: 4", &[]), 6 * 9);
    assert_eq!(seconds("tested: 1, test_s: 4", &["resources.tests={ service: 1s }"]), 6 * 6);
}

#[test]
fn larger_teams_forget_more_claims() {
    for (agents, expected) in [(1, 0.9), (2, 0.6), (4, 0.45)] {
        let settings = [&format!("team.agents={agents}"), "limits.rounds=3"];
        let team = scenario("batch_claiming: 1, unfinished: 1, orphan: 0.1, confusion: 0.6", &settings);
        let finished = (0..1000).filter(|&run| simulate(&team, run).ending == Ending::Completed).count();
        assert!((finished as f64 / 1000.0 - expected).abs() < 0.05, "{agents}: {finished}");
    }
}

#[test]
fn forgotten_claim_is_freed_by_recall_or_lease_expiry() {
    assert_eq!(seconds("unfinished: 1, orphan: 1, recall: 1", &[]), 6 * 5 + 1);
    assert_eq!(seconds("unfinished: 1, orphan: 1, recall: 1", &["pacing=async", "limits={}"]), 6 * 5 + 1);
    let forgetful = "unfinished: 0.8, orphan: 1";
    assert_eq!(simulate(&scenario(forgetful, &[]), 0).ending, Ending::OutOfTime);
    completed(forgetful, &["team.profile.lease=2s"]);
}

#[test]
fn locks_and_early_claims_prevent_write_collisions() {
    assert_eq!(completed("", &["team.agents=3"]).concurrent_writes, 6);
    for remedy in ["consistency=lock", "architecture={ self_claim: { claims: at_decision } }"] {
        assert_eq!(seconds("", &["team.agents=3", remedy]), 2 * 5, "{remedy}");
    }
}

#[test]
fn agent_batching_its_assigned_tasks_waits_for_dependencies_owned_by_others() {
    let tasks = "workload={ tasks: [{ id: a }, { id: b }, { id: c, depends_on: [a, b] }] }";
    assert_eq!(seconds("batch_assigned: 1", &[ASSIGNED, tasks, "team.agents=2"]), 2 * 5);
}

#[test]
fn run_command_can_name_each_agent_habit_as_a_cause_of_lost_time() {
    let cases: [(&str, &str, &[&str]); 7] = [
        ("fixes", "tested: 1, test_fails: 1, fixes: 1, fix_share: 1", &[]),
        ("forgotten_claims", "unfinished: 1, orphan: 1, recall: 0.05", &[]),
        ("unfinished_claims", "unfinished: 1", &[CHAIN]),
        ("small_steps", "micro: 1", &[]),
        ("reply_limit", "batch_claiming: 1, cap_s: 1", &[]),
        ("helper_files", "batch_assigned: 1, helpers: 2", &[ASSIGNED, CHAIN, "agents=2"]),
        ("batching", "batch_claiming: 1", &["consistency=lock", "agents=6"]),
    ];
    for (cause, habits, settings) in cases {
        let mut words = vec!["run", "-", "--format", "json"];
        words.extend(settings.iter().flat_map(|setting| ["--set", *setting]));
        let json = brooks(&words[..]).stdin(document(habits).as_bytes()).run().json();
        let causes = json["causes"].as_array().expect("a list");
        assert!(causes.iter().any(|found| found["cause"] == cause), "{cause}: {causes:?}");
    }
}

#[test]
fn overriding_a_habit_fails_when_the_profile_has_no_habits() {
    fails("run paper --set team.profile.habits.fixes=0", 2, "has no habits");
}

#[test]
#[ignore = "left to CI: a large sample"]
fn calibration_recovers_the_habit_parameters_of_simulated_agents() {
    let habits = "tested: 0.9, test_s: 0.1, test_fails: 0.6, fixes: 0.5, fix_share: 0.5, fix_only: 0.4, unfinished: 0.3, \
                  orphan: 0.2, confusion: 0.5, recall: 0.03, micro: 0.2, batch_assigned: 0.7, sigma_small: 0.2";
    let mut traces = Vec::new();
    for setting in ["team.agents=1", "team.agents=3", ASSIGNED] {
        let team = scenario(habits, &[CHAIN, setting]);
        for run in 0..200 {
            let mut log = Log::default();
            Simulator::new(&team).run(&*team.architecture, run, &mut log);
            traces.push(Trace::of_run(&RunFacts::of(&team, run, &log), &log));
        }
    }
    let options = Options { method: SamplingMethod::Parametric, agents: Some(1..=3), ..Options::default() };
    let profile = calibrate(&traces.iter().collect::<Vec<_>>(), &options).expect("usable runs");
    let text = profile.to_yaml("counted", "a test");
    for (key, stated) in habits.split(", ").chain(["per_file_s: 3"]).filter_map(|pair| pair.split_once(": ")) {
        let counted = text.lines().find_map(|line| line.trim().strip_prefix(&format!("{key}: "))).expect("a value");
        let [counted, stated] = [counted, stated].map(|value| value.parse::<f64>().expect("a number"));
        assert!((counted / stated - 1.0).abs() < 0.25, "{key}: {counted} for {stated}\n{text}");
    }
}
