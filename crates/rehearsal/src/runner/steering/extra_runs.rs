//! The extra runs that confirm the recorded size, and that swap or repeat its replies. Each is made once, when it is
//! first needed.

use std::collections::BTreeSet;
use std::collections::btree_map::Entry;
use std::sync::PoisonError;

use super::probes::{Finding, Findings, has_size, plain_run};
use super::signs::{Sign, TURNS_FACTOR, compare, follows_size, recorded};
use crate::clock::Jumps;
use crate::launch::LaunchError;
use crate::launch::command::has_placeholder;
use crate::replies::Conduct;
use crate::runner::attempt::{Company, Job};
use crate::runner::{Combination, News, Outcome};

/// At most this many guesses of the recorded size are tried.
const MAX_GUESSES: usize = 3;
/// Only counts matter, so in real time the replies come almost at once.
const CALL_TIME_IN_REAL_TIME: f64 = 0.01;

/// Why the examination of a run has ended early.
pub(super) enum Halt {
    /// The run gets this outcome instead of its own.
    Outcome(Outcome),
    Error(LaunchError),
}

/// Returns false if the size cannot be set, or if the user wants the program's tools to act only once.
fn may_probe(job: &Job<'_>) -> bool {
    let settings = &job.shared.settings;
    let can_set_size = has_placeholder(&settings.words) || has_size(settings.prepare.as_deref());
    can_set_size && job.shared.isolates_runs() && settings.jumps != Jumps::Never
}

/// Returns the stated sizes, or else the one at which the program makes exactly the recorded requests, if any.
pub(super) fn recorded_sizes(job: &Job<'_>) -> Result<Vec<u32>, Halt> {
    let probes = &job.shared.probes;
    let stated = probes.stated_sizes();
    if !stated.is_empty() || !may_probe(job) {
        return Ok(stated);
    }

    let mut confirmed = probes.confirmed_sizes.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(sizes) = &*confirmed {
        return Ok(sizes.clone());
    }
    let arguments = probes.arguments.clone().unwrap_or_default();
    for size in job.shared.settings.replies.index.possible_sizes().into_iter().take(MAX_GUESSES) {
        if let Some(conduct) = probe(job, plain_run(size, &arguments))?.finished()
            && conduct.steps_with_new_prompts().is_empty()
            && conduct.calls() == recorded(&job.shared.settings.replies.index, size).calls()
        {
            return Ok(confirmed.insert(vec![size]).clone());
        }
    }
    Ok(confirmed.insert(Vec::new()).clone())
}

/// Compares the prompts of a run whose calls do not follow the size with those of a recorded size today. The recorded
/// prompts themselves do not show a planner whose prompt has the date, or has been edited.
pub(super) fn tell(job: &Job<'_>, recorded_size: u32, conduct: &Conduct) -> Result<Finding, Halt> {
    let size = job.combination.size();
    let recorded = recorded(&job.shared.settings.replies.index, recorded_size);
    if !may_probe(job)
        || follows_size(conduct.calls(), size, &recorded, recorded_size)
        || !conduct.may_be_told_size(size)
    {
        return Ok(None);
    }

    let mut plain_runs = job.shared.probes.plain_runs.lock().unwrap_or_else(PoisonError::into_inner);
    let plain = match plain_runs.entry((job.combination.arguments.clone(), recorded_size)) {
        Entry::Occupied(known) => known.into_mut(),
        Entry::Vacant(new) => new.insert(probe(job, plain_run(recorded_size, &job.combination.arguments))?.conduct),
    };
    // An edit or an axis may have changed the number of calls.
    let step = conduct.step_told_size(size, recorded_size, plain);
    let step = step.filter(|_| !follows_size(conduct.calls(), size, plain, recorded_size));
    Ok(step.map(|step| (step, Sign::ToldSize)))
}

/// Runs a recorded size with the replies of these steps swapped, and returns the sign that this shows.
pub(super) fn swap(job: &Job<'_>, size: u32, steps: &BTreeSet<usize>) -> Result<Finding, Halt> {
    let recorded = recorded(&job.shared.settings.replies.index, size);
    let steps: BTreeSet<usize> = steps.iter().copied().filter(|&step| recorded.has_alternatives(step, 0)).collect();
    test_once(job, &job.shared.probes.swaps, size, &steps, &|plain: &Combination| {
        let mut run = plain.clone();
        run.conditions.swapped_steps.clone_from(&steps);
        let swapped = probe(job, run)?.finished();
        if compare(size, &steps, &recorded, swapped.as_ref()).is_none() {
            return Ok(None);
        }

        // The program may have been edited since the recording.
        let unswapped = probe(job, plain.clone())?.finished();
        Ok(unswapped.and_then(|unswapped| compare(size, &steps, &unswapped, swapped.as_ref())))
    })
}

