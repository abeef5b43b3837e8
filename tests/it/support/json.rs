//! Reading JSON documents, and writing JSON Lines.

use serde_json::Value;

use crate::support::numbers;
use crate::support::text::flat;

#[track_caller]
pub(crate) fn number(value: &Value) -> f64 {
    value.as_f64().unwrap_or_else(|| panic!("{value} is not a number"))
}

/// Returns the number under `key` in each row of a sweep.
pub(crate) fn column(sweep: &Value, key: &str) -> Vec<f64> {
    sweep["rows"].as_array().expect("rows").iter().map(|row| row[key].as_f64().expect(key)).collect()
}

/// Returns the first finding of a kind. A sweep has its findings under `answer`, and a run at the top.
#[track_caller]
pub(crate) fn finding<'a>(document: &'a Value, kind: &str) -> &'a Value {
    let findings = document.get("answer").unwrap_or(document)["findings"].as_array().expect("findings");
    findings.iter().find(|finding| finding["kind"] == kind).unwrap_or_else(|| panic!("no {kind} in {findings:?}"))
}

/// Returns the sentences on the laws from the summary of a sweep.
#[track_caller]
pub(crate) fn conclusion(document: &Value) -> String {
    document["summary"]["conclusion"].as_str().expect("a conclusion").to_owned()
}

/// Returns the first doubt of a kind.
#[track_caller]
pub(crate) fn doubt<'a>(document: &'a Value, kind: &str) -> &'a Value {
    let doubts = document["doubts"].as_array().expect("doubts");
    doubts.iter().find(|doubt| doubt["kind"] == kind).unwrap_or_else(|| panic!("no {kind} in {doubts:?}"))
}

/// Returns the text of a finding, doubt or note.
#[track_caller]
pub(crate) fn text_of(statement: &Value) -> &str {
    statement["text"].as_str().unwrap_or_else(|| panic!("{statement} has no text"))
}

/// Asserts that a screen shows a finding, doubt or note, whatever its wording and line breaks.
#[track_caller]
pub(crate) fn assert_shows(screen: &str, statement: &Value) {
    assert!(flat(screen).contains(text_of(statement)), "{statement} is missing from\n{screen}");
}

/// Returns the only note about a key.
#[track_caller]
pub(crate) fn note<'a>(document: &'a Value, key: &str) -> &'a Value {
    let notes = document["notes"].as_array().expect("notes");
    let about_key: Vec<_> = notes.iter().filter(|note| note["key"] == key).collect();
    assert_eq!(about_key.len(), 1, "notes about {key} in {notes:?}");
    about_key[0]
}

/// Asserts that `found` is a number within a relative tolerance of `expected`.
#[track_caller]
pub(crate) fn assert_near(found: &Value, expected: f64, tolerance: f64) {
    numbers::assert_near(number(found), expected, tolerance);
}

/// Returns the rows as JSON Lines.
pub(crate) fn lines(rows: &[Value]) -> String {
    rows.iter().map(|row| row.to_string() + "\n").collect()
}
