//! One graph for many runs of a workflow, with the share of each branch, the rounds of each loop and the width of each
//! fan-out.
//!
//! Each run is a *row* of items. An *item* is a call, a tool or a whole fan-out, and its *key* says which items of
//! other runs are the same. Rows are split recursively, much as in the inductive miner (Leemans, Fahland and van der
//! Aalst, 2013):
//! Note that an item here is not a branch of a fan-out, as it is in the other modules.
//!
//!
//! ```text
//! rows that share no key become branches:              a b    and  c d          give  (a b) or (c d)
//! keys that always come before others become stages:   a b d  and  a c d        give  a, (b or c), d
//! keys that form a cycle become the rounds of a loop:  a b    and  a b a b a b  give  (a, b) 1–3 times
//! ```
//!
//! The *head* of a loop is the key with which each round begins.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::ops::Range;

use super::Workflow;
use super::step::{GraphPart, WorkflowStep, role_stem};
use crate::engine::Time;

/// Rows that need more nested loops and branches than this are shown as steps in varying order.
const MAX_DEPTH: usize = 6;
/// Rows in a cycle that start with more different keys than this are shown as steps in varying order.
const MAX_STARTS: usize = 6;
/// The most keys in one level whose order is analysed. The work grows with the square of their number.
const MAX_KEYS: usize = 2_000;

/// Number of steps after a tool that are searched for a call of the same run.
const CALL_SEARCH_STEPS: usize = 64;

/// The merged graph, or a part of it.
#[derive(Clone, Debug, PartialEq)]
pub enum MergedGraph {
    Step(MergedStep),
    /// An empty sequence is a branch that skips the others.
    Sequence(Vec<MergedGraph>),
    /// Alternatives, the most common first.
    Choice(Vec<MergedBranch>),
    Loop(CountRange, Box<MergedGraph>),
    /// Each kind of branch with its number.
    FanOut(Vec<(CountRange, MergedGraph)>),
}

/// The totals of a call or tool at one place of the graph.
#[derive(Clone, Debug, PartialEq)]
pub struct MergedStep {
    pub name: String,
    pub is_call: bool,
    pub count: usize,
    pub time: Time,
    /// `None` unless every call has a price.
    pub cost: Option<f64>,
    /// The number of failed runs that ended with this step.
    pub failures: usize,
}

#[derive(Clone, Debug, PartialEq)]
pub struct MergedBranch {
    pub share: f64,
    /// The median time of the completed runs that took it.
    pub median_run: Option<Time>,
    pub graph: MergedGraph,
}

/// The least and the greatest of some counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CountRange(pub usize, pub usize);

impl CountRange {
    fn of(counts: impl Iterator<Item = usize> + Clone) -> Option<CountRange> {
        Some(CountRange(counts.clone().min()?, counts.max()?))
    }
}

impl fmt::Display for CountRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let CountRange(least, greatest) = *self;
        if least == greatest { write!(f, "{least}") } else { write!(f, "{least}–{greatest}") }
    }
}

/// Items with equal keys are merged.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum ItemKey<'a> {
    Call(&'a str),
    /// A tool that several roles use does not tie their branches together.
    Tool {
        name: &'a str,
        caller: &'a str,
    },
    /// The [`branch_kind`] of each branch.
    FanOut(BTreeSet<ItemKey<'a>>),
}

/// A call, a tool or a whole fan-out in one run.
#[derive(Clone)]
struct Item<'a> {
    key: ItemKey<'a>,
    time: Time,
    cost: Option<f64>,
    /// The items of each branch of a fan-out; empty for a call or a tool.
    branches: Vec<Vec<Item<'a>>>,
}

/// A stretch of one run.
#[derive(Clone, Copy)]
struct Row<'r, 'a> {
    items: &'r [Item<'a>],
    run: &'a Workflow,
    /// True if the run failed, and has no item after these.
    ends_in_failure: bool,
}

impl<'r, 'a> Row<'r, 'a> {
    fn slice(self, from: usize, to: usize) -> Row<'r, 'a> {
        Row { items: &self.items[from..to], ends_in_failure: self.ends_in_failure && to == self.items.len(), ..self }
    }

