//! The rule of the prompt cache and the prices of its writes, which are the same in every kind of job.

use serde_json::Value;

use crate::support::binary::brooks;
use crate::support::json::{assert_near, note};

/// The prices of `claude-sonnet-5` for the 50,000 tokens of the prompt in these tests.
const READ: f64 = 0.01;
const WRITE: f64 = 0.125;
const HOUR_WRITE: f64 = 0.2;
/// The few output tokens of a test cost less than this.
const OUTPUT_COST: f64 = 2e-4;

fn sweep(scenario: &str, model: &str, options: &str) -> Value {
    let line = format!("sweep - -t 1 -r 1 --set diagnosis.runs=0 --set prices.model={model} --format json {options}");
    brooks(&line).stdin(scenario.as_bytes()).run().json()
}

#[track_caller]
fn assert_cost(scenario: &str, model: &str, expected: f64) {
    let cost = sweep(scenario, model, "")["rows"][0]["cost.mean"].as_f64().expect("a cost");
    assert!((cost - expected).abs() < OUTPUT_COST, "{cost}, not {expected}:\n{scenario}");
}

/// Returns tasks, a workflow and a tool loop that each send one prompt three times.
fn kinds_of_job(prompt: u32, call: &str, pause: &str, lifetime: &str) -> [String; 3] {
    [
        format!(
            "workload: {{ chain: {{ tasks: 3, size: 1 tokens }} }}
team:
  profile: {{ latency: {call}, tool: {pause}, tokens: {{ system: {prompt}, cache_lifetime: {lifetime} }} }}"
        ),
        format!(
            "workload:
  workflow: [{{ repeats: 3, steps: [{{ role: a, time: {call}, input: {prompt} }}, {{ role: b, time: {pause} }}] }}]
  history: none
  cache_lifetime: {lifetime}"
        ),
        format!(
            "workload: {{ tasks: 1, calls: 3, uncertainty: {{ job: 0, task: 0 }} }}
team:
  profile:
    tool_loop: {{ call_time: {call}, tool_time: {pause}, cache_lifetime: {lifetime}, context: {prompt},
                 output: 1, growth: 0, pace_spread: 0, first_cached: 0 }}"
        ),
    ]
}

#[test]
fn lifetime_counts_from_the_sending_of_a_call() {
    for (call, expected) in [("50s", WRITE + 2.0 * READ), ("70s", 3.0 * WRITE)] {
        for job in kinds_of_job(50_000, call, "4m", "5m") {
            assert_cost(&job, "claude-sonnet-5", expected);
        }
    }
}

#[test]
fn a_prompt_is_cached_once_its_call_is_answered_on_any_server() {
    // The first agent is still running its tool when the second task arrives, but its call has been answered.
    let job = "
workload: { stream: { tasks: 2, interarrival: 30s, size: 1 tokens } }
team: { agents: 2, profile: { latency: 10s, tool: 60s, tokens: { system: 50000, cache_lifetime: 5m } } }
";
    for servers in ["", "servers: [{ slots: 999 }]", "servers: [{ slots: 1 }]"] {
        assert_cost(&format!("{job}{servers}\nsweep: {{ agents: [2] }}"), "claude-sonnet-5", WRITE + READ);
    }
}

#[test]
fn calls_that_outlast_the_lifetime_share_a_prompt_on_any_server() {
    let load = "
workload:
  workflow: [{ role: a, time: 6m, output: 1 }]
  cache_lifetime: 5m
  requests: { count: 5, interarrival: 20s }
team: { profile: { tokens: { system: 50000 } } }
";
    for servers in ["", "servers: [{ slots: 2 }]"] {
        assert_cost(&format!("{load}{servers}"), "claude-sonnet-5", WRITE + 4.0 * READ);
    }
}

