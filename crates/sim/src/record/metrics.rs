//! The metrics of one run. `Metrics` holds the values, and the table `METRICS` has each metric's name, unit and
//! definition. Help, docs, output files and tests all iterate over that table.

use crate::engine::{Digest, Time};
use crate::record::bits::Bits;
use crate::record::entry::Ending;
use crate::record::incident::{INCIDENTS, IncidentCounts, IncidentKind};

pub use crate::record::budget::TimeBudget;

/// Every metric of one run. Definitions: [`METRICS`]. Serialises with serde; times are microseconds.
#[derive(Clone, Copy, PartialEq, Debug, Default, serde::Serialize, serde::Deserialize)]
#[serde(default)]
#[expect(missing_docs, reason = "METRICS says what each is")]
pub struct Metrics {
    pub ending: Ending,
    pub agents: u32,
    pub makespan: Time,
    pub rounds: u32,
    pub idle_rounds: u32,
    pub llm_calls: u32,
    pub attempts: u32,
    pub lost_claims: u32,
    pub temporal_violations: u32,
    /// Steps on tasks that the end of the run has cut off.
    pub cut_steps: u32,
    pub conflicts: u32,
    pub conflicts_noticed: u32,
    pub messages_sent: u32,
    pub deliveries: u64,
    pub concurrent_writes: u32,
    pub rewrites_any: u32,
    pub rewrites_cross_agent: u32,
    pub failed_tests: u32,
    /// The slowest latency minus the mean latency, in seconds. Averaged over the rounds with at least two replies; 0 if
    /// there is no such round.
    pub straggler_gap_s: f64,
    /// `1 - mean latency / slowest latency`, averaged over the rounds with at least two replies.
    pub barrier_waste: f64,
    pub input_tokens: u64,
    pub cached_tokens: u64,
    pub output_tokens: u64,
    pub reading_tokens: u64,
    pub briefing_tokens: u64,
    pub message_tokens: u64,
    pub history_tokens: u64,
    pub cache_write_tokens: u64,
    pub cost: f64,
    pub quality: f64,
    pub staleness_s: f64,
    pub convergence_s: f64,
    /// The mean time from the arrival of a task to its completion, in seconds.
    pub response_s: f64,
    pub budget: TimeBudget,
    pub incidents: IncidentCounts,
    /// The total time for which a quota was used up, in seconds.
    pub quota_wait_s: u32,
    /// The time at which a quota was first used up, in seconds.
    pub first_stall_s: u32,
    /// The number of requests to a workflow.
    pub requests: u32,
    /// The number of requests to a workflow that failed.
    pub failed_requests: u32,
    /// The number of requests to a workflow that were answered correctly.
    pub successful_requests: u32,
    /// The mean duration of a workflow's requests, in milliseconds.
    pub request_mean_ms: u32,
    /// The median duration of a workflow's requests, in milliseconds.
    pub request_p50_ms: u32,
    /// The 95th percentile of the duration of a workflow's requests, in milliseconds.
    pub request_p95_ms: u32,
    /// The 99th percentile of the duration of a workflow's requests, or of a stream's tasks, in milliseconds.
    pub request_p99_ms: u32,
    /// The 95th percentile of the response times of the tasks, in milliseconds.
    pub response_p95_ms: u32,
    /// The number of tasks of a completed stream.
    pub stream_tasks: u32,
    /// The median response time of the tasks of a stream, in milliseconds.
    pub stream_p50_ms: u32,
}

/// Defines [`Metrics::numbers_mut`]. It does not compile if a field is missing from the list.
macro_rules! named_numbers {
    ($($field:ident,)*) => {
        impl Metrics {
            /// Returns each field that holds a single number, with the name under which the parts of a sweep store it.
            #[doc(hidden)]
            pub fn numbers_mut(&mut self) -> impl Iterator<Item = (&'static str, &mut dyn Bits)> {
                let Metrics { ending: _, budget: _, incidents: _, $($field),* } = self;
                [$((stringify!($field), $field as &mut dyn Bits)),*].into_iter()
            }
        }
    };
}

