//! Causes by experiment, their remedies, and what traces record of them.

use std::collections::BTreeSet;
use std::path::Path;

use serde_json::{Value, json};

use crate::support::binary::{Brooks, brooks};
use crate::support::json::{assert_shows, finding, number};

/// Four agents that take three rounds of 30 s.
const HEALTHY: &str = "
workload: { amdahl: { tasks: 12, parallel_fraction: 1 } }
team: { agents: 4, profile: { latency: { task: 30s, idle: 1s }, tokens: { system: 2000, briefing: 0, history_limit: 0 } } }
architecture: self_claim
prices: { input: 3, cached_input: 0.3, output: 15 }
replications: 8
";

/// For each mechanism: settings that make it the bottleneck, and the cause that must be named.
const IMPAIRMENTS: [(&str, &[&str], &str); 21] = [
    ("batching", &["team.profile.batching.unowned=6"], "batching"),
    ("breaker", &["team.profile.error_rate=0.2", "failure.breaker={failures: 1, pause: 1h}"], "circuit_breaker"),
    ("cache", &["team.profile.tokens={system: 100000, cached_share: 0, cache_lifetime: 5s}"], "cache_expiry"),
    ("checkpoints", &["failure={checkpoint: 5s, checkpoint_cost: 5s}"], "checkpoints"),
    ("contents", &[SHARED_FILE, "consistency=optimistic"], "conflicts"),
    ("coordination", &["architecture=lead_dynamic", "network.delay=20s"], "messages"),
    ("crashes", &["team.profile.crash_rate=0.2", "team.profile.recovery=2m"], "crashes"),
    ("discovery", &["workload={tasks: [{id: a}, {id: b, discovered_by: a}, {id: c}, {id: d}]}"], "dependencies"),
    ("dispatch", &["architecture={dispatcher: {to: random}}"], "assignment"),
    ("escalation", &["team.profile.error_rate=0.2", "escalation={after: 1, person: 10m}"], "escalation"),
    ("faults", &["team.profile.stall_rate=0.2", "team.profile.stall=2m"], "stalls"),
    ("hedging", &["agents=24", "team.profile.variation.call=0.3", "failure.hedge=1"], "hedging"),
    ("history", &["team.profile.conflict_probability=0.3"], "conflicts"),
    ("locks", &[SHARED_FILE, "consistency=lock"], "locks"),
    ("loops", &["team.profile=coding-agent", "workload.time=1m", "teamwork.dispatch=20m"], "dispatch"),
    ("panels", &["agreement.of=3"], "voting"),
    ("provider", &["rate_limits=[{requests_per_minute: 2, burst: 1, when_limited: wait}]"], "rate_limit"),
    ("input_tokens", &["team.profile.tokens.briefing=400000"], "reading"),
    ("resources", &["resources.review={service: 1m, blocks: nobody}"], "review"),
    ("servers", &["servers=[{slots: 1}]"], "model_server"),
    ("variation", &["team.profile.variation.call=0.9"], "variance"),
];
/// These are the work itself, which no switch removes. A workflow is studied by role.
const MODELS_OF_WORK: [&str; 2] = ["learned", "workflow"];

const SHARED_FILE: &str =
    "workload={tasks: [{id: a, writes: [x]}, {id: b, writes: [x]}, {id: c, writes: [x]}, {id: d, writes: [x]}]}";

fn command(words: &[&str], settings: &[&str]) -> Brooks {
    let mut all = vec![words[0], "-"];
    all.extend(&words[1..]);
    all.extend(settings.iter().flat_map(|setting| ["--set", *setting]));
    brooks(&all[..]).stdin(HEALTHY.as_bytes())
}

fn causes(name: &str, settings: &[&str]) -> Vec<Value> {
    let json = command(&[name, "--format", "json"], settings).run().json();
    json["causes"].as_array().expect("a list of causes").clone()
}

#[test]
fn every_mechanism_has_a_diagnosis_test_case() {
    let source = include_str!("../../../crates/sim/src/simulation/mechanisms/mod.rs");
    let list = source.split("\nmechanisms! {\n").nth(1).and_then(|rest| rest.split("\n}").next()).expect("the list");
    let declared = list.lines().filter_map(|line| Some(line.split_once(':')?.0.trim()));
    let declared: BTreeSet<&str> = declared.chain(["coordination", "dispatch", "faults"]).collect();
    let covered: BTreeSet<&str> = IMPAIRMENTS.iter().map(|case| case.0).chain(MODELS_OF_WORK).collect();
    let missing: Vec<_> = declared.difference(&covered).collect();
    assert!(missing.is_empty(), "add a switch to experiment/causes/switches.rs, and a case here, for {missing:?}");
}

