//! Judges an edit at one point, by simulating both versions on the same random numbers.
//!
//! A baseline would miss the rare step of a workflow, and give no percentile of single requests. Here, all runs are
//! paired, a figure that follows from the probabilities is not sampled, and the rarest step that matters in either
//! version sets the number of runs.

use crate::experiment::Replications;
use crate::experiment::baseline::difference::{Difference, Scale, difference};
use crate::experiment::baseline::outcome::{
    COMPLETED, CheckVerdict, DEFAULT_TOLERANCE, FAILED_REQUESTS, Held, MetricOutcome, figure_of,
};
use crate::experiment::replication::runner;
use crate::experiment::requests::{BATCHES, FIRST_LONG_RUNS, LongRunBudget, RequestMetric, exact, undersampled_step};
use crate::record::{Ending, MAKESPAN_KEY};
use crate::scaling::Welford;
use crate::scenario::{RareStep, SampleSize};
use crate::simulation::Scenario;
use crate::workload::{ExpectedStep, Script};

/// By default, an undecided point gets at most this many times the runs that its rarest step needs.
const MAX_RUNS_FACTOR: u64 = 8;
/// No further runs are made for a figure whose p-value is below this. It is well below the level of the final test,
/// because the runs are inspected several times.
const DECISIVE_P_VALUE: f64 = 0.005;
/// An edited step must be drawn often enough if it changes a figure by this share of the figure's tolerance.
const NOTABLE_SHARE_OF_TOLERANCE: f64 = 0.25;

/// The recorded and the present version of a point, and their runs so far.
pub(super) struct Versions {
    scenarios: [Scenario; 2],
    samples: [Replications; 2],
}

/// The result of comparing two versions.
pub(super) struct Judged {
    /// A difference beyond its tolerance is still inconclusive, because all points of a check are tested together.
    pub(super) metrics: Vec<MetricOutcome>,
    pub(super) runs: u64,
    /// An edited step that the runs drew too rarely for a pass.
    pub(super) rare_step: Option<RareStep>,
}

impl Versions {
    /// Takes the recorded and the present scenario, whose random numbers must be aligned.
    pub(super) fn new(scenarios: [Scenario; 2]) -> Versions {
        Versions { scenarios, samples: Default::default() }
    }

    /// Like [`Versions::new`], with the first runs of each version.
    pub(super) fn with_runs(scenarios: [Scenario; 2], samples: [Replications; 2]) -> Versions {
        Versions { scenarios, samples }
    }

    /// Estimates the events in one run of each version, from the runs so far.
    pub(super) fn events_per_pair(&self) -> u64 {
        let mut events = 0;
        for sample in &self.samples {
            let counted: f64 =
                ["llm_calls", "failed_calls", "deliveries"].iter().flat_map(|name| sample.all(name)).sum();
            events += counted as u64 / sample.endings.len().max(1) as u64 + u64::from(sample.agents);
        }
        events.max(1)
    }

