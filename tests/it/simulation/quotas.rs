//! The scenario key `quotas` against closed forms, and the size of a window from Codex logs.

use brooks::internal::record::{Ending, Entry, IncidentKind, METRICS, Metrics, WaitCause};
use brooks::internal::simulation::simulate;
use brooks::{LoggedRun, Time};
use serde_json::json;

use crate::support::binary::brooks;
use crate::support::files::project;
use crate::support::scenarios::scenario;

/// Ten calls of one minute and $3 each.
const CALLS: &str = "workload: {amdahl: {tasks: 10, parallel_fraction: 1}, size: 1000}\nprices: {output: 3000}\n\
    team: {profile: {latency: 1m, tokens: {overhead: 0, per_message: 0}}}\n";
/// One task of 100 calls. Each takes a minute, and reads a context of 100,000 tokens for $0.10, or writes it for $1.
const LOOP: &str = "workload: {tasks: [{id: a, time: 100m, calls: 100}], uncertainty: {job: 0, task: 0}}\n\
    team: {profile: {tool_loop: {context: 100k, growth: 0, first_cached: 1, cache_lifetime: 1h}}}\n\
    prices: {input: 10, cache_write: 10, cached_input: 1, output: 0}\n";

pub(crate) fn metric(run: &Metrics, name: &str) -> f64 {
    (METRICS.iter().find(|metric| metric.name == name).expect("a metric").of)(run)
}

/// Returns the minutes of a run, those without quota, and its cost in cents.
fn figures(text: &str, quotas: &str) -> [i64; 3] {
    let run = simulate(&scenario(&format!("{text}quotas: {quotas}")), 0);
    assert_eq!(run.ending, Ending::Completed);
    [run.makespan.as_secs() / 60.0, metric(&run, "quota_wait_s") / 60.0, run.cost * 100.0].map(|it| it.round() as i64)
}

#[test]
fn calls_wait_until_exhausted_quota_resets() {
    assert_eq!(figures(CALLS, "[]"), [10, 0, 3000]);
    // The call that empties a window still passes: 4, 4 and 2 calls.
    assert_eq!(figures(CALLS, "[{every: 5h, cost: 10}]"), [602, 592, 3000]);
    assert_eq!(figures(CALLS, "[{every: 5h, cost: 9}]"), [901, 891, 3000]);
    // 2 calls before the first reset, then 4 and 4.
    assert_eq!(figures(CALLS, "[{every: 5h, cost: 10, used: 50%, resets: 1h}]"), [364, 354, 3000]);
    assert_eq!(figures(CALLS, "[{every: 5h, cost: 100, used: 1, resets: 1h}]"), [70, 60, 3000]);
    // The week is over after 4 and 3 calls.
    assert_eq!(figures(CALLS, "[{every: 5h, cost: 10}, {every: 7d, cost: 20}]")[0], 7 * 1440 + 3);
    // Each window expires before it is empty.
    assert_eq!(figures(CALLS, "[{every: 3m, cost: 9}]"), [10, 0, 3000]);
}

#[test]
fn assigning_an_architecture_keeps_the_quota() {
    let mut limited = scenario(&format!("{CALLS}quotas: [{{every: 5h, cost: 10}}]"));
    limited.architecture = scenario(&format!("{CALLS}architecture: preassigned")).architecture;
    assert_eq!(simulate(&limited, 0).quota_wait_s, 592 * 60);
}

#[test]
fn log_has_a_quota_stall_and_a_quota_wait_for_each_empty_window() {
    let limited = scenario(&format!("{CALLS}quotas: [{{every: 5h, cost: 10}}]"));
    let mut incidents = Vec::new();
    let mut waits = Vec::new();
    for entry in LoggedRun::simulate(&limited, 0).log.entries {
        match entry {
            Entry::Incident(incident) => incidents.push((incident.kind, incident.number)),
            Entry::Wait(wait) if wait.cause.is_backoff() => waits.push(wait.cause),
            _ => {}
        }
    }

    assert_eq!(incidents, [(IncidentKind::QuotaStall, 296 * 60); 2]);
    assert_eq!(waits, [WaitCause::Quota; 2]);
    let run = simulate(&limited, 0);
    assert_eq!(run.incidents.of(IncidentKind::Outage), 0);
    assert_eq!(run.budget.waiting_by_cause.backoff, Time::from_secs(592.0 * 60.0));
}

#[test]
fn team_shares_one_quota_window() {
    let team = CALLS.replace("team: {", "architecture: preassigned\nteam: {agents: 2, ");
    assert_eq!(figures(&team, "[{every: 5h, cost: 10}]"), [601, 596, 3000]);
}

#[test]
fn tool_loop_rebuilds_its_expired_cache_after_waiting_for_the_quota() {
    assert_eq!(figures(LOOP, "[{every: 5h, cost: 11}]"), [100, 0, 1000]);
    // 40 calls, then twice a refill for $1 and up to 30 more: 31 and 29 calls.
    assert_eq!(figures(LOOP, "[{every: 5h, cost: 4}]"), [629, 529, 1180]);
    // The cache outlives a stall of 20 minutes: 40, 40 and 20 calls.
    assert_eq!(figures(LOOP, "[{every: 1h, cost: 4}]"), [140, 40, 1000]);
}

