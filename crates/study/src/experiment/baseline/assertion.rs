//! The claims that a scenario makes in its `assert:` section, and whether its sweep can test them.
//!
//! A load bound limits a figure of a team that serves arriving work: the response time of its tasks, a figure of its
//! requests, or the share of failed requests.

use std::collections::BTreeSet;

use crate::experiment::advice::{Focus, TimeMetric};
use crate::experiment::baseline::claim_status::ClaimStatus;
use crate::experiment::baseline::grid::{Grid, GridPoint};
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
    /// The names of the laws of which each curve must follow one.
    Follows(Vec<String>),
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
    /// Mean time from the arrival of a task to its completion, seconds.
    Response,
    /// Mean time of a request, seconds.
    RequestMean,
    /// Median time of a request, seconds.
    RequestP50,
    /// 95th percentile of the time of a request, seconds.
    RequestP95,
    /// 99th percentile of the time of a request, seconds.
    RequestP99,
    /// Mean cost of a request.
    RequestCost,
    /// Mean number of calls of a request.
    RequestCalls,
    /// Mean number of tokens of a request.
    RequestTokens,
    /// Fraction of requests that succeed.
    RequestSuccess,
    /// Fraction of requests that fail.
    FailedRequests,
    /// Contention in Gunther's law, for each curve.
    Sigma,
    /// Coherency in Gunther's law, for each curve.
    Kappa,
}

/// The unit of a [`BoundedFigure`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FigureUnit {
    /// A speedup.
    Factor,
    /// A number without a unit.
    Number,
    /// A time.
    Seconds,
    /// A cost.
    Money,
    /// A fraction from 0 to 1.
    Share,
}

impl BoundedFigure {
    const ALL: [BoundedFigure; 17] = [
        BoundedFigure::Speedup,
        BoundedFigure::Makespan,
        BoundedFigure::Cost,
        BoundedFigure::Quality,
        BoundedFigure::Completion,
        BoundedFigure::Response,
        BoundedFigure::RequestMean,
        BoundedFigure::RequestP50,
        BoundedFigure::RequestP95,
        BoundedFigure::RequestP99,
        BoundedFigure::RequestCost,
        BoundedFigure::RequestCalls,
        BoundedFigure::RequestTokens,
        BoundedFigure::RequestSuccess,
        BoundedFigure::FailedRequests,
        BoundedFigure::Sigma,
        BoundedFigure::Kappa,
    ];

    /// Name in scenarios.
    pub fn name(self) -> &'static str {
        match self {
            BoundedFigure::Speedup => "speedup",
            BoundedFigure::Makespan => "makespan",
            BoundedFigure::Cost => "cost",
            BoundedFigure::Quality => "quality",
            BoundedFigure::Completion => "completion",
            BoundedFigure::Response => "response",
            BoundedFigure::RequestMean => "request_mean",
            BoundedFigure::RequestP50 => "request_p50",
            BoundedFigure::RequestP95 => "request_p95",
            BoundedFigure::RequestP99 => "request_p99",
            BoundedFigure::RequestCost => "request_cost",
            BoundedFigure::RequestCalls => "request_calls",
            BoundedFigure::RequestTokens => "request_tokens",
            BoundedFigure::RequestSuccess => "request_success",
            BoundedFigure::FailedRequests => "failed_requests",
            BoundedFigure::Sigma => "sigma",
            BoundedFigure::Kappa => "kappa",
        }
    }

    /// Returns the unit of the figure and of its bounds.
    pub fn unit(self) -> FigureUnit {
        match self {
            Self::Speedup => FigureUnit::Factor,
            Self::RequestCalls | Self::RequestTokens | Self::Sigma | Self::Kappa => FigureUnit::Number,
            Self::Makespan
            | Self::Response
            | Self::RequestMean
            | Self::RequestP50
            | Self::RequestP95
            | Self::RequestP99 => FigureUnit::Seconds,
            Self::Cost | Self::RequestCost => FigureUnit::Money,
            Self::Quality | Self::Completion | Self::RequestSuccess | Self::FailedRequests => FigureUnit::Share,
        }
    }

    /// Returns the name of the metric, if a bound on this figure is a load bound.
    pub fn load_metric(self) -> Option<&'static str> {
        let metric = match self {
            Self::Response => return Some(RESPONSE_TIME),
            Self::FailedRequests => return Some(FAILED_REQUESTS),
            Self::RequestMean => RequestMetric::Mean,
            Self::RequestP50 => RequestMetric::P50,
            Self::RequestP95 => RequestMetric::P95,
            Self::RequestP99 => RequestMetric::P99,
            Self::RequestCost => RequestMetric::Cost,
            Self::RequestCalls => RequestMetric::Calls,
            Self::RequestTokens => RequestMetric::Tokens,
            Self::RequestSuccess => RequestMetric::Success,
            Self::Speedup
            | Self::Makespan
            | Self::Cost
            | Self::Quality
            | Self::Completion
            | Self::Sigma
            | Self::Kappa => return None,
        };
        Some(metric.name())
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

