//! Notes what has changed in brooks itself since a baseline: its model, and its built-in profiles and prices.

use super::job::CheckJob;
use crate::experiment::baseline::{InputChange, Overall};
use crate::report::checks::result::CheckResult;
use crate::report::checks::terms::outdated_built_ins;

pub(super) fn add_notes(job: &CheckJob, strict: bool, result: &mut CheckResult) {
    let record = job.record_command(None);
    if let Some(outdated) = outdated_built_ins(&job.now.details.built_in) {
        let name = job.now.file.name();
        result.notes.push(format!(
            "{name}: checked with {outdated}, as recorded; brooks has newer values. To use them: {record}"
        ));
    }

    let may_be_unchanged = job.inputs_since_older_model == Some(InputChange::Unknown);
    if !strict && may_be_unchanged && result.of_baseline(strict) != Overall::Pass {
        result.advice.push(format!(
            "an older baseline cannot always tell a change of its inputs from one of brooks. If you have changed \
             nothing, record it again: {record}"
        ));
    }
}
