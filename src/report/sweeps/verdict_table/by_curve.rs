//! The verdicts on a few curves, with a column for each curve.

use unicode_width::UnicodeWidthStr;

use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::findings::MainCause;
use crate::experiment::summary::law_test::{LawOutcome, LawTest};
use crate::experiment::summary::verdict::{Follows, GuntherFit, GuntherParameter, LawVerdict};
use crate::problem::one_line;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::verdict_table::words::{self, speedup};
use crate::report::sweeps::verdict_table::{VerdictTable, WIDTH};
use crate::report::wording::findings::LawLayout;
use crate::report::wording::terms::Terms;
use crate::report::wording::{causes, conditions};

/// The spaces before each column.
const COLUMN_GAP: usize = 2;

/// The subject of a row, and its cell for each curve.
type Row = (String, Vec<Option<String>>);

pub(super) fn table(summary: &SweepSummary, verdicts: &[&LawVerdict], terms: Terms) -> VerdictTable {
    let mut rows = vec![titles(summary, verdicts)];
    rows.extend(statements(summary, verdicts, terms));
    rows.retain(|(_, cells)| cells.iter().any(Option::is_some));

    let mut note = format!("A law holds if it is within {}.", words::tolerance());
    let mut fitted: Vec<String> = verdicts.iter().filter_map(|verdict| words::fitted_sizes(verdict, terms)).collect();
    fitted.dedup();
    match &fitted[..] {
        [] => {}
        [sizes] => note = format!("{note} Gunther's is fitted to {sizes}."),
        _ => note += " Gunther's is fitted to the sizes up to half the largest.",
    }
    VerdictTable::of_parts(LawLayout::FewCurves, split_by_width(&rows), vec![note])
}

/// Returns the head of the table. If one axis tells the curves apart, the corner names it.
fn titles(summary: &SweepSummary, verdicts: &[&LawVerdict]) -> Row {
    let has_both_kinds_of_work = summary.parts.len() > 1;
    if let [axis] = &summary.curve_axes()[..]
        && !has_both_kinds_of_work
        && axis.path != "architecture"
    {
        let value =
            |verdict: &&LawVerdict| conditions::value(&axis.name, summary.curve_values(verdict.last_point())[0]);
        return (conditions::name(&axis.name), verdicts.iter().map(value).map(Some).collect());
    }

    let mut titles = Vec::new();
    for verdict in verdicts {
        let settings = summary.curve_settings(verdict.last_point());
        let mut parts: Vec<String> = settings.chunks(1).map(conditions::phrase).collect();
        if has_both_kinds_of_work {
            parts.push(if verdict.is_scaled { "growing job" } else { "fixed job" }.to_owned());
        }
        titles.push(Some(parts.join(", ")));
    }
    ("law".to_owned(), titles)
}

