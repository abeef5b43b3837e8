//! Detects workers that have traces of their own, although they serve the request of another trace.
//!
//! The sign is a *wait*: a time in which a trace makes no call, while traces of another kind start at once and end
//! within it.

use std::collections::BTreeMap;

use super::dialects::SpanField;
use super::group::SpanGroup;
use super::roles::short_name;
use crate::engine::Time;
use crate::trace::workflow::role_stem;

/// The first worker starts within this time after its request begins to wait.
const LONGEST_START: Time = Time::from_us(1_000_000);
/// Allowance for rounded times and skewed clocks.
const SLACK: Time = Time::from_us(50_000);
/// At least this percentage of the traces of one kind must lie in waits, and at least `MIN_WORKERS` traces.
const MIN_ENCLOSED_PERCENT: usize = 80;
const MIN_WORKERS: usize = 2;
/// Limit on the traces that are examined for one wait.
const MAX_EXAMINED: usize = 1024;

/// A trace with a model call.
struct CallingTrace<'a> {
    group: usize,
    kind: &'a str,
    start: Time,
    end: Time,
    is_enclosed: bool,
}

/// Warns if the traces of one kind regularly run while another trace waits.
pub(super) fn warn(groups: &mut [SpanGroup]) {
    let mut traces: Vec<CallingTrace<'_>> =
        groups.iter().enumerate().filter_map(|(index, group)| calling_trace(index, group)).collect();
    traces.sort_by_key(|trace| trace.start);
    for host in groups.iter() {
        mark_enclosed(host, &mut traces);
    }

    let mut traces_by_kind: BTreeMap<&str, Vec<&CallingTrace<'_>>> = BTreeMap::new();
    for trace in &traces {
        traces_by_kind.entry(trace.kind).or_default().push(trace);
    }
    let mut workers = Vec::new();
    for same_kind in traces_by_kind.values() {
        let enclosed: Vec<usize> =
            same_kind.iter().filter(|trace| trace.is_enclosed).map(|trace| trace.group).collect();
        if enclosed.len() >= MIN_WORKERS && 100 * enclosed.len() >= MIN_ENCLOSED_PERCENT * same_kind.len() {
            workers.extend(enclosed);
        }
    }

    let Some(&first) = workers.first() else { return };
    let name = groups[first].main_root().and_then(short_name).map(|name| format!(" such as {name}"));
    let warning = format!(
        "traces{} run while another trace waits, but each counts as a request; if they are its workers, the requests \
         are incomplete. Pass the trace context to threads and tasks",
        name.unwrap_or_default()
    );
    for worker in workers {
        groups[worker].remarks.warnings.push(warning.clone());
    }
}

/// Returns the name that the traces of one agent or endpoint share.
fn kind_of(group: &SpanGroup) -> Option<&str> {
    let root = group.main_root()?;
    Some(role_stem(root.facts.name(SpanField::Agent).unwrap_or(&root.name)))
}

fn calling_trace(index: usize, group: &SpanGroup) -> Option<CallingTrace<'_>> {
    let root = group.main_root()?;
    // A lone call that is not joined to its request has a warning already.
    if root.kind.is_work() || !group.spans.iter().any(|span| span.kind.is_call()) {
        return None;
    }
    let kind = kind_of(group)?;
    Some(CallingTrace { group: index, kind, start: root.start.at, end: root.until(), is_enclosed: false })
}

/// Marks the traces that fill a wait of `host`. `traces` is sorted by start.
fn mark_enclosed(host: &SpanGroup, traces: &mut [CallingTrace<'_>]) {
    let (Some(root), Some(host_kind)) = (host.main_root(), kind_of(host)) else { return };
    let calls = host.spans.iter().filter(|span| span.kind.is_call());
    let mut busy_times: Vec<(Time, Time)> = calls.map(|call| (call.start.at, call.until())).collect();
    busy_times.push((root.until(), root.until()));
    busy_times.sort_unstable();

    let mut idle_since = root.start.at;
    for (busy_from, busy_until) in busy_times {
        let first = traces.partition_point(|trace| trace.start + SLACK < idle_since);
        let started = traces[first..].iter_mut().take(MAX_EXAMINED).take_while(|trace| trace.start < busy_from);
        let mut inside = started.filter(|trace| trace.kind != host_kind && trace.end <= busy_from + SLACK).peekable();
        if inside.peek().is_some_and(|trace| trace.start <= idle_since + LONGEST_START) {
            for trace in inside {
                trace.is_enclosed = true;
            }
        }
        idle_since = idle_since.max(busy_until);
    }
}
