//! Builds the scenario of a recording of attempts, and compares a simulation of the recorded team with the recording.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde_json::{Value, json};

use crate::engine::{Time, number};
use crate::experiment::replication::runner;
use crate::prediction::rates::estimate::{Z_95, learn, three_digits};
use crate::prediction::rates::prices::{fit_stated_costs, mean_list_prices};
use crate::problem::{Note, Problems, plural};
use crate::scaling::Summary;
use crate::scenario::library::{Files, no_files};
use crate::scenario::{
    AgentRates, AttemptFormat, DEFAULT_TASK_SIZE, RecordedJob, RecordedRates, ScenarioFile, SelfCheck,
};
use crate::trace::attempts::AttemptLog;
use crate::trace::ledger::Ledger;
use crate::trace::{Bill, StatedRest};
use crate::workload::TaskGraph;

/// The runs of a team simulate about this many attempts in all, within the next two bounds.
const SIMULATED_ATTEMPTS: usize = 50_000;
const RUNS_OF_LONGEST_LOG: usize = 10;
const MOST_RUNS: usize = 100;
/// A simulated time is rough beyond the first relative error, and says nothing reliable beyond the second.
const ROUGH_ERROR: f64 = 0.1;
const UNRELIABLE_ERROR: f64 = 1.0 / 3.0;
/// A task needs a size, even if its first attempt took no time.
const SMALLEST_SIZE: f64 = 1e-3;

/// Returns the scenario in which each recorded task keeps its time and its dependencies.
pub(crate) fn scenario(
    file_name: &str,
    title: Option<String>,
    log: &AttemptLog,
    bill: &Bill,
    ledger: Ledger,
) -> Result<ScenarioFile, Problems> {
    let rates = learn(&[log]);
    let mut document = job_document(log, &profile(log, &rates));
    if let Some(title) = title {
        document["name"] = title.into();
    }

    // Unlike times, sizes leave the mean to the profile, so that `--latency` can replace it.
    let mean_size = if rates.tokens.is_only_output() { rates.tokens.output.map(|tokens| tokens as f64) } else { None };
    let size_per_second = mean_size.unwrap_or(DEFAULT_TASK_SIZE) / rates.latency.value;
    for (index, task) in log.tasks.iter().enumerate() {
        let size = (task.time.as_secs() * size_per_second).max(SMALLEST_SIZE);
        document["workload"]["tasks"][index]["size"] = format!("{} tokens", (size * 1e6).round() / 1e6).into();
    }

    if let Some(prices) = mean_list_prices(log, bill).or_else(|| fit_stated_costs(&[log])) {
        document["prices"] = json!({ "input": prices.input, "output": prices.output });
        if rates.tokens.cached_share > 0.0 {
            document["prices"]["cached_input"] = prices.cached_input.into();
        }
    }
    match rates.rate_limit {
        // The workers of a table retried until they got through, so their limit holds calls back.
        Some((per_minute, burst)) if log.is_table => {
            document["team"]["profile"]["rate_limit"] = json!({ "requests_per_minute": per_minute, "burst": burst });
        }
        Some((per_minute, _)) => document["rate_limits"] = json!([{ "requests_per_minute": per_minute }]),
        None => {}
    }

    let file = ScenarioFile::from_json(file_name, &document, &no_files())?;
    let mut job = checked_job(log, &file)?;
    job.cost = bill.total().or(job.cost);
    let trace = Some(Arc::new(log.trace().clone()));
    Ok(file.with_rates(Some(RecordedRates { agents: rates, job, ledger: Some(ledger), trace })))
}

/// Returns what the user should know about such a scenario.
pub(crate) fn notes(file: &ScenarioFile) -> Vec<Note> {
    let Some(job) = file.rates().map(|rates| &rates.job) else { return Vec::new() };
    let mut notes = Vec::from_iter(job.check.warning("the simulation", job.agents, job.seconds));
    // Programs find this note for every trace of a team.
    if let SelfCheck::Close(simulated) = job.check
        && !job.is_table()
    {
        let [recorded, simulated] = [job.seconds, simulated].map(number::seconds);
        let team = plural(job.agents, "agent");
        let text =
            format!("as a check, the recorded work took {recorded}; simulated with {team}, it takes {simulated}");
        notes.push(Note::new("reproduction", text));
    }
    if job.cost.is_some_and(|cost| cost > 0.0) && file.root().key("prices").is_none() {
        notes.push(Note::new("missing-tokens", "the log has costs but no tokens, so no cost is predicted"));
    }
    notes
}

/// Simulates the recorded job with a profile, which passes through its text as it does for a user.
pub(crate) fn check_profile(log: &AttemptLog, profile: String) -> Result<RecordedJob, Problems> {
    let files: Files = Arc::new(move |_| Ok(profile.clone().into_bytes()));
    let document = job_document(log, &json!("learned.yaml"));
    checked_job(log, &ScenarioFile::from_json(&log.trace().header.trace, &document, &files)?)
}

