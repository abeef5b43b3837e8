//! Replays runs with rounds.
//!
//! A step starts at its recorded offset from the start of its round, and takes its recorded time. Its reply then
//! *arrives*. Replies are processed one at a time in order of arrival, and the tests of a reply block all agents. The
//! round ends with the last reply or test, and the next round starts after the recorded gap.

use crate::engine::{EventQueue, Time};
use crate::record::{Observer, Round, Wait, WaitCause};
use crate::team::AgentId;
use crate::trace::model::{Operation, Trace, TraceStep};
use crate::trace::replay::effects::{self, Landing};
use crate::trace::replay::result::{AgentTime, Replay, RoundTime};
use crate::trace::replay::self_time::self_times;
use crate::trace::run_events::PendingEvents;

/// Queue class of the start of a step. At equal times the lower class comes first, so that a step of zero duration
/// starts before its reply arrives.
const START: u8 = 0;
/// Queue class of the arrival of a reply.
const ARRIVAL: u8 = 1;

/// A step, with the part of its duration that counts for no other step of its agent.
#[derive(Clone, Copy)]
struct RoundStep<'t> {
    step: &'t TraceStep,
    self_time: Time,
    /// The recorded time at which the reply and the tests that block all agents were over.
    processed_at: Time,
}

impl<'t> RoundStep<'t> {
    fn new(trace: &Trace, step: &'t TraceStep, self_time: Time) -> RoundStep<'t> {
        // A simulated step includes its own tests. A later test is a review, which holds up no round.
        let is_simulated = trace.has_waits();
        RoundStep { step, self_time, processed_at: if is_simulated { step.end } else { step.processed_at() } }
    }

    /// Returns how long the tests of the step run after its reply has arrived.
    fn test_time(self) -> Time {
        self.processed_at - self.step.end
    }
}

/// The start of a round in the replay and in the recording.
#[derive(Clone, Copy)]
struct RoundStart {
    replayed: Time,
    recorded: Time,
}

impl RoundStart {
    /// Converts a recorded time within the round to the time in the replay.
    fn replayed_time(self, recorded_time: Time) -> Time {
        self.replayed + (recorded_time - self.recorded)
    }
}

/// A period in which an agent thinks or runs its own tests.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct BusyPeriod {
    agent: AgentId,
    start: Time,
    end: Time,
}

/// A period in which the tests of a reply run.
#[derive(Clone, Copy)]
struct TestPeriod {
    start: Time,
    end: Time,
}

/// The time at which a reply of an agent was fully processed, including its tests.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct ReplyEnd {
    agent: AgentId,
    at: Time,
}

/// The replies of a round that have been processed so far.
struct RoundProgress {
    start: RoundStart,
    /// The end of the latest reply and its tests. The next reply cannot be processed earlier.
    free_at: Time,
    reply_ends: Vec<ReplyEnd>,
    tests: Vec<TestPeriod>,
    busy: Vec<BusyPeriod>,
}

impl RoundProgress {
    fn new(start: RoundStart, step_count: usize) -> RoundProgress {
        RoundProgress {
            start,
            free_at: start.replayed,
            reply_ends: Vec::with_capacity(step_count),
            tests: Vec::new(),
            busy: Vec::with_capacity(step_count),
        }
    }

    /// Processes a reply as soon as the earlier replies are done, and returns the replayed times of its step.
    fn process_reply(&mut self, entry: RoundStep<'_>, arrived: Time) -> Landing {
        let agent = entry.step.agent;
        let start = self.start.replayed_time(entry.step.start);
        let taken_up = self.free_at.max(arrived);
        let end = taken_up + entry.test_time();

        if entry.test_time() > Time::ZERO {
            self.tests.push(TestPeriod { start: taken_up, end });
            self.busy.push(BusyPeriod { agent, start: taken_up, end });
        }
        if entry.self_time > Time::ZERO {
            self.busy.push(BusyPeriod { agent, start, end: arrived });
        }
        self.reply_ends.push(ReplyEnd { agent, at: end });
        self.free_at = end;
        Landing { start, arrived, taken_up, end }
    }
}

