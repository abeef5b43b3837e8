//! The section `consistency`: its keys, its reader and its check.
//!
//! An artifact is something that tasks read and write, such as a file. The consistency policy decides what happens when
//! two agents write the same artifact at the same time.
//!
//! The descriptions of the keys are printed in the reference for users. They use these terms:
//!
//! - A step is one piece of work of an agent on a task. It starts with the decision to do the work, continues with a
//!   call to the model, and ends with the commit, at which its writes take effect.
//! - A lease is a lock that expires after a given time.
//! - A replica is an agent's own copy of the artifacts.

use crate::engine::{Dist, Time};
use crate::problem::quantity::Unit;
use crate::problem::{Problem, Problems};
use crate::scenario::key::{Expects, Section, key, needed, section};
use crate::scenario::resolver::{Resolver, ScenarioDocument, duration, file_at};
use crate::scenario::syntax::node::{Node, NodeKind};
use crate::team::{
    Agent, Blocks, Consistency, LockHeld, LockOrder, Locking, MERGE_QUEUE, MergeConflict, Resource, WhenLocked,
};
use crate::workload::{Task, TaskGraph};

/// Policy for two steps that write one artifact.
pub(in crate::scenario) const CONSISTENCY: Expects = Expects::Either(&[
    Expects::OneOf(&[
        ("last_writer_wins", "the later write overwrites the earlier one"),
        ("lock", "a step locks all artifacts that it will write, from decision to commit"),
        ("optimistic", "a step is rejected at commit if an artifact that it reads or writes has changed"),
        ("advisory", "an agent is told of such a change while it works, and repairs its work"),
        ("crdt", "updates of one artifact are united, and none is lost or rejected"),
    ]),
    Expects::Section(&POLICY_WITH_PARAMETERS),
]);

/// Policies with parameters.
static POLICY_WITH_PARAMETERS: Section = Section {
    about: "Consistency with parameters.",
    keys: &[
        key("lock", Expects::Section(&LOCKING), "", "Locks on all artifacts that a step will write."),
        key("advisory", Expects::Section(&ADVISORY), "", "Changes of others that are announced and repaired."),
        key("lease", Expects::Section(&LEASE), "", "Locks that expire; the write of a late holder is rejected."),
        key("worktree", Expects::Section(&WORKTREE), "", "Branches that are merged one after the other."),
        key("eventual", Expects::Section(&EVENTUAL), "", "Replicas of the artifacts, one an agent."),
    ],
    exactly_one: &["lock", "advisory", "lease", "worktree", "eventual"],
};

static LEASE: Section = section(
    "Locks that expire; the write of a late holder is rejected.",
    &[
        needed("length", Expects::Duration, "Time after which a lease expires."),
        key(
            "renew",
            Expects::Bool,
            "true",
            "With true, a lease is prolonged while its holder works, but not in a stall or after a crash.",
        ),
    ],
);

/// Each agent works on a branch. Its merge can conflict with the merges that happened since the branch was created.
static WORKTREE: Section = section(
    "Branches that are merged one after the other.",
    &[
        key(
            "conflict",
            Expects::Probability,
            "0.3",
            "Probability that a merge conflicts with one since its branch began, for each artifact that both write.",
        ),
        key("resolve", RESOLVE, "rebase", "Handling of a conflict."),
        key("rebase", Expects::Proportion, "(0.2, with resolve: rebase)", "Proportion of a call that a rebase takes."),
        key("merge", Expects::Dist(Unit::Seconds), "0s", "Time of a merge. All merges wait in one queue."),
    ],
);

const RESOLVE: Expects = Expects::OneOf(&[
    ("rebase", "the branch is brought up to date and waits for its merge again"),
    ("redo", "the task is done again"),
]);

/// Each agent has one replica, which it regularly exchanges with the replica of another agent.
static EVENTUAL: Section = section(
    "Replicas of the artifacts, one an agent.",
    &[needed("every", Expects::Duration, "Time between two exchanges of a replica with that of a random agent.")],
);

/// Nothing is locked. An agent is told when another agent changes an artifact, and then repairs its own work.
static ADVISORY: Section = section(
    "Changes of others that are announced and repaired.",
    &[key("repair", Expects::Proportion, "0.22", "Proportion of the time and tokens of a call that a repair takes.")],
);

/// Locks are held for the whole call, or only while the result is written. The write is the last `part` of the call.
static LOCKING: Section = section(
    "Locks on all artifacts that a step will write.",
    &[
        key("held", HELD, "call", "Part of a call during which its locks are held."),
        key(
            "part",
            Expects::Proportion,
            "(0.1, with held: write)",
            "Proportion of the latency of a call that is its write.",
        ),
        key(
            "when_locked",
            WHEN_LOCKED,
            "other_work",
            "Behaviour of an agent whose next task is locked, with held: call.",
        ),
        key("acquire", ACQUIRE, "all", "Order in which a step takes its locks."),
        key(
            "release_after",
            Expects::Duration,
            "(never)",
            "Time after which a step that waits for a lock gives back those that it holds, and ends without effect.",
        ),
    ],
);

