//! Repairs the times of a log, before the graph of its requests is inferred.
//!
//! A call ends at 10.9 s, and the next call starts at once. With stamps in whole seconds, the two seem to overlap or to
//! pause for up to a second. The graph would take an overlap for another slot, and a pause for work of the program. The
//! *margin* is the longest overlap or pause that the precision of the log can cause.
//!
//! | step | file |
//! |---|---|
//! | tell starts from ends, if a step has one stamp | `side` |
//! | estimate how late the stamps are | `delays` |
//! | estimate missing durations | `pace` |
//! | find the precision, and whether the log needs a repair | `evidence` |
//! | cut each request into stages, and find the number of slots | `stages` |
//! | estimate the program's own time between steps | `gaps` |
//! | move each stage to the schedule that explains it | `placement` |
//!
//! Durations never change, except by the microseconds that keep the order of equal starts.

mod delays;
mod evidence;
mod gaps;
mod pace;
mod placement;
mod side;
mod stages;
mod step;

pub(super) use self::evidence::resolution_us;
use self::gaps::Gaps;
pub(super) use self::pace::Pace;
pub(super) use self::side::{LONGEST_PAUSE, SideFinding, judge_side};
use self::stages::{ParallelRoles, Stage};
use self::step::Step;
pub(super) use self::step::{WrittenRequest, WrittenStep, role_key};
use crate::engine::Time;
use crate::problem::Note;
use crate::trace::ledger::Stamps;

/// Repairs the times of all requests of a log, and returns for each request what its trace should store about them.
///
/// `has_both_stamps` is true if the log writes the start and the end of each step, and not one stamp and a duration.
pub(super) fn repair(requests: &mut [WrittenRequest], has_both_stamps: bool) -> Vec<Option<Stamps>> {
    let mut stamps = evidence::precision(requests);
    if has_both_stamps && stamps.is_coarse() && evidence::has_exact_handovers(requests) {
        stamps.resolution_us = stamps.resolution_us.min(stamps.duration_resolution_us);
    }
    // Round times may be exact, and two stamps that are rounded alike keep their order.
    if !stamps.is_coarse() || (!has_both_stamps && evidence::are_measured(requests, stamps)) {
        stamps.delay = delays::estimate(requests, stamps, has_both_stamps);
        stamps.has_late_ends = has_both_stamps && stamps.delay > Time::ZERO;
    }
    let margin = stamps.margin().as_secs();
    let ordered: Vec<Vec<Step>> = requests.iter().map(|request| stages::in_order(&request.steps, margin)).collect();
    let roles = ParallelRoles::new(&ordered, stamps);
    let finding = evidence::examine(requests, &ordered, &roles, stamps, has_both_stamps);

    let mut results = vec![finding.is_coarse.then_some(stamps); requests.len()];
    if finding.needs_repair.contains(&true) {
        let staged: Vec<Vec<Stage>> = ordered.iter().map(|steps| stages::cut(steps, &roles, margin)).collect();
        let slots = stages::pool_size(staged.iter().flatten(), margin);
        let gaps = Gaps::new(&staged, slots, stamps);

        let repaired = (0..requests.len()).filter(|&index| finding.needs_repair[index]);
        let schedules: Vec<_> =
            repaired.map(|index| (index, placement::place(&staged[index], slots, &gaps, stamps))).collect();

        for (index, schedule) in schedules {
            let moved_calls = move_steps(&mut requests[index].steps, schedule.starts);
            results[index] = Some(Stamps { moved_calls, is_irregular: schedule.is_irregular, ..stamps });
        }
    }

    if finding.is_coarse {
        for (request, _) in requests.iter_mut().zip(&finding.needs_repair).filter(|(_, is_repaired)| !**is_repaired) {
            shuffle_equal_starts(&mut request.steps);
        }
    }
    results
}

/// Returns the warning for a file whose stamps were found to be late. `results` are those of `repair`.
pub(super) fn delay_warning(file: &str, results: &[Option<Stamps>]) -> Option<Note> {
    let delay = results.iter().flatten().map(|stamps| stamps.delay).find(|&delay| delay > Time::ZERO)?;
    let message = format!(
        "{file}: calls often start just before others end, as if the time stamps were off by up to {delay}; such calls \
         are read as running one after another"
    );
    Some(Note::warning("late-stamps", message))
}

/// Gives the steps new starts, which are listed by index and count from the start of the request. Returns the number of
/// calls that moved.
///
/// A trace sorts equal starts by their ends. That would queue the short calls first, and lengthen every schedule with
/// fewer slots. So equal starts are set a microsecond apart, in the order of the list.
fn move_steps(steps: &mut [WrittenStep], mut starts: Vec<(usize, Time)>) -> u32 {
    let origin = step::first_start(steps);
    starts.sort_by_key(|&(_, start)| start);

    let mut moved_calls = 0;
    for equal_starts in starts.chunk_by(|(_, one), (_, other)| one == other) {
        for (rank, &(index, offset)) in (0..).zip(equal_starts) {
            let step = &mut steps[index];
            let start = origin + offset;
            moved_calls += u32::from(step.is_call && start != step.start);
            step.end = start + (step.end - step.start);
            step.start = (start + Time::from_us(rank)).min(step.end);
        }
    }
    moved_calls
}

/// Gives the steps with equal starts a seeded order.
fn shuffle_equal_starts(steps: &mut [WrittenStep]) {
    let origin = step::first_start(steps);
    let mut starts: Vec<(usize, Time)> = steps.iter().map(|step| step.start - origin).enumerate().collect();
    starts.sort_by_key(|&(index, _)| steps[index].seeded_rank());
    move_steps(steps, starts);
}
