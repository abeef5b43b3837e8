//! Infers the order among sibling spans that ran one after another. Repeated roles are taken for the items of a
//! fan-out, unless they are a conversation or a tool loop, or show another dependency.
//!
//! The *period* of a repetition is the number of spans in each item: `search, summarize, search, summarize` has
//! period 2. Spans are compared by their *shape*, which is the set of roles that make their calls. A *turn* holds the
//! input and output tokens of a span's calls.

use std::cmp::Reverse;
use std::collections::{BTreeSet, BinaryHeap};

use super::conversation::{Turn, is_conversation, refines, rounds};
use super::node::{NO_CALLS, SpanNode};

/// Most spans in one item.
const MAX_PERIOD: usize = 8;
/// Items from one template have inputs within this factor.
const MAX_INPUT_RATIO: f64 = 1.5;
/// This many repetitions are items whatever their inputs, if they are more than single calls in one role.
const ENOUGH_AGENT_ITEMS: usize = 3;
/// This many single calls in one role are items, whatever their inputs.
const ENOUGH_SINGLE_CALLS: usize = 5;

/// A stretch of siblings.
pub(super) enum RowStretch<'r, 'a> {
    /// Spans that show no dependency and no repetition.
    Unrelated(&'r [&'a SpanNode]),
    /// A conversation or a tool loop.
    Loop(&'r [&'a SpanNode]),
    /// Items of a fan-out.
    Items(Vec<&'r [&'a SpanNode]>),
}

/// Cuts a row of siblings, which ran one after another, into repetitions and the unrelated spans between them.
pub(super) fn stretches<'r, 'a>(row: &'r [&'a SpanNode]) -> Vec<RowStretch<'r, 'a>> {
    let mut stretches = Vec::new();
    let mut done = 0;
    for Repetition { start, end, period } in repetitions(row) {
        stretches.push(RowStretch::Unrelated(&row[done..start]));
        stretches.extend(classify(&row[start..end], period));
        done = end;
    }
    stretches.push(RowStretch::Unrelated(&row[done..]));
    stretches
}

/// Decides what a repetition with `period` spans in each item is: one loop, or rounds that are judged separately.
fn classify<'r, 'a>(nodes: &'r [&'a SpanNode], period: usize) -> Vec<RowStretch<'r, 'a>> {
    let items: Vec<&[&SpanNode]> = nodes.chunks(period).collect();
    let item_turns: Vec<Option<Turn>> =
        items.iter().map(|item| Turn::spanning(item.iter().filter_map(|node| node.turn))).collect();
    let known_turns: Vec<Turn> = item_turns.iter().flatten().copied().collect();
    let node_turns: Vec<Turn> = nodes.iter().filter_map(|node| node.turn).collect();
    // Without the token counts of two items, nothing shows that the items are independent.
    let lacks_token_counts = known_turns.len() < 2;
    let is_one_loop =
        is_tool_loop(&items) || lacks_token_counts || is_conversation(&known_turns) || refines(&node_turns);
    if is_one_loop {
        return vec![RowStretch::Loop(nodes)];
    }

    let mut stretches = Vec::new();
    let mut rest = nodes;
    for length in rounds(&item_turns) {
        let round = rest.split_off(..length * period).unwrap_or_default();
        let items: Vec<&[&SpanNode]> = round.chunks(period).collect();
        stretches.push(if depend_on_each_other(&items) {
            RowStretch::Loop(round)
        } else if are_alike(&items) {
            RowStretch::Items(items)
        } else {
            RowStretch::Unrelated(round)
        });
    }
    stretches
}

/// Returns true if the items look like the rounds of a tool loop: they have a span without calls, and fewer than half
/// of them are pipelines.
///
/// An item is a *pipeline* if one of its spans quotes an earlier call of the same item, as in `query, search, answer`.
/// Such a quote proves that the recording contains quotes. A dependency between the items would then be visible as a
/// quote too, so no loop has to be assumed.
fn is_tool_loop(items: &[&[&SpanNode]]) -> bool {
    let is_pipeline = |item: &[&SpanNode]| item.iter().any(|node| node.quotes_between(item[0], node));
    let pipeline_count = items.iter().filter(|item| is_pipeline(item)).count();
    let has_span_without_calls = items[0].iter().any(|node| node.shape == NO_CALLS);
    has_span_without_calls && 2 * pipeline_count < items.len()
}