const HELD: Expects =
    Expects::OneOf(&[("call", "the whole call, from decision to commit"), ("write", "its last part, the write")]);

const ACQUIRE: Expects = Expects::OneOf(&[
    ("all", "all at once or none, so that there is no deadlock"),
    ("ordered", "one after the other, in an order that all steps share: no deadlock"),
    ("as_listed", "one after the other, in the order of the task's list: a deadlock is possible"),
    ("random", "one after the other, in a random order for each attempt: a deadlock is possible"),
]);

const WHEN_LOCKED: Expects = Expects::OneOf(&[
    ("other_work", "it takes other ready work, if there is some"),
    ("wait", "it waits for that task"),
]);

/// Default proportion of a call's latency that is its write.
const DEFAULT_WRITE_SHARE: f64 = 0.1;
/// Default proportion of a call that a repair takes. The value is from the paper on `CoAgent` (arXiv 2606.15376).
const DEFAULT_REPAIR_SHARE: f64 = 0.22;
/// Default probability that a merge conflicts, for each shared artifact.
const DEFAULT_CONFLICT_PROBABILITY: f64 = 0.3;
/// Default proportion of a call that a rebase takes.
const DEFAULT_REBASE_SHARE: f64 = 0.2;

impl Resolver<'_> {
    /// Resolves the policy of the document: a name, or a map from the name to its parameters.
    pub(in crate::scenario) fn consistency(&mut self) -> Consistency {
        let Some(node) = self.root.key("consistency") else { return Consistency::default() };
        let (name, parameters) = match node.entries().first() {
            Some((key, parameters)) => (key.name.as_str(), parameters),
            None => (node.text().unwrap_or_default(), node),
        };
        let number = |key: &str, default: f64| parameters.key(key).and_then(Node::number).unwrap_or(default);
        match name {
            "lock" => Consistency::Lock(self.locking(parameters)),
            "optimistic" => Consistency::Optimistic,
            "advisory" => Consistency::Advisory { repair: number("repair", DEFAULT_REPAIR_SHARE) },
            "crdt" => Consistency::Crdt,
            "lease" => Consistency::Lease {
                length: self.positive_time(parameters, "consistency.lease", "length"),
                renew: parameters.key("renew").is_none_or(|node| node.kind == NodeKind::Bool(true)),
            },
            "worktree" => Consistency::Worktree {
                conflict: number("conflict", DEFAULT_CONFLICT_PROBABILITY),
                resolve: self.merge_conflict(parameters),
            },
            "eventual" => {
                Consistency::Eventual { every: self.positive_time(parameters, "consistency.eventual", "every") }
            }
            _ => Consistency::LastWriterWins,
        }
    }

    /// Returns the queue in which the merges of the policy `worktree` wait. No agent is blocked by it. The caller adds
    /// it at the end of the list of resources.
    pub(in crate::scenario) fn merge_queue(&mut self) -> Option<Resource> {
        let node = self.root.get("consistency.worktree")?;
        let service = match node.key("merge") {
            Some(merge) => self.dist(merge, Unit::Seconds, "consistency.worktree.merge"),
            None => Dist::Constant(0.0),
        };
        let name = MERGE_QUEUE.to_owned();
        Some(Resource { name, capacity: 1, service: Some(service), blocks: Blocks::Nobody, share: 1.0 })
    }

    /// Reads how the policy `worktree` handles a merge conflict: by a rebase, or by redoing the task.
    fn merge_conflict(&mut self, node: &Node) -> MergeConflict {
        let rebase_share = node.key("rebase");
        if node.key("resolve").and_then(Node::text) != Some("redo") {
            return MergeConflict::Rebase(rebase_share.and_then(Node::number).unwrap_or(DEFAULT_REBASE_SHARE));
        }
        if let Some(rebase_share) = rebase_share {
            let message = "\"rebase\" is the cost of a rebase, but \"resolve\" is redo".to_owned();
            let expected = "resolve: rebase, or no rebase";
            self.report("combination", rebase_share.line, "consistency.worktree.rebase", message, expected);
        }
        MergeConflict::Redo
    }

    /// Reads the duration under `key`, and reports it if it is 0.
    fn positive_time(&mut self, node: &Node, path: &str, key: &str) -> Time {
        let given = node.key(key);
        let time = given.and_then(duration).unwrap_or_default();
        if let Some(given) = given
            && time == Time::ZERO
        {
            let path = format!("{path}.{key}");
            let message = format!("{given} is no time");
            self.report("out-of-range", given.line, &path, message, "a duration above 0s");
        }
        time
    }

    /// Reads the parameters of the policy `lock`, and reports those that contradict each other.
    fn locking(&mut self, node: &Node) -> Locking {
        let text_at = |key: &str| node.key(key).and_then(Node::text);
        let order = match text_at("acquire") {
            Some("ordered") => Some(LockOrder::Global),
            Some("as_listed") => Some(LockOrder::Listed),
            Some("random") => Some(LockOrder::Random),
            _ => None,
        };
        if let Some(order) = order {
            return self.incremental_locking(node, order);
        }

        let part = node.key("part");
        let held = if text_at("held") == Some("write") {
            LockHeld::Write(part.and_then(Node::number).unwrap_or(DEFAULT_WRITE_SHARE))
        } else {
            LockHeld::Call
        };

        self.reject_inapplicable_lock_keys(node, held == LockHeld::Call);

        let when_locked = if text_at("when_locked") == Some("wait") { WhenLocked::Wait } else { WhenLocked::OtherWork };
        Locking { held, when_locked }
    }

    /// Reports the keys that have no effect when a step takes all its locks at once.
    fn reject_inapplicable_lock_keys(&mut self, node: &Node, is_held_for_whole_call: bool) {
        if is_held_for_whole_call {
            let message = "\"part\" is that of the write, but \"held\" is call";
            self.reject_lock_key(node, "part", message, "held: write, or no part");
        } else {
            let message =
                "\"when_locked\" applies to decisions, but \"held\" is write: a reply waits in order of arrival";
            self.reject_lock_key(node, "when_locked", message, "held: call, or no when_locked");
        }

        let message = "\"release_after\" gives back locks while a step waits for others, but \"acquire\" is all";
        self.reject_lock_key(node, "release_after", message, "acquire: ordered or as_listed, or no release_after");
    }

    /// Reports `key` if the parameters of the policy `lock` contain it.
    fn reject_lock_key(&mut self, parameters: &Node, key: &str, message: &str, expected: &str) {
        if let Some(given) = parameters.key(key) {
            let path = format!("consistency.lock.{key}");
            self.report("combination", given.line, &path, message.to_owned(), expected);
        }
    }

    /// Resolves locks that are taken one after the other.
    fn incremental_locking(&mut self, node: &Node, order: LockOrder) -> Locking {
        let acquire = node.key("acquire").and_then(Node::text).unwrap_or_default();
        for key in ["held", "part", "when_locked"] {
            // `held: call` is the default, so stating it is no contradiction.
            let given = node.key(key).filter(|given| given.text() != Some("call"));
            if let Some(given) = given {
                let path = format!("consistency.lock.{key}");
                let expected = format!("acquire: all, or no {key}");
                let message =
                    format!("\"acquire\" is {acquire}: a step waits for each lock when it comes to its artifact");
                self.report("combination", given.line, &path, message, &expected);
            }
        }

        let has_release = node.key("release_after").is_some();
        let release_after = has_release.then(|| self.positive_time(node, "consistency.lock", "release_after"));
        Locking { held: LockHeld::Incremental { order, release_after }, when_locked: WhenLocked::default() }
    }
}

