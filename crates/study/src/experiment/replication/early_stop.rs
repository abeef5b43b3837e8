//! Stops the runs of a large job as soon as its result is known.
//!
//! A run of 10,000 tasks already averages over 10,000 draws, so a few runs give its mean time and cost. But a few runs
//! would miss anything rare, such as an outage. The rule therefore applies only to the jobs that the flags of
//! `brooks sweep --tasks` can describe. Even those may have a rare long task, so the mean time must also be precise
//! enough with the variance that follows from the stated times.
//!
//! The decision depends only on the scenario's own runs, so it is the same for any number of threads or shards.

use crate::experiment::Replications;
use crate::experiment::replication::identical_runs::{is_equal_batch, is_plain_batch};
use crate::experiment::replication::stated_deviation::StatedDeviation;
use crate::record::Ending;
use crate::scaling::Welford;
use crate::scaling::stats::t95;
use crate::scenario::ScenarioFile;
use crate::simulation::Scenario;
use crate::spec::{Limits, Spec};
use crate::team::{ApiErrors, Batching, Fallibility, Mechanisms, Profile, Renewal};

/// The 95 % intervals of the mean time and cost must be within this share of the means.
pub const PRECISION: f64 = 0.01;
/// The half-width of a 95 % interval in standard errors, if the variance is known.
const Z_95: f64 = 1.96;
/// The fewest runs after which a job may stop.
pub(crate) const FIRST_CHECKPOINT: u64 = 5;
/// The numbers of runs after which a job may stop.
const CHECKPOINTS: [u64; 4] = [FIRST_CHECKPOINT, 10, 20, 40];
/// The runs must have taken at least this many events. A smaller job gets all its runs within a fraction of a second.
const MIN_EVENTS: u64 = 100_000;
/// Runs do not pause at a checkpoint unless their events, multiplied by this factor, are expected to reach `MIN_EVENTS`.
const EVENTS_SAFETY_FACTOR: u64 = 2;
/// Without a rate limit, a job with fewer tasks would need ten attempts at each to reach `MIN_EVENTS` in 40 runs. Its
/// time would then vary too much anyway.
const MIN_TASKS_WITHOUT_LIMIT: usize = 250;

/// Returns true if a file describes a batch of tasks, and leaves the number of its runs open. Assertions keep all runs,
/// because they may be about rare events.
pub(crate) fn is_allowed_in(file: &ScenarioFile) -> bool {
    let root = file.root();
    let needs_all_runs = root.key("replications").is_some() || root.key("assert").is_some() || file.is_adaptive();
    let is_batch = root.get("workload.amdahl").is_some() && file.rates().is_none() && !file.is_scaled();
    is_batch && !needs_all_runs
}

/// What the rule knows about the runs of one scenario so far.
#[derive(Clone, Default)]
pub(crate) struct EarlyStop {
    runs: u64,
    events: u64,
    has_unfinished_run: bool,
    time: Welford,
    cost: Welford,
    /// Tokens stand in for the cost if there are no prices.
    tokens: Welford,
    stated: StatedDeviation,
}

impl EarlyStop {
    /// Returns `None` if the rule does not apply to the scenario.
    pub(crate) fn new(scenario: &Scenario) -> Option<EarlyStop> {
        let spec = Spec::of(scenario);
        let has_limit = !spec.rules.provider.limits.is_empty();
        let may_be_large = has_limit || spec.graph.len() >= MIN_TASKS_WITHOUT_LIMIT;
        if !may_be_large || !has_no_rare_events(&spec) {
            return None;
        }
        Some(EarlyStop { stated: StatedDeviation::new(&spec)?, ..EarlyStop::default() })
    }

    /// Returns an upper bound on the standard deviation that the stated times give the time of a run. It is infinite for
    /// a team with a lead.
    pub(crate) fn deviation_bound(&self) -> f64 {
        self.stated.bound
    }

    /// Adds the runs that follow.
    pub(crate) fn add(&mut self, sample: &Replications) {
        self.runs += sample.endings.len() as u64;
        self.events += sample.events();
        self.has_unfinished_run |= sample.count(Ending::Completed) < sample.endings.len();

        for &seconds in sample.all_makespans() {
            self.time.push(seconds);
        }
        for &cost in sample.all_costs() {
            self.cost.push(cost);
        }
        for (input, output) in sample.all_input_tokens().iter().zip(sample.all_output_tokens()) {
            self.tokens.push(input + output);
        }
    }

    /// Returns the total number of runs to reach next. It equals the runs so far if no more are needed.
    pub(crate) fn runs_wanted(&self, most_runs: u64) -> u64 {
        // The first run shows whether the job is large.
        if self.runs == 0 {
            return most_runs.min(1);
        }
        if self.is_known() {
            return self.runs;
        }
        self.first_checkpoint(most_runs, |runs| EVENTS_SAFETY_FACTOR * self.events_of(runs) >= MIN_EVENTS)
    }

    /// Predicts the number of runs at which the job will stop.
    pub(crate) fn runs_expected(&self, most_runs: u64) -> u64 {
        if self.is_known() {
            return self.runs;
        }
        self.first_checkpoint(most_runs, |runs| self.would_suffice(runs))
    }

    /// Returns true if the job needs no further runs.
    pub(crate) fn is_known(&self) -> bool {
        CHECKPOINTS.contains(&self.runs) && !self.has_unfinished_run && self.would_suffice(self.runs)
    }

