//! Computes the requests a minute that each shared resource of a workflow sustains.
//!
//! The resources are the pool of workers, tools with slots, model servers, and the allowances of rate limits. The demand
//! of a handwritten workflow follows from its probabilities, so it does not depend on the seed. The demand of a
//! recording is sampled, and so is the time in a pool whose requests overlap their steps or wait inside it. With
//! timeouts, races, fallbacks or a cache, the demand is that of simulated requests.

use std::cell::OnceCell;
use std::sync::Arc;

use crate::engine::{Samplers, Time};
use crate::experiment::oversized_calls::calls_under;
use crate::experiment::requests::exact::takes_its_work;
use crate::experiment::requests::step_use::{StepUse, simulated_uses, written_uses};
use crate::record::{Observer, WorkflowTotals};
use crate::scaling::stats::Welford;
use crate::simulation::{Scenario, Simulator};
use crate::spec::Spec;
use crate::team::provider::{CountedTokens, LimitedModels};
use crate::team::{CountedUse, LimitScope, RateLimit, Renewal, ServerSpec, WhenLimited};
use crate::workload::{ExpectedRequest, Script, ScriptOrigin, ScriptSlots, TaskGraph};

pub(super) const POOL_KEY: &str = "workload.requests.slots";
/// Under load, a demand is sampled over about this many steps.
const SAMPLED_STEPS: usize = 40_000;
/// At most this many replications are drawn to reach [`SAMPLED_STEPS`].
const MAX_DRAWS: usize = 200;
/// Without load, a demand is sampled over at least this many requests.
const SAMPLED_REQUESTS: usize = 8;
/// A sampled utilisation within so many standard errors of 1 counts as full use.
const STANDARD_ERRORS: f64 = 3.0;
/// However small the sample, a utilisation further than this below 1 does not count as full use.
const WIDEST_MARGIN: f64 = 0.05;
/// The relative error that rounding times to microseconds can cause.
const ROUNDING: f64 = 1e-5;
/// Some providers count a call as at least its `max_tokens`. This is reported if it would multiply the use of an
/// allowance by more than this factor.
const NOTABLE_MAX_TOKENS_FACTOR: f64 = 1.05;
/// The [variability](Demand::variability) of random arrivals that all need an exponential time.
pub(super) const USUAL_VARIABILITY: f64 = 2.0;

/// Something that all requests share, and that serves only so many of them.
#[derive(Clone, Debug, PartialEq)]
pub enum Bottleneck {
    Pool,
    Tool(String),
    /// An index into `servers`.
    Server(usize),
    Limit(LimitUse),
    /// The name of a resource that limits concurrent calls.
    ConcurrentCalls(String),
}

impl Bottleneck {
    /// Returns the pool or the tool whose slots a key sets.
    pub fn with_slots_at(path: &str) -> Option<Bottleneck> {
        if path == POOL_KEY {
            return Some(Bottleneck::Pool);
        }
        Some(Bottleneck::Tool(path.strip_prefix("tools.")?.strip_suffix(".slots")?.to_owned()))
    }

    /// Returns the scenario key that sets its size.
    pub fn key(&self) -> String {
        match self {
            Bottleneck::Pool => POOL_KEY.to_owned(),
            Bottleneck::Tool(name) => format!("tools.{name}.slots"),
            Bottleneck::Server(index) => format!("servers[{index}].slots"),
            Bottleneck::Limit(LimitUse { index: (limit, _), .. }) => format!("rate_limits[{limit}]"),
            Bottleneck::ConcurrentCalls(name) => format!("resources.{name}.capacity"),
        }
    }

    pub fn limit(&self) -> Option<&LimitUse> {
        if let Bottleneck::Limit(limit) = self { Some(limit) } else { None }
    }
}

