//! Runs a [`Protocol`] as an [`Architecture`].

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use crate::architecture::custom::context::{AgentCommand, AgentContext};
use crate::architecture::custom::protocol::{AgentEvent, Protocol, ProtocolResult};
use crate::architecture::custom::tables::{FALSIFIED, MessageTable, StateTable};
use crate::architecture::{Architecture, ProtocolSpec};
use crate::engine::Stream;
use crate::team::{Action, LocalState, Outbox, ProtocolEvent, ProtocolMessage, RunBy, Status, Topic, View, WaitFor};
use crate::workload::TaskId;

const MESSAGE: Topic = Topic::Custom(0);
const TIMER: Topic = Topic::Custom(1);

/// A [`Protocol`] in the form that the simulator and the explorer run.
pub struct Hosted<P: Protocol> {
    protocol: P,
    /// Outlives the runs, whose logs refer to it.
    messages: Mutex<MessageTable<P::Message>>,
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct Member<S> {
    state: S,
    queue: Vec<TaskId>,
    /// Tasks reported as done. The agent redoes them if they are reopened.
    done: Vec<TaskId>,
}

/// An agent, or the error that stopped it. `LocalState::value` holds its number.
type Slot<S> = Result<Member<S>, String>;

impl<P: Protocol> Hosted<P> {
    /// Wraps a protocol.
    pub fn new(protocol: P) -> Hosted<P> {
        Hosted { protocol, messages: Mutex::new(MessageTable::new()) }
    }

    fn messages(&self) -> MutexGuard<'_, MessageTable<P::Message>> {
        self.messages.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn slot(view: &View<'_>, local: &LocalState) -> Option<Arc<Slot<P::State>>> {
        view.team.memory.with(|states: &mut StateTable<Slot<P::State>>| states.get(local.value))
    }

    /// Returns the typed payload; `None` for the kernel's own messages.
    fn payload(&self, message: &ProtocolMessage) -> Option<Result<P::Message, String>> {
        let payload = self.messages().get(message.value).filter(|_| matches!(message.topic, MESSAGE | TIMER))?;
        Some(if message.value & FALSIFIED == 0 { Ok(payload) } else { guarded(|| self.protocol.falsify(&payload)) })
    }

    fn start(&self, view: &View<'_>, out: &mut Outbox) -> Slot<P::State> {
        let mut cx = AgentContext { view: *view, effects: Vec::new() };
        let started = guarded(|| {
            let mut member = Member { state: self.protocol.start(&mut cx)?, queue: Vec::new(), done: Vec::new() };
            self.apply(&mut member, cx, out)?;
            Ok(member)
        });
        started.map_err(|error| format!("agent {} failed at the start: {error}", view.me().get() + 1))
    }

    fn advance(
        &self,
        mut member: Member<P::State>,
        view: &View<'_>,
        event: &ProtocolEvent,
        out: &mut Outbox,
    ) -> Slot<P::State> {
        if let ProtocolEvent::Received(message) = event
            && let Some(payload) = self.payload(message).transpose()?
        {
            let event = if message.topic == TIMER {
                AgentEvent::Timer(payload)
            } else {
                AgentEvent::Message(message.from, payload)
            };
            self.handle(&mut member, view, &event, out)?;
        }
        while let Some(place) = member.queue.iter().position(|&task| view.status(task) == Status::Done) {
            let task = member.queue.remove(place);
            // Reported once, or a handler that queues the task again would loop forever.
            if let Err(place) = member.done.binary_search(&task) {
                member.done.insert(place, task);
                self.handle(&mut member, view, &AgentEvent::Done(task), out)?;
            }
        }
        Ok(member)
    }

    fn handle(
        &self,
        member: &mut Member<P::State>,
        view: &View<'_>,
        event: &AgentEvent<P::Message>,
        out: &mut Outbox,
    ) -> Result<(), String> {
        let mut cx = AgentContext { view: *view, effects: Vec::new() };
        let handled = guarded(|| {
            self.protocol.on(&mut member.state, event.clone(), &mut cx)?;
            self.apply(member, cx, out)
        });
        handled.map_err(|error| {
            let cause = match event {
                AgentEvent::Message(from, message) => format!("message {message:?} from agent {}", from.get() + 1),
                AgentEvent::Timer(payload) => format!("timer {payload:?}"),
                AgentEvent::Done(task) => format!("the completion of \"{}\"", view.graph()[*task].id),
            };
            format!("agent {} failed on {cause}: {error}", view.me().get() + 1)
        })
    }

