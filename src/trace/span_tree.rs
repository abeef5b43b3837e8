//! The nesting of the spans that a trace was imported from, including wrappers that are no steps. It is stored in the
//! header, so that a native trace gives the same workflow as its source.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::trace::model::Header;

/// Header key of the list of spans.
pub(super) const SPANS: &str = "x.spans";
/// Form of the list, for messages.
pub(super) const SPANS_FORM: &str =
    "a list of objects with parent (an earlier index), step, role, graph_step, before_us and after_us";

/// A call, a tool, or a span around one.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct StoredSpan {
    /// Index of the span around it, which comes earlier in the list.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) parent: Option<usize>,
    /// Id of the step that it became; none for a wrapper.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) step: Option<String>,
    /// Role of a call or tool, if it differs from the name of its agent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) role: Option<String>,
    /// Step of a `LangGraph` graph, on the outermost span of a node.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) graph_step: Option<u32>,
    /// Time from the start of a wrapper to the first start inside it. Unlike a time of day, it survives a shift of steps.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) before_us: Option<u64>,
    /// Time from the last end inside a wrapper to its own end.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) after_us: Option<u64>,
}

/// Parses the list of spans; none if it has another form.
pub(super) fn parse(value: &Value) -> Option<Vec<StoredSpan>> {
    let spans = Vec::<StoredSpan>::deserialize(value).ok()?;
    spans.iter().enumerate().all(|(index, span)| span.parent.is_none_or(|parent| parent < index)).then_some(spans)
}

impl Header {
    /// Returns the stored spans; empty for other sources and for traces that brooks 0.3 or older imported.
    pub(super) fn spans(&self) -> Vec<StoredSpan> {
        self.extra.get(SPANS).and_then(parse).unwrap_or_default()
    }

    /// Stores the spans.
    pub(super) fn set_spans(&mut self, spans: &[StoredSpan]) {
        if let Ok(list) = serde_json::to_value(spans) {
            self.extra.set(SPANS, list);
        }
    }
}
