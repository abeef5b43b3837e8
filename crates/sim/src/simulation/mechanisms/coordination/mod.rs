//! How agents hear of each other: one transport, and everything that runs over it.
//!
//! | file | owns |
//! |---|---|
//! | `routes` | topology, delays, losses, partitions and cuts |
//! | `transport`, `letter` | messages in flight |
//! | `boards` | which board each member sees |
//! | `knowledge` | the agents' copies of the board |
//! | `handoffs` | assignments and reports that have not arrived |
//! | `placement`, `split` | a board that is a node of the network, or replicated |
//! | `errands` | messages that an attempt waits for |
//! | `handlers` | the local states and inboxes of a protocol |
//! | `detector` | heartbeats, suspicions and failover |
//! | `replicas`, `updates` | the artifacts under eventual consistency |
//!
//! This file has the hooks that the kernel calls. `messaging` connects the parts to the transport.
//!
//! A member is an agent or the harness. A suspect is an agent that the failure detector has not heard in time. A
//! suspect is fenced if the network has cut it off and its tasks are reassigned. `world.dictated` is set in explored
//! runs, where the explorer chooses the faults instead of a random draw.
//!
//! The client of a review or a vote is the author of the work. An attempt is detached once its agent has moved on to
//! other work while the attempt waits.

mod boards;
mod detector;
mod errands;
mod handlers;
mod handoffs;
mod knowledge;
mod letter;
mod messaging;
mod placement;
mod replicas;
mod routes;
mod split;
mod transport;
mod updates;

use std::hash::{Hash, Hasher};

use crate::engine::{Samplers, Time};
use crate::record::StepKind;
use crate::simulation::api::{
    AttemptId, AttemptVerdict, Context, CoordinationEvent, Gate, Hold, KernelEffect, Model, Outcome, PlannedTask, World,
};
use crate::team::{Action, AgentId, BoardPlacement, Knowledge, ProtocolCommand, ProtocolEvent, Status, View, WaitFor};
use crate::workload::TaskId;
use boards::Boards;
use detector::Detector;
use errands::{Errands, Leg};
use handlers::Handlers;
use knowledge::Copies;
pub(crate) use letter::LetterKind;
use placement::Contacts;
use replicas::Replicas;
use split::BoardSplit;
use transport::Transport;

/// The network, and every part of the simulation that depends on messages.
#[derive(Clone)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(crate) struct Coordination {
    pub(crate) transport: Transport,
    boards: Boards,
    errands: Errands,
    placement: BoardPlacement,
    /// For each agent, whom it must reach to use the board.
    contacts: Contacts,
    /// False until `place_board` has run for the first time in a run.
    is_board_placed: bool,
    handlers: Option<Handlers>,
    detector: Option<Detector>,
    replicas: Option<Replicas>,
    /// Before this time the hooks are skipped, because every message arrives at once and no optional part has
    /// anything to do.
    inactive_until: Time,
    /// True once the run has reached `inactive_until`.
    is_active: bool,
    /// Before this time no message is late, lost or omitted.
    reliable_until: Time,
    /// True if the explorer, rather than the clock, orders the messages.
    is_explored: bool,
    /// Set once the protocol has used a random draw for a decision in an explored run.
    pub(crate) has_drawn: bool,
    /// A reused buffer for the commands of a protocol. It is empty between hooks.
    commands: Vec<ProtocolCommand>,
    /// A reused buffer for the tasks that one call assigns to each agent. It is empty between hooks.
    granted: Vec<Vec<TaskId>>,
}

impl Coordination {
    pub(crate) fn new(model: &Model<'_>, world: &World, samplers: &Samplers) -> Coordination {
        let transport = Transport::new(model, samplers);
        let copies = Copies::new(model, &world.team.board);
        let handlers = Handlers::new(model);
        let detector = Detector::new(model, &transport.routes);
        let replicas = Replicas::new(model);

        // The sum of the two rates is positive if either rate is.
        let has_faulty_senders = model.has_fault(|faults| faults.omission + faults.equivocation);
        let reliable_until = if has_faulty_senders { Time::ZERO } else { transport.routes.perfect_until };
        let is_ever_unreliable = reliable_until < Time::MAX;
        let may_suspect =
            detector.as_ref().is_some_and(|detector| is_ever_unreliable || detector.may_miss_heartbeats(model));
        let has_optional_parts = copies.is_some() || handlers.is_some() || may_suspect || replicas.is_some();

        Coordination {
            inactive_until: if has_optional_parts { Time::ZERO } else { reliable_until },
            reliable_until,
            transport,
            placement: model.rules().network.board,
            boards: Boards::new(copies),
            errands: Errands::default(),
            contacts: Contacts::default(),
            is_board_placed: false,
            is_active: false,
            is_explored: false,
            has_drawn: false,
            handlers,
            detector,
            replicas,
            commands: Vec::new(),
            granted: vec![Vec::new(); model.agents()],
        }
    }

