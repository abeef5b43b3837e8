//! A survey of the keys in a log's first rows, with sample values that are safe to print. It helps a user to map the
//! keys to the fields of a trace.
//!
//! A log can hold private prompts and replies under any key. A text value is therefore hidden unless there is a reason
//! to take it for a name, such as that of a model. The reasons come from the words in the key: the lists below are
//! separated by spaces, and `usage.input_tokens` has the words `usage`, `input` and `tokens`.
//!
//! A *label* is a key that was found inside a text, such as `tokens` in `done, tokens=5`. Labels are treated with more
//! suspicion than JSON keys, since the text may quote a prompt.

use std::collections::BTreeMap;

use serde_json::Value;

use super::rows::{OUTER, OWN_KEY, Row};
use super::{path, text};
use crate::problem::quantity;
use crate::table::local_time::{self, DateOrder};
use crate::table::name_words::{has_any, is_listed, words};
use crate::table::timestamp;

/// Number of rows that are surveyed.
const MAX_ROWS: usize = 2000;
const MAX_KEYS: usize = 1000;
const MAX_DEPTH: usize = 8;
/// Number of different names that are shown for a key.
const MAX_NAMES: usize = 5;
/// Longest sample, in bytes. Anything longer may be prose.
const MAX_LENGTH: usize = 48;
/// Longest key, in bytes.
const MAX_KEY_LENGTH: usize = 2 * MAX_LENGTH;
const MAX_KEY_WORDS: usize = 4;
/// Number of elements that are shown from a list of numbers.
const MAX_NUMBERS: usize = 6;

/// A key that ends in one of these words classifies its row, so its value is shown even inside a message.
const CLASS_WORDS: &str = "type kind event role model status level";
/// A key that ends in one of these words holds a name, unless it also has one of the [`TEXT_WORDS`].
const NAME_WORDS: &str = "id uuid name agent node stage step phase op operation action direction provider engine \
    deployment tool caller component purpose session run trace logger hook state";
/// A key with one of these words holds text that a person or a model wrote.
const TEXT_WORDS: &str = "message messages msg content text prompt prompts completion response reply answer question \
    query input inputs output outputs result body args arguments parameters choices parts line user";
/// Words that occur in the keys of measurements, such as `total_tokens` or `latency_ms`.
const MEASURE_WORDS: &str = "token tokens tok usage cost usd model time timestamp ts at duration latency elapsed took \
    ms seconds start end count prompt completion input output in out total cached cache read write creation reasoning \
    logged len eval estimated response stream";
/// One of these words is enough to make a label a measurement, whatever its other words are.
const CERTAIN_MEASURE_WORDS: &str = "token tokens latency duration elapsed";
/// A label made only of these words, such as `request_id`, describes the call rather than something in its prompt.
const CALL_LABELS: &str = "model deployment engine provider event agent level call request req run trace session span \
    correlation id name type";
/// A doubtful label is only listed if it occurs at least once per this many rows. A rarer label may come from a prompt.
const MAX_ROWS_PER_OCCURRENCE: usize = 10;
/// A key that ends in one of these words never has its value shown.
const SECRET_WORDS: &str = "secret password authorization credential apikey key";
/// A key that ends in one of these words holds an id, for which one sample is enough.
const ID_WORDS: &str = "id uuid session run trace";
/// A key that ends in one of these words holds a question or an answer, even if the value looks like a number or a
/// date. `prompt` and `input` are not listed, because they often hold token counts.
const ANSWER_WORDS: &str = "message content text answer question query reply";
/// Prefixes by which the name of a model is recognized under any key.
const MODEL_FAMILIES: [&str; 8] = ["gpt-", "claude-", "gemini-", "llama", "mistral-", "deepseek-", "qwen", "grok-"];

/// A value as it may be shown.
#[derive(Clone, PartialEq)]
pub(in crate::trace::import) enum Sample {
    Number(String),
    Time(String),
    Name(String),
    /// The value may be message text.
    Hidden,
}

impl Sample {
    fn is_zero(&self) -> bool {
        matches!(self, Sample::Number(number) if number.parse() == Ok(0.0))
    }
}

/// A key with what is known about its values.
pub(in crate::trace::import) struct KeySummary {
    pub(in crate::trace::import) path: String,
    /// The number of rows that have a value.
    pub(in crate::trace::import) rows: usize,
    /// One sample, or several names of a key that classifies rows.
    pub(in crate::trace::import) samples: Vec<Sample>,
    /// True for a label that may come from a prompt. Such a label is only listed if many rows have it.
    is_doubtful: bool,
}

impl KeySummary {
    pub(in crate::trace::import) fn has_numbers(&self) -> bool {
        matches!(self.samples.first(), Some(Sample::Number(_)))
    }

    pub(in crate::trace::import) fn has_times(&self) -> bool {
        matches!(self.samples.first(), Some(Sample::Time(_)))
    }

