//! Reads the keys for coding agents: `tool_loop` in a profile, the effort of tasks, and `teamwork`.
//!
//! A coding agent has a tool loop: it works on a task in many model calls, with tool runs between them. The effort of
//! a task is the time or the number of calls that it takes. `teamwork` holds the extra calls and times that arise when
//! agents work at the same time. Many of these grow with the overlap of two tasks, which runs from 0 to 1.

use crate::engine::key_of;
use crate::problem::quantity::Unit;
use crate::scenario::key::{Expects, Key, Section, key, section};
use crate::scenario::resolver::Resolver;
use crate::scenario::syntax::node::Node;
use crate::team::tool_loop::{Effort, Efforts, Setup, Teamwork, ToolLoop};

const SIGMA: Expects = Expects::Number(0.0, 5.0);
const TOKENS: Expects = Expects::Either(&[Expects::Number(0.0, 1e8), Expects::Tokens]);
const CALL_COUNT: Expects = Expects::Number(0.0, 1e3);

pub(in crate::scenario) const TIME: Key = key(
    "time",
    Expects::Duration,
    "(from the calls)",
    "Mean time of a task for one agent. It replaces the mean of a latency.",
);
pub(in crate::scenario) const CALLS: Key =
    key("calls", Expects::Positive, "(from the time, else the profile's)", "Mean calls of a task in a tool loop.");
pub(in crate::scenario) const SCALE: Key =
    key("scale", Expects::Positive, "1", "Factor on the time and calls of a tool-loop task.");

pub(in crate::scenario) static UNCERTAINTY: Section = section(
    "Sigmas of two lognormal factors with mean 1 on a stated time or number of calls.",
    &[
        key("job", SIGMA, "0.3", "Factor shared by all tasks of a run."),
        key("task", SIGMA, "0.3", "Factor drawn for each task."),
    ],
);

pub(in crate::scenario) static TOOL_LOOP: Section = section(
    "A task is a loop of model calls and tools in a growing context. Numbers are means.",
    &[
        key("calls", Expects::Dist(Unit::Count), "lognormal(median=30, sigma=0.8)", "Calls of a task of unknown size."),
        key("call_time", Expects::Duration, "1.7s", "Time of a call apart from its output."),
        key("tokens_per_second", Expects::Positive, "118", "Output speed."),
        key("output", TOKENS, "430", "Output tokens of a call."),
        key("tool_time", Expects::Duration, "2.5s", "Tool time after a call."),
        key("pace_spread", SIGMA, "0.25", "Sigma of a factor on the time per call, drawn for each task."),
        key("job_spread", SIGMA, "0.5", "Sigma of a factor on calls that all tasks of a run share."),
        key("context", TOKENS, "33000", "Input tokens of the first call in a fresh context."),
        key("growth", TOKENS, "1100", "Input tokens added by each call."),
        key("first_cached", Expects::Probability, "0.75", "Share of a fresh context that is read from the cache."),
        key("cache_miss", Expects::Probability, "0", "Share of the previous input that a call has to write again."),
        key("uncached", Expects::Probability, "0", "Share of new input billed as plain input, not as a cache write."),
        key(
            "cache_lifetime",
            Expects::Duration,
            "(`prices.cache_lifetime`, else 1h)",
            "Time from the sending of a call until its prompt expires from the cache.",
        ),
        key("compact_at", TOKENS, "167000", "Context size above which it is compacted."),
        key("compact_to", TOKENS, "52000", "Context size after a compaction."),
        key("compact_time", Expects::Duration, "66s", "Time of a compaction."),
        key("compact_output", TOKENS, "4000", "Output tokens of a compaction."),
        key("keep_context", TOKENS, "80000", "A smaller context is kept for the next task; 0 always starts afresh."),
        key("orientation", CALL_COUNT, "4", "Calls that a fresh context needs to catch up with a job under way."),
    ],
);

const SETUP: Expects = Expects::OneOf(&[
    ("worktrees", "a harness starts each session in a worktree"),
    ("peers", "equals message each other"),
    ("subagents", "a lead spawns a fresh agent for each task and waits for all of them"),
    ("teammates", "a lead directs agents that stay for the whole job"),
]);

