//! An input with its baseline, and the differences between the two that are known before any simulation.

use super::claims::{ClaimScope, Claims, Overrides};
use super::input::{CheckedInput, InputOrigin, compare_recordings, tolerances_of};
use crate::experiment::baseline::requests::RequestComparison;
use crate::experiment::baseline::run::RunComparison;
use crate::experiment::baseline::{
    Alignment, Grid, InputChange, InputDetails, OverriddenEdits, RecordedBaseline, ScenarioSource, Settings,
    SettingsOrigin, SweepEdits, TermChange, stated_assertions, usual_replications,
};
use crate::problem::Problems;
use crate::scenario::TEAM_SIZE;

/// The keys that brooks derives from the tasks of a plan, and that the user therefore cannot have edited.
const DERIVED_FROM_PLAN: [&str; 2] = [TEAM_SIZE, "sweep.agents"];

/// A scenario to check.
pub struct Case {
    pub source: ScenarioSource,
    /// The scenario as it is now.
    pub now: CheckedInput,
    pub grid: Grid,
    /// Without a baseline, only the assertions are checked.
    pub stored: Option<RecordedBaseline>,
    /// For each recorded point, the present point that it is compared with. It is set only if the sweep was edited or
    /// tasks were renamed, and these points are then simulated instead of `grid`.
    pub counterparts: Option<Grid>,
    /// The step-by-step comparison of the baseline's recording with the present one, if they differ.
    pub steps: Option<RequestComparison>,
    /// The comparison of the baseline's run with the present one, if their tasks differ.
    pub run: Option<RunComparison>,
    /// The points that were added to the sweep, removed from it or replaced.
    pub edits: SweepEdits,
    /// The recorded and the present name of each renamed task.
    pub renames: Vec<[String; 2]>,
    /// Descriptions of the scenario's edits that affect the simulation.
    pub changed_settings: Vec<String>,
    /// The edits that have no effect, because the baseline's `-a`, `-n` or `--set` overrides them.
    pub overridden: OverriddenEdits,
    pub term_changes: Vec<TermChange>,
    /// What the baseline shows about a change of its inputs. It is set only if an older model recorded the baseline, or
    /// another release has read the same recording.
    pub inputs_since_older_model: Option<InputChange>,
    pub(super) claims: Claims,
    pub(super) overrides: Overrides,
}

impl Case {
    /// Fails if the sweep is invalid, or if an assertion has no points at which it can be tested.
    pub fn new(
        source: ScenarioSource,
        now: CheckedInput,
        stored: Option<RecordedBaseline>,
        settings: &Settings,
        overrides: Overrides,
    ) -> Result<Case, Problems> {
        let mut case = Case {
            source,
            grid: Grid::new(&now.file)?,
            now,
            stored: None,
            counterparts: None,
            steps: None,
            run: None,
            edits: SweepEdits::default(),
            renames: Vec::new(),
            changed_settings: Vec::new(),
            overridden: OverriddenEdits::default(),
            term_changes: Vec::new(),
            inputs_since_older_model: None,
            claims: Claims::default(),
            overrides,
        };
        if let Some(stored) = stored {
            case.compare_with(stored, settings);
        }

        let assertions = stated_assertions(&case.now.file, case.now.written.as_ref().unwrap_or(&case.now.file));
        let (claims, problems) = case.claim_scope().assign(assertions.into_iter().map(|(_, claim)| claim).collect());
        case.claims = problems.or(claims)?;
        Ok(case)
    }

    fn compare_with(&mut self, mut stored: RecordedBaseline, settings: &Settings) {
        let details = &self.now.details;
        if !self.now.is_recording() {
            let derived_keys: &[&str] = if self.now.origin == InputOrigin::Plan { &DERIVED_FROM_PLAN } else { &[] };
            self.overridden = OverriddenEdits::find(&stored, details, &self.grid, derived_keys);
        }
        self.term_changes = stored.details.term_changes(details);

        stored.complete_requests(&details.requests);
        self.inputs_since_older_model = self.input_change(&stored);
        if !self.is_only_reading_new(&stored) {
            let tolerances = tolerances_of(Some(&self.now), &settings.tolerances);
            (self.steps, self.run) = compare_recordings(Some(&self.now), [&stored.details, details], &tolerances);
        }
        self.stored = Some(stored);

        if self.has_changed() && self.new_kind_of_workload().is_none() {
            self.match_points();
        }
    }

    /// Compares the inputs with those of the baseline. Returns `None` if this brooks must repeat the recorded results.
    fn input_change(&self, stored: &RecordedBaseline) -> Option<InputChange> {
        if stored.older_model().is_none() && !stored.is_reread(&self.now.details) {
            return None;
        }
        let origin = match self.now.origin {
            InputOrigin::Recording => SettingsOrigin::Recording,
            InputOrigin::BuiltIn if self.source.scenario == stored.source.scenario => SettingsOrigin::BuiltIn,
            _ => SettingsOrigin::Written,
        };
        Some(stored.input_change(&self.now.file, origin, &self.now.details, self.grid.identity()))
    }

