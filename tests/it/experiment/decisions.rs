//! Ties, adaptive runs and costs in the advice of a sweep.

use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::{brooks, sweep_json};
use crate::support::json::{conclusion, finding, number, text_of};
use crate::support::text::flat;

/// With a task for each agent, claiming and assigning are the same thing.
const TIE: &str = "workload: {amdahl: {tasks: 4, parallel_fraction: 1}}
team: {profile: {latency: {task: 30s, idle: 1s}, variation: {call: 0.5}}}
prices: {input: 3, output: 15}
sweep: {architecture: [self_claim, preassigned], team.profile.tokens.system: 100..600 by 100, agents: [1, 2, 4]}
replications: 5
";

/// Five agents are nearly 10 % slower than eight and cheaper, so the choice is close.
const CLOSE: &str = "workload: {amdahl: {tasks: 8, parallel_fraction: 1}}
team: {profile: {latency: {task: 30s, idle: 1s}, variation: {call: 0.6}, tokens: {briefing: 2000}}}
sweep: {agents: [1, 2, 5, 8], team.profile.error_rate: [0, 0.1, 0.2]}
replications: 5
";

fn text(scenario: &str, options: &str) -> String {
    brooks(&format!("sweep - {options}")).stdin(scenario.as_bytes()).run().done()
}

fn list(value: &Value) -> &[Value] {
    value.as_array().expect("a list")
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn sweep_detects_tie_between_architectures_despite_noise() {
    for seed in 1..=3 {
        let found = sweep_json(TIE, &format!("--seed {seed}"));
        let headline = &found["summary"]["headline"][0];
        assert_eq!(headline, "Use 4 agents: preassigned and self_claim tie in all 6 conditions.");
        for advised in list(&found["answer"]["advised"]) {
            assert_eq!(list(&advised["tied_rows"]).len(), 1, "{advised}");
        }
    }
    assert!(flat(&text(TIE, "")).contains("it ties with preassigned"));
    let small = text(TIE, "--axis team.profile.tokens.system=100");
    assert!(small.lines().next().is_some_and(|line| line.contains("; it ties with preassigned")), "{small}");
}

#[test]
fn sweep_reports_no_tie_with_slower_architecture() {
    let found = sweep_json(TIE, "-a self_claim,lead_dynamic --reps 20");
    assert_eq!(found["summary"]["fixed"]["standings"][0]["tie"], false, "{}", found["summary"]);
}

#[test]
fn sweep_suggests_adaptive_flag_when_best_team_is_uncertain() {
    assert!(text(CLOSE, "").contains("try sweep --adaptive"));
    let found = sweep_json(CLOSE, "--adaptive");
    assert!(list(&found["answer"]["advised"]).iter().all(|advised| advised["settled"] == true), "{}", found["answer"]);
}

#[test]
fn adaptive_sweep_rows_match_fixed_sweep_with_same_run_count() {
    let found = sweep_json(CLOSE, "--set adaptive=true");
    let rows = list(&found["rows"]);
    // The summary quotes the whole curve of the middle condition.
    let alone: Vec<_> = rows.iter().filter(|row| row["agents"] == 1).map(|row| row["runs"].as_u64()).collect();
    assert_eq!(alone, [Some(5), Some(30), Some(5)]);
    let (index, longest) = rows.iter().enumerate().max_by_key(|(_, row)| row["runs"].as_u64()).expect("rows");
    assert!(longest["runs"].as_u64() > Some(20), "{}", longest["runs"]);
    // A stated number of replications overrides the setting.
    let fixed = sweep_json(CLOSE, &format!("--set adaptive=true --reps {}", longest["runs"]));
    assert!(list(&fixed["rows"]).iter().all(|row| row["runs"] == longest["runs"]));
    for column in ["digest", "speedup.mean", "batch_means"] {
        assert_eq!(fixed["rows"][index][column], longest[column], "{column}");
    }
}

#[test]
fn adaptive_sweep_runs_each_point_between_reps_and_max_reps_times() {
    let found = sweep_json(CLOSE, "--adaptive --reps 6 --max-reps 8");
    let runs = || list(&found["rows"]).iter().filter_map(|row| row["runs"].as_u64());
    assert_eq!((runs().min(), runs().max()), (Some(6), Some(8)));
    assert!(found["answer"]["headline"].to_string().contains("a higher --max-reps"), "{}", found["answer"]);
}

#[test]
fn optimal_command_and_adaptive_sweep_agree_when_two_teams_are_nearly_tied() {
    let team = "workload: {amdahl: {tasks: 8, parallel_fraction: 1}}\narchitecture: self_claim\nsweep: {agents: [5, 8]}
team: {profile: {latency: {task: 30s, idle: 1s}, variation: {call: 0.6}, tokens: {briefing: 2000}}}";
    let swept = sweep_json(team, "--adaptive --reps 100");
    let line = "optimal - -n 5,8 -a self_claim --reps 100 --format json";
    let selected = brooks(line).stdin(team.as_bytes()).run().json();
    assert_eq!(selected["advised"]["agents"], swept["answer"]["advised"][0]["agents"]);
}

#[test]
#[ignore = "left to CI: repeats a sweep many times"]
fn adaptive_sweep_is_identical_across_shards_and_threads() {
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join("s.yaml"), format!("{CLOSE}adaptive: true\n")).expect("written");
    let run = |line: &str| brooks(line).within(&folder).run().done();
    run("sweep s.yaml -t 1 -o whole");
    for shard in 1..=3 {
        run(&format!("sweep s.yaml -t 2 -o parts --shard {shard}/3"));
    }
    run("merge parts -o parts");
    let table = |name: &str| std::fs::read_to_string(folder.path().join(name).join("sweep.csv")).expect("a table");
    assert_eq!(table("whole"), table("parts"));
    assert_eq!(table("whole"), run("sweep s.yaml -t 3 --format csv"));
    let settled = |line: &str| brooks(line).within(&folder).run().json()["answer"]["advised"].take();
    assert_eq!(settled("report parts --format json"), settled("sweep s.yaml --format json"));
}

