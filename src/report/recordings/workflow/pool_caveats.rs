//! What one recording of a pool assumes, and what it leaves out.

use crate::engine::Time;
use crate::prediction::what_if::WorkflowSweep;
use crate::report::render::number;
use crate::trace::pool::{SlotsPerWorker, WorkerPool};

const REMEDY: &str = "measure other sizes with brooks rehearse or brooks record -n";

/// Warns that the recorded calls read each other like the agents of a team, whose work grows with its size.
pub(super) fn growing_work_warning(answer: &WorkflowSweep) -> Option<String> {
    let rounds = answer.pool()?.exchanges;
    (rounds > 1 && has_other_sizes(answer)).then(|| {
        format!(
            "In {rounds} rounds, calls quote the replies of several other tasks, as in a debate. More agents probably \
             add calls and tokens, which one recording cannot show, so {REMEDY}."
        )
    })
}

/// Says that all sizes repeat the recorded calls, unless the warning on growing work does.
pub(super) fn fixed_work_assumption(answer: &WorkflowSweep) -> Option<String> {
    let applies = answer.pool().is_some() && has_other_sizes(answer) && growing_work_warning(answer).is_none();
    // Advice on one size already has this condition.
    let has_one_advice = answer.curves.len() == 1 && answer.trade_off().is_none() && !answer.is_unreproduced();
    let assumption =
        if has_one_advice { "" } else { "The figures assume that the work stays the same at every size. " };
    applies.then(|| format!("{assumption}If more agents make more calls, {REMEDY}."))
}

fn has_other_sizes(answer: &WorkflowSweep) -> bool {
    answer.pool().is_some_and(|pool| answer.result.rows.iter().any(|row| row.agents as usize != pool.workers))
}

/// States the time before the first call and after the last, if it is notable. It also gives the time of the whole
/// program for the `advised` number of workers.
pub(in crate::report) fn describe_time_outside_calls(pool: &WorkerPool, advised: Option<(u32, f64)>) -> Option<String> {
    let [before, after] = pool.notable_time_outside_calls()?.map(Time::as_secs);
    let recorded = number::seconds(before + pool.duration.as_secs() + after);
    let predicted = advised.map(|(workers, seconds)| (workers as usize, number::seconds(before + seconds + after)));
    let total = match predicted {
        Some((workers, time)) if workers != pool.workers && time != recorded => {
            format!("would take {time} instead of {recorded} as recorded")
        }
        _ => format!("took {recorded}"),
    };
    Some(format!(
        "The times leave out {} before the first call and {} after the last; with those, the program {total}.",
        number::seconds(before),
        number::seconds(after)
    ))
}

/// Compares the size that the user stated with the calls that ran at once, if they differ.
pub(in crate::report) fn describe_stated_size(pool: &WorkerPool) -> Option<String> {
    let peak = pool.peak_at_stated_size?;
    let size = pool.workers;
    let calls = if peak == 1 { "one call".to_owned() } else { format!("{peak} calls") };
    if peak > size {
        return Some(format!("Up to {calls} ran at once at the stated size of {size}; that ratio is assumed to hold."));
    }

    let effect = match pool.slots_per_worker {
        SlotsPerWorker::Capped => format!("It is assumed to keep any pool at the speed of {}", pool.slots()),
        _ => "It is assumed to be the workers' own work between calls".to_owned(),
    };
    (peak < size).then(|| {
        format!("At most {calls} ran at once at the stated size of {size}, so something else limits them. {effect}.")
    })
}
