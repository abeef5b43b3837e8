//! Sends the team's messages over the transport, and hands them to their recipients on arrival.
//!
//! A letter is a message in transit. Its cargo is the data that travels with it, such as states of tasks or updates for
//! a replica. A notice is a letter that takes effect without a call. An errand is a request or a reply that an attempt
//! has to wait for.

use std::ops::ControlFlow::{Break, Continue};

use crate::record::{Incident, IncidentKind, Message, MessageStage, StepKind, TaskEventKind, Transmission};
use crate::simulation::api::{AttemptId, Context, Gate, Hold, KernelEffect};
use crate::simulation::mechanisms::coordination::Coordination;
use crate::simulation::mechanisms::coordination::detector::revoke;
use crate::simulation::mechanisms::coordination::errands::Leg;
use crate::simulation::mechanisms::coordination::letter::{Cargo, Letter, LetterKind};
use crate::simulation::mechanisms::coordination::replicas::Replicas;
use crate::team::outbox::DISCARDED;
use crate::team::retry::awaited_agent;
use crate::team::{AgentId, ClaimOutcome, Knowledge, ProtocolCommand, ProtocolMessage, Reports, Status, Topic};
use crate::workload::TaskId;

impl Coordination {
    /// Sends a message to one member or to all other agents, with what its sender knows of `tasks`.
    fn send(&mut self, cx: &mut Context<'_>, to: Option<AgentId>, message: ProtocolMessage, tasks: &[TaskId]) {
        let cargo = match &self.boards.copies {
            Some(copies) if message.topic == Topic::Board => copies.board_news(message.from, to),
            Some(copies) if !tasks.is_empty() => copies.excerpt(cx, message.from, tasks),
            _ => Cargo::None,
        };
        self.transport.post(cx, to, message, cargo);
        self.deliver(cx);
    }

    /// Hands the letters that have arrived to their recipients.
    pub(super) fn deliver(&mut self, cx: &mut Context<'_>) {
        while let Some(Letter { kind, to, message, cargo, .. }) = self.transport.receive(cx) {
            self.unload(cx, message.from, to, cargo);
            self.boards.handoffs.receive(cx, to, &message);

            // Notices, updates and copies of the board take effect without a call.
            if matches!(kind, LetterKind::Notice | LetterKind::Update) || message.topic == Topic::Board {
                continue;
            }
            if kind == LetterKind::Mail && to != cx.model.harness() {
                put_in_inbox(cx, to);
            }
            if let Some(handlers) = &mut self.handlers {
                handlers.receive(cx, to, message);
            }
        }
    }

    /// Applies the cargo of a letter that has arrived.
    #[inline]
    fn unload(&mut self, cx: &mut Context<'_>, from: AgentId, to: AgentId, cargo: Cargo) {
        match cargo {
            Cargo::None => {}
            Cargo::Updates { serials, wants_reply } => {
                if let Some(replicas) = &mut self.replicas {
                    replicas.merge(cx, to, &serials);
                }
                if wants_reply {
                    let reply_wants_reply = false;
                    self.send_updates(cx, to, from, reply_wants_reply);
                }
            }
            Cargo::Cells(cells) => {
                if let Some(copies) = &mut self.boards.copies {
                    for &cell in cells.iter() {
                        copies.learn(cx, to, cell);
                    }
                }
            }
            Cargo::Errand(attempt, entity, leg) => self.errands.arrive(cx, attempt, entity, leg),
        }
    }

    /// Sends a message about tasks that the sender has just changed on the board.
    #[inline(always)]
    fn announce(&mut self, cx: &mut Context<'_>, from: AgentId, to: Option<AgentId>, topic: Topic, tasks: &[TaskId]) {
        let message = ProtocolMessage { from, ..ProtocolMessage::new(topic).about(tasks[0]) };
        if !self.is_active {
            return deliver_at_once(cx, to, message);
        }

        std::hint::cold_path();
        self.boards.publish(cx, Some(from));
        if let Some(copies) = &mut self.boards.copies {
            for &task in tasks {
                copies.learn_truth(cx, from, task);
            }
        }

        if let Some(to) = to {
            self.await_handoff(cx, to, &message, tasks);
        }
        self.send(cx, to, message, tasks);
    }

