//! Remote agents that were not passed the trace context: their traces lie inside the tools that called them.

use super::dialects::SpanField;
use super::group::SpanGroup;
use super::kind::SpanKind;
use super::span::Span;
use crate::engine::{OrderBy, SortedMap, Time};
use crate::table::column_vocabulary::fold;

/// Allowance for the clocks of two machines.
const SLACK: Time = Time::from_us(20_000);
/// The latest tools that can have started a trace.
const RECENT: usize = 32;
/// Least share of a tool's time that the trace of another service fills, if their names say nothing.
const TIGHT: f64 = 0.8;
/// A trace that fills less of a tool, and lacks its name, ran at the same time by chance.
const LOOSE: f64 = 0.5;

/// A tool without a call inside, and the number of its trace.
type OpenTool<'a> = (&'a Span, usize);

/// Puts the root of each remote agent into its tool. Returns the traces that belong to each outermost trace.
pub(super) fn link(groups: &mut [SpanGroup]) -> SortedMap<usize, Vec<usize>> {
    let mut tools: Vec<OpenTool<'_>> = groups.iter().enumerate().flat_map(open_tools).collect();
    tools.order_by_key(|(tool, _)| tool.start.at);
    let roots: Vec<Option<&Span>> = groups.iter().map(SpanGroup::main_root).collect();
    let mut guests: Vec<(usize, &Span)> =
        roots.iter().enumerate().filter_map(|(at, root)| Some((at, (*root)?))).collect();
    guests.retain(|(at, _)| groups[*at].spans.iter().any(|span| span.kind.is_call()));
    guests.order_by_key(|(_, root)| root.start.at);
    let (mut links, mut doubtful, mut is_taken) = (Vec::new(), Vec::new(), vec![false; tools.len()]);
    for (guest, root) in guests {
        let started = tools.partition_point(|(tool, _)| tool.start.at <= root.start.at + SLACK);
        let candidates = (started.saturating_sub(RECENT)..started).filter_map(|at| {
            let (tool, host) = (tools[at].0, roots[tools[at].1]?);
            let is_inside = root.until() <= tool.until() + SLACK && root.duration() < host.duration();
            let services = service(root).zip(service(host));
            let is_remote = services.is_some_and(|(own, other)| own != other);
            if is_taken[at] || !is_inside || !is_remote && root.name == host.name {
                return None;
            }
            let share = root.duration().as_secs() / tool.duration().as_secs();
            let is_named = has_name(&groups[guest], tool) && (is_remote || share >= LOOSE);
            let is_sure = is_named || is_remote && share >= TIGHT;
            let is_possible = is_remote || share >= if services.is_some() { TIGHT } else { LOOSE };
            (is_sure || is_possible).then_some((is_named, is_sure, std::cmp::Reverse(tool.duration()), at))
        });
        match candidates.max() {
            Some((_, true, _, at)) => {
                is_taken[at] = true;
                links.push((root.duration(), guest, root.id.clone(), tools[at].1, tools[at].0.id.clone()));
            }
            Some((.., at)) => doubtful.push((guest, tools[at].0.tool().unwrap_or("without a name").to_owned())),
            None => {}
        }
    }
    for (guest, tool) in doubtful {
        groups[guest].remarks.warnings.push(format!(
            "a trace lies inside the tool {tool} of another, and counts as a request of its own; if that tool calls a \
             remote agent, pass the trace context to it"
        ));
    }
    // A host lasts longer than its guest, so it has found its own host before.
    links.order_by_key(|link| std::cmp::Reverse(link.0));
    let (mut outermost, mut parts) = ((0..groups.len()).collect::<Vec<_>>(), SortedMap::<usize, Vec<usize>>::new());
    for (_, guest, root, host, tool) in links {
        outermost[guest] = outermost[host];
        parts.entry(outermost[host]).or_default().push(guest);
        groups[guest].spans.iter_mut().filter(|span| span.id == root).for_each(|span| span.parent.clone_from(&tool));
        let note = "the trace of a remote agent was put into the tool that called it";
        groups[guest].remarks.notes.push(note.to_owned());
    }
    parts
}

fn open_tools((number, group): (usize, &SpanGroup)) -> Vec<OpenTool<'_>> {
    let mut has_call: Vec<bool> = group.spans.iter().map(|span| span.kind.is_call()).collect();
    for &at in group.tree.order.iter().rev() {
        if let Some(parent) = group.tree.parent[at] {
            has_call[parent] |= has_call[at];
        }
    }
    let tools = group.spans.iter().zip(has_call).filter(|(span, has_call)| span.kind == SpanKind::Tool && !has_call);
    tools.filter(|(tool, _)| tool.duration() > SLACK).map(|(tool, _)| (tool, number)).collect()
}

/// Returns the service of a span. The name of its trace, which stands in for a missing one, is none.
fn service(span: &Span) -> Option<&str> {
    let is_stated = span.facts.rank(SpanField::Service).is_some_and(|rank| rank < super::discovery::DISCOVERED);
    span.facts.text(SpanField::Process).or_else(|| span.facts.text(SpanField::Service).filter(|_| is_stated))
}

/// Returns true if a tool is named after the first agent or the service of a trace, as `ask_booking` is after `booking`.
fn has_name(group: &SpanGroup, tool: &Span) -> bool {
    let plain = |name: &str| fold(name).replace("agent", "");
    let mut outer_first = group.tree.order.iter().map(|&at| &group.spans[at]);
    let agent = outer_first.find(|span| span.kind == SpanKind::Agent);
    let agent = agent.and_then(|span| span.facts.name(SpanField::Agent).or_else(|| span.agent()));
    let tool = plain(tool.tool().unwrap_or_default());
    agent
        .into_iter()
        .chain(group.main_root().and_then(service))
        .map(plain)
        .any(|name| name.len() > 2 && tool.contains(&name))
}