    /// Returns true for a key that is likely to matter for a mapping.
    pub(in crate::trace::import) fn is_promising(&self) -> bool {
        let words = words(&self.path);
        let is_measure = self.has_numbers() && has_any(&words, MEASURE_WORDS);
        self.has_times() || has_any(&words, CLASS_WORDS) || is_measure
    }

    /// Counts a value, and keeps the most informative samples.
    fn add(&mut self, sample: Sample) {
        self.rows += 1;

        let Some(first) = self.samples.first() else {
            self.samples.push(sample);
            return;
        };
        if sample == Sample::Hidden {
            return;
        }

        // A hidden value or a zero shows little, so any visible value replaces it.
        if *first == Sample::Hidden || first.is_zero() {
            self.samples = vec![sample];
            return;
        }

        // Collect a few different names, such as the kinds of events.
        let are_names = matches!(first, Sample::Name(_)) && matches!(sample, Sample::Name(_));
        let has_room = self.samples.len() < MAX_NAMES;
        if are_names && has_room && !self.samples.contains(&sample) && !is_id(&self.path) {
            self.samples.push(sample);
        }
    }
}

/// The keys of the first rows, in the order of their appearance.
#[derive(Default)]
pub(in crate::trace::import) struct KeySurvey {
    pub(in crate::trace::import) keys: Vec<KeySummary>,
    pub(in crate::trace::import) rows: usize,
    /// The index in `keys` of each path, while the survey is being made.
    index_of: BTreeMap<String, usize>,
}