/// Returns the recorded team and tasks, without the sizes of the tasks.
fn job_document(log: &AttemptLog, profile: &Value) -> Value {
    let mut tasks = Vec::new();
    for task in &log.tasks {
        let mut entry = json!({ "id": task.id });
        if !task.depends_on.is_empty() {
            entry["depends_on"] = json!(task.depends_on);
        }
        tasks.push(entry);
    }

    let mut document = json!({
        "team": { "agents": log.agents, "profile": profile },
        "architecture": architecture(log),
        "replications": (SIMULATED_ATTEMPTS / log.attempts.len()).clamp(RUNS_OF_LONGEST_LOG, MOST_RUNS),
    });
    document["workload"]["tasks"] = tasks.into();
    document
}

fn architecture(log: &AttemptLog) -> &str {
    log.trace().header.architecture.as_deref().unwrap_or("self_claim")
}

fn profile(log: &AttemptLog, rates: &AgentRates) -> Value {
    let mut profile = json!({
        "latency": { "task": format!("{}s", Time::from_secs(rates.latency.value).as_secs()) },
        "error_rate": three_digits(rates.error_rate.value),
    });
    if let Some(time) = &rates.lead_time {
        profile["latency"]["idle"] = time.as_str().into();
    }
    if let Some(probability) = rates.conflict_probability {
        profile["conflict_probability"] = three_digits(probability.value).into();
    }
    if let Some(seconds) = rates.repair_seconds {
        profile["conflict_cost"] = format!("{}s", three_digits(seconds)).into();
    }
    if let Some(slots) = rates.cap {
        profile["server"] = json!({ "slots": slots });
    }
    if log.is_table {
        profile["log"] = json!({ "concurrency": log.agents });
    }

    let tokens = rates.tokens;
    if !tokens.is_only_output() {
        // With this section, agents also read the outputs of dependencies. A table's input already includes those.
        let output = tokens.output.unwrap_or(0);
        let counted_twice = if tokens.reads_dependencies { 0.0 } else { output as f64 * reads_per_attempt(log) };
        let input = tokens.input.unwrap_or(0).saturating_sub(counted_twice as u64);
        profile["tokens"] = json!({ "system": input, "output": output });
        if tokens.cached_share > 0.0 {
            profile["tokens"]["cached_share"] = three_digits(tokens.cached_share).into();
        }
    }
    profile
}

/// Returns about how many outputs of other agents a simulated attempt reads. An agent reads each output only once.
fn reads_per_attempt(log: &AttemptLog) -> f64 {
    let mut readers: BTreeMap<&str, usize> = BTreeMap::new();
    for dependency in log.tasks.iter().flat_map(|task| &task.depends_on) {
        *readers.entry(dependency).or_default() += 1;
    }
    let reads: usize = readers.values().map(|&count| count.min(log.agents - 1)).sum();
    reads as f64 / log.attempts.len() as f64
}

/// Describes the recorded job, with the result of simulating it as `file`.
fn checked_job(log: &AttemptLog, file: &ScenarioFile) -> Result<RecordedJob, Problems> {
    let scenario = file.scenario()?;
    let runs = file.replications();
    let mut times = runner::run(&[&scenario], runs, &|_| ())[0].completed_makespans();
    let check = match Summary::from_sample(&mut times) {
        Some(simulated) if 2 * simulated.n as u64 > runs => compare(log.duration.as_secs(), &simulated),
        _ => SelfCheck::Unfinished,
    };

    let trace = log.trace();
    let format = if !log.is_table {
        AttemptFormat::Trace
    } else if trace.header.is_application() && !trace.header.is_pool_from_team() {
        AttemptFormat::RequestTable
    } else {
        AttemptFormat::TeamTable
    };
    Ok(RecordedJob {
        trace: trace.header.trace.clone(),
        format,
        architecture: architecture(log).to_owned(),
        agents: log.agents as u32,
        tasks: log.tasks.len(),
        serial_tasks: depth(&scenario.graph),
        failed_tasks: log.failed_tasks,
        calls: trace.steps.len(),
        pause_seconds: log.pause.as_secs(),
        seconds: log.duration.as_secs(),
        cost: StatedRest::from_steps(trace, &mut trace.steps.iter(), &|_| None).total_with(None),
        check,
    })
}

/// The recording is one run, so a difference within the spread of the simulated runs is chance.
fn compare(recorded: f64, simulated: &Summary) -> SelfCheck {
    let difference = (simulated.mean - recorded).abs();
    if difference <= (ROUGH_ERROR * recorded).max(Z_95 * simulated.sd) {
        SelfCheck::Close(simulated.mean)
    } else if difference <= UNRELIABLE_ERROR * recorded {
        SelfCheck::Rough(simulated.mean)
    } else {
        SelfCheck::Missed(simulated.mean)
    }
}

/// Returns the number of dependencies on the longest chain.
fn depth(graph: &TaskGraph) -> usize {
    let mut depths = vec![0; graph.len()];
    for &task in graph.topological() {
        depths[task.index()] = graph[task].depends_on.iter().map(|other| depths[other.index()] + 1).max().unwrap_or(0);
    }
    depths.into_iter().max().unwrap_or(0)
}
