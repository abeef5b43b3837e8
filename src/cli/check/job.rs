//! Finds the scenarios of a check and their baselines, and makes sure that they can be compared.
//!
//! Each scenario becomes a [`CheckJob`]. The modules of `check` use these terms:
//!
//! - The *curve* of a scenario is its simulated results at the points of its sweep.
//! - Its *claims* are its assertions. Its assertions and tolerances together are its *terms*, or its *contract*.
//! - A *recording* of an application holds requests, which consist of *steps* such as model calls. Two different
//!   recordings are compared step by step. That comparison then decides the check, and the curve is only shown.
//! - The *model* of a baseline is the version of brooks's simulation model, not a language model.

use std::path::{Path, PathBuf};

use super::claims::{ClaimScope, Claims};
use crate::cli::args::{CheckArgs, PriceArgs};
use crate::cli::baseline::{
    ONLY_FOR_RECORDINGS, default_record_command, file_name, import_options, list_folder, parse, read, record_command,
};
use crate::cli::baseline_input::{BaselineInput, InputReading, Prepared, built_ins_of, compare};
use crate::cli::console::{Failure, shell_word};
use crate::cli::input::{Input, InputKind, RecordingFlags};
use crate::engine::SortedSet;
use crate::experiment::baseline::file::StoredBaseline;
use crate::experiment::baseline::requests::{RequestComparison, infer_cut_offs};
use crate::experiment::baseline::{
    self, Alignment, COMPLETED, FAILED_REQUESTS, Grid, Held, Identity, OverriddenEdits, ScenarioSource, Settings,
    SweepEdits, TermChange, WAITING_TIMES, stated_assertions, usual_replications,
};
use crate::experiment::requests::RequestFigure;
use crate::plan::ReadOptions;
use crate::problem::{Problem, Problems, one_line};
use crate::report::VERSION;
use crate::report::check::first_few;
use crate::report::checks::result::Skipped;
use crate::report::checks::terms;
use crate::scenario::{ScenarioFile, TEAM_SIZE, library};
use crate::trace::ReadingRules;

/// The keys that brooks derives from the tasks of a plan, and that the user therefore cannot have edited.
const DERIVED_FROM_PLAN: [&str; 2] = [TEAM_SIZE, "sweep.agents"];

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct CheckCommand {
    #[command(flatten)]
    pub(super) args: CheckArgs,
    /// Exit with code 2 if the scenario has been edited since its baseline, instead of comparing
    #[arg(long, conflicts_with = "despite_changes")]
    refuse_changes: bool,
    /// Exit with code 0 if all changes are improvements
    #[arg(long, conflicts_with = "strict")]
    pub(super) allow_better: bool,
    /// Exit with code 0 instead of 4 if the check is inconclusive
    #[arg(long, conflicts_with = "strict")]
    pub(super) allow_inconclusive: bool,
    #[command(flatten)]
    prices: PriceArgs,
    #[command(flatten)]
    flags: RecordingFlags,
}

impl CheckCommand {
    /// Returns the file of `--prices`, or else the one that a baseline was recorded with.
    fn prices<'a>(&'a self, stored: Option<&'a StoredBaseline>) -> Option<&'a Path> {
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
    pub(super) baseline: Option<(PathBuf, StoredBaseline)>,
    /// For each recorded point, the present point that it is compared with. It is set only if the sweep was edited or
    /// tasks were renamed, and these points are then simulated instead of `grid`.
    pub(super) counterparts: Option<Grid>,
    /// The step-by-step comparison of the baseline's recording with the present one, if they differ.
    pub(super) steps: Option<RequestComparison>,
    pub(super) notes: Vec<String>,
    /// The points that were added to the sweep, removed from it or replaced.
    pub(super) edits: SweepEdits,
    /// Descriptions of the scenario's edits that affect the simulation.
    pub(super) changed_settings: Vec<String>,
    /// The edits that have no effect, because the baseline's `-a`, `-n` or `--set` overrides them.
    pub(super) overridden: OverriddenEdits,
    /// The edits of tolerances and assertions (the "terms" of the check).
    pub(super) term_changes: Vec<TermChange>,
    /// The metrics and other parts of the check that have to be left out.
    pub(super) skipped: Vec<Skipped>,
    /// The most important metrics that the baseline lacks: waiting times and failure counts. The user is advised to
    /// record the baseline again.
    pub(super) missing_key_metrics: Vec<&'static str>,
    /// True if the recording was read without the costs that its baseline lacks.
    pub(super) is_reduced: bool,
    pub(super) reading: InputReading,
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
            && stored.recorded.seed != self.now.default_seed
        {
            let seed = stored.recorded.seed;
            return format!("{command} --seed {seed}");
        }
        command
    }

