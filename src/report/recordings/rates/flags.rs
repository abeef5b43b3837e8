//! Writes a recorded job and its learned agents as flags of `brooks sweep`.

use crate::prediction::rates::three_digits;
use crate::report::render::shell::shell_word;
use crate::scenario::{AgentRates, RecordedJob};

/// The long name of a flag without its dashes, and its value.
pub(crate) type JobFlag = (&'static str, String);

const ARCHITECTURE: &str = "architecture";

/// Returns the flags for a job of equal tasks that is like the recorded one.
pub(crate) fn for_job(job: &RecordedJob) -> String {
    command_line(&job_flags(job))
}

/// Returns the flags for the job and for its agents.
pub(crate) fn for_job_and_agents(job: &RecordedJob, agents: &AgentRates) -> String {
    command_line(&job_and_agents(job, agents))
}

fn command_line(flags: &[JobFlag]) -> String {
    let mut words = Vec::new();
    for (name, value) in flags {
        words.push(if *name == ARCHITECTURE { "-a".to_owned() } else { format!("--{name}") });
        words.push(shell_word(value));
    }
    words.join(" ")
}

fn job_flags(job: &RecordedJob) -> Vec<JobFlag> {
    let mut flags = vec![("tasks", job.tasks.to_string())];
    if job.serial_tasks > 0 {
        flags.push(("serial", format!("{}%", three_digits(100.0 * job.serial_tasks as f64 / job.tasks as f64))));
    }
    if job.architecture != "self_claim" {
        flags.push((ARCHITECTURE, job.architecture.clone()));
    }
    flags
}

/// Lists the flags for the job and for its agents. A rate that is zero or unknown has no flag.
pub(crate) fn job_and_agents(job: &RecordedJob, agents: &AgentRates) -> Vec<JobFlag> {
    let mut flags = job_flags(job);
    flags.push(("latency", agents.task_time.clone()));
    if agents.errors > 0 {
        flags.push(("error-rate", three_digits(agents.error_rate.value).to_string()));
    }
    if let Some(probability) = agents.conflict_probability
        && agents.conflicts > 0
    {
        flags.push(("conflict-probability", three_digits(probability.value).to_string()));
    }
    if agents.tokens.are_stated() {
        flags.extend(agents.tokens.input.map(|tokens| ("input-tokens", tokens.to_string())));
        flags.extend(agents.tokens.output.map(|tokens| ("output-tokens", tokens.to_string())));
    }

    let mut settings = Vec::new();
    if let Some((per_minute, burst)) = agents.rate_limit {
        if burst == per_minute {
            flags.push(("rate-limit", per_minute.to_string()));
        } else {
            settings.push(format!("team.profile.rate_limit={{requests_per_minute: {per_minute}, burst: {burst}}}"));
        }
    }
    settings.extend(agents.cap.map(|slots| format!("team.profile.server.slots={slots}")));
    settings.extend(agents.repair_seconds.map(|seconds| format!("conflict_cost={}s", three_digits(seconds))));
    settings.extend(agents.lead_time.as_ref().map(|time| format!("latency.idle={time}")));
    flags.extend(settings.into_iter().map(|setting| ("set", setting)));
    flags
}
