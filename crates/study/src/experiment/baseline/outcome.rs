//! The outcomes of a check against a baseline: for one figure, for one point, and overall.
//!
//! A figure is "held" if the check compares it with the baseline and allows it to differ only by a tolerance.
//!
//! The advice is the recommendation of a best team. It judges teams by one time, which is usually the makespan.

use std::collections::BTreeMap;

use crate::experiment::Replications;
use crate::experiment::advice::{Focus, TimeMetric};
use crate::experiment::baseline::difference::Difference;
use crate::experiment::requests::RequestMetric;
use crate::record::MAKESPAN_KEY;
use crate::scenario::ScenarioFile;
use crate::simulation::Scenario;

/// Name of the fraction of completed runs among the compared figures.
pub const COMPLETED: &str = "completed";
/// Name of the fraction of a workflow's requests that fail.
pub const FAILED_REQUESTS: &str = "failed_requests";
/// Name of the utilisation of the tightest resource. It is compared only if a version of a stream or a load is overloaded.
pub const UTILISATION: &str = "utilisation";
/// The times that replace the makespan in the advice. The first is the response time of tasks that arrive over time,
/// and the second is the 95th percentile of the request times of a workflow under load.
pub const WAITING_TIMES: [&str; 2] = ["response_s", "request_p95_s"];
/// The two `WAITING_TIMES`, by name.
const RESPONSE_TIME: &str = WAITING_TIMES[0];
const REQUEST_P95_TIME: &str = WAITING_TIMES[1];
const REQUEST_SUCCESS: &str = RequestMetric::Success.name();

/// A smaller tolerance counts as this one in a division.
const MIN_TOLERANCE: f64 = 1e-6;
/// Two movements whose ratio is at most this are taken to differ only by rounding.
const ROUNDING_RATIO: f64 = 1.001;
/// Under load, the p95 of two recordings of the same application may differ by this share.
const P95_MARGIN: f64 = 0.25;
/// Under load, the shares of failed requests in two recordings may differ by this amount.
const FAILURE_MARGIN: f64 = 0.1;

/// A held figure: a metric that the check compares with the baseline, and the tolerance of that comparison.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Held {
    /// Name in `record::METRICS`, or [`COMPLETED`].
    pub metric: &'static str,
    /// Tolerance: a fraction of the recorded mean; for [`COMPLETED`] and failed requests an absolute difference.
    pub tolerance: f64,
}

/// A logged run with the same calls fails if its time has grown by more than this factor.
pub(super) const FAILING_SLOWDOWN: f64 = 1.5;
/// Tolerance of a compared figure if the scenario gives none.
pub(super) const DEFAULT_TOLERANCE: f64 = 0.02;

/// Figures that can be compared, with their default tolerance. A figure without a default is compared only if the
/// scenario calls for it, or if a tolerance is given.
pub(super) const CAN_BE_HELD: [(&str, Option<f64>); 10] = [
    ("makespan_s", Some(DEFAULT_TOLERANCE)),
    ("cost", Some(DEFAULT_TOLERANCE)),
    ("quality", Some(DEFAULT_TOLERANCE)),
    (COMPLETED, Some(DEFAULT_TOLERANCE)),
    ("llm_calls", None),
    ("input_tokens", None),
    ("output_tokens", None),
    (RESPONSE_TIME, None),
    (REQUEST_P95_TIME, None),
    (FAILED_REQUESTS, None),
];