    /// Returns the items in a range of stages. The stages ascend along the row.
    fn in_stages(self, stages: Range<usize>, stage: &dyn Fn(&Item<'_>) -> usize) -> Row<'r, 'a> {
        let from = self.items.partition_point(|item| stage(item) < stages.start);
        let to = self.items.partition_point(|item| stage(item) < stages.end);
        self.slice(from, to)
    }

    /// Returns true if a head opens and closes the row around other items. For example, planner → workers → planner is
    /// a frame and not a loop.
    fn is_frame(self, is_head: &dyn Fn(&Item<'_>) -> bool) -> bool {
        let [first, middle @ .., last] = self.items else { return false };
        is_head(first) && is_head(last) && !middle.is_empty() && !middle.iter().any(is_head)
    }
}

impl MergedGraph {
    /// Merges runs. `cost` prices a call of the run with some index.
    pub fn of(runs: &[&Workflow], cost: &dyn Fn(usize, &WorkflowStep) -> Option<f64>) -> MergedGraph {
        let mut items_by_run = Vec::new();
        for (index, run) in runs.iter().enumerate() {
            let mut latest_caller = "";
            items_by_run.push(items_of(run, &run.arrangement, &mut latest_caller, &|step| cost(index, step)));
        }
        restore_single_item_fan_outs(&mut items_by_run);
        let rows: Vec<_> = items_by_run
            .iter()
            .zip(runs)
            .map(|(items, &run)| Row { items, run, ends_in_failure: run.failed })
            .collect();
        merge(&rows, 0)
    }

    /// Calls `each` with this part and all parts inside it.
    pub fn visit<'a>(&'a self, each: &mut dyn FnMut(&'a MergedGraph)) {
        each(self);
        match self {
            MergedGraph::Step(_) => {}
            MergedGraph::Sequence(parts) => {
                for part in parts {
                    part.visit(each);
                }
            }
            MergedGraph::Choice(branches) => {
                for branch in branches {
                    branch.graph.visit(each);
                }
            }
            MergedGraph::Loop(_, round) => round.visit(each),
            MergedGraph::FanOut(kinds) => {
                for (_, branch) in kinds {
                    branch.visit(each);
                }
            }
        }
    }

    /// Returns the parts of a sequence, or else this one.
    pub fn stages(&self) -> &[MergedGraph] {
        if let MergedGraph::Sequence(parts) = self { parts } else { std::slice::from_ref(self) }
    }
}

/// Returns the items of a part. `caller` is the role of the latest call, and is updated by each call in the part.
fn items_of<'a>(
    run: &'a Workflow,
    part: &GraphPart,
    caller: &mut &'a str,
    cost: &dyn Fn(&WorkflowStep) -> Option<f64>,
) -> Vec<Item<'a>> {
    match part {
        GraphPart::Step(index) => {
            let step = &run.steps[*index];
            let (key, cost) = if step.is_call {
                *caller = role_stem(&run.roles[step.role]);
                (ItemKey::Call(caller), cost(step))
            } else if step.tools > 0 {
                let name = run.tool_name(step).unwrap_or("tool");
                let tool_caller = role_opened_by_tool(run, *index).unwrap_or(*caller);
                (ItemKey::Tool { name, caller: tool_caller }, None)
            } else {
                return Vec::new();
            };
            vec![Item { key, time: step.time, cost, branches: Vec::new() }]
        }
        GraphPart::Sequence(parts) => {
            let mut items = Vec::new();
            for part in parts {
                items.extend(items_of(run, part, caller, cost));
            }
            items
        }
        GraphPart::FanOut(parts) => {
            let caller_before = *caller;
            let mut branches = Vec::new();
            for part in parts {
                *caller = caller_before;
                branches.push(items_of(run, part, caller, cost));
            }
            branches.retain(|branch| !branch.is_empty());
            if branches.len() > 1 { vec![fan_out(branches)] } else { branches.pop().unwrap_or_default() }
        }
    }
}

