//! Choice of the columns of a table of measurements, by the user or by their usual names.

use std::fmt::Write as _;

use crate::engine::OrderBy;
use crate::scaling::MeasurementKind;
use crate::table::cells::CellValue;
use crate::table::commas::DecimalMark;
use crate::table::format;
use crate::table::hidden_curves::is_repetition;
use crate::table::source::{ImportContext, SourceFile};

/// Assignment of columns by the user; what is not given is inferred from the names.
#[derive(Clone, Debug, Default)]
pub struct Columns {
    /// Column of team sizes.
    pub x: Option<String>,
    /// Column of measurements, or their kind: makespan, throughput, speedup.
    pub y: Option<String>,
    /// Kind of the measurements.
    pub kind: Option<MeasurementKind>,
    /// Columns whose values identify the curves.
    pub by: Vec<String>,
    /// Column of weights; if not given, the one with a usual name.
    pub weight: Option<String>,
    /// Exponent of the variance function, if known: errors grow with this power of the throughput. 0 is a constant error, 1 a
    /// constant relative error.
    pub power: Option<f64>,
    /// Decimal separator; none if it is inferred.
    pub decimal: Option<DecimalMark>,
}

/// Names of columns of team sizes, most specific first: `n` can also be the size of a problem or a number of runs.
#[rustfmt::skip]
const SIZES: &[&str] = &[
    "agents", "team size", "threads", "processors", "procs", "processes", "users", "vusers", "clients", "workers",
    "cores", "cpus", "nodes", "servers", "concurrency", "connections", "parallelism", "virtual users", "n", "team",
    "load", "p", "size",
];
/// Names of columns of measurements by kind.
#[rustfmt::skip]
const KINDS: &[(MeasurementKind, &[&str])] = &[
    (MeasurementKind::Throughput, &["throughput", "x", "rate", "tput", "tps", "qps", "rps", "ops", "req/s",
        "requests/s", "ops/s", "tx/s", "requests per second", "transactions per second", "queries per second",
        "operations per second", "bandwidth", "performance", "score"]),
    (MeasurementKind::Time, &["makespan", "time", "seconds", "secs", "latency", "elapsed", "elapsed time", "duration",
        "runtime", "run time", "wall clock", "wallclock", "wall time", "walltime", "wall", "real", "t", "tn", "t(n)",
        "completion time", "execution time", "minutes", "hours", "milliseconds", "ms", "s"]),
    (MeasurementKind::Speedup, &["speedup", "speed up", "scaleup", "relative speed"]),
    (MeasurementKind::Response, &["response time", "response"]),
];
/// Names of columns of weights.
const WEIGHTS: &[&str] = &["weight", "weights"];
/// Units that may end the name of a column.
const UNITS: &[&str] =
    &["s", "sec", "secs", "seconds", "ms", "milliseconds", "us", "min", "minutes", "h", "hours", "ns"];
/// Most columns with names of team sizes that are compared.
const MAX_COMPARED: usize = 8;
/// Words for a typical value of several runs, the best first.
const TYPICAL: &[&str] = &["mean", "avg", "average", "median"];
/// Words for an extreme value of several runs. `min` is also a unit.
const EXTREMES: &[&str] = &["min", "max", "minimum", "maximum", "best", "worst"];
/// Columns that are read.
pub(super) struct ChosenColumns {
    pub(super) x: String,
    pub(super) y: String,
    pub(super) kind: MeasurementKind,
    /// Columns of standard deviations and of numbers of runs, if the measurements are means.
    pub(super) means: Option<(String, String)>,
    pub(super) weight: Option<String>,
    pub(super) power: Option<f64>,
    pub(super) decimal: Option<DecimalMark>,
    pub(super) by: Vec<String>,
    pub(super) notes: Vec<String>,
}

/// Normalises a name for comparison: lower case, one space between words.
pub(super) fn plain(name: &str) -> String {
    let spaced: String = name.chars().map(|c| if "_-.[]".contains(c) { ' ' } else { c }).collect();
    spaced.split_whitespace().collect::<Vec<_>>().join(" ").to_lowercase()
}

/// Normalises a name and removes the word for a typical value: `mean_time`, `makespan_s.mean`.
fn without_typical(name: &str) -> String {
    let plain = plain(&name.replace(['(', ')'], " "));
    // Hyperfine writes `parameter_threads`.
    let plain = plain.strip_prefix("parameter ").unwrap_or(&plain);
    beside(plain, TYPICAL).unwrap_or(plain).to_owned()
}

