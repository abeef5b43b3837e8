//! Computes the `Metrics` of a run while it runs, mostly by adding up its entries. The buffers are reused from run to
//! run, so a run allocates only if it needs more room than the earlier runs.

#![expect(clippy::inline_always, reason = "called at least once per step, from one place")]
#![expect(clippy::needless_bitwise_bool, reason = "an unpredictable branch costs more")]

use std::hint::cold_path;

use crate::engine::{InlineVec, Time};
use crate::record::budget::{TimeBudget, WaitingByCause};
use crate::record::entry::{
    Ending, InputParts, Message, Round, Step, StepKind, TaskEvent, TaskEventKind, TestRun, TimeSplit, Wait, Write,
};
use crate::record::incident::{Incident, IncidentKind};
use crate::record::metrics::Metrics;
use crate::record::observer::Observer;
use crate::record::past_writes::{PastWrite, PastWrites};
use crate::record::response_times::ResponseTimes;
use crate::record::workflow_totals::WorkflowTotals;
use crate::team::{AgentId, BilledTokens, TeamPrices};
use crate::workload::ArtifactId;

/// Prices are quoted per million tokens.
const MILLIONS_PER_TOKEN: f64 = 1e-6;
/// An observer that sums up a run; [`Stats::metrics`] gives the result.
#[derive(Clone, Debug, Default)]
pub struct Stats {
    prices: TeamPrices,
    /// The team's total cost so far, summed step by step. Only used if agents have individual prices.
    cost_by_agent: f64,
    /// What long prompts have cost on top of `prices`.
    surcharges: f64,
    /// The agents whose next step ends with a failed call.
    failing: Vec<(AgentId, IncidentKind)>,
    /// The cost of a workflow, whose calls have prices of their own.
    workflow_cost: Option<f64>,
    /// The number of a workflow's correct steps that program code did. They are left out of the quality.
    unjudged: u32,
    /// The share of a workflow's requests in which a loop hit its limit. Their answers do not count as correct.
    cut_off_share: f64,
    /// True if the next step was escalated to the stronger profile. That profile's prices are the last entry of
    /// `prices.by_agent`.
    is_stronger: bool,
    tasks: u32,
    metrics: Metrics,
    spent: TimeSplit,
    /// The part of `spent.work` whose tasks were reopened. It is subtracted only at the end, because one reply may
    /// complete a task and reopen it before the reply's time is added to `spent`.
    undone: Time,
    service: Time,
    waiting: WaitingByCause,
    /// The number of tasks whose output currently counts as correct.
    right: i64,
    /// The total age of the updates that replicas lacked.
    unseen_ms: u64,
    /// The total microseconds for which tasks were open. The time at which a task opens (by arriving or being reopened)
    /// is subtracted, and the time of its completion is added. The sum may therefore wrap during the run.
    open: u64,
    responses: ResponseTimes,
    /// The duration of each request of a workflow.
    request_times: Vec<Time>,
    round: RoundSums,
    /// How far the slowest replies lagged behind in the finished rounds.
    gaps: StragglerSums,
    artifacts: InlineVec<ArtifactId, ArtifactWrites>,
    /// In a run without rounds, every write except the last write to each artifact.
    past_writes: PastWrites,
    /// The number of events that the simulator took from its queue in the last run that it measured.
    pub(crate) events: u64,
}

/// Sums over the rounds with at least two replies, which measure how far the slowest reply lags behind.
#[derive(Clone, Copy, Debug, Default)]
struct StragglerSums {
    rounds: u32,
    /// The sum of the slowest latency minus the mean latency, in seconds.
    gap_s: f64,
    /// The sum of 1 - mean latency / slowest latency.
    barrier_waste: f64,
}

/// Sums over the replies of the round under way.
#[derive(Clone, Copy, Debug, Default)]
struct RoundSums {
    replies: u32,
    completed: u32,
    latency: Time,
    slowest: Time,
}

