//! The verdicts on many curves: the speedups of the best, a typical and a falling curve by size, each below its law and
//! beside Gunther's prediction.

use crate::experiment::result::evenly;
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::findings::MainCause;
use crate::experiment::summary::highlights::LawCurves;
use crate::experiment::summary::law_test::HOLDS_WITHIN;
use crate::experiment::summary::verdict::{JudgedTeam, LawVerdict};
use crate::problem::one_line;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::verdict_table::VerdictTable;
use crate::report::sweeps::verdict_table::words::{self, speedup};
use crate::report::wording::findings::{LawLayout, ToldFinding};
use crate::report::wording::terms::Terms;
use crate::report::wording::{causes, conditions};

/// The table has about this many sizes.
const MOST_SIZES: usize = 6;
/// The role of the curve that declines most.
const FALLING: &str = "falling";

/// A curve of the table, with the reason why it is shown.
struct TableCurve<'a> {
    role: &'static str,
    verdict: &'a LawVerdict,
    /// True if this best or typical curve is also the one that falls most.
    also_falls: bool,
}

pub(super) fn table(summary: &SweepSummary, terms: Terms) -> VerdictTable {
    let groups: Vec<Vec<TableCurve<'_>>> =
        summary.highlights.laws.iter().map(|law| shown_curves(summary, law)).collect();
    let sizes = shown_sizes(&groups);

    let corner = if terms.is_workflow { "speedup by concurrency" } else { "speedup by number of agents" };
    let mut columns = vec![Column::text("curve", corner)];
    columns.extend(sizes.iter().map(|size| Column::number(&size.to_string(), &size.to_string())));
    columns.extend([Column::number("gunther", "Gunther"), Column::number("gunther_error", "error")]);
    let mut table = Table::new(columns);
    for group in &groups {
        add_curves(&mut table, summary, group, &sizes);
    }
    table.retain(|_, cells| cells.iter().any(|cell| !cell.raw.is_empty()));

    let notes = [Some(serial_laws_note(summary)), gunther_note(summary, terms)].into_iter().flatten().collect();
    VerdictTable { loss: typical_loss(summary), ..VerdictTable::of_parts(LawLayout::ManyCurves, vec![table], notes) }
}

fn shown_curves<'a>(summary: &'a SweepSummary, law: &LawCurves) -> Vec<TableCurve<'a>> {
    let falling = law.falling.iter().map(|(curve, _)| (FALLING, curve));
    let mut shown: Vec<TableCurve<'a>> = Vec::new();
    for (role, curve) in [("best", &law.best), ("typical", &law.typical)].into_iter().chain(falling) {
        let verdict = summary.verdicts.of_row(curve.largest().point).filter(|verdict| verdict.is_telling());
        let Some(verdict) = verdict else { continue };
        match shown.iter_mut().find(|earlier| role == FALLING && earlier.verdict.id == verdict.id) {
            Some(earlier) => earlier.also_falls = true,
            None => shown.push(TableCurve { role, verdict, also_falls: false }),
        }
    }
    shown
}

