//! The further runs that explain a sweep: how they are divided among threads, and what they are spent on.

use crate::support::binary::sweep_json;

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
