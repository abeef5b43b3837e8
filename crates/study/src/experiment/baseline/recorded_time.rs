//! Measures how long a recording took.

use serde::{Deserialize, Serialize};

use crate::engine::Time;
use crate::experiment::baseline::back_to_back::BackToBack;
use crate::trace::read::RunKind;
use crate::trace::{Trace, time_for_persons};

/// The times of a recording that has several runs or requests.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct SeveralRuns {
    /// The mean time of one.
    pub mean_s: f64,
    /// The time from the first start to the last end, if they are requests on a common clock.
    pub span_s: Option<f64>,
    /// True if some of the requests ran at the same time.
    pub overlap: bool,
}

/// Collects the times of the runs of a recording. Waits for a person are left out.
#[derive(Default)]
pub struct RunTimes {
    runs: usize,
    total_seconds: f64,
    /// The start and the end of each request whose place on the clock is known.
    intervals: Vec<[Time; 2]>,
}

impl RunTimes {
    pub fn add(&mut self, trace: &Trace) {
        let kind = RunKind::of(trace);
        if kind == RunKind::WithoutCalls {
            return;
        }
        let start = trace.steps.iter().map(|step| step.start).min().unwrap_or_default();
        let end = trace.steps.iter().map(|step| step.end).max().unwrap_or_default();
        self.runs += 1;
        self.total_seconds += (end - start - time_for_persons(trace)).as_secs();

        if kind == RunKind::Request
            && let Some(origin) = trace.header.table_start().or_else(|| Some(trace.header.shared_start()?.at))
        {
            self.intervals.push([origin + start, origin + end]);
        }
    }

    /// Returns the times of the requests, if they have a common clock and started as others ended.
    pub fn back_to_back(&self) -> Option<BackToBack> {
        if self.intervals.len() == self.runs { BackToBack::find(&self.intervals) } else { None }
    }

    /// Returns the time of the recording in seconds, and more details if it has several runs. The time is the span of
    /// requests that overlap, and otherwise the mean time of a run.
    pub fn finish(mut self) -> (Option<f64>, Option<SeveralRuns>) {
        if self.total_seconds <= 0.0 {
            return (None, None);
        }
        let mean_s = self.total_seconds / self.runs as f64;
        if self.runs == 1 {
            return (Some(mean_s), None);
        }
        if self.intervals.len() < self.runs {
            return (Some(mean_s), Some(SeveralRuns { mean_s, span_s: None, overlap: false }));
        }

        self.intervals.sort_unstable();
        let [first_start, _] = self.intervals[0];
        let mut last_end = Time::ZERO;
        let mut overlap = false;
        for [start, end] in self.intervals {
            overlap |= start < last_end;
            last_end = last_end.max(end);
        }
        let span_s = (last_end - first_start).as_secs();
        (Some(if overlap { span_s } else { mean_s }), Some(SeveralRuns { mean_s, span_s: Some(span_s), overlap }))
    }
}
