//! Tool loops and the overheads of teams, against values that follow from their parameters.

use brooks::internal::record::{Ending, Metrics};
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::no_files;
use brooks::internal::simulation::{Scenario, simulate};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::binary::brooks;
use crate::support::numbers::mean;

/// Nothing is random. A call takes 2 s and its tools 3 s.
const EXACT: &str = "\
workload: { calls: 10, uncertainty: { job: 0, task: 0 }, tasks: TASKS }
team:
  profile:
    tool_loop: { call_time: 1s, output: 100, tokens_per_second: 100, tool_time: 3s, pace_spread: 0,
                 context: 10k, growth: 1k, first_cached: 0.5 }
teamwork: { spread: 0, join: 1, talk: 4, integrate: 0.5, resolve: 2, plan: 10, report: 3, chatter: 0,
            coupled_conflict: 1, spawn_next: 4s }
";
const ONE: &str = "[{ id: a }]";
const APART: &str = "[{ id: a, writes: [x] }, { id: b, writes: [y] }]";
const COUPLED: &str = "[{ id: a, writes: [x] }, { id: b, writes: [x] }]";
const SETUPS: [&str; 4] = ["worktrees", "peers", "subagents", "teammates"];

/// `settings` are `path=value`, separated by semicolons; `loop.` stands for the profile's `tool_loop`.
fn scenario(text: &str, settings: &str) -> Result<Scenario, String> {
    let pairs = settings.split("; ").filter_map(|setting| setting.split_once('='));
    let pairs: Vec<_> =
        pairs.map(|(path, value)| (path.replace("loop.", "team.profile.tool_loop."), value.to_owned())).collect();
    let file = ScenarioFile::parse("f.yaml", text.as_bytes(), &no_files());
    file.and_then(|file| file.with(&pairs)?.scenario()).map_err(|problems| problems.to_string())
}

fn runs(text: &str, settings: &str, count: u64) -> Vec<Metrics> {
    let scenario = scenario(text, settings).unwrap_or_else(|problems| panic!("{settings}: {problems}"));
    let runs: Vec<_> = (0..count).map(|replication| simulate(&scenario, replication)).collect();
    assert!(runs.iter().all(|run| run.ending == Ending::Completed), "{settings}");
    runs
}

fn exact(tasks: &str, settings: &str) -> Metrics {
    runs(&EXACT.replace("TASKS", tasks), settings, 1)[0]
}

fn seconds_and_calls(tasks: &str, settings: &str) -> (u64, u32) {
    let run = exact(tasks, settings);
    (run.makespan.as_secs().round() as u64, run.llm_calls)
}

#[test]
fn tool_loop_input_grows_linearly_with_prompt_caching() {
    let run = exact(ONE, "");
    assert_eq!(seconds_and_calls(ONE, ""), (50, 10));
    assert_eq!((run.input_tokens, run.output_tokens), (10 * 10_000 + 45 * 1_000, 1_000));
    assert_eq!((run.cache_write_tokens, run.cached_tokens), (5_000 + 9 * 1_000, 131_000));
    assert_eq!(exact(ONE, "loop.uncached=1").cache_write_tokens, 0);
    assert_eq!(exact(ONE, "loop.cache_miss=1").cached_tokens, 5_000);
}

#[test]
fn compaction_takes_time_and_shrinks_the_context() {
    let settings = "loop.compact_at=15k; loop.compact_to=11k";
    assert_eq!(seconds_and_calls(ONE, settings), (50 + 66, 10));
    // 10 k to 15 k, the compaction reads 16 k, then 11 k to 14 k.
    assert_eq!(exact(ONE, settings).input_tokens, 75_000 + 16_000 + 50_000);
    assert_eq!(seconds_and_calls("[{ id: a, time: 50s }]", settings), (50, 10));
}

