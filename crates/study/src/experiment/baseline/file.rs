//! Reads and writes the file of a baseline.
//!
//! The file is JSON with one line per point, and ends with a checksum of everything above it. The order of its contents
//! does not depend on the layout of the scenario file. A file that a formatter has laid out in another way is still
//! read, but any other edit is rejected.

use serde::Deserialize as _;
use serde_json::{Map, Value, json};

use crate::engine::Digest;
use crate::experiment::baseline::details::InputDetails;
use crate::experiment::baseline::identity::Identity;
use crate::experiment::baseline::outcome::Held;
use crate::experiment::baseline::recorded::{
    CurveParameter, MODEL, RecordedBaseline, RecordedCurve, RecordedPoint, SCHEMA, ScenarioSource,
};
use crate::experiment::baseline::run::{Queueing, RunRecord, SeriesRecord, SizeRecord};
use crate::experiment::baseline::timings::TimingTable;
use crate::experiment::baseline::values::MetricValues;
use crate::problem::{Problem, Problems, one_line};
use crate::record::MAKESPAN_KEY;
use crate::scenario::is_same_json;

/// Size limit of a file, bytes.
pub const MAX_BYTES: usize = 256 << 20;
/// Greatest number of replications of a baseline.
pub const MAX_REPLICATIONS: u64 = 1_000_000;

/// A digest is written as this many hexadecimal digits.
const DIGEST_DIGITS: usize = 16;
/// The parameters of a curve, in the order in which they are written.
const PARAMETERS: [&str; 4] = ["sigma", "kappa", "s", "peak_agents"];

/// Writes a baseline as text. The layout of the file is the same for all models, so writing an older baseline reproduces
/// its text.
pub fn write(recorded: &RecordedBaseline) -> String {
    let RecordedBaseline {
        scenario,
        source,
        brooks,
        model,
        identity,
        seed,
        replications,
        axes,
        points,
        curves,
        details,
    } = recorded;
    let mut lines = vec![
        format!("\"schema_version\": {SCHEMA}, \"model_version\": {model}, \"brooks\": {}", text(brooks)),
        format!("\"scenario\": {}, \"source\": {}", text(scenario), source_json(source)),
        format!("\"hash\": {}", identity_json(identity)),
        format!("\"seed\": {seed}, \"replications\": {replications}, \"axes\": {}", Value::from(axes.clone())),
    ];
    lines.push(list_field("points", points.iter().map(point_json)));
    lines.push(list_field("curves", curves.iter().map(curve_json)));

    lines.extend(detail_fields(details));

    let body = format!("{{\n{},\n", lines.join(",\n"));
    format!("{body}\"checksum\": \"{}\"\n}}\n", checksum(&body))
}

/// Formats a JSON field for each of the details that is present.
fn detail_fields(details: &InputDetails) -> Vec<String> {
    let mut fields = Vec::new();
    if !details.tasks.is_empty() {
        fields.push(format!("\"tasks\": {}", json!(details.tasks)));
    }
    let texts =
        [("prices", &details.prices), ("checked", &details.checked), ("recording_hash", &details.recording_hash)];
    for (key, value) in texts {
        if let Some(value) = value {
            fields.push(format!("\"{key}\": {}", text(value)));
        }
    }
    if !details.chosen.is_empty() {
        fields.push(format!("\"chosen\": {}", json!(details.chosen)));
    }
    if !details.import.is_empty() {
        fields.push(format!("\"import\": {}", json!(details.import)));
    }
    if !details.values.is_empty() {
        let values: Vec<String> =
            details.values.iter().map(|(path, value)| format!("{}:{}", text(path), text(value))).collect();
        fields.push(format!("\"values\": {{\n{}\n}}", values.join(",\n")));
    }
    if let Some(terms) = &details.contract {
        fields.push(format!("\"contract\": {}", json!(terms)));
    }
    if !details.built_in.is_empty() {
        fields.push(format!("\"built_in\": {}", json!(details.built_in)));
    }
    if let Some(workflow) = &details.workflow {
        fields.push(format!("\"workflow\": {}", text(workflow)));
    }
    if let Some(seconds) = details.recorded_s {
        fields.push(format!("\"recorded_s\": {}", json!(seconds)));
    }
    if let Some(runs) = details.several_runs {
        fields.push(format!("\"several_runs\": {}", json!(runs)));
    }
    if !details.requests.is_empty() || details.run.is_some() {
        fields.push(format!("\"settings\": {}", text(&details.settings)));
    }
    if let Some(run) = &details.run {
        fields.push(format!("\"run\": {}", run_object(run)));
    }
    if !details.requests.is_empty() {
        fields.push(list_field("requests", details.requests.iter().map(|request| json!(request))));
    }
    if let Some(TimingTable { columns, failed_runs, curves }) = &details.timings {
        let columns = json!(columns);
        let curves = list_field("curves", curves.iter().map(|curve| json!(curve)));
        fields.push(format!("\"timings\": {{\"columns\": {columns}, \"failed_runs\": {failed_runs}, {curves}}}"));
    }
    fields.extend(details.series.as_ref().map(series_field));
    fields
}