    /// Compares the `held` figures and those of a request, as far as `is_compared` holds for them. `fewest_runs` suffice
    /// if exact figures decide, and `max_runs` is the user's limit. The default limit is shared by this number of `points`.
    pub(super) fn judge(
        mut self,
        held: &[Held],
        is_compared: &dyn Fn(&str) -> bool,
        fewest_runs: u64,
        max_runs: Option<u64>,
        points: usize,
        done: &(dyn Fn(u64) + Sync),
    ) -> Judged {
        let mut held = self.with_request_metrics(held);
        held.retain(|held| is_compared(held.metric));
        let compare = |versions: &Versions| held.iter().map(|&held| versions.compare_metric(held)).collect::<Vec<_>>();

        self.run_to(fewest_runs, done);
        let mut metrics = compare(&self);
        let is_exact = |metric: &str| self.exact_values(metric).is_some();
        if metrics.iter().any(|metric| is_exact(metric.held.metric) && is_clearly_worse(metric)) {
            return Judged { metrics, runs: fewest_runs, rare_step: None };
        }

        let edited_step = self.rarest_edited_step(&metrics).map(|(script, step)| (script.clone(), step.clone()));
        let rare_step_in = |runs| edited_step.as_ref().and_then(|(script, step)| RareStep::of(script, step, runs));
        let for_edit =
            edited_step.as_ref().and_then(|(script, step)| SampleSize::for_chance(script, step.chance, points));
        let for_versions =
            self.scenarios.iter().filter_map(|scenario| SampleSize::new(scenario.graph.script()?, points));
        let size = for_versions.chain(for_edit).reduce(SampleSize::shared_with);

        let mut needed = size.map_or(0, SampleSize::runs);
        // The user's limit replaces the default limit on the steps of a point.
        if max_runs.is_some()
            && let Some(step) = rare_step_in(needed)
        {
            needed = step.wanted_runs;
        }
        let default_limit = size.map_or(0, |size| size.runs_up_to(MAX_RUNS_FACTOR));
        let limit = max_runs.unwrap_or(default_limit).max(fewest_runs);
        let needed = needed.min(limit);

        // A failure needs only a few dozen draws of each rare step, while a pass needs all the runs of the rarest.
        let mut runs = fewest_runs;
        while runs < limit {
            let has_draws = rare_step_in(runs).is_none()
                && self.scenarios.iter().all(|scenario| undersampled_step(scenario, runs).is_none());
            let has_failed = has_draws && runs > fewest_runs && metrics.iter().any(is_clearly_worse);
            if has_failed || (runs >= needed && metrics.iter().all(is_decided)) {
                break;
            }
            runs = (2 * runs).min(if runs < needed { needed } else { limit });
            self.run_to(runs, done);
            metrics = compare(&self);
        }
        Judged { metrics, runs, rare_step: rare_step_in(runs) }
    }

    /// Compares those figures for which `is_compared` holds, if the scenarios have long runs. Their number doubles until
    /// all figures are decided, up to `most_runs`.
    pub(super) fn judge_long_runs(
        mut self,
        held: &[Held],
        is_compared: &dyn Fn(&str) -> bool,
        most_runs: u64,
        budget: LongRunBudget<'_>,
    ) -> Vec<MetricOutcome> {
        let is_handwritten =
            self.scenarios.iter().all(|scenario| scenario.graph.script().and_then(Script::expected).is_some());
        let mut held = if is_handwritten { self.with_request_metrics(held) } else { held.to_vec() };
        held.retain(|held| is_compared(held.metric));

        let mut made = 0;
        loop {
            let runs = (2 * made).clamp(FIRST_LONG_RUNS, most_runs);
            for (sample, scenario) in self.samples.iter_mut().zip(&self.scenarios) {
                sample.append(budget.run(scenario, made..runs));
            }
            made = runs;

            let metrics: Vec<MetricOutcome> = held.iter().map(|&held| self.compare_metric(held)).collect();
            if made >= most_runs || metrics.iter().all(is_decided) || metrics.iter().any(is_clearly_worse) {
                return metrics;
            }
        }
    }

    pub(super) fn run_to(&mut self, runs: u64, done: &(dyn Fn(u64) + Sync)) {
        let made = self.samples[0].endings.len() as u64;
        if runs > made {
            let more = runner::more(&self.scenarios.each_ref(), made..runs, done);
            for (sample, more) in self.samples.iter_mut().zip(more) {
                sample.append(more);
            }
        }
    }

    /// Returns the number of requests in a run of each version.
    fn requests(&self) -> [f64; 2] {
        self.scenarios
            .each_ref()
            .map(|scenario| scenario.graph.script().map_or(1, |script| script.requests.len()) as f64)
    }

    fn has_load(&self) -> bool {
        self.requests().iter().any(|&requests| requests > 1.0)
    }

