//! Results of Google Benchmark, in JSON or CSV.
//!
//! The meaning of a threaded result depends on the version. Before 1.9, `real_time` is the elapsed time divided by the
//! iterations of all threads; since then it is the time of one iteration. From 1.9.0 to 1.9.4, rates are those of one
//! thread.

use std::collections::{BTreeMap, BTreeSet};

use memchr::memmem;

use crate::problem::plural;
use crate::scaling::MeasurementKind;
use crate::table::benchmarks::{EXIT_CODE, TitledCells, kept_columns, rebuilt};
use crate::table::cells::CellValue;
use crate::table::measurement_columns::Columns;
use crate::table::source::{ImportContext, SourceFile};
use crate::table::survey::Survey;

const TIME: &str = "real_time";
const THREADS: &str = "threads";
const ERROR: &str = "error_occurred";
const RATES: [&str; 2] = ["items_per_second", "bytes_per_second"];
const AGGREGATES: [&str; 6] = ["_mean", "_median", "_stddev", "_cv", "_BigO", "_RMS"];
/// Parts of a name that are options of the run, and not arguments of the benchmark.
const OPTIONS: [&str; 4] = ["iterations", "repeats", "min_time", "min_warmup_time"];
#[rustfmt::skip]
const BOOKKEEPING: [&str; 12] = [
    "aggregate_name", "aggregate_unit", "error_message", "error_occurred", "family_index", "iterations", "label",
    "per_family_instance_index", "repetition_index", "repetitions", "run_name", "run_type",
];
/// The first version in which `real_time` is the time of one thread's iteration.
const PER_THREAD_TIME_SINCE: [u32; 3] = [1, 9, 0];
/// The first version in which rates are the total of all threads again.
const TOTAL_RATES_AGAIN_SINCE: [u32; 3] = [1, 9, 5];
/// The maximum number of arguments of a benchmark that become columns.
const MAX_ARGUMENTS: usize = 8;

/// Blanks the description of the machine above a CSV table, so that rows keep their line numbers. Returns `None` for a
/// file without such a description.
pub(in crate::table) fn without_machine_description(file: &SourceFile) -> Option<SourceFile> {
    let (preamble, table) = file.bytes.split_at(memmem::find(&file.bytes, b"\nname,iterations,real_time,")?);
    let describes_machine = memmem::find(preamble, b"Run on (").is_some();
    if !describes_machine {
        return None;
    }
    let bytes = preamble.iter().filter(|byte| **byte == b'\n').chain(table).copied().collect();
    Some(SourceFile { path: file.path.clone(), bytes })
}

/// Keeps the measured runs, makes columns of their arguments, and chooses the measure unless `wanted` names one.
/// Returns `None` for a table that is not from Google Benchmark.
pub(in crate::table) fn results(
    survey: &Survey,
    file: &SourceFile,
    wanted: &mut Columns,
    keeps_failures: bool,
    context: &mut ImportContext,
) -> Option<Survey> {
    if !is_result(survey) {
        return None;
    }
    let name_column = survey.find("name")?;
    let rows = measured_rows(survey, name_column, keeps_failures, context);
    let names: Vec<String> = rows.iter().map(|row| survey.text(*row, name_column)).collect();

    let mut columns = result_columns(survey, &rows, &names, wanted);
    if keeps_failures && let Some(errors) = survey.find(ERROR) {
        let codes = rows.iter().map(|&row| CellValue::Int(is_set(survey, row, errors).into()));
        columns.push((EXIT_CODE.to_owned(), codes.collect()));
    }
    let results = rebuilt(survey, &rows, &columns, wanted)?;
    choose_measure(survey, &results, &names, library_version(file), wanted, context);
    Some(results)
}

pub(in crate::table) fn is_result(survey: &Survey) -> bool {
    survey.find(TIME).is_some() && survey.find("time_unit").is_some()
}

/// Returns true if `x` counts threads, and the version that wrote the file gives the rate `y` for one of them.
pub(in crate::table) fn is_rate_per_thread(file: &SourceFile, x: &str, y: &str) -> bool {
    let versions = PER_THREAD_TIME_SINCE..TOTAL_RATES_AGAIN_SINCE;
    x == THREADS && RATES.contains(&y) && library_version(file).is_some_and(|version| versions.contains(&version))
}

