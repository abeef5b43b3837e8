//! Asks if the numbers in a log contradict the usual meaning of their columns.

use std::collections::BTreeMap;

use super::cells::MappedTable;
use super::event_name::RowKind;
use super::lone_stamps::{have_one_origin, names_start};
use super::map::StepField;
use super::questions::Question;
use super::requests::TimedRow;
use crate::engine::Time;
use crate::table::name_words::{has_any, words};

/// The lengths of eight replies are in ascending order by chance in one of 40,320 cases.
const FEWEST_RISES: usize = 7;
/// A running total falls only when its program restarts, so at most once for this many rises.
const RISES_PER_RESTART: usize = 10;
/// A total of eight calls is about eight times that of the first. Replies that grow far less are only getting longer.
const LEAST_GROWTH: f64 = 3.0;
/// A worker with fewer calls does not show when its job started and ended.
const FEWEST_CALLS_OF_WORKER: usize = 4;
const MACHINE_WORDS: &str = "host hostname machine pod worker";

/// Examines the steps before their stamps are settled, and aligns the clocks that the mapping names.
pub(super) fn check(source: &MappedTable<'_>, groups: &mut [Vec<TimedRow>]) {
    if source.has(StepField::Clock) {
        align_clocks(source, groups);
    }

    let mut calls: Vec<&TimedRow> = groups.iter().flatten().filter(|row| row.event.kind == RowKind::Call).collect();
    calls.sort_by_key(|call| call.event.row);
    if calls.first().zip(calls.last()).is_some_and(|(first, last)| last.end < first.start) {
        calls.reverse();
    }
    let clock = running_clock(source, groups);
    let totals = running_totals(source, &calls).filter(|_| clock.is_some() || !end_in_order_of_length(&calls));
    let questions = [totals, clock.or_else(|| different_clocks(source, &calls))];
    source.questions.borrow_mut().extend(questions.into_iter().flatten());
}

/// Returns true if the calls were mostly sent together and logged as they ended, so that the longer replies come later.
fn end_in_order_of_length(calls: &[&TimedRow]) -> bool {
    let overlap_and_grow =
        |pair: &&[&TimedRow]| pair[1].start < pair[0].end && pair[1].end - pair[1].start > pair[0].end - pair[0].start;
    4 * calls.windows(2).filter(overlap_and_grow).count() > 3 * calls.len()
}

/// Looks at the output, because the prompts of a conversation grow too.
fn running_totals(source: &MappedTable<'_>, calls: &[&TimedRow]) -> Option<Question> {
    let amounts = [StepField::OutputTokens, StepField::TotalTokens, StepField::Cost];
    let field = amounts.into_iter().find(|field| source.has(*field))?;
    if source.map[&field].is_explicit || source.mapping.has_running_totals() {
        return None;
    }

    let counter = [None, Some(StepField::Run), Some(StepField::Agent)].into_iter().find(|counter| {
        let mut series: BTreeMap<Option<String>, Vec<f64>> = BTreeMap::new();
        for row in calls.iter().map(|call| call.event.row) {
            let key = counter.and_then(|counter| source.text(row, counter));
            series.entry(key).or_default().extend(source.cell(row, field).number().filter(|amount| *amount > 0.0));
        }
        only_grow(&series.into_values().collect::<Vec<_>>())
    })?;

    let name = source.column(field);
    let counter = counter.map_or_default(|counter| format!(",counter={}", source.column(counter)));
    let question = Question::new(name, "grows from call to call, as a running total does")
        .with_reading("it is a running total", format!("{}:cumulative={name}{counter}", field.name()))
        .with_reading("it counts each call alone", source.part(field, field));
    Some(question)
}

fn only_grow(series: &[Vec<f64>]) -> bool {
    let pairs = series.iter().flat_map(|amounts| amounts.windows(2));
    let rises = pairs.clone().filter(|pair| pair[1] > pair[0]).count();
    let falls = pairs.filter(|pair| pair[1] < pair[0]).count();

    let mut stretches = series.iter().flat_map(|amounts| amounts.chunk_by(|one, next| one < next));
    RISES_PER_RESTART * falls <= rises
        && stretches.any(|rising| rising.len() > FEWEST_RISES && rising[rising.len() - 1] >= LEAST_GROWTH * rising[0])
}

