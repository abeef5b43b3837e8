//! Orders the lanes of numbered agents, so that `w2` comes before `w10`.

use std::collections::BTreeMap;

/// Returns the indices of `names` in the order in which to show them. Names that differ only in their numbers are sorted
/// among themselves, and all others keep their places.
pub(in crate::report) fn natural_order(names: &[String]) -> Vec<usize> {
    let mut places_by_words: BTreeMap<Vec<&str>, Vec<usize>> = BTreeMap::new();
    for (index, name) in names.iter().enumerate() {
        let words = name.split(|c: char| c.is_ascii_digit()).filter(|word| !word.is_empty());
        places_by_words.entry(words.collect()).or_default().push(index);
    }

    let mut order = vec![0; names.len()];
    for places in places_by_words.into_values() {
        let mut sorted: Vec<(Vec<u128>, usize)> = places.iter().map(|&index| (numbers(&names[index]), index)).collect();
        sorted.sort_unstable();
        for (place, (_, index)) in places.into_iter().zip(sorted) {
            order[place] = index;
        }
    }
    order
}

fn numbers(name: &str) -> Vec<u128> {
    name.split(|c: char| !c.is_ascii_digit()).filter_map(|digits| digits.parse().ok()).collect()
}
