//! Pacing decides who may start an attempt, and when the run is over. It never decides which event fires.
//!
//! Agents proceed either freely or in rounds, which end at a barrier when all attempts have ended. To ask an agent is
//! to let it decide on its next attempt. Signals say what has changed since agents were last asked. `world.dictated` is
//! set in explored runs, where the explorer chooses the next event and the scenario's limits do not end the run.

use std::hint::cold_path;

use crate::engine::Time;
use crate::record::{Ending, Round, StepKind, WaitCause};
use crate::simulation::context::Context;
use crate::simulation::event::Activity;
use crate::simulation::lifecycle::apply_effects;
use crate::simulation::mechanisms::{Completion, Mechanisms};
use crate::simulation::model::Model;
use crate::simulation::start;
use crate::simulation::wait_sets::Signals;
use crate::simulation::waits::{self, Phase};
use crate::simulation::world::World;
use crate::spec::Pacing;
use crate::team::{AgentId, RunBy};

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Pacer {
    /// The start of the round under way.
    round_start: Option<Time>,
    /// The state of the team when the causes of waits were last updated. They are updated again when it changes.
    phase: Option<Phase>,
}

impl Pacer {
    pub(super) fn is_in_round(&self) -> bool {
        self.round_start.is_some()
    }

    /// Starts whatever may start after an event. Returns the ending if the run is over.
    #[inline(always)]
    pub(super) fn proceed(&mut self, cx: &mut Context<'_>, mechanisms: &mut Mechanisms) -> Option<Ending> {
        match cx.model.scenario().pacing {
            Pacing::Async => self.proceed_freely(cx, mechanisms),
            Pacing::Rounds { idle_calls } => self.proceed_in_rounds(cx, mechanisms, idle_calls),
        }
    }

    /// Asks the idle agents, without rounds, until nothing more can start at this instant.
    #[inline(always)]
    fn proceed_freely(&mut self, cx: &mut Context<'_>, mechanisms: &mut Mechanisms) -> Option<Ending> {
        loop {
            let completion = mechanisms.completion(cx);
            if completion == Completion::Complete {
                return Some(Ending::Completed);
            }
            if let Some(ending) = limit_reached(cx) {
                return Some(ending);
            }
            if settle(cx, mechanisms) {
                continue;
            }

            if completion == Completion::Draining {
                // No new work may start, but the idle agents may now wait for a different reason.
                cx.world.causes_changed = true;
            } else {
                ask_due_agents(cx, mechanisms);
            }
            // Idle agents take the vacant seats in reviews and votes.
            start::fill_panels(cx, mechanisms);
            waits::update(cx, mechanisms, &mut self.phase);
            if !settle(cx, mechanisms) {
                return None;
            }
        }
    }

    /// Closes the current round once all its attempts have ended, and opens the next. With `idle_calls`, an agent that
    /// has nothing to do is called all the same.
    #[inline(never)]
    fn proceed_in_rounds(
        &mut self,
        cx: &mut Context<'_>,
        mechanisms: &mut Mechanisms,
        idle_calls: bool,
    ) -> Option<Ending> {
        loop {
            settle_fully(cx, mechanisms);

            if let Some(start) = self.round_start {
                waits::note_barrier(cx, mechanisms);
                if cx.world.totals.running > 0 {
                    start_reviews_if_blocked(cx, mechanisms);
                    // If the reviews had effects, the round may be over now. Otherwise wait for the next event.
                    if settle(cx, mechanisms) {
                        continue;
                    }
                    return None;
                }
                self.round_start = None;
                close_round(cx, start);
            }
            if mechanisms.completion(cx) == Completion::Complete {
                return Some(Ending::Completed);
            }
            if let Some(ending) = limit_reached(cx) {
                return Some(ending);
            }
            let is_explored = cx.world.dictated.is_some();
            if !is_explored && cx.world.agenda.next_time() == Some(cx.now()) {
                // Let the other events of this instant fire first, so that the next round knows their results.
                return None;
            }

            settle_fully(cx, mechanisms);
            let has_begun = open_round(cx, mechanisms, idle_calls);
            self.round_start = has_begun.then_some(cx.now());
            // Go round again only if opening the round had immediate effects.
            if !settle(cx, mechanisms) {
                return None;
            }
        }
    }
}

/// Starts reviews in the middle of a round if no call is under way. The remaining attempts are then all blocked,
/// perhaps by work that awaits a review, so the reviews cannot wait for the barrier.
#[inline]
fn start_reviews_if_blocked(cx: &mut Context<'_>, mechanisms: &mut Mechanisms) {
    if cx.world.agenda.count(Activity::Call) == 0 {
        start::fill_panels(cx, mechanisms);
    }
}

/// Repeats `settle` until there is nothing left to do.
#[inline]
fn settle_fully(cx: &mut Context<'_>, mechanisms: &mut Mechanisms) {
    while settle(cx, mechanisms) {}
}

