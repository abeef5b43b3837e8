//! Reports what the runs of a check may have missed about an edit, and why they cannot decide it.

use super::job::CheckJob;
use crate::cli::regressions::baseline::record::overload_warning;
use crate::experiment::baseline::{CheckVerdict, EditDoubt, Overall};
use crate::experiment::requests::open_ended_kind;
use crate::report::checks::result::CheckResult;
use crate::report::render::number;

/// Four times the runs halve the width of an interval.
const ADVISED_GROWTH: u64 = 4;

/// Adds each doubt about a workflow to the result, with advice on how to remove it. Also warns of an overload.
pub(super) fn add_doubts(job: &CheckJob, result: &mut CheckResult) {
    let name = result.scenario.clone();
    if let Some(warning) = overload_warning(&job.now.file, &job.grid) {
        // Identical runs were just as overloaded in the baseline, so a reviewer has nothing to look at.
        let note = format!("{name}: {warning}");
        if result.points().iter().all(|point| point.verdict == CheckVerdict::Identical) {
            result.notes.push(note);
        } else {
            result.annotate(note);
        }
    }

    let has_changed =
        result.checked.as_ref().is_some_and(|checked| checked.points.iter().any(|point| point.verdict.is_change()));
    if has_changed && open_ended_kind(&job.now.file).is_some() {
        result.notes.push(format!(
            "{name}: the times are for work that keeps arriving; long runs stop once a verdict is clear, so brooks \
             sweep gives more precise times"
        ));
    }

    let mut lacks_recorded_version = false;
    let mut advice = Vec::new();
    for doubt in &result.doubts {
        match doubt {
            EditDoubt::RareInBothVersions(step) => {
                let runs = step.wanted_runs;
                let record = job.record_command(None);
                advice.push(format!("{name}: to decide, use --max-reps {runs}; to accept the edit: {record}"));
            }
            EditDoubt::RareInBaseline(_) | EditDoubt::NeverDrawn | EditDoubt::OnlyRecordedRuns => {
                lacks_recorded_version = true;
            }
            EditDoubt::TooClose(_) | EditDoubt::NotRebuilt => {}
        }
    }
    result.advice.extend(advice);

    if lacks_recorded_version {
        result.skip("the p95 and the success of all requests", "the recorded version cannot be simulated again");
        result.warn(format!(
            "{name}: the recorded version cannot be simulated again, so the edit was compared only with the recorded \
             runs. Record again before the edit: {}",
            job.record_command(None)
        ));
    }
}

/// Says why the edit of a job is undecided, if that is the final verdict.
pub(super) fn explain_undecided(result: &mut CheckResult) {
    let strict = false;
    if result.of_baseline(strict) != Overall::Inconclusive || result.judged_points().is_empty() {
        return;
    }

    let name = result.scenario.clone();
    match result.doubts[..] {
        [EditDoubt::TooClose(runs)] => result.advice.push(format!(
            "{name}: after {} runs of both versions, the change may lie on either side of the tolerance. Allow more runs \
             with --max-reps {}, or choose another --tolerance",
            number::count(runs),
            ADVISED_GROWTH * runs
        )),
        [EditDoubt::NotRebuilt] => result.notes.push(format!(
            "{name}: the recorded version cannot be rebuilt from the baseline, so it got no further runs"
        )),
        _ => {}
    }
}
