//! Merges the rows of one call, such as those of its start and its end, into a single row.
//!
//! The user says which rows belong together: `--columns pair=KEY` names an id that they share, and `first:KEY=VALUE`
//! marks the rows that start a call.

use std::collections::BTreeMap;

use super::cells::{is_blank, is_filled};
use super::layout::{Layout, PAIR_END};
use super::map::{MappedColumn, StepField};
use super::reshape::{FIRST, PAIR};
use crate::problem::{Note, plural};
use crate::table::{CellValue, DataTable, ImportContext};
use crate::trace::import::mapping::parts::{Condition, Mapping};
use crate::trace::ledger::Removal;

/// The calls with one id.
#[derive(Default)]
struct CallsWithId {
    /// Indices of the calls that have no reply yet, in the order of their starts.
    open: Vec<usize>,
    /// Index of the call that started last.
    latest: Option<usize>,
}

/// Counts of the irregular calls and rows, which are reported after the merge.
#[derive(Default)]
struct Irregularities {
    without_start: usize,
    without_end: usize,
    other_rows: usize,
    /// Calls with several rows that disagree on the output.
    conflicts: usize,
    /// Calls that ended after a later call with the same id had started, so that their replies may be mixed up.
    overlapping: usize,
}

/// Leaves one row for each call. Returns false after a reported error.
pub(super) fn merge(file: &str, layout: &mut Layout, mapping: &Mapping, context: &mut ImportContext) -> bool {
    let mut irregular = Irregularities::default();
    let calls = if mapping.first.is_some() { group_by_start_rows(layout, &mut irregular) } else { group_by_id(layout) };
    if calls.iter().all(|rows| rows.len() < 2) {
        let by_first = mapping.first.as_ref().map(Condition::written);
        let part = mapping.pair.as_ref().map(|id| format!("pair={id}")).or(by_first).unwrap_or_default();
        context.bad(file, 0, &part, "no two rows belong to one call", "a row for its start, and one for its end");
        return false;
    }

    let times = map_times(layout);
    let has_tokens = (0..layout.table.rows()).any(|row| has_usage(layout, row));
    let mut removed = Vec::new();

    for rows in &calls {
        let first = rows[0];
        if rows.len() == 1
            && let Some(reason) = reject_single_row(layout, first, has_tokens, &mut irregular)
        {
            removed.push((first, reason));
            continue;
        }
        if has_conflict(layout, rows) {
            irregular.conflicts += 1;
        }
        merge_rows(layout, rows, times);
        removed.extend(rows[1..].iter().map(|&row| (row, Removal::Pair)));
    }

    layout.remove_rows(file, removed);
    irregular.report(file, layout.table.rows(), context);
    true
}

fn pair_id(layout: &Layout, row: usize) -> Option<String> {
    layout.named_cell(row, PAIR).text()
}

fn starts_call(layout: &Layout, row: usize) -> bool {
    is_filled(layout.named_cell(row, FIRST))
}

fn has_usage(layout: &Layout, row: usize) -> bool {
    has_reply(layout, row) || is_filled(layout.cell(row, StepField::InputTokens))
}

/// Returns true if a row has a value that is known only after the reply: output tokens, total tokens or a cost.
fn has_reply(layout: &Layout, row: usize) -> bool {
    let fields = [StepField::OutputTokens, StepField::TotalTokens, StepField::Cost];
    fields.into_iter().any(|field| is_filled(layout.cell(row, field)))
}

/// Returns the rows of each call, taking all rows with the same id as one call.
fn group_by_id(layout: &Layout) -> Vec<Vec<usize>> {
    let mut calls: Vec<Vec<usize>> = Vec::new();
    let mut call_of = BTreeMap::new();

    for row in layout.oldest_first() {
        let new_call = calls.len();
        let call = match pair_id(layout, row) {
            Some(id) => *call_of.entry(id).or_insert(new_call),
            None => new_call,
        };
        if call == new_call {
            calls.push(Vec::new());
        }
        calls[call].push(row);
    }
    calls
}

/// Returns the rows of each call, where each row marked by `first` starts a call.
///
/// A reply belongs to the latest open call with the same id, since an earlier call may never have ended.
fn group_by_start_rows(layout: &Layout, irregular: &mut Irregularities) -> Vec<Vec<usize>> {
    let other_rows_are_ends = are_all_other_rows_ends(layout);
    let mut calls: Vec<Vec<usize>> = Vec::new();
    let mut calls_by_id: BTreeMap<Option<String>, CallsWithId> = BTreeMap::new();

    for row in layout.oldest_first() {
        let same_id = calls_by_id.entry(pair_id(layout, row)).or_default();
        if starts_call(layout, row) {
            same_id.open.push(calls.len());
            same_id.latest = Some(calls.len());
            calls.push(vec![row]);
            continue;
        }

        let ends_call = other_rows_are_ends || has_reply(layout, row);
        let call = if ends_call { same_id.open.pop() } else { same_id.latest };
        let Some(call) = call else {
            calls.push(vec![row]);
            continue;
        };
        if Some(call) != same_id.latest {
            irregular.overlapping += 1;
        }
        calls[call].push(row);
    }
    calls
}

/// Returns true if every row that is not a start can be taken as an end: no row has the tokens or the cost of a reply,
/// and there are no more such rows than starts.
fn are_all_other_rows_ends(layout: &Layout) -> bool {
    let rows = layout.table.rows();
    let starts = (0..rows).filter(|&row| starts_call(layout, row)).count();
    rows - starts <= starts && !(0..rows).any(|row| has_reply(layout, row))
}