/// Lets protocols handle what has happened, and applies all effects. Returns false if there was nothing to do.
#[inline]
fn settle(cx: &mut Context<'_>, mechanisms: &mut Mechanisms) -> bool {
    let has_handled_events = mechanisms.coordination.settle(cx);
    let has_applied_effects = apply_effects(cx, mechanisms);
    has_handled_events || has_applied_effects
}

/// Asks the idle agents that have a reason to act: first those in line for a lock, then the others in id order. An
/// agent that was just rejected comes last, so its task is offered to the others first.
#[inline(always)]
fn ask_due_agents(cx: &mut Context<'_>, mechanisms: &mut Mechanisms) {
    let signals = cx.world.wait_sets.take_signals();
    let rejected_agent = cx.world.wait_sets.last.take();
    ask_lock_waiters(cx, mechanisms, Some(signals));
    // Take the rejected agent out of its set now, so that it is not asked together with its group.
    let is_rejected_agent_due = rejected_agent.is_some_and(|agent| cx.world.wait_sets.take_due(agent, signals));

    // Most teams fit into the first group, so the loop over the other groups is kept off the hot path.
    ask_group(cx, mechanisms, 0, signals);
    if cx.world.wait_sets.groups() > 1 {
        cold_path();
        ask_further_groups(cx, mechanisms, signals);
    }
    if cx.world.wait_sets.has_sleepers() {
        cold_path();
        wake_sleepers(cx, mechanisms);
    }

    if is_rejected_agent_due && let Some(agent) = rejected_agent {
        ask(cx, mechanisms, agent);
    }
}

/// Asks the agents that `signals` wake in the groups after the first. Most events concern only one of these groups.
#[inline(never)]
fn ask_further_groups(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, signals: Signals) {
    let mut previous = 0;
    while let Some(group) = cx.world.wait_sets.next_due_group(previous, signals, may_find_task(cx, mechanisms)) {
        ask_group(cx, mechanisms, group, signals);
        previous = group;
    }
    cx.world.wait_sets.skip_busy_groups();
}

/// Returns false if an agent that waits for a ready task is certain to find none.
#[inline(always)]
fn may_find_task(cx: &Context<'_>, mechanisms: &Mechanisms) -> bool {
    !cx.world.team.board.ready().is_empty() || !mechanisms.works_from_pool(cx.model)
}

/// Wakes the sleeping agents of a pool one by one, while a task is ready or all awake agents are busy. This leaves one
/// agent idle, which can make a second attempt on a late task.
#[inline(never)]
fn wake_sleepers(cx: &mut Context<'_>, mechanisms: &mut Mechanisms) {
    while cx.world.wait_sets.has_sleepers() {
        let are_all_busy = cx.world.totals.running as usize == cx.world.wait_sets.awake();
        if !are_all_busy && cx.world.team.board.ready().is_empty() {
            break;
        }
        let agent = cx.world.wait_sets.wake();
        ask(cx, mechanisms, agent);
    }
}

/// Asks the agents in line for a lock. With `signals`, only the agents that the signals wake are asked.
#[inline(always)]
fn ask_lock_waiters(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, signals: Option<Signals>) {
    let waiters = mechanisms.locks.as_ref().map_or(0, |locks| locks.line_len());
    for _ in 0..waiters {
        cold_path();
        if let Some(agent) = mechanisms.locks.as_mut().and_then(|locks| locks.next_in_line(cx.world, signals)) {
            ask(cx, mechanisms, agent);
        }
    }
}

/// Asks the agents that `signals` wake in one group of 64 agents.
#[inline(always)]
fn ask_group(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, group: usize, signals: Signals) {
    // These are bit masks with one bit for each agent of the group.
    let (mut due, want_task) = cx.world.wait_sets.take_due_in_group(group, signals);
    while due != 0 {
        // With no task ready, the agents that only want a task go back to waiting without being asked.
        let due_for_task = due & want_task;
        if due_for_task != 0 && !may_find_task(cx, mechanisms) {
            cx.world.wait_sets.wait_for_task_again(group, due_for_task);
            due &= !want_task;
            continue;
        }
        // Ask the agent of the lowest set bit, and clear that bit.
        ask(cx, mechanisms, AgentId::new(group as u32 * u64::BITS + due.trailing_zeros()));
        due &= due - 1;
    }
}

/// Lets an agent start an attempt, or else records why it waits.
#[inline(always)]
fn ask(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, agent: AgentId) {
    if !start::offer(cx, mechanisms, agent) {
        waits::note(cx, mechanisms, agent);
    }
}

/// Asks the agents without an attempt, in the same order as without rounds. Returns false if no attempt starts.
fn open_round(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, idle_calls: bool) -> bool {
    cx.world.round += 1;
    mechanisms.on_round(cx);
    cx.world.wait_sets.clear();
    ask_lock_waiters(cx, mechanisms, None);

    offer_work_to_all(cx, mechanisms);
    start::fill_panels(cx, mechanisms);

    let has_begun = cx.world.totals.running > 0;
    if has_begun {
        call_idle_agents(cx, mechanisms, idle_calls);
    }

    // With no previous phase to compare, the causes of all waits are determined again.
    let mut no_previous_phase = None;
    waits::update(cx, mechanisms, &mut no_previous_phase);
    if !has_begun {
        // A round in which nothing starts does not count.
        cx.world.round -= 1;
    }
    has_begun
}

