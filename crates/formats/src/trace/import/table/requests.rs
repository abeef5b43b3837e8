//! Works out what the time stamps in an application's log mean, and where one request ends and the next begins.
//!
//! Many logs have one time stamp and a duration per call, without saying whether the stamp is the start or the end.
//! `lone_stamps` decides that. A *group* holds the steps that share a run id. Subtraction of times stops at zero.

use std::ops::Range;

use super::cells::MappedTable;
use super::event_name::RowKind;
use super::events::Event;
use super::map::StepField;
use super::sendings;
use crate::engine::Time;
use crate::table::timestamp::LATEST;
use crate::trace::import::times::{LONGEST_PAUSE, WrittenStep, role_key};
use crate::trace::ledger::Removal;

/// Times that differ by less than this count as equal.
pub(super) const SLACK: Time = Time::from_us(20_000);
const SECOND: Time = Time::from_us(1_000_000);
/// Limit on the calls inside a row that are added up to see whether the row is their sum.
const MAX_SUMMED: usize = 500;
/// Limit on the steps at the start of a request whose roles are compared with those of another request.
const MAX_OPENING_STEPS: usize = 64;

/// A step with its times.
#[derive(Clone, Copy)]
pub(super) struct TimedRow {
    pub(super) event: Event,
    pub(super) start: Time,
    pub(super) end: Time,
    /// True if the row has only the end of the step, from which its start is computed.
    pub(super) is_stamped_at_end: bool,
    /// True for a call without a duration, in a log that has durations.
    pub(super) is_untimed: bool,
    /// For the last frame of a stream, an earlier row that has the input tokens.
    pub(super) first_frame: Option<usize>,
}

impl MappedTable<'_> {
    /// Removes the steps for which `is_removed` is true, and returns their number.
    pub(super) fn remove_rows(
        &self,
        rows: &mut Vec<TimedRow>,
        reason: Removal,
        is_removed: impl Fn(&TimedRow) -> bool,
    ) -> usize {
        let mut count = 0;
        for row in rows.extract_if(.., |row| is_removed(row)) {
            self.remove_row(row.event.row, reason);
            count += 1;
        }
        count
    }

    /// Returns a field of a step from its main row, or else from the row that opened it.
    pub(super) fn event_text(&self, event: Event, field: StepField) -> Option<String> {
        self.text(event.row, field).or_else(|| self.text(event.opening?, field))
    }

    pub(super) fn written_step(&self, row: &TimedRow) -> WrittenStep {
        let event = row.event;
        let is_call = event.kind == RowKind::Call;
        let role_fields =
            if is_call { [StepField::Agent, StepField::Model] } else { [StepField::Tool, StepField::Kind] };
        let role = role_fields.into_iter().find_map(|field| self.event_text(event, field));
        WrittenStep {
            role: role_key(&role.unwrap_or_default(), is_call),
            start: row.start,
            end: row.end,
            is_stamped_at_end: row.is_stamped_at_end,
            position: event.row,
            tokens: sendings::tokens(self, event.row),
            is_call,
            has_failed: is_call && self.error(event.row).is_some(),
            is_untimed: row.is_untimed,
        }
    }
}

impl TimedRow {
    /// Reinterprets the time stamp, which was read as the start of the step, as its end. A step is left unchanged if
    /// its start has a separate row, or if it would then start before time zero.
    pub(super) fn ending_at_stamp(self) -> TimedRow {
        let duration = self.end - self.start;
        if self.event.opening.is_some() || duration > self.start {
            return self;
        }
        TimedRow { start: self.start - duration, end: self.start, is_stamped_at_end: true, ..self }
    }
}

fn is_whole_second(time: Time) -> bool {
    time.as_us().is_multiple_of(SECOND.as_us())
}

/// Returns true if all starts are whole seconds, but not all ends.
pub(super) fn have_rounded_starts(groups: &[Vec<TimedRow>]) -> bool {
    let mut rows = groups.iter().flatten();
    rows.clone().all(|row| is_whole_second(row.start)) && rows.any(|row| !is_whole_second(row.end))
}

/// Returns true if all ends are whole seconds, but not all starts.
pub(super) fn have_rounded_ends(groups: &[Vec<TimedRow>]) -> bool {
    let mut rows = groups.iter().flatten();
    rows.clone().all(|row| is_whole_second(row.end)) && rows.any(|row| !is_whole_second(row.start))
}

