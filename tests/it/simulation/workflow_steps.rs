//! Steps that time out, race, fall back and cache, each against a closed form.
//!
//! A `SLOW` call takes an exponential time with a mean of 10 s, so it outlasts 10 s with the probability `Q`.

use serde_json::Value;

use crate::support::binary::{Ran, brooks};
use crate::support::json::{assert_near, number};
use crate::support::text::flat;

const Q: f64 = 1.0 / std::f64::consts::E;
const SLOW: &str = "time: exponential(mean=10s), input: 1000, output: 100";
const PRICES: &str = "prices: { input: 3, output: 15, cached_input: 0.3, cache_write: 3.75 }";
const TWO_ATTEMPTS: &str = "retry: { attempts: 2, backoff: 1s, jitter: none }";

/// Returns a scenario with these entries, further keys of the workload, and top-level keys.
fn scenario(entries: &str, workload: &str, rest: &str) -> String {
    format!("workload: {{ workflow: [{entries}], {workload} }}\n{rest}\n")
}

fn ask(scenario: &str, line: &str) -> Ran {
    brooks(line).stdin(scenario.as_bytes()).run()
}

fn rows(scenario: &str, options: &str) -> Vec<Value> {
    let answer = ask(scenario, &format!("sweep - -t 1 --set diagnosis.runs=0 --format json {options}")).json();
    answer["rows"].as_array().expect("rows").clone()
}

fn row(scenario: &str, runs: u32) -> Value {
    rows(scenario, &format!("-r {runs}")).remove(0)
}

/// Checks figures of a request. Each may be off by the width of its 95 % interval, which is four standard errors.
fn assert_figures(row: &Value, expected: &[(&str, f64)]) {
    for (name, value) in expected {
        let [low, mean, high] =
            ["ci95_low", "mean", "ci95_high"].map(|part| number(&row[format!("request_{name}.{part}")]));
        assert!((mean - value).abs() <= high - low + 1e-9, "{name}: {mean} ({low} to {high}), expected {value}");
    }
}

/// Checks the figures of a request in a workflow without chance.
fn assert_exactly(scenario: &str, expected: &[(&str, f64)]) {
    let row = row(scenario, 2);
    for (name, value) in expected {
        let found = number(&row[format!("request_{name}.mean")]);
        assert!((found - value).abs() < 1e-9, "{name}: {found}, expected {value}\n{scenario}");
    }
}

#[test]
fn retry_after_a_timeout_draws_a_new_time() {
    let call = scenario(&format!("{{ role: a, {SLOW}, timeout: 10s }}"), "", TWO_ATTEMPTS);
    let success = 1.0 - Q * Q;
    let tokens = 1000.0 * (1.0 + Q) + 100.0 * success;
    let expected = [("mean_s", 10.0 * success + Q), ("success", success), ("calls", success), ("tokens", tokens)];
    assert_figures(&row(&call, 1500), &expected);

    // The factor applies to the retry too.
    let tool = scenario("{ role: a, time: exponential(mean=5s), timeout: 10s }", "", TWO_ATTEMPTS);
    let slowed = &rows(&tool, "-r 1500 --set tools.a.time_factor=2")[0];
    assert_figures(slowed, &[("mean_s", 10.0 * success + Q), ("success", success), ("calls", 0.0)]);
}

#[test]
fn step_that_takes_exactly_its_timeout_is_in_time() {
    let step =
        |timeout: &str| scenario(&format!("{{ role: a, time: 4s, output: 9, timeout: {timeout} }}"), "", TWO_ATTEMPTS);
    assert_exactly(&step("4s"), &[("mean_s", 4.0), ("success", 1.0), ("calls", 1.0)]);
    assert_exactly(&step("3s"), &[("mean_s", 7.0), ("success", 0.0), ("calls", 0.0), ("tokens", 0.0)]);
    assert_eq!(row(&step("3s"), 2)["failed_calls.mean"].as_f64(), Some(2.0));
}

#[test]
fn timeout_starts_with_the_slot_and_frees_it() {
    // Two requests share one slot. Each is cut off 3 s after it got the slot: at 3 s and at 6 s.
    for (tokens, slot) in [("input: 10", "servers: [{ slots: 1 }]"), ("returns: 10", "tools: { a: { slots: 1 } }")] {
        let step = format!("{{ role: a, time: 10s, {tokens}, timeout: 3s }}");
        let shared = scenario(&step, "requests: { count: 2 }", &format!("{slot}\nretry: {{ attempts: 1 }}"));
        assert_exactly(&shared, &[("mean_s", 4.5), ("success", 0.0)]);
    }
}

