//! The descriptions of the teaching protocols, for `list`, `explain` and the reference.

use crate::architecture::teaching::workers::worker_of;
use crate::team::AgentId;
use crate::workload::TaskId;

/// The description of a teaching protocol.
pub struct TeachingProtocol {
    /// Its name in scenarios.
    pub name: &'static str,
    /// What it models.
    pub about: &'static str,
    /// Its parameters.
    pub parameters: &'static [TeachingParameter],
    /// True if each task is assigned to one fixed worker, and nobody else may do it.
    deals_tasks: bool,
}

impl TeachingProtocol {
    /// Returns the teaching protocol with this name.
    pub fn named(name: &str) -> Option<&'static TeachingProtocol> {
        TEACHING_PROTOCOLS.iter().find(|protocol| protocol.name == name)
    }

    /// Returns the only agent that may do `task` in a team of `agents`, if the protocol fixes its worker.
    pub fn worker(&self, task: TaskId, agents: u32) -> Option<AgentId> {
        self.deals_tasks.then(|| worker_of(task, agents))
    }
}

/// The description of a parameter of a teaching protocol.
pub struct TeachingParameter {
    /// Its key in scenarios.
    pub name: &'static str,
    /// The allowed values, as alternatives or in words.
    pub values: &'static str,
    /// The value if the scenario sets none.
    pub default: &'static str,
    /// Its effect.
    pub about: &'static str,
}

/// All teaching protocols, sorted by name.
pub static TEACHING_PROTOCOLS: &[TeachingProtocol] = &[
    TeachingProtocol {
        name: "atomic_commit",
        about: "for lessons: two-phase commit",
        deals_tasks: true,
        parameters: &[
            TeachingParameter {
                name: "on_silence",
                values: "ask|merge|discard",
                default: "ask",
                about: "what a worker does if it has voted yes and hears no outcome",
            },
            TeachingParameter {
                name: "failing",
                values: "2 or more",
                default: "none",
                about: "the agent that votes no, counted from 1",
            },
        ],
    },
    TeachingProtocol {
        name: "cached_board",
        about: "for lessons: a board and a copy that may be stale",
        deals_tasks: false,
        parameters: &[
            TeachingParameter {
                name: "reads",
                values: "board|copy|session",
                default: "board",
                about: "how agent 3 reads: from the board, its copy, or its copy with its own writes",
            },
            TeachingParameter {
                name: "check",
                values: "linearizable|own_writes",
                default: "linearizable",
                about: "the consistency model that the history must meet",
            },
        ],
    },
    TeachingProtocol {
        name: "causal_chat",
        about: "for lessons: causal broadcast",
        deals_tasks: false,
        parameters: &[TeachingParameter {
            name: "vector_clocks",
            values: "true|false",
            default: "true",
            about: "hold a post back until its causes have been read",
        }],
    },
    TeachingProtocol {
        name: "leased_store",
        about: "for lessons: a store that leases the right to write",
        deals_tasks: false,
        parameters: &[
            TeachingParameter {
                name: "fencing",
                values: "true|false",
                default: "true",
                about: "refuse writes under an expired lease",
            },
            TeachingParameter {
                name: "idempotent",
                values: "true|false",
                default: "true",
                about: "apply a retried write only once",
            },
        ],
    },
    TeachingProtocol {
        name: "replicated_log",
        about: "for lessons: the task board as a replicated log",
        deals_tasks: true,
        parameters: &[
            TeachingParameter {
                name: "algorithm",
                values: "raft|primary_backup|raft_blind_votes",
                default: "raft",
                about: "how claims are granted and a lead is replaced",
            },
            TeachingParameter {
                name: "attempts",
                values: "1 or more",
                default: "12",
                about: "elections out of reach of a majority, or repeated claims, before a worker gives up",
            },
        ],
    },
    TeachingProtocol {
        name: "split_vote",
        about: "for lessons: one round of voting between two plans",
        deals_tasks: false,
        parameters: &[
            TeachingParameter {
                name: "quorum",
                values: "a whole number",
                default: "over two thirds",
                about: "equal votes that decide",
            },
            TeachingParameter {
                name: "united",
                values: "true|false",
                default: "false",
                about: "all vote for one plan, and work waits for the decision",
            },
        ],
    },
];
