//! What the advice of a sweep rests on, and why larger teams are slower.

use serde_json::{Value, json};

use crate::support::binary::{Brooks, brooks};
use crate::support::json::{assert_shows, finding, text_of};
use crate::support::text::flat;

/// Sixteen independent tasks of 30 s.
const JOB: &str = "
workload: { amdahl: { tasks: 16, parallel_fraction: 1, size: 1500 tokens } }
team: { profile: { latency: 30s } }
architecture: preassigned
sweep: { agents: [1, 2, 4, 8, 16] }
replications: 20
";
const CONFLICTS: &str = "team.profile.conflict_probability=0.3";
const TWO_SLOTS: &str = "servers=[{slots: 2}]";

fn sweep(options: &[&str], settings: &[&str]) -> Brooks {
    let mut all = [&["sweep", "-"], options].concat();
    all.extend(settings.iter().flat_map(|setting| ["--set", *setting]));
    brooks(&all[..]).stdin(JOB.as_bytes())
}

fn text(options: &[&str], settings: &[&str]) -> String {
    flat(&sweep(options, settings).run().done())
}

fn answer(settings: &[&str]) -> Value {
    sweep(&["--format", "json"], settings).run().json()["answer"].clone()
}

#[test]
fn sweep_says_when_its_advice_depends_on_the_number_of_server_slots() {
    let advice = answer(&[TWO_SLOTS]);
    let sensitive = finding(&advice, "sensitive");
    assert_eq!([&advice["advised"][0]["agents"], &advice["rests_on"][0]["agents"]], [2, 4]);
    assert_eq!([&sensitive["set"], &sensitive["time_saved"]], [&json!(["servers[0].slots=4"]), &json!(0.5)]);
    for (options, count) in [(&[][..], 0), (&["-v"], 1)] {
        let screen = text(options, &[TWO_SLOTS]);
        assert_eq!(screen.matches(text_of(sensitive)).count(), count, "{screen}");
    }

    let found = &advice["rests_on"];
    assert_eq!(found.as_array().map(Vec::len), Some(1), "{found}");
    assert_eq!((&found[0]["set"], &found[0]["time_lost"]), (&"servers[0].slots=4".into(), &1.0.into()));
    assert_eq!(answer(&[TWO_SLOTS, "servers[0].slots=4"])["advised"][0]["agents"], found[0]["agents"]);
}

#[test]
fn sweep_lists_no_critical_assumption_when_advice_is_robust() {
    let robust = answer(&["team.profile.error_rate=0.01"]);
    let tested = json!(["workload.amdahl.size", "team.profile.latency", "team.profile.error_rate"]);
    assert_eq!([&robust["tested_assumptions"], &robust["rests_on"]], [&tested, &json!([])]);
    let screen = text(&["-v"], &["team.profile.error_rate=0.01"]);
    assert!(screen.contains("within 15 %") && screen.contains("3 assumptions"), "{screen}");
    assert_eq!(answer(&[])["rests_on"], Value::Array(Vec::new()));
}

#[test]
fn robustness_check_scales_whole_latency_distribution() {
    // Slower calls reach the rate limit only with more agents.
    let limit = "rate_limits=[{requests_per_minute: 4, burst: 1, when_limited: wait}]";
    for (stated, doubled) in [
        ("lognormal(mean=30s, cv=0.1)", "lognormal(mean=60s, cv=0.1)"),
        ("uniform(28s..32s)", "uniform(56s..64s)"),
        ("0.5m", "1m"),
    ] {
        let found = answer(&[limit, &format!("team.profile.latency={stated}"), "sweep.agents=[1, 2, 8]"]);
        let wanted = format!("team.profile.latency={doubled}");
        assert!(found["rests_on"].as_array().expect("a list").iter().any(|it| it["set"] == *wanted), "{found}");
    }
}

#[test]
fn sweep_names_the_axis_value_at_which_it_tested_its_advice() {
    let screen = text(&["-v", "--axis", "servers[0].slots=1,2,4"], &[TWO_SLOTS]);
    assert!(screen.contains("2 slots, the advised team stays within 15 %"), "{screen}");
}

