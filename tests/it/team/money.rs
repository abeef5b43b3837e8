//! Prices: of a team, of its members, of recorded calls, and as a limit.

use brooks::internal::record::{Ending, Log, Stats};
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::no_files;
use brooks::internal::simulation::{Scenario, Simulator};
use brooks::internal::team::BilledTokens;
use tempfile::TempDir;

use crate::support::binary::brooks;

const MIXED: &str = "
team:
  members:
    - { count: 1, profile: { base: sonnet-like, prices: { input: 5, output: 25 } } }
    - { count: 3, profile: { base: sonnet-like } }
workload: { amdahl: { tasks: 12, parallel_fraction: 0.8 } }
prices: { input: 1, cached_input: 0.1, output: 5 }
";

const PRICES: &str = "
date: 2026-12-01
models:
  swift: { input: 1, cached_input: 0.1, output: 5 }
  deep: { input: 5, output: 25 }
";

fn folder() -> TempDir {
    let folder = TempDir::new().expect("a folder");
    for (name, text) in [("mixed.yaml", MIXED), ("prices.yaml", PRICES)] {
        std::fs::write(folder.path().join(name), text).expect("it is written");
    }
    folder
}

fn mixed() -> Scenario {
    let file = ScenarioFile::parse("mixed.yaml", MIXED.as_bytes(), &no_files());
    file.and_then(|file| file.scenario()).unwrap_or_else(|problems| panic!("{problems}"))
}

#[test]
fn cost_uses_per_member_prices() {
    let scenario = mixed();
    let mut stats = Stats::new(scenario.team_prices());
    let mut log = Log::default();
    Simulator::new(&scenario).run(&*scenario.architecture, 0, &mut (&mut stats, &mut log));
    let expected: f64 = log
        .steps()
        .map(|step| {
            let prices = if step.agent.index() == 0 { (5.0, 5.0, 25.0) } else { (1.0, 0.1, 5.0) };
            let fresh = f64::from(step.input_tokens - step.cached_tokens) * prices.0;
            (fresh + f64::from(step.cached_tokens) * prices.1 + f64::from(step.output_tokens) * prices.2) * 1e-6
        })
        .sum();
    let cost = stats.metrics().cost;
    assert!(cost > 0.0 && (cost / expected - 1.0).abs() < 1e-9, "{cost} {expected}");
}

#[test]
fn run_stops_at_cost_limit() {
    let mut scenario = mixed();
    let run = |scenario: &Scenario| {
        let mut stats = Stats::new(scenario.team_prices());
        Simulator::new(scenario).run(&*scenario.architecture, 0, &mut stats);
        stats.metrics()
    };
    let whole = run(&scenario);
    scenario.limits.cost = whole.cost / 2.0;
    let half = run(&scenario);
    assert_eq!((whole.ending, half.ending), (Ending::Completed, Ending::OutOfTime));
    // The last call goes beyond the limit, and so may one under way in every other agent.
    let dearest =
        scenario.team_prices().by_agent[0].cost(BilledTokens { input: 100_000, output: 10_000, ..Default::default() });
    assert!(half.cost > scenario.limits.cost && half.cost < scenario.limits.cost + 4.0 * dearest, "{half:?}");
    scenario.limits.cost = whole.cost;
    assert_eq!(run(&scenario), whole, "a limit that is not reached changes nothing");
}

#[test]
fn rejects_cost_limit_without_prices() {
    let line = "run hello --set limits.cost=0.1 --set prices.input=0 --set prices.cached_input=0 --set prices.output=0";
    brooks(line).run().fails(2, "tokens have no price");
    let text = brooks("run hello --set limits.cost=0.1").run().done();
    assert!(text.contains("out of time") || text.contains("limit"), "{text}");
}

#[test]
fn price_file_applies_to_scenarios_and_recordings() {
    let folder = folder();
    let run = |line: &str| brooks(line).within(folder.path()).run();
    let with = |prices: &str| {
        let set = format!("prices={{ {prices} }}");
        brooks(&["run", "hello", "--set", &set, "--format", "json"]).within(folder.path()).run()
    };
    let listed = with("file: prices.yaml, model: swift").json();
    let given =
        run("run hello --set prices.input=1 --set prices.cached_input=0.1 --set prices.output=5 --format json").json();
    assert_eq!(listed["metrics"]["cost"], given["metrics"]["cost"]);
    with("file: prices.yaml, model: swif").fails(2, "swift");
    with("file: prices.yaml").fails(2, "several models");
    with("model: swift, input: 1").fails(2, "prices beside the model");
    run("run hello --set prices.file=prices.yaml").fails(2, "prices beside the price file");
    // Without prices, the trace states no costs of its own.
    run("run hello --set prices=none --trace-out run.steps.jsonl").done();
    let text = std::fs::read_to_string(folder.path().join("run.steps.jsonl")).expect("a trace");
    // The simulated agents have no model; a recording has.
    let agent = "\"gen_ai.agent.name\":\"agent 1\"";
    let named = text.replace(agent, &format!("{agent},\"gen_ai.request.model\":\"deep-2026\""));
    std::fs::write(folder.path().join("named.steps.jsonl"), named).expect("it is written");
    let text = run("replay named.steps.jsonl --prices prices.yaml").done();
    assert!(text.contains("cost $") && text.contains("calls have no price: (unknown)"), "{text}");
    // The cost of a run is unknown as long as any of its calls has no price.
    let has_cost = |name: &str| {
        let table = run(&format!("analyze {name}.steps.jsonl --prices prices.yaml --format csv")).done();
        table.lines().next().is_some_and(|head| head.contains("cost"))
    };
    assert!(!has_cost("named"));
    let model = "\"gen_ai.request.model\":\"deep-2026\",\"gen_ai.agent.name\"";
    let text = std::fs::read_to_string(folder.path().join("run.steps.jsonl")).expect("a trace");
    std::fs::write(folder.path().join("all.steps.jsonl"), text.replace("\"gen_ai.agent.name\"", model))
        .expect("written");
    assert!(has_cost("all"));
}
