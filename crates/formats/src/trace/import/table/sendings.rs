//! Pairs the two rows that some logs write for one call, so that its tokens are not counted twice.
//!
//! The *sending* is the row written when the request goes out, and the *reply* is the row written when the answer
//! arrives. A column such as `direction` holds the *phase*, which tells the two apart.

use std::collections::{BTreeMap, BTreeSet};

use super::cells::{MappedTable, whole_count};
use super::map::{Map, MappedColumn, StepField, TimeNotation};
use crate::table::{CellValue, DataTable};
use crate::trace::import::repeats::CallPhase;
use crate::trace::import::spans::key_words::{has_any, words};

/// Last words of the columns that can tell a sending from a reply.
const PHASE_COLUMNS: &str =
    "direction dir phase status state stage event type kind action hook msg message name op operation";
/// Number of rows from which the phase column is chosen, and of open sendings that are searched for one reply.
const MAX_EXAMINED: usize = 200;

/// Returns true for a column that may tell a sending from a reply.
pub(super) fn may_hold_phase(name: &str) -> bool {
    if name.contains('.') {
        return false;
    }
    let words = words(name);
    let last_word = &words[words.len().saturating_sub(1)..];
    has_any(last_word, PHASE_COLUMNS)
}

/// Maps the first column that has both phases. `names` are the columns of the table.
pub(super) fn map_phase(table: &DataTable, names: &[String], map: &mut Map) {
    if !map.contains_key(&StepField::InputTokens) {
        return;
    }
    for (index, name) in names.iter().enumerate().filter(|(_, name)| may_hold_phase(name)) {
        let texts: BTreeSet<String> =
            table.column(index).iter().take(MAX_EXAMINED).filter_map(CellValue::text).collect();
        let phases: Vec<CallPhase> = texts.iter().filter_map(|text| CallPhase::of(text)).collect();
        if phases.contains(&CallPhase::Sending) && phases.contains(&CallPhase::Reply) {
            map.insert(
                StepField::Phase,
                MappedColumn { name: name.clone(), unit: TimeNotation::Unknown, is_explicit: false },
            );
            return;
        }
    }
}

/// Returns the input and output tokens of a row, with zero for a missing count.
pub(super) fn tokens(source: &MappedTable<'_>, row: usize) -> [u64; 2] {
    [StepField::InputTokens, StepField::OutputTokens]
        .map(|field| whole_count(source.cell(row, field)).map_or(0, u64::from))
}

/// Maps the row of each reply to the row of its sending. Both have the same usage, except that the sending may lack
/// the output tokens.
pub(super) fn sendings(source: &MappedTable<'_>) -> BTreeMap<usize, usize> {
    let mut pairs = BTreeMap::new();
    if !source.has(StepField::Phase) {
        return pairs;
    }

    for mut rows in group_similar_rows(source) {
        // An export may have its newest rows first.
        if let [(_, CallPhase::Reply), .., (_, CallPhase::Sending)] = rows[..] {
            rows.reverse();
        }

        let mut open_sendings = Vec::new();
        for (row, phase) in rows {
            if phase == CallPhase::Sending {
                open_sendings.push(row);
            } else if let Some(position) = find_answered_sending(source, &open_sendings, row) {
                pairs.insert(row, open_sendings.remove(position));
            }
        }
    }
    pairs
}

/// Groups the rows that can belong to one call, because they have the same run, role and input tokens. Each row is
/// returned with its phase. Rows without a phase or without input tokens are left out.
fn group_similar_rows(source: &MappedTable<'_>) -> Vec<Vec<(usize, CallPhase)>> {
    let has_roles = source.column(StepField::Agent) != source.column(StepField::Phase);
    let mut phase_of_text = BTreeMap::new();
    let mut groups: BTreeMap<_, Vec<(usize, CallPhase)>> = BTreeMap::new();
    for row in 0..source.table.rows() {
        let Some(text) = source.text(row, StepField::Phase) else { continue };
        let Some(phase) = *phase_of_text.entry(text).or_insert_with_key(|text| CallPhase::of(text)) else { continue };
        let [input, _] = tokens(source, row);
        if input > 0 {
            let run = source.text(row, StepField::Run);
            let role = if has_roles { source.text(row, StepField::Agent) } else { None };
            groups.entry((run, role, input)).or_default().push((row, phase));
        }
    }
    groups.into_values().collect()
}

/// Returns the position in `open` of the sending that a reply answers. The sending must have no output tokens or
/// the same number as the reply. A sending with the reply's id is preferred, and then the latest sending.
fn find_answered_sending(source: &MappedTable<'_>, open: &[usize], reply: usize) -> Option<usize> {
    let [_, reply_output] = tokens(source, reply);
    let has_fitting_output = |position: &usize| {
        let [_, output] = tokens(source, open[*position]);
        output == 0 || output == reply_output
    };
    let has_same_id =
        |position: &usize| source.cell(open[*position], StepField::Id) == source.cell(reply, StepField::Id);

    let recent = open.len().saturating_sub(MAX_EXAMINED)..open.len();
    // Among equal elements, `max_by_key` returns the last.
    recent.filter(has_fitting_output).max_by_key(has_same_id)
}
