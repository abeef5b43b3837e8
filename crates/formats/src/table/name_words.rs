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
    // Every column is looked up in dozens of lists. In the development build, `split` would take most of the time to
    // read a small table.
    let (word, list) = (word.as_bytes(), list.as_bytes());
    let mut start = 0;
    let mut end = 0;
    while end <= list.len() {
        if end == list.len() || list[end] <= b' ' {
            if end > start && end - start == word.len() && list[start] == word[0] && list[start..end] == *word {
                return true;
            }
            start = end + 1;
        }
        end += 1;
    }
    false
}

/// Returns true if one of the words is in a list.
pub(crate) fn has_any(words: &[String], list: &str) -> bool {
    words.iter().any(|word| is_listed(word, list))
}