/// Returns the role of a tool step if a call of that role follows in the same execution of a node or agent. The tool
/// then belongs to that role, whichever call came before the tool.
fn role_opened_by_tool(run: &Workflow, tool_index: usize) -> Option<&str> {
    let tool = &run.steps[tool_index];
    let mut later_steps = run.steps[tool_index..].iter().take(CALL_SEARCH_STEPS);
    let next_call = later_steps.find(|next| next.is_call && next.run == tool.run)?;
    if next_call.role == tool.role { Some(role_stem(&run.roles[tool.role])) } else { None }
}

fn fan_out(branches: Vec<Vec<Item<'_>>>) -> Item<'_> {
    let key = ItemKey::FanOut(branches.iter().map(|branch| branch_kind(branch).clone()).collect());
    Item { key, time: Time::ZERO, cost: None, branches }
}

/// Returns the key by which a branch is classified: the key of its first call, or else of its first item.
fn branch_kind<'r, 'a>(branch: &'r [Item<'a>]) -> &'r ItemKey<'a> {
    let first_call = branch.iter().find(|item| matches!(item.key, ItemKey::Call(_)));
    &first_call.unwrap_or(&branch[0]).key
}

/// Restores fan-outs of one item, which are recorded as plain steps. Steps are wrapped if other runs have them only
/// inside a fan-out.
fn restore_single_item_fan_outs(runs: &mut [Vec<Item<'_>>]) {
    // For each fan-out with a single kind of branch, the keys of the items inside it.
    let mut members_by_fan_out: BTreeMap<ItemKey<'_>, BTreeSet<ItemKey<'_>>> = BTreeMap::new();
    for item in runs.iter().flatten() {
        if matches!(&item.key, ItemKey::FanOut(kinds) if kinds.len() == 1) {
            let members = members_by_fan_out.entry(item.key.clone()).or_default();
            members.extend(item.branches.iter().flatten().map(|member| member.key.clone()));
        }
    }

    for (fan_out_key, mut members) in members_by_fan_out {
        // An item that also occurs beside the fan-out is no sign of that fan-out.
        for item in runs.iter().filter(|run| has_item(run, &fan_out_key)).flatten() {
            members.remove(&item.key);
        }
        for run in runs.iter_mut().filter(|run| !has_item(run, &fan_out_key)) {
            *run = wrap_members(run, &fan_out_key, &members);
        }
    }
}

fn has_item<'a>(run: &[Item<'a>], key: &ItemKey<'a>) -> bool {
    run.iter().any(|item| item.key == *key)
}

/// Wraps each stretch of `members` in a fan-out, if it is a kind of branch that the fan-out `key` has.
fn wrap_members<'a>(run: &[Item<'a>], key: &ItemKey<'a>, members: &BTreeSet<ItemKey<'a>>) -> Vec<Item<'a>> {
    let mut wrapped = Vec::new();
    for stretch in run.chunk_by(|a, b| members.contains(&a.key) && members.contains(&b.key)) {
        let is_branch = members.contains(&stretch[0].key)
            && matches!(key, ItemKey::FanOut(kinds) if kinds.contains(branch_kind(stretch)));
        if is_branch {
            wrapped.push(fan_out(vec![stretch.to_vec()]));
        } else {
            wrapped.extend_from_slice(stretch);
        }
    }
    wrapped
}

/// Merges rows by the first split that applies: into branches, into stages, or into rounds.
fn merge(rows: &[Row<'_, '_>], depth: usize) -> MergedGraph {
    // The empty row of a run that has already failed is dropped, so that it does not look like a skipped stage.
    let rows: Vec<_> = rows.iter().copied().filter(|row| !(row.ends_in_failure && row.items.is_empty())).collect();
    let order = KeyOrder::new(&rows);
    if order.keys.is_empty() {
        return MergedGraph::Sequence(Vec::new());
    }
    // Every row is the same single item, so nothing is left to split.
    if order.keys.len() == 1 && rows.iter().all(|row| row.items.len() == 1) {
        return merge_items(&rows, depth);
    }
    // No row has an order of its own, so each key is an alternative.
    if rows.iter().all(|row| row.items.len() <= 1) {
        return merge_as_choice(&rows, depth, &|first_item| order.number(first_item));
    }
    if depth > MAX_DEPTH || order.keys.len() > MAX_KEYS {
        return merge_in_varying_order(&rows, depth);
    }

    // Rows that share no key are alternatives, and so are empty rows.
    let groups = order.groups();
    let has_several_groups = groups.iter().any(|&group| group != groups[0]);
    if has_several_groups || rows.iter().any(|row| row.items.is_empty()) {
        return merge_as_choice(&rows, depth, &|first_item| groups[order.number(first_item)]);
    }

    let stages = order.stages();
    let has_several_stages = stages.iter().any(|&stage| stage > 0);
    if has_several_stages {
        return merge_as_sequence(&rows, depth, &|item| stages[order.number(item)]);
    }
    merge_cycle(&rows, depth, &order)
}

