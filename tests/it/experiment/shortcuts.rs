//! Shortcuts that save time on large inputs give the answers of the long way.

use std::fmt::Write;

use serde_json::Value;

use crate::support::binary::brooks;
use crate::support::files::project;

#[test]
fn a_lead_that_looks_only_at_the_first_free_workers_assigns_as_one_that_looks_at_all() {
    // A lead looks at all workers if tasks need a skill, which every agent has by default.
    let digest = |skill: &str, per_call: &str| {
        let mut scenario = "architecture: lead_dynamic\nworkload:\n  tasks:\n".to_owned();
        for task in 0..30 {
            let earlier = if task >= 3 { format!("t{}", task - 3) } else { String::new() };
            writeln!(scenario, "    - {{ id: t{task}, depends_on: [{earlier}]{skill} }}").unwrap();
        }
        scenario.push_str("team: { agents: 12, profile: { latency: 'lognormal(mean=30s, cv=0.5)', error_rate: 0.3 } }");
        let options = format!("--set diagnosis.runs=0 --set architecture.lead_dynamic.per_call={per_call}");
        let sweep = brooks(&format!("sweep - -r 20 {options} --format json")).stdin(scenario.as_bytes()).run().json();
        sweep["rows"][0]["digest"].as_str().unwrap().to_owned()
    };

    for per_call in ["one", "all"] {
        assert_eq!(digest("", per_call), digest(", skill: code", per_call), "{per_call}");
    }
}

#[test]
fn causes_of_further_architectures_are_named_from_few_runs() {
    let line = "sweep --tasks 60 --latency 30s --error-rate 0.1 -a self_claim,preassigned,lead_dynamic -n 1,4,16 -r 20";

    let screen = brooks(line).run().done();

    for (architecture, cause) in [("  preassigned", "the fixed assignment of tasks"), ("  lead_dynamic", "the lead")] {
        assert!(screen.lines().any(|row| row.starts_with(architecture) && row.ends_with(cause)), "{screen}");
    }
}

#[test]
#[ignore = "left to CI: needs a large input"]
fn optimal_gives_a_large_recording_few_runs_and_the_times_of_a_sweep() {
    let mut log = "start,duration_s,task,model,input_tokens,output_tokens\n".to_owned();
    let mut free_at = [1_790_000_000.0_f64; 4];
    for task in 0..800 {
        free_at.sort_by(f64::total_cmp);
        let seconds = 1.0 + f64::from(task * 7 % 13) / 4.0;
        writeln!(log, "{},{seconds},t{task},gpt-6-sol,1000,100", free_at[0]).unwrap();
        free_at[0] += seconds;
    }
    let folder = project(&[("log.csv", &log)]);
    let json = |line: &str| brooks(&format!("{line} --format json")).within(&folder).run().json();
    let of_eight = |teams: &Value| teams.as_array().unwrap().iter().find(|team| team["agents"] == 8).unwrap().clone();

    let team = of_eight(&json("optimal log.csv -n 1..32")["teams"]);
    let row = of_eight(&json("sweep log.csv -n 8")["rows"]);

    assert_eq!(team["runs"], 4);
    assert!((team["makespan_s"]["mean"].as_f64().unwrap() - row["makespan_s.mean"].as_f64().unwrap()).abs() < 1e-6);

    // The calls take 2,000 s, so 8 workers need just over 250 s.
    let answer = json("optimal log.csv -n 1..32 --deadline 260s");
    assert_eq!((&answer["chosen"][0]["agents"], &of_eight(&answer["teams"])["runs"]), (&8.into(), &4.into()));
}
