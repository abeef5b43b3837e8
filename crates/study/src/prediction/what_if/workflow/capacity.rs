//! The highest load that the rate limits and the servers of a workflow allow.
//!
//! The load is the number of requests per minute. The search simulates one trial for each load, and bisects between the
//! highest load that passed and the lowest that failed. A trial passes if few requests fail and the deadline is met.
//!
//! A rate limit has one or more allowances, such as requests per minute and tokens per minute. The tightest limit or
//! server is the one that sustains the lowest load. Slots are the places for concurrent calls in a tool or a pool.

use std::collections::BTreeMap;

use crate::engine::{Samplers, Time};
use crate::experiment::Replications;
use crate::experiment::requests::{Bottleneck, Demand, LimitUse, PoolTime, RequestMetric};
use crate::prediction::what_if::as_workload::MISS;
use crate::prediction::what_if::workflow::question::requests_in;
use crate::prediction::what_if::workflow::recorded::RecordedWorkflow;
use crate::prediction::what_if::workflow::sampling::{CapacityInterval, FEWEST_FOR_INTERVAL};
use crate::prediction::what_if::workflow::servers;
use crate::problem::{Problem, Problems};
use crate::record::{Ending, Incident, IncidentKind, Observer, Step, WorkflowTotals};
use crate::scaling::tails::betainc;
use crate::scenario::{ModelSharing, Node, ScenarioFile, TEAM_SIZE};
use crate::simulation::{Scenario, Simulator};
use crate::spec::Spec;
use crate::team::ServerSpec;
use crate::workload::Script;

/// The share of the requests that may fail because of a rate limit.
pub const TOLERATED_FAILURES: f64 = 0.01;
/// The number of requests in a trial, unless the scenario states it or the requests have very many steps.
const DEFAULT_REQUESTS: usize = 4_000;
/// A trial gets fewer requests, down to this number, to stay within [`MOST_STEPS`].
const FEWEST_REQUESTS: usize = 200;
/// The number of steps that a trial should not exceed.
const MOST_STEPS: usize = 200_000;
/// The search ends when its bounds differ by this share.
const PRECISION: f64 = 0.011;
/// At this share of the load that the tightest limit sustains, requests hardly ever overlap.
const LIGHT_LOAD: f64 = 0.001;
/// Without a rate limit, the search starts at this many requests per minute.
const FIRST_RATE: f64 = 10.0;
/// Without a rate limit, the search gives up above this many requests per minute.
const HIGHEST_RATE: f64 = 1e5;
/// A deadline applies to the 95th percentile, so one request in this many may be late.
const LATE_ONE_IN: usize = 20;
/// One request in this many, at the start of a trial, does not count towards the share of failures.
const WARM_UP_ONE_IN: usize = 20;
/// Another sample of requests plausibly misses the deadline if it does so with more than this probability.
const MIN_PLAUSIBLE_PROBABILITY: f64 = 0.05;
/// A trial that lasts fewer deadlines than this may end before a queue has filled up.
const DEADLINES_PER_TRIAL: f64 = 10.0;
/// While no trial has passed, the load is halved until it is this many times below its upper bound.
const HALVING_RANGE: f64 = 3.0;
/// After the halving, each step divides the load by this number.
const LARGE_STEP_DIVISOR: f64 = 16.0;
/// The calls that a limit stopped are negligible up to this share of the number of requests.
const NEGLIGIBLE_STOPS: f64 = TOLERATED_FAILURES / 2.0;
/// If the deadline is the constraint, the capacity is confirmed on the requests of this many runs.
const CONFIRMING_RUNS: u64 = 6;
/// The search is repeated on all those runs if their p95 differs from the first run's by more than this share.
const CONFIRMING_TOLERANCE: f64 = 0.1;