fn is_set(survey: &Survey, row: usize, flag_column: usize) -> bool {
    matches!(survey.text(row, flag_column).as_str(), "true" | "1")
}

/// Fills in the measure and its kind, as far as `wanted` leaves them open. `survey` is the original table, `results`
/// holds its measured runs, and `names` are the names of those runs.
fn choose_measure(
    survey: &Survey,
    results: &Survey,
    names: &[String],
    version: Option<[u32; 3]>,
    wanted: &mut Columns,
    context: &mut ImportContext,
) {
    // An argument may be called threads too. Only JSON has a column that tells the two apart.
    let has_several_values = |column: usize| survey.columns[column].sizes().is_some_and(|count| count > 1);
    let has_real_threads = survey.find(THREADS).is_none_or(has_several_values);
    let size_is_threads = results.find(THREADS).is_some() && wanted.x.as_deref().unwrap_or(THREADS) == THREADS;
    let is_threaded = has_real_threads && size_is_threads;

    // True if `real_time` is the time of one thread's iteration.
    let times_each_thread = if !is_threaded {
        false
    } else if let Some(version) = version {
        version >= PER_THREAD_TIME_SINCE
    } else {
        // Only old versions write JSON without a version number. For CSV, the times themselves must tell.
        let is_json = survey.find(THREADS).is_some();
        !is_json && !is_divided_by_threads(results, names)
    };

    if wanted.y.is_none() && wanted.kind.is_none() {
        let has_total_rates = !times_each_thread || version >= Some(TOTAL_RATES_AGAIN_SINCE);
        let rate = if has_total_rates { elapsed_rate(results, names) } else { None };
        wanted.y = Some(rate.unwrap_or(TIME).to_owned());
    }
    if wanted.y.as_deref() == Some(TIME) && wanted.kind.is_none() && is_threaded {
        wanted.kind = Some(if times_each_thread { MeasurementKind::Response } else { MeasurementKind::Time });
        if times_each_thread {
            context.note(
                "real_time is taken as the time of each thread's own iteration, as Google Benchmark reports it since 1.9; \
                 use --kind time for an older version, or if the threads share one job",
            );
        }
    }
}

/// Returns the measured columns of `rows`, and a column for each argument that varies in the benchmark `names`.
fn result_columns(survey: &Survey, rows: &[usize], names: &[String], wanted: &Columns) -> Vec<TitledCells> {
    let mut columns = kept_columns(survey, rows, wanted, |title| !BOOKKEEPING.contains(&title));
    for (title, cells) in argument_columns(names) {
        // An argument replaces a column of the same name only if that column is constant.
        columns.retain(|(other_title, other_cells)| *other_title != title || varies(other_cells));
        if columns.iter().all(|(other_title, _)| *other_title != title) {
            columns.push((title, cells));
        }
    }
    // A constant number of threads cannot be the team size.
    columns.retain(|(title, cells)| title != THREADS || varies(cells));
    columns
}

/// Returns the rows of single runs, and the means of benchmarks that list no single runs.
fn measured_rows(survey: &Survey, name_column: usize, keeps_failures: bool, context: &mut ImportContext) -> Vec<usize> {
    let run_type = survey.find("run_type");
    let left_out: &[&str] = if keeps_failures { &["skipped"] } else { &[ERROR, "skipped"] };
    let failures: Vec<usize> = left_out.iter().filter_map(|title| survey.find(title)).collect();

    let mut rows = Vec::new();
    // The names of the `_mean` rows of the benchmarks that list single runs.
    let mut superseded_means = BTreeSet::new();
    let mut failed = 0_usize;

    for row in 0..survey.table.rows() {
        let name = survey.text(row, name_column);
        let is_aggregate = match run_type {
            Some(column) => survey.text(row, column) == "aggregate",
            None => AGGREGATES.iter().any(|suffix| name.ends_with(suffix)),
        };
        let has_failed = failures.iter().any(|column| is_set(survey, row, *column));
        if has_failed {
            failed += 1;
        } else if !is_aggregate {
            superseded_means.insert(format!("{name}_mean"));
            rows.push(row);
        } else if name.ends_with("_mean") && !superseded_means.contains(&name) {
            rows.push(row);
        }
    }

    if failed > 0 {
        context.leave_out(format!("left out {} that failed or were skipped", plural(failed, "run")));
    }
    let statistics = survey.table.rows() - rows.len() - failed;
    if statistics > 0 {
        context.note(format!("left out {} of statistics, such as _median and _stddev", plural(statistics, "row")));
    }
    rows
}

