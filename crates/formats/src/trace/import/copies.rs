//! The rule for copied history: a model call counts once, in the first run that contains it.
//!
//! Equal times and token counts alone do not make a copy. The two calls must also have a common source: the same
//! session, the same globally unique id, or a run that is known to be a fork.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use compact_str::CompactString;

use crate::engine::{Digest, Time};
use crate::problem::{Note, plural};
use crate::table::{ImportContext, timestamp};
use crate::trace::model::{Trace, TraceStep};

/// Ids of at least this length are taken to be random.
const UNIQUE_ID_LENGTH: usize = 20;

/// Fingerprints of the calls of the runs read so far.
#[derive(Default)]
pub(crate) struct SeenCalls {
    calls: BTreeSet<CallFingerprint>,
}

/// The identity of a call. Fingerprints sort by content first, so calls with equal content are neighbours in a set.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct CallFingerprint {
    /// Hash of the end, the tokens and the model.
    content: u64,
    /// Hash of the step id and of the run that it belongs to. The run is left out if the id is globally unique.
    source: u64,
}

impl SeenCalls {
    /// Remembers the calls of a run, and returns the run without the calls that earlier runs contain. The tools and
    /// waits of those calls are removed too. Returns `None` if all calls are copies.
    pub(crate) fn admit(&mut self, mut trace: Trace, is_fork: bool, notes: &mut Vec<Note>) -> Option<Trace> {
        let origin = timestamp::parse(&trace.header.origin).map(|instant| instant.at);
        let call_fingerprints = fingerprints(&trace, origin);
        let is_copy: Vec<bool> = call_fingerprints.iter().map(|&key| self.contains(key, is_fork)).collect();
        self.calls.extend(call_fingerprints);

        let copies = is_copy.iter().filter(|is_copy| **is_copy).count();
        if copies == 0 {
            return Some(trace);
        }
        notes.push(counted_once(&trace.header.trace, copies, "call"));
        if copies == is_copy.len() {
            return None;
        }

        remove_calls(&mut trace, &is_copy);
        restart_clock(&mut trace, origin.unwrap_or_default());
        Some(trace)
    }

    /// Returns true if a call was seen before. For a call in a fork, equal content is enough and the source is ignored.
    fn contains(&self, call: CallFingerprint, is_fork: bool) -> bool {
        if !is_fork {
            return self.calls.contains(&call);
        }
        let same_content = CallFingerprint { source: 0, ..call }..=CallFingerprint { source: u64::MAX, ..call };
        self.calls.range(same_content).next().is_some()
    }
}

/// Returns the note for copied history.
pub(super) fn counted_once(run: &str, count: usize, noun: &str) -> Note {
    let text = format!(
        "{run}: found {} in more than one log (a fork, a resumed session or a copy); each counts once",
        plural(count, noun)
    );
    Note::new("copied-history", text)
}

/// Removes copied calls from related runs. Each run comes with the time at which it was forked, if it is a fork. A
/// shared call stays in the original run, or in the most complete of several copies.
pub(super) fn count_once(mut runs: Vec<(Trace, Option<Time>)>, context: &mut ImportContext) -> Vec<Trace> {
    runs.sort_by_key(|(trace, forked_at)| (*forked_at, Reverse(trace.steps.len())));
    let mut history = SeenCalls::default();
    let mut notes = Vec::new();
    let mut traces = Vec::new();
    for (trace, forked_at) in runs {
        if let Some(remainder) = history.admit(trace, forked_at.is_some(), &mut notes) {
            traces.push(remainder);
        }
    }

    for note in notes {
        context.tell(note);
    }
    traces
}

/// Returns a fingerprint of a step's end, tokens and model.
fn content_fingerprint(trace: &Trace, origin: Option<Time>, step: &TraceStep) -> u64 {
    let mut digest = Digest::default();
    digest.add((origin.unwrap_or_default() + step.end).as_us());
    for tokens in [step.usage.input, step.usage.cache_read, step.usage.output] {
        digest.add(u64::from(tokens.unwrap_or(0)));
    }
    digest.add_text(trace.model_of(step).unwrap_or_default());
    digest.value()
}

