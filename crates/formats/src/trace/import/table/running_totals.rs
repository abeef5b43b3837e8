//! Turns running totals into the counts of single calls: totals of 100, 250 and 300 tokens become 100, 150 and 50.
//!
//! A log can have several counters, such as one per agent. A total that falls means that its counter has restarted.

use std::collections::BTreeMap;

use super::layout::Layout;
use super::map::{self, StepField};
use super::reshape::COUNTER;
use crate::problem::{Note, plural};
use crate::table::{CellValue, ImportContext};
use crate::trace::import::mapping::parts::Mapping;
use crate::trace::ledger::Removal;

/// A column that falls in more than one in this many rows probably mixes several totals, or is not a total.
const RARE_RESTARTS: usize = 5;

/// Replaces each running total with its growth since the row before, and removes the rows in which nothing grew.
pub(super) fn subtract(file: &str, layout: &mut Layout, mapping: &Mapping, context: &mut ImportContext) {
    let marked = mapping.fields.iter().filter(|part| part.is_cumulative);
    let mut fields: Vec<StepField> = marked.filter_map(map::field_of).map(|(field, _)| field).collect();

    let counters = rows_by_counter(layout, mapping, &fields);
    let restarts = find_restarts(layout, &counters, &fields);
    for field in unmarked_totals(layout, &counters, &restarts) {
        context.remark(
            "running-total",
            format!("{file}: {} only grows too, and is read as a running total", layout.map[&field].name),
        );
        fields.push(field);
    }

    let mut unchanged_rows = Vec::new();
    for rows in &counters {
        let mut previous_totals = vec![0.0; fields.len()];
        for &row in rows {
            if restarts[row] {
                previous_totals.fill(0.0);
            }
            if !subtract_row(layout, row, &fields, &mut previous_totals) {
                unchanged_rows.push((row, Removal::Duplicate));
            }
        }
    }

    report_restarts(file, &restarts, context);
    if !unchanged_rows.is_empty() {
        let rows = plural(unchanged_rows.len(), "row");
        context.remark("unchanged-totals", format!("{file}: left out {rows} in which no total grew"));
    }
    layout.remove_rows(file, unchanged_rows);
}

/// Tells the user how often the totals restart, with a warning if that is frequent. `restarts` has an entry per row.
fn report_restarts(file: &str, restarts: &[bool], context: &mut ImportContext) {
    let restart_count = restarts.iter().filter(|is_restart| **is_restart).count();
    let times = plural(restart_count, "time");
    let are_frequent = restart_count > 1 && RARE_RESTARTS * restart_count > restarts.len();
    if are_frequent {
        let message = format!(
            "{file}: the running totals fall {times}, so tokens may be too high; if each agent or session has \
             totals of its own, use --columns counter=KEY"
        );
        context.tell(Note::warning("running-totals-fall", message).with_key("--columns"));
    } else if restart_count > 0 {
        context.remark("running-totals-restart", format!("{file}: the running totals start again {times}"));
    }
}

fn read_total(layout: &Layout, row: usize, field: StepField) -> Option<f64> {
    let cell = layout.cell(row, field);
    cell.number().or_else(|| cell.text()?.trim_start_matches('$').parse().ok())
}

/// Returns the row indices of each counter, oldest first.
///
/// Unless the user names the counters with `counter=KEY`, the file has either a single counter, or one per run if that
/// explains the falls of the totals better.
fn rows_by_counter(layout: &Layout, mapping: &Mapping, fields: &[StepField]) -> Vec<Vec<usize>> {
    if mapping.counter.is_some() {
        return group_rows(layout, |row| layout.named_cell(row, COUNTER).text());
    }

    let whole = vec![layout.oldest_first()];
    let by_run = group_rows(layout, |row| layout.cell(row, StepField::Run).text());
    let count_falls =
        |counters: &[Vec<usize>]| find_restarts(layout, counters, fields).iter().filter(|falls| **falls).count();

    // A counter for the whole process may restart now and then. Counters per run are assumed only if the falls are
    // frequent compared with the number of runs.
    let falls_of_whole = count_falls(&whole);
    let is_by_run = count_falls(&by_run) < falls_of_whole && RARE_RESTARTS * falls_of_whole >= by_run.len();
    if is_by_run { by_run } else { whole }
}

fn group_rows(layout: &Layout, key: impl Fn(usize) -> Option<String>) -> Vec<Vec<usize>> {
    let mut groups: BTreeMap<Option<String>, Vec<usize>> = BTreeMap::new();
    for row in layout.oldest_first() {
        groups.entry(key(row)).or_default().push(row);
    }
    groups.into_values().collect()
}

/// Returns for each row whether one of `fields` is lower than in the previous row of the same counter.
fn find_restarts(layout: &Layout, counters: &[Vec<usize>], fields: &[StepField]) -> Vec<bool> {
    let mut falls = vec![false; layout.table.rows()];
    for rows in counters {
        for &field in fields {
            let mut before = 0.0;
            for &row in rows {
                let Some(current) = read_total(layout, row, field) else { continue };
                falls[row] |= current < before;
                before = current;
            }
        }
    }
    falls
}

/// Returns the guessed fields of tokens or cost that behave like running totals too: they vary, and fall only in rows
/// where a total that the user has marked falls.
fn unmarked_totals(layout: &Layout, counters: &[Vec<usize>], marked_restarts: &[bool]) -> Vec<StepField> {
    let mut fields = Vec::new();
    for (&field, column) in &layout.map {
        let is_amount = field.name().ends_with("_tokens") || field == StepField::Cost;
        if column.is_explicit || !is_amount {
            continue;
        }

        let falls = find_restarts(layout, counters, &[field]);
        let falls_alone = falls.iter().zip(marked_restarts).any(|(falls, marked)| *falls && !marked);
        let mut values = (0..layout.table.rows()).filter_map(|row| read_total(layout, row, field));
        let first = values.next();
        let varies = values.any(|value| Some(value) != first);
        if varies && !falls_alone {
            fields.push(field);
        }
    }
    fields
}

/// Replaces the totals in a row with their growth over `before`, and updates `before`. Returns false if the row has
/// totals and none of them grew.
fn subtract_row(layout: &mut Layout, row: usize, fields: &[StepField], before: &mut [f64]) -> bool {
    let mut has_total = false;
    let mut has_grown = false;

    for (&field, before) in fields.iter().zip(before) {
        let (Some(current), Some(column)) = (read_total(layout, row, field), layout.index(field)) else { continue };
        layout.table.set(row, column, CellValue::from_number(current - *before));
        has_total = true;
        has_grown |= current > *before;
        *before = current;
    }
    has_grown || !has_total
}
