//! Counts the attempts of one or more recordings, and estimates the rates of their agents.

use crate::engine::Time;
use crate::prediction::rates::probability::Trials;
use crate::scaling::stats::{mean, squared_deviations};
use crate::scenario::{AgentRates, AttemptTokens, RateEstimate};
use crate::trace::Rejection;
use crate::trace::attempts::{AttemptLog, TaskAttempt};

/// The 97.5th percentile of the standard normal distribution.
pub(super) const Z_95: f64 = 1.96;
/// Times with a smaller coefficient of variation are written as a constant.
const LEAST_CV: f64 = 0.005;
/// The largest coefficient of variation that a scenario accepts.
const MOST_CV: f64 = 10.0;

/// Pools the attempts of all `logs`.
pub(crate) fn learn(logs: &[&AttemptLog]) -> AgentRates {
    let mut outcomes = Outcomes::default();
    for log in logs {
        for attempt in &log.attempts {
            outcomes.add(attempt, log.is_table);
        }
    }

    // Long tasks conflict more often, so counting their retries would overstate the time of a task.
    let task_times = Times::new(logs.iter().flat_map(|log| &log.tasks).map(|task| task.time));
    let lead_times = Times::new(logs.iter().flat_map(|log| &log.lead_calls).copied());
    let attempts = logs.iter().flat_map(|log| &log.attempts);
    AgentRates {
        tasks: task_times.count,
        attempts: attempts.clone().count(),
        errors: outcomes.errors.hits(),
        outside_conflicts: outcomes.outside_conflicts,
        conflicts: outcomes.conflicts.hits(),
        overlaps: outcomes.conflicts.chances(),
        refusals: logs.iter().map(|log| log.refusals).sum(),
        latency: task_times.estimate(),
        error_rate: outcomes.errors.estimate().expect("a recording of attempts has an accepted task"),
        conflict_probability: outcomes.conflicts.estimate(),
        task_time: task_times.distribution(),
        lead_time: (lead_times.count > 0).then(|| lead_times.distribution()),
        repair_seconds: mean(attempts.filter_map(|attempt| attempt.repair).map(Time::as_secs)),
        rate_limit: logs.iter().filter_map(|log| log.limit).map(|limit| (limit.per_minute, limit.burst)).max(),
        cap: logs.iter().filter_map(|log| log.pool.as_ref()?.pool.cap).max().map(|cap| cap as u32),
        tokens: mean_tokens(logs),
    }
}

/// Rounds to three significant digits, which changes a value by at most 0.5 %.
pub fn three_digits(value: f64) -> f64 {
    format!("{value:.2e}").parse().unwrap_or(value)
}

#[derive(Default)]
struct Outcomes {
    errors: Trials,
    conflicts: Trials,
    outside_conflicts: usize,
}

impl Outcomes {
    /// Counts an attempt for each test that it reached. Real teams test before they merge, so a failure hides a
    /// conflict. In the simulator, a conflict hides a failure.
    fn add(&mut self, attempt: &TaskAttempt, tests_come_first: bool) {
        // Without an overlap, the conflict came from outside the team, and would also happen to one agent.
        let is_logged_conflict = attempt.rejection == Some(Rejection::Conflict);
        let is_from_outside = is_logged_conflict && attempt.overlaps == 0;
        self.outside_conflicts += usize::from(is_from_outside);

        let has_failed = is_from_outside || attempt.rejection == Some(Rejection::Failure);
        if tests_come_first || has_failed || !is_logged_conflict {
            self.errors.add(1, has_failed);
        }

        let has_conflict = is_logged_conflict || attempt.repair.is_some();
        if attempt.overlaps > 0 && (has_conflict || !tests_come_first || !has_failed) {
            self.conflicts.add(attempt.overlaps, has_conflict);
        }
    }
}

/// A sample of times, in seconds.
struct Times {
    count: usize,
    mean: f64,
    sd: f64,
}

impl Times {
    fn new(times: impl Iterator<Item = Time>) -> Times {
        let seconds: Vec<f64> = times.map(Time::as_secs).collect();
        let count = seconds.len();
        let sd = (squared_deviations(&seconds) / count.max(1) as f64).sqrt();
        Times { count, mean: mean(seconds).unwrap_or(0.0), sd }
    }

    fn estimate(&self) -> RateEstimate {
        let margin = Z_95 * self.sd / (self.count as f64).sqrt();
        RateEstimate { value: self.mean, low: (self.mean - margin).max(0.0), high: self.mean + margin }
    }

    fn distribution(&self) -> String {
        if self.sd <= LEAST_CV * self.mean {
            return format!("{}s", Time::from_secs(self.mean).as_secs());
        }
        format!("lognormal(mean={}s, cv={:.2})", three_digits(self.mean), (self.sd / self.mean).min(MOST_CV))
    }
}

fn mean_tokens(logs: &[&AttemptLog]) -> AttemptTokens {
    let mut inputs = Vec::new();
    let mut outputs = Vec::new();
    let mut cached = 0.0;
    let mut read = 0.0;
    let mut unanswered = 0;
    for log in logs {
        // In a trace, the tokens of a repaired step include the repair, which the simulator adds by itself.
        for attempt in log.attempts.iter().filter(|attempt| log.is_table || attempt.repair.is_none()) {
            let step = &log.trace().steps[attempt.step];
            inputs.extend(step.usage.input.map(|tokens| f64::from(tokens.saturating_sub(attempt.read_tokens))));
            outputs.extend(step.usage.output.map(f64::from));
            cached += f64::from(step.usage.cache_read.unwrap_or(0));
            read += f64::from(attempt.read_tokens);
            unanswered += usize::from(!step.is_call() && step.tokens().is_none());
        }
    }

    AttemptTokens {
        input: mean_count(&inputs, unanswered),
        output: mean_count(&outputs, unanswered),
        cached_share: (cached / (inputs.iter().sum::<f64>() + read).max(1.0)).min(1.0),
        reads_dependencies: read > 0.0,
    }
}

/// Returns the mean of the stated counts and of some calls that failed without tokens, or `None` if none is stated.
fn mean_count(counts: &[f64], unanswered: usize) -> Option<u64> {
    (!counts.is_empty()).then(|| (counts.iter().sum::<f64>() / (counts.len() + unanswered) as f64).round() as u64)
}
