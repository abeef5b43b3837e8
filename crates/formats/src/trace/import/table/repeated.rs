//! Merges the rows of an application's log that record one call: copies of a row, the *frames* that a streamed reply
//! writes as it grows, and rows without a duration that repeat the tokens of timed calls.
//!
//! Two real calls can look alike, as in a vote. So each rule needs evidence, and rows stay separate calls without it.

use super::cells::MappedTable;
use super::events::RowKind;
use super::map::StepField;
use super::requests::TimedRow;
use super::sendings::tokens;
use crate::engine::{OrderBy, SortedMap, SortedSet, Time};
use crate::problem::{Note, plural};
use crate::table::{self, DataTable, ImportContext};
use crate::trace::import::times::resolution_us;
use crate::trace::ledger::{JITTER, Removal};

/// Two real calls do not agree in durations of this resolution, in microseconds.
const DISTINCTIVE_RESOLUTION_US: u32 = 1000;
const SECOND_US: u32 = 1_000_000;
/// An id is that of a call if the output grows with time under at least this percentage of the repeated ids.
const MIN_GROWING_PERCENT: usize = 90;
/// Without ids, a first frame must have at most the output of the last frame divided by this number.
const FIRST_FRAME_DIVISOR: u64 = 4;
/// Without ids, frames are merged only if the log has at least this many streams.
const MIN_STREAMS_WITHOUT_IDS: usize = 3;

/// Leaves one row for each call in the `groups`, which hold the rows of each run.
pub(super) fn merge(source: &MappedTable<'_>, groups: &mut [Vec<TimedRow>], context: &mut ImportContext) {
    merge_copies(source, groups, context);
    merge_frames(source, groups, context);
    for rows in groups {
        merge_echoes(source, rows);
    }
}

/// Removes the rows whose index in the table is among `removed`.
fn remove_all(source: &MappedTable<'_>, groups: &mut [Vec<TimedRow>], reason: Removal, removed: &SortedSet<usize>) {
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
    let mut rows_by_key: SortedMap<Vec<Option<String>>, Vec<usize>> = SortedMap::new();
    for row in rows {
        rows_by_key.entry(key_of(row)).or_default().push(row);
    }
    let sets: Vec<Vec<usize>> = rows_by_key.into_values().filter(|rows| rows.len() > 1).collect();
    sets.into_iter()
}

/// Splits sets of equal rows by the columns that hold no field, such as a prompt or the number of an item.
fn split_by_other_columns(source: &MappedTable<'_>, sets: Vec<Vec<usize>>) -> Vec<Vec<usize>> {
    if sets.is_empty() {
        return sets;
    }
    let whole: DataTable = table::read_comparable(source.source_file, source.names, &mut ImportContext::default());
    let cells_of = |row: usize| {
        let line = source.table.positions[row];
        match whole.positions.binary_search(&line) {
            Ok(found) => (0..source.names.len()).map(|column| whole.cell(found, column).text()).collect(),
            // A row that cannot be compared equals no other row.
            Err(_) => vec![Some(line.to_string())],
        }
    };
    sets.into_iter().flat_map(|rows| repeated_keys(rows.into_iter(), cells_of)).collect()
}

/// Returns true if rows without ids can be identical only because the logger has repeated them.
fn are_times_distinctive(groups: &[Vec<TimedRow>], sets: &[Vec<usize>]) -> bool {
    let rows = groups.iter().flatten();
    let of_durations = resolution_us(&rows.clone().map(|row| row.end - row.start));
    let of_starts = resolution_us(&rows.clone().map(|row| row.start));
    let of_ends = resolution_us(&rows.clone().map(|row| row.end));

    let has_durations = rows.clone().any(|row| row.end > row.start);
    if has_durations && of_durations <= DISTINCTIVE_RESOLUTION_US {
        return true;
    }
    // A fan-out can stamp many calls at once, whereas a second handler of a logger writes pairs.
    let has_fractions = rows.clone().any(|row| row.start > Time::ZERO) && of_starts.min(of_ends) < SECOND_US;
    has_fractions && sets.iter().all(|rows| rows.len() == 2)
}

/// Keeps the first of identical rows if they have an id or distinctive times, and warns of other identical rows.
fn merge_copies(source: &MappedTable<'_>, groups: &mut [Vec<TimedRow>], context: &mut ImportContext) {
    let has_id = |rows: &Vec<usize>| !source.cell(rows[0], StepField::Id).is_nothing();
    let (mut copies, without_id): (Vec<_>, Vec<_>) = equal_rows(source, groups).into_iter().partition(has_id);
    let has_stamps = source.has(StepField::Start) || source.has(StepField::End);
    let without_id = if has_stamps { split_by_other_columns(source, without_id) } else { Vec::new() };

    if !without_id.is_empty() && are_times_distinctive(groups, &without_id) {
        copies.extend(without_id);
    } else {
        warn_of_identical_rows(source, &without_id, context);
    }
    let removed = copies.iter().flat_map(|rows| &rows[1..]).copied().collect();
    remove_all(source, groups, Removal::Duplicate, &removed);
}

