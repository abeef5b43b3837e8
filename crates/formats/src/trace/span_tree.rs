//! Stores what an importer knows about a request of an application in the additional keys of a trace.
//!
//! The main part is the nesting of the imported spans, which lets a native trace give the same workflow as its source.
//! It includes *wrappers*: spans that enclose calls or tools, but are not steps themselves. Smaller keys hold the hash
//! of the request's input, the importer's warnings, the mark of an application and a call's limit on tokens.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::trace::model::{Header, TraceStep};

/// Header key of the list of spans.
pub(super) const SPANS: &str = "x.spans";
/// Form of the list, for messages.
pub(super) const SPANS_FORM: &str =
    "a list of objects with parent (an earlier index), step, name, role, graph_step, quotes, before_us and after_us";
/// Header key of the hash of a request's input.
const INPUT_HASH: &str = "x.input_hash";
/// Header key of the importer's warnings.
const WARNINGS: &str = "x.warnings";
/// Header key that marks a table of calls as the log of an application.
const APPLICATION: &str = "x.application";
/// Step key of the limit that a call set on its reply.
const MAX_TOKENS: &str = "gen_ai.request.max_tokens";

/// A call, a tool, or a span around one.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct StoredSpan {
    /// Index of the enclosing span, which comes earlier in the list.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) parent: Option<usize>,
    /// Id of the step that was made from this span; `None` for a wrapper.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) step: Option<String>,
    /// Name of a wrapper. A long name is left out, because it may be free text.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) name: Option<String>,
    /// Role of a call or tool, if it differs from the name of its agent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) role: Option<String>,
    /// Step of a `LangGraph` graph, on the outermost span of a node.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) graph_step: Option<u32>,
    /// Step ids of the latest calls whose replies the input of this call quotes; `None` if its input was not recorded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) quotes: Option<Vec<String>>,
    /// Time from the start of a wrapper to the first start inside it. This offset stays valid if the steps are moved in
    /// time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) before_us: Option<u64>,
    /// Time from the last end inside a wrapper to its own end.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) after_us: Option<u64>,
}

/// Parses the list of spans. Returns `None` if it is malformed.
pub(super) fn parse(value: &Value) -> Option<Vec<StoredSpan>> {
    let spans = Vec::<StoredSpan>::deserialize(value).ok()?;
    spans.iter().enumerate().all(|(index, span)| span.parent.is_none_or(|parent| parent < index)).then_some(spans)
}

impl Header {
    /// Returns the stored spans; empty for other sources and for a trace that stores none.
    pub(super) fn spans(&self) -> Vec<StoredSpan> {
        self.extra.get(SPANS).and_then(parse).unwrap_or_default()
    }

    /// Stores the spans.
    pub(super) fn set_spans(&mut self, spans: &[StoredSpan]) {
        if let Ok(list) = serde_json::to_value(spans) {
            self.extra.set(SPANS, list);
        }
    }

    /// Returns true for a request from a table of calls. A stored trace may lack this mark.
    #[doc(hidden)]
    pub fn is_application(&self) -> bool {
        self.extra.get(APPLICATION) == Some(&Value::Bool(true))
    }

    pub(super) fn set_application(&mut self) {
        self.extra.set(APPLICATION, true);
    }

    /// Returns a hash of the input of the root span, by which runs of the same request can be paired.
    pub(crate) fn input_hash(&self) -> Option<u64> {
        u64::from_str_radix(self.extra.get(INPUT_HASH)?.as_str()?, 16).ok()
    }

    pub(super) fn set_input_hash(&mut self, hash: u64) {
        self.extra.set(INPUT_HASH, format!("{hash:016x}"));
    }

    /// Returns the importer's warnings about this run. They are stored so that reading the native trace repeats them.
    pub(crate) fn warnings(&self) -> impl Iterator<Item = &str> {
        self.extra.get(WARNINGS).and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str)
    }

    pub(super) fn add_warning(&mut self, warning: &str) {
        let others = self.warnings().filter(|known| *known != warning);
        let list: Vec<Value> = others.chain([warning]).map(Value::from).collect();
        self.extra.set(WARNINGS, list);
    }
}

impl TraceStep {
    /// Returns the most output tokens that the call asked for.
    pub(crate) fn max_tokens(&self) -> Option<u32> {
        let limit = self.more().extra.get(MAX_TOKENS)?;
        u32::try_from(limit.as_u64()?).ok()
    }

    pub(super) fn set_max_tokens(&mut self, tokens: u32) {
        self.more_mut().extra.set(MAX_TOKENS, tokens);
    }
}
