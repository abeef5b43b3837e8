//! Merges the rows of an application's log that record one call: copies of a row, the *frames* that a streamed reply
//! writes as it grows, and rows without a duration that repeat the tokens of timed calls.
//!
//! Two real calls can look alike, as in a vote. So each rule needs evidence, and rows stay separate calls without it.

use std::collections::{BTreeMap, BTreeSet};

use super::call_ids::FIRST_FRAME_DIVISOR;
use super::cells::MappedTable;
use super::event_name::RowKind;
use super::map::StepField;
use super::requests::TimedRow;
use super::sendings::tokens;
use crate::engine::Time;
use crate::problem::{Note, plural};
use crate::table::{self, DataTable, ImportContext};
use crate::trace::import::spans::key_words::{has_any, words};
use crate::trace::import::times::resolution_us;
use crate::trace::ledger::{JITTER, Removal};

/// Two real calls do not agree in durations of this resolution, in microseconds.
const DISTINCTIVE_RESOLUTION_US: u32 = 1000;
const SECOND_US: u32 = 1_000_000;
/// Words of columns that a pipeline fills each time that it delivers a row, such as `logged_at`.
const DELIVERY_WORDS: &str = "logged ingested ingest ingestion received inserted observed exported delivered delivery";
/// An id is that of a call if the output grows with time under at least this percentage of the repeated ids.
const MIN_GROWING_PERCENT: usize = 90;
/// Without ids, a first frame with more than the last output divided by this number does not even earn a warning.
const DOUBTFUL_FRAME_DIVISOR: u64 = 2;
/// That warning needs such growth in this percentage of the sets of rows with one input.
const MIN_DOUBTFUL_PERCENT: usize = 75;
/// Without ids, frames are merged only if the log has at least this many streams.
const MIN_STREAMS_WITHOUT_IDS: usize = 3;

/// Leaves one row for each call in the `groups`, which hold the rows of each run. Returns true if it has warned
/// of identical rows that remain.
pub(super) fn merge(source: &MappedTable<'_>, groups: &mut [Vec<TimedRow>], context: &mut ImportContext) -> bool {
    let has_warned = merge_copies(source, groups, context);
    merge_frames(source, groups, context);
    for rows in groups {
        merge_echoes(source, rows);
    }
    has_warned
}

/// Removes the rows whose index in the table is among `removed`.
fn remove_all(source: &MappedTable<'_>, groups: &mut [Vec<TimedRow>], reason: Removal, removed: &BTreeSet<usize>) {
    if removed.is_empty() {
        return;
    }
    for rows in groups {
        source.remove_rows(rows, reason, |row| removed.contains(&row.event.row));
    }
}

/// Returns the sets of rows that agree in their times and in every field. Each set is in the order of the file.
fn equal_rows(source: &MappedTable<'_>, groups: &[Vec<TimedRow>]) -> Vec<Vec<usize>> {
    let mut sets = Vec::new();
    for rows in groups.iter().filter(|rows| rows.len() > 1) {
        let mut keyed: Vec<(Time, Time, usize)> = rows.iter().map(|row| (row.start, row.end, row.event.row)).collect();
        keyed.sort_unstable();
        for same_times in keyed.chunk_by(|a, b| (a.0, a.1) == (b.0, b.1)).filter(|rows| rows.len() > 1) {
            let cells_of = |row| source.columns.values().map(|&column| source.table.cell(row, column).text()).collect();
            sets.extend(repeated_keys(same_times.iter().map(|&(_, _, row)| row), cells_of));
        }
    }
    sets
}

/// Groups rows by the texts of some cells, and returns the groups with several rows.
fn repeated_keys(
    rows: impl Iterator<Item = usize>,
    key_of: impl Fn(usize) -> Vec<Option<String>>,
) -> impl Iterator<Item = Vec<usize>> {
    let mut rows_by_key: BTreeMap<Vec<Option<String>>, Vec<usize>> = BTreeMap::new();
    for row in rows {
        rows_by_key.entry(key_of(row)).or_default().push(row);
    }
    let sets: Vec<Vec<usize>> = rows_by_key.into_values().filter(|rows| rows.len() > 1).collect();
    sets.into_iter()
}