#[test]
fn context_persists_between_tasks_until_full_or_expired() {
    assert_eq!(exact(APART, "").input_tokens, 20 * 10_000 + 190 * 1_000);
    assert_eq!(exact(APART, "loop.keep_context=0").input_tokens, 2 * 145_000);
    let late = exact("[{ id: a }, { id: b, release: 2h }]", "");
    assert_eq!(late.cache_write_tokens, exact(APART, "").cache_write_tokens + 19_000);
}

#[test]
fn tasks_are_sized_by_time_calls_or_scale() {
    let tasks = "[{ id: a, time: 100s }, { id: b, calls: 4 }, { id: c, scale: 3 }, { id: d, time: 7s, calls: 2 }]";
    assert_eq!(seconds_and_calls(tasks, ""), (100 + 20 + 150 + 7, 20 + 4 + 30 + 2));
}

#[test]
fn uncertainty_about_job_size_spreads_run_times_without_changing_their_mean() {
    let runs = runs("workload: { time: 10s, chain: { tasks: 20 } }\nteam: { profile: coding-agent }", "", 300);
    let seconds = mean(&runs, |run| run.makespan.as_secs());
    let deviation = mean(&runs, |run| (run.makespan.as_secs() - 200.0).abs());
    assert!((190.0..210.0).contains(&seconds) && (42.0..55.0).contains(&deviation), "{seconds} {deviation}");
}

#[test]
fn one_agent_has_no_overhead_and_idle_agents_make_no_calls() {
    for setup in SETUPS {
        let team = |agents| seconds_and_calls(COUPLED, &format!("team.agents={agents}; architecture={setup}"));
        assert_eq!(team(1), (100, 20), "{setup}");
        assert_eq!(team(3), team(9), "{setup}");
    }
}

#[test]
fn each_coding_architecture_adds_a_fixed_overhead_when_tasks_share_no_files() {
    let team = |setup| seconds_and_calls(APART, &format!("team.agents=3; architecture={setup}"));
    assert_eq!(team("peers"), (2 + 50 + 2 * 10, 2 + 20));
    assert_eq!(team("worktrees"), (111 + 50 + 2 * 10, 2 + 20));
    assert_eq!(team("subagents"), (15 + 50 + 20, 1 + 20 + 1));
    assert_eq!(team("teammates"), (15 + 8 + 50, 1 + 8 + 20));
}

#[test]
fn tasks_that_share_files_add_time_for_conflicts_messages_and_integration() {
    let settings = "team.agents=2; architecture=peers";
    assert_eq!(seconds_and_calls(COUPLED, settings), (52 + 2 * 10 + 10 + 8 + 25, 22 + 2 + 4 + 5));
    let budget = exact(COUPLED, settings).budget;
    assert_eq!([budget.work, budget.rework, budget.coordination].map(|time| time.as_us() / 1_000_000), [100, 10, 37]);
    let in_turn = "[{ id: a, writes: [x] }, { id: b, writes: [x], depends_on: [a] }]";
    assert_eq!(seconds_and_calls(in_turn, settings), (102 + 2 * 10, 21));
}

#[test]
fn lead_waits_for_all_subagents_before_spawning_more() {
    let tasks = "[{ id: a, writes: [x] }, { id: b, writes: [y], calls: 40 }, { id: c, writes: [z] }]";
    let (seconds, _) = seconds_and_calls(tasks, "team.agents=3; architecture=subagents");
    assert_eq!(seconds, (15 + 200 + 20) + (11 + 8 + 50 + 20));
}

#[test]
fn voting_subagent_starts_with_a_fresh_context() {
    let input = |keep: &str| {
        let team = "architecture=subagents; team.agents=4; agreement.of=3";
        exact("[{ id: a }, { id: b }, { id: c }]", &format!("{team}; loop.keep_context={keep}")).input_tokens
    };
    assert_eq!(input("80k"), input("0"));
}

