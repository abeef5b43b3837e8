//! `brooks baseline record`: simulates a scenario, or reads a series or a table of timings, and writes the baseline.

use std::path::{Path, PathBuf};

use super::command_lines::check_command;
use super::files::read;
use super::new_baseline::NewBaseline;
use super::paths::default_path;
use super::record_series::SeriesBaseline;
use super::record_timings::TimingsBaseline;
use crate::cli::args::TypedChange;
use crate::cli::claim::{Output, claim};
use crate::cli::input::{overridden, regular_file};
use crate::cli::regressions::baseline::args::RecordArgs;
use crate::cli::regressions::baseline_input::BaselineInput;
use crate::cli::regressions::series_input::SeriesInput;
use crate::cli::regressions::timings_detection::{
    is_stamped_table, is_table, is_table_of_numbers, is_timings, note_on_other_reading, with_hint_on_columns,
};
use crate::cli::regressions::timings_input::TableOptions;
use crate::cli::regressions::unrecorded::Unrecorded;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::cli::terminal::progress::Progress;
use crate::experiment::advice::Subject;
use crate::experiment::baseline::judging::CheckedInput;
use crate::experiment::baseline::{
    self, Grid, Held, InputDetails, RecordedPoint, ScenarioSource, StoredChoice, file, usual_replications,
};
use crate::problem::{Note, plural};
use crate::report::VERSION;
use crate::report::wording::ending;
use crate::scenario::ScenarioFile;
use crate::trace::series::ProgramEnding;

/// The error for `--prices` without a recording.
pub(in crate::cli) const ONLY_FOR_RECORDINGS: &str =
    "--prices applies to a recording; any other input takes its prices from the key prices in its scenario";

pub(super) fn record(console: &Console, args: &RecordArgs) -> CommandResult {
    let RecordArgs { flags, table, .. } = args;
    let prices = args.prices.prices.as_deref();
    let source = ScenarioSource {
        scenario: args.scenario.scenario.clone(),
        agents: args.scenario.agents.clone(),
        architecture: args.architecture.clone(),
        set: args.scenario.set.iter().map(TypedChange::assignment).collect(),
    };
    if source.scenario == "-" {
        return Err(Failure::Usage("baselines are found by scenario name; pass a file instead of stdin".to_owned()));
    }

    // The options of a table settle what the input is. Without them, a table is usually the last thing that it can be.
    let mut table_options = table.to_stored();
    let has_table_options = !table_options.is_empty();
    table_options.extend(flags.to_stored());
    if has_table_options || is_timings(&source.scenario, flags) {
        return record_timings(console, args, prices, table_options);
    }
    if let Some(series) = SeriesInput::read(&source.scenario, prices, flags, None)? {
        return record_series(console, args, series);
    }
    let input = match BaselineInput::read(&source.scenario, prices, flags, None) {
        Err(failure) if is_table(&source.scenario, flags) || is_table_of_numbers(&source.scenario, flags, &failure) => {
            return record_timings(console, args, prices, table_options);
        }
        input => input.map_err(|failure| with_hint_on_columns(&source.scenario, failure))?,
    };

    input.check_flags(&args.scenario.set)?;
    let (prepared, reading) = input.prepare(&source, console.seed, None)?;
    console.tell_later(overridden::by_settings(&prepared.file, &args.scenario.set));
    let asks_for_simulation = source.has_overrides() || args.reps.is_some() || prices.is_some();
    if prepared.is_recording() && !asks_for_simulation && is_stamped_table(&source.scenario, flags) {
        return record_timings(console, args, prices, table_options);
    }
    if prices.is_some() && prepared.details.prices.is_none() {
        return Err(Failure::Usage(ONLY_FOR_RECORDINGS.to_owned()));
    }
    let uses_simulation = true;
    reading.describe(console, &prepared.file, uses_simulation);
    // The numbers of a pool's workers can pass for team sizes.
    if !reading.is_pool_log
        && let Some(note) = note_on_other_reading(&source.scenario, flags)
    {
        console.tell(note);
    }
    let CheckedInput { file: scenario, details, .. } = &prepared;

    let path = output_path(args, scenario.name())?;
    if !args.replace {
        refuse_broken_run(&path, details)?;
    }
    let replications = args.reps.unwrap_or_else(|| usual_replications(scenario));
    let chosen = StoredChoice::find_all(scenario, replications);
    let scenario = &baseline::with_chosen_size(scenario, &chosen);
    let grid = Grid::new(scenario)?;
    if let Some(warning) = overload_warning(scenario, &grid) {
        console.tell(Note::warning("overloaded", warning));
    }
    let progress = Progress::new(console, grid.points.len() as u64 * replications);
    let mut recorded = baseline::record(scenario, &grid, source, replications, VERSION, &|runs| progress.add(runs));
    let took = progress.finish();
    console.verbose(&format!("recorded in {:.2} s", took.as_secs_f64()));

    recorded.details = InputDetails { chosen, ..details.clone() };
    let details = &recorded.details;
    let contents = file::write(&recorded);
    console.write(&path, contents.as_bytes())?;

    let new_baseline = NewBaseline {
        path: &path,
        results: &recorded,
        details,
        replications,
        bytes: contents.len(),
        held: Held::for_scenario(scenario, &[]),
        detectable_change: recorded.points.iter().filter_map(smallest_detectable_change).reduce(f64::max),
        unrecorded: Unrecorded::find(&prepared, &grid),
        is_workflow: Subject::of(scenario).is_workflow(),
        request_ids_advice: reading.advice_on_request_ids(),
    };
    new_baseline.print(console);
    Ok(())
}

