//! Consistency models: the second agent keeps the status of a task, and the third has a copy of it.
//!
//! The first agent asks both to read and write the status, one request at a time for each, and records the history. An
//! observer is needed because agents have no common clock. Further agents stay idle.

use std::fmt;

use serde::Deserialize;

use crate::architecture::Architecture;
use crate::architecture::custom::{AgentContext, AgentEvent, Hosted, Parameters, Protocol, ProtocolResult};
use crate::architecture::teaching::shown::{agent_name, field};
use crate::team::{AgentId, History};

const OBSERVER: AgentId = AgentId::new(0);
const KEEPER: AgentId = AgentId::new(1);
const COPY: AgentId = AgentId::new(2);
const INITIAL: &str = "open";

/// The requests for each agent, in order.
const SCRIPTS: [(AgentId, &[BoardMessage]); 2] = [
    (KEEPER, &[BoardMessage::Write("claimed"), BoardMessage::Read]),
    (COPY, &[BoardMessage::Read, BoardMessage::Read, BoardMessage::Write("done"), BoardMessage::Read]),
];

/// `reads` is `copy`, `session` or `board`. `check` is `linearizable` or `own_writes`.
pub(in crate::architecture) fn cached_board(parameters: &mut Parameters) -> ProtocolResult<impl Architecture + use<>> {
    let reads = parameters.take("reads", Reads::Board)?;
    let check = parameters.take("check", Check::Linearizable)?;
    Ok(Hosted::new(CachedBoard { reads, check }))
}

struct CachedBoard {
    reads: Reads,
    check: Check,
}

/// How the agent with the copy answers a read.
#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Reads {
    /// From its copy, which changes when an update arrives.
    Copy,
    /// From its copy, which also takes in the agent's own acknowledged writes.
    Session,
    /// By asking the keeper of the board.
    Board,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Check {
    Linearizable,
    OwnWrites,
}

/// A status with the number of writes up to it, so that a late update cannot undo a newer one.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Versioned {
    version: u32,
    value: &'static str,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum BoardMessage {
    Read,
    Write(&'static str),
    Value(&'static str),
    Written(Versioned),
    Update(Versioned),
}

impl fmt::Debug for BoardMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            BoardMessage::Read => f.write_str("read"),
            BoardMessage::Write(value) => write!(f, "write {value}"),
            BoardMessage::Value(value) => write!(f, "it is {value}"),
            BoardMessage::Written(status) => write!(f, "wrote {}, version {}", status.value, status.version),
            BoardMessage::Update(status) => write!(f, "update to {}, version {}", status.value, status.version),
        }
    }
}

#[derive(Clone, PartialEq, Eq, Hash)]
enum BoardNode {
    Observer(History),
    Keeper(Versioned),
    Copy(Versioned),
    Idle,
}

type Context<'a> = AgentContext<'a, BoardMessage>;

/// Sends the next request to every agent that has answered its last. The tasks start when all scripts have ended.
fn send_requests(history: &mut History, cx: &mut Context<'_>) {
    let mut is_finished = true;

    for (agent, script) in SCRIPTS.into_iter().take(cx.agents() as usize - 1) {
        let own = || history.operations().iter().filter(move |operation| operation.agent == agent);
        if own().any(|operation| operation.end.is_none()) {
            is_finished = false;
            continue;
        }

        let Some(&request) = script.get(own().count()) else { continue };
        match request {
            BoardMessage::Write(value) => history.begin_write(agent, value),
            _ => history.begin_read(agent),
        }
        cx.send(agent, request);
        is_finished = false;
    }

    if is_finished {
        cx.tasks().iter().for_each(|&task| cx.work(task));
    }
}

fn keep_board(status: &mut Versioned, from: AgentId, message: BoardMessage, cx: &mut Context<'_>) {
    if let BoardMessage::Write(value) = message {
        *status = Versioned { version: status.version + 1, value };
        cx.send(from, BoardMessage::Written(*status));
        if cx.agents() > COPY.get() {
            cx.send(COPY, BoardMessage::Update(*status));
        }
    } else {
        cx.send(from, BoardMessage::Value(status.value));
    }
}

