//! Without roles or parents, a full pool looks like chains, and gets a range over both.

use super::{Call, WORKERS, alarms, answer, calls, csv, generations, mean_time, run};
use crate::support::json::{assert_near, column, doubt, number, text_of};

fn without_roles(calls: &[Call]) -> String {
    csv(calls).replacen(",agent,", ",remark,", 1)
}

#[test]
fn a_pool_without_roles_gets_a_range_that_holds_the_truth() {
    for log in [without_roles(&calls()), generations(&calls())] {
        let sweep = answer("sweep -n 3,8", &log);
        assert!(text_of(doubt(&sweep, "unknown_order")).contains("pool"));
        assert_eq!(sweep["rows"][0]["order_unknown"], false);

        let low = number(&sweep["rows"][1]["makespan_s.range_low"]);
        let high = number(&sweep["rows"][1]["makespan_s.range_high"]);
        let truth = mean_time(8);
        assert!((0.95 * truth..=1.001 * truth).contains(&low) && high > truth, "{low} to {high} for {truth}");
    }
}

#[test]
fn a_possible_pool_is_doubted_at_any_sizes() {
    let log = without_roles(&calls());
    assert_eq!(alarms(&answer("sweep -n 3", &log)), ["unknown_order"]);
    assert!(column(&answer("sweep", &log), "agents").contains(&f64::from(WORKERS)));

    let screen = run("sweep -n 3,8", &log).done();
    assert!(screen.contains("If the calls form chains") && !screen.contains("max_rounds"), "{screen}");
}

#[test]
fn threads_without_items_get_both_answers() {
    for name in ["thread", "worker", "agent"] {
        let mut rows = vec![format!("{name},start,end,input_tokens,output_tokens")];
        for (thread, call) in (0..4).flat_map(|thread| (0..10).map(move |call| (thread, call))) {
            let start = 2.01 * f64::from(call) + 0.1 * f64::from(thread);
            rows.push(format!("t{thread},{start:.2},{:.2},500,{}", start + 2.0, 100 + (7 * call + thread) % 9));
        }
        let log = rows.join("\n");

        assert!(answer("sweep", &log)["chosen"].as_array().unwrap().is_empty(), "{name}");
        let screen = run("sweep", &log).done().replace('\n', " ");
        for words in ["40 workers take 2.0 s", "--columns as=pool", "it stays at 20.4 s", "brooks rehearse"] {
            assert!(screen.contains(words), "{screen}");
        }
        assert_near(&answer("sweep -n 40 --columns as=pool", &log)["rows"][0]["makespan_s.mean"], 2.0, 0.02);
        assert_near(&answer("sweep -n 40 --columns as=requests", &log)["rows"][0]["makespan_s.mean"], 20.4, 0.02);
    }
}

#[test]
fn choosing_a_reading_settles_a_possible_pool() {
    let sweep = answer("sweep -n 8 --set workload.reading=independent", &without_roles(&calls()));
    assert_eq!(alarms(&sweep), [] as [&str; 0]);
    assert_near(&sweep["rows"][0]["makespan_s.mean"], mean_time(8), 0.05);
}

#[test]
fn chains_whose_prompts_grow_are_not_doubted() {
    let mut calls = calls();
    for (index, call) in (0..).zip(&mut calls) {
        call.input = 1000 + 400 * (index % (WORKERS + 2));
    }
    assert_eq!(alarms(&answer("sweep -n 3,8", &without_roles(&calls))), [] as [&str; 0]);
}

#[test]
fn a_fan_out_without_a_queue_is_not_doubted() {
    let mut calls = calls();
    calls.retain(|call| call.role == "planner" || ["-1", "-2", "-3"].iter().any(|end| call.id.ends_with(end)));
    assert_eq!(alarms(&answer("sweep -n 3,8", &without_roles(&calls))), [] as [&str; 0]);
}