#[test]
fn slow_the_diagnosis_identifies_each_mechanism_when_it_is_the_cause() {
    for (mechanism, settings, expected) in IMPAIRMENTS {
        let found = causes("run", settings);
        let saves = |cause: &Value| number(&cause["time_saved"]).max(number(&cause["cost_saved"])) >= 0.1;
        let is_named = found.iter().take(3).any(|cause| cause["cause"] == expected && saves(cause));
        assert!(is_named, "{mechanism}: {found:?}");
    }
}

#[test]
fn diagnosis_finds_no_bottleneck_in_healthy_team() {
    assert_eq!(causes("run", &[]), [] as [serde_json::Value; 0]);
    let text = command(&["run"], &[]).run().done();
    assert!(!text.contains("Bottleneck") && !text.contains("Try "), "{text}");
}

#[test]
fn diagnosis_predicts_time_saved_by_removing_the_cause() {
    // One reviewer needs 12 minutes after the first task; without review the job takes 90 s.
    let found = causes("run", &["resources.review={service: 1m, blocks: nobody}"]);
    let seconds = number(&command(&["run", "--format", "json"], &[]).run().json()["metrics"]["makespan_s"]);
    let expected = 1.0 - seconds / (720.0 + seconds / 3.0);
    assert!((number(&found[0]["time_saved"]) - expected).abs() < 0.002, "{found:?}");
    assert_eq!(found[0]["remedy"]["set"][0], "resources.review.capacity=2");
}

#[test]
fn slow_a_suggested_remedy_saves_the_predicted_time() {
    let crashes = ["team.profile.crash_rate=0.2", "team.profile.recovery=5m"];
    let found = causes("run", &crashes);
    assert_eq!(found, causes("sweep", &crashes));
    assert_eq!(causes("forecast", &crashes)[0]["cause"], "crashes");
    let remedy = &found[0]["remedy"];
    let set: Vec<&str> = remedy["set"].as_array().expect("settings").iter().filter_map(Value::as_str).collect();
    let time = |settings: &[&str]| {
        let json = command(&["sweep", "--reps", "200", "--seed", "977", "--format", "json"], settings).run().json();
        number(&json["rows"][0]["makespan_s.mean"])
    };
    let treated = [&crashes[..], &set].concat();
    let gain = 1.0 - time(&treated) / time(&crashes);
    assert!(gain > 0.05 && (gain - number(&remedy["time_saved"])).abs() < 0.1, "{gain} for {remedy}");
    // A remedy that is on is not advised again.
    assert!(causes("run", &treated).iter().all(|cause| cause["remedy"]["set"] != remedy["set"]));
}

#[test]
fn diagnosis_blames_extra_cost_on_expiring_cache() {
    let cache = "team.profile.tokens={system: 100000, cached_share: 0, cache_lifetime: 5s}";
    let settings = [cache, "team.profile.input_tokens_per_second=1e9"];
    let document = command(&["run", "--format", "json"], &settings).run().json();
    let loss = finding(&document, "loss");
    assert_eq!([&loss["goal"], &loss["causes"]], [&json!("cost"), &json!(["cache_expiry"])]);

    let remedy = finding(&document, "remedy");
    assert_eq!(remedy["set"], json!(["team.profile.tokens.cache_lifetime=5m"]));
    assert_eq!(document["causes"][0]["cost_remedy"]["time_saved"], 0.0);

    let text = command(&["run"], &settings).run().done();
    assert!(text.contains("The expiring prompt cache. The job would cost 60 % less"), "{text}");
    assert_shows(&text, remedy);
}

#[test]
fn equal_bottlenecks_are_reported_together() {
    let settings = ["resources={tests: {service: 1m}, review: {service: 1m}}"];
    let document = command(&["run", "--format", "json"], &settings).run().json();
    let loss = finding(&document, "loss");
    assert_eq!([&loss["goal"], &loss["causes"]], [&json!("time"), &json!(["tests", "review"])]);
    assert_eq!(loss["is_joint"], true);
    let text = command(&["run"], &settings).run().done();
    assert!(text.contains("89 % less time if tests took no time and if review"), "{text}");
}

#[test]
fn diagnosis_explains_unfinished_runs_first() {
    let text = brooks("run lessons/locks").run().done();
    assert!(text.contains("Bottleneck  Locks. 0 of "), "{text}");

    let run = brooks("run lessons/locks --format json").run().json();
    let remedy = finding(&run, "remedy");
    assert_eq!(remedy["goal"], "completion");
    assert_eq!(remedy["set"][0], "consistency.lock.acquire=ordered");
}

#[test]
#[ignore = "left to CI: needs a very large input"]
fn large_jobs_are_diagnosed_only_on_request() {
    let text = command(&["run"], &["workload.amdahl.tasks=12000", "replications=1"]).run().done();
    assert!(text.contains("--set diagnosis.runs=2"), "{text}");
    assert!(!command(&["run"], &["diagnosis.runs=0"]).run().done().contains("Bottleneck"));
}

