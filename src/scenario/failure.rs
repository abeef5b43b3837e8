//! Key `failure`: detector, and the reactions to a suspicion.

use crate::engine::Time;
use crate::problem::{Problem, Problems};
use crate::scenario::mechanisms::duration;
use crate::scenario::node::{Node, NodeKind};
use crate::scenario::resolver::{Document, Resolver, file_at};
use crate::team::failure::{CircuitBreaker, FailureDetector, ScriptedCrash};
use crate::team::{FailureHandling, RunBy};

/// Checks that scripted crashes name agents of the team. The single agent of a baseline suffers only those of agent 0.
pub(super) fn check_crashes(crashes: &[ScriptedCrash], agents: usize, source: Document<'_>) -> Result<(), Problems> {
    let mut problems = Problems::default();
    for (index, crash) in crashes.iter().enumerate().filter(|(_, crash)| agents > 1 && crash.agent as usize >= agents) {
        let path = format!("failure.crashes[{index}].agent");
        let line = source.root.get(&path).map_or(0, |node| node.line);
        let message = format!("there is no agent {} in a team of {agents}", crash.agent);
        let expected = "agents counted from 0".to_owned();
        problems.push(Problem { code: "combination", file: file_at(source.file, line), line, path, message, expected });
    }
    problems.or(())
}

impl Resolver<'_> {
    /// Resolves the rules for failures.
    pub(super) fn failure(&mut self) -> FailureHandling {
        let Some(node) = self.root.key("failure") else { return FailureHandling::default() };
        let is_set = |key: &str| node.key(key).is_some_and(|node| node.kind == NodeKind::Bool(true));
        let detector = node.key("detector").map(|node| self.detector(node));
        for key in ["reassign", "failover"] {
            if is_set(key) && detector.is_none() {
                let (line, path) = (node.key(key).map_or(0, |node| node.line), format!("failure.{key}"));
                let message = format!("\"{key}\" follows a suspicion, but there is no \"detector\"");
                self.report("combination", line, &path, message, "a detector such as { heartbeat: 10s, timeout: 30s }");
            }
        }
        FailureHandling {
            detector,
            reassign: is_set("reassign"),
            failover: is_set("failover"),
            hedge: node.key("hedge").and_then(Node::number),
            checkpoint: node.key("checkpoint").and_then(duration).filter(|&every| every > Time::ZERO),
            breaker: node.key("breaker").map(|node| CircuitBreaker {
                failures: node.key("failures").and_then(Node::whole).map_or(1, |count| count as u32),
                pause: node.key("pause").and_then(duration).unwrap_or_default(),
            }),
        }
    }

    /// Resolves `failure.crashes`.
    pub(super) fn crashes(&self) -> Vec<ScriptedCrash> {
        let crash = |node: &Node| ScriptedCrash {
            agent: node.key("agent").and_then(Node::whole).map_or(0, |agent| agent as u32),
            at: node.key("at").and_then(duration).unwrap_or_default(),
            recovery: node
                .key("recovery")
                .map(|node| if node.text() == Some("never") { Time::MAX } else { duration(node).unwrap_or_default() }),
        };
        self.root.get("failure.crashes").map_or(&[][..], Node::items).iter().map(crash).collect()
    }

    /// Resolves `failure.checkpoint_cost`.
    pub(super) fn checkpoint_cost(&mut self) -> Time {
        let Some(node) = self.root.get("failure.checkpoint_cost") else { return Time::ZERO };
        if self.root.get("failure.checkpoint").is_none() {
            let message = "checkpoints have a cost, but no interval".to_owned();
            self.report(
                "combination",
                node.line,
                "failure.checkpoint_cost",
                message,
                "an interval such as checkpoint: 5m",
            );
        }
        duration(node).unwrap_or_default()
    }

    fn detector(&mut self, node: &Node) -> FailureDetector {
        let time = |key: &str, default: f64| node.key(key).and_then(duration).unwrap_or(Time::from_secs(default));
        let (heartbeat, timeout) = (time("heartbeat", 10.0), time("timeout", 30.0));
        if heartbeat == Time::ZERO || timeout <= heartbeat {
            let message = format!("a silence of {timeout} is normal with a heartbeat every {heartbeat}");
            let line = node.key("timeout").unwrap_or(node).line;
            self.report("combination", line, "failure.detector.timeout", message, "a timeout above the heartbeat");
        }
        let is_by_agents = node.key("run_by").and_then(Node::text) == Some("agents");
        FailureDetector { heartbeat, timeout, run_by: if is_by_agents { RunBy::Agents } else { RunBy::Harness } }
    }
}
