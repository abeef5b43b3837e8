//! Runs a user's [`Protocol`] as an [`Architecture`], in the simulator or in the explorer, which searches the possible
//! orders of events and outcomes of random draws.
//!
//! A protocol has its own types for states and messages, but the kernel stores only numbers. The typed values are
//! therefore kept in tables, and an agent's [`LocalState`] refers to them:
//!
//! - `value` is the number of the agent's typed state, or 0 before the agent has started.
//! - `round` counts the agent's random draws in a simulated run.
//! - `set` is the number of the agent's [`PendingEvent`], or 0 if there is none.
//!
//! In the explorer, a handler cannot be paused at a random draw. Its result is discarded instead, and its event becomes
//! pending. Once the explorer has chosen an outcome, the handler runs again from the beginning with that outcome.

use std::fmt::Debug;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use crate::architecture::custom::context::{AgentCommand, AgentContext};
use crate::architecture::custom::handler_cache::{HandlerCache, HandlerInput, HandlerOutput, PendingEvent};
use crate::architecture::custom::protocol::{AgentEvent, Protocol, ProtocolResult};
use crate::architecture::custom::random::AgentRandom;
use crate::architecture::custom::tables::{FALSIFIED, MessageTable, StateTable};
use crate::architecture::{Architecture, ProtocolFault, ProtocolSpec};
use crate::engine::{Stream, Time};
use crate::team::outbox::DISCARDED;
use crate::team::retry::RETRY;
use crate::team::{
    Action, AgentId, History, LocalState, Outbox, ProtocolEvent, ProtocolMessage, RandomDraw, ReplicaLog, RunBy,
    Status, Topic, View, WaitFor,
};
use crate::workload::TaskId;

const MESSAGE: Topic = Topic::Custom(0);
const TIMER: Topic = Topic::Custom(1);
/// The most outcomes of one random draw that the explorer tries.
const MAX_OUTCOMES: u32 = 1_000;
/// The most random draws in one event that the explorer follows.
const MAX_DRAWS: usize = 32;
/// The state number of an agent that has not started. Stored states are numbered from 1.
const NOT_STARTED: u64 = 0;

/// A [`Protocol`] in the form that the simulator and the explorer run.
pub struct Hosted<P: Protocol> {
    protocol: P,
    /// The typed messages. The table outlives the runs, because their logs refer to it.
    messages: Mutex<MessageTable<P::Message>>,
    /// The calls in which a handler gave two different answers. The list outlives the runs, so that replaying a
    /// counterexample always shows the error.
    nondeterministic_calls: Mutex<Vec<HandlerCall<P::State>>>,
}

/// Identifies a call of a handler across runs: it holds the typed state, because state numbers differ between runs.
#[derive(PartialEq)]
struct HandlerCall<S> {
    agent: AgentId,
    /// The state before the call; `None` if the agent had not started.
    state: Option<Arc<AgentOrError<S>>>,
    /// The message or timer that the agent handles, if any.
    message: Option<ProtocolMessage>,
}

/// A running agent: the protocol's state, and the tasks that the protocol has asked the agent to work on.
#[derive(Clone, PartialEq, Eq, Hash)]
struct RunningAgent<S> {
    state: S,
    queue: Vec<TaskId>,
    /// Tasks reported to the protocol as done, sorted. The agent redoes them if they are reopened.
    done: Vec<TaskId>,
}

/// A running agent, or the error that has stopped the agent.
type AgentOrError<S> = Result<RunningAgent<S>, String>;

impl<P: Protocol> Hosted<P> {
    /// Wraps a protocol.
    pub fn new(protocol: P) -> Hosted<P> {
        Hosted { protocol, messages: Mutex::new(MessageTable::new()), nondeterministic_calls: Mutex::default() }
    }

    fn messages(&self) -> MutexGuard<'_, MessageTable<P::Message>> {
        self.messages.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn nondeterministic_calls(&self) -> MutexGuard<'_, Vec<HandlerCall<P::State>>> {
        self.nondeterministic_calls.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Looks up the typed state to which `local` refers; `None` if the agent has not started.
    fn load_agent(view: &View<'_>, local: &LocalState) -> Option<Arc<AgentOrError<P::State>>> {
        view.team.memory.with(|states: &mut StateTable<AgentOrError<P::State>>| states.get(local.value))
    }

