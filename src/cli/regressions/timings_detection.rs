//! Tells a table of measured timings from the other inputs of `baseline record` and `check`, and advises on inputs that
//! may be meant as one.

use std::path::Path;

use crate::cli::input::{InputKind, RecordingFlags, table_file};
use crate::cli::regressions::baseline::files::list_folder;
use crate::cli::regressions::timings_input::{DECIMAL, columns_of};
use crate::cli::terminal::console::{Failure, shell_word};
use crate::commands::timings_table::{has_timings, is_markdown};
use crate::plan::has_no_plan_format;
use crate::problem::{Note, Problem, Problems};
use crate::table::load_test::is_load_test;
use crate::table::measurements::runs::{has_columns_of_calls, is_benchmark_export};
use crate::table::measurements::{Columns, MeasuredTable, has_sizes_and_numbers, has_team_sizes};
use crate::table::{SourceFile, inner_extension};

/// The number of entries of a folder that are searched for results.
const MAX_SEARCHED: usize = 10;
/// The number of levels of subfolders that are searched for results.
const MAX_DEPTH: usize = 2;

/// Returns the name of a table's baseline: `timings` for `bench/timings.csv.gz`.
pub(super) fn name_of(path: &str) -> String {
    let unpacked = [".gz", ".zst"].iter().find_map(|ending| path.strip_suffix(ending)).unwrap_or(path);
    Path::new(unpacked).file_stem().unwrap_or_default().to_string_lossy().into_owned()
}

/// Returns true for a file that is not a scenario or a plan by its name. Markdown can hold a plan or a table.
pub(super) fn may_be_table(path: &str) -> bool {
    Path::new(path).is_file()
        && (is_markdown(path) || !matches!(InputKind::of(path), InputKind::Scenario | InputKind::Plan))
}

/// Returns true for a table of timings that could pass for a plan, unless the options declare it a recording.
pub(super) fn is_timings(path: &str, flags: &RecordingFlags) -> bool {
    flags.to_stored().keys().all(|option| option == DECIMAL) && InputKind::of(path) == InputKind::Timings
}

/// Returns true for Markdown without anything but tables and headings.
fn has_only_tables(markdown: &str) -> bool {
    markdown.lines().map(str::trim).all(|line| line.is_empty() || line.starts_with(['|', '#']))
}

/// Returns true if an input that is not valid as a scenario, a plan or a recording is probably meant as a table of
/// timings. The table may still have problems.
pub(super) fn is_table(path: &str, flags: &RecordingFlags) -> bool {
    let Some(file) = read_possible_table(path, flags) else { return false };
    if has_team_sizes(&file) || is_benchmark_export(&file) {
        return true;
    }
    if InputKind::of(path) == InputKind::Recording {
        return false;
    }
    match MeasuredTable::read(&file, &columns_of(&flags.to_stored())) {
        Ok(table) => table.amounts.is_empty(),
        Err(_) => false,
    }
}

/// Returns true for a table of numbers that has no other reading, given its `failure` as a scenario, a plan or a
/// recording. The reader of timings can then say best what it lacks, such as the name of its column of sizes.
pub(super) fn is_table_of_numbers(path: &str, flags: &RecordingFlags, failure: &Failure) -> bool {
    read_possible_table(path, flags).is_some_and(|file| {
        has_no_other_format(&file, failure) && !has_columns_of_calls(&file) && has_sizes_and_numbers(&file)
    })
}

/// Reads a file, unless its name or the options of a recording rule out a table.
fn read_possible_table(path: &str, flags: &RecordingFlags) -> Option<SourceFile> {
    if !may_be_table(path) || flags.to_stored().keys().any(|option| option != DECIMAL) {
        return None;
    }
    table_file::read(Path::new(path)).ok()
}

/// Returns true if a file has failed because its format is unknown, and not because it is a faulty plan or scenario.
fn has_no_other_format(file: &SourceFile, failure: &Failure) -> bool {
    let Failure::Problems(problems) = failure else { return false };
    if is_markdown(&file.path) {
        // A plan says what to do, so it has more than tables and headings.
        return has_only_tables(&String::from_utf8_lossy(&file.bytes));
    }
    has_no_plan_format(problems) || is_free_text(&file.path, problems)
}

/// Returns true for a file of rows and columns, which is cheap to read a second time.
fn is_delimited(path: &str) -> bool {
    matches!(inner_extension(path).as_str(), "csv" | "tsv") && may_be_table(path)
}