/// The answer to `optimal --objective load`.
#[expect(clippy::struct_excessive_bools, reason = "independent findings")]
pub struct Capacity {
    pub name: String,
    pub seed: u64,
    /// The most seconds that 95 % of the requests may take.
    pub deadline: Option<f64>,
    /// The highest load that passed. `None` if even a light one fails, or if the recording is not reproduced.
    pub passed: Option<LoadTrial>,
    /// The lowest load that did not pass. `None` if all passed, up to what the tightest limit sustains.
    pub failed: Option<LoadTrial>,
    pub limits: Vec<LimitUse>,
    pub recorded: Option<RecordedWorkflow>,
    /// The requests of each trial.
    pub requests: usize,
    /// The runs of each trial, each with that many requests.
    pub runs: u64,
    pub concurrency: u32,
    /// The most attempts that a call gets, and true if the scenario states that number itself.
    pub attempts: (u32, bool),
    /// True if the scenario states times between arrivals, which the search replaces.
    pub replaces_arrivals: bool,
    /// True if calls share a server or a resource, so that load slows them down.
    pub has_queues: bool,
    /// True if a model server, a tool or the pool sustains fewer requests than any rate limit.
    pub is_server_tightest: bool,
    /// The tool or the pool of workers whose slots sustain fewer requests than anything else, if there is one.
    pub tightest_slots: Option<Bottleneck>,
    /// Where the capacity may lie, given that the recorded requests are a sample.
    pub interval: Option<CapacityInterval>,
    /// The lowest and the highest p95 of single runs at the capacity, if a handwritten workflow is bound by its deadline.
    pub p95_range: Option<[f64; 2]>,
    /// The models that may share a server, and the capacity if they do. Set only if that is much lower.
    pub if_shared: Option<(Vec<ModelSharing>, f64)>,
    /// The models whose speed is unknown, as in [`WorkflowSweep`](super::WorkflowSweep).
    pub unknown_speeds: Vec<String>,
    pub servers: Vec<ServerSpec>,
    /// True if `servers` are the servers that the recording shows.
    pub has_fitted_servers: bool,
}

/// A simulation of requests that arrive at random.
#[derive(Clone, Copy, Debug)]
pub struct LoadTrial {
    /// Requests per minute.
    pub rate: f64,
    /// The median time of a request, in seconds.
    pub p50: f64,
    /// The 95th percentile of the time of a request, in seconds.
    pub p95: f64,
    /// The share of the requests in which a rate limit refused the last attempt of a call.
    pub failed_share: f64,
    /// The share of the requests that missed the deadline.
    late_share: f64,
    /// False if the run was cut short by the scenario's key `limits`, which is unrelated to rate limits.
    pub is_complete: bool,
    /// The indices of the rate limit and of its allowance that stopped the most calls, unless those calls are too few
    /// to matter.
    limit: Option<(usize, usize)>,
}

impl Capacity {
    /// Finds the capacity. If the recording leaves open whether some models share a server, the search is repeated with
    /// these models on the slowest servers that fit the recording.
    ///
    /// # Errors
    ///
    /// If the scenario is invalid or is not a workflow, or if nothing bounds its load.
    pub fn search(file: &ScenarioFile, deadline: Option<f64>) -> Result<Capacity, Problems> {
        let mut capacity = Capacity::search_scenario(file, deadline)?;
        let Some(passed) = capacity.passed else { return Ok(capacity) };
        let has_load = true;
        let Some((models, slowest_file)) = servers::on_slowest_servers(file, &capacity.servers, has_load) else {
            return Ok(capacity);
        };

        let slowest = Capacity::search_scenario(&slowest_file, deadline)?;
        let slowest_rate = slowest.passed.map_or(0.0, |trial| trial.rate);
        if let Some(interval) = &mut capacity.interval {
            let slowest_low = slowest.interval.map_or(slowest_rate, |slowest_interval| slowest_interval.low);
            interval.low = interval.low.min(slowest_low);
        }
        let is_much_lower = passed.rate > (1.0 + MISS) * slowest_rate;
        capacity.if_shared = is_much_lower.then_some((models, slowest_rate));
        Ok(capacity)
    }

