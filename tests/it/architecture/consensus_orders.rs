//! Agreement protocols under every order of messages of a tiny instance, and under thousands of random orders. Their handlers
//! are called directly, without the simulator.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::hash::{DefaultHasher, Hash, Hasher};

use brooks::internal::architecture::agreement::election::{self, Quorum};
use brooks::internal::architecture::agreement::participant::decision;
use brooks::internal::architecture::agreement::{Participant, paxos, two_phase_commit};
use brooks::internal::engine::{Keys, Purpose, Stream, Time};
use brooks::internal::team::{AgentId, LocalState, Outbox, ProtocolCommand, ProtocolEvent, ProtocolMessage};

use crate::support::worlds;

type Handler = fn(Participant, &mut LocalState, &ProtocolEvent, &mut Outbox);
type Letter = (AgentId, ProtocolMessage);

const PAXOS: Handler = |member, local, event, out| paxos::on(member, member.me.get() + 1, local, event, out);
const COMMIT: Handler = |member, local, event, out| two_phase_commit::on(member, (7, true), local, event, out);
const ELECTION: Handler = |member, local, event, out| election::on(member, Quorum::Majority, local, event, out);
const SELF_APPOINTED: Handler = |member, local, event, out| election::on(member, Quorum::None, local, event, out);

fn participant(me: AgentId, members: usize) -> Participant {
    Participant { me, members: members as u32, time_out: Time::from_secs(1.0) }
}

/// Lets a member handle an event, and returns its commands.
fn handle(on: Handler, me: AgentId, locals: &mut [LocalState], event: &ProtocolEvent) -> Vec<ProtocolCommand> {
    let mut out = Outbox::default();
    on(participant(me, locals.len()), &mut locals[me.index()], event, &mut out);
    out.commands().to_vec()
}

/// Letters of a message from a member, to one member or to all others.
fn letters(
    from: AgentId,
    to: Option<AgentId>,
    message: ProtocolMessage,
    members: usize,
) -> impl Iterator<Item = Letter> {
    let is_recipient = move |&other: &AgentId| to.map_or(other != from, |to| other == to);
    AgentId::all(members).filter(is_recipient).map(move |to| (to, ProtocolMessage { from, ..message }))
}

/// State of an instance. A message that was sent may arrive at any time, again, or never: this contains loss, delay,
/// repetition, reordering, and members that crash, as a member that has crashed is one that nothing reaches any more.
#[derive(Clone, Hash)]
struct Instance {
    locals: Vec<LocalState>,
    sent: BTreeSet<Letter>,
    reminders: BTreeSet<Letter>,
    /// Time-outs that may still fire.
    time_outs: u32,
    /// Leads so far, with their terms.
    leads: BTreeSet<(u32, AgentId)>,
}

impl Instance {
    fn new(on: Handler, members: usize, time_outs: u32) -> Instance {
        let mut instance = Instance {
            locals: vec![LocalState::default(); members],
            sent: BTreeSet::new(),
            reminders: BTreeSet::new(),
            time_outs,
            leads: BTreeSet::new(),
        };
        AgentId::all(members).for_each(|me| instance.step(on, me, &ProtocolEvent::Begin));
        instance
    }

    fn step(&mut self, on: Handler, me: AgentId, event: &ProtocolEvent) {
        let commands = handle(on, me, &mut self.locals, event);
        self.carry_out(me, &commands);
    }

    fn carry_out(&mut self, me: AgentId, commands: &[ProtocolCommand]) {
        for &command in commands {
            match command {
                ProtocolCommand::Send(to, message) => self.sent.extend(letters(me, to, message, self.locals.len())),
                ProtocolCommand::Remind { message, .. } => {
                    self.reminders.insert((me, ProtocolMessage { from: me, ..message }));
                }
                ProtocolCommand::Lead(term) => {
                    self.leads.insert((term, me));
                }
                _ => {}
            }
        }
    }