/// Merges rows whose keys form a cycle. The key that starts the rows is the head. Rows that start with different keys
/// become alternatives first.
fn merge_cycle(rows: &[Row<'_, '_>], depth: usize, order: &KeyOrder<'_, '_>) -> MergedGraph {
    let first_keys: BTreeSet<usize> = rows.iter().map(|row| order.number(&row.items[0])).collect();
    if first_keys.len() > MAX_STARTS {
        return merge_in_varying_order(rows, depth);
    }
    if first_keys.len() > 1 {
        return merge_as_choice(rows, depth, &|first_item| order.number(first_item));
    }

    let is_head = |item: &Item<'_>| first_keys.contains(&order.number(item));
    if rows.iter().all(|row| row.is_frame(&is_head)) {
        return merge_as_frame(rows, depth);
    }
    merge_as_loop(rows, depth, &is_head)
}

/// Gives up on finding an order. The result is a loop in which every item is a round of its own.
fn merge_in_varying_order(rows: &[Row<'_, '_>], depth: usize) -> MergedGraph {
    merge_as_loop(rows, depth, &|_| true)
}

/// Merges the first items of the rows, their middles and their last items as three stages.
fn merge_as_frame(rows: &[Row<'_, '_>], depth: usize) -> MergedGraph {
    let firsts: Vec<_> = rows.iter().map(|row| row.slice(0, 1)).collect();
    let middles: Vec<_> = rows.iter().map(|row| row.slice(1, row.items.len() - 1)).collect();
    let lasts: Vec<_> = rows.iter().map(|row| row.slice(row.items.len() - 1, row.items.len())).collect();
    flat_sequence(vec![merge(&firsts, depth + 1), merge(&middles, depth + 1), merge(&lasts, depth + 1)])
}

/// Merges rows of one item with the same key.
fn merge_items(rows: &[Row<'_, '_>], depth: usize) -> MergedGraph {
    match &rows[0].items[0].key {
        key @ (ItemKey::Call(name) | ItemKey::Tool { name, .. }) => MergedGraph::Step(MergedStep {
            name: (*name).to_owned(),
            is_call: matches!(key, ItemKey::Call(_)),
            count: rows.len(),
            time: rows.iter().map(|row| row.items[0].time).sum(),
            cost: rows.iter().map(|row| row.items[0].cost).sum(),
            failures: rows.iter().filter(|row| row.ends_in_failure).count(),
        }),
        ItemKey::FanOut(_) => merge_fan_outs(rows, depth),
    }
}

/// Merges rows that each consist of one fan-out. Branches of the same kind are merged with each other.
fn merge_fan_outs(rows: &[Row<'_, '_>], depth: usize) -> MergedGraph {
    // For each kind of branch, and then for each row, the branches of that kind.
    let mut branches_by_kind: BTreeMap<&ItemKey<'_>, Vec<Vec<Row<'_, '_>>>> = BTreeMap::new();
    for (index, row) in rows.iter().enumerate() {
        for items in &row.items[0].branches {
            let by_row = branches_by_kind.entry(branch_kind(items)).or_insert_with(|| vec![Vec::new(); rows.len()]);
            by_row[index].push(Row { items, ends_in_failure: false, ..*row });
        }
    }

    let mut merged = Vec::new();
    for by_row in branches_by_kind.into_values() {
        if let Some(width) = CountRange::of(by_row.iter().map(Vec::len)) {
            merged.push((width, merge(&by_row.concat(), depth + 1)));
        }
    }
    MergedGraph::FanOut(merged)
}

