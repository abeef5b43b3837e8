//! Spelling suggestions ("did you mean"), by edit distance.

/// Longer names get no suggestion, because the time to compute a distance grows with the square of the length.
const MAX_LETTERS: usize = 40;

/// Returns `; did you mean "x"?` for the nearest candidate, or an empty text if none is near.
pub fn suggestion<'a>(name: &str, candidates: impl IntoIterator<Item = &'a str>) -> String {
    nearest(name, candidates).map_or_else(String::new, |near| format!("; did you mean \"{near}\"?"))
}

/// Returns the nearest candidate within a distance of a third of the letters, at least 1 and at most 3.
pub fn nearest<'a>(name: &str, candidates: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let letters = name.chars().take(MAX_LETTERS + 1).count();
    if letters > MAX_LETTERS {
        return None;
    }

    let max_distance = (letters / 3).clamp(1, 3);
    let distances = candidates.into_iter().map(|candidate| (distance(name, candidate), candidate));
    let (least, nearest) = distances.min_by_key(|&(distance, _)| distance)?;
    (least <= max_distance).then_some(nearest)
}

/// Returns the optimal string alignment distance (Damerau-Levenshtein without repeated edits), ignoring case.
fn distance(from: &str, to: &str) -> usize {
    strsim::osa_distance(&from.to_ascii_lowercase(), &to.to_ascii_lowercase())
}

#[cfg(test)]
mod tests {
    use super::suggestion;

    #[test]
    fn suggests_only_a_similar_name() {
        let names = ["agents", "architecture", "seed"];
        assert_eq!(suggestion("agnets", names), "; did you mean \"agents\"?");
        assert_eq!(suggestion("Agents", names), "; did you mean \"agents\"?");
        assert_eq!(suggestion("archtecure", names), "; did you mean \"architecture\"?");
        assert_eq!(suggestion("seeds", names), "; did you mean \"seed\"?");
        assert_eq!(suggestion("banana", names), "");
        assert_eq!(suggestion(&"x".repeat(1_000_000), names), "");
    }
}