fn series_field(series: &SeriesRecord) -> String {
    let mut sizes = Vec::new();
    for size in &series.sizes {
        let SizeRecord { size, axes, borrowed, is_exact, queued, runs } = size;
        let exact = if *is_exact { " \"exact\": true," } else { "" };
        let queued =
            if *queued == Queueing::default() { String::new() } else { format!(" \"queued\": {},", json!(queued)) };
        let axes = if axes.is_empty() { String::new() } else { format!(" \"axes\": {},", json!(axes)) };
        let runs: Vec<String> = runs.iter().map(run_object).collect();
        sizes.push(format!(
            "{{\"size\": {size},{axes} \"borrowed\": {borrowed},{exact}{queued} \"runs\": [{}]}}",
            runs.join(",\n")
        ));
    }
    format!("\"series\": {{\"rehearsed\": {}, \"sizes\": [\n{}\n]}}", series.rehearsed, sizes.join(",\n"))
}

/// Formats a run as an object, with one task per line.
fn run_object(run: &RunRecord) -> String {
    let RunRecord {
        workers,
        reading,
        numbered,
        priced,
        unpriced_tokens,
        uncounted_calls,
        models,
        refusals,
        ending,
        outside_us,
        cpu_us,
        quoted_tokens,
        steps,
        tasks,
        runs: _,
    } = run;
    let mut fields = vec![format!("\"workers\": {}", json!(workers)), format!("\"reading\": {}", json!(reading))];
    if *numbered {
        fields.push("\"numbered\": true".to_owned());
    }
    fields.push(format!("\"priced\": {priced}"));
    if *unpriced_tokens > 0 {
        fields.push(format!("\"unpriced_tokens\": {unpriced_tokens}"));
    }
    if let Some(calls) = uncounted_calls {
        fields.push(format!("\"uncounted_calls\": {calls}"));
    }
    if !models.is_empty() {
        fields.push(format!("\"models\": {}", json!(models)));
    }
    fields.push(format!("\"refusals\": {refusals}"));
    fields.extend(ending.map(|ending| format!("\"ending\": {}", json!(ending))));
    fields.extend(outside_us.map(|time| format!("\"outside_us\": {time}")));
    fields.extend(cpu_us.map(|time| format!("\"cpu_us\": {time}")));
    fields.extend(quoted_tokens.map(|tokens| format!("\"quoted_tokens\": {tokens}")));
    if !steps.0.is_empty() {
        fields.push(list_field("steps", steps.0.iter().map(|step| json!(step))));
    }
    fields.push(list_field("tasks", tasks.iter().map(|task| json!(task))));
    format!("{{{}}}", fields.join(", "))
}

/// Formats a field whose value is an array, with one entry per line.
fn list_field(name: &str, entries: impl Iterator<Item = Value>) -> String {
    let entries: Vec<String> = entries.map(|entry| entry.to_string()).collect();
    format!("\"{name}\": [\n{}\n]", entries.join(",\n"))
}

fn checksum(body: &str) -> Digest {
    let mut digest = Digest::default();
    digest.add_text(body);
    digest
}

/// Converts text to a JSON string, which is displayed with quotes and escapes.
fn text(text: &str) -> Value {
    Value::from(text)
}

