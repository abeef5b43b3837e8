//! Reads the keys for coding agents: `tool_loop` in a profile, task sizes, and `teamwork`.

use crate::engine::key_of;
use crate::problem::quantity::{self, Unit};
use crate::scenario::node::{Node, NodeKind};
use crate::scenario::resolver::Resolver;
use crate::team::tool_loop::{Effort, Efforts, Setup, Teamwork, ToolLoop};

/// Profile keys of the one-call model, which a tool loop replaces.
const ONE_CALL_KEYS: [&str; 8] = [
    "latency",
    "variation",
    "tool",
    "tokens",
    "batching",
    "input_tokens_per_second",
    "cached_tokens_per_second",
    "behaviour",
];

/// Keys that state the size of a task.
pub(super) const EFFORT_KEYS: [&str; 3] = ["time", "calls", "scale"];

impl Resolver<'_> {
    /// Applies the `tool_loop` of a profile to that of its base. `path_of` returns the path of a key of the profile.
    pub(super) fn overlay_tool_loop(&mut self, profile: &Node, path_of: &dyn Fn(&str) -> String) {
        if let Some(node) = profile.key("tool_loop") {
            let mut agent = self.tool_loop.take().unwrap_or_default();
            if let Some(calls) = node.key("calls") {
                agent.calls = self.dist(calls, Unit::Count, &path_of("tool_loop.calls"));
            }
            read_agent(&mut agent, node);
            if agent.compact_at <= agent.compact_to.max(agent.context) {
                let message = format!("compacting at {} tokens leaves no room to work", agent.compact_at);
                let expected = format!("more than context ({}) and compact_to ({})", agent.context, agent.compact_to);
                self.report("combination", node.line, &path_of("tool_loop.compact_at"), message, &expected);
            }
            if agent.seconds_per_call() <= 0.0 {
                let (message, expected) = ("calls take no time".to_owned(), "call_time, tool_time or output above 0");
                self.report("combination", node.line, &path_of("tool_loop"), message, expected);
            }
            self.tool_loop = Some(agent);
        }
        for key in ONE_CALL_KEYS {
            if let Some(node) = profile.key(key).filter(|_| self.tool_loop.is_some()) {
                let message = format!("\"{key}\" has no effect on an agent with a tool loop");
                self.report("combination", node.line, &path_of(key), message, "keys under tool_loop instead");
            }
        }
    }

    /// Reads the times and calls that a workload and its listed tasks state.
    pub(super) fn efforts(&mut self, workload: &Node) -> Efforts {
        let mut efforts = Efforts::default();
        efforts.common = self.effort(workload, "workload", efforts.common);
        if let Some(node) = workload.key("uncertainty") {
            read(node, Node::number, &mut [("job", &mut efforts.job_spread), ("task", &mut efforts.task_spread)]);
        }
        for (index, task) in workload.key("tasks").map_or(&[][..], Node::items).iter().enumerate() {
            if EFFORT_KEYS.iter().all(|key| task.key(key).is_none()) {
                continue;
            }
            let path = format!("workload.tasks[{index}]");
            if let Some(size) = task.key("size") {
                let message = "the task has two sizes".to_owned();
                self.report("combination", size.line, &format!("{path}.size"), message, "size, or time and calls");
            }
            let id = task.key("id").and_then(Node::text).unwrap_or_default();
            efforts.listed.insert(key_of(id), self.effort(task, &path, efforts.common));
        }
        efforts
    }

    fn effort(&mut self, node: &Node, path: &str, default: Effort) -> Effort {
        let (seconds, calls) = (node.key("time").and_then(duration), node.key("calls").and_then(Node::number));
        if seconds == Some(0.0) {
            let message = "the task takes no time".to_owned();
            self.report("out-of-range", node.line, &format!("{path}.time"), message, "a duration above 0");
        }
        let base = if seconds.or(calls).is_some() { Effort { seconds, calls, scale: 1.0 } } else { default };
        Effort { scale: node.key("scale").and_then(Node::number).unwrap_or(base.scale), ..base }
    }
}

fn read_agent(agent: &mut ToolLoop, node: &Node) {
    let numbers = &mut [
        ("tokens_per_second", &mut agent.tokens_per_second),
        ("output", &mut agent.output),
        ("pace_spread", &mut agent.pace_spread),
        ("job_spread", &mut agent.job_spread),
        ("context", &mut agent.context),
        ("growth", &mut agent.growth),
        ("first_cached", &mut agent.first_cached),
        ("cache_miss", &mut agent.cache_miss),
        ("uncached", &mut agent.uncached),
        ("compact_at", &mut agent.compact_at),
        ("compact_to", &mut agent.compact_to),
        ("compact_output", &mut agent.compact_output),
        ("keep_context", &mut agent.keep_context),
        ("orientation", &mut agent.orientation),
    ];
    read(node, |value| value.number().or_else(|| Unit::Tokens.read(value.text()?).ok()), numbers);
    let times = &mut [
        ("call_time", &mut agent.call_time),
        ("tool_time", &mut agent.tool_time),
        ("cache_lifetime", &mut agent.cache_lifetime),
        ("compact_time", &mut agent.compact_time),
    ];
    read(node, duration, times);
}

/// Reads `teamwork.setup`.
pub(super) fn setup(root: &Node) -> Option<Setup> {
    Some(match root.get("teamwork.setup")?.text()? {
        "peers" => Setup::Peers,
        "subagents" => Setup::Subagents,
        "teammates" => Setup::Teammates,
        _ => Setup::Worktrees,
    })
}

/// Reads the overheads under `teamwork`.
pub(super) fn teamwork(root: &Node) -> Teamwork {
    let mut teamwork = Teamwork::default();
    let Some(node) = root.key("teamwork") else { return teamwork };
    let numbers = &mut [
        ("join", &mut teamwork.join),
        ("talk", &mut teamwork.talk),
        ("integrate", &mut teamwork.integrate),
        ("resolve", &mut teamwork.resolve),
        ("plan", &mut teamwork.plan),
        ("report", &mut teamwork.report),
        ("spread", &mut teamwork.spread),
        ("subagent_cached", &mut teamwork.subagent_cached),
        ("chatter", &mut teamwork.chatter),
        ("file_conflict", &mut teamwork.file_conflict),
        ("coupled_conflict", &mut teamwork.coupled_conflict),
        ("unknown_conflict", &mut teamwork.unknown_conflict),
        ("unknown_overlap", &mut teamwork.unknown_overlap),
    ];
    read(node, Node::number, numbers);
    let times = &mut [
        ("dispatch", &mut teamwork.dispatch),
        ("spawn", &mut teamwork.spawn),
        ("spawn_next", &mut teamwork.spawn_next),
        ("synthesis", &mut teamwork.synthesis),
    ];
    read(node, duration, times);
    teamwork.all_integrate = node.key("all_integrate").is_some_and(|value| value.kind == NodeKind::Bool(true));
    teamwork
}

/// Overwrites the fields whose keys are given.
fn read(node: &Node, parse: fn(&Node) -> Option<f64>, fields: &mut [(&str, &mut f64)]) {
    for (key, field) in fields {
        **field = node.key(key).and_then(parse).unwrap_or(**field);
    }
}

fn duration(node: &Node) -> Option<f64> {
    quantity::duration(node.text()?).ok()
}
