//! `brooks check`: compares the results of scenarios with their recorded baselines, and tests their assertions.
//!
//! The `job` module loads each scenario with its baseline, and defines the terms that are used here. This module runs
//! the jobs, prints the results, writes the reports for CI, and chooses the exit code.

mod advice;
mod as_recorded;
mod claims;
mod coverage;
mod edit_doubts;
mod errors;
mod explanation;
mod job;
mod loading;
mod reconcile;
mod repository;
mod rerun;
mod scenario_notes;
mod series;
mod terms;
mod timings;
mod upgrade;

use std::io::Write as _;
use std::path::{Path, PathBuf};

use self::advice::{advise_recording, update_pending};
use self::claims::Claims;
use self::errors::LocatedProblem;
pub(in crate::cli) use self::job::CheckCommand;
use self::job::CheckJob;
use self::loading::{Target, load, unchecked_folders};
use self::repository::path_from_root;
use crate::cli::args::Format;
use crate::cli::terminal::console::{CommandResult, Console, Failure, command};
use crate::cli::terminal::progress::Progress;
use crate::experiment::advice::Focus;
use crate::experiment::baseline::timings::TimingTolerances;
use crate::experiment::baseline::{
    self, AssertOutcome, EditDoubt, Edits, Held, Overall, RecordedBaseline, Settings, usual_replications,
};
use crate::problem::suggest::suggestion;
use crate::record::MAKESPAN_KEY;
use crate::report::checks::check::{self as report, Length};
use crate::report::checks::github;
use crate::report::checks::junit;
use crate::report::checks::point_names::PointNames;
use crate::report::checks::result::{Allowed, CheckResult};
use crate::report::checks::summary::{COMMENT_BYTES, SUMMARY_START, summary};
use crate::report::document::Detail;
use crate::report::render::table::TERMINAL_WIDTH;

/// GitHub drops a job summary of more than 1 MiB. The rest is left for other commands of the step.
const SUMMARY_BYTES: u64 = 1_000_000;

/// By default, an assertion may take this many times the initial runs of a point before it counts as undecided.
const MAX_RUNS_FACTOR: u64 = 10;

/// The text that a JUnit report starts with.
const JUNIT_START: &str = "<";

pub(in crate::cli) fn check(console: &Console, command: &CheckCommand) -> CommandResult {
    let mut failures = Vec::new();
    let results = match check_all(console, command, &mut failures) {
        Ok(results) => results,
        Err(failure) => {
            // This failure stopped the whole check, so it precedes the failures of single scenarios.
            failures.insert(0, failure);
            Vec::new()
        }
    };

    let problems: Vec<LocatedProblem> = failures.iter().flat_map(errors::locate_problems).collect();
    if !results.is_empty() {
        print_results(console, command, &results, &problems);
    }
    let write_outcome = write_reports(console, command, &results, &problems);

    let (failure, others) = errors::split_off_decisive(failures);
    // With JSON, stderr must hold a single document of errors. The results list the other failures.
    if console.format != Format::Json {
        for other in &others {
            console.error(other);
        }
    }
    if let Some(failure) = failure {
        return Err(failure);
    }
    write_outcome?;
    verdict(command, &results)
}

/// Writes the requested files and annotations. If there are `problems`, they set the exit code, so a failed write is
/// only noted.
fn write_reports(
    console: &Console,
    args: &CheckCommand,
    results: &[CheckResult],
    problems: &[LocatedProblem],
) -> CommandResult {
    let strict = args.strict;
    let has_problems = !problems.is_empty();
    if results.is_empty() && !has_problems {
        return Ok(());
    }

    if let Some(path) = &args.junit {
        let text = junit::of_results(results, problems, strict);
        write_report_file(console, path, &text, JUNIT_START, has_problems)?;
    }
    if let Some(path) = &args.markdown {
        let text = summary(results, problems, strict, COMMENT_BYTES);
        write_report_file(console, path, &text, SUMMARY_START, has_problems)?;
    }

    if args.github {
        annotate(console, &github::of_results(results, problems, strict));
        let append_outcome = append_job_summary(&|max_bytes| summary(results, problems, strict, max_bytes));
        if !has_problems {
            return append_outcome;
        }
        if append_outcome.is_err() {
            console.note("the job summary was not written");
        }
    }
    Ok(())
}

