//! Table of the keys of a scenario. Checks, messages, docs and the JSON Schema are generated from it.
//!
//! The keys of a mechanism are declared beside their reader, such as `scenario/sections/failure.rs`.
//!
//! The descriptions use these terms:
//!
//! - A sweep simulates every combination of values on its axes. Each combination is a point.
//! - The advice is the team that a sweep recommends. It is close if other teams do almost as well.
//! - An axis lists conditions if each of its values gets advice of its own. On other axes, the advice picks one value.
//! - A run is censored if it is stopped at a limit, so that its true length is unknown.

mod check;
mod habits;
mod job_kinds;
mod learned_profile;
pub mod prices;
pub mod profile;
mod workflow;
mod workload;

pub use crate::scenario::key::{Expects, Key, MAX_AGENTS, MAX_REPLICATIONS, MAX_RESOURCES, Section};
pub use job_kinds::meanings_by_job;
pub(super) use workflow::{ENTRY, GROUPS, MOST_NESTED_GROUPS, NESTED_ENTRY, unnested};

use std::sync::LazyLock;

use crate::problem::quantity::Unit;
use crate::scenario::key::{AGENTS, key, needed, section};
use crate::scenario::keys::check::{ASSERT, CHECK};
use crate::scenario::keys::prices::PRICES;
use crate::scenario::keys::profile::{ESCALATION, PROFILE_OR_NAME};
pub(super) use crate::scenario::keys::workload::WORKLOAD;
use crate::scenario::sections::agreement::AGREEMENT;
use crate::scenario::sections::consistency::CONSISTENCY;
use crate::scenario::sections::failure::FAILURE;
use crate::scenario::sections::network::{KNOWLEDGE, NETWORK};
use crate::scenario::sections::provider::{API_ERRORS, RATE_LIMITS, RETRY};
use crate::scenario::sections::quality::VERIFICATION;
use crate::scenario::sections::quotas::QUOTAS;
use crate::scenario::sections::servers::SERVERS;
use crate::scenario::sections::tool_loop::TEAMWORK;
use crate::scenario::syntax::node::{PathStep, steps};
use crate::workload::MAX_TASKS;

const TEXTS: Expects = Expects::ListOf(&Expects::Text);

/// The top-level keys that only describe a scenario, or say how its runs are examined. None of them changes a run.
const DESCRIPTIVE_KEYS: [&str; 8] = ["name", "about", "question", "metric", "diagnosis", "check", "assert", "adaptive"];

/// Returns true if a path is, or lies within, a key that only describes a scenario.
pub(crate) fn is_descriptive(path: &str) -> bool {
    path.split(['.', '[']).next().is_some_and(|key| DESCRIPTIVE_KEYS.contains(&key))
}

