//! Divides the time from the first call of a run to its last among the owners of the calls, such as tasks or steps.
//!
//! Running calls share each moment equally, and a pause belongs to the next call. A wait for a person belongs to none.

use crate::engine::Time;

/// The start or the end of a call, with the index of its owner, or of a wait for a person.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Event {
    CallStarts(usize),
    CallEnds(usize),
    WaitStarts,
    WaitEnds,
}

/// Returns the microseconds of each owner.
pub(super) fn clock_shares(mut events: Vec<(Time, Event)>, owners: usize) -> Vec<u64> {
    events.sort_unstable();
    let mut clocks = vec![0.0; owners];
    let mut running = 0_u32;
    let mut waiting = 0_u32;
    // The share of a call that had run from the beginning. A real call gets the growth of this sum while it runs.
    let mut shared = 0.0;
    let mut pause = 0.0;
    let mut previous = events.first().map_or(Time::ZERO, |(time, _)| *time);

    for (time, event) in events {
        let elapsed = (time - previous).as_us() as f64;
        previous = time;
        if running > 0 {
            shared += elapsed / f64::from(running);
        } else if waiting == 0 {
            pause += elapsed;
        }

        match event {
            Event::CallStarts(owner) => {
                clocks[owner] += std::mem::take(&mut pause) - shared;
                running += 1;
            }
            Event::CallEnds(owner) => {
                clocks[owner] += shared;
                running -= 1;
            }
            Event::WaitStarts => waiting += 1,
            Event::WaitEnds => waiting -= 1,
        }
    }
    clocks.into_iter().map(|clock| f64::round(clock) as u64).collect()
}