fn source_json(source: &ScenarioSource) -> Value {
    let ScenarioSource { scenario, agents, architecture, set } = source;
    let mut map = Map::new();
    map.insert("scenario".to_owned(), text(scenario));
    for (name, given) in [("agents", agents), ("architecture", architecture)] {
        if let Some(given) = given {
            map.insert(name.to_owned(), text(given));
        }
    }
    if !set.is_empty() {
        map.insert("set".to_owned(), set.clone().into());
    }
    map.into()
}

fn identity_json(identity: &Identity) -> Value {
    let Identity { work, team, rules } = identity;
    let whole = identity.whole().to_string();
    json!({ "scenario": whole, "work": work.to_string(), "team": team.to_string(), "rules": rules.to_string() })
}

fn point_json(point: &RecordedPoint) -> Value {
    let mut map = Map::new();
    map.insert("agents".to_owned(), point.agents.into());
    map.insert("architecture".to_owned(), text(&point.architecture));
    map.insert("axes".to_owned(), point.axes.clone().into());
    map.insert("hash".to_owned(), text(&point.identity.to_string()));
    map.insert("digest".to_owned(), text(&point.digest.to_string()));
    map.insert("incomplete".to_owned(), point.incomplete.clone().into());

    // The makespan is stored in the point itself, and all other figures under `more`.
    let mut columns = point.columns.iter();
    if let Some(makespan) = columns.next() {
        map.extend(column_json(makespan));
    }
    let more: Map<String, Value> = columns.map(|column| (column.metric.clone(), column_json(column).into())).collect();
    map.insert("more".to_owned(), more.into());
    map.into()
}

fn column_json(column: &MetricValues) -> Map<String, Value> {
    let mut map = Map::new();
    map.insert("mean".to_owned(), column.mean.into());
    map.insert("sd".to_owned(), column.sd.into());
    map.insert("n".to_owned(), column.n.into());
    let (low, high) = column.range;
    map.insert("range".to_owned(), json!([low, high]));
    if !column.packed.is_empty() {
        map.insert("runs".to_owned(), text(&column.packed));
    }
    map
}

fn curve_json(curve: &RecordedCurve) -> Value {
    let mut map = Map::new();
    map.insert("curve".to_owned(), text(&curve.curve));
    map.insert("law".to_owned(), curve.law.as_deref().into());
    for parameter in &curve.parameters {
        // Infinite ends are null.
        let value = json!([parameter.estimate, parameter.low, parameter.high]);
        map.insert(parameter.name.clone(), value);
    }
    map.into()
}

/// Reads a baseline. `file` is its name in messages, `command` the command that records it.
///
/// # Errors
///
/// Reports damage, and a format or model that this version does not know.
pub fn read(file: &str, bytes: &[u8], command: &str) -> Result<RecordedBaseline, Problems> {
    let fail = |code: &'static str, message: String, expected: String| {
        Problems::one(Problem::new(code, file, 0, "", message, &expected))
    };
    let damaged =
        |what: &str| fail("baseline", format!("is damaged: {what}"), format!("a baseline; record it again: {command}"));

    if bytes.len() > MAX_BYTES {
        return Err(fail("too-large", format!("{} bytes; at most {MAX_BYTES} are read", bytes.len()), String::new()));
    }
    let text = decode_text(bytes).map_err(damaged)?;

    // Another format version is recognised before anything else is read.
    let document: Value = serde_json::from_str(&text).map_err(|error| damaged(&error.to_string()))?;
    let schema = document.get("schema_version").and_then(Value::as_u64);
    let model = document.get("model_version").and_then(Value::as_u64);
    let (Some(schema), Some(model)) = (schema, model) else {
        return Err(fail("baseline", "is not a baseline of brooks".to_owned(), format!("a file written by {command}")));
    };
    if schema != u64::from(SCHEMA) {
        let message = format!("has format version {schema}; this brooks reads version {SCHEMA}");
        return Err(fail("baseline-version", message, format!("the brooks that wrote it, or: {command}")));
    }

    let contents = Reader::recorded(&document).filter(has_valid_details);
    let is_intact =
        has_valid_checksum(&text) || contents.as_ref().is_some_and(|recorded| is_only_reformatted(&document, recorded));
    if !is_intact {
        return Err(damaged("its checksum does not match its content"));
    }

    if !(1..=u64::from(MODEL)).contains(&model) {
        let message =
            format!("has figures of model version {model}, not comparable with version {MODEL} of this brooks");
        return Err(fail("baseline-version", message, format!("a baseline of this model version: {command}")));
    }
    contents.ok_or_else(|| damaged("a value is missing or out of range"))
}