/// The team sizes that a curve needs to show which law it follows.
const FEWEST_SIZES_FOR_LAW: usize = 3;
/// The team sizes that a curve needs for the parameters of Gunther's law.
const FEWEST_SIZES_FOR_FIT: usize = 4;

/// Returns the claims of a scenario that its sweep can test, and a problem for each other claim. `name` is the file's
/// name in messages.
pub fn claims(file: &ScenarioFile, name: &str, grid: &Grid) -> (Vec<Claim>, Problems) {
    let mut claims = Vec::new();
    let mut problems = Problems::default();
    for (index, (key, node)) in file.asserts().enumerate() {
        let Some(claim) = Claim::read(index, key, node) else { continue };
        match claim.problem(file, name, grid) {
            Some(problem) => problems.push(problem),
            None => claims.push(claim),
        }
    }
    (claims, problems)
}

impl ClaimKind {
    /// Reads the entry of `assert` with this key. Returns `None` if it is switched off or cannot be read.
    fn read(key: &str, node: &Node) -> Option<ClaimKind> {
        match key {
            "peak_agents" => {
                let [low, high] = node.key("between")?.items() else { return None };
                Some(ClaimKind::PeakBetween(read_size(low)?, read_size(high)?))
            }
            "within_amdahl" => (node.to_string() == "true").then_some(ClaimKind::WithinAmdahl),
            "follows" => Some(ClaimKind::Follows(node.key("one_of")?.items().iter().map(Node::to_string).collect())),
            _ => {
                let figure = BoundedFigure::ALL.into_iter().find(|figure| figure.name() == key)?;
                Some(ClaimKind::Within(figure, read_bound(node, "at_least"), read_bound(node, "at_most")))
            }
        }
    }

    /// Returns the key in `assert`, such as `speedup`.
    fn key(&self) -> &'static str {
        match self {
            ClaimKind::PeakBetween(..) => "peak_agents",
            ClaimKind::Within(figure, ..) => figure.name(),
            ClaimKind::WithinAmdahl => "within_amdahl",
            ClaimKind::Follows(_) => "follows",
        }
    }

    /// Returns the name of the metric, if this is a load bound.
    pub(super) fn load_metric(&self) -> Option<&'static str> {
        match self {
            ClaimKind::Within(figure, ..) => figure.load_metric(),
            _ => None,
        }
    }

    /// Returns the number of team sizes that a curve needs, if this is a claim on its law.
    fn fewest_sizes(&self) -> Option<usize> {
        match self {
            ClaimKind::Follows(_) => Some(FEWEST_SIZES_FOR_LAW),
            ClaimKind::Within(BoundedFigure::Sigma | BoundedFigure::Kappa, ..) => Some(FEWEST_SIZES_FOR_FIT),
            _ => None,
        }
    }

    /// Returns true for a claim on the law that a curve follows, or on a parameter of that law.
    pub fn is_about_law(&self) -> bool {
        self.fewest_sizes().is_some()
    }
}

