//! Works out which parts of a scenario can be compared with its baseline, and notes or refuses the others.

use std::path::Path;

use super::job::{CheckCommand, CheckJob, stores_values};
use crate::cli::regressions::baseline_input::{compare, tolerances_of};
use crate::cli::terminal::console::{Failure, shell_word};
use crate::engine::SortedSet;
use crate::experiment::baseline::file::StoredBaseline;
use crate::experiment::baseline::requests::infer_cut_offs;
use crate::experiment::baseline::run::RunMetricKind;
use crate::experiment::baseline::{
    self, Alignment, BaselineKind, COMPLETED, FAILED_REQUESTS, Grid, Held, Identity, Settings, WAITING_TIMES,
};
use crate::experiment::corrections;
use crate::experiment::requests::RequestMetric;
use crate::problem::{Problem, Problems, one_line};
use crate::report::VERSION;
use crate::report::check::first_few;
use crate::report::checks::metrics::metric_names;
use crate::report::checks::result::Skipped;
use crate::report::checks::terms;
use crate::scenario::{ScenarioFile, library};

/// Baselines of earlier models hold no fingerprints of the files that their scenario names.
const FIRST_MODEL_WITH_NAMED_FILES: u32 = 10;

/// Works out which parts of a job can be compared with its baseline, and adds notes on the other parts. Fails if the
/// comparison is impossible or refused.
pub(super) fn reconcile_with_baseline(
    command: &CheckCommand,
    settings: &Settings,
    job: &mut CheckJob,
) -> Result<(), Failure> {
    // In an old baseline, the replies that were cut off have to be inferred from the new recording.
    if let Some((_, stored)) = &mut job.baseline
        && stored.is_up_to_0_6()
    {
        infer_cut_offs(&mut stored.details.requests, &job.now.details.requests);
    }
    note_reduced_billing(job);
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

/// Adds a note if some costs were left out of the recording, because its baseline lacks them.
fn note_reduced_billing(job: &mut CheckJob) {
    let Some((_, stored)) = &job.baseline else { return };
    if job.is_reduced {
        let name = &stored.recorded.scenario;
        job.notes.push(format!(
            "{name}: embeddings, service tiers, audio and one-hour cache writes are left out of the cost, as in the \
             baseline"
        ));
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
    let name = &stored.recorded.scenario;
    let from_flags = settings.tolerances.iter().map(|(metric, _)| metric.as_str());
    let from_scenario = job.now.file.tolerances().map(|(metric, _)| metric);
    let metrics_with_tolerance: SortedSet<&str> = from_flags.chain(from_scenario).collect();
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
    let name = &stored.recorded.scenario;
    let prices = stored.details.changed_prices(&job.now.details);
    if !prices.is_empty() && !job.has_edited_settings() {
        job.notes.push(format!(
            "{name}: both recordings are billed at the present prices, so these changes are not counted: {}",
            first_few(&prices)
        ));
    }
}

/// Returns true if the settings describe a load of many requests, rather than a single request.
fn describes_load(details: &baseline::BaselineDetails) -> bool {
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
    let Some((path, StoredBaseline { recorded, details, .. })) = &job.baseline else { return Ok(()) };
    // A step-by-step comparison has every metric, so only the curve can lack one.
    if !job.does_curve_decide() {
        return Ok(());
    }

    let record = job.record_command(None);
    let compared_metrics = Held::for_scenario(&job.now.file, &settings.tolerances);
    // The fraction of completed runs is available in every baseline.
    // The p95 of a handwritten workflow is compared by simulating both versions.
    let is_simulated = |metric: &str| metric == RequestMetric::P95.name() && job.now.file.is_handwritten_workflow();
    let has_tasks = details.run.is_some() && job.now.is_recording();
    let is_in_baseline = |metric: &str| {
        let is_in_tasks = has_tasks && RunMetricKind::ALL.iter().any(|kind| kind.key() == metric);
        metric == COMPLETED || recorded.has(metric) || is_simulated(metric) || is_in_tasks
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
        let name = &stored.recorded.scenario;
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
    note_other_release(job);
    Ok(())
}

/// Adds a note if the simulation model has changed since the baseline.
fn note_older_model(job: &mut CheckJob) {
    let Some((_, stored)) = &job.baseline else { return };
    let Some(model) = stored.older_model else { return };
    let name = &stored.recorded.scenario;
    let record = job.record_command(None);
    job.notes.push(format!(
        "{name}: the model changed from version {model} to {} since this baseline, so differences may come from \
         brooks itself. To record it again: {record}",
        baseline::MODEL
    ));
}

/// Adds a note if the baseline is from another release of brooks that has the same simulation model.
fn note_other_release(job: &mut CheckJob) {
    let Some((_, stored)) = &job.baseline else { return };
    let recorded = &stored.recorded;
    if recorded.brooks != VERSION && stored.older_model.is_none() {
        let name = &recorded.scenario;
        job.notes.push(format!("{name}: recorded by brooks {}, this is {VERSION}", recorded.brooks));
    }
}

/// If the scenario has changed, either refuses it, or describes the change and matches the points with the baseline's.
fn account_for_scenario_change(command: &CheckCommand, job: &mut CheckJob) -> Result<(), Failure> {
    let Some((path, stored)) = &job.baseline else { return Ok(()) };
    let Some(change) = ScenarioChange::find(job, stored) else { return Ok(()) };
    if refuses_change(command, job, stored) && !change.is_due_to_correction(job, stored) {
        return Err(change.refusal(job, path, stored));
    }

    let name = &stored.recorded.scenario;
    let renamed = RenamedTasks::find(job, stored);
    if let Some(renamed) = &renamed {
        job.notes.push(format!("{name}: compared as renamed tasks: {}", renamed.description));
    }
    // A comparison of two runs already shows that the recording is new.
    if job.run.is_none() || job.has_edited_settings() {
        job.notes.push(format!("{name}: {}", change.describe(job, stored)));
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
    if Alignment::is_needed(&stored.recorded, grid) {
        let (counterparts, edits) = Alignment::new(file, grid, stored).counterparts();
        job.counterparts = Some(counterparts);
        job.edits = edits;
    } else {
        job.counterparts = renamed.map(|renamed| renamed.grid);
    }
}

/// Returns true if a changed scenario is an error, rather than something to compare with the baseline.
fn refuses_change(command: &CheckCommand, job: &CheckJob, stored: &StoredBaseline) -> bool {
    // The baseline of a recorded workflow exists to judge new recordings, so such a change is never refused.
    if job.now.file.has_recorded_steps() {
        return false;
    }

    // Fingerprints include defaults and built-in scenarios, which change with the model.
    let is_old_built_in = stored.older_model.is_some() && library::find_scenario(&job.source.scenario).is_some();
    // brooks derives the scenario from a recorded log, and 0.5.0 derived a different scenario from the same log.
    let is_old_log = stored.is_up_to_0_5() && job.now.is_recording();
    let may_be_due_to_upgrade = stored.is_up_to_0_4() || is_old_log || is_old_built_in;
    if may_be_due_to_upgrade {
        return false;
    }

    // brooks 0.5.0 refused an edited scenario, and its baselines keep that exit code.
    command.refuse_changes || (stored.is_up_to_0_5() && !command.despite_changes)
}

/// How a scenario differs from the one that its baseline was recorded with.
struct ScenarioChange {
    /// The parts that changed, such as "the workload and the team".
    changed_part: String,
    /// Descriptions of the edited settings. Empty if they are unknown, or if only the recording changed.
    edits: Vec<String>,
    /// True if the tasks come from a plan, which the older model of the baseline may have read differently.
    may_be_new_reading: bool,
}

impl ScenarioChange {
    /// Returns `None` if the scenario still has the recorded fingerprint.
    fn find(job: &CheckJob, stored: &StoredBaseline) -> Option<ScenarioChange> {
        let recorded = &stored.recorded;
        let identity = job.grid.identity();
        if identity == recorded.identity {
            return None;
        }

        let has_new_recording = job.has_new_recording();
        if has_new_recording && !job.has_edited_settings() {
            let changed_part = "the recording".to_owned();
            return Some(ScenarioChange { changed_part, edits: Vec::new(), may_be_new_reading: false });
        }

        let edits = stored.details.changed_settings(&job.now.details);
        let points_then = recorded.points.len();
        let points_now = job.grid.points.len();
        let changed_part = if has_new_recording {
            "the recording and the scenario".to_owned()
        } else if points_then != points_now && job.has_sizes_of_job() {
            "the scenario".to_owned()
        } else if points_then != points_now {
            format!("the sweep ({points_then} points then, {points_now} now)")
        } else {
            describe_changed_parts(&recorded.identity, &identity, &edits)
        };
        let has_other_tasks = job.now.file.plan().is_some() && identity.work != recorded.identity.work;
        Some(ScenarioChange {
            changed_part,
            edits,
            may_be_new_reading: has_other_tasks && stored.older_model.is_some(),
        })
    }

    /// Returns the end of a sentence on the change: its other possible cause, and the first few edits, if there are any.
    fn edits_suffix(&self) -> String {
        let other_cause = if self.may_be_new_reading { ", or brooks now reads the plan differently" } else { "" };
        if self.edits.is_empty() {
            other_cause.to_owned()
        } else {
            format!("{other_cause}: {}", first_few(&self.edits))
        }
    }

    /// Describes the change, as in "the team changed since the baseline was recorded". For the baseline of an older
    /// model, the text allows for brooks itself being the cause.
    fn describe(&self, job: &CheckJob, stored: &StoredBaseline) -> String {
        if self.is_due_to_correction(job, stored) {
            return "its settings are as recorded, but brooks has corrected how it resolves them".to_owned();
        }
        if stored.older_model.is_some()
            && let Some(text) = self.describe_uncertain_cause(job)
        {
            return text.to_owned();
        }
        format!("{} changed since the baseline was recorded{}", self.changed_part, self.edits_suffix())
    }

    /// Returns true if no setting was edited, and a corrected result, such as a price, explains the other fingerprint.
    fn is_due_to_correction(&self, job: &CheckJob, stored: &StoredBaseline) -> bool {
        let file = &job.now.file;
        // A plan and a recording can change without any setting.
        let knows_all_edits =
            stored.model() >= FIRST_MODEL_WITH_NAMED_FILES && file.plan().is_none() && !job.now.is_recording();
        // A `--set` that used to be ignored changes the simulated values, although the file is the same.
        let is_newly_applied = corrections::may_have_ignored_setting(stored.model(), file)
            && stored.details.is_written_like(&job.now.details);
        knows_all_edits
            && (self.edits.is_empty() || is_newly_applied)
            && !job.has_new_recording()
            && !corrections::since(stored.model(), file).is_empty()
    }

    /// Describes a change since the baseline of an older model, if brooks itself may have caused it. Returns `None` if
    /// the user has evidently changed the input.
    fn describe_uncertain_cause(&self, job: &CheckJob) -> Option<&'static str> {
        if job.now.file.has_recorded_steps() {
            let has_new_recording = job.has_new_recording();
            return if has_new_recording { None } else { Some("the recording or its scenario may have changed") };
        }
        if job.now.is_recording() {
            return Some("brooks now reads this log differently, or the log has changed");
        }
        if self.edits.is_empty() {
            return Some("the scenario or its defaults differ; points are matched by their axes");
        }
        None
    }

    /// Returns the error that refuses to compare the changed scenario with the baseline at `path`.
    fn refusal(&self, job: &CheckJob, path: &Path, stored: &StoredBaseline) -> Failure {
        let changed_part = &self.changed_part;
        let scenario = &job.source.scenario;
        let version = &stored.recorded.brooks;
        let edits = self.edits_suffix();
        let message =
            format!("{changed_part} of {scenario} changed since brooks {version} recorded this baseline{edits}");

        let name = shell_word(&path.display().to_string());
        let record = job.record_command(None);
        let expected = format!(
            "the recorded scenario. To see the effect: brooks check {name} --despite-changes. To accept it: {record}"
        );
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
    fn find(job: &CheckJob, stored: &StoredBaseline) -> Option<RenamedTasks> {
        let (file, renames) = job.now.file.with_former_names(&stored.details.tasks)?;
        let grid = Grid::new(&file).ok()?;

        let [former, present] = &renames[0];
        let others = if renames.len() > 1 { format!(", and {} more", renames.len() - 1) } else { String::new() };
        let description = format!("{} to {}{others}", one_line(former), one_line(present));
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