    /// Adds the mean, the p95 and the success of a request to the held figures. Each takes the tolerance of the held
    /// figures that it resembles.
    fn with_request_metrics(&self, held: &[Held]) -> Vec<Held> {
        let widest_tolerance = |metrics: &[&str]| {
            let tolerances = held.iter().filter(|held| metrics.contains(&held.metric)).map(|held| held.tolerance);
            tolerances.reduce(f64::max).unwrap_or(DEFAULT_TOLERANCE)
        };
        let [mean, p95, success] =
            [RequestMetric::Mean, RequestMetric::P95, RequestMetric::Success].map(RequestMetric::name);

        let mut all = held.to_vec();
        // The time of a single request is the makespan.
        if self.has_load() {
            all.push(Held { metric: mean, tolerance: widest_tolerance(&[MAKESPAN_KEY, p95]) });
        }
        if held.iter().all(|held| held.metric != p95) {
            all.push(Held { metric: p95, tolerance: widest_tolerance(&[MAKESPAN_KEY]) });
        }
        all.push(Held { metric: success, tolerance: widest_tolerance(&["quality", COMPLETED, FAILED_REQUESTS]) });

        // If requests arrive over time, the makespan is mostly the time until the last one arrives.
        if self.has_load() && self.scenarios.iter().any(has_arrivals) {
            all.retain(|held| held.metric != MAKESPAN_KEY);
        }
        all
    }

    pub(super) fn compare_metric(&self, held: Held) -> MetricOutcome {
        let scale = if held.is_fraction() { Scale::Absolute } else { Scale::Relative };
        let ([recorded, now], difference) = if let Some([recorded, now]) = self.exact_values(held.metric) {
            ([Some(recorded), Some(now)], Some(Difference::exact(recorded, now, scale)))
        } else if let Some(share) = RequestMetric::named(held.metric).and_then(RequestMetric::share) {
            self.compare_percentile(share)
        } else {
            let [recorded, now] = [0, 1].map(|version| self.values(version, held.metric));
            ([mean(&recorded), mean(&now)], difference(&recorded, &now, true, scale))
        };

        // If no run completes in either version, nothing has changed. Completion is checked as a separate figure.
        let is_equivalent =
            difference.map_or(recorded.is_none() && now.is_none(), |found| found.is_within(held.tolerance));
        let verdict = if is_equivalent { CheckVerdict::Equivalent } else { CheckVerdict::Inconclusive };
        MetricOutcome { held, recorded, now, difference, verdict }
    }

    /// Returns the values of a metric in both versions, if both follow from the probabilities.
    fn exact_values(&self, metric: &str) -> Option<[f64; 2]> {
        // Totals refer to the present number of requests.
        let [_, requests] = self.requests();
        let (kind, factor) = match metric {
            "makespan_s" if !self.has_load() => (RequestMetric::Mean, 1.0),
            "cost" => (RequestMetric::Cost, requests),
            "llm_calls" => (RequestMetric::Calls, requests),
            "input_tokens" | "output_tokens" => (RequestMetric::Tokens, requests),
            // The success is exact only if no step can be wrong, and the quality is then the share of successes.
            "quality" => (RequestMetric::Success, 1.0),
            _ => (RequestMetric::named(metric)?, 1.0),
        };
        let value_of = |version: usize| {
            // The probabilities do not apply if a limit has cut off some runs.
            let estimate = self.samples[version].request_metric(kind)?;
            let scenario = &self.scenarios[version];
            let value = exact(scenario, kind).filter(|_| estimate.is_exact())?;
            let expected = scenario.graph.script()?.expected()?;
            Some(match metric {
                "input_tokens" => expected.total(|step| step.input),
                "output_tokens" => expected.total(|step| step.output),
                _ => value,
            })
        };
        Some([factor * value_of(0)?, factor * value_of(1)?])
    }

    /// Returns the value of a metric in each run of a version; `None` where the run gives none.
    fn values(&self, version: usize, metric: &str) -> Vec<Option<f64>> {
        let sample = &self.samples[version];
        if metric == COMPLETED {
            return sample.endings.iter().map(|&ending| Some(f64::from(ending == Ending::Completed))).collect();
        }

        let values = figure_of(sample, &self.scenarios[version], metric).into_iter();
        if metric == RequestMetric::Success.name() {
            // A single request that fails leaves its run incomplete.
            return values.map(|value| Some(value.unwrap_or(0.0))).collect();
        }
        let requests = self.requests();
        let factor = if Held::is_total(metric) { requests[1] / requests[version] } else { 1.0 };
        values.map(|value| value.map(|value| factor * value)).collect()
    }

