//! The keys of `assert` and `check`, which tell `brooks check` what to test.
//!
//! The curve is the result of a sweep over team sizes. `assert` states conditions that the curve must meet. `check`
//! states how far the curve may differ from the stored results of an earlier sweep.
//!
//! "Baseline" has two meanings in the descriptions. Under `assert` it is the team that speedups are measured against,
//! and under `check` it is the stored results. A workflow is "under a load" if `workload.requests` runs it many times.

use crate::scenario::key::{AGENTS, Expects, Key, MAX_REPLICATIONS, Section, key, needed, section};

pub(super) static ASSERT: Section = Section {
    about: "Condition on the curve.",
    keys: &[
        key(
            "peak_agents",
            Expects::Section(&PEAK_AGENTS),
            "",
            "Interval of team sizes that must contain the best one.",
        ),
        key("speedup", Expects::Section(&SPEEDUP), "", "Bounds of the speedup over the baseline."),
        key("makespan", Expects::Section(&TIME), "", "Bounds of the mean time."),
        key(
            "response",
            Expects::Section(&TIME),
            "",
            "Bounds of the mean time from the arrival of a task to its completion.",
        ),
        key(
            "request_mean",
            Expects::Section(&TIME),
            "",
            "Bounds of the mean time of a request, or of a stream's task.",
        ),
        key("request_p50", Expects::Section(&TIME), "", "Bounds of the median time of all requests."),
        key("request_p95", Expects::Section(&TIME), "", "Bounds of the 95th percentile of the times of all requests."),
        key("request_p99", Expects::Section(&TIME), "", "Bounds of the 99th percentile of the times of all requests."),
        key("request_cost", Expects::Section(&PER_REQUEST), "", "Bounds of the mean cost of a request."),
        key("request_calls", Expects::Section(&PER_REQUEST), "", "Bounds of the mean model calls of a request."),
        key("request_tokens", Expects::Section(&PER_REQUEST), "", "Bounds of the mean tokens of a request."),
        key(
            "request_success",
            Expects::Section(&SHARE),
            "",
            "Bounds of the proportion of requests that are answered correctly, with no loop stopped by its cap.",
        ),
        key(
            "failed_requests",
            Expects::Section(&SHARE),
            "",
            "Bounds of the proportion of a workflow's requests that fail.",
        ),
        key("cost", Expects::Section(&COST), "", "Bounds of the mean cost of a run."),
        key(
            "quality",
            Expects::Section(&SHARE),
            "",
            "Bounds of the quality: the proportion of correct tasks at the end.",
        ),
        key("completion", Expects::Section(&SHARE), "", "Bounds of the proportion of completed runs."),
        key(
            "within_amdahl",
            Expects::Bool,
            "",
            "With true, no point may exceed the bound of Amdahl's law; false has no effect.",
        ),
        key(
            "follows",
            Expects::Section(&FOLLOWS),
            "",
            "What each curve must follow within 10 %. A name or a list stands for one_of.",
        ),
        key("sigma", Expects::Section(&GUNTHER), "", "Bounds of the contention in Gunther's law, for each curve."),
        key("kappa", Expects::Section(&GUNTHER), "", "Bounds of the coherency cost in Gunther's law, for each curve."),
    ],
    exactly_one: &[
        "peak_agents",
        "speedup",
        "makespan",
        "response",
        "request_mean",
        "request_p50",
        "request_p95",
        "request_p99",
        "request_cost",
        "request_calls",
        "request_tokens",
        "request_success",
        "failed_requests",
        "cost",
        "quality",
        "completion",
        "within_amdahl",
        "follows",
        "sigma",
        "kappa",
    ],
};

static PEAK_AGENTS: Section = section(
    "Interval of team sizes that must contain the best one.",
    &[ARCHITECTURE, needed("between", Expects::ListOf(&AGENTS), "Least and greatest team size, such as [6, 12].")],
);

static FOLLOWS: Section = section(
    "What a curve follows: the first of amdahl or gustafson, limit and gunther that is within 10 %.",
    &[ARCHITECTURE, needed("one_of", Expects::ListOf(&FOLLOWED), "The verdicts that are accepted.")],
);

const FOLLOWED: Expects = Expects::OneOf(&[
    ("amdahl", "Amdahl's law, at every size of a fixed job"),
    ("gustafson", "Gustafson's law, at every size of a growing job"),
    ("limit", "the largest team reaches a limit"),
    ("gunther", "Gunther's law predicts the larger teams from the smaller ones"),
    ("none", "none of these"),
]);

