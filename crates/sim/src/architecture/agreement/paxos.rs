//! Single-decree Paxos: the members agree on one of the values that they propose (Lamport, "Paxos Made Simple", 2001).
//!
//! ```text
//! 1a  to propose v:               b = a new ballot;  prepare(b) to all
//! 1b  prepare(b), b > promised:   promised = b;  promise(b, accepted ballot, its value) to the proposer
//! 2a  promise(b) of a majority:   v = the value of the highest accepted ballot among them, if any;  accept(b, v) to all
//! 2b  accept(b, v), b >= promised:  promised = accepted ballot = b;  its value = v;  accepted(b) to the proposer
//!     accepted(b) of a majority:  v is chosen;  chosen(v) to all
//! ```
//!
//! Member 0 proposes at once; the others propose if they hear of no choice in time. Any two majorities share a member,
//! so a second value is never chosen. Two proposers can keep outbidding each other, until their growing time-outs let
//! one finish.
//!
//! | paper | local state |
//! |---|---|
//! | promised ballot | `term` |
//! | accepted ballot, its value | `value_term`, `value` |
//! | a proposer's ballot, its value, the highest accepted ballot among the promises | `numbers` |
//! | members that have answered the proposer | `set` |

use crate::architecture::agreement::participant::{DECIDED, Participant, decide, set_of};
use crate::team::{AgentId, LocalState, Outbox, ProtocolEvent, ProtocolMessage, Topic};

/// Reminder of a member to propose, numbered by its attempt.
pub const TIME_OUT: Topic = Topic::Custom(10);
const PREPARE: Topic = Topic::Custom(11);
const PROMISE: Topic = Topic::Custom(12);
const ACCEPT: Topic = Topic::Custom(13);
const ACCEPTED: Topic = Topic::Custom(14);
const CHOSEN: Topic = Topic::Custom(15);

/// Phases of a proposer, in [`LocalState::round`].
const PREPARING: u32 = 1;
const ACCEPTING: u32 = 2;

/// Index into `LocalState::numbers`: the ballot that this member has started as a proposer.
const OWN_BALLOT: usize = 0;
/// Index into `LocalState::numbers`: the value that this member proposes.
const PROPOSAL: usize = 1;
/// Index into `LocalState::numbers`: the highest accepted ballot that a promise to this member has reported.
const HIGHEST_ACCEPTED_BALLOT: usize = 2;

/// The last proposal that an acceptor has accepted, as reported in a promise. Ballot 0 means that there is none.
struct AcceptedProposal {
    ballot: u32,
    value: u32,
}

impl AcceptedProposal {
    /// Reads the payload of a promise, which has the ballot in its upper 32 bits and the value in its lower 32 bits.
    fn unpack(payload: u64) -> AcceptedProposal {
        AcceptedProposal { ballot: (payload >> 32) as u32, value: payload as u32 }
    }
}

/// Returns the payload of an acceptor's promise, in the form that `AcceptedProposal::unpack` reads.
fn pack_accepted_proposal(local: &LocalState) -> u64 {
    (u64::from(local.value_term) << 32) | local.value
}

/// Handles an event of a member that proposes a value.
pub fn on(member: Participant, proposal: u32, local: &mut LocalState, event: &ProtocolEvent, out: &mut Outbox) {
    match event {
        ProtocolEvent::Begin => {
            // Member 0 starts with attempt 0, which is due at once. The others start with attempt 1, after a time-out.
            let first_attempt = member.me.get().min(1);
            member.try_later(TIME_OUT, first_attempt, out);
        }
        ProtocolEvent::Received(message) => {
            if message.topic != TIME_OUT {
                receive(member, message, local, out);
            } else if local.round != DECIDED {
                propose(member, proposal, local, out);
                member.try_later(TIME_OUT, message.number + 1, out);
            }
        }
        _ => {}
    }
}

/// Starts a ballot higher than any that the member has seen. A ballot modulo the number of members is the index of its
/// proposer, so two members never use the same ballot.
fn propose(member: Participant, proposal: u32, local: &mut LocalState, out: &mut Outbox) {
    let ballot = (local.term / member.members + 1) * member.members + member.me.get();
    local.round = PREPARING;
    local.set = 0;
    local.numbers = [0; 4];
    local.numbers[OWN_BALLOT] = ballot;
    local.numbers[PROPOSAL] = proposal;
    send_to_all(member, ProtocolMessage::new(PREPARE).numbered(ballot), local, out);
}

/// Handles a message of the protocol, as a proposer or as an acceptor.
fn receive(member: Participant, message: &ProtocolMessage, local: &mut LocalState, out: &mut Outbox) {
    let ProtocolMessage { from, topic, number: ballot, value, .. } = *message;
    let promised_ballot = local.term;
    let is_own_ballot = ballot == local.numbers[OWN_BALLOT];

    match topic {
        // The proposer has missed the decision, so the member repeats it.
        PREPARE | ACCEPT if local.round == DECIDED => {
            out.send(from, ProtocolMessage::new(CHOSEN).with(local.value));
        }
        // Step 1b.
        PREPARE if ballot > promised_ballot => {
            local.term = ballot;
            let promise = ProtocolMessage::new(PROMISE).numbered(ballot).with(pack_accepted_proposal(local));
            send_to(member, from, promise, local, out);
        }
        PROMISE if local.round == PREPARING && is_own_ballot => count_promise(member, message, local, out),
        // Step 2b.
        ACCEPT if ballot >= promised_ballot => {
            local.term = ballot;
            local.value_term = ballot;
            local.value = value;
            send_to(member, from, ProtocolMessage::new(ACCEPTED).numbered(ballot), local, out);
        }
        ACCEPTED if local.round == ACCEPTING && is_own_ballot => count_acceptance(member, from, local, out),
        CHOSEN if local.round != DECIDED => decide(value, local, out),
        _ => {}
    }
}

