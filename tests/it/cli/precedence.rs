//! Which setting wins. A typed setting must give the same teams as that value written into the file.

use brooks::internal::commands::Changes;
use brooks::{Job, ScenarioFile, no_files};
use serde_json::Value;

use crate::support::binary::{Ran, brooks, fails};
use crate::support::files::project;
use crate::support::json::column;
use crate::support::notes::Notes;

/// Four agents need 30 s for these tasks. With late claims, they all do the same task, and need 120 s.
const JOB: &str = "\
workload: { tasks: 12 }
team: { agents: 4, profile: { latency: 10s } }
replications: 2
diagnosis: { runs: 0 }
";
const LATE_CLAIMS: &str = "--set architecture.self_claim.claims=at_commit";

fn ask(scenario: &str, line: &str) -> Ran {
    brooks(&format!("{line} --format json")).stdin(scenario.as_bytes()).run()
}

/// Returns the time of each team of a sweep. `keys` are added to the job.
#[track_caller]
fn times(keys: &str, options: &str) -> Vec<f64> {
    column(&ask(&format!("{JOB}{keys}"), &format!("sweep - -n 4 {options}")).json(), "makespan_s.mean")
}

#[track_caller]
fn notes(scenario: &str, line: &str) -> Notes {
    Notes::from_json(&ask(scenario, line).json())
}

/// Returns the mean times anywhere in a document.
fn mean_times(value: &Value) -> Vec<f64> {
    match value {
        Value::Array(items) => items.iter().flat_map(mean_times).collect(),
        Value::Object(entries) => {
            let own = ["time_s", "makespan_s"].iter().filter_map(|key| entries.get(*key)?["mean"].as_f64());
            own.chain(entries.values().flat_map(mean_times)).collect()
        }
        _ => Vec::new(),
    }
}

#[test]
fn parameter_reaches_its_architecture_on_an_axis_whatever_the_files_own_is() {
    for own in ["", "architecture: preassigned\n", "architecture: { preassigned: { deal: lpt } }\n"] {
        let listed = format!("{own}sweep: {{ architecture: [self_claim, preassigned] }}");
        assert_eq!(times(&listed, LATE_CLAIMS), [120.0, 30.0], "{own}");
        assert_eq!(times(own, &format!("{LATE_CLAIMS} -a self_claim,preassigned")), [120.0, 30.0], "{own}");
    }
}

#[test]
fn parameters_of_two_architectures_both_arrive_and_keep_the_other_parameters() {
    let axis = "sweep: { architecture: [{ self_claim: { pick: random } }, lead_dynamic] }";
    let written = "sweep: { architecture: [{ self_claim: { pick: random, claims: at_commit } }, \
                   { lead_dynamic: { per_call: one } }] }";
    let typed = times(axis, &format!("{LATE_CLAIMS} --set architecture.lead_dynamic.per_call=one"));

    assert_eq!(typed, times(written, ""));
    assert!(typed.iter().zip(times(axis, "")).all(|(with, without)| *with > without), "{typed:?}");
}

#[test]
fn setting_merges_values_that_differ_only_in_its_key() {
    let axis = "sweep: { architecture: [self_claim, { self_claim: { claims: at_decision } }] }";
    assert_eq!(times(axis, LATE_CLAIMS), [120.0]);
}

#[test]
fn setting_reaches_the_one_swept_variant_that_has_its_key() {
    let axis = "sweep: { workload: [{ chain: { tasks: 5 } }, { amdahl: { tasks: 8, parallel_fraction: 1 } }] }";
    assert_eq!(times(axis, "--set workload.amdahl.tasks=40"), [50.0, 100.0]);
}

