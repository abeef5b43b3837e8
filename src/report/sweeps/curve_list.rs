//! The curves of a sweep in one table, for a report that has no room for one table per curve.

use crate::experiment::result::evenly;
use crate::experiment::{Curve, PointResult, SweepResult};
use crate::problem::one_line;
use crate::report::document::{Document, TableFit};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::sweep_table::speedup_title;

/// Adds a table with the fastest team of each curve. If there are more than `most` curves, the table shows an evenly
/// spaced sample of them.
pub(super) fn add(document: &mut Document, sweep: &SweepResult, curves: &[Curve<'_>], most: usize) {
    let mut table = Table::new(vec![
        Column::text("curve", "curve"),
        Column::number("agents", "agents"),
        Column::number("speedup", speedup_title(&sweep.baseline)),
        Column::number("time", "mean time"),
    ]);
    for curve in evenly(curves.len(), most).into_iter().map(|index| &curves[index]) {
        let Some(best) = fastest_team(curve) else { continue };
        table.push(vec![
            Cell::text(one_line(curve.name())),
            Cell::count(u64::from(best.agents)),
            Cell::speedup(best.speedup.map(|speedup| speedup.estimate)),
            Cell::shown(mean_time(best), number::seconds),
        ]);
    }

    let [shown, all] = [table.rows().len(), curves.len()].map(|count| number::count(count as u64));
    let which = if shown == all { "each curve".to_owned() } else { format!("{shown} of {all} curves") };
    let caption = format!("The fastest team of {which} (--wide prints every curve, and -o DIR saves them):");
    document.captioned_table(&caption, table, TableFit::Whole).gap();
}

/// Returns the team with the highest merit on a curve. Of several equal teams, the first is returned.
fn fastest_team<'a>(curve: &Curve<'a>) -> Option<&'a PointResult> {
    // `max_by` returns the last of equal elements, so the rows are reversed.
    curve.rows.iter().copied().rev().max_by(|a, b| merit(a).total_cmp(&merit(b)))
}

fn mean_time(row: &PointResult) -> Option<f64> {
    row.metric("makespan_s").map(|time| time.mean)
}

/// Ranks a team by its speedup. Without a baseline there is no speedup, and the time decides.
fn merit(row: &PointResult) -> f64 {
    match row.speedup {
        Some(speedup) => speedup.estimate,
        None => mean_time(row).map_or(0.0, f64::recip),
    }
}
