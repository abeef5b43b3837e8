//! Escalation: a task that keeps failing goes to a stronger profile, and then to a person.
//!
//! An agent takes the task as usual. It then works with the stronger profile, or hands the task to a person and moves
//! on. Either result goes through the same tests, reviews and merges as any other. A person reads the inputs of a task
//! when the task's turn comes, so the time in the queue causes no conflicts.

use std::num::NonZeroU32;

use crate::engine::{IdSet, IdVec, Purpose, Sampler, Samplers, Time, key_of};
use crate::record::{Incident, IncidentKind, Service};
use crate::simulation::api::{AttemptId, AttemptState, Context, Model, WorkedBy};
use crate::workload::TaskId;

#[derive(Clone, Debug)]
pub(crate) struct Escalations {
    escalated: IdSet<TaskId>,
    /// Draws the microseconds that a person needs for a task. `None` if tasks never go to a person.
    person_time: Option<Sampler>,
    /// When each person is free again.
    free_at: Vec<Time>,
    turns: IdVec<AttemptId, Turn>,
}

/// The progress of an attempt that has been handed to a person.
#[derive(Clone, Copy, Debug, Default)]
enum Turn {
    /// The attempt waits until `start`, when its person is free. The person will finish at `end`.
    Queued { start: Time, end: Time },
    /// The person is free, and starts after the commits of this instant.
    Due { end: Time },
    /// The person has started the work.
    #[default]
    Begun,
}

impl Escalations {
    pub(crate) fn new(model: &Model<'_>, samplers: &Samplers) -> Option<Self> {
        let rules = &model.rules().hard_tasks;
        let escalates = rules.after > 0;
        escalates.then(|| Escalations {
            escalated: IdSet::empty(model.graph().len()),
            person_time: rules.person.as_ref().map(|seconds| samplers.get(&seconds.scaled(1e6))),
            free_at: vec![Time::ZERO; (rules.people as usize).min(model.graph().len())],
            turns: IdVec::default(),
        })
    }

    pub(crate) fn reset(&mut self, _: &mut Context<'_>) {
        self.escalated.clear();
        self.free_at.fill(Time::ZERO);
    }

    /// Decides who does the work of an attempt that starts.
    pub(crate) fn assign(&mut self, cx: &mut Context<'_>, id: AttemptId) -> WorkedBy {
        let rules = &cx.model.rules().hard_tasks;
        let attempt = &mut cx.world.attempts[id];
        let Some(task) = attempt.work() else { return WorkedBy::Agent };
        for planned in &attempt.tasks {
            cx.world.tasks[planned.task].person = None;
        }
        // A task that needs another attempt has failed in all its earlier ones. It moves up one level after every
        // `rules.after` failures.
        let level = cx.world.tasks[task].attempts / rules.after;
        if level == 0 {
            return WorkedBy::Agent;
        }
        let tries_stronger_first = level == 1 && rules.stronger.is_some();
        let goes_to_person = self.person_time.is_some() && !tries_stronger_first;
        attempt.worked_by = if goes_to_person { WorkedBy::Person } else { WorkedBy::Stronger };

        if !self.escalated.contains(task) {
            self.escalated.insert(task);
            cx.observer
                .incident(&Incident::new(IncidentKind::Escalation, attempt.agent, attempt.start).about(Some(task)));
        }
        attempt.worked_by
    }

    /// Returns until when an attempt is held for a person: first in the queue, and then while the person works on it.
    pub(crate) fn await_person(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Option<Time> {
        let attempt = &cx.world.attempts[id];
        let now = cx.now();
        if attempt.worked_by != WorkedBy::Person {
            return None;
        }

        // Booking a person detaches the attempt, so an attempt that is still running has no booking yet.
        let needs_booking = attempt.state == AttemptState::Running;
        let turn = if needs_booking { self.book(cx, id)? } else { self.turns[id] };
        match turn {
            Turn::Queued { start, .. } if now < start => {
                *self.turns.entry(id) = turn;
                Some(start)
            }
            Turn::Queued { end, .. } => {
                *self.turns.entry(id) = Turn::Due { end };
                Some(now)
            }
            Turn::Due { end } => {
                *self.turns.entry(id) = Turn::Begun;
                Some(end)
            }
            Turn::Begun => None,
        }
    }

    /// Gives an attempt to the person who is free first, and frees its agent.
    fn book(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Option<Turn> {
        // People are numbered from 1. Of those who are free equally early, the lowest number is chosen.
        let (free_at, person) = self.free_at.iter_mut().zip(1..).min()?;
        let attempt = &cx.world.attempts[id];
        let draws = cx.task_draws(Purpose::Service, attempt.task, const { key_of("person") }, 0);
        let agent = attempt.agent;
        let start = cx.now().max(*free_at);
        let end = start + Time::from_us_f64(self.person_time.as_ref()?.at(draws.nth(0)));
        *free_at = end;
        for planned in &attempt.tasks {
            cx.world.tasks[planned.task].person = NonZeroU32::new(person);
        }

        // People are recorded as one more resource, after those of the scenario.
        let resource = cx.model.scenario().resources.len() as u32;
        cx.world.attempts[id].services.push(Service { agent, resource, start, end, is_held: false });
        cx.detach(id);
        Some(if start > cx.now() { Turn::Queued { start, end } } else { Turn::Due { end } })
    }
}
