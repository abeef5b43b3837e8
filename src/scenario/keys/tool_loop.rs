//! Keys for coding agents: `tool_loop` in a profile, task sizes, and `teamwork`.

use crate::problem::quantity::Unit;
use crate::scenario::keys::key::{Expects, Key, Section, key, section};

const SIGMA: Expects = Expects::Number(0.0, 5.0);
const TOKENS: Expects = Expects::Either(&[Expects::Number(0.0, 1e8), Expects::Tokens]);
const CALL_COUNT: Expects = Expects::Number(0.0, 1e3);

pub(super) const TIME: Key =
    key("time", Expects::Duration, "(from the calls)", "Mean time of a task for one tool-loop agent.");
pub(super) const CALLS: Key =
    key("calls", Expects::Positive, "(from the time, else the profile's)", "Mean calls of a task in a tool loop.");
pub(super) const SCALE: Key = key("scale", Expects::Positive, "1", "Factor on the time and calls of a tool-loop task.");

pub(super) static UNCERTAINTY: Section = section(
    "Sigmas of two lognormal factors with mean 1 on a stated time or number of calls.",
    &[
        key("job", SIGMA, "0.3", "Factor shared by all tasks of a run."),
        key("task", SIGMA, "0.3", "Factor drawn for each task."),
    ],
);

pub(super) static TOOL_LOOP: Section = section(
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
        key("cache_lifetime", Expects::Duration, "1h", "Idle or tool time after which the context is written again."),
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

pub(super) static TEAMWORK: Section = section(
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