fn record_timings(console: &Console, args: &RecordArgs, prices: Option<&Path>, options: TableOptions) -> CommandResult {
    if prices.is_some() {
        return Err(Failure::Usage(ONLY_FOR_RECORDINGS.to_owned()));
    }
    let baseline = TimingsBaseline::new(args, options)?;
    let path = output_path(args, &baseline.name)?;
    console.write(&path, baseline.contents.as_bytes())?;
    baseline.print(console, &path, &check_command(&path));
    Ok(())
}

fn record_series(console: &Console, args: &RecordArgs, series: SeriesInput) -> CommandResult {
    let baseline = SeriesBaseline::new(args, series)?;
    let path = output_path(args, &baseline.name)?;
    console.write(&path, baseline.contents.as_bytes())?;
    baseline.print(console, &path, &check_command(&path));
    Ok(())
}

/// Returns the path for the new baseline of the scenario `name`, unless the file there must be kept.
fn output_path(args: &RecordArgs, name: &str) -> Result<PathBuf, Failure> {
    let path = args.output.clone().unwrap_or_else(|| default_path(name));
    claim(&path, Output::Baseline)?;
    if !args.replace {
        refuse_other_scenario(&path, &args.scenario.scenario)?;
        regular_file::allow_update(&path);
    }
    Ok(path)
}

/// Returns a warning if a stream or a load is overloaded at some of its points.
pub(in crate::cli) fn overload_warning(file: &ScenarioFile, grid: &Grid) -> Option<String> {
    let overloaded = grid.overloaded_points(file);
    (overloaded > 0).then(|| {
        let points = plural(grid.points.len(), "point");
        format!("overloaded at {overloaded} of {points}, where the times depend on the number of requests")
    })
}

/// Refuses to replace the baseline of another scenario. A damaged baseline can be replaced.
fn refuse_other_scenario(path: &Path, scenario: &str) -> CommandResult {
    let Some(bytes) = read(path)? else { return Ok(()) };
    let recorded: serde_json::Value = serde_json::from_slice(&bytes).unwrap_or_default();
    let Some(other) = recorded["source"]["scenario"].as_str() else { return Ok(()) };

    let is_same_path = other.trim_start_matches("./") == scenario.trim_start_matches("./");
    if is_same_path {
        return Ok(());
    }
    Err(Failure::Usage(format!(
        "{} is the baseline of {other}, not of {scenario}; expected another file (-o FILE.json), another name in the \
         scenario, or --replace",
        path.display()
    )))
}

/// Refuses to replace the baseline of a program that succeeded with a run in which it did not.
fn refuse_broken_run(path: &Path, new: &InputDetails) -> CommandResult {
    let ending_of = |details: &InputDetails| details.run.as_ref().and_then(|run| run.ending);
    let Some(now) = ending_of(new).filter(|now| *now != ProgramEnding::SUCCESS) else { return Ok(()) };
    let stored = read(path)?.and_then(|bytes| file::read("", &bytes, "").ok());
    if stored.and_then(|stored| ending_of(&stored.details)) != Some(ProgramEnding::SUCCESS) {
        return Ok(());
    }
    Err(Failure::Usage(format!(
        "the program {}, but it succeeded for {}; if that is intended, add --replace",
        ending::describe(now),
        path.display()
    )))
}

/// Returns the smallest change in mean makespan that stands out from this point's noise, as a fraction of the mean.
///
/// This is the half-width of the 90 % interval for the difference between two samples of this size and spread.
fn smallest_detectable_change(point: &RecordedPoint) -> Option<f64> {
    let makespan = point.makespan().filter(|column| column.n > 1 && column.mean > 0.0)?;
    let degrees_of_freedom = (2 * makespan.n - 2) as f64;
    // A two-sided interval of 90 % leaves 5 % in each tail.
    let t = crate::scaling::tails::t_quantile(0.95, degrees_of_freedom);
    Some(t * makespan.sd / makespan.mean * (2.0 / makespan.n as f64).sqrt())
}