#[test]
fn prompt_is_usable_after_the_stated_time_to_the_first_token() {
    let job = |gap: &str, speed: &str| {
        format!(
            "workload: {{ stream: {{ tasks: 3, interarrival: {gap}, size: 1 tokens }} }}
team: {{ agents: 3, profile: {{ {speed}, tokens: {{ system: 50000, cache_lifetime: 5m }} }} }}"
        )
    };
    let slow_start = "latency: { ttft: 15s, tokens_per_second: 100 }";
    assert_cost(&job("10s", slow_start), "claude-sonnet-5", 2.0 * WRITE + READ);
    // Reading the prompt takes 10 s, and 3 s are assumed for the first token.
    let slow_reading = "latency: 1m, input_tokens_per_second: 5000";
    assert_cost(&job("12s", slow_reading), "claude-sonnet-5", 2.0 * WRITE + READ);
    assert_cost(&job("14s", slow_reading), "claude-sonnet-5", WRITE + 2.0 * READ);
    assert_cost(&job("0s", "latency: { tokens_per_second: 1e9 }"), "claude-sonnet-5", 3.0 * WRITE);
}

#[test]
fn lifetime_over_five_minutes_has_the_models_price_for_an_hour() {
    for job in kinds_of_job(50_000, "10s", "10m", "30m") {
        assert_cost(&job, "claude-sonnet-5", HOUR_WRITE + 2.0 * READ);
        // This model has the same prices, but no one-hour cache.
        assert_cost(&job, "gpt-5.6-terra", WRITE + 2.0 * READ);
        // Writes are free here: they cost as much as other input.
        assert_cost(&job, "gpt-4.1", 0.1 + 2.0 * 0.025);
    }
}

#[test]
fn prompt_below_the_models_minimum_is_plain_input() {
    for job in kinds_of_job(4000, "10s", "10s", "5m") {
        assert_cost(&job, "claude-haiku-4-5", 3.0 * 0.004);
        assert_cost(&job, "gemini-3.8-flash", 3.0 * 0.006);
    }
}

#[test]
fn agents_share_the_system_prompt_once_an_answer_begins() {
    let team =
        "team: { agents: 3, profile: { latency: 10s, tool: 1m, tokens: { system: 50000, cache_lifetime: 5m } } }";
    let arriving = |gap| format!("workload: {{ stream: {{ tasks: 3, interarrival: {gap}, size: 1 tokens }} }}\n{team}");
    assert_cost(&arriving("1s"), "claude-sonnet-5", 3.0 * WRITE);
    assert_cost(&arriving("4s"), "claude-sonnet-5", WRITE + 2.0 * READ);
    // The first agent still runs its tools when the others start.
    assert_cost(&arriving("15s"), "claude-sonnet-5", WRITE + 2.0 * READ);
}

#[test]
fn requests_share_the_system_prompt_but_not_the_input_of_a_step() {
    let load = |input: u32, system: u32| {
        format!(
            "workload:
  workflow: [{{ role: a, time: 2s, input: {input}, output: 1 }}]
  cache_lifetime: 5m
  requests: {{ count: 3, interarrival: 10s }}
team: {{ profile: {{ tokens: {{ system: {system} }} }} }}"
        )
    };
    assert_cost(&load(0, 50_000), "claude-sonnet-5", WRITE + 2.0 * READ);
    assert_cost(&load(50_000, 0), "claude-sonnet-5", 3.0 * WRITE);
    note(&sweep(&load(50_000, 0), "claude-sonnet-5", ""), "team.profile.tokens.system");
}

#[test]
fn each_member_pays_for_the_lifetime_of_its_own_cache() {
    let member =
        |lifetime| format!("{{ profile: {{ latency: 1s, tokens: {{ system: 50000, cache_lifetime: {lifetime} }} }} }}");
    let team =
        format!("workload: {{ tasks: 2, size: 1 tokens }}\nteam: {{ members: [{}, {}] }}", member("5m"), member("1h"));
    assert_cost(&team, "claude-sonnet-5", WRITE + HOUR_WRITE);
}

