//! The state of a teaching protocol in words.

/// Returns a name with its values, or with "nothing".
pub(super) fn field(name: &str, values: impl IntoIterator<Item = String>) -> (String, String) {
    let values: Vec<String> = values.into_iter().collect();
    (name.to_owned(), if values.is_empty() { "nothing".to_owned() } else { values.join(", ") })
}
