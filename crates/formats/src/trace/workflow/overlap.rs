//! Infers the order among sibling spans from their times. Spans that overlap are independent, and a moment in which
//! nothing runs is a barrier.
//!
//! A *wave* is a series of siblings during which at least one of them is always running. The waves between two barriers
//! form a *block*, which is then split into branches. The *shape* of a span is the set of roles that make its calls,
//! and a *head* is a shape that opens a branch. A *slot* is the capacity to run one branch.

use std::collections::{BTreeMap, BTreeSet};

use super::conversation::Turn;
use super::node::{CallShape, NO_CALLS, SpanNode};
use crate::engine::Time;

/// A span took a slot at once if the slot was idle for less than this share of the median time of the preceding spans.
pub(super) const MAX_IDLE_SHARE: f64 = 0.15;
/// Number of recent branches, and of recent nodes in each, that are searched for the reply that a node has read.
const MAX_LOOKBACK: usize = 16;
/// Inputs count as the same if they differ by at most the shortest reply divided by this.
const SAME_INPUT_DIVISOR: u64 = 10;
/// A call that starts this soon after another call ended has taken the slot of that call.
pub(super) const LONGEST_HANDOVER: Time = Time::from_us(50_000);

/// Cuts siblings into blocks at the moments in which nothing runs.
///
/// Such a moment is not a barrier if all slots merely came free together, if the last branch continues as the other
/// branches did, or if a branch waits to retry a call.
pub(super) fn blocks(children: &[SpanNode]) -> Vec<&[SpanNode]> {
    let mut blocks = Vec::new();
    let mut block_start = 0;
    // The shapes that open the branches of the current block, and the shapes that continue those branches.
    let mut heads = BTreeSet::new();
    let mut later_shapes = BTreeSet::new();

    let bounds = wave_bounds(children);
    for window in bounds.windows(3) {
        let &[wave_start, next_start, next_end] = window else { continue };
        let wave = &children[wave_start..next_start];
        let next_wave = &children[next_start..next_end];
        if wave_start == block_start {
            heads = opening_nodes(wave).iter().map(|node| node.shape).collect();
            later_shapes.clear();
        }
        later_shapes.extend(wave.iter().map(|node| node.shape).filter(|shape| !heads.contains(shape)));

        let last_shape = wave.iter().max_by_key(|node| node.end).map(|node| node.shape);
        let next_shape = next_wave[0].shape;
        // The last branch continues if the next span does the later work of the other branches, and the last branch
        // has not just done that work itself.
        let continues_branch = later_shapes.contains(&next_shape) && last_shape != Some(next_shape);
        let block = &children[block_start..next_start];
        let mut recent = block.iter().rev().take(MAX_LOOKBACK);
        let retries_branch = block.len() > 1 && recent.any(|node| next_wave[0].repeats_failed(node));
        if !continues_branch && !retries_branch && !only_waited_for_slots(wave, next_wave) {
            blocks.push(block);
            block_start = next_start;
        }
    }

    blocks.push(&children[block_start..]);
    blocks
}

/// Returns the index of the first sibling of each wave, followed by the number of siblings.
fn wave_bounds(children: &[SpanNode]) -> Vec<usize> {
    let mut bounds = Vec::new();
    let mut busy_until = Time::ZERO;
    for (index, child) in children.iter().enumerate() {
        if index == 0 || child.opened >= busy_until {
            bounds.push(index);
        }
        busy_until = busy_until.max(child.firm_end());
    }
    bounds.push(children.len());
    bounds
}

/// Returns true if `next_wave` only waited for the slots of `wave`: it does the same work, took a slot as soon as a
/// slot was free, and did not read the replies.
fn only_waited_for_slots(wave: &[SpanNode], next_wave: &[SpanNode]) -> bool {
    // A wave of a single span does not show that there are several slots.
    let [_, .., last] = wave else { return false };
    let Some(next) = next_wave.first() else { return false };

    let running_with_last = wave.iter().filter(|node| node.overlaps(last));
    let slot_free_at = running_with_last.map(|node| node.closed).fold(last.closed, Time::min);
    let idle_time = next.opened - slot_free_at;
    let starts_at_once = idle_time.as_secs() < MAX_IDLE_SHARE * median_duration(wave).as_secs();

    starts_at_once && does_same_work(wave, next_wave) && !next.quotes_between(&wave[0], next)
}

pub(super) fn median_duration(nodes: &[SpanNode]) -> Time {
    let mut durations: Vec<Time> = nodes.iter().map(|node| node.end - node.start).collect();
    durations.sort_unstable();
    durations[durations.len() / 2]
}

