//! Inputs of one kind with the settings and commands that were built for another.

use std::fs;

use crate::support::binary::{brooks, sweep_json};
use crate::support::files::{project, root};

#[test]
fn a_tool_step_between_two_calls_is_not_billed_for_the_cache() {
    let workflow = "
workload:
  workflow:
    - { role: plan, time: 1s, input: 100, output: 0 }
    - { role: search, time: 1s }
    - { role: write, time: 1s, input: 100, output: 0 }
prices: { input: 1, cached_input: 0, cache_write: 1, output: 1 }
";
    let sweep = sweep_json(workflow, "-n 1 -r 1 --set tokens.system=5000 --set tokens.cache_lifetime=5m");

    // The first call writes 5,100 tokens. The second finds the system prompt, and writes only its own 100.
    let cost = sweep["rows"][0]["cost.mean"].as_f64().unwrap();
    assert!((cost - 5200e-6).abs() < 1e-9, "{cost}");
}

#[test]
fn a_key_of_the_profile_applies_on_top_of_a_pilot() {
    let answers = fs::read_to_string(root().join("docs/annex/examples/answers.csv")).unwrap();
    let folder = project(&[("answers.csv", &answers)]);
    let time = |latency: &str| {
        let line = format!("sweep answers.csv -n 1 -r 2 --set profile=large --set latency={latency} --format json");
        brooks(&line).within(&folder).run().json()["rows"][0]["makespan_s.mean"].as_f64().unwrap()
    };

    assert!((time("10s") / time("5s") - 2.0).abs() < 0.01);
}

#[test]
fn slow_a_dry_run_counts_a_long_range_of_sizes() {
    let plan = brooks("sweep hello -a self_claim -n 1..20000 --dry-run --format json").run().json();

    assert_eq!(plan["points"], 20_000);
}

#[test]
#[ignore = "left to CI: needs a very large input"]
fn a_table_with_too_many_sizes_is_refused_by_its_limit() {
    let rows: Vec<String> = (1..=5001).map(|size| format!("{size},{}\n", 10.0 + 90.0 / f64::from(size))).collect();
    let folder = project(&[("long.csv", &format!("n,time\n{}", rows.concat()))]);

    let error = brooks("fit long.csv").within(&folder).run().exits(2).stderr;
    assert!(error.contains("at most 5000 sizes"), "{error}");
}

#[test]
fn a_call_with_more_tokens_than_fit_its_count_gets_a_warning() {
    let warns = |tokens: u64| {
        let line = format!("run hello --set tokens.system={tokens} --set tokens.briefing={tokens} --format json");
        brooks(&line).run().json()["notes"].to_string().contains("too-many-tokens")
    };

    assert!(warns(3_000_000_000));
    assert!(!warns(1_000_000_000));

    // Few tasks reach the maximum, so a later replication may be the first that does.
    let random =
        "workload: { tasks: 1, size: 'exponential(mean=1500000000)' }\nteam: { agents: 1, profile: { latency: 1s } }";
    assert!(sweep_json(random, "-n 1 -r 2")["notes"].to_string().contains("too-many-tokens"));

    let log = "start,end,input_tokens,cache_read_input_tokens,output_tokens\n0,1,2000000000,3000000000,1\n";
    let folder = project(&[("calls.csv", log)]);
    let notes = brooks("replay calls.csv").within(&folder).run().stderr;
    assert!(notes.contains("4.29 billion"), "{notes}");
}

#[test]
fn a_trace_keeps_the_tasks_of_a_person_and_late_commits() {
    let job = "
workload: { tasks: 2 }
team: { agents: 1, profile: { latency: 10s, error_rate: 1 } }
escalation: { after: 1, person: 50s }
";
    let folder = project(&[("job.yaml", job)]);
    let json = |line: &str| brooks(&format!("{line} --format json")).within(&folder).run().json();

    for trace in ["t.steps.jsonl", "t.otlp.jsonl"] {
        // The first call fails after 10 s. The person then does one task after the other.
        let run = json(&format!("run job.yaml --trace-out {trace}"));
        assert_eq!(run["metrics"]["llm_calls"], 2);
        assert_eq!(run["metrics"]["makespan_s"], 110.0);

        let replay = json(&format!("replay {trace}"));
        assert_eq!(replay["summary"]["calls"], 2, "{trace}");
        assert_eq!(replay["runs"][0]["replayed_s"], 110.0, "{trace}");
        assert_eq!(replay["runs"][0]["counts_equal"], true, "{trace}");
    }
    let analysis = json("analyze t.steps.jsonl");
    assert_eq!(analysis["groups"][0]["response_s"]["mean"], 85.0);
    assert_eq!(analysis["groups"][0]["llm_calls"]["mean"], 2.0);
}

