//! Keys of a profile: latency, tokens, batching and faults of one kind of agent.

use crate::problem::quantity::Unit;
use crate::scenario::key::{Expects, Key, MAX_AGENTS, Section, key, needed, section};
use crate::scenario::keys::habits::HABITS;
use crate::scenario::keys::learned_profile::BEHAVIOUR;
use crate::scenario::keys::prices::PRICES;
use crate::scenario::sections::tool_loop::TOOL_LOOP;

const SECONDS: Expects = Expects::Dist(Unit::Seconds);
/// Token count of a call.
const TOKENS: Expects = Expects::Count(0, u32::MAX as u64);
/// Standard deviation of a logarithm.
const SIGMA: Expects = Expects::Number(0.0, 5.0);

pub(in crate::scenario) const PROFILE_OR_NAME: Expects =
    Expects::Either(&[Expects::ProfileName, Expects::Section(&PROFILE)]);

/// Largest value of `escalation.after`. Even two levels of escalation then stay below the failures that count as a
/// livelock.
const MAX_FAILURES: u64 = 100;

pub(in crate::scenario) static ESCALATION: Section = section(
    "Who takes over a task that keeps failing: a stronger profile, a person, or first one and then the other.",
    &[
        needed("after", Expects::Count(1, MAX_FAILURES), "Failed attempts after which a task moves up one level."),
        key("profile", PROFILE_OR_NAME, "(none)", "Profile whose speed, tokens, errors and prices then apply."),
        key("person", SECONDS, "(none)", "Time in which a person does the task correctly."),
        key("people", Expects::Count(1, MAX_AGENTS), "1", "People who take such tasks, one at a time each."),
    ],
);

const CONFLICT_COST: Expects =
    Expects::Either(&[Expects::OneOf(&[("redo", "the whole task is done again")]), Expects::Duration]);

/// Profile, in a file of its own or inside a scenario.
pub static PROFILE: Section = section(
    "Latency, tokens, batching and faults of one kind of agent.",
    &[
        key("name", Expects::Text, "(the name of the file)", "Name in tables."),
        key("about", Expects::Text, "(nothing)", "Description."),
        key("origin", Expects::Text, "(nothing)", "Source of the parameters, and their accuracy."),
        key("base", Expects::ProfileName, "(none)", "Profile that provides all parameters that are not given here."),
        key(
            "latency",
            LATENCY,
            "10s",
            "Latency of a call; a distribution is that of a task of mean size, and times scale with size.",
        ),
        key(
            "variation",
            Expects::Section(&VARIATION),
            "{}",
            "Random effects of runs, agents, rounds and calls on the latency.",
        ),
        key(
            "input_tokens_per_second",
            Expects::Positive,
            "(that of the base; else reading takes no time)",
            "Input tokens a second that a call reads, other than from the prompt cache.",
        ),
        key(
            "cached_tokens_per_second",
            Expects::Positive,
            "(that of the base; else reading them takes no time)",
            "Input tokens a second that a call reads from the prompt cache.",
        ),
        key("tool", SECONDS, "(none)", "Time of the agent's own tool use after each call that works on tasks."),
        key(
            "tokens",
            Expects::Section(&TOKEN_COUNTS),
            "(as below, and a call does not read the outputs that its tasks depend on)",
            "Input and output tokens of a call, which also reads the outputs of dependencies new to its agent.",
        ),
        key(
            "tool_loop",
            Expects::Section(&TOOL_LOOP),
            "(one call for each task)",
            "Model of a coding agent; replaces latency, tokens and batching.",
        ),
        key("prices", Expects::Section(&PRICES), "(those of the scenario)", "Prices of its tokens."),
        key(
            "server",
            Expects::Section(&SERVER),
            "(none)",
            "Server that these agents share, unless the scenario states servers. The latency is that of a call alone.",
        ),
        key(
            "rate_limit",
            Expects::Section(&RATE_LIMIT),
            "(none)",
            "Limit at which the calls of these agents wait, unless the scenario states rate_limits.",
        ),
        key("log", Expects::Section(&LOG), "(none)", "Load of the log that the profile was learned from."),
        key("batching", Expects::Section(&BATCHING), "{}", "Number of tasks of a call."),
        key("error_rate", Expects::Probability, "0", "Probability that the output of an attempt is wrong."),
        key(
            "detection",
            Expects::Probability,
            "1",
            "Probability that a wrong output is detected and redone; otherwise it stays wrong. With a vote under agreement and no conflicts, the default is 0.",
        ),
        key(
            "conflict_probability",
            Expects::Probability,
            "0",
            "Probability that an attempt conflicts with each task of another agent that was accepted while it ran, unless both name their files and share none.",
        ),
        key(
            "conflict_cost",
            CONFLICT_COST,
            "redo",
            "Time in which the agent resolves such a conflict once it is detected, with tokens in proportion.",
        ),
        key(
            "premature_completion",
            Expects::Probability,
            "0",
            "Probability that a task is reported as completed although it is not.",
        ),
        key("no_progress", Expects::Probability, "0", "Probability that a call changes nothing."),
        key(
            "orphan_rate",
            Expects::Probability,
            "0",
            "Probability that a granted claim becomes an orphan: its owner never works on it.",
        ),
        key("lease", Expects::Duration, "(never)", "Time after which an orphaned claim is released."),
        key("crash_rate", Expects::Probability, "0", "Probability that the agent crashes at some moment of a call."),
        key("recovery", RECOVERY, "30s", "Time until a crashed agent is available again."),
        key(
            "half_crash",
            Expects::Probability,
            "0",
            "Probability that the first effects of a crashed step stay: writes without a completion, claims without work.",
        ),
        key(
            "duplicate_spawn",
            Expects::Probability,
            "0",
            "Probability that the harness starts an agent twice for one step; both calls are billed.",
        ),
        key("stall_rate", Expects::Probability, "0", "Probability that a step stalls."),
        key("stall", SECONDS, "60s", "Duration of a stall."),
        key("omission", Expects::Probability, "0", "Probability that a message of the agent is never sent."),
        key(
            "equivocation",
            Expects::Probability,
            "0",
            "Probability that a message of the agent gives half of the honest members another value.",
        ),
        key("model", Expects::Text, "(all together)", "Model of the learned behaviour that the agent follows."),
        key(
            "behaviour",
            Expects::Section(&BEHAVIOUR),
            "(none)",
            "Learned policy, written by brooks calibrate; replaces the parameters above.",
        ),
        key(
            "habits",
            Expects::Section(&HABITS),
            "(those of the base)",
            "How the agent works at a task board; replaces latency, tokens and batching.",
        ),
    ],
);

