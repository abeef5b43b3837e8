//! The flags of a check, and a scenario to check.
//!
//! Each scenario becomes a [`CheckJob`]. The modules of `check` use these terms:
//!
//! - The *curve* of a scenario is its simulated results at the points of its sweep.
//! - Its *claims* are its assertions. Its assertions and tolerances together are its *terms*, or its *contract*.
//! - A *recording* of an application holds requests, which consist of *steps* such as model calls. Two different
//!   recordings are compared step by step. That comparison then decides the check, and the curve is only shown.
//! - The recording of a pool or a team is a *run*. Two different runs are compared by their tasks, which also decide.
//! - The *model* of a baseline is the version of brooks's simulation model, not a language model.

use std::path::{Path, PathBuf};

use super::claims::Claims;
use crate::cli::args::{PriceArgs, TypedCount, threads};
use crate::cli::input::RecordingFlags;
use crate::cli::regressions::baseline::command_lines::{import_options, record_command};
use crate::cli::regressions::baseline::paths::file_name;
use crate::cli::regressions::baseline_input::Prepared;
use crate::cli::regressions::unrecorded::Unrecorded;
use crate::experiment::baseline::requests::RequestComparison;
use crate::experiment::baseline::run::RunComparison;
use crate::experiment::baseline::{
    self, BaselineKind, Grid, InputChange, OverriddenEdits, RecordedBaseline, ScenarioSource, SweepEdits, TermChange,
    usual_replications,
};
use crate::report::checks::result::Skipped;
use crate::scenario::ScenarioFile;

#[derive(Debug, clap::Args)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag of its own")]
pub(in crate::cli) struct CheckCommand {
    /// Several may be given [default: every baseline in --baselines]
    #[arg(value_name = "BASELINE|SCENARIO")]
    pub(super) targets: Vec<String>,
    /// Folder of the baselines
    #[arg(long, value_name = "DIR", default_value = "baselines")]
    pub(super) baselines: PathBuf,
    /// Allowed relative change in time, or in a named metric: 5%, cost=10%, request_p95_s=10%, completed=0; for measured
    /// timings and logged runs also speedup=10%
    #[arg(long, value_name = "[METRIC=]PERCENT")]
    pub(super) tolerance: Vec<String>,
    /// Maximum runs per point before the check ends as inconclusive [default: 10 times the runs in the baseline,
    /// or more for an edit that is quick to simulate]
    #[arg(long, value_name = "RUNS", value_parser = TypedCount(clap::value_parser!(u64)))]
    pub(super) max_reps: Option<u64>,
    /// Accept only identical results
    #[arg(long)]
    pub(super) strict: bool,
    /// Compare an edited scenario with its baseline (the default)
    #[arg(long)]
    #[allow(dead_code, reason = "it only states the default, and so excludes --refuse-changes")]
    pub(super) despite_changes: bool,
    /// Write the results as JUnit XML
    #[arg(long, value_name = "FILE")]
    pub(super) junit: Option<PathBuf>,
    /// Write the results as Markdown, for a pull request comment
    #[arg(long, value_name = "FILE")]
    pub(super) markdown: Option<PathBuf>,
    /// Print GitHub annotations, and append the results to the job summary
    #[arg(long)]
    pub(super) github: bool,
    /// Number of threads [default: all cores]
    #[arg(short, long, value_parser = threads)]
    pub(super) threads: Option<usize>,
    /// Exit with code 2 if the scenario has been edited since its baseline, instead of comparing
    #[arg(long, conflicts_with = "despite_changes")]
    pub(super) refuse_changes: bool,
    /// Exit with code 0 if all changes are improvements
    #[arg(long, conflicts_with = "strict")]
    pub(super) allow_better: bool,
    /// Exit with code 0 instead of 4 if the check is inconclusive
    #[arg(long, conflicts_with = "strict")]
    pub(super) allow_inconclusive: bool,
    #[command(flatten)]
    pub(super) prices: PriceArgs,
    #[command(flatten)]
    pub(super) flags: RecordingFlags,
}

impl CheckCommand {
    /// Returns the file of `--prices`, or else the one that a baseline was recorded with.
    pub(super) fn prices<'a>(&'a self, stored: Option<&'a RecordedBaseline>) -> Option<&'a Path> {
        self.prices.prices.as_deref().or_else(|| stored?.details.prices.as_deref().map(Path::new))
    }
}

/// A scenario to check, with its baseline and the differences between the two.
pub(super) struct CheckJob {
    pub(super) source: ScenarioSource,
    /// The scenario as it is now.
    pub(super) now: Prepared,
    pub(super) grid: Grid,
    pub(super) claims: Claims,
    pub(super) baseline: Option<(PathBuf, RecordedBaseline)>,
    /// For each recorded point, the present point that it is compared with. It is set only if the sweep was edited or
    /// tasks were renamed, and these points are then simulated instead of `grid`.
    pub(super) counterparts: Option<Grid>,
    /// The step-by-step comparison of the baseline's recording with the present one, if they differ.
    pub(super) steps: Option<RequestComparison>,
    /// The comparison of the baseline's run with the present one, if their tasks differ.
    pub(super) run: Option<RunComparison>,
    pub(super) notes: Vec<String>,
    /// The points that were added to the sweep, removed from it or replaced.
    pub(super) edits: SweepEdits,
    /// Descriptions of the scenario's edits that affect the simulation.
    pub(super) changed_settings: Vec<String>,
    /// The edits that have no effect, because the baseline's `-a`, `-n` or `--set` overrides them.
    pub(super) overridden: OverriddenEdits,
    /// The sizes and other values of the sweep that the baseline's `-a`, `-n` or `--set` leaves out.
    pub(super) unrecorded: Unrecorded,
    /// The edits of tolerances and assertions (the "terms" of the check).
    pub(super) term_changes: Vec<TermChange>,
    /// The metrics and other parts of the check that have to be left out.
    pub(super) skipped: Vec<Skipped>,
    /// The most important metrics that the baseline lacks: waiting times and failure counts. The user is advised to
    /// record the baseline again.
    pub(super) missing_key_metrics: Vec<&'static str>,
    /// What the baseline shows about a change of its inputs. It is set only if an older model recorded the baseline.
    pub(super) inputs_since_older_model: Option<InputChange>,
}