fn has_valid_details(recorded: &RecordedBaseline) -> bool {
    let details = &recorded.details;
    details.timings.as_ref().is_none_or(TimingTable::is_valid)
        && details.run.as_ref().is_none_or(RunRecord::is_valid)
        && details.series.as_ref().is_none_or(SeriesRecord::is_valid)
}

/// Returns the text of a file without a byte order mark and with Unix line ends, or the reason why it is no baseline.
fn decode_text(bytes: &[u8]) -> Result<String, &'static str> {
    let raw = std::str::from_utf8(bytes).map_err(|_| "it is not UTF-8 text")?;
    let text = raw.trim_start_matches('\u{feff}').replace("\r\n", "\n");
    if text.trim().is_empty() {
        return Err("it is empty");
    }
    if text.contains("\n<<<<<<< ") || text.starts_with("<<<<<<< ") {
        return Err("it contains merge conflict markers");
    }
    Ok(text)
}

/// Returns true for a baseline, even if it is cut off, reformatted or has merge conflicts.
pub fn resembles_baseline(bytes: &[u8]) -> bool {
    // The plan of a sweep and the JSON output of commands have some of these keys, but not all.
    const HEADER_KEYS: [&str; 5] = ["schema_version", "model_version", "brooks", "source", "hash"];

    let text = String::from_utf8_lossy(bytes);
    // No other file of brooks has two keys on one line.
    let has_first_line = text.contains(&format!("\"schema_version\": {SCHEMA}, \"model_version\":"));
    has_first_line || HEADER_KEYS.iter().all(|key| text.contains(&format!("\"{key}\"")))
}

/// Returns true if the text ends with the checksum of everything before it.
fn has_valid_checksum(text: &str) -> bool {
    text.rsplit_once("\"checksum\": \"").is_some_and(|(body, end)| end == format!("{}\"\n}}\n", checksum(body)))
}

/// Returns true if `document` differs only in layout from the file that brooks wrote. Writing the contents again then
/// reproduces the document, including its checksum.
fn is_only_reformatted(document: &Value, recorded: &RecordedBaseline) -> bool {
    serde_json::from_str(&write(recorded)).is_ok_and(|rewritten| is_same_json(&rewritten, document))
}

/// Returns the scenario that a baseline document names, even if the rest of it cannot be read.
#[cfg(feature = "cli")]
pub fn source(document: &Value) -> Option<ScenarioSource> {
    Reader::source(document.get("source")?)
}

/// Reads the parts of a baseline from JSON. Each function returns `None` if a value is missing or invalid.
struct Reader;

impl Reader {
    fn recorded(document: &Value) -> Option<RecordedBaseline> {
        let hash = document.get("hash")?;
        let replications = document.get("replications")?.as_u64().filter(|&r| (1..=MAX_REPLICATIONS).contains(&r))?;
        let axes = Reader::texts(document.get("axes")?)?;
        let points = document.get("points")?.as_array()?.iter();
        let points: Vec<RecordedPoint> = points.map(Reader::point).collect::<Option<_>>()?;
        if !points.iter().all(|point| Reader::is_valid(point, axes.len(), replications)) {
            return None;
        }

        Some(RecordedBaseline {
            scenario: Reader::text(document.get("scenario")?)?,
            source: Reader::source(document.get("source")?)?,
            brooks: Reader::text(document.get("brooks")?)?,
            model: u32::try_from(document.get("model_version")?.as_u64()?).ok()?,
            identity: Identity {
                work: Reader::digest(hash.get("work")?)?,
                team: Reader::digest(hash.get("team")?)?,
                rules: Reader::digest(hash.get("rules")?)?,
            },
            seed: document.get("seed")?.as_u64()?,
            replications,
            axes,
            points,
            curves: document.get("curves")?.as_array()?.iter().map(Reader::curve).collect::<Option<_>>()?,
            details: InputDetails::deserialize(document).ok()?,
        })
    }

