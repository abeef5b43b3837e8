//! The columns of sweeps of model 1, which recorded fewer figures than later models, and the metrics that other
//! stored tables may lack.

use crate::engine::Digest;
use crate::experiment::time_shares::TimeShares;
use crate::record::{INCIDENTS, METRICS, Metrics, TimeBudget, WaitingByCause};

/// Metrics of model 1, in stored order.
pub(super) const METRIC_NAMES: [&str; 25] = [
    "makespan_s",
    "rounds",
    "idle_rounds",
    "llm_calls",
    "attempts",
    "lost_claims",
    "temporal_violations",
    "conflicts",
    "messages_sent",
    "deliveries",
    "concurrent_writes",
    "rewrites_any",
    "rewrites_cross_agent",
    "failed_tests",
    "straggler_gap_s",
    "barrier_waste",
    "input_tokens",
    "output_tokens",
    "cost",
    "quality",
    "work_s",
    "coordination_s",
    "waiting_s",
    "lost_s",
    "rework_s",
];

/// Columns of model 1 that are now causes of waiting, each with its cause.
pub const SHARE_COLUMNS: [(&str, &str); 2] = [("share.at_barrier", "barrier"), ("share.in_queue", "queue")];

/// Returns true for a column of figures that model 1 did not record.
pub fn lacks(column: &str) -> bool {
    let figure = column.split('.').next().unwrap_or(column);
    let mut figures = METRICS.iter().map(|metric| metric.name).chain(INCIDENTS.iter().map(|row| row.name));
    matches!(column, "unfinished_tokens" | "unfinished_cost" | "share.service")
        || column.starts_with("share.waiting_")
        || (figures.any(|name| name == figure) && !METRIC_NAMES.contains(&figure))
}

/// The first row of [`METRICS`] that the tables of models 2 and 3 lack. New metrics are added at the end of that list.
const FIRST_LATER_METRIC: &str = "quota_wait_s";

/// Returns true for a column such as `escalated_tasks.mean`, whose metric a stored table of any model may lack.
pub fn is_later_metric(column: &str) -> bool {
    let figure = column.split('.').next().unwrap_or(column);
    METRICS.iter().skip_while(|metric| metric.name != FIRST_LATER_METRIC).any(|metric| metric.name == figure)
}

/// Sets the two causes of waiting that model 1 recorded. The cause of the remaining wait is unknown.
pub(super) fn set_causes(shares: &mut TimeShares, barrier: f64, queue: f64) {
    let unknown = (shares.part("waiting") - barrier - queue).max(0.0);
    shares.causes = TimeBudget::default().waiting_by_cause.parts().map(|(cause, _)| match cause {
        "barrier" => barrier,
        "queue" => queue,
        "unknown" => unknown,
        _ => 0.0,
    });
}

/// Returns the digest that model 1 gave a run. It hashed barrier and queue time in the positions that now hold
/// dependency and barrier time.
pub fn run_digest(run: &Metrics) -> Digest {
    let WaitingByCause { barrier, queue, .. } = run.budget.waiting_by_cause;
    let waiting_by_cause = WaitingByCause { dependencies: barrier, barrier: queue, ..WaitingByCause::default() };
    Metrics { budget: TimeBudget { waiting_by_cause, ..run.budget }, ..*run }.digest()
}