/// The write history of an artifact, as far as it is needed to classify the next write.
#[derive(Clone, Copy, Debug)]
struct ArtifactWrites {
    last_at: Time,
    /// [`NOBODY`] before the first write.
    last_writer: AgentId,
    /// The number of its list in [`Stats::past_writes`], or `NO_LIST` before the second write.
    earlier: u32,
    first_round: u32,
    last_round: u32,
    /// The last round for which this artifact was counted in `Metrics::concurrent_writes`.
    counted_round: u32,
}

const NO_LIST: u32 = u32::MAX;
const NOBODY: AgentId = AgentId::MAX;
const UNTOUCHED: ArtifactWrites = ArtifactWrites {
    last_at: Time::ZERO,
    last_writer: NOBODY,
    earlier: NO_LIST,
    first_round: 0,
    last_round: 0,
    counted_round: 0,
};

impl Default for ArtifactWrites {
    fn default() -> ArtifactWrites {
        UNTOUCHED
    }
}

impl Stats {
    /// Creates an observer that computes costs at these prices.
    pub fn new(prices: impl Into<TeamPrices>) -> Stats {
        Stats { prices: prices.into(), ..Stats::default() }
    }

    /// Leaves the first `tasks` that arrive out of the response times of the following runs.
    #[inline]
    pub(crate) fn leave_out_first(&mut self, tasks: usize) {
        self.responses.warm_up = tasks;
    }

    /// Returns the number of events that the simulator took from its queue in the last run that it measured.
    pub fn events(&self) -> u64 {
        self.events
    }

    /// Returns the figures of the run that has ended.
    pub fn metrics(&self) -> Metrics {
        let mut metrics = self.metrics;

        let team_time = Time::from_us(metrics.makespan.as_us().saturating_mul(u64::from(metrics.agents)));
        let busy = self.spent.total() + self.service;
        metrics.budget = TimeBudget {
            work: self.spent.work - self.undone,
            service: self.service,
            coordination: self.spent.coordination,
            waiting: Time::ZERO,
            lost: self.spent.lost,
            rework: self.spent.rework + self.undone,
            waiting_by_cause: self.waiting,
        };
        metrics.budget.set_waiting(team_time - busy);

        let StragglerSums { rounds, gap_s, barrier_waste } = self.gaps;
        if rounds > 0 {
            metrics.straggler_gap_s = gap_s / f64::from(rounds);
            metrics.barrier_waste = barrier_waste / f64::from(rounds);
        }

        let unseen_updates = metrics.incidents.of(IncidentKind::UpdateUnseen);
        metrics.staleness_s = self.unseen_ms as f64 / 1e3 / f64::from(unseen_updates.max(1));
        if metrics.ending == Ending::Completed {
            metrics.response_s = if self.responses.warm_up > 0 {
                self.responses.mean_seconds()
            } else {
                Time::from_us(self.open).as_secs() / f64::from(self.tasks.max(1))
            };
        }

        metrics.quality = self.quality();
        metrics.cost = self.workflow_cost.unwrap_or_else(|| self.cost() + self.surcharges);
        metrics
    }

    /// Returns how many tasks were done within `limit` of their arrival; 0 unless the run completed.
    pub fn tasks_within(&self, limit: Time) -> usize {
        self.responses.count_within(limit)
    }

    /// Returns the duration of each request of a completed run: of a workflow's requests, or else of the tasks.
    pub fn durations(&self) -> &[Time] {
        if self.is_workflow() { &self.request_times } else { self.responses.all() }
    }

    fn is_workflow(&self) -> bool {
        self.workflow_cost.is_some()
    }

    /// Adds the figures of a completed stream, whose tasks count as requests.
    #[cold]
    fn count_stream(&mut self) {
        self.metrics.stream_tasks = self.tasks;
        self.metrics.stream_p50_ms = milliseconds(self.responses.percentile(50));
        self.metrics.request_p99_ms = milliseconds(self.responses.percentile(99));
    }