    /// Makes the recipient of an assignment or a report wait for the message, if the recipient could otherwise read the
    /// news on the board. Reports are awaited only if everybody shares the true board.
    fn await_handoff(&mut self, cx: &mut Context<'_>, to: AgentId, message: &ProtocolMessage, tasks: &[TaskId]) {
        // A message that is certain to arrive at once needs no waiting.
        if cx.now() < self.reliable_until {
            return;
        }

        match (message.topic, cx.model.rules().knowledge) {
            (Topic::Assignment, Knowledge::Shared | Knowledge::Stale { .. } | Knowledge::Round) => {
                self.boards.handoffs.expect_assignment(message.from, to, tasks);
            }
            (Topic::Report, Knowledge::Shared) => {
                self.boards.handoffs.expect_report(&mut cx.world.team.board, message.from, tasks[0]);
            }
            _ => {}
        }
    }

    /// Sends an assignment or a report that no agent writes or reads.
    fn send_notice(&mut self, cx: &mut Context<'_>, from: AgentId, to: AgentId, topic: Topic, task: TaskId) {
        let message = ProtocolMessage { from, ..ProtocolMessage::new(topic).about(task) };
        self.boards.publish(cx, Some(from));
        self.await_handoff(cx, to, &message, &[task]);
        let cargo = match &self.boards.copies {
            // The excerpt is taken from the harness, which knows the true board.
            Some(copies) => copies.excerpt(cx, cx.model.harness(), &[task]),
            None => Cargo::None,
        };
        self.transport.notify(cx, Letter::new(LetterKind::Notice, to, message, cargo, cx.now()));
        self.deliver(cx);
    }

    /// Commits a lead's assignments. Tasks that are still unowned change hands, and each new owner gets one message.
    pub(super) fn assign(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        let lead = cx.world.attempts[id].agent;

        // A single assignment needs no grouping by owner.
        if let [(task, to)] = cx.world.attempts[id].assignments[..] {
            if self.try_assign(cx, lead, task, to) {
                self.announce(cx, lead, Some(to), Topic::Assignment, &[task]);
            }
            return;
        }

        // The lists are moved out while `self` and `cx` are borrowed, and put back to keep their memory.
        let assignments = std::mem::take(&mut cx.world.attempts[id].assignments);
        let mut granted = std::mem::take(&mut self.granted);
        for &(task, to) in &assignments {
            if self.try_assign(cx, lead, task, to) {
                granted[to.index()].push(task);
            }
        }

        // Send each owner's message at the first task that the owner was granted.
        for &(task, to) in &assignments {
            let tasks = &mut granted[to.index()];
            if tasks.first() == Some(&task) {
                self.announce(cx, lead, Some(to), Topic::Assignment, tasks);
                tasks.clear();
            }
        }

        self.granted = granted;
        cx.world.attempts[id].assignments = assignments;
    }

    /// Reports the outcome of a task to whoever the protocol names.
    pub(crate) fn report(&mut self, cx: &mut Context<'_>, agent: AgentId, task: TaskId) {
        // A recipient of `None` means all other agents.
        let to = match (cx.model.spec().reports, self.view(cx.world, agent).team.lead) {
            (Reports::Lead, Some(lead)) if lead != agent => Some(lead),
            (Reports::Team, _) if cx.model.agents() > 1 => None,
            _ => return,
        };
        self.announce(cx, agent, to, Topic::Report, &[task]);
    }

    /// Tells the owners of dependent tasks that a task is done, if otherwise only the lead would hear of it. Such
    /// owners got their tasks before the dependency was found or reopened.
    pub(super) fn tell_dependents(&mut self, cx: &mut Context<'_>, agent: AgentId, task: TaskId) {
        let only_lead_hears =
            cx.model.rules().knowledge == Knowledge::MessagesOnly && cx.model.spec().reports == Reports::Lead;
        if !only_lead_hears {
            return;
        }

        for &dependent in &cx.graph()[task].dependents {
            if let Status::Assigned(owner) = cx.world.team.board.status(dependent)
                && owner != agent
                && !self.view(cx.world, owner).board.is_startable(dependent)
            {
                self.send_notice(cx, agent, owner, Topic::Report, task);
            }
        }
    }

