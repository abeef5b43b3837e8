//! Finds edits of a scenario that its check does not simulate, because the recorded `-a`, `-n` or `--set` replaces
//! them.
//!
//! For example, if a baseline was recorded with `-a self_claim`, changing `architecture` in the file has no effect on
//! the check. Such an edit is called hidden. The scenario as it stands in the file is called "written", and the
//! scenario after the options have been applied is called "simulated".

use crate::experiment::baseline::details::{InputDetails, Values, changed_paths, describe_change, values_of};
use crate::experiment::baseline::grid::Grid;
use crate::experiment::baseline::named_files::NamedFiles;
use crate::experiment::baseline::profile_files::values_in_profile_files;
use crate::experiment::baseline::recorded::{RecordedBaseline, ScenarioSource};
use crate::experiment::baseline::terms::ContractTerms;
use crate::experiment::result::is_agents;
use crate::scenario::{ScenarioFile, TEAM_SIZE, is_within};

/// A sweep with more points gets no fingerprint, because resolving all of its points would take too long.
const MOST_POINTS: usize = 10_000;

impl ScenarioSource {
    /// Returns true if the command line changes the scenario.
    pub fn has_overrides(&self) -> bool {
        !self.options().is_empty()
    }

    /// Returns the options that change the scenario.
    pub fn options(&self) -> Vec<&'static str> {
        let all = [("-a", self.architecture.is_some()), ("-n", self.agents.is_some()), ("--set", !self.set.is_empty())];
        all.into_iter().filter(|(_, is_given)| *is_given).map(|(option, _)| option).collect()
    }
}

impl InputDetails {
    /// Stores the tolerances and assertions of `file`, the scenario whose values these details hold. `written` is that
    /// scenario before the command line changed it.
    pub fn add_terms(&mut self, file: &ScenarioFile, written: Option<&ScenarioFile>) {
        let mut terms = ContractTerms::new(file, written.unwrap_or(file));
        terms.profile_files = values_in_profile_files(file);
        terms.files = NamedFiles::new(file, written);

        if let Some(written) = written {
            let mut written_values = values_of(written);
            written_values.extend(values_in_profile_files(written));
            let mut simulated_values = self.values.clone();
            simulated_values.extend(terms.profile_files.clone());
            for path in changed_paths(&written_values, &simulated_values) {
                terms.overridden.insert(path.clone(), written_values.get(path).cloned());
            }

            let point_count: usize = written.axes().iter().map(|axis| axis.values.len()).product();
            if point_count <= MOST_POINTS {
                terms.written = Grid::new(written).ok().map(|grid| grid.identity().whole().to_string());
            }
        }
        self.contract = Some(terms);
    }

    /// Returns true if both have the same values in their files, whatever the command line makes of them.
    pub fn is_written_like(&self, other: &InputDetails) -> bool {
        self.contract.is_some() && self.written_values() == other.written_values()
    }

    /// Returns the values as the file has them, without the changes of the command line, as far as they are known.
    fn written_values(&self) -> Values {
        let mut values = self.all_values();
        for (path, written) in self.contract.iter().flat_map(|terms| &terms.overridden) {
            match written {
                Some(value) => values.insert(path.clone(), value.clone()),
                None => values.remove(path),
            };
        }
        values
    }
}

/// The edits that a check does not see.
#[derive(Debug, Default)]
pub struct OverriddenEdits {
    /// A description of each edit, such as `architecture self_claim -> lead_dynamic`.
    pub settings: Vec<String>,
    /// True if the scenario is the same, but a file that it names has changed.
    pub is_in_named_file: bool,
    /// The options that override the edits, such as `-a`.
    pub options: Vec<&'static str>,
}