impl Held {
    /// Names of the figures that can be compared.
    pub fn names() -> impl Iterator<Item = &'static str> + Clone {
        CAN_BE_HELD.iter().map(|(name, _)| *name)
    }

    /// Returns the compared figures of a scenario; `given` overrides the scenario's tolerances.
    pub fn for_scenario(file: &ScenarioFile, given: &[(String, f64)]) -> Vec<Held> {
        let given = given.iter().map(|(name, tolerance)| (name.as_str(), *tolerance));
        Held::with_tolerances(file, &file.tolerances().chain(given).collect::<Vec<_>>())
    }

    /// Returns the compared figures of a scenario as if it stated these tolerances. If a metric is stated twice, the
    /// later tolerance counts.
    pub fn with_tolerances(file: &ScenarioFile, stated: &[(&str, f64)]) -> Vec<Held> {
        let mut tolerances: BTreeMap<&str, f64> = BTreeMap::new();
        for &(metric, tolerance) in stated {
            tolerances.insert(metric, tolerance);
        }

        let is_priced = has_prices(file);
        let time = Focus::new(file, None).time();
        let stated_or_default = |metric: &str| tolerances.get(metric).copied().unwrap_or(DEFAULT_TOLERANCE);

        let mut held = Vec::new();
        for (metric, usual_tolerance) in CAN_BE_HELD {
            if metric == "cost" && !is_priced {
                continue;
            }

            // A figure that takes the place of the cost or of the makespan also inherits its tolerance.
            let replaces_cost = !is_priced && matches!(metric, "input_tokens" | "output_tokens");
            let default_tolerance = if replaces_cost {
                Some(stated_or_default("cost"))
            } else if metric == FAILED_REQUESTS && time == TimeMetric::RequestP95 {
                Some(DEFAULT_TOLERANCE)
            } else if metric == time.name() {
                Some(stated_or_default(MAKESPAN_KEY))
            } else {
                usual_tolerance
            };

            if let Some(tolerance) = tolerances.get(metric).copied().or(default_tolerance) {
                held.push(Held { metric, tolerance });
            }
        }
        held
    }

    /// Returns true if more of the figure is better.
    pub fn more_is_better(&self) -> bool {
        matches!(self.metric, "quality" | COMPLETED | REQUEST_SUCCESS)
    }

    /// Returns true for a fraction, whose differences are absolute.
    pub fn is_fraction(&self) -> bool {
        matches!(self.metric, COMPLETED | FAILED_REQUESTS | REQUEST_SUCCESS | UTILISATION)
    }

    /// Returns true for a metric that grows with the number of requests or tasks that arrive in a run.
    pub(super) fn is_total(metric: &str) -> bool {
        matches!(metric, "cost" | "llm_calls" | "input_tokens" | "output_tokens")
    }
}

/// Returns a compared figure by replication; `None` where the run did not complete.
pub(super) fn figure_of(sample: &Replications, scenario: &Scenario, metric: &str) -> Vec<Option<f64>> {
    // Failed requests are recorded as a count, and compared as a fraction.
    let requests = match scenario.graph.script() {
        Some(script) if metric == FAILED_REQUESTS => script.requests.len().max(1),
        _ => 1,
    };
    sample.by_replication(metric).into_iter().map(|value| value.map(|value| value / requests as f64)).collect()
}

/// Returns true for a time that depends on the length of the run if the queue keeps growing.
pub(super) fn is_time(metric: &str) -> bool {
    let is_request_time =
        RequestMetric::named(metric).is_some_and(|kind| kind == RequestMetric::Mean || kind.share().is_some());
    is_request_time || metric == MAKESPAN_KEY || metric == RESPONSE_TIME
}

/// Verdict on a figure or a point.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum CheckVerdict {
    /// The runs are the same as the recorded runs: their digests are equal.
    Identical,
    /// Difference within the tolerance.
    Equivalent,
    /// Undecided within the allowed runs.
    Inconclusive,
    /// Significant improvement.
    Better,
    /// Significant deterioration.
    Worse,
}

impl CheckVerdict {
    /// Name in files.
    pub fn name(self) -> &'static str {
        match self {
            CheckVerdict::Identical => "identical",
            CheckVerdict::Equivalent => "equivalent",
            CheckVerdict::Inconclusive => "inconclusive",
            CheckVerdict::Better => "better",
            CheckVerdict::Worse => "worse",
        }
    }

    /// Returns true for better and worse.
    pub fn is_change(self) -> bool {
        self >= CheckVerdict::Better
    }
}

/// Overall result of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Overall {
    /// No change, and every claim holds.
    Pass,
    /// An undecided point or claim.
    Inconclusive,
    /// A change, or a violated claim.
    Fail,
}

impl Overall {
    /// Name in files.
    pub fn name(self) -> &'static str {
        match self {
            Overall::Pass => "pass",
            Overall::Inconclusive => "inconclusive",
            Overall::Fail => "fail",
        }
    }

    /// Returns the result that a verdict implies. With `strict`, `Equivalent` counts as a change.
    pub fn new(verdict: CheckVerdict, strict: bool) -> Overall {
        match verdict {
            CheckVerdict::Equivalent if strict => Overall::Fail,
            CheckVerdict::Identical | CheckVerdict::Equivalent => Overall::Pass,
            CheckVerdict::Inconclusive => Overall::Inconclusive,
            CheckVerdict::Better | CheckVerdict::Worse => Overall::Fail,
        }
    }
}

