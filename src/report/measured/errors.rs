//! The errors of a sweep against its measurements, as sentences, a table and JSON.
//!
//! The measurements are real runs, from the user's table or from the paper that brooks reproduces. The "finding" is the
//! sentence that gives the median error of each figure. For scale, "no change" is the error of predicting every team by
//! the measured single agent.

use serde_json::{Map, Value, json};

use crate::experiment::SweepResult;
use crate::experiment::measured::{
    Agreement, COMPLETION, MeasuredComparison, MetricError, SetupError, TIME, simulated,
};
use crate::problem::plural;
use crate::report::document::{Detail, Document, TableFit};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::{json_number, listed};
use crate::scenario::MODEL_AXIS;

/// The maximum number of figures in a sentence.
const MAX_FIGURES: usize = 4;
/// The maximum number of figures in a sentence if the measurements are the paper's built-in runs.
const MAX_PAPER_FIGURES: usize = 1;
/// The number of values that a shortened list names.
const NAMED_VALUES: usize = 3;
pub(crate) const CAPTION: &str = "Median errors; \"no change\" predicts every team by the measured single agent:";

/// Returns the name of a metric for people.
pub(super) fn metric_name(metric: &str) -> String {
    match metric {
        TIME => "time".to_owned(),
        "llm_calls" => "calls".to_owned(),
        "rewrites_any" => "rewrites".to_owned(),
        "token_multiplier" => "tokens over one agent".to_owned(),
        _ => metric.trim_end_matches("_s").replace('_', " "),
    }
}

fn percent(error: f64) -> String {
    if error.is_finite() { number::percent(error) } else { "unknown, as no simulated run completed".to_owned() }
}

/// Adds the remaining details on the measurements to the report of a sweep, which already has the finding and the
/// columns.
pub(crate) fn add(document: &mut Document, sweep: &SweepResult, measured: &MeasuredComparison, detail: Detail) {
    document.extend_opening(why_not_compared(measured).as_slice());
    let remarks = remarks(sweep, measured);
    if !remarks.is_empty() {
        document.end_section().paragraphs(remarks).gap();
    }
    if !detail.is_screen() && !measured.metrics.is_empty() {
        document.gap().captioned_table(CAPTION, table(measured), TableFit::Whole);
    }
}

/// Returns all sentences on the measurements: the finding, any reason why the sweep lies outside them, and the remarks.
pub(crate) fn sentences(sweep: &SweepResult, measured: &MeasuredComparison) -> Vec<String> {
    let errors = Agreement::new(sweep, measured).map(|agreement| finding(&agreement));
    errors.into_iter().chain(beside_finding(sweep, measured)).collect()
}

/// Returns those [`sentences`] that are not part of the finding.
pub(crate) fn beside_finding(sweep: &SweepResult, measured: &MeasuredComparison) -> Vec<String> {
    why_not_compared(measured).into_iter().chain(remarks(sweep, measured)).collect()
}

fn why_not_compared(measured: &MeasuredComparison) -> Option<String> {
    let table = &measured.table;
    let source = if table.is_of_paper() { "the paper" } else { &table.source };

    if measured.rows.is_empty() && table.is_of_paper() {
        let teams = "centralized and decentralized teams of 1 to 5, of its three models";
        Some(format!("This sweep is outside what the paper measured: {teams}."))
    } else if measured.rows.is_empty() && table.other_work.is_some() {
        // The headline has the reason.
        None
    } else if measured.rows.is_empty() {
        Some(format!("No point of this sweep was measured in {source}."))
    } else if table.changes.is_empty() {
        None
    } else {
        Some(format!("This sweep changes {}, so it is outside what {source} measured.", listed(&table.changes)))
    }
}

/// Returns the notes on the table of measurements, and the errors against its other setups.
fn remarks(sweep: &SweepResult, measured: &MeasuredComparison) -> Vec<String> {
    let table = &measured.table;
    let mut remarks = Vec::new();
    let compares_paper_models = table.is_of_paper() && sweep.axes.iter().any(|axis| axis == MODEL_AXIS);
    if compares_paper_models {
        remarks.push("All models have the scenario's prices, so costs only compare their tokens.".to_owned());
    }
    for note in table.note_values() {
        let level = if note.is_warning() { "Warning: " } else { "" };
        remarks.push(format!("{level}{}: {}.", table.source, note.text()));
    }
    if let Some(errors) = other_setups(&measured.apart) {
        remarks.push(errors);
    }
    remarks
}

/// Describes the errors, and the values of the axes that have no measurement.
pub(crate) fn finding(agreement: &Agreement) -> String {
    let max_figures = if agreement.source.is_some() { MAX_FIGURES } else { MAX_PAPER_FIGURES };
    let mut errors: Vec<String> = agreement.metrics.iter().take(max_figures).map(error_in_words).collect();
    if agreement.metrics.len() > max_figures {
        errors.push(format!("-v has {} more", agreement.metrics.len() - max_figures));
    }

    let points = plural(agreement.points, "point");
    let source = agreement.source.as_deref().unwrap_or("the paper");
    // The runs are counted only if some point has several.
    let runs = match agreement.runs {
        Some(runs) if runs > agreement.points as u64 => format!(" ({} runs)", number::count(runs)),
        _ => String::new(),
    };
    let median_sentence = format!("Median error at {points} measured in {source}{runs}: {}.", errors.join("; "));

    let sentences: Vec<String> = [Some(median_sentence), far_off_sentence(agreement), unmeasured_sentence(agreement)]
        .into_iter()
        .flatten()
        .collect();
    sentences.join(" ")
}

