//! Joins words into a list within a sentence.

/// Joins words that all apply: `a, b and c`.
pub fn listed(words: &[impl AsRef<str>]) -> String {
    joined(words, "and")
}

/// Joins alternatives: `a, b or c`.
pub fn alternatives(words: &[impl AsRef<str>]) -> String {
    joined(words, "or")
}

/// Keeps the first `max` items of a list, and replaces any others by one item such as `and 3 more`.
pub fn first_few(items: impl IntoIterator<Item = impl Into<String>>, max: usize) -> Vec<String> {
    let mut items = items.into_iter();
    let mut kept: Vec<String> = items.by_ref().take(max).map(Into::into).collect();
    let others = items.count();
    if others > 0 {
        kept.push(format!("and {others} more"));
    }
    kept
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

    #[test]
    fn a_shortened_list_counts_the_other_items() {
        assert_eq!(first_few(["a", "b"], 2), ["a", "b"]);
        assert_eq!(first_few(["a", "b", "c", "d"], 2), ["a", "b", "and 2 more"]);
    }
}