impl Claim {
    /// Reads an entry of `assert`. Returns `None` if the entry is switched off or cannot be read.
    pub(super) fn read(index: usize, key: &str, node: &Node) -> Option<Claim> {
        let kind = ClaimKind::read(key, node)?;
        let agents = node.key("agents").and_then(read_size);
        Some(Claim { index, line: node.line, agents, architecture: node.key("architecture").map(label), kind })
    }

    /// Returns why the points of `grid` cannot test this assertion. `name` is the file's name in messages.
    pub fn problem(&self, file: &ScenarioFile, name: &str, grid: &Grid) -> Option<Problem> {
        let Untestable { message, expected } = self.check_points(grid).or_else(|| self.check_figure(file))?;
        let path = format!("assert[{}].{}", self.index, self.kind.key());
        Some(Problem::new("assert", name, self.line, &path, message, &expected))
    }

    /// Reports if the sweep lacks the points that this assertion is about.
    fn check_points(&self, grid: &Grid) -> Option<Untestable> {
        let covered_points: Vec<&GridPoint> = grid.points.iter().filter(|point| self.is_about(point)).collect();
        let distinct_sizes: BTreeSet<u32> = grid.points.iter().map(|point| point.agents).collect();
        let sizes = distinct_sizes.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");

        if covered_points.is_empty() {
            return Some(Untestable::new(
                "applies to no point of the sweep",
                &format!("a point of the sweep: team sizes {sizes}"),
            ));
        }
        if let ClaimKind::PeakBetween(low, high) = self.kind
            && !covered_points.iter().any(|point| (low..=high).contains(&point.agents))
        {
            let message = format!("no team size of the sweep is from {low} to {high}");
            return Some(Untestable::new(&message, &format!("some of {sizes}")));
        }
        if let Some(fewest) = self.kind.fewest_sizes()
            && distinct_sizes.len() < fewest
        {
            let message = format!("is about a curve, but the sweep has only the team sizes {sizes}");
            return Some(Untestable::new(&message, &format!("at least {fewest} team sizes")));
        }
        None
    }

    /// Reports if the scenario does not produce the figure that this assertion bounds.
    fn check_figure(&self, file: &ScenarioFile) -> Option<Untestable> {
        if matches!(self.kind, ClaimKind::Within(BoundedFigure::Cost | BoundedFigure::RequestCost, ..))
            && !has_prices(file)
        {
            return Some(Untestable::new("bounds a cost, but the scenario has no prices", "prices"));
        }

        if self.kind.is_about_law() && Focus::new(file, None).time() != TimeMetric::Makespan {
            let message = "is about the speedup of a whole job, but the work arrives over time";
            return Some(Untestable::new(message, "a job without arrivals or load"));
        }

        // The remaining checks apply to load bounds only.
        let load_metric = self.kind.load_metric()?;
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
        self.kind.is_about_law()
            || matches!(self.kind, ClaimKind::WithinAmdahl | ClaimKind::Within(BoundedFigure::Speedup, ..))
    }

    /// Returns true if this assertion holds wherever all of `others` do.
    pub(super) fn follows_from(&self, others: &[Claim]) -> bool {
        let covering = others.iter().filter(|other| other.kind.key() == self.kind.key() && other.covers(self));
        let kinds: Vec<&ClaimKind> = covering.map(|other| &other.kind).collect();

        match self.kind {
            ClaimKind::WithinAmdahl => !kinds.is_empty(),
            ClaimKind::Follows(ref allowed) => kinds
                .iter()
                .any(|kind| matches!(kind, ClaimKind::Follows(laws) if laws.iter().all(|law| allowed.contains(law)))),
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
    pub(super) fn overlaps(&self, other: &Claim) -> bool {
        self.kind.key() == other.kind.key() && (self.covers(other) || other.covers(self))
    }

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