#[test]
fn conflict_probability_follows_the_write_sets() {
    let some = "[{ id: a, writes: [x, p, q] }, { id: b, writes: [x, r, s] }]";
    for (tasks, expected) in [(APART, 0.0), ("[{ id: a }, { id: b }]", 0.08), (some, 0.126), (COUPLED, 0.75)] {
        let runs = runs(&EXACT.replace("TASKS", tasks), "team.agents=2; teamwork.coupled_conflict=0.75", 600);
        let rate = mean(&runs, |run| f64::from(run.budget.rework.as_us() > 0));
        assert!((rate - expected).abs() <= 3.0 * (expected * (1.0 - expected) / 600.0_f64).sqrt(), "{tasks}: {rate}");
    }
}

#[test]
fn teams_are_slower_on_coupled_and_faster_on_independent_work() {
    for setup in SETUPS {
        let ratio = |tasks: &str, seconds: f64| {
            let text = format!("workload: {{ time: {seconds}s, tasks: {tasks} }}\nteam: {{ profile: coding-agent }}");
            let runs = runs(&text, &format!("team.agents=3; architecture={setup}"), 50);
            mean(&runs, |run| run.makespan.as_secs()) / (2.0 * seconds)
        };
        assert!(ratio(COUPLED, 60.0) > 1.1 && ratio(APART, 1200.0) < 0.8, "{setup}");
    }
}

#[test]
fn review_takes_a_given_share_of_the_calls_that_the_task_took() {
    let review = "verification={ by: peer, cost: 0.5, false_positives: 0 }";
    assert_eq!(exact(ONE, &format!("team.agents=2; architecture=peers; {review}")).llm_calls, 1 + 10 + 5);
}

#[test]
fn coding_teams_complete_with_other_mechanisms_enabled() {
    let tasks = "[{ id: a, writes: [x] }, { id: b, writes: [x] }, { id: c, writes: [x] }, { id: d, depends_on: [a] }]";
    let mechanisms = [
        "team.profile.crash_rate=0.2",
        "team.profile.error_rate=0.3; team.profile.no_progress=0.2",
        "team.profile.premature_completion=0.3",
        "pacing=rounds",
        "consistency=lock",
        "consistency=optimistic",
        "verification={ by: peer }",
        "rate_limits=[{ requests_per_minute: 10, when_limited: wait }]",
    ];
    for setup in SETUPS.into_iter().chain(["work_stealing", "contract_net"]) {
        for mechanism in mechanisms {
            let runs =
                runs(&EXACT.replace("TASKS", tasks), &format!("team.agents=4; architecture={setup}; {mechanism}"), 8);
            assert!(runs.iter().all(|run| run.llm_calls > 40), "{setup} {mechanism}");
        }
    }
}

#[test]
fn coding_scenario_rejects_settings_that_cannot_take_effect() {
    for (settings, message) in [
        ("team.profile=plain", "needs agents with a tool loop"),
        ("team.profile.latency=5s", "has no effect on an agent with a tool loop"),
        ("team.agents=2; team.members=[{ profile: plain }]", "only some agents"),
        ("loop.compact_at=5k", "no room to work"),
        ("teamwork.setup=subagents", "does not work with self_claim"),
        ("workload.calls=1e9", "split the task"),
        ("workload.time=0s", "takes no time"),
        ("workload.pace=plain", "this profile has no tool loop"),
        ("workload.tasks=[{ id: a, size: 5, calls: 5 }]", "two sizes"),
    ] {
        let error = scenario(&EXACT.replace("TASKS", ONE), settings).err().unwrap_or_default();
        assert!(error.contains(message), "{settings}: {error}");
    }
}

#[test]
fn stated_task_times_scale_with_agent_call_time() {
    let task = "[{ id: a, time: 100s }]";
    let pace = "workload.pace={ tool_loop: { call_time: 2s, output: 0, tool_time: 3s } }";
    assert_eq!(seconds_and_calls(task, pace), (100, 20));
    assert_eq!(seconds_and_calls(task, &format!("{pace}; loop.call_time=6s")), (200, 20));
    assert_eq!(seconds_and_calls("[{ id: a, time: 100s, calls: 4 }]", &format!("{pace}; loop.call_time=6s")), (200, 4));
    assert_eq!(seconds_and_calls(task, "loop.call_time=6s"), (100, 10));
}

