//! Advises the user what to do after a check: accept a change, or record more runs.
//!
//! After a failed check, the new results are written to a "pending" file beside the baseline. `brooks baseline review`
//! shows that file, and `brooks baseline accept` makes it the baseline.

use std::path::Path;

use super::job::{CheckCommand, CheckJob};
use crate::cli::claim::{Output, may_replace};
use crate::cli::regressions::baseline::paths::pending_path;
use crate::cli::terminal::console::{CommandResult, Console, Failure, shell_word};
use crate::experiment::baseline::{
    self, BaselineKind, CheckVerdict, Grid, InputDetails, Overall, RecordedBaseline, StoredChoice, file,
    usual_replications,
};
use crate::problem::plural;
use crate::report::VERSION;
use crate::report::checks::findings;
use crate::report::checks::metrics::metric_names;
use crate::report::checks::result::CheckResult;

/// If a baseline has too few runs, the advice is to record at least this many times as many.
const MIN_RUNS_GROWTH: u64 = 2;
/// Returns true in CI, where only requested files are written.
fn is_ci() -> bool {
    std::env::var_os("CI").is_some_and(|value| value == "true" || value == "1")
}

/// Writes the new results beside the baseline if the check failed, or removes such a pending file if it is out of date.
/// Adds advice on how to accept the change.
pub(super) fn update_pending(
    console: &Console,
    args: &CheckCommand,
    job: &CheckJob,
    result: &mut CheckResult,
) -> CommandResult {
    let overall = result.of_baseline(args.strict);
    let Some((path, stored)) = job.path.as_ref().zip(job.stored.as_ref()) else { return Ok(()) };
    let Some(checked) = &result.checked else { return Ok(()) };

    let advice = if overall == Overall::Fail {
        Some(handle_failed_check(console, job, path, stored, checked, &result.change.chosen_now)?)
    } else {
        // The results supersede a pending file only if the check used the baseline's seed.
        let has_recorded_seed = checked.shared;
        if has_recorded_seed && !is_ci() {
            remove_pending(console, &pending_path(path))?;
        }
        // The note on an older model has that advice already.
        if overall == Overall::Pass && !result.is_only_model_new && is_worth_updating(job, checked) {
            let record = job.record_command(runs_to_record(job, stored));
            Some(format!("to update the baseline: {record}"))
        } else {
            None
        }
    };
    if let Some(advice) = advice {
        result.advice.push(advice);
    }
    Ok(())
}

/// Writes the pending file beside the baseline at `path`, where that is possible. Returns advice on the next step.
fn handle_failed_check(
    console: &Console,
    job: &CheckJob,
    path: &Path,
    recorded: &RecordedBaseline,
    checked: &baseline::Checked,
    chosen: &[StoredChoice],
) -> Result<String, Failure> {
    let name = shell_word(&path.display().to_string());
    // The results can replace the baseline only if the check used the baseline's seed.
    let has_recorded_seed = checked.shared;
    if !has_recorded_seed {
        return Ok(format!("to compare run by run, use the recorded seed: brooks check {name}"));
    }

    let runs = runs_to_record(job, recorded);
    if is_ci() || !may_replace(&pending_path(path), Output::Baseline)? {
        let record = job.record_command(runs);
        return Ok(format!("if the change is intended, run this and commit the result: {record}"));
    }

    let contents = render_pending_baseline(job, recorded, checked, runs, chosen)?;
    console.write(&pending_path(path), contents.as_bytes())?;
    if job.run.is_some() {
        return Ok(format!("if the change is intended: brooks baseline accept {name}"));
    }
    Ok(format!("to see the changes: brooks baseline review {name}; to keep them: brooks baseline accept {name}"))
}

/// Returns the runs per point of a new baseline: as many as before. For a recording it returns `None`, because the
/// number of requests determines the number of runs.
fn runs_to_record(job: &CheckJob, recorded: &RecordedBaseline) -> Option<u64> {
    (job.now.details.kind() != BaselineKind::Requests).then_some(recorded.replications)
}

/// Returns true if a check that passed has found the scenario or its results to differ from the baseline, using the
/// baseline's seed and enough runs.
fn is_worth_updating(job: &CheckJob, checked: &baseline::Checked) -> bool {
    let has_recorded_seed = checked.shared;
    let needs_more_runs = checked.enough.is_some();
    // The sizes of a recording's sweep can differ from run to run.
    let differs_from_baseline = (job.counterparts.is_some() && job.run.is_none())
        || !job.term_changes.is_empty()
        || checked.points.iter().any(|point| matches!(point.verdict, CheckVerdict::Equivalent | CheckVerdict::Better));
    has_recorded_seed && !needs_more_runs && differs_from_baseline
}

