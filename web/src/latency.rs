//! Latency of a task as two controls: its mean and its spread.

use brooks::internal::engine::{Dist, math};
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::simulation::Scenario;
use brooks::internal::team::Latency;

/// Number of quantiles used to estimate the spread of a distribution that has no formula for it.
const QUANTILES: u32 = 1_000;

/// Returns the distribution of the time of a task, or `None` if the latency has another form.
fn task_time(scenario: &Scenario) -> Option<&Dist> {
    let profile = &scenario.team.last()?.profile;
    match &profile.latency {
        Latency::PerTask { task, .. } if profile.learned_policy.is_none() => Some(task),
        _ => None,
    }
}

/// Returns mean and coefficient of variation as the controls show them.
pub(crate) fn values(scenario: &Scenario) -> Option<(String, String)> {
    let task = task_time(scenario)?;
    Some((rounded_text(task.mean()), rounded_text(spread(task))))
}

/// Rounds to three decimals.
fn rounded_text(value: f64) -> String {
    ((value * 1e3).round() / 1e3).to_string()
}

/// Returns the coefficient of variation: standard deviation over mean.
fn spread(dist: &Dist) -> f64 {
    match dist {
        Dist::Lognormal { sigma, .. } => (math::exp(sigma * sigma) - 1.0).sqrt(),
        Dist::Exponential { .. } => 1.0,
        Dist::Gamma { shape, .. } => 1.0 / shape.sqrt(),
        _ if dist.is_constant() => 0.0,
        _ => {
            let mean = dist.mean();
            let n = f64::from(QUANTILES);
            let deviation = |index| dist.quantile((f64::from(index) + 0.5) / n) - mean;
            let variance = (0..QUANTILES).map(|index| deviation(index) * deviation(index)).sum::<f64>() / n;
            variance.sqrt() / mean
        }
    }
}

/// Returns the setting for a changed mean or spread. A value that is not given stays as it is. An exponential
/// distribution stays exponential if only the mean changes.
pub(crate) fn setting(file: &ScenarioFile, mean: Option<&String>, spread: Option<&String>) -> Option<(String, String)> {
    if mean.is_none() && spread.is_none() {
        return None;
    }

    let scenario = file.scenario().ok()?;
    let task = task_time(&scenario)?;
    let (current_mean, current_spread) = values(&scenario)?;
    let mean = mean.unwrap_or(&current_mean);
    let value = match (task, spread) {
        (Dist::Exponential { .. }, None) => format!("exponential(mean={mean}s)"),
        _ => format!("lognormal(mean={mean}s, cv={})", spread.unwrap_or(&current_spread)),
    };

    // A latency written as a single value has no `task` key to set.
    let is_single_value = file.root().get("team.profile.latency").is_some_and(|latency| latency.entries().is_empty());
    let path = if is_single_value { "team.profile.latency" } else { "team.profile.latency.task" };
    Some((path.to_owned(), value))
}
