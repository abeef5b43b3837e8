//! Durations in the rows of a table of spans. This module finds their unit, checks them against the start and the end,
//! and decides whether a row's single time stamp is the start or the end of its span.

use std::collections::BTreeMap;

use serde_json::{Map, Value};

use crate::engine::Time;
use crate::problem::{Note, TimeUnit, plural, quantity};
use crate::table::json;
use crate::table::timestamp::epoch_unit;
use crate::trace::import::spans::Span;
use crate::trace::import::spans::dialects::{COLUMN_TABLE, SpanField};
use crate::trace::import::spans::facts::SpanAttributes;
use crate::trace::import::spans::moment::{LATEST, Moment};

/// Share of the time from start to end by which a stated duration may differ.
const RELATIVE_TOLERANCE: f64 = 0.1;
/// Seconds by which a stated duration may differ in addition.
const TOLERANCE_SECONDS: f64 = 0.1;
/// Replaces [`TOLERANCE_SECONDS`] if start and end are whole seconds, and so may be rounded.
const ROUNDED_TOLERANCE_SECONDS: f64 = 1.0;
/// Time by which a span may stick out of its parent and still count as inside.
const SLACK: Time = Time::from_us(20_000);
/// How much better the spans must fit into their parents before time stamps are read as ends. The number of spans that
/// stick out must shrink by more than this factor.
const MISFIT_RATIO: usize = 4;
/// A guessed unit must keep the longest span below this many microseconds: a quarter of an hour.
const MAX_PLAUSIBLE_US: f64 = 900e6;

/// The duration of a row.
pub(super) enum RowDuration {
    Known(Time),
    /// A number for which the row gives no unit.
    Unitless(f64),
    Missing,
}

/// A duration whose unit is known without a guess.
pub(super) struct DurationWithUnit {
    /// The field that holds the duration.
    field: SpanField,
    pub(super) micros: f64,
}

/// A duration whose unit has to be guessed from all rows of the file.
pub(super) struct UnitlessDuration {
    /// The index of the span in the list of the file's spans.
    pub(super) span_index: usize,
    pub(super) number: f64,
}

fn non_negative(facts: &SpanAttributes, field: SpanField) -> Option<f64> {
    facts.number(field).filter(|number| *number >= 0.0)
}

/// Returns the duration of a row, in a known unit if the row reveals one.
pub(super) fn from_row(facts: &SpanAttributes, row: &Map<String, Value>) -> RowDuration {
    if let Some(duration) = duration_with_unit(facts) {
        return RowDuration::Known(Time::from_us_f64(duration.micros));
    }
    let Some(duration) = non_negative(facts, SpanField::Duration) else {
        let latency = row.get("latency").and_then(json::as_number).filter(|number| *number >= 0.0);
        return latency.map_or(RowDuration::Missing, RowDuration::Unitless);
    };

    // The OpenTelemetry table of ClickHouse has nanoseconds, whatever the form of its time stamps.
    if row.contains_key("SpanId") && row.contains_key("Duration") {
        return RowDuration::Known(Time::from_us_f64(TimeUnit::Nanosecond.to_micros(duration)));
    }

    // Other stores use the unit of the start: Zipkin microseconds, Datadog nanoseconds.
    match non_negative(facts, SpanField::Start).or(non_negative(facts, SpanField::Timestamp)) {
        Some(start) => RowDuration::Known(Time::from_us_f64(epoch_unit(start).to_micros(duration))),
        None => RowDuration::Unitless(duration),
    }
}

/// Returns the duration of a span if the key or the value states the unit, as in `duration_ms` or `250ms`.
pub(super) fn duration_with_unit(facts: &SpanAttributes) -> Option<DurationWithUnit> {
    for unit in TimeUnit::ALL {
        let field = SpanField::DurationIn(unit);
        if let Some(number) = non_negative(facts, field) {
            return Some(DurationWithUnit { field, micros: number * unit.micros() });
        }
    }

    // A text such as `PT2.5S` or `250ms` has its own unit; a plain number has none.
    let text = facts.text(SpanField::Duration).filter(|text| text.parse::<f64>().is_err())?;
    let seconds = quantity::duration(text).ok()?;
    Some(DurationWithUnit { field: SpanField::Duration, micros: seconds * 1e6 })
}

/// Returns the column of a duration that disagrees with the start and the end of its span.
pub(super) fn find_contradicting_column<'a>(span: &Span, row: &'a Map<String, Value>) -> Option<&'a str> {
    let end = span.end?;
    let times = (span.start.at, end.at);
    let (field, agrees) = if let Some(duration) = duration_with_unit(&span.facts) {
        (duration.field, agree(times, Time::from_us_f64(duration.micros)))
    } else {
        let number = span.facts.number(SpanField::Duration)?;
        (SpanField::Duration, agree_in_any_unit(times, number))
    };
    if agrees {
        return None;
    }
    row.keys().map(String::as_str).find(|key| COLUMN_TABLE.field(key) == Some(field))
}

