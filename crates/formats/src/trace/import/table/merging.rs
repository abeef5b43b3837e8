//! Fields that a log spreads over several columns.

use super::cells::is_blank;
use super::guesses::{Guesses, is_of_answer, is_reusable, is_session};
use super::map::{Map, MappedColumn, StepField, TimeUnit};
use crate::engine::SortedSet;
use crate::table::{CellValue, DataTable};
use crate::trace::import::spans::key_words::{has_any, words};

/// Words of columns that hold no measurement of a single step.
const DERIVED: &str = "total totals sum summary est estimate estimated";

/// Fills the gaps in a column from others that have values only there, as when two providers name their tokens
/// differently. Returns a note for each such column.
pub(super) fn fill_gaps(guesses: &Guesses, map: &Map, names: &[String], table: &mut DataTable) -> Vec<String> {
    let index = |column: &MappedColumn| names.binary_search(&column.name).ok();
    let mut notes = Vec::new();
    for field in [StepField::Duration, StepField::InputTokens, StepField::OutputTokens, StepField::Model] {
        let Some(main) = map.get(&field) else { continue };
        for other in guesses.of(field).iter().filter(|other| map.values().all(|used| used.name != other.name)) {
            let Some((to, from)) = index(main).zip(index(other)) else { continue };
            let mut rows: Vec<usize> = (0..table.rows()).filter(|row| !is_blank(table.cell(*row, from))).collect();
            // A call without an answer has only the model that it asked for.
            if field == StepField::Model && is_of_answer(main) {
                rows.retain(|row| is_blank(table.cell(*row, to)));
            }
            let fits = |row: &usize| {
                is_blank(table.cell(*row, to)) && table.cell(*row, from).number().is_some() == field.is_number()
            };
            let has_unit = (main.unit == TimeUnit::Unknown) == (other.unit == TimeUnit::Unknown);
            if rows.is_empty() || !has_unit || has_any(&words(&other.name), DERIVED) || !rows.iter().all(fits) {
                continue;
            }
            for row in rows {
                let cell = table.cell(row, from).clone();
                let scaled = cell
                    .number()
                    .filter(|_| other.unit != main.unit)
                    .map(|it| it * other.unit.micros() / main.unit.micros());
                table.set(row, to, scaled.map_or(cell, CellValue::from_number));
            }
            notes.push(format!("{} is used in rows without {}", other.name, main.name));
        }
    }
    notes
}

/// Puts the session before the id of a turn or a question, if that id occurs in several sessions.
pub(super) fn qualify_requests(guesses: &Guesses, map: &Map, names: &[String], table: &mut DataTable) {
    let index = |column: &MappedColumn| names.binary_search(&column.name).ok();
    let request = map.get(&StepField::Run).filter(|column| is_reusable(column)).and_then(index);
    let session = guesses.of(StepField::Run).iter().find(|column| is_session(column)).and_then(index);
    let Some((request, session)) = request.zip(session) else { return };
    let pair = |row| table.cell(row, session).text().zip(table.cell(row, request).text());
    let pairs: Vec<_> = (0..table.rows()).map(pair).collect();
    let distinct: SortedSet<_> = pairs.iter().flatten().collect();
    if distinct.len() > distinct.iter().map(|(_, id)| id).collect::<SortedSet<_>>().len() {
        for (row, (session, id)) in pairs.iter().enumerate().filter_map(|(row, pair)| Some((row, pair.as_ref()?))) {
            table.set(row, request, CellValue::from_text(&format!("{session} {id}")));
        }
    }
}
