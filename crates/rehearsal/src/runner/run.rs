//! One run of the program. It takes a second attempt if the virtual clock is in doubt.

use super::attempt::{Attempt, Company, Job};
use super::distrust::Distrust;
use super::events::{Outcome, Remark, Run};
use super::steering;
use super::timekeeper::{ClockRemark, Span};
use crate::clock::Jumps;
use crate::launch::LaunchError;

pub(super) enum Verdict {
    Done {
        run: Run,
        /// True if other runs could not have changed its result, nor it theirs.
        can_share: bool,
    },
    /// It ran beside others, and must be measured again alone.
    NeedsQuiet,
    /// The virtual clock has proved wrong for this program, so all runs must be made again. They then take real time.
    ClocksDisagree,
}

pub(super) fn run(job: &Job<'_>) -> Result<Verdict, LaunchError> {
    let timekeeper = &job.shared.timekeeper;
    if let Some(obstacle) = &timekeeper.obstacle {
        job.remark(obstacle.clone());
    }
    let mut attempt = job.attempt(timekeeper.jumps())?;
    if attempt.outcome.may_have_reached_provider() || matches!(attempt.outcome, Outcome::Interrupted) {
        return Ok(done(job, attempt));
    }

    let doubted_spans = doubted_spans(job, &attempt);
    if job.company == Company::SideBySide && (!attempt.can_share() || doubted_spans.is_some()) {
        return Ok(Verdict::NeedsQuiet);
    }

    if let Some(contact) = attempt.findings.contact.clone() {
        job.remark(ClockRemark::Contact(contact));
        // The other runs would have the same contact, and their tools would act twice too.
        if job.company == Company::First {
            timekeeper.keep_real_time();
        }
        attempt = job.attempt(Jumps::Never)?;
    } else if may_fail_through_clock(job, &attempt) {
        attempt = try_real_time(job, attempt)?;
    } else if let Some(spans) = doubted_spans {
        let Some(tested) = test_clock(job, attempt, spans)? else { return Ok(Verdict::ClocksDisagree) };
        attempt = tested;
    }

    steering::judge(job, &mut attempt)?;
    if job.shared.settings.verifies {
        verify(job, &mut attempt)?;
    }
    Ok(done(job, attempt))
}

fn done(job: &Job<'_>, attempt: Attempt) -> Verdict {
    if matches!(attempt.outcome, Outcome::Finished(_))
        && let Some(remark) = ClockRemark::from_findings(&attempt.findings)
    {
        job.remark(remark);
    }
    Verdict::Done { can_share: attempt.can_share(), run: Run { outcome: attempt.outcome, remarks: attempt.remarks } }
}

/// Native code may compare the real date with one from the virtual clock, as pydantic's `PastDatetime` does. A failed
/// call is a more likely cause, and under a slow or limited provider the test could take hours.
fn may_fail_through_clock(job: &Job<'_>, attempt: &Attempt) -> bool {
    let has_failed = matches!(attempt.outcome, Outcome::Distrusted(Distrust::ProgramFailed { .. }));
    has_failed && attempt.failed_calls == 0 && attempt.jumps == Jumps::UntilContact && job.company == Company::First
}

fn try_real_time(job: &Job<'_>, failed: Attempt) -> Result<Attempt, LaunchError> {
    job.remark(ClockRemark::FailedInVirtualTime);
    let attempt = job.attempt(Jumps::Never)?;
    match &attempt.outcome {
        Outcome::Finished(_) => {
            job.shared.timekeeper.keep_real_time();
            job.remark(ClockRemark::NeedsRealTime);
            Ok(attempt)
        }
        Outcome::Distrusted(reason) if !reason.may_have_reached_provider() => Ok(failed),
        _ => Ok(attempt),
    }
}

/// Returns the span of a run and that of the recording, if the run repeats the recording but takes another time.
fn doubted_spans(job: &Job<'_>, attempt: &Attempt) -> Option<[Span; 2]> {
    let Outcome::Finished(calls) = &attempt.outcome else { return None };
    let [span, recorded] = [Span::new(calls), Span::recorded(attempt.recorded_span?)];
    let is_doubted = attempt.jumps != Jumps::Never && !span.agrees_with(recorded);
    (is_doubted && !job.shared.timekeeper.has_compared()).then_some([span, recorded])
}

/// Makes the run again in real time. Returns `None` if the two clocks disagree.
fn test_clock(job: &Job<'_>, doubted: Attempt, [span, recorded]: [Span; 2]) -> Result<Option<Attempt>, LaunchError> {
    let timekeeper = &job.shared.timekeeper;
    timekeeper.note_comparison();
    if doubted.jumps == Jumps::Always {
        job.remark(ClockRemark::UntestedSpan([span.seconds, recorded.seconds]));
        return Ok(Some(doubted));
    }

    job.remark(ClockRemark::OtherSpan([span.seconds, recorded.seconds]));
    let attempt = job.attempt(Jumps::Never)?;
    let Outcome::Finished(calls) = &attempt.outcome else { return Ok(Some(attempt)) };
    let real_span = Span::new(calls);
    if span.agrees_with(real_span) {
        job.remark(ClockRemark::Agreement);
        // Only this one can be exact.
        return Ok(Some(doubted));
    }
    timekeeper.keep_real_time();
    job.remark(ClockRemark::Disagreement([span.seconds, real_span.seconds]));
    Ok(None)
}

/// Makes a finished run again, and notes if it differs.
fn verify(job: &Job<'_>, first: &mut Attempt) -> Result<(), LaunchError> {
    let Outcome::Finished(calls) = &first.outcome else { return Ok(()) };
    match job.attempt(first.jumps)?.outcome {
        Outcome::Finished(again) => {
            first.remarks.extend(calls.first_difference(&again).map(|call| Remark::NotRepeated(Some(call))));
        }
        Outcome::Distrusted(reason) if !reason.may_have_reached_provider() => {
            first.remarks.push(Remark::NotRepeated(None));
        }
        outcome => first.outcome = outcome,
    }
    Ok(())
}
