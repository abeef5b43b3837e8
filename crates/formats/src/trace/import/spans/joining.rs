//! Joins traces that belong to one request, so that they count as one run.
//!
//! There are three cases: *fragments*, which are calls or tools that lost their parent and got a trace of their own;
//! remote agents; and a graph that was interrupted and resumed. The trace that receives the spans is the *host*, and
//! the traces that give them up are its *parts*. The turns of a conversation stay separate runs.

use std::collections::{BTreeMap, BTreeSet};

use super::dialects::SpanField;
use super::enclosing::{Around, Enclosing};
use super::group::SpanGroup;
use super::span::Span;
use super::tree::Tree;
use super::{remote, split, workers};
use crate::engine::Time;
use crate::trace::hints;

/// Calls in separate traces may belong to one request if the pause between them is shorter than this.
const MAX_PAUSE_IN_REQUEST: Time = Time::from_us(1_000_000);

/// Joins the traces of each request, and warns where that is in doubt.
pub(super) fn join_into_runs(mut groups: Vec<SpanGroup>) -> Vec<SpanGroup> {
    // Each trace that brooks exported is a whole run already.
    let is_export = groups.iter().flat_map(|group| &group.spans).any(Span::is_own);
    if groups.len() > 1 && !is_export {
        join_fragments(&mut groups);
        join_resumed(&mut groups);
        let parts_by_host = remote::link(&mut groups);
        merge_into_hosts(&mut groups, &parts_by_host);
        split::warn(&mut groups);
        workers::warn(&mut groups);
    }
    groups
}

fn session(group: &SpanGroup) -> Option<&str> {
    group.spans.iter().find_map(|span| span.facts.text(SpanField::Session))
}

/// Returns true for a trace whose only root is a call, a tool or a node of a graph. If the program writes other spans
/// too, such a trace cannot be a whole request.
fn is_fragment(group: &SpanGroup) -> bool {
    let has_several_roots = group.roots().nth(1).is_some();
    !has_several_roots && group.roots().all(is_work_or_node)
}

fn is_work_or_node(span: &Span) -> bool {
    span.infer_kind().is_work() || span.facts.get(SpanField::Node).is_some()
}

/// Returns true if both sessions are known and they differ.
fn sessions_differ(one: Option<&str>, other: Option<&str>) -> bool {
    one.is_some() && other.is_some() && one != other
}

/// Where the fragments belong. All numbers are indices of groups.
#[derive(Default)]
struct FragmentPlacement {
    /// The fragments that each host receives.
    parts_by_host: BTreeMap<usize, Vec<usize>>,
    /// Fragments that lie inside several traces, or inside one trace without a named service.
    doubtful: Vec<usize>,
    /// Fragments that lie inside no trace.
    unenclosed: Vec<LoneFragment>,
}

/// A fragment that lies inside no other trace. The order of the fields sorts fragments by time.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct LoneFragment {
    start: Time,
    end: Time,
    group_index: usize,
}

/// Moves each fragment into the only whole trace of its service that encloses it in time, and warns of the other
/// fragments.
fn join_fragments(groups: &mut Vec<SpanGroup>) {
    let FragmentPlacement { parts_by_host, doubtful, unenclosed } = place_fragments(groups);

    for group_index in doubtful {
        let warning = "some calls have a trace of their own, while other traces are open; they count as runs, \
                       so runs may be incomplete. Pass the trace context to threads and tasks";
        groups[group_index].remarks.warnings.push(warning.to_owned());
    }
    warn_of_consecutive(groups, unenclosed);

    for (&host, parts) in &parts_by_host {
        attach_fragments(groups, host, parts);
    }
    merge_into_hosts(groups, &parts_by_host);
}

