//! The texts of the scenarios, profiles and prices that are built into brooks. Start with [`SCENARIOS`].
//!
//! This crate is a part of `brooks`, and only what `brooks` re-exports is promised to stay compatible.

/// File that is part of the program.
#[derive(Clone, Copy, Debug)]
pub struct BuiltIn {
    /// Name on the command line and in scenarios.
    pub name: &'static str,
    /// Path in the repository, for messages.
    pub path: &'static str,
    /// Content.
    pub text: &'static str,
}

/// Embeds a file of the repository, by its folder and name.
macro_rules! built_in {
    ($name:literal) => {
        built_in!("", $name)
    };
    ($folder:literal, $name:literal) => {
        BuiltIn {
            name: $name,
            path: concat!("scenarios/", $folder, $name, ".yaml"),
            text: include_str!(concat!($folder, $name, ".yaml")),
        }
    };
}

/// Scenarios, simplest first.
pub static SCENARIOS: &[BuiltIn] = &[
    built_in!("hello"),
    built_in!("teams"),
    built_in!("paper"),
    built_in!("amdahl"),
    built_in!("gustafson"),
    built_in!("gunther"),
    built_in!("stragglers"),
    built_in!("conflicts"),
    built_in!("lead-bottleneck"),
    built_in!("specialists"),
    built_in!("lost-update"),
    built_in!("forgotten-claim"),
    built_in!("load-balancing"),
    built_in!("retry-storm"),
    built_in!("discovery"),
    built_in!("map-reduce"),
    built_in!("pipeline"),
    built_in!("group-chat"),
    built_in!("bench"),
];

/// Presets of published figures, each with its source and tolerance; see scenarios/published/README.md.
pub static PUBLISHED: &[BuiltIn] = &[
    built_in!("published/kim-single"),
    built_in!("published/kim-independent"),
    built_in!("published/kim-decentralized"),
    built_in!("published/kim-centralized"),
    built_in!("published/kim-hybrid"),
    built_in!("published/token-coherence"),
    built_in!("published/messages"),
    built_in!("published/chen-votes"),
    built_in!("published/correlated-voters"),
    built_in!("published/error-propagation"),
    built_in!("published/debate"),
    built_in!("published/coagent"),
    built_in!("published/cursor"),
    built_in!("published/dpbench-three"),
    built_in!("published/dpbench-five"),
    built_in!("published/agentic-flict"),
    built_in!("published/cooperbench"),
    built_in!("published/gascity"),
    built_in!("published/faulty-members"),
    built_in!("published/work-stealing"),
];

/// Small worlds of the lessons on distributed systems.
pub static LESSON_SCENARIOS: &[BuiltIn] = &[
    built_in!("lessons/network"),
    built_in!("lessons/chat"),
    built_in!("lessons/store"),
    built_in!("lessons/paxos"),
    built_in!("lessons/election"),
    built_in!("lessons/liars"),
    built_in!("lessons/locks"),
    built_in!("lessons/crash"),
    built_in!("lessons/claims"),
    built_in!("lessons/forgetful"),
    built_in!("lessons/commit"),
    built_in!("lessons/log"),
    built_in!("lessons/board"),
    built_in!("lessons/cap"),
    built_in!("lessons/server"),
    built_in!("lessons/peak"),
    built_in!("lessons/stack"),
];

/// Scenarios that no list shows, but that stored baselines can name as their source.
pub static UNLISTED: &[BuiltIn] = &[built_in!("teams-0.4"), built_in!("teams-0.5"), built_in!("paper-0.6")];

/// Profiles.
pub static PROFILES: &[BuiltIn] = &[
    built_in!("profiles/", "plain"),
    built_in!("profiles/", "strong"),
    built_in!("profiles/", "quick"),
    built_in!("profiles/", "sonnet-like"),
    built_in!("profiles/", "gpt-like"),
    built_in!("profiles/", "gemini-like"),
    built_in!("profiles/", "claude-sonnet-4.6"),
    built_in!("profiles/", "gpt-5.2"),
    built_in!("profiles/", "gemini-3-flash"),
    built_in!("profiles/", "coding-agent"),
];