    /// States after one event, without those in which it changes nothing. Each of the first `proposers` members may time out.
    fn successors(&self, on: Handler, proposers: usize) -> Vec<Instance> {
        let may_fire = |letter: &&Letter| self.time_outs > 0 && letter.0.index() < proposers;
        let reminders = self.reminders.iter().filter(may_fire).map(|letter| (letter, 1));
        let mut next = Vec::new();
        for ((to, message), time_outs) in self.sent.iter().map(|letter| (letter, 0)).chain(reminders) {
            let mut local = self.locals[to.index()];
            let mut out = Outbox::default();
            on(participant(*to, self.locals.len()), &mut local, &ProtocolEvent::Received(*message), &mut out);
            if time_outs == 0 && local == self.locals[to.index()] && out.commands().is_empty() {
                continue;
            }
            let mut after = self.clone();
            after.locals[to.index()] = local;
            after.time_outs -= time_outs;
            if time_outs > 0 {
                after.reminders.remove(&(*to, *message));
            }
            after.carry_out(*to, out.commands());
            next.push(after);
        }
        next
    }

    fn decisions(&self) -> BTreeSet<u64> {
        self.locals.iter().filter_map(decision).collect()
    }

    /// The other members, without the crashed one, exchange all messages; then one of them times out, and so on. Returns their
    /// decisions.
    fn settle(mut self, on: Handler, crashed: AgentId) -> BTreeSet<Option<u64>> {
        let living: Vec<AgentId> = AgentId::all(self.locals.len()).filter(|&member| member != crashed).collect();
        for round in 0..4 {
            let mut delivered: BTreeSet<Letter> = BTreeSet::new();
            let is_open = |letter: &&Letter, delivered: &BTreeSet<Letter>| {
                living.contains(&letter.0) && !delivered.contains(*letter)
            };
            while let Some(letter) = self.sent.iter().find(|letter| is_open(letter, &delivered)).copied() {
                self.step(on, letter.0, &ProtocolEvent::Received(letter.1));
                delivered.insert(letter);
            }
            let proposer = living[round % living.len()];
            if let Some((_, reminder)) = self.reminders.iter().rfind(|(me, _)| *me == proposer).copied() {
                self.step(on, proposer, &ProtocolEvent::Received(reminder));
            }
        }
        living.into_iter().map(|member| decision(&self.locals[member.index()])).collect()
    }
}

/// Size of an exploration: all members of three may time out so many times together, or only the first of them.
#[derive(Clone, Copy)]
struct Bounds {
    proposers: usize,
    time_outs: u32,
}

/// Explores all states of three members breadth first, and shows each to `visit`, which returns false to end. Returns the
/// number of states and the depth of the last.
fn explore(on: Handler, bounds: Bounds, mut visit: impl FnMut(&Instance) -> bool) -> (usize, u32) {
    let digest = |state: &Instance| {
        let mut hasher = DefaultHasher::new();
        state.hash(&mut hasher);
        hasher.finish()
    };
    let first = Instance::new(on, 3, bounds.time_outs);
    let mut known = BTreeSet::from([digest(&first)]);
    let mut queue = VecDeque::from([(first, 0)]);
    let mut deepest = 0;
    while let Some((state, depth)) = queue.pop_front() {
        deepest = depth;
        if !visit(&state) {
            break;
        }
        for next in state.successors(on, bounds.proposers) {
            if known.insert(digest(&next)) {
                queue.push_back((next, depth + 1));
            }
        }
    }
    (known.len(), deepest)
}

fn has_two_leads(state: &Instance) -> bool {
    state.leads.iter().zip(state.leads.iter().skip(1)).any(|(one, other)| one.0 == other.0)
}