#[test]
fn timeout_also_ends_a_call_that_is_never_answered() {
    let rest = format!("api_errors: {{ timeout_rate: 1 }}\n{TWO_ATTEMPTS}");
    let hanging = scenario("{ role: a, time: 1s, input: 10, timeout: 5s }", "", &rest);
    assert_exactly(&hanging, &[("mean_s", 11.0), ("success", 0.0), ("tokens", 20.0)]);
}

#[test]
fn race_ends_with_its_first_answer_and_bills_the_input_of_the_loser() {
    let race = scenario(&format!("{{ first_of: [{{ role: a, {SLOW} }}, {{ role: b, {SLOW} }}] }}"), "", "");
    assert_figures(&row(&race, 1000), &[("mean_s", 5.0), ("calls", 2.0), ("tokens", 2100.0)]);
}

#[test]
fn race_fails_only_when_all_racers_have_failed() {
    let race = |last: &str| {
        let racers = format!("{{ role: a, time: 9s, timeout: 1s }}, {{ role: b, time: {last}, timeout: 5s }}");
        scenario(&format!("{{ first_of: [{racers}] }}, {{ role: c, time: 1s }}"), "", "retry: { attempts: 1 }")
    };
    assert_exactly(&race("3s"), &[("mean_s", 4.0), ("success", 1.0)]);
    assert_exactly(&race("9s"), &[("mean_s", 5.0), ("success", 0.0)]);
}

#[test]
fn hedge_sends_a_copy_of_a_late_call() {
    let hedged = scenario(&format!("{{ role: a, {SLOW}, hedge: 10s }}"), "", "");
    assert_figures(&row(&hedged, 1500), &[("mean_s", 10.0 - 5.0 * Q), ("calls", 1.0 + Q)]);
}

#[test]
fn hedge_waits_for_the_concurrency_of_its_step() {
    // No step is late once it runs, so none is copied, however long it has waited for its turn.
    let items = scenario("{ role: a, time: 4s, input: 10, hedge: 5s, items: 4 }", "", "team: { agents: 2 }");
    assert_exactly(&items, &[("mean_s", 8.0), ("calls", 4.0)]);
}

#[test]
fn cancelled_call_leaves_its_queue_and_is_not_billed() {
    let hedged = "{ role: a, time: 4s, input: 10, hedge: 1s }, { role: b, time: 1s, input: 10 }";
    for limit in ["servers: [{ slots: 1 }]", "resources: { calls: { capacity: 1 } }"] {
        assert_exactly(&scenario(hedged, "history: none", limit), &[("mean_s", 5.0), ("calls", 2.0), ("tokens", 20.0)]);
    }
}

#[test]
fn fallback_runs_when_a_loop_reaches_its_cap() {
    let entry = "{ role: a, time: 2s, repeats: { probability: 0.5, most: 2 }, fallback: [{ role: b, time: 8s }] }";
    assert_figures(&row(&scenario(entry, "", ""), 1000), &[("mean_s", 5.0), ("success", 1.0)]);
}

#[test]
fn fallback_follows_the_last_failed_attempt_at_once() {
    let entry = "{ role: a, time: 2s, input: 100, fallback: [{ role: b, time: 8s }] }";
    let failing = scenario(entry, "", &format!("api_errors: {{ rate: 1 }}\n{TWO_ATTEMPTS}"));
    assert_exactly(&failing, &[("mean_s", 9.0), ("success", 1.0), ("calls", 0.0), ("tokens", 0.0)]);
}

#[test]
fn fallback_reads_what_its_entry_was_given() {
    let entries = "{ role: a, time: 1s, output: 10 }, \
         { steps: [{ role: b, time: 1s, returns: 200 }, { role: c, time: 9s, timeout: 1s, returns: 3000 }], \
           fallback: [{ role: d, time: 1s, output: 40000 }] }, \
         { role: e, time: 1s, output: 1 }";
    // d reads the 10 tokens of a, and e the 3,210 that a, b and c would have left.
    let tokens = 10.0 + (10.0 + 40_000.0) + (3210.0 + 1.0);
    let guarded = scenario(entries, "history: all", "retry: { attempts: 1 }");
    assert_exactly(&guarded, &[("mean_s", 5.0), ("tokens", tokens)]);
}

