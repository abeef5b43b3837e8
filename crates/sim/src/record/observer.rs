//! Observers of a run. They draw no random numbers and change nothing, so a run is the same under any observer.

use crate::engine::Time;
use crate::record::entry::{Ending, InputParts, Message, Round, Service, Start, Step, TaskEvent, TestRun, Wait, Write};
use crate::record::incident::Incident;
use crate::record::transmission::Transmission;
use crate::record::workflow_totals::WorkflowTotals;
use crate::team::AgentId;

/// Receives every entry as it happens. Every method does nothing by default.
pub trait Observer {
    /// A run begins.
    fn begin(&mut self, agents: usize, tasks: usize, artifacts: usize) {
        let _ = (agents, tasks, artifacts);
    }
    /// An agent has decided what to do, and starts a step.
    #[inline]
    fn start(&mut self, _start: &Start) {}
    /// A task changed.
    fn task(&mut self, _event: &TaskEvent) {}
    /// An artifact was written.
    fn write(&mut self, _write: &Write) {}
    /// Tests were run.
    fn test(&mut self, _test: &TestRun) {}
    /// A message was sent.
    fn message(&mut self, _message: &Message) {}
    /// A message was sent to one recipient, delivered or lost, or a protocol's timer fired.
    #[inline]
    fn transmission(&mut self, _transmission: &Transmission) {}
    /// The protocol broke one of its own invariants, or its handler failed. The run ends.
    fn violation(&mut self, _description: &str) {}
    /// Precedes [`violation`](Self::violation) for a broken invariant, with the protocol's description of it.
    #[doc(hidden)]
    fn broken_invariant(&mut self, _invariant: &str) {}
    /// An agent crashes, and will be back at `until`. If `until` is `Time::MAX`, the agent never returns.
    fn crash(&mut self, _agent: AgentId, _at: Time, _until: Time) {}
    /// An agent is back. It now handles the messages and timers that reached it since its crash.
    fn recovery(&mut self, _agent: AgentId, _at: Time) {}
    /// An available board splits or merges. `sides` has the side of each agent, and is empty once the board is whole.
    fn split(&mut self, _sides: &[usize], _at: Time) {}
    /// A mechanism reports an incident, such as a lost message or a refused call.
    fn incident(&mut self, _incident: &Incident) {}
    /// An agent has waited.
    fn wait(&mut self, _wait: &Wait) {}
    /// A reply was served by a shared resource.
    #[inline]
    fn service(&mut self, _service: &Service) {}
    /// Parts of the input of the call whose step ends next.
    fn input(&mut self, _agent: AgentId, _parts: &InputParts) {}
    /// The step that ends next is a tool loop of `count` calls instead of a single call.
    fn calls(&mut self, _count: u32) {}
    /// The step that ends next has a long prompt, and costs this much more than its agent's prices give.
    fn surcharge(&mut self, _cost: f64) {}
    /// A step ended.
    fn step(&mut self, _step: &Step) {}
    /// A round ended.
    fn round(&mut self, _round: &Round) {}
    /// A run of a workflow is about to end.
    #[doc(hidden)]
    fn workflow(&mut self, _totals: &WorkflowTotals) {}
    /// Follows [`workflow`](Self::workflow), with the duration of each request that was answered or has failed.
    #[doc(hidden)]
    fn request_times(&mut self, _times: &[Time]) {}
    /// A rate limit refuses or holds back a call. The arguments are the indices of the limit and of the allowance
    /// within it.
    #[doc(hidden)]
    fn rate_limited(&mut self, _limit: usize, _allowance: usize) {}
    /// The run ended.
    fn end(&mut self, _ending: Ending, _at: Time) {}
}

/// Ignores everything.
impl Observer for () {}

/// Forwards everything to both observers.
impl<A: Observer + ?Sized, B: Observer + ?Sized> Observer for (&mut A, &mut B) {
    fn begin(&mut self, agents: usize, tasks: usize, artifacts: usize) {
        self.0.begin(agents, tasks, artifacts);
        self.1.begin(agents, tasks, artifacts);
    }
    fn start(&mut self, start: &Start) {
        self.0.start(start);
        self.1.start(start);
    }
    fn task(&mut self, event: &TaskEvent) {
        self.0.task(event);
        self.1.task(event);
    }
    fn write(&mut self, write: &Write) {
        self.0.write(write);
        self.1.write(write);
    }
    fn test(&mut self, test: &TestRun) {
        self.0.test(test);
        self.1.test(test);
    }
    fn message(&mut self, message: &Message) {
        self.0.message(message);
        self.1.message(message);
    }
    fn transmission(&mut self, transmission: &Transmission) {
        self.0.transmission(transmission);
        self.1.transmission(transmission);
    }
    fn violation(&mut self, description: &str) {
        self.0.violation(description);
        self.1.violation(description);
    }
    fn broken_invariant(&mut self, invariant: &str) {
        self.0.broken_invariant(invariant);
        self.1.broken_invariant(invariant);
    }
    fn crash(&mut self, agent: AgentId, at: Time, until: Time) {
        self.0.crash(agent, at, until);
        self.1.crash(agent, at, until);
    }
    fn recovery(&mut self, agent: AgentId, at: Time) {
        self.0.recovery(agent, at);
        self.1.recovery(agent, at);
    }
    fn split(&mut self, sides: &[usize], at: Time) {
        self.0.split(sides, at);
        self.1.split(sides, at);
    }
    fn incident(&mut self, incident: &Incident) {
        self.0.incident(incident);
        self.1.incident(incident);
    }
    fn wait(&mut self, wait: &Wait) {
        self.0.wait(wait);
        self.1.wait(wait);
    }
    fn service(&mut self, service: &Service) {
        self.0.service(service);
        self.1.service(service);
    }
    fn input(&mut self, agent: AgentId, parts: &InputParts) {
        self.0.input(agent, parts);
        self.1.input(agent, parts);
    }
    fn calls(&mut self, count: u32) {
        self.0.calls(count);
        self.1.calls(count);
    }
    fn surcharge(&mut self, cost: f64) {
        self.0.surcharge(cost);
        self.1.surcharge(cost);
    }
    fn step(&mut self, step: &Step) {
        self.0.step(step);
        self.1.step(step);
    }
    fn round(&mut self, round: &Round) {
        self.0.round(round);
        self.1.round(round);
    }
    fn workflow(&mut self, totals: &WorkflowTotals) {
        self.0.workflow(totals);
        self.1.workflow(totals);
    }
    fn request_times(&mut self, times: &[Time]) {
        self.0.request_times(times);
        self.1.request_times(times);
    }
    fn rate_limited(&mut self, limit: usize, allowance: usize) {
        self.0.rate_limited(limit, allowance);
        self.1.rate_limited(limit, allowance);
    }
    fn end(&mut self, ending: Ending, at: Time) {
        self.0.end(ending, at);
        self.1.end(ending, at);
    }
}