    /// Switches the hooks on if their time has come. Returns true if they are on.
    pub(crate) fn activate(&mut self, now: Time) -> bool {
        self.is_active = now >= self.inactive_until;
        self.is_active
    }

    pub(crate) fn is_active(&self) -> bool {
        self.is_active
    }

    /// Copies the initial assignments of tasks from the true board to the agents' copies.
    pub(crate) fn on_deal(&mut self, world: &World) {
        if let Some(copies) = &mut self.boards.copies {
            copies.on_deal(&world.team.board);
        }
    }

    pub(crate) fn reset(&mut self, cx: &mut Context<'_>) {
        if cx.world.dictated.is_some() && self.detector.is_some() {
            // The explorer may suspect anybody.
            self.inactive_until = Time::ZERO;
        }
        self.is_active = false;
        if self.inactive_until == Time::MAX {
            // The hooks never run, so they have no state to reset.
            return;
        }

        cx.world.team.board.keep_journal(self.has_copies());
        self.transport.reset(cx);
        self.errands.reset();
        self.boards.handoffs.reset();

        if let Some(copies) = &mut self.boards.copies {
            copies.reset(&cx.world.team.board);
        }
        if let Some(handlers) = &mut self.handlers {
            handlers.reset(cx.world);
        }
        if let Some(detector) = &mut self.detector {
            detector.reset(cx);
        }
        if let Some(replicas) = &mut self.replicas {
            replicas.reset();
        }

        self.boards.split = BoardSplit::default();
        self.contacts = Contacts::default();
        self.is_board_placed = false;
    }

    /// Works out who can use the board in the network as it is now, and lets everybody try again.
    fn place_board(&mut self, cx: &mut Context<'_>) {
        self.boards.publish(cx, None);
        self.is_board_placed = true;

        match self.placement {
            BoardPlacement::Everywhere => return,
            BoardPlacement::Available => {
                self.boards.split.regroup(cx, &self.transport);
                self.boards.handoffs.read_from_board(cx, World::divides);
            }
            BoardPlacement::With(_) | BoardPlacement::Quorum => {
                self.contacts = Contacts::new(cx.model, &self.transport);
            }
        }

        for id in cx.world.attempts.ids() {
            self.errands.wake(cx, id);
        }
        cx.world.wait_sets.ask_all_again();
        cx.world.causes_changed = true;
    }

    /// Handles an event of the network, the detector or the replicas, and delivers the letters that have arrived.
    pub(crate) fn fire(&mut self, cx: &mut Context<'_>, event: CoordinationEvent) {
        match event {
            CoordinationEvent::Delivery(slot) => self.transport.arrive(slot),
            CoordinationEvent::Loss(slot) => {
                self.transport.lose(cx, slot);
                // Nothing has arrived, so there is nothing to deliver and no agent to wake.
                return;
            }
            CoordinationEvent::Duplication(slot) => self.transport.duplicate(cx, slot),
            CoordinationEvent::Lie(slot) => self.transport.arrive_falsified(cx, slot),
            CoordinationEvent::NetworkChange => {
                self.transport.enter_next_epoch(cx);
                self.place_board(cx);
            }
            CoordinationEvent::Renewal(agent) => {
                if let Some(copies) = &mut self.boards.copies {
                    copies.refresh(cx, agent);
                }
            }
            CoordinationEvent::Gossip => self.gossip(cx),
            CoordinationEvent::AntiEntropy => self.exchange_replicas(cx),
            CoordinationEvent::Look(agent) => {
                if let Some(detector) = &mut self.detector
                    && let Some(is_silent) = detector.look(cx, &self.transport.routes, agent)
                {
                    self.judge(cx, agent, is_silent);
                }
                // The detector's check of an agent is not the arrival of a letter.
                return;
            }
            CoordinationEvent::Judgement { agent, is_silent } => self.judge(cx, agent, is_silent),
        }

        self.deliver(cx);
        cx.world.wait_sets.change_signalled = true;
    }