/// The slow tests let every member propose.
#[test]
#[ignore = "left to CI: an exhaustive search"]
fn paxos_keeps_agreement_and_validity_in_every_order() {
    let bounds = Bounds { proposers: if worlds::is_slow() { 3 } else { 2 }, time_outs: 2 };
    let mut chosen = BTreeSet::new();
    let mut index = 0;
    let (states, depth) = explore(PAXOS, bounds, |state| {
        let decided = state.decisions();
        assert!(decided.len() <= 1 && decided.iter().all(|value| (1..=3).contains(value)), "{decided:?}");
        chosen.extend(decided);
        index += 1;
        // Whichever member has crashed, the others still come to a decision.
        if index % 97 == 0 {
            let decided = state.clone().settle(PAXOS, AgentId::new(index / 97 % 3));
            assert!(decided.len() == 1 && !decided.contains(&None), "{decided:?}");
        }
        true
    });
    println!("Paxos: {states} states, depth {depth}");
    assert_eq!(chosen, (1..=bounds.proposers as u64).collect(), "each proposal can be chosen");
}

#[test]
fn exploring_an_election_finds_two_leads_only_if_no_quorum_is_required() {
    let mut leads = 0;
    let (states, depth) = explore(ELECTION, Bounds { proposers: 2, time_outs: 3 }, |state| {
        assert!(!has_two_leads(state), "{:?}", state.leads);
        leads = leads.max(state.leads.len());
        true
    });
    println!("election: {states} states, depth {depth}");
    assert_eq!(leads, 2, "one after the other, in two terms");
    // Two members look, hear no lead, and declare themselves.
    let mut is_found = false;
    let (_, depth) = explore(SELF_APPOINTED, Bounds { proposers: 3, time_outs: 2 }, |state| {
        is_found = has_two_leads(state);
        !is_found
    });
    assert_eq!((is_found, depth), (true, 2));
}

#[test]
fn two_phase_commit_blocks_without_its_coordinator() {
    let mut blocked = 0;
    let (states, depth) = explore(COMMIT, Bounds { proposers: 3, time_outs: 2 }, |state| {
        let decided = state.decisions();
        assert!(decided.len() <= 1, "{decided:?}");
        if state.locals[1..].iter().all(|local| local.round == two_phase_commit::PREPARED) {
            let outcome = state.clone().settle(COMMIT, two_phase_commit::COORDINATOR);
            assert_eq!(outcome, BTreeSet::from([decided.first().copied()]), "only the coordinator knows the outcome");
            blocked += u32::from(decided.is_empty());
        }
        true
    });
    println!("two-phase commit: {states} states, depth {depth}; the members are blocked in {blocked}");
    assert!(blocked > 0);
}

/// Random run: messages are lost, late, repeated and overtaken, and a minority crashes, until the network is stable.
struct RandomRun {
    on: Handler,
    draws: Stream,
    locals: Vec<LocalState>,
    /// Letters on their way, by arrival in microseconds; reminders are never lost.
    pending: BTreeMap<(u64, u32), Letter>,
    sent: u32,
    leads: Vec<(u32, AgentId)>,
}

/// Time at which the network becomes stable, in microseconds.
const STABLE: u64 = 20_000_000;

impl RandomRun {
    /// Runs until nothing is on its way, or until `end`; returns the members that have not crashed.
    fn play(on: Handler, members: usize, run: u64, end: u64) -> (RandomRun, Vec<AgentId>) {
        let mut draws = Keys::new(11, run).stream(Purpose::Choice, 1);
        let crashes: Vec<u64> = AgentId::all(members)
            .map(|member| if member.index() < (members - 1) / 2 { draws.bits() % STABLE } else { u64::MAX })
            .collect();
        let locals = vec![LocalState::default(); members];
        let mut world = RandomRun { on, draws, locals, pending: BTreeMap::new(), sent: 0, leads: Vec::new() };
        AgentId::all(members).for_each(|me| world.step(0, me, &ProtocolEvent::Begin));
        while let Some(((now, _), (to, message))) = world.pending.pop_first() {
            if now > end {
                break;
            }
            if now < crashes[to.index()] {
                world.step(now, to, &ProtocolEvent::Received(message));
            }
        }
        let living = AgentId::all(members).filter(|member| crashes[member.index()] == u64::MAX).collect();
        (world, living)
    }

