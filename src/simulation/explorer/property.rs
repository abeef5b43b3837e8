//! Properties of small worlds: faults that no order of events may show, and situations that some order should reach.

use crate::record::IncidentKind;
use crate::simulation::Scenario;
use crate::simulation::explorer::pending::has_letters;
use crate::team::{Consistency, MergeConflict};

/// Fault of coordination that the explorer looks for.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Property {
    /// No event is pending, and tasks are left.
    Deadlock,
    /// No order of events leads to the end any more.
    Livelock,
    /// Some order of events never ends: the same state comes back.
    Endless,
    /// An attempt is accepted on a task that is done, or a task that was accepted does not count as done.
    DoneTwice,
    /// A task counts as done without an accepted attempt.
    NeverDone,
    /// The run is completed, and an artifact lacks the update of a task that is done.
    LostUpdate,
    /// A task counts the artifacts that lack its update wrongly.
    MiscountedLoss,
    /// An attempt is accepted although an artifact that it reads or writes has changed since its decision.
    StaleAcceptance,
    /// An accepted attempt removes the update of another task.
    Overwrite,
    /// A right reply is discarded although no other event has settled its task.
    DiscardedReply,
    /// Two members of an agreement decide differently.
    Disagreement,
    /// A member decides on a plan that is none of the members'.
    InvalidDecision,
    /// Two members lead in one term.
    TwoLeads,
}

impl Property {
    /// All faults.
    pub const ALL: [Property; 13] = [
        Property::Deadlock,
        Property::Livelock,
        Property::Endless,
        Property::DoneTwice,
        Property::NeverDone,
        Property::LostUpdate,
        Property::MiscountedLoss,
        Property::StaleAcceptance,
        Property::Overwrite,
        Property::DiscardedReply,
        Property::Disagreement,
        Property::InvalidDecision,
        Property::TwoLeads,
    ];

    /// Faults that every policy excludes.
    pub(in crate::simulation) const ALWAYS: [Property; 11] = [
        Property::Deadlock,
        Property::Livelock,
        Property::Endless,
        Property::DoneTwice,
        Property::NeverDone,
        Property::LostUpdate,
        Property::MiscountedLoss,
        Property::DiscardedReply,
        Property::Disagreement,
        Property::InvalidDecision,
        Property::TwoLeads,
    ];

    /// Name of the fault.
    pub fn name(self) -> &'static str {
        match self {
            Property::Deadlock => "deadlock",
            Property::Livelock => "livelock",
            Property::Endless => "endless order",
            Property::DoneTwice => "done twice",
            Property::NeverDone => "never done",
            Property::LostUpdate => "lost update",
            Property::MiscountedLoss => "miscounted loss",
            Property::StaleAcceptance => "stale acceptance",
            Property::Overwrite => "overwrite",
            Property::DiscardedReply => "discarded reply",
            Property::Disagreement => "disagreement",
            Property::InvalidDecision => "invalid decision",
            Property::TwoLeads => "two leads",
        }
    }

    /// Description of the fault.
    pub fn about(self) -> &'static str {
        match self {
            Property::Deadlock => "nothing can happen any more, and tasks are left",
            Property::Livelock => "events go on, but no order of them leads to the end",
            Property::Endless => "a state comes back: events can go on for ever",
            Property::DoneTwice => "a task that is done is accepted again",
            Property::NeverDone => "a task counts as done without an accepted attempt",
            Property::LostUpdate => "all tasks are done, and a file lacks the update of one",
            Property::MiscountedLoss => "the files that lack a task's update are counted wrongly",
            Property::StaleAcceptance => "an attempt is accepted on files that have changed since it began",
            Property::Overwrite => "an accepted attempt removes the update of another task",
            Property::DiscardedReply => "a right reply is discarded, and nothing else has settled its task",
            Property::Disagreement => "two members of an agreement decide differently",
            Property::InvalidDecision => "a member decides on a plan that is nobody's",
            Property::TwoLeads => "two members lead in one term",
        }
    }

    /// Returns true if only a world with messages can have the fault.
    pub fn needs_messages(self) -> bool {
        matches!(self, Property::Disagreement | Property::InvalidDecision | Property::TwoLeads)
    }

    /// Returns the fault of a name; a hyphen or an underscore stands for a space.
    pub fn from_name(name: &str) -> Option<Property> {
        let name = name.trim().replace(['-', '_'], " ").to_lowercase();
        Property::ALL.into_iter().find(|property| property.name() == name)
    }
}

/// Situation that an exploration has reached: evidence that its properties were put to the test.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Situation {
    /// Two agents have a step in flight on one task.
    SharedTask,
    /// A claim is lost.
    LostClaim,
    /// A claim is blocked by an open dependency.
    BlockedClaim,
    /// A wrong reply is rejected.
    Rejection,
    /// A stale attempt is rejected.
    Conflict,
    /// Work is overwritten.
    Overwrite,
    /// Overwritten work is back.
    Restoration,
    /// A task reopens at the audit.
    Reopening,
    /// The audit waits for steps in flight.
    Draining,
    /// A step waits for a lock, or an agent for the lock of its next task.
    LockWait,
    /// An agent is offline after a crash while others go on.
    Outage,
    /// A claim is forgotten.
    ForgottenClaim,
    /// The lease of a forgotten claim runs out.
    ExpiredLease,
    /// An agent works while a message is on its way.
    MessageUnderWay,
    /// A message is lost for good.
    LostMessage,
    /// A time-out runs out while something else could still happen.
    EarlyTimeOut,
    /// A vote ends before all answers are there.
    StoppedAnswer,
    /// Finished work is brought up to date with that of others.
    Repair,
    /// A crashed agent is suspected.
    Suspicion,
    /// An agent that has not crashed is suspected.
    FalseSuspicion,
    /// A task of a suspected agent is given to another.
    Reassignment,
    /// Another agent takes over from a suspected lead.
    Failover,
    /// The lease of a lock runs out.
    LostLock,
    /// A crashed step has written to an artifact.
    HalfCrash,
}

