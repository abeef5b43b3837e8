//! Times are read no finer than they were written.

use std::fmt::Write as _;

use serde_json::Value;

use super::{SLOTS, alarms, answer, calls, csv, generations, mean_time, run};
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
    assert_eq!(alarms(&sweep), [] as [&str; 0]);
}

#[test]
fn whole_seconds_that_are_ends_form_a_chain() {
    let log = "timestamp,model,elapsed_seconds\n1772000053,m,3.74\n1772000054,m,1.118\n1772000055,m,0.817\n";
    run("sweep", log).fails(2, "5.7 s or 3.7 s");
    assert_eq!(answer("sweep --columns end=timestamp", log)["recorded"]["agents"], 1);
}

/// Returns a log whose only stamp is named `timestamp`. `stamp` gets the number of a call and its true end.
fn stamped_at_ends(stamp: impl Fn(u32, f64) -> f64) -> String {
    let mut calls = calls();
    for (number, call) in (0..).zip(&mut calls) {
        call.start = stamp(number, call.start + call.seconds.expect("a duration"));
    }
    csv(&calls).replacen(",start,", ",timestamp,", 1)
}

#[track_caller]
fn assert_ranges_hold_truth(sweep: &Value) {
    let ranges = column(sweep, "makespan_s.range_low").into_iter().zip(column(sweep, "makespan_s.range_high"));
    for (slots, (low, high)) in SIZES.into_iter().zip(ranges) {
        assert!((low..=high).contains(&mean_time(slots)), "{slots} slots: {low} to {high}");
    }
}

#[test]
fn whole_second_ends_of_a_fan_out_are_ends() {
    let mut log = "run_id,agent,timestamp,model,latency_ms\n".to_owned();
    for request in 0..6 {
        let calls =
            [("plan", 0.0, 2.4), ("work", 2.4, 3.3), ("work", 2.4, 4.2), ("work", 2.4, 5.1), ("write", 7.5, 2.6)];
        for (role, start, seconds) in calls {
            let end = f64::floor(1_772_000_000.0 + 100.17 * f64::from(request) + start + seconds);
            writeln!(log, "r{request},{role},{end},gpt-4.1,{:.0}", seconds * 1000.0).expect("text");
        }
    }
    let sweep = answer("sweep -n 1,3", &log);
    for (seconds, truth) in column(&sweep, "makespan_s.mean").into_iter().zip([17.6, 10.1]) {
        assert!((seconds - truth).abs() < 0.2, "{seconds} s for {truth} s");
    }
    assert_eq!(alarms(&sweep), ["coarse_stamps"]);
}

#[test]
fn long_logging_delays_give_the_true_curve_with_a_range() {
    let log = stamped_at_ends(|number, end| end + 0.02 + f64::from(number * number * 37 % 381) / 1000.0);
    let sweep = checked_sweep(&log, 0.03);
    assert_eq!(alarms(&sweep), ["late-stamps", "uncertain_stamps"]);
    assert_ranges_hold_truth(&sweep);
}

#[test]
fn exact_ends_are_left_alone() {
    let sweep = checked_sweep(&stamped_at_ends(|_, end| end), 0.02);
    assert_eq!(sweep["ledger"]["stamps"]["moved_calls"], 0);
    assert_eq!(alarms(&sweep), [] as [&str; 0]);
}

#[test]
fn a_stamp_that_fits_as_start_and_as_end_gets_a_range_over_both() {
    let log = "run_id,timestamp,model,latency_ms\nr,1772000000.137,m,2013\nr,1772000020.291,m,3647\n";
    let sweep = answer("sweep -n 1", log);
    assert!(alarms(&sweep).contains(&"uncertain_stamps"));

    let range = column(&sweep, "makespan_s.range_low")[0]..=column(&sweep, "makespan_s.range_high")[0];
    assert!(range.contains(&22.2) && range.contains(&23.7), "{range:?}");
    assert!(!alarms(&answer("sweep -n 1 --columns start=timestamp", log)).contains(&"uncertain_stamps"));
}

#[test]
fn the_stamp_of_the_request_in_every_row_gets_a_warning() {
    let mut calls = calls();
    for call in &mut calls {
        call.start = 1_772_000_000.0 + 100.137 * f64::from(call.request);
    }
    let log = csv(&calls).replacen(",start,", ",timestamp,", 1);
    assert_eq!(alarms(&answer("replay", &log)), ["shared-stamps"]);
    assert_eq!(alarms(&answer("replay --columns start=", &log)), ["order-assumed"]);
}

#[test]
fn durations_in_mixed_units_get_a_warning() {
    let mut calls = calls();
    for call in calls.iter_mut().filter(|call| call.request == 0) {
        call.seconds = call.seconds.map(|seconds| seconds / 1000.0);
    }
    assert_eq!(alarms(&answer("replay", &csv(&calls))), ["fast-replies"]);
}

#[test]
fn durations_that_change_to_milliseconds_get_a_warning() {
    let mut calls = calls();
    for call in calls.iter_mut().filter(|call| call.request > 8) {
        call.seconds = call.seconds.map(|seconds| seconds * 1000.0);
    }
    assert_eq!(alarms(&answer("replay", &csv(&calls))), ["slow-replies"]);
}

#[test]
fn a_clock_that_goes_back_an_hour_is_repaired_with_a_warning() {
    let mut calls = calls();
    for call in &mut calls[50..] {
        call.start -= 3600.0;
    }
    assert_eq!(alarms(&checked_sweep(&csv(&calls), 0.02)), ["clock-change"]);

    calls.reverse();
    assert_eq!(alarms(&checked_sweep(&csv(&calls), 0.02)), ["clock-change"]);
}

#[test]
fn spans_without_an_end_are_timed_by_their_tokens() {
    let mut calls = calls();
    for call in calls.iter_mut().filter(|call| call.role != "worker" && call.request % 3 == 0) {
        call.seconds = None;
    }
    let sweep = answer("sweep -n 3", &generations(&calls));
    assert!(alarms(&sweep).contains(&"untimed-calls"));
    assert_eq!(sweep["ledger"]["billed"]["untimed_calls"], 8);
    assert_eq!(sweep["recorded"]["agents"], SLOTS);
    assert!((column(&sweep, "makespan_s.mean")[0] / mean_time(SLOTS) - 1.0).abs() < 0.01);
}
