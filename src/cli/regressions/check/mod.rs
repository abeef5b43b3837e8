//! `brooks check`: compares the results of scenarios with their recorded baselines, and tests their assertions.
//!
//! `experiment::baseline::judging` decides each check, and defines the terms that are used here. `loading` reads the
//! files, and the other modules add notes and advice. This one prints the results and writes the reports for CI.

mod advice;
mod coverage;
mod edit_doubts;
mod errors;
mod explanation;
mod job;
mod loading;
mod reconcile;
mod repository;
mod rerun;
mod scenario_change;
mod scenario_notes;
mod series;
mod terms;
mod timings;
mod upgrade;

use std::io::Write as _;
use std::path::{Path, PathBuf};

use self::advice::{advise_recording, update_pending};
use self::errors::LocatedProblem;
pub(in crate::cli) use self::job::CheckCommand;
use self::job::CheckJob;
use self::loading::{Target, load};
use self::repository::path_from_root;
use crate::cli::args::Format;
use crate::cli::terminal::console::{CommandResult, Console, Failure, command};
use crate::cli::terminal::progress::Progress;
use crate::experiment::advice::Focus;
use crate::experiment::baseline::judging::Judgement;
use crate::experiment::baseline::timings::TimingTolerances;
use crate::experiment::baseline::{Held, Overall, Settings};
use crate::problem::suggest::suggestion;
use crate::record::MAKESPAN_KEY;
use crate::report::checks::check::{self as report, Length};
use crate::report::checks::github;
use crate::report::checks::junit;
use crate::report::checks::point_names::PointNames;
use crate::report::checks::result::CheckResult;
use crate::report::checks::summary::{COMMENT_BYTES, SUMMARY_START, summary};
use crate::report::document::Detail;
use crate::report::render::table::TERMINAL_WIDTH;

/// GitHub drops a job summary of more than 1 MiB. The rest is left for other commands of the step.
const SUMMARY_BYTES: u64 = 1_000_000;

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
    let has_runs = jobs.iter().filter_map(|job| job.stored.as_ref()).any(|stored| stored.details.run.is_some());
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
        job.reading.describe(console, &job.now.file, job.run.is_none());
        let mut notes = console.notes();
        notes.retain(|note| !earlier_notes.contains(note));
        input_notes.push(notes);
    }
    let total_runs = jobs.iter().map(|job| job.grid.points.len() as u64 * job.runs_per_point()).sum();
    let progress = Progress::new(console, total_runs);
    let finished_jobs: Vec<(CheckResult, &CheckJob)> =
        jobs.iter().map(|&job| (run_job(job, command, settings, &|runs| progress.add(runs)), job)).collect();
    let took = progress.finish();
    console.verbose(&format!("checked in {:.2} s", took.as_secs_f64()));

    let mut results = Vec::with_capacity(finished_jobs.len());
    for ((mut result, job), notes) in finished_jobs.into_iter().zip(input_notes) {
        result.add_input_warnings(&notes);
        rerun::advise(job, &mut result);
        if let Err(failure) = update_pending(console, command, job, &mut result) {
            failures.push(failure);
        }
        edit_doubts::explain_undecided(&mut result);
        advise_recording(job, &mut result);
        scenario_notes::add(console, job.noted_scenario(), &mut result);
        scenario_notes::add_ledger(job.reading.ledger(&job.now.file), &mut result);
        result.repository_path = path_from_root(result.annotated_file());
        result.dropped_points.clone_from(&job.edits.dropped);
        results.push(result);
    }
    results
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

/// Judges one job, and adds the notes on it. `on_progress` is called with the number of runs that have just finished.
fn run_job(
    job: &CheckJob,
    args: &CheckCommand,
    settings: &Settings,
    on_progress: &(dyn Fn(u64) + Sync),
) -> CheckResult {
    let Judgement { verdict, seed, arrivals_note, widenings, evasions } =
        job.judge(settings, args.allowed(), args.strict, on_progress);
    let file = &job.now.file;
    let mut result =
        CheckResult::new(verdict, file.name(), &job.source.scenario, job.path.as_deref(), job.runs_per_point());
    result.seed = seed;
    result.names = PointNames::new(file, job.grid.points.iter().map(|point| point.agents));
    result.change.time_metric = Some(Focus::new(file, None).time().name());

    // The notes on the steps follow those on the scenario.
    let step_notes = std::mem::take(&mut result.notes);
    reconcile::add_notes(job, settings, &mut result);
    if let Some(note) = arrivals_note {
        result.notes.push(note);
        result.skip(MAKESPAN_KEY, "the arrivals changed, and the time of the whole run follows from them");
    }
    result.notes.extend(step_notes);
    let Some(stored) = &job.stored else { return result };

    result.change.requests = job.simulated_grid().requests_per_run();
    edit_doubts::add_doubts(job, &mut result);
    if job.does_curve_decide() {
        coverage::add_omissions(job, &mut result);
        explanation::explain(job, stored, &mut result);
    }
    result.edits.clone_from(&job.changed_settings);
    explanation::locate_edits(job, stored, &mut result);
    terms::add_changes(job, stored, &mut result);
    terms::add_widenings(job, &widenings, &mut result);
    terms::add_evasions(job, &evasions, &mut result);
    upgrade::add_notes(job, args.strict, &mut result);
    result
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