#[test]
fn sweep_omits_robustness_and_causes_when_diagnosis_runs_is_zero() {
    let settings = [TWO_SLOTS, CONFLICTS, "diagnosis.runs=0"];
    assert_eq!(answer(&settings)["rests_on"], Value::Null);
    let screen = text(&[], &settings);
    // The limit of the server needs no runs, so its cause is still named.
    assert!(["rests", "slower because", "largest loss"].iter().all(|words| !screen.contains(words)), "{screen}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_a_sweep_explains_why_more_agents_are_slower() {
    let talk = ["architecture={debate: {rounds: 2}}", "team.profile.input_tokens_per_second=1000"];
    for (settings, causes) in [
        (&[CONFLICTS, TWO_SLOTS][..], json!(["model_server", "conflicts"])),
        (
            &[CONFLICTS, "rate_limits=[{output_tokens_per_minute: 8k, when_limited: wait}]"],
            json!(["rate_limit", "conflicts"]),
        ),
        (&[CONFLICTS, "escalation={after: 2, person: 4m}"], json!(["conflicts", "escalation"])),
        (&[talk[0], talk[1], "team.profile.tokens.per_message=6000"], json!(["messages"])),
    ] {
        let answer = answer(settings);
        let slower = finding(&answer, "slower");
        assert_eq!(slower["causes"], causes);

        // The lines on Gunther's law and the bottleneck tell a peak that has only one cause.
        let screen = text(&[], settings);
        if causes == json!(["messages"]) {
            assert!(screen.contains("8 agents were fastest, and 16 take 28 % longer."), "{screen}");
            assert!(screen.contains("more than 4 agents gain little, because of messages."), "{screen}");
        } else {
            assert_shows(&screen, slower);
        }
    }
}

#[test]
fn larger_teams_are_not_called_slower_unless_conflicts_and_a_slot_limit_combine() {
    for setting in [CONFLICTS, TWO_SLOTS] {
        let screen = text(&[], &[setting]);
        assert!(!screen.contains("More agents"), "{screen}");
    }
}

#[test]
fn slow_a_sweep_counts_the_curves_on_which_large_teams_get_slower() {
    let axis = "team.profile.conflict_probability=0,0.2,0.25,0.3,0.4";
    let screen = text(&["--axis", axis], &[TWO_SLOTS]);
    let document = sweep(&["--format", "json", "--axis", axis], &[TWO_SLOTS]).run().json();

    assert!(screen.contains("More agents are sometimes slower because attempts lost to conflicts"), "{screen}");
    let curves = document["laws"].as_array().expect("curves");
    assert_eq!(curves.iter().filter(|curve| curve["shape"] == "peak").count(), 4);
}

#[test]
fn sweep_json_lists_causes_of_slowdown_in_large_teams() {
    let json = sweep(&["--format", "json"], &[CONFLICTS, TWO_SLOTS]).run().json();
    let mut causes: Vec<&str> = json["laws"][0]["decline_causes"].as_str().expect("causes").split(' ').collect();
    causes.sort_unstable();
    assert_eq!(causes, ["conflicts", "model_server"]);
}

#[test]
fn slow_a_sweep_traces_rare_failures_to_their_cause() {
    // Some tasks almost never succeed, and the first runs may have none of them.
    for seed in 1..=2 {
        let settings = ["workload.amdahl.tasks=40", "team.profile.error_rate=0.3", "error_correlation=0.55"];
        let screen = text(&["-v", "-n", "4", "-r", "4", "--seed", &seed.to_string()], &settings);
        assert!(screen.contains("because of errors") || screen.contains("Bottleneck: errors."), "{screen}");
    }
}

#[test]
fn sweep_of_two_sizes_explains_slowdown_without_claiming_peak() {
    let screen = text(&["-n", "4,16"], &[CONFLICTS, TWO_SLOTS]);
    assert!(!screen.contains("peak"), "{screen}");
    assert!(screen.contains("The smallest team tried was 4."), "{screen}");

    let document = sweep(&["-n", "4,16", "--format", "json"], &[CONFLICTS, TWO_SLOTS]).run().json();
    assert_eq!(finding(&document, "slower")["causes"], json!(["model_server", "conflicts"]));
}

#[test]
fn sweep_blames_slowdown_on_two_limits_that_mask_each_other() {
    // Two slots also serve four calls a minute.
    let limit = "rate_limits=[{requests_per_minute: 4, burst: 2, when_limited: wait}]";
    let settings = [CONFLICTS, TWO_SLOTS, limit];
    let document = sweep(&["-n", "2,16", "--format", "json"], &settings).run().json();
    let slower = finding(&document, "slower");
    assert_eq!(slower["causes"], json!(["rate_limit", "model_server", "conflicts"]));
    assert_shows(&text(&["-n", "2,16"], &settings), slower);
}

#[test]
fn sweep_warns_when_a_changed_assumption_would_make_every_team_fail() {
    // The tasks need 27 calls on average, and 80 at twice the error rate.
    let settings = ["team.profile.error_rate=0.4", "limits.calls=50"];
    let answer = answer(&settings);
    let first = &answer["rests_on"][0];
    assert_eq!((&first["set"], &first["agents"]), (&"team.profile.error_rate=0.8".into(), &Value::Null));

    let sensitive = finding(&answer, "sensitive");
    assert_eq!([&sensitive["set"][0], &sensitive["value"]], [&first["set"], &Value::Null]);
    assert_shows(&text(&[], &settings), sensitive);
}

#[test]
fn sweep_says_when_its_axes_already_vary_every_assumption() {
    let screen = text(&["--axis", "latency=10s,30s", "--axis", "amdahl.size=100,200", "-v"], &[]);
    assert!(screen.contains("The axes already vary every rate, time and limit"), "{screen}");
}
