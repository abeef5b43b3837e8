//! Which teams get more runs in a search.

use serde_json::Value;

use crate::support::binary::brooks;

fn search(options: &str) -> Value {
    let ran = brooks(&format!("optimal --set diagnosis.runs=0 --format json {options}")).run();
    serde_json::from_str(&ran.stdout).expect("JSON")
}

fn team(answer: &Value, agents: u32) -> &Value {
    answer["teams"].as_array().unwrap().iter().find(|team| team["agents"] == agents).unwrap()
}

#[test]
fn only_the_advised_team_gets_all_runs_if_the_others_are_clear() {
    let answer = search("--tasks 4 --latency uniform(9s..11s) --deadline 25s -n 1,2,4");

    assert_eq!(answer["advised"]["agents"], 2);
    // The selection gives 50 more runs to the teams that are on time.
    for (agents, runs) in [(1, 100), (2, 1000), (4, 150)] {
        assert_eq!(team(&answer, agents)["simulated_runs"], runs, "{agents} agents");
    }
}

#[test]
fn stated_runs_are_not_extended() {
    // The task is on time in 95 % of the runs.
    let job = "--tasks 1 --latency uniform(10s..30s) --deadline 29s";
    assert_eq!(team(&search(job), 1)["simulated_runs"], 10_000);
    assert_eq!(team(&search(&format!("{job} -r 120")), 1)["simulated_runs"], 120);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn team_that_passes_the_pilot_by_luck_is_not_advised() {
    // One agent is on time in exactly half of the runs, and two agents always are.
    let job = "--tasks 2 --latency uniform(9s..11s) --deadline 20s --on-time 50%";
    let mut corrected = 0;
    for seed in 0..100 {
        let advised = |runs: &str| search(&format!("{job} --seed {seed} {runs}"))["advised"]["agents"].take();
        if advised("-r 100") == 1 {
            let on_all_runs = advised("-r 1000");
            assert_eq!(advised(""), on_all_runs, "seed {seed}");
            corrected += u32::from(on_all_runs == 2);
        }
    }
    assert!(corrected > 0, "no pilot was lucky");
}

#[test]
#[ignore = "left to CI: a large input"]
fn large_search_gives_the_same_advice_from_fewer_runs() {
    let job = "--tasks 700 --serial 10% --latency 30s --error-rate 0.1 --max-agents 30";
    let short = search(job);
    let full = search(&format!("{job} -r 100"));

    for key in ["agents", "makespan_s", "cost", "runs"] {
        assert_eq!(short["advised"][key], full["advised"][key], "{key}");
    }
    assert_eq!(team(&full, 2)["runs"], 100);
    let [short_runs, full_runs] = [short, full].map(|answer| answer["selection"]["runs"].as_u64().unwrap());
    assert!(2 * short_runs < full_runs, "{short_runs} of {full_runs}");
}

#[test]
#[ignore = "left to CI: a large input"]
fn large_search_gives_all_teams_the_full_pilot_if_some_runs_stall() {
    let answer = search("--tasks 1250 --latency 30s --set orphan_rate=0.00004 --max-agents 16");
    for agents in 1..=16 {
        assert!(team(&answer, agents)["runs"].as_u64().unwrap() >= 100, "{agents} agents");
    }
}
