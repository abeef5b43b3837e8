//! The claims that a scenario makes in its `assert:` section, and whether its sweep can test them.
//!
//! A load bound limits a figure of a team that serves arriving work: the response time of its tasks, a figure of its
//! requests, or the share of failed requests. The public type `Claim` cannot express load bounds, so the check works
//! with `Assertion`, which wraps a `Claim` and adds them.

use crate::engine::SortedSet;
use crate::experiment::advice::{Focus, TimeMetric};
use crate::experiment::baseline::claim_status::ClaimStatus;
use crate::experiment::baseline::grid::{Grid, GridPoint};
use crate::experiment::baseline::law_claims::{self, LawClaim};
use crate::experiment::baseline::outcome::{FAILED_REQUESTS, WAITING_TIMES, has_prices};
use crate::experiment::optimal::is_stream;
use crate::experiment::requests::RequestMetric;
use crate::experiment::sweep::label;
use crate::problem::quantity::duration;
use crate::problem::{Problem, Problems};
use crate::scaling::Interval;
use crate::scenario::{Node, ScenarioFile};

/// One claim.
#[derive(Clone, Debug, PartialEq)]
pub struct Claim {
    /// Index in the scenario's `assert`.
    pub index: usize,
    /// Line in the file; 0 for the command line.
    pub line: u32,
    /// Team size; `None` for all sizes.
    pub agents: Option<u32>,
    /// Architecture; `None` for all architectures.
    pub architecture: Option<String>,
    /// Kind of the claim.
    pub kind: ClaimKind,
}

/// Kind of a claim.
#[derive(Clone, Debug, PartialEq)]
pub enum ClaimKind {
    /// Bounds of the best team size.
    PeakBetween(u32, u32),
    /// A figure, its lower bound and its upper bound. `None` leaves that end open.
    Within(BoundedFigure, Option<f64>, Option<f64>),
    /// Amdahl's speedup as an upper bound.
    WithinAmdahl,
}

/// A figure that can be bounded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BoundedFigure {
    /// Speedup over the scenario's baseline.
    Speedup,
    /// Mean makespan, seconds.
    Makespan,
    /// Mean cost.
    Cost,
    /// Mean fraction of correct tasks.
    Quality,
    /// Fraction of completed runs.
    Completion,
}

impl BoundedFigure {
    /// Name in scenarios.
    pub fn name(self) -> &'static str {
        match self {
            BoundedFigure::Speedup => "speedup",
            BoundedFigure::Makespan => "makespan",
            BoundedFigure::Cost => "cost",
            BoundedFigure::Quality => "quality",
            BoundedFigure::Completion => "completion",
        }
    }
}

/// Outcome of a claim.
#[derive(Clone, Debug)]
pub struct AssertOutcome {
    /// The claim.
    pub claim: Claim,
    /// Worst status over its points.
    pub status: ClaimStatus,
    /// Name of the point that decided the status or, for a claim about the peak, of the curve.
    pub witness: String,
    /// The estimate at the witness, with its interval. For a claim about the peak, this is the best team size, with an
    /// unbounded interval.
    pub found: Option<Interval>,
    /// Replications of each point.
    pub runs: u64,
    /// Explanation.
    pub text: String,
}

/// The metric for the mean time from the arrival of a task to its completion.
const RESPONSE_TIME: &str = WAITING_TIMES[0];

/// A kind of load bound. [`BoundedFigure`] cannot name these figures, because that public enum cannot get new variants.
struct LoadBound {
    /// The key in `assert`.
    key: &'static str,
    metric: &'static str,
    /// A figure with the same unit, which stands in for the metric in a `Claim`.
    stand_in: BoundedFigure,
}