/// Writes one report. `report_start` is the text that every report of this kind starts with.
///
/// If the check `has_problems`, the path may be a mistake, so a file that is not a report is left alone.
fn write_report_file(
    console: &Console,
    path: &Path,
    text: &str,
    report_start: &str,
    has_problems: bool,
) -> CommandResult {
    if !has_problems {
        return console.write(path, text.as_bytes());
    }
    if may_replace(path, report_start) {
        let write_outcome = console.write(path, text.as_bytes());
        if write_outcome.is_ok() {
            return Ok(());
        }
    }
    console.note(&format!("{} was not written", path.display()));
    Ok(())
}

/// Returns true if the file is missing or empty, or looks like an earlier report: its name ends in `.xml`, or its text
/// begins with `start`.
///
/// In `check --junit job.yaml`, the user forgot the name of the report, and the scenario must not be overwritten.
fn may_replace(path: &Path, start: &str) -> bool {
    if !path.is_file() || path.extension().is_some_and(|ending| ending == "xml") {
        return true;
    }
    // Read the file directly: `regular_file::open` would mark it as an input and protect it from writing.
    std::fs::read(path).is_ok_and(|bytes| bytes.is_empty() || bytes.starts_with(start.as_bytes()))
}

/// Prints GitHub annotations, which GitHub finds on stdout and on stderr alike. They go to stdout with the table
/// format. Any other format may be read by a program, so the annotations then go to stderr.
fn annotate(console: &Console, annotations: &str) {
    if annotations.is_empty() {
        return;
    }
    if console.format == Format::Table {
        console.print_with_workflow_commands(annotations);
    } else {
        let _ = console.status_line.suspend(|| write!(std::io::stderr(), "{annotations}"));
    }
}

/// Checks the scenarios and returns their results. A scenario that cannot be checked adds an error to `failures`.
fn check_all(
    console: &Console,
    command: &CheckCommand,
    failures: &mut Vec<Failure>,
) -> Result<Vec<CheckResult>, Failure> {
    let settings = Settings {
        seed: console.seed,
        tolerances: command.tolerance.iter().map(|given| parse_tolerance(given)).collect::<Result<_, _>>()?,
        max_replications: command.max_reps,
    };
    let (targets, load_failures) = load(command, &settings)?;
    failures.extend(load_failures);
    if targets.is_empty() {
        return Ok(Vec::new());
    }

    let jobs: Vec<&CheckJob> = targets.iter().filter_map(Target::simulated).collect();
    let has_tables = jobs.len() < targets.len();
    let has_runs = jobs.iter().filter_map(|job| job.baseline.as_ref()).any(|(_, stored)| stored.details.run.is_some());
    if !has_tables && !has_runs && failures.is_empty() && TimingTolerances::new(&settings.tolerances).speedup.is_some()
    {
        let text = "--tolerance: \"speedup\" is not a checked metric of a scenario; it applies to measured timings, \
                    and to a baseline with the tasks of a logged run";
        return Err(Failure::Usage(text.to_owned()));
    }
    if targets.iter().all(|target| matches!(target, Target::Measured(_))) {
        for option in timings::unused_options(command, &settings) {
            console.note(&format!("{option} has no effect on measured timings"));
        }
    }

    let mut simulated = check_simulated(console, command, &settings, &jobs, failures).into_iter();
    let mut results = Vec::with_capacity(targets.len());
    for target in &targets {
        match target {
            Target::Simulated(_) => results.extend(simulated.next()),
            Target::Measured(job) => results.push(job.run(console, command, &settings)),
            Target::Series(job) => results.push(job.run(console, command, &settings)),
        }
    }

    if command.targets.is_empty()
        && let Some(last) = results.last_mut()
    {
        warn_of_subfolders(&command.baselines, last);
    }
    Ok(results)
}