    /// Chooses the point of the changed scenario that each recorded point is compared with.
    fn match_points(&mut self) {
        let Some(stored) = &self.stored else { return };
        if !self.has_new_recording() || self.has_edited_settings() {
            self.changed_settings = stored.details.changed_settings(&self.now.details);
        }

        // Renamed tasks get their recorded names again, so that their points can still be compared.
        let renamed = self.now.file.with_recorded_names(&stored.details.tasks);
        let renamed = renamed.and_then(|(file, renames)| Some((Grid::new(&file).ok()?, file, renames)));
        let (grid, file) = renamed.as_ref().map_or((&self.grid, &self.now.file), |(grid, file, _)| (grid, file));
        if Alignment::is_needed(stored, grid) {
            let (counterparts, edits) = Alignment::new(file, grid, stored).counterparts();
            self.counterparts = Some(counterparts);
            self.edits = edits;
        }
        if let Some((grid, _, renames)) = renamed {
            self.counterparts.get_or_insert(grid);
            self.renames = renames;
        }
    }

    pub(super) fn claim_scope(&self) -> ClaimScope<'_> {
        ClaimScope {
            file: &self.now.file,
            written: self.now.written.as_ref(),
            grid: &self.grid,
            source: &self.source,
            overrides: self.overrides,
            keeps_settings: self.overridden.is_empty(),
        }
    }

    /// Returns the points that are simulated.
    pub fn simulated_grid(&self) -> &Grid {
        self.counterparts.as_ref().unwrap_or(&self.grid)
    }

    /// Returns the number of runs per point: as many as the baseline has, or the usual number if there is no baseline.
    pub fn runs_per_point(&self) -> u64 {
        self.stored.as_ref().map_or_else(|| usual_replications(&self.now.file), |stored| stored.replications)
    }

    /// Returns true if the scenario no longer has the recorded fingerprint.
    pub fn has_changed(&self) -> bool {
        self.stored.as_ref().is_some_and(|stored| stored.identity != self.grid.identity())
    }

    /// Returns whether the scenario is now a load of many requests, if that differs from its baseline.
    pub(super) fn new_kind_of_workload(&self) -> Option<bool> {
        let old = &self.stored.as_ref()?.details;
        let has_load = describes_load(&self.now.details);
        (stores_values(old) && describes_load(old) != has_load).then_some(has_load)
    }

    /// Returns the changes to tolerances and assertions that make the check easier to pass.
    pub fn looser_terms(&self) -> impl Iterator<Item = &TermChange> {
        self.term_changes.iter().filter(|change| change.is_looser(&self.now.file))
    }

    /// Returns true if the simulated curve decides the check. That is so unless there is a new recording that does more
    /// than repeat the baseline's recording.
    pub fn does_curve_decide(&self) -> bool {
        self.steps.as_ref().map_or(self.run.is_none(), |steps| steps.is_repeat)
    }

    /// Returns true if brooks has derived the sizes from the job, both for the baseline and now. Other sizes are then
    /// not an edit of the sweep.
    pub fn has_sizes_of_job(&self) -> bool {
        self.now.file.has_auto_sizes() && self.stored.as_ref().is_some_and(RecordedBaseline::has_auto_sizes)
    }

    /// Returns true if an older model recorded the baseline, and none of its inputs has changed as far as it shows.
    pub fn is_only_model_new(&self) -> bool {
        self.inputs_since_older_model == Some(InputChange::NotFound)
    }

    /// Returns true if the recording is provably that of the baseline, so that any difference in its figures comes from
    /// the way in which a newer model reads it.
    pub(super) fn is_only_reading_new(&self, stored: &RecordedBaseline) -> bool {
        self.is_only_model_new() && stored.is_reread(&self.now.details)
    }

    /// Returns true if the requests or the tasks of the recording differ from those in the baseline.
    pub fn has_new_recording(&self) -> bool {
        self.steps.is_some() || self.run.is_some()
    }

    /// Returns true if the user has edited the scenario's settings since the baseline. A new recording is not an edit.
    pub fn has_edited_settings(&self) -> bool {
        // If the input is itself a recording, brooks derives the scenario, so there is no file to edit.
        if self.now.is_recording() {
            return false;
        }
        let Some(stored) = &self.stored else { return false };

        let old = &stored.details;
        let new = &self.now.details;
        // The fingerprint of the settings leaves out `team.agents`, which for a workflow is the concurrency.
        let has_other_concurrency =
            stores_values(old) && old.values.get("team.agents") != new.values.get("team.agents");
        old.settings != new.settings || has_other_concurrency
    }
}

/// Returns true if a baseline stores the values of the scenario's keys.
fn stores_values(details: &InputDetails) -> bool {
    !details.values.is_empty()
}

/// Returns true if the settings describe a load of many requests, rather than a single request.
fn describes_load(details: &InputDetails) -> bool {
    details.values.keys().any(|path| path.contains("workload.requests"))
}