named_numbers! {
    agents, makespan, rounds, idle_rounds, llm_calls, attempts, lost_claims, temporal_violations, cut_steps, conflicts,
    conflicts_noticed, messages_sent, deliveries, concurrent_writes, rewrites_any, rewrites_cross_agent, failed_tests,
    straggler_gap_s, barrier_waste, input_tokens, cached_tokens, output_tokens, reading_tokens, briefing_tokens,
    message_tokens, history_tokens, cache_write_tokens, cost, quality, staleness_s, convergence_s, response_s,
    quota_wait_s, first_stall_s, requests, failed_requests, successful_requests, request_mean_ms, request_p50_ms,
    request_p95_ms, request_p99_ms, response_p95_ms, stream_tasks, stream_p50_ms,
}

/// One metric of a run: a row of [`METRICS`].
pub struct Metric {
    /// Its name in files and tables.
    pub name: &'static str,
    /// Its unit; empty for counts and ratios.
    pub unit: &'static str,
    /// Definition, for help.
    pub about: &'static str,
    /// Returns the metric's value in a run.
    pub of: fn(&Metrics) -> f64,
}

impl Metric {
    /// Returns true for a metric that describes the typical request. A job without requests has no value for it.
    #[doc(hidden)]
    pub fn is_per_request(&self) -> bool {
        self.name.starts_with("request_")
    }

    /// Returns the metric's value in a run, or `None` if the run does not show it. [`Metric::of`] then gives 0.
    pub fn known(&self, run: &Metrics) -> Option<f64> {
        let lacks_requests = self.is_per_request() && run.requests + run.stream_tasks == 0;
        let lacks_prices = self.unit == "$" && run.cost == 0.0 && run.llm_calls > 0;
        let lacks_responses = self.name.starts_with("response_") && run.ending != Ending::Completed;
        if lacks_requests || lacks_prices || lacks_responses { None } else { Some((self.of)(run)) }
    }
}

/// The name of the makespan, the time of a whole run, in [`METRICS`].
pub const MAKESPAN_KEY: &str = "makespan_s";

/// Defines [`METRICS`], and a function that computes all of them without a call through a pointer for each.
macro_rules! metrics {
    ($($row:expr,)*) => {
        /// The metrics that tables and files report for a run, in the order in which they are listed.
        pub static METRICS: &[Metric] = &[$($row),*];

        /// Returns the metrics of a run in the order of [`METRICS`].
        fn all_values(run: &Metrics) -> [f64; METRICS.len()] {
            [$((const { $row.of })(run)),*]
        }
    };
}