/// Looks for the host of each fragment that has a call or a tool.
fn place_fragments(groups: &[SpanGroup]) -> FragmentPlacement {
    let mut roots_by_service: BTreeMap<Option<&str>, Vec<(usize, &Span)>> = BTreeMap::new();
    let mut fragments = Vec::new();
    for (group_index, group) in groups.iter().enumerate() {
        let Some(root) = group.main_root() else { continue };
        let has_work = group.spans.iter().any(|span| span.kind.is_work());
        if !is_fragment(group) {
            roots_by_service.entry(root.facts.text(SpanField::Service)).or_default().push((group_index, root));
        } else if has_work {
            fragments.push((group_index, root));
        }
    }

    let hosts_by_service: BTreeMap<Option<&str>, Enclosing> =
        roots_by_service.into_iter().map(|(service, roots)| (service, Enclosing::new(roots))).collect();
    let sessions: Vec<Option<&str>> = groups.iter().map(session).collect();

    let mut placement = FragmentPlacement::default();
    for (group_index, root) in fragments {
        let service = root.facts.text(SpanField::Service);
        match hosts_by_service.get(&service).map_or(Around::Nothing, |hosts| hosts.around(root)) {
            // A fragment of another session is a request of its own.
            Around::One(host) if sessions_differ(sessions[host], sessions[group_index]) => {}
            Around::One(host) if service.is_some() => {
                placement.parts_by_host.entry(host).or_default().push(group_index);
            }
            Around::One(_) | Around::Several => placement.doubtful.push(group_index),
            Around::Nothing => {
                placement.unenclosed.push(LoneFragment { start: root.start.at, end: root.until(), group_index });
            }
        }
    }
    placement
}

/// Gives the root of each of the fragments `parts` a parent in the trace `host`.
fn attach_fragments(groups: &mut [SpanGroup], host: usize, parts: &[usize]) {
    let roots = parts.iter().filter_map(|&part| groups[part].main_root());
    let parents = parents_in(&groups[host], roots);
    for (&part, parent) in parts.iter().zip(parents) {
        // Parents come first in the order of a tree, and a fragment has only one root.
        let root = groups[part].tree.order[0];
        groups[part].spans[root].parent = parent;
    }

    let note = "calls that lost their parent were put into the trace during which they ran";
    groups[host].remarks.notes.push(("orphans-joined", note.to_owned()));
}

/// Warns if at least half of the fragments outside any trace are closely followed by the next one.
fn warn_of_consecutive(groups: &mut [SpanGroup], mut fragments: Vec<LoneFragment>) {
    fragments.sort_by_key(|fragment| *fragment);
    let pauses = fragments.iter().zip(fragments.iter().skip(1)).map(|(earlier, later)| later.start - earlier.end);
    let short_pauses = pauses.filter(|&pause| pause < MAX_PAUSE_IN_REQUEST).count();
    let are_mostly_consecutive = 2 * short_pauses >= fragments.len();
    if !are_mostly_consecutive {
        return;
    }

    for fragment in fragments {
        let warning = "calls that follow each other have a trace each, and count as separate runs; \
                       if they are one request, put a span around it";
        groups[fragment.group_index].remarks.warnings.push(format!("{warning}: {}", hints::REQUEST_SPAN));
    }
}

fn graph_step(span: &Span) -> Option<u32> {
    // `tokens` reads any whole number.
    span.facts.tokens(SpanField::GraphStep)
}

/// Chooses a parent in `host` for the root of each fragment, and returns the parents' ids. A graph node goes beside the
/// nodes of the same step, or else beside those of the earliest step. Any other span goes into the only childless span
/// that encloses it in time. If there is no such place, the parent is the host's root.
fn parents_in<'a>(host: &SpanGroup, roots: impl Iterator<Item = &'a Span>) -> Vec<String> {
    // The span around the nodes of each step.
    let mut parent_by_step: BTreeMap<u32, usize> = BTreeMap::new();
    for &index in &host.tree.order {
        if let (Some(step), Some(parent)) = (graph_step(&host.spans[index]), host.tree.parent[index]) {
            parent_by_step.entry(step).or_insert(parent);
        }
    }

    let parents: BTreeSet<usize> = host.tree.parent.iter().flatten().copied().collect();
    let leaves = host.spans.iter().enumerate().filter(|(index, span)| !parents.contains(index) && !span.kind.is_call());
    let leaves = Enclosing::new(leaves);
    let main = host.main_root();

    let mut ids = Vec::new();
    for root in roots {
        let place = match graph_step(root) {
            Some(step) => {
                let parent_of_earliest_step = parent_by_step.values().next();
                parent_by_step.get(&step).or(parent_of_earliest_step).copied()
            }
            None => leaves.around(root).only(),
        };
        let parent = place.map(|index| &host.spans[index]).or(main);
        ids.push(parent.map_or_default(|span| span.id.clone()));
    }
    ids
}

/// Returns the first and the last step of the outermost graph.
fn graph_steps(group: &SpanGroup) -> Option<(u32, u32)> {
    let steps = group.spans.iter().filter(|span| !is_in_subgraph(span)).filter_map(graph_step);
    let first = steps.clone().min()?;
    let last = steps.max()?;
    Some((first, last))
}