    /// Returns the share of tasks whose output is right, reduced by the share of requests that were cut off.
    #[inline]
    fn quality(&self) -> f64 {
        let counted_tasks = self.tasks.saturating_sub(self.unjudged).max(1);
        let right_tasks = self.right - i64::from(self.unjudged);
        let right_share = right_tasks as f64 / f64::from(counted_tasks);
        right_share * (1.0 - self.cut_off_share)
    }

    /// Returns true if the agents do not all share the common prices.
    #[inline(always)]
    fn has_individual_prices(&self) -> bool {
        !self.prices.by_agent.is_empty()
    }

    /// Returns the cost of all tokens so far.
    fn cost(&self) -> f64 {
        if self.has_individual_prices() {
            return self.cost_by_agent;
        }
        let Metrics { input_tokens: input, cached_tokens: cached_input, output_tokens: output, .. } = self.metrics;
        let cache_write = self.metrics.cache_write_tokens;
        self.prices.common.cost(BilledTokens { input, cache_write, cached_input, output })
    }

    /// Adds the cost of a call, for a team whose agents have individual prices.
    #[cold]
    fn add_cost(&mut self, agent: AgentId, [input, cached_input, output]: [u32; 3]) {
        let [input, cached_input, output] = [input, cached_input, output].map(u64::from);
        let tokens = BilledTokens { input, cache_write: 0, cached_input, output };
        self.cost_by_agent += self.prices_of_step(agent).cost(tokens);
        self.is_stronger = false;
    }

    /// Returns true if the step that `agent` ends now has failed, and forgets the failure.
    #[cold]
    fn take_failure(&mut self, agent: AgentId) -> bool {
        let position = self.failing.iter().position(|&(failing, _)| failing == agent);
        position.map(|position| self.failing.swap_remove(position)).is_some()
    }

    /// Returns the prices of the step that `agent` ends next.
    fn prices_of_step(&self, agent: AgentId) -> crate::team::Prices {
        match self.prices.by_agent.last() {
            Some(stronger) if self.is_stronger => *stronger,
            _ => *self.prices.of(agent.index()),
        }
    }

    /// Counts a write in a run without rounds, where two writes are concurrent if their steps overlap.
    #[inline(always)]
    fn count_write_without_rounds(&mut self, write: &Write) {
        let artifact = &mut self.artifacts[write.artifact];
        let is_rewrite = artifact.last_writer != NOBODY;
        if is_rewrite {
            self.metrics.rewrites_any += 1;
            self.metrics.rewrites_cross_agent += u32::from(artifact.last_writer != write.agent);

            if artifact.earlier == NO_LIST {
                artifact.earlier = self.past_writes.new_list();
            }
            self.past_writes.push(artifact.earlier, PastWrite { at: artifact.last_at, agent: artifact.last_writer });
            if artifact.last_at > write.start {
                self.metrics.concurrent_writes +=
                    self.past_writes.count_by_others(artifact.earlier, write.agent, write.start);
            }
        }

        artifact.last_at = write.at;
        artifact.last_writer = write.agent;
    }

    /// Counts a write in a run with rounds, where concurrent writes count once per artifact and round.
    ///
    /// The conditions are hard to predict, so the code avoids branches: it combines booleans with `&` and adds them up.
    #[inline(always)]
    fn count_write_in_round(&mut self, write: &Write) {
        let artifact = &mut self.artifacts[write.artifact];
        let is_rewrite = artifact.last_writer != NOBODY;
        let is_other_writer = is_rewrite & (artifact.last_writer != write.agent);

        artifact.first_round = if is_rewrite { artifact.first_round } else { write.round };
        let is_after_first_round = write.round > artifact.first_round;
        self.metrics.rewrites_any += u32::from(is_after_first_round);
        self.metrics.rewrites_cross_agent += u32::from(is_after_first_round & is_other_writer);

        let was_written_this_round = artifact.last_round == write.round;
        let is_round_uncounted = artifact.counted_round != write.round;
        let is_concurrent = is_other_writer & was_written_this_round & is_round_uncounted;
        artifact.counted_round = if is_concurrent { write.round } else { artifact.counted_round };
        self.metrics.concurrent_writes += u32::from(is_concurrent);

        artifact.last_round = write.round;
        artifact.last_writer = write.agent;
    }
}

