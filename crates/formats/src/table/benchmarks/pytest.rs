//! Results of pytest-benchmark, written with `--benchmark-json` or `--benchmark-save`.

use memchr::memmem;
use serde_json::Value;

use crate::scaling::stats::mean;
use crate::table::benchmarks::timed_runs::{Benchmark, TimedRuns};
use crate::table::json::{as_number, at, list, text, value_of};
use crate::table::source::SourceFile;

/// The column of the names of the tests.
pub(in crate::table) const TEST: &str = "test";
/// A fast test has many thousands of rounds. They are averaged in at most this many batches, to keep baselines small.
const MAX_RUNS: usize = 50;

/// Returns the rounds of each test, or `None` for other files.
pub(in crate::table) fn runs(file: &SourceFile) -> Option<TimedRuns> {
    let has_keys =
        ["\"benchmarks\"", "\"stats\""].iter().all(|key| memmem::find(&file.bytes, key.as_bytes()).is_some());
    if !has_keys {
        return None;
    }

    let document = value_of(&file.bytes).ok()?;
    let benchmarks: Vec<Benchmark> = list(&document, "benchmarks").iter().map(benchmark).collect::<Option<_>>()?;
    (!benchmarks.is_empty()).then_some(TimedRuns { label_title: TEST, benchmarks, has_bare_labels: true })
}

fn benchmark(test: &Value) -> Option<Benchmark> {
    let name = text(test, "fullname")?;
    let mut parameters = at(test, "params").and_then(Value::as_object).cloned().unwrap_or_default();

    // The id in `test_sort[8-fast]` only repeats numbers and words. An object, however, is written with its address,
    // which differs from run to run, so the id has to stand for it.
    let parameter_count = parameters.len();
    parameters.retain(|_, value| is_plain(value));
    let is_id_redundant =
        parameters.len() == parameter_count && parameters.values().any(|value| as_number(value).is_some());
    let label = match name.split_once('[') {
        Some((function, _)) if is_id_redundant => function,
        _ => name,
    };

    let rounds = list(test, "stats.data");
    let times = if rounds.is_empty() {
        vec![at(test, "stats.mean")?.clone()]
    } else {
        let batches = rounds.chunks(rounds.len().div_ceil(MAX_RUNS));
        batches.map(|batch| mean(batch.iter().filter_map(as_number)).into()).collect()
    };
    Some(Benchmark { label: label.to_owned(), parameters, times, failed_runs: 0 })
}

fn is_plain(value: &Value) -> bool {
    match value {
        Value::String(text) => !text.starts_with("UNSERIALIZABLE["),
        Value::Array(_) | Value::Object(_) => false,
        _ => true,
    }
}
