//! Works out which parts of a scenario can be compared with its baseline, and notes or refuses the others.

use std::collections::BTreeSet;
use std::path::Path;

use super::job::{CheckCommand, CheckJob, stores_values};
use super::upgrade;
use crate::cli::regressions::baseline_input::{compare, tolerances_of};
use crate::cli::terminal::console::{Failure, shell_word};
use crate::experiment::baseline::run::RunMetricKind;
use crate::experiment::baseline::{
    self, Alignment, BaselineKind, COMPLETED, FAILED_REQUESTS, Grid, Held, Identity, InputChange, RecordedBaseline,
    Settings, WAITING_TIMES,
};
use crate::experiment::requests::RequestMetric;
use crate::problem::{Problem, Problems, one_line};
use crate::report::VERSION;
use crate::report::checks::check::first_few;
use crate::report::checks::metrics::metric_names;
use crate::report::checks::result::Skipped;
use crate::report::checks::terms;
use crate::scenario::ScenarioFile;

/// Works out which parts of a job can be compared with its baseline, and adds notes on the other parts. Fails if the
/// comparison is impossible or refused.
pub(super) fn reconcile_with_baseline(
    command: &CheckCommand,
    settings: &Settings,
    job: &mut CheckJob,
) -> Result<(), Failure> {
    if let Some((_, stored)) = &mut job.baseline {
        stored.complete_requests(&job.now.details.requests);
    }
    job.inputs_since_older_model = job.baseline.as_ref().and_then(|(_, stored)| upgrade::input_change(job, stored));

    compare_recordings(settings, job);
    skip_quality(settings, job);
    require_same_kind_of_workload(job)?;
    require_metrics(settings, job)?;
    account_for_changes(command, job)?;
    if command.refuse_changes {
        refuse_looser_terms(job)?;
    }
    Ok(())
}

/// Returns an error for edits that do not change the simulated points, but make the check easier to pass.
fn refuse_looser_terms(job: &CheckJob) -> Result<(), Failure> {
    let Some((path, _)) = &job.baseline else { return Ok(()) };
    let mut edits = terms::overridden_edits(&job.overridden);
    edits.extend(job.looser_terms().map(terms::change));
    if edits.is_empty() {
        return Ok(());
    }

    let message = format!("{} changed since this baseline was recorded: {}", job.source.scenario, first_few(&edits));
    let expected = format!("the recorded scenario. To accept the change: {}", job.record_command(None));
    Err(baseline_error("baseline-scenario", path, message, expected))
}

/// Returns an error about the baseline file at `path`.
pub(super) fn baseline_error(code: &'static str, path: &Path, message: String, expected: String) -> Failure {
    let problem = Problem { code, file: path.display().to_string(), line: 0, path: String::new(), message, expected };
    Problems::one(problem).into()
}

/// Reports a tolerance of quality as not checked for recorded requests, whose simulated answers are always right.
fn skip_quality(settings: &Settings, job: &mut CheckJob) {
    const REASON: &str = "a recording does not show which answers are right";
    let is_asked_for = settings.tolerances.iter().any(|(metric, _)| metric == "quality");
    let is_recording_of_requests = job.now.is_recording() && job.now.details.kind() == BaselineKind::Requests;
    if !is_asked_for || !is_recording_of_requests {
        return;
    }
    job.skipped.push(Skipped::new("quality", REASON));
    // Avoid a second note: `note_unused_tolerances` covers the checks that the curve does not decide.
    if job.does_curve_decide() {
        job.notes.push(format!("{}: quality is not compared, because {REASON}", job.now.file.name()));
    }
}

/// Compares the requests step by step and the run by its tasks, if they differ from the baseline's.
fn compare_recordings(settings: &Settings, job: &mut CheckJob) {
    let Some((_, stored)) = &job.baseline else { return };
    let tolerances = tolerances_of(Some(&job.now), &settings.tolerances);
    (job.steps, job.run) = compare(Some(&job.now), [&stored.details, &job.now.details], &tolerances);
    if !job.does_curve_decide() {
        note_unused_tolerances(settings, job);
        if job.run.is_none() {
            note_uncounted_prices(job);
        }
    }
}

