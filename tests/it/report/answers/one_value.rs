//! A figure has one value in a report, or the report says why it has two.

use std::fs;

use crate::support::binary::{brooks, sweep_json};
use crate::support::files::project;
use crate::support::json::{assert_near, column, conclusion, number};

const SEARCHES: &str = "
workload:
  workflow:
    - { role: plan, time: 2s, input: 1000, output: 100 }
    - { role: search, items: 6, time: exponential(mean=3s), returns: 500 }
    - { role: write, time: 4s, input: 1000, output: 500 }
sweep: { agents: [1, 2, 3, 6] }
replications: 200
";

const EQUAL_TASKS: &str = "
workload: { amdahl: { tasks: 8, parallel_fraction: 1 } }
team: { profile: { base: plain, latency: 30s, error_rate: 0 } }
sweep: { agents: [1, 2, 4, 8], architecture: [self_claim] }
replications: 2
";

#[test]
fn a_workflow_s_page_agrees_with_its_tables() {
    let folder = project(&[("job.yaml", SEARCHES)]);
    brooks("sweep job.yaml -o out").within(&folder).run().done();
    let page = fs::read_to_string(folder.path().join("out/report.html")).unwrap();

    let percent_after = |text: &str, start: &str| -> String {
        text.split_once(start).expect(start).1.chars().take_while(char::is_ascii_digit).collect()
    };
    let (_, row) = page.split_once("<td>search twice as fast").expect("a change to try");
    let in_table = percent_after(row, ">-");
    assert!(!in_table.is_empty(), "{row}");
    assert_eq!(percent_after(&page, "<desc>the tool search: "), in_table);
}