    /// Finds the capacity of one scenario, between zero and what the tightest limit or server sustains. All trials have
    /// the same requests.
    fn search_scenario(file: &ScenarioFile, deadline: Option<f64>) -> Result<Capacity, Problems> {
        let Some(workflow) = file.workflow() else {
            let message = "only a workflow has a capacity in requests";
            return Err(refusal(file, "--objective load", message, "a file of spans, or workload.workflow"));
        };
        let (requests, base_scenario) = choose_trial_size(file)?;
        let bounds = LoadBounds::find(file, &base_scenario, deadline)?;

        let rules = &base_scenario.mechanisms;
        let recorded = workflow.recording().map(|runs| RecordedWorkflow::new(file.name(), runs, runs.likely().len()));
        let mut capacity = Capacity {
            name: file.name().to_owned(),
            seed: file.seed(),
            deadline,
            passed: None,
            failed: None,
            limits: bounds.limits,
            recorded: recorded.transpose()?,
            requests,
            runs: 1,
            concurrency: base_scenario.team.len() as u32,
            attempts: (rules.provider.retry.attempts, file.root().get("retry.attempts").is_some()),
            replaces_arrivals: file.root().get("workload.requests.interarrival").is_some(),
            has_queues: bounds.has_queues,
            is_server_tightest: bounds.is_server_tightest,
            tightest_slots: bounds.tightest_slots,
            interval: None,
            p95_range: None,
            if_shared: None,
            unknown_speeds: workflow.unknown_speeds(file.root(), &[]),
            servers: rules.servers.clone(),
            has_fitted_servers: workflow.recording().is_some_and(|runs| runs.sharing.fitted() == rules.servers),
        };

        let rate_factor = arrival_rate_factor(&base_scenario, requests);
        let run = |rate: f64| {
            let scenario = scenario_under_load(file, requests, rate / rate_factor)?;
            Ok(LoadTrial::run(&scenario, rate, deadline))
        };
        capacity.run_trials(bounds.max_rate, &run)?;

        let has_every_trial_passed = capacity.is_found() && capacity.failed.is_none();
        if bounds.max_rate.is_none() && has_every_trial_passed {
            let is_diverted = bounds.demands.iter().any(|demand| demand.is_diverted);
            return Err(if is_diverted { always_answered(file) } else { deadline_always_met(file, requests) });
        }
        capacity.interval = capacity.capacity_interval(&bounds.demands, &run)?;

        let is_bound_by_deadline = capacity.failed.is_some_and(|trial| capacity.is_late(&trial));
        if is_bound_by_deadline && capacity.recorded.is_none() {
            capacity.confirm(file, bounds.max_rate)?;
        }
        Ok(capacity)
    }

    /// Tests the capacity on further runs, because the p95 of one run near an overload is noisy. If they disagree, the
    /// search is repeated on all runs.
    fn confirm(&mut self, file: &ScenarioFile, max_rate: Option<f64>) -> Result<(), Problems> {
        let Some(passed) = self.passed else { return Ok(()) };
        let requests = self.requests;
        let deadline = self.deadline;
        let mut runs = confirming_runs(&scenario_under_load(file, requests, passed.rate)?);

        let p95 = runs.request_metric(RequestMetric::P95);
        if p95.is_some_and(|p95| (p95.value - passed.p95).abs() > CONFIRMING_TOLERANCE * passed.p95) {
            self.passed = None;
            self.failed = None;
            self.runs = CONFIRMING_RUNS;
            self.run_trials(max_rate, &|rate| {
                Ok(LoadTrial::run_pooled(&scenario_under_load(file, requests, rate)?, rate, deadline))
            })?;
            let Some(passed) = self.passed else { return Ok(()) };
            runs = confirming_runs(&scenario_under_load(file, requests, passed.rate)?);
        }

        let p95s = runs.completed(RequestMetric::P95.name());
        let ends = p95s.iter().copied().reduce(f64::min).zip(p95s.iter().copied().reduce(f64::max));
        self.p95_range = ends.map(|(low, high)| [low, high]);
        Ok(())
    }

