//! Tells the collector of replies where each call belongs in the program.

use std::collections::BTreeMap;

use super::call::Call;
use super::tasks::Placement;

/// The place of one call.
#[derive(Clone, Debug, Default)]
pub struct CallPlace {
    /// The start and the duration identify the call.
    pub start: f64,
    pub duration_s: f64,
    pub step: String,
    /// The number of its task, in the order in which the program has launched them. Unlike the order of their first
    /// calls, that does not depend on a race between threads.
    pub task: usize,
}

/// The calls are in order of start.
pub(super) fn places(calls: &[Call], placements: &[Placement]) -> Vec<CallPlace> {
    // The first task of each thread or job comes before the second of any.
    let mut launches = BTreeMap::new();
    let mut tasks_of_launch: BTreeMap<_, usize> = BTreeMap::new();
    for (call, placement) in calls.iter().zip(placements) {
        launches.entry(placement.task).or_insert_with(|| {
            let count = tasks_of_launch.entry(call.launch).or_default();
            *count += 1;
            (*count, call.launch)
        });
    }
    let mut order: Vec<_> = launches.values().copied().collect();
    order.sort_unstable();

    let place = |(call, placement): (&Call, &Placement)| CallPlace {
        start: call.start,
        duration_s: call.duration_s,
        step: call.step.as_ref().map_or_default(|step| step.name.clone()),
        task: order.partition_point(|launch| *launch < launches[&placement.task]),
    };
    calls.iter().zip(placements).map(place).collect()
}