impl OverriddenEdits {
    /// Compares a baseline with the scenario that has the details `now` and the points `grid`. The values at the paths
    /// `derived` were chosen by brooks, so a change to them does not count as an edit.
    pub fn find(stored: &RecordedBaseline, now: &InputDetails, grid: &Grid, derived: &[&str]) -> OverriddenEdits {
        let before = &stored.details;
        let source = &stored.source;
        // Older baselines hold no values, so their edits cannot be named.
        if !source.has_overrides() || before.values.is_empty() {
            return OverriddenEdits::default();
        }

        let is_all_hidden = match compare_written_sweeps(stored, now) {
            WrittenSweep::Unchanged => return OverriddenEdits::default(),
            // If the file's own sweep has changed but the simulated points have not, every edit is hidden.
            WrittenSweep::Changed => grid.identity() == stored.identity,
            WrittenSweep::Unknown => false,
        };

        let [old, new] = [before, now].map(InputDetails::written_values);
        let mut edited = changed_paths(&old, &new);
        edited.retain(|path| !derived.contains(&path.as_str()) && is_written_value_known(path, before, now));

        if !is_all_hidden {
            let [old_simulated, new_simulated] = [before, now].map(InputDetails::all_values);
            let simulated_changes = changed_paths(&old_simulated, &new_simulated);
            edited.retain(|path| is_hidden(path, &simulated_changes, source));
        }

        let mut settings: Vec<String> =
            edited.iter().map(|path| describe_change(path, old.get(*path), new.get(*path))).collect();
        let mut options = responsible_options(&edited, source);
        if let (Some(recorded), Some(present)) = (&before.contract, &now.contract) {
            settings.extend(recorded.files.overridden_edits(&present.files));
        }
        if settings.len() > edited.len() {
            options = source.options();
        }
        OverriddenEdits { options, is_in_named_file: is_all_hidden && settings.is_empty(), settings }
    }

    pub fn is_empty(&self) -> bool {
        self.settings.is_empty() && !self.is_in_named_file
    }
}

/// Returns true if the baseline `before` knows the value that the scenario file had at `path`. A baseline without
/// contract terms holds only the command line's value wherever the command line overrides the file.
fn is_written_value_known(path: &str, before: &InputDetails, now: &InputDetails) -> bool {
    let is_overridden = now.contract.as_ref().is_some_and(|terms| terms.overridden.contains_key(path));
    before.contract.is_some() || !is_overridden
}

/// Returns the fingerprint of the sweep as it is written in the scenario file, if the details hold one.
fn written_fingerprint(details: &InputDetails) -> Option<&str> {
    details.contract.as_ref()?.written.as_deref()
}

/// How the sweep in the scenario file compares with the sweep that the file had when the baseline was recorded.
enum WrittenSweep {
    Unchanged,
    Changed,
    Unknown,
}

fn compare_written_sweeps(stored: &RecordedBaseline, now: &InputDetails) -> WrittenSweep {
    // Fingerprints include defaults, which may change with the version of the simulation model.
    if stored.older_model().is_some() {
        return WrittenSweep::Unknown;
    }

    let fingerprints = [&stored.details, now].map(written_fingerprint);
    let [Some(recorded), Some(present)] = fingerprints else { return WrittenSweep::Unknown };
    if recorded == present { WrittenSweep::Unchanged } else { WrittenSweep::Changed }
}

/// Returns the options that hide the edits at the paths `edited`. If there are no edits, or if some edit cannot be
/// traced to an option, returns all options that were given.
fn responsible_options(edited: &[&String], source: &ScenarioSource) -> Vec<&'static str> {
    let mut options = source.options();
    let causes: Option<Vec<&str>> = edited.iter().map(|path| overriding_option(path, source)).collect();
    if let Some(causes) = causes
        && !causes.is_empty()
    {
        options.retain(|option| causes.contains(option));
    }
    options
}

/// Returns true if the edit at `path` does not contribute to any of the `simulated_changes` changes.
fn is_hidden(path: &str, simulated_changes: &[&String], source: &ScenarioSource) -> bool {
    // `-a` and `-n` add an axis to the sweep. The file's own value stays among the simulated values, but is not used.
    if source.architecture.is_some() && is_within(path, "architecture") {
        return !simulated_changes.iter().any(|changed| is_within(changed, "sweep.architecture"));
    }
    if source.agents.is_some() && path == TEAM_SIZE {
        return true;
    }
    !simulated_changes.iter().any(|changed| is_within(changed, path) || is_within(path, changed))
}

/// Returns the option that hides the value at `path`. A value that neither `-a` nor `-n` replaces is attributed to
/// `--set`. Without `--set` the result is then `None`, as when the options only leave out the points that use the
/// value.
fn overriding_option(path: &str, source: &ScenarioSource) -> Option<&'static str> {
    let key = path.strip_prefix("sweep.").unwrap_or(path);
    if source.architecture.is_some() && is_within(key, "architecture") {
        Some("-a")
    } else if source.agents.is_some() && is_agents(key) {
        Some("-n")
    } else {
        (!source.set.is_empty()).then_some("--set")
    }
}
