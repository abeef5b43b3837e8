//! Finds the agent of each span. It is the agent that the span names, or else the nearest enclosing agent, or else the
//! service or name of the root span.
//!
//! A *lifetime* is a span in which an agent runs. Lifetimes that have the same name and overlap in time are different
//! agents, and are numbered: `coder`, `coder 2`, and so on.

use std::collections::{BTreeMap, BTreeSet};

use super::dialects::SpanField;
use super::facts::as_name;
use super::kind::SpanKind;
use super::span::Span;
use super::tree::Tree;
use crate::engine::Time;
use crate::trace::model::Quality;

/// Agents of spans.
pub(super) struct Attribution {
    /// Agent of each span.
    pub(super) agents: Vec<String>,
    /// The agent named by each span or by an enclosing span, before concurrent agents are numbered.
    pub(super) named: Vec<Option<String>>,
    /// Quality of the names.
    pub(super) quality: Quality,
}

/// Maximum number of enclosing lifetimes that are searched for the lifetime of a span's own agent.
const MAX_ENCLOSING: usize = 8;

/// Finds the agent of every span; `ends` are the ends of spans.
pub(super) fn attribute(spans: &[Span], tree: &Tree, ends: &[Time]) -> Attribution {
    let RecordedAgents { mut names, lifetimes } = find_recorded_agents(spans, tree);
    let named = names.iter().map(|name| (!name.is_empty()).then(|| name.clone())).collect();

    // Without an attribute, the name of an agent comes from the name of its span or from its parent.
    let has_unnamed_agent = spans.iter().any(|span| span.kind == SpanKind::Agent && !span.names_agent());
    let has_step_without_agent =
        spans.iter().zip(&names).any(|(span, name)| span.kind != SpanKind::Other && name.is_empty());
    fill_missing_names(spans, tree, &mut names);

    let renamed = number_concurrent(spans, &names, &lifetimes, ends);
    if !renamed.is_empty() {
        apply_numbers(&renamed, tree, &mut names, lifetimes);
    }

    let is_inferred = has_unnamed_agent || has_step_without_agent || !renamed.is_empty();
    let quality = if is_inferred { Quality::Inferred } else { Quality::Recorded };
    Attribution { agents: names, named, quality }
}

/// What the recording says about the agent of each span.
struct RecordedAgents {
    /// The agent that the span or an enclosing span names, or the empty string if there is none.
    names: Vec<String>,
    /// Index of the innermost lifetime around the span, which can be the span itself.
    lifetimes: Vec<Option<usize>>,
}

/// Passes the names of agents and their lifetimes down the tree.
fn find_recorded_agents(spans: &[Span], tree: &Tree) -> RecordedAgents {
    let mut names: Vec<String> = vec![String::new(); spans.len()];
    let mut lifetimes: Vec<Option<usize>> = vec![None; spans.len()];
    for &index in &tree.order {
        let span = &spans[index];
        let parent = tree.parent[index];
        let mut stated = span.facts.name(SpanField::Agent);
        if stated.is_none() && span.kind == SpanKind::Agent {
            stated = span.agent();
        }
        let inherited = parent.map(|parent| names[parent].clone());
        names[index] = stated.map(str::to_owned).or(inherited).unwrap_or_default();

        let enclosing_lifetime = parent.and_then(|parent| lifetimes[parent]);
        let continues_lifetime = enclosing_lifetime.is_some_and(|lifetime| names[lifetime] == names[index]);
        let begins_lifetime = span.kind == SpanKind::Agent && !continues_lifetime;
        lifetimes[index] = if begins_lifetime { Some(index) } else { enclosing_lifetime };
    }
    RecordedAgents { names, lifetimes }
}

/// Gives each span without an agent the fallback name of its root.
fn fill_missing_names(spans: &[Span], tree: &Tree, names: &mut [String]) {
    for &index in &tree.order {
        if names[index].is_empty() {
            let parent_name = tree.parent[index].map(|parent| names[parent].clone());
            names[index] = parent_name.unwrap_or_else(|| fallback_name(&spans[index]));
        }
    }
}

