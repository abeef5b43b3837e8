//! Allows for what has changed in brooks itself since a baseline: its model, and its built-in profiles and prices.
//!
//! The baseline of an older model is compared like any other. What the differences count for depends on its inputs:
//!
//! | change of the inputs | differences of the results |
//! |---|---|
//! | not found | They are shown, and the check passes. |
//! | unknown | Improvements pass. Anything else is judged, because it may be a regression. |
//! | found | They are judged. |

use super::job::CheckJob;
use crate::experiment::baseline::{InputChange, Overall, RecordedBaseline, SettingsOrigin};
use crate::report::checks::result::CheckResult;
use crate::report::checks::terms::outdated_built_ins;
use crate::scenario::library;

/// Compares the inputs of a job with those of its baseline. Returns `None` if the present model recorded the baseline.
pub(super) fn input_change(job: &CheckJob, stored: &RecordedBaseline) -> Option<InputChange> {
    stored.older_model()?;

    let name = &job.source.scenario;
    let is_built_in = library::find_scenario(name).is_some() && !std::path::Path::new(name).is_file();
    let origin = if job.now.is_recording() {
        SettingsOrigin::Recording
    } else if is_built_in && *name == stored.source.scenario {
        SettingsOrigin::BuiltIn
    } else {
        SettingsOrigin::Written
    };
    Some(stored.input_change(&job.now.file, origin, &job.now.details, job.grid.identity()))
}

/// Lets a result pass that only has improved, if its baseline cannot tell an edit from a change of brooks.
pub(super) fn allow_unexplained_gains(job: &CheckJob, result: &mut CheckResult) {
    let strict = false;
    if job.inputs_since_older_model != Some(InputChange::Unknown) || result.of_baseline(strict) == Overall::Pass {
        return;
    }

    let was_allowed = std::mem::replace(&mut result.allowed.better, true);
    if result.of_baseline(strict) == Overall::Pass {
        let text = "nothing got worse, and the difference may come from brooks's newer model".to_owned();
        result.omissions.push((Overall::Pass, text));
    } else {
        result.allowed.better = was_allowed;
        result.advice.push(format!(
            "an older baseline cannot always tell a change of its inputs from one of brooks. If you have changed \
             nothing, record it again: {}",
            job.record_command(None)
        ));
    }
}

/// Adds a note if brooks has newer profiles or prices than those that the baseline has stored.
pub(super) fn add_notes(job: &CheckJob, result: &mut CheckResult) {
    if let Some(outdated) = outdated_built_ins(&job.now.details.built_in) {
        let name = job.now.file.name();
        result.notes.push(format!(
            "{name}: checked with {outdated}, as recorded; brooks has newer values. To use them: {}",
            job.record_command(None)
        ));
    }
}
