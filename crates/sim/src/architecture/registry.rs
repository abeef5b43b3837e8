//! The table of architectures, with one row (an `ArchitectureEntry`) per architecture. The command line, the docs, the
//! scenario parser and the tests read this table.

use crate::architecture::consensus::ForgetfulPaxos;
use crate::architecture::presentation::{Appearance, Columns, rows};
use crate::architecture::{
    AgreementProtocol, Architecture, Consensus, ContractNet, Debate, Dispatcher, Hierarchical, Hybrid, LeadAssigned,
    LeadDynamic, Pick, Pipeline, Preassigned, PreassignedLead, ProtocolSpec, SelfClaim, SingleWriter, Solo,
    WorkStealing,
};
use crate::team::{ArrivalRule, AssignmentRule, Claims, Reports, RunBy};

/// One architecture: what it is called, what it does, and how to make it.
pub struct ArchitectureEntry {
    /// Its name in scenarios.
    pub name: &'static str,
    /// Its protocol in one sentence.
    pub about: &'static str,
    /// Parameters, each with its choices; the first choice is the default.
    pub parameters: &'static [Parameter],
    /// Builds the architecture from the chosen values of its parameters.
    pub make: fn(&Choices<'_>) -> Box<dyn Architecture>,
}

impl ArchitectureEntry {
    /// Returns the properties of the protocol with the default values of its parameters.
    pub fn default_spec(&self) -> ProtocolSpec {
        let defaults: Vec<&str> =
            self.parameters.iter().filter_map(|parameter| parameter.values.first().copied()).collect();
        let Some(choices) = Choices::new(self, &defaults) else {
            // Only a parameter that lists no values has no default.
            return ProtocolSpec::default();
        };
        (self.make)(&choices).spec()
    }
}

/// A parameter: one of a set of words, or a count.
#[derive(Clone, Copy, Debug)]
pub struct Parameter {
    /// Its key in scenarios.
    pub name: &'static str,
    /// Effect of the parameter, for help.
    pub about: &'static str,
    /// Allowed values; the first is the default. If all are numbers, the parameter is a count and they are only
    /// examples.
    pub values: &'static [&'static str],
}

impl Parameter {
    /// Largest value of a count.
    #[doc(hidden)]
    pub const MAX_COUNT: u32 = 1_000;

    /// True if the parameter takes any whole number from 1 to [`Parameter::MAX_COUNT`].
    #[doc(hidden)]
    pub fn is_count(&self) -> bool {
        self.values.iter().all(|value| value.parse::<u32>().is_ok())
    }

    /// Describes the allowed values, with `separator` between words.
    #[doc(hidden)]
    pub fn allowed(&self, separator: &str) -> String {
        match self.values.first() {
            Some(default) if self.is_count() => format!("1 to {}, by default {default}", Self::MAX_COUNT),
            _ => self.values.join(separator),
        }
    }

    /// Returns true if `value` is one of the listed values, or a valid count for a parameter that is a count.
    #[doc(hidden)]
    pub fn accepts(&self, value: &str) -> bool {
        if self.values.contains(&value) {
            return true;
        }
        self.is_count() && value.parse().is_ok_and(|count: u32| (1..=Self::MAX_COUNT).contains(&count))
    }
}

/// The values chosen for a row's parameters, one per parameter, in the row's order.
pub struct Choices<'a> {
    parameters: &'static [Parameter],
    chosen: &'a [&'a str],
}

