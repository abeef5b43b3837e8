//! A difference between two recordings, and how certain it is.

use super::permutation::Evidence;

/// As the smallest change that counts as evidence, this value lets every change count.
pub(super) const ANY_CHANGE: f64 = 0.0;
/// The smallest time that is used as a divisor.
pub(super) const MIN_SECONDS: f64 = 1e-6;

/// A role or a tool.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct StepName {
    pub name: String,
    pub is_tool: bool,
}

/// The metric that a finding compares. The comment on each variant says what [`StepFinding::values`] holds for it.
#[derive(Clone, Debug, PartialEq)]
pub enum StepMetric {
    /// The number of failed requests.
    Failures,
    /// The mean of the named metric, time or cost, over the failed requests. If no request failed before, the earlier
    /// value is the mean over the completed requests.
    OfFailed(&'static str),
    /// The share of the completed requests in which a step had an error.
    Errors,
    /// The share of requests in which a reply was cut off at the token limit.
    CutOff,
    /// The most calls in one request. The field is the number of requests with far more calls than any had before.
    Runaway(usize),
    /// Calls per request.
    Calls,
    /// Calls per request, of a step that only one recording has.
    Presence,
    /// The share of a role's calls that the second of these models makes.
    Model([String; 2]),
    /// Input tokens of a call.
    InputTokens,
    /// Output tokens of a call.
    OutputTokens,
    /// The share of a call's input that is read from the prompt cache.
    Cache,
    /// The cost of a million of a call's tokens, and what has changed about its billing, if that is known.
    Price(Option<&'static str>),
    /// Seconds of a call.
    CallTime,
    /// Seconds per request that running in parallel saves.
    Overlap,
    /// Seconds per request in which no step runs.
    Gaps,
    /// The mean of the named metric over whole requests.
    Total(&'static str),
}

/// How certain it is that a metric has changed by more than its tolerance.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Certainty {
    #[default]
    None,
    Suspected,
    Clear,
}

/// One tested metric.
#[derive(Clone, Debug)]
pub struct StepFinding {
    pub step: Option<StepName>,
    pub metric: StepMetric,
    /// The value of the metric before and now.
    pub values: [f64; 2],
    pub(super) evidence: Evidence,
    /// The effect of the change on the mean time of a request.
    pub seconds: f64,
    /// The effect on the mean cost of a request.
    pub cost: f64,
    /// The effect on the mean number of tokens without a price in a request.
    pub tokens: f64,
    /// The most important of the three effects, relative to the time, cost or tokens of a whole request. For failures
    /// and errors, this is the change in the share of affected requests. A positive value is a worsening.
    pub share: f64,
    /// How certain the change is. A finding may be created with a certainty that needs no statistical test. The final
    /// value is set when the finding is judged.
    pub certainty: Certainty,
}

impl StepFinding {
    pub(super) fn new(
        step: Option<&StepName>,
        metric: StepMetric,
        values: [f64; 2],
        evidence: Evidence,
    ) -> StepFinding {
        let step = step.cloned();
        let certainty = Certainty::None;
        StepFinding { step, metric, values, evidence, seconds: 0.0, cost: 0.0, tokens: 0.0, share: 0.0, certainty }
    }

    /// Returns the probability that chance gives so large a difference in any of the metrics that were tested with it.
    pub fn p(&self) -> f64 {
        self.evidence.p
    }

    /// Returns true unless the finding is an improvement. A change of unknown cost may have a share of zero, and counts
    /// as worse, and so does lost work.
    pub fn is_worse(&self) -> bool {
        self.share >= 0.0 || self.may_be_lost_work()
    }

    /// Returns true if a step is clearly called less often, or is gone. Work that was skipped looks the same as a
    /// saving, so only a new baseline accepts that.
    pub fn may_be_lost_work(&self) -> bool {
        let [before, now] = self.values;
        let counts_calls = matches!(self.metric, StepMetric::Calls | StepMetric::Presence);
        counts_calls && now < before && self.certainty == Certainty::Clear
    }
}