/// One allowance of a rate limit that all requests share, such as 500 calls a minute.
#[derive(Clone, Debug, PartialEq)]
pub struct LimitUse {
    /// The indices of the rate limit, and of the allowance within it.
    pub(crate) index: (usize, usize),
    /// The model that the limit is restricted to. `None` if the limit counts all calls of the workflow.
    pub model: Option<String>,
    /// What the allowance counts: `request`, `token`, `input token` or `output token`.
    pub unit: &'static str,
    /// The units that are allowed per minute.
    pub per_minute: f64,
    /// The mean number of units that a request to the workflow uses.
    pub per_request: f64,
    /// The mean use if each call counted as at least its recorded `max_tokens`. Set only if that is notably higher.
    pub with_max_tokens: Option<f64>,
}

impl LimitUse {
    /// Returns the requests per minute that use up the allowance.
    pub fn sustained(&self) -> f64 {
        self.per_minute / self.per_request
    }

    /// Returns the allowance that sustains the fewest requests.
    pub fn tightest(limits: &[LimitUse]) -> Option<&LimitUse> {
        limits.iter().min_by(|a, b| a.sustained().total_cmp(&b.sustained()))
    }
}

/// How the time for which a request holds a worker is simulated, if it does not follow from the workflow.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum PoolTime {
    /// With the waits that the scenario's load causes.
    UnderLoad,
    /// With no other request under way.
    Alone,
}

/// The demand of the requests on one bottleneck.
#[derive(Clone, Debug)]
pub struct Demand {
    pub bottleneck: Bottleneck,
    /// `None` for a rate limit, and for a server that only slows down.
    pub slots: Option<u32>,
    /// The requests per minute that use it up.
    pub sustained: f64,
    /// The arrival rate divided by `sustained`. `None` unless the requests arrive over time.
    pub utilisation: Option<f64>,
    /// True if the queue grows for as long as requests arrive, or if a sample cannot rule that out.
    pub is_overloaded: bool,
    /// True for a rate limit whose refused calls a fallback or a racer may answer. It then does not bound the load.
    pub is_diverted: bool,
    /// What each request of the first replication uses of it.
    pub(crate) by_request: Vec<f64>,
    /// The mean square of what a request uses, divided by the square of the mean. It is 2 for exponential times, and
    /// 100 if only 2 % of the requests need such a time. The time that a queue takes to settle is proportional to it.
    pub(super) variability: f64,
}

impl Demand {
    /// Returns the demand on each tool, server and allowance that the requests use, and then on the pool.
    pub fn all(scenario: &Scenario, pool_time: PoolTime) -> Vec<Demand> {
        let spec = Spec::of(scenario);
        let Some(script) = spec.graph.script() else { return Vec::new() };
        let meter = Meter { spec: &spec, script, unlimited: OnceCell::new(), limited: OnceCell::new() };

        let mut demands = meter.tools();
        demands.extend(meter.servers());
        demands.extend(meter.limits());
        demands.extend(meter.concurrent_calls());
        // The wait for an overloaded resource fills the pool too, by an amount that grows with the length of the run.
        let has_inner_overload = demands.iter().any(|demand| demand.is_overloaded && demand.sustained > 0.0);
        demands.extend(meter.pool(if has_inner_overload { PoolTime::Alone } else { pool_time }));
        // An unused resource sustains any load, and a limit sustains none if every call fails.
        demands.retain(|demand| demand.sustained.is_finite() && demand.sustained > 0.0);
        demands
    }

    /// Returns the demands that some requests raise far more than others, as when only a few need a tool.
    ///
    /// This avoids most of the simulations of [`Demand::all`]. The pool is taken to be held for the sum of the steps,
    /// and of a recording only the tools are examined.
    pub(super) fn uneven(scenario: &Scenario) -> Vec<Demand> {
        let spec = Spec::of(scenario);
        let Some(script) = spec.graph.script() else { return Vec::new() };
        let expected = script.expected();
        if expected.is_some_and(|expected| expected.steps.iter().all(|step| step.chance >= 1.0)) {
            return Vec::new();
        }

        let meter = Meter { spec: &spec, script, unlimited: OnceCell::new(), limited: OnceCell::new() };
        let mut demands = meter.tools();
        if expected.is_some() {
            demands.extend(meter.servers());
            demands.extend(meter.limits());
            demands.extend(script.slots.requests.map(|slots| meter.pool_demand(slots, meter.amount(&seconds_in_pool))));
        }
        demands.retain(|demand| demand.variability > USUAL_VARIABILITY && !demand.is_diverted);
        demands
    }

