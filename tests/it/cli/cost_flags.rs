//! The flags `--model`, `--input-tokens`, `--output-tokens` and `--rate-limit`.

use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::{Ran, brooks, fails};
use crate::support::files::project;
use crate::support::json::{assert_near, column};
use crate::support::notes::Notes;

const PRICES: &str = "models: { cheap: { input: 1, output: 10 }, costly: { input: 500, output: 500 } }";
const PROFILE: &str = "latency: 1s\ntokens: { system: 1000, output: 100 }\nprices: { input: 700, output: 700 }";
/// Ten tasks of that profile cost this much at the prices of `cheap`.
const CHEAP_COST: f64 = 0.02;

fn folder(scenario: &str) -> TempDir {
    project(&[("job.yaml", scenario), ("prices.yaml", PRICES), ("a.yaml", PROFILE), ("b.yaml", PROFILE)])
}

fn run_sweep(scenario: &str, options: &str) -> Ran {
    let folder = folder(scenario);
    brooks(&format!("sweep {options} -r 2 --set diagnosis.runs=0")).within(&folder).run()
}

fn sweep(scenario: &str, options: &str) -> Value {
    run_sweep(scenario, &format!("{options} --format json")).json()
}

#[test]
fn model_replaces_all_stated_prices_and_keeps_the_price_file() {
    let listed = "prices: { file: prices.yaml, model: costly }";
    for (keys, options) in [
        (format!("{listed}\nteam: {{ profile: a.yaml }}"), ""),
        (format!("{listed}\nteam: {{ members: [{{ profile: a.yaml }}, {{ profile: b.yaml }}] }}"), ""),
        (format!("{listed}\nsweep: {{ prices.model: [cheap, costly] }}"), "--profile a.yaml"),
        (listed.to_owned(), "--profile a.yaml,b.yaml"),
        ("prices: { input: 9, output: 9 }".to_owned(), "--profile a.yaml --set prices.file=prices.yaml"),
    ] {
        let scenario = format!("workload: {{ tasks: 10 }}\n{keys}");
        let costs = column(&sweep(&scenario, &format!("job.yaml -n 2 --model cheap {options}")), "cost.mean");
        assert!(!costs.is_empty() && costs.iter().all(|cost| (cost - CHEAP_COST).abs() < 1e-9), "{keys}: {costs:?}");
    }
}

#[test]
fn model_replaces_the_prices_of_a_role_and_of_a_recording() {
    let cost = |options: &str| sweep("", &format!("{options} -n 1"))["rows"][0]["cost.mean"].as_f64().unwrap();
    let workflow = "workload: { workflow: [{ role: writer, time: 1s, input: 10000, output: 1000 }] }
roles: { writer: { prices: { file: prices.yaml, model: costly } } }";
    assert_near(&sweep(workflow, "job.yaml -n 1 --model cheap")["rows"][0]["cost.mean"], CHEAP_COST, 1e-9);

    let recording = "traces/research.steps.jsonl";
    let with_keys = cost(&format!("{recording} --set prices.file=prices.yaml --set prices.model=cheap"));
    assert!((cost(&format!("{recording} --prices prices.yaml --model cheap")) - with_keys).abs() < 1e-9);
}

#[test]
fn model_names_the_typed_prices_that_it_overrides() {
    for setting in ["prices.model=sonnet", "prices.input=3"] {
        let result = sweep("", &format!("--tasks 4 --set {setting} --model gpt-5.2"));
        assert!(Notes::from_json(&result).mention(&format!("--model gpt-5.2 overrides --set {setting}")));
    }
}

#[test]
fn later_model_replaces_that_of_the_flag() {
    let job = "--tasks 10 -n 1 --input-tokens 1000 --output-tokens 100 --set prices.file=prices.yaml --model costly";
    for later in ["--model cheap", "--set prices.model=cheap"] {
        let result = sweep("", &format!("{job} {later}"));

        assert_near(&result["rows"][0]["cost.mean"], CHEAP_COST, 1e-9);
        assert!(Notes::from_json(&result).mention(&format!("{later} overrides --model costly")));
    }
}

#[test]
fn axis_of_models_replaces_stated_prices_and_takes_a_budget() {
    let job = "workload: { tasks: 10 }\nteam: { profile: { tokens: { system: 1000, output: 100 } } }";
    let options = "job.yaml -n 1 --axis prices.model=gpt-4o,gpt-4o-mini --budget 1usd";
    let stated = column(&sweep(&format!("{job}\nprices: {{ input: 700, output: 700 }}"), options), "cost.mean");

    assert_eq!(stated, column(&sweep(job, options), "cost.mean"));
    assert!(stated[0] > stated[1], "{stated:?}");
}

