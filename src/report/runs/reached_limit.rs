//! Limit of a scenario at which a run stopped, and what would help against it.

use crate::engine::Time;
use crate::record::{Ending, IncidentKind, Metrics};
use crate::report::render::number;
use crate::spec::{Limits, Spec};
use crate::team::Fallibility;

/// A limit that a run reached, other than its time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReachedLimit {
    /// Key with its value: `limits.cost ($0.30)`.
    pub name: String,
    /// Change that would help.
    pub advice: &'static str,
}

impl ReachedLimit {
    /// Returns the limit at which a run stopped, or `None` if it ended otherwise or because its time was up.
    pub fn new(limits: &Limits, run: &Metrics) -> Option<ReachedLimit> {
        // A run ends as `OutOfTime` at any limit, so only the makespan tells whether it was the time limit.
        if run.ending != Ending::OutOfTime || run.makespan >= limits.time {
            return None;
        }

        // The limit that stopped the run is the one of which the largest share is used.
        let usage = limit_usages(limits, run).into_iter().max_by(|a, b| a.used_share.total_cmp(&b.used_share))?;
        let advice = provider_advice(run).unwrap_or(usage.advice);
        Some(ReachedLimit { name: format!("{} ({})", usage.key, usage.shown_limit), advice })
    }
}

/// How much of one limit a run has used.
struct LimitUsage {
    /// The key of the limit in a scenario.
    key: &'static str,
    shown_limit: String,
    used_share: f64,
    /// The change that helps a run that stops at this limit.
    advice: &'static str,
}

fn limit_usages(limits: &Limits, run: &Metrics) -> [LimitUsage; 4] {
    let tokens = (run.input_tokens + run.output_tokens) as f64;
    [
        LimitUsage {
            key: "limits.tokens",
            shown_limit: number::tokens(limits.tokens as f64),
            used_share: tokens / limits.tokens as f64,
            advice: COST_ADVICE,
        },
        LimitUsage {
            key: "limits.cost",
            shown_limit: number::money(limits.cost),
            used_share: run.cost / limits.cost,
            advice: COST_ADVICE,
        },
        LimitUsage {
            key: "limits.calls",
            shown_limit: number::count(limits.calls),
            used_share: run.begun_calls() as f64 / limits.calls as f64,
            advice: CALLS_ADVICE,
        },
        LimitUsage {
            key: "limits.rounds",
            shown_limit: number::count(u64::from(limits.rounds)),
            used_share: f64::from(run.rounds) / f64::from(limits.rounds),
            advice: ROUNDS_ADVICE,
        },
    ]
}

/// Returns advice about the provider if most calls ran out of retries. It replaces the advice on the limit.
fn provider_advice(run: &Metrics) -> Option<&'static str> {
    let is_mostly_unanswered = run.incidents.of(IncidentKind::RetriesExhausted) > run.llm_calls;
    if !is_mostly_unanswered {
        return None;
    }
    let is_mostly_refused = run.incidents.of(IncidentKind::CallRefused) > run.incidents.of(IncidentKind::CallFailed);
    Some(if is_mostly_refused { REFUSED_CALLS_ADVICE } else { FAILED_CALLS_ADVICE })
}

const COST_ADVICE: &str = "raise the limit, or choose a cheaper team (brooks optimal --objective cost)";
const CALLS_ADVICE: &str = "raise the limit, or reduce wasted calls (--narrate shows them)";
const REFUSED_CALLS_ADVICE: &str =
    "most calls were refused by a rate limit or quota; raise it, or set when_limited: wait";
const FAILED_CALLS_ADVICE: &str = "most calls failed at the provider; check api_errors, or use a longer retry.backoff";
const ROUNDS_ADVICE: &str = "raise the limit, or use more agents, so that a round does more of the work";

/// Condition on the fault rates of an agent.
type FaultCondition = fn(&Fallibility) -> bool;

/// Faults that no attempt survives, with the change that would help.
static FATAL_FAULTS: [(FaultCondition, &str); 3] = [
    (|faults| faults.error_rate >= 1.0 && faults.detection >= 1.0, "an error_rate below 1: no attempt can succeed"),
    (|faults| faults.crash_rate >= 1.0, "a crash_rate below 1: no attempt can succeed"),
    (|faults| faults.no_progress >= 1.0, "a no_progress below 1: no attempt can succeed"),
];

/// If faults make every attempt of every worker fail, returns the change that would help. Returns `None` for a run that
/// completed or did any work.
pub(in crate::report) fn certain_failure(spec: &Spec<'_>, run: &Metrics) -> Option<&'static str> {
    if run.ending == Ending::Completed || run.budget.work > Time::ZERO {
        return None;
    }

    // If the architecture has a lead, it is the first agent. The lead works on tasks only if it is alone.
    let has_separate_lead = spec.architecture.spec().has_lead && spec.team.len() > 1;
    let worker_faults = spec.team.iter().skip(usize::from(has_separate_lead)).map(|agent| &agent.profile.fallibility);
    let (_, advice) = FATAL_FAULTS.iter().find(|(is_fatal, _)| worker_faults.clone().all(is_fatal))?;
    Some(*advice)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_limit_that_ended_a_run_is_named() {
        let run = Metrics {
            ending: Ending::OutOfTime,
            makespan: Time::from_secs(60.0),
            rounds: 3,
            llm_calls: 10,
            input_tokens: 90_000,
            output_tokens: 11_000,
            cost: 0.31,
            ..Metrics::default()
        };
        let none = Limits::generous(24);
        let name = |limits: Limits| ReachedLimit::new(&limits, &run).map(|limit| limit.name);
        assert_eq!(name(Limits { cost: 0.3, ..none }).as_deref(), Some("limits.cost ($0.30)"));
        assert_eq!(name(Limits { tokens: 100_000, ..none }).as_deref(), Some("limits.tokens (100 k)"));
        assert_eq!(name(Limits { calls: 10, cost: 0.5, ..none }).as_deref(), Some("limits.calls (10)"));
        assert_eq!(name(Limits { rounds: 3, cost: 0.5, ..none }).as_deref(), Some("limits.rounds (3)"));
        assert_eq!(name(Limits { time: Time::from_secs(60.0), cost: 0.31, ..none }), None);
        let done = Metrics { ending: Ending::Completed, ..run };
        assert_eq!(ReachedLimit::new(&Limits { cost: 0.3, ..none }, &done), None);
    }
}