#[test]
fn setting_without_a_place_in_any_team_is_an_error() {
    let listed = format!("{JOB}architecture: preassigned\nsweep: {{ architecture: [self_claim, preassigned] }}");
    ask(&listed, "sweep - --set architecture.debate.rounds=3").fails(2, "has no key");
    ask(&listed, "sweep - --set architecture.self_claim.claims=never").fails(2, "at_commit");
    ask(&listed, "sweep - --set verification.cost=0").fails(2, "verification.by");
    // `run` does not sweep.
    ask(&listed, &format!("run - {LATE_CLAIMS}")).fails(2, "has no key");
}

#[test]
fn section_is_set_before_its_keys_in_either_order() {
    let section_first = times("", "--set team.profile=strong --set error_rate=0.5");
    assert_eq!(times("", "--set error_rate=0.5 --set team.profile=strong"), section_first);
    assert_ne!(times("", "--set team.profile=strong"), section_first);

    let run = ask(JOB, &format!("run - {LATE_CLAIMS} -a self_claim")).json();
    assert_eq!(run["metrics"]["makespan_s"], 120.0);
}

#[test]
fn later_section_without_a_place_for_the_key_wins_with_a_note() {
    for (options, winner) in [
        (&*format!("{LATE_CLAIMS} --set architecture=preassigned"), "architecture=preassigned"),
        ("--set resources.ci.service=1m --set resources=none", "resources=none"),
        ("--set latency.task=50s --set latency.task=10s", "latency.task=10s"),
    ] {
        let sweep = ask(JOB, &format!("sweep - -n 4 {options}")).json();
        assert_eq!(column(&sweep, "makespan_s.mean"), [30.0], "{options}");
        Notes::from_json(&sweep).assert_has("no-effect", &[winner, "overrides"]);
    }
}

#[test]
fn setting_replaces_a_single_size_or_architecture_that_was_typed_before_it() {
    assert_eq!(times("", "--set team.agents=6"), [20.0]);
    assert_eq!(times("", "-a solo --set architecture=self_claim"), [30.0]);
    assert_eq!(times("", "--set architecture=self_claim -a solo"), [120.0]);
    assert_eq!(times("", "-a solo,preassigned --set architecture=self_claim"), [120.0, 30.0]);

    let run = ask(JOB, "run - -n 2 --latency 1s --set agents=6").json();
    assert_eq!(run["metrics"]["makespan_s"], 2.0);
    Notes::from_json(&run).assert_has("no-effect", &["--set agents=6", "--agents 2"]);
}

#[test]
fn later_option_wins_with_a_note_whether_it_is_a_flag_or_not() {
    // Each pair gives one key a value under which the job takes 60 s, and one under which it takes 3 s.
    for (slow, fast) in [
        ("--latency 20s", "--set latency.task=1s"),
        ("--set team.profile.latency.task=20s", "--latency 1s"),
        ("--latency 20s", "--latency 1s"),
    ] {
        for (earlier, later, seconds) in [(slow, fast, 3.0), (fast, slow, 60.0)] {
            let sweep = ask(JOB, &format!("sweep - -n 4 {earlier} {later}")).json();

            assert_eq!(column(&sweep, "makespan_s.mean"), [seconds], "{earlier} {later}");
            assert!(Notes::from_json(&sweep).mention(&format!("{later} overrides {earlier}")), "{earlier} {later}");
        }
    }
}

#[test]
fn later_list_wins_and_any_list_beats_a_single_value() {
    let flag = "--latency 1s,2s";
    let axis = "--axis latency.task=20s,30s";
    let setting = "--set latency.task=5s";
    for (options, winner, loser, seconds) in [
        ([flag, axis], axis, flag, [60.0, 90.0]),
        ([axis, flag], flag, axis, [3.0, 6.0]),
        ([flag, setting], flag, setting, [3.0, 6.0]),
    ] {
        let sweep = ask(JOB, &format!("sweep - -n 4 {}", options.join(" "))).json();

        assert_eq!(column(&sweep, "makespan_s.mean"), seconds, "{options:?}");
        assert!(Notes::from_json(&sweep).mention(&format!("{winner} overrides {loser}")), "{options:?}");
    }

    let sizes = ask(JOB, "sweep - --axis agents=2,3 --agents 1,4").json();
    assert_eq!(column(&sizes, "makespan_s.mean"), [120.0, 30.0]);
    assert!(Notes::from_json(&sizes).mention("--agents 1,4 overrides --axis agents=2,3"));
}

