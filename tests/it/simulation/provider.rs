//! The provider of the models against closed forms: rate limits, quotas, failures, outages, retries and their storms.

use std::collections::BTreeMap;
use std::sync::Arc;

use brooks::internal::engine::{Dist, Time};
use brooks::internal::record::{Ending, Entry, Incident, IncidentKind, Log, Metrics};
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::no_files;
use brooks::internal::simulation::{Pacing, Scenario};
use brooks::internal::team::{
    Allowed, ApiErrors, Backoff, CountedUse, Jitter, LimitScope, Outage, Profile, Provider, RateLimit, Renewal,
    RetryPolicy, WhenLimited,
};
use brooks::internal::workload::{TaskGraph, TaskId, TaskSpec};

use crate::support::invariants::run;
use crate::support::worlds::{self, ASYNC, ROUNDS, Variant};

fn seconds(seconds: u64) -> Time {
    Time::from_us(seconds * 1_000_000)
}

/// Free tasks of 100 tokens; each takes so many seconds, and whoever is free takes the next one.
fn world(tasks: u64, agents: usize, latency: f64, provider: Provider) -> Scenario {
    let specs: Vec<TaskSpec> = (0..tasks).map(|task| TaskSpec::new(format!("task {task}"), 100.0)).collect();
    let profile = Profile::with_latency("steady", Dist::Constant(latency));
    let mut world = worlds::scenario(&specs, agents, &profile, &Variant::called("self_claim at_decision"), ASYNC);
    world.mechanisms.provider = provider;
    world
}

fn limited(counts: CountedUse, amount: u64, renewal: Renewal, when_limited: WhenLimited) -> Provider {
    let allows = vec![Allowed { counts, amount, renewal }];
    let limit = RateLimit { model: None, allows, scope: LimitScope::Team, when_limited };
    Provider { limits: vec![limit], ..Provider::default() }
}

/// Retries after a constant pause without jitter.
fn steady(attempts: u32, pause: u64) -> RetryPolicy {
    let backoff = Backoff { first: seconds(pause), longest: seconds(pause) };
    RetryPolicy { attempts, backoff, jitter: Jitter::None, budget: 1.0 }
}

fn incidents(log: &Log) -> impl Iterator<Item = &Incident> + Clone {
    log.entries.iter().filter_map(|entry| if let Entry::Incident(incident) = entry { Some(incident) } else { None })
}

fn count(metrics: &Metrics, kind: IncidentKind) -> u64 {
    u64::from(metrics.incidents.of(kind))
}

#[test]
fn saturated_token_bucket_runs_at_configured_rate() {
    let time = |counts, a_minute, burst| {
        let bucket = limited(counts, a_minute, Renewal::Bucket { burst }, WhenLimited::Wait);
        run(&world(600, 20, 1.0, bucket)).1.makespan
    };
    // One call a second: the last of 600 begins after 599 seconds.
    assert_eq!(time(CountedUse::Requests, 60, 1), seconds(600));
    assert_eq!(time(CountedUse::Requests, 60, 100), seconds(501), "a burst comes once");
    // 100 tokens a call, and those of a minute at the start.
    assert_eq!(time(CountedUse::Tokens, 6_000, 6_000), seconds(541));
    let faster = time(CountedUse::Requests, 63, 1).as_secs();
    assert!((faster - (599.0 * 60.0 / 63.0 + 1.0)).abs() < 1e-3, "5 % more: {faster} s");
    assert_eq!(run(&world(600, 20, 1.0, Provider::default())).1.makespan, seconds(30), "no limit");
}

#[test]
fn rate_limit_holds_when_refused_calls_are_retried() {
    for jitter in [Jitter::None, Jitter::Equal, Jitter::Full] {
        let bucket = Renewal::Bucket { burst: 5 };
        let mut provider = limited(CountedUse::Requests, 60, bucket, WhenLimited::Error);
        provider.retry.jitter = jitter;
        let (_, metrics) = run(&world(200, 12, 1.0, provider));
        assert!(metrics.makespan > seconds(195), "{jitter:?}: {}", metrics.makespan);
        assert!(count(&metrics, IncidentKind::CallRefused) > 100, "{jitter:?}");
        assert_eq!(count(&metrics, IncidentKind::CallFailed), 0);
    }
}

