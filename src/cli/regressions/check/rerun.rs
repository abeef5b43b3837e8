//! Adds the warnings and the advice on a recording that has been made again.

use super::job::CheckJob;
use crate::experiment::baseline::run::{CostBasis, RunComparison, RunDoubt, RunMetricKind};
use crate::experiment::baseline::{Overall, TimeChange};
use crate::problem::plural;
use crate::report::checks::result::CheckResult;
use crate::report::render::number;

/// Adds the remarks that depend on the final verdict.
pub(super) fn advise(job: &CheckJob, result: &mut CheckResult) {
    let Some(stored) = &job.stored else { return };
    let name = result.scenario.clone();
    let strict = false;
    let overall = result.of_baseline(strict);

    if let Some(run) = &job.run {
        note_gaps(run, result);
    }
    if let Some(words) = result.run_words()
        && let Some(advice) = words.advice()
        && overall != Overall::Fail
    {
        let doubt = if job.steps.is_some() { format!("{}; ", words.summary()) } else { String::new() };
        result.warn(format!("{name}: {doubt}to decide, {advice}"));
    }

    if let Some(time) = result.longer_time()
        && overall == Overall::Pass
    {
        result.warn(format!("warning: {name}: {}", explain_pass(job, time)));
    }

    if let (Some(before), Some(now)) = (stored.details.several_runs, job.now.details.several_runs)
        && before.overlap
        && now.span_s.is_none()
    {
        let reason = "the time stamps of the new requests have no dates";
        result.skip("the time of the whole recording", reason);
        result.annotate(format!("{name}: the time of the whole recording is not compared, because {reason}"));
    }

    let is_older = stored.details.recorded_s.is_none() && job.now.details.recorded_s.is_some();
    let has_other_work = stored.identity.work != job.grid.identity().work;
    if !is_older || !has_other_work {
        return;
    }
    let is_one_job = job.now.details.run.is_some() || job.now.details.several_runs.is_some_and(|runs| runs.overlap);
    if overall != Overall::Pass && job.now.details.run.is_some() && stored.details.requests.len() <= 1 {
        result.notes.push(format!("{name}: this baseline cannot tell a change from chance; record it again"));
    } else if result.time.is_none() || (is_one_job && job.steps.is_some()) {
        result.annotate(format!("{name}: this baseline lacks the time of the whole recording; record it again"));
    }
}

/// Says why a much longer recording passes.
fn explain_pass(job: &CheckJob, time: TimeChange) -> &'static str {
    if time.is_simulated {
        return "this baseline holds only simulated times, which can omit retries and pauses; record it again";
    }
    match job.run.as_ref().and_then(|run| run.metric(RunMetricKind::Time)) {
        Some(metric) if metric.tolerance.is_none() => "the longer time is not judged; to check it, add --tolerance 10%",
        Some(_) => "the run is much longer, but its time per task is not clearly beyond the tolerance",
        None => "the recording is much longer, which may come from the provider or from pauses between the calls",
    }
}

/// Notes what the comparison of two runs has left out or replaced.
pub(super) fn note_gaps(run: &RunComparison, result: &mut CheckResult) {
    // A comparison of requests has its own notes on these gaps.
    if result.steps.is_some() {
        return;
    }
    let name = result.scenario.clone();

    let has_both_values = run.metric(RunMetricKind::Cost).is_some_and(|cost| cost.known_change().is_some());
    if run.metric(RunMetricKind::Cost).is_none() {
        result.skip("cost", "the baseline has no token counts");
        result.notes.push(format!("{name}: the cost is not compared, because the baseline has no token counts"));
    } else if run.cost_basis == CostBasis::Tokens && has_both_values {
        result.notes.push(format!("{name}: tokens are compared instead of the cost, because a call has no price"));
    } else if run.omits_unpriced_calls {
        result.notes.push(format!("{name}: the cost leaves out the calls that have no price; --prices FILE adds them"));
    } else if run.cost_basis == CostBasis::BaselineCache {
        result.notes.push(format!("{name}: the prompt cache saves more than in the baseline, which is not counted"));
    }

    let is_cost_judged = run.metric(RunMetricKind::Cost).is_some_and(|cost| cost.doubt.is_none());
    if is_cost_judged && run.uncounted_share.iter().any(|&share| share > 0.0) {
        let [before, now] = run.uncounted_share.map(number::percent);
        result
            .notes
            .push(format!("{name}: the cost leaves out calls without token counts: {before} before, {now} now"));
    }

    if run.lacks_earlier_outside_time {
        result.skip("the time outside the calls", "not in the baseline");
        result
            .notes
            .push(format!("{name}: the baseline lacks the time outside the calls; record it again to check that"));
    }

    let [before, now] = run.tasks;
    let is_verdict = run.metrics.iter().any(|metric| metric.doubt == Some(RunDoubt::LostTasks));
    if run.has_ids == [true; 2] && now < before && !run.is_rehearsal && !is_verdict {
        let missing = plural(before - now, "task");
        result.annotate(format!("{name}: the new log lacks {missing}; the run may have stopped early"));
    }
}