    /// Returns the first later checkpoint that `is_promising`, or else `most_runs`.
    fn first_checkpoint(&self, most_runs: u64, is_promising: impl Fn(u64) -> bool) -> u64 {
        if self.has_unfinished_run {
            return most_runs;
        }
        let checkpoint = CHECKPOINTS.into_iter().find(|&runs| runs > self.runs && is_promising(runs));
        checkpoint.map_or(most_runs, |runs| runs.min(most_runs))
    }

    /// Returns true if this many runs like those so far would be large enough and precise enough.
    fn would_suffice(&self, runs: u64) -> bool {
        let t = t95(runs as usize);
        let mut figures = [&self.time, &self.cost, &self.tokens].into_iter();
        self.events_of(runs) >= MIN_EVENTS
            && Z_95 * self.stated.estimate / (runs as f64).sqrt() <= PRECISION * self.time.mean()
            && figures.all(|figure| t * (figure.variance() / runs as f64).sqrt() <= PRECISION * figure.mean())
    }

    /// Returns the events of this many runs like those so far.
    fn events_of(&self, runs: u64) -> u64 {
        self.events * runs / self.runs.max(1)
    }
}

/// Returns true if all that is random in a run is the time, the errors and the conflicts of single calls.
fn has_no_rare_events(spec: &Spec<'_>) -> bool {
    let Some(agent) = spec.team.first() else { return false };
    let faults = &agent.profile.fallibility;
    // If calls are repeated, an unlucky run may need one more window of a limit, which can last a day.
    let repeats_calls = faults.error_rate > 0.0 || faults.conflict_probability > 0.0;
    let mut allowances = spec.rules.provider.limits.iter().flat_map(|limit| &limit.allows);
    let has_window = allowances.any(|allowed| matches!(allowed.renewal, Renewal::Window { .. }));
    // A resource without a service time is a cap on concurrent calls.
    let has_only_caps = spec.resources.iter().all(|resource| resource.service.is_none());

    !(repeats_calls && has_window)
        && has_only_caps
        && has_only_errors_and_conflicts(&agent.profile)
        && has_only_provider_limits(spec.rules)
        && spec.limits == Limits::generous(spec.graph.len())
        && if spec.architecture.spec().has_lead { is_equal_batch(spec) } else { is_plain_batch(spec) }
}

fn has_only_errors_and_conflicts(profile: &Profile) -> bool {
    let other_faults = Fallibility { error_rate: 0.0, conflict_probability: 0.0, ..profile.fallibility.clone() };
    other_faults == Fallibility::default()
        && profile.batching == Batching::default()
        && profile.learned_policy.is_none()
        && profile.learned.is_none()
}

/// Returns true if the only rules are the provider's limits, and how the client deals with them.
fn has_only_provider_limits(rules: &Mechanisms) -> bool {
    let of_provider = Mechanisms { provider: rules.provider.clone(), ..Mechanisms::default() };
    *rules == of_provider && rules.provider.errors == ApiErrors::default() && rules.provider.quotas.is_empty()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the rule after runs with these times, each of which took `events`.
    fn after(times: &[f64], events: u64) -> EarlyStop {
        let runs = times.len() as u64;
        EarlyStop { runs, events: runs * events, time: times.iter().copied().collect(), ..EarlyStop::default() }
    }

    #[test]
    fn five_runs_suffice_only_if_they_are_large_and_precise() {
        // The standard deviation is 0.79, so the interval is 2.776 * 0.79 / sqrt(5) = 0.98 wide on each side.
        let precise = [99.0, 99.5, 100.0, 100.5, 101.0];
        let noisy = [98.9, 99.5, 100.0, 100.5, 101.1];

        assert_eq!(after(&precise, 20_000).runs_wanted(100), 5);
        assert_eq!(after(&precise, 19_999).runs_wanted(100), 10);
        assert_eq!(after(&noisy, 20_000).runs_wanted(100), 10);
    }

    #[test]
    fn equal_runs_do_not_suffice_if_the_stated_times_vary_more() {
        // 1.96 * 2 / sqrt(n) is at most 1 from n = 16 on.
        let stated = StatedDeviation { estimate: 2.0, bound: 5.0 };
        let rule = EarlyStop { stated, ..after(&[100.0; 5], 20_000) };
        assert_eq!((rule.runs_wanted(100), rule.runs_expected(100)), (10, 20));
    }

    #[test]
    fn noisy_cost_needs_more_runs() {
        let cost = [1.0, 1.1, 0.9, 1.0, 1.0].into_iter().collect();
        assert_eq!(EarlyStop { cost, ..after(&[100.0; 5], 20_000) }.runs_wanted(100), 10);
    }

    #[test]
    fn small_job_gets_all_its_runs_after_the_first() {
        assert_eq!(after(&[100.0], 1_000).runs_wanted(100), 100);
        assert_eq!(after(&[100.0; 40], 2_499).runs_wanted(100), 100);
        assert_eq!(after(&[100.0; 40], 2_500).runs_wanted(100), 40);
    }

    #[test]
    fn unfinished_run_rules_out_an_early_stop() {
        let rule = EarlyStop { has_unfinished_run: true, ..after(&[100.0; 5], 20_000) };
        assert_eq!((rule.runs_wanted(100), rule.runs_expected(100)), (100, 100));
    }
}