/// Means of all 1,413 runs of arXiv 2603.12229: over the finished runs of each task suite, and then over the suites.
///
/// From `github.com/emieczkowski/distributed-llm-teams`; MIT License, Copyright (c) 2026 Elizabeth Mieczkowski.
pub static PAPER_RUNS: &str = include_str!("measured/paper.csv");
/// The 95 % intervals of the speedups in [`PAPER_RUNS`], as `scripts/paper_intervals.py` computes them.
pub static PAPER_INTERVALS: &str = include_str!("measured/paper_intervals.csv");
/// The table of list prices.
pub static PRICES: &str = include_str!("prices/built-in.yaml");
/// A scenario that is made to be edited.
pub struct Starter {
    /// Name after `brooks new --from`.
    pub name: &'static str,
    /// The question that it answers.
    pub question: &'static str,
    /// The commands to try on it, with `FILE` for its path.
    pub next: &'static str,
    /// Content.
    pub text: &'static str,
}

/// Starters, in the order in which they are listed.
pub static STARTERS: &[Starter] = &[
    Starter {
        name: "job",
        question: "How many agents suit my job, given their latency, errors and conflicts?",
        next: "brooks sweep FILE",
        text: include_str!("starters/job.yaml"),
    },
    Starter {
        name: "tasks",
        question: "How many coding agents should work on my list of tasks?",
        next: "brooks forecast FILE, brooks plan FILE, brooks sweep FILE",
        text: include_str!("plans/template.yaml"),
    },
    Starter {
        name: "study",
        question: "Which team is best under which latency, errors and conflicts?",
        next: "brooks sweep FILE, or with -o DIR to keep the tables",
        text: include_str!("starters/study.yaml"),
    },
    Starter {
        name: "unreliable",
        question: "How much does one unreliable member slow down a team with a lead?",
        next: "brooks sweep FILE",
        text: include_str!("starters/unreliable.yaml"),
    },
    Starter {
        name: "debate",
        question: "What does a debate cost in time and money?",
        next: "brooks sweep FILE",
        text: include_str!("starters/debate.yaml"),
    },
    Starter {
        name: "token-limit",
        question: "How fast can map and reduce go under a token limit?",
        next: "brooks sweep FILE",
        text: include_str!("starters/token-limit.yaml"),
    },
    Starter {
        name: "review",
        question: "What does an expensive reviewer add to cheap workers?",
        next: "brooks sweep FILE",
        text: include_str!("starters/review.yaml"),
    },
    Starter {
        name: "growing",
        question: "How much more gets done if the job grows with the team?",
        next: "brooks sweep FILE",
        text: include_str!("starters/growing.yaml"),
    },
    Starter {
        name: "stream",
        question: "How many agents answer a stream of tasks within a deadline?",
        next: "brooks optimal FILE --response-time 2m",
        text: include_str!("starters/stream.yaml"),
    },
    Starter {
        name: "router",
        question: "What does a router save if most requests are easy?",
        next: "brooks sweep FILE",
        text: include_str!("starters/router.yaml"),
    },
    Starter {
        name: "critic",
        question: "How many review rounds should a writer get?",
        next: "brooks sweep FILE",
        text: include_str!("starters/critic.yaml"),
    },
    Starter {
        name: "supervisor",
        question: "What does a supervisor that delegates to specialists cost?",
        next: "brooks sweep FILE, brooks compare FILE OTHER",
        text: include_str!("starters/supervisor.yaml"),
    },
    Starter {
        name: "swarm",
        question: "What does a swarm of agents with handoffs cost?",
        next: "brooks sweep FILE, brooks compare FILE OTHER",
        text: include_str!("starters/swarm.yaml"),
    },
    Starter {
        name: "pool",
        question: "How many workers does this load of requests need?",
        next: "brooks sweep FILE",
        text: include_str!("starters/pool.yaml"),
    },
];

/// The plan that the help uses as its example.
pub const WEB_SHOP_PLAN: &str = include_str!("plans/web-shop.md");