const RECOVERY: Expects = Expects::Either(&[Expects::OneOf(&[("never", "the agent has crashed for good")]), SECONDS]);

const LATENCY: Expects = Expects::Either(&[
    Expects::OneOf(&[("recorded", "recorded time and tokens of each task, with workload: trace")]),
    SECONDS,
    Expects::Section(&LATENCY_BY_TOKENS),
    Expects::Section(&LATENCY_BY_TASK),
]);

static LATENCY_BY_TOKENS: Section = section(
    "ttft + output tokens / tokens_per_second.",
    &[
        key("ttft", Expects::Duration, "(that of the base, or 0s)", "Time to the first token."),
        key("tokens_per_second", Expects::Positive, "(that of the base; else required)", "Output tokens a second."),
        PER,
    ],
);

static LATENCY_BY_TASK: Section = section(
    "Sum of the times of the tasks of a call.",
    &[
        key("task", SECONDS, "(that of the base; else required)", "Time of one task of mean size."),
        key("idle", SECONDS, "(that of the base, else as task)", "Time of a call that works on no task."),
        key("mean", Expects::Duration, "(that of task)", "Mean time of a task. The shape of the distribution stays."),
        key(
            "cv",
            Expects::Number(0.0, 10.0),
            "(that of task)",
            "Spread of task times: standard deviation / mean. Exponential and gamma times become gamma, others lognormal.",
        ),
        PER,
    ],
);

const PER: Key = key("per", SPREAD_OF, "(that of the base, else task)", "Unit for which the spread of times is drawn.");

const SPREAD_OF: Expects = Expects::OneOf(&[
    ("task", "the task: every attempt on it, by any agent, has the same difficulty"),
    ("attempt", "the attempt: each start on the task draws anew"),
]);

static RATE_LIMIT: Section = section(
    "Rate limit of the profile's provider: a token bucket.",
    &[
        needed("requests_per_minute", Expects::Count(1, u64::MAX), "Calls a minute."),
        key("burst", Expects::Count(1, u64::MAX), "(those of a minute)", "Calls that may come at once."),
    ],
);