#[test]
fn quota_stops_work_until_its_window_ends() {
    let window = Renewal::Window { every: seconds(3_600) };
    let quota = limited(CountedUse::Tokens, 1_000, window, WhenLimited::Wait);
    let (_, metrics) = run(&world(25, 1, 10.0, quota.clone()));
    assert_eq!(metrics.makespan, seconds(7_250));
    assert_eq!(metrics.budget.waiting_by_cause.backoff, seconds(2 * 3_500));
    // Of each agent: three have one call less each than one has, and none waits.
    let mut own = quota;
    own.limits[0].scope = LimitScope::Agent;
    assert_eq!(run(&world(25, 3, 10.0, own)).1.makespan, seconds(90));
}

#[test]
fn refused_and_failed_calls_use_no_quota() {
    // 25 calls of 100 tokens fit, and many more are refused or fail.
    let window = Renewal::Window { every: seconds(360_000) };
    for when_limited in [WhenLimited::Wait, WhenLimited::Error] {
        let mut provider = limited(CountedUse::Tokens, 2_500, window, when_limited);
        let bucket = limited(CountedUse::Requests, 60, Renewal::Bucket { burst: 1 }, WhenLimited::Error);
        provider.limits.extend(bucket.limits);
        provider.errors.rate = 0.3;
        let (_, metrics) = run(&world(25, 10, 1.0, provider));
        assert!(metrics.makespan < seconds(3_600), "{when_limited:?}: {}", metrics.makespan);
        assert!(count(&metrics, IncidentKind::CallRefused) > 25 && count(&metrics, IncidentKind::CallFailed) > 3);
    }
}

#[test]
fn number_of_attempts_per_call_matches_a_truncated_geometric_distribution() {
    let rate = 0.3_f64;
    let attempts = 4;
    let mean_attempts = |rate| {
        let errors = ApiErrors { rate, ..ApiErrors::default() };
        let retry = RetryPolicy { attempts, ..RetryPolicy::default() };
        let world = world(400, 4, 1.0, Provider { errors, retry, ..Provider::default() });
        let mut calls = 0;
        let mut retries = 0;
        let mut abandoned = 0;
        for metrics in worlds::replicate(&world, if worlds::is_slow() { 2_000 } else { 80 }) {
            calls += metrics.begun_calls();
            retries += count(&metrics, IncidentKind::CallRetried);
            abandoned += count(&metrics, IncidentKind::RetriesExhausted);
        }
        let calls = calls as f64;
        (calls, 1.0 + retries as f64 / calls, abandoned as f64 / calls)
    };
    let all_fail = rate.powi(4);
    let expected = (1.0 - all_fail) / (1.0 - rate);
    // Variance of a geometric number cut at 4, from its distribution.
    let chances: Vec<f64> = (0..4).map(|k| rate.powi(k) * if k < 3 { 1.0 - rate } else { 1.0 }).collect();
    let variance: f64 = (1..).zip(&chances).map(|(k, p)| p * (f64::from(k) - expected).powi(2)).sum();
    let (calls, mean, abandoned) = mean_attempts(rate);
    let error = (variance / calls).sqrt();
    assert!(error < 0.003 * expected, "{error}");
    assert!((mean - expected).abs() < 3.0 * error, "{mean} +- {error}, expected {expected}");
    assert!((abandoned - all_fail).abs() < 3.0 * (all_fail / calls).sqrt(), "{abandoned}, expected {all_fail}");
    let (_, perturbed, _) = mean_attempts(1.05 * rate);
    assert!((perturbed - expected).abs() > 3.0 * error, "5 % more errors are seen: {perturbed}");
}

#[test]
fn timed_out_calls_add_to_makespan() {
    let errors = ApiErrors { timeout_rate: 0.2, timeout: seconds(30), ..ApiErrors::default() };
    let world = world(300, 1, 10.0, Provider { errors, retry: steady(3, 5), ..Provider::default() });
    let mut failures = 0;
    let mut calls = 0;
    for metrics in worlds::replicate(&world, 100) {
        let failed = count(&metrics, IncidentKind::CallFailed);
        assert_eq!(metrics.budget.lost, seconds(30 * failed));
        assert_eq!(metrics.budget.waiting_by_cause.backoff, seconds(5 * failed));
        assert_eq!(metrics.budget.work, seconds(300 * 10));
        (failures, calls) = (failures + failed, calls + metrics.begun_calls());
    }
    // The expected number of failures of a call: e + e^2 + e^3.
    let mean = failures as f64 / calls as f64;
    let expected = 0.2 + 0.04 + 0.008;
    assert!((mean - expected).abs() < 3.0 * (0.3 / calls as f64).sqrt(), "{mean} failures a call, expected {expected}");
}

