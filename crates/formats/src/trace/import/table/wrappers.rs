//! Removes *wrappers*: rows that look like calls, but only repeat the usage of the calls inside them.

use std::collections::BTreeMap;

use super::cells::MappedTable;
use super::event_name::RowKind;
use super::map::StepField;
use super::requests::{SLACK, TimedRow};
use super::sendings::tokens;
use crate::trace::import::spans::key_words::{has_any, words};
use crate::trace::ledger::Removal;

/// Words of the names that client libraries give to their calls.
const CLIENTS: &str = "llm chat completion completions acompletion generation openai anthropic litellm";
/// Limit on the calls that are examined when searching for the calls inside a row.
const MAX_SEARCHED: usize = 32;

/// Removes the wrappers from the sorted rows of a request.
pub(super) fn remove(source: &MappedTable<'_>, rows: &mut Vec<TimedRow>) {
    let calls: Vec<TimedRow> = rows.iter().filter(|row| row.event.kind == RowKind::Call).copied().collect();
    let mut children: BTreeMap<String, Vec<&TimedRow>> = BTreeMap::new();
    for call in &calls {
        if let Some(parent) = source.text(call.event.row, StepField::Parent) {
            children.entry(parent).or_default().push(call);
        }
    }

    source.remove_rows(rows, Removal::Wrapper, |row| {
        if row.event.kind != RowKind::Call {
            return false;
        }
        if children.is_empty() { wraps_client(source, row, &calls) } else { wraps_children(source, row, &children) }
    });
}

/// Returns true if a row repeats the usage of the calls that name it as their parent. `children` holds the calls by
/// the id of their parent.
fn wraps_children(source: &MappedTable<'_>, row: &TimedRow, children: &BTreeMap<String, Vec<&TimedRow>>) -> bool {
    let Some(id) = source.text(row.event.row, StepField::Id) else { return false };
    let Some(own_children) = children.get(&id) else { return false };
    // The parent column may name the previous call instead of an enclosing one, so the children must also lie inside
    // the row in time.
    own_children.iter().all(|child| contains(row, child)) && is_sum(source, row, own_children)
}

/// Returns true if a row repeats the usage of calls inside it, and those calls have the name of a client library
/// while the row does not. Without the names, the rows could be parallel calls of equal size.
fn wraps_client(source: &MappedTable<'_>, row: &TimedRow, calls: &[TimedRow]) -> bool {
    let first_candidate = calls.partition_point(|call| call.start + SLACK < row.start);
    let nearby = calls[first_candidate..].iter().take(MAX_SEARCHED).take_while(|call| call.start < row.end);
    let inside: Vec<&TimedRow> = nearby.filter(|call| contains(row, call)).collect();

    // The row may repeat the sum of all calls inside it, or the usage of single calls.
    let repeated: Vec<&TimedRow> = if is_sum(source, row, &inside) {
        inside
    } else {
        inside.into_iter().filter(|call| is_sum(source, row, &[call])).collect()
    };
    if repeated.is_empty() {
        return false;
    }

    let only_inner_calls_name_client =
        |field| !names_client(source, row, field) && repeated.iter().all(|call| names_client(source, call, field));
    only_inner_calls_name_client(StepField::Kind) || only_inner_calls_name_client(StepField::Agent)
}

fn names_client(source: &MappedTable<'_>, row: &TimedRow, field: StepField) -> bool {
    source.text(row.event.row, field).is_some_and(|name| has_any(&words(&name), CLIENTS))
}

fn contains(outer: &TimedRow, inner: &TimedRow) -> bool {
    outer.event.row != inner.event.row && outer.start <= inner.start + SLACK && inner.end <= outer.end + SLACK
}

/// Returns true if the input and output tokens of `row` are the sums over `parts`, and the input is not zero.
fn is_sum(source: &MappedTable<'_>, row: &TimedRow, parts: &[&TimedRow]) -> bool {
    let mut input_sum = 0;
    let mut output_sum = 0;
    for part in parts {
        let [input, output] = tokens(source, part.event.row);
        input_sum += input;
        output_sum += output;
    }
    input_sum > 0 && tokens(source, row.event.row) == [input_sum, output_sum]
}