#[test]
fn long_prompt_of_a_step_has_its_tier_wherever_the_model_is_named() {
    let step = "workload: { workflow: [{ role: a, time: 10s, input: 300000, output: 1000 }] }";
    for key in ["prices.model", "roles.a.model", "roles.a.prices.model"] {
        let line = format!("sweep - -t 1 --set {key}=claude-sonnet-4-5 --format json");
        let answer = brooks(&line).stdin(step.as_bytes()).run().json();
        assert_near(&answer["rows"][0]["request_cost.mean"], 1.8225, 1e-9);
    }
}

#[test]
fn each_agent_is_billed_at_the_tier_of_its_stated_prompt() {
    let member = |system| format!("{{ profile: {{ latency: 1s, tokens: {{ system: {system}, output: 1000 }} }} }}");
    let team = format!("workload: {{ tasks: 2 }}\nteam: {{ members: [{}, {}] }}", member(200_000), member(300_000));
    let answer = sweep(&team, "claude-sonnet-4-5", "");

    // The prices are $3 and $15 up to 200,000 tokens, and $6 and $22.50 above.
    assert_near(&answer["rows"][0]["cost.mean"], 0.615 + 1.8225, 1e-9);
}

/// Thirty calls whose prompts grow from 99,000 tokens by 1,000 each.
const GROWING_PROMPTS: &str = "workload: { tasks: 30 }
team: { profile: { latency: 1s, tokens: { system: 99000, output: 1000, history_limit: 200000 } } }";

/// Returns the cost of the first `calls` of `GROWING_PROMPTS` on `claude-haiku-5-5`, whose prices are $0.10 and $0.50
/// up to 100,000 tokens, and five times that above.
fn cost_of_growing_prompts(calls: u32) -> f64 {
    let prompts = (0..calls).map(|call| f64::from(99_000 + 1_000 * call));
    prompts.map(|prompt| (0.1 * prompt + 500.0) * if prompt > 100_000.0 { 5e-6 } else { 1e-6 }).sum()
}

#[test]
fn each_call_is_billed_at_the_tier_that_its_prompt_has_grown_into() {
    let answer = sweep(GROWING_PROMPTS, "claude-haiku-5-5", "");
    assert_near(&answer["rows"][0]["cost.mean"], cost_of_growing_prompts(30), 1e-9);

    let stated = "prices: { input: 0.1, output: 0.5, tiers: [{ above: 100k, input: 0.5, output: 2.5 }] }";
    let run = brooks("run - --format json").stdin(format!("{GROWING_PROMPTS}\n{stated}").as_bytes()).run().json();
    assert_near(&run["metrics"]["cost"], cost_of_growing_prompts(30), 1e-9);
}

#[test]
fn a_limit_on_cost_and_the_trace_of_a_run_count_the_higher_tier() {
    let folder = tempfile::TempDir::new().unwrap();
    let line =
        "run - --set prices.model=claude-haiku-5-5 --set limits.cost=0.2 --trace-out t.steps.jsonl --format json";
    let ran = brooks(line).within(&folder).stdin(GROWING_PROMPTS.as_bytes()).run();
    let run: Value = serde_json::from_str(&ran.stdout).unwrap();
    let replay = brooks("replay t.steps.jsonl --format json").within(&folder).run().json();

    // The sixth call takes the cost from $0.18 to $0.24.
    assert_eq!(run["metrics"]["llm_calls"], 6);
    assert_near(&run["metrics"]["cost"], cost_of_growing_prompts(6), 1e-9);
    assert_near(&replay["summary"]["cost"], cost_of_growing_prompts(6), 1e-9);
}

#[test]
fn each_call_of_a_coding_agent_is_billed_at_the_tier_of_its_context() {
    let agent = "{ calls: 30, job_spread: 0, context: 99000, growth: 1000, output: 1000, first_cached: 0, cache_miss: 1, \
                 uncached: 1 }";
    let scenario = format!("workload: {{ tasks: 1 }}\nteam: {{ profile: {{ tool_loop: {agent} }} }}");

    let answer = sweep(&scenario, "claude-haiku-5-5", "");

    assert_near(&answer["rows"][0]["cost.mean"], cost_of_growing_prompts(30), 1e-9);
}