static LOAD_BOUNDS: [LoadBound; 10] = [
    LoadBound { key: "response", metric: RESPONSE_TIME, stand_in: BoundedFigure::Makespan },
    LoadBound { key: "request_mean", metric: RequestMetric::Mean.name(), stand_in: BoundedFigure::Makespan },
    LoadBound { key: "request_p50", metric: RequestMetric::P50.name(), stand_in: BoundedFigure::Makespan },
    LoadBound { key: "request_p95", metric: RequestMetric::P95.name(), stand_in: BoundedFigure::Makespan },
    LoadBound { key: "request_p99", metric: RequestMetric::P99.name(), stand_in: BoundedFigure::Makespan },
    LoadBound { key: "request_cost", metric: RequestMetric::Cost.name(), stand_in: BoundedFigure::Cost },
    LoadBound { key: "request_calls", metric: RequestMetric::Calls.name(), stand_in: BoundedFigure::Speedup },
    LoadBound { key: "request_tokens", metric: RequestMetric::Tokens.name(), stand_in: BoundedFigure::Speedup },
    LoadBound { key: "request_success", metric: RequestMetric::Success.name(), stand_in: BoundedFigure::Quality },
    LoadBound { key: FAILED_REQUESTS, metric: FAILED_REQUESTS, stand_in: BoundedFigure::Quality },
];

fn find_load_bound(key: &str) -> Option<&'static LoadBound> {
    LOAD_BOUNDS.iter().find(|bound| bound.key == key)
}

/// A claim as the scenario states it. If the claim is one of [`LOAD_BOUNDS`], `metric` replaces the claim's figure.
#[derive(Clone)]
#[doc(hidden)]
pub struct Assertion {
    pub(super) claim: Claim,
    pub(super) metric: Option<&'static str>,
    /// A claim on the verdict of each curve. It replaces the claim's figure too.
    pub(super) law: Option<LawClaim>,
    /// The key in `assert`, such as `speedup`.
    pub(super) key: String,
}

impl AssertOutcome {
    /// Returns the key in `assert` if this is the outcome of a load bound or a claim on a law. `AssertOutcome` has no
    /// field for that key, so the key is recognised from `text`, which starts with the name of the metric.
    #[doc(hidden)]
    pub fn load_key(&self) -> Option<&'static str> {
        let of_load = LOAD_BOUNDS.iter().map(|bound| (bound.metric, bound.key));
        let mut keys = of_load.chain(law_claims::KEYS.map(|key| (key, key)));
        keys.find(|(start, _)| self.text.starts_with(start)).map(|(_, key)| key)
    }
}

/// Returns the claims of a scenario that its sweep can test, and a problem for each other claim. A [`Claim`] cannot
/// bound response times or requests, so such bounds are reported as problems here; only `brooks check` tests them.
/// `name` is the file's name in messages.
pub fn claims(file: &ScenarioFile, name: &str, grid: &Grid) -> (Vec<Claim>, Problems) {
    let (assertions, mut problems) = assertions(file, name, grid);
    let (plain_claims, load_bounds): (Vec<_>, Vec<_>) =
        assertions.into_iter().partition(|assertion| assertion.metric.is_none() && assertion.law.is_none());
    for Assertion { claim, .. } in load_bounds {
        let path = format!("assert[{}]", claim.index);
        let message = "is tested only by brooks check".to_owned();
        problems.push(Problem::new("assert", name, claim.line, &path, message, ""));
    }
    (plain_claims.into_iter().map(|assertion| assertion.claim).collect(), problems)
}

/// Like [`claims`], but includes the bounds on response times and requests.
#[doc(hidden)]
pub fn assertions(file: &ScenarioFile, name: &str, grid: &Grid) -> (Vec<Assertion>, Problems) {
    let mut assertions = Vec::new();
    let mut problems = Problems::default();
    for (index, (kind, node)) in file.asserts().enumerate() {
        let Some(assertion) = Assertion::new(index, kind, node) else { continue };
        match assertion.problem(file, name, grid) {
            Some(problem) => problems.push(problem),
            None => assertions.push(assertion),
        }
    }
    (assertions, problems)
}