/// Simulates the jobs, and returns a result for each. A pending file that cannot be written adds to `failures`.
fn check_simulated(
    console: &Console,
    command: &CheckCommand,
    settings: &Settings,
    jobs: &[&CheckJob],
    failures: &mut Vec<Failure>,
) -> Vec<CheckResult> {
    if jobs.is_empty() {
        return Vec::new();
    }

    let mut input_notes = Vec::new();
    for job in jobs {
        let earlier_notes = console.notes();
        job.now.describe(console, job.run.is_none());
        let mut notes = console.notes();
        notes.retain(|note| !earlier_notes.contains(note));
        input_notes.push(notes);
    }
    let total_runs = jobs.iter().map(|job| job.grid.points.len() as u64 * runs_per_point(job)).sum();
    let progress = Progress::new(console, total_runs);
    let finished_jobs: Vec<(CheckResult, &CheckJob)> =
        jobs.iter().map(|&job| (run_job(job, settings, &|runs| progress.add(runs)), job)).collect();
    let took = progress.finish();
    console.verbose(&format!("checked in {:.2} s", took.as_secs_f64()));

    let mut results = Vec::with_capacity(finished_jobs.len());
    for ((mut result, job), notes) in finished_jobs.into_iter().zip(input_notes) {
        result.add_input_warnings(&notes);
        result.allowed = Allowed { better: command.allow_better, inconclusive: command.allow_inconclusive };
        if !command.strict {
            upgrade::allow_unexplained_gains(job, &mut result);
        }
        rerun::advise(job, &mut result);
        if let Err(failure) = update_pending(console, command, job, &mut result) {
            failures.push(failure);
        }
        edit_doubts::explain_undecided(&mut result);
        advise_recording(job, &mut result);
        scenario_notes::add(console, job.noted_scenario(), &mut result);
        scenario_notes::add_ledger(job.now.ledger(), &mut result);
        result.repository_path = path_from_root(result.annotated_file());
        result.dropped_points.clone_from(&job.edits.dropped);
        results.push(result);
    }
    results
}

/// Warns that a check of all baselines has left out those in subfolders. The warnings are attached to `result`.
fn warn_of_subfolders(baselines: &Path, result: &mut CheckResult) {
    for folder in unchecked_folders(baselines) {
        let folder = folder.display().to_string();
        result.skip(&folder, "a subfolder of the baselines");
        result.warn(format!("the subfolder {folder} was not checked; name it with --baselines"));
    }
}

/// Returns the failure that sets the exit code, or `Ok` if the results pass.
fn verdict(command: &CheckCommand, results: &[CheckResult]) -> CommandResult {
    let worst = results.iter().map(|result| result.overall(command.strict)).max().unwrap_or(Overall::Pass);
    let worst_results = results.iter().filter(|result| result.overall(command.strict) == worst);
    let names = worst_results.map(|result| result.scenario.as_str()).collect::<Vec<_>>().join(", ");

    match worst {
        Overall::Pass => Ok(()),
        Overall::Inconclusive if command.allow_inconclusive => Ok(()),
        Overall::Fail => Err(Failure::Finding(format!("check failed: {names}"))),
        Overall::Inconclusive => Err(Failure::Inconclusive(format!("inconclusive: {names}"))),
    }
}

/// Returns the number of runs per point: as many as the baseline has, or the usual number if there is no baseline.
fn runs_per_point(job: &CheckJob) -> u64 {
    job.baseline.as_ref().map_or_else(|| usual_replications(&job.now.file), |(_, stored)| stored.replications)
}

