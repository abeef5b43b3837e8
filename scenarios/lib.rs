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
    built_in!("lessons/cap"),
    built_in!("lessons/server"),
    built_in!("lessons/peak"),
];

/// Former versions of scenarios, for the baselines that were recorded of them.
pub static FORMER: &[BuiltIn] = &[built_in!("teams-0.4"), built_in!("teams-0.5")];
/// For each of them, the scenario that it was, and the last model version in which it had that name.
pub const REPLACED: [(&str, &str, u64); 2] = [("teams-0.4", "teams", 5), ("teams-0.5", "teams", 6)];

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

/// The table of list prices.
pub static PRICES: &str = include_str!("prices/built-in.yaml");
/// The template of a list of tasks.
pub const TASKS_TEMPLATE: &str = include_str!("plans/template.yaml");
/// The template of a study.
pub const STUDY_TEMPLATE: &str = include_str!("starters/study.yaml");
/// The plan that the help uses as its example.
pub const WEB_SHOP_PLAN: &str = include_str!("plans/web-shop.md");
