//! The metrics of a request, and a value with its interval.

use crate::scaling::{Interval, Summary};

/// An estimate is rough if it may be off by more than this share.
const ROUGH_ERROR: f64 = 0.1;

/// A metric of the requests of a point. Each is a row of `METRICS`, whose mean is taken over all requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestMetric {
    Mean,
    P50,
    P95,
    P99,
    Cost,
    Calls,
    Tokens,
    Success,
}

impl RequestMetric {
    pub const ALL: [RequestMetric; 8] = [
        RequestMetric::Mean,
        RequestMetric::P50,
        RequestMetric::P95,
        RequestMetric::P99,
        RequestMetric::Cost,
        RequestMetric::Calls,
        RequestMetric::Tokens,
        RequestMetric::Success,
    ];

    /// Returns the name of the metric.
    pub const fn name(self) -> &'static str {
        match self {
            RequestMetric::Mean => "request_mean_s",
            RequestMetric::P50 => "request_p50_s",
            RequestMetric::P95 => "request_p95_s",
            RequestMetric::P99 => "request_p99_s",
            RequestMetric::Cost => "request_cost",
            RequestMetric::Calls => "request_calls",
            RequestMetric::Tokens => "request_tokens",
            RequestMetric::Success => "request_success",
        }
    }

    pub fn named(metric: &str) -> Option<RequestMetric> {
        RequestMetric::ALL.into_iter().find(|kind| kind.name() == metric)
    }

    /// Returns the share of the requests that a percentile covers, or `None` for a mean.
    pub fn share(self) -> Option<f64> {
        match self {
            RequestMetric::P50 => Some(0.5),
            RequestMetric::P95 => Some(0.95),
            RequestMetric::P99 => Some(0.99),
            _ => None,
        }
    }

    /// Returns true if the value need not be in the middle of its interval. The `Summary` of such a metric keeps the
    /// ends of the interval in `min` and `max`.
    pub(crate) fn has_skewed_interval(self) -> bool {
        self.share().is_some() || self == RequestMetric::Success
    }
}

/// A value with its 95 % interval. An end that the runs do not bound is infinite, and an exact value equals both ends.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Estimate {
    pub value: f64,
    pub low: f64,
    pub high: f64,
}

impl Estimate {
    pub(crate) fn exact(value: f64) -> Estimate {
        Estimate::around(value, 0.0)
    }

    pub(crate) fn around(value: f64, half_width: f64) -> Estimate {
        Estimate { value, low: value - half_width, high: value + half_width }
    }

    pub fn is_exact(self) -> bool {
        self.low >= self.high
    }

    /// Returns the narrowest symmetric interval that contains this one.
    pub fn interval(self) -> Interval {
        Interval { estimate: self.value, half_width: (self.value - self.low).max(self.high - self.value) }
    }

    /// Returns the share of the value by which it may be off.
    pub fn relative_error(self) -> f64 {
        self.interval().half_width / self.value
    }

    pub fn is_rough(self) -> bool {
        self.relative_error() > ROUGH_ERROR
    }

    /// Replaces the mean of a summary and its interval. The other parts still describe the runs.
    pub(crate) fn store(self, metric: RequestMetric, summary: &mut Summary) {
        summary.mean = self.value;
        summary.half_width = (self.high - self.low) / 2.0;
        if metric.has_skewed_interval() {
            summary.min = self.low;
            summary.max = self.high;
        }
    }

    /// Reads what [`Estimate::store`] has written.
    pub(crate) fn stored_in(summary: &Summary, metric: RequestMetric) -> Estimate {
        if metric.has_skewed_interval() {
            Estimate { value: summary.mean, low: summary.min, high: summary.max }
        } else {
            summary.interval().into()
        }
    }
}

impl From<Interval> for Estimate {
    fn from(interval: Interval) -> Estimate {
        Estimate::around(interval.estimate, interval.half_width)
    }
}