/// Parses `2%`, `0.02` or `cost=5%`.
fn parse_tolerance(given: &str) -> Result<(String, f64), Failure> {
    let (metric, value) = match given.split_once('=') {
        Some((metric, value)) => (metric.trim(), value),
        None => (MAKESPAN_KEY, given),
    };
    let known = Held::names().chain([TimingTolerances::SPEEDUP]);
    if !known.clone().any(|name| name == metric) {
        let hint = suggestion(metric, known.clone());
        let names = known.collect::<Vec<_>>().join(", ");
        let hint = if hint.is_empty() { format!("; expected one of {names}") } else { hint };
        return Err(Failure::Usage(format!("--tolerance {given}: \"{metric}\" is not a checked metric{hint}")));
    }
    match crate::problem::quantity::fraction(value) {
        Ok(number) => Ok((metric.to_owned(), number)),
        _ => Err(Failure::Usage(format!("--tolerance {given}: expected a fraction from 0 to 1, such as 2% or 0.02"))),
    }
}

/// Simulates one job and judges it. `on_progress` is called with the number of runs that have just finished.
fn run_job(job: &CheckJob, settings: &Settings, on_progress: &(dyn Fn(u64) + Sync)) -> CheckResult {
    let stored = job.baseline.as_ref().map(|(_, stored)| stored);
    let curve = match stored {
        Some(stored) => compare_curve(job, stored, settings, on_progress),
        None => CurveComparison::default(),
    };

    let replications = runs_per_point(job);
    let requested_max_runs = settings.max_replications.or(job.now.file.max_replications());
    let needed_runs = baseline::needed_replications(&job.now.file, replications);
    let max_runs = requested_max_runs.unwrap_or(MAX_RUNS_FACTOR * needed_runs).max(replications);
    let seed = settings.seed.unwrap_or_else(|| job.now.file.seed());
    let judge = |claims: &Claims| claims.judge(seed, replications, max_runs, on_progress);
    let claim_outcomes = judge(&job.claims);

    let baseline = job.baseline.as_ref().map(|(path, _)| path.as_path());
    let mut result = CheckResult::new(job.now.file.name(), &job.source.scenario, baseline, replications);
    result.seed = seed;
    result.claims = claim_outcomes;
    result.notes.clone_from(&job.notes);
    let have_arrivals_changed = curve.arrivals_note.is_some();
    result.notes.extend(curve.arrivals_note);
    if let Some(checked) = curve.outcome {
        result.set_curve(checked, job.steps.clone());
    }
    if let Some(run) = &job.run {
        result.set_run(run.clone());
    }
    result.names = PointNames::new(&job.now.file, job.grid.points.iter().map(|point| point.agents));
    result.change.time_metric = Some(Focus::new(&job.now.file, None).time().name());
    result.skipped.extend(job.skipped.iter().cloned());
    if have_arrivals_changed {
        result.skip(MAKESPAN_KEY, "the arrivals changed, and the time of the whole run follows from them");
    }
    if let Some(stored) = stored {
        result.change.requests = job.counterparts.as_ref().unwrap_or(&job.grid).requests_per_run();
        edit_doubts::add_doubts(job, &curve.doubts, &mut result);
        result.doubts = curve.doubts;
        add_changes_since_baseline(job, stored, settings, &judge, &mut result);
    }
    result
}

/// The comparison of a job's simulated curve with its baseline.
#[derive(Default)]
struct CurveComparison {
    /// The verdicts on the points; `None` if there is no baseline.
    outcome: Option<baseline::Checked>,
    /// A note for the user if the arrivals of requests have changed. The makespan is then not compared.
    arrivals_note: Option<String>,
    /// What the runs may have missed about an edit.
    doubts: Vec<EditDoubt>,
}

/// Simulates the points of the baseline again, and compares the results with the recorded ones.
fn compare_curve(
    job: &CheckJob,
    stored: &RecordedBaseline,
    settings: &Settings,
    on_progress: &(dyn Fn(u64) + Sync),
) -> CurveComparison {
    let mut settings = settings.clone();
    let do_recordings_decide = !job.does_curve_decide() && job.run.as_ref().is_none_or(|run| !run.has_exact_times());
    if do_recordings_decide || job.is_only_model_new() {
        // The curve is only shown, so an uncertain point needs no further runs.
        settings.max_replications = Some(0);
    }

    let grid = job.counterparts.as_ref().unwrap_or(&job.grid);
    let edits = if job.is_only_model_new() { Edits::default() } else { Edits::find(stored, &job.now.file, &job.grid) };
    // If the arrivals have changed, only a part of the baseline can still be compared.
    let (comparable_part, arrivals_note) = baseline::traffic::for_other_arrivals(stored, &job.now.details).unzip();
    let recorded = comparable_part.as_ref().unwrap_or(stored);

    let (outcome, doubts) = baseline::check_edit(&job.now.file, recorded, grid, &settings, &edits, on_progress);
    CurveComparison { outcome: Some(outcome), arrivals_note, doubts }
}