pub(in crate::scenario) static TEAMWORK: Section = section(
    "Overheads of tool-loop agents that work at the same time.",
    &[
        key("setup", SETUP, "(teammates under a lead, else worktrees)", "Set by the architecture of the same name."),
        key("join", CALL_COUNT, "1.1", "Calls of each agent to join the team."),
        key("talk", CALL_COUNT, "8.9", "Calls to talk about another agent's concurrent task, at full overlap."),
        key("integrate", Expects::Number(0.0, 10.0), "0.57", "Share of that task's calls to integrate it."),
        key("resolve", CALL_COUNT, "3.7", "Calls to resolve one merge conflict."),
        key("plan", CALL_COUNT, "25", "Calls of a lead to study and divide the job, at full overlap."),
        key("report", CALL_COUNT, "4.9", "Calls of a teammate to take a task and report on it."),
        key("all_integrate", Expects::Bool, "false", "Under a lead, workers integrate each other's tasks too."),
        key("spread", SIGMA, "0.3", "Sigma of a factor on these calls, drawn for each run."),
        key("dispatch", Expects::Duration, "111s", "Time to start an agent in a worktree, once for each agent."),
        key("spawn", Expects::Duration, "11s", "Time for a lead to hand out one task."),
        key("spawn_next", Expects::Duration, "4.6s", "Time for each further task of the same call."),
        key("synthesis", Expects::Duration, "20s", "Time for a lead to read the results of its subagents."),
        key(
            "subagent_cached",
            Expects::Probability,
            "0.3",
            "Largest share of a subagent's first input that is cached.",
        ),
        key("chatter", Expects::Probability, "0.16", "Least share of talk among peers and teammates."),
        key("file_conflict", Expects::Probability, "0.1", "Conflict probability for each file that two tasks write."),
        key("coupled_conflict", Expects::Probability, "0.75", "Conflict probability of identical write sets."),
        key("unknown_conflict", Expects::Probability, "0.08", "Conflict probability if a task names no files."),
        key("unknown_overlap", Expects::Probability, "0.05", "Overlap, from 0 to 1, if a task names no files."),
    ],
);

/// Profile keys of the one-call model, which a tool loop replaces.
const ONE_CALL_KEYS: [&str; 9] = [
    "latency",
    "variation",
    "tool",
    "tokens",
    "batching",
    "input_tokens_per_second",
    "cached_tokens_per_second",
    "behaviour",
    "habits",
];

/// Keys that state the effort of a task.
pub(in crate::scenario) const EFFORT_KEYS: [&str; 3] = ["time", "calls", "scale"];

