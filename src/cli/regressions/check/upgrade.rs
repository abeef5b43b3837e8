//! What has changed in brooks itself since a baseline: built-in profiles and prices, and corrected results.

use super::job::CheckJob;
use crate::experiment::baseline::file::StoredBaseline;
use crate::experiment::baseline::{CheckVerdict, ClaimStatus, Overall};
use crate::experiment::corrections;
use crate::report::checks::result::CheckResult;
use crate::report::checks::terms::outdated_built_ins;

/// Adds notes on newer built-in values, and on corrections to brooks that may explain why the results differ.
pub(super) fn add_notes(job: &CheckJob, stored: &StoredBaseline, result: &mut CheckResult) {
    let name = result.scenario.clone();

    if let Some(outdated) = outdated_built_ins(&job.now.details.built_in) {
        result.notes.push(format!(
            "{name}: checked with {outdated}, as recorded; this release has newer values. To use them: {}",
            job.record_command(None)
        ));
    }

    if let Some(terms) = job.now.file.former_model_terms() {
        result.notes.push(format!(
            "{name}: checked with {terms}, as recorded; this release corrects that. To use the correction: {}",
            job.record_command(None)
        ));
    }

    let has_differences = result.points().iter().any(|point| point.verdict != CheckVerdict::Identical)
        || result.claims.iter().any(|claim| claim.status != ClaimStatus::Satisfied);
    if !has_differences {
        return;
    }
    for correction in corrections::since(stored.model(), &job.now.file) {
        let text = format!("corrected in model {}: {}", correction.model, correction.text);
        result.notes.push(format!("{name}: the difference may come from a result that was {text}"));
        // The corrections are listed separately only to explain a check that does not pass.
        let strict = false;
        if result.overall(strict) != Overall::Pass {
            result.corrections.push(text);
        }
    }
}