    fn is_valid(point: &RecordedPoint, axis_count: usize, replications: u64) -> bool {
        let starts_with_makespan = point.columns.first().is_some_and(|column| column.metric == MAKESPAN_KEY);
        starts_with_makespan
            && point.axes.len() == axis_count
            && point.columns.iter().all(|column| column.values(replications, &point.incomplete).is_some())
    }

    fn text(value: &Value) -> Option<String> {
        value.as_str().map(|text| one_line(text).into_owned())
    }

    fn texts(value: &Value) -> Option<Vec<String>> {
        value.as_array()?.iter().map(Reader::text).collect()
    }

    fn digest(value: &Value) -> Option<Digest> {
        let text = value.as_str().filter(|text| text.len() == DIGEST_DIGITS)?;
        u64::from_str_radix(text, 16).ok().map(Digest::from_value)
    }

    fn source(value: &Value) -> Option<ScenarioSource> {
        // A missing key gives `Some(None)`, and an invalid value gives `None`.
        let optional = |key: &str| match value.get(key) {
            Some(given) => Reader::text(given).map(Some),
            None => Some(None),
        };
        Some(ScenarioSource {
            scenario: Reader::text(value.get("scenario")?)?,
            agents: optional("agents")?,
            architecture: optional("architecture")?,
            set: value.get("set").map_or(Some(Vec::new()), Reader::texts)?,
        })
    }

    fn point(value: &Value) -> Option<RecordedPoint> {
        let mut columns = vec![Reader::column(MAKESPAN_KEY, value)?];
        for (metric, column) in value.get("more")?.as_object()? {
            columns.push(Reader::column(metric, column)?);
        }
        // A formatter may have sorted the keys.
        columns.sort_by_key(|column| Held::names().position(|name| name == column.metric).unwrap_or(usize::MAX));

        let incomplete: Vec<u64> =
            value.get("incomplete")?.as_array()?.iter().map(Value::as_u64).collect::<Option<_>>()?;
        if !incomplete.is_sorted_by(|a, b| a < b) {
            return None;
        }
        Some(RecordedPoint {
            axes: Reader::texts(value.get("axes")?)?,
            agents: u32::try_from(value.get("agents")?.as_u64()?).ok()?,
            architecture: Reader::text(value.get("architecture")?)?,
            identity: Reader::digest(value.get("hash")?)?,
            digest: Reader::digest(value.get("digest")?)?,
            incomplete,
            columns,
        })
    }

    fn column(metric: &str, value: &Value) -> Option<MetricValues> {
        let [low, high] = value.get("range")?.as_array()?.as_slice() else { return None };
        let n = value.get("n")?.as_u64().filter(|&n| n <= MAX_REPLICATIONS)?;
        Some(MetricValues {
            metric: metric.to_owned(),
            mean: value.get("mean")?.as_f64()?,
            sd: value.get("sd")?.as_f64()?,
            n: n as usize,
            range: (low.as_f64()?, high.as_f64()?),
            packed: value.get("runs").map_or(Some(String::new()), Reader::text)?,
        })
    }

    /// Reads `[estimate, low, high]`, where `null` is an unbounded end.
    fn parameter(name: &str, value: &Value) -> Option<CurveParameter> {
        let [estimate, low, high] = value.as_array()?.as_slice() else { return None };
        Some(CurveParameter {
            name: name.to_owned(),
            estimate: estimate.as_f64()?,
            low: if low.is_null() { f64::NEG_INFINITY } else { low.as_f64()? },
            high: if high.is_null() { f64::INFINITY } else { high.as_f64()? },
        })
    }

    fn curve(value: &Value) -> Option<RecordedCurve> {
        let parameters = value.as_object()?.iter().filter(|(key, _)| !matches!(key.as_str(), "curve" | "law"));
        let mut parameters: Vec<CurveParameter> =
            parameters.map(|(name, value)| Reader::parameter(name, value)).collect::<Option<_>>()?;
        parameters
            .sort_by_key(|parameter| PARAMETERS.iter().position(|name| *name == parameter.name).unwrap_or(usize::MAX));
        let law = value.get("law")?;
        Some(RecordedCurve {
            curve: Reader::text(value.get("curve")?)?,
            law: if law.is_null() { None } else { Some(Reader::text(law)?) },
            parameters,
        })
    }
}