/// Root of a scenario.
pub static SCENARIO: Section = section(
    "One team on one workload, and the axes of its sweep.",
    &[
        key("name", Expects::Text, "(the name of the file)", "Name in results."),
        key("about", Expects::Text, "(nothing)", "Description, in one or two sentences."),
        key("question", Expects::Text, "(nothing)", "Question that the scenario answers."),
        key(
            "metric",
            METRIC,
            "(quality if it differs between points, response_s if tasks arrive over time, else makespan_s)",
            "Figure that answers the question: the main chart of a sweep shows it.",
        ),
        needed("workload", Expects::Section(&WORKLOAD), "Tasks and their dependencies."),
        workflow::ROLES,
        workflow::TOOLS,
        key("order", ORDER, "list", "Order in which every protocol takes ready tasks of equal priority."),
        key("scaling", SCALING, "fixed", "Change of the workload with the team size."),
        key("team", Expects::Section(&TEAM), "(one agent of the profile plain)", "Agents of the team."),
        key(
            "architecture",
            Expects::Architecture,
            "self_claim",
            "Coordination protocol: a name, or a map from the name to its parameters.",
        ),
        key("teamwork", Expects::Section(&TEAMWORK), "(as below)", "Overheads of a team of tool-loop agents."),
        key("pacing", PACING, "async", "Synchronisation of the agents."),
        key("consistency", CONSISTENCY, "last_writer_wins", "Handling of concurrent writes to one artifact."),
        key("dependency_check", DEPENDENCY_CHECK, "claim", "Point at which open dependencies are detected."),
        key(
            "resources",
            Expects::MapOf("the name of a resource", &Expects::Section(&RESOURCE)),
            "(none)",
            "Shared resources, at most 8, such as a test runner, a reviewer or a rate limit; used in this order.",
        ),
        key("network", Expects::Section(&NETWORK), "(perfect)", "Network between the agents."),
        key(
            "failure",
            Expects::Section(&FAILURE),
            "(no detector)",
            "Detection of failures, and the reactions to them.",
        ),
        key("knowledge", KNOWLEDGE, "shared", "Knowledge of the board on which agents decide."),
        key("rate_limits", RATE_LIMITS, "(none)", "Rate limits and quotas of the provider of the models."),
        key("quotas", QUOTAS, "(none)", "Usage windows of a subscription, such as $40 every five hours."),
        key("servers", SERVERS, "(none, or those that a recording shows)", "Model servers that calls share."),
        key("api_errors", Expects::Section(&API_ERRORS), "(none)", "Failures of calls to the provider."),
        key("retry", Expects::Section(&RETRY), "(as below)", "Retries of failed calls."),
        key("verification", Expects::Section(&VERIFICATION), "(none)", "Verification of the outputs of tasks."),
        key(
            "propagation",
            Expects::Probability,
            "0",
            "Probability that a wrong output makes a task wrong that depends on it.",
        ),
        key(
            "error_correlation",
            Expects::Probability,
            "0",
            "Correlation between the errors of attempts or votes on one task. Above 0, some tasks are hard for every profile.",
        ),
        key("escalation", Expects::Section(&ESCALATION), "(none)", "Who takes over a task that keeps failing."),
        key("agreement", Expects::Section(&AGREEMENT), "(one answer)", "Agreement of several answers to each task."),
        key(
            "limits",
            Expects::Section(&LIMITS),
            "(1,000 calls a task, at least 100,000)",
            "Limits at which a run is censored.",
        ),
        key("prices", Expects::Section(&PRICES), "(all 0)", "Prices per million tokens."),
        key("baseline", BASELINE, "solo", "Reference of the speedup."),
        key("sweep", Expects::MapOf("the path of an axis", &Expects::Axis), "(one point)", SWEEP_ABOUT),
        key(
            "replications",
            Expects::Count(1, MAX_REPLICATIONS),
            "100",
            "Runs of each point. If it is not stated, a large batch may stop earlier.",
        ),
        key(
            "adaptive",
            Expects::Bool,
            "false",
            "With true, `sweep` adds runs where the advice is close, after `replications` (here 10 by default) of each point.",
        ),
        key(
            "measured",
            Expects::File,
            "(none)",
            "Table of measured runs or means that `sweep` is compared with; `paper` is built in.",
        ),
        key("diagnosis", Expects::Section(&DIAGNOSIS), "(automatic)", "Experiment that finds the bottleneck."),
        key("seed", Expects::Count(0, u64::MAX), "1", "Seed of all random streams."),
        key(
            "assert",
            Expects::ListOf(&Expects::Section(&ASSERT)),
            "(none)",
            "Conditions on the curve that `brooks check` tests without a baseline.",
        ),
        key(
            "check",
            Expects::Section(&CHECK),
            "(as below)",
            "Parameters of the comparison with a baseline by `brooks check`.",
        ),
    ],
);

const SWEEP_ABOUT: &str = "Axes: each path with a range or a list. Ranges are `1..16`, `1..64 by 4` and \
                           `1..64 by x2`, ends included. With `agents: auto`, brooks searches for the best size. \
                           The end of a path is enough where it is unique, such as `error_rate`. \
                           `KEY.mean` and `KEY.cv` vary the mean and the spread of any distribution. `team.model` lists \
                           profiles as conditions, each with its own advice; those of `team.profile` compete.";

const METRIC: Expects = Expects::OneOf(&[
    ("makespan_s", "time of the whole job"),
    ("response_s", "mean time from the arrival of a task to its completion"),
    ("quality", "share of correct results"),
    ("all_right", "share of runs in which every result is correct"),
    ("cost", "cost of a run"),
    ("tokens", "input and output tokens of a run"),
    ("llm_calls", "calls of a run"),
    ("completed", "share of runs that finish"),
    ("conflicts", "conflicts in a run"),
    ("failed_calls", "calls that the provider refuses or drops"),
]);

const ORDER: Expects = Expects::OneOf(&[
    ("list", "as listed"),
    ("longest_first", "largest expected size first (LPT)"),
    ("critical_path_first", "longest expected path to an end first (upward rank)"),
]);

