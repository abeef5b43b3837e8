//! Collections of recorded runs: metrics of each run, groups by labels, comparison with a baseline, anomalies.

pub mod anomalies;
mod findings;
mod group;
pub mod paper;
mod sizes;

pub use findings::{Finding, SIGNIFICANT, findings};
pub(crate) use group::{COORDINATION, LabelKey, SIZES};
pub use group::{CorpusBaseline, GroupFigures, Grouping, RunGroup, Scope, groups};
pub use sizes::{SizeCollector, SizedRuns};

use std::collections::BTreeMap;

use crate::engine::Time;
use crate::record::{Ending, Metric, Metrics, Stats};
use crate::team::Prices;
use crate::trace::replay::{RoundTime, replay};
use crate::trace::{Header, Trace, TraceSummary, time_for_persons};

/// Results of a recorded run: metrics of its replay, and the figures of the recorder.
#[derive(Clone, Debug)]
pub struct RecordedRun {
    /// Name of its trace.
    pub trace: String,
    /// Labels of the trace. The labels `agents`, `architecture` and `format` are always present.
    pub labels: Vec<(String, String)>,
    /// Number of agents.
    pub agents: u32,
    /// True if the run reached its goal; `None` if the recording does not say.
    pub success: Option<bool>,
    /// Metrics of the replay, at the given prices.
    pub metrics: Metrics,
    /// Recorded duration in seconds, without the time spent waiting for a person. If no duration is recorded, the
    /// duration of the replay is used.
    pub wall_clock_s: f64,
    /// Time that the run spent waiting for a person, in seconds.
    pub for_person_s: f64,
    /// Fingerprint of the work; `None` if unknown.
    pub work: Option<String>,
    /// Input tokens: the sum over calls, or the total of the run if calls have none.
    pub input_tokens: f64,
    /// Output tokens, from the same source.
    pub output_tokens: f64,
    /// True if the tokens are known.
    pub has_tokens: bool,
    /// Straggler gap of each round with at least two model calls: the slowest call's latency minus the mean latency, in
    /// seconds. As in arXiv 2603.12229, only latencies above 0 and below 180 s count. Empty for a run without rounds.
    pub gaps_s: Vec<f64>,
    /// Rounds and their stragglers.
    pub rounds: Vec<RoundTime>,
    /// Totals of the recording, by name.
    pub totals: Vec<(String, f64)>,
}

/// Calls that take this many seconds or more are left out of straggler gaps, as in arXiv 2603.12229.
const LONGEST_LATENCY_S: f64 = 180.0;

/// Takes the outcome of a run from its replay, which knows that the steps of a recording are not a stream of requests.
fn with_outcome_of(replayed: &Metrics, priced: &Metrics) -> Metrics {
    Metrics {
        llm_calls: replayed.llm_calls,
        input_tokens: replayed.input_tokens,
        budget: replayed.budget,
        quality: replayed.quality,
        response_s: replayed.response_s,
        incidents: replayed.incidents,
        quota_wait_s: replayed.quota_wait_s,
        first_stall_s: replayed.first_stall_s,
        requests: replayed.requests,
        failed_requests: replayed.failed_requests,
        successful_requests: replayed.successful_requests,
        request_mean_ms: replayed.request_mean_ms,
        request_p50_ms: replayed.request_p50_ms,
        request_p95_ms: replayed.request_p95_ms,
        request_p99_ms: replayed.request_p99_ms,
        response_p95_ms: replayed.response_p95_ms,
        stream_tasks: replayed.stream_tasks,
        stream_p50_ms: replayed.stream_p50_ms,
        ..*priced
    }
}