static GUNTHER: Section = section(
    "Bounds of a parameter of Gunther's law, fitted to all sizes. A fit that is clearly over 10 % off violates them.",
    &[
        ARCHITECTURE,
        key("at_least", Expects::Number(0.0, 1.0), "(no bound)", "Lower bound."),
        key("at_most", Expects::Number(0.0, 1.0), "(no bound)", "Upper bound."),
    ],
);

const ARCHITECTURE: Key = key("architecture", Expects::Architecture, "(every one)", "Architecture.");
const TEAM_SIZE: Key = key("agents", AGENTS, "(every one)", "Team size.");

static SPEEDUP: Section = section(
    "Bounds of the speedup over the baseline.",
    &[
        needed("agents", AGENTS, "Team size."),
        ARCHITECTURE,
        key("at_least", Expects::Positive, "(no bound)", "Lower bound."),
        key("at_most", Expects::Positive, "(no bound)", "Upper bound."),
    ],
);

static TIME: Section = section(
    "Bounds of a time.",
    &[
        TEAM_SIZE,
        ARCHITECTURE,
        key("at_least", Expects::Duration, "(no bound)", "Lower bound."),
        key("at_most", Expects::Duration, "(no bound)", "Upper bound."),
    ],
);

static COST: Section = section(
    "Bounds of the mean cost of a run, at the scenario's prices.",
    &[
        TEAM_SIZE,
        ARCHITECTURE,
        key("at_least", Expects::Positive, "(no bound)", "Lower bound."),
        key("at_most", Expects::Positive, "(no bound)", "Upper bound."),
    ],
);

static PER_REQUEST: Section = section(
    "Bounds of a mean per request.",
    &[
        TEAM_SIZE,
        ARCHITECTURE,
        key("at_least", Expects::Positive, "(no bound)", "Lower bound."),
        key("at_most", Expects::Positive, "(no bound)", "Upper bound."),
    ],
);

static SHARE: Section = section(
    "Bounds of a proportion.",
    &[
        TEAM_SIZE,
        ARCHITECTURE,
        key("at_least", Expects::Probability, "(no bound)", "Lower bound."),
        key("at_most", Expects::Probability, "(no bound)", "Upper bound."),
    ],
);

pub(super) static CHECK: Section = section(
    "Tolerances of the comparison with the baseline.",
    &[
        key(
            "tolerance",
            Expects::Section(&TOLERANCE),
            "(as below)",
            "Largest difference that counts as equal, by metric.",
        ),
        key(
            "max_replications",
            Expects::Count(2, MAX_REPLICATIONS),
            "(ten times those of the baseline, or more for an edit that is quick to simulate)",
            "Most runs of a point before the check is inconclusive.",
        ),
    ],
);

const TOLERANCE_RANGE: Expects = Expects::Number(0.0, 1.0);

static TOLERANCE: Section = section(
    "Largest relative difference of a mean from that of the baseline that counts as equal: 0.02 is 2 %.",
    &[
        key("makespan_s", TOLERANCE_RANGE, "0.02", "Tolerance of the time."),
        key("cost", TOLERANCE_RANGE, "0.02", "Tolerance of the cost; without prices, that of the tokens."),
        key("quality", TOLERANCE_RANGE, "0.02", "Tolerance of the quality."),
        key(
            "completed",
            TOLERANCE_RANGE,
            "0.02",
            "Tolerance of the proportion of completed runs; an absolute difference.",
        ),
        key("llm_calls", TOLERANCE_RANGE, "(not checked)", "Tolerance of the calls."),
        key("input_tokens", TOLERANCE_RANGE, "(0.02 without prices)", "Tolerance of the input tokens."),
        key("output_tokens", TOLERANCE_RANGE, "(0.02 without prices)", "Tolerance of the output tokens."),
        key(
            "response_s",
            TOLERANCE_RANGE,
            "(that of makespan_s, for a stream)",
            "Tolerance of the mean response time.",
        ),
        key(
            "request_p95_s",
            TOLERANCE_RANGE,
            "(that of makespan_s, under a load)",
            "Tolerance of the p95 of requests.",
        ),
        key(
            "failed_requests",
            TOLERANCE_RANGE,
            "(0.02 under a load)",
            "Tolerance of the proportion of failed requests; an absolute difference.",
        ),
    ],
);
