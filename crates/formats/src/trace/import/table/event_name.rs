//! The meaning of the name of an event in a log, such as `llm_start`.

use crate::trace::import::spans::key_words::{has_any, words};

// Words that give an event name its meaning, separated by spaces.
const CALL_WORDS: &str = "llm model chat completion acompletion generation inference";
const TOOL_WORDS: &str = "tool retrieval retriever";
const EMBEDDING_WORDS: &str = "embed embedding embeddings";
/// Words for something that contains calls, and whose row may repeat their tokens.
const CONTAINER_WORDS: &str = "run session request total workflow pipeline trace";
/// Words that may name either a container or a role, such as `agent` in `planner_agent`.
const CONTAINER_OR_ROLE_WORDS: &str = "agent summary chain turn task";
const START_WORDS: &str = "start started starting begin request invoked";
const END_WORDS: &str = "end ended response completed complete finish finished result done error failed";
/// Generic words that add no meaning, as in `on_llm_end`.
const FILLER_WORDS: &str = "call on api assistant";
/// An event name with more words than this is not searched for the kind of its step.
const MAX_NAME_WORDS: usize = 4;

/// The kind of step that a row records.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum RowKind {
    Call,
    Tool,
    Embedding,
    /// Any other event with a duration: a step of the program, or a request around its calls.
    Timed,
}

/// The meaning of the name of an event, such as `llm_start` or `TOOL_COMPLETED`.
#[derive(Clone, Copy, Default)]
#[expect(clippy::struct_excessive_bools, reason = "independent findings")]
pub(super) struct EventName {
    /// The kind of step that the name states, if any.
    pub(super) kind: Option<RowKind>,
    /// True if the name is that of something that contains calls, such as a run or an agent.
    pub(super) is_container: bool,
    /// True if the name has no word of `CONTAINER_WORDS` and marks no start or end, so that it may be a role.
    pub(super) may_be_role: bool,
    /// True if the last word marks a start.
    pub(super) marks_start: bool,
    /// True if the last word marks an end.
    pub(super) marks_end: bool,
    /// True if the name consists only of generic words, such as `on_llm_end`.
    pub(super) is_generic: bool,
}

impl EventName {
    /// Interprets an event name by its words.
    pub(super) fn of(text: &str) -> EventName {
        let words = words(text);
        let marks_start = ends_in_any(&words, START_WORDS);
        let marks_end = ends_in_any(&words, END_WORDS);

        let kind = kind_in_name(&words);
        let has_container_word = has_any(&words, CONTAINER_WORDS);
        EventName {
            kind,
            is_container: kind.is_none() && (has_container_word || has_any(&words, CONTAINER_OR_ROLE_WORDS)),
            may_be_role: !has_container_word && !marks_start && !marks_end,
            marks_start,
            marks_end,
            is_generic: words.iter().all(is_generic_word),
        }
    }

    /// Returns true if `names` include both a generic start and a generic end, such as `request` and `response`. Names
    /// that state a kind of step, such as `llm_start`, do not count.
    pub(super) fn has_generic_pair(names: &[EventName]) -> bool {
        let generic_names = || names.iter().filter(|name| name.is_generic && name.kind.is_none());
        generic_names().any(|name| name.marks_start) && generic_names().any(|name| name.marks_end)
    }

    /// Returns true for a generic name of a step that ends in a word for failure, such as `on_llm_error`.
    pub(super) fn states_failure(text: &str) -> bool {
        // This runs for every row, so the words are examined only if the ending fits.
        let lower = text.to_lowercase();
        if !lower.ends_with("failed") && !lower.ends_with("error") {
            return false;
        }
        let name = EventName::of(text);
        name.is_generic && name.states_step_kind()
    }

    /// Returns true if the name states a model call, a tool or an embedding.
    pub(super) fn states_step_kind(self) -> bool {
        self.kind.is_some()
    }

    /// Returns true for a name such as `llm_end`, which marks the end of a model call and says nothing else.
    pub(super) fn is_generic_end_of_call(self) -> bool {
        self.marks_end && self.is_generic && self.kind == Some(RowKind::Call)
    }
}

/// Returns true if the last of `words` is in `list`.
fn ends_in_any(words: &[String], list: &str) -> bool {
    words.last().is_some_and(|word| has_any(std::slice::from_ref(word), list))
}

/// Returns true for a word that stands for a call, a tool, a start or an end, or that adds no meaning.
fn is_generic_word(word: &String) -> bool {
    let generic_lists = [CALL_WORDS, TOOL_WORDS, START_WORDS, END_WORDS, FILLER_WORDS];
    generic_lists.iter().any(|list| has_any(std::slice::from_ref(word), list))
}

/// Returns the kind of step that the words of an event name state.
fn kind_in_name(words: &[String]) -> Option<RowKind> {
    if words.len() > MAX_NAME_WORDS {
        None
    } else if has_any(words, TOOL_WORDS) {
        Some(RowKind::Tool)
    } else if has_any(words, EMBEDDING_WORDS) {
        Some(RowKind::Embedding)
    } else if has_any(words, CALL_WORDS) {
        Some(RowKind::Call)
    } else {
        None
    }
}