    /// Stores a typed state and returns its number.
    fn store_agent(view: &View<'_>, agent: AgentOrError<P::State>) -> u64 {
        view.team.memory.with(|states: &mut StateTable<AgentOrError<P::State>>| states.insert(agent))
    }

    /// Returns the typed payload of a message or timer; `None` for the kernel's own messages.
    fn decode_payload(&self, message: &ProtocolMessage) -> Option<Result<P::Message, String>> {
        if !matches!(message.topic, MESSAGE | TIMER | RETRY) {
            return None;
        }
        let payload = self.messages().get(message.value)?;

        let sender_lies = message.value & FALSIFIED != 0;
        if sender_lies { Some(catch_errors(|| self.protocol.falsify(&payload))) } else { Some(Ok(payload)) }
    }

    /// Converts a message or timer to the protocol's event; `None` for the kernel's own messages.
    fn decode_event(&self, message: Option<&ProtocolMessage>) -> Result<Option<AgentEvent<P::Message>>, String> {
        let Some(message) = message else { return Ok(None) };
        let Some(payload) = self.decode_payload(message).transpose()? else { return Ok(None) };

        if message.topic == MESSAGE {
            Ok(Some(AgentEvent::Message(message.from, payload)))
        } else {
            Ok(Some(AgentEvent::Timer(payload)))
        }
    }

    /// Runs all handlers that are due: the start, the message, and the completions of queued tasks.
    fn run_due_handlers(
        &self,
        cx: &mut AgentContext<'_, P::Message>,
        message: Option<&ProtocolMessage>,
        out: &mut Outbox,
    ) -> AgentOrError<P::State> {
        let view = cx.view;
        let mut agent = match Self::load_agent(&view, view.local()) {
            Some(stored) => Arc::unwrap_or_clone(stored)?,
            None => self.start(cx, out)?,
        };

        if let Some(event) = self.decode_event(message)? {
            self.handle(&mut agent, cx, &event, out)?;
        }

        self.report_done_tasks(&mut agent, cx, out)?;
        Ok(agent)
    }

    /// Removes the tasks that are done from the agent's queue, and runs the protocol's handler for each of them.
    fn report_done_tasks(
        &self,
        agent: &mut RunningAgent<P::State>,
        cx: &mut AgentContext<'_, P::Message>,
        out: &mut Outbox,
    ) -> Result<(), String> {
        let view = cx.view;
        // A handler may queue further tasks, so the queue is searched anew each time.
        while let Some(queue_index) = agent.queue.iter().position(|&task| view.status(task) == Status::Done) {
            let task = agent.queue.remove(queue_index);
            // Each task is reported only once. Otherwise a handler that queues the task again would loop forever.
            let Err(insertion_index) = agent.done.binary_search(&task) else { continue };
            agent.done.insert(insertion_index, task);
            self.handle(agent, cx, &AgentEvent::Done(task), out)?;
        }
        Ok(())
    }

    /// Runs the protocol's start handler, and returns the new agent.
    fn start(&self, cx: &mut AgentContext<'_, P::Message>, out: &mut Outbox) -> AgentOrError<P::State> {
        let started = catch_errors(|| {
            let mut agent = RunningAgent { state: self.protocol.start(cx)?, queue: Vec::new(), done: Vec::new() };
            self.execute_commands(&mut agent, cx, out)?;
            Ok(agent)
        });
        started.map_err(|error| format!("agent {} failed at the start: {error}", cx.me().get() + 1))
    }

    /// Runs the protocol's handler for one event, and carries out the handler's commands.
    fn handle(
        &self,
        agent: &mut RunningAgent<P::State>,
        cx: &mut AgentContext<'_, P::Message>,
        event: &AgentEvent<P::Message>,
        out: &mut Outbox,
    ) -> Result<(), String> {
        let handled = catch_errors(|| {
            self.protocol.on(&mut agent.state, event.clone(), cx)?;
            self.execute_commands(agent, cx, out)
        });
        handled.map_err(|error| {
            format!("agent {} failed on {}: {error}", cx.me().get() + 1, describe_event(&cx.view, event))
        })
    }