const SCALING: Expects = Expects::OneOf(&[
    ("fixed", "the same workload for every team (Amdahl)"),
    ("scaled", "the parallel part grows in proportion to the team (Gustafson)"),
]);

const PACING: Expects = Expects::Either(&[
    Expects::OneOf(&[
        ("async", "a free agent continues at once"),
        ("rounds", "all agents call in parallel, and a round ends with the slowest one"),
    ]),
    Expects::Section(&PACED),
]);

static PACED: Section =
    section("Pacing with parameters.", &[needed("rounds", Expects::Section(&ROUNDS), "Rounds with a barrier.")]);

static ROUNDS: Section = section(
    "Rounds with a barrier.",
    &[key("idle_calls", Expects::Bool, "true", "With true, agents without work are called as well.")],
);

const DEPENDENCY_CHECK: Expects = Expects::OneOf(&[
    ("claim", "at the claim: an agent may complete its own tasks in any order"),
    ("complete", "at completion: no task completes before its dependencies"),
    ("none", "never: a task completed before its dependencies is wrong"),
]);

const BASELINE: Expects = Expects::Either(&[
    Expects::OneOf(&[("self", "one agent under the same architecture"), ("solo", "one agent alone")]),
    Expects::Section(&BASELINE_POINT),
]);

static BASELINE_POINT: Section = section(
    "A point of the same scenario.",
    &[
        needed("agents", AGENTS, "Team size."),
        key("architecture", Expects::Architecture, "(the point's own)", "Architecture."),
    ],
);

static TEAM: Section = section(
    "Team: first the members, with a lead before all others, then agents of the profile up to the size.",
    &[
        key(
            "agents",
            AGENTS,
            "(as many as there are members, or 1)",
            "Team size. A size below the number of members, in a sweep, takes the first members.",
        ),
        key(
            "profile",
            PROFILE_OR_NAME,
            "plain",
            "Profile of the agents: a built-in name, the path of a file, or the parameters.",
        ),
        key("members", Expects::ListOf(&Expects::Section(&MEMBER)), "[]", "Members with properties of their own."),
    ],
);

static MEMBER: Section = section(
    "Group of identical agents.",
    &[
        key("count", AGENTS, "1", "Number of agents."),
        key("name", Expects::Text, "(agent 1, agent 2, ..; lead)", "Name, numbered if the group has several agents."),
        key("role", ROLE, "worker", "Role in the protocol."),
        key("profile", PROFILE_OR_NAME, "(the team's)", "Profile of the group."),
        key("skills", TEXTS, "[]", "Skills; an empty list means all."),
    ],
);

const ROLE: Expects = Expects::OneOf(&[
    ("worker", "works on tasks"),
    ("lead", "assigns and monitors tasks, if the architecture has a lead"),
]);

static RESOURCE: Section = section(
    "Queue with a capacity, first come, first served.",
    &[
        key("capacity", Expects::Count(1, MAX_AGENTS), "1", "Number of servers."),
        key(
            "service",
            Expects::Dist(Unit::Seconds),
            "(held during the call itself, as a rate limit is)",
            "Service time.",
        ),
        key("blocks", BLOCKS, "user", "Agents that wait during a service."),
        key(
            "share",
            Expects::Probability,
            "1",
            "Probability that a working step uses the resource, also if it is a rate limit.",
        ),
    ],
);

const BLOCKS: Expects = Expects::OneOf(&[
    ("user", "only the user of the resource"),
    ("everyone", "all: no step commits meanwhile"),
    ("nobody", "none: the user does other work while its task is served; needs service"),
]);

/// A diagnosis removes one possible cause of delay at a time, and simulates the job again to see how much that saves.
static DIAGNOSIS: Section = section(
    "Experiment that finds the bottleneck.",
    &[key(
        "runs",
        Expects::Count(0, 1_000),
        "(8; more for a tiny job, fewer or none for a large one)",
        "Runs without each cause. What is reported gets four times as many. 0 skips the experiment.",
    )],
);

static LIMITS: Section = section(
    "Limits of a run; a run that reaches one is censored.",
    &[
        key("rounds", Expects::Count(1, u32::MAX as u64), "(none)", "Most rounds."),
        key("time", Expects::Duration, "(none)", "Longest time."),
        key("tokens", Expects::Count(1, u64::MAX), "(none)", "Most tokens, input and output."),
        key("cost", Expects::Positive, "(none)", "Greatest cost at the scenario's prices, in their currency."),
        key("calls", Expects::Count(1, u64::MAX), "(1,000 a task, at least 100,000)", "Most calls."),
        key(
            "tasks",
            Expects::Count(1, MAX_TASKS),
            "100000",
            "Most tasks, with those that are known from the start. Further discoveries are refused; the run goes on.",
        ),
    ],
);