metrics![
    Metric { name: MAKESPAN_KEY, unit: "s", about: "start to last commit", of: |m| m.makespan.as_secs() },
    Metric { name: "rounds", unit: "", about: "barriers passed", of: |m| f64::from(m.rounds) },
    Metric {
        name: "idle_rounds",
        unit: "",
        about: "rounds with replies but no task completed",
        of: |m| f64::from(m.idle_rounds),
    },
    Metric {
        name: "llm_calls",
        unit: "",
        about: "calls to a model, idle ones included and failed ones not",
        of: |m| f64::from(m.llm_calls),
    },
    Metric {
        name: "attempts",
        unit: "",
        about: "finished attempts on granted claims, successful or not",
        of: |m| f64::from(m.attempts),
    },
    Metric {
        name: "lost_claims",
        unit: "",
        about: "claims on tasks that another agent owned or had completed",
        of: |m| f64::from(m.lost_claims),
    },
    Metric {
        name: "temporal_violations",
        unit: "",
        about: "blocked claims: the task's dependencies were not done",
        of: |m| f64::from(m.temporal_violations),
    },
    Metric {
        name: "conflicts",
        unit: "",
        about: "attempts in conflict with the work of others: rejected, overwritten, or not noticed; also the merge conflicts of coding agents",
        of: |m| f64::from(m.conflicts),
    },
    Metric {
        name: "conflicts_noticed",
        unit: "",
        about: "conflicts that were detected: rejected, or found to be overwritten",
        of: |m| f64::from(m.conflicts_noticed),
    },
    Metric { name: "messages_sent", unit: "", about: "messages sent", of: |m| f64::from(m.messages_sent) },
    Metric { name: "deliveries", unit: "", about: "messages sent times recipients", of: |m| m.deliveries as f64 },
    Metric {
        name: "concurrent_writes",
        unit: "",
        about: "pairs of a round and an artifact that two or more agents wrote; without rounds: pairs of overlapping steps of two agents that wrote one artifact",
        of: |m| f64::from(m.concurrent_writes),
    },
    Metric {
        name: "rewrites_any",
        unit: "",
        about: "writes of an artifact in a later round (without rounds: a later step) than its first write",
        of: |m| f64::from(m.rewrites_any),
    },
    Metric {
        name: "rewrites_cross_agent",
        unit: "",
        about: "rewrites by an agent other than the previous writer",
        of: |m| f64::from(m.rewrites_cross_agent),
    },
    Metric {
        name: "failed_tests",
        unit: "",
        about: "attempts that a test or a reviewer sent back",
        of: |m| f64::from(m.failed_tests),
    },
    Metric {
        name: "straggler_gap_s",
        unit: "s",
        about: "slowest latency minus mean latency, averaged over rounds with at least two replies",
        of: |m| m.straggler_gap_s,
    },
    Metric {
        name: "barrier_waste",
        unit: "",
        about: "1 - mean/slowest latency, averaged over rounds with at least two replies",
        of: |m| m.barrier_waste,
    },
    Metric {
        name: "input_tokens",
        unit: "tokens",
        about: "input tokens, including cached ones and those of embeddings",
        of: |m| m.input_tokens as f64,
    },
    Metric { name: "output_tokens", unit: "tokens", about: "output tokens", of: |m| m.output_tokens as f64 },
    Metric {
        name: "reading_tokens",
        unit: "tokens",
        about: "input tokens of the outputs of other tasks, at their first reading",
        of: |m| m.reading_tokens as f64,
    },
    Metric {
        name: "briefing_tokens",
        unit: "tokens",
        about: "input tokens of briefings of agents that join",
        of: |m| m.briefing_tokens as f64,
    },
    Metric {
        name: "message_tokens",
        unit: "tokens",
        about: "input tokens of messages",
        of: |m| m.message_tokens as f64,
    },
    Metric {
        name: "history_tokens",
        unit: "tokens",
        about: "input tokens of the agents' own histories, sent again with each call",
        of: |m| m.history_tokens as f64,
    },
    Metric {
        name: "cache_write_tokens",
        unit: "tokens",
        about: "input tokens written to the prompt cache",
        of: |m| m.cache_write_tokens as f64,
    },
    Metric { name: "cost", unit: "$", about: "tokens at the scenario's prices", of: |m| m.cost },
    Metric { name: "quality", unit: "", about: "share of tasks whose final output is right", of: |m| m.quality },
    Metric {
        name: "staleness_s",
        unit: "s",
        about: "mean age of the updates that an agent's replica lacked when it read the artifact",
        of: |m| m.staleness_s,
    },
    Metric { name: "convergence_s", unit: "s", about: "last write until all replicas agree", of: |m| m.convergence_s },
    Metric {
        name: "all_right",
        unit: "",
        about: "1 if all outputs are right at the end, else 0; its mean is the share of successful runs",
        of: |m| if m.quality >= 1.0 { 1.0 } else { 0.0 },
    },
    Metric {
        name: "amplification",
        unit: "",
        about: "wrong final outputs divided by those where an error originated; 1 without `propagation`",
        of: Metrics::amplification,
    },
    Metric {
        name: "response_s",
        unit: "s",
        about: "mean time from the arrival of a task, or the start, to its completion; unknown if the run is not completed",
        of: |m| m.response_s,
    },
    Metric {
        name: "failed_calls",
        unit: "",
        about: "calls that the provider refused or did not answer, retries included",
        of: |m| f64::from(m.failed_calls()),
    },
    Metric {
        name: "retries",
        unit: "",
        about: "calls that were sent again after a failure",
        of: |m| f64::from(m.incidents.of(IncidentKind::CallRetried)),
    },
    Metric {
        name: "work_s",
        unit: "s",
        about: "agent time in attempts that got their task done",
        of: |m| m.budget.work.as_secs(),
    },
    Metric {
        name: "service_s",
        unit: "s",
        about: "agent time spent being served by shared resources, excluding time in the queue",
        of: |m| m.budget.service.as_secs(),
    },
    Metric {
        name: "coordination_s",
        unit: "s",
        about: "agent time in handing out, monitoring and idle calls",
        of: |m| m.budget.coordination.as_secs(),
    },
    Metric {
        name: "waiting_s",
        unit: "s",
        about: "agent time without work, service or a call; the waiting_* metrics split it by cause",
        of: |m| m.budget.waiting.as_secs(),
    },
    Metric {
        name: "waiting_dependencies_s",
        unit: "s",
        about: "waiting for dependencies of the tasks that are left",
        of: |m| m.budget.waiting_by_cause.dependencies.as_secs(),
    },
    Metric {
        name: "waiting_lead_s",
        unit: "s",
        about: "waiting for the lead to assign a ready task",
        of: |m| m.budget.waiting_by_cause.lead.as_secs(),
    },
    Metric {
        name: "waiting_lock_s",
        unit: "s",
        about: "waiting for locks",
        of: |m| m.budget.waiting_by_cause.lock.as_secs(),
    },
    Metric {
        name: "waiting_queue_s",
        unit: "s",
        about: "waiting in the queues of shared resources",
        of: |m| m.budget.waiting_by_cause.queue.as_secs(),
    },
    Metric {
        name: "waiting_barrier_s",
        unit: "s",
        about: "waiting at the barrier for the slowest member of the round",
        of: |m| m.budget.waiting_by_cause.barrier.as_secs(),
    },
    Metric {
        name: "waiting_messages_s",
        unit: "s",
        about: "waiting for messages",
        of: |m| m.budget.waiting_by_cause.messages.as_secs(),
    },
    Metric {
        name: "waiting_backoff_s",
        unit: "s",
        about: "waiting before retries, and for rate limits and quotas",
        of: |m| m.budget.waiting_by_cause.backoff.as_secs(),
    },
    Metric {
        name: "waiting_down_s",
        unit: "s",
        about: "offline after a crash",
        of: |m| m.budget.waiting_by_cause.down.as_secs(),
    },
    Metric {
        name: "waiting_none_s",
        unit: "s",
        about: "waiting without a task that the agent could do",
        of: |m| m.budget.waiting_by_cause.none.as_secs(),
    },
    Metric {
        name: "waiting_unknown_s",
        unit: "s",
        about: "waiting for a cause that a recording does not give; 0 in simulated runs",
        of: |m| m.budget.waiting_by_cause.unknown.as_secs(),
    },
    Metric {
        name: "lost_s",
        unit: "s",
        about: "agent time in lost and blocked claims, crashes, calls that changed nothing, and steps cut off by the end",
        of: |m| m.budget.lost.as_secs(),
    },
    Metric {
        name: "rework_s",
        unit: "s",
        about: "agent time in attempts that had to be made again",
        of: |m| m.budget.rework.as_secs(),
    },
    Metric {
        name: "quota_wait_s",
        unit: "s",
        about: "time from the first call that finds a quota used up until its reset, summed over all such stalls",
        of: |m| f64::from(m.quota_wait_s),
    },
    Metric {
        name: "person_tasks",
        unit: "",
        about: "times that a person did an escalated task",
        of: |m| f64::from(m.incidents.of(IncidentKind::PersonStep)),
    },
    Metric {
        name: "escalated_tasks",
        unit: "",
        about: "tasks that went to a stronger profile or to a person after too many failed attempts",
        of: |m| f64::from(m.incidents.of(IncidentKind::Escalation)),
    },
    Metric {
        name: "request_p50_s",
        unit: "s",
        about: "median time from the arrival of a request, or of a stream's task, to its answer or failure; the mean of a point is the median of all its requests",
        of: |m| seconds(if m.is_stream() { m.stream_p50_ms } else { m.request_p50_ms }),
    },
    Metric {
        name: "request_p95_s",
        unit: "s",
        about: "95th percentile of the times of requests; the mean of a point is the percentile of all its requests",
        of: |m| seconds(if m.is_stream() { m.response_p95_ms } else { m.request_p95_ms }),
    },
    Metric {
        name: "request_cost",
        unit: "$",
        about: "mean cost of a request, failed ones included",
        of: |m| m.per_request(m.cost),
    },
    Metric {
        name: "failed_requests",
        unit: "",
        about: "requests of a workflow in which a call ran out of retries",
        of: |m| f64::from(m.failed_requests),
    },
    Metric {
        name: "response_p95_s",
        unit: "s",
        about: "95th percentile of the response times of a run's tasks, each from its arrival or the start of the run; unknown unless the run is completed",
        of: Metrics::response_p95_s,
    },
    Metric {
        name: "request_mean_s",
        unit: "s",
        about: "mean time from the arrival of a request, or of a stream's task, to its answer or failure",
        of: |m| if m.is_stream() { m.response_s } else { seconds(m.request_mean_ms) },
    },
    Metric {
        name: "request_p99_s",
        unit: "s",
        about: "99th percentile of the times of requests; the mean of a point is the percentile of all its requests",
        of: |m| seconds(m.request_p99_ms),
    },
    Metric {
        name: "request_calls",
        unit: "",
        about: "mean number of model calls of a request",
        of: |m| m.per_request(f64::from(m.llm_calls)),
    },
    Metric {
        name: "request_tokens",
        unit: "tokens",
        about: "mean number of input and output tokens of a request",
        of: |m| m.per_request((m.input_tokens + m.output_tokens) as f64),
    },
    Metric {
        name: "request_success",
        unit: "",
        about: "share of the requests that are answered correctly, with no loop stopped by its cap",
        of: Metrics::request_success,
    },
];