/// Lets each agent without an attempt start one. If agents claim tasks as they decide, the rejected agents come last,
/// so that their tasks are offered to the others first.
#[inline]
fn offer_work_to_all(cx: &mut Context<'_>, mechanisms: &mut Mechanisms) {
    let order_matters = cx.model.claims_at_decision();
    for agent in cx.agents() {
        let state = &cx.world.agents[agent];
        let comes_last = order_matters && state.is_rejected;
        if state.running.is_none() && !comes_last {
            start::offer(cx, mechanisms, agent);
        }
    }
    if !order_matters {
        return;
    }

    for agent in cx.agents() {
        let state = &mut cx.world.agents[agent];
        if state.running.is_none() && state.is_rejected {
            state.is_rejected = false;
            start::offer(cx, mechanisms, agent);
        }
    }
}

/// Calls the agents that have found nothing to do in this round: the lead always, and the others with `idle_calls`.
#[inline]
fn call_idle_agents(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, idle_calls: bool) {
    for agent in cx.agents() {
        let is_lead = cx.world.team.lead == Some(agent);
        if cx.world.agents[agent].is_available() && (is_lead || idle_calls) {
            let kind = if is_lead { StepKind::Monitor } else { StepKind::Idle };
            start::call(cx, mechanisms, agent, kind, start::NO_MESSAGES);
        }
    }
}

/// Ends the waits at the barrier, and records the round.
fn close_round(cx: &mut Context<'_>, start: Time) {
    for agent in cx.agents() {
        if matches!(cx.world.agents[agent].wait, Some((WaitCause::Barrier, _))) {
            waits::close(&mut cx.observer, agent, &mut cx.world.agents[agent], cx.world.team.now);
        }
    }
    cx.observer.round(&Round { number: cx.world.round, start, end: cx.world.team.now });
}

/// Returns the ending of a run that has reached a limit or is in a livelock.
#[inline(always)]
fn limit_reached(cx: &Context<'_>) -> Option<Ending> {
    let limits = &cx.model.scenario().limits;
    let totals = &cx.world.totals;
    let is_over_budget = || cx.model.limits_spending() && (totals.tokens > limits.tokens || totals.cost > limits.cost);
    // Without rounds, `round` stays 0 and the limit on rounds does not apply.
    let is_out_of_rounds = || cx.world.round > 0 && cx.world.round >= limits.rounds;
    let is_over_limit = totals.calls >= limits.calls || is_over_budget() || is_out_of_rounds();
    let livelock_since = cx.world.progress.livelock_since(cx.model.agents(), limits.calls);
    // An attempt that began before the suspected livelock may still succeed, and so end the livelock.
    let is_livelock = livelock_since.is_some_and(|since| !has_older_active_attempt(cx.world, since));

    let ending = if is_over_limit {
        Ending::OutOfTime
    } else if is_livelock {
        Ending::Stalled
    } else {
        return None;
    };
    // Limits do not end an explored run.
    let is_explored = cx.world.dictated.is_some();
    if is_explored { None } else { Some(ending) }
}

/// Returns true if an attempt that started before `time` is still under way and not blocked.
#[cold]
fn has_older_active_attempt(world: &World, time: Time) -> bool {
    world.attempts.iter().any(|(_, attempt)| attempt.is_live() && !attempt.is_blocked() && attempt.start < time)
}

/// Returns true if only background activity, such as heartbeats or gossip, is left, and it has led to nothing for a
/// long time.
#[inline(always)]
pub(super) fn is_at_rest(model: &Model<'_>, world: &World) -> bool {
    let agenda = &world.agenda;
    let progress = &world.progress;
    let has_only_background =
        agenda.count(Activity::Background) > 0 && agenda.count(Activity::Timer) == 0 && !agenda.is_call_next();
    if !has_only_background {
        return false;
    }

    // A call that is no progress can keep a round open for a long time, but the next round may still bring work.
    let awaits_next_round =
        model.has_rounds() && agenda.count(Activity::Call) > 0 && !progress.has_only_talked(model.agents());
    if awaits_next_round || has_productive_attempt(world) {
        return false;
    }

    let is_run_by_agents = model.spec().handlers == Some(RunBy::Agents);
    progress.is_quiet(world.team.now, model.agents(), is_run_by_agents)
}

/// Returns true if an attempt that counts as progress is under way and not blocked.
#[inline]
fn has_productive_attempt(world: &World) -> bool {
    world
        .attempts
        .iter()
        .any(|(_, attempt)| attempt.is_live() && !attempt.is_blocked() && world.progress.counts(attempt.kind))
}
