//! Report of `brooks check` and `brooks baseline review`: verdict, differences, advice.

use std::fmt::Write as _;

use serde_json::{Value, json};

use crate::engine::OrderBy;
use crate::experiment::baseline::{
    AssertOutcome, BestTeam, CheckVerdict, ClaimStatus, Difference, MetricOutcome, Overall, PointOutcome, RuleOutcome,
};
use crate::problem::plural;
use crate::report::checks::result::CheckResult;
use crate::report::checks::scenario::tolerance;
use crate::report::checks::{check_curves, findings, steps};
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, TERMINAL_WIDTH, Table, Tint, markdown};

#[cfg(feature = "cli")]
pub(crate) use crate::report::checks::scenario::first_few;
pub use crate::report::checks::scenario::{
    CheckedScenario, claim_found, claim_name, difference, overall_of, reason, shown,
};

#[doc(hidden)]
pub use crate::compat::paths::report_check::*;

/// The start of every summary.
pub(crate) const SUMMARY_START: &str = "### brooks check";
/// Most rows of a printed table; files have all.
const MOST_ROWS: usize = 40;
/// Most rows of a table in a job summary.
#[cfg(feature = "cli")]
const SUMMARY_ROWS: usize = 200;

/// Builds a table with a row a figure of a point; all, or only the gravest verdicts.
pub fn table(entries: &[CheckedScenario], all: bool) -> Table {
    points(&CheckResult::all(entries), all)
}

/// Like [`table`]. With `all`, the findings of recordings follow their points.
pub(crate) fn points(entries: &[CheckResult], all: bool) -> Table {
    let mut table = Table::new(vec![
        Column::text("scenario", "scenario"),
        Column::text("point", "point"),
        Column::text("figure", "figure"),
        Column::number("recorded", "recorded"),
        Column::number("now", "now"),
        Column::number("difference", "difference [90 %]"),
        Column::number("ci90_low", "low"),
        Column::number("ci90_high", "high"),
        Column::number("tolerance", "tolerance"),
        Column::number("runs", "runs"),
        Column::text("method", "method"),
        Column::text("verdict", "verdict"),
    ]);
    // Equivalent figures are shown if there is no graver verdict.
    let gravest = entries.iter().flat_map(CheckResult::judged_points).map(|point| point.verdict).max();
    for entry in entries {
        let mut points: Vec<&PointOutcome> = if all { entry.points() } else { entry.judged_points() }.iter().collect();
        // A table that will be cut short starts with the gravest points.
        if !all && points.len() > MOST_ROWS {
            points.order_by_key(|point| std::cmp::Reverse(point.verdict));
        }
        for point in points {
            let wanted = |metric: &&MetricOutcome| {
                all || metric.verdict >= CheckVerdict::Inconclusive
                    || gravest == Some(CheckVerdict::Equivalent)
                        && metric.verdict == CheckVerdict::Equivalent
                        && point.most_moved().is_some_and(|most| most.held == metric.held)
            };
            for metric in point.metrics.iter().filter(wanted) {
                table.push(row(entry, point, metric));
            }
        }
        for row in entry.steps.iter().filter(|_| all).flat_map(|steps| findings::csv_rows(&entry.scenario, steps)) {
            table.push(row);
        }
    }
    table.retain(|column, _| all || !matches!(column.key.as_str(), "ci90_low" | "ci90_high"));
    table.retain(|column, _| all || entries.len() > 1 || column.key != "scenario");
    table
}

fn row(entry: &CheckResult, point: &PointOutcome, metric: &MetricOutcome) -> Vec<Cell> {
    let value = |value: Option<f64>| Cell::shown(value, |value| shown(metric.held.metric, value));
    let of = |part: fn(&Difference) -> f64| {
        Cell::shown(metric.difference.as_ref().map(part), |value| format!("{value:+.4}"))
    };
    let shown_difference = difference(metric).unwrap_or_else(|| number::NONE.to_owned());
    let tint = match metric.verdict {
        CheckVerdict::Worse => Tint::Bad,
        CheckVerdict::Better => Tint::Good,
        _ => Tint::Plain,
    };
    vec![
        Cell::text(entry.scenario.as_str()),
        Cell::text(entry.place(point)),
        Cell::text(metric.held.metric),
        value(metric.recorded),
        value(metric.now),
        Cell::number(metric.difference.map_or(f64::NAN, |d| d.estimate), shown_difference),
        of(|d| d.low),
        of(|d| d.high),
        Cell::number(metric.held.tolerance, tolerance(metric.held.tolerance)),
        Cell::count(point.runs as u64),
        Cell::optional(metric.difference, |difference| Cell::text(difference.method.name())),
        Cell::text(entry.verdict_in_files(metric.verdict)).tinted(tint),
    ]
}