impl Assertion {
    /// Reads an entry of `assert`. Returns `None` for one that is switched off.
    pub fn new(index: usize, kind: &str, node: &Node) -> Option<Assertion> {
        let claim = read_claim(index, kind, node)?;
        let metric = find_load_bound(kind).map(|bound| bound.metric);
        Some(Assertion { claim, metric, law: LawClaim::read(kind, node), key: kind.to_owned() })
    }

    pub fn claim(&self) -> &Claim {
        &self.claim
    }

    /// Returns why the points of `grid` cannot test this assertion. `name` is the file's name in messages.
    pub fn problem(&self, file: &ScenarioFile, name: &str, grid: &Grid) -> Option<Problem> {
        let Assertion { claim, key, .. } = self;
        let Untestable { message, expected } = self.check_points(grid).or_else(|| self.check_figure(file))?;
        Some(Problem::new("assert", name, claim.line, &format!("assert[{}].{key}", claim.index), message, &expected))
    }

    /// Reports if the sweep lacks the points that this assertion is about.
    fn check_points(&self, grid: &Grid) -> Option<Untestable> {
        let covered_points: Vec<&GridPoint> = grid.points.iter().filter(|point| self.claim.is_about(point)).collect();
        let distinct_sizes: SortedSet<u32> = grid.points.iter().map(|point| point.agents).collect();
        let sizes = distinct_sizes.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");

        if covered_points.is_empty() {
            return Some(Untestable::new(
                "applies to no point of the sweep",
                &format!("a point of the sweep: team sizes {sizes}"),
            ));
        }
        if let ClaimKind::PeakBetween(low, high) = self.claim.kind
            && !covered_points.iter().any(|point| (low..=high).contains(&point.agents))
        {
            let message = format!("no team size of the sweep is from {low} to {high}");
            return Some(Untestable::new(&message, &format!("some of {sizes}")));
        }
        if let Some(fewest) = self.law.as_ref().map(LawClaim::fewest_sizes)
            && distinct_sizes.len() < fewest
        {
            let message = format!("is about a curve, but the sweep has only the team sizes {sizes}");
            return Some(Untestable::new(&message, &format!("at least {fewest} team sizes")));
        }
        None
    }

    /// Reports if the scenario does not produce the figure that this assertion bounds.
    fn check_figure(&self, file: &ScenarioFile) -> Option<Untestable> {
        if matches!(self.claim.kind, ClaimKind::Within(BoundedFigure::Cost, ..)) && !has_prices(file) {
            return Some(Untestable::new("bounds a cost, but the scenario has no prices", "prices"));
        }

        if self.law.is_some() && Focus::new(file, None).time() != TimeMetric::Makespan {
            let message = "is about the speedup of a whole job, but the work arrives over time";
            return Some(Untestable::new(message, "a job without arrivals or load"));
        }

        // The remaining checks apply to load bounds only.
        let load_metric = self.metric?;
        let bounds_requests = load_metric != RESPONSE_TIME;
        let is_workflow = file.workflow().is_some();
        let bounds_tasks_of_stream = RequestMetric::named(load_metric).is_some() && is_stream(file);
        if bounds_requests && !is_workflow && !bounds_tasks_of_stream {
            let message = "bounds requests, but the workload is no workflow";
            return Some(Untestable::new(message, "response, for the tasks of a stream"));
        }
        // In a workflow, a task is only one step of a request, so its response time would understate the time of a
        // request.
        if !bounds_requests && is_workflow {
            let message = "bounds the tasks of a stream, but the workload is a workflow";
            return Some(Untestable::new(message, "request_p95, for its requests"));
        }
        None
    }

    /// Returns true if the meaning of this assertion depends on the scenario's `baseline`.
    pub fn is_about_speedup(&self) -> bool {
        self.metric.is_none()
            && matches!(self.claim.kind, ClaimKind::WithinAmdahl | ClaimKind::Within(BoundedFigure::Speedup, ..))
    }

