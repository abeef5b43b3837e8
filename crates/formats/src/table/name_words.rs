//! Splits the name of a column or key into words, and looks words up in lists.
//!
//! A list is a string of lower-case words that are separated by spaces.

/// Splits a name at punctuation and capitals: `usage.inputTokens` has the words `usage`, `input` and `tokens`.
pub(crate) fn words(name: &str) -> Vec<String> {
    let mut words = Vec::<String>::new();
    let mut previous = '_';
    for letter in name.chars() {
        if letter.is_alphanumeric() {
            // The sign for micro stays in lower case in `µS`.
            let follows_micro = matches!(previous, '\u{b5}' | '\u{3bc}');
            let is_camel_hump = letter.is_uppercase() && previous.is_lowercase() && !follows_micro;
            if !previous.is_alphanumeric() || is_camel_hump {
                words.push(String::new());
            }
            if let Some(word) = words.last_mut() {
                word.extend(letter.to_lowercase());
            }
        }
        previous = letter;
    }
    words
}

/// Returns true if a word is in a list.
pub(crate) fn is_listed(word: &str, list: &str) -> bool {
    list.split_ascii_whitespace().any(|listed| listed == word)
}

/// Returns true if one of the words is in a list.
pub(crate) fn has_any(words: &[String], list: &str) -> bool {
    list.split_ascii_whitespace().any(|listed| words.iter().any(|word| word == listed))
}
