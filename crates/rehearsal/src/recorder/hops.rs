//! Finds the HTTP requests that are only a hop of another call, and so get no row: a redirect that the program has
//! followed, and the request with which a gateway in the recorded program passes a call on.
//!
//! Of the two requests through a gateway, the one to the gateway stays. The program has waited for that one, and a
//! rehearsal answers it.

use std::collections::{BTreeMap, BTreeSet};

use super::call::{CLOCK_TOLERANCE_S, Call};
use super::event::{ServedPort, Status};

/// Returns whether each call is a hop. The calls are in order of start. A call to a gateway gets the model, the tokens
/// and the limits that only its hop has.
pub(super) fn find(calls: &mut [Call], served: &BTreeSet<ServedPort>) -> Vec<bool> {
    let mut is_hop = followed_redirects(calls);
    let forwarded = forwarded_calls(calls, served, &is_hop);

    // Behind a second gateway, the last hop must pass on its facts first.
    for &(incoming, hop) in forwarded.iter().rev() {
        is_hop[hop] = true;
        if let Ok([incoming, hop]) = calls.get_disjoint_mut([incoming, hop]) {
            complete(incoming, hop);
        }
    }

    for &(incoming, hop) in &forwarded {
        let first = calls.partition_point(|call| call.start < calls[incoming].start - CLOCK_TOLERANCE_S);
        for earlier in first..hop {
            is_hop[earlier] |= is_retried_by(&calls[earlier], &calls[hop]);
        }
    }
    is_hop
}

/// A redirect that nobody follows stays, as a failed call.
fn followed_redirects(calls: &[Call]) -> Vec<bool> {
    let mut is_followed = vec![false; calls.len()];
    let mut waiting: BTreeMap<(u64, i64), Vec<usize>> = BTreeMap::new();
    for (index, call) in calls.iter().enumerate() {
        let key = (process(call), call.body);
        if let Some(redirects) = waiting.get_mut(&key)
            && let Some(place) = redirects.iter().position(|&redirect| calls[redirect].precedes(call))
        {
            is_followed[redirects.remove(place)] = true;
        }
        if matches!(call.status, Status::Http(300..400)) {
            waiting.entry(key).or_default().push(index);
        }
    }
    is_followed
}

/// Returns pairs of a call to a gateway and the call that passed it on, in the order of the latter.
fn forwarded_calls(calls: &[Call], served: &BTreeSet<ServedPort>, is_redirect: &[bool]) -> Vec<(usize, usize)> {
    let ports: BTreeSet<u32> = served.iter().map(|served| served.port).collect();
    let mut pairs = Vec::new();
    // The calls that a server of the program is working on, and that have no hop yet.
    let mut open: Vec<usize> = Vec::new();

    for (index, call) in calls.iter().enumerate().filter(|(index, _)| !is_redirect[*index]) {
        open.retain(|&incoming| calls[incoming].end() + CLOCK_TOLERANCE_S >= call.start);
        let candidates = open.iter().copied().filter(|&incoming| is_forwarded_by(&calls[incoming], call, served));
        if let Some(incoming) = candidates.min_by(|&one, &other| calls[one].end().total_cmp(&calls[other].end())) {
            open.retain(|&other| other != incoming);
            pairs.push((incoming, index));
        }
        if call.local_port.is_some_and(|port| ports.contains(&port)) {
            open.push(index);
        }
    }
    pairs
}

fn is_forwarded_by(incoming: &Call, call: &Call, served: &BTreeSet<ServedPort>) -> bool {
    let Some(port) = incoming.local_port.filter(|&port| Some(port) != call.local_port) else { return false };
    // The workers of a gateway may have inherited their port.
    let is_from_gateway =
        served.contains(&ServedPort { port, process: process(call) }) || process(call) != process(incoming);
    if !is_from_gateway || incoming.status.is_success() != call.status.is_success() {
        return false;
    }

    // A gateway may rename the model, or translate between two APIs.
    let has_same_tokens = call.usage.input.is_some()
        && (call.usage.input, call.usage.output) == (incoming.usage.input, incoming.usage.output);
    let has_same_text = call.reply != 0 && call.reply == incoming.reply;
    let has_same_failure = !call.status.is_success() && call.status == incoming.status;
    call.body == incoming.body || has_same_tokens || has_same_text || has_same_failure
}

/// The program does not see the attempts that its gateway repeats.
fn is_retried_by(attempt: &Call, hop: &Call) -> bool {
    !attempt.status.is_success()
        && (process(attempt), attempt.body, attempt.local_port) == (process(hop), hop.body, hop.local_port)
        && attempt.precedes(hop)
}

fn complete(incoming: &mut Call, hop: &mut Call) {
    // The program may know the model only by the gateway's alias.
    let model = hop.response_model.as_ref().unwrap_or(&hop.model);
    incoming.response_model = (*model != incoming.model).then(|| model.clone());
    incoming.is_ollama |= hop.is_ollama;

    if hop.usage.input.is_some() {
        incoming.usage = hop.usage;
        incoming.billing = hop.billing;
        incoming.tier = hop.tier;
    }
    if incoming.limits.is_empty() {
        incoming.limits = std::mem::take(&mut hop.limits);
    }
}

fn process(call: &Call) -> u64 {
    call.thread.0
}