/// Sweeps a file with one agent, and returns the messages and the makespan of each row.
fn sweep(name: &str, text: &str, options: &str) -> (String, Vec<f64>) {
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join(name), text).expect("writable");
    let ran = brooks(&format!("sweep {name} -r 2 --format json {options}")).within(&folder).run();
    let messages = ran.stderr.clone();
    let answer = ran.json();
    let rows = answer["rows"].as_array().expect("rows").iter();
    (messages, rows.map(|row| row["makespan_s.mean"].as_f64().expect("a number")).collect())
}

#[test]
fn sweep_of_call_time_warns_when_a_timed_workload_states_no_pace() {
    let slower = "-n 1 -a worktrees --axis team.profile.tool_loop.call_time=1s,20s";
    let (messages, seconds) = sweep("plan.csv", "id,time\na,20 min\nb,20 min\n", slower);
    assert!(!messages.contains("workload.pace") && seconds[1] > 3.0 * seconds[0], "{messages} {seconds:?}");

    let timed = "workload: { time: 5m, chain: { tasks: 2 } }\nteam: { profile: coding-agent }";
    let member = "-n 2 --set team.members=[{\"profile\":{\"tool_loop\":{\"call_time\":\"20s\"}}}]";
    for (options, warns) in [(slower, true), (member, true), ("-n 1,2", false)] {
        assert_eq!(sweep("job.yaml", timed, options).0.contains("workload.pace"), warns, "{options}");
    }
    assert!(!sweep("job.yaml", &timed.replace("time: 5m", "calls: 9"), slower).0.contains("workload.pace"));
}

#[test]
fn run_warns_when_a_plan_without_a_pace_is_given_to_slower_agents() {
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join("plan.csv"), "id,time\na,20 min\nb,20 min\n").expect("writable");
    std::fs::write(folder.path().join("job.yaml"), "workload: { file: plan.csv }").expect("writable");
    let run = |options: &str| {
        let ran = brooks(&format!("run job.yaml --format json {options}")).within(&folder).run();
        (ran.stderr.contains("set workload.pace"), ran.json()["metrics"]["makespan_s"].as_f64().expect("a number"))
    };
    let slower = "--set team.profile.tool_loop.call_time=20s";
    let usual = run("");
    let unpaced = run(slower);
    let paced = run(&format!("{slower} --set workload.pace=coding-agent"));
    assert_eq!((usual.0, unpaced.0, paced.0), (false, true, false));
    assert!(unpaced.1 < 1.5 * usual.1 && paced.1 > 2.5 * usual.1, "{usual:?} {unpaced:?} {paced:?}");
}

#[test]
fn sweep_warns_when_workload_size_is_set_for_coding_agents() {
    let sized = "workload: { size: 5000, chain: { tasks: 2 } }\nteam: { profile: coding-agent }";
    assert!(sweep("job.yaml", sized, "-n 1").0.contains("workload.size: for coding agents"));
    assert!(!sweep("job.yaml", &sized.replace("coding-agent", "plain"), "-n 1").0.contains("workload.size"));
}

