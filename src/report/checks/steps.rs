//! Compares two recordings of an application step by step: the table, the picture and the JSON of `check` and `diff`.
//!
//! A *step* is a role or a tool, and a *finding* is a difference in one of its figures. Every array of two values holds
//! the value before the change and the value now.

use serde_json::{Value, json};

use crate::experiment::attribution::TimeAttribution;
use crate::experiment::baseline::requests::{Certainty, RequestComparison, StepFinding, StepMetric, StepRow};
use crate::experiment::baseline::{COMPLETED, Overall};
use crate::problem::{one_line, plural};
use crate::report::checks::findings;
use crate::report::document::{ProseReport, TableReport};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table, Tint};
use crate::report::render::waterfall::{WaterfallPart, waterfall};
use crate::report::runs::attribution;
use crate::report::wording::conditions::sentence;

/// The number of steps after which a terminal or a picture sums up the remaining steps in one row.
const SCREEN_ROWS: usize = 12;
/// The number of steps without findings that a screen shows.
const UNCHANGED_ROWS: usize = 3;
/// The maximum number of findings that `diff` lists below the first.
const MORE_FINDINGS: usize = 3;
const BETWEEN_STEPS: &str = "(between steps)";
/// The index in the picture's palette for a step that is clearly worse (orange).
const WORSE_COLOUR: usize = 13;
/// The index for a step that is clearly better (blue).
const BETTER_COLOUR: usize = 0;
/// The index for a step whose findings may be chance (yellow).
const DOUBTFUL_COLOUR: usize = 5;
/// The index for a step without findings (grey).
const UNCHANGED_COLOUR: usize = 3;
/// Dollars are shown at least to the cent.
const MIN_COST_DECIMALS: usize = 2;

/// A part of a request, which gets one line in the table: a step, a sum of steps, or the time between steps.
struct Part<'a> {
    name: String,
    /// The mean calls, time and cost of this part.
    row: StepRow,
    findings: Vec<&'a StepFinding>,
    /// False if the cost is based on assumed token counts.
    has_token_counts: bool,
}

/// Returns true if a row's cost is based on recorded token counts.
fn has_token_counts(comparison: &RequestComparison, row: &StepRow) -> bool {
    let Some(step) = &row.step else { return true };
    step.is_tool || comparison.uncounted.iter().all(|(role, _)| *role != step.name)
}

/// Returns the findings on a row. The row without a step is the time between steps.
fn findings_of<'a>(comparison: &'a RequestComparison, row: &StepRow) -> Vec<&'a StepFinding> {
    let belongs_to_row = |finding: &StepFinding| match row.step {
        Some(_) => finding.step == row.step,
        None => finding.step.is_none() && finding.metric == StepMetric::Gaps,
    };
    comparison.findings.iter().filter(|finding| belongs_to_row(finding)).collect()
}

/// Returns the number of steps that a screen shows: the steps with findings and the three largest others, up to
/// `SCREEN_ROWS`.
pub(super) fn screen_rows(comparison: &RequestComparison) -> usize {
    let with_findings = comparison.rows.iter().filter(|row| !findings_of(comparison, row).is_empty()).count();
    (with_findings + UNCHANGED_ROWS).min(SCREEN_ROWS)
}

/// Returns parts that add up to a request: the first `max_steps` steps, the sum of the others, and the time between
/// steps.
fn parts(comparison: &RequestComparison, max_steps: usize) -> Vec<Part<'_>> {
    // The last row is the time between steps.
    let Some((between, steps)) = comparison.rows.split_last() else { return Vec::new() };
    // A single remaining step is shown by name, since a sum would take a row too.
    let shown_count = if steps.len() > max_steps.saturating_add(1) { max_steps } else { steps.len() };
    let (shown, others) = steps.split_at(shown_count);

    let mut parts: Vec<Part<'_>> = shown.iter().map(|row| part(comparison, steps, row)).collect();
    if !others.is_empty() {
        let changed_count = others.iter().filter(|row| !findings_of(comparison, row).is_empty()).count();
        let changed = if changed_count > 0 { format!(", {changed_count} with findings") } else { String::new() };
        let name = format!("({}{changed})", plural(others.len(), "other step"));
        let has_token_counts = others.iter().all(|row| has_token_counts(comparison, row));
        parts.push(Part { name, row: StepRow::sum(others), findings: Vec::new(), has_token_counts });
    }
    parts.push(part(comparison, steps, between));
    parts
}