/// Calls that are sent at once and stamped at their ends look the same, so a name such as `latency` is believed.
fn running_clock(source: &MappedTable<'_>, groups: &[Vec<TimedRow>]) -> Option<Question> {
    let duration = source.map.get(&StepField::Duration).filter(|column| !column.is_explicit)?;
    let stamp = source.stamp_column();
    let is_believed = has_any(&words(&duration.name), "latency duration took") && !names_start(stamp);
    let has_one_stamp = source.has(StepField::Start) != source.has(StepField::End);
    if is_believed || !has_one_stamp || 2 * groups.iter().filter(|rows| have_one_origin(rows)).count() <= groups.len() {
        return None;
    }

    let origin = if source.has(StepField::Start) { StepField::Start } else { StepField::End };
    let question = Question::new(&duration.name, format!("grows as fast as {stamp}, as a running clock does"))
        .with_reading("it counts from the start of the run", source.part(StepField::Start, origin) + ",duration=")
        .with_reading("it is the time of each call", source.part(StepField::Duration, StepField::Duration));
    Some(question)
}

/// The first start and the last end of one worker's calls.
#[derive(Clone, Copy)]
struct Shift {
    start: Time,
    end: Time,
    calls: usize,
}

fn shifts<'a>(
    calls: impl Iterator<Item = &'a TimedRow>,
    workers: &[Option<String>],
) -> BTreeMap<Option<String>, Shift> {
    let mut shifts = BTreeMap::new();
    for call in calls {
        let first = Shift { start: call.start, end: call.end, calls: 0 };
        let shift = shifts.entry(workers[call.event.row].clone()).or_insert(first);
        *shift = Shift { start: shift.start.min(call.start), end: shift.end.max(call.end), calls: shift.calls + 1 };
    }
    shifts
}

/// The workers of a pool start together and end together. If one does both later by the same time, its clock is ahead.
fn different_clocks(source: &MappedTable<'_>, calls: &[&TimedRow]) -> Option<Question> {
    if source.mapping.states(StepField::Clock.name()) || !source.has_ends() || source.lacks_stamps() {
        return None;
    }
    let longest = calls.iter().map(|call| call.end - call.start).max()?;
    let tolerance = longest + longest;

    source.names.iter().filter(|name| has_any(&words(name), MACHINE_WORDS)).find_map(|name| {
        let shifts = shifts(calls.iter().copied(), &source.labels(name));
        let busy = shifts.values().filter(|shift| shift.calls >= FEWEST_CALLS_OF_WORKER);
        let early = busy.clone().min_by_key(|shift| shift.start)?;
        let late = busy.max_by_key(|shift| shift.start)?;

        let offset = late.start - early.start;
        let is_notable = offset > tolerance && 10 * offset.as_us() > (early.end - early.start).as_us();
        let is_equally_late = late.end.as_us().abs_diff((early.end + offset).as_us()) <= tolerance.as_us();
        let is_next_stage = early.end <= late.start && late.start <= early.end + longest;
        if !is_notable || !is_equally_late || is_next_stage {
            return None;
        }
        let cause = format!("one starts and ends {offset} after another, as if their clocks differed");
        let question = Question::new(name, cause)
            .with_reading("they really started together", format!("clock={name}"))
            .with_reading("the times are right", "clock=".to_owned());
        Some(question)
    })
}

/// Moves the steps of each clock, so that all clocks have their first step at the same time.
fn align_clocks(source: &MappedTable<'_>, groups: &mut [Vec<TimedRow>]) {
    let clocks = source.labels(source.column(StepField::Clock));
    let shifts = shifts(groups.iter().flatten(), &clocks);
    let origin = shifts.values().map(|shift| shift.start).min().unwrap_or_default();
    for row in groups.iter_mut().flatten() {
        let offset = shifts[&clocks[row.event.row]].start - origin;
        row.start = row.start - offset;
        row.end = row.end - offset;
    }
}
