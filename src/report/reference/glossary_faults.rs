//! Faults that `brooks explore` looks for, for the glossary. Each has its definition and related terms.

/// Terms in reading order. Deadlock, livelock and lost update are among the common terms.
pub(in crate::report) static FAULTS: &[(&str, &str, &[&str])] = &[
    (
        "endless order",
        "A state of the run comes back, so that the same events can repeat for ever. Other orders may still end, which is the difference from a livelock.",
        &["livelock", "exploration"],
    ),
    (
        "done twice",
        "A task that is already done is accepted a second time, and nothing had reopened it.",
        &["never done", "exploration"],
    ),
    (
        "never done",
        "A task counts as done, although no attempt on it was ever accepted.",
        &["done twice", "exploration"],
    ),
    (
        "miscounted loss",
        "Some artifacts lack the update of a finished task, and their number is not the one that the run has counted: losses would be found too late, or never.",
        &["lost update", "exploration"],
    ),
    (
        "stale acceptance",
        "Finished work is accepted, although an artifact that it has read or writes was changed by others since. `optimistic` excludes it; other policies allow it.",
        &["stale read", "optimistic", "exploration"],
    ),
    (
        "overwrite",
        "Accepted work removes the update of another task from an artifact. `last_writer_wins` allows it: the loss is a fault only if nobody repairs it before the end.",
        &["lost update", "last_writer_wins", "exploration"],
    ),
    (
        "discarded reply",
        "A right reply is thrown away, although nobody else had finished or taken its task.",
        &["conflict", "exploration"],
    ),
    ("disagreement", "Two members of an agreement decide differently.", &["agreement", "exploration"]),
    (
        "invalid decision",
        "A member of an agreement decides on a plan that no member has proposed.",
        &["agreement", "exploration"],
    ),
    ("two leads", "Two members lead the team in the same term, and neither knows of the other.", &["exploration"]),
];
