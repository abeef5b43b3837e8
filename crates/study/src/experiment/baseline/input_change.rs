//! Decides whether the inputs of a baseline have changed: its settings, the files that they name, and its recording.
//!
//! This matters if an older model recorded the baseline. Other results then come either from an edit, which a check must
//! judge, or from brooks itself. A fingerprint alone cannot tell, because it includes brooks's defaults.

use std::collections::BTreeMap;

use crate::experiment::baseline::details::InputDetails;
use crate::experiment::baseline::identity::Identity;
use crate::experiment::baseline::recorded::RecordedBaseline;
use crate::scenario::{ScenarioFile, is_within};

/// What a baseline shows about a change of its inputs. For several inputs, the greatest value counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum InputChange {
    /// The inputs agree with the baseline, and it holds enough of them to show an edit.
    NotFound,
    /// The baseline cannot tell an edit from a new way in which brooks reads the inputs.
    Unknown,
    Found,
}

/// Where the settings of a scenario come from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SettingsOrigin {
    /// The user's scenario or plan.
    Written,
    /// A scenario that is part of brooks.
    BuiltIn,
    /// brooks has derived them from a recording.
    Recording,
}

impl RecordedBaseline {
    /// Compares the inputs with those of the scenario `file`, which has the details `now` and the fingerprint `identity`.
    pub fn input_change(
        &self,
        file: &ScenarioFile,
        origin: SettingsOrigin,
        now: &InputDetails,
        identity: Identity,
    ) -> InputChange {
        // The hash does not cover the files that apply to the recording, such as its prices and its mapping.
        let of_recording = if self.details.has_same_recording(now) {
            Some(self.compare_files(now))
        } else {
            compare_recordings(&self.details, now)
        };
        if identity == self.identity {
            // The simulator gets the same scenario, but that may omit a part of the recording.
            return of_recording.unwrap_or(InputChange::NotFound);
        }

        let reads_recording = origin == SettingsOrigin::Recording || now.recorded_s.is_some() || file.pilot().is_some();
        let if_not_stored = if reads_recording { InputChange::Unknown } else { InputChange::NotFound };
        let of_settings = match origin {
            SettingsOrigin::Written => compare_settings(&self.details, now),
            SettingsOrigin::BuiltIn | SettingsOrigin::Recording => InputChange::NotFound,
        };
        of_recording.unwrap_or(if_not_stored).max(of_settings).max(self.compare_files(now))
    }

    /// Returns true if another release has made this baseline from the very recording of `now`. Releases can read one
    /// file differently, even if they have the same model.
    pub fn is_reread(&self, now: &InputDetails) -> bool {
        let is_other_release = self.older_model().is_some() || self.brooks != env!("CARGO_PKG_VERSION");
        is_other_release && self.details.has_same_recording(now)
    }

    fn compare_files(&self, now: &InputDetails) -> InputChange {
        let Some(present) = &now.contract else { return InputChange::Unknown };
        if let Some(recorded) = &self.details.contract {
            let has_other_file = !recorded.files.edits(&present.files).is_empty()
                || recorded.files.mapping_edit(&present.files).is_some();
            if has_other_file || recorded.profile_files != present.profile_files {
                return InputChange::Found;
            }
        }

        let lacks_profiles = self.details.contract.is_none() && !present.profile_files.is_empty();
        let lacks_files = !self.has_file_fingerprints() && !present.files.names().is_empty();
        if lacks_profiles || lacks_files { InputChange::Unknown } else { InputChange::NotFound }
    }
}

fn compare_settings(before: &InputDetails, now: &InputDetails) -> InputChange {
    if before.values.is_empty() {
        return InputChange::Unknown;
    }

    // The values of the file decide. What `--set` makes of them can change with the model.
    let has_same_values = before.changed_settings(now).is_empty() || before.is_written_like(now);
    let has_other_steps = before.workflow.is_some() && before.roles_in_order() != now.roles_in_order();
    if !has_same_values || has_other_steps || before.tasks != now.tasks {
        InputChange::Found
    } else if lacks_order_of_list(before) {
        InputChange::Unknown
    } else {
        InputChange::NotFound
    }
}

/// Returns true if the settings have a list whose order the baseline does not hold. The path of a value identifies an
/// item by its name, as in `team.members[ann].profile`, so swapping two items changes no value.
fn lacks_order_of_list(details: &InputDetails) -> bool {
    let mut first_labels: BTreeMap<&str, &str> = BTreeMap::new();
    for path in details.values.keys() {
        let has_stored_order = is_within(path, "sweep")
            || is_within(path, "workload.tasks")
            || (is_within(path, "workload.workflow") && details.workflow.is_some());
        if has_stored_order {
            continue;
        }

        for (start, _) in path.match_indices('[') {
            let Some((label, _)) = path[start + 1..].split_once(']') else { continue };
            let is_name = label.parse::<usize>().is_err();
            if is_name && *first_labels.entry(&path[..start]).or_insert(label) != label {
                return true;
            }
        }
    }
    false
}

/// Compares what two baselines hold of their recordings. Returns `None` if that is too little to show a change.
///
/// A baseline holds its recording as brooks read it. Any difference can therefore come from a new way of reading.
fn compare_recordings(before: &InputDetails, now: &InputDetails) -> Option<InputChange> {
    let have_requests = !before.requests.is_empty() && !now.requests.is_empty();
    let runs = before.run.as_ref().zip(now.run.as_ref());

    let has_other_requests = have_requests && before.requests != now.requests;
    let has_other_run = runs.is_some_and(|(before, now)| before.tasks != now.tasks || before.workers != now.workers);
    // Equal requests can still start at other times.
    let has_other_time = before.recorded_s.is_some() && before.recorded_s != now.recorded_s;
    if has_other_requests || has_other_run || has_other_time {
        return Some(InputChange::Unknown);
    }
    (have_requests || runs.is_some()).then_some(InputChange::NotFound)
}
