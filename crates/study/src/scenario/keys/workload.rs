//! Keys of `workload`: one generator, a list of tasks, a task file or plan, a recorded run, or a workflow.

use crate::problem::quantity::Unit;
use crate::scenario::key::{Expects, Key, Section, key, needed, section};
use crate::scenario::keys::profile::PROFILE_OR_NAME;
use crate::scenario::keys::workflow::{
    CACHE_LIFETIME, COLUMNS, HISTORY, ITEMS, MODELS, READING, REQUESTS, SPEAKERS, WORKFLOW,
};
use crate::scenario::sections::tool_loop::{CALLS, SCALE, TIME, UNCERTAINTY};
use crate::workload::MAX_TASKS;

const TASKS: Expects = Expects::Count(1, MAX_TASKS);
const NAMES: Expects = Expects::ListOf(&Expects::Text);

const SIZE: Key = key("size", Expects::Dist(Unit::Tokens), "(the workload's)", "Output tokens of a task.");
const EDGE_PROBABILITY: Key = needed("edge_probability", Expects::Probability, "Probability of each edge.");

pub(in crate::scenario) static WORKLOAD: Section = Section {
    about: "Tasks and their dependencies.",
    keys: &[
        key("amdahl", Expects::Section(&AMDAHL), "", "A chain, and free tasks parallel to it or after it."),
        key("chain", Expects::Section(&CHAIN), "", "Each task depends on the previous one."),
        key("fork_join", Expects::Section(&FORK_JOIN), "", "Repeated fork and join."),
        key(
            "layered",
            Expects::Section(&LAYERED),
            "",
            "Layers whose tasks depend on some tasks of the previous layer.",
        ),
        key("tree", Expects::Section(&TREE), "", "A complete tree."),
        key("random", Expects::Section(&RANDOM), "", "Each task depends on each earlier one with a probability."),
        key("lattice", Expects::Section(&LATTICE), "", "Several loosely coupled chains."),
        key("stream", Expects::Section(&STREAM), "", "Independent tasks that arrive one by one."),
        key("tasks", Expects::ListOf(&Expects::Section(&TASK)), "", "A list of tasks."),
        key("file", Expects::File, "", "A plan, such as a Markdown checklist or a table of tasks."),
        key("trace", Expects::Recording, "", "Tasks of a recorded run."),
        WORKFLOW,
        ITEMS,
        SPEAKERS,
        HISTORY,
        CACHE_LIFETIME,
        REQUESTS,
        READING,
        COLUMNS,
        MODELS,
        key(
            "size",
            Expects::Dist(Unit::Tokens),
            "100 tokens",
            "Output tokens of every task without a size of its own; sampled for each task by its name.",
        ),
        TIME,
        CALLS,
        SCALE,
        key(
            "pace",
            PROFILE_OR_NAME,
            "(each agent's own)",
            "Profile at whose pace times are stated. A slower agent makes the same calls and takes longer.",
        ),
        key("uncertainty", Expects::Section(&UNCERTAINTY), "(as below)", "Uncertainty of stated times and calls."),
        key("discovery", Expects::Section(&DISCOVERY), "(none)", "Tasks that are found while others are completed."),
        key("draw", DRAW, "per_replication", "Draws of random sizes, edges and arrivals."),
    ],
    exactly_one: &[
        "amdahl",
        "chain",
        "fork_join",
        "layered",
        "tree",
        "random",
        "lattice",
        "stream",
        "tasks",
        "file",
        "trace",
        "workflow",
    ],
};

const DRAW: Expects = Expects::OneOf(&[
    ("per_replication", "every replication draws its own workload, so that intervals contain this randomness"),
    ("once", "all replications have one workload"),
]);

static AMDAHL: Section = Section {
    exactly_one: &["parallel_fraction", "serial"],
    ..section(
        "A chain, and free tasks.",
        &[
            needed("tasks", TASKS, "Number of tasks in total."),
            key(
                "serial",
                Expects::Probability,
                "",
                "Share of the tasks that run one after another before the others can start, as with --serial. It is \
                 short for parallel_fraction with free: after.",
            ),
            key("parallel_fraction", Expects::Probability, "", "Proportion of free tasks: p."),
            key("free", FREE, "beside", "Position of the free tasks. With serial, the default is after."),
            SIZE,
        ],
    )
};

const FREE: Expects = Expects::OneOf(&[
    ("beside", "they depend on no task"),
    ("after", "each depends on the last task of the chain (Amdahl's law is exact)"),
]);

static CHAIN: Section = section("A chain.", &[needed("tasks", TASKS, "Number of tasks."), SIZE]);