/// Returns true if a span's namespace has several levels, which `|` separates.
fn is_in_subgraph(span: &Span) -> bool {
    span.facts.text(SpanField::GraphNamespace).is_some_and(|path| path.contains('|'))
}

/// A trace in which a graph ran. The order of the fields sorts the traces of each thread by time.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct GraphTrace {
    thread: String,
    start: Time,
    end: Time,
    first_step: u32,
    last_step: u32,
    /// Index of the trace's group.
    group_index: usize,
}

impl GraphTrace {
    fn new(group_index: usize, group: &SpanGroup) -> Option<GraphTrace> {
        let thread = session(group)?.to_owned();
        let (first_step, last_step) = graph_steps(group)?;
        let root = group.main_root()?;
        Some(GraphTrace { thread, start: root.start.at, end: root.until(), first_step, last_step, group_index })
    }

    /// Returns true if the graph continues here where it stopped in `earlier`. A new turn skips steps or starts again
    /// at 1.
    fn resumes(&self, earlier: &GraphTrace, groups: &[SpanGroup]) -> bool {
        let follows = self.thread == earlier.thread && self.start >= earlier.end;
        let continues_steps = (earlier.last_step..=earlier.last_step.saturating_add(1)).contains(&self.first_step);
        let was_interrupted = || groups[earlier.group_index].spans.iter().any(Span::is_interrupt);
        // A trace that starts at step 1 or earlier looks like a new turn, unless the earlier trace records an
        // interrupt.
        follows && continues_steps && (self.first_step > 1 || was_interrupted())
    }
}

/// Joins the traces of a graph that was interrupted and resumed, and leaves out the pauses between them.
fn join_resumed(groups: &mut Vec<SpanGroup>) {
    let mut graphs: Vec<GraphTrace> =
        groups.iter().enumerate().filter_map(|(group_index, group)| GraphTrace::new(group_index, group)).collect();
    graphs.sort_by(Ord::cmp);

    let mut parts_by_host: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
    // The host of the current request, which is its first trace, and the sum of the request's pauses so far.
    let mut request: Option<(usize, Time)> = None;
    for (earlier, later) in graphs.iter().zip(graphs.iter().skip(1)) {
        if !later.resumes(earlier, groups) {
            request = None;
            continue;
        }

        let pause = later.start - earlier.end;
        let (host, total_pause) = request.get_or_insert((earlier.group_index, Time::ZERO));
        *total_pause += pause;

        // Move the resumed trace back in time by all pauses so far.
        for span in &mut groups[later.group_index].spans {
            span.shift(*total_pause, Time::ZERO);
        }
        parts_by_host.entry(*host).or_default().push(later.group_index);

        let pause = pause.as_secs();
        let note =
            format!("a graph that was interrupted and resumed is one run; its pause of {pause:.1} s is left out");
        groups[*host].remarks.notes.push(("resumed-graph", note));
    }
    merge_into_hosts(groups, &parts_by_host);
}

/// Puts the id of their trace before the ids of the spans, and before the references to parents within `tree`.
fn qualify_ids(spans: &mut [Span], tree: &Tree) {
    for (span, parent) in spans.iter_mut().zip(&tree.parent) {
        span.id = format!("{}/{}", span.trace, span.id);
        if parent.is_some() {
            span.parent = format!("{}/{}", span.trace, span.parent);
        }
    }
}

/// Moves the spans of the parts into their hosts, and removes the parts. Hosts and parts are indices into `groups`.
fn merge_into_hosts(groups: &mut Vec<SpanGroup>, parts_by_host: &BTreeMap<usize, Vec<usize>>) {
    for (&host, group_indices) in parts_by_host {
        let mut ids: BTreeSet<String> = groups[host].spans.iter().map(|span| span.id.clone()).collect();
        for &group_index in group_indices {
            let mut spans = std::mem::take(&mut groups[group_index].spans);
            let remarks = std::mem::take(&mut groups[group_index].remarks);

            // Short ids can be unique only within their trace.
            if spans.iter().any(|span| ids.contains(&span.id)) {
                qualify_ids(&mut spans, &groups[group_index].tree);
            }

            ids.extend(spans.iter().map(|span| span.id.clone()));
            groups[host].spans.append(&mut spans);
            groups[host].remarks.warnings.extend(remarks.warnings);
            groups[host].remarks.notes.extend(remarks.notes);
        }

        // Any cycles of parents were already reported when the parts were built.
        groups[host].tree = Tree::new(&groups[host].spans, |_| {});
    }
    groups.retain(|group| !group.spans.is_empty());
}
