//! Builds the report of `brooks check` and `brooks baseline review` as text and JSON: the verdict, the differences from
//! the baseline, and the advice.
//!
//! Each *entry* is the result of one scenario. A *point* is one team size and setting of its sweep, and a *figure* is a
//! metric measured at a point.

use serde_json::{Value, json};

use crate::experiment::baseline::{AssertOutcome, CheckVerdict, MetricOutcome, Overall, PointOutcome, RuleOutcome};
use crate::prediction::answer::BestTeam;
use crate::problem::{one_line, plural};
use crate::record::MAKESPAN_KEY;
use crate::report::checks::check_curves::MOST_CURVES;
use crate::report::checks::result::CheckResult;
use crate::report::checks::tables::{MOST_ROWS, claims, differences, rules};
use crate::report::checks::{run_tables, series, series_tables, steps, timing_tables, timings};
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::wording::ledger;

pub(crate) use crate::report::checks::tables::points;

#[cfg(feature = "cli")]
pub(crate) use crate::report::checks::scenario::first_few;
pub(crate) use crate::report::checks::scenario::{claim_found, claim_name};

fn gravest_verdict(entries: &[CheckResult], strict: bool) -> Overall {
    entries.iter().map(|entry| entry.overall(strict)).max().unwrap_or(Overall::Pass)
}

pub(crate) fn screen(entries: &[CheckResult], strict: bool, length: Length) -> Document {
    let verdicts: Vec<String> = entries.iter().flat_map(|entry| entry.headline(strict)).collect();
    let causes =
        entries.iter().filter_map(|entry| Some(format!("{}: {}", entry.scenario, entry.leading_cause(strict)?)));
    document(entries, &verdicts, &causes.collect::<Vec<_>>(), length)
}

/// The differences of pending baselines.
pub(crate) struct Review<'a>(pub(crate) &'a [CheckResult]);

impl Report for Review<'_> {
    fn document(&self, detail: Detail) -> Document {
        let Review(entries) = *self;
        let summaries: Vec<String> =
            entries.iter().map(|entry| format!("{}: {}", entry.scenario, entry.summary())).collect();
        let on_screen = if detail.is_verbose { Length::Verbose } else { Length::Screen };
        document(entries, &summaries, &[], if detail.is_terminal() { on_screen } else { Length::Full })
    }

    fn json(&self) -> Value {
        // A review has the JSON of a check, but it passes no verdict.
        let Review(entries) = *self;
        let mut json = json(entries, false);
        if let Some(keys) = json.as_object_mut() {
            keys.retain(|key, _| key != "verdict" && key != "strict");
        }
        json
    }

    fn csv(&self) -> String {
        let Review(entries) = *self;
        points(entries, true).to_csv()
    }
}

/// Whether the tables of a report are cut short for a terminal.
#[derive(Clone, Copy)]
pub(crate) enum Length {
    Screen,
    /// Like `Screen`, but measured curves and runs are shown even if they pass, and points have their runs and method.
    Verbose,
    Full,
}

/// Lays out the headline, the tables and the remarks. `said_above` has the notes that the headline replaces.
fn document(entries: &[CheckResult], headline: &[String], said_above: &[String], length: Length) -> Document {
    let mut document = Document::default();
    document.headline(headline.iter().map(|line| one_line(line)));
    add_run_tables(&mut document, entries, length);
    add_series_tables(&mut document, entries, length);
    add_step_tables(&mut document, entries, length);
    add_timing_tables(&mut document, entries, length);
    add_point_table(&mut document, entries, length);
    for table in [rules(entries), claims(entries)] {
        if !table.rows().is_empty() {
            document.gap().table(table, TableFit::Wrap);
        }
    }

    let remarks = entries.iter().flat_map(|entry| entry.notes.iter().chain(&entry.advice));
    let remarks: Vec<&String> = remarks.filter(|remark| !said_above.contains(remark)).collect();
    if !remarks.is_empty() {
        document.gap().lines(remarks.into_iter().map(|remark| one_line(remark)));
    }
    document
}

/// Returns the line that names a scenario above its table, if there are several scenarios.
fn label(entries: &[CheckResult], entry: &CheckResult) -> Option<String> {
    (entries.len() > 1).then(|| format!("{}:", one_line(&entry.scenario)))
}

/// Adds a table of figures for each scenario that compares two runs. The short screen omits it if nothing has changed.
fn add_run_tables(document: &mut Document, entries: &[CheckResult], length: Length) {
    for entry in entries {
        let Some(words) = entry.run_words() else { continue };
        let allows_better = false;
        let is_notable = entry.run_leads() && words.run.decisive(allows_better).is_some();
        if is_notable || !matches!(length, Length::Screen) {
            document.gap().lines(label(entries, entry)).table(run_tables::table(words), TableFit::Wrap);
        }
    }
}