impl Observer for Stats {
    fn begin(&mut self, agents: usize, tasks: usize, artifacts: usize) {
        self.tasks = tasks as u32;
        self.metrics = Metrics { agents: agents as u32, ..Metrics::default() };
        self.cost_by_agent = 0.0;
        self.surcharges = 0.0;
        self.failing.clear();
        self.is_stronger = false;
        self.workflow_cost = None;
        self.spent = TimeSplit::default();
        self.undone = Time::ZERO;
        self.service = Time::ZERO;
        self.waiting = WaitingByCause::default();
        self.right = 0;
        self.unjudged = 0;
        self.cut_off_share = 0.0;
        self.unseen_ms = 0;
        self.open = 0;
        self.responses.begin(tasks);
        self.round = RoundSums::default();
        self.gaps = StragglerSums::default();
        self.artifacts.fill(artifacts, UNTOUCHED);
        self.past_writes.clear();
    }

    #[inline(always)]
    fn task(&mut self, event: &TaskEvent) {
        let metrics = &mut self.metrics;
        match event.kind {
            TaskEventKind::Completed { right } => {
                self.open = self.open.wrapping_add(event.at.as_us());
                self.responses.complete(event.task, event.at);
                metrics.attempts += 1;
                self.right += i64::from(right);
                self.round.completed += 1;
            }
            TaskEventKind::Conflicted => {
                metrics.attempts += 1;
                metrics.conflicts += 1;
                metrics.conflicts_noticed += 1;
            }
            TaskEventKind::LostClaim => metrics.lost_claims += 1,
            TaskEventKind::BlockedClaim => metrics.temporal_violations += 1,
            TaskEventKind::Rejected | TaskEventKind::Orphaned => metrics.attempts += 1,
            TaskEventKind::Released { arrival } => {
                self.open = self.open.wrapping_sub(arrival.as_us());
                self.responses.arrive(event.task, arrival);
            }
            TaskEventKind::Reopened { spent, right } => {
                // The task is open again from now until its next completion.
                self.open = self.open.wrapping_sub(event.at.as_us());
                self.undone += spent;
                self.right -= i64::from(right);
            }
            TaskEventKind::ConflictMissed => metrics.conflicts += 1,
            TaskEventKind::Overwritten { right, noticed } => {
                metrics.conflicts += 1;
                metrics.conflicts_noticed += u32::from(noticed);
                self.right -= i64::from(right);
            }
            TaskEventKind::Restored { right } => self.right += i64::from(right),
            TaskEventKind::Assigned | TaskEventKind::Claimed | TaskEventKind::Reclaimed => {}
        }
    }

    #[inline(always)]
    fn write(&mut self, write: &Write) {
        // Rounds are numbered from 1.
        if write.round == 0 {
            self.count_write_without_rounds(write);
        } else {
            self.count_write_in_round(write);
        }
    }

    #[inline]
    fn test(&mut self, test: &TestRun) {
        self.metrics.failed_tests += u32::from(test.has_failed);
    }

    #[inline]
    fn message(&mut self, message: &Message) {
        self.metrics.messages_sent += 1;
        self.metrics.deliveries += u64::from(message.deliveries);
    }

