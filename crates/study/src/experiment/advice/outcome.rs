//! The time, cost and quality of one team, as every headline, main chart and short table shows them.
//!
//! If the scenario's profile was learned from recorded teams, the simulated time is corrected towards the recordings.

use crate::engine::math;
use crate::experiment::PointResult;
use crate::experiment::advice::focus::{Correction, Focus};
use crate::experiment::advice::policy::TimeMetric;
use crate::experiment::advice::rule::{Candidate, is_reliable};
use crate::experiment::requests::RequestMetric;
use crate::scaling::Summary;

/// Time, cost and quality of a team over its completed runs.
#[derive(Clone, Copy, Debug)]
pub struct TeamOutcome {
    pub(crate) agents: u32,
    /// Time in seconds, after the correction.
    pub time: Summary,
    /// The time by which the team is judged, if that is not the time of the whole job.
    pub latency: Option<(TimeMetric, Summary)>,
    /// For tasks that arrive over time, the 95th percentile of the response times of all runs.
    pub response_p95: Option<f64>,
    /// `None` without prices.
    pub cost: Option<Summary>,
    pub tokens: f64,
    /// The mean cost of one task or request, or its tokens without prices. `None` unless the team is judged by the time
    /// of its tasks or requests.
    pub request_spend: Option<f64>,
    pub quality: Summary,
    /// Corrected time divided by simulated time, if recorded teams correct it.
    pub correction: Option<f64>,
    pub is_eligible: bool,
    /// True if a rate limit makes calls of a job use up their retries. The requests of a workflow fail instead.
    loses_calls: bool,
}

impl TeamOutcome {
    /// Returns the outcome of a point, or `None` if no run completed.
    pub fn from_point(row: &PointResult, focus: &Focus) -> Option<TeamOutcome> {
        let correction = match row.speedup {
            Some(speedup) if row.agents > 1 && row.over_one_agent => {
                focus.correction(&row.architecture, speedup.estimate)
            }
            _ => None,
        };
        let is_eligible = is_reliable(row) && focus.overload(row).is_none();
        Some(TeamOutcome::new(row, focus.time(), is_eligible)?.corrected(correction))
    }

    /// Returns the uncorrected outcome of a point that is judged by `metric`, or `None` if no run completed.
    pub(crate) fn new(row: &PointResult, metric: TimeMetric, is_eligible: bool) -> Option<TeamOutcome> {
        let latency = match metric {
            TimeMetric::Makespan => None,
            TimeMetric::Response | TimeMetric::RequestP95 => {
                row.metric(metric.name()).map(|summary| (metric, *summary))
            }
        };
        let response_p95 = if metric == TimeMetric::Response {
            row.metric("response_p95_s").map(|p95| p95.mean).filter(|mean| *mean > 0.0)
        } else {
            None
        };

        let cost = row.cost().copied().filter(|cost| cost.mean > 0.0);
        let spend_figure = if cost.is_some() { RequestMetric::Cost } else { RequestMetric::Tokens };
        let request_spend = if latency.is_some() { row.request_metric(spend_figure) } else { None };

        Some(TeamOutcome {
            agents: row.agents,
            time: *row.makespan()?,
            latency,
            response_p95,
            cost,
            tokens: row.input_tokens()?.mean + row.output_tokens()?.mean,
            request_spend: request_spend.map(|spend| spend.value),
            quality: *row.quality()?,
            correction: None,
            is_eligible,
            loses_calls: metric == TimeMetric::Makespan && !row.has_requests() && row.loses_calls_to_limit(),
        })
    }

    /// Scales the time, and widens its range from the 10th to the 90th percentile by the error of the correction.
    pub(crate) fn corrected(mut self, correction: Option<Correction>) -> TeamOutcome {
        let Some(Correction { factor, spread }) = correction else { return self };
        // The range is widened on a log scale, which needs positive times.
        let has_positive_times = self.time.p10 > 0.0;
        if !has_positive_times {
            return self;
        }

        let time = &mut self.time;
        time.p10 = time.p50 / widened(time.p50 / time.p10, spread);
        time.p90 = time.p50 * widened(time.p90 / time.p50, spread);
        let Summary { mean, sd, half_width, min, p10, p50, p90, max, .. } = time;
        for value in [mean, sd, half_width, min, p10, p50, p90, max] {
            *value *= factor;
        }
        TeamOutcome { correction: Some(factor), ..self }
    }

    /// Returns the time by which the team is judged.
    pub fn judged(&self) -> (TimeMetric, Summary) {
        self.latency.unwrap_or((TimeMetric::Makespan, self.time))
    }

    /// Returns the input of the rule. `has_prices` says whether any of the compared teams costs money.
    pub fn candidate(&self, has_prices: bool) -> Candidate {
        let cost = if has_prices { self.cost.map_or(0.0, |cost| cost.mean) } else { self.tokens };
        let (_, time) = self.judged();
        Candidate {
            quality: self.quality.mean,
            quality_margin: if self.quality.half_width.is_finite() { self.quality.half_width } else { 0.0 },
            is_eligible: self.is_eligible,
            loses_calls: self.loses_calls,
            ..Candidate::new(self.agents, time.mean, time.p90, cost)
        }
    }
}

/// Widens the ratio of two quantiles by an independent error. On a log scale, the two add in quadrature.
fn widened(ratio: f64, spread: f64) -> f64 {
    let log_ratio = math::ln(ratio);
    math::exp((log_ratio * log_ratio + spread * spread).sqrt())
}