    /// Returns true if this assertion holds wherever all of `others` do.
    pub(super) fn follows_from(&self, others: &[Assertion]) -> bool {
        let covering = others.iter().filter(|other| other.key == self.key && other.claim.covers(&self.claim));
        if let Some(LawClaim::Follows(allowed)) = &self.law {
            let mut laws = covering.filter_map(|other| other.law.as_ref());
            return laws
                .any(|law| matches!(law, LawClaim::Follows(own) if own.iter().all(|law| allowed.contains(law))));
        }

        let kinds: Vec<&ClaimKind> = covering.map(|other| &other.claim.kind).collect();

        match self.claim.kind {
            ClaimKind::WithinAmdahl => !kinds.is_empty(),
            ClaimKind::PeakBetween(low, high) => {
                kinds.iter().any(|kind| matches!(kind, ClaimKind::PeakBetween(from, to) if *from >= low && *to <= high))
            }
            // The two bounds may come from two assertions.
            ClaimKind::Within(_, at_least, at_most) => {
                let has_lower = at_least.is_none_or(|low| {
                    kinds.iter().any(|kind| matches!(kind, ClaimKind::Within(_, Some(bound), _) if *bound >= low))
                });
                let has_upper = at_most.is_none_or(|high| {
                    kinds.iter().any(|kind| matches!(kind, ClaimKind::Within(_, _, Some(bound)) if *bound <= high))
                });
                has_lower && has_upper
            }
        }
    }

    /// Returns true if both assertions bound the same figure, and one of them covers all the points of the other.
    pub(super) fn overlaps(&self, other: &Assertion) -> bool {
        self.key == other.key && (self.claim.covers(&other.claim) || other.claim.covers(&self.claim))
    }
}

/// The reason why an assertion cannot be tested, in the two parts of an error message.
struct Untestable {
    message: String,
    expected: String,
}

impl Untestable {
    fn new(message: &str, expected: &str) -> Untestable {
        Untestable { message: message.to_owned(), expected: expected.to_owned() }
    }
}

/// Reads a bound, which is a number or a duration.
fn read_bound(node: &Node, key: &str) -> Option<f64> {
    let node = node.key(key)?;
    node.number().or_else(|| duration(node.text()?).ok())
}

fn read_size(node: &Node) -> Option<u32> {
    node.whole().and_then(|size| u32::try_from(size).ok())
}

/// Reads an entry of `assert`. Returns `None` if the entry is switched off or cannot be read.
fn read_claim(index: usize, key: &str, node: &Node) -> Option<Claim> {
    let bounds_on = |figure| ClaimKind::Within(figure, read_bound(node, "at_least"), read_bound(node, "at_most"));
    let kind = match key {
        "peak_agents" => {
            let [low, high] = node.key("between")?.items() else { return None };
            ClaimKind::PeakBetween(read_size(low)?, read_size(high)?)
        }
        "speedup" | "follows" | "sigma" | "kappa" => bounds_on(BoundedFigure::Speedup),
        "makespan" => bounds_on(BoundedFigure::Makespan),
        "cost" => bounds_on(BoundedFigure::Cost),
        "quality" => bounds_on(BoundedFigure::Quality),
        "completion" => bounds_on(BoundedFigure::Completion),
        "within_amdahl" if node.to_string() == "true" => ClaimKind::WithinAmdahl,
        _ => bounds_on(find_load_bound(key)?.stand_in),
    };

    let agents = node.key("agents").and_then(read_size);
    Some(Claim { index, line: node.line, agents, architecture: node.key("architecture").map(label), kind })
}

impl Claim {
    /// Returns true if this claim is about every point that `other` is about.
    fn covers(&self, other: &Claim) -> bool {
        (self.agents.is_none() || self.agents == other.agents)
            && (self.architecture.is_none() || self.architecture == other.architecture)
    }

    /// Returns true if the claim applies to `point`. An architecture named without parameters matches any parameters.
    pub(super) fn is_about(&self, point: &GridPoint) -> bool {
        let has_size = self.agents.is_none_or(|agents| agents == point.agents);
        let has_architecture = self
            .architecture
            .as_ref()
            .is_none_or(|name| point.architecture == *name || point.scenario.architecture_name == *name);
        has_size && has_architecture
    }
}