static SERVER: Section =
    section("Server of the profile's model. Its calls slow each other down.", &[SLOTS, CONTENTION]);

pub(in crate::scenario) const SLOTS: Key =
    key("slots", Expects::Count(1, 1_000_000), "(no limit)", "Calls in service at once. Others wait their turn.");

pub(in crate::scenario) const CONTENTION: Key = key(
    "contention",
    Expects::Probability,
    "0",
    "With k calls in service, each runs 1 + contention * (k - 1) times slower.",
);

static LOG: Section = section(
    "Written by brooks calibrate. It changes no run; a sweep says where it goes beyond this load.",
    &[
        key(
            "concurrency",
            Expects::Count(1, u32::MAX as u64),
            "(unknown)",
            "Number of calls or requests under way that 85 % of them did not exceed.",
        ),
        key(
            "best_minute",
            Expects::Count(1, u32::MAX as u64),
            "(unknown)",
            "Most answers in 60 s, if many calls failed quickly, as under a rate limit.",
        ),
        key(
            "calls_per_task",
            Expects::Positive,
            "(a task is one call)",
            "Mean calls of a task that is a whole request.",
        ),
    ],
);

static VARIATION: Section = section(
    "Standard deviations of the logarithm of latency: four additive random effects.",
    &[
        key("run", SIGMA, "0", "Effect shared by all calls of a run."),
        key("agent", SIGMA, "0", "Effect shared by all calls of an agent."),
        key("round", SIGMA, "0", "Effect shared by all calls of a round."),
        key("call", SIGMA, "0", "Effect of each call."),
    ],
);

static TOKEN_COUNTS: Section = section(
    "Output = overhead + verbosity x task sizes + messages; input = system + board + messages + context.",
    &[
        key("system", TOKENS, "0", "Input tokens of the fixed prompt."),
        key("board_per_task", TOKENS, "0", "Input tokens for each task on the board."),
        key("per_message", TOKENS, "0", "Tokens of a message: output of its sender, input of each reader."),
        key(
            "per_artifact",
            TOKENS,
            "0",
            "Input tokens of an artifact that a call reads or changes, unless its agent has a current copy.",
        ),
        key("briefing", TOKENS, "0", "Input tokens of the briefing that an agent reads in its first call."),
        key(
            "history_limit",
            TOKENS,
            "0",
            "Most input tokens of the agent's context: its briefing, its own output and what it has read.",
        ),
        key("verbosity", Expects::Number(0.0, 1e6), "1", "Output tokens per token of useful work."),
        key(
            "output",
            Expects::Number(0.0, 1e9),
            "(verbosity x the size)",
            "Output tokens of a task of mean size, whatever that size is; sets the verbosity.",
        ),
        key("overhead", TOKENS, "0", "Output tokens of every call besides the tasks."),
        key("cached_share", Expects::Probability, "0", "Proportion of input tokens read from the cache."),
        key(
            "cache_lifetime",
            Expects::Duration,
            "(no prompt cache)",
            "Time for which a prompt cache keeps a prompt after it was last sent; not with cached_share above 0.",
        ),
    ],
);

static BATCHING: Section = section(
    "Number of tasks of a call.",
    &[
        key("tasks", BATCH_SIZE, "1", "Most own tasks of a call: a number, all, or a distribution of numbers."),
        key(
            "unowned",
            UNOWNED_BATCH_SIZE,
            "(that of the base, else as tasks)",
            "Most tasks without an owner; also guided: an equal share of the ready ones, rounded up.",
        ),
        key(
            "ahead",
            Expects::Probability,
            "0",
            "Probability that a call continues with tasks whose dependencies it has just written.",
        ),
    ],
);

const UNOWNED_BATCH_SIZE: Expects = Expects::Either(&[
    Expects::Count(1, u32::MAX as u64),
    Expects::OneOf(&[
        ("all", "all tasks that it sees"),
        ("guided", "an equal share of the ready tasks for each agent, rounded up (guided self-scheduling)"),
    ]),
    Expects::Dist(Unit::Count),
]);

const BATCH_SIZE: Expects = Expects::Either(&[
    Expects::Count(1, u32::MAX as u64),
    Expects::OneOf(&[("all", "all tasks that it owns or sees")]),
    Expects::Dist(Unit::Count),
]);
