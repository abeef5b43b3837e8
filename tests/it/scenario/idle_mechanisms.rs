//! A mechanism that a default makes free or useless gets a note. The key that it names ends the note and changes the run.

use serde_json::Value;

use crate::support::binary::brooks;

const MINIMAL: &str =
    "workload: { tasks: 40 }\nteam: { agents: 4, profile: { latency: 10s } }\nreplications: 1\ndiagnosis: { runs: 0 }";
const SHARED: &str = "workload={tasks: [{id: a, writes: [f]}, {id: b, writes: [f]}]}";
const CHAIN: &str = "workload={chain: {tasks: 9}}";

/// Settings, the key that their note names, and a setting of that key.
const CASES: &[(&[&str], &str, &str)] = &[
    (&["architecture=peer_review"], "error_rate", "error_rate=0.3"),
    (&["verification.by=peer", "error_rate=0.3"], "detection", "detection=0"),
    (&["architecture=independent"], "error_rate", "error_rate=0.3"),
    (&["agreement.of=3", "error_rate=0.3", "conflict_probability=0.1"], "detection", "detection=0"),
    (&[CHAIN, "propagation=1", "error_rate=0.5"], "detection", "detection=0"),
    (&["propagation=1"], "workload.chain", CHAIN),
    (&["escalation={after: 1, person: 1m}"], "error_rate", "error_rate=0.3"),
    (&["failure.breaker={failures: 1, pause: 1m}"], "error_rate", "error_rate=0.3"),
    (&["team.members=[{role: lead}]"], "set architecture", "architecture=lead_assigned"),
    (&["team.members=[{skills: [a]}]"], "tasks[].skill", "workload={tasks: [{id: t, skill: a}]}"),
    (&["team.members=[{profile: {error_rate: 0.1}}]"], "latency", "team.members[0].profile.latency=20s"),
    (&["architecture=pipeline"], "depends_on", CHAIN),
    (&["architecture=worktrees"], "coding-agent", "team.profile=coding-agent"),
    (&["architecture=debate", "network.topology=ring"], "network.delay", "network.delay=1s"),
    (&["architecture=single_writer"], "writes", SHARED),
    (&["consistency=lock"], "writes", SHARED),
    (&["failure.detector={}"], "crash_rate", "crash_rate=0.2"),
    (&["failure.detector={}", "crash_rate=0.2", "profile.recovery=1h"], "reassign", "failure.reassign=true"),
    (&["profile.recovery=1m"], "crash_rate", "crash_rate=0.2"),
    (&["profile.stall=1m"], "stall_rate", "stall_rate=0.2"),
    (&["profile.lease=1m"], "orphan_rate", "orphan_rate=0.2"),
    (&["input_tokens_per_minute=10k"], "tokens.system", "tokens.system=100"),
    (&["metric=quality", "error_rate=0.3"], "detection", "detection=0"),
    (&["order=longest_first"], "workload.size", "workload.size=uniform(10..900)"),
    (&["per_message=100"], "set architecture", "architecture=debate"),
    (
        &["architecture=lead_assigned", "team.members=[{role: lead, profile: {latency: 1s}}]"],
        "idle",
        "team.members[0].profile.latency={task: 10s, idle: 2s}",
    ),
    (&["servers=[{}]"], "slots", "slots=1"),
];

/// Returns the metrics of a run, and its notes other than those on `--set`.
fn run(settings: &[&str]) -> (Value, String) {
    let mut words = vec!["run", "-", "--format", "json", "--set", "diagnosis.runs=0"];
    words.extend(settings.iter().flat_map(|setting| ["--set", setting]));
    let ran = brooks(&words[..]).stdin(MINIMAL.as_bytes()).run();
    let notes = ran.stderr.lines().filter(|line| !line.starts_with("note: --set")).collect();
    (ran.json()["metrics"].take(), notes)
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_a_note_on_an_inactive_mechanism_names_the_key_that_activates_it() {
    for &(settings, key, fix) in CASES {
        let (before, notes) = run(settings);
        assert!(notes.contains(key), "{settings:?}: {notes}");
        let (after, notes) = run(&[settings, &[fix]].concat());
        assert!(!notes.contains(key), "{settings:?}, {fix}: {notes}");
        assert_ne!(before, after, "{settings:?}, {fix}");
    }
}

#[test]
fn mechanism_that_is_explicitly_made_inactive_gets_no_note() {
    for settings in [
        &[][..],
        &["architecture=consensus", "per_message=0"],
        &["verification.by=peer", "error_rate=0.3", "detection=1"],
    ] {
        assert_eq!(run(settings).1, "", "{settings:?}");
    }
}

#[test]
fn output_names_the_default_detection_if_only_the_lead_overrides_it() {
    let lead = "team.members=[{role: lead, profile: {latency: 10s, detection: 0.5}}]";
    assert!(run(&["architecture=planner_worker_judge", "error_rate=0.3", lead]).1.contains("detection"));
}

#[test]
fn output_mentions_the_default_profile_only_when_an_agent_falls_back_to_it() {
    let ask = |text: &str, line: &str| brooks(line).stdin(text.as_bytes()).run().exits(0);
    let bare = "workload: { tasks: 4 }";
    assert!(ask(bare, "run -").stdout.contains("are the example profile plain"));
    assert!(!ask(bare, "run - --set team.profile=plain").stdout.contains("are the example"));
    let mixed = "workload: { tasks: 24 }
team: { members: [{ count: 2, profile: { latency: 10s } }, { profile: { latency: 40s } }] }";
    let listed = ask(mixed, "sweep - -n 3 -a self_claim");
    assert!(listed.stderr.is_empty() && !listed.stdout.contains("team.agents=5"), "{listed:?}");
    assert!(!listed.stdout.contains("profile plain"), "{listed:?}");
    assert!(ask(mixed, "sweep - -n 3,5 -r 2").stdout.contains("profile plain"));
}

#[test]
fn note_on_voting_names_the_axis_value_it_applies_to() {
    let line = "sweep - --set agreement.of=3 --set detection=0 --axis error_rate=0.1,0.4";
    let notes = brooks(line).stdin(MINIMAL.as_bytes()).run().stderr;
    assert!(notes.contains("error_rate=0.4)"), "{notes}");
}

#[test]
fn run_warns_about_cost_metric_without_prices() {
    assert!(run(&["metric=cost"]).1.contains("prices.model"));
    assert_eq!(run(&["metric=cost", "prices.output=15", "workload.size=100"]).1, "");
}

#[test]
fn suggested_team_sizes_keep_up_with_stream_arrivals() {
    let stream = "workload: { stream: { tasks: 200, interarrival: 3s } }\nteam: { profile: { latency: 1m } }";
    let screen = brooks("sweep - -r 8").stdin(stream.as_bytes()).run().stdout;
    assert!(screen.contains("20 agents would keep up."), "{screen}");

    let details = brooks("sweep - -r 8 -v").stdin(stream.as_bytes()).run().stdout;
    assert!(details.contains("--agents 20..27"), "{details}");
}