/// Outcome of one figure at one point.
#[derive(Clone, Debug)]
pub struct MetricOutcome {
    /// Figure and tolerance.
    pub held: Held,
    /// Mean in the baseline; `None` if no run completed.
    pub recorded: Option<f64>,
    /// Mean now.
    pub now: Option<f64>,
    /// Difference of the means; `None` if too few runs completed, or if the runs are identical.
    pub difference: Option<Difference>,
    /// Verdict.
    pub verdict: CheckVerdict,
}

impl MetricOutcome {
    /// Returns true if the interval rules out a worsening beyond the tolerance.
    pub fn is_no_worse(&self) -> bool {
        if matches!(self.verdict, CheckVerdict::Identical | CheckVerdict::Equivalent) {
            return true;
        }
        let Some(difference) = self.difference else { return false };
        let largest_worsening = if self.held.more_is_better() { -difference.low } else { difference.high };
        largest_worsening <= self.held.tolerance
    }

    /// Returns true if the share of failed requests or the p95 has risen by more than it usually varies between
    /// recordings of one application. The margin of the p95 grows by `p95_growth`, as the recorded p95 has.
    pub fn exceeds_load_margin(&self, p95_growth: f64) -> bool {
        let Some(difference) = self.difference else { return false };
        // The lower end of the confidence interval is absolute for the failures, and relative for the p95.
        match self.held.metric {
            FAILED_REQUESTS => difference.low > FAILURE_MARGIN,
            REQUEST_P95_TIME => 1.0 + difference.low > (1.0 + P95_MARGIN) * p95_growth.max(1.0),
            _ => false,
        }
    }

    /// Returns the size of the difference, by which figures are ranked. For an inconclusive or changed figure, the size
    /// is given as a multiple of the tolerance.
    pub fn movement(&self) -> f64 {
        let size = self.difference.map_or(0.0, |difference| difference.estimate.abs());
        if self.verdict > CheckVerdict::Equivalent { size / self.held.tolerance.max(MIN_TOLERANCE) } else { size }
    }
}

/// Outcome of one point.
#[derive(Clone, Debug)]
pub struct PointOutcome {
    /// Values of the axes.
    pub axes: Vec<String>,
    /// Team size.
    pub agents: u32,
    /// Architecture.
    pub architecture: String,
    /// Worst verdict of its figures.
    pub verdict: CheckVerdict,
    /// Replications now.
    pub runs: usize,
    /// Figures, the makespan first.
    pub metrics: Vec<MetricOutcome>,
}

impl PointOutcome {
    pub fn metric(&self, name: &str) -> Option<&MetricOutcome> {
        self.metrics.iter().find(|metric| metric.held.metric == name)
    }

    /// Returns the outcome of the makespan, if it was compared.
    pub fn makespan(&self) -> Option<&MetricOutcome> {
        self.metric(MAKESPAN_KEY)
    }

    /// Returns the outcome of the cost, if it was compared.
    pub fn cost(&self) -> Option<&MetricOutcome> {
        self.metric("cost")
    }

    /// Returns the outcome of the time by which teams are judged: a waiting time if one is held, or else the makespan.
    pub fn time(&self) -> Option<&MetricOutcome> {
        // The makespan is the first figure, so a waiting time is preferred if there is one.
        self.metrics
            .iter()
            .rfind(|metric| metric.held.metric == MAKESPAN_KEY || WAITING_TIMES.contains(&metric.held.metric))
    }

    /// Returns the figure with the worst verdict. The first one wins a tie.
    pub fn worst(&self) -> Option<&MetricOutcome> {
        self.metrics.iter().reduce(|worst, other| if other.verdict > worst.verdict { other } else { worst })
    }

    /// Returns the figure that has moved most among those with the worst verdict.
    pub fn most_moved(&self) -> Option<&MetricOutcome> {
        let verdict = self.worst()?.verdict;
        let with_worst_verdict = self.metrics.iter().filter(|metric| metric.verdict == verdict);
        // Of two figures that differ only by rounding, the first is named.
        with_worst_verdict
            .reduce(|most, other| if other.movement() > ROUNDING_RATIO * most.movement() { other } else { most })
    }
}

/// Returns true if the scenario has prices.
pub(super) fn has_prices(file: &ScenarioFile) -> bool {
    file.scenario().is_ok_and(|scenario| scenario.has_prices())
}