#[test]
fn timeouts_are_billed_but_refusals_are_not() {
    let errors = ApiErrors { timeout_rate: 0.3, timeout: seconds(1), ..ApiErrors::default() };
    let mut with_time_outs = world(100, 1, 1.0, Provider { errors, retry: steady(9, 1), ..Provider::default() });
    let bucket = Renewal::Bucket { burst: 1 };
    let mut refused = world(100, 3, 1.0, limited(CountedUse::Requests, 60, bucket, WhenLimited::Error));
    for world in [&mut with_time_outs, &mut refused] {
        for agent in &mut world.team {
            Arc::make_mut(&mut agent.profile).tokens.system = 1_000;
        }
        let (_, metrics) = run(world);
        let billed = 100 + count(&metrics, IncidentKind::CallFailed);
        assert_eq!((metrics.input_tokens, metrics.output_tokens), (1_000 * billed, 100 * 100));
        assert!(metrics.incidents.of(IncidentKind::CallRetried) > 10);
    }
}

#[test]
fn abandoned_calls_do_not_change_billed_tokens() {
    let errors = ApiErrors { rate: 0.6, ..ApiErrors::default() };
    let retry = RetryPolicy { attempts: 1, ..RetryPolicy::default() };
    for history_limit in [0, 1_000_000] {
        let tokens = |rate| {
            let errors = ApiErrors { rate, ..errors.clone() };
            let mut world = world(40, 1, 1.0, Provider { errors, retry, ..Provider::default() });
            let tokens = &mut Arc::make_mut(&mut world.team[0].profile).tokens;
            (tokens.briefing, tokens.history_limit) = (5_000, history_limit);
            let (_, metrics) = run(&world);
            (metrics.input_tokens, metrics.briefing_tokens, metrics.history_tokens, metrics.output_tokens)
        };
        assert_eq!(tokens(0.6), tokens(0.0), "no call is billed twice, and none less");
        assert_eq!(tokens(0.6).1, 5_000);
    }
}

/// Outages 100 seconds after the start, and after the end of each.
fn outages(lasts: f64) -> ApiErrors {
    let outage = Outage { every: Dist::Constant(100.0), lasts: Dist::Constant(lasts) };
    ApiErrors { outage: Some(outage), ..ApiErrors::default() }
}

#[test]
fn team_resumes_work_after_provider_outage() {
    let provider = Provider { errors: outages(60.0), retry: steady(20, 7), ..Provider::default() };
    let (_, metrics) = run(&world(4, 1, 30.0, provider.clone()));
    // The fourth call fails after 10 of its 30 seconds, and again every 7 seconds until the outage ends after 160.
    assert_eq!(metrics.makespan, seconds(100 + 9 * 7 + 30));
    assert_eq!((metrics.budget.lost, metrics.budget.waiting_by_cause.backoff), (seconds(10), seconds(63)));
    assert_eq!((count(&metrics, IncidentKind::CallFailed), count(&metrics, IncidentKind::Outage)), (9, 1));
    // After the last attempt the claim is given back, and the agent asks for a task again after the pause.
    let impatient = Provider { retry: steady(2, 7), ..provider };
    let (log, metrics) = run(&world(4, 1, 30.0, impatient));
    assert_eq!(metrics.makespan, seconds(100 + 9 * 7 + 30));
    assert_eq!(count(&metrics, IncidentKind::RetriesExhausted), 4);
    assert_eq!(log.steps().count(), 4 + 4);
}

#[test]
fn outage_fails_all_agents_simultaneously() {
    let provider = Provider { errors: outages(20.0), retry: steady(20, 30), ..Provider::default() };
    let (log, metrics) = run(&world(24, 8, 45.0, provider));
    let failures = incidents(&log).filter(|incident| incident.kind == IncidentKind::CallFailed);
    assert!(failures.clone().all(|incident| incident.at == seconds(100)));
    assert_eq!((failures.count(), count(&metrics, IncidentKind::Outage)), (8, 1));
}

