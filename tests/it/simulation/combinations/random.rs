//! Seeded random combinations of mechanisms. No generated fault is permanent, so every run must complete, and settings
//! that can have no effect must change nothing. `BROOKS_CASES=10000` runs more cases.

use brooks::internal::engine::{Keys, Purpose, Samplers, Stream};
use brooks::internal::record::{Ending, Entry, Log, Metrics, Stats};
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::no_files;
use brooks::internal::simulation::Simulator;
use serde_json::{Value, json};

mod classes;
mod coding;

const LED: &str = "preassigned_lead lead_assigned lead_dynamic hybrid hierarchical contract_net planner_worker_judge";
const FLAT: &str = "solo preassigned self_claim work_stealing debate pipeline single_writer dispatcher consensus \
                    independent peer_review merge_queue adaptive_graph";

/// Name, relative frequency and settings. `<a|b>` is a random choice.
const MECHANISMS: &[(&str, f64, &str)] = &[
    ("noise", 2.5, "team: {profile: {variation: {call: 0.4}}}"),
    ("tokens", 1.5, "team: {profile: {tokens: {system: 1500, per_message: 60, history_limit: 8000}}}"),
    ("errors", 1.7, "team: {profile: {error_rate: 0.15, detection: <1|0.6>}}"),
    ("crash", 1.3, "team: {profile: {crash_rate: 0.08, recovery: <20s|120s>, half_crash: <0|0|0.5>}}"),
    ("crash", 0.4, "{team: {profile: {crash_rate: 0.08, recovery: 20s}}, failure: {checkpoint: 7s}}"),
    ("crash", 0.4, "failure: {crashes: [{agent: <0|1|2>, at: <1s|33s|71s>, recovery: 50s}]}"),
    ("stall", 1.0, "team: {profile: {stall_rate: 0.1, stall: 150s}}"),
    ("batch", 0.4, "team: {profile: {batching: {tasks: 2, unowned: 2}}}"),
    (
        "consistency",
        2.3,
        "consistency: <lock|{lock: {acquire: ordered}}|{lock: {held: write}}|optimistic|advisory|crdt|\
         {lease: {length: 60s}}|{worktree: {merge: 5s}}|{eventual: {every: 10s}}>",
    ),
    ("knowledge", 1.0, "knowledge: <{stale: {refresh: 20s}}|{gossip: {every: 10s}}>"),
    ("knowledge", 0.3, "<knowledge: messages_only|{knowledge: round, pacing: rounds}>"),
    (
        "network",
        1.2,
        "network: {topology: <mesh|star|ring|tree>, delay: <1s|exponential(mean=1s)>, loss: <0|0.05>, resend: 2s, \
         delivery: <at_least_once|exactly_once>, order: <none|fifo|causal|total>}",
    ),
    ("partition", 0.4, "network: {resend: 2s, partitions: [{from: 20s, to: 110s, groups: [[0, 1]]}]}"),
    ("detector", 1.2, "failure: {detector: {heartbeat: 10s, timeout: 30s}, reassign: true, failover: IS_LED}"),
    ("hedge", 0.8, "{failure: {hedge: 1.5}, team: {profile: {variation: {call: 0.4}}}}"),
    ("breaker", 0.4, "failure: {breaker: {failures: 2, pause: 60s}}"),
    ("verification", 1.0, "verification: {by: <self|peer|panel|lead>, at: <each|each|end>}"),
    ("agreement", 0.6, "agreement: {of: 3, vote: <majority|plurality|judge>}"),
    ("limit", 0.8, "rate_limits: [{requests_per_minute: <8|20>, burst: 3, when_limited: <wait|error>}]"),
    (
        "api",
        0.8,
        "{api_errors: {rate: 0.05, timeout_rate: 0.02, timeout: 60s}, retry: {backoff: 'exponential(1s, 60s)'}}",
    ),
    ("resource", 0.5, "resources: {ci: {service: 8s, blocks: <user|nobody>}}"),
    ("discovery", 0.8, "workload: {discovery: {probability: 0.3, children: 2, depth: 2, late_edges: <0|0.3>}}"),
    ("rounds", 0.7, "pacing: rounds"),
    ("resource", 0.5, "resources: {api: {capacity: <1|2>}}"),
    (
        "limit",
        0.4,
        "rate_limits: [{tokens: 30000, every: 100s, scope: <team|agent>}, {requests_per_minute: 8, when_limited: wait}]",
    ),
    (
        "partition",
        0.5,
        "network: {board: <quorum|available|{with: 1}>, resend: 2s, partitions: [{from: 40s, to: 300s, groups: [[<0|2>]]}]}",
    ),
    (
        "quota",
        0.8,
        "{prices: {input: 1, cached_input: 0.1, output: 100}, quotas: [{every: 300s, cost: <0.2|1>, used: <0|0.5|1>}]}",
    ),
    (
        "escalation",
        0.8,
        "{team: {profile: {error_rate: 0.4}}, error_correlation: <0|0.7>, escalation: {after: <1|2>, person: 90s}}",
    ),
    ("escalation", 0.6, "{team: {profile: {error_rate: 0.4}}, escalation: {after: <1|2>, profile: STRONGER}}"),
    ("server", 1.0, "servers: [{slots: <1|2|100>, contention: <0|0.3|1>}]"),
];