impl CheckJob {
    /// Returns the command that records the baseline again with the same seed. `replications` is the number of runs per
    /// point; `None` keeps the baseline's number.
    pub(super) fn record_command(&self, replications: Option<u64>) -> String {
        let path = self.baseline.as_ref().and_then(|(path, _)| explicit_path(path, &self.now.file));
        let runs = replications.or(self.custom_runs());
        let command = record_command(&self.source, path, runs, self.now.details.prices.as_deref())
            + &import_options(&self.now.details.import);

        if let Some((_, stored)) = &self.baseline
            && stored.seed != self.now.default_seed
        {
            let seed = stored.seed;
            return format!("{command} --seed {seed}");
        }
        command
    }

    /// Returns the baseline's number of runs per point, if `record` needs `--reps` to use that number again.
    fn custom_runs(&self) -> Option<u64> {
        let (_, stored) = self.baseline.as_ref()?;
        // For a recording, the number of requests determines the number of runs.
        if self.now.details.kind() == BaselineKind::Requests {
            return None;
        }
        let runs = stored.replications;
        (runs != usual_replications(&self.now.file)).then_some(runs)
    }

    /// Returns the command that records the whole sweep of the scenario, without the baseline's options.
    pub(super) fn whole_sweep_command(&self) -> String {
        let source = ScenarioSource { scenario: self.source.scenario.clone(), ..ScenarioSource::default() };
        let path = self.baseline.as_ref().and_then(|(path, _)| explicit_path(path, &self.now.file));
        record_command(&source, path, self.custom_runs(), self.now.details.prices.as_deref())
    }

    /// Returns the scenario that notes on its settings refer to. A limit that the recorded sizes never reach must not
    /// be called idle if the scenario has larger teams.
    pub(super) fn noted_scenario(&self) -> &ScenarioFile {
        match &self.now.written {
            Some(written) if !self.unrecorded.is_empty() && self.source.set.is_empty() => written,
            _ => &self.now.file,
        }
    }

    /// Returns the changes to tolerances and assertions that make the check easier to pass.
    pub(super) fn looser_terms(&self) -> impl Iterator<Item = &TermChange> {
        self.term_changes.iter().filter(|change| change.is_looser(&self.now.file))
    }

    /// Returns true if the simulated curve decides the check. That is so unless there is a new recording that does more
    /// than repeat the baseline's recording.
    pub(super) fn does_curve_decide(&self) -> bool {
        self.steps.as_ref().map_or(self.run.is_none(), |steps| steps.is_repeat)
    }

    /// Returns true if brooks has derived the sizes from the job, both for the baseline and now. Other sizes are then
    /// not an edit of the sweep.
    pub(super) fn has_sizes_of_job(&self) -> bool {
        self.now.file.has_auto_sizes() && self.baseline.as_ref().is_some_and(|(_, stored)| stored.has_auto_sizes())
    }

    /// Returns true if an older model recorded the baseline, and none of its inputs has changed as far as it shows.
    pub(super) fn is_only_model_new(&self) -> bool {
        self.inputs_since_older_model == Some(InputChange::NotFound)
    }

    /// Returns true if the requests or the tasks of the recording differ from those in the baseline.
    pub(super) fn has_new_recording(&self) -> bool {
        self.steps.is_some() || self.run.is_some()
    }

    /// Returns true if the user has edited the scenario's settings since the baseline. A new recording is not an edit.
    pub(super) fn has_edited_settings(&self) -> bool {
        // If the input is itself a recording, brooks derives the scenario, so there is no file to edit.
        if self.now.is_recording() {
            return false;
        }
        let Some((_, stored)) = &self.baseline else { return false };

        let old = &stored.details;
        let new = &self.now.details;
        // The fingerprint of the settings leaves out `team.agents`, which for a workflow is the concurrency.
        let has_other_concurrency =
            stores_values(old) && old.values.get("team.agents") != new.values.get("team.agents");
        old.settings != new.settings || has_other_concurrency
    }
}

/// Returns true if a baseline stores the values of the scenario's keys.
pub(super) fn stores_values(details: &baseline::InputDetails) -> bool {
    !details.values.is_empty()
}

/// Returns the path of a baseline unless it is the default of `record`.
fn explicit_path<'a>(path: &'a Path, file: &ScenarioFile) -> Option<&'a Path> {
    (path != Path::new("baselines").join(file_name(file.name()))).then_some(path)
}