    /// Tells the detector that an agent is silent or has been heard again, and starts a new lead if one takes over.
    fn judge(&mut self, cx: &mut Context<'_>, agent: AgentId, is_silent: bool) {
        if let Some(lead) = self.detector.as_mut().and_then(|detector| detector.judge(cx, agent, is_silent)) {
            // The new lead has the local state of a worker, so it begins the protocol anew as the lead.
            self.notify(lead, ProtocolEvent::Begin);
            self.boards.handoffs.forget_reports();
            self.boards.publish(cx, None);
            if let Some(copies) = &mut self.boards.copies {
                copies.catch_up(cx, lead);
            }
        }
        if is_silent {
            self.go_on_without(cx, agent);
        }
    }

    /// Stops waiting for a suspect, and cancels those of its attempts that cannot deliver their results. Such attempts
    /// would otherwise hold up other agents.
    fn go_on_without(&mut self, cx: &mut Context<'_>, suspect: AgentId) {
        if cx.model.rules().failure.reassign || cx.model.rules().failure.failover {
            self.boards.handoffs.read_from_board(cx, |_, from, _| from == suspect);
            if let Some(copies) = &mut self.boards.copies {
                copies.read_from_board(cx, suspect);
            }
        }

        let is_fenced = self.is_fenced(cx, suspect);
        for id in cx.world.attempts.ids() {
            let attempt = &cx.world.attempts[id];
            if attempt.agent == suspect && self.is_futile(cx.world, id, is_fenced) {
                cx.defer(KernelEffect::Cancel(id));
            } else if attempt.client == Some(suspect) && is_fenced {
                self.errands.wake(cx, id);
            }
        }
    }

    /// Returns true if an attempt of a suspect cannot deliver its result. `is_fenced` is [`Self::is_fenced`] for that
    /// agent.
    #[inline]
    fn is_futile(&self, world: &World, id: AttemptId, is_fenced: bool) -> bool {
        let attempt = &world.attempts[id];
        let is_review_or_vote = attempt.client.is_some();
        if is_review_or_vote {
            return self.is_inaudible(world, attempt.agent);
        }
        if !attempt.is_blocked() {
            return false;
        }

        // `left` is the time at which the agent moved on, or `Time::MAX` if it has not.
        let is_detached = attempt.left < Time::MAX;
        let is_revoked = |planned: &PlannedTask| world.team.board.version(planned.task) != planned.seen;
        is_fenced || (is_detached && attempt.tasks.iter().all(is_revoked))
    }

    /// Returns true if an agent is cut off and has therefore lost its tasks. It takes no others until it is heard
    /// again.
    fn is_fenced(&self, cx: &Context<'_>, agent: AgentId) -> bool {
        cx.model.rules().failure.reassign
            && cx.world.team.suspects.contains(agent)
            && self.is_inaudible(cx.world, agent)
    }

    /// Spreads the harness's changes and lets the protocol handle its events. Returns true if there were any events.
    #[inline]
    pub(crate) fn settle(&mut self, cx: &mut Context<'_>) -> bool {
        self.is_active && self.handle_events(cx)
    }

    pub(crate) fn begin_round(&mut self, cx: &mut Context<'_>) {
        self.boards.publish(cx, None);
        if let Some(copies) = &mut self.boards.copies {
            copies.begin_round(cx);
        }
    }

    /// Returns the team as a member sees it.
    #[inline]
    pub(crate) fn view<'a>(&'a self, world: &'a World, member: AgentId) -> View<'a> {
        let mut view = View::of_all(member, &world.team);
        if self.is_active {
            std::hint::cold_path();
            view.team = self.boards.split.team(member).unwrap_or(view.team);
            view.board = self.boards.of(world, member).unwrap_or(view.board);
            view.local = self.handlers.as_ref().map_or(view.local, |handlers| handlers.local(member));
        }
        view
    }

    /// Returns true if all workers see the true board at once, and none of them can be suspected.
    pub(crate) fn shares_the_board(&self) -> bool {
        let is_board_always_reachable =
            self.reliable_until == Time::MAX || self.placement == BoardPlacement::Everywhere;
        let has_private_views = self.replicas.is_some() || self.has_copies();
        is_board_always_reachable && !self.is_explored && self.detector.is_none() && !has_private_views
    }