    /// Returns the baseline's number of runs per point, if `record` needs `--reps` to use that number again.
    fn custom_runs(&self) -> Option<u64> {
        let (_, stored) = self.baseline.as_ref()?;
        // For a recording, the number of requests determines the number of runs.
        if !self.now.details.requests.is_empty() {
            return None;
        }
        let runs = stored.recorded.replications;
        (runs != usual_replications(&self.now.file)).then_some(runs)
    }

    /// Returns the changes to tolerances and assertions that make the check easier to pass.
    pub(super) fn looser_terms(&self) -> impl Iterator<Item = &TermChange> {
        self.term_changes.iter().filter(|change| change.is_looser(&self.now.file))
    }

    /// Returns true if the simulated curve decides the check. That is so unless there is a new recording that does more
    /// than repeat the baseline's recording.
    pub(super) fn does_curve_decide(&self) -> bool {
        self.steps.as_ref().is_none_or(|steps| steps.is_repeat)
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

/// Returns true if a baseline stores the values of the scenario's keys, as baselines do since brooks 0.6.0.
fn stores_values(details: &baseline::BaselineDetails) -> bool {
    !details.values.is_empty()
}

/// Loads the scenarios to check. Returns a job for each one that loads, and an error for each of the others.
pub(super) fn load(command: &CheckCommand, settings: &Settings) -> Result<(Vec<CheckJob>, Vec<Failure>), Failure> {
    let args = &command.args;
    let mut targets = args.targets.clone();
    if targets.is_empty() {
        targets = list_folder(&args.baselines, ".json")?.iter().map(|path| path.display().to_string()).collect();
    }
    if targets.is_empty() {
        let folder = args.baselines.display();
        let message = format!("{folder}: no baselines; record one: brooks baseline record SCENARIO");
        return Err(Failure::Incomplete(message));
    }

    let mut jobs = Vec::new();
    let mut failures = Vec::new();
    for target in &targets {
        let job = if args.targets.is_empty() || is_baseline_file(command, target) {
            from_baseline_file(command, settings, Path::new(target))
        } else {
            from_scenario(command, settings, target)
        };
        match job {
            Ok(job) => jobs.push(job),
            Err(failure) => failures.push(failure),
        }
    }

    let are_prices_unused = command.prices.prices.is_some() && jobs.iter().all(|job| job.now.details.prices.is_none());
    if failures.is_empty() && are_prices_unused {
        return Err(Failure::Usage(ONLY_FOR_RECORDINGS.to_owned()));
    }
    Ok((jobs, failures))
}

/// Returns the folders below `folder` that hold JSON files. A check of all baselines in `folder` does not enter them.
pub(super) fn unchecked_folders(folder: &Path) -> Vec<PathBuf> {
    let mut folders = Vec::new();
    for path in list_folder(folder, "").unwrap_or_default().into_iter().filter(|path| path.is_dir()) {
        if list_folder(&path, ".json").is_ok_and(|files| !files.is_empty()) {
            folders.push(path.clone());
        }
        if !path.is_symlink() {
            folders.extend(unchecked_folders(&path));
        }
    }
    folders
}

/// Returns true if the target is a baseline, rather than a scenario, a plan or a recording. All of these can be JSON
/// files. A missing or damaged JSON file counts as a baseline.
fn is_baseline_file(command: &CheckCommand, target: &str) -> bool {
    const KEYS: [&[u8]; 2] = [b"\"schema_version\"", b"\"model_version\""];
    let path = Path::new(target);
    if !path.extension().is_some_and(|ending| ending.eq_ignore_ascii_case("json")) {
        return false;
    }
    let Ok(Some(bytes)) = read(path) else { return true };

    let has_baseline_keys = KEYS.iter().all(|key| bytes.windows(key.len()).any(|window| window == *key));
    has_baseline_keys || !is_input(command, target)
}

/// Returns true if the target is a recording, or a scenario or plan that has tasks. If the user gave importer options,
/// the target is taken to be a recording.
fn is_input(command: &CheckCommand, target: &str) -> bool {
    let has_importer_options = !command.flags.to_stored().is_empty();
    if InputKind::of(target) == InputKind::Recording || has_importer_options {
        return true;
    }
    let Ok(input) = Input::open(target, ReadOptions::default()) else { return false };
    input.recording.is_some() || !input.file.task_names().is_empty()
}

fn from_baseline_file(command: &CheckCommand, settings: &Settings, path: &Path) -> Result<CheckJob, Failure> {
    let Some(bytes) = read(path)? else {
        let message = format!("{}: no such baseline; record it: {}", path.display(), default_record_command(path));
        return Err(Failure::Incomplete(message));
    };
    let stored = parse(path, &bytes)?;
    prepare_job(command, settings, stored.recorded.source.clone(), Some((path.to_owned(), stored)), None)
}

fn from_scenario(command: &CheckCommand, settings: &Settings, scenario: &str) -> Result<CheckJob, Failure> {
    if scenario == "-" {
        return Err(Failure::Usage("baselines are found by scenario name; pass a file instead of stdin".to_owned()));
    }

    let source = ScenarioSource { scenario: scenario.to_owned(), ..ScenarioSource::default() };
    let input = read_input(command, scenario)?;
    let path = command.args.baselines.join(file_name(input.name()));
    match read(&path)? {
        Some(bytes) => {
            let stored = parse(&path, &bytes)?;
            let source = ScenarioSource { scenario: scenario.to_owned(), ..stored.recorded.source.clone() };
            let reusable_input = if can_reuse_input(command, &stored)? { Some(input) } else { None };
            prepare_job(command, settings, source, Some((path, stored)), reusable_input)
        }
        None if input.has_claims() => prepare_job(command, settings, source, None, Some(input)),
        None => {
            let record = record_command(&source, None, None, command.prices(None).and_then(Path::to_str))
                + &import_options(&command.flags.to_stored());
            Err(Failure::Incomplete(format!("{}: no such baseline; record it: {record}", path.display())))
        }
    }
}

/// Returns true if an input that was read without its baseline can be compared with `stored`. If the baseline requires
/// other rules, options, built-in profiles or prices, the input must be read again.
fn can_reuse_input(command: &CheckCommand, stored: &StoredBaseline) -> Result<bool, Failure> {
    if !ReadingRules::for_model(stored.model()).is_current() || !stored.details.import.is_empty() {
        return Ok(false);
    }
    let has_current_built_ins = built_ins_of(Some(stored))?.is_present();
    let prices_with_baseline = command.prices(Some(stored));
    let prices_without_baseline = command.prices(None);
    Ok(has_current_built_ins && prices_with_baseline == prices_without_baseline)
}

/// Reads an input whose baseline is not known yet.
fn read_input(command: &CheckCommand, scenario: &str) -> Result<BaselineInput, Failure> {
    let prices = command.prices(None);
    let failure = match BaselineInput::read(scenario, prices, &command.flags, None) {
        Ok(input) => return Ok(input),
        Err(failure) => failure,
    };

    // A table may be readable only with the options stored in its baseline, which is named after the file.
    let name = Path::new(scenario).file_stem().unwrap_or_default().to_string_lossy();
    let path = command.args.baselines.join(file_name(&name));
    match read(&path).ok().flatten().and_then(|bytes| parse(&path, &bytes).ok()) {
        Some(stored) if !stored.details.import.is_empty() => {
            BaselineInput::read(scenario, prices, &command.flags, Some(&stored))
        }
        _ => Err(failure),
    }
}

/// Prepares the check of one scenario. `input` is the scenario of `source`, if it has already been read.
fn prepare_job(
    command: &CheckCommand,
    settings: &Settings,
    mut source: ScenarioSource,
    baseline: Option<(PathBuf, StoredBaseline)>,
    mut input: Option<BaselineInput>,
) -> Result<CheckJob, Failure> {
    let mut notes = Vec::new();
    if let Some((_, stored)) = &baseline
        && let Some(former) = former_built_in(&source, stored)
    {
        notes.push(describe_replaced_built_in(&source.scenario, &former));
        source.scenario = former;
        input = None;
    }

    let stored = baseline.as_ref().map(|(_, stored)| stored);
    let input = match input {
        Some(input) => input,
        None => BaselineInput::read(&source.scenario, command.prices(stored), &command.flags, stored)
            .map_err(|failure| blame_baseline(failure, baseline.as_ref()))?,
    };
    let is_reduced = input.is_reduced;
    let reading = input.reading;
    // A random workload is generated from the baseline's seed, even if `--seed` gives the runs another one.
    let now = input.prepare(&source, stored.map(|stored| stored.recorded.seed))?;
    let grid = Grid::new(&now.file)?;

    let overridden = stored.map(|stored| find_overridden_edits(stored, &source, &now, &grid)).unwrap_or_default();
    let term_changes = stored.map(|stored| stored.details.term_changes(&now.details)).unwrap_or_default();
    let claims = assign_claims(&source, &now, &grid, &overridden)?;

    let mut job = CheckJob {
        source,
        now,
        grid,
        claims,
        baseline,
        counterparts: None,
        steps: None,
        notes,
        edits: SweepEdits::default(),
        changed_settings: Vec::new(),
        overridden,
        term_changes,
        skipped: Vec::new(),
        missing_key_metrics: Vec::new(),
        is_reduced,
        reading,
    };

    if job.baseline.is_some() {
        reconcile_with_baseline(command, settings, &mut job)?;
    } else {
        skip_curve(&mut job);
    }
    Ok(job)
}

/// Works out which parts of a job can be compared with its baseline, and adds notes on the other parts. Fails if the
/// comparison is impossible or refused.
fn reconcile_with_baseline(command: &CheckCommand, settings: &Settings, job: &mut CheckJob) -> Result<(), Failure> {
    // In an old baseline, the replies that were cut off have to be inferred from the new recording.
    if let Some((_, stored)) = &mut job.baseline
        && stored.is_up_to_0_6()
    {
        infer_cut_offs(&mut stored.details.requests, &job.now.details.requests);
    }
    note_reduced_billing(job);
    note_former_reading(job);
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

/// Notes that a job without a baseline tests only its assertions.
fn skip_curve(job: &mut CheckJob) {
    let record = job.record_command(None);
    job.skipped.push(Skipped::new("the curve", "there is no baseline"));
    job.notes.push(format!("{}: only assertions checked; to check the curve too: {record}", job.now.file.name()));
}

/// Returns the name of the built-in scenario's former version, if it has been replaced since the baseline was recorded.
fn former_built_in(source: &ScenarioSource, stored: &StoredBaseline) -> Option<String> {
    if stored.recorded.source.scenario != source.scenario {
        return None;
    }
    // Only a baseline of an older model can predate the replacement.
    let older_model = stored.older_model?;
    library::former_version(&source.scenario, older_model).map(str::to_owned)
}

fn describe_replaced_built_in(scenario: &str, former: &str) -> String {
    format!(
        "{scenario}: the built-in scenario has been replaced since this baseline, so its former version {former} was \
         checked"
    )
}

/// Finds the edits of the scenario file that the baseline's `-a`, `-n` or `--set` overrides.
fn find_overridden_edits(
    stored: &StoredBaseline,
    source: &ScenarioSource,
    now: &Prepared,
    grid: &Grid,
) -> OverriddenEdits {
    if now.is_recording() {
        return OverriddenEdits::default();
    }
    let is_plan = now.file.plan().is_some() && InputKind::of(&source.scenario) != InputKind::Scenario;
    let derived_keys: &[&str] = if is_plan { &DERIVED_FROM_PLAN } else { &[] };
    OverriddenEdits::find(stored, &now.details, grid, derived_keys)
}

/// Chooses the points at which each assertion of the scenario is tested. Fails if an assertion has no such points.
fn assign_claims(
    source: &ScenarioSource,
    now: &Prepared,
    grid: &Grid,
    overridden: &OverriddenEdits,
) -> Result<Claims, Failure> {
    let assertions = stated_assertions(&now.file, now.written.as_ref().unwrap_or(&now.file));
    let scope = ClaimScope {
        file: &now.file,
        written: now.written.as_ref(),
        grid,
        source,
        // If the baseline's `--set` hides an edit of the file, the assertions ignore `--set`, so that they see the edit.
        keeps_settings: overridden.is_empty(),
    };
    let (claims, problems) = scope.assign(assertions.into_iter().map(|(_, assertion)| assertion).collect());
    // `or` yields the claims only if there are no problems.
    Ok(problems.or(claims)?)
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

/// Attributes a missing scenario to the baseline that names it.
fn blame_baseline(failure: Failure, baseline: Option<&(PathBuf, StoredBaseline)>) -> Failure {
    let Some((path, stored)) = baseline else { return failure };
    let Failure::Problems(problems) = &failure else { return failure };

    let scenario = &stored.recorded.source.scenario;
    // A problem without the path of a key concerns the file as a whole.
    let is_unreadable = problems.list().iter().any(|problem| problem.file == *scenario && problem.path.is_empty());
    if Path::new(scenario).exists() || !is_unreadable {
        return failure;
    }

    let message = format!("unreadable scenario: {problems}");
    let expected = "the folder in which it was recorded".to_owned();
    baseline_error("baseline-scenario", path, message, expected)
}

/// Returns the path of a baseline unless it is the default of `record`.
fn explicit_path<'a>(path: &'a Path, file: &ScenarioFile) -> Option<&'a Path> {
    (path != Path::new("baselines").join(file_name(file.name()))).then_some(path)
}

/// Returns an error about the baseline file at `path`.
fn baseline_error(code: &'static str, path: &Path, message: String, expected: String) -> Failure {
    let problem = Problem { code, file: path.display().to_string(), line: 0, path: String::new(), message, expected };
    Problems::one(problem).into()
}

/// Reports a tolerance of quality as not checked for recorded requests, whose simulated answers are always right.
fn skip_quality(settings: &Settings, job: &mut CheckJob) {
    const REASON: &str = "a recording does not show which answers are right";
    let is_asked_for = settings.tolerances.iter().any(|(metric, _)| metric == "quality");
    let is_recording_of_requests = job.now.is_recording() && !job.now.details.requests.is_empty();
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

/// Adds a note if the recording was read as for its baseline, and today's rules would read it differently.
fn note_former_reading(job: &mut CheckJob) {
    let Some((_, stored)) = &job.baseline else { return };
    if job.reading == InputReading::FormerAndDifferent {
        let name = &stored.recorded.scenario;
        let record = job.record_command(None);
        job.notes.push(format!(
            "{name}: the recording is read as it was for the baseline, without today's corrections of its rows and \
             times. To use them, record it again: {record}"
        ));
    }
}

/// Compares the requests step by step, if they differ from the baseline's.
fn compare_recordings(settings: &Settings, job: &mut CheckJob) {
    let Some((_, stored)) = &job.baseline else { return };
    let old_requests = &stored.details.requests[..];
    let new_requests = &job.now.details.requests[..];
    if old_requests.is_empty() || new_requests.is_empty() || old_requests == new_requests {
        return;
    }

    job.steps = Some(compare(Some(&job.now), [old_requests, new_requests], &settings.tolerances));
    if !job.does_curve_decide() {
        note_unused_tolerances(settings, job);
        note_uncounted_prices(job);
    }
}

/// Adds a note for each tolerance that a step-by-step comparison does not use.
fn note_unused_tolerances(settings: &Settings, job: &mut CheckJob) {
    let Some((_, stored)) = &job.baseline else { return };
    let name = &stored.recorded.scenario;
    let from_flags = settings.tolerances.iter().map(|(metric, _)| metric.as_str());
    let from_scenario = job.now.file.tolerances().map(|(metric, _)| metric);
    let metrics_with_tolerance: SortedSet<&str> = from_flags.chain(from_scenario).collect();
    for metric in metrics_with_tolerance {
        if metric == "quality" || WAITING_TIMES.contains(&metric) {
            job.notes.push(format!("{name}: the tolerance of {metric} has no effect, because the steps decide"));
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
    let Some((path, StoredBaseline { recorded, .. })) = &job.baseline else { return Ok(()) };
    // A step-by-step comparison has every metric, so only the curve can lack one.
    if !job.does_curve_decide() {
        return Ok(());
    }

    let record = job.record_command(None);
    let compared_metrics = Held::for_scenario(&job.now.file, &settings.tolerances);
    // The fraction of completed runs is available in every baseline.
    // The p95 of a handwritten workflow is compared by simulating both versions.
    let is_simulated = |metric: &str| metric == RequestFigure::P95.name() && job.now.file.is_handwritten_workflow();
    let is_in_baseline = |metric: &str| metric == COMPLETED || recorded.has(metric) || is_simulated(metric);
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
        let metrics = other_metrics.join(", ");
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
    if refuses_change(command, job, stored) {
        return Err(change.refusal(job, path, stored));
    }

    let name = &stored.recorded.scenario;
    let renamed = RenamedTasks::find(job, stored);
    if let Some(renamed) = &renamed {
        job.notes.push(format!("{name}: compared as renamed tasks: {}", renamed.description));
    }
    job.notes.push(format!("{name}: {}", change.describe(job, stored)));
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
    command.refuse_changes || (stored.is_up_to_0_5() && !command.args.despite_changes)
}

/// How a scenario differs from the one that its baseline was recorded with.
struct ScenarioChange {
    /// The parts that changed, such as "the workload and the team".
    changed_part: String,
    /// Descriptions of the edited settings. Empty if they are unknown, or if only the recording changed.
    edits: Vec<String>,
}

impl ScenarioChange {
    /// Returns `None` if the scenario still has the recorded fingerprint.
    fn find(job: &CheckJob, stored: &StoredBaseline) -> Option<ScenarioChange> {
        let recorded = &stored.recorded;
        let identity = job.grid.identity();
        if identity == recorded.identity {
            return None;
        }

        let has_new_recording = job.steps.is_some();
        if has_new_recording && !job.has_edited_settings() {
            return Some(ScenarioChange { changed_part: "the recording".to_owned(), edits: Vec::new() });
        }

        let edits = stored.details.changed_settings(&job.now.details);
        let points_then = recorded.points.len();
        let points_now = job.grid.points.len();
        let changed_part = if has_new_recording {
            "the recording and the scenario".to_owned()
        } else if points_then != points_now {
            format!("the sweep ({points_then} points then, {points_now} now)")
        } else {
            describe_changed_parts(&recorded.identity, &identity, &edits)
        };
        Some(ScenarioChange { changed_part, edits })
    }

    /// Returns a colon and the first few edits, to end a sentence. Returns an empty text if there are no edits.
    fn edits_suffix(&self) -> String {
        if self.edits.is_empty() { String::new() } else { format!(": {}", first_few(&self.edits)) }
    }

    /// Describes the change, as in "the team changed since the baseline was recorded". For the baseline of an older
    /// model, the text allows for brooks itself being the cause.
    fn describe(&self, job: &CheckJob, stored: &StoredBaseline) -> String {
        if stored.older_model.is_some()
            && let Some(text) = self.describe_uncertain_cause(job)
        {
            return text.to_owned();
        }
        format!("{} changed since the baseline was recorded{}", self.changed_part, self.edits_suffix())
    }

    /// Describes a change since the baseline of an older model, if brooks itself may have caused it. Returns `None` if
    /// the user has evidently changed the input.
    fn describe_uncertain_cause(&self, job: &CheckJob) -> Option<&'static str> {
        if job.now.file.has_recorded_steps() {
            let has_new_recording = job.steps.is_some();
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
        parts.push("the rules (architecture, pacing, consistency, resources, limits or prices)");
    }
    parts.join(" and ")
}
