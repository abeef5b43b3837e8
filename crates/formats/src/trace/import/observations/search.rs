//! Recognises spans in an unknown container, from the first bytes of a file.
//!
//! Those bytes are usually not a whole JSON document, so they are not parsed. A scanner follows the braces and strings,
//! and collects the keys of each open object until one object has the keys of a span.

use memchr::memmem;

use crate::table::column_vocabulary::{self, ColumnRole, NameScope};
use crate::table::json_tokens::{JsonToken, json_tokens};
use crate::trace::import::spans::dialects::{COLUMN_TABLE, SpanField, folded};

/// Objects at most this deep can hold a span as JSON text. Deeper text is a transcript, which may quote anything.
const MAX_TEXT_DEPTH: usize = 3;
/// Parts of keys that show nested spans or their attributes. `ttributes` matches with either case of the first letter.
const TRACING_KEY_PARTS: [&str; 7] =
    ["\"parent", "Parent", "\"child", "ttributes\"", "\"gen_ai.", "\"llm.", "\"references"];

/// What the keys of an object have shown so far.
#[derive(Clone, Copy, Default)]
#[expect(clippy::struct_excessive_bools, reason = "independent findings")]
struct SpanKeys {
    has_id: bool,
    has_start: bool,
    has_end: bool,
    /// The object has a key that only tracing uses, such as `trace_id`.
    has_tracing_key: bool,
    /// The object names a parent or has children.
    has_relatives: bool,
    /// The object has an inner object or attributes. A row without them belongs to the importer of tables.
    has_details: bool,
}

impl SpanKeys {
    /// Returns true if the keys are those of a span. `is_nested` is true for an object inside another object.
    /// `mentions_token_counts` is true if a key for input tokens occurs anywhere in the examined bytes.
    fn looks_like_span(self, is_nested: bool, mentions_token_counts: bool) -> bool {
        let has_id_and_times = self.has_id && self.has_start && self.has_end;
        // A parent or children are weaker evidence than a key such as `trace_id`, so they need further signs.
        let is_nested_call = self.has_relatives && mentions_token_counts && is_nested;
        let is_traced = self.has_tracing_key || is_nested_call;
        let is_plain_table_row = !self.has_details && !is_nested;
        has_id_and_times && is_traced && !is_plain_table_row
    }

    /// Records what a key shows about its object. In a log of calls without any sign of tracing, a time stamp does not
    /// count as a start.
    fn add(&mut self, key: &str, is_untraced_call_log: bool) {
        let name = folded(key);
        match COLUMN_TABLE.field(key) {
            Some(SpanField::Id) => {
                self.has_id = true;
                self.has_tracing_key |= name.contains("span");
            }
            Some(SpanField::Trace) => self.has_tracing_key = true,
            Some(SpanField::Parent) => self.has_relatives = true,
            Some(SpanField::Start) => self.has_start = true,
            Some(SpanField::Timestamp) => self.has_start |= !is_untraced_call_log,
            Some(field) if field.ends_span() => self.has_end = true,
            _ => {}
        }

        // Some keys identify the format, and so imply keys that may not have been seen.
        match &*name {
            // The SDKs of OpenTelemetry put the ids of the span and the trace into a context.
            "context" | "spancontext" => {
                self.has_id = true;
                self.has_tracing_key = true;
            }
            // Sentry has the end in `timestamp`.
            "starttimestamp" => self.has_end = true,
            // Only spans have these keys, so the start and the end are assumed without having been seen.
            "spanparents" | "rootspanid" => {
                self.has_start = true;
                self.has_end = true;
            }
            // These are the keys of a run in LangSmith.
            "runtype" | "dottedorder" => {
                self.has_tracing_key = true;
                self.has_end = true;
                self.has_details = true;
            }
            "children" | "childruns" => self.has_relatives = true,
            _ => self.has_details |= name.contains('.') || name.ends_with("attributes"),
        }
    }
}

fn mentions(text: &[u8], words: &[&str]) -> bool {
    words.iter().any(|word| memmem::find(text, word.as_bytes()).is_some())
}

fn starts_container(text: &[u8]) -> bool {
    matches!(text.first(), Some(b'{' | b'['))
}

/// Returns true if the content of a JSON string, with its quotes still escaped, is JSON with a span's id and start.
fn is_quoted_span(text: &[u8]) -> bool {
    starts_container(text)
        && mentions(text, &["\"span_id\\\"", "\"spanId\\\"", "\"SpanId\\\"", "\"run_type\\\""])
        && mentions(text, &["\"start", "\"Timestamp"])
}

/// Returns true if some object has the id and the times of a span. The JSON may be cut off anywhere.
pub(super) fn has_span(bytes: &[u8]) -> bool {
    let without_bom = bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes);
    if !starts_container(without_bom.trim_ascii_start()) {
        return false;
    }

    let mentions_token_counts = mentions(bytes, column_vocabulary::names(ColumnRole::InputTokens, NameScope::RawText));
    // In a plain log of calls, the time stamp is often the end of the call. Only the importer of tables detects that,
    // so such a log is left to it.
    let is_untraced_call_log = mentions(bytes, &["\"model"]) && !mentions(bytes, &TRACING_KEY_PARTS);
    let scanner =
        Scanner { open_objects: Vec::new(), is_in_first_object: true, mentions_token_counts, is_untraced_call_log };
    scanner.finds_span(bytes)
}

/// Follows the braces and strings of JSON that may be cut off.
struct Scanner {
    /// The keys seen so far in each object that is still open, the innermost last.
    open_objects: Vec<SpanKeys>,
    /// True until the first top-level object has closed.
    is_in_first_object: bool,
    /// True if a key for input tokens occurs anywhere in the bytes.
    mentions_token_counts: bool,
    /// True for a log of calls without any sign of tracing.
    is_untraced_call_log: bool,
}

impl Scanner {
    /// Scans the bytes, and returns true as soon as an object or a string turns out to hold a span.
    fn finds_span(mut self, bytes: &[u8]) -> bool {
        json_tokens(bytes).any(|(_, token)| self.reveals_span(token))
    }

    /// Records a token. Returns true if the innermost object now looks like a span, or if the token is a value that
    /// holds a span as JSON text. Such values are only examined near the top of the first object.
    fn reveals_span(&mut self, token: JsonToken<'_>) -> bool {
        match token {
            JsonToken::Byte(b'{') => {
                // An inner object counts as a detail, which may be the last sign that the outer object lacked.
                if let Some(outer) = self.open_objects.last_mut() {
                    outer.has_details = true;
                }
                let is_in_span = self.is_in_span();
                self.open_objects.push(SpanKeys::default());
                is_in_span
            }
            JsonToken::Byte(b'}') => {
                self.open_objects.pop();
                self.is_in_first_object &= !self.open_objects.is_empty();
                false
            }
            JsonToken::Byte(_) => false,
            JsonToken::Key(text) => {
                if let Some(keys) = self.open_objects.last_mut()
                    && let Ok(key) = std::str::from_utf8(text)
                {
                    keys.add(key, self.is_untraced_call_log);
                }
                self.is_in_span()
            }
            JsonToken::Text(text) => {
                let may_quote_span = self.is_in_first_object && self.open_objects.len() <= MAX_TEXT_DEPTH;
                (may_quote_span && is_quoted_span(text)) || self.is_in_span()
            }
        }
    }

    /// Returns true if the innermost open object looks like a span.
    fn is_in_span(&self) -> bool {
        let is_nested = self.open_objects.len() > 1;
        self.open_objects.last().is_some_and(|keys| keys.looks_like_span(is_nested, self.mentions_token_counts))
    }
}
