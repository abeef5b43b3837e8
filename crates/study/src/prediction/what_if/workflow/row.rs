//! One point of a workflow's sweep, in terms of its requests.

use crate::experiment::PointResult;
use crate::prediction::what_if::workflow::limits::LimitUse;
use crate::prediction::what_if::workflow::question::{Question, RequestFigures, requests_in};
use crate::prediction::what_if::workflow::ranges::{self, Doubt, TimeRanges};
use crate::problem::Problems;
use crate::scenario::RecordedRuns;
use crate::spec::Spec;

#[doc(hidden)]
pub struct WorkflowRow {
    pub figures: RequestFigures,
    /// True if the row is judged by its 95th percentile: under load, or with several recorded requests.
    pub has_percentiles: bool,
    /// The time that it is judged by: that percentile, or else the mean. `None` if no run completed.
    pub seconds: Option<f64>,
    /// The requests of one run.
    pub requests: usize,
    /// The times if all unordered work overlaps, and if none does that the recording does not show.
    pub ranges: TimeRanges,
    /// Set if the ends of that range differ too much.
    pub doubt: Option<Doubt>,
    /// The times under everything that is in doubt; `None` where nothing is.
    pub bounds: TimeRanges,
    /// The requests that arrive per minute, under load.
    pub rate: Option<f64>,
    pub limits: Vec<LimitUse>,
    /// The attempts of a call.
    pub attempts: u32,
}

impl WorkflowRow {
    pub(super) fn new(
        question: Question<'_>,
        number: usize,
        row: &PointResult,
        runs: Option<&RecordedRuns>,
    ) -> Result<WorkflowRow, Problems> {
        let point = question.sweep.point(number);
        let scenario = question.file.at(&point)?;
        let rate = Spec::of(&scenario).rules.requests.as_ref().map(|load| 60.0 / load.interarrival);
        let (requests, recorded) = (requests_in(&scenario), runs.map_or(1, |runs| runs.likely().len()));
        let has_percentiles = rate.is_some() || recorded.min(row.runs) > 1;
        let (figures, main) = (RequestFigures::of(row, requests), main_time(has_percentiles));
        let over_readings = |runs| ranges::over_readings(question, (&point, row), runs, (requests, main));
        let (ranges, doubt) = runs.map(over_readings).unwrap_or_default();
        let (seconds, bounds, limits) =
            (figures.times[main], TimeRanges::default(), LimitUse::all(&scenario, recorded));
        let attempts = Spec::of(&scenario).rules.provider.retry.attempts;
        let mut row =
            WorkflowRow { figures, has_percentiles, seconds, requests, ranges, doubt, bounds, rate, limits, attempts };
        if doubt.is_some() {
            row.widen(ranges);
        }
        Ok(row)
    }

    /// Adds the ranges of something that is in doubt to the bounds.
    pub(crate) fn widen(&mut self, ranges: TimeRanges) {
        for (bound, range) in self.bounds.iter_mut().zip(ranges) {
            *bound = bound.iter().copied().chain(range).reduce(|a, b| (a.0.min(b.0), a.1.max(b.1)));
        }
    }

    /// Returns the bounds of [`WorkflowRow::seconds`], if that is in doubt.
    #[doc(hidden)]
    pub fn range(&self) -> Option<(f64, f64)> {
        self.bounds[main_time(self.has_percentiles)]
    }

    /// Returns the most requests per minute that the rate limits allow.
    #[doc(hidden)]
    pub fn sustained(&self) -> Option<f64> {
        LimitUse::tightest(&self.limits).map(LimitUse::sustained)
    }

    /// Returns true if so many requests fail that the percentiles and the cost would mislead.
    #[doc(hidden)]
    pub fn is_overloaded(&self) -> bool {
        self.has_percentiles && self.figures.fails_too_often()
    }
}

/// Returns the index in [`RequestFigures::times`] of the time that a row is judged by.
pub(super) fn main_time(has_percentiles: bool) -> usize {
    if has_percentiles { 2 } else { 0 }
}