    fn incident(&mut self, incident: &Incident) {
        self.metrics.incidents.add(incident.kind);
        // Incidents of different kinds describe one failure. The same kind twice means that two steps end at once.
        let is_same_failure =
            |&(agent, kind): &(AgentId, IncidentKind)| agent == incident.agent && kind != incident.kind;
        if incident.kind.fails_step() && !self.failing.iter().any(is_same_failure) {
            self.failing.push((incident.agent, incident.kind));
        }

        match incident.kind {
            // The incident's `number` is the update's age in milliseconds.
            IncidentKind::UpdateUnseen => self.unseen_ms += u64::from(incident.number),
            // The incident's `number` counts the merge conflicts.
            IncidentKind::Repaired => {
                self.metrics.conflicts = self.metrics.conflicts.saturating_add(incident.number);
                self.metrics.conflicts_noticed = self.metrics.conflicts_noticed.saturating_add(incident.number);
            }
            IncidentKind::ReplicasAgree => self.metrics.convergence_s = f64::from(incident.number) / 1e3,
            IncidentKind::StrongerStep => self.is_stronger = true,
            // `step` will count the step that follows as a call, but a person makes no call.
            IncidentKind::PersonStep => self.metrics.llm_calls = self.metrics.llm_calls.saturating_sub(1),
            // The incident's `number` is the seconds until the quota resets.
            IncidentKind::QuotaStall => {
                if self.metrics.incidents.of(IncidentKind::QuotaStall) == 1 {
                    self.metrics.first_stall_s = incident.at.as_secs() as u32;
                }
                self.metrics.quota_wait_s = self.metrics.quota_wait_s.saturating_add(incident.number);
            }
            IncidentKind::StepTimedOut | IncidentKind::FailureRepeated => {
                self.metrics.incidents.add(IncidentKind::CallFailed);
            }
            IncidentKind::FallbackStarted => self.metrics.incidents.add(IncidentKind::Failover),
            _ => {}
        }
    }

    #[inline]
    fn wait(&mut self, wait: &Wait) {
        self.waiting.add(wait.cause, wait.end - wait.start);
    }

    #[inline]
    fn input(&mut self, agent: AgentId, parts: &InputParts) {
        if self.has_individual_prices() {
            cold_path();
            // The step will bill the cache writes as ordinary input, so add only the difference.
            let prices = self.prices_of_step(agent);
            let surcharge = prices.cache_write - prices.input;
            self.cost_by_agent += f64::from(parts.cache_write) * surcharge * MILLIONS_PER_TOKEN;
        }

        let metrics = &mut self.metrics;
        metrics.reading_tokens += u64::from(parts.reading);
        metrics.briefing_tokens += u64::from(parts.briefing);
        metrics.message_tokens += u64::from(parts.messages);
        metrics.history_tokens += u64::from(parts.history);
        metrics.cache_write_tokens += u64::from(parts.cache_write);
    }

    fn calls(&mut self, count: u32) {
        // The step itself counts as one.
        self.metrics.llm_calls += count.saturating_sub(1);
    }

    fn surcharge(&mut self, cost: f64) {
        self.surcharges += cost;
    }

    #[inline(always)]
    fn step(&mut self, step: &Step) {
        let is_reply = step.kind.is_call() && !step.is_cut;
        let has_failed = !self.failing.is_empty() && self.take_failure(step.agent);
        self.metrics.llm_calls += u32::from(is_reply & !has_failed);
        self.metrics.cut_steps += u32::from(step.is_cut & step.task.is_some());

        if self.has_individual_prices() {
            // Pass the counts by value: passing a reference would force the step into memory in every run.
            self.add_cost(step.agent, [step.input_tokens, step.cached_tokens, step.output_tokens]);
        }
        self.metrics.input_tokens += u64::from(step.input_tokens);
        self.metrics.cached_tokens += u64::from(step.cached_tokens);
        self.metrics.output_tokens += u64::from(step.output_tokens);

        // Steps that only coordinate the team have no work or rework to count.
        match step.kind {
            StepKind::Work | StepKind::Tool | StepKind::Wait => {
                self.spent.work += step.spent.work;
                self.spent.coordination += step.spent.coordination;
                self.spent.lost += step.spent.lost;
                self.spent.rework += step.spent.rework;
            }
            StepKind::Assign
            | StepKind::Monitor
            | StepKind::Discuss
            | StepKind::Review
            | StepKind::Answer
            | StepKind::Merge
            | StepKind::Idle => {
                self.spent.coordination += step.spent.coordination;
                self.spent.lost += step.spent.lost;
            }
        }
        self.service += step.service;

        if step.round > 0 && is_reply {
            let round = &mut self.round;
            round.replies += 1;
            round.latency += step.latency;
            round.slowest = round.slowest.max(step.latency);
        }
    }

