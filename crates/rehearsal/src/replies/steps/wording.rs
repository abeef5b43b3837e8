//! Notices that the prompts of a step have changed. Only a call's *own words* count: those that are not numbers and do
//! not quote a reply.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::replies::hash::short_digest;

/// The hashes of a step's words in one run.
#[derive(Clone, Deserialize, Serialize)]
pub(super) struct Wording {
    calls: usize,
    /// The words that all first turns share, and those that all later turns share.
    shared: [Option<u16>; 2],
    /// The words of the system prompt, and those of the user, if they are the same in all calls.
    constant: [Option<u16>; 2],
}

/// Gathers the words of some calls.
#[derive(Default)]
pub(super) struct SharedWords {
    pub(super) calls: usize,
    /// For first and for later turns. The lists are sorted.
    shared: [Option<Vec<u32>>; 2],
    /// The hashes of the system prompts, and of the user's texts.
    variants: [BTreeSet<u16>; 2],
}

impl SharedWords {
    /// Adds the sorted own words of a system prompt and of the user. It does not count the call, which may be refused.
    pub(super) fn add(&mut self, salt: &str, turn: u32, parts: &[Vec<u32>; 2]) {
        for (variants, part) in self.variants.iter_mut().zip(parts) {
            variants.insert(short_digest(salt, part));
        }
        let words: BTreeSet<u32> = parts.iter().flatten().copied().collect();
        self.keep_shared(usize::from(turn > 0), &words.into_iter().collect::<Vec<u32>>());
    }

    pub(super) fn add_all(&mut self, other: &SharedWords) {
        self.calls += other.calls;
        for side in 0..2 {
            self.variants[side].extend(&other.variants[side]);
            if let Some(words) = &other.shared[side] {
                self.keep_shared(side, words);
            }
        }
    }

    fn keep_shared(&mut self, side: usize, words: &[u32]) {
        let shared = self.shared[side].get_or_insert_with(|| words.to_vec());
        shared.retain(|word| words.binary_search(word).is_ok());
    }

    pub(super) fn wording(&self, salt: &str) -> Wording {
        Wording {
            calls: self.calls,
            shared: self.shared.each_ref().map(|words| words.as_ref().map(|words| short_digest(salt, words))),
            constant: self.variants.each_ref().map(|all| all.first().copied().filter(|_| all.len() == 1)),
        }
    }

    /// Returns true if, in each recorded run, all calls had a text that none of these calls has.
    pub(super) fn lacks_constant_text(&self, recorded: &[Wording]) -> bool {
        recorded.iter().all(|run| {
            let mut parts = run.constant.iter().zip(&self.variants);
            parts.any(|(constant, variants)| constant.is_some_and(|hash| !variants.contains(&hash)))
        })
    }

    /// Fewer calls may share more words, so the shared words are compared only at a recorded number of calls.
    pub(super) fn differs_from(&self, salt: &str, recorded: &[Wording]) -> bool {
        let now = self.wording(salt);
        let mut comparable = recorded.iter().filter(|run| run.calls == now.calls).peekable();
        if comparable.peek().is_none() {
            return self.lacks_constant_text(recorded);
        }
        comparable.all(|run| {
            run.shared
                .iter()
                .zip(now.shared)
                .any(|(before, now)| before.zip(now).is_some_and(|(before, now)| before != now))
        })
    }
}