    /// Tells those who wait for reports that a task is free again.
    pub(super) fn report_rejection(&mut self, cx: &mut Context<'_>, agent: AgentId, task: TaskId) {
        if self.boards.copies.is_some() {
            // The agents' copies of the board learn of the rejection from an ordinary report.
            self.report(cx, agent, task);
            return;
        }

        // With a shared board only a lead waits for reports, and only once messages can be late.
        let Some(lead) = self.view(cx.world, agent).team.lead else { return };
        let reports_to_lead = cx.model.spec().reports == Reports::Lead && lead != agent;
        if reports_to_lead && cx.now() >= self.reliable_until {
            self.send_notice(cx, agent, lead, Topic::Report, task);
        }
    }

    /// Holds an attempt until one of its messages has crossed the network.
    pub(super) fn run_errand(&mut self, cx: &mut Context<'_>, id: AttemptId, leg: Leg) -> Gate {
        let attempt = &cx.world.attempts[id];
        // A call that waits for its turn at the provider passes here again, but its request was sent when it started.
        let sent = if leg == Leg::Request { attempt.start } else { cx.now() };
        if sent < self.reliable_until {
            return Continue(());
        }

        // The peer of a review or a vote is its client, the author of the work. Other attempts talk to the board, if
        // they change it. The peer is `None` while the board is out of reach.
        let peer = match attempt.client {
            Some(author) if self.is_fenced(cx, author) => return Continue(()),
            Some(author) => Some(author),
            None if matches!(attempt.kind, StepKind::Work | StepKind::Assign) => self.contacts.of(attempt.agent),
            None => return Continue(()),
        };
        if peer == Some(attempt.agent) {
            return Continue(());
        }

        if let Some(peer) = peer
            && self.errands.begin(id, leg, peer)
        {
            self.send_leg(cx, id, leg, peer);
        }
        if self.errands.await_leg(cx, id, leg) { Continue(()) } else { Break(Hold::Blocked) }
    }

    /// Sends the request of an attempt from `peer` to the attempt's agent, or its result in the other direction.
    #[inline]
    fn send_leg(&mut self, cx: &mut Context<'_>, id: AttemptId, leg: Leg, peer: AgentId) {
        let attempt = &cx.world.attempts[id];
        let (from, to) = match leg {
            Leg::Request => (peer, attempt.agent),
            Leg::Result => (attempt.agent, peer),
        };
        let is_review_or_vote = attempt.client.is_some();
        let topic = match leg {
            Leg::Request if is_review_or_vote => Topic::Question,
            Leg::Result if is_review_or_vote => Topic::Answer,
            Leg::Request | Leg::Result => Topic::Board,
        };
        // A review or a vote names a task even if the attempt does no work of its own.
        let task = if is_review_or_vote { Some(attempt.work().unwrap_or(attempt.task)) } else { attempt.work() };

        let message = ProtocolMessage { from, task, ..ProtocolMessage::new(topic) };
        let cargo = Cargo::Errand(id, attempt.entity, leg);
        self.transport.notify(cx, Letter::new(LetterKind::Notice, to, message, cargo, cx.now()));
        self.deliver(cx);
    }

    /// Runs one round of gossip, in which every agent sends its copy of the board to a neighbour.
    pub(super) fn gossip(&mut self, cx: &mut Context<'_>) {
        let Some(copies) = &self.boards.copies else { return };
        for (to, message, cargo) in copies.gossip(cx, &self.transport.routes) {
            self.transport.post(cx, Some(to), message, cargo);
        }
        self.deliver(cx);
        if let Some(copies) = &mut self.boards.copies {
            copies.end_gossip(cx);
        }
    }

    /// Lets every agent exchange updates with the replica of a partner.
    pub(super) fn exchange_replicas(&mut self, cx: &mut Context<'_>) {
        let wants_reply = true;
        for agent in cx.agents() {
            self.send_updates(cx, agent, Replicas::partner(cx, agent), wants_reply);
            self.deliver(cx);
        }
        if let Some(replicas) = &mut self.replicas {
            replicas.end_exchange(cx);
        }
    }

