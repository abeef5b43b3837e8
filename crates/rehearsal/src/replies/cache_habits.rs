//! Decides how a reused reply uses the prompt cache.
//!
//! A reply keeps its recorded use, unless the cache knows much more or much less of its new request than it knew of the
//! recorded one.

use std::collections::BTreeMap;

use super::file::Reply;
use super::prompt_cache::CacheUse;

/// A cached prefix is lost if less than this share of it is known. Bytes only approximate tokens.
const LOST_SHARE: f64 = 0.5;
/// A prefix can be read if this share of it is known.
const KNOWN_SHARE: f64 = 0.8;

/// How the recorded calls of each step have used the cache.
pub(super) struct CacheHabits {
    longest_reads: BTreeMap<usize, u32>,
    /// True if the provider counts the tokens that it writes.
    counts_writes: bool,
}

impl CacheHabits {
    pub(super) fn new(replies: &[Reply]) -> CacheHabits {
        let mut longest_reads = BTreeMap::new();
        for reply in replies {
            let longest = longest_reads.entry(reply.place.step).or_default();
            *longest = reply.cached_tokens.max(*longest);
        }
        let counts_writes = replies.iter().any(|reply| reply.cache.is_some_and(|cache| cache.written_tokens > 0));
        CacheHabits { longest_reads, counts_writes }
    }

    /// Returns the use of the cache by a request with `known_bytes`, if that is not the use which its reply states.
    pub(super) fn other_use(&self, reply: &Reply, known_bytes: u32) -> Option<CacheUse> {
        let recorded = reply.cache?;
        let tokens_per_byte = f64::from(reply.input_tokens) / f64::from(reply.size?.text_bytes.max(1));
        let covers =
            |bytes: u32, tokens: u32, share: f64| f64::from(bytes) * tokens_per_byte >= share * f64::from(tokens);

        let read = reply.cached_tokens;
        if read > 0 {
            let is_lost = covers(recorded.known_bytes, read, LOST_SHARE) && !covers(known_bytes, read, LOST_SHARE);
            let written = if self.counts_writes { recorded.written_tokens.saturating_add(read) } else { 0 };
            return is_lost.then_some(CacheUse { read: 0, written });
        }

        let prefix = if self.counts_writes { recorded.written_tokens } else { self.longest_reads[&reply.place.step] };
        let is_found = !covers(recorded.known_bytes, prefix, LOST_SHARE) && covers(known_bytes, prefix, KNOWN_SHARE);
        is_found.then_some(CacheUse { read: prefix, written: 0 })
    }
}