#[test]
fn every_command_names_a_flag_that_it_leaves_out() {
    let folder = project(&[("job.yaml", JOB)]);
    for command in [
        "run job.yaml",
        "plan job.yaml",
        "anomalies job.yaml",
        "compare job.yaml -a solo,self_claim",
        "baseline record job.yaml -n 2",
        "new - --tasks 4",
    ] {
        let ran = brooks(&format!("{command} --latency 3s --set latency.task=4s")).within(&folder).run().exits(0);
        assert!(ran.stderr.contains("--set latency.task=4s overrides --latency 3s"), "{command}: {}", ran.stderr);
    }

    assert!(notes(JOB, "sweep - -n 4 -r 2 --set replications=3").mention("--reps 2 overrides --set replications=3"));
    let crossover = "sweep - --latency 1s,2s --find crossover --between solo,self_claim";
    ask(JOB, crossover).fails(2, "--latency takes one value with --find");
}

#[test]
fn flag_that_a_later_section_removes_gets_a_note() {
    let job = "sweep --tasks 4 -n 2 -r 2 --set diagnosis.runs=0";
    let unlimited = notes("", &format!("{job} --rate-limit 5 --set rate_limits=none"));
    assert!(unlimited.mention("--set rate_limits=none overrides --rate-limit 5"), "{unlimited}");

    let coding = ask("", &format!("{job} --latency 10s --set team.profile=coding-agent"));
    assert!(format!("{}{}", coding.stdout, coding.stderr).contains("--latency"));
}

#[test]
fn error_in_a_later_setting_is_not_blamed_on_the_flag() {
    fails("run hello --error-rate 0.1 --set error_rate=7", 2, "--set: ");
}

#[test]
fn key_for_an_architecture_that_the_flag_leaves_out_gets_no_note() {
    let job = JOB.replace("latency: 10s", "latency: { task: 20s, idle: 3s }");
    let with_lead = format!("{job}sweep: {{ architecture: [self_claim, lead_dynamic] }}");
    assert_eq!(notes(&with_lead, "sweep - -n 4 -a self_claim").to_string(), "");

    let without_lead = with_lead.replace("lead_dynamic", "preassigned");
    notes(&without_lead, "sweep - -n 4 -a self_claim").assert_has("no-effect", &["latency.idle"]);
}

#[test]
fn key_of_a_review_reaches_only_the_architectures_that_review() {
    let own = "architecture: { self_claim: { claims: at_commit } }\n";
    let typed = times(own, "-a self_claim,peer_review --set verification.cost=2");
    let reviewed = times("architecture: peer_review\nverification: { cost: 2 }", "");

    assert_eq!(typed, [120.0, reviewed[0]]);
    assert!(reviewed[0] > times("architecture: peer_review", "")[0]);
}

#[test]
fn sides_of_a_comparison_keep_the_settings_inside_them() {
    let compare = |options: &str| mean_times(&ask(JOB, &format!("compare - --between {options}")).json());
    let typed = compare("team.profile=quick,team.profile=strong --error-rate 0.5");

    assert_ne!(typed, [] as [f64; 0]);
    assert_eq!(typed, compare("team.profile=quick+error_rate=0.5,team.profile=strong+error_rate=0.5"));
    assert!(compare(&format!("self_claim,preassigned {LATE_CLAIMS}")).contains(&120.0));
}