/// Adds the table of sizes for each series, and then the figures of its worst size, or with `-v` those of all sizes. The
/// short screen omits both if nothing has changed.
fn add_series_tables(document: &mut Document, entries: &[CheckResult], length: Length) {
    let is_short = matches!(length, Length::Screen);
    for entry in entries {
        let Some(words) = entry.series_words() else { continue };
        let Some(worst) = words.worst() else { continue };
        if is_short && words.stated_verdict(worst) < CheckVerdict::Inconclusive {
            continue;
        }

        let (table, remark) = series_tables::table(words, MOST_ROWS);
        document.gap().lines(label(entries, entry)).table(table, TableFit::Wrap).lines(remark);
        for size in words.series.sizes.iter().filter(|size| !is_short || size.point == worst.point) {
            document.gap().line(format!("{}:", series::team(&size.point)));
            document.table(run_tables::table(words.at(size)), TableFit::Wrap);
        }
    }
}

/// Adds a table of roles and tools for each scenario that compares two recordings and does not pass.
fn add_step_tables(document: &mut Document, entries: &[CheckResult], length: Length) {
    for entry in entries {
        let Some(comparison) = &entry.steps else { continue };
        if !entry.shows_steps() {
            continue;
        }

        document.gap().lines(label(entries, entry));
        let rows = match length {
            Length::Screen | Length::Verbose => steps::screen_rows(comparison),
            Length::Full => usize::MAX,
        };
        document.table(steps::table(comparison, rows), TableFit::Wrap);
    }
}

/// Adds a table for each measured curve that has a finding, the gravest first.
fn add_timing_tables(document: &mut Document, entries: &[CheckResult], length: Length) {
    for entry in entries {
        let Some(comparison) = &entry.timings else { continue };
        let mut curves = timings::gravest_first(comparison, entry.allowed.better);
        curves.retain(|curve| !curve.sizes.is_empty());
        let mut omitted_curves = 0;
        if matches!(length, Length::Screen) {
            curves.retain(|curve| !curve.findings.is_empty());
            omitted_curves = curves.len().saturating_sub(MOST_CURVES);
            curves.truncate(MOST_CURVES);
        }

        for curve in curves {
            let mut names = Vec::new();
            if entries.len() > 1 {
                names.push(entry.scenario.as_str());
            }
            if !curve.name.is_empty() {
                names.push(curve.name.as_str());
            }
            let verdict = if comparison.is_identical {
                CheckVerdict::Identical
            } else {
                timings::stated_verdict(curve, entry.allowed.better)
            };
            let verdict = verdict.name();
            document.gap().lines((!names.is_empty()).then(|| format!("{} ({verdict}):", one_line(&names.join(", ")))));

            let table = timing_tables::table(comparison, curve, MOST_ROWS);
            let remark = timing_tables::omitted_sizes(curve, &table);
            document.table(table, TableFit::Wrap).lines(remark);
        }
        if omitted_curves > 0 {
            document.gap().line(format!("Not shown: {}. -v shows all.", plural(omitted_curves, "more curve")));
        }
    }
}

/// Adds the table of the points that differ.
fn add_point_table(document: &mut Document, entries: &[CheckResult], length: Length) {
    let max_rows = match length {
        Length::Screen | Length::Verbose => MOST_ROWS,
        Length::Full => usize::MAX,
    };
    let mut table = differences(entries, max_rows);
    if matches!(length, Length::Screen) {
        table.retain(|column, _| !matches!(column.key.as_str(), "runs" | "method"));
    }
    let omitted_rows = table.rows().len().saturating_sub(max_rows);
    table.truncate(max_rows);
    if table.rows().is_empty() {
        return;
    }

    // A table that was cut short is not wrapped, so each of its rows takes one line.
    let fit = if omitted_rows == 0 { TableFit::Wrap } else { TableFit::Whole };
    let omission = (omitted_rows > 0).then(|| format!("  and {omitted_rows} more: --format csv has all"));
    document.gap().table(table, fit);
    document.lines(omission);
}

/// Like [`json`], with the `problems` of the scenarios that have no result. A problem is a file, a line and a text. A
/// check with problems has not passed.
#[cfg(feature = "cli")]
pub(crate) fn json_with_errors(entries: &[CheckResult], problems: &[(String, u32, String)], strict: bool) -> Value {
    let mut json = json(entries, strict);
    if !problems.is_empty() {
        json["verdict"] = gravest_verdict(entries, strict).max(Overall::Inconclusive).name().into();
        json["errors"] =
            problems.iter().map(|(file, line, text)| json!({ "file": file, "line": line, "message": text })).collect();
    }
    json
}

fn json(entries: &[CheckResult], strict: bool) -> Value {
    let points = entries.iter().flat_map(|entry| entry.points().iter().map(move |point| point_json(entry, point)));
    let rules = entries.iter().flat_map(|entry| entry.rules().iter().map(move |rule| rule_json(entry, rule)));
    let claims = entries.iter().flat_map(|entry| entry.claims.iter().map(move |claim| claim_json(entry, claim)));
    json!({
        "verdict": gravest_verdict(entries, strict).name(),
        "strict": strict,
        "scenarios": entries.iter().map(|entry| scenario_json(entry, strict)).collect::<Vec<_>>(),
        "points": points.collect::<Vec<_>>(),
        "rules": rules.collect::<Vec<_>>(),
        "asserts": claims.collect::<Vec<_>>(),
    })
}