/// Normalises a name and also removes a unit at its end: `time_ms`, `time (s)`, `makespan_s.mean`.
fn without_unit(name: &str) -> String {
    let name = without_typical(name);
    match name.rsplit_once(' ') {
        Some((stem, unit)) if UNITS.contains(&unit) => beside(stem, TYPICAL).unwrap_or(stem).to_owned(),
        _ => name,
    }
}

/// Returns the rest of a normalised name that begins or ends with one of these words.
fn beside<'a>(name: &'a str, words: &[&str]) -> Option<&'a str> {
    let last = name.rsplit_once(' ').filter(|(_, word)| words.contains(word)).map(|(rest, _)| rest);
    last.or_else(|| name.split_once(' ').filter(|(word, _)| words.contains(word)).map(|(_, rest)| rest))
}

/// Returns true for an extreme value of several runs: `time_min` beside `time_mean` or `time_max` has no minutes.
fn is_extreme(name: &str, names: &[String]) -> bool {
    let name = plain(name);
    let Some(stem) = beside(&name, EXTREMES) else { return false };
    let is_sibling = |other: &String| {
        let other = plain(other);
        other != name && [TYPICAL, EXTREMES].iter().any(|words| beside(&other, words) == Some(stem))
    };
    names.iter().any(is_sibling)
}

/// Forms of a name from the most exact on, for comparison with known names.
const FORMS: [fn(&str) -> String; 3] = [plain, without_typical, without_unit];

/// Returns the columns that have one of these names, the best first.
fn all_named<'a>(names: &'a [String], known: &[&str]) -> Vec<&'a String> {
    let mut found: Vec<&String> = Vec::new();
    for form in FORMS {
        let forms: Vec<String> = names.iter().map(|name| form(name)).collect();
        for known in known {
            let same = names.iter().zip(&forms).filter(|(_, form)| form == known).map(|(name, _)| name);
            let mut same: Vec<&String> =
                same.filter(|name| !found.contains(name) && !is_extreme(name, names)).collect();
            same.order_by_key(|name| typical_rank(name));
            found.extend(same);
        }
    }
    found
}

/// Returns the place of the word for a typical value in a name; 0 without one.
fn typical_rank(name: &str) -> usize {
    let name = plain(name);
    TYPICAL.iter().position(|word| beside(&name, &[word]).is_some()).map_or(0, |place| place + 1)
}

fn kind_of(name: &str) -> Option<MeasurementKind> {
    FORMS
        .iter()
        .find_map(|form| KINDS.iter().find(|(_, known)| known.contains(&form(name).as_str())).map(|(kind, _)| *kind))
}

/// Returns true for a column that can name a condition of a measurement: neither a measurement nor a number of a repetition.
pub(super) fn is_condition(name: &str) -> bool {
    kind_of(name).is_none() && !is_amount(name) && !is_repetition(&plain(name))
}

/// Returns true for a column that says how often answers are right.
fn is_accuracy(name: &str) -> bool {
    let words = plain(name);
    words.split(' ').any(|word| ["accuracy", "acc", "right", "correct", "quality"].contains(&word))
        || ["pass rate", "success rate", "pass@1"].contains(&words.as_str())
}

/// Returns true for a column of tokens, messages, calls or cost, and false for their rates.
pub(super) fn is_amount(name: &str) -> bool {
    let name = without_typical(name);
    let has = |words: &[&str]| name.split([' ', '/']).any(|word| words.contains(&word));
    has(&["tokens", "token", "messages", "msgs", "calls", "cost"]) && !has(UNITS) && !has(&["second", "minute", "rate"])
}

/// Returns the columns of amounts to fit: that of `--y`, or all if the table has no times or throughputs.
pub(crate) fn amount_columns(file: &SourceFile, wanted: &Columns) -> Vec<String> {
    let names = format::names(file, &mut ImportContext::default()).unwrap_or_default();
    let mut amounts = names.iter().filter(|name| is_amount(name) && wanted.x.as_ref() != Some(name)).cloned();
    match &wanted.y {
        _ if wanted.kind.is_some() => Vec::new(),
        Some(y) => {
            let exact = amounts.clone().find(|name| plain(name) == plain(y));
            exact.or_else(|| amounts.find(|name| without_typical(name) == plain(y))).into_iter().collect()
        }
        None if names.iter().any(|name| kind_of(name).is_some() || is_accuracy(name)) => Vec::new(),
        None => amounts.filter(|name| !wanted.by.contains(name)).collect(),
    }
}