/// Adds a note for each tolerance that a comparison of recordings does not use.
fn note_unused_tolerances(settings: &Settings, job: &mut CheckJob) {
    let Some((_, stored)) = &job.baseline else { return };
    let name = &stored.scenario;
    let from_flags = settings.tolerances.iter().map(|(metric, _)| metric.as_str());
    let from_scenario = job.now.file.tolerances().map(|(metric, _)| metric);
    let metrics_with_tolerance: BTreeSet<&str> = from_flags.chain(from_scenario).collect();
    let parts = if job.steps.is_some() { "steps" } else { "tasks" };
    for metric in metrics_with_tolerance {
        if metric == "quality" || WAITING_TIMES.contains(&metric) {
            job.notes.push(format!("{name}: the tolerance of {metric} has no effect, because the {parts} decide"));
        }
    }
}

/// Adds a note on changed prices, which a step-by-step comparison does not count as a change.
fn note_uncounted_prices(job: &mut CheckJob) {
    let Some((_, stored)) = &job.baseline else { return };
    let name = &stored.scenario;
    let prices = stored.details.changed_prices(&job.now.details);
    if !prices.is_empty() && !job.has_edited_settings() {
        job.notes.push(format!(
            "{name}: both recordings are billed at the present prices, so these changes are not counted: {}",
            first_few(&prices)
        ));
    }
}

/// Returns true if the settings describe a load of many requests, rather than a single request.
fn describes_load(details: &baseline::InputDetails) -> bool {
    details.values.keys().any(|path| path.contains("workload.requests"))
}

/// Fails if the scenario has changed from a single request to a load of many requests, or the other way round.
fn require_same_kind_of_workload(job: &CheckJob) -> Result<(), Failure> {
    let Some((path, stored)) = &job.baseline else { return Ok(()) };
    let has_load = describes_load(&job.now.details);
    if !stores_values(&stored.details) || describes_load(&stored.details) == has_load {
        return Ok(());
    }

    let record = job.record_command(None);
    let change = if has_load { "added" } else { "removed" };
    let message = format!("workload.requests has been {change}, and a load cannot be compared with a single request");
    Err(baseline_error("baseline-scenario", path, message, format!("a new baseline: {record}")))
}

/// Checks that the baseline contains every metric with an explicit tolerance. A missing metric that is only compared by
/// default is skipped with a note.
fn require_metrics(settings: &Settings, job: &mut CheckJob) -> Result<(), Failure> {
    let Some((path, stored)) = &job.baseline else { return Ok(()) };
    // A step-by-step comparison has every metric, so only the curve can lack one.
    if !job.does_curve_decide() {
        return Ok(());
    }

    let record = job.record_command(None);
    let compared_metrics = Held::for_scenario(&job.now.file, &settings.tolerances);
    // The fraction of completed runs is available in every baseline.
    // The p95 of a handwritten workflow is compared by simulating both versions.
    let is_simulated = |metric: &str| metric == RequestMetric::P95.name() && job.now.file.is_handwritten_workflow();
    let has_tasks = stored.details.run.is_some() && job.now.is_recording();
    let is_in_baseline = |metric: &str| {
        let is_in_tasks = has_tasks && RunMetricKind::ALL.iter().any(|kind| kind.key() == metric);
        metric == COMPLETED || stored.has(metric) || is_simulated(metric) || is_in_tasks
    };
    let missing_metrics = compared_metrics.iter().map(|held| held.metric).filter(|metric| !is_in_baseline(metric));
    let (required, optional): (Vec<&str>, Vec<&str>) =
        missing_metrics.partition(|metric| has_explicit_tolerance(metric, settings, &job.now.file));

    if !required.is_empty() {
        let message = format!("does not contain {}", required.join(", "));
        let expected = format!("a tolerance in the check of the scenario, then: {record}");
        return Err(baseline_error("baseline", path, message, expected));
    }

    skip_missing_metrics(job, optional, &record);
    Ok(())
}