static FORK_JOIN: Section = section(
    "A start task, then stages of parallel tasks, each followed by a join.",
    &[
        needed("stages", TASKS, "Number of stages."),
        needed("width", TASKS, "Parallel tasks of a stage."),
        SIZE,
        key("join_size", Expects::Dist(Unit::Tokens), "(as size)", "Output tokens of the start task and of each join."),
    ],
);

static LAYERED: Section = section(
    "Layers, one after another.",
    &[
        needed("layers", TASKS, "Number of layers."),
        needed("width", TASKS, "Tasks of a layer."),
        needed(
            "edge_probability",
            Expects::Probability,
            "Probability of an edge to a task of the previous layer in another column.",
        ),
        SIZE,
    ],
);

static TREE: Section = section(
    "A complete tree.",
    &[
        needed("depth", TASKS, "Number of levels; 1 is the root alone."),
        needed("branching", TASKS, "Children of each task above the last level."),
        key("direction", DIRECTION, "out", "Direction of the dependencies."),
        SIZE,
    ],
);

const DIRECTION: Expects = Expects::OneOf(&[
    ("out", "from the root: each task depends on its parent"),
    ("in", "to the root, as in a reduction: each task depends on its children"),
]);

static RANDOM: Section =
    section("A random graph.", &[needed("tasks", TASKS, "Number of tasks."), EDGE_PROBABILITY, SIZE]);

static LATTICE: Section = section(
    "Chains: counted from 0, task j depends on j - width, and on j - width + 1 if j is odd.",
    &[needed("tasks", TASKS, "Number of tasks."), needed("width", TASKS, "Number of chains."), SIZE],
);

static STREAM: Section = section(
    "Independent tasks that are released one by one.",
    &[
        key(
            "tasks",
            TASKS,
            "(the steady state; 100 if all arrive at once)",
            "Number of tasks in a run, which starts with an empty queue.",
        ),
        needed("interarrival", Expects::Dist(Unit::Seconds), "Time between two arrivals, and before the first."),
        SIZE,
    ],
);

static TASK: Section = section(
    "A task.",
    &[
        needed("id", Expects::Text, "Unique name."),
        key("size", Expects::Dist(Unit::Tokens), "(the workload's)", "Output tokens of useful work."),
        key("depends_on", NAMES, "[]", "Tasks that must be completed before."),
        key("reads", NAMES, "[]", "Artifacts that the task reads."),
        key("writes", NAMES, "(one of its own)", "Artifacts that the task writes."),
        TIME,
        CALLS,
        SCALE,
        key("skill", Expects::Text, "(none)", "Required skill."),
        key("priority", Expects::Integer, "0", "Priority: lower values come first; ties keep the order of the list."),
        key("release", Expects::Duration, "0s", "Time at which the task becomes visible and can be started."),
        key("discovered_by", Expects::Text, "(known from the start)", "Task whose completion reveals this one."),
        key("probability", Expects::Probability, "1", "Probability that a discovered task exists."),
        key("one_of", NAMES, "[]", "Tasks of which exactly one is needed; the completion of this task decides."),
        key(
            "splits",
            Expects::Section(&SPLITS),
            "(never)",
            "Division into parts, found when the first one is completed.",
        ),
        key(
            "repeats",
            Expects::Section(&REPEATS),
            "(never)",
            "Further iterations, as of a repair until the tests pass.",
        ),
        key("found_late", NAMES, "[]", "Further dependencies, unknown until the task is first tried."),
    ],
);

static SPLITS: Section = section(
    "Division of a task into parts of equal size.",
    &[
        needed("into", Expects::Count(2, 100), "Number of parts."),
        key("probability", Expects::Probability, "1", "Probability of the division."),
    ],
);

static REPEATS: Section = section(
    "Iterations of a task, one after another.",
    &[
        needed("probability", Expects::Probability, "Probability of another iteration after each one."),
        key("most", Expects::Count(2, 100), "10", "Most iterations."),
    ],
);

static DISCOVERY: Section = section(
    "Branching process: every task may discover others, and these may discover more.",
    &[
        needed("probability", Expects::Probability, "Probability of each child of a task."),
        key("children", Expects::Count(1, 100), "1", "Most children of a task."),
        key("depth", Expects::Count(1, 100), "1", "Most generations after the tasks that are known from the start."),
        key("size", Expects::Dist(Unit::Tokens), "(as other tasks)", "Output tokens of a discovered task."),
        key(
            "late_edges",
            Expects::Probability,
            "0",
            "Probability that a task also depends on each task that its dependencies have discovered, which is found when \
             it is first tried.",
        ),
    ],
);
