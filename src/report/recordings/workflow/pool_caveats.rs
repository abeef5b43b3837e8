//! What one recording of a pool assumes, and what it leaves out.

use crate::prediction::what_if::WorkflowSweep;
use crate::report::render::number;
use crate::report::wording::ending;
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

/// Warns that the recorded program did not finish.
pub(super) fn unfinished_warning(answer: &WorkflowSweep) -> Option<String> {
    let ending = ending::describe(answer.unfinished_ending()?);
    Some(format!("The recorded program {ending}, so its calls may not be the whole job."))
}

/// Formats the time before the first call and after the last, if it is notable.
pub(in crate::report) fn time_outside_calls(pool: &WorkerPool) -> Option<String> {
    let [before, after] = pool.notable_time_outside_calls()?.map(|time| number::seconds(time.as_secs()));
    Some(format!("{before} before the first call and {after} after the last"))
}

/// States the part of every row that no call fills, if it is notable.
pub(super) fn describe_time_outside_calls(answer: &WorkflowSweep) -> Option<String> {
    let outside = time_outside_calls(answer.pool()?)?;
    Some(format!("The times include {outside}, which are assumed to be the same at every size."))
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