    /// Returns true if agents may see another board than the true one.
    pub(crate) fn has_copies(&self) -> bool {
        self.boards.copies.is_some() || self.placement == BoardPlacement::Available
    }

    /// Returns true if an idle agent could work, or the run could end, once a message arrives.
    pub(crate) fn awaits_message(&self, world: &World, agent: AgentId) -> bool {
        let awaits_convergence = world.team.board.all_done() && !self.is_converged();
        if awaits_convergence {
            return true;
        }
        if world.team.now < self.reliable_until {
            return false;
        }

        let view = self.view(world, agent);
        let is_cut_off_from_board = self.contacts.of(agent).is_none();
        if is_cut_off_from_board || (world.team.suspects.contains(agent) && self.is_inaudible(world, agent)) {
            return true;
        }

        // The agent may own a ready task whose assignment has not reached it yet.
        view.mine_ready().first().is_some_and(|task| self.boards.handoffs.awaits_assignment(view.board, agent, task))
    }

    /// Returns true if all replicas agree.
    pub(crate) fn is_converged(&self) -> bool {
        self.replicas.as_ref().is_none_or(Replicas::is_converged) && self.boards.split.may_finish()
    }

    /// Returns true once the protocol has broken one of its own invariants, which ends the run.
    pub(crate) fn is_violated(&self) -> bool {
        self.is_active && self.handlers.as_ref().is_some_and(Handlers::is_violated)
    }

    /// Lets a free agent read the protocol's messages. If that takes a call, returns how many messages the call writes.
    pub(crate) fn begin_discussion(&mut self, cx: &mut Context<'_>, agent: AgentId) -> Option<u32> {
        self.handlers.as_mut()?.read_inbox(cx, agent, self.boards.of(cx.world, agent))
    }

    /// Asks the protocol what a free agent does next.
    #[inline(always)]
    pub(crate) fn decide(&mut self, cx: &mut Context<'_>, agent: AgentId) -> Action {
        if self.is_active { self.decide_over_network(cx, agent) } else { self.ask_protocol(cx, agent) }
    }

    /// Returns the action that the protocol chooses for an agent.
    #[inline(always)]
    fn ask_protocol(&mut self, cx: &Context<'_>, agent: AgentId) -> Action {
        let mut draws = cx.world.agents[agent].choice;
        let action = cx.architecture.decide(&self.view(cx.world, agent), &mut draws);
        if cx.world.dictated.is_some() {
            // The stream has moved on if the protocol has drawn from it.
            self.has_drawn |= draws.tag() != cx.world.agents[agent].choice.tag();
        }
        action
    }

    /// Decides for an agent that may be cut off from the board, lack an assignment, or see an outdated copy.
    #[cold]
    fn decide_over_network(&mut self, cx: &mut Context<'_>, agent: AgentId) -> Action {
        self.boards.publish(cx, None);
        if self.contacts.of(agent).is_none() {
            return Action::Wait(WaitFor::Message);
        }
        self.boards.split.refresh(&cx.world.team, agent);

        // A new lead reads the board first. In rounds a lead does that anyway.
        let is_lead_without_rounds = cx.world.team.lead == Some(agent) && !cx.model.has_rounds();
        if is_lead_without_rounds
            && let Some(detector) = &mut self.detector
            && detector.has_handover
        {
            detector.has_handover = false;
            return Action::Monitor;
        }

        self.choose_action(cx, agent, is_lead_without_rounds)
    }

    /// Asks the protocol for an action, and asks again whenever the true board would refuse the task that the agent has
    /// chosen from its copy.
    #[inline]
    fn choose_action(&mut self, cx: &mut Context<'_>, agent: AgentId, is_lead_without_rounds: bool) -> Action {
        let mut last_refused = None;
        loop {
            let action =
                action_of_last_survivor(&self.view(cx.world, agent)).unwrap_or_else(|| self.ask_protocol(cx, agent));
            if matches!(action, Action::Work(_) | Action::Take(_)) && self.is_fenced(cx, agent) {
                return Action::Wait(WaitFor::Change);
            }

            let Action::Work(task) = action else { return action };
            if self.boards.handoffs.awaits_assignment(self.view(cx.world, agent).board, agent, task) {
                return self.wait_for_assignment(cx.world, is_lead_without_rounds);
            }

            let Some(copies) = &mut self.boards.copies else { return action };
            // An agent that insists on a refused task may try it. Otherwise this loop would never end.
            let insists = last_refused == Some(task);
            if insists || !would_refuse_claim(cx, agent, task) {
                return action;
            }

            // The refusal teaches the agent the true state of the task.
            copies.learn_about(cx, agent, task);
            last_refused = Some(task);
        }
    }

