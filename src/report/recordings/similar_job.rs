//! Describes a recording as a job of equal tasks, in the flags of `brooks sweep`.

use crate::prediction::rates::three_digits;
use crate::report::recordings::rates::flags::{self, JobFlag};
use crate::scaling::stats::Welford;
use crate::scenario::{PriceFile, ScenarioFile};
use crate::trace::pool::{LimitUnit, PoolTask, WorkerPool};
use crate::trace::{Trace, TraceStep};

/// Returns the flags of a job like the recorded one. Only a pool and a recording of attempts have such a job.
pub(crate) fn flags(file: &ScenarioFile) -> Option<Vec<JobFlag>> {
    match file.rates() {
        Some(rates) => Some(flags::job_and_agents(&rates.job, &rates.agents)),
        None => pool_flags(file.workflow()?.pool()?, file.recording()?.traces.first()?),
    }
}

fn pool_flags(pool: &WorkerPool, trace: &Trace) -> Option<Vec<JobFlag>> {
    // Equal tasks cannot describe stages or a pipeline.
    let ([stage], [_]) = (&pool.stages[..], &pool.stations[..]) else { return None };
    let times: Welford = stage.tasks.iter().map(busy_seconds).collect();
    if times.n() < 2 || times.mean() <= 0.0 {
        return None;
    }

    let mut flags = vec![("tasks", times.n().to_string()), ("latency", format!("{}s", three_digits(times.mean())))];
    if times.sd() > 0.0 {
        flags.push(("spread", format!("{}%", three_digits(100.0 * times.sd() / times.mean()))));
    }

    let calls: Vec<&TraceStep> = trace.steps.iter().filter(|step| step.is_call()).collect();
    let input: Option<u64> = calls.iter().map(|call| call.usage.input.map(u64::from)).sum();
    let output: Option<u64> = calls.iter().map(|call| call.usage.output.map(u64::from)).sum();
    if let Some((input, output)) = input.zip(output) {
        flags.extend(priced_model(trace, &calls).map(|model| ("model", model.to_owned())));
        flags.push(("input-tokens", input.div_ceil(times.n() as u64).to_string()));
        flags.push(("output-tokens", output.div_ceil(times.n() as u64).to_string()));
    }

    flags.extend(rate_limit(pool).map(|limits| ("rate-limit", limits)));
    Some(flags)
}

/// Returns the limits that the provider stated for the pool's only model, or else those that its refusals suggest.
fn rate_limit(pool: &WorkerPool) -> Option<String> {
    let stated = pool.stated_limits();
    let mut limits = Vec::new();
    if stated.iter().all(|limit| limit.model == stated[0].model) {
        limits.extend(stated.iter().map(|limit| format!("{}={}", unit_name(limit.unit), limit.per_minute)));
    }
    if limits.is_empty() {
        limits.extend(pool.limit.map(|limit| format!("requests={}", limit.per_minute)));
    }
    limits.extend(pool.cap.map(|calls| format!("concurrent={calls}")));
    (!limits.is_empty()).then(|| limits.join(","))
}

fn unit_name(unit: LimitUnit) -> &'static str {
    match unit {
        LimitUnit::Requests => "requests",
        LimitUnit::Tokens => "tokens",
        LimitUnit::InputTokens => "input",
        LimitUnit::OutputTokens => "output",
    }
}

/// Returns the time for which a task keeps its worker busy, without the waits for a rate limit.
fn busy_seconds(task: &PoolTask) -> f64 {
    let served = task.calls.iter().filter(|call| !call.is_refusal);
    served.map(|call| (call.end - call.start + call.pause).as_secs()).sum()
}

/// Returns the model of the calls, if they all have the same one and its price is built in.
fn priced_model<'a>(trace: &'a Trace, calls: &[&'a TraceStep]) -> Option<&'a str> {
    let model = trace.model_of(calls.first()?)?;
    let is_only_model = calls.iter().all(|call| trace.model_of(call) == Some(model));
    let has_price = PriceFile::built_in().models().any(|(name, _)| name == model);
    (is_only_model && has_price).then_some(model)
}