/// Builds the table of rules that changed or have a reason to be looked at.
fn rules(entries: &[CheckResult]) -> Table {
    let names = ["scenario", "curve", "rule", "recorded", "now", "verdict"];
    let titles = ["scenario", "curve", "rule", "recorded [95 %]", "now [95 %]", "verdict"];
    let mut table = Table::new(names.iter().zip(titles).map(|(name, title)| Column::text(name, title)).collect());
    for entry in entries {
        for rule in entry.rules().iter().filter(|rule| rule.verdict.is_change() || !rule.reason.is_empty()) {
            let verdict = if rule.verdict.is_change() { "changed" } else { rule.verdict.name() };
            let verdict =
                if rule.reason.is_empty() { verdict.to_owned() } else { format!("{verdict}: {}", rule.reason) };
            let cells = [&entry.scenario, &rule.curve, &rule.rule, &rule.recorded, &rule.now, &verdict];
            table.push(cells.map(|text| Cell::text(text.as_str())).to_vec());
        }
    }
    table.retain(|column, _| entries.len() > 1 || column.key != "scenario");
    table.retain(|column, cells| column.key != "curve" || cells.iter().any(|cell| !cell.raw.is_empty()));
    table
}

fn claims(entries: &[CheckResult]) -> Table {
    let names = ["scenario", "claim", "found", "runs", "verdict"];
    let titles = ["scenario", "claim", "found [95 %]", "runs", "verdict"];
    let mut table = Table::new(names.iter().zip(titles).map(|(name, title)| Column::text(name, title)).collect());
    for entry in entries {
        for claim in &entry.claims {
            let cells = [entry.scenario.clone(), claim_name(claim), claim_found(claim), number::count(claim.runs)];
            let mut cells: Vec<Cell> = cells.into_iter().map(Cell::text).collect();
            let tint = if claim.status == ClaimStatus::Violated { Tint::Bad } else { Tint::Plain };
            cells.push(Cell::text(claim.status.name()).tinted(tint));
            table.push(cells);
        }
    }
    table.retain(|column, _| entries.len() > 1 || column.key != "scenario");
    table
}

fn skipped(entries: &[CheckResult]) -> Table {
    let mut table = Table::new(["scenario", "what", "why"].map(|name| Column::text(name, name)).into());
    for entry in entries {
        for skipped in &entry.skipped {
            table.push([&entry.scenario, &skipped.name, &skipped.reason].map(|text| Cell::text(text.as_str())).into());
        }
    }
    table.retain(|column, _| entries.len() > 1 || column.key != "scenario");
    table
}

/// Returns the gravest verdict of all scenarios.
pub fn overall(entries: &[CheckedScenario], strict: bool) -> Overall {
    entries.iter().map(|entry| entry.overall(strict)).max().unwrap_or(Overall::Pass)
}

fn gravest(entries: &[CheckResult], strict: bool) -> Overall {
    entries.iter().map(|entry| entry.overall(strict)).max().unwrap_or(Overall::Pass)
}

/// Returns text for a terminal: a line a scenario, tables of differences, advice.
pub fn to_text(entries: &[CheckedScenario], strict: bool, color: bool) -> String {
    text(&CheckResult::all(entries), strict, color)
}

pub(crate) fn text(entries: &[CheckResult], strict: bool, color: bool) -> String {
    let verdicts = entries.iter().flat_map(|entry| entry.headline(strict)).collect();
    document(entries, verdicts, MOST_ROWS).to_text(color, TERMINAL_WIDTH)
}

/// Returns the text of a review, without verdicts.
pub fn to_review(entries: &[CheckedScenario], color: bool) -> String {
    Review(&CheckResult::all(entries)).document(Detail::terminal(TERMINAL_WIDTH)).to_text(color, TERMINAL_WIDTH)
}

/// The differences of pending baselines.
pub(crate) struct Review<'a>(pub(crate) &'a [CheckResult]);

impl Report for Review<'_> {
    fn document(&self, detail: Detail) -> Document {
        let summaries = self.0.iter().map(|entry| format!("{}: {}", entry.scenario, entry.summary())).collect();
        document(self.0, summaries, if detail.is_terminal() { MOST_ROWS } else { usize::MAX })
    }

    fn json(&self) -> Value {
        let mut json = json(self.0, false);
        if let Some(keys) = json.as_object_mut() {
            keys.retain(|key, _| key != "verdict" && key != "strict");
        }
        json
    }

    fn csv(&self) -> String {
        points(self.0, true).to_csv()
    }
}

