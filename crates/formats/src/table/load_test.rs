//! Saved results of `vllm bench serve` and of `sglang.bench_serving`.

use std::collections::{BTreeMap, BTreeSet};

use memchr::memmem;
use serde_json::Value;

use crate::table::column_name::ColumnName;
use crate::table::curve_columns::{self, Condition};
use crate::table::json;
use crate::table::source::{ImportContext, SourceFile};
use crate::table::survey::Classes;

/// A concurrency limit counts as reached if it is filled to this share on average. At least this share of the requests
/// must also complete.
const FILLED: f64 = 0.9;
/// The fields that set the load of a run.
const LOAD: [&str; 2] = ["max_concurrency", "request_rate"];
/// A setup needs runs under at least this many different loads.
const MIN_LOADS: usize = 2;
/// A word with at least this many digits is a date or a time.
const DATE_DIGITS: usize = 6;
/// The range of numbers that a result can plausibly hold.
const PLAUSIBLE: std::ops::Range<f64> = 1e-9..1e15;

/// One run of a load test.
#[derive(Clone, Debug, PartialEq)]
pub struct LoadTestRun {
    pub model: Option<String>,
    /// Mean input and output tokens of a request.
    pub tokens: [f64; 2],
    /// The number of requests in flight during a request, including that request.
    pub concurrency: f64,
    /// The mean time of a request, divided by its output tokens.
    pub seconds_per_token: f64,
    /// The plain fields of the result, some of which describe the server.
    fields: BTreeMap<String, String>,
    /// The folder of its file, without parts that number repetitions, such as `run2`.
    folder: String,
    /// The words in the path of its file that may name a setup.
    words: Vec<String>,
    /// The fields that distinguish its server from the others, once [`name_setups`] has found them.
    pub setup: String,
}

/// Returns true if a file looks like the result of a load test.
pub fn is_load_test(file: &SourceFile) -> bool {
    let keys = ["\"output_throughput\"", "\"total_output_tokens\"", "\"completed\""];
    matches!(file.bytes.trim_ascii_start(), [b'{' | b'[', ..])
        && keys.iter().all(|key| memmem::find(&file.bytes, key.as_bytes()).is_some())
        && has_result_at_top(file)
}

/// Returns false for a table that quotes results under a key of its rows.
fn has_result_at_top(file: &SourceFile) -> bool {
    let mut is_found = false;
    let mut context = ImportContext::default();
    json::documents(file, &mut context, |_, document, _| {
        is_found |= results_in(&document).iter().any(|result| result.get("output_throughput").is_some());
    });
    is_found || !context.problems.is_empty()
}

/// Returns the items of a list, or else the document itself.
fn results_in(document: &Value) -> &[Value] {
    document.as_array().map_or(std::slice::from_ref(document), Vec::as_slice)
}

/// Names the server of each run by the fields, and then the folders and file names, that separate runs under the same
/// load.
pub fn name_setups(runs: &mut [LoadTestRun]) {
    let keys: BTreeSet<String> = runs.iter().flat_map(|run| run.fields.keys().cloned()).collect();
    let keys: Vec<String> = keys.into_iter().filter(|key| !LOAD.contains(&key.as_str())).collect();
    let loads = Classes::new(runs.iter().map(|run| LOAD.map(|key| run.fields.get(key))));

    let models = Classes::new(runs.iter().map(|run| &run.model));
    let fields: Vec<Condition> =
        keys.iter().enumerate().filter_map(|(index, key)| field_condition(runs, index, key)).collect();
    let by_field = curve_columns::group(&loads, models, &fields, MIN_LOADS);

    let folders = Condition::new(0, &ColumnName::new("folder"), true, Classes::new(runs.iter().map(|run| &run.folder)));
    let by_folder = curve_columns::group(&loads, by_field.curves, folders.as_slice(), MIN_LOADS);

    let most_words = runs.iter().map(|run| run.words.len()).max().unwrap_or(0);
    let words: Vec<Condition> = (0..most_words).filter_map(|index| word_condition(runs, index)).collect();
    let by_word = curve_columns::group(&loads, by_folder.curves, &words, MIN_LOADS);

    for run in runs {
        let fields = by_field
            .by
            .iter()
            .map(|&index| &keys[index])
            .filter_map(|key| Some(format!("{key} {}", run.fields.get(key)?)));
        let folder = (!by_folder.by.is_empty()).then(|| format!("folder {}", run.folder));
        let words = by_word.by.iter().filter_map(|&index| run.words.get(index).cloned());
        run.setup = fields.chain(folder).chain(words).collect::<Vec<_>>().join(", ");
    }
}

/// Returns the field `key` as a condition, unless it describes the load or the result instead of the server.
fn field_condition(runs: &[LoadTestRun], index: usize, key: &str) -> Option<Condition> {
    let name = ColumnName::new(key);
    if name.has("total completed concurrent concurrency prompt port") {
        return None;
    }

    let values = runs.iter().map(|run| run.fields.get(key));
    let is_label = values.clone().flatten().any(|value| value.parse::<f64>().is_err());
    Condition::new(index, &name, is_label, Classes::new(values))
}

/// Returns the word at `index` in the paths of the runs as a condition.
fn word_condition(runs: &[LoadTestRun], index: usize) -> Option<Condition> {
    Condition::new(index, &ColumnName::new("path"), true, Classes::new(runs.iter().map(|run| run.words.get(index))))
}