#[test]
fn a_halved_step_has_one_saving() {
    let sweep = sweep_json(SEARCHES, "");
    let row = sweep["suggestions"]["row"].as_u64().unwrap() as usize;
    let before = column(&sweep, "request_mean_s.mean")[row];
    let after = number(&sweep["suggestions"]["changes"][0]["time_s"]);
    assert_eq!(sweep["causes"][0]["tool"], "search");
    assert_near(&sweep["causes"][0]["time_saved"], 1.0 - after / before, 1e-3);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn a_workflow_s_speedups_are_the_ratios_of_its_times() {
    for options in ["-r 1", "-r 5", "-r 200"] {
        let sweep = sweep_json(SEARCHES, options);
        let times = column(&sweep, "request_mean_s.mean");
        // One call at a time takes 2 + 6 * 3 + 4 seconds.
        assert!((times[0] - 24.0).abs() < 1e-9, "{options}");
        for (time, speedup) in times.iter().zip(column(&sweep, "speedup.mean")) {
            assert!((time * speedup - 24.0).abs() < 1e-3, "{options}: {time} s at {speedup}x");
        }
    }

    // The longest of 6 searches takes 3 * (1 + 1/2 + ... + 1/6) = 7.35 seconds on average.
    let sweep = sweep_json(SEARCHES, "-r 1000");
    assert_near(&sweep["laws"][0]["limit"], 24.0 / 13.35, 0.02);
    assert_near(&sweep["laws"][0]["limit"], column(&sweep, "speedup.mean")[3], 1e-4);
}

#[test]
fn a_rare_step_that_is_drawn_too_often_distorts_neither_times_nor_laws() {
    let scenario = "
workload:
  workflow:
    - { role: search, items: 8, time: exponential(mean=3s), input: 100, output: 10 }
    - { role: approve, probability: 0.02, time: 5m }
sweep: { agents: [1, 2, 4, 8] }
";
    // The longest of 8 searches takes 8.15 seconds on average, and the approval adds 6 seconds to the mean.
    let sweep = sweep_json(scenario, "-r 100 --seed 3");
    assert_near(&sweep["rows"][3]["request_mean_s.mean"], 14.15, 0.1);
    assert_near(&sweep["laws"][0]["serial_share"], 6.0 / 30.0, 0.2);

    let folder = project(&[("job.yaml", scenario)]);
    brooks("sweep job.yaml -r 100 --seed 3 -o out").within(&folder).run().done();
    let notes = brooks("fit out/points.csv --resamples 0").within(&folder).run().exits(0).stderr;
    assert!(!notes.contains("grows with the team"), "{notes}");
}

#[test]
fn a_time_that_the_drawn_work_cannot_change_is_not_corrected() {
    let scenario = "
workload:
  workflow:
    - parallel:
        - { role: write, time: 10s, input: 1000, output: 500 }
        - { role: check, time: uniform(1s..5s), input: 1000, output: 100 }
sweep: { agents: [1, 2] }
";
    let sweep = sweep_json(scenario, "-r 50");
    assert_near(&sweep["rows"][1]["request_mean_s.mean"], 10.0, 1e-5);
    assert_near(&sweep["rows"][1]["speedup.mean"], 1.3, 1e-5);
}

#[test]
fn the_bottleneck_saves_what_the_same_runs_save_without_it() {
    let scenario = "
workload: { amdahl: { tasks: 24, parallel_fraction: 1 } }
team: { profile: { base: plain, latency: 'lognormal(mean=40s, cv=0.5)', error_rate: 0 } }
sweep: { agents: [1, 4, 12], architecture: [self_claim] }
";
    for runs in [20, 100] {
        let sweep = sweep_json(scenario, &format!("-r {runs}"));
        let steady = sweep_json(scenario, &format!("-r {runs} --latency 40s"));
        let saving = 1.0 - column(&steady, "makespan_s.mean")[2] / column(&sweep, "makespan_s.mean")[2];
        assert_eq!(sweep["causes"][0]["cause"], "variance");
        assert_near(&sweep["causes"][0]["time_saved"], saving, 1e-3);
        assert_near(&sweep["laws"][0]["speedup_without_loss"], column(&steady, "speedup.mean")[2], 1e-6);
    }
}

#[test]
fn the_team_without_overhead_is_named() {
    let folder = project(&[("job.yaml", EQUAL_TASKS)]);
    brooks("sweep job.yaml -o out").within(&folder).run().done();
    let page = fs::read_to_string(folder.path().join("out/report.html")).unwrap();
    assert!(page.contains("No overhead takes 5 % of the time with 8 agents."), "{page}");
}

#[test]
fn a_figure_says_that_measurements_contradict_it() {
    let folder = project(&[("job.yaml", EQUAL_TASKS), ("times.csv", "agents,seconds\n1,240\n2,150\n4,200\n8,400\n")]);
    for (options, is_contradicted) in [("-o plain", false), ("-o measured --measured times.csv", true)] {
        brooks(&format!("sweep job.yaml {options}")).within(&folder).run().done();
        let path = if is_contradicted { "measured/report.html" } else { "plain/report.html" };
        let page = fs::read_to_string(folder.path().join(path)).unwrap();
        assert_eq!(page.contains("8 agents are 0.6x as fast as one, not the simulated"), is_contradicted, "{options}");
    }
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn fit_of_a_table_says_that_it_counts_a_lead() {
    let folder = project(&[("job.yaml", EQUAL_TASKS)]);
    for (architecture, has_lead) in [("self_claim", false), ("lead_dynamic", true)] {
        let run = |line: &str| brooks(line).within(&folder).run();
        run(&format!("sweep job.yaml -a preassigned,{architecture} -o {architecture}")).done();
        let notes = run(&format!("fit {architecture}/sweep.csv --resamples 0")).stderr;
        assert_eq!(notes.contains("these sizes include a lead"), has_lead, "{notes}");
    }
}

#[test]
fn fit_does_not_deny_that_gunther_s_law_is_close() {
    let table = "concurrency,throughput\n1,955\n5,4316\n10,7868\n15,9645\n20,10799\n25,12075\n30,12118\n";
    let folder = project(&[("rates.csv", table)]);
    // By default, these rates get the verdict that they would get as times.
    for (option, verdict) in [("", "may follow Amdahl's law"), (" --error same", "follow no law")] {
        let text = brooks(&format!("fit rates.csv --resamples 0{option}")).within(&folder).run().done();
        assert!(text.contains(verdict) && text.contains("Gunther's law  It fits every size within 5 %"), "{text}");
        assert!(!text.contains("It fits best") && !text.contains("fits no better"), "{text}");
    }
}

#[test]
fn a_run_does_not_take_a_baseline_of_two_agents_for_one() {
    let scenario = "
workload: { amdahl: { tasks: 8, parallel_fraction: 1 } }
team: { profile: { latency: 30s } }
prices: { input: 3, output: 15 }
baseline: { agents: 2, architecture: self_claim }
";
    let folder = project(&[("job.yaml", scenario)]);
    let text = brooks("run job.yaml -n 8 -a self_claim -v --wide --set tokens.output=100").within(&folder).run().done();
    // Two agents take four rounds, and eight take one.
    assert!(text.contains("8 agents take 30.0 s") && text.contains("The baseline ("), "{text}");
    assert!(text.contains(") takes 2m 00s and costs $") && text.contains("as many as the baseline"), "{text}");
    assert!(!text.to_lowercase().contains("one agent") && !text.contains("Amdahl"), "{text}");
}

#[test]
fn runs_that_rarely_finish_are_not_taken_for_another_baseline_or_for_growing_work() {
    let scenario = "
workload: { amdahl: { tasks: 8, parallel_fraction: 1 } }
team: { profile: { latency: exponential(mean=60s) } }
limits: { time: 4m }
sweep: { agents: [1, 2, 4, 8], architecture: [self_claim] }
replications: 200
";
    let folder = project(&[("job.yaml", scenario)]);
    let text = conclusion(&brooks("sweep job.yaml --format json -o out").within(&folder).run().json());
    assert!(text.contains("Amdahl's law was not tested: too few runs finish."), "{text}");
    assert!(text.contains("Gunther's law was not tested: too few runs finish."), "{text}");

    let fitted = brooks("fit out/points.csv").within(&folder).run().exits(0);
    assert!(!fitted.stderr.contains("grows with the team"), "{}", fitted.stderr);
    assert!(fitted.stdout.contains("--y time_s"), "{}", fitted.stdout);
}

#[test]
fn fit_gives_a_team_with_a_lead_one_fastest_size() {
    let scenario = "
workload:
  tasks:
    - { id: a, time: 10s }
    - { id: b, time: 30s, depends_on: [a] }
    - { id: c, time: 20s, depends_on: [a] }
    - { id: d, time: 4s, depends_on: [a] }
    - { id: e, time: 10s, depends_on: [b, c, d] }
team: { profile: { latency: { task: 10s, idle: 2s } } }
sweep: { agents: [1, 2, 3, 4], architecture: [self_claim, lead_dynamic] }
replications: 3
";
    let folder = project(&[("job.yaml", scenario)]);
    brooks("sweep job.yaml -o out").within(&folder).run().done();
    let text = brooks("fit out/sweep.csv").within(&folder).run().done();
    // One agent takes 74 s. A lead and two workers take the critical path of 50 s and three assignments of 2 s.
    assert!(text.contains("3 agents for lead_dynamic") && text.contains("3    1.32x"), "{text}");
}

#[test]
fn slow_a_single_row_is_not_repeated_for_its_causes_however_many_runs_it_has() {
    let job = "workload: { tasks: 2 }\nteam: { profile: { latency: exponential(mean=10s), error_rate: 0.3 } }";
    let causes = |runs: u32| {
        let line = format!("sweep - -n 2 -a self_claim -r {runs} --format json");
        brooks(&line).stdin(job.as_bytes()).run().json()["causes"].clone()
    };

    let of_fewer_runs = causes(20_000);

    assert!(of_fewer_runs.as_array().is_some_and(|causes| !causes.is_empty()), "{of_fewer_runs}");
    assert_eq!(causes(30_000), of_fewer_runs);
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn the_best_row_of_a_report_has_the_advised_number_of_workers() {
    // Requests of 9 s arrive every 2 s, so 4 workers are overloaded, 5 have a queue, and 9 are as good as 40.
    let pool = "workload:\n  workflow: [{ role: answer, time: 9s, input: 100, output: 100 }]\n  \
                requests: { count: 100, interarrival: exponential(mean=2s) }\nsweep: { requests.slots: [4, 5, 9, 40] }";
    let folder = project(&[("pool.yaml", pool)]);

    let screen = brooks("sweep pool.yaml -r 10 -o out").within(&folder).run().done();
    let report = brooks("report out --format json").within(&folder).run().done();

    assert!(screen.starts_with("Use 9 workers"), "{screen}");
    assert_eq!(serde_json::from_str::<serde_json::Value>(&report).unwrap()["best"][0]["at"], 9);
}