impl KeySurvey {
    pub(in crate::trace::import) fn new(rows: &[Row<'_>]) -> KeySurvey {
        let mut survey = KeySurvey::default();

        for row in rows.iter().take(MAX_ROWS) {
            survey.rows += 1;
            // The keys of a log in text are words from its lines, which may quote a prompt.
            survey.visit(row.value, "", 0, row.is_text());

            if let Some(key) = row.key {
                survey.add(OWN_KEY, sample("", &key.into()));
            }

            if let Some(Value::Object(enclosing)) = row.outer.last() {
                survey.visit_enclosing(enclosing);
            }
        }

        let rows = survey.rows;
        survey.keys.retain(|key| !key.is_doubtful || MAX_ROWS_PER_OCCURRENCE * key.rows >= rows);
        survey
    }

    /// Removes the keys that address the numbers of a text log by position. Such a number may come from a prompt.
    pub(in crate::trace::import) fn hide_positions(&mut self) {
        self.keys.retain(|key| key.path.split('.').next() != Some(text::NUMBERS_KEY));
    }

    /// Records the plain values of the object that encloses a row, which a mapping can use as `outer.KEY`.
    fn visit_enclosing(&mut self, enclosing: &serde_json::Map<String, Value>) {
        for (key, value) in enclosing {
            if !value.is_array() && !value.is_object() {
                let is_in_text = false;
                self.visit_key(value, OUTER.trim_end_matches('.'), key, 0, is_in_text);
            }
        }
    }

    /// Records the keys in the value at `path`. `is_in_text` is true if the value was parsed out of a text.
    fn visit(&mut self, value: &Value, path: &str, depth: usize, is_in_text: bool) {
        if depth > MAX_DEPTH || !path::is_filled(value) {
            return;
        }
        // The whole line of a text log is never shown.
        if is_in_text && path == text::LINE_KEY {
            self.add(path, Sample::Hidden);
            return;
        }

        match value {
            Value::Object(map) => {
                for (key, inner) in map {
                    self.visit_key(inner, path, key, depth, is_in_text);
                }
            }
            // A list of key-value entries is treated like an object.
            Value::Array(list) if list.iter().all(|element| path::entry(element).is_some()) => {
                for (key, inner) in list.iter().filter_map(path::entry) {
                    self.visit_key(inner, path, key, depth, is_in_text);
                }
            }
            Value::Array(list) => {
                let shown_count = if list.iter().all(Value::is_number) { MAX_NUMBERS } else { 1 };
                for (index, element) in list.iter().enumerate().take(shown_count) {
                    self.visit(element, &format!("{path}.{index}"), depth + 1, is_in_text);
                }
            }
            // A string may contain JSON or labelled counts. These are listed, and the string itself is hidden.
            Value::String(inner) if !is_in_text && path != text::LINE_KEY && may_hold_measures(inner) => {
                self.visit_string(inner, path, depth);
            }
            plain => self.add(path, sample(path, plain)),
        }
    }

    /// Records the keys inside a string that holds JSON or labelled values, and records the string itself as hidden.
    fn visit_string(&mut self, string: &str, path: &str, depth: usize) {
        let mut inside = text::structure(string);
        // Numbers without a label may come from a prompt.
        if let Some(map) = inside.as_object_mut() {
            map.shift_remove(text::NUMBERS_KEY);
        }
        let is_in_text = true;
        self.visit(&inside, path, depth + 1, is_in_text);
        self.add(path, Sample::Hidden);
    }

    /// Records the value under `key`. Inside a text, only labels that measure or describe a call are recorded.
    fn visit_key(&mut self, value: &Value, outer: &str, key: &str, depth: usize, is_in_text: bool) {
        // A long key may itself be prose.
        if key.len() > MAX_KEY_LENGTH || key.split_whitespace().count() > MAX_KEY_WORDS {
            return;
        }

        let path = if outer.is_empty() { key.to_owned() } else { format!("{outer}.{key}") };
        let is_reserved_key = path == text::LINE_KEY || path == text::NUMBERS_KEY;
        let is_label = is_in_text && !value.is_object() && !is_reserved_key;
        if is_label {
            self.visit_label(value, &path, key);
        } else {
            self.visit(value, &path, depth + 1, is_in_text);
        }
    }

    /// Records the value of a label, if the label measures or describes a call.
    fn visit_label(&mut self, value: &Value, path: &str, key: &str) {
        // A repeated label, such as `input_2`, is as safe to show as its first occurrence.
        let label = match key.rsplit_once('_') {
            Some((label, number)) if number.parse::<u8>().is_ok() => label,
            _ => key,
        };
        let words = words(label);
        let is_measure = are_all_in(&words, MEASURE_WORDS) || has_any(&words, CERTAIN_MEASURE_WORDS);
        // `model_name` describes a call, but `name` alone does not say what is named.
        let describes_call = are_all_in(&words, CALL_LABELS) && label != "name";

        let sample = sample(label, value);
        let is_number = matches!(sample, Sample::Number(_));
        let is_time = matches!(sample, Sample::Time(_));
        if is_measure && (is_number || is_time) {
            self.add(path, sample);
        } else if is_number && words.len() == 1 {
            // A number under any other single word is kept only if the label turns out to be common.
            self.add(path, sample);
            if let Some(&index) = self.index_of.get(path) {
                self.keys[index].is_doubtful = true;
            }
        } else if describes_call && sample != Sample::Hidden {
            self.add(path, sample);
        }
    }

    fn add(&mut self, path: &str, sample: Sample) {
        if !self.index_of.contains_key(path) && self.keys.len() < MAX_KEYS {
            self.index_of.insert(path.to_owned(), self.keys.len());
            self.keys.push(KeySummary { path: path.to_owned(), rows: 0, samples: Vec::new(), is_doubtful: false });
        }
        if let Some(&index) = self.index_of.get(path) {
            self.keys[index].add(sample);
        }
    }
}

/// Returns true if every word is in the list.
fn are_all_in(words: &[String], list: &str) -> bool {
    words.iter().all(|word| is_listed(word, list))
}

/// Returns true for a text that may have counts of tokens inside.
fn may_hold_measures(text: &str) -> bool {
    // Without the first letter, "token" and "usage" also match when they are capitalized.
    let mentions_usage = || text.contains("oken") || text.contains("sage");
    text.starts_with('{') || (text.contains([':', '=']) && mentions_usage())
}

fn is_id(path: &str) -> bool {
    ends_in_any(path, ID_WORDS)
}

/// Returns true if the last word of a key is in the list.
fn ends_in_any(path: &str, list: &str) -> bool {
    words(path).last().is_some_and(|word| is_listed(word, list))
}

/// Returns true for a key whose values are names, and not text that somebody wrote.
fn holds_names(path: &str) -> bool {
    let has_name_word = ends_in_any(path, NAME_WORDS) && !has_any(&words(path), TEXT_WORDS);
    ends_in_any(path, CLASS_WORDS) || has_name_word || is_id(path)
}

/// Returns a plain value as it may be shown.
pub(in crate::trace::import) fn sample(path: &str, value: &Value) -> Sample {
    let text = path::text_of(value);
    if text.len() > MAX_LENGTH || text.contains(char::is_control) || ends_in_any(path, SECRET_WORDS) {
        return Sample::Hidden;
    }

    let is_answer = ends_in_any(path, ANSWER_WORDS);
    let is_number = text.trim_start_matches('$').replace(',', "").parse::<f64>().is_ok_and(f64::is_finite);
    let is_duration = text.starts_with(|letter: char| letter.is_ascii_digit()) && quantity::duration(&text).is_ok();
    let is_date =
        [DateOrder::DayFirst, DateOrder::MonthFirst].iter().any(|order| local_time::parse(&text, *order).is_some());

    if (is_number || is_duration) && !is_answer {
        Sample::Number(text)
    } else if (is_date || timestamp::parse(&text).is_some()) && !is_answer {
        Sample::Time(text)
    } else if value.is_boolean() || is_name(path, &text) {
        Sample::Name(text)
    } else {
        Sample::Hidden
    }
}

/// Returns true for a single word that is a name, judged by its key or by the word itself.
fn is_name(path: &str, text: &str) -> bool {
    !text.contains(' ') && (holds_names(path) || is_known_name(text))
}

/// Returns true for the name of a model, or of an event such as `llm_start`.
fn is_known_name(text: &str) -> bool {
    let words = words(text);
    let is_event = words.len() > 1 && has_any(&words, "llm tool") && text.contains(['_', '.']);
    is_event || MODEL_FAMILIES.iter().any(|family| text.starts_with(family) && text.contains(char::is_numeric))
}
