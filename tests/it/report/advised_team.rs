//! Apart from the lines on the laws, the screen speaks of the advised team.

use crate::support::binary::done;
use crate::support::text::flat;

const WAITING: &str = "--set rate_limits.when_limited=wait";

fn screen(command: &str) -> String {
    flat(&done(command))
}

#[test]
fn bottleneck_says_what_stops_the_gain_beyond_the_advised_team() {
    // Five agents make the 30 calls a minute that the limit allows.
    let text = screen(&format!("sweep --tasks 400 --latency 10s --rate-limit 30 {WAITING}"));

    assert!(text.starts_with("Use 5 agents"), "{text}");
    assert!(text.contains("Bottleneck More than 5 agents gain little, because of the rate limit."), "{text}");
    assert!(!text.contains("64 agents would"), "{text}");
}

#[test]
fn fall_of_a_curve_is_explained_once() {
    let in_finding = screen("sweep lessons/peak -n 1,4,16");
    assert!(in_finding.contains("Bottleneck 4 agents would take"), "{in_finding}");
    assert_eq!(in_finding.matches("use up the rate limit").count(), 1, "{in_finding}");

    // The sizes are stated, so the line claims nothing about those in between.
    let in_bottleneck = screen("sweep gunther");
    assert!(in_bottleneck.contains("At these sizes, more than 12 agents gain little, because"), "{in_bottleneck}");
    assert!(!in_bottleneck.contains("More agents are slower"), "{in_bottleneck}");
}

#[test]
fn limit_on_requests_that_sets_the_time_gives_its_pace() {
    let job = "--tasks 60 --latency 3s";
    let text = screen(&format!("optimal {job} --rate-limit 10 {WAITING}"));
    assert!(text.contains("allows a call every 6 s. The time assumes that the first 10 need not wait."), "{text}");
    let text = screen(&format!("sweep {job} --rate-limit 10 {WAITING} --set rate_limits.burst=1"));
    assert!(text.contains("Your limit allows a call every 6 s."), "{text}");

    // The first limit is never reached, and under the second the tokens run out first.
    for limit in ["500", "requests=10,tokens=300"] {
        let text = screen(&format!("sweep {job} --rate-limit {limit} {WAITING}"));
        assert!(!text.contains("Your limit allows"), "{text}");
    }
}