/// Returns true if a node of `next_wave` has a shape that occurs in `wave`, and its input does not show that it has
/// read a reply of `wave`.
fn does_same_work(wave: &[SpanNode], next_wave: &[SpanNode]) -> bool {
    // For each shape, the input size from which a call has probably read a reply of the wave.
    let mut input_limits: BTreeMap<CallShape, u64> = BTreeMap::new();
    for node in wave.iter().filter(|node| node.shape != NO_CALLS) {
        let limit = input_limits.entry(node.shape).or_default();
        // Without token counts, no input size shows that a reply was read.
        let node_limit = node.turn.map_or(u64::MAX, Turn::grown);
        *limit = node_limit.max(*limit);
    }

    next_wave.iter().any(|node| {
        let Some(&limit) = input_limits.get(&node.shape) else { return false };
        node.turn.is_none_or(|turn| turn.input < limit)
    })
}

/// Splits a block into independent branches. The first rule that applies to a node decides:
///
/// 1. A node that reads a branch's reply or tool continues that branch.
/// 2. A call with the shape and the input of a failed call continues that call's branch. If an input is unknown, the
///    failed call must be the last of its shape to end.
/// 3. A node whose shape is a head opens a branch.
/// 4. Any other node continues the branch that ended last, by preference with the shape that the node usually follows.
pub(super) fn branches(block: &[SpanNode]) -> Vec<Vec<&SpanNode>> {
    let heads = head_shapes(block);

    // The first pass has no preferences. It only shows which shape usually follows which.
    let first_pass = assign_to_branches(block, &heads, &BTreeMap::new());
    assign_to_branches(block, &heads, &usual_predecessors(&first_pass))
}

/// Maps each shape to the shape that most often comes directly before it in a branch. On a tie, the lower shape wins.
fn usual_predecessors(branches: &[Vec<&SpanNode>]) -> BTreeMap<CallShape, CallShape> {
    let mut counts: BTreeMap<(CallShape, CallShape), usize> = BTreeMap::new();
    for pair in branches.iter().flat_map(|branch| branch.windows(2)) {
        let (predecessor, shape) = (pair[0].shape, pair[1].shape);
        *counts.entry((shape, predecessor)).or_default() += 1;
    }

    // The most common pairs are inserted last, so they overwrite the rarer pairs of their shape.
    let mut counted_pairs: Vec<_> = counts.into_iter().collect();
    counted_pairs.sort_by_key(|&((_, predecessor), count)| (count, std::cmp::Reverse(predecessor)));
    counted_pairs.into_iter().map(|(pair, _)| pair).collect()
}

/// Returns the nodes of a block that opened before any had ended.
fn opening_nodes(block: &[SpanNode]) -> &[SpanNode] {
    let first_end = block.iter().map(SpanNode::firm_end).min().unwrap_or_default();
    &block[..block.partition_point(|node| node.opened < first_end)]
}

/// Returns the shapes that open branches.
///
/// If different roles open a block with the same input, a role that appears once later with that input counts too: it
/// only waited for a slot.
fn head_shapes(block: &[SpanNode]) -> BTreeSet<CallShape> {
    let opening = opening_nodes(block);
    let mut heads: BTreeSet<CallShape> = opening.iter().map(|node| node.shape).collect();
    // Without roles, calls in a chain can have equal inputs just as well.
    if heads.len() > 1 && !opening.iter().any(|node| node.is_bare_row) {
        heads.extend(queued_shapes(block, opening));
    }
    heads
}

/// Returns the shapes that appear only once in a block, with about the same input as all the `opening` nodes.
fn queued_shapes(block: &[SpanNode], opening: &[SpanNode]) -> Vec<CallShape> {
    let turns = opening.iter().filter_map(|node| node.turn);
    let inputs = turns.clone().map(|turn| turn.input);
    let (Some(min_input), Some(max_input)) = (inputs.clone().min(), inputs.max()) else { return Vec::new() };
    let Some(shortest_reply) = turns.map(|turn| turn.output).min() else { return Vec::new() };
    let tolerance = shortest_reply / SAME_INPUT_DIVISOR;
    let has_same_input = |turn: Turn| turn.input.max(max_input) - turn.input.min(min_input) <= tolerance;

    let mut counts: BTreeMap<CallShape, usize> = BTreeMap::new();
    for node in block {
        *counts.entry(node.shape).or_default() += 1;
    }
    let queued = block.iter().filter(|node| counts[&node.shape] == 1 && node.turn.is_some_and(has_same_input));
    queued.map(|node| node.shape).collect()
}

