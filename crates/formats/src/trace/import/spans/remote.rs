//! Links the traces of remote agents to the spans that called them.
//!
//! A remote agent that is not passed the trace context starts a trace of its own, the *guest*. It lies in time inside a
//! span of another trace, the *host*. The two are joined if names, services and durations leave little doubt; otherwise
//! the user gets a warning.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::dialects::SpanField;
use super::group::SpanGroup;
use super::kind::SpanKind;
use super::roles;
use super::span::Span;
use crate::engine::Time;
use crate::table::column_vocabulary::fold;

/// Allowance for the clocks of two machines.
const CLOCK_SLACK: Time = Time::from_us(20_000);
/// Number of callers, from the latest backwards, that are considered for a trace.
const MAX_CANDIDATE_CALLERS: usize = 64;
/// The share of a caller's time from which a guest counts as filling most of the caller.
const HIGH_SHARE: f64 = 0.8;
/// A guest that fills less than this share of a caller's time needs other evidence, such as a different service.
const MIN_SHARE: f64 = 0.5;
/// Shorter names of agents and services could match the name of a caller by chance.
const MIN_NAME_LENGTH: usize = 3;

/// A span without a model call inside, which may have waited for a remote agent.
struct Caller<'a> {
    span: &'a Span,
    /// Index of the trace that contains the span.
    host: usize,
    /// Identifies a chain of spans that only wrap each other, such as an agent and its HTTP request. A chain can take
    /// only one guest.
    chain: usize,
}

/// How well a trace fits into a caller.
struct CallerFit<'a> {
    caller: &'a Caller<'a>,
    /// The caller is named after the agent or the service of the trace.
    has_matching_name: bool,
    /// The evidence suffices to join the traces.
    suffices_to_join: bool,
    /// The trace fills most of the caller's time.
    fills_most_of_caller: bool,
}

impl CallerFit<'_> {
    /// Returns a key that is greater for a better fit. A matching name counts most.
    fn strength(&self) -> (bool, bool, bool) {
        (self.has_matching_name, self.suffices_to_join, self.fills_most_of_caller)
    }
}

/// The decision to put the trace `guest` into a span of the trace `host`.
struct RemoteLink {
    guest: usize,
    guest_root: String,
    guest_duration: Time,
    host: usize,
    /// Id of the span that called the guest.
    caller: String,
}

/// Puts the root of each remote agent into its caller. Returns the traces that belong to each outermost trace.
pub(super) fn link(groups: &mut [SpanGroup]) -> BTreeMap<usize, Vec<usize>> {
    let mut callers = Vec::new();
    for (host, group) in groups.iter().enumerate() {
        callers.extend(callers_in(host, group));
    }
    callers.sort_by_key(|caller| caller.span.start.at);
    let roots: Vec<Option<&Span>> = groups.iter().map(SpanGroup::main_root).collect();

    let guests = possible_guests(groups, &roots);

    let mut links = Vec::new();
    let mut doubtful = Vec::new();
    let mut taken_chains = BTreeSet::new();
    for (guest, root) in guests {
        let fits: Vec<CallerFit<'_>> = recent_callers(&callers, root)
            .iter()
            .filter(|caller| !taken_chains.contains(&(caller.host, caller.chain)))
            .filter_map(|caller| assess_fit(&groups[guest], root, caller, roots[caller.host]?))
            .collect();
        let Some(best) = best_fit(&fits) else { continue };

        let Caller { span, host, chain } = *best.caller;
        if best.suffices_to_join && !has_rival(best, &fits) {
            taken_chains.insert((host, chain));
            links.push(RemoteLink {
                guest,
                guest_root: root.id.clone(),
                guest_duration: root.duration(),
                host,
                caller: span.id.clone(),
            });
        } else {
            doubtful.push((guest, doubt_warning(span)));
        }
    }

    for (guest, warning) in doubtful {
        groups[guest].remarks.warnings.push(warning);
    }
    apply_links(groups, links)
}

/// Returns the strongest fit. Among callers that fit equally well, the shortest caller wins.
fn best_fit<'f, 'c>(fits: &'f [CallerFit<'c>]) -> Option<&'f CallerFit<'c>> {
    fits.iter().max_by_key(|fit| (fit.strength(), Reverse(fit.caller.span.duration())))
}

/// Returns true if a caller in another trace fits as well as `best` does.
fn has_rival(best: &CallerFit<'_>, fits: &[CallerFit<'_>]) -> bool {
    fits.iter().any(|other| other.caller.host != best.caller.host && other.strength() == best.strength())
}

