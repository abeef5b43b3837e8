//! Merges columns when a log spreads one field, such as the input tokens or the request id, over several of them.

use std::collections::BTreeSet;

use super::cells::is_blank;
use super::guesses::{Guesses, holds_answering_model, is_reusable, is_session};
use super::map::{Map, MappedColumn, StepField, TimeNotation};
use crate::table::{CellValue, DataTable};
use crate::trace::import::spans::key_words::{has_any, words};

/// Words of columns that do not measure a single step.
const DERIVED_WORDS: &str = "total totals sum summary est estimate estimated";

fn column_index(names: &[String], column: &MappedColumn) -> Option<usize> {
    names.binary_search(&column.name).ok()
}

/// Returns false if only one of two columns has a unit, or if `other` holds derived values.
fn are_compatible(main: &MappedColumn, other: &MappedColumn) -> bool {
    let are_units_comparable = (main.unit == TimeNotation::Unknown) == (other.unit == TimeNotation::Unknown);
    are_units_comparable && !has_any(&words(&other.name), DERIVED_WORDS)
}

/// Converts a cell from one unit to another.
fn convert_unit(cell: &CellValue, from: TimeNotation, to: TimeNotation) -> CellValue {
    match cell.number() {
        Some(number) if from != to => CellValue::from_number(number * from.micros() / to.micros()),
        _ => cell.clone(),
    }
}

/// Fills the gaps in a column from other columns that have values only in those gaps, as when two providers name
/// their tokens differently. Returns each column that was used, with the column that it filled.
/// `names` holds the sorted column names.
pub(super) fn fill_gaps(
    guesses: &Guesses,
    map: &Map,
    names: &[String],
    table: &mut DataTable,
) -> Vec<(String, String)> {
    let mut used = Vec::new();
    for field in [StepField::Duration, StepField::InputTokens, StepField::OutputTokens, StepField::Model] {
        let Some(main) = map.get(&field) else { continue };
        for other in guesses.of(field) {
            let is_mapped = map.values().any(|mapped| mapped.name == other.name);
            if !is_mapped && fill_from_column(field, main, other, names, table) {
                used.push((other.name.clone(), main.name.clone()));
            }
        }
    }
    used
}

/// Copies the values of `other` into `main`, the column of `field`, if they all fit into its gaps. Returns true if any
/// value was copied.
fn fill_from_column(
    field: StepField,
    main: &MappedColumn,
    other: &MappedColumn,
    names: &[String],
    table: &mut DataTable,
) -> bool {
    let (Some(to), Some(from)) = (column_index(names, main), column_index(names, other)) else { return false };
    let mut rows: Vec<usize> = (0..table.rows()).filter(|row| !is_blank(table.cell(*row, from))).collect();
    // The requested model is needed only for the calls that name no answering model.
    if field == StepField::Model && holds_answering_model(main) {
        rows.retain(|row| is_blank(table.cell(*row, to)));
    }

    let are_gaps = rows.iter().all(|row| is_blank(table.cell(*row, to)));
    let have_right_type = rows.iter().all(|row| table.cell(*row, from).number().is_some() == field.is_number());
    if rows.is_empty() || !are_gaps || !have_right_type || !are_compatible(main, other) {
        return false;
    }

    for row in rows {
        let cell = convert_unit(table.cell(row, from), other.unit, main.unit);
        table.set(row, to, cell);
    }
    true
}

/// Prefixes each request id with its session if an id occurs in several sessions, as the number of a turn does.
/// Returns the column of sessions if it was used.
pub(super) fn qualify_requests(
    guesses: &Guesses,
    map: &Map,
    names: &[String],
    table: &mut DataTable,
) -> Option<String> {
    let request = map.get(&StepField::Run).filter(|column| is_reusable(column));
    let session = guesses.of(StepField::Run).iter().find(|column| is_session(column));
    let request = column_index(names, request?)?;
    let session = column_index(names, session?)?;

    // The session and the request id of each row that has both.
    let pairs: Vec<_> =
        (0..table.rows()).map(|row| table.cell(row, session).text().zip(table.cell(row, request).text())).collect();
    let distinct_pairs: BTreeSet<_> = pairs.iter().flatten().collect();
    let distinct_ids: BTreeSet<_> = distinct_pairs.iter().map(|(_, id)| id).collect();
    if distinct_pairs.len() == distinct_ids.len() {
        return None;
    }

    for (row, pair) in pairs.iter().enumerate() {
        if let Some((session, id)) = pair {
            table.set(row, request, CellValue::from_text(&format!("{session} {id}")));
        }
    }
    names.get(session).cloned()
}