/// Gives every span the new name of its lifetime, if that lifetime was renamed.
fn apply_numbers(
    renamed: &BTreeMap<usize, String>,
    tree: &Tree,
    names: &mut [String],
    mut lifetimes: Vec<Option<usize>>,
) {
    // A span may name another agent than the innermost lifetime, so search outwards for the lifetime with its name.
    for index in 0..names.len() {
        let mut lifetime = lifetimes[index];
        for _ in 0..MAX_ENCLOSING {
            let Some(candidate) = lifetime else { break };
            if names[candidate] == names[index] {
                break;
            }
            lifetime = tree.parent[candidate].and_then(|parent| lifetimes[parent]);
        }
        lifetimes[index] = lifetime.filter(|&candidate| names[candidate] == names[index]);
    }

    for (name, lifetime) in names.iter_mut().zip(lifetimes) {
        if let Some(numbered) = lifetime.and_then(|lifetime| renamed.get(&lifetime)) {
            name.clone_from(numbered);
        }
    }
}

/// Returns new names for overlapping lifetimes with the same name. Each lifetime takes the first name that is free when
/// it starts: `coder`, then `coder 2`, and so on.
fn number_concurrent(
    spans: &[Span],
    names: &[String],
    lifetimes: &[Option<usize>],
    ends: &[Time],
) -> BTreeMap<usize, String> {
    let mut lifetimes_by_name: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for (index, span) in spans.iter().enumerate() {
        let begins_lifetime = lifetimes[index] == Some(index);
        // The agents in an export of brooks already have their final names.
        if !begins_lifetime || span.is_own() {
            continue;
        }
        lifetimes_by_name.entry(&names[index]).or_default().push(index);
    }

    let taken: BTreeSet<&str> = names.iter().map(String::as_str).collect();
    let mut renamed = BTreeMap::new();
    for (name, mut namesakes) in lifetimes_by_name {
        namesakes.sort_by_key(|&index| (spans[index].start.at, ends[index], &spans[index].id));

        let mut pool = NamePool::new(name);
        for index in namesakes {
            pool.release_until(spans[index].start.at);
            let slot = pool.acquire(ends[index], &taken);
            // The first slot has the original name.
            if slot > 0 {
                renamed.insert(index, pool.names[slot].clone());
            }
        }
    }
    renamed
}

/// The names for the lifetimes of one original name. A *slot* is an index into `names`.
struct NamePool<'a> {
    original: &'a str,
    /// The original name, followed by the numbered names that have been needed so far.
    names: Vec<String>,
    /// The number in the latest name.
    latest_number: usize,
    /// The slots in use, as pairs of the time at which the slot becomes free and the slot.
    busy_slots: BTreeSet<(Time, usize)>,
    free_slots: BTreeSet<usize>,
}

impl<'a> NamePool<'a> {
    fn new(original: &'a str) -> NamePool<'a> {
        let mut free_slots = BTreeSet::new();
        free_slots.insert(0);
        NamePool {
            original,
            names: vec![original.to_owned()],
            latest_number: 1,
            busy_slots: BTreeSet::new(),
            free_slots,
        }
    }

    /// Frees the slots of the lifetimes that have ended by `now`.
    fn release_until(&mut self, now: Time) {
        while let Some(&(end, slot)) = self.busy_slots.first()
            && end <= now
        {
            self.busy_slots.remove(&(end, slot));
            self.free_slots.insert(slot);
        }
    }

    /// Reserves the first free slot until `end`, or a new slot if none is free.
    fn acquire(&mut self, end: Time, taken: &BTreeSet<&str>) -> usize {
        let slot = self.free_slots.pop_first().unwrap_or_else(|| self.add_slot(taken));
        self.busy_slots.insert((end, slot));
        slot
    }

    /// Adds a slot with the next numbered name that is not `taken` by a recorded agent.
    fn add_slot(&mut self, taken: &BTreeSet<&str>) -> usize {
        loop {
            self.latest_number += 1;
            let name = format!("{} {}", self.original, self.latest_number);
            if !taken.contains(name.as_str()) {
                self.names.push(name);
                return self.names.len() - 1;
            }
        }
    }
}

/// Returns the agent of a root that names none: its service, or its own name.
fn fallback_name(span: &Span) -> String {
    // OpenTelemetry uses `unknown_service` as the default name of a service.
    let service = span.facts.name(SpanField::Service).filter(|name| !name.starts_with("unknown_service"));
    service.or_else(|| as_name(&span.name)).unwrap_or("agent").to_owned()
}