/// Writes a Claude Code log whose calls take 5 s with their tools, and edit two files one after the other.
fn write_log(folder: &TempDir, name: &str, calls: u32) {
    let line = |index: u32, second: u32, message: Value| {
        let record = json!({
            "type": message["role"], "sessionId": name, "uuid": format!("{name}-{index}"), "message": message,
            "parentUuid": index.checked_sub(1).map(|parent| format!("{name}-{parent}")),
            "timestamp": format!("2026-01-01T00:{:02}:{:02}.000Z", second / 60, second % 60),
        });
        format!("{record}\n")
    };
    let mut text = line(0, 0, json!({ "role": "user", "content": name }));
    for call in 0..calls {
        let id = format!("{name}-call-{call}");
        let file = format!("{}.rs", 2 * call / calls);
        let reply = json!({
            "role": "assistant", "id": id, "model": "claude-sonnet-5", "stop_reason": "tool_use",
            "content": [{ "type": "tool_use", "id": id, "name": "Edit", "input": { "file_path": file } }],
            "usage": {
                "input_tokens": 0, "output_tokens": 300,
                "cache_creation_input_tokens": 1_000, "cache_read_input_tokens": 30_000 + 1_000 * call,
            },
        });
        let result =
            json!({ "role": "user", "content": [{ "type": "tool_result", "tool_use_id": id, "content": "" }] });
        text += &line(2 * call + 1, 5 * call + 4, reply);
        text += &line(2 * call + 2, 5 * call + 5, result);
    }
    std::fs::write(folder.path().join(format!("{name}.jsonl")), text).expect("writable");
}

#[test]
fn replay_matches_a_short_solo_session_and_predicts_that_two_agents_take_longer() {
    let folder = TempDir::new().expect("a folder");
    write_log(&folder, "s", 20);
    let prices = "models: { claude-sonnet-5: { input: 3, cache_write: 6, cached_input: 0.3, output: 15 } }";
    std::fs::write(folder.path().join("p.yaml"), format!("date: 2026-01-01\n{prices}")).expect("writable");
    let answer = brooks("replay s.jsonl -n 1,2 --prices p.yaml --format json").within(&folder).run().json();
    for (key, recorded) in [("makespan_s.mean", 100.0), ("llm_calls.mean", 20.0), ("cost.mean", 0.12 + 0.237 + 0.09)] {
        let [solo, pair] = [0, 1].map(|row| answer["rows"][row][key].as_f64().expect("a number"));
        assert!((solo / recorded - 1.0).abs() < 0.03 && pair > solo, "{key}: {solo} {pair}");
    }
}

#[test]
fn validate_command_matches_the_logs_of_a_team_with_the_solo_log() {
    let folder = TempDir::new().expect("a folder");
    for (name, calls) in [("job-1-solo", 20), ("job-2-agent1", 25), ("job-2-agent2", 15)] {
        write_log(&folder, name, calls);
    }
    let answer = brooks("validate coding-agent . -r 50 -n 2 --format json").within(&folder).run().json();
    let team = &answer["teams"][0];
    assert_eq!((team["makespan_s.recorded"].as_f64(), team["llm_calls.recorded"].as_f64()), (Some(125.0), Some(40.0)));
    let calls = &answer["figures"][1];
    assert_eq!((calls["no_change"].as_f64(), calls["covered"].as_f64()), (Some(0.5), Some(1.0)), "{answer}");
    brooks("validate coding-agent . --holdout n").within(&folder).run().fails(2, "this one has a tool loop");
}

#[test]
fn rate_limited_tool_loop_resumes_at_the_refused_call() {
    let free = exact(ONE, "team.agents=1");
    let limited =
        exact(ONE, "team.agents=1; retry.attempts=2; rate_limits=[{ requests_per_minute: 1, when_limited: error }]");
    assert_eq!((limited.llm_calls, limited.input_tokens), (10, free.input_tokens));
    assert!(limited.makespan.as_secs() > 540.0, "{}", limited.makespan);
}

#[test]
fn cache_expires_while_a_loop_waits() {
    let limited = "team.agents=1; rate_limits=[{ requests_per_minute: 1, when_limited: wait }]; loop.cache_lifetime=";
    let [kept, expired] = ["5m", "30s"].map(|lifetime| exact(ONE, &format!("{limited}{lifetime}")));
    assert_eq!(expired.input_tokens, kept.input_tokens);
    assert_eq!(expired.cached_tokens, kept.cached_tokens / 10, "only the first call does not wait");
}
