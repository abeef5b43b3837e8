//! Decides which value of an edited sweep axis takes the place of each value that a baseline recorded.
//!
//! Values are matched by their text first, then by equal points (`60s` and `1m`), then by their name, and last by rank.

use std::collections::BTreeMap;

use crate::problem::quantity::duration;

/// What has become of a recorded value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Fate {
    /// The axis still has the value, in this spelling.
    Kept(String),
    /// This new value has taken its place.
    Replaced(String),
    /// The value is gone, and no new value is left that could have replaced it.
    Dropped,
    /// The value is gone, and it is unclear which of the new values has replaced it.
    Unclear,
}

/// For a recorded and a present value, the number of their points that have equal fingerprints.
pub(super) type EqualPoints = BTreeMap<(String, String), usize>;

/// Returns the fate of each recorded value. Neither list has duplicates.
pub(super) fn fates(recorded: &[String], present: &[String], equal: &EqualPoints) -> BTreeMap<String, Fate> {
    let (kept, mut gone): (Vec<&String>, Vec<&String>) = recorded.iter().partition(|old| present.contains(old));
    let mut added: Vec<&String> = present.iter().filter(|new| !recorded.contains(new)).collect();
    let mut fates: BTreeMap<String, Fate> =
        kept.into_iter().map(|old| (old.clone(), Fate::Kept(old.clone()))).collect();

    while let Some([old, new]) = find_respelled(&gone, &added, equal) {
        fates.insert(gone.remove(old).clone(), Fate::Kept(added.remove(new).clone()));
    }
    while let Some([old, new]) = find_same_name(&gone, &added) {
        fates.insert(gone.remove(old).clone(), Fate::Replaced(added.remove(new).clone()));
    }

    // Amounts pair up by rank: 10s and 20s with 11s and 22s.
    let are_amounts = gone.iter().chain(&added).all(|value| amount(value).is_some());
    let can_pair_up = gone.len() == added.len() && (gone.len() == 1 || are_amounts);
    for values in [&mut gone, &mut added] {
        values.sort_by(|a, b| amount(a).unwrap_or(0.0).total_cmp(&amount(b).unwrap_or(0.0)));
    }

    for (rank, old) in gone.into_iter().enumerate() {
        let fate = if can_pair_up {
            Fate::Replaced(added[rank].clone())
        } else if added.is_empty() {
            Fate::Dropped
        } else {
            Fate::Unclear
        };
        fates.insert(old.clone(), fate);
    }
    fates
}

/// Returns the indices of the two values that have the most equal points, such as `60s` and `1m`.
fn find_respelled(gone: &[&String], added: &[&String], equal: &EqualPoints) -> Option<[usize; 2]> {
    let candidates = equal.iter().filter_map(|((old, new), count)| {
        let old = gone.iter().position(|value| *value == old)?;
        let new = added.iter().position(|value| *value == new)?;
        Some((*count, [old, new]))
    });
    candidates.max().map(|(_, indices)| indices)
}

/// Returns the indices of a removed and an added value that are the only ones with their name, such as `lead_dynamic`
/// and `lead_dynamic (per_call: one)`.
fn find_same_name(gone: &[&String], added: &[&String]) -> Option<[usize; 2]> {
    gone.iter().find_map(|old| Some([only_one_named(gone, name(old))?, only_one_named(added, name(old))?]))
}

/// Returns the index of the value with the `wanted` name, if there is exactly one.
fn only_one_named(values: &[&String], wanted: &str) -> Option<usize> {
    let mut indices = (0..values.len()).filter(|&index| name(values[index]) == wanted);
    match (indices.next(), indices.next()) {
        (Some(index), None) => Some(index),
        _ => None,
    }
}

/// Returns a value without its options in parentheses.
fn name(value: &str) -> &str {
    value.split_once('(').map_or(value, |(name, _)| name.trim_end())
}

/// Reads a value as a number or a duration.
fn amount(value: &str) -> Option<f64> {
    value.parse().ok().or_else(|| duration(value).ok())
}