    /// Returns an agent's answer (its next state and its commands) to an event of an explored run. Answers are cached.
    fn answer_in_explorer(&self, view: &View<'_>, message: Option<ProtocolMessage>) -> HandlerOutput {
        let local = *view.local();
        let memory = &view.team.memory;

        let input = HandlerInput { agent: view.me(), local, message, done: done_task_bits(view) };
        let (cached_answer, trials) =
            memory.with(|cache: &mut HandlerCache| (cache.by_input.get(&input).cloned(), cache.trials()));
        if let Some(answer) = cached_answer {
            return answer;
        }

        let Some(event) = event_to_run(view, message) else {
            return HandlerOutput { local, commands: Vec::new() };
        };
        let answer = self.answer_if_deterministic(view, &event, trials);
        memory.with(|cache: &mut HandlerCache| cache.by_input.insert(input, answer.clone()));
        answer
    }

    /// Runs the handlers `trials` times and returns their answer. Stops the agent if the answers differ, or if they
    /// have differed in an earlier run.
    fn answer_if_deterministic(&self, view: &View<'_>, event: &PendingEvent, trials: usize) -> HandlerOutput {
        let call =
            HandlerCall { agent: view.me(), state: Self::load_agent(view, view.local()), message: event.message };
        let answer = self.try_event(view, event);

        let has_differed_before = self.nondeterministic_calls().contains(&call);
        if !has_differed_before {
            let is_repeatable = (1..trials).all(|_| self.try_event(view, event) == answer);
            if is_repeatable {
                return answer;
            }
            self.nondeterministic_calls().push(call);
        }

        let problem = "it answered the same event in two ways; take random numbers from the context's `random`, \
                and keep everything that changes in the agent's state";
        self.stop_agent(view, event, problem)
    }

    /// Runs the handlers with the outcomes of random draws that the explorer has chosen so far. If the handlers need
    /// another draw, the agent keeps its state and asks the explorer for the outcome.
    fn try_event(&self, view: &View<'_>, event: &PendingEvent) -> HandlerOutput {
        let random = AgentRandom::explored(view.me(), event.outcomes.clone());
        let mut cx = AgentContext { view: *view, pending_commands: Vec::new(), random };
        let mut out = Outbox::default();
        let next_state = self.run_due_handlers(&mut cx, event.message.as_ref(), &mut out);

        let Some(undecided_draw) = cx.random.undecided_draw else {
            let local = LocalState { value: Self::store_agent(view, next_state), ..LocalState::default() };
            return HandlerOutput { local, commands: out.commands };
        };

        if let Some(bound) = undecided_draw.bound
            && bound > MAX_OUTCOMES
        {
            let problem = format!("a random draw has {bound} outcomes, but the search tries at most {MAX_OUTCOMES}");
            return self.stop_agent(view, event, &problem);
        }
        if event.outcomes.len() >= MAX_DRAWS {
            let problem = format!(
                "more than {MAX_DRAWS} random draws in one event; choose among the valid values instead of \
                drawing again"
            );
            return self.stop_agent(view, event, &problem);
        }

        // Discard the handlers' commands. The request for the outcome takes the form of a timer.
        let event_number = view.team.memory.with(|events: &mut StateTable<PendingEvent>| events.insert(event.clone()));
        out.commands.clear();
        out.remind(Time::from_us(1), undecided_draw.message());
        HandlerOutput { local: LocalState { set: event_number, ..*view.local() }, commands: out.commands }
    }

    /// Stops an agent whose answer to an event cannot be explored. The agent's state becomes an error such as
    /// "agent 2 failed at the start: " followed by `problem`.
    fn stop_agent(&self, view: &View<'_>, event: &PendingEvent, problem: &str) -> HandlerOutput {
        let place = if let Ok(Some(event)) = self.decode_event(event.message.as_ref()) {
            format!("on {}", describe_event(view, &event))
        } else if view.local().value == NOT_STARTED {
            "at the start".to_owned()
        } else {
            "on the completion of a task".to_owned()
        };

        let error = format!("agent {} failed {place}: {problem}", view.me().get() + 1);
        let local = LocalState { value: Self::store_agent(view, Err(error)), ..LocalState::default() };
        HandlerOutput { local, commands: Vec::new() }
    }