/// Returns true if a duration is about the time from a start to an end, which may be rounded to seconds.
pub(in crate::trace::import) fn agree((start, end): (Time, Time), duration: Time) -> bool {
    let is_rounded = [start, end].iter().all(|time| time.as_us().is_multiple_of(1_000_000));
    let between = (end - start).as_secs();
    let duration = duration.as_secs();
    let tolerance = if is_rounded { ROUNDED_TOLERANCE_SECONDS } else { TOLERANCE_SECONDS };
    (between - duration).abs() <= RELATIVE_TOLERANCE * between + tolerance
}

/// Like [`agree`], for a duration without a unit.
pub(in crate::trace::import) fn agree_in_any_unit(times: (Time, Time), duration: f64) -> bool {
    TimeUnit::UP_TO_SECOND.iter().any(|unit| agree(times, Time::from_us_f64(duration * unit.micros())))
}

/// Returns the warning about a column of durations that disagrees with start and end.
pub(in crate::trace::import) fn contradiction(file: &str, column: &str, rows: usize) -> Note {
    let text =
        format!("{file}: {column} disagrees with start and end in {}; start and end are used", plural(rows, "row"));
    Note::warning("durations-disagree", text)
}

/// Returns the moment `duration` after `start`, or `None` if that moment would be out of range.
pub(super) fn end_after(start: Moment, duration: Time) -> Option<Moment> {
    let is_in_range = start.at.as_us().saturating_add(duration.as_us()) < LATEST;
    is_in_range.then(|| Moment { at: start.at + duration, ..start })
}

/// Returns true for a span that has only a time stamp, which may be its start or its end.
fn has_only_stamp(span: &Span) -> bool {
    span.facts.get(SpanField::Start).is_none() && span.facts.get(SpanField::End).is_none()
}

fn length(span: &Span) -> Time {
    span.end.unwrap_or(span.start).at - span.start.at
}

/// Returns true if a span sticks out of its parent when their time stamps are read as starts.
fn sticks_out_with_stamps_as_starts(span: &Span, parent: &Span) -> bool {
    let starts_early = span.start.at + SLACK < parent.start.at;
    starts_early || span.start.at + length(span) > parent.start.at + length(parent) + SLACK
}

/// Returns true if a span sticks out of its parent when their time stamps are read as ends.
fn sticks_out_with_stamps_as_ends(span: &Span, parent: &Span) -> bool {
    // The field `start` holds the time stamp, which is taken for the end here.
    let span_end = span.start.at;
    let parent_end = parent.start.at;
    let ends_late = span_end > parent_end + SLACK;

    // The second test is `span_end - length(span) + SLACK < parent_end - length(parent)`, rearranged to avoid negative
    // times.
    ends_late || span_end + length(parent) + SLACK < parent_end + length(span)
}

/// Shifts all spans back so that they end at their time stamps, if far fewer spans then stick out of their parents.
/// Returns true if the spans were shifted.
pub(super) fn shift_if_stamps_are_ends(spans: &mut [Span]) -> bool {
    if !spans.iter().all(has_only_stamp) {
        return false;
    }

    let by_id: BTreeMap<_, _> = spans.iter().map(|span| ((&span.trace, &span.id), span)).collect();
    let mut misfits_as_starts = 0;
    let mut misfits_as_ends = 0;
    for span in &*spans {
        let Some(parent) = by_id.get(&(&span.trace, &span.parent)) else { continue };
        if sticks_out_with_stamps_as_starts(span, parent) {
            misfits_as_starts += 1;
        }
        if sticks_out_with_stamps_as_ends(span, parent) {
            misfits_as_ends += 1;
        }
    }
    if MISFIT_RATIO * misfits_as_ends >= misfits_as_starts {
        return false;
    }

    for span in spans {
        let stamp = span.start;
        span.start = Moment { at: stamp.at - length(span), ..stamp };
        span.end = Some(stamp);
    }
    true
}

/// Guesses the unit of `durations`, sets the ends of their spans, and returns the name of the unit. The guess is the
/// largest unit in which the longest duration is under a quarter of an hour, or else nanoseconds.
pub(super) fn apply_guessed_unit(spans: &mut [Span], durations: &[UnitlessDuration]) -> Option<&'static str> {
    let longest = durations.iter().map(|duration| duration.number).reduce(f64::max)?;
    let plausible_unit = TimeUnit::UP_TO_SECOND.into_iter().rfind(|unit| longest * unit.micros() < MAX_PLAUSIBLE_US);
    let unit = plausible_unit.unwrap_or(TimeUnit::Nanosecond);

    for &UnitlessDuration { span_index, number } in durations {
        // The end copies the flags of this moment, and is inexact because the unit is a guess.
        let start = Moment { is_inexact: true, ..spans[span_index].start };
        spans[span_index].end = end_after(start, Time::from_us_f64(number * unit.micros()));
    }
    Some(unit.name())
}