/// Returns the part for one row. A tool is marked as such if one of the `steps` is a role of the same name.
fn part<'a>(comparison: &'a RequestComparison, steps: &[StepRow], row: &StepRow) -> Part<'a> {
    let name = match &row.step {
        Some(step) => {
            let mut others = steps.iter().filter_map(|other| other.step.as_ref());
            let is_ambiguous = step.is_tool && others.any(|other| other.name == step.name && !other.is_tool);
            format!("{}{}", one_line(&step.name), if is_ambiguous { " (tool)" } else { "" })
        }
        None => BETWEEN_STEPS.to_owned(),
    };
    Part {
        name,
        row: row.clone(),
        findings: findings_of(comparison, row),
        has_token_counts: has_token_counts(comparison, row),
    }
}

/// Returns the number of decimals that shows `total` with three significant digits. A total that is zero, or too small
/// for `MAX_DECIMALS`, gets no decimals.
fn decimals_for(total: f64) -> usize {
    const MAX_DECIMALS: u32 = 7;
    const SMALLEST_WITH_THREE_DIGITS: f64 = 100.0;
    let has_three_digits = |decimals: u32| total * f64::from(10_u32.pow(decimals)) >= SMALLEST_WITH_THREE_DIGITS;
    (0..=MAX_DECIMALS).find(|&decimals| has_three_digits(decimals)).unwrap_or(0) as usize
}

/// Returns a cell with the change from `before` to `now`. A change that is shown as zero gets no sign.
fn change_cell([before, now]: [f64; 2], show: &dyn Fn(f64) -> String) -> Cell {
    let change = now - before;
    let size = show(change.abs());
    let is_shown_as_zero = size == show(0.0);
    let sign = if is_shown_as_zero {
        ""
    } else if change < 0.0 {
        "-"
    } else {
        "+"
    };
    Cell::number(change, format!("{sign}{size}"))
}

/// Returns a table of the mean time and cost per request, and the findings. Steps beyond `max_steps` share one row.
pub(super) fn table(comparison: &RequestComparison, max_steps: usize) -> Table {
    let mut table = Table::new(vec![
        Column::text("step", "per request"),
        Column::number("time", "time before"),
        Column::number("time_change", "change"),
        Column::number("cost", if comparison.has_prices { "cost before" } else { "tokens before" }),
        Column::number("cost_change", "change"),
        Column::text("finding", "finding"),
    ]);

    let whole = whole_request(comparison);

    // All cells of a column have the same precision, so that they add up.
    let [time_decimals, cost_decimals] =
        [whole.row.seconds, whole.row.cost].map(|[before, now]| decimals_for(before.max(now)));
    let format_seconds = |seconds: f64| format!("{seconds:.time_decimals$} s");
    let format_cost = |cost: f64| {
        if comparison.has_prices {
            format!("${cost:.*}", cost_decimals.max(MIN_COST_DECIMALS))
        } else {
            number::count(cost.round() as u64)
        }
    };

    for Part { name, row, findings, has_token_counts } in parts(comparison, max_steps).into_iter().chain([whole]) {
        let [seconds_before, _] = row.seconds;
        let [cost_before, _] = row.cost;
        let has_cost = row.cost.iter().any(|cost| *cost > 0.0);
        table.push(vec![
            Cell::text(name),
            Cell::number(seconds_before, format_seconds(seconds_before)),
            change_cell(row.seconds, &format_seconds),
            Cell::shown(has_cost.then_some(cost_before), format_cost),
            if has_cost && has_token_counts { change_cell(row.cost, &format_cost) } else { Cell::none() },
            findings_cell(comparison, &findings),
        ]);
    }

    if comparison.findings.is_empty() {
        table.retain(|column, _| column.key != "finding");
    }
    table
}

/// Returns the last row of the table: the sum of all steps, with the findings on a request as a whole.
fn whole_request(comparison: &RequestComparison) -> Part<'_> {
    let has_partial_cost = comparison.has_prices && !comparison.unpriced.is_empty();
    let name = if has_partial_cost { "= request, priced calls only" } else { "= request" };
    let findings =
        comparison.findings.iter().filter(|finding| finding.step.is_none() && finding.metric != StepMetric::Gaps);
    Part {
        name: name.to_owned(),
        row: StepRow::sum(&comparison.rows),
        findings: findings.collect(),
        // The totals cannot be compared if a role has token counts in only one of the recordings.
        has_token_counts: comparison.changed_counts().is_none(),
    }
}

