//! Finds the replies that each request quotes.
//!
//! A request quotes a reply if it holds one of its ids, or half of its text. Much of a reply is often copied from its
//! own request, which other requests may share. So the request must also hold half of the text that is *new* in the
//! reply. Text and ids that several replies introduce are stock phrases, and identify none of them.

#![expect(clippy::disallowed_types, reason = "the hash map is never iterated")]

use std::collections::HashMap;

use super::call::Call;
use super::event::{CallEvent, Hashes};

/// This many fingerprints stand for a reply, which bounds the memory. A request that holds a fifth of a reply then has
/// a chance of about 1 % to hold half of the sample, if its parts are scattered.
const SAMPLE_SIZE: usize = 16;

/// The hashes by which a reply is recognised.
pub(super) struct ReplySample {
    text: Vec<u64>,
    new_text: Vec<u64>,
    new_ids: Vec<u64>,
}

impl ReplySample {
    pub(super) fn new(event: &CallEvent) -> ReplySample {
        let reply_text = sorted(&event.reply.text);
        ReplySample {
            text: sample(&reply_text, &[]),
            new_text: sample(&reply_text, &sorted(&event.request.text)),
            new_ids: sample(&sorted(&event.reply.ids), &sorted(&event.request.ids)),
        }
    }
}

fn sorted(hashes: &[u64]) -> Vec<u64> {
    let mut hashes = hashes.to_vec();
    hashes.sort_unstable();
    hashes.dedup();
    hashes
}

/// Returns the smallest hashes that are not excluded, which is a random sample. Both lists are sorted.
fn sample(hashes: &[u64], excluded: &[u64]) -> Vec<u64> {
    hashes.iter().copied().filter(|hash| excluded.binary_search(hash).is_err()).take(SAMPLE_SIZE).collect()
}

pub(super) struct QuoteSearch<'a> {
    calls: &'a [Call],
    replies: Vec<ReplySample>,
    /// The call whose reply introduced each hash. Stock phrases are absent.
    authors: HashMap<u64, u32>,
    /// For each call, the calls that it quotes.
    sources: Vec<Vec<usize>>,
    /// True for a reply that some request held before it was written. The program knew that text from elsewhere.
    was_known: Vec<bool>,
}

impl<'a> QuoteSearch<'a> {
    pub(super) fn new(calls: &'a [Call], mut replies: Vec<ReplySample>) -> QuoteSearch<'a> {
        let mut authors = HashMap::new();
        let mut stock_phrases = Vec::new();
        for (index, reply) in (0..).zip(&replies) {
            for &hash in reply.new_text.iter().chain(&reply.new_ids) {
                if authors.insert(hash, index).is_some() {
                    stock_phrases.push(hash);
                }
            }
        }

        for hash in &stock_phrases {
            authors.remove(hash);
        }
        for reply in &mut replies {
            reply.new_text.retain(|hash| authors.contains_key(hash));
        }
        let sources = vec![Vec::new(); calls.len()];
        QuoteSearch { calls, replies, authors, sources, was_known: vec![false; calls.len()] }
    }

    /// Looks for quotes in the request of the call at `index`.
    pub(super) fn add_request(&mut self, index: usize, request: &Hashes) {
        let mut quoted = self.authors_of(&request.ids);
        let candidates = self.authors_of(&request.text);
        if !candidates.is_empty() {
            let text = sorted(&request.text);
            quoted.extend(candidates.into_iter().filter(|&source| {
                let reply = &self.replies[source];
                holds_half(&text, &reply.text) && holds_half(&text, &reply.new_text)
            }));
        }
        quoted.sort_unstable();
        quoted.dedup();

        for &source in &quoted {
            self.was_known[source] |= !self.calls[source].precedes(&self.calls[index]);
        }
        self.sources[index] = quoted;
    }

    fn authors_of(&self, hashes: &[u64]) -> Vec<usize> {
        let authors = hashes.iter().filter_map(|hash| self.authors.get(hash));
        let mut authors: Vec<usize> = authors.map(|&author| author as usize).collect();
        authors.sort_unstable();
        authors.dedup();
        authors
    }

    /// Returns the sorted indices of the calls that each call quotes. All of them precede it.
    pub(super) fn finish(mut self) -> Vec<Vec<usize>> {
        for sources in &mut self.sources {
            sources.retain(|&source| !self.was_known[source]);
        }
        self.sources
    }
}

fn holds_half(sorted_text: &[u64], sample: &[u64]) -> bool {
    let held = sample.iter().filter(|hash| sorted_text.binary_search(hash).is_ok()).count();
    2 * held >= sample.len()
}