#[test]
fn the_tables_of_a_sweep_have_no_cost_if_a_model_has_no_price() {
    let log = "agent,start,end,model,input_tokens,output_tokens\na,0,1,gpt-4.1,100,10\nb,1,2,home-made,100,10\n";
    let folder = project(&[("calls.csv", log)]);
    brooks("sweep calls.csv -n 1 -r 2 -o out --per-run csv").within(&folder).run().done();

    for (table, column) in [("sweep", "cost.mean"), ("runs", "cost"), ("points", "cost")] {
        let text = fs::read_to_string(folder.path().join(format!("out/{table}.csv"))).unwrap();
        let rows: Vec<&str> = text.lines().collect();
        let cell = rows[0].split(',').zip(rows[1].split(',')).find(|(name, _)| *name == column);
        assert_eq!(cell, Some((column, "")), "{table}");
    }
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn slow_a_command_names_the_kind_of_an_input_that_it_does_not_take() {
    let folder = project(&[("job.yaml", "workload: { tasks: 2 }\n"), ("plan.md", "- [ ] Write it\n- [ ] Test it\n")]);
    let outputs = [
        "sweep job.yaml -n 1 -r 2 -o out",
        "run job.yaml --trace-out t.trace.json",
        "baseline record job.yaml -o b.json",
    ];
    for line in outputs {
        brooks(line).within(&folder).run().done();
    }

    for (line, advice) in [
        ("replay job.yaml", "brooks sweep job.yaml"),
        ("analyze plan.md", "brooks sweep plan.md"),
        ("sweep out", "brooks report out"),
        ("replay out/sweep.parquet", "brooks fit out/sweep.parquet"),
        ("plan out/sweep.csv", "brooks fit out/sweep.csv"),
        ("forecast out/points.csv", "brooks fit out/points.csv"),
        ("run b.json", "brooks check b.json"),
        ("replay t.trace.json", "NAME.steps.jsonl"),
        ("sweep t.trace.json", "NAME.steps.jsonl"),
    ] {
        let error = brooks(line).within(&folder).run().exits(2).stderr;
        assert!(error.contains(advice) && !error.contains("--columns"), "{line}: {error}");
    }
}

#[test]
fn the_trace_of_a_workflow_has_no_starving_agents_and_no_unfinished_work() {
    let job = "
workload:
  requests: { count: 6, interarrival: 1s }
  workflow:
    - { role: draft, time: 10s, input: 100, output: 10, fallback: [{ role: strong, time: 5s, input: 100 }] }
servers: [{ slots: 1 }]
";
    let folder = project(&[("job.yaml", job)]);
    brooks("run job.yaml --trace-out t.steps.jsonl").within(&folder).run().done();

    brooks("anomalies t.steps.jsonl").within(&folder).run().done();
    let analysis = brooks("analyze t.steps.jsonl --format json").within(&folder).run().json();
    assert_eq!(analysis["groups"][0]["quality"]["mean"], 1.0);
}

#[test]
fn the_response_time_in_a_workflows_trace_leaves_out_skipped_steps() {
    let job = "
workload:
  requests: { count: 3, interarrival: 100s }
  workflow:
    - first_of:
        - { role: fast, time: 10s, input: 100 }
        - { role: slow, time: 30s, input: 100 }
";
    let folder = project(&[("job.yaml", job)]);
    brooks("run job.yaml -n 2 --trace-out t.steps.jsonl").within(&folder).run().done();

    let analysis = brooks("analyze t.steps.jsonl --format json").within(&folder).run().json();

    // Each request starts at once, and its winner and its end come 10 s later.
    let response = analysis["groups"][0]["response_s"]["mean"].as_f64().unwrap();
    assert!((response - 20.0 / 3.0).abs() < 1e-9, "{response}");
}

#[test]
fn the_trace_of_a_workflow_has_the_quality_of_a_run_with_capped_loops_or_undetected_errors() {
    let capped_loops = "
workload:
  requests: { count: 20, interarrival: 100s }
  workflow:
    - repeats: { probability: 0.5, most: 2 }
      steps: [{ role: draft, time: 10s, input: 100 }]
";
    let undetected_errors = "
team: { profile: { error_rate: 0.3, detection: 0 } }
workload:
  requests: { count: 20, interarrival: 100s }
  workflow:
    - first_of:
        - { role: fast, time: 10s, input: 100 }
        - { role: slow, time: 30s, input: 100 }
";
    for job in [capped_loops, undetected_errors] {
        let folder = project(&[("job.yaml", job)]);
        for trace in ["t.steps.jsonl", "t.otlp.jsonl"] {
            let line = format!("run job.yaml -n 2 --set diagnosis.runs=0 --trace-out {trace} --format json");
            let quality = brooks(&line).within(&folder).run().json()["metrics"]["quality"].as_f64().unwrap();

            let analysis = brooks(&format!("analyze {trace} --format json")).within(&folder).run().json();

            assert!(quality > 0.0 && quality < 1.0, "{quality} of {job}");
            assert_eq!(analysis["groups"][0]["quality"]["mean"], quality, "{trace} of {job}");
        }
    }
}

#[test]
fn a_trace_with_an_impossible_quality_is_refused() {
    let folder = project(&[("job.yaml", "workload: { workflow: [{ role: draft, time: 10s, input: 100 }] }")]);
    brooks("run job.yaml -n 1 --trace-out t.steps.jsonl").within(&folder).run().done();
    let path = folder.path().join("t.steps.jsonl");
    let mark = r#""x.workflow_lanes""#;
    let trace = fs::read_to_string(&path).unwrap();
    fs::write(&path, trace.replace(mark, &format!(r#""x.workflow_quality":1.5,{mark}"#))).unwrap();

    let refusal = brooks("analyze t.steps.jsonl").within(&folder).run().fails(2, "x.workflow_quality");

    assert!(refusal.stderr.contains("from 0 to 1"), "{}", refusal.stderr);
}

#[test]
fn the_trace_of_a_team_whose_reviews_reject_and_reopen_tasks_has_the_times_of_its_run() {
    let job = "
architecture: planner_worker_judge
team: { agents: 3, profile: { latency: { task: 14s, idle: 4s } } }
workload:
  tasks:
    - { id: a, writes: [x] }
    - { id: b, writes: [x] }
    - { id: c, writes: [y] }
    - { id: d, writes: [y] }
    - { id: e, writes: [x] }
";
    let folder = project(&[("job.yaml", job)]);
    for (setting, event) in [("pacing=async", r#""reopen""#), ("pacing=rounds --error-rate 0.4", r#""tests":["#)] {
        let line =
            format!("run job.yaml --set diagnosis.runs=0 --set {setting} --trace-out t.steps.jsonl --format json");
        let run = brooks(&line).within(&folder).run().json();
        let trace = fs::read_to_string(folder.path().join("t.steps.jsonl")).unwrap();
        assert!(trace.contains(event), "{setting}");

        let replay = brooks("replay t.steps.jsonl --format json").within(&folder).run().json();
        let analysis = brooks("analyze t.steps.jsonl --format json").within(&folder).run().json();

        assert_eq!(replay["runs"][0]["replayed_s"], run["metrics"]["makespan_s"], "{setting}");
        assert_eq!(analysis["groups"][0]["response_s"]["mean"], run["metrics"]["response_s"].as_f64().unwrap());
    }
}

#[test]
fn a_replay_includes_the_wait_for_replicas_after_the_last_step() {
    let job = "
team: { agents: 2, profile: { latency: 10s } }
workload: { tasks: 2 }
consistency: { eventual: { every: 25s } }
";
    let folder = project(&[("job.yaml", job)]);
    let run = brooks("run job.yaml --trace-out t.steps.jsonl --format json").within(&folder).run().json();

    let replay = brooks("replay t.steps.jsonl --format json").within(&folder).run().json();

    assert_eq!(run["metrics"]["makespan_s"], 25.0);
    assert_eq!(replay["runs"][0]["replayed_s"], 25.0);
    assert_eq!(replay["runs"][0]["time_budget"]["waiting_s"], 30.0);
}

#[test]
fn the_trace_of_a_workflow_with_failed_requests_has_its_quality_and_takes_no_step_for_a_request() {
    let job = "
workload:
  requests: { count: 6, interarrival: 1s }
  workflow:
    - { role: draft, time: 10s, input: 100, output: 10 }
    - { role: edit, time: 5s, input: 100, output: 10 }
rate_limits: [{ requests_per_minute: 6, burst: 2 }]
retry: { attempts: 1 }
";
    let folder = project(&[("job.yaml", job)]);
    let run = brooks("run job.yaml --trace-out t.steps.jsonl --format json").within(&folder).run().json();
    assert!(run["metrics"]["failed_requests"].as_f64() > Some(0.0), "{run}");

    let analysis = brooks("analyze t.steps.jsonl --format json").within(&folder).run().json();

    let group = &analysis["groups"][0];
    assert_eq!(group["quality"]["mean"].as_f64(), run["metrics"]["quality"].as_f64());
    assert!(group["request_calls"]["mean"].is_null(), "{group}");
}

#[test]
fn plan_and_diff_do_not_take_the_requests_of_a_load_for_a_team() {
    let job = "
workload:
  requests: { count: 10, interarrival: 0s }
  workflow:
    - { role: plan, time: 2s, input: 100 }
    - { role: work, items: 4, time: 5s, input: 100 }
";
    let folder = project(&[("job.yaml", job)]);

    let plan = brooks("plan job.yaml --format json").within(&folder).run().json();
    assert_eq!(plan["work"]["work_s"], 22.0);
    assert_eq!(plan["work"]["span_s"], 7.0);

    brooks("run job.yaml --trace-out t.steps.jsonl").within(&folder).run().done();
    let error = brooks("diff job.yaml t.steps.jsonl").within(&folder).run().exits(2).stderr;
    assert!(error.contains("scenario"), "{error}");
}

/// Each request takes 23 s at a concurrency of 1, and 8 s at 4.
const LOAD: &str = "
workload:
  history: none
  workflow:
    - { role: planner, time: 2s, input: 1000, output: 100 }
    - { role: worker, items: 4, time: 5s, input: 1000, output: 100 }
    - { role: db, time: 1s }
  requests: { count: 3, interarrival: 5s, slots: 1 }
team: { agents: 2 }
prices: { input: 3, output: 15 }
";

#[test]
#[ignore = "left to CI: runs many commands"]
fn exported_spans_restore_the_whole_run_unless_they_were_edited() {
    let folder = project(&[("job.yaml", LOAD)]);
    let read = |name: &str| fs::read_to_string(folder.path().join(name)).unwrap();
    brooks("run job.yaml --trace-out t.steps.jsonl").within(&folder).run().done();
    brooks("run job.yaml --trace-out t.otlp.jsonl").within(&folder).run().done();
    brooks("import auto t.otlp.jsonl -o again.steps.jsonl").within(&folder).run().done();

    assert!(read("again.steps.jsonl").lines().skip(1).eq(read("t.steps.jsonl").lines().skip(1)));
    let plan = brooks("plan t.otlp.jsonl --format json").within(&folder).run();
    assert!(plan.stderr.contains("sweep the workflow's scenario"), "{}", plan.stderr);
    assert_eq!(plan.json()["work"]["span_s"], 8.0);

    let edited = read("t.otlp.jsonl").replace(r#""intValue":"1000""#, r#""intValue":"2000""#);
    fs::write(folder.path().join("edited.otlp.jsonl"), edited).unwrap();
    let replay = brooks("replay edited.otlp.jsonl").within(&folder).run();
    assert!(replay.stdout.contains("30 k tokens in"), "{}", replay.stdout);
    assert!(replay.stderr.contains("changed since brooks exported"), "{}", replay.stderr);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn the_work_of_a_trace_keeps_its_arrivals() {
    let folder = project(&[("job.yaml", &LOAD.replace("interarrival: 5s", "interarrival: 100s"))]);
    brooks("run job.yaml --trace-out t.steps.jsonl").within(&folder).run().done();

    let sweep = brooks("sweep t.steps.jsonl -n 8 -r 2 --format json").within(&folder).run().json();
    assert!(sweep["rows"][0]["makespan_s.mean"].as_f64().unwrap() > 200.0, "{sweep}");
}

#[test]
fn an_overload_names_the_fewest_workers_of_any_concurrency() {
    let folder = project(&[("job.yaml", LOAD)]);
    let screen = brooks("sweep job.yaml -n 1,2,4 -r 2").within(&folder).run().done();

    // A request of 8 s every 5 s keeps 1.6 workers busy.
    assert!(screen.contains("at least 2 workers at a concurrency of 4"), "{screen}");
}

#[test]
fn the_trace_of_a_team_has_the_cost_of_its_run() {
    let job = "
workload: { stream: { tasks: 4, interarrival: 10s }, size: 100 tokens }
team: { agents: 2, profile: { latency: 15s, tokens: { system: 1000 } } }
prices: { input: 30, output: 200 }
";
    let folder = project(&[("job.yaml", job)]);
    brooks("run job.yaml --trace-out t.steps.jsonl").within(&folder).run().done();

    // Each of four calls costs $0.03 + $0.02.
    let replay = brooks("replay t.steps.jsonl").within(&folder).run().done();
    assert!(replay.contains("$0.20"), "{replay}");
    let run = |line: &str| brooks(line).within(&folder).run().done();
    assert!(run("analyze t.steps.jsonl").contains("$0.20"));

    // No task waits, so the response time is that of a call.
    let comparison: serde_json::Value =
        serde_json::from_str(&run("compare t.steps.jsonl job.yaml -r 2 --format json")).unwrap();
    assert_eq!(comparison["rows"][0]["time_s.mean"], 15.0);
    assert!((comparison["rows"][0]["cost.mean"].as_f64().unwrap() - 0.2).abs() < 1e-9);
    assert!(run("sweep t.steps.jsonl -n 1,2 -r 2").contains("whole run"));
}

#[test]
fn diff_of_a_log_and_a_scenario_adds_up_and_leaves_unknown_figures_empty() {
    let log = "run,agent,start,end,model,input_tokens,output_tokens\nr,a,0,2,m,1000000,0\nr,b,2,10,m,1000000,0\n";
    let prices = "models:\n  m: { input: 3, output: 15 }\n";
    let folder = project(&[("calls.csv", log), ("job.yaml", "workload: { tasks: 2 }\n"), ("p.yaml", prices)]);
    let diff = |options: &str| brooks(&format!("diff calls.csv job.yaml -r 2 {options}")).within(&folder).run();

    let priced = diff("--prices p.yaml --format json");
    assert!(priced.stderr.contains("only one side"), "{}", priced.stderr);
    let answer = priced.json();
    let total: f64 = answer["uses"].as_array().unwrap().iter().map(|part| part["means"][0].as_f64().unwrap()).sum();
    assert!((total - 10.0).abs() < 1e-9, "{total}");
    assert_eq!(answer["further"][3]["means"][0], 6.0);

    let table = diff("--format csv").done();
    assert!(table.contains("\ncost,,") && table.contains("\nquality,,"), "{table}");
}

#[test]
fn a_pilot_is_simulated_only_if_needed_and_with_its_measured_values() {
    let rows: Vec<String> =
        (0..18).map(|row| format!("{},m,{},1000,100,4\n", row / 3, u8::from(row % 4 > 0))).collect();
    let pilot = format!("task,model,right,input_tokens,output_tokens,seconds\n{}", rows.concat());
    let folder = project(&[("pilot.csv", &pilot)]);
    let sweep = |options: &str| brooks(&format!("sweep pilot.csv {options}")).within(&folder).run();

    let simulated = sweep("--axis error_correlation=0,0.5 --set agreement.of=1 --set prices.input=3 -r 5");
    assert!(simulated.stderr.contains("-n is the number of agents"), "{}", simulated.stderr);
    let screen = simulated.done();
    assert!(!screen.contains("task takes 10 s") && !screen.contains("no prompt"), "{screen}");

    assert_eq!(sweep("-n 1,3 --dry-run --format json").json()["runs"], 0);
    sweep("-n 1,3 -o out").done();
    brooks("report out").within(&folder).run().fails(2, "--html");
    brooks("sweep out/sweep.csv").within(&folder).run().fails(2, "the result of a pilot's sweep");
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn the_tables_of_a_sweep_under_load_are_not_fitted_as_one_job() {
    let folder = project(&[("job.yaml", &LOAD.replace("interarrival: 5s", "interarrival: 100s"))]);
    let run = |line: &str| brooks(line).within(&folder).run();
    run("sweep job.yaml -n 1,2,4 -r 2 -o out --per-run csv").done();

    let runs = fs::read_to_string(folder.path().join("out/runs.csv")).unwrap();
    let sizes: Vec<&str> = runs.lines().filter_map(|line| line.split(',').nth(1)).collect();
    assert_eq!(sizes, ["agents", "1", "1", "2", "2", "4", "4"]);

    assert!(run("fit out --resamples 20").stderr.contains("--y request_mean_s.mean"));
    assert!(run("fit out/runs.csv --resamples 20").stderr.contains("under load"));
    // Of the 23 s of a request, 20 s are parallel.
    let fit = run("fit out --resamples 20 --y request_mean_s.mean").done();
    assert!(fit.contains("fitted serial share is 13 %"), "{fit}");
}

#[test]
fn the_cost_of_a_request_is_not_ranked_against_a_whole_stream() {
    let stream = "workload: { stream: { tasks: 20, interarrival: 60s } }\nprices: { input: 3, output: 15 }\n";
    let folder = project(&[("job.yaml", &LOAD.replace("slots: 1", "slots: 9")), ("stream.yaml", stream)]);

    let screen = brooks("compare job.yaml stream.yaml -r 2").within(&folder).run().done();
    assert!(!screen.contains("cheaper") && screen.contains("stream's"), "{screen}");
}

#[test]
fn steps_that_are_not_single_calls_are_pointed_out() {
    let folder = project(&[("job.yaml", LOAD), ("plan.md", "- [ ] Write it\n- [ ] Test it\n")]);
    let run = |line: &str| brooks(line).within(&folder).run();
    assert!(run("plan job.yaml").done().contains("final step"));

    run("run plan.md -n 1 --trace-out t.steps.jsonl").done();
    assert!(run("analyze t.steps.jsonl").stderr.contains("count as one call"));
}

#[test]
fn exported_spans_keep_a_call_that_the_end_of_the_run_cut_off() {
    let folder = project(&[]);
    let json = |line: &str| brooks(&format!("{line} --format json")).within(&folder).run().json();

    let run = json("run lessons/forgetful --trace-out t.otlp.jsonl");
    let analysis = json("analyze t.otlp.jsonl");
    assert_eq!(analysis["groups"][0]["llm_calls"]["mean"].as_f64(), run["metrics"]["llm_calls"].as_f64());
    assert_eq!(analysis["groups"][0]["attempts"]["mean"], 3.0);
}

#[test]
fn rounds_with_a_merge_queue_replay_exactly() {
    let job = "
workload: { tasks: 4 }
team: { agents: 2, profile: { latency: 30s } }
pacing: rounds
architecture: merge_queue
";
    let folder = project(&[("job.yaml", job)]);
    let json = |line: &str| brooks(&format!("{line} --format json")).within(&folder).run().json();

    // Two rounds of 30 s, and then two merges of 10 s.
    assert_eq!(json("run job.yaml --trace-out t.steps.jsonl")["metrics"]["makespan_s"], 80.0);
    let replay = json("replay t.steps.jsonl");
    assert_eq!(replay["runs"][0]["replayed_s"], 80.0);
    assert_eq!(replay["runs"][0]["counts_equal"], true);
}

const AMDAHL: &str = "
workload: { amdahl: { tasks: 10, parallel_fraction: 0.8 } }
team: { profile: { latency: 10s } }
architecture: preassigned
sweep: { agents: [1, 2, 4] }
replications: 2
";

#[test]
fn fit_finds_gustafsons_law_in_a_sweep_whose_work_grows() {
    let folder = project(&[("job.yaml", AMDAHL)]);
    let run = |line: &str| brooks(line).within(&folder).run();
    run("sweep job.yaml --set scaling=scaled -o out").done();

    for table in ["out -v", "out/points.csv"] {
        let screen = run(&format!("fit {table} --resamples 20")).done();
        assert!(
            screen.contains("follow Gustafson's law") && screen.contains("fitted serial share is 20 %"),
            "{screen}"
        );
    }
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_the_outputs_of_a_sweep_are_read_as_what_they_are() {
    let folder = project(&[("job.yaml", AMDAHL)]);
    let run = |line: &str| brooks(line).within(&folder).run();
    run("sweep job.yaml --error-rate 0,0.3 --set diagnosis.runs=0 -o out").done();

    let fit = run("fit out/points.csv --resamples 20");
    assert!(!fit.stderr.contains("warning"), "{}", fit.stderr);
    let screen = fit.done();
    assert!(screen.contains("error_rate") && !screen.contains("requests failed"), "{screen}");

    assert!(run("sweep job.yaml --error-rate 0,0.3 --set diagnosis.runs=0 --measured out").done().contains("measured"));
    fs::write(folder.path().join("stacks.csv"), "law,agents,law_speedup\na,1,1\na,2,1.6\na,4,2.5\n").unwrap();
    run("fit stacks.csv").fails(2, "the sweep's folder");

    fs::write(folder.path().join("out.md"), run("sweep job.yaml --format markdown").done()).unwrap();
    assert!(run("fit out.md --resamples 20").done().contains("fitted serial share is 20 %"));
}

#[test]
fn analyze_groups_single_runs_by_their_team_size() {
    let folder = project(&[("job.yaml", AMDAHL)]);
    let run = |line: &str| brooks(line).within(&folder).run();
    for agents in 1..=3 {
        run(&format!("run job.yaml -n {agents} --trace-out runs/{agents}.steps.jsonl")).done();
    }

    assert_eq!(run("analyze runs --format json").json()["groups"].as_array().map(Vec::len), Some(3));
}

#[test]
fn saving_a_real_run_says_how_the_scenario_differs() {
    let trace = fs::read_to_string(root().join("traces/centralized.steps.jsonl")).unwrap();
    let folder = project(&[("run.steps.jsonl", &trace)]);

    let notes = brooks("replay run.steps.jsonl --save job.yaml").within(&folder).run().exits(0).stderr;
    assert!(notes.contains("not the longest chain"), "{notes}");
}

#[test]
fn an_error_in_the_file_says_that_set_cannot_repair_it() {
    let folder = project(&[("bad.yaml", "workload: { tasks: 2 }\nseed: soon\n"), ("job.yaml", AMDAHL)]);
    let errors = |line: &str| brooks(line).within(&folder).run().exits(2).stderr;

    assert!(errors("run bad.yaml --set seed=1").contains("valid without"));
    assert!(!errors("run bad.yaml").contains("valid without"));
    assert!(!errors("run job.yaml --set seed=soon").contains("valid without"));
}

#[test]
fn fit_warns_of_unfinished_and_overloaded_rows_of_a_sweep() {
    let table = "\
architecture,agents,runs,completed,time_s,speedup_low,request_mean_s,overloaded
self_claim,1,20,20,200,1,90,1
self_claim,2,20,8,110,1,20,0
self_claim,4,20,20,65,1,12,0
self_claim,8,20,18,42,1,10,0
";
    let folder = project(&[("points.csv", table)]);

    let notes = brooks("fit points.csv --y request_mean_s --resamples 20").within(&folder).run().exits(0).stderr;
    assert!(notes.contains("in 1 row, fewer than 9 in 10") && notes.contains("1 overloaded row"), "{notes}");
}
