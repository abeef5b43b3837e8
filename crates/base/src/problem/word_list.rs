//! Joins words into a list within a sentence.

/// Joins words that all apply: `a, b and c`.
#[doc(hidden)]
pub fn listed(words: &[impl AsRef<str>]) -> String {
    joined(words, "and")
}

/// Joins alternatives: `a, b or c`.
#[doc(hidden)]
pub fn alternatives(words: &[impl AsRef<str>]) -> String {
    joined(words, "or")
}

fn joined(words: &[impl AsRef<str>], conjunction: &str) -> String {
    let words: Vec<&str> = words.iter().map(AsRef::as_ref).collect();
    match words.as_slice() {
        [first @ .., last] if !first.is_empty() => format!("{} {conjunction} {last}", first.join(", ")),
        words => words.concat(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_last_word_follows_the_conjunction() {
        let words = ["a", "b", "c"];
        assert_eq!([0, 1, 2, 3].map(|count| listed(&words[..count])), ["", "a", "a and b", "a, b and c"]);
        assert_eq!(alternatives(&words), "a, b or c");
    }
}