/// Returns true if a node has read the result of a branch. Either the node quotes the last call of the branch, or it is
/// the next call of a tool loop, with a longer prompt. `ended_last` is true if no other branch ended after this one.
fn reads_branch(node: &SpanNode, branch: &[&SpanNode], ended_last: bool) -> bool {
    let Some(call) = branch.iter().rev().take(MAX_LOOKBACK).find(|node| node.has_call) else { return false };
    if call.last_call.is_some_and(|index| node.quotes.contains(&index)) {
        return true;
    }

    let (Some(before), Some(after)) = (call.turn, node.turn) else { return false };
    let follows_tool = ended_last && call.shape == node.shape && branch[branch.len() - 1].ends_in_tool;
    follows_tool && after.input >= before.grown()
}

/// Assigns the nodes to branches by the rules of `branches`. `usual_predecessor` maps a shape to the shape that it
/// usually follows.
fn assign_to_branches<'a>(
    block: &'a [SpanNode],
    heads: &BTreeSet<CallShape>,
    usual_predecessor: &BTreeMap<CallShape, CallShape>,
) -> Vec<Vec<&'a SpanNode>> {
    let mut growing = GrowingBranches::default();
    for node in block {
        let continued = growing.branch_continued_by(node, heads, usual_predecessor.get(&node.shape).copied());
        let index = continued.unwrap_or_else(|| growing.open_branch());
        growing.append(index, node);
    }
    growing.branches
}

/// The branches of a block, while its nodes are assigned one by one.
#[derive(Default)]
struct GrowingBranches<'a> {
    branches: Vec<Vec<&'a SpanNode>>,
    /// An index of the branches by shape and end, with entries of the form `(shape, end, index of the branch)`. Each
    /// branch is listed twice: under the shape of its last node, and under `None` for searches across all shapes.
    ends: BTreeSet<(Option<CallShape>, Time, usize)>,
}

impl<'a> GrowingBranches<'a> {
    /// Returns the indices of the branches that had ended at `time`, the latest first. If `shape` is given, only
    /// branches whose last node has that shape are returned.
    fn ended_by(&self, time: Time, shape: Option<CallShape>) -> impl Iterator<Item = usize> {
        self.ends.range((shape, Time::ZERO, 0)..=(shape, time, usize::MAX)).rev().map(|&(_, _, index)| index)
    }

    /// Returns the index of the branch that a node continues, or `None` if the node opens a new branch.
    fn branch_continued_by(
        &self,
        node: &SpanNode,
        heads: &BTreeSet<CallShape>,
        usual_predecessor: Option<CallShape>,
    ) -> Option<usize> {
        let latest_branch = |shape| self.ended_by(node.opened, shape).next();

        // Rule 1: the node reads a branch.
        for (age, index) in self.ended_by(node.opened, None).take(MAX_LOOKBACK).enumerate() {
            if reads_branch(node, &self.branches[index], age == 0) {
                return Some(index);
            }
        }
        // Rule 2: the node retries a failed call.
        if let Some(index) = self.retried_branch(node) {
            return Some(index);
        }
        // Rule 3: the node opens a branch.
        if heads.contains(&node.shape) {
            return None;
        }
        // Rule 4: the node continues the branch that ended last.
        latest_branch(usual_predecessor).or_else(|| latest_branch(None))
    }

    /// Returns the index of the branch that ends in the failed call which `node` tries again.
    fn retried_branch(&self, node: &SpanNode) -> Option<usize> {
        for (age, index) in self.ended_by(node.opened, Some(node.shape)).take(MAX_LOOKBACK).enumerate() {
            let last = self.branches[index].last()?;
            let lacks_inputs = last.failed_input.is_none() || node.input().is_none();
            if node.repeats_failed(last) || (age == 0 && last.is_failed_call && lacks_inputs) {
                return Some(index);
            }
            // In a vote, all calls have the input of the failed call.
            if node.opened < last.end + LONGEST_HANDOVER && last.input() == node.input() {
                return None;
            }
        }
        None
    }

    /// Adds an empty branch, and returns its index.
    fn open_branch(&mut self) -> usize {
        self.branches.push(Vec::new());
        self.branches.len() - 1
    }

    fn append(&mut self, index: usize, node: &'a SpanNode) {
        if let Some(last) = self.branches[index].last() {
            self.ends.remove(&(None, last.firm_end(), index));
            self.ends.remove(&(Some(last.shape), last.firm_end(), index));
        }
        self.ends.insert((None, node.firm_end(), index));
        self.ends.insert((Some(node.shape), node.firm_end(), index));
        self.branches[index].push(node);
    }
}
