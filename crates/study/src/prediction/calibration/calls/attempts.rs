//! The recorded attempts at tasks, and the load that they put on their provider.

use crate::engine::Time;
use crate::scaling::shared_server::SharedServer;
use crate::scaling::sharing::{self, Sharing, SharingFit, TimedCall, own_work};
use crate::trace::TraceStep;

const MINUTE_SECONDS: f64 = 60.0;

/// One attempt at a task: a call, or a whole request.
#[derive(Clone, Copy)]
pub(super) struct Attempt {
    /// The start on the clock of the log, if it has time stamps.
    pub(super) start: Option<Time>,
    /// The duration, if it is recorded.
    pub(super) seconds: Option<f64>,
    pub(super) has_failed: bool,
    /// Input and output tokens.
    pub(super) tokens: Option<[f64; 2]>,
}

/// Returns the input and the output of a call. They count as unknown unless it has output.
pub(super) fn tokens_of(call: &TraceStep) -> Option<[f64; 2]> {
    let output = call.usage.output.filter(|&output| output > 0)?;
    Some([call.usage.input.unwrap_or(0).into(), output.into()])
}

/// Returns the recorded durations of the attempts that failed, or of those that did not.
pub(super) fn durations(attempts: &[Attempt], has_failed: bool) -> Vec<f64> {
    attempts.iter().filter(|attempt| attempt.has_failed == has_failed).filter_map(|attempt| attempt.seconds).collect()
}

/// The answered attempts whose start and end are known. A refusal puts no load on a server, so failures are left out.
pub(super) struct Timeline {
    /// Sorted by start, in seconds since the first start.
    calls: Vec<TimedCall>,
    /// For each of `calls`, its index among the attempts.
    sources: Vec<usize>,
}

impl Timeline {
    pub(super) fn new(attempts: &[Attempt]) -> Timeline {
        let first_start = attempts.iter().filter_map(|attempt| attempt.start).min().unwrap_or_default();
        let mut placed = Vec::new();
        for (index, attempt) in attempts.iter().enumerate() {
            if let Attempt { start: Some(start), seconds: Some(seconds), has_failed: false, tokens } = *attempt {
                let start = (start - first_start).as_secs();
                placed.push((TimedCall { start, end: start + seconds, tokens, kind: 0 }, index));
            }
        }

        placed.sort_by(|(a, _), (b, _)| a.start.total_cmp(&b.start));
        let (calls, sources) = placed.into_iter().unzip();
        Timeline { calls, sources }
    }

    pub(super) fn concurrency(&self) -> Option<u32> {
        sharing::concurrency(&self.calls)
    }

    /// Returns the most answers within any minute.
    pub(super) fn best_minute(&self) -> Option<u32> {
        let mut ends: Vec<f64> = self.calls.iter().map(|call| call.end).collect();
        ends.sort_by(f64::total_cmp);

        let answers_from = |first: usize| ends.partition_point(|&end| end < ends[first] + MINUTE_SECONDS) - first;
        (0..ends.len()).map(answers_from).max().map(|answers| answers as u32)
    }

    /// Returns the server that the calls evidently shared.
    pub(super) fn server(&self) -> Option<SharedServer> {
        match SharingFit::new(&self.calls).sharing() {
            Sharing::Shown(server) => Some(server),
            Sharing::Open(_) | Sharing::RuledOut => None,
        }
    }

    /// Gives the `attempts` of this timeline the durations that they would have had alone on `server`. The attempts
    /// that it leaves out are taken to have been slowed down as much as the others on average.
    pub(super) fn remove_waiting(&self, server: SharedServer, attempts: &mut [Attempt]) {
        let alone = own_work(&self.calls, server);
        let recorded_total: f64 = self.calls.iter().map(|call| call.end - call.start).sum();
        let share_alone = alone.iter().sum::<f64>() / recorded_total;

        for attempt in attempts.iter_mut() {
            attempt.seconds = attempt.seconds.map(|seconds| seconds * share_alone);
        }
        for (&index, seconds) in self.sources.iter().zip(alone) {
            attempts[index].seconds = Some(seconds);
        }
    }
}