/// Step 2a: counts a promise for the member's own ballot. With a majority, asks all members to accept the proposal.
fn count_promise(member: Participant, promise: &ProtocolMessage, local: &mut LocalState, out: &mut Outbox) {
    // An accepted value may already be chosen, so the most recent one replaces the member's own proposal.
    let accepted = AcceptedProposal::unpack(promise.value);
    if accepted.ballot > local.numbers[HIGHEST_ACCEPTED_BALLOT] {
        local.numbers[HIGHEST_ACCEPTED_BALLOT] = accepted.ballot;
        local.numbers[PROPOSAL] = accepted.value;
    }

    local.set |= set_of(promise.from);
    if local.set.count_ones() >= member.majority() {
        let proposal = u64::from(local.numbers[PROPOSAL]);
        local.round = ACCEPTING;
        local.set = 0;
        send_to_all(member, ProtocolMessage::new(ACCEPT).numbered(promise.number).with(proposal), local, out);
    }
}

/// Counts an acceptance of the member's own ballot. With a majority, announces that the proposal is chosen.
fn count_acceptance(member: Participant, acceptor: AgentId, local: &mut LocalState, out: &mut Outbox) {
    local.set |= set_of(acceptor);
    if local.set.count_ones() >= member.majority() {
        let proposal = u64::from(local.numbers[PROPOSAL]);
        send_to_all(member, ProtocolMessage::new(CHOSEN).with(proposal), local, out);
    }
}

/// Sends a message to a member, which may be the sender.
fn send_to(member: Participant, to: AgentId, message: ProtocolMessage, local: &mut LocalState, out: &mut Outbox) {
    if to == member.me {
        receive(member, &ProtocolMessage { from: to, ..message }, local, out);
    } else {
        out.send(to, message);
    }
}

/// Sends a message to all members, the sender included.
fn send_to_all(member: Participant, message: ProtocolMessage, local: &mut LocalState, out: &mut Outbox) {
    out.broadcast(message);
    send_to(member, member.me, message, local, out);
}

/// Removes the accepted value from a promise, to model a proposer that ignores it. Other events are unchanged.
pub(in crate::architecture) fn without_accepted_value(event: ProtocolEvent) -> ProtocolEvent {
    match event {
        ProtocolEvent::Received(message) if message.topic == PROMISE => ProtocolEvent::Received(message.with(0)),
        other => other,
    }
}

/// Describes a message or timer of this protocol, such as "prepare, ballot 3". Returns `None` for other messages.
pub(in crate::architecture) fn describe(message: &ProtocolMessage) -> Option<String> {
    let ProtocolMessage { number: ballot, value, .. } = *message;
    Some(match message.topic {
        TIME_OUT => "propose if undecided".to_owned(),
        PREPARE => format!("prepare, ballot {ballot}"),
        PROMISE => {
            let accepted = AcceptedProposal::unpack(value);
            if accepted.ballot == 0 {
                format!("promise, ballot {ballot}")
            } else {
                format!("promise, ballot {ballot}, value {} from ballot {}", accepted.value, accepted.ballot)
            }
        }
        ACCEPT => format!("accept, ballot {ballot}, value {value}"),
        ACCEPTED => format!("accepted, ballot {ballot}"),
        CHOSEN => format!("chosen, value {value}"),
        _ => return None,
    })
}

/// Describes a member's state as names and values, such as `("promised", "ballot 3")`.
pub(in crate::architecture) fn describe_state(local: &LocalState) -> Vec<(&'static str, String)> {
    let ballot = local.numbers[OWN_BALLOT];
    let proposal = local.numbers[PROPOSAL];
    let answers = local.set.count_ones();

    let mut state = vec![("promised", text_or_nothing(local.term, format!("ballot {}", local.term)))];
    if local.round == DECIDED {
        state.push(("decided", format!("value {}", local.value)));
        return state;
    }

    state.push((
        "accepted",
        text_or_nothing(local.value_term, format!("value {}, ballot {}", local.value, local.value_term)),
    ));

    let has_proposed = local.round != 0;
    if has_proposed {
        let answers_label = if local.round == PREPARING { "promises" } else { "acceptances" };
        state.push(("proposes", format!("value {proposal}, ballot {ballot}")));
        state.push((answers_label, answers.to_string()));
    }
    state
}

/// Returns `text`, or "nothing" for ballot 0, which means that there is no ballot yet.
fn text_or_nothing(ballot: u32, text: String) -> String {
    if ballot == 0 { "nothing".to_owned() } else { text }
}
