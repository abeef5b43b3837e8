//! Estimates the durations of calls that have none, in a log in which other calls have one.

use std::collections::BTreeMap;

use super::cells::MappedTable;
use super::event_name::RowKind;
use super::map::StepField;
use super::requests::TimedRow;
use super::sendings::tokens;
use crate::problem::plural;
use crate::table::ImportContext;
use crate::table::timestamp::LATEST;
use crate::trace::import::times::Pace;

/// No model writes this many tokens in no time.
const LONG_REPLY: u64 = 50;
const SECOND_US: u64 = 1_000_000;

/// Marks the calls that have only the row of their end, in a log whose other calls last from one row to another.
fn mark_lost_starts(source: &MappedTable<'_>, groups: &mut [Vec<TimedRow>]) {
    let is_paired_call = |row: &TimedRow| row.event.kind == RowKind::Call && row.event.opening.is_some();
    if !source.is_application || source.has_ends() || !groups.iter().flatten().any(is_paired_call) {
        return;
    }
    for call in groups.iter_mut().flatten().filter(|row| row.event.kind == RowKind::Call) {
        if call.event.is_end && call.event.opening.is_none() {
            call.is_untimed = true;
            call.is_stamped_at_end = true;
        }
    }
}

/// Takes a duration of zero for a missing one if the reply is long. In whole seconds, the zero may be rounded.
fn mark_instant_replies(source: &MappedTable<'_>, groups: &mut [Vec<TimedRow>]) {
    let has_fractions = groups.iter().flatten().any(|row| !(row.end - row.start).as_us().is_multiple_of(SECOND_US));
    let has_two_stamps = source.has(StepField::Start) && source.has(StepField::End);
    if !source.is_application || !source.has(StepField::Duration) || has_two_stamps || !has_fractions {
        return;
    }
    for call in groups.iter_mut().flatten().filter(|row| row.event.kind == RowKind::Call && row.start == row.end) {
        let [_, output] = tokens(source, call.event.row);
        call.is_untimed |= output >= LONG_REPLY && call.event.opening.is_none();
    }
}

/// Gives each untimed call the time that its role needs for its output, and warns of that.
pub(super) fn estimate(source: &MappedTable<'_>, groups: &mut [Vec<TimedRow>], context: &mut ImportContext) {
    mark_instant_replies(source, groups);
    mark_lost_starts(source, groups);
    let untimed_calls = groups.iter().flatten().filter(|row| row.is_untimed).count();
    if untimed_calls == 0 {
        return;
    }

    let mut overall = Pace::default();
    let mut by_role: BTreeMap<Option<String>, Pace> = BTreeMap::new();
    for call in groups.iter().flatten().filter(|row| row.event.kind == RowKind::Call && row.end > row.start) {
        let row = call.event.row;
        // The time of a failed call is often a timeout, which says nothing about the model's speed.
        if source.error(row).is_none() {
            let seconds = (call.end - call.start).as_secs();
            let [_, output] = tokens(source, row);
            overall.add(seconds, output);
            by_role.entry(source.text(row, StepField::Agent)).or_default().add(seconds, output);
        }
    }

    for call in groups.iter_mut().flatten().filter(|row| row.is_untimed) {
        let pace = by_role.get(&source.text(call.event.row, StepField::Agent)).unwrap_or(&overall);
        let [_, output] = tokens(source, call.event.row);
        if call.is_stamped_at_end {
            call.start = call.end - pace.duration(output);
        } else {
            call.end = (call.start + pace.duration(output).min(LATEST)).min(LATEST);
        }
    }

    let treatment = if overall.is_known() {
        "their times are estimated from the seconds per token of other calls"
    } else {
        "no other call gives an estimate, so their time counts as the program's"
    };
    let calls = plural(untimed_calls, "call");
    context.warn("untimed-calls", format!("{}: billed {calls} without a duration; {treatment}", source.file));
}