impl Resolver<'_> {
    /// Applies the `tool_loop` of a profile to that of its base. `path_of` returns the path of a key of the profile.
    pub(in crate::scenario) fn overlay_tool_loop(&mut self, profile: &Node, path_of: &dyn Fn(&str) -> String) {
        if let Some(node) = profile.key("tool_loop") {
            let mut tool_loop = self.tool_loop.take().unwrap_or_default();
            if let Some(calls) = node.key("calls") {
                tool_loop.calls = self.dist(calls, Unit::Count, &path_of("tool_loop.calls"));
            }
            overlay_loop_parameters(&mut tool_loop, node);

            if tool_loop.compact_at <= tool_loop.compact_to.max(tool_loop.context) {
                let message = format!("compacting at {} tokens leaves no room to work", tool_loop.compact_at);
                let expected =
                    format!("more than context ({}) and compact_to ({})", tool_loop.context, tool_loop.compact_to);
                self.report("combination", node.line, &path_of("tool_loop.compact_at"), message, &expected);
            }
            if tool_loop.seconds_per_call() <= 0.0 {
                let message = "calls take no time".to_owned();
                let expected = "call_time, tool_time or output above 0";
                self.report("combination", node.line, &path_of("tool_loop"), message, expected);
            }
            self.tool_loop = Some(tool_loop);
        }

        if self.tool_loop.is_some() {
            self.reject_one_call_keys(profile, path_of);
        }
    }

    /// Reports each key of the profile that a tool loop replaces.
    fn reject_one_call_keys(&mut self, profile: &Node, path_of: &dyn Fn(&str) -> String) {
        for key in ONE_CALL_KEYS {
            if let Some(node) = profile.key(key) {
                let message = format!("\"{key}\" has no effect on an agent with a tool loop");
                self.report("combination", node.line, &path_of(key), message, "keys under tool_loop instead");
            }
        }
    }

    /// Reads the times and calls that a workload and its listed tasks state.
    pub(in crate::scenario) fn efforts(&mut self, workload: &Node) -> Efforts {
        let mut efforts = Efforts::default();
        efforts.common = self.effort(workload, "workload", efforts.common);
        if let Some(node) = workload.key("uncertainty") {
            overlay_fields(
                node,
                Node::number,
                &mut [("job", &mut efforts.job_spread), ("task", &mut efforts.task_spread)],
            );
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

    /// Reads the effort of a task. A stated time or number of calls replaces `default` entirely, including its scale.
    fn effort(&mut self, node: &Node, path: &str, default: Effort) -> Effort {
        let seconds = node.key("time").and_then(Node::seconds);
        let calls = node.key("calls").and_then(Node::number);
        if seconds == Some(0.0) {
            let message = "the task takes no time".to_owned();
            self.report("out-of-range", node.line, &format!("{path}.time"), message, "a duration above 0");
        }
        let base = if seconds.or(calls).is_some() { Effort { seconds, calls, scale: 1.0 } } else { default };
        Effort { scale: node.key("scale").and_then(Node::number).unwrap_or(base.scale), ..base }
    }
}

fn overlay_loop_parameters(tool_loop: &mut ToolLoop, node: &Node) {
    let numbers = &mut [
        ("tokens_per_second", &mut tool_loop.tokens_per_second),
        ("output", &mut tool_loop.output),
        ("pace_spread", &mut tool_loop.pace_spread),
        ("job_spread", &mut tool_loop.job_spread),
        ("context", &mut tool_loop.context),
        ("growth", &mut tool_loop.growth),
        ("first_cached", &mut tool_loop.first_cached),
        ("cache_miss", &mut tool_loop.cache_miss),
        ("uncached", &mut tool_loop.uncached),
        ("compact_at", &mut tool_loop.compact_at),
        ("compact_to", &mut tool_loop.compact_to),
        ("compact_output", &mut tool_loop.compact_output),
        ("keep_context", &mut tool_loop.keep_context),
        ("orientation", &mut tool_loop.orientation),
    ];
    overlay_fields(node, |value| value.number().or_else(|| Unit::Tokens.read(value.text()?).ok()), numbers);

    let times = &mut [
        ("call_time", &mut tool_loop.call_time),
        ("tool_time", &mut tool_loop.tool_time),
        ("cache_lifetime", &mut tool_loop.cache_lifetime),
        ("compact_time", &mut tool_loop.compact_time),
    ];
    overlay_fields(node, Node::seconds, times);
}

/// Reads `teamwork.setup`.
pub(in crate::scenario) fn setup(root: &Node) -> Option<Setup> {
    Some(match root.get("teamwork.setup")?.text()? {
        "peers" => Setup::Peers,
        "subagents" => Setup::Subagents,
        "teammates" => Setup::Teammates,
        _ => Setup::Worktrees,
    })
}

/// Reads the overheads under `teamwork`.
pub(in crate::scenario) fn teamwork(root: &Node) -> Teamwork {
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
    overlay_fields(node, Node::number, numbers);

    let times = &mut [
        ("dispatch", &mut teamwork.dispatch),
        ("spawn", &mut teamwork.spawn),
        ("spawn_next", &mut teamwork.spawn_next),
        ("synthesis", &mut teamwork.synthesis),
    ];
    overlay_fields(node, Node::seconds, times);
    teamwork.all_integrate = node.is_on("all_integrate");
    teamwork
}

/// Overwrites the fields whose keys are given.
fn overlay_fields(node: &Node, parse: fn(&Node) -> Option<f64>, fields: &mut [(&str, &mut f64)]) {
    for (key, field) in fields {
        **field = node.key(key).and_then(parse).unwrap_or(**field);
    }
}