/// Returns evenly spaced sizes above one, the largest size of each curve, and the size at which the best curve is best.
fn shown_sizes(groups: &[Vec<TableCurve<'_>>]) -> Vec<u32> {
    let curves = || groups.iter().flatten();
    let mut all: Vec<u32> = curves().flat_map(|curve| &curve.verdict.teams).map(|team| team.agents).collect();
    all.sort_unstable();
    all.dedup();
    all.retain(|&agents| agents > 1);

    let mut sizes: Vec<u32> = evenly(all.len(), MOST_SIZES).into_iter().map(|index| all[index]).collect();
    let best_teams = curves().filter(|curve| curve.role == "best").filter_map(|curve| curve.verdict.surest());
    sizes.extend(best_teams.chain(curves().filter_map(|curve| curve.verdict.largest())).map(|team| team.agents));
    sizes.sort_unstable();
    sizes.dedup();
    sizes
}

/// Adds the curves of one kind of work. The law has a row above the first curve, and again wherever it changes.
fn add_curves(table: &mut Table, summary: &SweepSummary, curves: &[TableCurve<'_>], sizes: &[u32]) {
    let architecture = |curve: &TableCurve<'_>| summary.kind(curve.verdict.last_point()).architecture;
    let common_architecture = curves
        .first()
        .map(architecture)
        .filter(|name| !name.is_empty() && curves.iter().all(|curve| architecture(curve) == *name));

    let mut previous_law = Vec::new();
    for curve in curves {
        let verdict = curve.verdict;
        let law = figures(verdict, sizes, |team| team.law);
        if !law.iter().map(|cell| &cell.shown).eq(previous_law.iter().map(|cell: &Cell| &cell.shown)) {
            let job = if verdict.is_scaled { "growing job" } else { "fixed job" };
            let team = common_architecture.as_ref().map(|name| format!(" ({name})")).unwrap_or_default();
            let title = format!("{}, {job}{team}", words::serial_law(verdict.is_scaled));
            table.push([vec![Cell::text(one_line(&title))], law.clone(), vec![Cell::default(); 2]].concat());
            previous_law = law;
        }

        let settings = summary.curve_settings(verdict.last_point());
        let own_settings = &settings[usize::from(common_architecture.is_some())..];
        let phrases: Vec<String> = own_settings.chunks(1).map(conditions::phrase).collect();
        let remark = if curve.also_falls { " (also falling)" } else { "" };
        let name = format!("  {}: {}", curve.role, one_line(&phrases.join(", ")));
        let label = Cell::text(format!("{}{remark}", name.trim_end()));
        let speedups = figures(verdict, sizes, |team| Some(team.speedup.estimate));
        table.push([vec![label], speedups, prediction(verdict).into()].concat());
    }
}

fn figure(value: Option<f64>) -> Cell {
    Cell::shown(value, |value| number::speedup(value, 1).replace('x', ""))
}

fn figures(verdict: &LawVerdict, sizes: &[u32], read: fn(&JudgedTeam) -> Option<f64>) -> Vec<Cell> {
    sizes.iter().map(|&size| figure(verdict.team(size).and_then(read))).collect()
}

/// Returns Gunther's prediction for the largest team, and how far that team is from it.
fn prediction(verdict: &LawVerdict) -> [Cell; 2] {
    let largest = verdict.largest();
    let predicted = largest.zip(verdict.prediction).and_then(|(team, prediction)| prediction.speedup(team.agents));
    let error = largest.zip(predicted).map(|(team, predicted)| (team.speedup.estimate / predicted - 1.0).abs());
    [figure(predicted), Cell::shown(error, number::whole_percent)]
}

fn serial_laws_note(summary: &SweepSummary) -> String {
    let curves = summary.verdicts.judged().filter(|verdict| verdict.serial.is_some());
    let laws = match &summary.highlights.laws[..] {
        [only] => words::serial_law(only.typical.is_scaled),
        _ => "these laws",
    };
    match curves.clone().filter(|verdict| verdict.above_law.is_some()).count() {
        0 => format!("No team clearly beats {laws}."),
        beating => format!("Teams beat {laws} on {beating} of {} curves.", number::count(curves.count() as u64)),
    }
}

fn gunther_note(summary: &SweepSummary, terms: Terms) -> Option<String> {
    let tested = summary.verdicts.judged().filter_map(|verdict| Some((verdict, verdict.prediction?)));
    let (longest, _) = tested.clone().min_by_key(|(verdict, _)| std::cmp::Reverse(verdict.teams.len()))?;
    let close = tested.clone().filter(|(_, prediction)| prediction.test.error().abs() <= HOLDS_WITHIN).count();
    let [close, all] = [close, tested.count()].map(|count| number::count(count as u64));
    let fitted = terms.in_short(longest.prediction?.up_to, "");
    Some(format!("Gunther's, fitted up to {fitted}, predicts {close} of {all} curves within {}.", words::tolerance()))
}

/// Names the largest loss of the first typical curve.
fn typical_loss(summary: &SweepSummary) -> Option<ToldFinding> {
    let verdict = summary.verdicts.of_row(summary.highlights.laws.first()?.typical.largest().point)?;
    let largest = verdict.largest()?;
    let typical = speedup(largest.speedup.estimate);
    let text = match summary.main_cause(verdict, largest)? {
        MainCause::Removable(cause, freed) => format!(
            "Largest loss: {}; {}, the typical {typical} would be {}.",
            causes::name(&cause),
            cause.kind.off,
            speedup(freed)
        ),
        MainCause::Inherent { cause, .. } => format!("Largest loss of the typical curve: {}.", causes::name(&cause)),
    };
    Some(ToldFinding { text, remedies: Vec::new() })
}