fn seconds(milliseconds: u32) -> f64 {
    f64::from(milliseconds) / 1e3
}

/// Packs two counts into one word of a digest.
#[inline]
fn pack_counts(high: u32, low: u32) -> u64 {
    (u64::from(high) << 32) | u64::from(low)
}

impl Metrics {
    /// Returns the 95th percentile of the response times of the tasks, in seconds; 0 unless the run is completed.
    pub fn response_p95_s(&self) -> f64 {
        seconds(self.response_p95_ms)
    }

    /// Returns the number of calls that were refused or failed. Each retry counts, and none of them is in `llm_calls`.
    pub fn failed_calls(&self) -> u32 {
        self.incidents.of(IncidentKind::CallRefused) + self.incidents.of(IncidentKind::CallFailed)
    }

    /// Returns the number of calls that agents began, including those that ran out of retries. It is what
    /// `limits.calls` counts, and a measure of the work of the simulator.
    #[doc(hidden)]
    pub fn begun_calls(&self) -> u64 {
        u64::from(self.llm_calls) + u64::from(self.incidents.of(IncidentKind::RetriesExhausted))
    }

    /// Appends this run to one column for each of [`METRICS`], after `earlier_runs` others. A column stays empty until
    /// its first value that is not zero, and then gets room for `expected_runs`.
    #[doc(hidden)]
    pub fn append_to(&self, columns: &mut [Vec<f64>], earlier_runs: usize, expected_runs: usize) {
        for (column, &value) in columns.iter_mut().zip(&all_values(self)) {
            if column.is_empty() {
                // Comparing bits keeps a -0.0.
                if value.to_bits() == 0 {
                    continue;
                }
                std::hint::cold_path();
                column.reserve_exact(expected_runs);
                column.resize(earlier_runs, 0.0);
            }
            column.push(value);
        }
    }