    /// Returns the action of an agent that has chosen a task whose assignment has not reached it yet. The assignment
    /// wakes the agent when it arrives.
    #[inline]
    fn wait_for_assignment(&self, world: &World, is_lead_without_rounds: bool) -> Action {
        let is_woken_as_owner = world.wait_sets.wakes_only_owners && !is_lead_without_rounds && self.handlers.is_none();
        Action::Wait(if is_woken_as_owner { WaitFor::Ready } else { WaitFor::Change })
    }

    pub(crate) fn on_start(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        let agent = cx.world.attempts[id].agent;
        self.errands.on_start(id);
        if let Some(handlers) = &mut self.handlers {
            handlers.reset_idle_events();
        }
        if let Some(task) = cx.world.attempts[id].work() {
            self.notify(agent, ProtocolEvent::Started(task));
        }

        if let Some(replicas) = &mut self.replicas {
            replicas.read(cx, id);
        }
        self.boards.publish(cx, Some(agent));
        self.boards.split.on_start(cx, id);
    }

    /// Tells which accepted tasks an attempt has read from its replica, or returns `None` if there are no replicas.
    ///
    /// The result is a count `n` and a predicate. The attempt has read the first `n` tasks in the order of acceptance,
    /// and each later task for which the predicate holds.
    #[inline]
    pub(crate) fn seen_by(&self, id: AttemptId) -> Option<(usize, impl Fn(TaskId) -> bool)> {
        self.replicas.as_ref().map(|replicas| replicas.seen_by(id))
    }

    pub(crate) fn on_write(&mut self, cx: &mut Context<'_>, agent: AgentId, task: TaskId, is_partial: bool) {
        if let Some(replicas) = &mut self.replicas {
            replicas.write(cx, agent, task, is_partial);
        }
    }