#[test]
fn prices_of_a_workload_add_to_the_built_in_ones() {
    let own = "--set=workload.prices={ mine: { input: 1, output: 1 } }";
    let cost = |settings: &[&str]| {
        let sweep = ["sweep", "traces/research.steps.jsonl", "-n", "1", "-r", "2", "--format", "json"];
        let result = brooks(&[&sweep, settings, &["--set", "diagnosis.runs=0"]].concat()[..]).run().json();
        result["rows"][0]["cost.mean"].as_f64().unwrap()
    };

    let other_model = "--set=roles.writer.model=claude-opus-4-5";
    assert!(cost(&[other_model]) > cost(&[]));
    for settings in [&[][..], &[other_model]] {
        assert!((cost(&[settings, &[own]].concat()) - cost(settings)).abs() < 1e-9, "{settings:?}");
    }
}

#[test]
fn a_baseline_keeps_its_model() {
    let folder = folder("workload: { tasks: 4 }\nteam: { profile: a.yaml }");
    brooks("baseline record job.yaml --model gpt-5.2 -n 2 -r 2").within(&folder).run().exits(0);
    brooks("check --strict").within(&folder).run().exits(0);
}

#[test]
fn model_asks_for_the_tokens_that_are_missing() {
    let ran = run_sweep("", "--tasks 4 --model gpt-5.2").fails(0, "add --input-tokens N --output-tokens N");
    assert!(!ran.stdout.lines().next().unwrap().contains('$'), "{}", ran.stdout);

    run_sweep("", "--tasks 4 --model gpt-5.2 --input-tokens 6k").fails(0, "add --output-tokens N");
    run_sweep("", "--tasks 4 --model gpt-5.2 --output-tokens 800").fails(0, "add --input-tokens N");
    for tokens in
        ["--input-tokens 6k --output-tokens 800", "--input-tokens 0,1k --output-tokens 5,9", "--profile a.yaml"]
    {
        assert_eq!(run_sweep("", &format!("--tasks 4 --model gpt-5.2 {tokens}")).exits(0).stderr, "", "{tokens}");
    }
}

#[test]
fn rate_limit_equals_its_keys_and_keeps_the_reaction_of_the_scenario() {
    let scenario = "workload: { tasks: 12 }
team: { profile: a.yaml }
rate_limits: [{ requests_per_minute: 99, when_limited: wait }]";
    let rows = |options: &str| sweep(scenario, &format!("job.yaml -n 4 {options}"))["rows"].take();

    for (limit, keys) in [
        ("5", "--set requests_per_minute=5"),
        ("5,8", "--axis requests_per_minute=5,8"),
        ("requests=8,tokens=4k", "--set requests_per_minute=8 --set tokens_per_minute=4k"),
        ("8,output=300", "--set requests_per_minute=8 --set output_tokens_per_minute=300"),
    ] {
        assert_eq!(rows(&format!("--rate-limit {limit}")), rows(keys), "{limit}");
        assert_ne!(rows(keys), rows(""), "{limit}");
    }
}

#[test]
fn the_job_line_gives_a_rate_limit_only_if_all_teams_have_it() {
    let screen = |limit: &str| run_sweep("", &format!("--tasks 4 --rate-limit {limit}")).done();
    assert!(screen("requests=50,output=9k").contains("50 requests and 9,000 output tokens a minute"));
    assert!(screen("50,60").contains("one rate limit"));
}

#[test]
fn refusals_name_the_flag() {
    for (line, message) in [
        ("sweep --tasks 4 --rate-limit 0", "--rate-limit: "),
        ("sweep --tasks 4 --rate-limit tokens=40,500", "--rate-limit: "),
        ("sweep --tasks 4 --input-tokens 1,000,2,000", "commas separate"),
        ("sweep --tasks 4 --model a,b", "--model: "),
        ("run --tasks 4 --model gpt-5.2,gpt-4.1", "--model takes one value"),
        ("run --tasks 4 --output-tokens 5,9", "--output-tokens takes one value"),
        ("run scenarios/plans/web-shop.md --input-tokens 6k", "--input-tokens: "),
        ("forecast scenarios/plans/web-shop.md --output-tokens 9", "--output-tokens does not apply"),
        ("plan hello --model gpt-5.2", "unexpected argument"),
        ("run hello --requests-per-minute 5", "--rate-limit N"),
    ] {
        fails(line, 2, message);
    }
}