/// Returns why a row without a partner is left out, or `None` if it is a call. Counts a missing start or end in
/// `irregular`.
fn reject_single_row(
    layout: &Layout,
    row: usize,
    log_has_tokens: bool,
    irregular: &mut Irregularities,
) -> Option<Removal> {
    let has = |field| !is_blank(layout.cell(row, field));
    let is_timed = has(StepField::Duration) || (has(StepField::Start) && has(StepField::End));
    if is_timed {
        return None;
    }
    if has_reply(layout, row) {
        irregular.without_start += 1;
        return None;
    }

    let may_be_start = pair_id(layout, row).is_some() && (has(StepField::Model) || !log_has_tokens);
    if starts_call(layout, row) || may_be_start || has_usage(layout, row) {
        irregular.without_end += 1;
        Some(Removal::Unfinished)
    } else {
        irregular.other_rows += 1;
        Some(Removal::NotACall)
    }
}

/// Returns true if the rows of one call state different numbers of output tokens.
fn has_conflict(layout: &Layout, rows: &[usize]) -> bool {
    let mut outputs = rows.iter().map(|&row| layout.cell(row, StepField::OutputTokens)).filter(|cell| is_filled(cell));
    let first = outputs.next();
    outputs.any(|other| Some(other) != first)
}

/// The columns that hold the times of a merged call.
#[derive(Clone, Copy)]
struct TimeColumns {
    start: usize,
    /// `None` if the user has mapped a duration instead.
    end: Option<usize>,
}

/// Maps the time stamp to the start of a call, and the column `PAIR_END` to its end unless the user has mapped a
/// duration or there is an end already. Returns `None` if the log has no times.
fn map_times(layout: &mut Layout) -> Option<TimeColumns> {
    let map = &mut layout.map;
    let stamp = map.get(&StepField::Start).or(map.get(&StepField::End))?.clone();
    map.insert(StepField::Start, stamp.clone());
    if map.get(&StepField::End).is_some_and(|end| end.name == stamp.name) {
        map.remove(&StepField::End);
    }

    if !map.get(&StepField::Duration).is_some_and(|duration| duration.is_explicit) {
        map.remove(&StepField::Duration);
        let end = MappedColumn { name: PAIR_END.to_owned(), unit: stamp.unit, is_explicit: true };
        map.entry(StepField::End).or_insert(end);
    }
    Some(TimeColumns { start: layout.index(StepField::Start)?, end: layout.index(StepField::End) })
}

/// Writes a call into its first row. The start is the first time stamp. Every other column gets its last value up to
/// the reply, or else its first value after the reply.
fn merge_rows(layout: &mut Layout, rows: &[usize], times: Option<TimeColumns>) {
    let first = rows[0];
    // Rows after the reply complete the call, but do not prolong it. The first row is the start, never the reply.
    let (until_reply, after_reply) = match rows.iter().rposition(|&row| has_reply(layout, row)) {
        Some(reply) if reply > 0 => rows.split_at(reply + 1),
        _ => (rows, &[][..]),
    };

    // The stamps are saved before the first row is overwritten.
    let table = &mut layout.table;
    let mut stamps = Vec::new();
    if let Some(times) = times {
        let cells = until_reply.iter().map(|&row| table.cell(row, times.start));
        stamps.extend(cells.filter(|cell| !is_blank(cell)).cloned());
    }

    for column in 0..layout.wanted.len() {
        // Search from the reply back to the start, and only then the rows after the reply.
        let mut cells = until_reply.iter().rev().chain(after_reply).map(|&row| table.cell(row, column));
        // A row may have zeros in the columns that another row fills, so a zero is used only as a last resort.
        let value = cells.clone().find(|cell| is_filled(cell)).or_else(|| cells.find(|cell| !is_blank(cell)));
        let value = value.cloned().unwrap_or_default();
        table.set(first, column, value);
    }

    if let Some(times) = times {
        write_times(table, first, times, &stamps);
    }
}

/// Writes the first of a call's time stamps as its start, and the last as its end unless an end is recorded.
fn write_times(table: &mut DataTable, row: usize, times: TimeColumns, stamps: &[CellValue]) {
    let recorded_end = times.end.map(|end| table.cell(row, end).clone()).filter(|cell| !is_blank(cell));
    if let Some(start) = stamps.first().or(recorded_end.as_ref()) {
        table.set(row, times.start, start.clone());
    }
    if recorded_end.is_none()
        && let Some(end_column) = times.end
        && let Some(last_stamp) = stamps.last()
    {
        table.set(row, end_column, last_stamp.clone());
    }
}

impl Irregularities {
    fn report(&self, file: &str, calls: usize, context: &mut ImportContext) {
        context.remark("rows-merged", format!("{file}: the rows are merged into {}", plural(calls, "step")));

        if self.other_rows > 0 {
            context.remark(
                "rows-without-call",
                format!("{file}: left out {} without a call", plural(self.other_rows, "row")),
            );
        }
        if self.without_start > 0 {
            let calls = plural(self.without_start, "call");
            context
                .warn("missing-starts", format!("{file}: no row marks the start of {calls}, so times are too short"));
        }
        if self.without_end > 0 {
            let calls = plural(self.without_end, "call");
            context.warn("unfinished-calls", format!("{file}: left out {calls} with a start but no end"));
        }
        if self.overlapping > 0 {
            context.note(format!(
                "{file}: {} ended after a later one had started; each reply is assumed to belong to the latest open \
                 call, unless --columns pair=ID tells them apart",
                plural(self.overlapping, "call")
            ));
        }
        if self.conflicts > 0 {
            let calls = plural(self.conflicts, "call");
            let message = format!(
                "{file}: the rows of {calls} differ in their output tokens, and the last count is used; if an id \
                 serves several calls, mark their starts with --columns first:KEY=VALUE"
            );
            context.tell(Note::warning("conflicting-rows", message).with_key("--columns"));
        }
    }
}