/// Returns the fingerprint of each call. The list is empty if the run can only be compared as a whole, and has neither
/// times nor tokens to compare.
fn fingerprints(trace: &Trace, origin: Option<Time>) -> Vec<CallFingerprint> {
    let mut session = Digest::default();
    session.add_text(&trace.header.source.format);
    session.add_text(&trace.header.trace);

    // Single calls can agree by chance in a run without a clock, and in a run from a table, which has no session id.
    // The content of the whole run then goes into every fingerprint, so that only the whole run can be a copy.
    let is_all_or_nothing =
        origin.is_none() || trace.header.source_format().is_any_table || trace.header.is_from_recorder();
    if is_all_or_nothing {
        if trace.steps.iter().all(|step| step.end == Time::ZERO && step.tokens().is_none()) {
            return Vec::new();
        }
        for step in &trace.steps {
            session.add(content_fingerprint(trace, origin, step));
        }
    }

    let mut call_fingerprints = Vec::new();
    for step in trace.steps.iter().filter(|step| step.is_call()) {
        // A globally unique id identifies a call by itself. Any other id does so only within its session.
        let has_unique_id = !is_all_or_nothing && is_globally_unique(&step.id);
        let mut source = if has_unique_id { Digest::default() } else { session };
        source.add_text(&step.id);
        call_fingerprints
            .push(CallFingerprint { content: content_fingerprint(trace, origin, step), source: source.value() });
    }
    call_fingerprints
}

/// Returns true for an id that is long enough to be random, or has the prefix of a provider's message id.
fn is_globally_unique(id: &str) -> bool {
    id.len() >= UNIQUE_ID_LENGTH || id.starts_with("msg_")
}

/// Returns the ids of the copied calls, and of the tools and waits that follow such a call up to the agent's next call.
/// `is_copy` has an entry for each call of the trace.
fn copied_step_ids(trace: &Trace, is_copy: &[bool]) -> BTreeSet<CompactString> {
    // `in_copy` tells whether each agent is currently inside copied history. An agent starts in the state of its first
    // call, so that the steps before that call are removed with it.
    let mut in_copy = BTreeMap::new();
    for (call, &is_copy) in trace.steps.iter().filter(|step| step.is_call()).zip(is_copy) {
        in_copy.entry(call.agent).or_insert(is_copy);
    }

    // From there on, each call sets the state for itself and for the agent's steps up to the next call.
    let mut call_flags = is_copy.iter();
    let mut ids = BTreeSet::new();
    for step in &trace.steps {
        if step.is_call() {
            in_copy.insert(step.agent, call_flags.next() == Some(&true));
        }
        if in_copy.get(&step.agent) == Some(&true) {
            ids.insert(step.id.clone());
        }
    }
    ids
}

/// Removes the calls marked in `is_copy` with their tools and waits, and all references to these steps.
fn remove_calls(trace: &mut Trace, is_copy: &[bool]) {
    let removed = copied_step_ids(trace, is_copy);
    trace.steps.retain(|step| !removed.contains(&step.id));
    for step in &mut trace.steps {
        step.after.retain(|id| !removed.contains(id));
        if let Some(more) = &mut step.more {
            more.parent.take_if(|id| removed.contains(id));
        }
    }
    for agent in &mut trace.header.agents {
        agent.spawned_by.take_if(|id| removed.contains(id.as_str()));
    }
}

/// Moves time zero to the first remaining step, and recomputes the totals.
fn restart_clock(trace: &mut Trace, origin: Time) {
    let first_start = trace.steps.first().map_or(Time::ZERO, |step| step.start);
    trace.shift_back(first_start);
    trace.header.origin = timestamp::rfc3339(origin + first_start);
    trace.header.totals = trace.counted().into_iter().collect();
}
