//! Random combinations with coding agents, under all four setups. `BROOKS_CASES=5000` runs 10,000 cases of each property.

use brooks::internal::engine::{Keys, Purpose, Stream};
use brooks::internal::record::{Entry, IncidentKind, Log, StepKind, TaskEventKind};
use serde_json::{Value, json};

use super::{Case, MECHANISMS, check_cases_of, choose, incomplete, is_same, merge, pick, random_task, run};

const SETUPS: &str = "worktrees peers subagents teammates";
/// Faults that the mechanisms of the one-call model lack, or have only together with keys that a loop refuses.
const MORE: &[(&str, f64, &str)] = &[
    ("hedge", 0.8, "failure: {hedge: 1.2}"),
    ("empty", 0.6, "team: {profile: {no_progress: 0.15}}"),
    ("premature", 0.4, "team: {profile: {premature_completion: 0.1}}"),
    ("merging", 0.6, "resources: {merging: {service: <5s|60s>, blocks: <user|nobody>}}"),
];
/// Output tokens of a call on a task, and of any other call.
const OUTPUT: (u64, u64) = (300, 200);
const RESOLVE: u64 = 7;

fn count(usual: u64) -> u64 {
    if crate::support::worlds::is_slow() { 3 * usual } else { usual }
}

/// Returns a case with the mechanisms whose names `allows`.
fn case(number: u64, density: f64, allows: impl Fn(&str) -> bool) -> Case {
    let rng = &mut Keys::new(density.to_bits(), number).stream(Purpose::Workload, 1);
    let tasks: Vec<Value> = (0..4 + rng.below(7)).map(|task| task_in_calls(rng, task)).collect();
    let setup = pick(rng, SETUPS.split(' '));
    let mut scenario = json!({
        "seed": number,
        "workload": { "tasks": tasks, "uncertainty": { "job": 0, "task": 0 } },
        "team": { "agents": 3 + rng.below(4), "profile": { "tool_loop": { "output": OUTPUT.0, "calls": 5 } } },
        "teamwork": { "resolve": RESOLVE, "spread": 0, "file_conflict": 0.5, "unknown_conflict": 0.3 },
        "architecture": setup,
    });
    let variety = "{team: {profile: {tool_loop: {keep_context: <0|40k|80k>, cache_lifetime: <1h|20s>}}}, \
                   teamwork: {all_integrate: <false|true>, dispatch: <10s|111s>}}";
    merge(&mut scenario, choose(rng, variety));
    let is_for_loops =
        |settings: &str| ["variation", "tokens: {", "batching"].iter().all(|key| !settings.contains(key));
    let mechanisms: Vec<_> =
        MECHANISMS.iter().chain(MORE).filter(|it| allows(it.0) && is_for_loops(it.2)).copied().collect();
    let mut case = Case { scenario, names: vec![setup] };
    case.add(rng, &mechanisms, density, ["subagents", "teammates"].contains(&setup));
    case
}

fn any_case(number: u64, density: f64) -> Case {
    case(number, density, |_| true)
}

fn task_in_calls(rng: &mut Stream, number: u32) -> Value {
    let mut task = random_task(rng, number);
    task.as_object_mut().expect("a map").remove("size");
    task["calls"] = json!(2 + rng.below(10));
    task
}

fn changed(case: &Case, settings: &str) -> String {
    let mut scenario = case.scenario.clone();
    merge(&mut scenario, serde_yaml::from_str(settings).expect("valid YAML"));
    scenario.to_string()
}

#[test]
fn every_run_completes_and_accounts_for_all_time() {
    check_cases_of(any_case, count(150), incomplete);
}

#[test]
fn categories_of_agent_time_add_up_to_the_run_totals() {
    check_cases_of(any_case, count(50), |_, (metrics, log), _| super::classes::against_budget(metrics, log));
}