#[test]
fn cap_in_a_fallback_counts_only_if_the_fallback_runs() {
    let entry = "{ role: a, time: exponential(mean=10s), timeout: 10s, \
         fallback: [{ role: b, time: 1s, repeats: { probability: 0.5, most: 1 } }] }";
    let guarded = scenario(entry, "", "retry: { attempts: 1 }");
    assert_figures(&row(&guarded, 1000), &[("success", 1.0 - Q / 2.0)]);
}

#[test]
fn group_with_returns_has_its_own_context() {
    let entries = "{ role: ask, time: 1s, output: 700 }, \
         { returns: 500, repeats: 3, steps: [{ role: think, time: 1s, input: 1000, output: 100 }, \
                                             { role: search, time: 1s, returns: 3000 }] }, \
         { role: write, time: 1s, input: 1000 }";
    let row = row(&scenario(entries, "history: all", ""), 2);
    let input = 12_300.0 + (1000.0 + 700.0 + 500.0);
    assert_eq!(row["input_tokens.mean"], input);
    assert_eq!(row["request_tokens.mean"], input + 1000.0);
}

#[test]
fn cached_prompt_expires_after_its_lifetime() {
    let turns = "{ repeats: 2, steps: [{ role: a, time: 1s, input: 10000 }, { role: b, time: exponential(mean=5m) }] }";
    let chat = scenario(turns, "history: none", PRICES);
    let cost = 0.0375 * (1.0 + Q) + 0.003 * (1.0 - Q);
    for key in ["workload.cache_lifetime", "team.profile.tokens.cache_lifetime"] {
        assert_figures(&rows(&chat, &format!("-r 500 --axis {key}=5m"))[0], &[("cost", cost)]);
    }
}

#[test]
fn cache_holds_the_history_until_it_is_replaced() {
    let turn = "{ role: a, time: 1s, input: 1000, output: 100, repeats: 3 }";
    let entries = format!("{turn}, {{ role: sum, time: 1s, output: 50, compacts: true }}, {turn}");
    let row = row(&scenario(&entries, "history: all, cache_lifetime: 5m", PRICES), 1);
    // Before the summary, a finds 0, 1,000 and 1,100 tokens; after it, 1,000, 1,050 and 1,150.
    assert_eq!(row["input_tokens.mean"], 7050.0);
    assert_eq!(row["cache_write_tokens.mean"], 7050.0 - 5300.0);
}