    /// Sends one half of an exchange between two replicas, unless the exchange would transfer no updates.
    fn send_updates(&mut self, cx: &mut Context<'_>, from: AgentId, to: AgentId, wants_reply: bool) {
        let Some(replicas) = &self.replicas else { return };
        let serials = replicas.news(from, to);
        let transfers_updates = !serials.is_empty() || (wants_reply && !replicas.news(to, from).is_empty());
        if transfers_updates {
            let message = ProtocolMessage { from, ..ProtocolMessage::new(Topic::Board) };
            let cargo = Cargo::Updates { serials, wants_reply };
            self.transport.notify(cx, Letter::new(LetterKind::Update, to, message, cargo, cx.now()));
        }
    }

    /// Lets the members of the protocol handle events until none is left. Returns true if there were any.
    #[cold]
    pub(super) fn handle_events(&mut self, cx: &mut Context<'_>) -> bool {
        self.boards.publish(cx, None);
        if !self.is_board_placed {
            self.place_board(cx);
        }

        let mut has_handled = false;
        while let Some(handlers) = &mut self.handlers
            && let Some((member, event)) = handlers.next_event(cx)
        {
            handlers.handle(cx, member, self.boards.of(cx.world, member), &event);
            self.carry_out(cx, member);
            cx.world.wait_sets.ask_again(member);
            has_handled = true;
        }
        has_handled
    }

    /// Carries out the commands of a member's handlers, in order.
    pub(super) fn carry_out(&mut self, cx: &mut Context<'_>, from: AgentId) {
        let mut commands = std::mem::take(&mut self.commands);
        if let Some(handlers) = &mut self.handlers {
            handlers.take_commands(&mut commands);
        }

        let now = cx.now();
        let incident_of_sender = |kind, number| Incident { number, ..Incident::new(kind, from, now) };
        for command in commands.drain(..) {
            match command {
                ProtocolCommand::Send(to, message) => {
                    self.send(cx, to, ProtocolMessage { from, ..message }, message.task.as_slice());
                }
                ProtocolCommand::Remind { after, message, renews } => {
                    let is_futile = awaited_agent(&message).is_some_and(|peer| self.is_out_of_reach(cx, from, peer));
                    if !is_futile {
                        self.transport.remind(cx, after, ProtocolMessage { from, ..message }, renews);
                    }
                }
                // A member that cannot reach the board cannot change it.
                ProtocolCommand::Assign(..) | ProtocolCommand::Revoke(..) | ProtocolCommand::Close(..)
                    if self.contacts.of(from).is_none() => {}
                ProtocolCommand::Assign(task, to) => self.hand_over(cx, from, task, to),
                ProtocolCommand::Revoke(task, version) => {
                    if cx.world.team.board.version(task) == version {
                        revoke(cx, task);
                    }
                }
                ProtocolCommand::Abort(agent) => {
                    if let Some(id) = cx.world.agents.get(agent.index()).and_then(|state| state.running) {
                        cx.defer(KernelEffect::Cancel(id));
                    }
                }
                ProtocolCommand::Close(task, is_right) => close_task(cx, from, task, is_right),
                ProtocolCommand::Decide(DISCARDED) => {
                    cx.observer.incident(&Incident::new(IncidentKind::ChangeDiscarded, from, now));
                }
                ProtocolCommand::Decide(value) => {
                    cx.observer.incident(&incident_of_sender(IncidentKind::Decided, value as u32));
                }
                ProtocolCommand::Lead(term) => cx.observer.incident(&incident_of_sender(IncidentKind::Elected, term)),
            }
        }
        self.commands = commands;
    }

    /// Returns true if `from` can never reach `peer` again, because `peer` has crashed or is cut off for good.
    fn is_out_of_reach(&self, cx: &Context<'_>, from: AgentId, peer: AgentId) -> bool {
        let state = cx.world.agents.get(peer.index());
        let is_gone = state.is_some_and(|state| state.is_crashed && state.recovery.is_none());
        is_gone || self.transport.separates_for_good(from, peer, cx.now())
    }