impl<'a> Choices<'a> {
    /// Takes one value for each of the row's parameters. Returns `None` if the number of values is wrong, or if a
    /// parameter does not accept its value.
    pub fn new(row: &ArchitectureEntry, chosen: &'a [&'a str]) -> Option<Choices<'a>> {
        if row.parameters.len() != chosen.len() {
            return None;
        }
        let are_all_accepted = row.parameters.iter().zip(chosen).all(|(parameter, value)| parameter.accepts(value));
        are_all_accepted.then_some(Choices { parameters: row.parameters, chosen })
    }

    /// Returns true if the parameter `name` is set to `value`.
    fn is(&self, name: &str, value: &str) -> bool {
        let place = self.parameters.iter().position(|parameter| parameter.name == name);
        place.is_some_and(|place| self.chosen[place] == value)
    }

    /// Returns the value of the parameter `name` as a number.
    fn count(&self, name: &str) -> Option<u32> {
        let place = self.parameters.iter().position(|parameter| parameter.name == name)?;
        self.chosen[place].parse().ok()
    }

    fn arrival_rule(&self) -> ArrivalRule {
        if self.is("to", "two_choices") {
            ArrivalRule::TwoChoices
        } else if self.is("to", "least_work") {
            ArrivalRule::LeastWork
        } else if self.is("to", "round_robin") {
            ArrivalRule::RoundRobin
        } else if self.is("to", "random") {
            ArrivalRule::Random
        } else {
            ArrivalRule::ShortestQueue
        }
    }

    fn agreement_protocol(&self) -> AgreementProtocol {
        if self.is("algorithm", "byzantine") {
            AgreementProtocol::Byzantine
        } else if self.is("algorithm", "two_phase_commit") {
            AgreementProtocol::TwoPhaseCommit
        } else if self.is("algorithm", "majority_vote") {
            AgreementProtocol::MajorityVote
        } else if self.is("algorithm", "election") {
            AgreementProtocol::Election
        } else if self.is("algorithm", "self_appointed") {
            AgreementProtocol::SelfAppointed
        } else {
            AgreementProtocol::Paxos
        }
    }

    fn run_by(&self) -> RunBy {
        if self.is("run_by", "harness") { RunBy::Harness } else { RunBy::Agents }
    }

    /// Returns the rule that the parameter `deal` selects. To deal tasks is to assign them to agents.
    fn deal(&self) -> AssignmentRule {
        if self.is("deal", "round_robin") {
            AssignmentRule::RoundRobin
        } else if self.is("deal", "lpt") {
            AssignmentRule::Lpt
        } else if self.is("deal", "heft") {
            AssignmentRule::Heft
        } else {
            AssignmentRule::ChainAffine
        }
    }
}

const DEAL: Parameter = Parameter {
    name: "deal",
    about: "how tasks are assigned: in topological order with one agent per chain, in turn, longest first, or by upward rank to the agent that finishes first",
    values: &["chain_affine", "round_robin", "lpt", "heft"],
};

const RUN_BY: Parameter = Parameter {
    name: "run_by",
    about: "who plans and answers: the agents with their calls, or the harness instantly",
    values: &["agents", "harness"],
};

/// All architectures.
pub static ARCHITECTURES: &[ArchitectureEntry] = TABLE.entries;