/// Leaves out the `metrics` that the baseline lacks. `record` is the command that records the baseline again.
fn skip_missing_metrics(job: &mut CheckJob, metrics: Vec<&'static str>, record: &str) {
    let Some((_, stored)) = &job.baseline else { return };
    job.skipped.extend(metrics.iter().map(|metric| Skipped::new(metric, "not in the baseline")));

    let (key_metrics, other_metrics): (Vec<&str>, Vec<&str>) =
        metrics.into_iter().partition(|metric| WAITING_TIMES.contains(metric) || *metric == FAILED_REQUESTS);
    job.missing_key_metrics = key_metrics;
    if !other_metrics.is_empty() {
        let name = &stored.scenario;
        let metrics = metric_names(&other_metrics);
        job.notes
            .push(format!("{name}: not compared, because the baseline lacks them: {metrics}. To add them: {record}"));
    }
}

/// Returns true if `--tolerance` or the scenario sets a tolerance for the metric.
fn has_explicit_tolerance(metric: &str, settings: &Settings, file: &ScenarioFile) -> bool {
    settings.tolerances.iter().any(|(name, _)| name == metric) || file.tolerances().any(|(name, _)| name == metric)
}

/// Notes what has changed since the baseline, in brooks or in the scenario. Fails if a changed scenario is refused.
fn account_for_changes(command: &CheckCommand, job: &mut CheckJob) -> Result<(), Failure> {
    note_older_model(job);
    account_for_scenario_change(command, job)?;
    note_other_version(job);
    Ok(())
}

/// Adds a note if the simulation model has changed since the baseline.
fn note_older_model(job: &mut CheckJob) {
    let Some((_, stored)) = &job.baseline else { return };
    let Some(model) = stored.older_model() else { return };
    let name = &stored.scenario;
    let record = job.record_command(None);
    job.notes.push(format!("{name}: {}", terms::older_model(model, &record)));
}

/// Adds a note if the baseline is from another version of brooks that has the same simulation model.
fn note_other_version(job: &mut CheckJob) {
    let Some((_, stored)) = &job.baseline else { return };
    if stored.brooks != VERSION && stored.older_model().is_none() {
        let name = &stored.scenario;
        job.notes.push(format!("{name}: recorded by brooks {}, this is {VERSION}", stored.brooks));
    }
}

/// If the scenario has changed, either refuses it, or describes the change and matches the points with the baseline's.
fn account_for_scenario_change(command: &CheckCommand, job: &mut CheckJob) -> Result<(), Failure> {
    let Some((path, stored)) = &job.baseline else { return Ok(()) };
    let Some(change) = ScenarioChange::find(job, stored) else { return Ok(()) };
    if refuses_change(command, job) {
        return Err(change.refusal(job, path, stored));
    }

    let name = &stored.scenario;
    let renamed = RenamedTasks::find(job, stored);
    if let Some(renamed) = &renamed {
        job.notes.push(format!("{name}: compared as renamed tasks: {}", renamed.description));
    }
    // A comparison of two runs already shows that the recording is new.
    if job.run.is_none() || job.has_edited_settings() {
        job.notes.push(format!("{name}: {}", change.describe(job)));
    }
    job.changed_settings = change.edits;
    match_points(job, renamed);
    Ok(())
}