    /// Returns the demand that limits the load.
    pub fn tightest(demands: &[Demand]) -> Option<&Demand> {
        demands.iter().min_by(|a, b| b.is_overloaded.cmp(&a.is_overloaded).then(a.sustained.total_cmp(&b.sustained)))
    }

    /// Returns the allowances of rate limits among some demands.
    pub fn limits(demands: &[Demand]) -> Vec<LimitUse> {
        demands.iter().filter_map(|demand| demand.bottleneck.limit()).cloned().collect()
    }
}

/// What a step uses of one resource.
type Weight<'a> = &'a dyn Fn(&StepUse) -> f64;

/// What a request uses of one resource.
struct Amount {
    mean: f64,
    /// The share of `mean` by which a sample may be too low.
    relative_error: f64,
    /// The amount of each request of the first replication.
    by_request: Vec<f64>,
    /// See [`Demand::variability`].
    variability: f64,
}

impl Amount {
    fn sampled(amounts: &Welford, by_request: Vec<f64>) -> Amount {
        let mean = amounts.mean();
        let variability = 1.0 + amounts.variance() / (mean * mean);
        Amount { mean, relative_error: relative_error(amounts), by_request, variability }
    }

    /// The variability assumes that the steps are taken independently, and that their amounts are exponential.
    fn expected(request: &ExpectedRequest, weight: Weight<'_>, by_request: Vec<f64>) -> Amount {
        let mean = request.total(|step| weight(&StepUse::expected(step)));
        let variance_of_paths = request.total(|step| {
            let amount = weight(&StepUse::expected(step));
            if amount > 0.0 { amount * amount * (1.0 / step.chance - 1.0) } else { 0.0 }
        });
        let variability = USUAL_VARIABILITY * (1.0 + variance_of_paths / (mean * mean));
        Amount { mean, relative_error: 0.0, by_request, variability }
    }
}

/// Measures the demands of one scenario.
struct Meter<'a> {
    spec: &'a Spec<'a>,
    script: &'a Script,
    /// The steps of each sampled replication without rate limits, if what they use is decided while they run.
    unlimited: OnceCell<Vec<Vec<StepUse>>>,
    /// The same with the rate limits.
    limited: OnceCell<Vec<Vec<StepUse>>>,
}