pub(super) const TABLE: Columns<ArchitectureEntry> = rows![
    ArchitectureEntry { name: "solo", about: "one agent, every task", parameters: &[], make: |_| Box::new(Solo) }
        => Appearance::PLAIN.with_colour(10),
    ArchitectureEntry {
        name: "preassigned",
        about: "tasks are assigned up front; no lead, no claims",
        parameters: &[DEAL],
        make: |choices| Box::new(Preassigned { deal: choices.deal() }),
    } => Appearance::new("with tasks assigned up front").with_colour(1)
        .with_title("Centralized: tasks are assigned", "Each agent gets its own list of tasks before the start."),
    ArchitectureEntry {
        name: "preassigned_lead",
        about: "tasks are assigned up front; the lead only monitors",
        parameters: &[DEAL],
        make: |choices| Box::new(PreassignedLead { deal: choices.deal() }),
    } => Appearance::new("with tasks assigned up front and a supervising lead").with_colour(13),
    ArchitectureEntry {
        name: "lead_assigned",
        about: "the lead hands out every task in its first step, then monitors",
        parameters: &[DEAL],
        make: |choices| Box::new(LeadAssigned { deal: choices.deal() }),
    } => Appearance::new("with a lead that assigns all tasks at the start").with_colour(8)
        .with_title("Centralized: a lead plans once", "A lead hands out all tasks in its first call."),
    ArchitectureEntry {
        name: "lead_dynamic",
        about: "the lead assigns ready tasks whenever a worker is free",
        parameters: &[Parameter {
            name: "per_call",
            about: "how much the lead hands out in one call: all that it can, or one task",
            values: &["all", "one"],
        }],
        make: |choices| {
            Box::new(LeadDynamic {
                deal: if choices.is("per_call", "one") { AssignmentRule::OneToFree } else { AssignmentRule::ToFree },
            })
        },
    } => Appearance::new("with a lead that hands out tasks").with_colour(2)
        .with_title("Centralized: a lead hands out tasks", "The lead gives a ready task to each free agent."),
    ArchitectureEntry {
        name: "self_claim",
        about: "no lead: a free agent claims a ready task from the shared board as it last saw it",
        parameters: &[
            Parameter {
                name: "claims",
                about: "when a claim is granted: at once, or when the reply arrives (two can want one task)",
                values: &["at_decision", "at_commit"],
            },
            Parameter {
                name: "pick",
                about: "which ready task: the first of the list, or any",
                values: &["first", "random"],
            },
            Parameter {
                name: "announce",
                about: "recipients of a report of each finished task: nobody, or everybody (n - 1 deliveries)",
                values: &["nobody", "everybody"],
            },
        ],
        make: |choices| {
            Box::new(SelfClaim {
                pick: if choices.is("pick", "random") { Pick::Random } else { Pick::First },
                claims: if choices.is("claims", "at_decision") { Claims::AtDecision } else { Claims::AtCommit },
                reports: if choices.is("announce", "everybody") { Reports::Team } else { Reports::Nobody },
            })
        },
    } => Appearance::new("that claim tasks from a shared board").with_colour(0),
    ArchitectureEntry {
        name: "work_stealing",
        about: "tasks are assigned up front; an idle agent takes one from the agent with the most left",
        parameters: &[DEAL],
        make: |choices| Box::new(WorkStealing { deal: choices.deal() }),
    } => Appearance::new("that take over each other's tasks").with_colour(4)
        .with_title("Idle agents take over tasks", "Tasks are assigned, but an idle agent takes one from the longest list."),
    ArchitectureEntry {
        name: "hybrid",
        about: "the lead hands out every task in its first step; workers take tasks from each other",
        parameters: &[DEAL],
        make: |choices| Box::new(Hybrid { deal: choices.deal() }),
    } => Appearance::new("with a lead and work stealing").with_colour(9),
    ArchitectureEntry {
        name: "hierarchical",
        about: "a tree of leads: the lead splits the tasks among group leads, who assign them to their workers",
        parameters: &[RUN_BY],
        make: |choices| Box::new(Hierarchical { run_by: choices.run_by() }),
    } => Appearance::new("in a tree of leads").with_colour(3),
    ArchitectureEntry {
        name: "contract_net",
        about: "the lead asks for bids on each ready task, and the best bidder gets it",
        parameters: &[RUN_BY],
        make: |choices| Box::new(ContractNet { run_by: choices.run_by() }),
    } => Appearance::new("that bid for tasks").with_colour(7),
    ArchitectureEntry {
        name: "debate",
        about: "all agents exchange proposals for some rounds, then claim tasks",
        parameters: &[
            Parameter { name: "rounds", about: "number of rounds before the work", values: &["2", "1", "3", "5"] },
            RUN_BY,
        ],
        make: |choices| Box::new(Debate { rounds: choices.count("rounds").unwrap_or(2), run_by: choices.run_by() }),
    } => Appearance::new("that debate before they work").with_colour(6),
    ArchitectureEntry {
        name: "pipeline",
        about: "each agent handles one stage; a task's stage is its depth in the graph",
        parameters: &[],
        make: |_| Box::new(Pipeline),
    } => Appearance::new("with one stage each").with_colour(11),
    ArchitectureEntry {
        name: "single_writer",
        about: "one agent does all tasks that write shared artifacts; the others do the rest",
        parameters: &[],
        make: |_| Box::new(SingleWriter),
    } => Appearance::new("of which one writes the shared files").with_colour(12),
    ArchitectureEntry {
        name: "dispatcher",
        about: "the harness assigns each task on arrival and never moves it; no lead, no claims",
        parameters: &[Parameter {
            name: "to",
            about: "the agent that gets an arriving task: with the shortest queue, with the shorter queue of two random ones, expected to finish it first, the next in turn, or any",
            values: &["shortest_queue", "two_choices", "least_work", "round_robin", "random"],
        }],
        make: |choices| Box::new(Dispatcher { to: choices.arrival_rule() }),
    } => Appearance::new("that are given tasks on arrival").with_colour(5),
    ArchitectureEntry {
        name: "consensus",
        about: "the agents agree on a plan by messages, and then claim tasks; without an agreement nobody starts",
        parameters: &[
            Parameter {
                name: "algorithm",
                about: "protocol of the agreement; self_appointed and paxos_forgetful are unsafe on purpose",
                values: &[
                    "paxos",
                    "byzantine",
                    "two_phase_commit",
                    "majority_vote",
                    "election",
                    "self_appointed",
                    "paxos_forgetful",
                ],
            },
            RUN_BY,
        ],
        make: |choices| {
            let consensus = Consensus { algorithm: choices.agreement_protocol(), run_by: choices.run_by() };
            if choices.is("algorithm", "paxos_forgetful") {
                Box::new(ForgetfulPaxos(consensus))
            } else {
                Box::new(consensus)
            }
        },
    } => Appearance::new("that agree on a plan first").with_colour(14),
];

/// Returns the architecture with this name.
pub fn find(name: &str) -> Option<&'static ArchitectureEntry> {
    ARCHITECTURES.iter().find(|row| row.name == name)
}