/// Returns the expected value at a path such as `team.members[0].profile.error_rate`; `None` if there is no such path.
pub fn expected_at(path: &str) -> Option<&'static Expects> {
    static WHOLE: Expects = Expects::Section(&SCENARIO);
    steps(path)?.into_iter().try_fold(&WHOLE, below)
}

/// Returns the unit of a key that takes a distribution.
pub(super) fn distribution_at(path: &str) -> Option<Unit> {
    let unit = |expects: &Expects| if let Expects::Dist(unit) = expects { Some(*unit) } else { None };
    match expected_at(path)? {
        Expects::Either(options) => options.iter().find_map(unit),
        expects => unit(expects),
    }
}

/// Returns the kind of value that is expected at the key or index `step` of a value of the kind `expects`.
pub(super) fn below(expects: &Expects, step: PathStep<'_>) -> Option<&'static Expects> {
    match (expects, step) {
        (Expects::Section(section), PathStep::Key(name)) => unnested(section).find(name).map(|key| &key.expects),
        // A step of a workflow can be addressed by its role as well as by its index. Sections are statics, so `ENTRY`
        // is recognised by its address.
        (Expects::ListOf(item @ Expects::Section(entry)), PathStep::Key(_))
            if std::ptr::eq(*entry, &raw const ENTRY) =>
        {
            Some(item)
        }
        (Expects::MapOf(_, value), PathStep::Key(_)) => Some(value),
        (Expects::ListOf(item), PathStep::Index(_)) => Some(item),
        (Expects::Dist(_), PathStep::Key("cv")) => Some(&Expects::Number(0.0, 10.0)),
        (Expects::Dist(Unit::Seconds), PathStep::Key("mean")) => Some(&Expects::Duration),
        (Expects::Dist(Unit::Tokens), PathStep::Key("mean")) => Some(&Expects::Tokens),
        (Expects::Dist(Unit::Count), PathStep::Key("mean")) => Some(&Expects::Positive),
        (Expects::Either(options), _) => options.iter().find_map(|option| below(option, step)),
        _ => None,
    }
}

/// Returns true for the keys in which `brooks calibrate` describes a log. They are not suggested for an unknown name,
/// because someone who writes `concurrency` or `slots` means something else.
pub(crate) fn describes_log(path: &str) -> bool {
    path.contains("profile.log") || path.contains("profile.server") || path.contains("profile.rate_limit")
}

/// Returns every key with its path in the order of the table, such as `workload.amdahl.tasks`, `team.members[].count`
/// or `resources.*.capacity`. The keys of a profile are listed once, under `team.profile`.
pub fn all() -> Vec<(String, &'static Key)> {
    static ALL: LazyLock<Vec<(String, &Key)>> = LazyLock::new(|| {
        let mut list = Vec::new();
        gather("", &SCENARIO, &mut list);
        list
    });
    ALL.clone()
}

/// Paths whose keys are those of another section.
const LISTED_ELSEWHERE: [&str; 5] = [
    "team.members[].profile",
    "workload.pace",
    "escalation.profile",
    "roles.*.prices",
    "team.profile.behaviour.models[].habits",
];

/// Adds the keys of `section`, and all keys below them, to `list`. `above` is the path of the section.
fn gather(above: &str, section: &'static Section, list: &mut Vec<(String, &'static Key)>) {
    for key in section.keys {
        let path = if above.is_empty() { key.name.to_owned() } else { format!("{above}.{}", key.name) };
        // Alternatives of a value may share a key.
        if list.iter().any(|(listed, _)| *listed == path) {
            continue;
        }
        list.push((path.clone(), key));
        if !LISTED_ELSEWHERE.contains(&path.as_str()) {
            gather_below(&path, &key.expects, list);
        }
    }
}

fn gather_below(path: &str, expects: &'static Expects, list: &mut Vec<(String, &'static Key)>) {
    match expects {
        Expects::Section(section) => gather(path, section, list),
        Expects::ListOf(item) => gather_below(&format!("{path}[]"), item, list),
        Expects::MapOf(_, value) => gather_below(&format!("{path}.*"), value, list),
        Expects::Either(options) => options.iter().for_each(|option| gather_below(path, option, list)),
        _ => {}
    }
}