fn document(entries: &[CheckResult], headline: Vec<String>, most_points: usize) -> Document {
    let mut document = Document::default();
    document.headline(headline);
    for entry in entries {
        let Some(found) = entry.steps.as_ref().filter(|_| entry.shows_steps()) else { continue };
        document.gap().lines((entries.len() > 1).then(|| format!("{}:", entry.scenario)));
        let rows = if most_points > MOST_ROWS { most_points } else { steps::screen_rows(found) };
        document.table(steps::table(found, rows), TableFit::Wrap);
    }
    let mut points = points(entries, false);
    let more = points.rows().len().saturating_sub(most_points);
    points.truncate(most_points);
    for (table, more) in [(points, more), (rules(entries), 0), (claims(entries), 0)] {
        if !table.rows().is_empty() {
            document.gap().table(table, if more == 0 { TableFit::Wrap } else { TableFit::Whole });
            document.lines((more > 0).then(|| format!("  and {more} more: --format csv has all")));
        }
    }
    let talk: Vec<&String> = entries.iter().flat_map(|entry| entry.notes.iter().chain(&entry.advice)).collect();
    if !talk.is_empty() {
        document.gap().lines(talk);
    }
    document
}

/// Returns Markdown for a comment or a summary.
pub fn to_markdown(entries: &[CheckedScenario], strict: bool) -> String {
    summary(&CheckResult::all(entries), strict)
}

pub(crate) fn summary(entries: &[CheckResult], strict: bool) -> String {
    summary_with(entries, strict, usize::MAX)
}

/// Returns the summary of a check that has no results. A problem is its file, line and text.
#[cfg(feature = "cli")]
pub(crate) fn summary_of_problems(problems: &[(String, u32, String)]) -> String {
    let mut text = format!("{SUMMARY_START}: error\n\nThe check did not finish.\n\n");
    for line in problems.iter().flat_map(|(_, _, problem)| problem.lines()) {
        let _ = writeln!(text, "- {}", markdown(line));
    }
    text
}

/// Returns a summary of at most `room` bytes, which ends with a whole line.
#[cfg(feature = "cli")]
pub(crate) fn job_summary(entries: &[CheckResult], strict: bool, room: usize) -> String {
    const CUT: &str = "\nThe rest does not fit into a job summary; `--markdown FILE` writes all.\n";
    let mut text = summary_with(entries, strict, SUMMARY_ROWS) + "\n";
    if text.len() > room {
        let Some(room) = room.checked_sub(CUT.len()) else { return String::new() };
        text.truncate(text.as_bytes()[..room].iter().rposition(|byte| *byte == b'\n').map_or(0, |end| end + 1));
        if let Some(chart) = text.rfind("\n```mermaid").filter(|&chart| !text[chart..].contains("\n```\n")) {
            text.truncate(chart);
        }
        text += CUT;
    }
    text
}

fn summary_with(entries: &[CheckResult], strict: bool, most_rows: usize) -> String {
    let overall = gravest(entries, strict);
    let is_undecided = overall == Overall::Pass && entries.iter().any(CheckResult::is_excused);
    let mut text = format!("{SUMMARY_START}: {}\n\n", if is_undecided { "undecided" } else { overall.name() });
    let mut gravest_first: Vec<&CheckResult> = entries.iter().collect();
    gravest_first.order_by_key(|entry| std::cmp::Reverse(entry.overall(strict)));
    for entry in &gravest_first {
        let _ = writeln!(text, "- **{}**", markdown(&entry.verdict(strict)));
        if let Some(change) = entry.change.headline(entry.rules()) {
            let _ = writeln!(text, "  - {}", markdown(&change));
        }
    }
    for entry in gravest_first {
        if let Some(found) = entry.steps.as_ref().filter(|_| entry.shows_steps() || !entry.has_judged_points()) {
            let table = steps::table(found, MOST_ROWS).to_markdown();
            let _ = write!(text, "\n#### {}: steps of a request\n\n{table}", markdown(&entry.scenario));
        }
        if let Some(checked) = entry.checked.as_ref().filter(|_| entry.shows_curves()) {
            text += &check_curves::to_markdown(&entry.scenario, &entry.axes, checked);
            if !entry.has_judged_points() {
                text +=
                    "\nThese times include the provider's speed and the luck of each recording, so the steps decide.\n";
            }
        }
    }
    for (title, mut table) in [
        ("Differences", points(entries, false)),
        ("Fits", rules(entries)),
        ("Claims", claims(entries)),
        ("Not checked", skipped(entries)),
    ] {
        if !table.rows().is_empty() {
            let more = table.rows().len().saturating_sub(most_rows);
            table.truncate(most_rows);
            let _ = write!(text, "\n#### {title}\n\n{}", table.to_markdown());
            if more > 0 {
                let _ = writeln!(text, "\nNot shown: {}. `--markdown FILE` writes all.", plural(more, "more row"));
            }
        }
    }
    for line in entries.iter().flat_map(|entry| entry.notes.iter().chain(&entry.advice)) {
        let _ = write!(text, "\n{}\n", markdown(line));
    }
    text
}

