//! Escalation: a task that keeps failing goes to a stronger profile, and then to a person.
//!
//! An agent takes the task as usual. It then works with the stronger profile, or hands the task to a person and moves on.
//! Either result goes through the same tests, reviews and merges as any other.

use std::ops::ControlFlow::{Break, Continue};

use crate::engine::{IdSet, Purpose, Sampler, Samplers, Time, key_of};
use crate::record::{AddedIncident, Service};
use crate::simulation::api::{AttemptId, AttemptState, Context, Gate, Hold, Model, WorkedBy};
use crate::workload::TaskId;

#[derive(Clone, Debug)]
pub(crate) struct Escalations {
    escalated: IdSet<TaskId>,
    /// The microseconds that a person needs.
    person: Option<Sampler>,
    /// When each person is free again.
    free_at: Vec<Time>,
}

impl Escalations {
    pub(crate) fn new(model: &Model<'_>, samplers: &Samplers) -> Option<Self> {
        let rules = &model.rules().hard_tasks;
        (rules.after > 0).then(|| Escalations {
            escalated: IdSet::empty(model.graph().len()),
            person: rules.person.as_ref().map(|seconds| samplers.get(&seconds.scaled(1e6))),
            free_at: vec![Time::ZERO; (rules.people as usize).min(model.graph().len())],
        })
    }

    pub(crate) fn reset(&mut self, _: &mut Context<'_>) {
        self.escalated.clear();
        self.free_at.fill(Time::ZERO);
    }

    /// Decides who does the work of an attempt that starts.
    pub(crate) fn assign(&mut self, cx: &mut Context<'_>, id: AttemptId) -> WorkedBy {
        let (rules, attempt) = (&cx.model.rules().hard_tasks, &mut cx.world.attempts[id]);
        let Some(task) = attempt.work() else { return WorkedBy::Agent };
        // A task that needs another attempt has failed in all its earlier ones.
        attempt.worked_by = match cx.world.tasks[task].attempts / rules.after {
            0 => return WorkedBy::Agent,
            1 if rules.stronger.is_some() => WorkedBy::Stronger,
            _ if self.person.is_some() => WorkedBy::Person,
            _ => WorkedBy::Stronger,
        };
        if !self.escalated.contains(task) {
            self.escalated.insert(task);
            cx.observer.incident(&AddedIncident::Escalation.incident(attempt.agent, Some(task), attempt.start));
        }
        attempt.worked_by
    }

    /// Frees the agent of an attempt that a person does, and holds the attempt until the next free person has done it.
    pub(crate) fn await_person(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Gate {
        let attempt = &cx.world.attempts[id];
        if attempt.worked_by != WorkedBy::Person || attempt.state != AttemptState::Running {
            return Continue(());
        }
        let (Some(time), Some(free_at)) = (&self.person, self.free_at.iter_mut().min()) else { return Continue(()) };
        let draws = cx.task_draws(Purpose::Service, attempt.task, const { key_of("person") }, 0);
        let (agent, start) = (attempt.agent, cx.now().max(*free_at));
        *free_at = start + Time::from_us_f64(time.at(draws.nth(0)));
        // People are recorded as one more resource, after those of the scenario.
        let resource = cx.model.scenario().resources.len() as u32;
        cx.world.attempts[id].services.push(Service { agent, resource, start, end: *free_at, is_held: false });
        cx.detach(id);
        Break(Hold::Until(*free_at))
    }
}
