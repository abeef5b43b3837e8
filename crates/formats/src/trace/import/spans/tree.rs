//! Builds the tree of spans from their parent ids, and finds the ancestors of a span.

use std::collections::BTreeMap;

use super::span::Span;
use crate::engine::cycles::parent_cycles;

/// The spans of a trace as a forest.
pub(super) struct Tree {
    /// Index of the parent of each span, or `None` for roots and for spans whose parent is missing.
    pub(super) parent: Vec<Option<usize>>,
    /// Indices of all spans, parents before children.
    pub(super) order: Vec<usize>,
}

impl Tree {
    /// Builds the forest of spans with unique ids. The earliest span of each cycle is reported and becomes a root.
    pub(super) fn new(spans: &[Span], mut report: impl FnMut(&Span)) -> Tree {
        let index_of: BTreeMap<&str, usize> =
            spans.iter().enumerate().map(|(index, span)| (&*span.id, index)).collect();
        let mut parent: Vec<Option<usize>> =
            spans.iter().map(|span| index_of.get(span.parent.as_str()).copied()).collect();
        let mut children: Vec<Vec<usize>> = vec![Vec::new(); spans.len()];
        for (index, parent) in parent.iter().enumerate() {
            if let Some(parent) = parent {
                children[*parent].push(index);
            }
        }

        let mut order = Vec::with_capacity(spans.len());
        let mut is_placed = vec![false; spans.len()];
        for root in (0..spans.len()).filter(|&index| parent[index].is_none()) {
            place_subtree(root, &children, &mut order, &mut is_placed);
        }

        // The parents of every remaining span lead to a cycle. Cutting the cycle places all spans below it.
        for cycle in parent_cycles(spans.len(), |index| parent[index]) {
            let earliest = cycle.into_iter().min_by_key(|&index| (spans[index].start.at, &spans[index].id));
            let Some(earliest) = earliest else { continue };
            report(&spans[earliest]);
            parent[earliest] = None;
            place_subtree(earliest, &children, &mut order, &mut is_placed);
        }
        Tree { parent, order }
    }

    /// Returns the nearest matching ancestor of every span.
    pub(super) fn nearest(&self, matches: impl Fn(usize) -> bool) -> Vec<Option<usize>> {
        let mut nearest = vec![None; self.parent.len()];
        for &index in &self.order {
            if let Some(parent) = self.parent[index] {
                nearest[index] = if matches(parent) { Some(parent) } else { nearest[parent] };
            }
        }
        nearest
    }
}

/// Appends `root` and its descendants to `order`, breadth first. Descendants that are already placed are skipped.
fn place_subtree(root: usize, children: &[Vec<usize>], order: &mut Vec<usize>, is_placed: &mut [bool]) {
    let mut next = order.len();
    is_placed[root] = true;
    order.push(root);

    while let Some(&index) = order.get(next) {
        next += 1;
        for &child in &children[index] {
            if !is_placed[child] {
                is_placed[child] = true;
                order.push(child);
            }
        }
    }
}
