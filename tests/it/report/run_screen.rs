//! The screens of `run` and `replay`.

use std::fmt::Write as _;

use crate::support::binary::{brooks, done};
use crate::support::files::{project, root};
use crate::support::text::flat;

const JOB: &str = "
workload: { amdahl: { tasks: 40, parallel_fraction: 0.9, free: after } }
team: { profile: { latency: { task: 30s }, error_rate: 0.1, conflict_probability: 0.05 } }
replications: 10
diagnosis: { runs: 0 }
";

fn run_job(options: &str) -> String {
    brooks(&format!("run job.yaml {options}")).within(project(&[("job.yaml", JOB)]).path()).run().done()
}

fn run_example(name: &str, options: &str) -> String {
    brooks(&format!("run docs/model/examples/{name}.yaml {options}")).within(root()).run().done()
}

/// Returns the name and the cells of each lane. The lanes stand above the axis, and start where it does.
fn lanes(screen: &str) -> Vec<(String, String)> {
    let lines: Vec<&str> = screen.lines().collect();
    let Some(axis) = lines.iter().position(|line| line.trim_start().starts_with("0      ")) else { return Vec::new() };
    let indent = lines[axis].find('0').unwrap();
    let first = lines[..axis].iter().rposition(|line| line.is_empty()).unwrap() + 1;
    let split = lines[first..axis].iter().map(|line| line.split_at(indent));
    split.map(|(name, cells)| (name.trim().to_owned(), cells.to_owned())).collect()
}

#[test]
fn lane_is_blank_after_a_crash() {
    let screen = run_example("crash", "");

    // Of 40 s, the first agent works for 5 s. The second works for 10 s, waits for 20 s, and works again.
    let cells: Vec<String> = lanes(&screen).into_iter().map(|(_, cells)| cells).collect();
    assert_eq!(cells, ["x".repeat(7), ["█".repeat(13), "·".repeat(27), "█".repeat(14)].concat()]);
    assert!(flat(&screen).contains("offline 44 % after a crash"), "{screen}");
}

#[test]
fn legend_and_cells_agree_with_the_time_classes_in_json() {
    let screen = run_job("-n 8");
    let json: serde_json::Value = serde_json::from_str(&run_job("-n 8 --format json")).unwrap();
    let whole = 8.0 * json["metrics"]["makespan_s"].as_f64().unwrap();
    let cells: String = lanes(&screen).into_iter().map(|(_, cells)| cells).collect();

    for (symbol, name) in [('█', "useful"), ('·', "waiting")] {
        let percent = 100.0 * json["time_classes"][format!("{name}_s")].as_f64().unwrap() / whole;
        let drawn = 100.0 * cells.matches(symbol).count() as f64 / (8.0 * 54.0);
        assert!(flat(&screen).contains(&format!("{symbol} {name} {percent:.0} %")), "{percent}\n{screen}");
        assert!((drawn - percent).abs() < 3.0, "{drawn}\n{screen}");
    }
}

#[test]
fn large_team_shows_twelve_lanes_including_the_lead() {
    assert_eq!(lanes(&run_job("-n 16")).len(), 16);

    let screen = run_job("-n 40 -a lead_dynamic");
    let shown = lanes(&screen);
    assert_eq!(shown.len(), 12, "{screen}");
    assert!(shown[0].1.contains('c') && screen.contains("12 of the 40 agents"), "{screen}");
}

#[test]
fn stalled_run_starts_with_its_ending_and_the_reason() {
    let screen = run_example("deadlock", "");

    assert!(screen.starts_with("This run did not finish: 2 agents stalled after 30.0 s."), "{screen}");
    assert!(screen.lines().nth(1).unwrap().contains("deadlock") && !screen.contains("Amdahl"), "{screen}");
}

#[test]
fn narrated_run_has_no_lanes() {
    assert_eq!(lanes(&run_example("crash", "--narrate")), [] as [(String, String); 0]);
}

#[test]
fn failed_tests_are_shown_only_for_a_job_with_tests() {
    let with_tests = format!("{JOB}resources: {{ tests: {{ capacity: 1, service: 1s }} }}");
    for (scenario, has_tests) in [(JOB, false), (with_tests.as_str(), true)] {
        let folder = project(&[("job.yaml", scenario)]);
        for line in ["run job.yaml -n 4 -v --trace-out run.steps.jsonl", "replay run.steps.jsonl -v"] {
            let screen = flat(&brooks(line).within(&folder).run().done());
            assert_eq!(screen.contains("failed test"), has_tests, "{screen}");
        }
    }
}