/// Returns the contents of the pending file: a baseline of the scenario as it is now.
///
/// `runs` is the number of runs per point, or `None` for the usual number. The runs of the check are reused if they
/// cover exactly the points and runs of the new baseline. Otherwise the scenario is simulated again. The same holds
/// for the teams that the check has `chosen`, if any.
fn render_pending_baseline(
    job: &CheckJob,
    recorded: &RecordedBaseline,
    checked: &baseline::Checked,
    runs: Option<u64>,
    chosen: &[StoredChoice],
) -> Result<String, Failure> {
    let source = recorded.source.clone();

    let now = &job.now;

    // If the check ran another file than the baseline's source, `review` and `accept` need to know which one.
    let checked_path = (source.scenario != job.source.scenario).then(|| job.source.scenario.clone());
    let runs = runs.unwrap_or_else(|| usual_replications(&now.file));
    let chosen = if chosen.is_empty() { StoredChoice::find_all(&now.file, runs) } else { chosen.to_vec() };
    let scenario = baseline::with_chosen_size(&now.file, &chosen);
    let grid = Grid::new(&scenario)?;

    let has_checked_points = job.counterparts.is_none() && grid.identity() == job.grid.identity();
    let new_baseline = if has_checked_points && runs == recorded.replications {
        baseline::from_samples(&scenario, &grid, source, runs, VERSION, &checked.samples)
    } else {
        baseline::record(&scenario, &grid, source, runs, VERSION, &|_| ())
    };

    let details = InputDetails { checked: checked_path, chosen, ..now.details.clone() };
    Ok(file::write(&RecordedBaseline { details, ..new_baseline }))
}

/// Removes the pending file of an earlier failed check, if there is one.
fn remove_pending(console: &Console, path: &Path) -> CommandResult {
    if path.is_file() && may_replace(path, Output::Baseline)? {
        std::fs::remove_file(path).map_err(|error| Failure::Io { path: path.to_owned(), error })?;
        console.status(&format!("removed {}: it is out of date", path.display()));
    }
    Ok(())
}

/// Adds warnings and advice on what to record, if the baseline lacks the data to decide the check.
pub(super) fn advise_recording(job: &CheckJob, result: &mut CheckResult) {
    let Some(stored) = &job.stored else { return };
    let name = result.scenario.clone();
    let requests = &job.now.details.requests;

    if !result.unwatched.is_empty() {
        result.warn(format!(
            "{name}: the baseline lacks {}, so slower answers can pass. Record it again: {}",
            metric_names(&result.unwatched),
            job.record_command(None)
        ));
    }
    if let Some(missing) = job.steps.as_ref().and_then(findings::missing_requests) {
        result.warn(format!("{name}: {missing}. If the run stopped early, its failure is not in the recording"));
    }

    advise_if_undecided(job, stored, result);

    let failed = requests.iter().filter(|request| request.failed).count();
    if failed > 0 && stored.details.run.is_none() && stored.details.kind() != BaselineKind::Requests {
        let all = plural(requests.len(), "request");
        result.warn(format!(
            "{name}: {failed} of {all} failed. The baseline holds no failures to compare; record it again"
        ));
    }
}

/// If the comparison with the baseline was undecided, says what to record so that the next check can decide.
fn advise_if_undecided(job: &CheckJob, stored: &RecordedBaseline, result: &mut CheckResult) {
    let name = result.scenario.clone();

    let strict = false;
    let is_inconclusive = result.of_baseline(strict) == Overall::Inconclusive;
    if is_inconclusive && let Some(steps) = &job.steps {
        let was_one_request = stored.details.run.is_none() && stored.details.requests.len() <= 1;
        let advice = if result.has_unjudged_settings && steps.overall() == Overall::Pass {
            "the effect of the scenario's change cannot be told from that of the new recording; change one at a time"
                .to_owned()
        } else if was_one_request && job.now.details.run.is_some() {
            format!("a new baseline lets a check compare the tasks of this log: {}", job.record_command(None))
        } else {
            job.reading.advice_on_request_ids().unwrap_or_else(|| findings::advice(steps))
        };
        result.warn(format!("{name}: {advice}"));
        return;
    }

    // If the check lacked runs to decide, it has estimated how many would be enough.
    let Some(needed_runs) = result.checked.as_ref().and_then(|checked| checked.enough) else { return };
    let only_baseline_lacks_requests =
        stored.details.kind() != BaselineKind::Requests && job.now.details.kind() == BaselineKind::Requests;
    if only_baseline_lacks_requests {
        result.warn(format!(
            "{name}: to decide, record the baseline again from 50 or more requests: {}",
            job.record_command(None)
        ));
    } else if is_inconclusive {
        let needed_runs = needed_runs.max(MIN_RUNS_GROWTH * stored.replications);
        // A command to paste would record the edited scenario, and so hide the change.
        let remedy = if job.grid.identity() == stored.identity {
            format!("record about {needed_runs}: {}", job.record_command(Some(needed_runs)))
        } else {
            format!(
                "go back to the version before the edit, record it with --reps {needed_runs}, and check the edit again"
            )
        };
        result.advice.push(format!("the baseline has too few runs to decide; {remedy}"));
    }
}
