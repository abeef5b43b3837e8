//! The section `failure`: its keys and its reader.

use crate::engine::Time;
use crate::problem::Problems;
use crate::scenario::key::{Expects, MAX_AGENTS, Section, key, needed, section};
use crate::scenario::resolver::{Resolver, ScenarioDocument, duration, value_or_default};
use crate::scenario::syntax::node::Node;
use crate::team::failure::{CircuitBreaker, FailureDetector};
use crate::team::{FailureHandling, RunBy, ScriptedCrash};

/// Detection of failures, and the reactions to them.
pub(in crate::scenario) static FAILURE: Section = section(
    "Detection of failures, and the reactions to them.",
    &[
        key(
            "detector",
            Expects::Section(&DETECTOR),
            "(none)",
            "Detector that suspects agents that are silent for too long.",
        ),
        key("reassign", Expects::Bool, "false", "With true, the tasks of a suspected agent are given to others."),
        key("failover", Expects::Bool, "false", "With true, another agent takes over from a suspected lead."),
        key(
            "hedge",
            Expects::Number(1.0, 1e6),
            "(none)",
            "Multiple of the expected time of a step after which a free agent makes a second attempt on its task.",
        ),
        key(
            "checkpoint",
            Expects::Duration,
            "(none)",
            "Time between two checkpoints of a step, from which a later attempt continues.",
        ),
        key("checkpoint_cost", Expects::Duration, "0s", "Time that writing one checkpoint takes."),
        key("crashes", Expects::ListOf(&Expects::Section(&CRASH)), "[]", "Crashes at fixed times."),
        key("breaker", Expects::Section(&BREAKER), "(none)", "Pause of an agent that fails again and again."),
    ],
);

static CRASH: Section = section(
    "Crash of one agent at a fixed time, whatever it is doing.",
    &[
        needed("agent", Expects::Count(0, MAX_AGENTS), "The agent, counted from 0."),
        needed("at", Expects::Duration, "Time of the crash."),
        key("recovery", DOWNTIME, "(as in its profile)", "Time until the agent is back."),
    ],
);

const DOWNTIME: Expects = Expects::Either(&[Expects::OneOf(&[("never", "it stays offline")]), Expects::Duration]);

static DETECTOR: Section = section(
    "Detector with heartbeats.",
    &[
        key("heartbeat", Expects::Duration, "10s", "Time between two signs of life of an agent."),
        key("timeout", Expects::Duration, "30s", "Silence after which an agent is suspected."),
        key("run_by", RUN_BY, "harness", "Sender of the heartbeats."),
    ],
);

/// Executor of a part of a protocol.
const RUN_BY: Expects = Expects::OneOf(&[
    ("harness", "code: it takes no time and no tokens"),
    ("agents", "the agents themselves, with their calls"),
]);

static BREAKER: Section = section(
    "Circuit breaker.",
    &[
        needed("failures", Expects::Count(1, u32::MAX as u64), "Failures in a row that open it."),
        needed("pause", Expects::Duration, "Time for which the agent gets no work."),
    ],
);

/// Checks that scripted crashes name agents of the team. A team of one is a baseline, and ignores crashes of others.
pub(in crate::scenario) fn check_crashes(
    crashes: &[ScriptedCrash],
    agents: usize,
    source: ScenarioDocument<'_>,
) -> Result<(), Problems> {
    let mut problems = Problems::default();
    for (index, crash) in crashes.iter().enumerate().filter(|(_, crash)| agents > 1 && crash.agent as usize >= agents) {
        let path = format!("failure.crashes[{index}].agent");
        let message = format!("there is no agent {} in a team of {agents}", crash.agent);
        problems.push(source.problem("combination", &path, message, "agents counted from 0"));
    }
    problems.or(())
}

impl Resolver<'_> {
    /// Resolves the rules for failures.
    pub(in crate::scenario) fn failure(&mut self) -> FailureHandling {
        let Some(node) = self.root.key("failure") else { return FailureHandling::default() };
        let detector = node.key("detector").map(|node| self.detector(node));
        for key in ["reassign", "failover"] {
            if node.is_on(key) && detector.is_none() {
                let line = node.key(key).map_or(0, |node| node.line);
                let path = format!("failure.{key}");
                let message = format!("\"{key}\" follows a suspicion, but there is no \"detector\"");
                self.report("combination", line, &path, message, "a detector such as { heartbeat: 10s, timeout: 30s }");
            }
        }

        FailureHandling {
            detector,
            reassign: node.is_on("reassign"),
            failover: node.is_on("failover"),
            hedge: node.key("hedge").and_then(Node::number),
            checkpoint: node.key("checkpoint").and_then(duration).filter(|&every| every > Time::ZERO),
            checkpoint_cost: self.checkpoint_cost(node),
            breaker: node.key("breaker").map(|node| CircuitBreaker {
                failures: node.key("failures").and_then(Node::whole).map_or(1, |count| count as u32),
                pause: node.key("pause").and_then(duration).unwrap_or_default(),
            }),
        }
    }

    pub(in crate::scenario) fn crashes(&self) -> Vec<ScriptedCrash> {
        self.root.get("failure.crashes").map_or(&[][..], Node::items).iter().map(crash).collect()
    }

    fn checkpoint_cost(&mut self, failure: &Node) -> Time {
        if failure.key("checkpoint").is_none()
            && let Some(cost) = failure.key("checkpoint_cost")
        {
            let message = "checkpoints have a cost, but no interval";
            let expected = "an interval such as checkpoint: 5m";
            self.report("combination", cost.line, "failure.checkpoint_cost", message.to_owned(), expected);
        }

        let cost = value_or_default(&FAILURE, failure, "checkpoint_cost");
        cost.as_ref().and_then(duration).unwrap_or_default()
    }

    fn detector(&mut self, node: &Node) -> FailureDetector {
        let time = |key: &str| value_or_default(&DETECTOR, node, key).as_ref().and_then(duration).unwrap_or_default();
        let heartbeat = time("heartbeat");
        let timeout = time("timeout");
        if heartbeat == Time::ZERO || timeout <= heartbeat {
            let message = format!("a silence of {timeout} is normal with a heartbeat every {heartbeat}");
            let line = node.key("timeout").unwrap_or(node).line;
            self.report("combination", line, "failure.detector.timeout", message, "a timeout above the heartbeat");
        }

        let is_by_agents = node.key("run_by").and_then(Node::text) == Some("agents");
        FailureDetector { heartbeat, timeout, run_by: if is_by_agents { RunBy::Agents } else { RunBy::Harness } }
    }
}

fn downtime(node: &Node) -> Time {
    if node.text() == Some("never") { Time::MAX } else { duration(node).unwrap_or_default() }
}

fn crash(node: &Node) -> ScriptedCrash {
    ScriptedCrash {
        agent: node.key("agent").and_then(Node::whole).map_or(0, |agent| agent as u32),
        at: node.key("at").and_then(duration).unwrap_or_default(),
        recovery: node.key("recovery").map(downtime),
    }
}
