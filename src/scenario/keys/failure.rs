//! Keys of the detection of failures and of the reactions to them.

use crate::scenario::keys::key::{Expects, MAX_AGENTS, Section, key, needed, section};

/// Detection of failures, and the reactions to them.
pub(super) static FAILURE: Section = section(
    "Detection of failures, and the reactions to them.",
    &[
        key(
            "detector",
            Expects::Section(&DETECTOR),
            "(none)",
            "Detector that suspects agents that are silent for too long.",
        ),
        key("reassign", Expects::Bool, "false", "With true, the tasks of a suspected agent are given to others."),
        key("failover", Expects::Bool, "false", "With true, another agent takes over from a suspected lead."),
        key(
            "hedge",
            Expects::Number(1.0, 1e6),
            "(none)",
            "Multiple of the expected time of a step after which a free agent makes a second attempt on its task.",
        ),
        key(
            "checkpoint",
            Expects::Duration,
            "(none)",
            "Time between two checkpoints of a step, from which a later attempt continues.",
        ),
        key("checkpoint_cost", Expects::Duration, "0s", "Time that writing one checkpoint takes."),
        key("crashes", Expects::ListOf(&Expects::Section(&CRASH)), "[]", "Crashes at fixed times."),
        key("breaker", Expects::Section(&BREAKER), "(none)", "Pause of an agent that fails again and again."),
    ],
);

static CRASH: Section = section(
    "Crash of one agent at a fixed time, whatever it is doing.",
    &[
        needed("agent", Expects::Count(0, MAX_AGENTS), "The agent, counted from 0."),
        needed("at", Expects::Duration, "Time of the crash."),
        key("recovery", DOWNTIME, "(as in its profile)", "Time until the agent is back."),
    ],
);

const DOWNTIME: Expects = Expects::Either(&[Expects::OneOf(&[("never", "it stays offline")]), Expects::Duration]);

static DETECTOR: Section = section(
    "Detector with heartbeats.",
    &[
        key("heartbeat", Expects::Duration, "10s", "Time between two signs of life of an agent."),
        key("timeout", Expects::Duration, "30s", "Silence after which an agent is suspected."),
        key("run_by", RUN_BY, "harness", "Sender of the heartbeats."),
    ],
);

/// Executor of a part of a protocol.
pub(super) const RUN_BY: Expects = Expects::OneOf(&[
    ("harness", "code: it takes no time and no tokens"),
    ("agents", "the agents themselves, with their calls"),
]);

static BREAKER: Section = section(
    "Circuit breaker.",
    &[
        needed("failures", Expects::Count(1, u32::MAX as u64), "Failures in a row that open it."),
        needed("pause", Expects::Duration, "Time for which the agent gets no work."),
    ],
);