    /// Assigns a task to the agent `to`. Returns false if somebody has the task or if `to` is the lead. For a protocol
    /// without handlers, also returns false if `to` is suspected or is on another side of a split board.
    #[inline(always)]
    fn try_assign(&mut self, cx: &mut Context<'_>, by: AgentId, task: TaskId, to: AgentId) -> bool {
        if cx.world.team.lead == Some(to) {
            return false;
        }
        // A protocol with handlers may assign a task to an agent that seems to be gone. Other protocols may not.
        let avoids_gone_agents = self.is_active && cx.model.spec().handlers.is_none();
        if avoids_gone_agents && (cx.world.divides(by, to) || cx.world.team.suspects.contains(to)) {
            return false;
        }

        // If the board is split, the sender's own side decides. It may assign a task that another side has taken.
        let is_given = if let Some(replica) = self.boards.split.replica(by) {
            let is_given_on_side = replica.is_visible(task) && replica.assign(task, to);
            let is_given_on_board = is_given_on_side && cx.world.team.board.assign(task, to);
            self.note_assignment(cx, by, task, to, is_given_on_board);
            is_given_on_side
        } else {
            let is_given_on_board = cx.world.team.board.assign(task, to);
            self.note_assignment(cx, by, task, to, is_given_on_board);
            is_given_on_board
        };
        if is_given {
            cx.world.wait_sets.signal_task(Some(to));
        }
        is_given
    }

    /// Records an assignment that the true board has granted, or corrects the sender's view if it has not.
    #[inline(always)]
    fn note_assignment(&mut self, cx: &mut Context<'_>, by: AgentId, task: TaskId, to: AgentId, is_granted: bool) {
        if is_granted {
            cx.emit(task, to, TaskEventKind::Assigned);
        } else {
            // Show the sender the true state of the task. Otherwise a lead with an old copy would retry for ever.
            self.boards.publish(cx, Some(by));
            self.inform(cx, by, task);
        }
    }

    /// Gives a task to an agent on behalf of a protocol.
    fn hand_over(&mut self, cx: &mut Context<'_>, from: AgentId, task: TaskId, to: AgentId) {
        let is_valid = to.index() < cx.model.agents() && cx.world.team.board.is_visible(task);
        if is_valid && self.try_assign(cx, from, task, to) {
            cx.world.wait_sets.change_signalled = true;
            self.send_notice(cx, from, to, Topic::Assignment, task);
        }
    }
}

#[inline(always)]
fn put_in_inbox(cx: &mut Context<'_>, agent: AgentId) {
    cx.world.team.mail.send(agent);
    cx.world.wait_sets.signal_message(agent);
}

/// Delivers a message without the transport. This is the fast path while every message arrives at once.
#[inline(always)]
fn deliver_at_once(cx: &mut Context<'_>, to: Option<AgentId>, message: ProtocolMessage) {
    let from = message.from;
    let at = cx.now();
    let agents = cx.agents();
    let deliveries = if to.is_some() { 1 } else { cx.model.agents() as u32 - 1 };
    cx.observer.message(&Message { from, to, deliveries, at });
    match to {
        Some(to) => deliver_at_once_to(cx, to, message),
        None => {
            for to in agents.filter(|&to| to != from) {
                deliver_at_once_to(cx, to, message);
            }
        }
    }
}

/// Logs a message as sent and delivered at once, and counts it in the recipient's inbox.
#[inline(always)]
fn deliver_at_once_to(cx: &mut Context<'_>, to: AgentId, message: ProtocolMessage) {
    let at = cx.now();
    cx.observer.transmission(&Transmission { stage: MessageStage::Sent, message, to, sent: at, at });
    cx.observer.transmission(&Transmission { stage: MessageStage::Delivered, message, to, sent: at, at });
    put_in_inbox(cx, to);
}

/// Marks a task as done without an attempt.
fn close_task(cx: &mut Context<'_>, by: AgentId, task: TaskId, is_right: bool) {
    let board = &mut cx.world.team.board;
    board.revoke(task);
    let checks_dependencies = false;
    if board.claim(task, by, board.version(task), checks_dependencies) == ClaimOutcome::Granted {
        cx.world.wait_sets.ready_signalled |= board.complete(task, by);
        cx.world.wait_sets.change_signalled = true;
        cx.world.tasks[task].is_right = is_right;
        cx.world.tasks[task].missing = 0;
        cx.emit(task, by, TaskEventKind::Completed { right: is_right });
        cx.defer(KernelEffect::Closed(task, by));
    }
}
