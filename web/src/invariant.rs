//! What the Watch view must know before it states a lesson's invariant for a run.

use brooks::internal::scenario::ScenarioFile;
use brooks::internal::simulation::Scenario;
use brooks::internal::simulation::explorer::GuidedRun;

use crate::curve::name_of;
use crate::question::Invariant;

/// The most orders of events that [`can_finish`] replays. The lesson on crashes needs fewer than twenty.
const MAX_REPLAYS: usize = 300;

/// Returns true if a scenario has the protocol of one of the lesson's versions, with any parameters.
pub(crate) fn applies_to(invariant: &Invariant, file: &ScenarioFile) -> bool {
    let mut versions = invariant.versions.iter().filter_map(|setup| setup.scenario().ok());
    versions.any(|version| protocol(&version.file) == protocol(file))
}

fn protocol(file: &ScenarioFile) -> &str {
    file.root().key("architecture").map_or("self_claim", name_of)
}

/// Returns whether some order of further events, without another fault, finishes the job after these `events`. Returns
/// `None` if there are too many orders to tell.
pub(crate) fn can_finish(scenario: &Scenario, events: &[String]) -> Option<bool> {
    let mut orders = vec![events.to_vec()];
    for _ in 0..MAX_REPLAYS {
        let Some(order) = orders.pop() else { return Some(false) };
        let run = GuidedRun::new(scenario, &order, &[]).ok()?;
        if run.is_completed {
            return Some(true);
        }

        // A timer also fires without an adversary.
        for event in run.next.iter().rev().filter(|event| !event.is_fault || event.verb == "fire") {
            let mut longer = order.clone();
            longer.push(event.name.clone());
            orders.push(longer);
        }
    }
    None
}