/// Most calls that are sent again at one moment, and the seconds of all pauses.
fn storm(jitter: Jitter) -> (usize, f64) {
    let bucket = Renewal::Bucket { burst: 5 };
    let mut provider = limited(CountedUse::Requests, 60, bucket, WhenLimited::Error);
    provider.errors = outages(30.0);
    provider.retry = RetryPolicy { attempts: 20, jitter, ..RetryPolicy::default() };
    let mut world = world(40, 20, 60.0, provider);
    // They begin one after another, within the limit; the outage brings them together.
    let graph = Arc::make_mut(&mut world.graph).to_specs();
    let later = |(index, spec): (u64, TaskSpec)| TaskSpec { release: seconds(2 * index.min(20)), ..spec };
    let specs: Vec<TaskSpec> = (0..).zip(graph).map(later).collect();
    world.graph = Arc::new(TaskGraph::new(&specs).expect("free tasks"));
    let (log, metrics) = run(&world);
    let mut sent: BTreeMap<Time, usize> = BTreeMap::new();
    for incident in incidents(&log).filter(|incident| incident.kind == IncidentKind::CallRetried) {
        *sent.entry(incident.at).or_default() += 1;
    }
    (sent.into_values().max().unwrap_or(0), metrics.budget.waiting_by_cause.backoff.as_secs())
}

#[test]
fn jitter_prevents_a_retry_storm() {
    let (together, paused) = storm(Jitter::None);
    assert!(together >= 15, "without jitter they come back together: {together}");
    let (spread, less) = storm(Jitter::Full);
    assert!(spread <= 2, "with jitter they do not: {spread}");
    assert!(2.0 * less < paused, "{less} s of pauses with jitter, {paused} s without");
}

#[test]
fn retry_budget_caps_retries_per_call() {
    for budget in [0.05, 0.1, 0.5] {
        let errors = ApiErrors { rate: 0.6, ..ApiErrors::default() };
        let retry = RetryPolicy { attempts: 10, budget, ..RetryPolicy::default() };
        let (_, metrics) = run(&world(500, 5, 1.0, Provider { errors, retry, ..Provider::default() }));
        let calls = metrics.begun_calls() as f64;
        let retries = count(&metrics, IncidentKind::CallRetried) as f64;
        assert!(retries <= budget * calls, "{retries} retries of {calls} calls");
        assert!(retries > 0.98 * budget * calls - 10.0, "it is used up: {retries} retries of {calls} calls");
    }
}

#[test]
fn api_failures_are_independent_of_team_size() {
    let failing = |agents| {
        let errors = ApiErrors { rate: 0.3, ..ApiErrors::default() };
        let retry = RetryPolicy { attempts: 100, ..RetryPolicy::default() };
        let (log, _) = run(&world(60, agents, 9.0, Provider { errors, retry, ..Provider::default() }));
        let failed = incidents(&log).filter(|incident| incident.kind == IncidentKind::CallFailed);
        let mut tasks: Vec<(Option<TaskId>, u32)> = failed.map(|incident| (incident.task, incident.number)).collect();
        tasks.sort_unstable();
        tasks
    };
    assert!(failing(1).len() > 10);
    assert_eq!(failing(1), failing(7));
}

#[test]
fn rate_limit_counts_every_kind_of_call() {
    for architecture in ["lead_dynamic", "self_claim at_commit"] {
        for pacing in [ASYNC, ROUNDS, Pacing::Rounds { idle_calls: false }] {
            let bucket = Renewal::Bucket { burst: 1 };
            let mut provider = limited(CountedUse::Requests, 60, bucket, WhenLimited::Wait);
            provider.errors.rate = 0.1;
            let plain = world(30, 4, 0.5, provider.clone());
            let variant = Variant::called(architecture);
            let mut world = worlds::scenario(&plain.graph.to_specs(), 4, &plain.team[0].profile, &variant, pacing);
            world.mechanisms.provider = provider;
            let (_, metrics) = run(&world);
            let sent = metrics.begun_calls() + count(&metrics, IncidentKind::CallRetried);
            assert!(
                metrics.makespan >= seconds(sent - 4),
                "{architecture}, {pacing:?}: {sent} in {}",
                metrics.makespan
            );
        }
    }
}

