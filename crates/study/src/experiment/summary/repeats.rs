//! Points that occur twice, because an axis lists a value twice.

use crate::experiment::summary::points::PointStore;

/// Returns `points` without those that repeat an earlier one.
pub(super) fn without_repeats(store: &PointStore, points: Vec<usize>) -> Vec<usize> {
    let grid = store.axes.iter().map(|axis| axis.values.len()).fold(1, usize::saturating_mul);
    // The levels of a sampled sweep are ranges, which different points share.
    if store.is_sampled || store.axes.is_empty() || store.points.len() <= grid {
        return points;
    }
    let axes: Vec<usize> = (0..store.axes.len()).collect();
    let mut first: Vec<usize> = store.groups(&points, &axes).iter().map(|group| group[0]).collect();
    first.sort_unstable();
    first
}
