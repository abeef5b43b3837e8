//! Warns of calls that are read as written, but are probably not what happened.

use std::collections::BTreeSet;

use super::cells::MappedTable;
use super::event_name::RowKind;
use super::map::StepField;
use super::requests::TimedRow;
use super::sendings::tokens;
use crate::engine::Time;
use crate::problem::{Note, plural};
use crate::scaling::stats::nth_smallest;
use crate::table::ImportContext;
use crate::trace::import::spans::cached::is_faster_than_any_model;
use crate::trace::import::spans::key_words::{has_any, words};
use crate::trace::ledger::JITTER;

/// Equal tokens are remarkable only in a log with at least this many different counts.
const MIN_DISTINCT_USAGES: usize = 5;
/// Calls with equal tokens have equal durations by chance in far fewer than this percentage of cases.
const MIN_MATCHING_PERCENT: usize = 5;
/// A duration that is no multiple of this many microseconds is too precise to recur by chance.
const ROUND_DURATION_US: u64 = 100_000;
/// Words that mark the id of a call, in the name of its column or in the id. Other ids may only number the rows.
const CALL_ID_WORDS: &str = "call request response completion generation span chatcmpl msg resp";
/// A stamp that all calls of a request share is remarkable only if a request has this many.
const MIN_CALLS_WITH_ONE_STAMP: usize = 3;
/// A call is suspiciously slow if it needs this many times as long per token as the fast calls of its log. Models
/// differ by far less, and units of time by a factor of 1,000.
const SLOW_FACTOR: f64 = 200.0;
/// It must also need more than this many seconds per token, which no model does.
const SLOWEST_PACE: f64 = 1.0;
/// One call in this many counts as fast.
const FAST_CALL_DIVISOR: usize = 20;
/// A shorter reply counts as this many tokens, because its time is mostly that until the first token.
const SHORT_REPLY: u64 = 50;

/// A call with a reply and a duration. The order of the fields puts calls that look alike next to each other.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct AnsweredCall {
    tokens: [u64; 2],
    duration: Time,
    run: usize,
    start: Time,
    row: usize,
}

impl AnsweredCall {
    /// Returns the seconds per output token.
    fn pace(&self) -> f64 {
        self.duration.as_secs() / self.tokens[1].max(SHORT_REPLY) as f64
    }
}

/// Returns the answered calls of all runs, sorted.
pub(super) fn answered_calls(source: &MappedTable<'_>, groups: &[Vec<TimedRow>]) -> Vec<AnsweredCall> {
    let mut calls = Vec::new();
    for (run, rows) in groups.iter().enumerate() {
        for call in rows.iter().filter(|row| row.event.kind == RowKind::Call && !row.is_untimed) {
            let row = call.event.row;
            let tokens = tokens(source, row);
            if tokens[1] > 0 && call.end > call.start {
                calls.push(AnsweredCall { tokens, duration: call.end - call.start, run, start: call.start, row });
            }
        }
    }
    calls.sort_unstable();
    calls
}

/// Warns of replies that took less time than a model needs.
pub(super) fn warn_of_fast_replies(source: &MappedTable<'_>, calls: &[AnsweredCall], context: &mut ImportContext) {
    let fast_calls = calls.iter().filter(|call| is_faster_than_any_model(call.tokens[1], call.duration)).count();
    if fast_calls > 0 {
        let message = format!(
            "{}: {} returned faster than a model can write; if a cache answered, the cost is too high, and if the \
             durations are in another unit, the times are too short",
            source.file,
            plural(fast_calls, "call")
        );
        context.warn("fast-replies", message);
    }
}

/// Warns of replies that took far longer than the others, as they seem to if the unit of durations changes in a log.
pub(super) fn warn_of_slow_replies(source: &MappedTable<'_>, calls: &[AnsweredCall], context: &mut ImportContext) {
    if !source.has(StepField::Duration) || calls.iter().all(|call| call.pace() <= SLOWEST_PACE) {
        return;
    }
    let plausible_calls = calls.iter().filter(|call| !is_faster_than_any_model(call.tokens[1], call.duration));
    let mut paces: Vec<f64> = plausible_calls.map(AnsweredCall::pace).collect();
    let fast_calls = paces.len() / FAST_CALL_DIVISOR;
    let Some(fast_pace) = nth_smallest(&mut paces, fast_calls) else { return };

    let limit = SLOWEST_PACE.max(SLOW_FACTOR * fast_pace);
    let slow_calls = calls.iter().filter(|call| call.pace() > limit);
    let Some(first_row) = slow_calls.clone().map(|call| call.row).min() else { return };
    let message = format!(
        "{}:{}: {} took over {SLOW_FACTOR} times as long per token as others; if the unit of {} changes within the \
         log, times and concurrency are wrong, so convert it to one unit or read the parts separately",
        source.file,
        source.table.positions[first_row],
        plural(slow_calls.count(), "call"),
        source.column(StepField::Duration)
    );
    context.warn("slow-replies", message);
}