    /// Runs trials until the highest load that passed is close to the lowest that failed.
    fn run_trials(
        &mut self,
        max_rate: Option<f64>,
        run: &dyn Fn(f64) -> Result<LoadTrial, Problems>,
    ) -> Result<(), Problems> {
        if self.is_unreliable() {
            return Ok(());
        }

        while let Some(rate) = self.next_rate(max_rate) {
            let trial = run(rate)?;
            let passes = trial.is_complete && trial.failed_share <= TOLERATED_FAILURES && !self.is_late(&trial);
            if passes {
                self.passed = Some(trial);
            } else {
                self.failed = Some(trial);
            }
        }
        Ok(())
    }

    /// Returns the interval of the capacity, or `None` if there is no capacity or too few requests were recorded.
    fn capacity_interval(
        &self,
        demands: &[Demand],
        run: &dyn Fn(f64) -> Result<LoadTrial, Problems>,
    ) -> Result<Option<CapacityInterval>, Problems> {
        let (Some(passed), Some(recording)) = (self.passed, &self.recorded) else { return Ok(None) };
        let recorded = recording.requests();
        if recorded < FEWEST_FOR_INTERVAL {
            return Ok(None);
        }
        let mut interval = CapacityInterval::new(passed.rate, demands, recorded, self.seed);

        // Another sample of requests might miss the deadline even under a light load. Its capacity would be zero.
        let may_miss_deadline = may_have_too_many_late(passed.late_share, recorded)
            && may_have_too_many_late(run(LIGHT_LOAD * passed.rate)?.late_share, recorded);
        if may_miss_deadline && let Some(interval) = &mut interval {
            interval.low = 0.0;
        }
        Ok(interval)
    }

    /// Returns the rate to try next, in three significant digits, or `None` if the search is over.
    fn next_rate(&self, max_rate: Option<f64>) -> Option<f64> {
        let Some(high) = self.failed.map(|trial| trial.rate).or(max_rate) else {
            // Without an upper bound, raise the load tenfold until a trial fails.
            let rate = self.passed.map_or(FIRST_RATE, |low| 10.0 * low.rate);
            return (rate <= HIGHEST_RATE).then_some(rate);
        };
        let rate = match self.passed {
            Some(low) if high - low.rate <= PRECISION * high => return None,
            Some(low) => (low.rate * high).sqrt(),
            // Without a known maximum, the search began at `FIRST_RATE`.
            None => lower_rate(high, max_rate.unwrap_or(FIRST_RATE))?,
        };
        // Formatting and parsing rounds to three significant digits.
        format!("{rate:.2e}").parse().ok()
    }

    /// Returns true if some load passed.
    pub fn is_found(&self) -> bool {
        self.passed.is_some()
    }

    /// Returns true if the 95th percentile of a trial misses the deadline.
    pub fn is_late(&self, trial: &LoadTrial) -> bool {
        self.deadline.is_some_and(|deadline| trial.p95 > deadline)
    }

    /// Returns true if the capacity may be too high because the trials were short. That is the case if no limit or
    /// server explains the capacity, and a trial may have ended before its queue filled up.
    pub fn is_trial_short(&self) -> bool {
        let (Some(trial), Some(deadline)) = (self.passed, self.deadline) else { return false };
        let is_bound_by_server = self.is_server_tightest && self.failed.is_none();
        let has_limit = self.binding().is_some() || is_bound_by_server;
        let trial_seconds = 60.0 * self.requests as f64 / trial.rate;
        !has_limit && trial_seconds < DEADLINES_PER_TRIAL * deadline
    }

    /// Returns true if the simulation misses the recorded time at the recorded concurrency.
    pub fn is_unreliable(&self) -> bool {
        self.recorded.as_ref().is_some_and(|recorded| recorded.reproduction.misses())
    }

    /// Returns the rate limit that determines the capacity: the limit that stopped the most calls just above the
    /// capacity, or the tightest limit if no trial failed.
    ///
    /// Returns `None` if requests are late above the capacity although no limit holds them up, or if a server is full
    /// first.
    pub fn binding(&self) -> Option<&LimitUse> {
        let Some(failed) = self.failed else {
            return if self.is_found() && !self.is_server_tightest { LimitUse::tightest(&self.limits) } else { None };
        };
        self.limits.iter().find(|limit| Some(limit.index) == failed.limit)
    }
}

