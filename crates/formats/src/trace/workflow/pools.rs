//! Finds the calls that may have queued for a pool of slots, in a recording without roles and parents.
//!
//! A *handover* is a call that starts as soon as another step ends, while all slots are taken. Six calls in a pool of
//! two slots have four handovers, and so have two chains of three calls. The times cannot tell these apart, but only
//! the pool gets faster with more slots. The likely reading assumes chains, and this module gives the other reading.

use std::collections::BTreeSet;
use std::ops::Range;

use super::node::SpanNode;
use super::overlap::{LONGEST_HANDOVER, MAX_IDLE_SHARE, blocks, branches, median_duration};
use super::step::WorkflowStep;
use super::tasks::most_at_once;
use crate::engine::Time;

/// A pool is full if at least this percentage of its queued steps start as soon as a slot is free.
const MIN_PROMPT_PERCENT: usize = 75;
/// The calls are chains if at least this percentage of the handovers show a dependency. In a pool, an input exceeds the
/// previous one by chance in less than half of them.
const MIN_DEPENDENT_PERCENT: usize = 75;

/// The independent branches of a stage, each a list of nodes in sequence.
pub(super) type Branches<'a> = Vec<Vec<&'a SpanNode>>;

/// Counts the handovers of one run or of several.
#[derive(Clone, Copy, Debug, Default)]
pub struct Handovers {
    count: usize,
    /// The handovers whose call seems to continue the work of the call before it.
    dependent: usize,
}

impl Handovers {
    pub fn add(&mut self, other: Handovers) {
        self.count += other.count;
        self.dependent += other.dependent;
    }

    pub fn is_empty(self) -> bool {
        self.count == 0
    }

    /// Returns true if there are handovers, and too few of them show a dependency to rule out a pool.
    pub fn may_be_pool(self) -> bool {
        100 * self.dependent < MIN_DEPENDENT_PERCENT * self.count
    }
}

/// The stages of a run, if each call that may have queued for a slot did so.
#[derive(Default)]
pub(super) struct PooledStages<'a> {
    pub(super) stages: Vec<Branches<'a>>,
    pub(super) handovers: Handovers,
}

impl<'a> PooledStages<'a> {
    pub(super) fn new(nodes: &'a [SpanNode], steps: &[WorkflowStep]) -> PooledStages<'a> {
        let mut pooled = PooledStages::default();
        let mut group: Range<usize> = 0..0;
        let mut previous_block: &[SpanNode] = &[];
        for block in blocks(nodes) {
            if !continues_pool(previous_block, block, group.len()) {
                pooled.add_group(&nodes[group.clone()], steps);
                group.start = group.end;
            }
            group.end += block.len();
            previous_block = block;
        }
        pooled.add_group(&nodes[group], steps);
        pooled
    }

    fn add_group(&mut self, nodes: &'a [SpanNode], steps: &[WorkflowStep]) {
        if nodes.is_empty() {
            return;
        }
        if let Some((items, handovers)) = split_pool(nodes, steps) {
            self.stages.push(items);
            self.handovers.add(handovers);
        } else {
            self.stages.extend(blocks(nodes).into_iter().map(branches));
        }
    }
}

fn count_slots(nodes: &[SpanNode]) -> usize {
    most_at_once(nodes.iter().map(|node| (node.opened, node.end)))
}

/// Returns the longest time that a slot of a full pool stays idle.
fn longest_idle_time(nodes: &[SpanNode]) -> Time {
    Time::from_secs(MAX_IDLE_SHARE * median_duration(nodes).as_secs())
}

/// Returns true if nothing ran between two blocks only because all slots came free together. `pool_length` is the
/// number of nodes in the pool so far.
fn continues_pool(block: &[SpanNode], next: &[SpanNode], pool_length: usize) -> bool {
    let slots = count_slots(block);
    let Some(first) = next.first() else { return false };
    if slots < 2 {
        return false;
    }

    let mut ends: Vec<Time> = block.iter().map(|node| node.end).collect();
    ends.sort_unstable();
    let idle_time = first.opened - ends[ends.len() - slots];
    if next.len() > 1 {
        return idle_time < longest_idle_time(block);
    }
    // A single step usually joins the results, so it needs stronger evidence.
    pool_length > slots && idle_time < LONGEST_HANDOVER
}

/// Gives each call a branch of its own, together with its tools and retries. Returns `None` unless the nodes ran as in
/// a full pool.
fn split_pool<'a>(nodes: &'a [SpanNode], steps: &[WorkflowStep]) -> Option<(Branches<'a>, Handovers)> {
    let slots = count_slots(nodes);
    if slots < 2 {
        return None;
    }
    let (opening, queued) = nodes.split_at(slots);
    let role_of = |node: &SpanNode| steps[node.first].role;
    let opening_roles: BTreeSet<usize> = opening.iter().map(role_of).collect();
    let longest_idle_time = longest_idle_time(nodes);

    let mut items: Branches<'a> = opening.iter().map(|node| vec![node]).collect();
    // For each slot, the time at which it comes free and the index of its item.
    let mut busy_slots: BTreeSet<(Time, usize)> = opening.iter().map(|node| node.end).zip(0..).collect();
    let mut handovers = Handovers::default();
    let mut prompt_starts = 0;

    for node in queued {
        let (free_at, mut item) = busy_slots.pop_first()?;
        prompt_starts += usize::from(node.opened - free_at < longest_idle_time);

        let previous_call = items[item].iter().rev().copied().find(|earlier| earlier.has_call);
        let is_retry = previous_call.is_some_and(|call| call.is_failed_call || node.repeats_failed(call));
        if node.has_call && !is_retry {
            let is_later_work = !opening_roles.contains(&role_of(node));
            let is_dependent = is_later_work || previous_call.is_some_and(|call| reads_reply(node, call));
            handovers.add(Handovers { count: 1, dependent: usize::from(is_dependent) });
            item = items.len();
            items.push(Vec::new());
        }
        items[item].push(node);
        busy_slots.insert((node.end, item));
    }

    let is_full = 100 * prompt_starts >= MIN_PROMPT_PERCENT * queued.len();
    (is_full && !handovers.is_empty()).then_some((items, handovers))
}

/// Returns true if a node quotes the reply of a call, or if its input has grown by that reply.
fn reads_reply(node: &SpanNode, call: &SpanNode) -> bool {
    let quotes_reply = call.last_call.is_some_and(|index| node.quotes.contains(&index));
    quotes_reply || call.turn.zip(node.turn).is_some_and(|(before, after)| after.input >= before.grown())
}
