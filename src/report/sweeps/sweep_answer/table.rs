//! The short table of a sweep: the advised teams and their main alternatives.

use crate::engine::SortedSet;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::sweep_answer::view::SweepView;
use crate::report::sweeps::sweep_table::speedup_title;
use crate::report::wording::outcome;

/// Most rows of the table.
pub(super) const MOST_ROWS: usize = 12;

/// Columns by importance, for tables that have to be narrow.
pub(super) const IMPORTANT: [&str; 11] = [
    "team",
    "time",
    "metric",
    "completed",
    "quality",
    "cost",
    "tokens",
    "response_p95",
    "simulated",
    "range",
    "speedup",
];

/// Builds the table with about `most` rows.
pub(super) fn table(view: &SweepView<'_>, most: usize) -> Table {
    let mut columns = outcome::columns();
    columns.extend([
        Column::number("metric", view.title),
        Column::number("speedup", speedup_title(&view.sweep.baseline)),
        Column::number("completed", "completed"),
    ]);
    let mut table = Table::new(columns);
    let advised = view.advised_rows();
    for index in shown_rows(view, &advised, most) {
        let (row, team) = (&view.sweep.rows[index], view.advice.outcomes[index].as_ref());
        let mark = view.findings.focus.overload(row).map_or("", |_| " (overloaded)");
        let name = view.team(index) + &view.settings(index, &view.advice.conditions) + mark;
        let correction = team.and_then(|team| team.correction).unwrap_or(1.0);
        let mut cells = outcome::cells(&name, team, advised.contains(&index));
        cells.extend([
            Cell::shown(view.value(index).filter(|_| view.has_extra_metric()).map(|value| value.estimate), view.show),
            Cell::ratio(row.speedup.map(|speedup| speedup.estimate / correction)),
            Cell::shown(Some(row.completed as f64 / row.runs.max(1) as f64), number::percent_of),
        ]);
        // One agent is the first point of every architecture's curve.
        let is_twin = |known: &Vec<Cell>| known[0].raw[2..] == cells[0].raw[2..];
        if advised.contains(&index) || !table.rows().iter().any(is_twin) {
            table.push(cells);
        }
    }
    outcome::drop_uninformative(&mut table);
    let metric = view.advice.metric.as_str();
    table.retain(|column, _| match column.key.as_str() {
        "speedup" => metric == "makespan_s",
        "completed" => metric != "completed",
        _ => true,
    });
    table
}

/// Selects the rows: all if they fit; else the advised curve in outline, then the best point of each other curve.
fn shown_rows(view: &SweepView<'_>, advised: &[usize], most: usize) -> Vec<usize> {
    let all = view.curves.concat();
    if all.len() <= most {
        return all;
    }
    if advised.is_empty() || advised.len() > MOST_ROWS {
        return spread(&all, most);
    }
    let mut shown: SortedSet<usize> = advised.iter().copied().collect();
    let (own, others): (Vec<&Vec<usize>>, Vec<&Vec<usize>>) =
        view.curves.iter().partition(|curve| view.choice().is_some_and(|choice| curve.contains(&choice.team)));
    if let Some((choice, curve)) = view.choice().zip(own.first()) {
        shown.extend([choice.fastest].into_iter().chain(choice.lower_quality));
        // Rows that are already shown leave room for more.
        let fits = |&count: &usize| {
            shown.len() + spread(curve, count).iter().filter(|&row| !shown.contains(row)).count() <= most
        };
        let count =
            if others.is_empty() { (3..=7).rfind(fits).unwrap_or(2) } else { most.saturating_sub(2).clamp(2, 3) };
        shown.extend(spread(curve, count));
    }
    for curve in others.iter().filter(|curve| !curve.iter().any(|row| advised.contains(row))) {
        if shown.len() < most {
            shown.extend(view.advice.choose(curve).map(|choice| choice.team).or(curve.last().copied()));
        }
    }
    if own.is_empty() {
        // Under several conditions, the remaining room is divided among the curves.
        let each = most.saturating_sub(shown.len()) / others.len().max(1);
        shown.extend(others.iter().filter(|_| each > 1).flat_map(|curve| spread(curve, each)));
    }
    own.into_iter().chain(others).flatten().copied().filter(|row| shown.contains(row)).collect()
}

/// Picks up to `most` rows at even distances, including the first and the last.
fn spread(rows: &[usize], most: usize) -> Vec<usize> {
    let mut picked: Vec<usize> = (0..most).map(|step| rows[step * (rows.len() - 1) / (most - 1)]).collect();
    picked.dedup();
    picked
}
