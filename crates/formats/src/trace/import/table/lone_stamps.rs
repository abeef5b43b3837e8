//! Decides whether the stamp in a log with one stamp and a duration per step is the start or the end, and tells the user.

use super::cells::MappedTable;
use super::event_name::RowKind;
use super::map::{self, MappedColumn, StepField};
use super::requests::{self, TimedRow};
use super::suspects;
use crate::engine::Time;
use crate::problem::Note;
use crate::table::ImportContext;
use crate::trace::import::times::{self, SideFinding, WrittenRequest, WrittenStep};

/// How the stamps of a log were read.
#[derive(Clone, Copy, Default)]
pub(super) struct StampMeaning {
    /// True if the column of starts is read as the end of each step that has a duration.
    pub(super) are_ends: bool,
    /// True if the column of starts holds ends, so that no step has a recorded start.
    pub(super) has_only_ends: bool,
    /// The time by which a request may change if the stamps are on the other side of their steps.
    pub(super) doubt: Time,
}

/// Returns the column of starts if the table has durations but no ends. Such a column may really hold ends.
pub(super) fn column<'a>(source: &MappedTable<'a>) -> Option<&'a MappedColumn> {
    let has_only_durations = !source.has(StepField::End) && source.has(StepField::Duration);
    if has_only_durations { source.map.get(&StepField::Start) } else { None }
}

/// Returns true if each step has one stamp, and neither its name nor a mapping says whether it is the start.
pub(super) fn is_side_open(source: &MappedTable<'_>) -> bool {
    column(source).is_some_and(|stamp| !stamp.is_explicit && !names_start(&stamp.name))
}

/// Returns true if the name of a column shows that it holds starts.
fn names_start(column: &str) -> bool {
    ["start", "begin", "arriv", "request"].iter().any(|word| map::plain(column).contains(word))
}

/// Makes the stamps the ends of their steps if they fit better that way. If the user has mapped them to the start, it
/// only suggests that.
pub(super) fn settle(
    source: &MappedTable<'_>,
    groups: &mut [Vec<TimedRow>],
    are_rounded: bool,
    context: &mut ImportContext,
) -> StampMeaning {
    let Some(stamp) = column(source).filter(|stamp| !names_start(&stamp.name)) else { return StampMeaning::default() };
    let SideFinding { are_ends, doubt, is_noticeable } = find_side(source, groups);
    let are_ends = are_ends.unwrap_or_else(|| requests::are_stamped_at_end(groups, are_rounded));

    let file = source.file;
    let name = &stamp.name;
    if stamp.is_explicit {
        if are_ends {
            let message = format!(
                "{file}: {name} is mapped to the start of each call, but would fit their order better as end={name}"
            );
            context.remark("start-fits-as-end", message);
        }
        return StampMeaning::default();
    }

    if source.is_application {
        suspects::warn_of_shared_stamps(source, groups, context);
    }
    if is_noticeable {
        let side = if are_ends { "end" } else { "start" };
        let message = format!(
            "{file}: {name} may be the start or the end of each call, which changes a request by about {doubt}; it is \
             read as the {side}, and --columns start={name} or end={name} settles that"
        );
        context.tell(Note::warning("unclear-stamps", message).with_key("--columns"));
    } else if are_ends {
        let message = format!(
            "{file}: {name} is read as the end of each call, which fits the order of the calls better; for their \
             start use --columns start={name}"
        );
        context.tell(Note::new("times-read-as-ends", message).with_key("--columns"));
    }

    if are_ends {
        for row in groups.iter_mut().flatten() {
            *row = row.ending_at_stamp();
        }
    }
    let has_only_ends = are_ends && groups.iter().flatten().all(|row| row.event.opening.is_none());
    StampMeaning { are_ends, has_only_ends, doubt }
}

/// Warns if the stamps of a team's log, which are always read as starts, fit better as ends.
pub(super) fn warn_of_ends(source: &MappedTable<'_>, groups: &[Vec<TimedRow>], context: &mut ImportContext) {
    let are_rounded = requests::have_rounded_starts(groups);
    if !is_side_open(source) || !requests::are_stamped_at_end(groups, are_rounded) {
        return;
    }
    context.tell(ends_warning(source));
}

pub(super) fn ends_warning(source: &MappedTable<'_>) -> Note {
    let (file, name) = (source.file, source.stamp_column());
    let message = format!("{file}: {name} is read as the start of each call, but fits better as --columns end={name}");
    Note::warning("stamps-fit-as-ends", message).with_key("--columns")
}

/// Judges by the names of the events, or else by the times.
fn find_side(source: &MappedTable<'_>, groups: &[Vec<TimedRow>]) -> SideFinding {
    let calls = groups.iter().flatten().filter(|row| row.event.kind == RowKind::Call);
    let are_named_ends = 2 * calls.clone().filter(|row| row.event.is_end).count() > calls.count();
    if are_named_ends || !source.is_application {
        return SideFinding { are_ends: are_named_ends.then_some(true), doubt: Time::ZERO, is_noticeable: false };
    }

    let mut as_starts = Vec::with_capacity(groups.len());
    let mut as_ends = Vec::with_capacity(groups.len());
    for rows in groups {
        let mut steps = Vec::with_capacity(rows.len());
        let mut shifted_steps = Vec::with_capacity(rows.len());
        for row in rows.iter().filter(|row| row.event.kind != RowKind::Timed && !row.is_untimed) {
            let step = source.written_step(row);
            let TimedRow { start, end, .. } = row.ending_at_stamp();
            steps.push(step);
            shifted_steps.push(WrittenStep { start, end, ..step });
        }
        as_starts.push(WrittenRequest { steps, is_nested: false });
        as_ends.push(WrittenRequest { steps: shifted_steps, is_nested: false });
    }
    times::judge_side(&as_starts, &as_ends)
}