impl RecordedRun {
    /// Replays a trace and returns its results.
    pub fn from_trace(trace: &Trace, prices: Prices) -> RecordedRun {
        let mut stats = Stats::new(prices);
        let replay = replay(trace, &mut stats);
        let mut metrics = with_outcome_of(&replay.metrics, &stats.metrics());
        if trace.header.tasks.is_empty() {
            // Without known tasks the quality is unknown.
            metrics.quality = f64::NAN;
        }

        let summary = TraceSummary::of(trace);
        // A recorded duration of zero counts as missing.
        let duration = replay.recorded.filter(|time| *time > Time::ZERO).unwrap_or(replay.replayed);
        let for_person = time_for_persons(trace).min(duration);
        RecordedRun {
            trace: trace.header.trace.clone(),
            labels: labels_with_defaults(trace),
            agents: trace.header.agents.len() as u32,
            success: trace.header.outcome.as_ref().and_then(|outcome| outcome.success),
            wall_clock_s: (duration - for_person).as_secs(),
            for_person_s: for_person.as_secs(),
            work: trace.header.extra.get(Header::WORK).and_then(|work| work.as_str()).map(str::to_owned),
            input_tokens: summary.input_tokens as f64,
            output_tokens: summary.output_tokens as f64,
            has_tokens: summary.input_tokens + summary.output_tokens > 0,
            gaps_s: straggler_gaps(trace),
            totals: trace.header.totals.iter().filter_map(|(key, v)| Some((key.clone(), v.as_f64()?))).collect(),
            rounds: replay.rounds,
            metrics,
        }
    }

    /// Returns the value of a label; empty if there is none.
    pub fn label(&self, name: &str) -> &str {
        self.labels.iter().find(|(label, _)| label == name).map_or("", |(_, value)| value)
    }

    /// Returns the total with this name that the recorder stated for the whole run.
    pub fn total(&self, name: &str) -> Option<f64> {
        self.totals.iter().find(|(key, _)| key == name).map(|(_, value)| *value)
    }

    /// Returns the value of a metric, or NaN if the recording does not show it.
    fn metric(&self, metric: &Metric) -> f64 {
        let lacks_tokens = metric.unit == "tokens" && !self.has_tokens;
        if lacks_tokens { f64::NAN } else { metric.known(&self.metrics).unwrap_or(f64::NAN) }
    }

    /// Returns all tokens.
    pub fn tokens(&self) -> f64 {
        self.input_tokens + self.output_tokens
    }

    /// Returns true if the run counts as completed: by its recorded success, or else by the ending of its replay.
    pub fn is_completed(&self) -> bool {
        self.success.unwrap_or(self.metrics.ending == Ending::Completed)
    }
}

/// Returns the labels of a trace, plus `agents`, `architecture` and `format` unless the trace sets these itself.
fn labels_with_defaults(trace: &Trace) -> Vec<(String, String)> {
    let mut labels: Vec<(String, String)> =
        trace.header.labels.keys().filter_map(|name| Some((name.clone(), trace.label(name)?))).collect();
    let standard_labels = [
        ("agents", trace.header.agents.len().to_string()),
        ("architecture", trace.header.architecture.clone().unwrap_or_else(|| "unknown".to_owned())),
        ("format", trace.header.source.format.clone()),
    ];
    for (name, value) in standard_labels {
        if !labels.iter().any(|(label, _)| label == name) {
            labels.push((name.to_owned(), value));
        }
    }
    labels
}

/// Returns the straggler gap of every round with at least two calls: slowest minus mean latency, in seconds.
fn straggler_gaps(trace: &Trace) -> Vec<f64> {
    if !trace.header.barrier {
        return Vec::new();
    }

    let mut latencies_by_round: BTreeMap<u32, Vec<f64>> = BTreeMap::new();
    for call in trace.steps.iter().filter(|step| step.is_call()) {
        let latency = call.latency_s();
        if latency > 0.0 && latency < LONGEST_LATENCY_S {
            latencies_by_round.entry(call.round).or_default().push(latency);
        }
    }

    latencies_by_round
        .values()
        .filter(|latencies| latencies.len() >= 2)
        .map(|latencies| straggler_gap(latencies))
        .collect()
}

fn straggler_gap(latencies: &[f64]) -> f64 {
    let mean = latencies.iter().sum::<f64>() / latencies.len() as f64;
    latencies.iter().copied().fold(0.0, f64::max) - mean
}