fn statements(summary: &SweepSummary, verdicts: &[&LawVerdict], terms: Terms) -> Vec<Row> {
    let row = |subject: &str, cell: &dyn Fn(&LawVerdict) -> Option<String>| -> Row {
        (subject.to_owned(), verdicts.iter().map(|verdict| cell(verdict)).collect())
    };
    let mut sizes: Vec<u32> = verdicts.iter().filter_map(|verdict| Some(verdict.largest()?.agents)).collect();
    sizes.dedup();
    let largest = if let [size] = sizes[..] { terms.in_short(size, "") } else { "the largest size".to_owned() };
    let has_inherent_loss = verdicts.iter().any(|verdict| inherent_loss(summary, verdict).is_some());
    let loss = if has_inherent_loss { "  avoidable loss" } else { "  largest loss" };

    vec![
        row(words::serial_law(false), &|verdict| serial_law(verdict).filter(|_| !verdict.is_scaled)),
        row(words::serial_law(true), &|verdict| serial_law(verdict).filter(|_| verdict.is_scaled)),
        row(words::GUNTHER, &|verdict| verdict.prediction.map(|prediction| gunther(prediction.test))),
        row("  σ", &|verdict| parameter(verdict, |fit| fit.sigma)),
        row("  κ", &|verdict| parameter(verdict, |fit| fit.kappa)),
        row("  peak", &|verdict| Some(terms.in_short(verdict.fit?.peak_agents()?, ""))),
        row(&format!("speedup at {largest}"), &|verdict| Some(speedup(verdict.largest()?.speedup.estimate))),
        row("  last doubling", &|verdict| {
            verdict.last_doubling().filter(|_| verdict.follows == Follows::None).map(words::gain)
        }),
        row("  inherent loss", &|verdict| inherent_loss(summary, verdict)),
        row(loss, &|verdict| verdict.loss().map(|(cause, _)| causes::label(cause))),
        row("  without it", &|verdict| verdict.loss().map(|(_, freed)| speedup(*freed))),
        row("limit", &|verdict| {
            let limit = verdict.approached_limit()?;
            Some(format!("{}, {}", speedup(limit.speedup.estimate), words::bound_label(&limit.kind)))
        }),
    ]
}

fn serial_law(verdict: &LawVerdict) -> Option<String> {
    let test = verdict.serial?;
    let outcome = words::serial_outcome(verdict, test);
    Some(if test.outcome == LawOutcome::Misses { outcome.to_owned() } else { with_error(outcome, test) })
}

fn gunther(test: LawTest) -> String {
    with_error(words::gunther_outcome(test), test)
}

fn with_error(outcome: &str, test: LawTest) -> String {
    format!("{outcome}, {} off", words::error(test))
}

fn parameter(verdict: &LawVerdict, select: fn(&GuntherFit) -> GuntherParameter) -> Option<String> {
    verdict.shown_fit().map(select).filter(|parameter| parameter.is_positive).map(words::parameter)
}

/// Names the property of the job that holds the largest team back, if it costs more than any loss that can be removed.
fn inherent_loss(summary: &SweepSummary, verdict: &LawVerdict) -> Option<String> {
    let MainCause::Inherent { cause, .. } = summary.main_cause(verdict, verdict.largest()?)? else { return None };
    Some(causes::label(&cause))
}

/// Lays out the rows, the first of which is the head. Curves that do not fit into `WIDTH` continue in a further table.
fn split_by_width(rows: &[Row]) -> Vec<Table> {
    let subject_width = rows.iter().map(|(subject, _)| subject.width()).max().unwrap_or(0) + COLUMN_GAP;
    let (_, titles) = &rows[0];

    let mut tables = Vec::new();
    let mut curves = Vec::new();
    let mut used = subject_width;
    for curve in 0..titles.len() {
        let cells = rows.iter().filter_map(|(_, cells)| cells[curve].as_deref());
        let width = cells.map(UnicodeWidthStr::width).max().unwrap_or(0) + COLUMN_GAP;
        if used + width > WIDTH && !curves.is_empty() {
            tables.push(table_of(rows, &std::mem::take(&mut curves)));
            used = subject_width;
        }
        used += width;
        curves.push(curve);
    }
    tables.push(table_of(rows, &curves));
    tables
}

fn table_of(rows: &[Row], curves: &[usize]) -> Table {
    let (corner, titles) = &rows[0];
    let mut columns = vec![Column::text("law", corner)];
    for &curve in curves {
        columns.push(Column::text(&format!("curve_{curve}"), &one_line(titles[curve].as_deref().unwrap_or_default())));
    }

    let mut table = Table::new(columns);
    for (subject, cells) in rows[1..].iter().filter(|(_, cells)| curves.iter().any(|&curve| cells[curve].is_some())) {
        let mut line = vec![Cell::text(subject)];
        line.extend(curves.iter().map(|&curve| Cell::optional(cells[curve].as_deref().map(one_line), Cell::text)));
        table.push(line);
    }
    table
}
