//! Answers name the defaults that move them, and only those.

use serde_json::Value;

use crate::binary::brooks;

const LED: &str = "
workload: { tasks: 12, size: 1500 tokens }
team: { agents: 4, profile: { latency: 60s, tokens: { system: 20000, per_message: 0 } } }
architecture: { lead_dynamic: { per_call: all } }
sweep: { agents: [1, 4, 13] }
replications: 4
";
const IDLE: &str = "team.profile.latency.idle";

fn ask(scenario: &str, line: &str) -> Value {
    brooks(&format!("{line} --format json")).stdin(scenario.as_bytes()).run().json()
}

fn keys(answer: &Value) -> Vec<&str> {
    answer["assumed"].as_array().expect("studied").iter().map(|it| it["key"].as_str().unwrap()).collect()
}

#[test]
fn every_advising_command_names_the_leads_time() {
    for line in ["sweep -", "run -", "compare - -n 4 -a lead_dynamic,self_claim", "optimal - -n 4,13 -a lead_dynamic"] {
        assert!(keys(&ask(LED, line)).contains(&IDLE), "{line}");
        let screen = brooks(line).stdin(LED.as_bytes()).run().stdout;
        assert!(screen.contains("Assumed: ") && screen.contains(IDLE), "{line}: {screen}");
    }
}

#[test]
fn effect_is_that_of_setting_the_key() {
    let answer = ask(LED, "run -");
    let assumption = &answer["assumed"][0];
    let effect = &assumption["effects"][0];
    let mean_time = |setting: &str| {
        let sweep = ask(LED, &format!("sweep - -n 4 -r {} --set diagnosis.runs=0 {setting}", effect["runs"]));
        sweep["rows"][0]["makespan_s.mean"].as_f64().unwrap()
    };
    let changed = format!("--set {IDLE}={}", assumption["other_value"].as_str().unwrap());

    assert_eq!(assumption["key"], IDLE);
    assert_eq!(effect["figure"], "time_s");
    assert!((effect["before"].as_f64().unwrap() - mean_time("")).abs() < 1e-6, "{effect}");
    assert!((effect["after"].as_f64().unwrap() - mean_time(&changed)).abs() < 1e-6, "{effect}");
}

#[test]
fn stated_and_swept_keys_are_not_assumed() {
    assert_eq!(keys(&ask(LED, &format!("sweep - --set {IDLE}=60s"))), [""; 0]);
    assert_eq!(keys(&ask(LED, &format!("sweep - --axis {IDLE}=30s,60s"))), [""; 0]);
}

#[test]
fn default_that_moves_nothing_is_not_named() {
    let roomy = "workload: { tasks: 8 }\nteam: { agents: 2, profile: { latency: 10s } }\n\
                 rate_limits: [{ requests_per_minute: 6000 }]";
    assert_eq!(keys(&ask(roomy, "run -")), [""; 0]);
}

#[test]
fn diagnosis_runs_zero_skips_the_reruns() {
    assert!(ask(LED, "sweep - --set diagnosis.runs=0")["assumed"].is_null());
}

#[test]
fn screen_names_three_and_json_all() {
    let bare =
        "workload: { tasks: 4 }\nteam: { agents: 2, profile: { tool_loop: {} } }\nprices: { input: 3, output: 15 }";
    let answer = ask(bare, "run -");
    let screen = brooks("run -").stdin(bare.as_bytes()).run().stdout;

    let named: Vec<bool> = keys(&answer).iter().map(|key| screen.contains(&format!("({key})"))).collect();
    assert_eq!(keys(&answer)[0], "prices.cached_input");
    assert!(named.len() > 3 && named[..3] == [true; 3] && !named[3..].contains(&true), "{screen}");
}

#[test]
fn mechanisms_that_a_default_makes_free_are_named() {
    let job = "workload: { tasks: 8 }\nteam: { agents: 4, profile: { latency: 10s } }\nreplications: 1";
    for (settings, key) in [
        ("architecture=debate", "team.profile.tokens.per_message"),
        ("prices.output=15", "workload.size"),
        ("prices.input=3 --set prices.output=15", "team.profile.tokens.system"),
        ("consistency.worktree.conflict=0", "consistency.worktree.merge"),
        ("failure.checkpoint=2s --set crash_rate=0.05", "failure.checkpoint_cost"),
        ("prices.input=3 --set tokens.system=900 --set cached_share=0.5", "prices.cached_input"),
    ] {
        assert!(keys(&ask(job, &format!("run - --set {settings}"))).contains(&key), "{settings}");
    }
}

#[test]
fn failing_runs_name_the_default_behind_them() {
    let limited = "workload: { workflow: [{ role: read, per: item, time: 1s, input: 10 }], items: 200 }\n\
                   rate_limits: [{ requests_per_minute: 30 }]\nsweep: { agents: [16] }\nreplications: 4";
    let answer = ask(limited, "sweep -");
    let all = answer["assumed"].as_array().unwrap();
    let waiting = all.iter().find(|it| it["key"] == "rate_limits[0].when_limited").expect("named");
    assert_eq!(waiting["effects"][0]["figure"], "finished");
}