    fn step(&mut self, now: u64, me: AgentId, event: &ProtocolEvent) {
        let members = self.locals.len();
        for command in handle(self.on, me, &mut self.locals, event) {
            match command {
                ProtocolCommand::Send(to, message) => {
                    for letter in letters(me, to, message, members) {
                        self.send(now, letter);
                    }
                }
                ProtocolCommand::Remind { after, message, .. } => {
                    self.push(now + after.as_us(), (me, ProtocolMessage { from: me, ..message }));
                }
                ProtocolCommand::Lead(term) => self.leads.push((term, me)),
                _ => {}
            }
        }
    }

    fn send(&mut self, now: u64, letter: Letter) {
        let is_stable = now >= STABLE;
        if !is_stable && self.draws.uniform() < 0.3 {
            return;
        }
        let longest = if is_stable { 200_000.0 } else { 3_000_000.0 };
        for _ in 0..=u32::from(self.draws.uniform() < 0.2) {
            let delay = self.draws.uniform() * longest;
            self.push(now + delay as u64, letter);
        }
    }

    fn push(&mut self, at: u64, letter: Letter) {
        self.sent += 1;
        self.pending.insert((at, self.sent), letter);
    }
}

fn runs() -> u64 {
    if worlds::is_slow() { 100_000 } else { 2_000 }
}

#[test]
fn paxos_agrees_in_random_runs_and_decides_once_the_network_is_stable() {
    for run in 0..runs() {
        let members = 3 + run as usize % 5;
        let (world, living) = RandomRun::play(PAXOS, members, run, u64::MAX);
        let decided: BTreeSet<u64> = world.locals.iter().filter_map(decision).collect();
        assert_eq!(decided.len(), 1, "run {run}: {decided:?}");
        assert!(decided.iter().all(|&value| (1..=members as u64).contains(&value)), "run {run}: {decided:?}");
        assert!(living.iter().all(|member| decision(&world.locals[member.index()]).is_some()), "run {run}");
    }
}

#[test]
fn two_phase_commit_agrees_in_random_runs() {
    let mut outcomes = BTreeMap::new();
    for run in 0..runs() {
        let (world, _) = RandomRun::play(COMMIT, 3 + run as usize % 3, run, u64::MAX);
        let decided: BTreeSet<u64> = world.locals.iter().filter_map(decision).collect();
        assert!(decided.len() <= 1, "run {run}: {decided:?}");
        *outcomes.entry(decided.first().copied()).or_insert(0) += 1;
    }
    assert!(outcomes.contains_key(&Some(7)) && outcomes.contains_key(&None), "{outcomes:?}");
}

#[test]
fn random_runs_of_an_election_have_two_leads_only_if_no_quorum_is_required() {
    let doubled = |on: Handler, has_quorum: bool| {
        let mut doubled = 0;
        for run in 0..runs() / 10 {
            let (mut world, living) = RandomRun::play(on, 3 + run as usize % 3, run, 2 * STABLE);
            world.leads.sort_unstable();
            doubled += u32::from(world.leads.windows(2).any(|pair| pair[0].0 == pair[1].0));
            let lead = world.locals[living[0].index()].leader;
            let is_agreed = living.iter().all(|member| world.locals[member.index()].leader == lead);
            assert!(!has_quorum || is_agreed && lead.is_some_and(|lead| living.contains(&lead)), "run {run}: {lead:?}");
        }
        doubled
    };
    assert_eq!(doubled(ELECTION, true), 0);
    assert!(doubled(SELF_APPOINTED, false) > runs() as u32 / 20);
}