/// Splits sets of equal rows by the columns that hold no field, such as a prompt or the number of an item. Columns that
/// describe the delivery of a row are compared only if `compares_delivery` is true.
fn split_by_other_columns(source: &MappedTable<'_>, sets: Vec<Vec<usize>>, compares_delivery: bool) -> Vec<Vec<usize>> {
    let mut names = source.names.to_vec();
    names.retain(|name| compares_delivery || !has_any(&words(name), DELIVERY_WORDS));
    let whole: DataTable = table::read_comparable(source.source_file, &names, &mut ImportContext::default());
    let cells_of = |row: usize| {
        let line = source.table.positions[row];
        match whole.positions.binary_search(&line) {
            Ok(found) => (0..names.len()).map(|column| whole.cell(found, column).text()).collect(),
            // A row that cannot be compared equals no other row.
            Err(_) => vec![Some(line.to_string())],
        }
    };
    sets.into_iter().flat_map(|rows| repeated_keys(rows.into_iter(), cells_of)).collect()
}

/// Returns true if calls at several times all have the same duration, as with a mock or an estimated latency. Workers that
/// start together then stay in step, and write identical rows.
fn are_durations_constant(groups: &[Vec<TimedRow>]) -> bool {
    let mut rows = groups.iter().flatten();
    let Some(first) = rows.next() else { return false };
    let duration = first.end - first.start;
    duration > Time::ZERO
        && rows.clone().all(|row| row.end - row.start == duration)
        && rows.any(|row| row.start != first.start)
}

/// Returns true if the durations are so precise that two real calls do not agree in them.
fn are_durations_distinctive(groups: &[Vec<TimedRow>]) -> bool {
    let durations = groups.iter().flatten().map(|row| row.end - row.start);
    durations.clone().any(|duration| duration > Time::ZERO) && resolution_us(&durations) <= DISTINCTIVE_RESOLUTION_US
}

/// Returns true if identical rows come in pairs with stamps finer than a second. A fan-out can stamp many calls at once,
/// whereas a second handler of a logger writes pairs.
fn are_precise_pairs(groups: &[Vec<TimedRow>], sets: &[Vec<usize>]) -> bool {
    let rows = groups.iter().flatten();
    let of_starts = resolution_us(&rows.clone().map(|row| row.start));
    let of_ends = resolution_us(&rows.clone().map(|row| row.end));
    let has_fractions = rows.clone().any(|row| row.start > Time::ZERO) && of_starts.min(of_ends) < SECOND_US;
    has_fractions && sets.iter().all(|rows| rows.len() == 2)
}

/// Keeps the first of identical rows if they have an id or distinctive times. Warns of other identical rows, and returns
/// true if it did.
fn merge_copies(source: &MappedTable<'_>, groups: &mut [Vec<TimedRow>], context: &mut ImportContext) -> bool {
    let has_id = |rows: &Vec<usize>| !source.cell(rows[0], StepField::Id).is_nothing();
    let (mut copies, without_id): (Vec<_>, Vec<_>) = equal_rows(source, groups).into_iter().partition(has_id);

    let mut has_warned = false;
    if !without_id.is_empty() && (source.has(StepField::Start) || source.has(StepField::End)) {
        let are_distinctive = are_durations_distinctive(groups);
        let identical = split_by_other_columns(source, without_id, !are_distinctive);
        if !are_durations_constant(groups) && (are_distinctive || are_precise_pairs(groups, &identical)) {
            copies.extend(identical);
        } else {
            has_warned = warn_of_identical_rows(source, &identical, context);
        }
    }
    let removed = copies.iter().flat_map(|rows| &rows[1..]).copied().collect();
    remove_all(source, groups, Removal::Duplicate, &removed);
    has_warned
}

