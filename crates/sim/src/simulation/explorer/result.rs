//! Bounds and result of an exploration.

use std::collections::BTreeSet;
use std::fmt;

use crate::simulation::Scenario;
use crate::simulation::explorer::choice::{Allowance, Choice, FaultBudget};
use crate::simulation::explorer::property::{Property, Situation, excluded_by};
use crate::simulation::explorer::refusal::{UncoveredKey, refusals};
use crate::simulation::explorer::world::World;
use crate::team::RunBy;
use crate::workload::TaskId;

const DEFAULT_MAX_STATES: usize = 10_000_000;
/// One gibibyte.
const DEFAULT_MAX_MEMORY: usize = 1 << 30;

/// Bounds of an exploration.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ExplorationBounds {
    /// Faults that the adversary may cause.
    pub faults: FaultBudget,
    /// The largest number of states to visit.
    pub states: usize,
    /// The memory limit for states and events, in bytes.
    pub memory: usize,
    /// Faults to look for. The search ends at the first.
    pub excluded: Vec<Property>,
}

impl ExplorationBounds {
    /// Returns the default bounds for a scenario.
    ///
    /// The search looks for the faults that the consistency policy should exclude. The adversary may cause one fault of
    /// each kind that has a rate, and one early time-out if agents watch each other for signs of life.
    pub fn of(scenario: &Scenario) -> ExplorationBounds {
        ExplorationBounds {
            faults: FaultBudget { early_time_outs: relies_on_time_outs(scenario).into(), ..FaultBudget::of(scenario) },
            states: DEFAULT_MAX_STATES,
            memory: DEFAULT_MAX_MEMORY,
            excluded: excluded_by(scenario.consistency),
        }
    }
}

/// Returns true if the scenario should be searched with an early time-out by default. That is so if agents send their
/// own heartbeats, or if the protocol starts with a recurring timer, as an election does.
fn relies_on_time_outs(scenario: &Scenario) -> bool {
    if scenario.mechanisms.failure.detector.is_some_and(|detector| detector.run_by == RunBy::Agents) {
        return true;
    }
    if scenario.architecture.spec().handlers.is_none() || !refusals(scenario).is_empty() {
        return false;
    }

    let mut world = World::new(scenario);
    world.begin(Allowance::default(), &mut ());
    world.pending.has_recurring_reminder(world.state())
}

/// Result of an exploration.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Exploration {
    /// Number of states.
    pub states: usize,
    /// Number of events between states.
    pub events: usize,
    /// Number of states in which the run is completed.
    pub completed: usize,
    /// Number of states at which the search stopped because only recurring timers were left, and the budget of early
    /// time-outs allowed none of them to fire.
    pub cut: usize,
    /// Number of events on the shortest path to the farthest state.
    pub depth: u32,
    /// Situations that were reached.
    pub reached: BTreeSet<Situation>,
    /// Situations that would put the consistency policy to the test, but were never reached.
    pub missed: Vec<Situation>,
    /// Greatest number of events of any order; `None` if there is a violation or a bound was reached.
    pub most_events: Option<u32>,
    /// Greatest number of accepted attempts of any order; `None` if there is a violation or a bound was reached.
    pub most_accepted: Option<u32>,
    /// The violation with the fewest events, if there is one. The other figures then cover only the search so far.
    pub violation: Option<Violation>,
    /// The bound that stopped the search before it had seen all states, if any.
    pub bound: Option<Bound>,
    /// Memory for states and events, bytes.
    pub memory: usize,
}

/// Bound of a search.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Bound {
    /// Number of states.
    States,
    /// Memory.
    Memory,
}

/// Violation of a property, with the shortest order of events that shows it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Violation {
    /// The fault.
    pub property: Property,
    /// The task that it concerns, if any.
    pub task: Option<TaskId>,
    /// The choices of the adversary, from the start.
    pub choices: Vec<Choice>,
    /// For an endless order, the index of the first choice in the cycle. The choices from there on can repeat forever.
    pub cycle_from: Option<usize>,
}

/// Reason for which a scenario can't be explored.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Unexplorable {
    /// Keys that an exploration does not cover.
    Refused(Vec<UncoveredKey>),
    /// The architecture draws random numbers, such as `pick: random`: one order of events has several outcomes.
    RandomDecisions,
}

impl Unexplorable {
    /// Returns the keys that an exploration does not cover.
    pub fn refusals(self) -> Vec<UncoveredKey> {
        match self {
            Unexplorable::Refused(refusals) => refusals,
            Unexplorable::RandomDecisions => vec![UncoveredKey {
                path: "architecture",
                value: "random decisions".to_owned(),
                expected: "an architecture without draws (pick: first)".to_owned(),
                setting: None,
            }],
        }
    }
}

impl fmt::Display for Unexplorable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let lines: Vec<String> = self.clone().refusals().iter().map(UncoveredKey::to_string).collect();
        f.write_str(&lines.join("\n"))
    }
}

impl std::error::Error for Unexplorable {}