    fn apply(
        &self,
        member: &mut Member<P::State>,
        cx: AgentContext<'_, P::Message>,
        out: &mut Outbox,
    ) -> ProtocolResult {
        let (agents, tasks) = (cx.agents(), cx.graph().len());
        let encode =
            |topic, payload| self.messages().insert(&payload).map(|number| ProtocolMessage::new(topic).with(number));
        for effect in cx.effects {
            match effect {
                AgentCommand::Send(Some(to), _) if to.get() >= agents => {
                    return Err(format!("cannot send to index {}: the team size is {agents}", to.get()).into());
                }
                AgentCommand::Work(task) if task.index() >= tasks => {
                    return Err(format!("cannot work on index {}: there are {tasks} tasks", task.get()).into());
                }
                AgentCommand::Send(Some(to), payload) => out.send(to, encode(MESSAGE, payload)?),
                AgentCommand::Send(None, payload) => out.broadcast(encode(MESSAGE, payload)?),
                AgentCommand::Timer(after, payload) => out.remind(after, encode(TIMER, payload)?),
                AgentCommand::Work(task) if member.queue.contains(&task) => {}
                AgentCommand::Work(task) => member.queue.push(task),
                AgentCommand::Lead(term) => out.lead(term),
            }
        }
        Ok(())
    }

    fn first_violation(&self, view: &View<'_>, locals: &[LocalState]) -> Result<(), String> {
        let slots: Vec<_> = locals.iter().filter_map(|local| Self::slot(view, local)).collect();
        let states = slots.iter().map(|slot| (**slot).as_ref().map(|member| &member.state));
        let states = states.collect::<Result<Vec<_>, _>>()?;
        if states.len() < view.agents() as usize {
            // Some agents have yet to start.
            return Ok(());
        }
        guarded(|| self.protocol.invariant(&states)).map_err(|error| format!("invariant broken: {error}"))
    }
}

impl<P: Protocol> Architecture for Hosted<P> {
    fn decide(&self, view: &View<'_>, _rng: &mut Stream) -> Action {
        let slot = Self::slot(view, view.local());
        let Some(Ok(member)) = slot.as_deref() else { return Action::Wait(WaitFor::Message) };
        let is_ready = |task: &TaskId| view.board.ready().contains(*task) && view.is_able(view.me(), *task);
        let next = member.queue.iter().chain(&member.done).copied().find(is_ready);
        next.or_else(|| view.mine_ready().first()).map_or(Action::Wait(WaitFor::Change), Action::Work)
    }

    fn on(&self, view: &View<'_>, local: &mut LocalState, event: &ProtocolEvent, out: &mut Outbox) {
        let is_harness = view.me().get() >= view.agents();
        if is_harness || matches!(event, ProtocolEvent::Started(_)) {
            return;
        }
        let member = Self::slot(view, local).map_or_else(|| self.start(view, out), Arc::unwrap_or_clone);
        let next = member.and_then(|member| self.advance(member, view, event, out));
        local.value = view.team.memory.with(|states: &mut StateTable<Slot<P::State>>| states.insert(next));
    }

    fn spec(&self) -> ProtocolSpec {
        ProtocolSpec { handlers: Some(RunBy::Harness), keeps_owners: true, ..ProtocolSpec::default() }
    }

    fn describe(&self, message: &ProtocolMessage) -> Option<String> {
        self.payload(message)?.ok().map(|payload| format!("{payload:?}"))
    }

    fn describe_state(&self, view: &View<'_>) -> Vec<(String, String)> {
        let slot = Self::slot(view, view.local());
        let Some(Ok(member)) = slot.as_deref() else { return Vec::new() };
        guarded(|| self.protocol.describe_state(&member.state))
            .unwrap_or_else(|error| vec![("error".to_owned(), error)])
    }

    fn violation(&self, view: &View<'_>, locals: &[LocalState]) -> Option<String> {
        self.first_violation(view, locals).err().inspect(|violation| self.protocol.report(violation))
    }
}

/// Runs a protocol's own code and turns an error or a panic into text.
fn guarded<T>(code: impl FnOnce() -> ProtocolResult<T>) -> Result<T, String> {
    match catch_unwind(AssertUnwindSafe(code)) {
        Ok(result) => result.map_err(|error| error.to_string()),
        Err(panic) => {
            let text = panic.downcast_ref::<String>().map(String::as_str).or(panic.downcast_ref::<&str>().copied());
            Err(format!("panic: {}", text.unwrap_or("no message")))
        }
    }
}
