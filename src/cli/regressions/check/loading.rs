//! Finds the scenarios of a check and their baselines, and makes a job of each.

use std::path::{Path, PathBuf};

use super::job::{CheckCommand, CheckJob};
use super::reconcile::{baseline_error, require_comparable};
use super::series::SeriesJob;
use super::timings::TimingsJob;
use crate::cli::input::{self, Input, InputKind};
use crate::cli::regressions::baseline::command_lines::{
    default_record_command, import_options, record_command, repeat_record_command,
};
use crate::cli::regressions::baseline::files::{list_tree, parse, read};
use crate::cli::regressions::baseline::paths::file_name;
use crate::cli::regressions::baseline::record::ONLY_FOR_RECORDINGS;
use crate::cli::regressions::baseline_input::{BaselineInput, built_ins_of};
use crate::cli::regressions::series_input::SeriesInput;
use crate::cli::regressions::timings_detection::{is_table, is_timings, may_be_table, name_of, with_advice_on_table};
use crate::cli::regressions::unrecorded::Unrecorded;
use crate::cli::terminal::console::Failure;
use crate::experiment::baseline::judging::{Case, Overrides};
use crate::experiment::baseline::{BaselineKind, RecordedBaseline, ScenarioSource, Settings};
use crate::plan::ReadOptions;

const OVERRIDES: Overrides = Overrides {
    settings: |file, settings| {
        input::axes(&input::stored_settings(settings).ok()?, None, None).apply_settings(file).ok()
    },
    teams: |file, agents, architecture| input::with_axes(file, &[], agents, architecture).ok(),
};

/// Something to check.
pub(super) enum Target {
    Simulated(Box<CheckJob>),
    Measured(Box<TimingsJob>),
    Series(Box<SeriesJob>),
}

impl Target {
    pub(super) fn simulated(&self) -> Option<&CheckJob> {
        match self {
            Target::Simulated(job) => Some(job),
            Target::Measured(_) | Target::Series(_) => None,
        }
    }
}