#[test]
fn sweep_does_not_blame_lost_speedup_on_stalls_that_also_slow_one_agent() {
    // Stalls slow down every task of every team alike. Only the shared test runner costs speedup.
    let settings = ["team.profile.stall_rate=1", "team.profile.stall=30s", "resources.tests.service=40s"];
    let json = command(&["sweep", "--agents", "1,2,4", "--format", "json"], &settings).run().json();
    let row = &json["summary"]["fixed"]["laws"][0];
    let named = row["sizes"][2]["causes"].as_array().expect("causes");
    assert!(named[0]["cause"] == "tests" && named.iter().all(|it| it["cause"] != "stalls"), "{row}");
    assert_eq!(row["largest_loss"], "queues");
}

#[test]
fn diff_names_the_cause_of_the_difference() {
    let between = "team.profile.crash_rate=0,team.profile.crash_rate=0.3";
    let settings = ["resources.tests.service=5s"];
    let document = command(&["diff", "--between", between, "--format", "json"], &settings).run().json();
    assert_eq!(document["causes"], json!([{ "cause": "crashes", "share_of_difference": 1.0 }]));

    let text = command(&["diff", "--between", between], &settings).run().done();
    assert!(text.contains("main cause is crashes."), "{text}");
}

#[test]
fn diagnosis_ranks_roles_by_gain_from_doubling_their_speed() {
    let scenario = "workload:
  workflow:
    - { role: search, time: 2s, output: 9 }
    - { role: writer, time: 18s, output: 9 }
    - { role: log, time: 1ms, output: 9 }";
    for name in ["run", "sweep"] {
        let text = brooks(&[name, "-"][..]).stdin(scenario.as_bytes()).run().done();
        let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        let ranking =
            "writer twice as fast 11.0 s -45 % --set roles.writer.time_factor=0.5 search twice as fast 19.0 s -5 %";
        assert!(text.contains(ranking) && !text.contains("log twice"), "{text}");
    }
}

fn traced(folder: &Path, settings: &[&str]) -> String {
    let words = ["run", "--trace-out", "run.steps.jsonl", "--timeline", "run.svg"];
    command(&words, &[settings, &["diagnosis.runs=0"]].concat()).within(folder).run().done();
    let replay = &brooks("replay run.steps.jsonl --format json").within(folder).run().json()["runs"][0];
    assert!(replay["ape_percent"] == 0.0 && replay["counts_equal"] == true, "{replay}");
    std::fs::read_to_string(folder.join("run.steps.jsonl")).expect("the trace")
}

#[test]
fn time_spent_waiting_for_a_quota_is_recorded_in_the_trace() {
    let folder = tempfile::tempdir().expect("a folder");
    let trace = traced(folder.path(), &["quotas=[{every: 10m, cost: 0.04}]"]);
    assert!(trace.contains(r#""incident":"quota_stall""#) && trace.contains(r#""cause":"quota""#), "{trace}");
    assert!(!trace.contains("outages") && !trace.contains("backoff"), "{trace}");
    let picture = std::fs::read_to_string(folder.path().join("run.svg")).expect("the timeline");
    assert!(picture.contains("waiting: quota") && !picture.contains("back-off"));

    // Earlier releases wrote the stall as an outage.
    let old = trace.replace("quota_stall", "outages").replace(r#""seconds""#, r#""number""#);
    let old = old.replace(r#""cause":"quota""#, r#""cause":"backoff""#);
    let budget = |text: &str| {
        std::fs::write(folder.path().join("any.steps.jsonl"), text).expect("written");
        brooks("replay any.steps.jsonl --format json").within(folder.path()).run().json()["runs"].clone()
    };
    assert_eq!(budget(&old), budget(&trace));
}

#[test]
fn runs_with_a_person_or_a_reviewer_replay_exactly() {
    let folder = tempfile::tempdir().expect("a folder");
    let trace = traced(folder.path(), &["team.profile.error_rate=0.4", "escalation={after: 1, person: 5m}"]);
    assert!(trace.contains(r#""resource":"person""#) && trace.contains("person_step"), "{trace}");
    traced(folder.path(), &["team.profile.error_rate=0.2", "resources.review={service: 1m, blocks: nobody}"]);
}

#[test]
fn simulating_a_recorded_agent_team_produces_no_lost_claims() {
    let folder = crate::support::files::faults().join("claude_agent_team");
    let run = brooks("run . --format json").within(folder).run().json();
    assert_eq!((&run["agents"], &run["metrics"]["lost_claims"]), (&3.into(), &0.into()), "{run}");
    // Three sessions of 30 s overlap, and end after 40 s.
    assert!((1.8..2.6).contains(&number(&run["mean_speedup"]["mean"])), "{run}");
}
