//! Terms of advice, workflows, votes and checks, for the glossary. Each has its definition and related terms.

/// Terms in reading order.
pub(in crate::report) static ADVICE: &[(&str, &str, &[&str])] = &[
    ("percentile", "The value below which a given share of the runs or requests lie.", &["p50", "p95"]),
    ("median", "The middle value: half of the runs or requests lie below it.", &["p50", "mean"]),
    ("p50", "The median.", &["median", "p95"]),
    ("p90", "The value that 9 in 10 runs stay below.", &["percentile"]),
    (
        "p95",
        "The time that 19 in 20 requests, or tasks of a stream, stay below. It describes the slow ones.",
        &["percentile", "p50"],
    ),
    (
        "condition",
        "One combination of the axes that you cannot choose, such as an error rate and a latency. Each gets its own advice.",
        &["axis"],
    ),
    (
        "tie",
        "Teams of one size whose time, cost and quality are shown to be so close that either will do.",
        &["settled"],
    ),
    ("settled", "Said of advice that more runs would be unlikely to change.", &["tie", "advice"]),
    ("peak", "The team size beyond which a team is measurably slower.", &["plateau", "gunther"]),
    ("plateau", "Team sizes over which the speedup neither rises nor falls.", &["saturation", "peak"]),
    (
        "critical path",
        "The chain of tasks or steps that decides when a run ends. Making anything else faster saves no time. As a column, it is the highest speedup that this chain and the team size allow.",
        &["parallelism", "bottleneck"],
    ),
    (
        "cause",
        "A mechanism, role or tool whose effect is found by simulating the same runs without it.",
        &["bottleneck"],
    ),
    (
        "bottleneck",
        "The cause whose removal saves the most time. A sweep gives it for the advised team, or for the largest if that team hits a shared limit or is slower.",
        &["cause", "remedy"],
    ),
    (
        "other losses",
        "The causes of lost time besides the serial work, which the line on Amdahl's or Gustafson's law already names.",
        &["bottleneck", "cause"],
    ),
    (
        "extra delay",
        "The largest cause that holds back an architecture but not the fastest one. It is found for the largest team.",
        &["bottleneck", "cause"],
    ),
    ("remedy", "A setting that was simulated against a cause, and helped.", &["bottleneck"]),
    (
        "contention",
        "In Gunther's law, the serial share of the work (sigma). On a model server, how much each call slows every other.",
        &["gunther", "model server"],
    ),
    (
        "coherency",
        "In Gunther's law, the cost of keeping each pair of agents in sync (kappa). It causes a peak.",
        &["gunther", "peak"],
    ),
    ("forecast", "The team, time and cost that `brooks forecast` predicts for a plan.", &["prediction"]),
    ("prediction", "A simulated figure for a team or a change that was not recorded.", &["recording"]),
    (
        "quota",
        "An allowance of cost or tokens for a period of hours or days. Agents wait when it is used up.",
        &["rate limit"],
    ),
    (
        "review",
        "A check of a finished task by a person or another agent, before the task counts as done.",
        &["verification"],
    ),
    ("cache", "The provider's store of a prompt's beginning. Input that is read from it costs less.", &[]),
    ("recording", "A trace or log of real runs, which brooks can replay and vary.", &["trace", "request"]),
    (
        "workflow",
        "An application whose program decides which call comes next. It is measured by its requests, and swept over its concurrency.",
        &["request", "concurrency"],
    ),
    (
        "plan",
        "A task list in Markdown or from a tracker, for which `brooks forecast` predicts a team of coding agents.",
        &["forecast"],
    ),
    ("request", "One run of a workflow, from its input to its answer.", &["load", "concurrency"]),
    ("concurrency", "The most branches of one request that may run at once.", &["branch", "slot"]),
    (
        "slot",
        "Room for one branch of a request, one call on a model server, one run of a tool, or one request in a pool of workers.",
        &["concurrency", "model server"],
    ),
    ("branch", "Steps that run in sequence, beside other branches or instead of them.", &["fan-out"]),
    (
        "fan-out",
        "Branches that do not depend on each other, such as one for each item of a list.",
        &["branch", "overlap"],
    ),
    ("overlap", "Steps that run at the same time.", &["fan-out"]),
    (
        "loop",
        "Steps that repeat, such as a draft and its critique. `repeats` describes one, and `roles.NAME.max_rounds` limits the rounds.",
        &["request"],
    ),
    ("load", "Requests that arrive over time and share the rate limits and servers.", &["request", "p95"]),
    (
        "model server",
        "A program such as vLLM or Ollama, on which calls wait for a slot and slow each other down. Key: `servers`.",
        &["slot", "contention"],
    ),
    (
        "load test",
        "Measurements of a model server at several concurrencies, which `brooks fit` reads.",
        &["model server"],
    ),
    (
        "pilot",
        "A table of several graded answers to each of some tasks, from which votes are predicted. `brooks sweep` takes it in place of a scenario.",
        &["plurality"],
    ),
    ("plurality", "A vote in which the most frequent answer wins.", &["pilot", "best of n"]),
    (
        "best of n",
        "Several answers, of which a perfect check picks a right one if there is any.",
        &["pilot", "plurality"],
    ),
    ("regression", "A figure that is shown to be worse than its baseline by more than the tolerance.", &["check"]),
    (
        "undecided",
        "Said of a figure that a check can neither pass nor fail. It needs more runs or requests.",
        &["check"],
    ),
];