/// Loads the scenarios and tables to check. Returns a job for each one that loads, and an error for each of the others.
pub(super) fn load(command: &CheckCommand, settings: &Settings) -> Result<(Vec<Target>, Vec<Failure>), Failure> {
    let mut targets = command.targets.clone();
    if targets.is_empty() {
        targets = list_tree(&command.baselines, ".json")?.iter().map(|path| path.display().to_string()).collect();
    }
    if targets.is_empty() {
        let folder = command.baselines.display();
        let message = format!("{folder}: no baselines; record one: brooks baseline record SCENARIO");
        return Err(Failure::Incomplete(message));
    }

    let mut jobs = Vec::new();
    let mut failures = Vec::new();
    for target in &targets {
        let job = if command.targets.is_empty() || is_baseline_file(command, target) {
            from_baseline_file(command, settings, Path::new(target))
        } else {
            from_input(command, settings, target)
        };
        match job {
            Ok(job) => jobs.push(job),
            Err(failure) => failures.push(failure),
        }
    }

    let mut simulated = jobs.iter().filter_map(Target::simulated);
    let are_prices_unused = command.prices.prices.is_some() && simulated.all(|job| job.now.details.prices.is_none());
    let has_series = jobs.iter().any(|job| matches!(job, Target::Series(_)));
    if failures.is_empty() && are_prices_unused && !has_series {
        return Err(Failure::Usage(ONLY_FOR_RECORDINGS.to_owned()));
    }
    Ok((jobs, failures))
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

/// Returns true if the target is a recording, a table of timings, or a scenario or plan that has tasks. If the user gave
/// importer options, the target is taken to be a recording.
fn is_input(command: &CheckCommand, target: &str) -> bool {
    let has_importer_options = !command.flags.to_stored().is_empty();
    if InputKind::of(target) == InputKind::Recording
        || has_importer_options
        || baseline_of_file(command, target).is_some_and(|(_, stored)| stored.details.kind() == BaselineKind::Timings)
    {
        return true;
    }
    let Ok(input) = Input::open(target, ReadOptions::default()) else {
        return is_table(target, &command.flags);
    };
    input.recording.is_some() || !input.file.task_names().is_empty()
}

fn from_baseline_file(command: &CheckCommand, settings: &Settings, path: &Path) -> Result<Target, Failure> {
    let Some(bytes) = read(path)? else {
        let message = format!("{}: no such baseline; record it: {}", path.display(), default_record_command(path));
        return Err(Failure::Incomplete(message));
    };
    let stored = parse(path, &bytes)?;
    let source = stored.source.clone();
    if let Some(table) = &stored.details.timings {
        return Ok(Target::Measured(Box::new(TimingsJob::open(command, &source.scenario, path, &stored, table)?)));
    }
    if let Some(job) = SeriesJob::open(command, &source.scenario, path, &stored)? {
        return Ok(Target::Series(Box::new(job)));
    }
    Ok(Target::Simulated(Box::new(prepare_job(command, settings, source, Some((path.to_owned(), stored)), None)?)))
}

/// Loads a target that names an input, and finds its baseline by the input's name.
fn from_input(command: &CheckCommand, settings: &Settings, input: &str) -> Result<Target, Failure> {
    if let Some((path, stored)) = baseline_of_file(command, input) {
        if let Some(table) = &stored.details.timings {
            return Ok(Target::Measured(Box::new(TimingsJob::open(command, input, &path, &stored, table)?)));
        }
        if let Some(job) = SeriesJob::open(command, input, &path, &stored)? {
            return Ok(Target::Series(Box::new(job)));
        }
    } else if SeriesInput::read(input, command.prices(None), &command.flags, None)?.is_some() {
        return Err(without_measured_baseline(command, input));
    }
    Ok(Target::Simulated(Box::new(from_scenario(command, settings, input)?)))
}

/// Returns the baseline that has the name of the file `input`, as those of timings and of series do.
fn baseline_of_file(command: &CheckCommand, input: &str) -> Option<(PathBuf, RecordedBaseline)> {
    if !may_be_table(input) {
        return None;
    }
    let path = command.baselines.join(file_name(&name_of(input)));
    let stored = parse(&path, &read(&path).ok()??).ok()?;
    Some((path, stored))
}

/// Returns the reason why a table of timings or a series has no baseline.
fn without_measured_baseline(command: &CheckCommand, table: &str) -> Failure {
    let path = command.baselines.join(file_name(&name_of(table)));
    let source = ScenarioSource { scenario: table.to_owned(), ..ScenarioSource::default() };
    let record = record_command(&source, None, None, None) + &import_options(&command.flags.to_stored());
    match read(&path).and_then(|bytes| bytes.map(|bytes| parse(&path, &bytes)).transpose()) {
        Ok(None) => Failure::Incomplete(format!("{}: no such baseline; record it: {record}", path.display())),
        Ok(Some(stored)) if was_recorded_as_plan(command, &stored, table) => without_times(&path, table),
        Ok(Some(stored)) => of_other_kind(&path, &stored, table),
        Err(failure) => failure,
    }
}

/// Returns true if `input` is a table of timings, but its baseline holds the simulation of a plan.
fn was_recorded_as_plan(command: &CheckCommand, stored: &RecordedBaseline, input: &str) -> bool {
    let has_same_format = Path::new(&stored.source.scenario).extension() == Path::new(input).extension();
    let is_recording = stored.details.recorded_s.is_some() || !stored.details.import.is_empty();
    has_same_format && !is_recording && may_be_table(input) && is_timings(input, &command.flags)
}

fn without_times(path: &Path, table: &str) -> Failure {
    let source = ScenarioSource { scenario: table.to_owned(), ..ScenarioSource::default() };
    let message = format!("holds no times, because the table in {table} was recorded as a plan");
    let expected = format!("a new baseline: {} --replace", record_command(&source, Some(path), None, None));
    baseline_error("baseline-version", path, message, expected)
}

/// Returns the error for a table and a scenario that have the same name, if the baseline belongs to the other one.
fn of_other_kind(path: &Path, stored: &RecordedBaseline, input: &str) -> Failure {
    let message = format!("is the baseline of {}, which cannot be compared with {input}", stored.source.scenario);
    baseline_error("baseline-scenario", path, message, "different names for a table and a scenario".to_owned())
}

fn from_scenario(command: &CheckCommand, settings: &Settings, scenario: &str) -> Result<CheckJob, Failure> {
    if scenario == "-" {
        return Err(Failure::Usage("baselines are found by scenario name; pass a file instead of stdin".to_owned()));
    }

    let source = ScenarioSource { scenario: scenario.to_owned(), ..ScenarioSource::default() };
    let input = match read_input(command, scenario) {
        Err(_) if is_timings(scenario, &command.flags) || is_table(scenario, &command.flags) => {
            return Err(without_measured_baseline(command, scenario));
        }
        input => input.map_err(|failure| with_advice_on_table(scenario, failure))?,
    };
    let path = command.baselines.join(file_name(input.name()));
    match read(&path)? {
        Some(bytes) => {
            let stored = parse(&path, &bytes)?;
            if matches!(stored.details.kind(), BaselineKind::Timings | BaselineKind::Series) {
                return Err(of_other_kind(&path, &stored, scenario));
            }
            let source = ScenarioSource { scenario: scenario.to_owned(), ..stored.source.clone() };
            let reusable_input =
                if can_reuse_input(command, &stored)? && input.suits(&stored) { Some(input) } else { None };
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
/// other options, built-in profiles or prices, the input must be read again.
fn can_reuse_input(command: &CheckCommand, stored: &RecordedBaseline) -> Result<bool, Failure> {
    if stored.older_model().is_some() || !stored.details.import.is_empty() {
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
    let path = command.baselines.join(file_name(&name));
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
    source: ScenarioSource,
    baseline: Option<(PathBuf, RecordedBaseline)>,
    input: Option<BaselineInput>,
) -> Result<CheckJob, Failure> {
    if let Some((path, stored)) = &baseline
        && was_recorded_as_plan(command, stored, &source.scenario)
    {
        return Err(without_times(path, &source.scenario));
    }

    let stored = baseline.as_ref().map(|(_, stored)| stored);
    let input = match input {
        Some(input) => input,
        None => BaselineInput::read(&source.scenario, command.prices(stored), &command.flags, stored)
            .map_err(|failure| blame_baseline(failure, baseline.as_ref()))?,
    };
    // A random workload is generated from the baseline's seed, even if `--seed` gives the runs another one.
    let (now, reading) = input.prepare(&source, stored.map(|stored| stored.seed), stored)?;

    let (path, stored) = baseline.unzip();
    let case = Case::new(source, now, stored, settings, OVERRIDES)?;
    let job = CheckJob { unrecorded: Unrecorded::find(&case.now, &case.grid), case, path, reading };
    require_comparable(command, settings, &job)?;
    Ok(job)
}

/// Attributes a missing scenario to the baseline that names it.
fn blame_baseline(failure: Failure, baseline: Option<&(PathBuf, RecordedBaseline)>) -> Failure {
    let Some((path, stored)) = baseline else { return failure };
    let Failure::Problems(problems) = &failure else { return failure };

    let scenario = &stored.source.scenario;
    // A problem without the path of a key concerns the file as a whole.
    let is_unreadable = problems.list().iter().any(|problem| problem.file == *scenario && problem.path.is_empty());
    if Path::new(scenario).exists() || !is_unreadable {
        return failure;
    }

    let message = format!("unreadable scenario: {scenario} does not exist");
    let record = repeat_record_command(stored, path, "NEW_PATH");
    let expected = format!(
        "a check from the folder in which it was recorded. If the scenario has moved, compare it with brooks check \
         NEW_PATH, and then store its new path: {record}"
    );
    baseline_error("baseline-scenario", path, message, expected)
}