impl Meter<'_> {
    fn tools(&self) -> Vec<Demand> {
        let mut demands = Vec::new();
        for ((name, slots), tool) in self.script.slots.tools.iter().zip(0..) {
            let seconds = self.amount(&|used| if used.step.limited_tool == Some(tool) { used.seconds } else { 0.0 });
            demands.push(self.demand(Bottleneck::Tool(name.clone()), Some(*slots), 60.0 * f64::from(*slots), seconds));
        }
        demands
    }

    fn servers(&self) -> Vec<Demand> {
        let servers = &self.spec.rules.servers;
        let mut demands = Vec::new();
        for (index, ServerSpec { server, .. }) in servers.iter().enumerate() {
            let seconds = self.amount(&|used| {
                let model = used.step.model.map(|model| &*self.script.models[model as usize]);
                let is_served = used.step.is_call && ServerSpec::serving(servers, model) == Some(index);
                if is_served { used.seconds } else { 0.0 }
            });
            demands.push(self.demand(
                Bottleneck::Server(index),
                server.slots,
                60.0 * server.greatest_speedup(),
                seconds,
            ));
        }
        demands
    }

    /// Returns the demand on each limit on concurrent calls that applies to all calls.
    fn concurrent_calls(&self) -> Vec<Demand> {
        let mut demands = Vec::new();
        for cap in self.spec.resources.iter().filter(|resource| resource.service.is_none() && resource.share >= 1.0) {
            let seconds = self.amount(&|used| if used.step.is_call { used.seconds } else { 0.0 });
            let bottleneck = Bottleneck::ConcurrentCalls(cap.name.clone());
            demands.push(self.demand(bottleneck, Some(cap.capacity), 60.0 * f64::from(cap.capacity), seconds));
        }
        demands
    }

    fn limits(&self) -> Vec<Demand> {
        let limits = self.spec.rules.provider.limits.iter().enumerate();
        let shared = limits.filter(|(_, limit)| limit.scope == LimitScope::Team);
        let allowances =
            shared.flat_map(|(index, limit)| (0..limit.allows.len()).map(move |allowance| (index, allowance)));
        allowances.map(|(limit, allowance)| self.allowance(limit, allowance)).collect()
    }

    fn allowance(&self, limit_index: usize, allowance_index: usize) -> Demand {
        let provider = &self.spec.rules.provider;
        let limit = &provider.limits[limit_index];
        let allowance = &limit.allows[allowance_index];
        let counted = provider.counting.get(limit_index, allowance_index);
        let profile = &self.spec.team[0].profile.name;
        let applies = calls_under(self.script, limit, profile);
        let tokens = |counted| self.amount(&|used| if applies(&used.step) { used.tokens(counted) } else { 0.0 });

        // Failed attempts count as requests too.
        let attempts_if_exposed = 1.0 / ((1.0 - provider.errors.rate) * (1.0 - provider.errors.timeout_rate));
        let failing_name = provider.failing_model.as_deref().filter(|name| *name != &**profile);
        let failing_models = failing_name.map(|name| LimitedModels::named(name, self.script));
        let attempts = |used: &StepUse| match &failing_models {
            Some(models) if !models.as_ref().is_some_and(|models| models.include(&used.step)) => used.uses,
            _ => attempts_if_exposed * used.uses,
        };
        let (unit, amount) = match allowance.counts {
            CountedUse::Requests => {
                ("request", self.amount(&|used| if applies(&used.step) { attempts(used) } else { 0.0 }))
            }
            CountedUse::Tokens => (token_unit(counted), tokens(counted)),
        };

        // The effect of `max_tokens` is estimated only for a token bucket that counts both input and output.
        let counts_all_tokens = allowance.counts == CountedUse::Tokens && counted.input && counted.output;
        let mut with_max_tokens = None;
        if counts_all_tokens && matches!(allowance.renewal, Renewal::Bucket { .. }) {
            let reserved = tokens(CountedTokens { max_tokens: true, ..counted }).mean;
            with_max_tokens = (reserved > NOTABLE_MAX_TOKENS_FACTOR * amount.mean).then_some(reserved);
        }

        let per_minute = match allowance.renewal {
            Renewal::Window { every } => allowance.amount as f64 / (every.as_secs() / 60.0),
            Renewal::Bucket { .. } => allowance.amount as f64,
        };
        let limit_use = LimitUse {
            index: (limit_index, allowance_index),
            model: if limit.covers(profile) { None } else { limit.model.clone() },
            unit,
            per_minute,
            per_request: amount.mean,
            with_max_tokens,
        };
        let demand = self.demand(Bottleneck::Limit(limit_use), None, per_minute, amount);
        // Diverted calls form no queue. The share of failed requests then shows whether the load is too high.
        let is_diverted = self.diverts_calls(limit);
        Demand { is_overloaded: demand.is_overloaded && !is_diverted, is_diverted, ..demand }
    }

    fn pool(&self, pool_time: PoolTime) -> Option<Demand> {
        let slots = self.script.slots.requests?;
        let work: Weight<'_> = &seconds_in_pool;
        let mut seconds = self.amount(work);

        // The simulation gives only the ratio of the time in the pool to the work, which a rare step hardly moves.
        let is_held_for_its_work = self.script.expected().is_some_and(|expected| takes_its_work(self.spec, expected));
        if !is_held_for_its_work {
            let mut sampled_work = Welford::default();
            let mut held = Welford::default();
            for (graph, replication) in self.graphs().zip(0..) {
                for request in self.amounts_by_request(written_uses(&graph), work) {
                    sampled_work.push(request);
                }
                held.push(self.simulate_seconds_in_pool(graph, replication, pool_time));
            }
            if self.script.policy.is_some() {
                // The graphs do not show the work of the steps that are cut off or skipped.
                seconds.mean = held.mean();
            } else {
                seconds.mean *= held.mean() / sampled_work.mean();
                seconds.relative_error = relative_error(&sampled_work);
            }
        }
        Some(self.pool_demand(slots, seconds))
    }

    fn pool_demand(&self, slots: u32, seconds: Amount) -> Demand {
        self.demand(Bottleneck::Pool, Some(slots), 60.0 * f64::from(slots), seconds)
    }

    /// Returns the mean seconds for which a request of a graph holds a worker.
    fn simulate_seconds_in_pool(&self, mut graph: Arc<TaskGraph>, replication: u64, pool_time: PoolTime) -> f64 {
        if pool_time == PoolTime::Alone {
            graph = Arc::new(graph.with_slots(ScriptSlots { requests: Some(1), ..self.script.slots.clone() }));
        }
        let spec = Spec { graph: &graph, ..self.spec.clone() };
        let mut observer = TimeInPool::default();
        Simulator::compile(spec.clone(), &Samplers::default()).run(spec.architecture, replication, &mut observer);
        observer.mean.as_secs()
    }

    /// Returns the demand on a bottleneck that supplies `per_minute` units.
    fn demand(&self, bottleneck: Bottleneck, slots: Option<u32>, per_minute: f64, amount: Amount) -> Demand {
        let sustained = per_minute / amount.mean;
        // Without time between the arrivals, all requests arrive at once.
        let rate =
            self.spec.rules.requests.as_ref().map(|load| 60.0 / load.interarrival).filter(|rate| rate.is_finite());
        let utilisation = rate.map(|rate| rate / sustained);

        // At exactly full use, only equal requests that arrive like clockwork form no queue. Half of all samples then
        // give a utilisation below 1, so the threshold is lowered by the sampling error.
        let are_equal = amount.by_request.iter().all(|used| (used / amount.by_request[0] - 1.0).abs() < ROUNDING);
        let is_clockwork = are_equal && has_even_arrivals(self.script);
        let highest = if is_clockwork { 1.0 + ROUNDING } else { 1.0 - amount.relative_error.max(ROUNDING) };
        let is_overloaded = utilisation.is_some_and(|utilisation| utilisation > highest);
        Demand {
            bottleneck,
            slots,
            sustained,
            utilisation,
            is_overloaded,
            is_diverted: false,
            by_request: amount.by_request,
            variability: amount.variability,
        }
    }

    /// Returns what a request uses of a resource.
    fn amount(&self, weight: Weight<'_>) -> Amount {
        if self.script.policy.is_some() {
            return self.simulated_amount(weight);
        }

        let by_request = self.amounts_by_request(written_uses(self.spec.graph), weight);
        if let Some(expected) = self.script.expected() {
            return Amount::expected(expected, weight, by_request);
        }

        let amounts: Welford =
            self.graphs().flat_map(|graph| self.amounts_by_request(written_uses(&graph), weight)).collect();
        Amount::sampled(&amounts, by_request)
    }

    /// Simulates what a request uses. Rate limits are lifted, because the calls that they refuse would be missing.
    /// Refusals also start fallbacks, however, so such a workflow is simulated both ways and the larger amount counts.
    fn simulated_amount(&self, weight: Weight<'_>) -> Amount {
        let unlimited_runs = self.unlimited.get_or_init(|| {
            let mut rules = self.spec.rules.clone();
            rules.provider.limits.clear();
            rules.provider.quotas.clear();
            self.simulate(&Spec { rules: &rules, ..self.spec.clone() })
        });
        let unlimited = self.mean_amount(unlimited_runs, weight);
        if !self.spec.rules.provider.limits.iter().any(|limit| self.diverts_calls(limit)) {
            return unlimited;
        }

        let limited = self.mean_amount(self.limited.get_or_init(|| self.simulate(self.spec)), weight);
        if limited.mean > unlimited.mean { limited } else { unlimited }
    }

    /// Returns true if a fallback or a racer may answer the calls that a limit refuses.
    fn diverts_calls(&self, limit: &RateLimit) -> bool {
        self.script.has_scopes() && limit.when_limited != WhenLimited::Wait
    }

    fn simulate(&self, spec: &Spec<'_>) -> Vec<Vec<StepUse>> {
        self.graphs().zip(0..).map(|(graph, replication)| simulated_uses(spec, &graph, replication)).collect()
    }

    fn mean_amount(&self, runs: &[Vec<StepUse>], weight: Weight<'_>) -> Amount {
        let mut by_run = runs.iter().map(|uses| self.amounts_by_request(uses.iter().copied(), weight));
        let by_request = by_run.next().unwrap_or_default();
        let amounts: Welford = by_request.iter().copied().chain(by_run.flatten()).collect();
        Amount::sampled(&amounts, by_request)
    }

    /// Returns what each request of a run uses of a resource.
    fn amounts_by_request(&self, uses: impl Iterator<Item = StepUse>, weight: Weight<'_>) -> Vec<f64> {
        let mut amounts = vec![0.0; self.script.requests.len()];
        for used in uses {
            amounts[used.step.request as usize] += weight(&used);
        }
        amounts
    }

    /// Returns the graphs of the replications that a sample covers.
    fn graphs(&self) -> impl Iterator<Item = Arc<TaskGraph>> {
        let spec = self.spec;
        let count = match (spec.graphs, &self.script.origin) {
            (None, _) => 1,
            // With a multiple of the recorded requests, all of them weigh the same.
            (_, ScriptOrigin::Recorded { runs, .. }) if spec.rules.requests.is_none() => {
                SAMPLED_REQUESTS.next_multiple_of(*runs)
            }
            _ => SAMPLED_STEPS.div_ceil(spec.graph.len()).min(MAX_DRAWS),
        };
        (0..count as u64).map(move |replication| match spec.graphs {
            Some(source) => source.graph(spec.seed, replication),
            None => Arc::clone(spec.graph),
        })
    }
}

/// Returns the time for which a step holds a worker, if it neither waits nor overlaps with other steps.
fn seconds_in_pool(used: &StepUse) -> f64 {
    used.seconds + used.uses * used.step.gap.as_secs()
}

fn relative_error(amounts: &Welford) -> f64 {
    (amounts.half_width(STANDARD_ERRORS) / amounts.mean()).min(WIDEST_MARGIN)
}

/// Returns true if all gaps between successive requests are equal.
fn has_even_arrivals(script: &Script) -> bool {
    script.requests.windows(3).all(|three| three[1].arrival - three[0].arrival == three[2].arrival - three[1].arrival)
}

/// Returns the name of the tokens that an allowance counts.
fn token_unit(counted: CountedTokens) -> &'static str {
    if !counted.input {
        "output token"
    } else if counted.output {
        "token"
    } else {
        "input token"
    }
}

/// Captures the mean time for which the requests of a run are being served.
#[derive(Default)]
struct TimeInPool {
    mean: Time,
}

impl Observer for TimeInPool {
    fn workflow(&mut self, totals: &WorkflowTotals) {
        self.mean = totals.under_way;
    }
}