fn varies(cells: &[CellValue]) -> bool {
    cells.iter().any(|cell| *cell != cells[0])
}

/// Returns the arguments that vary. `BM_Sort/512/workers:4` has `arg1` and `workers`.
fn argument_columns(names: &[String]) -> Vec<TitledCells> {
    let mut columns: Vec<TitledCells> = Vec::new();
    for (row, name) in names.iter().enumerate() {
        for (place, part) in name.trim_end_matches("_mean").split('/').enumerate().skip(1) {
            let unnamed = format!("arg{place}");
            let (title, value) = part.split_once(':').unwrap_or((&unnamed, part));
            let Ok(value) = value.parse() else { continue };
            let is_new = columns.iter().all(|(known, _)| known != title);
            if is_new && columns.len() < MAX_ARGUMENTS && !OPTIONS.contains(&title) {
                // A benchmark whose name does not mention threads runs on one thread.
                let default = if title == THREADS { CellValue::Int(1) } else { CellValue::Nothing };
                columns.push((title.to_owned(), vec![default; names.len()]));
            }
            if let Some((_, cells)) = columns.iter_mut().find(|(known, _)| known == title) {
                cells[row] = CellValue::Int(value);
            }
        }
    }

    columns.retain(|(_, cells)| varies(cells));
    columns
}

/// Returns the major, minor and patch version of Google Benchmark, if the file states them.
fn library_version(file: &SourceFile) -> Option<[u32; 3]> {
    let start = memmem::find(&file.bytes, b"\"library_version\"")?;
    // Splitting `"library_version": "v1.9.1"` at the quotes puts the version at index 3.
    let value = file.bytes[start..].split(|byte| *byte == b'"').nth(3)?;
    let mut numbers = std::str::from_utf8(value).ok()?.split(['v', '.', '-']).filter_map(|part| part.parse().ok());
    Some([numbers.next()?, numbers.next()?, numbers.next()?])
}

/// Returns true if some threaded run is clearly faster than the first run of its benchmark, or than its CPU time. The
/// time of a single thread's iteration would be neither, so `real_time` must have been divided by the threads.
fn is_divided_by_threads(survey: &Survey, names: &[String]) -> bool {
    const MIN_SPEEDUP: f64 = 1.4;
    let numbers_in = |title| survey.find(title).map(|column| &survey.columns[column].numbers);
    let real_times = numbers_in(TIME);
    let cpu_times = numbers_in("cpu_time");

    let mut first_times = BTreeMap::new();
    for (row, name) in names.iter().enumerate() {
        let Some((benchmark, _)) = name.split_once("/threads:") else { continue };
        let Some(time) = real_times.and_then(|times| times[row]) else { continue };
        let first_time: f64 = *first_times.entry(benchmark).or_insert(time);
        // With `process_time`, the CPU time covers all threads, so it says nothing about one thread.
        let cpu_time = if name.contains("/process_time") { None } else { cpu_times.and_then(|times| times[row]) };
        if MIN_SPEEDUP * time < first_time.max(cpu_time.unwrap_or(0.0)) {
            return true;
        }
    }
    false
}

/// Returns a rate that all rows give per second of elapsed time. By default, rates are per second of CPU time.
fn elapsed_rate(survey: &Survey, names: &[String]) -> Option<&'static str> {
    if !names.iter().all(|name| name.contains("/real_time") || name.contains("/manual_time")) {
        return None;
    }
    RATES
        .into_iter()
        .find(|title| survey.find(title).is_some_and(|column| !survey.columns[column].numbers.contains(&None)))
}
