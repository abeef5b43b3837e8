//! Model servers: calls wait for a slot, and those in service slow each other down.
//!
//! All calls in service advance at one rate, so a server keeps one virtual clock and a heap of virtual finishing times.
//! The virtual clock measures the work done per call: if calls run at half speed, it advances 1 s in 2 s.
//!
//! A call first takes the time that it would take alone. If the call is not finished by then, the rest counts as a
//! wait. Of the waiting calls, only the one that will finish first keeps a timer. A new call slows the others down, so
//! that timer can only be too early, and it is set again when it fires.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};
use std::ops::ControlFlow::{Break, Continue};

use crate::engine::{IdVec, Samplers, Time};
use crate::record::WaitCause;
use crate::scaling::shared_server::SharedServer;
use crate::simulation::api::{AttemptId, Context, Gate, Hold, Model, Stage, WorkedBy};
use crate::team::ServerSpec;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Phase {
    #[default]
    Absent,
    Queued,
    /// The call has just left the queue, and has not been woken yet.
    Admitted,
    Running,
    /// The call would have finished by now if it were alone.
    Late,
}

#[derive(Clone, Copy, Debug, Default)]
struct Call {
    phase: Phase,
    server: usize,
    /// Identifies the call's entry in the heap; 0 unless the call is in service.
    ticket: u64,
    /// The reading of the virtual clock at which the call finishes.
    finish: f64,
}

/// An entry in a server's heap of finishing times.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Finish {
    /// The bits of `Call::finish`. The bits of non-negative floats sort in the same order as the numbers.
    time_bits: u64,
    ticket: u64,
    id: AttemptId,
}

#[derive(Clone, Debug, Default)]
struct Server {
    /// The number of slots, and how much calls slow each other down.
    law: SharedServer,
    /// The virtual clock: the microseconds of work done per call in service since the server was last idle.
    clock: f64,
    updated: Time,
    in_service: u32,
    /// The calls in service, earliest finish first. Calls that have left are removed lazily.
    finishes: BinaryHeap<Reverse<Finish>>,
    queue: VecDeque<AttemptId>,
}

impl Server {
    /// Moves the virtual clock forward to `now`.
    fn advance(&mut self, now: Time) {
        self.clock += (now - self.updated).as_us() as f64 / self.law.slowdown(self.in_service.into());
        self.updated = now;
        if self.in_service == 0 {
            self.clock = 0.0;
        }
    }