#[test]
fn run_quotes_no_tokens_or_dollars_from_an_assumed_size() {
    for options in ["-n 4", "-n 4 --set prices.model=claude-sonnet-5"] {
        let screen = run_job(options);
        let (figures, _) = screen.split_once("Amdahl's law").unwrap();
        assert!(!figures.contains("tokens") && !figures.contains('$'), "{screen}");
    }
}

#[test]
fn replay_of_an_exported_run_has_the_same_lanes() {
    let folder = project(&[("job.yaml", JOB)]);
    let run = brooks("run job.yaml -n 4 --trace-out run.steps.jsonl").within(&folder).run().done();
    let replay = brooks("replay run.steps.jsonl").within(&folder).run().done();

    assert_eq!(lanes(&run).len(), 4);
    assert_eq!(lanes(&run), lanes(&replay));
}

#[test]
fn replay_names_duplicated_work_alike_in_text_and_page() {
    let folder = project(&[]);
    let screen = brooks("replay traces/decentralized.steps.jsonl --html run.html").within(&folder).run().done();
    let page = std::fs::read_to_string(folder.path().join("run.html")).unwrap();

    assert!(flat(&screen).contains("x wasted 35 % on duplicated work (inferred)"), "{screen}");
    assert!(page.contains("wasted: duplicated") && !page.contains("rework") && !screen.contains("rework"));
}

#[test]
fn page_of_a_replay_says_what_was_estimated() {
    let mut log = "timestamp,worker,item,latency_s,output_tokens\n".to_owned();
    for worker in 0..2 {
        let mut end = 0.0;
        for (item, seconds) in [2.7, 3.6, 4.2, 2.4, 5.8, 3.3].into_iter().cycle().skip(worker).take(12).enumerate() {
            end += seconds;
            writeln!(log, "2027-01-05T10:00:{:02},w{worker},{worker}-{item},{seconds},50", end as u32).unwrap();
        }
    }
    let folder = project(&[("log.csv", &log)]);
    brooks("replay log.csv --html run.html").within(&folder).run().done();
    let page = std::fs::read_to_string(folder.path().join("run.html")).unwrap();

    assert!(page.contains("Estimated: the exact start of") && page.contains("end=timestamp"), "{page}");
    assert!(!page.contains("start from"), "{page}");
}

#[test]
fn long_pause_in_a_log_does_not_hide_the_work() {
    let log = "run,agent,start,end,output_tokens\nr,first,0,60,900\nr,second,36000,36060,900\n";
    let screen = brooks("replay log.csv").within(project(&[("log.csv", log)]).path()).run().done();

    let cells: Vec<usize> = lanes(&screen).iter().map(|(_, cells)| cells.matches('█').count()).collect();
    assert_eq!(cells, [25, 25], "{screen}");
    assert!(screen.contains("Not to scale"), "{screen}");
}

#[test]
fn many_requests_get_a_table_of_roles_instead_of_lanes() {
    let screen = done("replay traces/support.steps.jsonl.zst");

    assert!(lanes(&screen).is_empty() && screen.contains("\n  role "), "{screen}");
}

#[test]
fn recording_gets_no_note_on_the_prices_that_brooks_has_set() {
    let trace = std::fs::read_to_string(root().join("traces/preassigned.steps.jsonl")).unwrap();
    let priced = trace.replace(r#":"chat""#, r#":"chat","gen_ai.request.model":"claude-sonnet-5""#);
    let ran = brooks("run log.steps.jsonl").within(project(&[("log.steps.jsonl", &priced)]).path()).run();

    assert!(ran.stdout.contains("cost $") && !ran.stderr.contains("prices.cache"), "{ran:?}");
}

#[test]
fn team_with_a_lead_names_it_and_its_assumptions() {
    let screen = done("run --tasks 12 --latency 30s -n 4 -a hierarchical");
    for part in ["The lead is agent 1.", "Leads call a model", "run_by=harness\n", "messages cost no tokens"] {
        assert!(screen.contains(part), "{screen}");
    }
}

#[test]
fn used_up_retries_are_counted_instead_of_noted() {
    let ran = brooks("run --tasks 30 --latency 10s -n 8 --rate-limit 10").run().exits(0);
    assert!(flat(&ran.stdout).contains("put off until later") && ran.stderr.is_empty(), "{ran:?}");
}

#[test]
fn run_opens_with_calls_that_ran_out_of_retries() {
    let screen =
        crate::support::binary::done("run --tasks 40 --latency 5s -n 20 --rate-limit 10 --set diagnosis.runs=0");

    let (opening, _) = screen.split_once("\n\n").unwrap();
    assert!(opening.contains("The provider's limit refused") && opening.contains("ran out of retries"), "{screen}");
}