/// Settings without effect, and the mechanisms or architectures under which they do have one.
const NEUTRAL: &[(&str, &str)] = &[
    ("network: {loss: 0, delay: 0s}", "network partition"),
    ("network: {partitions: [{from: 900h, to: 901h, groups: [[0]]}]}", "partition"),
    ("team: {profile: {crash_rate: 0.000000000001}}", "crash"),
    ("failure: {crashes: [{agent: 0, at: 900h}]}", "crash"),
    ("rate_limits: [{requests_per_minute: 1000000}]", "limit"),
    ("resources: {api: {capacity: 1000}}", "resource"),
    ("{prices: {output: 100}, quotas: [{every: 100s, cost: 100000}]}", "quota"),
    ("servers: [{slots: 1000}]", "server"),
    ("error_correlation: 0.5", "errors escalation"),
    ("agreement: {of: 1}", "agreement independent errors"),
    ("failure: {hedge: 120000}", "hedge"),
    ("failure: {breaker: {failures: 1000000, pause: 1s}}", "breaker"),
    ("failure: {detector: {}, reassign: true}", "network partition crash detector adaptive_graph"),
    (
        "verification: {by: self, recall: 0, false_positives: 0, cost: 0}",
        "verification peer_review planner_worker_judge adaptive_graph",
    ),
    ("workload: {discovery: {probability: 0}}", "discovery"),
];

struct Case {
    scenario: Value,
    names: Vec<&'static str>,
}

impl Case {
    fn new(number: u64, density: f64) -> Case {
        let rng = &mut Keys::new(density.to_bits(), number).stream(Purpose::Workload, 0);
        let tasks: Vec<Value> = (0..6 + rng.below(11)).map(|task| random_task(rng, task)).collect();
        let name = pick(rng, LED.split(' ').chain(FLAT.split(' ')));
        let parameters = match name {
            "self_claim" => "{claims: <at_decision|at_commit>, announce: <nobody|everybody>}",
            "consensus" => "{algorithm: <paxos|byzantine|two_phase_commit|election>, run_by: <agents|harness>}",
            "preassigned" => "{deal: <chain_affine|round_robin|lpt|heft>}",
            "hierarchical" | "contract_net" | "debate" => "{run_by: <agents|harness>}",
            _ => "",
        };
        let architecture = if parameters.is_empty() { json!(name) } else { json!({ name: choose(rng, parameters) }) };
        let team = json!({ "agents": 3 + rng.below(6), "profile": { "latency": { "task": "30s", "idle": "5s" } } });
        let scenario =
            json!({ "seed": number, "workload": { "tasks": tasks }, "team": team, "architecture": architecture });
        let mut case = Case { scenario, names: vec![name] };
        case.add(rng, MECHANISMS, density, LED.split(' ').any(|led| led == name));
        case
    }