    /// Returns true for a completed run in which most tasks arrived after the start. Each of its tasks is a request.
    fn is_stream(&self) -> bool {
        self.stream_tasks > 0
    }

    /// Divides a total by the number of requests. Returns 0 for a job without requests.
    fn per_request(&self, total: f64) -> f64 {
        let requests = self.requests + self.stream_tasks;
        if requests == 0 { 0.0 } else { total / f64::from(requests) }
    }

    /// Returns the share of the requests that succeeded.
    #[doc(hidden)]
    pub fn request_success(&self) -> f64 {
        if self.is_stream() {
            return self.quality;
        }
        self.per_request(f64::from(self.successful_requests))
    }

    /// Returns the number of wrong final outputs per output in which an error originated. If no final output is the
    /// origin of an error, returns 1 plus the number of inherited errors.
    fn amplification(&self) -> f64 {
        let made = f64::from(self.incidents.of(IncidentKind::ErrorMade));
        let inherited = f64::from(self.incidents.of(IncidentKind::ErrorInherited));
        if made > 0.0 { (made + inherited) / made } else { 1.0 + inherited }
    }

    /// Returns a fingerprint of the metrics: equal runs have equal digests on every platform. Baselines store it, so it
    /// covers a fixed set of metrics. That set leaves out `cut_steps`, response times and some metrics of requests.
    pub fn digest(&self) -> Digest {
        let mut digest = Digest::default();
        let budget = &self.budget;
        digest.add_all([
            pack_counts(self.ending as u32, self.agents),
            pack_counts(self.rounds, self.idle_rounds),
            pack_counts(self.llm_calls, self.attempts),
            pack_counts(self.lost_claims, self.temporal_violations),
            pack_counts(self.conflicts, self.messages_sent),
            pack_counts(self.concurrent_writes, self.rewrites_any),
            pack_counts(self.rewrites_cross_agent, self.failed_tests),
            self.deliveries,
            self.input_tokens,
            self.cached_tokens,
            self.output_tokens,
            self.straggler_gap_s.to_bits(),
            self.barrier_waste.to_bits(),
            self.cost.to_bits(),
            self.quality.to_bits(),
            self.makespan.as_us(),
            budget.work.as_us(),
            budget.coordination.as_us(),
            budget.waiting.as_us(),
            budget.lost.as_us(),
            budget.rework.as_us(),
            budget.waiting_by_cause.dependencies.as_us(),
            budget.waiting_by_cause.barrier.as_us(),
        ]);
        // The remaining metrics are added only if they are non-zero, so unused features do not affect the digest.
        self.add_rare_metrics(&mut digest);

        if self.incidents.has_any() {
            self.add_incidents(&mut digest);
        }
        self.add_sparse_metrics(&mut digest);

        if self.staleness_s > 0.0 || self.convergence_s > 0.0 {
            digest.add_all([self.staleness_s.to_bits(), self.convergence_s.to_bits()]);
        }
        digest
    }

