//! Converts the earlier formats of parts to the current one. Their fields are stored by position, so the types and the
//! lists of names in this file must not change.
//!
//! | format | contents |
//! |---|---|
//! | 1 | plan hash, points in the layout of model 1 |
//! | 2 | plan hash, numbers of the first and last point, points |
//! | 3 | as 2, with the model version and the names of all metrics and incidents before the points |
//!
//! Formats 2 and 3 keep the findings of a row, and some numbers of a run, behind their lists of incidents.

use serde::Deserialize;

use crate::experiment::sweep::model1;
use crate::experiment::sweep::part::stored::{
    Layout, StoredBatchMeans, StoredBudget, StoredEnding, StoredFindings, StoredLoad, StoredPoint, StoredRow,
    StoredRun, StoredSteadiness, StoredSummary,
};

/// The numbers of a run in format 1.
const RUN_NUMBERS_1: &[&str] = &[
    "agents",
    "makespan",
    "rounds",
    "idle_rounds",
    "llm_calls",
    "attempts",
    "lost_claims",
    "temporal_violations",
    "conflicts",
    "messages_sent",
    "deliveries",
    "concurrent_writes",
    "rewrites_any",
    "rewrites_cross_agent",
    "failed_tests",
    "straggler_gap_s",
    "barrier_waste",
    "input_tokens",
    "cached_tokens",
    "output_tokens",
    "cost",
    "quality",
];

/// The metrics of a row in format 2.
const METRICS_2: &[&str] = &[
    "makespan_s",
    "rounds",
    "idle_rounds",
    "llm_calls",
    "attempts",
    "lost_claims",
    "temporal_violations",
    "conflicts",
    "conflicts_noticed",
    "messages_sent",
    "deliveries",
    "concurrent_writes",
    "rewrites_any",
    "rewrites_cross_agent",
    "failed_tests",
    "straggler_gap_s",
    "barrier_waste",
    "input_tokens",
    "output_tokens",
    "reading_tokens",
    "briefing_tokens",
    "message_tokens",
    "history_tokens",
    "cache_write_tokens",
    "cost",
    "quality",
    "staleness_s",
    "convergence_s",
    "all_right",
    "amplification",
    "response_s",
    "failed_calls",
    "retries",
    "work_s",
    "service_s",
    "coordination_s",
    "waiting_s",
    "waiting_dependencies_s",
    "waiting_lead_s",
    "waiting_lock_s",
    "waiting_queue_s",
    "waiting_barrier_s",
    "waiting_messages_s",
    "waiting_backoff_s",
    "waiting_down_s",
    "waiting_none_s",
    "waiting_unknown_s",
    "lost_s",
    "rework_s",
];

/// The incidents in format 2.
const INCIDENTS_2: &[&str] = &[
    "messages_lost",
    "messages_repeated",
    "messages_held",
    "suspicions",
    "false_suspicions",
    "rehabilitations",
    "reassignments",
    "failovers",
    "second_attempts",
    "orphaned_writes",
    "breaker_openings",
    "duplicate_spawns",
    "stolen_tasks",
    "calls_refused",
    "calls_failed",
    "calls_retried",
    "outages",
    "retries_exhausted",
    "tasks_discovered",
    "dependencies_found",
    "discoveries_refused",
    "repairs",
    "deadlocked_steps",
    "expired_leases",
    "unseen_updates",
    "agreements_of_replicas",
    "errors_made",
    "errors_inherited",
    "answers_stopped",
    "votes_undecided",
    "decisions",
    "elections",
    "messages_omitted",
    "messages_falsified",
];

/// The numbers of a run in formats 2 and 3.
const RUN_NUMBERS_2: &[&str] = &[
    "agents",
    "makespan",
    "rounds",
    "idle_rounds",
    "llm_calls",
    "attempts",
    "lost_claims",
    "temporal_violations",
    "cut_steps",
    "conflicts",
    "conflicts_noticed",
    "messages_sent",
    "deliveries",
    "concurrent_writes",
    "rewrites_any",
    "rewrites_cross_agent",
    "failed_tests",
    "straggler_gap_s",
    "barrier_waste",
    "input_tokens",
    "cached_tokens",
    "output_tokens",
    "reading_tokens",
    "briefing_tokens",
    "message_tokens",
    "history_tokens",
    "cache_write_tokens",
    "cost",
    "quality",
    "staleness_s",
    "convergence_s",
    "response_s",
];

