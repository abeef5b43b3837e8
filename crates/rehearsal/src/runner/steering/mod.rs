//! Looks for signs that the replies steer the program.
//!
//! A rehearsal assumes that the program decides which calls to make. If the replies decide, another size gets the
//! decisions of the recorded team, and its figures can be anything. Such a run gets no row.

mod extra_runs;
mod probes;
mod signs;

use self::extra_runs::Halt;
pub(super) use self::probes::Probes;
pub use self::signs::{Sign, Steering};
use self::signs::{TURNS_FACTOR, follows_size, recorded};
use super::attempt::{Attempt, Job};
use super::distrust::Distrust;
use super::events::Outcome;
use crate::launch::LaunchError;
use crate::replies::Conduct;

/// Takes the result from a finished run that shows a sign, and otherwise notes which recorded size it rests on.
pub(super) fn judge(job: &Job<'_>, attempt: &mut Attempt) -> Result<(), LaunchError> {
    // A fault changes the calls on purpose, and its clean run has been examined.
    if job.combination.conditions.has_fault() {
        return Ok(());
    }
    let Outcome::Finished(calls) = &mut attempt.outcome else { return Ok(()) };
    match examine(job, &attempt.conduct) {
        Ok(recorded_size) => calls.label.iter_mut().for_each(|label| label.recorded_size = recorded_size),
        Err(Halt::Outcome(outcome)) => attempt.outcome = outcome,
        Err(Halt::Error(error)) => return Err(error),
    }
    Ok(())
}

/// Returns the recorded size that is closest to the run's, if it is known.
fn examine(job: &Job<'_>, conduct: &Conduct) -> Result<Option<u32>, Halt> {
    let size = job.combination.size();
    if !job.shared.settings.has_sizes {
        return Ok(Some(size));
    }
    let new_steps = conduct.steps_with_new_prompts();
    let sizes = if new_steps.is_empty() { job.shared.probes.stated_sizes() } else { extra_runs::recorded_sizes(job)? };
    let closest = sizes.iter().copied().min_by(|&one, &other| factor(one, size).total_cmp(&factor(other, size)));
    if new_steps.is_empty() || closest == Some(size) {
        return Ok(closest);
    }

    let mut found = find_sign(job, conduct, &sizes, closest);
    if found.is_none()
        && let Some(closest) = closest
    {
        found = extra_runs::tell(job, closest, conduct)?;
    }
    if found.is_none()
        && let Some(&largest) = sizes.iter().max()
    {
        found = extra_runs::swap(job, largest, &new_steps)?;
        if found.is_none() {
            found = extra_runs::repeat(job, largest, &new_steps)?;
        }
        // Only a larger team uses a reply twice.
        if found.is_none() && size > largest {
            found = extra_runs::skip(job, largest, conduct)?;
        }
    }
    let Some((step, sign)) = found else { return Ok(closest) };
    let step = job.shared.settings.replies.index.step_name(step);
    Err(Halt::Outcome(Outcome::Distrusted(Distrust::Steered(Steering { step, sign, recorded_sizes: sizes }))))
}

/// Looks for the signs that need no further run, and returns the step with the first.
fn find_sign(job: &Job<'_>, conduct: &Conduct, sizes: &[u32], closest: Option<u32>) -> Option<(usize, Sign)> {
    let size = job.combination.size();
    if sizes == [1] {
        return Some((*conduct.steps_with_new_prompts().first()?, Sign::NothingToCompare));
    }

    let file = &job.shared.settings.replies.index;
    for &recorded_size in sizes {
        if let Some(step) = conduct.step_told_size(size, recorded_size, &Conduct::default())
            && !follows_size(conduct.calls(), size, &recorded(file, recorded_size), recorded_size)
        {
            return Some((step, Sign::ToldSize));
        }
    }

    let recorded_turns =
        (0..file.runs().len()).map(|run| Conduct::recorded(file, run).longest_conversation().0).max()?;
    let (turns, step) = conduct.longest_conversation();
    let explained = f64::from(recorded_turns) * factor(closest.unwrap_or(file.runs()[0].likely_size().max(1)), size);
    // Another value on an axis may explain any number of turns.
    let has_other_arguments = job.shared.probes.has_other_arguments(&job.combination.arguments);
    let is_stuck = !has_other_arguments && f64::from(turns) >= TURNS_FACTOR * explained;
    is_stuck.then_some((step, Sign::NoProgress { turns, recorded_turns }))
}

/// Returns how many times the larger size is the smaller one. A smaller team may have longer conversations, if it shares
/// a fixed job, and so may a larger one, if its agents take turns.
fn factor(one: u32, other: u32) -> f64 {
    f64::from(one.max(other)) / f64::from(one.min(other))
}
