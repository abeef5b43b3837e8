//! Small-scope exploration: a small scenario under every order in which events can happen.
//!
//! An adversary replaces the clock: it picks the next event, may cause a few faults, and calls the simulator's own
//! step. The search is breadth first, so the first violation has the fewest events. Afterwards the graph of states
//! shows whether the end can be reached from every state, and whether every order ends.
//!
//! | file | content |
//! |---|---|
//! | `choice` | choices of the adversary, and its budget of faults |
//! | `pending`, `moves` | the pending events of a run, and those that may happen next |
//! | `world` | one run, which takes the simulator's own steps in the adversary's order |
//! | `state_key` | the hash by which a state is recognised |
//! | `property`, `checks` | faults, and situations that show that the faults were looked for |
//! | `search` | the search |
//! | `guided` | one run whose events the user chooses |
//! | `state_graph` | shortest paths, states that cannot reach the end, and endless orders |
//! | `result` | bounds and result |
//! | `refusal` | scenarios that are not covered |

mod checks;
pub(super) mod choice;
mod guided;
mod moves;
mod pending;
mod property;
mod refusal;
mod result;
mod search;
mod state_graph;
mod state_key;
mod world;

#[cfg(test)]
mod tests;

use crate::record::{Log, Observer};
use crate::simulation::Scenario;
use crate::simulation::explorer::choice::Allowance;
use crate::simulation::explorer::world::World;
use crate::simulation::inspection::Inspector;

pub use choice::{Choice, Disturbance, FaultBudget, MessageFaults, ReplyContent};
pub use guided::{GuidedRun, NextEvent};
pub use pending::{has_letters, loses_messages};
pub use property::{Property, Situation};
pub use refusal::{UncoveredKey, refusals};
pub use result::{Bound, Exploration, ExplorationBounds, Unexplorable, Violation};

/// Explores all orders of events of a scenario. `progress` is called periodically with the number of states so far.
///
/// # Errors
///
/// A scenario with resources or random outcomes that the adversary does not control is refused.
pub fn explore(
    scenario: &Scenario,
    bounds: &ExplorationBounds,
    progress: &mut dyn FnMut(usize),
) -> Result<Exploration, Unexplorable> {
    explore_with(scenario, bounds, MessageFaults::of(scenario), progress)
}

/// Like [`explore`], but with explicit bounds on duplicated and falsified messages.
///
/// # Errors
///
/// The same as for [`explore`].
pub fn explore_with(
    scenario: &Scenario,
    bounds: &ExplorationBounds,
    messages: MessageFaults,
    progress: &mut dyn FnMut(usize),
) -> Result<Exploration, Unexplorable> {
    let refused = refusals(scenario);
    if !refused.is_empty() {
        return Err(Unexplorable::Refused(refused));
    }
    search::search(World::new(scenario), bounds, Allowance::new(bounds.faults, messages), progress)
}

/// Runs a scenario in a given order of events, and stops at the first choice that is not possible.
///
/// The observer gets the entries of an ordinary run, in which each event takes one microsecond. It gets an end entry
/// only if the run completes or stalls.
pub fn replay<O: Observer>(scenario: &Scenario, choices: &[Choice], observer: &mut O) {
    let mut world = World::new(scenario);
    world.begin(Allowance::UNLIMITED, observer);
    for &choice in choices {
        let Some(chosen) = world.find(choice) else { break };
        world.apply(&chosen, observer);
    }
    world.end(observer);
}

/// Like [`replay`], and also records each agent's own state after every event.
pub fn replay_with_states(scenario: &Scenario, choices: &[Choice]) -> Log {
    let mut world = World::new(scenario);
    let mut inspector = Inspector::new(scenario);
    let mut log = Log::default();

    world.begin(Allowance::UNLIMITED, &mut log);
    inspector.record(world.state(), &mut log);

    for &choice in choices {
        let Some(chosen) = world.find(choice) else { break };
        world.apply(&chosen, &mut log);
        inspector.record(world.state(), &mut log);
    }

    world.end(&mut log);
    log
}
