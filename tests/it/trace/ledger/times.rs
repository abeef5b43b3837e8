//! Times are read no finer than they were written.

use serde_json::Value;

use super::{SLOTS, alarms, answer, calls, csv, mean_time};
use crate::support::json::{column, doubt, text_of};

const SIZES: [usize; 3] = [1, SLOTS, 8];

/// Sweeps a log, and asserts that it has the true concurrency, and the true times within a share of `tolerance`.
#[track_caller]
fn checked_sweep(log: &str, tolerance: f64) -> Value {
    let sweep = answer("sweep -n 1,3,8", log);
    assert_eq!(sweep["recorded"]["agents"], SLOTS);
    for (slots, seconds) in SIZES.into_iter().zip(column(&sweep, "makespan_s.mean")) {
        let truth = mean_time(slots);
        assert!((seconds / truth - 1.0).abs() <= tolerance, "{slots} slots: {seconds} s for {truth} s");
    }
    sweep
}

#[test]
fn exact_times_are_left_alone() {
    let sweep = checked_sweep(&csv(&calls()), 0.02);
    assert_eq!(sweep["ledger"]["stamps"]["moved_calls"], 0);
    assert!(sweep["rows"][0]["makespan_s.range_low"].is_null());
}

#[test]
fn whole_seconds_give_the_true_curve_with_a_range() {
    let mut calls = calls();
    for call in &mut calls {
        call.start = call.start.floor();
    }
    let sweep = checked_sweep(&csv(&calls), 0.03);
    assert_eq!(sweep["ledger"]["stamps"]["resolution_s"], 1.0);
    assert!(text_of(doubt(&sweep, "coarse_stamps")).contains("whole seconds"));

    let low = column(&sweep, "makespan_s.range_low")[0];
    let high = column(&sweep, "makespan_s.range_high")[0];
    assert!((low..=high).contains(&mean_time(1)) && high < 1.1 * low, "{low} to {high}");
}

#[test]
fn logging_delays_add_no_slot() {
    let mut calls = calls();
    for (number, call) in (0_u32..).zip(&mut calls) {
        call.start += f64::from(number * 7 % 26) / 1000.0;
    }
    let sweep = checked_sweep(&csv(&calls), 0.03);
    assert!(alarms(&sweep).is_empty());
}

#[test]
fn whole_seconds_that_form_a_chain_only_as_ends_are_ends() {
    let log = "timestamp,model,elapsed_seconds\n1772000053,m,3.74\n1772000054,m,1.118\n1772000055,m,0.817\n";
    assert_eq!(answer("sweep", log)["recorded"]["agents"], 1);
}