#[test]
fn messages_of_an_abandoned_call_are_read_again() {
    let errors = ApiErrors { rate: 0.5, ..ApiErrors::default() };
    let retry = RetryPolicy { attempts: 1, ..RetryPolicy::default() };
    let plain = world(10, 3, 2.0, Provider::default());
    for architecture in ["debate", "contract_net", "hierarchical"] {
        let variant = Variant::called(architecture);
        let mut world = worlds::scenario(&plain.graph.to_specs(), 3, &plain.team[0].profile, &variant, ASYNC);
        world.mechanisms.provider = Provider { errors: errors.clone(), retry, ..Provider::default() };
        for metrics in worlds::replicate(&world, 20) {
            assert_eq!(metrics.ending, Ending::Completed, "{architecture}");
            assert!(count(&metrics, IncidentKind::RetriesExhausted) > 0, "{architecture}");
        }
    }
}

#[test]
fn run_ends_as_out_of_time_when_the_provider_always_fails() {
    for variant in worlds::variants() {
        for (pace, pacing) in worlds::PACINGS {
            let mut provider = limited(CountedUse::Tokens, 1, Renewal::Bucket { burst: 1 }, WhenLimited::Wait);
            provider.errors.rate = 1.0;
            let plain = world(5, 3, 1.0, Provider::default());
            let mut world = worlds::scenario(&plain.graph.to_specs(), 3, &plain.team[0].profile, &variant, pacing);
            (world.mechanisms.provider, world.limits.calls) = (provider, 50);
            let (_, metrics) = run(&world);
            let what = format!("{}, {pace}", variant.name());
            assert_eq!((metrics.ending, metrics.attempts), (Ending::OutOfTime, 0), "{what}");
            // Three attempts a call; the end cuts off calls of the others.
            let failed = count(&metrics, IncidentKind::CallFailed);
            let calls = metrics.begun_calls();
            assert!((3 * calls..=3 * calls + 2 * 2).contains(&failed), "{what}: {failed} failures of {calls} calls");
        }
    }
}

fn parsed(text: &str) -> Result<Scenario, String> {
    let text = format!("workload: {{ chain: {{ tasks: 3, size: 100 tokens }} }}\n{text}");
    let file = ScenarioFile::parse("f.yaml", text.as_bytes(), &no_files());
    file.and_then(|file| file.scenario()).map_err(|problems| problems.to_string())
}