#[test]
fn hour_of_cache_has_the_price_of_an_hour() {
    let call = scenario("{ role: a, time: 1s, input: 10000 }", "", "prices: { model: claude-sonnet-4-5 }");
    let rows = rows(&call, "-r 1 --axis cache_lifetime=5m,1h");
    assert_near(&rows[0]["request_cost.mean"], 0.0375, 1e-9);
    assert_near(&rows[1]["request_cost.mean"], 0.06, 1e-9);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn load_counts_the_copies_of_hedged_calls() {
    // Both copies are equally likely to win, so they hold a slot for 10 s together, and make 1 + Q calls.
    let load = "requests: { count: 200, interarrival: exponential(mean=10s) }";
    let hedged = format!("{{ role: a, {SLOW}, hedge: 10s }}");
    let limits =
        [("servers: [{ slots: 10 }]", 60.0), ("rate_limits: [{ requests_per_minute: 100 }]", 100.0 / (1.0 + Q))];
    for (limit, capacity) in limits {
        let found = number(&row(&scenario(&hedged, load, limit), 2)["sustained_requests_per_minute"]);
        assert!((found / capacity - 1.0).abs() < 0.05, "{limit}: {found}");
    }
}

#[test]
fn unused_cache_is_an_assumption_only_if_it_would_save() {
    let screen = |repeats: u32| {
        let entry = format!("{{ role: a, time: 1s, input: 9000, output: 10, repeats: {repeats} }}");
        flat(&ask(&scenario(&entry, "history: all", PRICES), "sweep - -t 1").done())
    };
    assert!(screen(5).contains("prompts are not cached --set workload.cache_lifetime=5m"), "{}", screen(5));
    assert!(!screen(1).contains("not cached"), "{}", screen(1));
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_calls_under_the_providers_timeout_get_a_warning() {
    let warnings = |timeout: &str| {
        let errors = format!("api_errors: {{ timeout_rate: 0.01, timeout: {timeout} }}");
        flat(&ask(&scenario(&format!("{{ role: a, {SLOW} }}"), "", &errors), "run -").stderr)
    };
    assert!(warnings("10s").contains("37 % of the calls of a") && warnings("10s").contains("a.timeout=10s"));
    assert!(!warnings("60s").contains("a.timeout"));
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn step_timeout_above_the_default_for_hanging_calls_gets_a_warning() {
    let warnings = |timeout: &str| {
        let call = format!("{{ role: a, time: 1s, input: 9, timeout: {timeout} }}");
        flat(&ask(&scenario(&call, "", "api_errors: { timeout_rate: 0.01 }"), "run -").stderr)
    };
    assert!(warnings("2m").contains("--set api_errors.timeout=120s"));
    assert!(!warnings("30s").contains("--set api_errors.timeout"));
}

#[test]
fn cache_that_is_billed_for_another_lifetime_gets_a_warning() {
    let warnings = |workload: &str| {
        let prices = "roles: { a: { prices: { model: claude-sonnet-4-5, cache_lifetime: 5m } } }";
        flat(&ask(&scenario("{ role: a, time: 1s, input: 9, repeats: 2 }", workload, prices), "run -").stderr)
    };
    assert!(warnings("cache_lifetime: 1h").contains("roles.a.prices.cache_lifetime: 5m sets only the price"));
    assert!(!warnings("cache_lifetime: 5m").contains("the cache still lasts"));
}

#[test]
fn settings_for_rare_errors_are_not_called_idle() {
    let call = scenario("{ role: a, time: 1s, input: 9, timeout: 2m }", "", "api_errors: { timeout_rate: 0.001 }");
    let notes = flat(&ask(&call, "sweep - -t 1 -r 2 --set api_errors.timeout=120s").stderr);
    assert!(!notes.contains("api_errors.timeout=120s: "), "{notes}");
}

#[test]
fn numbered_roles_stay_apart_in_the_advice() {
    let calls = scenario("{ role: m1, time: 4s, input: 9 }, { role: m2, time: 4s, input: 9 }", "", "");
    let screen = flat(&ask(&calls, "sweep - -t 1 -r 2").done());
    assert!(screen.contains("roles.m1.time_factor") && screen.contains("roles.m2.time_factor"), "{screen}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn narration_follows_a_race_and_leaves_out_an_unused_fallback() {
    let entry = "{ first_of: [{ role: far, time: 9s, output: 9 }, { role: near, time: 2s, output: 9 }], \
         fallback: [{ role: spare, time: 1s }] }";
    let story = flat(&ask(&scenario(entry, "", ""), "run - --narrate").done());
    assert!(story.contains("cancels \"far #3\"") && story.contains("finishes \"near #5\""), "{story}");
    assert!(!story.contains("finishes \"far") && !story.contains("spare"), "{story}");
}

#[test]
fn refuses_keys_in_places_where_they_cannot_work() {
    let hedged = "{ role: a, time: 1s, hedge: 1s }";
    let cases = [
        ("{ steps: [{ role: a, time: 1s }], timeout: 1s }", "", "workload.workflow[0].timeout"),
        ("{ role: a, time: 1s, timeout: 0s }", "", "workload.workflow[0].timeout"),
        ("{ role: a, time: 1s, fallback: [] }", "", "workload.workflow[0].fallback"),
        ("{ first_of: [{ role: a, time: 1s, probability: 0.5 }] }", "", "first_of[0].probability"),
        (hedged, "pacing: rounds", "pacing: first_of"),
        (hedged, "architecture: lead_dynamic", "architecture: first_of"),
        ("{ role: a, time: 1s }", "failure: { hedge: 2 }", "hedge: 10s"),
    ];
    for (entry, rest, named) in cases {
        ask(&scenario(entry, "", rest), "run -").fails(2, named);
    }
}

#[test]
fn sweep_of_timeouts_passes_over_those_that_fail_often() {
    let call = scenario(&format!("{{ role: a, {SLOW} }}"), "", "retry: { attempts: 1 }\ndiagnosis: { runs: 0 }");
    let screen = flat(&ask(&call, "sweep - -t 1 -r 300 --axis a.timeout=5s,none").done());
    assert!(screen.contains("a.timeout = none is fastest") && !screen.contains("overloaded"), "{screen}");
}

#[test]
fn sweep_of_timeouts_under_load_quotes_the_mean_of_a_request() {
    let load = scenario("{ role: a, time: 2s }", "requests: { count: 5, interarrival: 10s }", "");
    let screen = flat(&ask(&load, "sweep - -t 1 -r 2 --axis a.timeout=3s,5s").done());
    assert!(screen.contains("a p95 of 2.0 s and a mean of 2.0 s"), "{screen}");
    assert!(screen.contains("The p95 is about as low with a.timeout = 5s"), "{screen}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn refusals_that_a_fallback_answers_are_no_overload() {
    let entry = "{ role: a, time: 1s, input: 9, fallback: [{ role: b, time: 2s }] }";
    let rest = "rate_limits: [{ requests_per_minute: 30, burst: 1 }]\nretry: { attempts: 1 }";
    let diverted = scenario(entry, "requests: { count: 100, interarrival: 1.01s }", rest);
    assert_eq!(row(&diverted, 1)["overloaded"], false);
    assert_exactly(&diverted, &[("mean_s", 1.5), ("success", 1.0)]);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn highest_load_includes_what_a_fallback_serves() {
    let entry = "{ role: a, time: 1s, input: 9, fallback: [{ role: b, time: 1s, input: 9 }] }";
    let rest = "roles: { a: { model: gpt-4.1 }, b: { model: gpt-4.1-mini } }\nretry: { attempts: 1 }\n\
        rate_limits: [{ model: gpt-4.1, requests_per_minute: 20 }, { model: gpt-4.1-mini, requests_per_minute: 20 }]";
    let both = scenario(entry, "requests: { count: 400 }", rest);
    let screen = ask(&both, "optimal - --objective load").done();
    let rate: f64 = screen.split_whitespace().nth(2).and_then(|rate| rate.parse().ok()).expect("a rate");
    assert!((32.0..48.0).contains(&rate), "{screen}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn race_can_be_narrated_by_its_slots() {
    // A merge goes on without its agent, so the lanes are slots instead of roles.
    let race = "{ first_of: [{ role: a, time: 2s, items: 2 }, { role: b, time: 2s, items: 2 }] }";
    let story = ask(&scenario(race, "", "consistency: { worktree: { merge: 1s } }"), "run - --narrate").done();
    assert!(story.contains("slot 2"), "{story}");
}

#[test]
fn cache_follows_the_calls_that_actually_ran() {
    let written = |entries: &str, agents: u32| {
        let rest = format!("team: {{ agents: {agents} }}\nretry: {{ attempts: 1 }}");
        number(&row(&scenario(entries, "history: none, cache_lifetime: 5m", &rest), 1)["cache_write_tokens.mean"])
            as u32
    };

    // Items find the prompt if they run in turn, and miss it if they start together.
    let items = "{ role: a, time: 10s, input: 1000, items: 4 }";
    assert_eq!([1, 2, 4].map(|agents| written(items, agents)), [1000, 2000, 4000]);

    // The fallback finds its prompt of the first round. The prompt of a is written twice, but never answered.
    let rounds = "{ repeats: 2, steps: [{ role: a, time: 9s, input: 10, timeout: 1s, \
         fallback: [{ role: b, time: 1s, input: 1000 }] }] }";
    // A call that times out leaves the role's earlier prompt in the cache.
    let interrupted = "{ role: a, time: 1s, input: 1000 }, \
         { role: a, time: 9s, input: 1000, timeout: 1s, fallback: [{ role: b, time: 1s }] }, \
         { role: a, time: 1s, input: 1000 }";
    assert_eq!([written(rounds, 1), written(interrupted, 1)], [1020, 1000]);
}

#[test]
fn branches_share_only_the_history_from_before_their_fan_out() {
    let entries = "{ role: t, time: 1s, returns: 500 }, \
         { items: 2, repeats: 2, role: a, time: 1s, input: 1000, output: 100 }";
    let row = row(&scenario(entries, "history: all, cache_lifetime: 5m", ""), 1);
    // The first item writes 1,500 and 100 tokens. The second finds those 1,500, but has another first output.
    assert_eq!(row["cache_write_tokens.mean"], 1700.0);
}

#[test]
fn calls_that_hang_and_fallbacks_are_counted() {
    let entry = "{ role: a, time: 1s, input: 10, timeout: 5s, fallback: [{ role: b, time: 1s }] }";
    let hanging = scenario(entry, "", &format!("api_errors: {{ timeout_rate: 1 }}\n{TWO_ATTEMPTS}"));
    assert_exactly(&hanging, &[("calls", 0.0), ("success", 1.0)]);
    assert_eq!(row(&hanging, 2)["failed_calls.mean"].as_f64(), Some(2.0));
    assert!(ask(&hanging, "sweep - -t 1 -r 2").done().contains("fallbacks a request"));
}