/// Returns true if any item waits for an earlier item.
fn depend_on_each_other(items: &[&[&SpanNode]]) -> bool {
    items.windows(2).any(|pair| {
        let (first_item, previous, item) = (items[0], pair[0], pair[1]);
        let quotes_earlier_item = item.iter().any(|node| node.quotes_between(first_item[0], item[0]));
        let follows_tool = previous.last().is_some_and(|node| node.ends_in_tool);
        let is_later_graph_step = previous[0].graph_step < item[0].graph_step;
        quotes_earlier_item || follows_tool || is_later_graph_step
    })
}

/// Returns true if repetitions look like one piece of code at work on several items. A few calls with prompts of
/// different sizes are more often the stages of a program that names no roles.
fn are_alike(items: &[&[&SpanNode]]) -> bool {
    let turns: Vec<Turn> = items.iter().filter_map(|item| item.iter().find_map(|node| node.turn)).collect();
    let roles: BTreeSet<usize> = turns.iter().map(|turn| turn.role).collect();
    let are_single_calls = items.iter().any(|item| item.len() <= 1 && !item[0].is_run);
    let enough_items = if are_single_calls && roles.len() <= 1 { ENOUGH_SINGLE_CALLS } else { ENOUGH_AGENT_ITEMS };
    if turns.len() >= enough_items {
        return true;
    }

    let least_input = turns.iter().map(|turn| turn.input).min().unwrap_or(0);
    let most_input = turns.iter().map(|turn| turn.input).max().unwrap_or(0);
    turns.len() > 1 && most_input as f64 <= MAX_INPUT_RATIO * least_input as f64
}

/// A range of the row in which the same `period` shapes repeat. Repetitions are ordered by their start.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Repetition {
    start: usize,
    end: usize,
    period: usize,
}

/// A possible repetition. The fields are ordered so that the best candidate is the greatest: the longest, then the one
/// with the shortest period, then the earliest.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct PossibleRepetition {
    /// Number of spans in all complete items.
    length: usize,
    period: Reverse<usize>,
    start: Reverse<usize>,
    /// End of the periodic range, which can include an incomplete last item.
    range_end: usize,
}

impl PossibleRepetition {
    /// Returns the repetition in a periodic range of the row. The repetition begins at the first span with a call.
    fn in_range(row: &[&SpanNode], range_start: usize, range_end: usize, period: usize) -> Option<PossibleRepetition> {
        let start = (range_start..range_end).find(|&index| row[index].shape != NO_CALLS)?;
        let item_count = (range_end - start) / period;
        if item_count < 2 {
            return None;
        }

        // An item that repeats a role itself is a round with its own fan-out.
        let repeats_role = row[start..start + period].windows(2).any(|pair| pair[0].shape == pair[1].shape);
        if repeats_role {
            return None;
        }
        Some(PossibleRepetition {
            length: item_count * period,
            period: Reverse(period),
            start: Reverse(start),
            range_end,
        })
    }
}

/// Returns a candidate for each range of the row in which every span has the same shape as the span one period earlier.
fn all_candidates(row: &[&SpanNode]) -> BinaryHeap<PossibleRepetition> {
    let mut candidates = BinaryHeap::new();
    for period in 1..=MAX_PERIOD.min(row.len() / 2) {
        let mut start = 0;
        for end in period..=row.len() {
            let continues_pattern = end < row.len() && row[end].shape == row[end - period].shape;
            if continues_pattern {
                continue;
            }
            if let Some(candidate) = PossibleRepetition::in_range(row, start, end, period) {
                candidates.push(candidate);
            }
            // The first period of the next range ends with the span that broke the pattern.
            start = end + 1 - period;
        }
    }
    candidates
}

/// Returns the repetitions of shapes in a row, in order. Where repetitions overlap, the longest wins.
fn repetitions(row: &[&SpanNode]) -> BTreeSet<Repetition> {
    let mut candidates = all_candidates(row);
    let mut found = BTreeSet::new();
    let mut is_taken = vec![false; row.len()];

    while let Some(PossibleRepetition { length, period: Reverse(period), start: Reverse(start), range_end }) =
        candidates.pop()
    {
        let end = start + length;
        if !is_taken[start..end].contains(&true) {
            is_taken[start..end].fill(true);
            found.insert(Repetition { start, end, period });
            continue;
        }

        // A longer repetition can only have taken spans at the ends of this one, so try again with the free middle.
        let free_start = (start..range_end).find(|&index| !is_taken[index]).unwrap_or(range_end);
        let free_end = (free_start..range_end).find(|&index| is_taken[index]).unwrap_or(range_end);
        if let Some(shorter) = PossibleRepetition::in_range(row, free_start, free_end, period) {
            candidates.push(shorter);
        }
    }
    found
}