#[test]
fn parses_rate_limits_api_errors_and_retry_policy() {
    let text = "team: { profile: quick }
rate_limits:
  - { model: quick, requests_per_minute: 50, tokens_per_minute: 40k, burst: 10, scope: agent }
  - { tokens: 2M, every: 5h }
api_errors: { rate: 0.02, timeout_rate: 0.005, outage: { every: \"exponential(mean=4h)\", lasts: 5m } }
retry: { attempts: 5, backoff: \"exponential(500ms, 8s)\", jitter: equal, budget: 0.1 }
";
    let provider = parsed(text).unwrap_or_else(|problems| panic!("{problems}")).mechanisms.provider;
    let bucket = |counts, amount, burst| Allowed { counts, amount, renewal: Renewal::Bucket { burst } };
    let expected = Provider {
        limits: vec![
            RateLimit {
                model: Some("quick".to_owned()),
                allows: vec![bucket(CountedUse::Requests, 50, 10), bucket(CountedUse::Tokens, 40_000, 40_000)],
                scope: LimitScope::Agent,
                when_limited: WhenLimited::Error,
            },
            RateLimit {
                model: None,
                allows: vec![Allowed {
                    counts: CountedUse::Tokens,
                    amount: 2_000_000,
                    renewal: Renewal::Window { every: seconds(5 * 3_600) },
                }],
                scope: LimitScope::Team,
                when_limited: WhenLimited::Wait,
            },
        ],
        errors: ApiErrors {
            rate: 0.02,
            timeout_rate: 0.005,
            timeout: seconds(60),
            outage: Some(Outage { every: Dist::Exponential { mean: 14_400.0 }, lasts: Dist::Constant(300.0) }),
        },
        retry: RetryPolicy {
            attempts: 5,
            backoff: Backoff { first: Time::from_us(500_000), longest: seconds(8) },
            jitter: Jitter::Equal,
            budget: 0.1,
        },
        ..Provider::default()
    };
    assert_eq!(provider, expected);
    let default = parsed("api_errors: { rate: 0 }").unwrap_or_else(|problems| panic!("{problems}"));
    assert_eq!(default.mechanisms.provider, Provider::default());
}

#[test]
fn rejects_contradictory_provider_settings() {
    for (text, expected) in [
        (
            "rate_limits: [{ tokens_per_minute: 60 }]",
            "f.yaml:2: rate_limits[0].tokens_per_minute: 60 tokens, but the smallest call takes 945: none can pass; expected at least 945",
        ),
        (
            "rate_limits: [{ requests_per_minute: 5 }, { tokens: 99, every: 1h }]",
            "f.yaml:2: rate_limits[1].tokens: 99 tokens, but the smallest call takes 945: none can pass; expected at least 945",
        ),
        (
            "rate_limits: [{ model: strong, requests_per_minute: 5 }]",
            "f.yaml:2: rate_limits[0].model: no agent has the profile \"strong\"; expected any, plain",
        ),
        (
            "rate_limits: [{ burst: 5 }]",
            "f.yaml:2: rate_limits[0].requests_per_minute: the limit counts nothing; expected this, tokens_per_minute, input_tokens_per_minute or output_tokens_per_minute",
        ),
        (
            "rate_limits: [{ tokens_per_minute: 40k, burst: 5 }]",
            "f.yaml:2: rate_limits[0].burst: \"burst\" counts calls, but \"requests_per_minute\" is not given; expected requests_per_minute, or no burst",
        ),
        (
            "api_errors: { rate: 0.1 }\nretry: { attempts: 1, backoff: 2s }",
            "f.yaml:3: retry.backoff: \"backoff\" is that of retries, but \"attempts\" is 1: there are none; expected attempts: 2 or more, or no backoff",
        ),
        (
            "retry: { attempts: 5 }",
            "f.yaml:2: retry: no call fails: neither \"api_errors\" nor \"rate_limits\" is given; expected one of them, or no retry",
        ),
        (
            "api_errors: { rate: 0.1, timeout: 5s }",
            "f.yaml:2: api_errors.timeout: \"timeout\" applies to calls without an answer, but \"timeout_rate\" is not given; expected timeout_rate, or no timeout",
        ),
        (
            "api_errors: { outage: { every: 10ms, lasts: 1s } }",
            "f.yaml:2: api_errors.outage.every: a mean of 10 ms between two outages; expected a mean of at least 1s",
        ),
        (
            "api_errors: { rate: 0.1 }\nretry: { backoff: 0s }",
            "f.yaml:3: retry.backoff: \"0s\" begins with 0 s: a call would be sent again at once, for ever; expected a duration such as \"4s\", or \"exponential(1s, 60s)\"",
        ),
    ] {
        assert_eq!(parsed(text).err().as_deref(), Some(expected), "{text}");
    }
}

#[test]
fn every_provider_setting_can_be_overridden() {
    let text =
        "workload: { chain: { tasks: 3 } }\nrate_limits: [{ requests_per_minute: 5 }]\napi_errors: { rate: 0.1 }";
    let file =
        ScenarioFile::parse("f.yaml", text.as_bytes(), &no_files()).unwrap_or_else(|problems| panic!("{problems}"));
    for (path, value) in [
        ("rate_limits[0].requests_per_minute", "7"),
        ("rate_limits[0].burst", "2"),
        ("rate_limits[0].when_limited", "wait"),
        ("api_errors.rate", "0.2"),
        ("api_errors.timeout_rate", "0.2"),
        ("retry.attempts", "2"),
        ("retry.backoff", "exponential(2s, 9s)"),
        ("retry.jitter", "none"),
        ("retry.budget", "0.1"),
    ] {
        let set = file.with(&[(path.to_owned(), value.to_owned())]).and_then(|file| file.scenario());
        let changed = set.unwrap_or_else(|problems| panic!("{path}: {problems}")).mechanisms;
        assert_ne!(changed, file.scenario().expect("it is valid").mechanisms, "{path}");
    }
}
