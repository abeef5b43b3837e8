//! Decides whether the stamp in a log with one stamp and a duration per step is the start or the end.
//!
//! Most programs write a row after its call, so the stamp is the end, unless the durations show otherwise.

use super::cells::MappedTable;
use super::event_name::RowKind;
use super::map::{self, MappedColumn, StepField};
use super::questions::Question;
use super::requests::{SLACK, TimedRow};
use super::suspects;
use crate::engine::Time;
use crate::problem::Note;
use crate::table::ImportContext;
use crate::trace::import::times::{self, SideFinding, WrittenRequest, WrittenStep};

/// The user is asked if the side of the stamps changes the total time by more than this factor.
const NOTABLE_FACTOR: f64 = 1.1;
/// Steps of different requests follow each other by chance too, so they must give this many times the usual evidence.
const EVIDENCE_ACROSS_REQUESTS: f64 = 2.0;
/// Fewer steps can have one origin by chance.
const FEWEST_STEPS_OF_ORIGIN: usize = 5;

/// How the stamps of a log were read.
#[derive(Default)]
pub(super) struct StampMeaning {
    /// True if the column of starts is read as the end of each step that has a duration.
    pub(super) are_ends: bool,
    /// True if the column of starts holds ends, so that no step has a recorded start.
    pub(super) has_only_ends: bool,
    /// The time by which a request may change if the stamps are on the other side of their steps.
    pub(super) doubt: Time,
    /// Set if that matters. The slots of a pool may still answer it.
    pub(super) question: Option<Question>,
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
pub(super) fn names_start(column: &str) -> bool {
    ["start", "begin", "arriv", "request", "sent"].iter().any(|word| map::plain(column).contains(word))
}

/// Returns true if the stamps minus the durations are nearly the same in all steps, although the durations differ.
pub(super) fn have_one_origin(rows: &[TimedRow]) -> bool {
    let durations = rows.iter().map(|row| (row.end - row.start).as_secs());
    let stamps = rows.iter().map(|row| if row.is_stamped_at_end { row.end } else { row.start });
    let origins = stamps.zip(durations.clone()).map(|(stamp, duration)| stamp.as_secs() - duration);
    rows.len() >= FEWEST_STEPS_OF_ORIGIN && 10.0 * spread(origins) < spread(durations)
}

fn spread(values: impl Iterator<Item = f64> + Clone) -> f64 {
    values.clone().fold(f64::NEG_INFINITY, f64::max) - values.fold(f64::INFINITY, f64::min)
}

/// Makes the stamps the ends of their steps, unless they are starts. If the user has mapped them to the start, it only
/// says when they clearly fit as ends.
pub(super) fn settle(
    source: &MappedTable<'_>,
    groups: &mut [Vec<TimedRow>],
    context: &mut ImportContext,
) -> StampMeaning {
    let stamp = column(source).filter(|stamp| source.preset.is_none() && !names_start(&stamp.name));
    let Some(stamp) = stamp else { return StampMeaning::default() };
    let finding = judge(source, groups.iter().map(|rows| rows.iter()));
    let proven_ends = find_proof(source, groups, &finding);

    let file = source.file;
    let name = &stamp.name;
    if stamp.is_explicit {
        if proven_ends == Some(true) {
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

    let mut meaning =
        StampMeaning { are_ends: proven_ends.or(finding.leaning).unwrap_or(true), ..StampMeaning::default() };
    if proven_ends.is_none() {
        meaning.doubt = finding.doubt;
        meaning.question = question(source, &finding);
    }
    if meaning.are_ends {
        let message =
            format!("{file}: {name} is read as the end of each call; for the start, use --columns start={name}");
        context.tell(Note::new("times-read-as-ends", message).with_key("--columns"));
        for row in groups.iter_mut().flatten() {
            *row = row.ending_at_stamp();
        }
        meaning.has_only_ends = groups.iter().flatten().all(|row| row.event.opening.is_none());
    }
    meaning
}

/// Returns true if the log shows that its stamps are ends, false if it shows that they are starts, and otherwise `None`.
fn find_proof(source: &MappedTable<'_>, groups: &[Vec<TimedRow>], finding: &SideFinding) -> Option<bool> {
    let rows = groups.iter().flatten();
    let calls = rows.clone().filter(|row| row.event.kind == RowKind::Call);
    let are_named_ends = 2 * calls.clone().filter(|row| row.event.is_end).count() > calls.count();
    if are_named_ends || groups.iter().all(|rows| have_one_origin(rows)) {
        return Some(true);
    }
    if finding.evidence.abs() > 1.0 {
        return Some(finding.evidence > 0.0);
    }
    // On a clock that starts with the run, no step can end before it has lasted its time.
    if rows.clone().any(|row| row.end - row.start > row.start + SLACK) {
        return Some(false);
    }
    let evidence = judge(source, std::iter::once(rows)).evidence;
    (evidence.abs() > EVIDENCE_ACROSS_REQUESTS).then_some(evidence > 0.0)
}

fn question(source: &MappedTable<'_>, finding: &SideFinding) -> Option<Question> {
    let [as_starts, as_ends] = finding.seconds;
    if as_starts.max(as_ends) <= NOTABLE_FACTOR * as_starts.min(as_ends) {
        return None;
    }
    let [as_starts, as_ends] = finding.seconds.map(Time::from_secs);
    let cause =
        format!("may be the end or the start of each call, which makes the total time {as_ends} or {as_starts}");
    let question = Question::new(source.stamp_column(), cause)
        .with_reading("it was taken after the call", source.part(StepField::End, StepField::Start))
        .with_reading("it was taken before the call", source.part(StepField::Start, StepField::Start));
    Some(question)
}

fn judge<'a>(
    source: &MappedTable<'_>,
    requests: impl Iterator<Item = impl Iterator<Item = &'a TimedRow>>,
) -> SideFinding {
    let mut as_starts = Vec::new();
    let mut as_ends = Vec::new();
    for rows in requests {
        let mut steps = Vec::new();
        let mut shifted_steps = Vec::new();
        for row in rows.filter(|row| row.event.kind != RowKind::Timed && !row.is_untimed) {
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