/// Describes the errors against other setups. These are groups of runs that were kept out of the measured means, such
/// as the runs at another temperature.
fn other_setups(setups: &[SetupError]) -> Option<String> {
    let errors: Vec<String> = setups.iter().map(setup_in_words).collect();
    (!errors.is_empty()).then(|| format!("Median error against {}.", errors.join("; against ")))
}

/// Describes the error against one setup, without the comparison with "no change".
fn setup_in_words(setup: &SetupError) -> String {
    let error = setup.figure.as_ref().map(|metric| error_in_words(&MetricError { no_change: None, ..metric.clone() }));
    let runs = plural(setup.runs as usize, "run");
    format!("{} ({runs}): {}", setup.label, error.as_deref().unwrap_or("no figure"))
}

/// Returns a further sentence if the median of the first metric hides points that are far off.
fn far_off_sentence(agreement: &Agreement) -> Option<String> {
    let metric = agreement.metrics.first()?;
    // A median hides outliers as long as they are at most half of all points.
    let is_hidden = agreement.far_off > 0 && 2 * agreement.far_off <= metric.points;
    let points = plural(agreement.far_off, "point");

    is_hidden.then(|| format!("Off by more than a factor of 2: {} at {points}.", metric_name(metric.name)))
}

fn unmeasured_sentence(agreement: &Agreement) -> Option<String> {
    let parts: Vec<String> = agreement.unmeasured.iter().map(|(name, values)| axis_values(name, values)).collect();
    (!parts.is_empty()).then(|| format!("Not measured: {}.", parts.join("; ")))
}

/// Lists values of an axis. Of five or more, it names only the first three.
fn axis_values(name: &str, values: &[String]) -> String {
    // A list is not shortened by only one value.
    if values.len() <= NAMED_VALUES + 1 {
        return format!("{name} {}", values.join(", "));
    }
    let (named, counted) = values.split_at(NAMED_VALUES);
    format!("{name} {} and {} more", named.join(", "), counted.len())
}

/// Describes the error of one metric, such as `time 12 % too high ("no change": 40 %)`.
fn error_in_words(metric: &MetricError) -> String {
    let name = metric_name(metric.name);
    let Some(error) = metric.error else { return format!("{name} has no relative error") };
    let direction = match metric.clear_bias() {
        Some(bias) if bias > 0.0 => " too high",
        Some(_) => " too low",
        None => "",
    };
    let no_change = metric.no_change.map_or_else(String::new, |error| format!(" (\"no change\": {})", percent(error)));
    // Without "off by", an error of 0 % would read "completion 0 %", as if no run had finished.
    let off = if metric.name == COMPLETION && direction.is_empty() { " off by" } else { "" };
    format!("{name}{off} {}{direction}{no_change}", percent(error))
}

pub(crate) fn table(measured: &MeasuredComparison) -> Table {
    let mut table = Table::new(vec![
        Column::text("figure", "figure"),
        Column::number("points", "points"),
        Column::number("error", "simulation"),
        Column::number("no_change", "no change"),
    ]);
    for metric in &measured.metrics {
        table.push(vec![
            Cell::text(metric_name(metric.name)),
            Cell::count(metric.points as u64),
            Cell::shown(metric.error, percent),
            Cell::shown(metric.no_change, percent),
        ]);
    }
    table
}

/// Converts a number to JSON, or to null if it is missing or not finite.
pub(super) fn finite(value: Option<f64>) -> Value {
    value.filter(|value| value.is_finite()).map_or(Value::Null, json_number)
}

pub(crate) fn to_json(sweep: &SweepResult, measured: &MeasuredComparison, added_rows: &[usize]) -> Value {
    let mut figures = Map::new();
    for metric in &measured.metrics {
        let [error, no_change, bias] = [metric.error, metric.no_change, metric.bias].map(finite);
        let errors = json!({ "error": error, "no_change": no_change, "bias": bias, "points": metric.points });
        figures.insert(metric.name.to_owned(), errors);
    }

    let mut values = Vec::new();
    let mut added_values = Vec::new();
    for (&row, means) in &measured.rows {
        let point = &sweep.rows[row];
        for (metric, &mean) in means {
            let [mean, prediction] = [Some(mean), simulated(point, metric)].map(finite);
            values.push(json!({ "row": row, "figure": metric, "measured": mean, "simulated": prediction }));
            if added_rows.contains(&row) {
                let axes: Value = sweep.axes.iter().cloned().zip(point.axes.iter().cloned()).collect();
                added_values.push(json!({
                    "agents": point.agents, "axes": axes, "figure": metric, "measured": mean, "simulated": prediction,
                }));
            }
        }
    }
    let table = &measured.table;
    json!({
        "source": table.source, "points": measured.rows.len(), "figures": figures, "values": values,
        "changed_settings": table.changes, "notes": table.notes, "runs": measured.total_runs(),
        "other_setups": measured.apart.iter().map(setup_json).collect::<Value>(),
        "added_values": added_values, "scaling": table.scaling,
    })
}

fn setup_json(setup: &SetupError) -> Value {
    let metric = setup.figure.as_ref();
    json!({
        "setup": setup.label, "runs": setup.runs, "figure": metric.map(|metric| metric.name),
        "error": finite(metric.and_then(|metric| metric.error)), "bias": finite(metric.and_then(|metric| metric.bias)),
    })
}