impl CachedBoard {
    fn keep_copy(&self, copy: &mut Versioned, message: BoardMessage, cx: &mut Context<'_>) {
        let news = match message {
            BoardMessage::Update(status) => Some(status),
            BoardMessage::Written(status) if self.reads == Reads::Session => Some(status),
            _ => None,
        };
        if let Some(status) = news.filter(|status| status.version > copy.version) {
            *copy = status;
        }

        match message {
            BoardMessage::Read if self.reads != Reads::Board => cx.send(OBSERVER, BoardMessage::Value(copy.value)),
            BoardMessage::Read | BoardMessage::Write(_) => cx.send(KEEPER, message),
            BoardMessage::Value(_) | BoardMessage::Written(_) => cx.send(OBSERVER, message),
            BoardMessage::Update(_) => {}
        }
    }
}

impl Protocol for CachedBoard {
    type State = BoardNode;
    type Message = BoardMessage;

    fn start(&self, cx: &mut Context<'_>) -> ProtocolResult<BoardNode> {
        let status = Versioned { version: 0, value: INITIAL };
        Ok(match cx.me() {
            OBSERVER => {
                let mut history = History::new(INITIAL);
                send_requests(&mut history, cx);
                BoardNode::Observer(history)
            }
            KEEPER => BoardNode::Keeper(status),
            COPY => BoardNode::Copy(status),
            _ => BoardNode::Idle,
        })
    }

    fn on(&self, node: &mut BoardNode, event: AgentEvent<BoardMessage>, cx: &mut Context<'_>) -> ProtocolResult {
        let AgentEvent::Message(from, message) = event else { return Ok(()) };

        match node {
            BoardNode::Observer(history) => {
                if !history.operations().iter().any(|operation| operation.agent == from && operation.end.is_none()) {
                    return Err("this protocol needs a network that does not duplicate messages".into());
                }
                match message {
                    BoardMessage::Value(value) => history.end_read(from, value),
                    _ => history.end_write(from),
                }
                send_requests(history, cx);
            }
            BoardNode::Keeper(status) => keep_board(status, from, message, cx),
            BoardNode::Copy(copy) => self.keep_copy(copy, message, cx),
            BoardNode::Idle => {}
        }
        Ok(())
    }

    fn describe_state(&self, node: &BoardNode) -> ProtocolResult<Vec<(String, String)>> {
        let describe = |status: &Versioned| [format!("{}, version {}", status.value, status.version)];
        Ok(match node {
            BoardNode::Observer(_) => vec![field("role", ["observer".to_owned()])],
            BoardNode::Keeper(status) => vec![field("board", describe(status))],
            BoardNode::Copy(status) => vec![field("copy", describe(status))],
            BoardNode::Idle => Vec::new(),
        })
    }

    fn history(&self, node: &BoardNode) -> Option<History> {
        if let BoardNode::Observer(history) = node { Some(history.clone()) } else { None }
    }

    fn invariant(&self, nodes: &[&BoardNode]) -> ProtocolResult {
        let BoardNode::Observer(history) = nodes[OBSERVER.index()] else { return Ok(()) };
        let fault = match self.check {
            Check::Linearizable if !history.is_linearizable() => "the history is not linearizable",
            Check::OwnWrites if !history.reads_own_writes() => "an agent missed its own write",
            _ => return Ok(()),
        };

        // The history was checked after every event, so the operation that ended last is to blame.
        let Some(read) = history.operations().iter().max_by_key(|operation| operation.end) else { return Ok(()) };
        let value = read.value.as_deref().unwrap_or_default();
        Err(format!("{fault}: {} read \"{value}\"", agent_name(read.agent)).into())
    }
}