    /// Adds a random choice of mechanisms.
    fn add(&mut self, rng: &mut Stream, mechanisms: &[(&'static str, f64, &str)], density: f64, is_led: bool) {
        for &(mechanism, weight, settings) in mechanisms {
            if rng.uniform() < weight * density {
                let has_loop = self.scenario["team"]["profile"]["tool_loop"].is_object();
                let stronger = if has_loop { "{tool_loop: {output: 300, calls: 5}}" } else { "{latency: 40s}" };
                let settings = settings.replace("IS_LED", &is_led.to_string()).replace("STRONGER", stronger);
                merge(&mut self.scenario, choose(rng, &settings));
                self.names.push(mechanism);
            }
        }
    }

    fn has_any(&self, names: &str) -> bool {
        names.split(' ').any(|name| self.names.contains(&name))
    }
}

fn random_task(rng: &mut Stream, number: u32) -> Value {
    let needs: Vec<String> = (0..number).filter(|_| rng.uniform() < 0.12).map(|on| format!("t{on}")).collect();
    let writes: Vec<String> = (0..4).filter(|_| rng.uniform() < 0.2).map(|file| format!("file{file}")).collect();
    json!({ "id": format!("t{number}"), "size": 150 + rng.below(450), "depends_on": needs, "writes": writes })
}

fn pick<'a>(rng: &mut Stream, mut options: impl Iterator<Item = &'a str> + Clone) -> &'a str {
    options.nth(rng.below(options.clone().count() as u32) as usize).expect("an option")
}

fn choose(rng: &mut Stream, template: &str) -> Value {
    let text: String = template.split(['<', '>']).map(|part| pick(rng, part.split('|'))).collect();
    serde_yaml::from_str(&text).expect("valid YAML")
}

fn merge(into: &mut Value, more: Value) {
    match more {
        Value::Object(keys) if into.is_object() => {
            keys.into_iter().for_each(|(key, value)| merge(&mut into[key], value));
        }
        _ => *into = more,
    }
}

/// Returns one run, or `None` if the scenario is refused.
fn run(text: &str, samplers: &Samplers) -> Option<(Metrics, Log)> {
    let scenario =
        ScenarioFile::parse("case.yaml", text.as_bytes(), &no_files()).and_then(|file| file.scenario()).ok()?;
    let scenario = scenario.of_replication(0);
    let mut stats = Stats::new(scenario.team_prices());
    let mut log = Log::default();
    let simulate =
        || Simulator::with_samplers(&scenario, samplers).run(&*scenario.architecture, 0, &mut (&mut stats, &mut log));
    assert!(std::panic::catch_unwind(std::panic::AssertUnwindSafe(simulate)).is_ok(), "panic in {text}");
    Some((stats.metrics(), log))
}

/// Calls `check` on the run of each accepted case, and fails with everything that it finds.
fn check_cases(count: u64, check: impl Fn(&Case, &(Metrics, Log), &Samplers) -> Option<String>) {
    check_cases_of(Case::new, count, check);
}

/// Does the same for the cases that `generate` makes from a number and a density of mechanisms.
fn check_cases_of(
    generate: impl Fn(u64, f64) -> Case,
    count: u64,
    check: impl Fn(&Case, &(Metrics, Log), &Samplers) -> Option<String>,
) {
    let count = std::env::var("BROOKS_CASES").map_or(count, |text| text.parse().expect("a number of cases"));
    let samplers = Samplers::default();
    let mut accepted = 0;
    let mut findings = Vec::new();
    for case in (0..count).flat_map(|number| [0.3, 0.5].map(|density| generate(number, density))) {
        if let Some(result) = run(&case.scenario.to_string(), &samplers) {
            accepted += 1;
            findings.extend(check(&case, &result, &samplers).map(|finding| format!("{finding}: {}", case.scenario)));
        }
    }
    assert!(findings.is_empty(), "{} of {accepted} cases:\n{}", findings.len(), findings.join("\n"));
    assert!(accepted > count * 2 / 3, "only {accepted} of {} cases are accepted", 2 * count);
}

