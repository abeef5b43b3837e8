//! Checks whether imported calls lack their tokens, times or model, and decides what to do about it: read the file as
//! a table instead, warn, or draft a mapping for `--columns`.

use crate::engine::Time;
use crate::problem::{Note, plural};
use crate::table::{ImportContext, SourceFile};
use crate::trace::formats::{self, InputTokens};
use crate::trace::import::{self, Importer, SPAN_FORMATS, TABLE_FORMAT};
use crate::trace::model::{Trace, TraceStep};
use crate::trace::stated::stated_cost;

/// A model needs a noticeable time for this many output tokens.
const LONG_REPLY: u32 = 50;

fn calls(traces: &[Trace]) -> impl Iterator<Item = &TraceStep> {
    traces.iter().flat_map(|trace| &trace.steps).filter(|step| step.is_call())
}

fn calls_with_input(traces: &[Trace]) -> usize {
    calls(traces).filter(|call| call.usage.input.is_some_and(|tokens| tokens > 0)).count()
}

/// Reads a file as a table if it only resembles an agent's log: the agent's importer found no input tokens, but the
/// table has them.
pub(super) fn read_lookalike(
    importer: &Importer,
    files: &[SourceFile],
    traces: &[Trace],
) -> Option<(Vec<Trace>, ImportContext)> {
    if formats::named(importer.name).input_tokens == InputTokens::Unchecked || calls_with_input(traces) > 0 {
        return None;
    }

    let mut context = ImportContext::default();
    let as_table = (import::find(TABLE_FORMAT)?.read)(files, &mut context);
    let table_calls_with_input = calls_with_input(&as_table);
    if !context.problems.is_empty() || table_calls_with_input == 0 {
        return None;
    }
    // If fewer than half of the calls get tokens, the rows with tokens are more likely totals.
    let covers_half_of_calls = 2 * table_calls_with_input >= calls(traces).count();
    if !covers_half_of_calls {
        return None;
    }

    let file = &files.first()?.path;
    let format = importer.name;
    context.warn(
        "read-as-table",
        format!(
            "{file}: it resembles a log of {format}, but has its tokens under other keys, so it is read as a table \
         of calls"
        ),
    );
    Some((as_table, context))
}

/// Returns true for tables and spans. Any program can write these formats, so a mapping may correct their reading.
pub(super) fn is_general(format: &str) -> bool {
    format == TABLE_FORMAT || SPAN_FORMATS.contains(&format)
}

/// Returns true if a mapping could supply what the calls lack: their times, tokens or model.
pub(super) fn needs_mapping(format: &str, traces: &[Trace]) -> bool {
    if !is_general(format) {
        return lacks_expected_input(format, traces);
    }
    // A known kind of table, such as a list of arrivals, has its own source format, and is complete as it is.
    let is_known_table = traces.iter().any(|trace| !is_general(&trace.header.source.format));
    if is_known_table {
        return false;
    }

    let has_model = traces.iter().any(|trace| trace.steps.iter().any(|step| trace.model_of(step).is_some()));
    let has_durations = calls(traces).any(|call| call.end > call.start);
    let has_input = calls_with_input(traces) > 0;
    let has_output = calls(traces).any(|call| call.usage.output.is_some());
    let has_cost = has_model || calls(traces).all(|call| stated_cost(&call.more().extra).is_some());
    !(has_cost && has_durations && has_input && has_output)
}

/// Returns true if a format always records input tokens, but no call has any, although some call succeeded.
fn lacks_expected_input(format: &str, traces: &[Trace]) -> bool {
    let is_uncounted_reply = |call: &TraceStep| call.more().error.is_none() && call.usage.input.is_none();
    formats::named(format).input_tokens == InputTokens::Always
        && calls_with_input(traces) == 0
        && calls(traces).any(is_uncounted_reply)
}

fn is_instant_long_reply(call: &TraceStep) -> bool {
    let is_instant = call.end - call.start == Time::ZERO && !call.is_side_call();
    is_instant && call.usage.output.is_some_and(|tokens| tokens >= LONG_REPLY)
}

/// Warns of an agent's log without input tokens, and of long replies that take no time in a table with durations.
pub(super) fn warn(file: &str, format: &str, traces: &[Trace], context: &mut ImportContext) {
    if lacks_expected_input(format, traces) {
        context.tell(
            Note::warning(
                "no-input-tokens",
                format!(
                    "{file}: no call has input tokens, although {format} records them; if another program wrote this \
             log, describe it with --columns"
                ),
            )
            .with_key("--columns"),
        );
    }

    let instant = calls(traces).filter(|call| is_instant_long_reply(call)).count();
    let has_durations = || calls(traces).any(|call| call.end > call.start);
    if format == TABLE_FORMAT && instant > 0 && has_durations() {
        context.warn(
            "instant-replies",
            format!(
                "{file}: the duration of {} with a long reply is missing or zero, so that time counts as the \
             program's and not the model's",
                plural(instant, "call")
            ),
        );
    }
}