/// In formats 2 and 3, the incidents of a run have up to this many slots. From the last slot backwards, they hold the
/// counts of `SLOT_INCIDENTS`, and then the values of `SLOT_NUMBERS`.
const SLOTS: usize = 64;
const SLOT_INCIDENTS: [&str; 2] = ["escalation", "person_step"];
const SLOT_NUMBERS: [&str; 12] = [
    "quota_wait_s",
    "first_stall_s",
    "requests",
    "failed_requests",
    "request_p50_ms",
    "request_p95_ms",
    "response_p95_ms",
    "request_mean_ms",
    "request_p99_ms",
    "successful_requests",
    "stream_tasks",
    "stream_p50_ms",
];

/// The number of values that encode batch means: their count, `is_dropped`, and three figures of ten batches.
const BATCH_VALUES: usize = 32;
/// The last value of a row whose `is_extrapolated` is false, and true. No other finding ends in a negative fraction.
const EXTRAPOLATION_CODES: [f64; 2] = [-0.25, -0.75];

/// The plan hash, and the numbers of the first and the last point.
type Head = (String, usize, usize);
type Part = (Head, Layout, Vec<StoredPoint>);

/// Returns true if the parts of a format start with their whole head, so that it can be read without their points.
pub(super) fn starts_with_head(format: u8) -> bool {
    format > 1
}

/// Parses the unpacked bytes of a part in an earlier format.
pub(super) fn upgrade(format: u8, plain: &[u8]) -> Result<Part, Box<dyn std::error::Error>> {
    match format {
        1 => {
            let (plan_hash, points) = postcard::from_bytes(plain)?;
            Ok(upgrade_format_1(plan_hash, points))
        }
        2 => {
            let (head, points) = postcard::from_bytes(plain)?;
            let layout = Layout3 { model: 2, metrics: names(METRICS_2), incidents: names(INCIDENTS_2) };
            Ok(upgrade_format_3(head, layout, points))
        }
        _ => {
            let (head, layout, points) = postcard::from_bytes(plain)?;
            Ok(upgrade_format_3(head, layout, points))
        }
    }
}

fn names(list: &[&str]) -> Vec<String> {
    list.iter().copied().map(str::to_owned).collect()
}

#[derive(Deserialize)]
struct Row1 {
    axes: Vec<String>,
    agents: u32,
    architecture: String,
    run_counts: [usize; 4],
    metrics: Vec<Option<StoredSummary>>,
    shares: [f64; 7],
    speedup: Option<[f64; 2]>,
    token_multiplier: Option<f64>,
    over_one_agent: bool,
    laws: [f64; 4],
    digest: u64,
}

/// A run of format 1. The four arrays after `ending` hold `RUN_NUMBERS_1`.
#[derive(Deserialize)]
struct Run1 {
    ending: StoredEnding,
    counts: [u64; 15],
    stragglers: [f64; 2],
    tokens: [u64; 3],
    outcome: [f64; 2],
    budget: [u64; 7],
}

fn upgrade_format_1(plan_hash: String, points: Vec<(usize, Row1, Vec<Run1>)>) -> Part {
    let first = points.first().map_or(0, |(number, ..)| *number);
    let last = points.last().map_or(0, |(number, ..)| *number);
    let layout = Layout {
        model: 1,
        metrics: names(&model1::METRIC_NAMES),
        incidents: Vec::new(),
        run_numbers: names(RUN_NUMBERS_1),
    };

    let mut upgraded = Vec::with_capacity(points.len());
    for (number, row, runs) in points {
        let runs = runs.iter().map(Run1::upgrade).collect();
        upgraded.push(StoredPoint { number, row: row.upgrade(), findings: StoredFindings::default(), runs });
    }
    ((plan_hash, first, last), layout, upgraded)
}

impl Row1 {
    fn upgrade(self) -> StoredRow {
        let [work, coordination, waiting, lost, rework, barrier, queue] = self.shares;
        let unknown = (waiting - barrier - queue).max(0.0);
        StoredRow {
            axes: self.axes,
            agents: self.agents,
            architecture: self.architecture,
            run_counts: self.run_counts,
            unfinished: [0.0; 2],
            metrics: self.metrics,
            incidents: Vec::new(),
            part_shares: [work, 0.0, coordination, waiting, lost, rework],
            cause_shares: [0.0, 0.0, 0.0, queue, barrier, 0.0, 0.0, 0.0, 0.0, unknown],
            queue_shares: Vec::new(),
            speedup: self.speedup,
            token_multiplier: self.token_multiplier,
            over_one_agent: self.over_one_agent,
            laws: self.laws,
            digest: self.digest,
        }
    }
}

impl Run1 {
    fn upgrade(&self) -> StoredRun {
        let mut numbers = self.counts.to_vec();
        numbers.extend(self.stragglers.map(f64::to_bits));
        numbers.extend(self.tokens);
        numbers.extend(self.outcome.map(f64::to_bits));

        let [work, coordination, waiting, lost, rework, barrier, queue] = self.budget;
        let budget = StoredBudget {
            parts: [work, 0, coordination, waiting, lost, rework],
            causes: [0, 0, 0, queue, barrier, 0, 0, 0, 0, 0],
            queues: [0; 8],
        };
        StoredRun { ending: self.ending, numbers, budget, incidents: Vec::new() }
    }
}