/// Returns true for a table of timings that passes for a log of calls only because its runs have time stamps.
pub(super) fn is_stamped_table(path: &str, flags: &RecordingFlags) -> bool {
    if !is_delimited(path) || !flags.to_stored().is_empty() {
        return false;
    }
    table_file::read(Path::new(path)).is_ok_and(|file| {
        !has_columns_of_calls(&file) && has_team_sizes(&file) && MeasuredTable::read(&file, &Columns::default()).is_ok()
    })
}

/// Returns a note if a file that was read as a plan or a recording would also make a table of timings.
pub(super) fn note_on_other_reading(path: &str, flags: &RecordingFlags) -> Option<Note> {
    if !(is_delimited(path) || is_markdown(path)) || !flags.to_stored().is_empty() {
        return None;
    }
    let file = table_file::read(Path::new(path)).ok().filter(has_timings)?;
    let x = MeasuredTable::read(&file, &Columns::default()).ok()?.measurements.x;
    let text = format!(
        "{path} is not read as a table of timings; if each row is a timed run, record it again with --x {}",
        shell_word(&x)
    );
    Some(Note::warning("timings", text).with_key("--x"))
}

/// Like [`with_advice_on_table`], and says how to name the columns of a table whose titles are unknown.
pub(super) fn with_hint_on_columns(path: &str, failure: Failure) -> Failure {
    match failure {
        Failure::Problems(problems) if has_no_plan_format(&problems) && is_delimited(path) => {
            let hint = "if each row is a timed run, name its columns: --x COLUMN --y COLUMN --kind time";
            let details = format!("{hint}\n{}", problems.details());
            problems.with_details(details.trim_end().to_owned()).into()
        }
        other => with_advice_on_table(path, other),
    }
}

fn free_text_error(path: &str) -> Failure {
    let message = "this is not a table, a scenario, a plan or a recording";
    let expected = "the results of a benchmark as a CSV file with the two columns agents,seconds and a row for each run, \
                    or a file of brooks record";
    Problems::one(Problem::new("table", path, 0, "", message, expected)).into()
}

/// Replaces the error for results of a benchmark that are not in one table.
pub(super) fn with_advice_on_table(path: &str, failure: Failure) -> Failure {
    match failure {
        Failure::Problems(problems) if is_free_text(path, &problems) => free_text_error(path),
        // Such a file was tried as the log of a program, but is more likely the output of a benchmark here.
        Failure::Refused(_) if matches!(inner_extension(path).as_str(), "txt" | "out") => free_text_error(path),
        Failure::Problems(_) | Failure::Refused(_) | Failure::Usage(_) if has_results(Path::new(path), MAX_DEPTH) => {
            folder_error(path)
        }
        Failure::Problems(problems) if has_no_plan_format(&problems) && Path::new(path).is_dir() => problems
            .with_details("if it holds the results of a benchmark, pass one file with all sizes".to_owned())
            .into(),
        other => other,
    }
}

/// Returns true for text that was parsed as a scenario only because it has no other format.
fn is_free_text(path: &str, problems: &Problems) -> bool {
    let is_yaml_error = problems
        .list()
        .iter()
        .any(|problem| matches!(problem.code, "syntax" | "wrong-type" | "unknown-key" | "duplicate-key"));
    let has_format = matches!(inner_extension(path).as_str(), "yaml" | "yml" | "json" | "jsonl" | "md");
    if !is_yaml_error || has_format || !may_be_table(path) {
        return false;
    }
    let Ok(file) = table_file::read(Path::new(path)) else { return false };
    let text = String::from_utf8_lossy(&file.bytes);
    !text.lines().filter_map(|line| line.split_once(':')).any(|(key, _)| matches!(key, "name" | "workload" | "team"))
}

/// Returns true for a folder with results of load tests or other benchmarks, down to `depth` levels of subfolders.
fn has_results(folder: &Path, depth: usize) -> bool {
    list_folder(folder, "").unwrap_or_default().iter().take(MAX_SEARCHED).any(|path| {
        if path.is_dir() {
            return depth > 0 && has_results(path, depth - 1);
        }
        let is_data = matches!(inner_extension(&path.to_string_lossy()).as_str(), "json" | "jsonl" | "csv" | "tsv");
        is_data
            && path.is_file()
            && table_file::read(path)
                .is_ok_and(|file| is_load_test(&file) || is_benchmark_export(&file) || has_team_sizes(&file))
    })
}

/// Returns the error for a folder that was given in place of a table.
pub(super) fn folder_error(path: &str) -> Failure {
    let message = "a check reads the results of a benchmark from one file, not from a folder";
    let folder = shell_word(path.trim_end_matches('/'));
    let expected = format!("one file with all sizes. To join results in JSON: jq -c . {folder}/*.json > timings.jsonl");
    Problems::one(Problem::new("table", path, 0, "", message, &expected)).into()
}