fn scenario_json(entry: &CheckResult, strict: bool) -> Value {
    let mut json = json!({
        "scenario": entry.scenario, "source": entry.source, "baseline": entry.baseline, "seed": entry.simulated_seed(),
        "replications": entry.replications, "verdict": entry.overall(strict).name(), "notes": entry.notes,
    });
    json["not_checked"] =
        entry.skipped.iter().map(|check| json!({ "name": check.name, "reason": check.reason })).collect();
    json["edits"] = json!(entry.edits);
    // The JSON format calls the omissions "reservations".
    json["reservations"] = entry.omissions().iter().map(|(_, text)| text.as_str()).collect();
    json["best_teams"] =
        entry.change.study.teams.iter().filter(|team| !team.is_one_sided()).map(best_team_json).collect();

    if let Some(ledger) = &entry.ledger {
        json["ledger"] = ledger::to_json(ledger);
    }
    if let Some(comparison) = &entry.steps {
        steps::extend_json(&mut json, comparison);
    }
    if let Some(time) = entry.time {
        let [before, now] = time.seconds;
        json["recorded_s"] = json!([(!time.is_simulated).then_some(before), now]);
    }
    if let Some(run) = &entry.run {
        json["run"] = run_tables::to_json(run);
    }
    if let Some(comparison) = &entry.timings {
        json["timings"] = timing_tables::to_json(comparison);
    }
    if let Some(words) = entry.series_words() {
        json["series"] = series_tables::to_json(words);
    }
    json
}

fn point_json(entry: &CheckResult, point: &PointOutcome) -> Value {
    // If the makespan was compared, it is the first metric.
    let makespan = point.metrics.first().filter(|metric| metric.held.metric == MAKESPAN_KEY);
    let (estimate, interval) = match makespan.and_then(|metric| metric.difference) {
        Some(difference) => {
            (percent_json(difference.estimate), json!([percent_json(difference.low), percent_json(difference.high)]))
        }
        // Identical runs have a difference of exactly 0.
        None if point.verdict == CheckVerdict::Identical => (json!(0.0), json!([0.0, 0.0])),
        None => (Value::Null, Value::Null),
    };

    let axes: serde_json::Map<String, Value> =
        entry.axes().iter().zip(&point.axes).map(|(name, value)| (name.clone(), value.as_str().into())).collect();
    json!({
        "scenario": entry.scenario, "agents": point.agents, "architecture": point.architecture, "axes": axes,
        "verdict": entry.reported_verdict_name(point.verdict), "runs": point.runs,
        "difference_percent": estimate, "ci90": interval,
        "metrics": point.metrics.iter().map(|metric| metric_json(entry, metric)).collect::<Vec<_>>(),
    })
}

fn metric_json(entry: &CheckResult, metric: &MetricOutcome) -> Value {
    let difference = metric.difference;
    json!({
        "metric": metric.held.metric, "verdict": entry.reported_verdict_name(metric.verdict),
        "tolerance": metric.held.tolerance, "recorded": metric.recorded, "now": metric.now,
        "difference_percent": difference.map(|difference| percent_json(difference.estimate)),
        "ci90": difference.map(|difference| [percent_json(difference.low), percent_json(difference.high)]),
        "method": difference.map(|difference| difference.method.name()),
    })
}

fn rule_json(entry: &CheckResult, rule: &RuleOutcome) -> Value {
    let verdict = if rule.verdict.is_change() { "changed" } else { rule.verdict.name() };
    json!({
        "scenario": entry.scenario, "curve": rule.curve, "rule": rule.rule, "recorded": rule.recorded,
        "now": rule.now, "verdict": verdict, "reason": rule.reason,
    })
}

fn claim_json(entry: &CheckResult, claim: &AssertOutcome) -> Value {
    json!({
        "scenario": entry.scenario, "claim": claim_name(claim), "verdict": claim.status.name(), "at": claim.witness,
        "found": claim.found.map(|value| value.estimate),
        "ci95": claim.found.map(|value| [value.low(), value.high()]), "runs": claim.runs,
        "reason": claim.text,
    })
}

/// Returns a share in percent, or null if it is not finite.
fn percent_json(share: f64) -> Value {
    Value::from(100.0 * share)
}

fn best_team_json(team: &BestTeam) -> Value {
    let [earlier_slots, slots] = team.slots.as_ref().map_or_default(|(_, counts)| *counts);
    let [before, now] = [(&team.before, earlier_slots), (&team.now, slots)]
        .map(|(point, slots)| json!({ "agents": point.agents, "architecture": point.architecture, "slots": slots }));
    let loss = team.ranking.as_ref().and_then(|ranking| Some(ranking.causes.first()?.cause.kind.key));
    json!({ "condition": team.condition, "before": before, "now": now, "loss": loss })
}
