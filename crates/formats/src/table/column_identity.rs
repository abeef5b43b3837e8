//! Recognises a column after its title has changed, as it does with another unit or another version of a tool.

use crate::problem::TimeUnit;
use crate::table::name_words::{has_any, is_listed, words};
use crate::table::units;

/// Words that do not distinguish one measurement of elapsed time from another.
const PLAIN_TIME: &str = "time elapsed duration runtime walltime wall clock real in mean avg average summary stats";

/// Returns the name of a setting without case, separators, or the affixes of benchmark tools. `Workers`,
/// `parameter_workers` and `parameters.workers.value` all give `workers`.
pub fn setting_key(title: &str) -> String {
    let mut words = words(title);
    if words.len() > 1 && is_listed(&words[0], "parameter parameters param params") {
        words.remove(0);
        if words.len() > 1 {
            words.pop_if(|word| word == "value");
        }
    }
    if words.is_empty() { title.to_owned() } else { words.join("_") }
}

/// Returns true if two titles name the same measure, perhaps in different units. `seconds` and `Time_ms` do, but
/// `p50_ms` and `p99_ms` do not.
pub fn is_same_measure(a: &str, b: &str) -> bool {
    measure_words(a) == measure_words(b)
}

fn measure_words(title: &str) -> Vec<String> {
    // JMH's JSON has this prefix, and its CSV does not.
    let mut words = words(&title.trim_start_matches("primaryMetric.").replace('/', " per "));
    if let Some(unit) = units::stated_in(&words) {
        words.retain(|word| TimeUnit::from_word(word) != Some(unit));
    }
    words.retain(|word| !is_listed(word, PLAIN_TIME));
    words
}

/// Returns true for a column that gives the unit of another one.
pub fn is_unit(title: &str) -> bool {
    has_any(&words(title), "unit units")
}

/// Returns true for the memory that a run has used, as opposed to the memory that it was given.
pub fn is_used_memory(title: &str) -> bool {
    let words = words(title);
    has_any(&words, "rss maxrss") || (has_any(&words, "memory mem") && has_any(&words, "peak resident used usage"))
}