    /// Carries out the commands that a handler has issued.
    fn execute_commands(
        &self,
        agent: &mut RunningAgent<P::State>,
        cx: &mut AgentContext<'_, P::Message>,
        out: &mut Outbox,
    ) -> ProtocolResult {
        let agents = cx.agents();
        let tasks = cx.graph().len();
        let encode =
            |topic, payload| self.messages().insert(&payload).map(|number| ProtocolMessage::new(topic).with(number));

        for command in cx.pending_commands.drain(..) {
            match command {
                AgentCommand::Send(Some(to), payload) => {
                    if to.get() >= agents {
                        return Err(format!("cannot send to index {}: the team size is {agents}", to.get()).into());
                    }
                    out.send(to, encode(MESSAGE, payload)?);
                }
                AgentCommand::Send(None, payload) => out.broadcast(encode(MESSAGE, payload)?),
                AgentCommand::Timer(after, payload) => out.remind(after, encode(TIMER, payload)?),
                AgentCommand::Retry(peer, after, payload) => {
                    out.remind(after, encode(RETRY, payload)?.numbered(peer.get()));
                }
                AgentCommand::Work(task) => {
                    if task.index() >= tasks {
                        return Err(format!("cannot work on index {}: there are {tasks} tasks", task.get()).into());
                    }
                    if !agent.queue.contains(&task) {
                        agent.queue.push(task);
                    }
                }
                AgentCommand::Lead(term) => out.lead(term),
                AgentCommand::Discard => out.decide(DISCARDED),
            }
        }
        Ok(())
    }

    /// Returns the error of the first agent that has failed, or else checks the protocol's invariant.
    fn check_agents(&self, view: &View<'_>, locals: &[LocalState]) -> Result<(), ProtocolFault> {
        let started_agents: Vec<_> = locals.iter().filter_map(|local| Self::load_agent(view, local)).collect();
        let mut states = Vec::new();
        for stored in &started_agents {
            match stored.as_ref() {
                Ok(agent) => states.push(&agent.state),
                Err(error) => return Err(ProtocolFault::Other(error.clone())),
            }
        }

        if states.len() < view.agents() as usize {
            // Some agents have yet to start.
            return Ok(());
        }
        catch_errors(|| self.protocol.invariant(&states)).map_err(ProtocolFault::BrokenInvariant)
    }

    /// Like `check_agents`, but remembers the combinations of states that have passed, and does not check them again.
    fn check_agents_cached(&self, view: &View<'_>, locals: &[LocalState]) -> Result<(), ProtocolFault> {
        let memory = &view.team.memory;
        let state_numbers: Vec<u64> = locals.iter().map(|local| local.value).collect();
        if memory.with(|cache: &mut HandlerCache| cache.valid_combinations.contains(&state_numbers)) {
            return Ok(());
        }

        self.check_agents(view, locals)?;
        memory.with(|cache: &mut HandlerCache| cache.valid_combinations.insert(state_numbers));
        Ok(())
    }
}

impl<P: Protocol> Architecture for Hosted<P> {
    fn decide(&self, view: &View<'_>, _rng: &mut Stream) -> Action {
        let stored = Self::load_agent(view, view.local());
        let Some(Ok(agent)) = stored.as_deref() else { return Action::Wait(WaitFor::Message) };

        // A task in `done` is ready again only if it has been reopened.
        let can_start = |task: &TaskId| view.board.ready().contains(*task) && view.is_able(view.me(), *task);
        let requested_task = agent.queue.iter().chain(&agent.done).copied().find(can_start);
        let next_task = requested_task.or_else(|| view.mine_ready().first());
        next_task.map_or(Action::Wait(WaitFor::Change), Action::Work)
    }

    fn on(&self, view: &View<'_>, local: &mut LocalState, event: &ProtocolEvent, out: &mut Outbox) {
        let is_harness = view.me().get() >= view.agents();
        if is_harness || matches!(event, ProtocolEvent::Started(_)) {
            return;
        }

        let message = if let ProtocolEvent::Received(message) = event { Some(message) } else { None };
        // The methods below read the agent's state from the view.
        let local_before = *local;
        let view = &View { local: &local_before, ..*view };

        // A simulated run has a random stream, and an explored run has none.
        if let Some(stream) = view.team.memory.random {
            let random = AgentRandom::seeded(stream, view.me(), local.round);
            let mut cx = AgentContext { view: *view, pending_commands: Vec::new(), random };
            local.value = Self::store_agent(view, self.run_due_handlers(&mut cx, message, out));
            local.round = cx.random.count;
        } else {
            let answer = self.answer_in_explorer(view, message.copied());
            *local = answer.local;
            out.commands.extend(answer.commands);
        }
    }

    fn spec(&self) -> ProtocolSpec {
        ProtocolSpec { handlers: Some(RunBy::Harness), keeps_owners: true, ..ProtocolSpec::default() }
    }