    /// Returns the time that a call still needs at the current rate.
    fn time_left(&self, call: &Call) -> Time {
        Time::from_us_f64((call.finish - self.clock) * self.law.slowdown(self.in_service.into()))
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct ModelServers {
    servers: Vec<Server>,
    calls: IdVec<AttemptId, Call>,
    /// The number of tickets issued so far.
    tickets: u64,
}

/// Returns the index of the server that takes the call of an attempt.
pub(super) fn server_of(cx: &Context<'_>, id: AttemptId) -> Option<usize> {
    let attempt = &cx.world.attempts[id];
    if attempt.bill.call == Time::ZERO {
        return None;
    }

    let rules = cx.model.rules();
    let model = if let Some(script) = cx.graph().script() {
        attempt.work().and_then(|task| script.steps[task.index()].model).map(|model| &*script.models[model as usize])
    } else {
        let is_escalated = attempt.worked_by == WorkedBy::Stronger;
        let stronger = if is_escalated { rules.hard_tasks.stronger.as_deref() } else { None };
        Some(&*stronger.unwrap_or(cx.model.source(attempt.agent)).name)
    };
    ServerSpec::serving(&rules.servers, model)
}

impl ModelServers {
    /// Returns `None` if no server can delay a call of this team.
    pub(crate) fn new(model: &Model<'_>, _: &Samplers) -> Option<Self> {
        let laws = model.rules().servers.iter().map(|spec| spec.server);
        if !laws.clone().any(|law| law.delays(model.agents())) {
            return None;
        }

        let servers = laws.map(|law| Server { law, ..Server::default() }).collect();
        Some(ModelServers { servers, ..ModelServers::default() })
    }

    pub(crate) fn reset(&mut self, _: &mut Context<'_>) {
        for server in &mut self.servers {
            server.clock = 0.0;
            server.updated = Time::ZERO;
            server.in_service = 0;
            server.finishes.clear();
            server.queue.clear();
        }
        self.calls.fill(Call::default());
        self.tickets = 0;
    }

    /// Takes over a call that has been sent, unless it has no server.
    pub(crate) fn submit(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Gate {
        let Some(index) = server_of(cx, id) else { return Continue(()) };
        cx.world.attempts[id].stage = Stage::Calling;
        *self.calls.entry(id) = Call { phase: Phase::Queued, server: index, ..Call::default() };
        let server = &mut self.servers[index];
        if Some(server.in_service) == server.law.slots {
            server.queue.push_back(id);
            cx.set_wait(id, Some(WaitCause::MODEL_SERVER));
            return Break(Hold::Blocked);
        }

        self.admit(cx, id);
        self.serve(cx, id)
    }

    /// Returns true if the call of an attempt is in service or waits for a slot.
    pub(crate) fn holds(&mut self, id: AttemptId) -> bool {
        self.calls.entry(id).phase != Phase::Absent
    }

    /// Returns the factor by which a call is slowed down at present, or `None` if it is not in service.
    pub(crate) fn slowdown_of(&mut self, id: AttemptId) -> Option<f64> {
        let call = self.calls.entry(id);
        if matches!(call.phase, Phase::Absent | Phase::Queued) {
            return None;
        }
        let server = &self.servers[call.server];
        Some(server.law.slowdown(server.in_service.into()))
    }

    /// Puts a call into service, and computes its finishing time on the virtual clock.
    fn admit(&mut self, cx: &Context<'_>, id: AttemptId) {
        let call = &mut self.calls[id];
        let server = &mut self.servers[call.server];
        server.advance(cx.now());
        server.in_service += 1;
        self.tickets += 1;
        let finish = server.clock + cx.world.attempts[id].bill.call.as_us() as f64;
        *call = Call { phase: Phase::Admitted, ticket: self.tickets, finish, ..*call };
        server.finishes.push(Reverse(Finish { time_bits: finish.to_bits(), ticket: call.ticket, id }));
    }

    /// Holds an attempt until its call is finished, and then for the rest of its time, such as its tools.
    pub(crate) fn serve(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Gate {
        let call = self.calls.entry(id);
        let bill = cx.world.attempts[id].bill;
        let now = cx.now();
        match call.phase {
            Phase::Absent => return Continue(()),
            Phase::Queued => return Break(Hold::Blocked),
            Phase::Admitted => {
                call.phase = Phase::Running;
                return Break(Hold::Until(now + bill.call));
            }
            Phase::Running | Phase::Late => call.phase = Phase::Late,
        }

        let index = call.server;
        let server = &mut self.servers[call.server];
        server.advance(now);
        let remaining = server.time_left(call);
        if remaining > Time::ZERO {
            cx.set_wait(id, Some(WaitCause::MODEL_SERVER));
            let keeps_timer = self.first_to_finish(index) == Some(id);
            return Break(if keeps_timer { Hold::Until(now + remaining) } else { Hold::Blocked });
        }

        cx.set_wait(id, None);
        self.leave(cx, id);
        if bill.latency > bill.call { Break(Hold::Until(now + (bill.latency - bill.call))) } else { Continue(()) }
    }

    /// Returns the call in service that will finish first.
    fn first_to_finish(&mut self, server: usize) -> Option<AttemptId> {
        let finishes = &mut self.servers[server].finishes;
        loop {
            let &Reverse(Finish { ticket, id, .. }) = finishes.peek()?;
            if self.calls[id].ticket == ticket {
                return Some(id);
            }
            finishes.pop();
        }
    }

    /// Takes a call off its server, whether it is finished or its attempt is stopped.
    pub(crate) fn leave(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        let Call { phase, server: index, .. } = std::mem::take(self.calls.entry(id));
        let server = &mut self.servers[index];
        match phase {
            Phase::Absent => return,
            Phase::Queued => return server.queue.retain(|&other| other != id),
            Phase::Admitted | Phase::Running | Phase::Late => server.advance(cx.now()),
        }

        server.in_service -= 1;
        if let Some(next) = server.queue.pop_front() {
            self.admit(cx, next);
            cx.set_wait(next, None);
            cx.resume_at(next, cx.now());
        }

        // The rate has changed, so the call that will finish first needs a new timer.
        if let Some(first) = self.first_to_finish(index)
            && self.calls[first].phase == Phase::Late
        {
            cx.resume_at(first, cx.now() + self.servers[index].time_left(&self.calls[first]));
        }
    }
}