fn warn_of_identical_rows(source: &MappedTable<'_>, sets: &[Vec<usize>], context: &mut ImportContext) -> bool {
    let with_tokens = sets.iter().filter(|rows| tokens(source, rows[0]) != [0, 0]);
    let repeats: usize = with_tokens.map(|rows| rows.len() - 1).sum();
    if repeats == 0 {
        return false;
    }

    let message = format!(
        "{}: billed {} identical to an earlier one, since parallel calls can look alike; if the logger repeats rows, \
         calls and costs are too high, and --columns unique={}+{} drops them",
        source.file,
        plural(repeats, "row"),
        source.stamp_column(),
        source.column(StepField::InputTokens)
    );
    context.tell(Note::warning("repeated-rows", message).with_key("--columns"));
    true
}

/// A row of a call that may be a frame.
#[derive(Clone, Copy)]
struct Frame {
    row: usize,
    input: u64,
    output: u64,
    end: Time,
    duration: Time,
}

/// Returns the sets of calls in one run that may be one stream, because they have the same id, role, model and input.
/// Each set is sorted by output.
fn possible_streams(source: &MappedTable<'_>, rows: &[TimedRow]) -> Vec<Vec<Frame>> {
    let mut calls: Vec<(Option<String>, Frame)> = Vec::new();
    for call in rows.iter().filter(|row| row.event.kind == RowKind::Call && row.event.opening.is_none()) {
        let row = call.event.row;
        let [input, output] = tokens(source, row);
        let frame = Frame { row, input, output, end: call.end, duration: call.end - call.start };
        calls.push((source.text(row, StepField::Id), frame));
    }
    calls.sort_by(|(id, frame), (other_id, other)| (id, frame.input).cmp(&(other_id, other.input)));

    let mut streams = Vec::new();
    // Some providers state the input in only one frame.
    let share_input = |(id, frame): &(Option<String>, Frame), (other_id, other): &(Option<String>, Frame)| {
        id == other_id && (frame.input == other.input || (id.is_some() && frame.input == 0))
    };
    for set in calls.chunk_by(share_input).filter(|set| set.len() > 1) {
        let mut frames: Vec<Frame> = set.iter().map(|&(_, frame)| frame).collect();
        frames.sort_by_key(|frame| (frame.output, frame.end));

        // A failed call before the last row is an attempt of its own.
        let last_row = frames[frames.len() - 1].row;
        frames.retain(|frame| frame.row == last_row || source.error(frame.row).is_none());
        if frames.len() > 1 && agree(source, &frames, StepField::Agent) && agree(source, &frames, StepField::Model) {
            streams.push(frames);
        }
    }
    streams
}

/// Returns true if no two frames have different values of a field.
fn agree(source: &MappedTable<'_>, frames: &[Frame], field: StepField) -> bool {
    // A column of event names, such as `message_start`, can be mapped to the role too.
    let is_event_name = field == StepField::Agent && source.column(field) == source.column(StepField::Kind);
    let mut values = frames.iter().map(|frame| source.cell(frame.row, field)).filter(|cell| !cell.is_nothing());
    let first = values.next();
    is_event_name || values.all(|value| Some(value) == first)
}

/// Returns true if the output of frames, by which they are sorted, grows with time.
fn grows(frames: &[Frame]) -> bool {
    let is_in_order = frames.windows(2).all(|pair| pair[0].end <= pair[1].end + JITTER);
    is_in_order && frames[0].output < frames[frames.len() - 1].output
}

/// Returns true if the output grows with time, to at least `factor` times that of the first frame.
fn grows_by(frames: &[Frame], factor: u64) -> bool {
    grows(frames) && factor * frames[0].output <= frames[frames.len() - 1].output && frames[0].input > 0
}