/// Replays all rounds, adds their times to `replay`, and returns the end of the run.
pub(super) fn replay<O: Observer>(
    trace: &Trace,
    pending: &mut PendingEvents,
    observer: &mut O,
    replay: &mut Replay,
) -> Time {
    replay.agents = vec![AgentTime::default(); trace.header.agents.len()];
    let self_times = self_times(trace);
    let mut queue = EventQueue::new();

    let mut now = Time::ZERO;
    let mut recorded_end = Time::ZERO;
    for steps in steps_by_round(trace, &self_times) {
        let recorded_start = steps.iter().map(|entry| entry.step.start).min().unwrap_or(recorded_end);
        let recorded_gap = recorded_start - recorded_end;
        let start = RoundStart { replayed: now + recorded_gap, recorded: recorded_start };
        now = replay_round(trace, &steps, start, &mut queue, pending, observer, replay);
        recorded_end = steps.iter().map(|entry| entry.processed_at).max().unwrap_or(recorded_start);
    }

    // A review or a merge may outlast the last round.
    let last_commit = trace.steps.iter().map(|step| step.end + step.commit_delay()).max().unwrap_or_default();
    now + (last_commit - recorded_end)
}

/// Returns the steps of each round, in order of arrival.
fn steps_by_round<'t>(trace: &'t Trace, self_times: &[Time]) -> Vec<Vec<RoundStep<'t>>> {
    let mut steps: Vec<RoundStep<'t>> =
        trace.steps.iter().zip(self_times).map(|(step, &self_time)| RoundStep::new(trace, step, self_time)).collect();
    // On a tie, a reply with tests comes last, because its tests would block the others. The sort is stable, so other
    // ties keep the recorded order.
    steps.sort_by_key(|&RoundStep { step, processed_at, .. }| {
        (step.round, step.end, step.landing_order(), processed_at)
    });
    steps.chunk_by(|a, b| a.step.round == b.step.round).map(<[RoundStep<'t>]>::to_vec).collect()
}

/// Replays a round from `start` on; returns its end.
fn replay_round<O: Observer>(
    trace: &Trace,
    steps: &[RoundStep<'_>],
    start: RoundStart,
    queue: &mut EventQueue,
    pending: &mut PendingEvents,
    observer: &mut O,
    replay: &mut Replay,
) -> Time {
    schedule(steps, start, queue);

    let mut progress = RoundProgress::new(start, steps.len());
    while let Some(event) = queue.pop() {
        let step_index = event.slot() as usize;
        let Some(&entry) = steps.get(step_index) else { continue };
        if event.class() == START {
            pending.emit_until(event.time(), observer);
            effects::start(trace, entry.step, event.time(), observer);
        } else {
            pending.emit_before_end(entry.step, event.time(), observer);
            let landing = progress.process_reply(entry, event.time());
            effects::land(trace, entry.step, landing, entry.self_time + entry.test_time(), observer);
            add_step_time(&mut replay.agents, entry);
        }
    }
    finish_round(trace, steps, progress, observer, replay)
}

/// Adds a step that has ended to the times of its agent.
fn add_step_time(agents: &mut [AgentTime], entry: RoundStep<'_>) {
    let step = entry.step;
    let Some(agent) = agents.get_mut(step.agent.index()) else { return };
    agent.busy += entry.self_time - step.waited() + entry.test_time();
    if step.operation == Operation::HumanWait {
        agent.for_person += step.end - step.start;
    }
}

/// Accounts for the waits in a round whose replies are all processed, and reports the round. Returns its end.
fn finish_round<O: Observer>(
    trace: &Trace,
    steps: &[RoundStep<'_>],
    progress: RoundProgress,
    observer: &mut O,
    replay: &mut Replay,
) -> Time {
    let start = progress.start.replayed;
    let last_reply = progress.reply_ends.iter().max_by_key(|reply| reply.at);
    let end = last_reply.map_or(start, |reply| reply.at);

    add_blocked_times(&mut replay.agents, &progress.tests, progress.busy);
    // A trace that records its waits already contains the waits at the barrier.
    if !trace.has_waits() {
        emit_barrier_waits(&progress.reply_ends, end, observer);
    }

    // A round that the end of the run has cut off does not count.
    if steps.iter().any(|entry| entry.step.is_cut()) {
        return end;
    }
    let number = steps.first().map_or(0, |entry| entry.step.round);
    observer.round(&Round { number, start, end });
    let straggler = last_reply.map_or(AgentId::new(0), |reply| reply.agent);
    replay.rounds.push(RoundTime { number, start, end, straggler, gap: straggler_gap(steps) });
    end
}

/// Emits the wait of each agent from its last reply to the end of the round.
fn emit_barrier_waits<O: Observer>(reply_ends: &[ReplyEnd], round_end: Time, observer: &mut O) {
    let mut sorted_ends = reply_ends.to_vec();
    sorted_ends.sort_unstable();
    for agent_replies in sorted_ends.chunk_by(|left, right| left.agent == right.agent) {
        if let Some(last) = agent_replies.last()
            && last.at < round_end
        {
            observer.wait(&Wait { agent: last.agent, cause: WaitCause::Barrier, start: last.at, end: round_end });
        }
    }
}

/// Schedules the starts and arrivals of a round. Each event carries the index of its step as its slot.
fn schedule(steps: &[RoundStep<'_>], start: RoundStart, queue: &mut EventQueue) {
    queue.clear();
    let mut by_start: Vec<usize> = (0..steps.len()).collect();
    by_start.sort_by_key(|&index| (steps[index].step.start, steps[index].step.agent));
    for index in by_start {
        queue.push(start.replayed_time(steps[index].step.start), START, index as u32);
    }
    for (index, entry) in steps.iter().enumerate() {
        queue.push(start.replayed_time(entry.step.end), ARRIVAL, index as u32);
    }
}

/// Adds the time for which the tests of other agents blocked each agent. `busy` contains the periods of all agents.
fn add_blocked_times(agents: &mut [AgentTime], test_intervals: &[TestPeriod], mut busy: Vec<BusyPeriod>) {
    if test_intervals.is_empty() {
        return;
    }
    busy.sort_unstable();
    for (id, agent) in AgentId::all(agents.len()).zip(agents) {
        let first = busy.partition_point(|period| period.agent < id);
        let after_last = busy.partition_point(|period| period.agent <= id);
        agent.blocked_on_tests += blocked_time(test_intervals, &busy[first..after_last]);
    }
}

/// Returns how long tests block an agent: the total time of the `tests` outside the agent's `busy` periods. Both lists
/// must be sorted by start.
fn blocked_time(tests: &[TestPeriod], busy: &[BusyPeriod]) -> Time {
    let mut blocked = Time::ZERO;
    let mut first_unfinished = 0;
    for &TestPeriod { start: test_start, end: test_end } in tests {
        while busy.get(first_unfinished).is_some_and(|period| period.end <= test_start) {
            first_unfinished += 1;
        }

        let mut idle_since = test_start;
        for period in busy[first_unfinished..].iter().take_while(|period| period.start < test_end) {
            // Subtraction of times stops at zero, so a period that starts before `idle_since` adds nothing.
            blocked += period.start - idle_since;
            idle_since = idle_since.max(period.end);
        }
        blocked += test_end - idle_since;
    }
    blocked
}

/// Returns the maximum latency of the calls in a round minus their mean latency, or `None` for fewer than two calls.
fn straggler_gap(steps: &[RoundStep<'_>]) -> Option<Time> {
    let calls = steps.iter().map(|entry| entry.step).filter(|step| step.is_call());
    let latencies_us: Vec<u64> = calls.map(|call| (call.end - call.start).as_us()).collect();
    if latencies_us.len() < 2 {
        return None;
    }
    let slowest_us = *latencies_us.iter().max()?;
    let mean_us = latencies_us.iter().copied().map(u128::from).sum::<u128>() as f64 / latencies_us.len() as f64;
    Some(Time::from_us_f64(slowest_us as f64 - mean_us))
}
