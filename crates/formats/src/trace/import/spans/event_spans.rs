//! Turns events that were written as spans into ordinary spans.
//!
//! For one tool call, `BeeAI` writes spans named `tool.search.start-3` and `tool.search.finish-3`. Each starts at its
//! event and lasts until the end of the run. The start event becomes the step, and the finish event supplies the step's
//! end.

use std::collections::BTreeMap;

use super::kind::SpanKind;
use super::moment::Moment;
use super::span::Span;
use crate::engine::Time;
use crate::trace::ledger::Removal;

/// Merges the start and finish events of each call or tool into one span.
pub(super) fn merge(spans: &mut [Span]) {
    // The time of the first success, finish or error event, by the subject and the number in the event's name.
    let mut ended: BTreeMap<(String, String), Time> = BTreeMap::new();
    for span in spans.iter() {
        if let Some((subject, "success" | "finish" | "error", number)) = split_event_name(&span.name) {
            let at = ended.entry((subject.to_owned(), number.to_owned())).or_insert(span.start.at);
            *at = span.start.at.min(*at);
        }
    }

    for span in spans.iter_mut() {
        let Some((subject, event, number)) = split_event_name(&span.name) else { continue };
        let is_start = event == "start" && matches!(span.kind, SpanKind::Call | SpanKind::Tool);
        if !is_start {
            span.remove(if span.kind.is_work() { Removal::Pair } else { Removal::NotACall });
            continue;
        }

        match ended.get(&(subject.to_owned(), number.to_owned())) {
            Some(&at) => span.end = Some(Moment { at: at.max(span.start.at), ..Moment::default() }),
            None => span.is_open = true,
        }
        // The subject `tool.search` gives the name `search`.
        let name = subject.split_once('.').map_or(subject, |(_, name)| name).to_owned();
        span.name = name;
    }
}

/// Splits the name of an event into subject, event and number: `tool.search.start-3` is (`tool.search`, `start`, `3`).
fn split_event_name(name: &str) -> Option<(&str, &str, &str)> {
    let is_event = ["agent.", "backend.", "tool.", "workflow."].iter().any(|first| name.starts_with(first));
    if !is_event {
        return None;
    }

    let (rest, number) = name.rsplit_once('-')?;
    let (subject, event) = rest.rsplit_once('.')?;
    let is_known = matches!(
        event,
        "start" | "success" | "finish" | "error" | "update" | "partial_update" | "new_token" | "retry" | "stop"
    );
    (is_known && number.bytes().all(|byte| byte.is_ascii_digit())).then_some((subject, event, number))
}