/// Returns true if rows with one id and input also have the same output and duration, so that they differ only in when
/// they were stamped. An id without a digit is rather the name of a step.
fn are_restamped_copies(source: &MappedTable<'_>, frames: &[Frame]) -> bool {
    let first = frames[0];
    let are_equal = frames
        .iter()
        .all(|frame| (frame.input, frame.output, frame.duration) == (first.input, first.output, first.duration));
    let is_generated =
        source.text(first.row, StepField::Id).is_some_and(|id| id.contains(|c: char| c.is_ascii_digit()));
    let is_answered = first.output > 0 && first.duration > Time::ZERO;
    are_equal && is_answered && is_generated && agree(source, frames, StepField::Kind)
}

fn merge_frames(source: &MappedTable<'_>, groups: &mut [Vec<TimedRow>], context: &mut ImportContext) {
    let streams = groups.iter().filter(|rows| rows.len() > 1).flat_map(|rows| possible_streams(source, rows));
    let has_id = |frames: &Vec<Frame>| !source.cell(frames[0].row, StepField::Id).is_nothing();
    let (with_id, without_id): (Vec<_>, Vec<_>) = streams.partition(has_id);

    let (copies, with_id): (Vec<_>, Vec<_>) =
        with_id.into_iter().partition(|frames| are_restamped_copies(source, frames));
    let later_copies = copies.iter().flat_map(|frames| &frames[1..]).map(|frame| frame.row).collect();
    remove_all(source, groups, Removal::Duplicate, &later_copies);

    let mut streams = streams_with_ids(source, with_id, context);
    let call_count = groups.iter().flatten().filter(|row| row.event.kind == RowKind::Call).count();
    streams.extend(streams_without_ids(source, without_id, call_count, context));
    if streams.is_empty() {
        return;
    }

    let mut first_frames = BTreeMap::new();
    let mut removed = BTreeSet::new();
    for frames in &streams {
        let Some((last, earlier)) = frames.split_last() else { continue };
        let first = earlier.iter().find(|frame| frame.input > 0).unwrap_or(&frames[0]);
        first_frames.insert(last.row, first.row);
        removed.extend(earlier.iter().map(|frame| frame.row));
    }
    join_frames(source, groups, &first_frames);
    remove_all(source, groups, Removal::StreamFrame, &removed);
}

/// Tells the last frame of each stream about its first. `first_frames` maps the one row to the other.
fn join_frames(source: &MappedTable<'_>, groups: &mut [Vec<TimedRow>], first_frames: &BTreeMap<usize, usize>) {
    // With a start and an end, each row may cover only its own part of the stream.
    let has_own_intervals =
        source.has(StepField::Start) && source.has(StepField::End) && !source.has(StepField::Duration);
    for rows in groups {
        let starts: BTreeMap<usize, Time> = rows.iter().map(|row| (row.event.row, row.start)).collect();
        for row in rows {
            row.first_frame = first_frames.get(&row.event.row).copied();
            if has_own_intervals && let Some(first) = row.first_frame {
                row.start = row.start.min(starts[&first]);
            }
        }
    }
}

/// Returns the streams among sets of rows with one id, and warns of the other sets.
fn streams_with_ids(source: &MappedTable<'_>, sets: Vec<Vec<Frame>>, context: &mut ImportContext) -> Vec<Vec<Frame>> {
    let repeats_output = |frames: &Vec<Frame>| frames[0].output == frames[frames.len() - 1].output;
    let with_changes = sets.iter().filter(|frames| !repeats_output(frames)).count();
    let growing = sets.iter().filter(|frames| grows(frames)).count();
    // Otherwise the id belongs to something else, such as a question that several calls answer.
    let is_id_of_call = 100 * growing >= MIN_GROWING_PERCENT * with_changes;

    let (streams, others): (Vec<_>, Vec<_>) = sets.into_iter().partition(|frames| is_id_of_call && grows(frames));
    // In a log of events, the rows of a request or a span often share its id.
    if !others.is_empty() && !source.has(StepField::Kind) {
        let id = source.column(StepField::Id);
        let message = format!(
            "{}: billed {} with the {id} and the input of another row; if such rows are one call, calls and costs are \
             too high, and --columns pair={id} merges them",
            source.file,
            plural(others.iter().map(|frames| frames.len() - 1).sum::<usize>(), "row")
        );
        context.tell(Note::warning("repeated-ids", message).with_key("--columns"));
    }
    streams
}