    fn required_agents(&self) -> Option<(&'static str, u32)> {
        self.protocol.required_agents()
    }

    fn describe(&self, message: &ProtocolMessage) -> Option<String> {
        if let Some(draw) = RandomDraw::of(message) {
            return Some(draw.to_string());
        }
        let Some(Ok(payload)) = self.decode_payload(message) else { return None };
        Some(format!("{payload:?}"))
    }

    fn describe_state(&self, view: &View<'_>) -> Vec<(String, String)> {
        let stored = Self::load_agent(view, view.local());
        let Some(Ok(agent)) = stored.as_deref() else { return Vec::new() };
        catch_errors(|| self.protocol.describe_state(&agent.state))
            .unwrap_or_else(|error| vec![("error".to_owned(), error)])
    }

    fn history(&self, view: &View<'_>) -> Option<History> {
        let stored = Self::load_agent(view, view.local());
        let Some(Ok(agent)) = stored.as_deref() else { return None };
        // If the protocol's code panics, there is no history to show.
        catch_errors(|| Ok(self.protocol.history(&agent.state))).unwrap_or(None)
    }

    fn replica_log(&self, view: &View<'_>) -> Option<ReplicaLog> {
        let stored = Self::load_agent(view, view.local());
        let Some(Ok(agent)) = stored.as_deref() else { return None };
        self.protocol.replica_log(&agent.state)
    }

    fn violation(&self, view: &View<'_>, locals: &[LocalState]) -> Option<String> {
        self.fault(view, locals).map(|fault| fault.to_string())
    }

    fn fault(&self, view: &View<'_>, locals: &[LocalState]) -> Option<ProtocolFault> {
        let is_explored_run = view.team.memory.random.is_none();
        let checked =
            if is_explored_run { self.check_agents_cached(view, locals) } else { self.check_agents(view, locals) };

        let fault = checked.err()?;
        self.protocol.report(&fault.to_string());
        Some(fault)
    }
}

/// Returns the tasks that are done as a bit set, in which bit `i` stands for task `i`. The explorer accepts only small
/// workloads, so all tasks fit.
fn done_task_bits(view: &View<'_>) -> u64 {
    let mut bits = 0;
    for task in TaskId::all(view.graph().len()) {
        if view.status(task) == Status::Done {
            bits |= 1 << task.get();
        }
    }
    bits
}

/// Returns the event that an explored agent has to run when it gets `message`.
///
/// Normally that is the message itself. An agent with a pending event only accepts the outcome of its draw, and then
/// runs the pending event again. For anything else the result is `None`. Nothing is lost by that: the explorer delivers
/// no other message before the outcome, and the repeated event notices the tasks that were completed meanwhile.
fn event_to_run(view: &View<'_>, message: Option<ProtocolMessage>) -> Option<PendingEvent> {
    let pending = view.team.memory.with(|events: &mut StateTable<PendingEvent>| events.get(view.local().set));
    let Some(pending) = pending else {
        return Some(PendingEvent { message, outcomes: Vec::new() });
    };

    let draw = message.as_ref().and_then(RandomDraw::of)?;
    let outcomes = [pending.outcomes.as_slice(), &[draw.outcome]].concat();
    Some(PendingEvent { message: pending.message, outcomes })
}

/// Names an event in an error message.
fn describe_event<M: Debug>(view: &View<'_>, event: &AgentEvent<M>) -> String {
    match event {
        AgentEvent::Message(from, message) => format!("message {message:?} from agent {}", from.get() + 1),
        AgentEvent::Timer(payload) => format!("timer {payload:?}"),
        AgentEvent::Done(task) => format!("the completion of \"{}\"", view.graph()[*task].id),
    }
}

/// Runs a protocol's own code and turns an error or a panic into text.
fn catch_errors<T>(code: impl FnOnce() -> ProtocolResult<T>) -> Result<T, String> {
    match catch_unwind(AssertUnwindSafe(code)) {
        Ok(result) => result.map_err(|error| error.to_string()),
        Err(panic) => {
            // The payload of a panic is a `String` if its message was formatted, and a `&str` if it was a literal.
            let formatted = panic.downcast_ref::<String>().map(String::as_str);
            let text = formatted.or(panic.downcast_ref::<&str>().copied());
            Err(format!("panic: {}", text.unwrap_or("no message")))
        }
    }
}