/// Note on a latency after the name of its column.
const LATENCY: &str = "is taken as the time for a fixed amount of work; if it is the response time of each of n users, \
                       use --kind response";

/// Returns false after a problem: the first line contains numbers.
fn has_names(file: &SourceFile, names: &[String], reading: &mut ImportContext) -> bool {
    let are_numbers = !names.is_empty() && names.iter().all(|name| name.parse::<f64>().is_ok());
    if are_numbers {
        let expected = "names of columns in the first line, such as n,time or n,throughput";
        reading.bad(&file.path, 1, "", "the first line contains numbers instead of names", expected);
    }
    !are_numbers
}

/// Chooses the columns; reports a problem for each that is missing.
pub(super) fn choose(
    file: &SourceFile,
    names: &[String],
    wanted: &Columns,
    reading: &mut ImportContext,
) -> Option<ChosenColumns> {
    if !has_names(file, names, reading) {
        return None;
    }
    let there_are = format!("one of its columns: {}", listed(names));
    let is_column =
        |name: &String| names.iter().find(|n| *n == name).or_else(|| names.iter().find(|n| plain(n) == plain(name)));
    let mut notes = Vec::new();
    let x = match &wanted.x {
        Some(name) => is_column(name),
        None => team_size(file, names, &mut notes),
    };
    if x.is_none() {
        let usual = "team sizes (n, agents, threads, users, ..)";
        reading.bad(&file.path, 1, "", missing("x", wanted.x.as_ref(), usual), &format!("--x NAME with {there_are}"));
    }
    let (y, kind) = measured(names, x, wanted, is_column, &mut notes);
    // A table of single answers has no team sizes.
    let is_open = x.is_none() || y.is_none() && wanted.y.is_none();
    let candidates = if is_open { names } else { y.filter(|_| kind.is_none()).map_or(&[][..], std::slice::from_ref) };
    if let Some(accuracy) = candidates.iter().find(|name| is_accuracy(name)) {
        let message = format!("{accuracy} is a measure of quality, which follows no scaling law");
        let expected = "--y with a column of times, throughputs, tokens or messages. For quality, give brooks sweep a table of single answers \
                        with the columns task, model and right";
        reading.bad(&file.path, 1, "", message, expected);
    } else if y.is_none() {
        let usual = "measurements (time, makespan, throughput, speedup, ..)";
        reading.bad(&file.path, 1, "", missing("y", wanted.y.as_ref(), usual), &format!("--y NAME with {there_are}"));
    } else if kind.is_none() {
        let message =
            format!("the kind of measurement can't be inferred from the name {}", y.map_or("", String::as_str));
        reading.bad(&file.path, 1, "", message, "--kind time, throughput, speedup or response");
    }
    let weight = match &wanted.weight {
        Some(name) => is_column(name),
        None => all_named(names, WEIGHTS).first().copied(),
    };
    if let (Some(name), None) = (&wanted.weight, weight) {
        reading.bad(&file.path, 1, "", format!("--weight {name}: no such column"), &there_are);
    }
    let is_repeated = |name: &&String| names.iter().filter(|other| other == name).count() > 1;
    for name in [x, y, weight].into_iter().flatten().filter(is_repeated) {
        reading.bad(&file.path, 1, "", format!("two columns are named {name}"), "unique names");
    }
    let by = curve_columns(names, wanted, x);
    for name in by.iter().filter(|name| !names.contains(name)) {
        reading.bad(&file.path, 1, "", format!("--by {name}: no such column"), &there_are);
    }
    if !reading.problems.is_empty() {
        return None;
    }
    let (x, y, kind) = (x?.clone(), y?.clone(), kind?);
    let means = mean_columns(&y, names);
    if kind == MeasurementKind::Time && plain(&y).contains("latency") && wanted.kind.is_none() {
        notes.push(format!("{y} {LATENCY}"));
    }
    let weight = weight.filter(|_| means.is_none()).cloned();
    if let (Some(weight), None) = (&weight, &wanted.weight) {
        notes.push(format!("rows are weighted by the column {weight}"));
    }
    Some(ChosenColumns { x, y, kind, means, weight, power: wanted.power, decimal: wanted.decimal, by, notes })
}

/// Returns the columns of standard deviations and numbers of runs that belong to a column of means.
fn mean_columns(y: &str, names: &[String]) -> Option<(String, String)> {
    let (sd, runs) = (format!("{}.sd", y.strip_suffix(".mean")?), "completed".to_owned());
    (names.contains(&sd) && names.contains(&runs)).then_some((sd, runs))
}