/// Chooses the point of the changed scenario that each recorded point is compared with.
fn match_points(job: &mut CheckJob, renamed: Option<RenamedTasks>) {
    let Some((_, stored)) = &job.baseline else { return };
    let (grid, file) = match &renamed {
        Some(renamed) => (&renamed.grid, &renamed.file),
        None => (&job.grid, &job.now.file),
    };
    if Alignment::is_needed(stored, grid) {
        let (counterparts, edits) = Alignment::new(file, grid, stored).counterparts();
        job.counterparts = Some(counterparts);
        job.edits = edits;
    } else {
        job.counterparts = renamed.map(|renamed| renamed.grid);
    }
}

/// Returns true if a changed scenario is an error, rather than something to compare with the baseline.
fn refuses_change(command: &CheckCommand, job: &CheckJob) -> bool {
    // Fingerprints include defaults, which change with the model.
    let is_edited = job.inputs_since_older_model.is_none_or(|change| change == InputChange::Found);
    // The baseline of a recorded workflow exists to judge new recordings, so such a change is never refused.
    command.refuse_changes && is_edited && !job.now.file.has_recorded_steps()
}

/// How a scenario differs from the one that its baseline was recorded with.
struct ScenarioChange {
    /// The parts that changed, such as "the workload and the team".
    changed_part: String,
    /// Descriptions of the edited settings. Empty if they are unknown, or if only the recording changed.
    edits: Vec<String>,
    /// The plan or the recording, if the older model of the baseline may have read it differently.
    read_input: Option<&'static str>,
}

impl ScenarioChange {
    /// Returns `None` if the scenario still has the recorded fingerprint.
    fn find(job: &CheckJob, stored: &RecordedBaseline) -> Option<ScenarioChange> {
        let identity = job.grid.identity();
        if identity == stored.identity {
            return None;
        }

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
            return Some(ScenarioChange { changed_part, edits: Vec::new(), read_input });
        }

        let edits = stored.details.changed_settings(&job.now.details);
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
        Some(ScenarioChange { changed_part, edits, read_input })
    }

    /// Returns the end of a sentence on the change: its other possible cause, and the first few edits, if there are any.
    fn edits_suffix(&self) -> String {
        let other_cause =
            self.read_input.map(|input| format!(", or brooks now reads the {input} differently")).unwrap_or_default();
        if self.edits.is_empty() { other_cause } else { format!("{other_cause}: {}", first_few(&self.edits)) }
    }

    /// Describes the change, as in "the team changed since the baseline was recorded". For the baseline of an older
    /// model, the text allows for brooks itself being the cause.
    fn describe(&self, job: &CheckJob) -> String {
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

    /// Returns the error that refuses to compare the changed scenario with the baseline at `path`.
    fn refusal(&self, job: &CheckJob, path: &Path, stored: &RecordedBaseline) -> Failure {
        let changed_part = &self.changed_part;
        let scenario = &job.source.scenario;
        let version = &stored.brooks;
        let edits = self.edits_suffix();
        let message =
            format!("{changed_part} of {scenario} changed since brooks {version} recorded this baseline{edits}");

        let name = shell_word(&path.display().to_string());
        let record = job.record_command(None);
        let expected = format!("the recorded scenario. To see the effect: brooks check {name}. To accept it: {record}");
        baseline_error("baseline-scenario", path, message, expected)
    }
}

/// The scenario with its renamed tasks given their recorded names again, so that its points can still be compared.
struct RenamedTasks {
    file: ScenarioFile,
    grid: Grid,
    /// The renames in words, such as "parse to read, and 2 more".
    description: String,
}

impl RenamedTasks {
    /// Returns `None` if no task was renamed.
    fn find(job: &CheckJob, stored: &RecordedBaseline) -> Option<RenamedTasks> {
        let (file, renames) = job.now.file.with_recorded_names(&stored.details.tasks)?;
        let grid = Grid::new(&file).ok()?;

        let [recorded, present] = &renames[0];
        let others = if renames.len() > 1 { format!(", and {} more", renames.len() - 1) } else { String::new() };
        let description = format!("{} to {}{others}", one_line(recorded), one_line(present));
        Some(RenamedTasks { file, grid, description })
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