/// Returns sets of rows without an id if they all look like streams, and are most of the `call_count` rows of calls.
/// Warns if they only may be streams.
fn streams_without_ids(
    source: &MappedTable<'_>,
    sets: Vec<Vec<Frame>>,
    call_count: usize,
    context: &mut ImportContext,
) -> Vec<Vec<Frame>> {
    let covers_most_calls = 2 * sets.iter().map(Vec::len).sum::<usize>() > call_count;
    let are_many = sets.len() >= MIN_STREAMS_WITHOUT_IDS;
    let are_streams = covers_most_calls && are_many && sets.iter().all(|frames| grows_by(frames, FIRST_FRAME_DIVISOR));

    let file = source.file;
    if !are_streams {
        // The replies of a few votes often differ by half, so a few sets need the stronger growth of a sure stream.
        let factor = if are_many { DOUBTFUL_FRAME_DIVISOR } else { FIRST_FRAME_DIVISOR };
        let growing = sets.iter().filter(|frames| grows_by(frames, factor)).count();
        // Two calls have the same input by chance, but hardly three.
        let is_beyond_chance = covers_most_calls || are_many || sets.iter().any(|frames| frames.len() > 2);
        if is_beyond_chance && 100 * growing >= MIN_DOUBTFUL_PERCENT * sets.len() {
            let message = format!(
                "{file}: rows with the same input and a growing output are billed separately; if they are frames of \
                 one stream, costs are too high, and --columns pair=KEY merges them"
            );
            context.tell(Note::warning("possible-frames", message).with_key("--columns"));
        }
        return Vec::new();
    }
    let message = format!("{file}: rows of a run with the same input and a growing output are taken for one call");
    context.remark("stream-frames", message);
    sets
}

/// Removes the calls without a duration that repeat the tokens of one timed call of their run, or of all together. In a
/// log of events, such a row reports the usage a second time.
fn merge_echoes(source: &MappedTable<'_>, rows: &mut Vec<TimedRow>) {
    let may_be_echo = |row: &TimedRow| row.is_untimed && (source.has(StepField::Kind) || row.event.may_be_sum);
    if !rows.iter().any(may_be_echo) {
        return;
    }

    let timed_calls = rows.iter().filter(|row| row.event.kind == RowKind::Call && !row.is_untimed);
    let mut counts = BTreeSet::new();
    let mut sum = [0, 0];
    for [input, output] in timed_calls.map(|row| tokens(source, row.event.row)) {
        counts.insert([input, output]);
        sum = [sum[0] + input, sum[1] + output];
    }

    // A row of another kind of event is needed, since an untimed call can have the tokens of a timed one by chance.
    let kinds: BTreeSet<Option<String>> =
        rows.iter().filter(|row| !row.is_untimed).map(|row| source.text(row.event.row, StepField::Kind)).collect();
    let is_other_event = |row: &TimedRow| {
        may_be_echo(row) && (row.event.may_be_sum || !kinds.contains(&source.text(row.event.row, StepField::Kind)))
    };
    let own_tokens = |row: &TimedRow| tokens(source, row.event.row);
    source.remove_rows(rows, Removal::Pair, |row| is_other_event(row) && counts.contains(&own_tokens(row)));
    source.remove_rows(rows, Removal::Wrapper, |row| is_other_event(row) && sum != [0, 0] && own_tokens(row) == sum);
}