/// Returns the index and the root of each trace that may be a remote agent, sorted by start. Such a trace has a model
/// call. `roots` has the main root of each trace.
fn possible_guests<'a>(groups: &[SpanGroup], roots: &[Option<&'a Span>]) -> Vec<(usize, &'a Span)> {
    let mut guests = Vec::new();
    for (guest, root) in roots.iter().enumerate() {
        if let Some(root) = *root
            && groups[guest].spans.iter().any(|span| span.kind.is_call())
        {
            guests.push((guest, root));
        }
    }
    guests.sort_by_key(|(_, root)| root.start.at);
    guests
}

/// Returns the latest callers that have started by the time `root` starts. `callers` must be sorted by start.
fn recent_callers<'c, 's>(callers: &'c [Caller<'s>], root: &Span) -> &'c [Caller<'s>] {
    let started = callers.partition_point(|caller| caller.span.start.at <= root.start.at + CLOCK_SLACK);
    &callers[started.saturating_sub(MAX_CANDIDATE_CALLERS)..started]
}

/// Makes each caller the parent of its guest's root. Returns the traces that belong to each outermost trace.
fn apply_links(groups: &mut [SpanGroup], mut links: Vec<RemoteLink>) -> BTreeMap<usize, Vec<usize>> {
    // A host lasts longer than its guest, so in this order the host's outermost trace is already known.
    links.sort_by_key(|link| Reverse(link.guest_duration));

    let mut outermost = (0..groups.len()).collect::<Vec<_>>();
    let mut parts = BTreeMap::<usize, Vec<usize>>::new();
    for RemoteLink { guest, guest_root, host, caller, .. } in links {
        outermost[guest] = outermost[host];
        parts.entry(outermost[host]).or_default().push(guest);
        for root in groups[guest].spans.iter_mut().filter(|span| span.id == guest_root) {
            root.parent.clone_from(&caller);
        }
        let note = "the trace of a remote agent was put into the span that called it";
        groups[guest].remarks.notes.push(("remote-trace-joined", note.to_owned()));
    }
    parts
}

/// How the services of a guest and a host compare.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Services {
    Same,
    Different,
    /// At least one of the two traces names no service.
    Unknown,
}

fn compare_services(guest_root: &Span, host_root: &Span) -> Services {
    match (service(guest_root), service(host_root)) {
        (Some(guest), Some(host)) if guest == host => Services::Same,
        (Some(_), Some(_)) => Services::Different,
        _ => Services::Unknown,
    }
}

/// Returns true if the guest ends within the caller, and is shorter than the host. The second condition also keeps a
/// trace from becoming its own guest.
fn fits_in_time(guest_root: &Span, caller: &Span, host_root: &Span) -> bool {
    guest_root.until() <= caller.until() + CLOCK_SLACK && guest_root.duration() < host_root.duration()
}

/// Returns true if the times and services alone suggest that `caller` called the guest. `share` is the share of the
/// caller's time that the guest fills.
fn is_plausible_call(caller: &Span, services: Services, share: f64, has_same_root_name: bool) -> bool {
    if caller.kind == SpanKind::Tool {
        return match services {
            Services::Different => true,
            Services::Unknown => share >= MIN_SHARE,
            Services::Same => share >= HIGH_SHARE,
        };
    }

    // While a request waits in a queue, another replica of the service may serve earlier requests. Their traces lie
    // inside the waiting request in time, but they can be told from guests because their roots have the same name.
    services == Services::Different && share >= MIN_SHARE && !has_same_root_name
}

/// Compares the trace `guest` with a caller in the trace that begins at `host_root`. Returns `None` if there is too
/// little evidence that the caller called the guest, even for a warning.
fn assess_fit<'a>(
    guest: &SpanGroup,
    guest_root: &Span,
    caller: &'a Caller<'a>,
    host_root: &Span,
) -> Option<CallerFit<'a>> {
    let span = caller.span;
    if !fits_in_time(guest_root, span, host_root) {
        return None;
    }

    let services = compare_services(guest_root, host_root);
    let is_other_service = services == Services::Different;
    // Roots with the same name are taken for two requests to one program, unless their services differ.
    let has_same_root_name = guest_root.name == host_root.name;
    if has_same_root_name && !is_other_service {
        return None;
    }

    // A matching name counts only if the services or the durations support it.
    let share = guest_root.duration().as_secs() / span.duration().as_secs();
    let has_matching_name = is_named_after(guest, span) && (is_other_service || share >= MIN_SHARE);
    if !has_matching_name && !is_plausible_call(span, services, share, has_same_root_name) {
        return None;
    }

    let fills_most_of_caller = share >= HIGH_SHARE;
    let suffices_to_join = has_matching_name || (is_other_service && fills_most_of_caller);
    Some(CallerFit { caller, has_matching_name, suffices_to_join, fills_most_of_caller })
}