/// Returns the JSON that is added to a document.
pub fn to_json(entries: &[CheckedScenario], strict: bool) -> Value {
    json(&CheckResult::all(entries), strict)
}

pub(crate) fn json(entries: &[CheckResult], strict: bool) -> Value {
    let number = |value: f64| if value.is_finite() { Value::from(value) } else { Value::Null };
    let percent = |value: f64| number(100.0 * value);
    let of_metric = |entry: &CheckResult, metric: &MetricOutcome| {
        let d = metric.difference;
        json!({
            "metric": metric.held.metric, "verdict": entry.verdict_in_files(metric.verdict),
            "tolerance": metric.held.tolerance, "recorded": metric.recorded, "now": metric.now,
            "difference_percent": d.map(|d| percent(d.estimate)), "ci90": d.map(|d| [percent(d.low), percent(d.high)]),
            "method": d.map(|d| d.method.name()),
        })
    };
    let of_point = |entry: &CheckResult, point: &PointOutcome| {
        let makespan = point.metrics.first().filter(|metric| metric.held.metric == "makespan_s");
        let d = makespan.and_then(|metric| metric.difference);
        // Identical runs have a difference of exactly 0.
        let same = (point.verdict == CheckVerdict::Identical).then_some(0.0);
        let axes: serde_json::Map<String, Value> =
            entry.axes.iter().zip(&point.axes).map(|(name, value)| (name.clone(), value.as_str().into())).collect();
        json!({
            "scenario": entry.scenario, "agents": point.agents, "architecture": point.architecture, "axes": axes,
            "verdict": entry.verdict_in_files(point.verdict), "runs": point.runs,
            "difference_percent": d.map(|d| percent(d.estimate)).or(same.map(number)),
            "ci90": d.map(|d| [percent(d.low), percent(d.high)]).or(same.map(|_| [number(0.0), number(0.0)])),
            "metrics": point.metrics.iter().map(|metric| of_metric(entry, metric)).collect::<Vec<_>>(),
        })
    };
    let of_rule = |entry: &CheckedScenario, rule: &RuleOutcome| {
        let verdict = if rule.verdict.is_change() { "changed" } else { rule.verdict.name() };
        json!({
            "scenario": entry.scenario, "curve": rule.curve, "rule": rule.rule, "recorded": rule.recorded,
            "now": rule.now, "verdict": verdict, "reason": rule.reason,
        })
    };
    let of_claim = |entry: &CheckedScenario, claim: &AssertOutcome| {
        json!({
            "scenario": entry.scenario, "claim": claim_name(claim), "verdict": claim.status.name(), "at": claim.witness,
            "found": claim.found.map(|found| number(found.estimate)),
            "ci95": claim.found.map(|found| [number(found.low()), number(found.high())]), "runs": claim.runs,
            "reason": claim.text,
        })
    };
    let of_entry = |entry: &CheckResult| {
        let mut json = json!({
            "scenario": entry.scenario, "source": entry.source, "baseline": entry.baseline, "seed": entry.seed,
            "replications": entry.replications, "verdict": entry.overall(strict).name(), "notes": entry.notes,
        });
        json["not_checked"] = entry.skipped.iter().map(|it| json!({ "name": it.name, "reason": it.reason })).collect();
        json["best_teams"] = entry.change.teams.iter().map(best_team_json).collect();
        if entry.is_excused() {
            json["undecided"] = true.into();
        }
        if let Some(found) = &entry.steps {
            steps::extend_json(&mut json, found);
        }
        json
    };
    let points = entries.iter().flat_map(|entry| entry.points().iter().map(move |point| of_point(entry, point)));
    let rules = entries.iter().flat_map(|entry| entry.rules().iter().map(move |rule| of_rule(entry, rule)));
    let claims = entries.iter().flat_map(|entry| entry.claims.iter().map(move |claim| of_claim(entry, claim)));
    json!({
        "verdict": gravest(entries, strict).name(),
        "strict": strict,
        "scenarios": entries.iter().map(of_entry).collect::<Vec<_>>(),
        "points": points.collect::<Vec<_>>(),
        "rules": rules.collect::<Vec<_>>(),
        "asserts": claims.collect::<Vec<_>>(),
    })
}

fn best_team_json(team: &BestTeam) -> Value {
    let [before, now] =
        [&team.before, &team.now].map(|point| json!({ "agents": point.agents, "architecture": point.architecture }));
    json!({ "condition": team.condition, "before": before, "now": now })
}
