//! The further runs that explain a sweep: how they are divided among threads, and what they are spent on.

use crate::support::binary::{brooks, sweep_json};
use crate::support::json::{assert_near, column, number};

const JOB: &str = "
workload: { amdahl: { tasks: 100, parallel_fraction: 0.9 } }
team: { profile: { base: plain, latency: 30s, error_rate: 0.1, conflict_probability: 0.03 } }
architecture: self_claim
";

#[test]
fn slow_threads_that_share_a_point_change_no_result() {
    for sizes in ["", "--set workload.size=uniform(500..1500)"] {
        let [one, three] = [1, 3].map(|threads| sweep_json(JOB, &format!("-n 1,8,32 -r 40 -t {threads} {sizes}")));
        for key in ["rows", "causes", "laws", "speedup_stacks", "answer"] {
            assert!(!one[key].is_null(), "{key}");
            assert_eq!(one[key], three[key], "{key}");
        }
    }
}

#[test]
fn slow_quoted_causes_get_the_runs_of_the_row_before_omitted_ones() {
    // Dependencies and too few tasks rank above both of the causes that the screen quotes.
    let sweep = sweep_json(JOB, "-n 1,8,512 -r 60");
    let causes = sweep["laws"][0]["causes"].as_array().unwrap();
    assert!(causes.iter().any(|cause| cause["cause"] == "too_few_tasks"), "{causes:?}");

    for (key, flag) in [("errors", "--error-rate"), ("conflicts", "--conflict-probability")] {
        let without = sweep_json(JOB, &format!("-n 512 -r 60 {flag} 0 --set diagnosis.runs=0"));
        let saving = 1.0 - column(&without, "makespan_s.mean")[0] / column(&sweep, "makespan_s.mean")[2];
        let cause = causes.iter().find(|cause| cause["cause"] == key).expect(key);
        assert_near(&cause["time_saved"], saving, 1e-3);
    }
}

#[test]
fn slow_stack_measures_both_sides_of_the_size_at_which_a_limit_binds() {
    // 16 agents make 38 calls a minute, and 32 agents would make 77.
    let job = "--tasks 300 --latency 25s --error-rate 0.05 --conflict-probability 0.02 --rate-limit 50";
    let sweep = brooks(&format!("sweep {job} -r 5 --format json")).run().json();
    let sizes = sweep["speedup_stacks"][0]["sizes"].as_array().unwrap();
    assert!(sizes.len() < 7, "the budget should leave some sizes out");

    let [free, bound] = [16, 32].map(|agents| sizes.iter().find(|size| size["agents"] == agents).expect("a stack"));
    assert!(free["lost"]["rate_limit"].is_null(), "{free}");
    assert!(number(&bound["lost"]["rate_limit"]) > 2.0, "{bound}");
}
