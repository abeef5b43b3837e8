//! The client that obeys `Retry-After`, against times that follow from the token bucket.

use brooks::internal::record::{IncidentKind, Metrics};
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::no_files;

use crate::support::invariants::run;

/// Runs one agent on `tasks` calls of 1 s and 1,000 output tokens, under the provider that `settings` describe.
fn one_agent(tasks: u32, settings: &str) -> Metrics {
    let text = format!(
        "workload: {{ chain: {{ tasks: {tasks}, size: 1000 tokens }} }}
team: {{ agents: 1, profile: {{ latency: 1s }} }}
{settings}"
    );
    let file = ScenarioFile::parse("f.yaml", text.as_bytes(), &no_files()).unwrap();
    run(&file.scenario().unwrap()).1
}

/// Returns the time in milliseconds, the refusals, and the calls that used up their retries.
fn outcome(metrics: &Metrics) -> (u64, u32, u32) {
    let count = |kind| metrics.incidents.of(kind);
    (metrics.makespan.as_us() / 1_000, count(IncidentKind::CallRefused), count(IncidentKind::RetriesExhausted))
}

#[test]
fn pause_is_rounded_up_to_a_whole_second() {
    // The bucket has room again after 60 / 7 = 8.57 s. The second call is refused at 1 s, and sent again at 9 s.
    let metrics = one_agent(2, "rate_limits: [{ requests_per_minute: 7, burst: 1 }]");
    assert_eq!(outcome(&metrics), (10_000, 1, 0));
}

#[test]
fn pause_lasts_until_all_limits_admit_the_call() {
    // The limit on requests has room after 10 s, and that on tokens after 60 s.
    let metrics = one_agent(2, "rate_limits: [{ requests_per_minute: 6, burst: 1, output_tokens_per_minute: 1000 }]");
    assert_eq!(outcome(&metrics), (61_000, 1, 0));
}

#[test]
fn client_backs_off_if_the_pause_would_exceed_two_minutes() {
    let window = |length: &str| format!("rate_limits: [{{ requests: 1, every: {length}, when_limited: error }}]");
    assert_eq!(outcome(&one_agent(2, &window("121s"))), (122_000, 1, 0));

    let (_, refusals, _) = outcome(&one_agent(2, &window("122s")));
    assert!(refusals > 1, "{refusals}");
}

#[test]
fn stated_pauses_replace_retry_after_unless_it_is_stated_too() {
    let with_retry =
        |retry: &str| outcome(&one_agent(2, &format!("rate_limits: [{{ requests_per_minute: 1 }}]\nretry: {retry}")));
    for retry in ["{ attempts: 2 }", "{ backoff: 2s, retry_after: true }"] {
        assert_eq!(with_retry(retry), (61_000, 1, 0), "{retry}");
    }

    // The calls are refused at 1, 3, 5, .. 59 s, and every third refusal uses up the attempts.
    assert_eq!(with_retry("{ backoff: 2s, jitter: none }"), (62_000, 30, 10));
    for retry in ["{ jitter: full }", "{ backoff: 'exponential(1s, 60s)' }"] {
        assert_eq!(with_retry(retry), with_retry("{ retry_after: false }"), "{retry}");
    }
}

#[test]
fn calls_wait_for_a_window_beside_a_limit_that_refuses() {
    // The second call is refused once and sent at 10 s. The third waits for the next hour.
    let metrics = one_agent(3, "rate_limits: [{ requests_per_minute: 6, burst: 1, requests_per_hour: 2 }]");
    assert_eq!(outcome(&metrics), (3_601_000, 1, 0));
}
