//! Cycles in directed graphs. Nodes are the numbers `0..count`, and a function gives the dependencies of each.
//!
//! A cycle is a list of nodes in which each depends on the next, and the last depends on the first.

use std::ops::ControlFlow;

#[derive(Clone, Copy)]
enum Visit {
    New,
    OnPath,
    Finished,
}

/// Returns the `roots` and all that they depend on, each node after its dependencies.
///
/// # Errors
///
/// The first cycle that the roots lead to.
pub fn dependency_order<I: IntoIterator<Item = usize>>(
    count: usize,
    roots: impl IntoIterator<Item = usize>,
    dependencies: impl Fn(usize) -> I,
) -> Result<Vec<usize>, Vec<usize>> {
    let mut order = Vec::new();
    match depth_first(count, roots, dependencies, |node| order.push(node), ControlFlow::Break) {
        ControlFlow::Continue(()) => Ok(order),
        ControlFlow::Break(cycle) => Err(cycle),
    }
}

/// Returns the first cycle that the lowest nodes lead to.
pub fn first_cycle<I: IntoIterator<Item = usize>>(
    count: usize,
    dependencies: impl Fn(usize) -> I,
) -> Option<Vec<usize>> {
    depth_first(count, 0..count, dependencies, |_| (), ControlFlow::Break).break_value()
}

/// Returns every cycle of a graph in which a node has at most one parent.
pub fn parent_cycles(count: usize, parent: impl Fn(usize) -> Option<usize>) -> Vec<Vec<usize>> {
    let mut cycles = Vec::new();
    let keep = |cycle| {
        cycles.push(cycle);
        ControlFlow::<()>::Continue(())
    };
    let _ = depth_first(count, 0..count, parent, |_| (), keep);
    cycles
}

/// Searches without recursion, because a chain can have millions of nodes.
fn depth_first<I: IntoIterator<Item = usize>, B>(
    count: usize,
    roots: impl IntoIterator<Item = usize>,
    dependencies: impl Fn(usize) -> I,
    mut on_finish: impl FnMut(usize),
    mut on_cycle: impl FnMut(Vec<usize>) -> ControlFlow<B>,
) -> ControlFlow<B> {
    let mut visits = vec![Visit::New; count];
    // Each step of the path has a node, and its dependencies that are still to be visited.
    let mut path = Vec::new();

    for root in roots {
        if matches!(visits[root], Visit::New) {
            path.push((root, dependencies(root).into_iter()));
        }
        while let Some((node, rest)) = path.last_mut() {
            visits[*node] = Visit::OnPath;
            let Some(next) = rest.next() else {
                visits[*node] = Visit::Finished;
                on_finish(*node);
                path.pop();
                continue;
            };
            match visits[next] {
                Visit::New => path.push((next, dependencies(next).into_iter())),
                Visit::OnPath => {
                    let start = path.iter().rposition(|(node, _)| *node == next).unwrap_or(0);
                    on_cycle(path[start..].iter().map(|(node, _)| *node).collect())?;
                }
                Visit::Finished => {}
            }
        }
    }
    ControlFlow::Continue(())
}

#[cfg(test)]
mod tests {
    use super::{dependency_order, first_cycle, parent_cycles};

    #[test]
    fn order_has_dependencies_first_and_only_what_the_roots_need() {
        let graph = [vec![2, 1], vec![2], vec![], vec![3]];

        assert_eq!(dependency_order(4, [0], |node| graph[node].clone()), Ok(vec![2, 1, 0]));
        assert_eq!(dependency_order(4, [0, 3], |node| graph[node].clone()), Err(vec![3]));
    }

    #[test]
    fn cycle_leaves_out_the_nodes_that_only_lead_to_it() {
        let graph = [vec![1], vec![3, 2], vec![1], vec![]];

        assert_eq!(first_cycle(4, |node| graph[node].clone()), Some(vec![1, 2]));
    }

    #[test]
    fn each_cycle_of_parents_is_found_once() {
        let parents = [Some(2), Some(2), Some(1), None, Some(4), Some(1)];

        assert_eq!(parent_cycles(6, |node| parents[node]), [vec![2, 1], vec![4]]);
    }

    #[test]
    fn long_chain_does_not_overflow_the_stack() {
        let count = 1_000_000;

        assert_eq!(first_cycle(count, |node| (node + 1 < count).then_some(node + 1)), None);
    }
}
