//! Finds the fewest workers with which a recorded pool meets a deadline.
//!
//! The default sizes of a pool leave gaps, such as that between 8 and 16. A few replays halve the gap in which the pool
//! starts to be on time, so that the selection needs to judge only two more sizes.

use crate::experiment::optimal::{Objective, times_of};
use crate::scenario::{ScenarioFile, TEAM_SIZE};

/// Returns the smallest size that is on time and the size below it, unless they are among the ascending `sizes`.
/// Returns nothing if all of the `sizes` are late.
pub fn sizes_around_deadline(file: &ScenarioFile, sizes: &[u32], deadline: f64) -> Vec<u32> {
    let is_on_time = |size: u32| {
        let Ok(scenario) = file.at(&[(TEAM_SIZE, &size.into())]) else { return false };
        let runs = times_of(&scenario, file.replications());
        runs.within(Objective::Time, deadline) == runs.len()
    };

    let Some(index @ 1..) = sizes.iter().position(|&size| is_on_time(size)) else { return Vec::new() };
    let (mut late, mut on_time) = (sizes[index - 1], sizes[index]);
    while late + 1 < on_time {
        let middle = late.midpoint(on_time);
        if is_on_time(middle) {
            on_time = middle;
        } else {
            late = middle;
        }
    }
    [late, on_time].into_iter().filter(|size| !sizes.contains(size)).collect()
}