#[test]
fn library_follows_the_rule_and_notes_a_setting_that_only_the_sweep_has() {
    let text = format!("{JOB}architecture: preassigned\nsweep: {{ architecture: [self_claim] }}");
    let job = Job::from(ScenarioFile::parse("job.yaml", text.as_bytes(), &no_files()).unwrap());
    let job = job.with(&Changes::default().set("architecture.self_claim.claims", "at_commit")).unwrap();

    assert_eq!(job.scenario().axes()[0].values[0].to_string(), "{self_claim: {claims: at_commit}}");
    assert_eq!(job.sweep().unwrap().notes(), []);
    let own_team = brooks::internal::experiment::scenario_notes::AskedPoints::of_team(job.scenario()).reasoned_notes();
    assert_eq!(own_team[0].key(), Some("architecture.self_claim.claims"));
}

#[test]
fn note_names_the_member_or_key_that_wins() {
    let mixed = JOB.replace("agents: 4,", "agents: 4, members: [{ count: 2, profile: { latency: 20s } }],");
    for options in ["--error-rate 0.4", "--axis error_rate=0.2,0.4"] {
        notes(&mixed, &format!("sweep - -n 4 {options}")).assert_has("overridden", &["error_rate", "team.members[0]"]);
    }
    assert!(!notes(&mixed, "run - --error-rate 0.4 --set team.members[0].profile.error_rate=0.4").mention("ignored"));

    let scaled = JOB.replace("latency: 10s", "latency: { task: 10s, mean: 50s }");
    let on_mean = notes(&scaled, "run - --set latency.task=9s");
    on_mean.assert_has("overridden", &["latency.mean", "50s"]);
    assert!(!on_mean.mention("without it"), "{on_mean}");

    let spread = JOB.replace("latency: 10s", "latency: { task: 10s, cv: 0.2 }");
    notes(&spread, "run - --latency exponential(mean=9s)").assert_has("overridden", &["latency.cv"]);

    notes(JOB, "compare - --between error_rate=0,error_rate=0.1 --error-rate 0.5")
        .assert_has("no-effect", &["--error-rate 0.5", "compared values"]);
}

#[test]
fn repeating_a_value_of_the_scenario_gets_no_note() {
    let job = format!("{}pacing: rounds", JOB.replace("latency: 10s", "latency: 1m, error_rate: 0.1"));
    for options in [
        "--set pacing=rounds",
        "--error-rate 10%",
        "--latency 60s",
        "--set detection=1",
        "--set architecture=self_claim",
        "--set architecture.self_claim.claims=at_decision",
    ] {
        assert_eq!(notes(&job, &format!("run - {options}")).to_string(), "", "{options}");
    }
}

#[test]
fn built_in_scenarios_get_no_note_on_their_own_keys() {
    for line in
        ["lessons/chat --axis network.order=fifo,causal", "paper --profile gpt-5.2 -n 2 --axis pacing=rounds,async"]
    {
        let notes = notes("", &format!("sweep {line} -r 2 --set diagnosis.runs=0"));
        assert!(!notes.mention("without it") && !notes.mention("no column"), "{notes}");
    }
}

#[test]
fn refusal_of_a_fitted_profile_names_a_setting_that_works() {
    let line = "sweep paper --profile gemini-3-flash --set parallel_fraction=0.9 -n 2 -r 2 -a hierarchical";
    let setting = "--set architecture.hierarchical.run_by=harness";
    brooks(line).run().fails(2, setting);
    brooks(&format!("{line} {setting} --set diagnosis.runs=0")).run().exits(0);
}

#[test]
fn rate_limit_none_removes_the_limit_of_a_recording() {
    let seconds = |options: &str| {
        let line = format!("sweep traces/run.jsonl -n 60 -r 2 --set diagnosis.runs=0 --format json {options}");
        brooks(&line).run().json()["rows"][0]["makespan_s.mean"].as_f64().unwrap()
    };
    let unlimited = seconds("--set rate_limits=[]");

    assert!(seconds("") > 2.0 * unlimited);
    for options in ["--rate-limit none", "--rate-limit none,5", "--rate-limit none --rate-limit tokens=9M"] {
        assert!((seconds(options) - unlimited).abs() < 1e-6, "{options}");
    }
}
