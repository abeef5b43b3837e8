//! Fencing and idempotence: the first agent is a store that leases the right to write once to the others in turn.
//!
//! A lease that expires goes to the next writer with a higher token. A writer without an acknowledgement retries once.

use std::fmt;

use crate::architecture::Architecture;
use crate::architecture::custom::{Context, Event, Hosted, Parameters, Protocol, ProtocolResult};
use crate::engine::Time;
use crate::team::AgentId;

/// `fencing: false` accepts writes under expired leases; `idempotent: false` applies a retried write again.
pub(in crate::architecture) fn leased_store(parameters: &mut Parameters) -> ProtocolResult<impl Architecture + use<>> {
    let (fencing, idempotent) = (parameters.take("fencing", true)?, parameters.take("idempotent", true)?);
    Ok(Hosted::new(LeasedStore { fencing, idempotent }))
}

struct LeasedStore {
    fencing: bool,
    idempotent: bool,
}

const STORE: AgentId = AgentId::new(0);
const LEASE: Time = Time::from_us(30_000_000);
const RETRY: Time = Time::from_us(10_000_000);

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Kind {
    Lease,
    Write,
    Ack,
    Expiry,
    Retry,
}

#[derive(Clone, Copy, PartialEq, Eq)]
struct Message(Kind, u32);

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}, token {}", format!("{:?}", self.0).to_lowercase(), self.1)
    }
}

#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct Node {
    /// The store's latest token, or the latest one acknowledged to a writer.
    token: u32,
    /// Tokens of the writes that the store has applied.
    applied: Vec<u32>,
}

impl Node {
    fn grant(&mut self, cx: &mut Context<'_, Message>) {
        let writer = AgentId::new((1 + self.token % (cx.agents() - 1).max(1)) % cx.agents());
        self.token += 1;
        cx.send(writer, Message(Kind::Lease, self.token));
        cx.set_timer(LEASE, Message(Kind::Expiry, self.token));
    }
}

impl Protocol for LeasedStore {
    type State = Node;
    type Message = Message;

    fn start(&self, cx: &mut Context<'_, Message>) -> ProtocolResult<Node> {
        let mut node = Node::default();
        if cx.me() == STORE {
            node.grant(cx);
        }
        Ok(node)
    }

    fn on(&self, node: &mut Node, event: Event<Message>, cx: &mut Context<'_, Message>) -> ProtocolResult {
        match event {
            Event::Message(_, Message(Kind::Lease, token)) => {
                cx.send(STORE, Message(Kind::Write, token));
                cx.set_timer(RETRY, Message(Kind::Retry, token));
            }
            Event::Message(_, Message(Kind::Write, token)) if self.fencing && token < node.token => {}
            Event::Message(writer, Message(Kind::Write, token)) => {
                if !(self.idempotent && node.applied.contains(&token)) {
                    node.applied.push(token);
                }
                cx.send(writer, Message(Kind::Ack, token));
                cx.tasks().iter().for_each(|&task| cx.work(task));
            }
            Event::Message(_, Message(Kind::Ack, token)) => node.token = node.token.max(token),
            Event::Timer(Message(Kind::Retry, token)) if node.token < token => {
                cx.send(STORE, Message(Kind::Write, token));
            }
            Event::Timer(Message(Kind::Expiry, _)) if node.applied.is_empty() => node.grant(cx),
            _ => {}
        }
        Ok(())
    }

    fn invariant(&self, nodes: &[&Node]) -> ProtocolResult {
        match nodes[STORE.index()].applied[..] {
            [.., newer, older] if older < newer => Err(format!("token {older} overwrote token {newer}").into()),
            [.., first, second] if first == second => Err(format!("write {first} was applied twice").into()),
            _ => Ok(()),
        }
    }
}
