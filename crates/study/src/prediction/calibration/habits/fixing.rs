//! Learns from recorded runs how often an agent runs tests, and how it reacts when they fail.

use crate::prediction::calibration::Demonstration;
use crate::prediction::calibration::habits::tally::{HELD, OPEN, Tally, WRITTEN, among};
use crate::team::{Habits, RecordedCall};

/// Sets how often a call that writes files runs tests, how often the tests fail, and how long they take.
pub(super) fn count_tests(habits: &mut Habits, runs: &[&Demonstration]) {
    let mut tested = Tally::default();
    let mut failed = Tally::default();
    let mut seconds = Tally::default();
    for call in runs.iter().flat_map(|run| run.calls()) {
        if call.files > 0 {
            tested.note(call.tests > 0);
        }
        if call.tests > 0 {
            failed.note(call.has_failed);
            seconds.add(call.tests_s, 1.0);
        }
    }

    habits.reply.tested = tested.share();
    habits.reply.test_fails = failed.share();
    habits.reply.test_s = seconds.ratio().unwrap_or(0.0);
}

/// Sets how often a failed test is followed by a fix, which share of the agent's tasks a fix rewrites, and how often a
/// fix does nothing else. A fix is a call that rewrites the files of a task which the agent had written before.
pub(super) fn count_fixes(habits: &mut Habits, runs: &[&Demonstration]) {
    let mut fixes = Tally::default();
    let mut rewritten_share = Tally::default();
    let mut does_nothing_else = Tally::default();
    for run in runs {
        for call in run.trajectories.iter().flat_map(|calls| calls_after_failed_tests(calls)) {
            // `done_begun` counts the finished tasks whose files this agent has written.
            let seen = &call.observation;
            let written_before = u32::from(seen.done_begun) + among(&seen.tasks, WRITTEN);
            let rewritten = u32::from(call.rewrites.min(seen.done_begun)) + among(&call.writes, WRITTEN);
            fixes.note(rewritten > 0);
            if rewritten == 0 {
                continue;
            }
            rewritten_share.add(rewritten, written_before);

            let has_other_work = among(&seen.tasks, OPEN) + among(&seen.tasks, HELD) > 0;
            // In a team that claims tasks, a reply that lost its claims looks like one that made none.
            let can_lose_claims = run.agents != 1 && !run.is_dealt;
            if has_other_work && !can_lose_claims {
                does_nothing_else.note(call.claims.iter().chain(&call.completes).all(|&count| count == 0));
            }
        }
    }

    habits.reply.fixes = fixes.share();
    habits.reply.fix_share = rewritten_share.share();
    habits.reply.fix_only = does_nothing_else.share();
}

/// Returns each of an agent's calls that directly follows a call with a failed test.
fn calls_after_failed_tests(calls: &[RecordedCall]) -> impl Iterator<Item = &RecordedCall> {
    let with_next = calls.iter().zip(calls.iter().skip(1));
    with_next.filter(|(call, _)| call.has_failed).map(|(_, next)| next)
}