/// Returns the warning for a guest that may belong to `caller` but was not joined. For a tool named `search`, the
/// warning begins "a trace lies inside the tool search of another".
fn doubt_warning(caller: &Span) -> String {
    let kind = if caller.kind == SpanKind::Tool { "tool" } else { "span" };
    let place = match caller.tool().or_else(|| roles::short_name(caller)) {
        Some(name) => format!("the {kind} {name}"),
        None => format!("a {kind}"),
    };
    format!(
        "a trace lies inside {place} of another, and counts as a request of its own; if that {kind} calls a remote agent, \
         pass the trace context to it"
    )
}

/// Returns the spans of the trace `host` that may have waited for a remote agent.
fn callers_in(host: usize, group: &SpanGroup) -> Vec<Caller<'_>> {
    let SpanGroup { spans, tree, .. } = group;
    let mut has_call: Vec<bool> = spans.iter().map(|span| span.kind.is_call()).collect();
    let mut has_work: Vec<bool> = spans.iter().map(|span| span.infer_kind().is_work()).collect();
    let enclosing_work = tree.nearest(|index| has_work[index]);

    for &index in tree.order.iter().rev() {
        if let Some(parent) = tree.parent[index] {
            has_call[parent] |= has_call[index];
            has_work[parent] |= has_work[index];
        }
    }

    let chains = wrapper_chains(group);
    let mut callers = Vec::new();
    for &index in &tree.order {
        let span = &spans[index];
        // A tool may wait if it has no model call inside. Any other span must lie below a root, and be neither around
        // nor inside a call or tool.
        let may_wait = if span.kind == SpanKind::Tool {
            !has_call[index]
        } else {
            !has_work[index] && enclosing_work[index].is_none() && tree.parent[index].is_some()
        };
        if may_wait && span.duration() > CLOCK_SLACK {
            callers.push(Caller { span, host, chain: chains[index] });
        }
    }
    callers
}

/// Returns, for each span, the index of the outermost span of its chain. A span with exactly one child of noticeable
/// length only wraps its children, which then share its chain.
fn wrapper_chains(group: &SpanGroup) -> Vec<usize> {
    let SpanGroup { spans, tree, .. } = group;
    let mut long_children = vec![0; spans.len()];
    for &index in &tree.order {
        if let Some(parent) = tree.parent[index]
            && spans[index].duration() > CLOCK_SLACK
        {
            long_children[parent] += 1;
        }
    }

    let mut chains: Vec<usize> = (0..spans.len()).collect();
    for &index in &tree.order {
        if let Some(parent) = tree.parent[index]
            && long_children[parent] == 1
        {
            chains[index] = chains[parent];
        }
    }
    chains
}

/// Returns the service that a span states. Importers may put the name of the trace into the field `Service`, with a
/// rank behind all known keys. Such a fallback is ignored here.
fn service(span: &Span) -> Option<&str> {
    let is_stated = span.facts.rank(SpanField::Service).is_some_and(|rank| rank < super::discovery::DISCOVERED_RANK);
    let stated = if is_stated { span.facts.text(SpanField::Service) } else { None };
    span.facts.text(SpanField::Process).or(stated)
}

/// Returns true if a caller is named after the first agent or the service of a trace, as `ask_booking` is after
/// `booking`.
fn is_named_after(group: &SpanGroup, caller: &Span) -> bool {
    let caller_agent = if caller.kind == SpanKind::Agent { caller.facts.name(SpanField::Agent) } else { None };
    let caller_name = plain_name(caller.tool().or(caller_agent).unwrap_or(&caller.name));

    let mut outer_first = group.tree.order.iter().map(|&index| &group.spans[index]);
    let agent = outer_first.find(|span| span.kind == SpanKind::Agent);
    let agent = agent.and_then(|span| span.facts.name(SpanField::Agent).or_else(|| span.agent()));
    let service = group.main_root().and_then(service);

    let mut names = agent.into_iter().chain(service).map(plain_name);
    names.any(|name| name.len() >= MIN_NAME_LENGTH && caller_name.contains(&name))
}

/// Folds a name for comparison, and removes the word `agent` from it.
fn plain_name(name: &str) -> String {
    fold(name).replace("agent", "")
}