#[test]
#[ignore = "left to CI: a large sample"]
fn rate_limits_and_api_errors_do_not_change_the_output_token_count() {
    // Without these, the calls of a team do not depend on which tasks meet, or on who does them.
    let fixed = "{teamwork: {join: 0, talk: 0, integrate: 0, resolve: 0, plan: 0, report: 3}, \
                 team: {profile: {tool_loop: {orientation: 0, compact_at: 9000k}}}}";
    let generate = |number, density| {
        let mut case = case(number, density, |name| ["stall", "merging", "resource"].contains(&name));
        merge(&mut case.scenario, serde_yaml::from_str(fixed).expect("valid YAML"));
        case
    };
    let output = |log: &Log| -> u64 {
        log.steps().filter(|step| step.kind == StepKind::Work).map(|step| u64::from(step.output_tokens)).sum()
    };
    check_cases_of(generate, count(30), |case, (_, base), samplers| {
        let failures =
            ["rate_limits: [{requests_per_minute: 5, burst: 1}]", "{api_errors: {rate: 0.3}, retry: {attempts: 1}}"];
        failures.into_iter().find_map(|failure| {
            let (_, log) = run(&changed(case, failure), samplers).expect("still valid");
            (output(&log) != output(base))
                .then(|| format!("{} instead of {} with {failure}", output(&log), output(base)))
        })
    });
}

#[test]
#[ignore = "left to CI: a large sample"]
fn lead_pays_to_resolve_every_merge_conflict_despite_faults() {
    let led = |number, density| {
        let mut case = any_case(number, density);
        let setup = if number % 2 == 0 { "teammates" } else { "subagents" };
        let only_conflicts = format!("{{architecture: {setup}, teamwork: {{talk: 0, integrate: 0, plan: 0}}}}");
        merge(&mut case.scenario, serde_yaml::from_str(&only_conflicts).expect("valid YAML"));
        case
    };
    check_cases_of(led, count(60), |_, (_, log), _| {
        let owed = merge_conflicts(log).map(|(_, _, count)| count * RESOLVE * OUTPUT.1).sum::<u64>();
        // A merge that fails is booked as lost time, or not at all.
        let merges = log.steps().filter(|step| step.kind == StepKind::Merge && step.spent.coordination.as_us() > 0);
        let paid = merges.map(|step| u64::from(step.output_tokens)).sum::<u64>();
        (paid < owed).then(|| format!("{paid} of {owed} tokens paid"))
    });
}

/// Returns the place in the log, the task and the number of each report of merge conflicts.
fn merge_conflicts(log: &Log) -> impl Iterator<Item = (usize, usize, u64)> {
    log.entries.iter().enumerate().filter_map(|(place, entry)| match entry {
        Entry::Incident(it) if it.kind == IncidentKind::Repaired && it.number > 0 => {
            Some((place, it.task?.index(), u64::from(it.number)))
        }
        _ => None,
    })
}

#[test]
#[ignore = "left to CI: a large sample"]
fn only_accepted_work_causes_conflicts() {
    check_cases_of(any_case, count(60), |case, (_, log), _| {
        let has_checkpoints = !case.scenario["failure"]["checkpoint"].is_null();
        merge_conflicts(log).find_map(|(place, task, conflicts)| {
            let is_start = |entry: &Entry| matches!(entry, Entry::Start(it) if it.task.is_some_and(|it| it.index() == task));
            let before = &log.entries[..place];
            // Earlier attempts matter if they may have saved their work, or may still be under way.
            let has_rivals = has_checkpoints || case.has_any("hedge detector partition knowledge network");
            let start = if has_rivals { before.iter().position(is_start) } else { before.iter().rposition(is_start) };
            let accepted = before[start.expect("a start")..].iter().filter(|entry| {
                matches!(entry, Entry::Task(it) if matches!(it.kind, TaskEventKind::Completed { .. }) && it.task.index() != task)
            });
            let accepted = accepted.count() as u64;
            (conflicts > accepted).then(|| format!("task {task} has {conflicts} conflicts with {accepted} accepted tasks"))
        })
    });
}

#[test]
#[ignore = "left to CI: a large sample"]
fn one_agent_has_a_speedup_of_one() {
    let alone = |number, density| {
        let needs_team = ["agreement", "partition"];
        let mut case = case(number, density, |name| !needs_team.contains(&name));
        case.scenario["team"]["agents"] = json!(1);
        case
    };
    check_cases_of(alone, count(60), |case, (team, _), samplers| {
        let (solo, _) = run(&changed(case, "architecture: solo"), samplers)?;
        (!is_same(&solo, team, 1.0)).then(|| format!("{} instead of {}", team.makespan, solo.makespan))
    });
}