/// Warns of calls that repeat the role, tokens and duration of another call of their run. Their rows differ in a stamp
/// or an id, so they are not merged.
pub(super) fn warn_of_look_alikes(source: &MappedTable<'_>, calls: &[AnsweredCall], context: &mut ImportContext) {
    let usages: Vec<&[AnsweredCall]> = calls.chunk_by(|one, other| one.tokens == other.tokens).collect();
    let repeated_usages: Vec<&[AnsweredCall]> = usages.iter().copied().filter(|calls| calls.len() > 1).collect();

    let unique_sets = repeated_usages.iter().filter(|calls| are_unique_and_alike(source, calls));
    let is_varied = usages.len() >= MIN_DISTINCT_USAGES && 2 * usages.len() > calls.len();
    let is_beyond_chance = 100 * unique_sets.clone().count() >= MIN_MATCHING_PERCENT * repeated_usages.len();
    let unique_repeats: usize =
        if is_varied && is_beyond_chance { unique_sets.map(|set| set.len() - 1).sum() } else { 0 };

    let equal_calls =
        repeated_usages.iter().flat_map(|calls| calls.chunk_by(|one, other| one.duration == other.duration));
    let repeats = unique_repeats + equal_calls.map(|calls| exceptional_repeats(source, calls)).sum::<usize>();
    if repeats == 0 {
        return;
    }

    let time = if source.has(StepField::Duration) { StepField::Duration } else { StepField::End };
    let fields = [StepField::Run, StepField::InputTokens, StepField::OutputTokens, time];
    let keys: Vec<&str> =
        fields.into_iter().filter(|&field| source.has(field)).map(|field| source.column(field)).collect();
    let message = format!(
        "{}: billed {} with the same tokens and duration as another call of the request; if the log repeats rows, calls \
         and costs are too high, and --columns unique={} drops them",
        source.file,
        plural(repeats, "row"),
        keys.join("+")
    );
    context.tell(Note::warning("repeated-rows", message).with_key("--columns"));
}

/// Returns true if two rows have the same role and model, and no ids prove them to be different calls.
fn may_be_one_call(source: &MappedTable<'_>, one: &AnsweredCall, other: &AnsweredCall) -> bool {
    let agree = |field| source.cell(one.row, field) == source.cell(other.row, field);
    if !agree(StepField::Agent) || !agree(StepField::Model) {
        return false;
    }
    let id = source.text(one.row, StepField::Id).unwrap_or_default();
    let texts = [source.column(StepField::Id), id.as_str()];
    agree(StepField::Id) || !texts.into_iter().any(|text| has_any(&words(text), CALL_ID_WORDS))
}

/// Returns true if all `calls`, which are the only ones with their tokens, seem to be one call.
fn are_unique_and_alike(source: &MappedTable<'_>, calls: &[AnsweredCall]) -> bool {
    let first = &calls[0];
    let is_precise = !first.duration.as_us().is_multiple_of(ROUND_DURATION_US);
    calls[1..].iter().all(|call| {
        let has_same_times = call.duration == first.duration && (is_precise || call.start - first.start <= JITTER);
        call.run == first.run && has_same_times && may_be_one_call(source, first, call)
    })
}

/// Counts the `calls`, which agree in tokens and duration, that start together with another call of their run. Returns
/// zero unless that is the exception among the runs, because a regular program can make such calls in every run.
fn exceptional_repeats(source: &MappedTable<'_>, calls: &[AnsweredCall]) -> usize {
    let mut runs = 0;
    let mut runs_with_repeats = 0;
    let mut repeats = 0;
    for own_calls in calls.chunk_by(|one, other| one.run == other.run) {
        let together = own_calls.windows(2).filter(|pair| pair[1].start - pair[0].start <= JITTER);
        let own_repeats = together.filter(|pair| may_be_one_call(source, &pair[0], &pair[1])).count();
        runs += 1;
        runs_with_repeats += usize::from(own_repeats > 0);
        repeats += own_repeats;
    }
    if 2 * runs_with_repeats <= runs { repeats } else { 0 }
}

/// Warns if different roles share the stamp in every run, as they do if the stamp is that of the request.
pub(super) fn warn_of_shared_stamps(source: &MappedTable<'_>, groups: &[Vec<TimedRow>], context: &mut ImportContext) {
    let mut has_several_roles = false;
    for rows in groups {
        let calls: Vec<&TimedRow> = rows.iter().filter(|row| row.event.kind == RowKind::Call).collect();
        if calls.iter().any(|call| call.start != calls[0].start) {
            return;
        }
        let roles: BTreeSet<Option<String>> =
            calls.iter().map(|call| source.text(call.event.row, StepField::Agent)).collect();
        has_several_roles |= roles.len() > 1 && calls.len() >= MIN_CALLS_WITH_ONE_STAMP;
    }

    if has_several_roles {
        let name = source.stamp_column();
        let message = format!(
            "{}: all calls of a request have the same {name}, so they are read as running at once; if it is the time \
             of the request, the order is unknown, and --columns start= assumes a chain",
            source.file
        );
        context.tell(Note::warning("shared-stamps", message).with_key("--columns"));
    }
}