    #[inline]
    fn round(&mut self, _round: &Round) {
        let sums = std::mem::take(&mut self.round);
        self.metrics.rounds += 1;
        self.metrics.idle_rounds += u32::from(sums.replies > 0 && sums.completed == 0);

        if sums.replies >= 2 {
            let mean = sums.latency.as_secs() / f64::from(sums.replies);
            let slowest = sums.slowest.as_secs();
            self.gaps.rounds += 1;
            self.gaps.gap_s += slowest - mean;
            if slowest > 0.0 {
                self.gaps.barrier_waste += 1.0 - mean / slowest;
            }
        }
    }

    fn workflow(&mut self, totals: &WorkflowTotals) {
        self.workflow_cost = Some(f64::from_bits(totals.cost_bits));
        self.unjudged = totals.unjudged;
        self.cut_off_share = f64::from(totals.cut_off) / f64::from(totals.requests.max(1));

        self.metrics.llm_calls += totals.embeddings.calls;
        self.metrics.incidents.add_many(IncidentKind::CallFailed, totals.embeddings.failed_calls);
        self.metrics.input_tokens += totals.embeddings.tokens;
        self.metrics.requests = totals.requests;
        self.metrics.failed_requests = totals.failed;
        self.metrics.request_p50_ms = milliseconds(totals.p50);
        self.metrics.request_p95_ms = milliseconds(totals.p95);
        self.metrics.request_p99_ms = milliseconds(totals.p99);
        self.metrics.request_mean_ms = milliseconds(totals.mean);
        self.metrics.successful_requests = totals.successful;
    }

    fn request_times(&mut self, times: &[Time]) {
        self.request_times.clear();
        self.request_times.extend_from_slice(times);
    }

    fn end(&mut self, ending: Ending, at: Time) {
        self.metrics.ending = ending;
        self.metrics.makespan = at;
        if ending == Ending::Completed
            && let Some(p95) = self.responses.finish()
        {
            self.metrics.response_p95_ms = milliseconds(p95);
            if self.responses.is_stream() && !self.is_workflow() {
                self.count_stream();
            }
        }
    }
}