/// Returns a cell that lists the findings of a row, tinted if they are clearly worse or better.
fn findings_cell(comparison: &RequestComparison, row_findings: &[&StepFinding]) -> Cell {
    let mut texts = Vec::new();
    for finding in row_findings {
        let caveat = if finding.certainty == Certainty::Clear { "" } else { " (may be chance)" };
        texts.push(findings::describe_change(comparison, finding) + caveat);
    }

    let tint = match colour(row_findings) {
        WORSE_COLOUR => Tint::Bad,
        BETTER_COLOUR => Tint::Good,
        _ => Tint::Plain,
    };
    Cell::text(texts.join("; ")).tinted(tint)
}

/// Returns the colour of a row with these findings.
fn colour(findings: &[&StepFinding]) -> usize {
    let clear: Vec<_> = findings.iter().filter(|finding| finding.certainty == Certainty::Clear).collect();
    if clear.iter().any(|finding| finding.is_worse()) {
        WORSE_COLOUR
    } else if !clear.is_empty() {
        BETTER_COLOUR
    } else if !findings.is_empty() {
        DOUBTFUL_COLOUR
    } else {
        UNCHANGED_COLOUR
    }
}

/// Draws a waterfall from the first recording's mean time to the second's.
fn picture(comparison: &RequestComparison) -> String {
    let mut bars = Vec::new();
    for Part { name, row, findings, .. } in parts(comparison, screen_rows(comparison)) {
        let [before, now] = row.seconds;
        bars.push(WaterfallPart { colour: colour(&findings), change: now - before, name });
    }
    let [before, now] = StepRow::sum(&comparison.rows).seconds;
    waterfall(("before", before), ("now", now), &bars).into_html()
}

/// Adds the keys `steps`, `findings` and `requests` to an object.
pub(super) fn extend_json(json: &mut Value, comparison: &RequestComparison) {
    let bounds = comparison.bounds.iter().map(|bound| {
        let metric = if bound.metric == COMPLETED { "failed_share" } else { bound.metric };
        (metric.to_owned(), json!({ "estimate": bound.estimate, "high": bound.high, "limit": bound.limit }))
    });

    let has_steps = !comparison.rows.is_empty();
    let total_change = has_steps.then(|| with_figures(json!({}), comparison, &StepRow::sum(&comparison.rows)));

    json["steps"] = comparison.rows.iter().map(|row| step_json(comparison, row)).collect();
    json["findings"] = comparison.findings.iter().map(|finding| findings::to_json(comparison, finding)).collect();
    json["requests"] = json!({
        "verdict": comparison.overall().name(), "recorded": comparison.requests,
        "failed": comparison.failed, "pairs": comparison.pairs,
        "compared": comparison.compared.each_ref().map(Vec::len), "same_replies": comparison.has_same_replies,
        "change": total_change,
        "missing": comparison.missing_requests(),
        "renamed": comparison.renamed.iter().map(|[old, new]| [&old.name, &new.name]).collect::<Vec<_>>(),
        "without_token_counts": comparison.uncounted.iter().map(|(role, _)| role).collect::<Vec<_>>(),
        "p95_s": comparison.p95_seconds, "bounds": bounds.collect::<serde_json::Map<_, _>>(),
    });
}

fn step_json(comparison: &RequestComparison, row: &StepRow) -> Value {
    let (name, kind) = match &row.step {
        Some(step) => (step.name.as_str(), if step.is_tool { "tool" } else { "role" }),
        None => (BETWEEN_STEPS, "gap"),
    };
    let verdict = findings_of(comparison, row).first().map(|finding| findings::verdict(finding));
    with_figures(json!({ "name": name, "kind": kind, "verdict": verdict }), comparison, row)
}

/// Adds the changes in a row's figures to an object, followed by the figures themselves under `before` and `now`.
fn with_figures(mut json: Value, comparison: &RequestComparison, row: &StepRow) -> Value {
    let changes = figures_json(comparison, row, |[before, now]| now - before);
    for (key, change) in changes.as_object().into_iter().flatten() {
        json[key] = change.clone();
    }
    json["before"] = figures_json(comparison, row, |[before, _]| before);
    json["now"] = figures_json(comparison, row, |[_, now]| now);
    json
}