/// The rate limits, servers and slots that bound the load of a scenario.
struct LoadBounds {
    limits: Vec<LimitUse>,
    /// What the requests demand of each set of slots, rate limit and server.
    demands: Vec<Demand>,
    /// The requests per minute that the tightest of them sustains.
    max_rate: Option<f64>,
    // These three become the fields of `Capacity` with the same names.
    has_queues: bool,
    is_server_tightest: bool,
    tightest_slots: Option<Bottleneck>,
}

impl LoadBounds {
    /// Finds the bounds of `scenario`, which was built from `file`. Fails if any load would pass.
    fn find(file: &ScenarioFile, scenario: &Scenario, deadline: Option<f64>) -> Result<LoadBounds, Problems> {
        let demands = Demand::all(scenario, PoolTime::Alone);
        let limits = Demand::limits(&demands);
        let rate_of_limits = LimitUse::tightest(&limits).map(LimitUse::sustained);
        let has_slots = |demand: &Demand| {
            matches!(demand.bottleneck, Bottleneck::Pool | Bottleneck::Tool(_) | Bottleneck::ConcurrentCalls(_))
        };
        let has_queues = states_queues(file) || demands.iter().any(has_slots);
        // A queue only slows requests down, so it bounds the load only together with a deadline.
        let is_bounded = rate_of_limits.is_some() || (has_queues && deadline.is_some());
        if !is_bounded {
            return Err(unbounded_load(file));
        }

        let tightest =
            demands.iter().filter(|demand| !demand.is_diverted).min_by(|a, b| a.sustained.total_cmp(&b.sustained));
        let max_rate = tightest.map(|demand| demand.sustained);
        let is_server_tightest = max_rate.is_some_and(|rate| rate_of_limits.is_none_or(|allowed| rate < allowed));
        let tightest_slots = tightest.filter(|demand| has_slots(demand)).map(|demand| demand.bottleneck.clone());
        Ok(LoadBounds { limits, demands, max_rate, has_queues, is_server_tightest, tightest_slots })
    }
}

/// Returns the rate to try below `high` while no trial has passed. The load falls gently near `start_rate`, and then in
/// large steps. Returns `None` once the load is about as low as a light load.
fn lower_rate(high: f64, start_rate: f64) -> Option<f64> {
    if high > start_rate / HALVING_RANGE {
        return Some(high / 2.0);
    }
    let is_above_light_load = high > 2.0 * LIGHT_LOAD * start_rate;
    is_above_light_load.then(|| high / LARGE_STEP_DIVISOR)
}

/// Returns the number of requests in each trial, and the scenario in which they arrive at one per minute.
fn choose_trial_size(file: &ScenarioFile) -> Result<(usize, Scenario), Problems> {
    let scenario_with = |requests: usize| scenario_under_load(file, requests, 1.0);
    let Some(stated) = file.root().get("workload.requests.count").and_then(Node::whole) else {
        return largest_trial(&scenario_with);
    };

    // A count with arrival times describes one of a sweep's many runs. A single run of that length is too short.
    if file.root().get("workload.requests.interarrival").is_some() {
        let (requests, scenario) = largest_trial(&scenario_with)?;
        if requests > stated as usize {
            return Ok((requests, scenario));
        }
    }
    Ok((stated as usize, scenario_with(stated as usize)?))
}

fn confirming_runs(scenario: &Scenario) -> Replications {
    Replications::run(scenario, 0..CONFIRMING_RUNS, &Samplers::default())
}

/// Returns the error for a workflow whose fallbacks or racers answer at any load.
fn always_answered(file: &ScenarioFile) -> Problems {
    let message = "every load passes, because a fallback or a racer answers the calls that the rate limits refuse";
    refusal(file, "--objective load", message, "a rate limit on that step too, or a --deadline that it misses")
}

