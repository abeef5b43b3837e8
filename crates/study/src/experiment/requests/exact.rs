//! Decides which figures of a request follow from the probabilities of a handwritten workflow.
//!
//! A figure is exact only if the scenario has none of the mechanisms that can change it. The tests here list the
//! harmless mechanisms, so that a new one makes the figures sampled.

use crate::experiment::requests::metric::RequestMetric;
use crate::scenario::{RareStep, SampleSize};
use crate::simulation::Scenario;
use crate::spec::{Pacing, Spec};
use crate::team::{Fallibility, Latency, Mechanisms, Profile, Provider, ReadingSpeed, Tokens, Variation, WhenLimited};
use crate::workload::{ExpectedRequest, Script};

/// Returns a metric of a scenario's requests, or `None` if it must be sampled.
pub fn exact(scenario: &Scenario, metric: RequestMetric) -> Option<f64> {
    exact_in(&Spec::of(scenario), metric)
}

/// Returns the default number of runs of one point of a handwritten workflow.
pub fn needed_runs(scenario: &Scenario) -> Option<u64> {
    Some(SampleSize::new(scenario.graph.script()?, 1)?.runs())
}

/// Returns the rarest step that matters, if `runs` runs draw it too rarely for the sampled figures.
pub fn undersampled_step(scenario: &Scenario, runs: u64) -> Option<RareStep> {
    RareStep::among(scenario.graph.script()?, runs)
}

pub(super) fn exact_in(spec: &Spec<'_>, metric: RequestMetric) -> Option<f64> {
    let script = spec.graph.script()?;
    let expected = script.expected()?;
    if !runs_each_step_once(spec) {
        return None;
    }

    match metric {
        RequestMetric::Mean => {
            let waits_for_pool = script.slots.requests.is_some_and(|slots| (slots as usize) < script.requests.len());
            (!waits_for_pool && takes_its_work(spec, expected)).then(|| expected.work())
        }
        RequestMetric::Cost => (expected.has_flat_prices && script.cache_lifetime().is_none()).then(|| expected.cost()),
        RequestMetric::Calls => Some(expected.calls()),
        RequestMetric::Tokens => Some(expected.tokens()),
        RequestMetric::Success => Some(expected.success),
        RequestMetric::P50 | RequestMetric::P95 | RequestMetric::P99 => None,
    }
}

/// Returns true if all runs of a scenario are equal: they have the same steps, and nothing else is random.
pub(super) fn has_equal_runs(spec: &Spec<'_>) -> bool {
    spec.graphs.is_none() && runs_each_step_once(spec) && has_stated_times(spec)
}

/// Returns true if the time of a request that has started is the sum of its steps: they neither overlap nor wait.
pub(super) fn takes_its_work(spec: &Spec<'_>, expected: &ExpectedRequest) -> bool {
    let rules = spec.rules;
    let concurrency = rules.requests.as_ref().map_or(spec.team.len(), |pool| pool.slots as usize);
    let is_serial = concurrency.min(expected.widest) <= 1;
    is_serial && is_serial_time_its_work(spec)
}

/// Returns the mean work of a run that is one request, if that is its exact time at a concurrency of 1.
pub(crate) fn exact_work(spec: &Spec<'_>) -> Option<f64> {
    let script = spec.graph.script()?;
    let is_one_request = spec.rules.requests.is_none() && script.requests.len() == 1;
    // The bounds on a run's work are in the workflow's own seconds only for this latency.
    let has_own_latency = all_profiles(spec, |profile| profile.latency == Latency::Recorded);
    let work = script.expected()?.work();
    (is_one_request && has_own_latency && work.is_finite() && is_serial_time_its_work(spec)).then_some(work)
}

/// Returns true if a request that runs one step at a time takes the sum of its steps.
fn is_serial_time_its_work(spec: &Spec<'_>) -> bool {
    let rules = spec.rules;
    // One step at a time never waits for a slot, unless there are other requests.
    let has_tool_slots = spec.graph.script().is_some_and(|script| !script.slots.tools.is_empty());
    let waits_for_slots = rules.requests.is_some() && (has_tool_slots || !rules.servers.is_empty());
    let waits_for_limits = !rules.provider.limits.is_empty() || !rules.provider.quotas.is_empty();

    !waits_for_slots && !waits_for_limits && runs_each_step_once(spec) && has_stated_times(spec)
}

/// Returns true if every step succeeds at its first attempt, with the tokens that the workflow gives it.
fn runs_each_step_once(spec: &Spec<'_>) -> bool {
    let rules = spec.rules;
    let harmless = Mechanisms {
        requests: rules.requests.clone(),
        servers: rules.servers.clone(),
        has_warm_up: rules.has_warm_up,
        provider: Provider { errors: Provider::default().errors, ..rules.provider.clone() },
        ..Mechanisms::default()
    };
    let refuses_calls = rules.provider.limits.iter().any(|limit| limit.when_limited != WhenLimited::Wait);
    let is_plain_team = spec.architecture_name == "self_claim" && spec.pacing == Pacing::Async;

    *rules == harmless
        && !spec.graph.script().is_some_and(Script::handles_failures)
        && !refuses_calls
        && is_plain_team
        && all_profiles(spec, |profile| {
            profile.fallibility == Fallibility::default()
                && profile.tokens == Tokens::default()
                && profile.conflict_cost.is_none()
                && profile.cache_min_tokens == 0
                && profile.learned_policy.is_none()
        })
}

/// Returns true if the team adds nothing to the time of a step.
fn has_stated_times(spec: &Spec<'_>) -> bool {
    spec.resources.is_empty()
        && all_profiles(spec, |profile| {
            profile.tool.is_none()
                && profile.variation == Variation::default()
                && profile.reading == ReadingSpeed::default()
        })
}

fn all_profiles(spec: &Spec<'_>, test: fn(&Profile) -> bool) -> bool {
    spec.team.iter().all(|agent| test(&agent.profile))
}