/// Rounds a time to the nearest millisecond.
fn milliseconds(time: Time) -> u32 {
    u32::try_from(time.as_us().saturating_add(500) / 1000).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::entry::{Start, WaitCause};
    use crate::record::fixture;
    use crate::workload::TaskId;

    fn event(stats: &mut Stats, kind: TaskEventKind) {
        stats.task(&TaskEvent { task: TaskId::new(0), agent: AgentId::new(0), at: Time::ZERO, kind });
    }

    fn step() -> Step {
        Step {
            agent: AgentId::new(0),
            kind: StepKind::Work,
            task: None,
            tasks: 1,
            round: 1,
            start: Time::ZERO,
            read: Time::ZERO,
            end: Time::from_us(100),
            latency: Time::from_us(60),
            waited: Time::from_us(10),
            service: Time::from_us(30),
            spent: TimeSplit { work: Time::from_us(60), ..TimeSplit::default() },
            input_tokens: 1_000,
            cached_tokens: 300,
            output_tokens: 50,
            is_cut: false,
        }
    }

    #[test]
    fn counts_all_conflicts_and_noticed_conflicts() {
        let mut stats = Stats::default();
        stats.begin(1, 4, 0);
        for kind in [
            TaskEventKind::Conflicted,
            TaskEventKind::ConflictMissed,
            TaskEventKind::Completed { right: true },
            TaskEventKind::Completed { right: true },
            TaskEventKind::Completed { right: true },
            TaskEventKind::Overwritten { right: true, noticed: true },
            TaskEventKind::Overwritten { right: true, noticed: false },
        ] {
            event(&mut stats, kind);
        }

        let metrics = stats.metrics();
        assert_eq!((metrics.conflicts, metrics.conflicts_noticed, metrics.attempts), (4, 2, 4));
        assert_eq!(metrics.quality.to_bits(), 0.25_f64.to_bits(), "two of three right outputs are overwritten");

        event(&mut stats, TaskEventKind::Restored { right: true });
        event(&mut stats, TaskEventKind::Overwritten { right: false, noticed: false });
        event(&mut stats, TaskEventKind::Restored { right: false });
        assert_eq!(stats.metrics().quality.to_bits(), 0.5_f64.to_bits());
    }

    #[test]
    fn reopened_work_becomes_rework() {
        let mut stats = Stats::default();
        stats.begin(1, 1, 0);
        event(&mut stats, TaskEventKind::Completed { right: true });
        stats.step(&step());
        event(&mut stats, TaskEventKind::Overwritten { right: true, noticed: true });
        event(&mut stats, TaskEventKind::Reopened { spent: Time::from_us(60), right: false });
        stats.end(Ending::Completed, Time::from_us(100));

        let budget = stats.metrics().budget;
        let parts = budget.parts().map(|(_, time)| time.as_us());
        assert_eq!((parts, budget.total().as_us()), ([0, 30, 0, 10, 0, 60], 100));
    }

    #[test]
    fn an_interrupted_step_adds_to_the_time_but_not_to_the_number_of_calls() {
        let mut stats = Stats::default();
        stats.begin(1, 1, 0);
        let spent = TimeSplit { lost: Time::from_us(60), ..TimeSplit::default() };
        let cut = Step { is_cut: true, spent, input_tokens: 0, cached_tokens: 0, output_tokens: 0, ..step() };
        stats.step(&cut);
        stats.round(&Round { number: 1, start: Time::ZERO, end: Time::from_us(100) });
        stats.end(Ending::OutOfTime, Time::from_us(100));

        let metrics = stats.metrics();
        assert_eq!((metrics.llm_calls, metrics.input_tokens, metrics.idle_rounds), (0, 0, 0));
        assert_eq!(metrics.budget.parts().map(|(_, time)| time.as_us()), [0, 30, 0, 10, 60, 0]);
    }

    #[test]
    fn a_step_that_ends_in_a_failure_is_not_counted_as_a_call() {
        let mut stats = Stats::default();
        stats.begin(2, 1, 0);
        // The last timeout of a step is two incidents. In a replay, another agent's step may end in between.
        for kind in [IncidentKind::StepTimedOut, IncidentKind::RetriesExhausted] {
            stats.incident(&Incident::new(kind, AgentId::new(0), Time::ZERO));
        }
        let mut counts = Vec::new();
        for agent in [1, 0, 0] {
            stats.step(&Step { agent: AgentId::new(agent), ..step() });
            counts.push(stats.metrics().llm_calls);
        }

        assert_eq!(counts, [1, 1, 2]);
        assert_eq!(stats.metrics().failed_calls(), 1);
    }

    #[test]
    fn input_tokens_are_counted_by_source_and_priced_by_cache_use() {
        let mut stats =
            Stats::new(crate::team::Prices { input: 10.0, cache_write: 100.0, cached_input: 1.0, output: 1_000.0 });
        stats.begin(1, 1, 0);
        let parts = InputParts { reading: 1, briefing: 20, messages: 300, history: 4_000, cache_write: 200 };
        for _ in 0..2 {
            stats.input(AgentId::new(0), &parts);
            stats.step(&step());
        }

        let m = stats.metrics();
        let parts = [m.reading_tokens, m.briefing_tokens, m.message_tokens, m.history_tokens, m.cache_write_tokens];
        assert_eq!(parts, [2, 40, 600, 8_000, 400]);
        // Of 2,000 input tokens 600 are read from the cache, 400 are written to it, and 1,000 are neither.
        let expected = (1_000.0 * 10.0 + 400.0 * 100.0 + 600.0 + 100.0 * 1_000.0) * 1e-6;
        assert!((m.cost - expected).abs() < 1e-12, "{} {expected}", m.cost);
    }

    #[test]
    fn waiting_is_split_by_cause_and_the_rest_is_unknown() {
        let mut stats = Stats::default();
        fixture::log().replay(&mut stats);
        let budget = stats.metrics().budget;
        let waiting = budget.waiting_by_cause;
        // The fixture waits for 7.4 s at barriers and for 0.6 s in a queue.
        assert_eq!((waiting.barrier.as_us(), waiting.queue.as_us()), (7_400_000, 600_000));
        assert_eq!((waiting.total(), waiting.unknown), (budget.waiting, Time::ZERO));
        assert_eq!(budget.total().as_us(), 40_000_000);

        let mut log = fixture::log();
        log.entries.retain(|entry| !matches!(entry, crate::record::Entry::Wait(_)));
        log.replay(&mut stats);
        let unknown = stats.metrics().budget.waiting_by_cause.unknown;
        assert_eq!(unknown, budget.waiting, "a second run of the same observer begins anew");
    }

    /// Returns the figures of a completed run in which only the entries of `record` happen.
    fn run(record: &dyn Fn(&mut Stats)) -> Stats {
        let mut stats = Stats::default();
        stats.begin(2, 1, 0);
        record(&mut stats);
        stats.end(Ending::Completed, Time::from_us(1_000));
        stats
    }

    #[test]
    fn every_figure_is_in_the_digest() {
        let mut seen = std::collections::BTreeSet::new();
        let mut check = |what: &str, stats: &Stats| assert!(seen.insert(stats.metrics().digest().value()), "{what}");
        let start = Start { agent: AgentId::new(0), kind: StepKind::Work, task: None, about: None, at: Time::ZERO };
        check("nothing", &run(&|stats| stats.start(&start)));

        let causes = [
            WaitCause::Dependencies,
            WaitCause::Lead,
            WaitCause::Lock,
            WaitCause::Queue(0),
            WaitCause::Queue(7),
            WaitCause::Queue(8),
            WaitCause::Barrier,
            WaitCause::Messages,
            WaitCause::Backoff,
            WaitCause::Down,
            WaitCause::Nothing,
        ];
        for cause in causes {
            let wait = Wait { agent: AgentId::new(0), cause, start: Time::ZERO, end: Time::from_us(5) };
            check(&format!("{cause:?}"), &run(&|stats| stats.wait(&wait)));
        }

        let nothing = InputParts::default();
        for parts in [
            InputParts { reading: 5, ..nothing },
            InputParts { briefing: 5, ..nothing },
            InputParts { messages: 5, ..nothing },
            InputParts { history: 5, ..nothing },
            InputParts { cache_write: 5, ..nothing },
        ] {
            check(&format!("{parts:?}"), &run(&|stats| stats.input(AgentId::new(0), &parts)));
        }

        for kind in [TaskEventKind::Conflicted, TaskEventKind::ConflictMissed] {
            check(&format!("{kind:?}"), &run(&|stats| event(stats, kind)));
        }
        check("service", &run(&|stats| stats.step(&Step { spent: TimeSplit::default(), ..step() })));
    }
}