#[test]
fn adaptive_sweep_of_some_points_gives_the_same_rows_as_the_full_sweep() {
    use brooks::internal::experiment::Sweep;
    use brooks::internal::experiment::sweep::Control;
    use brooks::internal::scenario::{ScenarioFile, library};

    let file = ScenarioFile::parse("close.yaml", CLOSE.as_bytes(), &library::no_files()).expect("valid");
    let sweep = Sweep::new(&file, 5).adaptive(1_000);
    let whole = sweep.run(&|_| ()).expect("valid").rows;
    // A resumed sweep asks for the missing points only, in blocks of any size.
    let control = Control { budget: &|| 1, ..Control::default() };
    let mut numbers = Vec::new();
    let finished = sweep.stream(&mut [4, 7, 8, 11].into_iter(), &control, &mut |block| {
        for point in block {
            assert_eq!(point.row, whole[point.number]);
            numbers.push(point.number);
        }
    });
    assert_eq!((finished.ok(), numbers), (Some(true), vec![4, 7, 8, 11]));
}

#[test]
fn headline_compares_the_advised_cost_with_one_agent_and_a_cheaper_team() {
    // Each agent reads a briefing of 1,000 tokens, beside 100 tokens for each of the four tasks.
    let scenario = "workload: {amdahl: {tasks: 4, parallel_fraction: 1}}
team: {profile: {latency: {task: 30s, idle: 0s}, tokens: {briefing: 1000}}}
prices: {input: 1000, output: 1000}
sweep: {agents: [1, 2, 4], team.profile.latency.task: 10s..60s by 10s}
replications: 2";
    assert_eq!(
        sweep_json(scenario, "")["summary"]["headline"][1],
        "The advised team costs $4.40 per run, 3.1 times as much as one agent. There is a much cheaper team; typically, \
         2 agents with self_claim would save 45 % and take 2.0 times as long."
    );
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn sweep_conclusion_covers_amdahl_gustafson_and_gunther_laws() {
    let scenario = "workload: {amdahl: {tasks: 24, parallel_fraction: 1}}
team: {profile: {latency: {task: 10s, idle: 0s}}}
sweep: {agents: [1, 2, 3, 4, 8], team.profile.latency.task: [10s, 20s, 30s, 40s], team.profile.conflict_probability: [0, 0.5]}
replications: 2";
    let document = sweep_json(scenario, "");
    let holds = finding(&document, "law_holds");
    assert!(holds["law"] == "amdahl" && number(&holds["value"]) <= 0.01, "{holds}");
    for row in list(&holds["rows"]) {
        assert_eq!(document["rows"][number(row) as usize]["team.profile.conflict_probability"], "0", "{holds}");
    }
    assert!(text_of(holds).contains("no conflicts"), "{holds}");

    let fixed = conclusion(&document);
    assert!(fixed.contains("Amdahl's law holds within 10 % on 4 of 8 curves"), "{fixed}");
    assert!(fixed.contains("fitted to the smaller teams, holds within 10 % on "), "{fixed}");
    assert!(fixed.contains("Gustafson's law was not tested: add --axis scaling=fixed,scaled."), "{fixed}");
    let both = conclusion(&sweep_json(scenario, "--axis scaling=fixed,scaled -n 1,2,4"));
    assert!(both.contains("Gustafson's law holds within 10 % on 4 of 8 curves"), "{both}");
    assert!(both.contains("Gunther's law was not tested: "), "{both}");
    assert!(text(scenario, "--design lhs:60 -v").contains("Sampled points form no curves"));
}

#[test]
fn sweeping_a_key_to_none_is_the_same_as_omitting_it() {
    let scenario =
        "workload: {amdahl: {tasks: 4, parallel_fraction: 1}}\nteam: {profile: {latency: 100s, crash_rate: 0.5}}\n";
    let with = format!("{scenario}failure: {{checkpoint: 20s, checkpoint_cost: 2s}}");
    let rows = sweep_json(&with, "--axis failure.checkpoint=none,5s --reps 5")["rows"].take();
    assert_eq!(rows[0]["digest"], sweep_json(scenario, "--reps 5")["rows"][0]["digest"]);
    assert_ne!(rows[0]["digest"], rows[1]["digest"]);
}

#[test]
fn agent_waiting_for_quota_keeps_task() {
    let scenario = "workload: {amdahl: {tasks: 6, parallel_fraction: 1}, time: 10m}
team: {agents: 3, profile: coding-agent}
architecture: worktrees
prices: {model: claude-sonnet-5}
quotas: [{every: 5h, cost: 4}]
failure: {detector: {timeout: 30m, run_by: agents}, reassign: true}";
    let row = sweep_json(scenario, "--reps 10")["rows"][0].take();
    assert_eq!((row["completed"].as_u64(), row["reassignments.mean"].as_f64()), (Some(10), Some(0.0)));
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_an_agent_with_a_learned_profile_redoes_rejected_tasks() {
    let line = "sweep paper -n 1,3 --axis workload.amdahl.parallel_fraction=0.9 --set team.profile=gemini-3-flash \
                --set team.profile.error_rate=0.2 --set limits.rounds=300 --reps 10 --format json";
    for row in list(&brooks(line).run().json()["rows"]) {
        assert!(row["completed"].as_u64() >= Some(9), "{} of {}", row["completed"], row["architecture"]);
    }
}

#[test]
fn sweep_api_collects_data_for_detecting_ties_only_on_request() {
    let file = brooks::ScenarioFile::open("hello", &brooks::no_files()).unwrap().with_axis("agents", "2,4").unwrap();
    let plain = brooks::Sweep::new(&file, 5).run(&|_| ()).unwrap();
    assert!(plain.rows.iter().all(|row| row.batch_means.is_none()));
    let with_ties = brooks::Sweep::new(&file, 5).with_ties().run(&|_| ()).unwrap();
    assert!(with_ties.rows.iter().all(|row| row.batch_means.is_some()));
}