#[test]
fn time_and_cost_under_a_quota_agree_whether_calls_are_simulated_singly_or_together() {
    let team = "workload: {amdahl: {tasks: 24, parallel_fraction: 1}, time: 15m}\narchitecture: worktrees\n\
        team: {agents: 4, profile: coding-agent}\nprices: {model: sonnet}\nquotas: [{every: 5h, cost: 12}]\n";
    let totals = |text: &str| {
        let scenario = scenario(text);
        let runs = (0..10).map(|replication| simulate(&scenario, replication));
        runs.fold([0.0; 2], |[time, cost], run| [time + run.makespan.as_secs(), cost + run.cost])
    };
    let one_by_one = totals(&format!("{team}rate_limits: [{{requests_per_minute: 1000000}}]"));
    for (ahead, exact) in totals(team).into_iter().zip(one_by_one) {
        assert!((ahead / exact - 1.0).abs() < 0.01, "{ahead} is not {exact}");
    }
}

#[test]
fn commands_validate_quotas_and_report_quota_waits() {
    let folder = project(&[("s.yaml", &format!("{CALLS}quotas: [{{every: 5h, cost: 10usd}}]"))]);
    let run = |line: &str| brooks(line).within(&folder).run();
    let text = run("run s.yaml --narrate").done();
    assert!(text.contains("9h 52m without quota") && text.contains("it resets in 4h 56m"), "{text}");
    assert!(text.contains("for the quota to reset") && !text.contains("for a rate limit"), "{text}");
    assert!(text.contains("quotas[0].cost=20': 50 % less time"), "{text}");
    let sweep = run("sweep s.yaml --axis quotas[0].cost=10,40 -r 2 --format json").json();
    assert_eq!([0, 1].map(|row| sweep["rows"][row]["quota_wait_s.mean"].as_f64()), [Some(35_520.0), Some(0.0)]);
    run("run s.yaml --set prices.output=0").fails(2, "a quota needs prices");
    run("run s.yaml --set quotas[0].resets=6h").fails(2, "longer than the window");
    run("run s.yaml --set quotas[0].every=0s").fails(2, "the window has no length");
}

/// Returns a Codex log with a call each minute that costs $0.50, and after which the five-hour window is so full.
fn codex_log(percents: &[u32]) -> String {
    let line = |minute: usize, second: u32, kind: &str, payload| {
        let timestamp = format!("2026-11-01T10:{minute:02}:{second:02}Z");
        format!("{}\n", json!({ "timestamp": timestamp, "type": kind, "payload": payload }))
    };
    let mut log = line(0, 0, "session_meta", json!({ "id": "a" }));
    log += &line(0, 0, "turn_context", json!({ "model": "m" }));
    for (minute, percent) in percents.iter().enumerate() {
        let usage = |calls: usize| json!({ "input_tokens": 10_000 * calls, "output_tokens": 500 * calls });
        let limits = json!({
            "primary": { "used_percent": percent, "window_minutes": 300, "resets_at": 1_900_000_000 },
            "secondary": { "used_percent": 40, "window_minutes": 10_080, "resets_at": 1_900_000_000 },
        });
        let info = json!({ "last_token_usage": usage(1), "total_token_usage": usage(minute + 1) });
        log += &line(minute, 1, "response_item", json!({ "type": "message", "role": "user" }));
        log += &line(minute, 9, "event_msg", json!({ "type": "token_count", "info": info, "rate_limits": limits }));
    }
    log
}

fn quota_notes(log: &str) -> String {
    let prices = "models: {m: {input: 0, output: 1000}}";
    let folder = project(&[("log.jsonl", log), ("m.yaml", prices), ("p.csv", "id\na\n")]);
    brooks("forecast p.csv --sessions log.jsonl --prices m.yaml -r 10 --max-agents 1").within(&folder).run().stderr
}

#[test]
fn estimates_quota_size_from_codex_logs() {
    // Each call takes two points, and the window is reset once.
    let notes = quota_notes(&codex_log(&[90, 92, 94, 96, 1, 3, 5, 7]));
    assert!(notes.contains("$3.00 used 12 %") && notes.contains("--quota 5h=25usd; it was last 7 % used"), "{notes}");
    assert!(notes.contains("7d window: too little to estimate"), "{notes}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_estimates_a_quota_only_from_consistent_usage_readings() {
    let sized = "--quota 5h=25usd";
    let refused = "no estimate of the subscription's 5h window";
    let other_limit = r#""rate_limits":{"limit_id":"other","#;
    for (log, expected) in [
        // A stale reading, and a jump from use elsewhere.
        (codex_log(&[10, 12, 14, 11, 18, 20]), sized),
        (codex_log(&[10, 12, 14, 60, 62, 64]), sized),
        // Two accounts that take turns, and two of different sizes.
        (codex_log(&[10, 60, 12, 62, 14, 64, 16, 66]), refused),
        (codex_log(&[50, 51, 52, 53, 54, 55, 10, 15, 20, 25]), refused),
        // Calls that report another limit, before the readings begin.
        (codex_log(&[0, 0, 14, 16, 18, 20]).replacen(r#""rate_limits":{"#, other_limit, 2), sized),
    ] {
        let notes = quota_notes(&log);
        assert!(notes.contains(expected), "{notes}");
    }
}
