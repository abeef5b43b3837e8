//! What the explorer looks for in a small scenario. A `Property` is a fault that no order of events may show. A
//! `Situation` is something that at least one order should reach, to show that the search was thorough.

use crate::record::IncidentKind;
use crate::simulation::Scenario;
use crate::simulation::explorer::pending::has_letters;
use crate::spec::Spec;
use crate::team::{Consistency, MergeConflict};

/// Declares an enum with its list `ALL`, and a name and an optional description for each variant.
macro_rules! named_enum {
    ($(#[$doc:meta])* $enum:ident { $($variant:ident: $name:literal $(=> $about:literal)?,)* }) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
        pub enum $enum { $(#[doc = concat!($name, $(": ", $about)?)] $variant,)* }

        impl $enum {
            /// All variants.
            pub const ALL: [$enum; [$($name),*].len()] = [$($enum::$variant),*];
            /// For each variant, its name and then its description, if it has one.
            const WORDS: &[&[&str]] = &[$(&[$name, $($about)?]),*];

            /// Returns the name that reports use.
            pub fn name(self) -> &'static str {
                Self::WORDS[self as usize][0]
            }
        }
    };
}

named_enum! {
    /// A fault of coordination that the explorer looks for.
    Property {
        Deadlock: "deadlock" => "tasks remain, but no event is possible",
        Livelock: "livelock" => "events continue, but no order of them completes the run",
        Endless: "endless order" => "a state repeats, so the run can loop forever",
        DoneTwice: "done twice" => "a completed task is accepted again",
        NeverDone: "never done" => "a task counts as done without an accepted attempt",
        LostUpdate: "lost update" => "all tasks are done, but one task's update is missing from a file",
        MiscountedLoss: "miscounted loss" => "the count of files missing a task's update is wrong",
        StaleAcceptance: "stale acceptance" => "an attempt is accepted on files that have changed since it began",
        Overwrite: "overwrite" => "an accepted attempt removes the update of another task",
        DiscardedReply: "discarded reply" => "a correct reply is discarded although its task is still open",
        Disagreement: "disagreement" => "two agents decide on different values",
        InvalidDecision: "invalid decision" => "a member decides on a plan that nobody proposed",
        TwoLeads: "two leads" => "two agents lead in the same term",
    }
}

impl Property {
    /// Description of the fault.
    pub fn about(self) -> &'static str {
        Self::WORDS[self as usize][1]
    }

    /// Returns true if only a world with messages can have the fault.
    pub fn needs_messages(self) -> bool {
        matches!(self, Property::Disagreement | Property::InvalidDecision | Property::TwoLeads)
    }

    /// Returns the fault with this name. Hyphens and underscores are read as spaces, and "stall" means a deadlock.
    pub fn from_name(name: &str) -> Option<Property> {
        let name = name.trim().replace(['-', '_'], " ").to_lowercase();
        if name == "stall" {
            return Some(Property::Deadlock);
        }
        Property::ALL.into_iter().find(|property| property.name() == name)
    }
}

named_enum! {
    /// A situation that a search has reached, as evidence that the properties were put to the test.
    Situation {
        SharedTask: "two agents work on one task",
        LostClaim: "a claim is lost",
        BlockedClaim: "a claim is blocked by a dependency",
        Rejection: "a wrong reply is rejected",
        Conflict: "a stale attempt is rejected",
        Overwrite: "work is overwritten",
        Restoration: "overwritten work comes back",
        Reopening: "a task reopens at the audit",
        Draining: "the audit waits for steps in flight",
        LockWait: "an agent waits for a lock",
        Outage: "the others go on while an agent is offline",
        ForgottenClaim: "a claim is forgotten",
        ExpiredLease: "the lease of a forgotten claim runs out",
        MessageUnderWay: "an agent works while a message is on its way",
        LostMessage: "a message is lost",
        EarlyTimeOut: "a time-out runs out early",
        StoppedAnswer: "a vote ends before all answers are there",
        Repair: "finished work is brought up to date",
        Suspicion: "a crashed agent is suspected",
        FalseSuspicion: "an agent is suspected wrongly",
        Reassignment: "a task of a suspected agent goes to others",
        Failover: "another agent takes over the lead",
        LostLock: "the lease of a lock runs out",
        HalfCrash: "a crashed step leaves a write",
    }
}

impl Situation {
    /// Returns the bit of the situation in a set.
    pub(super) fn bit(self) -> u32 {
        1 << self as u32
    }

    /// Returns true if a scenario has the mechanism that the situation is about.
    pub fn is_possible(self, scenario: &Scenario) -> bool {
        let spec = Spec::of(scenario);
        let failure = &spec.rules.failure;
        let policy = spec.consistency;
        match self {
            Situation::MessageUnderWay | Situation::LostMessage | Situation::EarlyTimeOut => has_letters(scenario),
            Situation::StoppedAnswer => spec.rules.agreement.of > 1,
            Situation::Repair => matches!(
                policy,
                Consistency::Advisory { .. } | Consistency::Worktree { resolve: MergeConflict::Rebase(_), .. }
            ),
            Situation::Suspicion | Situation::FalseSuspicion => failure.detector.is_some(),
            Situation::Reassignment => failure.detector.is_some() && failure.reassign,
            Situation::Failover => failure.detector.is_some() && failure.failover,
            Situation::LostLock => matches!(policy, Consistency::Lease { .. }),
            Situation::HalfCrash => {
                let mut faults = spec.team.iter().map(|agent| &agent.profile.fallibility);
                faults.any(|faults| faults.half_crash > 0.0) && !matches!(policy, Consistency::Worktree { .. })
            }
            _ => true,
        }
    }

    /// Returns the situation that an incident shows, if any.
    pub(super) fn of_incident(kind: IncidentKind) -> Option<Situation> {
        Some(match kind {
            IncidentKind::AnswerStopped => Situation::StoppedAnswer,
            IncidentKind::Repaired => Situation::Repair,
            IncidentKind::Suspicion => Situation::Suspicion,
            IncidentKind::FalseSuspicion => Situation::FalseSuspicion,
            IncidentKind::Reassignment => Situation::Reassignment,
            IncidentKind::Failover => Situation::Failover,
            IncidentKind::LeaseExpired => Situation::LostLock,
            IncidentKind::OrphanedWrite => Situation::HalfCrash,
            _ => return None,
        })
    }
}

/// Returns the faults that must never occur under a consistency policy.
pub(super) fn excluded_by(policy: Consistency) -> Vec<Property> {
    let mut excluded = Property::ALL.to_vec();

    // These two faults are allowed under some policies. Where they are not, they go to the end of the list.
    excluded.retain(|property| !matches!(property, Property::Overwrite | Property::StaleAcceptance));
    if policy != Consistency::LastWriterWins {
        excluded.push(Property::Overwrite);
    }
    if policy == Consistency::Optimistic {
        excluded.push(Property::StaleAcceptance);
    }
    excluded
}

/// Returns the situation that puts a consistency policy to the test, if tasks share artifacts.
pub(super) fn situation_that_tests(policy: Consistency) -> Option<Situation> {
    match policy {
        Consistency::LastWriterWins => Some(Situation::Overwrite),
        Consistency::Lock(_) | Consistency::Lease { .. } => Some(Situation::LockWait),
        Consistency::Optimistic | Consistency::Advisory { .. } => Some(Situation::Conflict),
        Consistency::Worktree { resolve: MergeConflict::Rebase(_), .. } => Some(Situation::Repair),
        Consistency::Crdt | Consistency::Worktree { .. } | Consistency::Eventual { .. } => None,
    }
}