/// Returns the mean time that the fastest agent needs for a task.
fn fastest_expected_seconds(task: &Task, graph: &TaskGraph, team: &[Agent]) -> f64 {
    let seconds = team.iter().map(|agent| agent.profile.expected_seconds(task, graph.reference_size()));
    seconds.fold(f64::INFINITY, f64::min)
}

/// Checks the policy of a point against its tasks and team: a lease that is not renewed has to last for every task.
pub(in crate::scenario) fn check(
    consistency: Consistency,
    graph: &TaskGraph,
    team: &[Agent],
    source: ScenarioDocument<'_>,
) -> Result<(), Problems> {
    let Consistency::Lease { length, renew: false } = consistency else { return Ok(()) };
    let times = graph.tasks().iter().map(|task| (fastest_expected_seconds(task, graph, team), task));
    let longest = times.max_by(|(a, _), (b, _)| a.total_cmp(b));
    let Some((seconds, task)) = longest else { return Ok(()) };
    let outlasts_lease = seconds > length.as_secs();
    if !outlasts_lease {
        return Ok(());
    }

    let path = "consistency.lease.renew";
    let line = source.root.get(path).or_else(|| source.root.get("consistency.lease")).map_or(0, |node| node.line);
    let needed = Time::from_secs(seconds);
    let message =
        format!("\"{}\" takes {needed} on average, but its lease expires after {length}: it is never done", task.id);
    let expected = format!("renew: true, or a length above {needed}");
    Err(Problems::one(Problem::new("combination", file_at(source.file, line), line, path, message, &expected)))
}
