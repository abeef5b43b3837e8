//! Writes a recorded job and its learned agents as flags of `brooks sweep`.

use crate::prediction::rates::three_digits;
use crate::report::render::shell::shell_word;
use crate::scenario::{AgentRates, RecordedJob};

/// Returns the flags for a job of equal tasks that is like the recorded one.
pub(crate) fn for_job(job: &RecordedJob) -> String {
    let mut flags = vec![format!("--tasks {}", job.tasks)];
    if job.serial_tasks > 0 {
        flags.push(format!("--serial {}%", three_digits(100.0 * job.serial_tasks as f64 / job.tasks as f64)));
    }
    if job.architecture != "self_claim" {
        flags.push(format!("-a {}", shell_word(&job.architecture)));
    }
    flags.join(" ")
}

/// Returns the flags for the job and for its agents. A rate that is zero or unknown has no flag.
pub(crate) fn for_job_and_agents(job: &RecordedJob, agents: &AgentRates) -> String {
    let mut flags = vec![for_job(job), format!("--latency {}", shell_word(&agents.task_time))];
    if agents.errors > 0 {
        flags.push(format!("--error-rate {}", three_digits(agents.error_rate.value)));
    }
    if let Some(probability) = agents.conflict_probability
        && agents.conflicts > 0
    {
        flags.push(format!("--conflict-probability {}", three_digits(probability.value)));
    }
    if agents.tokens.are_stated() {
        flags.extend(agents.tokens.input.map(|tokens| format!("--input-tokens {tokens}")));
        flags.extend(agents.tokens.output.map(|tokens| format!("--output-tokens {tokens}")));
    }

    let mut settings = Vec::new();
    if let Some((per_minute, burst)) = agents.rate_limit {
        if burst == per_minute {
            flags.push(format!("--rate-limit {per_minute}"));
        } else {
            settings.push(format!("team.profile.rate_limit={{requests_per_minute: {per_minute}, burst: {burst}}}"));
        }
    }
    settings.extend(agents.cap.map(|slots| format!("team.profile.server.slots={slots}")));
    settings.extend(agents.repair_seconds.map(|seconds| format!("conflict_cost={}s", three_digits(seconds))));
    settings.extend(agents.lead_time.as_ref().map(|time| format!("latency.idle={time}")));
    flags.extend(settings.iter().map(|setting| format!("--set {}", shell_word(setting))));
    flags.join(" ")
}