fn warn_of_identical_rows(source: &MappedTable<'_>, sets: &[Vec<usize>], context: &mut ImportContext) {
    let with_tokens = sets.iter().filter(|rows| tokens(source, rows[0]) != [0, 0]);
    let repeats: usize = with_tokens.map(|rows| rows.len() - 1).sum();
    if repeats == 0 {
        return;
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
}

/// A row of a call that may be a frame.
#[derive(Clone, Copy)]
struct Frame {
    row: usize,
    input: u64,
    output: u64,
    end: Time,
}

/// Returns the sets of calls in one run that may be one stream, because they have the same id, role, model and input.
/// Each set is sorted by output.
fn possible_streams(source: &MappedTable<'_>, rows: &[TimedRow]) -> Vec<Vec<Frame>> {
    let mut calls: Vec<(Option<String>, Frame)> = Vec::new();
    for call in rows.iter().filter(|row| row.event.kind == RowKind::Call && row.event.opening.is_none()) {
        let row = call.event.row;
        let [input, output] = tokens(source, row);
        calls.push((source.text(row, StepField::Id), Frame { row, input, output, end: call.end }));
    }
    calls.order_by(|(id, frame), (other_id, other)| (id, frame.input).cmp(&(other_id, other.input)));

    let mut streams = Vec::new();
    // Some providers state the input in only one frame.
    let share_input = |(id, frame): &(Option<String>, Frame), (other_id, other): &(Option<String>, Frame)| {
        id == other_id && (frame.input == other.input || (id.is_some() && frame.input == 0))
    };
    for set in calls.chunk_by(share_input).filter(|set| set.len() > 1) {
        let mut frames: Vec<Frame> = set.iter().map(|&(_, frame)| frame).collect();
        frames.order_by_key(|frame| (frame.output, frame.end));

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

/// Returns true if the first frame has far less output than the last. The replies of a vote are more alike.
fn starts_nearly_empty(frames: &[Frame]) -> bool {
    FIRST_FRAME_DIVISOR * frames[0].output <= frames[frames.len() - 1].output && frames[0].input > 0
}

fn merge_frames(source: &MappedTable<'_>, groups: &mut [Vec<TimedRow>], context: &mut ImportContext) {
    let streams = groups.iter().filter(|rows| rows.len() > 1).flat_map(|rows| possible_streams(source, rows));
    let has_id = |frames: &Vec<Frame>| !source.cell(frames[0].row, StepField::Id).is_nothing();
    let (with_id, without_id): (Vec<_>, Vec<_>) = streams.partition(has_id);

    let mut streams = streams_with_ids(source, with_id, context);
    let call_count = groups.iter().flatten().filter(|row| row.event.kind == RowKind::Call).count();
    streams.extend(streams_without_ids(source, without_id, call_count, context));
    if streams.is_empty() {
        return;
    }

    let mut first_frames = SortedMap::new();
    let mut removed = SortedSet::new();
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
fn join_frames(source: &MappedTable<'_>, groups: &mut [Vec<TimedRow>], first_frames: &SortedMap<usize, usize>) {
    // With a start and an end, each row may cover only its own part of the stream.
    let has_own_intervals =
        source.has(StepField::Start) && source.has(StepField::End) && !source.has(StepField::Duration);
    for rows in groups {
        let starts: SortedMap<usize, Time> = rows.iter().map(|row| (row.event.row, row.start)).collect();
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
fn streams_without_ids(
    source: &MappedTable<'_>,
    sets: Vec<Vec<Frame>>,
    call_count: usize,
    context: &mut ImportContext,
) -> Vec<Vec<Frame>> {
    let covers_most_calls = 2 * sets.iter().map(Vec::len).sum::<usize>() > call_count;
    if !covers_most_calls || !sets.iter().all(|frames| grows(frames) && starts_nearly_empty(frames)) {
        return Vec::new();
    }

    let file = source.file;
    if sets.len() < MIN_STREAMS_WITHOUT_IDS {
        let message = format!(
            "{file}: rows with the same input and a growing output are billed separately; if they are frames of one \
             stream, costs are too high, and --columns pair=KEY merges them"
        );
        context.tell(Note::warning("possible-frames", message).with_key("--columns"));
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
    let mut counts = SortedSet::new();
    let mut sum = [0, 0];
    for [input, output] in timed_calls.map(|row| tokens(source, row.event.row)) {
        counts.insert([input, output]);
        sum = [sum[0] + input, sum[1] + output];
    }

    // A row of another kind of event is needed, since an untimed call can have the tokens of a timed one by chance.
    let kinds: SortedSet<Option<String>> =
        rows.iter().filter(|row| !row.is_untimed).map(|row| source.text(row.event.row, StepField::Kind)).collect();
    let is_other_event = |row: &TimedRow| {
        may_be_echo(row) && (row.event.may_be_sum || !kinds.contains(&source.text(row.event.row, StepField::Kind)))
    };
    let own_tokens = |row: &TimedRow| tokens(source, row.event.row);
    source.remove_rows(rows, Removal::Pair, |row| is_other_event(row) && counts.contains(&own_tokens(row)));
    source.remove_rows(rows, Removal::Wrapper, |row| is_other_event(row) && sum != [0, 0] && own_tokens(row) == sum);
}
