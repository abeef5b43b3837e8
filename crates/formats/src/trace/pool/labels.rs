//! The columns of a table that label its calls, and what their names and values suggest.

use std::collections::BTreeMap;

use super::tasks::PoolCall;
use crate::engine::Time;

const REQUEST_WORDS: &str = "request req run trace session conversation conv chat thread correlation";
const STEP_WORDS: &str = "call response completion message msg event span step turn iteration iter round seq attempt";
const WORKER_WORDS: &str = "worker thread pid process slot shard gpu host key agent actor";
const BATCH_WORDS: &str = "round batch wave epoch generation iteration";
const COUNTER_WORDS: &str = "id uuid idx index i n no num number";
const MEASURE_WORDS: &str =
    "tokens chars words length len count size bytes score cost ms latency duration elapsed time timestamp ts at date";
const MESSAGE_WORDS: &str = "prompt input output response reply answer completion message content text result preview";

fn is_listed(word: &str, list: &str) -> bool {
    list.split(' ').any(|listed| listed == word)
}

/// Returns false if the words of a column's name show that it holds measurements or the text of messages.
pub(in crate::trace) fn may_hold_labels(words: &[String]) -> bool {
    let is_message = words.last().is_some_and(|word| is_listed(word, MESSAGE_WORDS));
    !is_message && !words.iter().any(|word| is_listed(word, MEASURE_WORDS))
}

/// The field that the importer has read from a column.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::trace) enum LabelUse {
    Task,
    Run,
    Agent,
    Batch,
    Other,
}

pub(in crate::trace) struct LabelColumn {
    pub(in crate::trace) name: String,
    pub(in crate::trace) used_as: LabelUse,
    /// True if the user has mapped the column.
    pub(in crate::trace) is_stated: bool,
    words: Vec<String>,
    /// The distinct labels.
    values: Vec<String>,
    /// For each call, an index into `values`. A call without a label has a number of its own, beyond that list.
    pub(super) numbers: Vec<usize>,
    pub(in crate::trace) blanks: usize,
}

impl LabelColumn {
    /// `words` are those of the name, and `cells` has the label of each call.
    pub(in crate::trace) fn new(
        name: &str,
        words: Vec<String>,
        cells: impl Iterator<Item = Option<String>>,
    ) -> LabelColumn {
        let mut known: BTreeMap<String, usize> = BTreeMap::new();
        let mut indices = Vec::new();
        for cell in cells {
            let next = known.len();
            indices.push(cell.map(|label| *known.entry(label).or_insert(next)));
        }

        let mut values = vec![String::new(); known.len()];
        for (label, index) in known {
            values[index] = label;
        }
        let blanks = indices.iter().filter(|index| index.is_none()).count();
        let numbers = indices.iter().enumerate().map(|(call, index)| index.unwrap_or(values.len() + call)).collect();
        LabelColumn {
            name: name.to_owned(),
            used_as: LabelUse::Other,
            is_stated: false,
            words,
            values,
            numbers,
            blanks,
        }
    }

    pub(in crate::trace) fn value_count(&self) -> usize {
        self.values.len()
    }

    pub(in crate::trace) fn label(&self, call: usize) -> Option<&str> {
        self.values.get(self.numbers[call]).map(String::as_str)
    }

    /// Returns a number that stands for the label of a call, counted from 1.
    pub(in crate::trace) fn alias(&self, call: usize) -> usize {
        self.numbers[call] + 1
    }

    /// Returns true if most calls have a label, and the labels are not measurements.
    pub(in crate::trace) fn has_labels(&self) -> bool {
        let fractions = self.values.iter().filter(|value| value.contains('.') && value.parse::<f64>().is_ok());
        2 * self.blanks < self.numbers.len() && 2 * fractions.count() < self.values.len()
    }

    /// Returns true if there are several labels, and the calls of one label never overlap.
    pub(super) fn is_serial(&self, calls: &[PoolCall], slack: Time) -> bool {
        let mut busy_until = vec![Time::ZERO; self.values.len()];
        for call in calls {
            let Some(until) = busy_until.get_mut(self.numbers[call.step]) else { continue };
            if call.start + slack < *until {
                return false;
            }
            *until = call.span().certain_end;
        }
        self.values.len() > 1
    }

    fn has_any(&self, list: &str) -> bool {
        self.words.iter().any(|word| is_listed(word, list))
    }

    fn has_only(&self, list: &str) -> bool {
        self.words.iter().all(|word| is_listed(word, list))
    }

    pub(super) fn names_workers(&self) -> bool {
        self.has_any(WORKER_WORDS)
    }

    pub(super) fn names_requests(&self) -> bool {
        self.has_any(REQUEST_WORDS)
    }

    pub(super) fn names_calls(&self) -> bool {
        self.has_any(STEP_WORDS) || self.has_only("id uuid")
    }

    /// Returns true unless the name suggests workers, requests, calls or a mere counter.
    pub(super) fn names_items(&self) -> bool {
        !(self.names_workers() || self.names_requests() || self.names_calls() || self.names_counter())
    }

    pub(super) fn names_batches(&self) -> bool {
        self.used_as == LabelUse::Batch || self.has_any(BATCH_WORDS)
    }

    pub(super) fn names_counter(&self) -> bool {
        self.has_only(COUNTER_WORDS)
    }

    /// Returns true for a name such as `api_key`, whose values must not be copied.
    pub(in crate::trace) fn may_be_secret(&self) -> bool {
        self.has_any("key token secret password")
    }
}