/// Runs a recorded size in which all conversations of these steps get the same replies. If the agents then never finish,
/// each reply does a part of the job. A larger team would repeat those parts, and a smaller one would miss some.
pub(super) fn repeat(job: &Job<'_>, size: u32, steps: &BTreeSet<usize>) -> Result<Finding, Halt> {
    let recorded = recorded(&job.shared.settings.replies.index, size);
    let steps: BTreeSet<usize> = steps.iter().copied().filter(|&step| recorded.has_alternatives(step, 1)).collect();
    test_once(job, &job.shared.probes.repeats, size, &steps, &|plain: &Combination| {
        let mut run = plain.clone();
        run.conditions.uniform_steps.clone_from(&steps);
        let (turns, step) = probe(job, run)?.conduct.most_turns();
        if f64::from(turns) < TURNS_FACTOR * f64::from(recorded.most_turns().0) {
            return Ok(None);
        }

        let Some(usual) = probe(job, plain.clone())?.finished() else { return Ok(None) };
        let (usual_turns, _) = usual.most_turns();
        let is_stuck = f64::from(turns) >= TURNS_FACTOR * f64::from(usual_turns);
        Ok(is_stuck.then_some((step, Sign::RepeatsStall { size, turns: [usual_turns, turns] })))
    })
}

/// Tests a larger run in which some steps have grown and others have not. The program may have skipped the work that
/// repeated replies ask for, because it caches calls or drops duplicates. Real replies would differ, and cause that work.
pub(super) fn skip(job: &Job<'_>, size: u32, larger: &Conduct) -> Result<Finding, Halt> {
    let recorded = recorded(&job.shared.settings.replies.index, size);
    let (grown, others): (BTreeSet<usize>, BTreeSet<usize>) = recorded
        .steps()
        .into_iter()
        .filter(|&step| recorded.has_alternatives(step, 0))
        .partition(|&step| larger.calls_of_step(step) > recorded.calls_of_step(step));
    if others.is_empty() {
        return Ok(None);
    }

    test_once(job, &job.shared.probes.skips, size, &grown, &|plain: &Combination| {
        let mut run = plain.clone();
        run.conditions.uniform_steps.clone_from(&grown);
        let Some(uniform) = probe(job, run)?.finished() else { return Ok(None) };
        if halved_step(&others, &recorded, &uniform).is_none() {
            return Ok(None);
        }

        let Some(usual) = probe(job, plain.clone())?.finished() else { return Ok(None) };
        Ok(halved_step(&others, &usual, &uniform).map(|(step, calls)| (step, Sign::RepeatsAreSkipped { size, calls })))
    })
}

/// Returns one of these steps that has lost half of its calls or more, with its calls in both runs.
fn halved_step(steps: &BTreeSet<usize>, before: &Conduct, now: &Conduct) -> Option<(usize, [usize; 2])> {
    let mut counts = steps.iter().map(|&step| (step, [before.calls_of_step(step), now.calls_of_step(step)]));
    counts.find(|&(_, [from, to])| from > 0 && 2 * to <= from)
}

/// Passes the plain run of a recorded size to a test of these steps, unless its finding is known.
fn test_once(
    job: &Job<'_>,
    findings: &Findings,
    size: u32,
    steps: &BTreeSet<usize>,
    test: &dyn Fn(&Combination) -> Result<Finding, Halt>,
) -> Result<Finding, Halt> {
    if steps.is_empty() || !may_probe(job) || job.shared.settings.replies.index.reveals_prompts() {
        return Ok(None);
    }

    // If the recorded values of the axes are unknown, the run's own are the best guess.
    let probes = &job.shared.probes;
    let arguments = match &probes.arguments {
        Some(known) if probes.knows_arguments => known,
        _ => &job.combination.arguments,
    };
    let key = (arguments.clone(), steps.clone());
    let mut findings = findings.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(finding) = findings.get(&key) {
        return Ok(finding.clone());
    }

    let finding = test(&plain_run(size, arguments))?;
    findings.insert(key, finding.clone());
    Ok(finding)
}

/// A run that the user does not see.
struct Probe {
    conduct: Conduct,
    has_result: bool,
}

impl Probe {
    fn finished(self) -> Option<Conduct> {
        self.has_result.then_some(self.conduct)
    }
}

fn probe(job: &Job<'_>, mut combination: Combination) -> Result<Probe, Halt> {
    (job.report)(News::Probing(combination.size()));
    let mut jumps = job.shared.timekeeper.jumps();
    loop {
        if jumps == Jumps::Never {
            combination.conditions.call_time = CALL_TIME_IN_REAL_TIME;
        }
        let quiet_job = Job { combination: &combination, company: Company::Alone, report: &drop, ..*job };
        let attempt = quiet_job.attempt(jumps).map_err(Halt::Error)?;
        match attempt.outcome {
            outcome if matches!(outcome, Outcome::Interrupted) || outcome.may_have_reached_provider() => {
                return Err(Halt::Outcome(outcome));
            }
            Outcome::Finished(_) => return Ok(Probe { conduct: attempt.conduct, has_result: true }),
            _ if jumps == Jumps::UntilContact && attempt.findings.contact.is_some() => jumps = Jumps::Never,
            _ => return Ok(Probe { conduct: attempt.conduct, has_result: false }),
        }
    }
}