/// Returns true if `changed` is the same run as `base`, `factor` times as slow.
fn is_same(base: &Metrics, changed: &Metrics, factor: f64) -> bool {
    let counts = |run: &Metrics| (run.ending, run.llm_calls, run.input_tokens, run.quality.to_bits());
    counts(base) == counts(changed)
        && base.output_tokens.abs_diff(changed.output_tokens) <= u64::from(factor > 1.0)
        && (changed.makespan.as_secs() / base.makespan.as_secs() / factor - 1.0).abs() < 1e-4
}

/// Finds fault with a run that does not complete, or whose steps and waits do not add up to the time of its agents.
fn incomplete(_: &Case, (metrics, log): &(Metrics, Log), _: &Samplers) -> Option<String> {
    let booked = |entry: &Entry| match entry {
        Entry::Step(step) => (step.spent.total() + step.service).as_us(),
        Entry::Wait(wait) => (wait.end - wait.start).as_us(),
        _ => 0,
    };
    let booked = log.entries.iter().map(booked).sum::<u64>();
    let whole = metrics.makespan.as_us() * u64::from(metrics.agents);
    (metrics.ending != Ending::Completed || booked != whole)
        .then(|| format!("{:?}, {booked} of {whole} us booked", metrics.ending))
}

#[test]
fn every_run_completes_and_accounts_for_all_time() {
    check_cases(crate::support::worlds::sample(150, 400), incomplete);
}

#[test]
fn neutral_settings_do_not_change_run_results() {
    check_cases(50, |case, (base, _), samplers| {
        NEUTRAL.iter().filter(|(_, unless)| !case.has_any(unless)).find_map(|&(setting, _)| {
            let mut changed = case.scenario.clone();
            merge(&mut changed, serde_yaml::from_str(setting).expect("valid YAML"));
            (!is_same(base, &run(&changed.to_string(), samplers)?.0, 1.0)).then(|| setting.to_owned())
        })
    });
}

#[test]
fn renaming_files_does_not_change_run_results() {
    check_cases(50, |case, (base, _), samplers| {
        let renamed = run(&case.scenario.to_string().replace("\"file", "\"renamed"), samplers).expect("still valid");
        (!is_same(base, &renamed.0, 1.0)).then(|| "renamed".to_owned())
    });
}

#[test]
fn renaming_tasks_changes_nothing_without_random_draws() {
    let samplers = Samplers::default();
    for case in (0..100).map(|number| Case::new(number, 0.0)) {
        if !case.has_any("peer_review planner_worker_judge adaptive_graph merge_queue") {
            let text = case.scenario.to_string();
            let renamed =
                (0..10).fold(text.clone(), |text, it| text.replace(&format!("\"t{it}"), &format!("\"task{it}")));
            let [base, renamed] = [&text, &renamed].map(|text| run(text, &samplers).expect("valid").0);
            assert!(is_same(&base, &renamed, 1.0), "{text}");
        }
    }
}

#[test]
fn scaling_all_durations_scales_the_makespan() {
    check_cases(50, |case, (base, _), samplers| {
        let text = case.scenario.to_string();
        // These have durations or rates of their own.
        if case.has_any("merge_queue adaptive_graph consensus contract_net limit") || text.contains("eventual") {
            return None;
        }
        let tenfold = (0..10).fold(text, |text, digit| text.replace(&format!("{digit}s"), &format!("{digit}0@")));
        let slower = run(&tenfold.replace('@', "s"), samplers).expect("still valid");
        (!is_same(base, &slower.0, 10.0)).then(|| "ten times as slow".to_owned())
    });
}
