//! The keys of a workflow: the model calls and tool runs with which an agent framework serves one request.
//!
//! A workflow is either written by hand as a list of entries, or read from a recording. An entry is a single step, or a
//! group of entries. A role is the name of a step, such as `planner`, and may occur several times.

use crate::problem::quantity::Unit;
use crate::scenario::key::{Expects, Key, Section, key, needed, section};
use crate::scenario::keys::prices::{MODEL_PRICES, PRICES};
use crate::workload::MAX_TASKS;

const COUNT: Expects = Expects::Count(1, MAX_TASKS);
const TOKENS: Expects = Expects::Count(0, 100_000_000);

/// The keys that make an entry of a workflow a group.
pub(in crate::scenario) const GROUPS: [&str; 4] = ["steps", "parallel", "one_of", "first_of"];
/// The maximum depth to which groups can be nested.
pub(in crate::scenario) const MOST_NESTED_GROUPS: usize = 12;

pub(in crate::scenario) const WORKFLOW: Key =
    key("workflow", FILE_OR_STEPS, "", "Calls and tools of an agent framework: a file of spans, or a list of steps.");
pub(in crate::scenario) const ITEMS: Key =
    key("items", COUNT, "(as recorded, or 1)", "Items of the largest fan-out of a workflow.");
pub(in crate::scenario) const SPEAKERS: Key =
    key("speakers", COUNT, "(as recorded, or 1)", "Members of the group chat of a workflow.");
pub(in crate::scenario) const HISTORY: Key =
    key("history", HISTORIES, "previous", "What a call of a handwritten workflow reads besides its input.");
pub(in crate::scenario) const CACHE_LIFETIME: Key = key(
    "cache_lifetime",
    Expects::Duration,
    "(no prompt cache)",
    "Time for which a handwritten workflow caches a role's prompt and history after they were last sent.",
);
pub(in crate::scenario) const REQUESTS: Key =
    key("requests", Expects::Section(&LOAD), "(one)", "Requests that run a workflow side by side.");
pub(in crate::scenario) const READING: Key =
    key("reading", READINGS, "likely", "Which steps of a recorded workflow may overlap.");
pub(in crate::scenario) const COLUMNS: Key =
    key("columns", Expects::Text, "(guessed)", "Mapping of a recorded workflow, or its file, as for --columns.");
/// The key `workload.prices`, which lists models with their prices.
pub(in crate::scenario) const MODELS: Key = key(
    "prices",
    Expects::MapOf("the name of a model", &MODEL_PRICES),
    "(the built-in table)",
    "Prices of a recorded workflow's models, added to the built-in ones; --prices FILE sets them.",
);
pub(in crate::scenario) const ROLES: Key =
    key("roles", BY_ROLE, "(none)", "Changes to the calls of a workflow's roles.");
pub(in crate::scenario) const TOOLS: Key =
    key("tools", BY_TOOL, "(none)", "Changes to the tools and retrievers of a workflow.");

const FILE_OR_STEPS: Expects = Expects::Either(&[Expects::File, Expects::ListOf(&Expects::Section(&ENTRY))]);
const ENTRIES: Expects = Expects::ListOf(&Expects::Section(&NESTED_ENTRY));
const BY_ROLE: Expects = Expects::MapOf("the name of a role", &Expects::Section(&ROLE));
const BY_TOOL: Expects = Expects::MapOf("the name of a tool", &Expects::Section(&TOOL));

/// A recording shows only when its steps ran. A reading is a rule for which of these steps could run in parallel.
const READINGS: Expects = Expects::OneOf(&[
    ("likely", "those that overlapped, and repetitions of a role"),
    ("as_recorded", "only those that overlapped, or that the framework marks as parallel"),
    ("independent", "also calls that may have queued; if none overlapped, all but conversations"),
]);

const TIMEOUT_STARTS: Expects = Expects::OneOf(&[
    ("slot", "when the attempt gets a slot of its server or tool"),
    ("sent", "when it joins their queue, as a client's timeout does"),
]);

const HISTORIES: Expects = Expects::OneOf(&[
    ("previous", "the output of the call before it, or of each branch, and what tools have returned since"),
    ("all", "every earlier output and tool result"),
    ("none", "nothing"),
]);