/// Adds to the result what has changed since the baseline, in the scenario or in brooks, and what could therefore not
/// be compared. `judge` tests assertions.
fn add_changes_since_baseline(
    job: &CheckJob,
    stored: &RecordedBaseline,
    settings: &Settings,
    judge: &dyn Fn(&Claims) -> Vec<AssertOutcome>,
    result: &mut CheckResult,
) {
    result.is_only_model_new = job.is_only_model_new();
    // A step-by-step comparison of two recordings does not show the effect of an edit of the scenario.
    result.has_unjudged_settings = !job.does_curve_decide() && job.has_edited_settings();
    result.unwatched.clone_from(&job.missing_key_metrics);
    rerun::add_to_verdict(job, stored, settings, result);

    if job.does_curve_decide() {
        coverage::add_omissions(job, stored, result);
        explanation::explain(job, stored, result);
    }
    result.edits.clone_from(&job.changed_settings);
    explanation::locate_edits(job, stored, result);
    terms::add_changes(job, stored, settings, judge, result);
    upgrade::add_notes(job, result);
}

/// Prints the results in the requested format.
fn print_results(console: &Console, args: &CheckCommand, results: &[CheckResult], problems: &[LocatedProblem]) {
    let strict = args.strict;
    match console.format {
        Format::Table => {
            let detail = Detail { width: TERMINAL_WIDTH, ..console.detail() };
            let length = if console.verbose { Length::Verbose } else { Length::Screen };
            let text = report::screen(results, strict, length)
                .gap()
                .footer(&footer(results))
                .to_fitted_text(console.color, detail);
            if args.github {
                console.print_with_workflow_commands(&github::without_commands(&text));
            } else {
                console.print_rendered(&text);
            }
        }
        Format::Markdown => console.print(&summary(results, problems, strict, COMMENT_BYTES)),
        Format::Csv => {
            let lists_all_metrics = true;
            console.print(&report::points(results, lists_all_metrics).to_csv());
        }
        Format::Json => {
            let seed = results.iter().find_map(CheckResult::simulated_seed);
            console.print_document(seed, &command(), report::json_with_errors(results, problems, strict));
        }
    }
}

/// Appends to the job summary of GitHub. `text_within` returns a summary that fits in the given number of bytes.
fn append_job_summary(text_within: &dyn Fn(usize) -> String) -> CommandResult {
    let Some(path) = std::env::var_os("GITHUB_STEP_SUMMARY").filter(|path| !path.is_empty()).map(PathBuf::from) else {
        return Ok(());
    };
    let room = SUMMARY_BYTES.saturating_sub(std::fs::metadata(&path).map_or(0, |file| file.len()));
    // One byte is reserved for the newline that is added below.
    let mut text = text_within((room as usize).saturating_sub(1));
    if !text.is_empty() {
        // A blank line keeps the next command's Markdown apart.
        text.push('\n');
    }
    let file = std::fs::OpenOptions::new().create(true).append(true).open(&path);
    file.and_then(|mut file| file.write_all(text.as_bytes())).map_err(|error| Failure::Io { path, error })
}

/// Returns the footer, with the seed if all scenarios share one.
fn footer(results: &[CheckResult]) -> String {
    let mut seeds: Vec<u64> = results.iter().filter_map(CheckResult::simulated_seed).collect();
    seeds.sort_unstable();
    seeds.dedup();
    match seeds.as_slice() {
        [seed] => crate::report::footer(*seed, &command()),
        _ => crate::report::footer_without_seed(&command()),
    }
}