/// Returns the error for a deadline that even the highest load meets.
fn deadline_always_met(file: &ScenarioFile, requests: usize) -> Problems {
    let message = format!("{requests} requests meet the deadline even if they arrive all but together");
    refusal(file, "--deadline", &message, "a shorter one, rate_limits, or a higher workload.requests.count")
}

fn refusal(file: &ScenarioFile, path: &str, message: &str, expected: &str) -> Problems {
    Problems::one(Problem::new("combination", file.name(), 0, path, message, expected))
}

/// Returns the error for a scenario in which any load would pass.
fn unbounded_load(file: &ScenarioFile) -> Problems {
    let expected = "your account's limits, such as --set 'rate_limits=[{requests_per_minute: 500}]', or a \
                    --deadline and servers or slots";
    refusal(file, "rate_limits", "no rate limit that all requests share bounds the load", expected)
}

/// Returns true if the scenario lists any server, resource or quota.
fn states_queues(file: &ScenarioFile) -> bool {
    let has_children = |node: &Node| !node.items().is_empty() || !node.entries().is_empty();
    ["servers", "resources", "quotas"].iter().any(|key| file.root().key(key).is_some_and(has_children))
}

/// Returns the actual arrivals per minute in a scenario that asks for one per minute.
///
/// Every trial has the same random arrivals, whose actual rate is a percent or two off the requested one. Each trial
/// divides this factor out.
fn arrival_rate_factor(scenario: &Scenario, requests: usize) -> f64 {
    let last_request = Spec::of(scenario).graph.script().and_then(|script| script.requests.last());
    match last_request {
        Some(last) if requests > 1 => 60.0 * (requests - 1) as f64 / last.arrival.as_secs(),
        _ => 1.0,
    }
}

/// Returns true if a sample of `requests` plausibly misses the deadline, when each is late with probability `share`.
fn may_have_too_many_late(share: f64, requests: usize) -> bool {
    let too_many_late = (requests / LATE_ONE_IN + 1) as f64;
    // The incomplete beta function gives the binomial probability that at least `too_many_late` requests are late.
    share > 0.0
        && betainc(too_many_late, requests as f64 - too_many_late + 1.0, share, 1.0 - share) > MIN_PLAUSIBLE_PROBABILITY
}

/// Returns the scenario in which `requests` requests arrive at random, at `rate` per minute.
fn scenario_under_load(file: &ScenarioFile, requests: usize, rate: f64) -> Result<Scenario, Problems> {
    let count = Node::from(requests as u32);
    let gaps = Node::from(&*format!("exponential(mean={:.6}s)", 60.0 / rate));
    let mut point = vec![("workload.requests.count", &count), ("workload.requests.interarrival", &gaps)];
    // An axis with a single value fixes the concurrency, so the trial uses that value.
    if let Some(sizes) = file.axes().iter().find(|axis| axis.path == TEAM_SIZE && axis.values.len() == 1) {
        point.push((TEAM_SIZE, &sizes.values[0]));
    }
    file.at(&point)
}

/// Returns the largest number of requests, up to `DEFAULT_REQUESTS`, that keeps a trial within about `MOST_STEPS`, and
/// the scenario with these requests. The number is at least `FEWEST_REQUESTS`.
fn largest_trial(scenario_with: &dyn Fn(usize) -> Result<Scenario, Problems>) -> Result<(usize, Scenario), Problems> {
    let fewest = scenario_with(FEWEST_REQUESTS)?;
    let requests_within_step_limit = MOST_STEPS * FEWEST_REQUESTS / fewest.graph.len();
    let mut requests = requests_within_step_limit.min(DEFAULT_REQUESTS);
    while requests > FEWEST_REQUESTS {
        // A scenario with too many steps is invalid. In that case, try half as many requests.
        if let Ok(scenario) = scenario_with(requests) {
            return Ok((requests, scenario));
        }
        requests /= 2;
    }
    Ok((FEWEST_REQUESTS, fewest))
}

