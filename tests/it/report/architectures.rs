//! The screen that compares three or more architectures.

use crate::support::binary::{brooks, done};

/// Four agents need two waves. A lead's calls take as long as a task.
const JOB: &str = "sweep --tasks 8 --latency 10s -n 1,2,4 -r 2";

fn flat(flags: &str) -> String {
    done(&format!("{JOB} {flags}")).split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn each_architecture_has_one_row_at_the_advised_size_and_one_of_speedups() {
    let text = flat("-a all");

    for part in [
        "with 4 agents time calls extra delay self_claim 20.0 s * 8 preassigned 20.0 s 8",
        "the lead",
        "speedup by agents 2 4 self_claim 2.0 4.0 preassigned 2.0 4.0",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
    assert!(!text.contains("At their best sizes"), "{text}");
}

#[test]
fn defaults_that_decide_the_order_are_quoted_with_their_times() {
    let text = flat("-a all");

    // With late claims, all four agents do the same task, so another architecture is better.
    let claims = "use about 4 agents with preassigned: 20.0 s (--set architecture.self_claim.claims=at_commit)";
    assert!(text.contains(claims), "{text}");
    assert!(text.contains("4 agents with lead_dynamic take about 45 % less time. --set latency.idle=2s"), "{text}");
    assert!(!flat("").contains("self_claim.claims"));
}

#[test]
fn all_points_are_shown_in_detail_and_beside_another_axis() {
    for flags in ["-a all -v", "-a all --error-rate 0,0.1", "-a self_claim,preassigned"] {
        assert!(!flat(flags).contains("speedup by agents 2"), "{flags}");
    }
}

#[test]
fn architecture_that_a_finding_calls_slower_is_not_called_a_tie() {
    let mut disputed_ties = 0;
    for seed in 1..=12 {
        let job = "--tasks 24 --error-rate 0.15 -a preassigned,work_stealing -n 6 -r 12 --set diagnosis.runs=0";
        let answer = brooks(&format!("sweep {job} --seed {seed} --format json")).run().json()["answer"].take();

        let is_slower = answer["findings"].as_array().unwrap().iter().any(|finding| finding["kind"] == "choice_slower");
        let headline = answer["headline"][0].as_str().unwrap();
        assert!(!(is_slower && headline.contains("ties with")), "{headline}");
        disputed_ties += usize::from(is_slower && answer["advised"][0]["tied_rows"][0].is_number());
    }
    assert!(disputed_ties > 0, "no seed has a tie that a finding disputes");
}