    /// Returns a percentile of all requests in both versions, and its relative difference.
    fn compare_percentile(&self, share: f64) -> ([Option<f64>; 2], Option<Difference>) {
        let requests = self.samples.each_ref().map(Replications::requests);
        let values = requests.map(|requests| requests.percentile(share).map(|estimate| estimate.value));
        let [Some(recorded), Some(now)] = values else { return (values, None) };

        // The requests of a run depend on each other, so whole batches of runs are left out in turn.
        let batches = BATCHES.min(self.samples[0].endings.len());
        let without_batch = |batch| {
            let [recorded, now] = requests.map(|requests| requests.percentile_without(batch, share));
            Some([recorded?, now?])
        };
        let partial_values: Option<Vec<[f64; 2]>> = (0..batches).map(without_batch).collect();
        (values, partial_values.map(|partial_values| Difference::by_jackknife([recorded, now], &partial_values)))
    }

    /// Returns the rarest step whose edit can move a sampled figure notably, with the script that has the step.
    fn rarest_edited_step(&self, metrics: &[MetricOutcome]) -> Option<(&Script, &ExpectedStep)> {
        let [Some(recorded), Some(now)] = self.scenarios.each_ref().map(|scenario| scenario.graph.script()) else {
            return None;
        };
        let [_, requests] = self.requests();

        let mut edited = Vec::new();
        for metric in metrics.iter().filter(|metric| self.exact_values(metric.held.metric).is_none()) {
            let Some(part) = step_part(metric.held.metric, self.has_load()) else { continue };
            let divisor = if Held::is_total(metric.held.metric) { requests } else { 1.0 };
            let notable = NOTABLE_SHARE_OF_TOLERANCE * metric.held.tolerance * metric.recorded.unwrap_or(0.0) / divisor;

            for (script, other) in [(recorded, now), (now, recorded)] {
                let others = steps_of(other);
                // A step without a counterpart is compared with doing nothing.
                let is_edited = |step: &&ExpectedStep| {
                    let same_role = others.iter().filter(|other| other.role == step.role).map(part);
                    same_role.chain([0.0]).all(|other| (part(step) - other).abs() > notable)
                };
                edited.extend(steps_of(script).iter().filter(is_edited).map(|step| (script, step)));
            }
        }
        edited.into_iter().min_by(|(_, a), (_, b)| a.chance.total_cmp(&b.chance))
    }
}

fn has_arrivals(scenario: &Scenario) -> bool {
    scenario.mechanisms.requests.as_ref().is_some_and(|load| load.interarrival > 0.0)
}

fn steps_of(script: &Script) -> &[ExpectedStep] {
    script.expected().map_or(&[], |expected| &expected.steps)
}

/// Returns the function for a step's contribution to a metric, per request, if the metric is a sum over steps.
fn step_part(metric: &str, has_load: bool) -> Option<fn(&ExpectedStep) -> f64> {
    let mean_time = if has_load { RequestMetric::Mean.name() } else { MAKESPAN_KEY };
    match metric {
        "cost" => Some(|step| step.cost),
        "input_tokens" => Some(|step| step.input),
        "output_tokens" => Some(|step| step.output),
        _ if metric == mean_time => Some(|step| step.seconds),
        _ => None,
    }
}

fn mean(values: &[Option<f64>]) -> Option<f64> {
    let moments: Welford = values.iter().flatten().copied().collect();
    (moments.n() > 0).then(|| moments.mean())
}

fn is_decided(metric: &MetricOutcome) -> bool {
    metric.verdict == CheckVerdict::Equivalent
        || metric.difference.is_some_and(|difference| difference.p_outside(metric.held.tolerance) < DECISIVE_P_VALUE)
}

fn is_clearly_worse(metric: &MetricOutcome) -> bool {
    let has_worsened = metric.difference.is_some_and(|found| (found.estimate > 0.0) != metric.held.more_is_better());
    metric.verdict != CheckVerdict::Equivalent && has_worsened && is_decided(metric)
}