/// Puts steps without time stamps one after another. Before this, the `end` of each row is its duration.
pub(super) fn chain(rows: &mut [TimedRow]) {
    let mut now = Time::ZERO;
    for row in rows {
        row.start = now;
        row.end = (now + row.end).min(LATEST);
        now = row.end;
    }
}

/// Sorts the steps, and removes the rows that stand for whole requests or stages. Such a row is either a `Timed` event
/// with a call inside it, or has the sum of the tokens of the calls inside it.
pub(super) fn drop_wrappers(
    source: &MappedTable<'_>,
    rows: &mut Vec<TimedRow>,
    are_rounded: bool,
    tokens: impl Fn(&TimedRow) -> u64,
) {
    rows.sort_by_key(|row| row.start);
    let slack = if are_rounded { SECOND } else { SLACK };
    let calls: Vec<TimedRow> = rows.iter().filter(|row| row.event.kind == RowKind::Call).copied().collect();

    let calls_from = |row: &TimedRow| &calls[calls.partition_point(|call| call.start + slack < row.start)..];
    source.remove_rows(rows, Removal::NotACall, |row| {
        row.event.kind == RowKind::Timed && calls_from(row).first().is_some_and(|call| encloses(row, call, slack))
    });
    source.remove_rows(rows, Removal::Wrapper, |row| {
        row.event.may_be_sum && sums_calls(row, calls_from(row), slack, &tokens)
    });
}

/// Returns true if a call that starts with `row` or later fits inside it.
fn encloses(row: &TimedRow, call: &TimedRow, slack: Time) -> bool {
    call.end <= row.end + slack && call.end - call.start <= row.end - row.start
}

/// Returns true if the tokens of `row` are the sum of the calls inside it.
fn sums_calls(row: &TimedRow, calls_from_start: &[TimedRow], slack: Time, tokens: impl Fn(&TimedRow) -> u64) -> bool {
    let started = calls_from_start.iter().take(MAX_SUMMED).take_while(|call| call.start < row.end);
    let inside = started.filter(|call| !call.event.may_be_sum && call.end <= row.end + slack);
    tokens(row) > 0 && tokens(row) == inside.map(&tokens).sum::<u64>()
}

/// The steps of a group, cut at long pauses.
pub(super) struct CutGroup {
    pub(super) parts: Vec<Range<usize>>,
    /// True if the parts together are idle for longer than they are busy.
    pub(super) is_mostly_idle: bool,
}

/// Cuts sorted steps at each pause that is longer than `LONGEST_PAUSE`.
pub(super) fn cut_at_pauses(rows: &[TimedRow]) -> CutGroup {
    let mut parts = Vec::new();
    let mut part_start = 0;
    let mut busy_until = rows.first().map_or(Time::ZERO, |row| row.start);
    let mut idle = Time::ZERO;
    let mut busy = Time::ZERO;

    for (index, row) in rows.iter().enumerate() {
        if row.start - busy_until > LONGEST_PAUSE {
            parts.push(part_start..index);
            part_start = index;
        } else {
            idle += row.start - busy_until;
        }
        busy += row.end - busy_until.max(row.start);
        busy_until = busy_until.max(row.end);
    }

    parts.push(part_start..rows.len());
    CutGroup { parts, is_mostly_idle: idle > busy }
}

/// Joins each of the `parts` of a run with the part before it, unless it opens with a role that opened the run. `role`
/// returns the role of a step.
pub(super) fn join_continuations(
    rows: &[TimedRow],
    parts: Vec<Range<usize>>,
    role: impl Fn(&TimedRow) -> Option<String>,
) -> Vec<Range<usize>> {
    // Rounded stamps can put the second step of a request before the first.
    let opening_roles = |part: &Range<usize>| -> Vec<Option<String>> {
        let opening = rows[part.clone()].iter().take_while(|row| row.start <= rows[part.start].start + SECOND);
        opening.take(MAX_OPENING_STEPS).map(&role).collect()
    };
    let first_roles = parts.first().map_or_default(opening_roles);

    let mut requests: Vec<Range<usize>> = Vec::new();
    for part in parts {
        let starts_again = opening_roles(&part).iter().any(|role| first_roles.contains(role));
        match requests.last_mut() {
            Some(request) if !starts_again => request.end = part.end,
            _ => requests.push(part),
        }
    }
    requests
}
