//! Looks for signs that the replies steer the program.
//!
//! A rehearsal assumes that the program decides which calls to make. If the replies decide, another size gets the
//! decisions of the recorded team, and its figures can be anything. Such a run gets no row.

mod probes;

use std::collections::BTreeSet;

use self::probes::Halt;
pub(super) use self::probes::Probes;
use super::attempt::{Attempt, Job};
use super::distrust::Distrust;
use super::events::Outcome;
use crate::launch::LaunchError;
use crate::replies::Conduct;

/// The calls of two runs differ if one has this share more than the other. Tokens vary more.
const CALLS_SHARE: f64 = 0.1;
const TOKENS_SHARE: f64 = 0.25;
/// A conversation makes no progress if it has this many times the turns that the size explains.
const TURNS_FACTOR: f64 = 2.0;

#[derive(Clone, Debug)]
pub struct Steering {
    /// Format 1 has no steps.
    pub step: Option<String>,
    pub sign: Sign,
    /// Empty if they are not known.
    pub recorded_sizes: Vec<u32>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Sign {
    /// The program fails at this recorded size if the step's replies are swapped.
    SwapFails {
        size: u32,
    },
    /// It makes other calls then. The counts are those before and after the swap.
    SwapChangesCalls {
        size: u32,
        calls: [usize; 2],
    },
    SwapChangesTokens {
        size: u32,
        tokens: [u64; 2],
    },
    /// If all agents of the step give the same replies at this recorded size, its conversations go on and on.
    RepeatsStall {
        size: u32,
        turns: [u32; 2],
    },
    /// If other steps repeat their replies at this recorded size, the step makes fewer calls, as under a cache.
    RepeatsAreSkipped {
        size: u32,
        calls: [usize; 2],
    },
    NoProgress {
        turns: u32,
        recorded_turns: u32,
    },
    /// The model is told the size, but the calls that follow do not change with it.
    ToldSize,
    /// Only a single agent was recorded.
    NothingToCompare,
}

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
    let sizes = if new_steps.is_empty() { job.shared.probes.stated_sizes() } else { probes::recorded_sizes(job)? };
    let closest = sizes.iter().copied().min_by(|&one, &other| factor(one, size).total_cmp(&factor(other, size)));
    if new_steps.is_empty() || closest == Some(size) {
        return Ok(closest);
    }

    let mut found = find_sign(job, conduct, &sizes, closest);
    if found.is_none()
        && let Some(&largest) = sizes.iter().max()
    {
        found = probes::swap(job, largest, &new_steps)?;
        // Only a larger team uses a reply twice.
        if found.is_none() && size > largest {
            found = probes::repeat(job, largest, &new_steps)?;
        }
        if found.is_none() && size > largest {
            found = probes::skip(job, largest, conduct)?;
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

    for &recorded_size in sizes {
        if let Some(step) = conduct.step_told_size(size, recorded_size)
            && !follows_size(conduct.calls(), size, &recorded(job, recorded_size), recorded_size)
        {
            return Some((step, Sign::ToldSize));
        }
    }

    let file = &job.shared.settings.replies.index;
    let recorded_turns =
        (0..file.runs().len()).map(|run| Conduct::recorded(file, run).longest_conversation().0).max()?;
    let (turns, step) = conduct.longest_conversation();
    let explained = f64::from(recorded_turns) * factor(closest.unwrap_or(file.runs()[0].likely_size().max(1)), size);
    // Another value on an axis may explain any number of turns.
    let has_other_arguments = job.shared.probes.has_other_arguments(&job.combination.arguments);
    let is_stuck = !has_other_arguments && f64::from(turns) >= TURNS_FACTOR * explained;
    is_stuck.then_some((step, Sign::NoProgress { turns, recorded_turns }))
}

/// Returns the conduct of the recorded run of a size. A file that states no size has one run.
fn recorded(job: &Job<'_>, size: u32) -> Conduct {
    let file = &job.shared.settings.replies.index;
    Conduct::recorded(file, file.runs().iter().position(|run| run.size == Some(size)).unwrap_or(0))
}

/// Returns true if a larger team makes clearly more calls than the recorded one, or a smaller team fewer.
fn follows_size(calls: usize, size: u32, recorded: &Conduct, recorded_size: u32) -> bool {
    let change = calls as f64 / recorded.calls() as f64 - 1.0;
    if size > recorded_size { change >= CALLS_SHARE } else { change <= -CALLS_SHARE }
}

/// Compares the runs of a recorded size without and with the swap of these steps.
fn compare(size: u32, steps: &BTreeSet<usize>, plain: &Conduct, swapped: Option<&Conduct>) -> Option<(usize, Sign)> {
    let Some(swapped) = swapped else { return Some((*steps.first()?, Sign::SwapFails { size })) };
    let calls = [plain.calls(), swapped.calls()];
    let tokens = [plain.tokens(), swapped.tokens()];
    let sign = if calls[0].abs_diff(calls[1]) as f64 > CALLS_SHARE * calls[0] as f64 {
        Sign::SwapChangesCalls { size, calls }
    } else if tokens[0].abs_diff(tokens[1]) as f64 > TOKENS_SHARE * tokens[0] as f64 {
        Sign::SwapChangesTokens { size, tokens }
    } else {
        return None;
    };
    let step = steps.iter().rev().max_by_key(|&&step| plain.calls_of_step(step).abs_diff(swapped.calls_of_step(step)));
    Some((*step?, sign))
}

/// Returns how many times the larger size is the smaller one. A smaller team may have longer conversations, if it shares
/// a fixed job, and so may a larger one, if its agents take turns.
fn factor(one: u32, other: u32) -> f64 {
    f64::from(one.max(other)) / f64::from(one.min(other))
}
