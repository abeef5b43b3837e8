//! The classes of a team's time, and their totals.

use crate::engine::Time;

/// What became of a span of an agent's time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SpanClass {
    /// Work whose result was kept.
    Useful,
    /// Work on a task that another agent held or finished.
    Duplicated,
    /// Work that had to be repeated or adapted, because another agent changed the same files.
    Overwritten,
    /// Work that was rejected, or found to be wrong later.
    Wrong,
    /// Work that ended without a result: a crash, a failed or empty call, a missing dependency, or the end of the run.
    Interrupted,
    /// Service at a shared resource that holds up the agent.
    Service,
    /// Assigning, monitoring, reviewing, discussing and idle calls.
    Coordination,
    /// Waiting for any cause.
    Waiting,
}

impl SpanClass {
    pub const ALL: [SpanClass; 8] = [
        SpanClass::Useful,
        SpanClass::Duplicated,
        SpanClass::Overwritten,
        SpanClass::Wrong,
        SpanClass::Interrupted,
        SpanClass::Service,
        SpanClass::Coordination,
        SpanClass::Waiting,
    ];

    pub const WASTE: [SpanClass; 4] =
        [SpanClass::Duplicated, SpanClass::Overwritten, SpanClass::Wrong, SpanClass::Interrupted];

    /// Returns the name in files and pictures.
    pub fn name(self) -> &'static str {
        match self {
            SpanClass::Useful => "useful",
            SpanClass::Duplicated => "duplicated",
            SpanClass::Overwritten => "overwritten",
            SpanClass::Wrong => "wrong",
            SpanClass::Interrupted => "interrupted",
            SpanClass::Service => "service",
            SpanClass::Coordination => "coordination",
            SpanClass::Waiting => "waiting",
        }
    }

    /// Returns the part of the [`TimeBudget`](crate::record::TimeBudget) that includes the class.
    pub fn budget_part(self) -> &'static str {
        match self {
            SpanClass::Useful => "work",
            SpanClass::Duplicated | SpanClass::Interrupted => "lost",
            SpanClass::Overwritten | SpanClass::Wrong => "rework",
            SpanClass::Service | SpanClass::Coordination | SpanClass::Waiting => self.name(),
        }
    }

    pub fn is_waste(self) -> bool {
        SpanClass::WASTE.contains(&self)
    }
}

/// The time in each class.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct ClassTimes([Time; SpanClass::ALL.len()]);

impl ClassTimes {
    pub fn add(&mut self, class: SpanClass, time: Time) {
        self.0[class as usize] += time;
    }

    pub fn get(&self, class: SpanClass) -> Time {
        self.0[class as usize]
    }

    pub fn total(&self) -> Time {
        self.0.into_iter().sum()
    }

    pub fn waste(&self) -> Time {
        SpanClass::WASTE.into_iter().map(|class| self.get(class)).sum()
    }

    /// Returns the classes that have any time.
    pub fn present(self) -> impl Iterator<Item = (SpanClass, Time)> {
        SpanClass::ALL.into_iter().zip(self.0).filter(|(_, time)| *time > Time::ZERO)
    }
}
