//! A feature of a file that says nothing about the job must not change the answer.

use std::fmt::Write as _;

use brooks::internal::engine::{Keys, Purpose};
use serde_json::Value;

use crate::support::binary::{Ran, brooks};
use crate::support::files::project;
use crate::support::worlds::sample;

/// The features of a log that must not matter.
#[derive(Clone, Copy, Debug, Default)]
struct Features {
    has_equal_tokens: bool,
    /// The name and the prefix of a further column. Its value is the same in all rows if the prefix is empty.
    column: Option<(&'static str, &'static str)>,
}

/// Returns the log of a pool whose size and times depend on the seed.
fn pool_log(seed: u64, names_items: bool, features: Features) -> String {
    let mut draws = Keys::new(seed, 0).stream(Purpose::Workload, 0);
    let mut free_at = vec![0.0_f64; 2 + seed as usize % 5];

    let mut log = "start,duration_s,model,input_tokens,output_tokens".to_owned();
    log += if names_items { ",doc" } else { "" };
    log += &features.column.map_or_default(|(name, _)| format!(",{name}"));
    for call in 0..60 {
        let seconds = 1.0 + 2.0 * draws.uniform();
        let varied = [300.0 + 600.0 * draws.uniform(), 50.0 + 250.0 * draws.uniform()];
        let [input, output] = if features.has_equal_tokens { [500.0, 100.0] } else { varied };
        free_at.sort_by(f64::total_cmp);
        write!(log, "\n{:.3},{seconds:.3},gpt-4o-mini,{input:.0},{output:.0}", 1.8e9 + free_at[0]).unwrap();
        free_at[0] += seconds + 0.01;

        if names_items {
            write!(log, ",doc-{call}").unwrap();
        }
        match features.column {
            Some((_, "")) => log += ",same",
            Some((_, prefix)) => write!(log, ",{prefix}{:08x}", 7919 * (call + 1)).unwrap(),
            None => {}
        }
    }
    log + "\n"
}

fn run(command: &str, name: &str, text: &str, options: &str) -> Ran {
    let folder = project(&[(name, text)]);
    brooks(&format!("{command} {name} {options}")).within(&folder).run()
}

fn sweep(log: &str, options: &str) -> Value {
    let folder = project(&[("log.csv", log)]);
    brooks(&format!("sweep log.csv {options} -r 2 --set diagnosis.runs=0 --format json")).within(&folder).run().json()
}

/// Returns the advised size and the time at the largest size.
fn advice(log: &str, options: &str) -> (Value, Value) {
    let answer = sweep(log, options);
    (
        answer["chosen"][0]["agents"].clone(),
        answer["rows"].as_array().unwrap().last().unwrap()["makespan_s.mean"].clone(),
    )
}

#[test]
fn tokens_and_idle_columns_of_a_log_leave_the_advice() {
    let equal_tokens = Features { has_equal_tokens: true, column: None };
    let one_agent = Features { column: Some(("agent", "")), ..Features::default() };
    let provider_ids = Features { column: Some(("request_id", "req_")), ..Features::default() };

    for seed in 0..sample(2, 30) {
        // Without items, an id may be that of a user's request, and the answer offers both readings.
        for (names_items, variants) in
            [(false, &[equal_tokens, one_agent][..]), (true, &[equal_tokens, one_agent, provider_ids])]
        {
            let expected = advice(&pool_log(seed, names_items, Features::default()), "-n 1,2,4,6,60");
            for &features in variants {
                let found = advice(&pool_log(seed, names_items, features), "-n 1,2,4,6,60");
                assert_eq!(found, expected, "seed {seed}, items {names_items}, {features:?}");
            }
        }
    }
}

#[test]
fn short_overlaps_and_idle_time_leave_a_stated_pool_independent() {
    for overlapping in [0..0, 5..6, 40..42, 57..59] {
        let mut log = "start,duration_s,model,input_tokens,output_tokens\n".to_owned();
        let mut start = 1.8e9;
        for call in 0..60 {
            start += match call {
                _ if overlapping.contains(&call) => -1.5,
                12 | 24 | 36 | 48 => 600.0,
                _ => 0.02,
            };
            let seconds = 3.0 + f64::from(call * 7 % 20) / 10.0;
            writeln!(log, "{start:.3},{seconds},gpt-4o-mini,700,100").unwrap();
            start += seconds;
        }

        let (_, seconds) = advice(&log, "--columns as=pool -n 1,60");
        assert!(seconds.as_f64().unwrap() < 10.0, "{overlapping:?}: {seconds}");
    }
}