impl LoadTrial {
    /// Like [`LoadTrial::run`], but takes the times from the requests of all confirming runs.
    fn run_pooled(scenario: &Scenario, rate: f64, deadline: Option<f64>) -> LoadTrial {
        let first = LoadTrial::run(scenario, rate, deadline);
        let runs = confirming_runs(scenario);
        let p50 = runs.request_metric(RequestMetric::P50).map_or(first.p50, |time| time.value);
        let p95 = runs.request_metric(RequestMetric::P95).map_or(first.p95, |time| time.value);
        LoadTrial { p50, p95, ..first }
    }

    fn run(scenario: &Scenario, rate: f64, deadline: Option<f64>) -> LoadTrial {
        let spec = Spec::of(scenario);
        let requests = requests_in(scenario);
        let mut observer = LimitObserver {
            script: spec.graph.script(),
            has_failed: vec![false; requests],
            was_turned_away: vec![false; requests],
            is_late: vec![false; requests],
            deadline: deadline.map(Time::from_secs),
            ..LimitObserver::default()
        };
        let ending = Simulator::compile(spec.clone(), &Samplers::default()).run(spec.architecture, 0, &mut observer);

        // The first requests find the buckets of the rate limits full, so they do not count.
        let after_warm_up = &observer.has_failed[requests / WARM_UP_ONE_IN..];
        let most_stops = observer.stops.into_iter().max_by_key(|(_, calls)| *calls);
        let negligible_stops = NEGLIGIBLE_STOPS * requests as f64;
        LoadTrial {
            rate,
            p50: observer.totals.p50.as_secs(),
            p95: observer.totals.p95.as_secs(),
            failed_share: after_warm_up.iter().filter(|failed| **failed).count() as f64 / after_warm_up.len() as f64,
            late_share: observer.is_late.iter().filter(|late| **late).count() as f64 / requests as f64,
            is_complete: ending == Ending::Completed,
            limit: most_stops.filter(|(_, calls)| *calls as f64 > negligible_stops).map(|(limit, _)| limit),
        }
    }
}

/// Notes what the rate limits do to the requests of a run.
#[derive(Default)]
struct LimitObserver<'a> {
    script: Option<&'a Script>,
    /// By request: true if a rate limit refused the last attempt of a call.
    was_turned_away: Vec<bool>,
    /// By request: true if it was turned away, and no fallback or racer answered instead.
    has_failed: Vec<bool>,
    /// By request: true if a step ended after the deadline.
    is_late: Vec<bool>,
    deadline: Option<Time>,
    /// True if the latest call that failed was refused.
    was_refused: bool,
    /// The number of calls that were refused or held back, by the indices of the rate limit and of its allowance.
    stops: BTreeMap<(usize, usize), u64>,
    totals: WorkflowTotals,
}

impl Observer for LimitObserver<'_> {
    fn step(&mut self, step: &Step) {
        if let (Some(script), Some(task), Some(deadline)) = (self.script, step.task, self.deadline) {
            let request = script.steps[task.index()].request as usize;
            self.is_late[request] |= step.end - script.requests[request].arrival > deadline;
        }
    }

    fn incident(&mut self, incident: &Incident) {
        if incident.kind == IncidentKind::CallRefused {
            self.was_refused = true;
        } else if matches!(incident.kind, IncidentKind::CallFailed | IncidentKind::StepTimedOut) {
            self.was_refused = false;
        }

        let (Some(task), Some(script)) = (incident.task, self.script) else { return };
        let request = script.steps[task.index()].request as usize;
        self.was_turned_away[request] |= incident.kind == IncidentKind::RetriesExhausted && self.was_refused;
        if !script.has_scopes() || incident.kind == IncidentKind::RequestFailed {
            self.has_failed[request] |= self.was_turned_away[request];
        }
    }

    fn rate_limited(&mut self, limit: usize, allowance: usize) {
        *self.stops.entry((limit, allowance)).or_default() += 1;
    }

    fn workflow(&mut self, totals: &WorkflowTotals) {
        self.totals = *totals;
    }
}