    /// Adds the counts of incidents to `digest`, except those that are zero.
    fn add_incidents(&self, digest: &mut Digest) {
        // Incidents are added by name, so that a new kind of incident changes no digest.
        for (row, &count) in INCIDENTS.iter().zip(self.incidents.all()) {
            if count > 0 {
                digest.add_text(row.name);
                digest.add(u64::from(count));
            }
        }
    }

    /// Adds the metrics of escalation, quotas and requests to `digest`, except those that are zero.
    fn add_sparse_metrics(&self, digest: &mut Digest) {
        let values = [
            self.incidents.of(IncidentKind::Escalation),
            self.incidents.of(IncidentKind::PersonStep),
            self.quota_wait_s,
            self.first_stall_s,
            self.requests,
            self.failed_requests,
            self.request_p50_ms,
            self.request_p95_ms,
        ];
        for (position, value) in (0..).zip(values) {
            if value > 0 {
                digest.add(pack_counts(position, value));
            }
        }
    }

    /// Adds the metrics that only optional mechanisms produce to `digest`, unless all of these metrics are zero.
    fn add_rare_metrics(&self, digest: &mut Digest) {
        let waiting = &self.budget.waiting_by_cause;
        let rare = [
            u64::from(self.conflicts_noticed),
            self.reading_tokens,
            self.briefing_tokens,
            self.message_tokens,
            self.history_tokens,
            self.cache_write_tokens,
            self.budget.service.as_us(),
            waiting.lead.as_us(),
            waiting.lock.as_us(),
            waiting.queue.as_us(),
            waiting.messages.as_us(),
            waiting.backoff.as_us(),
            waiting.down.as_us(),
            waiting.unknown.as_us(),
        ];
        // The bitwise OR of the metrics is zero only if every metric is zero.
        let are_all_zero = rare.iter().fold(0, |bits, figure| bits | figure) == 0;
        if are_all_zero {
            return;
        }

        digest.add_all(rare);
        digest.add_all(waiting.queues.map(Time::as_us));
    }
}