    /// Holds an attempt until its request has crossed the network.
    pub(crate) fn before_call(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Gate {
        self.run_errand(cx, id, Leg::Request)
    }

    /// Holds an attempt until its result has crossed the network.
    pub(crate) fn before_commit(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Gate {
        let is_fenced = self.is_fenced(cx, cx.world.attempts[id].agent);
        if let Gate::Break(hold) = self.run_errand(cx, id, Leg::Result) {
            // A fenced agent gives up instead of waiting for its result to arrive.
            return Gate::Break(if is_fenced { Hold::Finish(Outcome::Cancelled) } else { hold });
        }
        self.boards.split.before_commit(cx, id);
        Gate::Continue(())
    }

    /// Commits an attempt that assigns tasks or answers messages.
    pub(crate) fn commit(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        let agent = cx.world.attempts[id].agent;
        let kind = cx.world.attempts[id].kind;
        if kind == StepKind::Assign {
            self.assign(cx, id);
        } else if kind == StepKind::Discuss
            && let Some(handlers) = &mut self.handlers
        {
            handlers.commit_discussion(agent);
            self.carry_out(cx, agent);
        }
    }

    /// Sends the reports that follow from the verdict on a task, and tells the protocol of the verdict.
    pub(crate) fn on_verdict(&mut self, cx: &mut Context<'_>, agent: AgentId, task: TaskId, verdict: AttemptVerdict) {
        if verdict == AttemptVerdict::Rejected {
            self.report_rejection(cx, agent, task);
        }

        // An agent cannot know that another side of a partition has completed the task first, so the agent goes on as
        // after a success.
        let is_done_on_side = verdict == AttemptVerdict::Lost && self.boards.split.on_lost(cx, agent, task);
        if is_done_on_side {
            self.report(cx, agent, task);
        } else if verdict == AttemptVerdict::Lost {
            // Without a report, agents that only read messages would never learn that the task is free again.
            let is_free = cx.world.team.board.status(task) == Status::Pending;
            if is_free && cx.model.rules().knowledge == Knowledge::MessagesOnly {
                self.report(cx, agent, task);
            }
        }

        let is_accepted = verdict == AttemptVerdict::Accepted || is_done_on_side;
        self.notify(agent, ProtocolEvent::Committed { task, is_accepted });
        if is_accepted {
            self.tell_dependents(cx, agent, task);
        }
    }

    pub(crate) fn on_finish(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        let agent = cx.world.attempts[id].agent;
        if let Some(handlers) = &mut self.handlers {
            handlers.reset_idle_events();
            if cx.world.attempts[id].kind == StepKind::Discuss {
                handlers.undo_uncommitted_discussion(cx, agent);
            }
        }

        self.boards.publish(cx, Some(agent));
        self.boards.split.on_finish(cx, id);
        for index in 0..cx.world.attempts[id].tasks.len() {
            self.inform(cx, agent, cx.world.attempts[id].tasks[index].task);
        }
    }

    pub(crate) fn on_crash(&mut self, cx: &mut Context<'_>, agent: AgentId) {
        if let Some(detector) = &mut self.detector {
            detector.on_crash(cx, agent);
        }
    }

    pub(crate) fn on_recover(&mut self, cx: &mut Context<'_>, agent: AgentId) {
        if let Some(detector) = &mut self.detector {
            detector.on_recover(cx, agent);
        }
        if let Some(handlers) = &mut self.handlers {
            handlers.on_recover(agent);
        }
        if self.is_active {
            cx.world.progress.note_timer(cx.world.team.now);
        }
    }

    /// Tells an agent the truth about a task and its dependencies.
    pub(crate) fn inform(&mut self, cx: &mut Context<'_>, agent: AgentId, task: TaskId) {
        self.boards.publish(cx, None);
        if let Some(copies) = &mut self.boards.copies {
            copies.learn_about(cx, agent, task);
        }
    }

    /// Passes on the latest changes of the board and attributes them to an agent, or to the harness if `by` is `None`.
    pub(crate) fn publish(&mut self, cx: &mut Context<'_>, by: Option<AgentId>) {
        self.boards.publish(cx, by);
    }

    pub(crate) fn on_dependency_found(&mut self, task: TaskId, on: TaskId) {
        if let Some(copies) = &mut self.boards.copies {
            copies.find_dependency(task, on);
        }
    }

    #[inline]
    fn notify(&mut self, member: AgentId, event: ProtocolEvent) {
        if let Some(handlers) = &mut self.handlers {
            handlers.notify(member, event);
        }
    }

    /// Makes every message an event for the explorer to order.
    pub(crate) fn leave_to_explorer(&mut self) {
        self.transport.leave_to_explorer();
        self.is_explored = true;
        self.inactive_until = Time::ZERO;
        self.reliable_until = Time::ZERO;
    }

    /// Returns true if the network keeps an agent's heartbeats from the detector.
    pub(crate) fn is_inaudible(&self, world: &World, agent: AgentId) -> bool {
        // An explored run has no meaningful clock, so the start of the network's current state stands in for the time.
        let at = if world.dictated.is_some() { self.transport.epoch } else { world.team.now };
        self.detector.as_ref().and_then(|detector| detector.cut_off(&self.transport.routes, agent, at)).is_some()
    }

    /// Hashes the state that decides the future of an explored run, except for the letters in flight.
    pub(crate) fn fingerprint(&self, world: &World, key: &mut impl Hasher) {
        self.errands.fingerprint(world, key);
        if let Some(handlers) = &self.handlers {
            handlers.fingerprint(key);
        }
        self.boards.handoffs.fingerprint(key);
        if let Some(detector) = &self.detector {
            detector.has_handover.hash(key);
        }
    }
}

/// Returns true if tasks are claimed when an agent decides, and the true board would refuse this claim.
#[inline]
fn would_refuse_claim(cx: &Context<'_>, agent: AgentId, task: TaskId) -> bool {
    let board = &cx.world.team.board;
    let status = board.status(task);
    let would_be_granted = status.is_open_to(agent) && (status != Status::Pending || board.is_startable(task));
    cx.model.claims_at_decision() && !would_be_granted
}

/// If the viewer is a lead whose workers are all suspected, returns its action: it does the tasks itself.
#[inline]
fn action_of_last_survivor(view: &View<'_>) -> Option<Action> {
    let is_alone = view.am_lead() && !view.is_suspected(view.me()) && view.workers().next().is_none();
    if !is_alone {
        return None;
    }
    Some(view.ready().first().map_or(Action::Wait(WaitFor::Change), Action::Work))
}
