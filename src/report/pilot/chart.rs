//! The chart of a pilot: accuracy against cost, with a curve for each team.
//!
//! A pilot is a table of answers that models gave to sample tasks. Each mark on a curve is one number of answers per
//! task.

use crate::experiment::pilot::{PilotSweep, VoteRow};
use crate::report::pilot::words::{short_name, votes};
use crate::report::render::chart::axis::{AxisRange, ChartAxis};
use crate::report::render::chart::panel_chart::{ChartLine, ChartMark, ChartPanel, PanelChart, Stroke};
use crate::report::render::number;
use crate::team::VoteRule;

/// More curves than this cannot be told apart.
const MAX_CURVES: usize = 6;

/// The factor by which the cost axis extends beyond the cheapest and the costliest mark.
const COST_MARGIN: f64 = 1.2;
/// The share of tasks by which the accuracy axis extends beyond the marks.
const ACCURACY_MARGIN: f64 = 0.02;

/// Reads one measure of cost from a row.
type Cost = fn(&VoteRow) -> Option<f64>;

pub(super) fn accuracy_by_cost(sweep: &PilotSweep<'_>) -> PanelChart {
    let (curves, curve_count) = shown_curves(sweep);
    let rows: Vec<&VoteRow> = curves.iter().flatten().copied().collect();
    let (cost, x) = cost_axis(&rows);

    let (min_cost, max_cost) = extent(rows.iter().copied().filter_map(cost));
    // Only the first curve has intervals.
    let intervals = curves.iter().take(1).flatten().flat_map(|row| [row.accuracy.low, row.accuracy.high]);
    let (low, high) = extent(rows.iter().map(|row| row.accuracy.estimate).chain(intervals));

    let scope =
        if curve_count > curves.len() { format!("{} of {curve_count} teams. ", curves.len()) } else { String::new() };
    let panel = ChartPanel {
        title: format!("Accuracy against {}", x.title),
        subtitle: format!(
            "{scope}Numbers are answers per task, whiskers are 90 % intervals, and the ring is the advice."
        ),
        x: x.within(AxisRange { low: min_cost / COST_MARGIN, high: max_cost * COST_MARGIN, is_log: true }),
        y: ChartAxis::new("tasks right", number::percent_of).within(AxisRange {
            low: (low - ACCURACY_MARGIN).max(0.0),
            high: (high + ACCURACY_MARGIN).min(1.0),
            is_log: false,
        }),
        lines: curves.iter().enumerate().map(|(style, curve)| series(sweep, curve, style, cost)).collect(),
        ..ChartPanel::default()
    };
    panel.alone()
}

/// Chooses the first measure of cost that is positive in every row: money, tokens, or else the number of answers.
fn cost_axis(rows: &[&VoteRow]) -> (Cost, ChartAxis) {
    let axes: [(Cost, ChartAxis); 2] = [
        (|row| row.usage.cost, ChartAxis::new("cost per task", number::money)),
        (|row| row.usage.tokens(), ChartAxis::new("tokens per task", number::tokens)),
    ];
    let known = axes.into_iter().find(|(cost, _)| rows.iter().all(|row| cost(row).is_some_and(|cost| cost > 0.0)));
    let by_count: Cost = |row| Some(row.answers());
    known.unwrap_or_else(|| (by_count, ChartAxis::new("answers per task", number::plain)))
}

/// Builds the series of one team. Only the first series, with style 0, has intervals and labels.
fn series(sweep: &PilotSweep<'_>, curve: &[&VoteRow], style: usize, cost: Cost) -> ChartLine {
    let tested = if curve[0].rule == VoteRule::FirstRight { ", tested" } else { "" };
    let name = format!("{}{tested}", short_name(sweep, &curve[0].team));
    let is_first = style == 0;

    let mut marks = Vec::new();
    for &row in curve {
        let advised = sweep.advised(row.rule);
        marks.push(ChartMark {
            is_peak: false,
            x: cost(row).unwrap_or_default(),
            y: row.accuracy.estimate,
            interval: is_first.then_some((row.accuracy.low, row.accuracy.high)),
            title: format!("{name}, {}: {} right", votes(row.votes, row), number::percent(row.accuracy.estimate)),
            label: if is_first { row.votes.to_string() } else { String::new() },
            is_pale: false,
            is_ringed: advised.team == row.team && advised.votes == row.votes,
        });
    }
    ChartLine::series(name, style, Stroke::Solid, marks)
}

/// Returns the smallest and the largest of some non-negative values.
fn extent(values: impl Iterator<Item = f64>) -> (f64, f64) {
    values.fold((f64::INFINITY, 0.0), |(low, high), value| (low.min(value), high.max(value)))
}

fn best_accuracy(curve: &[&VoteRow]) -> f64 {
    let (_, highest) = extent(curve.iter().map(|row| row.accuracy.estimate));
    highest
}

/// Returns the cost of one answer, in money if that is known and else in tokens.
fn answer_price(row: &VoteRow) -> Option<f64> {
    Some(row.usage.cost.or(row.usage.tokens())? / row.answers())
}

/// Returns the curves to draw, and the number of all curves. The advised curves come first, then the cheapest, and
/// then the most accurate.
fn shown_curves<'a>(sweep: &'a PilotSweep<'_>) -> (Vec<Vec<&'a VoteRow>>, usize) {
    let mut curves: Vec<Vec<&VoteRow>> =
        sweep.rows.chunk_by(|a, b| a.team == b.team && a.rule == b.rule).map(|rows| rows.iter().collect()).collect();
    let (cheapest, _) = extent(sweep.rows.iter().filter_map(answer_price));
    curves.sort_by(|a, b| best_accuracy(b).total_cmp(&best_accuracy(a)));
    // The sort is stable, so accuracy breaks ties. `false` sorts first: the advised team, and then the cheapest.
    curves.sort_by_cached_key(|curve| {
        let is_cheapest = curve.iter().any(|row| answer_price(row).is_some_and(|price| price <= cheapest));
        let is_advised = curve[0].team == sweep.advice_for(curve[0].rule).team;
        (!is_advised, !is_cheapest)
    });

    let total = curves.len();
    curves.truncate(MAX_CURVES);
    (curves, total)
}