/// Splits a path into words, without dates and run numbers: `tp-2/c8_run1-20250101.json` has `tp2`, `c8` and `json`.
fn setup_words(path: &str) -> Vec<String> {
    let mut words: Vec<String> = Vec::new();
    for word in
        path.split(|c: char| !c.is_alphanumeric()).filter(|word| word.matches(char::is_numeric).count() < DATE_DIGITS)
    {
        match words.last_mut() {
            _ if word.contains(char::is_alphabetic) => words.push(word.to_owned()),
            Some(last) if last.ends_with(char::is_alphabetic) => last.push_str(word),
            _ => {}
        }
    }

    words.retain(|word| {
        let word = word.trim_end_matches(char::is_numeric);
        word != "r" && !ColumnName::new(word).is_repetition()
    });
    words
}

/// Returns the runs of a file: one result, a list of them, or one after another.
pub fn runs(file: &SourceFile, context: &mut ImportContext) -> Vec<LoadTestRun> {
    let folder = file.path.rsplit_once(['/', '\\']).map_or("", |(folder, _)| folder);
    let folder = folder.split(['/', '\\']).filter(|part| !numbers_repetition(part)).collect::<Vec<_>>().join("/");

    let mut runs = Vec::new();
    json::documents(file, context, |line, document, context| {
        let place = if line == 0 { file.path.clone() } else { format!("{}:{line}", file.path) };
        for result in results_in(&document) {
            match run(result) {
                Ok(run) => runs.push(LoadTestRun { folder: folder.clone(), words: setup_words(&file.path), ..run }),
                Err(why) => context.note(format!("{place}: left out a result, because {why}")),
            }
        }
    });
    runs
}

/// Returns true for a folder name such as `run2`.
fn numbers_repetition(name: &str) -> bool {
    ColumnName::new(&name.replace(|c: char| c.is_ascii_digit(), " ")).is_repetition()
}

/// Returns a positive number of a result. Metadata from the command line is saved as text, so text is parsed too.
fn number(result: &Value, key: &str) -> Option<f64> {
    let value = result.get(key)?;
    value.as_f64().or_else(|| value.as_str()?.parse().ok()).filter(|number| PLAUSIBLE.contains(number))
}

fn required(result: &Value, key: &str) -> Result<f64, String> {
    number(result, key).ok_or_else(|| format!("it has no {key} above 0"))
}

/// Returns the mean time of a request with `output` tokens. Without a recorded mean, it follows from the token times.
fn mean_milliseconds(result: &Value, output: f64) -> Option<f64> {
    let recorded = number(result, "mean_e2el_ms").or_else(|| number(result, "mean_e2e_latency_ms"));
    recorded
        .or_else(|| Some(number(result, "mean_ttft_ms")? + number(result, "mean_tpot_ms")? * (output - 1.0).max(0.0)))
}

/// Returns the scalar fields of a result and of its `server_info`, as text.
fn plain_fields(result: &Value) -> BTreeMap<String, String> {
    let objects = [Some(result), result.get("server_info")].into_iter().flatten().filter_map(Value::as_object);
    let plain = objects.flatten().filter(|(_, value)| !value.is_array() && !value.is_object());
    plain
        .map(|(key, value)| (key.clone(), value.as_str().map_or_else(|| value.to_string(), ToOwned::to_owned)))
        .collect()
}

/// Reads one result. The error is the reason to leave it out.
fn run(result: &Value) -> Result<LoadTestRun, String> {
    let completed = required(result, "completed")?;
    let throughput = required(result, "output_throughput")?;
    let output = required(result, "total_output_tokens")? / completed;
    let sent = number(result, "num_prompts").unwrap_or(0.0).max(completed + number(result, "failed").unwrap_or(0.0));
    if completed < FILLED * sent {
        return Err(format!("only {completed} of its {sent} requests completed"));
    }

    let limit = number(result, "max_concurrency").map(|limit| limit.min(completed));
    let milliseconds = mean_milliseconds(result, output);
    let is_paced =
        number(result, "request_rate").is_some() || result.get("request_rate").is_some_and(|rate| rate == "trace");
    let seconds_per_token = match (milliseconds, limit) {
        (Some(milliseconds), _) => milliseconds / 1e3 / output,
        (None, Some(limit)) if !is_paced => limit / throughput,
        _ => return Err("it has no mean latency".to_owned()),
    };

    // Little's law gives the mean number of requests in flight. A request that arrives at a random time finds that many
    // others, so a paced test adds one.
    let mean = seconds_per_token * throughput;
    let concurrency = match limit {
        Some(limit) if mean >= FILLED * limit => limit,
        _ => (mean + f64::from(is_paced)).min(limit.unwrap_or(completed)),
    };

    let names = ["/model_id", "/server_info/served_model_name", "/server_info/model_path"];
    Ok(LoadTestRun {
        fields: plain_fields(result),
        folder: String::new(),
        words: Vec::new(),
        setup: String::new(),
        model: names.iter().find_map(|name| result.pointer(name)?.as_str()).map(ToOwned::to_owned),
        tokens: [number(result, "total_input_tokens").unwrap_or(0.0) / completed, output],
        concurrency: concurrency.max(1.0),
        seconds_per_token,
    })
}