/// Makes one branch of the rows whose first items have the same `group`. The empty rows form a further branch.
fn merge_as_choice(rows: &[Row<'_, '_>], depth: usize, group: &dyn Fn(&Item<'_>) -> usize) -> MergedGraph {
    let mut groups: BTreeMap<Option<usize>, Vec<Row<'_, '_>>> = BTreeMap::new();
    for row in rows {
        groups.entry(row.items.first().map(group)).or_default().push(*row);
    }
    let mut groups: Vec<_> = groups.into_iter().collect();
    // The most common branch comes first, and the empty branch last.
    groups.sort_by_key(|(group, rows)| (group.is_none(), Reverse(rows.len())));

    let branches = groups.into_iter().map(|(_, members)| MergedBranch {
        share: members.len() as f64 / rows.len() as f64,
        median_run: median_run(&members),
        graph: merge(&members, depth + 1),
    });
    MergedGraph::Choice(branches.collect())
}

/// Returns the median time of the runs that did not fail.
fn median_run(rows: &[Row<'_, '_>]) -> Option<Time> {
    let mut times: Vec<Time> = rows.iter().filter(|row| !row.run.failed).map(|row| row.run.recorded).collect();
    times.sort_unstable();
    let high = *times.get(times.len() / 2)?;
    let low = times[(times.len() - 1) / 2];
    Some(Time::from_us(high.as_us().midpoint(low.as_us())))
}

/// Cuts each row into stages, whose numbers ascend along the row, and merges each stage. An optional stage is merged
/// together with the following stages that never occur without it.
fn merge_as_sequence(rows: &[Row<'_, '_>], depth: usize, stage: &dyn Fn(&Item<'_>) -> usize) -> MergedGraph {
    let stage_count = rows.iter().filter_map(|row| row.items.last()).map(stage).max().map_or(0, |last| last + 1);
    let in_stages = |stages: Range<usize>| -> Vec<Row<'_, '_>> {
        rows.iter().map(|row| row.in_stages(stages.clone(), stage)).collect()
    };

    let mut parts = Vec::new();
    let mut from = 0;
    while from < stage_count {
        let mut to = from + 1;
        let first_stage = in_stages(from..to);
        let is_optional = first_stage.iter().any(|row| row.items.is_empty() && !row.ends_in_failure);
        while is_optional && to < stage_count && occurs_only_with(&in_stages(to..to + 1), &first_stage) {
            to += 1;
        }
        parts.push(merge(&in_stages(from..to), depth));
        from = to;
    }
    flat_sequence(parts)
}

/// Returns true if every run that has the `later` stage also has the `earlier` one.
fn occurs_only_with(later: &[Row<'_, '_>], earlier: &[Row<'_, '_>]) -> bool {
    later.iter().zip(earlier).all(|(later, earlier)| later.items.is_empty() || !earlier.items.is_empty())
}

/// Returns the sequence of some parts, with nested sequences flattened.
fn flat_sequence(parts: Vec<MergedGraph>) -> MergedGraph {
    let mut flat = Vec::new();
    for part in parts {
        match part {
            MergedGraph::Sequence(inner) => flat.extend(inner),
            other => flat.push(other),
        }
    }
    MergedGraph::Sequence(flat)
}

/// Cuts each row into rounds, which start at a head.
fn merge_as_loop(rows: &[Row<'_, '_>], depth: usize, is_head: &dyn Fn(&Item<'_>) -> bool) -> MergedGraph {
    let mut rounds = Vec::new();
    // The number of rounds in each row, and in each row that does not end in a failure.
    let mut all_counts = Vec::new();
    let mut complete_counts = Vec::new();
    for row in rows {
        let mut round_count = 0;
        let mut from = 0;
        for round in row.items.chunk_by(|_, next| !is_head(next)) {
            rounds.push(row.slice(from, from + round.len()));
            from += round.len();
            round_count += 1;
        }
        all_counts.push(round_count);
        if !row.ends_in_failure {
            complete_counts.push(round_count);
        }
    }

    // Failed runs stopped early, so they count only if no other run has several rounds.
    let counts = if complete_counts.iter().any(|&count| count > 1) { complete_counts } else { all_counts };
    let range = CountRange::of(counts.into_iter()).unwrap_or(CountRange(0, 0));
    MergedGraph::Loop(range, Box::new(merge(&rounds, depth + 1)))
}

/// A directed graph of the keys in some rows, with an edge wherever one key directly follows another.
struct KeyOrder<'r, 'a> {
    /// The number of each key, in order of first occurrence. All other lists are indexed by this number.
    keys: BTreeMap<&'r ItemKey<'a>, usize>,
    /// For each key, the numbers of the keys that directly follow it somewhere.
    next: Vec<BTreeSet<usize>>,
}

impl<'r, 'a> KeyOrder<'r, 'a> {
    fn new(rows: &[Row<'r, 'a>]) -> KeyOrder<'r, 'a> {
        let mut keys = BTreeMap::new();
        let mut next = Vec::<BTreeSet<usize>>::new();
        for row in rows {
            let mut previous: Option<usize> = None;
            for item in row.items {
                let number = *keys.entry(&item.key).or_insert(next.len());
                next.resize_with(keys.len(), BTreeSet::new);
                if let Some(previous) = previous {
                    next[previous].insert(number);
                }
                previous = Some(number);
            }
        }
        KeyOrder { keys, next }
    }

    fn number(&self, item: &Item<'_>) -> usize {
        // The annotation shortens the lifetimes in the map's key type, so that the key of any item can be looked up.
        let keys: &BTreeMap<&ItemKey<'_>, usize> = &self.keys;
        keys[&item.key]
    }

    /// Returns the group of each key. Keys are in the same group if edges in either direction connect them.
    fn groups(&self) -> Vec<usize> {
        let mut groups: Vec<usize> = (0..self.next.len()).collect();
        for (from, next) in self.next.iter().enumerate() {
            for &to in next {
                let kept = groups[from].min(groups[to]);
                let dropped = groups[from].max(groups[to]);
                if kept != dropped {
                    for group in groups.iter_mut().filter(|group| **group == dropped) {
                        *group = kept;
                    }
                }
            }
        }
        groups
    }

    /// Returns for each key whether a path leads to it from the key `from`. A key leads to itself.
    fn reachable(&self, from: usize) -> Vec<bool> {
        let mut is_reached = vec![false; self.next.len()];
        let mut unvisited = vec![from];
        while let Some(key) = unvisited.pop() {
            if !is_reached[key] {
                is_reached[key] = true;
                unvisited.extend(&self.next[key]);
            }
        }
        is_reached
    }

    /// Returns the stage of each key. Every key leads to all keys of later stages, and to no key of an earlier stage.
    fn stages(&self) -> Vec<usize> {
        let key_count = self.next.len();
        let leads_to: Vec<Vec<bool>> = (0..key_count).map(|from| self.reachable(from)).collect();
        let strictly_precedes = |key: usize, other: usize| leads_to[key][other] && !leads_to[other][key];

        // The keys of earlier stages lead to more keys, so this sort puts the stages in order.
        let reach_counts: Vec<usize> =
            leads_to.iter().map(|targets| targets.iter().filter(|&&is_reached| is_reached).count()).collect();
        let mut sorted_keys: Vec<usize> = (0..key_count).collect();
        sorted_keys.sort_by_key(|&key| Reverse(reach_counts[key]));

        let mut stages = vec![0; key_count];
        let mut stage = 0;
        let mut last_position_of_stage = 0;
        for (position, &key) in sorted_keys.iter().enumerate() {
            if position > last_position_of_stage {
                stage += 1;
            }
            stages[key] = stage;

            // The stage extends to the last key that does not come strictly after this key.
            let last_unordered = sorted_keys.iter().rposition(|&other| !strictly_precedes(key, other));
            last_position_of_stage = last_position_of_stage.max(last_unordered.unwrap_or(position));
        }
        stages
    }
}