#[test]
fn workers_in_step_are_not_duplicates() {
    for workers in [2, 4] {
        let mut log = "start,duration_s,model,input_tokens,output_tokens\n".to_owned();
        for call in 0..24 {
            writeln!(log, "{:.3},2.137,gpt-4o-mini,500,100", 1.8e9 + 2.147 * f64::from(call / workers)).unwrap();
        }

        run("replay", "log.csv", &log, "").fails(0, "Read 24 rows as 24 calls");
    }
}

#[test]
fn fit_shows_no_rate_as_a_time() {
    for name in ["req_s", "throughput_req_s", "tokens_s"] {
        let screen = run("fit", "t.csv", &format!("workers,{name}\n1,10\n2,19\n4,34\n8,55\n"), "").done();

        assert!(screen.starts_with(&format!("Use 8 workers: {name} = 55.0,")), "{screen}");
    }
}

#[test]
fn fit_takes_no_time_for_a_rate() {
    for name in ["Tp_ms", "rp_ms", "op_ms", "par_ms"] {
        let screen = run("fit", "t.csv", &format!("workers,{name}\n1,80\n2,42\n4,24\n8,15\n"), "").done();

        assert!(screen.starts_with("Use 8 workers") && screen.contains("--kind time"), "{screen}");
    }
}

#[test]
fn fit_takes_the_time_that_falls_in_either_order_of_the_columns() {
    let falling_first = "1,100,1\n2,55,3\n4,30,2\n8,20,4\n";
    let falling_last = "1,1,100\n2,3,55\n4,2,30\n8,4,20\n";
    for header in ["workers,Time,ElapsedTime", "workers,ElapsedTime,Time"] {
        for rows in [falling_first, falling_last] {
            let screen = run("fit", "t.csv", &format!("{header}\n{rows}"), "").done();

            assert!(screen.starts_with("Use 8 workers"), "{header}\n{rows}{screen}");
        }
    }
}

#[test]
fn fit_says_why_it_cannot_read_minutes_and_seconds() {
    run("fit", "t.csv", "workers,time\n1,14:30\n2,8:10\n4,4:45\n", "").fails(2, "14:30 is ambiguous");
}

/// Returns a column of the list of a plan's tasks, joined by spaces.
fn task_column(name: &str, plan: &str, column: &str) -> String {
    let csv = run("plan", name, plan, "--tasks --format csv").done();
    let mut rows = csv.lines().map(|line| line.split(',').collect::<Vec<_>>());
    let index = rows.next().unwrap().iter().position(|title| *title == column).unwrap();
    rows.map(|cells| cells[index]).collect::<Vec<_>>().join(" ")
}

#[test]
fn name_of_the_title_column_leaves_the_estimates() {
    let times = ["title", "subject", "summary"].map(|title| {
        task_column("plan.csv", &format!("id,{title},blocked_by,estimate\nA,Schema,,20 min\nB,API,A,40 min\n"), "time")
    });

    assert!(times[0].len() > 1 && times.iter().all(|time| *time == times[0]), "{times:?}");
}

#[test]
fn status_of_a_task_is_read_in_other_words() {
    for (status, is_finished) in [
        ("**Task status:** Completed.", true),
        ("Implementation status: done", true),
        ("Status - Done", true),
        ("#### Status: Completed", true),
        ("#### Status\n\nDone", true),
        ("#### Status\n\nNot started", false),
        ("Review status: done", false),
        ("Current state: implemented in Python", false),
    ] {
        let plan = format!("# Shop\n\n### Task 1: Schema\n\n{status}\n\n### Task 2: API\n\n### Task 3: UI\n");

        let open_tasks = task_column("plan.md", &plan, "status").matches("open").count();
        assert_eq!(open_tasks, 3 - usize::from(is_finished), "{status}");
    }
}

#[test]
fn bold_note_does_not_cut_a_numbered_list() {
    for (line, next, expected) in [
        ("**Notes**", 4, "Schema API UI Tests"),
        ("**Note: this is out of scope for mobile**", 4, "Schema API UI Tests"),
        ("**Notes**", 1, "Schema API UI"),
        ("**Out of scope:**", 4, "Schema API UI"),
    ] {
        let plan = format!("# Plan\n\n## Steps\n\n1. Schema\n2. API\n3. UI\n\n{line}\n\n{next}. Tests\n");

        assert_eq!(task_column("plan.md", &plan, "title"), expected, "{line}");
    }
}