#[derive(Deserialize)]
struct Layout3 {
    model: u32,
    metrics: Vec<String>,
    incidents: Vec<String>,
}

/// A run of format 2 or 3. The four arrays after `ending` hold `RUN_NUMBERS_2`.
#[derive(Deserialize)]
struct Run3 {
    ending: StoredEnding,
    counts: [u64; 17],
    stragglers: [f64; 2],
    tokens: [u64; 8],
    outcome: [f64; 5],
    budget: StoredBudget,
    slots: Vec<u32>,
}

fn upgrade_format_3(head: Head, layout: Layout3, points: Vec<(usize, StoredRow, Vec<Run3>)>) -> Part {
    let Layout3 { model, metrics, mut incidents } = layout;
    let incident_kinds = incidents.len();
    incidents.extend(SLOT_INCIDENTS.map(str::to_owned));
    let mut run_numbers = names(RUN_NUMBERS_2);
    run_numbers.extend(SLOT_NUMBERS.map(str::to_owned));

    let mut upgraded = Vec::with_capacity(points.len());
    for (number, mut row, runs) in points {
        let findings = decode_findings(row.incidents.get(incident_kinds..).unwrap_or_default());
        row.incidents.truncate(incident_kinds);
        let runs = runs.into_iter().map(|run| run.upgrade(incident_kinds)).collect();
        upgraded.push(StoredPoint { number, row, findings, runs });
    }
    (head, Layout { model, metrics, incidents, run_numbers }, upgraded)
}

impl Run3 {
    fn upgrade(mut self, incident_kinds: usize) -> StoredRun {
        // The slots after the incidents were left out if they were all zero.
        self.slots.resize(SLOTS, 0);
        let mut from_the_end = self.slots.iter().rev().copied();

        let mut incidents: Vec<u32> = self.slots.iter().copied().take(incident_kinds).collect();
        incidents.extend(from_the_end.by_ref().take(SLOT_INCIDENTS.len()));

        let mut numbers = self.counts.to_vec();
        numbers.extend(self.stragglers.map(f64::to_bits));
        numbers.extend(self.tokens);
        numbers.extend(self.outcome.map(f64::to_bits));
        numbers.extend(from_the_end.take(SLOT_NUMBERS.len()).map(u64::from));
        StoredRun { ending: self.ending, numbers, budget: self.budget, incidents }
    }
}

/// Decodes the values that follow the incidents of a row in format 3.
///
/// | finding, in this order | values |
/// |---|---|
/// | batch means | the number of batches, `is_dropped`, and the deviations of each figure |
/// | load | the utilisation or 0, `sustained`, and `is_overloaded` |
/// | steadiness | `is_steady`, and the failed share or -1 |
/// | `is_extrapolated` | one of `EXTRAPOLATION_CODES` |
///
/// Any finding may be missing. The last one is recognised by its value. Each of the others is longer than those after
/// it together, so the length reveals which are there.
fn decode_findings(mut values: &[f64]) -> StoredFindings {
    let mut findings = StoredFindings::default();
    if let Some((last, rest)) = values.split_last()
        && let Some(index) = EXTRAPOLATION_CODES.iter().position(|code| code.to_bits() == last.to_bits())
    {
        findings.is_extrapolated = Some(index > 0);
        values = rest;
    }

    if let Some((means, rest)) = values.split_first_chunk() {
        findings.batch_means = Some(decode_batch_means(means));
        values = rest;
    }

    if let [utilisation, sustained, is_overloaded, ref rest @ ..] = *values {
        let utilisation = (utilisation > 0.0).then_some(utilisation);
        findings.load = Some(StoredLoad { utilisation, sustained, is_overloaded: is_overloaded > 0.0 });
        values = rest;
    }

    if let [is_steady, failed_share, ..] = *values {
        let failed_share = (failed_share >= 0.0).then_some(failed_share);
        findings.steadiness = Some(StoredSteadiness { is_steady: is_steady > 0.0, failed_share });
    }
    findings
}

fn decode_batch_means(values: &[f64; BATCH_VALUES]) -> StoredBatchMeans {
    let [batches, is_dropped, listed @ ..] = values;
    let mut deviations = [[0; 10]; 3];
    for (deviation, &value) in deviations.iter_mut().flatten().zip(listed) {
        *deviation = value as i16;
    }
    StoredBatchMeans { batches: *batches as u8, is_dropped: *is_dropped > 0.0, deviations }
}