pub(in crate::scenario) static ENTRY: Section = Section {
    exactly_one: &["role", "steps", "parallel", "one_of", "first_of"],
    ..section(
        "A step of a workflow, or a group of steps.",
        &[
            key("role", Expects::Text, "", "Name of the role. It makes the entry a step."),
            key("time", Expects::Dist(Unit::Seconds), "(a step needs one)", "Time of the call or tool."),
            key("input", TOKENS, "0", "Tokens of its own prompt."),
            key("output", TOKENS, "0", "Output tokens. A step without tokens is a tool."),
            key("per", PER, "request", "How often an entry of the outer list runs."),
            key(
                "returns",
                TOKENS,
                "(none)",
                "Tokens that a tool or a group adds to what later calls read. A group then has its own context.",
            ),
            key("compacts", Expects::Bool, "false", "Whether the output of a call replaces the history that it read."),
            key(
                "timeout",
                Expects::Duration,
                "(none)",
                "Longest attempt at a step. It is tried again as `retry` says, and then fails.",
            ),
            key("timeout_from", TIMEOUT_STARTS, "slot", "When the clock of an attempt's timeout starts."),
            key("hedge", Expects::Duration, "(none)", "Delay after which a copy of a step races it."),
            key("steps", ENTRIES, "", "A group of entries that run in sequence."),
            key("parallel", ENTRIES, "", "A group of entries that run side by side."),
            key("one_of", ENTRIES, "", "A group of entries, of which one is drawn."),
            key("first_of", ENTRIES, "", "A group of entries that race. The first to finish cancels the others."),
            key("fallback", ENTRIES, "(none)", "Entries that run if this one fails, or if its loop reaches the cap."),
            key(
                "probability",
                Expects::Probability,
                "(1; in one_of, an equal share of the rest)",
                "Probability that the entry runs.",
            ),
            key("items", COUNT, "(one)", "Copies of the entry that run side by side."),
            key("repeats", COUNT_OR_LOOP, "(once)", "Rounds of the entry: a fixed number, or a loop."),
        ],
    )
};

/// Placeholder for [`ENTRY`] inside a group. A direct reference would be a cycle, and walks of the table would not end.
pub(in crate::scenario) static NESTED_ENTRY: Section = section("An entry like those of workload.workflow.", &[]);

/// Returns [`ENTRY`] for the placeholder [`NESTED_ENTRY`], and any other section unchanged.
pub(in crate::scenario) fn unnested(section: &'static Section) -> &'static Section {
    if std::ptr::eq(section, &raw const NESTED_ENTRY) { &ENTRY } else { section }
}

const COUNT_OR_LOOP: Expects = Expects::Either(&[COUNT, Expects::Section(&LOOP)]);

/// A loop ends at random, or after `most` rounds. If that limit cuts it short, the result of the request is not right.
static LOOP: Section = section(
    "A loop. A request whose last round asks for another does not count as right.",
    &[
        needed("probability", Expects::Probability, "Probability of another round after each one. 1 fixes the count."),
        key("most", COUNT, "10", "Most rounds."),
    ],
);

/// How often a top-level entry runs: once, once for each of `workload.items`, or once for each of `workload.speakers`.
const PER: Expects = Expects::OneOf(&[
    ("request", "once"),
    ("item", "for all items in parallel; such steps in a row are a pipeline"),
    ("speaker", "for each speaker in turn, who reads all earlier turns; such steps in a row are rounds"),
]);

/// Many requests that run the same workflow. Each request can run as many steps at once as the team has agents.
static LOAD: Section = section(
    "Requests that share the rate limits. The team size is the concurrency of each.",
    &[
        key(
            "count",
            COUNT,
            "(the steady state; 100 if all arrive at once)",
            "Number of requests in a run, which starts with an empty queue.",
        ),
        key("interarrival", Expects::Dist(Unit::Seconds), "0s", "Time between two arrivals. The first is at 0s."),
        key("slots", COUNT, "(none)", "Most requests under way at once, as in a pool of workers. The others wait."),
    ],
);

static ROLE: Section = section(
    "Changes to the calls of a role. A name also matches numbered roles: worker matches worker_3.",
    &[
        key("time_factor", Expects::Number(0.0, 1e6), "1", "Factor on the time of its calls."),
        key("prices", Expects::Section(&PRICES), "(the scenario's, or else its model's)", "Prices of its calls."),
        key(
            "model",
            Expects::Text,
            "(as recorded)",
            "Model of its calls: its prices, and its speed if it was recorded.",
        ),
        key(
            "max_rounds",
            COUNT,
            "(as recorded or written)",
            "Most runs of the role in a loop; if it never runs twice, most calls.",
        ),
    ],
);

static TOOL: Section = section(
    "Changes to a tool.",
    &[
        key("time_factor", Expects::Number(0.0, 1e6), "1", "Factor on its time."),
        key("slots", COUNT, "(none)", "Most runs of the tool at once, over all requests. The others wait."),
    ],
);
