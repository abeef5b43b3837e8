//! Describes how a scenario differs from the one that its baseline was recorded with.

use super::job::CheckJob;
use crate::experiment::baseline::{Identity, InputChange, RecordedBaseline};
use crate::report::checks::check::first_few;

/// How a scenario differs from the one that its baseline was recorded with.
pub(super) struct ScenarioChange {
    /// The parts that changed, such as "the workload and the team".
    pub(super) changed_part: String,
    /// Descriptions of the edited settings. Empty if they are unknown, or if only the recording changed.
    edits: Vec<String>,
    /// The plan or the recording, if the older model of the baseline may have read it differently.
    read_input: Option<&'static str>,
}

impl ScenarioChange {
    pub(super) fn new(job: &CheckJob, stored: &RecordedBaseline) -> ScenarioChange {
        let identity = job.grid.identity();
        let has_new_recording = job.has_new_recording();
        let read_input = if stored.older_model().is_none() {
            None
        } else if has_new_recording || job.now.is_recording() {
            Some("recording")
        } else {
            (job.now.file.plan().is_some() && identity.work != stored.identity.work).then_some("plan")
        };
        if has_new_recording && !job.has_edited_settings() {
            let changed_part = "the recording".to_owned();
            return ScenarioChange { changed_part, edits: Vec::new(), read_input };
        }

        let edits = job.changed_settings.clone();
        let points_then = stored.points.len();
        let points_now = job.grid.points.len();
        let changed_part = if has_new_recording {
            "the recording and the scenario".to_owned()
        } else if points_then != points_now && job.has_sizes_of_job() {
            "the scenario".to_owned()
        } else if points_then != points_now {
            format!("the sweep ({points_then} points then, {points_now} now)")
        } else {
            describe_changed_parts(&stored.identity, &identity, &edits)
        };
        ScenarioChange { changed_part, edits, read_input }
    }

    /// Returns the end of a sentence on the change: its other possible cause, and the first few edits, if there are any.
    pub(super) fn edits_suffix(&self) -> String {
        let other_cause =
            self.read_input.map_or_default(|input| format!(", or brooks now reads the {input} differently"));
        if self.edits.is_empty() { other_cause } else { format!("{other_cause}: {}", first_few(&self.edits)) }
    }

    /// Describes the change, as in "the team changed since the baseline was recorded". For the baseline of an older
    /// model, the text allows for brooks itself being the cause.
    pub(super) fn describe(&self, job: &CheckJob) -> String {
        match job.inputs_since_older_model {
            Some(InputChange::NotFound) => {
                "no change of its inputs was found, but brooks now makes another scenario of them".to_owned()
            }
            Some(InputChange::Unknown) if job.has_new_recording() || job.now.is_recording() => {
                "the recording has changed, or brooks now reads it differently".to_owned()
            }
            Some(InputChange::Unknown) => {
                "the scenario or its defaults differ; points are matched by their axes".to_owned()
            }
            Some(InputChange::Found) | None => {
                format!("{} changed since the baseline was recorded{}", self.changed_part, self.edits_suffix())
            }
        }
    }
}

/// Names the parts of a scenario whose fingerprints differ, as in "the workload and the team".
fn describe_changed_parts(then: &Identity, now: &Identity, edits: &[String]) -> String {
    let are_all_edits_under = |prefix: &str| !edits.is_empty() && edits.iter().all(|edit| edit.starts_with(prefix));
    if are_all_edits_under("sweep.") {
        return "the sweep".to_owned();
    }

    // The fingerprint of the rules includes the settings of a random workload, so an edited workload can change it.
    let is_only_workload_edited = are_all_edits_under("workload.");
    let has_other_rules = then.rules != now.rules;

    let mut parts = Vec::new();
    if then.work != now.work || (has_other_rules && is_only_workload_edited) {
        parts.push("the workload");
    }
    if then.team != now.team {
        parts.push("the team");
    }
    if has_other_rules && !is_only_workload_edited {
        // The rules are a mixed lot, so they need a name only if the edits themselves cannot be listed.
        if !edits.is_empty() {
            return "the settings".to_owned();
        }
        parts.push("the rules (architecture, pacing, consistency, resources, limits or prices)");
    }
    parts.join(" and ")
}
