//! The exports of hyperfine 1 and 2. Only JSON lists single runs and their exit codes.

use serde_json::{Map, Value};

use crate::table::benchmarks::timed_runs::{Benchmark, TimedRuns};
use crate::table::cells::MAX_CELL_TEXT;
use crate::table::json::{as_number, at, list, text, value_of};
use crate::table::source::SourceFile;
use crate::table::survey::Survey;
use crate::table::unit_column;

/// Column of the command lines.
pub(in crate::table) const COMMAND: &str = "command";
/// Columns that identify the CSV of version 1 and of version 2. The first holds the mean times.
const CSV_COLUMNS: [&[&str]; 2] =
    [&["mean", COMMAND, "stddev", "median", "user"], &["time_wall_clock_mean", COMMAND, "time_wall_clock_unit"]];
/// The key `results` must occur within this many bytes from the start of a JSON file. Metadata may precede it.
const HEAD_BYTES: usize = 4096;
/// The maximum number of characters that are kept of a command that is too long.
const MAX_PROGRAM_CHARS: usize = 60;

/// Returns the title of the column of mean times, if the column `names` are those of hyperfine's CSV.
pub(in crate::table) fn mean_column(names: &[String]) -> Option<&'static str> {
    let version =
        CSV_COLUMNS.iter().find(|columns| columns.iter().all(|column| names.iter().any(|name| name == column)))?;
    Some(version[0])
}

/// Returns true for a page that starts with the table of `--export-markdown`, perhaps below a heading.
pub(in crate::table) fn is_markdown(file: &SourceFile) -> bool {
    let head = String::from_utf8_lossy(&file.bytes[..file.bytes.len().min(HEAD_BYTES)]);
    let mut lines = head.trim_start_matches('\u{feff}').lines().map(str::trim);
    let header = lines.find(|line| !line.is_empty() && !line.starts_with('#'));
    header.is_some_and(|line| line.replace(' ', "").starts_with("|Command|Mean"))
}

/// Returns the only parameter in hyperfine's CSV that takes several whole numbers.
pub(in crate::table) fn only_parameter(survey: &Survey) -> Option<String> {
    let mut varied = survey.columns.iter().filter(|column| {
        let has_several_sizes = || column.sizes().is_some_and(|count| count > 1);
        column.title.starts_with("parameter") && !column.is_label() && has_several_sizes()
    });
    let first = varied.next()?;
    varied.next().is_none().then(|| first.title.clone())
}

/// Returns the runs in hyperfine's JSON, or `None` for other files.
pub(in crate::table) fn runs(file: &SourceFile) -> Option<TimedRuns> {
    if !starts_like_results(&file.bytes) {
        return None;
    }

    let document = value_of(&file.bytes).ok()?;
    let benchmarks: Vec<Benchmark> = list(&document, "results").iter().map(benchmark).collect::<Option<_>>()?;
    (!benchmarks.is_empty()).then_some(TimedRuns { label_title: COMMAND, benchmarks, has_bare_labels: false })
}

fn benchmark(result: &Value) -> Option<Benchmark> {
    let runs = runs_of_version_1(result).or_else(|| runs_of_version_2(result))?;
    let finished = runs.iter().filter(|run| run.exit_code.is_none_or(|code| as_number(code) == Some(0.0)));
    let times: Vec<Value> = finished.map(|run| run.seconds.clone()).collect();

    // Version 1 writes a command's name in place of the command.
    let command = result.get(COMMAND)?.as_str().unwrap_or_default();
    let parameters = parameters_of(result);
    let label = shortened(text(result, "name").unwrap_or(command), &parameters);
    Some(Benchmark { label, parameters, failed_runs: runs.len() - times.len(), times })
}

struct Run<'a> {
    seconds: Value,
    /// It is `null` if a signal has ended the run.
    exit_code: Option<&'a Value>,
}

/// In either version, a result that lists no single runs counts as one run with the mean time.
fn runs_of_version_1(result: &Value) -> Option<Vec<Run<'_>>> {
    let mean = result.get("mean")?;
    let exit_codes = list(result, "exit_codes");
    let times = match list(result, "times") {
        [] => std::slice::from_ref(mean),
        times => times,
    };
    Some(
        times
            .iter()
            .enumerate()
            .map(|(index, time)| Run { seconds: time.clone(), exit_code: exit_codes.get(index) })
            .collect(),
    )
}

fn runs_of_version_2(result: &Value) -> Option<Vec<Run<'_>>> {
    let mut runs = Vec::new();
    for run in list(result, "measurements") {
        runs.push(Run { seconds: wall_seconds(run, "value")?, exit_code: run.get("exit_code") });
    }
    if runs.is_empty() {
        runs.push(Run { seconds: wall_seconds(result.get("summary")?, "mean")?, exit_code: None });
    }
    Some(runs)
}

/// Returns one `figure` of the wall-clock time among the metrics of a run or of a summary.
fn wall_seconds(metrics: &Value, figure: &str) -> Option<Value> {
    let time = metrics.get("time_wall_clock")?;
    let unit = text(time, "unit").map_or(Some(1.0), unit_column::seconds)?;
    Some(as_number(time.get(figure)?).map(|number| number * unit).into())
}

/// Returns true for a JSON object with the key `results` near its start. This saves parsing other files.
fn starts_like_results(bytes: &[u8]) -> bool {
    let start = bytes.trim_ascii_start();
    let head = &start[..start.len().min(HEAD_BYTES)];
    head.starts_with(b"{") && memchr::memmem::find(head, b"\"results\"").is_some()
}

fn parameters_of(result: &Value) -> Map<String, Value> {
    let parameters = at(result, "parameters").and_then(Value::as_object).into_iter().flatten();
    // Version 2 wraps each value in an object.
    parameters.map(|(name, value)| (name.clone(), value.get("value").unwrap_or(value).clone())).collect()
}

/// Shortens a command that is too long for a cell to its program and a digest. The digest leaves out the values of the
/// parameters, so commands that differ only in those values get the same text.
fn shortened(command: &str, parameters: &Map<String, Value>) -> String {
    if command.len() <= MAX_CELL_TEXT {
        return command.to_owned();
    }

    let words = command.split(|c: char| !c.is_alphanumeric());
    let words: String = words.filter(|word| !parameters.values().any(|value| value.as_str() == Some(word))).collect();
    let program: String = command.chars().take_while(|c| *c != ' ').take(MAX_PROGRAM_CHARS).collect();
    format!("{program} .. {:x}", crate::engine::key_of(&words))
}