/// Message on a column that was not found: the one that an option names, or one with a known name.
fn missing(option: &str, name: Option<&String>, usual: &str) -> String {
    name.map_or_else(
        || format!("no column has a known name of {usual}"),
        |name| format!("--{option} {name}: no such column"),
    )
}

/// Finds the column of measurements and their kind.
fn measured<'a>(
    names: &'a [String],
    x: Option<&'a String>,
    wanted: &Columns,
    is_column: impl Fn(&String) -> Option<&'a String>,
    notes: &mut Vec<String>,
) -> (Option<&'a String>, Option<MeasurementKind>) {
    let all = |kind: MeasurementKind| {
        let known = KINDS.iter().find(|row| row.0 == kind).map_or(&[][..], |row| row.1);
        all_named(names, known).into_iter().filter(|name| Some(*name) != x).map(move |name| (kind, name))
    };
    if let Some(wanted_y) = &wanted.y {
        let column = is_column(wanted_y);
        let by_kind = || all(kind_of(wanted_y)?).next().map(|(_, name)| name);
        let y = column.or_else(by_kind);
        return (y, wanted.kind.or_else(|| y.and_then(|name| kind_of(name))));
    }
    let kinds = wanted.kind.map_or_else(|| KINDS.iter().map(|row| row.0).collect(), |kind| vec![kind]);
    let candidates: Vec<(MeasurementKind, &String)> = kinds.into_iter().flat_map(all).collect();
    let Some(&(kind, first)) = candidates.first() else {
        // Of two columns the one that is not the team size is the measurement.
        let mut others = names.iter().filter(|name| Some(*name) != x);
        return (others.next().filter(|_| others.next().is_none()), wanted.kind);
    };
    // Mean and median of the same measurements are no choice that needs a note.
    let other = candidates.iter().find(|(_, name)| without_typical(name) != without_typical(first));
    if let Some((_, other)) = other {
        notes.push(format!("{first} is fitted ({}), not {other}; --y NAME selects another column", kind.name()));
    }
    (Some(first), Some(kind))
}

/// Returns the columns that identify curves: those of `--by`, or the axes of a sweep of brooks, which precede `runs`.
fn curve_columns(names: &[String], wanted: &Columns, x: Option<&String>) -> Vec<String> {
    if !wanted.by.is_empty() {
        return wanted.by.clone();
    }
    let axes = names.iter().take_while(|name| *name != "runs").filter(|name| Some(*name) != x);
    if is_sweep(names) { axes.cloned().collect() } else { Vec::new() }
}

/// Returns true for the columns of a sweep of brooks.
fn is_sweep(names: &[String]) -> bool {
    ["makespan_s.mean", "completed", "digest"].iter().all(|name| names.iter().any(|n| n == name))
}

/// Finds the column of team sizes.
fn team_size<'a>(file: &SourceFile, names: &'a [String], notes: &mut Vec<String>) -> Option<&'a String> {
    let sizes = varying(file, all_named(names, SIZES));
    if let [first, other, ..] = sizes[..] {
        notes.push(format!("{first} is taken as the team size, not {other}; --x NAME selects another column"));
    }
    sizes.first().copied()
}

/// Returns the columns of numbers that vary, or all of them if none does. A constant number of cores is no team size.
fn varying<'a>(file: &SourceFile, columns: Vec<&'a String>) -> Vec<&'a String> {
    if columns.len() < 2 {
        return columns;
    }
    let wanted: Vec<String> = columns.iter().take(MAX_COMPARED).map(|name| (*name).clone()).collect();
    // Problems are reported when the chosen columns are read.
    let table = format::read(file, &wanted, &mut ImportContext::default());
    let varies = |column: usize| {
        let mut texts = table.column(column).iter().filter_map(CellValue::text);
        let is_number = |text: &String| text.starts_with(|first: char| first.is_ascii_digit());
        texts.next().filter(is_number).is_some_and(|first| texts.any(|text| is_number(&text) && text != first))
    };
    let found: Vec<&String> = columns.iter().enumerate().filter(|(at, _)| varies(*at)).map(|(_, name)| *name).collect();
    if found.is_empty() { columns } else { found }
}

pub(super) fn listed(names: &[String]) -> String {
    let most = 30;
    let mut text = names.iter().take(most).cloned().collect::<Vec<_>>().join(", ");
    if names.len() > most {
        let _ = write!(text, ", .. and {} more", names.len() - most);
    }
    text
}
