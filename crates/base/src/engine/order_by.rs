//! Stable sorting that is compiled once.
//!
//! `sort_by` compiles a whole sorting algorithm, several kilobytes, for every closure that it is given. These methods
//! sort indices instead, at the price of an allocation and an indirect call per comparison. Use `sort_by` in hot loops.

use std::cmp::Ordering;

/// Sorting methods for slices that generate little machine code at each call site.
pub trait OrderBy<T> {
    /// Sorts stably, with the same result as `sort_by`.
    fn order_by(&mut self, compare: impl Fn(&T, &T) -> Ordering);

    /// Sorts stably, with the same result as `sort_by_key`.
    fn order_by_key<K: Ord>(&mut self, key: impl Fn(&T) -> K) {
        self.order_by(|a, b| key(a).cmp(&key(b)));
    }
}

impl<T> OrderBy<T> for [T] {
    fn order_by(&mut self, compare: impl Fn(&T, &T) -> Ordering) {
        let sources = sorted_indices(self.len(), &|a, b| compare(&self[a], &self[b]));
        permute(sources, &mut |a, b| self.swap(a, b));
    }
}

fn sorted_indices(len: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut indices: Vec<usize> = (0..len).collect();
    indices.sort_by(|&a, &b| compare(a, b));
    indices
}

/// Moves the element at `sources[place]` to each place, one cycle of the permutation at a time.
fn permute(mut sources: Vec<usize>, swap: &mut dyn FnMut(usize, usize)) {
    // A finished place is marked by `sources[place] == place`, so no cycle is followed twice.
    for start in 0..sources.len() {
        let mut place = start;
        while sources[place] != start {
            let source = std::mem::replace(&mut sources[place], place);
            swap(place, source);
            place = source;
        }
        sources[place] = place;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn order_by_key_gives_the_same_order_as_a_stable_sort() {
        for len in 0..100_u64 {
            let mut ordered: Vec<(u64, u64)> = (0..len).map(|at| ((at * at + len * at) % 7, at)).collect();
            let mut sorted = ordered.clone();
            ordered.order_by_key(|pair| pair.0);
            sorted.sort_by_key(|pair| pair.0);
            assert_eq!(ordered, sorted);
        }
    }
}