/// Returns a row's figures. `pick` turns each pair of values, before and now, into one number.
fn figures_json(comparison: &RequestComparison, row: &StepRow, pick: fn([f64; 2]) -> f64) -> Value {
    // Without prices, the row's cost is a number of tokens.
    let amount = Some(pick(row.cost));
    let (cost, tokens) = if comparison.has_prices { (amount, None) } else { (None, amount) };
    json!({ "calls": pick(row.calls), "time_s": pick(row.seconds), "cost": cost, "tokens": tokens })
}

/// Returns the report of `diff`. `time_by_activity` splits the time of the same requests by activity.
pub(crate) fn diff(
    comparison: &RequestComparison,
    labels: [&str; 2],
    time_by_activity: Option<&TimeAttribution>,
) -> ProseReport {
    let mut json = time_by_activity.map_or_else(|| json!({ "between": labels }), attribution::to_json);
    json["runs"] = json!(comparison.requests);
    json["causes"] = Value::Null;
    extend_json(&mut json, comparison);

    let [label_before, label_now] = labels;
    let caption = "Time per request: orange is worse, blue better, yellow in doubt, and grey has no finding";
    let has_steps = !comparison.rows.is_empty();
    let report = TableReport {
        title: format!("{label_before} against {label_now}"),
        subject: String::new(),
        picture: has_steps.then(|| (caption, picture(comparison))),
        verdict: diff_verdict(comparison, label_before),
        method: Vec::new(),
        table: has_steps.then(|| table(comparison, screen_rows(comparison))),
        full: csv_table(comparison, time_by_activity),
        json,
    };

    let mut description = vec![format!("Before: {label_before}. Now: {label_now}.")];
    description.extend(findings::notes(comparison).iter().map(|note| sentence(note)));
    ProseReport { report, description, legend: Vec::from_iter(diff_legend(comparison)) }
}

/// Returns the first lines of `diff`: the headline, further findings, the time of a request, and any advice.
fn diff_verdict(comparison: &RequestComparison, label_before: &str) -> Vec<String> {
    let mut lines = vec![findings::opening_sentence(comparison, label_before)];
    for finding in findings::further_findings(comparison).filter(|finding| finding.step.is_some()).take(MORE_FINDINGS) {
        lines.push(format!("Also, {}.", findings::describe_finding(comparison, finding)));
    }
    if let Some(line) = request_time_line(comparison) {
        lines.push(sentence(&line));
    }
    if comparison.overall() == Overall::Inconclusive {
        lines.push(sentence(&findings::advice(comparison)));
    }
    lines
}

/// Returns a line such as `as recorded, a request takes 12 s instead of 10 s (p95 20 s instead of 15 s)`.
pub(super) fn request_time_line(comparison: &RequestComparison) -> Option<String> {
    let [p95_before, p95_now] = comparison.p95_seconds?.map(number::seconds);
    let [before, now] = StepRow::sum(&comparison.rows).seconds.map(number::seconds);
    let [_, compared_now] = &comparison.compared;

    let request = if comparison.failed == [0, 0] { "a request" } else { "a completed request" };
    let mean = if now == before { format!("{now}, as before") } else { format!("{now} instead of {before}") };
    let former_p95 = if p95_now == p95_before { ", as before".to_owned() } else { format!(" instead of {p95_before}") };
    let p95 = if compared_now.len() > 1 { format!(" (p95 {p95_now}{former_p95})") } else { String::new() };
    Some(format!("as recorded, {request} takes {mean}{p95}"))
}

/// Says which requests the table of `diff` covers; `None` if none were compared.
fn diff_legend(comparison: &RequestComparison) -> Option<String> {
    comparison.p95_seconds?;
    let which = if comparison.pairs > 0 { "completed both times" } else { "completed" };
    Some(format!("Rows add up to the mean of the requests that {which}; parallel steps share their time."))
}

/// Returns the table for the CSV of `diff`: the time by activity, if it is known, and then the time of every step.
fn csv_table(comparison: &RequestComparison, time_by_activity: Option<&TimeAttribution>) -> Table {
    let mut table = if let Some(time_by_activity) = time_by_activity {
        let is_short = false;
        attribution::table(time_by_activity, is_short)
    } else {
        let numbers = ["first", "second", "difference"].map(|key| Column::number(key, key));
        Table::new([Column::text("part", "part")].into_iter().chain(numbers).collect())
    };

    for Part { name, row, .. } in parts(comparison, usize::MAX) {
        let [before, now] = row.seconds;
        let seconds = [before, now, now - before].map(findings::number_cell);
        table.push([Cell::text(format!("step {name}"))].into_iter().chain(seconds).collect());
    }
    table
}
