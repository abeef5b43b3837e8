//! A figure has one value in a report, or the report says why it has two.

use std::fs;

use crate::support::binary::{brooks, screen};
use crate::support::files::project;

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

    // One call at a time takes 2 + 6 * 3 + 4 seconds.
    assert!(page.contains("not the exact 24.0 s."), "{page}");
}

#[test]
fn a_saving_with_two_estimates_gets_its_interval() {
    let scenario = "
workload: { amdahl: { tasks: 24, parallel_fraction: 1 } }
team: { profile: { base: plain, latency: 'lognormal(mean=40s, cv=0.5)', error_rate: 0.05 } }
sweep: { agents: [1, 4, 16], architecture: [self_claim] }
replications: 100
";
    let text = screen(scenario, "");
    assert!(text.contains("The bottleneck's saving is a separate estimate from 32 runs"), "{text}");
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
        assert_eq!(page.contains("the measurements contradict it)</title>"), is_contradicted, "{options}");
    }
}

#[test]
fn fit_says_that_it_counts_a_lead() {
    let folder = project(&[("job.yaml", EQUAL_TASKS)]);
    for (architecture, has_lead) in [("self_claim", false), ("lead_dynamic", true)] {
        let run = |line: &str| brooks(line).within(&folder).run();
        run(&format!("sweep job.yaml -a preassigned,{architecture} -o {architecture}")).done();
        let notes = run(&format!("fit {architecture} --resamples 0")).stderr;
        assert_eq!(notes.contains("these sizes include a lead"), has_lead, "{notes}");
    }
}

#[test]
fn fit_does_not_deny_that_gunther_s_law_is_close() {
    let table = "concurrency,throughput\n1,955\n5,4316\n10,7868\n15,9645\n20,10799\n25,12075\n30,12118\n";
    let folder = project(&[("rates.csv", table)]);
    let text = brooks("fit rates.csv --resamples 0").within(&folder).run().done();
    assert!(text.starts_with("follows no law: Gunther's law (USL) is within a factor of 1.0"), "{text}");
    assert!(!text.contains("the best fit"), "{text}");
}

const STREAM: &str = "
workload: { stream: { tasks: 30, interarrival: 10s } }
team: { profile: { base: plain, latency: 25s, error_rate: 0 } }
sweep: { agents: [2, 3], architecture: [self_claim] }
replications: 2
";

#[test]
fn the_full_tables_say_how_they_differ_from_the_screen() {
    let caveats = |scenario: &str, options: &str| {
        let text = screen(scenario, options);
        ["Amdahl counts a lead as a worker", "even under overload"].map(|caveat| text.contains(caveat))
    };
    assert_eq!(caveats(EQUAL_TASKS, "-v"), [false, false]);
    assert_eq!(caveats(EQUAL_TASKS, "-v -a lead_dynamic"), [true, false]);
    assert_eq!(caveats(STREAM, "-v"), [false, true]);
}