impl Situation {
    /// All situations.
    pub const ALL: [Situation; 24] = [
        Situation::SharedTask,
        Situation::LostClaim,
        Situation::BlockedClaim,
        Situation::Rejection,
        Situation::Conflict,
        Situation::Overwrite,
        Situation::Restoration,
        Situation::Reopening,
        Situation::Draining,
        Situation::LockWait,
        Situation::Outage,
        Situation::ForgottenClaim,
        Situation::ExpiredLease,
        Situation::MessageUnderWay,
        Situation::LostMessage,
        Situation::EarlyTimeOut,
        Situation::StoppedAnswer,
        Situation::Repair,
        Situation::Suspicion,
        Situation::FalseSuspicion,
        Situation::Reassignment,
        Situation::Failover,
        Situation::LostLock,
        Situation::HalfCrash,
    ];

    /// Returns the bit of the situation in a set.
    pub(super) fn bit(self) -> u32 {
        1 << self as u32
    }

    /// Returns true if a scenario has the mechanism that the situation is about.
    pub fn is_possible(self, scenario: &Scenario) -> bool {
        let (mechanisms, policy) = (&scenario.mechanisms, scenario.consistency);
        let failure = &mechanisms.failure;
        match self {
            Situation::MessageUnderWay | Situation::LostMessage | Situation::EarlyTimeOut => has_letters(scenario),
            Situation::StoppedAnswer => mechanisms.agreement.of > 1,
            Situation::Repair => matches!(
                policy,
                Consistency::Advisory { .. } | Consistency::Worktree { resolve: MergeConflict::Rebase(_), .. }
            ),
            Situation::Suspicion | Situation::FalseSuspicion => failure.detector.is_some(),
            Situation::Reassignment => failure.detector.is_some() && failure.reassign,
            Situation::Failover => failure.detector.is_some() && failure.failover,
            Situation::LostLock => matches!(policy, Consistency::Lease { .. }),
            Situation::HalfCrash => {
                let mut faults = scenario.team.iter().map(|agent| &agent.profile.fallibility);
                faults.any(|faults| faults.half_crash > 0.0) && !matches!(policy, Consistency::Worktree { .. })
            }
            _ => true,
        }
    }

    /// Returns the situation that an incident shows, if it does.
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

    /// Description of the situation.
    pub fn name(self) -> &'static str {
        match self {
            Situation::SharedTask => "two agents work on one task",
            Situation::LostClaim => "a claim is lost",
            Situation::BlockedClaim => "a claim is blocked by a dependency",
            Situation::Rejection => "a wrong reply is rejected",
            Situation::Conflict => "a stale attempt is rejected",
            Situation::Overwrite => "work is overwritten",
            Situation::Restoration => "overwritten work comes back",
            Situation::Reopening => "a task reopens at the audit",
            Situation::Draining => "the audit waits for steps in flight",
            Situation::LockWait => "an agent waits for a lock",
            Situation::Outage => "the others go on while an agent is offline",
            Situation::ForgottenClaim => "a claim is forgotten",
            Situation::ExpiredLease => "the lease of a forgotten claim runs out",
            Situation::MessageUnderWay => "an agent works while a message is on its way",
            Situation::LostMessage => "a message is lost",
            Situation::EarlyTimeOut => "a time-out runs out early",
            Situation::StoppedAnswer => "a vote ends before all answers are there",
            Situation::Repair => "finished work is brought up to date",
            Situation::Suspicion => "a crashed agent is suspected",
            Situation::FalseSuspicion => "an agent is suspected wrongly",
            Situation::Reassignment => "a task of a suspected agent goes to others",
            Situation::Failover => "another agent takes over the lead",
            Situation::LostLock => "the lease of a lock runs out",
            Situation::HalfCrash => "a crashed step leaves a write",
        }
    }
}

/// Returns the faults that a consistency policy excludes, beyond [`Property::ALWAYS`].
pub(super) fn excluded_by(policy: Consistency) -> &'static [Property] {
    match policy {
        Consistency::LastWriterWins => &[],
        Consistency::Optimistic => &[Property::Overwrite, Property::StaleAcceptance],
        _ => &[Property::Overwrite],
    }
}

/// Returns the situation that puts a consistency policy to the test, if tasks share artifacts.
pub(super) fn test_of(policy: Consistency) -> Option<Situation> {
    match policy {
        Consistency::LastWriterWins => Some(Situation::Overwrite),
        Consistency::Lock(_) | Consistency::Lease { .. } => Some(Situation::LockWait),
        Consistency::Optimistic | Consistency::Advisory { .. } => Some(Situation::Conflict),
        Consistency::Worktree { resolve: MergeConflict::Rebase(_), .. } => Some(Situation::Repair),
        Consistency::Crdt | Consistency::Worktree { .. } | Consistency::Eventual { .. } => None,
    }
}
